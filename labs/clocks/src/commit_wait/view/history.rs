//! The post and comment that the diagram shows, with the true times that the servers do not know.

use faultscope_core::signed_us;
use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::commit_wait::{Interval, Note, POST_SERVER, Server};

use crate::commit_wait::{Step, World};

/// One transaction.
#[derive(Clone, Copy)]
pub(super) struct Transaction {
    pub(super) interval: Interval,
    pub(super) timestamp_us: i64,
    pub(super) started_us: i64,
    /// The true time of the commit, or of the crash that aborted the transaction.
    pub(super) ended_us: Option<i64>,
    /// The server's interval at the commit.
    pub(super) final_interval: Option<Interval>,
}

/// A post and the comment on it. Newer posts are skipped while its message is in flight, so that a slow network
/// still shows complete pairs.
#[derive(Clone, Default)]
pub(crate) struct Exchange {
    pub(super) post: Option<Transaction>,
    /// The id of the message sent when the post committed.
    pub(super) message: Option<u64>,
    pub(super) comment: Option<Transaction>,
}

impl Exchange {
    /// Returns the duration of the post's commit wait, once it has committed.
    pub(super) fn wait_us(&self) -> Option<i64> {
        let post = self.message.and(self.post)?;
        Some(post.ended_us? - post.started_us)
    }
}

impl History<Server> for Exchange {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let (is_post, now_us) = (step.node == Some(POST_SERVER), signed_us(step.at_us));
        if let Some(&Note::Started { interval, timestamp_us }) = step.notes().next() {
            let started = Some(Transaction {
                interval,
                timestamp_us,
                started_us: now_us,
                ended_us: None,
                final_interval: None,
            });
            if is_post && self.message.and_then(|id| world.message_in_flight(id)).is_none() {
                *self = Self { post: started, ..Self::default() };
            } else if !is_post && step.message == self.message {
                self.comment = started;
            }
        }
        let ends =
            step.kind == StepKind::Crash || step.notes().any(|note| matches!(note, Note::Committed { .. }));
        let shown = if is_post { &mut self.post } else { &mut self.comment };
        if let Some(transaction) = shown.as_mut().filter(|shown| ends && shown.ended_us.is_none()) {
            transaction.ended_us = Some(now_us);
            let server = step.node.filter(|_| step.kind != StepKind::Crash).and_then(|id| world.node(id));
            transaction.final_interval = server
                .zip(world.params())
                .map(|(server, params)| params.true_time(server.id, server.clock.wall_us(step.at_us)));
            self.message = self.message.or(step.sent.first().map(|sent| sent.id));
        }
    }
}
