//! Recent traffic for the diagram, and the telemetry that has reached the on-call console for the dashboard.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_protocol::detector::monitor::SpanStatus;
use faultscope_protocol::incident::{ConsoleEvent, HealthReport, IncidentNode, Message, Note};
use faultscope_sim::History;

use crate::incident::{Step, World};

/// The period over which requests are counted for the chart, in microseconds.
pub(super) const BUCKET_US: u64 = 250_000;
/// The number of samples kept for each chart.
pub(super) const MAX_SAMPLES: usize = 32;

/// The recent calls from one node to another. Times are in microseconds.
#[derive(Clone, Copy, Default)]
pub(super) struct RecentCalls {
    /// The time of the latest call.
    pub(super) sent_us: u64,
    /// The time of the first call since the callee last responded in time, if there is one.
    pub(super) unanswered_since_us: Option<u64>,
}

/// One report as the console received it.
#[derive(Clone, Copy)]
pub(super) struct ReportSample {
    pub(super) written_us: u64,
    pub(super) ok: u32,
    pub(super) failed: u32,
    pub(super) healthy_hosts: u32,
}

/// The recent calls, request outcomes and console telemetry of a run.
#[derive(Clone, Default)]
pub(in crate::incident) struct IncidentHistory {
    /// The calls for each caller and callee.
    pub(super) calls: VecMap<(NodeId, NodeId), RecentCalls>,
    /// The time at which each shop replica last reported an error to the balancer, in microseconds.
    pub(super) error_reports_us: VecMap<NodeId, u64>,
    /// The numbers of successful, retried and failed requests in each recent bucket, keyed by its index.
    pub(super) requests: VecMap<u64, [u32; 3]>,
    /// The reports that have reached the console, in the order in which they were written.
    pub(super) reports: Vec<ReportSample>,
    /// The alerts and deployments that have reached the console, with the times at which they were written.
    pub(super) events: Vec<(u64, ConsoleEvent)>,
}

/// Inserts a sample in time order, since messages may arrive out of order. Drops the oldest if the list is full.
fn insert_sample<T>(samples: &mut Vec<T>, sample: T, time_us: fn(&T) -> u64) {
    let index = samples.partition_point(|other| time_us(other) <= time_us(&sample));
    samples.insert(index, sample);
    if samples.len() > MAX_SAMPLES {
        samples.remove(0);
    }
}

impl IncidentHistory {
    fn count_request(&mut self, at_us: u64, outcome: usize) {
        self.requests.entry(at_us / BUCKET_US).or_default()[outcome] += 1;
        if self.requests.len() > MAX_SAMPLES
            && let Some((&oldest, _)) = self.requests.first_key_value()
        {
            self.requests.remove(&oldest);
        }
    }

    fn record_report(&mut self, &HealthReport { written_us, ok, failed, ref hosts }: &HealthReport) {
        let healthy_hosts = hosts.iter().filter(|(_, responded, _)| *responded).count() as u32;
        let sample = ReportSample { written_us, ok, failed, healthy_hosts };
        insert_sample(&mut self.reports, sample, |sample| sample.written_us);
    }

    fn record_response(&mut self, caller: NodeId, callee: NodeId) {
        if let Some(calls) = self.calls.get_mut(&(caller, callee)) {
            calls.unanswered_since_us = None;
        }
    }
}

impl History<IncidentNode> for IncidentHistory {
    fn record(&mut self, _: World<'_>, step: Step<'_>) {
        let Some(id) = step.node else { return };
        for note in step.notes() {
            match note {
                Note::Sold { .. } => self.count_request(step.at_us, 0),
                Note::Retried { .. } => self.count_request(step.at_us, 1),
                Note::Failed { .. } => self.count_request(step.at_us, 2),
                _ => {}
            }
        }
        match step.delivered().zip(step.from) {
            Some((Message::Bought { .. }, from)) => self.record_response(id, from),
            // A shop that refuses a request reports only its own span.
            Some((Message::Served { trace, .. }, from)) if trace.len() > 1 => self.record_response(id, from),
            Some((Message::Report { report }, _)) => self.record_report(report),
            Some((&(Message::Page { written_us, event } | Message::Log { written_us, event }), _))
                if event.is_alert() || event == ConsoleEvent::Deployed =>
            {
                insert_sample(&mut self.events, (written_us, event), |(written_us, _)| *written_us);
            }
            _ => {}
        }
        for sent in step.sent() {
            match sent.body {
                Message::Buy { .. } | Message::Serve { .. } | Message::Reserve { .. } => {
                    let calls = self.calls.entry((id, sent.to)).or_default();
                    calls.sent_us = step.at_us;
                    calls.unanswered_since_us.get_or_insert(step.at_us);
                }
                // The shop's trace shows whether the stock replica responded in time.
                Message::Served { trace, .. } => match trace[..] {
                    [(stock, SpanStatus::Ok), _] => self.record_response(id, stock),
                    _ => _ = self.error_reports_us.insert(id, step.at_us),
                },
                _ => {}
            }
        }
    }
}
