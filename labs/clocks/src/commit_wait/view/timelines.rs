//! The two servers' timelines on an axis of true time, each with its TrueTime interval and commit wait.

use faultscope_core::signed_us;
use faultscope_lab::prelude::*;
use faultscope_lab::schema::engine::LATENCY_US;
use faultscope_protocol::clocks::commit_wait::{Interval, POST_SERVER};

use super::history::{Exchange, Transaction};
use crate::commit_wait::strings::{self, millis, setting};
use crate::commit_wait::{Node, World};

/// The space beyond the window for the label of a timestamp.
const STAMP_WIDTH: f64 = 76.0;
/// The distance from a timeline to the middle of its first row of intervals.
const FIRST_ROW: f64 = 20.0;
/// The same for the second row, in which the post's server waits for its interval to pass the timestamp.
const SECOND_ROW: f64 = 46.0;

/// An exchange to draw. Only that of the run itself has nodes and messages to act on.
#[derive(Clone, Copy)]
pub(super) struct Panel<'a> {
    pub(super) exchange: &'a Exchange,
    pub(super) is_replay: bool,
}

/// One server's timeline.
struct Lane {
    y: f64,
    /// The direction away from the other lane: −1 for up, 1 for down.
    outward: f64,
    tint: Tint,
}

struct Timelines {
    /// Both lanes, whose area includes their intervals.
    lanes: Lanes,
    now_us: i64,
}

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    mut plot: Rect,
    world: World<'_>,
    Panel { exchange, is_replay }: Panel<'_>,
    (from_us, until_us): (i64, i64),
) {
    let wording = diagram.wording();
    let params = setting::params(diagram.settings());
    let mut axis = plot.take_bottom(40.0);
    let cells = if diagram.is_wide() {
        let mut column = plot.take_left(146.0);
        column.take_top(SECOND_ROW - FIRST_ROW - 2.0);
        [column.take_top(72.0), column.take_bottom(72.0)].map(|cell| Rect { width: 136.0, ..cell })
    } else {
        [plot.take_top(24.0), plot.take_bottom(28.0).take_top(24.0)]
    };
    let (now_us, uncertainty_us) = (signed_us(diagram.now_us()), signed_us(params.uncertainty_us));
    let stamp_us =
        exchange.post.map_or(now_us + signed_us(params.ahead_us) + uncertainty_us, |post| post.timestamp_us);
    // The wait ends when a whole interval lies beyond the timestamp.
    let pixels_per_us = ((plot.width - STAMP_WIDTH) / (until_us - from_us) as f64)
        .min((plot.width - 8.0) / (stamp_us + 2 * uncertainty_us - from_us) as f64);
    let lanes = Lanes::arrows(plot, 2, (SECOND_ROW + 13.0, FIRST_ROW + 15.0)).scaled(from_us, pixels_per_us);
    let timelines = Timelines { lanes, now_us };
    let caption = if diagram.is_wide() { axis.take_left(120.0) } else { axis.take_bottom(14.0) };
    let title = diagram.localize(strings::TRUE_TIME);
    let mut widgets = diagram.widgets(None).behind().exact();
    widgets.text(caption, title, font::BODY, ColorToken::InkSoft);
    widgets.time_axis(&lanes, axis, timelines.now_us, &millis);
    for (index, (node, cell)) in world.servers().zip(cells).enumerate() {
        let lane = &Lane { y: lanes.lane(index).y, outward: [-1.0, 1.0][index], tint: Tint::owner(index) };
        let current = params.true_time(node.id, node.clock.wall_us(diagram.now_us()));
        if is_replay {
            let (rect, name) = (
                Rect { y: lane.y - 10.0, height: 20.0, ..cell },
                wording.value(&server_name(node.id, diagram.lang())),
            );
            diagram.widgets(None).text(rect, &name, font::TITLE, ColorToken::InkSoft);
        } else {
            draw_server(diagram, cell, node, lane.tint, current);
        }
        let (part, shown) =
            if node.id == POST_SERVER { ("post", exchange.post) } else { ("comment", exchange.comment) };
        diagram.part(part, |diagram| {
            diagram.widgets(None).lane(&lanes, index, lane.tint.stroke());
            match shown {
                Some(transaction) => timelines.draw_transaction(diagram, lane, transaction),
                None if node.machine().is_some() => {
                    timelines.draw_interval(diagram, lane, FIRST_ROW, current, false);
                }
                None => {}
            }
        });
        if let Some(post) = exchange.post.filter(|_| node.id == POST_SERVER && exchange.wait_us() != Some(0))
            && let Some(interval) = if post.ended_us.is_some() { post.final_interval } else { Some(current) }
        {
            diagram
                .part("wait", |diagram| timelines.draw_interval(diagram, lane, SECOND_ROW, interval, false));
        }
    }
    diagram.part("wait", |diagram| timelines.draw_wait_label(diagram, exchange));
    diagram.part("comment", |diagram| timelines.draw_message(diagram, exchange));
    if !is_replay {
        diagram
            .message_paths(&|message| Some((lanes.at(0, message.sent_us), lanes.at(1, message.arrives_us))));
    }
}

/// Returns the range of true time to show. It is the same with and without commit wait, so that two runs line up,
/// and grows only if a fault moves something outside it.
pub(super) fn window(diagram: &Diagram<'_>, panels: &[Panel<'_>]) -> (i64, i64) {
    let params = setting::params(diagram.settings());
    let [uncertainty_us, behind_us, latency_us, now_us] =
        [params.uncertainty_us, params.behind_us, diagram.settings().read(LATENCY_US).1, diagram.now_us()]
            .map(signed_us);
    let start_us = panels.iter().find_map(|panel| panel.exchange.post).map_or(now_us, |post| post.started_us);
    let mut from_us = start_us - uncertainty_us - behind_us.max(uncertainty_us);
    let mut until_us = start_us + 2 * uncertainty_us + 1 + latency_us + (uncertainty_us - behind_us).max(0);
    for shown in panels.iter().flat_map(|panel| [panel.exchange.post, panel.exchange.comment]).flatten() {
        from_us = from_us.min(shown.interval.earliest_us);
        until_us = until_us.max(shown.interval.latest_us).max(shown.started_us);
    }
    (from_us - uncertainty_us / 4, until_us)
}

pub(super) fn server_name(server: NodeId, lang: Lang) -> String {
    fill!(strings::SERVER, lang, letter = if server == POST_SERVER { "A" } else { "B" })
}

/// Draws a server and the error of its clock, given its `current` interval.
fn draw_server(diagram: &mut Diagram<'_>, mut cell: Rect, node: Node<'_>, tint: Tint, current: Interval) {
    diagram.panel(node.id, cell);
    let (body, error_rect) = if diagram.is_wide() {
        cell.take_top(12.0);
        (cell.take_top(26.0), cell.take_top(20.0))
    } else {
        (cell.take_left(130.0).take_left(126.0), cell.take_left(124.0))
    };
    let style = NodeStyle { tint, status: String::new(), ..diagram.node_style(node.id, NodeShape::Box) };
    diagram.node(node.id, body, &style);
    let (lang, now_us) = (diagram.lang(), signed_us(diagram.now_us()));
    let error_us = current.clock_us() - now_us;
    let text = match error_us {
        0 => strings::CLOCK_EXACT,
        1.. => strings::CLOCK_AHEAD,
        _ => strings::CLOCK_BEHIND,
    };
    let mut widgets = diagram.widgets(node.id);
    widgets.text(
        error_rect,
        &fill!(text, lang, offset = millis(error_us.abs())),
        font::BODY,
        ColorToken::InkSoft,
    );
    if !(current.earliest_us..=current.latest_us).contains(&now_us) {
        widgets.text(cell, strings::OUTSIDE_BOUND.get(lang), font::BODY.bold(), ColorToken::Danger);
    }
}

impl Timelines {
    /// Draws `text` from `at`, or up to it if `is_before`, unless it would cover other text.
    fn label(
        &self,
        diagram: &mut Diagram<'_>,
        at: Point,
        is_before: bool,
        text: &str,
        (font, color): (TextStyle, ColorToken),
    ) {
        let width = font.width_of(text);
        let (x, font) = if is_before { (at.x - width, font.end()) } else { (at.x, font) };
        let rect = Rect::new(x, at.y - 7.5, width, 15.0).moved_into(self.lanes.plot);
        if diagram.is_free(rect) {
            diagram.widgets(None).exact().text(rect, text, font, color);
        }
    }

    /// Draws an interval: filled if a transaction has read it, and dashed while it still moves with the clock.
    fn draw_interval(
        &self,
        diagram: &mut Diagram<'_>,
        lane: &Lane,
        row: f64,
        interval: Interval,
        is_read: bool,
    ) {
        let (left, right) = (self.lanes.x(interval.earliest_us), self.lanes.x(interval.latest_us));
        if right <= left {
            return;
        }
        let bar = Rect::new(left, lane.y + row * lane.outward - 11.0, right - left, 22.0);
        let (earliest, latest) = (millis(interval.earliest_us), millis(interval.latest_us));
        let long = fill!(strings::INTERVAL, diagram.lang(), earliest, latest);
        let outline = Style::stroke(lane.tint.stroke(), 1.25).with_fill(ColorToken::Sheet);
        let mut widgets = diagram.widgets(None).exact();
        widgets.pen().rect(
            bar,
            3.0,
            if is_read { outline.with_fill(lane.tint.fill()) } else { outline.dashed(4.0, 3.0) },
        );
        let short = format!("[{earliest}, {latest}]");
        // A moving interval keeps the short form, or it would alternate as its decimals come and go.
        let choices = [if is_read { &*long } else { &*short }, &*short];
        widgets.first_fitting(bar.inset(3.0, 0.0), &choices, TextStyle::sans(13.0).middle(), ColorToken::Ink);
    }

    fn draw_transaction(&self, diagram: &mut Diagram<'_>, lane: &Lane, transaction: Transaction) {
        self.draw_interval(diagram, lane, FIRST_ROW, transaction.interval, true);
        let start = Point::new(self.lanes.x(transaction.started_us), lane.y);
        let stamp = Point::new(self.lanes.x(transaction.timestamp_us), lane.y + FIRST_ROW * lane.outward);
        let waited = self.lanes.x(transaction.ended_us.unwrap_or(self.now_us)) - start.x;
        let mut widgets = diagram.widgets(None).exact();
        if waited > 0.0 {
            widgets.pen().rect(
                Rect::new(start.x, lane.y - 4.0, waited, 8.0),
                0.0,
                Style::fill(ColorToken::Warn),
            );
        }
        let fill = Style::fill(lane.tint.stroke());
        widgets.pen().circle(start, 6.5, fill.with_stroke(ColorToken::Sheet, 1.5));
        widgets.pen().rect(Rect::from_center(stamp, 4.0, 26.0), 2.0, fill);

        let beside = Point::new(self.lanes.x(transaction.interval.latest_us) + 7.0, stamp.y);
        let value = millis(transaction.timestamp_us);
        let long = fill!(strings::STAMP, diagram.lang(), stamp = value);
        let rect = Rect::new(beside.x, beside.y - 8.0, self.lanes.plot.right() + 10.0 - beside.x, 16.0);
        diagram.widgets(None).exact().first_fitting(rect, &[&long, &value], font::TITLE, ColorToken::Ink);

        // The post's label shares the side of its interval, so it must end before both.
        let (long, short, x) = if lane.outward < 0.0 {
            (
                strings::POST_WRITTEN,
                strings::POST,
                start.x.min(self.lanes.x(transaction.interval.earliest_us)) - 8.0,
            )
        } else {
            (strings::COMMENT_WRITTEN, strings::COMMENT, start.x - 14.0)
        };
        let text =
            if font::TITLE.width_of(diagram.localize(long)) <= x - self.lanes.plot.x { long } else { short };
        let at = Point::new(x, lane.y - 13.0);
        self.label(diagram, at, true, diagram.localize(text), (font::TITLE, ColorToken::Ink));
    }

    /// Explains the post's commit wait, below its bar.
    fn draw_wait_label(&self, diagram: &mut Diagram<'_>, exchange: &Exchange) {
        let Some(post) = exchange.post else { return };
        let (lang, wording) = (diagram.lang(), diagram.wording());
        let detail = fill!(strings::UNTIL_PASSED, lang, stamp = millis(post.timestamp_us));
        let (title, detail) = match (exchange.wait_us(), post.ended_us) {
            (Some(0), _) => return,
            (Some(wait_us), _) => {
                (fill!(strings::HIDDEN_FOR, wording, server = "A", wait = millis(wait_us)), &*detail)
            }
            (None, Some(_)) => (fill!(strings::ABORTED, wording, server = "A"), ""),
            (None, None) => (fill!(strings::HIDING, wording, server = "A"), &*detail),
        };
        // The text ends before the message leaves, if there is room.
        let end = self.lanes.x(post.started_us + post.interval.latest_us - post.interval.earliest_us);
        let x = self.lanes.x(post.started_us).min(end - 232.0).max(self.lanes.plot.x);
        let at = Point::new(x + 24.0, self.lanes.lane(0).y + 18.0);
        let (icon, dy) = if detail.is_empty() { (Icon::Cross, 0.0) } else { (Icon::Lock, 7.0) };
        let (badge, mut widgets) = (at + Point::new(-14.0, dy), diagram.widgets(None).exact());
        widgets.badge(badge, icon, ColorToken::Warn);
        widgets.reserve(Rect::from_center(badge, 18.0, 18.0));
        self.label(diagram, at, false, &title, (font::TITLE, ColorToken::Warn));
        self.label(diagram, at + Point::new(0.0, 16.0), false, detail, (font::BODY, ColorToken::InkSoft));
    }

    /// Draws the message that caused the comment as an arrow.
    fn draw_message(&self, diagram: &mut Diagram<'_>, exchange: &Exchange) {
        let Some((sent_us, comment)) = exchange.post.and_then(|post| post.ended_us).zip(exchange.comment)
        else {
            return;
        };
        let (from, to) = (self.lanes.at(0, sent_us), self.lanes.at(1, comment.started_us));
        diagram.widgets(None).behind().exact().arrow(
            from.towards(to, 5.0),
            to.towards(from, 7.0),
            ColorToken::Ink,
        );
        let text = if exchange.wait_us() == Some(0) { strings::SEEN_AT_ONCE } else { strings::SEEN };
        let at = from.lerp(to, 0.5) + Point::new(12.0, -4.0);
        self.label(diagram, at, false, diagram.localize(text), (font::BODY, ColorToken::InkSoft));
    }
}
