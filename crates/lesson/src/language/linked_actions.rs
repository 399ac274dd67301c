//! Actions that are not part of a link's run, as a fact of its view.

use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::{View, text_from_numbers, text_to_numbers};
use faultscope_sim::{RunSpec, ScheduledAction};

/// Adds `actions` as the fact `name`, unless there are none.
pub(crate) fn write(view: &mut View, name: &'static str, actions: &[ScheduledAction]) {
    if !actions.is_empty() {
        let text = Vec::from_iter(actions.iter().map(ToString::to_string)).join(";");
        view.add(name, &text_to_numbers(&text));
    }
}

/// Returns the actions of the fact `name`, or `None` if it is missing or malformed. They need not suit the session's run.
pub(crate) fn read(view: &View, name: &str, session: &Session) -> Option<Vec<ScheduledAction>> {
    let text = text_from_numbers(view.get(name)?)?;
    let start = RunSpec::new(session.lab().id, session.variant().info().id);
    Some(format!("{start};{text}").parse::<RunSpec>().ok()?.actions)
}
