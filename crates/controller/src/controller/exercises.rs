//! Exercises: admits only the moves that one allows, and plays each to the next stop of the attempt.

use std::cell::OnceCell;
use std::rc::Rc;

use faultscope_lab::interaction::Interaction;
use faultscope_lesson::exercise::Exercise;
use faultscope_lesson::exercise::attempt::{Attempt, AttemptState};
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::narrator::{Remark, RemarkKind, Story, StoryKey};
use faultscope_scene::HitTarget;
use faultscope_sim::Action;

use super::Controller;
use crate::intent::{Intent, Overlay, Selection, Tool};
use crate::lesson::LessonState;
use crate::strings;
use crate::view::panels::exercise::{ExerciseRules, ExerciseView, targets};

/// The attempt at the exercise of a lesson step.
pub(super) struct CurrentExercise {
    /// The zero-based index of the step.
    step: usize,
    attempt: Attempt,
    /// Whether playback starts as soon as the attempt has found its next stop.
    will_play: bool,
    /// The nodes and messages on which a move can be made.
    targets: Vec<HitTarget>,
    /// What the narrator tells of the move whose effects are playing. It takes a simulation, so the first view computes it.
    story: Option<(StoryKey, OnceCell<Story>)>,
}

impl Controller {
    /// Returns the lesson and its attempt, once the step that has the exercise has been played.
    fn attempt(&self) -> Option<(&LessonProgress, &CurrentExercise)> {
        let lesson = self.lesson.state.active().filter(|lesson| !lesson.is_in_transition())?;
        Some((lesson, self.lesson.exercise.as_ref().filter(|current| current.step == lesson.position())?))
    }

    /// Returns the state of the current exercise, if there is one.
    pub fn attempt_state(&self) -> Option<AttemptState> {
        let (_, current) = self.attempt()?;
        Some(current.attempt.state(&self.run.read(), current.will_play || self.player.playback.is_moving()))
    }

    /// Returns everything that the page shows of the current exercise, if there is one.
    pub fn exercise_view(&self) -> Option<ExerciseView> {
        (self.exercise_code.describe_exercise)(self)
    }

    pub(super) fn describe_exercise(&self) -> Option<ExerciseView> {
        let ((lesson, current), state) = (self.attempt()?, self.attempt_state()?);
        let (session, lang) = (self.run.read(), self.environment.lang);
        let mut view = ExerciseView::new(lesson, &current.attempt, state, &session, lang);
        // Without its lesson, a solved exercise has no other way to go on.
        view.can_retry |= self.lesson.is_only_exercise && state == AttemptState::Solved;
        if let Some(((_, story), narrator)) = current.story.as_ref().zip(self.narrator())
            && self.is_playing_effects()
        {
            // With every challenge counted as met, none is judged.
            let story =
                story.get_or_init(|| Story::new(&narrator.script, &self.moves.log, &session, &|_| true));
            let remarks = story.remarks(&narrator.script, &session, lang);
            let latest = remarks.iter().rfind(|remark| matches!(remark.kind, RemarkKind::Event(_)));
            view.report.summary = latest.map(Remark::text).unwrap_or_default();
        }
        Some(view)
    }

    /// Returns the nodes and messages to mark in the diagram while an exercise waits for a move.
    pub fn move_targets(&self) -> &[HitTarget] {
        let waiting = self.attempt().filter(|_| !self.player.playback.is_moving());
        waiting.map_or(&[], |(_, current)| &current.targets)
    }

    /// Returns the exercise that restricts the user's actions. Once its goal is reached, it no longer does.
    pub fn exercise_rules(&self) -> Option<ExerciseRules> {
        self.open_exercise().cloned().map(ExerciseRules)
    }

    fn open_exercise(&self) -> Option<&Rc<Exercise>> {
        let (_, current) = self.attempt().filter(|(lesson, _)| lesson.has_open_goal())?;
        Some(current.attempt.exercise())
    }

    /// Re-evaluates the lesson and its exercise after the run changed.
    pub(super) fn sync_lesson(&mut self) {
        self.lesson.state.sync(&self.run.handle);
        (self.exercise_code.sync_exercise)(self);
    }

    /// Records a lesson that has been solved, and starts, follows or ends the attempt at the current step's exercise.
    pub(super) fn sync_exercise(&mut self) {
        let is_solved =
            |state: &LessonState| state.active().is_some_and(LessonProgress::has_solved_last_goal);
        let was_solved = is_solved(&self.lesson.state);
        self.lesson.state.judge_goal(&self.run.handle);
        if !was_solved && is_solved(&self.lesson.state) {
            self.record_completion();
        }
        let (lesson, session) = (self.lesson.state.active(), self.run.read());
        self.lesson.exercise.take_if(|current| lesson.is_none_or(|lesson| lesson.position() != current.step));
        let Some(lesson) = lesson.filter(|lesson| !lesson.is_in_transition() && !session.is_loading()) else {
            return;
        };
        if self.lesson.exercise.is_none() {
            self.lesson.exercise = lesson.exercise(&session).map(|exercise| CurrentExercise {
                step: lesson.position(),
                attempt: Attempt::new(Rc::new(exercise)),
                will_play: false,
                targets: Vec::new(),
                story: None,
            });
        }
        if let Some(current) = &mut self.lesson.exercise {
            current.attempt.follow(lesson, &session);
            current.will_play &= current.attempt.is_planning();
            let can_move = current
                .attempt
                .state(&session, current.will_play || self.player.playback.is_moving())
                .can_wait();
            current.targets =
                if can_move { targets(current.attempt.exercise(), &session) } else { Vec::new() };
        }
        drop(session);
        self.follow_effects();
    }

    /// Keeps the narrator's story of the latest move while its effects play. It would give away a hidden diagram.
    fn follow_effects(&mut self) {
        let known = self.lesson.exercise.as_mut().and_then(|current| current.story.take());
        if !self.is_playing_effects() || self.is_on_call() {
            return;
        }
        self.request_narrator();
        let session = self.run.read();
        if let Some(current) = &mut self.lesson.exercise
            && !current.attempt.exercise().moves(&session).is_empty()
        {
            let key = StoryKey::new(&self.moves.log, &session);
            current.story = known.filter(|(known, _)| *known == key).or(Some((key, OnceCell::new())));
        }
    }

    /// Returns whether the open exercise, if any, rules out an intent. A notice then says so.
    pub(super) fn refuses(&mut self, intent: &Intent) -> bool {
        let Some(exercise) = self.open_exercise() else { return false };
        let session = self.run.read();
        let is_allowed = match intent {
            Intent::Tool(Some(tool)) => exercise.can_afford(tool_verb(*tool), &session),
            Intent::Overlay(Some(Overlay::Faults)) | Intent::RandomFaults(_) => false,
            _ => true,
        };
        drop(session);
        self.report_unless(is_allowed)
    }

    /// Returns whether the open exercise, if any, rules out an interaction. A notice then says so.
    pub(super) fn refuses_interaction(&mut self, interaction: &Interaction) -> bool {
        let keeps_past =
            matches!(interaction, Interaction::Act(_) | Interaction::Select(_) | Interaction::Refuse(_));
        self.report_unless(keeps_past || self.open_exercise().is_none())
    }

    /// Returns whether the open exercise, if any, rules out one of the actions. A notice then says so.
    pub(super) fn refuses_actions(&mut self, actions: &[Action]) -> bool {
        let Some(exercise) = self.open_exercise() else { return false };
        let lang = self.environment.lang;
        let refusal = match actions {
            _ if self.attempt_state() == Some(AttemptState::SolutionShown) => {
                Some(strings::ATTEMPT_OVER.get(lang).to_owned())
            }
            [action] => exercise.refusal(action, &self.run.read(), lang),
            _ => return self.report_unless(false),
        };
        refusal.map(|reason| self.notice = Some(reason.into())).is_some()
    }

    pub(super) fn report_unless(&mut self, is_allowed: bool) -> bool {
        if !is_allowed {
            self.notice = Some(strings::MOVE_NOT_ALLOWED.get(self.environment.lang).to_owned().into());
        }
        !is_allowed
    }

    /// Closes the action menu and plays the effects after the user acts in an exercise.
    pub(super) fn on_exercise_action(&mut self) {
        if self.open_exercise().is_none() {
            return;
        }
        self.selection.shows_popover = false;
        self.layout.overlay.take_if(|overlay| *overlay == Overlay::Actions);
        self.player.stop();
        (self.lesson_code.sync_lesson)(self);
        self.play_to_next_stop();
    }

    /// Lets time pass in an exercise. Returns whether one was waiting for the user.
    pub(super) fn let_time_pass(&mut self) -> bool {
        let can_wait = self.attempt_state().is_some_and(AttemptState::can_wait);
        if let Some(current) = self.lesson.exercise.as_mut().filter(|_| can_wait) {
            self.run.edit(|session| current.attempt.wait(session));
            (self.notice, self.selection.shows_popover) = (None, false);
            self.play_to_next_stop();
        }
        can_wait
    }

    fn play_to_next_stop(&mut self) {
        let is_open = self.attempt_state().is_some_and(AttemptState::can_wait);
        if let Some(current) = self.lesson.exercise.as_mut().filter(|_| is_open) {
            current.will_play = true;
            (self.exercise_code.plan_attempt)(self, 0);
        }
    }

    /// Returns whether the attempt needs further frames to find its next stop.
    pub(super) fn is_planning(&self) -> bool {
        self.attempt().is_some_and(|(_, current)| current.attempt.is_planning())
    }

    /// Does one frame's share of the search for the next stop, and starts playback if that completes it.
    pub(super) fn plan_attempt(&mut self, frame_us: u64) {
        let Some((lesson, current)) = self.lesson.state.active().zip(self.lesson.exercise.as_mut()) else {
            return;
        };
        current.attempt.plan(&self.run.read(), frame_us);
        if !current.attempt.is_planning() && std::mem::take(&mut current.will_play) {
            let transition = self.run.handle.write(|session| current.attempt.transition(lesson, session));
            self.play_animation(transition);
        }
    }

    /// Returns whether the effects of the learner's own move are playing, or are about to.
    pub(super) fn is_playing_effects(&self) -> bool {
        matches!(self.attempt_state(), Some(AttemptState::Playing | AttemptState::Waiting(..)))
    }

    /// Stops the effects of a move where they are. Skipping them could pass a moment at which to act.
    pub(super) fn pause_effects(&mut self) {
        self.lesson.exercise.iter_mut().for_each(|current| current.will_play = false);
        self.pause();
        self.run.is_edited = true;
    }

    /// Pauses the effects of a move if the intent calls for it. Returns whether that is all that the intent does.
    pub(super) fn interrupt_effects(&mut self, intent: &Intent) -> bool {
        match intent {
            Intent::Select(Selection::Nothing)
            | Intent::Overlay(None)
            | Intent::Tool(None)
            | Intent::Tab(_) => {}
            _ => self.pause_effects(),
        }
        matches!(intent, Intent::TogglePlay | Intent::Pause)
    }

    /// Returns to the start of the exercise, with the full budget.
    pub(super) fn retry_exercise(&mut self) {
        let Some((lesson, current)) = self.lesson.state.lesson_mut().zip(self.lesson.exercise.as_mut())
        else {
            return;
        };
        current.attempt.restart();
        if let Err(error) = self.run.edit(|session| lesson.retry(session)) {
            self.lesson.state = LessonState::Failed(error.message(self.environment.lang));
        }
        (self.selection.tool, self.selection.shows_popover) = (None, false);
        self.on_cursor_moved(None);
        self.highlight_step_nodes();
    }

    /// Returns to the start of the exercise, and makes a move there.
    pub(super) fn retry_with(&mut self, action: Action) {
        self.retry_exercise();
        (self.lesson_code.sync_lesson)(self);
        self.apply_actions(&[action], None);
    }

    pub(super) fn show_hint(&mut self) {
        self.lesson.exercise.iter_mut().for_each(|current| current.attempt.show_hint());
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
