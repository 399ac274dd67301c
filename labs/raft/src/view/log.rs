//! The entries that the diagram shows of each server's log.
//!
//! An entry is dashed until its own server knows that it is committed.

use faultscope_lab::prelude::*;
use faultscope_protocol::raft::{Entry, Log, Raft, Role};

use super::history::{CommittedEntry, RaftHistory};
use crate::Node;
use crate::strings::{format_op_short, property};

/// Returns a server's log, from disk if it is down.
pub(super) fn log_of(node: Node<'_>) -> Option<&Log> {
    match node.machine() {
        Some(raft) => raft.as_server().map(|server| &server.log),
        None => node.durable().map(|stable| &stable.log),
    }
}

pub(super) fn entry_chip(entry: &Entry) -> Chip {
    Chip::new(format_op_short(&entry.op), Tint::Epoch(entry.term))
}

/// Returns the committed entries that a server contradicts, by leading without them or by committing others in their
/// place, in index order. It finds none unless a violation that involves the logs may be shown.
pub(super) fn lost_commits<'a>(
    diagram: &Diagram<'_>,
    history: &'a RaftHistory,
    node: Node<'_>,
) -> Vec<&'a CommittedEntry> {
    let is_violated = [property::LEADER_COMPLETENESS, property::STATE_MACHINE_SAFETY, property::LOG_MATCHING]
        .into_iter()
        .any(|property| diagram.is_violated(property));
    let server = node.machine().and_then(Raft::as_server).filter(|_| is_violated);
    let Some(server) = server else { return Vec::new() };
    let is_lost = |commit: &&CommittedEntry| {
        let is_later_leader = server.role == Role::Leader && server.current_term >= commit.leader_term;
        commit.index > server.log.snapshot_index()
            && server.log.get(commit.index) != Some(&commit.entry)
            && (is_later_leader || commit.index <= server.commit_index)
    };
    history.commits().filter(is_lost).collect()
}

/// Returns a server's entry at an index or, if it has none, the one that it has `lost` there.
pub(super) fn cell(
    history: &RaftHistory,
    node: Node<'_>,
    lost: &[&CommittedEntry],
    index: u64,
) -> Option<Chip> {
    let lost = lost.iter().find(|commit| commit.index == index);
    let entry = log_of(node).and_then(|log| log.get(index)).or(lost.map(|commit| &commit.entry))?;
    Some(match lost {
        Some(_) => entry_chip(entry).with_state(ChipState::Lost),
        None => entry_chip(entry).pending_if(index > history.known_commit_index(node)),
    })
}
