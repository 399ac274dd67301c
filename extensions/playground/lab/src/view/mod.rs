//! The view, whose diagram shows the cost of operations, above the servers, the services and the clients. The
//! Raft challenge has the Raft lab's diagram instead.

mod failure_trace;
mod fields;
mod history;
mod holdings;
mod raft;
mod reports;
mod servers;
mod services;
mod transcript;

use faultscope_core::Message as _;
use faultscope_lab::appearance::LegendSymbol;
use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram;

pub(super) use self::failure_trace::trace_failure;
use self::fields::{cheap_state, state};
use self::history::{Observation, Observations};
use super::model::ChallengeModel;
use super::properties::leader_name;
use super::properties::program_kind::uses_stdio;
use super::protocol::{
    Answer, Challenge, Message, Operation, Params, PlaygroundNode, Reply, Request, abbreviate, parse_body,
};
use super::{Node, World, strings};

/// The longest payload shown on a message, in characters.
const MAX_PAYLOAD_CHARS: usize = 14;
/// The most clients that have room for their captions.
const MAX_CAPTIONED_CLIENTS: usize = 4;
const LINE_HEIGHT: f64 = 16.0;

impl LabView for ChallengeModel {
    type History = Observations;

    const FORMATTERS: Formatters<PlaygroundNode> =
        Formatters::new(describe_message, strings::note, describe_request, describe_reply);
    const STATE: StateFn<PlaygroundNode> = state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const EPOCH_LABEL: fn(u64) -> String = raft_diagram::term_label;
    const PARTS: &'static [&'static str] = &["holdings", "cost"];

    fn partial_state(&self, node: Node<'_>, key: &str) -> Map<String, Value> {
        if key == "state" { state(node) } else { cheap_state(node) }
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.id.is_client() {
            return strings::CLIENT.get(lang).to_owned();
        }
        let params = node.params().filter(|it| it.program.uses_stdio() || it.service_at(node.id).is_some());
        params.map(|params| params.name_of(node.id)).unwrap_or_default()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        match node.machine().and_then(PlaygroundNode::server) {
            Some(server) if server.failure().is_some() => NodeAppearance {
                remark: strings::STOPPED.get(wording.lang).to_owned(),
                severity: Severity::Danger,
                ..NodeAppearance::default()
            },
            Some(_) if self.challenge == Challenge::Raft => raft::appearance(world, node, wording.lang),
            Some(server) => NodeAppearance { role: server.label.to_string(), ..NodeAppearance::default() },
            None => services::appearance(node, wording),
        }
    }

    /// Draws the whole diagram.
    fn draw(&self, world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
        match self.challenge {
            Challenge::Raft => raft::draw(world, history, diagram),
            _ => draw_cluster(world, history, diagram),
        }
    }

    /// Labels a message with its type, and with its first short field as the payload.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let body: Value = serde_json::from_str(&sent.body.json).unwrap_or_default();
        let style = MessageStyle::labeled(abbreviate(sent.body.name(), 20));
        if self.challenge == Challenge::Raft {
            return raft::message_style(world, sent, &body, style, wording.lang);
        }
        let is_data = |(key, _): &(&String, &Value)| {
            !key.starts_with('_') && !["type", "msg_id", "in_reply_to"].contains(&key.as_str())
        };
        let field = body
            .as_object()
            .and_then(|fields| fields.iter().find(is_data))
            .map(|(key, value)| format!("{key}={value}"));
        match field.filter(|text| text.chars().count() <= MAX_PAYLOAD_CHARS) {
            Some(text) => style.with_payload(Chip::new(text, Tint::Neutral)),
            None => style,
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let request = match self.challenge {
            Challenge::Echo => "echo.n1",
            Challenge::UniqueIds => "generate.n1",
            Challenge::Broadcast => "broadcast.n1",
            Challenge::Counter => "add.n1.1",
            Challenge::Kafka => "send.n1.0",
            Challenge::Transactions => "txn.n1.0",
            Challenge::LeaderElection => "leader.n1",
            Challenge::KeyValue => "write.n1.0.1",
            Challenge::Raft => return raft::controls(world),
        };
        let first = NodeId::server(1);
        let others: Vec<NodeId> = world.servers().map(|server| server.id).skip(1).collect();
        // Clients can still reach the isolated server.
        let can_isolate = !others.is_empty() && world.partitions().is_empty();
        let isolate = Action::Partition { from: vec![first], to: others, one_way: false };
        let client = world.clients().find(|client| client.status == Status::Up).map(|client| client.id);
        let [request_id, isolate_id, crash_id] = match uses_stdio(settings) {
            true => ["ask-n0", "isolate-n0", "crash-n0"],
            false => ["request", "isolate-server", "crash-server"],
        };
        let [request_label, isolate_label, crash_label] = match uses_stdio(settings) {
            true => [
                strings::CONTROL_REQUEST_BINARY,
                strings::CONTROL_ISOLATE_BINARY,
                strings::CONTROL_CRASH_BINARY,
            ],
            false => [strings::CONTROL_REQUEST, strings::CONTROL_ISOLATE, strings::CONTROL_CRASH],
        };
        vec![
            Control::command(request_id, request_label, &world, client, request),
            Control::button(isolate_id, isolate_label, can_isolate.then_some(isolate)),
            Control::crash(crash_id, crash_label, &world, Some(first)),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let statuses =
            world.servers().filter_map(reports::status_of).filter(|_| self.challenge == Challenge::Raft);
        statuses.map(|status| status.term).max().unwrap_or(0)
    }

    fn may_change_epoch(&self, _: &faultscope_sim::Step) -> bool {
        self.challenge == Challenge::Raft
    }

    fn draws_symbol(&self, symbol: LegendSymbol, _: &Settings) -> bool {
        match symbol {
            LegendSymbol::Owner => self.challenge != Challenge::Raft,
            _ => self.challenge == Challenge::Raft,
        }
    }
}

fn draw_cluster(world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
    let mut area = diagram.area();
    diagram.part("cost", |diagram| draw_cost(history, diagram, area.take_top(2.0 * LINE_HEIGHT + 6.0)));
    let clients: Vec<NodeId> = world.clients().map(|client| client.id).collect();
    if !clients.is_empty() {
        let is_crowded = world.servers().len() > servers::MAX_ON_CIRCLE
            || (world.services().len() > 0 && !diagram.is_wide());
        let strip = area.take_bottom(if diagram.is_short() || is_crowded { 36.0 } else { 72.0 });
        if clients.len() <= MAX_CAPTIONED_CLIENTS {
            diagram.clients(strip, &clients);
        } else {
            diagram.disc_grid(strip, &clients, None);
        }
        area.take_bottom(if diagram.is_wide() && !diagram.is_short() { 20.0 } else { 0.0 });
    }
    services::draw(world, diagram, &mut area);
    servers::draw(world, history, diagram, area);
}

fn draw_cost(history: &Observations, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let (lang, cost) = (diagram.lang(), &history.cost);
    let counts = [("ok", &*cost.successes.to_string()), ("all", &cost.operations.to_string())];
    let color = if cost.successes < cost.operations { Tint::Warn.text() } else { ColorToken::Ink };
    let mut widgets = diagram.widgets(None);
    widgets.text(
        rect.take_top(LINE_HEIGHT + 2.0),
        &strings::SUCCEEDED.fill(lang, &counts),
        font::TITLE,
        color,
    );
    if let Some([messages, latency]) = cost.describe(lang) {
        let mean = latency.split([',', '，']).next().unwrap_or_default();
        let choices = [&*format!("{messages} · {latency}"), &format!("{messages} · {mean}"), &messages];
        widgets.first_fitting(rect.take_top(LINE_HEIGHT), &choices, font::BODY, ColorToken::InkSoft);
    }
}

/// Returns a long and a short description of a server's latest answer, and their colour.
fn describe(
    Observation { reply, missing, sum }: &Observation,
    params: &Params,
    wording: Wording<'_>,
) -> ([String; 2], Tint) {
    let lang = wording.lang;
    let kind = reply.request.operation.kind();
    let (result, tint) = match (&reply.answer, reply.request.operation) {
        (Answer::Messages(_), _) if !missing.is_empty() => {
            let list: Vec<String> = missing.iter().take(3).map(u64::to_string).collect();
            let list = list.join(", ") + if missing.len() > 3 { ", …" } else { "" };
            (fill!(strings::LACKS, lang, messages = list), Tint::Warn)
        }
        (Answer::Messages(messages), _) => (fill!(strings::HAS_ALL, lang, count = messages.len()), Tint::Ok),
        (Answer::Value(value), Operation::ReadCounter) if value < sum => {
            (fill!(strings::BEHIND, lang, value, sum), Tint::Warn)
        }
        (Answer::Value(value), Operation::ReadKey { key }) => (format!("k{key} = {value}"), Tint::Neutral),
        (Answer::Missing, Operation::ReadKey { key }) => (format!("k{key} = ∅"), Tint::Neutral),
        (Answer::Done, Operation::Write { key, value } | Operation::CompareAndSet { key, to: value, .. }) => {
            (format!("k{key} ← {value}"), Tint::Neutral)
        }
        (&Answer::Leader { term, leader: Some(leader) }, _) => {
            (format!("{} (T{term})", wording.value(&params.name_of(leader))), Tint::Neutral)
        }
        _ => (describe_reply(reply, wording), if reply.is_ok() { Tint::Neutral } else { Tint::Warn }),
    };
    ([format!("{kind}: {result}"), result], tint)
}

/// Describes an answer in a few words.
fn describe_answer(answer: &Answer, lang: Lang) -> String {
    match answer {
        Answer::Done => "ok".to_owned(),
        Answer::Id(id) => abbreviate(id, 24),
        Answer::Messages(messages) => abbreviate(&format!("{messages:?}"), 60),
        Answer::Value(value) => value.to_string(),
        Answer::Missing => "∅".to_owned(),
        Answer::Mismatch => strings::MISMATCH.get(lang).to_owned(),
        Answer::Leader { term, leader } => format!("{} (T{term})", leader_name(*leader)),
        Answer::Error(code) => fill!(strings::ERROR_CODE, lang, code),
        Answer::Offset(offset) => fill!(strings::OFFSET, lang, offset),
        Answer::Records(logs) => describe_records(logs),
        Answer::Offsets(offsets) => offsets.to_string(),
        Answer::Accesses(accesses) => accesses.to_string(),
        Answer::Malformed => strings::MALFORMED.get(lang).to_owned(),
        Answer::Timeout => strings::TIMED_OUT.get(lang).to_owned(),
    }
}

/// Formats the `msgs` of a poll, without the middle of a long list.
fn describe_records(logs: &[Vec<(i64, i64)>]) -> String {
    let fields = logs.iter().enumerate().filter(|(_, log)| !log.is_empty()).map(|(key, log)| {
        let mut pairs: Vec<_> = log.iter().map(|(offset, message)| format!("[{offset},{message}]")).collect();
        if pairs.len() > 5 {
            pairs.drain(3..pairs.len() - 2);
            pairs[2] = "…".to_owned();
        }
        format!(r#""{key}":[{}]"#, pairs.join(","))
    });
    format!("{{{}}}", fields.collect::<Vec<_>>().join(","))
}

fn describe_message(message: &Message, verbose: bool, wording: Wording<'_>) -> String {
    if !verbose {
        return message.name().to_owned();
    }
    let mut body = parse_body(&message.json);
    if let Some(fields) = body.as_object_mut() {
        fields.retain(|key, _| !["type", "msg_id", "in_reply_to"].contains(&key.as_str()));
    }
    match body.to_string() {
        fields if fields == "{}" => message.name().to_owned(),
        fields => format!("{} {}", message.name(), wording.value(&abbreviate(&fields, 48))),
    }
}

fn describe_request(request: &Request, wording: Wording<'_>) -> String {
    let operation = wording.value(&strings::operation(&request.operation, wording.lang));
    if request.server.is_client() {
        operation
    } else {
        format!("{operation} ({})", wording.value(&request.server))
    }
}

fn describe_reply(reply: &Reply, wording: Wording<'_>) -> String {
    wording.value(&describe_answer(&reply.answer, wording.lang))
}
