//! Builds a simulator config from a variant and its settings, and validates actions against it.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_sim::{
    Action, ActionTime, DiskConfig, FaultKind, Latency, Nemesis, NetworkConfig, NodeSpec, Run, RunSpec,
    ScheduledAction, SimConfig,
};

use crate::i18n::Lang;
use crate::open_error::OpenError;
use crate::schema::{Preset, Setting, SettingValue, Settings, engine, with_presets};
use crate::{Lab, Variant, properties};

/// A run spec that has been checked against its lab.
pub struct ResolvedSpec {
    /// The variant that the spec names.
    pub variant: &'static dyn Variant,
    /// The variant's settings, with the defaults that the spec selects.
    pub schema: Vec<Setting>,
    /// The value of every setting.
    pub settings: Settings,
    /// The keys of the variant's settings that the spec gives.
    pub given_keys: Vec<String>,
    /// The keys that the spec gives, but that only other variants have. They are ignored.
    pub inapplicable_keys: Vec<String>,
    /// The simulator's config.
    pub config: SimConfig,
}

/// Looks up a run spec's variant, parses its settings and validates its actions.
///
/// # Errors
/// Returns [`OpenError`] if the spec is invalid for `lab`, or if the variant's code is not loaded.
pub fn resolve(lab: &Lab, spec: &RunSpec) -> Result<ResolvedSpec, OpenError> {
    if spec.lab != lab.id {
        return Err(OpenError::UnknownLab(spec.lab.clone(), vec![lab.id]));
    }
    let variant = lab.variant(&spec.variant).ok_or_else(|| {
        let known = lab.variants.iter().map(|variant| variant.info().id).collect();
        OpenError::UnknownVariant(spec.variant.clone(), known)
    })?;
    let mut schema = variant.settings();
    let (given, inapplicable): (Vec<_>, Vec<_>) =
        spec.settings.iter().cloned().partition(|(key, _)| !is_inapplicable_setting(lab, &schema, key));
    let pairs = || given.iter().map(|(key, value)| (&**key, &**value));
    let mut settings = parse_settings(&schema, pairs())?;
    if let presets @ [_, ..] = &variant.selected_presets(&settings)[..] {
        schema = with_presets(schema, presets);
        settings = parse_settings(&schema, pairs())?;
    }
    variant.check_setup(&settings)?;
    let config = build_config(variant, &settings, spec.seed, spec.manual);
    validate_actions(&config, &spec.actions)?;
    let [given_keys, inapplicable_keys] =
        [given, inapplicable].map(|pairs| pairs.into_iter().map(|(key, _)| key).collect());
    Ok(ResolvedSpec { variant, schema, settings, given_keys, inapplicable_keys, config })
}

/// Returns the key and value of each setting that differs from its default, as a run spec lists them.
pub fn changed_settings(schema: &[Setting], settings: &Settings) -> Vec<(String, String)> {
    let changed = schema.iter().filter_map(|setting| {
        let value = settings.get(setting.key)?;
        (value != setting.default_value()).then(|| (setting.key.to_owned(), value.to_string()))
    });
    changed.collect()
}

/// Returns whether `key` belongs only to other variants of the lab. A run spec that sets it still opens, and
/// the key is reported.
pub(crate) fn is_inapplicable_setting(lab: &Lab, schema: &[Setting], key: &str) -> bool {
    let has = |schema: &[Setting]| schema.iter().any(|setting| setting.key == key);
    !has(schema) && lab.variants.iter().any(|variant| has(&variant.settings()))
}

/// Returns the non-default settings that have no effect because another setting overrides them. Each entry holds
/// the key, then the overridden and overriding settings as `key=value`.
pub fn overridden_settings(variant: &dyn Variant, settings: &Settings) -> Vec<(&'static str, [String; 2])> {
    let overridden = |setting: &Setting| {
        let value = settings.get(setting.key).filter(|value| *value != setting.default_value())?;
        let other = variant.overriding_setting(setting.key, settings)?;
        Some((setting.key, [format!("{}={value}", setting.key), format!("{other}={}", settings.get(other)?)]))
    };
    with_presets(variant.settings(), &variant.selected_presets(settings))
        .iter()
        .filter_map(overridden)
        .collect()
}

/// Parses key-value pairs and uses defaults for the remaining settings. A default that exceeds its limit is
/// clamped.
///
/// # Errors
/// Returns [`OpenError`] if a key is unknown, or a value is invalid or exceeds its limit.
pub fn parse_settings<'a>(
    schema: &[Setting],
    overrides: impl IntoIterator<Item = (&'a str, &'a str)>,
) -> Result<Settings, OpenError> {
    let mut settings = Settings::defaults(schema);
    let mut explicit_keys = Vec::new();
    for (key, text) in overrides {
        let setting = schema.iter().find(|setting| setting.key == key).ok_or_else(|| {
            OpenError::UnknownSetting(key.to_owned(), schema.iter().map(|setting| setting.key).collect())
        })?;
        let value = setting.parse(text).ok_or_else(|| {
            OpenError::BadSetting(
                setting.key,
                text.to_owned(),
                Lang::ALL.map(|lang| setting.expected_for(text, lang)),
            )
        })?;
        settings.set(setting.key, value);
        explicit_keys.push(setting.key);
    }
    for setting in schema {
        let Some(limit) = setting.limit else { continue };
        let (value, max) = (settings.number_or(setting.key, 0), settings.number_or(limit, u64::MAX));
        if value > max && explicit_keys.contains(&setting.key) {
            return Err(OpenError::BadSetting(
                setting.key,
                value.to_string(),
                Lang::ALL.map(|_| format!("≤ {limit}={max}")),
            ));
        }
        settings.set(setting.key, SettingValue::Number(value.min(max)));
    }
    Ok(settings)
}

/// Builds the simulator config for `variant` under `settings`.
pub fn build_config(variant: &dyn Variant, settings: &Settings, seed: u64, manual: bool) -> SimConfig {
    let cluster = variant.cluster_spec(settings);
    let ids = |clients: bool| -> Arc<[NodeId]> {
        cluster
            .nodes
            .iter()
            .filter(|node_config| node_config.may_fail())
            .map(|node_config| node_config.id)
            .filter(|id| id.is_client() == clients)
            .collect()
    };
    let (latency_low, latency_high) = settings.read(engine::LATENCY_US);
    let (disk_low, disk_high) = settings.read(engine::DISK_US);
    SimConfig {
        seed,
        servers: ids(false),
        clients: ids(true),
        max_servers: cluster.max_servers,
        factory: cluster.factory,
        network: NetworkConfig {
            latency: Latency {
                distribution: settings.read(engine::LATENCY_SHAPE),
                range_us: latency_low..latency_high,
            },
            loss_ppm: settings.read(engine::LOSS_PPM),
            duplicate_ppm: settings.read(engine::DUPLICATE_PPM),
            reorder_ppm: settings.read(engine::REORDER_PPM),
            fifo: settings.read(engine::FIFO),
        },
        disk: DiskConfig { force_us: disk_low..disk_high, lazy_us: cluster.writeback_delay_us },
        has_durable_notes: cluster.has_durable_notes,
        manual,
        properties: properties(variant, settings),
        symmetry: variant.symmetry(settings),
        nodes: assign_zones(cluster.nodes, u64::from(settings.read(engine::ZONES))),
    }
}

/// Divides servers, and separately clients, into contiguous zones of near-equal size. With one zone, the
/// lab's own assignment is kept.
fn assign_zones(mut node_configs: Vec<NodeSpec>, zones: u64) -> Vec<NodeSpec> {
    if zones < 2 {
        return node_configs;
    }
    for is_client in [false, true] {
        let mut group: Vec<&mut NodeSpec> = node_configs
            .iter_mut()
            .filter(|node_config| node_config.id.is_client() == is_client && node_config.may_fail())
            .collect();
        let count = group.len() as u64;
        for (index, node_config) in group.iter_mut().enumerate() {
            node_config.zone = (index as u64 * zones / count) as u16;
        }
    }
    node_configs
}

/// Checks that each action is valid for the nodes that exist at its time.
///
/// # Errors
/// Returns an [`OpenError`] that names the first invalid action.
pub fn validate_actions(config: &SimConfig, actions: &[ScheduledAction]) -> Result<(), OpenError> {
    let mut servers = config.servers.len();
    for scheduled in actions {
        validate_action(config, &scheduled.action, |id| {
            if id.is_client() {
                config.clients.contains(&id)
            } else {
                // The nodes that never fail are numbered after the servers.
                usize::from(id.number()) <= servers || !config.may_fail(id)
            }
        })?;
        if matches!(scheduled.action, Action::Join(_)) {
            servers += 1;
        }
    }
    Ok(())
}

/// Checks that one action is valid, given which nodes exist.
///
/// # Errors
/// Returns an [`OpenError`] that names the action.
pub fn validate_action(
    config: &SimConfig,
    action: &Action,
    exists: impl Fn(NodeId) -> bool,
) -> Result<(), OpenError> {
    if let Action::Join(node) = action {
        let is_next = !node.is_client()
            && usize::from(node.number()) <= config.max_servers
            && !exists(*node)
            && (node.number() == 1 || exists(NodeId::server(node.number() - 1)));
        return if is_next { Ok(()) } else { Err(OpenError::UnknownNode(action.to_string(), *node)) };
    }
    let known = |zone: &u16| config.nodes.iter().any(|node_config| node_config.zone == *zone);
    if let Some(zone) = action.zones().into_iter().find(|zone| !known(zone)) {
        return Err(OpenError::UnknownZone(action.to_string(), zone));
    }
    if let Some(&node) = action.nodes().iter().find(|&&node| !exists(node)) {
        return Err(OpenError::UnknownNode(action.to_string(), node));
    }
    if let Action::Command { tokens, .. } = action {
        let words: Vec<&str> = tokens.iter().map(String::as_str).collect();
        config
            .factory
            .parse_command(&words)
            .map_err(|error| OpenError::Command(action.to_string(), error))?;
        // A command may name a server that has yet to join, provided that it can.
        let can_exist = |node: &NodeId| {
            exists(*node) || usize::from(node.number()) <= config.max_servers && !node.is_client()
        };
        let mut named = words.iter().skip(1).filter_map(|word| word.parse::<NodeId>().ok());
        if let Some(node) = named.find(|node| !can_exist(node) || !config.may_fail(*node)) {
            return Err(OpenError::UnknownNode(action.to_string(), node));
        }
    }
    Ok(())
}

/// Creates a nemesis within the variant's assumptions. Faults start after 200 ms and are all healed by
/// `until_us`. Some outlast the longest timeout in `settings`.
pub fn nemesis(
    variant: &dyn Variant,
    settings: &Settings,
    config: &SimConfig,
    seed: u64,
    until_us: u64,
) -> Nemesis {
    let assumptions = variant.info().assumptions;
    let kinds: Vec<FaultKind> = assumptions.faults.to_vec();
    let max_down = config.servers.len() * usize::from(assumptions.max_down_percent) / 100;
    let end_us = until_us.saturating_sub(until_us / 4).max(1);
    let wait_us = settings.max_duration_us(&variant.settings());
    Nemesis::new(seed, kinds, 200_000.min(end_us)..end_us, max_down).with_max_timeout(wait_us)
}

/// Creates a run for a trial, with the given overrides and no properties.
///
/// # Panics
/// If the variant does not accept an override.
pub fn trial_run(
    variant: &dyn Variant,
    overrides: &[Preset],
    seed: u64,
    actions: Vec<ScheduledAction>,
) -> Run {
    let pairs: Vec<_> = overrides.iter().map(|preset| (preset.key, preset.text())).collect();
    let settings =
        parse_settings(&variant.settings(), pairs.iter().map(|(key, value)| (*key, value.as_str())));
    let settings = settings.unwrap_or_else(|error| panic!("{}", error.message(Lang::En)));
    let mut config = build_config(variant, &settings, seed, false);
    config.properties.clear();
    Run::new(config.into(), actions)
}

/// Schedules `action` at a virtual time, in microseconds.
pub const fn at(at_us: u64, action: Action) -> ScheduledAction {
    ScheduledAction { time: ActionTime { at_us, after_steps: 0 }, action }
}

/// Schedules `action` at time 0, `index` steps after all nodes have booted.
pub fn after_boots(servers: u64, index: u32, action: Action) -> ScheduledAction {
    ScheduledAction { time: ActionTime { at_us: 0, after_steps: servers as u32 + index }, action }
}
