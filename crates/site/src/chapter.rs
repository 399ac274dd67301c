//! Writes a lab's core lessons and draws their figures, for its chapter of the book.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use askama::Template;
use faultscope_framework::render::export::article::{Article, Figure, LessonHtml, Medium};
use faultscope_framework::run::lesson::{Lesson, PlayedBeat};
use faultscope_framework::run::lesson_progress::LessonProgress;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lab::{GlossaryEntry, Lab};
use faultscope_scene::{SvgOptions, Theme, svg};
use faultscope_sim::World;
use faultscope_site_shared::paths;
use serde::{Deserialize, Serialize};

use crate::pictures::{DarkWhen, shorten, with_variables};
use crate::{glossary, static_page, strings};

/// A class in `static/css/chapter.css`, and a width and height in CSS pixels. Pictures are scaled up from these sizes.
type NamedSize = (&'static str, (f64, f64));

/// The size of a picture on a phone, or beside another.
const NARROW: NamedSize = ("narrow", (360.0, 440.0));
const WIDE: NamedSize = ("wide", (720.0, 540.0));

/// A lab's core lessons in one language. It is cached as JSON.
#[derive(Deserialize, Serialize)]
pub(crate) struct ChapterContent {
    pub(crate) lessons: Vec<WrittenLesson>,
    /// The lessons' style sheet.
    pub(crate) style: String,
    pub(crate) claims: Vec<Claim>,
    /// The SVG of each picture, by its path relative to the page.
    pub(crate) figures: BTreeMap<String, String>,
}

/// A lesson whose steps and answers are HTML.
#[derive(Deserialize, Serialize)]
pub(crate) struct WrittenLesson {
    pub(crate) id: String,
    pub(crate) title: String,
    pub(crate) steps: String,
    pub(crate) answers: String,
}

/// A statement about a paper or product that one of the lessons demonstrates.
#[derive(Deserialize, Serialize)]
pub(crate) struct Claim {
    pub(crate) statement: String,
    pub(crate) source: String,
}

#[derive(Template)]
#[template(path = "chapter-figure.html")]
struct StepFigure {
    lang: Lang,
    /// The pictures of earlier moments.
    midway: Vec<String>,
    /// The last frame in each size.
    end: [String; 2],
    plays: bool,
    /// The URL of the step in the lab.
    url: String,
    link_text: &'static str,
}

#[derive(Template)]
#[template(path = "chapter-image.html")]
struct Image<'a> {
    class: &'a str,
    path: &'a str,
    size: (f64, f64),
    label: &'a str,
}

/// Plays and writes the core lessons of a lab.
pub(crate) fn write(lab: &'static Lab, lang: Lang) -> Result<ChapterContent> {
    let mut article = Article::new(lab, lang, Chapter::new(lab, lang));
    let (mut lessons, mut claims) = (Vec::new(), Vec::new());
    for source in lab.lessons.iter().filter(|source| source.is_core) {
        let html = Lesson::parse(source.text).and_then(|lesson| article.write(&lesson));
        let LessonHtml { steps, answers } = html.with_context(|| format!("{}/{}", lab.id, source.id))?;
        let (id, title) = (source.id.to_owned(), source.title.get(lang).to_owned());
        lessons.push(WrittenLesson { id, title, steps, answers });
        for claim in lab.claims.iter().filter(|claim| claim.shown_by == source.id) {
            claims.push(Claim {
                statement: claim.statement.get(lang).to_owned(),
                source: claim.source.to_owned(),
            });
        }
    }
    Ok(ChapterContent { lessons, style: article.style(), claims, figures: article.medium.files })
}

/// Draws the first figure within the page, so that it needs no request, and the others as files.
struct Chapter {
    lang: Lang,
    /// The URL of the site's root, relative to the page.
    root: String,
    is_first_figure: bool,
    /// The markup of each picture, by its path relative to the page.
    files: BTreeMap<String, String>,
}

impl Chapter {
    fn new(lab: &Lab, lang: Lang) -> Self {
        let root = paths::root_from(&paths::chapter(lab.id, lang.code()));
        Self { lang, root, is_first_figure: true, files: BTreeMap::new() }
    }

    /// Returns a picture of `session`. `name` distinguishes it from the step's others.
    fn picture(
        &mut self,
        figure: &Figure<'_>,
        session: &Session,
        name: &str,
        (class, size): NamedSize,
    ) -> String {
        let mut scene = figure.render(session, size);
        scene.label = strings::FIGURE_LABEL.fill(self.lang, &[("content", &scene.label)]);
        scene.marks_mut().for_each(shorten);
        let (id_prefix, language) = (&format!("{name}-{class}-"), self.lang.tag());
        let options = SvgOptions { use_css_variables: true, id_prefix, language, ..SvgOptions::default() };
        let markup = svg(&scene, Theme::default(), &options).replace('\n', "");
        if self.is_first_figure {
            return markup.replacen("<svg ", &format!("<svg class=\"{class}\" "), 1);
        }
        let path = format!("{}/{}.{name}.{class}.svg", session.lab().id, figure.anchor);
        let image = Image { class, path: &path, size, label: &scene.label }.to_string();
        self.files.insert(path, with_variables(&markup, DarkWhen::Preferred, None));
        image
    }

    /// Returns a step's pictures, followed by the link that continues it in the lab.
    fn step_figure(&self, figure: &Figure<'_>, midway: Vec<String>, end: [String; 2]) -> StepFigure {
        let (player, lesson) = (figure.player, figure.player.lesson());
        let hides_actions = lesson.steps.iter().any(|step| step.hides_diagram);
        let link = LessonProgress::step_link(lesson, player.position().unwrap_or(0) + 1, hides_actions);
        let label =
            if player.goal().is_some() { strings::FIGURE_EXERCISE_LINK } else { strings::FIGURE_LINK };
        let plays = player.beats().len() > 1 || player.beats().iter().any(has_event);
        let (lang, url) = (self.lang, format!("{}#{link}", self.root));
        StepFigure { lang, midway, end, plays, url, link_text: label.get(lang) }
    }
}

impl Medium for Chapter {
    const IS_WEB_PAGE: bool = true;

    fn draw(&mut self, figure: &Figure<'_>) -> String {
        // The paragraph speaks of more than its last beat lights.
        let (mut session, mut focus) = (figure.session.fork(), figure.session.focus().clone());
        focus.undim();
        session.set_focus(focus);
        if figure.is_solution {
            return self.picture(figure, &session, "solution", NARROW);
        }
        let mut midway = Vec::new();
        for (session, number) in earlier_moments(figure).iter().zip(1..) {
            midway.push(self.picture(figure, session, &format!("midway-{number}"), NARROW));
        }
        let end = [NARROW, WIDE].map(|size| self.picture(figure, &session, "end", size));
        self.is_first_figure = false;
        self.step_figure(figure, midway, end).to_string()
    }

    fn term_url(&self, term: &GlossaryEntry) -> Option<String> {
        Some(format!("{}{}#{}", self.root, static_page::GLOSSARY.path, glossary::anchor(term.forms)))
    }
}

fn has_event(beat: &PlayedBeat) -> bool {
    beat.start != beat.end
}

/// Returns up to two moments that the step's last frame does not show, in order: the first lit
/// message on its way, and the last held or annotated frame that another event follows. Failing both, it is the first of
/// several events.
fn earlier_moments(figure: &Figure<'_>) -> Vec<Session> {
    let events: Vec<&PlayedBeat> = figure.player.beats().iter().filter(|beat| has_event(beat)).collect();
    let show = |beat: &PlayedBeat, position| {
        let mut session = figure.session.fork();
        beat.show(&mut session, position);
        session
    };
    let flight = events.iter().find_map(|&beat| {
        let at_us = flight_us(figure.session, beat)?;
        let mut session = show(beat, beat.start);
        session.advance(at_us, u64::MAX);
        Some(session)
    });
    let earlier = &events[..events.len().saturating_sub(1)];
    let outcome = (earlier.iter().rfind(|beat| beat.has_long_hold))
        .or_else(|| earlier.iter().rfind(|beat| beat.focus.note.is_some()))
        .or(earlier.first().filter(|_| flight.is_none()));
    let mut moments: Vec<_> = flight.into_iter().chain(outcome.map(|&beat| show(beat, beat.end))).collect();
    moments.sort_by_key(Session::cursor_position);
    moments
}

/// Returns the virtual time, in microseconds, at which a beat's first lit message has gone half as far as it does in the
/// beat. A message that is still on its way at the session's cursor does not count.
fn flight_us(session: &Session, beat: &PlayedBeat) -> Option<u64> {
    let find = |world: &World| {
        let lit = world.messages_in_flight().filter(|it| beat.focus.dims() && beat.focus.follows_message(it));
        let arriving = lit.filter(|it| it.arrives_us <= session.now_us());
        let flights =
            arriving.map(|it| (it.sent_us.max(beat.start.now_us), it.arrives_us.min(beat.end.now_us)));
        let (from_us, to_us) = flights.filter(|(from_us, to_us)| from_us + 1 < *to_us).min()?;
        Some(from_us.midpoint(to_us))
    };
    let mut found = find(&session.run().state_after(beat.start.step).world);
    if beat.start.step < beat.end.step {
        session.run().replay(beat.start.step + 1, beat.end.step, |state, _| {
            found = found.or_else(|| find(&state.world));
        });
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the HTML and the file names of a Raft lesson whose second step has these lines.
    fn write_step(lines: &str) -> (String, Vec<String>) {
        let first = "lesson a\nrun raft:basic;r1;s42;servers=3;clients=0\nstep\n  beat\n    text: Start.\n";
        let lesson = Lesson::parse(&format!("{first}step\n{lines}")).unwrap();
        let lab = faultscope_catalogue::lab("raft").unwrap();
        let mut article = Article::new(lab, Lang::En, Chapter::new(lab, Lang::En));
        (article.write(&lesson).unwrap().steps, article.medium.files.into_keys().collect())
    }

    #[test]
    fn only_the_first_figure_is_in_the_page_and_no_sentence_needs_a_control() {
        let (html, files) =
            write_step("  beat\n    text: A leader.\n  beat\n    text: Drag.\n    interactive\n");
        assert_eq!(files, ["raft/a-2.end.narrow.svg", "raft/a-2.end.wide.svg"]);
        assert_eq!(
            ["<svg ", "Drag.", "glossary.html#term-leader"].map(|it| html.matches(it).count()),
            [2, 0, 1]
        );
    }

    #[test]
    fn alternative_text_says_what_is_drawn() {
        let (html, _) =
            write_step("  beat\n    text: Prose.\n    until any.role = leader\n    focus RequestVote\n");
        let labels = Vec::from_iter(html.split(" alt=\"").skip(1).filter_map(|rest| rest.split('"').next()));
        assert!(labels.iter().all(|it| it.contains("n3, ") && !it.contains("Prose")), "{labels:?}");
        assert!(labels[0].contains("in flight: ") && labels[2].contains("Leader"), "{labels:?}");
    }

    #[test]
    fn figure_states_only_the_violations_that_its_step_is_about() {
        for (id, lesson, expected) in [("recovery", "domino-effect", 0), ("quorum", "weak-quorum", 1)] {
            let lab = faultscope_catalogue::lab(id).unwrap();
            let lesson = Lesson::parse(lab.lesson(lesson).unwrap().text).unwrap();
            let html = Article::new(lab, Lang::En, Chapter::new(lab, Lang::En)).write(&lesson).unwrap().steps;
            let first_steps = html.split(" data-step=\"4\"").next().unwrap();
            assert_eq!(first_steps.matches("\"violation\"").count(), expected, "{id}");
        }
    }

    #[test]
    fn message_gets_a_picture_of_its_own_unless_the_last_frame_has_it() {
        for (event, count) in [("any.role = leader", 3), ("message RequestVote", 2)] {
            let (_, files) =
                write_step(&format!("  beat\n    text: T\n    until {event}\n    focus RequestVote\n"));
            assert_eq!(files.len(), count, "{event}: {files:?}");
        }
    }
}
