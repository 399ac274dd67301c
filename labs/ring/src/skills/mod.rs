//! Skills of consistent hashing (Karger et al., STOC 1997).

mod cluster;
mod layout;
mod lookup;
mod membership;
mod modulo;
mod strings;

use faultscope_practice::Skill;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[
    Skill { id: "owner", title: strings::OWNER_TITLE, lesson: "hash-ring", propose: lookup::propose_owner },
    Skill { id: "join", title: strings::JOIN_TITLE, lesson: "hash-ring", propose: membership::propose_join },
    Skill {
        id: "leave",
        title: strings::LEAVE_TITLE,
        lesson: "hash-ring",
        propose: membership::propose_leave,
    },
    Skill { id: "mod-n", title: strings::MODULO_TITLE, lesson: "hash-mod-n", propose: modulo::propose },
    Skill {
        id: "replicas",
        title: strings::REPLICAS_TITLE,
        lesson: "replica-consistency",
        propose: lookup::propose_replicas,
    },
];
