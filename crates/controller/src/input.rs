//! What the controller learns from outside: events, and facts about the browser.

use faultscope_core::NodeId;
use faultscope_lab::i18n::Lang;
use faultscope_sim::Action;

use crate::intent::{Intent, Selection};
use crate::progress::CompletedLessons;
use crate::shortcuts::Shortcut;
use crate::worker::request::Response;

/// An event that the controller handles.
#[derive(Clone, Debug, PartialEq)]
pub enum Input {
    /// A request from a component.
    Intent(Intent),
    /// A key press, whose intent depends on the state.
    Shortcut(Shortcut),
    /// A click or tap on the diagram.
    Tap(Selection),
    /// A line drawn across the diagram, with the partition that it makes, if any.
    Cut(Option<Action>),
    /// A movement of the mouse near a message in flight.
    NearMessage,
    /// A swipe that draws no line, because it may be meant to scroll.
    VerticalSwipe,
    /// A click or tap on the line of the partition with this id.
    TapPartition(u32),
    /// The end of a node's drag.
    DragNode {
        /// The dragged node.
        node: NodeId,
        /// Whether it was taken far enough from its place, and from the other nodes, to be isolated.
        is_far: bool,
    },
    /// The user has come from the editor of the displayed run's setup.
    SetupOpened {
        /// Whether they asked to play it.
        starts_playback: bool,
    },
    /// The worker's answer to [`PuzzleView::hint_request`](crate::puzzle::PuzzleView::hint_request).
    HintFound(Response),
    /// The user closed the notice.
    DismissNotice,
    /// An animation frame, with its timestamp in milliseconds. Only frames advance playback.
    Frame(f64),
    /// The turn of the next slice of a forecast or a plan.
    Slice,
    /// The slices for which a [pending press](crate::Controller::pending_press) has waited are done. The controller sends this itself.
    ResumePress,
    /// [`Environment::is_hidden`] has changed.
    VisibilityChanged,
    /// The window has lost the focus, as it does when the user turns to the address bar.
    Blurred,
    /// The panels must re-render, because the delay of [`Effect::ScheduleRefresh`](crate::Effect::ScheduleRefresh)
    /// has passed or their size has changed.
    RefreshPanels,
    /// The id of a lesson and its text, or the path of the file that could not be fetched.
    LessonLoaded(&'static str, Result<String, String>),
    /// The id of a lab and the text of its narrator's file, or `None` if that could not be fetched.
    NarratorLoaded(&'static str, Option<String>),
    /// A teacher's puzzle is invalid, or the code of an embed's script API failed to load, with this message.
    LessonFailed(String),
}

/// The facts about the browser and the user's device that the controller depends on.
#[derive(Clone, Debug, Default)]
pub struct Environment {
    /// The language of notices and announcements.
    pub lang: Lang,
    /// Whether the page is in another site's frame, or is the home page's figure. Read only when the controller is created.
    pub is_embedded: bool,
    /// Whether the user left the *Inspect* drawer open. Read only when the controller is created.
    pub prefers_inspect: bool,
    /// Whether the URL names a lab but no run. Read only when a run is opened.
    pub is_lab_link: bool,
    /// Whether it also asks for *Play*. Read only when a run is opened.
    pub is_play_link: bool,
    /// Whether the page has the phone layout.
    pub is_phone: bool,
    /// Whether the tab is hidden or the embed is out of view, which suspends playback.
    pub is_hidden: bool,
    /// Whether transitions jump to their end.
    pub prefers_reduced_motion: bool,
    /// The time of the input, in milliseconds from an arbitrary start. Frames do not update it.
    pub input_time_ms: f64,
    /// The lessons that the user has completed on this device.
    pub completed_lessons: CompletedLessons,
    /// The challenges that the user has met on this device.
    pub met_challenges: CompletedLessons,
}
