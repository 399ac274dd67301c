//! The election variants, with their algorithms, disabled rules, assumptions and settings.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::coordination;
use faultscope_protocol::election::{
    Command, Election, Message, PARENT_PATH, PARTICIPANT, Params, RingOrder, Rule, SWITCHABLE_WITH_SERVICE,
    StartMode, Variant as Algorithm,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::History;
use super::strings::{self, command, setting, variant};
use super::{Node, World, controls, diagram, node_appearance, properties, state};

/// The model of the election lab.
pub(super) struct ElectionModel {
    algorithm: Algorithm,
}

/// The tutorials state no assumptions.
const TUTORIAL_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 40,
    other: &[strings::NO_ASSUMPTIONS],
};

/// The bully algorithm needs accurate failure detection: a slow node leads to a second leader.
const BULLY_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::Clock],
    max_down_percent: 40,
    other: &[strings::SYNCHRONY, strings::NETWORK_WHOLE, strings::SILENT_IS_DEAD],
};

/// The ring tolerates only delays: one lost message or crashed node stalls the election.
const RING_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[
        FaultKind::Pause,
        FaultKind::Latency,
        FaultKind::SlowDisk,
        FaultKind::SlowProcessor,
        FaultKind::Clock,
    ],
    max_down_percent: 0,
    other: &[strings::LINKS_KEEP_ORDER, strings::NOBODY_CRASHES],
};

/// The coordination service tolerates every kind of fault.
const SERVICE_ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::MAJORITY_TALKS, strings::EPOCHS_CHECKED],
};

const FREQUENT_HEARTBEATS: SettingConstraint = SettingConstraint {
    description: strings::FREQUENT_HEARTBEATS,
    holds: |settings| {
        settings.number(setting::DETECT_US)
            > settings.number(setting::HEARTBEAT_US) + settings.round_trip_us()
    },
};

const BULLY_CONSTRAINTS: &[SettingConstraint] = &[
    FREQUENT_HEARTBEATS,
    SettingConstraint {
        description: strings::LONG_ANSWER_TIMEOUT,
        holds: |settings| settings.number(setting::ANSWER_US) > settings.round_trip_us(),
    },
];

const RING_CONSTRAINTS: &[SettingConstraint] = &[
    FREQUENT_HEARTBEATS,
    SettingConstraint {
        description: strings::LONG_RING_TIMEOUT,
        holds: |settings| {
            settings.number(setting::DETECT_US)
                > settings.number(setting::PARTICIPANTS) * settings.round_trip_us()
        },
    },
];

const SERVICE_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::FREQUENT_PINGS,
        // A client assumes that an acknowledged ping was sent a whole interval ago, and the next
        // acknowledgement takes another interval.
        holds: |settings| {
            settings.number(setting::SESSION_TIMEOUT_US)
                > 2 * settings.number(setting::PING_US) + 2 * settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::LONG_SERVICE_TIMEOUT,
        holds: |settings| {
            settings.range(setting::SERVICE_ELECTION_US).0
                > settings.number(setting::SERVICE_HEARTBEAT_US) + settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::RANDOM_SERVICE_TIMEOUT,
        holds: |settings| {
            settings.number(setting::SERVICE_SERVERS) == 1
                || settings.range(setting::SERVICE_ELECTION_US).1
                    - settings.range(setting::SERVICE_ELECTION_US).0
                    > settings.range(engine::LATENCY_US).1
        },
    },
];

const GUARANTEES: &[&str] = &["one-leader-an-epoch", "same-leader", "leader-elected"];
const SAFETY: &[&str] = &["one-leader-an-epoch", "same-leader"];

/// A fault-free run in which two of five nodes tie for the highest number.
pub(super) const TIE_RUN: &str = "election:random-max;r1;s1";

/// A fault-free run in which pairwise comparison elects several leaders.
pub(super) const PAIRWISE_RUN: &str = "election:random-pairwise;r1;s2";

/// A run that is partitioned from the start, so that each side elects a leader.
pub(super) const PARTITION_RUN: &str = "election:unique-max;r1;s1;@1000cut.n1_n2";

/// A fault-free run in which several candidates read "master" and become leader.
pub(super) const SINGLE_ZNODE_RUN: &str = "election:znode-same-word;r1;s1";

/// A run in which the leader's crash wakes every other candidate.
pub(super) const HERD_RUN: &str = "election:znode-herd;r1;s1;@1500000crash.n3";

pub(super) static BULLY: VariantRow<ElectionModel> = VariantRow {
    info: &variant::BULLY.correct(BULLY_ASSUMPTIONS, GUARANTEES),
    preset: &[],
    model: ElectionModel { algorithm: Algorithm::Bully },
};

pub(super) static RING: VariantRow<ElectionModel> = VariantRow {
    info: &variant::RING.correct(RING_ASSUMPTIONS, GUARANTEES),
    preset: &[],
    model: ElectionModel { algorithm: Algorithm::Ring },
};

pub(super) static ZNODE: VariantRow<ElectionModel> = VariantRow {
    info: &variant::ZNODE
        .correct(SERVICE_ASSUMPTIONS, &["one-leader-an-epoch", "same-leader", "leader-elected", "wakes-one"]),
    preset: &[],
    model: ElectionModel { algorithm: Algorithm::Znode },
};

pub(super) static RANDOM_MAX: VariantRow<ElectionModel> = VariantRow {
    info: &variant::RANDOM_MAX.naive(TIE_RUN, TUTORIAL_ASSUMPTIONS, SAFETY),
    preset: &[(DISABLED_RULES_KEY, "ties-by-id")],
    model: ElectionModel { algorithm: Algorithm::RandomMax },
};

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &BULLY,
    &RING,
    &ZNODE,
    &RANDOM_MAX,
    &VariantRow {
        info: &variant::RANDOM_PAIRWISE.naive(PAIRWISE_RUN, TUTORIAL_ASSUMPTIONS, SAFETY),
        preset: &[(DISABLED_RULES_KEY, "greatest-leads")],
        model: ElectionModel { algorithm: Algorithm::RandomMax },
    },
    &VariantRow {
        info: &variant::UNIQUE_MAX.naive(PARTITION_RUN, TUTORIAL_ASSUMPTIONS, SAFETY),
        preset: &[],
        model: ElectionModel { algorithm: Algorithm::RandomMax },
    },
    &VariantRow {
        info: &variant::ZNODE_SAME_WORD.naive(SINGLE_ZNODE_RUN, TUTORIAL_ASSUMPTIONS, SAFETY),
        preset: &[],
        model: ElectionModel { algorithm: Algorithm::ZnodeSameWord },
    },
    &VariantRow {
        info: &variant::ZNODE_HERD.naive(HERD_RUN, TUTORIAL_ASSUMPTIONS, &["wakes-one"]),
        preset: &[(DISABLED_RULES_KEY, "znode-watch")],
        model: ElectionModel { algorithm: Algorithm::Znode },
    },
];

static ELECT: &[CommandSchema] = &[command::ELECT.targeting(CommandTarget::Role(PARTICIPANT), &[])];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    ParsedCommand::parse(ELECT, tokens).map(|_| Command::Elect)
}

impl LabModel for ElectionModel {
    type Machine = Election;
    type History = History;

    const FORMATTERS: Formatters<Election> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Election> = state::state;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = self.algorithm_settings();
        let mut engine = engine_settings((5_000, 10_000), (1_000, 2_000));
        if self.algorithm == Algorithm::Ring {
            use_fifo_links(&mut engine);
        }
        let service = self.algorithm.uses_service();
        settings.push(disabled_rules_setting(if service {
            SWITCHABLE_WITH_SERVICE
        } else {
            Rule::SWITCHABLE
        }));
        settings.extend(engine);
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        if matches!(self.algorithm, Algorithm::Bully | Algorithm::Ring) { ELECT } else { &[] }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Election> {
        let params = self.params(settings);
        let servers = if self.algorithm.uses_service() { params.service.count } else { 0 };
        let roles = [(params.participants, PARTICIPANT), (servers, 0)];
        let factory = TypedFactory { params: Arc::new(params), workload: None, parse_command };
        ClusterSpec::new(&roles, 0, factory)
    }

    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let params = self.params(settings);
        let service = &params.service;
        let timeouts_us = [params.collect_us, params.detect_us, params.answer_us, params.coordinator_us]
            .iter()
            .sum::<u64>();
        let waits_us = if self.algorithm.uses_service() {
            service.session_timeout_us
                + service.election_timeout_us.1
                + service.ping_us
                + service.retry_us * 4
        } else {
            timeouts_us
                + settings.range(engine::LATENCY_US).1.saturating_mul(2 * u64::from(params.participants))
        };
        waits_us.saturating_mul(4).max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.algorithm {
            Algorithm::Bully => BULLY_CONSTRAINTS,
            Algorithm::Ring => RING_CONSTRAINTS,
            Algorithm::Znode | Algorithm::ZnodeSameWord => SERVICE_CONSTRAINTS,
            Algorithm::RandomMax => &[],
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.algorithm.uses_service(), self.params(settings).start == StartMode::Idle)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(node, lang)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.role() == PARTICIPANT { String::new() } else { strings::SERVER.get(lang).to_owned() }
    }

    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
        diagram::draw(self.algorithm, world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        (from, _): (NodeId, NodeId),
        message: &Message,
        _: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, from, message)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        controls::controls(self.algorithm, world)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        state::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        node_appearance::epoch_label(epoch)
    }
}

/// Replaces the simulator's message ordering setting with one for FIFO links.
fn use_fifo_links(engine: &mut [Setting]) {
    let fifo = setting::FIFO.choice();
    for existing in engine.iter_mut().filter(|existing| existing.key == fifo.key) {
        *existing = fifo;
    }
}

impl ElectionModel {
    fn params(&self, settings: &Settings) -> Params {
        let mut params = Params {
            variant: self.algorithm,
            without: settings.disabled_rule_mask(),
            participants: settings.number(setting::PARTICIPANTS) as u16,
            ..Params::default()
        };
        match self.algorithm {
            Algorithm::RandomMax => {
                params.numbers = settings.number(setting::NUMBERS) as u32;
                params.collect_us = settings.number(setting::COLLECT_US);
                apply_heartbeat_settings(&mut params, settings);
            }
            Algorithm::Bully => {
                params.start = start_mode(settings);
                params.answer_us = settings.number(setting::ANSWER_US);
                params.coordinator_us = settings.number(setting::COORDINATOR_US);
                apply_heartbeat_settings(&mut params, settings);
            }
            Algorithm::Ring => {
                params.start = start_mode(settings);
                params.order = match settings.choice(setting::ORDER) {
                    setting::Order::Ascending => RingOrder::Ascending,
                    setting::Order::Descending => RingOrder::Descending,
                    _ => RingOrder::Random,
                };
                apply_heartbeat_settings(&mut params, settings);
            }
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                params.service = Arc::new(service_params(params.participants, settings));
            }
        }
        params
    }

    fn algorithm_settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let nodes = if self.algorithm.uses_service() { 4 } else { 5 };
        let mut settings = vec![setting::PARTICIPANTS.number(1..=100, nodes)];
        match self.algorithm {
            Algorithm::RandomMax => settings.extend([
                setting::NUMBERS.number(1..=1_000_000, u64::from(defaults.numbers)),
                setting::COLLECT_US.micros(defaults.collect_us),
            ]),
            Algorithm::Bully => settings.extend([
                setting::START.choice(),
                setting::ANSWER_US.micros(defaults.answer_us),
                setting::COORDINATOR_US.micros(defaults.coordinator_us),
            ]),
            Algorithm::Ring => settings.extend([setting::RING_START.choice(), setting::ORDER.choice()]),
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                settings.extend(service_settings(&defaults.service));
                return settings;
            }
        }
        let detect_us = if self.algorithm == Algorithm::Ring { 1_000_000 } else { defaults.detect_us };
        settings.extend([
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::DETECT_US.micros(detect_us),
        ]);
        settings
    }
}

fn start_mode(settings: &Settings) -> StartMode {
    match settings.choice(setting::START) {
        setting::Start::Settled => StartMode::Settled,
        setting::Start::Idle => StartMode::Idle,
        _ => StartMode::Elect,
    }
}

fn apply_heartbeat_settings(params: &mut Params, settings: &Settings) {
    params.heartbeat_us = settings.number(setting::HEARTBEAT_US);
    params.detect_us = settings.number(setting::DETECT_US);
}

fn service_params(participants: u16, settings: &Settings) -> coordination::Params {
    coordination::Params {
        without: settings.disabled_rule_mask().for_inner(Rule::SWITCHABLE),
        first: participants + 1,
        count: settings.number(setting::SERVICE_SERVERS) as u16,
        roots: &[PARENT_PATH],
        election_timeout_us: settings.range(setting::SERVICE_ELECTION_US),
        heartbeat_us: settings.number(setting::SERVICE_HEARTBEAT_US),
        session_timeout_us: settings.number(setting::SESSION_TIMEOUT_US),
        ping_us: settings.number(setting::PING_US),
        retry_us: settings.number(setting::RETRY_US),
        ..coordination::Params::default()
    }
}

fn service_settings(defaults: &coordination::Params) -> [Setting; 6] {
    [
        setting::SERVICE_SERVERS.number(1..=7, u64::from(defaults.count)),
        setting::SESSION_TIMEOUT_US.micros(defaults.session_timeout_us),
        setting::PING_US.micros(defaults.ping_us),
        setting::RETRY_US.micros(defaults.retry_us),
        setting::SERVICE_HEARTBEAT_US.micros(defaults.heartbeat_us),
        setting::SERVICE_ELECTION_US.range(defaults.election_timeout_us),
    ]
}
