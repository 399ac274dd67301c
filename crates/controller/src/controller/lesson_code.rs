//! The ways into the code of lessons and exercises.
//!
//! A page downloads every function that it can reach. The controller calls these through pointers, so that a figure, which
//! never has a lesson, does not download them, and a lab draws its diagram before it has the exercises.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_sim::Action;

use super::Controller;
use crate::intent::LessonIntent;
use crate::live_region::LiveRegion;
use crate::strings;
use crate::view::panels::exercise::ExerciseView;

/// Pointers to the controller's methods of the same names, and to the live region's, which a figure's narrator replaces.
pub(super) struct LessonCode {
    pub(super) open_requested_lesson: fn(&mut Controller, Option<&str>),
    pub(super) on_lesson_loaded: fn(&mut Controller, &str, Result<String, String>),
    pub(super) on_lesson_intent: fn(&mut Controller, LessonIntent),
    pub(super) follow_beats: fn(&mut Controller) -> bool,
    pub(super) on_lesson_step_reached: fn(&mut Controller),
    pub(super) sync_lesson: fn(&mut Controller),
    pub(super) retry_with: fn(&mut Controller, Action),
    pub(super) show_only_exercise: fn(&mut Controller, &str) -> Result<(), String>,
    pub(super) open_beat_clip: fn(&mut Controller, &str) -> Result<(), String>,
    pub(super) report_ignored_actions: fn(&mut Controller),
    pub(super) announce_step: fn(&mut LiveRegion, &Session, Lang),
    pub(super) announce_summary: fn(&mut LiveRegion, &Session, Lang),
    pub(super) announce_throttled: fn(&mut LiveRegion, &Session, f64, Lang),
}

pub(super) static LESSONS: LessonCode = LessonCode {
    open_requested_lesson: Controller::open_requested_lesson,
    on_lesson_loaded: Controller::on_lesson_loaded,
    on_lesson_intent: Controller::on_lesson_intent,
    follow_beats: Controller::follow_beats,
    on_lesson_step_reached: Controller::on_lesson_step_reached,
    sync_lesson: Controller::sync_lesson,
    retry_with: Controller::retry_with,
    show_only_exercise: Controller::show_only_exercise,
    open_beat_clip: Controller::open_beat_clip,
    report_ignored_actions: Controller::report_ignored_actions,
    announce_step: LiveRegion::announce_step,
    announce_summary: LiveRegion::announce_summary,
    announce_throttled: LiveRegion::announce_throttled,
};

/// The behaviour of a page on which no lesson can open.
pub(super) static NO_LESSONS: LessonCode = LessonCode {
    open_requested_lesson: |_, _| (),
    on_lesson_loaded: |_, _, _| (),
    on_lesson_intent: |_, _| (),
    follow_beats: |_| false,
    on_lesson_step_reached: |_| (),
    sync_lesson: |_| (),
    retry_with: |_, _| (),
    show_only_exercise: |controller, _| {
        Err(strings::EXERCISE_NEEDS_LESSON.get(controller.environment.lang).to_owned())
    },
    open_beat_clip: |controller, _| {
        Err(strings::CLIP_NEEDS_LESSON.get(controller.environment.lang).to_owned())
    },
    report_ignored_actions: |_| (),
    announce_step: |_, _, _| (),
    announce_summary: |_, _, _| (),
    announce_throttled: |_, _, _, _| (),
};

/// Pointers to the controller's methods for exercises. The default has them all.
#[derive(Clone, Copy, Debug)]
pub struct ExerciseCode {
    pub(super) sync_exercise: fn(&mut Controller),
    pub(super) let_time_pass: fn(&mut Controller) -> bool,
    pub(super) refuses_actions: fn(&mut Controller, &[Action]) -> bool,
    pub(super) describe_exercise: fn(&Controller) -> Option<ExerciseView>,
    pub(super) plan_attempt: fn(&mut Controller, u64),
}

impl ExerciseCode {
    /// The behaviour until the panel that shows the task has loaded: an exercise takes no move, and its time stands still.
    pub const NOT_LOADED: Self = Self {
        sync_exercise: |_| (),
        let_time_pass: |controller| has_open_goal(controller),
        refuses_actions: |controller, _| controller.report_unless(!has_open_goal(controller)),
        describe_exercise: |_| None,
        plan_attempt: |_, _| (),
    };
}

impl Default for ExerciseCode {
    fn default() -> Self {
        Self {
            sync_exercise: Controller::sync_exercise,
            let_time_pass: Controller::let_time_pass,
            refuses_actions: Controller::refuses_actions,
            describe_exercise: Controller::describe_exercise,
            plan_attempt: Controller::plan_attempt,
        }
    }
}

fn has_open_goal(controller: &Controller) -> bool {
    controller.lesson.state.active().is_some_and(LessonProgress::has_open_goal)
}
