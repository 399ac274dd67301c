//! Rival requests about one item, whose servers advance one round of messages at a time.
//!
//! A partition gives all rounds of a request the same majority. Here each round reaches its own, as in Drăgoi et al.
//! (OOPSLA 2020), and its other messages are late. An update is stalled half-way, overtaken, and then resumed.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::coding_task::ProbeKind::{self, Conditional, Query, Update};
use faultscope_sim::{Action, MessageId};

use super::Adversary;
use super::requests::MAX_OPEN_REQUESTS;
use super::traffic::Event;
use crate::FaultLevel;

/// The number of rounds in which a request should finish, with a retry or two.
const ALL_ROUNDS: u64 = 6;
/// The requests that overtake the stalled update. A query and an update show if it takes effect twice, and two
/// observations show if the first has relied on a minority.
const RIVALS: [&[ProbeKind]; 8] = [
    &[Update],
    &[Update],
    &[Conditional],
    &[Conditional],
    &[Query],
    &[Query, Update],
    &[Query, Query],
    &[Conditional, Query],
];

/// A request of the current duel. While it is pending, whatever its server sends is held, except for answers.
pub(super) struct Contender {
    server: NodeId,
    /// Its operation id, unless the server has restarted since.
    op: Option<u64>,
    /// The server's latest messages, until they are let through.
    round: Vec<MessageId>,
}

impl Adversary<'_> {
    /// Plays one duel, and reads its item before and after the late messages arrive.
    pub(super) fn play_duel(&mut self) {
        let (item, has_restarts) = self.begin_duel();
        if !self.draws.one_in(4) {
            // A conditional update succeeds only if the value is known.
            self.enter(item, Update, ALL_ROUNDS, None);
        }
        let kind = if self.draws.one_in(2) { Update } else { Conditional };
        let rounds = self.draws.choose(&[0, 1, 1, 1, 1, 1, 2]).unwrap_or(1);
        let first = self.enter(item, kind, rounds, None);
        let (rivals, mut rival) = (self.draws.choose(&RIVALS).unwrap_or_default(), first);
        for (index, &kind) in rivals.iter().enumerate() {
            // Of two rivals, the earlier should meet the stalled update, and the later should not.
            let avoided = match index + 1 < rivals.len() {
                true => self.shuffle(self.peers(first)).pop(),
                false => (index > 0 || self.draws.one_in(2)).then_some(first),
            };
            let is_stalled = rivals.len() == 1 && avoided.is_some() && self.draws.one_in(2);
            let rounds = if is_stalled { 1 } else { ALL_ROUNDS };
            rival = self.enter(item, kind, rounds, avoided);
        }
        if has_restarts {
            let spares_first = !self.draws.one_in(4);
            self.restart_idle_servers((!spares_first).then_some(first));
        }
        if self.draws.one_in(4) {
            self.await_retry(first);
            self.pass_rounds(first, 1, Some(rival));
        } else {
            self.release(&|message| message.from == first && message.to != rival);
            self.wait(self.round_trip_us / 2);
        }
        if self.draws.one_in(2) {
            self.pass_rounds(first, ALL_ROUNDS, None);
        }
        self.pass_rounds(rival, ALL_ROUNDS, Some(first));
        if has_restarts && self.draws.one_in(3) {
            self.restart_idle_servers(None);
        }
        let avoided = self.draws.choose(&[rival, rival, first]);
        let reader = self.enter(item, Query, ALL_ROUNDS, avoided);
        if self.draws.one_in(2) {
            self.release(&|_| true);
            self.pass_rounds(first, ALL_ROUNDS, None);
            self.enter(item, Query, ALL_ROUNDS, Some(reader));
        }
        self.end_duel();
    }

    /// Gives a server the surplus answers to one request during its next, perhaps after a rival's update. If it restarts
    /// before each, any number that it keeps only in memory is the same for both.
    pub(super) fn replay_answers(&mut self) {
        let (item, has_restarts) = self.begin_duel();
        let server = self.any_server();
        if has_restarts {
            self.restart_and_wait(&[server]);
        }
        // Queries may have messages of their own.
        let has_queries = self.draws.one_in(3);
        self.enter_at(server, item, if has_queries { Query } else { Update });
        self.pass_rounds(server, ALL_ROUNDS, None);
        self.release(&|message| message.from == server);
        let mut answers = Vec::new();
        self.wait_for(self.round_trip_us / 4, &mut |adversary, event| {
            for &answer in event.sent.iter().filter(|message| message.to == server) {
                adversary.hold(answer);
                answers.push(answer);
            }
            false
        });
        if has_queries {
            // Otherwise an update that waits for all servers would reach this one.
            self.separate(self.peers(server));
        }
        if has_queries || !self.draws.one_in(3) {
            self.enter(item, Update, ALL_ROUNDS, Some(server));
        }
        self.heal();
        if has_restarts {
            self.restart_and_wait(&[server]);
        }
        let (kind, rounds) =
            (self.draws.choose(&ProbeKind::ALL).unwrap_or(Update), self.draws.in_range(0..2));
        self.enter_at(server, item, if has_queries { Query } else { kind });
        self.pass_rounds(server, rounds, None);
        self.release(&|message| answers.contains(&message));
        self.wait(self.round_trip_us * 2 / 3);
        self.pass_rounds(server, ALL_ROUNDS, None);
        self.enter(item, Query, ALL_ROUNDS, Some(server));
        self.end_duel();
    }

    /// Restarts the other servers as soon as an update has succeeded, and reads it through them.
    pub(super) fn restart_acceptors(&mut self) {
        let (item, _) = self.begin_duel();
        let server = self.enter(item, Update, ALL_ROUNDS, None);
        self.separate(self.peers(server));
        self.restart_and_wait(&self.peers(server));
        self.enter(item, Query, ALL_ROUNDS, Some(server));
        self.end_duel();
    }

    /// Makes every member of a quorum lose a round of an update of one item, which must not stay blocked.
    pub(super) fn abandon_updates(&mut self) {
        self.heal();
        let (item, rounds) = (self.new_item(), self.draws.in_range(0..2));
        if self.level >= FaultLevel::Partitions {
            let server = self.any_server();
            self.connect(server);
        }
        for server in self.shuffle(self.quorum.clone()).into_iter().take(MAX_OPEN_REQUESTS) {
            self.enter_at(server, item, Update);
            self.pass_rounds(server, rounds, None);
        }
        self.contenders.clear();
        self.drop_held();
        self.demand_service(item, Query);
    }

    /// Repairs the network. Returns the duel's item, and whether servers should restart.
    fn begin_duel(&mut self) -> (usize, bool) {
        self.heal();
        self.release(&|_| true);
        (self.settled_item(), self.level == FaultLevel::Crashes && self.draws.one_in(2))
    }

    fn end_duel(&mut self) {
        self.contenders.clear();
        if self.draws.one_in(2) {
            self.drop_held();
        }
        self.release(&|_| true);
    }

    /// Holds the messages with which a step advances a contender.
    pub(super) fn stall(&mut self, node: NodeId, event: &Event) {
        let sent: Vec<MessageId> = event.sent.iter().copied().filter(|message| message.to != node).collect();
        let contender = self.contender_at(node).filter(|_| !event.is_answer && !sent.is_empty());
        if let Some(index) = contender {
            sent.iter().for_each(|&message| self.hold(message));
            // The announcement of a result stays held, because it would repair what the other servers have forgotten.
            if !event.has_replied {
                self.contenders[index].round = sent;
            }
        }
    }

    /// Returns the index of a server's pending request.
    fn contender_at(&self, server: NodeId) -> Option<usize> {
        self.contenders
            .iter()
            .rposition(|it| it.server == server && it.op.is_some_and(|op| self.traffic.is_pending(op)))
    }

    /// Sends a request to a server, if possible an idle one other than `avoided`, and lets some of its rounds through.
    /// Returns that server.
    fn enter(&mut self, item: usize, kind: ProbeKind, rounds: u64, avoided: Option<NodeId>) -> NodeId {
        let mut servers = self.shuffle(self.servers.clone());
        sort_by_key(&mut servers, |&it| Some(it) == avoided || self.contender_at(it).is_some());
        let server = servers[0];
        self.enter_at(server, item, kind);
        self.pass_rounds(server, rounds, avoided);
        server
    }

    fn enter_at(&mut self, server: NodeId, item: usize, kind: ProbeKind) {
        let op = self.probe(server, item, kind);
        self.contenders.push(Contender { server, op, round: Vec::new() });
    }

    /// Lets up to `count` rounds of a server's request reach a bare majority, if possible without `avoided`.
    fn pass_rounds(&mut self, server: NodeId, count: u64, avoided: Option<NodeId>) {
        let mut peers = self.shuffle(self.peers(server));
        let retry_us = 6 * self.round_trip_us;
        for _ in 0..count {
            self.await_round(server, retry_us);
            let Some(index) = self.contender_at(server) else { return };
            let round = std::mem::take(&mut self.contenders[index].round);
            if round.is_empty() {
                return;
            }
            if self.draws.one_in(8) {
                self.release(&|message| message.to == server);
            }
            if !self.draws.one_in(4) {
                peers.reverse();
            }
            sort_by_key(&mut peers, |peer| Some(*peer) == avoided || !self.quorum.contains(peer));
            let excluded = &peers[self.servers.len() / 2..];
            self.release(&|message| round.contains(&message) && !excluded.contains(&message.to));
            if !self.await_round(server, 2 * self.round_trip_us) {
                self.release(&|message| round.contains(&message));
            }
        }
        self.await_round(server, self.round_trip_us);
    }

    /// Leaves a server's latest round held until it times out, and sends another.
    fn await_retry(&mut self, server: NodeId) {
        if let Some(index) = self.contender_at(server) {
            self.contenders[index].round.clear();
            self.await_round(server, self.election_timeout_us / 4);
        }
    }

    /// Waits until a server has sent its next round or has no request. Returns whether that took less than `max_us`.
    fn await_round(&mut self, server: NodeId, max_us: u64) -> bool {
        self.wait_until(max_us, &|adversary| {
            adversary.contender_at(server).is_none_or(|index| !adversary.contenders[index].round.is_empty())
        })
    }

    /// Restarts the servers that have only answered others, and `busy`, which thereby loses its request.
    fn restart_idle_servers(&mut self, busy: Option<NodeId>) {
        let mut servers = self.servers.clone();
        servers.retain(|&server| Some(server) == busy || self.contender_at(server).is_none());
        self.restart_and_wait(&servers);
    }

    pub(super) fn restart_and_wait(&mut self, servers: &[NodeId]) {
        for contender in &mut self.contenders {
            contender.op.take_if(|_| servers.contains(&contender.server));
        }
        servers.iter().for_each(|&server| self.restart(server));
        self.wait_until(self.round_trip_us, &|adversary| {
            adversary.pending_actions().iter().all(|it| !matches!(it.action, Action::Restart(_)))
        });
    }
}
