//! The view, whose diagram shows a headline that names the leader, above an algorithm-specific layout of the
//! nodes.
//!
//! Each node is drawn in the colour of the node that it considers leader, so split brain shows as two colours.

mod appearance;
mod columns;
mod common;
mod fields;
mod history;
mod ring;
mod znodes;

use faultscope_lab::prelude::*;
use faultscope_lab_shared::coordination::view::{message_style, server_appearance};
use faultscope_protocol::election::{Election, Message, Note, PARTICIPANT, Variant as Algorithm};

use self::appearance::{base_appearance, bully_appearance, candidate_appearance};
use self::common::own_tint;
use self::history::History;
use super::model::ElectionModel;
use super::query::{leader_view, leaders, participants};
use super::strings::{self, command, timer_name};
use super::{Node, World};

impl LabView for ElectionModel {
    type History = History;

    const FORMATTERS: Formatters<Election> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Election> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    /// The counts of messages, which can be hidden but not lit.
    const PARTS: &'static [&'static str] = &["totals", "epochs"];
    const ANSWER_PARTS: &'static [&'static str] = &["woken"];
    const EPOCH_LABEL: fn(u64) -> String = appearance::epoch_label;

    /// Returns the numbers of messages sent in the latest election, and:
    ///
    /// - `highest`: the participant with the highest ID.
    /// - `unheard`: the nodes that are not running, or whose messages are blocked to every other node.
    /// - `has_service`: whether a ZooKeeper server can exchange messages with a majority of them.
    /// - `unserved`: the running participants that cannot exchange messages with such a server.
    fn summary(&self, world: World<'_>, history: &History, _: &Settings) -> Map<String, Value> {
        let is_blocked =
            |id: NodeId| world.servers().all(|other| other.id == id || world.is_partitioned(id, other.id));
        let unheard = world.servers().filter(|node| node.status != Status::Up || is_blocked(node.id));
        let service = || world.servers().filter(|node| node.role() != PARTICIPANT);
        let running = || service().filter(|node| node.status == Status::Up).map(|node| node.id);
        let reach =
            |id: NodeId| running().filter(|&other| other == id || world.is_connected(id, other)).count();
        let serving: Vec<NodeId> = running().filter(|&id| 2 * reach(id) > service().count()).collect();
        let unserved = participants(world).filter(|node| {
            node.status == Status::Up && !serving.iter().any(|&id| world.is_connected(id, node.id))
        });
        merge_fields([json!({
            "elections": history.elections,
            "oks": history.oks,
            "announcements": history.announcements,
            "highest": participants(world).map(|node| node.id).max(),
            "unheard": unheard.map(|node| node.id).collect::<Vec<_>>(),
            "has_service": !serving.is_empty(),
            "unserved": unserved.map(|node| node.id).collect::<Vec<_>>(),
        })])
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.role() == PARTICIPANT { String::new() } else { strings::SERVER.get(lang).to_owned() }
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let base = || base_appearance(node, wording);
        match node.machine() {
            None => NodeAppearance::default(),
            Some(Election::RandomMax(machine)) if !machine.has_decided => {
                NodeAppearance { timer_arc: Some(timer_name::COLLECT_TIMEOUT), ..base() }
            }
            Some(Election::RandomMax(_) | Election::Ring(_)) => base(),
            Some(Election::Bully(bully)) => bully_appearance(bully, base(), lang),
            Some(Election::Candidate(candidate)) => candidate_appearance(candidate, base(), lang),
            Some(Election::Service(server)) => server_appearance(server, strings::SERVICE_LEADER, lang),
        }
    }

    /// Draws the whole diagram.
    fn draw(&self, world: World<'_>, history: &History, diagram: &mut Diagram<'_>) {
        let algorithm = self.algorithm;
        let mut area = diagram.area();
        // The ring is as wide as it is high, which leaves space for a panel at its side.
        let (headline, counts) = if algorithm == Algorithm::Ring && area.width >= area.height + 200.0 {
            let mut panel = area.take_left((area.width - area.height - 160.0).clamp(170.0, 210.0));
            (panel.take_top(76.0), panel.take_top(70.0))
        } else if diagram.is_wide() {
            let mut band = area.take_top(50.0);
            let counts = band.take_right(290.0);
            (band, counts)
        } else {
            (area.take_top(28.0), area.take_top(22.0))
        };
        draw_headline(world, diagram, headline);
        match algorithm {
            Algorithm::Bully => {
                let sent = [
                    ("ELECTION", history.elections),
                    ("OK", history.oks),
                    ("COORDINATOR", history.announcements),
                ];
                draw_counts(diagram, counts, history.epoch, &sent);
                columns::draw(world, history, diagram, area);
            }
            Algorithm::RandomMax => columns::draw(world, history, diagram, area),
            Algorithm::Ring => {
                let sent = [("ELECTION", history.elections), ("ELECTED", history.announcements)];
                draw_counts(diagram, counts, history.epoch, &sent);
                ring::draw(world, history, diagram, area);
            }
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                znodes::draw_remark(history, diagram, counts);
                znodes::draw(world, diagram, area);
            }
        }
    }

    /// Styles a message. An id or number has the colour of its owner.
    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let message = sent.body;
        let named = MessageStyle::labeled(faultscope_core::Message::name(message));
        let owned = |label: String, owner: NodeId| Chip::new(label, own_tint(world, owner));
        match *message {
            // Every node broadcasts at once, so labels would cover the columns.
            Message::Number { value } => {
                MessageStyle::default().with_payload(owned(value.to_string(), sent.from))
            }
            Message::Election { id, .. }
                if world.params().is_some_and(|params| params.variant == Algorithm::Ring) =>
            {
                let has_id = |machine: &Election| matches!(machine, Election::Ring(ring) if ring.id == id);
                let owner = participants(world).find(|node| node.machine().is_some_and(has_id));
                let tint = owner.map_or(Tint::Neutral, |owner| own_tint(world, owner.id));
                named.with_payload(Chip::new(strings::short_ring_id(id).to_string(), tint))
            }
            Message::Election { .. } => named.with_symbol("E"),
            Message::Ok { .. } | Message::Hello { .. } | Message::Coordinator { .. } => named,
            Message::Elected { leader, .. } => named.with_payload(owned(wording.value(&leader), leader)),
            Message::Heartbeat { leader, .. } => {
                MessageStyle::background().with_payload(owned(String::new(), leader))
            }
            Message::Service(ref message) => message_style(message, wording.lang),
        }
    }

    fn deciding_node(&self, _: World<'_>, node: Node<'_>, note: &Note) -> Option<NodeId> {
        let has_won = match *note {
            Note::Highest { .. } | Note::CameAround { .. } | Note::Leads { .. } => true,
            Note::Compared { leader, .. } => leader == node.id,
            _ => false,
        };
        has_won.then_some(node.id)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let algorithm = self.algorithm;
        let running = || participants(world).filter(|node| node.status == Status::Up);
        let is_running = |id: NodeId| running().any(|node| node.id == id);
        let leader = leaders(world).max_by_key(|&(id, epoch)| (is_running(id), epoch)).map(|(id, _)| id);
        // ZooKeeper's candidates talk only to the service, so the partition that matters cuts the leader off from it.
        let side = match running().count() {
            _ if algorithm.uses_service() => leader.into_iter().collect(),
            0 | 1 => Vec::new(),
            count => running().take(count.div_ceil(2)).map(|node| node.id).collect(),
        };
        // After healing, a ring stays without a leader until a node that knows the latest epoch starts an election.
        let third = if algorithm == Algorithm::Ring {
            let starter = running().max_by_key(|node| leader_view(*node).map(|view| view.epoch));
            Control::command(
                "start-election",
                strings::START_ELECTION,
                &world,
                starter.map(|node| node.id),
                "elect",
            )
        } else {
            Control::button(
                "freeze-leader",
                strings::FREEZE_LEADER,
                leader.filter(|&id| is_running(id)).map(Action::Pause),
            )
        };
        vec![
            Control::crash("crash-leader", strings::CRASH_LEADER, &world, leader),
            Control::partition("partition", strings::PARTITION_NETWORK, &world, side),
            third,
            Control::heal(&world),
        ]
    }

    /// Returns the highest epoch known to any participant.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        participants(world).filter_map(leader_view).map(|view| u64::from(view.epoch)).max().unwrap_or(0)
    }
}

fn draw_headline(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let is_running = |id: NodeId| world.node(id).is_some_and(|node| node.status == Status::Up);
    let (running, frozen): (Vec<_>, Vec<_>) = leaders(world).partition(|&(id, _)| is_running(id));
    let leads = |id: NodeId| fill!(strings::LEADS, wording, node = id);
    let (figure, caption, tint) = match (&running[..], frozen.iter().max_by_key(|(_, epoch)| *epoch)) {
        ([(first, _), (second, _)], None) => (
            strings::SPLIT_BRAIN.get(lang).to_owned(),
            fill!(strings::BOTH_LEAD, wording, first, second),
            Tint::Danger,
        ),
        ([_, _, ..], _) => {
            let caption = fill!(strings::MANY_LEAD, lang, count = running.len() + frozen.len());
            (strings::SPLIT_BRAIN.get(lang).to_owned(), caption, Tint::Danger)
        }
        ([(id, _)], _) if diagram.is_hidden("epochs") => (leads(*id), String::new(), Tint::Neutral),
        ([(id, epoch)], _) => (leads(*id), fill!(strings::EPOCH, lang, epoch), Tint::Neutral),
        ([], Some((id, _))) => (leads(*id), strings::BUT_FROZEN.get(lang).to_owned(), Tint::Warn),
        ([], None) => (strings::NO_LEADER.get(lang).to_owned(), String::new(), Tint::Warn),
    };
    diagram.widgets(None).headline(rect, &figure, &caption, tint);
}

/// Draws the number of messages of each kind sent in the latest election.
fn draw_counts(diagram: &mut Diagram<'_>, mut rect: Rect, epoch: u32, sent: &[(&str, u32)]) {
    if epoch == 0 || diagram.is_hidden("totals") {
        return;
    }
    let title = fill!(strings::MESSAGES_IN_EPOCH, diagram.lang(), epoch);
    let mut widgets = diagram.widgets(None);
    if rect.height >= 42.0 {
        widgets.text(rect.take_top(20.0), &title, font::CAPTION, ColorToken::InkSoft);
    }
    let chip = |(name, count): &(&str, u32)| Chip::new(format!("{name} ×{count}"), Tint::Neutral);
    widgets.chips(rect, &sent.iter().map(chip).collect::<Vec<_>>());
}
