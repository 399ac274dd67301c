//! The incident variants: the complete system, one without redundancy and one without tracing.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::impact::{FailedRequests, ImpactMeter};
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::on_call_console::OnCallConsole;
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, CommandConstraint, Correctness, LabFault, SettingConstraint, Variant,
};
use faultscope_protocol::incident::{
    BALANCER, BALANCER_ID, CONSOLE, Command, HOST, HostFault, IncidentNode, MACHINE_COUNT, MONITOR,
    MONITOR_ID, Message, Note, OperatorAction, Params, Rule, Service, hosts, machine_of,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::IncidentHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, console, controls, diagram, node_appearance, properties, state};

/// The model of the incident response protocol.
pub(super) struct IncidentModel;

/// The system recovers from any fault, but masks only one host failure at a time.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::ONE_AT_A_TIME, strings::INDEPENDENT],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TWO_SHOPS,
        holds: |settings| settings.number(setting::REDUNDANCY) > 1,
    },
    SettingConstraint {
        description: strings::TWO_STOCKS,
        holds: |settings| settings.number(setting::STOCKS) > 1,
    },
    SettingConstraint {
        description: strings::LONG_CALL_TIMEOUT,
        holds: |settings| settings.number(setting::CALL_US) > 2 * settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_CHECK_TIMEOUT,
        holds: |settings| settings.number(setting::CHECK_TIMEOUT_US) > settings.round_trip_us(),
    },
    SettingConstraint {
        description: strings::LONG_CHECK_INTERVAL,
        holds: |settings| settings.number(setting::CHECK_US) > settings.number(setting::CHECK_TIMEOUT_US),
    },
];

/// The maximum number of requests per customer, which stands for an unbounded workload.
const MAX_REQUESTS: u64 = 1_000_000;

/// Returns whether a hung replica fails a request in every check interval. It still answers probes, and one check
/// without a failed request resets the count towards an alert.
fn has_steady_traffic(settings: &Settings) -> bool {
    let (shops, stocks) = (settings.number(setting::REDUNDANCY), settings.number(setting::STOCKS));
    let (min_think_us, max_think_us) = settings.range(setting::THINK_US);
    let request_us = min_think_us.midpoint(max_think_us) + 2 * settings.round_trip_us();
    // The balancer gives each stock one turn per shop, and waits two call timeouts for a shop.
    let call_us = settings.number(setting::CALL_US);
    let stock_gap_us = ((stocks - 1) * shops + 1) * request_us + call_us;
    let shop_gap_us = shops * request_us + 2 * call_us;
    settings.number(setting::CLIENTS) > 0
        && settings.number(setting::REQUESTS) == MAX_REQUESTS
        && stock_gap_us.max(shop_gap_us) <= settings.number(setting::CHECK_US)
}

const CLAIMS: &[&str] = &["no-last-one", "masked", "right-one", "back-to-n"];

/// Counterexample: the only shop replica crashes.
pub(super) const NO_REDUNDANCY_RUN: &str = "incident:no-redundancy;r1;s1;@1000000crash.n3";
/// Counterexample: a stock replica hangs, and the shop reports the errors.
pub(super) const WRONG_BLAME_RUN: &str = "incident:blames-the-victim;r1;s1;@1000000do.n4.hang";

/// The variant with redundancy and all rules enabled.
pub(super) static COMPLETE: VariantRow<IncidentModel> =
    VariantRow { info: &variant::WHOLE.correct(ASSUMPTIONS, CLAIMS), preset: &[], model: IncidentModel };

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &COMPLETE,
    &VariantRow {
        info: &variant::NO_REDUNDANCY.naive(NO_REDUNDANCY_RUN, ASSUMPTIONS, &["no-last-one", "masked"]),
        preset: &[(setting::REDUNDANCY.key, "1"), (setting::STOCKS.key, "1")],
        model: IncidentModel,
    },
    &VariantRow {
        info: &variant::BLAMES_THE_VICTIM.naive(WRONG_BLAME_RUN, ASSUMPTIONS, &["right-one"]),
        preset: &[(DISABLED_RULES_KEY, "follow-traces")],
        model: IncidentModel,
    },
];

const HOST_ARGUMENT: &[Argument] = &[argument::HOST.argument(ArgumentKind::Role(HOST))];
const SERVICES: &[&str] = &["shop", "stock"];
const SERVICE_ARGUMENT: &[Argument] = &[argument::SERVICE.argument(ArgumentKind::Choice(SERVICES))];

const COMMANDS: &[CommandSchema] = &[
    command::BUY.targeting(CommandTarget::ClientRole(0), &[]),
    command::HANG.targeting(CommandTarget::Role(HOST), &[]),
    command::DEPLOY.targeting(CommandTarget::Role(MONITOR), &[]),
    command::RESTART.targeting(CommandTarget::ClientRole(CONSOLE), HOST_ARGUMENT),
    command::DRAIN.targeting(CommandTarget::ClientRole(CONSOLE), HOST_ARGUMENT),
    command::ROLLBACK.targeting(CommandTarget::ClientRole(CONSOLE), &[]),
    command::ADD.targeting(CommandTarget::ClientRole(CONSOLE), SERVICE_ARGUMENT),
    command::DISMISS.targeting(CommandTarget::ClientRole(CONSOLE), &[]),
];

const DAYS: &[&str] = &["monday", "tuesday", "wednesday", "thursday", "friday"];
/// The fault of each day's on-call exercise.
const SCENARIOS: [Command; DAYS.len()] = [
    Command::Inject(NodeId::server(7), HostFault::Hang),
    Command::Inject(NodeId::server(4), HostFault::Halt),
    Command::Deploy,
    Command::Inject(NodeId::server(6), HostFault::Block(BALANCER_ID)),
    Command::Inject(NodeId::server(4), HostFault::Block(MONITOR_ID)),
];
/// The command with which a lesson starts an exercise, so that the link names the day and not the fault. It is not
/// in [`COMMANDS`], because menus should not offer it.
const SCENARIO: CommandSchema = command::SCENARIO
    .targeting(CommandTarget::Role(MONITOR), &[argument::DAY.argument(ArgumentKind::Choice(DAYS))]);

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    if tokens.first() == Some(&command_name::SCENARIO) {
        return Ok(SCENARIOS[ParsedCommand::parse(&[SCENARIO], tokens)?.number(0) as usize]);
    }
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::BUY => Command::Buy,
        command_name::HANG => Command::Hang,
        command_name::DEPLOY => Command::Deploy,
        command_name::RESTART => Command::Order(OperatorAction::Restart(parsed.node(0))),
        command_name::DRAIN => Command::Order(OperatorAction::Drain(parsed.node(0))),
        command_name::ROLLBACK => Command::Order(OperatorAction::Rollback),
        command_name::ADD if SERVICES[parsed.number(0) as usize] == "stock" => {
            Command::Order(OperatorAction::Add(Service::Stock))
        }
        command_name::ADD => Command::Order(OperatorAction::Add(Service::Shop)),
        _ => Command::Order(OperatorAction::Dismiss),
    })
}

/// Generates purchases for customers and report polls for the console.
fn next_command(params: &Params, client: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    if params.console == Some(client) { Command::Watch } else { Command::Buy }
}

impl LabModel for IncidentModel {
    type Machine = IncidentNode;
    type History = IncidentHistory;

    const FORMATTERS: Formatters<IncidentNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<IncidentNode> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::REDUNDANCY.number(1..=3, defaults.shops.into()),
            setting::STOCKS.number(1..=3, defaults.stocks.into()),
            setting::HEALER.choice(),
            setting::CLIENTS.number(0..=3, 1),
            setting::REQUESTS.number(0..=MAX_REQUESTS, MAX_REQUESTS),
            setting::THINK_US.range((20_000, 40_000)),
            setting::CHECK_US.micros(defaults.check_us),
            setting::CHECK_TIMEOUT_US.micros(defaults.check_timeout_us),
            setting::HOLD.number(1..=20, defaults.hold.into()),
            setting::START_US.micros(defaults.start_us),
            setting::BACKOFF_US.micros(defaults.backoff_us),
            setting::CALL_US.micros(defaults.call_us),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 3_000), (0, 1_000)));
        settings
    }

    /// Gives each machine its own zone, the console another, and all remaining nodes a shared one.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<IncidentNode> {
        let params = params(settings);
        let (console, clients) = (params.console, settings.number(setting::CLIENTS) as u16);
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..25_000,
                setting::THINK_US,
                settings.number(setting::REQUESTS),
                next_command,
            )),
            parse_command,
        };
        let roles = [(1, BALANCER), (1, MONITOR), (hosts().count() as u16, HOST)];
        let mut cluster = ClusterSpec::new(&roles, clients + u16::from(console.is_some()), machine);
        for node in &mut cluster.nodes {
            node.zone = if node.role == HOST { machine_of(node.id) } else { MACHINE_COUNT };
            if console == Some(node.id) {
                (node.role, node.zone) = (CONSOLE, MACHINE_COUNT + 1);
            }
        }
        cluster
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let is_down = world.node(BALANCER_ID).is_none_or(|node| node.machine().is_none());
        is_down.then(|| StallReason::new(strings::NO_BALANCER, &[]))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(FailedRequests::new(|note| match note.get()? {
            Note::Sold { .. } => Some(true),
            Note::Failed { .. } => Some(false),
            _ => None,
        })))
    }

    fn command_constraints(&self) -> &'static [CommandConstraint] {
        &[
            CommandConstraint {
                command: command_name::DEPLOY,
                description: strings::NO_FAULTY_VERSION,
                holds: |_, _| false,
            },
            CommandConstraint {
                command: command_name::HANG,
                description: strings::HANGS_ARE_HANDLED,
                holds: |settings, _| settings.choice(setting::HEALER) == setting::Healer::Controller,
            },
            CommandConstraint {
                command: command_name::HANG,
                description: strings::STEADY_TRAFFIC,
                holds: |settings, _| has_steady_traffic(settings),
            },
        ]
    }

    fn lab_faults(&self, node: Node<'_>, _: &Settings) -> Vec<LabFault> {
        let can_hang = state::host(node).is_some_and(|host| host.replica.is_some() && !host.hangs);
        can_hang.then(|| LabFault::unrepaired(command_name::HANG)).into_iter().collect()
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::name(node).get(lang).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn draw(&self, world: World<'_>, history: &IncidentHistory, diagram: &mut Diagram<'_>) {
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
        controls::controls(world)
    }

    fn console(&self, world: World<'_>, lang: Lang) -> Option<OnCallConsole> {
        console::console(world, lang)
    }
}

fn params(settings: &Settings) -> Params {
    let is_manual = settings.choice(setting::HEALER) == setting::Healer::Person;
    Params {
        without: settings.disabled_rule_mask(),
        console: is_manual.then(|| NodeId::client(settings.number(setting::CLIENTS) as u16 + 1)),
        shops: settings.number(setting::REDUNDANCY) as u32,
        stocks: settings.number(setting::STOCKS) as u32,
        check_us: settings.number(setting::CHECK_US),
        check_timeout_us: settings.number(setting::CHECK_TIMEOUT_US),
        hold: settings.number(setting::HOLD) as u32,
        start_us: settings.number(setting::START_US),
        backoff_us: settings.number(setting::BACKOFF_US),
        call_us: settings.number(setting::CALL_US),
    }
}
