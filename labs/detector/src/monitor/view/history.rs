//! The results of the latest scrapes, which the monitor's table shows, and the services' error logs.

use std::collections::VecDeque;

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::{
    Message, MonitoringNode, SERVICE_COUNT, SHOP, SampleStatus, Service, SpanStatus,
};

use super::appearance::MONITOR_ID;
use crate::monitor::strings::timer_name;
use crate::monitor::{Node, Step, World};

/// The number of scrape rounds shown.
pub(super) const MAX_SCRAPES: usize = 12;
/// The number of lines kept of each error log.
const MAX_LINES: usize = 2;

/// The failed calls of one service. Like a file, the log survives a crash.
#[derive(Clone, Default)]
pub(super) struct ErrorLog {
    /// The number of lines ever written.
    pub(super) count: u32,
    /// The latest lines, oldest first, as `(time in microseconds, callee, outcome)`.
    pub(super) lines: Vec<(u64, NodeId, SpanStatus)>,
    /// The service's count of failed requests after its latest step.
    failed: u32,
}

impl ErrorLog {
    fn record(&mut self, service: &Service, step: Step<'_>) {
        if std::mem::replace(&mut self.failed, service.failed) >= service.failed {
            return;
        }
        let response = step.sent().find_map(|sent| match sent.body {
            Message::Response { trace, .. } => Some(trace),
            _ => None,
        });
        // The shop keeps the trace instead of sending it. Either way, the service's own span is the last.
        if let Some(&[.., (callee, span), _]) = response.or(service.traces.last()).map(Vec::as_slice) {
            self.count = self.count.saturating_add(1);
            self.lines.push_bounded((step.at_us, callee, span), MAX_LINES);
        }
    }
}

/// The recent scrapes and errors of each service, in the order of their ids.
#[derive(Clone, Default)]
pub(crate) struct MonitorHistory {
    /// The outcomes of the recent scrape rounds, oldest first.
    pub(super) scrapes: VecDeque<[SampleStatus; SERVICE_COUNT as usize]>,
    pub(super) logs: [ErrorLog; SERVICE_COUNT as usize],
}

impl History<MonitoringNode> for MonitorHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(id) = step.node else { return };
        match world.node(id).and_then(Node::machine) {
            Some(MonitoringNode::Monitor(monitor)) if step.timer == Some(timer_name::SCRAPE_TIMEOUT) => {
                let mut samples = monitor.targets.values().map(|target| target.value);
                self.scrapes
                    .push_bounded(std::array::from_fn(|_| samples.next().unwrap_or_default()), MAX_SCRAPES);
            }
            Some(MonitoringNode::Service(service)) => {
                if let Some(log) = self.logs.get_mut(usize::from(id.number().saturating_sub(SHOP.number()))) {
                    log.record(service, step);
                }
            }
            None if id == MONITOR_ID => self.scrapes.clear(),
            _ => {}
        }
    }
}
