//! The contents of the single-decree diagram, which shows the instance of the most recent ballot.

use faultscope_core::NodeId;
use faultscope_framework::lab::diagram::{Chip, ChipState, Diagram, MessageStyle, Tint};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::paxos::{Ballot, InstanceState, Message, Paxos, Vote};

use super::acceptance_tracker::learned_vote;
use super::diagram::{
    self, BallotResponses, CaptionedValue, DiagramSource, StoredValues, ballot_chip, ballot_tint,
};
use super::diagram_history::PaxosHistory;
use super::state::durable_slots;
use super::{Node, World, strings};

struct PaxosDiagramSource<'a> {
    world: World<'a>,
    history: &'a PaxosHistory,
    lang: Lang,
    /// Whether a violation involving the values may be shown.
    is_violated: bool,
}

pub(super) fn draw(world: World<'_>, history: &PaxosHistory, diagram: &mut Diagram<'_>) {
    let is_violated = diagram.violation("agreement").or(diagram.violation("learned-is-chosen")).is_some();
    diagram::draw(&world, &PaxosDiagramSource { world, history, lang: diagram.lang(), is_violated }, diagram);
}

fn vote_chip(vote: Vote) -> Chip {
    Chip::new(vote.value.to_string(), ballot_tint(vote.ballot))
}

impl PaxosDiagramSource<'_> {
    fn slot(&self, id: NodeId) -> Option<&InstanceState> {
        durable_slots(self.world.node(id)?)?.get(&self.history.instance())
    }

    fn is_chosen(&self, value: u32) -> bool {
        self.history.chosen().iter().any(|chosen| chosen.value == value)
    }

    /// Returns what a proposer or learner has learned, in red if another value or none was chosen first.
    fn learned(&self, id: NodeId) -> Option<CaptionedValue> {
        let (node, instance) = (self.world.node(id)?, self.history.instance());
        let vote = match node.machine() {
            Some(machine) => learned_vote(machine, instance)?,
            None => *node.durable()?.learned.get(&instance)?,
        };
        let first = self.history.chosen().first();
        Some(match self.is_violated && first.is_none_or(|first| first.value != vote.value) {
            true => CaptionedValue {
                chip: wrong_chip(vote.value),
                caption: strings::WRONG.get(self.lang).to_owned(),
            },
            false => {
                CaptionedValue { chip: vote_chip(vote), caption: strings::LEARNED.get(self.lang).to_owned() }
            }
        })
    }
}

fn wrong_chip(value: u32) -> Chip {
    Chip::new(value.to_string(), Tint::Danger).with_state(ChipState::Lost)
}

impl DiagramSource for PaxosDiagramSource<'_> {
    fn headline(&self) -> (String, String, Tint) {
        let instance =
            strings::INSTANCE.fill(self.lang, &[("instance", &self.history.instance().to_string())]);
        let fill = |text: LocalizedText, first: &Vote, second: &Vote| {
            text.fill(
                self.lang,
                &[("first", &first.value.to_string()), ("second", &second.value.to_string())],
            )
        };
        match self.history.chosen() {
            [] => (strings::NOTHING_CHOSEN.get(self.lang).to_owned(), instance, Tint::Neutral),
            [only] => (fill(strings::CHOSEN, only, only), instance, Tint::Ok),
            [first, second, ..] => (fill(strings::BOTH_CHOSEN, first, second), instance, Tint::Danger),
        }
    }

    fn proposal(&self, id: NodeId) -> (Option<&BallotResponses>, Option<CaptionedValue>) {
        let attempt = self.history.attempts.get(&id);
        let attempt = attempt.filter(|attempt| attempt.progress.instance == self.history.instance());
        let proposed = attempt.map(|attempt| {
            let value = attempt.value.unwrap_or(attempt.own);
            let text = if value == attempt.own { strings::OWN_VALUE } else { strings::ADOPTED };
            let chip =
                vote_chip(Vote { ballot: attempt.progress.ballot, value }).pending_if(!self.is_chosen(value));
            CaptionedValue { chip, caption: text.fill(self.lang, &[("own", &attempt.own.to_string())]) }
        });
        (attempt.map(|attempt| &attempt.progress), self.learned(id).or(proposed))
    }

    fn promise(&self, id: NodeId) -> Option<Ballot> {
        self.slot(id).map(|slot| slot.promised)
    }

    fn storage(&self, id: NodeId) -> StoredValues<'_> {
        let accepted = self.slot(id).and_then(|slot| slot.accepted).map(|vote| CaptionedValue {
            chip: match self.history.chosen() {
                [_, second] if self.is_violated && second.value == vote.value => wrong_chip(vote.value),
                _ => vote_chip(vote).pending_if(!self.is_chosen(vote.value)),
            },
            caption: strings::IN_BALLOT.fill(self.lang, &[("ballot", &vote.ballot.to_string())]),
        });
        StoredValues::Value(accepted.or_else(|| self.learned(id)))
    }
}

/// Styles a message with its name and the value that it carries or, if it has none, its ballot.
pub(super) fn message_style(world: World<'_>, to: NodeId, message: &Message) -> MessageStyle {
    let is_for_learner = matches!(world.node(to).and_then(Node::machine), Some(Paxos::Learner(_)));
    let name = MessageStyle::labeled(faultscope_core::Message::name(message));
    match *message {
        Message::Promise { accepted: Some(vote), .. } => name.with_payload(vote_chip(vote)),
        Message::Prepare { ballot, .. }
        | Message::Promise { ballot, .. }
        | Message::Nack { promised: ballot, .. } => name.with_payload(ballot_chip(ballot)),
        Message::Accepted { ballot, value, .. } if is_for_learner => {
            MessageStyle::default().with_payload(vote_chip(Vote { ballot, value }))
        }
        Message::Accept { ballot, value, .. } | Message::Accepted { ballot, value, .. } => {
            name.with_payload(vote_chip(Vote { ballot, value }))
        }
        Message::Request { value, .. } | Message::Answer { value, .. } => {
            name.with_payload(Chip::new(value.to_string(), Tint::Neutral))
        }
        Message::Query { .. } => MessageStyle::background(),
    }
}
