//! Randomised tests with crashes that keep or lose pending writes, message loss, duplication, reordering and
//! early timeouts. AC1 to AC3 are checked at every step; AC5 and the balances are checked after healing.

use faultscope_core::DisabledRules;
use faultscope_testing::by_tier;

use super::world::{TEST_PARAMS, World, without};
use crate::test_cluster::{ChaosStep, Network, TestRng, c, for_each_disabled_rule, n};
use faultscope_protocol::commit::{BeginRecipient, Command, Params, Reply, Rule, TransferPart, Variant};

const PARTICIPANTS: u16 = 3;
const CLIENTS: u16 = 2;
const STEPS: u32 = 600;
const NETWORK: Network =
    Network { latency_us: 1_000, tail_latency_us: 20_000, loss_percent: 5, duplicate_percent: 12 };
/// Timers must fire far less often than messages arrive, or nothing would commit.
const CHAOS_WEIGHTS: &[(u64, ChaosStep)] = &[
    (80, ChaosStep::NextEvent),
    (3, ChaosStep::SubmitCommand),
    (2, ChaosStep::FireTimer),
    (1, ChaosStep::Crash),
    (12, ChaosStep::Restart),
];

fn params(variant: Variant, seed: u64) -> Params {
    let prepare_work_us = if seed.is_multiple_of(2) { 0 } else { 20_000 };
    Params {
        variant,
        prepare_work_us,
        accounts: 4,
        initial_balance: 30,
        begin_attempts: 4,
        begins_at: if seed % 3 == 1 { BeginRecipient::Participant } else { BeginRecipient::Coordinator },
        faults: u16::from(variant == Variant::PaxosCommit),
        ..TEST_PARAMS
    }
}

fn random_transfer(rng: &mut TestRng) -> Command {
    let from = rng.below(u64::from(PARTICIPANTS));
    let to = (from + 1 + rng.below(u64::from(PARTICIPANTS) - 1)) % u64::from(PARTICIPANTS);
    let amount = rng.below(20) as i64;
    let mut part = |index: u64, amount: i64| TransferPart {
        participant: n(2 + index as u16),
        account: 1 + rng.below(4) as u32,
        amount,
    };
    Command::Transfer { parts: vec![part(from, -amount), part(to, amount)] }
}

fn run(variant: Variant, without: DisabledRules, seed: u64) -> World {
    let mut world =
        World::with_participants(PARTICIPANTS, CLIENTS, Params { without, ..params(variant, seed) });
    world.rng = TestRng(seed);
    world.network = NETWORK;
    for _ in 0..STEPS {
        if !world.chaos_step(CHAOS_WEIGHTS) {
        } else if world.rng.one_in(7) {
            let participant = n(2 + world.rng.below(PARTICIPANTS.into()) as u16);
            world.command(participant, Command::RefuseNext);
        } else {
            let client = c(1 + world.rng.below(CLIENTS.into()) as u16);
            let transfer = random_transfer(&mut world.rng);
            world.command(client, transfer);
        }
    }
    world.heal();
    world.check_final_state();
    world
}

#[test]
fn two_phase_commit_is_correct_under_random_faults() {
    assert_no_violations(Variant::TwoPhase);
}

#[test]
#[ignore = "slow"]
fn basic_two_phase_commit_is_correct_under_random_faults() {
    assert_no_violations(Variant::Basic);
}

#[test]
#[ignore = "slow"]
fn cooperative_termination_is_correct_under_random_faults() {
    assert_no_violations(Variant::Cooperative);
}

#[test]
#[ignore = "slow"]
fn paxos_commit_is_correct_under_random_faults() {
    assert_no_violations(Variant::PaxosCommit);
}

fn assert_no_violations(variant: Variant) {
    let (mut committed, mut aborted) = (0, 0);
    let seeds: usize = by_tier(1_500, 15_000);
    for seed in 0..seeds as u64 {
        let world = run(variant, DisabledRules::default(), seed);
        assert_eq!(world.oracle.violations, Vec::<String>::new(), "seed {seed}");
        committed += world.replies.values().filter(|reply| matches!(reply, Reply::Committed { .. })).count();
        aborted += world.replies.values().filter(|reply| matches!(reply, Reply::Aborted { .. })).count();
    }
    assert!(committed > seeds && aborted > seeds, "{committed} committed, {aborted} aborted");
}

/// Returns whether disabling `rule` in 2PC violates `property` for any of the first 100 seeds.
fn disabling_violates(rule: Rule, property: &str) -> bool {
    (0..100).any(|seed| {
        let world = run(Variant::TwoPhase, without(rule).without, seed);
        world.oracle.violations.iter().any(|violation| violation.starts_with(property))
    })
}

#[test]
fn unilateral_abort_violates_ac1() {
    assert!(disabling_violates(Rule::UncertainAsks, "AC1"));
}

#[test]
fn committing_on_vote_timeout_violates_ac3() {
    assert!(disabling_violates(Rule::CommitOnAllYes, "AC3"));
}

#[test]
fn runs_are_deterministic() {
    let (first, second) = [7, 7].map(|seed| run(Variant::TwoPhase, DisabledRules::default(), seed)).into();
    assert_eq!(first.notes, second.notes);
    assert_eq!(first.replies, second.replies);
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 5, |without, seed| {
        for variant in [Variant::TwoPhase, Variant::Cooperative, Variant::ThreePhase, Variant::PaxosCommit] {
            run(variant, without, seed);
        }
    });
}
