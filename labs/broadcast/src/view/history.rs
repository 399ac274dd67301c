//! The recent conversation: what each message says, and what each screen shows.
//!
//! The protocol's messages have no content. A message gets its text from what its sender had delivered, so an answer
//! always depends causally on its question.

use faultscope_lab::prelude::*;
use faultscope_protocol::broadcast::{BroadcastId, Message, Note, Order, Process, Reliability, SEQUENCER};

use crate::query::{Causality, Delivery, current_state, process_index};
use crate::{MAX_PROCESSES, Step, World, strings};

const MAX_CONTENTS: usize = 48;
const MAX_BUBBLES: usize = 8;
/// One for each process but the first, which starts with a question.
const GREETINGS: [LocalizedText; MAX_PROCESSES - 1] =
    [strings::CHAT_HELLO, strings::CHAT_HI, strings::CHAT_MORNING];
/// A question, a detail that its sender adds, and the answer.
const TOPICS: [[LocalizedText; 3]; 3] = [
    [strings::CHAT_LUNCH, strings::CHAT_LUNCH_DETAIL, strings::CHAT_LUNCH_ANSWER],
    [strings::CHAT_FOOD, strings::CHAT_FOOD_DETAIL, strings::CHAT_FOOD_ANSWER],
    [strings::CHAT_FILM, strings::CHAT_FILM_DETAIL, strings::CHAT_FILM_ANSWER],
];

/// The content of a message. The number is an index into [`GREETINGS`] or [`TOPICS`].
#[derive(Clone, Copy)]
pub(super) enum Content {
    Greeting(u8),
    Question(u8),
    Detail(u8),
    Answer(u8, BroadcastId),
}

impl Content {
    pub(super) fn text(self) -> LocalizedText {
        match self {
            Self::Greeting(index) => GREETINGS[usize::from(index)],
            Self::Question(topic) => TOPICS[usize::from(topic)][0],
            Self::Detail(topic) => TOPICS[usize::from(topic)][1],
            Self::Answer(topic, _) => TOPICS[usize::from(topic)][2],
        }
    }

    /// Returns the question that this answers.
    pub(super) fn question(self) -> Option<BroadcastId> {
        if let Self::Answer(_, question) = self { Some(question) } else { None }
    }
}

/// A delivered message.
#[derive(Clone, Copy)]
pub(super) struct Bubble {
    pub(super) id: BroadcastId,
    /// `None` if the message was no longer recent when it was delivered.
    pub(super) content: Option<Content>,
    /// A message that happened before this one, but had not been delivered.
    pub(super) overtaken: Option<BroadcastId>,
    /// The sequencer's number for the message, if it had one when it was delivered.
    pub(super) position: Option<u32>,
    /// The process that passed the message on, if its copy arrived before the sender's and was delivered at once.
    pub(super) relay: Option<NodeId>,
}

#[derive(Clone, Default)]
struct Member {
    bubbles: Vec<Bubble>,
    last_sent: Option<Content>,
    unsent_answer: Option<Content>,
}

#[derive(Clone, Default)]
pub(crate) struct Chat {
    /// The newest is first.
    contents: Vec<(BroadcastId, Content)>,
    /// The sequencer's latest numbers, the oldest first.
    positions: Vec<(BroadcastId, u32)>,
    causality: Causality,
    members: [Member; MAX_PROCESSES],
    next_topic: u8,
    /// The processes that have lost deliveries together with their disks.
    pub(super) erased: VecSet<NodeId>,
}

impl Chat {
    /// Returns the latest deliveries of a process, the oldest first.
    pub(super) fn bubbles(&self, process: NodeId) -> &[Bubble] {
        &self.members[process_index(process)].bubbles
    }

    /// Returns whether two processes have recently delivered some pair of messages in opposite orders.
    pub(super) fn has_swap(&self, one: NodeId, other: NodeId) -> bool {
        let position = |bubble: &Bubble| self.bubbles(other).iter().position(|it| it.id == bubble.id);
        !self.bubbles(one).iter().filter_map(position).is_sorted()
    }

    /// Returns the content of a message, if it is recent.
    pub(super) fn content(&self, id: BroadcastId) -> Option<Content> {
        self.contents.iter().find(|(other, _)| *other == id).map(|&(_, content)| content)
    }

    /// Returns the recent message with this name.
    pub(super) fn find(&self, name: &str) -> Option<BroadcastId> {
        self.contents.iter().map(|&(id, _)| id).find(|id| strings::message_name(id) == name)
    }

    /// Returns what a process would say now.
    pub(super) fn draft(&self, process: NodeId) -> Content {
        let member = &self.members[process_index(process)];
        match (member.last_sent, member.unsent_answer) {
            (Some(Content::Question(topic)), _) => Content::Detail(topic),
            (_, Some(answer)) => answer,
            (None, None) if process_index(process) > 0 => Content::Greeting(process_index(process) as u8 - 1),
            _ => Content::Question(self.next_topic),
        }
    }

    fn broadcast(&mut self, id: BroadcastId) {
        let content = self.draft(id.sender);
        let member = &mut self.members[process_index(id.sender)];
        member.last_sent = Some(content);
        match content {
            Content::Question(topic) => self.next_topic = (topic + 1) % TOPICS.len() as u8,
            Content::Answer(..) => member.unsent_answer = None,
            Content::Greeting(_) | Content::Detail(_) => {}
        }
        self.contents.truncate(MAX_CONTENTS - 1);
        self.contents.insert(0, (id, content));
    }

    fn position(&self, id: BroadcastId) -> Option<u32> {
        self.positions.iter().find(|(other, _)| *other == id).map(|&(_, position)| position)
    }

    /// Gives a message the next number, unless it has one.
    fn number(&mut self, id: BroadcastId) {
        if self.position(id).is_none() {
            let next = self.positions.last().map_or(1, |&(_, last)| last.saturating_add(1));
            self.positions.push_bounded((id, next), MAX_CONTENTS);
        }
    }

    fn deliver(&mut self, &Delivery { process, id, missing, .. }: &Delivery, relay: Option<NodeId>) {
        let bubble =
            Bubble { id, content: self.content(id), overtaken: missing, position: self.position(id), relay };
        let member = &mut self.members[process_index(process)];
        if let Some(Content::Question(topic)) = bubble.content
            && id.sender != process
        {
            member.unsent_answer = Some(Content::Answer(topic, id));
        }
        member.bubbles.push_bounded(bubble, MAX_BUBBLES);
    }
}

impl History<Process> for Chat {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        // A process that has lost its disk starts with an empty screen.
        if let Some(node) = step.node.and_then(|id| world.node(id))
            && current_state(node).is_none_or(|process| process.queue.log.is_empty())
            && !self.bubbles(node.id).is_empty()
        {
            self.erased.insert(node.id);
            self.members[process_index(node.id)].bubbles.clear();
            if node.id == SEQUENCER {
                self.positions.clear();
            }
        }
        for note in step.notes() {
            if let Note::Broadcast { id } = *note {
                self.broadcast(id);
            }
        }
        let has_sequencer = world.params().is_some_and(|params| params.order == Order::Sequencer);
        let is_eager = world.params().is_some_and(|params| params.reliability == Reliability::Eager);
        for delivery in self.causality.observe(world, step) {
            // The sequencer numbers the messages in the order in which it delivers them.
            if has_sequencer && delivery.process == SEQUENCER {
                self.number(delivery.id);
            }
            let is_copy = matches!(step.delivered(), Some(Message::Data { id, .. }) if *id == delivery.id);
            let relay = step.from.filter(|&from| is_eager && is_copy && from != delivery.id.sender);
            self.deliver(&delivery, relay);
        }
    }
}
