//! Keeps the meaning of the user's moves when they are replayed with another variant or setting.
//!
//! An action names a timer by its position and a message by its number on a link. In another run, those may be something
//! else, or nothing. Likewise, another variant may have another leader, or lock holder. And a button that had to wait for the
//! previous move to end may have to wait longer.

use std::mem::discriminant;

use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::ControlKind;
use faultscope_sim::{Action, ActionTime, Run, RunSpec, ScheduledAction, World};

use super::control::lab_controls;
use crate::MAX_UNTIL_STEPS;

/// The number of steps for which a replayed command may wait for its button.
const MAX_POSTPONED_STEPS: u64 = 200;

/// The repair of a fault that has been retargeted. If a crash of n1 has become one of n2, so must the restart.
struct PendingRepair {
    /// The repair in the old run.
    old: Action,
    /// The repair in the new run, or `None` if the fault has been omitted.
    new: Option<Action>,
}

/// Returns the spec of `new`, in which each action that `old` has applied acts on the same kind of timer or message as it
/// did there. One that finds none is omitted. Actions that followed the boots at time 0 still do, although there may be more nodes.
///
/// In another variant, a fault that one of the lab's buttons offered is the one that this button offers there.
pub fn retargeted_spec(old: &Session, new: &Session) -> RunSpec {
    let mut spec = new.spec_without_cursor();
    let mut retargeter = Retargeter { old, new, kept: Vec::new(), repairs: Vec::new() };
    let mut actions = std::mem::take(&mut spec.actions).into_iter().peekable();
    while let Some(scheduled) = actions.next() {
        let next_us = actions.peek().map_or(u64::MAX, |next| next.time.at_us);
        if let Some(time) = retargeter.postponed_time(&scheduled, next_us.min(old.now_us())) {
            retargeter.kept.push(ScheduledAction { time, ..scheduled });
        } else if let Some(converted) = retargeter.convert(scheduled) {
            retargeter.kept.push(converted);
        }
    }
    RunSpec { actions: retargeter.kept, ..spec }
}

/// Converts the actions of the `old` run for the `new` one, in order.
struct Retargeter<'a> {
    old: &'a Session,
    new: &'a Session,
    /// The actions that have been converted so far.
    kept: Vec<ScheduledAction>,
    repairs: Vec<PendingRepair>,
}

impl Retargeter<'_> {
    /// Returns the counterpart of the next action, or `None` if it must be omitted.
    fn convert(&mut self, mut scheduled: ScheduledAction) -> Option<ScheduledAction> {
        let applied_index = applied_actions(self.old).iter().position(|it| *it == scheduled);
        if let Some(position) = self.repairs.iter().position(|it| it.old == scheduled.action) {
            scheduled.action = self.repairs.remove(position).new?;
        }
        // Each node boots in one step at time 0.
        let [old_nodes, new_nodes] =
            [self.old, self.new].map(|session| session.run().config().nodes.len() as u32);
        if scheduled.time.at_us == 0 && scheduled.time.after_steps >= old_nodes {
            scheduled.time.after_steps = scheduled.time.after_steps.max(new_nodes);
        }

        // An action after the cursor has had no target yet.
        let Some(index) = applied_index else { return Some(scheduled) };
        let is_other_variant = self.old.variant().info().id != self.new.variant().info().id;
        let follows_button = is_other_variant
            && matches!(scheduled.action, Action::Crash { .. } | Action::Pause(_) | Action::Partition { .. });
        if !follows_button && !has_target(&scheduled.action) {
            return Some(scheduled);
        }

        let old_world = self.old_world_before(index);
        let new_world = self.new_world_before(&scheduled);
        if follows_button {
            let fault = self.corresponding_fault(&scheduled.action, &old_world, &new_world);
            if let Some(repair) = repair_of(&scheduled.action) {
                self.repairs.push(PendingRepair { old: repair, new: fault.as_ref().and_then(repair_of) });
            }
            scheduled.action = fault?;
        } else {
            retarget(&mut scheduled.action, &old_world, &new_world)?;
        }
        Some(scheduled)
    }

    /// Returns a later time, before `limit_us`, for a server's command that a button made in the old run but offers only then in
    /// the new one. A server can leave only once it has joined, for example, and a join may now have more keys to copy.
    fn postponed_time(&self, scheduled: &ScheduledAction, limit_us: u64) -> Option<ActionTime> {
        // A client queues its requests, and a run may have too many of them to test.
        if !matches!(scheduled.action, Action::Command { node, .. } if !node.is_client()) {
            return None;
        }
        let index = applied_actions(self.old).iter().position(|it| it == scheduled)?;
        let button = ControlKind::Button(vec![scheduled.action.clone()]);
        let is_offered =
            |session, world: &World| lab_controls(session, world).iter().any(|it| it.kind == button);
        if !is_offered(self.old, &self.old_world_before(index))
            || is_offered(self.new, &self.new_world_before(scheduled))
        {
            return None;
        }
        let mut run = Run::new(self.new.run().config().clone(), self.kept.clone());
        run.play_until(scheduled.time.at_us.checked_sub(1)?, MAX_UNTIL_STEPS);
        let last_step = run.len() + MAX_POSTPONED_STEPS;
        let search = run.play_until_found(limit_us, |state, step| {
            let found = is_offered(self.new, &state.world).then_some(step.at_us + 1);
            (found.is_some() || step.number >= last_step).then_some(found)
        });
        let at_us = search.flatten().filter(|&at_us| at_us < limit_us)?;
        Some(ActionTime { at_us, after_steps: 0 })
    }

    /// Returns the world of the old run just before its action at `index`.
    fn old_world_before(&self, index: usize) -> World {
        let run = self.old.run();
        run.state_after(run.common_prefix_len(&applied_actions(self.old)[..index])).world
    }

    /// Simulates the new run with the actions so far, and returns its world just before `next`.
    fn new_world_before(&self, next: &ScheduledAction) -> World {
        let mut actions = self.kept.clone();
        actions.push(next.clone());
        let mut run = Run::new(self.new.run().config().clone(), actions);
        run.play_until(next.time.at_us, MAX_UNTIL_STEPS);
        run.state_after(run.common_prefix_len(&self.kept)).world
    }

    /// Returns what the button that offers `fault` in the old run does in the new one, or `None` if it is disabled there.
    /// Returns the fault itself unless both have such a button.
    fn corresponding_fault(&self, fault: &Action, old_world: &World, new_world: &World) -> Option<Action> {
        let old_controls = lab_controls(self.old, old_world);
        let new_controls = lab_controls(self.new, new_world);
        let only_fault = ControlKind::Button(vec![fault.clone()]);
        let counterpart = old_controls.iter().find(|it| it.kind == only_fault).and_then(|pressed| {
            new_controls.iter().find(|it| it.id == pressed.id && it.is_stand_in == pressed.is_stand_in)
        });
        match counterpart.map(|it| &it.kind) {
            Some(ControlKind::Button(actions)) => {
                actions.iter().find(|it| discriminant(*it) == discriminant(fault)).cloned()
            }
            _ => Some(fault.clone()),
        }
    }
}

const fn repair_of(fault: &Action) -> Option<Action> {
    match *fault {
        Action::Crash { node, .. } => Some(Action::Restart(node)),
        Action::Pause(node) => Some(Action::Resume(node)),
        _ => None,
    }
}

const fn has_target(action: &Action) -> bool {
    use Action::{Delay, Deliver, Drop, Duplicate, Fire, Hold, Release};
    matches!(action, Drop(_) | Hold(_) | Release(_) | Deliver(_) | Duplicate(_) | Delay { .. } | Fire { .. })
}

/// Points an action at the counterpart in `new` of its target in `old`, or returns `None` if there is none.
fn retarget(action: &mut Action, old: &World, new: &World) -> Option<()> {
    use Action::{Delay, Deliver, Drop, Duplicate, Fire, Hold, Release};
    match action {
        Fire { node, index } => {
            let old = old.node(*node)?;
            let new = new.node(*node)?;
            let name = old.timer_name(old.timers().nth(*index as usize)?);
            let same = new.timers().zip(0..).filter(|(timer, _)| new.timer_name(timer) == name);
            *index = same.map(|(_, other)| other).min_by_key(|other| index.abs_diff(*other))?;
        }
        Drop(id) | Hold(id) | Release(id) | Deliver(id) | Duplicate(id) | Delay { message: id, .. } => {
            let target = old.messages_in_flight().find(|it| it.message_id() == *id)?;
            let same = new.messages_in_flight().filter(|it| {
                it.from == target.from
                    && it.to == target.to
                    && it.held == target.held
                    && it.body.name() == target.body.name()
            });
            *id = same.min_by_key(|it| it.ordinal.abs_diff(target.ordinal))?.message_id();
        }
        _ => {}
    }
    Some(())
}
