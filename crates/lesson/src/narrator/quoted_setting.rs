//! Marks the numbers that a sentence takes from the run's settings, so that a tap can show where they come from.

use faultscope_framework::run::session::Session;
use faultscope_lab::schema::SettingKind;

/// Returns a placeholder for `text`, the value of `key`, if that is a numeric `setting.KEY` which no control shows.
/// The placeholder contains the text, so that clauses with different values differ.
pub(super) fn mark(key: &str, text: &str, session: &Session) -> Option<String> {
    let key = key.strip_prefix("setting.")?;
    let is_numeric = session
        .schema()
        .iter()
        .any(|it| it.key == key && matches!(it.kind, SettingKind::Number { .. } | SettingKind::Range { .. }));
    (is_numeric && !has_control(key, session)).then(|| format!("{{setting.{key}={text}}}"))
}

/// Returns the setting's key and the text, given the key of a placeholder from [`mark`].
pub(super) fn parse(key: &str) -> Option<(&str, &str)> {
    key.strip_prefix("setting.")?.split_once('=')
}

/// Returns whether one of the lab's controls shows the setting's value.
pub(super) fn has_control(key: &str, session: &Session) -> bool {
    let controls = session.variant().controls(session.world(), session.settings());
    controls.iter().any(|control| control.setting_key() == Some(key))
}
