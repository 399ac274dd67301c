//! Node appearance. The coordinator has a thick ring and an uncertain participant a dashed one. Log records
//! are drawn as cells, locks as icons, and the tint identifies the transaction.

use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::commit::{
    ACCEPTOR, Client, Commit, Coordinator, CoordinatorTransaction, Participant, Phase, TransactionId,
};
use faultscope_scene::{ColorToken, HitTarget, Icon, Point, TextStyle};

use super::node_view::{self, Entry, TransactionStatus, transaction_to_epoch};
use super::{Node, World, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let focus = node_view::focused_transaction(node);
    let mut appearance = NodeAppearance { cells: log_cells(node, lang), ..NodeAppearance::default() };
    if let Some((transaction, status)) = focus {
        set_tint(&mut appearance, transaction);
        (appearance.timer_arc, appearance.role) = (arc_timer(status), strings::role(&status, lang));
    }
    match node.machine() {
        Some(Commit::Coordinator(coordinator)) => {
            style_coordinator(&mut appearance, coordinator, focus, lang);
            if node.role() == ACCEPTOR {
                style_acceptor(&mut appearance, coordinator, focus.is_some(), lang);
            }
        }
        Some(Commit::Participant(participant)) => {
            style_participant(&mut appearance, (world, node), participant, focus, lang);
        }
        Some(Commit::Client(client)) => style_client(&mut appearance, client, lang),
        None => {}
    }
    appearance
}

fn set_tint(appearance: &mut NodeAppearance, transaction: TransactionId) {
    appearance.epoch = transaction_to_epoch(transaction);
    appearance.epoch_label = transaction.to_string();
}

fn style_coordinator(
    appearance: &mut NodeAppearance,
    coordinator: &Coordinator,
    focus: Option<(TransactionId, TransactionStatus)>,
    lang: Lang,
) {
    appearance.edge = Edge::Thick;
    appearance.role = strings::COORDINATOR.get(lang).to_owned();
    let Some((transaction, status)) = focus else { return };
    let Some(txn) = coordinator.transactions.get(&transaction) else { return };
    appearance.remark = describe_progress(txn, status, lang);
}

/// Styles an acceptor other than the coordinator. It has a thick ring only while leading.
fn style_acceptor(appearance: &mut NodeAppearance, acceptor: &Coordinator, is_leader: bool, lang: Lang) {
    if is_leader {
        appearance.role = strings::LEADS.get(lang).to_owned();
        return;
    }
    appearance.edge = Edge::Plain;
    appearance.role = strings::ACCEPTOR.get(lang).to_owned();
    if let Some((&transaction, slot)) = acceptor.slots.iter().next_back() {
        set_tint(appearance, transaction);
        let votes = slot.accepted.len() + slot.waiting.len();
        let text = strings::VOTES;
        let total = slot.participants.len().to_string();
        appearance.remark = text.fill(lang, &[("voted", &votes.to_string()), ("all", &total)]);
    }
}

/// Describes the coordinator's progress in collecting votes or acknowledgements.
fn describe_progress(txn: &CoordinatorTransaction, status: TransactionStatus, lang: Lang) -> String {
    let total = txn.votes.len().to_string();
    let voted = txn.votes.values().flatten().count().to_string();
    let text = match txn.phase {
        Phase::Collecting => strings::VOTES,
        Phase::Committing if status == TransactionStatus::Deciding => strings::WRITING_COMMIT,
        Phase::Committing => strings::ACKS,
        Phase::Ended => strings::COMMITTED,
        Phase::PreCommitting => strings::READY_TO_COMMIT,
        Phase::Recovering => strings::ASKS_ALL,
        Phase::Aborting => strings::ABORTING,
        Phase::Aborted => strings::ABORTED,
    };
    text.fill(lang, &[("voted", &voted), ("acked", &txn.acks.len().to_string()), ("all", &total)])
}

fn style_participant(
    appearance: &mut NodeAppearance,
    (world, node): (World<'_>, Node<'_>),
    participant: &Participant,
    focus: Option<(TransactionId, TransactionStatus)>,
    lang: Lang,
) {
    let Some((transaction, status)) = focus else {
        appearance.role = strings::READY.get(lang).to_owned();
        appearance.remark = refusal_label(participant, lang);
        return;
    };
    let is_uncertain = participant.transactions.values().any(|txn| txn.state.is_uncertain());
    appearance.edge = if is_uncertain { Edge::Tentative } else { Edge::Plain };
    appearance.is_blocked = status == TransactionStatus::Blocked;
    appearance.severity = match status {
        TransactionStatus::Blocked => Severity::Warn,
        TransactionStatus::AbortedUnilaterally => Severity::Danger,
        _ => Severity::Normal,
    };
    let locks = format_lock_count(participant.locks.len(), lang);
    appearance.remark = match status {
        TransactionStatus::Blocked => match node_view::uncertain_since_us(node, participant, transaction) {
            Some(since_us) => {
                let waited_ms = world.now_us().saturating_sub(since_us) / 1000;
                strings::BLOCKED_FOR.fill(lang, &[("ms", &waited_ms.to_string()), ("locks", &locks)])
            }
            None => locks,
        },
        TransactionStatus::Preparing | TransactionStatus::Settling => strings::WRITING.get(lang).to_owned(),
        TransactionStatus::Working | TransactionStatus::Prepared | TransactionStatus::PreCommitted => locks,
        TransactionStatus::AbortedUnilaterally => strings::AFTER_ITS_YES.get(lang).to_owned(),
        _ => refusal_label(participant, lang),
    };
}

fn refusal_label(participant: &Participant, lang: Lang) -> String {
    let text = strings::VOTES_NO_NEXT;
    if participant.refuse_next { text.get(lang).to_owned() } else { String::new() }
}

fn format_lock_count(count: usize, lang: Lang) -> String {
    let text = if count == 1 { strings::ONE_LOCK } else { strings::LOCKS };
    text.fill(lang, &[("count", &count.to_string())])
}

/// Returns up to two icons: the lowest locked account, then either the second or a count of the rest.
fn lock_icons(participant: &Participant, lang: Lang) -> Vec<(Icon, String)> {
    let name = |account: &u32| strings::ACCOUNT.fill(lang, &[("account", &account.to_string())]);
    let accounts: Vec<&u32> = participant.locks.keys().collect();
    let labels = match accounts[..] {
        [first, second] => vec![name(first), name(second)],
        [first, _, ..] => vec![name(first), format!("+{}", accounts.len() - 1)],
        _ => accounts.into_iter().map(name).collect(),
    };
    labels.into_iter().map(|labels| (Icon::Lock, labels)).collect()
}

fn style_client(appearance: &mut NodeAppearance, client: &Client, lang: Lang) {
    let Some(open) = client.open.values().next() else { return };
    set_tint(appearance, open.transaction);
    let text = if open.attempts > 1 { strings::ASKS_AGAIN } else { strings::WAITS };
    appearance.role = text.get(lang).to_owned();
}

/// Returns the name of the timer to draw as a countdown arc.
const fn arc_timer(status: TransactionStatus) -> Option<&'static str> {
    match status {
        TransactionStatus::Collecting | TransactionStatus::PreCommitting => Some("vote timeout"),
        TransactionStatus::Committing | TransactionStatus::Aborting => Some("resend COMMIT"),
        TransactionStatus::Working => Some("work before the vote"),
        TransactionStatus::Prepared
        | TransactionStatus::PreCommitted
        | TransactionStatus::Blocked
        | TransactionStatus::Recovering => Some("inquiry"),
        _ => None,
    }
}

fn log_cells(node: Node<'_>, lang: Lang) -> Vec<Cell> {
    node_view::entries(node).iter().map(|entry| log_cell(entry, lang)).collect()
}

fn log_cell(entry: &Entry, lang: Lang) -> Cell {
    Cell {
        label: format!("{} {}", strings::record(&entry.kind, lang), entry.transaction),
        epoch: transaction_to_epoch(entry.transaction),
        is_tentative: !entry.is_durable,
    }
}
