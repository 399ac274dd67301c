//! Converts a path found by the search into a replayable counterexample.

use super::Search;
use crate::action::{Action, ActionTime, ScheduledAction};
use crate::monitor::MonitorStatus;
use crate::run::Run;

/// The virtual time between the actions of a counterexample, so that a viewer can follow them.
const ACTION_INTERVAL_US: u64 = 1_000;

/// A run whose last step triggers a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Counterexample {
    /// The property's id.
    pub id: &'static str,
    /// All actions of the run: those before the search, `manual`, and then the path.
    pub actions: Vec<ScheduledAction>,
    /// The step after which the search began.
    pub start: u64,
    /// The step at which the property triggers.
    pub step: u64,
    /// Whether a replay reproduced the result. If not, the property depends on something that the search
    /// abstracts away.
    pub is_reproduced: bool,
}

impl Search {
    /// Returns the shortest run that triggers a property, if one was found.
    pub fn counterexample(&self, id: &str) -> Option<Counterexample> {
        let checked = self.properties.iter().find(|checked| checked.id == id)?;
        let edge = checked.discovery.as_ref()?.edge?;
        let actions = [self.root_actions.clone(), self.space.actions_through(edge)].concat();
        // Time does not advance in the search. Space the actions out, unless the result then fails to
        // reproduce.
        let runs = [ACTION_INTERVAL_US, 0].map(|interval_us| self.trim(checked.id, &actions, interval_us));
        let reproduced = runs.iter().position(|run| run.is_reproduced).unwrap_or(0);
        runs.into_iter().nth(reproduced)
    }

    /// Builds a counterexample without the actions after the triggering step, such as write completions that
    /// follow the last transition.
    fn trim(&self, id: &'static str, actions: &[(Action, u32)], interval_us: u64) -> Counterexample {
        let mut best = self.replay(id, actions, interval_us);
        for len in (1..actions.len()).rev() {
            let shorter = self.replay(id, &actions[..len], interval_us);
            if !shorter.is_reproduced {
                break;
            }
            best = shorter;
        }
        best
    }

    fn replay(&self, id: &'static str, actions: &[(Action, u32)], interval_us: u64) -> Counterexample {
        let mut scheduled = self.prefix.clone();
        for (index, (action, played)) in actions.iter().enumerate() {
            let at_us = self.start_us + index as u64 * interval_us;
            let after_steps = if at_us == self.start_us { self.start_offset(*played) } else { 0 };
            scheduled
                .push(ScheduledAction { time: ActionTime { at_us, after_steps }, action: action.clone() });
        }
        let mut run = Run::new(self.config.clone(), scheduled.clone());
        let last_us = scheduled.last().map_or(0, |scheduled| scheduled.time.at_us);
        run.play_until(last_us, self.start + 64 * (actions.len() as u64 + 16));
        let property = run.head().properties.iter().find(|property| property.id == id);
        let trigger_step = property.and_then(|property| match property.status {
            MonitorStatus::Triggered { step, .. } => Some(step),
            _ => None,
        });
        Counterexample {
            id,
            actions: scheduled,
            start: self.start,
            step: trigger_step.unwrap_or(run.len()),
            is_reproduced: trigger_step.is_some_and(|step| step > self.start),
        }
    }

    /// Returns the step offset for an action at the starting instant: after `played` steps and after the
    /// actions already scheduled there.
    fn start_offset(&self, played: u32) -> u32 {
        let last =
            self.prefix.last().map(|scheduled| scheduled.time).filter(|time| time.at_us == self.start_us);
        played.max(last.map_or(0, |time| time.after_steps))
    }
}
