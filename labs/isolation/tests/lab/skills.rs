//! The textbook's rules for visibility, anomalies, conflict equivalence and deadlock handling.

use std::collections::BTreeMap;

use faultscope_conformance::skills::{Oracle, Shown, check_lab, label, numbers};
use faultscope_practice::Response;
use lab_isolation::{LAB, SKILLS};

const ORACLES: [(&str, Oracle); 4] =
    [("reads", reads), ("anomaly", anomaly), ("serial-order", serial_order), ("locking", locking)];

#[test]
fn answers_follow_the_rules() {
    check_lab(&LAB, SKILLS, &ORACLES);
}

#[test]
#[should_panic(expected = "disagree: isolation/reads/")]
fn mysql_does_not_take_its_snapshot_at_the_first_statement() {
    let mut oracles = ORACLES;
    oracles[0].1 = |shown| {
        reads(&Shown { prompt: &shown.prompt.replace("MySQL", "snapshot"), choices: vec![], ..*shown })
    };
    check_lab(&LAB, SKILLS, &oracles);
}

#[test]
#[should_panic(expected = "disagree: isolation/locking/")]
fn wait_die_is_not_wound_wait() {
    let mut oracles = ORACLES;
    oracles[3].1 = |shown| {
        locking(&Shown {
            prompt: &shown.prompt.replace("wait-die", "wound-wait"),
            choices: shown.choices.clone(),
            ..*shown
        })
    };
    check_lab(&LAB, SKILLS, &oracles);
}

#[derive(Clone, Copy)]
struct Operation {
    txn: u64,
    /// The first letter of read, write, commit or abort.
    kind: char,
    row: Option<char>,
    value: Option<u64>,
}

impl Operation {
    fn conflicts_with(&self, other: &Self) -> bool {
        self.txn != other.txn && self.row == other.row && (self.kind == 'w' || other.kind == 'w')
    }
}

fn schedule(shown: &Shown<'_>) -> Vec<Operation> {
    let rows =
        shown.table(0).rows.iter().map(|cells| (cells.len() as u64 - 1, label(&cells[cells.len() - 1][0])));
    Vec::from_iter(rows.map(|(txn, text)| Operation {
        txn,
        kind: text.as_bytes()[0].into(),
        row: text.chars().find(|&ch| "xyz".contains(ch)),
        value: numbers(text).pop(),
    }))
}

fn reads(shown: &Shown<'_>) -> Response {
    let (schedule, is) = (schedule(shown), |level| shown.prompt.contains(level));
    let takes_snapshot = |op: &Operation| op.txn == 1 && (is("snapshot") || is("MySQL") && op.kind == 'r');
    let past = &schedule[..schedule.iter().position(takes_snapshot).unwrap_or(schedule.len())];
    let has = |txn, kind| past.iter().any(|op| (op.txn, op.kind) == (txn, kind));
    let is_visible = |txn| if is("uncommitted") { !has(txn, 'a') } else { has(txn, 'c') };
    let write = past.iter().rfind(|op| op.kind == 'w' && op.row == Some('x') && is_visible(op.txn));
    Response::Number(write.and_then(|op| op.value).unwrap_or(10))
}

/// Tries both serial executions, and matches each anomaly's pattern separately, so that two right answers fail.
fn anomaly(shown: &Shown<'_>) -> Response {
    let schedule = schedule(shown);
    let initial =
        BTreeMap::from([('x', 10), ('y', 20), ('z', 30)].map(|(row, value)| (Some(row), Some(value))));
    let reads = || {
        schedule.iter().filter(|op| op.kind == 'r' && schedule.iter().any(|other| other.conflicts_with(op)))
    };
    let is_old = |read: &Operation| read.value == initial[&read.row];
    let has_reads = |is_same_txn: bool, is_same_row: bool| {
        reads().filter(|a| is_old(a)).any(|a| {
            reads().any(|b| {
                (a.txn == b.txn, a.row == b.row, is_old(b)) == (is_same_txn, is_same_row, !is_same_txn)
            })
        })
    };
    shown.select(|choice| match choice {
        "Lost update" => has_reads(false, true),
        "Write skew" => has_reads(false, false),
        "Non-repeatable read" => has_reads(true, true),
        "Read skew" => has_reads(true, false),
        order => {
            let mut rows = initial.clone();
            numbers(order).into_iter().flat_map(|txn| schedule.iter().filter(move |op| op.txn == txn)).all(
                |op| {
                    rows.extend((op.kind == 'w').then_some((op.row, op.value)));
                    op.kind != 'r' || rows[&op.row] == op.value
                },
            )
        }
    })
}

fn serial_order(shown: &Shown<'_>) -> Response {
    let schedule = schedule(shown);
    shown.select(|order| {
        let position = |op: &Operation| order.find(&op.txn.to_string());
        schedule.iter().enumerate().all(|(index, first)| {
            schedule[index..]
                .iter()
                .all(|second| !first.conflicts_with(second) || position(first) < position(second))
        })
    })
}

fn locking(shown: &Shown<'_>) -> Response {
    let (mut granted, mut waits_for, mut requester) = (Vec::<Operation>::new(), BTreeMap::new(), 0);
    for op in schedule(shown) {
        let holders =
            Vec::from_iter(granted.iter().filter(|held| held.conflicts_with(&op)).map(|held| held.txn));
        granted.extend(holders.is_empty().then_some(op));
        waits_for.insert(op.txn, holders);
        requester = op.txn;
    }
    let (holders, is) = (&waits_for[&requester], |policy| shown.prompt.contains(policy));
    // A cycle has at most three transactions.
    let closes_cycle = holders
        .iter()
        .flat_map(|txn| &waits_for[txn])
        .any(|txn| *txn == requester || waits_for[txn].contains(&requester));
    let expected = if holders.is_empty() {
        "gets the lock"
    } else if is("detection") && closes_cycle || is("wait-die") && holders.iter().any(|&txn| txn < requester)
    {
        &format!("T{requester} aborts")
    } else if is("wound-wait") && holders.iter().any(|&txn| txn > requester) {
        "Another"
    } else {
        "waits"
    };
    shown.select(|choice| choice.contains(expected))
}
