//! The rules of two-phase commit with presumed abort.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use faultscope_practice::figure::{Item, Part};
use lab_commit::{LAB, SKILLS};

#[test]
#[ignore = "slow"]
fn answers_follow_the_rules() {
    check_lab(
        &LAB,
        SKILLS,
        &[
            ("transfers", transfers),
            ("cost", cost),
            ("restart", restart),
            ("outcome", outcome),
            ("blocked", blocked),
        ],
    );
}

fn transfers(shown: &Shown<'_>) -> Response {
    let accounts = &shown.table(0).rows;
    let mut balances = Vec::from_iter(accounts.iter().map(|row| numbers(label(&row[1][0]))[0]));
    let mut committed = Vec::new();
    for (index, row) in shown.table(1).rows.iter().enumerate() {
        let (payer, payees) = label(&row[1][0]).split_once(" pays ").expect("the row should name a payer");
        let banks =
            |text: &str| Vec::from_iter((0..3).filter(|&bank| text.contains(label(&accounts[bank][0][0]))));
        let (amount, payer, payees) = (numbers(payees)[0], banks(payer)[0], banks(payees));
        if let Some(rest) = balances[payer].checked_sub(amount * payees.len() as u64) {
            balances[payer] = rest;
            payees.into_iter().for_each(|payee| balances[payee] += amount);
            committed.push(index);
        }
    }
    Response::Choices(committed)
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

fn restart(shown: &Shown<'_>) -> Response {
    let has = |kind: &str| {
        let record = format!("{kind} T{}", numbers(shown.prompt)[0]);
        shown.table(1).rows.iter().any(|row| label(&row[1][0]) == record && label(&row[2][0]) == "on disk")
    };
    let reaction = match shown.prompt.contains("the coordinator crashes") {
        true if has("end") => "sends nothing",
        true if has("commit") => "sends COMMIT",
        false if has("commit") => "as committed",
        false if has("prepared") && !has("abort") => "Holds",
        _ => "as aborted",
    };
    shown.select(|choice| choice.contains(reaction))
}

fn has_on_disk(row: &[Vec<Item>], record: &str) -> bool {
    row[1].iter().any(|item| label(item) == record && !item.is_dashed)
}

fn outcome(shown: &Shown<'_>) -> Response {
    let rows = &shown.table(0).rows;
    let prevents_commit = |row: &Vec<Vec<Item>>| {
        has_on_disk(row, "abort") || row[0][0].is_down && !has_on_disk(row, "prepared")
    };
    let ending = match (has_on_disk(&rows[0], "commit"), rows.iter().any(prevents_commit)) {
        (true, _) => "only commit",
        (false, true) => "only abort",
        (false, false) => "commit or abort",
    };
    shown.select(|choice| choice.ends_with(ending))
}

fn blocked(shown: &Shown<'_>) -> Response {
    let is_in_doubt = |row: &&Vec<Vec<Item>>| row[1].iter().map(label).eq(["prepared"]);
    let mut blocked = Vec::new();
    for part in &shown.figure.0 {
        let Part::Table(side) = part else { continue };
        let running = Vec::from_iter(side.rows.iter().filter(|row| !row[0][0].is_down));
        if !shown.prompt.contains("cooperative") || running.iter().all(is_in_doubt) {
            blocked.extend(running.into_iter().filter(is_in_doubt).map(|row| label(&row[0][0])));
        }
    }
    shown.select(|bank| blocked.contains(&bank))
}
