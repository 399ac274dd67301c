//! The view of Multi-Paxos, in whose diagram acceptors and learners hold logs.

mod appearance;
mod fields;
mod history;

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::multi::{BySlot, Entry, Message, MultiPaxosNode, Phase, Vote};
use faultscope_protocol::paxos::{Ballot, PROPOSER};

use self::appearance::{acceptor_appearance, crashed_appearance, proposer_appearance, with_log};
use self::history::MultiPaxosHistory;
use super::model::MultiPaxosModel;
use super::query::durable_acceptor_state;
use super::strings::{self, command, format_entry};
use super::{Node, World};
use crate::strings::evidence;
use crate::strings::labels::ballot_number;
use crate::view::appearance::{client_appearance, role_name};
use crate::view::controls::{crash_acceptor, running, summary};
use crate::view::diagram::{self, BallotResponses, CaptionedValue, DiagramSource, StoredValues, ballot_chip};
use crate::view::epoch_label;

struct MultiPaxosDiagramSource<'a> {
    world: World<'a>,
    history: &'a MultiPaxosHistory,
    lang: Lang,
    /// The slot in which two values were chosen, if the diagram may show that violation.
    violated_slot: Option<u64>,
}

impl LabView for MultiPaxosModel {
    type History = MultiPaxosHistory;

    const FORMATTERS: Formatters<MultiPaxosNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<MultiPaxosNode> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const EPOCH_LABEL: fn(u64) -> String = epoch_label;
    const PARTS: &'static [&'static str] = diagram::PARTS;
    const ANSWER_PARTS: &'static [&'static str] = diagram::ANSWER_PARTS;

    fn summary(&self, world: World<'_>, _: &MultiPaxosHistory, _: &Settings) -> Map<String, Value> {
        summary(&world)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        role_name(&node, lang)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let appearance = match node.machine() {
            Some(MultiPaxosNode::Proposer(proposer)) => proposer_appearance(node, proposer, wording),
            Some(MultiPaxosNode::Acceptor(_)) => acceptor_appearance(world, node, lang),
            Some(MultiPaxosNode::Learner(learner)) => {
                with_log(&learner.replica.log, NodeAppearance::default())
            }
            Some(MultiPaxosNode::Client(client)) => {
                client.call.map_or_else(NodeAppearance::default, |call| {
                    client_appearance(strings::format_command(&call.body), call.attempts, lang)
                })
            }
            None => crashed_appearance(world, node),
        };
        NodeAppearance { role: role_name(&node, lang), ..appearance }
    }

    fn draw(&self, world: World<'_>, history: &MultiPaxosHistory, diagram: &mut Diagram<'_>) {
        let violated_slot =
            diagram.evidence(evidence::agreement::INSTANCE).and_then(|slot| slot.parse().ok());
        diagram::draw(
            &world,
            &MultiPaxosDiagramSource { world, history, lang: diagram.lang(), violated_slot },
            diagram,
        );
    }

    /// Styles a message with its name and its ballot or entry. Heartbeats and catch-up are background traffic.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let message = sent.body;
        let recipient = world.node(sent.to).and_then(Node::machine);
        let name = MessageStyle::labeled(faultscope_core::Message::name(message));
        match *message {
            Message::Promise { ref accepted, .. } if !accepted.is_empty() => {
                let mut chip = accepted.last().map(|&(_, vote)| vote_chip(vote)).unwrap_or_default();
                if accepted.len() > 1 {
                    chip.label.insert(0, '…');
                }
                name.with_payload(chip)
            }
            Message::Prepare { ballot, .. } | Message::Promise { ballot, .. } => {
                name.with_payload(ballot_chip(ballot))
            }
            Message::Nack { ballot, .. } => {
                name.with_payload(ballot_chip(ballot).with_state(ChipState::Lost)).with_tint(Tint::Danger)
            }
            Message::Accepted { .. } if matches!(recipient, Some(MultiPaxosNode::Learner(_))) => {
                MessageStyle::background()
            }
            Message::Accept { ballot, entry, .. } | Message::Accepted { ballot, entry, .. } => {
                name.with_payload(vote_chip(Vote { ballot, entry }))
            }
            Message::Request { .. } | Message::Answer { .. } | Message::NotLeader { .. } => {
                name.with_payload(Chip::new(strings::message(message, false, wording), Tint::Neutral))
            }
            Message::Alive { .. } | Message::Fetch { .. } | Message::Chosen { .. } => {
                MessageStyle::background()
            }
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let leader = running(&world, PROPOSER).find_map(|id| match world.node(id)?.machine()? {
            MultiPaxosNode::Proposer(proposer) if proposer.phase == Phase::Leading => {
                Some((id, proposer.next_slot))
            }
            _ => None,
        });
        let write = format!("write.x.{}", leader.map_or(0, |(_, slot)| slot % 100));
        vec![
            Control::command(
                "write",
                strings::SEND_WRITE,
                &world,
                world.clients().next().map(|node| node.id),
                &write,
            ),
            Control::crash("crash-leader", strings::CRASH_LEADER, &world, leader.map(|(id, _)| id)),
            crash_acceptor(&world),
            Control::heal(&world),
        ]
    }

    /// Returns the epoch of the highest ballot that any acceptor has promised.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let promised = world.servers().filter_map(|node| durable_acceptor_state(node)?.0);
        promised.max().map_or(0, ballot_number)
    }
}

/// Returns the entries that a proposer or learner knows to be chosen, from disk if it is down.
fn chosen_log(node: Node<'_>) -> Option<BySlot<Entry>> {
    match node.machine() {
        Some(machine) => machine.replica().map(|replica| replica.log.clone()),
        None => node.durable().map(|stable| stable.log.entries()),
    }
}

/// Returns whether some node has learned `vote`, or a majority of acceptors holds it.
fn is_chosen(world: World<'_>, slot: u64, vote: Vote) -> bool {
    let holders = world.servers().filter_map(durable_acceptor_state);
    let count = holders.filter(|(_, accepted)| accepted.get(slot) == Some(&vote)).count();
    world.params().is_some_and(|params| params.is_majority(count))
        || world.servers().filter_map(chosen_log).any(|log| log.get(slot) == Some(&vote.entry))
}

fn vote_chip(vote: Vote) -> Chip {
    Chip::new(format_entry(&vote.entry), Tint::Epoch(ballot_number(vote.ballot)))
}

impl MultiPaxosDiagramSource<'_> {
    /// Returns the chip of an entry at a node, which is solid if that node `has_learned` it.
    fn chip(&self, slot: u64, vote: Vote, has_learned: bool) -> Chip {
        match self.violated_slot == Some(slot) {
            true => vote_chip(vote).with_state(ChipState::Lost),
            false => vote_chip(vote).pending_if(!has_learned),
        }
    }
}

impl DiagramSource for MultiPaxosDiagramSource<'_> {
    fn headline(&self) -> (String, String, Tint) {
        let caption = strings::ONE_INSTANCE_PER_SLOT.get(self.lang).to_owned();
        if let Some(slot) = self.violated_slot {
            return (fill!(strings::CONFLICT, self.lang, slot), caption, Tint::Danger);
        }
        let count = self.world.servers().filter_map(chosen_log).map(|log| log.len()).max().unwrap_or(0);
        let tint = if count > 0 { Tint::Ok } else { Tint::Neutral };
        (fill!(strings::SLOTS_DECIDED, self.lang, count), caption, tint)
    }

    fn proposal(&self, id: NodeId) -> (Option<&BallotResponses>, Option<CaptionedValue>) {
        let progress = self.history.0.get(&id);
        let value = progress.and_then(|&BallotResponses { instance: slot, ballot, .. }| {
            let MultiPaxosNode::Proposer(proposer) = self.world.node(id)?.machine()? else { return None };
            let entry = *proposer.proposals.get(&slot).or_else(|| proposer.replica.log.get(slot))?;
            let caption = fill!(strings::SLOT, self.lang, slot);
            let has_learned = proposer.replica.log.get(slot) == Some(&entry);
            Some(CaptionedValue { chip: self.chip(slot, Vote { ballot, entry }, has_learned), caption })
        });
        (progress, value)
    }

    fn promise(&self, id: NodeId) -> Option<Ballot> {
        match self.world.node(id)?.machine() {
            Some(MultiPaxosNode::Acceptor(acceptor)) => acceptor.promised,
            _ => durable_acceptor_state(self.world.node(id)?)?.0,
        }
    }

    fn rejected_proposers(&self, id: NodeId) -> Vec<NodeId> {
        let sent = self.world.messages_in_flight().filter(|sent| sent.from == id);
        sent.filter(|sent| matches!(sent.body, Message::Nack { .. })).map(|sent| sent.to).collect()
    }

    fn holds_chosen(&self, id: NodeId, slot: u64) -> bool {
        let accepted =
            self.world.node(id).and_then(|node| durable_acceptor_state(node)?.1.get(slot).copied());
        accepted.is_some_and(|vote| is_chosen(self.world, slot, vote))
    }

    fn storage(&self, id: NodeId) -> StoredValues<'_> {
        let logs = self.world.servers().filter_map(durable_acceptor_state);
        let last_slot = logs.filter_map(|(_, accepted)| Some(accepted.iter().next_back()?.0)).max();
        let entry = move |slot: u64| {
            let node = self.world.node(id)?;
            let accepted = durable_acceptor_state(node).and_then(|(_, accepted)| accepted.get(slot));
            let learned = || Some(Chip::new(format_entry(chosen_log(node)?.get(slot)?), Tint::Ok));
            accepted.map(|&vote| self.chip(slot, vote, false)).or_else(learned)
        };
        StoredValues::Log(last_slot.unwrap_or(0), Box::new(entry))
    }
}
