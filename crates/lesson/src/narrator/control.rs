//! The ids of a lab's controls, and the `control` entries of a narrator's file, which adapt them to figures.

use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::Lang;
use faultscope_sim::{Action, World};

use crate::directive::parse_predicate;
use crate::syntax::{EntryExt, set_once};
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
    /// The English labels that have the first id, besides one that spells it.
    pub(super) labels: Vec<String>,
    /// Whether a figure with the control starts with its traffic on, because nothing else makes requests.
    pub(super) needs_traffic: bool,
    /// The requests that come first, unless the moment for which the control waits would come without them.
    pub(crate) before: Vec<Request>,
    /// The condition for which the control waits.
    pub(crate) until: Option<Predicate>,
    /// The requests that follow once the control's effects have been told.
    pub(crate) after: Vec<Request>,
}

/// A move that a figure makes for its reader.
#[derive(Clone, Debug)]
pub(crate) enum Request {
    /// Presses the lab's button with this id.
    Press(String),
    /// Applies actions for which the lab has no button, all at once.
    Act(Vec<Action>),
}

impl ControlRule {
    pub(super) fn parse(block: &Entry<'_>) -> Result<Self, LessonError> {
        let ids = block.rest.split_whitespace().map(str::to_owned).collect();
        let mut rule = Self { line: block.line, ids, ..Self::default() };
        for entry in &block.children {
            let argument =
                entry.expect_argument("press LABEL | before ID | until PREDICATE | after ID | traffic on")?;
            let request = || match argument.strip_prefix("do ") {
                Some(words) => {
                    let actions: Result<_, _> = words.split_whitespace().map(Action::parse).collect();
                    actions.map(Request::Act).map_err(|kind| entry.error(LessonErrorKind::Action(kind)))
                }
                None => Ok(Request::Press(argument.to_owned())),
            };
            match entry.keyword {
                "press" => rule.labels.push(argument.to_owned()),
                "traffic" if argument == "on" => rule.needs_traffic = true,
                "before" => rule.before.push(request()?),
                "after" => rule.after.push(request()?),
                "until" => {
                    let until = parse_predicate(argument, &[]).map_err(|kind| entry.error(kind))?;
                    set_once(&mut rule.until, until, entry)?;
                }
                _ => return Err(entry.unknown_keyword(&["press", "before", "until", "after", "traffic on"])),
            }
        }
        if rule.ids.is_empty() || (rule.ids.len() > 1 && !rule.labels.is_empty()) {
            return Err(block.error(LessonErrorKind::Syntax("control ID")));
        }
        Ok(rule)
    }
}

/// Unless one of the `rules` gives a control an id, that is its setting's key, or else its English label.
pub(super) fn control_id<'a>(control: &Control, mut rules: impl Iterator<Item = &'a ControlRule>) -> String {
    let label = control.label.get(Lang::En);
    let rule = rules.find(|rule| rule.labels.iter().any(|it| it == label));
    let key = control.setting_key().filter(|_| !matches!(control.kind, ControlKind::Switch(_)));
    rule.and_then(|rule| rule.ids.first().cloned()).unwrap_or_else(|| to_id(key.unwrap_or(label)))
}

/// Joins the words of a label or a key with hyphens, without a label's articles or a key's unit.
pub(crate) fn to_id(text: &str) -> String {
    let text = text.to_ascii_lowercase().replace(" a ", " ");
    let words = text.split(|ch: char| !ch.is_ascii_alphanumeric());
    Vec::from_iter(words.filter(|word| !["", "an", "the", "us", "ppm"].contains(word))).join("-")
}

/// Returns the lab's controls in a state of the session's run.
pub(crate) fn lab_controls(session: &Session, world: &World) -> Vec<Control> {
    session.variant().controls(world, session.settings())
}

/// Returns the lab's controls before any action, when none has yet turned into a repair.
pub(super) fn initial_controls(session: &Session) -> Vec<Control> {
    lab_controls(session, &session.run().state_after(session.boot_steps()).world)
}
