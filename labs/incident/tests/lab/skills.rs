//! Oracles for the skills of incident response.

use faultscope_conformance::skills::{Shown, check_lab, label};
use faultscope_practice::Response;
use lab_incident::{LAB, SKILLS};

/// A single point of failure contains every running replica of some service.
fn failure_domains(shown: &Shown<'_>) -> Response {
    shown.select(|failed| {
        let machines = shown.table(0).rows.iter().filter(|row| label(&row[0][0]) != failed);
        let survivors = Vec::from_iter(
            machines.flat_map(|row| &row[1]).filter(|item| !item.is_down && label(item) != failed),
        );
        ["Shop", "Stock"].iter().any(|service| !survivors.iter().any(|item| label(item).starts_with(service)))
    })
}

/// Tries every set of faulty replicas. Exactly one must explain all results.
fn root_cause(shown: &Shown<'_>) -> Response {
    let count = shown.choices.len();
    let sets =
        (0..1_u32 << count).map(|mask| Vec::from_iter((0..count).filter(|index| mask >> index & 1 == 1)));
    let mut consistent = Vec::from_iter(sets.filter(|set| {
        let is_faulty = |host: &str| set.iter().any(|&index| shown.choices[index].ends_with(host));
        shown.table(0).rows.iter().all(|row| {
            row[1..3].iter().any(|cell| is_faulty(label(&cell[0]))) == (label(&row[3][0]) == "failed")
        })
    }));
    assert_eq!(consistent.len(), 1, "the requests should decide the answer");
    Response::Choices(consistent.remove(0))
}

#[test]
fn answers_follow_the_textbook() {
    check_lab(&LAB, SKILLS, &[("root-cause", root_cause), ("failure-domains", failure_domains)]);
}
