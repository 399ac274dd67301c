//! The client library, which maintains a session and its watches, sends one request at a time, and follows
//! leader changes.
//!
//! The host protocol calls [`Client::submit`], forwards the client's messages and timers to it, and receives
//! [`Event`]s in order.

use std::collections::VecDeque;

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{Message, Timer};
use super::note::Note;
use super::tree::{ClientOperation, FiredWatch, OpResult, SessionId, Watch, WatchedChange, Zxid};
use super::{Coordination, NodeEffects, Rule, Stable};

/// The client's view of its session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum SessionState {
    /// A session has been requested.
    Opening {
        /// Identifies this session request across retries.
        nonce: u64,
        /// Number of times the request has been sent.
        attempts: u32,
    },
    /// A session is open, as far as the client knows.
    Open {
        /// The ID assigned by the leader.
        session: SessionId,
        /// Whether the session may have expired since a leader last confirmed it.
        in_doubt: bool,
    },
}

/// A queued or in-flight request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PendingRequest {
    /// The request's serial number.
    pub serial: u64,
    /// The requested operation.
    pub op: ClientOperation,
}

/// A notification from the client library to its host.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A new session was opened.
    Opened(SessionId),
    /// A request completed.
    Answered {
        /// The number that [`Client::submit`] returned.
        serial: u64,
        /// The operation's result.
        answer: OpResult,
        /// The version of the state that the result reflects.
        zxid: Zxid,
    },
    /// A watch fired and was removed.
    Fired {
        /// Serial number of the request that set the watch.
        watch: u64,
        /// The watched path.
        path: String,
        /// The triggering change.
        change: WatchedChange,
        /// A version of the state at or after the change.
        zxid: Zxid,
    },
    /// The session may have expired. The host should stop acting on anything that depends on it.
    InDoubt,
    /// A session that was in doubt has been confirmed alive.
    Confirmed,
    /// The session expired, along with its requests, watches and ephemeral znodes. A new one is being opened.
    Expired,
}

/// A client's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Client {
    /// The number of times this client has booted, which keeps session nonces unique across crashes.
    pub incarnation: u32,
    /// Number of sessions requested in this incarnation.
    pub sessions_requested: u32,
    /// Index of the current server, modulo the ensemble size.
    pub server_index: u32,
    /// Whether a leader hint may be followed. Only one is followed per timer expiry, or duplicate messages
    /// would multiply.
    pub may_redirect: bool,
    /// The status of the session.
    pub session_state: SessionState,
    /// The highest zxid observed.
    pub seen: Zxid,
    /// Serial number of the latest request.
    pub serial: u64,
    /// Pending requests, oldest first. Only the first is in flight.
    pub queue: VecDeque<PendingRequest>,
    /// Active watches, by the serial number of the request that set them.
    pub watches: VecMap<u64, Watch>,
    /// Sequence number of the latest ping.
    pub pings: u64,
    /// Sequence number of the latest acknowledged ping.
    pub last_acked_ping: u64,
}

impl Client {
    /// Starts the client and requests a session.
    pub fn boot(stable: &Stable, fx: &mut NodeEffects<'_>) -> Self {
        let incarnation = stable.incarnation.saturating_add(1);
        fx.persist_forced(Stable { incarnation, ..Stable::default() });
        let mut client = Self {
            incarnation,
            sessions_requested: 0,
            server_index: u32::from(fx.id().number()),
            may_redirect: true,
            session_state: SessionState::Opening { nonce: 0, attempts: 0 },
            seen: Zxid::default(),
            serial: 0,
            queue: VecDeque::new(),
            watches: VecMap::new(),
            pings: 0,
            last_acked_ping: 0,
        };
        client.open_session(fx);
        client
    }

    /// Queues `op` and returns the serial number that will identify its result.
    pub fn submit(&mut self, op: ClientOperation, fx: &mut NodeEffects<'_>) -> u64 {
        self.serial += 1;
        self.queue.push_back(PendingRequest { serial: self.serial, op });
        if self.queue.len() == 1 {
            self.send_request(fx);
        }
        self.serial
    }

    /// Returns the current session, which may already have expired at the servers.
    pub const fn session(&self) -> Option<SessionId> {
        match self.session_state {
            SessionState::Opening { .. } => None,
            SessionState::Open { session, .. } => Some(session),
        }
    }

    /// Returns whether the session is known to be alive, assuming a roughly accurate clock and no process
    /// pause.
    pub const fn is_session_confirmed(&self) -> bool {
        matches!(self.session_state, SessionState::Open { in_doubt: false, .. })
    }

    /// Handles one input and returns the resulting events in order.
    pub fn handle(&mut self, input: Input<Coordination>, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        let mut events = self.detect_pause(fx);
        events.extend(self.dispatch(input, fx));
        events
    }

    /// Detects a process pause before handling input. Elapsed time is measured in pings, so after a pause of
    /// unknown length, responses to earlier pings no longer prove that the session is alive.
    fn detect_pause(&mut self, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        let lease_expired = fx.is_overdue(&Timer::Lease);
        if lease_expired || fx.is_overdue(&Timer::Ping) {
            self.last_acked_ping = self.pings;
        }
        if !lease_expired {
            return Vec::new();
        }
        fx.cancel_timer(Timer::Lease);
        self.mark_in_doubt(fx)
    }

    fn dispatch(&mut self, input: Input<Coordination>, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Retry) => {
                self.may_redirect = true;
                self.try_next_server(fx);
                Vec::new()
            }
            Input::Timer(Timer::Ping) => {
                self.may_redirect = true;
                self.skip_unresponsive_server();
                self.send_ping(fx);
                Vec::new()
            }
            Input::Timer(Timer::Lease) => self.mark_in_doubt(fx),
            Input::Timer(Timer::Election | Timer::Heartbeat | Timer::Session(_)) => Vec::new(),
            Input::Command { body, .. } => match body {},
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        match body {
            Message::SessionOpened { nonce, session } => match self.session_state {
                SessionState::Opening { nonce: expected, attempts } if expected == nonce => {
                    self.on_session_opened(session, attempts, fx)
                }
                _ => Vec::new(),
            },
            Message::Response { session, serial, answer, watch, zxid, fired }
                if self.is_current_session(session) =>
            {
                let mut events = self.on_watches_fired(zxid, fired);
                events.extend(self.on_response(serial, answer, watch, zxid, fx));
                events
            }
            Message::WatchEvent { session, zxid, fired } if self.is_current_session(session) => {
                self.on_watches_fired(zxid, vec![fired])
            }
            Message::Pong { session, number, zxid, fired } if self.is_current_session(session) => {
                let mut events = self.on_pong(number, fx);
                events.extend(self.on_watches_fired(zxid, fired));
                events
            }
            Message::SessionExpired { session } if self.is_current_session(session) => {
                self.on_session_expired(fx)
            }
            Message::NotLeader { leader } => {
                self.on_not_leader(from, leader, fx);
                Vec::new()
            }
            _ => Vec::new(),
        }
    }

    fn is_current_session(&self, session: SessionId) -> bool {
        self.session() == Some(session)
    }

    fn send(&self, body: Message, fx: &mut NodeEffects<'_>) {
        if let Some(server) = fx.params().server_at(self.server_index) {
            fx.send(server, body);
        }
    }

    fn open_session(&mut self, fx: &mut NodeEffects<'_>) {
        self.sessions_requested = self.sessions_requested.saturating_add(1);
        let nonce = u64::from(self.incarnation) << 32 | u64::from(self.sessions_requested);
        self.session_state = SessionState::Opening { nonce, attempts: 0 };
        self.send_open_session(fx);
    }

    fn send_open_session(&mut self, fx: &mut NodeEffects<'_>) {
        if let SessionState::Opening { nonce, attempts } = &mut self.session_state {
            *attempts = attempts.saturating_add(1);
            let nonce = *nonce;
            self.send(Message::OpenSession { nonce }, fx);
            fx.set_timer(Timer::Retry, fx.params().retry_us);
        }
    }

    /// Starts the session lease, counted conservatively from the first open request. If the retry timer is
    /// overdue, the elapsed time is unknown and the session starts in doubt.
    fn on_session_opened(
        &mut self,
        session: SessionId,
        attempts: u32,
        fx: &mut NodeEffects<'_>,
    ) -> Vec<Event> {
        let retrying_us = fx.params().retry_us.saturating_mul(u64::from(attempts));
        let elapsed_us = if fx.is_overdue(&Timer::Retry) { u64::MAX } else { retrying_us };
        let remaining_us = fx.params().effective_session_timeout_us().saturating_sub(elapsed_us);
        self.session_state = SessionState::Open { session, in_doubt: remaining_us == 0 };
        self.seen = self.seen.max(session);
        self.pings = 0;
        self.last_acked_ping = 0;
        fx.cancel_timer(Timer::Retry);
        fx.set_timer(Timer::Ping, fx.params().ping_us);
        if remaining_us > 0 {
            fx.set_timer(Timer::Lease, remaining_us);
        }
        self.send_request(fx);
        vec![Event::Opened(session)]
    }

    /// Sends the oldest request.
    fn send_request(&self, fx: &mut NodeEffects<'_>) {
        let (Some(session), Some(PendingRequest { serial, op })) =
            (self.session(), self.queue.front().cloned())
        else {
            return;
        };
        let body = Message::Request { session, serial, op, seen: self.seen, watches: self.active_watches() };
        self.send(body, fx);
        fx.set_timer(Timer::Retry, fx.params().retry_us);
    }

    fn active_watches(&self) -> Vec<(u64, Watch)> {
        self.watches.iter().map(|(id, watch)| (*id, watch.clone())).collect()
    }

    /// Moves an idle client to the next server after two unanswered pings. It is not called before a ping
    /// that follows a leader hint, so that the ping reaches the hinted server.
    fn skip_unresponsive_server(&mut self) {
        if self.session().is_some()
            && self.pings.saturating_sub(self.last_acked_ping) >= 2
            && self.queue.is_empty()
        {
            self.server_index = self.server_index.wrapping_add(1);
        }
    }

    fn send_ping(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(session) = self.session() else { return };
        self.pings += 1;
        let (number, seen) = (self.pings, self.seen);
        self.send(Message::Ping { session, number, seen, watches: self.active_watches() }, fx);
        fx.set_timer(Timer::Ping, fx.params().ping_us);
    }

    /// Renews the lease: the session lasts at least one timeout from when the acknowledged ping was sent.
    fn on_pong(&mut self, number: u64, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        if number <= self.last_acked_ping || number > self.pings {
            return Vec::new();
        }
        self.last_acked_ping = number;
        let elapsed_us = fx.params().ping_us.saturating_mul(self.pings - number + 1);
        let remaining_us = fx.params().effective_session_timeout_us().saturating_sub(elapsed_us);
        if remaining_us == 0 {
            return Vec::new();
        }
        fx.set_timer(Timer::Lease, remaining_us);
        match &mut self.session_state {
            SessionState::Open { in_doubt, .. } if *in_doubt => {
                *in_doubt = false;
                vec![Event::Confirmed]
            }
            _ => Vec::new(),
        }
    }

    fn mark_in_doubt(&mut self, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        match &mut self.session_state {
            SessionState::Open { session, in_doubt }
                if !*in_doubt && fx.params().is_enabled(Rule::SessionDoubt) =>
            {
                *in_doubt = true;
                fx.note(Note::InDoubt { session: *session });
                vec![Event::InDoubt]
            }
            _ => Vec::new(),
        }
    }

    fn on_watches_fired(&mut self, zxid: Zxid, fired: Vec<FiredWatch>) -> Vec<Event> {
        self.seen = self.seen.max(zxid);
        let active = fired.into_iter().filter(|fired| self.watches.remove(&fired.watch).is_some());
        let event = |fired: FiredWatch| Event::Fired {
            watch: fired.watch,
            path: fired.path,
            change: fired.change,
            zxid,
        };
        active.map(event).collect()
    }

    fn on_response(
        &mut self,
        serial: u64,
        answer: OpResult,
        watch: Option<Watch>,
        zxid: Zxid,
        fx: &mut NodeEffects<'_>,
    ) -> Option<Event> {
        self.queue.front().filter(|pending| pending.serial == serial)?;
        self.queue.pop_front();
        if let Some(watch) = watch {
            self.watches.insert(serial, watch);
        }
        fx.cancel_timer(Timer::Retry);
        self.send_request(fx);
        Some(Event::Answered { serial, answer, zxid })
    }

    fn on_session_expired(&mut self, fx: &mut NodeEffects<'_>) -> Vec<Event> {
        self.queue.clear();
        self.watches.clear();
        for timer in [Timer::Ping, Timer::Lease, Timer::Retry] {
            fx.cancel_timer(timer);
        }
        self.open_session(fx);
        vec![Event::Expired]
    }

    fn try_next_server(&mut self, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::RequestRetry) {
            return;
        }
        self.server_index = self.server_index.wrapping_add(1);
        if let Some(server) = fx.params().server_at(self.server_index) {
            fx.note(Note::Retried { server });
        }
        self.resend(fx);
    }

    /// Follows the current server's leader hint.
    fn on_not_leader(&mut self, from: NodeId, leader: Option<NodeId>, fx: &mut NodeEffects<'_>) {
        if fx.params().server_at(self.server_index) != Some(from) || !self.may_redirect {
            return;
        }
        self.may_redirect = false;
        let index = leader.and_then(|leader| fx.params().ensemble().position(|server| server == leader));
        match index.and_then(|index| u32::try_from(index).ok()) {
            Some(index) => {
                self.server_index = index;
                self.resend(fx);
            }
            // No hint: let the next ping try another server.
            None if self.queue.is_empty() && self.session().is_some() => {
                self.server_index = self.server_index.wrapping_add(1);
            }
            None => {}
        }
    }

    fn resend(&mut self, fx: &mut NodeEffects<'_>) {
        match self.session_state {
            SessionState::Opening { .. } => self.send_open_session(fx),
            SessionState::Open { .. } if !self.queue.is_empty() => self.send_request(fx),
            // The rejected message was a ping, so send the leader a new one.
            SessionState::Open { .. } => self.send_ping(fx),
        }
    }
}
