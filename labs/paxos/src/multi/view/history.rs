//! The responses to each proposer's latest ballot, which the diagram shows.

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::multi::{Message, MultiPaxosNode, Phase};

use crate::multi::{Step, World};
use crate::view::diagram::BallotResponses;

/// The promises for each proposer's ballot and the acceptances for its newest slot. The proposer itself
/// discards them once they reach a majority.
#[derive(Clone, Default)]
pub(crate) struct MultiPaxosHistory(pub(super) VecMap<NodeId, BallotResponses>);

impl History<MultiPaxosNode> for MultiPaxosHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let proposer = match node.machine() {
            Some(MultiPaxosNode::Proposer(proposer)) if proposer.phase != Phase::Following => proposer,
            _ => {
                self.0.remove(&node.id);
                return;
            }
        };
        if self.0.get(&node.id).is_none_or(|progress| progress.ballot != proposer.ballot) {
            self.0.insert(node.id, BallotResponses::new(0, proposer.ballot));
        }
        let Some(progress) = self.0.get_mut(&node.id) else { return };
        if let Some(&slot) = proposer.proposals.keys().next_back().filter(|&&slot| slot > progress.instance) {
            progress.instance = slot;
            progress.accepted.clear();
        }
        match (step.delivered(), step.from) {
            (Some(&Message::Promise { ballot, .. }), Some(from)) if ballot == progress.ballot => {
                progress.add_promise(from);
            }
            (Some(&Message::Accepted { ballot, slot, .. }), Some(from))
                if (ballot, slot) == (progress.ballot, progress.instance) =>
            {
                progress.add_acceptance(from);
            }
            (Some(&Message::Nack { ballot, .. }), Some(from)) if ballot == progress.ballot => {
                progress.add_rejection(from);
            }
            _ => {}
        }
    }
}
