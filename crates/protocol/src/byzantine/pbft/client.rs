//! The client (§4.1), which has one request outstanding at a time.

use faultscope_core::NodeId;
use serde::Serialize;

use super::command::Reply;
use super::message::Message;
use super::note::Note;
use super::outbox::Outbox;
use super::service::{Request, Sale};

/// A replica's reply to a client's latest request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct ReceivedReply {
    /// The sender.
    pub from: NodeId,
    /// The view that it reported.
    pub view: u64,
    /// The result that it reported.
    pub ticket: u64,
}

/// The state of a client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Client {
    /// The view whose primary gets the next request.
    pub view: u64,
    /// The timestamp of the latest request, or 0.
    pub timestamp: u64,
    /// The ids of the unanswered commands. The first is in progress.
    pub operations: Vec<u64>,
    /// The replies counted for the latest request.
    pub replies: Vec<ReceivedReply>,
    /// The latest ticket accepted.
    pub ticket: Option<u64>,
}

impl Client {
    pub(super) fn buy(&mut self, op: u64, out: &mut Outbox<'_>) {
        self.operations.push(op);
        if self.operations.len() == 1 {
            self.start_request(out);
        }
    }

    fn start_request(&mut self, out: &mut Outbox<'_>) {
        self.timestamp += 1;
        self.replies.clear();
        out.must_persist = true;
        out.send(out.params.primary(self.view), self.request(out.id));
    }

    pub(super) const fn request(&self, client: NodeId) -> Message {
        Message::Request(Request { client, timestamp: self.timestamp })
    }

    pub(super) fn on_reply(&mut self, from: NodeId, view: u64, sale: Sale, out: &mut Outbox<'_>) {
        let is_awaited = !self.operations.is_empty() && sale.request.timestamp == self.timestamp;
        let counted = self.replies.iter().filter(|reply| reply.from == from).count();
        if !is_awaited || counted >= out.params.votes_per_sender() {
            return;
        }
        self.replies.push(ReceivedReply { from, view, ticket: sale.ticket });
        let matching = self.replies.iter().filter(|reply| reply.ticket == sale.ticket);
        if matching.clone().count() < out.params.reply_quorum() {
            return;
        }
        // A traitor cannot raise the lowest of f + 1 views.
        self.view = matching.fold(view, |lowest, reply| lowest.min(reply.view));
        self.ticket = Some(sale.ticket);
        out.notes.push(Note::Accepted(sale));
        out.reply = Some((self.operations.remove(0), Reply::Ticket(sale.ticket)));
        if !self.operations.is_empty() {
            self.start_request(out);
        }
    }
}
