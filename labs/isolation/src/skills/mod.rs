//! Skills for isolation levels, serializability and two-phase locking.

mod execution;
mod locking;
mod reads;
mod serializability;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] =
    &[reads::SKILL, serializability::ANOMALY, serializability::SERIAL_ORDER, locking::SKILL];
