//! Skills for checkpoints and snapshots.

mod channel_state;
mod recovery_line;
mod strings;

use faultscope_core::Timer as _;
use faultscope_practice::prelude::*;
use faultscope_protocol::recovery::{RecoveryNode, Timer};

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[recovery_line::SKILL, channel_state::SKILL];

type Run = Simulation<RecoveryNode>;

/// An idle client, and no timer that fires within a question. The skills also disable `output-commit`, so that the
/// client need not wait for a checkpoint between two transfers.
const SETTINGS: &str =
    "clients=1;commands=0;interval_us=300000;patience_us=300000;latency_us=6000-6000;disk_us=0-0";

/// Makes a branch take a checkpoint, or start a snapshot, now.
fn checkpoint(run: &mut Run, branch: NodeId) -> Result<(), Rejection> {
    let node = run.world().node(branch).or_reject()?;
    let index =
        node.timers().position(|timer| node.timer_name(timer) == Timer::Checkpoint.name()).or_reject()?;
    run.act(format!("fire.{branch}.{index}"))
}

fn index_of(branch: NodeId) -> usize {
    usize::from(branch.number() - 1)
}

/// Returns the letter in a branch's name.
fn letter(branch: NodeId) -> char {
    char::from(b'A' + index_of(branch) as u8)
}
