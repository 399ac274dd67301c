//! Which anomaly does a schedule show, and to which serial orders is it equivalent?

use faultscope_practice::prelude::*;
use faultscope_protocol::isolation::{Key, Level, Note, Statement};

use super::execution::{Execution, access, interleave};
use super::strings;
use crate::checker::{Anomaly, Dependency, Edge, Graph, History, Scope};

pub(super) const ANOMALY: Skill =
    Skill { id: "anomaly", title: strings::ANOMALY, lesson: "write-skew", propose: anomaly };
pub(super) const SERIAL_ORDER: Skill = Skill {
    id: "serial-order",
    title: strings::SERIAL_ORDER,
    lesson: "serializable-snapshots",
    propose: serial_order,
};

/// Two accesses, each as the index of a row and whether it writes.
type Program = [(usize, bool); 2];

const INCREMENT: Program = [(0, false), (0, true)];
const WRITE_BOTH: Program = [(0, true), (1, true)];

/// Each anomaly with its name, its definition, and two programs that can show no other, so that one name is right.
const ANOMALIES: [(Anomaly, LocalizedText, LocalizedText, [Program; 2]); 4] = [
    (Anomaly::LostUpdate, strings::LOST_UPDATE, strings::OVERWRITES, [INCREMENT; 2]),
    (
        Anomaly::NonRepeatableRead,
        strings::NON_REPEATABLE_READ,
        strings::READS_TWICE,
        [[(0, false); 2], INCREMENT],
    ),
    (Anomaly::ReadSkew, strings::READ_SKEW, strings::SEES_PART, [[(1, false), (0, false)], WRITE_BOTH]),
    (
        Anomaly::WriteSkew,
        strings::WRITE_SKEW,
        strings::BOTH_MISS,
        [[(0, false), (1, true)], [(1, false), (0, true)]],
    ),
];

fn anomaly(generator: &mut Generator) -> Result<Question, Rejection> {
    // The remaining cases are serializable interleavings of the same programs.
    let wanted = ANOMALIES.get(generator.case(6) as usize).copied();
    let (.., mut programs) = wanted.unwrap_or(generator.choose(&ANOMALIES)?);
    generator.shuffle(&mut programs);
    let (level, variant) = generator
        .choose(&[(Level::ReadCommitted, "read-committed"), (Level::RepeatableRead, "repeatable-read")])?;
    let execution = play(generator, level, &programs)?;
    let graph = graph(&execution);
    let found = graph.verdict().err().map(|finding| finding.anomaly);
    require(found.is_some() == wanted.is_some())?;
    let mut choices = Vec::from([[1, 2], [2, 1]].map(|order| {
        let choice = order_choice(&graph, &order);
        Choice { label: text!(strings::SERIALIZABLE_AS, order = choice.label), ..choice }
    }));
    choices.extend(ANOMALIES.map(|(anomaly, name, definition, _)| {
        let occurs = found == Some(anomaly);
        Choice::new(
            name,
            occurs,
            text!(if occurs { strings::OCCURS } else { strings::DOES_NOT_OCCUR }, definition),
        )
    }));
    Ok(Question {
        prompt: text!(strings::ANOMALY_PROMPT),
        assumptions: text!(strings::ANOMALY_ASSUMPTIONS),
        figure: execution.figure(true),
        answer: Answer::One(choices),
        replay: execution.replay(generator, variant)?,
    })
}

fn serial_order(generator: &mut Generator) -> Result<Question, Rejection> {
    let programs =
        [(); 3].map(|()| [(); 2].map(|()| (generator.in_range(0..3) as usize, generator.one_in(2))));
    require(programs.iter().all(|[first, second]| first != second))?;
    // At this level a read returns the latest write, as in a textbook's single-version schedule.
    let execution = play(generator, Level::ReadUncommitted, &programs)?;
    let graph = graph(&execution);
    require(graph.edges.len() >= 3 && graph.verdict().is_err() == (generator.case(4) == 0))?;
    let orders = [[1, 2, 3], [1, 3, 2], [2, 1, 3], [2, 3, 1], [3, 1, 2], [3, 2, 1]];
    Ok(Question {
        prompt: text!(strings::SERIAL_ORDER_PROMPT),
        assumptions: text!(strings::SERIAL_ORDER_ASSUMPTIONS),
        figure: execution.figure(false),
        answer: Answer::Many(orders.map(|order| order_choice(&graph, &order)).into()),
        replay: execution.replay(generator, "read-uncommitted")?,
    })
}

/// Runs and commits the programs in a random interleaving that is not serial.
fn play(generator: &mut Generator, level: Level, programs: &[Program]) -> Result<Execution, Rejection> {
    let mut keys = Key::ALL;
    generator.shuffle(&mut keys);
    let operations = |(session, program): (u16, &Program)| {
        let [first, second] = program.map(|(row, is_write)| access(session, keys[row], is_write));
        vec![first, second, (session, Statement::Commit)]
    };
    let schedule = interleave(generator, &mut Vec::from_iter((1..).zip(programs).map(operations)));
    require(schedule.chunk_by(|a, b| a.0 == b.0).count() > programs.len())?;
    Execution::without_waits(level, &schedule)
}

/// Returns the dependency graph, with the figure's step numbers.
fn graph(execution: &Execution) -> Graph {
    let mut history = History::default();
    for (step, ((session, _), notes)) in (1..).zip(&execution.steps) {
        let id = u64::from(*session);
        match notes.last() {
            Some(Note::Read { versions, .. }) => {
                history.read(
                    id,
                    versions[0].key.index,
                    versions[0].writer.map(|txn| txn.session.into()),
                    step,
                );
            }
            Some(Note::Wrote { version, .. }) => history.write(id, version.key.index, step),
            Some(Note::Committed { .. }) => history.commit(id),
            _ => {}
        }
    }
    history.graph(Scope::Committed)
}

fn order_choice(graph: &Graph, order: &[u64]) -> Choice {
    let position = |id| order.iter().position(|&other| other == id);
    let violated = graph.edges.iter().find(|edge| position(edge.from) > position(edge.to));
    let label = Vec::from_iter(order.iter().map(|id| format!("T{id}"))).join(" → ");
    Choice::new(
        label,
        violated.is_none(),
        violated.map_or_else(|| text!(strings::KEEPS_DEPENDENCIES), describe),
    )
}

fn describe(&Edge { from, to, kind, from_step, to_step, .. }: &Edge) -> Text {
    let template = match kind {
        Dependency::WriteWrite => strings::WRITE_WRITE,
        Dependency::WriteRead => strings::WRITE_READ,
        Dependency::ReadWrite => strings::READ_WRITE,
    };
    text!(template, from, to, first = from_step, second = to_step)
}
