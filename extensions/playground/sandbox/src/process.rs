//! Processes: a node's state as an immutable value.

use std::cell::RefCell;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, PoisonError, Weak};

use crate::clock::ClockReading;
use crate::effect::{Effect, Failure, FailureKind};
use crate::entry::{Entry, Input, Start};
use crate::limits::{MAX_RETAINED_BYTES, MAX_STATE_BYTES};
use crate::pool::Pool;
use crate::program::Program;

/// The number of serialised states kept per thread: enough to compare consecutive steps of the largest cluster.
const MAX_STATES: usize = 50;

/// The inputs with which a node boots.
#[derive(Clone, Copy, Debug)]
pub struct BootParams<'a> {
    /// The node's id.
    pub id: &'a str,
    /// The ids of all servers.
    pub node_ids: &'a [String],
    /// The JSON value that the node persisted before it crashed, if any.
    pub stored: Option<&'a str>,
    /// The seed of the node's random numbers.
    pub seed: u32,
    /// The value of [`Process::retained_bytes`] when the node last crashed, or 0.
    pub retained_bytes: usize,
}

/// An input to a running node.
#[derive(Clone, Copy, Debug)]
pub enum Event<'a> {
    /// A message arrives.
    Message {
        /// The sender's id, in ASCII letters, digits and hyphens.
        src: &'a str,
        /// The body, a JSON object on one line.
        body: &'a str,
    },
    /// A timer expires. The name is that of [`Effect::SetTimer`]: a JSON string or number.
    Timer(&'a str),
}

/// A node's state after some inputs, with the result of the last one. Cloning it is cheap.
///
/// Processes are compared by a hash of their program and inputs.
#[derive(Clone)]
pub struct Process(Arc<Entry>);

/// Entries and their states as JSON, oldest first.
type StateCache = Vec<(Weak<Entry>, Option<Arc<str>>)>;

thread_local! {
    static EXECUTORS: RefCell<Pool> = const { RefCell::new(Pool::for_runs(2)) };
    /// The interpreters that serialise state for display. They are separate so that inspection cannot affect a
    /// run.
    static INSPECTORS: RefCell<Pool> = const { RefCell::new(Pool::for_runs(1)) };
    /// The states that were shown last. Keeping each in its entry would let playback use memory without bound.
    static STATES: RefCell<StateCache> = const { RefCell::new(Vec::new()) };
}

impl Program {
    /// Starts a process when the node's clock reads `clock`. A program with handlers has its `init` called. Any other runs
    /// until it first waits, and is sent nothing.
    pub fn boot(&self, clock: impl Into<ClockReading>, boot: &BootParams<'_>) -> Process {
        let clock = clock.into();
        let start = Arc::new(Start {
            program: self.clone(),
            id: boot.id.to_owned(),
            node_ids: boot.node_ids.to_vec(),
            seed: boot.seed,
            retained_bytes: boot.retained_bytes,
        });
        // Even a start that fails would keep its input and its log.
        if boot.retained_bytes > MAX_RETAINED_BYTES {
            let mut entry = Entry::new(start, None, clock, Input::Boot { stored: None });
            entry.failure = Some(FailureKind::TooMuchRetained.into());
            return Process(Arc::new(entry));
        }
        let entry = Entry::new(start, None, clock, Input::Boot { stored: boot.stored.map(Box::from) });
        EXECUTORS.with_borrow(|pool| pool.find_root(&entry)).map_or_else(|| Process::run(entry), Process)
    }
}

impl Process {
    /// Handles an event when the node's clock reads `clock`. A process that has failed must not be given any.
    #[must_use]
    pub fn handle(&self, clock: impl Into<ClockReading>, event: &Event<'_>) -> Self {
        let clock = clock.into();
        let input = match *event {
            Event::Message { src, body } => Input::Message { src: src.into(), body: body.into() },
            Event::Timer(name) => Input::Timer(name.into()),
        };
        let mut children = self.0.children.lock().unwrap_or_else(PoisonError::into_inner);
        children.retain(|child| child.strong_count() > 0);
        let is_same = |child: &Arc<Entry>| child.clock == clock && child.input == input;
        if let Some(child) = children.iter().filter_map(Weak::upgrade).find(is_same) {
            return Self(child);
        }
        let child = Self::run(Entry::new(self.0.start.clone(), Some(&self.0), clock, input));
        children.push(Arc::downgrade(&child.0));
        child
    }

    /// Returns the effects of the last input, in order. If it failed, these are only the log lines.
    pub fn effects(&self) -> &[Effect] {
        &self.0.effects
    }

    /// Returns the memory that is charged for the node's inputs and effects, over all its starts.
    pub fn retained_bytes(&self) -> usize {
        self.0.retained_bytes
    }

    /// Returns the failure that the last input caused, if any.
    pub fn failure(&self) -> Option<&Failure> {
        self.0.failure.as_ref()
    }

    /// Returns `node.state` as JSON, with sets as arrays and maps as objects. After a failure, this is the state
    /// before the last input. Returns `None` without the node API, or if the state is absent or too large to show.
    pub fn state_json(&self) -> Option<Arc<str>> {
        if self.0.start.program.uses_stdio() {
            return None;
        }
        let entry = if self.0.failure.is_some() { self.0.parent.as_ref()? } else { &self.0 };
        let inspect = |pool: &mut Pool| {
            let mut node = pool.take(&entry.start, Some(entry))?;
            // An interpreter that fails here may have trapped, so it is dropped.
            let json = node.inspect()?;
            pool.put(entry, node);
            (json.len() <= MAX_STATE_BYTES).then(|| Arc::from(json))
        };
        STATES.with_borrow_mut(|states| {
            if let Some((_, json)) = states.iter().find(|(shown, _)| shown.as_ptr() == Arc::as_ptr(entry)) {
                return json.clone();
            }
            if states.len() == MAX_STATES {
                states.remove(0);
            }
            let json = INSPECTORS.with_borrow_mut(inspect);
            states.push((Arc::downgrade(entry), json.clone()));
            json
        })
    }

    fn run(mut entry: Entry) -> Self {
        EXECUTORS.with_borrow_mut(|pool| {
            let Some(mut node) = pool.take(&entry.start, entry.parent.as_ref()) else {
                let kind = match entry.start.program.is_binary() {
                    true => FailureKind::Binary(crate::binary::Stop::Unavailable),
                    false => FailureKind::Internal,
                };
                entry.failure = Some(kind.into());
                return Self(Arc::new(entry));
            };
            entry.record(node.execute(&entry));
            let entry = Arc::new(entry);
            pool.put(&entry, node);
            Self(entry)
        })
    }
}

impl fmt::Debug for Process {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Process({:016x})", self.0.hash)
    }
}

impl Hash for Process {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash.hash(hasher);
    }
}

impl PartialEq for Process {
    fn eq(&self, other: &Self) -> bool {
        self.0.hash == other.0.hash
    }
}

impl Eq for Process {}

impl PartialOrd for Process {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Process {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.hash.cmp(&other.0.hash)
    }
}
