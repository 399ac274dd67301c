//! A member's state as traces print it and the inspector shows it, and what the lab asks of the world.

use faultscope_protocol::NodeId;
use faultscope_protocol::detector::{Member, Method, Peer, Setup, Stable, Standing};
use faultscope_sim::{Node, Status, World};
use serde_json::{Map, Value, json};

use crate::lab::fields;

/// The state of a member.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let Some(member) = node.machine::<Member>() else {
        let life = node.durable::<Stable>().map_or(0, |stable| stable.lives);
        return Map::from_iter([("life".to_owned(), json!(life))]);
    };
    let method = node.setup::<Setup>().map(|setup| setup.method).unwrap_or_default();
    let by_peer = |tell: fn(&Peer) -> u32| -> Map<String, Value> {
        member.peers.iter().map(|(id, peer)| (id.to_string(), json!(tell(peer)))).collect()
    };
    let value = json!({
        "life": member.life,
        "hangs": member.hangs,
        "unplugged": member.is_unplugged,
        "trusts": those(member, Standing::Trusted),
        "suspects": those(member, Standing::Suspected),
        "mistakes": member.peers.values().map(|peer| peer.mistakes).sum::<u32>(),
        "lives": by_peer(|peer| peer.life),
    });
    let beside = match method {
        Method::Heartbeat => json!({}),
        Method::Ping => json!({ "missed": by_peer(|peer| peer.checks.count_ones()) }),
        Method::Phi => json!({ "phi_tenths": by_peer(|peer| peer.arrivals.phi / 100) }),
        Method::Swim => json!({
            "faulty": those(member, Standing::Faulty),
            "incarnation": member.swim.incarnation,
            "doubts": member.swim.health,
            "asks": member.swim.probe.map(|probe| probe.target),
        }),
    };
    fields([value, beside])
}

/// Of whom a member thinks so.
pub(super) fn those(member: &Member, standing: Standing) -> Vec<NodeId> {
    member.peers.iter().filter(|(_, peer)| peer.standing == standing).map(|(id, _)| *id).collect()
}

/// The members that can do their work and talk to others, as far as their own machine goes.
pub(super) fn well(world: &World) -> impl Iterator<Item = (NodeId, &Member)> {
    let members = world.servers().filter(|node| node.status != Status::Down);
    let members = members.filter_map(|node| Some((node.id, node.machine::<Member>()?)));
    members.filter(|(_, member)| !member.hangs && !member.is_unplugged)
}

/// Whether some other member does not trust this one.
pub(super) fn is_suspected(world: &World, id: NodeId) -> bool {
    let mut opinions = well(world).filter_map(|(_, member)| member.peers.get(&id));
    opinions.any(|peer| peer.standing != Standing::Trusted)
}

/// Of how many members that is so.
pub(super) fn suspected(world: &World) -> u64 {
    world.servers().filter(|node| is_suspected(world, node.id)).count() as u64
}
