//! Tests of each lab's narrator and challenges.

use faultscope_framework::run::lesson::narrator::{Script, check};

use crate::prelude::*;

fn script(lab: &Lab) -> Script {
    let path = lab_dir(lab).join(format!("lessons/{}.narrator", lab.id));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let script = Script::parse(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    assert_eq!(script.lab, lab.id);
    script
}

pub fn every_variant_has_three_challenges(lab: &'static Lab) {
    let script = script(lab);
    let mut problems = check::text_problems(lab, &script);
    for variant in variants(lab) {
        let found = check::variant_problems(lab, &script, variant.info().id);
        problems.extend(found.iter().map(|problem| format!("{}: {problem}", qualified_name(lab, variant))));
    }
    assert!(problems.is_empty(), "in lessons/{}.narrator:\n{}", lab.id, problems.join("\n"));
}

pub fn every_move_gets_a_complete_sentence(lab: &'static Lab) {
    let opening: RunSpec = lab.opening.parse().expect("the opening should be valid");
    let reports =
        check::survey(lab, &script(lab), &opening.variant, Lang::En).expect("the opening should open");
    assert!(reports.len() > 6 && reports.iter().skip(1).any(|report| !report.is_general), "{reports:#?}");
    for report in &reports {
        for sentence in report.interim.iter().map(|(sentence, _)| sentence).chain([&report.sentence]) {
            let is_filled =
                ["{n", "{c", "{action", "{what", "{move", "  "].iter().all(|part| !sentence.contains(part));
            assert!(
                is_filled && sentence.ends_with('.') && sentence.contains("; "),
                "{}: {sentence}",
                report.moves
            );
        }
    }
}
