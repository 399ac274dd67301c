//! Raft as an `ActorModel`, with Stateright's network and timers.

use std::borrow::Cow;

use stateright::Expectation;
use stateright::actor::{Actor, ActorModel, Id, Network, Out, model_timeout};

use super::Limits;
use super::election::{History, Message, SERVERS, Server};

pub(super) fn model(limits: Limits) -> ActorModel<RaftActor, Limits, History> {
    ActorModel::new(limits, History::default())
        .actors((0..SERVERS).map(|_| RaftActor))
        .init_network(Network::new_unordered_nonduplicating([]))
        .record_msg_out(|_, history, sent| history.after(number(sent.src), number(sent.dst), *sent.msg))
        .within_boundary(|limits, state| {
            state.history.timeouts <= limits.timeouts
                && limits.messages.is_none_or(|max| state.network.len() <= max.into())
        })
        .property(Expectation::Always, "election safety", |_, state| state.history.has_election_safety())
}

#[derive(Clone)]
pub(super) struct RaftActor;

impl Actor for RaftActor {
    type Msg = Message;
    type State = Server;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, out: &mut Out<Self>) -> Server {
        out.set_timer((), model_timeout());
        Server::default()
    }

    fn on_msg(&self, id: Id, server: &mut Cow<'_, Server>, from: Id, message: Message, out: &mut Out<Self>) {
        if !server.ignores(message) {
            server.to_mut().on_message(number(id), number(from), message, sender(out));
        }
    }

    fn on_timeout(&self, id: Id, server: &mut Cow<'_, Server>, (): &(), out: &mut Out<Self>) {
        out.set_timer((), model_timeout());
        server.to_mut().on_timeout(number(id), sender(out));
    }
}

fn number(id: Id) -> u8 {
    usize::from(id) as u8
}

fn sender(out: &mut Out<RaftActor>) -> impl FnMut(u8, Message) {
    |to, message| out.send(usize::from(to).into(), message)
}
