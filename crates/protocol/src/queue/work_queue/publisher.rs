//! The publisher, which retries each message until it is confirmed, unless confirms are disabled.

use faultscope_core::Input;

use super::super::log::RecordId;
use super::message::{Command, Message, Reply, Timer};
use super::{NodeEffects, Rule, WorkQueueNode, broker_id};

/// A publisher's state, none of which is durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Publisher {
    /// The IDs and values of unconfirmed messages, in publish order.
    pub unconfirmed: Vec<(RecordId, u32)>,
}

impl Publisher {
    pub(super) fn handle(&mut self, input: Input<WorkQueueNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Publish { value, count } } => {
                let stamps = (0..count).map(|index| (RecordId { op, index }, value + index));
                let from = self.unconfirmed.len();
                self.unconfirmed.extend(stamps);
                self.publish(from, fx);
                if !fx.params().is_enabled(Rule::Confirm) {
                    self.unconfirmed.clear();
                    fx.reply(op, Reply::Published);
                }
            }
            Input::Message { body: Message::Confirm { stamp }, .. } => {
                let before = self.unconfirmed.len();
                self.unconfirmed.retain(|(it, _)| *it != stamp);
                let is_done = !self.unconfirmed.iter().any(|(it, _)| it.op == stamp.op);
                if self.unconfirmed.len() < before && is_done {
                    fx.reply(stamp.op, Reply::Published);
                }
            }
            Input::Message { .. } => {}
            Input::Timer(_) => self.publish(0, fx),
        }
    }

    fn publish(&self, from: usize, fx: &mut NodeEffects<'_>) {
        for &(stamp, value) in &self.unconfirmed[from..] {
            fx.send(broker_id(fx), Message::Publish { stamp, value });
        }
        // Restarting the timer for each new message would postpone the retry of an older one indefinitely.
        if from == 0 && !self.unconfirmed.is_empty() && fx.params().is_enabled(Rule::Confirm) {
            fx.set_timer(Timer::Request, fx.params().request_us);
        }
    }
}
