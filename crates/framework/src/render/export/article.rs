//! Writes lessons as HTML that needs no script. Handouts and the chapters of the book are both made of it.
//!
//! Each step is a `.step` with the id `LESSON-NUMBER`. It has one or more `.passage`s, each a paragraph and its figure,
//! followed by its question or solution. A [`Medium`] draws the figures.

use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::diagram::parts;
use faultscope_lab::i18n::{Lang, LocalizedText, format_list};
use faultscope_lab::units::format_duration;
use faultscope_lab::{GlossaryEntry, Lab};
use faultscope_scene::{HitTarget, Scene, formulas, push_escaped};
use faultscope_sim::{MonitorStatus, Property, ScheduledAction};

use crate::render::annotated_text::{TextSegment, name_colors, split_segments};
use crate::render::diagram;
use crate::render::sentence::color_names;
use crate::run::lesson::sentence::{Sentence, Span, SpanKind};
use crate::run::lesson::{ButtonGroup, Exercise, Lesson, LessonError, PlayedBeat, Player, Question};
use crate::run::session::Session;
use crate::strings;

const STYLE: &str = include_str!("article.css");

/// What differs between the kinds of [`Article`].
pub trait Medium {
    /// Whether the article is part of the site. A step is then one paragraph, and has its answers folded below it.
    /// Otherwise each beat has its own figure.
    const IS_WEB_PAGE: bool;

    /// Returns the HTML of a figure's pictures, and of anything that belongs with them.
    fn draw(&mut self, figure: &Figure<'_>) -> String;

    /// Returns the URL of a term's definition, if there is one to link to.
    fn term_url(&self, _term: &GlossaryEntry) -> Option<String> {
        None
    }
}

/// A moment of a lesson that an article shows.
pub struct Figure<'a> {
    /// The player, at the step that the figure belongs to.
    pub player: &'a Player,
    /// The run, at the end of the paragraph or solution.
    pub session: &'a Session,
    /// The step's element id.
    pub anchor: &'a str,
    /// Whether the figure shows an exercise solved.
    pub is_solution: bool,
    /// The sentence that describes the moment.
    pub description: String,
    /// The language, and what must not be shown.
    options: RenderOptions,
}

impl Figure<'_> {
    /// Renders a moment of the step at a size in CSS pixels, without the answer to its question.
    pub fn render(&self, session: &Session, (width, height): (f64, f64)) -> Scene {
        let (class, now_us) = (ScreenClass::from_size(width, height), session.now_us());
        let mut scene =
            diagram::render(session, &RenderOptions { width, height, class, now_us, ..self.options.clone() });
        for node in self.player.highlighted_nodes() {
            diagram::outline(&mut scene, HitTarget::Node(node.code()));
        }
        scene
    }

    /// Describes the violations that the step is about, unless its question masks them. Any other describes a moment
    /// that no picture shows.
    fn violations(&self) -> Vec<String> {
        let (since, step) = (self.player.previous_cursor(), self.player.step());
        let is_masked = self.options.masked_parts.iter().any(|part| part == parts::VERDICTS);
        let is_shown = |property: &&Property| {
            matches!(property.status, MonitorStatus::Triggered { step, .. } if step > since)
                && step.is_some_and(|step| step.expects_violation(property.id))
        };
        let properties =
            self.session.properties().iter().filter(|_| !is_masked && !self.options.is_dashboard);
        properties
            .filter(is_shown)
            .filter_map(|it| self.session.describe_violation(it, self.options.lang))
            .collect()
    }
}

/// The HTML of one lesson, without its title.
#[derive(Default)]
pub struct LessonHtml {
    /// The steps and the recap.
    pub steps: String,
    /// The answers and solutions, to be printed last. It is empty if the lesson asks nothing.
    pub answers: String,
}

/// A document of lessons of one lab, in one language.
pub struct Article<M> {
    /// The medium, which keeps whatever it has drawn.
    pub medium: M,
    lab: &'static Lab,
    lang: Lang,
    /// The CSS declarations of each class `name-INDEX`. The site's Content Security Policy forbids style attributes.
    name_styles: Vec<String>,
    /// The glossary indices of the terms that have been linked.
    linked_terms: Vec<usize>,
}

impl<M: Medium> Article<M> {
    /// Starts an article.
    pub const fn new(lab: &'static Lab, lang: Lang, medium: M) -> Self {
        Self { medium, lab, lang, name_styles: Vec::new(), linked_terms: Vec::new() }
    }

    /// Returns the style sheet of the lessons written so far. It uses the variables of `static/css/tokens.css`.
    pub fn style(&self) -> String {
        let rule = |(index, style)| format!(".name-{index} {{ {style}}}\n");
        [STYLE.to_owned()].into_iter().chain(self.name_styles.iter().enumerate().map(rule)).collect()
    }

    /// Plays a lesson and writes it.
    ///
    /// # Errors
    /// Returns [`LessonError`] if a step or a solution fails.
    pub fn write(&mut self, lesson: &Lesson) -> Result<LessonHtml, LessonError> {
        let (mut session, mut player) = Player::new(self.lab, lesson)?;
        let mut html = LessonHtml::default();
        for number in 1..=lesson.steps.len() {
            player.next(&mut session)?;
            let anchor = format!("{}-{number}", lesson.id);
            let (mut body, mut answer) = (self.passages(&player, &mut session, &anchor), String::new());
            if let Some(question) = player.question() {
                body += &self.question(&player, question);
                answer += &self.answer(&player, question);
            }
            if let Some(exercise) = Exercise::new(&player, &session) {
                body += &self.offers(&exercise, &session);
                let solution = self.solution(&exercise, &player.solved_session(&session)?, &anchor);
                if M::IS_WEB_PAGE {
                    let summary = element("summary", strings::ARTICLE_SOLUTION.get(self.lang));
                    body += &format!("<details class=\"solution\">{summary}{solution}</details>\n");
                }
                answer += &solution;
            }
            let class = if player.goal().is_some() { "step exercise" } else { "step" };
            let start = format!("<div class=\"{class}\" data-step=\"{number}\"");
            if !body.is_empty() {
                html.steps += &format!("{start} id=\"{}\">\n{body}</div>\n", escape(&anchor));
            }
            if !answer.is_empty() {
                html.answers += &format!("{start}>\n{answer}</div>\n");
            }
        }
        if !lesson.recap.is_empty() {
            let lines = lesson.recap.iter().map(|line| element("li", &player.interpolate(line, self.lang)));
            let (label, lines) = (self.label(strings::ARTICLE_RECAP), lines.collect::<String>());
            html.steps += &format!("<div class=\"recap\">{label}<ul>\n{lines}</ul></div>\n");
        }
        Ok(html)
    }

    fn label(&self, text: LocalizedText) -> String {
        format!("<p class=\"label\">{}</p>\n", escape(text.get(self.lang)))
    }

    /// Writes the paragraphs of the step at whose end `session` is, and leaves it there.
    fn passages(&mut self, player: &Player, session: &mut Session, anchor: &str) -> String {
        let options = RenderOptions {
            lang: self.lang,
            is_paused: true,
            masked_parts: player.masked_parts(),
            exercise_verbs: player.exercise_verbs(),
            masked_nodes: player.question().map_or_else(Vec::new, |_| player.masked_nodes()),
            is_dashboard: player.step().is_some_and(|step| step.hides_diagram),
            ..RenderOptions::default()
        };
        let beats: Vec<(usize, &PlayedBeat)> =
            player.beats().iter().enumerate().filter(|(_, beat)| !beat.is_interactive).collect();
        let paragraphs = beats.chunks(if M::IS_WEB_PAGE { usize::MAX } else { 1 });
        let (count, end, end_focus) = (paragraphs.len(), session.cursor_position(), session.focus().clone());
        let mut html = player.goal().map_or_else(String::new, |_| self.label(strings::ARTICLE_EXERCISE));
        for (paragraph, number) in paragraphs.zip(1..) {
            let Some((_, last)) = paragraph.last() else { continue };
            last.show(session, if number == count { end } else { last.end });
            if number == count {
                session.set_focus(end_focus.clone());
            }
            let (mut sentences, mut scene) = (Vec::new(), None);
            for (index, beat) in paragraph {
                let sentence = color_names(beat.marked_text(self.lang), &mut scene, session, options.clone());
                sentences.push(format!("<span data-beat=\"{index}\">{}</span>", self.sentence(&sentence)));
            }
            let (description, options) = (last.text(self.lang), options.clone());
            let figure = Figure { player, session, anchor, is_solution: false, description, options };
            let text = sentences.join(if self.lang == Lang::Zh { "" } else { " " });
            html += &format!("<div class=\"passage\">\n<p>{text}</p>\n{}</div>\n", self.figure(&figure));
        }
        html
    }

    fn figure(&mut self, figure: &Figure<'_>) -> String {
        let line = |text: &String| format!("<p class=\"violation\">{}</p>\n", escape(text));
        let violations: String = figure.violations().iter().map(line).collect();
        format!("<figure>\n{}\n{violations}</figure>\n", self.medium.draw(figure))
    }

    fn sentence(&mut self, sentence: &Sentence) -> String {
        let write = |span: &Span| match span.kind {
            SpanKind::Plain => self.link_terms(&span.text),
            SpanKind::Emphasis => format!("<em>{}</em>", self.link_terms(&span.text)),
            SpanKind::Name(style) => {
                let style = name_colors(&style).map(|(name, color)| format!("{name}: {color}; ")).concat();
                let index = self.name_styles.iter().position(|known| *known == style).unwrap_or_else(|| {
                    self.name_styles.push(style);
                    self.name_styles.len() - 1
                });
                format!("<span class=\"name name-{index}\">{}</span>", escape(&span.text))
            }
        };
        sentence.spans.iter().map(write).collect()
    }

    /// Writes text in which each glossary term's first occurrence in the article is a link.
    fn link_terms(&mut self, text: &str) -> String {
        let segments = split_segments(text, self.lab.terms, &mut self.linked_terms, &[], |_| false);
        let write = |segment| match segment {
            TextSegment::Plain(text) | TextSegment::Node(_, text) => unbroken(text),
            TextSegment::Term(index, word) => {
                let (term, word) = (&self.lab.terms[index], escape(word));
                let Some(url) = self.medium.term_url(term) else { return word };
                let (url, definition) = (escape(&url), escape(term.sentence.get(self.lang)));
                format!("<a class=\"term\" href=\"{url}\" title=\"{definition}\">{word}</a>")
            }
        };
        segments.into_iter().map(write).collect()
    }

    fn question(&self, player: &Player, question: &Question) -> String {
        let mut options = String::new();
        for option in &question.options {
            let text = player.interpolate(&option.text, self.lang);
            if !M::IS_WEB_PAGE {
                options += &element("li", &text);
                continue;
            }
            let (class, verdict) = match option.is_correct {
                true => ("correct", strings::ARTICLE_CORRECT),
                false => ("wrong", strings::ARTICLE_WRONG),
            };
            let (summary, verdict) = (element("summary", &text), element("b", verdict.get(self.lang)));
            let explanation = escape(&player.interpolate(&option.explanation, self.lang));
            options += &format!(
                "<li><details class=\"{class}\">{summary}<p>{verdict}{explanation}</p></details></li>\n"
            );
        }
        let prompt = element("p", &player.interpolate(&question.text, self.lang));
        format!("<div class=\"question\">\n{prompt}<ol>\n{options}</ol></div>\n")
    }

    /// Writes a question again, with the reason for or against each option.
    fn answer(&self, player: &Player, question: &Question) -> String {
        let mut options = String::new();
        for option in &question.options {
            let text = player.interpolate(&option.text, self.lang);
            let text = match option.is_correct {
                true => element("b", &strings::ARTICLE_CORRECT_OPTION.fill(self.lang, &[("option", &text)])),
                false => escape(&text),
            };
            let explanation = element("small", &player.interpolate(&option.explanation, self.lang));
            options += &format!("<li>{text}{explanation}</li>\n");
        }
        let prompt = element("p", &player.interpolate(&question.text, self.lang));
        format!("<div class=\"answer\">\n{prompt}<ol>\n{options}</ol></div>\n")
    }

    /// Lists an exercise's buttons, if they are a choice.
    fn offers(&self, exercise: &Exercise, session: &Session) -> String {
        if exercise.buttons().count() < 2 {
            return String::new();
        }
        let item = |group: &ButtonGroup| {
            let (first, others) = group.buttons.split_first()?;
            let mut text = exercise.title(group, first, session, self.lang);
            text.extend(others.iter().map(|button| format!(" / {}", button.name(session, self.lang))));
            Some(element("li", &text))
        };
        let items: String = exercise.groups().iter().filter_map(item).collect();
        format!("<div class=\"offers\">{}<ul>\n{items}</ul></div>\n", self.label(strings::ARTICLE_OFFERS))
    }

    /// Writes the moves that lead to `session`, why they reach the goal, and the frame in which they do.
    fn solution(&mut self, exercise: &Exercise, session: &Session, anchor: &str) -> String {
        let (player, lang) = (&exercise.player, self.lang);
        let moves = describe_moves(exercise, session, lang);
        let (description, items) = (format_list(&moves, lang), moves.iter().map(|it| element("li", it)));
        let mut text = format!("<ol class=\"moves\">\n{}</ol>\n", items.collect::<String>());
        let explanation = exercise.goal.explanation.iter().map(|it| player.fill(it, lang, session, &[]));
        text.extend(explanation.map(|it| element("p", &it)));
        let options = RenderOptions { lang, is_paused: true, ..RenderOptions::default() };
        let figure =
            self.figure(&Figure { player, session, anchor, is_solution: true, description, options });
        format!("<div class=\"passage\">\n<div>{text}</div>\n{figure}</div>\n")
    }
}

/// Returns the moves that lead to `solved`, with the time that passes before each.
fn describe_moves(exercise: &Exercise, solved: &Session, lang: Lang) -> Vec<String> {
    let (mut moves, mut last_us) = (Vec::new(), exercise.start.now_us);
    for ScheduledAction { time, action } in exercise.moves(solved) {
        if time.at_us > last_us {
            moves.push(
                strings::ARTICLE_WAIT.fill(lang, &[("duration", &format_duration(time.at_us - last_us))]),
            );
        }
        moves.push(match exercise.button(action) {
            Some((group, button)) => exercise.title(group, button, solved, lang),
            None => solved.describe_move(action, lang),
        });
        last_us = time.at_us;
    }
    moves
}

/// Returns `text` as the content of an HTML element or attribute.
pub fn escape(text: &str) -> String {
    let mut html = String::with_capacity(text.len());
    push_escaped(&mut html, text);
    html
}

/// Returns an element that contains `text`, and a line break.
pub(super) fn element(tag: &str, text: &str) -> String {
    format!("<{tag}>{}</{tag}>\n", escape(text))
}

/// Writes text in which no line ends inside a vector or a formula.
fn unbroken(text: &str) -> String {
    let (mut html, mut end) = (String::new(), 0);
    for formula in formulas(text) {
        html += &escape(&text[end..formula.start]);
        end = formula.end;
        html += &format!("<span class=\"formula\">{}</span>", escape(&text[formula]));
    }
    html + &escape(&text[end..])
}
