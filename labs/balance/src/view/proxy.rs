//! The balancers, each with its table of what it believes about the servers, and the registry.

use std::ops::Range;

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{
    Algorithm, BALANCER, BREAKER_THRESHOLD_PERCENT, Backend, Balance, Balancer, Breaker, HealthChecking,
    Params,
};

use super::limiter::{LIMITER_HEIGHT, draw_limiter};
use crate::{Node, query, strings};

/// The height of the circuit breaker's caption and bar, in pixels.
pub(super) const BREAKER_HEIGHT: f64 = 24.0;

/// Draws a balancer or the registry. If its table has one column, returns the y coordinate of each server's row.
pub(super) fn draw_proxy(
    node: Node<'_>,
    params: &Params,
    diagram: &mut Diagram<'_>,
    rect: Rect,
) -> Vec<(NodeId, f64)> {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    let summary = (std::mem::take(&mut style.status), style.status_tint.text());
    style.icon = Some(if node.role() == BALANCER { Icon::FanOut } else { Icon::Eye });
    style.status_tint = Tint::Neutral;
    if let Some(Balance::Balancer(balancer)) = node.machine() {
        style.status = match balancer.is_active {
            // The algorithm would displace the id that tells two narrow balancers apart.
            true if params.balancers > 1 && rect.width < 200.0 => String::new(),
            true if params.algorithm == Algorithm::RoundRobin && params.first_weight > 1 => {
                fill!(strings::WEIGHT_RATIO, lang, weight = params.first_weight)
            }
            true => strings::algorithm(&params.algorithm, lang),
            false => strings::STANDBY.get(lang).to_owned(),
        };
    }
    let mut inside = diagram.node(node.id, rect, &style);
    if query::limiter(node).is_some() && inside.height >= LIMITER_HEIGHT {
        // The limiter takes the place of the table for as long as that has no failure to report.
        let is_healthy = |backend: &Backend| backend.is_available() && backend.streak == 0;
        let is_alone = params.breaker.is_none()
            && matches!(node.machine(), Some(Balance::Balancer(balancer)) if balancer.backends.iter().all(is_healthy));
        let rect = inside.take_top(if is_alone { inside.height } else { LIMITER_HEIGHT });
        diagram.part("limiter", |diagram| draw_limiter(node, params, diagram, rect));
        if is_alone {
            return Vec::new();
        }
    }
    let mut widgets = diagram.widgets(node.id);
    if let Some(Balance::Balancer(balancer)) = node.machine()
        && params.breaker.is_some()
        && inside.height >= BREAKER_HEIGHT
    {
        draw_breaker(balancer.breaker, &mut widgets, inside.take_top(BREAKER_HEIGHT), lang);
        if table_columns(balancer, inside).is_none() {
            return Vec::new();
        }
    }
    match node.machine() {
        Some(Balance::Balancer(balancer)) => match table_columns(balancer, inside) {
            Some(columns) => {
                for column in 0..columns {
                    let (rect, rows) =
                        (inside.column(column, columns, 6.0), balancer.backends.len().div_ceil(columns));
                    let ports = draw_table(
                        balancer,
                        column * rows..(column + 1) * rows,
                        params,
                        &mut widgets,
                        rect,
                        wording,
                    );
                    if columns == 1 {
                        return ports;
                    }
                }
            }
            None if balancer.is_active => {
                widgets.text(inside, &summary.0, font::TITLE.middle(), summary.1);
            }
            None => {}
        },
        Some(Balance::Registry(registry)) => {
            let chips: Vec<Chip> =
                registry.servers.iter().map(|id| Chip::new(wording.value(id), Tint::Neutral)).collect();
            widgets.chips(inside, &chips);
        }
        _ => {}
    }
    Vec::new()
}

/// Returns the number of columns in which the table of servers fits, if it does.
fn table_columns(balancer: &Balancer, rect: Rect) -> Option<usize> {
    let max_columns = if rect.width >= 195.0 { 2 } else { 1 };
    (1..=max_columns).find(|&columns| rect.height >= 13.0 * balancer.backends.len().div_ceil(columns) as f64)
}

/// Draws the circuit breaker's state above a bar of its failure ratio, which is marked at the threshold.
fn draw_breaker(breaker: Breaker, widgets: &mut WidgetPainter<'_>, mut rect: Rect, lang: Lang) {
    let (failures, samples) = (breaker.failures(), breaker.samples);
    let (state, tint, color) = match breaker.is_open {
        true => (strings::BREAKER_OPEN, Tint::Danger, ColorToken::Danger),
        false => (strings::BREAKER_CLOSED, Tint::Warn, ColorToken::InkSoft),
    };
    let captions =
        [&fill!(strings::BREAKER_COUNTS, lang, state = state.get(lang), failures, samples), state.get(lang)];
    widgets.first_fitting(rect.take_top(14.0), &captions, font::CAPTION.bold(), color);
    let bar = rect.inset(0.0, 3.0);
    widgets.bar(bar, f64::from(failures) / f64::from(samples.max(1)), 0.0, tint);
    let threshold = f64::from(BREAKER_THRESHOLD_PERCENT) / 100.0;
    widgets.pen().line(rect.at(threshold, 0.1), rect.at(threshold, 0.9), Style::stroke(ColorToken::Ink, 1.0));
}

/// Draws the balancer's view of the servers in `rows`: their outstanding requests and their health. Returns the
/// y coordinate of each row.
fn draw_table(
    balancer: &Balancer,
    rows: Range<usize>,
    params: &Params,
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    wording: Wording<'_>,
) -> Vec<(NodeId, f64)> {
    let lang = wording.lang;
    let count = rows.len();
    let columns = |mut row: Rect| {
        let (pointer, name) = (row.take_left(11.0), row.take_left(26.0));
        let open = row.take_left((row.width - 112.0).max(26.0));
        row.take_left(8.0);
        [pointer, name, open, row]
    };
    if rect.height >= 14.0 * (count + 1) as f64 {
        let [pointer, _, open, health] = columns(rect.take_top(15.0));
        let heading = Rect { width: open.right() - pointer.x, ..pointer };
        widgets.first_fitting(
            heading,
            &[strings::OUTSTANDING.get(lang), strings::OPEN.get(lang)],
            font::CAPTION.end(),
            ColorToken::InkSoft,
        );
        let heading = match params.checks {
            HealthChecking::Active | HealthChecking::Both => strings::FAILED_CHECKS,
            HealthChecking::Passive => strings::FAILED_REQUESTS,
            HealthChecking::Registry => strings::CACHED_LIST,
            HealthChecking::None => strings::NO_CHECKS,
        };
        widgets.first_fitting(health, &[heading.get(lang)], font::CAPTION, ColorToken::InkSoft);
    }
    let mut ports = Vec::new();
    for (index, backend) in balancer.backends.iter().enumerate().skip(rows.start).take(count) {
        let row = rect.row(index - rows.start, count, 0.0);
        let [pointer, name, open, health] = columns(row);
        widgets.pen().line(row.at(0.0, 0.0), row.at(1.0, 0.0), Style::stroke(ColorToken::Hair, 1.0));
        if index == usize::from(balancer.last_picked) {
            widgets.nested("pointer").pen().arrowhead(
                pointer.at(0.0, 0.5),
                pointer.at(0.75, 0.5),
                8.0,
                9.0,
                Style::fill(ColorToken::Accent),
            );
        }
        let font = if row.height >= 15.0 { font::TITLE } else { font::CAPTION };
        let color = if backend.is_available() { ColorToken::Ink } else { ColorToken::Quiet };
        widgets.text(name, &wording.value(&backend.id), font, color);
        widgets.text(open, &backend.open.to_string(), font.end(), color);
        draw_health(backend, params, widgets, health.centered(health.width, 18.0), lang);
        ports.push((backend.id, row.center().y));
    }
    ports
}

/// Draws the checks or requests that count towards taking a server out of rotation or putting it back.
fn draw_health(
    backend: &Backend,
    params: &Params,
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    lang: Lang,
) {
    let exclusion = query::exclusion(backend, params);
    let is_probed = matches!(params.checks, HealthChecking::Active | HealthChecking::Both);
    let (count, limit, state) = match exclusion {
        None if is_probed => (backend.streak, params.fall, VoteState::No),
        None if params.checks == HealthChecking::Passive => (backend.errors, params.max_fails, VoteState::No),
        None => {
            widgets.text(rect, strings::IN_ROTATION.get(lang), font::CAPTION, ColorToken::Ok);
            return;
        }
        Some(_) if is_probed && !backend.is_up && backend.streak > 0 => {
            (backend.streak, params.rise, VoteState::Yes)
        }
        // A server that has never responded is marked down by its first failure.
        Some(_) if is_probed && !backend.is_up && backend.was_seen => {
            (params.fall, params.fall, VoteState::No)
        }
        Some(reason) => {
            widgets.text(rect, reason.get(lang), font::CAPTION.bold(), ColorToken::Danger);
            return;
        }
    };
    let label = rect.take_right(if rect.width >= 70.0 { 28.0 } else { 0.0 });
    if exclusion.is_some() {
        widgets.first_fitting(label, &[strings::OUT.get(lang)], font::CAPTION.bold(), ColorToken::Danger);
    } else if is_probed && backend.was_seen && count == 0 {
        widgets.first_fitting(label, &[strings::PASSING.get(lang)], font::CAPTION.bold(), ColorToken::Ok);
    }
    if f64::from(limit) * 12.0 + 6.0 > rect.width {
        widgets.text(rect, &format!("{count}/{limit}"), font::CAPTION, ColorToken::InkSoft);
        return;
    }
    let vote = |index| Vote {
        state: if index < count { state } else { VoteState::Missing },
        tint: Tint::Ok,
        ..Vote::default()
    };
    widgets.nested(backend.id).tally(rect, &(0..limit).map(vote).collect::<Vec<_>>(), limit as usize);
}
