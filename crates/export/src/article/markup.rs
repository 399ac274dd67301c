//! The texts and pictures of an article, as the templates in `templates/article` take them.

use askama::Template;
use faultscope_lab::i18n::{Lang, LocalizedText};

use crate::strings;

/// A lesson's steps and its recap.
#[derive(Template)]
#[template(path = "article/steps.html")]
pub(super) struct Steps<'a> {
    pub(super) lang: Lang,
    pub(super) steps: &'a [Step],
    pub(super) recap: Vec<String>,
}

impl Steps<'_> {
    fn text(&self, text: LocalizedText) -> &'static str {
        text.get(self.lang)
    }
}

/// A lesson's answers and solutions.
#[derive(Template)]
#[template(path = "article/answers.html")]
pub(super) struct Answers<'a> {
    pub(super) lang: Lang,
    pub(super) steps: &'a [Step],
}

impl Answers<'_> {
    fn mark_as_correct(&self, option: &QuestionOption) -> String {
        strings::ARTICLE_CORRECT_OPTION.fill(self.lang, &[("option", &option.text)])
    }
}

/// One step of a lesson.
pub(super) struct Step {
    /// The one-based position in the lesson.
    pub(super) number: usize,
    /// The element's id.
    pub(super) anchor: String,
    pub(super) is_exercise: bool,
    pub(super) passages: Vec<Passage>,
    pub(super) question: Option<Question>,
    /// An exercise's buttons, if they are a choice.
    pub(super) offers: Vec<String>,
    pub(super) solution: Option<Solution>,
}

impl Step {
    fn is_empty(&self) -> bool {
        !self.is_exercise && self.passages.is_empty() && self.question.is_none()
    }
}

/// A beat's sentence and its figure.
pub(super) struct Passage {
    pub(super) sentence: Sentence,
    pub(super) figure: Figure,
}

/// A multiple-choice question.
pub(super) struct Question {
    pub(super) prompt: String,
    pub(super) options: Vec<QuestionOption>,
}

/// An option, and the reason for or against it.
pub(super) struct QuestionOption {
    pub(super) text: String,
    pub(super) explanation: String,
    pub(super) is_correct: bool,
}

/// The moves that solve an exercise, why they reach the goal, and the frame in which they do.
#[derive(Template)]
#[template(path = "article/solution.html")]
pub(super) struct Solution {
    pub(super) moves: Vec<String>,
    pub(super) explanation: Vec<String>,
    pub(super) figure: Figure,
}

/// A picture, and the violations below it.
#[derive(Template)]
#[template(path = "article/figure.html")]
pub(super) struct Figure {
    /// The SVG markup.
    pub(super) picture: String,
    pub(super) violation: Option<String>,
}

/// A beat's sentence, or an emphasised part of it.
#[derive(Template)]
#[template(path = "article/sentence.html")]
pub(super) struct Sentence {
    pub(super) phrases: Vec<Phrase>,
}

/// A part of a sentence.
pub(super) enum Phrase {
    Text(String),
    /// A vector or a formula, inside which no line may end.
    Formula(String),
    /// The HTML of an emphasised part.
    Emphasis(String),
    /// A name in the colours that it has in the diagram.
    Name {
        style_index: usize,
        text: String,
    },
}
