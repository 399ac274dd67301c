//! A question bank in Moodle XML, as Moodle's `question/format/xml/format.php` reads it.

use askama::Template;
use base64ct::{Base64, Encoding};
use faultscope_lab::i18n::Lang;
use faultscope_scene::{SvgOptions, Theme, svg};
use futures_lite::future::yield_now;

use super::{Entry, Quiz, distinct_mistakes, list};
use crate::{Answer, Choice, Picture, PracticeLink, strings};

/// The least width of a picture, in pixels.
const PICTURE_WIDTH: f64 = 560.0;

/// The error returned for a question whose mark cannot be divided into grades that Moodle accepts.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("#{0} has more than 20 correct choices, which Moodle cannot grade; choose other seeds")]
pub struct TooManyCorrectChoices(PracticeLink);

#[derive(Template)]
#[template(path = "moodle.xml")]
struct Bank {
    categories: Vec<Category>,
}

/// The questions of one skill.
struct Category {
    path: String,
    questions: Vec<BankQuestion>,
}

struct BankQuestion {
    name: String,
    html: String,
    svg_base64: String,
    feedback_html: String,
    /// Whether only one choice may be selected, or `None` if the answer is a number.
    is_single: Option<bool>,
    answers: Vec<BankAnswer>,
}

/// A choice or a number, and the share of the mark that it earns.
struct BankAnswer {
    percent: &'static str,
    text: String,
    feedback: String,
}

#[derive(Template)]
#[template(path = "moodle-question.html")]
struct QuestionText<'a> {
    statement: Vec<&'a str>,
    alt: &'a str,
    summary: &'a str,
    /// The figure in words, as an HTML list.
    description: &'a str,
    instruction: &'a str,
}

impl Quiz {
    /// Renders the questions with their pictures and feedback, in one category per skill.
    ///
    /// # Errors
    /// Returns [`TooManyCorrectChoices`] if Moodle would reject a question.
    pub async fn moodle_xml(&self, lang: Lang) -> Result<String, TooManyCorrectChoices> {
        let mut categories = Vec::new();
        for entries in self.entries.chunk_by(|left, right| left.skill.id == right.skill.id) {
            // A single slash separates categories.
            let titles =
                [self.lab.title, entries[0].skill.title].map(|title| title.get(lang).replace('/', "//"));
            let mut questions = Vec::new();
            for entry in entries {
                questions
                    .push(question(entry, lang).ok_or_else(|| TooManyCorrectChoices(entry.link.clone()))?);
                yield_now().await;
            }
            categories.push(Category { path: titles.join("/"), questions });
        }
        Ok(Bank { categories }.to_string())
    }
}

fn question(entry: &Entry, lang: Lang) -> Option<BankQuestion> {
    let (is_single, answers) = match &entry.question.answer {
        Answer::One(choices) => (Some(true), choice_answers(choices, true, lang)?),
        answer @ (Answer::AtMostOne(choices) | Answer::Many(choices)) => {
            // Moodle treats an empty selection as unanswered. The choice is always there, so that it is no hint.
            let none = Choice::new(strings::NO_CHOICE, choices.iter().all(|choice| !choice.is_correct), "");
            let is_single = matches!(answer, Answer::AtMostOne(_));
            (Some(is_single), choice_answers(&[&choices[..], &[none]].concat(), is_single, lang)?)
        }
        answer @ Answer::Number { value, .. } => {
            let mistakes = distinct_mistakes(answer).into_iter();
            let wrong = mistakes.map(|(number, reason)| number_answer(*number, "0", reason.get(lang)));
            (None, [number_answer(*value, "100", "")].into_iter().chain(wrong).collect())
        }
    };
    let scene = Picture::new(&entry.question.figure, lang, PICTURE_WIDTH, false).scene;
    let options = SvgOptions { language: lang.tag(), ..SvgOptions::default() };
    Some(BankQuestion {
        name: entry.name().get(lang).to_owned(),
        html: question_html(entry, lang),
        svg_base64: Base64::encode_string(svg(&scene, Theme::Light, &options).as_bytes()),
        feedback_html: list(&entry.explanations(), lang),
        is_single,
        answers,
    })
}

fn question_html(entry: &Entry, lang: Lang) -> String {
    let instruction = entry.question.answer.instruction();
    let text = QuestionText {
        statement: entry.statement(lang),
        alt: strings::FIGURE_ALT.get(lang),
        summary: strings::FIGURE_AS_TEXT.get(lang),
        description: &list(&entry.question.figure.describe(), lang),
        instruction: instruction.get(lang),
    };
    text.to_string()
}

fn choice_answers(choices: &[Choice], is_single: bool, lang: Lang) -> Option<Vec<BankAnswer>> {
    let mut shares = shares_percent(choices.iter().filter(|choice| choice.is_correct).count())?;
    // Moodle adds up several choices and raises a negative sum to zero, so one wrong choice forfeits the mark.
    let wrong_percent = if is_single { "0" } else { "-100" };
    let answer = |choice: &Choice| {
        Some(BankAnswer {
            percent: if choice.is_correct { shares.pop()? } else { wrong_percent },
            text: choice.label.get(lang).to_owned(),
            feedback: choice.explanation.get(lang).to_owned(),
        })
    };
    choices.iter().map(answer).collect()
}

/// Divides 100% among `count` choices. Moodle imports only the grades of `question_bank::fraction_options`, which has
/// nothing between a tenth and a twentieth, and nothing smaller.
fn shares_percent(count: usize) -> Option<Vec<&'static str>> {
    const EQUAL: [&str; 10] =
        ["100", "50", "33.33333", "25", "20", "16.66667", "14.28571", "12.5", "11.11111", "10"];
    match count {
        1..=10 => Some(vec![EQUAL[count - 1]; count]),
        11..=20 => Some([vec!["10"; 20 - count], vec!["5"; 2 * count - 20]].concat()),
        _ => None,
    }
}

fn number_answer(number: u64, percent: &'static str, feedback: &str) -> BankAnswer {
    BankAnswer { percent, text: number.to_string(), feedback: feedback.to_owned() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shares_add_up_to_the_whole_mark() {
        for count in 1..=20 {
            let shares = shares_percent(count).unwrap();
            let sum: f64 = shares.iter().map(|share| share.parse::<f64>().unwrap()).sum();
            assert!(shares.len() == count && (sum - 100.0).abs() < 1e-4, "{shares:?}");
        }
        assert_eq!(shares_percent(21), None);
    }
}
