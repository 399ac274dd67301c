//! The observer's recent heartbeats and φ values, which the members do not keep.

use std::collections::VecDeque;

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{Member, Message};

use crate::strings::timer_name;
use crate::{Node, Step, World};

/// The member whose view the diagram shows.
pub(super) const OBSERVER: NodeId = NodeId::server(1);
/// The member whose φ values are plotted for comparison.
pub(super) const SECOND_OBSERVER: NodeId = NodeId::server(2);
/// The largest cluster in which each peer has a lane, and therefore a history.
pub(super) const MAX_LANE_MEMBERS: usize = 9;
/// The number of φ evaluations kept per observer.
pub(super) const MAX_PHI_SAMPLES: usize = 80;
/// The number of heartbeat arrivals kept per peer.
pub(super) const MAX_ARRIVALS: usize = 24;

/// The time of one evaluation in microseconds, and each member's φ in tenths, indexed by its number minus one.
type PhiSample = (u64, [u8; MAX_LANE_MEMBERS]);

/// The events that the observers have seen since they last booted.
#[derive(Clone, Default)]
pub(crate) struct Observations {
    /// The arrival times of each peer's recent heartbeats, in microseconds.
    arrivals_us: VecMap<NodeId, VecDeque<u64>>,
    /// The times at which each peer's heartbeat timeout was last started and expires, in microseconds.
    timeouts_us: VecMap<NodeId, (u64, u64)>,
    /// The recent evaluations of the observer and the second observer.
    phi: [VecDeque<PhiSample>; 2],
}

impl Observations {
    /// Returns the arrival times of a peer's recent heartbeats, oldest first.
    pub(super) fn arrivals_us(&self, peer: NodeId) -> impl Iterator<Item = u64> {
        self.arrivals_us.get(&peer).into_iter().flatten().copied()
    }

    /// Returns the start and the expiry of a peer's heartbeat timeout.
    pub(super) fn timeout_us(&self, peer: NodeId) -> Option<(u64, u64)> {
        self.timeouts_us.get(&peer).copied()
    }

    /// Returns the recent φ values of `peer` at one of the two observers, as `(time, tenths)`.
    pub(super) fn phi(&self, observer: NodeId, peer: NodeId) -> impl Iterator<Item = (u64, u8)> {
        let samples = self.phi[usize::from(observer != OBSERVER)].iter();
        samples
            .filter_map(move |(at_us, values)| Some((*at_us, *values.get(usize::from(peer.number()) - 1)?)))
    }

    fn record_timeouts(&mut self, node: Node<'_>, now_us: u64) {
        let started = node
            .timers()
            .filter(|timer| timer.set_us == now_us && node.timer_name(timer) == timer_name::SILENCE);
        for timer in started {
            let value = node.timer_value(timer);
            if let Some(peer) = value["Silence"].as_str().and_then(|peer| peer.parse().ok()) {
                self.timeouts_us.insert(peer, (timer.set_us, timer.fires_us));
            }
        }
    }
}

impl History<Member> for Observations {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let id = step.node.filter(|id| [OBSERVER, SECOND_OBSERVER].contains(id));
        let Some(node) = id.and_then(|id| world.node(id)) else { return };
        let phi = &mut self.phi[usize::from(node.id != OBSERVER)];
        let Some(member) = node.machine() else {
            phi.clear();
            if node.id == OBSERVER {
                (self.arrivals_us, self.timeouts_us) = Default::default();
            }
            return;
        };
        if member.hangs {
            return;
        }
        let has_lanes = member.peers.len() < MAX_LANE_MEMBERS;
        if has_lanes && step.kind == StepKind::Timer && step.timer == Some(timer_name::PHI) {
            let mut values = [0; MAX_LANE_MEMBERS];
            for (value, number) in values.iter_mut().zip(1..) {
                let tenths =
                    member.peers.get(&NodeId::server(number)).map_or(0, |peer| peer.arrivals.phi / 100);
                *value = u8::try_from(tenths).unwrap_or(u8::MAX);
            }
            phi.push_bounded((step.at_us, values), MAX_PHI_SAMPLES);
        }
        if node.id != OBSERVER {
            return;
        }
        self.record_timeouts(node, step.at_us);
        if let (Some(Message::Heartbeat { .. }), Some(peer)) = (step.delivered(), step.from)
            && has_lanes
            && !member.is_unplugged
        {
            self.arrivals_us.entry(peer).or_default().push_bounded(step.at_us, MAX_ARRIVALS);
        }
    }
}
