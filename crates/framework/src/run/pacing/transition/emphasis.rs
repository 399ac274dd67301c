//! Says what to dim during a transition: whatever would compete with a deciding event, or be seen to stall.

use faultscope_core::NodeId;
use faultscope_sim::InFlightMessage;

use super::CursorTransition;
use crate::run::pacing::cues::MAX_FOLLOWED_MESSAGES;
use crate::run::pacing::schedule::{Segment, Subject, scale};
use crate::run::session::Session;

/// The real time before a stop in which the messages that it will interrupt are dimmed, in microseconds.
const DIMMING_US: u64 = 220_000;
/// The longest real time that a flight may take without being dimmed, in microseconds.
const MAX_LIT_FLIGHT_US: u64 = 4_000_000;

/// What playback dims or withholds in one frame. It is no part of the true frame, which pausing and seeking show.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Emphasis {
    /// The ids of the messages that are about to stop or crawl, or do so, each with its dimming from 0 to 1.
    pub dimmed_messages: Vec<(u64, f32)>,
    /// The ids of the messages that a deciding event has sent. They appear when time goes on.
    pub withheld_messages: Vec<u64>,
    /// The node that alone stays lit during a deciding event.
    pub lit_node: Option<NodeId>,
}

impl CursorTransition {
    /// Returns the emphasis `elapsed_us` after the start, where the cursor of `session` must be. The session may also be
    /// another run that shares the clock.
    pub fn emphasis(&self, session: &Session, elapsed_us: u64) -> Emphasis {
        let (world, mut emphasis) = (session.world(), Emphasis::default());
        let Some((index, played_us)) = self.locate(elapsed_us).filter(|_| !world.is_manual()) else {
            return emphasis;
        };
        let current = &self.segments[index];
        if let Subject::Decision(lit_node) = current.subject {
            emphasis.lit_node = lit_node;
        }
        if world.messages_in_flight().nth(MAX_FOLLOWED_MESSAGES).is_some() {
            return emphasis;
        }
        for message in world.messages_in_flight().filter(|message| !message.held && !message.waiting) {
            if current.is_decision() && message.sent_us >= current.from.now_us {
                emphasis.withheld_messages.push(message.id);
            } else if let Some(wait_us) = self.time_until_stall(message, index, played_us) {
                emphasis.dimmed_messages.push((message.id, 1.0 - wait_us as f32 / DIMMING_US as f32));
            }
        }
        emphasis
    }

    /// Returns the real time until a message stops or crawls, if that is less than [`DIMMING_US`]. The segment at `index`
    /// has played for `played_us`.
    fn time_until_stall(&self, message: &InFlightMessage, index: usize, played_us: u64) -> Option<u64> {
        let mut start_us: u64 = 0;
        for segment in &self.segments[index..] {
            let wait_us = start_us.saturating_sub(played_us);
            // A message that is due in the same microsecond as an event may still have to wait for it.
            let has_arrived = start_us > 0 && segment.from.now_us >= message.arrives_us;
            if wait_us >= DIMMING_US || has_arrived {
                return None;
            }
            if self.stalls(segment, message) {
                return Some(wait_us);
            }
            start_us += segment.real_us;
        }
        None
    }

    fn stalls(&self, segment: &Segment, message: &InFlightMessage) -> bool {
        // A sentence may be about the messages in its frame, and so may the last frame of a transition or beat.
        let is_read = matches!(segment.subject, Subject::LeadIn | Subject::Reading | Subject::Hold)
            || segment.from >= self.end
            || (!segment.has_message && segment.virtual_us() == 0);
        let flight_us = message.arrives_us.saturating_sub(message.sent_us);
        let is_slow = segment.virtual_us() == 0
            || scale(flight_us, segment.real_us, segment.virtual_us()) > MAX_LIT_FLIGHT_US;
        segment.is_decision() || (segment.real_us > 0 && is_slow && (self.is_passage || !is_read))
    }
}
