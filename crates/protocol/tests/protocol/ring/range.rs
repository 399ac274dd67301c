//! Tests of range partitioning: scans, sequential inserts and splits, and the same commands under hashing.

use faultscope_core::NodeId;
use faultscope_protocol::ring::*;

use crate::test_cluster::{TestCluster, TestOracle, c, n};

type Cluster = TestCluster<Ring, Recorder>;

#[derive(Default)]
struct Recorder {
    sent: Vec<(NodeId, Message)>,
    replies: Vec<Reply>,
}

impl TestOracle<Ring> for Recorder {
    fn on_send(&mut self, _: NodeId, to: NodeId, body: &Message) {
        self.sent.push((to, body.clone()));
    }

    fn on_reply(&mut self, _: NodeId, _: &Command, reply: &Reply) {
        self.replies.push(reply.clone());
    }
}

fn orders(first: u32, last: u32) -> Orders {
    Orders { first, last, prefix: KeyPrefix::None }
}

fn split(number: u32, server: u16) -> Command {
    Command::Split { at: KeyPrefix::None.key(number), node: n(server) }
}

/// Runs one command to its end, and returns its only reply.
fn run(cluster: &mut Cluster, node: NodeId, command: Command) -> Reply {
    cluster.oracle = Recorder::default();
    cluster.command(node, command);
    cluster.advance_by(5_000_000);
    assert_eq!(cluster.oracle.replies.len(), 1, "{command:?}");
    cluster.oracle.replies.remove(0)
}

/// Returns three members with orders 1001 to 1012, and a spare server.
fn cluster(by_range: bool) -> Cluster {
    let params = Params {
        by_range,
        members: 3,
        keys: 0,
        replication_factor: 1,
        named_servers: true,
        join_after_us: 0,
        leave_after_us: 0,
        ..Params::default()
    };
    let mut cluster = Cluster::new(params, &[(4, 0)], 1);
    run(&mut cluster, c(1), Command::Insert { orders: orders(1001, 1012) });
    cluster
}

/// Counts the matching messages that the last command sent to each server.
fn received(cluster: &Cluster, is_match: fn(&Message) -> bool) -> [usize; 4] {
    let count =
        |server| cluster.oracle.sent.iter().filter(|(to, body)| *to == n(server) && is_match(body)).count();
    [1, 2, 3, 4].map(count)
}

fn stored(cluster: &Cluster) -> [usize; 4] {
    [1, 2, 3, 4]
        .map(|server| cluster.node(n(server)).as_store().expect("a server should be a store").items().len())
}

#[test]
fn key_ids_sort_as_their_names() {
    let prefixes = [KeyPrefix::None, KeyPrefix::FirstDigit, KeyPrefix::Mod2, KeyPrefix::Mod3];
    let mut keys: Vec<u32> =
        prefixes.into_iter().flat_map(|prefix| Orders { prefix, ..orders(1001, 1012) }.keys()).collect();
    keys.sort_unstable();
    assert!(keys.iter().map(|&key| key_name(key)).is_sorted());
    assert_eq!(key_name(KeyPrefix::Mod3.key(1001)), "2-order-1001");
}

#[test]
fn scan_asks_only_the_owners_of_its_interval_unless_keys_are_hashed() {
    for (by_range, orders, asked) in [
        (true, orders(1002, 1005), [1, 0, 0, 0]),
        (true, orders(1006, 1010), [0, 1, 0, 0]),
        (true, orders(1005, 1011), [1, 1, 1, 0]),
        (false, orders(1002, 1005), [1, 1, 1, 0]),
    ] {
        let mut cluster = cluster(by_range);
        let servers = asked.iter().sum::<usize>() as u32;
        let reply = run(&mut cluster, c(1), Command::Scan { orders });
        assert_eq!(reply, Reply::Scanned { orders, keys: orders.keys().collect(), servers });
        assert_eq!(received(&cluster, |body| matches!(body, Message::Scan { .. })), asked, "{orders}");
    }
}

#[test]
fn sequential_inserts_hit_one_range_but_spread_by_hash() {
    for (by_range, puts) in [(true, [0, 0, 6, 0]), (false, [2, 2, 2, 0])] {
        let mut cluster = cluster(by_range);
        run(&mut cluster, c(1), Command::Insert { orders: orders(1013, 1018) });
        assert_eq!(received(&cluster, |body| matches!(body, Message::Put { .. })), puts);
    }
}

#[test]
fn split_moves_four_keys_and_the_hot_spot() {
    let mut cluster = cluster(true);
    run(&mut cluster, c(1), Command::Insert { orders: orders(1013, 1018) });
    assert_eq!(stored(&cluster), [5, 5, 8, 0]);
    // The three phases each have a view.
    assert_eq!(run(&mut cluster, n(1), split(1015, 4)), Reply::Changed { view: 4 });
    assert_eq!(stored(&cluster), [5, 5, 4, 4]);
    run(&mut cluster, c(1), Command::Insert { orders: orders(1019, 1024) });
    assert_eq!(stored(&cluster), [5, 5, 4, 10]);
    run(&mut cluster, n(4), Command::Leave);
    assert_eq!(stored(&cluster), [15, 5, 4, 0]);
}

#[test]
fn impossible_splits_are_refused() {
    let refused = |why| Reply::Refused { why };
    assert_eq!(run(&mut cluster(false), n(1), split(1003, 4)), refused(RejectReason::CannotSplit));
    let mut cluster = cluster(true);
    assert_eq!(run(&mut cluster, n(2), split(1003, 4)), refused(RejectReason::WrongNode));
    assert_eq!(run(&mut cluster, n(1), split(1006, 4)), refused(RejectReason::CannotSplit));
    for number in (1020..).take(RangeTable::MAX_RANGES - 4) {
        run(&mut cluster, n(1), split(number, 1));
    }
    cluster.command(n(1), split(1003, 4));
    cluster.command(n(1), split(1004, 4));
    cluster.advance_by(5_000_000);
    assert_eq!(cluster.oracle.replies[0], refused(RejectReason::Busy));
    assert_eq!(run(&mut cluster, n(1), split(1004, 4)), refused(RejectReason::CannotSplit));
}

#[test]
fn insert_and_scan_fail_once_if_an_owner_is_down() {
    let mut cluster = cluster(true);
    cluster.crash(n(2));
    let (orders, key) = (orders(1005, 1012), |number| KeyPrefix::None.key(number));
    let reply = run(&mut cluster, c(1), Command::Insert { orders });
    assert_eq!(reply, Reply::Unavailable { key: key(1006), write: true });
    let reply = run(&mut cluster, c(1), Command::Scan { orders });
    assert_eq!(reply, Reply::Unavailable { key: key(1005), write: false });
}
