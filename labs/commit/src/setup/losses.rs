//! *Your case*: who times out when a message of 2PC is lost, and how the round ends.
//!
//! The round is run twice. The run without faults shows which messages there are to lose. The second run drops the chosen
//! one, and its steps give the answer and the table of who does what.

use faultscope_core::Message as _;
use faultscope_lab::Lab;
use faultscope_lab::cursor::CursorPosition;
use faultscope_lab::i18n::Lang;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, name_in, resolve, set_node_names,
};
use faultscope_protocol::commit::{Commit, Decision, Message, Note};
use faultscope_sim::{RunSpec, StepKind};

use super::names::{NAMES, names_field, parse_names};
use super::picture::message_label;
use super::round::{COORDINATOR, bank_ids, message_id};
use super::timed_round::{DELAY_US, MIN_TIMEOUT_US, TimedRound, Timing, WRITE_US};
use super::votes::{VOTES, parse_votes, votes_field};
use super::{VARIANT, draw_figure, is_new, strings};
use crate::Step;
use crate::strings::setting;

pub(super) const EDITOR: Editor = Editor { id: "losses", title: strings::LOSSES_TITLE, examples: &[], open };

const LOST: &str = "lost";
const VARIANTS: [&str; 3] = ["2pc", "2pc-basic", "2pc-cooperative"];

/// The messages that are lost.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Loss {
    name: &'static str,
    /// The bank that sends or receives the message, or `None` for every bank.
    bank: Option<NodeId>,
}

/// What the user has entered, and the round that follows.
#[derive(Clone)]
struct LossSetup {
    lab: &'static Lab,
    variant: &'static str,
    votes: Vec<bool>,
    /// Those of the coordinator and the banks, or none.
    names: Vec<String>,
    loss: Loss,
    /// The messages of the round without a loss, with their labels.
    options: Vec<(Loss, Text)>,
    /// The run, unless the round lacks the chosen message.
    spec: Option<RunSpec>,
    answer: Text,
    /// Who does what, in order.
    steps: Table,
}

fn open(lab: &'static Lab, spec: &RunSpec) -> SetupResult {
    let settings = resolve(lab, spec)?.settings;
    let is_new = is_new(spec);
    let count = if is_new { 2 } else { usize::from(settings.read(setting::PARTICIPANTS)) };
    let votes_yes = |bank| spec.actions.iter().all(|it| it.action != Action::command(bank, "refuse"));
    let nodes = [COORDINATOR].into_iter().chain(bank_ids().take(count));
    let mut setup = LossSetup {
        lab,
        variant: VARIANTS.into_iter().find(|id| *id == spec.variant).unwrap_or(VARIANTS[0]),
        votes: bank_ids().take(count).map(votes_yes).collect(),
        names: nodes.map(|node| name_in(spec, node)).collect::<Option<_>>().unwrap_or_default(),
        loss: Loss { name: if is_new { "Yes" } else { "Prepare" }, bank: bank_ids().nth(1) },
        options: Vec::new(),
        spec: None,
        answer: Text::default(),
        steps: Table::default(),
    }
    .solved()?;
    if is_new {
        return Ok(Box::new(setup));
    }
    // A link does not name its loss, so look for the one that gives the same actions.
    for (loss, _) in setup.options.clone() {
        let other = LossSetup { loss, ..setup.clone() }.solved()?;
        if other.spec.as_ref().is_some_and(|it| it.actions == spec.actions) {
            setup = other;
            break;
        }
    }
    Ok(Box::new(setup))
}

fn loss_id(Loss { name, bank }: Loss) -> String {
    bank.map_or_else(|| name.to_owned(), |bank| format!("{name}.{bank}"))
}

/// Drops every copy of a message until just before the first timeout, and then lets the round end.
fn lose(run: &mut Simulation<Commit>, Loss { name, bank }: Loss) -> Result<(), Rejection> {
    let until_us = run.now_us() + MIN_TIMEOUT_US;
    while run.run_until(until_us - run.now_us(), |_, _| true)? {
        // The run has taken one step, which may have sent a copy.
        let mut copies = Vec::new();
        for message in run.world().messages_in_flight() {
            let is_on_link = bank.is_none_or(|bank| message.from == bank || message.to == bank);
            if message.body.name() == name && is_on_link {
                copies.push(message.message_id());
            }
        }
        for id in copies {
            run.act(Action::Drop(id))?;
        }
    }
    run.run_for(3 * MIN_TIMEOUT_US)
}

/// Returns each loss that a round allows, with its label.
fn loss_options(round: &TimedRound) -> Vec<(Loss, Text)> {
    let mut options = Vec::new();
    for kind in ["Prepare", "Yes", "No", "Commit", "Abort", "Ack"] {
        let name = message_label(kind);
        let label = if matches!(kind, "Yes" | "No" | "Ack") { strings::SENT_BY } else { strings::SENT_TO };
        for &(_, bank) in round.messages.iter().filter(|(sent, _)| *sent == kind) {
            options.push((
                Loss { name: kind, bank: Some(bank) },
                text!(label, name, node = round.name_of(bank)),
            ));
        }
        if round.count(kind) > 1 {
            options.push((Loss { name: kind, bank: None }, text!(strings::EVERY, name)));
        }
    }
    options
}

impl LossSetup {
    /// Runs the round. A chosen message that it lacks stays in the menu.
    fn solved(mut self) -> Result<Self, Rejection> {
        let timing = Timing {
            votes: self.votes.clone(),
            delays_us: vec![DELAY_US],
            returns_us: Vec::new(),
            writes_us: vec![WRITE_US],
            work_us: 0,
        };
        let mut round = TimedRound::simulate(self.lab, self.variant, &timing)?;
        round.nodes[0].name = text!(strings::THE_COORDINATOR);
        for (node, name) in round.nodes.iter_mut().zip(&self.names) {
            node.name = name.to_text();
        }
        let previous_option = self.chosen_option();
        self.options = loss_options(&round);
        let Some((_, message)) = self.chosen_option() else {
            self.options.extend(previous_option);
            return Ok(Self { spec: None, ..self });
        };

        let mut run = timing.start(self.lab, self.variant)?;
        let start = run.position();
        lose(&mut run, self.loss)?;
        let mut spec = run.replay(start).spec;
        set_node_names(&mut spec, &timing.nodes().zip(self.names.clone()).collect::<Vec<_>>());

        let Account { rows, reaction, ending } = self.account(&run, start, &round, &spec);
        let reaction = reaction.unwrap_or_else(|| text!(strings::NO_TIMEOUT));
        let answer = text!(strings::LOSS_ANSWER, message, reaction, ending);
        Ok(Self { spec: Some(spec), answer, steps: Table { headings: Vec::new(), rows }, ..self })
    }

    /// Returns the chosen loss with its label, if the menu has it.
    fn chosen_option(&self) -> Option<(Loss, Text)> {
        self.options.iter().find(|(option, _)| *option == self.loss).cloned()
    }

    /// Describes the steps of a run with a loss. `round` names the nodes, and `spec` has the drops.
    fn account(
        &self,
        run: &Simulation<Commit>,
        start: CursorPosition,
        round: &TimedRound,
        spec: &RunSpec,
    ) -> Account {
        let mut account = Account { rows: Vec::new(), reaction: None, ending: strings::ENDS_ABORTED };
        run.steps_since(start, |_, step| {
            let Some(id) = step.node.filter(|it| !it.is_client()) else { return };
            let node = round.name_of(id);
            let mut items = Vec::new();
            let is_timeout = step.kind == StepKind::Timer && step.at_us >= start.now_us + MIN_TIMEOUT_US;
            if is_timeout {
                account.reaction.get_or_insert_with(|| text!(timeout_template(id, &step), node));
                items.push(Item::chip(strings::TIMES_OUT, Tint::owner(1)));
            }
            for (_, decision) in step.notes().filter_map(Note::decision) {
                let (verb, ending) = match decision {
                    Decision::Commit => (strings::COMMITS, strings::ENDS_COMMITTED),
                    Decision::Abort => (strings::ABORTS, strings::ENDS_ABORTED),
                };
                account.ending = ending;
                items.push(Item::chip(verb, Tint::owner(0)));
            }
            items.extend(sent_items(&step, round, spec));
            if !items.is_empty() {
                let actor = if self.names.is_empty() { run.name(id) } else { node };
                account.rows.push(vec![vec![Item::plain(actor)], items]);
            }
        });
        account
    }
}

/// What happens in a run with a loss.
struct Account {
    /// A row for each step that has something to show. Its two cells say who acts, and what it does.
    rows: Vec<Vec<Vec<Item>>>,
    /// Who times out first and what it then does, if anybody does.
    reaction: Option<Text>,
    /// The sentence about the last decision.
    ending: LocalizedText,
}

/// Chooses the words for what a node does in the step in which it times out.
fn timeout_template(node: NodeId, step: &Step<'_>) -> LocalizedText {
    let sends = step.sent().next().is_some();
    let decides = step.notes().any(|note| note.decision().is_some());
    if node != COORDINATOR {
        strings::BANK_ASKS
    } else if sends && !decides {
        strings::RESENDS
    } else {
        strings::GIVES_UP
    }
}

/// Lists a step's messages to other servers, and highlights those that `spec` drops.
fn sent_items(step: &Step<'_>, round: &TimedRound, spec: &RunSpec) -> Vec<Item> {
    let mut items = Vec::new();
    for sent in step.sent() {
        if sent.to.is_client() || matches!(sent.body, Message::Forget { .. }) {
            continue;
        }
        let message =
            text!(strings::SENT_TO, name = message_label(sent.body.name()), node = round.name_of(sent.to));
        let is_lost = spec.actions.iter().any(|it| it.action == Action::Drop(message_id(&sent)));
        if is_lost {
            items.push(Item::chip(text!(strings::IS_LOST, message), Tint::owner(1)));
        } else {
            items.push(Item::plain(text!(strings::IS_SENT, message)));
        }
    }
    items
}

impl Setup for LossSetup {
    fn spec(&self) -> Option<RunSpec> {
        self.spec.clone()
    }

    fn panel(&self) -> Panel {
        let losses = self.options.iter().map(|(loss, label)| (loss_id(*loss), label.clone()));
        let variants = self.lab.variants.iter().filter(|it| VARIANTS.contains(&it.info().id));
        let variants = variants.map(|it| (it.info().id.to_owned(), it.info().title.to_text()));
        Panel {
            answer: self.answer.clone(),
            play: self.spec().map(|spec| (text!(strings::PLAY_ROUND), spec)),
            fields: vec![
                Field::menu(LOST, text!(strings::LOST), loss_id(self.loss), losses.collect()),
                votes_field(&self.votes, &self.names),
                Field::menu(VARIANT, text!(strings::VARIANT), self.variant.to_owned(), variants.collect()),
                names_field(&self.names),
            ],
            hint: text!(strings::LOSSES_HINT),
        }
    }

    fn folded_keys(&self) -> &'static [&'static str] {
        &[NAMES]
    }

    fn assumptions(&self) -> Option<Text> {
        Some(text!(strings::LOSSES_ASSUMPTIONS))
    }

    fn mistake(&self) -> Option<(&'static str, Text)> {
        if self.spec.is_none() {
            return Some((LOST, text!(strings::NOT_IN_ROUND)));
        }
        let count = self.votes.len() + 1;
        if !self.names.is_empty() && self.names.len() != count {
            return Some((NAMES, text!(strings::NAME_COUNT, count)));
        }
        None
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        draw_figure(&Figure(vec![Part::Table(self.steps.clone())]), lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let mut next = self.clone();
        let option = edit.text.as_str();
        let unknown = || text!(strings::UNKNOWN_OPTION, option);
        match edit.key {
            LOST => {
                next.loss = self
                    .options
                    .iter()
                    .map(|(loss, _)| *loss)
                    .find(|&loss| loss_id(loss) == option)
                    .ok_or_else(unknown)?;
            }
            VOTES => next.votes = parse_votes(option)?,
            VARIANT => next.variant = VARIANTS.into_iter().find(|id| *id == option).ok_or_else(unknown)?,
            NAMES => next.names = parse_names(option)?,
            _ => return Err(unknown()),
        }
        Ok(Box::new(next.solved()?))
    }
}
