//! Finds where two compared runs diverge, and keeps their cursors together.

use super::Session;

impl Session {
    /// Returns the last step shared with `other`, or `None` if the runs match as far as both were simulated.
    pub fn divergence_step(&self, other: &Self) -> Option<u64> {
        let shared = self.len().min(other.len());
        // Fingerprints are cumulative, so the point of divergence can be found by bisection.
        let is_same = |step: u64| {
            self.run().state_after(step).world.fingerprint()
                == other.run().state_after(step).world.fingerprint()
        };
        if is_same(shared) {
            return None;
        }
        let (mut same, mut different) = (0, shared);
        while same + 1 < different {
            let middle = same + (different - same) / 2;
            if is_same(middle) { same = middle } else { different = middle }
        }
        Some(same)
    }

    /// Aligns the cursor with that of `other`: by step before the runs diverge, and by time afterwards.
    /// Simulates at most `max_steps` new steps.
    pub fn follow(&mut self, other: &Self, divergence: Option<u64>, max_steps: u64) {
        if divergence.is_none_or(|divergence| other.step() <= divergence) && other.step() <= self.len() {
            self.seek_step(other.step());
        }
        if self.now_us() != other.now_us() {
            match other.now_us() {
                now_us if now_us <= self.end_us() => self.seek_time(now_us),
                now_us => {
                    self.advance(now_us, max_steps);
                }
            }
        }
    }
}
