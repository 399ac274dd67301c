//! Skills for best-effort and ordered broadcast.

mod arrivals;
mod best_effort;
mod delivery;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[best_effort::SKILL, delivery::FIFO, delivery::CAUSAL];
