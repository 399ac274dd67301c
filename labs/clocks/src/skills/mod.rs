//! Skills for physical and logical clocks.

mod concurrent;
mod execution;
mod hybrid;
mod lamport;
mod ntp;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[lamport::SKILL, concurrent::SKILL, ntp::SKILL, hybrid::SKILL];
