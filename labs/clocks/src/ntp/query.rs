//! Reads of the nodes' clocks and measurements, shared by the monitors and the view.

use faultscope_core::NodeId;
use faultscope_protocol::clocks::ntp::{Clock, Measurement, Note, SLEW_PPM};

use super::{Node, Step, World};

/// Returns a node's clock. While the node is down, that is the clock with which it will restart.
pub(super) fn clock(node: Node<'_>) -> Clock {
    let adjusted = node.machine().map(|machine| machine.clock).or_else(|| *node.durable()?);
    adjusted.or_else(|| Some(node.params()?.initial_clock(node.id))).unwrap_or_default()
}

/// Reads a node's wall clock at the virtual time `at_us`.
pub(super) fn wall_us(world: World<'_>, id: NodeId, at_us: u64) -> i64 {
    world.node(id).map_or(0, |node| clock(node).wall_us(node.clock.wall_us(at_us)))
}

/// Returns the result of the exchange that `step` completes, if any.
pub(super) fn measurement(step: Step<'_>) -> Option<Measurement> {
    step.notes().find_map(|note| if let Note::Measured(found) = note { Some(*found) } else { None })
}

/// Returns whether an estimate is within δ/2 of the true offset at t4, allowing for what the client's clock can
/// drift and slew between t1 and t4.
pub(super) fn is_within_bound(world: World<'_>, measurement: Measurement, true_offset_us: i64) -> bool {
    /// Drift, slew and halving are each rounded to a microsecond.
    const ROUNDING_US: i64 = 4;
    let Measurement { sample, offset_us, .. } = measurement;
    let rate_ppm = SLEW_PPM + world.params().map_or(0, |params| i64::from(params.drift_ppm));
    // The client's clock may itself have under-measured the exchange by that rate.
    let drift_us = (sample.t4_us - sample.t1_us).saturating_mul(rate_ppm) / (1_000_000 - rate_ppm);
    (offset_us - true_offset_us).abs() <= sample.delay_us() / 2 + drift_us + ROUNDING_US
}
