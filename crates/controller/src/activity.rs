//! The interface between the controller and what the user is doing: playing, following a lesson, solving a puzzle or using a
//! figure.
//!
//! Exactly one [`Activity`] is open, and the controller passes every input to it. An activity sees only the
//! [`SharedState`]. For whatever it does not treat specially, it calls the functions of `handlers`, which call it back at the
//! points that this trait names.
//!
//! # Writing one
//!
//! - Read the run with `state.run.read()`. To add to it, call `handlers::editing::edit`. To move its cursor, send an intent such
//!   as [`Intent::StepForward`] to `handlers::intents::handle`, or use `state.run.edit`. Both jump. To animate the
//!   way, pass a `CursorTransition` to `handlers::playback::play_animation`.
//! - Define a type for what the panel's buttons ask. The page wraps it with [`Intent::for_activity`], and
//!   [`Activity::on_intent`] finds it with [`Intent::activity_request`].
//! - Define a type for what the panel shows. Compute it in [`Activity::update`], and return it from [`Activity::panel`].
//! - List the activity in [`activities`](crate::activities). Declare its module `pub` there, so that the page can name those two types.
//! - If it opens from *Play*, playback stops. Its panel leaves with `Intent::SwitchActivity(None)`, and it calls `state.play()`
//!   if the run should then go on.

use std::any::Any;
use std::rc::Rc;

use faultscope_framework::render::diagram::Board;
use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::playback::TickOutcome;
use faultscope_framework::run::view::View;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_scene::HitTarget;
use faultscope_sim::Action;

use crate::input::Input;
use crate::intent::Intent;
use crate::state::SharedState;
use crate::view::panels::exercise::{ExerciseRules, ExerciseView};

/// Creates an activity. A lazily loaded chunk exports one of these, and nothing else of its activity.
pub type Constructor = fn() -> Box<dyn Activity>;

/// What the user is doing on the lab page. Only [`on_intent`](Self::on_intent) is required.
pub trait Activity {
    /// Handles an intent. Pass any that the activity does not treat specially to `handlers::intents::handle`.
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent);

    /// Sees any other input first, such as a tap, except for a [frame](Self::begin_frame). Returns whether it needs no further
    /// handling.
    fn on_input(&mut self, _state: &mut SharedState, _input: &Input) -> bool {
        false
    }

    /// Runs a command of the embedding page, or returns `None` if it is not the activity's. An error is localised.
    fn on_command(
        &mut self,
        _state: &mut SharedState,
        _verb: &str,
        _argument: &str,
    ) -> Option<Result<(), String>> {
        None
    }

    /// Returns whether the user may apply these actions. If not, it also tells them why.
    fn permits(&mut self, _state: &mut SharedState, _actions: &[Action]) -> bool {
        true
    }

    /// Applies permitted actions in the activity's own way, as a puzzle does, where time stands still. Returns whether that
    /// has changed the run, or `None` to have them applied at the cursor as usual.
    fn apply_actions(&mut self, _state: &mut SharedState, _actions: &[Action]) -> Option<bool> {
        None
    }

    /// Returns whether the text view should list a hotspot with this effect.
    fn lists_hotspot(&self, _interaction: &Interaction) -> bool {
        true
    }

    /// Tells the user why a gesture was impossible.
    fn refuse(&mut self, state: &mut SharedState, reason: String) {
        state.notice = Some(reason.into());
    }

    /// Reacts to something that the shared handling is doing.
    fn on_event(&mut self, _state: &mut SharedState, _event: Event<'_>) {}

    /// Prepares an animation frame that covers `real_us` microseconds, and says who uses it.
    fn begin_frame(&mut self, _state: &mut SharedState, _real_us: u64) -> FrameUse {
        FrameUse::Playback
    }

    /// Returns whether the activity needs frames even while playback stands still.
    fn needs_frames(&self, _state: &SharedState) -> bool {
        false
    }

    /// Returns the index of the button whose press waits for the activity's [work](Self::work), if any. Other inputs then wait too,
    /// and [`Input::ResumePress`] follows the last slice.
    fn pending_press(&self) -> Option<usize> {
        None
    }

    /// Returns whether a forecast or a plan needs further [slices](Self::work).
    fn has_work(&self, state: &SharedState) -> bool {
        state.moves.narrated.is_forecasting()
    }

    /// Continues it for a bounded number of steps.
    fn work(&mut self, state: &mut SharedState) {
        if let Some(code) = state.narrator_code {
            (code.forecast_slice)(&mut state.moves.narrated);
        }
    }

    /// Brings the activity up to date at the end of an input, which may be a frame.
    fn update(&mut self, _state: &mut SharedState, _is_frame: bool) -> PanelChange {
        PanelChange::None
    }

    /// Returns the content of the activity's panel, as a type of its own. The page asks for that type with
    /// [`Controller::panel`](crate::Controller::panel).
    fn panel(&self) -> Option<&dyn Any> {
        None
    }

    /// Returns the text with which a fresh figure shows the same, or `None` at its first frame and on any other page.
    fn saved_state(&self, _state: &SharedState) -> Option<String> {
        None
    }

    /// Returns the exercise that restricts the user's actions, if the activity has exercises.
    fn exercise(&self) -> Option<&dyn ExercisePanel> {
        None
    }

    /// Returns what the diagram adds while time stands still.
    fn board(&self) -> Option<&Rc<Board>> {
        None
    }
}

/// Something that the shared handling tells the open activity.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// The user is about to make a move. It has these actions, or none if it changes a setting or the variant.
    BeforeMove(&'a [Action]),
    /// Their actions have been applied. [`Event::Edited`] follows.
    Acted,
    /// The run has been edited, by this move if any.
    Edited(Option<&'a MoveKind>),
    /// Another run is displayed.
    RunReplaced,
    /// The link's run, lesson or puzzle has loaded, and the screen should show these facts.
    ViewLinked(&'a View),
    /// An animation has reached its end, or has been stopped.
    AnimationEnded,
    /// Playback has had a frame of this many microseconds.
    Played(u64, TickOutcome),
    /// The panels are about to be rendered again.
    Refresh,
    /// Another activity is about to open.
    Closed,
}

/// Who uses an animation frame.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FrameUse {
    /// Playback advances.
    Playback,
    /// Playback waits for a plan, or for a forecast, which decides its pace.
    Wait,
    /// The activity has used it for a search.
    Search {
        /// Whether the search is complete.
        is_done: bool,
    },
}

/// How an input has changed an activity's panel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PanelChange {
    /// Nothing has changed that needs rendering at once.
    None,
    /// A text has changed.
    Text,
    /// A move has been made while time stands still, which the diagram animates.
    Move,
}

impl PanelChange {
    pub(crate) const fn text_if(has_changed: bool) -> Self {
        if has_changed { Self::Text } else { Self::None }
    }
}

/// The exercise of a lesson's current step. Each method returns nothing if the step has none, or is still playing.
pub trait ExercisePanel {
    /// Returns the state of the attempt.
    fn attempt_state(&self, state: &SharedState) -> Option<AttemptState>;
    /// Returns everything that the page shows of the exercise.
    fn view(&self, state: &SharedState) -> Option<ExerciseView>;
    /// Returns the nodes and messages to mark in the diagram while it waits for a move.
    fn targets(&self, state: &SharedState) -> &[HitTarget];
    /// Returns the rules that restrict the user's actions. Once the goal is reached, there are none.
    fn rules(&self, state: &SharedState) -> Option<ExerciseRules>;

    /// Returns whether the effects of the learner's own move are playing, or are about to.
    fn is_playing_effects(&self, state: &SharedState) -> bool {
        matches!(self.attempt_state(state), Some(AttemptState::Playing | AttemptState::Waiting(..)))
    }
}
