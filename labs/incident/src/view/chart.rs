//! The headline and the chart of purchases, on which the stages of the latest incident are marked.

use faultscope_lab::prelude::*;

use super::RETRY;
use super::fields::silent_customers;
use super::history::{BUCKET_US, IncidentHistory};
use super::timeline::Incident;
use crate::{World, strings};

/// The shortest and the longest time that the chart spans, in microseconds.
const SPAN_US: (u64, u64) = (2_500_000, 5_000_000);
/// The name and colour of each outcome in a bucket.
const SERIES: [(LocalizedText, Tint); 3] =
    [(strings::SUCCEEDED, Tint::Ok), (strings::RETRIED, RETRY), (strings::FAILED, Tint::Danger)];

pub(super) fn draw(world: World<'_>, history: &IncidentHistory, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let headline = rect.take_top((0.2 * rect.height).clamp(22.0, 40.0));
    let legend = rect.take_top(16.0);
    let stages = rect.take_bottom((0.22 * rect.height).clamp(22.0, 40.0));
    let until_us = (diagram.now_us() + BUCKET_US).max(SPAN_US.0);
    let axis = Lanes::rows(rect, 1).showing(until_us.saturating_sub(SPAN_US.1), until_us);
    diagram.part("purchases", |diagram| {
        draw_headline(world, history, diagram, headline);
        diagram.part("charts", |diagram| {
            draw_legend(history, diagram, legend);
            draw_bars(history, diagram, &axis);
        });
    });
    if let Some(incident) = &history.timeline.latest {
        diagram.part("stages", |diagram| draw_stages(incident, diagram, &axis, stages));
    }
}

/// States the share of failures among the purchases of the chart's last two bars, unless they have since recovered.
fn draw_headline(world: World<'_>, history: &IncidentHistory, diagram: &mut Diagram<'_>, rect: Rect) {
    let lang = diagram.lang();
    let (ok, failed) = history.recent_purchases(diagram.now_us());
    let (text, tint) = match (ok, failed) {
        (0, 0) => (strings::HEADLINE_IDLE.get(lang).to_owned(), Tint::Neutral),
        (_, 0) if silent_customers(world).next().is_some() => {
            (strings::HEADLINE_PARTIAL.get(lang).to_owned(), Tint::Warn)
        }
        (_, 0) if history.totals[2] > 0 => (strings::HEADLINE_RECOVERED.get(lang).to_owned(), Tint::Neutral),
        (_, 0) => (strings::HEADLINE_HEALTHY.get(lang).to_owned(), Tint::Neutral),
        _ => (
            fill!(strings::HEADLINE_FAILING, lang, percent = (100 * failed).div_ceil(ok + failed)),
            Tint::Danger,
        ),
    };
    diagram.widgets(None).exact().headline(rect, &text, "", tint);
}

/// Draws each colour with its total for the run and, if there is room, the chart's unit.
fn draw_legend(history: &IncidentHistory, diagram: &mut Diagram<'_>, mut row: Rect) {
    let lang = diagram.lang();
    let mut widgets = diagram.widgets(None).exact();
    for ((text, tint), count) in SERIES.into_iter().zip(history.totals) {
        let mut cell = row.take_left(108.0);
        widgets.pen().rect(cell.take_left(14.0).centered(9.0, 9.0), 2.0, bar_style(tint));
        widgets.text(cell, &fill!(text, lang, count), font::BODY, ColorToken::InkSoft);
    }
    let unit = fill!(strings::PURCHASES_PER, lang, time = format_seconds(BUCKET_US));
    widgets.first_fitting(row, &[&unit], font::CAPTION.end(), ColorToken::InkSoft);
}

fn bar_style(tint: Tint) -> Style {
    Style::fill(tint.stroke()).faded(if tint == Tint::Ok { 0.55 } else { 0.85 })
}

fn draw_bars(history: &IncidentHistory, diagram: &mut Diagram<'_>, axis: &Lanes) {
    let (plot, current) = (axis.plot, diagram.now_us() / BUCKET_US);
    let highest = history.requests.values().map(|counts| counts.iter().sum::<u32>()).max().unwrap_or(0);
    let unit = (plot.height - 4.0) / f64::from(highest.max(1).next_multiple_of(4));
    let mut widgets = diagram.widgets(None).exact();
    widgets.reserve(plot);
    for (&bucket, counts) in &history.requests {
        // A bar that is still growing would look like an outage, so it appears early only if there is one.
        let [_, retried, failed] = *counts;
        if bucket == current && retried + failed == 0 {
            continue;
        }
        let span = axis.span(plot, bucket * BUCKET_US, (bucket + 1) * BUCKET_US);
        let Some(mut bar) = span.inset(1.5, 0.0).intersection(plot) else { continue };
        for ((_, tint), &count) in SERIES.into_iter().zip(counts).filter(|(_, count)| **count > 0) {
            widgets.pen().rect(bar.take_bottom(unit * f64::from(count)), 1.5, bar_style(tint));
        }
    }
    widgets.pen().line(plot.at(0.0, 1.0), plot.at(1.0, 1.0), Style::stroke(ColorToken::Control, 1.0));
}

/// Marks each completed stage by a line, whose label has the time since the fault if all labels then fit.
fn draw_stages(incident: &Incident, diagram: &mut Diagram<'_>, axis: &Lanes, mut rect: Rect) {
    let (lang, mut row, font) = (diagram.lang(), rect.take_bottom(15.0), font::BODY.bold().middle());
    let names = [strings::DETECT, strings::LOCATE, strings::RECOVER, strings::RESTORE];
    let stages =
        || names.into_iter().zip(incident.stages_us()).filter_map(|(name, us)| Some((name.get(lang), us?)));
    let label = |(name, after_us): (&str, u64), has_time: bool| match has_time {
        true => format!("{name} +{}", format_seconds((after_us + 5_000) / 10_000 * 10_000)),
        false => name.to_owned(),
    };
    let total_width = |has_time| stages().map(|it| font.width_of(&label(it, has_time)) + 6.0).sum::<f64>();
    let has_time = total_width(true) <= row.width;
    let mut remaining = total_width(has_time);
    let mut widgets = diagram.widgets(None).exact();
    for stage in stages() {
        let (text, at_us) = (label(stage, has_time), incident.began_us + stage.1);
        let (x, width) = (axis.x(at_us), font.width_of(&text) + 6.0);
        // A label is as near to its line as the later ones allow.
        row.take_left((x - (width + remaining) / 4.0 - row.x).min(row.width - remaining).max(0.0));
        let cell = row.take_left(width);
        remaining -= width;
        widgets.text(cell, &text, font, ColorToken::Ink);
        if axis.contains(at_us) {
            let points = [Point::new(x, axis.plot.y + 4.0), Point::new(x, rect.y + 2.0), cell.at(0.5, -0.1)];
            widgets.pen().polyline(&points, false, Style::stroke(ColorToken::Ink, 1.2));
        }
    }
}
