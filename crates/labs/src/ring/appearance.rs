//! Node appearance in the diagram.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::ring::{Client, Operation, Ring, Store};

use super::{MemberStatus, Node, World, items_of, newest_view, strings, view_of};

/// Returns the membership coordinator.
pub(super) fn coordinator(world: World<'_>) -> Option<NodeId> {
    world.config().servers.first().copied()
}

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine().and_then(Ring::as_client) {
        Some(client) => client_appearance(client, lang),
        None if node.id.is_client() => NodeAppearance::default(),
        None => server_appearance(world, node, lang),
    }
}

fn server_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let (Some(own), Some(newest)) = (view_of(node), newest_view(world)) else {
        return NodeAppearance::default();
    };
    // Status comes from the newest view, but the label shows the node's own view.
    let status = MemberStatus::in_view(newest, node.id, coordinator(world) == Some(node.id));
    let is_active = !matches!(status, MemberStatus::Standby | MemberStatus::Left | MemberStatus::Dead);
    let (epoch, epoch_label) =
        if is_active { (own.version(), format!("v{}", own.version())) } else { (0, String::new()) };
    let edge = match status {
        MemberStatus::Coordinator => Edge::Thick,
        MemberStatus::Joining | MemberStatus::Leaving | MemberStatus::Standby => Edge::Tentative,
        MemberStatus::Member | MemberStatus::Dead | MemberStatus::Left => Edge::Plain,
    };
    let count = items_of(node).map_or(0, |items| items.len() as u64);
    let has_rejected = rejected_last_command(node);
    NodeAppearance {
        epoch,
        epoch_label,
        edge,
        role: strings::role(&status, lang),
        remark: match has_rejected {
            true => strings::REFUSED.get(lang).to_owned(),
            false => strings::KEYS.fill(lang, &[("count", &strings::format_thousands(count))]),
        },
        severity: if status == MemberStatus::Dead || has_rejected {
            Severity::Danger
        } else {
            Severity::Normal
        },
        ..NodeAppearance::default()
    }
}

/// Returns whether a server rejected its last command.
pub(super) fn rejected_last_command(node: Node<'_>) -> bool {
    node.machine().and_then(Ring::as_store).and_then(Store::refused).is_some()
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let view = client.view().version();
    let call = client.call();
    let activity = match call.map(|call| call.item().is_some()) {
        Some(true) => strings::WRITES,
        Some(false) => strings::READS,
        None => strings::IDLE,
    };
    let key = call.map(|call| call.key().to_string()).unwrap_or_default();
    let tries = call.map_or(0, Operation::tries);
    let missed = client.missed().map(|key| strings::MISSED.fill(lang, &[("key", &key.to_string())]));
    let retry_label = strings::AGAIN.fill(lang, &[("count", &(tries + 1).to_string())]);
    NodeAppearance {
        epoch: view,
        epoch_label: format!("v{view}"),
        role: missed.unwrap_or_else(|| activity.fill(lang, &[("key", &key)])),
        remark: if tries > 0 { retry_label } else { String::new() },
        severity: Severity::Warn,
        timer_arc: Some("request retry"),
        ..NodeAppearance::default()
    }
}
