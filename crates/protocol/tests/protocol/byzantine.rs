//! PBFT against an adversary that controls the network and the timers, and sends any message that it can sign.
//!
//! The lab's traitor has a fixed set of lies. This one also proposes twice or out of turn, skips sequence numbers,
//! votes in other views, presents outdated certificates, and starts one view differently for each backup.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_core::{DisabledRules, NodeId};
use faultscope_protocol::byzantine::pbft::{
    Certificate, Command, Message, NewView, Note, Params, PbftNode, ProofTactic, Proposal, Request, Rule,
    Sale, Service, StableCheckpoint, Timer, ViewChange,
};
use faultscope_testing::by_tier;

use crate::test_cluster::{TestCluster, TestOracle, TestRng, c, n};

type Cluster = TestCluster<PbftNode, Transcript>;

/// Everything that loyal nodes have signed.
#[derive(Default)]
struct Transcript {
    requests: BTreeSet<Request>,
    /// The senders of each proposal's pre-prepare and prepares.
    proposals: BTreeMap<Proposal, BTreeSet<NodeId>>,
    checkpoints: BTreeMap<Arc<Service>, BTreeSet<NodeId>>,
    view_changes: BTreeSet<Arc<ViewChange>>,
}

impl TestOracle<PbftNode> for Transcript {
    fn on_send(&mut self, from: NodeId, _: NodeId, body: &Message) {
        match body {
            Message::Request(request) => _ = self.requests.insert(*request),
            Message::Checkpoint(state) => _ = self.checkpoints.entry(state.clone()).or_default().insert(from),
            Message::ViewChange(change) => _ = self.view_changes.insert(change.clone()),
            _ => {}
        }
    }

    fn on_note(&mut self, node: NodeId, note: &Note) {
        if let Note::PrePrepared(proposal) = note {
            self.proposals.entry(*proposal).or_default().insert(node);
        }
    }
}

/// Sends messages in the name of one replica, whose own state machine is down.
struct Adversary {
    id: NodeId,
    rng: TestRng,
}

impl Adversary {
    /// Adds its signature to those that exist, sometimes more than once.
    fn sign(&mut self, signers: &BTreeSet<NodeId>) -> Vec<NodeId> {
        signers.iter().copied().chain(vec![self.id; if self.rng.one_in(4) { 4 } else { 1 }]).collect()
    }

    fn request(&mut self, seen: &Transcript) -> Option<Request> {
        self.rng.pick(&Vec::from_iter(&seen.requests)).copied().filter(|_| !self.rng.one_in(5))
    }

    fn checkpoint(&mut self, seen: &Transcript) -> Arc<StableCheckpoint> {
        let known = self.rng.pick(&Vec::from_iter(&seen.checkpoints)).filter(|_| self.rng.one_in(2));
        let Some((state, signers)) = known else { return Arc::default() };
        let service = Service::clone(state);
        Arc::new(if self.rng.one_in(4) {
            StableCheckpoint {
                service: Service { sold: 99, ..service },
                signers: self.sign(&BTreeSet::new()),
            }
        } else {
            StableCheckpoint { service, signers: self.sign(signers) }
        })
    }

    fn view_change(&mut self, view: u64, cluster: &Cluster) -> Arc<ViewChange> {
        let (mut prepared, is_careful) = (Vec::new(), !self.rng.one_in(4));
        for (&proposal, signers) in &cluster.oracle.proposals {
            let is_valid = proposal.view < view && signers.len() + 1 >= cluster.params.quorum();
            if (is_valid || !is_careful) && self.rng.one_in(2) {
                prepared.push(Certificate { proposal, signers: self.sign(signers).into() });
            }
        }
        Arc::new(ViewChange {
            view,
            replica: self.id,
            checkpoint: self.checkpoint(&cluster.oracle),
            prepared,
        })
    }

    fn new_view(&mut self, view: u64, cluster: &Cluster) -> Message {
        let quoted = if self.rng.one_in(4) { self.rng.below(view) } else { view };
        let signed = cluster.oracle.view_changes.iter();
        let mut changes =
            Vec::from_iter(signed.filter(|it| it.view == quoted && !self.rng.one_in(4)).cloned());
        for _ in 0..=self.rng.below(2) {
            changes.push(self.view_change(view, cluster));
        }
        let mut new_view = NewView::new(view, changes);
        if self.rng.one_in(3) {
            new_view.proposals.iter_mut().for_each(|it| it.request = self.request(&cluster.oracle));
        }
        Message::NewView(Arc::new(new_view))
    }

    /// Sends the replica `to`, or a client, messages that are close enough to its state to matter.
    fn lie(&mut self, to: NodeId, cluster: &mut Cluster) {
        let replica = cluster.node(to).replica().expect("the node should be a replica");
        let view = if self.rng.one_in(4) { self.rng.below(replica.view + 5) } else { replica.view };
        let reach = if self.rng.one_in(4) { 8 } else { 2 };
        let sequence = replica.service.executed + self.rng.below(reach);
        let proposal = Proposal { view, sequence, request: self.request(&cluster.oracle) };
        let votes = |proposal| vec![Message::Prepare(proposal), Message::Commit(proposal)];
        let messages = match (self.rng.below(9), proposal.request) {
            (0 | 1, _) => vec![Message::PrePrepare(proposal)],
            (2, _) if self.rng.one_in(4) => votes(proposal),
            (3, _) => vec![Message::ViewChange(self.view_change(view, cluster))],
            (4 | 5, _) if cluster.params.primary(view) == self.id => vec![self.new_view(view, cluster)],
            (6, _) => vec![
                Message::State(self.checkpoint(&cluster.oracle)),
                Message::Checkpoint(Arc::new(self.checkpoint(&cluster.oracle).service.clone())),
            ],
            (7, Some(request)) => {
                let reply = Message::Reply { view, sale: Sale { request, ticket: self.rng.below(3) } };
                return cluster.inject_message(self.id, request.client, reply);
            }
            _ => replica.slots.values().flat_map(|slot| votes(slot.proposal)).collect(),
        };
        messages.into_iter().for_each(|message| cluster.inject_message(self.id, to, message));
    }

    /// Takes one step of an asynchronous run, in which messages to and from `isolated` are lost.
    fn step(&mut self, target: NodeId, isolated: NodeId, cluster: &mut Cluster) {
        cluster.in_flight.retain(|it| it.to != self.id && it.to != isolated && it.from != isolated);
        match self.rng.below(100) {
            0..5 => cluster.fire(target, Timer::View),
            5..8 => cluster.fire(target, Timer::Retransmit),
            8..10 => cluster.fire(c(1 + self.rng.below(2) as u16), Timer::Retransmit),
            10 => cluster.restart(target),
            30.. if !cluster.in_flight.is_empty() => {
                cluster.deliver_at(self.rng.below(cluster.in_flight.len() as u64) as usize);
            }
            _ => self.lie(target, cluster),
        }
    }
}

fn params(replicas: u16) -> Params {
    Params { replicas, has_random_lies: false, checkpoint_interval: 2, ..Params::default() }
}

/// Runs an asynchronous period and then a synchronous one, and returns the property that was violated, if any.
fn attack(without: DisabledRules, seed: u64) -> Option<&'static str> {
    let replicas = if seed.is_multiple_of(5) { 5 } else { 4 };
    let mut cluster = Cluster::new(Params { without, ..params(replicas) }, &[(replicas, 0)], 2);
    let mut adversary = Adversary { id: n(1 + (seed % 3) as u16), rng: TestRng(seed) };
    cluster.crash(adversary.id);
    let loyal = Vec::from_iter((1..=replicas).map(n).filter(|&id| id != adversary.id));
    let target = |rng: &mut TestRng| loyal[rng.below(loyal.len() as u64) as usize];
    let purchases = [1, 2, 1, 2, 1, 2].map(|client| cluster.command(c(client), Command::Buy));
    for _ in 0..12 {
        let isolated = n(1 + adversary.rng.below(replicas.into()) as u16);
        for _ in 0..80 {
            let target = target(&mut adversary.rng);
            adversary.step(target, isolated, &mut cluster);
        }
    }
    while cluster.replies.len() < purchases.len() && cluster.now_us < 10_000_000 {
        if seed.is_multiple_of(2) {
            let target = target(&mut adversary.rng);
            adversary.lie(target, &mut cluster);
        }
        cluster.advance_by(20_000);
    }
    assert!(without != DisabledRules::default() || views_advance(&cluster.notes), "seed {seed}");
    safety_violation(&cluster.notes).or((cluster.replies.len() < purchases.len()).then_some("liveness"))
}

/// Checks the results, and the two invariants of §4.2 and §4.5.1 on which they rest.
fn safety_violation(notes: &[(NodeId, Note)]) -> Option<&'static str> {
    let (mut prepared, mut executed) = (BTreeMap::new(), BTreeMap::new());
    notes.iter().find_map(|&(_, note)| match note {
        Note::Prepared(Proposal { view, sequence, request }) => {
            let is_replaced =
                executed.get(&sequence).is_some_and(|&(first, (old, _))| first < view && old != request);
            (is_replaced || *prepared.entry((view, sequence)).or_insert(request) != request)
                .then_some("prepared")
        }
        Note::Executed { proposal: Proposal { view, sequence, request }, ticket } => {
            (executed.entry(sequence).or_insert((view, (request, ticket))).1 != (request, ticket))
                .then_some("order")
        }
        Note::Accepted(Sale { request, ticket }) => {
            executed.values().all(|(_, sale)| *sale != (Some(request), Some(ticket))).then_some("result")
        }
        _ => None,
    })
}

/// Returns whether replicas vote only in their current view, and enter each view once, after two loyal ones asked.
fn views_advance(notes: &[(NodeId, Note)]) -> bool {
    let (mut positions, mut requests) = (BTreeMap::new(), Vec::new());
    notes.iter().all(|&(node, note)| {
        // A view, and whether the replica has entered it.
        let position = positions.entry(node).or_insert((0, true));
        match note {
            Note::PrePrepared(proposal) | Note::Prepared(proposal) => *position == (proposal.view, true),
            Note::ViewChangeStarted(view) => {
                requests.push(view);
                std::mem::replace(position, (view, false)) < *position
            }
            Note::ViewEntered(view) => {
                std::mem::replace(position, (view, true)) < *position
                    && requests.iter().filter(|&&requested| requested == view).count() >= 2
            }
            _ => true,
        }
    })
}

#[test]
#[ignore = "slow"]
fn arbitrary_messages_break_neither_safety_nor_liveness() {
    for seed in 0..by_tier(1_000, 20_000) {
        assert_eq!(attack(DisabledRules::default(), seed), None, "seed {seed}");
    }
}

#[test]
fn adversary_exploits_each_missing_rule() {
    for (index, rule) in Rule::SWITCHABLE.iter().enumerate() {
        assert!((0..1_000).any(|seed| attack(DisabledRules(1 << index), seed).is_some()), "{rule}");
    }
}

#[test]
fn false_state_transfer_starts_no_endless_exchange() {
    let mut cluster = Cluster::new(Params { traitors: vec![n(1)], ..params(4) }, &[(4, 0)], 1);
    // n4 misses everything, and the last two checkpoints do not become stable.
    for sequence in 1..=8 {
        cluster.command(c(1), Command::Buy);
        cluster
            .settle_dropping(|it| it.to == n(4) || sequence > 4 && matches!(it.body, Message::Checkpoint(_)));
    }
    cluster.command(n(1), Command::Proofs(ProofTactic::Lie));
    cluster.restart(n(4));
    let mut sent = 0;
    cluster.settle_dropping(|it| {
        sent += 1;
        sent > 1_000 || [n(2), n(3)].contains(&it.to)
    });
    assert!(cluster.has_note(n(4), Note::CertificateRejected(n(1))));
    assert!(sent < 20, "{sent} messages");
}
