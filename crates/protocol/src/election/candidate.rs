//! Leader election on the coordination service: ZooKeeper's recipe and two flawed variants.

use faultscope_core::collections::sort_by;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::note::Note;
use super::{MASTER_PATH, NodeEffects, PARENT_PATH, Rule, Variant, with_service};
use crate::coordination::{Client, ClientOperation, Coordination, Event, OpError, OpResult, Stable, Zxid};

/// The phase of a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum CandidatePhase {
    /// The candidate has no session or no znode yet.
    Joining,
    /// The candidate is listing the znodes to find its rank.
    Listing,
    /// Another node is the leader, and the candidate has set a watch.
    Following,
    /// The candidate is the leader.
    Leading,
    /// The candidate has won, but does not act as leader because its session may have expired.
    Suspended,
}

/// A participant that elects through the coordination service.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Candidate {
    /// The embedded client, which owns the session.
    pub client: Client,
    /// The current phase.
    pub step: CandidatePhase,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// The 1-based sequence number of the leader's znode, usable as a fencing token.
    pub epoch: u32,
    /// The name of this candidate's znode, once it has appeared in a listing.
    pub znode: Option<String>,
    /// The name of the watched znode.
    pub watching: Option<String>,
}

impl Candidate {
    pub(super) fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        Self {
            client: with_service(fx, |fx| Client::boot(stable, fx)),
            step: CandidatePhase::Joining,
            leader: None,
            epoch: 0,
            znode: None,
            watching: None,
        }
    }

    pub(super) fn handle(&mut self, input: Input<Coordination>, fx: &mut NodeEffects<'_>) {
        for event in with_service(fx, |fx| self.client.handle(input, fx)) {
            self.on_event(event, fx);
        }
    }

    fn on_event(&mut self, event: Event, fx: &mut NodeEffects<'_>) {
        match event {
            Event::Opened(_) => self.create_znode(fx),
            Event::Answered { answer: response, .. } => self.on_response(response, fx),
            Event::Fired { .. } => {
                self.watching = None;
                self.recheck_leader(fx);
            }
            Event::InDoubt
                if self.step == CandidatePhase::Leading && fx.params().is_enabled(Rule::HoldYourHand) =>
            {
                self.step = CandidatePhase::Suspended;
                fx.note(Note::HoldsHand);
            }
            Event::Confirmed if self.step == CandidatePhase::Suspended => self.become_leader(self.epoch, fx),
            Event::Expired => {
                self.step = CandidatePhase::Joining;
                self.leader = None;
                self.znode = None;
                self.watching = None;
            }
            Event::InDoubt | Event::Confirmed => {}
        }
    }

    fn submit(&mut self, op: ClientOperation, fx: &mut NodeEffects<'_>) {
        with_service(fx, |fx| self.client.submit(op, fx));
    }

    /// Creates this candidate's znode, whose name identifies the owner and session.
    fn create_znode(&mut self, fx: &mut NodeEffects<'_>) {
        let is_single_znode = fx.params().variant == Variant::ZnodeSameWord;
        let (path, data) = if is_single_znode {
            (MASTER_PATH.to_owned(), "master".to_owned())
        } else {
            (format!("{PARENT_PATH}/{}", self.guid(fx)), fx.id().to_string())
        };
        self.submit(
            ClientOperation::Create { path, data, ephemeral: true, sequential: !is_single_znode },
            fx,
        );
    }

    /// Returns the unique prefix of this candidate's znode name. As in the recipe, it lets the candidate find
    /// its znode among the children if the response to the create is lost.
    fn guid(&self, fx: &NodeEffects<'_>) -> String {
        format!("{}.{}.{}-n_", fx.id(), self.client.incarnation, self.client.sessions_requested)
    }

    fn on_response(&mut self, response: OpResult, fx: &mut NodeEffects<'_>) {
        match response {
            OpResult::Created { .. } | OpResult::Exists(None) => self.recheck_leader(fx),
            OpResult::Refused(OpError::NodeExists) => self.read_master_znode(fx),
            OpResult::Refused(OpError::NoNode) if fx.params().variant == Variant::ZnodeSameWord => {
                self.rejoin(fx);
            }
            OpResult::Children(names) => self.on_children(names, fx),
            OpResult::Data { data, stat } if data == "master" => self.on_master_data(stat.created, fx),
            OpResult::Exists(Some(_))
            | OpResult::Refused(_)
            | OpResult::Data { .. }
            | OpResult::Set { .. }
            | OpResult::Done => {}
        }
    }

    fn recheck_leader(&mut self, fx: &mut NodeEffects<'_>) {
        if fx.params().variant == Variant::ZnodeSameWord {
            // After the watch fires, the znode has to be recreated before it can be read.
            return if self.step == CandidatePhase::Joining {
                self.read_master_znode(fx);
            } else {
                self.rejoin(fx);
            };
        }
        if self.step != CandidatePhase::Leading {
            self.step = CandidatePhase::Listing;
        }
        self.submit(ClientOperation::GetChildren { path: PARENT_PATH.to_owned(), watch: false }, fx);
    }

    /// Becomes leader if this candidate's znode is the lowest. Otherwise watches its predecessor, or the
    /// leader in the herd variant.
    fn on_children(&mut self, mut names: Vec<String>, fx: &mut NodeEffects<'_>) {
        sort_by(&mut names, |left, right| sequence_number(left).cmp(&sequence_number(right)));
        let guid = self.guid(fx);
        let Some(rank) = names.iter().position(|name| name.starts_with(&guid)) else { return };
        let Some(lowest) = names.first() else { return };
        self.znode = Some(names[rank].clone());
        self.leader = lowest.split('.').next().and_then(|name| name.parse().ok());
        self.epoch = sequence_number(lowest).saturating_add(1);
        if rank == 0 || !fx.params().is_enabled(Rule::ZnodeLowest) {
            return self.become_leader(self.epoch, fx);
        }
        self.step = CandidatePhase::Following;
        let watched = if fx.params().is_enabled(Rule::ZnodeWatch) { rank - 1 } else { 0 };
        let watched = names[watched].clone();
        fx.note(Note::Watches { whose: watched.clone() });
        self.submit(ClientOperation::Exists { path: format!("{PARENT_PATH}/{watched}"), watch: true }, fx);
        self.watching = Some(watched);
    }

    fn become_leader(&mut self, epoch: u32, fx: &mut NodeEffects<'_>) {
        let is_session_valid = self.client.is_session_confirmed();
        let is_new = self.step != CandidatePhase::Leading;
        self.epoch = epoch;
        self.leader = Some(fx.id());
        self.step = if is_session_valid { CandidatePhase::Leading } else { CandidatePhase::Suspended };
        if is_new && is_session_valid {
            fx.note(Note::Leads { epoch });
        }
    }

    // The flawed single-znode variant.

    fn read_master_znode(&mut self, fx: &mut NodeEffects<'_>) {
        self.submit(ClientOperation::GetData { path: MASTER_PATH.to_owned(), watch: true }, fx);
    }

    fn rejoin(&mut self, fx: &mut NodeEffects<'_>) {
        self.step = CandidatePhase::Joining;
        self.leader = None;
        self.create_znode(fx);
    }

    /// Becomes leader on reading "master", without checking which node wrote it.
    fn on_master_data(&mut self, created: Zxid, fx: &mut NodeEffects<'_>) {
        self.watching = Some("master".to_owned());
        let epoch = created.epoch.saturating_sub(1).saturating_mul(1_000_000).saturating_add(created.counter);
        self.become_leader(epoch, fx);
    }
}

/// Parses the numeric suffix of a sequential znode's name.
fn sequence_number(name: &str) -> u32 {
    name.rsplit('_').next().and_then(|digits| digits.parse().ok()).unwrap_or(u32::MAX)
}
