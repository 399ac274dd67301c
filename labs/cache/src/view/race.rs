//! The race between readers and writers. Time runs down: the readers' steps are on the left, the others' on the right,
//! and between them is a column for each copy of the price, whose colour is its version.

use faultscope_lab::prelude::*;
use faultscope_lab_shared::stepping::{StepList, Stepping};
use faultscope_protocol::cache::{
    CACHE, CacheAside, Message, Note, Operation, PRIMARY, Params, Role, Version, Workload,
};

use super::history::{self, Entry, Trace};
use super::orders;
use super::values::{self, Cached, Freshness, price_chip};
use crate::strings::{self, command_name, view as text};
use crate::{World, query};

/// The width that the name of a cache or database needs.
const STORE_NAME_WIDTH: f64 = 74.0;
const HEADER_HEIGHT: f64 = 26.0;
const COMMAND_FONT: TextStyle = TextStyle::mono(11.0);

/// A cache or database.
#[derive(Clone, Copy)]
struct Column {
    id: NodeId,
    /// Its index in [`history::Values`].
    index: usize,
    /// Its horizontal extent.
    cell: Rect,
    /// The narrower extent of its past values.
    band: Rect,
}

struct Race<'a> {
    world: World<'a>,
    params: &'a Params,
    trace: &'a Trace,
    /// The extents of the readers' steps, and of all others.
    lanes: [Rect; 2],
    columns: Vec<Column>,
    list: StepList,
}

pub(super) fn draw(diagram: &mut Diagram<'_>, world: World<'_>, params: &Params, trace: &Trace) {
    let stepping = Stepping { world: *world, is_automatic: query::is_automatic(world) };
    let is_timed = params.workload == Workload::OnDemand;
    let (mut area, is_wide, is_short) = (diagram.area(), diagram.is_wide(), diagram.is_short());
    if !is_timed && !diagram.is_omitted("orders") {
        orders::draw(diagram, &mut area, stepping, params, trace);
    }
    let margin = area.take_left(if is_timed { 50.0 } else { 25.0 });
    let mut middle = area;
    let share = if is_timed && !is_wide { 0.245 } else { 0.26 };
    let lane_width = (area.width * if params.has_replica { share } else { 0.3 }).min(190.0);
    let lanes = [middle.take_left(lane_width), middle.take_right(lane_width)];
    middle = middle.inset(if is_wide { 0.09 * middle.width } else { 8.0 }, 0.0);
    let stores = [Some(CACHE), params.replica(), Some(PRIMARY)];
    let count = stores.iter().flatten().count();
    let present = stores.into_iter().enumerate().filter_map(|(index, id)| Some((index, id?)));
    let columns = Vec::from_iter(present.enumerate().map(|(position, (index, id))| {
        let cell = middle.column(position, count, if is_wide { 64.0 / count as f64 } else { 4.0 });
        Column { id, index, cell, band: cell.centered(52.0, cell.height) }
    }));
    let actors = [0, 1].map(|side| {
        let nodes = world.clients().chain(world.servers()).map(|node| node.id);
        Vec::from_iter(nodes.filter(|&id| lane_of(params, id) == Some(side)))
    });
    let mut steps = area;
    draw_headers(diagram, &mut steps, lanes, &columns, &actors, params);
    let button_count = actors[0].len().max(actors[1].len());
    let footer_height = if is_short { 46.0 } else { 78.0_f64 }.max(25.0 * button_count as f64);
    let footer = steps.take_bottom(footer_height.min(steps.height / 2.0));
    let top = steps.take_top(if is_short { 20.0 } else { 26.0 }).y + 4.0;
    let expected = 3 * usize::from(params.readers)
        + usize::from(params.writers)
            * (params.strategy.program().len() + params.replica().iter().chain(&params.follower()).count());
    let scroll = diagram.selection().first().copied().unwrap_or(0);
    // A request needs its row while it is on its way.
    let is_request = |sent: InFlight<'_, Message>| sent.to == CACHE || sent.from.is_client();
    let needed = trace.entries.len() + usize::from(world.messages_in_flight().any(is_request));
    let list = StepList::new(steps, trace.entries.len(), expected.max(needed).max(5), scroll);
    let race = Race { world, params, trace, lanes, columns, list };
    for (lane, actors) in lanes.into_iter().zip(&actors) {
        diagram.widgets(None).behind().pen().rect(lane, 6.0, Style::fill(ColorToken::Sunk).faded(0.6));
        let mut buttons = Rect { x: lane.x, width: lane.width, ..footer }.inset(3.0, 1.0);
        let buttons = buttons.take_bottom(38.0 * actors.len() as f64);
        for (index, &id) in actors.iter().enumerate() {
            let rect = buttons.row(index, actors.len(), 1.0);
            diagram.part("buttons", |diagram| race.draw_button(diagram, rect, id, stepping));
        }
    }
    for &column in &race.columns {
        race.draw_column(diagram, column, top, footer);
    }
    race.draw_held_value(diagram, footer.y);
    for (index, row) in list.rows() {
        let part = if index + 1 == trace.entries.len() { "latest" } else { "steps" };
        diagram.part("steps", |diagram| {
            diagram.part(part, |diagram| {
                if is_timed {
                    race.draw_time(diagram, Rect { x: margin.x, width: 46.0, ..row }, index);
                } else {
                    list.draw_number(diagram, margin.x, index);
                }
                race.draw_step(diagram, row, index);
            });
        });
    }
    list.draw_paging(diagram, margin.x, &|scroll| vec![scroll]);
    diagram.message_paths(&|message| race.message_path(message.from, message.to));
}

/// Returns the side on which a node takes steps, if it takes any.
fn lane_of(params: &Params, id: NodeId) -> Option<usize> {
    match params.role(id) {
        Role::Cache | Role::Primary => None,
        Role::Reader => Some(0),
        // Without readers, the race is between the writers.
        Role::Writer if params.readers == 0 && params.writers > 1 && id == NodeId::client(1) => Some(0),
        Role::Writer | Role::Replica | Role::Follower => Some(1),
    }
}

/// Draws the nodes at the top of `area`. If the columns are too narrow for their names, the outer ones move up a row.
fn draw_headers(
    diagram: &mut Diagram<'_>,
    area: &mut Rect,
    lanes: [Rect; 2],
    columns: &[Column],
    actors: &[Vec<NodeId>; 2],
    params: &Params,
) {
    let node = |diagram: &mut Diagram<'_>, id, rect, icon| {
        let style = diagram.node_style(id, NodeShape::Box);
        diagram.node(id, rect, &NodeStyle { icon: Some(icon), status: String::new(), ..style });
    };
    let is_narrow = columns.iter().any(|column| column.cell.width < STORE_NAME_WIDTH);
    let own_row = is_narrow.then(|| area.take_top(HEADER_HEIGHT).inset(0.0, 1.0));
    for column in columns {
        let shared = Rect { y: area.y + 3.0, height: HEADER_HEIGHT - 2.0, ..column.cell };

        let icon = if column.id == CACHE { Icon::Key } else { Icon::Cylinder };
        let rect =
            own_row.map_or(shared, |row| match row.centered(2.0 * STORE_NAME_WIDTH + 12.0, row.height) {
                row if [CACHE, PRIMARY].contains(&column.id) => {
                    row.column(usize::from(column.id == PRIMARY), 2, 12.0)
                }
                _ => Rect::from_center(shared.center(), STORE_NAME_WIDTH, shared.height),
            });
        node(diagram, column.id, rect, icon);
    }
    let mut height = HEADER_HEIGHT;
    for (lane, actors) in lanes.into_iter().zip(actors) {
        let mut headers = Rect { y: area.y, ..lane }.inset(3.0, 2.0);
        for &id in actors.iter().filter(|&&id| Some(id) != params.replica()) {
            node(diagram, id, headers.take_top(HEADER_HEIGHT).inset(0.0, 1.0), Icon::Server);
        }
        height = height.max(headers.y - area.y);
    }
    area.take_top(height);
}

/// An operation, the database or cache at which it ran, and the value that it moved.
type Effect = (Operation, NodeId, Option<Version>);

fn effect(note: Note, params: &Params) -> Option<Effect> {
    Some(match note {
        Note::Hit { version, .. } => (Operation::Get, CACHE, version),
        Note::Missed { .. } | Note::Blocked { .. } => (Operation::Get, CACHE, None),
        Note::Read { version, .. } => (Operation::Read, params.read_copy(), version),
        Note::Stored { version, .. } | Note::Refused { version, .. } | Note::Ignored { version, .. } => {
            (Operation::Set, CACHE, version)
        }
        Note::Deleted { .. } => (Operation::Delete, CACHE, None),
        Note::Locked { .. } => (Operation::Update, PRIMARY, None),
        Note::Committed { version, .. } => (Operation::Commit, PRIMARY, Some(version)),
        Note::Applied { version } => (Operation::Apply, params.read_copy(), Some(version)),
        _ => return None,
    })
}

impl Race<'_> {
    fn band(&self, id: NodeId) -> Option<Rect> {
        self.columns.iter().find(|column| column.id == id).map(|column| column.band)
    }

    /// Returns the points at height `y` where a node's lane faces a column, and where that column faces the lane.
    fn ends(&self, actor: NodeId, store: NodeId, y: f64) -> Option<(Point, Point)> {
        let band = self.band(store)?;
        let (from, to) = match lane_of(self.params, actor)? {
            0 => (self.lanes[0].right() - 3.0, band.x),
            _ => (self.lanes[1].x + 3.0, band.right()),
        };
        Some((Point::new(from, y), Point::new(to, y)))
    }

    /// A request travels along the row that it will get, and its reply along that row too.
    fn message_path(&self, from: NodeId, to: NodeId) -> Option<(Point, Point)> {
        let entries = &self.trace.entries;
        if self.band(from).is_none() {
            return self.ends(from, to, self.list.row(entries.len()).center().y);
        }
        let index = entries.iter().rposition(|entry| entry.actor == to).filter(|_| self.band(to).is_none());
        let (lane, band) = self.ends(to, from, self.list.row(index.unwrap_or(entries.len())).center().y)?;
        if self.band(to).is_none() { Some((band, lane)) } else { None }
    }

    /// Draws the button that takes a node's next step.
    fn draw_button(&self, diagram: &mut Diagram<'_>, rect: Rect, id: NodeId, stepping: Stepping<'_>) {
        let wording = diagram.wording();
        let (lang, Some(node)) = (diagram.lang(), self.world.node(id)) else { return };
        let (name, role) = (wording.value(&values::name(self.params, id, lang)), self.params.role(id));
        let operation = node.machine().and_then(CacheAside::next_operation);
        let is_repeat = query::app(node).is_some_and(|app| app.has_begun && app.requests.is_empty());
        let only = if role == Role::Replica { Operation::Apply } else { Operation::Delete };
        let command =
            operation.or((!id.is_client()).then_some(only)).map_or("…", Operation::keyword).to_owned();
        let action = match role {
            Role::Reader if is_repeat => text::READ_AGAIN.get(lang).to_owned(),
            Role::Writer if is_repeat => text::WRITE_AGAIN.get(lang).to_owned(),
            _ if operation.is_some() => format!("▸ {command}"),
            _ => command.clone(),
        };
        let mut choices = self.with_name(id, wording, &[action, command]);
        if name.contains(' ') {
            // A numbered name tells buttons apart, which their operation may not.
            choices.insert(choices.len() - 2, name.clone());
        }
        let fitting = choices.iter().find(|text| font::BODY.bold().width_of(text) <= rect.width - 6.0);
        let label = fill!(text::NEXT_STEP, lang, name);
        let is_on_demand = self.params.workload == Workload::OnDemand && stepping.is_automatic;
        let is_busy = node.machine().is_some_and(CacheAside::is_busy);
        let hotspot = diagram.require_running(id).and_then(|()| match operation {
            Some(_) if !is_on_demand => Ok(stepping.step(label, id, command_name::NEXT)),
            Some(_) if !is_busy => Ok(Hotspot::new(label, Interaction::command(id, command_name::NEXT))),
            Some(_) => Err(diagram.about(text::STEPS_BY_ITSELF, id)),
            None if is_busy && role != Role::Replica => Err(diagram.about(text::AWAITS_REPLY, id)),
            None => Err(diagram.about(text::NOTHING_TO_DO, id)),
        });
        diagram.button(Some(id), rect, fitting.map_or("▸", String::as_str), !is_repeat, hotspot);
    }

    /// Returns texts about a node, longest first. They name it if others share its lane.
    fn with_name(&self, id: NodeId, wording: Wording<'_>, texts: &[String]) -> Vec<String> {
        let params = self.params;
        let is_alone = match params.role(id) {
            Role::Reader => params.readers == 1,
            role => role == Role::Writer && params.writers == 1,
        };
        let name = values::name(params, id, wording.lang);
        let number = name.rsplit_once(' ').map(|(_, number)| number);
        let full = wording.value(&name);
        let prefixes = [Some(full.as_str()), number].into_iter().flatten().filter(|_| !is_alone);
        let named = prefixes.flat_map(|prefix| texts.iter().map(move |text| format!("{prefix}: {text}")));
        named.chain(texts.iter().cloned()).collect()
    }

    /// Draws the values that a cache or database has had, from `top` down to its current one in `footer`.
    fn draw_column(&self, diagram: &mut Diagram<'_>, column: Column, top: f64, footer: Rect) {
        let (lang, entries) = (diagram.lang(), &self.trace.entries);
        let initial = self.list.first.checked_sub(1).map_or(self.trace.initial, |index| entries[index].after);
        // Each value with where it starts, where its label is, and the step that brought it.
        let mut runs = vec![(initial[column.index], top, top + 9.0, None)];
        for (index, row) in self.list.rows() {
            let (actor, value, y) =
                (entries[index].actor, entries[index].after[column.index], row.center().y);
            if runs.last().is_some_and(|run| run.0 != value) || (actor, column.id) == (CACHE, CACHE) {
                runs.push((value, y - row.height.min(26.0) / 2.0, y, Some(index)));
            }
        }
        let part = if diagram.is_node_lit(column.id) { "latest" } else { "steps" };
        for (position, &(value, y, label_y, index)) in runs.iter().enumerate() {
            let end = runs.get(position + 1).map_or(footer.y + 4.0, |next| next.1 - 1.0);
            let (chip, rect) = (value.chip(lang), Rect { y, height: end - y, ..column.band });
            let cause =
                index.map(|index| entries[index]).filter(|it| (it.actor, column.id) == (CACHE, CACHE));
            let label = match cause.map(|entry| entry.note) {
                Some(Some(Note::Expired)) => text::EXPIRED.get(lang),
                Some(Some(_)) => text::EVICTED.get(lang),
                Some(None) => text::LOST.get(lang),
                None => &chip.label,
            };
            let style = match value {
                Cached::Empty => Style::stroke(ColorToken::Control, 1.0).dashed(4.0, 3.0),
                _ => Style::fill(chip.tint.fill()).with_stroke(chip.tint.stroke(), 1.25),
            };
            let font = if matches!(value, Cached::Price(_)) { font::BODY.bold() } else { font::CAPTION };
            diagram.part("steps", |diagram| {
                diagram.part(part, |diagram| {
                    diagram.widgets(None).behind().pen().rect(rect, 4.0, style);
                    let line = Rect::from_center(
                        Point::new(rect.center().x, label_y),
                        column.cell.width + 6.0,
                        14.0,
                    );
                    diagram.widgets(None).text(line, label, font.middle(), ColorToken::Ink);
                });
            });
        }
        self.draw_current_value(diagram, column, Rect { y: footer.y, height: footer.height, ..column.cell });
    }

    fn draw_current_value(&self, diagram: &mut Diagram<'_>, column: Column, mut rect: Rect) {
        let (lang, values) = (diagram.lang(), history::values(self.world, self.params));
        let caption = rect.take_bottom(if rect.height >= 60.0 { 22.0 } else { 15.0 });
        rect.take_top(6.0);
        let (chip, is_narrow) = (values[column.index].chip(lang), rect.width < 56.0);
        match values[column.index] {
            Cached::Empty | Cached::Lease if is_narrow => diagram.widgets(column.id).chip(rect, &chip),
            _ => diagram.widgets(column.id).large_chip(rect, &chip),
        }
        let version = |id| query::served_version(self.world, id);
        let (remark, color) = match Freshness::of(self.world) {
            _ if column.id != CACHE && version(column.id) > version(PRIMARY) => {
                (text::AHEAD, ColorToken::Danger)
            }
            _ if column.id != CACHE && values[column.index] != values[2] => (text::BEHIND, ColorToken::Warn),
            _ if column.id != CACHE => return,
            Freshness::Empty => return,
            Freshness::Current => (text::CURRENT, ColorToken::Ok),
            Freshness::Ahead => (text::AHEAD, ColorToken::Danger),
            Freshness::Behind => (text::BEHIND, ColorToken::Warn),
            Freshness::Stale => (text::STALE, ColorToken::Danger),
        };
        diagram.part("verdict", |diagram| {
            let mut widgets = diagram.widgets(None);
            let font = if is_narrow { font::CAPTION.bold() } else { font::TITLE };
            widgets.text(caption.inflated(3.0), remark.get(lang), font.middle(), color);
            if let [_, primary] = self.columns[..]
                && color == ColorToken::Danger
            {
                let gap = Rect { x: rect.right(), width: primary.cell.x - rect.right(), ..rect };
                widgets.first_fitting(gap, &["≠"], TextStyle::sans(26.0).bold().middle(), color);
            }
        });
    }

    /// Shows that the only reader still holds what it read, while others take steps.
    fn draw_held_value(&self, diagram: &mut Diagram<'_>, bottom: f64) {
        let (entries, reader) = (&self.trace.entries, NodeId::client(1));
        for (index, row) in self.list.rows().filter(|_| self.params.readers == 1) {
            let Some(Note::Read { version: Some(version), .. }) = entries[index].note else { continue };
            let next = (index + 1..entries.len()).find(|&later| entries[later].actor == reader);
            if next.unwrap_or(entries.len()) == index + 1 || row.bottom() >= bottom - 1.0 {
                continue;
            }
            if !self.is_held_until(reader, version, next) {
                continue;
            }
            let end = next.map_or(self.list.row(entries.len() - 1).bottom(), |next| self.list.row(next).y);
            let chip = price_chip(version);
            let rows = Rect { y: row.bottom(), height: (end - row.bottom()).max(0.0), ..self.lanes[0] };
            let gap = rows.inset(26.0, 0.0);
            diagram.part("steps", |diagram| {
                let line = Style::stroke(chip.tint.stroke(), 2.0).dashed(2.0, 3.0);
                diagram.widgets(None).behind().pen().line(gap.at(0.0, 0.0), gap.at(0.0, 1.0), line);
                let (mut beside, lang) = (rows.centered(rows.width - 16.0, 18.0), diagram.lang());
                let mut widgets = diagram.widgets(None).named(("held", index));
                widgets.chip(beside.take_left(36.0), &chip);
                let (caption, label) = (beside.inset(3.0, 0.0), text::HOLDING.get(lang));
                diagram.widgets(None).first_fitting(caption, &[label], font::CAPTION, ColorToken::InkSoft);
            });
        }
    }

    /// Returns whether `reader` has `version` until its entry `next`, or else until now. The database may have
    /// answered a reader that had given up, and a reply or a set may have been lost.
    fn is_held_until(&self, reader: NodeId, version: Version, next: Option<usize>) -> bool {
        if let Some(next) = next {
            let effect = self.trace.entries[next].note.and_then(|note| effect(note, self.params));
            return effect == Some((Operation::Set, CACHE, Some(version)));
        }
        let app = self.world.node(reader).and_then(query::app);
        app.is_some_and(|app| app.requests.values().any(|request| request.version == Some(version)))
            || self.world.messages_in_flight().any(|sent| matches!(sent.body, Message::Fill { .. }))
    }

    /// Draws the time since the latest commit that is shown, or else since the first step.
    fn draw_time(&self, diagram: &mut Diagram<'_>, rect: Rect, index: usize) {
        let entries = &self.trace.entries;
        let is_commit = |entry: &&Entry| matches!(entry.note, Some(Note::Committed { .. }));
        let Some(commit) = entries[..=index].iter().rfind(is_commit) else { return };
        let elapsed_ms = (entries[index].at_us - commit.at_us + 500) / 1_000;
        let label =
            if elapsed_ms < 1_000 { format!("{elapsed_ms} ms") } else { format_seconds(elapsed_ms * 1_000) };
        let mut widgets = diagram.widgets(None).named(("time", index));
        widgets.text(rect, &label, font::CAPTION.end(), ColorToken::InkSoft);
    }

    /// Draws a step as a card in its lane, with an arrow in the direction in which a value or a command moved.
    fn draw_step(&self, diagram: &mut Diagram<'_>, row: Rect, index: usize) {
        let wording = diagram.wording();
        let (Entry { actor, note, after, .. }, lang) = (self.trace.entries[index], diagram.lang());
        if actor == CACHE {
            return;
        }
        let effect = note.and_then(|note| effect(note, self.params));
        let is_stale = Freshness::of(self.world) == Freshness::Stale && !diagram.is_masked("verdict");
        let is_last_set = || self.trace.entries[index + 1..].iter().all(|later| later.after[0] == after[0]);
        let tint = match note {
            None => Tint::Danger,
            Some(Note::Stored { .. }) if is_stale && is_last_set() => Tint::Danger,
            Some(Note::Blocked { .. } | Note::Locked { is_granted: false, .. } | Note::Failed) => Tint::Warn,
            Some(Note::Refused { .. } | Note::Ignored { .. }) => Tint::Ok,
            Some(_) => Tint::Neutral,
        };
        let lane = self.lanes[lane_of(self.params, actor).unwrap_or(1)];
        let card = Rect { x: lane.x, width: lane.width, ..row }.inset(3.0, 0.0).centered(lane.width, 42.0);
        let fill = if tint == Tint::Neutral { ColorToken::Sheet } else { tint.fill() };
        let name = wording.value(&values::name(self.params, actor, lang));
        diagram.describe(None, || name.clone());
        // The follower and the replica act in the writer's lane, where only a name tells whose step a card is.
        let needs_name = match self.params.role(actor) {
            Role::Reader => false,
            Role::Writer => self.params.follower().is_some(),
            Role::Cache | Role::Primary | Role::Replica | Role::Follower => true,
        };
        let mut widgets = diagram.widgets(None).named(("step", index, actor));
        widgets.pen().rect(card, 4.0, Style::fill(fill).with_stroke(tint.stroke(), 1.0));
        let mut inside = card.inset(if card.width >= 120.0 { 8.0 } else { 2.0 }, 0.0);
        let outcome =
            note.map_or_else(|| text::CRASHES.get(lang).to_owned(), |it| strings::outcome(&it, wording));
        let brief = outcome.split([':', ',', '\u{ff1a}', '\u{ff0c}']).next().unwrap_or_default().to_owned();
        let verb = brief.split(' ').next().unwrap_or_default().to_owned();
        let mut outcomes = vec![outcome, brief, verb];
        if let Some((operation, ..)) = effect.filter(|_| card.height >= 31.0) {
            inside = inside.centered(inside.width, 31.0);
            let keyword = operation.keyword().to_owned();
            let commands = if needs_name {
                // The outcome below implies the command, so the name is kept if only one of them fits.
                vec![format!("{name}: {keyword}"), name, keyword]
            } else {
                self.with_name(actor, wording, &[keyword])
            };
            let commands = Vec::from_iter(commands.iter().map(String::as_str));
            widgets.first_fitting(inside.take_top(14.0), &commands, COMMAND_FONT, ColorToken::InkSoft);
        } else if note.is_none() && needs_name {
            outcomes = vec![format!("{name}: {}", text::CRASHES.get(lang)), format!("{name} ✗"), name];
        } else {
            let unnamed_count = outcomes.len();
            outcomes = self.with_name(actor, wording, &outcomes);
            if self.params.follower() == Some(actor) {
                // It only ever deletes, so its name says more than its outcome.
                outcomes.insert(outcomes.len() - unnamed_count, name);
            }
        }
        let outcomes = Vec::from_iter(outcomes.iter().map(String::as_str));
        let font = if card.width >= 120.0 { font::BODY.bold() } else { font::CAPTION };
        widgets.first_fitting(inside, &outcomes, font, ColorToken::Ink);
        if let Some(effect) = effect {
            self.draw_arrow(diagram, row, index, effect);
        }
    }

    fn draw_arrow(&self, diagram: &mut Diagram<'_>, row: Rect, index: usize, effect: Effect) {
        let (operation, store, version) = effect;
        let (actor, y) = (self.trace.entries[index].actor, row.center().y);
        let Some((mut lane, band)) = self.ends(actor, store, y) else { return };
        if let Some(primary) = self.band(PRIMARY).filter(|_| operation == Operation::Apply) {
            lane.x = primary.x;
        }
        let is_reply = version.is_some() && matches!(operation, Operation::Get | Operation::Read);
        let (from, to) = if is_reply { (band, lane) } else { (lane, band) };
        let color = version.map_or(ColorToken::InkSoft, |version| price_chip(version).tint.stroke());
        diagram.widgets(None).named(("arrow", index, actor)).arrow(from, to, color);
        // The value is shown between the lane and the nearest column, where it covers no other value.
        let nearest = if lane.x < band.x { CACHE } else { PRIMARY };
        if let Some((version, (lane, band))) = version.zip(self.ends(actor, nearest, y))
            && operation != Operation::Apply
            && lane.distance(band) >= 56.0
        {
            let rect = Rect::from_center(lane.lerp(band, 0.5), 36.0, row.height.min(20.0));
            diagram.widgets(None).named(("value", index, actor)).chip(rect, &price_chip(version));
        }
    }
}
