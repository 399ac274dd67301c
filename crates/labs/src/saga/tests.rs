//! Tests of this lab: an independent judge of whole runs, what the naive variants break the right ones keep, and the sum
//! on the stage.

use std::collections::BTreeSet;

use faultscope_protocol::saga::{Rule, Saga};
use faultscope_sim::{Node, Property, World};

use super::LAB;
use crate::check::{Faults, Trial};
use crate::judged_seeds;
use crate::lab::Standing;
use crate::look::{Class, Frame};
use crate::scene::Shape;
use crate::verdict;
use crate::words::Lang;

fn broken_in(text: &str) -> BTreeSet<&'static str> {
    let mut session = crate::open(text).expect("a run");
    session.play_ahead(10_000_000, 200_000);
    let judged = |property: &&Property| verdict::of(&session, property).is_broken();
    session.properties().iter().filter(judged).map(|property| property.id).collect()
}

#[test]
fn stored_runs_break_their_variant_alone() {
    let pairs =
        [("no-idempotence", "orchestrated"), ("dual-write", "choreographed"), ("suspended-try", "tcc")];
    for (naive, right) in pairs {
        let Some(Standing::Naive { broken_by, .. }) = LAB.variant(naive).map(|it| it.about().standing) else {
            panic!("{naive} is a naive variant");
        };
        assert!(!broken_in(broken_by).is_empty(), "{broken_by}");
        assert_eq!(broken_in(&broken_by.replace(naive, right)), BTreeSet::new(), "{broken_by}");
    }
}

/// What a node has in memory or on its disk.
fn known(node: &Node) -> Option<&Saga> {
    node.machine::<Saga>().or_else(|| node.durable::<Option<Saga>>()?.as_ref())
}

/// What is wrong at a moment. While no order is open, the accounts alone tell how many trips each service has sold. It
/// shares nothing with the monitors, which follow each order.
fn wrong(world: &World) -> Option<&'static str> {
    let nodes: Vec<&Saga> = world.servers().filter_map(known).collect();
    let [Saga::Orders(orders), Saga::Service(payment), Saga::Service(flight), Saga::Service(hotel)] =
        nodes[..]
    else {
        return None;
    };
    let mut held = [payment, flight, hotel].into_iter().flat_map(|service| service.holds.iter());
    if held.any(|order| !orders.open.contains_key(order)) {
        return Some("holds");
    }
    let sold = [900 - payment.balance, flight.balance * 3 / 2, hotel.balance * 3];
    let is_odd = orders.open.is_empty() && sold.iter().any(|&worth| worth != sold[0]);
    is_odd.then_some("accounts")
}

#[test]
fn verdicts_are_those_of_the_accounts() {
    let mut seen = BTreeSet::new();
    for variant in LAB.variants {
        for seed in judged_seeds(6) {
            // With one client there are moments at which no order is open.
            let settings =
                crate::recipe::read_settings(&variant.settings(), [("clients", "1")]).expect("a number");
            let faults = Faults::Random(seed);
            let trial = Trial { lab: &LAB, variant: *variant, settings, seed, faults, until_us: 8_000_000 };
            let judgement = trial.judge();
            let text = judgement.run.to_string();
            let mut session = crate::open(&text).expect("a run");
            session.play_ahead(8_000_000, u64::MAX);
            let mut found = BTreeSet::new();
            session.run().replay(1, session.len(), |moment, _| found.extend(wrong(&moment.world)));
            let broken: BTreeSet<&str> = judgement.broken().map(|judged| judged.id).collect();
            let has = |ids: &[&str]| ids.iter().any(|id| broken.contains(id));
            assert_eq!(found.contains("holds"), has(&["no-hold-left"]), "{text}: {found:?}, {broken:?}");
            let is_wrong = has(&["money-conserved", "all-or-nothing"]);
            assert_eq!(found.contains("accounts"), is_wrong, "{text}: {found:?}, {broken:?}");
            seen.extend(found);
        }
    }
    assert_eq!(seen, BTreeSet::from(["accounts", "holds"]));
}

/// The sum stands on every stage, whatever its size, in every language.
#[test]
fn the_money_is_always_visible() {
    for variant in LAB.variants {
        let text = format!("saga:{};r1;s3;@700000crash.n1;@900000restart.n1", variant.about().id);
        let mut session = crate::open(&text).expect("a run");
        session.play_ahead(1_500_000, 20_000);
        for (class, width, height) in [
            (Class::Desktop, 760.0, 520.0),
            (Class::Tablet, 570.0, 443.0),
            (Class::Phone, 390.0, 344.0),
            (Class::Phone, 360.0, 262.0),
            (Class::Phone, 298.0, 282.0),
        ] {
            for sample in 1..=12 {
                session.seek_step(session.len() * sample / 12);
                for lang in Lang::ALL {
                    let now_us = session.now_us();
                    let frame =
                        Frame { width, height, class, lang, now_us, is_paused: true, ..Frame::default() };
                    let scene = crate::stage::picture(&LAB, *variant, session.world(), &frame);
                    let is_sum =
                        |shape: &Shape| matches!(shape, Shape::Text(text) if text.content.contains("= "));
                    let is_there = scene.marks().any(|mark| is_sum(&mark.shape));
                    assert!(is_there, "{text};t{} on {width} × {height}", session.step());
                }
            }
        }
    }
}

#[test]
fn every_rule_of_the_machine_is_explained() {
    let explained: BTreeSet<&str> = LAB.rules.iter().map(|rule| rule.id).collect();
    assert_eq!(explained, Rule::ALL.iter().copied().collect::<BTreeSet<_>>());
}

#[test]
fn an_order_with_nothing_to_compensate_ends_wherever_its_orchestrator_crashes() {
    for crash_us in (42_000..48_000).step_by(500) {
        let text = format!(
            "saga:orchestrated;r1;s1;money=0;clients=1;orders=0;latency_us=10000-10000;disk_us=1000-1000;\
             @10000do.c1.book;@{crash_us}crash.n1;@100000restart.n1"
        );
        assert_eq!(broken_in(&text), BTreeSet::new(), "{text}");
    }
}
