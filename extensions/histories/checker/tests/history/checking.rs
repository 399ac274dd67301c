//! Compares verdicts and explanations with the definition of linearizability.

use std::collections::BTreeSet;

use fastrand::Rng;
use faultscope_history::{
    Call, CompletionStatus, DEFAULT_BUDGET, History, Operation, Value, Verdict, check, read,
};
use faultscope_testing::by_tier;

use crate::generate::{Shape, Timing, Workload, corrupt, valid};

const TIMINGS: [Timing; 3] = [Timing::AtInvocation, Timing::Anywhere, Timing::AtCompletion];

/// Tries every order of one key's operations, as they stood after the event `end`.
fn is_linearizable(history: &History, key: &Value, end: u32) -> bool {
    let is_relevant =
        |op: &&Operation| op.key == *key && op.outcome != CompletionStatus::Failed && op.invoked.order <= end;
    let deadline = |op: &Operation| {
        op.completed
            .map(|event| event.order)
            .filter(|&order| op.outcome == CompletionStatus::Ok && order <= end)
    };
    let ops: Vec<&Operation> = history.operations.iter().filter(is_relevant).collect();
    let mut stack = vec![(0_u64, history.initial.clone())];
    let mut seen = BTreeSet::new();
    while let Some((ordered, value)) = stack.pop() {
        let remaining = || ops.iter().enumerate().filter(|(index, _)| ordered & 1 << index == 0);
        let Some(first_deadline) = remaining().filter_map(|(_, op)| deadline(op)).min() else { return true };
        for (index, op) in remaining().filter(|(_, op)| op.invoked.order < first_deadline) {
            let next = match (&op.call, &value) {
                (Call::Read(seen) | Call::Cas { from: seen, .. }, _) if *seen != value => continue,
                (Call::Read(to) | Call::Write(to) | Call::Cas { to, .. }, _) => to.clone(),
                (Call::Append(suffix), Value::Text(text)) => Value::Text(format!("{text}{suffix}")),
                (Call::Append(_), _) => unreachable!(),
                (Call::Mismatch(other), _) if *other == value => continue,
                (Call::Mismatch(_), _) => value.clone(),
            };
            if seen.insert((ordered | 1 << index, next.clone())) {
                stack.push((ordered | 1 << index, next));
            }
        }
    }
    false
}

/// Checks everything that the verdict claims, and returns whether it is a violation.
fn verify(history: &History) -> bool {
    let violation = match check(history, DEFAULT_BUDGET) {
        Verdict::Linearizable => {
            let keys: BTreeSet<&Value> = history.operations.iter().map(|op| &op.key).collect();
            assert!(keys.iter().all(|key| is_linearizable(history, key, u32::MAX)), "{history:#?}");
            return false;
        }
        Verdict::NotLinearizable(violation) => violation,
        Verdict::Undecided(_) => panic!("{history:#?}"),
    };
    let (index, key) = (violation.operation.unwrap(), &violation.key);
    let end = history.operations[index].completed.unwrap().order;
    assert!(violation.is_first && !violation.possible_values.is_empty());
    assert!(!is_linearizable(history, key, end), "{violation:?} {history:#?}");
    assert!(is_linearizable(history, key, end - 1), "{violation:?} {history:#?}");
    let mut candidates: BTreeSet<&Value> = violation.possible_values.iter().collect();
    if violation.is_exhaustive {
        candidates.insert(&history.initial);
        candidates.extend(history.operations.iter().filter_map(|op| match &op.call {
            Call::Write(to) | Call::Cas { to, .. } => Some(to),
            _ => None,
        }));
    }
    for value in candidates {
        let mut changed = history.clone();
        changed.operations[index].call = Call::Read(value.clone());
        let is_listed = violation.possible_values.contains(value);
        assert_eq!(is_linearizable(&changed, key, end), is_listed, "{value} {violation:?} {history:#?}");
    }
    true
}

#[test]
#[ignore = "slow"]
fn verdicts_and_explanations_match_exhaustive_search() {
    use Workload::{AmbiguousAppend, Append, Cas, Unique};
    let cases = by_tier(2_000, 100_000);
    for (workload, max_operations) in
        [(Cas(2), 24), (Cas(3), 24), (Cas(6), 24), (Unique, 20), (Append, 11), (AmbiguousAppend, 12)]
    {
        let mut violations = 0;
        for seed in 0..cases {
            let mut rng = Rng::with_seed(seed);
            let shape = Shape {
                workload,
                timing: TIMINGS[rng.usize(..3)],
                clients: rng.usize(1..=6),
                operations: rng.usize(4..=max_operations),
                keys: 1 + i64::from(seed % 8 == 0),
                timeout_percent: [0, 10, 35][rng.usize(..3)],
                reports_mismatches: seed % 3 == 0,
            };
            let mut history = valid(&shape, &mut rng);
            assert_eq!(check(&history, DEFAULT_BUDGET), Verdict::Linearizable, "{history:#?}");
            for _ in 0..3 {
                corrupt(&mut history, &mut rng);
                violations += u64::from(verify(&history));
            }
        }
        assert!((cases / 4..cases * 11 / 4).contains(&violations), "{workload:?}: {violations}");
    }
}

#[test]
fn long_valid_histories_with_many_clients_are_decided() {
    for workload in [Workload::Cas(5), Workload::Unique, Workload::Append] {
        for (seed, timing) in (0..by_tier(6, 60)).zip(TIMINGS.into_iter().cycle()) {
            for (clients, timeout_percent) in [(5, 10), (20, 2), (50, 0)] {
                let shape = Shape {
                    workload,
                    timing,
                    clients,
                    operations: 1_000,
                    keys: 1,
                    timeout_percent,
                    reports_mismatches: false,
                };
                let history = valid(&shape, &mut Rng::with_seed(seed));
                assert_eq!(check(&history, DEFAULT_BUDGET), Verdict::Linearizable, "{shape:?}, seed {seed}");
            }
        }
    }
}

#[test]
fn hundreds_of_concurrent_writes_are_decided() {
    let writes = |kind| (0..300).map(move |process| format!("{process} {kind} :write {process}\n"));
    let text: String = writes(":invoke").chain(writes(":ok")).collect();
    let reads = |value| format!("0 :invoke :read nil\n0 :ok :read {value}\n");
    assert_eq!(check(&read(&(text.clone() + &reads(7))).unwrap(), DEFAULT_BUDGET), Verdict::Linearizable);
    let verdict = check(&read(&(text + &reads(7) + &reads(8))).unwrap(), DEFAULT_BUDGET);
    let Verdict::NotLinearizable(violation) = verdict else { panic!("{verdict:?}") };
    assert_eq!((violation.operation, violation.possible_values), (Some(301), vec![Value::Integer(7)]));
}

#[test]
fn exhausted_budget_is_undecided_unless_another_key_is_refuted() {
    let (workload, timing) = (Workload::Cas(5), Timing::Anywhere);
    let shape = Shape {
        workload,
        timing,
        clients: 20,
        operations: 5_000,
        keys: 1,
        timeout_percent: 0,
        reports_mismatches: false,
    };
    let mut history = valid(&shape, &mut Rng::with_seed(1));
    assert_eq!(check(&history, 1), Verdict::Undecided(vec![Value::Integer(0)]));
    let last = history.operations.last_mut().unwrap();
    last.key = Value::Integer(1);
    last.call = Call::Read(Value::Integer(9));
    last.outcome = CompletionStatus::Ok;
    let Verdict::NotLinearizable(violation) = check(&history, 1) else { panic!() };
    assert_eq!(violation.key, Value::Integer(1));
}
