//! The only timer of a program that has its own event loop. It expires at that loop's earliest deadline.

use crate::effect::Effect;
use crate::entry::{Entry, Input};
use crate::limits::MAX_DELAY_US;

/// The name of the only timer of a binary, or of a program for Node.js.
pub const WAKE_TIMER: &str = "\"wake\"";

/// The deadline for which the timer is set, in microseconds of monotonic time.
#[derive(Default)]
pub(crate) struct WakeTimer(Option<u64>);

impl WakeTimer {
    /// Records the deadline after an entry's input. Returns the effect that moves the timer, unless it is already there.
    pub(crate) fn update(&mut self, entry: &Entry, wake_at_us: Option<u64>) -> Option<Effect> {
        let is_pending = matches!(entry.input, Input::Message { .. });
        let previous_us = std::mem::replace(&mut self.0, wake_at_us).filter(|_| is_pending);
        // A program that is woken early only waits again.
        (previous_us != wake_at_us).then(|| match wake_at_us {
            Some(at_us) => {
                Effect::SetTimer(WAKE_TIMER.into(), at_us.saturating_sub(entry.at_us).min(MAX_DELAY_US))
            }
            None => Effect::ClearTimer(WAKE_TIMER.into()),
        })
    }
}
