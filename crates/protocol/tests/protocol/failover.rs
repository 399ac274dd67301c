//! Tests with manual message delivery, and random runs with crashes, loss and duplication.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::{NodeId, Note as _};

use crate::test_cluster::{self, Chaos, ChaosStep, Network, c, disable, for_each_disabled_rule, n};
use faultscope_protocol::failover::*;
use faultscope_protocol::replication::Write;

/// A cluster of the sites n1 and n2, the witness n3 and one client.
type Cluster = test_cluster::TestCluster<Failover, Oracle>;

#[derive(Default)]
struct Oracle {
    acknowledged: BTreeSet<Write>,
    /// The active site of each epoch.
    leaders: BTreeMap<u32, NodeId>,
    /// Acknowledged writes that a site did not have when it took over.
    lost: BTreeSet<Write>,
    has_two_active: bool,
}

impl test_cluster::TestOracle<Failover> for Oracle {
    fn on_note(&mut self, _: NodeId, note: &Note) {
        if let Note::Acknowledged { write, .. } = *note {
            self.acknowledged.insert(write);
        }
    }

    fn on_step(&mut self, node: NodeId, machine: &Failover) {
        let Failover::Site(Site { view, log, leading: Some(_), .. }) = machine else { return };
        match self.leaders.insert(view.epoch, node) {
            None => self.lost.extend(self.acknowledged.iter().filter(|write| !log.contains(**write))),
            Some(previous) => self.has_two_active |= previous != node,
        }
    }
}

fn new_cluster(params: Params) -> Cluster {
    let mut cluster = Cluster::new(params, &[(2, SITE), (1, WITNESS)], 1);
    cluster.settle();
    cluster
}

fn without(rule: Rule) -> Params {
    Params { without: disable!(rule), ..Params::default() }
}

fn client_write(serial: u32) -> Write {
    Write { client: c(1), serial }
}

fn site(cluster: &Cluster, number: u16) -> &Site {
    match cluster.node(n(number)) {
        Failover::Site(site) => site,
        other => panic!("{other:?}"),
    }
}

fn is_active(cluster: &Cluster, number: u16) -> bool {
    site(cluster, number).leading.as_ref().is_some_and(|leading| leading.is_started)
}

/// Crashes the first site and drives the second through a takeover.
fn take_over(cluster: &mut Cluster) {
    cluster.crash(n(1));
    cluster.fire(n(2), Timer::Detect);
    cluster.settle();
    cluster.fire(n(3), Timer::Decide);
    cluster.settle();
    cluster.fire(n(2), Timer::Start);
}

#[test]
fn write_is_acknowledged_once_both_sites_have_it() {
    for (params, is_early) in [(Params::default(), false), (without(Rule::BothSites), true)] {
        let mut cluster = new_cluster(params);
        let op = cluster.command(c(1), Command::Write);
        let held_back = cluster.settle_dropping(|envelope| envelope.to == n(2));
        assert_eq!(cluster.replies.contains_key(&op), is_early);
        held_back.into_iter().for_each(|envelope| cluster.deliver(envelope));
        cluster.settle();
        assert_eq!(cluster.replies[&op], Reply::Written { write: client_write(1) });
        assert!(site(&cluster, 2).log.contains(client_write(1)));
    }
}

#[test]
fn standby_takes_over_and_failed_site_rejoins() {
    let mut cluster = new_cluster(Params::default());
    cluster.command(c(1), Command::Write);
    cluster.settle();
    take_over(&mut cluster);
    assert!(is_active(&cluster, 2) && site(&cluster, 2).log.contains(client_write(1)));
    // The client uses the crashed site's address until the TTL expires.
    let op = cluster.command(c(1), Command::Write);
    cluster.settle();
    cluster.fire(c(1), Timer::Retry);
    cluster.settle();
    assert!(!cluster.replies.contains_key(&op));
    cluster.fire(c(1), Timer::Ttl);
    cluster.fire(c(1), Timer::Retry);
    cluster.settle();
    assert_eq!(cluster.replies[&op], Reply::Written { write: client_write(2) });
    cluster.restart(n(1));
    cluster.settle();
    cluster.fire(n(2), Timer::Beat);
    cluster.settle();
    assert!(cluster.has_note(n(2), Note::Rejoined { epoch: 3 }));
    assert_eq!(site(&cluster, 1).synced, 3);
    assert_eq!(site(&cluster, 1).log, site(&cluster, 2).log);
}

/// Only the link between the sites is down, so the active site responds and keeps its role.
#[test]
fn witness_probes_active_site_before_deciding() {
    let mut cluster = new_cluster(Params::default());
    cluster.fire(n(2), Timer::Detect);
    cluster.settle_dropping(|envelope| (envelope.from, envelope.to) == (n(1), n(2)));
    assert!(cluster.has_note(n(3), Note::Asked { site: n(1) }));
    assert!(cluster.has_note(n(1), Note::Alone { epoch: 2 }));
    assert!(is_active(&cluster, 1) && site(&cluster, 2).leading.is_none());
}

#[test]
fn partition_without_witness_causes_split_brain() {
    for (params, is_split) in [(Params::default(), false), (without(Rule::AskWitness), true)] {
        let mut cluster = new_cluster(params);
        for number in [1, 2] {
            cluster.fire(n(number), Timer::Detect);
        }
        cluster.settle_dropping(|envelope| SITES.contains(&envelope.from) && SITES.contains(&envelope.to));
        cluster.fire(n(2), Timer::Start);
        assert_eq!(is_active(&cluster, 1) && is_active(&cluster, 2), is_split);
        assert_eq!(cluster.oracle.has_two_active, is_split);
    }
}

/// The first site restarts and is activated before it has copied the newer writes.
#[test]
fn failback_to_stale_site_loses_writes() {
    for (params, is_lost) in [(Params::default(), false), (without(Rule::UpToDate), true)] {
        let mut cluster = new_cluster(params);
        take_over(&mut cluster);
        cluster.fire(c(1), Timer::Ttl);
        cluster.command(c(1), Command::Write);
        cluster.settle();
        assert!(cluster.oracle.acknowledged.contains(&client_write(1)));
        cluster.restart(n(1));
        cluster.command(n(1), Command::Activate);
        cluster.deliver_matching(|envelope| [envelope.from, envelope.to].contains(&n(3)));
        cluster.settle();
        assert_eq!(cluster.oracle.lost.contains(&client_write(1)), is_lost);
        // With the rule enabled, the site catches up first and then becomes active.
        cluster.fire(n(2), Timer::Beat);
        cluster.settle();
        cluster.fire(n(1), Timer::Claim);
        cluster.settle();
        assert!(site(&cluster, 1).leading.is_some());
    }
}

#[test]
fn manual_failover_waits_for_operator() {
    let mut cluster = new_cluster(Params { decider: FailoverTrigger::Person, ..Params::default() });
    take_over(&mut cluster);
    assert!(!is_active(&cluster, 2));
    cluster.command(n(2), Command::Activate);
    cluster.settle();
    cluster.fire(n(2), Timer::Start);
    assert!(is_active(&cluster, 2));
}

#[test]
fn every_rule_has_a_note() {
    let (write, site, epoch) = (client_write(1), n(1), 1);
    let notes = [
        Note::Acknowledged { write, is_on_both: true },
        Note::Missed { site },
        Note::Asked { site },
        Note::Decided { site, epoch },
        Note::TakesOver { epoch },
        Note::Started { epoch },
        Note::Rejoined { epoch },
        Note::Resent,
        Note::AddressExpired,
        Note::ClientRetried,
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

/// Runs with reordering, loss, duplication, crashes during disk writes and arbitrary timer firings.
fn random_run(params: Params, seed: u64) -> Cluster {
    let mut cluster = new_cluster(params);
    cluster.run_chaos(&CHAOS, seed, |cluster, step| {
        let (node, command) =
            if step % 16 == 0 { (n(1 + step / 16 % 2), Command::Activate) } else { (c(1), Command::Write) };
        if cluster.is_up(node) {
            cluster.command(node, command);
        }
    });
    cluster
}

fn has_violation(cluster: &Cluster) -> bool {
    !cluster.oracle.lost.is_empty() || cluster.oracle.has_two_active
}

#[test]
#[ignore = "slow"]
fn random_runs_are_safe_unless_a_rule_is_disabled() {
    let runs = |params: Params| (0..300).map(move |seed| random_run(params.clone(), seed));
    for decider in [FailoverTrigger::Machine, FailoverTrigger::Person] {
        let params = Params { decider, ..Params::default() };
        assert_eq!(runs(params).position(|cluster| has_violation(&cluster)), None, "{decider:?}");
    }
    let progress = runs(Params::default())
        .map(|cluster| (cluster.oracle.acknowledged.len(), cluster.oracle.leaders.len()));
    let (written, epochs) = progress.fold((0, 0), |sum, run| (sum.0 + run.0, sum.1 + run.1));
    assert!(written > 1_000 && epochs > 600, "{written} writes, {epochs} epochs");
    for rule in [Rule::BothSites, Rule::AskWitness, Rule::UpToDate, Rule::FlushFirst] {
        assert!(runs(without(rule)).any(|cluster| has_violation(&cluster)), "{rule:?}");
    }
}

#[test]
#[ignore = "slow"]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 10, |without, seed| {
        let params = Params { without, ..Params::default() };
        random_run(params, seed)
    });
}
