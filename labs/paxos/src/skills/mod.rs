//! The skills of the Paxos lab. Section numbers refer to Lamport, "Paxos Made Simple", 2001.

mod acceptances;
mod instance;
mod proposed_value;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[acceptances::SKILL, proposed_value::SKILL];
