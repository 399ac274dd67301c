//! The lab page's state, and the handling of one input.
//!
//! The open [activity](crate::activity) and the handlers only change the state. Afterwards, [`publish`] compares it with the
//! state before, and decides whether to refresh the panels, update the URL, render and request a frame.
//!
//! ```
//! use faultscope_controller::activities::LoadedActivities;
//! use faultscope_controller::intent::Intent;
//! use faultscope_controller::session_handle::SessionHandle;
//! use faultscope_controller::{Controller, Effect, Environment, Input};
//!
//! let run = SessionHandle::new(faultscope_catalogue::open("raft:basic;r1;s1;t10").unwrap());
//! let (mut controller, _) = Controller::new(run, None, Environment::default(), LoadedActivities::all());
//!
//! let effects = controller.handle(Input::Intent(Intent::AdjustSetting("servers", "3".to_owned())));
//! assert_eq!(controller.state.session().read().world().servers().count(), 3);
//! assert!(effects.iter().any(|effect| matches!(effect, Effect::Render)));
//! ```

mod publish;
pub mod script_api;

use std::any::Any;
use std::collections::VecDeque;
use std::rc::Rc;

use faultscope_framework::render::diagram::{Board, TextView};
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::diagram::MAX_SIZE;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::block::Figure;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::narrator::SLICE_STEPS;
use faultscope_scene::HitTarget;
use faultscope_sim::RunSpec;

use self::publish::Cause;
use crate::activities::figure::LiveFigure;
use crate::activities::{ACTIVITIES, LoadedActivities, Loading, Registration};
use crate::activity::{Activity, Event};
use crate::effect::Effect;
use crate::figure::FigureView;
use crate::handlers::{gestures, playback, shortcuts};
use crate::input::{Environment, Input};
use crate::intent::{Intent, Tab};
use crate::lesson::LessonState;
use crate::panel_facts::PanelFacts;
use crate::puzzle::{PuzzlePanel, PuzzleView};
use crate::session_handle::SessionHandle;
use crate::state::lab_code::LAB_CODE;
use crate::state::lesson::CurrentLesson;
use crate::state::moves::PendingStart;
use crate::state::player::AfterLoading;
use crate::state::{SharedState, views};
use crate::view::panels::exercise::{ExerciseRules, ExerciseView};
use crate::view_mode::ViewMode;

/// The state of the lab page.
pub struct Controller {
    /// What all activities share.
    pub state: SharedState,
    /// The activities whose code has loaded. After changing it, send [`Intent::PanelLoaded`].
    pub loaded: LoadedActivities,
    activity: Box<dyn Activity>,
    /// The id with which the activity is registered.
    activity_id: &'static str,
    /// Whether it comes from `loaded`, and so has replaced its stand-in.
    is_loaded_activity: bool,
    /// Whether the page has been asked for a slice that has not yet come.
    is_slice_pending: bool,
    /// The inputs that have come while a press was pending, oldest first. Nothing then depends on the speed of the slices.
    waiting_inputs: VecDeque<Input>,
    /// Empty for a figure, which never changes its activity, and so does not download the others.
    registrations: &'static [Registration],
}

impl Controller {
    /// Creates the controller of any page but a figure, and opens its first run as [`Controller::open`] does.
    pub fn new(
        run: SessionHandle,
        requested_lesson: Option<&str>,
        environment: Environment,
        loaded: LoadedActivities,
    ) -> (Self, Vec<Effect>) {
        let state = SharedState::new(run.clone(), requested_lesson.is_some(), environment, Some(&LAB_CODE));
        let mut controller = Self { loaded, registrations: ACTIVITIES, ..Self::without_activity(state) };
        let effects = controller.open(run, requested_lesson);
        (controller, effects)
    }

    /// Creates the controller of a figure, at rest in its first frame or as a [saved state](Self::saved_state) has it. `run` is a
    /// handle to its start.
    pub fn for_figure(
        run: SessionHandle,
        figure: Rc<Figure>,
        saved_state: Option<&str>,
        environment: Environment,
    ) -> (Self, Vec<Effect>) {
        let requests_lesson = false;
        let lab_code = None;
        let state = SharedState::new(run.clone(), requests_lesson, environment, lab_code);
        let mut controller = Self::without_activity(state);
        let mut effects = controller.open(run, None);
        let before = controller.snapshot();
        controller.activity = Box::new(LiveFigure::new(&mut controller.state, figure, saved_state));
        controller.publish(&before, Cause::Load);
        effects.extend(controller.take_effects());
        (controller, effects)
    }

    fn without_activity(state: SharedState) -> Self {
        Self {
            state,
            loaded: LoadedActivities::default(),
            activity: Box::new(Loading),
            activity_id: "",
            is_loaded_activity: false,
            is_slice_pending: false,
            waiting_inputs: VecDeque::new(),
            registrations: &[],
        }
    }

    /// Displays the run that the URL names, with the lesson, panels and comparison of its link.
    /// `requested_lesson` is the id of a lesson to start if the link has none.
    pub fn open(&mut self, run: SessionHandle, requested_lesson: Option<&str>) -> Vec<Effect> {
        self.finish_pending_press();
        let before = self.snapshot();
        let state = &mut self.state;
        state.run.handle = run;
        state.lesson = CurrentLesson::default();
        state.beat_clip = None;
        state.reset_for_run();
        state.linked_view = Some(state.run.handle.read().view().clone());
        self.activity.on_event(state, Event::RunReplaced);
        let is_reopened = state.is_reopening;
        if is_reopened {
            state.panel_facts.remove(Tab::SpaceTime.facts());
        } else {
            state.panel_facts = PanelFacts::from_view(state.run.handle.read().view());
            state.notice = None;
            state.player.is_new_link = state.run.read().page_state.is_empty();
        }
        let linked = self.registrations.iter().find(|entry| entry.is_linked(state.run.read().panels()));
        state.open_view_for_link(linked.map(|entry| entry.id));
        state.open_requested_lesson(requested_lesson);
        state.restore_mode();
        state.restore_panels();
        state.leave_play_to_teach();
        state.open_comparison();
        self.select_activity();
        self.start_opened_run();
        self.publish(&before, Cause::Load);
        // Its history entry was made from the run alone, without the panels that have stayed open.
        if is_reopened {
            self.state.effects.push(Effect::ScheduleUrlUpdate);
        }
        self.take_effects()
    }

    /// Loads the run up to its link's cursor, and decides what plays then.
    fn start_opened_run(&mut self) {
        let state = &mut self.state;
        // Dropping the file that a run needs acts like *Run*.
        let needs_file = state.run.read().settings().needs_file();
        let plays = needs_file && !state.environment.is_embedded && state.lesson.state == LessonState::About;
        let was_playing = state.restore_moves();
        let next = match (was_playing, plays) {
            (true, _) => AfterLoading::Resume,
            (false, true) => AfterLoading::Play,
            (false, false) => AfterLoading::Stay,
        };
        playback::start_loading(&mut *self.activity, state, next);
        state.start_opening();
        if std::mem::take(&mut state.resumes_playback) {
            state.play();
        }
        // A link that names only a lab or a variant has no run of its own.
        let is_named = state.environment.is_lab_link || views::is_default_run(&state.run.read());
        if is_named && !state.is_inspecting() && state.switch.is_none() {
            state.moves.pending_start = Some(PendingStart::Replace);
        }
    }

    /// Handles an input and returns what the page must do.
    pub fn handle(&mut self, input: Input) -> Vec<Effect> {
        match input {
            Input::Slice => {
                self.is_slice_pending = false;
                self.run_slice();
            }
            Input::Frame(_) | Input::RefreshPanels => self.process(input),
            _ if self.pending_press().is_some() => self.waiting_inputs.push_back(input),
            _ => self.process(input),
        }
        self.take_effects()
    }

    /// Continues the activity's work, or else the preparation of the link.
    fn run_slice(&mut self) {
        if self.activity.has_work(&self.state) {
            self.activity.work(&mut self.state);
            // Only the last slice changes what is shown.
            if !self.activity.has_work(&self.state) {
                self.process(Input::Slice);
            }
        } else if let Some(run) = self.run_with_due_link() {
            run.write(|session| session.prepare_link(session.step_budget(SLICE_STEPS)));
            // A figure's saved state has lacked its fingerprint so far.
            if self.run_with_due_link().is_none() && self.saved_state().is_some() {
                self.state.effects.extend([Effect::ScheduleUrlUpdate, Effect::Render]);
            }
        }
        if self.pending_press().is_some() && !self.activity.has_work(&self.state) {
            self.process(Input::ResumePress);
        }
        while self.pending_press().is_none()
            && let Some(input) = self.waiting_inputs.pop_front()
        {
            self.process(input);
        }
    }

    /// Runs the remaining slices of a pending press at once, before a request that cannot wait.
    fn finish_pending_press(&mut self) {
        while self.pending_press().is_some() {
            self.run_slice();
        }
    }

    /// Returns the run of *Play* or a figure whose link will need steps that have not been simulated. That could take several frames.
    fn run_with_due_link(&self) -> Option<&SessionHandle> {
        let state = &self.state;
        let is_linked = state.is_figure || (state.shows_play_panel() && state.opening.is_none());
        let second = state.comparison.as_ref().filter(|_| state.is_figure).map(|second| &second.handle);
        std::iter::once(&state.run.handle)
            .chain(second)
            .find(|run| is_linked && !run.read().is_link_prepared())
    }

    fn process(&mut self, input: Input) {
        self.select_activity();
        let before = self.snapshot();
        let mut cause = self.cause_of(&input);
        let activity = &mut *self.activity;
        let state = &mut self.state;
        state.live_region.has_evidence = state.shows_evidence();
        if cause == Cause::Request
            && !matches!(input, Input::Frame(_) | Input::Intent(Intent::AdjustSetting(..)))
        {
            state.moves.adjusted = None;
            state.player.slowed_us = 0;
            state.lesson.links_playing_step = false;
        }
        match input {
            Input::Frame(now_ms) => cause = playback::on_frame(activity, state, now_ms).into(),
            Input::Intent(intent) => activity.on_intent(state, intent),
            _ if activity.on_input(state, &input) => {}
            Input::Shortcut(shortcut) => shortcuts::on_shortcut(activity, state, shortcut),
            Input::Tap(target) => gestures::on_tap(activity, state, target),
            Input::Cut(partition) => gestures::on_cut(activity, state, partition),
            Input::NearMessage => state.player.slow_down(),
            Input::VerticalSwipe => gestures::on_vertical_swipe(activity, state),
            Input::TapPartition(id) => gestures::on_partition_tap(activity, state, id),
            Input::DragNode { node, is_far } => gestures::on_node_drag(activity, state, node, is_far),
            Input::NarratorLoaded(lab, text) => state.on_narrator_loaded(lab, text.as_deref()),
            Input::SetupOpened { starts_playback } => self.on_setup_opened(starts_playback),
            Input::Blurred => state.link_present_moment(),
            Input::DismissNotice => state.notice = None,
            Input::LessonFailed(message) => state.lesson.state = LessonState::Failed(message),
            Input::Slice | Input::VisibilityChanged | Input::RefreshPanels => {}
            // The activity that asked for these has been closed since.
            Input::HintFound(_) | Input::LessonLoaded(..) | Input::ResumePress => {}
        }
        self.state.cancel_interrupted_loading();
        self.publish(&before, cause);
    }

    fn on_setup_opened(&mut self, starts_playback: bool) {
        self.activity.on_intent(&mut self.state, Intent::SetViewMode(ViewMode::Play));
        self.state.moves.narrated.log.is_own_setup = true;
        self.state.moves.narrated.forget_story();
        if starts_playback {
            self.activity.on_intent(&mut self.state, Intent::Play);
        }
    }

    /// Opens the activity that suits the state, unless it is open. Returns whether that is another.
    fn select_activity(&mut self) -> bool {
        self.state.narrator_code = self.state.narrator_code.or(self.loaded.narrator_code);
        let Some(entry) = self.registrations.iter().find(|entry| entry.applies(&self.state)) else {
            return false;
        };
        let loaded = self.loaded.get(entry.id);
        if entry.id == self.activity_id && loaded.is_some() == self.is_loaded_activity {
            return false;
        }
        self.activity.on_event(&mut self.state, Event::Closed);
        self.activity = loaded.unwrap_or(entry.create)();
        self.activity_id = entry.id;
        self.is_loaded_activity = loaded.is_some();
        true
    }

    /// Starts a lesson whose text needed no fetching, as an input of its own, and returns all effects.
    fn take_effects(&mut self) -> Vec<Effect> {
        if let Some((id, text)) = self.state.lesson.available_text.take() {
            self.process(Input::LessonLoaded(id, Ok(text)));
        }
        let has_work = self.activity.has_work(&self.state) || self.run_with_due_link().is_some();
        if has_work && !std::mem::replace(&mut self.is_slice_pending, true) {
            self.state.effects.push(Effect::RequestSlice);
        }
        std::mem::take(&mut self.state.effects)
    }

    /// Returns the id with which the open activity is [registered](crate::activities). A figure's is empty.
    pub const fn activity_id(&self) -> &'static str {
        self.activity_id
    }

    /// Returns the index of the button that has been pressed, while slices have yet to find its moves.
    pub fn pending_press(&self) -> Option<usize> {
        self.activity.pending_press()
    }

    /// Returns the content of the open activity's panel, if it is a `T`.
    pub fn panel<T: Any>(&self) -> Option<&T> {
        self.activity.panel()?.downcast_ref()
    }

    /// Returns the controls and sentences of a figure, or `None` for any other page.
    pub fn figure_view(&self) -> Option<&FigureView> {
        self.panel()
    }

    /// Returns the text with which a fresh figure shows the same, or `None` at its first frame and on any other page.
    pub fn saved_state(&self) -> Option<String> {
        self.activity.saved_state(&self.state)
    }

    /// Returns the state of the current exercise, if there is one.
    pub fn attempt_state(&self) -> Option<AttemptState> {
        self.activity.exercise()?.attempt_state(&self.state)
    }

    /// Returns everything that the page shows of the current exercise, if there is one.
    pub fn exercise_view(&self) -> Option<ExerciseView> {
        self.activity.exercise()?.view(&self.state)
    }

    /// Returns the nodes and messages to mark in the diagram while an exercise waits for a move.
    pub fn move_targets(&self) -> &[HitTarget] {
        self.activity.exercise().map_or(&[], |exercise| exercise.targets(&self.state))
    }

    /// Returns the exercise that restricts the user's actions. Once its goal is reached, it no longer does.
    pub fn exercise_rules(&self) -> Option<ExerciseRules> {
        self.activity.exercise()?.rules(&self.state)
    }

    /// Returns the content of the panel of a puzzle or of *Step by step*, once the code has loaded.
    pub fn puzzle_view(&self) -> Option<Rc<PuzzleView>> {
        Some(self.panel::<PuzzlePanel>()?.view.clone())
    }

    /// Returns what the diagram adds while time stands still.
    pub fn board(&self) -> Option<&Rc<Board>> {
        self.activity.board()
    }

    /// Returns the user's run while it wins the open puzzle.
    pub fn puzzle_solution(&self) -> Option<&RunSpec> {
        self.panel::<PuzzlePanel>()?.solution.as_ref()
    }

    /// Returns the user's moves in the open puzzle, [as text](faultscope_lesson::puzzle::format_moves).
    pub fn puzzle_moves(&self) -> &str {
        self.panel::<PuzzlePanel>().map_or("", |puzzle| &puzzle.moves)
    }

    /// Returns whether a hint has given more than the idea of the open puzzle.
    pub fn has_used_puzzle_hint(&self) -> bool {
        self.panel::<PuzzlePanel>().is_some_and(|puzzle| puzzle.has_used_hint)
    }

    /// Returns whether the text view should list a hotspot.
    pub fn lists_hotspot(&self, interaction: &Interaction) -> bool {
        self.activity.lists_hotspot(interaction)
    }

    /// Returns whether drags on the diagram act without a tool: a swipe partitions, and a dragged node is isolated.
    pub fn accepts_drags(&self) -> bool {
        gestures::accepts_drags(&*self.activity, &self.state)
    }

    /// Returns the diagram as text, without what a lesson's question masks. `size` is the canvas's, or zero without one.
    pub fn text_view(&self, size: (f64, f64)) -> TextView {
        let (width, height) = if size.0.min(size.1) > 0.0 { size } else { MAX_SIZE };
        let lesson = self.state.lesson.state.lesson();
        let options = RenderOptions {
            width,
            height,
            class: ScreenClass::from_size(width, height),
            lang: self.state.environment.lang,
            selection: self.state.selection.in_picture.clone(),
            exercise_verbs: lesson.and_then(LessonProgress::exercise_verbs),
            masked_nodes: lesson.map_or_else(Vec::new, LessonProgress::masked_nodes),
            masked_parts: lesson.map_or_else(Vec::new, LessonProgress::masked_parts),
            is_paused: !self.state.player.playback.is_playing(),
            is_dashboard: self.state.is_on_call(),
            accepts_gestures: self.accepts_drags(),
            is_step_by_step: self.board().is_some(),
            figure: self.state.figure_phase(),
            ..RenderOptions::default()
        };
        TextView::new(&self.state.run.read(), options)
    }
}
