//! The labs, one module each, and their catalogue.
//!
//! This is the only crate that combines protocols, simulation and rendering, but it contains no protocol
//! logic, node drawing or file I/O itself. The web app and the CLI reach runs through the catalogue and
//! [`Session`], where each lab is type-erased behind [`Variant`], so they never name a protocol.

pub mod balance;
pub mod catalogue;
pub mod commit;
pub mod detector;
pub mod election;
pub mod failover;
pub mod incident;
pub mod lock;
pub mod mapreduce;
pub mod paxos;
pub mod queue;
pub mod quorum;
pub mod raft;
pub mod recovery;
pub mod replication;
pub mod ring;
pub mod saga;

#[cfg(not(target_family = "wasm"))]
pub use catalogue::LABS;
pub use catalogue::{LAB_SUMMARIES, LabSummary, LoadError, bench, lab, open, open_spec};

/// Returns the seeds for an oracle test: `default_count` of them, unless `FAULTSCOPE_ORACLE_SEEDS` sets the
/// count.
#[cfg(test)]
pub(crate) fn oracle_seeds(default_count: u64) -> std::ops::Range<u64> {
    let count = std::env::var("FAULTSCOPE_ORACLE_SEEDS").ok().and_then(|seeds| seeds.parse().ok());
    1_000..1_000 + count.unwrap_or(default_count)
}

/// Returns the safety and liveness properties that a run violates within `seconds`.
#[cfg(test)]
pub(crate) fn violated_properties(spec: &str, seconds: u64) -> Vec<&'static str> {
    let mut session = open(spec).expect("the stored run should open");
    session.play_ahead(seconds * 1_000_000, 500_000);
    let properties = session.properties().iter();
    let violated = properties.filter(|property| {
        faultscope_framework::analysis::verdict::for_session(&session, property).is_violated()
    });
    violated.map(|property| property.id).collect()
}
