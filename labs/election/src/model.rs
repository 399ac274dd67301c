//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination;
use faultscope_protocol::election::{
    Election, PARENT_PATH, PARTICIPANT, Params, Rule, SWITCHABLE_WITH_SERVICE, StartMode,
    Variant as Algorithm,
};

use super::properties;
use super::strings::{command, setting};

/// The model of the election lab.
pub(super) struct ElectionModel {
    pub(super) algorithm: Algorithm,
}

impl LabModel for ElectionModel {
    type Machine = Election;

    fn settings(&self) -> Vec<Setting> {
        let (algorithm, uses_service) = (self.algorithm, self.algorithm.uses_service());
        let mut settings = setting::all()
            .only_if(algorithm == Algorithm::RandomMax, &[setting::NUMBERS.key, setting::COLLECT_US.key])
            .only_if(matches!(algorithm, Algorithm::Bully | Algorithm::Ring), &[setting::START.key])
            .only_if(algorithm == Algorithm::Bully, &[setting::ANSWER_US.key, setting::COORDINATOR_US.key])
            .only_if(algorithm == Algorithm::Ring, &[setting::ORDER.key])
            .only_if(!uses_service, &[setting::HEARTBEAT_US.key, setting::DETECT_US.key])
            .only_if(
                uses_service,
                &[setting::SERVICE_SERVERS.key, setting::SESSION_TIMEOUT_US.key, setting::PING_US.key],
            )
            .only_if(
                uses_service,
                &[setting::RETRY_US.key, setting::SERVICE_HEARTBEAT_US.key, setting::SERVICE_ELECTION_US.key],
            )
            .with_rules(if uses_service { SWITCHABLE_WITH_SERVICE } else { Rule::SWITCHABLE })
            .with_engine((5_000, 10_000), (1_000, 2_000));
        let replacements = match algorithm {
            Algorithm::RandomMax | Algorithm::Bully => Vec::new(),
            Algorithm::Ring => vec![setting::RING_START.schema(), setting::FIFO.schema()],
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                vec![setting::PARTICIPANTS.with_default(4).schema()]
            }
        };
        for setting in &mut settings {
            *setting = *replacements.iter().find(|other| other.key == setting.key).unwrap_or(setting);
        }
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        if matches!(self.algorithm, Algorithm::Bully | Algorithm::Ring) { command::ALL } else { &[] }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Election> {
        let params = self.params(settings);
        let servers = if self.algorithm.uses_service() { params.service.count } else { 0 };
        let roles = [(params.participants, PARTICIPANT), (servers, 0)];
        let factory = TypedFactory::new(params, command::parse_listed);
        ClusterSpec::new(&roles, 0, factory)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(self.algorithm.uses_service(), self.params(settings).start == StartMode::Idle)
    }
}

impl ElectionModel {
    pub(super) fn params(&self, settings: &Settings) -> Params {
        let mut params = Params { variant: self.algorithm, ..setting::params(settings) };
        if self.algorithm.uses_service() {
            params.service = Arc::new(service_params(params.participants, settings));
        }
        params
    }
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
