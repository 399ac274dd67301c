//! Message-level tests for the store, the mutex and the resource.

use faultscope_core::NodeId;

use crate::test_cluster::{
    Chaos, ChaosStep, Envelope, Network, TestCluster, c, disable, for_each_disabled_rule, n,
};
use faultscope_protocol::lock::*;

/// A single node under test, whose outgoing messages stay queued for inspection.
struct Fixture {
    cluster: TestCluster<Lock>,
    id: NodeId,
}

fn owner_id(client: u16, attempt: u32) -> LockAttemptId {
    LockAttemptId { client: c(client), op: 1, attempt }
}

impl Fixture {
    fn new(id: NodeId, role: u8, params: Params) -> Self {
        let mut cluster = TestCluster::new(params, &[], 0);
        cluster.add_node(id, role);
        Self { cluster, id }
    }

    fn store(variant: Variant) -> Self {
        Self::new(n(2), STORE, Params { variant, ..Params::default() })
    }

    fn store_without(rule: Rule) -> Self {
        Self::new(n(2), STORE, Params { without: disable!(rule), ..Params::default() })
    }

    /// Delivers a message from client `from` and returns the latest message sent to that client.
    fn request(&mut self, from: u16, body: Message) -> Option<Message> {
        self.cluster.inject_message(c(from), self.id, body);
        self.cluster
            .in_flight
            .iter()
            .rev()
            .find(|envelope| envelope.to == c(from))
            .map(|envelope| envelope.body.clone())
    }

    fn set_nx(&mut self, owner: LockAttemptId) -> bool {
        let ttl_us = self.cluster.params.key_ttl_us();
        let response = self.request(owner.client.number(), Message::SetNx { owner, ttl_us });
        matches!(response, Some(Message::Answer { owner: to, is_ok: true, .. }) if to == owner)
    }
}

#[test]
fn key_expires_by_wall_clock() {
    let mut store = Fixture::store_without(Rule::Fence);
    assert!(store.set_nx(owner_id(1, 1)));
    assert!(!store.set_nx(owner_id(2, 1)), "the lock should be held");
    store.cluster.now_us = store.cluster.params.ttl_us - 1;
    assert!(!store.set_nx(owner_id(2, 2)));
    store.cluster.now_us += 1;
    assert!(store.set_nx(owner_id(2, 3)), "the key should have expired");
    assert_eq!(store.cluster.note_names(), ["granted", "denied", "denied", "expired", "granted"]);
}

#[test]
fn duplicate_command_gets_cached_response() {
    let mut store = Fixture::store(Variant::Store);
    assert!(store.set_nx(owner_id(1, 1)));
    assert!(store.set_nx(owner_id(1, 1)), "a duplicate should get the cached response");
    store.request(1, Message::DelIfMine { owner: owner_id(1, 1) });
    assert!(store.set_nx(owner_id(2, 1)));
    let before = store.cluster.in_flight.len();
    store.request(1, Message::SetNx { owner: owner_id(1, 1), ttl_us: Some(1) });
    assert_eq!(store.cluster.in_flight.len(), before, "a SETNX older than the DEL should be ignored");
    let tokens: Vec<u64> = store
        .cluster
        .in_flight
        .iter()
        .filter_map(|envelope| if let Message::Answer { token, .. } = envelope.body { token } else { None })
        .collect();
    assert_eq!(tokens, [33, 33, 34]);
}

#[test]
fn only_unconditional_del_removes_another_clients_lock() {
    let mut store = Fixture::store_without(Rule::Release);
    assert!(store.set_nx(owner_id(1, 1)));
    store.request(2, Message::DelIfMine { owner: owner_id(2, 1) });
    assert!(!store.set_nx(owner_id(3, 1)));
    store.request(2, Message::Del { owner: owner_id(2, 2) });
    assert!(store.set_nx(owner_id(3, 2)));
    assert!(store.cluster.note_names().contains(&"deleted another's lock"));
}

#[test]
fn setex_makes_own_setnx_fail() {
    let mut store = Fixture::store(Variant::SetExFirst);
    store.request(1, Message::SetEx { owner: owner_id(1, 1), ttl_us: 1_000 });
    assert!(!store.set_nx(owner_id(1, 1)));
    store.request(1, Message::Del { owner: owner_id(1, 1) });
    assert!(store.set_nx(owner_id(2, 1)), "the failed client's DEL should admit another");
}

#[test]
fn store_recovers_lock_from_disk() {
    let mut store = Fixture::store(Variant::Store);
    assert!(store.set_nx(owner_id(1, 1)));
    store.cluster.restart(n(2));
    assert!(!store.set_nx(owner_id(2, 1)), "the lock should survive the restart");
}

#[test]
fn resource_rejects_stale_tokens() {
    let mut resource = Fixture::new(n(1), RESOURCE, Params::default());
    resource.request(1, Message::Read { owner: owner_id(1, 1), token: Some(33) });
    resource.request(2, Message::Read { owner: owner_id(2, 1), token: Some(34) });
    let response = resource.request(1, Message::Write { owner: owner_id(1, 1), token: Some(33), value: 1 });
    assert_eq!(response, Some(Message::Refused { owner: owner_id(1, 1), highest_token: 34 }));
    let write = Message::Write { owner: owner_id(2, 1), token: Some(34), value: 1 };
    assert_eq!(
        resource.request(2, write.clone()),
        Some(Message::Written { owner: owner_id(2, 1), value: 1 })
    );
    assert_eq!(resource.request(2, write), Some(Message::Written { owner: owner_id(2, 1), value: 1 }));
    let Lock::Resource(Resource { counter, acknowledged, highest_token, .. }) = *resource.cluster.node(n(1))
    else {
        unreachable!("n1 should be the resource")
    };
    assert_eq!((counter, acknowledged, highest_token), (1, 1, 34), "a duplicate write should count once");
}

#[test]
fn mutex_is_fifo_and_drops_restarted_holder() {
    let params = Params { variant: Variant::LocalMutex, machines: 1, stores: 0, ..Params::default() };
    let mut mutex = Fixture::new(n(2), MUTEX, params);
    for client in [1, 2, 3] {
        mutex.request(client, Message::Lock { owner: owner_id(client, 1) });
    }
    mutex.request(1, Message::Unlock { owner: owner_id(1, 1) });
    let locked: Vec<NodeId> = mutex
        .cluster
        .in_flight
        .iter()
        .filter(|envelope| matches!(envelope.body, Message::Locked { .. }))
        .map(|envelope| envelope.to)
        .collect();
    assert_eq!(locked, [c(1), c(2)]);
    // c2 restarts and requests the lock again, so its old hold is dropped and c3 is next.
    mutex.request(2, Message::Lock { owner: LockAttemptId { op: 2, ..owner_id(2, 1) } });
    assert!(
        matches!(mutex.cluster.in_flight.last(), Some(Envelope { to, body: Message::Locked { .. }, .. }) if *to == c(3))
    );
}

#[test]
fn redlock_subtracts_drift_from_lease() {
    let params = Params { variant: Variant::Redlock, ttl_us: 10_000_000, stores: 5, ..Params::default() };
    assert_eq!(params.lease_us(), Some(10_000_000 - 100_000 - 2_000));
    assert!(params.is_majority(3) && !params.is_majority(2));
    let tiny = Params { ttl_us: 1_000, ..params };
    assert_eq!(tiny.lease_us(), Some(0), "the lease should saturate at zero");
}

#[test]
fn unsupported_commands_return_wrong_role() {
    let mut store = Fixture::store_without(Rule::Fence);
    store.cluster.command(n(2), Command::Increment);
    store.cluster.command(n(2), Command::Release);
    store.cluster.command(n(2), Command::Promote);
    let replies = store.cluster.replies.into_values();
    assert!(replies.eq([Reply::WrongRole, Reply::WrongRole, Reply::Promoted { epoch: 0 }]));
}

const CHAOS: Chaos = Chaos {
    steps: 2_000,
    weights: &[
        (80, ChaosStep::NextEvent),
        (12, ChaosStep::FireTimer),
        (6, ChaosStep::SubmitCommand),
        (2, ChaosStep::Crash),
        (12, ChaosStep::Restart),
    ],
    network: Network { latency_us: 1_000, tail_latency_us: 20_000, loss_percent: 5, duplicate_percent: 5 },
    disk_us: 1_000,
};

#[test]
fn disabling_a_rule_never_panics() {
    for_each_disabled_rule(Rule::SWITCHABLE, 1, |without, seed| {
        for (variant, servers) in [
            (Variant::Store, (2, STORE)),
            (Variant::Redlock, (3, STORE)),
            (Variant::Znode, (3, SERVICE)),
            (Variant::Chubby, (3, SERVICE)),
        ] {
            let params = Params { variant, without, stores: servers.0, ..Params::default() };
            let mut cluster: TestCluster<Lock> = TestCluster::new(params, &[(1, RESOURCE), servers], 3);
            cluster.run_chaos(&CHAOS, seed * 64 + u64::from(without.0.ilog2()), |cluster, step| {
                cluster.command(c(1 + step % 3), Command::Increment);
            });
        }
    });
}
