//! A minimal complete lab: a protocol, its appearance and one property, with strings in `ball.i18n` and one
//! lesson. Copy it to start a new lab.
//!
//! Players pass a ball around a ring. The correct variant retries an unacknowledged throw; the naive variant
//! does not.

use faultscope_core::{Effects, Input, Protocol, Uninhabited};
use faultscope_sim::{
    FaultKind, Observation, Property, StepKind, TypedFactory, TypedNode, TypedStep, TypedWorld,
};
use serde::Serialize;
use serde_json::{Map, Value, json};

use self::strings::{property, setting, variant};
use crate::lab::appearance::{NodeAppearance, Outline};
use crate::lab::i18n::Lang;
use crate::lab::model::{LabAssumptions, LabModel, TypedCluster};
use crate::lab::schema::{Setting, Settings, engine_settings};
use crate::lab::view::{Formatters, LabView, StateFn};
use crate::lab::{Assumptions, ClusterSpec, Lab};

type World<'a> = TypedWorld<'a, Player>;
type Node<'a> = TypedNode<'a, Player>;
type Step<'a> = TypedStep<'a, Player>;

mod strings {
    use super::{Message, Note};

    include!(concat!(env!("OUT_DIR"), "/examples/ball.rs"));
}

/// A player's state, which is also its durable state.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Player {
    /// The sequence number of the last throw caught, used to discard duplicates.
    caught: u64,
    /// Whether this player believes that it has the ball.
    has_ball: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Message {
    Ball { number: u64 },
    Thanks { number: u64 },
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Throw;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Note {
    Caught { number: u64 },
}

/// The protocol's timing parameters, in microseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
struct Params {
    hold_us: u64,
    #[serde(rename = "patience_us")]
    retry_timeout_us: Option<u64>,
}

impl faultscope_core::Message for Message {
    fn name(&self) -> &'static str {
        if self.is_reply() { "Thanks" } else { "Ball" }
    }
    fn is_reply(&self) -> bool {
        matches!(self, Self::Thanks { .. })
    }
}

impl faultscope_core::Timer for Throw {
    fn name(&self) -> &'static str {
        "throw"
    }
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        "caught"
    }
}

impl Protocol for Player {
    type Message = Message;
    type Timer = Throw;
    type Command = Uninhabited;
    type Reply = Uninhabited;
    type Note = Note;
    type Params = Params;
    type Stable = Self;

    fn boot(stable: Self, fx: &mut Effects<'_, Self>) -> Self {
        let is_first = stable.caught == 0 && fx.node_config().servers.first() == Some(&fx.id());
        let player = Self { has_ball: stable.has_ball || is_first, ..stable };
        if player.has_ball {
            fx.set_timer(Throw, fx.params().hold_us);
        }
        player
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Message { from, body: Message::Ball { number } } => {
                if number > self.caught {
                    *self = Self { caught: number, has_ball: true };
                    fx.persist_forced(self.clone());
                    fx.note(Note::Caught { number });
                    fx.set_timer(Throw, fx.params().hold_us);
                }
                fx.send(from, Message::Thanks { number });
            }
            Input::Message { body: Message::Thanks { number }, .. } if number == self.caught + 1 => {
                self.has_ball = false;
                fx.cancel_timer(Throw);
                fx.persist_lazily(self.clone());
            }
            Input::Message { .. } => {}
            Input::Timer(Throw) => {
                let servers = &fx.node_config().servers;
                let index = servers.iter().position(|&id| id == fx.id()).map_or(0, |index| index + 1);
                fx.send(servers[index % servers.len()], Message::Ball { number: self.caught + 1 });
                if let Some(timeout_us) = fx.params().retry_timeout_us {
                    fx.set_timer(Throw, timeout_us);
                }
            }
            Input::Command { body, .. } => match body {},
        }
    }
}

/// The ball lab and its two variants.
pub static LAB: Lab = Lab {
    variants: &[
        &variant::AGAIN.correct(ASSUMPTIONS, &[property::GOES_ON]).row(BallModel { retries: true }),
        &variant::ONCE
            .naive(COUNTEREXAMPLE, ASSUMPTIONS, &[property::GOES_ON])
            .row(BallModel { retries: false }),
    ],
    preview_spec: "ball:again;r1;s1",
    opening: "ball:again;r1;s1;players=3",
    ..strings::LAB
};

/// A variant with or without retries.
struct BallModel {
    retries: bool,
}

const ASSUMPTIONS: Assumptions = Assumptions { faults: &[FaultKind::Loss], max_down_percent: 0, other: &[] };
const COUNTEREXAMPLE: &str = "ball:once;r1;s1;loss_ppm=100000";

/// Observes liveness: losing a ball makes the property pending, and a catch satisfies it.
fn observe_progress((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    match step.message_body() {
        Some(Message::Ball { .. }) if step.kind == StepKind::Lost => Observation::Pending,
        _ if step.notes.is_empty() => Observation::NotApplicable,
        _ => Observation::Held,
    }
}

/// Returns the one-based lap number.
fn round(world: World<'_>, caught: u64) -> u64 {
    caught / world.servers().count().max(1) as u64 + 1
}

impl LabModel for BallModel {
    type Machine = Player;

    fn settings(&self) -> Vec<Setting> {
        let own = [setting::PLAYERS.schema(), setting::HOLD_US.schema()];
        own.into_iter().chain(engine_settings((1_000, 5_000), (0, 1_000))).collect()
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Player> {
        let params = Params {
            hold_us: settings.read(setting::HOLD_US),
            retry_timeout_us: self.retries.then(|| settings.round_trip_us() + 1_000),
        };
        let factory = TypedFactory::without_commands(params);
        ClusterSpec::new(&[(settings.read(setting::PLAYERS), 0)], 0, factory)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        vec![property::GOES_ON.eventually((), observe_progress)]
    }
}

impl LabAssumptions for BallModel {}

impl LabView for BallModel {
    type History = ();

    const FORMATTERS: Formatters<Player> = Formatters::without_commands(strings::message, strings::note);

    const STATE: StateFn<Player> = state;
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("R{epoch}");

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        let Some(player) = node.machine() else { return NodeAppearance::default() };
        let epoch = round(world, player.caught);
        let (outline, role) = if player.has_ball {
            (Outline::Thick, strings::HAS_THE_BALL.get(lang))
        } else {
            (Outline::Plain, "")
        };
        let role = role.to_owned();
        NodeAppearance {
            epoch,
            epoch_label: Self::EPOCH_LABEL(epoch),
            outline,
            role,
            timer_arc: Some("throw"),
            ..NodeAppearance::default()
        }
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let caught = world.servers().filter_map(Node::machine).map(|player| player.caught);
        round(world, caught.max().unwrap_or(0))
    }
}

fn state(node: Node<'_>) -> Map<String, Value> {
    let player = node.machine().map(|player| json!(player));
    player.and_then(|player| player.as_object().cloned()).unwrap_or_default()
}
