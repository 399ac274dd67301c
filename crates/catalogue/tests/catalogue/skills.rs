//! Compares every skill with an oracle that sees only what the student sees.

// The labs that a build omits use the rest of the shared code.
#![cfg_attr(not(all_labs), allow(unused))]

#[cfg(lab = "balance")]
mod balance;
#[cfg(lab = "broadcast")]
mod broadcast;
#[cfg(lab = "byzantine")]
mod byzantine;
#[cfg(lab = "cache")]
mod cache;
#[cfg(lab = "clocks")]
mod clocks;
#[cfg(lab = "commit")]
mod commit;
#[cfg(lab = "crdt")]
mod crdt;
#[cfg(lab = "detector")]
mod detector;
#[cfg(lab = "election")]
mod election;
#[cfg(lab = "failover")]
mod failover;
mod harness;
#[cfg(lab = "incident")]
mod incident;
#[cfg(lab = "isolation")]
mod isolation;
#[cfg(lab = "lock")]
mod lock;
#[cfg(lab = "mapreduce")]
mod mapreduce;
#[cfg(lab = "paxos")]
mod paxos;
#[cfg(lab = "queue")]
mod queue;
#[cfg(lab = "quorum")]
mod quorum;
#[cfg(lab = "raft")]
mod raft;
#[cfg(lab = "recovery")]
mod recovery;
#[cfg(lab = "replication")]
mod replication;
#[cfg(lab = "ring")]
mod ring;
#[cfg(lab = "saga")]
mod saga;

#[test]
fn every_lab_has_enough_skills() {
    for lab in faultscope_labs::LABS {
        let least = if ["raft", "ring", "commit"].contains(&lab.id) { 4 } else { 2 };
        assert!(faultscope_skills::skills(lab.id).len() >= least, "{} needs {least} skills", lab.id);
    }
}

#[test]
fn first_skill_of_every_lab_belongs_to_its_first_lesson() {
    for lab in faultscope_labs::LABS {
        assert_eq!(faultscope_skills::skills(lab.id)[0].lesson, lab.lessons[0].id, "{}", lab.id);
    }
}
