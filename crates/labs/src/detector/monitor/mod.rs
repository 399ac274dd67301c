//! The pull-based monitoring variants, which run [`faultscope_protocol::detector::monitor`].

mod properties;
pub(super) mod strings;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{MAX_DURATION_US, 
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, merge_fields};
use faultscope_protocol::detector::monitor::{
    Command, Localization, MONITOR, Monitor, MonitoringNode, NOTIFIER, Notifier, OnCall, Params, Rule,
    SERVICE, SERVICE_COUNT, SHOP, SampleStatus as Seen, Service,
};
use faultscope_sim::{
    FaultKind, ParseCommandError, Property, TypedFactory, TypedNode, TypedStep, TypedWorld,
};
use serde_json::{Map, Value, json};

use self::strings::{argument, command, command_name, setting, variant};

type World<'a> = TypedWorld<'a, MonitoringNode>;
type Node<'a> = TypedNode<'a, MonitoringNode>;
type Step<'a> = TypedStep<'a, MonitoringNode>;

/// The model of the monitoring protocol.
pub(super) struct MonitorModel;

const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ONE_FAULT, strings::NOTIFIER_RUNS],
};


const ON_CALL_KNOWS: &str = "on-call-knows";
const ROOT_CAUSE: &str = "root-cause";

const DEAD_DATABASE_RUN: &str = "detector:locate-by-count;r1;s1;@1000000crash.n6";

pub(super) static SCRAPE: VariantRow<MonitorModel> = VariantRow {
    info: &variant::SCRAPE.correct(ASSUMPTIONS, &[ON_CALL_KNOWS]),
    preset: &[],
    model: MonitorModel,
};
pub(super) static BY_TRACE: VariantRow<MonitorModel> = VariantRow {
    info: &variant::LOCATE_BY_TRACE.correct(ASSUMPTIONS, &[ON_CALL_KNOWS, ROOT_CAUSE]),
    preset: &[(setting::LOCATE.key, setting::Locate::Trace.id())],
    model: MonitorModel,
};
pub(super) static BY_SUSPICION: VariantRow<MonitorModel> = VariantRow {
    info: &variant::SUSPICION.correct(ASSUMPTIONS, &[ON_CALL_KNOWS, ROOT_CAUSE]),
    preset: &[(setting::LOCATE.key, setting::Locate::Suspicion.id())],
    model: MonitorModel,
};
pub(super) static BY_COUNT: VariantRow<MonitorModel> = VariantRow {
    info: &variant::LOCATE_BY_COUNT.naive(DEAD_DATABASE_RUN, ASSUMPTIONS, &[ROOT_CAUSE]),
    preset: &[(setting::LOCATE.key, setting::Locate::Trace.id()), (DISABLED_RULES_KEY, "trace-calls")],
    model: MonitorModel,
};

const TARGET_ARGUMENT: &[Argument] = &[argument::TARGET.argument(ArgumentKind::Role(SERVICE))];
const COMMANDS: &[CommandSchema] = &[
    command::SLOW.targeting(CommandTarget::Role(SERVICE), &[]),
    command::USUAL.targeting(CommandTarget::Role(SERVICE), &[]),
    command::REMOVE.targeting(CommandTarget::Role(MONITOR), TARGET_ARGUMENT),
    command::DELETE.targeting(CommandTarget::Role(MONITOR), &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::SLOW => Command::Slow,
        command_name::USUAL => Command::Usual,
        command_name::REMOVE => Command::Remove(parsed.node(0)),
        _ => Command::Delete,
    })
}

impl LabModel for MonitorModel {
    type Machine = MonitoringNode;
    type History = ();

    const FORMATTERS: Formatters<MonitoringNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<MonitoringNode> = state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::LOCATE.choice(),
            setting::SCRAPE_US.micros(defaults.scrape_us),
            setting::SCRAPE_TIMEOUT_US.micros(defaults.scrape_timeout_us),
            setting::HOLD_US.micros(defaults.hold_us),
            setting::RULES_US.micros(defaults.rules_us).within(0..=MAX_DURATION_US),
            setting::LOOKBACK_US.micros(defaults.lookback_us),
            setting::STALE_ROUNDS.number(0..=10, defaults.stale_rounds.into()),
            setting::GROUP_WAIT_US.micros(defaults.group_wait_us),
            setting::GROUP_INTERVAL_US.micros(defaults.group_interval_us),
            setting::RESOLVE_US.micros(defaults.resolve_us),
            setting::REQUEST_US.micros(defaults.request_us),
            setting::CALL_US.micros(defaults.call_us),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 4_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<MonitoringNode> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            locate: match settings.choice(setting::LOCATE) {
                setting::Locate::Trace => Localization::Trace,
                setting::Locate::Suspicion => Localization::Suspicion,
                _ => Localization::None,
            },
            scrape_us: settings.number(setting::SCRAPE_US),
            scrape_timeout_us: settings.number(setting::SCRAPE_TIMEOUT_US),
            hold_us: settings.number(setting::HOLD_US),
            rules_us: settings.number(setting::RULES_US),
            lookback_us: settings.number(setting::LOOKBACK_US),
            stale_rounds: settings.number(setting::STALE_ROUNDS) as u32,
            group_wait_us: settings.number(setting::GROUP_WAIT_US),
            group_interval_us: settings.number(setting::GROUP_INTERVAL_US),
            resolve_us: settings.number(setting::RESOLVE_US),
            request_us: settings.number(setting::REQUEST_US),
            call_us: settings.number(setting::CALL_US),
            ..Params::default()
        };
        let machine = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec::new(&[(1, MONITOR), (1, NOTIFIER), (SERVICE_COUNT, SERVICE)], 1, machine)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        match node.machine() {
            Some(MonitoringNode::Monitor(monitor)) => monitor_appearance(monitor, lang),
            Some(MonitoringNode::Notifier(notifier)) => notifier_appearance(notifier, lang),
            Some(MonitoringNode::Service(service)) => service_appearance(node.id, service, lang),
            Some(MonitoringNode::OnCall(on_call)) => on_call_appearance(on_call, lang),
            None => NodeAppearance::default(),
        }
    }

    /// Returns the number of firing alerts.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let notifier = world.node(NodeId::server(2)).and_then(Node::machine);
        if let Some(MonitoringNode::Notifier(notifier)) = notifier { notifier.firing.len() as u64 } else { 0 }
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("{epoch} !")
    }
}

fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(MonitoringNode::Monitor(monitor)) => monitor_state(monitor),
        Some(MonitoringNode::Notifier(notifier)) => json!({
            "role": "notifier",
            "firing": notifier.firing.iter().map(|alert| strings::format_alerts(&[*alert])).collect::<Vec<_>>(),
            "unwatched": notifier.is_unwatched,
        }),
        Some(MonitoringNode::Service(service)) => json!({
            "role": service_name(node.id, Lang::En),
            "life": service.generation,
            "slow": service.is_slow,
            "ok": service.ok,
            "failed": service.failed,
            "open": service.open.len() as u64,
        }),
        Some(MonitoringNode::OnCall(on_call)) => json!({
            "role": "on call",
            "pages": on_call.pages,
            "firing": on_call.firing.iter().map(|alert| strings::format_alerts(&[*alert])).collect::<Vec<_>>(),
            "culprit": on_call.culprit,
            "unwatched": on_call.is_unwatched,
        }),
        None => json!({}),
    };
    merge_fields([value])
}

const fn sample_status_name(value: Seen) -> &'static str {
    match value {
        Seen::None => "none",
        Seen::Fresh => "fresh",
        Seen::Silent => "silent",
        Seen::Repeated => "repeated",
    }
}

fn monitor_state(monitor: &Monitor) -> Value {
    let targets: Map<String, Value> = monitor
        .targets
        .iter()
        .map(|(id, record)| (id.to_string(), json!(sample_status_name(record.value))))
        .collect();
    let alerts = |fires: bool| -> Vec<String> {
        let alerts = monitor.alarms.iter().filter(|(_, is_firing)| **is_firing == fires);
        alerts.map(|(alert, _)| strings::format_alerts(&[*alert])).collect()
    };
    json!({
        "role": "monitor",
        "targets": targets,
        "pending": alerts(false),
        "firing": alerts(true),
        "culprit": monitor.culprit,
    })
}

/// Returns the display name of a service.
fn service_name(id: NodeId, lang: Lang) -> &'static str {
    let name = match id.number() {
        3 => strings::SHOP,
        4 => strings::CART,
        5 => strings::SEARCH,
        _ => strings::DATABASE,
    };
    name.get(lang)
}

fn fill_one(text: LocalizedText, lang: Lang, key: &str, value: &dyn ToString) -> String {
    text.fill(lang, &[(key, &value.to_string())])
}

/// Shows one cell per target with a sample: dashed if the scrape failed, tinted if the sample is carried
/// forward.
fn monitor_appearance(monitor: &Monitor, lang: Lang) -> NodeAppearance {
    let targets = monitor.targets.iter().filter(|(_, record)| record.value != Seen::None);
    let cells = targets.map(|(id, record)| Cell {
        label: id.to_string(),
        epoch: u64::from(record.value == Seen::Repeated),
        is_tentative: record.value == Seen::Silent,
    });
    let (remark, severity) = match monitor.culprit {
        Some(culprit) => (fill_one(strings::AT_FAULT, lang, "who", &culprit), Severity::Danger),
        None => (String::new(), Severity::Normal),
    };
    NodeAppearance {
        edge: Edge::Thick,
        role: strings::MONITOR.get(lang).to_owned(),
        remark,
        severity,
        cells: cells.collect(),
        timer_arc: Some("next scrape"),
        ..NodeAppearance::default()
    }
}

fn notifier_appearance(notifier: &Notifier, lang: Lang) -> NodeAppearance {
    let (remark, severity) = match notifier.firing.len() {
        _ if notifier.is_unwatched => (strings::MONITOR_SILENT.get(lang).to_owned(), Severity::Danger),
        0 => (String::new(), Severity::Normal),
        count => (fill_one(strings::ALARMS, lang, "count", &count), Severity::Warn),
    };
    NodeAppearance {
        role: strings::NOTIFIER.get(lang).to_owned(),
        remark,
        severity,
        timer_arc: Some("group"),
        ..NodeAppearance::default()
    }
}

fn service_appearance(id: NodeId, service: &Service, lang: Lang) -> NodeAppearance {
    let (remark, severity) = match service.failed {
        _ if service.is_slow => (strings::IS_SLOW.get(lang).to_owned(), Severity::Danger),
        0 => (String::new(), Severity::Normal),
        count => (fill_one(strings::FAILED, lang, "count", &count), Severity::Warn),
    };
    NodeAppearance {
        epoch: u64::from(service.generation),
        role: service_name(id, lang).to_owned(),
        remark,
        severity,
        ..NodeAppearance::default()
    }
}

fn on_call_appearance(on_call: &OnCall, lang: Lang) -> NodeAppearance {
    let (remark, severity) = match (&on_call.firing[..], on_call.culprit) {
        _ if on_call.is_unwatched => (strings::NOBODY_WATCHES.get(lang).to_owned(), Severity::Danger),
        ([], _) => (strings::ALL_WELL.get(lang).to_owned(), Severity::Normal),
        (_, Some(culprit)) => (fill_one(strings::AT_FAULT, lang, "who", &culprit), Severity::Danger),
        ([(cause, target)], None) => (format!("{} {target}", strings::alert_name(*cause)), Severity::Danger),
        (firing, None) => (fill_one(strings::ALARMS, lang, "count", &firing.len()), Severity::Danger),
    };
    NodeAppearance {
        role: strings::ON_CALL.get(lang).to_owned(),
        remark,
        severity,
        remark_is_input: true,
        ..NodeAppearance::default()
    }
}
