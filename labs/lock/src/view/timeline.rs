//! The timeline: one row for the service's grants, and one per client for when it believed that it held the lock.

use faultscope_lab::prelude::*;
use faultscope_protocol::lock::Params;

use super::appearance::client_tint;
use super::history::{History, SpanKind, TimelineInterval};
use crate::{World, strings};

/// The shortest time that the axis covers, in microseconds.
const MIN_WINDOW_US: u64 = 50_000;

/// Returns the full length of the time axis, in microseconds: twice the sum of the lease and the work time.
fn window_us(params: &Params) -> u64 {
    let lease_us = match params.variant.uses_service() {
        true => params.service.effective_session_timeout_us(),
        false => params.ttl_us,
    };
    lease_us.saturating_add(params.work_us).saturating_mul(2)
}

pub(super) fn draw(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let Some(params) = world.params() else { return };
    let wording = diagram.wording();
    let (lang, now_us, is_wide) = (diagram.lang(), diagram.now_us(), diagram.is_wide());
    // The axis zooms out from the first grant until it has its full length, and then slides.
    let from_us = now_us.saturating_sub(window_us(params)).max(history.first_us.unwrap_or(now_us));
    let until_us = now_us.max(from_us.saturating_add(MIN_WINDOW_US));
    let mut widgets = diagram.widgets(None).exact();
    let rule = rect.take_top(5.0);
    widgets.pen().line(rule.at(0.0, 0.5), rule.at(1.0, 0.5), Style::stroke(ColorToken::Hair, 1.0));
    let mut header = rect.take_top(15.0);
    let label_width = if is_wide { 86.0 } else { 74.0 };
    let mut labels = rect.take_left(label_width);
    header.take_left(label_width);
    let (full, count) = (rect, world.clients().len());
    let service_height = (rect.height / (count + 1) as f64).max(17.0);
    let service = Lanes::rows(rect.take_top(service_height).inset(0.0, 1.5), 1);
    let clients = Lanes::rows(rect, count).showing(from_us, until_us);
    let extent =
        |row: Rect, span: &TimelineInterval| clients.span(row, span.from_us, span.until_us.min(now_us));

    if let Some((from_us, until_us)) = latest_overlap(history, now_us) {
        let band = clients.span(full.union(header), from_us, until_us);
        if band.width > 0.0 {
            widgets.pen().rect(band, 0.0, Style::fill(Tint::Danger.fill()).faded(0.7));
            let believers = history.spans(SpanKind::Believed).filter(|span| span.until_us > now_us).count();
            let text = if believers >= 2 { strings::TWO_BELIEVE } else { strings::TWO_BELIEVED }.get(lang);
            let width = font::CAPTION.bold().width_of(text);
            let label = Rect { x: band.center().x - width / 2.0, width, ..header }.moved_into(header);
            widgets.text(label, text, font::CAPTION.bold().middle(), ColorToken::Danger);
        }
    }

    let title = strings::GRANTED_TO.get(lang);
    widgets.text(labels.take_top(service_height), title, font::CAPTION, ColorToken::InkSoft);
    widgets.lane(&service, 0, ColorToken::Hair);
    // Local mutexes grant at the same time, so their spans would cover each other's labels.
    let has_labels = params.machines <= 1;
    for span in history.spans(SpanKind::Granted) {
        let (bounds, name) = (extent(service.plot, span), wording.value(&span.client));
        let tokens =
            span.token.into_iter().flat_map(|token| [strings::token_label(token, lang), token.to_string()]);
        let mut labels = tokens.map(|token| format!("{name} · {token}"));
        let label = labels.find(|label| font::BODY.width_of(label) <= bounds.width).unwrap_or(name);
        widgets.chip(
            bounds,
            &Chip::new(if has_labels { label } else { String::new() }, client_tint(span.client)),
        );
    }

    let has_row_labels = rect.height / count.max(1) as f64 >= 13.0;
    if !has_row_labels {
        widgets.text(labels, strings::BELIEFS.get(lang), font::CAPTION, ColorToken::InkSoft);
    }
    for (index, client) in world.clients().enumerate() {
        let row = clients.lane(index);
        let row = row.inset(0.0, (0.08 * row.height).min(1.5));
        if has_row_labels {
            let label = fill!(strings::BELIEVES, wording, client = client.id);
            widgets.text(labels.row(index, count, 0.0), &label, font::CAPTION, ColorToken::InkSoft);
            widgets.lane(&clients, index, ColorToken::Hair);
        }
        let own = |kind: SpanKind| history.spans(kind).filter(|span| span.client == client.id);
        for span in own(SpanKind::Believed) {
            let is_covered = own(SpanKind::Frozen).any(|pause| overlap(pause, span, u64::MAX).is_some());
            let label = if is_covered { "" } else { strings::MINE.get(lang) };
            widgets.chip(extent(row, span), &Chip::new(label, client_tint(client.id)));
        }
        for pause in own(SpanKind::Frozen) {
            let is_holding = own(SpanKind::Believed).any(|span| overlap(pause, span, u64::MAX).is_some());
            let chip = match is_holding {
                true => Chip::new(strings::MINE_FROZEN.get(lang), client_tint(client.id)),
                false => Chip::new(strings::FROZEN.get(lang), Tint::Neutral).with_state(ChipState::Absent),
            };
            widgets.chip(extent(row, pause), &chip);
        }
    }
    widgets.marker(full.inset(0.0, 3.0), clients.x(now_us), ColorToken::Accent);
}

/// Returns the intersection of two spans, truncated at `now_us`.
fn overlap(one: &TimelineInterval, other: &TimelineInterval, now_us: u64) -> Option<(u64, u64)> {
    let (from_us, until_us) = (one.from_us.max(other.from_us), one.until_us.min(other.until_us));
    (from_us < until_us).then_some((from_us, until_us.min(now_us)))
}

/// Returns the latest interval in which two clients both believed that they held the lock.
fn latest_overlap(history: &History, now_us: u64) -> Option<(u64, u64)> {
    let beliefs = history.spans(SpanKind::Believed);
    let pairs = beliefs.clone().flat_map(|one| beliefs.clone().map(move |other| (one, other)));
    pairs
        .filter(|(one, other)| one.client < other.client)
        .filter_map(|(one, other)| overlap(one, other, now_us))
        .max()
}
