//! A host, which runs at most one replica and restarts it when it crashes.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};

use super::message::{
    Command, ConsoleEvent, HostFault, Message, Replica, ReplicaPhase, Reply, Service, ServiceVersion, Timer,
};
use super::note::Note;
use super::{IncidentNode, NodeEffects, Stable, notify_console};
use crate::detector::monitor::SpanStatus;

/// The cap on the back-off, as a multiple of its initial value. Kubernetes grows from 10 s to 300 s.
const MAX_BACKOFF_FACTOR: u64 = 30;

/// A request in progress at a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct PendingRequest {
    /// The caller.
    pub from: NodeId,
    /// The stock replica to call, if this is a shop.
    pub stock: Option<NodeId>,
}

/// The state of a host and of the replica that it runs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Host {
    /// The number of times the host has booted.
    pub boot_count: u32,
    /// The replica on this host, if any.
    pub replica: Option<Replica>,
    /// Whether the replica is slower than its callers' timeout. The host still reports it as ready.
    pub hangs: bool,
    /// The requests in progress, keyed by number.
    pub open: VecMap<u64, PendingRequest>,
    /// The injected fault that lasts until the host reboots, if any.
    pub fault: Option<HostFault>,
}

impl Host {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let mut host = Self { boot_count: stable.boot_count, ..Self::default() };
        match stable.job {
            // Replicas are already running when a run begins.
            Some(job) if stable.boot_count == 1 => {
                host.replica = Some(Replica { phase: ReplicaPhase::Ready, ..Replica::new(job) });
            }
            job => host.assign_job(job, fx),
        }
        host
    }

    pub(super) fn handle(&mut self, input: Input<IncidentNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { .. } | Input::Timer(_) if self.fault == Some(HostFault::Halt) => {}
            Input::Message { from, .. } if self.fault == Some(HostFault::Block(from)) => {}
            Input::Message { body: Message::Inject { fault: HostFault::Hang }, .. } => {
                self.hangs = self.replica.is_some();
            }
            Input::Message { body: Message::Inject { fault }, .. } => self.fault = Some(fault),
            Input::Message { from, body: Message::Serve { number, stock } } => {
                if !self.try_start_request(
                    Service::Shop,
                    number,
                    PendingRequest { from, stock: Some(stock) },
                    fx,
                ) {
                    fx.send(from, Message::Served { number, trace: vec![(fx.id(), SpanStatus::Failed)] });
                }
            }
            Input::Message { from, body: Message::Reserve { number } } => {
                if !self.try_start_request(Service::Stock, number, PendingRequest { from, stock: None }, fx) {
                    fx.send(from, Message::Reserved { number, is_ok: false });
                }
            }
            Input::Message { body: Message::Reserved { number, is_ok }, .. } => {
                self.on_stock_result(number, if is_ok { SpanStatus::Ok } else { SpanStatus::Failed }, fx);
            }
            Input::Message { from, body: Message::Probe { number } } => {
                fx.send(from, Message::Status { number, replica: self.replica });
            }
            Input::Message { body: Message::Run { job }, .. } => {
                if self.replica.map(|replica| replica.job) != job {
                    fx.persist_forced(Stable { boot_count: self.boot_count, job });
                    self.assign_job(job, fx);
                }
            }
            Input::Message { body: Message::Restart, .. } => self.start_replica(fx),
            Input::Timer(Timer::Work(number)) => self.on_work_done(number, fx),
            Input::Timer(Timer::Call(number)) => self.on_stock_result(number, SpanStatus::Silent, fx),
            Input::Timer(Timer::Start) => self.on_replica_ready(fx),
            Input::Timer(Timer::Bug) => self.crash_replica(fx),
            Input::Timer(Timer::Backoff) => self.start_replica(fx),
            Input::Command { op, body: Command::Hang } => {
                self.hangs = self.replica.is_some();
                fx.reply(op, Reply::Done);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn assign_job(&mut self, job: Option<ServiceVersion>, fx: &mut NodeEffects<'_>) {
        self.replica = job.map(Replica::new);
        self.start_replica(fx);
    }

    /// Starts or restarts the replica, dropping all requests in progress.
    fn start_replica(&mut self, fx: &mut NodeEffects<'_>) {
        self.open.clear();
        self.hangs = false;
        for timer in [Timer::Start, Timer::Bug, Timer::Backoff] {
            fx.cancel_timer(timer);
        }
        if let Some(replica) = &mut self.replica {
            replica.phase = ReplicaPhase::Starting;
            fx.set_timer(Timer::Start, fx.params().start_us);
        }
    }

    fn on_replica_ready(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(replica) = &mut self.replica else { return };
        replica.phase = ReplicaPhase::Ready;
        fx.note(Note::Ready { job: replica.job });
        if replica.job.version > 1 {
            fx.set_timer(Timer::Bug, fx.params().start_us);
        }
    }

    /// Crashes the replica and schedules a restart. Exponential back-off limits the cost of a crash loop.
    fn crash_replica(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(replica) = &mut self.replica else { return };
        let factor = 1_u64.checked_shl(replica.crashes).unwrap_or(MAX_BACKOFF_FACTOR).min(MAX_BACKOFF_FACTOR);
        replica.crashes = replica.crashes.saturating_add(1);
        replica.phase = ReplicaPhase::Waiting;
        self.open.clear();
        let (crashes, wait_us) = (replica.crashes, fx.params().backoff_us.saturating_mul(factor));
        fx.set_timer(Timer::Backoff, wait_us);
        fx.note(Note::Crashed { crashes, wait_us });
        notify_console(ConsoleEvent::Crashed(crashes), fx);
    }

    /// Starts processing a request, or returns `false` if no ready replica of `service` runs here.
    fn try_start_request(
        &mut self,
        service: Service,
        number: u64,
        call: PendingRequest,
        fx: &mut NodeEffects<'_>,
    ) -> bool {
        let can_serve =
            self.replica.is_some_and(|replica| replica.is_ready() && replica.job.service == service);
        if can_serve {
            self.open.insert(number, call);
            let call_us = fx.params().call_us;
            fx.set_timer(Timer::Work(number), if self.hangs { 4 * call_us } else { call_us / 20 });
        }
        can_serve
    }

    fn on_work_done(&mut self, number: u64, fx: &mut NodeEffects<'_>) {
        match self.open.get(&number).copied() {
            Some(PendingRequest { stock: Some(stock), .. }) => {
                fx.send(stock, Message::Reserve { number });
                fx.set_timer(Timer::Call(number), fx.params().call_us);
            }
            Some(PendingRequest { from, stock: None }) => {
                self.open.remove(&number);
                fx.send(from, Message::Reserved { number, is_ok: true });
            }
            None => {}
        }
    }

    /// Responds to the balancer once the call to the stock service has completed or timed out.
    fn on_stock_result(&mut self, number: u64, span: SpanStatus, fx: &mut NodeEffects<'_>) {
        let Some(PendingRequest { from, stock: Some(stock) }) = self.open.remove(&number) else { return };
        fx.cancel_timer(Timer::Call(number));
        let own_span = if span == SpanStatus::Ok { SpanStatus::Ok } else { SpanStatus::Failed };
        if span != SpanStatus::Ok {
            notify_console(ConsoleEvent::CallFailed(stock), fx);
        }
        fx.send(from, Message::Served { number, trace: vec![(stock, span), (fx.id(), own_span)] });
    }
}
