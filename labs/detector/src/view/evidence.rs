//! The evidence on which the observer judges one peer: a heartbeat trace, ping results or a φ curve.

use faultscope_lab::prelude::*;
use faultscope_lab::units::{format_millis, format_scaled};
use faultscope_protocol::detector::{DetectionMethod, Params, Peer, PeerStatus};

use super::history::{MAX_ARRIVALS, MAX_PHI_SAMPLES, OBSERVER, Observations, SECOND_OBSERVER};
use crate::{Node, World, strings};

/// The number of ping results that a member keeps.
const PING_WINDOW: u64 = 10;
/// The colour of received heartbeats and of the observer's φ.
const OBSERVER_TINT: Tint = Tint::owner(0);

/// The observer's data about one peer.
pub(super) struct PeerEvidence<'a> {
    pub(super) world: World<'a>,
    pub(super) params: &'a Params,
    pub(super) history: &'a Observations,
    pub(super) peer: NodeId,
    pub(super) view: &'a Peer,
}

/// Returns a lane on which the current time has a fixed position, even at the start of a run.
fn scrolling_lane(rect: Rect, now_us: u64, past_us: u64, future_us: u64) -> Lanes {
    Lanes::rows(rect, 1).showing(now_us as i64 - past_us as i64, now_us + future_us)
}

/// Returns the part of `row` between two x coordinates.
fn between(row: Rect, from_x: f64, to_x: f64) -> Rect {
    Rect { x: from_x, width: (to_x - from_x).max(0.0), ..row }
}

/// Formats a duration in whole milliseconds.
fn format_whole_millis(us: u64) -> String {
    format_millis(us / 1_000 * 1_000)
}

impl PeerEvidence<'_> {
    /// Draws the evidence and the verdict in a lane.
    pub(super) fn draw(&self, diagram: &mut Diagram<'_>, lane: Rect) {
        let wording = diagram.wording();
        let (lang, now_us) = (diagram.lang(), diagram.now_us());
        let rect = match self.params.method {
            // Every result moves up one place in each round, so blending a place would show crosses as successes.
            DetectionMethod::Ping => self.draw_pings(&mut diagram.widgets(OBSERVER).exact(), lane, lang),
            DetectionMethod::Phi => {
                self.draw_phi(&mut diagram.widgets(OBSERVER).exact(), lane, now_us, wording)
            }
            _ => self.draw_heartbeats(&mut diagram.widgets(OBSERVER).exact(), lane, now_us, lang),
        };
        let mut widgets = diagram.widgets(OBSERVER);
        let (verdict, color) = match self.view.status {
            PeerStatus::Trusted => (strings::TRUSTED.get(lang), ColorToken::Ink),
            _ => (strings::SUSPECTED.get(lang), ColorToken::Danger),
        };
        let sizes = [TextStyle::sans(15.0).bold(), font::TITLE, font::CAPTION.bold()];
        sizes.into_iter().any(|font| widgets.first_fitting(rect, &[verdict], font, color) > 0.0);
    }

    /// Draws the heartbeat trace above a bar of the elapsed part of the timeout. Returns the space for the
    /// verdict.
    fn draw_heartbeats(&self, widgets: &mut WidgetPainter<'_>, lane: Rect, now_us: u64, lang: Lang) -> Rect {
        let mut trace = lane.centered(lane.width, 84.0);
        let past_us = (5 * self.params.timeout_us / 2).min(MAX_ARRIVALS as u64 * self.params.interval_us);
        let scroll = scrolling_lane(trace, now_us, past_us, 3 * past_us / 5);
        let labels = trace.take_bottom(if trace.height >= 42.0 { 15.0 } else { 0.0 });
        let bar = trace.take_bottom((trace.height / 4.0).min(16.0));
        let now_x = scroll.x(now_us);
        let arrivals: Vec<u64> = self.history.arrivals_us(self.peer).collect();
        widgets.pulses(&scroll, trace.inset(0.0, trace.height / 10.0), now_us, &arrivals, OBSERVER_TINT);
        widgets.instant(&scroll, trace.union(bar), now_us, Style::stroke(ColorToken::Accent, 1.5));
        let mut verdict = between(trace, now_x + 6.0, trace.right());
        if verdict.height >= 44.0 {
            widgets.text(verdict.take_top(13.0), strings::NOW.get(lang), font::CAPTION, ColorToken::Accent);
        }
        let Some((set_us, fires_us)) = self.history.timeout_us(self.peer) else { return verdict };
        let (bar, timeout_x) = (bar.centered(bar.width, 7.0), scroll.x(fires_us));
        for (span, color) in [
            (scroll.span(bar, set_us, fires_us), ColorToken::Hair),
            (scroll.span(bar, set_us, now_us.min(fires_us)), ColorToken::InkSoft),
            (scroll.span(bar, fires_us, now_us), ColorToken::Danger),
        ] {
            if span.width > 0.0 {
                widgets.pen().rect(span, 1.0, Style::fill(color));
            }
        }
        if scroll.contains(fires_us) {
            widgets.marker(bar, timeout_x, ColorToken::Ink);
        }
        // The timeout is labelled at its mark, and the silence on the other side of the current time.
        let (past, future) =
            (between(labels, labels.x, now_x - 3.0), between(labels, now_x + 5.0, labels.right()));
        let (silence_space, silence_font, color, timeout_space) = match now_us >= fires_us {
            true => (future, font::CAPTION, ColorToken::Danger, past),
            false => (past, font::CAPTION.end(), ColorToken::InkSoft, future),
        };
        let silence = format_whole_millis(now_us.saturating_sub(set_us));
        let silent = fill!(strings::SILENT_FOR, lang, time = silence);
        widgets.first_fitting(silence_space, &[&silent, &silence], silence_font, color);
        let length = format_whole_millis(fires_us.saturating_sub(set_us));
        let timeout = fill!(strings::TIMEOUT_OF, lang, time = length);
        let width = font::CAPTION.width_of(&timeout).min(timeout_space.width);
        let label = Rect { x: timeout_x - width / 2.0, width, ..labels }.moved_into(timeout_space);
        let choices = [timeout.as_str(), &length];
        widgets.first_fitting(label, &choices, font::CAPTION.middle(), ColorToken::Quiet);
        verdict
    }

    /// Draws the last ten results, oldest first. Returns the space for the verdict.
    fn draw_pings(&self, widgets: &mut WidgetPainter<'_>, lane: Rect, lang: Lang) -> Rect {
        let mut results = lane.centered(lane.width, 58.0);
        let counts = results.take_bottom(if results.height >= 32.0 { 16.0 } else { 0.0 });
        let verdict = results.take_right((results.width / 5.0).max(64.0));
        let rounds = self.world.node(OBSERVER).and_then(Node::machine).map_or(0, |observer| observer.round);
        let completed = rounds.saturating_sub(u64::from(self.view.awaiting_ack));
        let result = |age: u64| {
            let state = match self.view.checks >> age & 1 {
                _ if age >= completed => VoteState::Missing,
                0 => VoteState::Yes,
                _ => VoteState::No,
            };
            Vote { label: String::new(), state, tint: Tint::Ok }
        };
        widgets.tally(results, &(0..PING_WINDOW).rev().map(result).collect::<Vec<_>>(), 0);
        let (streak, limit) = (self.view.checks.trailing_ones().min(self.params.misses), self.params.misses);
        let streak = fill!(strings::CONSECUTIVE_MISSES, lang, count = streak, limit);
        let window = fill!(strings::WINDOW_MISSES, lang, count = self.view.checks.count_ones());
        widgets.first_fitting(
            counts,
            &[&format!("{streak} · {window}"), &streak],
            font::CAPTION,
            ColorToken::InkSoft,
        );
        verdict
    }

    /// Draws φ at both observers against the threshold, above a mark for each heartbeat. Returns the space for
    /// the verdict.
    fn draw_phi(
        &self,
        widgets: &mut WidgetPainter<'_>,
        mut plot: Rect,
        now_us: u64,
        wording: Wording<'_>,
    ) -> Rect {
        // A low lane has φ beside the verdict instead of below it.
        let is_low = plot.height < 29.0;
        let mut side = plot.take_right((plot.width / 5.0).max(if is_low { 120.0 } else { 80.0 }));
        side.take_left(8.0);
        let marks = plot.take_bottom((plot.height / 8.0).min(9.0));
        let past_us = (8 * self.params.interval_us).min((MAX_PHI_SAMPLES as u64 - 1) * self.params.tick_us);
        let scroll = scrolling_lane(plot, now_us, past_us, 0);
        let threshold = f64::from(self.params.threshold);
        let y = |tenths: f64| plot.bottom() - plot.height * (tenths / (1.25 * threshold)).min(1.0);
        let limit = (Point::new(plot.x, y(threshold)), Point::new(plot.right(), y(threshold)));
        widgets.pen().line(limit.0, limit.1, Style::stroke(ColorToken::Danger, 1.0).dashed(4.0, 3.0));
        widgets.pen().line(plot.at(0.0, 1.0), plot.at(1.0, 1.0), Style::stroke(ColorToken::Rule, 1.0));
        let label =
            fill!(strings::THRESHOLD_OF, wording.lang, phi = format_scaled(self.params.threshold.into(), 1));
        let below = Rect { y: limit.0.y + 1.0, height: (plot.bottom() - limit.0.y - 4.0).min(14.0), ..plot };
        for at_us in self.history.arrivals_us(self.peer).filter(|&at_us| scroll.contains(at_us)) {
            widgets.instant(&scroll, marks, at_us, Style::stroke(OBSERVER_TINT.stroke(), 2.0));
        }
        let second = self.world.node(SECOND_OBSERVER).and_then(Node::machine);
        let second = second.and_then(|member| member.peers.get(&self.peer));
        let second_style = Style::stroke(Tint::owner(1).stroke(), 2.0).dashed(4.0, 3.0);
        let curves = [
            (SECOND_OBSERVER, second_style),
            (OBSERVER, Style::stroke(OBSERVER_TINT.stroke(), 2.0).rounded()),
        ];
        for (observer, style) in curves.into_iter().filter(|(observer, _)| *observer != self.peer) {
            let samples = self.history.phi(observer, self.peer).filter(|(at_us, _)| scroll.contains(*at_us));
            let points: Vec<Point> =
                samples.map(|(at_us, phi)| Point::new(scroll.x(at_us), y(phi.into()))).collect();
            if points.len() > 1 {
                widgets.pen().polyline(&points, false, style);
            }
        }
        let width = font::CAPTION.width_of(&label);
        if below.height >= 12.0 && width <= below.width {
            // The curves scroll behind the label.
            widgets.pen().rect(Rect { width, ..below }, 2.0, Style::fill(ColorToken::Sheet).faded(0.85));
            widgets.text(below, &label, font::CAPTION, ColorToken::Quiet);
        }
        let format_phi =
            |view: &Peer| format!("{}.{}", view.arrivals.phi / 1_000, view.arrivals.phi / 100 % 10);
        let mut side = side.centered(side.width, 56.0);
        let verdict =
            if is_low { side.take_right(68.0) } else { side.take_top((side.height / 2.0).clamp(14.0, 20.0)) };
        let (line, phi) = (side.take_top(if is_low { side.height } else { 17.0 }), format_phi(self.view));
        let labels = [&format!("φ = {phi}"), &format!("φ={phi}"), phi.as_str()];
        let sizes = [font::TITLE, font::CAPTION.bold()];
        labels.into_iter().any(|label| {
            sizes.into_iter().any(|font| widgets.first_fitting(line, &[label], font, ColorToken::Ink) > 0.0)
        });
        if let Some(view) = second {
            let (observer, phi) = (wording.value(&SECOND_OBSERVER), format_phi(view));
            let label = fill!(strings::PHI_AT, wording.lang, observer, phi);
            let used = widgets.first_fitting(
                side,
                &[&label, &format!("{observer}: {phi}")],
                font::CAPTION,
                ColorToken::InkSoft,
            );
            side.take_left(used);
            if used > 0.0 && side.width >= 12.0 {
                let sample = side.take_left(20.0);
                widgets.pen().line(sample.at(0.1, 0.5), sample.at(1.0, 0.5), second_style);
            }
        }
        verdict
    }
}
