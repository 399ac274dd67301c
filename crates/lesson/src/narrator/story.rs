//! The [`Story`] of a move: how it is forecast, and what it has told by the cursor.

use std::cell::OnceCell;

use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::move_log::{Move, MoveKind, MoveLog, applied_actions};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;

use super::acknowledgement::{Acknowledgement, Cause, Origin, acknowledge, acknowledge_earlier_fault};
use super::condition::{Line, Role};
use super::control::find_button;
use super::event::{self, Event, Selection, result_event};
use super::forecast::{Forecast, Horizon};
use super::judge::{Judge, Success};
use super::remark::{Remark, RemarkKind, Voice};
use super::script::Script;
use super::situation::{
    Situation, Situations, demote_undone_outcomes, earlier_situation, mark_past_violations,
};
use super::slices::{Slices, run_to_end};
use super::told_moves::{Replay, ToldMoves};
use super::{general, working_copy};

/// The position of a result that has yet to be forecast.
const UNKNOWN: CursorPosition = CursorPosition { step: u64::MAX, now_us: u64::MAX };

/// What a [`Story`] depends on, besides the script, the move log and the run. It stays valid while this is equal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct StoryKey {
    moves: usize,
    linked_moves: usize,
    actions: usize,
    violations: usize,
}

impl StoryKey {
    /// Returns the key at the session's cursor.
    pub(super) fn new(log: &MoveLog, link: &ToldMoves, session: &Session) -> Self {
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
    pub(super) acknowledgement: Option<Acknowledgement>,
    /// The id of the button that made the move, if any.
    button: Option<&'static str>,
    /// The events to tell, in order.
    pub(super) events: Vec<Event>,
    /// Another outcome that is told with the result, such as that of another move of a burst.
    pub(super) second_outcome: Option<Event>,
    /// Whether a client has no answer to a request of the move or its burst by the end of the forecast.
    pub(super) has_unanswered_request: bool,
    /// Whether the result is an event that the script marks as `transient`.
    pub(super) is_result_transient: bool,
    /// The position from which the result is known. It is not after `rest`.
    pub(super) result: CursorPosition,
    /// The position from which the run rests, or only repeats itself.
    pub(super) rest: CursorPosition,
    /// The line of the situation there, if any.
    pub(super) rest_line: Option<usize>,
    /// The last step that was forecast.
    horizon_step: u64,
    /// The situation at that step, which is computed once the cursor has passed it.
    horizon_situation: OnceCell<Option<Situation>>,
    /// Whether the words at rest differ from those of the situation before the move.
    pub(super) is_situation_new: bool,
    /// The challenges that the moves meet.
    successes: Vec<Success>,
    /// What a link needs to tell the same.
    pub(super) told_moves: ToldMoves,
}

impl Story {
    /// Follows the latest move before the session's cursor, and judges no challenge. This simulates up to a few thousand steps on a
    /// copy of the session.
    pub fn new(script: &Script, log: &MoveLog, session: &Session) -> Self {
        run_to_end(Self::forecast(script, log, &ToldMoves::default(), session, None, &Slices::unbounded()))
    }

    /// Returns a story that has only the words for the latest move, and never rests. It simulates nothing ahead.
    pub(super) fn acknowledge(script: &Script, log: &MoveLog, link: &ToldMoves, session: &Session) -> Self {
        let slices = Slices::unbounded();
        let known = KnownMoves::new(script, log, link, session);
        let moves = known.all();
        let mut copy = working_copy(session, !moves.is_empty());
        let earlier_fault =
            run_to_end(acknowledge_earlier_fault(script, &mut copy, &known.told, session.step(), &slices));
        let forecast = run_to_end(Forecast::new(&mut copy, &moves, session.step(), Horizon::Move, &slices));
        let own = || Some(acknowledge(script, &forecast, forecast.made()?, known.origin, true, 0));
        Self {
            acknowledgement: earlier_fault.or_else(own),
            button: None,
            events: Vec::new(),
            second_outcome: None,
            has_unanswered_request: false,
            is_result_transient: false,
            result: UNKNOWN,
            rest: UNKNOWN,
            rest_line: None,
            horizon_step: UNKNOWN.step,
            horizon_situation: OnceCell::new(),
            is_situation_new: true,
            successes: Vec::new(),
            told_moves: ToldMoves::new(
                &known.told,
                Replay { changed_steps: Vec::new(), is_situation_new: true },
            ),
        }
    }

    /// Like [`Story::new`], but tells the moves of `link` while they lead to the cursor. Only those of `log` meet challenges.
    pub(super) async fn forecast(
        script: &Script,
        log: &MoveLog,
        link: &ToldMoves,
        session: &Session,
        judge: Option<&dyn Judge>,
        slices: &Slices,
    ) -> Self {
        let own_moves = log.leading_to(session);
        let known = KnownMoves::new(script, log, link, session);
        let moves = known.all();

        // Judge the challenges and simulate the move. Each forecast moves the cursor of the copy, so the story's own
        // must come last.
        let mut copy = working_copy(session, !moves.is_empty());
        let successes = match judge {
            Some(judge) => judge.judge(script, &mut copy, &own_moves, session.step(), slices).await,
            None => Vec::new(),
        };
        let earlier_fault =
            acknowledge_earlier_fault(script, &mut copy, &known.told, session.step(), slices).await;
        let forecast = Forecast::new(&mut copy, &moves, session.step(), Horizon::Effects, slices).await;

        // Choose the events to tell, and the words for the move.
        let replay = link.replay(session);
        let linked_steps = replay.map(|it| it.changed_steps.as_slice());
        let changed_requests = forecast.changed_requests(script.start_actions(session), linked_steps).await;
        let selection = event::choose(script, &forecast, session, changed_requests.last()).await;
        let acknowledgement = earlier_fault.or_else(|| {
            let has_events = !selection.events.is_empty();
            Some(acknowledge(
                script,
                &forecast,
                forecast.made()?,
                known.origin,
                has_events,
                changed_requests.len(),
            ))
        });
        let own_move = known.told.first().copied();
        let mut story =
            Self::conclude(script, &forecast, own_move, replay, acknowledgement, selection, successes).await;
        let changed_steps = changed_requests.iter().map(|request| request.step).collect();
        let replay = Replay { changed_steps, is_situation_new: story.is_situation_new };
        story.told_moves = ToldMoves::new(&known.told, replay);
        story
    }

    /// Completes a story: finds where the run rests, and whether the result is an event or the situation there.
    /// `own_move` is the forecast's move, unless a link has only its actions.
    async fn conclude(
        script: &Script,
        forecast: &Forecast<'_>,
        own_move: Option<&Move>,
        linked_replay: Option<&Replay>,
        acknowledgement: Option<Acknowledgement>,
        mut selection: Selection,
        successes: Vec<Success>,
    ) -> Self {
        let ended = forecast.session();
        let situations = Situations::new(script, ended, forecast.slices);
        let told_step = selection.last_step().max(forecast.move_step());
        let rest = ended.position_after(situations.rest_step(told_step).await);
        let at_rest = situations.after(rest.step).await;
        let rest_line = at_rest.as_ref().map(|it| it.line);
        demote_undone_outcomes(&mut selection.events, &situations).await;

        let is_rest_outcome =
            script.line(Role::Situation, rest_line, ended).is_some_and(|line| line.is_outcome);
        let is_replayed = acknowledgement.as_ref().is_some_and(|it| matches!(it.cause, Cause::Change(_)));
        if is_replayed {
            mark_past_violations(&mut selection.events, &situations, at_rest.as_ref(), forecast).await;
        }
        // A replay may reach the same words in another way.
        let is_situation_new = match (linked_replay, own_move) {
            (Some(replay), _) => replay.is_situation_new,
            _ if is_rest_outcome && is_replayed => true,
            (None, Some(made)) => earlier_situation(script, forecast, made).await != at_rest,
            (None, None) => at_rest.is_some(),
        };
        if is_situation_new && is_rest_outcome {
            selection.demote_outcome(forecast);
        }

        let Selection { events, second_outcome, has_unanswered_request } = selection;
        let mut result = result_event(&events);
        if result.is_none() && is_situation_new {
            result = situations.first_event_in(at_rest.as_ref(), &events).await;
        }
        let result_line = result.and_then(|event| script.line(Role::Event, event.line, ended));
        let result = result.map_or(rest, |event| event.position);
        Self {
            acknowledgement,
            button: forecast.made().and_then(general::pressed_button),
            events,
            second_outcome,
            is_result_transient: result_line.is_some_and(|line| line.is_transient),
            has_unanswered_request,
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
    pub(super) fn latest_remark<'a>(
        &self,
        remarks: &'a [Remark],
        is_wanted: fn(RemarkKind) -> bool,
    ) -> Option<&'a Remark> {
        let last = remarks.iter().rfind(|it| is_wanted(it.kind))?;
        let simultaneous = self.events.iter().filter(|it| RemarkKind::Event(it.step()) == last.kind);
        let Some(main) = simultaneous.min_by_key(|it| (!it.is_violation, it.line)) else { return Some(last) };
        remarks.iter().find(|it| it.kind == last.kind && it.line == main.line)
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
    pub(super) fn is_outdated(&self, script: &Script, session: &Session) -> bool {
        if session.step() <= self.horizon_step {
            return false;
        }
        let slices = Slices::unbounded();
        let situations = Situations::new(script, session, &slices);
        let at_horizon =
            self.horizon_situation.get_or_init(|| run_to_end(situations.after(self.horizon_step)));
        *at_horizon != situations.in_state(session.state())
    }

    /// Returns the step by which the run rests and the moves have met their challenges.
    pub(super) fn last_step(&self) -> u64 {
        self.successes.iter().map(|it| it.step).fold(self.rest.step, u64::max)
    }

    /// Returns the ids of the challenges that the moves have met by `step`.
    pub fn met_challenges(&self, step: u64) -> impl Iterator<Item = &str> {
        self.successes.iter().filter(move |it| it.step <= step).map(|it| it.challenge_id.as_str())
    }
}

/// The moves that lead to the cursor.
struct KnownMoves<'a> {
    /// Those of the link or else of the log, latest first.
    told: Vec<&'a Move>,
    /// If there are none, the run's latest actions.
    inferred: Option<Move>,
    origin: Origin,
}

impl<'a> KnownMoves<'a> {
    fn new(script: &Script, log: &'a MoveLog, link: &'a ToldMoves, session: &Session) -> Self {
        let mut told = link.leading_to(session);
        if told.is_empty() {
            told = log.leading_to(session);
        }
        let inferred = if told.is_empty() { linked_move(script, session) } else { None };
        let origin = match inferred {
            None => Origin::User,
            Some(_) if log.is_own_setup => Origin::OwnSetup,
            Some(_) => Origin::Link,
        };
        Self { told, inferred, origin }
    }

    fn all(&self) -> Vec<&Move> {
        self.told.iter().copied().chain(&self.inferred).collect()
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
