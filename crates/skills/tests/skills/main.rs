//! Compares every skill with an oracle that sees only what the student sees.

mod balance;
mod broadcast;
mod byzantine;
mod clocks;
mod commit;
mod crdt;
mod detector;
mod election;
mod failover;
mod harness;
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

#[test]
fn every_lab_has_enough_skills() {
    for lab in faultscope_labs::LABS {
        let least = if ["raft", "ring", "commit"].contains(&lab.id) { 4 } else { 2 };
        assert!(faultscope_skills::skills(lab.id).len() >= least, "{} needs {least} skills", lab.id);
    }
}
