//! Vector clocks (Fidge 1988, Mattern 1989), which capture the happened-before relation between steps.

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_sim::{SimState, Step, StepKind};

/// The number of steps of each node in an event's causal past.
pub type VectorClock = VecMap<NodeId, u64>;

/// The vector clocks of all nodes, computed by replaying a run from the start.
#[derive(Clone, Debug, Default)]
pub struct VectorClocks {
    nodes: VecMap<NodeId, Rc<VectorClock>>,
    /// The clock attached to each in-flight message.
    messages: VecMap<u64, Rc<VectorClock>>,
}

impl VectorClocks {
    /// Processes `step`, given the state after it, and returns the step's clock.
    pub fn observe(&mut self, sim_state: &SimState, step: &Step) -> Rc<VectorClock> {
        let received = step.message.and_then(|id| self.messages.get(&id)).cloned();
        let clock = match (step.kind, step.node) {
            (StepKind::Lost, _) => received.unwrap_or_default(),
            (_, None) => Rc::default(),
            (_, Some(node)) => self.merge_and_tick(node, received.filter(|_| step.kind == StepKind::Deliver)),
        };
        for sent in &step.sent {
            self.messages.insert(sent.id, clock.clone());
        }
        // A duplicated message arrives twice under the same id.
        if let Some(id) = step.message.filter(|&id| sim_state.world.message_in_flight(id).is_none()) {
            self.messages.remove(&id);
        }
        clock
    }

    fn merge_and_tick(&mut self, node: NodeId, received: Option<Rc<VectorClock>>) -> Rc<VectorClock> {
        let mut clock = self.nodes.get(&node).map(|known| (**known).clone()).unwrap_or_default();
        for (&other, &count) in received.iter().flat_map(|received| received.iter()) {
            let known = clock.entry(other).or_default();
            *known = (*known).max(count);
        }
        *clock.entry(node).or_default() += 1;
        let clock = Rc::new(clock);
        self.nodes.insert(node, clock.clone());
        clock
    }
}
