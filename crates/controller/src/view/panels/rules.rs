//! The runs to which the buttons in the table of rules lead.

use faultscope_framework::run::session::Session;
use faultscope_lab::schema::DISABLED_RULES_KEY;

use crate::puzzle::STEPS_PARAM;

/// Returns the value of the setting of disabled rules after one rule has been disabled or enabled.
pub fn toggled_rules(session: &Session, rule: &'static str, is_disabled: bool) -> String {
    let mut disabled: Vec<&str> = session.settings().disabled_rules().filter(|id| *id != rule).collect();
    if is_disabled {
        disabled.push(rule);
    }
    setting_value(&disabled)
}

/// Returns the value of the setting of disabled rules after all of `rules` have been enabled.
pub fn with_rules_enabled(session: &Session, rules: &[&str]) -> String {
    let disabled: Vec<&str> = session.settings().disabled_rules().filter(|id| !rules.contains(id)).collect();
    setting_value(&disabled)
}

fn setting_value(disabled: &[&str]) -> String {
    if disabled.is_empty() { "none".to_owned() } else { disabled.join("+") }
}

/// Returns the link that repeats the run up to the cursor's step without a rule, and goes on step by step.
pub fn step_by_step_link(session: &Session, rule: &'static str) -> String {
    let mut run = session.spec_at_cursor();
    run.actions.truncate(session.state().actions_applied());
    run.settings.retain(|(key, _)| key != DISABLED_RULES_KEY);
    run.settings.push((DISABLED_RULES_KEY.to_owned(), toggled_rules(session, rule, true)));
    run.panels = vec![STEPS_PARAM.to_owned()];
    run.to_string()
}
