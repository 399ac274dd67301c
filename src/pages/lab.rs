//! The lab page, which owns the displayed run, handles intents and drives playback.
//!
//! Each animation frame passes the elapsed time to [`Playback`] and updates the canvas, playhead and readouts
//! directly. Yew re-renders the panels at most ten times a second. No work is done while paused.

mod comparison;
mod embedded;
mod layout;
mod lazy_panels;
mod lesson;
pub(crate) mod listeners;
mod live_region;
mod node_drag;
mod panel_params;
mod run_until;
mod script_api;
mod update;

use std::cell::RefCell;
use std::rc::Rc;
use std::sync::Arc;

use comparison::ComparisonRun;
use embedded::EmbedState;
use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::ScreenClass;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::lesson_progress::LessonProgress;
use faultscope_framework::run::playback::{CursorTransition, Playback, PlaybackTarget, TickOutcome};
use faultscope_framework::run::session::Session;
use faultscope_scene::Theme;
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use listeners::WindowListeners;
use live_region::LiveRegion;
use run_until::PendingSearch;
use yew::prelude::*;

use crate::components::diagram::{DiagramCanvas, GestureEvent, PaintOptions, PointerListeners};
use crate::components::notice::Notice;
use crate::components::spacetime::SpacetimeCanvas;
use crate::components::split_panes;
use crate::components::timeline::Playhead;
use crate::platform::route::UrlWriter;
use crate::platform::{host, panic_screen};
use crate::shortcuts::Shortcut;
use crate::state::highlight::{Highlight, ResolvedHighlight};
use crate::state::intent::{Intent, Overlay, Selection, Tab, ThemeChoice, Tool};
use crate::state::lesson::{LessonState, RECORDER_PARAM};
use crate::state::session_handle::SessionHandle;
use crate::state::speed;
use crate::state::speed::FrameClock;
use crate::state::view_mode::ViewMode;
use crate::strings;

/// The maximum lag of the panels while scrubbing.
const PANEL_REFRESH_DELAY_MS: u32 = 100;
/// Properties of [`LabPage`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct LabPageProps {
    /// The opened run. A different handle replaces the displayed run.
    pub(crate) opened: SessionHandle,
    pub(crate) lang: Lang,
    /// The user's theme preference.
    pub(crate) theme: ThemeChoice,
    /// The resolved theme in which the diagram is painted.
    pub(crate) resolved_theme: Theme,
    /// Keeps the URL in sync with the run.
    pub(crate) url_writer: Rc<UrlWriter>,
    /// Receives intents that affect the whole application.
    pub(crate) on_intent: Callback<Intent>,
    /// Displays another run.
    pub(crate) on_show_run: Callback<SessionHandle>,
    /// The error card for a run that failed to open, if any.
    pub(crate) error_card: Html,
}

/// A message to the lab page.
pub(crate) enum Msg {
    Intent(Intent),
    Shortcut(Shortcut),
    /// An animation frame, with its timestamp in milliseconds.
    Frame(f64),
    /// A pointer gesture on the diagram.
    Pointer(GestureEvent),
    /// An observed element was resized.
    Resized,
    /// The tab was shown or hidden.
    VisibilityChanged,
    /// The panels need to re-render.
    RefreshPanels,
    /// A lesson's source was fetched, or the fetch failed.
    LessonLoaded(&'static str, Result<String, String>),
    /// A pointer gesture on the comparison diagram.
    ComparisonPointer(GestureEvent),
    /// The script API's chunk has loaded, or failed to.
    ScriptApiLoaded(Option<&'static script_api::ScriptApi>),
    /// A command from the embedding page.
    Command(String),
    /// The user dismissed the notice.
    Dismiss,
}

/// The lab page.
pub(crate) struct LabPage {
    handle: SessionHandle,
    selection: Selection,
    /// Whether the selection was made directly, which opens its popover.
    shows_popover: bool,
    /// The item hovered in a text or in the legend.
    highlight: Highlight,
    /// The nodes emphasised by the lesson.
    highlighted_nodes: Vec<NodeId>,
    view_mode: ViewMode,
    view_before_presentation: ViewMode,
    tool: Option<Tool>,
    /// The node being moved by keyboard. Consecutive moves form one undo step.
    nudged: Option<NodeId>,
    overlay: Option<Overlay>,
    tab: Tab,
    screen_class: ScreenClass,
    timeline_width: f64,
    playback: Playback,
    pending_search: Option<PendingSearch>,
    speed: i32,
    /// Whether the user has set the speed. Until then, a lesson goal may set it.
    is_speed_chosen: bool,
    clock: FrameClock,
    /// The pending animation frame, while anything is animating.
    frame: Option<AnimationFrame>,
    /// Whether the pending render follows a frame that has already painted the canvases.
    is_painted: bool,
    refresh_timer: Option<Timeout>,
    lesson_state: LessonState,
    /// The text of the open lesson, unless it is built in.
    user_lesson: Option<Arc<str>>,
    /// Whether the recorder replaces the lab's introduction.
    is_recording: bool,
    /// The run being recorded, while its lesson is previewed.
    recorded_run: Option<Box<Session>>,
    /// The state of an embedded page.
    embed: Option<EmbedState>,
    notice: Option<Notice>,
    live_region: LiveRegion,
    canvas: Rc<DiagramCanvas>,
    playhead: Rc<Playhead>,
    spacetime: Rc<SpacetimeCanvas>,
    timeline_ref: NodeRef,
    /// The second run of a comparison.
    comparison: RefCell<Option<ComparisonRun>>,
    /// The current tool, shared with the canvas's pointer listeners.
    shared_tool: Rc<std::cell::Cell<Option<Tool>>>,
    pointer_listeners: Option<PointerListeners>,
    window_listeners: Option<WindowListeners>,
}

impl Component for LabPage {
    type Message = Msg;
    type Properties = LabPageProps;

    fn create(ctx: &Context<Self>) -> Self {
        let playhead: Rc<Playhead> = Rc::default();
        let mut page = Self {
            handle: ctx.props().opened.clone(),
            selection: Selection::Nothing,
            shows_popover: false,
            highlight: Highlight::Nothing,
            highlighted_nodes: Vec::new(),
            view_mode: ViewMode::for_session(&ctx.props().opened.read()),
            view_before_presentation: ViewMode::Inspect,
            tool: None,
            nudged: None,
            overlay: None,
            tab: Tab::default(),
            screen_class: listeners::screen_class(),
            timeline_width: 0.0,
            playback: Playback::default(),
            pending_search: None,
            speed: speed::DEFAULT_SPEED,
            is_speed_chosen: false,
            clock: FrameClock::default(),
            frame: None,
            is_painted: false,
            refresh_timer: None,
            lesson_state: LessonState::About,
            user_lesson: None,
            is_recording: false,
            recorded_run: None,
            embed: host::is_embedded().then(|| EmbedState::new(ctx)),
            notice: None,
            live_region: LiveRegion::default(),
            canvas: Rc::default(),
            spacetime: Rc::new(SpacetimeCanvas::new(playhead.clone())),
            playhead,
            timeline_ref: NodeRef::default(),
            comparison: RefCell::default(),
            shared_tool: Rc::default(),
            pointer_listeners: None,
            window_listeners: None,
        };
        page.open_requested_lesson(ctx);
        page.restore_panels();
        page.open_comparison(ctx.props().lang);
        page.save_panic_context();
        split_panes::apply_stored_sizes();
        page
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.is_painted = false;
        match msg {
            Msg::Intent(intent) => self.handle_intent(ctx, intent),
            Msg::Shortcut(shortcut) => self.on_shortcut(ctx, shortcut),
            Msg::Frame(now_ms) => self.on_frame(ctx, now_ms),
            Msg::Pointer(outcome) => self.on_pointer(ctx, outcome),
            Msg::Resized => self.on_resize(ctx),
            Msg::VisibilityChanged => {
                self.request_frame(ctx);
                false
            }
            Msg::RefreshPanels => {
                self.refresh_panels();
                true
            }
            Msg::LessonLoaded(id, text) => self.on_lesson_loaded(ctx, id, text),
            Msg::ComparisonPointer(outcome) => self.on_comparison_pointer(ctx, outcome),
            Msg::ScriptApiLoaded(api) => self.on_script_api_loaded(ctx, api),
            Msg::Command(command) => self.on_command(ctx, &command),
            Msg::Dismiss => self.notice.take().is_some(),
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &LabPageProps) -> bool {
        self.is_painted = false;
        if ctx.props().opened != old.opened {
            self.handle = ctx.props().opened.clone();
            self.reset_view_state();
            self.open_requested_lesson(ctx);
            self.restore_panels();
            self.open_comparison(ctx.props().lang);
            self.seek_to_opened_cursor(ctx);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        self.view_page(ctx)
    }

    fn rendered(&mut self, ctx: &Context<Self>, first_render: bool) {
        if self.window_listeners.as_ref().is_none_or(|listeners| !listeners.observes(&self.timeline_ref)) {
            // Drop the old listeners first, since dropping them removes the test API that the new ones
            // install.
            self.window_listeners = None;
            self.window_listeners = WindowListeners::register(ctx.link(), &self.canvas, &self.timeline_ref);
            self.measure_timeline(ctx);
        }
        if first_render {
            self.seek_to_opened_cursor(ctx);
            let tool = self.shared_tool.clone();
            let on_gesture = ctx.link().callback(Msg::Pointer);
            self.pointer_listeners =
                crate::components::diagram::listen(&self.canvas, Rc::new(move || tool.get()), &on_gesture);
        }
        if let Some(comparison) = &mut *self.comparison.borrow_mut()
            && comparison.pointer_listeners.is_none()
        {
            comparison.canvas.fit();
            let tool = self.shared_tool.clone();
            let on_gesture = ctx.link().callback(Msg::ComparisonPointer);
            comparison.pointer_listeners = crate::components::diagram::listen(
                &comparison.canvas,
                Rc::new(move || tool.get()),
                &on_gesture,
            );
        }
        if first_render {
            split_panes::update_aria();
        }
        self.playhead.invalidate();
        if std::mem::take(&mut self.is_painted) {
            self.update_readouts(&self.handle.read());
        } else {
            self.paint(ctx);
        }
        self.report_state(ctx);
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().url_writer.reset();
        self.canvas.release();
    }
}

impl LabPage {
    /// Clears all state tied to the previous run.
    fn reset_view_state(&mut self) {
        self.selection = Selection::Nothing;
        self.highlight = Highlight::Nothing;
        self.highlighted_nodes.clear();
        self.shared_tool.set(None);
        self.tool = None;
        self.stop_playback();
        self.playback.reset_end_detection();
        self.lesson_state = LessonState::About;
        (self.user_lesson, self.recorded_run) = (None, None);
        self.live_region.reset();
        self.save_panic_context();
    }

    /// Starts seeking to a newly opened run's cursor, a batch per frame, and reports the outcome.
    fn seek_to_opened_cursor(&mut self, ctx: &Context<Self>) {
        self.playback.set_target(PlaybackTarget::LinkCursor);
        self.advance_playback(ctx, 0);
        self.refresh_panels();
    }

    /// Restores the panels named in the run's URL, leaving unspecified ones unchanged.
    fn restore_panels(&mut self) {
        self.spacetime.restore_from_params(self.handle.read().panels());
        let (tab, overlay) = panel_params::parse(self.handle.read().panels());
        self.tab = tab.unwrap_or(self.tab);
        self.overlay = overlay.or(self.overlay);
        self.is_recording |= self.handle.read().panels().iter().any(|panel| panel == RECORDER_PARAM);
        self.store_panels();
    }

    fn store_panels(&self) {
        let params = panel_params::encode(self.tab, self.overlay)
            .into_iter()
            .chain(self.spacetime.url_params())
            .chain(self.lesson_state.url_param())
            .chain(self.is_recording.then(|| RECORDER_PARAM.to_owned()));
        self.handle.write(|session| session.set_panels(params));
        self.store_lesson_link();
    }

    /// Stores the user's lesson in the link. During an on-call exercise, also hides the injected fault from the
    /// address bar.
    fn store_lesson_link(&self) {
        let link = self.lesson_state.active().and_then(LessonProgress::scenario_link);
        self.handle.write(|session| {
            session.set_scenario_link(link);
            session.set_user_lesson(self.user_lesson.clone());
        });
    }

    /// Returns whether a lesson shows the operator's dashboard in place of the diagram.
    fn is_on_call(&self) -> bool {
        self.lesson_state.active().is_some_and(LessonProgress::is_diagram_hidden)
    }

    /// Records the visible panels in the URL.
    fn sync_panels_to_url(&self, ctx: &Context<Self>) {
        self.store_panels();
        self.schedule_url_update(ctx);
    }

    /// Takes the session's pending notifications and formats them as one message.
    fn take_notifications(&self, lang: Lang) -> Option<String> {
        let notification = self.handle.write(Session::drain_events);
        (!notification.is_empty()).then(|| {
            notification.iter().map(|notification| notification.message(lang)).collect::<Vec<_>>().join(" · ")
        })
    }

    /// Saves the run spec for the panic screen.
    fn save_panic_context(&self) {
        panic_screen::set_run_spec(&self.handle.read().spec().to_string());
    }

    /// Makes the panels re-render.
    fn refresh_panels(&mut self) {
        self.refresh_timer = None;
        self.lesson_state.sync(&self.handle);
        self.store_lesson_link();
        self.handle.mark_changed();
        self.save_panic_context();
    }

    /// Paints the canvases and updates the readouts.
    fn paint(&mut self, ctx: &Context<Self>) {
        let session = self.handle.read();
        let is_dashboard = self.is_on_call();
        // A node that the lesson selected for the inspector is already outlined, so omit the selection marker.
        let is_outlined = matches!(self.selection, Selection::Node(node) if !self.shows_popover && self.highlighted_nodes.contains(&node));
        let view = PaintOptions {
            lang: ctx.props().lang,
            theme: ctx.props().resolved_theme,
            is_preview: false,
            is_presentation: self.view_mode == ViewMode::Presentation,
            is_dashboard,
            is_playing: self.playback.is_playing(),
            reduce_motion: listeners::prefers_reduced_motion(),
            hides_answer: self.lesson_state.lesson().is_some_and(LessonProgress::is_question_open),
            masked_nodes: self.lesson_state.lesson().map_or_else(Vec::new, LessonProgress::masked_nodes),
            selection: if is_outlined { Selection::Nothing } else { self.selection },
            highlight: match self.highlight {
                _ if is_dashboard => ResolvedHighlight::default(),
                Highlight::Nothing => ResolvedHighlight::highlighted_nodes(&self.highlighted_nodes),
                highlight => ResolvedHighlight::resolve(highlight, &session),
            },
        };
        self.canvas.paint(&session, &view);
        if let Some(comparison) = &mut *self.comparison.borrow_mut() {
            comparison.catch_up(&session);
            comparison.canvas.paint(&comparison.handle.read(), &view);
        }
        // Setting a canvas font forces a style recalculation if the DOM has changed, so write to the DOM last.
        self.update_readouts(&session);
        drop(session);
        if self.frame.is_none() {
            self.request_frame(ctx);
        }
    }

    /// Moves the playheads and updates the time and step readouts.
    fn update_readouts(&self, session: &Session) {
        self.playhead.update(session);
        self.spacetime.update_cursor(session);
    }

    /// Returns whether the comparison run has yet to catch up with the main run.
    fn is_comparison_behind(&self) -> bool {
        self.comparison.borrow().as_ref().is_some_and(|comparison| comparison.is_behind)
    }

    /// Opens the comparison run that the run spec requests, or closes it if there is none.
    fn open_comparison(&mut self, lang: Lang) {
        let versus = self.handle.read().comparison().cloned();
        self.comparison = RefCell::default();
        if let Some(versus) = versus {
            self.start_comparison(versus, lang);
        }
    }

    /// Starts a comparison, or shows a notice explaining why it failed.
    fn start_comparison(&mut self, versus: ComparisonSpec, lang: Lang) {
        let opened = ComparisonRun::open(&self.handle.read(), versus);
        match opened {
            Ok(comparison) => {
                self.handle.write(|session| session.set_comparison(Some(comparison.versus())));
                self.comparison = RefCell::new(Some(comparison));
                if self.view_mode != ViewMode::Presentation {
                    self.view_mode = ViewMode::Inspect;
                }
            }
            Err(error) => {
                self.handle.write(|session| session.set_comparison(None));
                let message = strings::COMPARISON_FAILED.fill(lang, &[("reason", &error.message(lang))]);
                self.notice = Some(message.into());
            }
        }
    }

    /// Handles a gesture on the comparison diagram. Nodes and tools are shared with the main run, but message
    /// ids may differ.
    fn on_comparison_pointer(&mut self, ctx: &Context<Self>, outcome: GestureEvent) -> bool {
        let Some(canvas) = self.comparison.borrow().as_ref().map(|comparison| comparison.canvas.clone())
        else {
            return false;
        };
        self.on_gesture(ctx, outcome, &canvas, false)
    }

    /// Starts playback.
    fn play(&mut self, ctx: &Context<Self>) {
        self.playback.set_target(PlaybackTarget::Continuous);
        self.highlighted_nodes.clear();
        self.live_region.on_playback_start(self.handle.read().step());
        self.request_frame(ctx);
    }

    /// Animates the run to a target position, or jumps there under reduced motion.
    fn play_animation(&mut self, ctx: &Context<Self>, animation: CursorTransition) {
        self.playback.set_target(PlaybackTarget::Transition(animation));
        self.highlighted_nodes.clear();
        // A lesson step's text is shown during the animation, so highlight the nodes that it refers to.
        if self.lesson_state.active().is_some_and(LessonProgress::is_in_transition) {
            self.highlight_step_nodes();
        }
        self.live_region.on_playback_start(self.handle.read().step());
        if listeners::prefers_reduced_motion() {
            self.skip_animation(ctx);
        }
        self.refresh_panels();
        self.request_frame(ctx);
    }

    /// Jumps to the end of the current animation. Returns whether there was one.
    fn skip_animation(&mut self, ctx: &Context<Self>) -> bool {
        let was_animating = self.handle.write(|session| self.playback.finish(session));
        if was_animating {
            self.on_animation_end(ctx);
        }
        was_animating
    }

    /// Stops the current animation where it is, so that an action applies at the displayed time.
    fn stop_animation(&mut self) {
        if matches!(self.playback.target(), PlaybackTarget::Transition(_)) {
            self.stop_playback();
            self.on_lesson_step_reached();
        }
    }

    /// Updates the narration, lesson and URL once an animation reaches its target.
    fn on_animation_end(&mut self, ctx: &Context<Self>) {
        self.live_region.announce_summary(&self.handle.read(), ctx.props().lang);
        self.on_lesson_step_reached();
        self.sync_panels_to_url(ctx);
        self.refresh_panels();
    }

    fn stop_playback(&mut self) {
        self.playback.set_target(PlaybackTarget::Paused);
        self.frame = None;
        self.clock.reset();
    }

    /// Requests an animation frame if anything is animating and the tab is visible.
    fn request_frame(&mut self, ctx: &Context<Self>) {
        if !(self.playback.is_moving() || self.is_comparison_behind()) || listeners::is_hidden() {
            self.frame = None;
            self.clock.reset();
            return;
        }
        let link = ctx.link().clone();
        self.frame = Some(request_animation_frame(move |now_ms| link.send_message(Msg::Frame(now_ms))));
    }

    /// Handles an animation frame. Returns whether the panels should re-render.
    fn on_frame(&mut self, ctx: &Context<Self>, now_ms: f64) -> bool {
        self.frame = None;
        let real_us = self.clock.tick(now_ms);
        let has_ended = match self.advance_playback(ctx, real_us) {
            TickOutcome::ReachedTarget | TickOutcome::NotFound | TickOutcome::RunEnded => true,
            // The steps that a search simulates may be discarded, so do not show them.
            TickOutcome::Advanced if self.is_searching() => {
                self.request_frame(ctx);
                return false;
            }
            TickOutcome::Advanced => false,
            // Only the comparison run was catching up.
            TickOutcome::Idle => {
                self.paint(ctx);
                return self.frame.is_none();
            }
        };
        self.request_frame(ctx);
        if has_ended || self.clock.should_refresh_panels(now_ms) {
            if self.playback.is_playing() {
                self.live_region.announce_throttled(&self.handle.read(), now_ms, ctx.props().lang);
            }
            let was_attempting = self.lesson_state.is_attempting_goal();
            self.refresh_panels();
            if was_attempting
                && !self.lesson_state.is_attempting_goal()
                && matches!(self.playback.target(), PlaybackTarget::Continuous)
            {
                self.pause(ctx);
            }
            // Paint without waiting for Yew, which may render much later on a slow device.
            self.paint(ctx);
            self.is_painted = true;
            return true;
        }
        self.paint(ctx);
        false
    }

    /// Advances playback by `real_us` of wall-clock time and reports the outcome to the user.
    fn advance_playback(&mut self, ctx: &Context<Self>, real_us: u64) -> TickOutcome {
        let (was_animating, rate) =
            (matches!(self.playback.target(), PlaybackTarget::Transition(_)), speed::rate(self.speed));
        let was_searching = self.is_searching();
        let follows_speed = was_animating && self.is_speed_chosen && self.lesson_state.active().is_some();
        let real_us = if follows_speed { speed::scale_animation_us(real_us, self.speed) } else { real_us };
        let clip_end_us = self.upcoming_clip_end_us();
        let progress = self.handle.write(|session| self.playback.advance_by(session, real_us, rate));
        if let Some(end_us) = clip_end_us
            && (progress == TickOutcome::RunEnded || self.handle.read().now_us() >= end_us)
        {
            return self.on_clip_end(ctx, end_us);
        }
        match progress {
            TickOutcome::NotFound => self.on_search_end(ctx, false),
            TickOutcome::ReachedTarget if was_searching => self.on_search_end(ctx, true),
            TickOutcome::ReachedTarget if was_animating => self.on_animation_end(ctx),
            TickOutcome::ReachedTarget => {
                self.hide_future();
                if let Some(notification) = self.take_notifications(ctx.props().lang) {
                    self.notice = Some(notification.into());
                }
            }
            TickOutcome::RunEnded => {
                self.live_region.announce_summary(&self.handle.read(), ctx.props().lang);
                // Outside manual mode, running out of events is a normal ending, and a notice would cover the
                // result.
                if self.handle.read().world().is_manual() {
                    self.notice = Some(Notice::run_ended(ctx.props().lang, &self.handle.read()));
                }
                self.schedule_url_update(ctx);
            }
            TickOutcome::Advanced | TickOutcome::Idle => {}
        }
        progress
    }

    /// Schedules a debounced URL update after the run or its cursor changed.
    fn schedule_url_update(&self, ctx: &Context<Self>) {
        ctx.props().url_writer.schedule(self.handle.clone());
    }

    /// Refits the canvases. Returns whether the layout changed.
    fn on_resize(&mut self, ctx: &Context<Self>) -> bool {
        let class = listeners::screen_class();
        let class_changed = class != self.screen_class;
        self.screen_class = class;
        self.canvas.fit();
        if let Some(comparison) = &*self.comparison.borrow() {
            comparison.canvas.fit();
        }
        split_panes::update_aria();
        let width_changed = self.measure_timeline(ctx);
        if !class_changed && !width_changed {
            self.paint(ctx);
        }
        class_changed || width_changed
    }

    /// Measures the timeline's width. Returns whether it changed.
    fn measure_timeline(&mut self, ctx: &Context<Self>) -> bool {
        let Some(timeline) = self.timeline_ref.cast::<web_sys::Element>() else { return false };
        let width = f64::from(timeline.client_width());
        let has_changed = width != self.timeline_width;
        self.timeline_width = width;
        if has_changed {
            ctx.link().send_message(Msg::RefreshPanels);
        }
        has_changed
    }

    /// Announces the last step to screen readers.
    fn announce_step(&mut self, lang: Lang) {
        self.live_region.announce_step(&self.handle.read(), lang);
    }
}
