//! Node appearance. The tint shows the epoch, a thick ring marks a node that considers itself leader, and a
//! dashed outline marks an undecided node.

use faultscope_framework::lab::appearance::{Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::coordination::{Role, Server};
use faultscope_protocol::election::{Bully, Candidate, CandidatePhase, Election, Phase, RandomMaxNode, Ring};

use super::state::leader_view;
use super::{Node, strings};

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some(machine) = node.machine() else { return NodeAppearance::default() };
    match machine {
        Election::RandomMax(random_max) => random_max_appearance(node, random_max, lang),
        Election::Bully(bully) => bully_appearance(node, bully, lang),
        Election::Ring(ring) => ring_appearance(node, ring, lang),
        Election::Candidate(candidate) => candidate_appearance(node, candidate, lang),
        Election::Service(server) => service_appearance(server, lang),
    }
}

/// Returns the parts that all algorithms share: role, leader and epoch.
fn base_appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some(view) = leader_view(node) else { return NodeAppearance::default() };
    let followed = view.leader.filter(|leader| *leader != node.id);
    let (role, edge) = match (view.is_leader, followed) {
        (true, _) => (strings::LEADER.get(lang).to_owned(), Edge::Thick),
        (false, Some(leader)) => {
            let text = strings::FOLLOWS;
            (text.fill(lang, &[("n", &leader.to_string())]), Edge::Plain)
        }
        (false, None) => (strings::CANDIDATE.get(lang).to_owned(), Edge::Tentative),
    };
    let has_epoch = view.leader.is_some() || view.epoch > 1;
    let epoch = if has_epoch { u64::from(view.epoch) } else { 0 };
    let epoch_label = if epoch > 0 { epoch_label(epoch) } else { String::new() };
    NodeAppearance { role, edge, epoch, epoch_label, ..NodeAppearance::default() }
}

pub(super) fn epoch_label(epoch: u64) -> String {
    format!("E{epoch}")
}

fn random_max_appearance(node: Node<'_>, random_max: &RandomMaxNode, lang: Lang) -> NodeAppearance {
    let remark = strings::DREW.fill(lang, &[("x", &random_max.number.to_string())]);
    let timer_arc = Some(if random_max.has_decided { "leader timeout" } else { "collect timeout" });
    NodeAppearance { remark, remark_is_input: true, timer_arc, ..base_appearance(node, lang) }
}

fn bully_appearance(node: Node<'_>, bully: &Bully, lang: Lang) -> NodeAppearance {
    let (remark, timer_arc, severity) = match bully.phase {
        Phase::Idle => (strings::IDLE, None, Severity::Normal),
        Phase::Listening => (strings::LISTENS, Some("leader timeout"), Severity::Warn),
        Phase::Electing => (strings::ASKS_HIGHER_NODES, Some("answer timeout"), Severity::Warn),
        Phase::Waiting => (strings::WAITS, Some("coordinator timeout"), Severity::Warn),
        Phase::Follower => {
            return NodeAppearance { timer_arc: Some("leader timeout"), ..base_appearance(node, lang) };
        }
        Phase::Leader => return base_appearance(node, lang),
    };
    NodeAppearance { remark: remark.get(lang).to_owned(), timer_arc, severity, ..base_appearance(node, lang) }
}

fn ring_appearance(node: Node<'_>, ring: &Ring, lang: Lang) -> NodeAppearance {
    let remark = format!("id {}", strings::short_ring_id(ring.id));
    NodeAppearance { remark, timer_arc: Some("leader timeout"), ..base_appearance(node, lang) }
}

fn candidate_appearance(node: Node<'_>, candidate: &Candidate, lang: Lang) -> NodeAppearance {
    let sequence_label = |name: &Option<String>| {
        let digits = name.as_ref().and_then(|name| name.rsplit('_').next()?.parse::<u32>().ok());
        digits.map(|digits| format!("#{}", digits.saturating_add(1)))
    };
    let own = sequence_label(&candidate.znode);
    let (remark, severity) = match (candidate.step, own, sequence_label(&candidate.watching)) {
        (CandidatePhase::Doubting, ..) => (strings::NOT_SURE.get(lang).to_owned(), Severity::Danger),
        (CandidatePhase::Following, Some(own), Some(watched)) => {
            (strings::WATCHES.fill(lang, &[("own", &own), ("w", &watched)]), Severity::Normal)
        }
        (CandidatePhase::Joining, ..) => (strings::JOINS.get(lang).to_owned(), Severity::Warn),
        (_, own, _) => (own.unwrap_or_default(), Severity::Normal),
    };
    NodeAppearance { remark, severity, timer_arc: Some("session lease"), ..base_appearance(node, lang) }
}

fn service_appearance(server: &Server, lang: Lang) -> NodeAppearance {
    let role = match &server.role {
        Role::Leader(_) => strings::SERVICE_LEADER,
        Role::Candidate(_) => strings::SERVICE_CANDIDATE,
        Role::Follower => strings::SERVICE,
    };
    let timer_arc =
        matches!(server.role, Role::Follower | Role::Candidate(_)).then_some("ensemble election timeout");
    let edge = if matches!(server.role, Role::Candidate(_)) { Edge::Tentative } else { Edge::Plain };
    NodeAppearance {
        role: role.get(lang).to_owned(),
        remark: server.state.zxid.to_string(),
        timer_arc,
        edge,
        ..NodeAppearance::default()
    }
}
