//! Screen reader announcements, made through one ARIA live region.
//!
//! Slow playback announces a step whenever there is time to hear it. Fast playback is silent and is
//! summarised when it stops.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::units::{format_thousands, format_time};
use faultscope_sim::StepKind;

use crate::strings;

/// The minimum wall-clock time between announcements.
const MIN_INTERVAL_MS: f64 = 2_500.0;
/// The maximum number of steps between announcements. Faster playback is not announced.
const MAX_STEPS_PER_ANNOUNCEMENT: u64 = 3;
/// The maximum number of violated properties named in a summary.
const MAX_NAMED_VIOLATIONS: usize = 3;

/// The current announcement and its throttling state.
#[derive(Default)]
pub struct LiveRegion {
    text: String,
    /// Whether violations are announced with their monitors' evidence.
    pub(crate) has_evidence: bool,
    /// The step at which playback started.
    start_step: u64,
    /// The wall-clock time in milliseconds and the step of the last announcement during playback.
    last_announcement: Option<(f64, u64)>,
}

impl LiveRegion {
    /// Returns the current announcement.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Clears all state when another run is opened.
    pub(crate) fn reset(&mut self) {
        *self = Self::default();
    }

    /// Records the start of playback.
    pub(crate) fn on_playback_start(&mut self, step: u64) {
        self.text.clear();
        self.start_step = step;
        self.last_announcement = None;
    }

    /// Announces the current step during playback, if there was time to hear the previous one.
    pub(crate) fn announce_throttled(&mut self, session: &Session, now_ms: f64, lang: Lang) {
        let step = session.step();
        let Some((previous_ms, previous_step)) = self.last_announcement else {
            // The first frame of playback only starts the interval.
            self.last_announcement = Some((now_ms, step));
            return;
        };
        if now_ms - previous_ms < MIN_INTERVAL_MS {
            return;
        }
        self.last_announcement = Some((now_ms, step));
        if (1..=MAX_STEPS_PER_ANNOUNCEMENT).contains(&step.saturating_sub(previous_step)) {
            self.text = describe_step(session, self.has_evidence, lang);
        }
    }

    /// Replaces the announcement.
    pub(crate) fn announce(&mut self, text: String) {
        self.text = text;
    }

    /// Announces the step at the cursor.
    pub(crate) fn announce_step(&mut self, session: &Session, lang: Lang) {
        self.text = describe_step(session, self.has_evidence, lang);
    }

    /// Summarises the playback that just stopped.
    pub(crate) fn announce_summary(&mut self, session: &Session, lang: Lang) {
        let step = session.step();
        let steps = step.saturating_sub(self.start_step);
        self.text = describe_step(session, self.has_evidence, lang);
        if steps > MAX_STEPS_PER_ANNOUNCEMENT {
            let count = format_thousands(steps);
            let summary = fill!(
                strings::ANNOUNCE_SUMMARY,
                lang,
                count,
                what = describe_events_since(session, self.start_step, self.has_evidence, lang)
            );
            self.text = format!("{summary} {}", self.text);
        }
    }
}

/// Describes the step at the cursor and any violations it caused.
fn describe_step(session: &Session, has_evidence: bool, lang: Lang) -> String {
    let step = session.step();
    let row = if step > 0 { session.rows(step, step, lang).pop() } else { None };
    let Some(row) = row else {
        return strings::ANNOUNCE_START.get(lang).to_owned();
    };
    let actor = row.node.map(|node| session.node_name(node, lang) + " ").unwrap_or_default();
    let number = step.to_string();
    let time = format_time(row.at_us);
    let parts = [("step", number.as_str()), ("time", &time), ("node", &actor), ("text", &row.description)];
    let description = strings::ANNOUNCE_STEP.fill(lang, &parts);
    let violations = format_violations(session, step, step, has_evidence, lang);
    if violations.is_empty() {
        description
    } else {
        fill!(strings::ANNOUNCE_VIOLATING_STEP, lang, step = description, what = violations)
    }
}

/// Describes the deliveries, losses, crashes and violations after `start_step`, up to the cursor.
fn describe_events_since(session: &Session, start_step: u64, has_evidence: bool, lang: Lang) -> String {
    let step_count = (session.step() - start_step) as usize;
    let mut delivered = 0;
    let mut lost = 0;
    let mut crashes = 0;
    for entry in session.run().index().iter().skip(start_step as usize).take(step_count) {
        match entry.kind {
            StepKind::Deliver => delivered += 1,
            StepKind::Lost => lost += 1,
            StepKind::Crash => crashes += 1,
            _ => {}
        }
    }
    let mut parts = Vec::new();
    for (count, text) in [
        (delivered, strings::ANNOUNCE_DELIVERED),
        (lost, strings::ANNOUNCE_LOST),
        (crashes, strings::ANNOUNCE_CRASHES),
    ] {
        if count > 0 {
            parts.push(fill!(text, lang, count = format_thousands(count)));
        }
    }
    let violations = format_violations(session, start_step + 1, session.step(), has_evidence, lang);
    if !violations.is_empty() {
        parts.push(fill!(strings::ANNOUNCE_VIOLATIONS, lang, what = violations));
    }
    parts.join(strings::LIST_SEPARATOR.get(lang))
}

/// Describes how invariants were violated in steps `first..=last`.
fn format_violations(session: &Session, first: u64, last: u64, has_evidence: bool, lang: Lang) -> String {
    let violations = session.describe_violations(first..=last, lang).into_iter().take(MAX_NAMED_VIOLATIONS);
    let sentences: Vec<String> = violations
        .map(|violation| match session.lab().property(violation.property) {
            Some(property) if !has_evidence => property.title.get(lang).to_owned(),
            _ => violation.description,
        })
        .collect();
    sentences.join(strings::CLAUSE_SEPARATOR.get(lang))
}
