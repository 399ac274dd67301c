//! Can the transaction still commit, and can it still abort?

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Message, State, TransactionId};

use super::log::{self, Kind};
use super::{COORDINATOR, Run, TIMEOUT_US, bank_ids, begin, boot, finish, machine, node_item, strings};

pub(super) const SKILL: Skill =
    Skill { id: "outcome", title: strings::OUTCOME, lesson: "coordinator-log", propose };

/// The moment at which the run stops.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Moment {
    /// The chosen bank is writing its prepared record.
    Preparing,
    /// The chosen bank has just sent YES.
    VotedYes,
    /// The chosen bank has just sent NO.
    VotedNo,
    /// The coordinator is writing its commit record.
    Deciding,
    /// That record is durable.
    Decided,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let banks = bank_ids(generator.in_range(3..5));
    let bank = generator.choose(&banks)?;
    let perhaps_bank = generator.one_in(2).then_some(bank);
    let (moment, crashed, reason) = match generator.case(11) {
        0 => (Moment::VotedNo, [None, perhaps_bank], strings::VOTED_NO),
        1 => (Moment::Preparing, [None, Some(bank)], strings::LOST_WORK),
        2 => (Moment::VotedYes, [Some(COORDINATOR), perhaps_bank], strings::LOST_VOTES),
        3 => (Moment::Deciding, [Some(COORDINATOR), perhaps_bank], strings::LOST_VOTES),
        4 => (Moment::Preparing, [None, None], strings::STILL_VOTING),
        5 | 6 => (Moment::VotedYes, [None, Some(bank)], strings::VOTE_SURVIVES),
        7 => (Moment::Deciding, [None, perhaps_bank], strings::NOT_DURABLE),
        8 => (Moment::Decided, [None, Some(bank)], strings::PAST_COMMIT_POINT),
        _ => (Moment::Decided, [Some(COORDINATOR), perhaps_bank], strings::PAST_COMMIT_POINT),
    };
    let mut run = boot(generator, "2pc;clients=1;latency_us=3000-35000", &banks)?;
    let transaction = begin(&mut run, 1, &banks, (moment == Moment::VotedNo).then_some(bank))?;
    require(run.run_until(TIMEOUT_US, |world, step| match moment {
        Moment::Preparing => step.node == Some(bank),
        Moment::VotedYes | Moment::VotedNo => step.node == Some(bank) && step.changes_disk,
        Moment::Deciding => step.node == Some(COORDINATOR) && step.writes > 0,
        Moment::Decided => log::last_durable(world, COORDINATOR, transaction).is_some(),
    })?)?;
    if moment == Moment::Decided {
        run.run_for(generator.in_range(0..12_000))?;
    }
    crashed.iter().flatten().try_for_each(|node| run.act(format!("crash.{node}")))?;
    let (start, figure) = (run.position(), figure(&run, &banks));

    // No continuation favours COMMIT more than an immediate repair, nor ABORT more than a crash of the coordinator.
    let mut worst = run.clone();
    if machine(&worst, COORDINATOR).is_some() {
        worst.act(format!("crash.{COORDINATOR}"))?;
    }
    let can_abort = !commits_after_repair(&mut worst, bank, transaction)?;
    let can_commit = commits_after_repair(&mut run, bank, transaction)?;
    let reason = text!(reason, bank = run.name(bank));
    let choices = vec![
        Choice::new(strings::MUST_COMMIT, !can_abort, text!(strings::MUST_COMMIT_RULE, reason)),
        Choice::new(strings::EITHER, can_commit && can_abort, &reason),
        Choice::new(strings::MUST_ABORT, !can_commit, &reason),
    ];
    Ok(Question {
        prompt: text!(strings::OUTCOME_PROMPT),
        assumptions: text!(strings::OUTCOME_ASSUMPTIONS),
        figure,
        answer: Answer::One(choices),
        replay: run.replay(start),
    })
}

fn commits_after_repair(run: &mut Run, bank: NodeId, transaction: TransactionId) -> Result<bool, Rejection> {
    let down =
        Vec::from_iter(run.world().servers().filter(|node| node.machine().is_none()).map(|node| node.id));
    run.run_for(1_000)?;
    down.iter().try_for_each(|node| run.act(format!("restart.{node}")))?;
    finish(run)?;
    Ok(machine(run, bank).and_then(|bank| bank.state(transaction)) == Some(State::Committed))
}

fn figure(run: &Run, banks: &[NodeId]) -> Figure {
    let row = |&id: &NodeId| {
        let mut cells = vec![vec![node_item(run, id)], log::items(run.world(), id)];
        cells.extend((id != COORDINATOR).then(|| vec![Item::plain(voting_progress(run, id))]));
        cells
    };
    let headings = vec![Text::default(), text!(strings::LOG), text!(strings::VOTING)];
    let table = Table { headings, rows: [COORDINATOR].iter().chain(banks).map(row).collect() };
    Figure(vec![Part::Table(table), Part::Caption(text!(strings::DASHED_RECORDS))])
}

/// Describes the latest message of the first phase between the coordinator and a bank.
fn voting_progress(run: &Run, bank: NodeId) -> Text {
    let message = match log::entries(run.world(), bank).first().filter(|entry| entry.is_durable) {
        None => "PREPARE",
        Some(entry) if entry.kind == Kind::Prepared => "YES",
        Some(_) => "NO",
    };
    let is_in_transit = run.world().messages_in_flight().any(|sent| {
        [sent.from, sent.to].contains(&bank)
            && matches!(sent.body, Message::Prepare { .. } | Message::Yes { .. } | Message::No { .. })
    });
    text!(if is_in_transit { strings::IN_TRANSIT } else { strings::DELIVERED }, message)
}
