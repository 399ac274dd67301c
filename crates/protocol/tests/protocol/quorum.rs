//! Scripted tests of quorums, repair and versions.

use std::collections::BTreeSet;

use faultscope_core::{DisabledRules, Note as _};

use crate::test_cluster::{self, c, disable, n};
use faultscope_protocol::quorum::*;

/// Five servers and two clients. The replicas of k1 are n1, n2 and n3.
type Cluster = test_cluster::TestCluster<Quorum>;

const ALL_RULES: DisabledRules = DisabledRules(0);
/// Dynamo's configuration: sloppy quorums and no write-back.
const DYNAMO: DisabledRules = DisabledRules(1 << Rule::OwnReplicas as u64 | 1 << Rule::WriteBack as u64);

impl Cluster {
    fn for_quorum(without: DisabledRules, versions: Versioning) -> Self {
        Self::new(Params { without, versions, ..Params::default() }, &[(5, 0)], 2)
    }

    /// Runs a command whose messages reach only `servers`.
    fn execute_on(&mut self, client: u16, command: Command, servers: &[u16]) -> Option<Reply> {
        let op = self.command(c(client), command);
        self.settle_dropping(|envelope| {
            let server = if envelope.to.is_client() { envelope.from } else { envelope.to };
            !servers.contains(&server.number())
        });
        self.replies.get(&op).cloned()
    }

    fn write(&mut self, client: u16, value: u32, servers: &[u16]) -> Option<Reply> {
        self.execute_on(client, Command::Write { key: 1, value }, servers)
    }

    fn read(&mut self, client: u16, servers: &[u16]) -> Vec<u32> {
        match self.execute_on(client, Command::Read { key: 1 }, servers) {
            Some(Reply::Value { records, .. }) => items(&records),
            other => panic!("{other:?}"),
        }
    }

    fn stored(&self, server: u16) -> Vec<u32> {
        self.nodes[&n(server)].disk.store.get(&1).map_or(Vec::new(), items)
    }
}

#[test]
fn stale_replica_is_outvoted_and_repaired() {
    for (without, read) in [(ALL_RULES, 2), (disable!(Rule::NewestVersion), 1)] {
        let mut cluster = Cluster::for_quorum(without, Versioning::Number);
        cluster.write(1, 1, &[1, 2, 3]);
        cluster.write(1, 2, &[2, 3]);
        assert_eq!((cluster.stored(1), cluster.stored(2)), (vec![1], vec![2]));
        for _ in 0..6 {
            assert_eq!(cluster.read(2, &[1, 2]), [read], "{without:?}");
        }
        assert_eq!(cluster.stored(1), [read]);
    }
}

#[test]
fn timeout_fails_reads_and_leaves_writes_indeterminate() {
    let mut cluster = Cluster::for_quorum(ALL_RULES, Versioning::Number);
    cluster.command(c(1), Command::Read { key: 1 });
    cluster.in_flight.clear();
    cluster.fire(c(1), Timer::Timeout);
    assert_eq!(cluster.replies[&1], Reply::Unavailable);
    cluster.command(c(1), Command::Write { key: 1, value: 1 });
    cluster.deliver_matching(|envelope| !matches!(envelope.body, Message::Put { .. }));
    cluster.fire(c(1), Timer::Timeout);
    assert_eq!(cluster.replies[&2], Reply::Unknown);
    cluster.settle();
    assert_eq!(cluster.stored(3), [1], "the timed-out write should still take effect");
}

/// Without write-back, one read can see a write in progress and a later read can miss it.
#[test]
fn write_back_prevents_read_inversion() {
    for (without, second) in [(ALL_RULES, 2), (disable!(Rule::WriteBack), 1)] {
        let mut cluster = Cluster::for_quorum(without, Versioning::Number);
        cluster.write(1, 1, &[1, 2, 3]);
        cluster.command(c(1), Command::Write { key: 1, value: 2 });
        cluster.deliver_matching(|envelope| !matches!(envelope.body, Message::Put { .. }));
        cluster.deliver_matching(|envelope| envelope.to == n(1));
        cluster.in_flight.clear();
        // Drop the read repair that follows the read.
        let op = cluster.command(c(2), Command::Read { key: 1 });
        cluster.deliver_matching(|envelope| {
            !matches!(envelope.body, Message::Repair { .. })
                && [envelope.from, envelope.to].iter().all(|&it| it != n(3))
        });
        cluster.in_flight.clear();
        assert!(matches!(&cluster.replies[&op], Reply::Value { records, .. } if items(records) == [2]));
        assert_eq!(cluster.read(2, &[2, 3]), [second], "{without:?}");
    }
}

#[test]
fn fallback_stores_hint_and_hands_it_off() {
    let mut cluster = Cluster::for_quorum(DYNAMO, Versioning::Number);
    cluster.command(c(1), Command::Write { key: 1, value: 7 });
    for _ in 0..2 {
        cluster.settle_dropping(|envelope| !envelope.to.is_client() && envelope.to.number() < 4);
        cluster.fire(c(1), Timer::Patience);
    }
    cluster.settle_dropping(|envelope| !envelope.to.is_client() && envelope.to.number() < 4);
    assert!(matches!(cluster.replies[&1], Reply::Written { .. }));
    assert_eq!((cluster.stored(1), cluster.nodes[&n(4)].disk.hints.len()), (vec![], 1));
    cluster.fire_all(&Timer::Handoff);
    cluster.settle();
    assert_eq!((cluster.stored(1), cluster.stored(2), cluster.stored(4)), (vec![7], vec![7], vec![]));
    assert!(cluster.nodes.values().all(|node| node.disk.hints.is_empty()));
    assert!(cluster.has_note(n(4), Note::HandedOver { key: 1, owner: n(1) }));
}

/// Concurrently updated carts remain siblings until a client that has seen both writes.
#[test]
fn vector_clocks_keep_concurrent_writes() {
    for (versions, seen) in [(Versioning::Vector, vec![6, 7]), (Versioning::Number, vec![7])] {
        let mut cluster = Cluster::for_quorum(DYNAMO, versions);
        cluster.command(c(1), Command::Add { key: 1, value: 6 });
        cluster.command(c(2), Command::Add { key: 1, value: 7 });
        cluster.deliver_matching(|envelope| {
            matches!(envelope.body, Message::Get { .. } | Message::Found { .. })
        });
        cluster.settle();
        assert_eq!(cluster.read(1, &[1, 2, 3]), seen, "{versions:?}");
        cluster.execute_on(2, Command::Add { key: 1, value: 8 }, &[1, 2, 3]);
        let all: Vec<u32> = seen.into_iter().chain([8]).collect();
        assert_eq!(cluster.read(1, &[1, 2, 3]), all);
        assert_eq!(cluster.nodes[&n(1)].disk.store[&1].len(), 1, "the siblings should be merged");
    }
}

#[test]
fn merkle_tree_finds_the_differing_key() {
    let mut cluster =
        Cluster::new(Params { without: disable!(Rule::ReadRepair), ..Params::default() }, &[(3, 0)], 1);
    for key in 1..=MAX_KEYS {
        cluster.execute_on(1, Command::Write { key, value: u32::from(key) }, &[1, 2, 3]);
    }
    cluster.execute_on(1, Command::Write { key: 6, value: 60 }, &[2, 3]);
    cluster.notes.clear();
    cluster.fire(n(1), Timer::AntiEntropy);
    cluster.settle();
    let compared: Vec<String> = cluster.notes.iter().map(|(node, note)| format!("{node} {note:?}")).collect();
    let count = |needle: &str| compared.iter().filter(|line| line.contains(needle)).count();
    assert_eq!((count("OtherBranch"), count("SameBranch"), count("Synced")), (4, 3, 1), "{compared:#?}");
    assert!(cluster.has_note(n(1), Note::Synced { key: 6, with: n(2) }));
    cluster.fire(n(1), Timer::AntiEntropy);
    cluster.settle();
    assert!(cluster.has_note(n(3), Note::SameBranch { branch: Subtree::ROOT, with: n(1) }));
    assert_eq!(Subtree::ROOT.to_string(), "k1–k8");
}

#[test]
fn deleted_value_reappears_without_tombstones() {
    for (without, read) in [(ALL_RULES, vec![]), (disable!(Rule::Tombstone), vec![7])] {
        let mut cluster = Cluster::for_quorum(without, Versioning::Number);
        cluster.write(1, 7, &[1, 2, 3]);
        cluster.execute_on(1, Command::Delete { key: 1 }, &[1, 2]);
        assert_eq!(cluster.read(2, &[2, 3]), read, "{without:?}");
        assert_eq!((cluster.stored(2), cluster.stored(3)), (read.clone(), read));
    }
}

#[test]
fn every_rule_has_a_note() {
    let (key, replica, items) = (1, n(1), vec![1]);
    let (owner, with, branch) = (n(1), n(1), Subtree::ROOT);
    let notes = [
        Note::Read { key, items: items.clone(), siblings: 1 },
        Note::Read { key, items: items.clone(), siblings: 2 },
        Note::PassedOn { key, replica },
        Note::Writes { key, items, replaces: vec![] },
        Note::WroteBack { key },
        Note::Repaired { key, replica },
        Note::AskedAgain { key },
        Note::AskedStandIn { key, silent: n(1), stand_in: n(4) },
        Note::GaveUp { key },
        Note::KeptHint { key, owner },
        Note::HandedOver { key, owner },
        Note::Forgot { key },
        Note::SameBranch { branch, with },
        Note::OtherBranch { branch, with },
        Note::Synced { key, with },
    ];
    let named: BTreeSet<&str> = notes.iter().flat_map(|note| note.rules().ids()).copied().collect();
    let all: BTreeSet<&str> = Rule::ALL.iter().copied().collect();
    assert_eq!(all.difference(&named).copied().collect::<Vec<_>>(), ["stable-storage"]);
}
