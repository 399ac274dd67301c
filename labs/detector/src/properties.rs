//! Failure detector properties, checked against the global state after every step.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{
    DetectionMethod, MAX_HEALTH_MULTIPLIER, Member, Message, Note, PeerStatus, margin_us,
};

use super::query::{healthy_members, may_change_suspicions, suspected_or_faulty_peers};
use super::strings::{evidence, property, setting, timer_name};
use super::{Node, Step, World};

/// Returns all properties of the lab.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let dead = DeadMembers { deadline_us: detection_deadline_us(settings), ..DeadMembers::default() };
    let tracker = AccuracyState {
        needed_us: 3 * settings.read(setting::INTERVAL_US),
        since_us: 0,
        has_false_suspicion: false,
    };
    let mut properties = vec![
        property::COMPLETENESS.always(dead, completeness).time_dependent(),
        property::ACCURACY.eventually(tracker, accuracy),
        property::RESTART_NOTICED.always((), restart_noticed),
        property::DETECTED.sometimes(DeadMembers::default(), detected),
        property::MISTAKE.sometimes((), false_suspicion),
        property::DISAGREEMENT.sometimes((), disagreement),
    ];
    if settings.read(setting::METHOD) == DetectionMethod::Ping {
        let pairs = u32::from(settings.read(setting::MEMBERS)).pow(2);
        let bytes = pairs * size_of::<((NodeId, NodeId), RecentPings)>() as u32;
        properties.push(
            property::FLAPPING_SEEN.always(PingHistory::new(), flapping_seen).with_snapshot_bytes(bytes),
        );
    }
    properties
}

/// Returns the deadline for suspecting a silent member. Phi may adapt to tolerate a longer silence.
fn detection_deadline_us(settings: &Settings) -> u64 {
    let interval_us = settings.read(setting::INTERVAL_US);
    let timeout_us = match settings.read(setting::METHOD) {
        DetectionMethod::Heartbeat => 4 * settings.read(setting::TIMEOUT_US),
        DetectionMethod::Ping => {
            (u64::from(settings.read(setting::MISSES)) + 1) * interval_us + settings.read(setting::ACK_US)
        }
        DetectionMethod::Phi => {
            let threshold = settings.read(setting::THRESHOLD) * 100;
            let margin_us = margin_us(threshold, settings.read(setting::DEVIATION_US));
            20 * interval_us + settings.read(setting::PAUSE_US) + margin_us
        }
        _ => 2 * u64::from(settings.read(setting::MEMBERS)) * interval_us * u64::from(MAX_HEALTH_MULTIPLIER),
    };
    timeout_us + settings.round_trip_us()
}

/// Returns the time within which all healthy members trust each other again.
pub(super) fn settle_us(settings: &Settings) -> u64 {
    // Ping needs ten successful probes. In SWIM, local health recovers over 8 + 7 + … + 1 rounds, and then
    // every pair must probe.
    let rounds = if settings.read(setting::METHOD) == DetectionMethod::Swim {
        39 + 2 * u64::from(settings.read(setting::MEMBERS))
    } else {
        16
    };
    (rounds * settings.read(setting::INTERVAL_US) + 2 * settings.round_trip_us()).max(MIN_SETTLE_TIME_US)
}

/// The time of the last fault action, in microseconds. Actions that only choose among normal behaviours do
/// not count.
#[derive(Clone, Copy, Default, Hash)]
pub(super) struct LastFault(pub(super) u64);

impl LastFault {
    pub(super) fn observe(&mut self, step: &faultscope_sim::Step) {
        if step.action.as_ref().is_some_and(|action| !action.is_benign()) {
            self.0 = step.at_us;
        }
    }
}

/// The crashed or hung members, with the time each failed and was last heard from by each observer.
#[derive(Clone, Default, Hash)]
struct DeadMembers {
    deadline_us: u64,
    since: Vec<(NodeId, u64)>,
    last_heard: Vec<(NodeId, NodeId, u64)>,
    last_fault: LastFault,
}

impl DeadMembers {
    fn observe(&mut self, world: World<'_>, step: Step<'_>) {
        self.last_fault.observe(&step);
        // A hung observer starts monitoring only when it resumes.
        if step.kind == StepKind::Command {
            self.last_fault = LastFault(step.at_us);
        }
        let Some(id) = step.node else { return };
        let is_dead = world.node(id).is_some_and(|node| match node.machine() {
            Some(member) => member.hangs,
            None => node.status == Status::Down,
        });
        match self.since(id) {
            None if is_dead => self.since.push((id, step.at_us)),
            Some(_) if !is_dead => {
                self.since.retain(|(dead, _)| *dead != id);
                self.last_heard.retain(|(_, dead, _)| *dead != id);
            }
            _ => {}
        }
        // In-flight messages and gossip count as contact. A kernel's `SynAck` does not.
        let trusted = step.notes().filter_map(|note| match note {
            &Note::Trusts { peer, .. } => Some(peer),
            _ => None,
        });
        let is_kernel = matches!(step.message_body(), Some(Message::SynAck { .. }));
        let heard =
            step.from.filter(|_| step.kind == StepKind::Deliver && !is_kernel).into_iter().chain(trusted);
        for peer in heard.filter(|peer| self.since(*peer).is_some()).collect::<Vec<_>>() {
            self.last_heard.retain(|(observer, dead, _)| (*observer, *dead) != (id, peer));
            self.last_heard.push((id, peer, step.at_us));
        }
    }

    fn since(&self, id: NodeId) -> Option<u64> {
        self.since.iter().find(|(dead, _)| *dead == id).map(|(_, since_us)| *since_us)
    }
}

/// Checks that every running member suspects a dead one by the deadline. Evaluated at the start of each
/// round.
fn completeness(dead: &mut DeadMembers, world: World<'_>, step: Step<'_>) -> Observation {
    dead.observe(world, step);
    let Some(node) =
        step.node.filter(|_| step.timer == Some(timer_name::NEXT_ROUND)).and_then(|id| world.node(id))
    else {
        return Observation::NotApplicable;
    };
    let Some(member) = node.machine().filter(|member| !member.hangs) else {
        return Observation::NotApplicable;
    };
    let phi = node.params().filter(|params| params.method == DetectionMethod::Phi);
    let is_steady = !node.clock.is_skewed() && node.slow_processor_us().is_none();
    for &(peer, since_us) in dead.since.iter().filter(|_| is_steady) {
        let heard =
            dead.last_heard.iter().filter(|(observer, entry, _)| (*observer, *entry) == (node.id, peer));
        let last_us = heard.map(|(.., at_us)| *at_us).max().unwrap_or(0);
        let from_us = last_us.max(since_us).max(dead.last_fault.0);
        let Some(view) = member.peers.get(&peer).filter(|view| view.status == PeerStatus::Trusted) else {
            continue;
        };
        // Under heavy loss, phi adapts to long silences.
        let tolerated_us =
            phi.map_or(0, |params| view.arrivals.tolerated_silence_us(params) + params.tick_us);
        if world.now_us() > from_us + dead.deadline_us.max(tolerated_us) {
            let ms = (world.now_us() - since_us) / 1_000;
            return Observation::violated(evidence::Completeness {
                observer: &node.id,
                peer: &peer,
                ms: &ms,
            });
        }
    }
    Observation::Held
}

/// Detects when a dead member is suspected, and reports the detection time.
fn detected(dead: &mut DeadMembers, world: World<'_>, step: Step<'_>) -> Observation {
    dead.observe(world, step);
    let suspicions = suspicions(step).into_iter();
    let found = suspicions.filter_map(|(observer, peer)| Some((observer, peer, dead.since(peer)?))).next();
    found.map_or(Observation::NotApplicable, |(observer, peer, since_us)| {
        let ms = (step.at_us - since_us) / 1_000;
        Observation::witnessed(evidence::Detected { observer: &observer, peer: &peer, ms: &ms })
    })
}

/// Returns the `(observer, peer)` pairs of the suspicions that start in `step`.
fn suspicions(step: Step<'_>) -> Vec<(NodeId, NodeId)> {
    let peers = step.notes().filter_map(|note| match note {
        &Note::Suspects { peer, .. } => Some(peer),
        _ => None,
    });
    peers.filter_map(|peer| Some((step.node?, peer))).collect()
}

/// A tracker of the time since a healthy member last suspected another healthy member.
#[derive(Clone, Hash)]
struct AccuracyState {
    needed_us: u64,
    since_us: u64,
    has_false_suspicion: bool,
}

/// Checks that eventually no healthy member is suspected for a sustained period.
fn accuracy(tracker: &mut AccuracyState, world: World<'_>, step: Step<'_>) -> Observation {
    let may_have_changed = may_change_suspicions(&step);
    if may_have_changed {
        tracker.has_false_suspicion = find_false_suspicion(world).is_some();
    }
    if may_have_changed || !step.notes.is_empty() {
        tracker.since_us = if tracker.has_false_suspicion || !suspicions(step).is_empty() {
            step.at_us
        } else {
            tracker.since_us
        };
    }
    // If every member hangs, nobody is suspected and no later step would evaluate the property.
    let all_hang = || world.servers().all(|node| node.machine().is_some_and(|member| member.hangs));
    if tracker.has_false_suspicion || step.at_us < tracker.since_us + tracker.needed_us && !all_hang() {
        return Observation::Pending;
    }
    Observation::Held
}

/// Returns a healthy observer and a healthy peer that it does not trust, if any.
fn find_false_suspicion(world: World<'_>) -> Option<(NodeId, NodeId)> {
    let healthy: VecMap<NodeId, &Member> = healthy_members(world).collect();
    healthy.iter().find_map(|(observer, member)| {
        Some((*observer, suspected_or_faulty_peers(member).find(|id| healthy.contains_key(id))?))
    })
}

/// Checks that a member notices a restart on receiving a message from a newer generation.
fn restart_noticed((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let heard = step.delivered().and_then(|body| match body {
        Message::Heartbeat { life } | Message::Ping { life, .. } => Some((step.from?, *life)),
        Message::Ack { about, life, .. } => Some((*about, *life)),
        _ => None,
    });
    let Some(((peer, life), observer)) = heard.zip(step.node) else { return Observation::NotApplicable };
    let member = world.node(observer).and_then(Node::machine);
    match member
        .filter(|member| !member.hangs && !member.is_unplugged)
        .and_then(|entry| entry.peers.get(&peer))
    {
        Some(view) if view.generation < life => {
            Observation::violated(evidence::RestartNoticed { observer: &observer, peer: &peer })
        }
        Some(_) => Observation::Held,
        None => Observation::NotApplicable,
    }
}

/// The recent pings of each observer to each peer.
type PingHistory = VecMap<(NodeId, NodeId), RecentPings>;

/// The last ten pings of one observer to one peer.
#[derive(Clone, Copy, Default, Hash)]
struct RecentPings {
    latest_number: u64,
    /// One bit per ping, newest lowest, set unless it was acknowledged before the next.
    missed: u16,
}

/// The number of misses among ten pings, consecutive or not, that requires suspicion.
const MAX_MISSES: u32 = 5;

/// Checks that a member which misses half of its pings is suspected.
fn flapping_seen(history: &mut PingHistory, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node else { return Observation::NotApplicable };
    if matches!(step.kind, StepKind::Crash | StepKind::Boot | StepKind::Restart) {
        history.retain(|(observer, _), _| *observer != id);
        return Observation::NotApplicable;
    }
    let Some(member) = world.node(id).and_then(Node::machine) else {
        return Observation::NotApplicable;
    };
    let acked = step.delivered().and_then(|body| match body {
        &(Message::Ack { number, .. } | Message::SynAck { number }) => Some(number),
        _ => None,
    });
    if let Some((number, peer)) = acked.zip(step.from)
        && let Some(pings) = history.get_mut(&(id, peer)).filter(|pings| pings.latest_number == number)
    {
        pings.missed &= !1;
    }
    let mut observation = Observation::NotApplicable;
    for sent in step.sent() {
        let &(Message::Ping { number, .. } | Message::Syn { number }) = sent.body else {
            continue;
        };
        // The first ping has no earlier one that could have been missed.
        if history.contains_key(&(id, sent.to)) {
            observation = Observation::Held;
        }
        let pings = history.entry((id, sent.to)).or_default();
        // A round that is started early cancels the previous ping before it times out.
        if matches!(step.action, Some(Action::Fire { .. })) {
            pings.missed &= !1;
        }
        let missing = pings.missed.count_ones();
        let is_trusted = member.peers.get(&sent.to).is_some_and(|peer| peer.status == PeerStatus::Trusted);
        if is_trusted && missing >= MAX_MISSES {
            return Observation::violated(evidence::FlappingSeen {
                observer: &id,
                peer: &sent.to,
                count: &missing,
            });
        }
        *pings = RecentPings { latest_number: number, missed: (pings.missed << 1 | 1) & 0x3ff };
    }
    observation
}

/// Detects when a live member is suspected.
fn false_suspicion((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let is_alive = |id: NodeId| {
        let node = world.node(id).filter(|node| node.status != Status::Down);
        node.and_then(Node::machine).is_some_and(|member| !member.hangs)
    };
    let wrong = suspicions(step).into_iter().find(|(_, peer)| is_alive(*peer));
    wrong.map_or(Observation::NotApplicable, |(observer, peer)| {
        Observation::witnessed(evidence::Mistake { observer: &observer, peer: &peer })
    })
}

/// Detects when one member suspects a peer that another trusts.
fn disagreement((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some((observer, peer)) = suspicions(step).into_iter().next() else {
        return Observation::NotApplicable;
    };
    let trusts =
        |member: &Member| member.peers.get(&peer).is_some_and(|peer| peer.status == PeerStatus::Trusted);
    let other = healthy_members(world).find(|(_, member)| trusts(member));
    other.map_or(Observation::NotApplicable, |(other, _)| {
        Observation::witnessed(evidence::Disagreement { observer: &observer, peer: &peer, other: &other })
    })
}
