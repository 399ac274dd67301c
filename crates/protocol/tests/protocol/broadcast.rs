//! Tests of broadcast: the legal delivery orders by exhaustive search, message counts, crashes and bounded buffers.

use std::collections::BTreeSet;

use faultscope_core::NodeId;
use faultscope_protocol::broadcast::{
    BroadcastId, Command, Dependency, Message, Note, Order, Params, Priority, Process, Reliability, Reply,
    Rule, WINDOW,
};
use faultscope_testing::by_tier;

use crate::test_cluster::{ChaosStep, Network, TestCluster, TestRng, disable, for_each_disabled_rule, n};

type Cluster = TestCluster<Process>;

const ORDERS: [Order; 5] = [Order::Unordered, Order::Fifo, Order::Causal, Order::Sequencer, Order::Isis];
const RELIABILITIES: [Reliability; 3] = [Reliability::BestEffort, Reliability::Eager, Reliability::Uniform];

// The figure of the Cambridge notes, §4.1: A broadcasts m1 and m3, and B broadcasts m2 after delivering only m1.
const M1: BroadcastId = BroadcastId { sender: NodeId::server(1), sequence: 1 };
const M2: BroadcastId = BroadcastId { sender: NodeId::server(2), sequence: 1 };
const M3: BroadcastId = BroadcastId { sender: NodeId::server(1), sequence: 2 };

fn params(order: Order, reliability: Reliability) -> Params {
    Params { order, reliability, is_automatic: false, ..Params::DEFAULT }
}

fn without(rule: Rule, order: Order) -> Params {
    Params { without: disable!(rule), ..params(order, Reliability::BestEffort) }
}

fn group(params: Params, size: u16) -> Cluster {
    Cluster::new(params, &[(size, 0)], 0)
}

fn deliveries(cluster: &Cluster, number: u16) -> Vec<BroadcastId> {
    let notes = cluster.notes.iter().filter(|(node, _)| *node == n(number));
    notes.filter_map(|(_, note)| if let Note::Delivered { id } = note { Some(*id) } else { None }).collect()
}

/// Decides from a process's number and state whether it may broadcast.
type Scenario = fn(u16, &Process) -> bool;

fn classic_figure(number: u16, process: &Process) -> bool {
    match number {
        1 => process.sent < 2 && !process.queue.log.contains(&M2),
        2 => process.sent == 0 && process.queue.log == [M1],
        _ => false,
    }
}

fn two_senders(number: u16, process: &Process) -> bool {
    number > 1 && process.sent == 0
}

/// Tries every interleaving of broadcasts and arrivals among three processes, and returns the final logs of the
/// runs with `broadcasts` messages. Acknowledgements are dropped, because no timer fires.
fn search(params: Params, may_broadcast: Scenario, broadcasts: usize) -> BTreeSet<[Vec<BroadcastId>; 3]> {
    let mut cluster = group(params, 3);
    let mut stack = vec![([1, 2, 3].map(|number| cluster.node(n(number)).clone()), BTreeSet::new())];
    let (mut visited, mut outcomes) = (BTreeSet::new(), BTreeSet::new());
    while let Some((processes, in_flight)) = stack.pop() {
        if in_flight.is_empty()
            && processes.iter().map(|process| process.sent as usize).sum::<usize>() == broadcasts
        {
            assert!(processes.iter().all(|process| process.queue.log.len() == broadcasts), "{processes:?}");
            outcomes.insert(processes.clone().map(|process| process.queue.log));
        }
        let senders = (1..).zip(&processes).filter(|&(number, process)| may_broadcast(number, process));
        let arrivals = in_flight.iter().map(|arrival: &(NodeId, NodeId, Message)| (arrival.1, Some(arrival)));
        for (node, arrival) in senders.map(|(number, _)| (n(number), None)).chain(arrivals) {
            let (mut processes, mut in_flight) = (processes.clone(), in_flight.clone());
            let process = &mut processes[usize::from(node.number()) - 1];
            cluster.nodes.get_mut(&node).expect("the node should exist").machine = Some(process.clone());
            match arrival.and_then(|arrival| in_flight.take(arrival)) {
                Some((from, to, body)) => cluster.inject_message(from, to, body),
                None => drop(cluster.command(node, Command::Broadcast)),
            }
            *process = cluster.node(node).clone();
            let sent = cluster.in_flight.drain(..).filter(|sent| !matches!(sent.body, Message::Ack { .. }));
            in_flight.extend(sent.map(|sent| (sent.from, sent.to, sent.body)));
            if visited.insert((in_flight.clone(), processes.clone())) {
                stack.push((processes, in_flight));
            }
        }
    }
    assert!(!outcomes.is_empty());
    outcomes
}

fn legal_orders(params: Params) -> BTreeSet<Vec<BroadcastId>> {
    search(params, classic_figure, 3).into_iter().flatten().collect()
}

fn is_total(params: Params, scenario: Scenario, broadcasts: usize) -> bool {
    search(params, scenario, broadcasts).iter().all(|[a, b, c]| a == b && b == c)
}

#[test]
fn classic_figure_has_six_three_and_two_legal_orders() {
    let orders = |order| legal_orders(params(order, Reliability::BestEffort));
    assert_eq!(orders(Order::Unordered).len(), 6);
    assert_eq!(orders(Order::Fifo), [vec![M1, M2, M3], vec![M1, M3, M2], vec![M2, M1, M3]].into());
    assert_eq!(orders(Order::Causal), [vec![M1, M2, M3], vec![M1, M3, M2]].into());
    assert_eq!(legal_orders(without(Rule::HoldBack, Order::Causal)).len(), 6);
}

#[test]
fn total_order_is_the_same_on_every_process() {
    for order in ORDERS {
        let expected = matches!(order, Order::Sequencer | Order::Isis);
        assert_eq!(
            is_total(params(order, Reliability::BestEffort), classic_figure, 3),
            expected,
            "{order:?}"
        );
        assert_eq!(is_total(params(order, Reliability::BestEffort), two_senders, 2), expected, "{order:?}");
    }
}

#[test]
fn total_order_needs_each_of_its_rules() {
    for order in [Order::Sequencer, Order::Isis] {
        assert!(!is_total(without(Rule::SenderWaits, order), two_senders, 2));
        assert!(!is_total(without(Rule::HoldBack, order), two_senders, 2));
    }
    assert!(!is_total(without(Rule::TieBreak, Order::Isis), two_senders, 2));
}

#[test]
fn message_counts_match_the_formulas() {
    for size in 2..=4 {
        for (order, reliability, sender, expected) in [
            (Order::Unordered, Reliability::BestEffort, 2, size - 1),
            (Order::Unordered, Reliability::Eager, 2, size * (size - 1)),
            (Order::Unordered, Reliability::Uniform, 2, size * (size - 1)),
            (Order::Fifo, Reliability::Eager, 2, size * (size - 1)),
            (Order::Causal, Reliability::Eager, 2, size * (size - 1)),
            (Order::Sequencer, Reliability::BestEffort, 1, size - 1),
            (Order::Sequencer, Reliability::BestEffort, 2, size),
            (Order::Isis, Reliability::BestEffort, 2, 3 * (size - 1)),
        ] {
            let mut cluster = group(params(order, reliability), size);
            cluster.command(n(sender), Command::Broadcast);
            let mut count = 0;
            cluster.settle_dropping(|sent| {
                count += u16::from(!matches!(sent.body, Message::Ack { .. }));
                false
            });
            assert_eq!(count, expected, "{order:?}, {reliability:?}, {size} processes");
            assert!((1..=size).all(|number| deliveries(&cluster, number).len() == 1));
            assert_eq!(cluster.timers(), []);
        }
    }
}

#[test]
fn held_back_reply_names_its_missing_dependency() {
    for (order, waits_for) in
        [(Order::Causal, Dependency::Message(M1)), (Order::Sequencer, Dependency::Position(1))]
    {
        let mut cluster = group(params(order, Reliability::BestEffort), 3);
        for sender in [1, 2] {
            cluster.command(n(sender), Command::Broadcast);
            cluster.deliver_matching(|sent| (sent.to, sent.body.id()) != (n(3), M1));
        }
        assert!(cluster.has_note(n(3), Note::HeldBack { id: M2, waits_for }));
        cluster.settle();
        assert_eq!(deliveries(&cluster, 3), [M1, M2]);
    }
}

#[test]
fn isis_breaks_a_tie_by_proposer() {
    let mut cluster = group(params(Order::Isis, Reliability::BestEffort), 3);
    cluster.command(n(1), Command::Broadcast);
    cluster.command(n(2), Command::Broadcast);
    let sent = cluster.settle_dropping(|sent| matches!(sent.body, Message::Agreed { .. }));
    let agreed = |id, number| Message::Agreed { id, priority: Priority { number: 2, proposer: n(number) } };
    assert_eq!(
        sent.into_iter().map(|sent| sent.body).collect::<BTreeSet<_>>(),
        [agreed(M1, 2), agreed(M2, 3)].into()
    );
}

#[test]
fn only_relaying_survives_the_crash_of_the_sender() {
    for reliability in RELIABILITIES {
        let mut cluster = group(params(Order::Unordered, reliability), 4);
        cluster.command(n(1), Command::Broadcast);
        cluster.deliver_among(&[1, 2]);
        assert_eq!(deliveries(&cluster, 2).is_empty(), reliability == Reliability::Uniform);
        cluster.crash(n(1));
        cluster.advance_by(2 * Params::DEFAULT.retry_us);
        assert_eq!(deliveries(&cluster, 2), [M1]);
        assert_eq!(deliveries(&cluster, 3).is_empty(), reliability == Reliability::BestEffort);
    }
}

#[test]
fn window_stops_the_sender_until_a_crashed_process_catches_up() {
    let mut cluster = group(params(Order::Causal, Reliability::Eager), 3);
    cluster.crash(n(3));
    for sent in 0..=WINDOW {
        let op = cluster.command(n(1), Command::Broadcast);
        cluster.settle();
        assert_eq!(cluster.replies[&op] == Reply::WindowFull, sent == WINDOW);
    }
    cluster.restart(n(3));
    cluster.advance_by(Params::DEFAULT.retry_us);
    cluster.command(n(1), Command::Broadcast);
    cluster.settle();
    assert_eq!(cluster.node(n(3)).queue.delivered, [WINDOW + 1, 0, 0]);
}

/// Runs random faults and repairs them. Returns whether every process delivered every message exactly once, in the
/// same order if the order is total.
fn survives_chaos(params: Params, seed: u64) -> bool {
    use ChaosStep::{Crash, FireTimer, NextEvent, Partition, Restart, SubmitCommand};

    let size = 2 + (seed % 3) as u16;
    let mut cluster = group(params, size);
    cluster.rng = TestRng(seed);
    cluster.network =
        Network { latency_us: 20_000, tail_latency_us: 500_000, loss_percent: 10, duplicate_percent: 10 };
    for _ in 0..2_000 {
        if cluster.chaos_step(&[
            (160, NextEvent),
            (20, FireTimer),
            (1, Crash),
            (4, Restart),
            (1, Partition),
            (20, SubmitCommand),
        ]) {
            let sender = n(1 + cluster.rng.below(size.into()) as u16);
            cluster.command(sender, Command::Broadcast);
        }
        for process in cluster.nodes.values().filter_map(|node| node.machine.as_ref()) {
            let longest_buffer = process.unacknowledged.len().max(process.queue.held_back().count());
            // One window per sender, and one more for messages on their way to the sequencer.
            let windows = size + u16::from(cluster.params.order == Order::Sequencer);
            assert!(longest_buffer <= usize::from(windows) * WINDOW as usize);
        }
    }
    cluster.clear_faults();
    cluster.advance_by(4 * Params::DEFAULT.retry_us);
    let sent: Vec<u32> = (1..=size).map(|number| cluster.node(n(number)).sent).collect();
    let is_total = matches!(cluster.params.order, Order::Sequencer | Order::Isis);
    (1..=size).all(|number| {
        let log = deliveries(&cluster, number);
        cluster.node(n(number)).queue.delivered == sent
            && log.len() as u32 == sent.iter().sum::<u32>()
            && (!is_total || log == deliveries(&cluster, 1))
    })
}

#[test]
fn every_message_is_delivered_once_after_random_faults() {
    for order in ORDERS {
        for reliability in RELIABILITIES {
            for seed in 0..by_tier(6, 120) {
                assert!(
                    survives_chaos(params(order, reliability), seed),
                    "{order:?}, {reliability:?}, seed {seed}"
                );
            }
        }
        assert!(!survives_chaos(without(Rule::Deduplicate, order), 0), "{order:?}");
        assert!(!survives_chaos(without(Rule::Retransmit, order), 0), "{order:?}");
    }
}

#[test]
fn buffers_stay_bounded_without_any_one_rule() {
    for_each_disabled_rule(Rule::SWITCHABLE, 3, |without, seed| {
        ORDERS.map(|order| survives_chaos(Params { without, ..params(order, Reliability::Uniform) }, seed))
    });
}
