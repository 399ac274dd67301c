//! The boxes of clients and replicas. A request takes two taps: *Read* or *Write* on a client, and then a replica.
//!
//! Between them, the selection is the client's index followed by [`READ`] or [`WRITE`]. To fetch a write from the axis,
//! it is the number of writes up to that one, followed by [`FETCH`].

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::{CLIENTS, Key, LOGGED_VERSIONS, Replica, Versions};

use super::history::{Recent, Verdict, write_count};
use crate::sessions::strings::setting::{self, Scenario};
use crate::sessions::strings::{self, command_name};
use crate::sessions::{KEY_IDS, World, query};

const READ: u32 = 0;
const WRITE: u32 = 1;
pub(super) const FETCH: u32 = 2;

pub(super) fn version_chip(key: Key, version: u32) -> Chip {
    Chip::new(version.to_string(), Tint::owner([0, 2, 3][key as usize]))
}

/// Returns `text` after the name of a node.
fn labeled(diagram: &Diagram<'_>, id: NodeId, text: &str) -> String {
    let name = diagram.name(id);
    fill!(strings::LABELED, diagram.lang(), name, text)
}

/// Returns the scenario's id and display name for a key.
pub(super) fn key_names(diagram: &Diagram<'_>, key: Key) -> (&'static str, &'static str) {
    let names =
        [strings::PHOTO, strings::ALBUM, strings::REPLY, strings::VISITORS, strings::HOME, strings::REPORT];
    let index = diagram.settings().read(setting::SCENARIO) as usize * Key::ALL.len() + key as usize;
    (KEY_IDS[index], diagram.localize(names[index]))
}

/// Returns whether a score describes `versions` completely, which it does in a game without reports.
pub(super) fn is_score(diagram: &Diagram<'_>, versions: Versions) -> bool {
    diagram.settings().read(setting::SCENARIO) == Scenario::Baseball && versions.get(Key::Z) == 0
}

/// Formats versions as a score, or else as a vector.
pub(super) fn versions_text(diagram: &Diagram<'_>, versions: Versions) -> String {
    match is_score(diagram, versions) {
        true => format!("{}-{}", versions.get(Key::X), versions.get(Key::Y)),
        false => versions.to_string(),
    }
}

fn keys_of(client: NodeId) -> impl Iterator<Item = Key> {
    Key::ALL.into_iter().filter(move |key| key.writer() == client)
}

/// Draws a client's box with its buttons and, if they leave `reserved` pixels of height, its vectors. Returns the
/// area that remains.
pub(super) fn draw_session(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    id: NodeId,
    reserved: f64,
) -> Rect {
    let (lang, index, client) = (diagram.lang(), query::index(id), query::client(world, id));
    let mut style = diagram.node_style(id, NodeShape::Box);
    style.icon = diagram.is_wide().then_some(Icon::User);
    let mut inside =
        if diagram.is_wide() { diagram.node(id, rect, &style) } else { diagram.data_box(id, rect, style) };
    let (buttons, count) =
        (inside.take_bottom((0.22 * inside.height).max(24.0)), 1 + keys_of(id).count().min(1));
    for (kind, text) in [(READ, strings::READ), (WRITE, strings::WRITE)].into_iter().take(count) {
        let selection = vec![index as u32, kind];
        let is_selected = diagram.selection() == selection;
        let select = Interaction::Select(if is_selected { Vec::new() } else { selection });
        // A frozen client can still be selected.
        let usable = if client.is_some() { Ok(()) } else { diagram.require_running(id) };
        let hotspot = usable.map(|()| Hotspot::new(labeled(diagram, id, text.get(lang)), select));
        let rect = buttons.column(kind as usize, count, 0.0);
        diagram
            .part("buttons", |diagram| diagram.button(Some(id), rect, text.get(lang), is_selected, hotspot));
    }
    if let Some(client) = client.filter(|_| inside.height >= 29.0 + reserved) {
        for (text, vector) in [(strings::WRITE_VECTOR, client.writes), (strings::READ_VECTOR, client.reads)] {
            let line = inside.take_bottom(15.0);
            if vector != Versions::default() {
                let text = fill!(text, lang, vector = versions_text(diagram, vector));
                diagram.widgets(id).first_fitting(line, &[&text], font::BODY.middle(), ColorToken::InkSoft);
            }
        }
    }
    inside
}

/// Draws a client with the result of its latest read.
pub(super) fn draw_client(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    id: NodeId,
    recent: &Recent,
) {
    let (lang, mut inside) = (diagram.lang(), draw_session(diagram, rect, world, id, 30.0));
    let Some(client) = query::client(world, id) else { return };
    let verdict = recent.verdicts[query::index(id)].map(Verdict::describe);
    let Some((result, (_, verdict, tint))) = client.result.zip(verdict) else {
        diagram.widgets(id).text(
            inside,
            strings::NO_READ.get(lang),
            font::BODY.middle(),
            ColorToken::InkSoft,
        );
        return;
    };
    let line = inside.take_bottom((0.35 * inside.height).max(15.0));
    if !diagram.is_masked("outcome") {
        let font = if diagram.is_wide() { font::BODY.bold() } else { font::CAPTION };
        diagram.widgets(id).text(line, verdict.get(lang), font.middle(), tint.text());
    }
    draw_result(diagram, inside, id, result);
}

fn draw_result(diagram: &mut Diagram<'_>, rect: Rect, id: NodeId, result: Versions) {
    if is_score(diagram, result) {
        let score = versions_text(diagram, result);
        diagram.widgets(id).value(rect, &score, 32.0, Anchor::Middle, ColorToken::Ink);
        return;
    }
    for key in Key::ALL {
        let cell = rect.centered(rect.width, 28.0).column(key as usize, Key::ALL.len(), 3.0);
        let mut chip = version_chip(key, result.get(key));
        let label = format!("{} {}", key_names(diagram, key).1, chip.label);
        if cell.width >= 60.0 && result.0.iter().all(|&version| version < 100) {
            chip.label = label;
        }
        diagram.widgets(id).named(key).chip(cell, &chip);
    }
}

/// Makes a replica fetch a write, or pull all writes if that one is too old to be logged.
fn fetch_hotspot(diagram: &Diagram<'_>, id: NodeId, key: Key, version: u32, newest: u32) -> Hotspot {
    let (key_id, name) = key_names(diagram, key);
    let is_logged = newest.saturating_sub(version) < LOGGED_VERSIONS;
    let fetch = format!("{}.{key_id}.{version}", command_name::FETCH);
    let action = Action::command(id, if is_logged { &fetch } else { command_name::SYNC });
    let text = fill!(strings::FETCH, diagram.lang(), key = name, version = version.to_string());
    Hotspot::new(labeled(diagram, id, &text), Interaction::Act(vec![action]))
}

/// Draws a replica with the number of writes that it lacks, or with the buttons for the selection.
pub(super) fn draw_lagging_replica(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    id: NodeId,
    recent: &Recent,
) {
    let (lang, style) = (diagram.lang(), diagram.node_style(id, NodeShape::Box));
    let inside = diagram.data_box(id, rect, NodeStyle { icon: Some(Icon::Cylinder), ..style });
    let received = query::replica(world, id).map(|replica| replica.received).unwrap_or_default();
    let chosen =
        recent.states.iter().find(|state| diagram.selection() == [write_count(state.versions), FETCH]);
    if let Some((key, version)) = chosen.and_then(|state| state.key.map(|key| (key, state.versions.get(key))))
        && version > received.get(key)
    {
        let hotspot = fetch_hotspot(diagram, id, key, version, recent.newest.get(key));
        diagram.button(Some(id), inside, strings::FETCH_HERE.get(lang), true, Ok(hotspot));
    } else if matches!(diagram.selection(), [_, READ | WRITE]) {
        // In a narrow box, two buttons need the padding too.
        let width = inside.width.max(rect.width.min(94.0));
        draw_targets(diagram, Rect::from_center(inside.center(), width, inside.height), id);
    } else {
        let text = match write_count(recent.newest).saturating_sub(write_count(received)) {
            0 => strings::UP_TO_DATE.get(lang).to_owned(),
            1 => strings::ONE_BEHIND.get(lang).to_owned(),
            count => fill!(strings::BEHIND, lang, count),
        };
        diagram.widgets(id).first_fitting(inside, &[&text], font::BODY.middle(), ColorToken::InkSoft);
    }
}

/// Draws a row of versions per key: applied, held back, or missing and ready to be fetched.
pub(super) fn draw_replica(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    id: NodeId,
    newest: Versions,
) {
    let (style, empty, is_wide) =
        (diagram.node_style(id, NodeShape::Box), Replica::default(), diagram.is_wide());
    let inside = if is_wide { diagram.node(id, rect, &style) } else { diagram.data_box(id, rect, style) };
    let replica = query::replica(world, id).unwrap_or(&empty);
    for key in Key::ALL {
        let (mut row, name) = (inside.row(key as usize, Key::ALL.len(), 0.0), key_names(diagram, key).1);
        let title = row.take_left(if is_wide { 64.0 } else { (row.width - 52.0).clamp(40.0, 52.0) });
        let with_letter = format!("{} {name}", strings::letter(&key));
        diagram.widgets(id).first_fitting(
            title,
            &[&with_letter, name][usize::from(!is_wide)..],
            if is_wide { font::BODY } else { font::CAPTION },
            ColorToken::Ink,
        );
        let (newest, received) = (newest.get(key), replica.received.get(key));
        let slots = ((row.width / (version_chip(key, newest).width() - 4.0).max(24.0)) as u32)
            .clamp(1, LOGGED_VERSIONS + 1);
        let first = received.min(newest.saturating_sub(slots - 1));
        for version in (first..=newest.max(received)).take(slots as usize) {
            let cell = row.column((version - first) as usize, slots as usize, 0.0);
            let mut chip = version_chip(key, version);
            if version == replica.applied.get(key) {
                chip.state = ChipState::Emphasized;
            } else if version > replica.applied.get(key) {
                if replica.log.iter().any(|write| (write.key, write.version) == (key, version)) {
                    chip.tint = Tint::Warn;
                } else {
                    chip.tint = Tint::Neutral;
                    chip.state = ChipState::Pending;
                    let hotspot = fetch_hotspot(diagram, id, key, version, newest);
                    diagram.hotspot(id, cell, hotspot);
                }
            }
            diagram
                .widgets(id)
                .named(key)
                .chip(cell.centered(cell.width - 3.0, (cell.height - 3.0).min(26.0)), &chip);
        }
    }
}

/// Draws the buttons that send the selected request to `replica`.
pub(super) fn draw_targets(diagram: &mut Diagram<'_>, mut rect: Rect, replica: NodeId) {
    let &[index, kind @ (READ | WRITE)] = diagram.selection() else { return };
    let (Some(&client), target) = (CLIENTS.get(index as usize), replica.to_string()) else { return };
    let buttons: Vec<_> = if kind == READ {
        vec![(
            diagram.localize(strings::READ_HERE),
            Action::command(client, &format!("{}.{target}", command_name::READ)),
        )]
    } else {
        let names = keys_of(client).map(|key| key_names(diagram, key));
        let write = |key_id| Action::command(client, &format!("{}.{target}.{key_id}", command_name::WRITE));
        names.map(|(key_id, name)| (name, write(key_id))).collect()
    };
    // On a phone, half of the width is too little for "visitors".
    let min_width = |text: &str| font::CAPTION.bold().width_of(text) + 6.0;
    let scale = rect.width / buttons.iter().map(|(text, _)| min_width(text)).sum::<f64>();
    for (text, action) in buttons {
        let hotspot = Hotspot::new(labeled(diagram, replica, text), Interaction::Act(vec![action]));
        diagram.button(Some(replica), rect.take_left(scale * min_width(text)), text, true, Ok(hotspot));
    }
}
