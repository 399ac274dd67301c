//! Skills for leases and fencing tokens (Kleppmann, "How to do distributed locking", 2016).

mod fencing;
mod lease;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::lock::Lock;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[lease::SKILL, fencing::SKILL];

type Run = Simulation<Lock>;

/// Idle clients that do not retry within a question.
const SETTINGS: &str =
    "increments=0;work_us=0;retry_us=60000000;backoff_us=60000000-60000000;latency_us=2000-2000;disk_us=0-0";

fn tint(client: NodeId) -> Tint {
    Tint::Owner(client.number() as u8)
}
