//! The diagram and inspector fields of the coordination service. The diagram shows a queue of znodes with
//! their watches and sessions, above the servers that store it.

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination::{
    Client, ClientOperation, Message, OpResult, Role, Server, SessionId, SessionState, State, Znode,
};
use faultscope_protocol::lock::LockAttemptId;
use faultscope_sim::{ArmedTimer, Node};

use super::strings::{self, last_part};

/// The smallest distance between two znodes in the queue, in pixels. Any that do not fit are shown as a count.
const MIN_ZNODE_PITCH: f64 = 26.0;

/// A product's words for what the diagram shows.
pub struct Terms {
    /// The product's name.
    pub product: &'static str,
    /// The status of the server that answers clients.
    pub serving: LocalizedText,
    /// The warning that no server does.
    pub unavailable: LocalizedText,
    /// The placeholder for an empty queue.
    pub empty: LocalizedText,
    /// The label of an entry without a sequence number, which may contain `{znode}` and `{owner}`.
    pub entry: LocalizedText,
}

/// ZooKeeper's terms.
pub const ZOOKEEPER: Terms = Terms {
    product: "ZooKeeper",
    serving: strings::SERVING,
    unavailable: strings::UNAVAILABLE,
    empty: strings::NO_ZNODES,
    entry: strings::CREATED_BY,
};

/// The state of a coordination service and its clients, supplied by the lab that embeds it.
pub struct Ensemble<'a> {
    /// The words of the product that the service models.
    pub terms: &'a Terms,
    /// The path of the znode whose children form the queue.
    pub root: &'a str,
    /// Each server, with its state if it is running.
    pub servers: Vec<(&'a Node, Option<&'a Server>)>,
    /// The running clients.
    pub clients: Vec<(NodeId, &'a Client)>,
    /// The newest committed state, if any server has one.
    pub state: Option<&'a State>,
    /// Returns a client's colour.
    pub tint: &'a dyn Fn(NodeId) -> Tint,
    /// Serialises the host protocol's timer for a session, which identifies it among the armed timers.
    pub session_timer: fn(SessionId) -> Value,
}

/// A znode in the queue.
pub struct QueuedZnode<'a> {
    path: String,
    /// The client whose session created the znode.
    pub owner: NodeId,
    znode: &'a Znode,
}

/// Returns the children of `root` in order of creation.
pub fn queue<'a>(state: &'a State, root: &str) -> Vec<QueuedZnode<'a>> {
    let entry = |name: String| {
        let path = format!("{root}/{name}");
        let znode = state.znodes.get(&path)?;
        let owner = match znode.owner {
            Some(session) => state.sessions.get(&session)?.client,
            None => LockAttemptId::parse(&znode.data)?.client,
        };
        Some(QueuedZnode { path, owner, znode })
    };
    let mut queue: Vec<_> = state.children(root).into_iter().filter_map(entry).collect();
    sort_by_key(&mut queue, |entry| entry.znode.created);
    queue
}

/// Returns a znode's short name: `#3` if it is sequential, and otherwise its last segment.
pub fn znode_label(path: &str) -> String {
    let number = path.rsplit('_').next().and_then(|digits| digits.parse::<u32>().ok());
    number.map_or_else(|| last_part(path).to_owned(), |number| format!("#{number}"))
}

/// Returns the time left on a timer, in microseconds and as a fraction of its duration.
pub fn time_left(timer: &ArmedTimer, now_us: u64) -> (u64, f64) {
    let total_us = timer.fires_us.saturating_sub(timer.set_us).max(1);
    let left_us = timer.fires_us.saturating_sub(now_us).min(total_us);
    (left_us, left_us as f64 / total_us as f64)
}

/// Summarises a server. `leader` is the product's term for the leader role, such as Chubby's "master".
pub fn server_appearance(server: &Server, leader: LocalizedText, lang: Lang) -> NodeAppearance {
    let (role, outline) = match &server.role {
        Role::Leader(state) if state.is_established => (leader, Outline::Plain),
        Role::Leader(_) | Role::Candidate(_) => (strings::ELECTING, Outline::Tentative),
        Role::Follower => (strings::REPLICA, Outline::Plain),
    };
    NodeAppearance { role: role.get(lang).to_owned(), outline, ..NodeAppearance::default() }
}

/// Styles a message. Only requests, responses and notifications about znodes are in the foreground.
pub fn message_style(message: &Message, lang: Lang) -> MessageStyle {
    let with_znode = |label: &str, path: &str| {
        MessageStyle::labeled(label).with_payload(Chip::new(znode_label(path), Tint::Neutral))
    };
    match message {
        Message::Request { op: ClientOperation::Exists { path, watch: true }, .. } => {
            with_znode(strings::SET_WATCH.get(lang), path)
        }
        Message::Request {
            op: op @ (ClientOperation::Exists { path, .. } | ClientOperation::Delete { path, .. }),
            ..
        } => with_znode(op.name(), path),
        Message::Response { answer: OpResult::Created { path, .. }, .. } => with_znode("created", path),
        Message::Response { answer: OpResult::Children(names), .. } => {
            let text = if names.len() == 1 { strings::ONE_CHILD } else { strings::CHILDREN };
            MessageStyle::labeled(fill!(text, lang, count = names.len()))
        }
        // Without a payload, the label is kept even when a whole herd is notified at once.
        Message::WatchEvent { .. } => MessageStyle::labeled(faultscope_core::Message::name(message)),
        Message::Request { .. } | Message::Response { .. } | Message::SessionExpired { .. } => {
            MessageStyle::labeled(strings::message(message, false, Wording::default()))
        }
        _ => MessageStyle::background(),
    }
}

impl Ensemble<'_> {
    /// Draws the service in `rect`, which should be at least 104 px high, and returns the free area before the
    /// head of the queue.
    pub fn draw(&self, diagram: &mut Diagram<'_>, rect: Rect) -> Rect {
        let title = format!("{} {}", self.terms.product, self.root);
        let mut inside = diagram.widgets(None).zone(rect, &title, Tint::Neutral);
        if self.leader().is_none() {
            let (text, mut header) = (diagram.localize(self.terms.unavailable), rect.inset(8.0, 6.0));
            header.take_left(font::CAPTION.bold().width_of(&title) + 8.0);
            diagram.widgets(None).text(header.take_top(18.0), text, font::BODY.end(), ColorToken::Warn);
        }
        let is_tall = inside.height >= 120.0;
        self.draw_servers(diagram, inside.take_bottom(if is_tall { 32.0 } else { 24.0 }));
        inside.take_bottom(if is_tall { 16.0 } else { 5.0 });
        let head = inside.take_left(if diagram.is_wide() { 70.0 } else { 38.0 });
        self.draw_queue(diagram, inside, head);
        head
    }

    /// Returns the established leader of the latest epoch.
    fn leader(&self) -> Option<&Node> {
        let serving =
            self.servers.iter().filter_map(|(node, server)| Some((*node, (*server)?.serving_state()?)));
        serving.max_by_key(|(_, state)| state.zxid).map(|(node, _)| node)
    }

    fn draw_servers(&self, diagram: &mut Diagram<'_>, row: Rect) {
        let count = self.servers.len();
        let row = row.centered(count as f64 * 200.0, row.height);
        for (index, (node, _)) in self.servers.iter().enumerate() {
            let rect = row.column(index, count, 8.0).centered(170.0, row.height);
            let mut style = diagram.node_style(node.id, NodeShape::Box);
            if self.leader().is_some_and(|leader| leader.id == node.id) {
                style.status = diagram.localize(self.terms.serving).to_owned();
                // A narrow box has no room for the status.
                style.outline = Outline::Thick;
            }
            // Without space for everything, the id identifies a server better than the shared name.
            let name = if rect.width >= 130.0 { style.name.clone() } else { String::new() };
            diagram.node(node.id, rect, &NodeStyle { name, ..style });
        }
    }

    fn draw_queue(&self, diagram: &mut Diagram<'_>, mut rect: Rect, head: Rect) {
        let queue = self.state.map_or_else(Vec::new, |state| queue(state, self.root));
        let wording = diagram.wording();
        let (now_us, lang) = (diagram.now_us(), diagram.lang());
        let mut widgets = diagram.widgets(None);
        let fitting = (rect.width / MIN_ZNODE_PITCH) as usize;
        let shown = if queue.len() > fitting { fitting.saturating_sub(2) } else { queue.len() };
        if shown < queue.len() {
            let count = format!("+{}", queue.len() - shown);
            widgets.text(
                rect.take_right(2.0 * MIN_ZNODE_PITCH),
                &count,
                font::BODY.middle(),
                ColorToken::InkSoft,
            );
        }
        let sessions = rect.take_bottom(7.0).inset(0.0, 1.5);
        let row = rect.take_bottom((0.6 * rect.height).clamp(20.0, 38.0));
        // A znode without a sequence number is the only one, so it can be wider.
        let is_single = queue.first().is_some_and(|entry| !znode_label(&entry.path).starts_with('#'));
        let slots = shown.max(if is_single { 2 } else { 4 });
        let cell = |index: usize| {
            let slot = row.column(index, slots, 6.0);
            Rect { width: slot.width.min(120.0), ..slot }
        };
        if queue.is_empty() {
            widgets.chip(
                cell(0),
                &Chip::new(self.terms.empty.get(lang), Tint::Neutral).with_state(ChipState::Absent),
            );
        }
        let timers: Vec<(Value, &ArmedTimer)> = self.leader().map_or_else(Vec::new, |leader| {
            leader.timers().map(|timer| (leader.timer_value(timer), timer)).collect()
        });
        for (index, entry) in queue.iter().take(shown).enumerate() {
            let (bounds, tint) = (cell(index), (self.tint)(entry.owner));
            let (znode, owner) = (znode_label(&entry.path), wording.value(&entry.owner));
            let full = match znode.starts_with('#') {
                true => format!("{znode} {owner}"),
                false => fill!(self.terms.entry, lang, znode, owner),
            };
            let label = if font::CAPTION.width_of(&full) <= bounds.width { full } else { owner };
            let state = if index == 0 { ChipState::Emphasized } else { ChipState::Pending };
            widgets.nested(&entry.path).chip(bounds, &Chip::new(label, tint).with_state(state));
            let key = entry.znode.owner.map(self.session_timer);
            if let Some((_, timer)) = timers.iter().find(|(value, _)| Some(value) == key.as_ref()) {
                let bar = Rect { x: bounds.x, width: bounds.width, ..sessions };
                widgets.nested(&entry.path).bar(bar, time_left(timer, now_us).1, 0.0, tint);
            }
            let client = self.clients.iter().find(|(id, _)| *id == entry.owner);
            for (_, watch) in client.into_iter().flat_map(|(_, client)| client.watches.iter()) {
                let target = match queue.iter().take(index).position(|other| other.path == watch.path) {
                    Some(watched) => cell(watched).at(0.8, 0.0),
                    None if watch.path == self.root => Point::new(head.right() - 4.0, row.y),
                    None => continue,
                };
                draw_watch(&mut widgets, bounds.at(0.2, 0.0), target, rect.height, tint);
                if index == 1 && rect.height >= 26.0 && bounds.width >= 110.0 {
                    let label = Rect {
                        x: bounds.at(0.2, 0.0).x + 5.0,
                        y: row.y - 16.0,
                        width: 0.6 * bounds.width - 10.0,
                        height: 14.0,
                    };
                    widgets.first_fitting(
                        label,
                        &[strings::WATCH.get(lang)],
                        font::CAPTION,
                        ColorToken::InkSoft,
                    );
                }
            }
        }
    }
}

/// Draws an arched arrow that rises by at most `max_rise` pixels. Longer arrows rise higher, so that they nest.
fn draw_watch(widgets: &mut WidgetPainter<'_>, from: Point, to: Point, max_rise: f64, tint: Tint) {
    let distance = from.distance(to);
    let lift = Point::new(0.0, -(max_rise * 4.0 / 3.0).min(48.0) * (distance + 60.0) / (distance + 160.0));
    let tip_base = to + Point::new(0.0, -5.0);
    let mut pen = widgets.pen();
    pen.path(
        vec![Segment::Move(from), Segment::Cubic(from + lift, to + lift, tip_base)],
        Style::stroke(tint.stroke(), 1.5),
    );
    pen.arrowhead(tip_base, to, 7.0, 7.0, Style::fill(tint.stroke()));
}

/// Serialises a server. The znodes come from its accepted state, so changes after `committed` may be rolled back.
pub fn server_state(server: &Server) -> Value {
    let role = match &server.role {
        Role::Follower => "follower",
        Role::Candidate(_) => "candidate",
        Role::Leader(leader) if leader.is_established => "leader",
        Role::Leader(_) => "synchronizing",
    };
    let committed = server.as_leader().map_or(server.committed, |leader| leader.committed.zxid);
    let znodes = server.state.znodes.iter().filter(|(path, _)| path.as_str() != "/");
    let znodes: Map<String, Value> = znodes
        .map(|(path, znode)| {
            let value = json!({ "data": znode.data, "version": znode.version, "owner": znode.owner, "created": znode.created });
            (path.clone(), value)
        })
        .collect();
    let sessions: Map<String, Value> =
        server.state.sessions.iter().map(|(id, session)| (id.to_string(), json!(session.client))).collect();
    json!({
        "service_role": role,
        "service_leader": server.leader,
        "service_epoch": server.promised,
        "zxid": server.state.zxid,
        "committed": committed,
        "sessions": sessions,
        "znodes": znodes,
    })
}

/// Serialises a client, for merging into its host node's state.
pub fn client_state(client: &Client) -> Value {
    let (session, is_confirmed) = match client.session_state {
        SessionState::Opening { .. } => (None, false),
        SessionState::Open { session, in_doubt } => (Some(session), !in_doubt),
    };
    json!({
        "session": session,
        "session_confirmed": is_confirmed,
        "last_zxid_seen": client.seen,
        "pending_request": client.queue.front().map(|pending| format!("{} {}", pending.op.name(), pending.op.path())),
    })
}
