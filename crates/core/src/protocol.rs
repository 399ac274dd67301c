//! The protocol state machine trait: each input produces a state transition and an ordered list of effects.

use std::fmt::Debug;
use std::hash::Hash;
use std::ops::Range;
use std::sync::Arc;

use faultscope_derive::{Command, Note, Reply};
use serde::Serialize;

use crate::NodeId;
use crate::rules::CitedRules;
use crate::shape::Shape;

/// A value that is cloned, compared and hashed purely by content.
///
/// Use fixed-width integers only: `usize` hashes and prints differently on wasm32.
pub trait PlainData: Clone + Debug + Eq + Hash + Send + Sync + 'static {}

impl<T: Clone + Debug + Eq + Hash + Send + Sync + 'static> PlainData for T {}

/// A message from one node to another. Usually [derived](derive@crate::Message).
pub trait Message: PlainData + Serialize {
    /// The fields that it can have.
    const BODY: Shape = Shape::Unknown;

    /// Returns the message's conventional name, such as `RequestVote`. Must match its serde variant name.
    fn name(&self) -> &'static str;
    /// Returns whether this is a response to another message. Diagrams draw responses as hollow shapes.
    fn is_reply(&self) -> bool;
}

/// The key by which a node sets and cancels a timer. Usually [derived](derive@crate::Timer).
pub trait Timer: PlainData + Ord + Serialize {
    /// Returns the timer's conventional name, such as `election timeout`.
    fn name(&self) -> &'static str;
}

/// An operation submitted to a node by a client workload or by the user. Usually [derived](derive@crate::Command).
pub trait Command: PlainData + Serialize {
    /// The fields that it can have.
    const BODY: Shape = Shape::Unknown;

    /// Returns the operation's name, such as `write`.
    fn name(&self) -> &'static str;
}

/// The outcome of a command, as recorded in an operation history.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Outcome {
    /// The command took effect.
    Ok,
    /// The command did not take effect and never will.
    Fail,
    /// The outcome is indeterminate: the command may take effect at any later time, or never.
    Info,
}

/// The response to a command. Usually [derived](derive@crate::Reply).
pub trait Reply: PlainData + Serialize {
    /// The fields that it can have.
    const BODY: Shape = Shape::Unknown;

    /// Returns the outcome of the command.
    fn outcome(&self) -> Outcome;
}

/// A trace event emitted by a state machine, such as a decision, a role change or an applied rule. Usually
/// [derived](derive@crate::Note).
///
/// # Examples
///
/// ```
/// use faultscope_core::Note;
///
/// faultscope_core::rules! { switchable { Majority = "majority", } descriptive {} }
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, Note)]
/// enum Election {
///     #[note(decision, cites(Majority))]
///     BecameLeader { term: u64 },
///     #[note(name = if *is_granted { "voted" } else { "refused vote" })]
///     Answered { is_granted: bool },
/// }
///
/// let won = Election::BecameLeader { term: 1 };
/// assert_eq!((won.name(), won.is_decision()), ("became leader", true));
/// assert_eq!(won.rules().ids(), ["majority"]);
/// assert_eq!(Election::Answered { is_granted: false }.name(), "refused vote");
/// ```
pub trait Note: PlainData + Serialize {
    /// The fields that it can have.
    const BODY: Shape = Shape::Unknown;

    /// Returns a short name, such as `became leader`.
    fn name(&self) -> &'static str;
    /// Returns every name that [`Note::name`] can return.
    fn names() -> Vec<&'static str>
    where
        Self: Sized;
    /// Returns the protocol rules that were applied, most relevant first. See [`cite!`](crate::cite).
    fn rules(&self) -> CitedRules {
        CitedRules::NONE
    }
    /// Returns whether the note records a final decision: an elected leader, a commit, an abort or a chosen
    /// value.
    fn is_decision(&self) -> bool {
        false
    }
    /// Returns whether the note is excluded from the run's fingerprint because it only restates the node's
    /// state. Such notes can be added to a protocol without invalidating existing links.
    fn is_unhashed(&self) -> bool {
        false
    }
}

/// An empty type for protocols that have no commands, replies or notes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Command, Reply, Note)]
pub enum Uninhabited {}

/// A protocol state machine. A value is the volatile state of one node and is dropped when the node crashes.
///
/// All nodes of a world share one implementing type. Roles (server, client, coordinator) are variants of that
/// type, selected from the [`NodeConfig`].
///
/// # Examples
///
/// A server that sends a heartbeat to its peers every 100 ms and counts those it receives:
///
/// ```
/// use faultscope_core::{Effects, Input, Message, Protocol, Timer, Uninhabited};
/// use serde::Serialize;
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Message)]
/// pub struct Heartbeat;
///
/// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Timer)]
/// pub struct Tick;
///
/// #[derive(Clone, Debug, PartialEq, Eq, Hash)]
/// pub struct Server {
///     pub received: u64,
/// }
///
/// impl Protocol for Server {
///     type Message = Heartbeat;
///     type Timer = Tick;
///     type Command = Uninhabited;
///     type Reply = Uninhabited;
///     type Note = Uninhabited;
///     type Params = ();
///     type Stable = ();
///
///     fn boot(_stable: (), fx: &mut Effects<'_, Self>) -> Self {
///         fx.set_timer(Tick, 100_000);
///         Self { received: 0 }
///     }
///
///     fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
///         match input {
///             Input::Timer(Tick) => {
///                 for peer in fx.node_config().peers() {
///                     fx.send(peer, Heartbeat);
///                 }
///                 fx.set_timer(Tick, 100_000);
///             }
///             Input::Message { .. } => self.received += 1,
///             Input::Command { body, .. } => match body {},
///         }
///     }
/// }
/// ```
pub trait Protocol: PlainData {
    /// The messages exchanged between nodes.
    type Message: Message;
    /// The keys of a node's timers.
    type Timer: Timer;
    /// The operations that clients and the user can submit.
    type Command: Command;
    /// The responses to commands.
    type Reply: Reply;
    /// The trace events that nodes emit.
    type Note: Note;
    /// The parameters shared by all nodes of a run: timeouts, sizes and the variant.
    type Params: PlainData + Default;
    /// The durable state, which survives a crash.
    type Stable: PlainData + Default;

    /// Starts a node from its durable state, which is the default value until a write is durable. See
    /// [`Effects::is_restart`].
    fn boot(stable: Self::Stable, fx: &mut Effects<'_, Self>) -> Self;

    /// Handles one input. Must not fail or panic for any input.
    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>);

    /// Estimates the heap bytes that this state does not share with `later`, a later state of the same node.
    ///
    /// The simulator keeps fewer snapshots of large states. It allows 2 KB for every node, so only protocols whose
    /// settings can exceed that need to override this method.
    fn unshared_bytes(&self, _later: &Self) -> usize {
        0
    }

    /// Returns how much of its quota a node that runs untrusted code has used, over all its starts.
    ///
    /// A quota protects the host and is not part of the simulated node, so a crash or a lost disk does not reset it.
    fn used_quota(&self) -> u32 {
        0
    }

    /// Starts a node like [`Protocol::boot`], given its [`Protocol::used_quota`] when it last crashed, or 0.
    fn boot_with_quota(stable: Self::Stable, _used_quota: u32, fx: &mut Effects<'_, Self>) -> Self {
        Self::boot(stable, fx)
    }
}

/// An input to a state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Input<P: Protocol> {
    /// A message from another node.
    Message {
        /// The sender.
        from: NodeId,
        /// The message payload.
        body: P::Message,
    },
    /// An expired timer, which is no longer set.
    Timer(P::Timer),
    /// A command from a client workload or from the user.
    Command {
        /// The operation id, echoed in the matching [`Effect::Reply`].
        op: u64,
        /// The requested operation.
        body: P::Command,
    },
}

/// A side effect requested by a state machine. Effects are applied in order.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Effect<P: Protocol> {
    /// Sends a message once all earlier forced writes are durable.
    Send {
        /// The recipient, which may be the sender itself.
        to: NodeId,
        /// The message payload.
        body: P::Message,
    },
    /// Sets a timer, replacing any existing deadline.
    SetTimer {
        /// The timer to set.
        timer: P::Timer,
        /// The delay in microseconds, measured on the node's local clock.
        after_us: u64,
    },
    /// Cancels a timer if it is set.
    CancelTimer(P::Timer),
    /// Writes the entire durable state to disk.
    Persist {
        /// The state that the node recovers after a crash, once this write is durable.
        stable: P::Stable,
        /// Whether the write is a barrier: later sends, replies and notes are held back until it is durable.
        force: bool,
    },
    /// Responds to a command.
    Reply {
        /// The operation id of the command.
        op: u64,
        /// The response payload.
        body: P::Reply,
    },
    /// Emits a trace event.
    Note(P::Note),
}

/// The static configuration of a node: its identity, the initial cluster and the protocol parameters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeConfig<S> {
    /// The id of this node.
    pub id: NodeId,
    /// The node's role, as numbered by the lab. Always 0 in single-role protocols.
    pub role: u8,
    /// The initial servers in id order. Includes this node, unless it is a client or joined later.
    pub servers: Arc<[NodeId]>,
    /// The clients of the run, in id order.
    pub clients: Arc<[NodeId]>,
    /// The 0-based index of the node's rack or site.
    pub zone: u16,
    /// The protocol parameters.
    pub params: Arc<S>,
}

impl<S> NodeConfig<S> {
    /// Returns the initial servers other than this node.
    pub fn peers(&self) -> impl Iterator<Item = NodeId> + use<'_, S> {
        self.servers.iter().copied().filter(|&peer| peer != self.id)
    }
}

/// Supplies a node's clock and randomness. Implemented by the simulator, the state-space search and the tests.
pub trait Environment {
    /// Returns the node's wall-clock time in microseconds. The clock may be offset, drift or jump, also to
    /// before the start of the run, where it is negative. The magnitude is at most [`crate::MAX_READING_US`].
    fn now_us(&mut self) -> i64;
    /// Returns the part of [`Self::now_us`] that comes from setting the clock, in microseconds.
    fn clock_offset_us(&self) -> i64 {
        0
    }
    /// Samples a timer delay from the half-open `range_us`. A state-space search does not branch on the result.
    fn delay_us(&mut self, label: &'static str, range_us: Range<u64>) -> u64;
    /// Returns a value in `0..count`. A simulation picks one at random, and a state-space search tries each.
    /// `count` is small and non-zero.
    fn choose(&mut self, label: &'static str, count: u32) -> u32;
    /// Returns whether the node has crashed before. See [`Effects::is_restart`].
    fn is_restart(&self) -> bool;
    /// Returns whether the node's disk has never been wiped. See [`Effects::has_original_disk`].
    fn has_original_disk(&self) -> bool {
        true
    }
}

/// A predicate for whether a timer's deadline passed before the current input, by the node's monotonic clock.
type DeadlineCheck<'a, P> = &'a dyn Fn(&<P as Protocol>::Timer) -> bool;

/// The context for handling one input. Collects effects and gives access to the node's config, clock and
/// randomness.
pub struct Effects<'a, P: Protocol> {
    node_config: &'a NodeConfig<P::Params>,
    env: &'a mut dyn Environment,
    effects: &'a mut Vec<Effect<P>>,
    is_past_deadline: DeadlineCheck<'a, P>,
}

impl<'a, P: Protocol> Effects<'a, P> {
    /// Creates a context that appends effects to `effects`.
    pub fn new(
        node_config: &'a NodeConfig<P::Params>,
        env: &'a mut dyn Environment,
        effects: &'a mut Vec<Effect<P>>,
    ) -> Self {
        Self { node_config, env, effects, is_past_deadline: &|_| false }
    }

    /// Sets the predicate that reports whether a timer's deadline passed before this input, for nodes that
    /// run late.
    pub fn with_overdue(self, is_past_deadline: &'a dyn Fn(&P::Timer) -> bool) -> Self {
        Self { is_past_deadline, ..self }
    }

    /// Returns the node's static configuration.
    pub fn node_config(&self) -> &'a NodeConfig<P::Params> {
        self.node_config
    }

    /// Returns the protocol parameters.
    pub fn params(&self) -> &'a P::Params {
        &self.node_config.params
    }

    /// Returns the id of this node.
    pub fn id(&self) -> NodeId {
        self.node_config.id
    }

    /// Returns the node's wall-clock time in microseconds, which is negative if the clock was set back to before the
    /// start of the run. Storing this value makes a state machine unsuitable for state-space search.
    pub fn now_us(&mut self) -> i64 {
        self.env.now_us()
    }

    /// Returns the part of [`Self::now_us`] that comes from setting the clock, in microseconds. Only for emulating an
    /// operating system's monotonic clock: no real node knows how wrong its clock is.
    pub fn clock_offset_us(&self) -> i64 {
        self.env.clock_offset_us()
    }

    /// Returns whether the node is restarting after a crash. Only for use in [`Protocol::boot`].
    ///
    /// An empty disk does not mean that the cluster is new, because a node can crash before its first write is
    /// durable. Real systems are told by their operator, who passes a bootstrap option at the first launch only.
    pub fn is_restart(&self) -> bool {
        self.env.is_restart()
    }

    /// Returns whether the disk has never been wiped. Only for use in [`Protocol::boot`], to load data that the
    /// parameters place on the disk before the run. A real node cannot tell a wiped disk from a new one.
    pub fn has_original_disk(&self) -> bool {
        self.env.has_original_disk()
    }

    /// Returns whether `timer` is past its deadline on the monotonic clock but its expiry has not been
    /// handled yet.
    ///
    /// A paused or slow node may handle a message that arrived after its lease ended before it handles the
    /// lease timer. Check this before any action that depends on a deadline, such as granting a request or
    /// serving a read under a lease. If the timer is overdue, cancel it and run its expiry handler:
    ///
    /// ```text
    /// if fx.is_overdue(&Timer::Lease) {
    ///     fx.cancel_timer(Timer::Lease);
    ///     return self.on_lease_end(fx);
    /// }
    /// ```
    ///
    /// No clock value enters the state, so the state machine remains searchable. Time does not advance during
    /// a search: a timer is overdue only if it was overdue when the search began, and the expiry of any other
    /// timer is a separate transition. A `true` result must therefore trigger only what the timer's expiry
    /// would.
    ///
    /// Returns `false` for a timer that is not set, is due at exactly this instant, or was set or cancelled
    /// while handling the current input.
    pub fn is_overdue(&self, timer: &P::Timer) -> bool {
        is_overdue(timer, self.effects, self.is_past_deadline)
    }

    /// Samples a timer delay from the half-open `range_us`. Returns the start of an empty range.
    pub fn delay_us(&mut self, label: &'static str, range_us: Range<u64>) -> u64 {
        if range_us.is_empty() { range_us.start } else { self.env.delay_us(label, range_us) }
    }

    /// Makes a nondeterministic choice in `0..count`. Returns 0 if `count` is at most 1.
    pub fn choose(&mut self, label: &'static str, count: u32) -> u32 {
        if count <= 1 { 0 } else { self.env.choose(label, count) }
    }

    /// Sends `body` to `to` once all earlier forced writes are durable.
    pub fn send(&mut self, to: NodeId, body: P::Message) {
        self.effects.push(Effect::Send { to, body });
    }

    /// Sets `timer` to expire in `after_us` microseconds, replacing any existing deadline.
    pub fn set_timer(&mut self, timer: P::Timer, after_us: u64) {
        self.effects.push(Effect::SetTimer { timer, after_us });
    }

    /// Cancels `timer`, if it is set.
    pub fn cancel_timer(&mut self, timer: P::Timer) {
        self.effects.push(Effect::CancelTimer(timer));
    }

    /// Persists `stable` and holds back later sends, replies and notes until it is durable.
    pub fn persist_forced(&mut self, stable: P::Stable) {
        self.persist(stable, true);
    }

    /// Persists `stable` in the background. Nothing waits for the write, and a crash may lose it.
    pub fn persist_lazily(&mut self, stable: P::Stable) {
        self.persist(stable, false);
    }

    /// Persists `stable`, as a barrier if `force` is set.
    pub fn persist(&mut self, stable: P::Stable, force: bool) {
        self.effects.push(Effect::Persist { stable, force });
    }

    /// Responds to the command with id `op`.
    pub fn reply(&mut self, op: u64, body: P::Reply) {
        self.effects.push(Effect::Reply { op, body });
    }

    /// Emits a trace event.
    pub fn note(&mut self, note: P::Note) {
        self.effects.push(Effect::Note(note));
    }

    /// Runs an inner state machine and maps each of its effects to an effect of the outer one.
    ///
    /// Use this to layer protocols, such as a lock on top of a coordination service.
    pub fn embed<I: Protocol, R>(
        &mut self,
        node_config: &NodeConfig<I::Params>,
        run: impl FnOnce(&mut Effects<'_, I>) -> R,
        map: impl Fn(Effect<I>) -> Effect<P>,
    ) -> R {
        let mut inner = Vec::new();
        let (effects, is_past_deadline) = (&*self.effects, self.is_past_deadline);
        // Map a dummy cancellation to find the outer key of an inner timer.
        let is_inner_past_deadline = |timer: &I::Timer| match map(Effect::CancelTimer(timer.clone())) {
            Effect::CancelTimer(timer) => is_overdue(&timer, effects, is_past_deadline),
            _ => false,
        };
        let mut fx = Effects {
            node_config,
            env: &mut *self.env,
            effects: &mut inner,
            is_past_deadline: &is_inner_past_deadline,
        };
        let result = run(&mut fx);
        self.effects.extend(inner.into_iter().map(map));
        result
    }
}

/// Returns whether `timer` is past its deadline and no effect in `effects` sets or cancels it.
fn is_overdue<P: Protocol>(
    timer: &P::Timer,
    effects: &[Effect<P>],
    is_past_deadline: DeadlineCheck<'_, P>,
) -> bool {
    let changes_timer = |effect: &Effect<P>| match effect {
        Effect::SetTimer { timer: other, .. } | Effect::CancelTimer(other) => other == timer,
        _ => false,
    };
    is_past_deadline(timer) && !effects.iter().any(changes_timer)
}
