//! Summaries of nodes: each participant's role, and the leader that it follows or the event that it is
//! waiting for.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::strings::timer_name as coordination_timer;
use faultscope_lab_shared::coordination::view::znode_label;
use faultscope_protocol::election::{Bully, Candidate, CandidatePhase, Phase};

use crate::query::leader_view;
use crate::strings::timer_name;
use crate::{Node, strings};

/// Returns the parts that all algorithms share: role, leader and epoch.
pub(super) fn base_appearance(node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
    let Some(view) = leader_view(node) else { return NodeAppearance::default() };
    let (role, remark, outline) = match view.leader.filter(|leader| *leader != node.id) {
        _ if view.is_leader => (strings::LEADER, String::new(), Outline::Thick),
        Some(leader) => (strings::FOLLOWER, fill!(strings::FOLLOWS, wording, n = leader), Outline::Plain),
        None => (strings::CANDIDATE, String::new(), Outline::Tentative),
    };
    let has_epoch = view.leader.is_some() || view.epoch > 1;
    let epoch = if has_epoch { u64::from(view.epoch) } else { 0 };
    NodeAppearance {
        role: role.get(wording.lang).to_owned(),
        remark,
        outline,
        epoch,
        epoch_label: if epoch > 0 { epoch_label(epoch) } else { String::new() },
        timer_arc: Some(timer_name::LEADER_TIMEOUT),
        ..NodeAppearance::default()
    }
}

pub(super) fn epoch_label(epoch: u64) -> String {
    format!("E{epoch}")
}

pub(super) fn bully_appearance(bully: &Bully, base: NodeAppearance, lang: Lang) -> NodeAppearance {
    let (role, remark, timer) = match bully.phase {
        Phase::Follower | Phase::Leader => return base,
        Phase::Idle => return NodeAppearance { role: strings::IDLE.get(lang).to_owned(), ..base },
        Phase::Listening => (strings::WAITING, strings::RESTARTED, timer_name::LEADER_TIMEOUT),
        Phase::Electing => (strings::CANDIDATE, strings::AWAITS_OK, timer_name::ANSWER_TIMEOUT),
        Phase::Waiting => (strings::WAITING, strings::GOT_OK, timer_name::COORDINATOR_TIMEOUT),
    };
    let (role, remark) = (role.get(lang).to_owned(), remark.get(lang).to_owned());
    NodeAppearance { role, remark, timer_arc: Some(timer), severity: Severity::Warn, ..base }
}

pub(super) fn candidate_appearance(
    candidate: &Candidate,
    base: NodeAppearance,
    lang: Lang,
) -> NodeAppearance {
    let warning = |text: LocalizedText| (text.get(lang).to_owned(), Severity::Warn);
    let (remark, severity) = match (candidate.step, &candidate.watching) {
        (CandidatePhase::Joining, _) => warning(strings::JOINING),
        (CandidatePhase::Suspended, _) => warning(strings::IN_DOUBT),
        (CandidatePhase::Leading, _) => {
            (fill!(strings::EPOCH, lang, epoch = candidate.epoch), Severity::Normal)
        }
        (CandidatePhase::Following, Some(watched)) => {
            (fill!(strings::WATCHES, lang, znode = znode_label(watched)), Severity::Normal)
        }
        (CandidatePhase::Listing | CandidatePhase::Following, _) => warning(strings::CHECKING),
    };
    // ZooKeeper's recipe has no followers: whoever waits in the queue is still a candidate.
    let role = if base.outline == Outline::Thick { strings::LEADER } else { strings::CANDIDATE };
    NodeAppearance {
        role: role.get(lang).to_owned(),
        remark,
        severity,
        remark_is_input: true,
        timer_arc: Some(coordination_timer::SESSION_LEASE),
        ..base
    }
}
