//! The variants on clock drift and synchronisation, which run [`faultscope_protocol::clocks::ntp`].

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::{NtpNode, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::NtpModel;
use self::strings::{setting, variant};
use super::strings::property;

type World<'a> = TypedWorld<'a, NtpNode>;
type Node<'a> = TypedNode<'a, NtpNode>;
type Step<'a> = TypedStep<'a, NtpNode>;

const CLIENT_ROLE: u8 = 1;
/// The most by which one command moves a clock: a day.
const MAX_ADJUSTMENT_MS: u64 = 86_400_000;

/// A run in which a latency spike makes a reply take longer than its request.
const SLOW_REPLY_RUN: &str =
    "clocks:ignores-delay;r1;s1;poll_us=400000;@50000latency.n1-n2.60000;@170000latency.n1-n2.20000";
/// A run in which the laptop is set ahead, so that its next exchange steps it back.
const BACKWARD_STEP_RUN: &str = "clocks:wall-clock-duration;r1;s1;poll_us=400000;@50000do.n2.advance.400";

pub(super) static NTP: VariantRow<NtpModel> = variant::NTP
    .correct(ASSUMPTIONS, &[property::OFFSET_ERROR, property::NONNEGATIVE_DURATION])
    .row(NtpModel);

pub(super) static IGNORES_DELAY: VariantRow<NtpModel> = variant::IGNORES_DELAY
    .naive(SLOW_REPLY_RUN, ASSUMPTIONS, &[property::OFFSET_ERROR])
    .row(NtpModel)
    .preset(&[without![Rule::CompensateDelay], engine::LATENCY_US.preset((20_000, 20_000))]);

pub(super) static WALL_CLOCK_DURATION: VariantRow<NtpModel> = variant::WALL_CLOCK_DURATION
    .naive(BACKWARD_STEP_RUN, ASSUMPTIONS, &[property::NONNEGATIVE_DURATION])
    .row(NtpModel)
    .preset(&[without![Rule::MonotonicDuration], setting::AHEAD_US.preset(100_000)]);
