//! A server with a fixed worker pool and a bounded queue. It rejects requests when both are full.

use std::collections::VecDeque;

use faultscope_core::{Input, NodeId};

use super::message::{Command, Message, Reply, Status, Timer};
use super::{Balance, NodeEffects, Params, sample_duration_us};

/// The service time of an error response.
const ERROR_SERVICE_US: u64 = 1_000;

/// A request that is queued or in progress at a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Job {
    /// The balancer that sent the request.
    pub from: NodeId,
    /// The balancer's request number.
    pub number: u64,
    /// Whether the request has the slow service time.
    pub is_slow: bool,
}

/// A server's state. Requests are never cancelled, even after the balancer has timed out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Server {
    /// The requests in progress.
    pub working: Vec<Job>,
    /// The waiting requests, oldest first.
    pub queue: VecDeque<Job>,
    /// Whether the server responds to every request with an error.
    pub fails: bool,
    /// Whether the process hangs. Its host still accepts connections until the queue is full.
    pub hangs: bool,
}

impl Server {
    pub(super) fn boot(fx: &mut NodeEffects<'_>) -> Self {
        renew_lease(fx);
        Self::default()
    }

    pub(super) fn handle(&mut self, input: Input<Balance>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::Request { number, is_slow } } => {
                self.on_request(Job { from, number, is_slow }, fx);
            }
            // Health checks bypass the worker pool, so they succeed even when the queue is full.
            Input::Message { from, body: Message::Check { number } } if self.answers_checks(fx.params()) => {
                fx.send(from, Message::Healthy { number });
            }
            Input::Timer(Timer::Work(from, number)) => self.finish_job(from, number, fx),
            Input::Timer(Timer::Renew) => renew_lease(fx),
            Input::Command { op, body: Command::Answer { errors } } => {
                self.fails = errors;
                self.resume(fx);
                fx.reply(op, Reply::Set);
            }
            Input::Command { op, body: Command::Hang } => {
                self.hangs = true;
                self.working.iter().for_each(|job| fx.cancel_timer(Timer::Work(job.from, job.number)));
                fx.reply(op, Reply::Set);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    /// Returns whether a health check succeeds. The host answers connect-only checks until its backlog is
    /// full.
    fn answers_checks(&self, params: &Params) -> bool {
        !self.hangs || (params.connect_only_checks && self.has_queue_capacity(params))
    }

    fn has_queue_capacity(&self, params: &Params) -> bool {
        self.queue.len() < params.queue as usize
    }

    /// Ends a hang by restarting the interrupted requests and filling idle workers from the queue.
    fn resume(&mut self, fx: &mut NodeEffects<'_>) {
        if !std::mem::take(&mut self.hangs) {
            return;
        }
        let interrupted = std::mem::take(&mut self.working);
        interrupted.into_iter().for_each(|job| self.start_job(job, fx));
        while self.working.len() < fx.params().workers as usize
            && let Some(job) = self.queue.pop_front()
        {
            self.start_job(job, fx);
        }
    }

    fn on_request(&mut self, job: Job, fx: &mut NodeEffects<'_>) {
        if self.working.contains(&job) || self.queue.contains(&job) {
            return;
        }
        let can_queue = self.has_queue_capacity(fx.params());
        let can_start = !self.hangs && (self.fails || self.working.len() < fx.params().workers as usize);
        if fx.params().sends_accepted() && (can_start || can_queue) {
            fx.send(job.from, Message::Accepted { number: job.number });
        }
        if can_start {
            self.start_job(job, fx);
        } else if can_queue {
            self.queue.push_back(job);
        } else if !self.hangs {
            // The host of a hung server drops excess connections silently.
            fx.send(job.from, Message::Response { number: job.number, status: Status::Unavailable });
        }
    }

    fn start_job(&mut self, job: Job, fx: &mut NodeEffects<'_>) {
        let after_us = match () {
            () if self.fails => ERROR_SERVICE_US,
            () if job.is_slow => fx.params().slow_us,
            () => sample_duration_us("service", fx.params().service_us, fx),
        };
        self.working.push(job);
        fx.set_timer(Timer::Work(job.from, job.number), after_us);
    }

    fn finish_job(&mut self, from: NodeId, number: u64, fx: &mut NodeEffects<'_>) {
        self.working.retain(|job| (job.from, job.number) != (from, number));
        let status = if self.fails { Status::Error } else { Status::Ok };
        fx.send(from, Message::Response { number, status });
        if self.working.len() < fx.params().workers as usize
            && let Some(job) = self.queue.pop_front()
        {
            self.start_job(job, fx);
        }
    }
}

/// Renews the lease three times per period, so that it survives one lost message.
fn renew_lease(fx: &mut NodeEffects<'_>) {
    if let Some(registry) = fx.params().registry() {
        fx.send(registry, Message::Renew);
        fx.set_timer(Timer::Renew, fx.params().lease_us / 3);
    }
}
