//! Tests runs in which timers fire before they are due, in addition to random faults.

use std::sync::Arc;

use faultscope_framework::analysis::assumptions;
use faultscope_lab::config_builder::build_config;
use faultscope_sim::{ActionTime, Run, ScheduledAction};

use crate::prelude::*;

/// The configurations that are tested besides each correct variant's defaults.
const OTHER_SPECS: &[&str] = &[
    "balance:round-robin;r1;s1;balancers=2",
    "balance:round-robin;r1;s1;balancers=2;checks=both",
    "balance:round-robin;r1;s1;checks=passive;balancers=2",
    "balance:registry;r1;s1;balancers=2",
    "detector:heartbeat;r1;s1;members=5",
    "detector:ping;r1;s1;members=5",
    "detector:phi;r1;s1;members=5",
    "detector:swim;r1;s1;members=5",
    "failover:witness;r1;s1;@900000do.n2.activate;@1900000do.n1.activate;@2900000do.n2.activate",
    "failover:sync;r1;s1;@900000do.n2.activate;@1900000do.n1.activate;@2900000do.n2.activate",
    "queue:acks-all;r1;s1;partitions=2;consumers=2",
    "queue:eligible-leader-replicas;r1;s1;partitions=2;consumers=2;flush=each",
    "queue:transactional;r1;s1;consumers=2;flush=each",
    "queue:transactional;r1;s1;consumers=2;flush=each;without=eligible-leader",
    "quorum:strict;r1;s1;servers=5",
    "quorum:abd;r1;s1;servers=5",
    "quorum:abd;r1;s1;servers=5;without=anti-entropy",
    "replication:quorum-ack;r1;s1;wait_for=2;ask=1",
    "saga:orchestrated;r1;s1;rooms=1",
    "saga:choreographed;r1;s1;rooms=1",
    "saga:tcc;r1;s1;rooms=1",
];

/// The prefix of a run spec whose settings are outside the variant's assumptions, and the property that it need not
/// satisfy. Passive checks send requests to a dead server again after each ejection, even if no timer fires early.
const EXEMPTION: (&str, &str) = ("balance:round-robin;r1;s1;checks=passive;", "dead-left-out");

const FIRING_INTERVAL_US: u64 = 11_000;

/// The number of each node's armed timers that are fired in turn.
const TIMERS_PER_NODE: usize = 3;

/// The duration of the faults and the premature timers.
const FAULTS_US: u64 = 4_000_000;

/// The duration of a run, which is long enough to decide liveness.
const UNTIL_US: u64 = 10_000_000;

/// Adds actions that fire the nodes' timers in turn, throughout the trial. What they interrupt depends on its seed.
pub(super) fn with_premature_timers(trial: &Trial) -> Trial {
    let nodes = trial.variant.cluster_spec(&trial.settings).nodes;
    let mut actions = trial.actions();
    actions.extend((1..(trial.until_us / FIRING_INTERVAL_US) as usize).map(|turn| ScheduledAction {
        time: ActionTime { at_us: turn as u64 * FIRING_INTERVAL_US, after_steps: 0 },
        action: Action::Fire {
            node: nodes[turn % nodes.len()].id,
            index: (turn / nodes.len() % TIMERS_PER_NODE) as u32,
        },
    }));
    actions.sort_by_key(|scheduled| scheduled.time);
    Trial { faults: FaultPlan::Scheduled(actions), ..trial.clone() }
}

/// Invariants hold throughout, and liveness properties once the faults and the premature timers have ended. The
/// exceptions are those for which the variant reports an early timer as a broken assumption.
pub fn correct_variants_tolerate_premature_timers(lab: &'static Lab) {
    let correct = variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct);
    let defaults = correct.map(|variant| format!("{};r1;s1", qualified_name(lab, variant)));
    let others = OTHER_SPECS.iter().filter(|text| text.split(':').next() == Some(lab.id));
    let mut failures = BTreeMap::new();
    for text in defaults.chain(others.map(|text| (*text).to_owned())) {
        let spec: RunSpec = text.parse().expect("the run spec should parse");
        let session = Session::at_start(lab, &spec).unwrap_or_else(|error| panic!("{text}: {error:?}"));
        let exempt = text.starts_with(EXEMPTION.0).then_some(EXEMPTION.1);
        let violated = assumptions::violations(&session, 0);
        assert!(exempt.is_none_or(|id| assumptions::is_excused(&violated, id)), "{text} names no assumption");
        let timed = session.variant().timed_properties(session.settings());
        let is_timed = |id| timed.iter().any(|timed| timed.as_str() == id);
        for seed in 0..by_tier(8, 40) {
            let mixed = Trial {
                settings: session.settings().clone(),
                faults: FaultPlan::Mixed(seed),
                ..trial(lab, session.variant(), seed, FAULTS_US)
            };
            let faults = FaultPlan::Scheduled([spec.actions.clone(), mixed.actions()].concat());
            let premature = Trial { until_us: UNTIL_US, ..with_premature_timers(&Trial { faults, ..mixed }) };
            let result = premature.evaluate();
            assert!(!result.hit_step_limit && fires_a_timer(&premature), "{}", result.run);
            let required = result
                .properties
                .iter()
                .filter(|outcome| Some(outcome.id) != exempt && !is_timed(outcome.id));
            for outcome in required.filter(|outcome| outcome.is_violated() || outcome.verdict.is_undecided())
            {
                failures.entry(format!("{} in {text}", outcome.id)).or_insert_with(|| result.run.to_string());
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

/// Returns whether an action fires a timer. One that finds no armed timer does nothing.
fn fires_a_timer(trial: &Trial) -> bool {
    let config = Arc::new(build_config(trial.variant, &trial.settings, trial.seed, false));
    let fired = Run::new(config, trial.actions()).play_until_found(FAULTS_US, |_, step| {
        (step.kind == StepKind::Timer && step.action.is_some()).then_some(())
    });
    fired.is_some()
}
