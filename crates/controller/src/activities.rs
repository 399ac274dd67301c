//! The list of the lab page's [activities](crate::activity).
//!
//! To add one, write a module that implements [`Activity`], and list it in `ACTIVITIES`. The page then needs its side panel,
//! in `src/pages/lab/side_panels.rs`.

mod exercises;
pub(crate) mod figure;
mod lessons;
mod narration;
mod pacing;
mod play;
mod puzzle;

use crate::activity::{Activity, Constructor};
use crate::handlers::intents;
use crate::input::Input;
use crate::intent::Intent;
use crate::narrator::{NarratorCode, PLAY_NARRATOR};
use crate::puzzle::STEPS_PARAM;
use crate::state::SharedState;

/// The id of a puzzle.
pub const PUZZLE: &str = "puzzle";
/// The id of *Step by step*.
pub const STEP_BY_STEP: &str = STEPS_PARAM;
/// The id of *Play*.
pub const PLAY: &str = "play";
/// The id of lessons with their exercises, and of the list of lessons.
pub const LESSONS: &str = "lessons";

/// The activities of any page but a figure. The first that applies is open.
pub(crate) static ACTIVITIES: &[Registration] = &[
    Registration { id: PUZZLE, opens: Opens::When(SharedState::has_puzzle), create: || Box::new(Loading) },
    Registration { id: STEP_BY_STEP, opens: Opens::BySwitch, create: || Box::new(Loading) },
    Registration {
        id: PLAY,
        opens: Opens::When(SharedState::shows_play_panel),
        create: || Box::<play::Play>::default(),
    },
    Registration { id: LESSONS, opens: Opens::When(|_| true), create: || Box::new(lessons::Lessons) },
];

/// An entry in the list of activities.
pub(crate) struct Registration {
    /// The name by which the page finds its side panel.
    pub(crate) id: &'static str,
    pub(crate) opens: Opens,
    /// Creates the activity or, if its code is in [`LoadedActivities`], what stands in for it until that has loaded.
    pub(crate) create: Constructor,
}

/// When an activity is open.
pub(crate) enum Opens {
    /// While the state meets this condition.
    When(fn(&SharedState) -> bool),
    /// In place of *Play*, once [`Intent::SwitchActivity`] has named it. The run's link then has its id among the panels.
    BySwitch,
}

impl Registration {
    pub(crate) fn applies(&self, state: &SharedState) -> bool {
        match self.opens {
            Opens::When(condition) => condition(state),
            Opens::BySwitch => state.switched_activity() == Some(self.id),
        }
    }

    /// Returns whether a link with these panels switches the activity on.
    pub(crate) fn is_linked(&self, panels: &[String]) -> bool {
        matches!(self.opens, Opens::BySwitch) && panels.iter().any(|panel| panel == self.id)
    }
}

/// The constructors of the activities whose code is downloaded on demand, with their ids. Each chunk adds its own.
#[derive(Clone, Debug, Default)]
pub struct LoadedActivities {
    constructors: Vec<(&'static str, Constructor)>,
    pub(crate) narrator_code: Option<&'static NarratorCode>,
}

impl LoadedActivities {
    /// Returns all of them, for a program that loads nothing on demand.
    pub fn all() -> Self {
        let mut all = Self::default();
        all.add_exercises();
        all.add_narrator();
        all.add_puzzles();
        all
    }

    /// Adds the sentences of *Play*.
    pub fn add_narrator(&mut self) {
        self.narrator_code = Some(&PLAY_NARRATOR);
    }

    /// Adds lessons with their exercises.
    pub fn add_exercises(&mut self) {
        self.constructors.push((LESSONS, || Box::<exercises::Exercises>::default()));
    }

    /// Adds puzzles and *Step by step*, which are the same type.
    pub fn add_puzzles(&mut self) {
        let create: Constructor = || Box::<puzzle::Game>::default();
        self.constructors.extend([(PUZZLE, create), (STEP_BY_STEP, create)]);
    }

    pub(crate) fn get(&self, id: &str) -> Option<Constructor> {
        self.constructors.iter().find(|(loaded, _)| *loaded == id).map(|(_, create)| *create)
    }
}

/// Stands in for an activity whose code has yet to load, and takes no move.
pub(crate) struct Loading;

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
