//! Skills for two-phase commit with presumed abort (Mohan, Lindsay and Obermarck 1986, section 3).

mod blocked;
mod cost;
mod outcome;
mod restart;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Commit, TransactionId};

use crate::setup::round::{COORDINATOR, Choices, Round, Victim};

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[outcome::SKILL, cost::SKILL, restart::SKILL, blocked::SKILL];

type Run = Simulation<Commit>;

/// A time within which every transaction ends if all nodes are up, in microseconds.
const TIMEOUT_US: u64 = 450_000;

fn bank_ids(count: u64) -> Vec<NodeId> {
    (2..count as u16 + 2).map(NodeId::server).collect()
}

/// Draws the votes of `banks` banks and the moment at which `victim` crashes.
fn random_crash(
    generator: &mut Generator,
    variant: &str,
    banks: u64,
    victim: Victim,
) -> Result<Round, Rejection> {
    let is_unanimous = generator.one_in(2);
    let votes = (0..banks).map(|_| is_unanimous || !generator.one_in(3)).collect();
    Round::for_question(generator, Choices { variant: variant.to_owned(), votes, victim })
}

/// Boots an idle cluster in which a forced write takes 4 ms.
fn boot(generator: &mut Generator, spec: &str, banks: &[NodeId]) -> Result<Run, Rejection> {
    let settings = "transfers=0;accounts=1;prepare_work_us=0;disk_us=4000-4000";
    let mut run = generator.simulate(&format!("{spec};participants={};{settings}", banks.len()))?;
    run.run_for(5_000)?;
    Ok(run)
}

/// Starts a transaction, which lets the nodes discard the records of the client's earlier ones.
fn begin(run: &mut Run, banks: &[NodeId], refuser: Option<NodeId>) -> Result<TransactionId, Rejection> {
    if let Some(bank) = refuser {
        run.act(format!("do.{bank}.refuse"))?;
    }
    let banks = String::from_iter(banks.iter().map(|bank| format!(".{bank}")));
    let client = NodeId::client(1);
    let serial = machine(run, client).and_then(Commit::as_client).or_reject()?.next_serial;
    run.act(format!("do.{client}.transfer.5{banks}"))?;
    Ok(TransactionId { client, serial })
}

/// Runs until no server has anything left to do.
fn finish(run: &mut Run) -> Result<(), Rejection> {
    let has_finished = run.run_until(TIMEOUT_US, |world, _| {
        world.messages_in_flight().next().is_none()
            && world.servers().all(|node| {
                node.machine().is_some_and(Commit::is_settled)
                    && node.pending_writes().all(|write| !write.force)
            })
    });
    has_finished.map(drop)
}

/// Returns a node's state, unless it is down.
fn machine(run: &Run, id: NodeId) -> Option<&Commit> {
    run.world().node(id)?.machine()
}
