//! Node appearance in the failure detection lab.
//!
//! A member's disc is tinted by its generation and dashed if any peer suspects it. Each cell is a peer,
//! tinted by its last known generation and dashed if suspected. Faulty peers have no cell.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::detector::{DetectionMethod, Member, PeerStatus};

use super::{Node, World, state, strings};

/// The number of peer cells that fit side by side in every diagram.
const MIN_VISIBLE_CELLS: usize = 5;

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some(member) = node.machine() else { return NodeAppearance::default() };
    let members = member.peers.iter().filter(|(_, peer)| peer.status != PeerStatus::Faulty);
    let mut cells: Vec<Cell> = members
        .map(|(id, peer)| Cell {
            label: id.to_string(),
            epoch: u64::from(peer.generation),
            is_tentative: peer.status == PeerStatus::Suspected,
        })
        .collect();
    // Only the last cells stay visible, so put the suspected peers there.
    if cells.len() > MIN_VISIBLE_CELLS {
        let (suspected, trusted): (Vec<Cell>, Vec<Cell>) =
            cells.into_iter().partition(|cell| cell.is_tentative);
        cells = trusted.into_iter().chain(suspected).collect();
    }
    let earlier_cells = cells.len().saturating_sub(MAX_VISIBLE_CELLS);
    let (remark, severity) = remark(node, member, lang);
    let epoch_label = match member.generation {
        0 | 1 => String::new(),
        generation => strings::LIFE.fill(lang, &[("life", &generation.to_string())]),
    };
    NodeAppearance {
        epoch: u64::from(member.generation),
        epoch_label,
        edge: if state::is_suspected(world, node.id) { Edge::Tentative } else { Edge::Plain },
        role: suspicion_summary(member, lang),
        remark,
        severity,
        cells: cells.into_iter().skip(earlier_cells).collect(),
        earlier_cells,
        timer_arc: Some("next round"),
        ..NodeAppearance::default()
    }
}

/// Summarises which peers the member suspects or has declared faulty.
fn suspicion_summary(member: &Member, lang: Lang) -> String {
    let (suspects, faulty) = (
        state::peers_with_status(member, PeerStatus::Suspected),
        state::peers_with_status(member, PeerStatus::Faulty),
    );
    let describe = |text: faultscope_framework::lab::i18n::LocalizedText, ids: &[NodeId]| match ids {
        [one] => text.fill(lang, &[("who", &one.to_string())]),
        ids => text.fill(lang, &[("who", &ids.len().to_string())]),
    };
    match (suspects.is_empty(), faulty.is_empty()) {
        (true, true) => strings::TRUSTS_ALL.get(lang).to_owned(),
        (false, _) => describe(strings::SUSPECTS, &suspects),
        (true, false) => describe(strings::BURIED, &faulty),
    }
}

fn remark(node: Node<'_>, member: &Member, lang: Lang) -> (String, Severity) {
    if member.hangs {
        return (strings::HANGS.get(lang).to_owned(), Severity::Danger);
    }
    if member.is_unplugged {
        return (strings::UNPLUGGED.get(lang).to_owned(), Severity::Danger);
    }
    if node.params().is_some_and(|params| params.method == DetectionMethod::Phi) {
        let most_suspected = member.peers.iter().max_by_key(|(_, peer)| peer.arrivals.phi);
        let Some((id, phi)) = most_suspected.map(|(id, peer)| (id, peer.arrivals.phi / 100)) else {
            return (String::new(), Severity::Normal);
        };
        let tone = if phi >= 10 { Severity::Warn } else { Severity::Normal };
        return (format!("φ({id}) {}.{}", phi / 10, phi % 10), tone);
    }
    let mistakes: u32 = member.peers.values().map(|peer| peer.mistakes).sum();
    match mistakes {
        0 => (String::new(), Severity::Normal),
        count => (strings::MISTAKES.fill(lang, &[("count", &count.to_string())]), Severity::Warn),
    }
}
