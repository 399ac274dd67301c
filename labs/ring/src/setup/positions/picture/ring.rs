//! The ring of the picture.

use faultscope_lab::i18n::Lang;
use faultscope_practice::figure::Ring;
use faultscope_practice::prelude::*;

use super::{FIRST_KEY, MAX_DOTS, MAX_LABEL_LEN};
use crate::setup::positions::Positions;
use crate::setup::positions::case::{Key, Position, Token, tint};
use crate::setup::positions::notation::position_in;
use crate::setup::strings;

/// The greatest number of labels around the ring.
const MAX_LABELS: usize = 18;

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

pub(super) fn short_position(position: Position) -> String {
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
