//! A printable worksheet and its key: HTML files that have no scripts and refer to no other file.

use askama::Template;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_scene::{SvgOptions, Theme, svg};
use faultscope_sim::hash_text;
use futures_lite::future::yield_now;

use super::{Entry, Quiz, distinct_mistakes, list};
use crate::{Answer, Picture, Question, strings, text};

const STYLE: &str = include_str!("worksheet.css");
/// The least width of a picture, in pixels. It is printed beside the text.
const PICTURE_WIDTH: f64 = 400.0;

#[derive(Template)]
#[template(path = "worksheet.html")]
struct Document<'a> {
    lang: Lang,
    title: &'a str,
    is_solved: bool,
    sections: Vec<Section<'a>>,
}

impl Document<'_> {
    fn text(&self, text: LocalizedText) -> &'static str {
        text.get(self.lang)
    }
}

/// One question.
struct Section<'a> {
    title: &'a str,
    statement: Vec<&'a str>,
    svg: String,
    ending: Ending,
}

/// What follows a question's picture. `labels` and `reasons` are HTML lists.
enum Ending {
    Number { instruction: String },
    Choices { instruction: String, class: &'static str, labels: String },
    Solution { answer: String, reasons: String, link: String },
}

impl Quiz {
    /// Renders the questions with room for answers. It omits their seeds, which would lead to the answers.
    pub async fn worksheet(&self, lang: Lang) -> String {
        self.document(strings::WORKSHEET_TITLE, lang, false).await
    }

    /// Renders the worksheet's questions with their answers, explanations and links.
    pub async fn key(&self, lang: Lang) -> String {
        self.document(strings::KEY_TITLE, lang, true).await
    }

    /// Returns four digits by which a teacher can match a worksheet with its key.
    fn code(&self) -> u64 {
        let links = String::from_iter(self.entries.iter().map(|entry| entry.link.to_string()));
        1_000 + hash_text(&links) % 9_000
    }

    async fn document(&self, title: LocalizedText, lang: Lang, is_solved: bool) -> String {
        let mut sections = Vec::new();
        for (entry, number) in self.entries.iter().zip(1_u32..) {
            sections.push(Section {
                title: entry.skill.title.get(lang),
                statement: entry.statement(lang),
                svg: picture(&entry.question, lang, is_solved, &format!("q{number}-")),
                ending: if is_solved {
                    solution(entry, lang)
                } else {
                    answer_space(&entry.question.answer, lang)
                },
            });
            yield_now().await;
        }
        let title = text!(title, lab = self.lab.title, code = self.code());
        Document { lang, title: title.get(lang), is_solved, sections }.to_string()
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

fn answer_space(answer: &Answer, lang: Lang) -> Ending {
    let instruction = answer.instruction().get(lang).to_owned();
    let mut labels = Vec::from_iter(answer.choices().iter().map(|choice| choice.label.clone()));
    let class = match answer {
        Answer::Number { .. } => return Ending::Number { instruction },
        Answer::One(_) => "one",
        Answer::AtMostOne(_) | Answer::Many(_) => {
            // Without this box, a skipped question could be a right answer.
            labels.push(text!(strings::NO_CHOICE));
            if matches!(answer, Answer::Many(_)) { "many" } else { "one" }
        }
    };
    Ending::Choices { instruction, class, labels: list(&labels, lang) }
}

fn solution(entry: &Entry, lang: Lang) -> Ending {
    let mut lines = entry.explanations();
    lines.extend(distinct_mistakes(&entry.question.answer).into_iter().map(|(number, value)| {
        text!(strings::LABELLED, label = text!(strings::COMMON_MISTAKE, number), value)
    }));
    let answer = entry.answer_line().get(lang).to_owned();
    Ending::Solution { answer, reasons: list(&lines, lang), link: entry.link.to_string() }
}
