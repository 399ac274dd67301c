//! The narrator of *Play*, which tells what happens after the user's latest move, and judges the lab's challenges.
//!
//! A lab's [`Script`] has sentences for its protocol's *events*, and for the *situations* in which a run comes to rest;
//! `docs/reference/narrator.md` describes the file. Neither kind asks which move was made, so both hold after any sequence
//! of moves.
//!
//! After a move, the run is simulated on a copy to choose the events that matter and the step at which it rests. The result
//! is a [`Story`], which says nothing before the cursor has reached it. A situation is never forecast: it is chosen from the
//! state at the cursor.

mod answer;
pub(crate) mod body;
pub mod check;
mod condition;
pub(super) mod control;
mod evaluator;
mod event;
mod forecast;
mod general;
mod numbers;
pub(super) mod plan;
mod quoted_setting;
mod random_moves;
mod retarget;
mod script;
mod start;

use std::cell::OnceCell;

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::move_log::{Move, MoveKind, MoveLog, VARIANT_KEY, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{Lang, LocalizedString, fill};
use faultscope_sim::{Action, SimState};

use self::condition::{Context, Line, Role};
pub use self::control::control_ids;
use self::control::find_button;
use self::evaluator::Evaluator;
use self::event::Event;
use self::forecast::Forecast;
pub use self::plan::PlannedMove;
pub use self::retarget::retargeted_spec;
pub use self::script::{Challenge, Script};
pub use self::start::Traffic;
pub(super) use self::start::open_leniently;
use crate::language::name_colors::color_names;
use crate::language::placeholders;
use crate::language::sentence::{self, MarkedText, Sentence};
use crate::strings;

/// The number of latest moves whose effects can meet a challenge.
const JUDGED_MOVES: usize = 3;
/// The number of words that can be read before a move's first consequence.
const MAX_BRIEF_WORDS: usize = 11;

/// What a [`Story`] depends on, besides the script, the move log and the run. It stays valid while this is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryKey {
    moves: usize,
    actions: usize,
    violations: usize,
}

impl StoryKey {
    /// Returns the key at the session's cursor.
    pub fn new(log: &MoveLog, session: &Session) -> Self {
        Self {
            moves: log.leading_to(session).len(),
            actions: session.state().actions_applied(),
            violations: session.state().properties.iter().filter(|property| property.is_violated()).count(),
        }
    }
}

/// The purpose of a [`Remark`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RemarkKind {
    /// Introduces the run, before the first move.
    Opening,
    /// Says what the user did.
    Move,
    /// Tells what happened at this step.
    Event(u64),
    /// Describes the state at the cursor.
    Situation,
    /// Says that the situation is as before the move, for want of anything else.
    Unchanged,
    /// Proposes a move.
    Suggestion,
    /// Says why a move is impossible.
    Refusal,
}

/// One sentence of the narrator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// The purpose of the sentence.
    pub kind: RemarkKind,
    /// The one-based line of the script that it comes from, or `None` if it suits any lab.
    pub line: Option<usize>,
    /// Whether it tells an event whose node has done more since, so that the picture may no longer show it.
    pub is_superseded: bool,
    pub(crate) text: MarkedText,
}

impl Remark {
    /// Makes a sentence of a clause in which nodes are placeholders, such as `{n1}`.
    fn new(kind: RemarkKind, line: Option<usize>, clause: &str, voice: Voice<'_>) -> Self {
        let Voice { script, session, lang } = voice;
        let node = |key: &str| key.parse::<NodeId>().ok();
        let with_article = |id| script.noun(session, id, lang).unwrap_or_else(|| session.node_name(id, lang));
        // A clause has no markup, and may quote any text, such as a key that the user has typed.
        let sentence = strings::NARRATOR_SENTENCE.fill(lang, &[("clause", clause)]);
        let value = |key: &str| match key {
            placeholders::BRACE_KEY => Some(key.to_owned()),
            _ => node(key).map(with_article).or_else(|| Some(quoted_setting::parse(key)?.1.to_owned())),
        };
        let role = |key: &str| match quoted_setting::parse(key) {
            Some((key, _)) => {
                session.schema().iter().position(|it| it.key == key).map(sentence::Role::Setting)
            }
            None => node(key).map(sentence::Role::Node),
        };
        let mut text = MarkedText::plain(&sentence).fill(&value, &role);
        let mut starts_sentence = true;
        for (_, span) in &mut text.0 {
            if starts_sentence && span.starts_with("the ") {
                span.replace_range(..1, "T");
            }
            starts_sentence = span.ends_with(". ");
        }
        Self { kind, line, is_superseded: false, text }
    }

    /// Wraps a finished sentence that says why a move is impossible.
    pub fn refusal(reason: &str) -> Self {
        Self { kind: RemarkKind::Refusal, line: None, is_superseded: false, text: MarkedText::plain(reason) }
    }

    /// Returns the sentence without its presentation.
    pub fn text(&self) -> String {
        self.text.text()
    }

    /// Returns the narrator's sentences, with names in their colours. They share one rendering of the diagram.
    pub fn sentences(remarks: &[Self], session: &Session, lang: Lang) -> Vec<Sentence> {
        let mut scene = None;
        let options = || RenderOptions { lang, ..RenderOptions::default() };
        remarks.iter().map(|remark| color_names(&remark.text, &mut scene, session, options())).collect()
    }
}

/// What turns a clause into a sentence: the script's nouns, the run's names and the language.
#[derive(Clone, Copy)]
struct Voice<'a> {
    script: &'a Script,
    session: &'a Session,
    lang: Lang,
}

impl Voice<'_> {
    /// Returns the first of `lines` that holds at the cursor.
    fn first_remark<'a>(
        self,
        kind: RemarkKind,
        mut lines: impl Iterator<Item = &'a Line>,
    ) -> Option<(Remark, &'a Line)> {
        let evaluator = Evaluator::new(self.session);
        lines.find_map(|line| {
            let clause = Context::new(&evaluator, self.session.state()).apply(line)?;
            Some((Remark::new(kind, Some(line.number), clause.get(self.lang), self), line))
        })
    }
}

/// The clauses that say what the user did.
#[derive(Clone, Debug)]
struct Acknowledgement {
    /// For the history, with what a replay has changed.
    full: LocalizedString,
    /// About the move alone, or about its whole burst.
    own: LocalizedString,
    /// For the time in which the move plays.
    brief: LocalizedString,
    /// For the place before the result, which may not mention the move.
    cause: LocalizedString,
    /// The line of the script that has `own`, if any.
    line: Option<usize>,
    /// Whether `own` says more than the move's general name.
    has_reason: bool,
    /// Whether `own` gives the result too.
    is_outcome: bool,
    /// Whether the move came with the run.
    is_linked: bool,
    /// Whether it changed a setting or the variant, and so replayed the run.
    is_replayed: bool,
    /// Whether it switched the variant.
    is_switch: bool,
    /// Whether it crashed or froze one node.
    stops_node: bool,
    /// Whether it, or a move of its burst, gives a node a command, or its button does.
    has_request: bool,
    /// Whether it, or a move of its burst, is a fault.
    has_fault: bool,
    /// Whether it ends a burst.
    is_burst: bool,
}

/// What follows from one move, or the opening before the first.
#[derive(Clone, Debug)]
pub struct Story {
    /// `None` before the first move.
    acknowledgement: Option<Acknowledgement>,
    /// The id of the button that made the move, if any.
    button: Option<&'static str>,
    /// The events to tell, in order.
    events: Vec<Event>,
    /// Another outcome that is told with the result, such as that of another move of a burst.
    second_outcome: Option<Event>,
    /// Whether a client has no answer to a request of the move or its burst by the end of the forecast.
    has_unanswered_request: bool,
    /// Whether the result is an event that the script marks as `transient`.
    is_result_transient: bool,
    /// The position from which the result is known. It is not after `rest`.
    result: CursorPosition,
    /// The position from which the run rests, or only repeats itself.
    rest: CursorPosition,
    /// The line of the situation there, if any.
    rest_line: Option<usize>,
    /// The last step that was forecast, and the situation there once the cursor has passed it.
    horizon: (u64, OnceCell<Option<(usize, LocalizedString)>>),
    /// Whether the words at rest differ from those of the situation before the move.
    is_situation_new: bool,
    /// The id of each challenge that the moves meet, and the step at which they do.
    successes: Vec<(String, u64)>,
}

impl Story {
    /// Follows the latest move before the session's cursor. `is_met` tells whether the challenge with an id has been met
    /// before. This simulates up to a few thousand steps on a copy of the session.
    pub fn new(script: &Script, log: &MoveLog, session: &Session, is_met: &dyn Fn(&str) -> bool) -> Self {
        let own = log.leading_to(session);
        let linked = own.is_empty().then(|| linked_move(script, session)).flatten();
        let moves: Vec<&Move> = own.iter().copied().chain(&linked).collect();
        let mut copy = working_copy(session, !moves.is_empty());
        let mut open = Vec::from_iter(script.challenges(session).filter(|challenge| !is_met(&challenge.id)));
        let mut successes = Vec::new();
        let mut judge = |forecast: &Forecast<'_>, open: &mut Vec<&Challenge>| {
            open.retain(|challenge| {
                let step = challenge.reach.iter().find_map(|conditions| forecast.test(conditions));
                successes.extend(step.map(|step| (challenge.id.clone(), step)));
                step.is_none()
            });
        };
        // Rescheduled actions arrive one by one, and each would repeat this work.
        let judged = own.iter().take(JUDGED_MOVES).take_while(|it| it.kind != MoveKind::Reschedule);
        for (index, earlier) in judged.enumerate().skip(1).filter(|(_, it)| it.kind.is_chosen()) {
            if open.iter().flat_map(|challenge| &challenge.reach).any(|it| forecast::may_apply(it, earlier)) {
                judge(&Forecast::new(&mut copy, &own[index..], session.step()), &mut open);
            }
        }
        // A request that follows a button's fault is not a move of its own, so the sentence about the fault stays.
        let fault = match own[..] {
            [Move { kind: MoveKind::Automatic { follows_fault: true, .. }, .. }, ..] => {
                own.iter().position(|it| it.kind.is_chosen())
            }
            _ => None,
        };
        let fault_words = fault.map(|index| {
            let forecast = Forecast::new(&mut copy, &own[index..], session.step());
            acknowledge(script, &forecast, own[index], None, true, 0)
        });
        let forecast = Forecast::new(&mut copy, &moves, session.step());
        if own.first().is_some_and(|it| it.kind.is_chosen()) {
            judge(&forecast, &mut open);
        }
        let changed = forecast.changed_requests(script.start_actions(session));
        let (mut events, mut second_outcome) = event::choose(script, &forecast, session, changed.last());
        let told_step =
            events.iter().chain(&second_outcome).map(Event::last_step).fold(forecast.move_step(), u64::max);
        let is_own_setup = linked.is_some().then_some(log.is_own_setup);
        let mut acknowledgement = fault_words.or_else(|| {
            Some(acknowledge(
                script,
                &forecast,
                forecast.made()?,
                is_own_setup,
                !events.is_empty(),
                changed.len(),
            ))
        });
        if let Some(made) = &mut acknowledgement {
            let is_automatic = |made: &&Move| matches!(made.kind, MoveKind::Automatic { .. });
            made.has_request |= forecast.moves_since_rest().iter().any(is_automatic);
        }
        let button = match forecast.made().map(|made| &made.kind) {
            Some(MoveKind::Actions(_, Some(button))) => Some(button.id),
            _ => None,
        };
        let ended = forecast.session();
        let rest = ended.position_after(rest_step(script, &forecast, told_step));
        let evaluator = Evaluator::new(ended);
        let situation_at = |step| situation_in(script, &evaluator, &ended.run().state_after(step));
        let at_rest = situation_at(rest.step);
        // An outcome has been undone if its node has done more, and has ceased to be what the situation is about.
        for event in events.iter_mut().filter(|it| it.is_outcome && it.superseded_step.is_some()) {
            let name = event.node().map(|node| format!("{{{node}}}")).unwrap_or_default();
            let is_named = |step| situation_at(step).is_some_and(|(_, clause)| clause.en.contains(&name));
            if is_named(event.step()) && !is_named(ended.step()) {
                (event.is_outcome, event.is_routine) = (false, true);
            }
        }
        let is_decisive = script
            .lines(Role::Situation, ended)
            .any(|line| line.is_outcome && at_rest.as_ref().is_some_and(|it| it.0 == line.number));
        // A replay may reach the same words in another way.
        let is_replayed = acknowledgement.as_ref().is_some_and(|it| it.is_replayed);
        let is_situation_new = (is_decisive && is_replayed)
            || own.first().and_then(|made| earlier_situation(script, &forecast, made)) != at_rest;
        if is_situation_new && is_decisive {
            for event in events.iter_mut().filter(|event| event.is_outcome) {
                if general::is_burst_with_request(&forecast) {
                    second_outcome = Some(event.clone());
                }
                event.is_outcome = false;
            }
        }
        let is_settled = |event: &&Event| is_situation_new && situation_at(event.step()) == at_rest;
        let result =
            answer::result_event(&events).or_else(|| events.iter().rev().take_while(is_settled).last());
        let is_result_transient = result.is_some_and(|event| {
            script.lines(Role::Event, ended).any(|line| line.is_transient && Some(line.number) == event.line)
        });
        let result = result.map_or(rest, |event| event.position);
        let rest_line = at_rest.map(|(line, _)| line);
        Self {
            acknowledgement,
            button,
            events,
            second_outcome,
            is_result_transient,
            has_unanswered_request: forecast.has_unanswered_request(),
            result,
            rest,
            rest_line,
            horizon: (ended.step(), OnceCell::new()),
            is_situation_new,
            successes,
        }
    }

    /// Returns the number of [stops](Self::next_stop) after the session's cursor, up to that at which the result is told.
    pub fn stops_to_result(&self, session: &Session) -> usize {
        let mut steps = Vec::from_iter(self.events.iter().map(Event::step).chain([self.rest.step]));
        steps.dedup();
        steps.into_iter().filter(|&step| session.step() < step && step <= self.result.step).count()
    }

    /// Returns the next position at which there is more to say, or `None` once the run has come to rest.
    pub fn next_stop(&self, session: &Session) -> Option<CursorPosition> {
        let stops = self.events.iter().map(|event| event.position).chain([self.rest]);
        stops.filter(|_| self.acknowledgement.is_some()).find(|stop| stop.step > session.step())
    }

    /// Returns the label of the latest event at the session's cursor, until the run rests.
    pub fn label(&self, session: &Session) -> Option<&FocusNote> {
        self.next_stop(session)?;
        let step = self.events.iter().map(Event::step).rfind(|&step| step <= session.step())?;
        self.events.iter().filter(|it| it.step() == step).find_map(|it| it.label.as_ref())
    }

    /// Returns whether any event has been told at the session's cursor.
    pub fn has_told_event(&self, session: &Session) -> bool {
        self.events.first().is_some_and(|event| event.step() <= session.step())
    }

    /// Returns what has been said by the session's cursor, oldest first: the move, its events, and then the situation.
    pub fn remarks(&self, script: &Script, session: &Session, lang: Lang) -> Vec<Remark> {
        let voice = Voice { script, session, lang };
        let general = |kind, clause: &str| Remark::new(kind, None, &session.template(clause, lang), voice);
        let mut remarks = vec![match &self.acknowledgement {
            Some(made) => made.remark(&made.full, voice),
            None => {
                // An opening describes its variant's own rules, unless it tests them.
                let changed = general::describe_changed_rules(session, lang);
                let lines =
                    script.lines(Role::Opening, session).filter(|it| changed.is_none() || it.tests_rules());
                let clause = changed.as_deref().unwrap_or_else(|| session.lab().description.clause(lang));
                let own = voice.first_remark(RemarkKind::Opening, lines);
                own.map_or_else(|| general(RemarkKind::Opening, clause), |(remark, _)| remark)
            }
        }];
        // An opening that the lab's first variant shares does not say what is different about this one.
        let (own, first) = (session.variant().info(), session.lab().variants[0].info());
        let is_shared = || {
            script
                .sections_for(first.id)
                .flat_map(|it| &it.lines)
                .any(|it| Some(it.number) == remarks[0].line)
        };
        // A description may state default values, such as the number of replicas.
        if self.acknowledgement.is_none()
            && own.id != first.id
            && is_shared()
            && !script.has_custom_settings(session)
        {
            remarks.push(general(RemarkKind::Opening, own.description.clause(lang)));
        }
        remarks.extend(self.events.iter().filter(|event| event.step() <= session.step()).map(|event| {
            let clause = event.clause(session.step(), session, lang);
            Remark {
                is_superseded: event.is_superseded_at(session.step()),
                ..Remark::new(RemarkKind::Event(event.step()), event.line, &clause, voice)
            }
        }));
        if self.acknowledgement.is_some() && self.next_stop(session).is_none() {
            let fallback = || general(RemarkKind::Situation, general::describe_rest(session, lang));
            let situation = script.situation(session, lang);
            let needs_ending = self.events.is_empty() || remarks.last().is_some_and(|it| it.is_superseded);
            remarks.extend(situation.or_else(|| needs_ending.then(fallback)));
        }
        remarks
    }

    /// Returns the last remark of a wanted kind. Of several events at one step, that is a violation, or else the first in the file.
    fn latest_remark<'a>(
        &self,
        remarks: &'a [Remark],
        is_wanted: fn(RemarkKind) -> bool,
    ) -> Option<&'a Remark> {
        let last = remarks.iter().rfind(|it| is_wanted(it.kind))?;
        let simultaneous = self.events.iter().filter(|it| RemarkKind::Event(it.step()) == last.kind);
        let Some(main) = simultaneous.min_by_key(|it| (!it.is_violation, it.line)) else { return Some(last) };
        remarks.iter().find(|it| (it.kind, it.line) == (last.kind, main.line))
    }

    /// Returns the sentence of the latest event at the session's cursor, unless the picture has moved on from it.
    pub fn latest_event(&self, script: &Script, session: &Session, lang: Lang) -> Option<String> {
        let remarks = self.remarks(script, session, lang);
        let latest = self.latest_remark(&remarks, |kind| matches!(kind, RemarkKind::Event(_)))?;
        (!latest.is_superseded).then(|| latest.text())
    }

    /// Returns the latest sentence on the move or its events, for a run that does not rest because another move follows.
    pub fn interim_caption(&self, script: &Script, session: &Session, lang: Lang) -> Option<String> {
        self.latest_remark(&self.remarks(script, session, lang), |kind| kind != RemarkKind::Situation)
            .map(Remark::text)
    }

    /// Returns a move towards the first unmet challenge that has one at the cursor, and the index of the control that it
    /// needs, if any. There is none before the run rests or after a move that violates a property, and it is never the button
    /// that the user has just pressed.
    pub fn suggestion(
        &self,
        script: &Script,
        session: &Session,
        is_met: &dyn Fn(&str) -> bool,
        lang: Lang,
    ) -> Option<(Remark, Option<usize>)> {
        let has_violated = self.acknowledgement.is_some() && self.events.iter().any(|it| it.is_violation);
        if has_violated || self.next_stop(session).is_some() {
            return None;
        }
        let is_under_way = |id: &str| self.successes.iter().any(|(met, _)| met == id);
        let open = script.challenges(session).filter(|it| !is_met(&it.id) && !is_under_way(&it.id));
        let is_new = |line: &&Line| self.button.is_none() || line.button.as_deref() != self.button;
        let lines = open.flat_map(|challenge| &challenge.suggestions).filter(is_new);
        let (remark, line) = Voice { script, session, lang }.first_remark(RemarkKind::Suggestion, lines)?;
        Some((remark, line.button.as_ref().and_then(|id| find_button(session, id).ok())))
    }

    /// Returns whether the situation has changed since the end of the forecast, so that its events may no longer hold.
    fn is_outdated(&self, script: &Script, session: &Session) -> bool {
        let ((step, known), evaluator) = (&self.horizon, Evaluator::new(session));
        let situation = |state: &SimState| situation_in(script, &evaluator, state);
        session.step() > *step
            && *known.get_or_init(|| situation(&session.run().state_after(*step)))
                != situation(session.state())
    }

    /// Returns the step by which the run rests and the moves have met their challenges.
    fn last_step(&self) -> u64 {
        self.successes.iter().map(|(_, step)| *step).fold(self.rest.step, u64::max)
    }

    /// Returns the ids of the challenges that the moves have met by `step`.
    pub fn met_challenges(&self, step: u64) -> impl Iterator<Item = &str> {
        self.successes.iter().filter(move |(_, at)| *at <= step).map(|(id, _)| id.as_str())
    }
}

impl Script {
    /// Returns a node's name with its article, such as "the coordinator", if it is a common noun.
    pub(super) fn noun(&self, session: &Session, id: NodeId, lang: Lang) -> Option<String> {
        let name = session.node_name(id, lang);
        let is_noun =
            lang == Lang::En && self.nouns.contains(&name) && session.custom_name(id, lang).is_none();
        is_noun.then(|| format!("the {}", name.to_ascii_lowercase()))
    }

    /// Returns the lab's own words on what can be touched in the picture, if it has any.
    pub fn hint(&self, session: &Session, lang: Lang) -> Option<String> {
        let voice = Voice { script: self, session, lang };
        Some(voice.first_remark(RemarkKind::Suggestion, self.lines(Role::Hint, session))?.0.text())
    }

    /// Returns the first situation that holds at the session's cursor.
    pub fn situation(&self, session: &Session, lang: Lang) -> Option<Remark> {
        let voice = Voice { script: self, session, lang };
        Some(voice.first_remark(RemarkKind::Situation, self.lines(Role::Situation, session))?.0)
    }

    /// Returns the position at which a press of the button at `index` acts, or `None` if it is refused. That is the cursor's,
    /// or else the first at which the button can act, unless the script has a condition under which it cannot.
    fn press_position(&self, session: &Session, index: usize) -> Option<CursorPosition> {
        let number = self.refusal(session, index, Lang::En).and_then(|it| it.line);
        let is_explained = self
            .lines(Role::Refusal, session)
            .any(|it| Some(it.number) == number && !it.conditions.is_empty());
        if is_explained { None } else { buttons::ready_position(session, index) }
    }

    /// Returns why the button at `index` cannot act at the session's cursor, or `None` if it can.
    pub fn refusal(&self, session: &Session, index: usize, lang: Lang) -> Option<Remark> {
        let control =
            session.variant().controls(session.world(), session.settings()).into_iter().nth(index)?;
        if control.kind != ControlKind::Button(Vec::new()) {
            return None;
        }
        let voice = Voice { script: self, session, lang };
        let lines =
            self.lines(Role::Refusal, session).filter(|line| line.button.as_deref() == Some(control.id));
        let written = voice.first_remark(RemarkKind::Refusal, lines).map(|(remark, _)| remark);
        written.or_else(|| {
            Some(Remark::new(
                RemarkKind::Refusal,
                None,
                &general::describe_refusal(&control, session, lang),
                voice,
            ))
        })
    }
}

/// Returns the latest actions before the cursor as a move, unless they are those of the lab's start.
fn linked_move(script: &Script, session: &Session) -> Option<Move> {
    let history = applied_actions(session);
    let at_us = history.last()?.time.at_us;
    let latest = history.iter().filter(|scheduled| scheduled.time.at_us == at_us).cloned().collect();
    let made =
        Move { kind: MoveKind::Actions(latest, None), at_us, history: history.to_vec(), is_early: false };
    (history.len() > script.start_actions(session)).then_some(made)
}

/// Returns a copy of the session that calls each node by its placeholder, so that every name in a generated text gets
/// its colour. With `drops_future`, it lacks the actions after the cursor, which the user had not yet chosen.
fn working_copy(session: &Session, drops_future: bool) -> Session {
    let (mut copy, applied) = (session.fork(), applied_actions(session));
    if drops_future && applied.len() < session.run().actions().len() {
        copy.switch_to_actions(applied, false);
        copy.go_to(session.cursor_position(), u64::MAX);
    }
    copy.name_nodes_by_placeholders();
    copy
}

/// Returns whether the forecast's move is a fault for which its button has first made a request.
fn follows_own_request(forecast: &Forecast<'_>) -> bool {
    match forecast.moves {
        [fault, Move { kind: MoveKind::Automatic { follows_fault: false, .. }, .. }, ..] => {
            fault.actions().iter().any(|it| forecast::is_fault(&it.action))
        }
        _ => false,
    }
}

fn is_brief(clause: &LocalizedString) -> bool {
    clause.en.split(' ').count() <= MAX_BRIEF_WORDS
}

/// Returns the script's words for a move, or else general ones. `is_own_setup` is `None` unless the move came with the run.
fn acknowledge(
    script: &Script,
    forecast: &Forecast<'_>,
    made: &Move,
    is_own_setup: Option<bool>,
    has_events: bool,
    changed_requests: usize,
) -> Acknowledgement {
    let session = forecast.session();
    let state = session.run().state_after(forecast.move_step());
    // The general words would quote a setup's command.
    let has_command = general::has_command(made.actions());
    let is_users = made.kind.is_chosen() && is_own_setup.is_none_or(|is_own| is_own && has_command);
    let mut lines = script
        .lines(Role::Move, session)
        .filter(|_| is_users && general::has_changed_anything(forecast, made));
    let evaluator = Evaluator::new(session);
    let written = lines.find_map(|line| {
        Some((Context::of_move(&evaluator, &state, forecast.before(), made).apply(line)?, line))
    });
    let (own, line) = match (written, is_own_setup) {
        (Some((clause, line)), _) => (clause, Some(line)),
        (None, Some(is_own)) => (general::describe_linked_move(forecast, made, is_own), None),
        (None, None) => (general::describe_move(script, forecast, made, has_events), None),
    };
    let name = LocalizedString::from_fn(&|lang| general::describe_kind(script, forecast, &made.kind, lang));
    let (is_outcome, is_linked) = (line.is_some_and(|it| it.is_outcome), is_own_setup.is_some());
    let short = if is_brief(&own) { &own } else { &name };
    let brief = if is_outcome || is_linked || has_command { &own } else { short };
    let cause = match made.kind {
        MoveKind::Change(..) => name.clone(),
        // The result may be that of a request that the user does not know about.
        _ if *short == name && follows_own_request(forecast) => LocalizedString::from_fn(&|lang| {
            fill!(strings::NARRATOR_DURING_REQUEST, lang, action = name.get(lang))
        }),
        _ => general::describe_repair(forecast, made).unwrap_or_else(|| short.clone()),
    };
    let burst_actions = || forecast.burst().into_iter().flat_map(Move::actions);
    let mut acknowledgement = Acknowledgement {
        full: general::mention_replay(own.clone(), script, session, made, changed_requests),
        cause,
        has_reason: own != name,
        brief: brief.clone(),
        own,
        line: line.map(|it| it.number),
        is_outcome,
        is_linked,
        stops_node: matches!(made.actions(), [only] if matches!(only.action, Action::Crash { .. } | Action::Pause(_))),
        has_request: burst_actions().any(general::is_command),
        has_fault: burst_actions().any(|it| forecast::is_fault(&it.action)),
        is_burst: forecast.burst().len() > 1,
        is_replayed: matches!(made.kind, MoveKind::Change(..)),
        is_switch: matches!(made.kind, MoveKind::Change(VARIANT_KEY, _)),
    };
    if let Some(burst) = quote_burst(script, forecast).or_else(|| general::describe_burst(forecast)) {
        acknowledgement.cause = burst.clone();
        // The words about one move would hide what the faults before it have caused.
        if !is_outcome || !forecast.burst().iter().all(|it| general::has_command(it.actions())) {
            acknowledgement.own = burst;
            acknowledgement.has_reason = false;
            acknowledgement.is_outcome = false;
        }
    }
    acknowledgement
}

/// Returns a sentence for each move of a burst that has a request without a button, if the script has brief words for every such
/// request. The general words could only say "made a request".
fn quote_burst(script: &Script, forecast: &Forecast<'_>) -> Option<LocalizedString> {
    let (session, burst) = (forecast.session(), forecast.burst());
    let is_unnamed = |made: &Move| made.label().is_none() && general::has_command(made.actions());
    if burst.len() != 2 || !burst.iter().any(|made| is_unnamed(made)) {
        return None;
    }
    let evaluator = Evaluator::new(session);
    let clause = |made: &Move| {
        if !is_unnamed(made) {
            return Some(LocalizedString::from_fn(&|lang| {
                general::describe_kind(script, forecast, &made.kind, lang)
            }));
        }
        let step = forecast::step_before(made, session);
        let before = session.run().state_after(step);
        let after = session.run().state_after(step + made.actions().len() as u64);
        let mut lines = script.lines(Role::Move, session);
        lines
            .find_map(|line| Context::of_move(&evaluator, &after, &before, made).apply(line))
            .filter(is_brief)
    };
    let (first, second) = (clause(burst[0])?, clause(burst[1])?);
    Some(LocalizedString::from_fn(&|lang| {
        fill!(strings::NARRATOR_TWO_MOVES, lang, first = first.get(lang), second = second.get(lang))
    }))
}

/// Returns the line and the clause of the first situation that holds in `state`.
fn situation_in(
    script: &Script,
    evaluator: &Evaluator<'_>,
    state: &SimState,
) -> Option<(usize, LocalizedString)> {
    let mut lines = script.lines(Role::Situation, evaluator.session);
    lines.find_map(|line| Some((line.number, Context::new(evaluator, state).apply(line)?)))
}

/// Returns the situation just before a move or its burst, if that is known.
fn earlier_situation(
    script: &Script,
    forecast: &Forecast<'_>,
    made: &Move,
) -> Option<(usize, LocalizedString)> {
    match made.kind {
        _ if forecast.has_lost_rest() => None,
        MoveKind::Actions(..) | MoveKind::Automatic { .. } => {
            let session = forecast.session();
            situation_in(script, &Evaluator::new(session), &session.run().state_after(forecast.rest_step()))
        }
        MoveKind::Change(..) => {
            let previous = working_copy(forecast.session().before_reopening()?, false);
            situation_in(script, &Evaluator::new(&previous), previous.state())
        }
        MoveKind::Reschedule | MoveKind::Undo(..) => None,
    }
}

/// Returns the first step, from `told_step` on, at which the run is in the situation in which the move's effects end. If
/// that is late and the run goes on, it is probably one of many that alternate, and the run rests at `told_step`.
fn rest_step(script: &Script, forecast: &Forecast<'_>, told_step: u64) -> u64 {
    let session = forecast.session();
    let evaluator = Evaluator::new(session);
    let situation = |step| situation_in(script, &evaluator, &session.run().state_after(step));
    let last = situation(session.step());
    let lasting_from = |is_last: &dyn Fn(u64) -> bool| {
        let (mut early, mut late) = (told_step, session.step());
        if early >= late || is_last(early) {
            return Some(told_step);
        }
        while early + 1 < late {
            let middle = early.midpoint(late);
            *(if is_last(middle) { &mut late } else { &mut early }) = middle;
        }
        (session.world().is_quiescent() || late <= told_step.midpoint(session.step())).then_some(late)
    };
    // The words may change for longer than the line does, as when it lists the nodes that are suspected.
    lasting_from(&|step| situation(step) == last)
        .or_else(|| lasting_from(&|step| situation(step).map(|it| it.0) == last.as_ref().map(|it| it.0)))
        .unwrap_or(told_step)
}

#[cfg(test)]
mod tests;
mod words;
