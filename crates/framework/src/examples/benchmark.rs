//! Two trivial protocols for benchmarking the simulator's own overhead.

use std::ops::Range;
use std::sync::Arc;

use faultscope_core::{Effects, Input, Message, NodeId, Protocol, Timer, Uninhabited};
use faultscope_sim::{
    DiskConfig, Latency, NetworkConfig, NodeSpec, Property, Run, SimConfig, TypedFactory, TypedNode,
    TypedWorld,
};
use serde::Serialize;
use serde_json::{Map, Value};

use crate::lab::appearance::{NodeAppearance, Outline};
use crate::lab::i18n::Lang;
use crate::lab::model::{LabAssumptions, LabModel, TypedCluster};
use crate::lab::schema::{Setting, Settings};
use crate::lab::view::{Formatters, LabView, StateFn};
use crate::lab::{Assumptions, ClusterSpec, Correctness, Lab, LabFamily, MessageKind, Variant, VariantInfo};
use crate::strings;

type World<'a> = TypedWorld<'a, BenchNode>;
type Node<'a> = TypedNode<'a, BenchNode>;

/// The messages that a node sends on each timer tick.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum SendPattern {
    /// A datagram to each other node.
    #[default]
    ToAll,
    /// A datagram to one randomly chosen node.
    ToOne,
}

/// Four message types, so that the space-time diagram uses four colours.
static KINDS: [MessageKind; 4] = [kind("One", 1), kind("Two", 2), kind("Three", 5), kind("Four", 6)];

const fn kind(name: &'static str, color: u8) -> MessageKind {
    MessageKind { name, short: name, ink: color }
}

/// The send pattern and the tick interval in microseconds.
type Params = (SendPattern, u64);

/// A node that counts received datagrams and sums their serial numbers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct BenchNode {
    received: u64,
    sum: u64,
}

/// A 16-byte payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Datagram {
    serial: u64,
    sum: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct SendTimer;

impl Message for Datagram {
    fn name(&self) -> &'static str {
        KINDS[(self.serial % KINDS.len() as u64) as usize].name
    }
    fn is_reply(&self) -> bool {
        false
    }
}

impl Timer for SendTimer {
    fn name(&self) -> &'static str {
        "beat"
    }
}

impl Protocol for BenchNode {
    type Message = Datagram;
    type Timer = SendTimer;
    type Command = Uninhabited;
    type Reply = Uninhabited;
    type Note = Uninhabited;
    type Params = Params;
    type Stable = ();

    fn boot((): (), fx: &mut Effects<'_, Self>) -> Self {
        let after_us = fx.delay_us("first beat", 0..fx.params().1);
        fx.set_timer(SendTimer, after_us);
        Self { received: 0, sum: 0 }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Message { body, .. } => {
                self.received += 1;
                self.sum = self.sum.wrapping_add(body.serial);
            }
            Input::Timer(SendTimer) => {
                fx.set_timer(SendTimer, fx.params().1);
                self.send_datagrams(fx);
            }
            Input::Command { body, .. } => match body {},
        }
    }
}

impl BenchNode {
    fn send_datagrams(&self, fx: &mut Effects<'_, Self>) {
        let datagram = Datagram { serial: self.received, sum: self.sum };
        match fx.params().0 {
            SendPattern::ToAll => {
                for peer in fx.node_config().peers() {
                    fx.send(peer, datagram);
                }
            }
            SendPattern::ToOne => {
                let servers = &fx.node_config().servers;
                let index = fx.choose("peer", servers.len() as u32);
                fx.send(servers[index as usize], datagram);
            }
        }
    }
}

/// Creates a run in which five nodes each send a 16-byte datagram to every peer every 50 ms, with latency
/// U\[1,10\] ms.
pub fn datagrams() -> Run {
    run(5, (SendPattern::ToAll, 50_000), 1_000..10_001)
}

/// Creates a run in which each node sends a datagram to one random node every 100 ms.
pub fn gossip(nodes: u16) -> Run {
    run(nodes, (SendPattern::ToOne, 100_000), 1_000..10_001)
}

/// Creates a run with 1,000 nodes and about 2,000 datagrams in flight. Each node sends every 10 ms, and mean
/// latency is 20 ms.
pub fn large_cluster() -> Run {
    cluster_with_size(1_000)
}

/// Creates the large-cluster workload with the given number of nodes.
pub(crate) fn cluster_with_size(nodes: u16) -> Run {
    run(nodes, (SendPattern::ToOne, 10_000), 15_000..25_001)
}

fn run(nodes: u16, params: Params, latency_us: Range<u64>) -> Run {
    Run::new(Arc::new(sim_config(nodes, params, latency_us)), Vec::new())
}

fn sim_config(nodes: u16, params: Params, latency_us: Range<u64>) -> SimConfig {
    let servers: Vec<NodeId> = (1..=nodes).map(NodeId::server).collect();
    SimConfig {
        seed: 1,
        nodes: servers.iter().map(|&id| NodeSpec { id, role: 0, zone: 0 }).collect(),
        max_servers: servers.len(),
        servers: servers.into(),
        clients: Arc::from([]),
        factory: Arc::new(TypedFactory::<BenchNode>::without_commands(params)),
        network: NetworkConfig {
            latency: Latency::uniform(latency_us),
            loss_ppm: 0,
            duplicate_ppm: 0,
            reorder_ppm: 0,
            fifo: false,
        },
        disk: DiskConfig { force_us: 0..0, lazy_us: 0 },
        manual: false,
        properties: Vec::new(),
        symmetry: Vec::new(),
    }
}

/// The large-cluster lab, used to benchmark diagram rendering. It is not in the catalogue.
pub static LARGE_CLUSTER_LAB: Lab = Lab {
    id: "crowd",
    family: LabFamily::FailureDetection,
    title: strings::BENCHMARK_TITLE,
    sentence: strings::BENCHMARK_DESCRIPTION,
    problem: strings::BENCHMARK_PROBLEM,
    broken_by: strings::BENCHMARK_BROKEN_BY,
    variants: &[LARGE_CLUSTER_VARIANT],
    properties: &[],
    rules: &[],
    kinds: &KINDS,
    legend: &[],
    terms: &[],
    timers: &[],
    spelling: &[],
    lessons: &[],
    lesson_redirects: &[],
    renamed_lessons: &[],
    tools: &[],
    experiments: &[],
    products: &[],
    scope: None,
    claims: &[],
    metrics: &[],
    keywords: "",
    rule_counterexamples: "",
    preview_spec: "",
    opening: "",
};

/// The only variant of the large-cluster lab.
pub static LARGE_CLUSTER_VARIANT: &dyn Variant = &INFO.row(LargeClusterModel);

struct LargeClusterModel;

static INFO: VariantInfo = VariantInfo {
    id: "gossip",
    title: LARGE_CLUSTER_LAB.title,
    sentence: LARGE_CLUSTER_LAB.sentence,
    correctness: Correctness::Correct,
    assumptions: Assumptions { faults: &[], max_down_percent: 0, other: &[] },
    claims: &[],
    code: &[],
};

impl LabModel for LargeClusterModel {
    type Machine = BenchNode;

    fn settings(&self) -> Vec<Setting> {
        Vec::new()
    }

    fn cluster_spec(&self, _: &Settings) -> TypedCluster<BenchNode> {
        let factory = TypedFactory::without_commands((SendPattern::ToOne, 10_000));
        ClusterSpec { writeback_delay_us: 0, ..ClusterSpec::new(&[(1_000, 0)], 0, factory) }
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        Vec::new()
    }
}

impl LabAssumptions for LargeClusterModel {}

impl LabView for LargeClusterModel {
    type History = ();

    const FORMATTERS: Formatters<BenchNode> = Formatters::<BenchNode>::without_commands(
        |message, _| message.name().to_owned(),
        |note, _| match *note {},
    );

    const STATE: StateFn<BenchNode> = state;

    fn appearance(&self, _: World<'_>, node: Node<'_>, _: Lang) -> NodeAppearance {
        let received = node.machine().map_or(0, |state| state.received);
        let outline = match node.id.number() % 50 {
            0 => Outline::Thick,
            1 => Outline::Tentative,
            _ => Outline::Plain,
        };
        let epoch = received / 16;
        NodeAppearance {
            epoch,
            epoch_label: format!("T{epoch}"),
            outline,
            timer_arc: Some("beat"),
            ..NodeAppearance::default()
        }
    }
}

fn state(node: Node<'_>) -> Map<String, Value> {
    let received = node.machine().map_or(0, |state| state.received);
    Map::from_iter([("received".to_owned(), Value::from(received))])
}
