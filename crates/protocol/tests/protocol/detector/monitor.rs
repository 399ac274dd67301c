//! Tests of alert timing, staleness and fault localisation.

use crate::test_cluster::{self, c, n};
use faultscope_core::DisabledRules;
use faultscope_protocol::detector::monitor::*;

type Cluster = test_cluster::TestCluster<MonitoringNode>;

fn new_cluster(locate: Localization, without: &[Rule]) -> Cluster {
    let without = DisabledRules(without.iter().fold(0, |mask, rule| mask | 1 << *rule as u64));
    cluster_with_params(Params { locate, without, ..Params::default() })
}

fn cluster_with_params(params: Params) -> Cluster {
    let roles = [(1, MONITOR), (1, NOTIFIER), (SERVICE_COUNT, SERVICE)];
    let mut cluster = Cluster::new(params, &roles, 1);
    cluster.advance_by(2_000_000);
    cluster
}

impl Cluster {
    fn monitor(&self) -> &Monitor {
        let MonitoringNode::Monitor(monitor) = self.node(n(1)) else { panic!("n1 is not the monitor") };
        monitor
    }

    fn on_call(&self) -> &OnCall {
        let MonitoringNode::OnCall(on_call) = self.node(c(1)) else {
            panic!("c1 is not the on-call engineer")
        };
        on_call
    }
}

#[test]
fn traces_locate_fault_but_error_counts_blame_caller() {
    for (locate, without, blamed) in [
        (Localization::Trace, &[][..], n(6)),
        (Localization::Suspicion, &[][..], n(6)),
        // The dead database reports no errors, but its callers do.
        (Localization::Trace, &[Rule::TraceCalls][..], n(3)),
    ] {
        for slow in [false, true] {
            let mut cluster = new_cluster(locate, without);
            assert_eq!(cluster.monitor().root_cause, None);
            if slow {
                cluster.command(n(6), Command::Slow);
            } else {
                cluster.crash(n(6));
            }
            cluster.advance_by(2_000_000);
            assert_eq!(cluster.monitor().root_cause, Some(blamed), "{locate:?} {without:?} {slow}");
        }
    }
}

#[test]
fn any_crashed_service_is_blamed() {
    for locate in [Localization::Trace, Localization::Suspicion] {
        for service in 3..=6 {
            let mut cluster = new_cluster(locate, &[]);
            cluster.crash(n(service));
            cluster.advance_by(2_000_000);
            assert_eq!(cluster.monitor().root_cause, Some(n(service)), "{locate:?}");
        }
    }
}

#[test]
fn page_follows_hold_and_group_wait() {
    let mut cluster = new_cluster(Localization::None, &[]);
    cluster.crash(n(5));
    cluster.advance_by(600_000);
    assert_eq!(cluster.on_call().pages, 0, "the hold period has not elapsed");
    cluster.advance_by(900_000);
    assert!(cluster.on_call().firing.contains(&(AlertKind::Down, n(5))));
    cluster.restart(n(5));
    cluster.advance_by(4_000_000);
    assert!(!cluster.on_call().firing.contains(&(AlertKind::Down, n(5))));
}

/// A crashed target is reported down and a removed one goes stale, but a deleted job keeps its last samples
/// until the lookback window ends.
#[test]
fn crashed_removed_and_deleted_targets_differ() {
    let value = |cluster: &Cluster, target: u16| cluster.monitor().targets[&n(target)].value;
    let mut cluster = new_cluster(Localization::None, &[]);
    cluster.crash(n(4));
    cluster.command(n(1), Command::Remove(n(5)));
    cluster.advance_by(500_000);
    assert_eq!(
        (value(&cluster, 4), value(&cluster, 5), value(&cluster, 6)),
        (SampleStatus::TimedOut, SampleStatus::None, SampleStatus::Fresh)
    );
    cluster.command(n(1), Command::Delete);
    cluster.crash(n(6));
    cluster.advance_by(2_500_000);
    assert_eq!(value(&cluster, 6), SampleStatus::Stale, "the dead target should still appear healthy");
    cluster.advance_by(1_000_000);
    assert_eq!(value(&cluster, 6), SampleStatus::None);
}

/// A removed target keeps its last sample for a few rounds, since it may move to another job.
#[test]
fn removed_target_goes_stale_after_configured_rounds() {
    let mut cluster = cluster_with_params(Params { stale_rounds: 2, ..Params::default() });
    cluster.command(n(1), Command::Remove(n(5)));
    let value = |cluster: &Cluster| cluster.monitor().targets[&n(5)].value;
    cluster.advance_by(200_000);
    assert_eq!(value(&cluster), SampleStatus::Stale, "two rounds have not passed");
    cluster.advance_by(240_000);
    assert_eq!(value(&cluster), SampleStatus::None);
}

/// The next scrape sees the failure, but the hold period starts only at the next rule evaluation.
#[test]
fn rules_are_evaluated_on_their_own_interval() {
    let mut cluster =
        cluster_with_params(Params { rules_us: 4_000_000, hold_us: 1_000, ..Params::default() });
    let run_until_evaluation = |cluster: &mut Cluster| {
        let evaluations = cluster.monitor().evaluations;
        while cluster.monitor().evaluations == evaluations {
            cluster.advance_by(10_000);
        }
    };
    run_until_evaluation(&mut cluster);
    cluster.crash(n(5));
    cluster.advance_by(3_000_000);
    let monitor = cluster.monitor();
    assert!(monitor.targets[&n(5)].value == SampleStatus::TimedOut && monitor.alarms.is_empty());
    run_until_evaluation(&mut cluster);
    cluster.advance_by(10_000);
    assert_eq!(cluster.monitor().alarms.get(&(AlertKind::Down, n(5))), Some(&true));
}

#[test]
fn dead_mans_switch_prevents_false_all_clear() {
    let last_page = |without: &[Rule]| {
        let mut cluster = new_cluster(Localization::None, without);
        cluster.crash(n(6));
        cluster.advance_by(2_000_000);
        assert!(!cluster.on_call().firing.is_empty());
        cluster.crash(n(1));
        cluster.advance_by(4_000_000);
        (cluster.on_call().is_monitor_down, cluster.on_call().firing.is_empty())
    };
    assert_eq!(last_page(&[]), (true, false));
    assert_eq!(last_page(&[Rule::DeadMansSwitch]), (false, true), "expected a false all-clear");
}
