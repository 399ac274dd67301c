//! Tests of the lab's monitors against an oracle.

mod diagram;
mod experiments;
mod real_systems;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{observe, oracle_trials, triggered_properties, violations_of};
use faultscope_core::NodeId;
use faultscope_protocol::recovery::{Command, Message, Note, RecoveryNode, Reply};
use faultscope_sim::{Action, Payload, Step, StepKind};
use lab_recovery::LAB;

faultscope_conformance::tests!(lab_recovery::LAB);

/// An oracle built from client replies, messages and notes. It shares no code with the monitors.
#[derive(Default)]
struct Oracle {
    pending_orders: BTreeMap<u64, Command>,
    /// The total of acknowledged transfers, by sending and receiving branch.
    receipts: BTreeMap<(NodeId, NodeId), u32>,
    /// The latest permanent checkpoint of each branch.
    permanent: BTreeMap<NodeId, u32>,
    lost_permanent_checkpoint: bool,
    /// The incarnation and sent total last announced on each channel.
    announced: BTreeMap<(NodeId, NodeId), (u32, u32)>,
    /// Whether a branch acknowledged more than was announced.
    has_orphan: bool,
    /// The totals that the coordinator reported for committed checkpoints.
    sums: BTreeSet<i64>,
}

impl Oracle {
    fn observe(&mut self, step: &Step) {
        let body = step.body.as_ref();
        if let (StepKind::Command, Some(op), Some(order)) =
            (step.kind, step.op, body.and_then(Payload::get::<Command>))
        {
            self.pending_orders.insert(op, *order);
        }
        let order =
            step.op.filter(|_| step.kind == StepKind::Reply).and_then(|op| self.pending_orders.remove(&op));
        if let (Some(Command::Transfer { from, to, amount }), Some(Reply::Done { .. })) =
            (order, body.and_then(Payload::get))
        {
            *self.receipts.entry((from, to)).or_default() += amount;
        }
        for sent in &step.sent {
            let announced = self.announced.entry((sent.from, sent.to)).or_default();
            match sent.body.get::<Message>() {
                Some(&Message::RolledBack { life, sent, .. }) if life > announced.0 => {
                    *announced = (life, sent);
                }
                Some(&Message::Money { life, total, .. }) if life == announced.0 => {
                    announced.1 = announced.1.max(total);
                }
                Some(&Message::Marker { life, total, .. }) if life == announced.0 => {
                    announced.1 = announced.1.max(total);
                }
                Some(&Message::Received { of, total, .. }) => {
                    let announced = self.announced.get(&(sent.to, sent.from));
                    self.has_orphan |=
                        announced.is_some_and(|&(life, sent_total)| life == of && total > sent_total);
                }
                _ => {}
            }
        }
        let Some(node) = step.node else { return };
        let permanent = self.permanent.entry(node).or_default();
        if let (StepKind::Deliver, Some(Message::MakePermanent { number })) =
            (step.kind, body.and_then(Payload::get))
        {
            *permanent = (*permanent).max(*number);
        }
        for note in step.notes.iter().filter_map(Payload::get::<Note>) {
            match *note {
                Note::Saved { number } => *permanent = number,
                Note::Permanent { number, balance, moving } => {
                    *permanent = number;
                    self.sums.insert(i64::from(balance) + i64::from(moving));
                }
                Note::WentBack { number, .. } => {
                    self.lost_permanent_checkpoint |= number < *permanent;
                    *permanent = (*permanent).min(number);
                }
                _ => {}
            }
        }
    }
}

#[test]
fn monitors_agree_with_oracle() {
    let mut seen = BTreeSet::new();
    for trial in oracle_trials(&LAB, &[], 12, 8_000_000) {
        let mut spec = trial.spec();
        // Bound the workload and remove client crashes, so that every order is answered.
        spec.settings.push(("commands".to_owned(), "30".to_owned()));
        spec.actions
            .retain(|scheduled| !matches!(scheduled.action, Action::Crash { node, .. } if node.is_client()));
        let mut oracle = Oracle::default();
        let run = observe(&LAB, &spec.to_string(), 20_000_000, |_, step| oracle.observe(step));
        assert!(oracle.pending_orders.is_empty() && oracle.receipts.len() == 6, "{spec}");
        let world = &run.head().world;
        let branches: Vec<_> = world
            .servers()
            .filter_map(|node| match node.machine()? {
                RecoveryNode::Branch(branch) => Some((node.id, branch)),
                _ => None,
            })
            .collect();
        let money: u32 = branches.iter().map(|(_, branch)| branch.account.balance).sum();
        let is_violated = |id: &str| violations_of(&run).contains(id);
        assert!(money == 300 || is_violated("no-orphan"), "{spec}: {money}");
        let is_forgotten = branches.iter().any(|(from, branch)| {
            let receipts = oracle.receipts.iter().filter(|((sender, _), _)| sender == from);
            receipts.into_iter().any(|((_, to), &receipt)| branch.account.link(*to).sent < receipt)
        });
        assert!(oracle.sums.iter().all(|&sum| sum == 300), "{spec}: {:?}", oracle.sums);
        for (id, expected) in [
            ("answers-kept", is_forgotten),
            ("no-orphan", oracle.has_orphan),
            ("permanent-kept", oracle.lost_permanent_checkpoint),
        ] {
            assert_eq!(is_violated(id), expected, "{id}: {spec}");
            seen.extend(expected.then_some((id, trial.variant.info().id)));
        }
    }
    let naive =
        [("answers-kept", "independent"), ("no-orphan", "half-restored"), ("permanent-kept", "independent")];
    assert_eq!(seen.into_iter().collect::<Vec<_>>(), naive);
}

/// Without channel state, the coordinator's total omits the money in flight.
#[test]
fn snapshot_without_channel_state_loses_money() {
    for (without, is_conserved) in [("none", true), ("channel-state", false)] {
        let spec = format!("recovery:chandy-lamport;r1;s1;without={without}");
        let mut oracle = Oracle::default();
        observe(&LAB, &spec, 2_000_000, |_, step| oracle.observe(step));
        assert_eq!(oracle.sums.iter().all(|&sum| sum == 300), is_conserved, "{spec}: {:?}", oracle.sums);
        assert_eq!(
            triggered_properties(&LAB, &spec, 2_000_000).contains(&"money-conserved"),
            !is_conserved,
            "{spec}"
        );
    }
}
