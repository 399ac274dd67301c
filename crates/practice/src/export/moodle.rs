//! A question bank in Moodle XML, as Moodle's `question/format/xml/format.php` reads it.

use data_encoding::BASE64;
use faultscope_lab::i18n::Lang;
use faultscope_scene::{SvgOptions, Theme, svg};

use super::{Entry, Quiz, distinct_mistakes, element, escape, list};
use crate::{Answer, Choice, Picture, PracticeLink, strings};

/// The least width of a picture, in pixels.
const PICTURE_WIDTH: f64 = 560.0;

/// The error returned for a question whose mark cannot be divided into grades that Moodle accepts.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("#{0} has more than 20 correct choices, which Moodle cannot grade; choose other seeds")]
pub struct TooManyCorrectChoices(PracticeLink);

impl Quiz {
    /// Renders the questions with their pictures and feedback, in one category per skill.
    ///
    /// # Errors
    /// Returns [`TooManyCorrectChoices`] if Moodle would reject a question.
    pub fn moodle_xml(&self, lang: Lang) -> Result<String, TooManyCorrectChoices> {
        let mut xml = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<quiz>\n".to_owned();
        for entries in self.entries.chunk_by(|left, right| left.skill.id == right.skill.id) {
            // A single slash separates categories.
            let [lab, skill] =
                [self.lab.title, entries[0].skill.title].map(|title| title.get(lang).replace('/', "//"));
            let path = element("text", &format!("top/Faultscope/{lab}/{skill}"));
            xml += &format!("<question type=\"category\"><category>{path}</category></question>\n");
            for entry in entries {
                xml += &question(entry, lang).ok_or_else(|| TooManyCorrectChoices(entry.link.clone()))?;
            }
        }
        Ok(xml + "</quiz>\n")
    }
}

fn question(entry: &Entry, lang: Lang) -> Option<String> {
    let (kind, answers) = match &entry.question.answer {
        Answer::One(choices) => ("multichoice", choice_answers(choices, true, lang)?),
        Answer::Many(choices) => {
            // Moodle treats an empty selection as unanswered. The choice is always there, so that it is no hint.
            let none = Choice::new(strings::NO_CHOICE, choices.iter().all(|choice| !choice.is_correct), "");
            ("multichoice", choice_answers(&[&choices[..], &[none]].concat(), false, lang)?)
        }
        answer @ Answer::Number { value, .. } => {
            let mistakes = distinct_mistakes(answer).into_iter();
            let wrong = mistakes.map(|(number, reason)| number_answer(*number, 0, reason.get(lang)));
            ("numerical", number_answer(*value, 100, "") + &String::from_iter(wrong))
        }
    };
    Some(format!(
        "<question type=\"{kind}\">\n<name>{}</name>\n{}\n{}\n<defaultgrade>1</defaultgrade>\n{answers}</question>\n",
        element("text", entry.name().get(lang)),
        question_text(entry, lang),
        html_field("generalfeedback", &list(&entry.explanations(), lang)),
    ))
}

/// Moodle serves SVG files as attachments, which browsers still display in an `<img>`. Its editors limit the length
/// of `alt`, so the description follows the picture.
fn question_text(entry: &Entry, lang: Lang) -> String {
    let scene = Picture::new(&entry.question.figure, lang, PICTURE_WIDTH, false).scene;
    let options = SvgOptions { language: lang.tag(), ..SvgOptions::default() };
    let html = format!(
        "{}<p><img src=\"@@PLUGINFILE@@/figure.svg\" alt=\"{}\" class=\"img-fluid\"></p><details>{}{}</details>{}",
        entry.statement_html(lang),
        escape(strings::FIGURE_ALT.get(lang)),
        element("summary", strings::FIGURE_AS_TEXT.get(lang)),
        list(&entry.question.figure.describe(), lang),
        element("p", entry.question.answer.instruction().get(lang)),
    );
    format!(
        "<questiontext format=\"html\">{}<file name=\"figure.svg\" path=\"/\" encoding=\"base64\">{}</file></questiontext>",
        element("text", &html),
        BASE64.encode(svg(&scene, Theme::Light, &options).as_bytes()),
    )
}

fn choice_answers(choices: &[Choice], is_single: bool, lang: Lang) -> Option<String> {
    let mut shares = shares_percent(choices.iter().filter(|choice| choice.is_correct).count())?;
    let mut xml = format!(
        "<single>{is_single}</single><shuffleanswers>false</shuffleanswers><answernumbering>none</answernumbering>\
         <showstandardinstruction>0</showstandardinstruction>\n"
    );
    // Moodle adds up several choices and raises a negative sum to zero, so one wrong choice forfeits the mark.
    let wrong_percent = if is_single { "0" } else { "-100" };
    for choice in choices {
        xml += &format!(
            "<answer fraction=\"{}\" format=\"html\">{}{}</answer>\n",
            if choice.is_correct { shares.pop()? } else { wrong_percent },
            element("text", &element("p", choice.label.get(lang))),
            html_field("feedback", &escape(choice.explanation.get(lang))),
        );
    }
    Some(xml)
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

fn number_answer(number: u64, percent: u8, feedback: &str) -> String {
    let feedback = html_field("feedback", &escape(feedback));
    format!(
        "<answer fraction=\"{percent}\"><text>{number}</text><tolerance>0</tolerance>{feedback}</answer>\n"
    )
}

fn html_field(tag: &str, html: &str) -> String {
    format!("<{tag} format=\"html\">{}</{tag}>", element("text", html))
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
