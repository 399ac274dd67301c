//! Tests of placement, fault masking, and automatic and manual remediation.

use crate::test_cluster::{self, c, disable, n};
use faultscope_protocol::incident::*;

type Cluster = test_cluster::TestCluster<IncidentNode>;

fn new_cluster(params: Params, clients: u16) -> Cluster {
    Cluster::new(params, &[(1, BALANCER), (1, MONITOR), (hosts().count() as u16, HOST)], clients)
}

/// Returns a cluster with c2 as the on-call console.
fn cluster_with_console(params: Params) -> Cluster {
    let mut cluster = new_cluster(Params { console: Some(c(2)), ..params }, 2);
    cluster.add_node(c(2), CONSOLE);
    cluster
}

fn without(rule: Rule) -> Params {
    Params { without: disable!(rule), ..Params::default() }
}

fn host(cluster: &Cluster, number: u16) -> &Host {
    match cluster.node(n(number)) {
        IncidentNode::Host(host) => host,
        other => panic!("{other:?}"),
    }
}

fn monitor(cluster: &Cluster) -> &Monitor {
    match cluster.node(MONITOR_ID) {
        IncidentNode::Monitor(monitor) => monitor,
        other => panic!("{other:?}"),
    }
}

/// Sends a purchase every 50 ms for `duration_us` and returns the number that failed.
fn count_failed_purchases(cluster: &mut Cluster, duration_us: u64) -> usize {
    let mut ops = Vec::new();
    for _ in 0..duration_us / 50_000 {
        ops.push(cluster.command(c(1), Command::Buy));
        cluster.advance_by(50_000);
    }
    cluster.advance_by(1_000_000);
    ops.iter().filter(|op| cluster.replies[op] != Reply::Bought).count()
}

#[test]
fn replicas_are_spread_across_machines() {
    let machines = |params: Params, service| {
        let placement = params.initial_placement();
        let replicas = placement.iter().filter(|(_, job)| job.service == service);
        replicas.map(|(host, _)| machine_of(*host)).collect::<Vec<_>>()
    };
    for service in [Service::Shop, Service::Stock] {
        assert_eq!(machines(Params::default(), service), [0, 1]);
    }
    assert_eq!(machines(Params { shops: 3, ..without(Rule::Spread) }, Service::Shop), [0, 0, 0]);
}

#[test]
fn dead_host_is_masked_located_and_replaced() {
    for (params, is_masked) in [(Params::default(), true), (without(Rule::Retry), false)] {
        let mut cluster = new_cluster(params, 1);
        assert_eq!(count_failed_purchases(&mut cluster, 500_000), 0);
        cluster.crash(n(3));
        assert_eq!(count_failed_purchases(&mut cluster, 3_000_000) == 0, is_masked);
        assert!(cluster.has_note(MONITOR_ID, Note::Located { host: n(3) }));
        assert!(cluster.has_note(MONITOR_ID, Note::Whole));
        let IncidentMilestones { last_healthy_us, alerted_us, located_us, recovered_us, restored_us, .. } =
            monitor(&cluster).incident.clone();
        assert!(
            Some(last_healthy_us) < alerted_us && alerted_us < located_us,
            "{:?}",
            monitor(&cluster).incident
        );
        assert!(located_us < recovered_us && recovered_us < restored_us);
        // The restarted host resumes its replica, so the controller must stop a surplus one.
        cluster.restart(n(3));
        cluster.advance_by(3_000_000);
        let shops = hosts().filter(|id| {
            host(&cluster, id.number()).replica.is_some_and(|replica| replica.job.service == Service::Shop)
        });
        assert_eq!(shops.count(), 2);
    }
}

/// The shop reports the errors, but the hung stock replica causes them.
#[test]
fn traces_distinguish_root_cause_from_reporter() {
    for (params, blamed) in [(Params::default(), n(4)), (without(Rule::FollowTraces), n(3))] {
        let mut cluster = new_cluster(params, 1);
        cluster.command(n(4), Command::Hang);
        count_failed_purchases(&mut cluster, 2_000_000);
        let located = cluster.notes.iter().find_map(|(_, note)| match note {
            Note::Located { host } => Some(*host),
            _ => None,
        });
        let is_correct = blamed == n(4);
        assert_eq!(located == Some(n(4)), is_correct, "{located:?}");
        assert_eq!(host(&cluster, 4).hangs, !is_correct);
    }
}

/// A restart cannot help a host that the balancer cannot reach.
#[test]
fn replica_is_moved_if_restart_does_not_help() {
    let mut cluster = new_cluster(Params::default(), 1);
    cluster.partitions.insert((BALANCER_ID, n(3)), u64::MAX);
    assert_eq!(count_failed_purchases(&mut cluster, 5_000_000), 0);
    assert!(cluster.has_note(MONITOR_ID, Note::Restarted { host: n(3) }));
    assert_eq!(host(&cluster, 3).replica, None);
    assert!(monitor(&cluster).incident.restored_us.is_some());
}

#[test]
fn crash_loop_backs_off_until_rollback() {
    let mut cluster = cluster_with_console(Params::default());
    cluster.command(MONITOR_ID, Command::Deploy);
    cluster.advance_by(8_000_000);
    let backoffs: Vec<u64> = (cluster.notes.iter())
        .filter_map(|(_, note)| match note {
            Note::Crashed { wait_us, .. } => Some(*wait_us),
            _ => None,
        })
        .collect();
    assert_eq!(backoffs[..4], [100_000, 200_000, 400_000, 800_000]);
    let op = cluster.command(c(2), Command::Order(OperatorAction::Rollback));
    cluster.advance_by(2_000_000);
    assert_eq!(cluster.replies[&op], Reply::Done);
    assert!(monitor(&cluster).incident.restored_us.is_some());
}

/// Alerts and logs reach the console, and nothing is repaired until the operator acts.
#[test]
fn manual_remediation_waits_for_operator() {
    let mut cluster = cluster_with_console(without(Rule::Retry));
    cluster.advance_by(500_000);
    cluster.crash(n(4));
    assert!(count_failed_purchases(&mut cluster, 2_000_000) > 5);
    let IncidentNode::Console(console) = cluster.node(c(2)) else { panic!("c2 is not the console") };
    let has_entry = |event: ConsoleEvent| console.lines.iter().any(|line| line.event == event);
    assert!(has_entry(ConsoleEvent::Errors) && has_entry(ConsoleEvent::CallFailed(n(4))), "{console:?}");
    cluster.command(c(2), Command::Order(OperatorAction::Drain(n(4))));
    cluster.advance_by(1_000_000);
    assert_eq!(count_failed_purchases(&mut cluster, 1_000_000), 0);
    assert!(monitor(&cluster).incident.restored_us.is_some());
}
