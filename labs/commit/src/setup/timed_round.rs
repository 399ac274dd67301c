//! One round without faults under given delays, and what it costs.
//!
//! A [`Timing`] holds what the user has typed, and sets up a run with exactly those times. A [`TimedRound`] holds what is
//! measured in that run: when each node decides, its forced writes, and the messages.

use faultscope_core::Message as _;
use faultscope_lab::Lab;
use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Commit, Note};
use faultscope_sim::RunSpec;

use super::round::{COORDINATOR, TRANSFER, bank_ids};

/// The delay of a message, unless another is given, in microseconds.
pub(super) const DELAY_US: u64 = 10_000;
/// The time of a forced write, unless another is given, in microseconds.
pub(super) const WRITE_US: u64 = 5_000;
/// The shortest timeout, in microseconds.
pub(super) const MIN_TIMEOUT_US: u64 = 250_000;

/// The votes and the times, in microseconds. A list of times has one for each node, or a single one for all.
#[derive(Clone)]
pub(super) struct Timing {
    /// Whether each bank votes YES.
    pub(super) votes: Vec<bool>,
    /// From the coordinator to each bank.
    pub(super) delays_us: Vec<u64>,
    /// From each bank to the coordinator. If this is empty, `delays_us` apply.
    pub(super) returns_us: Vec<u64>,
    /// Of the coordinator, and then of each bank.
    pub(super) writes_us: Vec<u64>,
    /// Of every bank, before it votes.
    pub(super) work_us: u64,
}

impl Timing {
    /// Returns the coordinator and the banks.
    pub(super) fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        [COORDINATOR].into_iter().chain(bank_ids().take(self.votes.len()))
    }

    /// Returns the timing in which a NO does not wait for its record, as under presumed abort in the paper.
    pub(super) fn with_instant_no(&self) -> Self {
        let mut writes_us: Vec<u64> =
            self.writes_us.iter().copied().cycle().take(self.votes.len() + 1).collect();
        // The first time is the coordinator's.
        for (write_us, &is_yes) in writes_us.iter_mut().skip(1).zip(&self.votes) {
            if !is_yes {
                *write_us = 0;
            }
        }
        Self { writes_us, ..self.clone() }
    }

    /// Returns a time that exceeds the round, which has four messages, three writes and the work in sequence.
    fn timeout_us(&self) -> u64 {
        let times = self.delays_us.iter().chain(&self.returns_us).chain(&self.writes_us);
        (10 * times.copied().fold(self.work_us, u64::max)).max(MIN_TIMEOUT_US)
    }

    /// Returns the spec of a run with the default delays, whose timeouts expire only if a message is lost.
    fn spec(&self, variant: &str) -> String {
        let banks = self.votes.len();
        let work_us = self.work_us;
        let timeout_us = self.timeout_us();
        // The timeouts are five delays apart, so that after a loss, each has its effect before the next is due.
        let inquiry_us = timeout_us.max(MIN_TIMEOUT_US + 5 * DELAY_US);
        let retry_us = timeout_us.max(MIN_TIMEOUT_US + 10 * DELAY_US);
        format!(
            "commit:{variant};r1;s1;participants={banks};clients=1;transfers=0;accounts=1;prepare_work_us={work_us};\
             latency_us={DELAY_US}-{DELAY_US};disk_us={WRITE_US}-{WRITE_US};\
             vote_timeout_us={timeout_us};retry_us={retry_us};inquiry_us={inquiry_us}"
        )
    }

    /// Returns the run just after the client's request.
    pub(super) fn start(&self, lab: &'static Lab, variant: &str) -> Result<Simulation<Commit>, Rejection> {
        let mut run = Simulation::boot(lab, &self.spec(variant))?;
        // Nodes write to their disks when they boot.
        run.run_for(3 * WRITE_US)?;
        for (index, node) in self.nodes().enumerate() {
            if let Some(us) = time_unless_default(&self.writes_us, index, WRITE_US) {
                run.act(format!("disk.{node}.{us}-{us}"))?;
            }
        }
        let returns_us = if self.returns_us.is_empty() { &self.delays_us } else { &self.returns_us };
        let mut transfer = "do.c1.transfer.10".to_owned();
        for (index, bank) in bank_ids().take(self.votes.len()).enumerate() {
            if let Some(us) = time_unless_default(&self.delays_us, index, DELAY_US) {
                run.act(format!("latency.{COORDINATOR}-{bank}.{us}-{us}"))?;
            }
            if let Some(us) = time_unless_default(returns_us, index, DELAY_US) {
                run.act(format!("latency.{bank}-{COORDINATOR}.{us}-{us}"))?;
            }
            if !self.votes[index] {
                run.act(Action::command(bank, "refuse"))?;
            }
            transfer += &format!(".{bank}");
        }
        run.act(transfer)?;
        Ok(run)
    }
}

/// Returns one node's time from a list that has one for each node, or a single one for all. The default needs no action.
fn time_unless_default(times_us: &[u64], index: usize, default_us: u64) -> Option<u64> {
    times_us.iter().copied().cycle().nth(index).filter(|&us| us != default_us)
}

/// What one node has done.
#[derive(Clone)]
pub(super) struct NodeCost {
    pub(super) name: Text,
    pub(super) decided_us: u64,
    pub(super) forced_writes: u32,
}

/// The measurements of a round. Times are in microseconds after the coordinator sends PREPARE.
#[derive(Clone)]
pub(super) struct TimedRound {
    pub(super) spec: RunSpec,
    /// The coordinator, and then the banks.
    pub(super) nodes: Vec<NodeCost>,
    /// When the coordinator has the last ACK that it needs, if it needs any.
    pub(super) ended_us: Option<u64>,
    /// The name of each message between servers, and the bank that sends or receives it.
    pub(super) messages: Vec<(&'static str, NodeId)>,
    /// The number of further messages, which are sent only because a vote has arrived after the decision.
    pub(super) extra_messages: usize,
}

impl TimedRound {
    pub(super) fn simulate(lab: &'static Lab, variant: &str, timing: &Timing) -> Result<Self, Rejection> {
        let mut run = timing.start(lab, variant)?;
        let spec = run.replay(run.position()).spec;
        let mut began_us = 0;
        let mut ended_us = None;
        let mut decisions = Vec::new();
        let mut sent = Vec::new();
        run.observe(timing.timeout_us(), |_, step| {
            for note in step.notes() {
                match note {
                    Note::Began { .. } => began_us = step.at_us,
                    Note::Decided { .. } => decisions.push((step.node, step.at_us - began_us)),
                    Note::Ended { .. } => ended_us = Some(step.at_us - began_us),
                    _ => {}
                }
            }
            for message in step.sent().filter(|it| !it.from.is_client() && !it.to.is_client()) {
                // The coordinator has the lowest id.
                let bank = message.from.max(message.to);
                sent.push((message.body.name(), bank));
            }
        })?;
        let messages = counted_messages(&sent);
        let cost = |id| {
            let &(_, decided_us) = decisions.iter().find(|(node, _)| *node == Some(id))?;
            Some(NodeCost {
                name: run.name(id),
                decided_us,
                forced_writes: run.world().node(id)?.durable().map_or(0, |disk| disk.forced_writes(TRANSFER)),
            })
        };
        let nodes = timing.nodes().map(cost).collect::<Option<Vec<_>>>().or_reject()?;
        Ok(Self { spec, nodes, ended_us, extra_messages: sent.len() - messages.len(), messages })
    }

    pub(super) fn name_of(&self, node: NodeId) -> Text {
        self.nodes[usize::from(node.number()) - 1].name.clone()
    }

    pub(super) fn last_decision_us(&self) -> u64 {
        self.nodes.iter().map(|node| node.decided_us).fold(0, u64::max)
    }

    pub(super) fn count(&self, message: &str) -> usize {
        self.messages.iter().filter(|(name, _)| *name == message).count()
    }

    pub(super) fn forced_writes(&self) -> u32 {
        self.nodes.iter().map(|node| node.forced_writes).sum()
    }
}

/// Returns the messages that a textbook counts: each once, and no ABORT or ACK for a bank that has voted NO.
fn counted_messages(sent: &[(&'static str, NodeId)]) -> Vec<(&'static str, NodeId)> {
    let mut messages = Vec::new();
    for &(name, bank) in sent {
        let is_needless = matches!(name, "Abort" | "Ack") && sent.contains(&("No", bank));
        if !is_needless && !messages.contains(&(name, bank)) {
            messages.push((name, bank));
        }
    }
    messages
}
