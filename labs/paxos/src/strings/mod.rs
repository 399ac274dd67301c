//! Localised strings generated from `paxos.i18n`.

pub(crate) mod labels;

use faultscope_protocol::paxos::{self as protocol, Backoff, Command, Message, Note, Params, Reply};

use self::labels::{ballot_number, value_name};

include!(concat!(env!("OUT_DIR"), "/paxos.rs"));

/// Returns whether the run is scheduled by hand and has only the first instance, which a sentence then need not name.
fn is_only_instance(wording: faultscope_lab::i18n::Wording<'_>) -> bool {
    let Some(world) = wording.world.filter(|it| it.is_manual() && !wording.prefers_ids) else { return false };
    let mut disks = crate::World::from(world).servers().filter_map(crate::Node::durable);
    disks.all(|disk| disk.rounds.iter().all(|(&instance, _)| instance == 1))
}
