//! Runs one server's election, and records how the others voted.
//!
//! The answers come from the real protocol: servers boot with the given logs, and the candidate's election timer is fired.
//! If it wins, the run continues until it has repaired the logs of the others.

use faultscope_lab::cursor::CursorPosition;
use faultscope_lab::schema::DISABLED_RULES_KEY;
use faultscope_lab::{Lab, Variant};
use faultscope_practice::prelude::*;
use faultscope_protocol::raft::{Note, Raft, VoteDenialReason};
use faultscope_sim::RunSpec;

use super::case::{Case, Subject};
use crate::model::initial_logs::server_at;
use crate::strings::setting;
use crate::{World, query};

/// Enough time for the initial state to become durable, in microseconds.
const BOOT_US: u64 = 3_000;
/// Enough time for a PreVote round and an election, in microseconds. Two attempts end before any other timeout.
const ATTEMPT_US: u64 = 70_000;
/// Enough time to repair the longest log one entry at a time, in microseconds.
const REPAIR_US: u64 = 450_000;

/// What happens if one server times out before all others.
pub(super) struct Election {
    /// The servers that vote for the candidate at its first attempt, including itself, in order.
    pub(super) voters: Vec<NodeId>,
    /// The servers that refuse at the first attempt.
    pub(super) refusals: VecMap<NodeId, VoteDenialReason>,
    /// Whether the candidate meets a later term or an earlier vote, and therefore times out once more.
    pub(super) is_retried: bool,
    /// Whether it becomes leader at either attempt.
    pub(super) is_won: bool,
    /// Each follower that rejects AppendEntries, and the index at which its log does not match, in order.
    pub(super) rejections: Vec<(NodeId, u64)>,
    /// The run, with its cursor before the timeout.
    pub(super) spec: RunSpec,
}

impl Election {
    /// Runs the election of a running server in a cluster that has just booted.
    pub(super) fn run(mut simulation: Simulation<Raft>, candidate: NodeId) -> Result<Self, Rejection> {
        simulation.run_for(BOOT_US)?;
        let start = simulation.position();
        let timeout = Action::Fire { node: candidate, index: 0 };
        simulation.act(&timeout)?;
        let Attempt { voters, refusals, mut is_won } = Attempt::observe(&mut simulation, candidate)?;

        // These refusals say nothing about the candidate's log, so it gets a second attempt in a later term.
        let is_too_late = refusals
            .values()
            .any(|reason| matches!(reason, VoteDenialReason::StaleTerm | VoteDenialReason::VotedForAnother));
        let is_retried = is_too_late && query::leader(simulation.world()).is_none();
        if is_retried {
            simulation.act(&timeout)?;
            simulation.run_for(ATTEMPT_US)?;
        }

        let mut rejections = Vec::new();
        if query::leader(simulation.world()).is_some() {
            is_won = true;
            let has_replied = |node| voters.contains(&node) || refusals.get(&node).is_some();
            if !is_repaired(simulation.world(), candidate, &has_replied) {
                simulation.run_until(REPAIR_US, |world, _| is_repaired(world, candidate, &has_replied))?;
            }
            rejections = rejections_since(&simulation, start);
            // Followers keep their surplus entries until a new entry conflicts with them.
            simulation.act(format!("do.{candidate}.write.x.1"))?;
        }
        let voters = voters.iter().copied().collect();
        Ok(Self { voters, refusals, is_retried, is_won, rejections, spec: simulation.replay(start).spec })
    }

    pub(super) fn has_same_result(&self, other: &Self) -> bool {
        self.voters == other.voters && self.refusals == other.refusals && self.is_won == other.is_won
    }
}

/// The responses to one timeout.
struct Attempt {
    voters: VecSet<NodeId>,
    refusals: VecMap<NodeId, VoteDenialReason>,
    is_won: bool,
}

impl Attempt {
    /// Runs the election of a candidate whose timer has just been fired.
    fn observe(simulation: &mut Simulation<Raft>, candidate: NodeId) -> Result<Self, Rejection> {
        let mut attempt = Self { voters: VecSet::from([candidate]), refusals: VecMap::new(), is_won: false };
        simulation.observe(ATTEMPT_US, |_, step| {
            let Some(node) = step.node else { return };
            for note in step.notes() {
                match *note {
                    Note::Voted { .. } | Note::WouldVote { .. } => {
                        attempt.voters.insert(node);
                    }
                    Note::Refused { refusal, .. } => {
                        attempt.refusals.insert(node, refusal);
                    }
                    Note::BecameLeader { .. } => attempt.is_won = true,
                    _ => {}
                }
            }
        })?;
        Ok(attempt)
    }
}

/// Collects [`Election::rejections`].
fn rejections_since(simulation: &Simulation<Raft>, start: CursorPosition) -> Vec<(NodeId, u64)> {
    let mut rejections = Vec::new();
    simulation.steps_since(start, |_, step| {
        let Some(node) = step.node else { return };
        for note in step.notes() {
            if let Note::LogMismatch { index } = *note {
                rejections.push((node, index));
            }
        }
    });
    rejections
}

/// Returns whether every server in reach has the leader's last entry.
fn is_repaired(world: World<'_>, leader: NodeId, is_in_reach: &dyn Fn(NodeId) -> bool) -> bool {
    let Some(own) = world.node(leader).and_then(|node| node.machine()?.as_server()) else { return false };
    let index = own.log.last_index();
    let mut servers =
        world.servers().filter(|node| is_in_reach(node.id)).filter_map(|node| node.machine()?.as_server());
    servers.all(|it| it.log.term_at(index) == own.log.term_at(index))
}

/// Boots the servers of a valid case, and applies its crashes and its partition.
pub(super) fn boot(lab: &'static Lab, case: &Case) -> Result<Simulation<Raft>, Rejection> {
    let spec = RunSpec {
        seed: case.seed,
        settings: case.settings.clone(),
        ..RunSpec::new(lab.id, case.variant.info().id)
    };
    let mut simulation = Simulation::boot(lab, &format!("{spec};{}", case.initial.to_settings()))?;
    for row in (0..case.initial.logs.len()).filter(|row| case.down.contains(row)) {
        // The pending write is the initial log, which the diagram reads from the disk.
        simulation.act(Action::Crash { node: server_at(row), keep: 1 })?;
    }
    for side in case.sides().into_iter().skip(1) {
        let from = side.into_iter().map(server_at).collect();
        simulation.act(Action::Partition { from, to: Vec::new(), one_way: false })?;
    }
    Ok(simulation)
}

/// Returns the variant whose votes are shown. With leases, a server that has just booted refuses every vote. Later it
/// votes as in basic Raft.
pub(super) fn voting_variant(lab: &'static Lab, case: &Case) -> &'static dyn Variant {
    let basic = lab.variants[0];
    if case.variant.info().id == "lease" { basic } else { case.variant }
}

/// Returns whether the answers depend on a setting. Who can win depends on the rules, but not on delays or lost messages.
pub(super) fn decides_elections(key: &str) -> bool {
    key == DISABLED_RULES_KEY || key == setting::LEADER_NOOP.key
}

/// Returns the case whose elections give the answers. It lacks the run's delays and lost messages.
pub(super) fn ideal_case(lab: &'static Lab, case: &Case) -> Case {
    let mut ideal = Case { variant: voting_variant(lab, case), ..case.clone() };
    ideal.settings.retain(|(key, _)| decides_elections(key));
    if let Subject::Repair(rule) = case.subject {
        // A heartbeat during the repair would be rejected too.
        let quiet = [
            (setting::REPAIR.key, rule),
            (setting::HEARTBEAT_US.key, "600000"),
            (setting::ELECTION_TIMEOUT_US.key, "2000000-4000000"),
        ];
        ideal.settings.extend(quiet.map(|(key, value)| (key.to_owned(), value.to_owned())));
    }
    ideal
}
