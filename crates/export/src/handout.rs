//! Exports a lesson as one printable HTML file, with each beat's frame beside its sentence.

use askama::Template;
use faultscope_lab::Lab;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lesson::{Lesson, LessonError, Player};
use faultscope_scene::{Theme, theme};

use super::article::Article;
use super::credit::Credit;
use crate::strings;

const STYLE: &str = include_str!("handout.css");

/// Whether a handout gives the answers to questions and the solutions of exercises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answers {
    /// For students. In print, a question ends its page, because the next step shows the answer.
    Omitted,
    /// For teachers, and for revision. The answers come last.
    Included,
}

/// Renders a lesson as an HTML file that has no scripts and loads no other file. `options` gives the language and
/// the size of the frames, each of which shows the end of a beat.
///
/// # Errors
/// Returns [`LessonError`] if a step or a solution fails.
pub fn lesson_handout(
    lab: &'static Lab,
    lesson: &Lesson,
    options: &RenderOptions,
    answers: Answers,
    site_url: Option<&str>,
) -> Result<String, LessonError> {
    let lang = options.lang;
    let Credit { title, url } = Credit::of_lesson(lab, &Player::new(lab, lesson)?.1, site_url, lang);
    let mut article = Article::new(lab, lang, (options.width, options.height));
    let html = article.write(lesson)?;
    let style = article.style() + STYLE;
    let page = Page {
        language: lang.tag(),
        title: &title,
        url: url.as_deref(),
        lab_title: lab.title.get(lang),
        variables: &theme::define_variables(&style, Theme::Light),
        style: &style,
        steps: &html.steps,
        answers_heading: strings::ARTICLE_ANSWERS.get(lang),
        answers: if answers == Answers::Included { &html.answers } else { "" },
    };
    Ok(page.to_string())
}

/// The file around a lesson's HTML.
#[derive(Template)]
#[template(path = "handout.html")]
struct Page<'a> {
    language: &'a str,
    title: &'a str,
    url: Option<&'a str>,
    lab_title: &'a str,
    /// The declarations of the CSS variables that `style` uses.
    variables: &'a str,
    style: &'a str,
    steps: &'a str,
    answers_heading: &'a str,
    answers: &'a str,
}

#[cfg(test)]
mod tests {
    use lab_ball::LAB;

    use super::*;

    const LESSON: &str = "\
title <Ball>
run ball:again;r1;s1;players=3
step
  until time >= 20ms
  text: It is {time} & counting.
  ask
    text: Who?
    correct
      text: Ann
      explanation The reason.
    wrong
      text: Bob
      explanation Not Bob.
step
  text: Stop n2.
  goal
    reach n2.status = down
    allow crash 1
    solve do crash.n2
    explanation It is {n2.status}.
recap The recap.
";

    fn handout(answers: Answers) -> String {
        lesson_handout(&LAB, &Lesson::parse(LESSON).unwrap(), &RenderOptions::default(), answers, None)
            .unwrap()
    }

    #[test]
    fn handout_has_a_frame_for_each_step() {
        let html = handout(Answers::Omitted);
        assert_eq!(html.matches("<svg").count(), 2);
        for text in ["<h1>&#60;Ball&#62;</h1>", "It is 20\u{a0}ms &#38; counting.", "Bob", "The recap."] {
            assert!(html.contains(text), "{text}");
        }
    }

    #[test]
    fn each_beat_has_its_own_frame_unless_it_needs_a_control() {
        let beats =
            "  beat\n    text: *First*.\n    focus n1\n  beat\n    until time >= 20ms\n    text: Second.\n";
        let beats = format!("{beats}  beat\n    text: Drag.\n    interactive\n");
        let lesson = Lesson::parse(&format!("run ball:again;r1;s1\nstep\n{beats}")).unwrap();
        let html = lesson_handout(&LAB, &lesson, &RenderOptions::default(), Answers::Omitted, None).unwrap();
        assert_eq!(
            ["<svg", "class=\"step\"", "<em>First</em>.", ">Second.<", "Drag."]
                .map(|it| html.matches(it).count()),
            [2, 1, 1, 1, 0]
        );
    }

    #[test]
    fn answers_appear_only_on_request() {
        let (omitted, included) = (handout(Answers::Omitted), handout(Answers::Included));
        for text in ["The reason.", "Not Bob.", "Ann (correct)", "It is down."] {
            assert!(included.contains(text) && !omitted.contains(text), "{text}");
        }
        assert_eq!(included.matches("<svg").count(), 3);
    }
}
