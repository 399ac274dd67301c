//! The narrator of *Play*, which tells what happens after the user's latest move, and judges the lab's challenges.
//!
//! A lab's [`Script`] has sentences for its protocol's *events*, and for the *situations* in which a run comes to rest;
//! `docs/reference/narrator.md` describes the file. Neither kind asks which move was made, so both hold after any sequence
//! of moves.
//!
//! After a move, the run is simulated on a copy to choose the events that matter and the step at which it rests. The result
//! is a [`Story`], which says nothing before the cursor has reached it. A situation is never forecast: it is chosen from the
//! state at the cursor.
//!
//! After a crash of Raft's leader, for example, a story might say:
//!
//! | Part | Sentence |
//! |---|---|
//! | The *acknowledgement* of the move | You crashed the leader, n1. |
//! | An event | n3 times out and stands for election. |
//! | An event that the script marks as an *outcome* | n3 wins the election. |
//! | The situation | n3 leads, and n1 is down. |
//!
//! The move's *result* is a violated guarantee, or else the outcome, or else the situation. The *answer* is the large
//! sentence on the page, which joins the move and its result. Moves that the user makes before the run rests form a
//! *burst*, and are told together.

mod acknowledgement;
mod answer;
pub(crate) mod body;
pub mod check;
mod condition;
pub(super) mod control;
mod evaluator;
mod event;
mod forecast;
mod general;
mod judge;
mod numbers;
pub(super) mod plan;
mod quoted_setting;
mod random_moves;
mod remark;
mod retarget;
mod script;
mod situation;
mod start;
mod told_moves;
mod words;

use std::cell::OnceCell;

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::move_log::{Move, MoveKind, MoveLog, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::Lang;

use self::acknowledgement::{Acknowledgement, Origin, acknowledge, acknowledge_earlier_fault};
use self::condition::{Line, Role};
pub use self::control::control_ids;
use self::control::find_button;
use self::event::{Event, Selection};
use self::forecast::Forecast;
use self::judge::{Judge, Success};
pub use self::plan::PlannedMove;
use self::remark::Voice;
pub use self::remark::{Remark, RemarkKind};
pub use self::retarget::retargeted_spec;
pub use self::script::{Challenge, Script};
use self::situation::{
    Situation, Situations, demote_undone_outcomes, earlier_situation, mark_past_violations,
};
pub use self::start::Traffic;
pub(super) use self::start::open_leniently;
use self::told_moves::Replay;
pub use self::told_moves::ToldMoves;

/// What a [`Story`] depends on, besides the script, the move log and the run. It stays valid while this is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StoryKey {
    moves: usize,
    linked_moves: usize,
    actions: usize,
    violations: usize,
}

impl StoryKey {
    /// Returns the key at the session's cursor.
    pub fn new(log: &MoveLog, session: &Session) -> Self {
        Self::with_link(log, &ToldMoves::default(), session)
    }

    /// Returns the key of [`Story::with_link`].
    pub fn with_link(log: &MoveLog, link: &ToldMoves, session: &Session) -> Self {
        Self {
            linked_moves: link.leading_to(session).len(),
            moves: log.leading_to(session).len(),
            actions: session.state().actions_applied(),
            violations: session.state().properties.iter().filter(|property| property.is_violated()).count(),
        }
    }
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
    /// The last step that was forecast.
    horizon_step: u64,
    /// The situation at that step, which is computed once the cursor has passed it.
    horizon_situation: OnceCell<Option<Situation>>,
    /// Whether the words at rest differ from those of the situation before the move.
    is_situation_new: bool,
    /// The challenges that the moves meet.
    successes: Vec<Success>,
    /// What a link needs to tell the same.
    pub told_moves: ToldMoves,
}

impl Story {
    /// Follows the latest move before the session's cursor. `is_met` tells whether the challenge with an id has been met
    /// before. This simulates up to a few thousand steps on a copy of the session.
    pub fn new(script: &Script, log: &MoveLog, session: &Session, is_met: &dyn Fn(&str) -> bool) -> Self {
        Self::with_link(script, log, &ToldMoves::default(), session, is_met)
    }

    /// Like [`Story::new`], but tells the moves of `link` while they lead to the cursor. Only those of `log` meet challenges.
    pub fn with_link(
        script: &Script,
        log: &MoveLog,
        link: &ToldMoves,
        session: &Session,
        is_met: &dyn Fn(&str) -> bool,
    ) -> Self {
        let own_moves = log.leading_to(session);
        let mut known_moves = link.leading_to(session);
        if known_moves.is_empty() {
            known_moves.clone_from(&own_moves);
        }
        let linked = if known_moves.is_empty() { linked_move(script, session) } else { None };
        let origin = match linked {
            None => Origin::User,
            Some(_) if log.is_own_setup => Origin::OwnSetup,
            Some(_) => Origin::Link,
        };
        let moves: Vec<&Move> = known_moves.iter().copied().chain(&linked).collect();

        // Simulate the move and judge the challenges. Each forecast moves the cursor of the copy, so those of earlier
        // moves must come first.
        let mut copy = working_copy(session, !moves.is_empty());
        let mut judge = Judge::new(script, session, is_met);
        judge.test_earlier_moves(&mut copy, &own_moves, session.step());
        let earlier_fault = acknowledge_earlier_fault(script, &mut copy, &known_moves, session.step());
        let forecast = Forecast::new(&mut copy, &moves, session.step());
        if own_moves.first().is_some_and(|it| it.kind.is_chosen()) {
            judge.test(&forecast);
        }

        // Choose the events to tell, and the words for the move.
        let replay = link.replay(session);
        let linked_steps = replay.map(|it| it.changed_steps.as_slice());
        let changed_requests = forecast.changed_requests(script.start_actions(session), linked_steps);
        let selection = event::choose(script, &forecast, session, changed_requests.last());
        let mut acknowledgement = earlier_fault.or_else(|| {
            let has_events = !selection.events.is_empty();
            Some(acknowledge(script, &forecast, forecast.made()?, origin, has_events, changed_requests.len()))
        });
        if let Some(made) = &mut acknowledgement {
            let is_automatic = |made: &&Move| matches!(made.kind, MoveKind::Automatic { .. });
            made.has_request |= forecast.moves_since_rest().iter().any(is_automatic);
        }
        let mut story = Self::conclude(
            script,
            &forecast,
            known_moves.first().copied(),
            replay,
            acknowledgement,
            selection,
            judge.successes,
        );
        let changed_steps = changed_requests.iter().map(|request| request.step).collect();
        let replay = Replay { changed_steps, is_situation_new: story.is_situation_new };
        story.told_moves = ToldMoves::new(&known_moves, replay);
        story
    }

    /// Completes a story: finds where the run rests, and whether the result is an event or the situation there.
    /// `own_move` is the forecast's move, unless a link has only its actions.
    fn conclude(
        script: &Script,
        forecast: &Forecast<'_>,
        own_move: Option<&Move>,
        linked_replay: Option<&Replay>,
        acknowledgement: Option<Acknowledgement>,
        mut selection: Selection,
        successes: Vec<Success>,
    ) -> Self {
        let ended = forecast.session();
        let situations = Situations::new(script, ended);
        let told_step = selection.last_step().max(forecast.move_step());
        let rest = ended.position_after(situations.rest_step(told_step));
        let at_rest = situations.after(rest.step);
        let rest_line = at_rest.as_ref().map(|it| it.line);
        demote_undone_outcomes(&mut selection.events, &situations);

        let is_rest_outcome =
            script.line(Role::Situation, rest_line, ended).is_some_and(|line| line.is_outcome);
        let is_replayed = acknowledgement.as_ref().is_some_and(|it| it.is_replayed);
        if is_replayed {
            mark_past_violations(&mut selection.events, &situations, at_rest.as_ref(), forecast);
        }
        // A replay may reach the same words in another way.
        let is_situation_new = match linked_replay {
            Some(replay) => replay.is_situation_new,
            None => {
                (is_rest_outcome && is_replayed)
                    || own_move.and_then(|made| earlier_situation(script, forecast, made)) != at_rest
            }
        };
        if is_situation_new && is_rest_outcome {
            selection.demote_outcome(forecast);
        }

        let Selection { events, second_outcome } = selection;
        let mut result = answer::result_event(&events);
        if result.is_none() && is_situation_new {
            result = situations.first_event_in(at_rest.as_ref(), &events);
        }
        let result_line = result.and_then(|event| script.line(Role::Event, event.line, ended));
        let result = result.map_or(rest, |event| event.position);
        Self {
            acknowledgement,
            button: forecast.made().and_then(general::pressed_button),
            events,
            second_outcome,
            is_result_transient: result_line.is_some_and(|line| line.is_transient),
            has_unanswered_request: forecast.has_unanswered_request(),
            result,
            rest,
            rest_line,
            horizon_step: ended.step(),
            horizon_situation: OnceCell::new(),
            is_situation_new,
            successes,
            told_moves: ToldMoves::default(),
        }
    }

    /// Returns the number of [stops](Self::next_stop) after the session's cursor, up to that at which the result is told.
    pub fn stops_to_result(&self, session: &Session) -> usize {
        let mut steps: Vec<u64> = self.events.iter().map(Event::step).chain([self.rest.step]).collect();
        steps.dedup();
        steps.into_iter().filter(|&step| session.step() < step && step <= self.result.step).count()
    }

    /// Returns the next position at which there is more to say, or `None` once the run has come to rest.
    pub fn next_stop(&self, session: &Session) -> Option<CursorPosition> {
        let mut stops = self.events.iter().map(|event| event.position).chain([self.rest]);
        if self.acknowledgement.is_some() { stops.find(|stop| stop.step > session.step()) } else { None }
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
        let mut remarks = match &self.acknowledgement {
            Some(made) => vec![made.remark(&made.full, voice)],
            None => voice.opening_remarks(),
        };
        for event in self.events.iter().filter(|event| event.step() <= session.step()) {
            let clause = event.clause(session.step(), session, lang);
            remarks.push(Remark {
                is_superseded: event.is_superseded_at(session.step()),
                ..Remark::new(RemarkKind::Event(event.step()), event.line, &clause, voice)
            });
        }
        if self.acknowledgement.is_some() && self.next_stop(session).is_none() {
            let needs_ending = self.events.is_empty() || remarks.last().is_some_and(|it| it.is_superseded);
            if let Some(situation) = script.situation(session, lang) {
                remarks.push(situation);
            } else if needs_ending {
                remarks
                    .push(voice.general_remark(RemarkKind::Situation, general::describe_rest(session, lang)));
            }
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
        remarks.iter().find(|it| it.kind == last.kind && it.line == main.line)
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
        let is_under_way = |id: &str| self.successes.iter().any(|it| it.challenge_id == id);
        let open = script.challenges(session).filter(|it| !is_met(&it.id) && !is_under_way(&it.id));
        let is_new = |line: &&Line| self.button.is_none() || line.button.as_deref() != self.button;
        let lines = open.flat_map(|challenge| &challenge.suggestions).filter(is_new);
        let (remark, line) = Voice { script, session, lang }.first_remark(RemarkKind::Suggestion, lines)?;
        Some((remark, line.button.as_ref().and_then(|id| find_button(session, id).ok())))
    }

    /// Returns whether the situation has changed since the end of the forecast, so that its events may no longer hold.
    fn is_outdated(&self, script: &Script, session: &Session) -> bool {
        if session.step() <= self.horizon_step {
            return false;
        }
        let situations = Situations::new(script, session);
        let at_horizon = self.horizon_situation.get_or_init(|| situations.after(self.horizon_step));
        *at_horizon != situations.in_state(session.state())
    }

    /// Returns the step by which the run rests and the moves have met their challenges.
    fn last_step(&self) -> u64 {
        self.successes.iter().map(|it| it.step).fold(self.rest.step, u64::max)
    }

    /// Returns the ids of the challenges that the moves have met by `step`.
    pub fn met_challenges(&self, step: u64) -> impl Iterator<Item = &str> {
        self.successes.iter().filter(move |it| it.step <= step).map(|it| it.challenge_id.as_str())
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
        let (remark, _) = voice.first_remark(RemarkKind::Suggestion, self.lines(Role::Hint, session))?;
        Some(remark.text())
    }

    /// Returns the first situation that holds at the session's cursor.
    pub fn situation(&self, session: &Session, lang: Lang) -> Option<Remark> {
        let voice = Voice { script: self, session, lang };
        let (remark, _) = voice.first_remark(RemarkKind::Situation, self.lines(Role::Situation, session))?;
        Some(remark)
    }

    /// Returns the position at which a press of the button at `index` acts, or `None` if it is refused. That is the cursor's,
    /// or else the first at which the button can act, unless the script has a condition under which it cannot.
    fn press_position(&self, session: &Session, index: usize) -> Option<CursorPosition> {
        let number = self.refusal(session, index, Lang::En).and_then(|it| it.line);
        let is_explained =
            self.line(Role::Refusal, number, session).is_some_and(|line| !line.conditions.is_empty());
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
        if let Some((written, _)) = voice.first_remark(RemarkKind::Refusal, lines) {
            return Some(written);
        }
        let clause = general::describe_refusal(&control, session, lang);
        Some(Remark::new(RemarkKind::Refusal, None, &clause, voice))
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
    let mut copy = session.fork();
    let applied = applied_actions(session);
    if drops_future && applied.len() < session.run().actions().len() {
        copy.switch_to_actions(applied, false);
        copy.go_to(session.cursor_position(), u64::MAX);
    }
    copy.name_nodes_by_placeholders();
    copy
}

#[cfg(test)]
mod tests;
