//! The practice skills of every lab, one module per lab.
//!
//! They are apart from the labs so that the page loads them on demand. `faultscope_practice` defines the interface.

mod balance;
mod broadcast;
mod byzantine;
mod clocks;
mod commit;
mod crdt;
mod detector;
mod election;
mod failover;
mod incident;
mod isolation;
mod lock;
mod mapreduce;
mod paxos;
mod queue;
mod quorum;
mod raft;
mod recovery;
mod replication;
mod ring;
mod saga;

use faultscope_practice::Skill;

/// Returns the skills of the lab with this id, easiest first. The playground and unknown labs have none.
pub fn skills(lab: &str) -> &'static [Skill] {
    match lab {
        "balance" => balance::SKILLS,
        "broadcast" => broadcast::SKILLS,
        "byzantine" => byzantine::SKILLS,
        "clocks" => clocks::SKILLS,
        "commit" => commit::SKILLS,
        "crdt" => crdt::SKILLS,
        "detector" => detector::SKILLS,
        "election" => election::SKILLS,
        "failover" => failover::SKILLS,
        "incident" => incident::SKILLS,
        "isolation" => isolation::SKILLS,
        "lock" => lock::SKILLS,
        "mapreduce" => mapreduce::SKILLS,
        "paxos" => paxos::SKILLS,
        "queue" => queue::SKILLS,
        "quorum" => quorum::SKILLS,
        "raft" => raft::SKILLS,
        "recovery" => recovery::SKILLS,
        "replication" => replication::SKILLS,
        "ring" => ring::SKILLS,
        "saga" => saga::SKILLS,
        _ => &[],
    }
}

/// Looks up a skill by its lab's id and its own.
pub fn skill(lab: &str, id: &str) -> Option<&'static Skill> {
    skills(lab).iter().find(|skill| skill.id == id)
}
