//! Reopens a run with another variant, setting or seed, keeping the actions that still apply.
//!
//! For example, a user who has crashed `n5` lowers the number of servers to three. The run's spec is edited and opened again,
//! but that crash is now invalid. Instead of failing, the new run omits it.
//!
//! An action is omitted if the new run rejects it, if its node now has another role, or if it is a command that the new variant
//! does not offer.

use faultscope_core::NodeId;
use faultscope_framework::run::session::{NodeRoles, Session, SessionEvent};
use faultscope_framework::run::{link_recovery, opening};
use faultscope_lab::Lab;
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::SettingValue;
use faultscope_sim::{Action, RunSpec, ScheduledAction};

use super::retarget::retargeted_spec;
use super::script::Script;

/// The result of reopening a run.
pub struct ReopenedRun {
    /// The run, with its cursor after the boot steps.
    pub session: Session,
    /// The settings and actions that no longer apply, as text.
    pub omitted: Vec<String>,
}

impl ReopenedRun {
    /// Makes the moves of `old` mean the same in this run, and omits those that cannot.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the run does not open with them.
    pub fn retargeted(self, old: &Session) -> Result<Self, OpenError> {
        let spec = retargeted_spec(old, &self.session);
        if spec.actions == self.session.run().actions() {
            return Ok(self);
        }
        Ok(Self { session: open_lenient(old.lab(), spec, None)?.session, ..self })
    }
}

/// Returns whether `old` has a setup of the user's own that the variant of `new` cannot use.
pub fn drops_setup(old: &Session, new: &Session) -> bool {
    let has_setup = |run: &Session| !run.variant().setup_presets(run.settings()).is_empty();
    old.variant().info().id != new.variant().info().id && has_setup(old) && !has_setup(new)
}

/// Returns the virtual time in microseconds at which a reopened run goes on, if the old one had reached `now_us`. Another variant's
/// start may take longer, and must not go on behind the user's back.
pub fn resume_us(reopened: &Session, script: &Script, now_us: u64) -> u64 {
    let start = &reopened.run().actions()[..script.start_actions(reopened)];
    start.last().map_or(now_us, |last| last.time.at_us.max(now_us))
}

/// Reopens the run with another variant of the same lab. With a `script`, the run is one of *Play*.
///
/// # Errors
/// Returns [`OpenError`] if the lab has no such variant.
pub fn with_variant(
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
///
/// # Errors
/// Returns [`OpenError`] if the variant has no such setting, or the value is invalid or contradicts the setup.
pub fn with_setting(session: &Session, key: &str, value: &str) -> Result<ReopenedRun, OpenError> {
    let mut spec = session.spec_without_cursor();
    spec.settings.retain(|(existing, _)| existing != key);
    spec.settings.push((key.to_owned(), value.to_owned()));
    reopen(session, spec, Some(key))
}

/// Reopens the run with another seed.
///
/// # Errors
/// Returns [`OpenError`] if the run does not open.
pub fn with_seed(session: &Session, seed: u64) -> Result<ReopenedRun, OpenError> {
    open_lenient(session.lab(), RunSpec { seed, ..session.spec_without_cursor() }, None)
}

/// Removes the actions on a node whose role in `spec` differs from that in `old`, and returns them as text.
pub fn remove_stale_actions(old: &Session, spec: &mut RunSpec) -> Vec<String> {
    let before = NodeRoles::new(old);
    let after = NodeRoles::of_run(old.lab(), spec);
    let is_stale = |it: &mut ScheduledAction| before.changed_node(&after, &it.action).is_some();
    spec.actions.extract_if(.., is_stale).map(|it| it.action.to_string()).collect()
}

/// Opens the successor of `old`. Also omits the actions that are still valid, but have lost their meaning.
fn reopen(old: &Session, spec: RunSpec, required_key: Option<&str>) -> Result<ReopenedRun, OpenError> {
    let ReopenedRun { session, mut omitted } = open_lenient(old.lab(), spec, required_key)?;
    let mut spec = session.spec_without_cursor();
    omitted.extend(remove_stale_actions(old, &mut spec));
    let withdrawn = remove_withdrawn_commands(old, &session, &mut spec.actions);
    let on_idle_servers = remove_actions_on_idle_servers(&withdrawn, &mut spec.actions);
    omitted.extend(withdrawn.iter().chain(&on_idle_servers).map(|removed| removed.action.to_string()));
    if spec.actions == session.run().actions() {
        return Ok(ReopenedRun { session, omitted });
    }
    Ok(ReopenedRun { session: open_lenient(old.lab(), spec, None)?.session, omitted })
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

/// Opens a run, omitting whatever does not apply.
///
/// # Errors
/// Returns an error in the variant, or in the setting `required_key`.
pub fn open_lenient(
    lab: &'static Lab,
    spec: RunSpec,
    required_key: Option<&str>,
) -> Result<ReopenedRun, OpenError> {
    let is_fatal = |error: &OpenError| match error {
        OpenError::UnknownVariant(..) => true,
        OpenError::UnknownSetting(key, _) => required_key == Some(key),
        OpenError::BadSetting(key, ..) => required_key == Some(key),
        // A setting must not silently remove the setup that it contradicts.
        OpenError::BadSetup(..) => required_key.is_some(),
        _ => false,
    };
    // `link_recovery` answers each error by dropping the field that caused it. Wrapping a fatal error in `Ok` stops it.
    let open = |spec: &str| match Session::from_link(spec, &|spec| Session::open(lab, spec)) {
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
