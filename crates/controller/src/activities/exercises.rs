//! Lessons with their exercises: admits only the moves that one allows, and plays each to the next stop of the attempt.
//!
//! An *attempt* is the learner's try at an exercise's goal. A *stop* is a position at which playback pauses, because they may act
//! again or the attempt is over. Finding it takes a simulation, which may be spread over several frames (*planning*).

use std::rc::Rc;

use faultscope_lab::interaction::Interaction;
use faultscope_lesson::exercise::Exercise;
use faultscope_lesson::exercise::attempt::{Attempt, AttemptState};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::narrator::{Remark, RemarkKind};
use faultscope_scene::HitTarget;
use faultscope_sim::Action;

use super::lessons;
use crate::activity::{Activity, Event, ExercisePanel, FrameUse, PanelChange};
use crate::handlers::editing::{self, Edit};
use crate::handlers::{gestures, playback};
use crate::input::Input;
use crate::intent::{Intent, LessonIntent, Overlay, Selection, Tool};
use crate::lesson::LessonState;
use crate::state::SharedState;
use crate::strings;
use crate::view::panels::exercise::{ExerciseRules, ExerciseView, targets};

/// Lessons with their exercises.
#[derive(Default)]
pub(super) struct Exercises {
    current: Option<CurrentExercise>,
}

/// The attempt at the exercise of a lesson step.
struct CurrentExercise {
    /// The zero-based index of the step.
    step: usize,
    attempt: Attempt,
    /// Whether playback starts as soon as the attempt has found its next stop.
    will_play: bool,
    /// The nodes and messages on which a move can be made.
    targets: Vec<HitTarget>,
    /// The narrator's latest event of the move whose effects are playing, which is empty before the first.
    latest_event: Option<String>,
}

impl Activity for Exercises {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if !self.allows(state, &intent) {
            if let Intent::Interact { keeps_selection, .. } = intent {
                gestures::end_drag(state, keeps_selection);
            }
            return lessons::report_forbidden_move(state);
        }
        let is_done = if self.is_playing_effects(state) && !playback::spares_animation(&intent) {
            self.interrupt_effects(state, &intent)
        } else {
            lessons::interrupt(self, state, &intent)
        };
        if is_done {
            return;
        }
        let is_at_goal = lessons::has_open_goal(state) && !state.player.playback.is_playing();
        match intent {
            Intent::TogglePlay if is_at_goal && self.can_wait(state) => self.let_time_pass(state),
            Intent::Lesson(LessonIntent::Wait) if self.can_wait(state) => self.let_time_pass(state),
            Intent::Lesson(LessonIntent::Retry) => self.retry(state),
            Intent::Lesson(LessonIntent::ShowHint) => {
                if let Some(current) = &mut self.current {
                    current.attempt.show_hint();
                }
            }
            Intent::RetryWith(action) => {
                self.retry(state);
                self.sync_with_lesson(state);
                editing::edit(self, state, Edit::Act(&[action], None));
            }
            _ => lessons::apply(self, state, intent),
        }
    }

    fn on_input(&mut self, state: &mut SharedState, input: &Input) -> bool {
        match *input {
            Input::Tap(target) if self.is_playing_effects(state) => {
                if target != Selection::Nothing {
                    self.pause_effects(state);
                }
                gestures::use_tap(self, state, target);
                true
            }
            _ => lessons::on_input(self, state, input),
        }
    }

    fn on_command(
        &mut self,
        state: &mut SharedState,
        verb: &str,
        argument: &str,
    ) -> Option<Result<(), String>> {
        lessons::on_command(self, state, verb, argument)
    }

    fn permits(&mut self, state: &mut SharedState, actions: &[Action]) -> bool {
        let Some(exercise) = self.open_exercise(state) else { return true };
        let lang = state.environment.lang;
        let refusal = match actions {
            _ if self.attempt_state(state) == Some(AttemptState::SolutionShown) => {
                Some(strings::ATTEMPT_OVER.get(lang).to_owned())
            }
            [action] => exercise.refusal(action, &state.run.read(), lang),
            _ => Some(strings::MOVE_NOT_ALLOWED.get(lang).to_owned()),
        };
        let Some(reason) = refusal else { return true };
        state.notice = Some(reason.into());
        false
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        match event {
            Event::Acted => self.play_effects(state),
            Event::AnimationEnded => {
                lessons::finish_step(state);
                // The intent that has skipped the animation must see the state of the step's goal.
                self.follow_lesson(state);
            }
            Event::Refresh => self.follow_lesson(state),
            // That story has judged no challenge.
            Event::Closed => state.moves.narrated.close(),
            _ => {}
        }
    }

    fn begin_frame(&mut self, state: &mut SharedState, real_us: u64) -> FrameUse {
        if !self.is_planning(state) || state.player.playback.is_moving() {
            return FrameUse::Playback;
        }
        self.plan_attempt(state, real_us);
        FrameUse::Search { is_done: !self.is_planning(state) }
    }

    fn needs_frames(&self, state: &SharedState) -> bool {
        self.is_planning(state)
    }

    fn update(&mut self, state: &mut SharedState, _: bool) -> PanelChange {
        lessons::update(state)
    }

    fn exercise(&self) -> Option<&dyn ExercisePanel> {
        Some(self)
    }
}

impl ExercisePanel for Exercises {
    fn attempt_state(&self, state: &SharedState) -> Option<AttemptState> {
        let current = self.attempt(state)?;
        let is_playing = current.will_play || state.player.playback.is_moving();
        Some(current.attempt.state(&state.run.read(), is_playing))
    }

    fn view(&self, state: &SharedState) -> Option<ExerciseView> {
        let current = self.attempt(state)?;
        let attempt_state = self.attempt_state(state)?;
        let session = state.run.read();
        let lang = state.environment.lang;
        let mut view =
            ExerciseView::new(state.lesson.state.active()?, &current.attempt, attempt_state, &session, lang);
        // Without its lesson, a solved exercise has no other way to go on.
        view.can_retry |= state.lesson.is_only_exercise && attempt_state == AttemptState::Solved;
        if let Some(event) = current.latest_event.as_ref().filter(|_| self.is_playing_effects(state)) {
            view.report.summary.clone_from(event);
        }
        Some(view)
    }

    fn targets(&self, state: &SharedState) -> &[HitTarget] {
        match self.attempt(state) {
            Some(current) if !state.player.playback.is_moving() => &current.targets,
            _ => &[],
        }
    }

    fn rules(&self, state: &SharedState) -> Option<ExerciseRules> {
        self.open_exercise(state).cloned().map(ExerciseRules)
    }
}

impl Exercises {
    /// Returns the attempt, once the step that has the exercise has been played.
    fn attempt(&self, state: &SharedState) -> Option<&CurrentExercise> {
        let lesson = state.lesson.state.active().filter(|lesson| !lesson.is_in_transition())?;
        self.current.as_ref().filter(|current| current.step == lesson.position())
    }

    /// Returns the exercise until its goal is reached.
    fn open_exercise(&self, state: &SharedState) -> Option<&Rc<Exercise>> {
        let current = self.attempt(state)?;
        lessons::has_open_goal(state).then(|| current.attempt.exercise())
    }

    /// Returns whether the attempt waits for the learner, who may act or let time pass.
    fn can_wait(&self, state: &SharedState) -> bool {
        self.attempt_state(state).is_some_and(AttemptState::can_wait)
    }

    /// Returns whether the attempt needs further frames to find its next stop.
    fn is_planning(&self, state: &SharedState) -> bool {
        self.attempt(state).is_some_and(|current| current.attempt.is_planning())
    }

    /// Returns whether an intent keeps to the rules of the open exercise, if any. Actions are judged later, one by one.
    fn allows(&self, state: &SharedState, intent: &Intent) -> bool {
        let Some(exercise) = self.open_exercise(state) else { return true };
        match intent {
            Intent::Tool(Some(tool)) => exercise.can_afford(tool_verb(*tool), &state.run.read()),
            Intent::Overlay(Some(Overlay::Faults)) | Intent::RandomFaults(_) => false,
            // The other interactions would change the past.
            Intent::Interact { interaction, .. } => {
                matches!(interaction, Interaction::Act(_) | Interaction::Select(_) | Interaction::Refuse(_))
            }
            _ => true,
        }
    }

    /// Re-evaluates the lesson and its exercise after the run has changed.
    fn sync_with_lesson(&mut self, state: &mut SharedState) {
        state.lesson.state.sync(&state.run.handle);
        self.follow_lesson(state);
    }

    /// Records a lesson that has been solved, and starts, follows or ends the attempt at the current step's exercise.
    fn follow_lesson(&mut self, state: &mut SharedState) {
        let is_solved =
            |lesson: &LessonState| lesson.active().is_some_and(LessonProgress::has_solved_last_goal);
        let was_solved = is_solved(&state.lesson.state);
        state.lesson.state.judge_goal(&state.run.handle);
        if !was_solved && is_solved(&state.lesson.state) {
            lessons::record_completion(state);
        }
        let lesson = state.lesson.state.active();
        self.current.take_if(|current| lesson.is_none_or(|lesson| lesson.position() != current.step));
        let session = state.run.read();
        let Some(lesson) = lesson else { return };
        if lesson.is_in_transition() || session.is_loading() {
            return;
        }
        let is_new = self.current.is_none();
        if is_new {
            self.current = lesson.exercise(&session).map(|exercise| CurrentExercise {
                step: lesson.position(),
                attempt: Attempt::new(Rc::new(exercise)),
                will_play: false,
                targets: Vec::new(),
                latest_event: None,
            });
        }
        if let Some(current) = &mut self.current {
            if let Some(stop) = state.lesson.exercise_stop.filter(|_| is_new) {
                current.attempt.resume_at(stop, &session);
            }
            current.attempt.follow(lesson, &session);
            state.lesson.exercise_stop = current.attempt.linked_stop(&session);
            current.will_play &= current.attempt.is_planning();
            let is_playing = current.will_play || state.player.playback.is_moving();
            let can_move = current.attempt.state(&session, is_playing).can_wait();
            current.targets =
                if can_move { targets(current.attempt.exercise(), &session) } else { Vec::new() };
        }
        drop(session);
        self.follow_effects(state);
    }

    /// Follows the narrator while the effects of a move play, unless that would give away a hidden diagram.
    fn follow_effects(&mut self, state: &mut SharedState) {
        let is_told = self.is_playing_effects(state) && !state.is_on_call();
        let Some(current) = &mut self.current else { return };
        current.latest_event = None;
        if !is_told {
            return;
        }
        state.request_narrator();
        let Some(script) = state.narrator().map(|narrator| narrator.script.clone()) else { return };
        let session = state.run.read();
        if !current.attempt.exercise().moves(&session).is_empty() {
            let narrated = &mut state.moves.narrated;
            // With every challenge counted as met, none is judged.
            narrated.update(&script, &session, state.environment.lang);
            let remarks = if narrated.story().is_some() { &narrated.telling().remarks[..] } else { &[] };
            let latest = remarks.iter().rfind(|remark| matches!(remark.kind, RemarkKind::Event(_)));
            current.latest_event = Some(latest.map(Remark::text).unwrap_or_default());
        }
    }

    /// Closes the action menu and plays the effects after the user has acted in an exercise.
    fn play_effects(&mut self, state: &mut SharedState) {
        if self.open_exercise(state).is_none() {
            return;
        }
        state.close_menu();
        state.player.stop();
        self.sync_with_lesson(state);
        self.play_to_next_stop(state);
    }

    fn let_time_pass(&mut self, state: &mut SharedState) {
        let Some(current) = &mut self.current else { return };
        state.run.edit(|session| current.attempt.wait(session));
        state.notice = None;
        state.selection.shows_popover = false;
        self.play_to_next_stop(state);
    }

    fn play_to_next_stop(&mut self, state: &mut SharedState) {
        if self.can_wait(state)
            && let Some(current) = &mut self.current
        {
            current.will_play = true;
            self.plan_attempt(state, 0);
        }
    }

    /// Does one frame's share of the search for the next stop, and starts playback if that completes it.
    fn plan_attempt(&mut self, state: &mut SharedState, frame_us: u64) {
        let (Some(lesson), Some(current)) = (state.lesson.state.active(), &mut self.current) else { return };
        current.attempt.plan(&state.run.read(), frame_us);
        if !current.attempt.is_planning() && std::mem::take(&mut current.will_play) {
            let transition = state.run.handle.write(|session| current.attempt.transition(lesson, session));
            playback::play_animation(self, state, transition);
        }
    }

    /// Stops the effects of a move where they are. Skipping them could pass a moment at which to act.
    fn pause_effects(&mut self, state: &mut SharedState) {
        if let Some(current) = &mut self.current {
            current.will_play = false;
        }
        state.pause();
        state.run.is_edited = true;
    }

    /// Pauses the effects of a move if the intent calls for it. Returns whether that is all that the intent does.
    fn interrupt_effects(&mut self, state: &mut SharedState, intent: &Intent) -> bool {
        match intent {
            Intent::Select(Selection::Nothing)
            | Intent::Overlay(None)
            | Intent::Tool(None)
            | Intent::Tab(_) => {}
            _ => self.pause_effects(state),
        }
        matches!(intent, Intent::TogglePlay | Intent::Pause)
    }

    /// Returns to the start of the exercise, with the full budget.
    fn retry(&mut self, state: &mut SharedState) {
        let (Some(lesson), Some(current)) = (state.lesson.state.lesson_mut(), &mut self.current) else {
            return;
        };
        current.attempt.restart();
        if let Err(error) = state.run.edit(|session| lesson.retry(session)) {
            state.lesson.state = LessonState::Failed(error.message(state.environment.lang));
        }
        state.selection.tool = None;
        state.selection.shows_popover = false;
        state.on_cursor_moved(None);
        state.highlight_step_nodes();
    }
}

const fn tool_verb(tool: Tool) -> &'static str {
    match tool {
        Tool::Cut => "cut",
        Tool::Crash => "crash",
        Tool::Pause => "pause",
        Tool::Drop => "drop",
    }
}
