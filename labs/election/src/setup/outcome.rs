//! Runs a case's election, and records its messages.

use faultscope_lab::Lab;
use faultscope_lab::cursor::CursorPosition;
use faultscope_lab::schema::number_lists;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::set_node_names;
use faultscope_protocol::election::{Election, Message, Note, Params};
use faultscope_sim::RunSpec;

use super::case::{Case, Member};
use super::strings;

/// The kinds of message, in the order of their first use.
pub(super) const KINDS: [&str; 4] = ["ELECTION", "OK", "COORDINATOR", "ELECTED"];
/// The time that every message takes, in microseconds.
const LATENCY_US: u64 = 10_000;
/// The time at which the election starts, in microseconds.
const START_US: u64 = 1_000;
/// More time than three rounds of the largest ring take, in microseconds.
const ELECTION_US: u64 = 700_000;

/// A message of the election.
pub(super) struct Sent {
    pub(super) kind: &'static str,
    /// The sender's id.
    pub(super) from: u64,
    pub(super) to: Member,
    /// The id that a message on the ring carries.
    pub(super) carried: Option<u32>,
}

/// The result of an election.
pub(super) struct ElectionResult {
    /// The leader, unless no running node starts.
    pub(super) winner: Option<Member>,
    /// Every message but the heartbeats, in order.
    pub(super) sent: Vec<Sent>,
    /// The number of message delays until every node knows the leader or, on a ring, until `ELECTED` has returned.
    pub(super) delays: u64,
    /// Whether the winner also waited for its OK timeout.
    pub(super) has_timeout: bool,
    /// The run, with its cursor before the election.
    pub(super) spec: RunSpec,
    /// The number of the step in which the last starter has started.
    pub(super) started_step: u64,
}

/// Boots the nodes, crashes those that are down, and starts the election. Also returns the spec of that run.
pub(super) fn start(lab: &'static Lab, case: &Case) -> Result<(Simulation<Election>, RunSpec), Rejection> {
    let id_lists: Vec<Vec<u64>> = case.members.iter().map(|it| vec![it.id]).collect();
    let ids = number_lists::encode(&id_lists);
    let settings = format!("ids={ids};start=idle;latency_us={LATENCY_US}-{LATENCY_US};disk_us=0-0");
    let mut simulation = Simulation::boot(lab, &format!("{}:{};r1;s1;{settings}", lab.id, case.variant()))?;
    let nodes = || (1..).map(NodeId::server).zip(&case.members);
    for (node, _) in nodes().filter(|(_, it)| it.is_down) {
        simulation.act(Action::crash(node))?;
    }
    simulation.run_for(START_US)?;
    let before = simulation.position();
    // Messages that arrive together keep this order, so the count does not depend on the order of typing.
    let mut starters: Vec<(NodeId, &Member)> = nodes().filter(|(_, it)| it.starts).collect();
    sort_by_key(&mut starters, |(_, it)| it.id);
    for (node, _) in starters {
        simulation.act(Action::command(node, "elect"))?;
    }
    let mut spec = simulation.replay(before).spec;
    let names: Vec<(NodeId, String)> = nodes().map(|(node, it)| (node, it.name.clone())).collect();
    set_node_names(&mut spec, &names);
    Ok((simulation, spec))
}

impl ElectionResult {
    pub(super) fn of(lab: &'static Lab, mut case: Case) -> Result<Self, Rejection> {
        // Chang and Roberts assume that no node fails, so exercises leave crashed nodes out of the ring.
        if case.is_ring && case.members.iter().any(|it| !it.is_down) {
            case.members.retain(|it| !it.is_down);
        }
        let (mut simulation, spec) = start(lab, &case)?;
        let started_step = simulation.position().step;
        simulation.run_for(ELECTION_US)?;
        let member = |node: NodeId| &case.members[usize::from(node.number()) - 1];
        let mut winner = None;
        let mut sent = Vec::new();
        let mut end_us = START_US;
        let mut has_timeout = false;
        simulation.steps_since(CursorPosition { step: 0, now_us: 0 }, |_, step| {
            for message in step.sent() {
                let carried = match *message.body {
                    Message::Heartbeat { .. } => continue,
                    Message::Election { id, .. } | Message::Elected { id, .. } if case.is_ring => Some(id),
                    _ => None,
                };
                sent.push(Sent {
                    kind: faultscope_core::Message::name(message.body),
                    from: member(message.from).id,
                    to: member(message.to).clone(),
                    carried,
                });
            }
            let wins =
                step.notes().any(|note| matches!(note, Note::Highest { .. } | Note::CameAround { .. }));
            if wins {
                winner = step.node.map(|node| member(node).clone());
                has_timeout = step.at_us - START_US >= Params::DEFAULT.answer_us && !case.is_ring;
            }
            let follows = step.notes().any(|note| matches!(note, Note::Follows { .. }));
            if wins || follows || matches!(step.delivered(), Some(Message::Elected { .. })) {
                end_us = step.at_us;
            }
        });
        let timeout_us = if has_timeout { Params::DEFAULT.answer_us } else { 0 };
        let delays = (end_us - START_US - timeout_us) / LATENCY_US;
        Ok(Self { winner, sent, delays, has_timeout, spec, started_step })
    }

    /// Counts the messages of each kind that pass a test, as in "9 ELECTION". Omits kinds that have none.
    pub(super) fn counts(&self, is_counted: &dyn Fn(&Sent) -> bool) -> Vec<Text> {
        let mut counts = Vec::new();
        for kind in KINDS {
            let count = self.sent.iter().filter(|it| it.kind == kind && is_counted(it)).count();
            if count > 0 {
                counts.push(text!(strings::COUNT, count, kind));
            }
        }
        counts
    }

    /// Counts the `COORDINATOR` messages to nodes that had already been sent one.
    pub(super) fn repeated_announcements(&self) -> usize {
        let receivers: Vec<u64> =
            self.sent.iter().filter(|it| it.kind == "COORDINATOR").map(|it| it.to.id).collect();
        let distinct: VecSet<u64> = receivers.iter().copied().collect();
        receivers.len() - distinct.len()
    }
}
