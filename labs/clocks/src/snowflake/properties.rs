//! The monitors of the ids that workers issue.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::snowflake::Id;

use super::query::{REMEMBERED_IDS, RecentIds, issued_ids, worker_index};
use super::{Step, WORKERS, World};
use crate::strings::{evidence, property};

pub(super) fn all() -> Vec<Property> {
    vec![
        property::UNIQUE_IDS.always(<[RecentIds; WORKERS]>::default(), unique_ids),
        property::INCREASING_IDS.always([None; WORKERS], increasing_ids),
    ]
}

/// Gives up on an id that is too old to check, which can only follow a violation of [`increasing_ids`].
fn unique_ids(recent: &mut [RecentIds; WORKERS], _: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for id in issued_ids(step) {
        match recent[worker_index(id.worker)].add(id) {
            Some(true) => return Observation::violated(evidence::UniqueIds { id: &id }),
            Some(false) => observation = Observation::Held,
            None => return Observation::LimitExceeded(REMEMBERED_IDS),
        }
    }
    observation
}

fn increasing_ids(latest: &mut [Option<Id>; WORKERS], _: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for id in issued_ids(step) {
        match latest[worker_index(id.worker)].replace(id) {
            Some(previous) if id <= previous => {
                return Observation::violated(evidence::IncreasingIds { id: &id, previous: &previous });
            }
            _ => observation = Observation::Held,
        }
    }
    observation
}
