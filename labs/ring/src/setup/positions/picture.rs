//! Draws typed positions as they are after the change: a ring, and each server's ranges, share and keys. Questions
//! use the same ring, without its answers.

use faultscope_lab::i18n::Lang;
use faultscope_practice::Picture;
use faultscope_practice::figure::Ring;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{DRAGGABLE, Drawing, Edit, Target};
use faultscope_scene::{Layer, Point, Rect, Style};

use super::case::{Key, Position, Token, tint};
use super::change::Change;
use super::chord::Query;
use super::notation::{is_named_by_position, position_in};
use super::{CHANGE, CHORD, NEXT_CHANGE, Positions, strings};

/// The greatest number of labels around the ring.
const MAX_LABELS: usize = 18;
/// The greatest number of tokens that are drawn, with their arcs, if they have no label.
const MAX_DOTS: usize = 64;
/// The greatest number of servers in the table. Beyond it, only those with keys or with a change are listed.
const MAX_ROWS: usize = 33;
/// The length of the longest name around the ring, in bytes, which roughly measure its width.
const MAX_LABEL_LEN: usize = 8;
/// The number of characters of a key that fit a column on a phone.
const LINE_CHARS: usize = 10;
/// The number of words beyond which the table may scroll, and so starts with the server that changes.
const MAX_WORDS_IN_VIEW: usize = 6;
/// The index of the first key among the picture's choices. The tokens on the ring precede it.
const FIRST_KEY: usize = 10_000;
/// The index to which a server in the table adds its number.
const FIRST_ROW: usize = 20_000;
/// The table's columns for the keys that a server owns, and for those of which it has a copy.
const OWNED_COLUMN: usize = 2;
const COPIES_COLUMN: usize = 3;
/// The width and height of the target of a token without a label, in pixels.
const DOT_TARGET_SIZE: f64 = 24.0;
/// The fraction of the radius within which a dragged server leaves.
const REMOVAL_RADIUS_FRACTION: f64 = 0.45;

fn tables(setup: &Positions) -> Vec<Table> {
    let asked = setup.query.as_ref().map(|query| query.table(&setup.rings()));
    let all = [asked, setup.finger_changes().map(|(_, table)| table), Some(table(setup))];
    all.into_iter().flatten().filter(|table| !table.rows.is_empty()).collect()
}

pub(super) fn draw(setup: &Positions, lang: Lang, width: f64) -> Drawing {
    let tables = tables(setup);
    let tokens = setup.after.clockwise();
    let keys = setup.after.keys();
    let (Picture { mut scene, mut choices }, center, radius) =
        Picture::ring_with_tables(&ring(setup, None), &tables, lang, width);
    for (index, &Token { position, server }) in tokens.iter().enumerate() {
        if tokens.len() <= MAX_DOTS && choices.iter().all(|(choice, _)| *choice != index) {
            let at = center.polar(radius, f64::from(angle(setup.after.size, position)) / 360.0);
            scene.pen(Layer::Links, HitTarget::None).circle(at, 7.0, Style::fill(tint(server).stroke()));
            choices.insert(index, (index, Rect::from_center(at, DOT_TARGET_SIZE, DOT_TARGET_SIZE)));
        }
    }
    let target = |(index, bounds): (usize, Rect)| {
        let (node, Tap { label, key, text }) = match index {
            0..FIRST_KEY => (Some(tokens[index].server), token_tap(setup, tokens[index])),
            FIRST_KEY..FIRST_ROW => (None, key_tap(setup, &keys[index - FIRST_KEY], tokens[0])),
            _ => {
                let node = NodeId::server((index - FIRST_ROW) as u16);
                (Some(node), row_tap(setup, node))
            }
        };
        let server = node.map(|node| (setup.name(node), node));
        Target { bounds, label: label.localize(lang), edit: Edit { key, text }, server }
    };
    let facts = Figure(tables.into_iter().map(Part::Table).collect()).describe();
    let description = facts.iter().map(|it| it.get(lang).replace('\n', " ")).collect();
    Drawing { scene, description, targets: choices.into_iter().map(target).collect() }
}

/// The label of a target, and the key and text of the edit that a tap on it makes.
struct Tap {
    label: Text,
    key: &'static str,
    text: String,
}

/// Returns the tap on a token of the ring.
fn token_tap(setup: &Positions, Token { position, server }: Token) -> Tap {
    let template = if setup.has_fingers() { strings::ASK_FINGERS } else { strings::DRAG_TOKEN };
    Tap {
        label: text!(template, node = setup.name(server), position),
        key: DRAGGABLE,
        text: position.to_string(),
    }
}

/// Returns the tap on a key, which looks it up from the server of the current query, or else from `first_token`.
fn key_tap(setup: &Positions, key: &Key, first_token: Token) -> Tap {
    let from = setup.query.as_ref().map_or(first_token, |query| query.from);
    let label = text!(strings::ASK_ROUTE, node = setup.name(from.server), key = key.name);
    Tap { label, key: CHORD, text: Query { from, key: Some(key.clone()) }.phrase(&setup.after) }
}

/// Returns the tap on a server in the table.
fn row_tap(setup: &Positions, server: NodeId) -> Tap {
    let node = setup.name(server);
    match &setup.change {
        Some(change)
            if change.server() == server
                && (!setup.has_fingers() || matches!(change, Change::Leave { .. })) =>
        {
            Tap { label: text!(strings::UNDO_CHANGE, node), key: CHANGE, text: String::new() }
        }
        _ if setup.has_fingers() => Tap { label: text!(strings::ASK_FINGERS, node), key: CHORD, text: node },
        _ => Tap {
            label: text!(strings::ASK_LEAVE, node),
            key: CHANGE,
            text: Change::Leave { node: server }.phrase(&setup.before),
        },
    }
}

/// Returns the caption and the effect of releasing the token at `from` over a point, unless that position is taken.
pub(super) fn release(
    setup: &Positions,
    from: Position,
    at: Point,
    lang: Lang,
    width: f64,
) -> Option<(String, Edit)> {
    let (_, center, radius) = Picture::ring_with_tables(&ring(setup, None), &tables(setup), lang, width);
    let case = &setup.after;
    let node = setup.name(setup.after.owner(from));
    let to = case.wrap((center.turn_to(at) * case.size as f64 + 0.5) as Position);
    let (caption, text) = if at.distance(center) < REMOVAL_RADIUS_FRACTION * radius {
        (text!(strings::DRAG_LEAVES, node).localize(lang), format!("leave \"{node}\""))
    } else if case.successor(to).position == to {
        return None;
    } else {
        (format!("{node} → {}", short_position(to)), format!("move {from} to {to}"))
    };
    Some((caption, Edit { key: NEXT_CHANGE, text }))
}

/// Returns the angle of a position among `size`, in degrees from the top.
pub(crate) fn angle(size: Position, position: Position) -> u16 {
    (position.rem_euclid(size) * 360 / size) as u16
}

/// Shortens a name for the ring. The table has all of it.
fn shorten(name: &str) -> String {
    if name.len() <= MAX_LABEL_LEN {
        return name.to_owned();
    }
    let start = name.char_indices().take_while(|(at, _)| *at < MAX_LABEL_LEN - 2);
    start.map(|(_, ch)| ch).chain(['…']).collect()
}

fn short_position(position: Position) -> String {
    let digits = position.to_string();
    if digits.len() > MAX_LABEL_LEN { format!("{}…", &digits[..MAX_LABEL_LEN / 2]) } else { digits }
}

/// Returns the ring. For a question, it hides who owns what, and the keys or servers named by `choices` can be selected.
pub(crate) fn ring(setup: &Positions, choices: Option<&[Choice]>) -> Ring {
    let shows_owners = choices.is_none();
    let choice = |name: &str, own: Option<usize>| {
        choices.map_or(own, |choices| choices.iter().position(|choice| choice.label.get(Lang::En) == name))
    };
    let Positions { before, after, query, .. } = setup;
    let keys = after.keys();
    let moved = setup.moved_keys();
    let previous = before.clockwise();
    let current = after.clockwise();
    let degrees = |position| angle(after.size, position);
    let distinct: VecSet<Token> = previous.iter().chain(&current).copied().collect();
    let all: Vec<Token> = distinct.into_iter().collect();
    let arcs = |ends: &[Token], is_shown: &dyn Fn(Position) -> bool| {
        let pairs = ends.iter().zip(ends.iter().cycle().skip(1)).filter(|(_, end)| is_shown(end.position));
        let arc = |(start, end): (&Token, &Token)| {
            let mut from = degrees(start.position);
            let to = degrees(end.position);
            // An arc cannot be a full circle, so one that nearly is starts a degree later.
            if from == to && after.distance(end.position, start.position) < after.size / 2 {
                from = (from + 1) % 360;
            }
            (from, to, tint(after.owner(end.position)))
        };
        pairs.map(arc).collect()
    };
    let key_label = |key: &Key| {
        let label = shorten(&key.name);
        let item =
            Item::chip(&label, if shows_owners { tint(after.owner(key.position)) } else { Tint::Neutral });
        let own = if setup.has_fingers() {
            keys.iter().position(|it| it == key).map(|index| FIRST_KEY + index)
        } else {
            None
        };
        (degrees(key.position), item.dashed(shows_owners && moved.contains(key)).selects(choice(&label, own)))
    };
    let token_label = |token: &Token| {
        let index = current.iter().position(|it| it == token);
        let name = if index.is_some() { after.name(token.server) } else { before.name(token.server) };
        let label = if position_in(&name, 'N') == Some(token.position) {
            name.clone()
        } else {
            format!("{}\n{}", shorten(&after.short_name(token.server)), short_position(token.position))
        };
        let color = if index.is_some() { tint(token.server) } else { Tint::Neutral };
        let item = Item::node(label, color).selects(choice(&name, index));
        (degrees(token.position), item.dashed(index.is_none() || !previous.contains(token)))
    };
    let arrows = query.as_ref().map(|query| query.arrows(&setup.rings())).unwrap_or_default();
    let labeled = labeled_tokens(&all, &previous, &current, &arrows);
    let asked = query.as_ref().and_then(|query| query.key.as_ref());
    let shown = shown_keys(&keys, &moved, asked, all.len());
    let shown_ends: Vec<Position> = labeled.iter().map(|token| token.position).collect();
    let tokens = labeled.into_iter().map(token_label);
    Ring {
        points: shown.into_iter().map(key_label).chain(tokens).collect(),
        arcs: arcs(&current, &|end| shows_owners && (current.len() <= MAX_DOTS || shown_ends.contains(&end))),
        arrows: arrows
            .iter()
            .map(|(from, to, label)| (degrees(from.position), degrees(to.position), label.clone()))
            .collect(),
        solution_arcs: arcs(&all, &|end| before.owner(end) != after.owner(end)),
        solution: caption(setup, moved.len(), keys.len()),
    }
}

/// Chooses the tokens that get a label: the ends of arrows, and then all others or else the changed ones, if they fit.
fn labeled_tokens<'a>(
    all: &'a [Token],
    previous: &[Token],
    current: &[Token],
    arrows: &[(Token, Token, Item)],
) -> Vec<&'a Token> {
    let (mut labeled, others): (Vec<&Token>, Vec<&Token>) =
        all.iter().partition(|token| arrows.iter().any(|(from, to, _)| [from, to].contains(token)));
    let is_changed =
        |token: &&Token| previous.binary_search(token).is_ok() != current.binary_search(token).is_ok();
    let changed: Vec<&Token> = others.iter().copied().filter(is_changed).collect();
    if all.len() <= MAX_LABELS {
        labeled.extend(others);
    } else if labeled.len() + changed.len() <= MAX_LABELS {
        labeled.extend(changed);
    }
    labeled.truncate(MAX_LABELS);
    sort(&mut labeled);
    labeled
}

/// Chooses the keys on the ring: all, or else those that move, if they fit. The key of a lookup is always shown.
fn shown_keys<'a>(
    keys: &'a [Key],
    moved: &'a [Key],
    asked: Option<&'a Key>,
    token_count: usize,
) -> Vec<&'a Key> {
    // A word takes the room of two numbers.
    let room = |key: &Key| if key.name.len() > MAX_LABEL_LEN / 2 { 2 } else { 1 };
    let fits = |keys: &[Key]| token_count + keys.iter().map(room).sum::<usize>() <= MAX_LABELS;
    let mut shown: Vec<&Key> = if fits(keys) {
        keys.iter().collect()
    } else if fits(moved) {
        moved.iter().collect()
    } else {
        Vec::new()
    };
    if let Some(asked) = asked
        && shown.iter().all(|key| key.position != asked.position)
    {
        shown.push(asked);
    }
    shown
}

/// Says how many keys move or, without a change or without keys, which positions the ring has.
fn caption(setup: &Positions, moved_count: usize, key_count: usize) -> Text {
    let has_change = setup.change.is_some() || !setup.failed.is_empty();
    if !has_change || key_count == 0 {
        return text!(strings::POSITION_RANGE, first = setup.after.first, last = setup.after.last());
    }
    let headline = text!(strings::MOVED_OF_ALL, count = moved_count, total = key_count);
    Text::from_fn(&|lang| format!("{}\n{}", headline.get(lang), strings::WOULD_MOVE_CAPTION.get(lang)))
}

/// Breaks a long word into lines, since text wraps only at spaces.
fn break_word(word: &str) -> String {
    let chars: Vec<_> = word.chars().collect();
    let parts = chars.split_inclusive(|&ch| "-.".contains(ch) && chars.len() > LINE_CHARS && chars[0] != '-');
    // One or two letters do not get a line of their own.
    let line_chars = if chars.len() <= LINE_CHARS + 2 { LINE_CHARS + 2 } else { LINE_CHARS };
    parts.flat_map(|part| part.chunks(line_chars)).map(String::from_iter).collect::<Vec<_>>().join("\n")
}

/// Returns the numbers of the servers that have a row in the table.
fn listed_servers(setup: &Positions, keys: &[Key]) -> Vec<usize> {
    let count = setup.after.tokens.len();
    if count <= MAX_ROWS {
        return (1..=count).collect();
    }
    let holders = keys.iter().flat_map(|key| setup.after.replicas(key.position, setup.replicas));
    let asked = setup.query.as_ref().map(|query| query.from.server);
    let servers = holders.chain(asked).chain(setup.change.as_ref().map(Change::server));
    servers.map(|server| usize::from(server.number())).collect::<VecSet<_>>().into_iter().collect()
}

fn table(setup: &Positions) -> Table {
    let Positions { before, after, replicas, .. } = setup;
    let keys = after.keys();
    let mut headings = vec![strings::NODE_HEADING, strings::RANGE_HEADING, strings::OWNED_HEADING];
    if *replicas > 1 {
        headings.push(strings::COPIES_HEADING);
    }
    let span = |(first, last): (Position, Position)| {
        if first == last {
            first.to_string()
        } else if after.first < 0 || after.size.ilog10() as usize >= MAX_LABEL_LEN {
            // A dash would look like a minus sign, and long numbers need a place to wrap.
            format!("{first} … {last}")
        } else {
            format!("{first}–{last}")
        }
    };
    let row = |number: usize| {
        let server = NodeId::server(number as u16);
        let share = match [before, after].map(|case| case.share_percent(server)) {
            [old, new] if old == new => format!("{new}%"),
            [old, new] => format!("{old}% → {new}%"),
        };
        let spans = after.spans(server).into_iter().map(span).collect::<Vec<_>>().join(", ");
        let choice = (before.tokens.len() > 1).then_some(FIRST_ROW + number);
        let mut cells = vec![
            vec![
                Item::node(break_word(&after.short_name(server)), tint(server))
                    .dashed(spans.is_empty())
                    .selects(choice),
            ],
            vec![Item::plain(format!("{spans}\n{share}").trim_start())],
        ];
        cells.resize(headings.len(), Vec::new());
        cells
    };
    let numbers = listed_servers(setup, &keys);
    let row_of = |server: NodeId| numbers.iter().position(|&it| it == usize::from(server.number()));
    let mut rows: Vec<_> = numbers.iter().copied().map(row).collect();
    for (index, key) in keys.iter().enumerate() {
        let name = if is_named_by_position(key) {
            break_word(&key.name)
        } else {
            format!("{} ({})", break_word(&key.name), break_word(&key.position.to_string()))
        };
        let [old, new] = [before, after].map(|case| case.replicas(key.position, *replicas));
        let chip = Item::chip(name, tint(new[0])).selects(setup.has_fingers().then_some(FIRST_KEY + index));
        for server in &new {
            let (column, is_new) = if *server == new[0] {
                (OWNED_COLUMN, old[0] != new[0])
            } else {
                (COPIES_COLUMN, !old.contains(server))
            };
            if let Some(row) = row_of(*server) {
                rows[row][column].push(chip.clone().dashed(is_new));
            }
        }
    }
    let changed = setup.change.as_ref().and_then(|change| row_of(change.server()));
    if let Some(row) = changed
        && after.key_words.len() > MAX_WORDS_IN_VIEW
    {
        rows[..=row].rotate_right(1);
    }
    if numbers.len() < after.tokens.len() {
        let mut cells = vec![Vec::new(); headings.len()];
        cells[0].push(Item::plain(text!(strings::MORE_ROWS, count = after.tokens.len() - numbers.len())));
        rows.push(cells);
    }
    Table { headings: headings.into_iter().map(|heading| text!(heading)).collect(), rows }
}
