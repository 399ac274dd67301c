//! Tests that each lab states its model's scope, and cites and demonstrates every figure about a real system.

use crate::prelude::*;

/// Returns all English prose of a lesson.
fn english_prose(lesson: &Lesson) -> String {
    let mut prose = String::new();
    for step in &lesson.steps {
        let question = step.question.iter();
        let options = question.clone().flat_map(|question| &question.options);
        let text = std::iter::once(&step.narration)
            .chain(question.map(|question| &question.text))
            .chain(options.flat_map(|option| [&option.text, &option.explanation]))
            .chain(step.goal.iter().filter_map(|goal| goal.explanation.as_ref()));
        text.for_each(|text| prose += &format!("{} ", text.get(Lang::En)));
    }
    prose
}

/// Returns the numbers in a text as written, such as `1,700` or `10.6`.
fn numbers_in(text: &str) -> BTreeSet<&str> {
    text.split(|ch: char| !ch.is_ascii_digit() && !matches!(ch, '.' | ','))
        .map(|word| word.trim_matches(['.', ',']))
        .filter(|word| !word.is_empty())
        .collect()
}

pub fn lesson_texts(lab: &'static Lab) -> impl Iterator<Item = (&'static str, String)> {
    lab.lessons.iter().map(|source| {
        (source.id, english_prose(&Lesson::parse(source.text).expect("the lesson should parse")))
    })
}

pub fn claimed_numbers_appear_in_lesson_or_experiment(lab: &'static Lab) {
    let lessons: BTreeMap<&str, String> = lesson_texts(lab).collect();
    assert!(lab.scope.is_some(), "{}: the model scope is missing", lab.id);
    assert!(!lab.claims.is_empty(), "{}: there are no sourced claims", lab.id);
    for claim in lab.claims {
        let name = format!("{}: claim {}", lab.id, claim.shown_by);
        assert!(!claim.source.is_empty(), "{name} has no source");
        let experiment = lab.experiments.iter().find(|candidate| candidate.id == claim.shown_by);
        let shown = lessons.get(claim.shown_by).cloned();
        let shown = shown.or_else(|| experiment.map(|candidate| candidate.source.get(Lang::En).to_owned()));
        let shown = shown.unwrap_or_else(|| panic!("{name}: there is no such lesson or experiment"));
        let shown = numbers_in(&shown);
        let claimed = numbers_in(claim.statement.get(Lang::En));
        assert!(claimed.is_subset(&shown), "{name}: claims {claimed:?} but shows {shown:?}");
        assert!(
            numbers_in(claim.statement.get(Lang::Zh)).is_superset(&claimed),
            "{name}: the Chinese text has different numbers"
        );
    }
}
