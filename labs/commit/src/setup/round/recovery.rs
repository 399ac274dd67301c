//! Finds out what a crashed node does on its own when it restarts, by restarting it in a copy of the run.

use faultscope_core::Message as _;
use faultscope_practice::prelude::*;
use faultscope_protocol::commit::State;

use super::trace::records;
use super::{Event, EventKind, Run, TRANSFER, WRITE_US};

/// What a node finds and does when it restarts.
pub(crate) struct Recovery {
    pub(crate) node: NodeId,
    /// The records on its disk, oldest first.
    pub(crate) log: Vec<&'static str>,
    /// The transfer's state as it is rebuilt from them.
    pub(crate) state: Option<State>,
    pub(crate) has_locks: bool,
    /// The messages that it sends before it receives any, with their receivers.
    pub(crate) sends: Vec<(&'static str, NodeId)>,
    /// If its first message is a reply, the names of the request and the reply.
    pub(crate) reply: Option<(&'static str, &'static str)>,
}

impl Recovery {
    /// Restarts a node in a copy of the run where nothing reaches it. `later` are the events after its real restart.
    pub(super) fn observe(mut run: Run, node: NodeId, later: &[Event]) -> Result<Self, Rejection> {
        let log = records(run.world().node(node).or_reject()?);
        let inbound = run.world().messages_in_flight().filter(|message| message.to == node);
        let inbound: Vec<_> = inbound.map(|message| message.message_id()).collect();
        for id in inbound {
            run.act(Action::Drop(id))?;
        }
        run.act(Action::Restart(node))?;
        run.run_for(WRITE_US)?;
        let outbound = run.world().messages_in_flight().filter(|message| message.from == node);
        let mut sends: Vec<_> = outbound.map(|message| (message.body.name(), message.to)).collect();
        sort_by_key(&mut sends, |&(_, to)| to);
        let machine = run.world().node(node).and_then(TypedNode::machine).or_reject()?;
        let has_locks = machine.as_participant().is_some_and(|bank| !bank.locks.is_empty());
        Ok(Self {
            node,
            log,
            state: machine.state(TRANSFER),
            has_locks,
            sends,
            reply: first_reply(node, later),
        })
    }
}

/// If the first message of `node` answers one that it has received, returns the names of the request and the reply.
fn first_reply(node: NodeId, events: &[Event]) -> Option<(&'static str, &'static str)> {
    let mut requests = VecMap::new();
    for event in events.iter().filter(|event| event.node == node) {
        match event.kind {
            EventKind::Receipt(id) => {
                requests.insert(id.from, event.name);
            }
            EventKind::Send(id) => return Some((*requests.get(&id.to)?, event.name)),
            EventKind::ForcedWrite => {}
        }
    }
    None
}
