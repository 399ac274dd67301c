//! Skills for the order in which readers and writers use a cache and its database.

mod predict;
mod race;
mod stale_order;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[predict::SKILL, stale_order::SKILL];
