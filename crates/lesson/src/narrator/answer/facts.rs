//! Reads from a story, at the cursor, what the choice of its sentence depends on.

use std::cmp::Reverse;

use faultscope_core::NodeId;

use super::Occasion;
use super::select::{EventId, Facts, Novelty, Phase};
use crate::narrator::acknowledgement::{Acknowledgement, Cause, Replay};
use crate::narrator::event::{Event, result_event};
use crate::narrator::remark::{Remark, RemarkKind, Voice};
use crate::narrator::story::Story;

impl Story {
    pub(super) fn event(&self, id: EventId) -> Option<&Event> {
        match id {
            EventId::Told(index) => self.events.get(index),
            EventId::Second => self.second_outcome.as_ref(),
        }
    }

    pub(super) fn facts(
        &self,
        made: &Acknowledgement,
        remarks: &[Remark],
        occasion: Occasion,
        voice: Voice<'_>,
    ) -> Facts {
        let step = voice.session.step();
        let reached = || self.events.iter().enumerate().filter(|(_, event)| event.step() <= step);
        let id = |(index, _): (usize, &Event)| EventId::Told(index);
        let result = result_event(&self.events);
        let outcome = reached().find(|(_, event)| result.is_some_and(|result| std::ptr::eq(*event, result)));
        let is_later_outcome =
            |event: &Event| event.is_outcome && result.is_some_and(|result| event.step() > result.step());
        let is_repetition =
            |second: &Event| result.is_some_and(|result| second.says_same(result, step, voice.session));
        let second =
            self.second_outcome.as_ref().filter(|second| second.step() <= step && !is_repetition(second));
        let phase = self.phase(made, remarks, occasion, voice);
        let consequences = reached().filter(|(_, event)| !event.is_routine);
        let changed_reply = consequences.clone().rfind(|(_, event)| event.is_replayed());
        let has_changed_reply =
            made.cause == Cause::Change(Replay::ChangedReply) && result.is_none_or(|it| !it.is_violation);
        let situation = self.novelty(made, remarks, phase);
        // An event of the replay would pass for the effect of the switch.
        let has_consequence = made.cause != Cause::Change(Replay::SameInOtherVariant) || situation.is_none();
        let told: Vec<NodeId> = result
            .into_iter()
            .chain(second)
            .flat_map(|event| event.named_nodes(step, voice.session))
            .collect();
        Facts {
            occasion,
            phase,
            is_linked: made.cause == Cause::Link,
            is_own_outcome: made.is_outcome,
            has_events: !self.events.is_empty(),
            outcome: outcome.map(id),
            is_transient: self.is_result_transient && outcome.is_some(),
            later_outcome: reached()
                .rfind(|(_, event)| self.is_result_transient && is_later_outcome(event))
                .map(id),
            second_outcome: second.map(|_| EventId::Second),
            changed_reply: changed_reply.filter(|_| has_changed_reply).map(id),
            // Of several at one step, the first in the file matters most.
            consequence: consequences
                .max_by_key(|(_, event)| (event.step(), Reverse(event.line)))
                .filter(|_| has_consequence)
                .map(id),
            situation,
            has_further_victims: situation == Some(Novelty::New) && has_further_victims(made, remarks, &told),
            has_unanswered_request: self.has_unanswered_request && phase == Phase::Resting,
        }
    }

    fn phase(
        &self,
        made: &Acknowledgement,
        remarks: &[Remark],
        occasion: Occasion,
        voice: Voice<'_>,
    ) -> Phase {
        let Voice { script, session, lang } = voice;
        if occasion.has_next_move {
            return Phase::Pending;
        }
        if self.next_stop(session).is_none() {
            let has_moved_on = written_situation(remarks)
                .is_some_and(|it| it.line != self.rest_line || self.is_outdated(script, session));
            return if has_moved_on { Phase::MovedOn } else { Phase::Resting };
        }
        let has_result = match result_event(&self.events) {
            Some(event) => event.step() <= session.step(),
            None if made.is_outcome || session.step() < self.result.step => false,
            None => script.situation(session, lang).is_some_and(|it| it.line == self.rest_line),
        };
        if has_result { Phase::Playing } else { Phase::Pending }
    }

    /// Returns how the situation compares with the one before the move, if there is one to tell.
    fn novelty(&self, made: &Acknowledgement, remarks: &[Remark], phase: Phase) -> Option<Novelty> {
        if phase == Phase::Playing && result_event(&self.events).is_none() {
            return Some(Novelty::New);
        }
        let situation = remarks.last().filter(|it| it.kind == RemarkKind::Situation)?;
        Some(match made.cause {
            _ if situation.line.is_none() => Novelty::Unknown,
            _ if self.is_situation_new => Novelty::New,
            Cause::Change(_) => Novelty::Unknown,
            _ => Novelty::Unchanged,
        })
    }
}

/// Returns the remark on the situation, if the run rests and the script has a line for it.
fn written_situation(remarks: &[Remark]) -> Option<&Remark> {
    remarks.last().filter(|it| it.kind == RemarkKind::Situation && it.line.is_some())
}

/// Returns whether the move has a fault, and the situation names a node that is neither among those `told` nor the fault's own.
fn has_further_victims(made: &Acknowledgement, remarks: &[Remark], told: &[NodeId]) -> bool {
    let Cause::Fault { explained } = &made.cause else { return false };
    written_situation(remarks)
        .is_some_and(|it| it.nodes().any(|node| !told.contains(&node) && !explained.contains(&node)))
}
