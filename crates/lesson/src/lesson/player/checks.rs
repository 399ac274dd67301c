//! Rejects a lesson that names a node, control or placeholder which its run does not have.

use faultscope_core::NodeId;
use faultscope_framework::run::names::NameError;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::Control;
use faultscope_lab::i18n::{Lang, LocalizedString};

use crate::language::moves::Instruction;
use crate::language::placeholders::{self, Placeholder};
use crate::lesson::model::{Lesson, LessonStep};
use crate::{LessonError, LessonErrorKind};

/// Rejects a `name` line for a node that is in none of the runs, and that no step adds.
pub(super) fn check_node_names(lesson: &Lesson, runs: &[Session]) -> Result<(), LessonError> {
    let exists = |id: NodeId| {
        runs.iter().any(|session| {
            let config = session.run().config();
            // A server that joins later is not among the nodes that boot.
            config.servers.contains(&id)
                || config.nodes.iter().any(|node| node.id == id)
                || session.run().head().world.node(id).is_some()
        })
    };
    let may_join = |id: NodeId| {
        let instructions = lesson.steps.iter().flat_map(|step| &step.instructions);
        instructions.flat_map(Instruction::actions).any(|action| action.as_str() == format!("join.{id}"))
    };
    for name in &lesson.node_names {
        if !exists(name.node) && !may_join(name.node) {
            return Err(LessonError::new(name.line, LessonErrorKind::Name(NameError::no_node(&name.node))));
        }
    }
    Ok(())
}

/// Rejects a name in the step's instructions or goal that the run does not have.
pub(super) fn check_instructions(step: &LessonStep, session: &Session) -> Result<(), LessonError> {
    step.instructions.iter().try_for_each(|instruction| instruction.validate(session, &[]))?;
    let Some(goal) = &step.goal else { return Ok(()) };
    goal.condition.validate(session).map_err(|kind| LessonError::new(goal.reach_line, kind))?;
    for offer in &goal.offers {
        let result = offer.actions.iter().try_for_each(|action| action.validate(session));
        result.map_err(|kind| LessonError::new(offer.line, kind))?;
    }
    goal.misses.iter().try_for_each(|miss| miss.validate(session))?;
    goal.solution.iter().try_for_each(|instruction| instruction.validate(session, &[]))
}

/// Rejects a `control` for which the lab has no slider or text field.
pub(super) fn check_controls(step: &LessonStep, session: &Session) -> Result<(), LessonError> {
    for key in &step.controls {
        let controls = session.variant().controls(session.world(), session.settings());
        let known: Vec<&'static str> = controls.iter().filter_map(Control::setting_key).collect();
        if !known.contains(&key.as_str()) {
            return Err(LessonError::new(step.line, LessonErrorKind::UnknownControl(key.clone(), known)));
        }
    }
    Ok(())
}

/// Rejects a placeholder in the texts of a `line` that has no value at the session's cursor.
pub(super) fn check_placeholders(
    texts: &[&LocalizedString],
    line: usize,
    session: &Session,
    bindings: &[(String, NodeId)],
) -> Result<(), LessonError> {
    for key in texts.iter().flat_map(|text| [&text.en, &text.zh]).flat_map(|it| placeholders::keys(it)) {
        if matches!(
            Placeholder::evaluate(key, session, bindings, Lang::En),
            Placeholder::Lost(_) | Placeholder::Unknown
        ) {
            return Err(LessonError::new(line, LessonErrorKind::NoValue(key.to_owned())));
        }
    }
    Ok(())
}
