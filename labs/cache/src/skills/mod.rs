//! Skills for the order in which readers and writers use a cache and its database.

mod predict;
mod race;
mod stale_order;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[predict::SKILL, stale_order::SKILL];
