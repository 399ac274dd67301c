//! Executes an instruction in two parts: its [wait](Wait), and then its [move](Move).
//!
//! An [`Actor`] does both at once. The planner of a button waits in slices, and so takes the parts one by one.

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{MAX_LINK_CURSOR, Session};
use faultscope_sim::{Action, InFlightMessage, MessageId};

use super::{Actor, Instruction, InstructionKind, has_effect, needs_target, resolve_setting};
use crate::language::scope::{Bindings, PredicateTemplate, bind};
use crate::{LessonError, LessonErrorKind};

/// What an instruction waits for.
pub(crate) enum Wait {
    None,
    /// The time that a viewer needs to see the present state.
    ToShowState,
    /// The narrator's last sentence on the latest move.
    ForRest,
    Until(Box<Moment>),
}

/// The first moment at which a predicate holds.
pub(crate) struct Moment {
    pub(crate) predicate: Predicate,
    template: PredicateTemplate,
    /// The step at which the wait began.
    from_step: u64,
}

impl Moment {
    /// Ends the wait, which has `reached` the moment with the node that satisfies it, or has not. Binds that node's name.
    pub(crate) fn conclude(
        &self,
        reached: Option<Option<NodeId>>,
        session: &Session,
        bindings: &mut Bindings,
    ) -> Result<(), LessonErrorKind> {
        // Only now is it known which nodes the names stand for, and which servers have joined.
        session.check_assertion(&self.predicate).map_err(LessonErrorKind::Name)?;
        let node =
            reached.ok_or_else(|| LessonErrorKind::NotReached(self.template.to_string(), self.from_step))?;
        bind(bindings, &self.predicate, node);
        Ok(())
    }
}

/// What an instruction does after its wait.
pub(crate) enum Move<'a> {
    Apply(Vec<Action>),
    /// Presses the button with this id.
    Press(&'a str),
    /// Gives the setting with this key a value, which is written as in a run spec.
    Set(&'static str, String),
    Undo,
}

impl Instruction {
    /// Executes the instruction, and adds to `bindings` the name that it binds.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the move is impossible, the awaited moment does not come, or the assertion is false.
    pub fn execute(&self, actor: &mut dyn Actor, bindings: &mut Bindings) -> Result<(), LessonError> {
        self.kind.execute(actor, bindings).map_err(|kind| LessonError::new(self.line, kind))
    }
}

impl InstructionKind {
    fn execute(&self, actor: &mut dyn Actor, bindings: &mut Bindings) -> Result<(), LessonErrorKind> {
        let from_step = actor.session().step();
        match self.wait(actor.session(), bindings)? {
            Wait::None => {}
            Wait::ToShowState => actor.show_state(),
            Wait::ForRest => actor.wait_for_rest()?,
            Wait::Until(moment) => {
                let reached = actor.play_until(&moment.predicate);
                moment.conclude(reached, actor.session(), bindings)?;
            }
        }
        match self.resolve(actor.session(), from_step, bindings)? {
            Some(Move::Apply(actions)) => actor.apply(&actions),
            Some(Move::Press(id)) => actor.press(id),
            Some(Move::Set(key, value)) => actor.set(key, &value),
            Some(Move::Undo) => actor.undo(),
            None => Ok(()),
        }
    }

    /// Returns what the instruction waits for from the session's cursor on.
    pub(crate) fn wait(&self, session: &Session, bindings: &Bindings) -> Result<Wait, LessonErrorKind> {
        // Each wait has a limit, but a file can have thousands of them.
        if session.step() > MAX_LINK_CURSOR {
            return Err(LessonErrorKind::RunTooLong);
        }
        let template = match self {
            Self::Drop(message) if find_message(message, session, bindings)?.is_some() => {
                return Ok(Wait::ToShowState);
            }
            Self::Drop(template) | Self::Until(template) => template.clone(),
            Self::Wait(wait_us) => PredicateTemplate::from_time(session.now_us().saturating_add(*wait_us)),
            Self::WaitForRest => return Ok(Wait::ForRest),
            Self::Do(_) | Self::Press(_) | Self::Set(..) | Self::Undo | Self::Assert(_) => {
                return Ok(Wait::None);
            }
        };
        let predicate = template.resolve(bindings)?;
        Ok(Wait::Until(Box::new(Moment { predicate, template, from_step: session.step() })))
    }

    /// Returns the instruction's move, if it has one, after a wait that began at `from_step`. Tests an assertion.
    pub(crate) fn resolve(
        &self,
        session: &Session,
        from_step: u64,
        bindings: &mut Bindings,
    ) -> Result<Option<Move<'_>>, LessonErrorKind> {
        Ok(match self {
            Self::Do(actions) => {
                let actions = actions.iter().map(|it| it.resolve(bindings)).collect::<Result<Vec<_>, _>>()?;
                check_targets(&actions, session)?;
                Some(Move::Apply(actions))
            }
            Self::Drop(message) => {
                let id = find_message(message, session, bindings)?;
                let id = id.ok_or_else(|| LessonErrorKind::NotReached(message.to_string(), from_step))?;
                Some(Move::Apply(vec![Action::Drop(id)]))
            }
            Self::Press(id) => Some(Move::Press(id)),
            Self::Set(key, value) => {
                let (key, value) = resolve_setting(session, key, value)?;
                Some(Move::Set(key, value))
            }
            Self::Undo => Some(Move::Undo),
            Self::Assert(template) => {
                let predicate = template.resolve(bindings)?;
                session.check_assertion(&predicate).map_err(LessonErrorKind::Name)?;
                let held = predicate.holds(session, &session.run().state_after(session.step()), None);
                let node =
                    held.ok_or_else(|| LessonErrorKind::ClaimFails(template.to_string(), session.step()))?;
                bind(bindings, &predicate, node);
                None
            }
            Self::Until(_) | Self::Wait(_) | Self::WaitForRest => None,
        })
    }
}

/// Rejects an action that finds no target after the actions before it. The simulator would ignore it.
fn check_targets(actions: &[Action], session: &Session) -> Result<(), LessonErrorKind> {
    for (index, action) in actions.iter().enumerate().filter(|(_, action)| needs_target(action)) {
        let mut before = session.fork();
        before.apply_actions(&actions[..index]).map_err(LessonErrorKind::Run)?;
        if !has_effect(action, before.world()) {
            return Err(LessonErrorKind::NoTarget(action.to_string()));
        }
    }
    Ok(())
}

/// Returns the first message in flight that a `message` predicate describes.
fn find_message(
    template: &PredicateTemplate,
    session: &Session,
    bindings: &Bindings,
) -> Result<Option<MessageId>, LessonErrorKind> {
    let predicate = template.resolve(bindings)?;
    let mut messages = session.world().messages_in_flight();
    Ok(messages.find(|message| predicate.describes_message(message)).map(InFlightMessage::message_id))
}
