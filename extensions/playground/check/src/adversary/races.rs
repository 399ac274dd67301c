//! The faults for a program without a leader: an update meets a fault or another request, and is then read back.
//!
//! Each reader may get another majority. A value that only some servers hold then shows as reads that disagree.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::ProbeKind;

use super::Adversary;
use super::traffic::Event;
use crate::FaultLevel;

impl Adversary<'_> {
    /// Plays one update, and up to three requests that observe it.
    pub(super) fn play_race(&mut self) {
        if self.draws.one_in(3) {
            self.release(&|_| true);
        }
        if self.draws.one_in(3) {
            self.contend();
        } else {
            self.interrupt();
        }
        for remaining in (0..=self.draws.in_range(0..3)).rev() {
            let server = self.any_server();
            if !self.draws.one_in(4) {
                self.connect(server);
            }
            let is_conditional = remaining > 0 && self.draws.one_in(2);
            let request =
                self.request(server, if is_conditional { ProbeKind::Conditional } else { ProbeKind::Query });
            self.await_reply(request);
        }
    }

    /// Lets the largest minority retry an update, and then reads through the others. A repeated answer is no new vote.
    pub(super) fn strand_update(&mut self) {
        let (servers, item) = (self.shuffle(self.servers.clone()), self.new_item());
        self.separate(servers[servers.len() / 2..].to_vec());
        let update = self.probe(servers[0], item, ProbeKind::Update);
        self.wait_until(self.election_timeout_us, &|it| update.is_none_or(|op| !it.traffic.is_pending(op)));
        let query = self.probe(self.quorum[0], item, ProbeKind::Query);
        self.await_reply(query);
    }

    /// Lets only the second of a server's two updates reach one peer, through which the others learn of it. They must not
    /// conclude that they have the first.
    pub(super) fn relay_update(&mut self) {
        let servers = self.shuffle(self.servers.clone());
        for reached in [1, 2] {
            self.separate(servers.iter().copied().skip(reached).collect());
            let item = self.new_item();
            self.probe(servers[0], item, ProbeKind::Update);
            self.wait(self.round_trip_us);
        }
        self.separate(servers[1..].to_vec());
        self.wait(self.election_timeout_us / 2);
        if self.level == FaultLevel::Crashes {
            // An update that arrives late must be saved like any other.
            self.heal();
            self.wait(self.election_timeout_us / 2);
            self.restart_and_wait(&servers[1..]);
        }
    }

    /// Stalls all that a server has in progress during an update, and reads at two servers after another has overtaken
    /// it, and again after it has resumed. Unlike a duel, this need not tell its messages from those of other clients.
    pub(super) fn overtake_server(&mut self) {
        self.heal();
        let (server, item) = (self.any_server(), self.new_item());
        let kind = if self.draws.one_in(3) { ProbeKind::Conditional } else { ProbeKind::Update };
        self.probe(server, item, kind);
        self.wait_between(0..2 * self.round_trip_us);
        self.wait_for(self.round_trip_us, &mut |adversary, event| {
            for &message in event.sent.iter().filter(|message| message.from == server) {
                adversary.hold(message);
            }
            false
        });
        let rival = self.any_server();
        let update = self.probe(rival, item, ProbeKind::Update);
        self.await_reply(update);
        for _ in 0..2 {
            let readers = self.shuffle(self.servers.clone());
            let queries: Vec<u64> =
                readers.iter().take(2).filter_map(|&it| self.probe(it, item, ProbeKind::Query)).collect();
            self.await_reply(queries.last().copied());
            self.release(&|_| true);
        }
    }

    /// Overlaps an update with another request. Their servers may have only one peer in common, which may restart
    /// after each of its answers.
    fn contend(&mut self) {
        let servers = self.shuffle(self.servers.clone());
        let count = servers.len();
        let (first, middle) = (servers[0], servers[count / 2]);
        let second = if self.draws.one_in(5) { first } else { servers[count - 1] };
        self.heal();
        if !self.draws.one_in(3) {
            self.partition(servers[..count / 2].to_vec(), servers[count.div_ceil(2)..].to_vec());
        }
        let first_answer = self.draws.in_range(0..2);
        let restarts = self.level == FaultLevel::Crashes && self.draws.one_in(2);
        let mut answers = 0;
        let mut restart_middle = |adversary: &mut Self, event: &Event| {
            if restarts && event.node == Some(middle) && event.repeats.is_some() {
                if (first_answer..first_answer + 2).contains(&answers) {
                    adversary.restart(middle);
                }
                answers += 1;
            }
            false
        };
        self.update(first);
        let lead_us = self.draws.in_range(0..self.round_trip_us);
        self.wait_for(lead_us, &mut restart_middle);
        let kind = self.draws.choose(&ProbeKind::ALL).unwrap_or(ProbeKind::Update);
        let request = self.request(second, kind);
        self.wait_for(4 * self.round_trip_us, &mut |adversary, event| {
            restart_middle(adversary, event) || request.is_none_or(|op| !adversary.traffic.is_pending(op))
        });
    }

    /// Sends an update to a server, and stops one of its rounds of messages, or restarts it after its reply.
    fn interrupt(&mut self) {
        let server = self.any_server();
        match self.draws.in_range(0..6) {
            0 => self.separate(self.peers(server)),
            1..3 => self.connect(server),
            _ => self.heal(),
        }
        let update = self.update(server);
        if self.draws.one_in(2) {
            return self.stop_round(server);
        }
        self.await_reply(update);
        if self.level == FaultLevel::Crashes && self.draws.one_in(4) {
            self.restart(server);
        }
    }

    /// Holds or drops one of the next three rounds of a server's messages. Another update may then overtake it.
    fn stop_round(&mut self, server: NodeId) {
        let mut rounds = self.draws.choose(&[1, 1, 2, 2, 3]).unwrap_or(1);
        let round = self.wait_for(3 * self.round_trip_us, &mut |_, event| {
            rounds -= u32::from(event.node == Some(server) && !event.sent.is_empty());
            rounds == 0
        });
        for message in round.into_iter().flat_map(|round| round.sent) {
            if self.draws.one_in(2) { self.drop_or_hold(message) } else { self.hold(message) }
        }
        if self.draws.one_in(3) {
            let other = self.any_server();
            let update = self.request(other, ProbeKind::Update);
            self.await_reply(update);
        }
    }
}
