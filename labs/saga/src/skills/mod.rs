//! Skills for orchestrated sagas (Garcia-Molina and Salem 1987, sections 1 and 4).

mod compensation;
mod retries;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::saga::{Message, Saga};

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[compensation::SKILL, retries::SKILL];

type Run = Simulation<Saga>;

const SETTINGS: &str = "clients=1;orders=0;latency_us=5000-5000;disk_us=0-0";

/// Books a trip and waits for the outcome. `is_lost` gets the sender, receiver and body of each message.
fn book(run: &mut Run, mut is_lost: impl FnMut(NodeId, NodeId, &Message) -> bool) -> Result<(), Rejection> {
    run.act("do.c1.book")?;
    let mut has_ended = false;
    while !has_ended {
        let mut drops = Vec::new();
        require(run.run_until(1_000_000, |_, step| {
            let lost = step.sent().filter(|sent| is_lost(sent.from, sent.to, sent.body));
            drops.extend(lost.map(|sent| format!("drop.{}-{}.{}", sent.from, sent.to, sent.ordinal)));
            has_ended = step.reply().is_some() && step.node.is_some_and(NodeId::is_client);
            has_ended || !drops.is_empty()
        })?)?;
        for action in drops {
            // The message travels a little first, so that the replay shows it.
            run.run_for(2_000)?;
            run.act(action)?;
        }
    }
    Ok(())
}
