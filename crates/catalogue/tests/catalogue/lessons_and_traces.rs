//! Tests that the lesson player checks a lesson's claims and goals.

use faultscope_conformance::prelude::*;

use crate::reference_lab;

/// Exercises actions, claims, goals, errors and navigation with a lab-independent lesson.
#[test]
fn lesson_player_checks_claims_and_goals() {
    let lab = reference_lab();
    let variant = lab.variants[0];
    let run = format!("{}:{};r1;s5", lab.id, variant.info().id);
    let lesson = |lines: &str| {
        let head = format!("lesson x\ntitle\n  en: X\n  zh: 测试\nrun {run}\n");
        Lesson::parse(&format!("{head}step\n{lines}\n  en: {{N}}\n  zh: 测试\n"))
            .unwrap_or_else(|error| panic!("{error}"))
    };
    let verdict = |lines: &str| {
        Player::verify(lab, &lesson(lines)).map_err(|error| (error.line, error.is_failed_claim()))
    };
    let crash = "  until event deliver at n1 as N\n  do crash.$N\n  assert $N.status = down";
    assert_eq!(verdict(crash), Ok(()));
    assert_eq!(verdict(&format!("{crash}\n  assert n2.status = down")), Err((10, true)));
    assert_eq!(
        verdict(&format!("{crash}\n  until n1.status = up")),
        Err((10, true)),
        "the condition never holds"
    );
    assert_eq!(verdict(&format!("{crash}\n  until broken no-such-property")), Err((10, false)));
    assert_eq!(verdict("  do crash.n99"), Err((7, false)));
    let goal = |allowed: u32, reach: &str| {
        format!(
            "{crash}\n  goal\n    reach {reach}\n    within 2s\n    allow crash {allowed}\n    solve do crash.n2\n    solve do restart.n2\n    solve do crash.n2"
        )
    };
    assert_eq!(
        verdict(&goal(2, "n2.status = down and not time >= 3s")),
        Ok(()),
        "restarts do not count against the budget"
    );
    assert_eq!(verdict(&goal(1, "n2.status = down")), Err((10, true)), "over budget");
    assert_eq!(verdict(&goal(2, "n3.status = down")), Err((10, true)), "not reached");
    assert_eq!(verdict(&goal(2, "n1.status = down")), Err((10, true)), "reached already");

    let (mut session, mut player) = Player::new(lab, &lesson(crash)).expect("the lesson's run should open");
    assert_eq!((player.position(), player.narration(Lang::En)), (None, "X".to_owned()));
    assert_eq!(player.next(&mut session), Ok(true));
    assert_eq!((player.position(), player.narration(Lang::En)), (Some(0), "n1".to_owned()));
    let before = session.spec();
    session.apply_action(Action::Heal).expect("the action should be accepted");
    assert_ne!(session.spec(), before);
    player.restore(&mut session).expect("the lesson's run should be restored");
    assert_eq!(session.spec(), before, "restoring should return to the lesson's state");
    assert_eq!(player.next(&mut session), Ok(false));
    assert_eq!(player.back(&mut session), Ok(true));
    assert_eq!((player.position(), session.step()), (None, 0));
}
