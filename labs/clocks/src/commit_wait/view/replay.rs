//! Simulates the shown exchange again with commit wait toggled, for comparison.

use std::sync::Arc;

use faultscope_core::{DisabledRules, signed_us};
use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::commit_wait::{COMMENT_SERVER, POST_SERVER, Params, Rule, Server};
use faultscope_sim::{ActionTime, LatencyDistribution, NetworkConfig, SimConfig};

use super::history::{Exchange, Transaction};
use crate::commit_wait::World;
use crate::commit_wait::strings::command;

/// A time that no exchange reaches, but a timer can: about four years.
const NEVER_US: u64 = 1 << 47;
/// Two boots, three actions, a message and two waits, with a margin.
const MAX_STEPS: u64 = 16;

/// Returns what two fresh servers do with the same post, clock errors and latency, but without other faults. The
/// replay keeps pace with `shown` until that has a comment, and is complete from then on.
pub(super) fn with_wait_toggled(world: World<'_>, shown: &Exchange, now_us: u64) -> Exchange {
    let mut replayed = Exchange::default();
    let Some((post, params)) = shown.post.zip(world.params()) else { return replayed };
    let set_clock = |node: NodeId, transaction: Option<Transaction>| {
        let wall_us = world.node(node).map(|node| node.clock).unwrap_or_default().wall_us(now_us);
        let (interval, at_us) = transaction
            .map_or((params.true_time(node, wall_us), signed_us(now_us)), |read| {
                (read.interval, read.started_us)
            });
        Action::StepClock { node, by_us: interval.clock_us() - params.true_time(node, at_us).clock_us() }
    };
    let actions = [
        set_clock(POST_SERVER, shown.post),
        set_clock(COMMENT_SERVER, shown.comment),
        Action::Fire { node: POST_SERVER, index: 0 },
    ];
    // At time 0, the servers would not have booted yet.
    let time = ActionTime { at_us: post.started_us.unsigned_abs().max(1), after_steps: 0 };
    let actions = actions.map(|action| ScheduledAction { time, action });
    let mut run = Run::new(Arc::new(config(world, params, latency_us(world, shown))), actions.into());
    let until_us = if shown.comment.is_some() { NEVER_US - 1 } else { now_us };
    run.play_with_observer(until_us, MAX_STEPS, |state, step| {
        replayed.record((&state.world).into(), step.into());
    });
    replayed
}

/// Returns the time from the post's commit to the comment, or the shortest latency until that is known.
fn latency_us(world: World<'_>, shown: &Exchange) -> u64 {
    match shown.post.and_then(|post| post.ended_us).zip(shown.comment) {
        Some((sent_us, comment)) => comment.started_us.abs_diff(sent_us),
        None => world.network().latency.range_us.start,
    }
}

fn config(world: World<'_>, params: &Params, latency_us: u64) -> SimConfig {
    let without = DisabledRules(params.without.0 ^ (1 << Rule::CommitWait as u8));
    let params = Params { without, post_interval_us: NEVER_US, is_automatic: true, ..params.clone() };
    let latency = Latency { distribution: LatencyDistribution::Uniform, range_us: latency_us..latency_us };
    SimConfig {
        factory: Arc::new(TypedFactory::<Server>::new(params, command::parse_listed)),
        network: NetworkConfig { latency, loss_ppm: 0, duplicate_ppm: 0, reorder_ppm: 0, fifo: false },
        manual: false,
        properties: Vec::new(),
        ..world.config().clone()
    }
}
