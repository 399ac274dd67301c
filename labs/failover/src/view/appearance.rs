//! Names and summaries of nodes. The active site has a thick outline, which is dashed while it is starting.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Client, Site, peer_of};

use super::format_epoch;
use crate::{Node, World, query, strings};

/// Returns the name of a site, such as "Site 1".
pub(super) fn site_name(site: NodeId, lang: Lang) -> String {
    fill!(strings::SITE, lang, number = site.number())
}

pub(super) fn in_epoch(epoch: u32) -> NodeAppearance {
    NodeAppearance { epoch: epoch.into(), epoch_label: format_epoch(epoch), ..NodeAppearance::default() }
}

pub(super) fn site_appearance(
    world: World<'_>,
    node: Node<'_>,
    site: &Site,
    wording: Wording<'_>,
) -> NodeAppearance {
    let lang = wording.lang;
    let (outline, role) = match &site.leading {
        Some(leading) if leading.is_started => (Outline::Thick, strings::ACTIVE),
        Some(_) => (Outline::Tentative, strings::STARTING),
        None => (Outline::Plain, strings::STANDBY),
    };
    let peer = site_name(peer_of(node.id), lang);
    let about_peer = |text: LocalizedText| (fill!(text, wording, site = peer), Severity::Warn);
    let is_blocked = query::blocking_peer(world, node).is_some();
    let (remark, severity) = match site.leading {
        Some(_) if query::is_split_brain(world) => {
            (strings::BOTH_ACTIVE.get(lang).to_owned(), Severity::Danger)
        }
        Some(_) if is_blocked => about_peer(strings::WAITS),
        Some(_) if site.view.is_alone => (strings::ALONE.get(lang).to_owned(), Severity::Normal),
        None if site.synced != site.view.epoch => (strings::OUT_OF_DATE.get(lang).to_owned(), Severity::Warn),
        _ if site.has_detected_silence() && site.outage.decided_us == 0 => about_peer(strings::SUSPECTS),
        _ => (String::new(), Severity::Normal),
    };
    NodeAppearance {
        outline,
        role: role.get(lang).to_owned(),
        remark,
        severity,
        is_blocked,
        ..in_epoch(site.view.epoch)
    }
}

pub(super) fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let (text, write, severity) = match (client.pending, client.last_acknowledged) {
        (Some(call), _) => (strings::AWAITING, call.write, Severity::Warn),
        (None, Some(write)) => (strings::DONE, write, Severity::Normal),
        (None, None) => return NodeAppearance::default(),
    };
    NodeAppearance {
        remark: fill!(text, lang, write = strings::order_label(write)),
        severity,
        ..NodeAppearance::default()
    }
}
