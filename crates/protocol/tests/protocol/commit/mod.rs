//! Scenario, long-running and randomised tests for atomic commit.

mod random;
mod world;

use faultscope_core::{Message as _, NodeId, Outcome, Reply as _};
use world::{CLIENT, TEST_PARAMS, World, t, transfer, without};

use crate::test_cluster::n;
use faultscope_protocol::commit::*;

type Envelope = crate::test_cluster::Envelope<Message>;

fn named(name: &'static str) -> impl Fn(&Envelope) -> bool {
    move |envelope| envelope.body.name() == name
}

fn states(world: &World, participants: impl Iterator<Item = u16>, serial: u32) -> Vec<Option<State>> {
    participants.map(|number| world.node(n(number)).state(t(serial))).collect()
}

/// Runs a transfer across n2, n3 and n4, dropping all messages named `lost`.
fn run_transfer_dropping(world: &mut World, lost: &'static str) {
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(named(lost));
}

#[test]
fn all_yes_commits_everywhere_at_the_textbook_cost() {
    for participants in 1..=7 {
        let mut world = World::two_phase(participants);
        let numbers: Vec<u16> = (2..participants + 2).collect();
        let op = world.transfer(&numbers, if participants == 1 { 0 } else { 10 });
        world.settle();
        assert_eq!(world.replies[&op], Reply::Committed { transaction: t(1) });
        let nodes = numbers.iter().map(|&number| n(number)).chain([n(1)]);
        let forced: u32 = nodes.map(|id| world.nodes[&id].disk.forced_writes(t(1))).sum();
        let (cost, count) = (world.oracle.costs[&t(1)], u32::from(participants));
        assert_eq!((cost.messages, cost.acks, forced), (3 * count, count, 2 * count + 1));
        assert!(numbers.iter().all(|&number| world.node(n(number)).state(t(1)) == Some(State::Committed)));
        assert_eq!(world.oracle.decisions(t(1)).len(), usize::from(participants) + 1, "AC4, AC5");
        world.heal_and_check();
    }
}

#[test]
fn one_no_aborts_everywhere() {
    let mut world = World::two_phase(3);
    world.command(n(3), Command::RefuseNext);
    let refused = world.transfer(&[2, 3, 4], 10);
    world.settle();
    assert_eq!(world.replies[&refused], Reply::Aborted { transaction: t(1) });
    assert_eq!(states(&world, 2..5, 1), [Some(State::Aborted); 3]);
    assert!(world.has_note(n(3), Note::VotedNo { transaction: t(1), refusal: NoVoteReason::Asked }));
    assert!(world.nodes[&n(1)].disk.decision(t(1)).is_none(), "the abort should not be logged");
    let next = world.transfer(&[2, 3, 4], 10);
    world.settle();
    assert_eq!(world.replies[&next].outcome(), Outcome::Ok, "only one vote should be refused");
    world.heal_and_check();
}

#[test]
fn invalid_account_or_balance_votes_no() {
    let cases = [
        (transfer(&[2, 3], 101), NoVoteReason::InsufficientFunds),
        (transfer(&[2, 3], i64::MAX), NoVoteReason::InsufficientFunds),
        (
            [(2, 11, -1), (3, 1, 1)].map(|(number, account, amount)| part(number, account, amount)).to_vec(),
            NoVoteReason::UnknownAccount,
        ),
        (
            [(2, 0, -1), (3, 1, 1)].map(|(number, account, amount)| part(number, account, amount)).to_vec(),
            NoVoteReason::UnknownAccount,
        ),
    ];
    for (parts, refusal) in cases {
        let mut world = World::two_phase(2);
        let op = world.command(CLIENT, Command::Transfer { parts });
        world.settle();
        assert_eq!(world.replies[&op], Reply::Aborted { transaction: t(1) });
        assert!(world.has_note(n(2), Note::VotedNo { transaction: t(1), refusal }));
        world.heal_and_check();
    }
}

fn part(number: u16, account: u32, amount: i64) -> TransferPart {
    TransferPart { participant: n(number), account, amount }
}

#[test]
fn lock_conflict_votes_no() {
    let mut world = World::two_phase(3);
    world.transfer(&[2, 3], 10);
    world.settle_dropping(named("Yes"));
    let op = world.transfer(&[3, 4], 10);
    world.settle();
    assert_eq!(world.replies[&op], Reply::Aborted { transaction: t(2) });
    let note = Note::VotedNo { transaction: t(2), refusal: NoVoteReason::LockConflict };
    assert!(world.has_note(n(3), note));
    world.heal_and_check();
}

#[test]
fn malformed_transfers_are_rejected() {
    let mut world = World::two_phase(2);
    let cases = [
        (vec![], TransferRejectReason::Empty),
        (vec![part(1, 1, 0)], TransferRejectReason::UnknownParticipant),
        (vec![part(9, 1, 0)], TransferRejectReason::UnknownParticipant),
        (vec![part(2, 1, -1), part(2, 1, 1)], TransferRejectReason::AccountTwice),
        (vec![part(2, 1, -1), part(3, 1, 2)], TransferRejectReason::NotBalanced),
        (vec![part(2, 1, i64::MAX), part(3, 1, i64::MAX)], TransferRejectReason::NotBalanced),
    ];
    for (parts, error) in cases {
        let op = world.command(CLIENT, Command::Transfer { parts });
        assert_eq!(world.replies[&op], Reply::Malformed(error));
    }
    for (id, command) in [(n(1), Command::RefuseNext), (n(2), Command::Transfer { parts: vec![] })] {
        let op = world.command(id, command);
        assert_eq!(world.replies[&op], Reply::WrongRole);
    }
    assert!(world.in_flight.is_empty());
}

#[test]
fn vote_timeout_aborts() {
    let mut world = World::two_phase(3);
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(|envelope| envelope.to == n(4));
    assert_eq!(world.node(n(1)).state(t(1)), Some(State::Working));
    world.fire(n(1), Timer::Votes(t(1)));
    world.settle();
    assert_eq!(states(&world, 1..5, 1), [Some(State::Aborted); 4], "n4 should abort without a PREPARE");
    world.heal_and_check();
}

#[test]
fn work_before_the_vote_holds_locks_and_can_be_aborted() {
    let mut world = World::with_participants(2, 1, Params { prepare_work_us: 50_000, ..TEST_PARAMS });
    world.transfer(&[2, 3], 10);
    world.settle();
    assert_eq!(states(&world, 2..4, 1), [Some(State::Working); 2]);
    assert_eq!(world.node(n(2)).as_participant().unwrap().locked_by(t(1)), [1]);
    world.fire(n(2), Timer::Work(t(1)));
    world.settle();
    assert_eq!(states(&world, 2..4, 1), [Some(State::Prepared), Some(State::Working)]);
    world.fire(n(1), Timer::Votes(t(1)));
    world.settle();
    assert_eq!(states(&world, 2..4, 1), [Some(State::Aborted); 2]);
    assert!(!world.timers().contains(&(n(3), Timer::Work(t(1)))));
    world.heal_and_check();
}

#[test]
fn coordinator_crash_before_votes_blocks_no_one() {
    let mut world = World::two_phase(3);
    let op = world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(named("Prepare"));
    world.crash(n(1));
    world.settle();
    assert_eq!(states(&world, 2..5, 1), [None; 3], "no participant should be blocked");
    world.heal_and_check();
    assert_eq!(world.replies[&op], Reply::Aborted { transaction: t(1) });
}

#[test]
fn coordinator_crash_during_voting_blocks_then_aborts() {
    let mut world = World::two_phase(3);
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(|envelope| envelope.from == n(4));
    world.crash(n(1));
    for number in 2..5 {
        world.fire(n(number), Timer::Inquire(t(1)));
    }
    world.settle();
    assert_eq!(states(&world, 2..5, 1), [Some(State::Prepared); 3], "all participants should be blocked");
    world.heal_and_check();
    assert_eq!(states(&world, 2..5, 1), [Some(State::Aborted); 3]);
    assert!(world.has_note(n(1), Note::PresumedAbort { transaction: t(1), asker: n(4) }));
}

/// The coordinator crashes while writing the commit record. Participants block until it recovers, and its log
/// determines the outcome.
#[test]
fn coordinator_crash_after_votes_recovers_from_log() {
    for write_survives in [true, false] {
        let mut world = World::two_phase(3);
        world.transfer(&[2, 3, 4], 10);
        while !matches!(world.node(n(1)).state(t(1)), Some(State::Committed)) {
            let envelope = world.in_flight.remove(0);
            let to_coordinator = envelope.to == n(1);
            world.deliver(envelope);
            if !to_coordinator {
                world.finish_writes();
            }
        }
        assert!(world.in_flight.is_empty(), "COMMIT should wait for the commit record");
        world.crash_keeping(n(1), usize::from(write_survives));
        for inquiries in 1..=3 {
            world.fire(n(2), Timer::Inquire(t(1)));
            world.settle();
            let participant = world.node(n(2)).as_participant().unwrap();
            assert!(participant.transactions[&t(1)].is_blocked());
            assert_eq!(participant.transactions[&t(1)].inquiries, inquiries);
            assert_eq!(participant.locked_by(t(1)), [1]);
        }
        world.heal_and_check();
        let expected = if write_survives { State::Committed } else { State::Aborted };
        assert_eq!(states(&world, 2..5, 1), [Some(expected); 3]);
    }
}

#[test]
fn prepared_participant_inquires_after_restart() {
    for committed in [true, false] {
        let mut world = World::two_phase(3);
        world.transfer(&[2, 3, 4], 10);
        world.settle_dropping(|envelope| {
            let is_dropped = envelope.to == n(3) && envelope.body.name() != "Prepare";
            is_dropped || (!committed && envelope.from == n(4))
        });
        world.crash(n(3));
        world.restart(n(3));
        assert_eq!(world.node(n(3)).state(t(1)), Some(State::Prepared));
        assert_eq!(world.node(n(3)).as_participant().unwrap().locked_by(t(1)), [1]);
        assert!(world.has_note(n(3), Note::ParticipantRecovered { uncertain: vec![t(1)] }));
        if !committed {
            world.fire(n(1), Timer::Votes(t(1)));
        }
        world.settle();
        let expected = if committed { State::Committed } else { State::Aborted };
        assert_eq!(world.node(n(3)).state(t(1)), Some(expected));
        world.heal_and_check();
    }
}

#[test]
fn participant_crash_before_durable_prepare_aborts() {
    let mut world = World::two_phase(2);
    world.transfer(&[2, 3], 10);
    world.deliver_at(0);
    for envelope in std::mem::take(&mut world.in_flight) {
        world.deliver(envelope);
    }
    world.crash(n(2));
    world.restart(n(2));
    assert_eq!(world.node(n(2)).state(t(1)), None, "the unsent vote should be lost");
    world.heal_and_check();
    assert!(!world.oracle.is_committed(t(1)));
}

#[test]
fn commit_is_resent_until_acknowledged() {
    let mut world = World::two_phase(3);
    let op = world.transfer(&[2, 3, 4], 10);
    let lost = |envelope: &Envelope| envelope.to == n(4) && envelope.body.name() == "Commit";
    world.settle_dropping(lost);
    assert_eq!(world.replies[&op].outcome(), Outcome::Ok);
    assert_eq!(states(&world, 2..5, 1)[2], Some(State::Prepared));
    for _ in 0..3 {
        world.fire(n(1), Timer::Resend(t(1)));
        assert_eq!(world.in_flight.len(), 1, "COMMIT should be resent only to n4");
        world.settle_dropping(lost);
    }
    world.fire(n(1), Timer::Resend(t(1)));
    world.settle();
    assert_eq!(states(&world, 2..5, 1), [Some(State::Committed); 3]);
    assert!(world.timers().is_empty());
    world.heal_and_check();
}

#[test]
fn resent_commit_is_acknowledged_again() {
    let mut world = World::two_phase(3);
    run_transfer_dropping(&mut world, "Ack");
    assert_eq!(world.node(n(1)).as_coordinator().unwrap().transactions[&t(1)].phase, Phase::Committing);
    world.fire(n(1), Timer::Resend(t(1)));
    world.settle();
    assert_eq!(world.node(n(1)).as_coordinator().unwrap().transactions[&t(1)].phase, Phase::Ended);
    world.heal_and_check();
}

#[test]
fn lost_end_record_causes_commit_resend() {
    let mut world = World::two_phase(3);
    world.transfer(&[2, 3, 4], 10);
    while world
        .node(n(1))
        .as_coordinator()
        .unwrap()
        .transactions
        .values()
        .all(|txn| txn.phase != Phase::Ended)
    {
        world.finish_writes();
        world.deliver_at(0);
    }
    world.crash(n(1));
    world.restart(n(1));
    world.finish_writes();
    let recovered = Note::CoordinatorRecovered { incarnation: 2, committing: 1 };
    assert!(world.has_note(n(1), recovered));
    world.heal_and_check();
}

#[test]
fn restarted_coordinator_answers_late_yes_with_abort() {
    let mut world = World::two_phase(3);
    run_transfer_dropping(&mut world, "Yes");
    world.crash(n(1));
    world.restart(n(1));
    world.finish_writes();
    world.inject_message(n(2), n(1), Message::Yes { transaction: t(1) });
    assert!(world.has_note(n(1), Note::PresumedAbort { transaction: t(1), asker: n(2) }));
    world.settle();
    assert_eq!(world.node(n(2)).state(t(1)), Some(State::Aborted));
    world.heal_and_check();
}

#[test]
fn duplicate_begin_is_answered_from_memory() {
    let mut world = World::two_phase(2);
    let op = world.transfer(&[2, 3], 10);
    world.settle_dropping(named("Outcome"));
    world.fire(CLIENT, Timer::Begin(t(1)));
    world.settle();
    assert_eq!(world.replies[&op], Reply::Committed { transaction: t(1) });
    assert_eq!(world.oracle.costs[&t(1)].messages, 6, "the transaction should not run again");
    world.heal_and_check();
}

#[test]
fn duplicate_begin_is_answered_from_log_after_crash() {
    let mut world = World::two_phase(2);
    let op = world.transfer(&[2, 3], 10);
    world.settle_dropping(named("Outcome"));
    world.crash(n(1));
    world.restart(n(1));
    world.settle();
    world.fire(CLIENT, Timer::Begin(t(1)));
    world.settle();
    assert_eq!(world.replies[&op], Reply::Committed { transaction: t(1) });
    world.heal_and_check();
}

#[test]
fn presumed_aborted_transaction_never_commits() {
    let mut world = World::two_phase(2);
    let op = world.transfer(&[2, 3], 10);
    let begin = world.in_flight[0].clone();
    world.settle_dropping(named("Yes"));
    world.crash(n(1));
    world.restart(n(1));
    world.finish_writes();
    for _ in 0..3 {
        world.deliver(begin.clone());
        world.settle();
    }
    assert_eq!(world.replies[&op], Reply::Aborted { transaction: t(1) });
    world.heal_and_check();
    assert!(!world.oracle.is_committed(t(1)));
    let next = world.transfer(&[2, 3], 10);
    world.settle();
    assert_eq!(
        world.replies[&next],
        Reply::Committed { transaction: t(2) },
        "the client should use the new incarnation"
    );
}

#[test]
fn durable_no_vote_survives_crash_and_duplicate_prepare() {
    for write_survives in [true, false] {
        let mut world = World::two_phase(2);
        world.command(n(2), Command::RefuseNext);
        world.transfer(&[2, 3], 10);
        let prepare = world
            .settle_dropping(|envelope| envelope.to == n(2) && envelope.body.name() == "Prepare")
            .remove(0);
        world.deliver(prepare.clone());
        assert!(world.in_flight.is_empty(), "NO should wait for the abort record");
        world.crash_keeping(n(2), usize::from(write_survives));
        world.restart(n(2));
        world.deliver(prepare);
        world.settle();
        assert_eq!(world.oracle.is_committed(t(1)), !write_survives, "only a durable NO should be binding");
        world.heal_and_check();
    }
}

#[test]
fn serials_and_incarnations_are_durable_before_use() {
    let mut world = World::two_phase(2);
    world.crash(CLIENT);
    world.restart(CLIENT);
    world.transfer(&[2, 3], 10);
    assert!(world.in_flight.is_empty(), "BEGIN should wait for the serial reservation");
    world.finish_writes();
    world.crash(n(1));
    world.restart(n(1));
    world.deliver_at(0);
    assert!(world.in_flight.is_empty(), "the response should wait for the incarnation write");
    world.heal_and_check();
}

#[test]
fn stale_prepare_does_not_revive_transaction() {
    let mut world = World::two_phase(2);
    let mut prepares = Vec::new();
    for _ in 0..5 {
        world.transfer(&[2, 3], 10);
        world.settle_dropping(|envelope| {
            if envelope.body.name() == "Prepare" {
                prepares.push(envelope.clone());
            }
            false
        });
    }
    world.crash(n(2));
    world.restart(n(2));
    for prepare in prepares {
        world.deliver(prepare);
        world.settle();
    }
    let stale = world.notes.iter().filter(|(_, note)| matches!(note, Note::StalePrepare { .. })).count();
    assert_eq!(stale, 8, "each participant should ignore four of five");
    world.heal_and_check();
}

#[test]
fn prepare_after_abort_takes_no_locks() {
    let mut world = World::two_phase(2);
    world.transfer(&[2, 3], 10);
    let prepare =
        world.settle_dropping(|envelope| envelope.to == n(2) && envelope.body.name() == "Prepare").remove(0);
    world.fire(n(1), Timer::Votes(t(1)));
    world.settle();
    world.deliver(prepare);
    world.settle();
    assert!(world.node(n(2)).as_participant().unwrap().locks.is_empty());
    assert_eq!(world.node(n(2)).state(t(1)), Some(State::Aborted));
    world.heal_and_check();
}

/// The participant has lost its abort record, so a stale PREPARE prepares it again until it learns the
/// outcome.
#[test]
fn wiped_participant_relearns_abort() {
    let mut world = World::two_phase(2);
    world.command(n(3), Command::RefuseNext);
    world.transfer(&[2, 3], 10);
    let prepare =
        world.settle_dropping(|envelope| envelope.to == n(2) && envelope.body.name() == "Prepare").remove(0);
    world.crash(n(2));
    world.nodes.get_mut(&n(2)).unwrap().disk = Stable::Blank;
    world.restart(n(2));
    world.deliver(prepare);
    world.finish_writes();
    assert_eq!(world.node(n(2)).state(t(1)), Some(State::Prepared));
    world.heal_and_check();
    assert_eq!(world.node(n(2)).state(t(1)), Some(State::Aborted));
}

#[test]
fn client_reports_unknown_after_max_attempts() {
    let mut world = World::two_phase(2);
    let op = world.transfer(&[2, 3], 10);
    world.settle_dropping(named("Outcome"));
    for _ in 0..world.params.begin_attempts {
        world.fire(CLIENT, Timer::Begin(t(1)));
        world.settle_dropping(named("Outcome"));
    }
    assert_eq!(world.replies[&op], Reply::Unknown { transaction: t(1) });
    assert_eq!(world.replies[&op].outcome(), Outcome::Info);
    world.heal_and_check();
}

#[test]
fn client_never_reuses_transaction_id() {
    let mut world = World::two_phase(2);
    world.transfer(&[2, 3], 10);
    world.settle();
    world.crash(CLIENT);
    world.restart(CLIENT);
    let op = world.transfer(&[2, 3], 10);
    world.settle();
    let Reply::Committed { transaction } = world.replies[&op] else { panic!("{:?}", world.replies[&op]) };
    assert!(transaction.serial > 1);
    world.heal_and_check();
}

#[test]
fn unilateral_abort_violates_atomicity() {
    let mut world = World::with_participants(3, 1, without(Rule::UncertainAsks));
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(|envelope| envelope.to == n(4) && envelope.body.name() == "Commit");
    world.fire(n(4), Timer::Inquire(t(1)));
    world.settle();
    assert!(
        world.oracle.violations.iter().any(|violation| violation.starts_with("AC1")),
        "{:?}",
        world.oracle.violations
    );
    world.heal();
    assert!(world.has_note(n(4), Note::HeuristicDamage { transaction: t(1) }));
    world.check_final_state();
    assert!(
        world.oracle.violations.iter().any(|violation| violation.starts_with("the sum of all balances")),
        "{:?}",
        world.oracle.violations
    );
}

#[test]
fn unforced_commit_record_violates_agreement() {
    let mut world = World::with_participants(2, 1, without(Rule::ForceCommit));
    world.transfer(&[2, 3], 10);
    world.settle_dropping(named("Yes"));
    for voter in [2, 3] {
        world.inject_message(n(voter), n(1), Message::Yes { transaction: t(1) });
    }
    let commit = world
        .in_flight
        .iter()
        .find(|envelope| envelope.to == n(2))
        .expect("COMMIT should precede its record")
        .clone();
    world.in_flight.clear();
    world.deliver(commit);
    world.finish_write(n(2));
    world.crash(n(1));
    world.restart(n(1));
    world.settle();
    world.fire(n(3), Timer::Inquire(t(1)));
    world.settle();
    assert!(world.has_note(n(1), Note::PresumedAbort { transaction: t(1), asker: n(3) }));
    assert!(
        world.oracle.violations.iter().any(|violation| violation.starts_with("AC1")),
        "{:?}",
        world.oracle.violations
    );
}

fn longest_log(world: &World) -> usize {
    let records = world.nodes.values().map(|node| match &node.disk {
        Stable::Coordinator(disk) => disk.log.iter().count(),
        Stable::Participant(disk) => disk.log.iter().count(),
        Stable::Blank | Stable::Client(_) => 0,
    });
    records.max().expect("the cluster should have a server")
}

#[test]
fn logs_stay_bounded_in_long_runs() {
    let mut world = World::two_phase(3);
    for round in 0..3_000_u16 {
        if round % 10 == 3 {
            world.command(n(2), Command::RefuseNext);
        }
        let (from, to) = (2 + round % 3, 2 + (round + 1) % 3);
        world.transfer(&[from, to], 1);
        world.settle();
        world.notes.clear();
        assert!(longest_log(&world) <= 6);
    }
    assert_eq!(world.replies.len(), 3_300);
    world.heal_and_check();
}

#[test]
fn logs_stay_bounded_with_unreachable_participant() {
    let mut world = World::two_phase(3);
    world.transfer(&[2, 3, 4], 10);
    let unreachable = |envelope: &Envelope| envelope.to == n(4) && envelope.body.name() != "Prepare";
    world.settle_dropping(unreachable);
    for _ in 0..500 {
        world.command(CLIENT, Command::Transfer { parts: vec![part(2, 2, -1), part(3, 2, 1)] });
        world.settle_dropping(unreachable);
        assert!(longest_log(&world) <= 6);
    }
    world.fire(n(1), Timer::Resend(t(1)));
    world.settle();
    assert_eq!(world.node(n(4)).state(t(1)), Some(State::Committed));
    world.heal_and_check();
}

#[test]
fn message_names_match_variant_names() {
    let mut world = World::two_phase(2);
    world.transfer(&[2, 3], 10);
    let mut names = std::collections::BTreeSet::new();
    world.settle_dropping(|envelope| {
        let debug = format!("{:?}", envelope.body);
        assert!(debug.starts_with(envelope.body.name()), "{debug}");
        names.insert(envelope.body.name());
        false
    });
    assert_eq!(Vec::from_iter(names), ["Ack", "Begin", "Commit", "Outcome", "Prepare", "Yes"]);
}

/// Only n4 misses COMMIT before n1 crashes.
#[test]
fn decided_peer_unblocks_participant() {
    let mut world = World::for_variant(Variant::Cooperative, 3);
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(|envelope| envelope.to == n(4) && envelope.body.name() == "Commit");
    world.crash_keeping(n(1), usize::MAX);
    world.fire(n(4), Timer::Inquire(t(1)));
    world.settle();
    assert_eq!(world.node(n(4)).state(t(1)), Some(State::Committed));
    world.heal_and_check();
}

/// n4 has not voted, so it aborts when a peer inquires.
#[test]
fn peer_that_has_not_voted_unblocks_participant() {
    let mut world = World::for_variant(Variant::Cooperative, 3);
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(|envelope| envelope.to == n(4));
    world.crash(n(1));
    world.fire(n(2), Timer::Inquire(t(1)));
    world.settle();
    assert_eq!(states(&world, 2..5, 1), [Some(State::Aborted), Some(State::Prepared), Some(State::Aborted)]);
    let refused = Note::VotedNo { transaction: t(1), refusal: NoVoteReason::AskedByPeer };
    assert!(world.has_note(n(4), refused));
    world.heal_and_check();
    assert_eq!(states(&world, 2..5, 1), [Some(State::Aborted); 3]);
}

#[test]
fn cooperative_termination_blocks_if_all_are_uncertain() {
    let mut world = World::for_variant(Variant::Cooperative, 3);
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(named("Yes"));
    world.crash(n(1));
    for number in 2..5 {
        world.fire(n(number), Timer::Inquire(t(1)));
    }
    world.settle();
    for number in 2..5 {
        assert!(world.node(n(number)).as_participant().unwrap().transactions[&t(1)].is_blocked());
    }
    world.heal_and_check();
}

/// n1 crashes before, during or after the pre-commit phase.
#[test]
fn backup_terminates_three_phase_commit() {
    for (lost, expected) in
        [("PreCommit", State::Aborted), ("Ack", State::Committed), ("DoCommit", State::Committed)]
    {
        let mut world = World::for_variant(Variant::ThreePhase, 3);
        world.transfer(&[2, 3, 4], 10);
        world.settle_dropping(named(lost));
        world.crash_keeping(n(1), usize::MAX);
        for _ in 0..8 {
            for (id, timer) in world.timers() {
                if matches!(timer, Timer::Inquire(_) | Timer::Collect(_)) {
                    world.fire(id, timer);
                }
            }
            world.settle();
        }
        assert_eq!(states(&world, 2..5, 1), [Some(expected); 3], "{lost} lost");
        assert!(
            world.notes.iter().any(|(id, note)| *id == n(2) && matches!(note, Note::BecameBackup { .. }))
        );
        world.heal_and_check();
    }
}

/// Only one side receives PreCommit, and each side assumes the other is down.
#[test]
fn partition_violates_three_phase_agreement() {
    let mut world = World::for_variant(Variant::ThreePhase, 4);
    world.transfer(&[2, 3, 4, 5], 10);
    let side = |id: NodeId| id.is_client() || id.number() <= 3;
    let mut is_partitioned = false;
    let mut lost = move |envelope: &Envelope| {
        is_partitioned |= envelope.body.name() == "PreCommit";
        is_partitioned && side(envelope.from) != side(envelope.to)
    };
    for _ in 0..6 {
        world.settle_dropping(&mut lost);
        for (id, timer) in world.timers() {
            world.fire(id, timer);
        }
    }
    assert!(
        world.oracle.violations.iter().any(|violation| violation.starts_with("AC1")),
        "{:?}",
        world.oracle.violations
    );
}

/// With F = 1, any single acceptor may crash, including the leader n1.
#[test]
fn paxos_commit_needs_only_a_majority_of_the_acceptors() {
    for unreachable in [1, 5, 6] {
        let mut world = World::for_variant(Variant::PaxosCommit, 3);
        world.transfer(&[2, 3, 4], 10);
        world.settle_dropping(|envelope| envelope.to == n(unreachable) && envelope.body.name() == "Phase2a");
        world.crash(n(unreachable));
        for _ in 0..8 {
            for (id, timer) in world.timers() {
                world.fire(id, timer);
            }
            world.settle();
        }
        assert_eq!(states(&world, 2..5, 1), [Some(State::Committed); 3], "n{unreachable} crashed");
        world.heal_and_check();
    }
}

/// A higher ballot must propose Aborted for a participant whose vote no acceptor holds.
#[test]
fn higher_ballot_aborts_unresponsive_participant() {
    let mut world = World::for_variant(Variant::PaxosCommit, 3);
    world.transfer(&[2, 3, 4], 10);
    world.settle_dropping(|envelope| envelope.from == n(4));
    world.fire(n(1), Timer::Votes(t(1)));
    world.settle();
    assert_eq!(states(&world, 2..5, 1), [Some(State::Aborted); 3]);
    world.heal_and_check();
}

/// n1 decides, but the client and n4 miss the outcome. n5 finishes the transaction for n4 and the acceptors
/// discard it. If a retried BEGIN restarted it, it could never finish.
#[test]
fn forgotten_transaction_is_not_restarted() {
    let mut world = World::for_variant(Variant::PaxosCommit, 3);
    world.transfer(&[2, 3, 4], 10);
    let lost = |envelope: &Envelope| match envelope.body.name() {
        "Outcome" => true,
        "Commit" => envelope.from == n(1) && envelope.to == n(4),
        "Ack" => envelope.to == n(1),
        _ => false,
    };
    world.settle_dropping(lost);
    for _ in 0..3 {
        world.fire(n(4), Timer::Inquire(t(1)));
        world.settle_dropping(lost);
    }
    assert_eq!(world.node(n(4)).state(t(1)), Some(State::Committed));
    world.fire(CLIENT, Timer::Begin(t(1)));
    world.heal_and_check();
}
