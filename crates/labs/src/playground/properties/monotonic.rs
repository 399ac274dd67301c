//! The properties that say that a server's answers only move forwards, unless a server crashes.
//!
//! Without them, a program could collect the answer to each read from whichever servers respond and replicate nothing,
//! or derive the term from the leader's id and hold no election.

use faultscope_framework::lab::prelude::*;

use crate::playground::protocol::Answer;
use crate::playground::strings::evidence;
use crate::playground::{Step, World};

/// Each server's latest answer since the last crash.
#[derive(Clone, Default, Hash)]
pub(super) struct Answers {
    crash_us: u64,
    /// The answer, and the time at which its client received it in microseconds.
    latest: VecMap<NodeId, (u64, Answer)>,
}

/// Describes what the `later` answer of `node` has lost of the `earlier` one, if anything.
pub(in crate::playground) fn regression(node: NodeId, earlier: &Answer, later: &Answer) -> Option<Evidence> {
    let node = &node;
    match (earlier, later) {
        (Answer::Messages(earlier), Answer::Messages(later)) => {
            let message = earlier.iter().find(|message| !later.contains(message))?;
            Some(evidence::MonotonicMessages { node, message }.into_evidence())
        }
        (Answer::Value(earlier), Answer::Value(value)) if value < earlier => {
            Some(evidence::MonotonicValue { node, earlier, value }.into_evidence())
        }
        (Answer::Leader { term: earlier, leader: Some(_) }, Answer::Leader { term, leader: Some(_) })
            if term < earlier =>
        {
            Some(evidence::MonotonicTerm { node, earlier, term }.into_evidence())
        }
        _ => None,
    }
}

/// Checks that an answer is no [`regression`] from the server's previous one.
pub(super) fn advances(answers: &mut Answers, _: World<'_>, step: Step<'_>) -> Observation {
    if step.kind == StepKind::Crash {
        *answers = Answers { crash_us: step.at_us, latest: VecMap::new() };
    }
    // A request from before the crash may have been answered from memory that is now lost.
    let Some(reply) = step.reply().filter(|_| step.called_us > Some(answers.crash_us)) else {
        return Observation::NotApplicable;
    };
    let (node, answer) = (reply.request.server, &reply.answer);
    if !matches!(answer, Answer::Messages(_) | Answer::Value(_) | Answer::Leader { leader: Some(_), .. }) {
        return Observation::NotApplicable;
    }
    match answers.latest.insert(node, (step.at_us, answer.clone())) {
        // Concurrent requests may be answered in either order.
        Some((at_us, earlier)) if step.called_us > Some(at_us) => {
            regression(node, &earlier, answer).map_or(Observation::Held, Observation::Violated)
        }
        _ => Observation::NotApplicable,
    }
}
