//! Keeps the meaning of the user's moves when they are replayed with another variant or setting.
//!
//! An action names a timer by its position and a message by its number on a link. In another run, those may be something
//! else, or nothing. Likewise, another variant may have another leader, or lock holder.

use std::mem::discriminant;

use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::ControlKind;
use faultscope_sim::{Action, Run, RunSpec, World};

use crate::MAX_UNTIL_STEPS;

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
    let applied = applied_actions(old);
    let [old_nodes, new_nodes] = [old, new].map(|session| session.run().config().nodes.len() as u32);
    let is_other_variant = old.variant().info().id != new.variant().info().id;
    let mut repairs: Vec<PendingRepair> = Vec::new();
    for mut scheduled in std::mem::take(&mut spec.actions) {
        let index = applied.iter().position(|it| *it == scheduled);
        if let Some(position) = repairs.iter().position(|it| it.old == scheduled.action) {
            let Some(repair) = repairs.remove(position).new else { continue };
            scheduled.action = repair;
        }
        let follows_button = is_other_variant
            && matches!(scheduled.action, Action::Crash { .. } | Action::Pause(_) | Action::Partition { .. });
        if scheduled.time.at_us == 0 && scheduled.time.after_steps >= old_nodes {
            scheduled.time.after_steps = scheduled.time.after_steps.max(new_nodes);
        }
        if let Some(index) = index
            && (follows_button || has_target(&scheduled.action))
        {
            let mut actions = spec.actions.clone();
            actions.push(scheduled.clone());
            let mut run = Run::new(new.run().config().clone(), actions);
            run.play_until(scheduled.time.at_us, MAX_UNTIL_STEPS);
            let before = old.run().state_after(old.run().common_prefix_len(&applied[..index]));
            let now = run.state_after(run.common_prefix_len(&spec.actions));
            if follows_button {
                let fault = corresponding_fault(&scheduled.action, (old, &before.world), (new, &now.world));
                if let Some(repair) = repair_of(&scheduled.action) {
                    repairs.push(PendingRepair { old: repair, new: fault.as_ref().and_then(repair_of) });
                }
                let Some(fault) = fault else { continue };
                scheduled.action = fault;
            } else if retarget(&mut scheduled.action, &before.world, &now.world).is_none() {
                continue;
            }
        }
        spec.actions.push(scheduled);
    }
    spec
}

/// Returns what the button that offers `fault` in `old` does in `new`, or `None` if it is disabled. Returns the fault
/// itself unless both have such a button.
fn corresponding_fault(fault: &Action, old: (&Session, &World), new: (&Session, &World)) -> Option<Action> {
    let [old, new] = [old, new].map(|(session, world)| session.variant().controls(world, session.settings()));
    let pressed = old
        .iter()
        .find(|it| matches!(&it.kind, ControlKind::Button(all) if all == std::slice::from_ref(fault)));
    let counterpart = pressed.and_then(|pressed| {
        new.iter().find(|it| it.id == pressed.id && it.is_stand_in == pressed.is_stand_in)
    });
    match counterpart.map(|it| &it.kind) {
        Some(ControlKind::Button(all)) => {
            all.iter().find(|it| discriminant(*it) == discriminant(fault)).cloned()
        }
        _ => Some(fault.clone()),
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
