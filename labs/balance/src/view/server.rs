//! The servers, each with its queue and workers.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Backend, Balance, Job};
use faultscope_sim::Status as NodeStatus;

use super::history::BalanceHistory;
use super::{FIRST_ATTEMPT, RETRY, SLOW};
use crate::{Node, World, query, strings};

/// The largest number of dots drawn for a queue or a worker pool. The caption gives the exact count.
const MAX_DOTS: usize = 60;
/// The smallest width of a box whose header fits both a warning and the server's share, in pixels.
const MIN_WARNING_WIDTH: f64 = 178.0;
/// The smallest height of a queue or a worker pool with its caption, in pixels.
const MIN_CAPTIONED_HEIGHT: f64 = 26.0;

/// Draws many servers as discs: red if out of rotation, amber with a queue, and blue if busy.
pub(super) fn draw_server_grid(
    world: World<'_>,
    servers: &[Node<'_>],
    diagram: &mut Diagram<'_>,
    rect: Rect,
) {
    let ids: Vec<NodeId> = servers.iter().map(|node| node.id).collect();
    let tint = |id| match world.node(id).and_then(Node::machine) {
        _ if query::backend(world, id).is_some_and(|backend| !backend.is_available()) => Tint::Danger,
        Some(Balance::Server(server)) if !server.queue.is_empty() => Tint::Warn,
        Some(Balance::Server(server)) if !server.working.is_empty() => FIRST_ATTEMPT,
        _ => Tint::Neutral,
    };
    diagram.disc_grid(rect, &ids, Some(&tint));
}

pub(super) fn draw_server(
    world: World<'_>,
    node: Node<'_>,
    history: &BalanceHistory,
    diagram: &mut Diagram<'_>,
    rect: Rect,
) {
    let lang = diagram.lang();
    let mut style = NodeStyle { icon: Some(Icon::Server), ..diagram.node_style(node.id, NodeShape::Box) };
    // The count is no part of the appearance, because playback would dwell on each of its many changes.
    if let Some(Balance::Server(server)) = node.machine().filter(|_| style.status_tint == Tint::Neutral) {
        let jobs = server.working.iter().chain(&server.queue);
        let abandoned = jobs.filter(|job| query::is_abandoned(world, job)).count();
        if abandoned > 0 {
            style.status = fill!(strings::ABANDONED, lang, count = abandoned);
            style.status_tint = Tint::Danger;
        }
    }
    let is_low = rect.height < 62.0 && rect.width >= 150.0;
    // A low or narrow box has no room for a warning in its header, so the warning goes elsewhere.
    let warning = (style.status_tint != Tint::Neutral && !style.status.is_empty())
        .then(|| (style.status.clone(), style.status_tint.text()));
    // The share covers recent requests, so it would outlast the balancer that sent them.
    let mut senders = world
        .servers()
        .filter(|other| {
            other.status == NodeStatus::Up
                && matches!(other.machine(), Some(Balance::Balancer(balancer)) if balancer.is_active)
        })
        .peekable();
    let is_forwarding = senders.peek().is_some();
    let is_blocked = senders.all(|sender| world.is_partitioned(sender.id, node.id));
    let share_text = if is_blocked { strings::SHARE_BLOCKED } else { strings::SHARE };
    let percent = history
        .share_percent(world, node.id, diagram.now_us())
        .filter(|_| is_forwarding)
        .map(|percent| percent.to_string());
    let share = percent.as_ref().map_or_else(String::new, |percent| format!("{percent}%"));
    let full_share = percent.as_ref().map(|percent| fill!(share_text, lang, percent));
    // The balancer's table refers to servers by id, so omit the role to make room for the request share.
    if is_low || rect.width < 130.0 {
        style.name.clear();
    }
    let space = rect.width - font::TITLE.width_of(&style.name) - 50.0;
    if is_low {
        style.status.clear();
    } else if warning.is_none() || rect.width < MIN_WARNING_WIDTH {
        style.status = full_share
            .clone()
            .filter(|full| font::BODY.width_of(full) <= space)
            .unwrap_or_else(|| share.clone());
        style.status_tint = Tint::Neutral;
    } else if query::backend(world, node.id).is_some_and(Backend::is_available) && percent.is_some() {
        let with_share = format!("{} · {share}", style.status);
        let width = font::BODY.width_of(&with_share);
        // The traffic that a faulty server attracts matters more than its role. A count of abandoned requests comes
        // and goes, and would make the role flicker.
        let is_faulty =
            matches!(node.machine(), Some(Balance::Server(server)) if server.fails || server.hangs);
        if width <= space {
            style.status = with_share;
        } else if is_faulty && node.status == NodeStatus::Up && width <= rect.width - 46.0 {
            style.name.clear();
            style.status = with_share;
        }
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let mut widgets = diagram.widgets(node.id);
    let (Some(Balance::Server(server)), Some(params)) = (node.machine(), node.params()) else {
        let is_forwarding =
            query::active_balancer(world).is_some_and(|(_, balancer)| !balancer.breaker.is_open);
        match query::backend(world, node.id).filter(|backend| backend.is_available() && is_forwarding) {
            Some(backend) if percent.is_some() => {
                draw_lost_requests(backend, &share, &mut widgets, inside, lang);
            }
            Some(_) => {}
            None if is_forwarding => {
                _ = widgets.paragraph(
                    inside,
                    strings::OUT_OF_ROTATION.get(lang),
                    font::BODY,
                    ColorToken::InkSoft,
                );
            }
            None => {}
        }
        return;
    };
    if is_low {
        if node.status != NodeStatus::Up {
            return;
        }
        inside = rect.inset(6.0, 5.0);
        let mut name = inside.take_left(104.0);
        let header = Rect { height: if rect.height < 42.0 { name.height } else { 20.0 }, ..name };
        widgets.text(header.inset(8.0, 0.0), &share, font::BODY.end(), ColorToken::InkSoft);
        if let Some((text, color)) = warning.as_ref().filter(|_| rect.height >= 46.0) {
            widgets.text(name.take_bottom(14.0).inset(4.0, 0.0), text, font::CAPTION, *color);
        }
    }
    let dot = |job: &Job| {
        let tint = match job.is_slow {
            true => SLOW,
            false if history.is_retry(job.from, job.number) => RETRY,
            false => FIRST_ATTEMPT,
        };
        if query::is_abandoned(world, job) {
            Style::stroke(tint.stroke(), 1.25)
        } else {
            Style::fill(tint.stroke())
        }
    };
    let fits_two_rows = inside.row(0, 2, 2.0).height >= MIN_CAPTIONED_HEIGHT;
    let is_stacked = !is_low && rect.width < MIN_WARNING_WIDTH && fits_two_rows;
    let warning = warning.filter(|_| !is_low && rect.width < MIN_WARNING_WIDTH);
    if let Some((text, color)) = warning.as_ref().filter(|_| !is_stacked) {
        widgets.text(inside.take_bottom(14.0), text, font::CAPTION.end(), *color);
    }
    let (queue, pool) = if is_stacked {
        (inside.row(0, 2, 2.0), inside.row(1, 2, 2.0))
    } else {
        let fraction = match params.workers {
            1 => 0.28,
            2..=8 => 0.4,
            _ => 0.55,
        };
        let pool = inside.take_right(inside.width * fraction);
        inside.take_right(8.0);
        (inside, pool)
    };
    let (waiting, busy) = (server.queue.len().to_string(), server.working.len().to_string());
    let color = if server.queue.is_empty() { ColorToken::InkSoft } else { ColorToken::Warn };
    let queue = draw_caption(
        &mut widgets,
        queue,
        &[&fill!(strings::WAITING, lang, count = waiting), &waiting],
        color,
    );
    let captions = [
        fill!(strings::BUSY_OF, lang, count = busy, all = params.workers),
        fill!(strings::BUSY, lang, count = busy),
        format!("{busy}/{}", params.workers),
    ];
    let pool = match warning.filter(|_| is_stacked) {
        Some((text, color)) => draw_caption(&mut widgets, pool, &[&text], color),
        None => {
            draw_caption(&mut widgets, pool, &captions.each_ref().map(String::as_str), ColorToken::InkSoft)
        }
    };
    widgets.pen().rect(queue, 2.0, Style::fill(ColorToken::Sunk).faded(0.6));
    let outline = [(0.0, 0.0), (1.0, 0.0), (1.0, 1.0), (0.0, 1.0)].map(|(x, y)| queue.at(x, y));
    widgets.pen().polyline(&outline, false, Style::stroke(ColorToken::Rule, 1.0));
    let mut widgets = widgets.exact();
    for (job, cell) in server.queue.iter().zip(slots(queue.inset(2.0, 1.0), params.queue, 16.0)) {
        widgets.pen().circle(cell.center(), 0.38 * cell.width, dot(job));
    }
    for (index, cell) in slots(pool, params.workers, 26.0).enumerate() {
        if params.workers <= 24 {
            widgets.pen().rect(cell.inset(1.0, 1.0), 2.0, Style::stroke(ColorToken::Control, 1.0));
        }
        if let Some(job) = server.working.get(index) {
            widgets.pen().circle(
                cell.center(),
                (0.36 * cell.width).min(if job.is_slow { 9.0 } else { 6.0 }),
                dot(job),
            );
        }
    }
}

/// Says that a crashed server is still in rotation, above a cross for each request that is waiting for it.
fn draw_lost_requests(
    backend: &Backend,
    share: &str,
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    lang: Lang,
) {
    let text = fill!(strings::STILL_IN_ROTATION, lang, share);
    let used = widgets.paragraph(rect, &text, font::BODY.bold(), ColorToken::Danger);
    rect.take_top(used);
    let row = rect.take_top(22.0);
    let count = if row.height >= 14.0 { backend.open.min((row.width / 15.0) as u32) } else { 0 };
    for index in 0..count {
        let at = row.at(0.0, 0.5) + Point::new(7.0 + 15.0 * f64::from(index), 0.0);
        let stroke = Style::stroke(ColorToken::Danger, 1.25);
        widgets.pen().circle(at, 5.5, stroke.with_fill(ColorToken::Sheet)).glyph(
            Icon::Cross,
            at,
            11.0,
            stroke,
        );
    }
    let caption = fill!(strings::WILL_TIME_OUT, lang, count = backend.open);
    widgets.first_fitting(rect, &[&caption], font::CAPTION, ColorToken::InkSoft);
}

/// Draws a caption at the bottom of `rect` if there is room, and returns the rest.
fn draw_caption(
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    choices: &[&str],
    color: ColorToken,
) -> Rect {
    if rect.height >= MIN_CAPTIONED_HEIGHT {
        widgets.first_fitting(rect.take_bottom(14.0), choices, font::CAPTION.end(), color);
    }
    rect.inset(0.0, 1.0)
}

/// Returns square slots for up to `capacity` requests, column by column. The front of the queue is on the right.
fn slots(rect: Rect, capacity: u32, max_size: f64) -> impl Iterator<Item = Rect> {
    let count = (capacity as usize).min(MAX_DOTS);
    let size_for = |rows: usize| {
        (rect.height / rows as f64).min(rect.width / count.div_ceil(rows).max(1) as f64).min(max_size)
    };
    let rows = (2..=6).fold(1, |best, rows| if size_for(rows) > size_for(best) { rows } else { best });
    let size = size_for(rows);
    let top = rect.center().y - size * rows as f64 / 2.0;
    (0..count).map(move |index| {
        Rect::new(
            rect.right() - size * (index / rows + 1) as f64,
            top + size * (index % rows) as f64,
            size,
            size,
        )
    })
}
