//! The view of PBFT, after Figure 1 of Castro and Liskov (1999): a lane for each replica and a column for each phase.
//! It shows one sequence number or one view change at a time. If the user schedules loyal replicas by hand, it shows
//! the tree of their configurations instead.

mod cells;
mod configurations;
mod fields;
mod header;
mod history;
mod layout;
mod text;
mod tree;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{Command, Message, Params, PbftNode, Stage, VoteTactic};

use self::configurations::{Path, is_explored, received_prepares};
use self::history::{Arrow, Column, Rounds, is_awaited};
use self::layout::{Layout, part, tint};
use self::text::buyer_name;
use super::model::PbftModel;
use super::strings::{self, command_name, setting};
use super::{Node, Step, World, query};
use crate::strings::{CONTROL_FOUR, CONTROL_THREE, SAME_TACTIC, timer_name};

/// The past that either picture shows.
#[derive(Clone, Default)]
pub(crate) struct PbftHistory {
    rounds: Rounds,
    path: Path,
}

impl History<PbftNode> for PbftHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        self.rounds.record(world, step);
        self.path.record(world, step);
    }
}

impl LabView for PbftModel {
    type History = PbftHistory;

    const FORMATTERS: Formatters<PbftNode> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<PbftNode> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &[
        "requests",
        "pre-prepares",
        "prepares",
        "commits",
        "replies",
        "timeouts",
        "view-changes",
        "new-views",
        "tree",
        "branches",
        "choices",
        "replicas",
        "views",
        "tabs",
    ];
    const ANSWER_PARTS: &'static [&'static str] = &["outcome", "rules"];
    const EPOCH_LABEL: fn(u64) -> String = |view| format!("v{view}");

    fn summary(&self, world: World<'_>, history: &PbftHistory, _: &Settings) -> Map<String, Value> {
        let round = history.rounds.current();
        let (linked, quorum) = (query::largest_linked_group(world), world.params().map_or(0, Params::quorum));
        merge_fields([json!({
            "messages": round.arrows.len(),
            "pre_prepared": round.count(Stage::PrePrepared),
            "prepared": round.count(Stage::Prepared),
            "first_prepares": received_prepares(world),
            "committed": round.count(Stage::Committed),
            "quorum": quorum,
            "lacks_quorum": linked.len() < quorum,
            "linked": linked,
        })])
    }

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let traitor = node.machine()?.traitor()?;
        let is_same = match *command {
            Command::Tell(peer, tactic) => traitor.tactic(peer) == tactic,
            Command::Votes(tactic) => traitor.votes == tactic,
            Command::Replies(tactic) => traitor.replies == tactic,
            Command::Proofs(tactic) => traitor.proofs == tactic,
            _ => false,
        };
        (is_same && !traitor.is_random).then_some(SAME_TACTIC)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, _: Lang) -> String {
        if node.id.is_client() { buyer_name(Some(node.id)).to_owned() } else { String::new() }
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let Some((replica, params)) = query::state(node).and_then(PbftNode::replica).zip(node.params())
        else {
            return NodeAppearance::default();
        };
        let is_in_later_view = |other: Node<'_>| {
            let other = query::state(other).and_then(PbftNode::replica);
            other.is_some_and(|other| other.view > replica.view && !other.is_changing_view)
        };
        let (role, outline) = match params.primary(replica.view) == node.id {
            _ if replica.is_changing_view => (strings::VIEW_CHANGING, Outline::Tentative),
            true if world.servers().any(is_in_later_view) => (strings::VIEW_OLD_PRIMARY, Outline::Plain),
            true => (strings::VIEW_PRIMARY, Outline::Thick),
            false => (strings::VIEW_BACKUP, Outline::Plain),
        };
        let is_traitor = params.is_traitor(node.id);
        let remark = if is_traitor { strings::VIEW_TRAITOR } else { strings::VIEW_SOLD };
        NodeAppearance {
            epoch: replica.view,
            epoch_label: Self::EPOCH_LABEL(replica.view),
            outline,
            role: role.get(wording.lang).to_owned(),
            remark: fill!(remark, wording.lang, count = replica.service.sold),
            severity: if is_traitor { Severity::Danger } else { Severity::Normal },
            timer_arc: Some(timer_name::VIEW_TIMEOUT),
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, PbftHistory { rounds, path }: &PbftHistory, diagram: &mut Diagram<'_>) {
        if !path.0.is_empty() {
            return tree::draw(diagram, world, path);
        }
        let Some(params) = world.params() else { return };
        let layout = Layout::new(diagram, world, params, rounds);
        header::draw(diagram, &layout, rounds);
        draw_clients(diagram, &layout);
        world.servers().for_each(|node| draw_replica(diagram, &layout, node.id));
        draw_messages(diagram, &layout);
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let message = sent.body;
        let Some(Arrow { buyer, .. }) = Arrow::new(sent.from, sent.to, message)
            .filter(|_| !is_secondary(world, (sent.from, sent.to), message))
        else {
            return MessageStyle::background();
        };
        if is_explored(world) {
            return MessageStyle::background().with_tint(tint(buyer));
        }
        let proposal = match message {
            Message::ViewChange(change) => change.prepared.last().map(|proof| proof.proposal),
            Message::NewView(start) => start.proposals.last().copied(),
            Message::Reply { sale, .. } => {
                return MessageStyle::labeled("Reply")
                    .with_payload(Chip::new(sale.ticket.to_string(), tint(buyer)));
            }
            // The column names the message.
            _ => {
                return MessageStyle::default()
                    .with_payload(Chip::new(wording.value(&buyer_name(buyer)), tint(buyer)));
            }
        };
        MessageStyle::default().with_payload(
            proposal.map_or_else(|| Chip::new("–", tint(None)), |it| cells::proposal_chip(it, wording)),
        )
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let command =
            |node: Node<'_>, text: &str| (node.status == Status::Up).then(|| Action::command(node.id, text));
        let traitors = || world.servers().filter_map(|node| Some((node, node.machine()?.traitor()?)));
        let is_withholding = traitors().next().map(|(_, traitor)| traitor.votes == VoteTactic::Withhold);
        let votes = [
            (strings::CONTROL_SEND, "votes.send", false),
            (strings::CONTROL_WITHHOLD, "votes.withhold", true),
        ]
        .map(|(label, text, withholds)| {
            let actions = traitors().filter_map(|(node, _)| command(node, text)).collect();
            (label, Interaction::Act(actions), is_withholding == Some(withholds))
        });
        let counts = [(strings::CONTROL_ZERO, 0), (strings::CONTROL_ONE, 1), (strings::CONTROL_TWO, 2)].map(
            |(label, count)| {
                (
                    label,
                    Interaction::Set(setting::TRAITORS.key, count.to_string()),
                    settings.read(setting::TRAITORS) == count,
                )
            },
        );
        vec![
            Control::switch("traitors", strings::CONTROL_TRAITORS, counts),
            Control::switch("commits", strings::CONTROL_COMMITS, votes),
            Control::switch(
                "quorum",
                strings::CONTROL_QUORUM,
                world.params().map(quorum_options).unwrap_or_default(),
            ),
            Control::button(
                "buy-tickets",
                strings::CONTROL_BUY,
                world.clients().filter_map(|node| command(node, command_name::BUY)),
            ),
            Control::heal(&world),
        ]
    }
}

/// Offers the protocol's own quorum, one less and one more.
fn quorum_options(params: &Params) -> Vec<(LocalizedText, Interaction, bool)> {
    let standard = Params { quorum_override: None, ..params.clone() }.quorum();
    let labels = [
        strings::CONTROL_ONE,
        strings::CONTROL_TWO,
        CONTROL_THREE,
        CONTROL_FOUR,
        strings::CONTROL_FIVE,
        strings::CONTROL_SIX,
    ];
    let option = |(size, label)| {
        // Without an override, the quorum follows the number of replicas.
        let value = if size == standard { 0 } else { size };
        (label, Interaction::Set(setting::QUORUM.key, value.to_string()), size == params.quorum())
    };
    (1..).zip(labels).filter(|&(size, _)| standard.abs_diff(size) <= 1).map(option).collect()
}

/// Returns whether a label on this message would only cover those that decide the round.
fn is_secondary(world: World<'_>, (from, to): (NodeId, NodeId), message: &Message) -> bool {
    match message {
        Message::Request(_) => !from.is_client(),
        Message::ViewChange(change) => world.params().is_some_and(|params| params.primary(change.view) != to),
        Message::PrePrepare(proposal) | Message::Prepare(proposal) | Message::Commit(proposal) => {
            let loyal = world.servers().filter_map(|node| node.machine().filter(|it| it.traitor().is_none()));
            let is_early = loyal
                .filter_map(PbftNode::replica)
                .all(|replica| replica.service.executed + 1 < proposal.sequence);
            is_early || proposal.request.is_some_and(|request| !is_awaited(world, request))
        }
        _ => false,
    }
}

fn draw_line(diagram: &mut Diagram<'_>, layout: &Layout<'_>, id: NodeId) {
    let (from, to) = (layout.node(id).at(1.0, 0.5), layout.track(id).at(1.0, 0.5));
    diagram.widgets(None).behind().pen().line(from, to, Style::stroke(ColorToken::Rule, 1.2));
}

fn draw_clients(diagram: &mut Diagram<'_>, layout: &Layout<'_>) {
    draw_line(diagram, layout, NodeId::client(1));
    if layout.is_wide {
        let (mut rect, text) =
            (layout.track(NodeId::client(1)).take_left(54.0), diagram.localize(strings::VIEW_CLIENTS));
        let mut widgets = diagram.widgets(None);
        widgets.icon(rect.take_top(21.0), Icon::User, ColorToken::InkSoft);
        widgets.text(rect, text, font::BODY.bold().middle(), ColorToken::Ink);
    }
    for id in layout.world.clients().map(|node| node.id) {
        let style = NodeStyle { tint: tint(Some(id)), icon: None, ..diagram.node_style(id, NodeShape::Box) };
        diagram.node(id, layout.node(id), &style);
    }
    if !layout.round.is_view_change() {
        diagram.part(part(Column::Reply), |diagram| cells::draw_replies(diagram, layout));
    }
}

fn draw_replica(diagram: &mut Diagram<'_>, layout: &Layout<'_>, id: NodeId) {
    let (rect, is_traitor) = (layout.node(id), layout.params.is_traitor(id));
    // Colours stand for clients here, not for views.
    let mut style = NodeStyle {
        icon: is_traitor.then_some(Icon::Mask),
        tint: tint(None),
        ..diagram.node_style(id, NodeShape::Disc)
    };
    if diagram.is_hidden("views") {
        style.subtitle.clear();
    }
    draw_line(diagram, layout, id);
    diagram.node(id, rect, &style);
    let corner = Point::new(rect.right() + 80.0, layout.lane(id).bottom().max(rect.center().y + 17.0));
    diagram.caption(
        id,
        Rect::from_corners(rect.at(1.0, 0.5) + Point::new(2.0, 1.0), corner).take_top(32.0),
        &style,
        Anchor::Start,
    );
    // Requests and replies leave nothing in a replica's lane, so a narrow diagram keeps the neighbouring column.
    let kept = match layout.active {
        Column::Request => Column::PrePrepare,
        Column::Reply => Column::Commit,
        active => active,
    };
    for &column in layout.columns.iter().filter(|&&column| layout.is_wide || column == kept) {
        diagram.part(part(column), |diagram| {
            if !is_traitor {
                cells::draw(diagram, layout, id, column);
            } else if layout.is_wide || column == layout.active {
                draw_remark(diagram, layout, id, column);
            }
        });
    }
}

/// Describes a traitor's votes, above its line.
fn draw_remark(diagram: &mut Diagram<'_>, layout: &Layout<'_>, id: NodeId, column: Column) {
    let mut sent = layout.round.arrows.iter().filter(|arrow| (arrow.column, arrow.from) == (column, id));
    let votes = layout.world.node(id).and_then(|node| Some(node.machine()?.traitor()?.votes));
    let text = diagram.localize(match (column, sent.next()) {
        (Column::Prepare, _) if id == layout.primary() => strings::VIEW_NO_PREPARE,
        (Column::Prepare | Column::Commit, Some(first)) if sent.any(|arrow| arrow.buyer != first.buyer) => {
            strings::VIEW_BOTH_WAYS
        }
        (Column::Commit, None) if votes == Some(VoteTactic::Withhold) => strings::VIEW_WITHHOLDS,
        _ => return,
    });
    let rect = layout.column(column, layout.track(id)).inset(4.0, 0.0).row(0, 2, 2.0);
    diagram.widgets(None).first_fitting(rect, &[text], TextStyle::serif(13.0).end(), ColorToken::InkSoft);
}

fn draw_messages(diagram: &mut Diagram<'_>, layout: &Layout<'_>) {
    for &arrow in layout.round.arrows.iter().filter(|arrow| layout.is_wide || arrow.column == layout.active) {
        let is_copy =
            matches!(arrow.column, Column::Request | Column::ViewChange) && arrow.to != layout.primary();
        let color = if is_copy { ColorToken::Rule } else { tint(arrow.buyer).stroke() };
        let (from, to) = layout.ends(arrow);
        diagram.part(part(arrow.column), |diagram| {
            let mut widgets = diagram.widgets(None).behind().exact();
            widgets.arrow(from, to, color);
            widgets.pen().circle(from, 3.0, Style::fill(color));
        });
    }
    diagram.message_paths(&|message| {
        let body = message.body.get::<Message>().filter(|body| layout.round.includes(body));
        let arrow = body.and_then(|body| Arrow::new(message.from, message.to, body));
        // Messages of other rounds, and those without a column of their own, travel beside the nodes as requests do.
        let beside = Arrow { column: Column::Request, from: message.from, to: message.to, buyer: None };
        Some(layout.ends(arrow.filter(|arrow| layout.columns.contains(&arrow.column)).unwrap_or(beside)))
    });
}
