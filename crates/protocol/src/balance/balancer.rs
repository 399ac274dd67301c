//! The balancer: rate limiting, server selection, health checking, retries, circuit breaking and address takeover.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::breaker::{Breaker, BreakerPosition};
use super::limiter::Limiter;
use super::message::{Command, Message, Reply, Status, Timer};
use super::note::Note;
use super::selection::{Backend, SLOW_START_DONE_TENTHS, pick};
use super::{Balance, HealthChecking, NodeEffects, Params, Rule, Stable, start_incarnation};

/// The number of concurrent retries that is allowed regardless of load (Envoy's `min_retry_concurrency`).
const MIN_CONCURRENT_RETRIES: usize = 3;
/// The number of outstanding requests per allowed retry, giving a 20% budget (Envoy's `budget_percent`).
const REQUESTS_PER_RETRY: usize = 5;

/// A request that was forwarded to a server and awaits its response.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    /// The client that sent the request.
    pub client: NodeId,
    /// The client's request number.
    pub number: u64,
    /// Whether the request has the slow service time.
    pub is_slow: bool,
    /// The servers tried so far, ending with the current one.
    pub servers: Vec<NodeId>,
    /// Whether the current server has accepted the request.
    pub is_accepted: bool,
}

/// A load balancer, which routes client requests to servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Balancer {
    /// Whether this balancer holds the virtual address.
    pub is_active: bool,
    /// The balancer's view of each server.
    pub backends: Vec<Backend>,
    /// Outstanding requests, keyed by the balancer's request number.
    pub calls: VecMap<u64, PendingRequest>,
    /// The last number assigned to a request, health check or registry fetch.
    pub last_number: u64,
    /// The index in `backends` of the most recently picked server.
    pub last_picked: u16,
    /// The number of consecutive picks of the most recently picked server.
    pub consecutive_picks: u32,
    /// The number of load counters that the last pick read.
    pub reads: u32,
    /// The sequence number of the latest registry fetch. Responses to earlier ones are ignored.
    pub fetch: u64,
    /// The circuit breaker. It stays closed unless [`Params::breaker`] is set.
    pub breaker: Breaker,
    /// The rate limiter, if [`Params::limiter`] is set.
    pub limiter: Option<Limiter>,
}

impl Balancer {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let last_number = start_incarnation(stable, fx);
        let params = fx.params();
        let weight = |index: usize| if index == 0 { params.first_weight } else { 1 };
        let backends: Vec<Backend> =
            params.servers().enumerate().map(|(index, id)| Backend::new(id, weight(index))).collect();
        // Stagger the health checks.
        for backend in
            backends.iter().filter(|_| matches!(params.checks, HealthChecking::Active | HealthChecking::Both))
        {
            let after_us = fx.delay_us("first check", 0..params.check_us);
            fx.set_timer(Timer::Check(backend.id), after_us);
        }
        if params.registry().is_some() {
            fx.set_timer(Timer::Fetch, params.fetch_us);
        }
        let is_first = fx.id() == NodeId::server(1) && stable.boot_count == 0;
        let is_active = params.balancers == 1 || is_first;
        let calls = VecMap::new();
        let balancer = Self {
            is_active,
            backends,
            calls,
            last_number,
            last_picked: u16::MAX,
            consecutive_picks: 0,
            reads: 0,
            fetch: 0,
            breaker: Breaker::default(),
            limiter: params.limiter.map(|kind| Limiter::new(kind, params)),
        };
        balancer.advertise_or_stand_by(fx);
        balancer
    }

    pub(super) fn handle(&mut self, input: Input<Balance>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Server(number)) => {
                let server = self.calls.get(&number).and_then(|call| call.servers.last().copied());
                server.into_iter().for_each(|server| fx.note(Note::TimedOut { number, server }));
                self.retry_or_fail(number, Status::Timeout, fx);
            }
            Input::Timer(Timer::Check(id)) => self.send_health_check(id, fx),
            Input::Timer(Timer::CheckTimeout(id)) => self.on_check_result(id, false, fx),
            Input::Timer(Timer::Eject(id)) => {
                self.update_backend(id, fx, |backend| backend.is_ejected = false);
            }
            Input::Timer(Timer::Failures(id)) => self.update_backend(id, fx, |backend| backend.errors = 0),
            Input::Timer(Timer::Warm(id)) => self.advance_slow_start(id, fx),
            Input::Timer(Timer::Breaker) => {
                self.breaker = Breaker::default();
                fx.note(Note::BreakerClosed);
            }
            Input::Timer(Timer::Fetch) => self.send_fetch(fx),
            Input::Timer(Timer::Advertise) => self.advertise_or_stand_by(fx),
            Input::Timer(Timer::Takeover) if fx.params().is_enabled(Rule::Takeover) => {
                self.is_active = true;
                fx.note(Note::TookOver);
                self.advertise_or_stand_by(fx);
            }
            Input::Command { op, body: Command::Limit { kind } } if self.limiter.is_some() => {
                self.limiter = Some(Limiter::new(kind, fx.params()));
                fx.reply(op, Reply::Set);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Timer(_) => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            // A standby does not receive traffic sent to the virtual address.
            Message::Request { number, is_slow } if self.is_active => {
                let params = fx.params();
                let is_over_limit =
                    self.limiter.as_mut().is_some_and(|limiter| !limiter.admit(fx.now_us(), params));
                if is_over_limit && params.is_enabled(Rule::RateLimit) {
                    fx.note(Note::Limited { client: from, number });
                    return fx.send(from, Message::Response { number, status: Status::Limited });
                }
                self.dispatch(
                    PendingRequest { client: from, number, is_slow, servers: Vec::new(), is_accepted: false },
                    fx,
                );
            }
            Message::Response { number, status } => self.on_response(number, status, fx),
            Message::Accepted { number } => {
                let Some(call) = self.calls.get_mut(&number) else { return };
                call.is_accepted = true;
                if fx.params().connect_us > 0 {
                    fx.set_timer(Timer::Server(number), fx.params().server_timeout_us);
                }
            }
            Message::Healthy { number }
                if self.backend_mut(from).is_some_and(|backend| backend.check == Some(number)) =>
            {
                self.on_check_result(from, true, fx);
            }
            Message::List { number, servers } if number == self.fetch => self.on_server_list(&servers, fx),
            // If both balancers are active, the lower id keeps the address.
            Message::Advertise if !self.is_active || from < fx.id() => {
                if std::mem::take(&mut self.is_active) {
                    fx.note(Note::GaveBack { peer: from });
                }
                self.advertise_or_stand_by(fx);
            }
            _ => {}
        }
    }

    fn backend_mut(&mut self, id: NodeId) -> Option<&mut Backend> {
        self.backends.iter_mut().find(|backend| backend.id == id)
    }

    // Request forwarding.

    /// Forwards a request to a server, or rejects it if none is available or the circuit breaker is open.
    fn dispatch(&mut self, mut call: PendingRequest, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let is_guarded = call.servers.is_empty() || params.breaker == Some(BreakerPosition::InsideRetries);
        if self.breaker.is_open && is_guarded {
            fx.note(Note::BreakerRejected { client: call.client, number: call.number });
            return fx
                .send(call.client, Message::Response { number: call.number, status: Status::Unavailable });
        }
        let is_eligible = |backend: &Backend| backend.is_available() || !params.is_enabled(Rule::SkipDown);
        // A retry prefers a server that has not been tried.
        let is_untried = |backend: &Backend| is_eligible(backend) && !call.servers.contains(&backend.id);
        let has_untried = self.backends.iter().any(is_untried);
        let pinned_server = call.servers.last().copied().filter(|_| !params.is_enabled(Rule::Redispatch));
        let is_eligible = |backend: &Backend| match pinned_server {
            Some(server) => backend.id == server,
            None => is_eligible(backend) && (!has_untried || is_untried(backend)),
        };
        let choose = |count| fx.choose("server", count);
        let picked =
            pick(params.algorithm, &mut self.backends, usize::from(self.last_picked), is_eligible, choose);
        let Some((index, reads)) = picked else {
            fx.note(Note::TurnedAway { client: call.client, number: call.number });
            return self.respond(&call, Status::Unavailable, fx);
        };
        self.consecutive_picks =
            if usize::from(self.last_picked) == index { self.consecutive_picks + 1 } else { 1 };
        self.last_picked = index as u16;
        self.reads = reads;
        self.last_number += 1;
        let (number, backend) = (self.last_number, &mut self.backends[index]);
        backend.open += 1;
        backend.total_requests += 1;
        let server = backend.id;
        let is_retry = !call.servers.is_empty();
        let (client, client_number) = (call.client, call.number);
        fx.note(match is_retry {
            true => Note::Retried { client, number: client_number, server },
            false => Note::Picked { client, number: client_number, server, algorithm: params.algorithm },
        });
        fx.send(server, Message::Request { number, is_slow: call.is_slow });
        let timeout_us = if params.connect_us > 0 { params.connect_us } else { params.server_timeout_us };
        fx.set_timer(Timer::Server(number), timeout_us);
        call.servers.push(server);
        call.is_accepted = false;
        self.calls.insert(number, call);
    }

    fn on_response(&mut self, number: u64, status: Status, fx: &mut NodeEffects<'_>) {
        if !self.calls.contains_key(&number) {
            return;
        }
        fx.cancel_timer(Timer::Server(number));
        if status == Status::Unavailable {
            return self.retry_or_fail(number, status, fx);
        }
        let Some(call) = self.remove_pending(number, true) else { return };
        let succeeded = status == Status::Ok || !fx.params().ejects_for_errors;
        self.record_request_outcome(call.servers.last().copied(), succeeded, fx);
        self.record_for_breaker(BreakerPosition::InsideRetries, status, fx);
        self.respond(&call, status, fx);
    }

    /// Sends the final outcome of a request that the circuit breaker let through.
    fn respond(&mut self, call: &PendingRequest, status: Status, fx: &mut NodeEffects<'_>) {
        self.record_for_breaker(BreakerPosition::OutsideRetries, status, fx);
        fx.send(call.client, Message::Response { number: call.number, status });
    }

    /// Records an outcome if the circuit breaker is at `position`. A server's own error is not a network error.
    fn record_for_breaker(&mut self, position: BreakerPosition, status: Status, fx: &mut NodeEffects<'_>) {
        let has_failed = matches!(status, Status::Unavailable | Status::Timeout);
        if fx.params().breaker == Some(position) && self.breaker.record(has_failed) {
            fx.note(Note::BreakerOpened { failures: self.breaker.failures(), samples: self.breaker.samples });
            fx.set_timer(Timer::Breaker, fx.params().breaker_open_us);
        }
    }

    /// Removes an outstanding request and, if `decrement_load` is set, decrements its server's load counter.
    fn remove_pending(&mut self, number: u64, decrement_load: bool) -> Option<PendingRequest> {
        let call = self.calls.remove(&number)?;
        let server = call.servers.last().copied();
        if let Some(backend) = server.and_then(|id| self.backend_mut(id)).filter(|_| decrement_load) {
            backend.open = backend.open.saturating_sub(1);
        }
        Some(call)
    }

    /// Retries a timed-out or refused request, subject to the retry limit and budget.
    ///
    /// An accepted request may have been executed, so it is not retried if retries are restricted to
    /// connection failures.
    fn retry_or_fail(&mut self, number: u64, status: Status, fx: &mut NodeEffects<'_>) {
        let decrement_load = status != Status::Timeout || fx.params().is_enabled(Rule::CountOut);
        let Some(call) = self.remove_pending(number, decrement_load) else { return };
        self.record_request_outcome(call.servers.last().copied(), false, fx);
        self.record_for_breaker(BreakerPosition::InsideRetries, status, fx);
        let server =
            call.servers.last().copied().filter(|_| call.is_accepted && !fx.params().retries_accepted);
        if let Some(server) = server {
            fx.note(Note::Taken { client: call.client, number: call.number, server });
        }
        if server.is_some() || call.servers.len() > fx.params().retries as usize {
            return self.respond(&call, status, fx);
        }
        let retries = self.calls.values().filter(|call| call.servers.len() > 1).count();
        let budget = MIN_CONCURRENT_RETRIES.max(self.calls.len() / REQUESTS_PER_RETRY);
        if retries >= budget && fx.params().is_enabled(Rule::RetryBudget) {
            fx.note(Note::OverBudget { client: call.client, number: call.number });
            return self.respond(&call, status, fx);
        }
        self.dispatch(call, fx);
    }

    // Health checking.

    /// Records a request's outcome for passive checks. Too many failures eject the server
    /// temporarily.
    fn record_request_outcome(&mut self, server: Option<NodeId>, succeeded: bool, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        // As in nginx, `max_fails` is ignored when there is only one server.
        if !matches!(params.checks, HealthChecking::Passive | HealthChecking::Both)
            || self.backends.len() == 1
        {
            return;
        }
        let none_ejected = self.backends.iter().all(|backend| !backend.is_ejected);
        let Some(backend) = server.and_then(|id| self.backend_mut(id)) else { return };
        // In nginx, a success clears the count only after an ejection. Until then, one more failure ejects again.
        let is_scattered = params.counts_scattered_failures;
        if succeeded && is_scattered && (backend.errors < params.max_fails || backend.is_ejected) {
            return;
        }
        backend.errors = if succeeded { 0 } else { backend.errors.saturating_add(1) };
        if is_scattered && (1..params.max_fails).contains(&backend.errors) {
            fx.set_timer(Timer::Failures(backend.id), params.eject_us);
        }
        if backend.errors < params.max_fails || backend.is_ejected {
            return;
        }
        if is_scattered {
            fx.cancel_timer(Timer::Failures(backend.id));
        } else {
            backend.errors = 0;
        }
        let server = backend.id;
        if none_ejected || !params.is_enabled(Rule::EjectionLimit) {
            backend.is_ejected = true;
            fx.note(Note::Ejected { server });
            fx.set_timer(Timer::Eject(server), params.eject_us);
        } else {
            fx.note(Note::Spared { server });
        }
    }

    fn send_health_check(&mut self, id: NodeId, fx: &mut NodeEffects<'_>) {
        self.last_number += 1;
        let number = self.last_number;
        let Some(backend) = self.backend_mut(id) else { return };
        backend.check = Some(number);
        fx.send(id, Message::Check { number });
        fx.set_timer(Timer::CheckTimeout(id), fx.params().check_timeout_us);
    }

    /// Records the result of an active check and marks the server down or up at the `fall` or `rise`
    /// threshold.
    ///
    /// The next check starts one interval after this one ends, so a silent server takes longer to detect than
    /// one that refuses.
    fn on_check_result(&mut self, id: NodeId, succeeded: bool, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        fx.cancel_timer(Timer::CheckTimeout(id));
        fx.set_timer(Timer::Check(id), params.check_us);
        let Some(backend) = self.backend_mut(id) else { return };
        backend.check = None;
        backend.streak = if succeeded == backend.is_up { 0 } else { backend.streak.saturating_add(1) };
        // A server that has never responded is marked down on its first failure.
        let fall = if backend.was_seen { params.fall } else { 1 };
        let is_first = succeeded && !backend.was_seen;
        backend.was_seen |= succeeded;
        if backend.streak >= if succeeded { params.rise } else { fall } && backend.streak > 0 {
            backend.streak = 0;
            self.set_health(id, succeeded, fx);
        }
        if is_first {
            fx.note(Note::Met { server: id });
        }
    }

    fn set_health(&mut self, id: NodeId, is_up: bool, fx: &mut NodeEffects<'_>) {
        if is_up {
            fx.note(Note::MarkedUp { server: id });
        } else if fx.params().is_enabled(Rule::MarkDown) {
            fx.note(Note::MarkedDown { server: id });
        } else {
            return;
        }
        self.update_backend(id, fx, |backend| backend.is_up = is_up);
    }

    /// Updates a backend and begins slow start if it becomes available.
    fn update_backend(&mut self, id: NodeId, fx: &mut NodeEffects<'_>, update: impl FnOnce(&mut Backend)) {
        let slow_start_us = fx.params().slow_start_us;
        let Some(backend) = self.backend_mut(id) else { return };
        let was_available = backend.is_available();
        update(backend);
        if backend.is_available() && !was_available && slow_start_us > 0 {
            backend.slow_start_tenths = 0;
            self.advance_slow_start(id, fx);
        }
    }

    fn advance_slow_start(&mut self, id: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(backend) = self.backend_mut(id) else { return };
        backend.slow_start_tenths = (backend.slow_start_tenths + 1).min(SLOW_START_DONE_TENTHS);
        if backend.slow_start_tenths < SLOW_START_DONE_TENTHS {
            fx.set_timer(Timer::Warm(id), fx.params().slow_start_us / u64::from(SLOW_START_DONE_TENTHS - 1));
        }
    }

    fn send_fetch(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(registry) = fx.params().registry() else { return };
        self.last_number += 1;
        self.fetch = self.last_number;
        fx.send(registry, Message::Fetch { number: self.last_number });
        fx.set_timer(Timer::Fetch, fx.params().fetch_us);
    }

    /// Marks servers up or down to match the registry's list.
    fn on_server_list(&mut self, servers: &[NodeId], fx: &mut NodeEffects<'_>) {
        let changed =
            self.backends.iter().map(|backend| (backend.id, servers.contains(&backend.id), backend.is_up));
        let changed: Vec<_> = changed.filter(|(_, is_listed, is_up)| is_listed != is_up).collect();
        for (id, is_listed, _) in changed {
            self.set_health(id, is_listed, fx);
        }
    }

    // Address takeover.

    /// Advertises the address to the peer and all clients if active; otherwise resets the takeover timer
    /// (VRRP).
    fn advertise_or_stand_by(&self, fx: &mut NodeEffects<'_>) {
        let Params { balancers, advertise_us, .. } = *fx.params();
        if balancers < 2 {
            return;
        }
        if !self.is_active {
            fx.cancel_timer(Timer::Advertise);
            return fx.set_timer(Timer::Takeover, 3 * advertise_us + advertise_us / 2);
        }
        fx.cancel_timer(Timer::Takeover);
        fx.set_timer(Timer::Advertise, advertise_us);
        let peers = (1..=balancers).map(NodeId::server).filter(|&peer| peer != fx.id());
        for to in peers.chain(fx.node_config().clients.iter().copied()).collect::<Vec<_>>() {
            fx.send(to, Message::Advertise);
        }
    }
}
