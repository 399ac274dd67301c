//! Skills for the Byzantine generals (Lamport, Shostak and Pease 1982) and PBFT (Castro and Liskov 1999, §4.2).

mod decisions;
mod messages;
mod strings;
mod two_generals;
mod votes;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] =
    &[two_generals::SKILL, decisions::ORAL, decisions::SIGNED, votes::SKILL, messages::SKILL];
