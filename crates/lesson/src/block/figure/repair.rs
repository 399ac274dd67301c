//! Decides when a button turns into the repair of its fault.
//!
//! The repairs that are open at the cursor are the actions of *Heal*. A button offers only those that undo its own
//! fault, so that *Crash the leader* becomes *Restart n1* but leaves a partition alone. Presses are not recorded: the
//! run's actions show what has been done.

use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::Control;
use faultscope_sim::{Action, World};

use super::Figure;
use super::offer::{Offer, OfferKind};
use crate::narrator::control::lab_controls;
use crate::narrator::planner::actions_of;

/// The number of latest actions among which a button looks for its fault.
const MAX_SEARCHED_ACTIONS: usize = 32;

impl Figure {
    /// Returns the actions that repair what a button last broke, or a gesture with the same effect.
    pub(super) fn repair(&self, offer: &Offer, session: &Session) -> Vec<Action> {
        if offer.repeats_while.as_ref().is_some_and(|it| it.holds(session, session.state(), None).is_some()) {
            return Vec::new();
        }
        if let Some(control) = self.control(offer, session, session.world())
            && offer.is_replaced_by(&control)
        {
            return actions_of(Some(control));
        }
        let mut open = repairs(session, session.world());
        match &offer.kind {
            OfferKind::Crash(nodes) => {
                open.retain(|it| matches!(it, Action::Restart(node) if nodes.contains(node)));
                // The button can still crash the nodes that are up.
                if open.len() < nodes.len() {
                    open.clear();
                }
            }
            OfferKind::Isolate(_) => open.retain(|it| *it == Action::Heal),
            _ if open.is_empty() => {}
            OfferKind::Sequence(instructions) => {
                let initial = repairs(&self.start, self.start.world());
                open.retain(|repair| {
                    !initial.contains(repair)
                        && instructions.iter().any(|it| it.is_repaired_by(repair, session.world()))
                });
            }
            _ => {
                let needed = self.repairs_of_last_press(offer, session);
                open.retain(|it| needed.contains(it));
            }
        }
        open
    }

    /// Finds the latest actions that equal those of the offered button, and returns the repairs that they made necessary.
    fn repairs_of_last_press(&self, offer: &Offer, session: &Session) -> Vec<Action> {
        let run = session.run();
        let applied = applied_actions(session);
        let mut needed = Vec::new();
        let mut pressed_us = 0;
        for (first, scheduled) in applied.iter().enumerate().rev().take(MAX_SEARCHED_ACTIONS) {
            // The last of several crashes may look like a whole press, so all of that instant is searched.
            if scheduled.time.at_us < pressed_us {
                break;
            }
            // What the button would have done just before this action.
            let before = run.state_after(run.common_prefix_len(&applied[..first])).world;
            let own = actions_of(self.control(offer, session, &before));
            let following = applied[first..].iter().map(|it| &it.action).take(own.len());
            if own.is_empty() || !following.eq(&own) {
                continue;
            }
            pressed_us = scheduled.time.at_us;
            let end = run.steps_until(pressed_us).min(run.common_prefix_len(&applied[..first + own.len()]));
            let needed_before = repairs(session, &before);
            needed = repairs(session, &run.state_after(end).world);
            needed.retain(|it| !needed_before.contains(it));
        }
        needed
    }
}

/// Returns what the lab's *Heal* button would do, which includes the repairs of the lab's own faults.
pub(super) fn repairs(session: &Session, world: &World) -> Vec<Action> {
    let own = lab_controls(session, world).into_iter().find(Control::is_heal);
    actions_of(Some(own.unwrap_or_else(|| Control::heal(world))))
}
