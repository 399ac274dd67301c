//! Plays on from a win to its result: the damage under the changed rule, or the good ending under the real one.
//!
//! The player may have won in any way, so the moves cannot be stored. A few fair schedules are tried instead. The first that reaches
//! the result is cut down to the moves that it needs.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Action, KeyedRandom, World};

use super::game::{Game, Position};
use super::pattern::NamedMove;
use super::stepping::{self, Move};
use super::{extend, filled};

/// The number of moves after which a schedule is given up.
const MAX_MOVES: usize = 48;
/// The number of schedules with random choices, which are tried last.
const RANDOM_SCHEDULES: u64 = 24;

/// A puzzle's `result` line.
pub(super) struct Epilogue {
    /// The one-based number of the line.
    pub(super) line: usize,
    /// A game whose only target is the result, and in which no `auto` line loses a message.
    pub(super) game: Game,
    /// The requests that may be made on the way, each at most once.
    pub(super) requests: Vec<Action>,
    /// The hidden parts of the diagram that the result needs.
    pub(super) shown_parts: Vec<String>,
    /// The result, in words.
    pub(super) text: LocalizedString,
}

/// The order in which a schedule delivers the waiting messages.
#[derive(Clone, Copy)]
enum Order {
    NewestFirst,
    OldestFirst,
    /// With this seed, which also chooses the timers.
    Random(u64),
}

/// When a schedule makes the epilogue's requests.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Requests {
    Never,
    First,
    /// Once no message is left to deliver.
    WhenQuiet,
}

/// A way to choose moves.
#[derive(Clone, Copy)]
struct Schedule {
    order: Order,
    requests: Requests,
    /// Two nodes whose messages to each other keep waiting. For example, two rival leaders commit conflicting
    /// entries only until one hears from the other.
    separated: Option<[NodeId; 2]>,
    /// Whether it begins by restarting nodes and healing partitions.
    makes_repairs: bool,
}

impl Epilogue {
    /// Makes the moves from the cursor to the result, and returns that in words. Returns `None`, and leaves the run as it is, if
    /// no schedule reaches it.
    pub(super) fn play(&self, session: &mut Session) -> Option<LocalizedString> {
        let start = self.game.start_at(session.state().clone());
        let found = schedules(session.world(), !self.requests.is_empty())
            .into_iter()
            .find_map(|it| self.follow(&start, it))?;
        let mut position = start.clone();
        let mut played = Vec::new();
        for named in self.shorten(&start, found.line) {
            played.extend(self.game.play(&mut position, &named.actions));
        }
        extend(session, &played);
        let mut focus = session.focus().clone();
        focus.hidden_parts.retain(|part| !self.shown_parts.contains(part));
        session.set_focus(focus);
        Some(filled(&self.text, session))
    }

    /// Returns the position in which a schedule reaches the result, if it does.
    fn follow(&self, start: &Position, schedule: Schedule) -> Option<Position> {
        let mut position = start.clone();
        let mut repairs =
            if schedule.makes_repairs { start.state.world.repair_actions() } else { Vec::new() };
        let mut requests =
            if schedule.requests == Requests::Never { Vec::new() } else { self.requests.clone() };
        while !self.game.is_reached(&position) {
            if position.line.len() == MAX_MOVES {
                return None;
            }
            let delivery = schedule.next_delivery(&position.state.world);
            let is_request_due = schedule.requests == Requests::First || delivery.is_none();
            let next = if !repairs.is_empty() {
                vec![repairs.remove(0)]
            } else if is_request_due && !requests.is_empty() {
                vec![requests.remove(0)]
            } else {
                delivery.or_else(|| schedule.next_timer(&position))?
            };
            // A request that its node refuses, as a follower does a write, is left out.
            if stepping::check(&self.game.session, &position.state.world, &next).is_ok() {
                let mut after = position.clone();
                self.game.try_play(&mut after, &next).ok()?;
                if !after.is_unchanged {
                    position = after;
                }
            }
        }
        Some(position)
    }

    /// Removes each move without which the result is still reached, with the moves that depend on it.
    fn shorten(&self, start: &Position, mut line: Vec<Arc<NamedMove>>) -> Vec<Arc<NamedMove>> {
        for index in (0..line.len()).rev() {
            // An earlier round may have removed several moves.
            if index >= line.len() {
                continue;
            }
            let mut others = line.clone();
            others.remove(index);
            if let Some(reached) = self.repeat(start, &others) {
                line = reached.line;
            }
        }
        line
    }

    /// Makes those of the moves that are possible, and returns the position in which they reach the result, if they do.
    fn repeat(&self, start: &Position, moves: &[Arc<NamedMove>]) -> Option<Position> {
        let mut position = start.clone();
        for model in moves {
            if self.game.is_reached(&position) {
                break;
            }
            let world = &position.state.world;
            if let Some(named) = model.counterpart(world)
                && stepping::check(&self.game.session, world, &named.actions).is_ok()
            {
                self.game.try_play(&mut position, &named.actions).ok()?;
            }
        }
        self.game.is_reached(&position).then_some(position)
    }
}

/// Returns the schedules to try, the plainest first. Those with requests or repairs come after those without, so that an
/// ending has one only if it needs it.
fn schedules(world: &World, has_requests: bool) -> Vec<Schedule> {
    let servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
    let mut separations = vec![None];
    for (index, &one) in servers.iter().enumerate() {
        separations.extend(servers[..index].iter().map(|&other| Some([one, other])));
    }
    let repairs: &[bool] = if world.repair_actions().is_empty() { &[false] } else { &[false, true] };
    let timings: &[Requests] = if has_requests {
        &[Requests::Never, Requests::First, Requests::WhenQuiet]
    } else {
        &[Requests::Never]
    };
    let mut schedules = Vec::new();
    for &separated in &separations {
        for &requests in timings {
            for &makes_repairs in repairs {
                for order in [Order::NewestFirst, Order::OldestFirst] {
                    schedules.push(Schedule { order, requests, separated, makes_repairs });
                }
            }
        }
    }
    for (seed, &separated) in (0..RANDOM_SCHEDULES).zip(separations.iter().cycle()) {
        let order = Order::Random(seed);
        schedules.push(Schedule { order, requests: Requests::First, separated, makes_repairs: true });
    }
    schedules
}

impl Schedule {
    fn next_delivery(self, world: &World) -> Option<Move> {
        let is_open = |action: &Action| match action {
            Action::Deliver(id) => {
                self.separated.is_none_or(|ends| !(ends.contains(&id.from) && ends.contains(&id.to)))
            }
            _ => false,
        };
        let deliveries: Vec<Action> =
            stepping::scheduling_actions(world).into_iter().filter(is_open).collect();
        let chosen = match self.order {
            Order::NewestFirst => deliveries.last(),
            Order::OldestFirst => deliveries.first(),
            Order::Random(seed) => choose(&deliveries, seed, world),
        };
        Some(vec![chosen?.clone()])
    }

    /// Returns the timer that has fired least often and, of those, is due first. Deadlines alone would repeat one short timer for
    /// ever, because a move takes hardly any time.
    fn next_timer(self, position: &Position) -> Option<Move> {
        let world = &position.state.world;
        let mut timers = stepping::scheduling_actions(world);
        timers.retain(|action| matches!(action, Action::Fire { .. }));
        let rank = |action: &&Action| {
            let named = NamedMove::new(vec![(*action).clone()], world);
            let firings = position.line.iter().filter(|made| made.is_like(&named)).count();
            (firings, deadline_us(action, world))
        };
        let chosen = match self.order {
            Order::Random(seed) => choose(&timers, seed, world),
            Order::NewestFirst | Order::OldestFirst => timers.iter().min_by_key(rank),
        };
        Some(vec![chosen?.clone()])
    }
}

fn deadline_us(action: &Action, world: &World) -> Option<u64> {
    let Action::Fire { node, index } = *action else { return None };
    Some(world.node(node)?.timers().nth(index as usize)?.fires_us)
}

fn choose<'a>(actions: &'a [Action], seed: u64, world: &World) -> Option<&'a Action> {
    let random = KeyedRandom::new(seed, "epilogue", 0, world.steps());
    actions.get(random.below(actions.len().max(1) as u32) as usize)
}
