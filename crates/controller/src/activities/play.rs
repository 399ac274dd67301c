//! *Play*: starts its quiet run, makes the moves of a press, and keeps the narrator and playback in step.

use faultscope_catalogue::places::Place;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::pacing::TimeLimits;
use faultscope_framework::run::session::{CursorPosition, MAX_LINK_CURSOR};
use faultscope_lesson::language::sentence::reading_us;
use faultscope_lesson::narrator::{PlannedMove, RemarkKind, Script};
use faultscope_sim::{Action, RunSpec};

use crate::activity::{Activity, Event, FrameUse, PanelChange};
use crate::effect::Effect;
use crate::handlers::editing::{self, Edit};
use crate::handlers::{intents, playback};
use crate::intent::Intent;
use crate::narrator::{Advice, Narrator, Refusal};
use crate::state::SharedState;
use crate::state::moves::PendingStart;

/// The least and the most real time from a move to its first consequence, in microseconds.
const FIRST_STOP_US: (u64, u64) = (800_000, 2_700_000);
/// The least and the most real time from one event to the next, or to the situation, in microseconds.
const LATER_STOP_US: (u64, u64) = (1_500_000, 4_000_000);
/// The real time that the stops from a move in *Play* to its result share, in microseconds.
const RESULT_DUE_US: u64 = 5_700_000;
/// The least share of one stop, which is the time to read a label, in microseconds.
const MIN_SHARE_US: u64 = 750_000;
/// The share that remains for a stop if earlier ones need more, in microseconds.
const MIN_BORROWED_SHARE_US: u64 = 600_000;
/// The time after a move within which another joins its burst even if the run rests, in milliseconds. The first result
/// cannot have been read by then.
const BURST_GAP_MS: f64 = 1_200.0;
/// The number of stops that are expected after the last move of a press, before its story is known.
const EXPECTED_STOPS: usize = 2;

/// The state of *Play*, besides the narrator and the log of moves.
#[derive(Default)]
pub(super) struct Play {
    /// What the latest press has yet to do. Any other edit cancels it, so see [`Play::hasten_fault`].
    press: Press,
    /// Each press whose fault has been made early, with the run just before that. Undoing to that run resumes the press.
    hastened: Vec<(RunSpec, Press)>,
    /// The latest attempt, if it was impossible.
    pub(super) refusal: Option<Refusal>,
    /// Whether a refused press came before the result of the latest move had appeared.
    hides_result: bool,
    /// The step, and whether playback ran, when the narrator last spoke. Nothing else changes its words within a frame.
    narrated: Option<(u64, bool)>,
    /// The time of the input that made the latest move, in milliseconds.
    moved_ms: Option<f64>,
    /// The real time for which the latest move or press has played, in microseconds.
    played_us: u64,
    /// The part of that time before the press made its fault, and the sentence named it.
    waited_us: u64,
    /// The value of `played_us` when the label in the picture last changed.
    labeled_us: u64,
    /// Its value when a gesture was last refused.
    refused_us: u64,
}

/// A press of a button, which may take several moves. *Crash the coordinator* starts a transfer, and crashes the coordinator
/// only once the banks have voted.
#[derive(Clone, Default)]
struct Press {
    /// The index of the button among the lab's controls.
    button: usize,
    /// The moves that have yet to be made.
    plan: Vec<PlannedMove>,
}

impl Press {
    /// Returns whether the press has started its request, but has yet to make its fault.
    fn has_pending_fault(&self) -> bool {
        self.plan.iter().any(|planned| planned.is_chosen)
    }
}

impl Activity for Play {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if playback::interrupt(self, state, &intent) {
            return;
        }
        match intent {
            Intent::Press(index) => return self.press(state, index),
            Intent::Restart => return self.start_again(state),
            Intent::SwitchActivity(Some(_)) => self.hasten_fault(state, &[]),
            Intent::RunTo(_) | Intent::RunUntil(_) => self.refusal = None,
            _ => {}
        }
        intents::apply(self, state, intent);
    }

    fn refuse(&mut self, state: &mut SharedState, reason: String) {
        if state.player.is_idle {
            state.play();
        }
        if state.script().is_none() {
            state.notice = Some(reason.into());
            return;
        }
        self.refusal = Some(Refusal::Gesture(reason));
        self.refused_us = self.played_us;
        self.narrated = None;
        state.close_menu();
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        match event {
            Event::BeforeMove(actions) => self.hasten_fault(state, actions),
            Event::Acted if !state.is_inspecting() => state.close_menu(),
            Event::Edited(kind) => self.on_edit(state, kind),
            Event::RunReplaced => *self = Self::default(),
            Event::Played(real_us, _) => self.played_us += real_us,
            Event::Closed => {
                end_edit_group(state);
                state.forget_story();
                self.update_label(state);
            }
            _ => {}
        }
    }

    fn begin_frame(&mut self, state: &mut SharedState, _: u64) -> FrameUse {
        self.head_for_next_stop(state, None);
        FrameUse::Playback
    }

    fn update(&mut self, state: &mut SharedState, is_frame: bool) -> PanelChange {
        state.request_narrator();
        self.open_pending_start(state);
        self.continue_press(state);
        end_edit_group(state);
        let has_changed = self.update_narrator(state, is_frame);
        self.update_label(state);
        PanelChange::text_if(has_changed)
    }
}

impl Play {
    /// Replaces a run that is not the user's own by the variant's start, once the narrator's file has arrived.
    fn open_pending_start(&mut self, state: &mut SharedState) {
        let Some(narrator) = &state.narrator.narrator else { return };
        let Some(pending) = state.moves.pending_start.take() else { return };
        let session = state.run.read();
        let lab = session.lab();
        let variant = session.variant().info().id;
        // Without its file, the panel has the error. A compiled program suits only the run for which it was opened.
        if narrator.script.start_spec(variant).is_none() || session.settings().needs_file() {
            return;
        }
        let start = narrator.script.open_start(lab, variant, Some(&session));
        drop(session);
        match start {
            Ok(start) if pending == PendingStart::Push => state.push_run(start),
            Ok(start) => state.replace_run(start),
            Err(message) => return state.notice = Some(message.into()),
        }
        *self = Self::default();
        // The short link leads to one variant, without the user's names or program.
        let start = state.run.read().spec_without_cursor();
        let is_usual = lab.opening.parse::<RunSpec>().is_ok_and(|opening| opening.variant == start.variant);
        if is_usual && start.names.is_empty() && !state.run.read().traits().has_editor {
            state.opening = Some((Place::Play, start));
        }
        state.play_if_motion_is_welcome();
    }

    /// Returns to the variant's start. The user's own setup or compiled program stays, and loses only their moves.
    fn start_again(&mut self, state: &mut SharedState) {
        state.notice = None;
        state.layout.overlay = None;
        let is_own_setup = state.moves.log.is_own_setup;
        if !is_own_setup && !state.run.read().settings().needs_file() {
            state.moves.pending_start = Some(PendingStart::Push);
            return;
        }
        editing::edit(self, state, Edit::UndoAll);
        *self = Self::default();
        state.moves.log.is_own_setup = is_own_setup;
        state.play_if_motion_is_welcome();
    }

    /// Brings the narrator to the cursor, and returns whether its panel has changed.
    fn update_narrator(&mut self, state: &mut SharedState, is_frame: bool) -> bool {
        let Some(narrator) = &mut state.narrator.narrator else { return false };
        let session = state.run.read();
        if session.is_loading() {
            narrator.forget_story();
            return false;
        }
        let is_playing = state.player.playback.is_playing();
        let now = (session.step(), is_playing);
        if self.narrated.replace(now) == Some(now) && is_frame && narrator.story().is_some() {
            return false;
        }
        let has_come_to_rest = is_frame
            && !narrator.view.is_finished
            && narrator.story().is_some_and(|story| story.next_stop(&session).is_none());
        self.age_refusal(has_come_to_rest, state.is_figure);
        let met = narrator.met.clone();
        let has_changed = narrator.update(
            &session,
            &state.moves.log,
            self.refusal.as_ref(),
            is_playing,
            !self.press.plan.is_empty(),
            state.environment.lang,
        );
        if narrator.met != met && !state.is_figure {
            state.effects.push(Effect::StoreMetChallenges(narrator.met.clone()));
        }
        has_changed
    }

    /// Makes a refusal give way to the result of the move before it.
    fn age_refusal(&mut self, has_come_to_rest: bool, is_figure: bool) {
        let shown_us = self.played_us.saturating_sub(self.refused_us);
        self.refusal = match self.refusal.take() {
            Some(Refusal::Press(index)) if has_come_to_rest && self.hides_result => {
                Some(Refusal::EarlyPress(index))
            }
            Some(Refusal::Gesture(_)) if has_come_to_rest => None,
            // The reason for refusing a gesture cannot be tested again, and may have passed.
            Some(Refusal::Gesture(reason)) if !is_figure && shown_us > 2 * reading_us(&reason) => None,
            refusal => refusal,
        };
    }

    /// Puts the label of the narrator's latest event into the picture. A figure tells its events in sentences instead.
    fn update_label(&mut self, state: &SharedState) {
        let has_labels = !state.is_figure && self.press.plan.is_empty();
        let story = if has_labels { state.narrator().and_then(Narrator::story) } else { None };
        let session = state.run.read();
        let label = story.and_then(|story| story.label(&session));
        let shown = session.focus().note.as_ref().filter(|note| note.is_label);
        // Events follow each other closely while messages are in flight, and their labels must not flicker.
        let shown_us = self.played_us.checked_sub(self.labeled_us);
        let is_unread = shown.is_some() && shown_us.is_some_and(|shown_us| shown_us < MIN_SHARE_US);
        let is_under_way = self.played_us > 0
            && state.player.is_continuous()
            && !state.player.playback.is_at_decision()
            && story.is_some_and(|story| story.next_stop(&session).is_some());
        if label != shown && !(is_unread && is_under_way) {
            let focus = Focus { note: label.cloned(), ..session.focus().clone() };
            drop(session);
            state.run.handle.write(|session| session.set_focus(focus));
            self.labeled_us = self.played_us;
        }
    }

    /// Makes playback reach the next sentence, or `other_stop`, soon.
    pub(super) fn head_for_next_stop(&mut self, state: &mut SharedState, other_stop: Option<CursorPosition>) {
        self.plan_passage(state, other_stop);
        // A frame for each of several stops in one instant would make the messages in flight falter.
        while !state.waits_for_menu()
            && state.run.handle.write(|session| state.player.playback.skip_empty_passage(session))
        {
            self.continue_press(state);
            self.plan_passage(state, other_stop);
        }
    }

    /// Sets the time that playback takes to the next stop. A user who has chosen a speed gets exactly that.
    fn plan_passage(&self, state: &mut SharedState, other_stop: Option<CursorPosition>) {
        let is_automatic = state.player.is_continuous() && state.player.is_paced();
        if !is_automatic || state.player.playback.is_at_decision() {
            return;
        }
        let session = state.run.read();
        // The story ignores the later actions of a link.
        if session.state().actions_applied() != session.run().actions().len() {
            return;
        }
        let Some(story) = state.narrator.narrator.as_ref().and_then(Narrator::story) else { return };
        let own_stop = match self.press.plan.first() {
            Some(next) => Some(next.position),
            None => story.next_stop(&session),
        };
        let stops = other_stop.into_iter().chain(own_stop);
        let Some(stop) = stops.min_by_key(|stop| (stop.now_us, stop.step)) else { return };
        if state.player.playback.passage_end(&session) != Some(stop) {
            let limits_us = if story.has_told_event(&session) { LATER_STOP_US } else { FIRST_STOP_US };
            let limits = self.time_limits(state, limits_us, story.stops_to_result(&session));
            state.player.playback.head_for(&session, stop, &limits);
        }
    }

    /// Narrows the least and the most real time to the next stop, so that a result that is `story_stops` stops away comes
    /// soon, but not before the move has been read.
    fn time_limits(
        &self,
        state: &SharedState,
        (min_us, max_us): (u64, u64),
        story_stops: usize,
    ) -> TimeLimits {
        if state.is_figure {
            // Each stop has a sentence, which must be read.
            return TimeLimits::required(min_us..=max_us);
        }
        let (stops, replaces_sentence) = match self.press.plan.first() {
            Some(next) => (self.press.plan.len() + EXPECTED_STOPS, next.is_chosen),
            None => (story_stops, story_stops == 1),
        };
        if stops == 0 {
            return TimeLimits { usual_us: min_us..=max_us, ..TimeLimits::required(0..=max_us) };
        }
        let unread_us = match &state.narrator_view().sentence {
            Some(sentence) if replaces_sentence => {
                (self.waited_us + reading_us(&sentence.text())).saturating_sub(self.played_us)
            }
            _ => 0,
        };
        let share_us = RESULT_DUE_US.saturating_sub(self.played_us) / stops as u64;
        let usual_max_us = max_us.min(share_us.max(MIN_SHARE_US).max(unread_us));
        // A passage may borrow from the later ones rather than hurry its messages.
        let reserved_us = (stops as u64 - 1) * MIN_BORROWED_SHARE_US;
        let available_us = RESULT_DUE_US.saturating_sub(self.played_us + reserved_us);
        TimeLimits {
            usual_us: min_us.max(unread_us).min(usual_max_us)..=usual_max_us,
            hurried_us: available_us.clamp(usual_max_us, max_us),
            with_stop_us: (stops > 1).then_some(available_us),
            required_us: unread_us.min(max_us)..=max_us,
        }
    }

    fn on_edit(&mut self, state: &mut SharedState, kind: Option<&MoveKind>) {
        self.begin_story(state, kind);
        match kind {
            Some(MoveKind::Undo(..)) => self.resume_press(state),
            // A notice about the moves that the change has left out would cover the picture.
            Some(MoveKind::Change(..)) if state.script().is_some() => {
                self.refusal =
                    state.notice.take().map(|notice| Refusal::Omission(notice.message().to_owned()));
            }
            _ => {}
        }
    }

    /// Starts to follow the edit that has just been recorded. A move's effects play unless the user has paused.
    fn begin_story(&mut self, state: &mut SharedState, kind: Option<&MoveKind>) {
        if kind.is_some() && state.player.is_idle {
            state.play();
        }
        if let Some(narrator) = &mut state.narrator.narrator
            && matches!(kind, Some(MoveKind::Actions(..) | MoveKind::Automatic { .. }))
            && narrator.view.is_finished
            && matches!(narrator.view.advice, Some(Advice::Suggestion(_)))
        {
            narrator.ignored_suggestions = narrator.ignored_suggestions.saturating_add(1);
        }
        // The moves of a figure's button follow each other closely by its author's design, and are no burst.
        if kind.is_some() && !state.is_figure && (is_result_pending(state) || self.has_just_moved(state)) {
            state.moves.log.mark_early();
        }
        self.moved_ms = kind.map(|_| state.environment.input_time_ms);
        self.played_us = 0;
        self.waited_us = 0;
        self.press.plan.clear();
        self.refusal = None;
    }

    /// Returns whether the input being handled follows the latest move too closely for its result to have been read.
    fn has_just_moved(&self, state: &SharedState) -> bool {
        self.moved_ms.is_some_and(|moved_ms| state.environment.input_time_ms - moved_ms < BURST_GAP_MS)
    }

    /// Presses the button at `index` among the lab's controls. A fault also makes the requests that it needs.
    fn press(&mut self, state: &mut SharedState, index: usize) {
        let is_repeated = self.press.has_pending_fault() && self.press.button == index;
        self.hasten_fault(state, &[]);
        if is_repeated {
            // The passage that has been skipped counts as played, so that the rest comes sooner.
            self.played_us = self.played_us.max(FIRST_STOP_US.1);
            return state.play();
        }
        let omission = self.start_missing_traffic(state, index);
        let general = Script::default();
        let script = state.script().unwrap_or(&general);
        let mut plan = script.plan_press(&state.run.read(), index, state.narrator_view().is_finished);
        if plan.is_empty() {
            return self.refuse_press(state, index);
        }
        editing::make_planned_move(self, state, &plan.remove(0));
        self.press = Press { button: index, plan };
        self.refusal = omission;
        if let Some(narrator) = &mut state.narrator.narrator
            && narrator.view.suggested_control == Some(index)
        {
            narrator.ignored_suggestions = 0;
        }
    }

    /// Says that the button at `index` cannot act, without hiding a result that has only just appeared.
    pub(super) fn refuse_press(&mut self, state: &mut SharedState, index: usize) {
        if state.script().is_none() {
            let reason = Script::default().refusal(&state.run.read(), index, state.environment.lang);
            state.notice = reason.map(|reason| reason.text().into());
            return;
        }
        self.hides_result = is_result_pending(state);
        let has_unread_result = !self.hides_result && self.has_just_moved(state);
        self.refusal =
            Some(if has_unread_result { Refusal::EarlyPress(index) } else { Refusal::Press(index) });
    }

    /// Turns the traffic on if the button at `index` needs it. Returns the earlier moves that this has left out, if any.
    fn start_missing_traffic(&mut self, state: &mut SharedState, index: usize) -> Option<Refusal> {
        let traffic = state.script()?.missing_traffic(&state.run.read(), index)?;
        let now_us = state.run.read().now_us();
        state.begin_edit_group();
        editing::edit(self, state, Edit::Setting(traffic.key, &traffic.other_value));
        // A long run would otherwise reach the time of the press only in later frames. Without latency, it may never do so.
        state.run.edit(|session| session.advance(now_us, MAX_LINK_CURSOR));
        self.refusal.take()
    }

    /// Makes the moves of the latest press that the cursor has reached.
    fn continue_press(&mut self, state: &mut SharedState) {
        while let Some(due) = self.press.plan.first().map(|next| next.position) {
            let now = state.run.read().cursor_position();
            // Playback may run out of events just before the move's time.
            let has_run_out = state.player.is_idle && !state.player.is_held;
            if now.step < due.step || (now.now_us < due.now_us && !has_run_out) {
                return;
            }
            self.make_next_move(state);
        }
    }

    /// Makes a pending fault before the user's next move, which has `actions`, could cancel it. The cursor skips to the fault's
    /// moment, unless the move is on a message or timer, which might be gone by then.
    fn hasten_fault(&mut self, state: &mut SharedState, actions: &[Action]) {
        use Action::{Delay, Deliver, Drop, Duplicate, Fire, Hold};
        let stays =
            matches!(actions, [Drop(_) | Hold(_) | Deliver(_) | Duplicate(_) | Delay { .. } | Fire { .. }]);
        // A user who has gone back in time is choosing another future.
        let is_current = state.run.read().state().actions_applied() == state.run.read().run().actions().len();
        if !is_current || !self.press.has_pending_fault() {
            return;
        }
        state.begin_edit_group();
        self.hastened.push((state.run.read().spec_at_cursor(), self.press.clone()));
        while self.press.has_pending_fault() {
            if stays {
                self.press.plan[0].position = state.run.read().cursor_position();
            }
            self.make_next_move(state);
        }
    }

    /// Makes a hastened fault pending again, if an undo has returned to the moment before that.
    fn resume_press(&mut self, state: &mut SharedState) {
        let now = state.run.read().spec_at_cursor();
        let Some((_, press)) = self.hastened.iter().rfind(|(run, _)| *run == now).cloned() else { return };
        // The sentence must not say that the fault was taken back.
        let kind = MoveKind::Undo(Vec::new(), None);
        state.record_move(Some(kind.clone()));
        self.begin_story(state, Some(&kind));
        self.press = press;
    }

    /// Makes the first move of the plan, which must have one. The rest of the plan and the time played outlast that edit.
    fn make_next_move(&mut self, state: &mut SharedState) {
        let mut plan = std::mem::take(&mut self.press.plan);
        let next = plan.remove(0);
        let played_us = self.played_us;
        let waited_us = if next.is_chosen { played_us } else { self.waited_us };
        editing::edit(self, state, Edit::ContinuePress(&next));
        self.press.plan = plan;
        self.played_us = played_us;
        self.waited_us = waited_us;
    }
}

/// Ends the input's group of edits, unless *Step by step* has yet to stop the clock as its last.
fn end_edit_group(state: &mut SharedState) {
    if !state.is_step_by_step() {
        state.end_edit_group();
    }
}

/// Returns whether the result of the latest move has yet to appear.
fn is_result_pending(state: &SharedState) -> bool {
    let view = state.narrator_view();
    match view.sentence.as_ref().map(|sentence| sentence.kind) {
        Some(RemarkKind::Refusal) => !view.is_finished,
        _ => view.awaits_result(),
    }
}
