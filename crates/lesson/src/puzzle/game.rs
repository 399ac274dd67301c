//! The rules of a puzzle: which moves are legal, what follows them, and when they win.
//!
//! A [`Game`] has the rules and never changes. A [`Position`] is the state between two moves. After each move, its
//! *follow-ups* happen by themselves: disk writes finish, messages that cannot arrive are lost, and the goal's `auto`
//! lines make their moves.

use std::mem::discriminant;
use std::sync::Arc;

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Action, Payload, ScheduledAction, SimState, Step, World, stable_hash};

use super::conditions::{Conditions, Moment, Seen};
use super::pattern::{NamedMove, Pattern};
use super::stepping::{self, MOVE_INTERVAL_US, Move, Refusal};
use crate::{MAX_FOLLOW_UPS, MAX_UNTIL_STEPS};

/// The maximum number of moves in a game, which bounds its link and the time to grade it.
const MAX_MOVES: usize = 200;

/// The lines of a puzzle's `goal` that decide a game.
#[derive(Default)]
pub(super) struct Goal {
    /// The alternative targets.
    pub(super) reach: Vec<Conditions>,
    /// What must hold after the clock has resumed for `within_us`.
    pub(super) afterwards: Option<Conditions>,
    pub(super) within_us: u64,
    pub(super) allowances: Vec<Allowance>,
    pub(super) offers: Vec<(LocalizedString, Action)>,
    /// The `auto` lines, with their one-based numbers.
    pub(super) automatic: Vec<(usize, Pattern)>,
    pub(super) misses: Vec<(Conditions, LocalizedString)>,
    /// The message types, notes and timers that these lines name, each with the number of its line.
    pub(super) event_names: Vec<(usize, String)>,
}

/// An `allow` line.
pub(super) struct Allowance {
    pub(super) pattern: Pattern,
    pub(super) limit: Option<u32>,
    pub(super) label: LocalizedString,
}

impl Goal {
    /// Returns the next action that happens by itself.
    pub(super) fn follow_up(&self, world: &World) -> Option<Action> {
        let due = self.due_action(world);
        if due.is_some() || self.automatic.is_empty() {
            return due;
        }
        stepping::scheduling_actions(world).into_iter().find(|action| self.auto_line(action, world).is_some())
    }

    /// Applies a move and its follow-ups to a world outside any game.
    pub(super) fn apply(&self, world: &mut World, actions: &[Action]) {
        for action in actions {
            world.apply(action);
        }
        for _ in 0..MAX_FOLLOW_UPS {
            let Some(action) = self.follow_up(world) else { break };
            world.apply(&action);
        }
    }

    /// Returns the number of the first `auto` line that makes this action.
    fn auto_line(&self, action: &Action, world: &World) -> Option<usize> {
        self.automatic.iter().find(|(_, pattern)| pattern.matches(action, world)).map(|(line, _)| *line)
    }

    /// Returns the number of an `auto` line that still has a move to make after all follow-ups of a move.
    pub(super) fn endless_line(&self, world: &World) -> Option<usize> {
        let mut world = world.clone();
        for _ in 0..MAX_FOLLOW_UPS {
            let Some(action) = self.due_action(&world) else { break };
            world.apply(&action);
        }
        // Timers are listed last. One that keeps firing is also the cause of any messages.
        stepping::scheduling_actions(&world).iter().rev().find_map(|action| self.auto_line(action, &world))
    }

    /// Returns the next disk write to finish, or else the next message that is lost.
    fn due_action(&self, world: &World) -> Option<Action> {
        let is_left_to_player = |action: &Action| {
            self.allowances
                .iter()
                .any(|it| it.pattern.prefix.starts_with("finish") && it.pattern.matches(action, world))
        };
        let write = stepping::pending_writes(world).find(|it| !is_left_to_player(it));
        write.or_else(|| stepping::next_loss(world))
    }

    /// Returns the conditions of each `reach`, and then of each `miss`.
    fn lines(&self) -> impl Iterator<Item = &Conditions> {
        self.reach.iter().chain(self.misses.iter().map(|(conditions, _)| conditions))
    }
}

/// How a game stands. It goes on unless it is won.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GameStatus {
    /// The goal is not reached.
    Open,
    /// It is reached, but does not last once the clock resumes.
    Recovers,
    /// The same moves also reach it under the real rule, and so say nothing about the changed one.
    RealRuleToo,
    /// The puzzle is solved.
    Won,
}

/// The state of a game between two moves.
#[derive(Clone)]
pub(super) struct Position {
    pub(super) state: SimState,
    /// The moves that led here.
    pub(super) line: Vec<Arc<NamedMove>>,
    /// What is left of each allowance that has a limit.
    pub(super) left: Vec<Option<u32>>,
    /// Whether the last move was a request that its node refused at once, and that the goal ignores.
    pub(super) is_unchanged: bool,
    /// The history of each of the goal's [lines](Goal::lines).
    seen: Vec<Seen>,
}

impl Position {
    /// Returns a hash that ignores time and the order of independent moves.
    pub(super) fn key(&self) -> u64 {
        // A lab's summary may count what commands have cost, which depends on their order.
        let commands: Vec<u64> = self
            .line
            .iter()
            .filter(|it| matches!(it.actions.last(), Some(Action::Command { .. })))
            .map(|it| it.content)
            .collect();
        stable_hash(&(self.state.content_hash(), &self.left, &self.seen, commands))
    }
}

/// A goal in one protocol.
pub(super) struct Game {
    /// The run at the prepared position.
    pub(super) session: Session,
    pub(super) goal: Arc<Goal>,
    /// The same goal under the real rule, if one has changed.
    pub(super) real: Option<Box<Self>>,
}

impl Game {
    pub(super) fn start(&self) -> Position {
        self.start_at(self.session.state().clone())
    }

    /// Returns a position without moves in any state of the game's protocol.
    pub(super) fn start_at(&self, state: SimState) -> Position {
        let seen = self.goal.lines().map(|it| it.observe(0, &self.session, &state, Moment::Start)).collect();
        Position {
            state,
            line: Vec::new(),
            left: self.goal.allowances.iter().map(|it| it.limit).collect(),
            is_unchanged: false,
            seen,
        }
    }

    /// Returns the start without the monitors, history and misses on which no outcome depends. It plays faster.
    pub(super) fn bare_start(&self) -> Position {
        let predicates =
            || self.goal.reach.iter().chain(&self.goal.afterwards).flat_map(Conditions::predicates);
        let mut start = self.start();
        start.seen.truncate(self.goal.reach.len());
        start.state.properties.retain(|property| predicates().any(|it| it.tests_property(property.id)));
        if predicates().all(|it| it.summary_keys().next().is_none()) {
            start.state.recorder = None;
        }
        start
    }

    /// Checks a move. It is one action, a server that joins with its command, or a crash with its restart.
    pub(super) fn permits(&self, position: &Position, actions: &[Action]) -> Result<(), Refusal> {
        match actions {
            [_] | [Action::Join(_), Action::Command { .. }] => {}
            [Action::Crash { node, .. }, Action::Restart(same)] if node == same => {}
            _ => return Err(Refusal::NotAllowed),
        }
        actions.iter().try_for_each(|action| self.allows(position, action))?;
        stepping::check(&self.session, &position.state.world, actions)
    }

    /// Checks an action against the `allow` lines. Deliveries, drops and repairs need none, but may be limited by one.
    fn allows(&self, position: &Position, action: &Action) -> Result<(), Refusal> {
        use Action::{Automatic, Crash, Deliver, Drop, Heal, Manual, Restart, Resume, Zone};

        let mut is_allowed = matches!(action, Deliver(_) | Drop(_) | Restart(_) | Resume(_) | Heal);
        for (allowance, left) in self.goal.allowances.iter().zip(&position.left) {
            if allowance.pattern.matches(action, &position.state.world) {
                match (allowance.limit, left) {
                    (Some(0), _) => return Err(Refusal::NotAllowed),
                    (_, Some(0)) => return Err(Refusal::BudgetSpent),
                    _ => is_allowed = true,
                }
            }
        }
        let is_never_allowed = match action {
            Zone { .. } | Automatic | Manual => true,
            Crash { node, .. } => node.is_client(),
            _ => false,
        };
        if !is_allowed || is_never_allowed || self.is_excluded_by_offers(action, &position.state.world) {
            return Err(Refusal::NotAllowed);
        }
        if position.line.len() >= MAX_MOVES {
            return Err(Refusal::TooManyMoves);
        }
        Ok(())
    }

    /// Returns whether only other actions of this kind are offered. For example, once a puzzle offers one command,
    /// `allow do 2` covers only the offered ones. Another command then needs an `allow` line that matches no offer.
    fn is_excluded_by_offers(&self, action: &Action, world: &World) -> bool {
        let offers = || self.goal.offers.iter().map(|(_, offered)| offered);
        let has_own_allowance = self.goal.allowances.iter().any(|allowance| {
            allowance.pattern.matches(action, world)
                && !offers().any(|it| allowance.pattern.matches(it, world))
        });
        !has_own_allowance
            && offers().all(|it| it != action)
            && offers().any(|it| discriminant(it) == discriminant(action))
    }

    /// Returns the legal moves on messages, timers and nodes, and those among the offers and `others`.
    pub(super) fn legal_moves(&self, position: &Position, others: &[Move]) -> Vec<Move> {
        let mut moves = stepping::possible_moves(&position.state.world);
        moves.retain(|actions| actions.iter().all(|action| self.allows(position, action).is_ok()));
        let offers = self.goal.offers.iter().map(|(_, action)| std::slice::from_ref(action));
        for actions in offers.chain(others.iter().map(Vec::as_slice)) {
            if moves.iter().all(|it| it != actions) && self.permits(position, actions).is_ok() {
                moves.push(actions.to_vec());
            }
        }
        moves
    }

    /// Makes a move that is [permitted](Self::permits), unless its automatic moves do not end. The position is then unchanged.
    pub(super) fn try_play(
        &self,
        position: &mut Position,
        actions: &[Action],
    ) -> Result<Vec<ScheduledAction>, Refusal> {
        let mut next = position.clone();
        let played = self.play(&mut next, actions);
        if let Some(line) = self.endless_line(&next, &played) {
            return Err(Refusal::Endless(line));
        }
        *position = next;
        Ok(played)
    }

    /// Returns the number of the `auto` line, if any, that is still making moves in the position to which `played` has led.
    pub(super) fn endless_line(&self, position: &Position, played: &[ScheduledAction]) -> Option<usize> {
        if played.len() > MAX_FOLLOW_UPS { self.goal.endless_line(&position.state.world) } else { None }
    }

    /// Makes a legal move, and returns its actions and follow-ups. A request that fails before any message is sent
    /// uses no budget.
    pub(super) fn play(&self, position: &mut Position, actions: &[Action]) -> Vec<ScheduledAction> {
        let left_before = position.left.clone();
        let seen_before = position.seen.clone();
        let sent_before = position.state.world.messages_sent();
        position.line.push(Arc::new(NamedMove::new(actions.to_vec(), &position.state.world)));
        self.spend(&mut position.left, actions, &position.state.world);

        let at_us = position.state.world.now_us() + MOVE_INTERVAL_US;
        let follow_up = |world: &World| self.goal.follow_up(world);
        let mut has_failed = false;
        let mut observe_step = |state: &SimState, step: &Step| {
            has_failed |=
                step.body.as_ref().and_then(Payload::outcome) == Some(faultscope_core::Outcome::Fail);
            self.observe(&mut position.seen, state, Moment::InMove(step));
        };
        let played = stepping::play(&mut position.state, at_us, actions, &follow_up, &mut observe_step);
        self.observe(&mut position.seen, &position.state, Moment::AfterMove);

        position.is_unchanged = false;
        let is_refused = has_failed && position.state.world.messages_sent() == sent_before;
        if is_refused && let [others @ .., Action::Command { .. }] = actions {
            position.left = left_before;
            self.spend(&mut position.left, others, &position.state.world);
            position.is_unchanged = others.is_empty() && position.seen == seen_before;
        }
        played
    }

    /// Updates what each of the goal's lines has `seen`.
    fn observe(&self, seen: &mut [Seen], state: &SimState, moment: Moment<'_>) {
        for (conditions, seen) in self.goal.lines().zip(seen) {
            *seen = conditions.observe(*seen, &self.session, state, moment);
        }
    }

    /// Subtracts one from what is `left` of each allowance that covers one of the actions.
    fn spend(&self, left: &mut [Option<u32>], actions: &[Action], world: &World) {
        for (allowance, left) in self.goal.allowances.iter().zip(left) {
            if actions.iter().any(|action| allowance.pattern.matches(action, world)) {
                *left = left.map(|count| count.saturating_sub(1));
            }
        }
    }

    /// Makes the counterpart of a move from another game, if it has a legal one.
    pub(super) fn imitate(&self, position: &mut Position, model: &NamedMove) -> Option<Vec<ScheduledAction>> {
        let actions = model.counterpart(&position.state.world)?.actions;
        self.permits(position, &actions).ok()?;
        self.try_play(position, &actions).ok()
    }

    /// Returns whether one of the targets holds.
    pub(super) fn is_reached(&self, position: &Position) -> bool {
        let mut targets = self.goal.reach.iter().zip(&position.seen);
        targets.any(|(conditions, seen)| conditions.hold(*seen, &self.session, &position.state))
    }

    pub(super) fn outcome(&self, position: &Position) -> GameStatus {
        if !self.is_reached(position) {
            GameStatus::Open
        } else if !self.outlasts_clock(position) {
            GameStatus::Recovers
        } else if self.real.as_ref().is_some_and(|real| real.is_won_by(&position.line)) {
            GameStatus::RealRuleToo
        } else {
            GameStatus::Won
        }
    }

    pub(super) fn is_won(&self, position: &Position) -> bool {
        self.outcome(position) == GameStatus::Won
    }

    /// Returns whether every target has a `never` that has happened, so that no further move can win.
    pub(super) fn is_refuted(&self, position: &Position) -> bool {
        self.goal.reach.iter().zip(&position.seen).all(|(conditions, seen)| conditions.is_refuted(*seen))
    }

    /// Returns whether the moves of another game win this one too, leaving out those that are impossible here.
    fn is_won_by(&self, line: &[Arc<NamedMove>]) -> bool {
        let mut position = self.bare_start();
        for model in line {
            self.imitate(&mut position, model);
        }
        self.is_won(&position)
    }

    /// Resumes the clock on a copy, and returns whether `afterwards` holds. A run that is too long to finish does not count.
    fn outlasts_clock(&self, position: &Position) -> bool {
        let Some(conditions) = &self.goal.afterwards else { return true };
        let mut state = position.state.clone();
        let mut step = Step::default();
        let mut seen = 0;
        let at_us = state.world.now_us() + MOVE_INTERVAL_US;
        state.apply(at_us, Action::Automatic, &mut |state, step| {
            seen = conditions.observe(seen, &self.session, state, Moment::Resumed(step));
        });
        for _ in 0..MAX_UNTIL_STEPS {
            if conditions.is_refuted(seen) || !state.play(at_us + self.goal.within_us, &mut step) {
                return conditions.hold(seen, &self.session, &state);
            }
            seen = conditions.observe(seen, &self.session, &state, Moment::Resumed(&step));
        }
        false
    }

    /// Returns the text of the first `miss` that applies.
    pub(super) fn miss(&self, position: &Position) -> Option<&LocalizedString> {
        let mut misses = self.goal.misses.iter().zip(&position.seen[self.goal.reach.len()..]);
        misses.find_map(|((conditions, text), seen)| {
            conditions.hold(*seen, &self.session, &position.state).then_some(text)
        })
    }
}
