//! Stories on the lab page: they are fetched, they play in the run on screen, and links bring them back.

use std::rc::Rc;

use faultscope_labs::lesson::{self, Lesson};
use faultscope_labs::playback::Film;
use faultscope_labs::story::StoryError;
use faultscope_labs::{News, Session, StorySource, challenge};
use wasm_bindgen_futures::spawn_local;
use yew::Context;

use super::{LabPage, Msg};
use crate::intent::{Selection, StoryDeed};
use crate::panels::words;
use crate::tale::Tale;
use crate::{embed, host, play, progress, route};

impl LabPage {
    /// Goes on in a story, or opens one.
    pub(super) fn tell(&mut self, ctx: &Context<Self>, deed: StoryDeed) -> bool {
        match deed {
            StoryDeed::Open(id) => {
                self.notice = None;
                if let Some(source) = self.stories().find(|source| source.id == id) {
                    self.fetch(ctx, source, None);
                }
            }
            StoryDeed::Next if self.tale.lesson().is_some_and(|lesson| !lesson.has_next()) => {
                self.end_story();
            }
            StoryDeed::Next => self.turn(ctx, Lesson::next),
            StoryDeed::Again => self.turn(ctx, Lesson::again),
            StoryDeed::Solve => self.turn(ctx, Lesson::solve),
            StoryDeed::Back if self.tale.lesson().is_some_and(|lesson| lesson.position() == 0) => {
                self.leave_story();
            }
            StoryDeed::Back => self.turn(ctx, Lesson::back),
            StoryDeed::Leave => self.leave_story(),
            StoryDeed::Choose(choice) => self.tale.lesson_mut().into_iter().for_each(|it| it.choose(choice)),
            StoryDeed::Reveal => self.tale.lesson_mut().into_iter().for_each(Lesson::reveal),
            StoryDeed::LightUp => self.tale.lesson_mut().into_iter().for_each(Lesson::light_up),
            // Whoever touches anything is there at once.
            StoryDeed::Skip => {}
        }
        self.note_panels(ctx);
        self.touch();
        true
    }

    /// The stories that can be opened beside the run: its lab's, and those of how its variant breaks.
    fn stories(&self) -> impl Iterator<Item = &'static StorySource> + use<> {
        let session = self.handle.read();
        session.lab().stories.iter().chain(challenge::sources(session.variant()).iter().copied())
    }

    /// Opens the story that the run's link names, or the one that the address of a frame asks for.
    pub(super) fn open_asked(&mut self, ctx: &Context<Self>) {
        let panels = self.handle.read().panels().to_vec();
        if let Some((source, step)) = lesson::asked(self.stories(), &panels) {
            return self.fetch(ctx, source, Some(step));
        }
        if let Some(word) = lesson::word_among(&panels) {
            self.notice = Some(News::LeftOut(vec![word.clone()]).message(ctx.props().lang).into());
        }
        let asked = embed::take_asked_story();
        if let Some(source) = self.stories().find(|story| asked.as_deref() == Some(story.id)) {
            self.fetch(ctx, source, None);
        }
    }

    /// Asks for a story's text, which may be in the program or beside the page.
    fn fetch(&mut self, ctx: &Context<Self>, source: &'static StorySource, step: Option<usize>) {
        self.tale = Tale::Loading(source, step);
        let (link, lab) = (ctx.link().clone(), self.handle.read().lab().id);
        let made = {
            let session = self.handle.read();
            challenge::text(session.lab(), session.variant(), source)
        };
        if let Some(text) = made.or_else(|| Some(source.text.to_owned()).filter(|text| !text.is_empty())) {
            return link.send_message(Msg::Story(source.id, Ok(text)));
        }
        spawn_local(async move {
            let path = format!("stories/{lab}.json");
            let text = text_of(&path, source.id).await.ok_or(path);
            link.send_message(Msg::Story(source.id, text));
        });
    }

    /// The text of a story has come, or the path from which it did not.
    pub(super) fn story_came(&mut self, ctx: &Context<Self>, id: &str, text: Result<String, String>) -> bool {
        let (lang, lab) = (ctx.props().lang, self.handle.read().lab());
        // Meanwhile the reader may have gone elsewhere.
        let step = match &self.tale {
            Tale::Loading(source, step) if source.id == id => *step,
            _ => return false,
        };
        let begun = match (&text, step) {
            (Err(path), _) => {
                self.tale = Tale::Failed(words::STORY_NOT_FETCHED.fill(lang, &[("path", path)]));
                return true;
            }
            (Ok(text), Some(step)) => {
                self.handle.write(|shown| Lesson::resume(text, step, shown)).map(|lesson| {
                    self.tale = Tale::Open(Rc::new(lesson));
                    self.hide_future();
                    self.point_out();
                    self.fit_speed();
                })
            }
            (Ok(text), None) => Lesson::begin(lab, text).map(|(session, lesson, film)| {
                self.show_run(ctx, session);
                self.tale = Tale::Open(Rc::new(lesson));
                self.play_film(ctx, film);
            }),
        };
        if let Err(error) = begun {
            self.tale = Tale::Failed(error.message(lang));
        }
        self.note_panels(ctx);
        self.touch();
        true
    }

    /// Shows another run, to which the browser's way back leads from the run before.
    pub(super) fn show_run(&mut self, ctx: &Context<Self>, session: Session) {
        ctx.props().writer.write_now(&self.handle.read());
        self.handle.write(|shown| *shown = session);
        self.start_over();
        self.second = std::cell::RefCell::default();
        self.write_panels();
        route::push(&self.handle.read());
    }

    fn turn(
        &mut self,
        ctx: &Context<Self>,
        turn: impl FnOnce(&mut Lesson, &mut Session) -> Result<Film, StoryError>,
    ) {
        let Some(lesson) = self.tale.lesson_mut() else { return };
        match self.handle.write(|session| turn(lesson, session)) {
            Ok(film) => {
                self.notice = None;
                self.play_film(ctx, film);
            }
            Err(error) => self.tale = Tale::Failed(error.message(ctx.props().lang)),
        }
    }

    /// The reader is through. Who leaves a goal unreached has not seen the end of the story.
    fn end_story(&mut self) {
        if let Some(lesson) = self.tale.lesson_mut() {
            lesson.end();
            let lab = self.handle.read().lab();
            let is_of_lab = lab.stories.iter().any(|source| source.id == lesson.story().id);
            if is_of_lab {
                progress::mark_done(lab.id, &lesson.story().id);
            }
            self.spot.clear();
            self.handle.write(Session::look_around);
        }
    }

    fn leave_story(&mut self) {
        self.tale = Tale::About;
        self.spot.clear();
        self.handle.write(Session::look_around);
    }

    /// The run has come to the step of the story: it speaks, and shows of what.
    pub(super) fn reach_step(&mut self) {
        if let Some(lesson) = self.tale.lesson_mut().filter(|lesson| lesson.is_on_the_way()) {
            lesson.arrive();
            self.point_out();
            self.fit_speed();
        }
    }

    /// Puts a spotlight on what the story speaks of; the first of it is picked up, and nothing is laid over the stage.
    fn point_out(&mut self) {
        self.spot = self.tale.lesson().map(Lesson::spotlight).unwrap_or_default();
        if let Some(&node) = self.spot.first() {
            (self.selection, self.is_at_hand) = (Selection::Node(node), false);
        }
    }

    /// At the usual speed, a goal that takes five seconds would keep the reader waiting for a hundred. Who is on call needs
    /// that time.
    fn fit_speed(&mut self) {
        if !self.is_speed_chosen {
            let lesson = self.tale.lesson().filter(|lesson| !lesson.is_dark());
            self.speed = lesson
                .and_then(|it| it.solution_us(&self.handle.read()))
                .map_or(play::USUAL, play::speed_for);
        }
    }

    /// A story does not tell what comes; opening a run played it already.
    pub(super) fn hide_future(&self) {
        let is_told = matches!(self.tale, Tale::Loading(..) | Tale::Open(_));
        if is_told && !self.handle.read().is_arriving() {
            self.handle.write(Session::forget_future);
        }
    }
}

/// A story of the file that has all stories of a lab.
async fn text_of(path: &str, id: &str) -> Option<String> {
    let stories = host::file(path).await.ok()?.as_string()?;
    let stories: serde_json::Value = serde_json::from_str(&stories).ok()?;
    Some(stories.get(id)?.as_str()?.to_owned())
}
