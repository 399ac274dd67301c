//! The lab page without a browser, for the CLI's checks of figures and for tests.
//!
//! A [`Page`] performs a controller's effects on a simulated history, storage and clock. A [`Screen`] adds the diagram
//! and a pointer.

use std::cell::Ref;
use std::rc::Rc;

use faultscope_framework::render::diagram::Frame;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lesson::block::Figure;
use faultscope_scene::Point;

use crate::activities::LoadedActivities;
use crate::controller::Controller;
use crate::effect::Effect;
use crate::input::{Environment, Input};
use crate::intent::{Intent, Selection};
use crate::session_handle::SessionHandle;
use crate::url::{HistoryEntry, Route};
use crate::view::diagram::surface::{Pointer, Surface, SurfaceEvent};

/// The default time between frames, in milliseconds.
const FRAME_MS: f64 = 20.0;
/// The duration of a press, in milliseconds: enough to draw a line in any direction, but not a long press.
const PRESS_MS: f64 = 400.0;

/// A function that returns a lab's narrator file, which a browser would fetch.
pub type NarratorSource = fn(&Lab) -> &'static str;

/// A lab page in a simulated browser tab.
pub struct Page {
    /// The page's state.
    pub controller: Controller,
    /// The virtual clock, in milliseconds. Only frames advance it.
    pub now_ms: f64,
    /// The time between frames, in milliseconds.
    pub frame_ms: f64,
    /// The number of slices of a forecast that run after each input. By default, all do.
    pub slices_per_input: usize,
    /// The history entries before the current one.
    pub history: Vec<HistoryEntry>,
    entry: HistoryEntry,
    narrator_text: NarratorSource,
    is_url_update_pending: bool,
    is_frame_requested: bool,
    is_slice_requested: bool,
}

/// Returns the environment with the facts about an entry's URL.
fn at_entry(entry: &HistoryEntry, environment: Environment) -> Environment {
    let route = Route::from_fragment(&entry.fragment);
    Environment { is_lab_link: route.is_lab_link(), is_play_link: route.is_play_link(), ..environment }
}

impl Page {
    /// Opens the run of a history entry, with the lesson that `?lesson=` would request, and loads it up to its cursor.
    pub fn new(
        run: SessionHandle,
        entry: HistoryEntry,
        requested_lesson: Option<&str>,
        environment: Environment,
        narrator_text: NarratorSource,
    ) -> Self {
        let route = Route::from_fragment(&entry.fragment);
        let requested_lesson = route.lesson().map(|(_, id)| id).or(requested_lesson);
        let environment = at_entry(&entry, environment);
        let (controller, effects) =
            Controller::new(run, requested_lesson, environment, LoadedActivities::all());
        Self::with_controller(controller, effects, entry, narrator_text)
    }

    /// Opens an embed that shows a figure, with a [saved state](Controller::saved_state) if there is one.
    pub fn with_figure(figure: Rc<Figure>, saved_state: Option<&str>, narrator_text: NarratorSource) -> Self {
        let entry = HistoryEntry::new(&figure.start);
        let environment = at_entry(&entry, Environment { is_embedded: true, ..Environment::default() });
        let run = SessionHandle::new(figure.start.fork());
        let (controller, effects) = Controller::for_figure(run, figure, saved_state, environment);
        Self::with_controller(controller, effects, entry, narrator_text)
    }

    fn with_controller(
        controller: Controller,
        effects: Vec<Effect>,
        entry: HistoryEntry,
        narrator_text: NarratorSource,
    ) -> Self {
        let mut page = Self {
            controller,
            now_ms: 0.0,
            frame_ms: FRAME_MS,
            slices_per_input: usize::MAX,
            history: Vec::new(),
            entry,
            narrator_text,
            is_url_update_pending: false,
            is_frame_requested: false,
            is_slice_requested: false,
        };
        page.load(effects);
        page
    }

    /// Replaces the current history entry and its run.
    pub fn display(&mut self, run: SessionHandle, entry: HistoryEntry) {
        self.controller.state.environment = at_entry(&entry, self.controller.state.environment.clone());
        let route = Route::from_fragment(&entry.fragment);
        self.replace_entry(entry);
        let effects = self.controller.open(run, route.lesson().map(|(_, id)| id));
        self.load(effects);
    }

    fn load(&mut self, effects: Vec<Effect>) {
        self.perform(effects);
        while self.session().is_loading() && self.frame() {}
    }

    /// Performs the effects of one input, and then runs the slices that it has asked for.
    pub fn perform(&mut self, effects: Vec<Effect>) {
        self.perform_effects(effects);
        for _ in 0..self.slices_per_input {
            if !self.slice() {
                break;
            }
        }
    }

    /// Runs the requested slice of work. Returns whether there was one.
    pub fn slice(&mut self) -> bool {
        let was_requested = std::mem::take(&mut self.is_slice_requested);
        if was_requested {
            let effects = self.controller.handle(Input::Slice);
            self.perform_effects(effects);
        }
        was_requested
    }

    fn perform_effects(&mut self, effects: Vec<Effect>) {
        let mut next_run = None;
        let mut narrated_lab = None;
        for effect in effects {
            match effect {
                Effect::RequestFrame => self.is_frame_requested = true,
                Effect::CancelFrame => self.is_frame_requested = false,
                Effect::RequestSlice => self.is_slice_requested = true,
                Effect::ScheduleUrlUpdate => self.is_url_update_pending = true,
                Effect::ReplaceUrl(entry) => self.replace_entry(entry),
                Effect::PushUrl(entry) => self.history.push(std::mem::replace(&mut self.entry, entry)),
                Effect::ShowRun(run) => next_run = Some(run),
                Effect::StoreCompletedLesson(lab, id) => {
                    _ = self.controller.state.environment.completed_lessons.insert(lab, id);
                }
                Effect::StoreMetChallenges(met) => self.controller.state.environment.met_challenges = met,
                Effect::FetchNarrator(lab) => narrated_lab = Some(lab),
                Effect::FetchLesson(_, id) => unreachable!("a native build contains the lesson {id}"),
                // The others change only what is drawn.
                _ => {}
            }
        }
        if let Some(id) = narrated_lab {
            let text = faultscope_catalogue::lab(id).map(self.narrator_text);
            self.input(Input::NarratorLoaded(id, text.map(str::to_owned)));
        }
        if let Some(run) = next_run {
            let previous = HistoryEntry::new(&self.session());
            let entry = HistoryEntry::new(&run.read());
            self.history.push(previous);
            self.display(run, entry);
        }
    }

    fn replace_entry(&mut self, entry: HistoryEntry) {
        self.entry = entry;
        self.is_url_update_pending = false;
    }

    /// Passes an input to the controller, and performs its effects.
    pub fn input(&mut self, input: Input) {
        let effects = self.controller.handle(input);
        self.perform(effects);
    }

    /// Like [`Page::input`], for an intent.
    pub fn send(&mut self, intent: Intent) {
        self.input(Input::Intent(intent));
    }

    /// Delivers the requested frame. Returns whether there was one.
    pub fn frame(&mut self) -> bool {
        let was_requested = std::mem::take(&mut self.is_frame_requested);
        if was_requested {
            self.now_ms += self.frame_ms;
            self.controller.state.environment.input_time_ms += self.frame_ms;
            self.input(Input::Frame(self.now_ms));
        }
        was_requested
    }

    /// Lets the user hesitate for this many milliseconds before the next input, without any frame.
    pub fn hesitate(&mut self, duration_ms: f64) {
        self.controller.state.environment.input_time_ms += duration_ms;
    }

    /// Lets a scheduled update of the URL happen, and returns the current history entry.
    pub fn flush_url(&mut self) -> &HistoryEntry {
        if self.is_url_update_pending {
            let entry = HistoryEntry::new(&self.session());
            self.replace_entry(entry);
        }
        &self.entry
    }

    /// Returns whether an update of the URL is scheduled.
    pub const fn is_url_update_pending(&self) -> bool {
        self.is_url_update_pending
    }

    /// Returns whether the controller waits for a frame.
    pub const fn is_frame_requested(&self) -> bool {
        self.is_frame_requested
    }

    /// Returns whether playback is running.
    pub fn is_playing(&self) -> bool {
        self.controller.state.playback().is_playing()
    }

    /// Returns the displayed run.
    pub fn session(&self) -> Ref<'_, Session> {
        self.controller.state.session().read()
    }
}

/// A page with its diagram. On a phone, the pointer is a finger.
pub struct Screen {
    /// The page that receives the gestures.
    pub page: Page,
    /// The diagram as last painted.
    pub surface: Surface,
    /// The diagram's width and height, in pixels.
    pub size: (f64, f64),
}

impl Screen {
    /// Paints a page's diagram with a width and height in pixels.
    pub fn new(page: Page, size: (f64, f64)) -> Self {
        let mut screen = Self { page, surface: Surface::default(), size };
        screen.paint();
        screen
    }

    /// Returns the options that draw a session on this screen, without the user's selection.
    pub fn options(&self, session: &Session) -> RenderOptions {
        let (width, height) = self.size;
        let controller = &self.page.controller;
        RenderOptions {
            width,
            height,
            class: ScreenClass::from_size(width, height),
            lang: controller.state.environment.lang,
            now_us: session.now_us(),
            accepts_gestures: true,
            figure: controller.state.figure_phase(),
            ..RenderOptions::default()
        }
    }

    /// Brings the surface's frame to the cursor.
    pub fn paint(&mut self) {
        let controller = &self.page.controller;
        let session = self.page.session();
        let selection = controller.state.selection().in_picture.clone();
        let is_paused = !self.page.is_playing();
        let selected_message =
            if let Selection::Message(id) = controller.state.selection().item { Some(id) } else { None };
        let options = RenderOptions { selection, selected_message, is_paused, ..self.options(&session) };
        self.surface.accepts_drags = controller.accepts_drags();
        let board = controller.board().map(Rc::as_ref);
        self.surface.render(Frame { board, ..(&*session).into() }, options);
    }

    fn pointer_event(
        &mut self,
        at: Point,
        now_ms: f64,
        handle: fn(&mut Surface, Pointer) -> Option<SurfaceEvent>,
    ) {
        let pointer = Pointer { at, is_touch: self.page.controller.state.environment.is_phone, now_ms };
        let Some(event) = handle(&mut self.surface, pointer) else { return };
        if let SurfaceEvent::Input(input) = event {
            self.page.input(input);
        }
        self.paint();
    }

    /// Presses at one point, and moves to another without releasing.
    pub fn pull(&mut self, from: Point, to: Point) {
        self.pointer_event(from, 0.0, Surface::on_press);
        self.pointer_event(to, PRESS_MS, Surface::on_move);
    }

    /// Moves to a point and releases there.
    pub fn release(&mut self, at: Point) {
        self.pointer_event(at, PRESS_MS, Surface::on_move);
        self.pointer_event(at, PRESS_MS, |surface, pointer| Some(surface.on_release(pointer)));
    }

    /// Presses and releases at a point.
    pub fn tap(&mut self, at: Point) {
        self.pointer_event(at, 0.0, Surface::on_press);
        self.release(at);
    }
}
