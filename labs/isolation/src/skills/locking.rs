//! Under strict two-phase locking, does a request succeed, wait, or abort a transaction?

use faultscope_practice::prelude::*;
use faultscope_protocol::isolation::{DeadlockPolicy, Key, Level, LockTable, Note, Params, Statement};

use super::execution::{Execution, Operation, access};
use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "locking", title: strings::LOCKING, lesson: "two-phase-locking", propose };

#[derive(Clone, Copy, PartialEq, Eq)]
enum LockDecision {
    Granted,
    Waits,
    Aborts,
    AbortsHolder,
}

/// Each policy with its option, its name, and its reasons for waiting and for aborting.
const POLICIES: [(DeadlockPolicy, &str, [LocalizedText; 3]); 3] = [
    (DeadlockPolicy::Detect, "detect", [strings::DETECTION, strings::NO_CYCLE, strings::CYCLE]),
    (DeadlockPolicy::WaitDie, "wait-die", [strings::WAIT_DIE, strings::OLDER_WAITS, strings::YOUNGER_ABORTS]),
    (
        DeadlockPolicy::WoundWait,
        "wound-wait",
        [strings::WOUND_WAIT, strings::YOUNGER_WAITS, strings::OLDER_PREEMPTS],
    ),
];

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (deadlocks, option, [policy, waits, aborts]) = POLICIES[generator.case(3) as usize];
    let mut execution =
        Execution::new(Params { level: Level::TwoPhaseLocking, deadlocks, ..Params::DEFAULT });
    for _ in 0..generator.in_range(4..7) {
        let operation = generator.choose(&candidates(&execution))?;
        require(matches!(execute(&mut execution, operation), LockDecision::Granted | LockDecision::Waits))?;
    }
    let (session, statement) = generator.choose(&candidates(&execution))?;
    let locks = execution.engine.locks.iter().filter(|lock| lock.is_granted && lock.txn.session != session);
    let holders =
        Vec::from_iter(locks.filter(|lock| statement.keys() == [lock.key]).map(|lock| lock.txn.to_string()));
    require(!holders.is_empty())?;
    let outcome = execute(&mut execution, (session, statement));
    let reason = match (outcome, generator.case(5)) {
        (LockDecision::Granted, 0) => strings::COMPATIBLE,
        (LockDecision::Waits, 1 | 2) => waits,
        (LockDecision::Aborts | LockDecision::AbortsHolder, 3 | 4) => aborts,
        _ => return Err(Rejection::Unsuitable),
    };
    let choices = [
        (LockDecision::Granted, strings::GRANTED, strings::INCOMPATIBLE),
        (LockDecision::Waits, strings::WAITS, reason),
        (LockDecision::Aborts, strings::ABORTS, reason),
        (LockDecision::AbortsHolder, strings::ABORTS_HOLDER, reason),
    ];
    let choices = choices.map(|(choice, label, objection)| {
        let explanation = text!(if choice == outcome { reason } else { objection }, session, holders);
        Choice::new(text!(label, session), choice == outcome, explanation)
    });
    Ok(Question {
        prompt: text!(strings::LOCKING_PROMPT, policy),
        assumptions: text!(strings::LOCKING_ASSUMPTIONS),
        figure: execution.figure(false),
        answer: Answer::One(choices.into()),
        replay: execution.replay(generator, &format!("two-phase-locking;deadlocks={option}"))?,
    })
}

/// Returns the operations that may come next. Transactions begin in the order of their numbers.
fn candidates(execution: &Execution) -> Vec<Operation> {
    let sessions = 1..=(execution.engine.active.len() as u16 + 1).min(3);
    let accesses = |session| Key::ALL.map(|key| [false, true].map(|is_write| access(session, key, is_write)));
    let is_new = |operation: &Operation| execution.steps.iter().all(|(earlier, _)| earlier != operation);
    let operations = sessions.flat_map(accesses).flatten().filter(is_new);
    operations
        .filter(|(session, statement)| may_request(&execution.engine.locks, *session, statement))
        .collect()
}

/// Excludes waiting sessions, and requests whose result depends on the order of a queue, on which textbooks differ.
fn may_request(locks: &LockTable, session: u16, statement: &Statement) -> bool {
    let holds = |session, key| {
        locks.iter().any(|lock| lock.is_granted && (lock.txn.session, lock.key) == (session, key))
    };
    locks.iter().filter(|lock| !lock.is_granted).all(|request| {
        let both_upgrade = holds(session, request.key) && holds(request.txn.session, request.key);
        request.txn.session != session && (statement.keys() != [request.key] || both_upgrade)
    })
}

fn execute(execution: &mut Execution, operation: Operation) -> LockDecision {
    let session = operation.0;
    let outcome = |note: &Note| match note {
        Note::Aborted { txn, .. } if txn.session == session => Some(LockDecision::Aborts),
        Note::Aborted { .. } => Some(LockDecision::AbortsHolder),
        Note::Waiting { .. } => Some(LockDecision::Waits),
        _ => None,
    };
    execution.execute(operation).iter().find_map(outcome).unwrap_or(LockDecision::Granted)
}
