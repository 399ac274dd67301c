//! The [activities](crate::activity) of the lab page, and the choice among them.
//!
//! To add one, write a module that implements [`Activity`], and say in `choose` when it is open.

mod exercises;
pub(crate) mod figure;
mod lessons;
mod play;
mod puzzle;

use crate::activity::{Activity, Constructor};
use crate::handlers::intents;
use crate::input::Input;
use crate::intent::Intent;
use crate::state::SharedState;

/// Creates the activity of lessons with their exercises.
pub fn exercises() -> Box<dyn Activity> {
    Box::new(exercises::Exercises::default())
}

/// Creates the activity of puzzles and of *Step by step*.
pub fn puzzles() -> Box<dyn Activity> {
    Box::new(puzzle::Game::default())
}

/// The activities whose code loads on demand. Each is `None` until it has.
#[derive(Clone, Copy, Debug, Default)]
pub struct LoadedActivities {
    /// The function [`exercises()`].
    pub exercises: Option<Constructor>,
    /// The function [`puzzles`].
    pub puzzles: Option<Constructor>,
}

impl LoadedActivities {
    /// Returns all of them, for a program that loads nothing on demand.
    pub fn all() -> Self {
        Self { exercises: Some(exercises), puzzles: Some(puzzles) }
    }
}

/// The activity that should be open.
#[derive(Clone, Copy)]
pub(crate) struct Choice {
    /// The open activity stays for as long as this is the same.
    pub(crate) name: &'static str,
    pub(crate) create: Constructor,
}

impl Choice {
    pub(crate) const LOADING: Self = Self { name: "loading", create: || Box::new(Loading) };
}

/// Chooses the activity of any page but a figure.
pub(crate) fn choose(state: &SharedState, loaded: LoadedActivities) -> Choice {
    if state.is_step_by_step() {
        loaded.puzzles.map_or(Choice::LOADING, |create| Choice { name: "puzzles", create })
    } else if state.shows_play_panel() {
        Choice { name: "play", create: || Box::new(play::Play::default()) }
    } else if let Some(create) = loaded.exercises {
        Choice { name: "exercises", create }
    } else {
        Choice { name: "lessons", create: || Box::new(lessons::Lessons) }
    }
}

/// Stands in for an activity whose code has yet to load, and takes no move.
struct Loading;

impl Activity for Loading {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if !matches!(intent, Intent::Act(_) | Intent::ActAndPlay(_) | Intent::TogglePlay) {
            intents::handle(self, state, intent);
        }
    }

    fn on_input(&mut self, _: &mut SharedState, input: &Input) -> bool {
        matches!(input, Input::Tap(_))
    }
}
