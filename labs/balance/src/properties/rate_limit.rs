//! Monitors of the rate at which balancers forward new requests. They never read a limiter's allowance.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Command, LimiterKind, Note, Params, WINDOW_US};

use crate::strings::evidence;
use crate::{Step, World, query};

const SECOND_US: u64 = 1_000_000;

/// The requests admitted since `start_us`, over the interval that comes closest to exceeding a limit.
#[derive(Clone, Copy, Default, Hash)]
pub(super) struct BusiestInterval {
    start_us: i64,
    length_us: u64,
    count: u64,
}

impl BusiestInterval {
    /// Adds a request at `now_us`, and returns whether the interval now exceeds what `kind` guarantees.
    fn add(&mut self, now_us: i64, kind: LimiterKind, params: &Params) -> bool {
        let earned = |length_us: u64| length_us.saturating_mul(params.limit_per_s.into()) / SECOND_US;
        self.length_us = now_us.abs_diff(self.start_us);
        let is_over = match kind {
            LimiterKind::FixedWindow => now_us.div_euclid(WINDOW_US) != self.start_us.div_euclid(WINDOW_US),
            // Once the rate covers the earlier requests, any interval is closer to the bound without them.
            LimiterKind::TokenBucket => self.count <= earned(self.length_us),
        };
        if is_over || self.count == 0 {
            *self = Self { start_us: now_us, ..Self::default() };
        }
        self.count += 1;
        let refill = if kind == LimiterKind::TokenBucket { earned(self.length_us) } else { 0 };
        self.count > u64::from(kind.capacity(params)) + refill
    }
}

fn forwards_new_request(step: Step<'_>) -> bool {
    step.notes().any(|note| matches!(note, Note::Picked { .. }))
}

/// Checks each limiter's own guarantee on its balancer's clock. The count starts again when the balancer restarts,
/// its clock is set or its limiter is replaced.
pub(super) fn within_limit(
    intervals: &mut VecMap<NodeId, BusiestInterval>,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    if let Some(Action::Clock { node, .. } | Action::StepClock { node, .. }) = &step.action {
        intervals.remove(node);
    }
    let Some(node) = step.node.and_then(|id| world.node(id)) else { return Observation::NotApplicable };
    if step.kind == StepKind::Restart || matches!(step.command(), Some(Command::Limit { .. })) {
        intervals.remove(&node.id);
    }
    let (Some(limiter), Some(params), true) =
        (query::limiter(node), node.params(), forwards_new_request(step))
    else {
        return Observation::NotApplicable;
    };
    let interval = intervals.entry(node.id).or_default();
    if !interval.add(node.clock.wall_us(step.at_us), limiter.kind, params) {
        return Observation::Held;
    }
    let ms = interval.length_us.div_ceil(1_000);
    Observation::violated(evidence::WithinLimit { balancer: &node.id, count: &interval.count, ms: &ms })
}

/// Detects when all balancers together exceed the token bucket's bound in true time, whatever the reason.
pub(super) fn over_rate(interval: &mut BusiestInterval, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(params) = world.params().filter(|_| forwards_new_request(step)) else {
        return Observation::NotApplicable;
    };
    if !interval.add(step.at_us.cast_signed(), LimiterKind::TokenBucket, params) {
        return Observation::NotApplicable;
    }
    let ms = interval.length_us.div_ceil(1_000);
    Observation::witnessed(evidence::OverRate { count: &interval.count, ms: &ms })
}
