//! Skills for physical and logical clocks.

mod ntp;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[ntp::SKILL];
