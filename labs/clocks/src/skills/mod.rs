//! Skills for physical and logical clocks.

mod concurrent;
mod execution;
mod hybrid;
mod lamport;
mod ntp;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[lamport::SKILL, concurrent::SKILL, ntp::SKILL, hybrid::SKILL];
