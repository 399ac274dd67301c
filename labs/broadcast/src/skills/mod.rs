//! Skills for best-effort and ordered broadcast.

mod arrivals;
mod best_effort;
mod delivery;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[best_effort::SKILL, delivery::FIFO, delivery::CAUSAL];
