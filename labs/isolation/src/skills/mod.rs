//! Skills for isolation levels, serializability and two-phase locking.

mod execution;
mod locking;
mod reads;
mod serializability;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] =
    &[reads::SKILL, serializability::ANOMALY, serializability::SERIAL_ORDER, locking::SKILL];
