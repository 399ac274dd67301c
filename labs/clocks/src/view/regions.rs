//! The past and future of the selected event, and the region that is concurrent with it.

use faultscope_lab::prelude::*;

use super::layout::{Layout, Placed};
use crate::strings;

pub(super) const CONCURRENT: ColorToken = ColorToken::Owner(8);

/// Returns 0 for an event in the past of `selected`, 1 for a concurrent one and 2 for one in its future.
fn region((entry, _): Placed<'_>, (selected, _): Placed<'_>) -> usize {
    1 + usize::from(selected.happened_before(entry)) - usize::from(entry.happened_before(selected))
}

/// Returns the offset at which the region with this `index` starts on the timeline of `process`.
fn border(layout: &Layout<'_>, selected: Placed<'_>, process: NodeId, index: usize) -> f64 {
    let (mut low, mut high) = match index {
        0 => return 0.0,
        3 => return layout.length,
        _ if process == selected.0.event.process => return selected.1,
        1 => (0.0, selected.1),
        _ => (selected.1, layout.length),
    };
    for placed in layout.events().filter(|(entry, _)| entry.event.process == process) {
        if region(placed, selected) < index {
            low = low.max(placed.1);
        } else {
            high = high.min(placed.1);
        }
    }
    // A process that has not heard of the event is still concurrent with it.
    if high >= layout.length { high } else { low.midpoint(high) }
}

/// Shades the regions. Their titles go above horizontal timelines, and otherwise into `key`.
pub(super) fn draw(diagram: &mut Diagram<'_>, layout: &Layout<'_>, selected: Placed<'_>, key: Rect) {
    let offset = |process, index| border(layout, selected, process, index);
    let (first, last) = (NodeId::server(1), NodeId::server(layout.processes as u16));
    // Above the first timeline, the borders bend to leave space for every title.
    let top = |index: usize| {
        offset(first, index)
            .max([0.0, 0.16, 0.6, 1.0][index] * layout.length)
            .min([0.0, 0.38, 0.84, 1.0][index] * layout.length)
    };
    let edge = |index| {
        let mut points: Vec<Point> = match layout.is_vertical {
            true => vec![layout.point(offset(first, index), 0.0)],
            false => vec![
                layout.point(top(index), 0.0),
                layout.point(top(index), if layout.is_spacious { 42.0 } else { 22.0 }),
            ],
        };
        points.extend(layout.process_ids().map(|process| layout.on_line(process, offset(process, index))));
        points.push(layout.point(offset(last, index), layout.breadth));
        points
    };
    // Once events have scrolled out of view, the count is less than a vector timestamp implies.
    let is_complete = layout.entries.first().is_some_and(|(entry, _)| entry.id == 1);
    let past = if is_complete { strings::PAST } else { strings::PAST_IN_VIEW };
    let regions = [
        (past, strings::PAST_DETAIL, ColorToken::InkSoft, 0.1),
        (strings::CONCURRENT, strings::CONCURRENT_DETAIL, CONCURRENT, 0.17),
        (strings::FUTURE, strings::FUTURE_DETAIL, ColorToken::Accent, 0.13),
    ];
    let (lang, wording) = (diagram.lang(), diagram.wording());
    for (index, (title, detail, color, opacity)) in regions.into_iter().enumerate() {
        let (fill, mut outline) = (Style::fill(color).faded(opacity), edge(index));
        outline.extend(edge(index + 1).into_iter().rev());
        let mut widgets = diagram.widgets(None).behind().named(("region", index));
        widgets.pen().polyline(&outline, true, fill);
        widgets.nested("border").pen().polyline(&edge(index), false, Style::stroke(ColorToken::Sheet, 2.5));
        let count =
            layout.events().filter(|&it| it.0.id != selected.0.id && region(it, selected) == index).count();
        let mut rect = Rect::from_corners(layout.point(top(index), 4.0), layout.point(top(index + 1), 40.0));
        let mut widgets = widgets.named("title");
        if layout.is_vertical {
            rect = key.column(index, 3, 2.0);
            widgets.pen().rect(rect, 3.0, fill);
        }
        widgets.text(rect.take_top(18.0), &fill!(title, lang, count), font::TITLE.middle(), color);
        if layout.is_spacious {
            let detail = fill!(detail, wording, event = selected.0.name());
            widgets.first_fitting(rect, &[&detail], font::BODY.middle(), ColorToken::InkSoft);
        }
    }
}
