//! The recovery variants: three checkpointing methods, and two naive variants that each disable a rule.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, ConservedQuantity, Correctness, SettingConstraint, Variant,
};
use faultscope_protocol::recovery::{CheckpointMethod, Message, Order, Params, RecoveryNode, Rule};
use faultscope_sim::{Action, FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::Timelines;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, diagram, node_appearance, properties, state};

/// The model of the rollback recovery protocol.
pub(super) struct RecoveryModel;

/// Every fault except the loss of durable state is tolerated.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::SAME_AGAIN],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::TIMING,
        holds: |settings| settings.number(setting::PATIENCE_US) >= settings.round_trip_us().saturating_mul(2),
    },
    SettingConstraint {
        description: strings::LONG_INTERVAL,
        holds: |settings| settings.number(setting::INTERVAL_US) > settings.number(setting::PATIENCE_US),
    },
];

const CLAIMS: &[&str] = &["cut-consistent", "money-conserved", "no-orphan", "permanent-kept", "answers-kept"];

/// Counterexample: one crash orphans messages that other branches have received.
pub(super) const DOMINO_RUN: &str = "recovery:independent;r1;s1;@1500000crash.n1;@1600000restart.n1";

/// Counterexample: n1 rolls back its transfers, but the receivers keep the money.
pub(super) const ORPHAN_RUN: &str = "recovery:half-restored;r1;s2;@1270000crash.n1;@1370000restart.n1";

pub(super) const COORDINATED: VariantRow<RecoveryModel> = VariantRow {
    info: &variant::COORDINATED.correct(ASSUMPTIONS, CLAIMS),
    preset: &[],
    model: RecoveryModel,
};

pub(super) const ALL: &[&dyn Variant] = &[
    &COORDINATED,
    &VariantRow {
        info: &variant::CHANDY_LAMPORT.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::METHOD.key, setting::Method::Markers.id())],
        model: RecoveryModel,
    },
    &VariantRow {
        info: &variant::MESSAGE_LOG.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::METHOD.key, setting::Method::Log.id())],
        model: RecoveryModel,
    },
    &VariantRow {
        info: &variant::INDEPENDENT.naive(DOMINO_RUN, ASSUMPTIONS, CLAIMS),
        preset: &[(DISABLED_RULES_KEY, "together")],
        model: RecoveryModel,
    },
    &VariantRow {
        info: &variant::HALF_RESTORED.naive(ORPHAN_RUN, ASSUMPTIONS, CLAIMS),
        preset: &[(DISABLED_RULES_KEY, "undo-orphans")],
        model: RecoveryModel,
    },
];

const MAX_COMMANDS: u64 = 1_000_000;
const MAX_AMOUNT: u64 = 100;

const AMOUNT: Argument =
    argument::AMOUNT.argument(ArgumentKind::Number { min: 1, max: MAX_AMOUNT, default: 20 });
const FROM: Argument = argument::FROM.argument(ArgumentKind::Server);

const COMMANDS: &[CommandSchema] = &[
    command::TRANSFER
        .targeting(CommandTarget::Client, &[FROM, argument::TO.argument(ArgumentKind::Server), AMOUNT]),
    command::WITHDRAW.targeting(CommandTarget::Client, &[FROM, AMOUNT]),
];

fn parse_command(tokens: &[&str]) -> Result<Order, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::TRANSFER => {
            Order::Transfer { from: parsed.node(0), to: parsed.node(1), amount: parsed.number(2) as u32 }
        }
        _ => Order::Withdraw { from: parsed.node(0), amount: parsed.number(1) as u32 },
    })
}

/// Generates a transfer of 10, 20 or 30 between two random branches.
fn next_command(params: &Params, _: NodeId, _: u64, env: &mut dyn Environment) -> Order {
    let branches = u32::from(params.branches.max(2));
    let from = env.choose("from", branches);
    let to = (from + 1 + env.choose("to", branches - 1)) % branches;
    let amount = 10 + 10 * env.choose("amount", 3);
    let server = |index: u32| NodeId::server(index as u16 + 1);
    Order::Transfer { from: server(from), to: server(to), amount }
}

impl LabModel for RecoveryModel {
    type Machine = RecoveryNode;
    type History = Timelines;

    const FORMATTERS: Formatters<RecoveryNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<RecoveryNode> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::BRANCHES.number(2..=6, u64::from(defaults.branches)),
            setting::METHOD.choice(),
            setting::CLIENTS.number(0..=4, 3),
            setting::COMMANDS.number(0..=MAX_COMMANDS, MAX_COMMANDS),
            setting::INTERVAL_US.micros(defaults.interval_us),
            setting::PATIENCE_US.micros(defaults.timeout_us),
            setting::THINK_US.range((20_000, 60_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<RecoveryNode> {
        let branches = settings.number(setting::BRANCHES) as u16;
        let params = Params {
            without: settings.disabled_rule_mask(),
            method: match settings.choice(setting::METHOD) {
                setting::Method::Markers => CheckpointMethod::Markers,
                setting::Method::Log => CheckpointMethod::Log,
                _ => CheckpointMethod::TwoPhase,
            },
            branches,
            interval_us: settings.number(setting::INTERVAL_US),
            timeout_us: settings.number(setting::PATIENCE_US),
        };
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.number(setting::COMMANDS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&[(branches, 0)], settings.number(setting::CLIENTS) as u16, machine)
    }

    /// Returns enough time to retry a lost command, receive its response and complete a rollback.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let wait_us =
            settings.number(setting::INTERVAL_US).saturating_add(settings.number(setting::PATIENCE_US));
        wait_us.saturating_mul(8)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn conserved_quantity(&self, node: Node<'_>) -> Option<ConservedQuantity> {
        state::conserved_quantity(node)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(world, node, lang)
    }

    fn draw(&self, world: World<'_>, history: &Timelines, diagram: &mut Diagram<'_>) {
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
        let is_free = |node: &Node<'_>| matches!(node.machine(), Some(RecoveryNode::Client(client)) if client.queue.is_empty());
        let client = world.clients().find(is_free).or_else(|| world.clients().next()).map(|node| node.id);
        let balance = |node: &Node<'_>| state::branch(*node).map_or(0, |branch| branch.account.balance);
        let from =
            world.servers().min_by_key(|node| u32::MAX - balance(node)).map_or(1, |node| node.id.number());
        let transfer =
            format!("transfer.n{from}.n{}.20", usize::from(from) % world.servers().len().max(1) + 1);
        // A sender with unsaved transfers is the branch whose crash, or checkpoint, affects the others.
        let sender = world.servers().find(|&node| state::has_unsaved_transfer(node));
        let running = sender.or_else(|| world.servers().find(|&node| state::branch(node).is_some()));
        let checkpoint = sender.into_iter().chain(world.servers()).find_map(|node| {
            let index = node.timers().position(|timer| node.timer_name(timer) == "checkpoint")?;
            Some(Action::Fire { node: node.id, index: u32::try_from(index).ok()? })
        });
        vec![
            Control::command(strings::CONTROL_TRANSFER, &world, client, &transfer),
            Control::button(strings::CONTROL_CHECKPOINT, checkpoint),
            Control::crash(strings::CONTROL_CRASH, &world, running.map(|node| node.id)),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_appearance::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        node_appearance::epoch_label(epoch)
    }
}
