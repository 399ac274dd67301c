//! The model: each challenge's settings, cluster and commands.

use std::sync::Arc;

use faultscope_lab::coding_task::{CodingTask, HandlerCall};
use faultscope_lab::prelude::*;
use faultscope_sandbox::Program;
use faultscope_sim::{ClientWorkload, SERVICE_ROLE};

use super::properties::gossip_glomers::{efficiency_test, is_maelstrom};
use super::protocol::kafka::Offsets;
use super::protocol::maelstrom::{gate, next_request};
use super::protocol::server::Call;
use super::protocol::service::ServiceKind;
use super::protocol::setup::SETUP_CLIENT;
use super::protocol::transactions::Plan;
use super::protocol::{Challenge, Operation, Params, PlaygroundNode, Request, abbreviate, parse_body};
use super::strings::command::Parsed;
use super::strings::{command, setting};
use super::{World, properties};

pub(super) struct ChallengeModel {
    pub(super) challenge: Challenge,
    pub(super) task: &'static CodingTask,
    pub(super) commands: &'static [CommandSchema],
    pub(super) parse_command: fn(&[&str]) -> Result<Request, ParseCommandError>,
}

/// Parses one of a challenge's commands.
pub(super) fn parse(commands: &[CommandSchema], words: &[&str]) -> Result<Request, ParseCommandError> {
    let (server, operation) = match command::parse(commands, words)? {
        Parsed::Echo { server } => (server, Operation::Echo),
        Parsed::Generate { server } => (server, Operation::Generate),
        Parsed::Regenerate { server } => (server, Operation::GenerateAfterRestart),
        Parsed::Broadcast { server } => (server, Operation::Broadcast),
        Parsed::Add { server, delta } => (server, Operation::Add { delta }),
        Parsed::Leader { server } => (server, Operation::GetLeader),
        Parsed::Read { server, key } => (server, Operation::ReadKey { key }),
        Parsed::ReadMessages { server } => (server, Operation::ReadMessages),
        Parsed::ReadCounter { server } => (server, Operation::ReadCounter),
        Parsed::ReadRegisters { server } => (server, Operation::Transaction { plan: Plan::read_all() }),
        Parsed::Write { server, key, value } => (server, Operation::Write { key, value }),
        Parsed::Cas { server, key, expected, value } => {
            (server, Operation::CompareAndSet { key, from: expected, to: value })
        }
        Parsed::Send { server, key } => (server, Operation::Send { key }),
        Parsed::Poll { server } => (server, Operation::Poll { offsets: Offsets::START }),
        Parsed::Consume { server } => (server, Operation::Consume),
        Parsed::List { server } => (server, Operation::ListOffsets),
        Parsed::Txn { server, key } => (server, Operation::Transaction { plan: Plan::update(key) }),
    };
    Ok(Request { server, operation })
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
    let message = |src: &str, body: &str| {
        // Parsing changes how some numbers are written, so it is avoided where nothing is hidden.
        let visible = body.contains(r#""_"#).then(|| parse_body(body).to_string());
        format!(r#"{{"src":"{src}","body":{}}}"#, abbreviate(visible.as_deref().unwrap_or(body), 400))
    };
    let argument = match &server.call {
        Call::Init => String::new(),
        Call::Topology => r#"{"body":{"type":"topology",…}}"#.to_owned(),
        Call::Setup(body) => message(SETUP_CLIENT, body),
        Call::OnMessage(from, body) => message(&params.name_of(*from), body),
        Call::OnTimer(_) if params.program.uses_stdio() => String::new(),
        Call::OnTimer(name) => name.to_string(),
    };
    Some(HandlerCall {
        node,
        handler: server.call.handler(params.program.uses_stdio()),
        argument,
        log: server.log.iter().map(ToString::to_string).collect(),
        error: server.failure().map(|failure| (properties::failure::describe(failure, lang), failure.line)),
    })
}

impl ChallengeModel {
    fn params(&self, settings: &Settings) -> Params {
        let servers = settings.read(setting::SERVERS);
        let program = settings
            .binary_digest()
            .map_or_else(|| Program::new(&self.task.source(settings)), Program::binary);
        Params {
            challenge: self.challenge,
            services: ServiceKind::offered(self.challenge, &program, is_maelstrom(settings)),
            program,
            servers,
            update_window: settings
                .read_offered(setting::UPDATE_WINDOW)
                .filter(|_| self.has_update_window(settings))
                .unwrap_or(0),
            timeout_us: settings.read(setting::TIMEOUT_US),
            is_maelstrom: is_maelstrom(settings),
            rate: settings.read(setting::RATE),
            part: settings.read(setting::PART),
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
        setting::all()
            .only_if(self.challenge.is_gossip_glomers(), &[setting::UPDATE_WINDOW.key])
            .only_if(efficiency_test(self.challenge).is_some(), &[setting::RATE.key])
            .only_if(self.challenge == Challenge::Transactions, &[setting::CONSISTENCY.key])
            .only_if(self.challenge == Challenge::Raft, &[setting::PART.key])
            .only_if(self.challenge != Challenge::Raft, &[setting::CONVENTIONS.key])
            .with_engine((10_000, 30_000), (1_000, 3_000))
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.commands
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<PlaygroundNode> {
        let params = self.params(settings);
        let groups = [(params.servers, 0), (params.services.len() as u16, SERVICE_ROLE)];
        let requests = if settings.read(setting::AUTOMATIC) { u64::MAX } else { 0 };
        let workload = Some(ClientWorkload {
            gate: (params.is_maelstrom || params.rate > 0).then_some(gate),
            is_colocated: params.rate > 0,
            ..settings.workload(10_000..100_000, setting::THINK_US, requests, next_request)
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
            false => properties::all(&self.params(settings), model),
        };
        // Without the clients' own requests, liveness has no obligation to meet.
        for property in &mut properties {
            property.had_obligation &=
                settings.read(setting::CLIENTS) > 0 && settings.read(setting::AUTOMATIC);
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
