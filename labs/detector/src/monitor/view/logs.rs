//! The services' error logs. A service writes a line when one of its calls fails, so a faulty service that calls
//! no other writes none.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::{SERVICE_COUNT, SHOP, SpanStatus};

use super::appearance::name;
use super::history::{ErrorLog, MonitorHistory};
use crate::monitor::strings;

/// The height of a line at the ordinary size, in pixels.
const LINE_HEIGHT: f64 = 14.0;

/// Draws a row for each service, with the number of lines in its log and as many of the latest as fit.
pub(super) fn draw(history: &MonitorHistory, diagram: &mut Diagram<'_>, rect: Rect) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let inside = diagram.widgets(None).zone(rect, strings::ERROR_LOGS.get(lang), Tint::Neutral);
    let scale: f32 = if inside.height >= 240.0 && inside.width >= 440.0 { 1.5 } else { 1.0 };
    let (heading, unit) = (TextStyle::sans(scale * font::BODY.size).bold(), f64::from(scale));
    for (log, number) in history.logs.iter().zip(0..SERVICE_COUNT) {
        let (id, mut row) =
            (NodeId::server(SHOP.number() + number), inside.row(number.into(), history.logs.len(), 0.0));
        let is_lit = diagram.is_lit("logs") && diagram.is_node_lit(id);
        let mut widgets = diagram.widgets(None);
        if is_lit {
            widgets.pen().rect(
                Rect { x: row.x - 4.0, width: row.width + 8.0, ..row },
                3.0,
                Style::stroke(ColorToken::Accent, 1.5),
            );
        }
        widgets.text(row.take_left(66.0 * unit), &wording.text(name(id)), heading, ColorToken::Ink);
        let color = if log.count > 0 { ColorToken::Danger } else { ColorToken::InkSoft };
        widgets.text(row.take_left(26.0 * unit), &log.count.to_string(), heading.end(), color);
        row.take_left(8.0 * unit);
        draw_lines(log, &mut widgets, row, scale, wording);
    }
}

fn draw_lines(log: &ErrorLog, widgets: &mut WidgetPainter<'_>, rect: Rect, scale: f32, wording: Wording<'_>) {
    let (font, line_height) = (TextStyle::sans(scale * font::CAPTION.size), f64::from(scale) * LINE_HEIGHT);
    if log.lines.is_empty() {
        widgets.text(rect, strings::NO_ERRORS.get(wording.lang), font, ColorToken::InkSoft);
    }
    let count = log.lines.len().min(((rect.height / line_height) as usize).max(1));
    let mut rect = rect.centered(rect.width, line_height * count as f64);
    for &(at_us, callee, span) in log.lines.iter().skip(log.lines.len() - count) {
        let mut line = rect.take_top(line_height);
        widgets.text(
            line.take_left(46.0 * f64::from(scale)),
            &format_duration(at_us),
            font,
            ColorToken::InkSoft,
        );
        let text = if span == SpanStatus::Silent { strings::CALL_TIMED_OUT } else { strings::CALL_FAILED };
        widgets.text(
            line,
            &fill!(text, wording, service = name(callee).get(wording.lang)),
            font,
            ColorToken::Ink,
        );
    }
}
