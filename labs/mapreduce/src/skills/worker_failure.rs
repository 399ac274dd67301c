//! Which tasks run again after a worker fails (§3.3 of the paper).

use faultscope_practice::prelude::*;
use faultscope_protocol::mapreduce::{Master, Task};

use super::{JOB_US, master, start_job, strings};

/// The time in which the messages that follow a task's completion arrive, in microseconds.
const SETTLE_US: u64 = 25_000;

/// A task as the master knows it.
struct Assignment {
    task: Task,
    /// The worker that runs or has completed it, unless it is waiting.
    worker: Option<NodeId>,
    is_complete: bool,
}

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    // With more reduce tasks than workers, some are complete while others run.
    let (splits, workers) = (generator.in_range(3..7), generator.in_range(2..4));
    let reducers = generator.in_range(workers + 1..5);
    let has_output = generator.case(5) < 3;
    let completed = if has_output { splits + workers } else { generator.in_range(2..splits + 1) };
    let mut simulation = start_job(generator, splits, &format!("workers={workers};reducers={reducers}"))?;
    let progress = |master: &Master| assignments(master).filter(|it| it.is_complete).count() as u64;
    simulation.run_until(JOB_US, |world, _| master(world).map(progress) >= Some(completed))?;
    simulation.run_for(SETTLE_US)?;
    require(simulation.world().messages_in_flight().next().is_none())?;

    let (started, waiting): (Vec<_>, Vec<_>) =
        assignments(master(simulation.world()).or_reject()?).partition(|it| it.worker.is_some());
    // Implementations differ on map output that no task needs any more, so a reduce task must still have to start.
    let candidates = started.iter().filter(|it| !waiting.is_empty() || !it.is_complete);
    let failed = generator.choose(&Vec::from_iter(candidates.filter_map(|it| it.worker)))?;
    let start = simulation.position();
    simulation.act(format_args!("crash.{failed}"))?;
    require(simulation.run_until(JOB_US, |_, step| step.reply().is_some())?)?;

    let finished = Vec::from_iter(assignments(master(simulation.world()).or_reject()?));
    let runs_again = |before: &Assignment| {
        finished.iter().any(|after| after.task == before.task && after.worker != before.worker)
    };
    let choices = started.iter().map(|it| choice(it, failed, runs_again(it))).collect();
    let mut parts = vec![Part::Table(table(&started, workers as u16, failed))];
    if !waiting.is_empty() {
        let tasks = Vec::from_iter(waiting.iter().map(|it| it.task.to_string()));
        parts.push(Part::Caption(text!(strings::NOT_STARTED, tasks)));
    }
    Ok(Question {
        prompt: text!(strings::FAILURE_PROMPT, failed),
        assumptions: text!(strings::FAILURE_ASSUMPTIONS),
        figure: Figure(parts),
        answer: Answer::Many(choices),
        replay: simulation.replay(start),
    })
}

fn assignments(master: &Master) -> impl Iterator<Item = Assignment> {
    let maps = (0..).map(Task::Map).zip(&master.maps);
    maps.chain((0..).map(Task::Reduce).zip(&master.reduces)).map(|(task, state)| Assignment {
        task,
        worker: state.completed_by.or(state.runs.first().map(|run| run.worker)),
        is_complete: state.completed_by.is_some(),
    })
}

fn choice(assignment: &Assignment, failed: NodeId, runs_again: bool) -> Choice {
    let template = match (assignment.worker == Some(failed), assignment.is_complete, assignment.task) {
        (true, false, _) => strings::INTERRUPTED,
        (true, true, Task::Map(_)) => strings::MAP_LOST,
        (_, true, Task::Reduce(_)) => strings::REDUCE_KEPT,
        (false, true, Task::Map(_)) => strings::MAP_KEPT,
        (false, false, Task::Map(_)) => strings::MAP_CONTINUES,
        (false, false, Task::Reduce(_)) => strings::REDUCE_CONTINUES,
    };
    let task = assignment.task.to_string();
    Choice::new(&task, runs_again, text!(template, task, failed))
}

fn table(started: &[Assignment], workers: u16, failed: NodeId) -> Table {
    let chip = |(index, it): (usize, &Assignment)| {
        let tint = if it.is_complete { Tint::Ok } else { Tint::Warn };
        Item::chip(it.task.to_string(), tint).selects(index)
    };
    let row = |worker: NodeId| {
        let tasks = |is_complete: bool| {
            let own = started.iter().enumerate().filter(|(_, it)| it.worker == Some(worker));
            own.filter(|(_, it)| it.is_complete == is_complete).map(chip).collect()
        };
        vec![vec![Item::node(worker, Tint::Neutral).down(worker == failed)], tasks(true), tasks(false)]
    };
    Table {
        headings: vec![text!(strings::WORKER), text!(strings::COMPLETED), text!(strings::IN_PROGRESS)],
        rows: (2..2 + workers).map(NodeId::server).map(row).collect(),
    }
}
