//! The state machine of the playground's nodes, which passes each input to a server, client or service.

use std::sync::Arc;

use faultscope_core::{Effects, Input, Protocol};
use serde::Serialize;

use super::client::Client;
use super::server::Server;
use super::service::Service;
use super::{Message, Note, Params, Reply, Request, Timer};

/// A node of the playground.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub(in crate::playground) enum PlaygroundNode {
    Server(Server),
    Client(Client),
    Service(Service),
}

impl PlaygroundNode {
    pub(in crate::playground) const fn server(&self) -> Option<&Server> {
        if let Self::Server(server) = self { Some(server) } else { None }
    }

    pub(in crate::playground) const fn service(&self) -> Option<&Service> {
        if let Self::Service(service) = self { Some(service) } else { None }
    }
}

impl Protocol for PlaygroundNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Request;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    /// The JSON value that the program has persisted.
    type Stable = Option<Arc<str>>;

    fn boot(stable: Self::Stable, fx: &mut Effects<'_, Self>) -> Self {
        Self::boot_with_quota(stable, 0, fx)
    }

    fn unshared_bytes(&self, later: &Self) -> usize {
        self.service().zip(later.service()).map_or(0, |(service, later)| service.unshared_bytes(later))
    }

    fn used_quota(&self) -> u32 {
        self.server().map_or(0, |server| server.process.retained_bytes() as u32)
    }

    fn boot_with_quota(stable: Self::Stable, used_quota: u32, fx: &mut Effects<'_, Self>) -> Self {
        if let Some(kind) = fx.params().service_at(fx.id()) {
            return Self::Service(Service::new(kind));
        }
        match fx.id().is_client() {
            true => Self::Client(Client::default()),
            false => Self::Server(Server::boot(stable.as_deref(), used_quota as usize, fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match self {
            Self::Server(server) => server.handle(input, fx),
            Self::Client(client) => client.handle(input, fx),
            Self::Service(service) => service.handle(input, fx),
        }
    }
}
