//! Tests that orders complete or roll back and that money is conserved.

use faultscope_core::{NodeId, Note as _};

use crate::test_cluster::{Chaos, ChaosStep, Network, TestCluster, c, disable, n};
use faultscope_protocol::saga::*;

const BOOK: Order = Order { client: NodeId::client(1), number: 1, is_return: false };

fn new_cluster(params: Params) -> TestCluster<Saga> {
    let roles = [(1, ORDERS), (1, PAYMENT), (params.sellers, SELLER)];
    TestCluster::new(params, &roles, 3)
}

fn with_style(style: CoordinationStyle) -> Params {
    Params { style, ..Params::default() }
}

fn without(style: CoordinationStyle, rule: Rule) -> Params {
    Params { without: disable!(rule), ..with_style(style) }
}

impl TestCluster<Saga> {
    fn service(&self, number: u16) -> &Service {
        let Saga::Service(service) = self.node(n(number)) else { panic!("n{number} is not a service") };
        service
    }

    fn balances(&self) -> Vec<i32> {
        (2..self.params.sellers + 3).map(|number| self.service(number).balance).collect()
    }
}

const STYLES: [CoordinationStyle; 4] = [
    CoordinationStyle::Orchestrated,
    CoordinationStyle::Choreographed,
    CoordinationStyle::Tcc,
    CoordinationStyle::Outbox,
];

#[test]
fn booking_and_return_succeed_in_every_style() {
    for style in STYLES {
        let mut cluster = new_cluster(Params { sellers: 4, ..with_style(style) });
        let op = cluster.command(c(1), Command::Book);
        cluster.advance_by(50_000);
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Done), "{style:?}");
        assert_eq!(cluster.balances(), [500, 200, 100, 50, 50], "{style:?}");
        let (first_return, second_return) =
            (cluster.command(c(1), Command::Return), cluster.command(c(1), Command::Return));
        cluster.advance_by(50_000);
        assert_eq!(cluster.replies.get(&first_return), Some(&Reply::Done), "{style:?}");
        assert_eq!(cluster.replies.get(&second_return), Some(&Reply::NoTrip), "{style:?}");
        assert_eq!(cluster.balances(), [900, 0, 0, 0, 0], "{style:?}");
        assert_eq!((cluster.service(3).stock, cluster.service(4).stock), (3, 2), "{style:?}");
    }
}

#[test]
fn rejection_rolls_back_earlier_steps() {
    for style in [CoordinationStyle::Orchestrated, CoordinationStyle::Choreographed, CoordinationStyle::Tcc] {
        let mut cluster = new_cluster(Params { rooms: 0, ..with_style(style) });
        let op = cluster.command(c(1), Command::Book);
        cluster.advance_by(50_000);
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Undone), "{style:?}");
        assert_eq!((cluster.balances(), cluster.service(3).stock), (vec![900, 0, 0], 3), "{style:?}");
        let compensated: Vec<NodeId> = cluster
            .notes
            .iter()
            .filter(|(_, note)| note.name() == "compensated")
            .map(|(id, _)| *id)
            .collect();
        let reversed = if style == CoordinationStyle::Tcc { vec![] } else { vec![n(3), n(2)] };
        assert_eq!(compensated, reversed, "{style:?}: compensation should run in reverse");
    }
}

#[test]
fn duplicate_refund_requires_idempotence() {
    let refunded = |params: Params| {
        let mut cluster = new_cluster(Params { rooms: 0, ..params });
        cluster.command(c(1), Command::Book);
        cluster.advance_by(50_000);
        cluster.inject_message(n(1), n(2), Message::Compensate { order: BOOK, step: 1 });
        cluster.service(2).balance
    };
    assert_eq!(refunded(with_style(CoordinationStyle::Orchestrated)), 900);
    assert_eq!(refunded(without(CoordinationStyle::Orchestrated, Rule::Idempotence)), 1_200);
}

#[test]
fn failed_compensation_is_retried() {
    let ended = |params: Params| {
        let mut cluster = new_cluster(Params { rooms: 0, ..params });
        cluster.command(n(2), Command::Fail { count: 2 });
        let op = cluster.command(c(1), Command::Book);
        cluster.advance_by(150_000);
        assert_eq!(cluster.balances(), [600, 0, 0], "the refund should have failed twice");
        cluster.advance_by(300_000);
        (cluster.replies.get(&op).copied(), cluster.service(2).balance)
    };
    assert_eq!(ended(with_style(CoordinationStyle::Orchestrated)), (Some(Reply::Undone), 900));
    assert_eq!(ended(with_style(CoordinationStyle::Choreographed)), (Some(Reply::Undone), 900));
    assert_eq!(ended(without(CoordinationStyle::Orchestrated, Rule::RetryCompensation)), (None, 600));
}

#[test]
fn order_service_resumes_from_log() {
    for style in STYLES {
        let mut cluster = new_cluster(with_style(style));
        let op = cluster.command(c(1), Command::Book);
        cluster.deliver_matching(|envelope| !matches!(envelope.to, id if id == n(4)));
        cluster.crash(n(1));
        cluster.in_flight.clear();
        cluster.restart(n(1));
        assert!(cluster.has_note(n(1), Note::Resumed { order: BOOK }), "{style:?}");
        cluster.advance_by(300_000);
        assert_eq!(cluster.replies.get(&op), Some(&Reply::Done), "{style:?}");
        assert_eq!(cluster.balances(), [600, 200, 100], "{style:?}");
    }
}

/// A Try is delayed until after its order has been cancelled.
#[test]
fn try_after_cancel_reserves_nothing() {
    let held = |params: Params| {
        let mut cluster = new_cluster(params);
        cluster.command(c(1), Command::Book);
        let is_late = |envelope: &crate::test_cluster::Envelope<Message>| {
            envelope.to == n(2) && matches!(envelope.body, Message::Try { .. })
        };
        let late = cluster.settle_dropping(is_late);
        cluster.fire(n(1), Timer::TryTimeout(BOOK));
        cluster.settle();
        assert!(cluster.note_names().contains(&"empty cancel"));
        late.into_iter().for_each(|envelope| cluster.deliver(envelope));
        (cluster.service(2).balance, cluster.service(2).holds.len())
    };
    assert_eq!(held(with_style(CoordinationStyle::Tcc)), (900, 0));
    assert_eq!(held(without(CoordinationStyle::Tcc, Rule::LateTry)), (600, 1));
}

#[test]
fn outbox_replies_before_remaining_steps_finish() {
    let mut cluster = new_cluster(with_style(CoordinationStyle::Outbox));
    cluster.crash(n(4));
    let op = cluster.command(c(1), Command::Book);
    cluster.advance_by(500_000);
    assert_eq!((cluster.replies.get(&op), cluster.service(3).outbox.len()), (Some(&Reply::Done), 1));
    cluster.restart(n(4));
    cluster.advance_by(500_000);
    assert_eq!((cluster.balances(), cluster.service(3).outbox.len()), (vec![600, 200, 100], 0));
}

const CHAOS: Chaos = Chaos {
    steps: 2_000,
    weights: &[
        (60, ChaosStep::NextEvent),
        (4, ChaosStep::FireTimer),
        (1, ChaosStep::Crash),
        (2, ChaosStep::Restart),
        (1, ChaosStep::Partition),
        (1, ChaosStep::Pause),
        (6, ChaosStep::SubmitCommand),
    ],
    network: Network { latency_us: 5_000, tail_latency_us: 400_000, loss_percent: 5, duplicate_percent: 5 },
    disk_us: 5_000,
};

/// Every order ends up applied at all services or none, and money is conserved.
#[test]
#[ignore = "slow"]
fn orders_are_atomic_under_random_faults() {
    let mut undone = 0;
    for (seed, style) in (0..80).zip(STYLES.into_iter().cycle()) {
        let rooms = if style == CoordinationStyle::Outbox { 3 } else { 1 };
        let mut cluster = new_cluster(Params { rooms, ..with_style(style) });
        cluster.run_chaos(&CHAOS, seed, |cluster, _| {
            let client = c(1 + cluster.rng.below(3) as u16);
            if cluster.is_up(client) {
                let command = if cluster.rng.one_in(2) { Command::Book } else { Command::Return };
                cluster.command(client, command);
            }
        });
        cluster.clear_faults();
        cluster.advance_by(20_000_000);
        let Saga::Orders(orders) = cluster.node(n(1)) else { panic!("n1 should be the order service") };
        assert!(orders.open.is_empty(), "{seed} {style:?}: {orders:?}");
        assert_eq!(cluster.balances().iter().sum::<i32>(), 900, "{seed} {style:?}");
        let services: Vec<&Service> = (2..=4).map(|number| cluster.service(number)).collect();
        assert!(services.iter().all(|service| service.holds.is_empty()), "{seed} {style:?}");
        let known = services[0].records.keys().chain(services[1].records.keys());
        for &order in known {
            let applied = services.iter().filter(|service| service.state(order) == Some(State::Done)).count();
            assert!(
                applied == 0 || applied == 3,
                "{seed} {style:?}: {order} is applied at {applied} services"
            );
            undone += usize::from(applied == 0);
        }
    }
    assert!(undone > 100, "{undone}");
}
