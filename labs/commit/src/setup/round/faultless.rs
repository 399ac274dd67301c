//! Runs the round without faults, finds the moments at which the victim can crash, and runs a crash at each.

use faultscope_lab::Lab;
use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::Replay;
use faultscope_practice::prelude::*;
use faultscope_sim::{MessageId, RunSpec};

use super::recovery::Recovery;
use super::trace::{Trace, statuses};
use super::{Choices, Crash, Event, EventKind, FIRST_BANK, HOP_US, Round, Run, Victim, message_id};

/// Delays are constant, so that an event has the same time in every run that contains it.
const SETTINGS: &str =
    "clients=1;transfers=0;accounts=1;prepare_work_us=0;latency_us=10000-10000;disk_us=4000-4000";
/// Long enough for a 2PC participant to time out, ask and be answered.
const INQUIRY_US: u64 = 200_000;
/// Long enough for every variant's timeouts and termination protocol.
const SETTLE_US: u64 = 1_200_000;

/// A moment within the round. The fields are those of [`Crash`].
#[derive(Clone)]
pub(super) struct Moment {
    pub(super) after: usize,
    peers: Vec<NodeId>,
    is_between_sends: bool,
}

/// The run from which every crash branches.
pub(super) struct Faultless {
    choices: Choices,
    pub(super) events: Vec<Event>,
    /// The step number of each event.
    steps: Vec<u64>,
    /// The run just after the client's request.
    pub(super) start: Run,
}

impl Faultless {
    pub(super) fn simulate(lab: &'static Lab, choices: Choices) -> Result<Self, Rejection> {
        let spec =
            format!("{}:{};r1;s1;participants={};{SETTINGS}", lab.id, choices.variant, choices.votes.len());
        let mut run = Run::boot(lab, &spec)?;
        run.run_for(HOP_US)?;
        for (bank, _) in choices.banks().zip(&choices.votes).filter(|(_, is_yes)| !**is_yes) {
            run.act(format!("do.{bank}.refuse"))?;
        }
        let banks: String = choices.banks().map(|bank| format!(".{bank}")).collect();
        run.act(format!("do.c1.transfer.20{banks}"))?;
        let start = run.clone();
        run.run_for(SETTLE_US)?;
        let Trace { events, steps } = Trace::since(&run, start.position());
        Ok(Self { choices, events, steps, start })
    }

    pub(super) fn into_round(self, crashes: Vec<Crash>) -> Round {
        let names = self.start.world().servers().map(|node| (node.id, self.start.name(node.id))).collect();
        Round { choices: self.choices, events: self.events, crashes, names, own_names: Vec::new() }
    }

    /// Returns the moments after the victim's events, in order.
    pub(super) fn moments(&self) -> Vec<Moment> {
        let events = &self.events;
        let victim = self.choices.victim.first();
        let own_indexes: Vec<usize> =
            (0..events.len()).filter(|&index| events[index].node == victim).collect();
        let mut moments = Vec::new();
        for batch in own_indexes.chunk_by(|&one, &next| is_same_batch(&events[one], &events[next])) {
            // A crash can fall between the sends of a broadcast, whereas a batch of receipts is one moment.
            let is_broadcast = matches!(events[batch[0]].kind, EventKind::Send(_));
            let min_done = if is_broadcast { 1 } else { batch.len() };
            for done in min_done..=batch.len() {
                let peers: VecSet<NodeId> =
                    batch[..done].iter().filter_map(|&index| events[index].peer()).collect();
                moments.push(Moment {
                    after: batch[done - 1],
                    peers: peers.iter().copied().collect(),
                    is_between_sends: done < batch.len(),
                });
            }
        }
        moments
    }

    pub(super) fn crash_at(
        &self,
        Moment { after, peers, is_between_sends }: Moment,
    ) -> Result<Crash, Rejection> {
        let (run, unsent) = self.run_to(self.events[after], self.steps[after])?;
        Ok(Crash { after: Some(after), peers, is_between_sends, ..self.crash(run, &unsent)? })
    }

    /// Runs to the end of an event's step, and also returns the messages that the step sends after that event.
    fn run_to(&self, event: Event, step_number: u64) -> Result<(Run, Vec<MessageId>), Rejection> {
        let mut run = self.start.clone();
        let mut sent = Vec::new();
        run.run_until(SETTLE_US, |_, step| {
            sent = step.sent.iter().map(message_id).collect();
            step.number == step_number
        })?;
        // If the event is a receipt or a write, all sends of its step come after it.
        let position = sent.iter().position(|&id| event.kind == EventKind::Send(id));
        let unsent = sent.split_off(position.map_or(0, |index| index + 1));
        Ok((run, unsent))
    }

    /// Crashes the victim now, and returns the nodes that are then down.
    ///
    /// A step is atomic, so a node cannot crash halfway through a broadcast. Dropping the `unsent` rest has the same effect.
    fn take_down(&self, run: &mut Run, unsent: &[MessageId]) -> Result<Vec<NodeId>, Rejection> {
        let victim = self.choices.victim;
        let mut down = vec![victim.first()];
        run.act(Action::Crash { node: victim.first(), keep: 0 })?;
        for &id in unsent {
            run.act(Action::Drop(id))?;
        }
        if victim == Victim::Both {
            run.run_for(HOP_US)?;
            run.act(Action::Crash { node: FIRST_BANK, keep: 0 })?;
            down.push(FIRST_BANK);
        }
        Ok(down)
    }

    /// Crashes the victim now, before it sends `unsent`. Lets every timeout expire, restarts it, and lets the round end.
    pub(super) fn crash(&self, mut run: Run, unsent: &[MessageId]) -> Result<Crash, Rejection> {
        let crashed_at = run.position();
        let down = self.take_down(&mut run, unsent)?;
        let outage = settle(&mut run, crashed_at)?;

        let before_restart = run.clone();
        let restarted_at = before_restart.position();
        for &node in down.iter().rev() {
            run.act(Action::Restart(node))?;
        }
        let repair = settle(&mut run, restarted_at)?;

        let start = self.start.position();
        let Trace { mut events, steps } = Trace::since(&run, start);
        let after_restart = events.split_off(steps.partition_point(|&step| step <= restarted_at.step));
        events.retain(|event| !matches!(event.kind, EventKind::Send(id) if unsent.contains(&id)));
        let mut recoveries = Vec::new();
        for node in down {
            recoveries.push(Recovery::observe(before_restart.clone(), node, &after_restart)?);
        }
        let spec = RunSpec { cursor: Some(start.step), ..repair.spec.clone() };
        Ok(Crash {
            after: None,
            peers: Vec::new(),
            is_between_sends: false,
            events,
            meanwhile: statuses(&before_restart),
            finally: statuses(&run),
            recoveries,
            outage: outage.with_setup(spec.clone()),
            repair: repair.with_setup(spec.clone()),
            spec,
        })
    }
}

/// Returns whether two events both send, or both receive, the same type of message.
fn is_same_batch(one: &Event, next: &Event) -> bool {
    match (one.kind, next.kind) {
        (EventKind::Receipt(_), EventKind::Receipt(_)) | (EventKind::Send(_), EventKind::Send(_)) => {
            one.name == next.name
        }
        _ => false,
    }
}

/// Lets every timeout expire. Returns the part from `start` until 2PC only repeats itself.
fn settle(run: &mut Run, start: CursorPosition) -> Result<Replay, Rejection> {
    run.run_for(INQUIRY_US)?;
    let replay = run.replay(start);
    run.run_for(SETTLE_US - INQUIRY_US)?;
    Ok(replay)
}
