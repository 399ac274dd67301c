//! Trivial workloads for benchmarking the overhead of the simulator and the diagram.

mod assumptions;
mod model;
mod protocol;
mod view;

use std::ops::Range;
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_lab::{Correctness, Lab, LabFamily, Variant, VariantInfo, VariantTraits};
use faultscope_sim::{
    DiskConfig, Latency, NetworkConfig, NodeSpec, Run, SimConfig, TypedFactory, TypedNode, TypedWorld,
};

use self::assumptions::ASSUMPTIONS;
use self::model::LargeClusterModel;
use self::protocol::{BenchNode, KINDS, Params, SendPattern};
use crate::strings;

type World<'a> = TypedWorld<'a, BenchNode>;
type Node<'a> = TypedNode<'a, BenchNode>;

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
        has_durable_notes: false,
        manual: false,
        properties: Vec::new(),
        symmetry: None,
    }
}

/// The large-cluster lab, used to benchmark diagram rendering. It is not in the catalogue.
pub static LARGE_CLUSTER_LAB: Lab = Lab {
    id: "crowd",
    family: LabFamily::Coordination,
    title: strings::BENCHMARK_TITLE,
    description: strings::BENCHMARK_DESCRIPTION,
    problem: strings::BENCHMARK_PROBLEM,
    broken_by: strings::BENCHMARK_BROKEN_BY,
    variants: &[LARGE_CLUSTER_VARIANT],
    hidden_variants: &[],
    hidden_settings: &[],
    main_settings: &[],
    properties: &[],
    rules: &[],
    kinds: &KINDS,
    legend: &[],
    terms: &[],
    timers: &[],
    timeouts: &[],
    unnamed_timeouts: &[],
    field_labels: &[],
    lessons: &[],
    puzzles: &[],
    retired: faultscope_lab::RetiredItems { lessons: &[], puzzles: &[], skills: &[] },
    tools: &[],
    experiments: &[],
    scope: None,
    claims: &[],
    keywords: "",
    rule_counterexamples: "",
    preview_spec: "",
    opening: "",
    warm_up_us: 0,
    opening_exceptions: &[],
};

/// The only variant of the large-cluster lab.
pub static LARGE_CLUSTER_VARIANT: &dyn Variant = &INFO.row(LargeClusterModel);

static INFO: VariantInfo = VariantInfo {
    id: "gossip",
    title: LARGE_CLUSTER_LAB.title,
    description: LARGE_CLUSTER_LAB.description,
    correctness: Correctness::Correct,
    assumptions: ASSUMPTIONS,
    claims: &[],
    is_fair: true,
    traits: VariantTraits::ORDINARY,
    code: &[],
};
