//! An adapter that runs a `Protocol` as Stateright actors, using Stateright's network, timers, crashes and
//! checker.
//!
//! It is independent of Faultscope's search and simulator.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use faultscope_core::{Effect, Effects, Environment, Input, NodeConfig, NodeId, Protocol};
use stateright::actor::{
    Actor, ActorModel, ActorModelAction, ActorModelState, Id, LossyNetwork, Network, Out, model_timeout,
};
use stateright::{Checker, Expectation, Model, Property};

/// An actor for one node, with the commands to submit after its first boot.
#[derive(Clone)]
pub(crate) struct ProtocolActor<P: Protocol> {
    pub(crate) node_config: Arc<NodeConfig<P::Params>>,
    pub(crate) commands: Vec<(u64, P::Command)>,
    /// All node ids, indexed by Stateright id.
    pub(crate) nodes: Arc<[NodeId]>,
}

/// An actor's state machine (`None` while crashed) and its unanswered commands.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct ActorState<P> {
    machine: Option<P>,
    pending_ops: BTreeSet<u64>,
}

struct DeterministicEnv;

impl Environment for DeterministicEnv {
    fn now_us(&mut self) -> i64 {
        panic!("the protocol must not read its clock")
    }
    fn delay_us(&mut self, _: &'static str, range_us: Range<u64>) -> u64 {
        range_us.start
    }
    fn choose(&mut self, label: &'static str, _: u32) -> u32 {
        panic!("the protocol must not make the random choice {label}")
    }
    fn is_restart(&self) -> bool {
        panic!("the protocol must not distinguish a restart from its first boot")
    }
}

impl<P: Protocol> ProtocolActor<P> {
    fn id_of(&self, node: NodeId) -> Id {
        let index =
            self.nodes.iter().position(|&known| known == node).expect("the node should be part of the run");
        Id::from(index)
    }

    fn with_effects<R>(
        &self,
        out: &mut Out<Self>,
        pending_ops: &mut BTreeSet<u64>,
        run: impl FnOnce(&mut Effects<'_, P>) -> R,
    ) -> R {
        let mut effects = Vec::new();
        let result = run(&mut Effects::new(&self.node_config, &mut DeterministicEnv, &mut effects));
        for effect in effects {
            match effect {
                Effect::Send { to, body } => out.send(self.id_of(to), body),
                Effect::SetTimer { timer, .. } => out.set_timer(timer, model_timeout()),
                Effect::CancelTimer(timer) => out.cancel_timer(timer),
                Effect::Persist { stable, .. } => out.save(stable),
                Effect::Reply { op, .. } => {
                    pending_ops.remove(&op);
                }
                Effect::Note(_) => {}
            }
        }
        result
    }

    fn handle(&self, state: &mut Cow<'_, ActorState<P>>, input: Input<P>, out: &mut Out<Self>) {
        let mut next = state.as_ref().clone();
        let ActorState { machine, pending_ops } = &mut next;
        let Some(machine) = machine else { return };
        self.with_effects(out, pending_ops, |fx| machine.handle(input, fx));
        // Stateright treats any mutable borrow as a state change.
        if next != **state {
            *state.to_mut() = next;
        }
    }
}

impl<P: Protocol> Actor for ProtocolActor<P> {
    type Msg = P::Message;
    type Timer = P::Timer;
    type State = ActorState<P>;
    type Storage = P::Stable;
    type Random = ();

    fn on_start(&self, _: Id, storage: &Option<P::Stable>, out: &mut Out<Self>) -> ActorState<P> {
        let mut pending_ops = BTreeSet::new();
        let stable = storage.clone().unwrap_or_default();
        let mut machine = self.with_effects(out, &mut pending_ops, |fx| P::boot(stable, fx));
        if storage.is_none() {
            for (op, body) in self.commands.clone() {
                pending_ops.insert(op);
                self.with_effects(out, &mut pending_ops, |fx| {
                    machine.handle(Input::Command { op, body }, fx);
                });
            }
        }
        ActorState { machine: Some(machine), pending_ops }
    }

    fn on_msg(
        &self,
        _: Id,
        state: &mut Cow<'_, ActorState<P>>,
        source: Id,
        body: P::Message,
        out: &mut Out<Self>,
    ) {
        let from = self.nodes[usize::from(source)];
        self.handle(state, Input::Message { from, body }, out);
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<'_, ActorState<P>>, timer: &P::Timer, out: &mut Out<Self>) {
        self.handle(state, Input::Timer(timer.clone()), out);
    }
}

/// The fault model, in addition to message delivery and timers.
#[derive(Clone, Copy, Default)]
pub(crate) struct FaultModel {
    pub(crate) drops: bool,
    pub(crate) max_down: usize,
    pub(crate) fifo: bool,
}

/// An actor model that discards a crashed actor's volatile state, which Stateright would otherwise include in
/// the hash.
#[derive(Clone)]
pub(crate) struct ClusterModel<P: Protocol<Message: Ord>>(ActorModel<ProtocolActor<P>>);

impl<P: Protocol<Message: Ord>> ClusterModel<P> {
    pub(crate) fn new(actors: Vec<ProtocolActor<P>>, faults: FaultModel) -> Self {
        let lossy = if faults.drops { LossyNetwork::Yes } else { LossyNetwork::No };
        let network =
            if faults.fifo { Network::new_ordered([]) } else { Network::new_unordered_nonduplicating([]) };
        let model = ActorModel::new((), ()).actors(actors).init_network(network);
        Self(model.lossy_network(lossy).max_crashes(faults.max_down))
    }

    /// Returns the numbers of unique and generated states within `depth` transitions, by breadth-first
    /// search.
    ///
    /// Stateright's depth counts states rather than transitions.
    pub(crate) fn count_states(self, depth: Option<u32>) -> (u64, u64) {
        let mut checker = self.checker();
        if let Some(depth) = depth {
            checker = checker.target_max_depth(depth as usize + 1);
        }
        let checker = checker.spawn_bfs().join();
        (checker.unique_state_count() as u64, checker.state_count() as u64)
    }
}

impl<P: Protocol<Message: Ord>> Model for ClusterModel<P> {
    type State = ActorModelState<ProtocolActor<P>>;
    type Action = ActorModelAction<P::Message, P::Timer, ()>;

    fn init_states(&self) -> Vec<Self::State> {
        self.0.init_states()
    }

    fn actions(&self, state: &Self::State, actions: &mut Vec<Self::Action>) {
        self.0.actions(state, actions);
    }

    fn next_state(&self, last: &Self::State, action: Self::Action) -> Option<Self::State> {
        let affected = match action {
            ActorModelAction::Crash(id) | ActorModelAction::Recover(id) => Some(usize::from(id)),
            _ => None,
        };
        let mut next = self.0.next_state(last, action)?;
        if let Some(index) = affected {
            let machine = next.actor_states[index].machine.clone().filter(|_| !next.crashed[index]);
            // Pending commands belong to the caller and survive the crash.
            let pending_ops = last.actor_states[index].pending_ops.clone();
            next.actor_states[index] = Arc::new(ActorState { machine, pending_ops });
        }
        Some(next)
    }

    /// Returns a trivial property, without which the checker would stop immediately.
    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property { expectation: Expectation::Always, name: "nothing", condition: |_, _| true }]
    }
}
