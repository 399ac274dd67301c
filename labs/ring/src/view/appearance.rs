//! Summaries of servers and clients.

use faultscope_lab::i18n::{format_list, status_label};
use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{Client, Ring, Store};

use super::cluster::Cluster;
use super::ownership::{MAX_NAMED_KEYS, RingHistory};
use crate::query::{MemberStatus, has_ring, items_of, key_name_in, newest_view, view_of};
use crate::{Node, World, strings};

/// Returns a server's status in the newest view.
fn member_status(world: World<'_>, server: NodeId) -> Option<MemberStatus> {
    let is_coordinator = world.config().servers.first() == Some(&server);
    Some(MemberStatus::in_view(newest_view(world)?, server, is_coordinator))
}

pub(super) fn server_appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let (Some(own), Some(status)) = (view_of(node), member_status(world, node.id)) else {
        return NodeAppearance::default();
    };
    let is_active = !matches!(status, MemberStatus::Standby | MemberStatus::Left | MemberStatus::Dead);
    let (epoch, epoch_label) =
        if is_active { (own.version(), format!("v{}", own.version())) } else { (0, String::new()) };
    let outline = match status {
        MemberStatus::Joining | MemberStatus::Leaving | MemberStatus::Standby => Outline::Tentative,
        _ => Outline::Plain,
    };
    let count = items_of(node).map_or(0, |items| items.len() as u64);
    let has_rejected = rejected_last_command(node);
    NodeAppearance {
        epoch,
        epoch_label,
        outline,
        role: strings::role(&status, lang),
        remark: match has_rejected {
            true => strings::REJECTED.get(lang).to_owned(),
            false => item_count(world, count, lang),
        },
        severity: if status == MemberStatus::Dead || has_rejected {
            Severity::Danger
        } else {
            Severity::Normal
        },
        ..NodeAppearance::default()
    }
}

/// Adds a server's position, share and keys to the text view. A bucket needs none, because it holds its keys' names.
pub(super) fn describe_server(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, node: Node<'_>) {
    if !diagram.options.is_text_view || !has_ring(cluster.params.algorithm) {
        return;
    }
    let lang = diagram.lang();
    if cluster.has_free_positions() && cluster.members().contains(&node.id) {
        let position = cluster.position_of(cluster.token(cluster.view.read_tokens(), node.id));
        let planned = cluster.planned_position(node.id);
        diagram.describe(node.id, || fill!(strings::AT_POSITION, lang, position));
        if planned != position {
            diagram.describe(node.id, || fill!(strings::MOVING_TO, lang, position = planned));
        }
    }
    if let Some(percent) = cluster.share_percent(node.id) {
        diagram.describe(node.id, || fill!(strings::OWNS_SHARE, lang, percent));
    }
    describe_keys(diagram, node);
}

/// Adds the keys that a server stores to the text view, or their number if there are many.
pub(crate) fn describe_keys(diagram: &mut Diagram<'_>, node: Node<'_>) {
    let (Some(items), lang) = (items_of(node), diagram.lang()) else { return };
    diagram.describe(node.id, || {
        let keys = match items.len() as u32 {
            0 => return strings::STORES_NOTHING.get(lang).to_owned(),
            1..=MAX_NAMED_KEYS => key_list(
                &Vec::from_iter(items.keys().filter_map(|&key| Some(node.params()?.key_name(key)))),
                lang,
            ),
            count => key_count(count.into(), lang),
        };
        fill!(strings::STORES_KEYS, lang, keys)
    });
}

/// Lists keys by name. A list that starts with a number says that it names keys, so that it is not read as a count.
pub(super) fn key_list(names: &[String], lang: Lang) -> String {
    let keys = format_list(&Vec::from_iter(names.iter().map(|name| strings::key_in_text(name))), lang);
    if !keys.starts_with(|first: char| first.is_ascii_digit()) {
        return keys;
    }
    let text = if names.len() == 1 { strings::NAMED_KEY } else { strings::NAMED_KEYS };
    fill!(text, lang, keys)
}

/// Formats a number of stored or copied items with its unit. With replication they are called replicas, because the
/// diagram's "keys" are only those that a server owns.
pub(super) fn item_count(world: World<'_>, count: u64, lang: Lang) -> String {
    if world.params().is_none_or(|params| params.replication_factor <= 1) {
        return key_count(count, lang);
    }
    let text = if count == 1 { strings::ONE_REPLICA } else { strings::SEVERAL_REPLICAS };
    fill!(text, lang, count = format_thousands(count))
}

/// Formats a number of keys with its unit.
pub(super) fn key_count(count: u64, lang: Lang) -> String {
    let text = if count == 1 { strings::ONE_KEY } else { strings::SEVERAL_KEYS };
    fill!(text, lang, count = format_thousands(count))
}

pub(super) fn rejected_last_command(node: Node<'_>) -> bool {
    node.machine().and_then(Ring::as_store).and_then(Store::refused).is_some()
}

/// Returns the label beside a server in the diagram, if it is anything but an ordinary running member.
pub(super) fn status_remark(
    world: World<'_>,
    history: &RingHistory,
    server: NodeId,
    diagram: &Diagram<'_>,
) -> Option<(String, ColorToken)> {
    let (node, status, lang) = (world.node(server)?, member_status(world, server)?, diagram.lang());
    let is_member = matches!(status, MemberStatus::Coordinator | MemberStatus::Member);
    let written = history.written_key.and_then(|key| Some((key, items_of(node)?.get(&key)?)));
    Some(match (node.status, written) {
        (Status::Down, _) => (status_label(node.status).get(lang).to_owned(), ColorToken::Danger),
        (Status::Paused, _) => (status_label(node.status).get(lang).to_owned(), ColorToken::Warn),
        _ if rejected_last_command(node) => (strings::REJECTED.get(lang).to_owned(), ColorToken::Danger),
        (_, Some((key, item))) if is_member || diagram.is_step_by_step() => {
            let (name, value) = (key_name_in(world, key), format_thousands(item.value));
            let text = match diagram.is_step_by_step() {
                true => format!("{} = {value}", key_list(&[name], lang)),
                false => format!("{} = {value}", strings::key_in_text(&name)),
            };
            (text, ColorToken::Ink)
        }
        _ if is_member => return None,
        _ => (strings::role(&status, lang), ColorToken::InkSoft),
    })
}

pub(super) fn client_appearance(world: World<'_>, client: &Client, lang: Lang) -> NodeAppearance {
    let (text, key, severity) = match (client.missed(), client.call()) {
        (Some(key), _) => (strings::MISSED, key, Severity::Danger),
        (None, Some(call)) if call.tries() > 0 => (strings::RETRIES, call.key(), Severity::Warn),
        (None, Some(call)) if call.item().is_some() => (strings::WRITES, call.key(), Severity::Normal),
        (None, Some(call)) => (strings::READS, call.key(), Severity::Normal),
        (None, None) => (strings::IDLE, 0, Severity::Normal),
    };
    let view = client.view().version();
    NodeAppearance {
        epoch: view,
        epoch_label: format!("v{view}"),
        role: strings::CLIENT.get(lang).to_owned(),
        remark: match client.scanning() {
            Some(orders) => fill!(strings::SCANS, lang, orders),
            None => fill!(text, lang, key = strings::key_in_text(&key_name_in(world, key))),
        },
        remark_is_input: true,
        severity,
        ..NodeAppearance::default()
    }
}
