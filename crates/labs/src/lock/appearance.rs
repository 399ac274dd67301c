//! Node appearance, and an overlay comparing the clients that believe they hold the lock with the service's
//! view.
//!
//! Tints identify clients. A client that believes it holds the lock has its tint and a thick ring, the
//! service takes the tint of its holder, and the counter that of its last writer.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, ScreenClass, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::coordination::{Role, Server};
use faultscope_protocol::lock::{Client, Job, Lock, Mutex, Phase, Resource, Store, Variant};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};
use faultscope_sim::Status;

use super::{Node, World, state, strings};

/// Returns the timeline epoch that selects a client's tint.
pub(super) fn client_epoch(client: NodeId) -> u64 {
    u64::from(client.number())
}

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    if let Some(resource) = state::as_resource(node) {
        return resource_appearance(resource, lang);
    }
    if let Some(store) = state::as_store(node) {
        return store_appearance(node, store, lang);
    }
    match node.machine() {
        Some(Lock::Service(server)) => server_appearance(server, lang),
        Some(Lock::Mutex(mutex)) => mutex_appearance(mutex, lang),
        Some(Lock::Client(client)) => client_appearance(client, lang),
        _ => NodeAppearance::default(),
    }
}

fn resource_appearance(resource: &Resource, lang: Lang) -> NodeAppearance {
    let lost = resource.acknowledged.saturating_sub(resource.counter);
    let values = [("is", resource.counter.to_string()), ("should", resource.acknowledged.to_string())];
    let values: Vec<(&str, &str)> = values.iter().map(|(key, value)| (*key, value.as_str())).collect();
    let epoch = resource.last_writer.map_or(0, |owner| client_epoch(owner.client));
    let cell =
        |text: LocalizedText, is_tentative| Cell { label: text.fill(lang, &values), epoch, is_tentative };
    NodeAppearance {
        epoch,
        epoch_label: resource.counter.to_string(),
        role: strings::COUNTER.get(lang).to_owned(),
        remark: match lost {
            0 => String::new(),
            lost => strings::LOST.fill(lang, &[("lost", &lost.to_string())]),
        },
        severity: if lost > 0 { Severity::Danger } else { Severity::Normal },
        cells: vec![cell(strings::IS, false), cell(strings::SHOULD_BE, lost > 0)],
        ..NodeAppearance::default()
    }
}

fn store_appearance(node: Node<'_>, store: &Store, lang: Lang) -> NodeAppearance {
    let is_master = state::lock_variant(node) == Some(Variant::Redlock);
    let is_primary = store.is_primary(node.id);
    let role = match (is_master, is_primary) {
        (true, _) => strings::MASTER,
        (false, true) => strings::LOCK_STORE,
        (false, false) => strings::REPLICA,
    };
    let key = store.lock;
    let is_tentative = !is_primary || node.pending_writes().next().is_some();
    let cell = key.map(|key| Cell {
        label: match key.token {
            Some(token) => format!("{} #{token}", key.owner.client),
            None => key.owner.client.to_string(),
        },
        epoch: client_epoch(key.owner.client),
        is_tentative,
    });
    NodeAppearance {
        epoch: key.map_or(0, |key| client_epoch(key.owner.client)),
        epoch_label: key.map_or_else(String::new, |key| key.owner.client.to_string()),
        edge: if is_primary { Edge::Plain } else { Edge::Tentative },
        role: role.get(lang).to_owned(),
        cells: cell.into_iter().collect(),
        timer_arc: Some("key expiry"),
        ..NodeAppearance::default()
    }
}

/// Styles a coordination server: a thick ring for the leader, and one cell per queued znode.
fn server_appearance(server: &Server, lang: Lang) -> NodeAppearance {
    let (role, edge) = match &server.role {
        Role::Leader(leader) if leader.is_established => (strings::LEADER, Edge::Thick),
        Role::Leader(_) => (strings::LEADER, Edge::Tentative),
        Role::Candidate(_) => (strings::CANDIDATE, Edge::Tentative),
        Role::Follower => (strings::FOLLOWER, Edge::Plain),
    };
    let queue = state::queued_clients(&server.state);
    let holder = queue.first().copied();
    let cell = |(index, &client): (usize, &NodeId)| Cell {
        label: client.to_string(),
        epoch: client_epoch(client),
        is_tentative: index > 0,
    };
    let shown = if queue.len() > 4 { 3 } else { 4 };
    let more = queue.len().saturating_sub(shown);
    let more = (more > 0).then(|| Cell { label: format!("+{more}"), epoch: 0, is_tentative: true });
    NodeAppearance {
        epoch: holder.map_or(0, client_epoch),
        epoch_label: holder.map_or_else(String::new, |holder| holder.to_string()),
        edge,
        role: role.get(lang).to_owned(),
        // Truncate here, because the diagram would keep the tail of the queue rather than its head.
        cells: queue.iter().take(shown).enumerate().map(cell).chain(more).collect(),
        ..NodeAppearance::default()
    }
}

fn mutex_appearance(mutex: &Mutex, lang: Lang) -> NodeAppearance {
    let cell = |client: NodeId, is_tentative| Cell {
        label: client.to_string(),
        epoch: client_epoch(client),
        is_tentative,
    };
    let holder = mutex.holder.map(|owner| owner.client);
    let waiting = mutex.queue.iter().map(|owner| cell(owner.client, true));
    NodeAppearance {
        epoch: holder.map_or(0, client_epoch),
        epoch_label: holder.map_or_else(String::new, |holder| holder.to_string()),
        role: strings::MUTEX.get(lang).to_owned(),
        cells: holder.map(|holder| cell(holder, false)).into_iter().chain(waiting).collect(),
        ..NodeAppearance::default()
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let mut appearance =
        NodeAppearance { role: client_role(client.job.as_ref(), lang), ..NodeAppearance::default() };
    if let Some(owner) = client.holding {
        appearance.edge = Edge::Thick;
        appearance.epoch = client_epoch(owner.client);
        appearance.timer_arc = Some(if client.service.is_some() { "session lease" } else { "lease" });
        appearance.remark = client.token.map_or_else(String::new, |token| format!("#{token}"));
    }
    appearance
}

fn client_role(job: Option<&Job>, lang: Lang) -> String {
    let Some(job) = job else { return String::new() };
    match job.phase {
        Phase::Writing => format!("{} {}", strings::phase(&job.phase, lang), job.read.saturating_add(1)),
        phase => strings::phase(&phase, lang),
    }
}

// Holder overlay

/// Height of each of the overlay's three rows: client names, client beliefs and the service's view.
const ROW_HEIGHT: f64 = 18.0;
const LABEL_FONT: TextStyle = TextStyle::sans(11.0);

fn claims_lock(node: Node<'_>) -> bool {
    node.status != Status::Down && state::as_client(node).is_some_and(|client| client.holding.is_some())
}

