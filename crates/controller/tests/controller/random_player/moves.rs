//! The player's moves. Each chooses among what the page offers when it is made, so any list of them can be played.

use faultscope_controller::view::panels::context_actions::{ContextAction, NodeMenu, message_actions};
use faultscope_lab::control::ControlKind;
use faultscope_scene::{HitTarget, Layer, MarkRole, Point, Segment, Shape};
use faultscope_sim::{KeyedRandom, Status};

use crate::prelude::*;

/// Makes a move of one kind and describes it, unless the page offers none.
type Kind = fn(Move, &mut Screen) -> Option<String>;

/// The kinds of move, with their weights.
const KINDS: [(Kind, usize); 12] = [
    (Move::use_control, 8),
    (Move::use_node_menu, 5),
    (Move::repair_node, 3),
    (Move::use_message_menu, 3),
    (Move::use_hotspot, 4),
    (Move::drag_node, 2),
    (Move::swipe, 1),
    (Move::tap_partition, 3),
    (Move::undo, 1),
    (Move::switch_traffic, 1),
    (Move::switch_variant, 1),
    (Move::tap_anywhere, 1),
];

/// The times for which the player watches after a move, in milliseconds. `None` is until the narrator has finished.
const PACES_MS: [Option<f64>; 6] = [Some(0.0), Some(300.0), Some(1_500.0), None, None, None];

#[derive(Clone, Copy)]
pub(crate) struct Move {
    seed: u64,
    index: u64,
    /// The kind to make if the page offers it, instead of a random one.
    preferred: Option<Kind>,
}

impl Move {
    pub(crate) const fn draw(seed: u64, index: u64) -> Self {
        Self { seed, index, preferred: None }
    }

    /// Makes this a drag of a server to a point on the ring, which a random point seldom is.
    pub(super) fn along_ring(self) -> Self {
        Self { preferred: Some(Self::drag_along_ring), ..self }
    }

    pub(crate) fn pick<T>(self, purpose: &'static str, items: impl IntoIterator<Item = T>) -> Option<T> {
        let items = Vec::from_iter(items);
        let index = KeyedRandom::new(self.seed, purpose, 0, self.index).bits() % items.len().max(1) as u64;
        items.into_iter().nth(index as usize)
    }

    /// Returns whether this stands for several moves in *Step by step*. It comes late in a game, after faults of every kind.
    pub(super) const fn is_step_by_step(self) -> bool {
        self.index == 10
    }

    pub(crate) fn pace_ms(self) -> Option<f64> {
        self.pick("pace", PACES_MS).flatten()
    }

    /// Makes the move, and describes it.
    pub(crate) fn make(self, screen: &mut Screen) -> String {
        if let Some(description) = self.preferred.and_then(|kind| kind(self, screen)) {
            return description;
        }
        let attempt = |attempt: u64| {
            let redrawn = Self { index: self.index + (attempt << 32), ..self };
            let kinds = KINDS.iter().flat_map(|&(kind, weight)| std::iter::repeat_n(kind, weight));
            redrawn.pick("kind", kinds)?(redrawn, screen)
        };
        (0..).find_map(attempt).unwrap()
    }

    fn point(self, purposes: [&'static str; 2], screen: &Screen) -> Point {
        let [x, y] = purposes.map(|purpose| f64::from(self.pick(purpose, 1..100).unwrap()) / 100.0);
        screen.surface.scene.viewport().at(x, y)
    }

    fn node(self, screen: &Screen) -> Option<NodeId> {
        self.pick("node", screen.page.session().world().nodes().map(|node| node.id))
    }

    fn use_control(self, screen: &mut Screen) -> Option<String> {
        let session = screen.page.session();
        let controls = session.variant().controls(session.world(), session.settings());
        let (index, control) = self.pick("control", controls.into_iter().enumerate())?;
        let set = |key, values: Vec<String>| {
            let is_new =
                |value: &String| session.settings().get(key).is_none_or(|it| it.to_string() != *value);
            Some(Intent::AdjustSetting(key, self.pick("value", values.into_iter().filter(is_new))?))
        };
        let intent = match control.kind {
            ControlKind::Button(_) => Intent::Press(index),
            ControlKind::Slider { key, stops } => set(key, stops.iter().map(u64::to_string).collect())?,
            ControlKind::TextField(key) => set(key, ["owl", "60", "alice"].map(str::to_owned).into())?,
            ControlKind::Switch(options) => {
                let option = self.pick("value", options.into_iter().filter(|it| !it.is_selected))?;
                Intent::Interact { interaction: option.interaction, keeps_selection: false }
            }
        };
        drop(session);
        send(screen, control.label.get(Lang::En), intent)
    }

    fn use_node_menu(self, screen: &mut Screen) -> Option<String> {
        let id = self.node(screen)?;
        let menu =
            NodeMenu::new(&screen.page.session(), id, None, screen.page.controller.state.environment.lang);
        let opens_more = self.pick("more", 0..8) == Some(0);
        let shown = menu.actions.into_iter().filter(|item| opens_more || !item.is_advanced);
        let (label, intent) = self.pick("item", menu.lab_actions.into_iter().chain(shown.map(menu_entry)))?;
        screen.page.input(Input::Tap(Selection::Node(id)));
        send(screen, &label, intent)
    }

    fn repair_node(self, screen: &mut Screen) -> Option<String> {
        let repair = |node: &faultscope_sim::Node| match node.status {
            Status::Down => Some(Action::Restart(node.id)),
            Status::Paused => Some(Action::Resume(node.id)),
            Status::Up | Status::Absent => None,
        };
        let action = self.pick("node", screen.page.session().world().nodes().filter_map(repair))?;
        send(screen, &action.to_string(), Intent::Act(action))
    }

    fn use_message_menu(self, screen: &mut Screen) -> Option<String> {
        let session = screen.page.session();
        let message = self.pick("message", session.world().messages_in_flight())?;
        let (label, intent) =
            menu_entry(self.pick("item", message_actions(&session, message, None, Lang::En))?);
        let tap = Input::Tap(Selection::Message(message.id));
        drop(session);
        screen.page.input(tap);
        send(screen, &label, intent)
    }

    fn use_hotspot(self, screen: &mut Screen) -> Option<String> {
        let placed = self.pick("hotspot", screen.surface.listed_hotspots())?.clone();
        if placed.hotspot.drag_selection.is_none() || self.pick("tap", 0..4) == Some(0) {
            screen.tap(placed.target());
            return Some(format!("tap “{}”", placed.hotspot.label));
        }
        let anywhere = self.point(["x", "y"], screen);
        screen.pull(placed.target(), anywhere);
        let targets = screen.surface.listed_hotspots().map(|it| (it.target(), it.hotspot.label.clone()));
        let (to, label) = self.pick("target", targets.chain([(anywhere, format!("{anywhere:.0?}"))]))?;
        screen.release(to);
        Some(format!("drag “{}” to “{label}”", placed.hotspot.label))
    }

    fn drag_node(self, screen: &mut Screen) -> Option<String> {
        let id = self.node(screen)?;
        self.drag_from(screen.center(id), screen).map(|to| format!("drag {id} to {to:.0?}"))
    }

    fn drag_along_ring(self, screen: &mut Screen) -> Option<String> {
        let id = self.pick("node", screen.page.session().world().servers().map(|node| node.id))?;
        let (from, turn) = (screen.center(id), f64::from(self.pick("turn", 0..100)?) / 100.0);
        let to = screen.surface.scene.marks().find_map(|mark| match mark.shape {
            Shape::Arc { center, radius, .. } if mark.identity.role == MarkRole::Extent => {
                Some(center.polar(radius, turn))
            }
            _ => None,
        })?;
        screen.pull(from, to);
        screen.release(to);
        Some(format!("drag {id} along the ring to {to:.0?}"))
    }

    fn swipe(self, screen: &mut Screen) -> Option<String> {
        let from = self.point(["from x", "from y"], screen);
        self.drag_from(from, screen).map(|to| format!("swipe from {from:.0?} to {to:.0?}"))
    }

    /// Drags to a point that is too far to be a slip of the hand. Leaving a button only cancels its press, which is no move.
    fn drag_from(self, from: Point, screen: &mut Screen) -> Option<Point> {
        let to = Some(self.point(["x", "y"], screen)).filter(|to| to.distance(from) >= 40.0)?;
        screen.pull(from, to);
        if !screen.surface.is_dragging() {
            screen.surface.on_cancel();
            return None;
        }
        screen.release(to);
        Some(to)
    }

    fn tap_partition(self, screen: &mut Screen) -> Option<String> {
        let marks = screen.surface.scene.layer(Layer::Partitions).iter();
        let points =
            marks.filter(|mark| matches!(mark.hit_target, HitTarget::Partition(_))).filter_map(|mark| {
                match &mark.shape {
                    Shape::Line { from, to } => Some(from.lerp(*to, 0.5)),
                    Shape::Rect { rect, .. } => Some(rect.at(0.5, 0.0)),
                    Shape::Path(segments) => match *segments.get(segments.len() / 2)? {
                        Segment::Move(at) | Segment::Line(at) | Segment::Cubic(_, _, at) => Some(at),
                        Segment::Close => None,
                    },
                    _ => None,
                }
            });
        let at = self.pick("line", points)?;
        screen.tap(at);
        Some(format!("tap the partition at {at:.0?}"))
    }

    /// Taps a random point. On the background that only closes a menu, which is no move.
    fn tap_anywhere(self, screen: &mut Screen) -> Option<String> {
        let (at, before) = (self.point(["x", "y"], screen), screen.page.session().spec());
        screen.tap(at);
        (screen.page.session().spec() != before).then(|| format!("tap {at:.0?}"))
    }

    fn undo(self, screen: &mut Screen) -> Option<String> {
        let can_undo = screen.page.session().can_undo();
        send(screen, UNDO, can_undo.then_some(Intent::Undo)?)
    }

    fn switch_traffic(self, screen: &mut Screen) -> Option<String> {
        let traffic = screen.page.controller.state.narrator_view().traffic.clone()?;
        send(screen, "Traffic", Intent::AdjustSetting(traffic.key, traffic.other_value))
    }

    fn switch_variant(self, screen: &mut Screen) -> Option<String> {
        let (lab, own) = (screen.page.session().lab(), screen.page.session().variant().info().id);
        let id = self.pick("variant", lab.variants.iter().map(|it| it.info().id).filter(|id| *id != own))?;
        send(screen, &format!("{VARIANT} {id}"), Intent::Variant(id))
    }
}

/// The description of an undo.
pub(super) const UNDO: &str = "Undo";
/// The start of the description of a choice from the list of variants.
pub(super) const VARIANT: &str = "variant";

fn menu_entry(item: ContextAction) -> (String, Intent) {
    (item.action.to_string(), Intent::Act(item.action))
}

fn send(screen: &mut Screen, label: &str, intent: Intent) -> Option<String> {
    screen.page.send(intent);
    Some(label.to_owned())
}
