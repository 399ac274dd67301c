//! Compares the verdicts on transactions with the reference's table of models, and with an oracle that tries every
//! execution.

use std::ops::Range;

use fastrand::Rng;
use faultscope_history::CompletionStatus;
use faultscope_history::stored::{AnomalyKind, Obstacle, StoredRun};
use faultscope_history::workload::transactions::Model;
use faultscope_testing::by_tier;

/// The values written to each of two keys so far. A register shows only the last.
type State = [Vec<u8>; 2];

enum Access {
    Read(Vec<u8>),
    Write(u8),
}

struct Transaction {
    outcome: CompletionStatus,
    invoked: usize,
    completed: usize,
    accesses: Vec<(usize, Access)>,
}

impl Transaction {
    /// Returns the step, key and visible values of each read.
    fn reads(&self, has_lists: bool) -> impl Iterator<Item = (usize, usize, &[u8])> {
        self.accesses.iter().enumerate().filter_map(move |(step, (key, access))| match access {
            Access::Read(values) if has_lists => Some((step, *key, &values[..])),
            Access::Read(values) => Some((step, *key, &values[values.len().saturating_sub(1)..])),
            Access::Write(_) => None,
        })
    }

    /// Returns the values that these steps write to a key.
    fn writes(&self, key: usize, steps: Range<usize>) -> impl Iterator<Item = &u8> {
        self.accesses[steps].iter().filter_map(move |access| match access {
            (written, Access::Write(value)) if *written == key => Some(value),
            _ => None,
        })
    }
}

/// Runs transactions at random times on a database that sometimes reads old, future or aborted data.
fn random_history(rng: &mut Rng) -> Vec<Transaction> {
    let count = rng.usize(2..=6);
    let mut times: Vec<usize> = (0..2 * count).collect();
    for _ in 0..count {
        times.swap(rng.usize(..2 * count), rng.usize(..2 * count));
    }
    let (mut history, mut states, mut value) = (Vec::new(), vec![State::default()], 0);
    for times in times.chunks(2) {
        let outcome = [CompletionStatus::Failed, CompletionStatus::Unknown]
            .get(rng.usize(..10))
            .copied()
            .unwrap_or(CompletionStatus::Ok);
        let mut state = states.last().unwrap().clone();
        let mut view = if rng.bool() { state.clone() } else { rng.choice(&states).unwrap().clone() };
        let mut accesses = Vec::new();
        for _ in 0..rng.usize(1..=4) {
            let key = rng.usize(..2);
            if rng.bool() {
                value += 1;
                state[key].push(value);
                view[key].clone_from(&state[key]);
                accesses.push((key, Access::Write(value)));
            } else {
                accesses.push((key, Access::Read(view[key].clone())));
            }
        }
        states.extend((outcome == CompletionStatus::Ok || rng.bool()).then_some(state));
        let (invoked, completed) = (times[0].min(times[1]), times[0].max(times[1]));
        history.push(Transaction { outcome, invoked, completed, accesses });
    }
    for (key, access) in history.iter_mut().flat_map(|transaction| &mut transaction.accesses) {
        if let (Access::Read(values), 0) = (access, rng.u8(..12)) {
            values.clone_from(&rng.choice(&states).unwrap()[*key]);
            values.truncate(values.len().saturating_sub(rng.usize(..2)));
        }
    }
    history
}

fn to_text(history: &[Transaction], has_lists: bool) -> String {
    let mut lines = vec![String::new(); 2 * history.len()];
    for (process, transaction) in history.iter().enumerate() {
        let access = |(key, access): &(usize, Access)| match access {
            Access::Write(value) => format!("[:{} {key} {value}]", if has_lists { "append" } else { "w" }),
            Access::Read(values) if has_lists => format!("[:r {key} {values:?}]"),
            Access::Read(values) => {
                format!("[:r {key} {}]", values.last().map_or("nil".into(), u8::to_string))
            }
        };
        let value: String = transaction.accesses.iter().map(access).collect();
        lines[transaction.invoked] = format!("{process} :invoke :txn [{value}]");
        lines[transaction.completed] = format!("{process} :{} :txn [{value}]", transaction.outcome.id());
    }
    lines.join("\n")
}

struct Oracle {
    model: Model,
    has_lists: bool,
}

impl Oracle {
    /// Returns whether the successful ones among `pending`, and any of unknown outcome, can commit in some order.
    /// `states` has the state after each earlier commit.
    fn can_finish(&self, pending: &[&Transaction], states: &[State]) -> bool {
        let successful = || pending.iter().filter(|it| it.outcome == CompletionStatus::Ok);
        let can_be_next = |index: usize| {
            let mut others = pending.to_vec();
            let next = others.remove(index);
            let is_early =
                self.model == Model::StrictSerializable && successful().any(|it| it.completed < next.invoked);
            let mut snapshots =
                if self.model == Model::SnapshotIsolation { 0 } else { states.len() - 1 }..states.len();
            let state = snapshots.find_map(|snapshot| self.execute(next, states, &states[snapshot]));
            !is_early && state.is_some_and(|state| self.can_finish(&others, &[states, &[state]].concat()))
        };
        successful().next().is_none() || (0..pending.len()).any(can_be_next)
    }

    /// Returns the state after a transaction, if it can commit with these results.
    fn execute(&self, transaction: &Transaction, states: &[State], snapshot: &State) -> Option<State> {
        let before = states.last().unwrap();
        let mut after = before.clone();
        for &(key, ref access) in &transaction.accesses {
            match access {
                Access::Write(_) if snapshot[key] != before[key] => return None,
                Access::Write(value) => after[key].push(*value),
                Access::Read(values) => {
                    let shows = |state: &State| {
                        if self.has_lists {
                            state[key] == *values
                        } else {
                            state[key].last() == values.last()
                        }
                    };
                    let is_possible = match self.model {
                        _ if after[key] != before[key] => shows(&after),
                        Model::ReadCommitted => states.iter().any(shows),
                        _ => shows(snapshot),
                    };
                    if !is_possible && transaction.outcome == CompletionStatus::Ok {
                        return None;
                    }
                }
            }
        }
        (transaction.outcome != CompletionStatus::Failed).then_some(after)
    }
}

/// Returns whether a transaction reads its own latest write, if it has one, and none of its later ones.
fn reads_own_writes(transaction: &Transaction, has_lists: bool) -> bool {
    transaction.reads(has_lists).all(|(step, key, values)| {
        let latest = transaction.writes(key, 0..step).last();
        let mut later = transaction.writes(key, step..transaction.accesses.len());
        (latest.is_none() || latest == values.last()) && !later.any(|value| values.contains(value))
    })
}

/// Returns whether `pending` can write one after the other, following `done`, if a read may show any write.
fn can_write_in_turn(done: &[&Transaction], pending: &[&Transaction], has_lists: bool) -> bool {
    if !pending.is_empty() {
        return (0..pending.len()).any(|index| {
            let mut others = pending.to_vec();
            let done = [done, &[others.remove(index)]].concat();
            can_write_in_turn(&done, &others, has_lists)
        });
    }
    let written = |it: &Transaction, key| Vec::from_iter(it.writes(key, 0..it.accesses.len()).copied());
    done.iter().enumerate().all(|(index, reader)| {
        reader.reads(has_lists).all(|(_, key, values)| {
            if has_lists {
                let list: Vec<u8> = done.iter().flat_map(|it| written(it, key)).collect();
                return list
                    .starts_with(&Vec::from_iter(values.iter().copied().filter(|it| list.contains(it))));
            }
            let is_later = done[index + 1..].iter().any(|it| written(it, key).ends_with(values));
            values.is_empty() || !is_later || written(reader, key).is_empty()
        })
    })
}

fn is_valid(history: &[Transaction], model: Model, has_lists: bool) -> bool {
    if model > Model::ReadUncommitted {
        return Oracle { model, has_lists }.can_finish(&Vec::from_iter(history), &[State::default()]);
    }
    let successful = Vec::from_iter(history.iter().filter(|it| it.outcome == CompletionStatus::Ok));
    successful.iter().all(|it| reads_own_writes(it, has_lists))
        && can_write_in_turn(&[], &successful, has_lists)
}

/// Returns the ids of the anomalies that are reported or warned of.
fn findings(run: &mut StoredRun, model: Model) -> Vec<&'static str> {
    run.model = model;
    let judgment = run.judge().unwrap();
    assert_ne!(judgment.obstacle, Some(Obstacle::TooLarge));
    let kinds = judgment.anomalies.iter().chain(&judgment.warnings).map(|anomaly| anomaly.kind);
    kinds.filter(|kind| *kind != AnomalyKind::Unavailable).map(AnomalyKind::id).collect()
}

/// Parses consecutive transactions such as `wx1, wx2 rx12 ry`, where a read lists all writes so far. One that ends in `!`
/// failed.
fn parse(text: &str) -> Vec<Transaction> {
    let access = |word: &str| {
        let values = Vec::from_iter(word.bytes().filter(u8::is_ascii_digit).map(|digit| digit - b'0'));
        let access = if word.starts_with('w') { Access::Write(values[0]) } else { Access::Read(values) };
        (usize::from(word.contains('y')), access)
    };
    let transaction = |(index, text): (usize, &str)| Transaction {
        outcome: if text.ends_with('!') { CompletionStatus::Failed } else { CompletionStatus::Ok },
        invoked: 2 * index,
        completed: 2 * index + 1,
        accesses: text.split_whitespace().map(access).collect(),
    };
    text.split(',').enumerate().map(transaction).collect()
}

/// Histories with each anomaly that a model is the first to forbid.
const EXAMPLES: &[(Model, &str, &[&str])] = &[
    (Model::ReadUncommitted, "G0", &["wx1 ry1 wy2, wy1 rx1 wx2"]),
    (Model::ReadUncommitted, "garbage-read", &["wx1, rx19"]),
    (Model::ReadUncommitted, "internal", &["wx1 rx", "wx1 rx12, wx2", "wx1 rx2, wx2!", "rx1 wx1"]),
    (Model::ReadCommitted, "G1a", &["wx1!, rx1"]),
    (Model::ReadCommitted, "G1b", &["wx1 wx2, rx1"]),
    (Model::ReadCommitted, "G1c", &["wx1 ry1, wy1 rx1"]),
    (Model::SnapshotIsolation, "internal", &["wx1, rx rx1"]),
    (Model::SnapshotIsolation, "G-single", &["wx1 wy1, rx1 ry"]),
    (Model::SnapshotIsolation, "lost-update", &["rx wx1, rx wx2"]),
    (Model::SnapshotIsolation, "G2-item", &["wx1, wy1, rx1 ry, ry1 rx"]),
    (Model::Serializable, "G2-item", &["rx wy1, ry wx1", "rx ry wx1, wy1, rx ry1"]),
    (Model::StrictSerializable, "realtime", &["wx1, rx", "rx1, wx1"]),
];

#[test]
fn examples_cover_the_table_of_the_reference() {
    let reference = include_str!("../../../../../docs/reference/playground.md");
    for model in Model::ALL {
        let row = reference.lines().find(|line| line.starts_with(&format!("| `{}`", model.id()))).unwrap();
        let names = EXAMPLES.iter().filter(|example| example.0 == model).map(|example| example.1);
        assert!(names.eq(row.split('`').skip(3).step_by(2)), "{row}");
    }
}

#[test]
fn registers_and_lists_show_each_anomaly_from_its_model_on() {
    for &(weakest, name, texts) in EXAMPLES {
        for (text, has_lists) in texts.iter().flat_map(|text| [(text, false), (text, true)]) {
            let mut run = crate::stored::read(&to_text(&parse(text), has_lists)).unwrap();
            assert_eq!(findings(&mut run, weakest), [name], "{text}, lists: {has_lists}");
            for model in Model::ALL {
                assert_eq!(findings(&mut run, model).is_empty(), model < weakest, "{text} under {model:?}");
            }
        }
    }
}

#[test]
fn dirty_data_does_not_hide_a_read_that_contradicts_its_transaction() {
    for (text, has_lists) in [("wx1 rx2 wx3, wx2", false), ("rx12 wx1, wx2!", true)] {
        let mut run = crate::stored::read(&to_text(&parse(text), has_lists)).unwrap();
        assert_eq!(findings(&mut run, Model::ReadUncommitted), ["internal"], "{text}");
    }
}

#[test]
fn verdicts_equal_those_of_an_exhaustive_search() {
    let (mut rng, rounds) = (Rng::with_seed(1), by_tier(3_000, 100_000));
    let mut valid_counts = [0; 5];
    for round in 0..rounds {
        let (history, has_lists) = (random_history(&mut rng), round % 3 == 0);
        let text = to_text(&history, has_lists);
        let mut run = crate::stored::read(&text).unwrap();
        for (model, valid_count) in Model::ALL.into_iter().zip(&mut valid_counts) {
            let found = findings(&mut run, model);
            assert_eq!(
                found.is_empty(),
                is_valid(&history, model, has_lists),
                "{model:?}: {found:?}\n{text}"
            );
            *valid_count += usize::from(found.is_empty());
        }
    }
    assert!(valid_counts.is_sorted_by(|weaker, stronger| weaker > stronger), "{valid_counts:?}");
    assert!(valid_counts[4] > rounds / 10, "{valid_counts:?}");
}
