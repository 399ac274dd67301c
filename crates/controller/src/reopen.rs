//! Reopens a run with another variant, setting or seed, keeping the actions that still apply.

use faultscope_framework::lab::code_setting;
use faultscope_framework::lab::open_error::OpenError;
use faultscope_framework::run::link_recovery;
use faultscope_framework::run::session::{Services, Session, SessionEvent};
use faultscope_sim::RunSpec;

/// The result of reopening a run.
pub struct ReopenedRun {
    pub(crate) session: Session,
    /// The settings and actions that no longer apply, as text.
    pub(crate) omitted: Vec<String>,
}

/// Returns the run spec with node positions but no cursor.
fn base_spec(session: &Session) -> RunSpec {
    RunSpec { positions: session.node_positions().to_vec(), ..session.spec_without_cursor() }
}

/// Reopens the run with another variant of the same lab.
pub(crate) fn with_variant(session: &Session, variant: &str) -> Result<ReopenedRun, OpenError> {
    let mut spec = RunSpec { variant: variant.to_owned(), ..base_spec(session) };
    // Each task has its own JavaScript program, but only the user knows which tasks a binary solves.
    if session.settings().binary_digest().is_none() {
        spec.settings.retain(|(key, _)| key != code_setting::KEY);
    }
    reopen(session, spec, None)
}

/// Reopens the run with one setting changed.
pub fn with_setting(session: &Session, key: &str, value: &str) -> Result<ReopenedRun, OpenError> {
    let mut spec = base_spec(session);
    spec.settings.retain(|(existing, _)| existing != key);
    spec.settings.push((key.to_owned(), value.to_owned()));
    reopen(session, spec, Some(key))
}

/// Reopens the run with another seed.
pub(crate) fn with_seed(session: &Session, seed: u64) -> Result<ReopenedRun, OpenError> {
    open_lenient(RunSpec { seed, ..base_spec(session) }, None)
}

/// Returns the run spec with another value of the code setting, and the actions that it omits. A JavaScript program has
/// only the services that it names, so an edit can renumber or remove them.
pub(crate) fn spec_with_program(session: &Session, code: String) -> (RunSpec, Vec<String>) {
    let (mut spec, mut omitted) = (session.spec_without_cursor(), Vec::new());
    code_setting::set(&mut spec, code);
    let services = Services::of_run(session.lab(), &spec);
    remove_stale_actions(&mut spec, &session.services(), &services, &mut omitted);
    (spec, omitted)
}

/// Moves to `omitted` the actions on an id that has become a service, or is no longer the same one.
fn remove_stale_actions(spec: &mut RunSpec, before: &Services, after: &Services, omitted: &mut Vec<String>) {
    spec.actions.retain(|scheduled| {
        let applies = scheduled.action.nodes().into_iter().all(|id| before.name(id) == after.name(id));
        omitted.extend((!applies).then(|| scheduled.action.to_string()));
        applies
    });
}

/// Opens the successor of `old`. Also omits the actions on an id that now belongs to another kind of node.
fn reopen(old: &Session, spec: RunSpec, required_key: Option<&str>) -> Result<ReopenedRun, OpenError> {
    let ReopenedRun { session, mut omitted } = open_lenient(spec, required_key)?;
    let mut spec = base_spec(&session);
    remove_stale_actions(&mut spec, &old.services(), &session.services(), &mut omitted);
    if spec.actions.len() == session.run().actions().len() {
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
        _ => false,
    };
    let open = |spec: &str| match faultscope_labs::open(spec) {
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
    use faultscope_core::NodeId;
    use faultscope_labs::LABS;
    use faultscope_sim::Action;

    use super::*;

    fn sessions() -> impl Iterator<Item = Session> {
        LABS.iter().map(|lab| {
            let spec = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let mut session = faultscope_labs::open(&spec).unwrap();
            session.seek_time(300_000);
            session.apply_action(Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
            session
        })
    }

    #[test]
    fn changing_variant_keeps_applicable_actions() {
        for session in sessions() {
            for variant in session.lab().variants {
                let reopened = with_variant(&session, variant.info().id).unwrap();
                assert_eq!(reopened.session.variant().info().id, variant.info().id);
                assert_eq!(reopened.session.seed(), session.seed());
                let actions = reopened.session.run().actions().len();
                assert_eq!(actions + reopened.omitted.len(), 1, "{:?}", reopened.omitted);
            }
        }
    }

    #[test]
    fn setting_is_applied_or_rejected() {
        for session in sessions() {
            let reopened = with_setting(&session, "loss_ppm", "1000").unwrap();
            assert_eq!(
                reopened.session.settings().read(faultscope_framework::lab::schema::engine::LOSS_PPM),
                1_000
            );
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
