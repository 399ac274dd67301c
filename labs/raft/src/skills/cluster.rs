//! Steers five servers through elections and partial replication.

use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Note, Raft, Server};

use super::last_entry;

pub(super) const SERVERS: [NodeId; 5] =
    [NodeId::server(1), NodeId::server(2), NodeId::server(3), NodeId::server(4), NodeId::server(5)];
pub(super) const MAJORITY: usize = 3;
/// The time that every message takes, in microseconds.
pub(super) const LATENCY_US: u64 = 10_000;
/// Enough time to repair any follower's log, in microseconds.
pub(super) const REPAIR_US: u64 = 12 * LATENCY_US;

/// A cluster whose timers are so long that they fire only on request.
#[derive(Clone)]
pub(super) struct Cluster {
    pub(super) simulation: Simulation<Raft>,
}

pub(super) fn shuffled_servers(generator: &mut Generator) -> [NodeId; 5] {
    let mut servers = SERVERS;
    generator.shuffle(&mut servers);
    servers
}

impl Cluster {
    pub(super) fn new(generator: &mut Generator) -> Result<Self, Rejection> {
        let simulation = generator.simulate(&format!(
            "basic;servers=5;clients=0;election_timeout_us=20000000-30000000;heartbeat_us=5000000;\
             latency_us={LATENCY_US}-{LATENCY_US};disk_us=0-0"
        ))?;
        Ok(Self { simulation })
    }

    /// Creates connected followers in term `terms`, whose leaders all failed while replicating. Each log has one to
    /// six entries.
    pub(super) fn with_history(generator: &mut Generator, terms: u64) -> Result<Self, Rejection> {
        let mut cluster = Self::new(generator)?;
        for term in 1..=terms {
            let mut servers = cluster.elect_any(generator)?;
            generator.shuffle(&mut servers[1..]);
            if term == 1 {
                cluster.replicate(&servers)?;
            }
            let room = 6 - cluster.server(servers[0])?.log.last_index();
            let mut reach = generator.choose(&[2, 2, 2, 3, 4])?;
            for _ in 0..generator.in_range(if term == 1 { 2..4 } else { 1..3 }).min(room) {
                cluster.replicate(&servers[..reach])?;
                reach -= usize::from(reach > 1 && !generator.one_in(3));
            }
            cluster.reboot(servers[0])?;
        }
        cluster.connect(&SERVERS)?;
        Ok(cluster)
    }

    /// Returns the state of a running server.
    pub(super) fn server(&self, id: NodeId) -> Result<&Server, Rejection> {
        self.simulation.world().node(id).and_then(|node| node.machine()?.as_server()).or_reject()
    }

    /// Connects the servers of `group` to each other and to no other server.
    pub(super) fn connect(&mut self, group: &[NodeId]) -> Result<(), Rejection> {
        let world = self.simulation.world();
        match world.partitions() {
            [] => {}
            [only] if only.from.len() == group.len() && group.iter().all(|id| only.from.contains(id)) => {
                return Ok(());
            }
            _ => self.simulation.act(Action::Heal)?,
        }
        if group.len() < SERVERS.len() {
            self.simulation.act(Action::Partition {
                from: group.to_vec(),
                to: Vec::new(),
                one_way: false,
            })?;
        }
        Ok(())
    }

    /// Fires a leader's heartbeat timer, or another server's election timer.
    pub(super) fn fire_timer(&mut self, node: NodeId) -> Result<(), Rejection> {
        self.simulation.act(Action::Fire { node, index: 0 })
    }

    /// Runs an election. Returns the candidate and its voters, and whether it won. A winner's first heartbeats are
    /// still in flight.
    pub(super) fn campaign(&mut self, candidate: NodeId) -> Result<(Vec<NodeId>, bool), Rejection> {
        let (mut voters, mut has_won) = (vec![candidate], false);
        self.fire_timer(candidate)?;
        self.simulation.observe(2 * LATENCY_US, |_, step| {
            for note in step.notes() {
                voters.extend(step.node.filter(|_| matches!(note, Note::Voted { .. })));
                has_won |= matches!(note, Note::BecameLeader { .. });
            }
        })?;
        Ok((voters, has_won))
    }

    /// Makes `candidate` the leader, in an election that reaches every server.
    pub(super) fn elect(&mut self, candidate: NodeId) -> Result<(), Rejection> {
        self.connect(&SERVERS)?;
        let (_, has_won) = self.campaign(candidate)?;
        require(has_won)
    }

    /// Elects a server, often the least up-to-date one that can win, so that logs diverge. Returns all servers, with
    /// the leader first.
    pub(super) fn elect_any(&mut self, generator: &mut Generator) -> Result<[NodeId; 5], Rejection> {
        let mut servers = shuffled_servers(generator);
        sort_by_key(&mut servers, |&id| self.server(id).map(last_entry).ok());
        servers.swap(0, if generator.one_in(4) { MAJORITY } else { MAJORITY - 1 });
        self.elect(servers[0])?;
        Ok(servers)
    }

    /// Has the leader append an entry and send it.
    pub(super) fn write(&mut self, leader: NodeId) -> Result<(), Rejection> {
        let value = self.server(leader)?.log.last_index() + 1;
        self.simulation.act(format!("do.{leader}.write.x.{value}"))
    }

    /// Has the leader, which is the first of `group`, append an entry and copy its log to that group only.
    pub(super) fn replicate(&mut self, group: &[NodeId]) -> Result<(), Rejection> {
        self.connect(group)?;
        self.write(group[0])?;
        self.simulation.run_for(REPAIR_US)
    }

    /// Crashes a server and restarts it as a follower.
    pub(super) fn reboot(&mut self, node: NodeId) -> Result<(), Rejection> {
        self.simulation.act(Action::crash(node))?;
        self.simulation.act(Action::Restart(node))
    }
}
