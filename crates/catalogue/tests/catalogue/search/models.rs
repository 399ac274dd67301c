//! Models with identical nodes, parameters and commands for Faultscope's search and for Stateright.

use std::sync::Arc;

use faultscope_core::{NodeConfig, NodeId, Protocol};
use faultscope_framework::run::session::Session;
use faultscope_protocol::{commit, raft, ring};
use faultscope_sim::{Bounds, Progress, Search, StopCondition};

use super::actors::{ClusterModel, FaultModel, ProtocolActor};

/// One model, defined for both checkers.
pub(crate) struct ModelCase {
    pub(crate) name: &'static str,
    /// A run spec whose boots and commands all occur at time 0.
    pub(crate) spec: &'static str,
    pub(crate) depth: Option<u32>,
    pub(crate) faults: FaultModel,
    /// Runs the Stateright model and returns its unique and generated state counts.
    pub(crate) count_with_stateright: fn(&Session, FaultModel, Option<u32>) -> (u64, u64),
}

/// Returns the state counts of Faultscope's search.
pub(crate) fn count_with_faultscope(model: &ModelCase) -> Progress {
    let session =
        faultscope_catalogue::open(model.spec).unwrap_or_else(|error| panic!("{}: {error:?}", model.spec));
    let steps = session.run().steps_until(0);
    let bounds = Bounds {
        crashes: None,
        max_down: model.faults.max_down as u32,
        drops: if model.faults.drops { None } else { Some(0) },
        timers: None,
        commands: Some(0),
        depth: model.depth,
        states: u64::MAX,
        bytes: 4 << 30,
        stop_condition: StopCondition::AllTriggered,
        // Match no property, since only states are counted.
        properties: vec!["nothing"],
        // The Stateright model has no symmetry reduction.
        symmetry: false,
        ..Bounds::default()
    };
    let mut search = Search::new(session.run(), steps, bounds);
    while !search.step(1_000_000).is_done {}
    search.progress()
}

/// Returns Stateright's unique and generated state counts.
pub(crate) fn count_with_stateright(model: &ModelCase) -> (u64, u64) {
    let session =
        faultscope_catalogue::open(model.spec).unwrap_or_else(|error| panic!("{}: {error:?}", model.spec));
    (model.count_with_stateright)(&session, model.faults, model.depth)
}

/// Builds one actor per node of a session, with the same parameters.
fn build_actors<P: Protocol>(session: &Session, commands: &[(NodeId, P::Command)]) -> Vec<ProtocolActor<P>> {
    let config = session.run().config();
    let nodes: Arc<[NodeId]> = config.nodes.iter().map(|node_config| node_config.id).collect();
    let params = session
        .world()
        .nodes()
        .next()
        .and_then(|node| node.params::<P::Params>())
        .expect("the nodes should have parameters of this protocol");
    let params = Arc::new(params.clone());
    let actors = config.nodes.iter().map(|node_config| ProtocolActor {
        node_config: Arc::new(NodeConfig {
            id: node_config.id,
            role: node_config.role,
            servers: config.servers.clone(),
            clients: config.clients.clone(),
            zone: node_config.zone,
            params: params.clone(),
        }),
        commands: (1..)
            .zip(commands)
            .filter(|(_, (node, _))| *node == node_config.id)
            .map(|(op, (_, command))| (op, command.clone()))
            .collect(),
        nodes: nodes.clone(),
    });
    actors.collect()
}

pub(crate) fn two_phase(session: &Session, faults: FaultModel, depth: Option<u32>) -> (u64, u64) {
    let part = |participant, amount| commit::TransferPart { participant, account: 1, amount };
    let parts = vec![part(NodeId::server(2), -10), part(NodeId::server(3), 10)];
    let command = (NodeId::client(1), commit::Command::Transfer { parts });
    ClusterModel::new(build_actors::<commit::Commit>(session, &[command]), faults).count_states(depth)
}

pub(crate) fn raft(session: &Session, faults: FaultModel, depth: Option<u32>) -> (u64, u64) {
    ClusterModel::new(build_actors::<raft::Raft>(session, &[]), faults).count_states(depth)
}

pub(crate) fn raft_client(session: &Session, faults: FaultModel, depth: Option<u32>) -> (u64, u64) {
    let command = (NodeId::client(1), raft::Command::Write { key: 0, value: 7 });
    ClusterModel::new(build_actors::<raft::Raft>(session, &[command]), faults).count_states(depth)
}

pub(crate) fn ring(session: &Session, faults: FaultModel, depth: Option<u32>) -> (u64, u64) {
    ClusterModel::new(build_actors::<ring::Ring>(session, &[]), faults).count_states(depth)
}

pub(crate) const TWO_PHASE: &str = "commit:2pc;r1;s1;participants=2;clients=1;transfers=0;prepare_work_us=0;disk_us=0-0;\
    @0+4do.c1.transfer.10.n2.n3";
pub(crate) const TWO_PHASE_ORDERED: &str = "commit:2pc;r1;s1;participants=2;clients=1;transfers=0;prepare_work_us=0;disk_us=0-0;\
    fifo=kept;@0+4do.c1.transfer.10.n2.n3";
pub(crate) const RAFT: &str = "raft:basic;r1;s1;servers=3;clients=0;disk_us=0-0";
pub(crate) const RAFT_CLIENT: &str = "raft:basic;r1;s1;servers=1;clients=1;disk_us=0-0;@0+2do.c1.write.x.7";
pub(crate) const RING: &str = "ring:ring;r1;s1;nodes=3;disk_us=0-0";

pub(crate) const NO_FAULTS: FaultModel = FaultModel { drops: false, max_down: 0, fifo: false };
