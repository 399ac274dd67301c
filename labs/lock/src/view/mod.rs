//! The view, whose diagram shows the lock service above the clients and the counter that they share, and a
//! timeline that compares the service's view with the clients' beliefs.
//!
//! Each client has one colour, used for its key icon, the padlock that it holds and its timeline spans.

mod appearance;
mod chubby;
mod fields;
mod history;
mod service;
mod timeline;

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::{message_style, server_appearance, time_left};
use faultscope_lab_shared::faults;
use faultscope_protocol::lock::{
    Client, Command, Lock, LockAttemptId, MUTEX, Message, Params, Phase, RESOURCE, RecipeStep, Resource,
    Rule, SERVICE, StoreCommand, Variant,
};

use self::appearance::{
    activity, brief_activity, client_appearance, client_tint, padlock_appearance, resource_appearance,
};
use self::history::{History, Rejection};
use super::model::LockModel;
use super::strings::{self, command, timer_name};
use super::{Node, World, query};

/// The smallest height of the timeline, in pixels.
const MIN_TIMELINE_HEIGHT: f64 = 62.0;
/// The number of clients beyond which their links would pass behind each other.
const MAX_LINKED_CLIENTS: usize = 3;

impl LabView for LockModel {
    type History = History;

    const FORMATTERS: Formatters<Lock> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Lock> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["timeline"];
    const EXTRAS: &'static [Extra] = &[("timeline", &[])];
    const ANSWER_PARTS: &'static [&'static str] = &["warnings"];
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("c{epoch}");

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let is_primary = self.protocol != Variant::Redlock && query::as_store(node)?.is_primary(node.id);
        (is_primary && matches!(command, Command::Promote)).then_some(strings::ALREADY_PRIMARY)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let variant = self.protocol;
        let name = match node.role() {
            _ if node.id.is_client() => strings::CLIENT,
            RESOURCE => strings::COUNTER,
            MUTEX => strings::MUTEX,
            SERVICE => strings::SERVER,
            _ if variant == Variant::Redlock => strings::MASTER,
            _ => strings::LOCK_SERVICE,
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        if let Some(resource) = query::as_resource(node) {
            return resource_appearance(resource, lang);
        }
        match node.machine() {
            Some(Lock::Client(client)) => client_appearance(world, node.id, client, lang),
            Some(Lock::Service(server)) => {
                let is_chubby = query::lock_variant(node) == Some(Variant::Chubby);
                server_appearance(server, if is_chubby { strings::MASTER } else { strings::LEADER }, lang)
            }
            Some(Lock::Store(_) | Lock::Mutex(_)) => padlock_appearance(node, wording),
            Some(Lock::Resource(_)) | None => NodeAppearance::default(),
        }
    }

    /// Draws the whole diagram.
    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
        let (Some(params), mut area) = (world.params(), diagram.area()) else { return };
        let clients: Vec<Node<'_>> = world.clients().collect();
        let is_side_by_side =
            diagram.options.width >= 530.0 && clients.len() <= if diagram.is_short() { 4 } else { 2 };
        let service_height = match params.variant {
            Variant::None => 30.0,
            variant if variant.uses_service() => (0.28 * area.height).clamp(104.0, 146.0),
            _ => (0.22 * area.height).clamp(72.0, 112.0),
        };
        let (min_needed, needed, max_timeline) = match (is_side_by_side, clients.len()) {
            (true, ..=2) => (130.0, 130.0, 108.0),
            (true, _) => (158.0, 158.0, 108.0),
            (false, _) => (200.0, 215.0, 84.0),
        };
        // The timeline matters more than the headline.
        if area.height - service_height - min_needed >= MIN_TIMELINE_HEIGHT + 26.0 {
            draw_headline(world, history, diagram, &mut area);
        }
        let spare = area.height - service_height;
        let has_height = spare - min_needed >= MIN_TIMELINE_HEIGHT;
        // The counter moves up beside the service if that makes room for the timeline, and the znodes still fit.
        let is_compact = params.variant != Variant::None
            && !has_height
            && (area.width >= 400.0 || !params.variant.uses_service());
        if params.variant != Variant::None && (has_height || is_compact) && !diagram.is_omitted("timeline") {
            let height =
                if is_compact { 84.0 } else { (spare - needed).max(MIN_TIMELINE_HEIGHT).min(max_timeline) };
            diagram.part("timeline", |diagram| {
                timeline::draw(world, history, diagram, area.take_bottom(height));
            });
            area.take_bottom(6.0);
        }
        let mut service = area.take_top(service_height);
        let (client_rects, counter) = if is_compact {
            let counter = service.take_right((0.3 * service.width).min(160.0));
            service.take_right(8.0);
            area.take_top((area.height - 72.0).min(52.0));
            (place_clients(area, clients.len()), counter)
        } else if is_side_by_side {
            place_side_by_side(area, clients.len())
        } else {
            place_in_rows(area, clients.len())
        };
        service::draw(world, params, diagram, service);
        for (&client, rect) in clients.iter().zip(client_rects) {
            draw_client(world, params, diagram, client, rect);
            if clients.len() <= MAX_LINKED_CLIENTS {
                link_client(world, params, diagram, client);
            }
        }
        if let Some(node) = world.servers().find(|node| node.role() == RESOURCE) {
            draw_counter(history, diagram, node, counter);
        }
    }

    /// Styles a message. A token or owner has the colour of its client.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let lang = wording.lang;
        let message = sent.body;
        let with_token = |label: String, owner: LockAttemptId, token: Option<u64>| MessageStyle {
            payload: token
                .map(|token| Chip::new(strings::token_label(token, lang), client_tint(owner.client))),
            ..MessageStyle::labeled(label)
        };
        let value =
            |value: u64, owner: LockAttemptId| Chip::new(value.to_string(), client_tint(owner.client));
        match *message {
            Message::Answer { owner, asked: StoreCommand::SetNx, is_ok: true, token } => {
                with_token("OK".to_owned(), owner, token)
            }
            Message::Answer { asked: StoreCommand::SetNx, .. } => {
                MessageStyle::labeled(strings::DENIED.get(lang))
            }
            Message::Read { owner, token } => with_token(strings::READ.get(lang).to_owned(), owner, token),
            Message::Write { owner, token, value } => {
                with_token(fill!(strings::WRITE, lang, value), owner, token)
            }
            Message::Value { owner, value: read } => {
                MessageStyle::labeled(strings::VALUE.get(lang)).with_payload(value(read, owner))
            }
            Message::Written { .. } => MessageStyle::labeled("OK"),
            Message::Refused { .. } => MessageStyle::default().with_payload(
                Chip::new(strings::STALE_TOKEN.get(lang), Tint::Danger).with_state(ChipState::Lost),
            ),
            Message::Answer { .. } | Message::Unlocked { .. } | Message::Primary { .. } => {
                MessageStyle::background()
            }
            Message::Service(ref message) if self.protocol == Variant::Chubby => {
                chubby::message_style(world, (sent.from, sent.to), message, lang)
            }
            Message::Service(ref message) => message_style(message, lang),
            Message::Replicate { lock, .. } => MessageStyle {
                payload: lock.map(|key| owner_chip(key.owner.client, wording)),
                ..MessageStyle::labeled(faultscope_core::Message::name(message))
            },
            Message::SetNx { owner, .. }
            | Message::SetEx { owner, .. }
            | Message::Del { owner }
            | Message::DelIfMine { owner }
            | Message::Lock { owner }
            | Message::Locked { owner }
            | Message::Unlock { owner } => MessageStyle::labeled(strings::message(message, false, wording))
                .with_payload(owner_chip(owner.client, wording)),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let variant = self.protocol;
        let running = || {
            let running = world.clients().filter(|node| node.status == Status::Up);
            running.filter_map(|node| Some((node.id, query::as_client(node)?)))
        };
        let workload = |client: &Client| (client.job.is_some(), client.queue.len(), client.done);
        let least_busy = running().min_by_key(|(_, client)| workload(client)).map(|(id, _)| id);
        let has_read = |client: &Client| client.job.as_ref().is_some_and(|job| job.phase == Phase::Working);
        let holder = running().find(|(_, client)| match variant {
            Variant::None => has_read(client),
            _ => client.holding.is_some(),
        });
        let holder = holder.map(|(id, _)| id);
        let freeze = |label| Control::button("freeze-holder", label, holder.map(Action::Pause));
        let crash = |label| Control::crash("crash-holder", label, &world, holder);
        let (freeze, crash) = match variant {
            Variant::None => {
                (freeze(strings::FREEZE_CLIENT).stand_in(), crash(strings::CRASH_CLIENT).stand_in())
            }
            _ => (freeze(strings::FREEZE_HOLDER), crash(strings::CRASH_HOLDER)),
        };
        vec![
            Control::request("increment", strings::INCREMENT, &world, least_busy, "increment"),
            freeze,
            crash,
            Control::heal(&world),
        ]
    }

    fn summary(&self, world: World<'_>, history: &History, _: &Settings) -> Map<String, Value> {
        let believers = world.clients().filter_map(query::as_client).filter(|it| it.holding.is_some());
        merge_fields([
            json!({
                "erased_increments": history.erased_increments,
                "is_last_write_late": history.is_last_write_late,
                "believers": believers.count() as u64,
            }),
            faults::figures(&world),
            majority_figures(world, self.protocol),
        ])
    }

    /// Returns the epoch of the service's current holder.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        query::grantees(world).first().map_or(0, |&client| appearance::client_epoch(client))
    }
}

/// Returns the number of the lock's `servers`, the `majority` that a grant needs, the most that are `available` for one,
/// whether that suffices, and the clients that are `stranded` without a majority.
fn majority_figures(world: World<'_>, variant: Variant) -> Value {
    let servers = || world.servers().filter(|node| node.role() != RESOURCE);
    let answering = |id: NodeId| {
        servers().filter(move |it| it.status == Status::Up && (it.id == id || world.is_connected(id, it.id)))
    };
    // A Redlock client collects the votes itself. Any other needs a server that can.
    let votes = |client: NodeId| match variant {
        Variant::Redlock => answering(client).count(),
        _ => answering(client).map(|server| answering(server.id).count()).max().unwrap_or(0),
    };
    let clients = || world.clients().map(|node| node.id);
    let takes_any_vote = variant == Variant::Redlock
        && world.params().is_some_and(|params| !params.is_enabled(Rule::NoMajority));
    let majority = if takes_any_vote { 1 } else { servers().count() / 2 + 1 };
    let available = clients().map(votes).max().unwrap_or(0);
    json!({
        "servers": servers().count() as u64,
        "majority": majority as u64,
        "available": available as u64,
        "has_majority": available >= majority,
        "stranded": Vec::from_iter(clients().filter(|&id| votes(id) < majority)),
    })
}

/// Says whether the counter includes every increment that it has acknowledged.
fn draw_headline(world: World<'_>, history: &History, diagram: &mut Diagram<'_>, area: &mut Rect) {
    let counter = world.servers().find_map(query::as_resource);
    let lost = history.erased_increments + counter.map_or(0, |it| it.acknowledged.saturating_sub(it.counter));
    let (text, tint) = match lost {
        0 => (strings::HEADLINE_KEPT, Tint::Ok),
        _ => (strings::HEADLINE_LOST, Tint::Danger),
    };
    diagram.optional_headline(area, text.get(diagram.lang()), tint);
}

/// Places the clients alternately to the left and right of the counter.
fn place_side_by_side(mut area: Rect, count: usize) -> (Vec<Rect>, Rect) {
    area.take_top((area.height - 150.0).clamp(28.0, 60.0));
    let area = area.centered(960.0, area.height);
    let counter = area.centered((0.21 * area.width).clamp(124.0, 170.0), 140.0);
    let width = (0.22 * area.width).clamp(116.0, 190.0);
    let place = |index: usize| {
        let mut rest = area;
        let side = if index.is_multiple_of(2) { rest.take_left(width) } else { rest.take_right(width) };
        side.row(index / 2, count.div_ceil(2), 10.0).centered(width, 112.0)
    };
    ((0..count).map(place).collect(), counter)
}

/// Places the clients in a row above the counter.
fn place_in_rows(mut area: Rect, count: usize) -> (Vec<Rect>, Rect) {
    // The boxes need 140 px for a client to show both its token and a warning.
    let gap = (0.17 * area.height).min(((area.height - 140.0) / 2.0).clamp(30.0, 52.0));
    area.take_top(gap);
    let counter = area.take_bottom((0.4 * area.height).clamp(68.0, 116.0)).centered(190.0, 116.0);
    area.take_bottom(gap);
    (place_clients(area, count), counter)
}

/// Places the clients in a row.
fn place_clients(area: Rect, count: usize) -> Vec<Rect> {
    // Wrap rather than make a box too narrow for its id.
    let rows = if area.width < 40.0 * count as f64 { 2 } else { 1 };
    let (columns, gap) = (count.div_ceil(rows), if count <= 3 { 16.0 } else { 5.0 });
    let place = |index: usize| {
        area.row(index / columns, rows, gap).column(index % columns, columns, gap).centered(170.0, 100.0)
    };
    (0..count).map(place).collect()
}

/// Joins a client to the servers that grant its lock, and to the counter. A link has the client's colour while that server
/// holds the lock for it, or while it is between its read and the end of its write.
fn link_client(world: World<'_>, params: &Params, diagram: &mut Diagram<'_>, node: Node<'_>) {
    let job = query::as_client(node).and_then(|client| client.job.as_ref());
    for server in world.servers() {
        let has_key = query::holder_at(server).is_some_and(|owner| owner.client == node.id);
        let (is_linked, is_in_use) = match (server.role(), params.variant) {
            (RESOURCE, _) => {
                (true, job.is_some_and(|job| matches!(job.phase, Phase::Working | Phase::Writing)))
            }
            (_, Variant::None) => continue,
            (_, Variant::Redlock) => (true, has_key),
            (MUTEX, _) => (params.machine_of(node.id) == server.id, has_key),
            (SERVICE, _) => {
                let state = query::as_server(server).and_then(|server| server.serving_state());
                (state.is_some(), state.and_then(query::znode_holder) == Some(node.id))
            }
            _ => (query::as_store(server).is_none_or(|store| store.is_primary(server.id)), has_key),
        };
        if is_linked {
            let (color, width) =
                if is_in_use { (client_tint(node.id).stroke(), 2.5) } else { (ColorToken::Control, 1.0) };
            diagram.styled_link(node.id, server.id, Style::stroke(color, width));
        }
    }
}

fn draw_client(world: World<'_>, params: &Params, diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect) {
    let tint = client_tint(node.id);
    let mut style = NodeStyle { tint, ..diagram.node_style(node.id, NodeShape::Box) };
    let mut warning = std::mem::take(&mut style.status);
    if diagram.is_masked("warnings") {
        warning.clear();
    }
    if !warning.is_empty() {
        style.tint = Tint::Danger;
    }
    // A fault status would displace the id rather than the name.
    if rect.width < if node.status == Status::Up { 100.0 } else { 150.0 } {
        style.name = String::new();
        style.icon = None;
    } else if rect.width < 150.0 {
        style.icon = None;
    }
    let mut inside = diagram.node(node.id, rect, &style);
    let Some(client) = query::as_client(node) else { return };
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    if node.status == Status::Up {
        let increment = Interaction::Act(vec![Action::command(node.id, "increment")]);
        diagram.menu_item(
            node.id,
            Hotspot::new(fill!(strings::INCREMENT_AT, wording, client = node.id), increment),
        );
    }
    if client.holding.is_some() {
        diagram.describe(node.id, || strings::HAS_KEY.get(lang).to_owned());
    }
    let mut widgets = diagram.widgets(node.id);
    if style.outline == Outline::Thick {
        let panel = Rect { x: rect.x + 3.0, width: rect.width - 6.0, height: inside.height + 3.0, ..inside };
        widgets.pen().rect(panel, 3.0, Style::fill(tint.fill()));
    }
    // If space is short, a warning takes precedence over the key icon.
    let needed = if client.holding.is_none() || !warning.is_empty() { 14.0 } else { 34.0 };
    if inside.height >= needed {
        let line = Rect { x: rect.x + 4.0, width: rect.width - 8.0, ..inside.take_bottom(16.0) };
        let activity = activity(client, lang);
        if warning.is_empty() {
            let font = if font::BODY.width_of(&activity) <= line.width { font::BODY } else { font::CAPTION };
            let choices = [activity.as_str(), &brief_activity(client, lang)];
            widgets.first_fitting(line, &choices, font.middle(), ColorToken::InkSoft);
        } else {
            let choices = [warning.as_str(), strings::UNSAFE.get(lang), "!"];
            widgets.first_fitting(line, &choices, font::CAPTION.bold().middle(), ColorToken::Danger);
        }
    }
    let mut row = inside.centered(inside.width, 44.0);
    if let Some(fraction) = wait_left(node, client, now_us).filter(|_| row.height >= 6.0) {
        widgets.bar(row.centered(row.width, 8.0), fraction, 0.0, tint);
    }
    let has_votes = params.variant == Variant::Redlock && row.width >= 90.0 && row.height >= 12.0;
    // A write that is still in flight carries the token of a lock that its client has since given up.
    let is_late = !warning.is_empty() && client.holding.is_none();
    let token = if is_late { client.job.as_ref().and_then(|job| job.token) } else { client.token };
    if (client.holding.is_some() || is_late) && row.height >= 8.0 {
        let has_more = has_votes || (token.is_some() && row.width >= 50.0);
        let key = if has_more { row.take_left((0.3 * row.width).min(1.2 * row.height)) } else { row };
        widgets.icon(key, Icon::Key, if is_late { ColorToken::Control } else { tint.stroke() });
        if let Some(token) = token.filter(|_| has_more) {
            row.take_left(4.0);
            let used = widgets.value(row, &token.to_string(), 30.0, Anchor::Start, ColorToken::Ink);
            row.take_left(used + 3.0);
            widgets.first_fitting(row, &[strings::TOKEN.get(lang)], font::BODY, ColorToken::InkSoft);
        }
    }
    if has_votes && client.job.is_some() {
        let votes = master_votes(world, client, tint);
        widgets.tally(row.centered(row.width, 22.0), &votes, votes.len() / 2 + 1);
    }
}

/// Returns the fraction that is left of a Chubby client's lock-delay or grace period, if it is in one.
fn wait_left(node: Node<'_>, client: &Client, now_us: u64) -> Option<f64> {
    let session = client.service.as_ref()?;
    let name = match session.step {
        RecipeStep::LockDelay => timer_name::LOCK_DELAY,
        _ => session.in_jeopardy.map(|_| timer_name::LEASE)?,
    };
    node.timers().find(|timer| node.timer_name(timer) == name).map(|timer| time_left(timer, now_us).1)
}

/// Returns the Redlock masters' responses to a client's current attempt, grants first.
fn master_votes(world: World<'_>, client: &Client, tint: Tint) -> Vec<Vote> {
    let masters = world.params().map_or(0, |params| usize::from(params.stores));
    let (granted, denied) = client.job.as_ref().map_or((0, 0), |job| (job.granted.len(), job.denied.len()));
    let state = |index: usize| match index {
        _ if index < granted => VoteState::Yes,
        _ if index + denied >= masters => VoteState::No,
        _ => VoteState::Missing,
    };
    (0..masters).map(|index| Vote { label: String::new(), state: state(index), tint }).collect()
}

fn draw_counter(history: &History, diagram: &mut Diagram<'_>, node: Node<'_>, rect: Rect) {
    let lang = diagram.lang();
    let mut style = diagram.node_style(node.id, NodeShape::Cylinder);
    // A crashed counter with nothing on its disk will restart at zero.
    let initial = Resource::default();
    let resource = query::as_resource(node).unwrap_or(&initial);
    let (seen, has_lost) = (resource.highest_token.to_string(), resource.acknowledged > resource.counter);
    // A rejection is shown only while its comparison is with the counter's current token.
    let rejected = history.rejected.filter(|rejection| rejection.highest_token == resource.highest_token);
    let (rule, rule_color) = match rejected {
        Some(Rejection { token, .. }) => (
            [fill!(strings::REJECTED, lang, token, highest = seen), format!("{token} < {seen}")],
            ColorToken::Danger,
        ),
        None if resource.highest_token > 0 => {
            let full = if node.status == Status::Up { strings::ACCEPTS } else { strings::ACCEPTS_SHORT };
            let texts = [full, strings::ACCEPTS_SHORT];
            (texts.map(|text| fill!(text, lang, highest = seen)), ColorToken::Ink)
        }
        None => (Default::default(), ColorToken::Ink),
    };
    let lost = std::mem::take(&mut style.status);
    style.tint = if has_lost { Tint::Danger } else { Tint::Neutral };
    let is_cylinder = rect.height >= 100.0;
    style.shape = if is_cylinder { NodeShape::Cylinder } else { NodeShape::Box };
    let mut inside = diagram.node(node.id, rect, &style);
    if is_cylinder && node.status == Status::Up {
        // Reclaim the status line, which is empty.
        inside.height += 16.0;
    }
    let mut widgets = diagram.widgets(node.id);
    let mut line = |[full, short]: [String; 2], color: ColorToken| {
        if !full.is_empty() && inside.height >= 28.0 {
            let row = Rect { x: rect.x + 3.0, width: rect.width - 6.0, ..inside.take_bottom(15.0) };
            let font = font::CAPTION.bold().middle();
            widgets.text(row, if font.width_of(&full) <= row.width { &full } else { &short }, font, color);
        }
    };
    if has_lost {
        line(
            [lost, fill!(strings::LOST_COUNT, lang, lost = resource.acknowledged - resource.counter)],
            ColorToken::Danger,
        );
    }
    line(rule, rule_color);
    let color = if has_lost { ColorToken::Danger } else { ColorToken::Ink };
    widgets.value(inside, &resource.counter.to_string(), 36.0, Anchor::Middle, color);
    diagram.describe(node.id, || fill!(strings::VALUE_IS, lang, value = resource.counter));
}

fn owner_chip(client: NodeId, wording: Wording<'_>) -> Chip {
    Chip::new(wording.value(&client), client_tint(client))
}
