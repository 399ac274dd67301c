//! The rules of load balancing, applied to the figures.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_balance::{LAB, SKILLS};

fn least_connections(shown: &Shown<'_>) -> Response {
    let tenths = |text: &str| numbers(&text.replace('.', ""));
    let now = tenths(shown.prompt)[0];
    let open = Vec::from_iter(shown.table(0).rows.iter().map(|row| {
        let spans = row[1].iter().map(|request| tenths(label(request)));
        spans.filter(|span| (span[0]..=span[1]).contains(&now)).count()
    }));
    Response::Choices((0..open.len()).filter(|&index| open.iter().min() == Some(&open[index])).collect())
}

/// The latest streak that reaches its threshold decides.
fn health_checks(shown: &Shown<'_>) -> Response {
    let [fall, rise] = [0, 1].map(|index| numbers(shown.assumptions)[index] as usize);
    shown.select(|server| {
        let row = shown.table(0).rows.iter().filter(|row| label(&row[0][0]) == server);
        let results: String = row.flatten().flatten().map(label).collect();
        results.rfind(&"ok".repeat(rise)) >= results.rfind(&"fail".repeat(fall))
    })
}

#[test]
#[ignore = "slow"]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &[("health-checks", health_checks), ("least-connections", least_connections)]);
}
