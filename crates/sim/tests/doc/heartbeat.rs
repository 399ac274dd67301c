// The protocol that the documentation examples include: two servers exchange heartbeats every 100 ms.

use std::sync::Arc;

use faultscope_core::{Effects, Input, Message, NodeId, Protocol, Timer, Uninhabited};
use faultscope_sim::{DiskConfig, Latency, NetworkConfig, NodeSpec, SimConfig, TypedFactory};
use serde::Serialize;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Message)]
pub struct Heartbeat;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Timer)]
pub struct Tick;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    pub received: u64,
}

impl Protocol for Server {
    type Message = Heartbeat;
    type Timer = Tick;
    type Command = Uninhabited;
    type Reply = Uninhabited;
    type Note = Uninhabited;
    type Params = ();
    type Stable = ();

    fn boot(_stable: (), fx: &mut Effects<'_, Self>) -> Self {
        fx.set_timer(Tick, 100_000);
        Self { received: 0 }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Timer(Tick) => {
                for peer in fx.node_config().peers() {
                    fx.send(peer, Heartbeat);
                }
                fx.set_timer(Tick, 100_000);
            }
            Input::Message { .. } => self.received += 1,
            Input::Command { body, .. } => match body {},
        }
    }
}

pub fn config() -> SimConfig {
    let servers = [NodeId::server(1), NodeId::server(2)];
    SimConfig {
        seed: 1,
        nodes: servers.map(|id| NodeSpec { id, role: 0, zone: 0 }).into(),
        servers: servers.into(),
        clients: [].into(),
        max_servers: servers.len(),
        factory: Arc::new(TypedFactory::<Server>::without_commands(())),
        network: NetworkConfig {
            latency: Latency::uniform(2_000..9_000),
            loss_ppm: 0,
            duplicate_ppm: 0,
            reorder_ppm: 0,
            fifo: false,
        },
        disk: DiskConfig { force_us: 1_000..3_000, lazy_us: 50_000 },
        has_durable_notes: false,
        manual: false,
        properties: Vec::new(),
        symmetry: None,
    }
}
