//! The worker, which stores blocks and runs map and reduce tasks.

use std::sync::Arc;

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::data::{BlockId, Lines, Task, as_pair, count_words, partition_for, split_line};
use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::{MASTER_ID, MapReduce, NodeEffects, OutputDestination, Rule, Stable};

/// A map task in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MapTask {
    /// The input block index.
    pub split: u16,
    /// The lines of the input block.
    pub lines: Lines,
    /// The number of lines processed.
    pub done: u32,
    /// The words emitted so far.
    pub words: Vec<Arc<str>>,
}

/// A reduce task in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReduceTask {
    /// The partition index.
    pub part: u16,
    /// The attempt number, starting at 1.
    pub attempt: u16,
    /// The worker holding each input block's map output, if any.
    pub from: Vec<Option<NodeId>>,
    /// The map output fetched so far, by input block.
    pub words: VecMap<u16, Lines>,
    /// The counts, once all map output has been fetched.
    pub counts: Option<Lines>,
    /// The output blocks written so far.
    pub written: Vec<BlockId>,
}

/// The output of a completed reduce task.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ReduceOutput {
    /// The output blocks written.
    pub blocks: Vec<BlockId>,
    /// The partition's word counts.
    pub counts: Lines,
}

/// A worker's stored blocks, running tasks and task output.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Worker {
    /// The boot count (durable), or 0 until the master replaces one that was lost.
    pub incarnation: u32,
    /// The number of heartbeats sent in this incarnation.
    pub beat: u32,
    /// The stored blocks (durable).
    pub blocks: VecMap<BlockId, Lines>,
    /// The current job. Task state of earlier jobs is discarded.
    pub job: u32,
    /// The map task in progress.
    pub map: Option<MapTask>,
    /// The output of completed map tasks, by input block. It is not replicated.
    pub maps: VecMap<u16, Lines>,
    /// The reduce task in progress.
    pub reduce: Option<ReduceTask>,
    /// The output of completed reduce tasks, by partition.
    pub reduced: VecMap<u16, ReduceOutput>,
}

impl Worker {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        // Counting from 1 again would make new heartbeats look like delayed ones.
        let is_count_lost = stable.incarnation == 0 && fx.is_restart();
        let mut worker = Self {
            incarnation: if is_count_lost { 0 } else { stable.incarnation + 1 },
            beat: 0,
            blocks: stable.blocks,
            job: 0,
            map: None,
            maps: VecMap::new(),
            reduce: None,
            reduced: VecMap::new(),
        };
        worker.persist(true, fx);
        worker.send_heartbeat(fx);
        worker
    }

    pub(super) fn handle(&mut self, input: Input<MapReduce>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Beat) => self.send_heartbeat(fx),
            Input::Timer(Timer::Map) => self.map_line(fx),
            Input::Timer(Timer::Fetch) => self.fetch(fx),
            Input::Timer(Timer::Reduce) => self.write_chunk(fx),
            Input::Timer(_) => {}
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Drop { beat, blocks } if beat == (self.incarnation, self.beat) => {
                self.blocks.retain(|block, _| !blocks.contains(block));
                self.persist(false, fx);
            }
            Message::Incarnation { life } if self.incarnation == 0 => {
                self.incarnation = life;
                self.persist(true, fx);
                self.send_heartbeat(fx);
            }
            Message::Copy { block, to } => {
                if let Some(lines) = self.blocks.get(&block) {
                    fx.send(to, Message::Block { block, lines: lines.clone() });
                }
            }
            Message::Block { block, lines } => {
                if self.blocks.insert(block, lines).is_none() {
                    self.persist(true, fx);
                }
                self.send_heartbeat(fx);
            }
            Message::Map { job, split } if self.enter_job(job, fx) => self.start_map(split, fx),
            Message::Reduce { job, part, attempt, from } if self.enter_job(job, fx) => {
                self.start_reduce(part, attempt, from, fx);
            }
            Message::Fetch { job, split, part } if job == self.job => {
                if let Some(words) = self.map_output(split, part, fx) {
                    fx.send(from, Message::Pairs { job, split, part, words });
                }
            }
            Message::Pairs { job, split, part, words } if job == self.job => {
                if let Some(reduce) = self.reduce.as_mut().filter(|reduce| reduce.part == part) {
                    reduce.words.insert(split, words);
                    self.count_if_ready(fx);
                }
            }
            _ => {}
        }
    }

    fn persist(&self, is_forced: bool, fx: &mut NodeEffects<'_>) {
        let stable =
            Stable { incarnation: self.incarnation, blocks: self.blocks.clone(), ..Stable::default() };
        fx.persist(stable, is_forced);
    }

    /// Sends a heartbeat and schedules the next one.
    fn send_heartbeat(&mut self, fx: &mut NodeEffects<'_>) {
        self.beat += 1;
        let map = self.map.iter().map(|map| Task::Map(map.split));
        let reduce = self.reduce.iter().map(|reduce| Task::Reduce(reduce.part));
        let heartbeat = Message::Heartbeat {
            life: self.incarnation,
            beat: self.beat,
            rack: fx.node_config().zone,
            blocks: self.blocks.keys().copied().collect(),
            job: self.job,
            tasks: map.chain(reduce).collect(),
            waits: self.reduce.as_ref().is_some_and(|reduce| reduce.counts.is_none()),
        };
        fx.send(MASTER_ID, heartbeat);
        fx.set_timer(Timer::Beat, fx.params().heartbeat_us);
    }

    /// Switches to `job` if it is newer, discarding all task state. Returns whether `job` is current.
    fn enter_job(&mut self, job: u32, fx: &mut NodeEffects<'_>) -> bool {
        if job > self.job {
            self.job = job;
            self.map = None;
            self.reduce = None;
            self.maps.clear();
            self.reduced.clear();
            for timer in [Timer::Map, Timer::Fetch, Timer::Reduce] {
                fx.cancel_timer(timer);
            }
        }
        job == self.job
    }

    // -------------------------------------------------------------------------------------------------------------
    // Map

    fn start_map(&mut self, split: u16, fx: &mut NodeEffects<'_>) {
        if self.maps.contains_key(&split) {
            return fx.send(MASTER_ID, Message::MapDone { job: self.job, split });
        }
        let is_running = self.map.as_ref().is_some_and(|map| map.split == split);
        let Some(lines) = self.blocks.get(&BlockId::Text(split)).filter(|_| !is_running) else { return };
        self.map = Some(MapTask { split, lines: lines.clone(), done: 0, words: Vec::new() });
        fx.set_timer(Timer::Map, fx.params().map_us);
    }

    fn map_line(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(map) = &mut self.map else { return };
        if let Some(line) = map.lines.get(map.done as usize) {
            let words = split_line(line, fx.params().is_enabled(Rule::FlatMap));
            if !fx.params().is_enabled(Rule::Pairs) && words.iter().any(|word| as_pair(word).is_none()) {
                let split = map.split;
                self.map = None;
                fx.note(Note::Raised { split });
                return fx.send(MASTER_ID, Message::MapFailed { job: self.job, split });
            }
            map.words.extend(words);
            map.done += 1;
        }
        if (map.done as usize) < map.lines.len() {
            return fx.set_timer(Timer::Map, fx.params().map_us);
        }
        let (split, words) = (map.split, std::mem::take(&mut map.words));
        self.maps.insert(split, words.into());
        self.map = None;
        fx.send(MASTER_ID, Message::MapDone { job: self.job, split });
    }

    /// Returns one partition of a map task's output, if this worker holds it.
    fn map_output(&self, split: u16, part: u16, fx: &NodeEffects<'_>) -> Option<Lines> {
        let params = fx.params();
        let belongs = |word: &str| {
            let pair = as_pair(word).filter(|_| !params.is_enabled(Rule::Pairs));
            partition_for(pair.map_or(word, |pair| pair.0), params.reducers) == part
        };
        Some(self.maps.get(&split)?.iter().filter(|word| belongs(word)).cloned().collect())
    }

    // -------------------------------------------------------------------------------------------------------------
    // Reduce

    fn start_reduce(&mut self, part: u16, attempt: u16, from: Vec<Option<NodeId>>, fx: &mut NodeEffects<'_>) {
        if self.reduced.contains_key(&part) {
            return self.send_reduce_done(part, fx);
        }
        match &mut self.reduce {
            Some(reduce) if reduce.part == part => reduce.from = from,
            _ => {
                let (words, written) = (VecMap::new(), Vec::new());
                self.reduce = Some(ReduceTask { part, attempt, from, words, counts: None, written });
                fx.cancel_timer(Timer::Reduce);
            }
        }
        self.fetch(fx);
    }

    /// Requests the missing map output, reading local output directly.
    fn fetch(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(mut reduce) = self.reduce.take() else { return };
        if reduce.counts.is_none() {
            let (job, part) = (self.job, reduce.part);
            for (split, &from) in (0..).zip(&reduce.from) {
                match from {
                    _ if reduce.words.contains_key(&split) => {}
                    Some(from) if from == fx.id() => {
                        let words = self.map_output(split, part, fx);
                        reduce.words.extend(words.map(|words| (split, words)));
                    }
                    Some(from) => fx.send(from, Message::Fetch { job, split, part }),
                    None => {}
                }
            }
            fx.set_timer(Timer::Fetch, fx.params().retry_us);
        }
        self.reduce = Some(reduce);
        self.count_if_ready(fx);
    }

    /// Computes the counts once the output of every map task has arrived.
    fn count_if_ready(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(reduce) = &mut self.reduce else { return };
        if reduce.counts.is_none() && reduce.words.len() == fx.params().text.len() {
            let words = reduce.words.values().flat_map(|words| words.iter().cloned());
            reduce.counts = Some(count_words(words.collect(), fx.params().is_enabled(Rule::Pairs)));
            fx.cancel_timer(Timer::Fetch);
            fx.set_timer(Timer::Reduce, fx.params().reduce_us);
        }
    }

    /// Writes the next half of the counts, or completes the task if nothing is left.
    fn write_chunk(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(reduce) = &mut self.reduce else { return };
        let Some(counts) = reduce.counts.clone() else { return };
        let (part, index) = (reduce.part, reduce.written.len());
        let chunk = counts.chunks(counts.len().div_ceil(2).max(1)).nth(index);
        match chunk.filter(|_| fx.params().output == OutputDestination::Files) {
            Some(chunk) => {
                let attempt = reduce.attempt;
                let block = BlockId::Output { job: self.job, part, attempt, chunk: index as u16 };
                reduce.written.push(block);
                self.blocks.insert(block, chunk.into());
                self.persist(true, fx);
                if !fx.params().is_enabled(Rule::AtomicRename) {
                    fx.send(MASTER_ID, Message::Append { job: self.job, part, block });
                }
                fx.set_timer(Timer::Reduce, fx.params().reduce_us);
            }
            None => {
                let blocks = std::mem::take(&mut reduce.written);
                self.reduced.insert(part, ReduceOutput { blocks, counts });
                self.reduce = None;
                self.send_reduce_done(part, fx);
            }
        }
    }

    fn send_reduce_done(&self, part: u16, fx: &mut NodeEffects<'_>) {
        let Some(ReduceOutput { blocks, counts }) = self.reduced.get(&part) else { return };
        let counts = (fx.params().output == OutputDestination::Memory).then(|| counts.clone());
        fx.send(MASTER_ID, Message::ReduceDone { job: self.job, part, blocks: blocks.clone(), counts });
    }
}
