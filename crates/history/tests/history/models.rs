//! Compares the verdicts on small random histories of transactions with an oracle that tries every execution.

use fastrand::Rng;
use faultscope_history::Outcome;
use faultscope_history::stored::{AnomalyKind, Obstacle};
use faultscope_history::workload::transactions::Model;
use faultscope_testing::by_tier;

/// The values written to each of two keys so far. A register shows only the last.
type State = [Vec<u8>; 2];

enum Access {
    Read(Vec<u8>),
    Write(u8),
}

struct Transaction {
    outcome: Outcome,
    invoked: usize,
    completed: usize,
    accesses: Vec<(usize, Access)>,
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
        let outcome =
            [Outcome::Failed, Outcome::Unknown].get(rng.usize(..10)).copied().unwrap_or(Outcome::Ok);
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
        states.extend((outcome == Outcome::Ok || rng.bool()).then_some(state));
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
        let successful = || pending.iter().filter(|it| it.outcome == Outcome::Ok);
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
                    if !is_possible && transaction.outcome == Outcome::Ok {
                        return None;
                    }
                }
            }
        }
        (transaction.outcome != Outcome::Failed).then_some(after)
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
            run.model = model;
            let judgment = run.judge().unwrap();
            assert_ne!(judgment.obstacle, Some(Obstacle::TooLarge), "{text}");
            let mut found = judgment.anomalies.iter().chain(&judgment.warnings);
            let passes = found.all(|anomaly| anomaly.kind == AnomalyKind::Unavailable);
            // The oracle has no dirty reads, so for read uncommitted it can only show false alarms.
            let oracle = Oracle { model: model.max(Model::ReadCommitted), has_lists };
            let is_valid = oracle.can_finish(&Vec::from_iter(&history), &[State::default()]);
            assert!(
                passes == is_valid || (passes && model == Model::ReadUncommitted),
                "{model:?}: {judgment:?}\n{text}"
            );
            *valid_count += usize::from(passes);
        }
    }
    assert!(valid_counts.is_sorted_by(|weaker, stronger| weaker > stronger), "{valid_counts:?}");
    assert!(valid_counts[4] > rounds / 10, "{valid_counts:?}");
}
