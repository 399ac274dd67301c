//! The Paxos variants and their client workload. Each naive variant disables one rule.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::paxos::{
    ACCEPTOR, Backoff, Command, LEARNER, Message, PROPOSER, Params, Paxos, Rule,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, Status, TypedFactory};

use super::diagram_history::PaxosHistory;
use super::multi::MULTI_PAXOS;
use super::strings::{self, argument, command, setting, variant};
use super::{Node, World, controls, diagram_source, node_appearance, properties, state};

/// The model of single-decree Paxos.
struct PaxosModel;

/// Paxos is safe under every fault of the crash-recovery model.
pub(super) const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::NO_FALSE_MESSAGES],
};

/// Returns a stall reason if no majority of acceptors is running.
pub(super) fn stall_reason(world: &faultscope_sim::World) -> Option<StallReason> {
    let acceptors = || world.servers().filter(|node| node.role() == ACCEPTOR);
    let up = acceptors().filter(|node| node.status == Status::Up).count();
    let total = acceptors().count();
    (up * 2 <= total).then(|| StallReason::new(strings::TOO_FEW, &[("up", &up), ("all", &total)]))
}

/// The timing requirement, needed for liveness but not for safety.
pub(super) const PHASE_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::TIMING,
    holds: |settings| settings.number(setting::PHASE_TIMEOUT_US) > settings.round_trip_us(),
};
/// Duelling proposers can pre-empt each other forever (Lamport 2001, section 2.4).
const RANDOM_BACKOFF: SettingConstraint = SettingConstraint {
    description: strings::RANDOM_BACKOFF,
    holds: |settings| {
        settings.number(setting::PROPOSERS) == 1
            || settings.choice(setting::BACKOFF) == setting::Backoff::Random
                && settings.range(setting::BACKOFF_US).0 < settings.range(setting::BACKOFF_US).1
    },
};

/// A run in which n3 and n4 choose 7, n4 forgets it in a crash, and n4 and n5 then choose 8.
pub(super) const FORGETFUL_ACCEPTOR_RUN: &str = "paxos:forgetful-acceptor;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;\
    @1000do.n1.propose.1.7;@1500cut.n5;@60000crash.n4;@70000restart.n4;@80000heal;@81000cut.n3;\
    @90000do.n2.propose.1.8;@200000heal";

/// A run in which n3 accepts 7 in ballot 1.n1, n5 accepts 8 in 1.n2, and n4 accepts 7 in 2.n1. n1 wrongly
/// learns 7, and 8 is then chosen.
pub(super) const CROSS_BALLOT_COUNT_RUN: &str = "paxos:counts-across-ballots;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;\
    phase_timeout_us=100000;backoff_us=10000-10000;@1000do.n1.propose.1.7;@25000cut.n4;@25001cut.n5;@35000heal;\
    @41000do.n2.propose.1.8;@41001cut.n3;@65000cut.n4;@75000heal;@135000cut.n5;@153000cut.n3;@172000heal;\
    @172001cut.n4";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &VariantRow {
        info: &variant::SINGLE.correct(
            ASSUMPTIONS,
            &["agreement", "validity", "learned-is-chosen", "promise-kept", "value-learned"],
        ),
        preset: &[],
        model: PaxosModel,
    },
    &MULTI_PAXOS,
    &VariantRow {
        info: &variant::FORGETFUL_ACCEPTOR.naive(
            FORGETFUL_ACCEPTOR_RUN,
            ASSUMPTIONS,
            &["agreement", "promise-kept"],
        ),
        preset: &[(DISABLED_RULES_KEY, "stable-storage")],
        model: PaxosModel,
    },
    &VariantRow {
        info: &variant::IGNORES_ACCEPTED.naive("paxos:ignores-accepted;r1;s0", ASSUMPTIONS, &["agreement"]),
        preset: &[(DISABLED_RULES_KEY, "phase-2a-bound")],
        model: PaxosModel,
    },
    &VariantRow {
        info: &variant::COUNTS_ACROSS_BALLOTS.naive(
            CROSS_BALLOT_COUNT_RUN,
            ASSUMPTIONS,
            &["learned-is-chosen"],
        ),
        preset: &[(DISABLED_RULES_KEY, "chosen")],
        model: PaxosModel,
    },
];

/// The highest instance that a command accepts.
pub(super) const MAX_INSTANCE: u64 = 1_000_000;
/// The highest value that a command accepts.
const MAX_VALUE: u64 = 9_999_999;

const ARGUMENTS: &[Argument] = &[
    argument::INSTANCE.argument(ArgumentKind::Number { min: 1, max: MAX_INSTANCE, default: 1 }),
    argument::VALUE.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 7 }),
];

const PROPOSE: CommandSchema = command::PROPOSE.targeting(CommandTarget::Role(PROPOSER), ARGUMENTS);

/// The propose command, listed once for clients and once for proposers with different titles.
const COMMANDS: &[CommandSchema] = &[
    CommandSchema { title: strings::PROPOSE_THROUGH_CLIENT, target: CommandTarget::Client, ..PROPOSE },
    PROPOSE,
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, tokens)?;
    Ok(Command::Propose { instance: parsed.number(0), value: parsed.number(1) as u32 })
}

/// Generates the workload: each client proposes its own distinct values for successive instances.
fn next_command(_: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let value = number % (MAX_VALUE / 10) * 10 + u64::from(client.number());
    Command::Propose { instance: number + 1, value: value as u32 }
}

impl LabModel for PaxosModel {
    type Machine = Paxos;
    type History = PaxosHistory;

    const FORMATTERS: Formatters<Paxos> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Paxos> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::PROPOSERS.number(1..=state::MAX_PROPOSERS, 2),
            setting::ACCEPTORS.number(1..=7, 3),
            setting::LEARNERS.number(0..=3, 1),
            setting::CLIENTS.number(0..=3, 2),
            setting::PROPOSALS.number(0..=MAX_INSTANCE, MAX_INSTANCE),
            setting::PHASE_TIMEOUT_US.micros(defaults.phase_timeout_us),
            setting::BACKOFF.choice(),
            setting::BACKOFF_US.range(defaults.backoff_us),
            setting::QUERY_US.micros(defaults.query_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((5_000, 25_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((5_000, 10_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Paxos> {
        let params = build_params(settings);
        let roles = [(params.proposers, PROPOSER), (params.acceptors, ACCEPTOR), (params.learners, LEARNER)];
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.number(setting::PROPOSALS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(&roles, settings.number(setting::CLIENTS) as u16, factory)
    }

    /// Allows twice the progress timeout, because an attempt started before the faults healed may already be
    /// overdue.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let waits_us = settings
            .number(setting::CLIENT_RETRY_US)
            .max(settings.number(setting::QUERY_US))
            .saturating_mul(4);
        properties::progress_timeout_us(settings)
            .saturating_mul(2)
            .max(waits_us)
            .max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[PHASE_TIMEOUT, RANDOM_BACKOFF]
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        stall_reason(&world)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::role_name(&node, lang)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn draw(&self, world: World<'_>, history: &PaxosHistory, diagram: &mut Diagram<'_>) {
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
        controls::controls(world)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_appearance::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        state::epoch_label(epoch)
    }
}

fn build_params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        proposers: settings.number(setting::PROPOSERS) as u16,
        acceptors: settings.number(setting::ACCEPTORS) as u16,
        learners: settings.number(setting::LEARNERS) as u16,
        phase_timeout_us: settings.number(setting::PHASE_TIMEOUT_US),
        backoff: backoff_strategy(settings),
        backoff_us: settings.range(setting::BACKOFF_US),
        query_us: settings.number(setting::QUERY_US),
        client_retry_us: settings.number(setting::CLIENT_RETRY_US),
    }
}

/// Returns the backoff strategy selected in `settings`.
pub(super) fn backoff_strategy(settings: &Settings) -> Backoff {
    match settings.choice(setting::BACKOFF) {
        setting::Backoff::None => Backoff::None,
        setting::Backoff::Symmetric => Backoff::Symmetric,
        _ => Backoff::Random,
    }
}
