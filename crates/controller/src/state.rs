//! The state that the lab page's [activities](crate::activity) share: the run, playback, the selection and the layout.
//!
//! Its methods never call an activity. Those that must are in `handlers`.

pub(crate) mod beat_clip;
mod comparison;
pub(crate) mod embed;
mod exchange;
mod explanation;
pub(crate) mod lab_code;
pub(crate) mod lesson;
pub(crate) mod linked_view;
mod links;
pub(crate) mod moves;
mod opening;
pub(crate) mod page_state;
pub(crate) mod player;
pub(crate) mod reports;
pub(crate) mod views;

use std::cell::Ref;

use faultscope_catalogue::places::Place;
use faultscope_core::NodeId;
use faultscope_framework::run::playback::Playback;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_sim::RunSpec;

use self::beat_clip::BeatClip;
use self::embed::Clip;
pub use self::explanation::Explanation;
use self::lab_code::LabCode;
use self::lesson::CurrentLesson;
use self::moves::{LabNarrator, UserMoves};
use self::player::Player;
use crate::comparison::ComparisonRun;
use crate::effect::Effect;
use crate::highlight::Highlight;
use crate::input::Environment;
use crate::intent::{Overlay, Selection, Tool};
use crate::layout::Layout;
use crate::lesson::{LessonOrigin, LessonState};
use crate::live_region::LiveRegion;
use crate::narrator::NarratorCode;
use crate::notice::Notice;
use crate::panel_facts::PanelFacts;
use crate::session_handle::SessionHandle;
use crate::strings;
use crate::url::HistoryEntry;

/// The state of the lab page, apart from that of the open activity.
pub struct SharedState {
    /// The facts about the browser. The page updates them before it sends an input.
    pub environment: Environment,
    pub(crate) run: DisplayedRun,
    pub(crate) comparison: Option<ComparisonRun>,
    pub(crate) player: Player,
    pub(crate) lesson: CurrentLesson,
    pub(crate) moves: UserMoves,
    pub(crate) narrator: LabNarrator,
    /// What makes its sentences, once that has loaded.
    pub(crate) narrator_code: Option<&'static NarratorCode>,
    pub(crate) selection: SelectionState,
    pub(crate) layout: Layout,
    /// The part of the run that an embed plays, or `None` on the full page.
    pub(crate) clip: Option<Clip>,
    /// The beats of a lesson (sentences with their events) that an embed plays instead, if any.
    pub(crate) beat_clip: Option<BeatClip>,
    /// Whether the page is a figure.
    pub(crate) is_figure: bool,
    /// The id of the activity that the user has switched on in *Play*, such as *Step by step*.
    pub(crate) switch: Option<&'static str>,
    /// The run of a puzzle's position, and what the page shows of that. The displayed run may have left it for a replay.
    pub(crate) puzzle_link: Option<(RunSpec, View)>,
    /// The view of the opened link, until the page has restored it.
    pub(crate) linked_view: Option<View>,
    /// The section of the lab that the link names, such as *Play*, and the run with which it opens, for as long as that plays
    /// untouched.
    pub(crate) opening: Option<(Place, RunSpec)>,
    /// Whether the next run to open replaces one that was playing, with another variant, setting or seed.
    pub(crate) resumes_playback: bool,
    /// Whether the next run to open is the displayed one with such a change, and so stays in its view.
    pub(crate) is_reopening: bool,
    /// What the user has chosen within the tabs of *Inspect*.
    pub(crate) panel_facts: PanelFacts,
    pub(crate) notice: Option<Notice>,
    pub(crate) live_region: LiveRegion,
    /// `None` in a figure.
    lab_code: Option<&'static LabCode>,
    /// The effects of the input being handled.
    pub(crate) effects: Vec<Effect>,
}

/// The run on the page, and whether the input being handled has edited it.
pub(crate) struct DisplayedRun {
    /// Playback moves the cursor through this handle, since that is no edit.
    pub(crate) handle: SessionHandle,
    pub(crate) is_edited: bool,
}

impl DisplayedRun {
    pub(crate) fn read(&self) -> Ref<'_, Session> {
        self.handle.read()
    }

    /// Changes the session in a way that the panels and the URL must follow.
    pub(crate) fn edit<R>(&mut self, change: impl FnOnce(&mut Session) -> R) -> R {
        self.is_edited = true;
        self.handle.write(change)
    }
}

/// The items of the run that the user or the lesson points at.
#[derive(Debug, Default)]
pub struct SelectionState {
    /// The selected node or message.
    pub item: Selection,
    /// Whether the item was selected directly, which opens its popover.
    pub shows_popover: bool,
    /// The item hovered in a text or in the legend.
    pub highlight: Highlight,
    /// The nodes emphasised by the lesson.
    pub lesson_nodes: Vec<NodeId>,
    /// What is selected within the lab's own picture, in numbers that its view defines.
    pub in_picture: Vec<u32>,
    /// Whether `in_picture` is the first half of a drag, which any move ends.
    pub(crate) is_carried: bool,
    /// The violation whose causes are listed.
    pub(crate) explanation: Option<Explanation>,
    /// The fault that the next click or drag applies.
    pub tool: Option<Tool>,
}

impl SelectionState {
    pub(crate) fn select(&mut self, item: Selection, shows_popover: bool) {
        self.item = item;
        self.shows_popover = shows_popover;
    }
}

impl SharedState {
    /// Creates the state of a page that is about to open `run`.
    pub(crate) fn new(
        run: SessionHandle,
        requests_lesson: bool,
        environment: Environment,
        lab_code: Option<&'static LabCode>,
    ) -> Self {
        let view_mode = views::initial_mode(&run.read(), requests_lesson, &environment);
        let clip = environment.is_embedded.then(|| Clip::new(&run.read()));
        Self {
            environment,
            run: DisplayedRun { handle: run, is_edited: false },
            comparison: None,
            player: Player::default(),
            lesson: CurrentLesson::default(),
            moves: UserMoves::default(),
            narrator: LabNarrator::default(),
            narrator_code: None,
            selection: SelectionState::default(),
            layout: Layout::new(view_mode),
            clip,
            beat_clip: None,
            is_figure: false,
            switch: None,
            puzzle_link: None,
            linked_view: None,
            opening: None,
            resumes_playback: false,
            is_reopening: false,
            panel_facts: PanelFacts::default(),
            notice: None,
            live_region: LiveRegion::default(),
            lab_code,
            effects: Vec::new(),
        }
    }

    /// Clears the state that refers to the previous run. The lesson is left alone, since it may have supplied
    /// the new one.
    pub(crate) fn reset_for_run(&mut self) {
        self.selection = SelectionState::default();
        self.comparison = None;
        self.opening = None;
        self.player.stop();
        self.player.is_new_link = false;
        self.player.playback.reset_end_detection();
        self.switch = None;
        self.puzzle_link = None;
        self.reset_moves();
        self.live_region.reset();
    }

    /// Displays another run in the current history entry.
    pub(crate) fn replace_run(&mut self, session: Session) {
        self.run.edit(|current| *current = session);
        self.reset_for_run();
    }

    /// Displays another run and pushes a history entry for it.
    pub(crate) fn push_run(&mut self, session: Session) {
        self.effects.push(Effect::ReplaceUrl(HistoryEntry::new(&self.run.read())));
        self.replace_run(session);
        self.store_panels();
        self.effects.push(Effect::PushUrl(HistoryEntry::new(&self.run.read())));
    }

    pub(crate) fn report_rejection(&mut self, error: &OpenError) {
        let lang = self.environment.lang;
        self.notice = Some(format!("{}: {}", strings::ACTION_REJECTED.get(lang), error.message(lang)).into());
    }

    /// Closes the selection's menu. Its popover would cover a move's effects, and a phone's sheet the narrator.
    pub(crate) fn close_menu(&mut self) {
        self.selection.shows_popover = false;
        if self.layout.overlay == Some(Overlay::Actions) {
            self.layout.overlay = None;
        }
    }

    /// Returns the displayed run.
    pub const fn session(&self) -> &SessionHandle {
        &self.run.handle
    }

    /// Returns the second run of the comparison, if any.
    pub const fn comparison(&self) -> Option<&ComparisonRun> {
        self.comparison.as_ref()
    }

    /// Returns the state of playback.
    pub const fn playback(&self) -> &Playback {
        &self.player.playback
    }

    /// Returns whether playback is paced by what happens, rather than at [`Self::speed`].
    pub const fn is_paced(&self) -> bool {
        self.player.is_paced()
    }

    /// Returns the playback speed, on the scale of [`crate::speed`].
    pub const fn speed(&self) -> i32 {
        self.player.speed
    }

    /// Returns the content of the lesson panel.
    pub const fn lesson_state(&self) -> &LessonState {
        &self.lesson.state
    }

    /// Returns where the open lesson came from.
    pub const fn lesson_origin(&self) -> LessonOrigin {
        match (&self.lesson.recorded_run, &self.lesson.user_text) {
            (Some(_), _) => LessonOrigin::Recorder,
            (None, Some(_)) => LessonOrigin::User,
            (None, None) => LessonOrigin::BuiltIn,
        }
    }

    /// Returns the selected and highlighted items.
    pub const fn selection(&self) -> &SelectionState {
        &self.selection
    }

    /// Returns the panels that the user has opened.
    pub const fn layout(&self) -> &Layout {
        &self.layout
    }

    /// Returns the notice at the top of the page, if any.
    pub const fn notice(&self) -> Option<&Notice> {
        self.notice.as_ref()
    }

    /// Returns the announcements for screen readers.
    pub const fn live_region(&self) -> &LiveRegion {
        &self.live_region
    }

    /// Returns whether a lesson shows the operator's dashboard in place of the diagram.
    pub fn is_on_call(&self) -> bool {
        self.lesson.state.active().is_some_and(LessonProgress::is_diagram_hidden)
    }
}
