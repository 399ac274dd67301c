//! Measures the cost of one failure-free commit and compares it with the formulas in textbooks and in Gray
//! and Lamport ("Consensus on Transaction Commit", TODS 2006, 4.4 and 5.3).
//!
//! The two cost models give different figures for the same protocol:
//! * **Textbook**: the coordinator is separate from the N participants and sends each a vote request.
//! * **Gray–Lamport**: the first participant starts the transaction with its vote and needs no request.
//!   Messages within a host are free. With *none co-located*, only the leader and one acceptor share a host;
//!   with *co-located*, the coordinator and acceptors run on the participants' hosts.
//!
//! Both exclude client messages and, unless stated, acknowledgements. Message delays count messages on the
//! critical path to the last participant's decision; write delays count forced writes on the critical path to
//! COMMIT.

use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{
    ACCEPTOR, BeginRecipient, COORDINATOR, Command, Commit, Decision, Message, PARTICIPANT, Params,
    TransactionId, TransferPart, Variant,
};
use faultscope_sim::{DiskConfig, LatencyDistribution, NetworkConfig, NodeSpec, SimConfig, SimState};
use serde::Serialize;

use crate::{Node, Step, World};

/// Maximum number of participants that [`costs`] accepts.
pub(super) const PARTICIPANTS_MAX: u16 = 100;
/// Maximum number of tolerated faults that [`costs`] accepts.
pub(super) const FAULTS_MAX: u16 = 20;

/// One measured cost and its predicted value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct CostLine {
    /// The protocol's display name.
    pub(crate) protocol: &'static str,
    /// The cost model: `textbook`, `none co-located` or `co-located`.
    pub(crate) accounting: &'static str,
    /// The measured quantity, such as messages or stable writes.
    pub(crate) measure: &'static str,
    /// The value measured in simulation.
    pub(crate) counted: u64,
    /// The value the formula predicts.
    pub(crate) formula: u64,
    /// The formula in terms of N and F.
    pub(crate) formula_text: &'static str,
}

/// An error returned by [`costs`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum CostError {
    /// The number of participants is out of range.
    #[error("{0} participants: expected 2..{PARTICIPANTS_MAX}")]
    Participants(u64),
    /// The number of tolerated faults is out of range.
    #[error("{0} faults: expected 0..{FAULTS_MAX}")]
    Faults(u64),
    /// The transaction did not commit, which should be impossible without failures.
    #[error("{0}: the run did not commit")]
    NotCommitted(&'static str),
}

/// Measures every protocol under both cost models, with N participants and, for Paxos Commit, F tolerated
/// faults.
///
/// Co-located Paxos Commit is omitted if there are fewer than F + 1 participants to host its acceptors.
///
/// # Errors
/// Returns an error if N or F is out of range.
pub(crate) fn costs(participants: u64, faults: u64) -> Result<Vec<CostLine>, CostError> {
    let n = u16::try_from(participants).ok().filter(|n| (2..=PARTICIPANTS_MAX).contains(n));
    let n = n.ok_or(CostError::Participants(participants))?;
    let f = u16::try_from(faults).ok().filter(|f| *f <= FAULTS_MAX).ok_or(CostError::Faults(faults))?;
    let (n_u64, f_u64) = (participants, faults);
    let mut lines = CostTable::default();

    let two_phase = MeasuredCosts::simulate(Variant::TwoPhase, CostModel::Textbook, n, 0)?;
    let key = ("2PC", CostModel::Textbook);
    lines.add(key, "messages", two_phase.messages, 3 * n_u64, "3N");
    lines.add(key, "messages with ACKs", two_phase.messages + two_phase.acks, 4 * n_u64, "4N");
    lines.add(key, "message delays", two_phase.delays, 3, "3");
    lines.add(key, "stable writes", two_phase.writes, n_u64 + 1, "N+1");
    lines.add(key, "write delays", two_phase.write_delays, 2, "2");

    let three_phase = MeasuredCosts::simulate(Variant::ThreePhase, CostModel::Textbook, n, 0)?;
    let key = ("3PC", CostModel::Textbook);
    lines.add(key, "messages", three_phase.messages, 5 * n_u64, "5N");
    lines.add(key, "messages with ACKs", three_phase.messages + three_phase.acks, 6 * n_u64, "6N");
    lines.add(key, "message delays", three_phase.delays, 5, "5");

    for (accounting, co_located) in [(CostModel::Separate, 0), (CostModel::CoLocated, 1)] {
        let two_phase = MeasuredCosts::simulate(Variant::TwoPhase, accounting, n, 0)?;
        let formula_text = ["3N-1", "3N-3"][co_located];
        let key = ("2PC", accounting);
        lines.add(key, "messages", two_phase.messages, 3 * n_u64 - [1, 3][co_located], formula_text);
        lines.add(key, "message delays", two_phase.delays, [4, 3][co_located], ["4", "3"][co_located]);
        lines.add(key, "stable writes", two_phase.writes, n_u64 + 1, "N+1");

        if accounting == CostModel::CoLocated && n <= f {
            continue;
        }
        let paxos = MeasuredCosts::simulate(Variant::PaxosCommit, accounting, n, f)?;
        let formula = [n_u64 * f_u64 + f_u64 + 3 * n_u64 - 1, n_u64 * f_u64 + 3 * n_u64 - 3][co_located];
        let key = ("Paxos Commit", accounting);
        lines.add(key, "messages", paxos.messages, formula, ["NF+F+3N-1", "NF+3N-3"][co_located]);
        let delays = paxos_delays(accounting, f);
        lines.add(key, "message delays", paxos.delays, delays.0, delays.1);
        lines.add(key, "stable writes", paxos.writes, n_u64 + f_u64 + 1, "N+F+1");
    }
    let paxos = MeasuredCosts::simulate(Variant::PaxosCommit, CostModel::Textbook, n, f)?;
    lines.add(("Paxos Commit", CostModel::Textbook), "write delays", paxos.write_delays, 2, "2");
    Ok(lines.0)
}

/// Returns the expected message delays and their label: one more than 2PC, except that F = 0 reduces to 2PC.
const fn paxos_delays(accounting: CostModel, faults: u16) -> (u64, &'static str) {
    match (accounting, faults) {
        (CostModel::CoLocated, 0) => (3, "3 (F=0: as 2PC)"),
        (CostModel::CoLocated, _) => (4, "4"),
        (_, 0) => (4, "4 (F=0: as 2PC)"),
        _ => (5, "5"),
    }
}

#[derive(Default)]
struct CostTable(Vec<CostLine>);

impl CostTable {
    fn add(
        &mut self,
        (protocol, accounting): (&'static str, CostModel),
        measure: &'static str,
        counted: u64,
        formula: u64,
        formula_text: &'static str,
    ) {
        let accounting = accounting.name();
        self.0.push(CostLine { protocol, accounting, measure, counted, formula, formula_text });
    }
}

/// A convention for counting messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum CostModel {
    /// A separate coordinator requests every vote.
    #[default]
    Textbook,
    /// Gray and Lamport, none co-located.
    Separate,
    /// Gray and Lamport, with the coordinator and acceptors on the participants' hosts.
    CoLocated,
}

impl CostModel {
    const fn name(self) -> &'static str {
        match self {
            Self::Textbook => "textbook",
            Self::Separate => "none co-located",
            Self::CoLocated => "co-located",
        }
    }

    /// Returns the host of server `id`, identified by the number of a server on it. `n1` is the coordinator,
    /// and the other acceptors are numbered after the participants.
    fn host(self, id: NodeId, participants: u16) -> u16 {
        let first_acceptor = participants + 2;
        match (self, id.number()) {
            (Self::CoLocated, 1) => 2,
            (Self::CoLocated, number) if number >= first_acceptor => 3 + (number - first_acceptor),
            (_, number) => number,
        }
    }
}

/// The costs measured in one run.
#[derive(Clone, Debug, Default)]
struct MeasuredCosts {
    messages: u64,
    acks: u64,
    delays: u64,
    writes: u64,
    write_delays: u64,
    has_committed: bool,
}

/// Fixed message latency, far below the timeouts so that none expires.
const LATENCY_US: u64 = 1_000;
const TIMEOUT_US: u64 = 3_600_000_000;
/// The virtual time limit, long enough for any run to finish.
const UNTIL_US: u64 = 1_000_000;
const STEPS_MAX: u64 = 1_000_000;

/// The only transaction of a run.
const TRANSACTION: TransactionId = TransactionId { client: NodeId::client(1), serial: 1 };

impl MeasuredCosts {
    fn simulate(variant: Variant, accounting: CostModel, n: u16, f: u16) -> Result<Self, CostError> {
        let mut run = Run::new(Arc::new(run_config(variant, accounting, n, f)), vec![schedule_transfer(n)]);
        let mut paths = CriticalPaths { accounting, participants: n, ..CriticalPaths::default() };
        let mut count = Self::default();
        run.play_with_observer(UNTIL_US, STEPS_MAX, |state, step| {
            paths.observe(step.into());
            count.record_step(state, step.into(), &paths);
        });
        let name = if variant == Variant::PaxosCommit { "Paxos Commit" } else { "the coordinator" };
        if count.has_committed { Ok(count) } else { Err(CostError::NotCommitted(name)) }
    }

    fn record_step(&mut self, state: &SimState, step: Step<'_>, paths: &CriticalPaths) {
        for sent in step.sent().filter(|sent| paths.crosses_hosts(sent.from, sent.to)) {
            match sent.body {
                // Garbage collection does not count towards the transaction.
                Message::Forget { .. } => {}
                Message::HaveCommitted { .. } => self.acks += 1,
                Message::Ack { .. } if !paths.is_three_phase => self.acks += 1,
                _ => self.messages += 1,
            }
        }
        let Some(node) = step.node else { return };
        for note in step.notes() {
            if note.decision() != Some((TRANSACTION, Decision::Commit)) {
                continue;
            }
            let is_coordinator = node == NodeId::server(1);
            if is_coordinator {
                self.has_committed = true;
                let disks = World::from(&state.world).servers().filter_map(Node::durable);
                self.writes = disks.map(|disk| u64::from(disk.forced_writes(TRANSACTION))).sum();
                self.write_delays = paths.writes_at(node);
            } else {
                self.delays = self.delays.max(paths.messages_at(node));
            }
        }
    }
}

/// Critical path lengths, as (messages, forced writes), up to each node's latest step and each message.
#[derive(Default)]
struct CriticalPaths {
    accounting: CostModel,
    participants: u16,
    is_three_phase: bool,
    by_node: VecMap<NodeId, (u64, u64)>,
    by_message: VecMap<u64, (u64, u64)>,
}

impl CriticalPaths {
    fn observe(&mut self, step: Step<'_>) {
        let Some(node) = step.node else { return };
        let path = self.by_node.entry(node).or_default();
        if let Some(&(messages, writes)) = step.message.and_then(|id| self.by_message.get(&id)) {
            *path = (path.0.max(messages), path.1.max(writes));
        }
        if step.kind == StepKind::Durable && !(step.sent.is_empty() && step.notes.is_empty()) {
            path.1 += 1;
        }
        let (messages, writes) = *path;
        for sent in step.sent() {
            self.is_three_phase |= matches!(sent.body, Message::CanCommit { .. });
            let hops = u64::from(self.crosses_hosts(sent.from, sent.to));
            self.by_message.insert(sent.id, (messages + hops, writes));
        }
    }

    /// Returns whether both nodes are servers and run on different hosts.
    fn crosses_hosts(&self, from: NodeId, to: NodeId) -> bool {
        let host = |id| self.accounting.host(id, self.participants);
        !from.is_client() && !to.is_client() && host(from) != host(to)
    }

    fn messages_at(&self, node: NodeId) -> u64 {
        self.by_node.get(&node).map_or(0, |paths| paths.0)
    }

    fn writes_at(&self, node: NodeId) -> u64 {
        self.by_node.get(&node).map_or(0, |paths| paths.1)
    }
}

fn run_config(variant: Variant, accounting: CostModel, n: u16, f: u16) -> SimConfig {
    let servers: Vec<NodeSpec> = (1..=1 + n + 2 * f)
        .map(|number| NodeSpec {
            id: NodeId::server(number),
            role: match number {
                1 => COORDINATOR,
                _ if number > n + 1 => ACCEPTOR,
                _ => PARTICIPANT,
            },
            zone: 0,
        })
        .collect();
    let client = NodeSpec { id: TRANSACTION.client, role: 0, zone: 0 };
    let params = Params {
        variant,
        faults: f,
        begins_at: match accounting {
            CostModel::Textbook => BeginRecipient::Coordinator,
            CostModel::Separate | CostModel::CoLocated => BeginRecipient::Participant,
        },
        initial_balance: i64::from(PARTICIPANTS_MAX),
        vote_timeout_us: TIMEOUT_US,
        retry_us: TIMEOUT_US,
        inquiry_us: TIMEOUT_US,
        prepare_work_us: 0,
        begin_retry_us: TIMEOUT_US,
        ..Params::default()
    };
    SimConfig {
        seed: 1,
        servers: servers.iter().map(|node_config| node_config.id).collect(),
        clients: Arc::new([TRANSACTION.client]),
        max_servers: servers.len(),
        nodes: servers.into_iter().chain([client]).collect(),
        factory: Arc::new(TypedFactory::<Commit> {
            params: Arc::new(params),
            workload: None,
            parse_command: parse_transfer,
        }),
        network: NetworkConfig {
            latency: Latency { distribution: LatencyDistribution::Uniform, range_us: LATENCY_US..LATENCY_US },
            loss_ppm: 0,
            duplicate_ppm: 0,
            reorder_ppm: 0,
            fifo: true,
        },
        disk: DiskConfig { force_us: 1..1, lazy_us: 1 },
        has_durable_notes: false,
        manual: false,
        properties: Vec::new(),
        symmetry: None,
    }
}

/// Schedules a transfer involving `n` participants.
fn schedule_transfer(n: u16) -> ScheduledAction {
    let action = Action::Command { node: TRANSACTION.client, tokens: vec![n.to_string()] };
    at(10, action)
}

/// Parses a participant count into a transfer in which the first participant pays 1 to each of the others.
fn parse_transfer(args: &[&str]) -> Result<Command, ParseCommandError> {
    let word = args.concat();
    let n: u16 = word
        .parse()
        .map_err(|_| ParseCommandError::Argument { word, expected: "participants".to_owned() })?;
    let part = |number: u16, amount| TransferPart { participant: NodeId::server(number), account: 1, amount };
    let credits = (3..=n + 1).map(|number| part(number, 1));
    let parts = std::iter::once(part(2, -i64::from(n - 1))).chain(credits).collect();
    Ok(Command::Transfer { parts })
}
