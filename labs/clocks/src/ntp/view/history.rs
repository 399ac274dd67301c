//! Each client's latest exchange, with the true times that no node knows.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::{LAPTOP, Measurement, Message, NtpNode, PHONE, Rule, SERVER, Sample};

use crate::ntp::{Step, World, query};

/// Rounds to whole milliseconds.
pub(super) fn rounded_us(time_us: i64) -> i64 {
    (time_us + 500).div_euclid(1_000) * 1_000
}

/// The result of an exchange, recomputed from the displayed timestamps so that the arithmetic adds up.
#[derive(Clone, Copy)]
pub(super) struct Estimate {
    pub(super) shown: Measurement,
    pub(super) true_offset_us: i64,
    /// The monitor's verdict on the exact values.
    pub(super) is_within_bound: bool,
}

impl Estimate {
    pub(super) fn error_us(self) -> i64 {
        (self.shown.offset_us - self.true_offset_us).abs()
    }
}

#[derive(Clone, Default)]
pub(super) struct Exchange {
    pub(super) origin: i64,
    /// The whole second from which timestamps are shown.
    base_us: i64,
    /// The virtual time and displayed value of t1 to t4.
    pub(super) stamps: [Option<(u64, i64)>; 4],
    pub(super) estimate: Option<Estimate>,
}

impl Exchange {
    fn stamp(&mut self, index: usize, at_us: u64, wall_us: i64) {
        self.stamps[index] = Some((at_us, rounded_us(wall_us) - self.base_us));
    }

    fn complete(&mut self, world: World<'_>, at_us: u64, exact: Measurement) {
        let Sample { t1_us, t2_us, t3_us, t4_us } = exact.sample;
        self.stamp(3, at_us, t4_us);
        let server_us = query::wall_us(world, SERVER, at_us);
        let is_within_bound = query::is_within_bound(world, exact, server_us - t4_us);
        let [t1_us, t2_us, t3_us, t4_us, server_us] =
            [t1_us, t2_us, t3_us, t4_us, server_us].map(|time_us| rounded_us(time_us) - self.base_us);
        // The accepted reply may answer a duplicate of the request, or an older one.
        for (index, value_us) in [(1, t2_us), (2, t3_us)] {
            self.stamps[index] = Some((at_us.saturating_add_signed(value_us - server_us), value_us));
        }
        let sample = Sample { t1_us, t2_us, t3_us, t4_us };
        let compensates_delay = world.params().is_some_and(|params| params.is_enabled(Rule::CompensateDelay));
        let shown = Measurement { sample, offset_us: sample.offset_us(compensates_delay), ..exact };
        self.estimate = Some(Estimate { shown, true_offset_us: server_us - t4_us, is_within_bound });
    }
}

#[derive(Clone, Default)]
pub(crate) struct NtpHistory {
    exchanges: [Exchange; 2],
    shows_phone: bool,
    pub(super) latest_estimate: Option<Estimate>,
}

impl NtpHistory {
    /// Returns the exchange that began or ended last, with its client.
    pub(super) fn shown(&self) -> (NodeId, &Exchange) {
        (if self.shows_phone { PHONE } else { LAPTOP }, &self.exchanges[usize::from(self.shows_phone)])
    }

    fn exchange(&mut self, client: NodeId) -> &mut Exchange {
        &mut self.exchanges[usize::from(client == PHONE)]
    }

    fn stamp_once(&mut self, client: NodeId, origin: i64, index: usize, (at_us, wall_us): (u64, i64)) {
        let exchange = self.exchange(client);
        if exchange.origin == origin && exchange.stamps[index].is_none() {
            exchange.stamp(index, at_us, wall_us);
        }
    }
}

impl History<NtpNode> for NtpHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node else { return };
        let now = (step.at_us, query::wall_us(world, node, step.at_us));
        for sent in step.sent() {
            match *sent.body {
                Message::TimeRequest { origin } => {
                    let earlier_us = rounded_us(now.1.min(query::wall_us(world, SERVER, step.at_us)));
                    let base_us = earlier_us - earlier_us.rem_euclid(1_000_000);
                    *self.exchange(node) = Exchange { origin, base_us, ..Exchange::default() };
                    self.stamp_once(node, origin, 0, now);
                    self.shows_phone = node == PHONE;
                }
                Message::TimeReply { origin, .. } => self.stamp_once(sent.to, origin, 2, now),
            }
        }
        if let (Some(&Message::TimeRequest { origin }), Some(client)) = (step.delivered(), step.from) {
            self.stamp_once(client, origin, 1, now);
        }
        if let Some(found) = query::measurement(step) {
            self.exchange(node).complete(world, step.at_us, found);
            self.latest_estimate = self.exchange(node).estimate;
            self.shows_phone = node == PHONE;
        }
    }
}
