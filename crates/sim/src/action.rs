//! External actions on a run (faults, repairs and commands) and their scheduling.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;

use crate::network::{Latency, LinkSelector, MessageId};

/// The point at which an action is applied: a virtual time and a position among the steps at that time.
///
/// The time alone would be ambiguous when an action coincides with an event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ActionTime {
    /// Virtual time in microseconds.
    pub at_us: u64,
    /// The number of steps at `at_us` that precede the action.
    pub after_steps: u32,
}

/// A kind of fault that the nemesis can inject.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FaultKind {
    /// Crashes a server and restarts it later. A random prefix of its pending writes survives.
    Crash,
    /// Crashes a client and restarts it later.
    CrashClient,
    /// Pauses a node and resumes it later.
    Pause,
    /// Partitions the nodes into two groups and heals the partition later.
    Partition,
    /// Blocks one direction between two groups and heals it later.
    OneWayPartition,
    /// Temporarily drops messages on all links.
    Loss,
    /// Temporarily duplicates messages on all links.
    Duplication,
    /// Temporarily raises latency and jitter, so that messages overtake each other.
    Latency,
    /// Temporarily slows down one disk.
    SlowDisk,
    /// Temporarily reorders messages on all links.
    Reordering,
    /// Temporarily adds processing time to each input of a server.
    SlowProcessor,
    /// Temporarily skews a node's clock.
    Clock,
    /// Crashes a server and restarts it later with an empty disk.
    LostDisk,
}

impl FaultKind {
    /// All fault kinds.
    pub const ALL: [Self; 13] = [
        Self::Crash,
        Self::CrashClient,
        Self::Pause,
        Self::Partition,
        Self::OneWayPartition,
        Self::Loss,
        Self::Duplication,
        Self::Latency,
        Self::SlowDisk,
        Self::Reordering,
        Self::SlowProcessor,
        Self::Clock,
        Self::LostDisk,
    ];

    /// The crash-recovery model in an asynchronous, lossy network: every kind but lost disks.
    pub const CRASH_RECOVERY: [Self; 12] = Self::all_except(&[Self::LostDisk]);

    /// The crash-recovery model without client crashes.
    pub const WITHOUT_CLIENTS: [Self; 11] = Self::all_except(&[Self::CrashClient, Self::LostDisk]);

    /// The crash-recovery model with accurate clocks.
    pub const WITHOUT_CLOCKS: [Self; 11] = Self::all_except(&[Self::Clock, Self::LostDisk]);

    /// Returns the `N` kinds that are not `excluded`, in the order of [`Self::ALL`].
    ///
    /// # Panics
    /// Panics if another number of kinds remains. In a constant, this is a compile error.
    pub const fn all_except<const N: usize>(excluded: &[Self]) -> [Self; N] {
        assert!(N + excluded.len() == Self::ALL.len(), "N should be the number of kinds that remain");
        let mut kinds = [Self::Crash; N];
        let (mut index, mut count) = (0, 0);
        // Constant functions cannot use iterators.
        while index < Self::ALL.len() {
            if !Self::ALL[index].is_among(excluded) {
                kinds[count] = Self::ALL[index];
                count += 1;
            }
            index += 1;
        }
        kinds
    }

    const fn is_among(self, kinds: &[Self]) -> bool {
        match kinds {
            [] => false,
            [first, rest @ ..] => *first as u8 == self as u8 || self.is_among(rest),
        }
    }
}

/// An intervention in the world by a user or a script.
///
/// An action that does not apply in the current state, such as restarting a running node, is a no-op step.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// Crashes a node. Its first `keep` pending writes become durable and the rest are lost.
    Crash {
        /// The node to crash.
        node: NodeId,
        /// The number of pending writes that survive.
        keep: u32,
    },
    /// Boots a crashed node from its durable state.
    Restart(NodeId),
    /// Suspends a node. Its clock keeps running.
    Pause(NodeId),
    /// Resumes a paused node.
    Resume(NodeId),
    /// Boots a new server, which must have the next unused number.
    Join(NodeId),
    /// Partitions the network between two groups, in one or both directions.
    Partition {
        /// The first group.
        from: Vec<NodeId>,
        /// The second group. If empty, all nodes outside `from`.
        to: Vec<NodeId>,
        /// Whether only messages from `from` to `to` are blocked.
        one_way: bool,
    },
    /// Heals all partitions.
    Heal,
    /// Heals the partition with the given id.
    HealPartition(u32),
    /// Sets the message latency.
    Latency {
        /// The affected links.
        links: LinkSelector,
        /// The new one-way latency.
        latency: Latency,
    },
    /// Sets the probability of message loss.
    Loss {
        /// The affected links.
        links: LinkSelector,
        /// The probability in parts per million, 0 to 1,000,000.
        probability_ppm: u32,
    },
    /// Sets the probability that a message is delivered twice.
    Duplication {
        /// The affected links.
        links: LinkSelector,
        /// The probability in parts per million, 0 to 1,000,000.
        probability_ppm: u32,
    },
    /// Sets the probability that a message is delayed so that later ones overtake it.
    Reordering {
        /// The affected links.
        links: LinkSelector,
        /// The probability in parts per million, 0 to 1,000,000.
        probability_ppm: u32,
    },
    /// Sets the latency of a node's forced writes.
    Disk {
        /// The affected node.
        node: NodeId,
        /// The inclusive lower bound in microseconds.
        low_us: u64,
        /// The exclusive upper bound in microseconds.
        high_us: u64,
    },
    /// Erases a node's disk. Its in-memory state survives until it crashes.
    Wipe(NodeId),
    /// Sets the offset and drift rate of a node's clock.
    Clock {
        /// The affected node.
        node: NodeId,
        /// The offset from virtual time in microseconds.
        offset_us: i64,
        /// The drift in parts per million; positive is fast.
        rate_ppm: i32,
    },
    /// Steps a node's clock without changing its drift rate.
    StepClock {
        /// The affected node.
        node: NodeId,
        /// The size of the jump in microseconds.
        by_us: i64,
    },
    /// Sets the time a node takes to process each input. Inputs that arrive meanwhile are queued. The range
    /// 0..0 makes processing instantaneous.
    Processor {
        /// The affected node.
        node: NodeId,
        /// The inclusive lower bound in microseconds.
        low_us: u64,
        /// The exclusive upper bound in microseconds.
        high_us: u64,
    },
    /// Applies an action to every node in a zone (a rack or site).
    Zone {
        /// The 0-based zone index; `z1` in a run spec is zone 0.
        zone: u16,
        /// The action to apply to each node.
        node_action: NodeAction,
    },
    /// Resets links, disks, clocks and processors to the run's config.
    Restore,
    /// Repairs every active fault: heals, restores, releases, resumes and restarts.
    RepairAll,
    /// Drops an in-flight message.
    Drop(MessageId),
    /// Holds an in-flight message until it is released.
    Hold(MessageId),
    /// Releases a held message.
    Release(MessageId),
    /// Delivers an in-flight message immediately.
    Deliver(MessageId),
    /// Sends a copy of an in-flight message.
    Duplicate(MessageId),
    /// Postpones the delivery of an in-flight message.
    Delay {
        /// The message to delay.
        message: MessageId,
        /// The additional delay in microseconds.
        by_us: u64,
    },
    /// Fires one of a node's armed timers immediately.
    Fire {
        /// The node that owns the timer.
        node: NodeId,
        /// The 0-based position of the timer in [`crate::Node::timers`].
        index: u32,
    },
    /// Makes a node's oldest pending write durable immediately.
    FinishWrite(NodeId),
    /// Fixes the result of a node's next nondeterministic choice.
    Pick {
        /// The node that will choose.
        node: NodeId,
        /// The value that the choice returns.
        value: u32,
    },
    /// Issues the next command of a client's workload immediately.
    Load(NodeId),
    /// Switches to manual scheduling, in which every delivery, timer and write completion requires an action.
    Manual,
    /// Submits a command to a node.
    Command {
        /// The node that receives the command.
        node: NodeId,
        /// The command name followed by its arguments.
        tokens: Vec<String>,
    },
    /// Sets the order in which a node handles inputs that were queued while it was paused or busy.
    SetInboxOrder {
        /// The affected node.
        node: NodeId,
        /// The new inbox order.
        order: InboxOrder,
    },
    /// Returns to automatic scheduling. Overdue events happen immediately.
    Automatic,
}

/// The order in which a node handles queued inputs.
///
/// Real event loops differ: some run timers before polling sockets (libuv before 1.45), others after (Redis).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum InboxOrder {
    /// Arrival order, for messages and expired timers alike.
    #[default]
    Oldest,
    /// Expired timers first.
    Timers,
    /// Expired timers last.
    Messages,
}

impl InboxOrder {
    /// All inbox orders.
    pub const ALL: [Self; 3] = [Self::Oldest, Self::Timers, Self::Messages];

    /// Returns the keyword used in run specs.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Oldest => "oldest",
            Self::Timers => "timers",
            Self::Messages => "messages",
        }
    }
}

impl Action {
    /// Creates a crash of `node` that none of its pending writes survives.
    pub const fn crash(node: NodeId) -> Self {
        Self::Crash { node, keep: 0 }
    }

    /// Creates a command, written as in a link without its node: `transfer.10.n2.n3`.
    pub fn command(node: NodeId, command: &str) -> Self {
        Self::Command { node, tokens: command.split('.').map(str::to_owned).collect() }
    }

    /// Returns whether the action only issues a command or chooses among normal behaviours, such as which
    /// message arrives next, rather than injecting or repairing a fault.
    pub const fn is_benign(&self) -> bool {
        matches!(
            self,
            Self::Command { .. }
                | Self::Deliver(_)
                | Self::FinishWrite(_)
                | Self::Fire { .. }
                | Self::Load(_)
                | Self::Manual
                | Self::Pick { .. }
        )
    }

    /// Returns the target node, if the action targets a single node.
    pub fn node(&self) -> Option<NodeId> {
        match self {
            Self::Crash { node, .. }
            | Self::Restart(node)
            | Self::Pause(node)
            | Self::Resume(node)
            | Self::Join(node)
            | Self::Wipe(node)
            | Self::Disk { node, .. }
            | Self::Clock { node, .. }
            | Self::StepClock { node, .. }
            | Self::Processor { node, .. }
            | Self::Fire { node, .. }
            | Self::FinishWrite(node)
            | Self::Load(node)
            | Self::Pick { node, .. }
            | Self::SetInboxOrder { node, .. }
            | Self::Command { node, .. } => Some(*node),
            _ => None,
        }
    }

    /// Returns every node that the action refers to.
    pub fn nodes(&self) -> Vec<NodeId> {
        match self {
            Self::Partition { from, to, .. } => from.iter().chain(to).copied().collect(),
            Self::Latency { links, .. }
            | Self::Loss { links, .. }
            | Self::Duplication { links, .. }
            | Self::Reordering { links, .. } => links.nodes(),
            Self::Delay { message: id, .. }
            | Self::Drop(id)
            | Self::Hold(id)
            | Self::Release(id)
            | Self::Deliver(id)
            | Self::Duplicate(id) => vec![id.from, id.to],
            _ => self.node().into_iter().collect(),
        }
    }

    /// Returns the 0-based zones that the action refers to.
    pub fn zones(&self) -> Vec<u16> {
        match self {
            Self::Zone { zone, .. } => vec![*zone],
            Self::Latency { links, .. }
            | Self::Loss { links, .. }
            | Self::Duplication { links, .. }
            | Self::Reordering { links, .. } => links.zones(),
            _ => Vec::new(),
        }
    }

    /// Returns the kind of fault injected, or `None` for repairs and for actions that only hasten or select
    /// something that could have happened anyway.
    ///
    /// Every latency change counts as a fault, because a variant that assumes bounded delay was configured
    /// for the original latency.
    pub fn fault_kind(&self) -> Option<FaultKind> {
        Some(match self {
            Self::Crash { node, .. } if node.is_client() => FaultKind::CrashClient,
            Self::Crash { .. } => FaultKind::Crash,
            Self::Pause(_) => FaultKind::Pause,
            Self::Partition { one_way: false, .. } => FaultKind::Partition,
            Self::Partition { one_way: true, .. } => FaultKind::OneWayPartition,
            Self::Drop(_) => FaultKind::Loss,
            Self::Loss { probability_ppm, .. } if *probability_ppm > 0 => FaultKind::Loss,
            Self::Duplicate(_) => FaultKind::Duplication,
            Self::Duplication { probability_ppm, .. } if *probability_ppm > 0 => FaultKind::Duplication,
            Self::Reordering { probability_ppm, .. } if *probability_ppm > 0 => FaultKind::Reordering,
            Self::Latency { .. } | Self::Hold(_) | Self::Deliver(_) | Self::Delay { .. } => {
                FaultKind::Latency
            }
            Self::Disk { .. } => FaultKind::SlowDisk,
            Self::Wipe(_) => FaultKind::LostDisk,
            Self::Clock { offset_us, rate_ppm, .. } if (*offset_us, *rate_ppm) != (0, 0) => FaultKind::Clock,
            Self::StepClock { by_us, .. } if *by_us != 0 => FaultKind::Clock,
            Self::Processor { high_us, .. } if *high_us > 0 => FaultKind::SlowProcessor,
            Self::Zone { node_action, .. } => return node_action.for_node(NodeId::server(1)).fault_kind(),
            _ => return None,
        })
    }
}

/// An action that can be applied to each node of a zone in turn, at one instant.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum NodeAction {
    /// Crashes running nodes, losing their pending writes.
    Crash,
    /// Restarts crashed nodes.
    Restart,
    /// Pauses running nodes.
    Pause,
    /// Resumes paused nodes.
    Resume,
    /// Erases the nodes' disks.
    Wipe,
    /// Sets the latency of forced writes.
    Disk {
        /// The inclusive lower bound in microseconds.
        low_us: u64,
        /// The exclusive upper bound in microseconds.
        high_us: u64,
    },
    /// Sets the offset and drift rate of the nodes' clocks.
    Clock {
        /// The offset from virtual time in microseconds.
        offset_us: i64,
        /// The drift in parts per million; positive is fast.
        rate_ppm: i32,
    },
    /// Steps the nodes' clocks.
    StepClock {
        /// The size of the jump in microseconds.
        by_us: i64,
    },
    /// Sets the processing time per input.
    Processor {
        /// The inclusive lower bound in microseconds.
        low_us: u64,
        /// The exclusive upper bound in microseconds.
        high_us: u64,
    },
    /// Partitions the zone from all other nodes.
    Partition {
        /// Whether only outgoing messages are blocked.
        one_way: bool,
    },
}

impl NodeAction {
    /// Returns the equivalent action on a single node.
    pub fn for_node(self, node: NodeId) -> Action {
        match self {
            Self::Crash => Action::Crash { node, keep: 0 },
            Self::Restart => Action::Restart(node),
            Self::Pause => Action::Pause(node),
            Self::Resume => Action::Resume(node),
            Self::Wipe => Action::Wipe(node),
            Self::Disk { low_us, high_us } => Action::Disk { node, low_us, high_us },
            Self::Clock { offset_us, rate_ppm } => Action::Clock { node, offset_us, rate_ppm },
            Self::StepClock { by_us } => Action::StepClock { node, by_us },
            Self::Processor { low_us, high_us } => Action::Processor { node, low_us, high_us },
            Self::Partition { one_way } => Action::Partition { from: vec![node], to: Vec::new(), one_way },
        }
    }

    /// Converts a single-node action, or returns `None` if it cannot be applied to a zone.
    pub fn from_action(action: &Action) -> Option<Self> {
        Some(match *action {
            Action::Crash { keep: 0, .. } => Self::Crash,
            Action::Restart(_) => Self::Restart,
            Action::Pause(_) => Self::Pause,
            Action::Resume(_) => Self::Resume,
            Action::Wipe(_) => Self::Wipe,
            Action::Disk { low_us, high_us, .. } => Self::Disk { low_us, high_us },
            Action::Clock { offset_us, rate_ppm, .. } => Self::Clock { offset_us, rate_ppm },
            Action::StepClock { by_us, .. } => Self::StepClock { by_us },
            Action::Processor { low_us, high_us, .. } => Self::Processor { low_us, high_us },
            Action::Partition { one_way, .. } => Self::Partition { one_way },
            _ => return None,
        })
    }
}

/// Sorts actions by scheduled time. The sort is stable.
pub fn sort_by_time(actions: &mut [ScheduledAction]) {
    sort_by_key(actions, |scheduled| scheduled.time);
}

/// An action and the time at which it is applied.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ScheduledAction {
    /// The scheduled time.
    pub time: ActionTime,
    /// The action to apply.
    pub action: Action,
}
