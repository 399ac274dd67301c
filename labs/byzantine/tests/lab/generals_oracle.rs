//! An oracle for the generals. It runs the paper's algorithms centrally, taking only the traitors' messages from the
//! run, and judges each instance from the generals' final states.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{observe, oracle_seeds, session_at, violations_of};
use faultscope_framework::analysis::assumptions::{is_excused, violations};
use faultscope_protocol::byzantine::{General, Order};
use faultscope_sim::{TypedStep, TypedWorld};
use lab_byzantine::LAB;

/// Whether each general, by number, attacks.
type Attacks = BTreeMap<u16, bool>;

/// The record of one instance.
#[derive(Default)]
struct Record {
    traitors: Vec<u16>,
    /// Whether each message said to attack, by its path and recipient.
    sent: BTreeMap<(Vec<u16>, u16), bool>,
    /// What the loyal generals did.
    attacks: Attacks,
}

impl Record {
    /// Returns what `to` gets from the last general of `path`, which ought to send `value`.
    fn received(&self, path: &[u16], to: u16, value: bool) -> Option<bool> {
        if self.traitors.contains(&path[path.len() - 1]) {
            self.sent.get(&(path.to_vec(), to)).copied()
        } else {
            Some(value)
        }
    }

    fn oral(&self, m: usize, path: &[u16], value: bool, lieutenants: &[u16]) -> Attacks {
        let mut values = BTreeMap::<u16, Vec<bool>>::new();
        for &i in lieutenants {
            let received = self.received(path, i, value).unwrap_or(false);
            values.entry(i).or_default().push(received);
            if m > 0 {
                let others = Vec::from_iter(lieutenants.iter().copied().filter(|&j| j != i));
                for (j, result) in self.oral(m - 1, &[path, &[i]].concat(), received, &others) {
                    values.entry(j).or_default().push(result);
                }
            }
        }
        values
            .into_iter()
            .map(|(i, all)| (i, 2 * all.iter().filter(|&&value| value).count() > all.len()))
            .collect()
    }

    fn signed(&self, m: usize, lieutenants: &[u16]) -> Attacks {
        let mut messages = Vec::from_iter(self.sent.iter().filter_map(|((path, to), &value)| {
            let has_signed = |i: usize| {
                self.traitors.contains(&path[i])
                    || self.sent.iter().any(|((other, _), &sent)| other[..] == path[..=i] && sent == value)
            };
            let is_input = path.len() == 1 || self.traitors.contains(&path[path.len() - 1]);
            (is_input && (0..path.len()).all(has_signed)).then_some((path.len(), *to, value))
        }));
        let mut known = BTreeSet::new();
        for round in 1..=m + 1 {
            for (_, to, value) in messages.clone().into_iter().filter(|message| message.0 == round) {
                if known.insert((to, value)) && !self.traitors.contains(&to) {
                    messages.extend(lieutenants.iter().map(|&other| (round + 1, other, value)));
                }
            }
        }
        lieutenants.iter().map(|&i| (i, known.contains(&(i, true)) && !known.contains(&(i, false)))).collect()
    }
}

/// Audits ten instances, asserts that the monitors agree, and returns the checks that failed.
fn audit(variant: &str, generals: u16, m: usize, changes: &str, seed: u64) -> BTreeSet<&'static str> {
    let spec = format!("byzantine:{variant};r1;s{seed};generals={generals};depth={m};{changes}");
    let until_us = 10 * (20_000 + 11_000 * (m as u64 + 1)) + 1_000;
    let mut records = BTreeMap::<u64, Record>::new();
    let run = observe(&LAB, &spec, until_us, |state, step| {
        let world = TypedWorld::<General>::from(&state.world);
        let states = Vec::from_iter(world.servers().filter_map(|node| Some(&node.machine()?.instance)));
        let number = states[0].id.number;
        let record = records.entry(number).or_default();
        record.traitors =
            world.params().iter().flat_map(|params| &params.traitors).map(|id| id.number()).collect();
        for sent in TypedStep::<General>::from(step).sent() {
            let report = sent.body.report();
            let path = report.path.iter().map(|id| id.number()).collect();
            record.sent.insert((path, sent.to.number()), report.order == Order::Attack);
        }
        for (i, state) in (1..).zip(states).filter(|(i, _)| !record.traitors.contains(i)) {
            record.attacks.insert(i, state.id.number == number && state.decision == Some(Order::Attack));
        }
    });
    assert_eq!(records.range(1..).count(), 10, "{spec}");
    let (lieutenants, mut failures) = (Vec::from_iter(2..=generals), BTreeSet::new());
    for record in records.values_mut() {
        let order = record.attacks.remove(&1);
        let expected = match variant {
            "signed" => record.signed(m, &lieutenants),
            _ => record.oral(m, &[1], order.unwrap_or(false), &lieutenants),
        };
        let outcomes = BTreeSet::from_iter(record.attacks.values());
        failures.extend((outcomes.len() > 1).then_some("agreement"));
        failures.extend(order.is_some_and(|order| outcomes.contains(&!order)).then_some("validity"));
        failures
            .extend(record.attacks.iter().any(|(i, attacks)| expected[i] != *attacks).then_some("algorithm"));
    }
    assert_eq!(violations_of(&run), &failures - &["algorithm"].into(), "{spec}");
    failures
}

#[test]
fn every_configuration_decides_as_in_the_paper_and_fails_only_outside_its_assumptions() {
    let mut seen = BTreeSet::new();
    for (variant, commander) in
        [("oral", "loyal"), ("oral", "traitor"), ("signed", "loyal"), ("signed", "traitor")]
    {
        for (generals, m, traitors) in (0..30).map(|i| (3 + i % 5, usize::from(i / 5 % 3), 1 + i / 15)) {
            let changes = format!("commander={commander};traitors={traitors};latency_us=1000-10000");
            let spec = format!("byzantine:{variant};r1;s1;generals={generals};depth={m};{changes}");
            let assumptions = violations(&session_at(&LAB, &spec, 0), u64::MAX);
            for id in oracle_seeds(8).flat_map(|seed| audit(variant, generals, m, &changes, seed)) {
                assert!(id != "algorithm" && is_excused(&assumptions, id), "{spec}: {id}");
                seen.insert((variant, id));
            }
        }
    }
    assert_eq!(seen, [("oral", "agreement"), ("oral", "validity"), ("signed", "agreement")].into());
}

#[test]
fn oracle_and_monitors_detect_lost_messages_and_accepted_forgeries() {
    for (variant, change) in
        [("oral", "loss_ppm=300000"), ("oral", "@1000cut.n2"), ("signed", "without=verify-signatures")]
    {
        let changes = format!("commander=loyal;{change}");
        let failures = oracle_seeds(40).flat_map(|seed| audit(variant, 4, 1, &changes, seed));
        assert_eq!(BTreeSet::from_iter(failures), ["agreement", "algorithm", "validity"].into(), "{change}");
    }
}
