//! The view, whose diagram shows each server as a database with a stack of orders, below the clients and the manager.
//!
//! An order is one write, and its colour is the epoch in which it was written. The headline counts the acknowledged
//! orders that no standby has, which are amber, or those that a failover has lost, which are red.

mod appearance;
mod databases;
mod fields;
mod headline;
pub(super) mod history;
mod pipes;

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{Client, MANAGER, Message, Replication, SERVER, Write};

use self::appearance::{
    client_appearance, epoch_text, log_appearance, manager_appearance, record_name, server_appearance,
    write_noun,
};
use self::history::ReplicationHistory;
use super::model::ReplicationModel;
use super::strings::{self, command, command_name, order_label, timer_name};
use super::{Node, World, query};

impl LabView for ReplicationModel {
    type History = ReplicationHistory;

    const FORMATTERS: Formatters<Replication> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Replication> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["exposure", "pipes", "server-epochs"];
    const ANSWER_PARTS: &'static [&'static str] = &["risk", "warnings"];
    const EPOCH_LABEL: fn(u64) -> String = |epoch| strings::format_epoch(epoch as u32);

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        // Primary and standby are roles that change, so a server is known by its id.
        let name = match node.role() {
            _ if node.id.is_client() => strings::CLIENT,
            MANAGER => strings::MANAGER,
            _ => return String::new(),
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        match node.machine() {
            Some(Replication::Server(server)) => server_appearance(world, node, server, wording.lang),
            Some(Replication::Manager(manager)) => manager_appearance(node, manager, wording),
            Some(Replication::Client(client)) => client_appearance(client, wording.lang),
            None => node.durable().map_or_else(NodeAppearance::default, |disk| {
                let bar = Some(disk.log.end() as usize);
                NodeAppearance { commit_bar: bar, ..log_appearance(&disk.log, disk.epoch, disk.log.end()) }
            }),
        }
    }

    fn draw(&self, world: World<'_>, history: &ReplicationHistory, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area();
        let clients = world.clients().len();
        let at_risk = history.at_risk(world);
        let top = area.take_top(if diagram.is_short() { 34.0 } else { 46.0 });
        diagram.part("exposure", |diagram| headline::draw(world, history, at_risk.len(), diagram, top));
        area.take_top(if diagram.is_short() { 8.0 } else { 10.0 });
        let row = area.take_top(if area.height < 400.0 { 56.0 } else { 82.0 });
        let columns = (clients + 1).max(if diagram.is_wide() { 3 } else { 2 });
        let place = |index| row.column(index, columns, 10.0).centered(150.0, row.height);
        for (index, node) in world.clients().enumerate() {
            draw_client(world, node, history, diagram, place(index));
        }
        for node in world.servers().filter(|node| node.role() == MANAGER) {
            draw_manager(node, diagram, place(columns - 1));
        }
        area.take_top((0.16 * area.height).min(50.0));
        let below = area.take_bottom((0.2 * area.height).min(56.0));
        databases::draw(world, history, &at_risk, diagram, area);
        diagram.part("pipes", |diagram| pipes::draw(world, diagram, below.height));
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let lang = wording.lang;
        let labeled = |text: LocalizedText| MessageStyle::labeled(text.get(lang));
        let with_write = |text, write| labeled(text).with_payload(write_chip(world, write));
        match sent.body {
            Message::Write { write } => with_write(strings::WRITE, Some(*write)),
            Message::Written { is_local: true, .. } => labeled(strings::CANCELLED),
            Message::Written { .. } => labeled(strings::ACK),
            // As a payload, the write could be drawn without its label and be mistaken for a retry.
            Message::Cancel { write } => {
                MessageStyle::labeled(format!("{} {}", strings::CANCEL.get(lang), order_label(*write)))
            }
            Message::Read { .. } => labeled(strings::READ),
            Message::Row { write, .. } => with_write(strings::READ, *write),
            Message::Replicate { records, .. } | Message::Copy { records, .. } if !records.is_empty() => {
                let text =
                    if matches!(sent.body, Message::Copy { .. }) { strings::SNAPSHOT.get(lang) } else { "" };
                let epoch = records.last().map_or(0, |record| record.epoch);
                let label = match records[..] {
                    [only] => record_name(only, write_noun(world, lang), lang),
                    _ => strings::format_batch(records),
                };
                MessageStyle::labeled(text).with_payload(Chip::new(label, Tint::Epoch(epoch.into())))
            }
            // A confirmation matters only if the primary waits for it.
            Message::Ack { flushed, applied, .. }
                if flushed > applied && world.params().is_some_and(|params| params.wait_for > 0) =>
            {
                MessageStyle::labeled(fill!(strings::FLUSHED_TO, lang, lsn = flushed))
            }
            Message::Ask { .. } => labeled(strings::ASK_POSITION),
            Message::At { last, .. } => MessageStyle::labeled(fill!(strings::POSITION, lang, lsn = last.lsn)),
            Message::Promote { .. } => labeled(strings::PROMOTE),
            Message::Pull => MessageStyle { is_background: true, ..labeled(strings::ASK_SNAPSHOT) },
            &Message::Follow { epoch, primary } => {
                announcement_style(world, sent.to, epoch, primary, wording)
            }
            _ => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let primary = query::primary(world).map(|node| node.id);
        let client = world.clients().next().map(|node| node.id);
        // The first client stays with the primary, so that its writes show the partition's effect.
        let side = primary.map_or_else(Vec::new, |primary| [primary].into_iter().chain(client).collect());
        vec![
            Control::command("write", strings::WRITE_BUTTON, &world, client, command_name::WRITE),
            Control::crash("crash-primary", strings::CRASH_PRIMARY, &world, primary),
            Control::partition("partition", strings::PARTITION_PRIMARY, &world, side),
            Control::heal(&world),
        ]
    }

    /// Returns the number of `lost_writes`, how many standbys the latest primary `needs` and `reaches`, and whether it
    /// `lacks_standbys`. `last_order` is the first client's last acknowledged order.
    fn summary(&self, world: World<'_>, history: &ReplicationHistory, _: &Settings) -> Map<String, Value> {
        let (needs, reaches) = query::primary(world)
            .and_then(|node| query::standby_availability(world, node))
            .unwrap_or_default();
        let epoch = |node: Node<'_>| query::epoch_of(node).or_else(|| Some(node.durable()?.epoch));
        let latest = world.servers().filter(|node| node.role() == SERVER).filter_map(epoch).max();
        merge_fields([json!({
            "is_superseded": query::primary(world).is_some_and(|primary| epoch(primary) < latest),
            "lost_writes": history.lost_count,
            "last_order": history.last_writes.get(&NodeId::client(1)).copied().map(order_label),
            "needs": needs as u64,
            "reaches": reaches as u64,
            "lacks_standbys": reaches < needs,
        })])
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let epoch = |node: Node<'_>| query::epoch_of(node).or_else(|| Some(node.durable()?.epoch));
        let running = world.servers().filter(|node| node.status != Status::Absent);
        running.filter_map(epoch).max().map_or(0, u64::from)
    }
}

/// Styles the announcement of a primary by what its recipient learns from it. One without news is background traffic.
fn announcement_style(
    world: World<'_>,
    to: NodeId,
    epoch: u32,
    primary: Option<NodeId>,
    wording: Wording<'_>,
) -> MessageStyle {
    let text = match world.node(to).and_then(Node::machine) {
        Some(Replication::Server(server)) if epoch > server.epoch => {
            return MessageStyle::labeled(epoch_text(epoch, wording.lang));
        }
        Some(Replication::Server(server)) if epoch == server.epoch && primary != server.primary => {
            strings::FOLLOW
        }
        Some(Replication::Client(_)) => strings::REDIRECT,
        _ => return MessageStyle::background(),
    };
    primary
        .map_or_else(MessageStyle::background, |primary| MessageStyle::labeled(fill!(text, wording, primary)))
}

fn draw_manager(node: Node<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let style = diagram.node_style(node.id, NodeShape::Box);
    let (status, color) = (style.status.clone(), style.status_tint.text());
    let mut inside =
        diagram.node(node.id, rect, &NodeStyle { icon: Some(Icon::Eye), status: String::new(), ..style });
    let Some(Replication::Manager(manager)) = node.machine() else { return };
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let mut widgets = diagram.widgets(node.id);
    // The bar fills while the primary is silent.
    let timer = node.timers().find(|timer| node.timer_name(timer) == timer_name::DETECTION_TIMEOUT);
    let silence = timer.map_or(0.0, |timer| {
        now_us.saturating_sub(timer.set_us) as f64 / timer.fires_us.saturating_sub(timer.set_us).max(1) as f64
    });
    widgets.bar(
        inside.take_bottom(4.0),
        silence,
        0.0,
        if silence > 0.5 { Tint::Warn } else { Tint::Neutral },
    );
    let line = inside.take_top(16.0);
    let has_epoch = widgets.text(
        inside.take_top(16.0),
        &epoch_text(manager.epoch, lang),
        font::BODY,
        ColorToken::InkSoft,
    ) > 0.0;
    let (epoch, short) = (epoch_text(manager.epoch, lang), strings::format_epoch(manager.epoch));
    let choices = match manager.primary.filter(|_| !has_epoch && !status.is_empty()) {
        Some(primary) => {
            let primary = wording.value(&primary);
            [format!("{status}, {epoch}"), format!("{primary}, {epoch}"), format!("{primary}, {short}")]
        }
        None => Default::default(),
    };
    if widgets.first_fitting(line, &choices.each_ref().map(String::as_str), font::CAPTION, color) == 0.0 {
        widgets.text(line, &status, font::BODY, color);
    }
}

/// Draws a client with its latest write and the result of its latest read.
fn draw_client(
    world: World<'_>,
    node: Node<'_>,
    history: &ReplicationHistory,
    diagram: &mut Diagram<'_>,
    rect: Rect,
) {
    let style = NodeStyle { status: String::new(), ..diagram.node_style(node.id, NodeShape::Box) };
    let mut inside = diagram.node(node.id, rect, &style);
    let Some(Replication::Client(client)) = node.machine() else { return };
    let lang = diagram.lang();
    let mut widgets = diagram.widgets(node.id);
    let mut rows: Vec<_> =
        [write_row(world, client, history), read_row(world, client)].into_iter().flatten().collect();
    if inside.height < 42.0 && rows.len() > 1 {
        rows.remove(0);
    }
    for (caption, chip) in rows {
        let mut row = inside.take_top(24.0).inset(0.0, 2.0);
        let color = if chip.state == ChipState::Lost { ColorToken::Danger } else { ColorToken::InkSoft };
        widgets.chip(row.take_right(chip.width()), &chip);
        // The chip's outline shows the state if the caption does not fit.
        widgets.first_fitting(row, &[caption.get(lang)], font::CAPTION, color);
    }
}

fn write_row(
    world: World<'_>,
    client: &Client,
    history: &ReplicationHistory,
) -> Option<(LocalizedText, Chip)> {
    if let Some(write) = client.call.and_then(|call| call.write) {
        return Some((strings::WRITING, write_chip(world, Some(write)).pending_if(true)));
    }
    if let Some(write) = client.cancelled {
        return Some((strings::CANCELLED, write_chip(world, Some(write)).with_state(ChipState::Absent)));
    }
    let write = client.last?.write;
    let state = if history.lost.contains(&write) { ChipState::Lost } else { ChipState::Stored };
    Some((strings::WROTE, write_chip(world, Some(write)).with_state(state)))
}

fn read_row(world: World<'_>, client: &Client) -> Option<(LocalizedText, Chip)> {
    let (_, found) = client.last_read?;
    Some(match found < client.last.map(|last| last.write) {
        true => (strings::STALE_READ, write_chip(world, found).with_state(ChipState::Lost)),
        false => (strings::READ, write_chip(world, found)),
    })
}

/// Returns a write's chip, in the colour of its record if a server has recently appended it.
fn write_chip(world: World<'_>, write: Option<Write>) -> Chip {
    const SEARCHED_RECORDS: usize = 16;
    let Some(write) = write else { return Chip::new("–", Tint::Neutral) };
    let logs = world.servers().filter_map(query::stored_log);
    let records = logs.flat_map(|log| log.iter().rev().take(SEARCHED_RECORDS));
    let epoch =
        records.filter(|(_, record)| record.write == Some(write)).map(|(_, record)| record.epoch).max();
    Chip::new(order_label(write), Tint::Epoch(epoch.unwrap_or(0).into()))
}
