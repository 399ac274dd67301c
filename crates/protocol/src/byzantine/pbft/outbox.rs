//! The output of one step, held back so that one write can precede it and a traitor can alter it.

use faultscope_core::NodeId;

use super::command::Reply;
use super::message::Message;
use super::note::Note;
use super::params::Params;

/// A node's configuration, and what it has produced in the current step.
pub(super) struct Outbox<'a> {
    pub(super) id: NodeId,
    pub(super) params: &'a Params,
    pub(super) messages: Vec<(NodeId, Message)>,
    pub(super) notes: Vec<Note>,
    pub(super) reply: Option<(u64, Reply)>,
    pub(super) must_persist: bool,
}

impl<'a> Outbox<'a> {
    pub(super) const fn new(id: NodeId, params: &'a Params) -> Self {
        Self { id, params, messages: Vec::new(), notes: Vec::new(), reply: None, must_persist: false }
    }

    /// Returns the replicas other than this node.
    pub(super) fn peers(&self) -> impl Iterator<Item = NodeId> + use<> {
        let id = self.id;
        (1..=self.params.replicas).map(NodeId::server).filter(move |&peer| peer != id)
    }

    pub(super) fn is_primary(&self, view: u64) -> bool {
        self.params.primary(view) == self.id
    }

    pub(super) fn send(&mut self, to: NodeId, message: Message) {
        self.messages.push((to, message));
    }

    pub(super) fn multicast(&mut self, message: &Message) {
        for peer in self.peers() {
            self.send(peer, message.clone());
        }
    }

    /// Notes a change of state that must be durable before any message is sent.
    pub(super) fn record(&mut self, note: Note) {
        self.notes.push(note);
        self.must_persist = true;
    }
}
