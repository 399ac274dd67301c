//! The failover variants: automatic, manual, and two that each disable a rule.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::impact::{ImpactMeter, LostWrites};
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::failover::{
    Command, Failover, FailoverTrigger, Message, Params, Reply, Rule, SITE, SITES, WITNESS,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::History;
use super::strings::{self, command, command_name, setting, variant};
use super::{Node, Step, World, controls, diagram, node_appearance, properties, state};

/// The model of the failover protocol.
pub(super) struct FailoverModel;

/// Safety depends only on durable storage, not on the network or clocks.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_WITNESS],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[SettingConstraint {
    description: strings::TIMING,
    holds: |settings| {
        settings.number(setting::DETECT_US) > settings.number(setting::BEAT_US) + settings.round_trip_us()
    },
}];

/// Counterexample: write a1 has not been replicated when site 1 and its link fail.
pub(super) const LOST_WRITE_RUN: &str = "failover:active-passive-async;r1;s1;clients=1;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1.n2;@301000do.c1.write;@400000crash.z1;@401000heal";

/// Counterexample: only the link between the sites fails, and each site presumes that the other is down.
pub(super) const SPLIT_BRAIN_RUN: &str = "failover:two-sites;r1;s1;clients=2;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1.n2";

/// Automatic failover arbitrated by the witness.
pub(super) static WITH_WITNESS: VariantRow<FailoverModel> =
    VariantRow { info: &variant::WITNESS.correct(ASSUMPTIONS, CLAIMS), preset: &[], model: FailoverModel };

/// Asynchronous replication: the active site acknowledges before the standby has the write.
pub(super) static ASYNC: VariantRow<FailoverModel> = VariantRow {
    info: &variant::ACTIVE_PASSIVE_ASYNC.naive(LOST_WRITE_RUN, ASSUMPTIONS, &["acknowledged-survive"]),
    preset: &[(DISABLED_RULES_KEY, "both-sites")],
    model: FailoverModel,
};

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &WITH_WITNESS,
    &VariantRow {
        info: &variant::SYNC.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::DECIDER.key, setting::Decider::Person.id())],
        model: FailoverModel,
    },
    &ASYNC,
    &VariantRow {
        info: &variant::TWO_SITES.naive(
            SPLIT_BRAIN_RUN,
            ASSUMPTIONS,
            &["one-active", "acknowledged-survive"],
        ),
        preset: &[(DISABLED_RULES_KEY, "ask-witness")],
        model: FailoverModel,
    },
];

const CLAIMS: &[&str] = &["acknowledged-survive", "one-active", "in-sync"];

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(CommandTarget::Client, &[]),
    command::ACTIVATE.targeting(CommandTarget::Role(SITE), &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match ParsedCommand::parse(COMMANDS, tokens)?.name {
        command_name::WRITE => Command::Write,
        _ => Command::Activate,
    })
}

fn next_command(_: &Params, _: NodeId, _: u64, _: &mut dyn Environment) -> Command {
    Command::Write
}

impl LabModel for FailoverModel {
    type Machine = Failover;
    type History = History;

    const FORMATTERS: Formatters<Failover> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Failover> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::DECIDER.choice(),
            setting::CLIENTS.number(0..=3, 2),
            setting::OPERATIONS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((20_000, 60_000)),
            setting::BEAT_US.micros(defaults.heartbeat_us),
            setting::DETECT_US.micros(defaults.detect_us),
            setting::DECIDE_US.micros(defaults.decide_us),
            setting::START_US.micros(defaults.start_us),
            setting::TTL_US.micros(defaults.ttl_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        settings
    }

    /// Puts each site in its own zone and all other nodes in a third.
    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Failover> {
        let machine = TypedFactory {
            params: Arc::new(params(settings)),
            workload: Some(settings.workload(
                20_000..60_000,
                setting::THINK_US,
                settings.number(setting::OPERATIONS),
                next_command,
            )),
            parse_command,
        };
        let clients = settings.number(setting::CLIENTS) as u16;
        let mut cluster = ClusterSpec::new(&[(SITES.len() as u16, SITE), (1, WITNESS)], clients, machine);
        for node in &mut cluster.nodes {
            node.zone = SITES.iter().position(|site| *site == node.id).unwrap_or(SITES.len()) as u16;
        }
        cluster
    }

    /// Returns the time for the standby to take over and for clients to find it.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let phases =
            [setting::DETECT_US, setting::DETECT_US, setting::DECIDE_US, setting::START_US, setting::TTL_US];
        let failover_us: u64 = phases.into_iter().map(|phase| settings.number(phase)).sum();
        (failover_us + settings.number(setting::CLIENT_RETRY_US) * 5)
            .max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let Some((id, _)) = state::active_site(world) else {
            return Some(StallReason::new(strings::NONE_ACTIVE, &[]));
        };
        let awaited = state::blocking_peer(world, world.node(id)?)?;
        Some(StallReason::new(strings::WAITS_IN_VAIN, &[("active", &id), ("other", &awaited)]))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(LostWrites::new(
            |step| match Step::from(step).reply()? {
                Reply::Written { write } => Some(*write),
                _ => None,
            },
            |world| {
                let world = World::from(world);
                let log = state::log_of(world.node(state::latest_view(world)?.active)?)?;
                Some(log.iter().filter_map(|(_, record)| record.write).collect())
            },
        )))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(world, node.id, lang)
    }

    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        ends: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, ends, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        controls::controls(world)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::latest_view(world).map_or(0, |view| view.epoch.into())
    }

    fn epoch_label(&self, epoch: u64) -> String {
        state::format_epoch(epoch as u32)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        decider: if settings.choice(setting::DECIDER) == setting::Decider::Person {
            FailoverTrigger::Person
        } else {
            FailoverTrigger::Machine
        },
        heartbeat_us: settings.number(setting::BEAT_US),
        detect_us: settings.number(setting::DETECT_US),
        decide_us: settings.number(setting::DECIDE_US),
        start_us: settings.number(setting::START_US),
        ttl_us: settings.number(setting::TTL_US),
        client_retry_us: settings.number(setting::CLIENT_RETRY_US),
    }
}
