//! Runs the elections of servers with given timeouts and delays.

use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Note, Raft, Role};
use faultscope_sim::StepKind;

use super::notation::{Delay, Delays, Servers, Timeout, format_ms};
use super::race::{Event, Race, row_of};
use crate::model::initial_logs::server_at;
use crate::setup::{strings, with_names};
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
                links.push(Link {
                    from: server_at(from),
                    to: server_at(to),
                    delay: delays.between(from, to, &servers)?,
                });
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

        // A lone server sends its vote to itself, over a link that cannot be typed.
        let spec = format!(
            "raft:basic;r1;s1;servers={count};clients=0;commands=0;disk_us=0-0;latency_us=0-0;election_timeout_us={OWN_TIMEOUT_US}-{}",
            OWN_TIMEOUT_US + 1
        );
        let mut simulation = Simulation::<Raft>::boot(lab, &spec)?;
        for &Link { from, to, delay } in &links {
            match delay {
                Some(us) => simulation.act(format!("latency.{from}-{to}.{us}-{us}"))?,
                None => {
                    simulation.act(Action::Partition { from: vec![from], to: vec![to], one_way: true })?;
                }
            }
        }
        for &row in &down {
            simulation.act(Action::crash(server_at(row)))?;
        }
        Ok(Self { servers, delays, links, old_leader, starts_us, simulation })
    }

    /// Says when the timers start, and which typed delays are not used.
    pub(super) fn remarks(&self) -> Vec<Text> {
        let servers = &self.servers;
        let name = |row| self.servers.initial.name(row);
        let running: Vec<usize> = (0..servers.timeouts.len()).filter(|&row| !servers.is_down(row)).collect();
        let mut remarks = Vec::new();
        if let Some(leader) = self.old_leader {
            let start = |&row: &usize| {
                text!(strings::START_OF, node = name(row), time = format_ms(self.starts_us[row]))
            };
            let starts: Vec<Text> = running.iter().map(start).collect();
            remarks.push(text!(strings::STARTS_AT_HEARTBEAT, node = name(leader), starts));
        }
        // `A B 10` sets both directions. If the heartbeat of A uses one, the other is not reported as unused.
        let is_used = |&(from, to): &(usize, usize)| {
            let is_heartbeat =
                |from, to| Some(from) == self.old_leader && self.delays.named.get(&(from, to)).is_some();
            let has_typed_twin = self.delays.named.get(&(to, from)) == self.delays.named.get(&(from, to));
            !servers.is_down(from) && !servers.is_down(to)
                || is_heartbeat(from, to)
                || has_typed_twin && is_heartbeat(to, from)
        };
        let unused = self.delays.named.keys().filter(|link| !is_used(link));
        let ends: VecSet<usize> =
            unused.flat_map(|&(from, to)| [from, to]).filter(|&row| servers.is_down(row)).collect();
        if !ends.is_empty() {
            let nodes: Vec<String> = ends.iter().map(|&row| name(row)).collect();
            remarks.push(text!(
                if self.old_leader.is_some() { strings::UNUSED_DELAYS_TO } else { strings::UNUSED_DELAYS },
                nodes
            ));
        }
        let senders = || running.iter().copied().chain(self.old_leader);
        let lacks_own =
            |from| running.iter().any(|&to| to != from && self.delays.named.get(&(from, to)).is_none());
        if self.delays.other.is_some() && !senders().any(lacks_own) {
            remarks.push(text!(strings::UNUSED_OTHER_DELAY));
        }
        remarks
    }

    /// Returns when each running election timer fires, in microseconds. `chosen_us` is the timeout of a server that has a range.
    fn deadlines_us(&self, world: World<'_>, chosen_us: u64) -> Vec<(u64, NodeId)> {
        let deadline = |(row, node): (usize, Node<'_>)| {
            let timeout_us = match self.servers.timeouts[row] {
                Timeout::After(us) => us,
                Timeout::Within(_) => chosen_us,
                Timeout::Never | Timeout::Down => return None,
            };
            // A leader has only its heartbeat timer, which is due long before.
            let reset_us = node.timers().next()?.fires_us.checked_sub(OWN_TIMEOUT_US)?;
            let started_us = if reset_us == 0 { self.starts_us[row] } else { reset_us };
            Some((started_us + timeout_us, node.id))
        };
        world.servers().enumerate().filter_map(deadline).collect()
    }

    /// Returns whether a leader is followed by every server that it can reach.
    fn is_settled(&self, world: World<'_>) -> bool {
        let view = |id| world.node(id)?.machine()?.as_server().map(|it| (it.leader_id, it.current_term));
        world.servers().any(|node| {
            let mut outgoing = self.links.iter().filter(|it| it.from == node.id && it.delay.is_some());
            let Some((leader, term)) = view(node.id) else { return false };
            leader == Some(node.id) && outgoing.all(|link| view(link.to) == Some((leader, term)))
        })
    }

    /// Returns whether term 1 has a leader, or no server that does or can still stand in it.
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

    /// Fires each election timer when it is due. Returns each time and server at which a message arrives at that same instant.
    fn run_timers(
        &self,
        simulation: &mut Simulation<Raft>,
        chosen_us: u64,
        extent: Extent,
    ) -> Result<Vec<(u64, NodeId)>, Text> {
        let mut timeouts = 0;
        let mut ties = Vec::new();
        let is_over = |world: World<'_>| match extent {
            Extent::FirstTerm => self.is_first_term_over(world),
            Extent::Settled => self.is_settled(world),
        };
        while timeouts < MAX_TIMEOUTS && !is_over(simulation.world()) {
            let deadlines_us = self.deadlines_us(simulation.world(), chosen_us);
            let Some(&(due_us, node)) = deadlines_us.iter().min() else { break };
            // Any step may reset a timer.
            let has_stepped =
                simulation.run_until(due_us.saturating_sub(simulation.now_us()), |_, step| {
                    if let Some(receiver) = step.node
                        && step.kind == StepKind::Deliver
                        && deadlines_us.contains(&(step.at_us, receiver))
                    {
                        ties.push((step.at_us, receiver));
                    }
                    true
                })?;
            if !has_stepped {
                simulation.act(Action::Fire { node, index: 0 })?;
                timeouts += 1;
            }
        }
        Ok(ties)
    }

    /// Runs the elections. `chosen_us` is the timeout of a server that has a range.
    pub(super) fn race(&self, chosen_us: u64, extent: Extent) -> Result<Race, Text> {
        let mut simulation = self.simulation.clone();
        let start = simulation.position();
        let mut ties = self.run_timers(&mut simulation, chosen_us, extent)?;
        let mut votes = Vec::<Event>::new();
        let mut wins = Vec::new();
        let mut inputs = vec![Vec::new(); self.starts_us.len()];
        simulation.steps_since(start, |_, step| {
            let Some(node) = step.node else { return };
            let at_us = step.at_us;
            let server = row_of(node);
            inputs[server].push((step.kind, step.from));
            let event = |term, candidate| Event { at_us, term, server, candidate: row_of(candidate) };
            for note in step.notes() {
                match *note {
                    Note::BecameCandidate { term } => votes.push(event(term, node)),
                    Note::Voted { term, candidate } => votes.push(event(term, candidate)),
                    Note::BecameLeader { term, .. } => wins.push(event(term, node)),
                    Note::Refused { .. }
                        if votes.iter().any(|it| (it.at_us, it.server) == (at_us, server)) =>
                    {
                        ties.push((at_us, node));
                    }
                    _ => {}
                }
            }
        });
        let initial = self.servers.initial.clone();
        let end_us = simulation.now_us();
        let spec = with_names(&simulation.replay(start).spec, &initial);
        Ok(Race { initial, votes, wins, inputs, tie: ties.into_iter().min(), end_us, spec })
    }
}
