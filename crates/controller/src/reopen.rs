//! Reopens a run with another variant, setting or seed, keeping the actions that still apply.
//!
//! For example, a user who has crashed `n5` lowers the number of servers to three. The run's spec is edited and opened again,
//! but that crash is now invalid. Instead of failing, the new run omits it, and `describe_omissions` tells the user so.
//!
//! An action is omitted if the new run rejects it, if its node now has another role, or if it is a command that the new variant
//! does not offer.

use std::mem::discriminant;

use faultscope_core::NodeId;
use faultscope_framework::run::session::{NodeRoles, Session, SessionEvent};
use faultscope_framework::run::{link_recovery, opening};
use faultscope_lab::i18n::{LIST_SEPARATOR, Lang, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::SettingValue;
use faultscope_lesson::narrator::{Script, retargeted_spec};
use faultscope_sim::{Action, RunSpec, ScheduledAction};

use crate::strings;

/// The number of omitted moves that are named in a long list.
const NAMED_MOVES: usize = 2;

/// The result of reopening a run.
pub struct ReopenedRun {
    pub(crate) session: Session,
    /// The settings and actions that no longer apply, as text.
    pub(crate) omitted: Vec<String>,
}

impl ReopenedRun {
    /// Makes the moves of `old` mean the same in this run, and omits those that cannot.
    pub(crate) fn retargeted(self, old: &Session) -> Result<Self, OpenError> {
        let spec = retargeted_spec(old, &self.session);
        if spec.actions == self.session.run().actions() {
            return Ok(self);
        }
        Ok(Self { session: open_lenient(spec, None)?.session, ..self })
    }
}

/// Returns whether `old` has a setup of the user's own that the variant of `new` cannot use.
fn drops_setup(old: &Session, new: &Session) -> bool {
    let has_setup = |run: &Session| !run.variant().setup_presets(run.settings()).is_empty();
    old.variant().info().id != new.variant().info().id && has_setup(old) && !has_setup(new)
}

/// Says what `new` lacks of the user's setup and moves in `old`, if anything. A figure has not said that the run
/// was replayed, so its sentence does.
pub(crate) fn describe_omissions(
    script: &Script,
    old: &Session,
    new: &Session,
    is_figure: bool,
    lang: Lang,
) -> Option<String> {
    let mut sentences = Vec::new();
    if drops_setup(old, new) {
        sentences.push(strings::SETUP_OMITTED.get(lang).to_owned());
    }
    if let Some(sentence) = describe_omitted_moves(script, old, new, lang) {
        sentences.push(if is_figure { strings::FIGURE_MOVES_OMITTED.get(lang).to_owned() } else { sentence });
    }
    let separator = if lang == Lang::En { " " } else { "" };
    (!sentences.is_empty()).then(|| sentences.join(separator))
}

/// Returns a sentence that names the user's moves in `old` that `new` lacks, if there are any.
fn describe_omitted_moves(script: &Script, old: &Session, new: &Session, lang: Lang) -> Option<String> {
    // If the diagram no longer labels a node `n2`, "crash n2" would point at nothing, or at another node.
    let shows_id = |run: &Session, node: NodeId| run.node_name(node, lang).contains(&node.to_string());
    let is_renamed = |node: NodeId| shows_id(old, node) && !shows_id(new, node);
    let omitted = omitted_moves(script, old, new);
    if omitted.iter().flat_map(|made| made.action.nodes()).any(is_renamed) {
        return Some(strings::SOME_MOVES_OMITTED.get(lang).to_owned());
    }
    let mut moves: Vec<String> = omitted.iter().map(|made| old.describe_move(&made.action, lang)).collect();
    if moves.len() > NAMED_MOVES + 1 {
        moves.truncate(NAMED_MOVES);
        moves.push(fill!(strings::MORE_MOVES, lang, count = omitted.len() - NAMED_MOVES));
    }
    match &moves[..] {
        [] => None,
        [action] => Some(fill!(strings::MOVE_OMITTED, lang, action)),
        _ => Some(fill!(strings::MOVES_OMITTED, lang, actions = moves.join(LIST_SEPARATOR.get(lang)))),
    }
}

/// Returns the user's moves in `old` that have no counterpart in `new`.
///
/// A counterpart is the same kind of action, but may concern another message, timer or node. Moves are therefore paired in three
/// passes, from the strictest test to the loosest.
fn omitted_moves(script: &Script, old: &Session, new: &Session) -> Vec<ScheduledAction> {
    let users_moves = |run: &Session| run.run().actions()[script.start_actions(run)..].to_vec();
    let mut unpaired_old = users_moves(old);
    let mut unpaired_new = users_moves(new);
    let passes: [fn(&ScheduledAction, &ScheduledAction) -> bool; 3] = [
        |one, other| one.action == other.action,
        |one, other| one.action.nodes() == other.action.nodes(),
        |one, other| one.time.at_us == other.time.at_us,
    ];
    for is_match in passes {
        for made in std::mem::take(&mut unpaired_old) {
            let counterpart = unpaired_new.iter().position(|replayed| {
                discriminant(&replayed.action) == discriminant(&made.action) && is_match(&made, replayed)
            });
            if let Some(index) = counterpart {
                unpaired_new.remove(index);
            } else {
                unpaired_old.push(made);
            }
        }
    }
    unpaired_old
}

/// Reopens the run with another variant of the same lab. With a `script`, the run is one of *Play*.
pub(crate) fn with_variant(
    session: &Session,
    variant: &str,
    script: Option<&Script>,
) -> Result<ReopenedRun, OpenError> {
    let lab = session.lab();
    let spec = session.spec_without_cursor();
    let mut spec = match script {
        Some(script) => script.with_variant(lab, spec, variant),
        None => opening::with_variant(lab, spec, variant),
    };
    // Each variant has its own program, so drop the current one. An uploaded file stays, because only the user knows which
    // variants it suits.
    let settings = session.settings();
    if !settings.needs_file() {
        spec.settings.retain(|(key, _)| !matches!(settings.get(key), Some(SettingValue::Code(_))));
    }
    let reopened = reopen(session, spec.clone(), None)?;
    if let Some(script) = script
        && let Some(mut start) = script.start_spec(variant)
        && drops_setup(session, &reopened.session)
    {
        // The lost setup had settings that kept the run small and quiet. Use those with which *Play* starts instead.
        start.settings.retain(|(key, _)| spec.settings.iter().all(|(own, _)| own != key));
        spec.settings.extend(start.settings);
        return reopen(session, spec, None);
    }
    Ok(reopened)
}

/// Reopens the run with one setting changed.
pub fn with_setting(session: &Session, key: &str, value: &str) -> Result<ReopenedRun, OpenError> {
    let mut spec = session.spec_without_cursor();
    spec.settings.retain(|(existing, _)| existing != key);
    spec.settings.push((key.to_owned(), value.to_owned()));
    reopen(session, spec, Some(key))
}

/// Reopens the run with another seed.
pub(crate) fn with_seed(session: &Session, seed: u64) -> Result<ReopenedRun, OpenError> {
    open_lenient(RunSpec { seed, ..session.spec_without_cursor() }, None)
}

/// Removes the actions on a node whose role in `spec` differs from that in `old`, and returns them as text.
pub(crate) fn remove_stale_actions(old: &Session, spec: &mut RunSpec) -> Vec<String> {
    let before = NodeRoles::new(old);
    let after = NodeRoles::of_run(old.lab(), spec);
    let is_stale = |it: &mut ScheduledAction| before.changed_node(&after, &it.action).is_some();
    spec.actions.extract_if(.., is_stale).map(|it| it.action.to_string()).collect()
}

/// Opens the successor of `old`. Also omits the actions that are still valid, but have lost their meaning.
fn reopen(old: &Session, spec: RunSpec, required_key: Option<&str>) -> Result<ReopenedRun, OpenError> {
    let ReopenedRun { session, mut omitted } = open_lenient(spec, required_key)?;
    let mut spec = session.spec_without_cursor();
    omitted.extend(remove_stale_actions(old, &mut spec));
    let withdrawn = remove_withdrawn_commands(old, &session, &mut spec.actions);
    let on_idle_servers = remove_actions_on_idle_servers(&withdrawn, &mut spec.actions);
    omitted.extend(withdrawn.iter().chain(&on_idle_servers).map(|removed| removed.action.to_string()));
    if spec.actions == session.run().actions() {
        return Ok(ReopenedRun { session, omitted });
    }
    Ok(ReopenedRun { session: open_lenient(spec, None)?.session, omitted })
}

/// Removes and returns the commands that the variant of `old` offers and that of `new` does not.
///
/// Opening the run does not catch these, because variants may share a parser.
fn remove_withdrawn_commands(
    old: &Session,
    new: &Session,
    actions: &mut Vec<ScheduledAction>,
) -> Vec<ScheduledAction> {
    let offers =
        |run: &Session, name: &str| run.variant().commands().iter().any(|command| command.name == name);
    let is_withdrawn = |scheduled: &mut ScheduledAction| match &scheduled.action {
        Action::Command { tokens, .. } => {
            tokens.first().is_some_and(|name| offers(old, name) && !offers(new, name))
        }
        _ => false,
    };
    actions.extract_if(.., is_withdrawn).collect()
}

/// Removes and returns the actions on servers that were started only for one of the `withdrawn` commands.
///
/// A button may start `n4` and, at the same instant, send a command that adds it to the cluster. Without that command, `n4`
/// would stand idle, and later commands that name it would fail.
fn remove_actions_on_idle_servers(
    withdrawn: &[ScheduledAction],
    actions: &mut Vec<ScheduledAction>,
) -> Vec<ScheduledAction> {
    let mut joined = Vec::new();
    let mut idle = Vec::new();
    for scheduled in actions.iter() {
        let Action::Join(node) = scheduled.action else { continue };
        joined.push(node);
        let at_us = scheduled.time.at_us;
        if withdrawn
            .iter()
            .any(|command| command.time.at_us == at_us && is_command_naming(&command.action, node))
        {
            idle.push(node);
        }
    }
    // Servers start in the order of their ids, so an idle one must still start if a later one is needed.
    let last_needed = joined.into_iter().rfind(|node| !idle.contains(node));
    let is_on_idle_server = |scheduled: &mut ScheduledAction| match &scheduled.action {
        Action::Join(node) if last_needed.is_some_and(|last| *node < last) => false,
        action => idle.iter().any(|&node| action.nodes().contains(&node) || is_command_naming(action, node)),
    };
    actions.extract_if(.., is_on_idle_server).collect()
}

/// Returns whether the action is a command that has `node` among its words.
fn is_command_naming(action: &Action, node: NodeId) -> bool {
    matches!(action, Action::Command { tokens, .. } if tokens.contains(&node.to_string()))
}

/// Opens a run, omitting whatever does not apply. An error in the variant or in the setting `required_key` is
/// returned instead.
fn open_lenient(spec: RunSpec, required_key: Option<&str>) -> Result<ReopenedRun, OpenError> {
    let is_fatal = |error: &OpenError| match error {
        OpenError::UnknownVariant(..) => true,
        OpenError::UnknownSetting(key, _) => required_key == Some(key),
        OpenError::BadSetting(key, ..) => required_key == Some(key),
        // A setting must not silently remove the setup that it contradicts.
        OpenError::BadSetup(..) => required_key.is_some(),
        _ => false,
    };
    // `link_recovery` answers each error by dropping the field that caused it. Wrapping a fatal error in `Ok` stops it.
    let open = |spec: &str| match faultscope_catalogue::open(spec) {
        Err(error) if is_fatal(&error) => Ok(Err(error)),
        opened => opened.map(Ok),
    };
    let (opened, mut omitted) = link_recovery::open(&spec.to_string(), open)?;
    let mut session = opened?;
    let unused = session.drain_events().into_iter().filter_map(|notification| match notification {
        SessionEvent::InapplicableSetting(key, _) => Some(key),
        _ => None,
    });
    omitted.extend(unused);
    session.seek_step(session.boot_steps());
    Ok(ReopenedRun { session, omitted })
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;

    use super::*;

    fn sessions() -> impl Iterator<Item = Session> {
        LABS.iter().map(|lab| {
            let spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let mut session = faultscope_catalogue::open(&spec).unwrap();
            session.seek_time(300_000);
            session.apply_action(Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
            session
        })
    }

    #[test]
    fn changing_variant_keeps_applicable_actions() {
        for session in sessions() {
            for variant in session.lab().variants {
                let reopened = with_variant(&session, variant.info().id, None).unwrap();
                assert_eq!(reopened.session.variant().info().id, variant.info().id);
                assert_eq!(reopened.session.seed(), session.seed());
                let actions = reopened.session.run().actions().len();
                assert_eq!(actions + reopened.omitted.len(), 1, "{:?}", reopened.omitted);
            }
        }
    }

    #[test]
    fn opening_settings_do_not_spoil_a_variant() {
        let session =
            faultscope_catalogue::open(faultscope_catalogue::lab("quorum").unwrap().opening).unwrap();
        let settings =
            |id: &str| with_variant(&session, id, None).unwrap().session.spec_without_cursor().settings;
        assert_eq!(settings("abd"), session.spec_without_cursor().settings);
        assert!(settings("weak").is_empty());
    }

    #[test]
    fn opening_settings_do_not_hide_a_flaw() {
        let session = faultscope_catalogue::open(faultscope_catalogue::lab("ring").unwrap().opening).unwrap();
        for (variant, flaw) in [("next-points", "distinct-replicas"), ("unmixed", "within-bound")] {
            let mut flawed = with_variant(&session, variant, None).unwrap().session;
            flawed.seek_time(100_000);
            assert!(
                flawed.state().properties.iter().any(|it| it.id == flaw && it.is_violated()),
                "{variant}"
            );
        }
    }

    #[test]
    fn opening_exceptions_name_variants_and_settings_of_the_opening() {
        for lab in faultscope_catalogue::all_labs() {
            let settings = lab.opening.parse::<RunSpec>().unwrap().settings;
            for (variant, keys) in lab.opening_exceptions {
                assert!(lab.variant(variant).is_some(), "{variant}");
                assert!(keys.iter().all(|key| settings.iter().any(|(known, _)| known == key)), "{variant}");
            }
        }
    }

    #[test]
    fn setting_is_applied_or_rejected() {
        for session in sessions() {
            let reopened = with_setting(&session, "loss_ppm", "1000").unwrap();
            assert_eq!(reopened.session.settings().read(faultscope_lab::schema::engine::LOSS_PPM), 1_000);
            assert_eq!(reopened.session.run().actions(), session.run().actions());
            assert!(matches!(with_setting(&session, "loss_ppm", "lots"), Err(OpenError::BadSetting(..))));
            assert!(matches!(with_setting(&session, "no_such", "1"), Err(OpenError::UnknownSetting(..))));
        }
    }

    #[test]
    fn actions_on_missing_nodes_are_omitted_and_reported() {
        for session in sessions() {
            let last = session.world().servers().len() as u16;
            let mut spec = session.spec_without_cursor();
            spec.actions[0].action = Action::Pause(NodeId::server(last + 7));
            let reopened = open_lenient(spec, None).unwrap();
            assert!(reopened.omitted.iter().all(|part| part.ends_with(&format!("pause.n{}", last + 7))));
            assert_eq!(reopened.omitted.len(), 1);
        }
    }

    #[test]
    fn changing_seed_keeps_actions() {
        for session in sessions() {
            let other = with_seed(&session, 77).unwrap().session;
            assert_eq!((other.seed(), other.run().actions().len()), (77, 1));
        }
    }
}
