//! The causal past and future of a step (Lamport 1978), computed from vector clocks.

use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::units::format_thousands;
use faultscope_sim::StepKind;

use super::TimeWindow;
use crate::run::session::Session;
use crate::run::step_range::StepRange;
use crate::run::vector_clock::{VectorClock, VectorClocks};
use crate::strings;

/// The steps of a window that happened before or after a given step. All others are concurrent with it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CausalCone {
    /// The steps that may have caused the given step.
    pub past: VecSet<u64>,
    /// The steps that the given step may have caused.
    pub future: VecSet<u64>,
}

/// A step and its vector clock.
struct ClockedStep {
    step: u64,
    /// The step's node and that node's clock entry. `None` for events that belong to no node.
    local_time: Option<(NodeId, u64)>,
    clock: Rc<VectorClock>,
}

impl ClockedStep {
    fn happened_before(&self, other: &Self) -> bool {
        self.step != other.step
            && self
                .local_time
                .is_some_and(|(node, count)| other.clock.get(&node).is_some_and(|&seen| seen >= count))
    }
}

/// Computes the causal cone of `step` within `window`. A loss follows from its send and causes nothing.
/// Network faults have an empty cone.
pub fn cone(session: &Session, step: u64, window: TimeWindow) -> CausalCone {
    let span = StepRange::from_times(session, window.from_us, window.until_us);
    let mut clocks = VectorClocks::default();
    let mut clocked = Vec::new();
    // Clocks can start at the window, because earlier messages carry no information about steps inside it.
    session.run().replay(span.first, span.last, |sim_state, step| {
        let clock = clocks.observe(sim_state, step);
        let local_time = step.node.filter(|_| step.kind != StepKind::Lost).map(|node| (node, clock[&node]));
        clocked.push(ClockedStep { step: step.number, local_time, clock });
    });
    let Some(apex) = clocked.iter().find(|clocked| clocked.step == step) else {
        return CausalCone::default();
    };
    let steps = |is_in: &dyn Fn(&ClockedStep) -> bool| {
        clocked.iter().filter(|clocked| is_in(clocked)).map(|clocked| clocked.step).collect()
    };
    CausalCone {
        past: steps(&|other| other.happened_before(apex)),
        future: steps(&|other| apex.happened_before(other)),
    }
}

/// Describes the highlighted step and the size of its causal past and future.
pub fn describe_cone(session: &Session, step: u64, cone: &CausalCone, lang: Lang) -> String {
    let row = session.rows(step, step, lang).pop();
    let node_label = row
        .as_ref()
        .and_then(|row| row.node)
        .map(|node| session.node_name(node, lang) + " ")
        .unwrap_or_default();
    let description = row.map(|row| row.description).unwrap_or_default();
    fill!(
        strings::CAUSAL_CONE,
        lang,
        step = format_thousands(step),
        node = node_label,
        what = description,
        past = format_thousands(cone.past.len() as u64),
        future = format_thousands(cone.future.len() as u64)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::open;

    #[test]
    fn description_includes_step_and_cone_sizes() {
        let mut session = open("ball:again;r1;s7;hold_us=20000").unwrap();
        session.play_ahead(1_000_000, 100_000);
        let window = TimeWindow { from_us: 0, until_us: 1_000_000 };
        let step = session.run().steps_until(500_000);
        let cone = cone(&session, step, window);
        let node = session.run().index()[step as usize - 1].node().unwrap().to_string();
        for lang in Lang::ALL {
            let description = describe_cone(&session, step, &cone, lang);
            for part in
                [step.to_string(), cone.past.len().to_string(), cone.future.len().to_string(), node.clone()]
            {
                assert!(description.contains(&part), "{description} lacks {part}");
            }
        }
    }
}
