//! The client, which generates single requests, bursts, closed-loop load (users) or open-loop load (a fixed rate).

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{Command, Message, Reply, Status, Timer};
use super::note::Note;
use super::{Balance, NodeEffects, Stable, sample_duration_us, start_incarnation};

/// The delay before a rejected user sends another request.
const USER_BACKOFF_US: u64 = 100_000;

/// The source of a client request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum RequestOrigin {
    /// The command with this operation id.
    Command(u64),
    /// A closed-loop user, who sends the next request when this one completes.
    User,
    /// The open-loop generator, which does not wait for responses.
    Rate,
    /// A burst, which does not wait for responses either.
    Burst,
}

/// A load generator, with its outstanding requests and outcome counters.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    /// The balancer believed to hold the virtual address.
    pub address: NodeId,
    /// The number of the most recent request.
    pub last_number: u64,
    /// Outstanding requests, keyed by request number.
    pub open: VecMap<u64, RequestOrigin>,
    /// The number of closed-loop users.
    pub users: u32,
    /// The open-loop rate, in requests per second.
    pub rate: u32,
    /// The number of successful requests.
    pub ok: u64,
    /// The number of failed requests, apart from those that the rate limiter rejected.
    pub failed: u64,
}

impl Client {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let last_number = start_incarnation(stable, fx);
        let address = NodeId::server(1);
        Self { address, last_number, open: VecMap::new(), users: 0, rate: 0, ok: 0, failed: 0 }
    }

    pub(super) fn handle(&mut self, input: Input<Balance>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { body: Message::Response { number, status }, .. } => {
                self.complete_request(number, status, fx);
            }
            Input::Message { from, body: Message::Advertise } => self.address = from,
            Input::Timer(Timer::Patience(number)) => self.complete_request(number, Status::Timeout, fx),
            Input::Timer(Timer::Arrival) => self.on_arrival(fx),
            Input::Timer(Timer::Again) => self.send_user_requests(fx),
            Input::Command { op, body } => self.on_command(op, body, fx),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn on_command(&mut self, op: u64, command: Command, fx: &mut NodeEffects<'_>) {
        match command {
            Command::Get { is_slow } => return self.send_request(RequestOrigin::Command(op), is_slow, fx),
            Command::Users { count } => {
                self.users = count;
                self.send_user_requests(fx);
            }
            Command::Rate { per_second } => {
                self.rate = if fx.params().is_automatic { per_second } else { 0 };
                fx.cancel_timer(Timer::Arrival);
                self.on_arrival(fx);
            }
            Command::Burst { count } => {
                (0..count).for_each(|_| self.send_request(RequestOrigin::Burst, false, fx));
            }
            Command::Answer { .. } | Command::Hang | Command::Limit { .. } => {
                return fx.reply(op, Reply::WrongRole);
            }
        }
        fx.reply(op, Reply::Set);
    }

    fn send_request(&mut self, origin: RequestOrigin, is_slow: bool, fx: &mut NodeEffects<'_>) {
        self.last_number += 1;
        self.open.insert(self.last_number, origin);
        fx.send(self.address, Message::Request { number: self.last_number, is_slow });
        fx.set_timer(Timer::Patience(self.last_number), fx.params().client_timeout_us);
    }

    /// Sends a request for every idle user.
    fn send_user_requests(&mut self, fx: &mut NodeEffects<'_>) {
        let outstanding = self.open.values().filter(|&&origin| origin == RequestOrigin::User).count() as u32;
        (outstanding..self.users).for_each(|_| self.send_request(RequestOrigin::User, false, fx));
    }

    fn on_arrival(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(interval_us) = 1_000_000_u64.checked_div(u64::from(self.rate)) else { return };
        self.send_request(RequestOrigin::Rate, false, fx);
        let after_us = sample_duration_us("arrival", interval_us, fx);
        fx.set_timer(Timer::Arrival, after_us);
    }

    /// Completes a request. Late and duplicate responses are ignored.
    fn complete_request(&mut self, number: u64, status: Status, fx: &mut NodeEffects<'_>) {
        let Some(origin) = self.open.remove(&number) else { return };
        fx.cancel_timer(Timer::Patience(number));
        match status {
            Status::Ok => self.ok += 1,
            Status::Limited => {}
            Status::Error | Status::Unavailable | Status::Timeout => self.failed += 1,
        }
        fx.note(Note::Ended { number, status });
        match origin {
            RequestOrigin::Command(op) => fx.reply(op, Reply::Ended(status)),
            RequestOrigin::User if matches!(status, Status::Unavailable | Status::Limited) => {
                fx.set_timer(Timer::Again, USER_BACKOFF_US);
            }
            RequestOrigin::User => self.send_user_requests(fx),
            RequestOrigin::Rate | RequestOrigin::Burst => {}
        }
    }
}
