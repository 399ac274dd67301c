//! The brokers, each with its replica of every partition. A partition has the same column in all of them.

use faultscope_lab::prelude::*;

use super::partition::PartitionView;
use crate::strings::{self, setting};
use crate::{World, query};

/// The height of a box's header and bottom padding together, in pixels.
const BOX_INSETS: f64 = 36.0;
/// The width of the name beside the logs of a low box, in pixels.
const NAME_WIDTH: f64 = 74.0;
/// The same for an author's names, which may be addresses.
const CUSTOM_NAME_WIDTH: f64 = 86.0;
/// The write-back delay below which the count of unflushed records would only flicker, in microseconds.
const MIN_SHOWN_FLUSH_US: u64 = 100_000;

/// The width of the status beside the logs of a low box, in pixels.
const STATUS_WIDTH: f64 = 52.0;
/// The width of the star before a log that its broker leads, if there are several partitions, in pixels.
const STAR_WIDTH: f64 = 14.0;

/// Returns whether a box has no room below its header, so that its logs go between the name and the status.
fn is_low(rect: Rect) -> bool {
    rect.height < BOX_INSETS + 16.0
}

fn name_width(diagram: &Diagram<'_>) -> f64 {
    if diagram.source.custom_names.is_empty() { NAME_WIDTH } else { CUSTOM_NAME_WIDTH }
}

/// Returns the bounds of a log in the broker that fills `rect`, by its zero-based index among `count` partitions.
pub(super) fn strip(diagram: &Diagram<'_>, rect: Rect, index: usize, count: usize) -> Rect {
    let mut inside = rect.inset(10.0, 2.0);
    if is_low(rect) {
        inside.take_left(name_width(diagram));
        inside.take_right(STATUS_WIDTH);
    } else {
        inside.take_top(28.0);
        inside.take_bottom(4.0);
    }
    let mut column = inside.centered(inside.width, 30.0).column(index, count, 4.0);
    column.take_left(if count > 1 { STAR_WIDTH } else { 0.0 });
    column
}

pub(super) fn draw(
    world: World<'_>,
    views: &[PartitionView<'_>],
    diagram: &mut Diagram<'_>,
    id: NodeId,
    rect: Rect,
) {
    let leads = |view: &PartitionView<'_>| {
        query::replica(world, id, view.partition).is_some_and(|replica| replica.leader == Some(id))
    };
    let mut style = NodeStyle { icon: Some(Icon::Server), ..diagram.node_style(id, NodeShape::Box) };
    let would_flicker =
        style.status_tint == Tint::Neutral && diagram.settings().read(setting::FLUSH_US) < MIN_SHOWN_FLUSH_US;
    let lacks_room = is_low(rect) && font::BODY.width_of(&style.status) > STATUS_WIDTH;
    if style.status.is_empty() || would_flicker || lacks_room {
        let role = if views.iter().any(leads) { strings::LEADER } else { strings::FOLLOWER };
        let is_alone = world.params().is_some_and(|params| params.brokers == 1);
        let role = if is_alone { "" } else { diagram.localize(role) };
        role.clone_into(&mut style.status);
    }
    if is_low(rect) {
        style.icon = None;
        let width = name_width(diagram);
        style.label = diagram.custom_name(id).map(|name| diagram.with_custom_names(name, font::TITLE, width));
    }
    diagram.node(id, rect, &style);
    let (lang, has_several) = (diagram.lang(), views.len() > 1);
    for (index, view) in views.iter().enumerate() {
        let Some((log, _)) = query::stored_log(world, id, view.partition) else { continue };
        let row = strip(diagram, rect, index, views.len());
        if has_several && leads(view) {
            let color = super::partition_tint(view.partition).stroke();
            diagram.widgets(id).icon(
                Rect { x: row.x - STAR_WIDTH, width: STAR_WIDTH, ..row },
                Icon::Star,
                color,
            );
            diagram.describe(id, || fill!(strings::LEADS, lang, partition = view.partition));
        }
        view.draw_replica(&mut diagram.widgets(id).named(index), row, log, leads(view));
    }
}
