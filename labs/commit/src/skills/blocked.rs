//! Which banks are blocked while the coordinator is down (Bernstein, Hadzilacos and Goodman 1987, section 7.4)?

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{State, TransactionId};

use super::log::{self, Kind};
use super::{COORDINATOR, Run, bank_ids, begin, boot, machine, node_item, strings};

pub(super) const SKILL: Skill =
    Skill { id: "blocked", title: strings::BLOCKED, lesson: "cooperative-termination", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let case = generator.case(6);
    let (is_cooperative, is_partitioned) = (case > 0, case > 2);
    generator.rate(is_partitioned);
    let banks = bank_ids(generator.in_range(4..6));
    let (left, right) = banks.split_at(if is_partitioned { generator.in_range(2..4) as usize } else { 0 });
    // The banks that could end the others' doubt crash on one side, which is empty in cases 0 and 1.
    let (helped, unhelped) =
        if case == 2 || is_partitioned && generator.one_in(2) { (left, right) } else { (right, left) };
    let (certain, uncertain): (Vec<NodeId>, Vec<NodeId>) = banks.iter().partition(|_| generator.one_in(3));
    let has_any =
        |side: &[NodeId], group: &[NodeId]| side.is_empty() || side.iter().any(|bank| group.contains(bank));
    require(
        uncertain.len() >= 2
            && has_any(helped, &certain)
            && has_any(left, &uncertain)
            && has_any(right, &uncertain),
    )?;
    let (down, up): (Vec<NodeId>, Vec<NodeId>) =
        banks.iter().partition(|bank| certain.contains(bank) && unhelped.contains(bank));

    let variant = if is_cooperative { "2pc-cooperative" } else { "2pc" };
    let mut run = boot(generator, &format!("{variant};clients=1;latency_us=10000-10000"), &banks)?;
    let transaction = interrupt(generator, &mut run, &certain, &uncertain)?;
    down.iter().try_for_each(|bank| run.act(format!("crash.{bank}")))?;
    if is_partitioned {
        run.act(Action::Partition { from: left.to_vec(), to: Vec::new(), one_way: false })?;
    }
    let before = run.clone();
    run.run_for(70_000)?;

    let choice = |&bank: &NodeId| {
        let is_blocked =
            machine(&run, bank).and_then(|bank| bank.state(transaction)) == Some(State::Prepared);
        let explanation = explain(&before, bank, transaction, is_cooperative.then_some(&up));
        Choice::new(run.name(bank), is_blocked, explanation).at(HitTarget::Node(bank.code()))
    };
    Ok(Question {
        prompt: text!(if is_cooperative { strings::COOPERATIVE_PROMPT } else { strings::BASIC_PROMPT }),
        assumptions: text!(strings::BLOCKED_ASSUMPTIONS),
        figure: figure(&before, left, right, &up),
        answer: Answer::Many(up.iter().map(choice).collect()),
        replay: run.replay(before.position()),
    })
}

/// Starts a transaction, loses messages so that only `uncertain` are in doubt, and crashes the coordinator.
fn interrupt(
    generator: &mut Generator,
    run: &mut Run,
    certain: &[NodeId],
    uncertain: &[NodeId],
) -> Result<TransactionId, Rejection> {
    let (refuser, unasked) = match generator.in_range(0..3) {
        0 => (None, &[][..]),
        1 => (certain.first().copied(), &[][..]),
        _ => (None, certain),
    };
    let transaction = begin(run, 1, &[certain, uncertain].concat(), refuser)?;
    // PREPARE is in transit after 12 ms, and the decision after 40 ms.
    for (wait_us, receivers) in [(12_000, unasked), (28_000, uncertain)] {
        run.run_for(wait_us)?;
        let lost = run.world().messages_in_flight().filter(|message| receivers.contains(&message.to));
        let lost = Vec::from_iter(lost.map(|message| message.message_id()));
        lost.into_iter().try_for_each(|id| run.act(Action::Drop(id)))?;
    }
    run.act(format!("crash.{COORDINATOR}"))?;
    // Unforced records reach the disk in this time, but nobody inquires yet.
    run.run_for(80_000)?;
    Ok(transaction)
}

fn figure(run: &Run, left: &[NodeId], right: &[NodeId], up: &[NodeId]) -> Figure {
    let row = |&bank: &NodeId| {
        vec![
            vec![node_item(run, bank).selects(up.iter().position(|&id| id == bank))],
            log::items(run.world(), bank),
        ]
    };
    let table = |side: &[NodeId]| {
        let headings = vec![text!(strings::PARTICIPANT), text!(strings::LOG)];
        Part::Table(Table { headings, rows: side.iter().map(row).collect() })
    };
    Figure(match left {
        [] => vec![table(right), Part::Caption(text!(strings::NO_PARTITION))],
        _ => vec![table(left), Part::Caption(text!(strings::PARTITION)), table(right)],
    })
}

/// Explains a bank's position. `peers` are the running banks, if it may ask them.
fn explain(run: &Run, bank: NodeId, transaction: TransactionId, peers: Option<&[NodeId]>) -> Text {
    let last = |id| log::last_durable(run.world(), id, transaction);
    let peers = match (last(bank), peers) {
        (None, _) => return text!(strings::HAS_NOT_VOTED),
        (Some(Kind::Prepared), None) => return text!(strings::ONLY_COORDINATOR),
        (Some(Kind::Prepared), Some(peers)) => peers,
        (Some(kind), _) => return text!(strings::HAS_DECIDED, record = kind.name()),
    };
    let can_help =
        |&&peer: &&NodeId| !run.world().is_partitioned(bank, peer) && last(peer) != Some(Kind::Prepared);
    match peers.iter().find(can_help).map(|&peer| (run.name(peer), last(peer))) {
        Some((peer, Some(kind))) => text!(strings::PEER_DECIDED, peer, record = kind.name()),
        Some((peer, None)) => text!(strings::PEER_HAS_NOT_VOTED, peer),
        None => text!(strings::NO_PEER_KNOWS),
    }
}
