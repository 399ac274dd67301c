//! What the controller asks the page to do.

use faultscope_lab::Lab;
use faultscope_sim::RunSpec;

use crate::intent::Intent;
use crate::panes::Pane;
use crate::progress::CompletedLessons;
use crate::session_handle::SessionHandle;
use crate::url::HistoryEntry;

/// A request to the page, which performs the effects of one input in order.
pub enum Effect {
    /// Renders the page from the controller's state, and then paints the canvases.
    Render,
    /// Paints the canvases at once, without waiting for a render.
    Paint,
    /// Sends [`Input::Frame`](crate::Input::Frame) at the next animation frame.
    RequestFrame,
    /// Withdraws the request for a frame.
    CancelFrame,
    /// Sends [`Input::Slice`](crate::Input::Slice) in a task of its own.
    RequestSlice,
    /// Sends [`Input::RefreshPanels`](crate::Input::RefreshPanels) shortly, unless that is already scheduled.
    ScheduleRefresh,
    /// Reports that the panels are up to date, which cancels a scheduled refresh.
    PanelsRefreshed,
    /// Writes the displayed run to the current history entry once it has stopped changing.
    ScheduleUrlUpdate,
    /// Replaces the current history entry at once, which cancels a scheduled update.
    ReplaceUrl(HistoryEntry),
    /// Adds a history entry.
    PushUrl(HistoryEntry),
    /// Adds a history entry for a run and passes it to [`Controller::open`](crate::Controller::open).
    ShowRun(SessionHandle),
    /// Passes on an intent that affects the whole application.
    Forward(Intent),
    /// Fetches a lesson, given the lab's id and its own, and answers with
    /// [`Input::LessonLoaded`](crate::Input::LessonLoaded).
    FetchLesson(&'static str, &'static str),
    /// Fetches the narrator of the lab with this id, and answers with [`Input::NarratorLoaded`](crate::Input::NarratorLoaded).
    FetchNarrator(&'static str),
    /// Records these challenges as met.
    StoreMetChallenges(CompletedLessons),
    /// Records the lab's lesson with this id as completed.
    StoreCompletedLesson(&'static Lab, &'static str),
    /// Records whether labs should open with the *Inspect* drawer.
    StorePrefersInspect(bool),
    /// Moves the keyboard focus to the options of the lesson's question, without choosing one.
    FocusQuestion,
    /// Collapses or expands a pane.
    TogglePane(Pane),
    /// Marks steps of a run in the space-time diagram.
    MarkSteps(Vec<u64>, Box<RunSpec>),
}
