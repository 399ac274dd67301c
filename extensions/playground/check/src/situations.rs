//! The situations in which bugs tend to show, and which of them the runs of a check have reached.
//!
//! Each is read from the steps of a run. Those about leaders and snapshots apply only where servers must report them.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet};
use faultscope_framework::analysis::check::Trial;
use faultscope_lab::coding_task::{RoleChange, SearchSpace};
use faultscope_lab::i18n::LocalizedText;
use faultscope_sim::{Status, Step, StepKind, World};

use super::FaultLevel;
use crate::strings;

#[derive(Clone, Copy)]
enum Situation {
    LostMessage,
    OvertakenMessage,
    MinorityRequest,
    MessageAcrossRestart,
    CrashDuringWrite,
    AllDown,
    NewLeader,
    ReturningLeader,
    ReceivedSnapshot,
    RestartFromSnapshot,
    LeaderFromSnapshot,
}

/// Each situation with its id and description.
const NAMES: [(Situation, &str, LocalizedText); 11] = [
    (Situation::LostMessage, "lost-message", strings::SITUATION_LOST_MESSAGE),
    (Situation::OvertakenMessage, "overtaken-message", strings::SITUATION_OVERTAKEN_MESSAGE),
    (Situation::MinorityRequest, "minority-request", strings::SITUATION_MINORITY_REQUEST),
    (Situation::MessageAcrossRestart, "message-across-restart", strings::SITUATION_MESSAGE_ACROSS_RESTART),
    (Situation::CrashDuringWrite, "crash-during-write", strings::SITUATION_CRASH_DURING_WRITE),
    (Situation::AllDown, "all-down", strings::SITUATION_ALL_DOWN),
    (Situation::NewLeader, "new-leader", strings::SITUATION_NEW_LEADER),
    (Situation::ReturningLeader, "returning-leader", strings::SITUATION_RETURNING_LEADER),
    (Situation::ReceivedSnapshot, "received-snapshot", strings::SITUATION_RECEIVED_SNAPSHOT),
    (Situation::RestartFromSnapshot, "restart-from-snapshot", strings::SITUATION_RESTART_FROM_SNAPSHOT),
    (Situation::LeaderFromSnapshot, "leader-from-snapshot", strings::SITUATION_LEADER_FROM_SNAPSHOT),
];

impl Situation {
    const fn bit_if(self, condition: bool) -> u64 {
        (condition as u64) << self as u64
    }
}

/// What some runs could have reached, and what they did.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Situations {
    /// A bit for each situation that applies to the challenge, the program and the fault levels.
    pub relevant: u64,
    /// A bit for each situation that arose.
    pub seen: u64,
}

impl Situations {
    /// Adds those of other runs.
    pub const fn merge(&mut self, other: Self) {
        self.relevant |= other.relevant;
        self.seen |= other.seen;
    }

    /// Returns the id and description of each relevant situation that never arose.
    pub fn missing(self) -> Vec<(&'static str, LocalizedText)> {
        names(self.relevant & !self.seen)
    }

    /// Returns the same for those that did.
    pub(super) fn reached(self) -> Vec<(&'static str, LocalizedText)> {
        names(self.relevant & self.seen)
    }
}

fn names(bits: u64) -> Vec<(&'static str, LocalizedText)> {
    NAMES.iter().filter(|(it, ..)| it.bit_if(true) & bits != 0).map(|&(_, id, text)| (id, text)).collect()
}

/// What has happened to a server since it last started.
#[derive(Default)]
struct Incarnation {
    /// The highest id of any message that was sent before its restart.
    last_earlier_message: u64,
    /// The highest id of a message that it has received from each server.
    latest_messages: VecMap<NodeId, u64>,
    is_writing: bool,
    /// The number of its start's writes that are not yet durable. They hold back the reports of that start.
    start_writes: u32,
    has_snapshot: bool,
}

/// An observer of one run.
#[derive(Default)]
pub(super) struct SituationObserver {
    search: Option<&'static SearchSpace>,
    needs_snapshots: bool,
    servers: VecMap<NodeId, Incarnation>,
    leader: Option<NodeId>,
    past_leaders: VecSet<NodeId>,
    has_peer_messages: bool,
    has_writes: bool,
    seen: u64,
}

impl SituationObserver {
    pub(super) fn new(trial: &Trial) -> Self {
        let search = trial.variant.coding_task().map(|task| &task.search);
        let needs_snapshots = search.is_some_and(|search| (search.needs_snapshots)(&trial.settings));
        Self { search, needs_snapshots, ..Self::default() }
    }

    /// Records a step, given the world after it.
    pub(super) fn record(&mut self, world: &World, step: &Step) {
        let servers = &world.config().servers;
        let Some(node) = step.node.filter(|node| servers.contains(node)) else { return };
        let peer = step.from.filter(|from| *from != node && servers.contains(from));
        let server = self.servers.entry(node).or_default();
        match (step.kind, peer.zip(step.message)) {
            (StepKind::Lost, Some(_)) => self.seen |= Situation::LostMessage.bit_if(true),
            (StepKind::Deliver, Some((peer, message))) => {
                let latest = server.latest_messages.entry(peer).or_default();
                *latest = message.max(*latest);
                self.seen |= Situation::OvertakenMessage.bit_if(message < *latest)
                    | Situation::MessageAcrossRestart.bit_if(message <= server.last_earlier_message);
            }
            (StepKind::Deliver, None) if step.from.is_some_and(NodeId::is_client) => {
                let reachable = world.servers().filter(|it| {
                    it.status == Status::Up && (it.id == node || world.is_connected(node, it.id))
                });
                self.seen |= Situation::MinorityRequest.bit_if(2 * reachable.count() <= servers.len());
            }
            (StepKind::Crash, _) => {
                self.seen |= Situation::CrashDuringWrite.bit_if(server.is_writing)
                    | Situation::AllDown.bit_if(world.servers().all(|it| it.status == Status::Down));
            }
            (StepKind::Restart, _) => {
                *server = Incarnation {
                    last_earlier_message: world.messages_sent(),
                    start_writes: if step.changes_disk { 0 } else { step.writes },
                    ..Incarnation::default()
                };
            }
            _ => {}
        }
        server.is_writing = world.node(node).is_some_and(|it| it.pending_writes().len() > 0);
        self.has_peer_messages |= peer.is_some();
        self.has_writes |= server.is_writing;
        self.record_reports(node, step);
    }

    fn record_reports(&mut self, node: NodeId, step: &Step) {
        let Some(SearchSpace { role_change: Some(role_change), loads_snapshot, .. }) = self.search else {
            return;
        };
        let server = self.servers.entry(node).or_default();
        if loads_snapshot(step) {
            let is_own = server.latest_messages.is_empty() || server.start_writes > 0;
            server.has_snapshot = true;
            self.seen |=
                Situation::RestartFromSnapshot.bit_if(is_own) | Situation::ReceivedSnapshot.bit_if(!is_own);
        }
        if step.kind == StepKind::Durable {
            server.start_writes = server.start_writes.saturating_sub(1);
        }
        if role_change(step) == Some(RoleChange::Takeover) {
            let is_change = self.leader.replace(node).is_some_and(|former| former != node);
            let has_led = !self.past_leaders.insert(node);
            self.seen |= Situation::NewLeader.bit_if(is_change)
                | Situation::ReturningLeader.bit_if(is_change && has_led)
                | Situation::LeaderFromSnapshot.bit_if(server.has_snapshot);
        }
    }

    /// Returns the situations of a run at `level`. In a finite test, a level has only its own kind of fault.
    pub(super) fn situations(&self, level: FaultLevel, is_finite: bool) -> Situations {
        let [_, loses, partitions, crashes] =
            FaultLevel::ALL.map(|it| it == level || it < level && !is_finite);
        let has_peers = self.has_peer_messages;
        let has_roles = self.search.is_some_and(|search| search.role_change.is_some());
        let relevant = Situation::LostMessage.bit_if(loses && has_peers)
            | Situation::OvertakenMessage.bit_if(loses && has_peers && !is_finite)
            | Situation::MinorityRequest.bit_if(partitions && has_peers)
            | Situation::MessageAcrossRestart.bit_if(crashes && has_peers)
            | Situation::CrashDuringWrite.bit_if(crashes && self.has_writes)
            | Situation::AllDown.bit_if(crashes && !is_finite)
            | Situation::NewLeader.bit_if(partitions && has_peers && has_roles)
            | Situation::ReturningLeader.bit_if(partitions && has_peers && has_roles)
            | Situation::ReceivedSnapshot.bit_if(partitions && has_peers && self.needs_snapshots)
            | Situation::RestartFromSnapshot.bit_if(crashes && self.needs_snapshots)
            | Situation::LeaderFromSnapshot
                .bit_if((partitions && has_peers || crashes) && self.needs_snapshots);
        Situations { relevant, seen: self.seen }
    }
}
