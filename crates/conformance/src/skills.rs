//! The checks that every skill must pass.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_framework::run::link::encode_link;
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_practice::figure::{Item, Part, Ring, Table, Timeline};
use faultscope_practice::{Answer, Figure, Picture, Question, Response, Skill, Text};
use faultscope_scene::{out_of_view, overlaps};
use faultscope_testing::by_tier;

use crate::open_at_start;

/// The number of seeds on which variety is measured.
const SEEDS: u64 = 500;
const MIN_SITUATIONS: usize = 100;
/// The greatest share of questions that one fixed answer may get right, in percent.
const MAX_GUESS_PERCENT: u64 = 60;
/// The greatest width of a picture on a phone of 360 pixels, which scales it down.
const MAX_PHONE_WIDTH: f64 = 420.0;

/// What the student sees, in English.
pub struct Shown<'a> {
    pub prompt: &'a str,
    pub assumptions: &'a str,
    pub figure: &'a Figure,
    /// The labels of the choices.
    pub choices: Vec<&'a str>,
}

impl Shown<'_> {
    fn part<'a, T>(&'a self, index: usize, select: impl Fn(&'a Part) -> Option<T>) -> T {
        self.figure.0.iter().filter_map(select).nth(index).expect("the figure should have this part")
    }

    /// Returns the table with this index among the tables.
    pub fn table(&self, index: usize) -> &Table {
        self.part(index, |part| match part {
            Part::Table(table) => Some(table),
            Part::Lab(picture) => Some(&picture.facts),
            _ => None,
        })
    }

    /// Returns the caption with this index among the captions.
    pub fn caption(&self, index: usize) -> &str {
        self.part(index, |part| if let Part::Caption(text) = part { Some(text.get(Lang::En)) } else { None })
    }

    pub fn ring(&self) -> &Ring {
        self.part(0, |part| if let Part::Ring(ring) = part { Some(ring) } else { None })
    }

    pub fn timeline(&self) -> &Timeline {
        self.part(0, |part| if let Part::Timeline(timeline) = part { Some(timeline) } else { None })
    }

    /// Selects the choices whose labels satisfy `is_correct`.
    pub fn select(&self, is_correct: impl Fn(&str) -> bool) -> Response {
        Response::Choices((0..self.choices.len()).filter(|&index| is_correct(self.choices[index])).collect())
    }
}

/// Returns an item's English text.
pub fn label(item: &Item) -> &str {
    item.text.get(Lang::En)
}

/// Returns every run of digits in `text`.
pub fn numbers(text: &str) -> Vec<u64> {
    text.split(|ch: char| !ch.is_ascii_digit()).filter_map(|digits| digits.parse().ok()).collect()
}

/// Answers a question by the textbook's rule, without simulating it.
pub type Oracle = fn(&Shown<'_>) -> Response;

/// Checks every skill of a lab. `oracles` pairs each skill's id with its oracle.
pub fn check_lab(lab: &'static Lab, skills: &[Skill], oracles: &[(&str, Oracle)]) {
    assert!(
        skills.iter().map(|skill| skill.id).eq(oracles.iter().map(|(id, _)| *id)),
        "each skill needs an oracle"
    );
    for (skill, (name, oracle)) in skills.iter().zip(oracles) {
        let has_lesson = lab.lessons.iter().any(|lesson| lesson.id == skill.lesson);
        assert!(has_lesson || lab.retired.skills.contains(name), "{name}: unknown or retired lesson");
        let (mut situations, mut guesses) = (BTreeSet::new(), BTreeMap::<String, u64>::new());
        for seed in 0..by_tier(SEEDS, 20 * SEEDS) {
            let question = skill.generate(lab, seed).unwrap_or_else(|error| panic!("{error}"));
            let Question { prompt, assumptions, figure, answer, replay } = &question;
            let lines = [vec![prompt.clone(), assumptions.clone()], figure.describe()].concat();
            let situation = Vec::from_iter(lines.iter().map(|line| line.get(Lang::En))).join("\n");
            let choices = Vec::from_iter(answer.choices().iter().map(|choice| choice.label.get(Lang::En)));
            let context = format!("{}/{name}/{seed}\n{situation}\n{choices:?}\n{}", lab.id, replay.spec);
            let shown = Shown {
                prompt: prompt.get(Lang::En),
                assumptions: assumptions.get(Lang::En),
                figure,
                choices,
            };
            assert_eq!(oracle(&shown), answer.key(), "the oracle and the run disagree: {context}");
            check_texts(answer, lines, &context);
            if seed < by_tier(60, SEEDS) {
                check_pictures(&question, &context);
                check_replay(lab, &question, &context);
            }
            if seed < SEEDS {
                situations.insert(situation);
                successful_guesses(answer)
                    .into_iter()
                    .for_each(|guess| *guesses.entry(guess).or_default() += 1);
            }
        }
        assert!(situations.len() >= MIN_SITUATIONS, "{name}: only {} situations", situations.len());
        for (guess, count) in guesses {
            assert!(count * 100 <= MAX_GUESS_PERCENT * SEEDS, "{name}: `{guess}` is right {count} times");
        }
    }
}

/// Returns the ways of answering correctly without looking at the situation.
fn successful_guesses(answer: &Answer) -> Vec<String> {
    let choices = answer.choices();
    let correct = choices.iter().filter(|choice| choice.is_correct).map(|choice| choice.label.get(Lang::En));
    let mut guesses = vec![format!("{:?}", answer.key())];
    if let Some((last, others)) = choices.split_last() {
        guesses.push(format!("{:?}", BTreeSet::from_iter(correct)));
        guesses.extend(choices.iter().all(|choice| choice.is_correct).then(|| "all".to_owned()));
        guesses.extend(
            (last.is_correct && others.iter().all(|other| !other.is_correct)).then(|| "last".to_owned()),
        );
    }
    guesses
}

fn check_texts(answer: &Answer, mut texts: Vec<Text>, context: &str) {
    let choices = answer.choices();
    let mut explanations = Vec::from_iter(choices.iter().map(|choice| choice.explanation.clone()));
    match answer {
        Answer::One(_) => {
            assert_eq!(choices.iter().filter(|choice| choice.is_correct).count(), 1, "{context}");
        }
        Answer::AtMostOne(_) => {
            assert!(choices.iter().filter(|choice| choice.is_correct).count() <= 1, "{context}");
        }
        Answer::Many(_) => {}
        Answer::Number { explanation, mistakes, .. } => {
            explanations.extend(mistakes.iter().map(|(_, text)| text).chain([explanation]).cloned());
        }
    }
    assert!(matches!(answer, Answer::Number { .. }) || choices.len() >= 2, "too few choices: {context}");
    assert!(!explanations.contains(&Text::default()), "an explanation is empty: {context}");
    texts.extend(choices.iter().map(|choice| choice.label.clone()).chain(explanations));
    for lang in Lang::ALL {
        let labels = BTreeSet::from_iter(choices.iter().map(|choice| choice.label.get(lang)));
        assert_eq!(labels.len(), choices.len(), "two choices have one label: {context}");
        let unfilled = texts.iter().map(|text| text.get(lang)).find(|text| text.contains('{'));
        assert_eq!(unfilled, None, "a placeholder has no value: {context}");
    }
}

fn check_pictures(question: &Question, context: &str) {
    for (lang, width) in Lang::ALL.into_iter().flat_map(|lang| [(lang, 360.0), (lang, 720.0)]) {
        let Picture { scene, choices } = Picture::new(&question.figure, lang, width, true);
        let context = format!("{lang:?} at {width} px: {context}");
        assert!(scene.width <= MAX_PHONE_WIDTH.max(width), "the picture needs {} px: {context}", scene.width);
        assert_eq!((overlaps(&scene), out_of_view(&scene)), (vec![], vec![]), "{context}");
        let is_complete = choices.iter().map(|(index, _)| *index).eq(0..question.answer.choices().len());
        assert!(choices.is_empty() || is_complete, "each choice needs one item: {context}");
    }
}

fn check_replay(lab: &'static Lab, Question { replay, .. }: &Question, context: &str) {
    let session = open_at_start(lab, &encode_link(&replay.spec));
    let mut session = session.unwrap_or_else(|error| panic!("{error}: {context}"));
    session.go_to(replay.end, u64::MAX);
    assert!(replay.start.step < replay.end.step, "there is nothing to watch: {context}");
    assert_eq!(session.world().fingerprint(), replay.fingerprint, "the link replays differently: {context}");
}
