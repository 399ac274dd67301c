//! A circuit breaker that guards all servers of a balancer together.
//!
//! As in Traefik, it opens when the ratio of network errors exceeds a threshold, and needs no minimum number
//! of samples. Its window is a number of outcomes rather than a duration, and it closes without a half-open
//! phase.

use serde::Serialize;

/// The number of recent outcomes from which the failure ratio is computed.
const WINDOW: u32 = 20;
/// The percentage of failures above which the breaker opens (`NetworkErrorRatio() > 0.30` in Traefik).
pub const BREAKER_THRESHOLD_PERCENT: u32 = 30;

/// The position of a circuit breaker relative to retries, which determines what it counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum BreakerPosition {
    /// The breaker wraps the retries and counts each request once, by its final outcome.
    OutsideRetries,
    /// The retries wrap the breaker, which counts and may reject every attempt.
    InsideRetries,
}

/// The state of a circuit breaker. The default is closed, with an empty window.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Breaker {
    /// Whether calls are rejected.
    pub is_open: bool,
    /// The number of outcomes in the window.
    pub samples: u32,
    /// One bit per outcome, set for a failure. The newest is the least significant.
    outcomes: u32,
}

impl Breaker {
    /// Returns the number of failures in the window.
    pub const fn failures(&self) -> u32 {
        self.outcomes.count_ones()
    }

    /// Records an outcome and returns whether it opened the breaker. An open breaker ignores outcomes.
    pub(super) fn record(&mut self, has_failed: bool) -> bool {
        if self.is_open {
            return false;
        }
        self.outcomes = (self.outcomes << 1 | u32::from(has_failed)) & ((1 << WINDOW) - 1);
        self.samples = (self.samples + 1).min(WINDOW);
        self.is_open = self.failures() * 100 > self.samples * BREAKER_THRESHOLD_PERCENT;
        self.is_open
    }
}
