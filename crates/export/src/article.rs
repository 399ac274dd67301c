//! Writes the body of a handout: a lesson as HTML that needs no script.
//!
//! Each step is a `.step` with the id `LESSON-NUMBER`. It has a `.passage` for each beat, with a sentence and its figure,
//! followed by its question. This module plays the lesson and collects its texts, and the templates in
//! `templates/article` lay them out.

mod markup;

use faultscope_framework::phrases;
use faultscope_framework::render::annotated_text::name_colors;
use faultscope_framework::render::diagram;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::diagram::parts;
use faultscope_lab::i18n::{Lang, format_list};
use faultscope_lab::units::format_duration;
use faultscope_lesson::exercise::{ButtonGroup, Exercise};
use faultscope_lesson::name_colors::color_names;
use faultscope_lesson::sentence::{Sentence, SpanKind};
use faultscope_lesson::{Lesson, LessonError, PlayedBeat, Player, Question};
use faultscope_scene::{HitTarget, Scene, Shape, SvgOptions, Theme, formulas, svg};
use faultscope_sim::ScheduledAction;

use self::markup::{Passage, Phrase, QuestionOption, Solution, Step};
use super::svg_options;
use crate::strings;

const STYLE: &str = include_str!("article.css");

/// A moment of a lesson that an article shows.
struct Figure<'a> {
    /// The player, at the step that the figure belongs to.
    player: &'a Player,
    /// The run, at the end of the paragraph or solution.
    session: &'a Session,
    /// The language, and what must not be shown.
    options: RenderOptions,
}

impl Figure<'_> {
    /// Renders the moment at a size in CSS pixels, without the answer to its question. Its label says what is
    /// drawn.
    fn render(&self, (width, height): (f64, f64)) -> Scene {
        let session = self.session;
        let (class, now_us) = (ScreenClass::from_size(width, height), session.now_us());
        let options = RenderOptions { width, height, class, now_us, ..self.options.clone() };
        let mut scene = diagram::render(session, &options);
        scene.label = describe_still(session, &scene, options);
        for node in self.player.highlighted_nodes() {
            diagram::outline(&mut scene, HitTarget::Node(node.code()));
        }
        scene
    }

    /// Names the violations that the step is about, unless its question masks them. Any other describes a moment
    /// that no picture shows.
    fn violation(&self) -> Option<String> {
        if self.options.is_dashboard || self.options.masked_parts.iter().any(|part| part == parts::VERDICTS) {
            return None;
        }
        let steps = self.player.previous_cursor() + 1..=self.session.step();
        let mut violations = self.session.describe_violations(steps, self.options.lang);
        violations.retain(|it| self.player.step().is_some_and(|step| step.expects_violation(it.property)));
        self.session.summarize_violations(&violations, self.options.lang)
    }
}

/// Describes a still by its text view, followed by the labels of the messages in `scene`.
pub fn describe_still(session: &Session, scene: &Scene, options: RenderOptions) -> String {
    let (lang, mut messages) = (options.lang, Vec::new());
    for mark in scene.marks() {
        if let (HitTarget::Message(_), Shape::Text(text)) = (mark.hit_target, &mark.shape) {
            messages.push(text.content.to_string());
        }
    }
    messages.dedup();
    let view = diagram::TextView::new(session, options);
    let mut lines = Vec::from_iter(view.nodes.values().cloned().chain(view.shared));
    if !messages.is_empty() {
        lines.push(strings::STILL_MESSAGES.fill(lang, &[("messages", &format_list(&messages, lang))]));
    }
    lines.join(phrases::CLAUSE_SEPARATOR.get(lang))
}

/// The HTML of one lesson, without its title.
pub(super) struct LessonHtml {
    /// The steps and the recap.
    pub(super) steps: String,
    /// The answers and solutions, to be printed last. It is empty if the lesson asks nothing.
    pub(super) answers: String,
}

/// A writer of a lab's lesson, in one language.
pub(super) struct Article {
    lab: &'static Lab,
    lang: Lang,
    /// The width and height of each frame, in CSS pixels.
    size: (f64, f64),
    /// The number of frames so far, which keeps their element ids distinct.
    frame_count: usize,
    /// The CSS declarations of each class `name-INDEX`.
    name_styles: Vec<String>,
}

impl Article {
    /// Starts an article.
    pub(super) const fn new(lab: &'static Lab, lang: Lang, size: (f64, f64)) -> Self {
        Self { lab, lang, size, frame_count: 0, name_styles: Vec::new() }
    }

    /// Returns the style sheet of the lessons written so far. It uses the variables of `static/css/tokens.css`.
    pub(super) fn style(&self) -> String {
        let rule = |(index, style)| format!(".name-{index} {{ {style}}}\n");
        [STYLE.to_owned()].into_iter().chain(self.name_styles.iter().enumerate().map(rule)).collect()
    }

    /// Plays a lesson and writes it.
    ///
    /// # Errors
    /// Returns [`LessonError`] if a step or a solution fails.
    pub(super) fn write(&mut self, lesson: &Lesson) -> Result<LessonHtml, LessonError> {
        let (mut session, mut player) = Player::new(self.lab, lesson)?;
        let (lang, mut steps) = (self.lang, Vec::new());
        for number in 1..=lesson.steps.len() {
            player.next(&mut session)?;
            let anchor = format!("{}-{number}", lesson.id);
            let passages = self.passages(&player, &mut session);
            let question = player.question().map(|question| fill_question(&player, question, lang));
            let (mut offers, mut solution) = (Vec::new(), None);
            if let Some(exercise) = Exercise::new(&player, &session) {
                offers = describe_offers(&exercise, &session, lang);
                solution = Some(self.solution(&exercise, &player.solved_session(&session)?));
            }
            let is_exercise = player.goal().is_some();
            steps.push(Step { number, anchor, is_exercise, passages, question, offers, solution });
        }
        let recap = lesson.recap.iter().map(|line| player.interpolate(line, lang)).collect();
        Ok(LessonHtml {
            steps: markup::Steps { lang, steps: &steps, recap }.to_string(),
            answers: markup::Answers { lang, steps: &steps }.to_string(),
        })
    }

    /// Returns the paragraphs of the step at whose end `session` is, and leaves it there.
    fn passages(&mut self, player: &Player, session: &mut Session) -> Vec<Passage> {
        let options = RenderOptions {
            lang: self.lang,
            is_paused: true,
            masked_parts: player.masked_parts(),
            exercise_verbs: player.exercise_verbs(),
            masked_nodes: player.question().map_or_else(Vec::new, |_| player.masked_nodes()),
            is_dashboard: player.step().is_some_and(|step| step.hides_diagram),
            ..RenderOptions::default()
        };
        let beats: Vec<&PlayedBeat> = player.beats().iter().filter(|beat| !beat.is_interactive).collect();
        let (count, end, end_focus) = (beats.len(), session.cursor_position(), session.focus().clone());
        let mut passages = Vec::new();
        for (beat, number) in beats.into_iter().zip(1..) {
            beat.show(session, if number == count { end } else { beat.end });
            if number == count {
                session.set_focus(end_focus.clone());
            }
            let sentence = color_names(beat.marked_text(self.lang), &mut None, session, options.clone());
            let figure = Figure { player, session, options: options.clone() };
            passages.push(Passage { sentence: self.sentence(&sentence), figure: self.figure(&figure) });
        }
        passages
    }

    fn figure(&mut self, figure: &Figure<'_>) -> markup::Figure {
        self.frame_count += 1;
        let id_prefix = &format!("frame{}-", self.frame_count);
        let options = SvgOptions { id_prefix, ..svg_options(self.lang) };
        let picture = svg(&figure.render(self.size), Theme::Light, &options);
        markup::Figure { picture, violation: figure.violation() }
    }

    fn sentence(&mut self, sentence: &Sentence) -> markup::Sentence {
        let mut phrases = Vec::new();
        for span in &sentence.spans {
            match span.kind {
                SpanKind::Plain | SpanKind::Withheld => phrases.extend(split_formulas(&span.text)),
                SpanKind::Emphasis => {
                    let emphasized = markup::Sentence { phrases: split_formulas(&span.text) };
                    phrases.push(Phrase::Emphasis(emphasized.to_string()));
                }
                SpanKind::Name(style) => {
                    let style =
                        name_colors(&style).map(|(name, color)| format!("{name}: {color}; ")).concat();
                    phrases
                        .push(Phrase::Name { style_index: self.style_index(style), text: span.text.clone() });
                }
            }
        }
        markup::Sentence { phrases }
    }

    /// Returns the index of a name's style, which it adds if it is new.
    fn style_index(&mut self, style: String) -> usize {
        self.name_styles.iter().position(|known| *known == style).unwrap_or_else(|| {
            self.name_styles.push(style);
            self.name_styles.len() - 1
        })
    }

    /// Describes how an exercise is solved in `session`.
    fn solution(&mut self, exercise: &Exercise, session: &Session) -> Solution {
        let (player, lang) = (&exercise.player, self.lang);
        let moves = describe_moves(exercise, session, lang);
        let explanation =
            exercise.goal.explanation.iter().map(|it| player.fill(it, lang, session, &[])).collect();
        let options = RenderOptions { lang, is_paused: true, ..RenderOptions::default() };
        let figure = self.figure(&Figure { player, session, options });
        Solution { moves, explanation, figure }
    }
}

/// Fills in the placeholders of a question.
fn fill_question(player: &Player, question: &Question, lang: Lang) -> markup::Question {
    let options = question.options.iter().map(|option| QuestionOption {
        text: player.interpolate(&option.text, lang),
        explanation: player.interpolate(&option.explanation, lang),
        is_correct: option.is_correct,
    });
    markup::Question { prompt: player.interpolate(&question.text, lang), options: options.collect() }
}

/// Lists an exercise's buttons, if they are a choice.
fn describe_offers(exercise: &Exercise, session: &Session, lang: Lang) -> Vec<String> {
    if exercise.buttons().count() < 2 {
        return Vec::new();
    }
    let describe = |group: &ButtonGroup| {
        let (first, others) = group.buttons.split_first()?;
        let mut text = exercise.title(group, first, session, lang);
        text.extend(others.iter().map(|button| format!(" / {}", button.name(session, lang))));
        Some(text)
    };
    exercise.groups().iter().filter_map(describe).collect()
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

/// Splits text so that each vector or formula is a phrase of its own.
fn split_formulas(text: &str) -> Vec<Phrase> {
    let (mut phrases, mut end) = (Vec::new(), 0);
    for formula in formulas(text) {
        phrases.push(Phrase::Text(text[end..formula.start].to_owned()));
        end = formula.end;
        phrases.push(Phrase::Formula(text[formula].to_owned()));
    }
    phrases.push(Phrase::Text(text[end..].to_owned()));
    phrases
}
