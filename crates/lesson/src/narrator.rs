//! The narrator of *Play*, which tells what happens after the user's latest move, and judges the lab's challenges.
//!
//! A lab's [`Script`] has sentences for its protocol's *events*, and for the *situations* in which a run comes to rest;
//! `docs/reference/narrator.md` describes the file. Neither kind asks which move was made, so both hold after any sequence
//! of moves.
//!
//! After a move, the run is simulated on a copy to choose the events that matter and the step at which it rests. The result
//! is a [`Story`], which says nothing before the cursor has reached it. A situation is never forecast: it is chosen from the
//! state at the cursor.

mod body;
pub mod check;
mod condition;
pub(super) mod control;
mod evaluator;
mod event;
mod forecast;
mod general;
mod random_moves;
mod retarget;
mod script;
mod start;

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::move_log::{Move, MoveKind, MoveLog, VARIANT_KEY, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::{Lang, LocalizedString};

use self::condition::{Context, Line, Role};
pub use self::control::to_id;
use self::evaluator::Evaluator;
use self::event::Event;
use self::forecast::Forecast;
pub use self::retarget::retargeted_spec;
pub use self::script::{Challenge, Script};
pub use self::start::Traffic;
pub(super) use self::start::open_leniently;
use super::placeholders;
use super::sentence::MarkedText;
use crate::strings;

/// The number of latest moves whose effects can meet a challenge.
const JUDGED_MOVES: usize = 3;
/// The length of a sentence that fits a figure's bar, in characters.
const MAX_CAPTION_CHARS: usize = 130;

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
            _ => node(key).map(with_article),
        };
        let mut text = MarkedText::plain(&sentence).fill(&value, &node);
        let mut starts_sentence = true;
        for (_, span) in &mut text.0 {
            if starts_sentence && span.starts_with("the ") {
                span.replace_range(..1, "T");
            }
            starts_sentence = span.ends_with(". ");
        }
        Self { kind, line, is_superseded: false, text }
    }

    /// Returns the sentence without its presentation.
    pub fn text(&self) -> String {
        self.text.text()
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

/// What follows from one move, or the opening before the first.
#[derive(Clone, Debug)]
pub struct Story {
    /// What the user did, and the line of the script that says so. `None` before the first move.
    acknowledgement: Option<(LocalizedString, Option<usize>)>,
    /// The id of the button that made the move, if any.
    button: Option<String>,
    /// The key of the setting that the move changed, if any.
    changed_key: Option<&'static str>,
    /// The event that sums up the move, which need not be among those to tell.
    outcome: Option<Event>,
    /// The events to tell, in order.
    events: Vec<Event>,
    /// The position from which the run rests, or only repeats itself.
    rest: CursorPosition,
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
        let mut open = script.offered_challenges(session, is_met);
        open.retain(|challenge| !is_met(&challenge.id));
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
        for (index, earlier) in judged.enumerate().skip(1).filter(|(_, it)| it.kind.has_effects()) {
            if open.iter().flat_map(|challenge| &challenge.reach).any(|it| forecast::may_apply(it, earlier)) {
                judge(&Forecast::new(&mut copy, &own[index..], session.step()), &mut open);
            }
        }
        let forecast = Forecast::new(&mut copy, &moves, session.step());
        if own.first().is_some_and(|it| it.kind.has_effects()) {
            judge(&forecast, &mut open);
        }
        let changed = forecast.changed_requests(script.start_actions(session));
        let (events, outcome) = event::choose(script, &forecast, session, changed.last());
        let told_step = events.iter().map(Event::last_step).fold(forecast.move_step(), u64::max);
        let acknowledgement = forecast.made().map(|made| match linked {
            Some(_) => (general::describe_linked_move(&forecast, made, log.is_own_setup), None),
            None => acknowledge(script, &forecast, made, !events.is_empty(), changed.len()),
        });
        let (button, changed_key) = match forecast.made().map(|made| &made.kind) {
            Some(MoveKind::Actions(_, label)) => {
                (label.map(|it| script.control_id(session, &Control::button(it, []))), None)
            }
            Some(MoveKind::Change(key, _)) => (None, Some(*key)),
            _ => (None, None),
        };
        let rest = forecast.session().position_after(rest_step(script, &forecast, told_step));
        Self { acknowledgement, button, changed_key, outcome, events, rest, successes }
    }

    /// Returns the next position at which there is more to say, or `None` once the run has come to rest.
    pub fn next_stop(&self, session: &Session) -> Option<CursorPosition> {
        let stops = self.events.iter().map(|event| event.position).chain([self.rest]);
        stops.filter(|_| self.acknowledgement.is_some()).find(|stop| stop.step > session.step())
    }

    /// Returns whether any event has been told at the session's cursor.
    pub fn has_told_event(&self, session: &Session) -> bool {
        self.events.first().is_some_and(|event| event.step() <= session.step())
    }

    /// Returns what has been said by the session's cursor, oldest first: the move, its events, and then the situation.
    pub fn remarks(&self, script: &Script, session: &Session, lang: Lang) -> Vec<Remark> {
        let voice = Voice { script, session, lang };
        let written = |kind, role| Some(voice.first_remark(kind, script.lines(role, session))?.0);
        let general = |kind, clause: &str| Remark::new(kind, None, &session.template(clause, lang), voice);
        let mut remarks = vec![match &self.acknowledgement {
            Some((clause, line)) => Remark::new(RemarkKind::Move, *line, clause.get(lang), voice),
            None => written(RemarkKind::Opening, Role::Opening)
                .unwrap_or_else(|| general(RemarkKind::Opening, session.lab().description.clause(lang))),
        }];
        // An opening that the lab's first variant shares does not say what is different about this one.
        let (own, first) = (session.variant().info(), session.lab().variants[0].info());
        let is_shared = || {
            script
                .sections_for(first.id)
                .flat_map(|it| &it.lines)
                .any(|it| Some(it.number) == remarks[0].line)
        };
        if self.acknowledgement.is_none() && own.id != first.id && is_shared() {
            remarks.push(general(RemarkKind::Opening, own.description.clause(lang)));
        }
        remarks.extend(self.events.iter().filter(|event| event.step() <= session.step()).map(|event| {
            let clause = event.clause(session.step(), session, lang);
            let is_superseded = event.superseded_step.is_some_and(|step| step <= session.step());
            Remark {
                is_superseded,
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

    /// Returns the one sentence that a figure shows at the session's cursor. That is the latest, except that the situation of a
    /// run without faults gives way to what the move has achieved.
    pub fn caption(&self, script: &Script, session: &Session, lang: Lang) -> String {
        let (remarks, voice) = (self.remarks(script, session, lang), Voice { script, session, lang });
        let (Some(first), Some(last)) = (remarks.first(), self.latest_remark(&remarks, |_| true)) else {
            return String::new();
        };
        let is_healthy_rest =
            self.next_stop(session).is_none() && session.world().repair_actions().is_empty();
        if let Some(outcome) =
            self.outcome.as_ref().filter(|it| is_healthy_rest && it.step() <= session.step())
        {
            let clause = outcome.clause(session.step(), session, lang);
            return Remark::new(RemarkKind::Event(outcome.step()), outcome.line, &clause, voice).text();
        }
        let fits = |remark: &Remark| remark.text().chars().count() <= MAX_CAPTION_CHARS;
        // A change without consequences is best described by itself, unless the situation quotes the new value.
        let prefers_first = match self.changed_key.filter(|_| is_healthy_rest && self.events.is_empty()) {
            Some(VARIANT_KEY) if !fits(first) => {
                let opening = voice.first_remark(RemarkKind::Opening, script.lines(Role::Opening, session));
                return opening.map_or_else(|| last.text(), |(remark, _)| remark.text());
            }
            Some(key) => {
                let situation =
                    script.lines(Role::Situation, session).find(|it| Some(it.number) == last.line);
                fits(first) && situation.is_none_or(|it| !it.text.get(lang).contains(&format!(".{key}}}")))
            }
            None => last.kind == RemarkKind::Opening && !fits(last),
        };
        if prefers_first { first.text() } else { last.text() }
    }

    /// Returns a move towards the first unmet challenge that has one at the cursor, and the index of the control that it
    /// needs, if any. There is none before the run rests, and it is never the button that the user has just pressed.
    pub fn suggestion(
        &self,
        script: &Script,
        session: &Session,
        is_met: &dyn Fn(&str) -> bool,
        lang: Lang,
    ) -> Option<(Remark, Option<usize>)> {
        if self.next_stop(session).is_some() {
            return None;
        }
        let is_under_way = |id: &str| self.successes.iter().any(|(met, _)| met == id);
        let challenges = script.offered_challenges(session, is_met);
        let open = challenges.into_iter().filter(|it| !is_met(&it.id) && !is_under_way(&it.id));
        let is_new = |line: &&Line| self.button.is_none() || line.button != self.button;
        let lines = open.flat_map(|challenge| &challenge.suggestions).filter(is_new);
        let (remark, line) = Voice { script, session, lang }.first_remark(RemarkKind::Suggestion, lines)?;
        Some((remark, line.button.as_ref().and_then(|id| script.find_button(session, id).ok())))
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
    pub fn press_position(&self, session: &Session, index: usize) -> Option<CursorPosition> {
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
        let (voice, id) = (Voice { script: self, session, lang }, self.control_id(session, &control));
        let lines = self.lines(Role::Refusal, session).filter(|line| line.button.as_ref() == Some(&id));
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
    let made = Move { kind: MoveKind::Actions(latest, None), at_us, history: history.to_vec() };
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

/// Returns the script's words for a move with its line, or else general ones.
fn acknowledge(
    script: &Script,
    forecast: &Forecast<'_>,
    made: &Move,
    has_events: bool,
    changed_requests: usize,
) -> (LocalizedString, Option<usize>) {
    let session = forecast.session();
    let state = session.run().state_after(forecast.move_step());
    let mut lines =
        script.lines(Role::Move, session).filter(|_| general::has_changed_anything(forecast, made));
    let evaluator = Evaluator::new(session);
    let written = lines.find_map(|line| {
        let clause = Context::of_move(&evaluator, &state, forecast.before(), made).apply(line)?;
        Some((clause, Some(line.number)))
    });
    let (clause, line) =
        written.unwrap_or_else(|| (general::describe_move(script, forecast, made, has_events), None));
    (general::mention_replay(clause, script, session, made, changed_requests), line)
}

/// Returns the first step, from `told_step` on, at which the run is in the situation in which the move's effects end. If
/// that is late and the run goes on, it is probably one of many that alternate, and the run rests at `told_step`.
fn rest_step(script: &Script, forecast: &Forecast<'_>, told_step: u64) -> u64 {
    let session = forecast.session();
    let evaluator = Evaluator::new(session);
    let situation = |step| {
        let state = session.run().state_after(step);
        let mut lines = script.lines(Role::Situation, session);
        lines.position(|line| Context::new(&evaluator, &state).apply(line).is_some())
    };
    let (mut early, mut late) = (told_step, session.step());
    let last = situation(late);
    if early >= late || situation(early) == last {
        return told_step;
    }
    while early + 1 < late {
        let middle = early.midpoint(late);
        *(if situation(middle) == last { &mut late } else { &mut early }) = middle;
    }
    let is_lasting = session.world().is_quiescent() || late <= told_step.midpoint(session.step());
    if is_lasting { late } else { told_step }
}

#[cfg(test)]
mod tests;
mod words;
