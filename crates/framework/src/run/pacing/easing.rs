//! Makes the speed of playback change gradually while a message is in flight.
//!
//! Each segment gets a trapezoidal velocity profile: it speeds up, keeps its planned speed, and slows down. Speeds are in
//! microseconds of virtual time per microsecond of real time.

/// The real time in which a segment would reach its planned speed from rest, in microseconds.
const RAMP_US: f64 = 300_000.0;
/// The share of its planned speed with which a segment enters or leaves a stop. The message that causes a stop is not
/// dimmed, so it must be seen to move until it arrives.
const SPEED_AT_STOP: f64 = 0.45;
/// The factor by which a segment must be slower than its neighbour to count as a stop.
const STOP_RATIO: f64 = 8.0;

/// How the speed varies within a segment. Speeds are multiples of its mean speed, and times are shares of its duration.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct SpeedProfile {
    entry: f64,
    cruise: f64,
    exit: f64,
    entry_time: f64,
    exit_time: f64,
}

impl SpeedProfile {
    /// Returns the share of the segment's virtual time that has passed after the share `time` of its duration.
    pub(super) fn progress(self, time: f64) -> f64 {
        let (entering, exiting) = self.ramps(time);
        self.cruise * time
            + (self.entry - self.cruise) * self.entry_time * entering * (1.0 - entering / 2.0)
            + (self.exit - self.cruise) * self.exit_time * exiting * exiting / 2.0
    }

    /// Returns the speed after the share `time` of the segment's duration.
    pub(super) fn speed(self, time: f64) -> f64 {
        let (entering, exiting) = self.ramps(time);
        self.cruise + (self.entry - self.cruise) * (1.0 - entering) + (self.exit - self.cruise) * exiting
    }

    /// The inverse of [`Self::progress`].
    pub(super) fn time_of(self, progress: f64) -> f64 {
        let (mut early, mut late) = (0.0, 1.0);
        for _ in 0..32 {
            let middle = f64::midpoint(early, late);
            if self.progress(middle) < progress {
                early = middle;
            } else {
                late = middle;
            }
        }
        late
    }

    /// Returns how much of the first and of the last ramp lies before `time`, each from 0 to 1.
    fn ramps(self, time: f64) -> (f64, f64) {
        let share =
            |passed: f64, whole: f64| if whole > 0.0 { (passed / whole).clamp(0.0, 1.0) } else { 1.0 };
        (share(time, self.entry_time), share(time - (1.0 - self.exit_time), self.exit_time))
    }
}

/// A segment, as far as easing is concerned.
#[derive(Clone, Copy)]
pub(super) struct Leg {
    virtual_us: f64,
    planned: f64,
    has_message: bool,
    entry: f64,
    exit: f64,
}

impl Leg {
    /// Creates a leg of constant speed. `real_us` must be positive.
    pub(super) fn new(virtual_us: u64, real_us: u64, has_message: bool) -> Self {
        let planned = virtual_us as f64 / real_us as f64;
        Self { virtual_us: virtual_us as f64, planned, has_message, entry: planned, exit: planned }
    }

    fn acceleration(&self) -> f64 {
        self.planned.max(self.entry) / RAMP_US
    }

    /// Returns the highest speed that one end can have if the other has `speed`.
    fn reachable_from(&self, speed: f64) -> f64 {
        (speed * speed + 2.0 * self.acceleration() * self.virtual_us).sqrt()
    }

    /// Returns the highest speed at the end at which it meets `other`, whose speed there is `speed`.
    fn limit_beside(&self, other: &Self, speed: f64) -> f64 {
        if !self.has_message || !other.has_message {
            f64::INFINITY
        } else if STOP_RATIO * other.planned < self.planned {
            SPEED_AT_STOP * self.planned
        } else {
            speed
        }
    }

    /// Returns the real duration in microseconds and the profile, unless the speed is constant.
    pub(super) fn profile(&self) -> Option<(u64, SpeedProfile)> {
        let Self { virtual_us, planned, entry, exit, .. } = *self;
        if entry == planned && exit == planned {
            return None;
        }
        let acceleration = self.acceleration();
        let highest = (f64::midpoint(entry * entry, exit * exit) + acceleration * virtual_us).sqrt();
        let cruise = planned.min(highest).max(exit);
        let (entry_us, exit_us) = ((cruise - entry).abs() / acceleration, (cruise - exit) / acceleration);
        let ramped_us = entry.midpoint(cruise) * entry_us + cruise.midpoint(exit) * exit_us;
        let cruise_us = (virtual_us - ramped_us).max(0.0) / cruise;
        let real_us = entry_us + cruise_us + exit_us;
        let mean = (ramped_us + cruise * cruise_us) / real_us;
        let profile = SpeedProfile {
            entry: entry / mean,
            cruise: cruise / mean,
            exit: exit / mean,
            entry_time: entry_us / real_us,
            exit_time: exit_us / real_us,
        };
        Some((real_us.ceil() as u64, profile))
    }
}

/// Chooses the speeds at which consecutive legs meet. `entry_speed` is that of the playback before the first, if a message
/// was in flight.
///
/// No leg becomes faster than planned, except while playback slows down from `entry_speed`.
pub(super) fn join(legs: &mut [Leg], entry_speed: Option<f64>) {
    if let Some(speed) = entry_speed {
        enter(legs, speed);
    }
    for index in 0..legs.len() {
        if let Some(previous) = index.checked_sub(1).map(|index| legs[index]) {
            legs[index].entry = legs[index].entry.min(legs[index].limit_beside(&previous, previous.exit));
        }
        legs[index].exit = legs[index].exit.min(legs[index].reachable_from(legs[index].entry));
    }
    for index in (0..legs.len()).rev() {
        if let Some(&next) = legs.get(index + 1) {
            legs[index].exit = legs[index].exit.min(legs[index].limit_beside(&next, next.entry));
        }
        legs[index].entry = legs[index].entry.min(legs[index].reachable_from(legs[index].exit));
    }
}

/// Makes the first legs continue from `speed`.
fn enter(legs: &mut [Leg], mut speed: f64) {
    for leg in legs.iter_mut().take_while(|leg| leg.has_message) {
        if speed > STOP_RATIO * leg.planned {
            return;
        }
        leg.entry = if STOP_RATIO * speed < leg.planned { SPEED_AT_STOP * leg.planned } else { speed };
        speed = (speed * speed - 2.0 * leg.acceleration() * leg.virtual_us).max(0.0).sqrt();
        if speed <= leg.planned {
            return;
        }
        leg.planned = speed;
        leg.exit = speed;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the speed at the start and at the end of a leg.
    fn end_speeds(leg: &Leg) -> [f64; 2] {
        let Some((real_us, profile)) = leg.profile() else { return [leg.planned; 2] };
        assert!((profile.progress(1.0) - 1.0).abs() < 1e-9 && profile.progress(0.0) == 0.0);
        assert!((profile.time_of(profile.progress(0.4)) - 0.4).abs() < 1e-6);
        [0.0, 1.0].map(|time| profile.speed(time) * leg.virtual_us / real_us as f64)
    }

    #[test]
    fn speed_is_continuous_while_a_message_is_in_flight() {
        for entry_speed in [0.004, 0.01, 0.015] {
            let plan = [(300, 30_000), (5_000, 400_000), (200, 60_000), (100, 5_000), (9_000, 500_000)];
            let mut legs = plan.map(|(virtual_us, real_us)| Leg::new(virtual_us, real_us, true));
            join(&mut legs, Some(entry_speed));
            let mut speed = entry_speed;
            for [entry, exit] in legs.iter().map(end_speeds) {
                assert!((entry / speed - 1.0).abs() < 0.01, "{entry} after {speed}");
                speed = exit;
            }
        }
    }

    #[test]
    fn only_a_stop_with_a_message_in_flight_is_eased() {
        for (has_message, share) in [(true, SPEED_AT_STOP), (false, 1.0)] {
            let flight = Leg::new(10_000, 1_000_000, true);
            let mut legs = [flight, Leg::new(0, 1_000_000, has_message), flight];
            join(&mut legs, None);
            for speed in [end_speeds(&legs[0])[1], end_speeds(&legs[2])[0]] {
                assert!((speed / flight.planned - share).abs() < 0.001, "{speed}");
            }
        }
    }
}
