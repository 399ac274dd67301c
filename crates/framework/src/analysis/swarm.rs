//! Swarm testing (Groce et al. 2012, "Swarm Testing"): each trial draws its own settings, a subset of the
//! tolerated fault kinds and a few commands.
//!
//! Leaving features out matters as much as adding them: later traffic often repairs a stuck protocol, so some
//! bugs show only with one client, a load that ends or a single fault.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_sim::{Action, ActionTime, KeyedRandom, Nemesis, ScheduledAction, SimConfig, sort_by_time};

use crate::analysis::assumptions::satisfies_constraints;
use crate::analysis::check::{Faults, Trial};
use crate::lab::builder::{build_config, nemesis, parse_settings, validate_actions};
use crate::lab::schema::{
    ArgumentKind, CommandSchema, CommandTarget, Setting, SettingKind, SettingValue, Settings, Unit,
};

/// The mean number of settings that a trial changes.
const MEAN_CHANGES: u64 = 3;
/// The largest count that is drawn unless the default is larger, which keeps clusters and loads small.
const MAX_COUNT: u64 = 9;
/// The largest probability that is drawn, in parts per million.
const MAX_PPM: u64 = 200_000;
/// The maximum number of commands in a trial.
const MAX_COMMANDS: u64 = 3;

struct Generator {
    seed: u64,
    draws: u64,
}

impl Trial {
    /// Returns a swarm trial for this trial's seed and duration. Settings that differ from their defaults, and
    /// those in `fixed_keys`, are kept.
    #[must_use]
    pub fn swarm(self, fixed_keys: &[&str]) -> Self {
        let mut generator = Generator { seed: self.seed, draws: 0 };
        let mut settings = generator.settings(&self.variant.settings(), &self.settings, fixed_keys);
        // A trial outside the assumptions cannot find a bug, so it gets one more draw.
        if !satisfies_constraints(self.variant, &settings) {
            settings = generator.settings(&self.variant.settings(), &self.settings, fixed_keys);
        }
        let config = build_config(self.variant, &settings, self.seed, false);
        let all_faults = nemesis(self.variant, &settings, &config, self.seed, self.until_us);
        let kinds = all_faults.kinds.iter().copied().filter(|_| generator.in_range(0..2) == 0).collect();
        let max_faults = generator.choose(&[0, 1, 1, 2, 4, 8, u32::MAX, u32::MAX]).unwrap_or_default();
        // A short window meets the start of the run, where a finite load is still in progress.
        let end_us = all_faults.window_us.end >> generator.in_range(0..4);
        let mut actions = Nemesis { kinds, max_faults, window_us: 0..end_us, ..all_faults }.actions(&config);
        for _ in 0..generator.in_range(0..MAX_COMMANDS + 1) {
            let schema = generator.choose(self.variant.commands());
            let Some(action) = schema.and_then(|schema| generator.command(&schema, &config)) else {
                continue;
            };
            // Half of the commands closely follow another action, where races are most likely.
            let after = generator.in_range(0..2 * actions.len() as u64 + 1) as usize;
            let window_us =
                actions.get(after).map_or(1..end_us, |other| other.time.at_us + 1..other.time.at_us + 10_000);
            let scheduled = ScheduledAction {
                time: ActionTime { at_us: generator.in_range(window_us), after_steps: 0 },
                action,
            };
            if validate_actions(&config, std::slice::from_ref(&scheduled)).is_ok() {
                actions.push(scheduled);
            }
        }
        sort_by_time(&mut actions);
        Self { settings, faults: Faults::Scheduled(actions), ..self }
    }
}

impl Generator {
    fn in_range(&mut self, range: Range<u64>) -> u64 {
        self.draws += 1;
        KeyedRandom::new(self.seed, "swarm", 0, self.draws).in_range(&range)
    }

    fn choose<T: Copy>(&mut self, items: &[T]) -> Option<T> {
        items.get(self.in_range(0..items.len() as u64) as usize).copied()
    }

    /// Changes a few settings, skipping any change that the variant would reject.
    fn settings(&mut self, schema: &[Setting], base: &Settings, fixed_keys: &[&str]) -> Settings {
        let is_fixed = |setting: &&Setting| {
            fixed_keys.contains(&setting.key) || base.get(setting.key) != Some(setting.default_value())
        };
        let fixed = schema.iter().filter(is_fixed);
        let mut overrides: Vec<(&str, String)> =
            fixed.filter_map(|setting| Some((setting.key, base.get(setting.key)?.to_string()))).collect();
        let mut settings = base.clone();
        for setting in schema.iter().filter(|setting| !is_fixed(setting)) {
            let is_changed = self.in_range(0..schema.len() as u64) < MEAN_CHANGES;
            let Some(value) = self.value(setting).filter(|_| is_changed) else { continue };
            overrides.push((setting.key, value));
            match parse_settings(schema, overrides.iter().map(|(key, value)| (*key, value.as_str()))) {
                Ok(valid) => settings = valid,
                Err(_) => _ = overrides.pop(),
            }
        }
        settings
    }

    /// Draws a value in run spec syntax. Durations range from an eighth to eight times the default.
    fn value(&mut self, setting: &Setting) -> Option<String> {
        let eighths = self.choose(&[1, 2, 4, 6, 12, 16, 32, 64])?;
        let scaled = |us: u64| us.saturating_mul(eighths) / 8;
        Some(match (setting.kind, setting.default_value()) {
            (SettingKind::Number { min, max, .. }, SettingValue::Number(default)) => {
                let value = match setting.unit {
                    Unit::Micros => scaled(default.max(1_000)),
                    Unit::Ppm => self.in_range(0..MAX_PPM),
                    Unit::Count if default > MAX_COUNT && eighths > 2 => scaled(default).min(2 * default),
                    Unit::Count => self.in_range(min..max.min(MAX_COUNT).max(min) + 1),
                };
                value.clamp(min, max).to_string()
            }
            (SettingKind::Range { min, max, .. }, SettingValue::Range(low, high)) => {
                let high = if self.in_range(0..4) == 0 { low } else { high };
                format!("{}-{}", scaled(low).clamp(min, max), scaled(high).clamp(min, max))
            }
            (SettingKind::Choice { options }, _) => self.choose(options)?.0.to_owned(),
            _ => return None,
        })
    }

    /// Draws a command with valid arguments for a node that accepts it.
    fn command(&mut self, schema: &CommandSchema, config: &SimConfig) -> Option<Action> {
        let nodes = |is_client: bool, role: Option<u8>| -> Vec<NodeId> {
            let specs = config.nodes.iter().filter(|spec| spec.id.is_client() == is_client);
            specs.filter(|spec| role.is_none_or(|role| spec.role == role)).map(|spec| spec.id).collect()
        };
        let node = self.choose(&match schema.target {
            CommandTarget::Client => nodes(!config.clients.is_empty(), None),
            CommandTarget::Server => nodes(false, None),
            CommandTarget::ClientRole(role) => nodes(true, Some(role)),
            CommandTarget::Role(role) => nodes(false, Some(role)),
            CommandTarget::JoiningServer => Vec::new(),
        })?;
        let mut tokens = vec![schema.name.to_owned()];
        for argument in schema.arguments {
            tokens.push(match argument.kind {
                ArgumentKind::Number { min, max, default } => self
                    .in_range(min..max.min(default.saturating_mul(2).max(MAX_COUNT)).max(min) + 1)
                    .to_string(),
                ArgumentKind::Choice(options) => self.choose(options)?.to_owned(),
                ArgumentKind::Server => self.choose(&nodes(false, None))?.to_string(),
                ArgumentKind::Role(role) => self.choose(&nodes(false, Some(role)))?.to_string(),
            });
        }
        Some(Action::Command { node, tokens })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::ball::LAB;
    use crate::run::session::Session;

    #[test]
    fn trials_vary_keep_fixed_settings_and_replay_from_their_spec() {
        let variant = LAB.variants[0];
        let settings = Settings::defaults(&variant.settings());
        let trial = |seed| {
            Trial {
                lab: &LAB,
                variant,
                settings: settings.clone(),
                seed,
                faults: Faults::None,
                until_us: 400_000,
            }
            .swarm(&["hold_us"])
        };
        let results: Vec<_> = (0..30).map(|seed| trial(seed).evaluate()).collect();
        let count_with = |key: &str| {
            results.iter().filter(|result| result.run.settings.iter().any(|(known, _)| known == key)).count()
        };
        assert!((1..30).contains(&count_with("players")) && count_with("hold_us") == 0);
        for result in results {
            let mut session = Session::at_start(&LAB, &result.run.to_string().parse().unwrap()).unwrap();
            session.play_ahead(400_000, u64::MAX);
            assert_eq!(session.run().head().world.fingerprint(), result.fingerprint, "{}", result.run);
        }
    }
}
