//! Plays the beats of a step, and keeps what each shows.
//!
//! A *beat* is one sentence and the event that it describes. Its instructions are executed once, when the lesson
//! reaches its step. The resulting [`PlayedBeat`] has the positions between which the page animates, and the sentence
//! with its placeholders filled.

use faultscope_core::NodeId;
use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::pacing::BeatPlan;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::{Lang, LocalizedString};

use super::checks::check_placeholders;
use crate::language::moves::{Instruction, has_effect};
use crate::language::name_colors::color_names;
use crate::language::placeholders;
use crate::language::placeholders::Placeholder;
use crate::language::sentence::{MarkedText, Role, Sentence, append_sentence, reading_us};
use crate::lesson::model::{Beat, LessonStep, Spotlight};
use crate::lesson::step_focus::Named;
use crate::{LessonError, MAX_UNTIL_STEPS};

/// A beat of the current step, with its names and placeholders resolved at its end.
#[derive(Clone, Debug)]
pub struct PlayedBeat {
    /// The one-based line number in the file.
    pub line: usize,
    /// The position at which the focus lights.
    pub start: CursorPosition,
    /// The position after the beat's event, which is `start` if it has none.
    pub end: CursorPosition,
    /// The focus from `start` to `end`.
    pub focus: Focus,
    /// Whether the sentence needs a control, so that it makes no sense on paper or in a recording.
    pub is_interactive: bool,
    /// The sentence, in the order of [`Lang::ALL`].
    texts: [MarkedText; 2],
    /// The cursor after each of the beat's instructions.
    pub(super) waypoints: Vec<CursorPosition>,
    /// Whether the last frame is an outcome that deserves a longer look.
    pub has_long_hold: bool,
    /// Whether the text is read before the event, as that of a step without beats is.
    pub(crate) is_text_first: bool,
    /// Whether each text is two spans: an opening, which may be empty, and a `result` that waits for the event.
    pub(crate) has_result: bool,
}

impl PlayedBeat {
    /// Returns the sentence, without markup.
    pub fn text(&self, lang: Lang) -> String {
        self.marked_text(lang).text()
    }

    /// Returns the beat's sentence, with names in their colours. If it has any, this renders the diagram.
    pub fn sentence(&self, session: &Session, lang: Lang) -> Sentence {
        color_names(
            self.marked_text(lang),
            &mut None,
            session,
            RenderOptions { lang, ..RenderOptions::default() },
        )
    }

    /// Returns the text with its markup.
    pub(crate) const fn marked_text(&self, lang: Lang) -> &MarkedText {
        &self.texts[lang as usize]
    }

    /// Returns the part of the text that is shown while the event plays.
    pub fn opening(&self, lang: Lang) -> &str {
        match self.marked_text(lang).spans.first() {
            Some((_, text)) if self.is_text_first => text,
            _ => "",
        }
    }

    /// Adds the beat to a clip, in which the opening before a result is a beat without an event.
    pub(super) fn add_to_clip(&self, beats: &mut Vec<Self>) {
        let mut beat = self.clone();
        if self.has_result {
            beat.has_result = false;
            beat.is_text_first = false;
            let mut opening = beat.clone();
            opening.end = self.start;
            for (opening_text, result_text) in opening.texts.iter_mut().zip(&mut beat.texts) {
                let result = opening_text.spans.pop().map(|(_, text)| text).unwrap_or_default();
                *result_text = MarkedText::plain(result.trim_start());
            }
            if !self.opening(Lang::En).is_empty() {
                beats.push(opening);
            }
        }
        beats.push(beat);
    }

    /// Returns the time that the sentence takes to read, in microseconds.
    pub fn reading_us(&self, lang: Lang) -> u64 {
        reading_us(&self.text(lang))
    }

    /// Moves the session to a `position` within the beat, and gives it the beat's focus.
    pub fn show(&self, session: &mut Session, position: CursorPosition) {
        session.go_to(position, u64::MAX);
        session.set_focus(self.focus.clone());
    }

    /// Returns whether clips and animations include the beat. They cannot skip an event, whatever its sentence needs.
    pub fn is_shown_without_controls(&self) -> bool {
        !self.is_interactive || self.start != self.end
    }

    pub(super) fn plan(&self) -> BeatPlan<'_> {
        BeatPlan {
            start: self.start,
            end: self.end,
            waypoints: &self.waypoints,
            focus: &self.focus,
            reading_us: Lang::ALL.map(|lang| self.reading_us(lang)),
            has_long_hold: self.has_long_hold,
            is_text_first: self.is_text_first,
        }
    }
}

/// A step that is being played, and what each of its beats leaves to the next.
pub(super) struct StepRun<'a> {
    pub(super) step: &'a LessonStep,
    pub(super) session: &'a mut Session,
    pub(super) bindings: Vec<(String, NodeId)>,
    /// The nodes and parts that no focus has named yet.
    pub(super) hidden: Named,
}

impl StepRun<'_> {
    /// Plays all beats, after the instructions that precede them.
    pub(super) fn play(&mut self) -> Result<Vec<PlayedBeat>, LessonError> {
        let step = self.step;
        let first_played = step.beats.first().map_or(0, |beat| beat.instructions.start);
        for instruction in &step.instructions[..first_played] {
            self.execute(instruction)?;
        }
        step.beats.iter().map(|beat| self.play_beat(beat)).collect()
    }

    /// Returns the focus that stays once the step's `beats` have played, for its question or its goal if it has one.
    pub(super) fn finish(&mut self, beats: &mut [PlayedBeat]) -> Result<Focus, LessonError> {
        let step = self.step;
        let mut focus = beats.last().map(|beat| beat.focus.clone()).unwrap_or_default();
        if let Some(question) = &step.question {
            check_placeholders(&question.texts(), step.line, self.session, &self.bindings)?;
            // The answer may depend on more than the last beat lights.
            focus.undim();
            focus = self.light(focus, &question.spotlight)?;
        } else {
            focus.rest();
        }
        if step.goal.is_some() {
            focus =
                Focus { hidden_parts: self.hidden.parts.clone(), ..step.focus(self.session, &self.bindings) };
            // The exercise begins as soon as a task without an event appears.
            if let Some(task) = beats.last_mut().filter(|last| last.start == last.end) {
                task.focus = focus.clone();
            }
        }
        Ok(focus)
    }

    fn execute(&mut self, instruction: &Instruction) -> Result<(), LessonError> {
        // A crash, timer or command needs a node that has booted.
        let mut actions = instruction.actions().iter().filter_map(|action| action.example().ok());
        if actions.any(|action| !has_effect(&action, self.session.world())) {
            self.boot();
        }
        instruction.execute(self.session, &mut self.bindings)
    }

    fn play_beat(&mut self, beat: &Beat) -> Result<PlayedBeat, LessonError> {
        let step = self.step;
        let start = self.session.cursor_position();
        let boot_steps = self.session.boot_steps();
        let instructions = &step.instructions[beat.instructions.clone()];
        let mut waypoints = Vec::new();
        // An action before booting would already have happened in the first frame.
        if step.has_beats && instructions.first().is_some_and(Instruction::is_move) {
            self.boot();
        }
        for instruction in instructions {
            self.execute(instruction)?;
            waypoints.push(self.session.cursor_position());
        }
        // A node that has not booted is not drawn, and a move has no effect on it.
        if (step.has_beats || step.goal.is_some()) && self.boot() {
            waypoints.push(self.session.cursor_position());
        }
        check_placeholders(&[&beat.text, &beat.result], beat.line, self.session, &self.bindings)?;
        let focus = if step.has_beats {
            Focus { withholds_departures: true, ..step.foreground(instructions, &self.bindings) }
        } else {
            step.focus(self.session, &self.bindings)
        };
        let end = self.session.cursor_position();
        // The animation starts after the boot steps, unless the beat ends among them.
        let start = CursorPosition { step: start.step.max(boot_steps.min(end.step)), ..start };
        Ok(PlayedBeat {
            line: beat.line,
            start,
            end,
            focus: self.light(focus, &beat.spotlight)?,
            texts: Lang::ALL.map(|lang| self.sentence(beat, lang)),
            waypoints,
            has_long_hold: beat.has_long_hold,
            is_text_first: !step.has_beats,
            has_result: !beat.result.en.is_empty(),
            is_interactive: beat.is_interactive,
        })
    }

    /// Moves past the boot steps, and returns whether that was still necessary.
    fn boot(&mut self) -> bool {
        let booted = CursorPosition { step: self.session.boot_steps(), now_us: 0 };
        self.session.step() < booted.step && self.session.go_to(booted, MAX_UNTIL_STEPS)
    }

    /// Returns `focus` with the lines of a beat or question applied, and reveals what they name.
    fn light(&mut self, mut focus: Focus, spotlight: &Spotlight) -> Result<Focus, LessonError> {
        if let Some((anchor, text)) = &spotlight.note {
            let (line, _) = anchor[0];
            check_placeholders(&[text], line, self.session, &self.bindings)?;
        }
        let fill = |text: &LocalizedString| {
            LocalizedString::from_fn(&|lang| placeholders::fill(text.get(lang), &|key| self.value(key, lang)))
        };
        focus.hidden_nodes = self.hidden.nodes.clone();
        focus.hidden_parts = self.hidden.parts.clone();
        spotlight.apply(&mut focus, self.session, &self.bindings, &fill);
        self.hidden.nodes = focus.hidden_nodes.clone();
        self.hidden.parts = focus.hidden_parts.clone();
        Ok(focus)
    }

    fn sentence(&self, beat: &Beat, lang: Lang) -> MarkedText {
        let text = beat.text.get(lang);
        let result = beat.result.get(lang);
        let value = |key: &str| self.value(key, lang);
        if self.step.has_beats
            && let Some(marked) = MarkedText::parse(text)
        {
            let role_of = |key: &str| {
                placeholders::named_node(key, &self.bindings)
                    .or_else(|| self.session.authors_names().node(key))
                    .map(Role::Node)
            };
            return marked.fill(&value, &role_of);
        }
        let mut text = placeholders::fill(text, &value);
        if result.is_empty() {
            return MarkedText::plain(&text);
        }
        // The texts are joined and split again, so that the result's span has the space between them, if there is one.
        let opening_bytes = text.len();
        append_sentence(&mut text, &placeholders::fill(result, &value));
        let result = text.split_off(opening_bytes);
        MarkedText { spans: vec![(Role::Plain, text), (Role::Plain, result)] }
    }

    fn value(&self, key: &str, lang: Lang) -> Option<String> {
        Placeholder::evaluate(key, self.session, &self.bindings, lang).into_text(lang)
    }
}

#[cfg(test)]
mod tests {
    use faultscope_framework::run::pacing::{BeatTiming, Subject};
    use faultscope_framework::run::session::Session;
    use faultscope_lab::i18n::Lang;
    use lab_ball::LAB;

    use crate::{Lesson, LessonError, Player};

    fn play(lines: &str) -> Result<(Session, Player), LessonError> {
        let (mut session, mut player) =
            Player::new(&LAB, &Lesson::parse(&format!("run ball:again;r1;s1\n{lines}"))?)?;
        player.next(&mut session)?;
        Ok((session, player))
    }

    fn timings(lines: &str) -> Vec<BeatTiming> {
        let (mut session, player) = play(lines).unwrap();
        player.transition(&mut session).with_lead_in().timings()
    }

    #[test]
    fn each_sentence_describes_the_end_of_its_beat() {
        let beat = |ms: u32| format!("  beat\n    text: At {{time}}.\n    until time >= {ms}ms\n");
        let (mut session, player) =
            play(&format!("step\n  until time >= 10ms\n{}{}", beat(20), beat(30))).unwrap();
        assert_eq!(player.narration(Lang::En), "At 20\u{a0}ms. At 30\u{a0}ms.");
        player.transition(&mut session);
        assert_eq!(session.now_us(), 10_000, "the lines before the first beat should not be played");
    }

    #[test]
    fn events_take_between_one_and_two_and_a_half_seconds() {
        for (before, event) in [
            ("", "do crash.n3"),
            ("", "until time >= 1ms"),
            ("", "until arrives Ball"),
            ("", "do crash.n3\n    until time >= 3s\n    focus n3"),
            // Nothing happens within this focus.
            ("  do crash.n3\n  until time >= 1ms\n", "until time >= 3s\n    focus n3"),
        ] {
            let [timing] =
                timings(&format!("step\n{before}  beat\n    text: Three short words.\n    {event}"))[..]
            else {
                panic!("{event} should be one beat")
            };
            assert_eq!((timing.read_us, timing.hold_us), (750_000, 600_000), "{event}");
            // The focus lights 0.4 s earlier.
            assert!((1_400_000..=2_900_000).contains(&timing.play_us), "{event}: {timing:?}");
        }
    }

    #[test]
    fn only_focused_messages_are_given_time() {
        let (mut session, player) =
            play("step\n  beat\n    text: T\n    until time >= 60ms\n    focus Ack").unwrap();
        let subjects: Vec<Subject> =
            player.transition(&mut session).parts().map(|(subject, _)| subject).collect();
        assert!(subjects.contains(&Subject::Message("Ack")) && !subjects.contains(&Subject::Message("Ball")));
    }

    #[test]
    fn step_without_beats_starts_after_a_second() {
        let [timing] = timings("step\n  text: Any number of words.\n  until arrives Ball")[..] else {
            panic!("the step should be one beat")
        };
        assert_eq!((timing.read_us, timing.hold_us), (1_000_000, 0));
    }

    #[test]
    fn unknown_names_are_rejected_with_a_suggestion() {
        for (lines, line, part) in [
            ("hide lgos\nstep\n  text: T", 2, "did you mean “logs”?"),
            ("step\n  text: T\n  mask verdict", 4, "did you mean “verdicts”?"),
            ("step\n  beat\n    text: T\n    focus n1 Bal", 5, "did you mean “Ball”?"),
            ("step\n  beat\n    text: T\n    note n1 n2\n      text: N", 5, "expected note NODE"),
            ("step\n  beat\n    text: {n1.colour}", 3, "unknown field “colour”"),
            ("step\n  beat\n    text: T\n    focus n9", 5, "no node n9"),
            ("step\n  beat\n    text: T\n    note n9\n      text: N", 5, "no node n9"),
        ] {
            let error = play(lines).err().unwrap_or_else(|| panic!("{lines} should be rejected"));
            assert!(error.line == line && error.to_string().contains(part), "{lines}: {error}");
        }
    }
}
