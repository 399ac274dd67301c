//! The pull-based monitoring variants, which run [`faultscope_protocol::detector::monitor`].

mod diagram;
mod node_appearance;
mod properties;
pub(super) mod strings;
mod table;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, Correctness, LabFault, SettingConstraint, merge_fields,
};
use faultscope_protocol::detector::monitor::{
    Command, Localization, MONITOR, Message, Monitor, MonitoringNode, NOTIFIER, Params, Rule, SERVICE,
    SERVICE_COUNT, SampleStatus,
};
use faultscope_sim::{
    FaultKind, ParseCommandError, Property, TypedFactory, TypedNode, TypedStep, TypedWorld,
};
use serde_json::{Map, Value, json};

use self::node_appearance::{CART_ID, DATABASE_ID, MONITOR_ID, NOTIFIER_ID, SEARCH_ID};
use self::strings::{argument, command, command_name, setting, variant};
use self::table::ScrapeHistory;
use super::controls::heal;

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

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::LONG_SCRAPE_TIMEOUT,
        holds: |settings| settings.number(setting::SCRAPE_TIMEOUT_US) > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_CALL_TIMEOUT,
        holds: |settings| settings.number(setting::CALL_US) > 2 * settings.round_trip_us(),
    },
];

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
    type History = ScrapeHistory;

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

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let is_service = matches!(node.machine(), Some(MonitoringNode::Service(_)));
        is_service.then(|| LabFault::temporary(command_name::SLOW, command_name::USUAL)).into_iter().collect()
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::name(node.id).get(lang).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn draw(&self, world: World<'_>, history: &ScrapeHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        _: World<'_>,
        _: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let is_slow = |node: &Node<'_>| matches!(node.machine(), Some(MonitoringNode::Service(service)) if service.is_slow);
        let cart = world.node(CART_ID).filter(|cart| !is_slow(cart)).map(|cart| cart.id);
        vec![
            Control::crash(strings::CRASH_DATABASE, &world, Some(DATABASE_ID)),
            Control::command(strings::SLOW_CART, &world, cart, command_name::SLOW),
            Control::crash(strings::CRASH_MONITOR, &world, Some(MONITOR_ID)),
            heal(&world, world.servers().filter(is_slow).map(|node| (node.id, command_name::USUAL))),
        ]
    }

    /// Returns the number of firing alerts.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let notifier = world.node(NOTIFIER_ID).and_then(Node::machine);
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
            "role": service_role(node.id),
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

const fn sample_status_name(value: SampleStatus) -> &'static str {
    match value {
        SampleStatus::None => "none",
        SampleStatus::Fresh => "fresh",
        SampleStatus::Silent => "silent",
        SampleStatus::Repeated => "repeated",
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

/// Returns a service's role in traces.
const fn service_role(id: NodeId) -> &'static str {
    match id {
        CART_ID => "cart",
        SEARCH_ID => "search",
        DATABASE_ID => "database",
        _ => "shop",
    }
}
