//! Skills for the Byzantine generals (Lamport, Shostak and Pease 1982) and PBFT (Castro and Liskov 1999, §4.2).

mod decisions;
mod messages;
mod strings;
mod votes;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[decisions::ORAL, decisions::SIGNED, votes::SKILL, messages::SKILL];
