//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{
    CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_protocol::coordination;
use faultscope_protocol::election::{
    Command, Election, PARENT_PATH, PARTICIPANT, Params, Rule, SWITCHABLE_WITH_SERVICE, StartMode,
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
    let fifo = setting::FIFO.schema();
    for existing in engine.iter_mut().filter(|existing| existing.key == fifo.key) {
        *existing = fifo;
    }
}

impl ElectionModel {
    pub(super) fn params(&self, settings: &Settings) -> Params {
        let mut params = Params {
            variant: self.algorithm,
            without: settings.disabled_rule_mask(),
            participants: settings.read(setting::PARTICIPANTS),
            ..Params::default()
        };
        match self.algorithm {
            Algorithm::RandomMax => {
                params.numbers = settings.read(setting::NUMBERS);
                params.collect_us = settings.read(setting::COLLECT_US);
                apply_heartbeat_settings(&mut params, settings);
            }
            Algorithm::Bully => {
                params.start = settings.read(setting::START);
                params.answer_us = settings.read(setting::ANSWER_US);
                params.coordinator_us = settings.read(setting::COORDINATOR_US);
                apply_heartbeat_settings(&mut params, settings);
            }
            Algorithm::Ring => {
                params.start = settings.read(setting::RING_START);
                params.order = settings.read(setting::ORDER);
                apply_heartbeat_settings(&mut params, settings);
            }
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                params.service = Arc::new(service_params(params.participants, settings));
            }
        }
        params
    }

    fn algorithm_settings(&self) -> Vec<Setting> {
        let participants = if self.algorithm.uses_service() {
            setting::PARTICIPANTS.with_default(4)
        } else {
            setting::PARTICIPANTS
        };
        let mut settings = vec![participants.schema()];
        match self.algorithm {
            Algorithm::RandomMax => {
                settings.extend([setting::NUMBERS.schema(), setting::COLLECT_US.schema()]);
            }
            Algorithm::Bully => settings.extend([
                setting::START.schema(),
                setting::ANSWER_US.schema(),
                setting::COORDINATOR_US.schema(),
            ]),
            Algorithm::Ring => settings.extend([setting::RING_START.schema(), setting::ORDER.schema()]),
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                settings.extend(service_settings());
                return settings;
            }
        }
        settings.extend([setting::HEARTBEAT_US.schema(), setting::DETECT_US.schema()]);
        settings
    }
}

fn apply_heartbeat_settings(params: &mut Params, settings: &Settings) {
    params.heartbeat_us = settings.read(setting::HEARTBEAT_US);
    params.detect_us = settings.read(setting::DETECT_US);
}

fn service_params(participants: u16, settings: &Settings) -> coordination::Params {
    coordination::Params {
        without: settings.disabled_rule_mask().for_inner(Rule::SWITCHABLE),
        first: participants + 1,
        count: settings.read(setting::SERVICE_SERVERS),
        roots: &[PARENT_PATH],
        election_timeout_us: settings.read(setting::SERVICE_ELECTION_US),
        heartbeat_us: settings.read(setting::SERVICE_HEARTBEAT_US),
        session_timeout_us: settings.read(setting::SESSION_TIMEOUT_US),
        ping_us: settings.read(setting::PING_US),
        retry_us: settings.read(setting::RETRY_US),
        ..coordination::Params::default()
    }
}

fn service_settings() -> [Setting; 6] {
    [
        setting::SERVICE_SERVERS.schema(),
        setting::SESSION_TIMEOUT_US.schema(),
        setting::PING_US.schema(),
        setting::RETRY_US.schema(),
        setting::SERVICE_HEARTBEAT_US.schema(),
        setting::SERVICE_ELECTION_US.schema(),
    ]
}
