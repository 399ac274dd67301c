//! Finds what makes the beats of a lesson step hard to follow: too many words, a long event, or a name that the picture
//! does not show on a laptop or on a phone.
//!
//! The step is played on a copy of the session. A few frames of each beat are rendered, and searched for whatever its
//! sentence names or its focus lights.

use std::cell::OnceCell;

use faultscope_core::NodeId;
use faultscope_framework::render::diagram;
use faultscope_framework::render::diagram::Frame;
use faultscope_framework::run::focus::{Focus, spells_type};
use faultscope_framework::run::pacing::MAX_EVENT_US;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::i18n::{Lang, fill};
use faultscope_scene::{HitTarget, Mark, Scene, Shape};
use faultscope_sim::InFlightMessage;

use crate::language::name_colors::name_style;
use crate::language::sentence::{MarkedText, Role};
use crate::{LessonStep, PlayedBeat, Player, strings};

const MAX_BEATS: usize = 4;
/// The reading time of 19 words and of 40 Chinese characters in microseconds, in the order of [`Lang::ALL`].
const MAX_READING_US: [u64; 2] = [4_750_000, 6_800_000];
/// The number of frames of an event in which a name is looked for, besides the last.
const SAMPLES: u64 = 6;
/// The size of the diagram on a laptop, in CSS pixels.
const LAPTOP_SIZE: (f64, f64) = (870.0, 580.0);
/// The size of the diagram during a lesson on a phone, in CSS pixels.
const PHONE_SIZE: (f64, f64) = (390.0, 354.0);

/// A fault of a lesson that does not keep it from playing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Warning {
    /// The one-based line number in the file.
    pub line: usize,
    /// The fault.
    pub kind: WarningKind,
}

/// The fault that a [`Warning`] reports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum WarningKind {
    /// A step has more than four beats.
    TooManyBeats,
    /// A sentence has 20 words or more, or more than 40 Chinese characters.
    TooManyWords(Lang),
    /// A beat has more than one sentence. The last beat of an exercise may have two.
    TooManySentences(Lang),
    /// An event plays for longer than [`MAX_EVENT_US`].
    LongEvent,
    /// This node, part, datum, note or message type is not in the picture that should show it.
    NotDrawn(String),
    /// The same, but only at a phone's width.
    NotDrawnOnPhone(String),
    /// No message of this focused type is under way.
    NeverFlies(String),
}

impl Warning {
    /// Returns a localised message that includes the line number and the remedy.
    pub fn message(&self, lang: Lang) -> String {
        let what = match &self.kind {
            WarningKind::TooManyBeats => strings::LESSON_TOO_MANY_BEATS.get(lang).to_owned(),
            WarningKind::TooManyWords(of) => fill!(strings::LESSON_TOO_MANY_WORDS, lang, code = of.code()),
            WarningKind::TooManySentences(of) => {
                fill!(strings::LESSON_TOO_MANY_SENTENCES, lang, code = of.code())
            }
            WarningKind::LongEvent => strings::LESSON_LONG_EVENT.get(lang).to_owned(),
            WarningKind::NotDrawn(name) => fill!(strings::LESSON_NOT_DRAWN, lang, name),
            WarningKind::NotDrawnOnPhone(name) => fill!(strings::LESSON_NOT_DRAWN_ON_PHONE, lang, name),
            WarningKind::NeverFlies(name) => fill!(strings::LESSON_NEVER_FLIES, lang, name),
        };
        fill!(strings::LESSON_ERROR_AT, lang, line = self.line, what)
    }
}

/// Returns the warnings for the step that `player` has just entered. For a step without beats, only its question and
/// masks are examined.
pub fn warnings(player: &Player, session: &Session) -> Vec<Warning> {
    let mut found = warnings_at(LAPTOP_SIZE, player, session);
    for warning in warnings_at(PHONE_SIZE, player, session) {
        if !found.contains(&warning)
            && let WarningKind::NotDrawn(name) = warning.kind
        {
            found.push(Warning { line: warning.line, kind: WarningKind::NotDrawnOnPhone(name) });
        }
    }
    found
}

/// Returns the step's warnings for a picture of this size, without repetitions.
fn warnings_at(size: (f64, f64), player: &Player, session: &Session) -> Vec<Warning> {
    let Some(step) = player.step() else { return Vec::new() };
    let has_masks = step.named_masks().next().is_some() || !player.masked_nodes().is_empty();
    if !step.has_beats && step.question.is_none() && !has_masks {
        return Vec::new();
    }
    let mut review = Review { player, step, size, frames: Vec::new(), warnings: Vec::new() };
    review.add_frame(session);
    if player.beats().len() > MAX_BEATS {
        review.warn(step.line, WarningKind::TooManyBeats);
    }
    if step.question.is_some() {
        review.check_question(session.focus());
    }
    review.check_beats(&mut session.fork());
    // Masking something that a phone does not draw is harmless, so masks are checked only at a laptop's size.
    if size != PHONE_SIZE {
        review.check_masks();
    }
    review.warnings
}

/// The review of one step, at one size of the picture.
struct Review<'a> {
    player: &'a Player,
    step: &'a LessonStep,
    size: (f64, f64),
    /// The frame at the end of the step, and then those of each beat so far.
    frames: Vec<Still>,
    warnings: Vec<Warning>,
}

impl Review<'_> {
    fn warn(&mut self, line: usize, kind: WarningKind) {
        let warning = Warning { line, kind };
        if !self.warnings.contains(&warning) {
            self.warnings.push(warning);
        }
    }

    fn add_frame(&mut self, session: &Session) {
        self.frames.push(Still::at_cursor(session, self.size, self.step.hides_diagram));
    }

    /// Checks the question and its `focus` against the frame at the end of the step.
    fn check_question(&mut self, focus: &Focus) {
        let mut names = undrawn(focus, &self.frames);
        for lang in Lang::ALL {
            let question = self.player.marked_question(true, lang).unwrap_or_default();
            names.extend(self.frames[0].missing_names(&question, lang));
        }
        for name in names {
            self.warn(self.step.line, WarningKind::NotDrawn(name));
        }
    }

    /// Plays the step again in `session`, and checks each beat against its frames.
    fn check_beats(&mut self, session: &mut Session) {
        let beats = self.player.beats();
        let transition = self.player.transition(session);
        let mut start_us = 0;
        for (index, (beat, timing)) in beats.iter().zip(transition.timings()).enumerate() {
            let first_frame = self.frames.len();
            beat.show(session, beat.end);
            self.add_frame(session);
            if timing.play_us > 0 {
                for sample in 0..SAMPLES {
                    transition.seek(session, start_us + timing.play_us * sample / SAMPLES);
                    self.add_frame(session);
                }
            }
            start_us += timing.play_us + timing.hold_us;
            if !self.step.has_beats {
                continue;
            }
            let is_task = self.step.goal.is_some() && index + 1 == beats.len();
            let mut kinds = text_faults(beat, if is_task { 2 } else { 1 });
            kinds.extend(picture_faults(beat, &self.frames[first_frame..]));
            if timing.play_us > MAX_EVENT_US {
                kinds.push(WarningKind::LongEvent);
            }
            for kind in kinds {
                self.warn(beat.line, kind);
            }
        }
    }

    /// Checks that some frame shows each part and node that the step masks.
    fn check_masks(&mut self) {
        let step = self.step;
        for (line, part) in step.named_masks() {
            if !self.frames.iter().any(|frame| frame.shows_part(part)) {
                self.warn(line, WarningKind::NotDrawn(part.to_owned()));
            }
        }
        for node in self.player.masked_nodes() {
            if !self.frames.iter().any(|frame| frame.shows_node(node.code())) {
                self.warn(step.line, WarningKind::NotDrawn(node.to_string()));
            }
        }
    }
}

/// Returns what a beat names or lights, but does not show. `frames` has its last frame, and then samples of its event.
fn picture_faults(beat: &PlayedBeat, frames: &[Still]) -> Vec<WarningKind> {
    let last_frame = &frames[0];
    let mut names = undrawn(&beat.focus, frames);
    names.extend(unlabeled_types(beat, frames));
    // The sentence and the note are read beside the last frame.
    for lang in Lang::ALL {
        names.extend(last_frame.missing_names(beat.marked_text(lang), lang));
    }
    let mut kinds: Vec<WarningKind> = names.into_iter().map(WarningKind::NotDrawn).collect();
    for name in &beat.focus.lit_types {
        if !flies(name, beat, &last_frame.session) {
            kinds.push(WarningKind::NeverFlies(name.clone()));
        }
    }
    kinds
}

/// A frame of a step, which can be drawn in several ways.
struct Still {
    session: Session,
    options: RenderOptions,
    /// The picture, in the order of [`Lang::ALL`].
    scenes: [OnceCell<Scene>; 2],
}

impl Still {
    fn at_cursor(session: &Session, (width, height): (f64, f64), is_dashboard: bool) -> Self {
        let now_us = session.now_us();
        let class = ScreenClass::from_size(width, height);
        let options =
            RenderOptions { width, height, class, now_us, is_dashboard, ..RenderOptions::default() };
        Self { session: session.fork(), options, scenes: Default::default() }
    }

    fn scene(&self, lang: Lang) -> &Scene {
        let render = || diagram::render(&self.session, &RenderOptions { lang, ..self.options.clone() });
        self.scenes[lang as usize].get_or_init(render)
    }

    /// Returns whether the picture has these words, in any case and however they are wrapped.
    fn shows_words(&self, words: &str, lang: Lang) -> bool {
        let letters = |text: &str| text.to_ascii_lowercase().replace(' ', "");
        let letters_of = |mark: &Mark| match &mark.shape {
            Shape::Text(text) => Some(letters(&text.content)),
            _ => None,
        };
        self.scene(lang).marks().filter_map(letters_of).collect::<String>().contains(&letters(words))
    }

    /// Returns the nodes and data of a sentence that the picture lacks, and the words of its note if it lacks those.
    fn missing_names(&self, sentence: &MarkedText, lang: Lang) -> Vec<String> {
        let mut nodes = Vec::new();
        let mut names = Vec::new();
        for (role, label) in &sentence.spans {
            match role {
                Role::Node(id) => nodes.push(*id),
                Role::Datum if name_style(self.scene(lang), *role, label).is_none() => {
                    names.push(label.clone());
                }
                Role::Datum | Role::Setting(_) => {}
                // A sentence may write `n2` as plain text instead of `{n2}`.
                Role::Plain | Role::Emphasis => nodes.extend(
                    (label.split(|ch: char| !ch.is_ascii_alphanumeric()))
                        .filter_map(|word| word.parse::<NodeId>().ok())
                        .filter(|id| self.session.world().node(*id).is_some()),
                ),
            }
        }
        // The dashboard hides the nodes on purpose.
        nodes.retain(|id| !self.options.is_dashboard && !self.shows_node(id.code()));
        names.extend(nodes.iter().map(ToString::to_string));
        let note = self.session.focus().note.as_ref().map(|note| note.text.get(lang));
        names.extend(note.filter(|words| !self.shows_words(words, lang)).map(str::to_owned));
        names
    }

    fn shows_node(&self, code: u16) -> bool {
        self.scene(Lang::En).marks().any(|mark| mark.hit_target == HitTarget::Node(code))
    }

    /// Returns whether the picture would differ without a part. That also finds one that a view draws differently when
    /// it is hidden, without marking it as a part.
    fn shows_part(&self, part: &str) -> bool {
        let mut focus = self.session.focus().clone();
        // The name is cleared rather than removed, because a focus that lights nothing would stop dimming the rest.
        for lit in focus.lit_parts.iter_mut().filter(|lit| *lit == part) {
            lit.clear();
        }
        focus.hidden_parts.push(part.to_owned());
        let options = RenderOptions { masked_parts: vec![part.to_owned()], ..self.options.clone() };
        let frame = Frame { focus: &focus, ..Frame::from(&self.session) };
        diagram::render_into(Scene::default(), frame, &options) != *self.scene(Lang::En)
    }
}

/// Returns the nodes and parts that a focus lights, but that none of the frames shows.
fn undrawn(focus: &Focus, frames: &[Still]) -> Vec<String> {
    let nodes =
        focus.lit_nodes.iter().filter(|node| !frames.iter().any(|frame| frame.shows_node(node.code())));
    let parts = focus.lit_parts.iter().filter(|part| !frames.iter().any(|frame| frame.shows_part(part)));
    nodes.map(ToString::to_string).chain(parts.cloned()).collect()
}

/// Returns the message types that a beat spells out and sends, but neither lights nor labels in any frame.
fn unlabeled_types(beat: &PlayedBeat, frames: &[Still]) -> Vec<String> {
    let text = beat.text(Lang::En);
    let session = &frames[0].session;
    let names = session.lab().kinds.iter().map(|kind| kind.name);
    names
        .filter(|name| spells_type(&text, name) && !beat.focus.lights(name) && flies(name, beat, session))
        .filter(|name| !frames.iter().any(|frame| frame.shows_words(name, Lang::En)))
        .map(str::to_owned)
        .collect()
}

fn text_faults(beat: &PlayedBeat, max_sentences: u64) -> Vec<WarningKind> {
    let mut kinds = Vec::new();
    for (lang, max_us) in Lang::ALL.into_iter().zip(MAX_READING_US) {
        // A lesson in one language has the same text in both.
        if lang != Lang::En && beat.marked_text(lang) == beat.marked_text(Lang::En) {
            continue;
        }
        if beat.reading_us(lang) > max_sentences * max_us {
            kinds.push(WarningKind::TooManyWords(lang));
        }
        if sentence_count(&beat.text(lang)) > max_sentences {
            kinds.push(WarningKind::TooManySentences(lang));
        }
    }
    kinds
}

fn sentence_count(text: &str) -> u64 {
    let western = text.matches(". ").count() + text.matches("? ").count() + text.matches("! ").count();
    let chinese = text.split(['。', '？', '！']).filter(|part| part.contains(char::is_alphanumeric)).count();
    (western + chinese) as u64
}

/// Returns whether a message of the type `name` is under way at a beat's start, or leaves before its end. The session
/// must have simulated the beat.
fn flies(name: &str, beat: &PlayedBeat, session: &Session) -> bool {
    let first = beat.start.step;
    let end = beat.end;
    let start = session.run().state_after(first).world;
    let has_left = |message: &InFlightMessage| {
        message.body.name() == name && (message.sent_us < end.now_us || start.is_manual())
    };
    let mut is_found = start.messages_in_flight().any(has_left);
    session.run().replay(first + 1, end.step, |state, step| {
        is_found |= step.sent.iter().filter_map(|sent| state.world.message_in_flight(sent.id)).any(has_left);
    });
    is_found
}

#[cfg(test)]
mod tests {
    use lab_ball::LAB;

    use super::*;
    use crate::Lesson;

    fn kinds(step: &str) -> Vec<WarningKind> {
        let lesson = Lesson::parse(&format!("run ball:again;r1;s1\nstep\n{step}")).unwrap();
        let (mut session, mut player) = Player::new(&LAB, &lesson).unwrap();
        player.next(&mut session).unwrap();
        let found = warnings(&player, &session);
        assert!(
            found.iter().all(|warning| Lang::ALL.iter().all(|&lang| !warning.message(lang).contains('{')))
        );
        found.into_iter().map(|warning| warning.kind).collect()
    }

    fn beat(text: &str, lines: &str) -> String {
        format!("  beat\n    text: {text}\n    {lines}\n")
    }

    /// Returns a step without beats that asks about a node.
    fn question(node: &str) -> String {
        let option =
            |kind| format!("    {kind}\n      text: It is {kind}.\n      explanation\n        text: So.\n");
        format!("  text: Look.\n  ask\n    text: Is {node} up?\n{}{}", option("correct"), option("wrong"))
    }

    #[test]
    fn well_formed_beat_has_no_warning() {
        assert_eq!(kinds(&beat("{n1} throws for 1.5 s.", "until arrives Ball\n    focus n1 Ball")), []);
        assert_eq!(kinds(&beat(&"word ".repeat(19), "")), []);
        assert_eq!(kinds(&format!("  text: {}", "Many words. ".repeat(20))), []);
    }

    #[test]
    fn each_fault_is_reported() {
        let not_drawn = |name: &str| WarningKind::NotDrawn(name.to_owned());
        let faults =
            "do pause.n5\n    until time >= 9ms\n    do resume.n5\n    do crash.n4\n    do restart.n4\n    ";
        for (step, expected) in [
            (beat("Yes.", "").repeat(5), WarningKind::TooManyBeats),
            (beat(&"word ".repeat(20), ""), WarningKind::TooManyWords(Lang::En)),
            (beat("One. Two.", ""), WarningKind::TooManySentences(Lang::En)),
            (beat("One.", "zh: 一。二。"), WarningKind::TooManySentences(Lang::Zh)),
            (beat("Faults.", &faults.repeat(3)), WarningKind::LongEvent),
            (beat("Where?", "note n2\n      text: here") + "hide n2\n", not_drawn("here")),
            (beat("Where?", "focus n1 logs"), not_drawn("logs")),
            (beat("Where?", "note logs\n      text: here"), not_drawn("here")),
            (beat("See {n2}.", "") + "hide n2\n", not_drawn("n2")),
            (beat("See n2.", "") + "hide n2\n", not_drawn("n2")),
            (question("{n2}") + "hide n2\n", not_drawn("n2")),
            (question("n2") + "hide n2\n", not_drawn("n2")),
            (beat("The [dog].", ""), not_drawn("dog")),
            (beat("Masked.", "") + "  mask charts\n", not_drawn("charts")),
            (beat("Sent.", "until message Ball\n    focus Ball"), WarningKind::NeverFlies("Ball".to_owned())),
        ] {
            assert_eq!(kinds(&step), [expected], "{step}");
        }
    }
}
