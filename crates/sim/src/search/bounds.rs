//! Bounds on a search.

/// The fault budgets and resource limits of a search. `None` means unlimited.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Bounds {
    /// The maximum number of crashes per path.
    pub crashes: Option<u32>,
    /// The maximum number of nodes down at once.
    pub max_down: u32,
    /// The maximum number of dropped messages per path.
    pub drops: Option<u32>,
    /// The maximum number of duplicated messages per path.
    pub duplicates: Option<u32>,
    /// The maximum number of pauses per path.
    pub pauses: Option<u32>,
    /// The maximum number of timer firings per path.
    pub timers: Option<u32>,
    /// The maximum number of workload commands per path.
    pub commands: Option<u32>,
    /// The maximum number of transitions per path.
    pub depth: Option<u32>,
    /// The maximum number of messages in flight at once.
    pub messages: Option<u32>,
    /// The maximum number of unique states.
    pub states: u64,
    /// The memory limit, in bytes.
    pub bytes: u64,
    /// The durability model for writes.
    pub disks: DiskModel,
    /// The condition for stopping early.
    pub stop_condition: StopCondition,
    /// The ids of the properties to check, or empty for all. Monitors are part of the state, so checking
    /// fewer shrinks the state space.
    pub properties: Vec<&'static str>,
    /// Whether to use symmetry reduction.
    pub symmetry: bool,
}

impl Default for Bounds {
    fn default() -> Self {
        Self {
            crashes: Some(0),
            max_down: 1,
            drops: Some(0),
            duplicates: Some(0),
            pauses: Some(0),
            timers: Some(2),
            commands: Some(1),
            depth: None,
            messages: None,
            states: 10_000_000,
            bytes: 1 << 29,
            disks: DiskModel::Immediate,
            stop_condition: StopCondition::FirstViolation,
            properties: Vec::new(),
            symmetry: true,
        }
    }
}

impl Bounds {
    pub(crate) fn includes_property(&self, id: &str) -> bool {
        self.properties.is_empty() || self.properties.contains(&id)
    }
}

/// The durability model for writes during a search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskModel {
    /// Every write, forced or not, is durable immediately and survives crashes.
    Immediate,
    /// Completing a write is a separate transition, and a crash may keep or lose pending writes.
    Pending,
}

/// The condition for stopping a search early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StopCondition {
    /// Stop when any *always* property is violated.
    FirstViolation,
    /// Stop when every *always* property is violated and every *sometimes* property has an example.
    AllTriggered,
}

/// The reason a search did not visit every state within its budgets.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum IncompleteReason {
    /// The stop condition was met.
    Found,
    /// A path reached the depth limit.
    Depth,
    /// A state exceeded the limit on in-flight messages.
    Messages,
    /// The limit on unique states was reached.
    States,
    /// The memory limit was reached.
    Memory,
    /// A machine read its clock, which does not advance during a search.
    Clock,
    /// A machine used a random delay as a value, and the search tries only one.
    Randomness,
    /// The caller cancelled the search.
    Stopped,
}
