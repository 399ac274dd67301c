//! Draws typed positions as they are after the change: a ring, and each server's ranges, share and keys. Questions
//! use the same ring, without its answers.

use faultscope_lab::i18n::Lang;
use faultscope_practice::Picture;
use faultscope_practice::figure::Ring;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Drawing, Edit, Target};
use faultscope_protocol::ring::{RingSize, View};

use super::change::Change;
use super::notation::position_in;
use super::{CHANGE, Positions, strings};
use crate::query::{format_spans, span_percent, spans};

/// The greatest number of labels around the ring. The table has all that are left out.
const MAX_LABELS: usize = 18;
/// The length of the longest name around the ring, in bytes, which roughly measure its width.
const MAX_LABEL_LEN: usize = 8;
/// The number of characters of a key that fit a column on a phone.
const LINE_CHARS: usize = 10;

pub(super) fn draw(setup: &Positions, lang: Lang, width: f64) -> Drawing {
    let table = table(setup);
    let Picture { scene, choices } = Picture::ring_with_table(&ring(setup, None), &table, lang, width);
    let target = |(index, bounds): (usize, _)| {
        let node = NodeId::server(index as u16);
        let (label, text) = match &setup.change {
            Some(change) if change.queued().1 == node => {
                (text!(strings::UNDO_CHANGE, node = setup.name(node)), String::new())
            }
            _ => (
                text!(strings::ASK_LEAVE, node = setup.name(node)),
                Change::Leave { node }.phrase(&setup.params.layout),
            ),
        };
        let server = Some((setup.name(node), node));
        Target { bounds, label: label.localize(lang), edit: Edit { key: CHANGE, text }, server }
    };
    let description = Figure(vec![Part::Table(table)])
        .describe()
        .iter()
        .map(|it| it.get(lang).replace('\n', " "))
        .collect();
    Drawing { scene, description, targets: choices.into_iter().map(target).collect() }
}

fn tint(server: Option<NodeId>) -> Tint {
    server.map_or(Tint::Neutral, |server| Tint::owner(usize::from(server.number() - 1)))
}

fn owner_at(view: &View, hash: u64) -> Option<NodeId> {
    view.members().get(view.placement().owner(hash)? as usize).copied()
}

fn token_hashes(view: &View) -> Vec<u64> {
    view.placement().points().iter().map(|point| point.position).collect()
}

/// Returns the angle of a position, in degrees from the top.
pub(crate) fn angle(size: RingSize, position: u32) -> u16 {
    (position * 360 / size.0) as u16
}

/// Returns the ring. For a question, it hides who owns what, and the keys or servers named by `choices` can be selected.
pub(crate) fn ring(setup: &Positions, choices: Option<&[Choice]>) -> Ring {
    let shows_owners = choices.is_none();
    let choice = |name: &str| choices?.iter().position(|choice| choice.label.get(Lang::En) == name);
    let Positions { params, before, after, .. } = setup;
    let (size, moved, current) = (params.layout.size, setup.moved_keys(), token_hashes(after));
    let degrees = |hash| angle(size, size.position_of(hash));
    let previous = token_hashes(before);
    let all = Vec::from_iter(VecSet::from_iter([previous.clone(), current.clone()].concat()));
    let arcs = |ends: &[u64], is_shown: &dyn Fn(u64) -> bool| {
        let pairs = ends.iter().zip(ends.iter().cycle().skip(1)).filter(|&(_, &end)| is_shown(end));
        // An arc cannot be a full circle.
        let gap = u16::from(ends.len() == 1);
        pairs
            .map(|(&start, &end)| ((degrees(start) + gap) % 360, degrees(end), tint(owner_at(after, end))))
            .collect()
    };
    let key_label = |key| {
        let (hash, name) = (after.position(key), setup.key_name(key));
        let label = if name.len() <= MAX_LABEL_LEN { name } else { size.position_of(hash).to_string() };
        let item = Item::chip(&label, tint(after.owner(key).filter(|_| shows_owners)));
        (degrees(hash), item.dashed(shows_owners && moved.contains(&key)).selects(choice(&label)))
    };
    let token_label = |&hash: &u64| {
        let stays = current.contains(&hash);
        let server = owner_at(if stays { after } else { before }, hash)?;
        let (name, position) = (setup.name(server), size.position_of(hash));
        let label = if position_in(&name, 'N') == Some(position) {
            name.clone()
        } else {
            format!("{name}\n{position}")
        };
        let item = Item::node(label, tint(stays.then_some(server))).selects(choice(&name));
        Some((degrees(hash), item.dashed(!stays || !previous.contains(&hash))))
    };
    let total = params.layout.key_count();
    let keys = setup.keys().filter(|_| all.len() + total <= MAX_LABELS).map(key_label);
    Ring {
        points: keys.chain(all.iter().filter(|_| all.len() <= MAX_LABELS).filter_map(token_label)).collect(),
        arcs: arcs(&current, &|_| shows_owners),
        solution_arcs: arcs(&all, &|end| owner_at(before, end) != owner_at(after, end)),
        solution: match setup.change {
            Some(_) if total > 0 => {
                let headline = text!(strings::MOVED_OF_ALL, count = moved.len(), total);
                Text::from_fn(&|lang| {
                    format!("{}\n{}", headline.get(lang), strings::WOULD_MOVE_CAPTION.get(lang))
                })
            }
            _ => text!(strings::POSITION_RANGE, last = size.0 - 1),
        },
    }
}

/// Breaks a long word into lines, since text wraps only at spaces.
fn break_word(word: &str) -> String {
    let chars = Vec::from_iter(word.chars());
    let parts = chars.split_inclusive(|&ch| ch == '-' && chars.len() > LINE_CHARS);
    Vec::from_iter(parts.flat_map(|part| part.chunks(LINE_CHARS)).map(String::from_iter)).join("\n")
}

fn table(setup: &Positions) -> Table {
    let Positions { params, before, after, .. } = setup;
    let (size, has_replicas) = (params.layout.size, params.replication_factor > 1);
    let chip = |key, is_new| {
        let name = match setup.is_named_by_position(key) {
            true => setup.key_name(key),
            false => {
                format!("{} ({})", break_word(&setup.key_name(key)), size.position_of(after.position(key)))
            }
        };
        Item::chip(name, tint(after.owner(key))).dashed(is_new)
    };
    let row = |server: NodeId| {
        let [old, new] = [before, after].map(|view| spans(size, view.placement(), view.members(), server));
        let share = match [&old, &new].map(|spans| span_percent(size, spans)) {
            [old, new] if old == new => format!("{new}%"),
            [old, new] => format!("{old}% → {new}%"),
        };
        let stored = setup.keys().filter(|&key| after.replicas(key).contains(&server));
        let (owned, copies): (Vec<_>, Vec<_>) = stored.partition(|&key| after.owner(key) == Some(server));
        let choice = (before.members().len() > 1).then_some(usize::from(server.number()));
        let mut cells = vec![
            vec![Item::node(setup.name(server), tint(Some(server))).dashed(new.is_empty()).selects(choice)],
            vec![Item::plain(format!("{}\n{share}", format_spans(&new)).trim_start())],
            owned.into_iter().map(|key| chip(key, before.owner(key) != Some(server))).collect(),
        ];
        let copies = copies.into_iter().map(|key| chip(key, !before.replicas(key).contains(&server)));
        cells.extend(has_replicas.then(|| copies.collect()));
        cells
    };
    let headings = [strings::NODE_HEADING, strings::RANGE_HEADING, strings::OWNED_HEADING];
    let headings = headings.into_iter().chain(has_replicas.then_some(strings::COPIES_HEADING));
    Table {
        headings: headings.map(|heading| text!(heading)).collect(),
        rows: VecSet::from_iter([before.members(), after.members()].concat()).into_iter().map(row).collect(),
    }
}
