//! The statistics panel: how many keys the latest change moved, and which keys each server holds.

use std::cmp::Ordering;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::Phase;
use faultscope_protocol::ring::placement::Algorithm;

use super::appearance::{key_count, rejected_last_command};
use super::cluster::{Cluster, ServerLoad, tint};
use super::ownership::KeyOwners;
use super::parts::owned_by;
use crate::query::format_spans;
use crate::query::items_of;
use crate::strings::{self, property, setting};

/// The height of [`draw_summary`], in pixels.
pub(super) const SUMMARY_HEIGHT: f64 = 44.0;
const REMARK_HEIGHT: f64 = 16.0;
/// The smallest height of a line of chips, including its gap, in pixels.
const MIN_LINE_PITCH: f64 = 18.0;
const DELTA_WIDTH: f64 = 50.0;
/// The width of the three phases with their short names, in pixels.
const PHASES_WIDTH: f64 = 160.0;
const PHASES: [LocalizedText; 3] = [strings::PHASE_COPY, strings::PHASE_SWITCH, strings::PHASE_DELETE];

/// Draws the full panel in a tall rectangle.
pub(super) fn draw_beside(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, mut rect: Rect) {
    rect = rect.centered(rect.width, 480.0);
    draw_headline(cluster, diagram, rect.take_top(48.0));
    let mut lines = rect.take_top(if diagram.is_short() { 2.0 } else { 3.0 } * REMARK_HEIGHT + 4.0);
    for (remark, color) in remarks(cluster, diagram, lines.width) {
        let line = lines.take_top(REMARK_HEIGHT);
        diagram.part("remarks", |diagram| diagram.widgets(None).text(line, &remark, font::BODY, color));
    }
    draw_phases(cluster, diagram, rect.take_bottom(24.0));
    rect.take_bottom(8.0);
    let heading = rect.take_top(18.0);
    diagram.part("loads", |diagram| {
        let has_chips = draw_servers(cluster, diagram, rect);
        let title = diagram.localize(match has_chips || bars_count_replicas(cluster) {
            true if cluster.is_preview => strings::KEYS_WOULD_BE_STORED,
            true => strings::KEYS_STORED,
            false if cluster.is_changing() && cluster.counts_copies() => strings::KEYS_OWNED_OR_COPIED,
            false => strings::KEYS_OWNED,
        });
        diagram.widgets(None).text(heading, title, font::CAPTION.bold(), ColorToken::Quiet);
    });
}

/// Returns whether bars include secondary replicas. A load bound limits only the keys that a server owns.
fn bars_count_replicas(cluster: &Cluster<'_>) -> bool {
    cluster.shows_replicas() && cluster.load_bound().is_none()
}

pub(super) fn bar_loads(cluster: &Cluster<'_>) -> Vec<ServerLoad> {
    if bars_count_replicas(cluster) { cluster.stored_loads() } else { cluster.loads() }
}

/// Returns the number of columns of [`draw_counts`], and the height of a line in pixels. Custom names tend to be long, so
/// they get more room while two lines hold them.
fn count_grid(cluster: &Cluster<'_>, diagram: &Diagram<'_>, servers: usize) -> (usize, f64) {
    if cluster.has_custom_names(diagram) && servers <= 6 {
        (3, MIN_LINE_PITCH + 5.0)
    } else {
        let fitting = (diagram.area().width / count_width(cluster)) as usize;
        (fitting.min(if diagram.is_step_by_step() { servers } else { 4 }).clamp(3, 5), MIN_LINE_PITCH)
    }
}

/// Returns the width that a column of [`draw_counts`] needs, in pixels. It allows for a server with three quarters of the
/// keys, so that the columns stay while keys move.
pub(super) fn count_width(cluster: &Cluster<'_>) -> f64 {
    let name = cluster.params.server_name(NodeId::server(1));
    let count = format_thousands(u64::from(cluster.params.key_count()) * 3 / 4);
    font::CAPTION.width_of(&format!("{name}: {count}")) + 3.0
}

/// Returns the height that [`draw_below`] needs to show every server's key count, in pixels.
pub(super) fn min_height_below(cluster: &Cluster<'_>, diagram: &Diagram<'_>) -> f64 {
    let servers = cluster.loaded_servers().count();
    let (columns, pitch) = count_grid(cluster, diagram, servers);
    SUMMARY_HEIGHT + 1.0 + pitch * servers.div_ceil(columns) as f64
}

/// Draws the panel in a wide, low rectangle.
pub(super) fn draw_below(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, mut rect: Rect) {
    draw_summary(cluster, diagram, rect.take_top(SUMMARY_HEIGHT));
    let loads = bar_loads(cluster);
    // Two columns of custom names would leave no room for the bars.
    let columns = if cluster.has_custom_names(diagram) { 1 } else { 2 };
    diagram.part("loads", |diagram| {
        if rect.height >= 15.0 * loads.len().div_ceil(columns) as f64 {
            draw_servers(cluster, diagram, rect);
        } else {
            draw_counts(cluster, diagram, rect, &loads);
        }
    });
}

/// Draws each server's key count above a thin bar, with the effect of the latest change if that fits.
pub(super) fn draw_counts(
    cluster: &Cluster<'_>,
    diagram: &mut Diagram<'_>,
    rect: Rect,
    loads: &[ServerLoad],
) {
    let (columns, _) = count_grid(cluster, diagram, loads.len());
    let lines = loads.len().div_ceil(columns);
    let full = full_load(cluster, loads);
    for (index, load) in loads.iter().enumerate() {
        let line = rect.row(index / columns, lines, 0.0).centered(rect.width, MIN_LINE_PITCH);
        let mut cell = line.column(index % columns, columns, 3.0);
        let count = format!(
            "{}: {}",
            diagram.wording().value(&cluster.params.server_name(load.server)),
            format_thousands(load.held)
        );
        let with_delta = format!("{count} ({})", format_delta(load));
        // Beside a count that is not final, the difference would seem to have been applied.
        let is_final = load.held == load.assigned;
        let width =
            font::CAPTION.width_of(&diagram.with_custom_names(&with_delta, font::CAPTION, f64::INFINITY));
        let has_delta = is_final && load.gained != load.lost && width <= cell.width;
        let is_faulty = is_over_bound(cluster, diagram, load) || cluster.is_down(load.server);
        let color = if is_faulty { ColorToken::Danger } else { ColorToken::Ink };
        let bar = cell.take_bottom(4.0);
        owned_by(diagram, load.server, load.changes(), &mut |diagram| {
            let mut widgets = diagram.widgets(None).named(("count", load.server));
            widgets.text(cell, if has_delta { &with_delta } else { &count }, font::CAPTION, color);
            widgets.bar(bar, load.held as f64 / full, load.awaited as f64 / full, tint(load.server));
        });
    }
}

/// Returns the key count of a full bar. It covers both sides of a change, so that it is constant while keys move.
fn full_load(cluster: &Cluster<'_>, loads: &[ServerLoad]) -> f64 {
    let peak = |load: &ServerLoad| load.held.max(load.assigned + load.lost);
    loads.iter().map(peak).chain(cluster.load_bound()).max().unwrap_or(0).max(1) as f64
}

/// Formats the effect of the latest change on a server's key count.
fn format_delta(load: &ServerLoad) -> String {
    match load.gained.cmp(&load.lost) {
        Ordering::Greater => format!("+{}", format_thousands(load.gained - load.lost)),
        Ordering::Less => format!("−{}", format_thousands(load.lost - load.gained)),
        Ordering::Equal => "±0".to_owned(),
    }
}

fn is_over_bound(cluster: &Cluster<'_>, diagram: &Diagram<'_>, load: &ServerLoad) -> bool {
    cluster.load_bound().is_some_and(|bound| load.held > bound) && diagram.is_violated(property::WITHIN_BOUND)
}

/// Draws the headline and as many remarks as fit on one line.
pub(super) fn draw_summary(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let mut line = rect.take_bottom(REMARK_HEIGHT);
    draw_headline(cluster, diagram, rect);
    for (index, (remark, color)) in remarks(cluster, diagram, line.width).into_iter().enumerate() {
        if index == 0 || font::BODY.width_of(&remark) <= line.width {
            let width = diagram
                .part("remarks", |diagram| diagram.widgets(None).text(line, &remark, font::BODY, color));
            line.take_left(width + 10.0);
        }
    }
}

fn draw_headline(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let all = format_thousands(u64::from(cluster.params.key_count()));
    let has_one_key = cluster.params.key_count() == 1;
    let (figure, caption) = if cluster.has_change() {
        let doomed = cluster.table.keys.iter().filter(|key| cluster.would_lose(key)).count() as u64;
        let moved = cluster.table.moved() - if cluster.is_preview { cluster.lost_moves() } else { 0 };
        let moved = format_thousands(if doomed > 0 { doomed } else { moved });
        let caption = if doomed > 0 {
            if has_one_key { strings::WOULD_BE_LOST } else { strings::KEYS_WOULD_BE_LOST }
        } else if has_one_key || cluster.shows_replicas() {
            owner_caption(cluster)
        } else if cluster.is_preview {
            strings::KEYS_WOULD_MOVE
        } else if cluster.lost_moves() > 0 || cluster.missing_keys() > 0 {
            strings::KEYS_REASSIGNED
        } else if cluster.is_changing() {
            strings::KEYS_MOVE
        } else {
            finished_caption(cluster, diagram)
        };
        (
            fill!(strings::SOME_OF_ALL, diagram.lang(), count = moved, all),
            diagram.localize(caption).to_owned(),
        )
    } else {
        let count = cluster.members().len();
        let caption = match (has_one_key, count) {
            (true, 1) => strings::KEY_ON_ONE_SERVER,
            (true, _) => strings::KEY_ON_SERVERS,
            (false, 1) => strings::ON_ONE_SERVER,
            (false, _) => strings::ON_SERVERS,
        };
        let kept = format_thousands(u64::from(cluster.params.key_count()) - cluster.lost.len() as u64);
        let figure =
            if kept == all { all } else { fill!(strings::SOME_OF_ALL, diagram.lang(), count = kept, all) };
        (figure, fill!(caption, diagram.lang(), count))
    };
    diagram.widgets(None).headline(rect, &figure, &caption, Tint::Neutral);
}

/// Returns a caption that suits any number of keys, and does not deny that replicas move while their owner stays.
fn owner_caption(cluster: &Cluster<'_>) -> LocalizedText {
    match cluster.is_changing() {
        _ if cluster.is_preview => strings::WOULD_CHANGE_OWNER,
        true => strings::CHANGING_OWNER,
        false => strings::CHANGED_OWNER,
    }
}

/// Returns the caption of a finished change. With virtual nodes it names the change, which their slider replays, so
/// that the count is not taken for the slider's own effect.
fn finished_caption(cluster: &Cluster<'_>, diagram: &Diagram<'_>) -> LocalizedText {
    match cluster.ownership.members_after().len().cmp(&cluster.ownership.members_before().len()) {
        _ if cluster.params.virtual_nodes <= 1 || !diagram.accepts_gestures() => strings::KEYS_MOVED,
        Ordering::Greater => strings::MOVED_BY_JOIN,
        Ordering::Less => strings::MOVED_BY_REMOVAL,
        Ordering::Equal => strings::MOVED_BY_DRAG,
    }
}

/// Returns the remarks below the headline, most important first, for lines that are `width` pixels wide.
fn remarks(cluster: &Cluster<'_>, diagram: &Diagram<'_>, width: f64) -> Vec<(String, ColorToken)> {
    let mut remarks = Vec::new();
    let counted =
        |text: LocalizedText, count: u64| fill!(text, diagram.lang(), count = format_thousands(count));
    let fitting = |full, short, count| {
        Some(counted(full, count))
            .filter(|text| font::BODY.width_of(text) <= width)
            .unwrap_or_else(|| counted(short, count))
    };
    if let Some(lookup) = &cluster.lookup {
        let server = diagram.wording().value(&cluster.params.server_name(lookup.owner));
        let values = [("key", lookup.name.as_str()), ("server", &server)];
        if lookup.is_violation {
            let key = strings::key_in_text(&lookup.name);
            remarks.push((fill!(strings::TOO_FEW_REPLICAS, diagram.lang(), key), ColorToken::Danger));
        } else if !diagram.settings().read(setting::LOOK_UP).is_empty() {
            remarks.push((strings::BELONGS_TO.fill(diagram.lang(), &values), ColorToken::Accent));
        }
    }
    if let Some(node) =
        cluster.world.servers().find(|it| !cluster.is_preview && cluster.awaits_removal(it.id))
    {
        let server = diagram.wording().value(&cluster.params.server_name(node.id));
        remarks.push((fill!(strings::REMOVAL_PENDING, diagram.lang(), server), ColorToken::Ink));
    }
    remarks.extend(request_remark(cluster, diagram));
    if let Some(bound) = cluster.load_bound() {
        remarks.push((
            fill!(strings::LOAD_BOUND, diagram.lang(), keys = key_count(bound, diagram.lang())),
            ColorToken::Ink,
        ));
    }
    let missing = cluster.missing_or_lost_keys();
    if missing > 0 {
        remarks
            .push((fitting(strings::MISSING_KEYS, strings::MISSING_KEYS_SHORT, missing), ColorToken::Danger));
    }
    let needless = cluster.needless_moves();
    if needless > 0 {
        let is_violation = diagram.is_violated(property::ONLY_WHAT_MUST);
        let color = if is_violation { ColorToken::Danger } else { ColorToken::InkSoft };
        remarks.push((counted(strings::NEEDLESS_MOVES, needless), color));
    }
    if let Some(copied) = cluster.copied_replicas() {
        let awaited: u64 = cluster.stored_loads().iter().map(|load| load.awaited).sum();
        let remark = if !cluster.has_change() {
            counted(strings::REPLICAS_PER_KEY, u64::from(cluster.params.replication_factor))
        } else if cluster.is_preview || (cluster.is_changing() && awaited > 0) {
            counted(strings::REPLICAS_TO_COPY, awaited)
        } else {
            counted(strings::REPLICAS_COPIED, copied)
        };
        remarks.push((remark, ColorToken::Ink));
    }
    let has_virtual_nodes = cluster.params.algorithm.has_virtual_nodes() && cluster.params.virtual_nodes > 1;
    // Virtual nodes even out the shares of the ring, which the counts of a dozen keys cannot show.
    if has_virtual_nodes && cluster.has_few_keys() && cluster.members().len() > 1 {
        let (low, high) = cluster.share_range_percent();
        remarks.push((fill!(strings::RING_SHARES, diagram.lang(), low, high), ColorToken::Ink));
        remarks.push((diagram.localize(strings::FEW_KEYS).to_owned(), ColorToken::InkSoft));
    }
    // This count changes with the membership, so it takes precedence over the comparison when space is short.
    if cluster.params.algorithm == Algorithm::FixedTotal {
        let count = cluster.placement().points().len() / cluster.placement().nodes().len().max(1);
        remarks.push((counted(strings::VIRTUAL_NODES_EACH, count as u64), ColorToken::InkSoft));
    }
    let is_resized = cluster.ownership.members_before() != cluster.ownership.members_after();
    // The comparison counts owners, but would be read against the number of copied replicas.
    if is_resized
        && !cluster.shows_replicas()
        && cluster.params.algorithm.copies_first()
        && !diagram.is_hidden("modulo")
    {
        let moved = cluster.ownership.keys_under_mod_n(cluster.params).moved();
        remarks.push((fitting(strings::MOD_N_WOULD_MOVE, strings::MOD_N_MOVES, moved), ColorToken::InkSoft));
    }
    if has_virtual_nodes {
        let count = u64::from(cluster.params.virtual_nodes);
        remarks.push((counted(strings::VIRTUAL_NODES_EACH, count), ColorToken::InkSoft));
    }
    // A dot has only its owner's colour, so nothing else would show that there are copies.
    if !cluster.has_few_keys() && cluster.params.replication_factor > 1 {
        let count = u64::from(cluster.params.replication_factor);
        remarks.push((counted(strings::REPLICAS_PER_KEY, count), ColorToken::InkSoft));
    }
    remarks
}

/// Returns what became of recent requests: a rejection, the replicas of the key that the user wrote, or the share of
/// the reads that went to the owner of a hot key. A small ring has no room to say so beside its servers.
fn request_remark(cluster: &Cluster<'_>, diagram: &Diagram<'_>) -> Option<(String, ColorToken)> {
    let name = |server| diagram.wording().value(&cluster.params.server_name(server));
    if let Some(node) = cluster.world.servers().find(|&node| rejected_last_command(node)) {
        return Some((
            fill!(strings::REQUEST_REJECTED, diagram.lang(), server = name(node.id)),
            ColorToken::Danger,
        ));
    }
    if let Some(key) = cluster.history.written_key {
        let mut replicas = Vec::new();
        for &server in cluster.view.replicas(key).iter().filter(|&&server| !cluster.is_down(server)) {
            let item = cluster.world.node(server).and_then(items_of).and_then(|items| items.get(&key));
            let written = item.filter(|item| !strings::is_preloaded(item));
            replicas
                .extend(written.map(|item| format!("{}: {}", name(server), format_thousands(item.value))));
        }
        return (!replicas.is_empty()).then(|| {
            (
                fill!(
                    strings::KEY_REPLICAS,
                    diagram.lang(),
                    key = strings::key_in_text(&cluster.params.key_name(key)),
                    replicas = replicas.join(" · ")
                ),
                ColorToken::Ink,
            )
        });
    }
    let owners = &cluster.history.read_owners;
    let is_hot = diagram.settings().read(setting::READS) == setting::Reads::Hot && owners.len() > 1;
    let owner = cluster.lookup.as_ref().filter(|_| is_hot)?.owner;
    // Reads are counted when they are issued, so they are the owner's load only if they can reach it.
    let reaches = |client| cluster.is_running(client) && !cluster.world.is_partitioned(client, owner);
    if !cluster.is_running(owner) || !cluster.world.clients().any(|client| reaches(client.id)) {
        return None;
    }
    let count = owners.iter().filter(|&&server| server == owner).count();
    Some((
        fill!(strings::RECENT_READS, diagram.lang(), server = name(owner), count, all = owners.len()),
        ColorToken::Ink,
    ))
}

/// Returns the index of the phase of rebalancing, which is 3 after the last, or `None` if reads switch at once.
fn current_phase(cluster: &Cluster<'_>) -> Option<usize> {
    match cluster.view.change().map(|change| change.phase) {
        _ if cluster.is_preview || !cluster.has_change() || !cluster.params.algorithm.copies_first() => None,
        Some(Phase::Move) => None,
        Some(Phase::Copy) => Some(0),
        Some(Phase::Switch) => Some(1),
        None if cluster.has_old_copies() => Some(2),
        None => Some(3),
    }
}

/// Draws the phases beside the headline below a ring's `bounds`, or else names the current one in a free corner.
pub(super) fn draw_compact_phases(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, bounds: Rect) {
    let strip = Rect::new(bounds.right() - PHASES_WIDTH, bounds.bottom() + 2.0, PHASES_WIDTH, 24.0);
    if cluster.has_few_keys() && diagram.is_free(strip) {
        return draw_phases(cluster, diagram, strip);
    }
    let Some(current) = current_phase(cluster).filter(|&current| current < PHASES.len()) else { return };
    let (name, font) = (diagram.localize(PHASES[current]), font::CAPTION.bold());
    let number = fill!(strings::PHASE_NUMBER, diagram.lang(), number = current + 1);
    let width = font.width_of(name).max(font::CAPTION.width_of(&number));
    let mut rect = Rect { width: width + 2.0, height: 28.0, ..bounds };
    if diagram.is_free(rect) {
        diagram.part("phases", |diagram| {
            let mut widgets = diagram.widgets(None);
            widgets.text(rect.take_top(14.0), name, font, ColorToken::Accent);
            widgets.text(rect, &number, font::CAPTION, ColorToken::Quiet);
        });
    }
}

/// Draws the phases of rebalancing, unless reads switch at once.
pub(super) fn draw_phases(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    if let Some(current) = current_phase(cluster) {
        draw_phase_bar(diagram, rect, current);
    }
}

/// Draws the three phases of a move. `current` is 3 after the last.
pub(crate) fn draw_phase_bar(diagram: &mut Diagram<'_>, rect: Rect, current: usize) {
    let names = match rect.width >= 250.0 {
        true => PHASES,
        false => [strings::PHASE_COPY_SHORT, strings::PHASE_SWITCH_SHORT, strings::PHASE_DELETE_SHORT],
    };
    let names = names.map(|name| diagram.localize(name));
    diagram.widgets(None).phases(rect, &names, Some(current));
}

/// Draws one row per server, with named keys if they fit and otherwise with bars. Returns whether they fit.
fn draw_servers(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, rect: Rect) -> bool {
    let has_chips = cluster.has_few_keys() && draw_key_rows(cluster, diagram, rect, &cluster.stored_loads());
    if !has_chips {
        draw_bars(cluster, diagram, rect, &bar_loads(cluster));
    }
    has_chips
}

/// Returns a chip for each key that a server stores, awaits or has just handed off.
fn stored_chips(cluster: &Cluster<'_>, server: NodeId) -> Vec<Chip> {
    let chip = |key: &KeyOwners| {
        let state = match (cluster.copy_state(server, key), cluster.ownership.is_replica(server, key.key)) {
            (state, _) if cluster.is_preview || cluster.lost.contains(&key.key) => state?,
            (Some(ChipState::Stored), (false, true)) => ChipState::Emphasized,
            (None, (false, true)) if cluster.is_changing() => ChipState::Pending,
            (None, (true, false)) => ChipState::Absent,
            (state, _) => state?,
        };
        // A secondary replica keeps the colour of its owner.
        let is_owner = [key.before, key.after].contains(&server);
        let owner = if is_owner { server } else { cluster.serving(key.before, key.after) };
        Some(Chip::new(cluster.params.key_name(key.key), tint(owner)).with_state(state))
    };
    cluster.table.keys.iter().filter_map(chip).collect()
}

/// Returns the width of the column of names. Custom names are abbreviated to `max_width` pixels.
fn name_width(cluster: &Cluster<'_>, diagram: &Diagram<'_>, loads: &[ServerLoad], max_width: f64) -> f64 {
    let font = font::BODY.bold();
    let width = |load: &ServerLoad| {
        let name = diagram.wording().value(&cluster.params.server_name(load.server));
        font.width_of(&diagram.with_custom_names(&name, font, max_width))
    };
    loads.iter().map(width).fold(0.0, f64::max) + 6.0
}

/// Draws a server's name and the effect of the latest change at the ends of `row`, and returns the rest.
fn draw_row_ends(
    cluster: &Cluster<'_>,
    diagram: &mut Diagram<'_>,
    mut row: Rect,
    load: &ServerLoad,
    width: f64,
) -> Rect {
    let wording = diagram.wording();
    let color = if cluster.is_down(load.server) { ColorToken::Danger } else { ColorToken::Ink };
    let mut widgets = diagram.widgets(None).named(("row", load.server));
    widgets.text(
        row.take_left(width),
        &wording.value(&cluster.params.server_name(load.server)),
        font::BODY.bold(),
        color,
    );
    let delta = if cluster.has_change() { format_delta(load) } else { String::new() };
    let is_unchanged = load.gained == load.lost;
    let (font, color) =
        if is_unchanged { (font::BODY, ColorToken::Quiet) } else { (font::TITLE, ColorToken::Ink) };
    widgets.text(row.take_right(delta_width(cluster)), &delta, font.end(), color);
    row
}

fn delta_width(cluster: &Cluster<'_>) -> f64 {
    if cluster.has_few_keys() { 0.5 * DELTA_WIDTH } else { DELTA_WIDTH }
}

/// Returns whether each server's row states its share of the ring.
fn shows_shares(cluster: &Cluster<'_>, diagram: &Diagram<'_>) -> bool {
    cluster.shows_positions(diagram) || !cluster.params.layout.tokens.is_empty()
}

fn draw_key_rows(
    cluster: &Cluster<'_>,
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    loads: &[ServerLoad],
) -> bool {
    let rows: Vec<Vec<Chip>> = loads.iter().map(|load| stored_chips(cluster, load.server)).collect();
    let name_width = name_width(cluster, diagram, loads, rect.width / 3.0);
    let chip_width =
        rows.iter().flatten().map(|chip| font::CAPTION.width_of(&chip.label)).fold(Chip::HEIGHT, f64::max);
    let fitting = ((rect.width - name_width - delta_width(cluster) + 3.0) / (chip_width + 4.0)) as usize;
    let columns = if rect.height > rect.width / 2.0 { fitting.clamp(1, 3) } else { fitting.clamp(1, 6) };
    let lines_of = |chips: &Vec<Chip>| chips.len().div_ceil(columns).max(1);
    let lines = rows.iter().map(lines_of).sum::<usize>() as f64;
    let pitch = (rect.height / lines).min(26.0);
    if pitch < MIN_LINE_PITCH {
        return false;
    }
    let padding = ((rect.height - lines * pitch) / loads.len() as f64).min(26.0);
    for (load, chips) in loads.iter().zip(&rows) {
        let outer = rect.take_top(lines_of(chips) as f64 * pitch + padding);
        if padding >= 8.0 {
            let rule = Style::stroke(ColorToken::Hair, 1.0);
            diagram.widgets(None).pen().line(outer.at(0.0, 0.0), outer.at(1.0, 0.0), rule);
        }
        let has_spans = shows_shares(cluster, diagram) && padding >= 18.0;
        let above = Rect { height: padding / 2.0 + if has_spans { 7.0 } else { 0.0 }, ..outer };
        let first = Rect { y: above.bottom(), height: pitch, ..outer };
        owned_by(diagram, load.server, load.changes(), &mut |diagram| {
            let line = draw_row_ends(cluster, diagram, first, load, name_width).inset(0.0, 1.5);
            for (index, chip) in chips.iter().enumerate() {
                let line = Rect { y: line.y + (index / columns) as f64 * pitch, ..line };
                diagram
                    .widgets(None)
                    .named(load.server)
                    .chip(line.column(index % columns, columns, 3.0), chip);
            }
        });
        if has_spans
            && let spans @ [_, ..] = &cluster.spans(load.server)[..]
            && let Some(percent) = cluster.share_percent(load.server)
        {
            let mut widgets = diagram.widgets(None).named(("span", load.server));
            widgets.first_fitting(
                above,
                &[&format!("{} · {percent}%", format_spans(spans)), &format!("{percent}%")],
                font::CAPTION.end(),
                ColorToken::InkSoft,
            );
        }
    }
    true
}

fn draw_bars(cluster: &Cluster<'_>, diagram: &mut Diagram<'_>, rect: Rect, loads: &[ServerLoad]) {
    let columns = if rect.height < 16.0 * loads.len() as f64 && rect.width >= 300.0 { 2 } else { 1 };
    let lines = loads.len().div_ceil(columns).max(1);
    let rect = Rect { height: rect.height.min(42.0 * lines as f64), ..rect };
    if rect.height < 7.0 * lines as f64 {
        return;
    }
    let bound = cluster.load_bound();
    let full = full_load(cluster, loads);
    let name_width = name_width(cluster, diagram, loads, rect.width / 3.0);
    // A few keys can be counted on the ring, so the share says more than a bar.
    let has_shares = cluster.has_few_keys() && bound.is_none() && shows_shares(cluster, diagram);
    for (index, load) in loads.iter().enumerate() {
        let row = rect.column(index / lines, columns, 14.0).row(index % lines, lines, 0.0);
        owned_by(diagram, load.server, load.changes(), &mut |diagram| {
            let mut track = draw_row_ends(cluster, diagram, row, load, name_width);
            let is_over = is_over_bound(cluster, diagram, load);
            let mut widgets = diagram.widgets(None).named(("load", load.server));
            let color = if is_over { ColorToken::Danger } else { ColorToken::InkSoft };
            widgets.text(track.take_right(38.0), &format_thousands(load.held), font::BODY.end(), color);
            if has_shares {
                let percent = cluster.share_percent(load.server).unwrap_or(0);
                widgets.first_fitting(track, &[&format!("{percent}%")], font::CAPTION, color);
                return;
            }
            let bar = track.centered(track.width, (track.height - 4.0).min(14.0));
            let (held, awaited) = (load.held as f64 / full, load.awaited as f64 / full);
            widgets.bar(bar, held, awaited, tint(load.server));
            if cluster.is_down(load.server) && load.held > 0 {
                widgets.pen().rect(Rect { width: bar.width * held, ..bar }, 2.0, Style::down());
            }
            if let Some(bound) = bound {
                widgets.marker(bar, bar.at(bound as f64 / full, 0.0).x, color);
            }
            if is_over {
                widgets.badge(bar.at(0.85 * held, 0.5), Icon::Cross, ColorToken::Danger);
            }
        });
    }
}
