//! What really happened in the latest incident, for the chart and the postmortem.
//!
//! The monitor's record begins at its last healthy check, and is lost when it crashes. This one is taken from the
//! steps of the run, so it also has the fault itself, and incidents that the monitor never noticed.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::SpanStatus;
use faultscope_protocol::incident::{BALANCER_ID, Command, Note, OperatorAction, Rule, Service};

use crate::{Step, World, query};

/// The number of events kept for one incident.
const MAX_EVENTS: usize = 24;

/// One line of a timeline.
#[derive(Clone)]
pub(super) enum Event {
    /// A fault or repair of the simulator.
    Action(Action),
    /// A command to this node, other than a purchase or a refresh of the dashboard.
    Command(NodeId, Command),
    /// A decision of the monitor, or the first failed purchase.
    Note(Note),
    /// The first successful purchase after the last failed one.
    Recovered,
    /// The moment from which the balancer and all desired replicas respond again.
    Restored,
}

/// The results of an incident. Durations are in microseconds since it began.
#[derive(Clone, Copy, Default)]
pub(super) struct Figures {
    /// The position among the run's incidents, from 1.
    pub(super) number: u32,
    /// The time until the first alert, if there was one.
    pub(super) detect_us: Option<u64>,
    /// The time until [`Event::Recovered`], if any purchase failed.
    pub(super) recover_us: Option<u64>,
    /// The number of failed purchases.
    pub(super) failed: u32,
}

/// One incident. Times other than `began_us` are in microseconds since it began.
#[derive(Clone, Default)]
pub(super) struct Incident {
    pub(super) figures: Figures,
    /// The number of events that came after the first [`MAX_EVENTS`].
    pub(super) omitted: usize,
    pub(super) began_us: u64,
    /// The shop and stock hosts of a trace behind the latest diagnosis. The monitor keeps it for only one check.
    pub(super) trace: Option<(NodeId, NodeId)>,
    /// The times at which the monitor had a culprit or a command, saw no more errors, and saw full redundancy.
    milestones_us: [Option<u64>; 3],
    events: Vec<(u64, Event)>,
    /// Whether the balancer or a desired replica was missing at the latest step.
    is_short: bool,
    restored_us: Option<u64>,
    /// The latest time at which something was missing or purchases were failing.
    unhealthy_us: u64,
    is_closed: bool,
}

impl Incident {
    /// Returns when the fault was detected and located, the service recovered, and redundancy was restored.
    pub(super) fn stages_us(&self) -> [Option<u64>; 4] {
        let [located_us, quiet_us, whole_us] = self.milestones_us;
        // The monitor also sees no errors while there is no replica to call, but then purchases still fail.
        let recovered_us = match self.figures.failed {
            0 => quiet_us,
            _ => self.figures.recover_us.filter(|_| quiet_us.is_some() || self.is_closed),
        };
        [self.figures.detect_us, located_us, recovered_us, whole_us]
    }

    /// Returns the events in the order of their times.
    pub(super) fn events(&self) -> Vec<(u64, Event)> {
        let mut events = self.events.clone();
        for (at_us, end) in [(self.restored_us, Event::Restored), (self.figures.recover_us, Event::Recovered)]
        {
            if let Some(at_us) = at_us {
                events.insert(events.partition_point(|(other_us, _)| *other_us <= at_us), (at_us, end));
            }
        }
        events
    }

    fn push(&mut self, at_us: u64, event: Event) {
        if self.events.len() < MAX_EVENTS {
            self.events.push((at_us, event));
        } else {
            self.omitted += 1;
        }
    }

    fn record(&mut self, world: World<'_>, step: Step<'_>, is_short: bool) {
        let (at_us, mut is_signed_off) = (step.at_us - self.began_us, false);
        for &note in step.notes() {
            if let Note::Located { host } = note {
                self.trace = traced_caller(world, host).map(|shop| (shop, host));
            }
            match note {
                Note::Alerted { .. } => self.milestones_us = [None; 3],
                Note::Located { .. } | Note::Obeyed { .. } => _ = self.milestones_us[0].get_or_insert(at_us),
                Note::Recovered => self.milestones_us[1] = Some(at_us),
                Note::Failed { .. } if self.figures.recover_us.is_some() => self.milestones_us[1] = None,
                Note::Whole => self.milestones_us[2] = Some(at_us),
                _ => {}
            }
            match note {
                Note::Failed { .. } => {
                    if self.figures.failed == 0 {
                        self.push(at_us, Event::Note(note));
                    }
                    self.figures.failed = self.figures.failed.saturating_add(1);
                    self.figures.recover_us = None;
                }
                Note::Sold { .. } if self.figures.failed > 0 => {
                    self.figures.recover_us.get_or_insert(at_us);
                }
                Note::Alerted { .. } => {
                    self.figures.detect_us.get_or_insert(at_us);
                    self.push(at_us, Event::Note(note));
                }
                // The engineer's command is already listed, and the host may not have obeyed it.
                Note::Restarted { .. } if world.params().is_some_and(|params| params.console.is_some()) => {}
                // The controller repeats an assignment that a probe has overtaken.
                Note::Placed { .. } if matches!(self.events.last(), Some((_, Event::Note(last))) if *last == note) =>
                    {}
                Note::Located { .. } | Note::Restarted { .. } | Note::Placed { .. } => {
                    self.push(at_us, Event::Note(note));
                }
                Note::Whole | Note::Obeyed { order: OperatorAction::Dismiss } => is_signed_off = true,
                _ => {}
            }
        }
        if std::mem::replace(&mut self.is_short, is_short) && !is_short {
            self.restored_us = Some(at_us);
        }
        if is_short || (self.figures.failed > 0 && self.figures.recover_us.is_none()) {
            self.unhealthy_us = at_us;
            return;
        }
        // Unless the monitor or the engineer closes the incident, wait as long as the monitor would for a relapse.
        let quiet_us = world.params().map_or(0, |params| params.check_us.saturating_mul(params.hold.into()));
        let is_suspected =
            query::monitor(world).is_some_and(|monitor| monitor.incident.is_open() || monitor.bad_checks > 0);
        self.is_closed = is_signed_off || (!is_suspected && at_us - self.unhealthy_us >= quiet_us);
    }
}

/// Returns a shop whose call `host` left unanswered, if the monitor blames `host` because of such traces.
fn traced_caller(world: World<'_>, host: NodeId) -> Option<NodeId> {
    let monitor = query::monitor(world)?;
    if !world.params()?.is_enabled(Rule::FollowTraces) || monitor.hosts.get(&host)?.missed > 0 {
        return None;
    }
    monitor.traces.iter().find_map(|trace| match trace[..] {
        [(stock, SpanStatus::Silent), (shop, _)] if stock == host => Some(shop),
        _ => None,
    })
}

/// The latest incident of a run, and the results of the one before.
///
/// An incident opens at a symptom: the loss of the balancer or of a desired replica, a failed purchase or an alert.
/// It is dated from the latest moves before that. Without any since the last incident, it is a relapse of that one.
#[derive(Clone, Default)]
pub(super) struct Timeline {
    pub(super) previous: Option<Figures>,
    pub(super) latest: Option<Incident>,
    /// The latest simultaneous moves outside an incident, each with its virtual time in microseconds.
    moves: Vec<(u64, Event)>,
    /// The number of responding replicas and balancers at the latest step.
    responding: usize,
}

impl Timeline {
    /// Returns the latest incident, if it is over.
    pub(super) fn closed(&self) -> Option<&Incident> {
        self.latest.as_ref().filter(|incident| incident.is_closed)
    }

    fn open(&mut self) -> Option<&mut Incident> {
        self.latest.as_mut().filter(|incident| !incident.is_closed)
    }

    pub(super) fn record(&mut self, world: World<'_>, step: Step<'_>) {
        match (move_of(step), self.open()) {
            (Some(event), Some(incident)) => incident.push(step.at_us - incident.began_us, event),
            (Some(event), None) => {
                self.moves.retain(|(at_us, _)| *at_us == step.at_us);
                self.moves.push_bounded((step.at_us, event), MAX_EVENTS);
            }
            (None, _) => {}
        }
        let has_balancer = world.node(BALANCER_ID).is_some_and(|node| node.status == Status::Up);
        let (mut responding, mut is_short) = (usize::from(has_balancer), !has_balancer);
        for service in [Service::Shop, Service::Stock] {
            let count = query::responsive_replicas(world, service);
            responding += count;
            is_short |= count < query::desired_replicas(world, service);
        }
        let has_lost_one = std::mem::replace(&mut self.responding, responding) > responding && is_short;
        let is_symptom = |note: &Note| matches!(note, Note::Failed { .. } | Note::Alerted { .. });
        if self.open().is_none() && (has_lost_one || step.notes().any(is_symptom)) {
            self.begin(step.at_us);
        }
        if let Some(incident) = self.open() {
            incident.record(world, step, is_short);
        }
    }

    fn begin(&mut self, now_us: u64) {
        if let Some(incident) = self.latest.as_mut().filter(|_| self.moves.is_empty()) {
            incident.is_closed = false;
            return;
        }
        self.previous = self.latest.as_ref().map(|incident| incident.figures);
        let number = self.previous.map_or(1, |previous| previous.number.saturating_add(1));
        self.latest = Some(Incident {
            figures: Figures { number, ..Figures::default() },
            began_us: self.moves.first().map_or(now_us, |(at_us, _)| *at_us),
            events: self.moves.drain(..).map(|(_, event)| (0, event)).collect(),
            ..Incident::default()
        });
    }
}

/// Returns the fault, repair or operator's command that a step applies, if any.
fn move_of(step: Step<'_>) -> Option<Event> {
    match (step.command(), &step.action) {
        (Some(Command::Buy | Command::Watch), _) => None,
        (Some(command), _) => Some(Event::Command(step.node?, *command)),
        // Such an action had no effect, like the restart of a running node.
        (_, Some(Action::Crash { .. } | Action::Restart(_) | Action::Pause(_) | Action::Resume(_)))
            if step.kind == StepKind::Fault =>
        {
            None
        }
        (_, action) => action.as_ref().filter(|action| !action.is_benign()).cloned().map(Event::Action),
    }
}
