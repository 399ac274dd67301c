//! What the lock and election labs share because both embed the coordination service.

#[expect(missing_docs, reason = "generated")]
pub mod strings;
pub mod view;

/// Returns whether a client renews its session lease before it runs out.
///
/// A client has only timers and no monotonic clock, so it must assume that an acknowledged ping was sent a whole
/// interval ago. The next acknowledgement can take another interval.
pub const fn renews_in_time(session_timeout_us: u64, ping_us: u64, round_trip_us: u64) -> bool {
    session_timeout_us > ping_us.saturating_add(round_trip_us).saturating_mul(2)
}
