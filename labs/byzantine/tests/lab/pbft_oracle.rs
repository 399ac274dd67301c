//! Tests of PBFT under random lies and faults, against an oracle that remembers every message and durable state.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{observe, oracle_seeds, random_trial, violations_of};
use faultscope_core::NodeId;
use faultscope_protocol::byzantine::pbft::{
    Certificate, Message, Note, PbftNode, Proposal, Reply, Request, Service,
};
use faultscope_sim::{TypedStep, TypedWorld};
use lab_byzantine::LAB;

#[derive(Default)]
struct Oracle {
    /// The names of the failed checks.
    failures: BTreeSet<&'static str>,
    executions: BTreeMap<u64, Option<Request>>,
    results: BTreeSet<(Request, u64)>,
    states: BTreeMap<u64, Service>,
    tickets: BTreeSet<u64>,
    /// The request that each loyal replica signed, by view and sequence number.
    signed: BTreeMap<(NodeId, u64, u64), Option<Request>>,
    highest_view: u64,
}

impl Oracle {
    fn require(&mut self, name: &'static str, holds: bool) {
        self.failures.extend((!holds).then_some(name));
    }

    fn observe(&mut self, world: TypedWorld<'_, PbftNode>, step: TypedStep<'_, PbftNode>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let traitors = &world.params().expect("the run should have parameters").traitors;
        step.notes().for_each(|note| self.on_note(*note));
        step.sent().for_each(|sent| self.on_message(node.id, sent.body, traitors));
        if let Some(&Reply::Ticket(ticket)) = step.reply() {
            let is_new = self.tickets.insert(ticket);
            self.require("sold-once", is_new);
        }
        if let Some(Some(PbftNode::Replica(replica, None))) = node.durable() {
            let first =
                self.states.entry(replica.service.executed).or_insert_with(|| replica.service.clone());
            let is_same = *first == replica.service;
            self.require("same-state", is_same);
            self.require(
                "bounded-log",
                replica.slots.len() <= 8 && replica.votes.len() <= 16 * world.servers().len(),
            );
            self.highest_view = self.highest_view.max(replica.view);
        }
    }

    fn on_note(&mut self, note: Note) {
        if let Note::Executed { proposal, ticket } = note {
            let previous = self.executions.insert(proposal.sequence, proposal.request);
            self.require("same-order", previous.is_none_or(|request| request == proposal.request));
            self.results.extend(proposal.request.zip(ticket));
        } else if let Note::Accepted(sale) = note {
            self.require("valid-result", self.results.contains(&(sale.request, sale.ticket)));
        }
    }

    fn on_message(&mut self, from: NodeId, message: &Message, traitors: &[NodeId]) {
        let changes = match message {
            Message::PrePrepare(vote) | Message::Prepare(vote) | Message::Commit(vote)
                if !traitors.contains(&from) =>
            {
                return self.on_signature(from, *vote);
            }
            Message::ViewChange(change) => std::slice::from_ref(change),
            Message::NewView(start) => {
                for &proposal in start.proposals.iter().filter(|_| !traitors.contains(&from)) {
                    self.on_signature(from, proposal);
                }
                &start.view_changes[..]
            }
            _ => return,
        };
        for change in changes {
            change.prepared.iter().for_each(|proof| self.on_certificate(change.replica, proof, traitors));
        }
    }

    fn on_signature(&mut self, signer: NodeId, Proposal { view, sequence, request }: Proposal) {
        let previous = self.signed.insert((signer, view, sequence), request);
        self.require("one-vote", previous.is_none_or(|previous| previous == request));
    }

    /// Exempts the holder's own vote, which a crash may have kept from being sent.
    fn on_certificate(&mut self, holder: NodeId, proof: &Certificate, traitors: &[NodeId]) {
        let Proposal { view, sequence, request } = proof.proposal;
        for &signer in proof.signers.iter().filter(|&signer| *signer != holder && !traitors.contains(signer))
        {
            self.require("no-forgery", self.signed.get(&(signer, view, sequence)) == Some(&request));
        }
    }
}

/// Runs the oracle, and asserts that the monitors agree with it.
fn audit(spec: &str, until_us: u64) -> Oracle {
    let mut oracle = Oracle::default();
    let run = observe(&LAB, spec, until_us, |state, step| oracle.observe((&state.world).into(), step.into()));
    assert_eq!(
        violations_of(&run),
        &oracle.failures & &BTreeSet::from(["same-order", "valid-result"]),
        "{spec}"
    );
    oracle
}

fn audit_random(values: &[(&str, &str)], seed: u64) -> Oracle {
    let trial = random_trial(&LAB, "pbft", values, seed, 6_000_000);
    audit(&trial.spec().to_string(), trial.until_us)
}

#[test]
#[ignore = "slow"]
fn tolerated_traitors_break_nothing_under_random_faults() {
    let configurations: [&[_]; 3] = [
        &[],
        &[("view_timeout_us", "30000"), ("retransmit_us", "20000"), ("disk_us", "500-2000")],
        &[("replicas", "7"), ("traitors", "2")],
    ];
    for values in configurations {
        let (mut tickets, mut views) = (0, 0);
        for seed in oracle_seeds(20) {
            let oracle = audit_random(values, seed);
            assert!(oracle.failures.is_empty(), "{values:?}, seed {seed}: {:?}", oracle.failures);
            tickets += oracle.tickets.len();
            views += oracle.highest_view;
        }
        assert!(tickets > 100 && views > 2, "{values:?}: {tickets} tickets, {views} views");
    }
}

#[test]
fn two_random_traitors_among_four_sell_a_ticket_twice() {
    let failures = oracle_seeds(20).flat_map(|seed| audit_random(&[("traitors", "2")], seed).failures);
    assert_eq!(
        BTreeSet::from_iter(failures),
        ["same-order", "same-state", "sold-once", "valid-result"].into()
    );
}

#[test]
fn primary_contradicts_itself_only_if_it_loses_its_disk() {
    for (wipe, is_faulty) in [("", false), ("@71000wipe.n1;", true)] {
        let spec = format!(
            "byzantine:pbft;r1;s1;automatic=off;traitors=0;@10000do.c1.buy;@70000crash.n1;{wipe}\
             @72000restart.n1;@80000do.c2.buy"
        );
        assert_eq!(audit(&spec, 200_000).failures.contains("one-vote"), is_faulty);
    }
}

#[test]
fn oracle_detects_a_long_log_and_a_forged_signature() {
    let mut oracle = audit(
        "byzantine:pbft;r1;s1;checkpoint_interval=8;@1000crash.n4;@1000do.n1.cooperate;@1000do.n1.proofs.lie",
        1_000_000,
    );
    let forged = Certificate {
        proposal: Proposal { view: 0, sequence: 1, request: None },
        signers: [NodeId::server(2)].into(),
    };
    oracle.on_certificate(NodeId::server(1), &forged, &[]);
    assert_eq!(oracle.failures, ["bounded-log", "no-forgery"].into());
}
