//! Tests of parsing, validating and executing instructions, on the ball lab.

use faultscope_framework::run::session::Session;
use faultscope_sim::Action;
use lab_ball::LAB;

use super::{Instruction, InstructionContext, Scope};
use crate::exercise::Exercise;
use crate::{Lesson, Player};

const RUN: &str = "ball:again;r1;s1;players=3";

fn open() -> Session {
    let mut session = Session::open(&LAB, &RUN.parse().unwrap()).unwrap();
    session.advance(0, 100);
    session
}

#[test]
fn instructions_are_written_as_they_are_parsed() {
    let text = "until any.has_ball = true as H; do crash.$H cut.n2; drop Ball from $H to n2; press heal; \
                set players 4; wait 0.5ms; wait";
    let instructions = Instruction::parse_all(text, 1, InstructionContext::Play, Scope::default()).unwrap();
    let written: Vec<String> = instructions.iter().map(ToString::to_string).collect();
    assert_eq!(written.join("; "), text);
}

#[test]
fn malformed_misplaced_and_misspelt_instructions_are_errors() {
    for (context, text, expected) in [
        (InstructionContext::Play, "untl idle", "did you mean “until”"),
        (InstructionContext::Play, "do", "do ACTION"),
        (InstructionContext::Play, "do crash.$L", "as L"),
        (InstructionContext::Play, "drop Ball and idle", "drop TYPE"),
        (InstructionContext::Play, "wait 61s", "60s"),
        (InstructionContext::Play, "wait 1", "60s"),
        (InstructionContext::Lesson, "wait", "60s"),
        (InstructionContext::Lesson, "assert idle and not note caught", "until EVENT"),
        (InstructionContext::Lesson, "press heal", "“press”"),
        (InstructionContext::Button, "set players 4", "“set”"),
        (InstructionContext::Play, "do crash.n1 crash.n9", "n9"),
        (InstructionContext::Play, "drop Bal", "“Bal”"),
        (InstructionContext::Play, "drop Ball to n9", "n9"),
        (InstructionContext::Play, "until n1.has_bal = true", "“has_bal”"),
        (InstructionContext::Play, "press Heal", "did you mean “heal”"),
        (InstructionContext::Play, "set player 4", "“player”"),
        (InstructionContext::Play, "set players many", "many"),
        (InstructionContext::Play, "set variant twice", "twice"),
    ] {
        let validate = |all: Vec<Instruction>| all[0].validate(&open(), &["heal".to_owned()]);
        let error =
            Instruction::parse_all(text, 7, context, Scope::default()).and_then(validate).expect_err(text);
        assert!(error.line == 7 && error.to_string().contains(expected), "{text}: {error}");
    }
}

#[test]
fn lesson_and_its_solution_can_drop_and_wait() {
    let source = format!(
        "run {RUN}\nstep\n  wait 1ms\n  drop Ball to n2\n  text: Go\n  goal\n    reach lost Ball to n3\n    \
         allow drop 1\n    solve wait 1ms\n    solve drop Ball from n2"
    );
    let (mut session, mut player) = Player::new(&LAB, &Lesson::parse(&source).unwrap()).unwrap();
    player.next(&mut session).unwrap();
    assert_eq!(session.run().actions()[0].action.to_string(), "drop.n1-n2.1");
    player.verify_goal(&session).unwrap();
    let solution = Exercise::new(&player, &session).unwrap().solution;
    assert_eq!(solution.moves[0].action.to_string(), "drop.n2-n3.1");
}

#[test]
fn repair_depends_on_the_action_and_not_on_its_spelling() {
    for (text, repair, is_expected) in [
        ("do crash.n2", "restart.n2", true),
        ("do crash.n2.0", "restart.n2", true),
        ("do crash.n2.0", "restart.n3", false),
        ("do crash.n2", "resume.n2", false),
        ("do crash.n1 oneway.n2", "heal", true),
        ("until any.has_ball = true as H; do cut.$H.n1", "heal", true),
        ("do crash.z2", "restart.n1", false),
        ("until any.has_ball = true as H; do pause.$H", "resume.n3", true),
    ] {
        let fault = Instruction::parse_all(text, 1, InstructionContext::Button, Scope::default())
            .unwrap()
            .pop()
            .unwrap();
        assert_eq!(
            fault.is_repaired_by(&Action::parse(repair).unwrap(), open().world()),
            is_expected,
            "{text}"
        );
    }
}
