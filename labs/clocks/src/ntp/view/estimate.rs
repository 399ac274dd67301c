//! The client's arithmetic, and its estimate beside the true offset.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::{Rule, Sample};

use super::dials::tint;
use super::history::Estimate;
use crate::ntp::strings::{self, millis, with_millis};

pub(super) fn draw_arithmetic(estimate: Option<Estimate>, rect: Rect, diagram: &mut Diagram<'_>) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let compensates_delay = diagram.settings().disabled_rule_mask().is_enabled(Rule::CompensateDelay as u8);
    let server_time = if compensates_delay { "t3 + δ ÷ 2" } else { "t3" };
    let mut sums =
        ["(t4 − t1) − (t3 − t2)".to_owned(), server_time.to_owned(), format!("{server_time} − t4")];
    if let Some(Estimate { shown, .. }) = estimate {
        let Sample { t1_us, t2_us, t3_us, t4_us } = shown.sample;
        let [t1, t2, t3, t4, delay, server] =
            [t1_us, t2_us, t3_us, t4_us, shown.sample.delay_us(), t4_us + shown.offset_us].map(millis);
        sums = [
            format!("({t4} − {t1}) − ({t3} − {t2}) = {delay} ms"),
            if compensates_delay { format!("{t3} + {delay} ÷ 2 = {server}") } else { t3 },
            format!("{server} − {t4} = {} ms", millis(shown.offset_us)),
        ];
    }
    let captions = [
        strings::DELAY,
        if compensates_delay { strings::SERVER_TIME } else { strings::STALE_TIME },
        strings::COMPARE,
    ];
    let mut widgets = diagram.widgets(None);
    let title = if rect.height >= 150.0 { strings::WORKS_OUT.get(lang) } else { "" };
    let mut inside = widgets.zone(rect, title, Tint::Neutral);
    let pitch = inside.height / 3.0;
    for (index, (caption, sum)) in captions.into_iter().zip(sums).enumerate() {
        let mut row = inside.take_top(pitch).centered(inside.width, 40.0);
        let number = row.take_left(24.0).take_top(16.0).take_left(16.0);
        widgets.pen().circle(number.center(), 8.5, Style::stroke(ColorToken::InkSoft, 1.0));
        widgets.text(number, &(index + 1).to_string(), font::CAPTION.bold().middle(), ColorToken::Ink);
        widgets.text(row.take_top(16.0), &wording.text(caption), font::BODY, ColorToken::InkSoft);
        widgets.value(row, &sum, 14.0, Anchor::Start, ColorToken::Ink);
    }
}

pub(super) fn draw(client: NodeId, estimate: Option<Estimate>, mut rect: Rect, diagram: &mut Diagram<'_>) {
    let (lang, is_wide, shows_error) = (diagram.lang(), diagram.is_wide(), !diagram.is_masked("error"));
    let mut widgets = diagram.widgets(None);
    widgets.pen().line(rect.at(0.0, 0.0), rect.at(1.0, 0.0), Style::stroke(ColorToken::Rule, 1.0));
    if rect.height >= 80.0 {
        widgets.text(rect.take_top(26.0), strings::HOW_FAR.get(lang), font::BODY.bold(), ColorToken::InkSoft);
    }
    let Some(estimate) = estimate else {
        widgets.text(rect.take_top(30.0), strings::NO_ESTIMATE.get(lang), font::BODY, ColorToken::InkSoft);
        return;
    };
    let (shown, mut side) = (estimate.shown, rect.take_left(0.34 * rect.width));
    let bound = if shows_error { millis(shown.sample.delay_us() / 2) } else { "?".to_owned() };
    let figure = format!("{} ± {bound} ms", millis(shown.offset_us));
    widgets.value(side.take_top(32.0), &figure, 26.0, Anchor::Start, ColorToken::Ink);
    let color = |is_ok| if is_ok { ColorToken::InkSoft } else { ColorToken::Danger };
    if is_wide && side.height >= 48.0 {
        let verdict = match estimate.error_us() {
            _ if !estimate.is_within_bound => strings::BEYOND_BOUND,
            0 => strings::EXACT,
            _ => strings::WITHIN_BOUND,
        };
        let verdict = with_millis(verdict, estimate.error_us(), lang);
        diagram.part("error", |diagram| {
            diagram.widgets(None).paragraph(
                side.take_top(33.0),
                &verdict,
                font::BODY,
                color(estimate.is_within_bound),
            );
        });
    }
    let took = with_millis(strings::TOOK, shown.duration_us, lang);
    diagram.part("duration", |diagram| {
        diagram.widgets(None).text(side.take_top(16.0), &took, font::BODY, color(shown.duration_us >= 0));
    });
    let band = rect.centered(rect.width - 16.0, 68.0);
    diagram.part("error", |diagram| draw_band(estimate, tint(client), band, diagram));
}

/// Draws the interval θ ± δ/2 on an axis that also holds the true offset.
fn draw_band(estimate: Estimate, tint: Tint, mut rect: Rect, diagram: &mut Diagram<'_>) {
    let (lang, truth_us) = (diagram.lang(), estimate.true_offset_us);
    let (offset_us, half_us) = (estimate.shown.offset_us, estimate.shown.sample.delay_us().max(0) / 2);
    let (labels, ticks) = (rect.take_top(20.0), rect.take_bottom(18.0));
    let scale = rect.width / 3.0 / half_us.max(estimate.error_us()).max(1) as f64;
    let x = |value_us: i64| rect.center().x + (value_us - offset_us) as f64 * scale;
    let (low, high) = (x(offset_us - half_us), x(offset_us + half_us));
    let mut widgets = diagram.widgets(None);
    let band = Rect { x: low, width: high - low, ..rect.inset(0.0, 4.0) };
    widgets.pen().rect(band, 3.0, Style::stroke(tint.stroke(), 1.5).with_fill(tint.fill()));
    widgets.pen().line(rect.at(0.0, 1.0), rect.at(1.0, 1.0), Style::stroke(ColorToken::Control, 1.0));
    for value_us in [offset_us - half_us, offset_us + half_us].into_iter().filter(|_| high - low >= 64.0) {
        let tick = Rect { x: x(value_us) - 32.0, width: 64.0, ..ticks };
        widgets.text(tick, &millis(value_us), font::BODY.middle(), ColorToken::InkSoft);
    }
    let (mark, ink) =
        if estimate.is_within_bound { ("✓", ColorToken::Ok) } else { ("✗", ColorToken::Danger) };
    let truth = format!("{mark} {}", with_millis(strings::TRUTH, truth_us, lang));
    let width = (font::BODY.bold().width_of(&truth) + 2.0).min(labels.width);
    let left = (x(truth_us) - width / 2.0).min(labels.right() - width).max(labels.x);
    widgets.text(Rect { x: left, width, ..labels }, &truth, font::BODY.bold(), ink);
    let choices = [&with_millis(strings::ESTIMATE, offset_us, lang)[..], &millis(offset_us)];
    let room = if high - low >= 64.0 { high - low - 64.0 } else { ticks.width };
    widgets.first_fitting(
        ticks.centered(room, ticks.height),
        &choices,
        font::BODY.bold().middle(),
        ColorToken::Ink,
    );
    for (value_us, style) in
        [(offset_us, Style::stroke(tint.stroke(), 3.0)), (truth_us, Style::stroke(ink, 2.0).dashed(3.0, 3.0))]
    {
        widgets.pen().line(Point::new(x(value_us), rect.y), Point::new(x(value_us), rect.bottom()), style);
    }
}
