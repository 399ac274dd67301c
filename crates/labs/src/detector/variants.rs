//! The failure detector variants: presets of one state machine. The naive ones disable a rule.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand, Setting, SettingKey,
    Settings, disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{
    Assumptions, ClusterSpec, Correctness, LabFault, SettingConstraint, Variant,
};
use faultscope_protocol::detector::{Command, DetectionMethod, Member, Message, Params, Rule, margin_us};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::Observations;
use super::strings::{self, command, command_name, setting, variant};
use super::{Node, World, controls, diagram, monitor, node_appearance, properties, state};

/// The model of the failure detector.
pub(super) struct DetectorModel;

/// Every fault except disk loss is tolerated. There are no clients.
const ASSUMPTIONS: Assumptions =
    Assumptions { faults: &FaultKind::WITHOUT_CLIENTS, max_down_percent: 100, other: &[strings::IN_TIME] };

/// The timing requirements. Each applies only to the methods that it names.
const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::LONG_HEARTBEAT_TIMEOUT,
        holds: |settings| {
            settings.choice(setting::METHOD) != setting::Method::Heartbeat
                || settings.number(setting::TIMEOUT_US) > settings.number(setting::INTERVAL_US)
        },
    },
    SettingConstraint {
        description: strings::LONG_PHI_MARGIN,
        holds: |settings| {
            settings.choice(setting::METHOD) != setting::Method::Phi || phi_covers_interval(settings)
        },
    },
    SettingConstraint {
        description: strings::LONG_PING_TIMEOUT,
        holds: |settings| {
            !matches!(settings.choice(setting::METHOD), setting::Method::Ping | setting::Method::Swim)
                || settings.number(setting::ACK_US) > settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::LONG_PING_INTERVAL,
        holds: |settings| {
            settings.choice(setting::METHOD) != setting::Method::Ping
                || settings.number(setting::INTERVAL_US) > settings.number(setting::ACK_US)
        },
    },
    SettingConstraint {
        description: strings::LONG_SWIM_INTERVAL,
        holds: |settings| {
            settings.choice(setting::METHOD) != setting::Method::Swim
                || settings.number(setting::INTERVAL_US)
                    > settings.number(setting::ACK_US) + 2 * settings.round_trip_us()
        },
    },
];

const COMPLETENESS: &str = "completeness";
const ACCURACY: &str = "accuracy";
const RESTART_NOTICED: &str = "restart-noticed";
const FLAPPING_SEEN: &str = "flapping-seen";
const CLAIMS: &[&str] = &[COMPLETENESS, ACCURACY, RESTART_NOTICED];

/// Counterexample: a process hangs while its kernel accepts connections.
const HUNG_PROCESS_RUN: &str = "detector:tcp-check;r1;s1;@1182000do.n3.hang";
const DEAD_MEMBER_RUN: &str = "detector:send-only;r1;s1;@1182000crash.n3";
const EAGER_TIMEOUT_RUN: &str = "detector:eager;r1;s1";
/// Counterexample: n3 flaps, and is up for only one check in three.
pub(super) const FLAPPING_RUN: &str = "detector:n-in-a-row;r1;s1;latency_us=2000-2000;@1000000crash.n3;@1450000restart.n3;\
    @1600000crash.n3;@2050000restart.n3;@2200000crash.n3;@2650000restart.n3;@2800000crash.n3;@3250000restart.n3";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &HEARTBEAT,
    &VariantRow {
        info: &variant::PING.correct(ASSUMPTIONS, &[COMPLETENESS, ACCURACY, RESTART_NOTICED, FLAPPING_SEEN]),
        preset: &[(setting::METHOD.key, setting::Method::Ping.id())],
        model: DetectorModel,
    },
    &PHI,
    &SWIM,
    &VariantRow {
        info: &variant::EAGER.naive(EAGER_TIMEOUT_RUN, ASSUMPTIONS, &[ACCURACY]),
        preset: &[(setting::TIMEOUT_US.key, "202000"), (DISABLED_RULES_KEY, "learn-timeout")],
        model: DetectorModel,
    },
    &VariantRow {
        info: &variant::TCP_CHECK.naive(HUNG_PROCESS_RUN, ASSUMPTIONS, &[COMPLETENESS]),
        preset: &[(setting::METHOD.key, setting::Method::Ping.id()), (DISABLED_RULES_KEY, "process-answers")],
        model: DetectorModel,
    },
    &VariantRow {
        info: &variant::N_IN_A_ROW.naive(FLAPPING_RUN, ASSUMPTIONS, &[FLAPPING_SEEN]),
        preset: &[(setting::METHOD.key, setting::Method::Ping.id()), (DISABLED_RULES_KEY, "count-all")],
        model: DetectorModel,
    },
    &VariantRow {
        info: &variant::SEND_ONLY.naive(DEAD_MEMBER_RUN, ASSUMPTIONS, &[COMPLETENESS]),
        preset: &[(setting::METHOD.key, setting::Method::Ping.id()), (DISABLED_RULES_KEY, "await-ack")],
        model: DetectorModel,
    },
    &monitor::SCRAPE,
    &monitor::BY_TRACE,
    &monitor::BY_SUSPICION,
    &monitor::BY_COUNT,
];

pub(super) static HEARTBEAT: VariantRow<DetectorModel> =
    VariantRow { info: &variant::HEARTBEAT.correct(ASSUMPTIONS, CLAIMS), preset: &[], model: DetectorModel };
pub(super) static PHI: VariantRow<DetectorModel> = VariantRow {
    info: &variant::PHI.correct(ASSUMPTIONS, CLAIMS),
    preset: &[(setting::METHOD.key, setting::Method::Phi.id())],
    model: DetectorModel,
};
pub(super) static SWIM: VariantRow<DetectorModel> = VariantRow {
    info: &variant::SWIM.correct(ASSUMPTIONS, CLAIMS),
    preset: &[(setting::METHOD.key, setting::Method::Swim.id()), (setting::MEMBERS.key, "5")],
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
        command_name::HANG => Command::Hang,
        command_name::WAKE => Command::Wake,
        command_name::UNPLUG => Command::Unplug,
        _ => Command::Plug,
    })
}

impl LabModel for DetectorModel {
    type Machine = Member;
    type History = Observations;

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
            setting::PAUSE_US.micros(defaults.pause_us).within(0..=MAX_DURATION_US),
            setting::DEVIATION_US.micros(defaults.deviation_us),
            setting::LOOK_US.micros(defaults.tick_us),
            setting::HELPERS.number(0..=10, u64::from(defaults.indirect_probes)),
            setting::SUSPICION_US.micros(defaults.suspicion_us),
            setting::ALONE_US.micros(defaults.max_suspicion_us),
            setting::GOSSIP_US.micros(defaults.gossip_us).within(0..=MAX_DURATION_US),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 12_000), (0, 1_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Member> {
        let machine = TypedFactory { params: Arc::new(params(settings)), workload: None, parse_command };
        ClusterSpec::new(&[(settings.number(setting::MEMBERS) as u16, 0)], 0, machine)
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        SETTING_CONSTRAINTS
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        use setting::Method::{Heartbeat, Phi, Ping, Swim};
        let is_among = |keys: &[SettingKey<u64>]| keys.iter().any(|setting| setting.key == key);
        let methods: &[setting::Method] = match () {
            () if is_among(&[setting::TIMEOUT_US]) => &[Heartbeat],
            () if is_among(&[setting::ACK_US]) => &[Ping, Swim],
            () if is_among(&[setting::MISSES]) => &[Ping],
            () if is_among(&[
                setting::THRESHOLD,
                setting::PAUSE_US,
                setting::DEVIATION_US,
                setting::LOOK_US,
            ]) =>
            {
                &[Phi]
            }
            () if is_among(&[
                setting::HELPERS,
                setting::SUSPICION_US,
                setting::ALONE_US,
                setting::GOSSIP_US,
            ]) =>
            {
                &[Swim]
            }
            () => return None,
        };
        (!methods.contains(&settings.choice(setting::METHOD))).then_some(setting::METHOD.key)
    }

    fn lab_faults(&self, _: Node<'_>, _: &Settings) -> Vec<LabFault> {
        vec![
            LabFault::temporary(command_name::HANG, command_name::WAKE),
            LabFault::temporary(command_name::UNPLUG, command_name::PLUG),
        ]
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn draw(&self, world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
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

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::suspected_count(world)
    }

    fn may_change_epoch(&self, step: &faultscope_sim::Step) -> bool {
        state::may_change_suspicions(step)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        format!("{epoch} ?")
    }
}

/// Returns whether phi tolerates the silence between two heartbeats. A burst can drive the estimated interval to
/// zero, leaving only the pause and the margin.
fn phi_covers_interval(settings: &Settings) -> bool {
    let (min_latency_us, max_latency_us) = settings.range(engine::LATENCY_US);
    let params = params(settings);
    let silence_us = params.interval_us + max_latency_us - min_latency_us;
    silence_us + params.tick_us < params.pause_us + margin_us(params.threshold * 100, params.deviation_us)
}

fn params(settings: &Settings) -> Params {
    Params {
        method: match settings.choice(setting::METHOD) {
            setting::Method::Ping => DetectionMethod::Ping,
            setting::Method::Phi => DetectionMethod::Phi,
            setting::Method::Swim => DetectionMethod::Swim,
            _ => DetectionMethod::Heartbeat,
        },
        without: settings.disabled_rule_mask(),
        interval_us: settings.number(setting::INTERVAL_US),
        timeout_us: settings.number(setting::TIMEOUT_US),
        ack_us: settings.number(setting::ACK_US),
        misses: settings.number(setting::MISSES) as u32,
        threshold: settings.number(setting::THRESHOLD) as u32,
        tick_us: settings.number(setting::LOOK_US),
        deviation_us: settings.number(setting::DEVIATION_US),
        pause_us: settings.number(setting::PAUSE_US),
        indirect_probes: settings.number(setting::HELPERS) as u32,
        suspicion_us: settings.number(setting::SUSPICION_US),
        max_suspicion_us: settings.number(setting::ALONE_US),
        gossip_us: settings.number(setting::GOSSIP_US),
    }
}
