//! Scripted replication tests, followed by randomised runs with crashes, message loss and duplication.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::{DisabledRules, NodeId, Note as _};

use crate::test_cluster::{
    self, Chaos, ChaosStep, Network, TestOracle, c, disable, for_each_disabled_rule, n,
};
use faultscope_protocol::replication::*;

/// Data servers n1 to n3, the manager n4 and one client.
type Cluster = test_cluster::TestCluster<Replication, SafetyOracle>;

#[derive(Default)]
struct SafetyOracle {
    acknowledged: BTreeSet<Write>,
    /// The primary of each epoch, with its most recent log.
    leaders: BTreeMap<u32, (NodeId, Log)>,
    /// Acknowledged writes that a later primary did not have.
    lost: BTreeSet<Write>,
    has_two_writers: bool,
}

impl TestOracle<Replication> for SafetyOracle {
    fn on_note(&mut self, node: NodeId, note: &Note) {
        let Note::Acknowledged { write, .. } = *note else { return };
        self.acknowledged.insert(write);
        let latest = self.leaders.last_key_value().map(|(_, leader)| leader);
        if latest.is_some_and(|(leader, log)| *leader != node && !log.contains(write)) {
            self.lost.insert(write);
        }
    }

    fn on_step(&mut self, node: NodeId, machine: &Replication) {
        let Replication::Server(Server { epoch, log, leading: Some(_), .. }) = machine else { return };
        let known = self.leaders.get(epoch);
        self.has_two_writers |= known.is_some_and(|(leader, _)| *leader != node);
        // Check a new primary, or one that lost records in a crash.
        if known.is_none_or(|(_, known)| log.end() < known.end()) {
            self.lost.extend(self.acknowledged.iter().filter(|write| !log.contains(**write)));
        }
        self.leaders.insert(*epoch, (node, log.clone()));
    }
}

fn new_cluster(params: Params) -> Cluster {
    Cluster::new(params, &[(3, SERVER), (1, MANAGER)], 1)
}

fn c1_write(serial: u32) -> Write {
    Write { client: c(1), serial }
}

fn server(cluster: &Cluster, number: u16) -> &Server {
    match cluster.node(n(number)) {
        Replication::Server(server) => server,
        other => panic!("{other:?}"),
    }
}

/// Drops all in-flight messages to and from a server.
fn drop_messages(cluster: &mut Cluster, number: u16) {
    cluster.in_flight.retain(|envelope| ![envelope.from, envelope.to].contains(&n(number)));
}

#[test]
fn write_is_acked_once_enough_standbys_confirm() {
    for (wait_for, required) in [(0, 0), (1, 1), (2, 2), (9, 2)] {
        let mut cluster = new_cluster(Params { wait_for, ..Params::default() });
        let op = cluster.command(c(1), Command::Write);
        cluster.deliver_matching(|envelope| envelope.to == n(1) && envelope.from == c(1));
        for standbys in 0..=2 {
            cluster.deliver_matching(|envelope| envelope.to == c(1));
            assert_eq!(cluster.replies.contains_key(&op), standbys >= required, "{wait_for}: {standbys}");
            let standby = n(2 + standbys);
            cluster.deliver_matching(|envelope| [envelope.from, envelope.to].contains(&standby));
        }
    }
}

#[test]
fn most_up_to_date_responder_is_promoted() {
    for (ask, survives) in [(2, true), (1, false)] {
        let mut cluster = new_cluster(Params { ask, ..Params::default() });
        cluster.command(c(1), Command::Write);
        cluster.deliver_matching(|envelope| envelope.to != n(3));
        assert!(cluster.oracle.acknowledged.contains(&c1_write(1)), "n2 has confirmed it");
        cluster.in_flight.clear();
        cluster.crash(n(1));
        cluster.fire(n(4), Timer::Detect);
        // n3 answers first.
        cluster
            .deliver_matching(|envelope| [envelope.from, envelope.to].contains(&n(3)) && envelope.to != n(2));
        cluster.settle();
        let primary = if survives { 2 } else { 3 };
        assert!(server(&cluster, primary).leading.is_some());
        assert_eq!(cluster.oracle.lost.is_empty(), survives, "1 written + {ask} asked");
    }
}

#[test]
fn old_primary_rewinds_divergent_records() {
    let mut cluster = new_cluster(Params::default());
    cluster.settle();
    let op = cluster.command(c(1), Command::Write);
    cluster.deliver_matching(|envelope| envelope.to == n(1));
    drop_messages(&mut cluster, 1);
    cluster.fire(n(4), Timer::Detect);
    drop_messages(&mut cluster, 1);
    cluster.settle_dropping(|envelope| [envelope.from, envelope.to].contains(&n(1)));
    assert!(server(&cluster, 2).leading.is_some() && server(&cluster, 1).leading.is_some());
    assert!(
        !cluster.replies.contains_key(&op),
        "the old primary should block because its standbys follow the new one"
    );
    cluster.fire(n(2), Timer::Resend);
    cluster.settle();
    assert!(cluster.has_note(n(1), Note::Rewound { records: 1, primary: n(2) }));
    assert_eq!(server(&cluster, 1).log, server(&cluster, 2).log);
    cluster.fire(c(1), Timer::Retry);
    cluster.settle();
    assert_eq!(
        cluster.replies[&op],
        Reply::Written { write: c1_write(1) },
        "the client should retry at the new primary"
    );
}

/// Models MySQL's semi-synchronous timeout (10 s by default), after which the standbys catch up.
#[test]
fn semi_sync_primary_degrades_silently() {
    let params = Params { without: disable!(Rule::KeepWaiting), ..Params::default() };
    let mut cluster = new_cluster(params);
    cluster.settle();
    let op = cluster.command(c(1), Command::Write);
    cluster.settle_dropping(|envelope| envelope.from == n(1) && !envelope.to.is_client());
    assert!(!cluster.replies.contains_key(&op));
    cluster.fire(n(1), Timer::Degrade);
    cluster.settle_dropping(|envelope| envelope.from == n(1) && !envelope.to.is_client());
    assert_eq!(cluster.replies[&op], Reply::Written { write: c1_write(1) });
    cluster.fire(n(1), Timer::Resend);
    cluster.settle();
    assert!(cluster.has_note(n(1), Note::Recovered));
}

#[test]
fn cancelled_write_stays_on_primary() {
    let mut cluster = new_cluster(Params::default());
    let op = cluster.command(c(1), Command::Write);
    cluster.settle_dropping(|envelope| envelope.from == n(1) && !envelope.to.is_client());
    cluster.command(c(1), Command::Cancel);
    cluster.settle();
    assert_eq!(cluster.replies[&op], Reply::DoneHere { write: c1_write(1) });
    assert!(server(&cluster, 1).log.contains(c1_write(1)));
}

#[test]
fn lost_snapshot_stops_replication_unless_retried() {
    for (without, gives_up) in [(disable!(Rule::PullAgain), true), (DisabledRules(0), false)] {
        let mut cluster =
            new_cluster(Params { without, wait_for: 0, mode: ReplicationMode::Pull, ..Params::default() });
        cluster.command(c(1), Command::Write);
        cluster.settle();
        cluster.fire(n(2), Timer::Pull);
        cluster.settle();
        assert!(server(&cluster, 2).log.contains(c1_write(1)));
        cluster.fire(n(2), Timer::Pull);
        cluster.in_flight.clear();
        cluster.fire(n(2), Timer::Pull);
        assert_eq!(server(&cluster, 2).has_stopped_replication, gives_up);
    }
}

#[test]
fn every_rule_has_a_note() {
    let (write, primary, epoch) = (c1_write(1), n(1), 1);
    let notes = [
        Note::Acknowledged { write, standbys: 1 },
        Note::Degraded { waiting: 1 },
        Note::DoneHere { write },
        Note::Rewound { records: 1, primary },
        Note::Refused { prev: Position::default() },
        Note::Resent { standby: primary },
        Note::PulledAgain,
        Note::Suspected { primary },
        Note::Fenced { epoch },
        Note::Chose { primary, epoch, asked: 1 },
        Note::Promoted { epoch },
        Note::ClientRetried { server: primary },
        Note::AlreadyStored { write },
    ];
    let named: BTreeSet<&str> = notes.iter().flat_map(|note| note.rules().ids()).copied().collect();
    assert_eq!(named, Rule::ALL.iter().copied().collect());
}

const CHAOS: Chaos = Chaos {
    steps: 1_500,
    weights: &[
        (120, ChaosStep::NextEvent),
        (6, ChaosStep::FireTimer),
        (8, ChaosStep::SubmitCommand),
        (2, ChaosStep::CrashServer),
        (8, ChaosStep::Restart),
    ],
    network: Network { latency_us: 1_000, tail_latency_us: 20_000, loss_percent: 10, duplicate_percent: 5 },
    disk_us: 1_000,
};

/// Runs with reordering, loss, duplication, crashes during writes and arbitrary timer firings.
fn random_run(params: Params, seed: u64) -> Cluster {
    let mut cluster = new_cluster(params);
    cluster.run_chaos(&CHAOS, seed, |cluster, _| {
        cluster.command(c(1), Command::Write);
    });
    cluster
}

fn is_violated(cluster: &Cluster) -> bool {
    !cluster.oracle.lost.is_empty() || cluster.oracle.has_two_writers
}

#[test]
#[ignore = "slow"]
fn acked_writes_survive_only_with_overlapping_quorums() {
    let runs = |params: Params| (0..200).map(move |seed| random_run(params.clone(), seed));
    let with = |wait_for, ask| Params { wait_for, ask, ..Params::default() };
    for (wait_for, ask) in [(1, 2), (2, 1)] {
        let violating_seed = runs(with(wait_for, ask)).position(|cluster| is_violated(&cluster));
        assert_eq!(violating_seed, None, "{wait_for} + {ask}");
    }
    let activity =
        runs(with(1, 2)).map(|cluster| (cluster.oracle.acknowledged.len(), cluster.oracle.leaders.len()));
    let (written, epochs) = activity.fold((0, 0), |sum, one| (sum.0 + one.0, sum.1 + one.1));
    assert!(written > 1_000 && epochs > 400, "{written} writes, {epochs} epochs");
    for naive in [with(0, 2), with(1, 1), Params { without: disable!(Rule::Fence), ..with(0, 2) }] {
        assert!(runs(naive.clone()).any(|cluster| is_violated(&cluster)), "{naive:?}");
    }
    for rule in [Rule::FlushFirst, Rule::Newest] {
        let naive = Params { without: disable!(rule), ..with(1, 2) };
        assert!(runs(naive).any(|cluster| is_violated(&cluster)), "{rule:?}");
    }
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 10, |without, seed| {
        for mode in [ReplicationMode::Stream, ReplicationMode::Pull] {
            let params = Params { without, mode, ..Params::default() };
            random_run(params, seed);
        }
    });
}
