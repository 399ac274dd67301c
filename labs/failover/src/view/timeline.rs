//! The time axis. The orders that a disaster lost lie to its left, and the outage to its right.
//!
//! Both spans are measured. The RPO and RTO are limits on them, which the user can move. A replication lag is far
//! shorter than an outage, so each side has its own scale. Until there is a disaster, the axis ends at the present.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::SITES;

use super::appearance::site_name;
use super::history::History;
use super::recovery::{Cause, Disaster, Order, rounded_us};
use crate::{World, strings};

/// The values of the RPO and of the RTO through which a tap cycles, in microseconds. The first is the default.
const LIMITS_US: [[u64; 4]; 2] = [[100_000, 200_000, 0, 50_000], [2_000_000, 4_000_000, 500_000, 1_000_000]];
/// The shortest times shown before and after a disaster, in microseconds.
const MIN_RANGES_US: [u64; 2] = [280_000, 2_500_000];
/// The time shown while there is no disaster, in microseconds.
const LIVE_RANGE_US: u64 = 700_000;
/// The width of an order that has room for its name, in pixels.
const ORDER_WIDTH: f64 = 32.0;

/// The horizontal layout.
#[derive(Clone, Copy)]
struct Axis {
    origin_us: u64,
    origin_x: f64,
    /// The x coordinate of the end of each side, with its distance from the origin in microseconds.
    ends: [(f64, u64); 2],
}

impl Axis {
    /// Returns the x coordinate of a distance from the origin, to the left for side 0 and to the right for side 1.
    fn side_x(self, side: usize, distance_us: u64) -> f64 {
        let (end_x, range_us) = self.ends[side];
        self.origin_x + (end_x - self.origin_x) * distance_us as f64 / range_us as f64
    }

    fn x(self, at_us: u64) -> f64 {
        self.side_x(usize::from(at_us > self.origin_us), at_us.abs_diff(self.origin_us))
    }

    /// Returns the part of `row` between two distances on one side.
    fn span(self, row: Rect, side: usize, from_us: u64, to_us: u64) -> Rect {
        let [from, to] = [from_us, to_us].map(|distance_us| self.side_x(side, distance_us));
        Rect { x: from.min(to), width: (to - from).abs(), ..row }
    }
}

/// The vertical layout. The lanes and the line of phases have no height if space is short.
struct Rows {
    title: Rect,
    lanes: Rect,
    ticks: Rect,
    bars: Rect,
    limits: Rect,
    figures: Rect,
    verdicts: Rect,
    phases: Rect,
}

impl Rows {
    fn new(mut rect: Rect) -> Self {
        let height = rect.height;
        let [title, ticks, bars, limits, figures] =
            if height >= 215.0 { [20.0, 26.0, 24.0, 28.0, 32.0] } else { [14.0, 16.0, 15.0, 18.0, 19.0] };
        Self {
            title: rect.take_top(title),
            phases: rect.take_bottom(if height >= 170.0 { 15.0 } else { 0.0 }),
            verdicts: rect.take_bottom(14.0),
            figures: rect.take_bottom(figures),
            limits: rect.take_bottom(limits),
            bars: rect.take_bottom(bars),
            ticks: rect.take_bottom(ticks),
            lanes: if rect.height >= 40.0 { rect } else { Rect { height: 0.0, ..rect } },
        }
    }
}

pub(super) fn draw(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, rect: Rect) {
    let (rows, now_us) = (Rows::new(rect), diagram.now_us());
    let left_x = rect.x + if rows.lanes.height > 0.0 { 44.0 } else { 4.0 };
    let Some(disaster) = &history.recovery.disaster else {
        let origin_x = rect.right() - 24.0;
        let axis = Axis { origin_us: now_us, origin_x, ends: [(left_x, LIVE_RANGE_US), (origin_x, 1)] };
        let title = diagram.localize(strings::NOW);
        draw_axis(diagram, &rows, axis, title, ColorToken::InkSoft);
        draw_lanes(world, diagram, rows.lanes, axis, &history.recovery.orders, &|_| false);
        if history.lost_count > 0 {
            diagram.part("losses", |diagram| draw_loss_count(diagram, rows.figures, history.lost_count));
        }
        return;
    };
    let lost_count = history.lost_count.saturating_sub(disaster.earlier_losses);
    let shows_losses = lost_count > 0 && !diagram.is_masked("losses");
    let is_lost = |order: Order| shows_losses && history.is_lost(world, order);
    let lost_us: Vec<u64> = disaster.orders.iter().filter(|it| is_lost(**it)).map(|it| it.at_us).collect();
    let before_us = lost_us.first().map_or(0, |&at_us| disaster.at_us.saturating_sub(at_us));
    // A deposed site can go on acknowledging orders after the disaster.
    let after_us = lost_us.last().map_or(0, |at_us| at_us.saturating_sub(disaster.at_us));
    let choices = [0, 1].map(|side| diagram.selection().get(side).map_or(0, |choice| choice % 4));
    let limits_us = [0, 1].map(|side| LIMITS_US[side][choices[side] as usize]);
    let spans_us = [before_us, disaster.outage_us(now_us)];
    let end = |side: usize, x: f64| {
        (x, MIN_RANGES_US[side].max(spans_us[side].max(limits_us[side]).saturating_mul(6) / 5))
    };
    let ends = [end(0, left_x), end(1, rect.right() - 4.0)];
    let axis = Axis { origin_us: disaster.at_us, origin_x: rect.at(0.46, 0.0).x, ends };

    diagram.part("rpo", |diagram| {
        let is_complete = lost_us.len() as u64 >= lost_count;
        diagram.part("losses", |diagram| {
            draw_span(diagram, &rows, axis, 0, before_us, limits_us[0]);
            // What is lost is only known once a site may continue.
            if disaster.ends_us.len() >= 2 {
                draw_loss(
                    diagram,
                    &rows,
                    axis,
                    (lost_count, is_complete),
                    before_us + after_us,
                    limits_us[0],
                );
            }
        });
        draw_limit(diagram, &rows, axis, 0, choices);
    });
    diagram.part("rto", |diagram| {
        draw_span(diagram, &rows, axis, 1, spans_us[1], limits_us[1]);
        draw_outage(diagram, &rows, axis, disaster, limits_us[1]);
        draw_limit(diagram, &rows, axis, 1, choices);
    });
    let lang = diagram.lang();
    let title = match disaster.cause {
        Cause::SiteFailure(id) => fill!(strings::SITE_FAILS, lang, site = site_name(id, lang)),
        Cause::Partition => strings::SITES_PARTITIONED.get(lang).to_owned(),
        Cause::Silence => strings::LAST_CONTACT.get(lang).to_owned(),
        Cause::Operator => strings::OPERATORS_DECISION.get(lang).to_owned(),
    };
    draw_axis(diagram, &rows, axis, &title, ColorToken::Ink);
    draw_lanes(world, diagram, rows.lanes, axis, &disaster.orders, &is_lost);
}

/// Draws the axis with its ticks, and a titled line through its origin.
fn draw_axis(diagram: &mut Diagram<'_>, rows: &Rows, axis: Axis, title: &str, color: ColorToken) {
    let mut widgets = diagram.widgets(None).exact();
    let (y, line) =
        (rows.ticks.y + 15.0_f64.max(rows.ticks.height - 8.0), Style::stroke(ColorToken::Control, 1.0));
    widgets.pen().line(Point::new(axis.ends[0].0, y), Point::new(axis.ends[1].0, y), line);
    for (side, sign) in ["−", "+"].into_iter().enumerate() {
        let steps_us = (4..12).flat_map(|power| [1, 2, 5].map(|factor| factor * 10_u64.pow(power)));
        let mut wide_enough = steps_us.filter(|&us| (axis.side_x(side, us) - axis.origin_x).abs() >= 52.0);
        let Some(step_us) = wide_enough.next() else { continue };
        for distance_us in (1..=axis.ends[side].1 / step_us).map(|index| index * step_us) {
            let x = axis.side_x(side, distance_us);
            widgets.pen().line(Point::new(x, y - 2.0), Point::new(x, y + 2.0), line);
            let label = Rect::new(x - 25.0, y - 15.0, 50.0, 13.0);
            if label.x >= rows.ticks.x && label.right() <= rows.ticks.right() {
                let text = format!("{sign}{}", format_seconds(distance_us));
                widgets.text(label, &text, font::CAPTION.middle(), ColorToken::InkSoft);
            }
        }
    }
    let bottom = if axis.ends[1].0 > axis.origin_x { rows.bars.bottom() } else { y };
    let [from, to] = [rows.title.bottom(), bottom].map(|y| Point::new(axis.origin_x, y));
    widgets.pen().line(from, to, Style::stroke(color, 1.5));
    let font = font::BODY.bold().middle();
    let width = font.width_of(title);
    widgets.text(
        Rect { x: from.x - width / 2.0, width, ..rows.title }.moved_into(rows.title),
        title,
        font,
        color,
    );
}

/// Draws a lane for each site with the orders, at the times of their acknowledgements. An order that a site lacks is
/// a dashed outline.
fn draw_lanes(
    world: World<'_>,
    diagram: &mut Diagram<'_>,
    rect: Rect,
    axis: Axis,
    orders: &[Order],
    is_lost: &dyn Fn(Order) -> bool,
) {
    if rect.height <= 0.0 {
        return;
    }
    let (lang, [(left_x, _), (right_x, _)]) = (diagram.lang(), axis.ends);
    let now_x = axis.x(diagram.now_us()).min(right_x);
    for (index, site) in SITES.into_iter().enumerate() {
        let lane = rect.row(index, SITES.len(), 2.0).centered(rect.width, 26.0);
        let name = Rect { width: left_x - lane.x, ..lane };
        let mut widgets = diagram.widgets(None).exact();
        widgets.text(name, &site_name(site, lang), font::CAPTION.bold(), ColorToken::InkSoft);
        let [from, to] = [left_x, now_x].map(|x| Point::new(x, lane.center().y));
        widgets.pen().line(from, to, Style::stroke(ColorToken::Rule, 1.0));
        for (position, &order) in orders.iter().enumerate() {
            // An order extends away from the origin, as far as its neighbour on that side allows.
            let is_after = order.at_us > axis.origin_us;
            let neighbor = orders.get(if is_after { position + 1 } else { position.wrapping_sub(1) });
            let x = axis.x(order.at_us);
            let room = neighbor.map_or(f64::MAX, |neighbor| (axis.x(neighbor.at_us) - x).abs() - 2.0);
            let width = room.clamp(2.0, ORDER_WIDTH);
            let cell = Rect { x: if is_after { x } else { x - width }, width, ..lane };
            if cell.x < left_x || cell.right() > right_x {
                continue;
            }
            let (is_lost, is_present) = (is_lost(order), order.is_at(world, site));
            let tint = if is_lost { Tint::Danger } else { Tint::Epoch(order.epoch.into()) };
            let style = Style::stroke(tint.stroke(), 1.0);
            let style = if is_present { style.with_fill(tint.fill()) } else { style.dashed(2.0, 3.0) };
            widgets.pen().rect(cell, (width / 4.0).min(3.0), style);
            if is_present {
                widgets.first_fitting(
                    cell,
                    &[&order.write.to_string()],
                    font::CAPTION.middle(),
                    ColorToken::Ink,
                );
            }
        }
    }
}

/// Draws a measured span as a bar and as a shaded band across the lanes. What exceeds the limit is underlined in red.
fn draw_span(diagram: &mut Diagram<'_>, rows: &Rows, axis: Axis, side: usize, span_us: u64, limit_us: u64) {
    if span_us == 0 {
        return;
    }
    let (tint, wash) = [(Tint::Danger, ColorToken::DangerWash), (Tint::Warn, ColorToken::WarnWash)][side];
    let band = axis.span(rows.lanes, side, 0, span_us);
    diagram.widgets(None).behind().exact().pen().rect(band, 0.0, Style::fill(wash));
    let mut widgets = diagram.widgets(None).exact();
    let bar = axis.span(rows.bars, side, 0, span_us);
    widgets.pen().rect(bar, 0.0, Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.0));
    if span_us > limit_us {
        let underline = Rect { y: bar.bottom() - 2.0, height: 4.0, ..bar };
        widgets.pen().rect(
            axis.span(underline, side, limit_us, span_us),
            0.0,
            Style::fill(ColorToken::Danger),
        );
    }
}

/// Draws the RPO (side 0) or the RTO (side 1). `choices` are the indices of both in [`LIMITS_US`]. A tap chooses the
/// next value, and a drag, during which the side is selected too, any other.
fn draw_limit(diagram: &mut Diagram<'_>, rows: &Rows, axis: Axis, side: usize, choices: [u32; 2]) {
    let lang = diagram.lang();
    let label = |text: LocalizedText, choice: u32| {
        fill!(
            text,
            lang,
            objective = ["RPO", "RTO"][side],
            time = format_seconds(LIMITS_US[side][choice as usize])
        )
    };
    let x_of = |choice: u32| axis.side_x(side, LIMITS_US[side][choice as usize].min(axis.ends[side].1));
    let choose = |text: LocalizedText, choice: u32| {
        let mut selection = choices.to_vec();
        selection[side] = choice;
        Hotspot::new(label(text, choice), Interaction::Select(selection))
    };
    let (text, font, x) =
        (label(strings::LIMIT, choices[side]), font::CAPTION.bold().middle(), x_of(choices[side]));
    let pill =
        Rect::from_center(Point::new(x, rows.limits.center().y + 1.0), font.width_of(&text) + 14.0, 16.0);
    let pill = pill.moved_into(half(rows.limits, axis, side, 2.0));
    let mut widgets = diagram.widgets(None).exact();
    let [from, to] = [rows.bars.y - 3.0, pill.y].map(|y| Point::new(x, y));
    widgets.pen().line(from, to, Style::stroke(ColorToken::Ink, 2.0)).rect(
        pill,
        8.0,
        Style::fill(ColorToken::Ink),
    );
    widgets.text(pill, &text, font, ColorToken::Sheet);
    if diagram.selection().get(2) == Some(&(side as u32)) {
        for choice in 0..4 {
            let target = Rect::from_center(Point::new(x_of(choice), rows.limits.y), 48.0, 60.0);
            diagram.hotspot(None, target.moved_into(diagram.area()), choose(strings::SET_LIMIT, choice));
        }
    } else if !diagram.has_focus() {
        let hotspot = choose(strings::SET_LIMIT, (choices[side] + 1) % 4);
        diagram.hotspot(
            None,
            pill.inflated(4.0),
            hotspot.draggable(vec![choices[0], choices[1], side as u32]),
        );
    }
}

/// Returns the part of `row` on one side of the origin, `gap` pixels away from it.
fn half(mut row: Rect, axis: Axis, side: usize, gap: f64) -> Rect {
    if side == 0 {
        row.take_left(axis.origin_x - gap - row.x)
    } else {
        row.take_right(row.right() - axis.origin_x - gap)
    }
}

/// Returns the font of a result in a row.
fn figure_font(row: Rect) -> TextStyle {
    TextStyle::serif(if row.height >= 28.0 && row.width >= 200.0 { 24.0 } else { 15.0 })
}

fn draw_loss_count(diagram: &mut Diagram<'_>, row: Rect, count: u64) {
    let text = match count {
        0 => diagram.localize(strings::NONE_LOST).to_owned(),
        1 => diagram.localize(strings::ONE_LOST).to_owned(),
        _ => fill!(strings::ORDERS_LOST, diagram.lang(), count),
    };
    diagram.widgets(None).text(row, &text, figure_font(row).end(), ColorToken::Ink);
}

/// States how many orders were lost, and whether they meet the RPO. Unless the times of all of them are known,
/// `span_us` is only a lower bound.
fn draw_loss(
    diagram: &mut Diagram<'_>,
    rows: &Rows,
    axis: Axis,
    (count, is_complete): (u64, bool),
    span_us: u64,
    limit_us: u64,
) {
    draw_loss_count(diagram, half(rows.figures, axis, 0, 10.0), count);
    let is_met = count == 0 || (span_us <= limit_us && limit_us > 0);
    if is_complete || !is_met {
        let time = format!("{}{}", if is_complete { "" } else { "≥ " }, format_duration(span_us));
        let detail = if count == 0 { String::new() } else { fill!(strings::OF_ORDERS, diagram.lang(), time) };
        draw_verdict(diagram, half(rows.verdicts, axis, 0, 10.0), 0, is_met, &detail);
    }
}

/// Divides the outage's bar into phases, and states its length and whether it meets the RTO.
fn draw_outage(diagram: &mut Diagram<'_>, rows: &Rows, axis: Axis, disaster: &Disaster, limit_us: u64) {
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let outage_us = disaster.outage_us(now_us);
    let mut widgets = diagram.widgets(None).exact();
    let names = [strings::DETECT, strings::DECIDE, strings::START_UP, strings::REDIRECT];
    let mut phases = Vec::new();
    for (name, (from_us, to_us)) in
        names.map(|name| name.get(lang)).into_iter().zip(disaster.phases_us(now_us))
    {
        let cell = axis.span(rows.bars, 1, from_us, to_us);
        widgets.pen().line(cell.at(0.0, 0.0), cell.at(0.0, 1.0), Style::stroke(ColorToken::Warn, 1.0));
        // The name stays clear of the limit's line.
        let limit = Rect { x: axis.side_x(1, limit_us) - 1.0, width: 2.0, ..cell };
        let place = layout::largest_part_outside(cell, limit);
        widgets.first_fitting(place, &[name], font::CAPTION.middle(), ColorToken::Ink);
        phases.push(format!("{name} {}", format_seconds(rounded_us(to_us - from_us))));
    }
    let row = if rows.phases.width >= 640.0 { half(rows.phases, axis, 1, 10.0) } else { rows.phases };
    widgets.first_fitting(row, &[&phases.join(" · ")], font::CAPTION, ColorToken::InkSoft);
    let text = if disaster.is_over() { strings::OUTAGE } else { strings::OUTAGE_SO_FAR };
    let row = half(rows.figures, axis, 1, 10.0);
    widgets.text(
        row,
        &fill!(text, lang, time = format_seconds(outage_us)),
        figure_font(row),
        ColorToken::Ink,
    );
    let is_met = outage_us <= limit_us;
    if disaster.is_over() || !is_met {
        let text = if is_met { strings::TO_SPARE } else { strings::TOO_LONG };
        let detail = fill!(text, lang, time = format_seconds(outage_us.abs_diff(limit_us)));
        draw_verdict(diagram, half(rows.verdicts, axis, 1, 10.0), 1, is_met, &detail);
    }
}

/// States whether the RPO (side 0) or the RTO (side 1) is met, followed by `detail` if that fits.
fn draw_verdict(diagram: &mut Diagram<'_>, row: Rect, side: usize, is_met: bool, detail: &str) {
    let (text, color) =
        if is_met { (strings::MET, ColorToken::Ok) } else { (strings::MISSED, ColorToken::Danger) };
    let verdict = fill!(text, diagram.lang(), objective = ["RPO", "RTO"][side]);
    let full = if detail.is_empty() { verdict.clone() } else { format!("{verdict} · {detail}") };
    let font = font::BODY.bold().anchored([Anchor::End, Anchor::Start][side]);
    diagram.widgets(None).exact().first_fitting(row, &[&full, &verdict], font, color);
}
