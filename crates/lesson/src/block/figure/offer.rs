//! Parses a `control` line, and names its button.
//!
//! The line is one of the lab's controls (`control crash-leader`), one that any figure can have (`control crash n1`),
//! or the author's own instructions (`control press transfer; drop Commit as Lose it`).

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::{LocalizedText, fill};
use faultscope_lab::{Variant, VariantInfo};
use faultscope_sim::Action;

use crate::block::error::{BlockError, Line};
use crate::block::lines::read_variants;
use crate::block::nodes::read_nodes;
use crate::language::moves::{Instruction, InstructionContext, Scope};
use crate::narrator::Script;
use crate::narrator::control::{CRASH_ID, ISOLATE_ID, button_ids, control_ids, lab_controls};
use crate::narrator::planner::actions_of;
use crate::{LessonError, LessonErrorKind, strings};

/// One `control` line.
#[derive(Clone)]
pub(super) struct Offer {
    pub(super) id: String,
    pub(super) kind: OfferKind,
    /// The author's own label.
    pub(super) label: Option<String>,
    /// While this holds, the button can be pressed again instead of turning into its repair.
    pub(super) repeats_while: Option<Predicate>,
}

#[derive(Clone)]
pub(super) enum OfferKind {
    /// The lab's control with the offer's id.
    Lab,
    Variants(Vec<&'static VariantInfo>),
    Traffic,
    /// *Heal*, in a lab that has no such button.
    Heal,
    /// The switch between what the observer sees and the whole run.
    Reveal,
    Crash(Vec<NodeId>),
    Isolate(Vec<NodeId>),
    /// The author's own button.
    Sequence(Vec<Instruction>),
}

/// What a button is called if its author gives no label.
pub(super) struct ButtonName {
    /// Its id, which the names of any `nodes` continue: `restart` in `restart-coordinator`.
    pub(super) id: &'static str,
    /// Its label, which has the placeholder `{name}` if there are `nodes`.
    pub(super) label: LocalizedText,
    pub(super) nodes: Vec<NodeId>,
}

impl Offer {
    /// Returns whether the lab has itself replaced the offered button by `control`, which repairs it.
    pub(super) fn is_replaced_by(&self, control: &Control) -> bool {
        matches!(self.kind, OfferKind::Lab) && control.id != self.id
    }

    /// Names the offer's `control`, or its `repair` if that has any actions.
    pub(super) fn name(&self, control: &Control, repair: &[Action]) -> ButtonName {
        let name = |id, label, nodes: &[NodeId]| ButtonName { id, label, nodes: nodes.to_vec() };
        match (repair, &self.kind) {
            ([], OfferKind::Crash(nodes) | OfferKind::Isolate(nodes)) => {
                name(control.id, control.label, nodes)
            }
            ([], _) => name(control.id, control.label, &[]),
            ([Action::Restart(node)], _) => name("restart", strings::FIGURE_RESTART, &[*node]),
            ([Action::Restart(_), ..], _) => name("restart-them", strings::FIGURE_RESTART_ALL, &[]),
            ([Action::Resume(node)], _) => name("resume", strings::FIGURE_RESUME, &[*node]),
            _ if self.is_replaced_by(control) => name(control.id, control.label, &[]),
            _ => name(Control::HEAL_ID, Control::HEAL_LABEL, &[]),
        }
    }

    /// Parses an author's own button, such as `press transfer; drop Commit to n4 as Lose it`.
    fn parse_sequence(line: Line<'_>, session: &Session) -> Result<Self, BlockError> {
        // Only the `as` in the last instruction starts the label. An earlier one binds a name.
        let last = line.value.rfind(';').unwrap_or(0);
        let malformed = || line.refusal(strings::BLOCK_SEQUENCE, "");
        let (tail, label) = line.value[last..].split_once(" as ").ok_or_else(malformed)?;
        let instructions = Instruction::parse_all(
            &line.value[..last + tail.len()],
            line.number,
            InstructionContext::Button,
            Scope::of(session),
        )?;
        if !instructions.last().is_some_and(Instruction::is_move) {
            return Err(malformed());
        }
        let button_ids = button_ids(session);
        for instruction in &instructions {
            instruction.validate(session, &button_ids)?;
        }
        Ok(Self {
            id: String::new(),
            kind: OfferKind::Sequence(instructions),
            label: Some(label.trim().to_owned()),
            repeats_while: None,
        })
    }

    pub(super) fn parse(line: Line<'_>, session: &Session, script: &Script) -> Result<Self, BlockError> {
        if InstructionContext::Button.verbs().contains(&line.inner().keyword) {
            return Self::parse_sequence(line, session);
        }
        let (text, label) = match line.value.split_once(" as ") {
            Some((text, label)) => (text, Some(label.trim().to_owned())),
            None => (line.value, None),
        };
        let (text, repeats_while) = match text.split_once(" while ") {
            Some((text, condition)) => {
                let predicate = parse_condition(condition, session)
                    .map_err(|kind| LessonError::new(line.number, kind))?;
                (text, Some(predicate))
            }
            None => (text, None),
        };
        let line = Line::new(line.number, text);
        let ids = control_ids(session);
        let id = to_id(text);
        if ids.contains(&id) {
            return Ok(Self { id, kind: OfferKind::Lab, label, repeats_while });
        }
        let has_traffic = script.traffic(session).is_some();
        let kind = match (line.keyword, line.value) {
            ("variant", "") => OfferKind::Variants(session.menu_variants().map(Variant::info).collect()),
            ("variant", _) => OfferKind::Variants(read_variants(line, session.lab())?),
            ("traffic", "") if has_traffic => OfferKind::Traffic,
            ("heal", "") => OfferKind::Heal,
            ("reveal", "") if session.perspective().seen_by.is_some() => OfferKind::Reveal,
            ("reveal", "") => return Err(line.refusal(strings::BLOCK_REVEAL_NEEDS_OBSERVER, "")),
            (CRASH_ID, names) if !names.is_empty() => OfferKind::Crash(read_nodes(line, session)?),
            (ISOLATE_ID, names) if !names.is_empty() => OfferKind::Isolate(read_nodes(line, session)?),
            (verb, name) => {
                if let Some(action) = action_on(verb, name, session, &ids) {
                    return Err(line.error(&|lang| fill!(strings::BLOCK_OWN_BUTTON, lang, action)));
                }
                return Err(line.unknown(strings::BLOCK_CONTROL, text, known_controls(&ids, has_traffic)));
            }
        };
        Ok(Self { id: line.keyword.to_owned(), kind, label, repeats_while })
    }
}

/// Lists what may follow `control`: the `ids` of the lab's controls, and then the controls that any figure can have.
fn known_controls(ids: &[String], has_traffic: bool) -> Vec<&str> {
    let mut general = vec!["crash NAME", "isolate NAME", "heal", "variant", "do ACTION as LABEL", "reveal"];
    if has_traffic {
        general.push("traffic");
    }
    general.retain(|word| ids.iter().all(|id| id != word));
    ids.iter().map(String::as_str).chain(general).collect()
}

/// Parses a predicate on the state of a run, and checks its names.
fn parse_condition(text: &str, session: &Session) -> Result<Predicate, LessonErrorKind> {
    let template = Scope::of(session).state_predicate(text)?;
    template.validate(session)?;
    template.resolve(&[])
}

/// Returns the instructions that an author probably means by a line such as `control vote-no Ledger`, for the advice in
/// an error. They are the actions of the control `verb`, of which the first is redirected to the node `name`. `ids` are
/// those of the lab's controls.
fn action_on(verb: &str, name: &str, session: &Session, ids: &[String]) -> Option<String> {
    let node = session.node_names().node(name)?;
    let actions = match verb {
        "freeze" | "pause" => vec![Action::Pause(node)],
        "restart" => vec![Action::Restart(node)],
        _ => {
            let index = ids.iter().position(|id| id == verb)?;
            actions_of(lab_controls(session, session.world()).into_iter().nth(index))
        }
    };
    let (first, rest) = actions.split_first()?;
    let usual = first.node().filter(|id| id.is_client() == node.is_client())?;
    let start = first.to_string().replacen(&usual.to_string(), name, 1);
    // The rest is easier to read as the button that does it.
    let rest_as_button = ControlKind::Button(rest.to_vec());
    for (control, id) in lab_controls(session, session.world()).iter().zip(ids) {
        if !rest.is_empty() && control.kind == rest_as_button {
            return Some(format!("{start}; press {id}"));
        }
    }
    Some(rest.iter().fold(start, |text, action| format!("{text} {action}")))
}

/// Writes an author's words as an id. For example, *Lose the reply* becomes `lose-reply`, and the key `uncertainty_us`
/// becomes `uncertainty`.
pub(super) fn to_id(text: &str) -> String {
    let text = text.to_ascii_lowercase().replace(" a ", " ");
    let words = text.split(|ch: char| !ch.is_alphanumeric());
    let kept: Vec<&str> = words.filter(|word| !["", "an", "the", "us", "ppm"].contains(word)).collect();
    kept.join("-")
}
