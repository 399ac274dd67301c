//! The model: each challenge's settings, cluster and commands.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::coding_task::{CodingTask, HandlerCall, Probe};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{CommandSchema, ParsedCommand, Setting, Settings, engine_settings};
use faultscope_sandbox::Program;
use faultscope_sim::{ClientWorkload, ParseCommandError, Property, SERVICE_ROLE, StepKind, TypedFactory};

use super::properties::gossip_glomers::is_maelstrom;
use super::protocol::client::{KEY_LIFETIME_US, MAX_VALUE};
use super::protocol::kafka::{LOG_COUNT, Offsets};
use super::protocol::maelstrom::{gate, next_request};
use super::protocol::server::Call;
use super::protocol::service::ServiceKind;
use super::protocol::setup::SETUP_CLIENT;
use super::protocol::state_machine::PlaygroundNode;
use super::protocol::transactions::{Plan, REGISTER_COUNT};
use super::protocol::{Challenge, Operation, Params, Request, abbreviate};
use super::strings::{command_name, setting};
use super::{World, properties};

pub(super) struct ChallengeModel {
    pub(super) challenge: Challenge,
    pub(super) task: &'static CodingTask,
    pub(super) commands: &'static [CommandSchema],
    pub(super) parse_command: fn(&[&str]) -> Result<Request, ParseCommandError>,
}

/// Parses a command of a challenge.
pub(super) fn parse(
    challenge: Challenge,
    commands: &[CommandSchema],
    words: &[&str],
) -> Result<Request, ParseCommandError> {
    let parsed = ParsedCommand::parse(commands, words)?;
    let number = |index| parsed.number(index);
    let operation = match (parsed.name, challenge) {
        (command_name::ECHO, _) => Operation::Echo,
        (command_name::GENERATE, _) => Operation::Generate,
        (command_name::REGENERATE, _) => Operation::GenerateAfterRestart,
        (command_name::BROADCAST, _) => Operation::Broadcast,
        (command_name::ADD, _) => Operation::Add { delta: number(1) },
        (command_name::LEADER, _) => Operation::GetLeader,
        (command_name::WRITE, _) => Operation::Write { key: number(1), value: number(2) },
        (command_name::CAS, _) => Operation::CompareAndSet { key: number(1), from: number(2), to: number(3) },
        (command_name::SEND, _) => Operation::Send { key: number(1) },
        (command_name::POLL, _) => Operation::Poll { offsets: Offsets::START },
        (command_name::CONSUME, _) => Operation::Consume,
        (command_name::LIST, _) => Operation::ListOffsets,
        (command_name::TXN, _) => Operation::Transaction { plan: Plan::update(number(1)) },
        (_, Challenge::Transactions) => Operation::Transaction { plan: Plan::read_all() },
        (_, Challenge::Broadcast) => Operation::ReadMessages,
        (_, Challenge::Counter) => Operation::ReadCounter,
        _ => Operation::ReadKey { key: number(1) },
    };
    Ok(Request { server: parsed.node(0), operation })
}

/// Returns the words of the command for a request that a check adds to the workload.
pub(super) fn probe(challenge: Challenge, server: NodeId, at_us: u64, probe: Probe) -> Vec<String> {
    let key = at_us / KEY_LIFETIME_US;
    let (name, arguments) = match (challenge, probe) {
        (Challenge::Echo, _) => (command_name::ECHO, vec![]),
        (Challenge::UniqueIds, _) => (command_name::REGENERATE, vec![]),
        (Challenge::LeaderElection, _) => (command_name::LEADER, vec![]),
        (Challenge::Broadcast, Probe::Update) => (command_name::BROADCAST, vec![]),
        (Challenge::Counter, Probe::Update) => (command_name::ADD, vec![1]),
        (Challenge::Kafka, Probe::Update) => (command_name::SEND, vec![key % LOG_COUNT as u64]),
        (Challenge::Kafka, Probe::Query) => (command_name::POLL, vec![]),
        (Challenge::Transactions, Probe::Update) => (command_name::TXN, vec![key % REGISTER_COUNT as u64]),
        (Challenge::Broadcast | Challenge::Counter | Challenge::Transactions, Probe::Query) => {
            (command_name::READ, vec![])
        }
        (Challenge::KeyValue, Probe::Update) => {
            (command_name::WRITE, vec![key, 1 + at_us % u64::from(MAX_VALUE)])
        }
        (Challenge::KeyValue, Probe::Query) => (command_name::READ, vec![key]),
    };
    [name.to_owned(), server.to_string()].into_iter().chain(arguments.iter().map(u64::to_string)).collect()
}

pub(super) fn handler_call(
    world: &faultscope_sim::World,
    step: &faultscope_sim::Step,
    lang: Lang,
) -> Option<HandlerCall> {
    let world = World::from(world);
    let servers = || world.servers().filter_map(|node| Some((node.id, node.machine()?.server()?)));
    let runs_handler =
        matches!(step.kind, StepKind::Boot | StepKind::Restart | StepKind::Deliver | StepKind::Timer);
    let current = servers().find(|(id, _)| runs_handler && step.node == Some(*id));
    let (node, server) = current.or_else(|| servers().find(|(_, server)| server.failure().is_some()))?;
    let params = world.params()?;
    let message = |src: &str, body| format!(r#"{{"src":"{src}","body":{}}}"#, abbreviate(body, 400));
    let argument = match &server.call {
        Call::Init => String::new(),
        Call::Topology => r#"{"body":{"type":"topology",…}}"#.to_owned(),
        Call::Setup(body) => message(SETUP_CLIENT, body),
        Call::OnMessage(from, body) => message(&params.name_of(*from), body),
        Call::OnTimer(_) if params.program.is_binary() => String::new(),
        Call::OnTimer(name) => name.to_string(),
    };
    Some(HandlerCall {
        node,
        handler: server.call.handler(params.program.is_binary()),
        argument,
        log: server.log.iter().map(ToString::to_string).collect(),
        error: server.failure().map(|failure| (properties::failure::describe(failure, lang), failure.line)),
    })
}

impl ChallengeModel {
    fn params(&self, settings: &Settings) -> Params {
        let servers = settings.read(setting::SERVERS);
        let source = settings.binary_digest().is_none().then(|| self.task.source(settings));
        let services = ServiceKind::offered(self.challenge, source.as_deref());
        Params {
            challenge: self.challenge,
            program: settings
                .binary_digest()
                .map_or_else(|| Program::new(&self.task.source(settings)), Program::binary),
            servers,
            services,
            update_window: settings
                .read_offered(setting::UPDATE_WINDOW)
                .filter(|_| self.has_update_window(settings))
                .unwrap_or(0),
            timeout_us: settings.read(setting::TIMEOUT_US),
            is_maelstrom: is_maelstrom(settings),
            rate: settings.read(setting::RATE),
        }
    }

    /// Returns whether updates stop after a while, because the workload is finite or the replicas must converge.
    fn has_update_window(&self, settings: &Settings) -> bool {
        is_maelstrom(settings)
            || matches!(
                self.challenge,
                Challenge::Broadcast | Challenge::Counter | Challenge::Kafka | Challenge::Transactions
            )
    }
}

impl LabModel for ChallengeModel {
    type Machine = PlaygroundNode;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::CODE.schema(),
            setting::CONVENTIONS.schema(),
            setting::SERVERS.schema(),
            setting::CLIENTS.schema(),
            setting::THINK_US.schema(),
            setting::TIMEOUT_US.schema(),
        ];
        if self.challenge.is_gossip_glomers() {
            settings.push(setting::UPDATE_WINDOW.schema());
        }
        settings.extend(self.task.efficiency.map(|_| setting::RATE.schema()));
        if self.challenge == Challenge::Transactions {
            settings.push(setting::CONSISTENCY.schema());
        }
        settings.extend(engine_settings((10_000, 30_000), (1_000, 3_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.commands
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<PlaygroundNode> {
        let params = self.params(settings);
        let groups = [(params.servers, 0), (params.services.len() as u16, SERVICE_ROLE)];
        let workload = Some(ClientWorkload {
            gate: (params.is_maelstrom || params.rate > 0).then_some(gate),
            is_colocated: params.rate > 0,
            ..settings.workload(10_000..100_000, setting::THINK_US, u64::MAX, next_request)
        });
        let factory = TypedFactory { params: Arc::new(params), workload, parse_command: self.parse_command };
        ClusterSpec::new(&groups, settings.read(setting::CLIENTS), factory)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        let model = settings.read_offered(setting::CONSISTENCY.into());
        let mut properties = match is_maelstrom(settings) {
            true => {
                properties::maelstrom::all(&self.params(settings), settings.read(setting::CLIENTS), model)
            }
            false => properties::all(self.challenge, model),
        };
        // Without clients there are no requests, so liveness has no obligation to meet.
        for property in &mut properties {
            property.had_obligation &= settings.read(setting::CLIENTS) > 0;
        }
        properties
    }

    fn coding_task(&self) -> Option<&'static CodingTask> {
        Some(self.task)
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        let is_unused = key == setting::UPDATE_WINDOW.key && !self.has_update_window(settings);
        is_unused.then(|| setting::CONVENTIONS.schema().key)
    }

    fn step_cost(&self, settings: &Settings) -> u32 {
        if settings.binary_digest().is_some() { 400 } else { 32 }
    }
}
