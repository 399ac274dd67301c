//! The rules of OM(1) and SM(1), and the thresholds and message counts of PBFT.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_lab::i18n::Lang;
use faultscope_practice::Response;
use faultscope_practice::figure::Item;
use lab_byzantine::{LAB, SKILLS};

#[test]
fn answers_follow_the_rules() {
    check_lab(
        &LAB,
        SKILLS,
        &[
            ("two-generals", two_generals),
            ("oral-decisions", oral),
            ("signed-decisions", signed),
            ("votes", votes),
            ("messages", messages),
        ],
    );
}

#[test]
#[should_panic(expected = "the oracle and the run disagree")]
fn questions_distinguish_oral_from_signed_messages() {
    check_lab(
        &LAB,
        SKILLS,
        &[
            ("two-generals", two_generals),
            ("oral-decisions", signed),
            ("signed-decisions", oral),
            ("votes", votes),
            ("messages", messages),
        ],
    );
}

fn two_generals(shown: &Shown<'_>) -> Response {
    let last = numbers(shown.prompt)[1];
    let attacks = |&choice: &usize| {
        let captured = label(&shown.table(0).rows[choice / 2][1][0]);
        captured == "nothing" || (numbers(captured) == [last] && last % 2 == choice as u64 % 2)
    };
    Response::Choices((0..shown.choices.len()).filter(attacks).collect())
}

fn select_rows(shown: &Shown<'_>, is_correct: impl Fn(&[Vec<Item>]) -> bool) -> Response {
    shown.select(|name| shown.table(0).rows.iter().any(|row| label(&row[0][0]) == name && is_correct(row)))
}

/// Returns what the commander told every loyal lieutenant, and what the other traitors told this one.
fn heard<'a>(shown: &'a Shown<'_>, row: &'a [Vec<Item>]) -> Vec<&'a str> {
    shown.table(0).rows.iter().map(|row| &row[1]).chain(&row[2..]).map(|cell| label(&cell[0])).collect()
}

fn oral(shown: &Shown<'_>) -> Response {
    let lieutenants = numbers(shown.prompt)[0] as usize - 1;
    select_rows(shown, |row| {
        2 * heard(shown, row).iter().filter(|&&order| order == "attack").count() > lieutenants
    })
}

fn signed(shown: &Shown<'_>) -> Response {
    let is_commander_loyal = shown.table(0).headings[1].get(Lang::En).contains("loyal");
    select_rows(shown, |row| {
        let valid = heard(shown, if is_commander_loyal { &row[..2] } else { row });
        valid.contains(&"attack") && !valid.contains(&"retreat")
    })
}

fn votes(shown: &Shown<'_>) -> Response {
    let f = numbers(shown.prompt)[0] as usize / 3;
    let request = |item: &Item| label(item).chars().last();
    select_rows(shown, |row| {
        let matching =
            |votes: &[Item]| votes.iter().filter(|vote| request(vote) == request(&row[1][0])).count();
        let has_commits =
            |other: &Vec<Vec<Item>>| other[0][0].text == row[0][0].text && matching(&other[1]) > 2 * f;
        matching(&row[2]) >= 2 * f
            && (shown.prompt.contains("prepared") || shown.table(1).rows.iter().any(has_commits))
    })
}

fn messages(shown: &Shown<'_>) -> Response {
    let backups = &shown.table(0).rows[1][1];
    let (n, down) = (backups.len() as u64 + 1, backups.iter().filter(|backup| backup.is_down).count() as u64);
    let executing = if 3 * down < n { n - down } else { 0 };
    let (prepares, commits) = ((n - 1 - down) * (n - 1), executing * (n - 1));
    Response::Number(match shown.prompt {
        prompt if prompt.contains("prepare") => prepares,
        prompt if prompt.contains("commit") => commits,
        _ => 1 + (n - 1) + prepares + commits + executing,
    })
}
