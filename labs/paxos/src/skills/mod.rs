//! The skills of the Paxos lab. Section numbers refer to Lamport, "Paxos Made Simple", 2001.

mod acceptances;
mod instance;
mod proposed_value;
mod strings;

use faultscope_practice::Skill;

pub(crate) const SKILLS: &[Skill] = &[acceptances::SKILL, proposed_value::SKILL];
