//! The monitor, which scrapes targets, evaluates alert rules and locates the faulty service.

use faultscope_core::collections::VecMap;
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{Alert, AlertKind, Command, Message, Reply, SpanStatus, Timer, Trace};
use super::note::Note;
use super::{
    Localization, MonitoringNode, NOTIFIER_ID, NodeEffects, REQUEST_NUMBERS_PER_BOOT, Rule, SERVICE_COUNT,
    SHOP,
};

/// The status of a target's latest sample.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum SampleStatus {
    /// No sample exists yet, or the last one has expired.
    #[default]
    None,
    /// The last scrape succeeded.
    Fresh,
    /// The last scrape timed out.
    TimedOut,
    /// The target is no longer scraped, and its last sample is carried forward.
    Stale,
}

/// The monitor's record of a scrape target.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Target {
    /// The status of the latest sample.
    pub value: SampleStatus,
    /// Whether the target is still scraped.
    pub is_listed: bool,
    /// Whether a scrape is outstanding.
    pub scrape_pending: bool,
    /// The target's boot count at the last scrape.
    pub generation: u32,
    /// The cumulative numbers of all requests and of failed requests.
    pub total: (u32, u32),
    /// The increase of those counters since the previous scrape.
    pub delta: (u32, u32),
    /// The number of scrape rounds until a removed target goes stale.
    pub rounds_left: u32,
}

/// The monitor's scrape results and alerts, as in a Prometheus server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Monitor {
    /// The number of the latest scrape round.
    pub number: u64,
    /// The number of rule evaluations triggered by the rules timer.
    pub evaluations: u64,
    /// The scrape targets, by node id.
    pub targets: VecMap<NodeId, Target>,
    /// The shop's most recent traces.
    pub traces: Vec<Trace>,
    /// The active alerts: `true` if firing, `false` if still pending.
    pub alarms: VecMap<Alert, bool>,
    /// The suspected root cause.
    pub root_cause: Option<NodeId>,
}

impl Monitor {
    pub(super) fn boot(generation: u32, fx: &mut NodeEffects<'_>) -> Self {
        fx.set_timer(Timer::Scrape, fx.params().scrape_us);
        if fx.params().rules_us > 0 {
            // Rule evaluation is not aligned with scrapes.
            let after_us = fx.delay_us("first look at the rules", 0..fx.params().rules_us);
            fx.set_timer(Timer::Rules, after_us);
        }
        let target = Target { is_listed: true, ..Target::default() };
        let first = SHOP.number();
        let targets = (first..first + SERVICE_COUNT).map(|number| (NodeId::server(number), target)).collect();
        Self { number: u64::from(generation) * REQUEST_NUMBERS_PER_BOOT, targets, ..Self::default() }
    }

    pub(super) fn handle(&mut self, input: Input<MonitoringNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Timer(Timer::Scrape) => self.scrape(fx),
            Input::Timer(Timer::ScrapeTimeout) => {
                self.on_scrape_timeout(fx);
                if fx.params().rules_us == 0 {
                    self.evaluate(fx);
                }
            }
            Input::Timer(Timer::Rules) => {
                self.evaluations += 1;
                self.evaluate(fx);
                fx.set_timer(Timer::Rules, fx.params().rules_us);
            }
            Input::Timer(Timer::Hold(cause, target)) => self.on_hold_elapsed(cause, target, fx),
            Input::Timer(Timer::Stale(target)) => self.mark_stale(target, fx),
            Input::Timer(Timer::Lookback(target)) => {
                if let Some(record) = self.targets.get_mut(&target) {
                    record.value = SampleStatus::None;
                    fx.note(Note::Forgotten { target });
                }
            }
            Input::Message {
                from,
                body: Message::Metrics { number, life: generation, ok, failed, traces },
            } if number == self.number => {
                self.on_metrics(from, generation, (ok.saturating_add(failed), failed), fx);
                if from == SHOP {
                    self.traces = traces;
                }
            }
            Input::Command { op, body: Command::Remove(target) } => {
                // The scraper marks the target stale, but only after a delay, since it may move to another
                // job.
                if let Some(record) = self.targets.get_mut(&target).filter(|record| record.is_listed) {
                    record.is_listed = false;
                    record.scrape_pending = false;
                    if record.value == SampleStatus::Fresh {
                        record.value = SampleStatus::Stale;
                    }
                    record.rounds_left = fx.params().stale_rounds;
                    if record.rounds_left == 0 {
                        self.mark_stale(target, fx);
                    }
                }
                fx.reply(op, Reply::Done);
            }
            Input::Command { op, body: Command::Delete } => {
                // Deleting the job also removes the scraper, so nothing marks the targets stale.
                for (target, record) in self.targets.iter_mut().filter(|(_, record)| record.is_listed) {
                    record.is_listed = false;
                    record.scrape_pending = false;
                    if record.value == SampleStatus::Fresh {
                        record.value = SampleStatus::Stale;
                        fx.set_timer(Timer::Lookback(*target), fx.params().lookback_us);
                    }
                }
                fx.reply(op, Reply::Done);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused),
            Input::Message { .. } | Input::Timer(_) => {}
        }
    }

    fn mark_stale(&mut self, target: NodeId, fx: &mut NodeEffects<'_>) {
        self.targets.insert(target, Target::default());
        fx.note(Note::WentStale { target });
    }

    fn scrape(&mut self, fx: &mut NodeEffects<'_>) {
        self.number += 1;
        for (target, record) in self.targets.iter_mut().filter(|(_, record)| record.rounds_left > 0) {
            record.rounds_left -= 1;
            if record.rounds_left == 0 {
                fx.set_timer(Timer::Stale(*target), fx.params().scrape_us / 10);
            }
        }
        for (target, record) in self.targets.iter_mut().filter(|(_, record)| record.is_listed) {
            record.scrape_pending = true;
            fx.send(*target, Message::Scrape { number: self.number });
        }
        fx.set_timer(Timer::ScrapeTimeout, fx.params().scrape_timeout_us);
        fx.set_timer(Timer::Scrape, fx.params().scrape_us);
    }

    fn on_metrics(&mut self, target: NodeId, generation: u32, total: (u32, u32), fx: &mut NodeEffects<'_>) {
        let Some(record) = self.targets.get_mut(&target).filter(|record| record.scrape_pending) else {
            return;
        };
        record.scrape_pending = false;
        if record.value != SampleStatus::Fresh {
            fx.note(Note::Answers { target });
        }
        let has_restarted = record.generation != 0 && generation > record.generation;
        // Counters reset when the process restarts.
        let before = if generation == record.generation { record.total } else { (0, 0) };
        record.delta = (total.0.saturating_sub(before.0), total.1.saturating_sub(before.1));
        record.value = SampleStatus::Fresh;
        record.generation = generation;
        record.total = total;
        if has_restarted {
            // No condition clears a restart alert, so keep it firing just long enough to be paged.
            self.alarms.insert((AlertKind::Restart, target), true);
            fx.note(Note::Fires { cause: AlertKind::Restart, target });
            fx.set_timer(Timer::Hold(AlertKind::Restart, target), 2 * fx.params().group_interval_us);
        }
    }

    /// Marks every target with an outstanding scrape as unresponsive.
    fn on_scrape_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        for (target, record) in self.targets.iter_mut().filter(|(_, record)| record.scrape_pending) {
            if record.value != SampleStatus::TimedOut {
                fx.note(Note::Silent { target: *target });
            }
            record.scrape_pending = false;
            record.value = SampleStatus::TimedOut;
            record.delta = (0, 0);
        }
    }

    /// Evaluates the alert rules and sends the result to the notifier.
    fn evaluate(&mut self, fx: &mut NodeEffects<'_>) {
        for (target, record) in &mut self.targets {
            let (requests, failed) = record.delta;
            let has_errors = record.value == SampleStatus::Fresh && failed > 0 && 2 * failed >= requests;
            for (cause, holds) in
                [(AlertKind::Down, record.value == SampleStatus::TimedOut), (AlertKind::Errors, has_errors)]
            {
                let alert = (cause, *target);
                if !holds && self.alarms.remove(&alert).is_some() {
                    fx.cancel_timer(Timer::Hold(cause, *target));
                } else if holds && !self.alarms.contains_key(&alert) {
                    self.alarms.insert(alert, false);
                    fx.set_timer(Timer::Hold(cause, *target), fx.params().hold_us);
                }
            }
        }
        let root_cause = self.locate_root_cause(fx);
        if let Some(target) = root_cause.filter(|_| root_cause != self.root_cause) {
            fx.note(Note::Blames { target });
        }
        self.root_cause = root_cause;
        // Sent even when no alert fires, as a heartbeat for the dead man's switch.
        let firing =
            self.alarms.iter().filter(|(_, is_firing)| **is_firing).map(|(alert, _)| *alert).collect();
        fx.send(NOTIFIER_ID, Message::Alarms { number: self.number + self.evaluations, firing, root_cause });
    }

    fn on_hold_elapsed(&mut self, cause: AlertKind, target: NodeId, fx: &mut NodeEffects<'_>) {
        if cause == AlertKind::Restart {
            self.alarms.remove(&(cause, target));
        } else if let Some(is_firing) = self.alarms.get_mut(&(cause, target)) {
            *is_firing = true;
            fx.note(Note::Fires { cause, target });
        }
    }

    fn locate_root_cause(&self, fx: &NodeEffects<'_>) -> Option<NodeId> {
        if fx.params().locate == Localization::None {
            return None;
        }
        if !fx.params().is_enabled(Rule::TraceCalls) {
            let failed = self.targets.iter().map(|(id, record)| (*id, u64::from(record.delta.1)));
            return argmax(failed);
        }
        // The traces come from the shop, so they are out of date unless it is scraped and responds.
        let shop = self.targets.get(&SHOP).filter(|record| record.is_listed)?;
        if shop.value == SampleStatus::TimedOut {
            Some(SHOP)
        } else {
            locate_root_cause(&self.traces, fx.params().locate)
        }
    }
}

/// Returns the node with the highest non-zero count, or the first of them on a tie.
fn argmax(counts: impl Iterator<Item = (NodeId, u64)>) -> Option<NodeId> {
    let best = counts.filter(|(_, count)| *count > 0);
    best.reduce(|best, next| if next.1 > best.1 { next } else { best }).map(|(id, _)| id)
}

/// Returns the service most likely to be at fault according to `traces`.
pub fn locate_root_cause(traces: &[Trace], locate: Localization) -> Option<NodeId> {
    let is_failed = |trace: &&Trace| trace.iter().any(|(_, span)| *span != SpanStatus::Ok);
    let failed: Vec<&Trace> = traces.iter().filter(is_failed).collect();
    let mut services: Vec<NodeId> = Vec::new();
    for (id, _) in traces.iter().flatten() {
        if !services.contains(id) {
            services.push(*id);
        }
    }
    if locate == Localization::Trace {
        // Traces list the deepest span first, so everything downstream of the first failure succeeded.
        let first = |trace: &Trace| trace.iter().find(|(_, span)| *span != SpanStatus::Ok).map(|(id, _)| *id);
        let blamed: Vec<NodeId> = failed.iter().filter_map(|trace| first(trace)).collect();
        return argmax(
            services.iter().map(|id| (*id, blamed.iter().filter(|other| *other == id).count() as u64)),
        );
    }
    // Squared Ochiai coefficient in millionths: (failed traces with the service)² / (failed traces × traces
    // with the service).
    let count_containing = |traces: &mut dyn Iterator<Item = &Trace>, id: NodeId| {
        traces.filter(|trace| trace.iter().any(|(other, _)| *other == id)).count() as u64
    };
    let score = |id: NodeId| {
        let (failed_count, total_count) =
            (count_containing(&mut failed.iter().copied(), id), count_containing(&mut traces.iter(), id));
        (failed_count * failed_count * 1_000_000).checked_div(failed.len() as u64 * total_count).unwrap_or(0)
    };
    argmax(services.iter().map(|id| (*id, score(*id))))
}
