//! The service registry, which lists the servers that hold a lease.

use faultscope_core::collections::VecSet;
use faultscope_core::{Input, NodeId};

use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::{Balance, NodeEffects, Rule};

/// The registry's state. It is volatile and is rebuilt from lease renewals after a restart.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Registry {
    /// The servers with an unexpired lease.
    pub servers: VecSet<NodeId>,
    /// Whether the registry has been up for a full lease period, giving every server time to register.
    pub is_complete: bool,
}

impl Registry {
    pub(super) fn boot(fx: &mut NodeEffects<'_>) -> Self {
        fx.set_timer(Timer::Complete, fx.params().lease_us);
        Self { servers: VecSet::new(), is_complete: !fx.params().is_enabled(Rule::SelfPreservation) }
    }

    pub(super) fn handle(&mut self, input: Input<Balance>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Renew } => {
                self.servers.insert(from);
                fx.set_timer(Timer::Lease(from), fx.params().lease_us);
            }
            // Fetches are ignored until the list is complete, so balancers keep their cached list.
            Input::Message { from, body: Message::Fetch { number } } if self.is_complete => {
                // After a pause, expired lease timers may not have been handled yet.
                let is_expired = |server: &&NodeId| fx.is_overdue(&Timer::Lease(**server));
                let expired: Vec<NodeId> = self.servers.iter().filter(is_expired).copied().collect();
                for server in expired {
                    fx.cancel_timer(Timer::Lease(server));
                    self.expire(server, fx);
                }
                fx.send(from, Message::List { number, servers: self.servers.iter().copied().collect() });
            }
            Input::Timer(Timer::Lease(server)) => self.expire(server, fx),
            Input::Timer(Timer::Complete) => self.is_complete = true,
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn expire(&mut self, server: NodeId, fx: &mut NodeEffects<'_>) {
        self.servers.remove(&server);
        fx.note(Note::LeaseOver { server });
    }
}
