//! What does a read return at a given isolation level?

use faultscope_practice::prelude::*;
use faultscope_protocol::isolation::{Key, Level, Note, Statement};

use super::execution::{Execution, Operation, access, interleave, value_read};
use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "reads", title: strings::READS, lesson: "read-committed", propose };

/// Each level with its variant, its name and its rule.
const LEVELS: [(Level, &str, LocalizedText, LocalizedText); 4] = [
    (Level::ReadUncommitted, "read-uncommitted", strings::READ_UNCOMMITTED, strings::SEES_LATEST),
    (Level::ReadCommitted, "read-committed", strings::READ_COMMITTED, strings::SEES_COMMITTED),
    (Level::RepeatableRead, "repeatable-read", strings::SNAPSHOT_ISOLATION, strings::SEES_SNAPSHOT),
    (Level::MysqlRepeatableRead, "mysql-repeatable-read", strings::MYSQL, strings::SEES_SNAPSHOT),
];

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let schedule = schedule(generator)?;
    let play = |level| {
        let execution = Execution::without_waits(level, &schedule)?;
        let value = execution.steps.last().and_then(|(_, notes)| value_read(notes)).or_reject()?;
        Ok((execution, value as u64))
    };
    let (level, variant, name, rule) = LEVELS[generator.case(4) as usize];
    generator.rate(level != Level::ReadCommitted);
    let (execution, value) = play(level)?;
    let mut mistakes = Vec::new();
    for (level, _, name, _) in LEVELS {
        mistakes.push((play(level)?.1, text!(strings::OTHER_LEVEL, name)));
    }
    mistakes.retain(|mistake| mistake.0 != value);
    require(mistakes.len() >= 2)?;
    let is_snapshot = |note: &Note| matches!(note, Note::Snapshot { txn, .. } if txn.session == 1);
    let step = 1 + execution.steps.iter().take_while(|(_, notes)| !notes.iter().any(is_snapshot)).count();
    Ok(Question {
        prompt: text!(strings::READS_PROMPT, name),
        assumptions: text!(strings::READS_ASSUMPTIONS),
        figure: execution.figure(false),
        answer: Answer::Number { value, explanation: text!(rule, value, step), mistakes },
        replay: execution.replay(generator, variant)?,
    })
}

/// T2 and then T3 write x while T1 is running. The last operation is T1's read of x.
fn schedule(generator: &mut Generator) -> Result<Vec<Operation>, Rejection> {
    let mut writers = vec![access(2, Key::X, true), (2, Statement::Commit), access(3, Key::X, true)];
    writers.extend(generator.choose(&[
        None,
        None,
        Some((3, Statement::Commit)),
        Some((3, Statement::Abort)),
    ])?);
    let mut reader = vec![access(1, Key::Y, generator.one_in(2))];
    if generator.one_in(2) {
        reader.push(access(1, generator.choose(&Key::ALL)?, false));
    }
    let mut schedule = interleave(generator, &mut [reader, writers]);
    schedule.push(access(1, Key::X, false));
    Ok(schedule)
}
