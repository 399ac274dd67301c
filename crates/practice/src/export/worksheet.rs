//! A printable worksheet and its key: HTML files that have no scripts and refer to no other file.

use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_scene::{SvgOptions, Theme, svg};
use faultscope_sim::hash_text;

use super::{Entry, Quiz, distinct_mistakes, element, escape, list};
use crate::{Answer, Picture, Question, strings, text};

const STYLE: &str = include_str!("worksheet.css");
/// The least width of a picture, in pixels. It is printed beside the text.
const PICTURE_WIDTH: f64 = 400.0;

impl Quiz {
    /// Renders the questions with room for answers. It omits their seeds, which would lead to the answers.
    pub fn worksheet(&self, lang: Lang) -> String {
        let body = blank(strings::NAME_BLANK, lang) + &self.sections(lang, false);
        self.document(strings::WORKSHEET_TITLE, &body, lang)
    }

    /// Renders the worksheet's questions with their answers, explanations and links.
    pub fn key(&self, lang: Lang) -> String {
        self.document(strings::KEY_TITLE, &self.sections(lang, true), lang)
    }

    fn sections(&self, lang: Lang, is_solved: bool) -> String {
        let section = |(entry, number): (&Entry, u32)| {
            format!(
                "<section>\n<div><h2>{number}. {}</h2>\n{}</div>\n{}{}\n</section>\n",
                escape(entry.skill.title.get(lang)),
                entry.statement_html(lang),
                picture(&entry.question, lang, is_solved, &format!("q{number}-")),
                if is_solved { solution(entry, lang) } else { answer_space(&entry.question.answer, lang) },
            )
        };
        self.entries.iter().zip(1..).map(section).collect()
    }

    /// Returns four digits by which a teacher can match a worksheet with its key.
    fn code(&self) -> u64 {
        let links = String::from_iter(self.entries.iter().map(|entry| entry.link.to_string()));
        1_000 + hash_text(&links) % 9_000
    }

    fn document(&self, title: LocalizedText, body: &str, lang: Lang) -> String {
        let title = escape(text!(title, lab = self.lab.title, code = self.code()).get(lang));
        format!(
            "<!doctype html>\n<html lang=\"{}\">\n<head>\n<meta charset=\"utf-8\">\n\
             <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             <title>{title}</title>\n<style>\n{STYLE}</style>\n</head>\n\
             <body>\n<main>\n<h1>{title}</h1>\n{body}</main>\n</body>\n</html>\n",
            lang.tag()
        )
    }
}

/// Draws the figure, with the answer marked if `is_solved`.
fn picture(
    Question { figure, answer, .. }: &Question,
    lang: Lang,
    is_solved: bool,
    id_prefix: &str,
) -> String {
    let mut picture = Picture::new(figure, lang, PICTURE_WIDTH, is_solved);
    if is_solved {
        picture.mark(&answer.check(&answer.key()).states);
    }
    let options = SvgOptions { id_prefix, language: lang.tag(), background: None, ..SvgOptions::default() };
    svg(&picture.scene, Theme::Light, &options)
}

fn blank(label: LocalizedText, lang: Lang) -> String {
    format!("<p class=\"blank\">{}</p>\n", escape(label.get(lang)))
}

fn answer_space(answer: &Answer, lang: Lang) -> String {
    let mut labels = Vec::from_iter(answer.choices().iter().map(|choice| choice.label.clone()));
    let (class, space) = match answer {
        Answer::Number { .. } => ("number", blank(strings::ANSWER_BLANK, lang)),
        Answer::One(_) => ("one", list(&labels, lang)),
        Answer::Many(_) => {
            // Without this box, a skipped question could be a right answer.
            labels.push(text!(strings::NO_CHOICE));
            ("many", list(&labels, lang))
        }
    };
    format!("<div class=\"response {class}\">{}{space}</div>", element("em", answer.instruction().get(lang)))
}

fn solution(entry: &Entry, lang: Lang) -> String {
    let mut lines = entry.explanations();
    lines.extend(distinct_mistakes(&entry.question.answer).into_iter().map(|(number, value)| {
        text!(strings::LABELLED, label = text!(strings::COMMON_MISTAKE, number), value)
    }));
    let link = element("code", &format!("#{}", entry.link));
    let answer = element("strong", entry.answer_line().get(lang));
    format!("<div class=\"solution\">{answer}{}{link}</div>", list(&lines, lang))
}
