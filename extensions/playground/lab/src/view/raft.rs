//! Shows the Raft challenge as the Raft lab does, from what the servers report. Their logs are private, so the entries
//! are those that they have applied.

mod messages;

use faultscope_lab::prelude::*;
use faultscope_lab_shared::raft_diagram::{
    self, Cluster, Electorate, Log, Remark, Role, Server, Table, Tally, strings as shared,
};

use self::messages::NOT_LEADER_CODE;
pub(super) use self::messages::message_style;
use super::history::Observations;
use super::reports::{Entry, Record, Reports, Win, status_of, voters};
use super::servers::draw_log_line;
use super::{LINE_HEIGHT, describe};
use crate::protocol::client::MAX_VALUE;
use crate::protocol::{Answer, Params, PlaygroundNode, RaftPart, abbreviate, parse_for_display};
use crate::strings::evidence::{in_order, same_entries};
use crate::strings::{self, property};
use crate::{Node, World};

/// The most servers that are shown in full. Of more, the discs may be too small for a term, and only some have a row.
const MAX_DETAILED_SERVERS: usize = 7;
/// The number of rows in the table of a larger cluster.
const SELECTED_ROWS: usize = 5;
/// The longest label of an entry, in characters.
const MAX_LABEL_CHARS: usize = 8;
/// A generous heartbeat interval, in microseconds. A follower may learn this much later that an entry is committed.
const HEARTBEAT_US: u64 = 250_000;
/// The time for which the table stays at an entry that violated a property, in microseconds.
const PINNED_US: u64 = 500_000;

/// The inputs to one frame.
struct Frame<'a> {
    world: World<'a>,
    params: &'a Params,
    reports: &'a Reports,
    wording: Wording<'a>,
    now_us: u64,
    /// The highest index that a server has applied.
    last_index: u64,
    /// Two servers that won the same term, while one of them still leads it.
    rivals: Option<[(NodeId, &'a Win); 2]>,
    wrong_entries: Vec<WrongEntry>,
}

/// An entry that violated a property, on a server that has not restarted since.
struct WrongEntry {
    id: NodeId,
    index: u64,
    at_us: u64,
    texts: [String; 2],
}

pub(super) fn draw(world: World<'_>, history: &Observations, diagram: &mut Diagram<'_>) {
    let Some(params) = world.params() else { return };
    let (reports, lang, empty) = (&history.reports, diagram.lang(), Record::default());
    let record_at = |position: usize| reports.servers.get(position).unwrap_or(&empty);
    let frame = Frame {
        world,
        params,
        reports,
        wording: diagram.wording(),
        now_us: diagram.now_us(),
        last_index: reports.servers.iter().map(|record| record.last_index).max().unwrap_or(0),
        rivals: rivals(world, reports).filter(|_| diagram.is_violated(property::ELECTION_SAFETY)),
        wrong_entries: wrong_entries(world, reports, diagram),
    };
    let servers: Vec<_> =
        world.servers().enumerate().map(|(position, node)| frame.server(node, record_at(position))).collect();
    let clients: Vec<_> = world.clients().map(|node| (node.id, frame.client_remark(node, history))).collect();
    let rows = table_rows(&servers);
    let title = match rows.len() < servers.len() {
        true => fill!(strings::APPLIED_ENTRIES_OF, lang, n = rows.len(), m = servers.len()),
        false => strings::APPLIED_ENTRIES.get(lang).to_owned(),
    };
    let recent =
        frame.wrong_entries.iter().find(|wrong| frame.now_us.saturating_sub(wrong.at_us) < PINNED_US);
    let cluster = Cluster {
        servers: &servers,
        initial_servers: servers.len(),
        max_seats: servers.len(),
        clients: &clients,
        table: Table {
            is_needed: params.part != RaftPart::Elections,
            initial_entries: 0,
            title: &title,
            rows,
            probes: None,
        },
        entry: &|position, index| frame.cell(servers.get(position)?.id, record_at(position), index),
        pinned_index: recent.map(|wrong| wrong.index),
    };
    for (server, (mut space, anchor)) in servers.iter().zip(raft_diagram::draw(&cluster, diagram)) {
        let line = space.take_top(LINE_HEIGHT);
        let is_shown = params.program.uses_stdio() && !diagram.options.masked_nodes.contains(&server.id);
        if let Some(text) = history.logged.get(&server.id).filter(|_| is_shown && diagram.is_free(line)) {
            draw_log_line(&mut diagram.widgets(server.id), line, text, anchor);
        }
    }
}

impl Frame<'_> {
    fn server(&self, node: Node<'_>, record: &Record) -> Server {
        let has_failed =
            node.machine().and_then(PlaygroundNode::server).is_some_and(|it| it.failure().is_some());
        let role =
            Role::unless_faulty(if has_failed { Some(Role::Stopped) } else { role_of(node) }, node.status);
        let due_us = self.now_us.saturating_sub(HEARTBEAT_US + self.world.network().latency.range_us.end);
        let is_lagging =
            record.last_index < self.last_index && self.reports.was_applied(record.last_index + 1, due_us);
        let log = Log { snapshot_index: record.snapshot_index, last_index: record.last_index, is_lagging };
        let is_crowded = usize::from(self.params.servers) > MAX_DETAILED_SERVERS;
        let remark = self.violation(node.id).or_else(|| match (role, record.term) {
            _ if has_failed => Some(Remark::new(strings::STOPPED.get(self.wording.lang), Tint::Danger)),
            (Some(Role::Leader), Some(term)) if is_crowded => {
                Some(Remark::new(fill!(strings::LEADS_TERM, self.wording.lang, term), Tint::Epoch(term)))
            }
            // The table says it too, and a crash is what matters about a server that is down.
            (Some(Role::Crashed), _) => None,
            _ => is_lagging.then(|| {
                Remark::new(
                    fill!(shared::BEHIND, self.wording.lang, n = self.last_index - log.last_index),
                    Tint::Warn,
                )
            }),
        });
        Server {
            id: node.id,
            name: self.wording.value(&self.params.name_of(node.id)),
            zone: node.zone,
            term: record.term,
            role,
            timer: None,
            log,
            tally: self.tally(node, record),
            remark,
        }
    }

    /// Returns the votes of a candidate, of a leader that has just won, or of one of two that won the same term.
    fn tally(&self, node: Node<'_>, record: &Record) -> Option<Tally> {
        let size = usize::from(self.params.servers);
        let tally = |term, supporters: Vec<NodeId>, won_us: Option<u64>| Tally {
            term,
            is_vote: true,
            // A program may claim a term without a majority.
            succeeded_us: won_us.filter(|_| 2 * supporters.len() > size),
            electorates: vec![Electorate { size, supporters }],
            double_voters: Vec::new(),
            is_victory: false,
        };
        let won = |win: &Win| tally(win.term, win.voters.clone(), Some(win.at_us));
        if let Some([one, other]) = self.rivals
            && let Some((own, rival)) =
                [(one, other), (other, one)].into_iter().find(|(own, _)| own.0 == node.id)
        {
            return Some(Tally { double_voters: rival.1.voters.clone(), ..won(own.1) });
        }
        let term = status_of(node)?.term;
        match role_of(node)? {
            Role::Candidate => Some(tally(term, voters(node), None)),
            Role::Leader => {
                // The moment ends before the first heartbeat arrives.
                let since_us = self.now_us.saturating_sub(self.world.network().latency.range_us.start);
                let win = record.win.as_ref().filter(|win| win.term == term && win.at_us > since_us)?;
                Some(Tally { is_victory: true, ..won(win) }).filter(|tally| tally.succeeded_us.is_some())
            }
            _ => None,
        }
    }

    /// Returns a server's part in a violation.
    fn violation(&self, id: NodeId) -> Option<Remark> {
        if let Some(wrong) = self.wrong_entries.iter().find(|wrong| wrong.id == id) {
            return Some(Remark { texts: wrong.texts.clone(), tint: Tint::Danger });
        }
        let rivals = self.rivals?;
        if rivals.iter().any(|(rival, _)| *rival == id) {
            let long = fill!(strings::ALSO_ELECTED, self.wording.lang, term = rivals[0].1.term);
            return Some(Remark {
                texts: [long, shared::SPLIT_BRAIN.get(self.wording.lang).to_owned()],
                tint: Tint::Danger,
            });
        }
        let has_voted_twice = rivals.iter().all(|(_, win)| win.voters.contains(&id));
        has_voted_twice.then(|| Remark::new(strings::VOTED_TWICE.get(self.wording.lang), Tint::Danger))
    }

    fn cell(&self, id: NodeId, record: &Record, index: u64) -> Option<Chip> {
        let Some(entry) = record.entry(index) else {
            return record.has_forgotten(index).then(|| Chip::new("…", Tint::Neutral));
        };
        let is_wrong = self.wrong_entries.iter().any(|wrong| (wrong.id, wrong.index) == (id, index));
        let state = if is_wrong { ChipState::Lost } else { ChipState::Stored };
        Some(Chip::new(label(entry), entry.term.map_or(Tint::Neutral, Tint::Epoch)).with_state(state))
    }

    /// Describes a client's pending request, or else its latest result.
    fn client_remark(&self, node: Node<'_>, history: &Observations) -> Option<Remark> {
        let Some(PlaygroundNode::Client(client)) = node.machine() else { return None };
        if let Some(request) = client.pending.values().next() {
            let long = format!("{} …", strings::operation(&request.operation, self.wording.lang));
            return Some(Remark {
                texts: [long, format!("{} …", request.operation.kind())],
                tint: Tint::Neutral,
            });
        }
        let observation = history.latest.get(&node.id)?;
        if observation.reply.answer == Answer::Error(NOT_LEADER_CODE) {
            let (name, text) = (
                self.wording.value(&self.params.name_of(observation.reply.request.server)),
                strings::NOT_LEADER.get(self.wording.lang),
            );
            return Some(Remark { texts: [format!("{name}: {text}"), text.to_owned()], tint: Tint::Neutral });
        }
        let (texts, tint) = describe(observation, self.params, self.wording);
        Some(Remark { texts, tint })
    }
}

fn role_of(node: Node<'_>) -> Option<Role> {
    status_of(node).map(|status| match status.role {
        faultscope_sandbox::Role::Follower => Role::Follower,
        faultscope_sandbox::Role::Candidate => Role::Candidate,
        faultscope_sandbox::Role::Leader => Role::Leader,
    })
}

/// Returns the term that a server leads, if any.
fn led_term(node: Node<'_>) -> Option<u64> {
    status_of(node).filter(|_| role_of(node) == Some(Role::Leader)).map(|status| status.term)
}

/// Returns a leader, and another server that has won the same term.
fn rivals<'a>(world: World<'_>, reports: &'a Reports) -> Option<[(NodeId, &'a Win); 2]> {
    let wins =
        || world.servers().zip(&reports.servers).filter_map(|(node, it)| Some((node, it.win.as_ref()?)));
    wins().filter(|(node, win)| led_term(*node) == Some(win.term)).find_map(|(leader, win)| {
        let (rival, other) = wins().find(|(node, other)| node.id != leader.id && other.term == win.term)?;
        Some([(leader.id, win), (rival.id, other)])
    })
}

fn wrong_entries(world: World<'_>, reports: &Reports, diagram: &Diagram<'_>) -> Vec<WrongEntry> {
    let lang = diagram.lang();
    let keys = [(same_entries::NODE, same_entries::INDEX), (in_order::NODE, in_order::INDEX)];
    let wrong_entries = keys.into_iter().filter_map(|(node_key, index_key)| {
        let at_us = diagram.violated_at_us(node_key.property())?;
        let (id, index): (NodeId, u64) =
            (diagram.evidence(node_key)?.parse().ok()?, diagram.evidence(index_key)?.parse().ok()?);
        world.servers().zip(&reports.servers).find(|(node, it)| node.id == id && it.started_us <= at_us)?;
        let texts = if node_key.property() == property::IN_ORDER {
            let expected = diagram.evidence(in_order::EXPECTED)?;
            [
                fill!(strings::ENTRY_OUT_OF_ORDER, lang, index, expected),
                strings::OUT_OF_ORDER.get(lang).to_owned(),
            ]
        } else {
            Remark::new(fill!(strings::ENTRY_DIFFERS, lang, index), Tint::Danger).texts
        };
        Some(WrongEntry { id, index, at_us, texts })
    });
    wrong_entries.collect()
}

/// Returns the text of an entry before its request's id, or else the start of its JSON.
fn label(entry: &Entry) -> String {
    let value = entry.value.starts_with('"').then(|| parse_for_display(&entry.value));
    let text = value.as_ref().and_then(Value::as_str);
    let text = text.map_or(&*entry.value, |text| text.split_once(" #").map_or(text, |(start, _)| start));
    abbreviate(text, MAX_LABEL_CHARS)
}

/// Returns the positions of the servers that have a row. In a large cluster, they are those with a violation, the
/// leaders, and those that lag most.
fn table_rows(servers: &[Server]) -> Vec<usize> {
    let mut rows: Vec<usize> = (0..servers.len()).collect();
    while servers.len() > MAX_DETAILED_SERVERS && rows.len() > SELECTED_ROWS {
        let rank = |server: &Server| match server.role {
            _ if server.remark.as_ref().is_some_and(|remark| remark.tint == Tint::Danger) => 0,
            Some(Role::Leader) => 1,
            _ if server.log.is_lagging => 2 + server.log.last_index,
            _ => u64::MAX,
        };
        let last = (0..rows.len()).max_by_key(|&row| rank(&servers[rows[row]]));
        rows.remove(last.unwrap_or(0));
    }
    rows
}

/// Summarises a server whose program is running.
pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let Some((status, role)) = status_of(node).zip(role_of(node)) else { return NodeAppearance::default() };
    let votes = (role == Role::Candidate)
        .then(|| fill!(shared::VOTES, lang, n = voters(node).len(), m = world.servers().len()));
    NodeAppearance {
        epoch: status.term,
        epoch_label: raft_diagram::term_label(status.term),
        outline: role.outline(),
        role: role.title().get(lang).to_owned(),
        remark: votes.unwrap_or_default(),
        ..NodeAppearance::default()
    }
}

/// Returns the Raft lab's controls. The request goes to the leader of the latest term, or else to the first server.
pub(super) fn controls(world: World<'_>) -> Vec<Control> {
    let leader = world.servers().filter_map(|node| Some((led_term(node)?, node.id))).max().map(|(_, id)| id);
    let server = leader.unwrap_or(NodeId::server(1));
    let (label, command) = match world.params().map(|params| params.part) {
        Some(RaftPart::Elections) => (strings::CONTROL_ASK_LEADER, format!("leader.{server}")),
        _ => (shared::SEND_WRITE, format!("write.{server}.0.{MAX_VALUE}")),
    };
    let client = world.clients().find(|client| client.status == Status::Up).map(|client| client.id);
    raft_diagram::controls(&world, leader, Control::command("request", label, &world, client, &command))
}
