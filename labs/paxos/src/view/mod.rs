//! The view of single-decree Paxos, whose diagram shows the instance of the most recent ballot.

pub(super) mod appearance;
pub(super) mod controls;
pub(super) mod diagram;
mod fields;
mod history;
mod places;
mod value;

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::{Ballot, Command, InstanceState, Message, PROPOSER, Paxos, Vote};

use self::appearance::{ballot_appearance, client_appearance, proposer_appearance, role_name};
use self::controls::{crash_acceptor, running, summary};
use self::diagram::{BallotResponses, CaptionedValue, DiagramSource, StoredValues, ballot_chip};
use self::history::PaxosHistory;
use super::model::{PaxosModel, workload_value};
use super::properties::acceptance_tracker::learned_vote;
use super::query::durable_slots;
use super::strings::labels::{ballot_number, value_chip, value_name};
use super::strings::{self, command, property, setting};
use super::{MAX_INSTANCE, Node, World};

struct PaxosDiagramSource<'a> {
    world: World<'a>,
    history: &'a PaxosHistory,
    lang: Lang,
    /// Whether a violation involving the values may be shown.
    is_violated: bool,
    /// The number of clients that propose by themselves.
    active_clients: u16,
}

impl LabView for PaxosModel {
    type History = PaxosHistory;

    const FORMATTERS: Formatters<Paxos> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Paxos> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = diagram::PARTS;
    const ANSWER_PARTS: &'static [&'static str] = diagram::ANSWER_PARTS;
    const EPOCH_LABEL: fn(u64) -> String = epoch_label;

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let Paxos::Proposer(proposer) = node.machine()? else { return None };
        let Command::Propose { instance, .. } = command;
        let known = proposer.learned.get(instance).map(|_| strings::KNOWS_RESULT);
        known.or_else(|| proposer.attempts.get(instance).map(|_| strings::ALREADY_PROPOSING))
    }

    /// Adds `has_adopted`: whether some proposer's latest ballot carries a value other than its own.
    fn summary(&self, world: World<'_>, history: &PaxosHistory, _: &Settings) -> Map<String, Value> {
        let has_adopted = history.attempts.values().any(|it| it.value.is_some_and(|value| value != it.own));
        let chosen = history.chosen().first().map(|vote| vote.value);
        let adopters = history.attempts.iter().filter(|(_, it)| {
            it.progress.instance == history.instance()
                && chosen.is_some_and(|value| it.value == Some(value) && it.own != value)
        });
        let outcome = json!({
            "has_adopted": has_adopted,
            "adopters": adopters.map(|(&id, _)| id).collect::<Vec<_>>(),
            "chosen": chosen.map(u64::from),
        });
        merge_fields([Value::Object(summary(&world)), outcome])
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        role_name(&node, lang)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let with_value =
            |text: LocalizedText, instance, value| fill!(text, lang, value = value_name(instance, value));
        let appearance = match node.machine() {
            Some(Paxos::Proposer(proposer)) => proposer_appearance(proposer, lang),
            Some(Paxos::Acceptor(acceptor)) => {
                acceptor.slots.iter().next_back().map(|(&instance, slot)| NodeAppearance {
                    remark: slot.accepted.map_or_else(
                        || strings::PROMISED.get(lang).to_owned(),
                        |vote| with_value(strings::HAS_ACCEPTED, instance, vote.value),
                    ),
                    ..ballot_appearance(slot.promised)
                })
            }
            Some(Paxos::Learner(learner)) => {
                learner.learned.iter().next_back().map(|(&instance, vote)| NodeAppearance {
                    remark: with_value(strings::HAS_LEARNED, instance, vote.value),
                    ..NodeAppearance::default()
                })
            }
            Some(Paxos::Client(client)) => client.call.map(|call| {
                client_appearance(with_value(strings::WANTS, call.instance, call.value), call.attempts, lang)
            }),
            None => None,
        };
        NodeAppearance { role: role_name(&node, lang), ..appearance.unwrap_or_default() }
    }

    fn draw(&self, world: World<'_>, history: &PaxosHistory, diagram: &mut Diagram<'_>) {
        let is_violated =
            diagram.is_violated(property::AGREEMENT) || diagram.is_violated(property::LEARNED_IS_CHOSEN);
        let settings = diagram.settings();
        let active_clients =
            if settings.read(setting::PROPOSALS) > 0 { settings.read(setting::CLIENTS) } else { 0 };
        diagram::draw(
            &world,
            &PaxosDiagramSource { world, history, lang: diagram.lang(), is_violated, active_clients },
            diagram,
        );
    }

    /// Styles a message with its name and the value that it carries or, if it has none, its ballot.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let is_for_learner = matches!(world.node(sent.to).and_then(Node::machine), Some(Paxos::Learner(_)));
        let mut name = MessageStyle::labeled(faultscope_core::Message::name(sent.body));
        // The ballot stands beside the value, so it is the one in which that value was proposed.
        if let Message::Promise { accepted: Some(Vote { ballot, .. }), .. }
        | Message::Accept { ballot, .. }
        | Message::Accepted { ballot, .. } = *sent.body
        {
            let ballot = ballot_number(ballot);
            let is_report = matches!(sent.body, Message::Promise { .. });
            let text = if is_report { strings::REPORTED_BALLOT } else { strings::BALLOT };
            name.details = [fill!(text, wording.lang, ballot), format!("#{ballot}")];
        }
        match *sent.body {
            Message::Promise { instance, accepted: Some(vote), .. } => {
                name.with_payload(value_chip(instance, vote.value))
            }
            Message::Prepare { ballot, .. } | Message::Promise { ballot, .. } => {
                name.with_payload(ballot_chip(ballot))
            }
            Message::Nack { ballot, .. } => {
                name.with_payload(ballot_chip(ballot).with_state(ChipState::Lost)).with_tint(Tint::Danger)
            }
            Message::Accepted { instance, value, .. } if is_for_learner => {
                MessageStyle::default().with_payload(value_chip(instance, value))
            }
            Message::Accept { instance, value, .. }
            | Message::Accepted { instance, value, .. }
            | Message::Request { instance, value, .. }
            | Message::Answer { instance, value, .. } => name.with_payload(value_chip(instance, value)),
            Message::Query { .. } => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let used = world.servers().filter_map(|node| Some(*durable_slots(node)?.iter().next_back()?.0));
        let instance = (used.max().unwrap_or(0) + 1).min(MAX_INSTANCE);
        let propose = |node| Action::command(node, &format!("propose.{instance}.{}", preferred_value(node)));
        let proposals = running(&world, PROPOSER).take(2).map(propose);
        let is_busy = |id: &NodeId| {
            let machine = world.node(*id).and_then(Node::machine);
            matches!(machine, Some(Paxos::Proposer(proposer)) if !proposer.attempts.is_empty())
        };
        let proposer = running(&world, PROPOSER).find(is_busy).or_else(|| running(&world, PROPOSER).next());
        vec![
            Control::button("propose", strings::PROPOSE_TWO_VALUES, proposals),
            Control::crash("crash-proposer", strings::CRASH_PROPOSER, &world, proposer),
            crash_acceptor(&world),
            Control::heal(&world),
        ]
    }

    /// Returns the epoch of the highest ballot in the latest instance known to any acceptor.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let newest = world.servers().filter_map(|node| {
            let (&instance, slot) = durable_slots(node)?.iter().next_back()?;
            Some((instance, slot.promised))
        });
        newest.max().map_or(0, |(_, ballot)| ballot_number(ballot))
    }
}

/// Returns the value that the button and the lessons give a proposer: tea for n1, and coffee for n2.
fn preferred_value(proposer: NodeId) -> u32 {
    6 + u32::from(proposer.number())
}

impl PaxosDiagramSource<'_> {
    fn chip(&self, value: u32) -> Chip {
        value_chip(self.history.instance(), value)
    }

    /// Returns the value that an idle proposer is normally asked for: its own client's, or else the button's.
    fn preference(&self, id: NodeId) -> Option<u32> {
        self.world.node(id).filter(|node| node.status != Status::Down)?;
        match self.active_clients {
            0 => (id.number() <= 2).then(|| preferred_value(id)),
            count => (id.number() <= count).then(|| workload_value(self.history.instance(), id.number())),
        }
    }

    fn slot(&self, id: NodeId) -> Option<&InstanceState> {
        durable_slots(self.world.node(id)?)?.get(&self.history.instance())
    }

    /// Returns what a proposer or learner has learned, in red if another value or none was chosen first.
    fn learned(&self, id: NodeId) -> Option<CaptionedValue> {
        let (node, instance) = (self.world.node(id)?, self.history.instance());
        let vote = match node.machine() {
            Some(machine) => learned_vote(machine, instance)?,
            None => *node.durable()?.learned.get(&instance)?,
        };
        let chip = self.chip(vote.value);
        let (chip, caption) = match self.history.chosen().iter().position(|it| it.value == vote.value) {
            // A majority has chosen this value too, and it need not be the one that broke a rule.
            Some(1..) if self.is_violated => (chip.with_state(ChipState::Lost), strings::CONFLICT),
            None if self.is_violated => (chip.with_state(ChipState::Lost), strings::WRONG),
            _ => (chip, strings::LEARNED),
        };
        Some(CaptionedValue { chip, caption: caption.get(self.lang).to_owned() })
    }
}

impl DiagramSource for PaxosDiagramSource<'_> {
    fn headline(&self) -> (String, String, Tint) {
        let instance = fill!(strings::INSTANCE, self.lang, instance = self.history.instance());
        let (lang, all) = (self.lang, self.world.params().map_or(0, |params| params.acceptors));
        let name = |vote: &Vote| self.chip(vote.value).label;
        let (text, tint) = match (self.history.chosen(), self.history.acceptances().last()) {
            ([], None) => (strings::NOTHING_CHOSEN.get(lang).to_owned(), Tint::Neutral),
            ([], Some((vote, count))) => (
                fill!(strings::NOT_CHOSEN, lang, count, all, ballot = ballot_number(vote.ballot)),
                Tint::Neutral,
            ),
            ([only], _) => {
                let ballots = self.history.acceptances().filter(|(vote, _)| vote.value == only.value);
                let count = ballots.map(|(_, count)| count).max().unwrap_or(0);
                // The count would contradict the picture once an acceptor has lost the value.
                let holders = self.world.servers().filter(|node| self.holds_chosen(node.id, 0)).count();
                let text = if holders < count { strings::WAS_CHOSEN } else { strings::CHOSEN };
                let ballot = ballot_number(only.ballot);
                (fill!(text, lang, count, all, ballot, value = name(only)), Tint::Ok)
            }
            ([first, second, ..], _) => {
                (fill!(strings::BOTH_CHOSEN, lang, first = name(first), second = name(second)), Tint::Danger)
            }
        };
        (text, instance, tint)
    }

    fn proposal(&self, id: NodeId) -> (Option<&BallotResponses>, Option<CaptionedValue>) {
        let attempt = self.history.attempts.get(&id);
        let attempt = attempt.filter(|attempt| attempt.progress.instance == self.history.instance());
        let own = attempt.map(|attempt| self.chip(attempt.own).label);
        let proposed = match attempt {
            Some(attempt) => Some((attempt.value.unwrap_or(attempt.own), strings::OWN_VALUE)),
            None => self.preference(id).map(|value| (value, strings::WOULD_PROPOSE)),
        };
        let mut value = self.learned(id).or(proposed.map(|(value, caption)| CaptionedValue {
            chip: self.chip(value).pending_if(true),
            caption: caption.get(self.lang).to_owned(),
        }));
        if let (Some(value), Some(own)) = (&mut value, own)
            && value.chip.label != own
            && value.chip.state != ChipState::Lost
        {
            value.caption = fill!(strings::ADOPTED, self.lang, own);
        }
        (attempt.map(|attempt| &attempt.progress), value)
    }

    fn promise(&self, id: NodeId) -> Option<Ballot> {
        match self.world.node(id)?.machine() {
            Some(Paxos::Acceptor(acceptor)) => {
                acceptor.slots.get(&self.history.instance()).map(|slot| slot.promised)
            }
            _ => self.slot(id).map(|slot| slot.promised),
        }
    }

    fn rejected_proposers(&self, id: NodeId) -> Vec<NodeId> {
        let sent = self.world.messages_in_flight().filter(|sent| sent.from == id);
        sent.filter(|sent| matches!(sent.body, Message::Nack { .. })).map(|sent| sent.to).collect()
    }

    fn holds_chosen(&self, id: NodeId, _: u64) -> bool {
        let accepted = self.slot(id).and_then(|slot| slot.accepted);
        accepted.is_some_and(|vote| self.history.chosen().iter().any(|chosen| chosen.value == vote.value))
    }

    fn storage(&self, id: NodeId) -> StoredValues<'_> {
        let accepted = self.slot(id).and_then(|slot| slot.accepted).map(|vote| CaptionedValue {
            chip: match self.history.chosen() {
                [_, second] if self.is_violated && second.value == vote.value => {
                    self.chip(vote.value).with_state(ChipState::Lost)
                }
                _ => self.chip(vote.value).pending_if(true),
            },
            caption: fill!(strings::BALLOT, self.lang, ballot = ballot_number(vote.ballot)),
        });
        StoredValues::Value(accepted.or_else(|| self.learned(id)))
    }
}

/// Formats an epoch, which is a ballot's number, or 0 before the first ballot.
pub(super) fn epoch_label(epoch: u64) -> String {
    if epoch == 0 { String::new() } else { epoch.to_string() }
}
