//! A variant's list of settings.

use super::{Setting, disabled_rules_setting, engine_settings};

/// Builds the result of [`LabModel::settings`](crate::model::LabModel::settings). The generated function
/// `setting::all` starts it with the catalogue's settings, in the order of their blocks.
#[derive(Clone, Debug)]
#[must_use]
pub struct SettingList(Vec<Setting>);

impl SettingList {
    /// Starts a list with `settings`.
    pub fn new(settings: &[Setting]) -> Self {
        Self(settings.to_vec())
    }

    /// Removes the settings with these keys unless the variant offers them. They then read as their defaults.
    pub fn only_if(mut self, is_offered: bool, keys: &[&str]) -> Self {
        self.0.retain(|setting| is_offered || !keys.contains(&setting.key));
        self
    }

    /// Appends the setting that disables rules. `ids` lists the switchable rules in the protocol's order.
    pub fn with_rules(mut self, ids: &'static [&'static str]) -> Self {
        self.0.push(disabled_rules_setting(ids));
        self
    }

    /// Ends the list with the [`engine_settings`], given the default ranges of the latency and of a forced write, in
    /// microseconds.
    pub fn with_engine(mut self, latency_us: (u64, u64), disk_us: (u64, u64)) -> Vec<Setting> {
        self.0.extend(engine_settings(latency_us, disk_us));
        self.0
    }
}
