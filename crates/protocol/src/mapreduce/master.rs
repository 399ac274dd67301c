//! The master, which tracks block locations, schedules tasks and maintains block replication.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::data::{BlockId, Lines, Task};
use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::{MapReduce, NodeEffects, OutputDestination, Params, Rule, Stable};

/// The master's record of a worker that it considers alive.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct WorkerInfo {
    /// The incarnation and sequence number of the latest heartbeat.
    pub beat: (u32, u32),
    /// The worker's rack.
    pub rack: u16,
    /// The blocks stored on the worker.
    pub blocks: VecSet<BlockId>,
}

/// One execution of a task on a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Attempt {
    /// The worker running the attempt.
    pub worker: NodeId,
    /// Whether the last heartbeat omitted the task, which suggests that the request or its response was lost.
    pub is_missed: bool,
    /// Whether the attempt is waiting for map output, in which case it is not a straggler.
    pub waits: bool,
}

/// The progress of one task.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct TaskState {
    /// The number of attempts started.
    pub attempts: u16,
    /// The number of attempts in this job that raised an error or lost their worker.
    pub failures: u16,
    /// The attempts in progress: the original and any backup.
    pub runs: Vec<Attempt>,
    /// The worker that completed the task.
    pub completed_by: Option<NodeId>,
    /// The worker that caches the partition's counts in memory (reduce tasks only).
    pub cached_on: Option<NodeId>,
    /// The blocks of the output file (reduce tasks only).
    pub file: Vec<BlockId>,
    /// The counts, if output is kept in memory (reduce tasks only).
    pub counts: Option<Lines>,
    /// Whether the output file is complete and fully replicated (reduce tasks only).
    pub is_finalized: bool,
}

impl TaskState {
    fn is_idle(&self) -> bool {
        self.completed_by.is_none() && self.runs.is_empty()
    }
}

/// The result of a job, by partition.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct JobResult {
    /// The job number, or 0 if no job has completed.
    pub job: u32,
    /// The blocks of each partition's output file.
    pub files: Vec<Vec<BlockId>>,
    /// The counts of each partition, if output is kept in memory.
    pub counts: Vec<Lines>,
}

/// The master's view of the workers, the blocks and the current job.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Master {
    /// The number of jobs started (durable).
    pub jobs_started: u32,
    /// The job whose map output and counts the workers hold. This is an earlier job if its cached results are
    /// being reused.
    pub job: u32,
    /// Whether the input has been distributed to the workers (durable). Until then the master holds it.
    pub is_placed: bool,
    /// Whether the master is waiting for workers to report their blocks.
    pub is_in_safe_mode: bool,
    /// Whether a job is running.
    pub is_running: bool,
    /// Whether the last job was aborted.
    pub has_given_up: bool,
    /// The workers considered alive.
    pub workers: VecMap<NodeId, WorkerInfo>,
    /// The newest heartbeat of every worker, dead or alive. Used to reject delayed heartbeats, which may list
    /// deleted blocks.
    pub beats: VecMap<NodeId, (u32, u32)>,
    /// The block copies in progress, with their destinations.
    pub pending_copies: VecSet<(BlockId, NodeId)>,
    /// The input blocks that no live worker holds.
    pub missing: VecSet<u16>,
    /// The map tasks, by block.
    pub maps: Vec<TaskState>,
    /// The reduce tasks, by partition.
    pub reduces: Vec<TaskState>,
    /// The result of the last completed job (durable).
    pub outcome: JobResult,
    /// The operation IDs of the commands that wait for the current job to end.
    pub pending_ops: Vec<u64>,
}

impl Master {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let master = Self {
            jobs_started: stable.jobs_started,
            job: stable.jobs_started,
            is_placed: stable.is_placed,
            is_in_safe_mode: true,
            is_running: false,
            has_given_up: false,
            workers: VecMap::new(),
            beats: VecMap::new(),
            pending_copies: VecSet::new(),
            missing: VecSet::new(),
            maps: Vec::new(),
            reduces: Vec::new(),
            outcome: stable.outcome,
            pending_ops: Vec::new(),
        };
        fx.set_timer(Timer::SafeMode, fx.params().dead_us);
        if master.jobs_started > 0 {
            fx.note(Note::SafeMode);
        }
        // Restart a job that a crash interrupted.
        if master.jobs_started < fx.params().jobs || master.outcome.job < master.jobs_started {
            fx.set_timer(Timer::Begin, fx.params().pause_us);
        }
        master
    }

    pub(super) fn handle(&mut self, input: Input<MapReduce>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Begin) => self.start_job(fx),
            Input::Timer(Timer::SafeMode) => self.is_in_safe_mode = false,
            Input::Timer(Timer::Silence(worker)) => {
                fx.note(Note::Dead { worker });
                self.remove_worker(worker, fx);
            }
            Input::Timer(Timer::Copies) => self.resend_copies(fx),
            Input::Timer(Timer::Backup) => self.start_backups(fx),
            Input::Timer(_) => {}
            Input::Command { op, .. } => {
                self.pending_ops.push(op);
                self.start_job(fx);
            }
        }
        self.schedule(fx);
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Heartbeat { life: 0, .. } => {
                let newest = self.beats.get(&from).map_or(0, |&(life, _)| life);
                fx.send(from, Message::Incarnation { life: newest.saturating_add(1) });
            }
            Message::Heartbeat { life, beat, rack, blocks, job, tasks, waits } => {
                if job > self.jobs_started {
                    self.continue_after_job(job, fx);
                }
                let info = WorkerInfo { beat: (life, beat), rack, blocks };
                if self.record_heartbeat(from, info, fx) {
                    let tasks = if job == self.job { &tasks[..] } else { &[] };
                    self.reconcile_tasks(from, tasks, waits, fx);
                }
            }
            Message::MapDone { job, split } if self.accepts_report(job, from) => {
                self.on_map_done(split, from, fx);
            }
            Message::MapFailed { job, split } if self.accepts_report(job, from) => {
                let Some(state) = self.task_mut(Task::Map(split)) else { return };
                let runs = state.runs.len();
                state.runs.retain(|run| run.worker != from);
                if state.runs.len() < runs {
                    self.on_task_failed(Task::Map(split), fx);
                }
            }
            Message::Append { job, part, block } if self.accepts_report(job, from) => {
                self.on_append(part, from, block, fx);
            }
            Message::ReduceDone { job, part, blocks, counts } if self.accepts_report(job, from) => {
                self.on_reduce_done(part, from, blocks, counts, fx);
            }
            _ => {}
        }
    }

    fn accepts_report(&self, job: u32, worker: NodeId) -> bool {
        job == self.job && self.workers.contains_key(&worker)
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        let (jobs_started, is_placed, outcome) = (self.jobs_started, self.is_placed, self.outcome.clone());
        fx.persist_forced(Stable { jobs_started, is_placed, outcome, ..Stable::default() });
    }

    // -------------------------------------------------------------------------------------------------------------
    // Workers

    /// Records a heartbeat. Returns `false` if it is stale.
    fn record_heartbeat(&mut self, worker: NodeId, info: WorkerInfo, fx: &mut NodeEffects<'_>) -> bool {
        let beat = info.beat;
        if self.beats.get(&worker).is_some_and(|newest| beat <= *newest) {
            return false;
        }
        self.beats.insert(worker, beat);
        if self.workers.get(&worker).is_some_and(|previous| previous.beat.0 != beat.0) {
            // The worker restarted before its heartbeat timed out.
            self.remove_worker(worker, fx);
        }
        self.pending_copies.retain(|(block, to)| *to != worker || !info.blocks.contains(block));
        self.workers.insert(worker, info);
        fx.set_timer(Timer::Silence(worker), fx.params().dead_us);
        if self.is_in_safe_mode && self.workers.len() == usize::from(fx.params().workers) {
            self.is_in_safe_mode = false;
            fx.cancel_timer(Timer::SafeMode);
        }
        let blocks = self.unneeded_blocks(worker, fx.params());
        if !self.is_in_safe_mode && !blocks.is_empty() {
            if let Some(info) = self.workers.get_mut(&worker) {
                info.blocks.retain(|block| !blocks.contains(block));
            }
            fx.send(worker, Message::Drop { beat, blocks });
        }
        true
    }

    /// Drops attempts whose assignment was lost, and resends map output locations to a waiting reduce task.
    fn reconcile_tasks(&mut self, worker: NodeId, tasks: &[Task], waits: bool, fx: &mut NodeEffects<'_>) {
        for (task, state) in self.tasks_mut() {
            state.runs.retain_mut(|run| {
                let is_missed = run.worker == worker && !tasks.contains(&task);
                let is_lost = is_missed && run.is_missed;
                if run.worker == worker {
                    run.is_missed = is_missed;
                    run.waits = waits && matches!(task, Task::Reduce(_));
                }
                !is_lost
            });
        }
        if waits {
            self.send_map_locations(Some(worker), fx);
        }
    }

    fn tasks_mut(&mut self) -> impl Iterator<Item = (Task, &mut TaskState)> {
        let maps = (0..).zip(&mut self.maps).map(|(split, state)| (Task::Map(split), state));
        maps.chain((0..).zip(&mut self.reduces).map(|(part, state)| (Task::Reduce(part), state)))
    }

    /// Removes a dead or restarted worker, rescheduling its running tasks and those whose output only it
    /// held.
    fn remove_worker(&mut self, worker: NodeId, fx: &mut NodeEffects<'_>) {
        fx.cancel_timer(Timer::Silence(worker));
        self.workers.remove(&worker);
        self.pending_copies.retain(|(_, to)| *to != worker);
        let keeps_dead_maps = !fx.params().is_enabled(Rule::MapAgain);
        let in_files = fx.params().output == OutputDestination::Files;
        let mut failed = Vec::new();
        for (task, state) in self.tasks_mut() {
            if state.runs.iter().any(|run| run.worker == worker) {
                failed.push(task);
            }
            state.runs.retain(|run| run.worker != worker);
            state.cached_on = state.cached_on.filter(|cached_on| *cached_on != worker);
            if state.completed_by != Some(worker) {
                continue;
            }
            match task {
                Task::Map(_) if keeps_dead_maps => {}
                Task::Map(split) => {
                    state.completed_by = None;
                    fx.note(Note::LostMap { split, worker });
                }
                Task::Reduce(_) if in_files && !state.is_finalized => state.completed_by = None,
                Task::Reduce(_) => {}
            }
        }
        failed.into_iter().for_each(|task| self.on_task_failed(task, fx));
    }

    // -------------------------------------------------------------------------------------------------------------
    // Blocks

    /// Returns the workers that hold or are receiving `block`, with their racks.
    fn holders(&self, block: BlockId) -> impl Iterator<Item = (NodeId, u16)> + '_ {
        let has_block = move |(worker, info): &(&NodeId, &WorkerInfo)| {
            info.blocks.contains(&block) || self.pending_copies.contains(&(block, **worker))
        };
        self.workers.iter().filter(has_block).map(|(worker, info)| (*worker, info.rack))
    }

    /// Returns a live worker that holds `block`.
    fn source(&self, block: BlockId) -> Option<NodeId> {
        let mut workers = self.workers.iter();
        workers.find(|(_, info)| info.blocks.contains(&block)).map(|(worker, _)| *worker)
    }

    /// Chooses the worker for the next replica of `block`, or `None` if it has enough. If all other replicas
    /// share a rack, the last one goes to a different rack.
    fn choose_replica_target(&self, block: BlockId, params: &Params) -> Option<NodeId> {
        let holders: Vec<(NodeId, u16)> = self.holders(block).collect();
        let replicas = usize::from(params.replicas);
        let rack = holders.first().map(|(_, rack)| *rack);
        let in_one_rack = holders.iter().all(|(_, other)| Some(*other) == rack);
        let spreads = params.is_enabled(Rule::TwoRacks) && params.racks > 1 && replicas > 1;
        if holders.len() >= replicas && !(spreads && in_one_rack) {
            return None;
        }
        let is_candidate = |(worker, info): &(&NodeId, &WorkerInfo)| {
            let is_same_rack = rack.is_none_or(|rack| info.rack == rack);
            let is_rack_allowed = match spreads {
                true => holders.is_empty() || !in_one_rack || holders.len() + 1 < replicas || !is_same_rack,
                false => is_same_rack || params.is_enabled(Rule::TwoRacks),
            };
            is_rack_allowed && !holders.iter().any(|(holder, _)| holder == *worker)
        };
        let rank = |(worker, info): &(&NodeId, &WorkerInfo)| {
            let incoming = self.pending_copies.iter().filter(|(_, to)| to == *worker).count();
            let shares_rack = spreads && in_one_rack && Some(info.rack) == rack;
            (shares_rack, info.blocks.len() + incoming, **worker)
        };
        self.workers.iter().filter(is_candidate).min_by_key(rank).map(|(worker, _)| *worker)
    }

    /// Returns whether `block` has as many replicas as the live workers allow.
    fn is_fully_replicated(&self, block: BlockId, params: &Params) -> bool {
        let is_copying = self.pending_copies.iter().any(|(incoming, _)| *incoming == block);
        !is_copying && self.source(block).is_some() && self.choose_replica_target(block, params).is_none()
    }

    /// Returns the blocks of the input, the last result and the running job.
    fn needed_blocks(&self, params: &Params) -> Vec<BlockId> {
        let text = (0..params.text.len() as u16).map(BlockId::Text);
        let files = self.outcome.files.iter().chain(self.reduces.iter().map(|state| &state.file));
        text.chain(files.flatten().copied()).collect()
    }

    /// Returns the blocks that `worker` can delete: output of old jobs, and excess replicas if the others
    /// still span two racks.
    fn unneeded_blocks(&self, worker: NodeId, params: &Params) -> Vec<BlockId> {
        let needed = self.needed_blocks(params);
        let is_extra = |block: &BlockId| {
            let others: Vec<u16> = (self.workers.iter())
                .filter(|(other, info)| **other != worker && info.blocks.contains(block))
                .map(|(_, info)| info.rack)
                .collect();
            let is_spread = params.racks < 2 || others.iter().any(|rack| *rack != others[0]);
            others.len() >= usize::from(params.replicas) && (is_spread || !params.is_enabled(Rule::TwoRacks))
        };
        let is_old = |block: &BlockId| match block {
            BlockId::Text(_) => false,
            BlockId::Output { job, .. } => *job != self.job && !needed.contains(block),
        };
        let blocks = self.workers.get(&worker).into_iter().flat_map(|info| info.blocks.iter());
        blocks.filter(|block| is_old(block) || is_extra(block)).copied().collect()
    }

    /// Asks for `block` to be copied to a worker. Returns `false` if no live node has it.
    fn send_copy(&self, block: BlockId, to: NodeId, fx: &mut NodeEffects<'_>) -> bool {
        match (self.source(block), block) {
            (Some(from), _) => fx.send(from, Message::Copy { block, to }),
            (None, BlockId::Text(number)) if !self.is_placed => {
                fx.send(to, Message::Block { block, lines: fx.params().text[usize::from(number)].clone() });
            }
            (None, _) => return false,
        }
        true
    }

    /// Resends unconfirmed copies to the same workers while the input is first being distributed. The copy
    /// may have arrived and only its confirmation been lost, so choosing other workers could put every
    /// replica in one rack.
    fn resend_copies(&mut self, fx: &mut NodeEffects<'_>) {
        let mut pending = std::mem::take(&mut self.pending_copies);
        pending.retain(|&(block, to)| !self.is_placed && self.send_copy(block, to, fx));
        if !pending.is_empty() {
            fx.set_timer(Timer::Copies, fx.params().retry_us);
        }
        self.pending_copies = pending;
    }

    /// Requests the missing replicas. The master itself sends input blocks that no worker has received yet.
    fn replicate_blocks(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        for block in self.needed_blocks(params) {
            let is_text = matches!(block, BlockId::Text(_));
            if self.is_placed && is_text && !params.is_enabled(Rule::CopyAgain) {
                continue;
            }
            while let Some(to) = self.choose_replica_target(block, params) {
                if !self.send_copy(block, to, fx) {
                    break;
                }
                if self.is_placed && is_text {
                    fx.note(Note::Copying { block, to });
                }
                if self.pending_copies.is_empty() {
                    fx.set_timer(Timer::Copies, params.retry_us);
                }
                self.pending_copies.insert((block, to));
            }
        }
        let mut text = (0..params.text.len() as u16).map(BlockId::Text);
        if !self.is_placed && text.all(|block| self.is_fully_replicated(block, params)) {
            self.is_placed = true;
            self.persist(fx);
            fx.note(Note::Placed);
        }
    }

    // -------------------------------------------------------------------------------------------------------------
    // Jobs

    /// Starts a job unless one is running, reusing any results cached in memory.
    fn start_job(&mut self, fx: &mut NodeEffects<'_>) {
        if self.is_running {
            return;
        }
        let params = fx.params();
        self.jobs_started += 1;
        self.is_running = true;
        self.has_given_up = false;
        self.maps.iter_mut().for_each(|state| state.failures = 0);
        if params.output == OutputDestination::Files || self.maps.is_empty() {
            self.job = self.jobs_started;
            self.maps = vec![TaskState::default(); params.text.len()];
            self.reduces = vec![TaskState::default(); usize::from(params.reducers)];
        } else {
            for state in &mut self.reduces {
                *state = TaskState {
                    attempts: state.attempts,
                    cached_on: state.cached_on,
                    ..TaskState::default()
                };
            }
        }
        fx.cancel_timer(Timer::Begin);
        self.persist(fx);
        fx.note(Note::Began { turn: self.jobs_started });
    }

    /// Numbers further jobs after `job`, which the master started before it lost its disk. Workers ignore the tasks
    /// of earlier jobs, so a running job starts again.
    fn continue_after_job(&mut self, job: u32, fx: &mut NodeEffects<'_>) {
        self.jobs_started = job;
        self.job = job;
        self.maps.clear();
        self.reduces.clear();
        self.persist(fx);
        if std::mem::take(&mut self.is_running) {
            self.start_job(fx);
        }
    }

    /// Starts whatever copies and tasks the current state calls for. Runs after every input.
    fn schedule(&mut self, fx: &mut NodeEffects<'_>) {
        if self.is_in_safe_mode {
            return;
        }
        self.replicate_blocks(fx);
        if !self.is_running {
            return;
        }
        self.finalize_files(fx);
        if self.reduces.iter().all(|state| state.is_finalized) {
            return self.finish_job(fx);
        }
        self.assign_tasks(fx);
    }

    /// Returns whether map output is needed, which it is not if every partition is done or cached.
    fn needs_maps(&self) -> bool {
        self.reduces.iter().any(|state| state.completed_by.is_none() && state.cached_on.is_none())
    }

    fn assign_tasks(&mut self, fx: &mut NodeEffects<'_>) {
        let needs_maps = self.needs_maps();
        for split in (0..self.maps.len() as u16).filter(|_| needs_maps) {
            if !self.maps[usize::from(split)].is_idle() {
                continue;
            }
            if self.source(BlockId::Text(split)).is_some() {
                self.missing.remove(&split);
            } else if self.is_placed && self.missing.insert(split) {
                fx.note(Note::Missing { split });
            }
            self.start_attempt(Task::Map(split), fx);
        }
        let has_maps = self.maps.iter().all(|state| state.completed_by.is_some());
        for part in 0..self.reduces.len() as u16 {
            let state = &self.reduces[usize::from(part)];
            if state.is_idle() && (has_maps || state.cached_on.is_some()) {
                self.start_attempt(Task::Reduce(part), fx);
            }
        }
    }

    fn task_mut(&mut self, task: Task) -> Option<&mut TaskState> {
        match task {
            Task::Map(split) => self.maps.get_mut(usize::from(split)),
            Task::Reduce(part) => self.reduces.get_mut(usize::from(part)),
        }
    }

    /// Chooses a worker for `task`. A map task needs an idle worker that holds its block. A reduce task goes
    /// to the worker that caches its counts, or else to the idle worker with the fewest completed map tasks.
    fn choose_worker(&self, task: Task) -> Option<NodeId> {
        let busy = |states: &[TaskState], worker: NodeId| {
            states.iter().any(|state| state.runs.iter().any(|run| run.worker == worker))
        };
        let load =
            |worker: NodeId| self.maps.iter().filter(|state| state.completed_by == Some(worker)).count();
        match task {
            Task::Map(split) => {
                let has_block = |info: &WorkerInfo| info.blocks.contains(&BlockId::Text(split));
                let candidates = self
                    .workers
                    .iter()
                    .filter(|(worker, info)| has_block(info) && !busy(&self.maps, **worker));
                candidates.map(|(worker, _)| *worker).min_by_key(|worker| (load(*worker), *worker))
            }
            Task::Reduce(part) => {
                let cached_on = self.reduces[usize::from(part)].cached_on;
                let candidates = self.workers.keys().copied().filter(|worker| !busy(&self.reduces, *worker));
                cached_on.or_else(|| candidates.min_by_key(|worker| (load(*worker), *worker)))
            }
        }
    }

    /// Assigns `task` to an available worker, if any, and returns that worker.
    fn start_attempt(&mut self, task: Task, fx: &mut NodeEffects<'_>) -> Option<NodeId> {
        let worker = self.choose_worker(task)?;
        let job = self.job;
        let from = self.maps.iter().map(|state| state.completed_by).collect();
        let state = self.task_mut(task)?;
        state.attempts += 1;
        state.runs.push(Attempt { worker, is_missed: false, waits: false });
        let request = match task {
            Task::Map(split) => Message::Map { job, split },
            Task::Reduce(part) => Message::Reduce { job, part, attempt: state.attempts, from },
        };
        fx.send(worker, request);
        fx.set_timer(Timer::Backup, fx.params().backup_us);
        Some(worker)
    }

    /// Starts a backup attempt for each straggling task.
    fn start_backups(&mut self, fx: &mut NodeEffects<'_>) {
        if !self.is_running || !fx.params().is_enabled(Rule::Backup) {
            return;
        }
        let stragglers: Vec<Task> = (self.tasks_mut())
            .filter(|(_, state)| {
                state.completed_by.is_none() && matches!(state.runs[..], [Attempt { waits: false, .. }])
            })
            .map(|(task, _)| task)
            .collect();
        for task in stragglers {
            if let Some(worker) = self.start_attempt(task, fx) {
                fx.note(Note::Backup { task, worker });
            }
        }
        fx.set_timer(Timer::Backup, fx.params().backup_us);
    }

    /// Marks `task` as completed by `worker`. Returns `false` if it was already complete: the first result
    /// wins.
    fn try_complete(&mut self, task: Task, worker: NodeId, fx: &mut NodeEffects<'_>) -> bool {
        let Some(state) = self.task_mut(task) else { return false };
        if let Some(first) = state.completed_by {
            if first != worker {
                fx.note(Note::Late { task, worker });
            }
            return false;
        }
        if state.runs.iter().skip(1).any(|run| run.worker == worker) {
            fx.note(Note::BackupWon { task, worker });
        }
        state.completed_by = Some(worker);
        state.runs.clear();
        true
    }

    fn on_map_done(&mut self, split: u16, worker: NodeId, fx: &mut NodeEffects<'_>) {
        if self.try_complete(Task::Map(split), worker, fx) {
            self.send_map_locations(None, fx);
        }
    }

    /// Sends the current map output locations to all running reducers, or just to `only`.
    fn send_map_locations(&self, only: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        let from: Vec<Option<NodeId>> = self.maps.iter().map(|state| state.completed_by).collect();
        for (part, state) in (0..).zip(&self.reduces) {
            let runs = state.runs.iter().filter(|run| only.is_none_or(|only| only == run.worker));
            for run in runs {
                let request =
                    Message::Reduce { job: self.job, part, attempt: state.attempts, from: from.clone() };
                fx.send(run.worker, request);
            }
        }
    }

    fn record_blocks(&mut self, worker: NodeId, blocks: &[BlockId]) {
        if let Some(info) = self.workers.get_mut(&worker) {
            info.blocks.extend(blocks);
        }
    }

    /// Adds a block directly to the final file, as happens without atomic rename.
    fn on_append(&mut self, part: u16, worker: NodeId, block: BlockId, fx: &mut NodeEffects<'_>) {
        self.record_blocks(worker, &[block]);
        let Some(state) = self.task_mut(Task::Reduce(part)) else { return };
        if !state.file.contains(&block) {
            state.file.push(block);
            fx.note(Note::Appended { block });
        }
    }

    fn on_reduce_done(
        &mut self,
        part: u16,
        worker: NodeId,
        blocks: Vec<BlockId>,
        counts: Option<Lines>,
        fx: &mut NodeEffects<'_>,
    ) {
        let renames = fx.params().is_enabled(Rule::AtomicRename);
        if !renames {
            blocks.iter().for_each(|block| self.on_append(part, worker, *block, fx));
        }
        self.record_blocks(worker, &blocks);
        if !self.try_complete(Task::Reduce(part), worker, fx) {
            return;
        }
        let Some(state) = self.task_mut(Task::Reduce(part)) else { return };
        state.cached_on = counts.is_some().then_some(worker);
        state.counts = counts;
        if renames {
            state.file = blocks;
        }
    }

    /// Finalises each output file whose blocks are all fully replicated.
    fn finalize_files(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        for part in 0..self.reduces.len() {
            let state = &self.reduces[part];
            // Without atomic rename, the file may list blocks that were lost with a dead worker.
            let is_settled = |block: &BlockId| {
                self.is_fully_replicated(*block, params)
                    || !params.is_enabled(Rule::AtomicRename) && self.source(*block).is_none()
            };
            if state.completed_by.is_some() && !state.is_finalized && state.file.iter().all(is_settled) {
                self.reduces[part].is_finalized = true;
                if params.output == OutputDestination::Files && params.is_enabled(Rule::AtomicRename) {
                    fx.note(Note::Renamed { part: part as u16 });
                }
            }
        }
    }

    /// Counts a failed attempt, and aborts the job if the task has reached the failure limit.
    fn on_task_failed(&mut self, task: Task, fx: &mut NodeEffects<'_>) {
        let Some(state) = self.task_mut(task) else { return };
        state.failures = state.failures.saturating_add(1);
        if state.failures != fx.params().max_failures || !self.is_running {
            return;
        }
        self.is_running = false;
        self.has_given_up = true;
        self.missing.clear();
        self.maps.clear();
        self.reduces.clear();
        fx.cancel_timer(Timer::Backup);
        fx.note(Note::GivenUp { turn: self.jobs_started, task });
        self.end_job(fx, |turn| Reply::GivenUp { turn });
    }

    fn finish_job(&mut self, fx: &mut NodeEffects<'_>) {
        self.is_running = false;
        self.missing.clear();
        self.outcome = JobResult {
            job: self.jobs_started,
            files: self.reduces.iter().map(|state| state.file.clone()).collect(),
            counts: self.reduces.iter().filter_map(|state| state.counts.clone()).collect(),
        };
        fx.cancel_timer(Timer::Backup);
        self.persist(fx);
        fx.note(Note::Finished { turn: self.jobs_started });
        self.end_job(fx, |turn| Reply::Counted { turn });
    }

    /// Replies to the pending commands and schedules the next job.
    fn end_job(&mut self, fx: &mut NodeEffects<'_>, reply: fn(u32) -> Reply) {
        for op in std::mem::take(&mut self.pending_ops) {
            fx.reply(op, reply(self.jobs_started));
        }
        if self.jobs_started < fx.params().jobs {
            fx.set_timer(Timer::Begin, fx.params().pause_us);
        }
    }
}
