//! Tests of each lab's narrator and challenges.

use faultscope_framework::run::buttons;
use faultscope_lab::control::Control;
use faultscope_lesson::block::Block;
use faultscope_lesson::narrator::check::Report;
use faultscope_lesson::narrator::{Remark, RemarkKind, Script, check, control_ids};

use crate::prelude::*;

fn script(lab: &Lab) -> Script {
    let path = lab_dir(lab).join(format!("lessons/{}.narrator", lab.id));
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    let script = Script::parse(&text).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    assert_eq!(script.lab, lab.id);
    script
}

/// The block names controls by their ids, which the compiler cannot check.
pub fn gallery_block_opens(lab: &'static Lab) {
    let path = lab_dir(lab).join("lessons/gallery.txt");
    let text = std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    if let Err(error) = Block::parse(&text, vec![lab.id]).and_then(|block| block.open(lab, script(lab))) {
        panic!("{}: {error}", path.display());
    }
}

pub fn every_variant_has_three_challenges(lab: &'static Lab) {
    let script = script(lab);
    let mut problems = check::text_problems(lab, &script);
    for variant in variants(lab) {
        let found = check::variant_problems(lab, &script, variant.info().id);
        problems.extend(found.iter().map(|it| format!("{}: {}", qualified_name(lab, variant), it.message)));
    }
    assert!(problems.is_empty(), "in lessons/{}.narrator:\n{}", lab.id, problems.join("\n"));
}

/// At least 95% of the moves that act are followed by a sentence of the lab's own, and every sentence is complete.
/// At most 10% of the large sentences only repeat the situation, and at most 5% have a long result. None is too long for a
/// phone, or has a number that cannot be checked.
pub fn random_moves_get_the_labs_own_sentences(lab: &'static Lab) {
    let (script, mut reports) = (script(lab), Vec::new());
    for (index, variant) in variants(lab).enumerate() {
        let (seeds, lang) = (0..by_tier(2, 20), Lang::ALL[index % Lang::ALL.len()]);
        let games = check::random_games(lab, &script, variant.info().id, seeds, lang);
        for game in games.unwrap_or_else(|error| panic!("{}: {error}", variant.info().id)) {
            // A failure quotes the game so far, in the form of `narrations.txt`.
            let mut played = Vec::new();
            for mut report in game {
                played.push(report.moves);
                report.moves = format!("{} | {}", variant.info().id, played.join("; "));
                reports.push(report);
            }
        }
    }
    for (report, remark) in
        reports.iter().flat_map(|report| report.remarks.iter().map(move |it| (report, it)))
    {
        let text = remark.text();
        let is_complete =
            ["{n", "{c", "{NODE", "{FROM", "{TO", "*", "  "].iter().all(|part| !text.contains(part));
        assert!(is_complete && text.ends_with(['.', '。']), "{}: {text}", report.moves);
    }
    reports.retain(|report| report.remarks.iter().all(|remark| remark.kind != RemarkKind::Refusal));
    let limit = |what: &str, percent: usize, test: fn(&Report) -> bool| {
        let found = reports.iter().filter(|it| test(it));
        let found = Vec::from_iter(found.map(|it| (&it.moves, it.answer.as_ref().map(Remark::text))));
        assert!(100 * found.len() <= percent * reports.len(), "{what}, of {}: {found:#?}", reports.len());
    };
    limit("with a number that is not drawn", 0, |it| !it.unverifiable_numbers.is_empty());
    limit("general", 5, Report::is_general);
    limit("unchanged", 10, Report::is_unchanged);
    limit("with a long result", 5, Report::is_long);
    limit("too long for a phone", 0, |it| it.answer.as_ref().is_some_and(|answer| !answer.fits_answer()));
}

/// If a button makes a request that gets a reply, the variant's start has a finished one.
pub fn play_opens_on_a_finished_operation(lab: &'static Lab) {
    const MAX_STEPS: u64 = 500;
    /// This button repeats the election on which *Play* opens. The nodes start that one themselves, so it has no reply.
    const REPEATS_OPENING: (&str, &str) = ("election", "start-election");
    // A lab's own fault is a command too, but leaves something to heal.
    let can_heal = |session: &Session| {
        let controls = session.variant().controls(session.world(), session.settings());
        let index = controls.iter().position(Control::is_heal);
        index.is_some_and(|index| !buttons::actions(session, session.state(), index).is_empty())
    };
    let has_reply = |session: &Session, steps: u64| {
        session.run().index().iter().take(steps as usize).any(|it| it.kind == StepKind::Reply)
    };
    let (script, mut problems) = (script(lab), Vec::new());
    for variant in variants(lab).map(|variant| variant.info().id) {
        let start = script.open_start(lab, variant, None).expect("the start should open");
        if has_reply(&start, start.step()) {
            continue;
        }
        for (index, id) in control_ids(&start).iter().enumerate() {
            let mut pressed = start.fork();
            pressed
                .apply_actions(&buttons::actions(&start, start.state(), index))
                .expect("the button should act");
            pressed.play_ahead(u64::MAX, MAX_STEPS);
            pressed.seek_step(pressed.len());
            let is_fault = can_heal(&pressed) && !can_heal(&start);
            let is_request =
                has_reply(&pressed, pressed.len()) && !is_fault && (lab.id, id.as_str()) != REPEATS_OPENING;
            problems.extend(is_request.then(|| format!("{variant}: {id}")));
        }
    }
    assert!(problems.is_empty(), "these variants start before any such request: {problems:?}");
}

/// Each line of `narrations.txt` is `VARIANT | MOVES | WORDS`. What is said after the last move must contain the words.
/// After `LARGE: `, the large sentence must.
pub fn recorded_moves_get_their_sentences(lab: &'static Lab) {
    let script = script(lab);
    for line in data_lines(lab, "narrations.txt") {
        let [variant, moves, words] = Vec::from_iter(line.split(" | "))[..] else {
            panic!("{line}: expected three fields")
        };
        let reports = check::try_moves(lab, &script, variant, moves, Lang::En)
            .unwrap_or_else(|error| panic!("{line}: {error}"));
        let last = reports.last().unwrap_or_else(|| panic!("{line}: there is no move"));
        let (words, others) =
            words.strip_prefix("LARGE: ").map_or((words, &last.remarks[..]), |it| (it, &[][..]));
        let said = Vec::from_iter(others.iter().chain(&last.answer).map(Remark::text)).join(" ");
        assert!(said.contains(words), "{line}: {said}");
    }
}

/// Every field and value of a `body.FIELD` in the narrator is rejected with another letter. If one is not, derive `Shaped`
/// for the field's type.
pub fn misspelt_body_fields_and_values_are_rejected(lab: &'static Lab) {
    let path = lab_dir(lab).join(format!("lessons/{}.narrator", lab.id));
    let text = std::fs::read_to_string(&path).expect("the narrator should be readable");
    let mut accepted = Vec::new();
    for (start, _) in text.match_indices(" body.").chain(text.match_indices("{body.")) {
        let words = Vec::from_iter(text[start + 1..].splitn(4, [' ', '\n', '}', '|']));
        let has_value = matches!(words[1], "=" | "!=") && !words[2].starts_with('$') && words[2] != "null";
        for count in [1].into_iter().chain(has_value.then_some(3)) {
            let (before, after) = text.split_at(start + 1 + words[..count].join(" ").len());
            let script = Script::parse(&format!("{before}q{after}")).expect("the narrator should parse");
            if check::body_problems(lab, &script).is_empty() {
                accepted.push(format!("line {}:{}q", before.lines().count(), &before[start..]));
            }
        }
    }
    assert!(accepted.is_empty(), "{}: {accepted:?}", path.display());
}
