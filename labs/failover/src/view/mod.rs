//! The view, whose diagram shows clients and the witness above two data centres with their logs, and below them
//! a time axis with the cost of the last disaster, in data and in time.
//!
//! An order has the colour of the epoch in which it was accepted.

mod appearance;
mod fields;
mod headline;
mod history;
mod recovery;
mod site;
mod timeline;

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::{Command, Failover, Message, Rule, SITES, WITNESS_ID, peer_of};

use self::appearance::site_name;
use self::appearance::{client_appearance, in_epoch, site_appearance};
use self::history::History;
use self::site::{ROOF_HEIGHT, draw_site, order_chip};
use super::model::FailoverModel;
use super::strings::{self, command, command_name, setting, timer_name};
use super::{Node, World, query};

impl LabView for FailoverModel {
    type History = History;

    const FORMATTERS: Formatters<Failover> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Failover> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] =
        &["timeline", "rpo", "rto", "replication", "ttl", "wires", "epoch"];
    const EXTRAS: &'static [Extra] = &[("timeline", &[])];
    const ANSWER_PARTS: &'static [&'static str] = &["losses"];
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format_epoch(epoch as u32);

    fn summary(&self, world: World<'_>, history: &History, _: &Settings) -> Map<String, Value> {
        let outage_us = history.recovery.disaster.as_ref().map_or(0, |it| it.outage_us(world.now_us()));
        let is_suspicion = history.recovery.disaster.as_ref().is_some_and(recovery::Disaster::is_suspicion);
        let is_requested = |node| query::site_of(node).is_some_and(|site| site.activation_requested);
        let requested: Value =
            world.servers().map(|node| (node.id.to_string(), Value::from(is_requested(node)))).collect();
        let last_order = |node: Node<'_>| {
            let write = match node.machine() {
                Some(Failover::Client(client)) => client.last_acknowledged,
                _ => {
                    query::log_of(node).and_then(|log| log.iter().rev().find_map(|(_, record)| record.write))
                }
            };
            (node.id.to_string(), Value::from(write.map(strings::order_label)))
        };
        merge_fields([json!({
            "lost": history.lost_count,
            "outage_us": outage_us,
            "requested": requested,
            "is_suspicion": is_suspicion,
            "last_order": world.servers().chain(world.clients()).map(last_order).collect::<Value>(),
        })])
    }

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let site = query::site_of(node)?;
        // An active site that still waits for its standby can be told to continue without it.
        let is_sole_site = site.leading.is_some() && site.view.is_alone;
        (is_sole_site && matches!(command, Command::Activate)).then_some(strings::ALREADY_ACTIVE)
    }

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

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        match node.machine() {
            Some(Failover::Site(site)) => site_appearance(world, node, site, wording),
            Some(Failover::Witness(witness)) => NodeAppearance {
                role: format!("DNS → {}", wording.value(&site_name(witness.view.active, wording.lang))),
                ..in_epoch(witness.view.epoch)
            },
            Some(Failover::Client(client)) => client_appearance(client, wording.lang),
            None => NodeAppearance::default(),
        }
    }

    /// Draws the whole diagram.
    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area().centered(1_000.0, f64::MAX);
        let (height, is_wide) = (area.height, diagram.is_wide());
        headline::draw(world, history, diagram, area.take_top((0.08 * height).min(44.0)));
        area.take_top(0.04 * height - 10.0);
        let count = world.clients().len();
        // A narrow picture has height to spare, but no width. With the captions above the clients, there is room
        // around the witness for messages and the border of a partition.
        let is_stacked = height >= 360.0 && !is_wide && count == 2;
        let row_height = if height < 340.0 { 52.0 } else { 62.0 };
        let stack_height = if diagram.is_omitted("ttl") { 85.0 } else { 100.0 };
        let mut top = area.take_top(if is_stacked { stack_height } else { row_height });
        let has_long_wires = is_stacked && diagram.is_omitted("timeline");
        area.take_top(if has_long_wires { 72.0 } else { (0.15 * height - 22.0).min(60.0) });
        if !diagram.is_omitted("timeline") {
            let axis =
                area.take_bottom(if height >= 470.0 { timeline::FULL_HEIGHT } else { timeline::MIN_HEIGHT });
            diagram.part("timeline", |diagram| timeline::draw(world, history, diagram, axis));
        }
        area.take_bottom(0.04 * height - 6.0);
        let mut sites = area.inset(4.0, 0.0).centered(780.0, 250.0);

        let witness =
            top.centered((0.24 * top.width).clamp(112.0, 160.0), top.height).take_bottom(row_height);
        // A single client is in the middle, where its wire can swing from one site to the other.
        let witness = if count == 1 { Rect { x: sites.right() - witness.width, ..witness } } else { witness };
        draw_witness(world, diagram, witness);
        let side_width = match count {
            1 => top.width / 2.0 + 20.0,
            _ if is_stacked => witness.x - top.x - 16.0,
            _ => witness.x - top.x - if is_wide { 70.0 } else { 6.0 },
        };
        let sides = [top.take_left(side_width), top.take_right(side_width)];
        for (index, client) in world.clients().enumerate() {
            let is_left = index.is_multiple_of(2);
            let on_side = if is_left { count.div_ceil(2) } else { count / 2 };
            let anchor = match (is_stacked, is_left) {
                (true, _) => Anchor::Middle,
                (false, true) => Anchor::End,
                (false, false) => Anchor::Start,
            };
            draw_client(world, diagram, client, sides[index % 2].column(index / 2, on_side, 6.0), anchor);
        }

        let width = (sites.width - (0.45 * sites.width - 130.0).max(30.0)) / 2.0;
        let wan = sites.inset(width, 0.0);
        let rects = [sites.take_left(width), sites.take_right(width)];
        for (id, rect) in SITES.into_iter().zip(rects) {
            if let Some(node) = world.node(id) {
                draw_site(world, history, diagram, node, rect);
                route_to_site(world, diagram, id);
            }
        }
        diagram.part("replication", |diagram| draw_replication(world, diagram, wan));
    }

    /// Styles a message. Heartbeats and the sites' routine exchanges with the witness are background traffic.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let to = sent.to;
        let named = MessageStyle::labeled(faultscope_core::Message::name(sent.body));
        let labeled = |text: LocalizedText| MessageStyle::labeled(text.get(wording.lang));
        let epoch_at =
            |site: NodeId| world.node(site).and_then(query::site_of).map_or(0, |site| site.view.epoch);
        let site_chip =
            |site: NodeId, tint: Tint| Chip::new(wording.value(&site_name(site, wording.lang)), tint);
        match *sent.body {
            Message::Lookup if sent.from.is_client() => MessageStyle::labeled("DNS?"),
            Message::Address { site } => {
                MessageStyle::labeled("DNS").with_payload(site_chip(site, Tint::Neutral))
            }
            Message::Write { write } => named.with_payload(order_chip(write, epoch_at(to)).pending_if(true)),
            Message::Written { write } => {
                MessageStyle::labeled("OK").with_payload(order_chip(write, epoch_at(sent.from)))
            }
            Message::Replicate { ref records, .. } => match records.last() {
                Some(last) => MessageStyle::default().with_payload(Chip::new(
                    strings::format_records(records),
                    Tint::Epoch(last.epoch.into()),
                )),
                None => MessageStyle { is_background: true, ..labeled(strings::HEARTBEAT) },
            },
            Message::Ack { flushed, .. } => {
                let waiting = world.node(to).and_then(query::site_of).and_then(|site| site.leading.as_ref());
                let is_awaited =
                    waiting.is_some_and(|leading| leading.waiting.iter().any(|&(.., lsn)| lsn <= flushed));
                if is_awaited { named } else { MessageStyle::background() }
            }
            Message::Active { view } if view.epoch > epoch_at(to) && to != WITNESS_ID => {
                labeled(strings::ACTIVE).with_payload(site_chip(view.active, Tint::Epoch(view.epoch.into())))
            }
            Message::NotActive => labeled(strings::NOT_ACTIVE),
            Message::Claim { is_planned: true, .. } => labeled(strings::OPERATORS_DECISION),
            Message::Claim { .. } => labeled(strings::ASK_VOTE),
            Message::StillThere { .. } => labeled(strings::PROBE),
            Message::Rejoin { .. } => labeled(strings::READMIT),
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
            Control::crash("crash-active", strings::CRASH_ACTIVE, &world, active),
            Control::partition("partition", strings::PARTITION_NETWORK, &world, isolated),
            Control::command(
                "fail-over",
                strings::SWITCH_MANUALLY,
                &world,
                standby.or(lone_site),
                "activate",
            ),
            Control::heal(&world),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::latest_view(world).map_or(0, |view| view.epoch.into())
    }
}

/// Sets the paths from the clients and the witness to the roof of a site, clear of its cooling units.
fn route_to_site(world: World<'_>, diagram: &mut Diagram<'_>, site: NodeId) {
    let Some(target) = diagram.placement(site).map(|placement| placement.bounds) else { return };
    for id in world.clients().map(|node| node.id).chain([WITNESS_ID]) {
        let Some(source) = diagram.placement(id).map(|placement| placement.bounds) else { continue };
        // From near the middle, an order passes between the site's name and its role on the way to the log.
        let end = target.at(if site == SITES[0] { 0.55 } else { 0.45 }, 0.0);
        let start = source.at(0.5, 1.0);
        let y = start.y.midpoint(target.y - ROOF_HEIGHT);
        diagram.route(id, site, [start, Point::new(start.x, y + 8.0), Point::new(end.x, y - 8.0), end]);
    }
}

/// Draws how much of a node's timer has elapsed, if it is running.
fn draw_timer(widgets: WidgetPainter<'_>, rect: Rect, node: Node<'_>, name: &str, now_us: u64) {
    let Some(timer) = node.timers().find(|timer| node.timer_name(timer) == name) else { return };
    let total_us = timer.fires_us.saturating_sub(timer.set_us).max(1);
    let elapsed = now_us.saturating_sub(timer.set_us).min(total_us) as f64 / total_us as f64;
    widgets.exact().bar(rect.centered(rect.width, 5.0), elapsed, 0.0, Tint::Warn);
}

fn draw_witness(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let style = diagram.node_style(WITNESS_ID, NodeShape::Box);
    let style = NodeStyle { icon: Some(Icon::Eye), status: String::new(), ..style };
    let mut inside = diagram.node(WITNESS_ID, rect, &style);
    let Some(node) = world.node(WITNESS_ID) else { return };
    let Some(Failover::Witness(witness)) = node.machine() else { return };
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let site = wording.value(&site_name(witness.view.active, lang));
    let bar = rect.inset(10.0, 1.0).take_bottom(5.0);
    draw_timer(diagram.widgets(WITNESS_ID), bar, node, timer_name::DECISION, now_us);
    let mut widgets = diagram.widgets(WITNESS_ID);
    let line_height = (inside.height / 2.0).max(13.0);
    // With room for one line, a probe replaces the address.
    if inside.height >= 26.0 || witness.candidate.is_none() {
        widgets.text(
            inside.take_top(line_height),
            &format!("DNS → {site}"),
            font::CAPTION.bold(),
            ColorToken::Ink,
        );
    }
    if witness.candidate.is_some() && node.status == Status::Up {
        widgets.text(inside, &fill!(strings::PROBING, lang, site), font::CAPTION, ColorToken::Warn);
    } else {
        let text = fill!(strings::EPOCH, lang, epoch = witness.view.epoch);
        diagram.part("epoch", |diagram| {
            diagram.widgets(WITNESS_ID).text(inside, &text, font::CAPTION, ColorToken::InkSoft)
        });
    }
}

/// Draws a client as a person, with its latest order and its cached address. These end or start at the person,
/// or are centred above, according to `anchor`.
fn draw_client(world: World<'_>, diagram: &mut Diagram<'_>, node: Node<'_>, mut rect: Rect, anchor: Anchor) {
    let mut style = diagram.node_style(node.id, NodeShape::Disc);
    let order = std::mem::take(&mut style.status);
    let (is_left, is_stacked) = (anchor == Anchor::End, anchor == Anchor::Middle);
    let (size, has_caption) = ((0.25 * rect.width).clamp(28.0, 48.0), is_stacked || rect.width >= 90.0);
    let (caption_height, line_height) = (if node.status == Status::Up { 16.0 } else { 31.0 }, 14.0);
    let (mut disc, mut inside) = if is_stacked {
        let disc = rect.take_bottom(40.0).centered(34.0, 40.0);
        (disc, if diagram.is_omitted("ttl") { rect.take_bottom(caption_height + line_height) } else { rect })
    } else {
        let mut take = |width| if is_left { rect.take_right(width) } else { rect.take_left(width) };
        let (disc, _) = (take(size), take(4.0));
        (disc, take(if has_caption { 130.0 } else { 0.0 }))
    };
    let font = font::CAPTION.anchored(anchor);
    style.icon = style.icon.filter(|_| has_caption);
    diagram.node(node.id, disc.take_bottom(size.max(40.0)), &style);
    if has_caption {
        diagram.caption(node.id, inside.take_top(caption_height), &style, anchor);
    }
    let Some(Failover::Client(client)) = node.machine() else { return };
    let is_down = client.site.and_then(|site| world.node(site)).is_some_and(|site| site.status != Status::Up);
    // An idle client whose address has expired asks DNS before it uses that site again.
    let is_using_address = client.is_fresh || client.pending.is_some();
    if node.status == Status::Up {
        let order = Interaction::Act(vec![Action::command(node.id, command_name::WRITE)]);
        let text = if diagram.settings().read(setting::LOOK) { strings::ORDER_AT } else { strings::WRITE_AT };
        diagram.menu_item(node.id, Hotspot::new(fill!(text, diagram.wording(), client = node.id), order));
    }
    diagram.part("wires", |diagram| {
        let is_active =
            |site: NodeId| !is_down && query::active_site(world).is_some_and(|(id, _)| id == site);
        let Some(site) = client.site.filter(|&site| is_using_address || is_active(site)) else { return };
        if is_down {
            diagram.styled_link(node.id, site, Style::stroke(ColorToken::Danger, 3.0).dashed(6.0, 4.0));
            diagram.mark_unanswered(node.id, site);
        } else {
            // The wire has the colour of the orders that the site at its end accepts.
            let epoch = world.node(site).and_then(query::site_of).map_or(0, |site| site.view.epoch);
            let width = if client.is_fresh { 5.0 } else { 3.0 };
            diagram.styled_link(
                node.id,
                site,
                Style::stroke(Tint::Epoch(epoch.into()).stroke(), width).faded(0.55),
            );
        }
    });
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let noun = strings::write_noun(diagram);
    let mut widgets = diagram.widgets(node.id);
    let brief = client.pending.map(|call| call.write).or(client.last_acknowledged).map(strings::order_label);
    let order = if brief.is_none() { fill!(strings::NO_ORDERS, lang, noun) } else { order };
    let choices = [order.as_str(), brief.as_deref().unwrap_or_default()];
    widgets.first_fitting(inside.take_top(line_height), &choices, font, style.status_tint.text());
    let Some(site) = client.site else { return };
    let name = wording.value(&site_name(site, lang));
    let cached = if client.is_fresh { strings::CACHED } else { strings::LAST_USED };
    let choices = [&*fill!(cached, lang, site = name), &format!("→ {name}"), &name];
    let color = if is_down && is_using_address { ColorToken::Danger } else { ColorToken::InkSoft };
    let line = inside.take_top(line_height);
    diagram.part("ttl", |diagram| diagram.widgets(node.id).first_fitting(line, &choices, font, color));
    if let Some(timer) = node.timers().find(|timer| node.timer_name(timer) == timer_name::TTL)
        && has_caption
    {
        let left = timer.fires_us.saturating_sub(now_us) as f64
            / timer.fires_us.saturating_sub(timer.set_us).max(1) as f64;
        diagram.part("ttl", |diagram| {
            let mut widgets = diagram.widgets(node.id);
            inside = match anchor {
                Anchor::Start => inside.take_left(80.0),
                Anchor::Middle => inside.centered(80.0, inside.height),
                Anchor::End => inside.take_right(80.0),
            };
            if inside.height >= 13.0 && inside.width >= 70.0 {
                widgets.text(inside.take_left(28.0), "TTL", font::CAPTION, ColorToken::InkSoft);
            }
            let bar = Rect::new(inside.x, inside.center().y - 0.5, inside.width, 4.0);
            widgets.exact().bar(bar, left, 0.0, Tint::Neutral);
        });
    }
}

/// Draws the link between the sites, labelled with its replication mode or failure.
fn draw_replication(world: World<'_>, diagram: &mut Diagram<'_>, mut wan: Rect) {
    let [one, other]: [NodeId; 2] = SITES;
    let is_up = |id: NodeId| world.node(id).is_some_and(|node| node.status == Status::Up);
    let is_connected = is_up(one) && is_up(other) && world.is_connected(one, other);
    let line = Style::stroke(ColorToken::Control, 2.0);
    diagram.styled_link(one, other, if is_connected { line } else { line.dashed(2.0, 5.0).faded(0.6) });
    let is_synchronous = world.params().is_some_and(|params| params.is_enabled(Rule::BothSites));
    let active = query::active_site(world);
    let has_copies =
        is_up(one) && is_up(other) && active.is_some_and(|(id, _)| !world.is_partitioned(id, peer_of(id)));
    let is_alone = active.is_some_and(|(_, site)| site.view.is_alone);
    let lacks_witness = world.params().is_some_and(|params| params.is_enabled(Rule::AskWitness))
        && active.is_some_and(|(id, _)| !is_up(WITNESS_ID) || !world.is_connected(id, WITNESS_ID));
    let (text, color) = match is_connected {
        _ if query::is_split_brain(world) => (strings::SPLIT_BRAIN, ColorToken::Danger),
        _ if !has_copies => (strings::NOT_REPLICATING, ColorToken::Warn),
        false => (strings::REPLIES_BLOCKED, ColorToken::Warn),
        true if is_alone && lacks_witness => (strings::NOT_READMITTED, ColorToken::Warn),
        true if is_alone => (strings::CATCHING_UP, ColorToken::InkSoft),
        true if is_synchronous => (strings::SYNCHRONOUS, ColorToken::InkSoft),
        true => (strings::ASYNCHRONOUS, ColorToken::InkSoft),
    };
    let sender = active.and_then(|(id, _)| Some((id, diagram.placement(id)?.bounds)));
    if let Some((id, bounds)) = sender.filter(|_| has_copies) {
        let x = if id == one { wan.right() - 1.0 } else { wan.x + 1.0 };
        let tip = Point::new(x, bounds.center().y);
        diagram.widgets(None).behind().pen().arrowhead(
            bounds.center(),
            tip,
            10.0,
            10.0,
            Style::fill(ColorToken::Control),
        );
    }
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
