//! Tests of the narrator's format and conditions, on the ball lab.

use faultscope_lab::i18n::Lang;
use lab_ball::LAB;

use super::Script;
use super::check::{self, Report};

const SCRIPT: &str = "\
lab ball
opening
  en: A ball goes round
when made crash and was $MOVED.status = down
  en: {MOVED} was already down
variants once
  when made crash
    en: Nobody throws again
meanwhile made restart
  en: {MOVED} is back
when made restart and once note caught at $MOVED as C
  en: {move}, and {C} caught the ball
when changed players and setting.players >= 4
  en: {setting.players} {setting.players|plays|play}
when made crash and not once note caught at $MOVED
  en: {move}, and {count status = up} are left
challenge revive
  en: Bring a player back
  reach made restart and once note caught at $MOVED
  try any.status = down as D
    en: restart {D}
  try
    en: crash a player
  solve do crash.n2
  solve until time >= 2500ms
  solve do restart.n2
";

fn last_report(variant: &str, moves: &str) -> Report {
    let script = Script::parse(SCRIPT).unwrap();
    check::try_moves(&LAB, &script, variant, moves, Lang::En).unwrap().pop().unwrap()
}

#[test]
fn first_line_that_holds_is_the_outcome() {
    for (variant, moves, expected) in [
        ("again", "do crash.n2", "You crashed n2, and 2 are left; restart n2."),
        ("again", "do crash.n2; do crash.n2", "n2 was already down; restart n2."),
        ("once", "do crash.n2", "Nobody throws again; restart n2."),
        ("again", "set players 4", "4 play; crash a player."),
        ("again", "do resume.n2", "You resumed n2, but that changed nothing; crash a player."),
    ] {
        let report = last_report(variant, moves);
        assert_eq!((report.sentence.as_str(), report.interim), (expected, None), "{moves}");
    }
}

#[test]
fn common_noun_gets_an_article() {
    let script = Script::parse(&format!("{SCRIPT}nouns Ball, n2\n")).unwrap();
    let report = check::try_moves(&LAB, &script, "again", "do crash.n2", Lang::En).unwrap().pop().unwrap();
    assert_eq!(report.sentence, "You crashed the n2, and 2 are left; restart the n2.");
}

#[test]
fn outcome_waits_for_its_event() {
    let report = last_report("again", "do crash.n2; until time >= 2500ms; do restart.n2");
    assert_eq!(report.interim.unwrap().0, "n2 is back; watch what happens.");
    assert!(report.sentence.starts_with("You restarted n2, and n2 caught the ball;"), "{}", report.sentence);
    assert_eq!(report.met, ["revive"]);
}

#[test]
fn then_waits_for_the_conditions_before_it() {
    let steps = |conditions: &str| {
        let script = Script::parse(&format!("lab ball\nwhen {conditions}\n  en: Caught\n")).unwrap();
        let reports = check::try_moves(&LAB, &script, "again", "do resume.n2", Lang::En).unwrap();
        reports[0].interim.as_ref().unwrap().1
    };
    let late = steps("after 1s");
    assert_eq!(steps("after 1s and once note caught"), late);
    assert!(steps("after 1s and then note caught at n1 and then note caught at n3") > late);
}

#[test]
fn check_rejects_a_challenge_that_needs_no_move_or_is_missed() {
    let problems = |from, to| {
        let script = Script::parse(&SCRIPT.replace(from, to)).unwrap();
        [check::text_problems(&LAB, &script), check::variant_problems(&LAB, &script, "again")]
            .concat()
            .join("\n")
    };
    assert_eq!(problems("lab ball", "lab ball"), "there are 1 challenges instead of 3");
    for (from, to, expected) in [
        ("solve do crash.n2", "solve until time >= 1s", "waiting has the same outcome"),
        ("solve do restart.n2", "solve do crash.n3", "does not meet it"),
        ("reach made restart and", "reach", "needs a “made”"),
        ("variants once", "variants twice", "line 6: there is no variant “twice”"),
        ("goes round", "goes round.", "line 2: remove the final punctuation"),
    ] {
        assert!(problems(from, to).contains(expected), "{to}: {}", problems(from, to));
    }
}

#[test]
fn errors_name_the_line() {
    for (from, to, line, part) in [
        ("lab ball\n", "", 1, "“lab” is missing"),
        ("meanwhile", "meanwile", 9, "did you mean “meanwhile”?"),
        ("and not once note", "and not note", 15, "once EVENT"),
        ("was $MOVED", "was $OTHER", 4, "as OTHER"),
        ("solve do restart.n2", "solve restart.n2", 26, "solve press LABEL"),
    ] {
        let error = Script::parse(&SCRIPT.replacen(from, to, 1)).expect_err(to);
        assert!(error.line == line && error.message(Lang::En).contains(part), "{to}: {error}");
    }
}
