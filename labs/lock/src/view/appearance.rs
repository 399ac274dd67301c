//! Colours and summaries of nodes.

use faultscope_lab::prelude::*;
use faultscope_protocol::lock::{Client, Phase, RecipeStep, Resource, Variant};

use crate::{Node, World, query, strings};

/// Returns the timeline epoch that represents a client, which is its number.
pub(super) fn client_epoch(client: NodeId) -> u64 {
    u64::from(client.number())
}

/// Returns a client's colour in the diagram.
pub(super) fn client_tint(client: NodeId) -> Tint {
    Tint::owner(usize::from(client.number().saturating_sub(1)))
}

pub(super) fn resource_appearance(resource: &Resource, lang: Lang) -> NodeAppearance {
    let counter = resource.counter.to_string();
    let mut appearance = NodeAppearance {
        role: fill!(strings::VALUE_IS, lang, value = counter),
        epoch: resource.last_writer.map_or(0, |owner| client_epoch(owner.client)),
        epoch_label: counter,
        ..NodeAppearance::default()
    };
    if resource.acknowledged > resource.counter {
        appearance.remark = fill!(
            strings::SHOULD_BE,
            lang,
            should = resource.acknowledged,
            lost = resource.acknowledged - resource.counter
        );
        appearance.severity = Severity::Danger;
    }
    appearance
}

/// Summarises a Redis server or a mutex by who holds its lock.
pub(super) fn padlock_appearance(node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
    let holder = query::holder_at(node).map(|owner| owner.client);
    let is_replica = query::as_store(node).is_some_and(|store| !store.is_primary(node.id));
    NodeAppearance {
        epoch: holder.map_or(0, client_epoch),
        epoch_label: holder.map_or_else(String::new, |holder| wording.value(&holder)),
        outline: if is_replica { Outline::Tentative } else { Outline::Plain },
        role: match holder {
            Some(holder) => fill!(strings::HELD_BY, wording, client = holder),
            None => strings::FREE.get(wording.lang).to_owned(),
        },
        ..NodeAppearance::default()
    }
}

/// Summarises a client. The remark is set only if the client wrongly acts as the sole lock holder.
pub(super) fn client_appearance(world: World<'_>, id: NodeId, client: &Client, lang: Lang) -> NodeAppearance {
    let mut appearance = NodeAppearance { role: activity(client, lang), ..NodeAppearance::default() };
    let uses_lock = world.params().is_some_and(|params| params.variant != Variant::None);
    let is_writing = client.job.as_ref().is_some_and(|job| job.phase == Phase::Writing);
    if client.holding.is_some() {
        appearance.outline = Outline::Thick;
        appearance.epoch = client_epoch(id);
    } else if !uses_lock || !is_writing {
        return appearance;
    }
    let is_kept_on_disk = || query::durable_grant(world).is_some_and(|grant| grant.client == id);
    let problem = match query::holders(world)[..] {
        [holder] if holder == id => return appearance,
        ref holders if holders.contains(&id) => strings::NOT_ALONE,
        [] if client.holding.is_some() && is_kept_on_disk() => return appearance,
        _ if is_writing => strings::WRITES_UNLOCKED,
        _ => strings::HAS_LOST_LOCK,
    };
    NodeAppearance { remark: problem.get(lang).to_owned(), severity: Severity::Danger, ..appearance }
}

/// Describes what a client is doing in a word or two, for a box that is too narrow for its [`activity`].
pub(super) fn brief_activity(client: &Client, lang: Lang) -> String {
    match client.job.as_ref().map(|job| (job.phase, job.read)) {
        Some((Phase::Working, read)) => fill!(strings::HAS_READ, lang, read),
        Some((Phase::Acquiring | Phase::Waiting, _)) => strings::WAITS.get(lang).to_owned(),
        _ => String::new(),
    }
}

/// Describes what a client is doing.
pub(super) fn activity(client: &Client, lang: Lang) -> String {
    let Some(job) = &client.job else { return strings::IDLE.get(lang).to_owned() };
    let (read, next) = (job.read.to_string(), job.read.saturating_add(1).to_string());
    match (job.phase, client.service.as_ref().map(|service| service.step)) {
        (Phase::Working, _) => fill!(strings::WORKING_ON, lang, read, next),
        (Phase::Writing, _) => fill!(strings::WRITING, lang, value = next),
        (Phase::Acquiring, Some(RecipeStep::Watching)) => strings::QUEUED.get(lang).to_owned(),
        (Phase::Acquiring, Some(RecipeStep::LockDelay)) => strings::IN_LOCK_DELAY.get(lang).to_owned(),
        (phase, _) => strings::phase(&phase, lang),
    }
}
