//! Tests of what *Play* says.

use faultscope_lab::i18n::Lang;
use faultscope_lesson::narrator::{Remark, Script, check};
use lab_byzantine::LAB;

fn script() -> Script {
    Script::parse(include_str!("../../lessons/byzantine.narrator")).expect("the narrator should parse")
}

#[test]
fn general_who_missed_the_order_does_not_count_as_attacking() {
    let moves = "do cut.n2; press send-again; until idle; do heal";
    let report = check::try_moves(&LAB, &script(), "oral", moves, Lang::En).unwrap().pop().unwrap();
    let said = Vec::from_iter(report.remarks.iter().map(Remark::text)).join(" ");
    assert!(said.contains("The loyal generals are divided"), "{said}");
}

#[test]
fn two_generals_wait_for_the_user() {
    assert!(script().open_start(&LAB, "two-generals", None).unwrap().world().is_quiescent());
}
