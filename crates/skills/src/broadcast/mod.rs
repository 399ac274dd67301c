//! Skills for ordered broadcast.

mod arrivals;
mod delivery;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[delivery::FIFO, delivery::CAUSAL];
