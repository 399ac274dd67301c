//! Raft as a plain Stateright `Model`, whose states take one allocation each.

use stateright::{Model, Property};

use super::Limits;
use super::election::{History, Message, SERVERS, Server};

pub(super) struct RaftModel(pub(super) Limits);

#[derive(Clone, Debug, Default, PartialEq, Hash)]
pub(super) struct State {
    servers: [Server; SERVERS as usize],
    /// The messages in flight, sorted.
    network: Vec<Envelope>,
    history: History,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Envelope {
    from: u8,
    to: u8,
    message: Message,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Action {
    Deliver { position: usize },
    Timeout { server: u8 },
}

impl Model for RaftModel {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        for (position, envelope) in state.network.iter().enumerate() {
            let is_repeated = state.network.get(position + 1) == Some(envelope);
            if !is_repeated && !state.servers[usize::from(envelope.to)].ignores(envelope.message) {
                actions.push(Action::Deliver { position });
            }
        }
        if state.history.timeouts < self.0.timeouts {
            actions.extend((0..SERVERS).map(|server| Action::Timeout { server }));
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let State { mut servers, mut history, .. } = *state;
        // Leave room for a broadcast.
        let mut network = Vec::with_capacity(state.network.len() + servers.len() - 1);
        network.extend_from_slice(&state.network);
        let (id, delivered) = match action {
            Action::Deliver { position } => (network[position].to, Some(network.remove(position))),
            Action::Timeout { server } => (server, None),
        };
        let send = |to, message| {
            let envelope = Envelope { from: id, to, message };
            network.insert(network.partition_point(|other| *other < envelope), envelope);
            history = history.after(id, to, message).unwrap_or(history);
        };
        let server = &mut servers[usize::from(id)];
        match delivered {
            Some(Envelope { from, message, .. }) => server.on_message(id, from, message, send),
            None => server.on_timeout(id, send),
        }
        Some(State { servers, network, history })
    }

    fn within_boundary(&self, state: &State) -> bool {
        self.0.messages.is_none_or(|max| state.network.len() <= max.into())
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("election safety", |_, state: &State| state.history.has_election_safety())]
    }
}
