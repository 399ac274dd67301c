//! The rules of two-phase commit with presumed abort.

use faultscope_conformance::skills::{Shown, check_lab, label};
use faultscope_lab::i18n::Lang;
use faultscope_practice::figure::Item;
use faultscope_practice::{Picture, Response};
use lab_commit::{EDITORS, LAB, SKILLS};

use crate::setup::labels;

#[test]
#[ignore = "slow"]
fn answers_follow_the_rules() {
    check_lab(
        &LAB,
        SKILLS,
        &[("outcome", outcome), ("cost", cost), ("restart", restart), ("blocked", blocked)],
    );
}

fn cost(shown: &Shown<'_>) -> Response {
    let cost = |column: usize| {
        let count =
            |vote| shown.table(0).rows.iter().filter(|row| label(&row[column][0]) == vote).count() as u64;
        match (shown.prompt.contains("messages"), count("YES"), count("NO")) {
            (true, yes, 0) => 4 * yes,
            (true, yes, no) => 3 * yes + 2 * no,
            (false, yes, 0) => 2 * yes + 1,
            (false, yes, no) => yes + no,
        }
    };
    Response::Number(cost(1) + cost(2))
}

/// Returns whether the node of a row does something.
fn does(row: &[Vec<Item>], action: &str) -> bool {
    row[1].iter().any(|item| label(item).starts_with(action))
}

fn restart(shown: &Shown<'_>) -> Response {
    let row = shown.table(0).rows.iter().find(|row| row[0][0].is_down).expect("a node should be down");
    let reaction = match shown.prompt.contains("the coordinator crashes") {
        true if does(row, "logs “commit”") => "sends COMMIT",
        false if does(row, "logs “commit”") => "as committed",
        false if does(row, "logs “prepared”") => "Holds",
        _ => "as aborted",
    };
    shown.select(|choice| choice.contains(reaction))
}

fn outcome(shown: &Shown<'_>) -> Response {
    let rows = &shown.table(0).rows;
    let commits = match rows[0][0][0].is_down {
        true => does(&rows[0], "logs “commit”"),
        false => rows[1..].iter().all(|row| does(row, "sends YES")),
    };
    shown.select(|choice| choice.starts_with(if commits { "Every" } else { "No" }))
}

fn blocked(shown: &Shown<'_>) -> Response {
    let is_in_doubt = |row: &&Vec<Vec<Item>>| {
        does(row, "sends YES") && !does(row, "receives COMMIT") && !does(row, "receives ABORT")
    };
    let running = Vec::from_iter(shown.table(0).rows.iter().filter(|row| !row[0][0].is_down));
    let is_helped = shown.prompt.contains("cooperative") && !running.iter().all(is_in_doubt);
    shown.select(|bank| !is_helped && running.iter().any(|row| label(&row[0][0]) == bank && is_in_doubt(row)))
}

#[test]
fn crash_questions_hide_the_answer_that_their_setups_give() {
    for (skill, seed) in SKILLS[2..].iter().flat_map(|skill| (0..100).map(move |seed| (skill, seed))) {
        let question = skill.generate(&LAB, seed).expect("a question");
        let setup =
            (EDITORS[0].open)(&LAB, question.replay.setup.as_ref().expect("a setup")).expect("it opens");
        assert_eq!(setup.spec(), question.replay.setup);
        let (answer, key) = (setup.panel().answer, question.answer.summary());
        let (answer, key) = (answer.get(Lang::En), key.get(Lang::En));
        let lines = setup.draw(Lang::En, 880.0).description;
        let recovery = lines.iter().find(|line| line.starts_with("On restart")).expect("a recovery");
        let agrees = match skill.id {
            "blocked" if key.contains("Bank") => {
                ["is", "are"].iter().any(|verb| answer.contains(&format!("then {key} {verb}")))
            }
            "blocked" => answer.contains("nobody is blocked"),
            "outcome" => {
                answer.contains(if key.starts_with("Every") { "every bank commits" } else { "aborts" })
            }
            _ => [("as committed", "“commit”"), ("sends COMMIT", "sends COMMIT"), ("Holds", "lock again")]
                .iter()
                .all(|(chosen, shown)| key.contains(chosen) == recovery.contains(shown)),
        };
        assert!(agrees, "{}/{seed}: {key}; {answer} {recovery}", skill.id);

        let facts = String::from_iter(question.figure.describe().iter().map(|line| line.get(Lang::En)));
        assert!(!(answer.contains("sending YES") && facts.contains("commit")), "{facts}");
        for width in [360.0, 720.0] {
            let labels = labels(&Picture::new(&question.figure, Lang::En, width, false).scene);
            assert!(labels.iter().all(|label| facts.contains(label)), "{labels:?} exceed {facts}");
            for name in ["PREPARE", "YES", "NO", "COMMIT", "ABORT", "ACK"] {
                assert_eq!(
                    labels.iter().any(|label| label == name),
                    facts.contains(name),
                    "{name} at {width}: {facts}"
                );
            }
        }
    }
}
