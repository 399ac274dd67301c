//! Skills for CRDTs and consistency guarantees.

mod baseball;
mod merge;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[merge::SETS, merge::COUNTERS, baseball::SKILL];
