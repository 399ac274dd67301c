//! Tests a crash of each node before its first write is durable. The node restarts with an empty disk, which it must
//! not take for the start of a new cluster.

use std::sync::Arc;

use faultscope_lab::config_builder::build_config;
use faultscope_sim::{ActionTime, Run, ScheduledAction};

use crate::prelude::*;

/// The times for which the node is down: shorter than a timeout, longer than one, and the two extremes.
const DOWNTIMES_US: [u64; 4] = [50_000, 1_200_000, 1, 6_000_000];

/// The time for which a run is searched for first writes, and for which it continues after the restart.
const OBSERVED_US: u64 = 1_000_000;

pub fn crash_before_first_write_is_tolerated(lab: &'static Lab) {
    let (mut problems, mut count) = (Vec::new(), 0);
    for variant in variants(lab).filter(|variant| variant.info().correctness == Correctness::Correct) {
        let fault_free = trial(lab, variant, 1, OBSERVED_US);
        for (node, crash_us) in last_moments_with_empty_disk(&fault_free) {
            for downtime_us in &DOWNTIMES_US[..by_tier(2, DOWNTIMES_US.len())] {
                let restart_us = crash_us + downtime_us;
                let at =
                    |at_us, action| ScheduledAction { time: ActionTime { at_us, after_steps: 0 }, action };
                let actions = vec![
                    at(crash_us, Action::Crash { node, keep: 0 }),
                    at(restart_us, Action::Restart(node)),
                ];
                let faults = FaultPlan::Scheduled(actions);
                let crashed = Trial { faults, until_us: restart_us + OBSERVED_US, ..fault_free.clone() };
                if !crashed.violated_assumptions().expect("the actions should be valid").is_empty() {
                    continue;
                }
                count += 1;
                let result = crashed.with_settling_time().evaluate();
                problems
                    .extend(result.violations().map(|violated| format!("{}: {}", violated.id, result.run)));
            }
        }
    }
    assert!(count > 0, "no variant tolerates a crash");
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Returns, for each node, the time just after it issues its first write in a run without faults, or just after
/// its start if it writes nothing.
fn last_moments_with_empty_disk(trial: &Trial) -> BTreeMap<NodeId, u64> {
    let config = Arc::new(build_config(trial.variant, &trial.settings, trial.seed, false));
    let mut crashes_us = BTreeMap::new();
    Run::new(config.clone(), Vec::new()).play_with_observer(trial.until_us, u64::MAX, |_, step| {
        if let Some(node) = step.node.filter(|_| step.writes > 0) {
            // Without a pending write, the disk was last empty before this step.
            let crash_us =
                if step.changes_disk { step.at_us.saturating_sub(1).max(1) } else { step.at_us + 1 };
            crashes_us.entry(node).or_insert(crash_us);
        }
    });
    for node in &config.nodes {
        crashes_us.entry(node.id).or_insert(1);
    }
    crashes_us
}
