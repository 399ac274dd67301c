//! The contents of the Multi-Paxos diagram, in which acceptors and learners hold logs.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_framework::lab::diagram::{Chip, ChipState, Diagram, MessageStyle, Tint};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::paxos::Ballot;
use faultscope_protocol::paxos::multi::{BySlot, Entry, Message, MultiPaxosNode, Phase, Vote};
use faultscope_sim::History;

use super::state::durable_acceptor_state;
use super::strings::{self, format_entry};
use super::{Node, Step, World};
use crate::paxos::diagram::{
    self, BallotResponses, CaptionedValue, DiagramSource, StoredValues, ballot_chip, ballot_tint,
};

/// The promises for each proposer's ballot and the acceptances for its newest slot. The proposer itself
/// discards them once they reach a majority.
#[derive(Clone, Default)]
pub(in crate::paxos) struct MultiPaxosHistory(VecMap<NodeId, BallotResponses>);

impl History<MultiPaxosNode> for MultiPaxosHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let proposer = match node.machine() {
            Some(MultiPaxosNode::Proposer(proposer)) if proposer.phase != Phase::Following => proposer,
            _ => {
                self.0.remove(&node.id);
                return;
            }
        };
        if self.0.get(&node.id).is_none_or(|progress| progress.ballot != proposer.ballot) {
            self.0.insert(node.id, BallotResponses::new(0, proposer.ballot));
        }
        let Some(progress) = self.0.get_mut(&node.id) else { return };
        if let Some(&slot) = proposer.proposals.keys().next_back().filter(|&&slot| slot > progress.instance) {
            progress.instance = slot;
            progress.accepted.clear();
        }
        match (step.delivered(), step.from) {
            (Some(&Message::Promise { ballot, .. }), Some(from)) if ballot == progress.ballot => {
                progress.promised.insert(from);
            }
            (Some(&Message::Accepted { ballot, slot, .. }), Some(from))
                if (ballot, slot) == (progress.ballot, progress.instance) =>
            {
                progress.accepted.insert(from);
            }
            _ => {}
        }
    }
}

struct MultiPaxosDiagramSource<'a> {
    world: World<'a>,
    history: &'a MultiPaxosHistory,
    lang: Lang,
    /// The slot in which two values were chosen, if the diagram may show that violation.
    violated_slot: Option<u64>,
}

pub(super) fn draw(world: World<'_>, history: &MultiPaxosHistory, diagram: &mut Diagram<'_>) {
    let evidence = diagram.violation("agreement").into_iter().flat_map(|(_, evidence)| evidence);
    let violated_slot =
        evidence.filter(|(key, _)| *key == "instance").find_map(|(_, slot)| slot.parse().ok());
    diagram::draw(
        &world,
        &MultiPaxosDiagramSource { world, history, lang: diagram.lang(), violated_slot },
        diagram,
    );
}

/// Returns the entries that a proposer or learner knows to be chosen, from disk if it is down.
fn chosen_log(node: Node<'_>) -> Option<BySlot<Entry>> {
    match node.machine() {
        Some(machine) => machine.replica().map(|replica| replica.log.clone()),
        None => node.durable().map(|stable| stable.log.entries()),
    }
}

/// Returns whether some node has learned `vote`, or a majority of acceptors holds it.
pub(super) fn is_chosen(world: World<'_>, slot: u64, vote: Vote) -> bool {
    let holders = world.servers().filter_map(durable_acceptor_state);
    let count = holders.filter(|(_, accepted)| accepted.get(&slot) == Some(&vote)).count();
    world.params().is_some_and(|params| params.is_majority(count))
        || world.servers().filter_map(chosen_log).any(|log| log.get(&slot) == Some(&vote.entry))
}

fn vote_chip(vote: Vote) -> Chip {
    Chip::new(format_entry(&vote.entry), ballot_tint(vote.ballot))
}

impl MultiPaxosDiagramSource<'_> {
    fn chip(&self, slot: u64, vote: Vote) -> Chip {
        match self.violated_slot == Some(slot) {
            true => vote_chip(vote).with_state(ChipState::Lost),
            false => vote_chip(vote).pending_if(!is_chosen(self.world, slot, vote)),
        }
    }
}

impl DiagramSource for MultiPaxosDiagramSource<'_> {
    fn headline(&self) -> (String, String, Tint) {
        let caption = strings::ONE_INSTANCE_PER_SLOT.get(self.lang).to_owned();
        if let Some(slot) = self.violated_slot {
            return (
                strings::CONFLICT.fill(self.lang, &[("slot", &slot.to_string())]),
                caption,
                Tint::Danger,
            );
        }
        let count = self.world.servers().filter_map(chosen_log).map(|log| log.len()).max().unwrap_or(0);
        let tint = if count > 0 { Tint::Ok } else { Tint::Neutral };
        (strings::SLOTS_DECIDED.fill(self.lang, &[("count", &count.to_string())]), caption, tint)
    }

    fn proposal(&self, id: NodeId) -> (Option<&BallotResponses>, Option<CaptionedValue>) {
        let progress = self.history.0.get(&id);
        let value = progress.and_then(|&BallotResponses { instance: slot, ballot, .. }| {
            let MultiPaxosNode::Proposer(proposer) = self.world.node(id)?.machine()? else { return None };
            let entry = *proposer.proposals.get(&slot).or_else(|| proposer.replica.log.get(&slot))?;
            let caption = strings::SLOT.fill(self.lang, &[("slot", &slot.to_string())]);
            Some(CaptionedValue { chip: self.chip(slot, Vote { ballot, entry }), caption })
        });
        (progress, value)
    }

    fn promise(&self, id: NodeId) -> Option<Ballot> {
        durable_acceptor_state(self.world.node(id)?)?.0
    }

    fn storage(&self, id: NodeId) -> StoredValues<'_> {
        let logs = self.world.servers().filter_map(durable_acceptor_state);
        let last_slot = logs.filter_map(|(_, accepted)| Some(*accepted.iter().next_back()?.0)).max();
        let entry = move |slot: u64| {
            let node = self.world.node(id)?;
            let accepted = durable_acceptor_state(node).and_then(|(_, accepted)| accepted.get(&slot));
            let learned = || Some(Chip::new(format_entry(chosen_log(node)?.get(&slot)?), Tint::Ok));
            accepted.map(|&vote| self.chip(slot, vote)).or_else(learned)
        };
        StoredValues::Log(last_slot.unwrap_or(0), Box::new(entry))
    }
}

/// Styles a message with its name and its ballot or entry. Heartbeats and catch-up are background traffic.
pub(super) fn message_style(world: World<'_>, to: NodeId, message: &Message) -> MessageStyle {
    let recipient = world.node(to).and_then(Node::machine);
    let name = MessageStyle::labeled(faultscope_core::Message::name(message));
    match *message {
        Message::Prepare { ballot, .. }
        | Message::Promise { ballot, .. }
        | Message::Nack { promised: ballot, .. } => name.with_payload(ballot_chip(ballot)),
        Message::Accepted { .. } if matches!(recipient, Some(MultiPaxosNode::Learner(_))) => {
            MessageStyle::background()
        }
        Message::Accept { ballot, entry, .. } | Message::Accepted { ballot, entry, .. } => {
            name.with_payload(vote_chip(Vote { ballot, entry }))
        }
        Message::Request { .. } | Message::Answer { .. } | Message::NotLeader { .. } => {
            name.with_payload(Chip::new(strings::message(message, false), Tint::Neutral))
        }
        Message::Alive { .. } | Message::Fetch { .. } | Message::Chosen { .. } => MessageStyle::background(),
    }
}
