//! The failure detector variants: presets of one state machine. The naive ones disable a rule.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::detector::{Command, DetectionMethod, Member, Params, Rule, margin_us};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::strings::{self, command, setting, variant};
use super::{Node, World, appearance, monitor, properties, state};

/// The model of the failure detector.
pub(super) struct DetectorModel;

/// Every fault except disk loss is tolerated. There are no clients.
const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::WITHOUT_CLIENTS, max_down_percent: 100, other: &[strings::IN_TIME] };

const COMPLETENESS: &str = "completeness";
const ACCURACY: &str = "accuracy";
const RESTART_NOTICED: &str = "restart-noticed";
const FLAPPING_SEEN: &str = "flapping-seen";
const CLAIMS: &[&str] = &[COMPLETENESS, ACCURACY, RESTART_NOTICED];

/// A process hangs while its kernel accepts connections.
const HUNG_PROCESS_RUN: &str = "detector:tcp-check;r1;s1;@1182000do.n3.hang";
const DEAD_MEMBER_RUN: &str = "detector:send-only;r1;s1;@1182000crash.n3";
const EAGER_TIMEOUT_RUN: &str = "detector:eager;r1;s1";
/// n3 is up for one check in three.
pub(super) const FLAPPING_RUN: &str = "detector:n-in-a-row;r1;s1;latency_us=2000-2000;@1000000crash.n3;@1450000restart.n3;\
    @1600000crash.n3;@2050000restart.n3;@2200000crash.n3;@2650000restart.n3;@2800000crash.n3;@3250000restart.n3";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &HEARTBEAT,
    &VariantRow {
        info: &variant::PING.correct(ASSUMPTIONS, &[COMPLETENESS, ACCURACY, RESTART_NOTICED, FLAPPING_SEEN]),
        preset: "method=ping",
        model: DetectorModel,
    },
    &PHI,
    &SWIM,
    &VariantRow {
        info: &variant::EAGER.naive(EAGER_TIMEOUT_RUN, ASSUMPTIONS, &[ACCURACY]),
        preset: "timeout_us=202000;without=learn-timeout",
        model: DetectorModel,
    },
    &VariantRow {
        info: &variant::TCP_CHECK.naive(HUNG_PROCESS_RUN, ASSUMPTIONS, &[COMPLETENESS]),
        preset: "method=ping;without=process-answers",
        model: DetectorModel,
    },
    &VariantRow {
        info: &variant::N_IN_A_ROW.naive(FLAPPING_RUN, ASSUMPTIONS, &[FLAPPING_SEEN]),
        preset: "method=ping;without=count-all",
        model: DetectorModel,
    },
    &VariantRow {
        info: &variant::SEND_ONLY.naive(DEAD_MEMBER_RUN, ASSUMPTIONS, &[COMPLETENESS]),
        preset: "method=ping;without=await-ack",
        model: DetectorModel,
    },
    &monitor::SCRAPE,
    &monitor::BY_TRACE,
    &monitor::BY_SUSPICION,
    &monitor::BY_COUNT,
];

pub(super) static HEARTBEAT: VariantRow<DetectorModel> =
    VariantRow { info: &variant::HEARTBEAT.correct(ASSUMPTIONS, CLAIMS), preset: "", model: DetectorModel };
pub(super) static PHI: VariantRow<DetectorModel> = VariantRow {
    info: &variant::PHI.correct(ASSUMPTIONS, CLAIMS),
    preset: "method=phi",
    model: DetectorModel,
};
pub(super) static SWIM: VariantRow<DetectorModel> = VariantRow {
    info: &variant::SWIM.correct(ASSUMPTIONS, CLAIMS),
    preset: "method=swim;members=5",
    model: DetectorModel,
};

const COMMANDS: &[CommandSchema] = &[
    command::HANG.targeting(CommandTarget::Server, &[]),
    command::WAKE.targeting(CommandTarget::Server, &[]),
    command::UNPLUG.targeting(CommandTarget::Server, &[]),
    command::PLUG.targeting(CommandTarget::Server, &[]),
];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    Ok(match ParsedCommand::parse(COMMANDS, tokens)?.name {
        "hang" => Command::Hang,
        "wake" => Command::Wake,
        "unplug" => Command::Unplug,
        _ => Command::Plug,
    })
}

impl LabModel for DetectorModel {
    type Machine = Member;

    const FORMATTERS: Formatters<Member> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Member> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::METHOD.choice(),
            setting::MEMBERS.number(2..=100, 4),
            setting::INTERVAL_US.micros(defaults.interval_us),
            setting::TIMEOUT_US.micros(defaults.timeout_us),
            setting::ACK_US.micros(defaults.ack_us),
            setting::MISSES.number(1..=10, u64::from(defaults.misses)),
            setting::THRESHOLD.number(5..=200, u64::from(defaults.threshold)),
            setting::PAUSE_US.micros(defaults.pause_us).within(0..=10_000_000),
            setting::DEVIATION_US.micros(defaults.deviation_us),
            setting::LOOK_US.micros(defaults.tick_us),
            setting::HELPERS.number(0..=10, u64::from(defaults.indirect_probes)),
            setting::SUSPICION_US.micros(defaults.suspicion_us),
            setting::ALONE_US.micros(defaults.max_suspicion_us).within(1_000..=60_000_000),
            setting::GOSSIP_US.micros(defaults.gossip_us).within(0..=10_000_000),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 12_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Member> {
        let machine = TypedFactory { params: Arc::new(params(settings)), workload: None, parse_command };
        ClusterSpec::new(&[(settings.number("members") as u16, 0)], 0, machine)
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: strings::PATIENCE,
            holds: |settings| match settings.choice("method") {
                "heartbeat" => settings.number("timeout_us") > settings.number("interval_us"),
                // A burst can drive the estimated interval to zero, leaving only the pause and the margin.
                "phi" => {
                    let (min_latency_us, max_latency_us) = settings.range("latency_us");
                    let silence_us = settings.number("interval_us") + max_latency_us - min_latency_us;
                    let params = params(settings);
                    silence_us + params.tick_us
                        < params.pause_us + margin_us(params.threshold * 100, params.deviation_us)
                }
                _ => {
                    let ack_us = settings.number("ack_us");
                    ack_us > settings.round_trip_us() && settings.number("interval_us") > 2 * ack_us
                }
            },
        }]
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        appearance::appearance(world, node, lang)
    }

    /// Returns a full mesh.
    fn links(&self, world: World<'_>) -> Vec<(NodeId, NodeId)> {
        let ids: Vec<NodeId> = world.servers().map(|node| node.id).collect();
        let pairs = ids
            .iter()
            .enumerate()
            .flat_map(|(index, &id)| ids[..index].iter().map(move |&earlier| (earlier, id)));
        pairs.collect()
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::suspected_count(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("{epoch} ?")
    }
}

fn params(settings: &Settings) -> Params {
    let count = |key: &str| settings.number(key) as u32;
    Params {
        method: match settings.choice("method") {
            "ping" => DetectionMethod::Ping,
            "phi" => DetectionMethod::Phi,
            "swim" => DetectionMethod::Swim,
            _ => DetectionMethod::Heartbeat,
        },
        without: settings.disabled_rule_mask(),
        interval_us: settings.number("interval_us"),
        timeout_us: settings.number("timeout_us"),
        ack_us: settings.number("ack_us"),
        misses: count("misses"),
        threshold: count("threshold"),
        tick_us: settings.number("look_us"),
        deviation_us: settings.number("deviation_us"),
        pause_us: settings.number("pause_us"),
        indirect_probes: count("helpers"),
        suspicion_us: settings.number("suspicion_us"),
        max_suspicion_us: settings.number("alone_us"),
        gossip_us: settings.number("gossip_us"),
    }
}
