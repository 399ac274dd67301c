//! The `multi` variant: Multi-Paxos, a leader-based replicated log of reads and writes.
//!
//! It runs [`faultscope_protocol::paxos::multi`]. Log slots correspond to instances in the rest of the lab.

mod acceptance_tracker;
mod diagram_source;
mod node_appearance;
mod properties;
mod state;
mod strings;

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{ClusterSpec, Correctness, SettingConstraint};
use faultscope_protocol::paxos::multi::{Command, Message, MultiPaxosNode, Params, Phase, Rule, key_name};
use faultscope_protocol::paxos::{ACCEPTOR, LEARNER, PROPOSER};
use faultscope_sim::{ParseCommandError, Property, TypedFactory, TypedNode, TypedStep, TypedWorld};

use self::diagram_source::MultiPaxosHistory;
use self::strings::{argument, command, command_name, setting, variant};
use super::controls::{crash_acceptor, running};
use super::node_appearance::role_name;
use super::state::MAX_PROPOSERS;
use super::strings::setting as shared;
use super::variants::{ASSUMPTIONS, PHASE_TIMEOUT, backoff_strategy, stall_reason};

type World<'a> = TypedWorld<'a, MultiPaxosNode>;
type Node<'a> = TypedNode<'a, MultiPaxosNode>;
type Step<'a> = TypedStep<'a, MultiPaxosNode>;

/// The model of Multi-Paxos.
pub(super) struct MultiPaxosModel;

const GUARANTEES: &[&str] = &["agreement", "validity", "learned-is-chosen", "promise-kept", "linearizable"];

pub(super) static MULTI_PAXOS: VariantRow<MultiPaxosModel> = VariantRow {
    info: &variant::MULTI.correct(ASSUMPTIONS, GUARANTEES),
    preset: &[],
    model: MultiPaxosModel,
};

/// The keys of the replicated map.
const KEYS: &[&str] = &["x", "y", "z"];
/// The maximum number of commands per client.
const MAX_COMMANDS: u64 = 1_000_000;

const KEY: Argument = argument::KEY.argument(ArgumentKind::Choice(KEYS));

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(
        CommandTarget::Client,
        &[KEY, argument::VALUE.argument(ArgumentKind::Number { min: 0, max: 999, default: 7 })],
    ),
    command::READ.targeting(CommandTarget::Client, &[KEY]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write { key: parsed.number(0) as u8, value: parsed.number(1) as u32 },
        _ => Command::Read { key: parsed.number(0) as u8 },
    })
}

/// Generates the workload: two writes per read on average, each with a unique value.
fn next_command(_: &Params, client: NodeId, number: u64, env: &mut dyn Environment) -> Command {
    let key = env.choose("key", KEYS.len() as u32) as u8;
    match env.choose("command", 3) {
        0 => Command::Read { key },
        _ => Command::Write { key, value: (number * 10) as u32 + u32::from(client.number()) },
    }
}

impl LabModel for MultiPaxosModel {
    type Machine = MultiPaxosNode;
    type History = MultiPaxosHistory;

    const FORMATTERS: Formatters<MultiPaxosNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<MultiPaxosNode> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::PROPOSERS.number(1..=MAX_PROPOSERS, 2),
            shared::ACCEPTORS.number(1..=7, 3),
            shared::LEARNERS.number(0..=3, 1),
            setting::CLIENTS.number(0..=3, 2),
            setting::COMMANDS.number(0..=MAX_COMMANDS, MAX_COMMANDS),
            setting::PHASE_TIMEOUT_US.micros(defaults.phase_timeout_us),
            shared::BACKOFF.choice(),
            shared::BACKOFF_US.range(defaults.backoff_us),
            setting::ALIVE_US.micros(defaults.alive_us),
            setting::SUSPECT_US.micros(defaults.suspect_us),
            setting::QUERY_US.micros(defaults.query_us),
            shared::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((5_000, 25_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((5_000, 10_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<MultiPaxosNode> {
        let params = build_params(settings);
        let roles = [(params.proposers, PROPOSER), (params.acceptors, ACCEPTOR), (params.learners, LEARNER)];
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.number(setting::COMMANDS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, factory)
    }

    /// Allows twice the progress timeout, because a request made before the faults healed may already be
    /// overdue.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::progress_timeout_us(settings)
            .saturating_mul(2)
            .max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[
            PHASE_TIMEOUT,
            SettingConstraint {
                description: super::strings::FREQUENT_HEARTBEATS,
                holds: |settings| {
                    settings.number(setting::SUSPECT_US)
                        > settings.number(setting::ALIVE_US) + settings.round_trip_us()
                },
            },
        ]
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        stall_reason(&world)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        role_name(&node, lang)
    }

    fn draw(&self, world: World<'_>, history: &MultiPaxosHistory, diagram: &mut Diagram<'_>) {
        diagram_source::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        (_, to): (NodeId, NodeId),
        message: &Message,
        _: Lang,
    ) -> MessageStyle {
        diagram_source::message_style(world, to, message)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let leader = running(&world, PROPOSER).find_map(|id| match world.node(id)?.machine()? {
            MultiPaxosNode::Proposer(proposer) if proposer.phase == Phase::Leading => {
                Some((id, proposer.next_slot))
            }
            _ => None,
        });
        let write = format!("write.x.{}", leader.map_or(0, |(_, slot)| slot % 100));
        vec![
            Control::command(strings::SEND_WRITE, &world, world.clients().next().map(|node| node.id), &write),
            Control::crash(strings::CRASH_LEADER, &world, leader.map(|(id, _)| id)),
            crash_acceptor(&world),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_appearance::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        super::state::epoch_label(epoch)
    }
}

fn build_params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        proposers: settings.number(setting::PROPOSERS) as u16,
        acceptors: settings.number(shared::ACCEPTORS) as u16,
        learners: settings.number(shared::LEARNERS) as u16,
        phase_timeout_us: settings.number(setting::PHASE_TIMEOUT_US),
        backoff: backoff_strategy(settings),
        backoff_us: settings.range(shared::BACKOFF_US),
        alive_us: settings.number(setting::ALIVE_US),
        suspect_us: settings.number(setting::SUSPECT_US),
        query_us: settings.number(setting::QUERY_US),
        client_retry_us: settings.number(shared::CLIENT_RETRY_US),
    }
}
