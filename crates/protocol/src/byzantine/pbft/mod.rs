//! PBFT, after Castro and Liskov, *Practical Byzantine Fault Tolerance* (1999), §4.
//!
//! The replicas sell numbered tickets. All messages count as signed, and the optimisations of §5 are omitted. A
//! replica writes its state before it sends a message that depends on it, so a restart does not make it faulty.

mod client;
mod command;
mod message;
mod note;
mod outbox;
mod params;
mod replica;
mod service;
mod traitor;
mod verification;

use faultscope_core::{Effects, Input, Protocol};
use serde::Serialize;

pub use self::client::{Client, ReceivedReply};
pub use self::command::{Command, PeerTactic, ProofTactic, Reply, ReplyTactic, VoteTactic};
pub use self::message::{Certificate, Message, NewView, Proposal, StableCheckpoint, Status, ViewChange};
pub use self::note::Note;
use self::outbox::Outbox;
pub use self::params::{MAX_DOUBLINGS, Params, Rule};
pub use self::replica::{Phase, Replica, Slot, Stage, Vote};
pub use self::service::{Request, Sale, Service};
pub use self::traitor::Traitor;

/// A node's timers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// A request has not executed, or a view has not started, in time.
    #[timer(name = "view timeout")]
    View,
    /// The node has made no progress.
    Retransmit,
    /// A traitor chooses new random tactics.
    Tactics,
}

/// What a running timer waits for. The timer restarts whenever this changes.
type TimerCause = (u64, Option<Request>);

const TIMERS: [Timer; 3] = [Timer::View, Timer::Retransmit, Timer::Tactics];

/// The state of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum PbftNode {
    /// A client. All clients are loyal.
    Client(Client),
    /// A replica, and the traitor that controls it, if any.
    Replica(Replica, Option<Box<Traitor>>),
}

impl PbftNode {
    /// Returns the state of a client.
    pub const fn client(&self) -> Option<&Client> {
        if let Self::Client(client) = self { Some(client) } else { None }
    }

    /// Returns the state of a replica, whether loyal or not.
    pub const fn replica(&self) -> Option<&Replica> {
        if let Self::Replica(replica, _) = self { Some(replica) } else { None }
    }

    /// Returns the tactics of a traitor.
    pub fn traitor(&self) -> Option<&Traitor> {
        if let Self::Replica(_, traitor) = self { traitor.as_deref() } else { None }
    }

    /// Returns the cause of each of [`TIMERS`] that should be running.
    fn timer_causes(&self, params: &Params) -> [Option<TimerCause>; 3] {
        match self {
            Self::Client(client) => [None, client.operations.first().map(|&op| (op, None)), None],
            Self::Replica(replica, _) => [
                replica.awaited(params),
                replica.is_waiting().then_some((replica.service.executed, None)),
                self.traitor().filter(|traitor| traitor.is_random).map(|_| (0, None)),
            ],
        }
    }

    fn on_timer(&mut self, timer: Timer, out: &mut Outbox<'_>, fx: &mut Effects<'_, Self>) {
        match (&mut *self, timer) {
            (Self::Client(client), _) => out.multicast(&client.request(out.id)),
            (Self::Replica(replica, _), Timer::View) => replica.start_view_change(replica.view + 1, out),
            (Self::Replica(replica, _), Timer::Retransmit) => replica.send_status(out),
            (Self::Replica(_, Some(traitor)), Timer::Tactics) if traitor.is_random => {
                // A search branches on every `choose`, and there are thousands of combinations.
                let clients = &fx.node_config().clients;
                traitor.randomize(clients, &mut |count| fx.delay_us("tactic", 0..count as u64) as usize, out);
            }
            (Self::Replica(..), Timer::Tactics) => {}
        }
        if let Some(traitor) = self.traitor() {
            traitor.tamper(out);
        }
    }

    /// Ends a step, given the causes of the timers that are still running.
    fn flush(&self, out: Outbox<'_>, running: [Option<TimerCause>; 3], fx: &mut Effects<'_, Self>) {
        let params = fx.params();
        for (timer, cause) in TIMERS.into_iter().zip(self.timer_causes(params)) {
            match (timer, self) {
                _ if cause == running[timer as usize] => {}
                _ if cause.is_none() => fx.cancel_timer(timer),
                (Timer::View, Self::Replica(replica, _)) => {
                    fx.set_timer(timer, replica.view_timeout_us(params));
                }
                (Timer::Tactics, _) => fx.set_timer(timer, params.view_timeout_us),
                _ => fx.set_timer(timer, params.retransmit_us),
            }
        }
        if out.must_persist {
            fx.persist_forced(Some(self.clone()));
        }
        out.notes.into_iter().for_each(|note| fx.note(note));
        out.messages.into_iter().for_each(|(to, message)| fx.send(to, message));
        if let Some((op, reply)) = out.reply {
            fx.reply(op, reply);
        }
    }
}

impl Protocol for PbftNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut Effects<'_, Self>) -> Self {
        let mut out = Outbox::new(fx.id(), fx.params());
        let mut node = match stable {
            // A crash abandons the client's commands.
            Some(Self::Client(client)) => Self::Client(Client { operations: Vec::new(), ..client }),
            Some(node) => node,
            None if out.id.is_client() => Self::Client(Client::default()),
            None => {
                let traitor = || Box::new(Traitor::new(out.params.has_random_lies));
                Self::Replica(Replica::default(), out.params.is_traitor(out.id).then(traitor))
            }
        };
        if !out.id.is_client() {
            node.on_timer(if fx.is_restart() { Timer::Retransmit } else { Timer::Tactics }, &mut out, fx);
        }
        node.flush(out, [None; 3], fx);
        node
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        let mut out = Outbox::new(fx.id(), fx.params());
        let mut running = self.timer_causes(out.params);
        match (input, &mut *self) {
            (Input::Timer(timer), _) => {
                running[timer as usize] = None;
                self.on_timer(timer, &mut out, fx);
            }
            (Input::Message { from, body }, Self::Client(client)) => {
                if let Message::Reply { view, sale } = body {
                    client.on_reply(from, view, sale, &mut out);
                }
            }
            (Input::Message { from, body }, Self::Replica(replica, None)) => {
                replica.on_message(from, body, &mut out);
            }
            (Input::Message { from, body }, Self::Replica(replica, Some(traitor))) => {
                traitor.on_message(replica, from, &body, &mut out);
            }
            (Input::Command { op, body: Command::Buy }, Self::Client(client)) => client.buy(op, &mut out),
            (Input::Command { op, body }, Self::Replica(_, Some(traitor))) => {
                out.reply = Some((op, traitor.on_command(body, &mut out)));
            }
            (Input::Command { op, .. }, _) => out.reply = Some((op, Reply::WrongRole)),
        }
        self.flush(out, running, fx);
    }

    /// Counts the votes in memory and on disk, and as much again for the slots and certificates that go with them.
    fn unshared_bytes(&self, _: &Self) -> usize {
        self.replica().map_or(0, |replica| 4 * size_of_val(&replica.votes[..]))
    }
}
