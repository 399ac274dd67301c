//! The lab page's state, and the handling of one input.
//!
//! Handlers, in the submodules, only change the state. Afterwards, [`publish`] compares it with the state
//! before and decides whether to refresh the panels, update the URL, render and request a frame.

mod beat_clip;
mod editing;
mod embed;
mod exercises;
pub mod figure;
mod gestures;
mod intents;
mod lesson_code;
mod lessons;
mod moves;
mod opening;
mod page_state;
mod player;
mod publish;
mod puzzle;
mod run_until;
pub mod script_api;
mod shortcuts;
mod views;

use std::cell::Ref;

use beat_clip::BeatClip;
use embed::Clip;
use faultscope_catalogue::places::Place;
use faultscope_core::NodeId;
use faultscope_framework::run::playback::Playback;
use faultscope_framework::run::session::Session;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_sim::RunSpec;
use figure::FigureState;
pub use lesson_code::ExerciseCode;
use lesson_code::{LESSONS, LessonCode, NO_LESSONS};
use lessons::CurrentLesson;
use moves::{LabNarrator, PendingStart, UserMoves};
use player::{AfterLoading, Player};
use publish::Cause;
pub use puzzle::PuzzleCode;
use puzzle::Stepping;

use crate::comparison::ComparisonRun;
use crate::effect::Effect;
use crate::highlight::Highlight;
use crate::input::{Environment, Input};
use crate::intent::{Intent, Selection, Tool};
use crate::layout::Layout;
use crate::lesson::{LessonOrigin, LessonState, RECORDER_PARAM};
use crate::live_region::LiveRegion;
use crate::notice::Notice;
use crate::panel_params;
use crate::session_handle::SessionHandle;
use crate::url::HistoryEntry;

/// The state of the lab page.
pub struct Controller {
    /// The facts about the browser. The page updates them before it sends an input.
    pub environment: Environment,
    run: DisplayedRun,
    comparison: Option<ComparisonRun>,
    player: Player,
    lesson: CurrentLesson,
    lesson_code: &'static LessonCode,
    /// The code of the exercises. After replacing it, send [`Intent::PanelLoaded`].
    pub exercise_code: ExerciseCode,
    /// The code of puzzles and of *Step by step*. After replacing it, send [`Intent::PanelLoaded`].
    pub puzzle_code: PuzzleCode,
    stepping: Stepping,
    moves: UserMoves,
    narrator: LabNarrator,
    selection: SelectionState,
    layout: Layout,
    /// The part of the run that an embed plays, or `None` on the full page.
    clip: Option<Clip>,
    /// The beats of a lesson that an embed plays instead, if any.
    beat_clip: Option<BeatClip>,
    /// The controls of an embed that is a figure.
    figure: Option<FigureState>,
    /// The place that the link names and the run with which it opens, for as long as that plays untouched.
    opening: Option<(Place, RunSpec)>,
    /// Whether the next run to open replaces one that was playing, with another variant, setting or seed.
    resumes_playback: bool,
    /// Whether the next run to open is the displayed one with such a change, and so stays in its view.
    is_reopening: bool,
    notice: Option<Notice>,
    live_region: LiveRegion,
    /// The effects of the input being handled.
    effects: Vec<Effect>,
}

/// The run on the page, and whether the input being handled has edited it.
struct DisplayedRun {
    /// Playback moves the cursor through this handle, since that is no edit.
    handle: SessionHandle,
    is_edited: bool,
}

impl DisplayedRun {
    fn read(&self) -> Ref<'_, Session> {
        self.handle.read()
    }

    /// Changes the session in a way that the panels and the URL must follow.
    fn edit<R>(&mut self, change: impl FnOnce(&mut Session) -> R) -> R {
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
    is_carried: bool,
    /// The fault that the next click or drag applies.
    pub tool: Option<Tool>,
}

impl SelectionState {
    fn select(&mut self, item: Selection, shows_popover: bool) {
        (self.item, self.shows_popover) = (item, shows_popover);
    }
}

impl Controller {
    /// Creates the controller of a page and opens its first run, as [`Controller::open`] does.
    pub fn new(
        run: SessionHandle,
        requested_lesson: Option<&str>,
        environment: Environment,
    ) -> (Self, Vec<Effect>) {
        let (mut controller, mut effects) =
            Self::with_exercise_code(ExerciseCode::default(), run, requested_lesson, environment);
        controller.puzzle_code = PuzzleCode::default();
        if controller.is_step_by_step() {
            effects.extend(controller.handle(Input::Intent(Intent::PanelLoaded)));
        }
        (controller, effects)
    }

    /// Like [`Controller::new`], for a page that loads the puzzles later, and perhaps the exercises.
    pub fn with_exercise_code(
        exercise_code: ExerciseCode,
        run: SessionHandle,
        requested_lesson: Option<&str>,
        environment: Environment,
    ) -> (Self, Vec<Effect>) {
        Self::with_lesson_code(&LESSONS, exercise_code, run, requested_lesson, environment)
    }

    /// Creates a controller on which no lesson can open, so that its page needs none of their code.
    pub fn without_lessons(run: SessionHandle, environment: Environment) -> (Self, Vec<Effect>) {
        Self::with_lesson_code(&NO_LESSONS, ExerciseCode::NOT_LOADED, run, None, environment)
    }

    fn with_lesson_code(
        lesson_code: &'static LessonCode,
        exercise_code: ExerciseCode,
        run: SessionHandle,
        requested_lesson: Option<&str>,
        environment: Environment,
    ) -> (Self, Vec<Effect>) {
        let view_mode = views::initial_mode(&run.read(), requested_lesson.is_some(), &environment);
        let clip = environment.is_embedded.then(|| Clip::new(&run.read()));
        let mut controller = Self {
            environment,
            run: DisplayedRun { handle: run.clone(), is_edited: false },
            comparison: None,
            player: Player::default(),
            lesson: CurrentLesson::default(),
            lesson_code,
            exercise_code,
            puzzle_code: PuzzleCode::NOT_LOADED,
            stepping: Stepping::default(),
            moves: UserMoves::default(),
            narrator: LabNarrator::default(),
            selection: SelectionState::default(),
            layout: Layout::new(view_mode),
            clip,
            beat_clip: None,
            figure: None,
            opening: None,
            resumes_playback: false,
            is_reopening: false,
            notice: None,
            live_region: LiveRegion::default(),
            effects: Vec::new(),
        };
        let effects = controller.open(run, requested_lesson);
        (controller, effects)
    }

    /// Displays the run that the URL names, with the lesson, panels and comparison of its link.
    /// `requested_lesson` is the id of a lesson to start if the link has none.
    pub fn open(&mut self, run: SessionHandle, requested_lesson: Option<&str>) -> Vec<Effect> {
        let before = self.snapshot();
        (self.run.handle, self.lesson, self.beat_clip) = (run, CurrentLesson::default(), None);
        self.reset_for_run();
        if !self.is_reopening {
            self.notice = None;
            self.player.is_new_link = self.run.read().page_state.is_empty();
        }
        self.open_view_for_link();
        (self.lesson_code.open_requested_lesson)(self, requested_lesson);
        self.restore_panels();
        self.leave_play_to_teach();
        self.open_comparison();
        // Dropping the file that a run needs acts like *Run*.
        let needs_file = self.run.read().settings().needs_file();
        let plays = needs_file && !self.environment.is_embedded && self.lesson.state == LessonState::About;
        let next = if plays { AfterLoading::Play } else { AfterLoading::Stay };
        let was_playing = self.restore_moves();
        self.start_loading(if was_playing { AfterLoading::Resume } else { next });
        self.start_opening();
        if std::mem::take(&mut self.resumes_playback) {
            self.play();
        }
        // A link that names only a lab or a variant has no run of its own.
        let is_named = self.environment.is_lab_link || views::is_default_run(&self.run.read());
        self.moves.pending_start =
            (is_named && !self.is_inspecting() && !self.stepping.is_on).then_some(PendingStart::Replace);
        self.prepare_play();
        self.publish(&before, Cause::Load);
        self.take_effects()
    }

    /// Handles an input and returns what the page must do.
    pub fn handle(&mut self, input: Input) -> Vec<Effect> {
        self.process(input);
        self.take_effects()
    }

    fn process(&mut self, input: Input) {
        let before = self.snapshot();
        let mut cause = self.cause_of(&input);
        self.live_region.has_evidence = self.shows_evidence();
        if cause == Cause::Request
            && !matches!(input, Input::Frame(_) | Input::Intent(Intent::AdjustSetting(..)))
        {
            self.moves.adjusted = None;
            self.player.slowed_us = 0;
        }
        match input {
            Input::Intent(intent) => self.on_intent(intent),
            Input::Shortcut(shortcut) => self.on_shortcut(shortcut),
            Input::Tap(target) => self.on_tap(target),
            Input::Cut(partition) => self.on_cut(partition),
            Input::NearMessage => self.player.slow_down(),
            Input::VerticalSwipe => self.on_vertical_swipe(),
            Input::TapPartition(id) => self.on_partition_tap(id),
            Input::DragNode { node, is_far } => self.on_node_drag(node, is_far),
            Input::NarratorLoaded(lab, text) => self.on_narrator_loaded(lab, text.as_deref()),
            Input::SetupOpened { starts_playback } => self.on_setup_opened(starts_playback),
            Input::HintFound(answer) => (self.puzzle_code.on_hint)(self, &answer),
            Input::DismissNotice => self.notice = None,
            Input::Frame(now_ms) => cause = self.on_frame(now_ms),
            Input::VisibilityChanged | Input::RefreshPanels => {}
            Input::LessonLoaded(id, text) => (self.lesson_code.on_lesson_loaded)(self, id, text),
            Input::LessonFailed(message) => self.lesson.state = LessonState::Failed(message),
        }
        self.prepare_play();
        self.continue_press();
        self.cancel_interrupted_loading();
        self.publish(&before, cause);
    }

    /// Starts a lesson whose text needed no fetching, as an input of its own, and returns all effects.
    fn take_effects(&mut self) -> Vec<Effect> {
        if let Some((id, text)) = self.lesson.available_text.take() {
            self.process(Input::LessonLoaded(id, Ok(text)));
        }
        std::mem::take(&mut self.effects)
    }

    /// Clears the state that refers to the previous run. The lesson is left alone, since it may have supplied
    /// the new one.
    fn reset_for_run(&mut self) {
        self.selection = SelectionState::default();
        (self.comparison, self.opening) = (None, None);
        self.player.stop();
        self.player.is_new_link = false;
        self.player.playback.reset_end_detection();
        self.stepping = Stepping::default();
        self.reset_moves();
        self.live_region.reset();
    }

    /// Displays another run in the current history entry.
    fn replace_run(&mut self, session: Session) {
        self.run.edit(|current| *current = session);
        self.reset_for_run();
    }

    /// Displays another run and pushes a history entry for it.
    fn push_run(&mut self, session: Session) {
        self.effects.push(Effect::ReplaceUrl(HistoryEntry::new(&self.run.read())));
        self.replace_run(session);
        self.store_panels();
        self.effects.push(Effect::PushUrl(HistoryEntry::new(&self.run.read())));
    }

    /// Restores the panels named in the run's link, leaving unspecified ones unchanged.
    fn restore_panels(&mut self) {
        let lab = self.run.read().lab();
        let (tab, overlay) = panel_params::parse(lab, self.run.read().panels());
        if let Some(Err(error)) = panel_params::experiment_index(lab, self.run.read().panels()) {
            self.notice = Some(error.message(self.environment.lang).into());
        }
        self.layout.tab = tab.unwrap_or(self.layout.tab);
        self.layout.overlay = overlay.filter(|_| !self.environment.is_embedded).or(self.layout.overlay);
        self.layout.is_recording |= self.run.read().panels().iter().any(|panel| panel == RECORDER_PARAM);
        self.store_panels();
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

    /// Returns whether playback is paced by what happens, rather than at [`Controller::speed`].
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
