//! The stable latency of broadcast messages, as Jepsen's `set-full` checker defines it.

use faultscope_lab::prelude::*;

use crate::Step;
use crate::protocol::{Answer, Operation};

/// What the clients have observed of one message. Times are in microseconds.
#[derive(Default)]
struct Observed {
    /// The end of the broadcast or of the first read with the message, whichever is earlier.
    known_us: Option<u64>,
    /// The start of the last read with the message.
    present_us: Option<u64>,
    /// The start of the last read without it.
    absent_us: Option<u64>,
}

/// Returns, for each message that the last read has, the time from when it became known to the start of the last read
/// that lacked it. The result is in ascending order.
pub(super) fn stable_latencies_ms(steps: &[faultscope_sim::Step]) -> Vec<u64> {
    let replies = || steps.iter().filter_map(|step| Some((step, Step::from(step).reply()?)));
    let broadcasts = replies().filter(|(_, reply)| reply.request.operation == Operation::Broadcast);
    let mut messages: VecMap<u64, Observed> = broadcasts
        .map(|(step, reply)| {
            (reply.msg_id, Observed { known_us: reply.is_ok().then_some(step.at_us), ..Observed::default() })
        })
        .collect();
    for (step, reply) in replies() {
        let Answer::Messages(read) = &reply.answer else { continue };
        let mut read = read.to_vec();
        sort(&mut read);
        for (message, observed) in &mut messages {
            if read.binary_search(message).is_ok() {
                observed.known_us = Some(observed.known_us.unwrap_or(u64::MAX).min(step.at_us));
                observed.present_us = observed.present_us.max(step.called_us);
            } else {
                observed.absent_us = observed.absent_us.max(step.called_us);
            }
        }
    }
    let stable = messages.values().filter(|it| it.present_us > it.absent_us);
    let mut latencies_ms: Vec<u64> = stable
        .filter_map(|it| Some(it.absent_us.unwrap_or(0).saturating_sub(it.known_us?) / 1_000))
        .collect();
    sort(&mut latencies_ms);
    latencies_ms
}
