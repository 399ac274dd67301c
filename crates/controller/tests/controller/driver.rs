//! Plays the page's part: performs a controller's effects on a simulated history, storage and clock.

use std::cell::Ref;

use faultscope_catalogue as catalogue;
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::shortcuts::{self, Modifiers};
use faultscope_controller::url::{self, HistoryEntry, Route};
use faultscope_controller::{Controller, Effect};
use faultscope_lab::appearance::RenderOptions;
use faultscope_lesson::block::Embed;
use faultscope_lesson::progress::LessonProgress;
use faultscope_lesson::{Lesson, import};
use faultscope_scene::Theme;

use crate::prelude::*;

/// The default time between frames, in milliseconds.
const FRAME_MS: f64 = 20.0;
/// The number of frames after which a wait fails: ten minutes on the virtual clock.
const MAX_FRAMES: u32 = 30_000;

/// A lab page in a simulated browser tab.
pub(crate) struct Page {
    pub(crate) controller: Controller,
    /// The virtual clock, in milliseconds. Only frames advance it.
    pub(crate) now_ms: f64,
    /// The time between frames, in milliseconds.
    pub(crate) frame_ms: f64,
    /// The history entries up to the current one.
    history: Vec<HistoryEntry>,
    is_url_update_pending: bool,
    is_frame_requested: bool,
}

/// Returns the environment of a user who prefers reduced motion.
pub(crate) fn reduced_motion() -> Environment {
    Environment { prefers_reduced_motion: true, ..Environment::default() }
}

/// Returns the link to a lab's first variant, with the cursor at `step`.
pub(crate) fn link_at(lab: &Lab, step: u64) -> String {
    format!("{}:{};r1;s7;t{step}", lab.id, lab.variants[0].info().id)
}

/// Returns the link to a lesson's step with a zero-based index.
pub(crate) fn lesson_link(lesson: &Lesson, index: usize) -> String {
    format!("{};p{}", lesson.run, LessonProgress::format_link_token(&lesson.id, index + 1))
}

/// Returns a lab's lessons.
pub(crate) fn lessons_of(lab: &Lab) -> impl Iterator<Item = Lesson> + use<> {
    lab.lessons.iter().map(|source| Lesson::parse(source.text).unwrap())
}

/// Returns the narrator's file of the lab with this id.
pub(crate) fn narrator_text(lab: &str) -> String {
    catalogue::narrator_text(catalogue::lab(lab).unwrap()).to_owned()
}

/// Opens the run of a history entry, as the application does.
fn load(entry: &HistoryEntry) -> SessionHandle {
    let Route::Run(link) = Route::from_fragment(&entry.fragment) else { panic!("the URL should name a run") };
    let (link, user_lesson) = import::resolve_link(&url::expand_lab_id(link)).unwrap();
    let mut session = catalogue::open_lenient(&link).unwrap();
    session.set_user_lesson(user_lesson.map(Into::into));
    url::restore_branches(&mut session, &entry.branches);
    SessionHandle::new(session)
}

/// Returns the environment with the facts about an entry's URL.
fn at_entry(entry: &HistoryEntry, environment: Environment) -> Environment {
    let route = Route::from_fragment(&entry.fragment);
    Environment { is_lab_link: route.is_lab_link(), is_play_link: route.is_play_link(), ..environment }
}

fn entry_for(link: &str) -> HistoryEntry {
    HistoryEntry { fragment: url::fragment(link), branches: String::new() }
}

impl Page {
    /// Opens a link in the default environment.
    pub(crate) fn open(link: &str) -> Self {
        Self::open_in(link, None, Environment::default())
    }

    /// Opens a link, with the lesson that `?lesson=` would request, and waits until its cursor has loaded.
    pub(crate) fn open_in(link: &str, requested_lesson: Option<&str>, environment: Environment) -> Self {
        Self::start(vec![entry_for(link)], requested_lesson, environment)
    }

    /// Opens the figure that a block describes.
    #[track_caller]
    pub(crate) fn open_figure(block: &str) -> Self {
        let Embed::Figure(figure) = catalogue::open_block(block).unwrap() else {
            panic!("the block should have controls")
        };
        let mut page = Self::open_in(
            &figure.start.link(),
            None,
            Environment { is_embedded: true, ..Environment::default() },
        );
        let effects = page.controller.show_figure(figure.into());
        page.perform(effects);
        page
    }

    fn start(history: Vec<HistoryEntry>, requested_lesson: Option<&str>, environment: Environment) -> Self {
        let entry = history.last().unwrap();
        let environment = at_entry(entry, environment);
        let (controller, effects) = Controller::new(load(entry), requested_lesson, environment);
        let mut page = Self {
            controller,
            now_ms: 0.0,
            frame_ms: FRAME_MS,
            history,
            is_url_update_pending: false,
            is_frame_requested: false,
        };
        page.perform(effects);
        page.wait_until(|page| !page.session().is_loading());
        page
    }

    /// Reloads the page.
    pub(crate) fn reload(&mut self) {
        self.url();
        *self = Self::start(self.history.clone(), None, self.controller.environment.clone());
    }

    /// Follows a link to another run.
    pub(crate) fn navigate(&mut self, link: &str) {
        self.history.push(entry_for(link));
        self.display(load(self.history.last().unwrap()));
    }

    /// Goes to the previous history entry.
    pub(crate) fn go_back(&mut self) {
        self.history.pop();
        self.display(load(self.history.last().expect("the history should have an earlier entry")));
    }

    fn display(&mut self, run: SessionHandle) {
        self.is_url_update_pending = false;
        self.controller.environment =
            at_entry(self.history.last().unwrap(), self.controller.environment.clone());
        let effects = self.controller.open(run, None);
        self.perform(effects);
        self.wait_until(|page| !page.session().is_loading());
    }

    pub(crate) fn perform(&mut self, effects: Vec<Effect>) {
        let (mut next_run, mut narrated_lab) = (None, None);
        for effect in effects {
            match effect {
                Effect::RequestFrame => self.is_frame_requested = true,
                Effect::CancelFrame => self.is_frame_requested = false,
                Effect::ScheduleUrlUpdate => self.is_url_update_pending = true,
                Effect::ReplaceUrl(entry) => self.replace_entry(entry),
                Effect::PushUrl(entry) => self.history.push(entry),
                Effect::ShowRun(run) => next_run = Some(run),
                Effect::StoreCompletedLesson(lab, id) => {
                    _ = self.controller.environment.completed_lessons.insert(lab, id);
                }
                Effect::StoreMetChallenges(met) => self.controller.environment.met_challenges = met,
                Effect::FetchNarrator(lab) => narrated_lab = Some(lab),
                Effect::FetchLesson(_, id) => panic!("a native build should contain the lesson {id}"),
                // The others change only what is drawn.
                _ => {}
            }
        }
        if let Some(lab) = narrated_lab {
            self.input(Input::NarratorLoaded(lab, Some(narrator_text(lab))));
        }
        if let Some(run) = next_run {
            let previous = HistoryEntry::new(&self.session());
            self.replace_entry(previous);
            self.history.push(HistoryEntry::new(&run.read()));
            self.display(run);
        }
    }

    fn replace_entry(&mut self, entry: HistoryEntry) {
        self.is_url_update_pending = false;
        *self.history.last_mut().unwrap() = entry;
    }

    pub(crate) fn input(&mut self, input: Input) {
        let effects = self.controller.handle(input);
        self.perform(effects);
    }

    pub(crate) fn send(&mut self, intent: Intent) {
        self.input(Input::Intent(intent));
    }

    pub(crate) fn send_lesson(&mut self, intent: LessonIntent) {
        self.send(Intent::Lesson(intent));
    }

    /// Answers the open question, if any, and goes on from a step that has played.
    pub(crate) fn leave_step(&mut self) {
        if self.lesson().is_question_open() {
            self.send_lesson(LessonIntent::Choose(0));
        }
        self.send_lesson(LessonIntent::Next);
    }

    /// Presses a key without modifiers.
    pub(crate) fn key(&mut self, name: &str) {
        self.input(Input::Shortcut(
            shortcuts::lookup(name, Modifiers::default()).expect("the key should be bound"),
        ));
    }

    /// Delivers the requested frame. Returns whether there was one.
    pub(crate) fn frame(&mut self) -> bool {
        let was_requested = std::mem::take(&mut self.is_frame_requested);
        if was_requested {
            self.now_ms += self.frame_ms;
            self.input(Input::Frame(self.now_ms));
        }
        was_requested
    }

    /// Delivers frames until a condition holds.
    #[track_caller]
    pub(crate) fn wait_until(&mut self, mut condition: impl FnMut(&Self) -> bool) {
        for _ in 0..MAX_FRAMES {
            if condition(self) {
                return;
            }
            assert!(
                self.frame(),
                "the page came to rest at {} before the condition held",
                self.session().spec()
            );
        }
        panic!("the condition did not hold after {MAX_FRAMES} frames");
    }

    /// Delivers frames until the page requests no more.
    #[track_caller]
    pub(crate) fn settle(&mut self) {
        self.wait_until(|page| !page.is_frame_requested);
    }

    /// Returns the link in the address bar, once a scheduled update has happened.
    pub(crate) fn url(&mut self) -> String {
        if self.is_url_update_pending {
            let entry = HistoryEntry::new(&self.session());
            self.replace_entry(entry);
        }
        import::percent_decode(&self.history.last().unwrap().fragment[1..])
    }

    pub(crate) fn is_url_update_pending(&self) -> bool {
        self.is_url_update_pending
    }

    pub(crate) fn history_len(&self) -> usize {
        self.history.len()
    }

    pub(crate) fn session(&self) -> Ref<'_, Session> {
        self.controller.session().read()
    }

    /// Returns the diagram at the cursor, as SVG.
    pub(crate) fn diagram(&self) -> String {
        let session = self.session();
        let options = RenderOptions {
            width: 760.0,
            height: 520.0,
            now_us: session.now_us(),
            ..RenderOptions::default()
        };
        faultscope_export::diagram_svg(&session, &options, Theme::Light)
    }

    /// Returns the open lesson.
    #[track_caller]
    pub(crate) fn lesson(&self) -> &LessonProgress {
        self.controller.lesson_state().lesson().expect("a lesson should be open")
    }

    pub(crate) fn has_lesson(&self) -> bool {
        self.controller.lesson_state().lesson().is_some()
    }

    pub(crate) fn narration(&self) -> String {
        self.lesson().narration(Lang::En).unwrap()
    }

    pub(crate) fn is_playing(&self) -> bool {
        self.controller.playback().is_playing()
    }
}
