//! Runs the elections of servers with given timeouts and delays.
//!
//! A run has one timeout setting for all servers. It is therefore set so high that no timer expires by itself, and this
//! module fires each one when its typed time has passed. Delays become link latencies, and cut links become partitions.
//!
//! Exams often start with a leader's crash. If exactly one server is down and has delays to the others, it is taken to be
//! that *old leader*, and each timer starts when its last heartbeat arrives. Otherwise, all timers start at time 0.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Raft, Role};
use faultscope_sim::StepKind;

use super::notation::{Delay, Delays, Servers, Timeout, format_ms};
use super::race::{Race, ServerTime};
use crate::model::initial_logs::server_at;
use crate::setup::strings;
use crate::{Node, World};

/// The servers' own timeout, in microseconds. It is never reached, because each timer is fired after its typed time.
const OWN_TIMEOUT_US: u64 = 500_000_000;
/// The number of timeouts after which the run ends without a leader.
const MAX_TIMEOUTS: usize = 30;

/// One direction between two running servers.
#[derive(Clone)]
struct Link {
    from: NodeId,
    to: NodeId,
    delay: Delay,
}

/// Servers that have booted, with their links and crashes, before any timer has fired.
#[derive(Clone)]
pub(super) struct Cluster {
    pub(super) servers: Servers,
    pub(super) delays: Delays,
    links: Vec<Link>,
    /// The row of the server whose last heartbeat starts the timers, if any.
    old_leader: Option<usize>,
    /// When each server's timer starts, in microseconds.
    starts_us: Vec<u64>,
    simulation: Simulation<Raft>,
}

/// How far elections are run.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    /// Until nobody else can win term 1.
    FirstTerm,
    /// Until a leader is followed by every server that it can reach.
    Settled,
}

impl Cluster {
    pub(super) fn new(lab: &'static Lab, servers: Servers, delays: Delays) -> Result<Self, Text> {
        let count = servers.timeouts.len();
        let (down, running): (Vec<usize>, Vec<usize>) = (0..count).partition(|&row| servers.is_down(row));
        let mut links = Vec::new();
        for &from in &running {
            for &to in running.iter().filter(|&&to| to != from) {
                let delay = delays.between(from, to, &servers)?;
                links.push(Link { from: server_at(from), to: server_at(to), delay });
            }
        }
        let old_leader = match down[..] {
            [row] if delays.named.keys().any(|&(from, _)| from == row) => Some(row),
            _ => None,
        };
        let mut starts_us = vec![0; count];
        if let Some(leader) = old_leader {
            for &row in &running {
                starts_us[row] = delays.between(leader, row, &servers)?.unwrap_or(0);
            }
        }
        let simulation = boot(lab, count, &links, &down)?;
        Ok(Self { servers, delays, links, old_leader, starts_us, simulation })
    }

    /// Runs the elections. `chosen_us` is the timeout of a server that has a range.
    pub(super) fn race(&self, chosen_us: u64, extent: Extent) -> Result<Race, Text> {
        let mut simulation = self.simulation.clone();
        let start = simulation.position();
        let ties = self.run_timers(&mut simulation, chosen_us, extent)?;
        Ok(Race::read(&simulation, start, self.servers.initial.clone(), ties))
    }

    /// Says when the timers start, and which typed delays are not used.
    pub(super) fn remarks(&self) -> Vec<Text> {
        let initial = &self.servers.initial;
        let mut remarks = Vec::new();
        if let Some(leader) = self.old_leader {
            let starts: Vec<Text> = self
                .running()
                .map(|row| {
                    text!(strings::START_OF, node = initial.name(row), time = format_ms(self.starts_us[row]))
                })
                .collect();
            remarks.push(text!(strings::STARTS_AT_HEARTBEAT, node = initial.name(leader), starts));
        }
        let nodes = self.down_with_unused_delays();
        if !nodes.is_empty() {
            let template =
                if self.old_leader.is_some() { strings::UNUSED_DELAYS_TO } else { strings::UNUSED_DELAYS };
            remarks.push(text!(template, nodes));
        }
        if self.delays.other.is_some() && !self.has_link_without_own_delay() {
            remarks.push(text!(strings::UNUSED_OTHER_DELAY));
        }
        remarks
    }

    /// Returns the rows of the servers that are not down.
    fn running(&self) -> impl Iterator<Item = usize> {
        (0..self.servers.timeouts.len()).filter(|&row| !self.servers.is_down(row))
    }

    /// Names the servers that are down, and for which a delay was typed that has no effect.
    fn down_with_unused_delays(&self) -> Vec<String> {
        let unused = self.delays.named.keys().filter(|&&(from, to)| !self.is_delay_used(from, to));
        let rows: VecSet<usize> =
            unused.flat_map(|&(from, to)| [from, to]).filter(|&row| self.servers.is_down(row)).collect();
        rows.iter().map(|&row| self.servers.initial.name(row)).collect()
    }

    /// Returns whether the delay that was typed for one direction counts as used.
    fn is_delay_used(&self, from: usize, to: usize) -> bool {
        let both_run = !self.servers.is_down(from) && !self.servers.is_down(to);
        let carries_heartbeat = self.old_leader == Some(from);
        // `A B 10` sets both directions. If the heartbeat of A uses one, the other is not reported as unused.
        let is_symmetric = self.delays.named.get(&(to, from)) == self.delays.named.get(&(from, to));
        both_run || carries_heartbeat || (is_symmetric && self.old_leader == Some(to))
    }

    /// Returns whether any link that carries messages needs the delay for all other links.
    fn has_link_without_own_delay(&self) -> bool {
        let mut senders = self.running().chain(self.old_leader);
        senders
            .any(|from| self.running().any(|to| to != from && self.delays.named.get(&(from, to)).is_none()))
    }

    /// Returns when a server's election timer is due, if it has one. `chosen_us` is the timeout of a server that has a range.
    fn deadline(&self, row: usize, node: Node<'_>, chosen_us: u64) -> Option<ServerTime> {
        let timeout_us = match self.servers.timeouts[row] {
            Timeout::After(us) => us,
            Timeout::Within(_) => chosen_us,
            Timeout::Never | Timeout::Down => return None,
        };
        // The timer was last reset `OWN_TIMEOUT_US` before it would expire. For a leader the subtraction fails, because its
        // only timer is that of the next heartbeat.
        let reset_us = node.timers().next()?.fires_us.checked_sub(OWN_TIMEOUT_US)?;
        let started_us = if reset_us == 0 { self.starts_us[row] } else { reset_us };
        Some(ServerTime { at_us: started_us + timeout_us, node: node.id })
    }

    /// Returns whether a leader is followed by every server that it can reach.
    fn is_settled(&self, world: World<'_>) -> bool {
        let leader_and_term =
            |id| world.node(id)?.machine()?.as_server().map(|it| (it.leader_id, it.current_term));
        world.servers().any(|node| {
            let mut outgoing = self.links.iter().filter(|it| it.from == node.id && it.delay.is_some());
            let Some((leader, term)) = leader_and_term(node.id) else { return false };
            leader == Some(node.id) && outgoing.all(|link| leader_and_term(link.to) == Some((leader, term)))
        })
    }

    /// Returns whether term 1 is decided: it has a leader, or no server is or can still become a candidate in it.
    fn is_first_term_over(&self, world: World<'_>) -> bool {
        let mut is_open = false;
        for (node, timeout) in world.servers().zip(&self.servers.timeouts) {
            match node.machine().and_then(Raft::as_server).map(|it| (it.current_term, it.role)) {
                Some((1, Role::Leader)) => return true,
                Some((1, Role::Candidate)) => is_open = true,
                Some((0, _)) => is_open |= *timeout != Timeout::Never,
                _ => {}
            }
        }
        !is_open
    }

    fn is_over(&self, world: World<'_>, extent: Extent) -> bool {
        match extent {
            Extent::FirstTerm => self.is_first_term_over(world),
            Extent::Settled => self.is_settled(world),
        }
    }

    /// Fires each election timer when it is due. Returns the ties: the deadlines at which a message arrives too.
    fn run_timers(
        &self,
        simulation: &mut Simulation<Raft>,
        chosen_us: u64,
        extent: Extent,
    ) -> Result<Vec<ServerTime>, Text> {
        let mut timeouts = 0;
        let mut ties = Vec::new();
        while timeouts < MAX_TIMEOUTS && !self.is_over(simulation.world(), extent) {
            let servers = simulation.world().servers().enumerate();
            let deadlines: Vec<ServerTime> =
                servers.filter_map(|(row, node)| self.deadline(row, node, chosen_us)).collect();
            let Some(&next) = deadlines.iter().min() else { break };
            // Any step may reset a timer, so the run stops after one, and the deadlines are computed again.
            let wait_us = next.at_us.saturating_sub(simulation.now_us());
            let has_stepped = simulation.run_until(wait_us, |_, step| {
                if step.kind == StepKind::Deliver
                    && let Some(node) = step.node
                {
                    let arrival = ServerTime { at_us: step.at_us, node };
                    if deadlines.contains(&arrival) {
                        ties.push(arrival);
                    }
                }
                true
            })?;
            if !has_stepped {
                simulation.act(Action::Fire { node: next.node, index: 0 })?;
                timeouts += 1;
            }
        }
        Ok(ties)
    }
}

/// Boots `count` servers, sets up their links, and crashes those in the rows `down`.
fn boot(
    lab: &'static Lab,
    count: usize,
    links: &[Link],
    down: &[usize],
) -> Result<Simulation<Raft>, Rejection> {
    // The default latency is 0, because a lone server sends its vote to itself, over a link that cannot be typed.
    let spec = format!(
        "raft:basic;r1;s1;servers={count};clients=0;commands=0;disk_us=0-0;latency_us=0-0;election_timeout_us={OWN_TIMEOUT_US}-{}",
        OWN_TIMEOUT_US + 1
    );
    let mut simulation = Simulation::boot(lab, &spec)?;
    for &Link { from, to, delay } in links {
        match delay {
            Some(us) => simulation.act(format!("latency.{from}-{to}.{us}-{us}"))?,
            None => simulation.act(Action::Partition { from: vec![from], to: vec![to], one_way: true })?,
        }
    }
    for &row in down {
        simulation.act(Action::crash(server_at(row)))?;
    }
    Ok(simulation)
}
