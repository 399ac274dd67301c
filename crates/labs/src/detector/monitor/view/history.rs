//! The results of the latest scrapes, which the monitor's table shows.

use std::collections::VecDeque;

use faultscope_framework::lab::prelude::*;
use faultscope_protocol::detector::monitor::{MonitoringNode, SERVICE_COUNT, SampleStatus};

use super::appearance::MONITOR_ID;
use crate::detector::monitor::strings::timer_name;
use crate::detector::monitor::{Node, Step, World};

/// The number of scrape rounds shown.
pub(super) const MAX_SCRAPES: usize = 12;

/// The outcome of the recent scrape rounds for each service, oldest first.
#[derive(Clone, Default)]
pub(in crate::detector) struct ScrapeHistory(pub(super) VecDeque<[SampleStatus; SERVICE_COUNT as usize]>);

impl History<MonitoringNode> for ScrapeHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        if step.node != Some(MONITOR_ID) {
            return;
        }
        match world.node(MONITOR_ID).and_then(Node::machine) {
            Some(MonitoringNode::Monitor(monitor)) if step.timer == Some(timer_name::SCRAPE_TIMEOUT) => {
                let mut samples = monitor.targets.values().map(|target| target.value);
                self.0.push_bounded(std::array::from_fn(|_| samples.next().unwrap_or_default()), MAX_SCRAPES);
            }
            Some(_) => {}
            None => self.0.clear(),
        }
    }
}
