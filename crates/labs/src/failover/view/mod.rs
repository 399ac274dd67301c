//! The view, whose diagram shows clients and the witness above two data centres with their logs, and below them
//! the cost of the last disaster in data (RPO) and in time (RTO).
//!
//! An order has the colour of the epoch in which it was accepted.

mod appearance;
mod fields;
mod history;
mod recovery;

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{
    Chip, ChipState, Diagram, MessageStyle, NodeShape, NodeStyle, StripWindow, Tint, WidgetPainter, font,
};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::schema::Settings;
use faultscope_framework::lab::view::{Formatters, LabView, StateFn};
use faultscope_protocol::failover::{Failover, Message, Rule, SITES, WITNESS_ID};
use faultscope_protocol::replication::{Log, Record, Write};
use faultscope_scene::{ColorToken, Icon, Point, Rect, Style};
use faultscope_sim::Status;

use self::appearance::site_name;
use self::appearance::{client_appearance, in_epoch, site_appearance};
use self::history::History;
use super::model::FailoverModel;
use super::strings::{self, command, timer_name};
use super::{Node, World, query};

impl LabView for FailoverModel {
    type History = History;

    const FORMATTERS: Formatters<Failover> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Failover> = fields::state;
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format_epoch(epoch as u32);

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let id = node.id;
        let name = match id {
            _ if id.is_client() => strings::CLIENT,
            WITNESS_ID if world.params().is_some_and(|params| !params.is_enabled(Rule::AskWitness)) => {
                strings::NAME_SERVER
            }
            WITNESS_ID => strings::WITNESS,
            _ => return site_name(id, lang),
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        match node.machine() {
            Some(Failover::Site(site)) => site_appearance(world, node, site, lang),
            Some(Failover::Witness(witness)) => NodeAppearance {
                role: format!("DNS → {}", site_name(witness.view.active, lang)),
                ..in_epoch(witness.view.epoch)
            },
            Some(Failover::Client(client)) => client_appearance(client, lang),
            None => NodeAppearance::default(),
        }
    }

    /// Draws the whole diagram.
    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area().centered(1_000.0, f64::MAX);
        let (is_short, is_wide) = (diagram.is_short(), diagram.is_wide());
        recovery::draw(world, history, diagram, area.take_bottom(if is_short { 62.0 } else { 96.0 }));
        area.take_bottom(if is_short { 6.0 } else { 12.0 });
        let mut top = area.take_top(if is_short { 62.0 } else { 84.0 });
        let mut sites = area.take_bottom((area.height - if is_short { 30.0 } else { 56.0 }).min(210.0));

        let witness = top.centered((0.24 * top.width).clamp(112.0, 190.0), 70.0);
        draw_witness(world, diagram, witness);
        let side_width = (witness.x - top.x - if is_wide { 110.0 } else { 8.0 }).min(260.0);
        let sides = [top.take_left(side_width), top.take_right(side_width)];
        let count = world.clients().len();
        for (index, client) in world.clients().enumerate() {
            let (side, on_side) =
                if index.is_multiple_of(2) { (sides[0], count.div_ceil(2)) } else { (sides[1], count / 2) };
            draw_client(diagram, client, side.column(index / 2, on_side, 6.0).centered(176.0, side.height));
        }

        let width = (sites.width - (0.19 * sites.width).clamp(26.0, 170.0)) / 2.0;
        let wan = sites.inset(width, 0.0);
        let rects = [sites.take_left(width), sites.take_right(width)];
        for (id, rect) in SITES.into_iter().zip(rects) {
            if let Some(node) = world.node(id) {
                draw_site(world, history, diagram, node, rect);
                diagram.link(id, WITNESS_ID);
            }
        }
        draw_replication(world, diagram, wan);
    }

    /// Styles a message. Heartbeats and the sites' routine exchanges with the witness are background traffic.
    fn message_style(
        &self,
        world: World<'_>,
        (from, to): (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        let named = MessageStyle::labeled(faultscope_core::Message::name(message));
        let epoch_at =
            |site: NodeId| world.node(site).and_then(query::site_of).map_or(0, |site| site.view.epoch);
        let site_chip = |site: NodeId, tint: Tint| Chip::new(site_name(site, lang), tint);
        match *message {
            Message::Lookup if from.is_client() => MessageStyle::labeled("DNS?"),
            Message::Address { site } => {
                MessageStyle::labeled("DNS").with_payload(site_chip(site, Tint::Neutral))
            }
            Message::Write { write } => named.with_payload(order_chip(write, epoch_at(to)).pending_if(true)),
            Message::Written { write } => {
                MessageStyle::labeled("OK").with_payload(order_chip(write, epoch_at(from)))
            }
            Message::Replicate { ref records, .. } => match records.last() {
                Some(last) => MessageStyle::default().with_payload(Chip::new(
                    strings::format_records(records),
                    Tint::Epoch(last.epoch.into()),
                )),
                None => MessageStyle::background(),
            },
            Message::Ack { flushed, .. } => {
                let waiting = world.node(to).and_then(query::site_of).and_then(|site| site.leading.as_ref());
                let is_awaited =
                    waiting.is_some_and(|leading| leading.waiting.iter().any(|&(.., lsn)| lsn <= flushed));
                if is_awaited { named } else { MessageStyle::background() }
            }
            Message::Active { view } if view.epoch > epoch_at(to) && to != WITNESS_ID => {
                named.with_payload(site_chip(view.active, Tint::Epoch(view.epoch.into())))
            }
            Message::NotActive
            | Message::Claim { .. }
            | Message::StillThere { .. }
            | Message::Rejoin { .. } => named,
            Message::Lookup | Message::Active { .. } | Message::Missing { .. } => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let active = query::active_site(world).map(|(id, _)| id);
        let standby = query::sites(world).find(|(_, site)| site.leading.is_none()).map(|(id, _)| id);
        // An operator switches to the standby or, if it is down, lets the active site continue without it.
        let lone_site = query::active_site(world).filter(|(_, site)| !site.view.is_alone).map(|(id, _)| id);
        // The first client stays with the isolated site, so that both sides can receive orders.
        let isolated = active.map_or_else(Vec::new, |site| {
            std::iter::once(site).chain(world.clients().next().map(|client| client.id)).collect()
        });
        vec![
            Control::crash(strings::CRASH_ACTIVE, &world, active),
            Control::partition(strings::PARTITION_NETWORK, &world, isolated),
            Control::command(strings::SWITCH_MANUALLY, &world, standby.or(lone_site), "activate"),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::latest_view(world).map_or(0, |view| view.epoch.into())
    }
}

fn draw_witness(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let style = diagram.node_style(WITNESS_ID, NodeShape::Box);
    let style = NodeStyle { icon: Some(Icon::Eye), status: String::new(), ..style };
    let mut inside = diagram.node(WITNESS_ID, rect, &style);
    let Some(node) = world.node(WITNESS_ID) else { return };
    let Some(Failover::Witness(witness)) = node.machine() else { return };
    let lang = diagram.lang();
    let site = site_name(witness.view.active, lang);
    let mut widgets = diagram.widgets(WITNESS_ID);
    let line_height = (inside.height / 2.0).max(13.0);
    widgets.text(
        inside.take_top(line_height),
        &format!("DNS → {site}"),
        font::CAPTION.bold(),
        ColorToken::Ink,
    );
    let (text, color) = match witness.candidate {
        Some(_) => (strings::PROBING.fill(lang, &[("site", &site)]), ColorToken::Warn),
        None => {
            (strings::EPOCH.fill(lang, &[("epoch", &witness.view.epoch.to_string())]), ColorToken::InkSoft)
        }
    };
    widgets.text(inside, &text, font::CAPTION, color);
}

fn draw_client(diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect) {
    let mut style = diagram.node_style(node.id, NodeShape::Box);
    let order = std::mem::take(&mut style.status);
    if rect.width < 90.0 {
        (style.name, style.icon) = (String::new(), None);
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let Some(Failover::Client(client)) = node.machine() else { return };
    if let Some(site) = client.site {
        let line = Style::stroke(ColorToken::Control, 2.0);
        diagram.styled_link(node.id, site, if client.is_fresh { line } else { line.dashed(3.0, 4.0) });
    }
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let mut widgets = diagram.widgets(node.id);
    let line_height = (inside.height / 3.0).max(13.0);
    let brief =
        client.pending.map(|call| call.write).or(client.last_acknowledged).map(|write| write.to_string());
    let choices = [order.as_str(), brief.as_deref().unwrap_or_default()];
    widgets.first_fitting(inside.take_top(line_height), &choices, font::CAPTION, style.status_tint.text());
    let Some(site) = client.site else { return };
    let name = site_name(site, lang);
    let cached = if client.is_fresh { strings::CACHED } else { strings::CACHE_EXPIRED };
    let choices = [&*cached.fill(lang, &[("site", &name)]), &format!("→ {name}"), &name];
    widgets.first_fitting(inside.take_top(line_height), &choices, font::CAPTION, ColorToken::InkSoft);
    if let Some(timer) = node.timers().find(|timer| node.timer_name(timer) == timer_name::TTL) {
        let left = timer.fires_us.saturating_sub(now_us) as f64
            / timer.fires_us.saturating_sub(timer.set_us).max(1) as f64;
        if inside.height >= 13.0 && inside.width >= 70.0 {
            widgets.text(inside.take_left(28.0), "TTL", font::CAPTION, ColorToken::InkSoft);
        }
        let bar = Rect::new(inside.x, inside.center().y - 0.5, inside.width, 4.0);
        widgets.bar(bar, left, 0.0, Tint::Neutral);
    }
}

fn draw_site(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect) {
    let lang = diagram.lang();
    let title = if rect.height >= 140.0 { strings::DATA_CENTRE.get(lang) } else { "" };
    let mut zone = diagram.widgets(None).zone(rect, title, Tint::Neutral);
    zone.take_top(if title.is_empty() { 0.0 } else { 4.0 });
    let mut style = NodeStyle { icon: Some(Icon::Cylinder), ..diagram.node_style(node.id, NodeShape::Box) };
    let summary = FailoverModel.appearance(world, node, lang);
    let is_split = query::is_split_brain(world);
    (style.status, style.status_tint) = (summary.role, if is_split { Tint::Danger } else { Tint::Neutral });
    if is_split {
        style.tint = Tint::Danger;
    }
    if zone.width < 190.0 {
        style.icon = None;
    }
    let mut inside = diagram.node(node.id, zone, &style);
    let (Some(log), Some(peer)) = (query::log_of(node), world.node(query::peer_of(node.id))) else { return };
    let peer_log = query::log_of(peer);
    let shows_losses = !diagram.options.is_question_open;
    let is_active = query::active_site(world).is_some_and(|(id, _)| id == node.id);
    let mut widgets = diagram.widgets(node.id);
    let line = inside.take_bottom(if inside.height >= 66.0 { 18.0 } else { 14.0 });
    if node.status == Status::Up {
        widgets.text(line, &summary.remark, font::CAPTION, Tint::from(summary.severity).text());
    }
    let mut block = inside.centered(inside.width, 68.0);
    let note = block.take_bottom((block.height - 22.0).clamp(0.0, 26.0));
    let end = log.end().max(peer_log.map_or(0, Log::end));
    let window = StripWindow::newest(1..end + 1, block.width, cell_width(log, peer_log, block.width));
    let is_lost =
        |record: Record| shows_losses && record.write.is_some_and(|write| history.lost.contains(&write));
    widgets.strip(block, window, &|lsn| {
        let record = log.get(lsn)?;
        let chip = order_chip(record.write?, record.epoch);
        Some(match record.write.is_some_and(|write| history.is_acknowledged(write)) {
            true if is_lost(record) => chip.with_state(ChipState::Lost),
            is_acknowledged => chip.pending_if(!is_acknowledged),
        })
    });
    let extent = |test: &dyn Fn(u64, Record) -> bool| {
        let mut matching =
            window.indices().filter(|&lsn| log.get(lsn).is_some_and(|record| test(lsn, record)));
        let first = matching.next()?;
        Some((window.edge_x(block, first), window.edge_x(block, matching.next_back().unwrap_or(first) + 1)))
    };
    let is_at_risk = |lsn: u64, record: Record| {
        peer_log.and_then(|log| log.get(lsn)) != Some(record)
            && record.write.is_some_and(|write| history.is_acknowledged(write))
    };
    if let Some(extent) = extent(&|_, record| is_lost(record)) {
        let texts = [strings::LOST_LONG.get(lang), strings::LOST_SHORT.get(lang)];
        draw_bracket(&mut widgets, note, extent, &texts, ColorToken::Danger);
    } else if is_active && shows_losses && history.lost_count > 0 {
        let list = strings::MISSING.fill(lang, &[("orders", &list_orders(history))]);
        let count = strings::MISSING_COUNT.fill(lang, &[("count", &history.lost_count.to_string())]);
        widgets.first_fitting(note, &[&list, &count], font::CAPTION.bold(), ColorToken::Danger);
    } else if let Some(extent) = extent(&is_at_risk) {
        let texts = [strings::AT_RISK_LONG.get(lang), strings::AT_RISK_SHORT.get(lang)];
        draw_bracket(&mut widgets, note, extent, &texts, ColorToken::Warn);
    }
}

/// Returns a cell width that fits the recent orders of both sites, so that their strips are aligned.
fn cell_width(log: &Log, peer_log: Option<&Log>, strip_width: f64) -> f64 {
    let recent = std::iter::once(log).chain(peer_log).flat_map(|log| log.iter().rev().take(12));
    let widths =
        recent.filter_map(|(_, record)| record.write).map(|write| font::BODY.width_of(&write.to_string()));
    widths.fold(if strip_width >= 240.0 { 38.0 } else { 22.0 }, f64::max)
}

fn order_chip(write: Write, epoch: u32) -> Chip {
    Chip::new(write.to_string(), Tint::Epoch(epoch.into()))
}

/// Lists the lost orders, abbreviated if there are more than four.
fn list_orders(history: &History) -> String {
    let names: Vec<String> = history.lost.iter().take(4).map(Write::to_string).collect();
    format!("{}{}", names.join(", "), if history.lost_count > 4 { "…" } else { "" })
}

/// Draws a bracket under part of a strip, labelled with the first of `texts` that fits.
fn draw_bracket(
    widgets: &mut WidgetPainter<'_>,
    mut row: Rect,
    (left, right): (f64, f64),
    texts: &[&str],
    color: ColorToken,
) {
    let bracket = row.take_top((row.height - 13.0).clamp(4.0, 9.0));
    let bracket = Rect { x: left + 1.5, width: right - left - 3.0, ..bracket };
    let points = [(0.0, 0.45), (0.0, 0.9), (1.0, 0.9), (1.0, 0.45)].map(|(x, y)| bracket.at(x, y));
    widgets.pen().polyline(&points, false, Style::stroke(color, 1.5));
    let font = font::CAPTION.bold().middle();
    if let Some(text) = texts.iter().find(|text| font.width_of(text) <= row.width) {
        let width = font.width_of(text);
        widgets.text(
            Rect { x: bracket.center().x - width / 2.0, width, ..row }.moved_into(row),
            text,
            font,
            color,
        );
    }
}

/// Draws the link between the sites, labelled with its replication mode or failure.
fn draw_replication(world: World<'_>, diagram: &mut Diagram<'_>, mut wan: Rect) {
    let [one, other]: [NodeId; 2] = SITES;
    let is_up = |id: NodeId| world.node(id).is_some_and(|node| node.status == Status::Up);
    let is_connected =
        is_up(one) && is_up(other) && !world.is_partitioned(one, other) && !world.is_partitioned(other, one);
    let line = Style::stroke(ColorToken::Control, 2.0);
    diagram.styled_link(one, other, if is_connected { line } else { line.dashed(2.0, 5.0).faded(0.6) });
    let is_synchronous = world.params().is_some_and(|params| params.is_enabled(Rule::BothSites));
    let (text, color) = match is_connected {
        _ if query::is_split_brain(world) => (strings::SPLIT_BRAIN, ColorToken::Danger),
        false => (strings::NOT_REPLICATING, ColorToken::Warn),
        true if is_synchronous => (strings::SYNCHRONOUS, ColorToken::InkSoft),
        true => (strings::ASYNCHRONOUS, ColorToken::InkSoft),
    };
    let font = if color == ColorToken::Danger { font::TITLE } else { font::CAPTION };
    if wan.width >= 84.0 {
        let label = wan.take_bottom(0.5 * wan.height - 24.0).translated(Point::new(0.0, 2.0));
        let text = diagram.localize(text);
        diagram.widgets(None).paragraph(label, text, font.middle(), color);
    }
}

/// Formats an epoch, such as `E2`.
fn format_epoch(epoch: u32) -> String {
    format!("E{epoch}")
}
