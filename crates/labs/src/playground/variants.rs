//! The six challenges, their settings and their commands.

use std::sync::Arc;

use faultscope_core::{Message as _, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::coding_task::{CodingTask, HandlerCall};
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_sandbox::Program;
use faultscope_sim::{FaultKind, ParseCommandError, Property, Status, StepKind, TypedFactory};
use serde_json::{Map, Value, json};

use super::client::{MAX_DELTA, MAX_VALUE, next_request};
use super::diagram_history::Observations;
use super::protocol::{Challenge, Message, Operation, Params, Reply, Request, abbreviate, parse_for_display};
use super::server::Call;
use super::state_machine::PlaygroundNode;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{LAB, Node, World, diagram, properties};

/// The least time that a program gets to recover after the last fault, in microseconds. It allows for retries and
/// election timeouts of a few seconds.
const RECOVERY_TIME_US: u64 = 8_000_000;

struct ChallengeModel {
    challenge: Challenge,
    task: &'static CodingTask,
    commands: &'static [CommandSchema],
    parse_command: fn(&[&str]) -> Result<Request, ParseCommandError>,
}

/// The fault model. It omits duplication, because clients send each request once and a duplicate would count as
/// a second request.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &[
        FaultKind::Crash,
        FaultKind::Pause,
        FaultKind::Partition,
        FaultKind::OneWayPartition,
        FaultKind::Loss,
        FaultKind::Latency,
        FaultKind::SlowDisk,
        FaultKind::Reordering,
        FaultKind::SlowProcessor,
    ],
    max_down_percent: 100,
    other: &[strings::DISK_SURVIVES],
};

const SERVER: Argument = argument::SERVER.argument(ArgumentKind::Server);
const KEY: Argument = argument::KEY.argument(ArgumentKind::Number { min: 0, max: 1_000, default: 0 });
const DELTA: Argument =
    argument::DELTA.argument(ArgumentKind::Number { min: 0, max: MAX_DELTA as u64, default: 1 });
const VALUE_KIND: ArgumentKind = ArgumentKind::Number { min: 1, max: MAX_VALUE as u64, default: 1 };
const VALUE: Argument = argument::VALUE.argument(VALUE_KIND);
const EXPECTED: Argument = argument::EXPECTED.argument(VALUE_KIND);

/// Parses a command of a challenge.
fn parse(
    challenge: Challenge,
    commands: &[CommandSchema],
    words: &[&str],
) -> Result<Request, ParseCommandError> {
    let parsed = ParsedCommand::parse(commands, words)?;
    let number = |index| parsed.number(index);
    let operation = match (parsed.name, challenge) {
        (command_name::ECHO, _) => Operation::Echo,
        (command_name::GENERATE, _) => Operation::Generate,
        (command_name::BROADCAST, _) => Operation::Broadcast,
        (command_name::ADD, _) => Operation::Add { delta: number(1) },
        (command_name::LEADER, _) => Operation::GetLeader,
        (command_name::WRITE, _) => Operation::Write { key: number(1), value: number(2) },
        (command_name::CAS, _) => Operation::CompareAndSet { key: number(1), from: number(2), to: number(3) },
        (_, Challenge::Broadcast) => Operation::ReadMessages,
        (_, Challenge::Counter) => Operation::ReadCounter,
        _ => Operation::ReadKey { key: number(1) },
    };
    Ok(Request { server: parsed.node(0), operation })
}

const fn task(
    statement: LocalizedText,
    messages: &'static str,
    [starter, solution]: [&'static str; 2],
) -> CodingTask {
    CodingTask { lab: &LAB, statement, messages, starter, solution, handler_call }
}

/// Defines a challenge's variant. Its programs are `programs/ID.starter.js` and `programs/ID.solution.js`.
macro_rules! challenge {
    (
        $challenge:ident, $strings:ident, $id:literal, $statement:ident, $messages:literal,
        claims: [$($claim:literal),*],
        commands: [$($command:ident($($argument:ident),*)),*],
        preset: $preset:expr $(,)?
    ) => {{
        const COMMANDS: &[CommandSchema] =
            &[$(command::$command.targeting(CommandTarget::Client, &[SERVER, $($argument),*])),*];
        static TASK: CodingTask = task(strings::$statement, $messages, [
            include_str!(concat!("programs/", $id, ".starter.js")),
            include_str!(concat!("programs/", $id, ".solution.js")),
        ]);
        &VariantRow {
            info: &variant::$strings.correct(ASSUMPTIONS, &["no-errors", "valid-replies", $($claim),*]),
            preset: $preset,
            model: ChallengeModel {
                challenge: Challenge::$challenge,
                task: &TASK,
                commands: COMMANDS,
                parse_command: |words| parse(Challenge::$challenge, COMMANDS, words),
            },
        }
    }};
}

/// All challenges, the easiest first.
pub(super) static ALL: &[&dyn Variant] = &[
    challenge!(
        Echo, ECHO, "echo", TASK_ECHO, "echo {echo} → echo_ok {echo}",
        claims: ["available", "responsive"],
        commands: [ECHO()],
        preset: &[],
    ),
    challenge!(
        UniqueIds, UNIQUE_IDS, "unique-ids", TASK_UNIQUE_IDS, "generate → generate_ok {id}",
        claims: ["available", "unique", "responsive"],
        commands: [GENERATE()],
        // Requests must sometimes arrive in the same millisecond, or timestamps would pass as ids.
        preset: &[(setting::CLIENTS.key, "3"), (setting::THINK_US.key, "10ms-60ms")],
    ),
    challenge!(
        Broadcast, BROADCAST, "broadcast", TASK_BROADCAST,
        "broadcast {message} → broadcast_ok\nread → read_ok {messages}\ntopology {topology: {n1: [\"n2\", …], …}}",
        claims: ["available", "integrity", "delivered"],
        commands: [BROADCAST(), READ()],
        preset: &[(setting::SERVERS.key, "5")],
    ),
    challenge!(
        Counter, G_COUNTER, "g-counter", TASK_G_COUNTER, "add {delta} → add_ok\nread → read_ok {value}",
        claims: ["available", "no-overcount", "converges"],
        commands: [ADD(DELTA), READ()],
        preset: &[],
    ),
    challenge!(
        LeaderElection, LEADER_ELECTION, "leader-election", TASK_LEADER_ELECTION, "leader → leader_ok {term, leader}",
        claims: ["available", "one-leader", "failover", "agreement"],
        commands: [LEADER()],
        preset: &[(setting::THINK_US.key, "20ms-80ms")],
    ),
    challenge!(
        KeyValue, LIN_KV, "lin-kv", TASK_LIN_KV,
        "read {key} → read_ok {value}\nwrite {key, value} → write_ok\ncas {key, from, to} → cas_ok\n… → error {code}",
        claims: ["linearizable", "progress"],
        commands: [WRITE(KEY, VALUE), READ(KEY), CAS(KEY, EXPECTED, VALUE)],
        preset: &[(setting::CLIENTS.key, "3"), (setting::THINK_US.key, "40ms-160ms")],
    ),
];

fn handler_call(world: &faultscope_sim::World, step: &faultscope_sim::Step) -> Option<HandlerCall> {
    let world = World::from(world);
    let servers = || world.servers().filter_map(|node| Some((node.id, node.machine()?.server()?)));
    let runs_handler =
        matches!(step.kind, StepKind::Boot | StepKind::Restart | StepKind::Deliver | StepKind::Timer);
    let current = servers().find(|(id, _)| runs_handler && step.node == Some(*id));
    let (node, server) = current.or_else(|| servers().find(|(_, server)| server.failure().is_some()))?;
    let argument = match &server.call {
        Call::Init => String::new(),
        Call::Topology => r#"{"body":{"type":"topology",…}}"#.to_owned(),
        Call::OnMessage(from, body) => format!(r#"{{"src":"{from}","body":{}}}"#, abbreviate(body, 400)),
        Call::OnTimer(name) => name.to_string(),
    };
    Some(HandlerCall {
        node,
        handler: server.call.handler(),
        argument,
        log: server.log.iter().map(ToString::to_string).collect(),
        error: server.failure().map(|failure| (failure.kind.to_string(), failure.line)),
    })
}

/// Returns a node's fields, without the program's own state, which may need a replay.
fn cheap_state(node: Node<'_>) -> Map<String, Value> {
    let mut fields = Map::new();
    match node.machine() {
        Some(PlaygroundNode::Client(client)) => {
            fields.insert("pending".to_owned(), client.pending.len().into());
        }
        Some(PlaygroundNode::Server(server)) => {
            fields.insert("label".to_owned(), json!(server.label));
            fields
                .insert("error".to_owned(), json!(server.failure().map(|failure| failure.kind.to_string())));
        }
        None => {}
    }
    if !node.id.is_client() {
        let stored = if node.machine().is_some() { node.newest_stable() } else { node.durable() };
        fields.insert(
            "stored".to_owned(),
            stored.and_then(Option::as_deref).map_or(Value::Null, parse_for_display),
        );
    }
    fields
}

fn state(node: Node<'_>) -> Map<String, Value> {
    let server = node.machine().and_then(PlaygroundNode::server);
    let state = server.map(|server| server.process.state_json().map_or(Value::Null, parse_for_display));
    state.map(|state| ("state".to_owned(), state)).into_iter().chain(cheap_state(node)).collect()
}

fn describe_message(message: &Message, verbose: bool) -> String {
    if !verbose {
        return message.name().to_owned();
    }
    let mut body = parse_for_display(&message.json);
    if let Some(fields) = body.as_object_mut() {
        fields.retain(|key, _| !["type", "msg_id", "in_reply_to"].contains(&key.as_str()));
    }
    match body.to_string() {
        fields if fields == "{}" => message.name().to_owned(),
        fields => format!("{} {}", message.name(), abbreviate(&fields, 48)),
    }
}

fn describe_request(request: &Request, lang: Lang) -> String {
    format!("{} ({})", strings::operation(&request.operation, lang), request.server)
}

fn describe_reply(reply: &Reply, lang: Lang) -> String {
    diagram::describe_answer(&reply.answer, lang)
}

impl ChallengeModel {
    /// Returns whether updates stop after a while, so that the replicas can converge.
    fn converges(&self) -> bool {
        matches!(self.challenge, Challenge::Broadcast | Challenge::Counter)
    }
}

impl LabModel for ChallengeModel {
    type Machine = PlaygroundNode;
    type History = Observations;

    const FORMATTERS: Formatters<PlaygroundNode> =
        Formatters::new(describe_message, strings::note, describe_request, describe_reply);
    const STATE: StateFn<PlaygroundNode> = state;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::CODE.code(),
            setting::SERVERS.number(1..=9, 3),
            setting::CLIENTS.number(0..=4, 2),
            setting::THINK_US.range((100_000, 200_000)).within(1_000..=1_000_000),
            setting::TIMEOUT_US.micros(1_000_000).within(10_000..=5_000_000),
        ];
        if self.converges() {
            settings.push(setting::UPDATE_WINDOW.number(1..=100, 22));
        }
        settings.extend(engine_settings((10_000, 30_000), (1_000, 3_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.commands
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<PlaygroundNode> {
        let servers = settings.number(setting::SERVERS) as u16;
        let params = Params {
            challenge: self.challenge,
            program: Program::new(&self.task.source(settings)),
            servers,
            update_window: if self.converges() { settings.number(setting::UPDATE_WINDOW) } else { 0 },
            timeout_us: settings.number(setting::TIMEOUT_US),
        };
        let workload = Some(settings.workload(10_000..100_000, setting::THINK_US, u64::MAX, next_request));
        let factory = TypedFactory { params: Arc::new(params), workload, parse_command: self.parse_command };
        ClusterSpec::new(&[(servers, 0)], settings.number(setting::CLIENTS) as u16, factory)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        let mut properties = properties::all(self.challenge);
        // Without clients there are no requests, so liveness has no obligation to meet.
        for property in &mut properties {
            property.had_obligation &= settings.number(setting::CLIENTS) > 0;
        }
        properties
    }

    /// Returns the recovery time plus the time that one client needs to visit every server twice.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let request_us = settings.range(setting::THINK_US).1 + settings.round_trip_us();
        RECOVERY_TIME_US + 2 * settings.number(setting::SERVERS) * request_us
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        &[SettingConstraint {
            description: strings::LONG_TIMEOUT,
            holds: |settings| settings.number(setting::TIMEOUT_US) >= 8 * settings.round_trip_us(),
        }]
    }

    fn partial_state(&self, node: Node<'_>, key: &str) -> Map<String, Value> {
        if key == "state" { state(node) } else { cheap_state(node) }
    }

    fn coding_task(&self) -> Option<&'static CodingTask> {
        Some(self.task)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        diagram::appearance(node, lang)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.id.is_client() { strings::CLIENT.get(lang).to_owned() } else { String::new() }
    }

    fn draw(&self, world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(&self, _: World<'_>, _: (NodeId, NodeId), message: &Message, _: Lang) -> MessageStyle {
        diagram::message_style(message)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let request = match self.challenge {
            Challenge::Echo => "echo.n1",
            Challenge::UniqueIds => "generate.n1",
            Challenge::Broadcast => "broadcast.n1",
            Challenge::Counter => "add.n1.1",
            Challenge::LeaderElection => "leader.n1",
            Challenge::KeyValue => "write.n1.0.1",
        };
        let first = NodeId::server(1);
        let others: Vec<NodeId> = world.servers().map(|server| server.id).skip(1).collect();
        // Clients can still reach the isolated server.
        let can_isolate = !others.is_empty() && world.partitions().is_empty();
        let isolate = faultscope_sim::Action::Partition { from: vec![first], to: others, one_way: false };
        let client = world.clients().find(|client| client.status == Status::Up).map(|client| client.id);
        vec![
            Control::command(strings::CONTROL_REQUEST, &world, client, request),
            Control::button(strings::CONTROL_ISOLATE, can_isolate.then_some(isolate)),
            Control::crash(strings::CONTROL_CRASH, &world, Some(first)),
            Control::heal(&world),
        ]
    }
}
