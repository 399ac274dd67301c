//! The requests that the adversary adds to the workload, whose own clients are often waiting for a failed server.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::{Probe, ProbeKind};
use faultscope_lab::liveness_timeout_us;
use faultscope_sim::Action;

use super::Adversary;

/// The item for lasting faults. It is the same for every seed, so that some outage hits a server that owns it. All its
/// updates are equal, so that their order does not matter.
pub(super) const RESERVED_ITEM: usize = 0;
/// The number of requests without success after which an item is left alone. The work of checking a history grows
/// exponentially with the requests whose outcome is open.
pub(super) const MAX_OPEN_REQUESTS: usize = 5;

/// A piece of the servers' data, such as a key.
#[derive(Default)]
pub(super) struct Item {
    /// The number of requests that may have changed it.
    version: u64,
    /// The number of requests about it.
    requests: usize,
    /// The operation ids of those that were sent at once.
    ops: Vec<u64>,
    /// The operation id of the latest unconditional update, unless a conditional one has followed.
    latest_write: Option<u64>,
}

/// An item that is never overwritten, so that a server which loses or repeats some of its updates stays wrong.
///
/// It advances by pairs of conditional updates. The first comes one version too early and has no effect, unless it is
/// applied again after the second.
#[derive(Default)]
pub(super) struct Counter {
    pub(super) item: usize,
    /// The operation ids of its updates.
    ops: Vec<u64>,
}

impl Adversary<'_> {
    /// Returns the action that sends a request about an item, unless there are no clients.
    pub(super) fn command(&mut self, server: NodeId, item: usize, kind: ProbeKind) -> Option<Action> {
        let node = *self.execution.run.config().clients.first()?;
        let Item { version, latest_write, .. } = self.items[item];
        // The alternative expects the version before the latest, which is futile if the latest is known to be there.
        let is_known = item != RESERVED_ITEM && item == self.counter.item
            || self.is_mixed() && latest_write.is_some_and(|op| self.traffic.successes.contains(&op));
        let is_alternative = self.draws.one_in(2) && !(kind == ProbeKind::Conditional && is_known);
        self.items[item].version += u64::from(kind != ProbeKind::Query && item != RESERVED_ITEM);
        self.items[item].requests += 1;
        let probe = Probe { server, kind, item: item as u64, version, is_alternative };
        Some(Action::Command { node, tokens: (self.task.probe)(probe, &self.trial.settings) })
    }

    /// Sends a request about an item, and returns its operation id.
    pub(super) fn probe(&mut self, server: NodeId, item: usize, kind: ProbeKind) -> Option<u64> {
        let command = self.command(server, item, kind)?;
        self.act(command);
        self.items[item].ops.extend(self.traffic.latest_request);
        if kind != ProbeKind::Query {
            self.items[item].latest_write = self.traffic.latest_request.filter(|_| kind == ProbeKind::Update);
        }
        self.traffic.latest_request
    }

    /// Sends the next update of the [`Counter`]. Begins a new one if the outcome of the last is unknown.
    pub(super) fn count(&mut self, server: NodeId) -> Option<u64> {
        self.counter.ops.retain(|op| !self.traffic.refusals.contains(op));
        if self.counter.ops.last().is_none_or(|op| !self.traffic.successes.contains(op)) {
            self.counter = Counter { item: self.new_item(), ops: Vec::new() };
            // Other requests go to the newest item.
            self.new_item();
        }
        let (item, count) = (self.counter.item, self.counter.ops.len() as u64);
        self.items[item].version = count / 2 + 2 * (count % 2);
        let op =
            self.probe(server, item, if count == 0 { ProbeKind::Update } else { ProbeKind::Conditional });
        self.counter.ops.extend(op);
        op
    }

    pub(super) fn new_item(&mut self) -> usize {
        self.items.push(Item::default());
        self.items.len() - 1
    }

    /// Returns an item that can take several more requests without success: often the newest, or else a new one.
    pub(super) fn settled_item(&mut self) -> usize {
        let newest = self.items.len() - 1;
        let is_settled = newest != RESERVED_ITEM && self.items[newest].requests <= self.successes(newest) + 1;
        if is_settled && !self.draws.one_in(4) { newest } else { self.new_item() }
    }

    /// Sends a request about the [current item](Self::current_item).
    pub(super) fn request(&mut self, server: NodeId, kind: ProbeKind) -> Option<u64> {
        let item = self.current_item();
        self.probe(server, item, kind)
    }

    /// Returns the newest item, or a new one if too many requests about that have not succeeded.
    pub(super) fn current_item(&mut self) -> usize {
        let newest = self.items.len() - 1;
        if self.items[newest].requests >= self.successes(newest) + MAX_OPEN_REQUESTS {
            self.items.push(Item::default());
        }
        self.items.len() - 1
    }

    fn successes(&self, item: usize) -> usize {
        self.items[item].ops.iter().filter(|op| self.traffic.successes.contains(*op)).count()
    }

    /// Changes the newest item or a new one. A later update of the same item would hide the loss of this one.
    pub(super) fn update(&mut self, server: NodeId) -> Option<u64> {
        if self.draws.one_in(self.updates_per_item) {
            self.items.push(Item::default());
        } else if self.draws.one_in(3) {
            return self.request(server, ProbeKind::Conditional);
        }
        self.request(server, ProbeKind::Update)
    }

    /// Waits for a reply as long as a healthy cluster may need.
    pub(super) fn await_reply(&mut self, op: Option<u64>) {
        self.await_replies(&[op]);
    }

    fn await_replies(&mut self, ops: &[Option<u64>]) {
        self.wait_for(3 * self.round_trip_us + self.round_trip_us / 2, &mut |adversary, _| {
            ops.iter().flatten().all(|&op| !adversary.traffic.is_pending(op))
        });
    }

    /// Sends each kind of request until `is_done`, or for the liveness timeout. They go to the leader if no other server
    /// need serve them, and otherwise to the servers in turn. If that takes long, they go to all, so that no program
    /// fails because the wrong server was asked.
    pub(super) fn request_until(&mut self, is_done: &dyn Fn(&Self) -> bool) {
        let start_us = self.now_us;
        let timeout_us = liveness_timeout_us(self.trial.variant, &self.trial.settings);
        self.items.push(Item::default());
        for turn in 0.. {
            if self.now_us >= start_us + timeout_us || self.is_over() || is_done(self) {
                break;
            }
            let kinds = ProbeKind::ALL.len();
            let leader = self.traffic.leader.filter(|_| self.task.search.only_leader_serves);
            let server = leader.unwrap_or(self.servers[(turn + turn / kinds) % self.servers.len()]);
            let is_late = self.now_us > start_us + timeout_us / 4;
            let recipients = if is_late { self.servers.clone() } else { vec![server] };
            let ops =
                Vec::from_iter(recipients.iter().map(|&it| self.request(it, ProbeKind::ALL[turn % kinds])));
            self.await_replies(&ops);
            if let Some(index) =
                ops.iter().position(|op| op.is_some_and(|op| self.traffic.successes.contains(&op)))
            {
                if is_late && leader.is_some() {
                    self.traffic.leader = Some(recipients[index]);
                }
            } else {
                // Backing off keeps the run short if the program never recovers.
                self.wait(self.round_trip_us + (self.now_us - start_us) / 8);
            }
        }
    }

    /// Reads every item about which a request has succeeded, or whose latest write was refused.
    pub(super) fn audit(&mut self) {
        let mut query = None;
        for item in 0..self.items.len() {
            let is_refused =
                self.items[item].latest_write.is_some_and(|op| self.traffic.refusals.contains(&op));
            if is_refused || self.successes(item) > 0 {
                let server = self
                    .traffic
                    .leader
                    .filter(|_| self.has_leader || self.task.search.only_leader_serves)
                    .unwrap_or_else(|| self.any_server());
                query = self.probe(server, item, ProbeKind::Query);
                self.wait(self.round_trip_us / 3);
            }
        }
        self.await_reply(query);
    }
}
