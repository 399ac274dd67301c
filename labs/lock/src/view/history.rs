//! The recent history that the diagram shows: who held the lock, who believed that they did, and which
//! request the counter last rejected.

use std::collections::VecDeque;

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination::Zxid;
use faultscope_protocol::lock::{Lock, Note, RESOURCE, SERVICE, Stable};

use crate::{Node, Step, World, query};

/// The number of finished spans kept.
const MAX_FINISHED_SPANS: usize = 128;

/// The state of a client during a span.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SpanKind {
    /// The service considered it the holder.
    Granted,
    /// It believed that it held the lock.
    Believed,
    /// It was paused.
    Frozen,
}

/// An interval on the diagram's timeline.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimelineInterval {
    pub(super) kind: SpanKind,
    pub(super) client: NodeId,
    pub(super) token: Option<u64>,
    pub(super) from_us: u64,
    /// The end time in microseconds, or `u64::MAX` while that is unknown.
    pub(super) until_us: u64,
}

/// A request that the counter rejected.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rejection {
    client: NodeId,
    pub(super) token: u64,
    /// The highest token that the counter had seen at the time.
    pub(super) highest_token: u64,
}

/// Recent spans and the counter's last rejection.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    finished: VecDeque<TimelineInterval>,
    open: Vec<TimelineInterval>,
    /// The start of the first span, in microseconds.
    pub(super) first_us: Option<u64>,
    /// The version of the coordination service's state from which the open grants were derived.
    zxid: Option<Zxid>,
    /// The last request that the counter rejected, until its client's next write.
    pub(super) rejected: Option<Rejection>,
    /// Whether the author of the last write that the counter accepted had lost the lock by then.
    pub(super) is_last_write_late: bool,
    /// The number of increments last seen on the counter's disk.
    flushed_increments: u64,
    /// The number of increments lost with the counter's disk, of which the counter itself knows nothing.
    pub(super) erased_increments: u64,
}

impl History {
    /// Returns the recent spans of one kind.
    pub(super) fn spans(&self, kind: SpanKind) -> impl Iterator<Item = &TimelineInterval> + Clone {
        self.finished.iter().chain(&self.open).filter(move |span| span.kind == kind)
    }

    /// Closes the open spans of `kind` that are not in `current`, and opens the new ones. If `client` is
    /// given, only its spans are closed.
    fn update(
        &mut self,
        kind: SpanKind,
        client: Option<NodeId>,
        current: &[(NodeId, Option<u64>)],
        at_us: u64,
    ) {
        let has_ended = |span: &TimelineInterval| {
            span.kind == kind
                && client.is_none_or(|client| client == span.client)
                && !current.contains(&(span.client, span.token))
        };
        for span in self.open.iter().filter(|span| has_ended(span)) {
            self.finished.push_bounded(
                TimelineInterval { until_us: at_us.min(span.until_us), ..*span },
                MAX_FINISHED_SPANS,
            );
        }
        self.open.retain(|span| !has_ended(span));
        for &(client, token) in current {
            if !self.open.iter().any(|span| span.kind == kind && span.client == client) {
                self.first_us.get_or_insert(at_us);
                self.open.push(TimelineInterval { kind, client, token, from_us: at_us, until_us: u64::MAX });
            }
        }
    }

    fn record_grants(&mut self, world: World<'_>, at_us: u64) {
        let token = query::granted_token(world);
        let mut grants: Vec<_> = query::grantees(world).into_iter().map(|client| (client, token)).collect();
        let durable = query::durable_grant(world).filter(|grant| grants.is_empty() && grant.until_us > at_us);
        grants.extend(durable.iter().map(|grant| (grant.client, grant.token)));
        self.update(SpanKind::Granted, None, &grants, at_us);
        // A store that is down takes no step when its lease ends, so the end is recorded in advance.
        for span in
            self.open.iter_mut().filter(|span| span.kind == SpanKind::Granted && span.until_us > at_us)
        {
            span.until_us = durable.as_ref().map_or(u64::MAX, |grant| grant.until_us);
        }
    }

    fn record_counter(&mut self, node: Node<'_>) {
        if let Some(Stable::Resource(disk)) = node.durable() {
            self.flushed_increments = disk.acknowledged;
        } else if node.status == Status::Down {
            self.erased_increments += std::mem::take(&mut self.flushed_increments);
        }
    }

    fn record_note(&mut self, world: World<'_>, note: &Note) {
        match *note {
            Note::Fenced { owner, token, highest_token } => {
                self.rejected = Some(Rejection { client: owner.client, token, highest_token });
            }
            Note::Accepted { owner, .. } => {
                self.rejected.take_if(|last| last.client == owner.client);
                self.is_last_write_late = !query::grantees(world).contains(&owner.client);
            }
            _ => {}
        }
    }
}

impl faultscope_sim::History<Lock> for History {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if node.id.is_client() {
            let holding = query::as_client(node).filter(|client| client.holding.is_some());
            let belief = holding.map(|client| (node.id, client.token));
            self.update(SpanKind::Believed, Some(node.id), belief.as_slice(), step.at_us);
            let pause = (node.status == Status::Paused).then_some((node.id, None));
            return self.update(SpanKind::Frozen, Some(node.id), pause.as_slice(), step.at_us);
        }
        if node.role() == RESOURCE {
            self.record_counter(node);
            return step.notes().for_each(|note| self.record_note(world, note));
        }
        if node.role() == SERVICE {
            // Most steps of the service are heartbeats, so list its znodes only when they may have changed.
            let zxid = query::newest_state(world).map(|state| state.zxid);
            if std::mem::replace(&mut self.zxid, zxid) == zxid {
                return;
            }
        }
        self.record_grants(world, step.at_us);
    }
}
