//! Scenario tests, followed by randomised tests with reordering, loss, duplication, crashes and arbitrarily
//! early timeouts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::test_cluster::{self, ChaosStep, Network, TestOracle, TestRng, c, for_each_disabled_rule, n};
use faultscope_core::{DisabledRules, Input, NodeId};
use faultscope_protocol::coordination::*;

type Cluster = test_cluster::TestCluster<Coordination, AgreementOracle>;
type Envelope = test_cluster::Envelope<Message>;

#[derive(Default)]
struct AgreementOracle {
    events: Vec<(NodeId, Event)>,
    /// Every committed state, by zxid. All leaders must agree on these.
    committed: BTreeMap<Zxid, State>,
    /// Whether a safety violation has been observed.
    is_violated: bool,
}

impl TestOracle<Coordination> for AgreementOracle {
    fn handle(
        &mut self,
        id: NodeId,
        node: &mut Coordination,
        input: Input<Coordination>,
        fx: &mut NodeEffects<'_>,
    ) {
        match node {
            Coordination::Client(client) => {
                self.events.extend(client.handle(input, fx).into_iter().map(|event| (id, event)));
            }
            Coordination::Server(server) => server.handle(input, fx),
        }
    }

    /// Checks that no two leaders commit different states at the same zxid.
    fn on_step(&mut self, _: NodeId, node: &Coordination) {
        let Coordination::Server(server) = node else { return };
        let Some(state) = server.serving_state() else { return };
        self.is_violated |= self.committed.get(&state.zxid).is_some_and(|known| known != state);
        self.committed.insert(state.zxid, state.clone());
    }
}

impl Cluster {
    fn with_clients(clients: u16) -> Self {
        Self::new(Params { roots: &["/q"], ..Params::default() }, &[(3, 0)], clients)
    }

    fn elect(&mut self, id: NodeId) {
        self.fire(id, Timer::Election);
        self.settle();
    }

    fn submit(&mut self, id: NodeId, op: ClientOperation) -> u64 {
        let submit = |node: &mut Coordination, fx: &mut NodeEffects<'_>| match node {
            Coordination::Client(client) => client.submit(op, fx),
            Coordination::Server(_) => unreachable!("expected a client"),
        };
        self.with_machine(id, |node, fx, _| submit(node, fx)).expect("the client should be up")
    }

    fn execute(&mut self, id: NodeId, op: ClientOperation) -> OpResult {
        let serial = self.submit(id, op);
        self.settle();
        self.result(id, serial).expect("the request should complete")
    }

    fn result(&self, id: NodeId, expected_serial: u64) -> Option<OpResult> {
        self.oracle.events.iter().find_map(|(client, event)| match event {
            Event::Answered { serial, answer, .. } if (*client, *serial) == (id, expected_serial) => {
                Some(answer.clone())
            }
            _ => None,
        })
    }

    fn client(&self, id: NodeId) -> &Client {
        match self.node(id) {
            Coordination::Client(client) => client,
            Coordination::Server(_) => unreachable!("expected a client"),
        }
    }

    fn server(&self, id: NodeId) -> &Server {
        match self.node(id) {
            Coordination::Server(server) => server,
            Coordination::Client(_) => unreachable!("expected a server"),
        }
    }

    fn fired(&self, id: NodeId) -> Vec<(String, WatchedChange)> {
        let events = self.oracle.events.iter().filter(|(client, _)| *client == id);
        let fired = events.filter_map(|(_, event)| match event {
            Event::Fired { path, change, .. } => Some((path.clone(), *change)),
            _ => None,
        });
        fired.collect()
    }
}

/// Returns a cluster led by n1, with two connected clients.
fn connected_cluster() -> Cluster {
    let mut cluster = Cluster::with_clients(2);
    cluster.settle();
    cluster.elect(n(1));
    for client in [c(1), c(2)] {
        while cluster.client(client).session().is_none() {
            cluster.fire(client, Timer::Retry);
            cluster.settle();
        }
    }
    cluster
}

fn create(path: &str, ephemeral: bool, sequential: bool) -> ClientOperation {
    ClientOperation::Create { path: path.to_owned(), data: "word".to_owned(), ephemeral, sequential }
}

fn exists(path: &str) -> ClientOperation {
    ClientOperation::Exists { path: path.to_owned(), watch: true }
}

fn children(path: &str) -> ClientOperation {
    ClientOperation::GetChildren { path: path.to_owned(), watch: true }
}

fn delete(path: &str, guard: Precondition) -> ClientOperation {
    ClientOperation::Delete { path: path.to_owned(), guard }
}

fn set(path: &str, data: &str, guard: Precondition) -> ClientOperation {
    ClientOperation::SetData { path: path.to_owned(), data: data.to_owned(), guard }
}

fn created_path(answer: &OpResult) -> String {
    match answer {
        OpResult::Created { path, .. } => path.clone(),
        other => panic!("not created: {other:?}"),
    }
}

#[test]
fn znode_operations_enforce_preconditions() {
    let mut cluster = connected_cluster();
    assert_eq!(created_path(&cluster.execute(c(1), create("/q/a", false, false))), "/q/a");
    for (op, refusal) in [
        (create("/q/a", false, false), OpError::NodeExists),
        (create("/none/a", false, false), OpError::NoNode),
        (create("/q//a", false, false), OpError::BadPath),
        (create("q", false, false), OpError::BadPath),
        (delete("/q", Precondition::Any), OpError::NotEmpty),
        (delete("/q/b", Precondition::Any), OpError::NoNode),
        (delete("/q/a", Precondition::Version(1)), OpError::BadVersion),
        (delete("/q/a", Precondition::Owner), OpError::NotOwner),
        (set("/q/a", "x", Precondition::Version(7)), OpError::BadVersion),
    ] {
        assert_eq!(cluster.execute(c(2), op.clone()), OpResult::Refused(refusal), "{op:?}");
    }
    assert_eq!(
        cluster.execute(c(2), set("/q/a", "x", Precondition::Version(0))),
        OpResult::Set { version: 1 }
    );
    let read = cluster.execute(c(1), ClientOperation::GetData { path: "/q/a".to_owned(), watch: false });
    assert!(matches!(read, OpResult::Data { data, stat } if data == "x" && stat.version == 1));
    assert_eq!(cluster.execute(c(1), delete("/q/a", Precondition::Version(1))), OpResult::Done);
    assert_eq!(cluster.execute(c(1), exists("/q/a")), OpResult::Exists(None));
}

#[test]
fn sequence_numbers_increase_and_ephemerals_have_owners() {
    let mut cluster = connected_cluster();
    let first = created_path(&cluster.execute(c(1), create("/q/n_", true, true)));
    let second = created_path(&cluster.execute(c(2), create("/q/n_", true, true)));
    assert_eq!((first.as_str(), second.as_str()), ("/q/n_0000000000", "/q/n_0000000001"));
    assert_eq!(
        cluster.execute(c(1), delete(&second, Precondition::Owner)),
        OpResult::Refused(OpError::NotOwner)
    );
    let create_child = create(&format!("{first}/x"), false, false);
    assert_eq!(cluster.execute(c(1), create_child), OpResult::Refused(OpError::NoChildrenForEphemerals));
    assert_eq!(cluster.execute(c(2), delete(&second, Precondition::Owner)), OpResult::Done);
    assert_eq!(
        created_path(&cluster.execute(c(2), create("/q/n_", true, true))),
        "/q/n_0000000002",
        "sequence numbers should not be reused"
    );
}

#[test]
fn session_expiry_deletes_ephemerals_on_all_servers() {
    let mut cluster = connected_cluster();
    let ephemeral = created_path(&cluster.execute(c(1), create("/q/n_", true, true)));
    let persistent = created_path(&cluster.execute(c(1), create("/q/plain", false, false)));
    cluster.execute(c(2), exists(&ephemeral));
    let session = cluster.client(c(1)).session().expect("the session should be open");
    cluster.fire(n(1), Timer::Session(session));
    cluster.settle();
    assert_eq!(cluster.fired(c(2)), [(ephemeral.clone(), WatchedChange::Deleted)]);
    for number in [1, 2, 3] {
        let state = &cluster.server(n(number)).state;
        assert!(
            !state.znodes.contains_key(&ephemeral) && state.znodes.contains_key(&persistent),
            "n{number}"
        );
    }
    assert_eq!(cluster.client(c(1)).session(), Some(session), "the client should not know of the expiry yet");
    cluster.fire(c(1), Timer::Ping);
    cluster.settle();
    assert!(cluster.oracle.events.contains(&(c(1), Event::Expired)));
    assert_ne!(cluster.client(c(1)).session(), Some(session), "the client should open a new session");
}

#[test]
fn watch_fires_once() {
    let mut cluster = connected_cluster();
    cluster.execute(c(1), children("/q"));
    cluster.execute(c(2), create("/q/a", false, false));
    cluster.execute(c(2), create("/q/b", false, false));
    assert_eq!(cluster.fired(c(1)), [("/q".to_owned(), WatchedChange::Children)]);
    for _ in 0..3 {
        cluster.fire(c(1), Timer::Ping);
        cluster.settle();
    }
    assert_eq!(cluster.fired(c(1)).len(), 1);
}

/// The notification is lost, so the next response must carry it.
#[test]
fn watch_event_precedes_response_that_reflects_the_change() {
    let mut cluster = connected_cluster();
    let path = created_path(&cluster.execute(c(2), create("/q/a", false, false)));
    cluster.execute(c(1), exists(&path));
    cluster.submit(c(2), delete(&path, Precondition::Any));
    cluster.settle_dropping(|envelope| envelope.to == c(1));
    assert_eq!(cluster.fired(c(1)), []);
    let before = cluster.oracle.events.len();
    cluster.execute(c(1), create("/q/c", false, false));
    let new_events: Vec<_> = cluster.oracle.events[before..].iter().map(|(_, event)| event).collect();
    assert!(matches!(new_events[..], [Event::Fired { .. }, Event::Answered { .. }]), "{new_events:?}");
    cluster.fire(c(1), Timer::Ping);
    cluster.settle();
    assert_eq!(cluster.fired(c(1)).len(), 1);
}

#[test]
fn sessions_watches_and_results_survive_failover() {
    let mut cluster = connected_cluster();
    let path = created_path(&cluster.execute(c(1), create("/q/n_", true, true)));
    cluster.execute(c(2), exists(&path));
    let session = cluster.client(c(1)).session();
    // This write commits, but its response is lost and the leader restarts.
    let serial = cluster.submit(c(1), create("/q/n_", true, true));
    cluster.settle_dropping(|envelope| (envelope.from, envelope.to) == (n(1), c(1)));
    assert_eq!(cluster.result(c(1), serial), None);
    cluster.restart(n(1));
    cluster.settle();
    cluster.elect(n(2));
    assert!(cluster.server(n(2)).serving_state().is_some());
    for _ in 0..3 {
        cluster.fire(c(1), Timer::Retry);
        cluster.fire(c(2), Timer::Ping);
        cluster.settle();
    }
    assert_eq!(cluster.client(c(1)).session(), session);
    let answer = cluster.result(c(1), serial).expect("the retry should complete");
    assert_eq!(created_path(&answer), "/q/n_0000000001", "the write should apply once");
    assert_eq!(cluster.execute(c(1), delete(&path, Precondition::Owner)), OpResult::Done);
    assert_eq!(
        cluster.fired(c(2)),
        [(path, WatchedChange::Deleted)],
        "the watch should survive the failover"
    );
}

#[test]
fn isolated_leader_commits_nothing_and_steps_down() {
    let mut cluster = connected_cluster();
    let serial = cluster.submit(c(1), create("/q/a", false, false));
    let is_partitioned =
        |&Envelope { from, to, .. }: &Envelope| from != to && !from.is_client() && !to.is_client();
    cluster.settle_dropping(is_partitioned);
    assert_eq!(cluster.result(c(1), serial), None);
    for _ in 0..8 {
        cluster.fire(n(1), Timer::Heartbeat);
        cluster.settle_dropping(is_partitioned);
    }
    assert!(cluster.server(n(1)).as_leader().is_none());
    assert!(cluster.notes.iter().any(|(_, note)| matches!(note, Note::SteppedDown { .. })));
    // A new leader is elected, and the entry held only by n1 is rolled back.
    cluster.fire(n(2), Timer::Election);
    cluster.settle();
    let state = cluster.server(n(2)).serving_state().expect("n2 should be the leader").clone();
    assert!(!state.znodes.contains_key("/q/a"));
    cluster.fire(n(2), Timer::Heartbeat);
    cluster.settle();
    assert_eq!(cluster.server(n(1)).state.zxid, cluster.server(n(2)).state.zxid);
}

#[test]
fn stale_leader_rejects_client_with_newer_zxid() {
    let mut cluster = connected_cluster();
    let is_partitioned = |&Envelope { from, to, .. }: &Envelope| {
        [from, to].contains(&n(1)) && !from.is_client() && !to.is_client()
    };
    cluster.fire(n(2), Timer::Election);
    cluster.settle_dropping(is_partitioned);
    assert!(cluster.server(n(1)).serving_state().is_some() && cluster.server(n(2)).serving_state().is_some());
    let seen = cluster.server(n(2)).state.zxid;
    let session = cluster.client(c(1)).session().expect("the session should be open");
    let ping = |seen| Message::Ping { session, number: 1, seen, watches: Vec::new() };
    cluster.inject_message(c(1), n(1), ping(seen));
    assert!(matches!(cluster.in_flight[..], [Envelope { body: Message::NotLeader { .. }, .. }]));
}

/// Without this limit, duplicate messages and two servers that name each other as leader would redirect the
/// client forever.
#[test]
fn client_follows_one_leader_hint_per_timeout() {
    let mut cluster = connected_cluster();
    cluster.fire(c(1), Timer::Ping);
    cluster.settle();
    let index = cluster.client(c(1)).server_index;
    let server = cluster
        .params
        .ensemble()
        .nth(index as usize % usize::from(cluster.params.count))
        .expect("the ensemble should not be empty");
    for leader in [n(2), n(3), n(2)] {
        let body = Message::NotLeader { leader: Some(leader) };
        cluster.inject_message(server, c(1), body.clone());
        cluster.inject_message(n(2), c(1), body);
    }
    assert_eq!(cluster.in_flight.len(), 1, "{:?}", cluster.in_flight);
    cluster.fire(c(1), Timer::Ping);
    cluster.settle();
    assert!(cluster.client(c(1)).session().is_some());
}

/// The lease is counted from when a ping was sent, which is no later than when the leader received it.
#[test]
fn session_is_in_doubt_after_lease_expires() {
    let mut cluster = connected_cluster();
    cluster.fire(c(1), Timer::Ping);
    cluster.settle();
    assert!(cluster.client(c(1)).is_session_confirmed());
    cluster.fire(c(1), Timer::Lease);
    assert!(!cluster.client(c(1)).is_session_confirmed());
    assert!(cluster.oracle.events.contains(&(c(1), Event::InDoubt)));
    // A response to an old ping does not renew the lease.
    let session = cluster.client(c(1)).session().expect("the session should be open");
    for _ in 0..6 {
        cluster.fire(c(1), Timer::Ping);
    }
    cluster.in_flight.clear();
    let number = cluster.client(c(1)).pings - 5;
    let pong = Message::Pong { session, number, zxid: Zxid::default(), fired: Vec::new() };
    cluster.inject_message(n(1), c(1), pong);
    assert!(!cluster.client(c(1)).is_session_confirmed());
    cluster.fire(c(1), Timer::Ping);
    cluster.settle();
    assert!(cluster.client(c(1)).is_session_confirmed());
    assert!(cluster.oracle.events.contains(&(c(1), Event::Confirmed)));
}

/// c1 pauses after sending a ping. On resuming, it handles the queued response and its expired timer in
/// either order.
#[test]
fn pong_from_before_pause_does_not_confirm_session() {
    for is_lease_first in [false, true] {
        let mut cluster = connected_cluster();
        cluster.fire(c(1), Timer::Ping);
        cluster.deliver_at(0);
        cluster.oracle.events.clear();
        cluster.now_us += 10_000_000;
        if is_lease_first {
            cluster.fire(c(1), Timer::Lease);
        }
        cluster.settle();
        assert_eq!(cluster.oracle.events, [(c(1), Event::InDoubt)]);
        cluster.fire(c(1), Timer::Ping);
        cluster.settle();
        assert!(cluster.client(c(1)).is_session_confirmed(), "a new ping should confirm the session");
    }
}

/// The verdict and activity counts of a random run.
struct RunSummary {
    is_violated: bool,
    answered: usize,
    epochs: u32,
}

const FAULTY: Network =
    Network { latency_us: 2_000, tail_latency_us: 100_000, loss_percent: 3, duplicate_percent: 3 };
const CHAOS_WEIGHTS: &[(u64, ChaosStep)] = &[
    (850, ChaosStep::NextEvent),
    (100, ChaosStep::SubmitCommand),
    (10, ChaosStep::FireTimer),
    (5, ChaosStep::CrashServer),
    (35, ChaosStep::Restart),
];
const FAULT_FREE_WEIGHTS: &[(u64, ChaosStep)] = &[(90, ChaosStep::NextEvent), (10, ChaosStep::SubmitCommand)];

/// Runs three clients that each create persistent sequential znodes with unique data, one at a time.
fn random_run(seed: u64, wipes_disks: bool, without: DisabledRules) -> RunSummary {
    let mut cluster = Cluster::with_clients(3);
    cluster.params = Arc::new(Params { without, ..Params::clone(&cluster.params) });
    cluster.rng = TestRng(seed);
    cluster.disk_us = 1_000;
    let mut pending: BTreeMap<(NodeId, u64), (String, usize)> = BTreeMap::new();
    let mut answered: Vec<(String, usize, String)> = Vec::new();
    for step in 0..6_000 {
        let (network, weights) = if step % 1_500 > 900 {
            (Network::default(), FAULT_FREE_WEIGHTS)
        } else {
            (FAULTY, CHAOS_WEIGHTS)
        };
        cluster.network = network;
        if cluster.chaos_step(weights) {
            let id = c(1 + cluster.rng.below(3) as u16);
            if cluster.client(id).queue.is_empty() && cluster.client(id).session().is_some() {
                let value = format!("w{step}");
                let (path, data) = ("/q/n_".to_owned(), value.clone());
                let serial = cluster
                    .submit(id, ClientOperation::Create { path, data, ephemeral: false, sequential: true });
                pending.insert((id, serial), (value, step));
            }
        }
        if wipes_disks {
            cluster.nodes.values_mut().for_each(|node| node.disk = Stable::default());
        }
        for (id, event) in std::mem::take(&mut cluster.oracle.events) {
            if let Event::Answered { serial, answer: OpResult::Created { path, .. }, .. } = event
                && let Some((value, invoked_at)) = pending.remove(&(id, serial))
            {
                // Real-time order: creates that completed before this one started must have lower sequence
                // numbers.
                let earlier = answered.iter().filter(|(_, at, _)| *at < invoked_at);
                cluster.oracle.is_violated |= earlier.into_iter().any(|(_, _, before)| *before >= path);
                answered.push((value, step, path));
            }
        }
    }
    let last = cluster.oracle.committed.last_key_value().map(|(_, state)| state.clone()).unwrap_or_default();
    let mut values: Vec<&str> = last.znodes.iter().map(|(_, znode)| znode.data.as_str()).collect();
    values.retain(|value| !value.is_empty());
    let distinct: BTreeSet<&str> = values.iter().copied().collect();
    let lost =
        answered.iter().any(|(value, _, path)| last.znodes.get(path).map(|znode| &znode.data) != Some(value));
    RunSummary {
        is_violated: cluster.oracle.is_violated || lost || distinct.len() != values.len(),
        answered: answered.len(),
        epochs: last.zxid.epoch,
    }
}

#[test]
fn writes_are_ordered_and_applied_once_under_faults() {
    let (mut answered, mut epochs) = (0, 0);
    for seed in 0..60 {
        let outcome = random_run(seed, false, DisabledRules(0));
        assert!(!outcome.is_violated, "seed {seed}");
        answered += outcome.answered;
        epochs += outcome.epochs;
    }
    assert!(answered > 2_000 && epochs > 200, "too little coverage: {answered} responses, {epochs} epochs");
}

#[test]
#[ignore = "slow"]
fn oracle_detects_violations_after_disk_loss() {
    let violations = (0..60).filter(|seed| random_run(*seed, true, DisabledRules(0)).is_violated).count();
    assert!(violations > 0);
}

#[test]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 3, |without, seed| {
        random_run(seed, false, without);
    });
}
