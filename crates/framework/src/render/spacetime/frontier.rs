//! Cuts through a run: one point in time per node, and the global state that they define.
//!
//! Querying the nodes of a distributed system yields a cut rather than an instant. A cut is consistent if no
//! message is received before it but sent after it (Chandy and Lamport 1985; Mattern 1989). It is then a
//! possible global state, and conserved quantities such as money add up. The type is named after the cut's
//! frontier to avoid confusion with network partitions.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_lab::ConservedQuantity;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Style};
use faultscope_sim::{Payload, StepKind};

use super::canvas::Canvas;
use crate::run::session::Session;
use crate::strings;

/// Radius of a handle, in pixels.
const HANDLE_RADIUS: f64 = 5.0;

/// A time for each node, in microseconds. Events at exactly that time are inside the cut.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CutFrontier(VecMap<NodeId, u64>);

/// A message that crosses a frontier.
#[derive(Clone, Debug)]
pub struct CrossingMessage {
    /// The message's id in the run.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The send time, in microseconds.
    pub sent_us: u64,
    /// The receive time in microseconds, if it is before the frontier.
    pub received_us: Option<u64>,
    /// The message's payload.
    pub body: Payload,
}

/// The global state at a frontier.
#[derive(Clone, Debug, Default)]
pub struct CutState {
    /// Messages received before the frontier but sent after it. Any one makes the cut inconsistent.
    pub orphans: Vec<CrossingMessage>,
    /// Messages sent before the frontier and still in flight at it.
    pub in_flight: Vec<CrossingMessage>,
    /// The `(held, in flight)` totals of the lab's conserved quantity, if it has one.
    pub totals: Option<(u64, u64)>,
}

impl CutFrontier {
    /// Creates a frontier with every node at `at_us`.
    pub fn at_time(session: &Session, at_us: u64) -> Self {
        Self(session.world().nodes().map(|node| (node.id, at_us)).collect())
    }

    /// Returns the frontier's time at `node`, in microseconds.
    pub fn time_at(&self, node: NodeId) -> u64 {
        self.0.get(&node).copied().unwrap_or(0)
    }

    /// Moves the frontier to `at_us` for the given nodes.
    pub fn set_time(&mut self, nodes: &[NodeId], at_us: u64) {
        for &node in nodes {
            self.0.insert(node, at_us);
        }
    }

    /// Computes the global state at the frontier from the simulated steps.
    pub fn evaluate(&self, session: &Session) -> CutState {
        let run = session.run();
        let variant = session.variant();
        let first = run.steps_until(self.0.values().min().copied().unwrap_or(0));
        let last = run.steps_until(self.0.values().max().copied().unwrap_or(0));
        let before = run.state_after(first);
        let mut quantities: VecMap<NodeId, ConservedQuantity> = before
            .world
            .nodes()
            .filter_map(|node| Some((node.id, variant.conserved_quantity(node)?)))
            .collect();
        let mut cut_state = CutState::default();
        let initial = before.world.messages_in_flight().map(|message| CrossingMessage {
            id: message.id,
            from: message.from,
            to: message.to,
            sent_us: message.sent_us,
            received_us: None,
            body: message.body.clone(),
        });
        let mut in_flight: VecMap<u64, CrossingMessage> =
            initial.map(|crossing| (crossing.id, crossing)).collect();
        let mut unsent: VecMap<u64, CrossingMessage> = VecMap::new();
        run.replay(first + 1, last, |sim_state, step| {
            let is_before = |node: NodeId| step.at_us <= self.time_at(node);
            let receiver = step.node.filter(|&node| is_before(node));
            match (step.kind, step.message) {
                (StepKind::Lost, Some(id)) => drop(in_flight.remove(&id)),
                (StepKind::Deliver, Some(id)) if receiver.is_some() => {
                    in_flight.remove(&id);
                    if let Some(orphan) = unsent.remove(&id) {
                        cut_state.orphans.push(CrossingMessage { received_us: Some(step.at_us), ..orphan });
                    }
                }
                _ => {}
            }
            if let Some(node) = receiver.and_then(|id| sim_state.world.node(id))
                && let Some(quantity) = variant.conserved_quantity(node)
            {
                quantities.insert(node.id, quantity);
            }
            for sent in &step.sent {
                let list = if is_before(sent.from) { &mut in_flight } else { &mut unsent };
                let id = sent.id;
                let from = sent.from;
                let to = sent.to;
                let body = sent.body.clone();
                let crossing = CrossingMessage { id, from, to, sent_us: step.at_us, received_us: None, body };
                list.insert(id, crossing);
            }
        });
        cut_state.in_flight = in_flight.into_values().collect();
        cut_state.totals = (!quantities.is_empty()).then(|| sum(&quantities));
        cut_state
    }
}

/// Sums the held and in-flight amounts. An orphan transfer counts as zero in flight rather than a negative
/// amount.
fn sum(quantities: &VecMap<NodeId, ConservedQuantity>) -> (u64, u64) {
    let in_flight = quantities.iter().flat_map(|(from, sender)| {
        sender.transfers.iter().map(move |&(to, sent, _)| {
            let links = quantities.get(&to).map_or(&[][..], |receiver| &receiver.transfers);
            let received =
                links.iter().find(|(peer, ..)| peer == from).map_or(0, |&(_, _, received)| received);
            sent.saturating_sub(received)
        })
    });
    (quantities.values().map(|quantity| quantity.balance).sum(), in_flight.sum())
}

impl CutState {
    /// Returns whether the cut is a possible global state.
    pub fn is_consistent(&self) -> bool {
        self.orphans.is_empty()
    }

    /// Describes the totals, if any, and whether the cut is consistent, naming an orphan message if not.
    pub fn describe(&self, session: &Session, lang: Lang) -> String {
        let sum = self.totals.map(|(held, in_flight)| {
            let values = [held, in_flight, held + in_flight].map(|number| number.to_string());
            fill!(strings::CUT_TOTAL, lang, held = &values[0], in_flight = &values[1], sum = &values[2])
        });
        let consistency = match self.orphans.first() {
            None => strings::CUT_CONSISTENT.get(lang).to_owned(),
            Some(orphan) => {
                let wording = session.wording(lang);
                let message = session.variant().describe_message(&orphan.body, true, wording);
                fill!(strings::CUT_INCONSISTENT, wording, to = orphan.to, from = orphan.from; message)
            }
        };
        sum.unwrap_or_default() + &consistency
    }
}

pub(super) fn draw(canvas: &mut Canvas<'_>, frontier: &CutFrontier, cut_state: &CutState) {
    let color = if cut_state.is_consistent() { ColorToken::Ok } else { ColorToken::Danger };
    let area = canvas.area();
    let crossed = canvas.rows.iter().filter_map(|placement| {
        let x = canvas.x(frontier.time_at(*placement.row.nodes.first()?)).max(area.x).min(area.right());
        Some((x, canvas.top + placement.top, placement.height))
    });
    // A stepped line cannot be mistaken for a message.
    let mut line = Vec::new();
    let mut handles = Vec::new();
    for (x, top, height) in crossed {
        line.extend([Point::new(x, top), Point::new(x, top + height)]);
        handles.push(Point::new(x, top + height / 2.0));
    }
    for orphan in &cut_state.orphans {
        let ends = canvas.lane_y(orphan.from).zip(canvas.lane_y(orphan.to));
        if let Some(((from_y, to_y), received_us)) = ends.zip(orphan.received_us) {
            let from = Point::new(canvas.x(orphan.sent_us), from_y);
            let to = Point::new(canvas.x(received_us), to_y);
            let mut pen = canvas.scene.pen(Layer::Selection, HitTarget::Message(orphan.id));
            pen.line(from, to, Style::stroke(ColorToken::Danger, 2.5)).arrowhead(
                from,
                to,
                10.0,
                9.0,
                Style::fill(ColorToken::Danger),
            );
        }
    }
    let mut pen = canvas.scene.pen(Layer::Selection, HitTarget::None);
    pen.polyline(&line, false, Style::stroke(color, 2.0));
    for at in handles {
        pen.circle(at, HANDLE_RADIUS, Style::fill(ColorToken::Sheet).with_stroke(color, 2.0));
    }
}

#[cfg(test)]
mod tests {
    use faultscope_scene::Scene;

    use super::super::{PanelOptions, TimeWindow, draw_frontier, lane_rows, place_lanes};
    use super::*;
    use crate::examples::open;

    fn session() -> Session {
        let mut session = open("ball:again;r1;s7;hold_us=20000").unwrap();
        session.play_ahead(1_000_000, 100_000);
        session
    }

    /// Returns the sender, receiver and times of the first delivered ball sent after `after_us`.
    fn first_throw(session: &Session, after_us: u64) -> (NodeId, NodeId, u64, u64) {
        let mut sent = VecMap::new();
        let mut found = None;
        session.run().replay(1, session.len(), |_, step| {
            for message in step.sent.iter().filter(|it| it.body.name() == "Ball" && step.at_us > after_us) {
                sent.insert(message.id, step.at_us);
            }
            if let (StepKind::Deliver, Some(id)) = (step.kind, step.message)
                && let (Some(&sent_us), Some(from), Some(to), None) =
                    (sent.get(&id), step.from, step.node, found)
            {
                found = Some((from, to, sent_us, step.at_us));
            }
        });
        found.expect("a ball should be delivered")
    }

    #[test]
    fn cut_is_inconsistent_only_with_orphans() {
        let session = session();
        let (from, to, sent_us, received_us) = first_throw(&session, 300_000);
        for at_us in [0, sent_us, received_us, 999_999] {
            assert!(CutFrontier::at_time(&session, at_us).evaluate(&session).is_consistent(), "{at_us}");
        }
        let cut_at = |times: [(NodeId, u64); 2]| {
            let mut frontier = CutFrontier::at_time(&session, sent_us - 1);
            times.into_iter().for_each(|(node, at_us)| frontier.set_time(&[node], at_us));
            frontier.evaluate(&session)
        };
        let ids = |crossings: &[CrossingMessage]| -> Vec<_> {
            crossings.iter().map(|it| (it.from, it.to)).collect()
        };
        // Sent but not received is in flight. Received but not sent is inconsistent.
        let in_flight = cut_at([(from, sent_us), (to, received_us - 1)]);
        assert!(in_flight.is_consistent() && ids(&in_flight.in_flight).contains(&(from, to)));
        let inconsistent = cut_at([(from, sent_us - 1), (to, received_us)]);
        assert_eq!(ids(&inconsistent.orphans), [(from, to)]);
        let arrived = cut_at([(from, sent_us), (to, received_us)]);
        assert!(arrived.is_consistent() && !ids(&arrived.in_flight).contains(&(from, to)));
        for lang in Lang::ALL {
            let description = inconsistent.describe(&session, lang);
            assert!(
                description.contains(&to.to_string()) && !description.contains(['{', '}']),
                "{description}"
            );
        }
    }

    #[test]
    fn handles_are_drawn_and_hit_tested() {
        let session = session();
        let rows = place_lanes(lane_rows(&session), 24.0);
        let window = TimeWindow { from_us: 200_000, until_us: 600_000 };
        let options = PanelOptions {
            window,
            width: 900.0,
            rows: &rows,
            lang: Lang::En,
            now_us: 0,
            cone_step: None,
            cause_steps: &[],
        };
        let mut frontier = CutFrontier::at_time(&session, 400_000);
        frontier.set_time(&[NodeId::server(2)], 500_000);
        let scene = Scene::new(options.width, options.height(), "");
        let scene = draw_frontier(scene, &session, &options, &frontier, &CutState::default());
        assert_eq!(scene.layer(Layer::Selection).len(), rows.len() + 1);
        let at = |at_us: u64, row: usize| Point::new(options.x(at_us), options.top() + rows[row].middle());
        let found = |at| frontier.handle_at(&options, at, 8.0).map(|placement| placement.row.name());
        assert_eq!(found(at(500_000, 1)).as_deref(), Some("n2"));
        assert_eq!((found(at(400_000, 1)), found(at(500_000, 0))), (None, None));
    }
}
