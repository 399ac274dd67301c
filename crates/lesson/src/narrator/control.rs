//! The ids of a lab's controls, and the `control` entries of a narrator's file, which give faults their requests.

use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::World;

use crate::language::moves::{Instruction, InstructionContext, find_button_id};
use crate::language::scope::{PredicateTemplate, Scope};
use crate::language::syntax::{EntryExt, set_once};
use crate::{LessonError, LessonErrorKind};

/// The id of a figure's `control crash NAME`.
pub(crate) const CRASH_ID: &str = "crash";
/// The id of a figure's `control isolate NAME`.
pub(crate) const ISOLATE_ID: &str = "isolate";

/// The ids of some controls, and the requests without which their faults would not show.
#[derive(Clone, Debug, Default)]
pub(crate) struct ControlRule {
    /// The one-based line number in the file.
    pub(super) line: usize,
    pub(crate) ids: Vec<String>,
    /// Whether its effect shows only under steady traffic.
    pub(super) needs_traffic: bool,
    /// The requests that come first, unless the moment for which the control waits would come without them.
    pub(crate) before: Vec<Instruction>,
    /// The condition for which the control waits.
    pub(crate) until: Option<PredicateTemplate>,
    /// The requests that follow once the control's effects have been told.
    pub(crate) after: Vec<Instruction>,
}

impl ControlRule {
    pub(super) fn parse(block: &Entry<'_>) -> Result<Self, LessonError> {
        let ids = block.rest.split_whitespace().map(str::to_owned).collect();
        let mut rule = Self { line: block.line, ids, ..Self::default() };
        let mut before = Scope::default();
        let mut after = Scope::default();
        for entry in &block.children {
            const SYNTAX: &str = "before INSTRUCTION | until PREDICATE | after INSTRUCTION | traffic on";
            let argument = entry.expect_argument(SYNTAX)?;
            let request = |scope| Instruction::parse(argument, entry.line, InstructionContext::Button, scope);
            match entry.keyword {
                "traffic" if argument == "on" => rule.needs_traffic = true,
                "before" => rule.before.push(request(&mut before)?),
                "after" => rule.after.push(request(&mut after)?),
                "until" => {
                    let until = Scope::default().predicate(argument).map_err(|kind| entry.error(kind))?;
                    set_once(&mut rule.until, until, entry)?;
                }
                _ => return Err(entry.unknown_keyword(&["before", "until", "after", "traffic on"])),
            }
        }
        if rule.ids.is_empty() {
            return Err(block.error(LessonErrorKind::Syntax("control ID")));
        }
        Ok(rule)
    }
}

/// Returns the ids of the session's controls, in order. They do not depend on the cursor.
pub fn control_ids(session: &Session) -> Vec<String> {
    initial_controls(session).iter().map(|control| control.id.to_owned()).collect()
}

/// Returns the ids of the buttons at the session's cursor, and of the repairs into which they turn.
pub(crate) fn button_ids(session: &Session) -> Vec<String> {
    let mut ids = Vec::new();
    for control in reachable_controls(session) {
        let id = control.id.to_owned();
        if matches!(control.kind, ControlKind::Button(_)) && !ids.contains(&id) {
            ids.push(id);
        }
    }
    ids
}

/// Returns the index, among the lab's controls at the cursor, of the button with this id.
pub(super) fn find_button(session: &Session, id: &str) -> Result<usize, LessonErrorKind> {
    let controls = lab_controls(session, session.world()).into_iter().enumerate();
    let buttons = controls.filter(|(_, control)| matches!(control.kind, ControlKind::Button(_)));
    let (indices, ids): (Vec<_>, Vec<_>) =
        buttons.map(|(index, control)| (index, control.id.to_owned())).unzip();
    Ok(indices[find_button_id(id, &ids)?])
}

/// Returns the lab's controls in a state of the session's run.
pub(crate) fn lab_controls(session: &Session, world: &World) -> Vec<Control> {
    session.variant().controls(world, session.settings())
}

/// Returns the lab's controls before any action, when none has yet turned into a repair.
pub(super) fn initial_controls(session: &Session) -> Vec<Control> {
    lab_controls(session, &session.run().state_after(session.boot_steps()).world)
}

/// Returns the lab's controls at the cursor, and after a press of each button, which may turn it into its repair.
pub(super) fn reachable_controls(session: &Session) -> Vec<Control> {
    let mut controls = lab_controls(session, session.world());
    for Control { kind, .. } in controls.clone() {
        let ControlKind::Button(actions) = kind else { continue };
        let mut pressed = session.fork();
        if pressed.apply_actions(&actions).is_ok() {
            controls.extend(lab_controls(&pressed, pressed.world()));
        }
    }
    controls
}

/// Returns the label of the lab's control at `index`, with the lab's own names for nodes.
pub(super) fn control_label(session: &Session, index: usize) -> Option<LocalizedString> {
    let label = lab_controls(session, session.world()).get(index)?.label;
    Some(LocalizedString::from_fn(&|lang| label.get(lang).to_owned()))
}
