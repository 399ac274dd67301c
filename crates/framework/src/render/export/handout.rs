//! Exports a lesson as one printable HTML file, with each beat's frame beside its sentence.

use faultscope_scene::{HitTarget, SvgOptions, Theme, push_escaped, svg};

use super::svg_options;
use crate::lab::Lab;
use crate::lab::appearance::RenderOptions;
use crate::lab::i18n::{LocalizedText, describe_action_with_node, format_list};
use crate::render::diagram;
use crate::run::lesson::{Lesson, LessonError, Player, Question};
use crate::run::session::Session;
use crate::strings;

const STYLE: &str = include_str!("handout.css");

/// Whether a handout gives the answers to questions and the solutions of exercises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answers {
    /// For students. In print, a question ends its page, because the next step shows the answer.
    Omitted,
    /// For teachers, and for revision.
    Included,
}

/// Renders a lesson as an HTML file that has no scripts and refers to no other file. `options` gives the language and
/// the size of the frames, each of which shows the end of a beat.
///
/// # Errors
/// Returns [`LessonError`] if a step or a solution fails.
pub fn lesson_handout(
    lab: &'static Lab,
    lesson: &Lesson,
    options: &RenderOptions,
    answers: Answers,
) -> Result<String, LessonError> {
    let (mut session, mut player) = Player::new(lab, lesson)?;
    let lang = options.lang;
    let mut page = Handout { html: String::new(), options, answers, frames: 0 };
    let title = player.interpolate(&player.lesson().title, lang);
    page.raw(&["<!doctype html>\n<html lang=\"", lang.tag(), "\">\n<head>\n<meta charset=\"utf-8\">\n"]);
    page.raw(&["<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n"]);
    page.element("title", &title);
    page.raw(&["<style>\n", STYLE, "</style>\n</head>\n<body>\n"]);
    page.element("header", lab.title.get(lang));
    page.element("h1", &title);
    while player.next(&mut session)? {
        page.step(&player, &mut session);
        if answers == Answers::Included {
            page.solution(&player, &session)?;
        }
    }
    if !lesson.recap.is_empty() {
        page.raw(&["<footer>\n"]);
        page.heading(strings::HANDOUT_RECAP);
        for line in &lesson.recap {
            page.element("p", &player.interpolate(line, lang));
        }
        page.raw(&["</footer>\n"]);
    }
    page.raw(&["</body>\n</html>\n"]);
    Ok(page.html)
}

/// A handout being written.
struct Handout<'a> {
    html: String,
    options: &'a RenderOptions,
    answers: Answers,
    /// The number of frames so far, which keeps their element ids distinct.
    frames: usize,
}

impl Handout<'_> {
    fn raw(&mut self, markup: &[&str]) {
        self.html.extend(markup.iter().copied());
    }

    fn element(&mut self, tag: &str, text: &str) {
        self.raw(&["<", tag, ">"]);
        push_escaped(&mut self.html, text);
        self.raw(&["</", tag, ">\n"]);
    }

    fn heading(&mut self, text: LocalizedText) {
        self.element("h2", text.get(self.options.lang));
    }

    /// Adds a section for each beat. The last has the step's question, and the frame at which the step rests.
    fn step(&mut self, player: &Player, session: &mut Session) {
        let (Some(step), Some(index)) = (player.step(), player.position()) else { return };
        let lang = self.options.lang;
        let is_asking = self.answers == Answers::Omitted && step.question.is_some();
        let options = RenderOptions {
            masked_parts: if is_asking { player.masked_parts() } else { Vec::new() },
            masked_nodes: if is_asking { player.masked_nodes() } else { Vec::new() },
            is_dashboard: step.hides_diagram,
            ..self.options.clone()
        };
        let (beats, end_focus) = (player.beats(), session.focus().clone());
        for (beat, number) in beats.iter().zip(1..) {
            let is_last = number == beats.len();
            let section = if is_asking && is_last { "<section class=\"question\">" } else { "<section>" };
            self.raw(&[section, "\n<div>\n"]);
            if number == 1 {
                let label =
                    if step.goal.is_some() { strings::HANDOUT_EXERCISE } else { strings::HANDOUT_STEP };
                self.element("h2", &label.fill(lang, &[("number", &(index + 1).to_string())]));
            }
            self.element("p", &beat.text(lang));
            beat.show(session, beat.end);
            if is_last {
                session.set_focus(end_focus.clone());
                step.question.iter().for_each(|question| self.question(player, question));
            }
            self.finish_section(player, session, options.clone());
        }
    }

    fn question(&mut self, player: &Player, question: &Question) {
        let lang = self.options.lang;
        self.element("h3", &player.interpolate(&question.text, lang));
        self.raw(&["<ol>\n"]);
        for option in &question.options {
            let text = player.interpolate(&option.text, lang);
            self.raw(&["<li>"]);
            if self.answers == Answers::Included && option.is_correct {
                self.element("strong", &strings::HANDOUT_CORRECT.fill(lang, &[("option", &text)]));
            } else {
                self.element("span", &text);
            }
            if self.answers == Answers::Included {
                self.element("small", &player.interpolate(&option.explanation, lang));
            }
            self.raw(&["</li>\n"]);
        }
        self.raw(&["</ol>\n"]);
    }

    /// Adds the current goal's solution, if there is a goal, with the frame in which it is reached.
    fn solution(&mut self, player: &Player, session: &Session) -> Result<(), LessonError> {
        let Some(goal) = player.goal() else { return Ok(()) };
        let (solved, lang) = (player.solved_session(session)?, self.options.lang);
        let actions = solved.run().actions().iter().skip(session.run().actions().len());
        let moves: Vec<String> = actions
            .map(|scheduled| {
                solved.with_node_names(&describe_action_with_node(&scheduled.action, lang), lang)
            })
            .collect();
        self.raw(&["<section>\n<div>\n"]);
        self.heading(strings::HANDOUT_SOLUTION);
        self.element("h3", &format_list(&moves, lang));
        if let Some(explanation) = &goal.explanation {
            self.element("p", &player.fill(explanation, lang, &solved, &[]));
        }
        self.finish_section(player, &solved, self.options.clone());
        Ok(())
    }

    /// Closes a section's text and adds its frame.
    fn finish_section(&mut self, player: &Player, session: &Session, options: RenderOptions) {
        let options = RenderOptions { now_us: session.now_us(), is_paused: true, ..options };
        let mut scene = diagram::render(session, &options);
        for node in player.highlighted_nodes() {
            diagram::outline(&mut scene, HitTarget::Node(node.code()));
        }
        self.frames += 1;
        let id_prefix = format!("frame{}-", self.frames);
        let frame =
            svg(&scene, Theme::Light, &SvgOptions { id_prefix: &id_prefix, ..svg_options(options.lang) });
        self.raw(&["</div>\n", &frame, "</section>\n"]);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::ball::LAB;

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
        lesson_handout(&LAB, &Lesson::parse(LESSON).unwrap(), &RenderOptions::default(), answers).unwrap()
    }

    #[test]
    fn handout_has_a_frame_for_each_step() {
        let html = handout(Answers::Omitted);
        assert_eq!(html.matches("<svg").count(), 2);
        for text in ["<h1>&lt;Ball&gt;</h1>", "It is 20\u{a0}ms &amp; counting.", "Bob", "The recap."] {
            assert!(html.contains(text), "{text}");
        }
    }

    #[test]
    fn each_beat_has_its_own_frame() {
        let beats =
            "  beat\n    text: *First*.\n    focus n1\n  beat\n    until time >= 20ms\n    text: Second.\n";
        let lesson = Lesson::parse(&format!("run ball:again;r1;s1\nstep\n{beats}")).unwrap();
        let html = lesson_handout(&LAB, &lesson, &RenderOptions::default(), Answers::Omitted).unwrap();
        assert_eq!(
            ["<svg", "<h2>", "<p>First.</p>", "<p>Second.</p>"].map(|it| html.matches(it).count()),
            [2, 1, 1, 1]
        );
    }

    #[test]
    fn answers_appear_only_on_request() {
        let (omitted, included) = (handout(Answers::Omitted), handout(Answers::Included));
        for text in ["The reason.", "Not Bob.", "<strong>", "It is down."] {
            assert!(included.contains(text) && !omitted.contains(text), "{text}");
        }
        assert_eq!(included.matches("<svg").count(), 3);
    }
}
