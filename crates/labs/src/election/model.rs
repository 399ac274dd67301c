//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::coordination;
use faultscope_protocol::election::{
    Command, Election, PARENT_PATH, PARTICIPANT, Params, RingOrder, Rule, SWITCHABLE_WITH_SERVICE, StartMode,
    Variant as Algorithm,
};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::properties;
use super::strings::{command, setting};

/// The model of the election lab.
pub(super) struct ElectionModel {
    pub(super) algorithm: Algorithm,
}

static ELECT: &[CommandSchema] = &[command::ELECT.targeting(CommandTarget::Role(PARTICIPANT), &[])];

fn parse_command(tokens: &[&str]) -> Result<Command, ParseCommandError> {
    ParsedCommand::parse(ELECT, tokens).map(|_| Command::Elect)
}

impl LabModel for ElectionModel {
    type Machine = Election;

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

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.algorithm.uses_service(), self.params(settings).start == StartMode::Idle)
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
    pub(super) fn params(&self, settings: &Settings) -> Params {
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
