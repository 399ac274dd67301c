//! The lab page: it owns the run on screen, carries out every wish, and lets the run play.
//!
//! How far the run gets is up to its [`Playback`]: each frame of the screen tells it how much time went by, and paints the
//! canvas, the needle and the readings by hand; the framework's diff runs at most ten times a second, for the panels.
//! While the run stands, nothing runs.

mod carry_out;
mod drags;
mod embedded;
mod later;
mod layout;
mod narrator;
mod second;
mod shown;
mod telling;
pub(crate) mod watch;

use std::cell::RefCell;
use std::rc::Rc;

use faultscope_labs::lesson::Lesson;
use faultscope_labs::look::Class;
use faultscope_labs::playback::{Film, Goal, Passed, Playback};
use faultscope_labs::scene::Theme;
use faultscope_labs::{Lang, NodeId, Session, Versus};
use gloo::render::{AnimationFrame, request_animation_frame};
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::extent::Extent;
use crate::handle::Handle;
use crate::intent::{Intent, Overlay, Selection, Tab, ThemeChoice, Tool};
use crate::keys::Key;
use crate::lit::{Light, Lit};
use crate::notice::Notice;
use crate::panels::pane_words;
use crate::play::{self, Clock};
use crate::route::AddressWriter;
use crate::spacetime::Lens;
use crate::stage::{Listeners, Outcome, StageCanvas, View};
use crate::tale::Tale;
use crate::timeline::Live;
use crate::{embed, panes, panic_screen};
use narrator::Narrator;
use second::Second;
use watch::Watch;

/// How long the panels may be behind what is scrubbed, in milliseconds.
const PANELS_LATER_MS: u32 = 100;
/// What the lab page is given.
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct LabPageProps {
    /// The run that was opened; another one replaces what is on screen.
    pub(crate) opened: Handle,
    /// The language.
    pub(crate) lang: Lang,
    /// The colours that the reader chose.
    pub(crate) theme: ThemeChoice,
    /// The colours in which the stage is painted.
    pub(crate) painted: Theme,
    /// Writes the address.
    pub(crate) writer: Rc<AddressWriter>,
    /// Where wishes go that reach beyond the lab.
    pub(crate) on: Callback<Intent>,
    /// Shows another run.
    pub(crate) show: Callback<Handle>,
    /// A run that could not be opened, as a card.
    pub(crate) problem: Html,
}

/// What happens to the lab page.
pub(crate) enum Msg {
    /// A wish.
    Do(Intent),
    /// A key.
    Key(Key),
    /// The screen is about to paint; its clock in milliseconds.
    Frame(f64),
    /// A mouse or a finger did something on the stage.
    Pointer(Outcome),
    /// Something has another size.
    Resized,
    /// The tab was shown or hidden.
    Visibility,
    /// The panels are behind.
    PanelsDue,
    /// The text of a story has come, or it cannot be fetched.
    Story(&'static str, Result<String, String>),
    /// A mouse or a finger did something on the second stage.
    SecondPointer(Outcome),
    /// The reader has seen the notice.
    Dismiss,
}

/// The lab page.
pub(crate) struct LabPage {
    handle: Handle,
    selection: Selection,
    /// Whether it was picked up by hand: then its card stands beside it.
    is_at_hand: bool,
    /// What is pointed at in a text or in the legend.
    lit: Lit,
    /// The nodes that a story puts a spotlight on.
    spot: Vec<NodeId>,
    extent: Extent,
    tool: Option<Tool>,
    /// The node that keys move just now: one undo takes all of that back.
    nudged: Option<NodeId>,
    overlay: Option<Overlay>,
    tab: Tab,
    class: Class,
    strip_width: f64,
    playback: Playback,
    speed: i32,
    /// Whether the reader has set the speed: until then, a goal does.
    is_speed_chosen: bool,
    clock: Clock,
    /// The next frame of the screen, while something moves.
    frame: Option<AnimationFrame>,
    panels_later: Option<Timeout>,
    /// The story that is open.
    tale: Tale,
    notice: Option<Notice>,
    narrator: Narrator,
    canvas: Rc<StageCanvas>,
    live: Rc<Live>,
    lens: Rc<Lens>,
    strip: NodeRef,
    /// The second run of a comparison.
    second: RefCell<Option<Second>>,
    /// The tool in hand, as the canvas sees it.
    tool_in_hand: Rc<std::cell::Cell<Option<Tool>>>,
    pointer: Option<Listeners>,
    watch: Option<Watch>,
}

impl Component for LabPage {
    type Message = Msg;
    type Properties = LabPageProps;

    fn create(ctx: &Context<Self>) -> Self {
        let live: Rc<Live> = Rc::default();
        let mut page = Self {
            handle: ctx.props().opened.clone(),
            selection: Selection::Nothing,
            is_at_hand: false,
            lit: Lit::Nothing,
            spot: Vec::new(),
            extent: Extent::of(&ctx.props().opened.read()),
            tool: None,
            nudged: None,
            overlay: None,
            tab: Tab::default(),
            class: watch::screen_class(),
            strip_width: 0.0,
            playback: Playback::default(),
            speed: play::USUAL,
            is_speed_chosen: false,
            clock: Clock::default(),
            frame: None,
            panels_later: None,
            tale: Tale::About,
            notice: None,
            narrator: Narrator::default(),
            canvas: Rc::default(),
            lens: Rc::new(Lens::new(live.clone())),
            live,
            strip: NodeRef::default(),
            second: RefCell::default(),
            tool_in_hand: Rc::default(),
            pointer: None,
            watch: None,
        };
        page.open_asked(ctx);
        page.show_panels();
        page.open_second(ctx.props().lang);
        page.remember();
        panes::show_all();
        page
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        match msg {
            Msg::Do(intent) => self.carry_out(ctx, intent),
            Msg::Key(key) => self.press(ctx, key),
            Msg::Frame(now_ms) => self.on_frame(ctx, now_ms),
            Msg::Pointer(outcome) => self.on_pointer(ctx, outcome),
            Msg::Resized => self.resize(ctx),
            Msg::Visibility => {
                self.wake(ctx);
                false
            }
            Msg::PanelsDue => {
                self.touch();
                true
            }
            Msg::Story(id, text) => self.story_came(ctx, id, text),
            Msg::SecondPointer(outcome) => self.on_second_pointer(ctx, outcome),
            Msg::Dismiss => self.notice.take().is_some(),
        }
    }

    fn changed(&mut self, ctx: &Context<Self>, old: &LabPageProps) -> bool {
        if ctx.props().opened != old.opened {
            self.handle = ctx.props().opened.clone();
            self.start_over();
            self.open_asked(ctx);
            self.show_panels();
            self.open_second(ctx.props().lang);
            self.arrive(ctx);
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        self.lay_out(ctx)
    }

    fn rendered(&mut self, ctx: &Context<Self>, first: bool) {
        if self.watch.as_ref().is_none_or(|watch| !watch.sees(&self.strip)) {
            // The one before goes first: it takes along what both offer to tests.
            self.watch = None;
            self.watch = Watch::start(ctx.link(), &self.canvas, &self.strip);
            self.measure_strip(ctx);
        }
        if first {
            self.arrive(ctx);
            let tool = self.tool_in_hand.clone();
            let tell = ctx.link().callback(Msg::Pointer);
            self.pointer = crate::stage::listen(&self.canvas, Rc::new(move || tool.get()), &tell);
        }
        if let Some(second) = &mut *self.second.borrow_mut()
            && second.pointer.is_none()
        {
            second.canvas.fit();
            let tool = self.tool_in_hand.clone();
            let tell = ctx.link().callback(Msg::SecondPointer);
            second.pointer = crate::stage::listen(&second.canvas, Rc::new(move || tool.get()), &tell);
        }
        if first {
            panes::tell();
            if embed::wants_play() && matches!(self.tale, Tale::About) {
                self.play(ctx);
            }
        }
        self.live.forget();
        self.paint(ctx);
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().writer.forget();
        self.canvas.forget();
    }
}

impl LabPage {
    /// Another run is on screen: nothing of the one before holds.
    fn start_over(&mut self) {
        self.selection = Selection::Nothing;
        self.lit = Lit::Nothing;
        self.spot.clear();
        self.tool_in_hand.set(None);
        self.tool = None;
        self.stand();
        self.playback.forget();
        self.tale = Tale::About;
        self.narrator.forget();
        self.remember();
    }

    /// Plays on towards where the link of an opened run points, a part for each frame, and tells what came of it.
    fn arrive(&mut self, ctx: &Context<Self>) {
        self.playback.go(Goal::Opened);
        self.move_on(ctx, 0);
        self.touch();
    }

    /// Shows what the link of an opened run shows; where it says nothing, what is shown stays.
    fn show_panels(&mut self) {
        self.lens.read(self.handle.read().panels());
        let (tab, overlay) = shown::read(self.handle.read().panels());
        self.tab = tab.unwrap_or(self.tab);
        self.overlay = overlay.or(self.overlay);
        self.write_panels();
    }

    fn write_panels(&self) {
        let words =
            shown::words(self.tab, self.overlay).into_iter().chain(self.lens.words()).chain(self.tale.word());
        self.handle.write(|session| session.set_panels(words));
    }

    /// The link tells which panels are shown.
    fn note_panels(&self, ctx: &Context<Self>) {
        self.write_panels();
        self.note_change(ctx);
    }

    /// What the session has to tell, in words.
    fn news(&self, lang: Lang) -> Option<String> {
        let news = self.handle.write(Session::take_news);
        (!news.is_empty()).then(|| news.iter().map(|news| news.message(lang)).collect::<Vec<_>>().join(" · "))
    }

    /// Keeps the run's text for the case of a failure.
    fn remember(&self) {
        panic_screen::remember_run(&self.handle.read().text().to_string());
    }

    /// The panels look again.
    fn touch(&mut self) {
        self.panels_later = None;
        self.tale.look(&self.handle);
        self.handle.touch();
        self.remember();
    }

    /// Paints the canvas and the readings.
    fn paint(&mut self, ctx: &Context<Self>) {
        let session = self.handle.read();
        let view = View {
            lang: ctx.props().lang,
            theme: ctx.props().painted,
            is_mini: false,
            is_large: self.extent == Extent::Large,
            is_playing: self.playback.is_playing(),
            is_calm: watch::wants_calm(),
            is_asking: self.tale.lesson().is_some_and(Lesson::is_asking),
            veiled: self.tale.lesson().map_or_else(Vec::new, Lesson::veiled),
            selection: self.selection,
            light: match self.lit {
                Lit::Nothing => Light::spot(&self.spot),
                lit => Light::of(lit, &session),
            },
        };
        self.canvas.paint(&session, &view);
        self.live.show(&session);
        self.lens.show(&session);
        if let Some(second) = &mut *self.second.borrow_mut() {
            second.keep_up(&session);
            second.canvas.paint(&second.handle.read(), &view);
        }
        drop(session);
        if self.frame.is_none() {
            self.wake(ctx);
        }
    }

    /// Whether the second run of a comparison has still to play to where the first one stands.
    fn is_second_behind(&self) -> bool {
        self.second.borrow().as_ref().is_some_and(|second| second.is_behind)
    }

    /// Opens the second run that the link asks for; where there is none, nothing is compared.
    fn open_second(&mut self, lang: Lang) {
        let versus = self.handle.read().versus().cloned();
        self.second = RefCell::default();
        if let Some(versus) = versus {
            self.begin_versus(versus, lang);
        }
    }

    /// Plays the run a second time, or tells why that cannot be.
    fn begin_versus(&mut self, versus: Versus, lang: Lang) {
        let opened = Second::open(&self.handle.read(), versus);
        match opened {
            Ok(second) => {
                self.handle.write(|session| session.set_versus(Some(second.versus())));
                self.second = RefCell::new(Some(second));
            }
            Err(error) => {
                self.handle.write(|session| session.set_versus(None));
                let refusal = pane_words::SECOND_REFUSED.fill(lang, &[("why", &error.message(lang))]);
                self.notice = Some(refusal.into());
            }
        }
    }

    /// What is picked up, tools and lines mean the same on the second stage; a message there may not be the same.
    fn on_second_pointer(&mut self, ctx: &Context<Self>, outcome: Outcome) -> bool {
        let Some(canvas) = self.second.borrow().as_ref().map(|second| second.canvas.clone()) else {
            return false;
        };
        self.gestured(ctx, outcome, &canvas, false)
    }

    /// Lets the run play.
    fn play(&mut self, ctx: &Context<Self>) {
        self.playback.go(Goal::On);
        self.spot.clear();
        self.narrator.begin(self.handle.read().step());
        self.wake(ctx);
    }

    /// Lets the run go to a place, so that one can follow; who asked for less motion is there at once.
    fn play_film(&mut self, ctx: &Context<Self>, film: Film) {
        self.playback.go(Goal::Film(film));
        self.spot.clear();
        self.narrator.begin(self.handle.read().step());
        if watch::wants_calm() {
            self.skip(ctx);
        }
        self.touch();
        self.wake(ctx);
    }

    /// Whoever touches anything while the run goes to a place is there at once. Returns whether it went.
    fn skip(&mut self, ctx: &Context<Self>) -> bool {
        let was_on_the_way = self.handle.write(|session| self.playback.finish(session));
        if was_on_the_way {
            self.reach(ctx);
        }
        was_on_the_way
    }

    /// Whoever does something while the run goes to a place does it at this moment: the run stays there.
    fn stop_film(&mut self) {
        if matches!(self.playback.goal(), Goal::Film(_)) {
            self.stand();
            self.reach_step();
        }
    }

    /// The run has come to the place to which it went.
    fn reach(&mut self, ctx: &Context<Self>) {
        self.narrator.sum_up(&self.handle.read(), ctx.props().lang);
        self.reach_step();
        self.note_panels(ctx);
        self.touch();
    }

    /// Lets the run stand.
    fn stand(&mut self) {
        self.playback.go(Goal::Stand);
        self.frame = None;
        self.clock.rest();
    }

    /// Asks for the next frame, if something moves and the tab is seen.
    fn wake(&mut self, ctx: &Context<Self>) {
        if !(self.playback.is_moving() || self.is_second_behind()) || watch::is_hidden() {
            self.frame = None;
            self.clock.rest();
            return;
        }
        let link = ctx.link().clone();
        self.frame = Some(request_animation_frame(move |now_ms| link.send_message(Msg::Frame(now_ms))));
    }

    /// One frame of the screen. Returns whether the panels are to look again.
    fn on_frame(&mut self, ctx: &Context<Self>, now_ms: f64) -> bool {
        self.frame = None;
        let real_us = self.clock.tick(now_ms);
        let has_ended = match self.move_on(ctx, real_us) {
            Passed::There | Passed::Over => true,
            Passed::On => false,
            // Only the second run was behind.
            Passed::Nothing => {
                self.paint(ctx);
                return self.frame.is_none();
            }
        };
        self.wake(ctx);
        if has_ended || self.clock.panels_are_due(now_ms) {
            if self.playback.is_playing() {
                self.narrator.overhear(&self.handle.read(), now_ms, ctx.props().lang);
            }
            self.touch();
            // The framework may draw the panels later, and on a slow device much later: the run does not wait for them.
            self.paint(ctx);
            return true;
        }
        self.paint(ctx);
        false
    }

    /// So much real time went by: the run plays towards its goal, and what came of it is told.
    fn move_on(&mut self, ctx: &Context<Self>, real_us: u64) -> Passed {
        let (was_film, rate) = (matches!(self.playback.goal(), Goal::Film(_)), play::rate(self.speed));
        let passed = self.handle.write(|session| self.playback.pass(session, real_us, rate));
        match passed {
            Passed::There if was_film => self.reach(ctx),
            Passed::There => {
                self.hide_future();
                if let Some(news) = self.news(ctx.props().lang) {
                    self.notice = Some(news.into());
                }
            }
            Passed::Over => {
                self.narrator.sum_up(&self.handle.read(), ctx.props().lang);
                self.notice = Some(Notice::over(ctx.props().lang, &self.handle.read()));
                self.note_change(ctx);
            }
            Passed::On | Passed::Nothing => {}
        }
        passed
    }

    /// The run or its cursor has changed: the address follows when the page is idle.
    fn note_change(&self, ctx: &Context<Self>) {
        ctx.props().writer.write_later(self.handle.clone());
    }

    /// Something has another size.
    fn resize(&mut self, ctx: &Context<Self>) -> bool {
        let class = watch::screen_class();
        let is_other = class != self.class;
        self.class = class;
        self.canvas.fit();
        if let Some(second) = &*self.second.borrow() {
            second.canvas.fit();
        }
        panes::tell();
        let is_wider = self.measure_strip(ctx);
        if !is_other && !is_wider {
            self.paint(ctx);
        }
        is_other || is_wider
    }

    /// Measures the room of the timeline. Returns whether it has changed.
    fn measure_strip(&mut self, ctx: &Context<Self>) -> bool {
        let Some(strip) = self.strip.cast::<web_sys::Element>() else { return false };
        let width = f64::from(strip.client_width());
        let has_changed = width != self.strip_width;
        self.strip_width = width;
        if has_changed {
            ctx.link().send_message(Msg::PanelsDue);
        }
        has_changed
    }

    /// Says what the last step was, for those who hear the page.
    fn say_step(&mut self, lang: Lang) {
        self.narrator.tell(&self.handle.read(), lang);
    }
}
