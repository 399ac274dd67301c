//! A rate limiter that guards all servers of a balancer together, by a fixed window or a token bucket.
//!
//! Neither needs a timer: the allowance is brought up to date from the wall clock when a request arrives. The
//! state is volatile, so a balancer starts with its full allowance.
//!
//! Source: RFC 3290, appendix A (token buckets).

use faultscope_core::Shaped;
use serde::Serialize;

use super::Params;

/// The length of a fixed window, in microseconds. Windows start at the whole seconds of the balancer's clock.
pub const WINDOW_US: i64 = 1_000_000;
/// The allowance that one request uses. In this unit, a rate per second adds a whole number each microsecond.
pub const REQUEST_COST: u64 = 1_000_000;

/// The algorithm of a rate limiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum LimiterKind {
    /// Admits at most [`Params::limit_per_s`] requests in each window, but up to twice as many around a boundary.
    FixedWindow,
    /// Admits at most [`Params::bucket_size`] + [`Params::limit_per_s`] × *t* requests in any *t* seconds.
    TokenBucket,
}

impl LimiterKind {
    /// Returns the number of requests that a full allowance admits at once.
    pub const fn capacity(self, params: &Params) -> u32 {
        match self {
            Self::FixedWindow => params.limit_per_s,
            Self::TokenBucket => params.bucket_size,
        }
    }
}

/// The state of a rate limiter.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Limiter {
    /// The algorithm in use.
    pub kind: LimiterKind,
    /// The allowance at `updated_us`, in millionths of a request.
    allowance: u64,
    /// The clock's reading at the latest request, in microseconds.
    updated_us: i64,
}

impl Limiter {
    /// Creates a limiter with its full allowance.
    pub fn new(kind: LimiterKind, params: &Params) -> Self {
        Self { kind, allowance: u64::from(kind.capacity(params)) * REQUEST_COST, updated_us: 0 }
    }

    /// Returns the tokens in the bucket, or what is left of the window's limit, when the clock reads `now_us`. The
    /// unit is a millionth of a request.
    pub fn allowance_at(&self, now_us: i64, params: &Params) -> u64 {
        let full = Self::new(self.kind, params).allowance;
        match self.kind {
            LimiterKind::FixedWindow => {
                let is_same_window = now_us.div_euclid(WINDOW_US) == self.updated_us.div_euclid(WINDOW_US);
                if is_same_window { self.allowance } else { full }
            }
            LimiterKind::TokenBucket => {
                // A clock that was set back adds no tokens.
                let elapsed_us = u64::try_from(now_us.saturating_sub(self.updated_us)).unwrap_or(0);
                self.allowance.saturating_add(elapsed_us.saturating_mul(params.limit_per_s.into())).min(full)
            }
        }
    }

    /// Returns whether a request that arrives when the clock reads `now_us` is admitted. A rejection costs nothing.
    pub fn admit(&mut self, now_us: i64, params: &Params) -> bool {
        let allowance = self.allowance_at(now_us, params);
        let rest = allowance.checked_sub(REQUEST_COST);
        self.allowance = rest.unwrap_or(allowance);
        self.updated_us = now_us;
        rest.is_some()
    }
}
