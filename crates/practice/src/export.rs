//! A set of questions as plain text, a worksheet, its key or a Moodle question bank.
//!
//! The `async` functions yield after each question, so that the page can handle input meanwhile.

mod moodle;
mod worksheet;

use std::ops::Range;

use askama::Template;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use futures_lite::future::yield_now;

pub use self::moodle::TooManyCorrectChoices;
use crate::text::Localize;
use crate::{Answer, Choice, GenerateError, PracticeLink, Question, Skill, Text, strings, text};

/// Questions of one lab, grouped by skill.
pub struct Quiz {
    lab: &'static Lab,
    entries: Vec<Entry>,
}

/// A question and its origin.
pub struct Entry {
    /// The skill that generated the question.
    pub skill: &'static Skill,
    /// The question's seed.
    pub seed: u64,
    /// The link that opens the question in the *Practice* view.
    pub link: PracticeLink,
    /// The question.
    pub question: Question,
}

impl Quiz {
    /// Generates one question for each of `lab`'s `skills` and each seed.
    ///
    /// # Errors
    /// Returns [`GenerateError`] if a skill does.
    pub async fn generate(
        lab: &'static Lab,
        skills: impl IntoIterator<Item = &'static Skill>,
        seeds: Range<u64>,
    ) -> Result<Self, GenerateError> {
        let mut entries = Vec::new();
        for skill in skills {
            for seed in seeds.clone() {
                let link = PracticeLink::question(lab.id, skill.id, seed);
                entries.push(Entry { skill, seed, link, question: skill.generate(lab, seed)? });
                yield_now().await;
            }
        }
        Ok(Self { lab, entries })
    }

    /// Returns the questions.
    pub fn entries(&self) -> &[Entry] {
        &self.entries
    }
}

impl Entry {
    /// Returns the skill's title with the seed.
    pub fn name(&self) -> Text {
        text!(strings::QUESTION_NAME, skill = self.skill.title, seed = self.seed)
    }

    /// Returns all that is needed to answer the question, as lines of plain text.
    pub fn question_text(&self, lang: Lang) -> String {
        let Question { prompt, assumptions, figure, answer, .. } = &self.question;
        let mut lines = vec![prompt.localize(lang), assumptions.localize(lang)];
        lines.extend(figure.describe().iter().map(|line| format!("  {}", line.get(lang))));
        lines.push(answer.instruction().localize(lang));
        lines.extend(answer.choices().iter().map(|choice| format!("  [ ] {}", choice.label.get(lang))));
        lines.retain(|line| !line.is_empty());
        lines.join("\n")
    }

    /// Returns a sentence that gives the answer.
    pub fn answer_line(&self) -> Text {
        text!(strings::THE_ANSWER, label = self.question.answer.summary())
    }

    /// Returns how the number follows, or why each choice is right or wrong.
    pub fn explanations(&self) -> Vec<Text> {
        let explain = |choice: &Choice| {
            let mark = if choice.is_correct { '✓' } else { '✗' };
            let line = text!(strings::LABELLED, label = choice.label, value = choice.explanation);
            Text::from_fn(&|lang| format!("{mark} {}", line.get(lang)))
        };
        match &self.question.answer {
            Answer::Number { explanation, .. } => vec![explanation.clone()],
            Answer::One(choices) | Answer::AtMostOne(choices) | Answer::Many(choices) => {
                choices.iter().map(explain).collect()
            }
        }
    }

    /// Returns the paragraphs of the prompt and the assumptions.
    fn statement(&self, lang: Lang) -> Vec<&str> {
        let paragraphs = [&self.question.prompt, &self.question.assumptions].map(|text| text.get(lang));
        paragraphs.into_iter().filter(|text| !text.is_empty()).collect()
    }
}

/// Returns each wrong number that has an explanation, once.
fn distinct_mistakes(answer: &Answer) -> Vec<&(u64, Text)> {
    let Answer::Number { value, mistakes, .. } = answer else { return Vec::new() };
    let mut distinct = Vec::<&(u64, Text)>::new();
    for mistake in mistakes {
        if mistake.0 != *value && distinct.iter().all(|(number, _)| *number != mistake.0) {
            distinct.push(mistake);
        }
    }
    distinct
}

#[derive(Template)]
#[template(path = "list.html")]
struct List<'a> {
    items: Vec<&'a str>,
}

/// Returns an HTML list.
fn list(items: &[Text], lang: Lang) -> String {
    List { items: items.iter().map(|item| item.get(lang)).collect() }.to_string()
}
