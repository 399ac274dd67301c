//! The lab page, which connects a [`Controller`] to the browser: it sends events as inputs, performs the
//! effects and renders the state.
//!
//! Each animation frame updates the canvas, playhead and readouts directly. Yew re-renders the panels at most
//! ten times a second. No work is done while paused.

mod diagrams;
mod effects;
pub(crate) mod embedded;
pub(crate) mod figure;
mod inspect;
mod layout;
mod lazy_panels;
pub(crate) mod listeners;
mod puzzle;
mod side_panels;

use diagrams::Diagrams;
use embedded::{EmbedHost, ScriptApi};
use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::lesson::LessonState;
use faultscope_controller::view::diagram::surface::SurfaceEvent;
use faultscope_controller::{Controller, Effect, Environment, Input};
use faultscope_lab::appearance::ScreenClass;
use faultscope_lesson::exercise::attempt::AttemptState;
use figure::FigureProps;
use gloo::render::AnimationFrame;
use gloo::timers::callback::Timeout;
use listeners::WindowListeners;

use crate::components::playhead::Playhead;
use crate::components::spacetime::SpacetimeCanvas;
use crate::platform::route::UrlWriter;
use crate::platform::{embed, lab_views};
use crate::prelude::*;
use crate::state::progress;

/// Properties of [`LabPage`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct LabPageProps {
    /// The opened run. A different handle replaces the displayed run.
    pub(crate) opened: SessionHandle,
    pub(crate) kind: &'static dyn PageKind,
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
    /// Receives the lesson and the run after each change, if the lab is part of another page. The URL is then left to
    /// that page.
    #[prop_or_default]
    pub(crate) observer: Option<Callback<LabState>>,
    /// The figure whose run is opened, if any.
    #[prop_or_default]
    pub(crate) figure: Option<FigureProps>,
}

/// The code in which a figure differs from every other lab page. It is a property, so that neither downloads the other's.
pub(crate) trait PageKind {
    /// Creates the controller, and opens the first run.
    fn new_controller(&self, props: &LabPageProps, environment: Environment) -> (Controller, Vec<Effect>);

    /// Renders the page.
    fn view(&self, page: &LabPage, ctx: &Context<LabPage>) -> Html;
}

impl PartialEq for dyn PageKind {
    /// A page keeps the kind with which it was created.
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// Any page but a figure.
pub(crate) struct FullPage;

impl PageKind for FullPage {
    fn new_controller(&self, props: &LabPageProps, environment: Environment) -> (Controller, Vec<Effect>) {
        let lesson = embed::take_requested_lesson();
        let loaded = lazy_panels::ACTIVITIES.with_borrow(Clone::clone);
        Controller::new(props.opened.clone(), lesson.as_deref(), environment, loaded)
    }

    fn view(&self, page: &LabPage, ctx: &Context<LabPage>) -> Html {
        page.view_lab(ctx)
    }
}

/// What the lab page reports to its observer.
pub(crate) struct LabState {
    pub(crate) lesson: LessonState,
    pub(crate) exercise: Option<AttemptState>,
    /// The user's moves in the open puzzle.
    pub(crate) puzzle_moves: String,
    /// Whether they win.
    pub(crate) is_puzzle_won: bool,
    /// Whether a hint has shown a move of that puzzle.
    pub(crate) has_used_hint: bool,
    pub(crate) run: SessionHandle,
}

/// A message to the lab page.
pub(crate) enum Msg {
    /// An input for the controller.
    Input(Input),
    /// A pointer gesture, and whether it is on the main diagram or the comparison's.
    Pointer(SurfaceEvent, bool),
    /// An observed element was resized.
    Resized,
    /// The script API's chunk has loaded.
    ScriptApiLoaded(&'static ScriptApi),
    /// A command from the embedding page.
    Command(String),
    /// Long links can now be compressed.
    LinkCodecLoaded,
}

/// The lab page.
pub(crate) struct LabPage {
    controller: Controller,
    screen_class: ScreenClass,
    diagrams: Diagrams,
    timeline: TimelineElements,
    /// The pending animation frame, while anything is animating.
    frame: Option<AnimationFrame>,
    refresh_timer: Option<Timeout>,
    /// Whether the pending render follows a frame that has already painted the canvases.
    is_painted: bool,
    /// The connection to the embedding page, if there is one.
    embed: Option<EmbedHost>,
    window_listeners: Option<WindowListeners>,
    /// Whether the page has asked for the code that compresses long links.
    has_requested_codec: bool,
}

/// The timeline and the space-time diagram, which follow the cursor outside Yew.
struct TimelineElements {
    container: NodeRef,
    width_px: f64,
    playhead: Rc<Playhead>,
    spacetime: Rc<SpacetimeCanvas>,
}

impl Component for LabPage {
    type Message = Msg;
    type Properties = LabPageProps;

    fn create(ctx: &Context<Self>) -> Self {
        let screen_class = screen_class(ctx);
        let playhead: Rc<Playhead> = Rc::default();
        let spacetime = Rc::new(SpacetimeCanvas::new(playhead.clone()));
        let environment = environment(ctx, screen_class);
        let (controller, effects) = ctx.props().kind.new_controller(ctx.props(), environment);
        let mut page = Self {
            controller,
            screen_class,
            diagrams: Diagrams::default(),
            timeline: TimelineElements { container: NodeRef::default(), width_px: 0.0, playhead, spacetime },
            frame: None,
            refresh_timer: None,
            is_painted: false,
            embed: host::is_embedded().then(|| EmbedHost::new(ctx)),
            window_listeners: None,
            has_requested_codec: false,
        };
        page.perform(ctx, effects);
        if let Some(input) = lab_views::take_requested_view() {
            page.send(ctx, input);
        }
        page
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        self.is_painted = false;
        match msg {
            Msg::Input(Input::Blurred) => {
                let should_render = self.send(ctx, Input::Blurred);
                if let Some(figure) = &ctx.props().figure {
                    figure.report_change(&self.controller);
                }
                ctx.props().url_writer.finish();
                should_render
            }
            Msg::Input(input) => self.send(ctx, input),
            Msg::Pointer(event, is_main) => self.on_gesture(ctx, event, is_main),
            Msg::Resized => self.on_resize(ctx),
            Msg::ScriptApiLoaded(api) => {
                if let Some(embed) = &mut self.embed {
                    embed.script_api = Some(api);
                }
                true
            }
            Msg::Command(command) => self.on_command(ctx, &command),
            Msg::LinkCodecLoaded => {
                self.perform(ctx, vec![Effect::ScheduleUrlUpdate]);
                self.send(ctx, Input::RefreshPanels)
            }
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &LabPageProps) -> bool {
        self.is_painted = false;
        let opened = &ctx.props().opened;
        if *opened == old.opened {
            self.update_environment(ctx);
            if ctx.props().lang != old.lang {
                self.send(ctx, Input::RefreshPanels);
            }
        } else {
            self.timeline.spacetime.reset();
            self.update_environment(ctx);
            let effects = self.controller.open(opened.clone(), embed::take_requested_lesson().as_deref());
            self.perform(ctx, effects);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        ctx.props().kind.view(self, ctx)
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first_render: bool) {
        let container = &self.timeline.container;
        if self.window_listeners.as_ref().is_none_or(|listeners| !listeners.observes(container)) {
            // Drop the old listeners first, since dropping them removes the test API that the new ones
            // install.
            self.window_listeners = None;
            self.window_listeners =
                WindowListeners::register(ctx.link(), &self.diagrams.main.canvas, container);
            self.measure_timeline(ctx);
        }
        self.diagrams.listen(ctx);
        self.timeline.playhead.invalidate();
        if std::mem::take(&mut self.is_painted) {
            self.update_readouts();
        } else {
            self.paint(ctx);
        }
        if self.diagrams.has_unlisted_hotspots() {
            ctx.link().send_message(Msg::Input(Input::RefreshPanels));
        }
        self.report_state();
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().url_writer.reset();
        self.diagrams.main.canvas.release();
    }
}

impl LabPage {
    /// Passes an input to the controller and performs its effects. Returns whether the page should re-render.
    fn send(&mut self, ctx: &Context<Self>, input: Input) -> bool {
        let is_frame = matches!(input, Input::Frame(_));
        // Reading the environment is too slow for every frame and slice, and a change of visibility is an input of its own.
        if is_frame {
            self.frame = None;
        } else if !matches!(input, Input::Slice) {
            self.update_environment(ctx);
        }
        let effects = self.controller.handle(input);
        let should_render = self.perform(ctx, effects);
        self.is_painted = is_frame && should_render;
        should_render
    }

    fn update_environment(&mut self, ctx: &Context<Self>) {
        self.controller.state.environment = environment(ctx, self.screen_class);
        self.controller.loaded = lazy_panels::ACTIVITIES.with_borrow(Clone::clone);
    }

    /// Paints the canvases and updates the readouts.
    fn paint(&self, ctx: &Context<Self>) {
        self.diagrams.paint(&self.controller, ctx.props().resolved_theme);
        // Setting a canvas font forces a style recalculation if the DOM has changed, so write to the DOM last.
        self.update_readouts();
    }

    /// Moves the playheads and updates the time and step readouts.
    fn update_readouts(&self) {
        let session = self.controller.state.session().read();
        if let Some(panels) = lazy_panels::PANELS.get() {
            panels.follow_cursor(self, &session);
        }
        self.update_scrubber();
    }

    /// Refits the canvases. Returns whether the layout changed.
    fn on_resize(&mut self, ctx: &Context<Self>) -> bool {
        let class = screen_class(ctx);
        let class_changed = std::mem::replace(&mut self.screen_class, class) != class;
        self.update_environment(ctx);
        self.diagrams.fit();
        let width_changed = self.measure_timeline(ctx);
        if !class_changed && !width_changed {
            self.paint(ctx);
        }
        class_changed || width_changed
    }

    /// Measures the timeline's width. Returns whether it changed.
    fn measure_timeline(&mut self, ctx: &Context<Self>) -> bool {
        let Some(timeline) = self.timeline.container.cast::<Element>() else { return false };
        let width_px = f64::from(timeline.client_width());
        let has_changed = std::mem::replace(&mut self.timeline.width_px, width_px) != width_px;
        if has_changed {
            ctx.link().send_message(Msg::Input(Input::RefreshPanels));
        }
        has_changed
    }
}

/// Returns the size class of the layout. A figure has popovers at any size, since a phone's sheet would cover its picture.
fn screen_class(ctx: &Context<LabPage>) -> ScreenClass {
    if ctx.props().figure.is_some() { ScreenClass::Tablet } else { listeners::screen_class() }
}

/// Reads the facts about the browser that the controller depends on.
fn environment(ctx: &Context<LabPage>, screen_class: ScreenClass) -> Environment {
    Environment {
        lang: ctx.props().lang,
        is_embedded: host::is_embedded() || ctx.props().figure.is_some(),
        prefers_inspect: progress::prefers_inspect(),
        is_lab_link: route::current().is_lab_link(),
        is_play_link: route::current().is_play_link(),
        is_phone: screen_class == ScreenClass::Phone,
        is_hidden: listeners::is_hidden(),
        prefers_reduced_motion: listeners::prefers_reduced_motion(),
        input_time_ms: host::now_ms(),
        completed_lessons: progress::completed_lessons(),
        met_challenges: progress::met_challenges(),
    }
}
