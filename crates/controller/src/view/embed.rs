//! The scale of a clip's scrubber, and the preferences that an embedding page may set.

use faultscope_lab::i18n::Lang;

use crate::intent::{Intent, ThemeChoice};

/// The length of the shortest beat that the scrubber shows, in percent of the clip.
const MIN_BEAT_PERCENT: u64 = 3;

/// The time that a clip's scrubber covers: real time for a lesson's beats, and otherwise virtual time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClipSpan {
    /// The time at the left end, in microseconds.
    pub start_us: u64,
    /// The time at the right end, in microseconds.
    pub end_us: u64,
}

impl ClipSpan {
    /// Converts a time to a position from 0 to 100.
    pub fn percent(self, at_us: u64) -> f64 {
        (100.0 * at_us.saturating_sub(self.start_us) as f64 / self.length_us()).min(100.0)
    }

    /// Converts a position from 0 to 100 to a time in microseconds.
    pub fn time_us(self, percent: f64) -> u64 {
        self.start_us.saturating_add((self.length_us() * percent / 100.0).round() as u64)
    }

    /// Returns the positions, in percent, of those ascending times that divide the span into beats of a visible length.
    pub fn divisions(self, times_us: impl Iterator<Item = u64>) -> Vec<u64> {
        let mut divisions: Vec<u64> = Vec::new();
        for percent in times_us.map(|at_us| self.percent(at_us).round() as u64) {
            let earliest = divisions.last().unwrap_or(&0) + MIN_BEAT_PERCENT;
            if (earliest..=100 - MIN_BEAT_PERCENT).contains(&percent) {
                divisions.push(percent);
            }
        }
        divisions
    }

    fn length_us(self) -> f64 {
        self.end_us.saturating_sub(self.start_us).max(1) as f64
    }
}

/// Returns the intent for the name of a theme or language, or `None` for any other text.
pub fn parse_host_message(message: &str) -> Option<Intent> {
    match message {
        "light" => Some(Intent::Theme(ThemeChoice::Light)),
        "dark" => Some(Intent::Theme(ThemeChoice::Dark)),
        "system" => Some(Intent::Theme(ThemeChoice::System)),
        "en" => Some(Intent::Lang(Lang::En)),
        "zh-CN" => Some(Intent::Lang(Lang::Zh)),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_can_set_only_theme_and_language() {
        assert_eq!(parse_host_message("dark"), Some(Intent::Theme(ThemeChoice::Dark)));
        assert_eq!(parse_host_message("zh-CN"), Some(Intent::Lang(Lang::Zh)));
        assert_eq!(parse_host_message("raft:basic"), None);
    }
}
