//! Failure detectors in which every member monitors every other member.
//!
//! *Heartbeat* and *phi* wait for unsolicited messages, whereas *ping* and *SWIM* send probes. All four can
//! only suspect: a slow or partitioned member is indistinguishable from a dead one.
//!
//! A node models a whole host, with a process that can hang and a network cable that can be unplugged. The
//! kernel keeps running: it accepts connections for a hung process, buffers unread input, and fails sends
//! while the cable is out.
//!
//! The detectors guarantee completeness (every member suspects a dead one) and eventual accuracy (no live
//! member is suspected once the network is as fast as configured). Never suspecting a live member is
//! impossible.
//!
//! Sources: Chandra and Toueg 1996; Hayashibara et al. 2004 (phi); Das, Gupta and Motivala 2002 (SWIM);
//! Dadgar, Phillips and Currey 2018 (Lifeguard), as in memberlist.

mod heartbeat_and_ping;
mod message;
pub mod monitor;
mod note;
mod phi;
mod swim;

use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId, Protocol, Shaped, params, rules};
pub use message::{Command, MembershipUpdate, Message, PeerStatus, Reply, Timer};
pub use note::Note;
pub use phi::{ArrivalWindow, margin_us, phi};
use serde::Serialize;
pub use swim::{MAX_HEALTH_MULTIPLIER, Probe, Swim};

rules! {
    /// The rules of failure detection.
    switchable {
        ProcessAnswers = "process-answers",
        AwaitAck = "await-ack",
        CountAll = "count-all",
        LearnTimeout = "learn-timeout",
        NewLife = "new-life",
        Indirect = "ping-req",
        RoundRobin = "round-robin",
        Refute = "refute",
        Confirmations = "confirmations",
        LocalHealth = "local-health",
        AskTheDead = "ask-the-dead",
    }
    descriptive {
        Met = "met",
        Silence = "silence",
        Misses = "misses",
        Phi = "phi",
        Suspect = "suspect",
        Faulty = "faulty",
        HeardAgain = "heard-again",
        Kernel = "kernel",
    }
}

/// The failure detection algorithm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum DetectionMethod {
    /// Suspects a member after a period without heartbeats.
    #[default]
    Heartbeat,
    /// Suspects a member after missed ping acknowledgements.
    Ping,
    /// Suspects a member when its silence is statistically improbable.
    Phi,
    /// Suspects a member when both direct and indirect probes fail.
    Swim,
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The failure detection algorithm.
        method: DetectionMethod = DetectionMethod::Heartbeat,
        /// The interval between rounds of heartbeats or pings.
        interval_us: u64 = 200_000,
        /// Heartbeat: the period of silence after which a member is suspected.
        timeout_us: u64 = 600_000,
        /// Ping and SWIM: the acknowledgement timeout.
        ack_us: u64 = 80_000,
        /// Ping: the number of consecutive missed acknowledgements that causes suspicion.
        misses: u32 = 3,
        /// Phi: the suspicion threshold, in tenths.
        threshold: u32 = 80,
        /// Phi: the evaluation interval. Silence is counted in these ticks, so no clock is read.
        tick_us: u64 = 40_000,
        /// Phi: the minimum standard deviation of heartbeat intervals.
        deviation_us: u64 = 20_000,
        /// Phi: the acceptable heartbeat pause.
        pause_us: u64 = 200_000,
        /// SWIM: the number of members asked to probe indirectly.
        indirect_probes: u32 = 3,
        /// SWIM: the suspicion timeout once enough members have confirmed it.
        suspicion_us: u64 = 800_000,
        /// SWIM: the suspicion timeout without confirmations.
        max_suspicion_us: u64 = 4_800_000,
        /// SWIM: the interval of gossip sent in addition to pings, or 0 to disable it.
        gossip_us: u64 = 0,
    }
}

/// Durable state: a boot counter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The number of times the member has booted.
    pub boot_count: u32,
}

/// A member's view of one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Peer {
    /// The peer's status according to this member.
    pub status: PeerStatus,
    /// The peer's latest known generation (boot count), or 0 before first contact.
    pub generation: u32,
    /// The peer's generation when it was last suspected.
    pub suspected_generation: u32,
    /// The number of false suspicions: those after which the peer proved to be alive in the same generation.
    pub mistakes: u32,
    /// Ping: whether an acknowledgement is outstanding.
    pub awaiting_ack: bool,
    /// Ping: the last ten results, newest in the lowest bit. A set bit is a miss.
    pub checks: u16,
    /// Phi: the heartbeat arrival history.
    pub arrivals: ArrivalWindow,
    /// SWIM: the peer's highest known incarnation number.
    pub incarnation: u32,
    /// SWIM: the members known to suspect the peer.
    pub accusers: Vec<NodeId>,
    /// SWIM: the number of confirmations that suffices to declare the peer faulty, given the time elapsed.
    pub confirmations_needed: Option<u8>,
}

/// An input that the kernel buffers for a hung process.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum BufferedInput {
    /// A message and its sender.
    Message(NodeId, Message),
    /// An expired timer.
    Timer(Timer),
}

/// The capacity of a socket's receive buffer, in messages.
const SOCKET_BUFFER_LEN: usize = 32;

/// A member process together with its host.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Member {
    /// The number of times this member has booted.
    pub generation: u32,
    /// Whether the process hangs. The kernel keeps running.
    pub hangs: bool,
    /// Whether the network cable is unplugged.
    pub is_unplugged: bool,
    /// The inputs buffered while the process hangs.
    pub unread: Vec<BufferedInput>,
    /// This member's view of each peer.
    pub peers: VecMap<NodeId, Peer>,
    /// The number of ping rounds started.
    pub round: u64,
    /// Additional state used by SWIM.
    pub swim: Swim,
}

type NodeEffects<'a> = Effects<'a, Member>;

impl Protocol for Member {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn unshared_bytes(&self, _: &Self) -> usize {
        self.peers.values().map(|peer| size_of_val(peer) + size_of_val(&peer.arrivals.intervals[..])).sum()
    }

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let generation = stable.boot_count.saturating_add(1);
        // Persist the generation before announcing it, so that it is never reused.
        fx.persist_forced(Stable { boot_count: generation });
        let Params { method, interval_us, tick_us, .. } = *fx.params();
        let peer = || Peer {
            arrivals: ArrivalWindow::with_expected_interval(interval_us, tick_us),
            ..Peer::default()
        };
        let mut member = Self {
            generation,
            hangs: false,
            is_unplugged: false,
            unread: Vec::new(),
            peers: fx.node_config().peers().map(|id| (id, peer())).collect(),
            round: 0,
            swim: Swim::default(),
        };
        let after_us = fx.delay_us("first round", 0..interval_us);
        fx.set_timer(Timer::Round, after_us);
        match method {
            DetectionMethod::Heartbeat => member.start_silence_timers(fx),
            DetectionMethod::Phi => fx.set_timer(Timer::Look, tick_us),
            DetectionMethod::Swim if fx.params().gossip_us > 0 => {
                let after_us = fx.delay_us("first gossip", 0..fx.params().gossip_us);
                fx.set_timer(Timer::Gossip, after_us);
            }
            DetectionMethod::Ping | DetectionMethod::Swim => {}
        }
        member
    }

    /// Handles an input as the kernel would, dropping, answering or buffering it before the process sees it.
    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body } => {
                self.on_command(body, fx);
                fx.reply(op, Reply::Done);
            }
            Input::Message { .. } if self.is_unplugged => {}
            // The kernel completes the handshake without involving the process.
            Input::Message { from, body: Message::Syn { number } } => {
                fx.send(from, Message::SynAck { number });
                if self.hangs {
                    fx.note(Note::KernelAnswered { peer: from });
                }
            }
            Input::Message { from, body } if self.hangs => {
                if self.unread.len() < SOCKET_BUFFER_LEN {
                    self.unread.push(BufferedInput::Message(from, body));
                }
            }
            Input::Timer(timer) if self.hangs => self.unread.push(BufferedInput::Timer(timer)),
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(timer) => self.on_timer(timer, fx),
        }
    }
}

impl Member {
    fn on_command(&mut self, command: Command, fx: &mut NodeEffects<'_>) {
        match command {
            Command::Hang => self.hangs = true,
            Command::Unplug => self.is_unplugged = true,
            Command::Plug => self.is_unplugged = false,
            Command::Wake => {
                self.hangs = false;
                for unread in std::mem::take(&mut self.unread) {
                    match unread {
                        BufferedInput::Message(from, body) => self.on_message(from, body, fx),
                        BufferedInput::Timer(timer) => self.on_timer(timer, fx),
                    }
                }
            }
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Heartbeat { life } => self.on_heartbeat(from, life, fx),
            Message::SynAck { number } => self.on_ack(from, number, fx),
            _ if fx.params().method == DetectionMethod::Swim => self.on_swim_message(from, body, fx),
            Message::Ping { number, life, .. } => {
                self.record_generation(from, life, fx);
                let ack = Message::Ack { number, about: fx.id(), life: self.generation, updates: Vec::new() };
                self.send(from, ack, fx);
            }
            Message::Ack { number, life, .. } => {
                self.record_generation(from, life, fx);
                self.on_ack(from, number, fx);
            }
            Message::PingReq { .. } | Message::Nack { .. } | Message::Syn { .. } | Message::Gossip { .. } => {
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, fx: &mut NodeEffects<'_>) {
        match (timer, fx.params().method) {
            (Timer::Round, DetectionMethod::Heartbeat | DetectionMethod::Phi) => self.send_heartbeats(fx),
            (Timer::Round, DetectionMethod::Ping) => self.ping_all(fx),
            (Timer::Round, DetectionMethod::Swim) => self.begin_period(fx),
            (Timer::Silence(peer), _) => self.suspect(peer, fx),
            (Timer::Look, _) => self.on_phi_tick(fx),
            (Timer::Ack, DetectionMethod::Swim) => self.send_ping_reqs(fx),
            (Timer::Ack, _) => self.on_ack_timeout(fx),
            (Timer::Relay(number), _) => self.on_relay_timeout(number, fx),
            (Timer::Suspicion(peer, accusers), _) => self.on_suspicion_timeout(peer, accusers, fx),
            (Timer::Gossip, _) => self.gossip(fx),
        }
    }

    /// Sends a message and returns whether the kernel accepted it. Only an unplugged local cable makes a send
    /// fail.
    fn send(&self, to: NodeId, body: Message, fx: &mut NodeEffects<'_>) -> bool {
        if !self.is_unplugged {
            fx.send(to, body);
        }
        !self.is_unplugged
    }

    /// Records the sender's generation, noting first contact and restarts.
    fn record_generation(&mut self, from: NodeId, generation: u32, fx: &mut NodeEffects<'_>) {
        let Some(peer) = self.peers.get_mut(&from) else { return };
        if peer.generation == 0 {
            peer.generation = generation;
            fx.note(Note::Met { peer: from });
        } else if generation > peer.generation && fx.params().is_enabled(Rule::NewLife) {
            peer.generation = generation;
            fx.note(Note::Restarted { peer: from });
        }
    }

    fn suspect(&mut self, id: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(peer) = self.peers.get_mut(&id).filter(|peer| peer.status == PeerStatus::Trusted) else {
            return;
        };
        peer.status = PeerStatus::Suspected;
        peer.suspected_generation = peer.generation;
        fx.note(Note::Suspects { peer: id, method: fx.params().method });
    }

    fn trust(&mut self, id: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(peer) = self.peers.get_mut(&id).filter(|peer| peer.status != PeerStatus::Trusted) else {
            return;
        };
        peer.status = PeerStatus::Trusted;
        let was_wrong = peer.generation == peer.suspected_generation;
        peer.mistakes = peer.mistakes.saturating_add(u32::from(was_wrong));
        fx.note(Note::Trusts { peer: id, was_wrong });
    }
}
