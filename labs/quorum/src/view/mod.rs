//! The view, whose diagram shows a row of replicas between the clients, with outlines around the latest write
//! quorum and read quorum. Each version has its own colour, so stale replicas stand out.

mod appearance;
mod client;
mod fields;
mod history;
mod merkle_tree;

use faultscope_lab::prelude::*;
use faultscope_lab::units::format_signed;
use faultscope_protocol::quorum::{
    Command, Message, Params, Quorum, Record, Records, Rule, Version, dominates,
};

use self::appearance::{client_appearance, replica_appearance};
use self::history::{QuorumHistory, QuorumSet};
use super::model::QuorumModel;
use super::query::{self, Store, storage};
use super::strings::{self, command, format_items, format_value, setting};
use super::{MAX_VALUE, Node, World};

/// The height of a quorum outline's label, in pixels.
const LABEL_HEIGHT: f64 = 18.0;
/// The number of keys from which anti-entropy is drawn as a Merkle tree.
const MIN_TREE_KEYS: u8 = 3;

impl LabView for QuorumModel {
    type History = QuorumHistory;

    const FORMATTERS: Formatters<Quorum> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Quorum> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["write-quorum", "read-quorum", "overlap"];
    const EXTRAS: &'static [Extra] = &[("c2", &["read", "traffic", "clients"])];
    const ANSWER_PARTS: &'static [&'static str] = &["formula"];
    const EPOCH_LABEL: fn(u64) -> String = epoch_label;

    /// Returns whether the quorums must `overlap`, the number of `held` messages, and figures of the first key: the `holders`
    /// of its last acknowledged write or a newer one and, under each client's id, its `silent` replicas, the number of running
    /// servers that it `reaches`, and whether they suffice for R and for W.
    fn summary(&self, world: World<'_>, history: &QuorumHistory, _: &Settings) -> Map<String, Value> {
        let Some(params) = world.params() else { return Map::new() };
        let holders = history.acknowledged.get(&1).map(|written| {
            let holds = |(store, hints): (&Store, &query::Hints)| {
                let hinted = hints.iter().filter(|((_, key), _)| *key == 1).map(|(_, records)| records);
                hinted.chain(store.get(&1)).any(|records| dominates(records, written))
            };
            Vec::from_iter(
                world.servers().filter(|&node| storage(node).is_some_and(holds)).map(|node| node.id),
            )
        });
        let repaired: Vec<NodeId> =
            holders.iter().flatten().copied().filter(|id| history.repaired.contains(id)).collect();
        let held =
            world.active_faults().iter().filter(|it| matches!(it, ActiveFault::Held(_))).count() as u64;
        let overlap = params.read_quorum + params.write_quorum > params.replicas;
        let mut summary = merge_fields([
            json!({ "overlap": overlap, "held": held, "holders": holders, "repaired": repaired }),
        ]);
        for client in world.clients() {
            summary.insert(client.id.to_string(), client_figures(world, params, client.id));
        }
        summary
    }

    /// Names a client, or a server by whether it replicates any key of the workload.
    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let Some(params) = world.params() else { return String::new() };
        let is_replica = (1..=params.keys).any(|key| query::replicas(world, key).any(|id| id == node.id));
        let name = match is_replica {
            _ if node.id.is_client() => strings::CLIENT,
            true => strings::REPLICA,
            false if params.is_enabled(Rule::OwnReplicas) => strings::SERVER,
            false => strings::FALLBACK,
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        match node.machine() {
            Some(Quorum::Client(client)) => client_appearance(client, wording.lang),
            _ => replica_appearance(world, node, wording.lang),
        }
    }

    fn draw(&self, world: World<'_>, history: &QuorumHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return };
        let mut area = diagram.area();
        let has_tree = params.keys >= MIN_TREE_KEYS;
        let is_wide = diagram.is_wide();
        let client_height = (area.height * 0.19).clamp(62.0, 96.0);
        let top = area.take_top(client_height);
        let mut bottom =
            area.take_bottom(if has_tree { (area.height * 0.33).min(130.0) } else { client_height });
        let mut clients: Vec<NodeId> = world.clients().map(|node| node.id).collect();
        let lower = clients.split_off(if has_tree { clients.len() } else { clients.len().min(1) });
        if is_wide {
            draw_formula(diagram, params, bottom.take_left(bottom.width * 0.34).inset(8.0, 4.0));
        } else if !has_tree {
            draw_formula(diagram, params, bottom.take_left(if lower.len() < 2 { 92.0 } else { 0.0 }));
        }
        if has_tree {
            // Hashes travel between the replicas and the tree.
            bottom.take_top(if diagram.is_short() { 22.0 } else { 0.0 });
            merkle_tree::draw(world, history.comparison.as_ref(), diagram, bottom);
        }
        // The upper client sits left of centre, as the lower ones sit right of it.
        let top = if is_wide && !has_tree { Rect { width: top.width * 0.72, ..top } } else { top };
        for (row, ids) in [(top, &clients), (bottom, &lower)] {
            for (index, &id) in ids.iter().enumerate() {
                let rect = row.column(index, ids.len(), 6.0).centered(410.0, row.height);
                client::draw(world, history, diagram, id, rect);
            }
        }
        let height = (area.height - 2.0 * LABEL_HEIGHT - 0.3 * area.height)
            .max(if params.keys > 1 { 116.0 } else { 98.0 })
            .min(150.0);
        draw_replicas(world, history, diagram, area.centered(area.width - 12.0, height));
    }

    /// Styles a message. A write's version query and routine anti-entropy are drawn as background traffic.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let (from, to) = (sent.from, sent.to);
        let is_read = |op: u64| match world
            .node(if from.is_client() { from } else { to })
            .and_then(Node::machine)
        {
            Some(Quorum::Client(client)) => {
                client.call.iter().any(|call| call.op == op && matches!(call.command, Command::Read { .. }))
                    || client.reads.iter().any(|read| read.op == op)
            }
            _ => false,
        };
        let name = MessageStyle::labeled(faultscope_core::Message::name(sent.body));
        let labeled = |text: LocalizedText| MessageStyle::labeled(text.get(wording.lang));
        let carrying = |style: MessageStyle, records: &Records| {
            let mut chip = value_chip(records);
            // A timestamp decides whether the value is kept, and cannot be guessed from the order of events.
            if is_timestamp(epoch_number(newest_epoch(records))) {
                chip.label = format!("{} · {}", chip.label, epoch_label(newest_epoch(records)));
            }
            style.with_payload(chip)
        };
        let has_tree = world.params().is_some_and(|params| params.keys >= MIN_TREE_KEYS);
        match sent.body {
            Message::Get { op, .. } | Message::Found { op, .. } if !is_read(*op) => {
                MessageStyle::background()
            }
            Message::Hash { .. } if !has_tree => MessageStyle::background(),
            Message::Get { key, .. } => name.with_payload(Chip::new(format!("k{key}?"), Tint::Neutral)),
            Message::Hash { branch, .. } => name.with_payload(Chip::new(branch.to_string(), Tint::Neutral)),
            Message::Stored { .. } => labeled(strings::ACK),
            Message::Taken { .. } => MessageStyle::background(),
            Message::Found { records, .. } => carrying(MessageStyle::default(), records),
            Message::Put { records, .. } if records.iter().all(|record| record.items.is_empty()) => {
                labeled(strings::DELETION)
            }
            Message::Put { records, .. }
            | Message::Repair { records, .. }
            | Message::Handoff { records, .. }
            | Message::Sync { records, .. } => carrying(name, records),
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let client = |number| world.node(NodeId::client(number)).map(|node| node.id);
        // A value above every stored or pending one makes the new write distinguishable.
        let stored = world.servers().filter_map(|node| storage(node)?.0.get(&1)).flatten();
        let pending = world.pending_commands().filter_map(|(_, command)| match *command.body {
            Command::Write { key: 1, value } => Some(value),
            _ => None,
        });
        let values = stored.flat_map(|record| &record.items).copied().chain(pending);
        let highest = values.max().map_or(0, u64::from);
        let sizes = 1..=u64::from(settings.read(setting::REPLICAS));
        vec![
            Control::command(
                "write",
                strings::SEND_WRITE,
                &world,
                client(1),
                &format!("write.1.{}", highest % MAX_VALUE + 1),
            ),
            Control::command("read", strings::SEND_READ, &world, client(2).or(client(1)), "read.1"),
            Control::slider(
                "write-quorum",
                strings::WRITE_QUORUM_SIZE,
                setting::WRITE_QUORUM.key,
                sizes.clone(),
            ),
            Control::slider("read-quorum", strings::READ_QUORUM_SIZE, setting::READ_QUORUM.key, sizes),
            Control::heal(&world),
        ]
    }

    /// Returns the colour index of the newest version on any server.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let stores = world.servers().filter_map(storage).map(|(store, _)| store);
        stores.flat_map(Store::values).map(newest_epoch).max_by_key(|epoch| epoch.cast_signed()).unwrap_or(0)
    }
}

/// Returns figures of the servers that would answer a client's request for the first key. A sloppy quorum asks one fallback
/// for each silent replica.
fn client_figures(world: World<'_>, params: &Params, client: NodeId) -> Value {
    let answers = |&id: &NodeId| {
        world.node(id).is_some_and(|node| node.status == Status::Up) && world.is_connected(client, id)
    };
    let silent = Vec::from_iter(query::replicas(world, 1).filter(|id| !answers(id)));
    let asked =
        usize::from(params.replicas) + if params.is_enabled(Rule::OwnReplicas) { 0 } else { silent.len() };
    let count = params.preference_list(1, &world.config().servers).take(asked).filter(answers).count() as u64;
    let [has_r, has_w] = [params.read_quorum, params.write_quorum].map(|size| count >= u64::from(size));
    json!({ "reaches": count, "has_r": has_r, "has_w": has_w, "silent": silent })
}

/// Draws R + W against N, unless that would answer an open question.
fn draw_formula(diagram: &mut Diagram<'_>, params: &Params, rect: Rect) {
    if diagram.is_masked("formula") {
        return;
    }
    let Params { read_quorum: r, write_quorum: w, replicas: n, .. } = *params;
    let must_overlap = r + w > n;
    let sign = if must_overlap { ">" } else { "≤" };
    let meaning = diagram.localize(match must_overlap {
        true if params.is_enabled(Rule::OwnReplicas) => strings::MUST_OVERLAP,
        true => strings::FALLBACKS_MAY_MISS,
        false => strings::MAY_NOT_OVERLAP,
    });
    let can_wrap = rect.height >= 62.0;
    let fits = rect.width >= 150.0 && (can_wrap || font::CAPTION.width_of(meaning) <= rect.width - 6.0);
    let caption = match fits {
        true => meaning.to_owned(),
        false if must_overlap && !params.is_enabled(Rule::OwnReplicas) => {
            diagram.localize(strings::FALLBACKS_MAY_MISS_SHORT).to_owned()
        }
        false => format!("R + W {sign} N"),
    };
    let tint = if must_overlap && params.is_enabled(Rule::OwnReplicas) { Tint::Neutral } else { Tint::Warn };
    let rect = rect.centered(rect.width - 6.0, 66.0);
    diagram.widgets(None).headline(rect, &format!("{r} + {w} {sign} {n}"), &caption, tint);
}

fn draw_replicas(world: World<'_>, history: &QuorumHistory, diagram: &mut Diagram<'_>, row: Rect) {
    let count = world.servers().len();
    let gap = (row.width / count as f64 * 0.16).clamp(5.0, 30.0);
    let row = row.centered(count as f64 * 190.0, row.height);
    let rects: Vec<(NodeId, Rect)> =
        world.servers().enumerate().map(|(index, node)| (node.id, row.column(index, count, gap))).collect();
    // The gap between neighbours is too narrow for a message, so it passes below them.
    for (&(left, left_rect), &(right, right_rect)) in rects.iter().zip(rects.iter().skip(1)) {
        let (start, end, reach) = (left_rect.at(0.5, 1.0), right_rect.at(0.5, 1.0), Point::new(0.0, 34.0));
        diagram.route(left, right, [start, start + reach, end + reach, end]);
    }
    let (write, read) = (history.write.as_ref(), history.read.as_ref());
    let contains = |quorum: Option<&QuorumSet>, id| quorum.is_some_and(|quorum| quorum.members.contains(&id));
    let Some(params) = world.params() else { return };
    let is_complete = |quorum: Option<&QuorumSet>, size: u8| {
        quorum.is_some_and(|quorum| quorum.members.len() >= usize::from(size))
    };
    let are_complete = is_complete(write, params.write_quorum) && is_complete(read, params.read_quorum);
    let is_in_both = |id| are_complete && contains(write, id) && contains(read, id);
    let is_disjoint = are_complete && !rects.iter().any(|&(id, _)| is_in_both(id));
    let margin = (gap / 2.0 - 1.0).min(9.0);
    let lang = diagram.lang();
    // Servers are called a quorum only once there are enough of them.
    let labels = |quorum: &QuorumSet, letter: &str, size: u8, [complete, partial]: [LocalizedText; 2]| {
        let count = quorum.members.len();
        match count < usize::from(size) {
            true => [fill!(partial, lang, count, size), format!("{count}/{size}")],
            false => [fill!(complete, lang, count, size), format!("{letter} = {size}")],
        }
    };
    if let Some(write) = write {
        let labels = labels(write, "W", params.write_quorum, [strings::WRITE_QUORUM, strings::PARTIAL_WRITE]);
        let tint = Tint::Epoch(write.epoch);
        diagram.part("write-quorum", |diagram| draw_quorum(diagram, write, &rects, margin, &labels, tint));
    }
    if let Some(read) = read {
        let text = if is_disjoint { strings::NO_OVERLAP } else { strings::READ_QUORUM };
        let labels = labels(read, "R", params.read_quorum, [text, strings::PARTIAL_READ]);
        let tint = if is_disjoint { Tint::Danger } else { Tint::Neutral };
        diagram.part("read-quorum", |diagram| draw_quorum(diagram, read, &rects, margin, &labels, tint));
    }
    for (node, &(id, rect)) in world.servers().zip(&rects) {
        let mut style = diagram.node_style(id, NodeShape::Cylinder);
        if let Some(write) = write.filter(|_| is_in_both(id)) {
            let fill = Style::fill(Tint::Epoch(write.epoch).fill());
            diagram.part("overlap", |diagram| {
                diagram.widgets(None).behind().pen().rect(rect.inflated(margin - 1.0), 8.0, fill);
            });
            diagram.localize(strings::IN_BOTH).clone_into(&mut style.status);
            style.status_tint = Tint::Ok;
        }
        if rect.width < 96.0 {
            style.name.clear();
        }
        let content = diagram.node(id, rect, &style);
        draw_store(diagram, node, content);
    }
}

/// Draws one labelled outline around the members, and joins them to the client. It passes above the other servers for a
/// write, and below them for a read.
fn draw_quorum(
    diagram: &mut Diagram<'_>,
    quorum: &QuorumSet,
    rects: &[(NodeId, Rect)],
    margin: f64,
    labels: &[String; 2],
    tint: Tint,
) {
    // Waiting messages need the room, and each client's tally also shows its quorum.
    if diagram.is_step_by_step() && !diagram.is_wide() {
        return;
    }
    let wording = diagram.wording();
    let is_write = quorum.epoch > 0;
    let color = if tint == Tint::Neutral { ColorToken::InkSoft } else { tint.stroke() };
    let runs = rects.split(|(id, _)| !quorum.members.contains(id));
    let runs = runs.filter_map(|run| run.iter().map(|(_, rect)| rect.inflated(margin)).reduce(Rect::union));
    let Some(span) = runs.clone().reduce(Rect::union) else { return };
    let has_gaps = runs.clone().count() > 1;
    // The band that holds the label joins the runs of adjacent members.
    let (near, far, y) = if is_write { (0.0, 1.0, span.y - LABEL_HEIGHT) } else { (1.0, 0.0, span.bottom()) };
    let band = Rect { y, height: LABEL_HEIGHT, ..span };
    let mut outline = vec![band.at(1.0, near), band.at(0.0, near)];
    for run in runs {
        outline.extend([run.at(0.0, near), run.at(0.0, far), run.at(1.0, far), run.at(1.0, near)]);
    }
    let mut widgets = diagram.widgets(None).behind().named(("quorum", is_write));
    widgets.pen().polyline(&outline, true, Style::fill(tint.fill()).faded(0.4));
    widgets.nested("outline").pen().polyline(&outline, true, Style::stroke(color, 2.0).rounded());
    for &id in &quorum.members {
        diagram.styled_link(quorum.client, id, Style::stroke(color, 1.25).faded(0.55));
    }
    let mut row = band.inset(6.0, 2.0);
    let font = font::BODY.bold().middle();
    // An outline that passes other servers could be taken to include them, so its label names the members.
    let members = Vec::from_iter(quorum.members.iter().map(|id| wording.value(id))).join(", ");
    let named = labels.each_ref().map(|label| format!("{label} ({members})"));
    let mut choices = named.iter().filter(|_| has_gaps).chain(labels);
    let Some(label) = choices.find(|label| font.width_of(label) <= row.width) else { return };
    let bounds =
        if is_write { row.take_left(font.width_of(label)) } else { row.take_right(font.width_of(label)) };
    let mut widgets = diagram.widgets(None);
    // An opaque background hides the links that pass behind the label.
    widgets.pen().rect(bounds, 3.0, Style::fill(ColorToken::Sheet));
    widgets.text(
        bounds,
        label,
        font,
        if tint == Tint::Danger { ColorToken::Danger } else { ColorToken::Ink },
    );
    if !has_gaps {
        diagram.describe(None, || members);
    }
}

/// Formats a record's vector clock, such as `[c1:2 c2:1]`, if it has one.
fn vector_clock(record: &Record, wording: Wording<'_>) -> Option<String> {
    matches!(record.version, Version::Vector(_)).then(|| format!("[{}]", wording.value(&record.version)))
}

/// Formats a record's version for a narrow space: `v2`, or a vector clock as one count per client, such as `[2,1]`.
fn short_version(record: &Record) -> String {
    let Version::Vector(entries) = &record.version else {
        return epoch_label(version_epoch(&record.version));
    };
    let last = entries.iter().map(|(writer, _)| writer.client.number()).max().unwrap_or(0).max(2);
    let count = |client| {
        let own = entries.iter().filter(|(writer, _)| writer.client.number() == client);
        own.map(|(_, count)| *count).sum::<u64>().to_string()
    };
    format!("[{}]", (1..=last).map(count).collect::<Vec<_>>().join(","))
}

/// Formats a record with its vector clock, or else with its key and version.
fn verbose_label(key: u8, record: &Record, wording: Wording<'_>) -> String {
    let value = format_items(&record.items);
    match vector_clock(record, wording) {
        Some(clock) if key == 1 => format!("{value} {clock}"),
        Some(clock) => format!("k{key} = {value} {clock}"),
        None => format!("k{key} = {value} · {}", epoch_label(version_epoch(&record.version))),
    }
}

/// Draws one chip for each version of each key, and a dashed chip for each hinted write.
fn draw_store(diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect) {
    let wording = diagram.wording();
    let Some((store, hints)) = storage(node) else { return };
    let mut items: Vec<(Chip, [String; 3])> = Vec::new();
    for (key, records) in store {
        items.extend(records.iter().map(|record| {
            let (value, epoch) = (format_items(&record.items), version_epoch(&record.version));
            let labels =
                [verbose_label(*key, record, wording), format!("k{key}={value}"), short_version(record)];
            (Chip::new(value, Tint::Epoch(epoch)), labels)
        }));
    }
    for ((owner, key), records) in hints {
        let (chip, owner) = (value_chip(records).pending_if(true), wording.value(owner));
        let labels =
            [format!("k{key} = {} → {owner}", chip.label), format!("{}→{owner}", chip.label), String::new()];
        items.push((chip, labels));
    }
    let has_keys = node.params().is_some_and(|params| params.keys > 1);
    let no_data = diagram.localize(strings::NO_DATA);
    let mut widgets = diagram.widgets(node.id);
    if items.is_empty() {
        widgets.first_fitting(rect, &[no_data], font::BODY.middle(), ColorToken::Quiet);
    }
    if let ([(chip, _)], Some((key, records))) = (&items[..], store.iter().next()) {
        let mut cell = rect.centered(rect.width, 62.0);
        widgets.chip(cell, &Chip::new("", chip.tint));
        cell = cell.inset(1.0, if cell.height >= 44.0 { 4.0 } else { 0.0 });
        if cell.height >= 27.0 {
            let version = records.first().map(short_version).unwrap_or_default();
            let clock =
                records.first().and_then(|it| vector_clock(it, wording)).unwrap_or_else(|| version.clone());
            widgets.first_fitting(
                cell.take_bottom(13.0),
                &[&clock, &version],
                font::CAPTION.middle(),
                ColorToken::Ink,
            );
        }
        let (named, compact) = (format!("k{key} = {}", chip.label), format!("k{key}={}", chip.label));
        // If space is short, keep the key only if there are several keys.
        let label = match () {
            () if font::TITLE.width_of(&named) <= cell.width => &named,
            () if has_keys && font::CAPTION.width_of(&compact) <= cell.width => &compact,
            () => &chip.label,
        };
        widgets.value(cell, label, 22.0, Anchor::Middle, ColorToken::Ink);
        return;
    }
    let rect = rect.centered(rect.width, items.len() as f64 * (Chip::HEIGHT + 8.0));
    let cells = layout::grid(rect, items.len(), 2.4, 2.0);
    let fits = |label: &String| cells.iter().all(|cell| font::CAPTION.width_of(label) <= cell.width);
    let is_verbose = items.iter().all(|(_, [long, ..])| fits(long));
    for ((chip, [long, short, version]), &cell) in items.iter().zip(&cells) {
        let versioned = format!("{short} {version}");
        let label = match () {
            () if is_verbose => long,
            () if fits(&versioned) => versioned.trim_end(),
            () if fits(short) => short,
            () => &chip.label,
        };
        if is_verbose || fits(&versioned) || version.is_empty() || cell.height < 25.0 {
            widgets.chip(cell, &Chip { label: label.to_owned(), ..chip.clone() });
            continue;
        }
        widgets.chip(cell, &Chip::new("", chip.tint));
        for (index, line) in [label, version].into_iter().enumerate() {
            widgets.first_fitting(cell.row(index, 2, 0.0), &[line], font::CAPTION.middle(), ColorToken::Ink);
        }
    }
}

/// Returns whether a version number is treated as a timestamp in microseconds, which may be negative.
fn is_timestamp(number: i64) -> bool {
    !(0..10_000).contains(&number)
}

/// Returns a version's colour index, which differs between consecutive versions and between two clients'
/// versions of the same number. It is in two's complement.
fn version_epoch(version: &Version) -> u64 {
    let writers = match version {
        Version::Number(_, writer) => u64::from(writer.client.number()),
        Version::Vector(entries) => {
            entries.iter().map(|(writer, count)| u64::from(writer.client.number()) * count).sum()
        }
    };
    (version.number() << 1).cast_unsigned() | (writers % 2)
}

/// Returns the version number that has this colour index.
const fn epoch_number(epoch: u64) -> i64 {
    epoch.cast_signed() >> 1
}

/// Returns the colour index of the newest of `records`, or 0 if there are none.
fn newest_epoch(records: &Records) -> u64 {
    records
        .iter()
        .map(|record| version_epoch(&record.version))
        .max_by_key(|epoch| epoch.cast_signed())
        .unwrap_or(0)
}

/// Returns a value in the colour of its newest version.
fn value_chip(records: &Records) -> Chip {
    Chip::new(format_value(records), Tint::Epoch(newest_epoch(records)))
}

/// Formats a colour index as a version number or timestamp.
fn epoch_label(epoch: u64) -> String {
    match epoch_number(epoch) {
        0 => String::new(),
        number if !is_timestamp(number) => format!("v{number}"),
        time_us => format_signed(time_us, |us| format!("{}.{}s", us / 1_000_000, us / 100_000 % 10)),
    }
}
