//! What the diagram remembers: the latest writes in their true order, and the latest reads with their anomalies.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::{Guarantee, Key, Note, Sessions, Versions};

use crate::sessions::properties::Past;
use crate::sessions::{Step, World, query, strings};

const MAX_STATES: usize = 16;
const MAX_READS: usize = 6;

/// How a read compares with what came before it, whether or not its guarantee allows that.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    MissesOwnWrite,
    WentBackwards,
    NotAPrefix,
    Stale,
    Current,
}

impl Verdict {
    /// Returns the name in a run's summary, the text and its tint.
    pub(super) const fn describe(self) -> (&'static str, LocalizedText, Tint) {
        match self {
            Self::MissesOwnWrite => ("misses-own-write", strings::MISSES_OWN_WRITE, Tint::Danger),
            Self::WentBackwards => ("went-backwards", strings::WENT_BACKWARDS, Tint::Danger),
            Self::NotAPrefix => ("not-a-prefix", strings::NOT_A_PREFIX, Tint::Danger),
            Self::Stale => ("stale", strings::STALE, Tint::Warn),
            Self::Current => ("current", strings::CURRENT, Tint::Ok),
        }
    }
}

/// What a single copy of the data would hold after a write.
#[derive(Clone, Copy, Default)]
pub(super) struct TrueState {
    pub(super) versions: Versions,
    /// The key that was written, or `None` for the initial state.
    pub(super) key: Option<Key>,
    /// When the writer learnt that the write was complete.
    done_us: Option<u64>,
}

/// A read, from the moment that it starts.
#[derive(Clone, Copy)]
pub(super) struct Read {
    /// The position among all reads of the run.
    pub(super) number: u64,
    pub(super) client: NodeId,
    pub(super) guarantee: Guarantee,
    /// The replica that is being asked, or that answered.
    pub(super) replica: NodeId,
    /// What the session had written before.
    pub(super) written: Versions,
    /// What the session had read before.
    pub(super) seen: Versions,
    /// The oldest versions that the guarantee allows.
    pub(super) floor: Versions,
    /// The latest replica to refuse because it lacked versions, and those that it had.
    pub(super) refusal: Option<(NodeId, Versions)>,
    pub(super) result: Option<(Versions, Verdict)>,
}

#[derive(Clone)]
pub(crate) struct Recent {
    written: Past,
    read: Past,
    /// The latest versions that any replica has applied.
    pub(super) newest: Versions,
    /// The latest true states, the oldest first. There is at least one.
    pub(super) states: Vec<TrueState>,
    /// The latest reads, the oldest first.
    pub(super) reads: Vec<Read>,
    /// The verdict on each client's latest completed read.
    pub(super) verdicts: [Option<Verdict>; 3],
}

impl Default for Recent {
    fn default() -> Self {
        Self {
            written: Past::default(),
            read: Past::default(),
            newest: Versions::default(),
            states: vec![TrueState::default()],
            reads: Vec::new(),
            verdicts: [None; 3],
        }
    }
}

/// Returns the number of writes that `versions` includes.
pub(super) fn write_count(versions: Versions) -> u32 {
    versions.0.into_iter().fold(0, u32::saturating_add)
}

impl Recent {
    fn judge(&self, index: usize, versions: Versions) -> Verdict {
        if !versions.covers(self.written.sessions[index]) {
            Verdict::MissesOwnWrite
        } else if !versions.covers(self.read.sessions[index]) {
            Verdict::WentBackwards
        } else if self.written.missing_from(versions).or(self.read.missing_from(versions)).is_some() {
            Verdict::NotAPrefix
        } else if !versions.covers(self.newest) {
            Verdict::Stale
        } else {
            Verdict::Current
        }
    }

    /// Returns the remembered writes that completed at least `age_us` before `now_us`.
    fn completed(&self, age_us: u64, now_us: u64) -> Versions {
        let mut completed = Versions::default();
        for state in &self.states {
            if let Some((key, done_us)) = state.key.zip(state.done_us)
                && done_us.saturating_add(age_us) <= now_us
            {
                completed.raise(key, state.versions.get(key));
            }
        }
        completed
    }

    fn start_read(&mut self, world: World<'_>, client: NodeId, guarantee: Guarantee, now_us: u64) {
        let Some(pending) = query::client(world, client).and_then(|client| client.pending) else { return };
        let [written, seen] = [&self.written, &self.read].map(|past| past.sessions[query::index(client)]);
        let mut floor = match guarantee {
            Guarantee::Strong => self.completed(0, now_us),
            Guarantee::Bounded => self.completed(world.params().map_or(0, |it| it.staleness_us), now_us),
            _ if guarantee.includes(Guarantee::Own) => written,
            _ => Versions::default(),
        };
        if guarantee.includes(Guarantee::Monotonic) {
            floor.merge(seen);
        }
        let (number, replica) = (self.reads.last().map_or(0, |read| read.number + 1), pending.replica);
        let read =
            Read { number, client, guarantee, replica, written, seen, floor, refusal: None, result: None };
        self.reads.retain(|old| old.client != client || old.result.is_some());
        self.reads.push_bounded(read, MAX_READS);
    }

    fn open_reads(&mut self) -> impl Iterator<Item = &mut Read> {
        self.reads.iter_mut().filter(|read| read.result.is_none())
    }

    fn record_note(&mut self, world: World<'_>, id: NodeId, note: Note, now_us: u64) {
        match note {
            Note::Applied { versions } => {
                for key in Key::ALL {
                    if versions.get(key) > self.newest.get(key) {
                        self.newest.raise(key, versions.get(key));
                        let state = TrueState { versions: self.newest, key: Some(key), done_us: None };
                        self.states.push_bounded(state, MAX_STATES);
                    }
                }
            }
            Note::WriteDone { key, version } => {
                let mut states = self.states.iter_mut();
                if let Some(state) = states.find(|it| it.key == Some(key) && it.versions.get(key) == version)
                {
                    state.done_us = Some(now_us);
                }
            }
            Note::ReadStarted { guarantee } => self.start_read(world, id, guarantee, now_us),
            Note::ReadRefused { versions, required } => {
                if let Some(read) = self.open_reads().find(|it| it.replica == id && it.floor == required) {
                    read.refusal = Some((id, versions));
                }
            }
            Note::ReadDone { versions, .. } => {
                let verdict = self.judge(query::index(id), versions);
                self.verdicts[query::index(id)] = Some(verdict);
                if let Some(read) = self.open_reads().find(|read| read.client == id) {
                    read.result = Some((versions, verdict));
                }
            }
            _ => {}
        }
    }
}

impl History<Sessions> for Recent {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(id) = step.node else { return };
        for note in step.notes() {
            self.record_note(world, id, *note, step.at_us);
            self.written.record(Guarantee::Own, id, note);
            self.read.record(Guarantee::Monotonic, id, note);
        }
        // Only a timer makes a client try another replica, except in a strong read, which asks them all.
        if step.kind == StepKind::Timer
            && let Some(pending) = query::client(world, id).and_then(|client| client.pending)
            && let Some(read) = self.open_reads().find(|read| read.client == id)
        {
            read.replica = pending.replica;
        }
    }
}
