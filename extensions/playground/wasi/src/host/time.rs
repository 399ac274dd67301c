//! Virtual clocks, and waiting with `poll_oneoff`.

use super::memory::{Guest, integer};
use super::{ARGUMENT_COUNT, Failure, Host, STDERR, STDIN, STDOUT, errno};
use crate::State;

/// The wall clock at time 0: midnight UTC on 1 January 2026.
const WALL_ORIGIN_NS: u64 = 1_767_225_600_000_000_000;
/// The monotonic clock at time 0. Go's runtime aborts if it reads zero.
const MONOTONIC_ORIGIN_NS: u64 = 1_000_000_000;
/// The limit on the wall clock's random offset. Without one, programs that seed a generator with the time would draw
/// the same numbers on every node.
pub(super) const MAX_WALL_OFFSET_NS: u64 = 500_000;
/// The time that reading a clock takes, so that no two readings are equal.
pub(super) const TICK_NS: u64 = 1_000;
/// The time for which Go's runtime sleeps, twice, before it prints a panic (`freezetheworld`).
const GO_PANIC_SLEEP_NS: u64 = 1_000_000;

const CLOCK: u8 = 0;
const READABLE: u8 = 1;
const WRITABLE: u8 = 2;

/// WASI's `subscription` record.
struct Subscription([u8; 48]);

impl Subscription {
    fn kind(&self) -> u8 {
        self.0[8]
    }

    /// Returns the clock or the file descriptor.
    fn source(&self) -> u32 {
        integer(&self.0[16..20]) as u32
    }

    fn timeout_ns(&self) -> u64 {
        integer(&self.0[24..32])
    }

    fn is_absolute(&self) -> bool {
        self.0[40] & 1 != 0
    }

    /// Returns the `event` record that answers the subscription.
    fn event(&self, available_bytes: usize) -> [u8; 32] {
        let mut event = [0; 32];
        event[..8].copy_from_slice(&self.0[..8]);
        event[10] = self.kind();
        event[16..24].copy_from_slice(&(available_bytes as u64).to_le_bytes());
        event
    }
}

impl Host {
    /// Returns a clock's value at time 0.
    pub(super) fn origin_ns(&self, clock: u32) -> Result<u64, Failure> {
        match clock {
            0 => Ok((WALL_ORIGIN_NS + self.wall_offset_ns).saturating_add_signed(self.wall_shift_ns)),
            // The two CPU-time clocks are monotonic too.
            1..=3 => Ok(MONOTONIC_ORIGIN_NS),
            _ => Err(errno::INVAL),
        }
    }

    pub(super) fn read_clock_ns(&mut self, clock: u32) -> Result<u64, Failure> {
        self.now_ns = self.now_ns.saturating_add(TICK_NS);
        Ok(self.origin_ns(clock)?.saturating_add(self.now_ns))
    }

    pub(super) fn poll(
        &mut self,
        guest: &mut Guest,
        arguments: [u32; ARGUMENT_COUNT],
    ) -> Result<(), Failure> {
        let [address, events_address, count, count_address] = arguments;
        let since_ns = self.polling_since_ns.take().unwrap_or(self.now_ns);
        let subscriptions: Vec<_> =
            guest.read_records(address, count)?.into_iter().map(Subscription).collect();
        match &subscriptions[..] {
            [] => return Err(errno::INVAL),
            // Skipping this time reports a panic in the same run as the input that caused it.
            [only] if self.is_go && only.kind() == CLOCK && only.timeout_ns() == GO_PANIC_SLEEP_NS => {
                self.now_ns = self.now_ns.saturating_add(GO_PANIC_SLEEP_NS);
            }
            _ => {}
        }
        let mut events = Vec::new();
        let mut wake_at_ns = u64::MAX;
        for subscription in &subscriptions {
            let (ready_at_ns, available_bytes) = self.readiness(subscription, since_ns)?;
            if ready_at_ns <= self.now_ns {
                events.push(subscription.event(available_bytes));
            }
            wake_at_ns = wake_at_ns.min(ready_at_ns);
        }
        if events.is_empty() {
            self.polling_since_ns = Some(since_ns);
            let wake_at_us = (wake_at_ns < u64::MAX).then(|| wake_at_ns.div_ceil(1_000));
            return Err(Failure::Stop(State::Blocked { wake_at_us }));
        }
        guest.write(events_address, events.as_flattened())?;
        guest.write_u32(count_address, events.len() as u32)
    }

    /// Returns when a subscription is ready (`u64::MAX` for never), and how many bytes can then be transferred.
    fn readiness(&self, subscription: &Subscription, since_ns: u64) -> Result<(u64, usize), Failure> {
        match (subscription.kind(), subscription.source()) {
            (CLOCK, clock) if subscription.is_absolute() => {
                Ok((subscription.timeout_ns().saturating_sub(self.origin_ns(clock)?), 0))
            }
            (CLOCK, _) => Ok((since_ns.saturating_add(subscription.timeout_ns()), 0)),
            (READABLE, STDIN) if self.stdin.is_empty() => Ok((u64::MAX, 0)),
            (READABLE, STDIN) => Ok((0, self.stdin.len())),
            (WRITABLE, STDOUT | STDERR) => Ok((0, self.output_space())),
            (READABLE | WRITABLE, _) => Err(errno::BADF),
            _ => Err(errno::INVAL),
        }
    }
}
