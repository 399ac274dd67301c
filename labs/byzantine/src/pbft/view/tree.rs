//! The tree of configurations from the proof of the FLP theorem. The run goes from left to right, with the moves that
//! were not taken as branches, and the replicas are an inset.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{Message, Stage};

use super::configurations::{Branch, MAX_VISITS, Milestone, Path, Progress, Valence, Visit, first_slot};
use super::history::{buyer, index};
use super::layout::tint;
use super::text::buyer_name;
use crate::pbft::{World, strings};

/// The radius from which a configuration holds the initial of its winner.
const LETTERED_RADIUS: f64 = 11.0;
/// The number of rows and columns in which the messages for a node wait.
const PILE: (usize, usize) = (3, 4);

pub(super) fn draw(diagram: &mut Diagram<'_>, world: World<'_>, Path(visits): &Path) {
    let Some(here) = visits.last() else { return };
    let (mut area, is_wide) = (diagram.area(), diagram.is_wide());
    let legend = area.take_top(if is_wide { 24.0 } else { 36.0 });
    let mut bottom = area.take_bottom(92.0);
    let inset = bottom.take_right(if is_wide { 320.0 } else { bottom.width });
    let has_headline = !diagram.is_short() || diagram.is_lit("headline");
    let headline = if is_wide { bottom } else { area.take_bottom(if has_headline { 52.0 } else { 0.0 }) };
    diagram.part("replicas", |diagram| draw_inset(diagram, world, inset));
    diagram.part("headline", |diagram| draw_headline(diagram, headline, here));
    diagram.part("tree", |diagram| draw_legend(diagram, legend));

    area = area.centered(area.width, 360.0);
    let choices = area.take_right(if is_wide { 200.0 } else { 134.0 });
    let (places, radius) = if is_wide { (MAX_VISITS, 20.0) } else { (2, 14.0) };
    let margin = radius + if is_wide { 24.0 } else { 10.0 };
    let pitch = (area.width - 2.0 * margin) / (places - 1) as f64;
    let shown = &visits[visits.len().saturating_sub(places)..];
    let place = |at: usize| area.at(0.0, 0.5) + Point::new(margin + pitch * at as f64, 0.0);
    for (at, visit) in shown.iter().enumerate() {
        if let Some(next) = shown.get(at + 1) {
            let side = if visit.number % 2 == 0 { -1.0 } else { 1.0 };
            let reach = Point::new(pitch, side * area.height / 2.0);
            diagram.part("branches", |diagram| draw_alternative(diagram, place(at), reach, visit, next));
            let label = Rect::from_center(
                place(at) + Point::new(pitch / 2.0, -11.0 * side),
                pitch - 2.0 * radius - 12.0,
                16.0,
            );
            diagram.part("tree", |diagram| {
                let text = diagram.localize(edge_label(visit.milestone, next.milestone));
                let mut widgets = diagram.widgets(None).behind();
                widgets.pen().line(place(at), place(at + 1), Style::stroke(ColorToken::Ink, 3.0));
                widgets.text(label, text, font::TITLE.middle(), ColorToken::Ink);
            });
        }
        diagram.part("tree", |diagram| draw_visit(diagram, place(at), radius, visit, at + 1 == shown.len()));
    }
    if here.milestone.winner().is_none() && !diagram.is_hidden("choices") {
        let from = place(shown.len() - 1) + Point::new(radius + 8.0, 0.0);
        diagram.part("choices", |diagram| draw_choices(diagram, world, here, from, choices));
    }
}

fn edge_label(from: Milestone, to: Milestone) -> LocalizedText {
    match to.progress {
        _ if to.view > from.view => strings::TREE_TIMEOUT_FIRST,
        Progress::Decided(_) => strings::TREE_COMMITS_ARRIVE,
        Progress::Prepared => strings::TREE_PREPARES_ARRIVE,
        Progress::Open => strings::TREE_MESSAGES_ARRIVE,
    }
}

const fn color(valence: Valence) -> ColorToken {
    match valence {
        Valence::Only(client) => ColorToken::Owner(client.number() as u8),
        Valence::Nobody | Valence::Both => ColorToken::InkSoft,
    }
}

fn curve(from: Point, to: Point) -> Vec<Segment> {
    let middle = from.x.midpoint(to.x);
    vec![Segment::Move(from), Segment::Cubic(Point::new(middle, from.y), Point::new(middle, to.y), to)]
}

fn draw_configuration(
    widgets: &mut WidgetPainter<'_>,
    at: Point,
    radius: f64,
    valence: Valence,
    is_decided: bool,
) {
    let bounds = Rect::from_center(at, 2.0 * radius, 2.0 * radius);
    widgets.pen().circle(at, radius, Style::fill(color(valence)));
    match valence {
        _ if is_decided => widgets.icon(bounds.inset(0.2 * radius, 0.0), Icon::Tick, ColorToken::Sheet),
        Valence::Both => {
            for (number, start) in [(1, 0.5), (2, 0.0)] {
                let style = Style::stroke(color(Valence::Only(NodeId::client(number))), radius as f32);
                widgets.pen().arc(at, radius / 2.0, start, 0.5, style);
            }
            widgets.pen().line(
                bounds.at(0.5, 0.0),
                bounds.at(0.5, 1.0),
                Style::stroke(ColorToken::Sheet, 1.5),
            );
        }
        Valence::Only(client) if radius >= LETTERED_RADIUS => {
            let font = TextStyle::sans(15.0).bold().middle();
            widgets.text(bounds, &buyer_name(Some(client))[..1], font, ColorToken::Sheet);
        }
        Valence::Only(_) | Valence::Nobody => {}
    }
}

fn draw_legend(diagram: &mut Diagram<'_>, rect: Rect) {
    let wording = diagram.wording();
    let (lang, columns) = (diagram.lang(), if diagram.is_wide() { 4 } else { 2 });
    let only = |number| {
        let client = NodeId::client(number);
        (Valence::Only(client), fill!(strings::TREE_ONLY, wording, name = buyer_name(Some(client))))
    };
    let entries = [
        (Valence::Both, strings::TREE_EITHER.get(lang).to_owned()),
        only(1),
        only(2),
        (Valence::Nobody, strings::TREE_DECIDED.get(lang).to_owned()),
    ];
    let mut widgets = diagram.widgets(None);
    for (at, (valence, text)) in entries.into_iter().enumerate() {
        let mut cell = rect.row(at / columns, 4 / columns, 0.0).column(at % columns, columns, 0.0);
        let icon = cell.take_left(20.0).at(0.4, 0.5);
        draw_configuration(&mut widgets, icon, 8.0, valence, valence == Valence::Nobody);
        widgets.text(cell, &text, font::BODY, ColorToken::InkSoft);
    }
}

fn draw_visit(diagram: &mut Diagram<'_>, at: Point, radius: f64, visit: &Visit, is_here: bool) {
    let (lang, has_note) = (diagram.lang(), is_here && diagram.is_wide() && !diagram.is_short());
    if is_here {
        let style = Style::stroke(ColorToken::Accent, 2.5);
        diagram.widgets(None).named("here").pen().circle(at, radius + 5.0, style);
    }
    let (mut widgets, is_decided) = (diagram.widgets(None), visit.milestone.winner().is_some());
    draw_configuration(&mut widgets, at, radius, visit.valence(), is_decided);
    let line = |y: f64, width: f64| Rect::from_center(at + Point::new(0.0, y), width, 18.0);
    let view = fill!(strings::TREE_VIEW, lang, view = visit.milestone.view);
    widgets.text(line(radius + 17.0, 56.0), &view, font::BODY.middle(), ColorToken::InkSoft);
    if has_note {
        let font = TextStyle::serif(15.0).italic().middle();
        widgets.text(line(-radius - 20.0, 100.0), strings::TREE_HERE.get(lang), font, ColorToken::Accent);
    }
}

/// Draws the move that was not taken, in the rectangle between `from` and `from + reach`.
fn draw_alternative(diagram: &mut Diagram<'_>, from: Point, reach: Point, visit: &Visit, next: &Visit) {
    let branch = visit.alternative(next.milestone);
    let root = from + Point::new(0.36 * reach.x, 0.62 * reach.y);
    let radius = (reach.y.abs() / 10.0).max(LETTERED_RADIUS);
    draw_branch(diagram, branch, (from, root), radius, Point::new(0.22 * reach.x, 0.18 * reach.y.abs()));
    let y = root.y + (radius + 9.0).copysign(reach.y);
    let label = Rect::from_corners(Point::new(from.x - 30.0, y - 8.0), Point::new(root.x + 16.0, y + 8.0));
    let text = diagram.localize(edge_label(visit.milestone, branch.milestone));
    diagram.widgets(None).text(label, text, font::BODY.end(), ColorToken::Ink);
}

/// Draws a branch at the end of its edge. Its children are `spread` away, one above and one below.
fn draw_branch(
    diagram: &mut Diagram<'_>,
    branch: &Branch,
    (from, at): (Point, Point),
    radius: f64,
    spread: Point,
) {
    let style = Style::stroke(color(branch.valence), 1.5).faded(0.5);
    diagram.widgets(None).behind().pen().path(curve(from, at), style);
    let is_decided = branch.milestone.winner().is_some();
    draw_configuration(&mut diagram.widgets(None), at, radius, branch.valence, is_decided);
    for (child, side) in branch.children.iter().zip([-1.0, 1.0]) {
        let to = at + Point::new(spread.x, side * spread.y);
        draw_branch(
            diagram,
            child,
            (at, to),
            (0.6 * radius).clamp(7.0, 9.0),
            Point::new(spread.x, 0.55 * spread.y),
        );
    }
}

/// Returns the label and actions of each move, and why it may have none. A move in an exercise is a single action.
fn moves(diagram: &Diagram<'_>, world: World<'_>, here: &Visit) -> Vec<(String, Vec<Action>, LocalizedText)> {
    let wording = diagram.wording();
    let (lang, view) = (diagram.lang(), here.milestone.view);
    if diagram.options.exercise_verbs.is_some() {
        let prepare = |node: NodeId| {
            let is_next = |sent: &InFlight<'_, Message>| {
                sent.to == node
                    && matches!(sent.body, Message::Prepare(vote) if (vote.view, vote.sequence) == (view, 1))
            };
            let next = world.messages_in_flight().filter(is_next).map(|sent| sent.message_id()).min();
            let actions = next.filter(|_| diagram.may_suggest("deliver")).map(Action::Deliver);
            (
                fill!(strings::TREE_DELIVER_ONE, wording, node),
                Vec::from_iter(actions),
                strings::TREE_NO_MESSAGE,
            )
        };
        return world.servers().map(|node| prepare(node.id)).collect();
    }
    let newest = world.messages_in_flight().max_by_key(|sent| sent.id);
    let label = match newest.map(|sent| sent.body) {
        Some(Message::Prepare(_)) => strings::TREE_DELIVER_PREPARES,
        Some(Message::Commit(_)) => strings::TREE_DELIVER_COMMITS,
        _ => strings::TREE_DELIVER,
    };
    let mut timeout = here.configuration.timed_out(None).actions;
    if !matches!(timeout.first(), Some(Action::Fire { .. })) {
        timeout.clear();
    }
    vec![
        (label.get(lang).to_owned(), here.configuration.delivered().actions, strings::TREE_NO_MESSAGE),
        (strings::TREE_TIME_OUT.get(lang).to_owned(), timeout, strings::TREE_NO_TIMER),
    ]
}

/// Draws a button for each move. What it leads to is shown only once it has been taken.
fn draw_choices(diagram: &mut Diagram<'_>, world: World<'_>, here: &Visit, from: Point, rect: Rect) {
    let moves = moves(diagram, world, here);
    let (count, dotted) = (moves.len(), Style::stroke(ColorToken::Accent, 1.5).dashed(2.0, 4.0));
    for (at, (label, actions, reason)) in moves.into_iter().enumerate() {
        let mut button = rect.centered(rect.width, 220.0).row(at, count, 0.0).centered(rect.width, 34.0);
        let result = diagram.is_wide().then(|| button.take_right(46.0));
        let mut widgets = diagram.widgets(None).behind();
        widgets.pen().path(curve(from, button.at(0.0, 0.5)), dotted);
        if let Some(mut result) = result {
            let unknown = result.take_right(30.0);
            widgets.pen().line(result.at(0.0, 0.5), result.at(1.0, 0.5), dotted);
            widgets.pen().circle(
                unknown.center(),
                14.0,
                Style::stroke(ColorToken::Control, 1.2).dashed(4.0, 3.0),
            );
            widgets.text(unknown, "?", font::TITLE.middle(), ColorToken::InkSoft);
        }
        let hotspot = (!actions.is_empty()).then(|| Hotspot::new(&label, Interaction::Act(actions)));
        diagram.button(
            None,
            button,
            &label,
            false,
            hotspot.ok_or_else(|| diagram.localize(reason).to_owned()),
        );
    }
}

fn draw_headline(diagram: &mut Diagram<'_>, rect: Rect, here: &Visit) {
    let wording = diagram.wording();
    let (lang, mut rect) = (diagram.lang(), rect.centered(rect.width - 8.0, 48.0));
    let title = match (here.milestone.winner(), here.valence()) {
        (Some(client), _) => {
            fill!(strings::VIEW_SOLD_ONCE, wording, ticket = 1, name = buyer_name(Some(client)))
        }
        (_, Valence::Only(client)) => fill!(strings::TREE_SETTLED, wording, name = buyer_name(Some(client))),
        (_, Valence::Both) => strings::TREE_STAY.get(lang).to_owned(),
        (_, Valence::Nobody) => return,
    };
    let mut widgets = diagram.widgets(None);
    widgets.text(rect.take_top(28.0), &title, TextStyle::serif(20.0), ColorToken::Ink);
    if here.milestone.view > 0 {
        let detail = fill!(strings::TREE_FAILED_VIEWS, lang, count = here.milestone.view);
        widgets.text(rect, &detail, font::BODY, ColorToken::InkSoft);
    }
}

/// Draws the nodes, each beside the messages that are waiting to be delivered to it.
fn draw_inset(diagram: &mut Diagram<'_>, world: World<'_>, frame: Rect) {
    let wording = diagram.wording();
    let (lang, view) = (diagram.lang(), Milestone::of(world).view);
    let Some(primary) = world.params().map(|params| params.primary(view)) else { return };
    let mut rect = frame.inset(10.0, 5.0);
    let (mut top, caption) = (rect.take_top(24.0), rect.take_bottom(18.0));
    let clients = top.take_right(150.0);
    let cell = |id: NodeId| {
        let (row, count, width) =
            if id.is_client() { (clients, 2, 44.0) } else { (rect, world.servers().len(), 34.0) };
        let mut pile = row.column(index(id), count, 2.0);
        (pile.take_left(width), pile)
    };
    let mut prepared = Vec::new();
    for node in world.nodes() {
        let slot = first_slot(node, view).filter(|slot| slot.stage >= Stage::Prepared);
        prepared.extend(slot.map(|_| node.id.to_string()));
        let (shape, client) = match node.id.is_client() {
            true => (NodeShape::Box, Some(node.id)),
            false => (NodeShape::Disc, slot.and_then(|slot| buyer(slot.proposal))),
        };
        let NodeStyle { name, outline, .. } = diagram.node_style(node.id, shape);
        let style = NodeStyle { shape, name, outline, tint: tint(client), ..NodeStyle::default() };
        diagram.node(node.id, cell(node.id).0, &style);
    }
    let proposal = world.node(primary).and_then(|node| first_slot(node, view));
    let name = buyer_name(proposal.and_then(|slot| buyer(slot.proposal)));
    let text = match proposal {
        None => fill!(strings::TREE_LEADS, wording, primary, view),
        Some(_) if prepared.is_empty() => fill!(strings::TREE_PROPOSES, wording, primary, view, name),
        Some(_) => fill!(strings::TREE_PREPARED, wording, name, nodes = prepared.join(", ")),
    };
    let mut widgets = diagram.widgets(None).behind();
    widgets.pen().rect(frame, 8.0, Style::fill(ColorToken::Sunk).faded(0.6));
    widgets.text(top, strings::TREE_INSET.get(lang), font::TITLE, ColorToken::Ink);
    widgets.text(caption, &text, font::BODY, ColorToken::InkSoft);
    diagram.message_paths(&|message| {
        let (rows, columns) = PILE;
        let ahead =
            world.messages_in_flight().filter(|other| other.to == message.to && other.id < message.id);
        let rank = ahead.count().min(rows * columns - 1);
        let at = cell(message.to).1.column(rank / rows, columns, 0.0).row(rank % rows, rows, 0.0).center();
        Some((at, at + Point::new(0.5, 0.0)))
    });
}
