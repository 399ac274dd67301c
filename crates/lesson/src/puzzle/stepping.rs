//! Plays a run step by step: time stands still, and the user chooses each delivery, timeout and fault.
//!
//! Such a run is an ordinary one under manual scheduling. Each move has an instant of its own, which it shares with its
//! *follow-ups*: disk writes finish, and messages that cannot arrive are dropped. The moves can therefore be read from
//! the run's actions, and need no other record.

use faultscope_core::collections::sort_by_key;
use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::Session;
use faultscope_lab::config_builder::validate_action;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_sim::{
    Action, ActionTime, DeliveryOutcome, InFlightMessage, MessageId, ScheduledAction, SimState, Status, Step,
    World,
};

use crate::language::moves::has_effect;
use crate::{MAX_FOLLOW_UPS, strings};

/// The virtual time between two moves, in microseconds.
pub const MOVE_INTERVAL_US: u64 = 1_000;

/// The actions that the user applies at once, such as a crash and a restart.
pub type Move = Vec<Action>;

/// A move in a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MadeMove {
    /// What the user chose, without the follow-ups.
    pub actions: Move,
    /// The step of the first action.
    pub first_step: u64,
    /// The last step of the follow-ups.
    pub last_step: u64,
}

/// The reason why a move cannot be made.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Refusal {
    /// The node that would handle it is down or frozen.
    NotRunning,
    /// The link keeps its order, and has an older message.
    OutOfOrder,
    /// It has nothing to act on.
    NoEffect,
    /// The puzzle does not have such moves.
    NotAllowed,
    /// The puzzle's budget for it is used up.
    BudgetSpent,
    /// The puzzle's limit on all moves is reached.
    TooManyMoves,
    /// The lab says why the command would do nothing.
    Obstacle(LocalizedText),
    /// The puzzle's `auto` line with this one-based number would keep making moves.
    Endless(usize),
}

impl Refusal {
    /// Returns the reason in words.
    pub fn message(self, lang: Lang) -> String {
        match self {
            Self::Endless(line) => fill!(self.text(), lang, line),
            _ => self.text().get(lang).to_owned(),
        }
    }

    pub(crate) const fn text(self) -> LocalizedText {
        match self {
            Self::NotRunning => strings::REFUSAL_NOT_RUNNING,
            Self::OutOfOrder => strings::REFUSAL_OUT_OF_ORDER,
            Self::NoEffect => strings::REFUSAL_NO_EFFECT,
            Self::NotAllowed => strings::REFUSAL_NOT_ALLOWED,
            Self::BudgetSpent => strings::REFUSAL_BUDGET_SPENT,
            Self::TooManyMoves => strings::REFUSAL_TOO_MANY_MOVES,
            Self::Obstacle(reason) => reason,
            Self::Endless(_) => strings::REFUSAL_ENDLESS,
        }
    }
}

/// Stops the clock at the cursor, as one undo entry. Does nothing if it has stopped and no follow-up is due.
pub fn begin(session: &mut Session) {
    begin_with(session, &follow_up);
}

pub(crate) fn begin_with(session: &mut Session, follow_up: &dyn Fn(&World) -> Option<Action>) {
    while session.step() < session.boot_steps() && session.step_forward() {}
    let actions: &[Action] = if session.world().is_manual() { &[] } else { &[Action::Manual] };
    apply(session, session.now_us(), actions, follow_up);
}

/// Lets time pass again from the cursor, with all faults kept.
pub fn resume_clock(session: &mut Session) {
    let time = ActionTime { at_us: session.now_us() + MOVE_INTERVAL_US, after_steps: 0 };
    session.schedule_actions(vec![ScheduledAction { time, action: Action::Automatic }]);
    session.seek_step(session.run().steps_until(time.at_us - 1) + 1);
}

/// Makes a move at the cursor of a run whose clock has [stopped](begin), as one undo entry. It replaces any later moves.
///
/// # Errors
/// Returns why the move is impossible. The run is then unchanged.
pub fn make_move(session: &mut Session, actions: &[Action]) -> Result<(), Refusal> {
    check(session, session.world(), actions)?;
    apply(session, session.now_us() + MOVE_INTERVAL_US, actions, &follow_up);
    Ok(())
}

/// Adds actions and their follow-ups to the session's run, and moves the cursor past them.
pub(crate) fn apply(
    session: &mut Session,
    at_us: u64,
    actions: &[Action],
    follow_up: &dyn Fn(&World) -> Option<Action>,
) {
    let mut played = play(&mut session.state().clone(), at_us, actions, follow_up, &mut |_, _| {});
    // An earlier action may have a larger `after_steps` than this instant has steps. A link sorts its actions by
    // time, and would then put the new ones before it.
    let earliest = applied_actions(session).last().map(|last| last.time).unwrap_or_default();
    for scheduled in &mut played {
        scheduled.time = scheduled.time.max(earliest);
    }
    if session.schedule_actions(played) > 0 {
        session.seek_step(session.len());
    }
}

/// Applies actions and their follow-ups to a state, and returns them all as a run would schedule them.
pub(crate) fn play(
    state: &mut SimState,
    at_us: u64,
    actions: &[Action],
    follow_up: &dyn Fn(&World) -> Option<Action>,
    observer: &mut dyn FnMut(&SimState, &Step),
) -> Vec<ScheduledAction> {
    let mut played = Vec::new();
    for action in actions {
        played.push(state.apply(at_us, action.clone(), observer));
    }
    for _ in 0..MAX_FOLLOW_UPS {
        let Some(action) = follow_up(&state.world) else { break };
        played.push(state.apply(at_us, action, observer));
    }
    played
}

fn follow_up(world: &World) -> Option<Action> {
    pending_writes(world).next().or_else(|| next_loss(world))
}

/// Returns the actions that finish the oldest disk write of each running node.
pub(crate) fn pending_writes(world: &World) -> impl Iterator<Item = Action> {
    let writers = world.nodes().filter(|it| it.status == Status::Up && it.pending_writes().next().is_some());
    writers.map(|node| Action::FinishWrite(node.id))
}

/// Returns the action that drops a message which cannot arrive, if there is one.
pub(crate) fn next_loss(world: &World) -> Option<Action> {
    let is_lost =
        |it: &&InFlightMessage| it.outcome != DeliveryOutcome::Arrive || world.is_partitioned(it.from, it.to);
    Some(Action::Drop(world.messages_in_flight().find(is_lost)?.message_id()))
}

/// Returns the moves after `after_step` since the clock last stopped, including those after the cursor.
pub fn made_moves(session: &Session, after_step: u64) -> Vec<MadeMove> {
    let run = session.run();
    let actions = session.run().actions();
    let stop = actions.iter().rposition(|it| it.action == Action::Manual);
    if stop.is_none() && !run.config().manual {
        return Vec::new();
    }
    let stopped_us = stop.map_or(0, |index| actions[index].time.at_us);
    let mut moves = Vec::new();
    for (actions, instant) in split_moves(&actions[stop.unwrap_or(0)..]) {
        let at_us = instant[0].time.at_us;
        let first_step = run.steps_until(at_us.saturating_sub(1)) + 1;
        let last_step = run.steps_until(at_us);
        if at_us > stopped_us && first_step > after_step {
            moves.push(MadeMove { actions, first_step, last_step });
        }
    }
    moves
}

/// Returns each move before the clock resumes, with all actions of its instant.
pub(crate) fn split_moves(actions: &[ScheduledAction]) -> impl Iterator<Item = (Move, &[ScheduledAction])> {
    let end = actions.iter().position(|it| it.action == Action::Automatic).unwrap_or(actions.len());
    let instants = actions[..end].chunk_by(|one, next| one.time.at_us == next.time.at_us);
    instants.map(|instant| (chosen_actions(instant), instant))
}

/// Returns the actions of an instant that the user chose: the first, and the others up to the first follow-up.
fn chosen_actions(instant: &[ScheduledAction]) -> Move {
    use Action::{Deliver, Drop, FinishWrite, Fire};

    let mut chosen = Vec::new();
    for ScheduledAction { action, .. } in instant {
        if !chosen.is_empty() && matches!(action, Deliver(_) | Drop(_) | FinishWrite(_) | Fire { .. }) {
            break;
        }
        chosen.push(action.clone());
    }
    chosen
}

/// Returns the moves on messages, oldest first, and then those on nodes and partitions. Of equal messages on one link,
/// only the oldest is listed.
pub fn possible_moves(world: &World) -> Vec<Move> {
    let mut moves: Vec<Move> = scheduling_actions(world).into_iter().map(|action| vec![action]).collect();
    for node in world.nodes() {
        let crash = Action::crash(node.id);
        let restart = Action::Restart(node.id);
        match node.status {
            Status::Up if world.config().may_fail(node.id) => {
                moves.extend([vec![crash.clone()], vec![crash, restart]]);
            }
            Status::Down => moves.push(vec![restart]),
            Status::Paused => moves.push(vec![Action::Resume(node.id)]),
            Status::Up | Status::Absent => {}
        }
    }
    if !world.partitions().is_empty() {
        moves.push(vec![Action::Heal]);
    }
    moves
}

/// Returns the [possible](possible_moves) actions on messages, timers and disk writes.
pub(crate) fn scheduling_actions(world: &World) -> Vec<Action> {
    let mut messages: Vec<_> = world.messages_in_flight().collect();
    sort_by_key(&mut messages, |message| message.id);
    let mut actions = Vec::new();
    let mut listed = Vec::new();
    for message in messages {
        let key = (message.from, message.to, message.body.content_hash());
        if listed.contains(&key) {
            continue;
        }
        listed.push(key);
        let id = message.message_id();
        if check_delivery(world, id).is_ok() {
            actions.push(Action::Deliver(id));
        }
        actions.extend([Action::Drop(id), Action::Duplicate(id)]);
    }
    for node in world.nodes().filter(|node| node.status == Status::Up) {
        actions.extend((0..node.timers().len() as u32).map(|index| Action::Fire { node: node.id, index }));
    }
    actions.extend(pending_writes(world));
    actions
}

/// Returns whether delivering a waiting message now would change nothing at its running recipient, and send nothing. Restarting a
/// timer is no change while the clock stands still.
pub fn is_ignored(world: &World, id: MessageId) -> bool {
    if check_delivery(world, id).is_err() {
        return false;
    }
    let mut next = world.clone();
    next.apply(&Action::Deliver(id));
    let recipient = |world: &World| {
        world.node(id.to).map(|node| (node.memory_hash(), node.disk_hash(), node.pending_writes().len()))
    };
    recipient(&next) == recipient(world) && next.messages_sent() == world.messages_sent()
}

fn check_delivery(world: &World, id: MessageId) -> Result<(), Refusal> {
    let is_ahead = |it: &InFlightMessage| (it.from, it.to) == (id.from, id.to) && it.ordinal < id.ordinal;
    if world.node(id.to).is_none_or(|node| node.status != Status::Up) {
        Err(Refusal::NotRunning)
    } else if world.network().fifo && world.messages_in_flight().any(is_ahead) {
        Err(Refusal::OutOfOrder)
    } else {
        Ok(())
    }
}

/// Checks that each action of a move would do something in `world`, which is a state of the session's protocol.
pub(crate) fn check(session: &Session, world: &World, actions: &[Action]) -> Result<(), Refusal> {
    let (action, rest) = actions.split_first().ok_or(Refusal::NoEffect)?;
    validate_action(world.config(), action, |id| world.node(id).is_some()).map_err(|_| Refusal::NoEffect)?;
    match action {
        Action::Deliver(id) => check_delivery(world, *id)?,
        Action::Command { node, tokens } => {
            let node = world.node(*node).filter(|it| it.status == Status::Up).ok_or(Refusal::NotRunning)?;
            let command = session.parse_command(tokens).ok_or(Refusal::NoEffect)?;
            if let Some(reason) = session.variant().command_obstacle(world, node, &command) {
                return Err(Refusal::Obstacle(reason));
            }
        }
        _ => {}
    }
    if !has_effect(action, world) {
        return Err(Refusal::NoEffect);
    }
    if rest.is_empty() {
        return Ok(());
    }
    let mut next = world.clone();
    next.apply(action);
    check(session, &next, rest)
}
