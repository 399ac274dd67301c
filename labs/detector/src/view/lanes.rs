//! One lane per peer, with its actual state on the left and the observer's verdict on the right.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{DetectionMethod, Member, Params, Peer, PeerStatus, Rule};

use super::evidence::PeerEvidence;
use super::history::{MAX_LANE_MEMBERS, OBSERVER, Observations};
use super::{host_fault, list_or_count};
use crate::strings::property;
use crate::{Node, World, query, strings};

/// The height of a box's header and of its bottom padding, in pixels.
const BOX_INSETS: (f64, f64) = (30.0, 6.0);
/// The height, in pixels, from which a lane has a title row and its disc has labels below it.
const MIN_TITLED_LANE: f64 = 50.0;

pub(super) fn draw(world: World<'_>, params: &Params, history: &Observations, diagram: &mut Diagram<'_>) {
    let wording = diagram.wording();
    let peers: Vec<Node<'_>> = world.servers().filter(|node| node.id != OBSERVER).collect();
    let has_lanes = peers.len() < MAX_LANE_MEMBERS;
    let (mut area, observer) = (diagram.area(), world.node(OBSERVER).and_then(Node::machine));
    if has_lanes {
        let headline = observer.map_or_else(String::new, |observer| {
            let count = query::peers_with_status(observer, PeerStatus::Suspected).len();
            fill!(strings::HEADLINE, diagram.lang(), count, all = peers.len())
        });
        diagram.optional_headline(&mut area, &headline, Tint::Neutral);
    }
    let mut right =
        if has_lanes { area.centered(area.width, 56.0 + 150.0 * peers.len() as f64) } else { area };
    // On a shorter way to the observer, a message would cover its sender's name.
    let left_width = if diagram.is_wide() { (0.36 * right.width).min(300.0) } else { 0.42 * right.width };
    let mut left = right.take_left(left_width);
    for (column, title) in [(&mut left, strings::ACTUAL_STATE), (&mut right, strings::OBSERVER_VIEW)] {
        let (row, title) = (column.take_top(20.0), &wording.text(title));
        diagram.widgets(None).text(
            Rect { height: 14.0, ..row },
            title,
            font::BODY.bold(),
            ColorToken::InkSoft,
        );
    }
    let inside = draw_observer(world, diagram, right);
    if !has_lanes {
        let ids: Vec<NodeId> = peers.iter().map(|node| node.id).collect();
        left.take_right(16.0);
        diagram.disc_grid(left, &ids, None);
        return observer
            .into_iter()
            .for_each(|observer| draw_summary(diagram, inside, observer, params, history));
    }
    left.take_top(BOX_INSETS.0);
    left.take_bottom(BOX_INSETS.1);
    for (index, &node) in peers.iter().enumerate() {
        draw_peer(world, diagram, left.row(index, peers.len(), 0.0), node);
        let lane = inside.row(index, peers.len(), 0.0);
        let Some(view) = observer.and_then(|observer| observer.peers.get(&node.id)) else { continue };
        let rule = Style::stroke(ColorToken::Hair, 1.0);
        diagram.widgets(OBSERVER).pen().line(lane.at(0.0, 0.0), lane.at(1.0, 0.0), rule);
        let is_titled = lane.height >= MIN_TITLED_LANE;
        let mut lane = lane.inset(0.0, (lane.height / 16.0).min(8.0));
        if is_titled {
            draw_lane_title(world, params, diagram, lane.take_top(16.0), node, view);
        } else {
            diagram.widgets(OBSERVER).text(
                lane.take_left(22.0),
                &wording.value(&node.id),
                font::BODY,
                ColorToken::InkSoft,
            );
        }
        PeerEvidence { world, params, history, peer: node.id, view }.draw(diagram, lane);
    }
}

/// Draws the observer's box and returns its inside.
fn draw_observer(world: World<'_>, diagram: &mut Diagram<'_>, rect: Rect) -> Rect {
    let wording = diagram.wording();
    let (lang, node) = (diagram.lang(), world.node(OBSERVER));
    let queued = node.map_or(0, |node| node.waiting_inputs());
    let mut parts: Vec<String> = describe_other_suspicions(world, OBSERVER, wording).into_iter().collect();
    parts.extend((queued > 1).then(|| fill!(strings::QUEUED, lang, count = queued)));
    if parts.is_empty() && node.is_some_and(|node| node.slow_processor_us().is_some()) {
        parts.push(strings::OVERLOADED.get(lang).to_owned());
    }
    // The header drops a status that does not fit in full.
    if !diagram.is_wide() && parts.len() > 1 {
        parts.pop();
    }
    let (status, status_tint) = match node.and_then(host_fault) {
        Some((fault, severity)) => (fault.get(lang).to_owned(), severity.into()),
        None => (parts.join(" · "), Tint::Warn),
    };
    let style = NodeStyle {
        icon: Some(Icon::Eye),
        name: diagram.localize(strings::OBSERVER).to_owned(),
        status,
        status_tint,
        ..diagram.node_style(OBSERVER, NodeShape::Box)
    };
    diagram.node(OBSERVER, rect, &style)
}

/// Describes which members other than the observer suspect `id`, if any do.
fn describe_other_suspicions(world: World<'_>, id: NodeId, wording: Wording<'_>) -> Option<String> {
    let suspects =
        |member: &Member| member.peers.get(&id).is_some_and(|peer| peer.status != PeerStatus::Trusted);
    let members =
        query::healthy_members(world).filter(|(other, member)| *other != OBSERVER && suspects(member));
    let ids: Vec<NodeId> = members.map(|(other, _)| other).collect();
    (!ids.is_empty()).then(|| list_or_count(&ids, strings::SUSPECTED_BY, strings::SUSPECTED_BY_MANY, wording))
}

/// Draws a peer's disc and its actual state. If there is enough width, the labels go beside the disc, clear of
/// the messages between peers.
fn draw_peer(world: World<'_>, diagram: &mut Diagram<'_>, mut rect: Rect, node: Node<'_>) {
    let (state, severity) = host_fault(node).unwrap_or_else(|| {
        let has_link =
            |id: NodeId| world.servers().any(|other| other.id != id && world.is_connected(id, other.id));
        // If the observer is the isolated one, nothing is wrong with its peers.
        if world.is_partitioned(node.id, OBSERVER) && (has_link(OBSERVER) || !has_link(node.id)) {
            let is_mutual = world.is_partitioned(OBSERVER, node.id);
            (if is_mutual { strings::CUT_OFF } else { strings::UNHEARD }, Severity::Danger)
        } else if node
            .link_overrides()
            .any(|(to, link)| to == OBSERVER && link.differs_from(&world.config().network))
        {
            (strings::POOR_LINK, Severity::Warn)
        } else {
            (strings::RUNNING, Severity::Normal)
        }
    });
    let lang = diagram.lang();
    // The first generation matters only where the detector may miss the next.
    let ignores_generations = node.params().is_some_and(|params| !params.is_enabled(Rule::NewLife));
    let generation = node
        .machine()
        .map(|member| member.generation)
        .filter(|&generation| generation > 1 || ignores_generations);
    let generation = generation.map(|number| fill!(strings::GENERATION, lang, number));
    let lane = rect;
    let text_height = if generation.is_some() { 30.0 } else { 15.0 };
    let (disc, mut labels, anchor) = if diagram.is_wide() || rect.height < MIN_TITLED_LANE {
        let labels = rect.take_left(if diagram.is_wide() { 80.0 } else { 58.0 });
        rect.take_left(4.0);
        let diameter = (rect.height - 6.0).min(64.0);
        (
            rect.take_left(diameter).centered(diameter, diameter),
            labels.centered(labels.width, text_height),
            Anchor::End,
        )
    } else {
        let mut column = rect.take_left(72.0).centered(72.0, 82.0).inset(0.0, 2.0);
        let labels = column.take_bottom(if column.height >= 62.0 { 30.0 } else { 15.0 });
        (column, labels, Anchor::Middle)
    };
    let tint = Tint::from(severity);
    let style = NodeStyle { reserves_timer_arc: false, tint, ..diagram.node_style(node.id, NodeShape::Disc) };
    diagram.node(node.id, disc, &style);
    // A partition then encloses the peer's state too, and its label stays out of other peers' lanes.
    diagram.panel(
        node.id,
        Rect { y: lane.y, height: lane.height, ..disc.union(labels) }.inset(0.0, lane.height / 10.0),
    );
    let state_font = if severity == Severity::Normal { font::BODY } else { font::BODY.bold() };
    let mut widgets = diagram.widgets(node.id);
    widgets.text(labels.take_top(15.0), state.get(lang), state_font.anchored(anchor), tint.text());
    widgets.text(
        labels,
        &generation.unwrap_or_default(),
        font::CAPTION.anchored(anchor),
        ColorToken::InkSoft,
    );
}

fn draw_lane_title(
    world: World<'_>,
    params: &Params,
    diagram: &mut Diagram<'_>,
    mut row: Rect,
    node: Node<'_>,
    view: &Peer,
) {
    let wording = diagram.wording();
    let (lang, id) = (diagram.lang(), wording.value(&node.id));
    let error = detection_error(diagram, node, view).filter(|_| !diagram.is_masked("errors"));
    let subject = match params.method {
        DetectionMethod::Ping if params.is_enabled(Rule::ProcessAnswers) => strings::PINGS_TO,
        DetectionMethod::Ping => strings::CONNECTIONS_TO,
        _ => strings::HEARTBEATS_FROM,
    };
    let subject = fill!(subject, lang, peer = id);
    let others = describe_other_suspicions(world, node.id, wording)
        .map_or_else(String::new, |others| format!(" · {others}"));
    let mut widgets = diagram.widgets(OBSERVER);
    if let Some((error, tint)) = error {
        let used = widgets.text(row, error.get(lang), font::BODY.bold().end(), tint.text());
        row.take_right(used + 6.0);
    }
    let choices = [&format!("{subject}{others}"), &format!("{id}{others}"), &subject, id.as_str()];
    widgets.first_fitting(row, &choices, font::BODY, ColorToken::InkSoft);
}

/// Returns a label for the error, if the observer's view of a peer differs from the peer's actual state.
fn detection_error(diagram: &Diagram<'_>, node: Node<'_>, view: &Peer) -> Option<(LocalizedText, Tint)> {
    let alive = node.machine().filter(|member| !member.hangs);
    if view.status != PeerStatus::Trusted {
        // A member that has restarted since then was rightly suspected.
        let is_wrong = alive.is_some_and(|member| member.generation == view.suspected_generation.max(1));
        return is_wrong.then_some((strings::FALSE_POSITIVE, Tint::Danger));
    }
    match alive {
        _ if diagram.is_violated(property::FLAPPING_SEEN) && view.checks.count_ones() >= 5 => {
            Some((strings::FLAPPING_MISSED, Tint::Danger))
        }
        Some(member) => (diagram.is_violated(property::RESTART_NOTICED)
            && view.generation < member.generation)
            .then_some((strings::RESTART_MISSED, Tint::Danger)),
        None if node.status == Status::Absent => None,
        None if diagram.is_violated(property::COMPLETENESS) => Some((strings::FAILURE_MISSED, Tint::Danger)),
        None => Some((strings::NOT_DETECTED_YET, Tint::Warn)),
    }
}

/// Draws a count of suspects and one small bar per peer, for clusters too large for lanes.
fn draw_summary(
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    observer: &Member,
    params: &Params,
    history: &Observations,
) {
    let wording = diagram.wording();
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let count = query::peers_with_status(observer, PeerStatus::Suspected).len();
    let figure = fill!(strings::COUNT_OF, lang, count, all = observer.peers.len());
    let mut widgets = diagram.widgets(OBSERVER);
    let tint = if count > 0 { Tint::Danger } else { Tint::Neutral };
    widgets.headline(rect.take_top(30.0), &figure, strings::PEERS_SUSPECTED.get(lang), tint);
    for (mut cell, (id, view)) in
        layout::grid(rect, observer.peers.len(), 3.5, 5.0).into_iter().zip(&observer.peers)
    {
        let progress = match params.method {
            DetectionMethod::Ping => f64::from(view.checks.trailing_ones()) / f64::from(params.misses),
            DetectionMethod::Phi => f64::from(view.arrivals.phi) / f64::from(params.threshold * 100),
            _ => history.timeout_us(*id).map_or(0.0, |(set_us, fires_us)| {
                now_us.saturating_sub(set_us) as f64 / fires_us.saturating_sub(set_us).max(1) as f64
            }),
        };
        let (progress, tint) = if view.status == PeerStatus::Trusted {
            (progress.min(1.0), Tint::owner(0))
        } else {
            (1.0, Tint::Danger)
        };
        if cell.width >= 44.0 {
            widgets.first_fitting(cell.take_left(28.0), &[&wording.value(id)], font::CAPTION, tint.text());
        }
        widgets.nested(id).bar(cell.centered(cell.width, 8.0), progress, 0.0, tint);
    }
}
