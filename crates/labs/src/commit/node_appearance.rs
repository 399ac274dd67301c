//! Node names, and the summaries shown outside the diagram. The tint identifies the transaction.

use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::commit::{ACCEPTOR, COORDINATOR, Commit, Coordinator, Phase, TransactionId};

use super::node_view::{self, TransactionStatus, transaction_to_epoch};
use super::strings::{self, bank_letter, dollars};
use super::{Node, World};

/// Returns a node's name. The coordinator counts as the first acceptor, so the others start at 2.
pub(super) fn node_name(world: World<'_>, node: Node<'_>, lang: Lang) -> String {
    match node.role() {
        _ if node.id.is_client() => strings::CLIENT.get(lang).to_owned(),
        COORDINATOR => strings::COORDINATOR.get(lang).to_owned(),
        ACCEPTOR => {
            let earlier = world.servers().filter(|other| other.role() == ACCEPTOR && other.id < node.id);
            strings::ACCEPTOR.fill(lang, &[("number", &(earlier.count() + 2).to_string())])
        }
        _ => strings::BANK.fill(lang, &[("letter", &bank_letter(node.id))]),
    }
}

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let focus = node_view::focused_transaction(node);
    let mut appearance = NodeAppearance::default();
    if let Some((transaction, status)) = focus {
        set_tint(&mut appearance, transaction);
        appearance.role = strings::role(&status, lang);
    }
    match node.machine() {
        Some(Commit::Coordinator(coordinator)) => {
            if node.role() == COORDINATOR || focus.is_some() {
                appearance.outline = Outline::Thick;
            }
            appearance.remark = focus.and_then(|(id, _)| progress(coordinator, id, lang)).unwrap_or_default();
        }
        Some(Commit::Participant(participant)) => {
            let status = focus.map(|(_, status)| status);
            if participant.transactions.values().any(|txn| txn.state.is_uncertain()) {
                appearance.outline = Outline::Tentative;
            }
            appearance.is_blocked = status == Some(TransactionStatus::Blocked);
            appearance.severity = match status {
                Some(TransactionStatus::Blocked) => Severity::Warn,
                Some(TransactionStatus::AbortedUnilaterally) => Severity::Danger,
                _ => Severity::Normal,
            };
            let account = participant.locks.keys().next().copied();
            let text = if account.is_some() { strings::ACCOUNT_LOCKED } else { strings::ACCOUNT_BALANCE };
            let account = account.unwrap_or(1);
            let balance = dollars(node_view::durable_balance(node, account));
            appearance.remark = text.fill(lang, &[("account", &account.to_string()), ("balance", &balance)]);
        }
        Some(Commit::Client(client)) => {
            if let Some(open) = client.open.values().next() {
                set_tint(&mut appearance, open.transaction);
                let text = if open.attempts > 1 { strings::RETRYING } else { strings::WAITING };
                appearance.remark = text.get(lang).to_owned();
            }
        }
        None => {}
    }
    appearance
}

fn set_tint(appearance: &mut NodeAppearance, transaction: TransactionId) {
    appearance.epoch = transaction_to_epoch(transaction);
    appearance.epoch_label = transaction.to_string();
}

/// Describes the coordinator's progress in collecting votes or acknowledgements.
fn progress(coordinator: &Coordinator, transaction: TransactionId, lang: Lang) -> Option<String> {
    let txn = coordinator.transactions.get(&transaction)?;
    let text = match txn.phase {
        Phase::Collecting => strings::VOTES,
        Phase::PreCommitting | Phase::Committing | Phase::Aborting => strings::ACKS,
        Phase::Recovering | Phase::Ended | Phase::Aborted => return None,
    };
    let [voted, acked, all] = [txn.votes.values().flatten().count(), txn.acks.len(), txn.votes.len()]
        .map(|count| count.to_string());
    Some(text.fill(lang, &[("voted", &voted), ("acked", &acked), ("all", &all)]))
}
