//! Draws each waiting message as a card on a dotted arrow. A card keeps its size and place for as long as it
//! waits. A card also names its sender and recipient, so it can be read wherever it stands.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::Variant;
use faultscope_lab::diagram::{Chip, Diagram, MessageStyle, font};
use faultscope_scene::{
    ColorToken, HitTarget, Identity, Layer, MarkRole, Point, Rect, Style, TextStyle, digest,
};
use faultscope_sim::{InFlightMessage, MessageId, Status};

use super::Board;
use super::space::{GAP, MAX_DISTANCE, Space, Wish};
use crate::render::diagram::motion::dropped_marker;
use crate::render::diagram::names;
use crate::render::diagram::pills::Look;
use crate::render::diagram::route::Route;
use crate::run::focus::Focus;

/// The number of cards for which a place is sought. Further messages are dots, as are those that find none.
const MAX_CARDS: usize = 40;
/// The diameter of such a dot, in pixels.
const DOT_SIZE: f64 = 16.0;
/// The distance of an arrow from the middle of its link, in pixels, if the nodes are large discs.
const LANE_OFFSET: f64 = 22.0;

/// A size of card. Lengths are pixels.
struct Form {
    title_font: TextStyle,
    height: f64,
    padding: f64,
    /// The width of a line beyond which a part of it may move to the other.
    max_line_width: f64,
    has_short_details: bool,
}

const LARGE: Form = Form {
    title_font: font::TITLE,
    height: 40.0,
    padding: 20.0,
    max_line_width: 150.0,
    has_short_details: false,
};
const SMALL: Form = Form {
    title_font: font::CAPTION.bold(),
    height: 30.0,
    padding: 4.0,
    max_line_width: 80.0,
    has_short_details: true,
};

/// Where the cards were last drawn.
#[derive(Debug, Default)]
pub(super) struct Places {
    view: Rect,
    cards: Vec<(MessageId, Rect)>,
}

/// The equal messages on one link.
struct Stack<'a> {
    oldest: &'a InFlightMessage,
    count: usize,
    is_lit: bool,
    style: MessageStyle,
    /// The path of the arrow.
    lane: Route,
}

/// A stack's place, and its two lines unless it is a dot.
struct Card {
    /// The index of the stack.
    stack: usize,
    form: &'static Form,
    bounds: Rect,
    lines: Option<[String; 2]>,
}

impl Stack<'_> {
    const fn link(&self) -> (NodeId, NodeId) {
        (self.oldest.from, self.oldest.to)
    }

    fn color(&self) -> ColorToken {
        if self.is_lit { ColorToken::Accent } else { Look::of(&self.style, false).color() }
    }

    fn lines(&self, diagram: &Diagram<'_>, form: &Form) -> [String; 2] {
        let style = &self.style;
        let label = style.label.as_str();
        let (name, payload) =
            (self.oldest.body.name(), style.payload.as_ref().map_or("", |chip| &chip.label));
        let label = if label.is_empty() && !name.eq_ignore_ascii_case(payload) { name } else { label };
        let count = if self.count > 1 { format!("×{}", self.count) } else { String::new() };
        let title = join(&[label, payload, &count], " ");
        let detail = &style.details[usize::from(form.has_short_details)];
        let detail = diagram.with_custom_names(detail, font::CAPTION, form.max_line_width);
        let [from, to] = [self.oldest.from, self.oldest.to].map(|id| node_name(diagram, id, form));
        let ends = format!("{from}→{to}");
        let separator = if form.has_short_details { " " } else { " · " };
        let mut lines = [title.clone(), join(&[&detail, &ends], separator)];
        let payload_below = [join(&[label, &count], " "), join(&[payload, &detail, &ends], separator)];
        for other in [payload_below, [join(&[&title, &ends], " "), detail]] {
            let width = form.width(&lines);
            if width > form.max_line_width + form.padding && form.width(&other) < width {
                lines = other;
            }
        }
        lines
    }
}

impl Form {
    fn width(&self, [title, detail]: &[String; 2]) -> f64 {
        self.title_font.width_of(title).max(font::CAPTION.width_of(detail)) + self.padding
    }
}

/// Joins the parts that are not empty.
fn join(parts: &[&str], separator: &str) -> String {
    Vec::from_iter(parts.iter().copied().filter(|part| !part.is_empty())).join(separator)
}

/// Returns a node's name. A small card shortens "Bank A" to "A" and "Coordinator" to "Coord.", unless that is ambiguous.
fn node_name(diagram: &Diagram<'_>, id: NodeId, form: &Form) -> String {
    let full = |id| diagram.with_custom_names(&diagram.name(id), font::CAPTION, form.max_line_width / 2.0);
    if !form.has_short_details {
        return full(id);
    }
    let shorten = |name: String| match name.rsplit_once(' ') {
        Some((_, last)) if last.len() <= 2 => last.to_owned(),
        Some((first, _)) => first.to_owned(),
        None if name.chars().count() > 9 => name.chars().take(5).chain(['.']).collect(),
        None => name,
    };
    let short = shorten(full(id));
    let mut others = diagram.placements.iter().filter(|other| other.id != id);
    if short != full(id) && others.any(|other| shorten(full(other.id)) == short) { full(id) } else { short }
}

pub(super) fn draw(
    board: &Board,
    diagram: &mut Diagram<'_>,
    space: &mut Space,
    variant: &dyn Variant,
    focus: &Focus,
) {
    let stacks = stacks(board, diagram, variant, focus);
    let cards = arrange(diagram, space, &stacks, &mut board.places.borrow_mut());
    for (index, stack) in stacks.iter().enumerate() {
        if stacks[index + 1..].iter().all(|later| later.link() != stack.link()) {
            let lit = stacks.iter().find(|other| other.is_lit && other.link() == stack.link());
            draw_arrow(diagram, lit.unwrap_or(stack));
        }
    }
    for card in cards {
        draw_card(diagram, &stacks[card.stack], card);
    }
    let world = diagram.source.world;
    let hidden = world.messages_in_flight().filter(|message| message.sent_us < board.shown_from_us);
    for message in world.recently_dropped().map(|lost| &lost.message).chain(hidden) {
        let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
        pen.identify(dropped_marker(HitTarget::Message(message.id)));
        pen.circle(Point::default(), 0.0, Style::default());
    }
}

/// Returns the stacks between the nodes that are drawn, the oldest first.
fn stacks<'a>(board: &Board, diagram: &Diagram<'a>, variant: &dyn Variant, focus: &Focus) -> Vec<Stack<'a>> {
    let world = diagram.source.world;
    let mut messages =
        Vec::from_iter(world.messages_in_flight().filter(|it| it.sent_us >= board.shown_from_us));
    sort_by_key(&mut messages, |message| message.id);
    let mut stacks: Vec<Stack<'a>> = Vec::new();
    for message in messages {
        let (from, to, is_lit) = (message.from, message.to, board.lit_message == Some(message.id));
        let is_equal = |stack: &&mut Stack<'_>| {
            stack.link() == (from, to) && stack.oldest.body.content_hash() == message.body.content_hash()
        };
        if let Some(stack) = stacks.iter_mut().find(is_equal) {
            stack.count += 1;
            stack.is_lit |= is_lit;
        } else if !focus.hidden_nodes.iter().any(|id| [from, to].contains(id))
            && let Some(route) = Route::between(diagram, from, to)
        {
            let style = variant.message_style(world, message, diagram.wording());
            let style = names::in_message(style, diagram.source.fit_names);
            stacks.push(Stack { oldest: message, count: 1, is_lit, style, lane: route.lane(LANE_OFFSET) });
        }
    }
    stacks
}

/// Places a card for each stack, starting with those that have a place already.
fn arrange(diagram: &Diagram<'_>, space: &mut Space, stacks: &[Stack<'_>], places: &mut Places) -> Vec<Card> {
    let view = diagram.scene.viewport();
    let old = std::mem::replace(places, Places { view, cards: Vec::new() });
    let old_place = |index: usize| {
        let id = stacks[index].oldest.message_id();
        old.cards.iter().find(|it| it.0 == id && old.view == view).map(|it| it.1)
    };
    let with_place =
        |has_place| (0..stacks.len()).filter(move |&index| old_place(index).is_some() == has_place);
    let mut cards = Vec::new();
    for index in with_place(true).chain(with_place(false)) {
        let (stack, before) = (&stacks[index], old_place(index));
        let try_form = |form: &'static Form| {
            let lines = stack.lines(diagram, form);
            let mut wish = wish_of(stacks, index, form.width(&lines), form.height);
            let bounds = if let Some(before) = before {
                wish.bounds = Rect { x: before.x, y: before.y, ..wish.bounds };
                space.nearest(wish, &[])?
            } else {
                let is_good = |it: &Rect| wish.distance(*it) <= MAX_DISTANCE && !space.is_on_node(*it);
                space.find(wish).filter(|it| form.has_short_details || is_good(it))?
            };
            Some(Card { stack: index, bounds, form, lines: Some(lines) })
        };
        let is_large = before.map_or(diagram.is_wide(), |it| it.height > SMALL.height);
        let has_room = cards.len() < MAX_CARDS;
        let card =
            [&LARGE, &SMALL].into_iter().skip(usize::from(!is_large)).filter(|_| has_room).find_map(try_form);
        places.cards.extend(card.as_ref().map(|card| (stack.oldest.message_id(), card.bounds)));
        let card = card.unwrap_or_else(|| {
            let dot = wish_of(stacks, index, DOT_SIZE, DOT_SIZE);
            let bounds = has_room.then(|| space.find(dot)).flatten().unwrap_or_else(|| space.ideal(dot));
            Card { stack: index, bounds, form: &SMALL, lines: None }
        });
        space.take(card.bounds);
        cards.push(card);
    }
    cards
}

/// Returns the ideal place of the card at `index`. A link's cards queue in its middle, the oldest nearest to the recipient.
fn wish_of(stacks: &[Stack<'_>], index: usize, width: f64, height: f64) -> Wish {
    let (lane, (from, to)) = (stacks[index].lane, stacks[index].link());
    let count = |stacks: &[Stack<'_>]| stacks.iter().filter(|it| it.link() == (from, to)).count() as f64;
    let along = lane.at(0.4).direction(lane.at(0.6));
    let pitch = ((width + GAP) / along.x.abs()).min((height + GAP + 1.0) / along.y.abs()).min(lane.span());
    let ahead = (count(&stacks[index + 1..]) - count(&stacks[..index])) / 2.0;
    let mut center = lane.at((0.5 + ahead * pitch / lane.span().max(1.0)).clamp(0.15, 0.85));
    if let Some(opposite) = stacks.iter().find(|it| from != to && it.link() == (to, from)) {
        // The two directions keep to their own sides.
        let needed = along.y.abs() * width + along.x.abs() * height + GAP;
        let missing = (needed - lane.at(0.5).distance(opposite.lane.at(0.5))).max(0.0);
        center = center + along.perpendicular() * (missing / 2.0);
    } else if lane.is_straight {
        // The card will not move when a message comes the other way.
        center = center + along.perpendicular() * (0.25 * width * along.y.abs());
    }
    Wish { bounds: Rect::from_center(center, width, height), along }
}

/// Draws the arrow of a link, without the ends that a crown or a caption would hide.
fn draw_arrow(diagram: &mut Diagram<'_>, stack: &Stack<'_>) {
    let lane = stack.lane;
    let is_clear = |&fraction: &f64| diagram.is_uncovered(Rect::from_center(lane.at(fraction), 10.0, 10.0));
    let mut clear = (1..40).map(|step| f64::from(step) / 40.0).filter(is_clear);
    let Some((start, end)) = clear.next().zip(clear.next_back()) else { return };
    let mut pen = diagram.scene.pen(Layer::Links, HitTarget::None);
    lane.draw(&mut pen, start..end, Style::stroke(stack.color(), 1.6).dashed(1.5, 5.0).rounded());
    pen.arrowhead(lane.at(end - 0.05), lane.at(end), 9.0, 9.0, Style::fill(stack.color()));
}

fn draw_card(diagram: &mut Diagram<'_>, stack: &Stack<'_>, Card { bounds, lines, form, .. }: Card) {
    let (world, options, InFlightMessage { id, from, to, .. }) =
        (diagram.source.world, diagram.options, stack.oldest);
    let is_blocked =
        world.is_partitioned(*from, *to) || world.node(*to).is_none_or(|it| it.status != Status::Up);
    let is_pointed = [options.hovered_message, options.selected_message].contains(&Some(*id));
    let outline = Style::stroke(stack.color(), if is_pointed { 3.0 } else { 1.5 });
    let (body, inks) = if stack.is_lit {
        (outline.with_fill(ColorToken::Accent), [ColorToken::OnAccent; 2])
    } else if is_blocked {
        (
            Style::stroke(ColorToken::Control, 1.0).dashed(4.0, 3.0).with_fill(ColorToken::Sunk),
            [ColorToken::InkSoft; 2],
        )
    } else {
        (outline.with_fill(ColorToken::Sheet), [ColorToken::Ink, ColorToken::InkSoft])
    };
    diagram.occupied.push((bounds, None));
    if !(1..20).any(|step| bounds.inflated(2.0 * GAP).contains(stack.lane.at(f64::from(step) / 20.0))) {
        let (middle, tie) = (stack.lane.at(0.5), Style::stroke(stack.color(), 1.0).faded(0.5));
        diagram.scene.pen(Layer::Links, HitTarget::None).line(bounds.center(), middle, tie);
    }
    let corner = (form.padding + 5.0).min(bounds.height / 2.0);
    if stack.is_lit {
        let halo = Style::fill(ColorToken::Accent).faded(0.25);
        let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
        pen.identify(Identity::EXACT).rect(bounds.inflated(GAP), corner + GAP, halo);
    }
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(*id));
    let datum = stack.style.payload.as_ref().map_or(0, Chip::digest);
    pen.identify(Identity { name: digest(id), datum, role: MarkRole::Message(from.code(), to.code()) });
    pen.rect(bounds, corner, body);
    let Some([title, detail]) = lines else { return };
    let line = |offset: f64| bounds.center() + Point::new(0.0, offset);
    pen.text(line(-2.5), title, form.title_font.middle(), Style::fill(inks[0]));
    pen.text(line(5.5 + form.height / 6.0), detail, font::CAPTION.middle(), Style::fill(inks[1]));
}
