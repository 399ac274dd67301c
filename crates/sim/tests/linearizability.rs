//! Tests the linearizability checker against two oracles: brute force and Stateright's tester.

use faultscope_sim::KeyedRandom;
use faultscope_sim::linearizability::{History, Linearizability, Model};
use stateright::semantics::register::{Register as TheirRegister, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

#[derive(Clone, Debug)]
struct Register;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Operation {
    Read,
    Write(u64),
}

/// The value read, or `None` for a write.
type Output = Option<u64>;

impl Model for Register {
    type State = u64;
    type Operation = Operation;
    type Output = Output;

    fn apply(state: &u64, operation: &Operation) -> (u64, Output) {
        match operation {
            Operation::Read => (*state, Some(*state)),
            Operation::Write(value) => (*value, None),
        }
    }

    fn is_read_only(operation: &Operation) -> bool {
        *operation == Operation::Read
    }
}

#[derive(Clone, Copy, Debug)]
enum Completion {
    Returned(Output),
    Failed,
    Abandoned,
}

#[derive(Clone, Copy, Debug)]
enum Event {
    Call(u64, Operation),
    Completion(u64, Completion),
}

/// A call with the event indices of its invocation and response.
#[derive(Clone, Debug)]
struct CallRecord {
    operation: Operation,
    invoked_at: usize,
    response: Option<(usize, Output)>,
    has_failed: bool,
}

fn call_records(events: &[Event]) -> Vec<CallRecord> {
    let mut records: Vec<CallRecord> = Vec::new();
    for (index, event) in events.iter().enumerate() {
        match *event {
            Event::Call(_, operation) => {
                records.push(CallRecord { operation, invoked_at: index, response: None, has_failed: false });
            }
            Event::Completion(call, Completion::Returned(output)) => {
                records[call as usize].response = Some((index, output));
            }
            Event::Completion(call, Completion::Failed) => records[call as usize].has_failed = true,
            Event::Completion(_, Completion::Abandoned) => {}
        }
    }
    records
}

/// Applies the definition directly by trying every order of every subset of calls.
fn brute_force(records: &[CallRecord], linearized: &mut Vec<usize>, state: u64) -> bool {
    if records
        .iter()
        .enumerate()
        .all(|(index, record)| record.response.is_none() || linearized.contains(&index))
    {
        return true;
    }
    for index in 0..records.len() {
        let record = &records[index];
        let is_before =
            |other: usize| records[other].response.is_some_and(|(ended, _)| ended < record.invoked_at);
        let is_eligible = !record.has_failed
            && !linearized.contains(&index)
            && (0..records.len()).all(|other| linearized.contains(&other) || !is_before(other));
        let (next, output) = Register::apply(&state, &record.operation);
        if !is_eligible || record.response.is_some_and(|(_, expected)| expected != output) {
            continue;
        }
        linearized.push(index);
        let is_found = brute_force(records, linearized, next);
        linearized.pop();
        if is_found {
            return true;
        }
    }
    false
}

/// Returns the index of the first event at which the checker reports a violation.
fn first_violation(events: &[Event]) -> Option<usize> {
    let mut history = History::<Register>::default();
    events.iter().position(|event| {
        let result = match event {
            Event::Call(call, operation) => {
                history.invoke(*call, *operation);
                return false;
            }
            Event::Completion(call, Completion::Returned(output)) => history.respond(*call, output),
            Event::Completion(call, Completion::Failed) => history.fail(*call),
            Event::Completion(call, Completion::Abandoned) => {
                history.abandon(*call);
                return false;
            }
        };
        assert!(!matches!(result, Linearizability::LimitExceeded(_)), "{events:?}");
        result == Linearizability::Violated
    })
}

/// Generates a short history with one outstanding call per client. Reads sometimes return a wrong value, so
/// that both verdicts are common. A client continues after abandoning a call.
fn random_history(seed: u64, calls: u64, clients: u64, may_abandon: bool) -> Vec<Event> {
    let mut count = 0;
    let mut below = |label: &'static str, limit: u32| {
        count += 1;
        KeyedRandom::new(seed, label, 0, count).below(limit)
    };
    let (mut events, mut pending, mut state, mut invoked) =
        (Vec::new(), Vec::<(u64, Operation, Option<Output>)>::new(), 0, 0);
    while invoked < calls || !pending.is_empty() {
        let may_call = invoked < calls && (pending.len() as u64) < clients;
        match below("what", 4) {
            0 | 1 if may_call => {
                let operation = if below("ask", 2) == 0 {
                    Operation::Read
                } else {
                    Operation::Write(u64::from(below("value", 3)) + 1)
                };
                events.push(Event::Call(invoked, operation));
                pending.push((invoked, operation, None));
                invoked += 1;
            }
            2 if !pending.is_empty() => {
                let index = below("effect", pending.len() as u32) as usize;
                if pending[index].2.is_none() {
                    let (next, output) = Register::apply(&state, &pending[index].1);
                    state = next;
                    pending[index].2 = Some(output);
                }
            }
            _ if !pending.is_empty() => {
                let index = below("end", pending.len() as u32) as usize;
                let (call, operation, effect) = pending.remove(index);
                let is_corrupt = operation == Operation::Read && below("lie", 8) == 0;
                let output = if is_corrupt { Some(Some(u64::from(below("value", 4)))) } else { effect };
                let end = match output {
                    _ if may_abandon && below("lose", 5) == 0 => Completion::Abandoned,
                    None if may_abandon && below("fail", 2) == 0 => Completion::Failed,
                    None if may_abandon => Completion::Abandoned,
                    // The call has not taken effect yet, so apply it now.
                    None => {
                        let (next, output) = Register::apply(&state, &operation);
                        state = next;
                        Completion::Returned(output)
                    }
                    Some(output) => Completion::Returned(output),
                };
                events.push(Event::Completion(call, end));
            }
            _ => {}
        }
    }
    events
}

#[test]
fn first_violation_matches_brute_force() {
    let (mut good, mut bad, mut lost, mut failed) = (0, 0, 0, 0);
    for seed in 0..6_000 {
        let events = random_history(seed, 7, 3, true);
        lost += usize::from(
            events.iter().any(|event| matches!(event, Event::Completion(_, Completion::Abandoned))),
        );
        failed +=
            usize::from(events.iter().any(|event| matches!(event, Event::Completion(_, Completion::Failed))));
        let is_linearizable = |events: &[Event]| brute_force(&call_records(events), &mut Vec::new(), 0);
        let expected =
            (1..=events.len()).find(|&count| !is_linearizable(&events[..count])).map(|count| count - 1);
        assert_eq!(first_violation(&events), expected, "seed {seed}: {events:?}");
        if expected.is_some() { bad += 1 } else { good += 1 }
    }
    assert!(good > 1_000 && bad > 500 && lost > 1_000 && failed > 500, "{good} {bad} {lost} {failed}");
}

#[test]
fn verdict_matches_stateright() {
    let (mut good, mut bad) = (0, 0);
    for seed in 0..4_000 {
        let events = random_history(seed, 10, 3, false);
        let mut oracle = LinearizabilityTester::new(TheirRegister(0_u64));
        // Stateright identifies calls by thread, so assign each the lowest free one.
        let mut threads: Vec<Option<u64>> = vec![None; 3];
        for event in &events {
            match *event {
                Event::Call(call, operation) => {
                    let thread = threads.iter().position(Option::is_none).expect("a free thread");
                    threads[thread] = Some(call);
                    let op = match operation {
                        Operation::Read => RegisterOp::Read,
                        Operation::Write(value) => RegisterOp::Write(value),
                    };
                    oracle.on_invoke(thread, op).expect("a free thread");
                }
                Event::Completion(call, Completion::Returned(output)) => {
                    let thread = threads.iter().position(|entry| *entry == Some(call)).expect("a thread");
                    threads[thread] = None;
                    oracle
                        .on_return(thread, output.map_or(RegisterRet::WriteOk, RegisterRet::ReadOk))
                        .expect("an open call");
                }
                Event::Completion(..) => unreachable!("this history has no abandoned or failed calls"),
            }
        }
        let is_linearizable = first_violation(&events).is_none();
        assert_eq!(is_linearizable, oracle.is_consistent(), "seed {seed}: {events:?}");
        if is_linearizable { good += 1 } else { bad += 1 }
    }
    assert!(good > 500 && bad > 500, "{good} {bad}");
}

/// A timed-out write may take effect after a later write has completed, but only once.
#[test]
fn abandoned_write_takes_effect_at_most_once() {
    let mut history = History::<Register>::default();
    history.invoke(0, Operation::Write(1));
    history.abandon(0);
    history.invoke(1, Operation::Write(2));
    assert_eq!(history.respond(1, &None), Linearizability::Linearizable);
    let mut read = |call, value| {
        history.invoke(call, Operation::Read);
        history.respond(call, &Some(value))
    };
    assert_eq!([read(2, 2), read(3, 1), read(4, 1)], [Linearizability::Linearizable; 3]);
    assert_eq!(read(5, 2), Linearizability::Violated);
}

#[test]
fn rejects_stale_read() {
    let mut history = History::<Register>::default();
    for (call, value) in [(0, 1), (1, 2)] {
        history.invoke(call, Operation::Write(value));
        assert_eq!(history.respond(call, &None), Linearizability::Linearizable);
    }
    history.invoke(2, Operation::Read);
    assert_eq!(history.respond(2, &Some(1)), Linearizability::Violated);
}

/// During a pending write, one reader sees the new value and a later reader the old one. This is regular but
/// not linearizable.
#[test]
fn rejects_new_old_inversion() {
    let mut history = History::<Register>::default();
    history.invoke(0, Operation::Write(1));
    history.invoke(1, Operation::Read);
    assert_eq!(history.respond(1, &Some(1)), Linearizability::Linearizable);
    history.invoke(2, Operation::Read);
    assert_eq!(history.respond(2, &Some(0)), Linearizability::Violated);
}

#[test]
fn rejects_observed_failed_write() {
    let mut history = History::<Register>::default();
    history.invoke(0, Operation::Write(1));
    history.invoke(1, Operation::Read);
    assert_eq!(history.respond(1, &Some(1)), Linearizability::Linearizable);
    assert_eq!(history.fail(0), Linearizability::Violated);
}

/// Only minimal sets of abandoned calls are kept, so many abandoned writes stay within the work limit.
#[test]
fn abandoned_writes_keep_frontier_small() {
    let mut history = History::<Register>::default();
    for call in 0..200 {
        history.invoke(call, Operation::Write(call + 1));
        history.abandon(call);
        if call % 10 == 9 {
            let read = 1_000 + call;
            history.invoke(read, Operation::Read);
            assert_eq!(history.respond(read, &Some(call / 2)), Linearizability::Linearizable, "call {call}");
        }
    }
    assert!(history.configuration_count() < 300, "{}", history.configuration_count());
}

#[test]
#[ignore = "slow"]
fn too_many_concurrent_calls_exceed_limit() {
    let mut history = History::<Register>::default();
    for call in 0..40 {
        history.invoke(call, if call % 2 == 0 { Operation::Write(call) } else { Operation::Read });
    }
    assert!(matches!(history.respond(0, &None), Linearizability::LimitExceeded(_)));
}
