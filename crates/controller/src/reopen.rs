//! Reopens a run with another variant, setting or seed, keeping the actions that still apply.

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

/// Says what `new` lacks of the user's setup and moves in `old`, if anything. A figure has no *Undo* button to
/// refer to.
pub(crate) fn describe_omissions(
    script: &Script,
    old: &Session,
    new: &Session,
    is_figure: bool,
    lang: Lang,
) -> Option<String> {
    let setup = drops_setup(old, new).then(|| strings::SETUP_OMITTED.get(lang).to_owned());
    let moves = describe_omitted_moves(script, old, new, lang)
        .map(|text| if is_figure { strings::FIGURE_MOVES_OMITTED.get(lang).to_owned() } else { text });
    let sentences = Vec::from_iter(setup.into_iter().chain(moves));
    (!sentences.is_empty()).then(|| sentences.join(if lang == Lang::En { " " } else { "" }))
}

/// Returns a sentence that names the user's moves in `old` that `new` lacks, if there are any.
fn describe_omitted_moves(script: &Script, old: &Session, new: &Session, lang: Lang) -> Option<String> {
    let [mut omitted, mut kept] =
        [old, new].map(|run| run.run().actions()[script.start_actions(run)..].to_vec());
    // A replayed move may have another message, timer or node, so exact matches come first.
    let tests: [fn(&ScheduledAction, &ScheduledAction) -> bool; 3] = [
        |one, other| one.action == other.action,
        |one, other| one.action.nodes() == other.action.nodes(),
        |one, other| one.time.at_us == other.time.at_us,
    ];
    for is_same in tests {
        omitted.retain(|made| {
            let has_same_kind = |it: &ScheduledAction| discriminant(&it.action) == discriminant(&made.action);
            kept.extract_if(.., |it| has_same_kind(it) && is_same(made, it)).next().is_none()
        });
    }
    // An id that the picture no longer shows for its node would point at nothing, or at another node.
    let is_renamed = |node| {
        let has_id = |run: &Session| run.node_name(node, lang).contains(&format!("{node}"));
        has_id(old) && !has_id(new)
    };
    if omitted.iter().flat_map(|it| it.action.nodes()).any(is_renamed) {
        return Some(strings::SOME_MOVES_OMITTED.get(lang).to_owned());
    }
    let mut moves = Vec::from_iter(omitted.iter().map(|it| old.describe_move(&it.action, lang)));
    if moves.len() > NAMED_MOVES + 1 {
        moves.truncate(NAMED_MOVES);
        moves.push(fill!(strings::MORE_MOVES, lang, count = omitted.len() - NAMED_MOVES));
    }
    (!moves.is_empty())
        .then(|| fill!(strings::MOVES_OMITTED, lang, moves = moves.join(LIST_SEPARATOR.get(lang))))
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
    // Each variant has its own code, but only the user knows which variants a file suits.
    let settings = session.settings();
    spec.settings.retain(|(key, _)| {
        settings.needs_file() || !matches!(settings.get(key), Some(SettingValue::Code(_)))
    });
    let reopened = reopen(session, spec.clone(), None)?;
    let start = script.and_then(|script| script.start_spec(variant));
    let Some(mut start) = start.filter(|_| drops_setup(session, &reopened.session)) else {
        return Ok(reopened);
    };
    // The setup's presets kept the run small and quiet, so the start's settings take their place.
    start.settings.retain(|(key, _)| spec.settings.iter().all(|(own, _)| own != key));
    spec.settings.extend(start.settings);
    reopen(session, spec, None)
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

/// Opens the successor of `old`. Also omits the actions on an id that now belongs to another kind of node.
fn reopen(old: &Session, spec: RunSpec, required_key: Option<&str>) -> Result<ReopenedRun, OpenError> {
    let ReopenedRun { session, mut omitted } = open_lenient(spec, required_key)?;
    let mut spec = session.spec_without_cursor();
    omitted.extend(remove_stale_actions(old, &mut spec));
    // Variants may share a parser, which then accepts commands that this one refuses.
    let offers = |run: &Session, name: &String| run.variant().commands().iter().any(|it| it.name == name);
    let is_withdrawn = |it: &mut ScheduledAction| match &it.action {
        Action::Command { tokens, .. } => {
            tokens.first().is_some_and(|name| offers(old, name) && !offers(&session, name))
        }
        _ => false,
    };
    let withdrawn = Vec::from_iter(spec.actions.extract_if(.., is_withdrawn));
    // A server that was started for such a command would stand idle, and the commands that name it would fail.
    let is_named = |node: NodeId, it: &ScheduledAction| matches!(&it.action, Action::Command { tokens, .. } if tokens.contains(&node.to_string()));
    let idle = Vec::from_iter(spec.actions.iter().filter_map(|join| match join.action {
        Action::Join(node)
            if withdrawn.iter().any(|it| it.time.at_us == join.time.at_us && is_named(node, it)) =>
        {
            Some(node)
        }
        _ => None,
    }));
    // Servers start in the order of their ids, so an idle one stays as a spare if a later one is needed.
    let last_needed = spec.actions.iter().rev().find_map(|it| match it.action {
        Action::Join(node) if !idle.contains(&node) => Some(node),
        _ => None,
    });
    let is_orphaned = |it: &mut ScheduledAction| match it.action {
        Action::Join(node) if Some(node) < last_needed => false,
        _ => idle.iter().any(|&node| it.action.nodes().contains(&node) || is_named(node, it)),
    };
    omitted.extend(
        withdrawn.into_iter().chain(spec.actions.extract_if(.., is_orphaned)).map(|it| it.action.to_string()),
    );
    if spec.actions == session.run().actions() {
        return Ok(ReopenedRun { session, omitted });
    }
    Ok(ReopenedRun { session: open_lenient(spec, None)?.session, omitted })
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
