//! Skills for CRDTs and consistency guarantees.

mod baseball;
mod merge;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[merge::SETS, merge::COUNTERS, baseball::SKILL];
