//! The timers for which a transfer waits, each with what it will do.

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{PARTICIPANT, Params, Phase, Rule, Variant};

use crate::strings::{self, timer_name};
use crate::{Node, World, query};

/// The height of a timer's line, in pixels.
const LINE_HEIGHT: f64 = 16.0;
/// The number of message delays after which an answer is overdue. No transfer without faults waits that long.
const OVERDUE_DELAYS: u64 = 4;

/// Draws each server's timer that is overdue, above a participant or below any other node. Draw the nodes first.
pub(super) fn draw(diagram: &mut Diagram<'_>, world: World<'_>) {
    if diagram.is_step_by_step() {
        return;
    }
    let overdue_us = OVERDUE_DELAYS * world.network().latency.range_us.end;
    for node in world.servers().filter(|node| node.status == Status::Up) {
        let Some((placement, params)) = diagram.placement(node.id).zip(node.params()) else { continue };
        let is_blocked = query::blocked_transaction(world, node).is_some();
        let shown = node.timers().find_map(|timer| {
            let name = node.timer_name(timer);
            let countdown =
                diagram.countdown(node.id, name).filter(|it| is_blocked || it.elapsed_us > overdue_us)?;
            Some((countdown, effect(node, params, name, is_blocked)?))
        });
        let Some((countdown, text)) = shown else { continue };
        let body = placement.bounds;
        let y = if node.role() == PARTICIPANT { body.y - LINE_HEIGHT - 2.0 } else { body.bottom() + 3.0 };
        let (line, text) = (Rect { y, height: LINE_HEIGHT, ..body }, diagram.localize(text));
        if diagram.is_free(line) {
            diagram.part("timers", |diagram| diagram.widgets(node.id).countdown(line, countdown, &[text]));
        }
    }
}

/// Returns what a node does when its timer with this name fires, unless that is nothing or routine.
fn effect(node: Node<'_>, params: &Params, name: &str, is_blocked: bool) -> Option<LocalizedText> {
    let is_collecting = || {
        let coordinator = node.machine().and_then(|machine| machine.as_coordinator());
        coordinator.is_some_and(|it| it.transactions.values().any(|txn| txn.phase == Phase::Collecting))
    };
    Some(match (name, params.variant) {
        (timer_name::INQUIRY, Variant::OnePhase) => strings::TIMER_ABORTS,
        (timer_name::INQUIRY, _) if node.role() == PARTICIPANT && !params.is_enabled(Rule::UncertainAsks) => {
            strings::TIMER_ABORTS
        }
        (timer_name::INQUIRY, _) if is_blocked => strings::TIMER_ASKS_AGAIN,
        (timer_name::INQUIRY, _) => strings::TIMER_ASKS,
        (timer_name::COLLECTING_STATES, _) => strings::TIMER_STOPS_WAITING,
        (timer_name::VOTE_TIMEOUT, Variant::PaxosCommit) => strings::TIMER_NEW_BALLOT,
        (timer_name::VOTE_TIMEOUT, Variant::OnePhase) => strings::TIMER_STOPS_WAITING,
        (timer_name::VOTE_TIMEOUT, _) if !is_collecting() => strings::TIMER_STOPS_WAITING,
        (timer_name::VOTE_TIMEOUT, _) if !params.is_enabled(Rule::CommitOnAllYes) => strings::TIMER_COMMITS,
        (timer_name::VOTE_TIMEOUT, _) if params.is_enabled(Rule::VoteTimeout) => strings::TIMER_ABORTS,
        (timer_name::RESEND_COMMIT | timer_name::RESEND_ABORT, _) => strings::TIMER_RESENDS,
        _ => return None,
    })
}
