//! Oracles for the Raft skills, from Figure 2 of the paper.

use faultscope_conformance::skills::{Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use faultscope_practice::figure::Item;
use lab_raft::{LAB, SKILLS};

#[test]
#[ignore = "slow"]
fn answers_follow_the_paper() {
    check_lab(
        &LAB,
        SKILLS,
        &[
            ("election", election),
            ("votes", votes),
            ("append-entries", append_entries),
            ("next-leader", next_leader),
            ("committed", committed),
        ],
    );
}

fn values(cells: &[Vec<Item>]) -> Vec<u64> {
    cells.iter().flatten().flat_map(|item| numbers(label(item))).collect()
}

/// Returns the cells that follow `name` in a table.
fn row<'a>(shown: &'a Shown<'_>, table: usize, name: &str) -> &'a [Vec<Item>] {
    &shown.table(table).rows.iter().find(|row| label(&row[0][0]) == name).expect("the row should exist")[1..]
}

fn is_up_to_date(candidate: &[Vec<Item>], voter: &[Vec<Item>]) -> bool {
    (values(candidate).last(), candidate.len()) >= (values(voter).last(), voter.len())
}

fn election(shown: &Shown<'_>) -> Response {
    let running =
        Vec::from_iter(shown.ring().points.iter().map(|(_, item)| item).filter(|item| !item.is_down));
    let first = running.iter().min_by_key(|item| numbers(label(item))[1]).filter(|_| running.len() >= 3);
    shown.select(|name| first.is_some_and(|item| label(item).starts_with(name)))
}

fn votes(shown: &Shown<'_>) -> Response {
    let (name, term) = (&shown.prompt[..2], numbers(shown.prompt)[1]);
    shown.select(|voter| {
        let voter = row(shown, 0, voter);
        let own_term = values(voter)[0];
        let may_vote = own_term < term || (own_term == term && ["none", name].contains(&label(&voter[1][0])));
        may_vote && is_up_to_date(&row(shown, 0, name)[2..], &voter[2..])
    })
}

fn append_entries(shown: &Shown<'_>) -> Response {
    let request = values(&shown.table(0).rows[0]);
    let (term, prev_index, prev_term) = (request[0], request[1] as usize, request[2]);
    let mut log = values(&shown.table(1).rows[0][1..]);
    if term >= numbers(shown.prompt)[1] && (prev_index == 0 || log.get(prev_index - 1) == Some(&prev_term)) {
        for (position, entry) in (prev_index..).zip(&request[3..]) {
            if log.get(position) != Some(entry) {
                log.truncate(position);
                log.push(*entry);
            }
        }
    }
    shown.select(|option| numbers(option) == log && values(row(shown, 1, &option[..1])) == log)
}

fn next_leader(shown: &Shown<'_>) -> Response {
    let rows = &shown.table(0).rows;
    shown.select(|name| {
        let voters = rows
            .iter()
            .filter(|voter| !voter[0][0].is_down && is_up_to_date(row(shown, 0, name), &voter[1..]));
        voters.count() > rows.len() / 2
    })
}

fn committed(shown: &Shown<'_>) -> Response {
    let (term, known) = (numbers(shown.prompt)[1], numbers(shown.prompt)[2]);
    let (log, rows) = (values(row(shown, 0, &shown.prompt[..2])), &shown.table(0).rows);
    let copies = |index| rows.iter().filter(|row| values(&row[1..]).starts_with(&log[..index])).count();
    let highest = (1..=log.len()).rfind(|&index| log[index - 1] == term && copies(index) > rows.len() / 2);
    if highest.is_none() {
        let votes = |log| rows.iter().filter(|voter| is_up_to_date(log, &voter[1..])).count();
        let mut winners = rows.iter().map(|row| &row[1..]).filter(|log| votes(log) > rows.len() / 2);
        let is_at_risk = winners.any(|winner| !values(winner).starts_with(&log[..=known as usize]));
        assert!(is_at_risk, "another leader should be able to overwrite the uncommitted entries");
    }
    shown.select(|entry| numbers(entry)[0] <= highest.map_or(known, |index| index as u64))
}
