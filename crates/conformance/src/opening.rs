//! Tests of the scenario that a link to a lab plays: it is correct, has no faults, and never runs out of traffic.

use faultscope_framework::analysis::assumptions;
use faultscope_framework::run::opening::{Traffic, seek_start, traffic};
use faultscope_sim::ScheduledAction;

use crate::prelude::*;

/// The span of virtual time in which there must still be traffic, in microseconds.
const LATE_US: (u64, u64) = (15_000_000, 20_000_000);

/// The latest time at which a command may start the load, in microseconds.
const LOAD_START_US: u64 = 100_000;

const MAX_STEPS: u64 = 200_000;

/// Returns why a run is unfit as an opening scenario, if it is.
pub fn find_problem(lab: &'static Lab, text: &str) -> Option<String> {
    let spec: RunSpec = text.parse().expect("the run spec should parse");
    let mut session = Session::open(lab, &spec).expect("the run should open");
    if session.variant().info().correctness != Correctness::Correct {
        return Some("the variant is flawed".to_owned());
    }
    // Load that has no setting is started by a command.
    let is_load = |scheduled: &ScheduledAction| {
        scheduled.time.at_us <= LOAD_START_US && scheduled.action.verb() == "do"
    };
    if !spec.actions.iter().all(is_load) || spec.cursor.is_some() {
        return Some("it has scheduled actions or a cursor".to_owned());
    }
    seek_start(&mut session);
    // Heartbeats suffice only where no client could send anything else.
    let least = if session.world().clients().len() == 0 { Traffic::Routine } else { Traffic::Sent };
    if traffic(&session) < least {
        return Some("it opens without traffic".to_owned());
    }
    assert!(session.advance(LATE_US.0, MAX_STEPS), "{text} is not small");
    while traffic(&session) < least {
        if !session.step_forward() || session.now_us() > LATE_US.1 {
            return Some("its traffic ends".to_owned());
        }
    }
    session.advance(LATE_US.1, MAX_STEPS);
    if let Some(property) = session.properties().iter().find(|property| property.is_violated()) {
        return Some(format!("it violates {}", property.id));
    }
    let is_outside_model = !assumptions::violations(&session, session.now_us()).is_empty();
    is_outside_model.then(|| "it violates an assumption".to_owned())
}

pub fn opening_is_correct_and_alive(lab: &'static Lab) {
    assert_eq!(find_problem(lab, lab.opening), None, "{}", lab.opening);
}
