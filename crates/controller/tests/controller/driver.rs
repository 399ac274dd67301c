//! Opens the headless page from links, and adds the shorthands and waits that tests need.

use faultscope_catalogue as catalogue;
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::shortcuts::{self, Modifiers};
use faultscope_controller::url::{self, HistoryEntry, Route};
use faultscope_lab::appearance::RenderOptions;
use faultscope_lesson::block::Embed;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::narrator::control_ids;
use faultscope_lesson::{Lesson, import};
use faultscope_scene::Theme;

use crate::prelude::*;

/// The number of frames after which a wait fails: ten minutes on the virtual clock.
const MAX_FRAMES: u32 = 30_000;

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
    url::restore_state(&mut session, &entry.state);
    SessionHandle::new(session)
}

fn entry_for(link: &str) -> HistoryEntry {
    HistoryEntry { fragment: url::fragment(link), state: String::new() }
}

/// What a test does with a page.
pub(crate) trait PageExt {
    /// Opens a link in the default environment.
    fn open(link: &str) -> Self;
    /// Opens a link, with the lesson that `?lesson=` would request, and waits until its cursor has loaded.
    fn open_in(link: &str, requested_lesson: Option<&str>, environment: Environment) -> Self;
    /// Opens the figure that a block describes.
    fn open_figure(block: &str) -> Self;
    /// Reloads the page.
    fn reload(&mut self);
    /// Follows a link to another run.
    fn navigate(&mut self, link: &str);
    /// Goes to the previous history entry.
    fn go_back(&mut self);
    /// Presses the lab's button with this id.
    fn press(&mut self, id: &str);
    fn send_lesson(&mut self, intent: LessonIntent);
    /// Answers the open question, if any, and goes on from a step that has played.
    fn leave_step(&mut self);
    /// Presses a key without modifiers.
    fn key(&mut self, name: &str);
    /// Delivers frames until a condition holds.
    fn wait_until(&mut self, condition: impl FnMut(&Self) -> bool);
    /// Delivers frames until the page requests no more.
    fn settle(&mut self);
    /// Returns the link in the address bar, once a scheduled update has happened.
    fn url(&mut self) -> String;
    fn history_len(&self) -> usize;
    /// Returns the diagram at the cursor, as SVG.
    fn diagram(&self) -> String;
    /// Returns the open lesson.
    fn lesson(&self) -> &LessonProgress;
    fn has_lesson(&self) -> bool;
    fn narration(&self) -> String;
}

impl PageExt for Page {
    fn open(link: &str) -> Self {
        Self::open_in(link, None, Environment::default())
    }

    fn open_in(link: &str, requested_lesson: Option<&str>, environment: Environment) -> Self {
        let entry = entry_for(link);
        Self::new(load(&entry), entry, requested_lesson, environment, catalogue::narrator_text)
    }

    #[track_caller]
    fn open_figure(block: &str) -> Self {
        let Embed::Figure(figure) = catalogue::open_block(block).unwrap() else {
            panic!("the block should have controls")
        };
        Self::with_figure(figure.into(), None, catalogue::narrator_text)
    }

    fn reload(&mut self) {
        let (entry, history) = (self.flush_url().clone(), std::mem::take(&mut self.history));
        *self = Self::new(
            load(&entry),
            entry,
            None,
            self.controller.state.environment.clone(),
            catalogue::narrator_text,
        );
        self.history = history;
    }

    fn navigate(&mut self, link: &str) {
        let (previous, entry) = (self.flush_url().clone(), entry_for(link));
        self.history.push(previous);
        self.display(load(&entry), entry);
    }

    fn go_back(&mut self) {
        let entry = self.history.pop().expect("the history should have an earlier entry");
        self.display(load(&entry), entry);
    }

    #[track_caller]
    fn press(&mut self, id: &str) {
        let index = control_ids(&self.session())
            .iter()
            .position(|it| it == id)
            .expect("the lab should have the button");
        self.send(Intent::Press(index));
    }

    fn send_lesson(&mut self, intent: LessonIntent) {
        self.send(Intent::Lesson(intent));
    }

    fn leave_step(&mut self) {
        if self.lesson().is_question_open() {
            self.send_lesson(LessonIntent::Choose(0));
        }
        self.send_lesson(LessonIntent::Next);
    }

    fn key(&mut self, name: &str) {
        self.input(Input::Shortcut(
            shortcuts::lookup(name, Modifiers::default()).expect("the key should be bound"),
        ));
    }

    #[track_caller]
    fn wait_until(&mut self, mut condition: impl FnMut(&Self) -> bool) {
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

    #[track_caller]
    fn settle(&mut self) {
        self.wait_until(|page| !page.is_frame_requested());
    }

    fn url(&mut self) -> String {
        import::percent_decode(&self.flush_url().fragment[1..])
    }

    fn history_len(&self) -> usize {
        self.history.len() + 1
    }

    fn diagram(&self) -> String {
        let session = self.session();
        let options = RenderOptions {
            width: 760.0,
            height: 520.0,
            now_us: session.now_us(),
            ..RenderOptions::default()
        };
        faultscope_export::diagram_svg(&session, &options, Theme::Light)
    }

    #[track_caller]
    fn lesson(&self) -> &LessonProgress {
        self.controller.state.lesson_state().lesson().expect("a lesson should be open")
    }

    fn has_lesson(&self) -> bool {
        self.controller.state.lesson_state().lesson().is_some()
    }

    fn narration(&self) -> String {
        self.lesson().narration(Lang::En).unwrap()
    }
}
