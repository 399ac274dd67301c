//! Typed views of a world in which every node runs the protocol `P`.
//!
//! A view is a `Copy` wrapper around a reference. It dereferences to the type-erased value and adds accessors
//! that return `P`'s own types. In a world that runs another protocol, those accessors find nothing.

use std::marker::PhantomData;
use std::ops::Deref;

use faultscope_core::{NodeId, Protocol};
use serde::Serialize;
use serde_json::Value;

use crate::hash::StableHasher;
use crate::monitor::{Monitor, MonitorState, Observation, Property, PropertyKind};
use crate::names::PropertyId;
use crate::network::InFlightMessage;
use crate::node::Node;
use crate::type_erasure::{Payload, SYMMETRY_SUPPORTED};
use crate::world::{PendingCommand, SentMessage, Step, StepKind, World};

/// A reference to a type-erased `T` that belongs to a run of the protocol `P`.
pub struct TypedRef<'a, T, P> {
    erased: &'a T,
    protocol: PhantomData<fn() -> P>,
}

/// A [`World`] whose nodes run `P`.
pub type TypedWorld<'a, P> = TypedRef<'a, World, P>;
/// A [`Node`] that runs `P`.
pub type TypedNode<'a, P> = TypedRef<'a, Node, P>;
/// A [`Step`] of a world whose nodes run `P`.
pub type TypedStep<'a, P> = TypedRef<'a, Step, P>;

impl<'a, T, P> From<&'a T> for TypedRef<'a, T, P> {
    fn from(erased: &'a T) -> Self {
        Self { erased, protocol: PhantomData }
    }
}

impl<T, P> Clone for TypedRef<'_, T, P> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T, P> Copy for TypedRef<'_, T, P> {}

impl<'a, T, P> Deref for TypedRef<'a, T, P> {
    // The target is the reference, so that borrows of `T` can outlive the view.
    type Target = &'a T;

    fn deref(&self) -> &&'a T {
        &self.erased
    }
}

/// A message or command with its typed body. Dereferences to the envelope `T`.
pub struct TypedEnvelope<'a, T, B> {
    envelope: &'a T,
    /// The protocol's message or command.
    pub body: &'a B,
}

/// A message in flight with its typed body.
pub type InFlight<'a, M> = TypedEnvelope<'a, InFlightMessage, M>;

impl<'a, M: 'static> InFlight<'a, M> {
    /// Returns the message with its body, or `None` if that has another type.
    pub fn new(envelope: &'a InFlightMessage) -> Option<Self> {
        Some(Self { envelope, body: envelope.body.get()? })
    }
}

impl<T, B> Deref for TypedEnvelope<'_, T, B> {
    type Target = T;

    fn deref(&self) -> &T {
        self.envelope
    }
}

impl<'a, P: Protocol> TypedWorld<'a, P> {
    /// Returns the servers, then the clients.
    pub fn nodes(self) -> impl Iterator<Item = TypedNode<'a, P>> {
        self.erased.nodes().map(TypedRef::from)
    }

    /// Returns the servers in numeric order.
    pub fn servers(self) -> impl ExactSizeIterator<Item = TypedNode<'a, P>> {
        self.erased.servers().map(TypedRef::from)
    }

    /// Returns the clients in numeric order.
    pub fn clients(self) -> impl ExactSizeIterator<Item = TypedNode<'a, P>> {
        self.erased.clients().map(TypedRef::from)
    }

    /// Looks up a node by id.
    pub fn node(self, id: NodeId) -> Option<TypedNode<'a, P>> {
        self.erased.node(id).map(TypedRef::from)
    }

    /// Returns the protocol parameters, or `None` if there is no server.
    pub fn params(self) -> Option<&'a P::Params> {
        self.erased.params()
    }

    /// Returns the messages in flight.
    pub fn messages_in_flight(self) -> impl Iterator<Item = InFlight<'a, P::Message>> {
        self.erased.messages_in_flight().filter_map(InFlight::new)
    }

    /// Returns the commands that await a reply, with their operation ids.
    pub fn pending_commands(
        self,
    ) -> impl Iterator<Item = (u64, TypedEnvelope<'a, PendingCommand, P::Command>)> {
        let pending = self.erased.pending_commands();
        pending
            .filter_map(|(op, envelope)| Some((op, TypedEnvelope { envelope, body: envelope.body.get()? })))
    }
}

impl<'a, P: Protocol> TypedNode<'a, P> {
    /// Returns the volatile protocol state, or `None` while the node is down.
    pub fn machine(self) -> Option<&'a P> {
        self.erased.machine()
    }

    /// Returns the protocol parameters.
    pub fn params(self) -> Option<&'a P::Params> {
        self.erased.params()
    }

    /// Returns the state that would survive a crash, if any.
    pub fn durable(self) -> Option<&'a P::Stable> {
        self.erased.durable()
    }

    /// Returns the most recently written stable state, which may not be durable yet.
    pub fn newest_stable(self) -> Option<&'a P::Stable> {
        self.erased.newest_stable()
    }
}

impl<'a, P: Protocol> TypedStep<'a, P> {
    /// Returns the notes that the step emitted.
    pub fn notes(self) -> impl DoubleEndedIterator<Item = &'a P::Note> {
        self.erased.notes.iter().filter_map(Payload::get)
    }

    /// Returns the messages that the step sent.
    pub fn sent(self) -> impl Iterator<Item = TypedEnvelope<'a, SentMessage, P::Message>> {
        self.erased
            .sent
            .iter()
            .filter_map(|envelope| Some(TypedEnvelope { envelope, body: envelope.body.get()? }))
    }

    /// Returns the message that the step concerns, whether or not it was delivered.
    pub fn message_body(self) -> Option<&'a P::Message> {
        self.erased.body.as_ref()?.get()
    }

    /// Returns the message of a [`StepKind::Deliver`] step.
    pub fn delivered(self) -> Option<&'a P::Message> {
        self.body_if(StepKind::Deliver)
    }

    /// Returns the command of a [`StepKind::Command`] step.
    pub fn command(self) -> Option<&'a P::Command> {
        self.body_if(StepKind::Command)
    }

    /// Returns the reply of a [`StepKind::Reply`] step.
    pub fn reply(self) -> Option<&'a P::Reply> {
        self.body_if(StepKind::Reply)
    }

    fn body_if<B: 'static>(self, kind: StepKind) -> Option<&'a B> {
        self.erased.body.as_ref().filter(|_| self.kind == kind)?.get()
    }
}

/// A function that updates a monitor's state `S` after a step of the protocol `P`.
pub type ObserveFn<S, P> = fn(&mut S, TypedWorld<'_, P>, TypedStep<'_, P>) -> Observation;

/// A function that implements [`Monitor::unfinished_since_us`] for a monitor's state `S`.
pub type UnfinishedFn<S, P> = fn(&S, TypedWorld<'_, P>) -> Option<u64>;

/// A monitor of the protocol `P`, built from a state and an observation function.
#[derive(Clone)]
pub struct TypedMonitor<S, P> {
    state: S,
    observe_fn: ObserveFn<S, P>,
    serializer: Option<fn(&S) -> Value>,
    unfinished_fn: Option<UnfinishedFn<S, P>>,
}

impl<S: MonitorState, P: Protocol> TypedMonitor<S, P> {
    /// Creates a monitor with the given initial state.
    pub fn boxed(state: S, observe_fn: ObserveFn<S, P>) -> Box<dyn Monitor> {
        Box::new(Self { state, observe_fn, serializer: None, unfinished_fn: None })
    }

    /// Creates a liveness monitor that reports work as pending only once it is overdue.
    pub fn with_grace_period(
        state: S,
        observe_fn: ObserveFn<S, P>,
        unfinished_fn: UnfinishedFn<S, P>,
    ) -> Box<dyn Monitor> {
        Box::new(Self { state, observe_fn, serializer: None, unfinished_fn: Some(unfinished_fn) })
    }

    /// Creates a monitor that supports symmetry reduction. The serialiser must emit the entire state, with
    /// each node id as a standalone string.
    pub fn with_serializer(
        state: S,
        observe_fn: ObserveFn<S, P>,
        serializer: fn(&S) -> Value,
    ) -> Box<dyn Monitor> {
        Box::new(Self {
            state,
            observe_fn,
            serializer: SYMMETRY_SUPPORTED.then_some(serializer),
            unfinished_fn: None,
        })
    }
}

impl<S: MonitorState + Serialize, P: Protocol> TypedMonitor<S, P> {
    /// Creates a monitor that supports symmetry reduction through its state's `Serialize` impl, which must
    /// emit the entire state, with each node id as a standalone string.
    pub fn serializable(state: S, observe_fn: ObserveFn<S, P>) -> Box<dyn Monitor> {
        Self::with_serializer(state, observe_fn, |state| match serde_json::to_value(state) {
            Ok(value) => value,
            Err(error) => unreachable!("monitor state should serialise to JSON: {error}"),
        })
    }
}

impl<S: MonitorState, P: Protocol> Monitor for TypedMonitor<S, P> {
    fn observe(&mut self, world: &World, step: &Step) -> Observation {
        (self.observe_fn)(&mut self.state, world.into(), step.into())
    }

    fn unfinished_since_us(&self, world: &World) -> Option<u64> {
        self.unfinished_fn?(&self.state, world.into())
    }

    fn clone_box(&self) -> Box<dyn Monitor> {
        Box::new(self.clone())
    }

    fn hash_into(&self, hasher: &mut StableHasher) {
        self.state.hash(hasher);
    }

    fn is_stateless(&self) -> bool {
        size_of::<S>() == 0
    }

    fn symmetry_json(&self) -> Option<Value> {
        Some(self.serializer?(&self.state))
    }
}

impl PropertyId {
    /// Creates an invariant from its monitor's initial state and observation function.
    pub fn always<S: MonitorState, P: Protocol>(self, state: S, observe: ObserveFn<S, P>) -> Property {
        Property::new(self, PropertyKind::Always, TypedMonitor::boxed(state, observe))
    }

    /// Creates a liveness property whose obligation exists from the start. Its monitor must report
    /// [`Observation::Pending`] as soon as the property stops holding.
    pub fn eventually<S: MonitorState, P: Protocol>(self, state: S, observe: ObserveFn<S, P>) -> Property {
        Property::new(self, PropertyKind::Eventually, TypedMonitor::boxed(state, observe))
    }

    /// Creates a liveness property that has no obligation until a request is made. Its monitor may wait until work is
    /// overdue before it reports [`Observation::Pending`], so `unfinished` must say when the oldest such work arose.
    pub fn eventually_on_request<S: MonitorState, P: Protocol>(
        self,
        state: S,
        observe: ObserveFn<S, P>,
        unfinished: UnfinishedFn<S, P>,
    ) -> Property {
        let monitor = TypedMonitor::with_grace_period(state, observe, unfinished);
        let mut property = Property::new(self, PropertyKind::Eventually, monitor);
        property.had_obligation = false;
        property
    }

    /// Creates a reachability property.
    pub fn sometimes<S: MonitorState, P: Protocol>(self, state: S, observe: ObserveFn<S, P>) -> Property {
        Property::new(self, PropertyKind::Sometimes, TypedMonitor::boxed(state, observe))
    }
}
