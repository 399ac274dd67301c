//! The rules of an exercise: which moves it offers, on the diagram or as buttons, and what they cost.
//!
//! The menus, the buttons and the controller's check of every action all ask the same [`Exercise`]. [`attempt`] judges a
//! learner's moves as they are made, [`grade`] judges them by replay, and [`trials`] tries an exercise for its author.

pub mod attempt;
mod buttons;
pub mod grade;
mod misses;
mod solution;
pub mod trials;

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::{Lang, fill};
use faultscope_sim::{Action, InFlightMessage, Run, ScheduledAction, World};

pub use self::buttons::{Button, ButtonGroup};
use self::solution::{Solution, SolutionMove};
use crate::language::moves::has_effect;
use crate::lesson::model::Goal;
use crate::lesson::player::Player;
use crate::lesson::progress::LessonProgress;
use crate::{is_free_action, strings};

/// The verbs of the actions that the menus of nodes and messages contain.
const DIAGRAM_VERBS: [&str; 15] = [
    "crash",
    "restart",
    "pause",
    "resume",
    "cut",
    "oneway",
    "heal",
    "wipe",
    "fire",
    "finish",
    "drop",
    "hold",
    "release",
    "deliver",
    "duplicate",
];

/// The number of steps in which routine traffic is recognised.
const ROUTINE_STEPS: u64 = 600;
/// The number of times that one link must carry a message type for it to be routine.
const ROUTINE_ROUNDS: usize = 4;

/// The number of nodes above which there are too many partitions to list.
const MAX_PARTITIONED_NODES: usize = 8;

/// A lesson step's goal, with its names bound and its buttons resolved.
pub struct Exercise {
    /// The lesson, at the goal's step.
    pub(crate) player: Player,
    /// What the learner must reach.
    pub(crate) goal: Goal,
    pub(crate) condition: Predicate,
    /// Where every attempt starts.
    pub(crate) start: CursorPosition,
    pub(crate) solution: Solution,
    /// Whether the learner sees only the on-call console at first.
    pub(crate) hides_diagram: bool,
    /// The message types that keep being sent if the learner does nothing.
    pub(crate) routine_types: Vec<&'static str>,
    /// The number of actions in the lesson's own run.
    lesson_actions: usize,
    groups: Vec<ButtonGroup>,
    /// The actions of the buttons that can be used at the start.
    first_moves: Vec<Action>,
}

impl LessonProgress {
    /// Prepares the current step's goal for attempts, if it has one. This simulates the stored solution.
    pub fn exercise(&self, session: &Session) -> Option<Exercise> {
        Exercise::new(self.player(), session)
    }
}

impl Exercise {
    /// Prepares the goal of the player's step, if it has one. `session` may be anywhere in any branch.
    pub(crate) fn new(player: &Player, session: &Session) -> Option<Self> {
        let goal = player.goal()?.clone();
        let condition = player.goal_condition()?;
        let mut session = session.fork();
        player.restore(&mut session).ok()?;
        let groups = goal.offers.iter().map(|offer| ButtonGroup::offered(offer, player.bindings())).collect();
        let at_start = session.fork();
        let mut exercise = Self {
            player: player.clone(),
            start: session.cursor_position(),
            lesson_actions: session.run().actions().len(),
            hides_diagram: player.step()?.hides_diagram,
            routine_types: routine_types(&session),
            solution: Solution::play(&goal, player, &mut session),
            goal,
            condition,
            groups,
            first_moves: Vec::new(),
        };
        for SolutionMove { action, .. } in &exercise.solution.moves {
            if exercise.button(action).is_none() && (exercise.hides_diagram || !is_on_diagram(action)) {
                exercise.groups.push(ButtonGroup::derived(action, &session));
            }
        }
        let actions = exercise.buttons().map(|button| button.action.clone());
        exercise.first_moves = actions.filter(|action| exercise.permits(action, &at_start)).collect();
        Some(exercise)
    }

    /// Returns the goal as the lesson states it.
    pub const fn goal(&self) -> &Goal {
        &self.goal
    }

    /// Returns the virtual time by which the goal must be reached, in microseconds.
    pub const fn deadline_us(&self) -> u64 {
        self.start.now_us.saturating_add(self.goal.within_us)
    }

    /// Returns whether the learner may have to let time pass between moves, or before the first.
    pub fn involves_waiting(&self) -> bool {
        self.hides_diagram || !matches!(&self.solution.moves[..], [only] if !only.is_delayed)
    }

    /// Returns the groups of buttons, whether or not they can be used now.
    pub fn groups(&self) -> &[ButtonGroup] {
        &self.groups
    }

    /// Returns the label of one of the exercise's groups.
    pub fn label(&self, group: &ButtonGroup, lang: Lang) -> String {
        self.player.interpolate(&group.label, lang)
    }

    /// Returns a button's name in full: "Crash a node: n1", or "Broadcast from Alice" if the label is unfinished.
    pub fn title(&self, group: &ButtonGroup, button: &Button, session: &Session, lang: Lang) -> String {
        let label = self.label(group, lang);
        let name = button.name(session, lang);
        match label.rsplit(' ').next() {
            _ if name.is_empty() => label,
            Some("at" | "for" | "from" | "of" | "on" | "to") => format!("{label} {name}"),
            _ => fill!(strings::OFFER_WITH_NAME, lang, label, name),
        }
    }

    /// Returns the first button that applies `action`, with its group.
    pub(crate) fn button(&self, action: &Action) -> Option<(&ButtonGroup, &Button)> {
        self.groups
            .iter()
            .find_map(|group| Some((group, group.buttons.iter().find(|button| button.action == *action)?)))
    }

    /// Returns the learner's moves in the session's branch, including those after the cursor.
    pub fn moves<'a>(&self, session: &'a Session) -> &'a [ScheduledAction] {
        self.moves_in(session.run())
    }

    /// Returns the learner's moves in `run`, including those that are still to be applied.
    pub(crate) fn moves_in<'a>(&self, run: &'a Run) -> &'a [ScheduledAction] {
        run.actions().get(self.lesson_actions..).unwrap_or_default()
    }

    /// Returns whether the cursor is between the start of the exercise and its time limit.
    pub(crate) fn is_open_at_cursor(&self, session: &Session) -> bool {
        session.step() >= self.start.step
            && (self.start.now_us..=self.deadline_us()).contains(&session.now_us())
    }

    /// Returns how often the learner may still use `verb` after `moves`. A free repair gives `u32::MAX`.
    pub(crate) fn remaining(&self, verb: &str, moves: &[ScheduledAction], world: &World) -> u32 {
        let Some((_, allowed)) = self.goal.allowed.iter().find(|(allowed, _)| allowed == verb) else {
            return if is_free_action(verb) { u32::MAX } else { 0 };
        };
        let used = moves.iter().filter(|scheduled| scheduled.action.verb() == verb);
        allowed.saturating_sub(used.map(|scheduled| self.goal.cost(&scheduled.action, world.config())).sum())
    }

    /// Returns how often `verb` may be used at the cursor. A move there replaces the later ones, so they do not
    /// count.
    fn remaining_at_cursor(&self, verb: &str, session: &Session) -> u32 {
        if !self.is_open_at_cursor(session) {
            return 0;
        }
        let moves = session.run().actions().get(self.lesson_actions..session.state().actions_applied());
        self.remaining(verb, moves.unwrap_or_default(), session.world())
    }

    /// Returns whether the budget has room, at the cursor, for an action with this verb.
    pub fn can_afford(&self, verb: &str, session: &Session) -> bool {
        self.remaining_at_cursor(verb, session) > 0
    }

    /// Returns whether a button or the diagram can produce `action`, whatever the budget.
    pub(crate) fn offers(&self, action: &Action) -> bool {
        is_on_diagram(action) || self.button(action).is_some()
    }

    /// Returns whether the learner may apply `action` at the cursor: it is offered or on the diagram, fits the
    /// budget and would have an effect.
    pub fn permits(&self, action: &Action, session: &Session) -> bool {
        self.remaining_at_cursor(action.verb(), session) >= self.goal.cost(action, session.run().config())
            && self.offers(action)
            && has_effect(action, session.world())
            && session.command_obstacle(action).is_none()
    }

    /// Returns whether `action` is a button that can be used at the start of the exercise.
    pub fn can_start_with(&self, action: &Action) -> bool {
        self.first_moves.contains(action)
    }

    /// Returns whether, after `moves`, the budget has room for a move that the learner has a control for.
    pub(crate) fn has_budget(&self, moves: &[ScheduledAction], world: &World) -> bool {
        let mut verbs = self.goal.allowed.iter().map(|(verb, _)| verb.as_str());
        verbs.any(|verb| {
            let has_control =
                DIAGRAM_VERBS.contains(&verb) || self.buttons().any(|button| button.action.verb() == verb);
            has_control && self.remaining(verb, moves, world) > 0
        })
    }

    /// Returns the buttons of all groups.
    pub fn buttons(&self) -> impl Iterator<Item = &Button> {
        self.groups.iter().flat_map(|group| &group.buttons)
    }

    /// Returns the free repairs that would have an effect in `world`.
    pub(crate) fn repairs(&self, world: &World) -> Vec<Action> {
        let mut repairs = vec![Action::Heal];
        repairs.extend(world.messages_in_flight().map(|message| Action::Release(message.message_id())));
        repairs.extend(world.nodes().flat_map(|node| [Action::Restart(node.id), Action::Resume(node.id)]));
        repairs.retain(|action| has_effect(action, world) && !self.goal.allows(action.verb()));
        repairs
    }

    /// Returns the moves that the menus of the nodes and messages in `world` could contain, whatever the budget.
    /// There are none if the diagram is hidden.
    pub fn diagram_moves(&self, world: &World) -> Vec<Action> {
        if self.hides_diagram {
            return Vec::new();
        }
        let mut moves = Vec::new();
        for own in world.nodes() {
            let node = own.id;
            let keep = own.pending_writes().len() as u32;
            let cut = |one_way| Action::Partition { from: vec![node], to: Vec::new(), one_way };
            moves.extend([Action::Crash { node, keep: 0 }, Action::Restart(node), Action::Pause(node)]);
            moves.extend([Action::Resume(node), cut(false), cut(true), Action::Wipe(node)]);
            moves.extend((0..own.timers().len() as u32).map(|index| Action::Fire { node, index }));
            if keep > 0 {
                moves.extend([Action::Crash { node, keep }, Action::FinishWrite(node)]);
            }
        }
        for id in world.messages_in_flight().map(InFlightMessage::message_id) {
            moves.extend([Action::Drop(id), Action::Hold(id), Action::Release(id)]);
            moves.extend([Action::Duplicate(id), Action::Deliver(id)]);
        }
        moves.push(Action::Heal);
        moves
    }

    /// Returns every move that the learner can make in `world` after `moves`, or `None` if there are too many.
    pub(crate) fn choices(&self, moves: &[ScheduledAction], world: &World) -> Option<Vec<Action>> {
        let mut choices = self.diagram_moves(world);
        if !self.hides_diagram && self.remaining("cut", moves, world) > 0 {
            choices.extend(group_partitions(world)?);
        }
        for button in self.buttons() {
            if !choices.contains(&button.action) {
                choices.push(button.action.clone());
            }
        }
        choices.retain(|action| {
            self.remaining(action.verb(), moves, world) >= self.goal.cost(action, world.config())
                && has_effect(action, world)
        });
        Some(choices)
    }
}

/// Returns every partition with at least two nodes on each side, or `None` if there are too many. The menus of the nodes
/// already offer those that isolate one.
fn group_partitions(world: &World) -> Option<Vec<Action>> {
    let ids: Vec<NodeId> = world.nodes().map(|node| node.id).collect();
    if ids.len() > MAX_PARTITIONED_NODES {
        return None;
    }
    // The last node always stays on the other side, so that no partition is listed twice.
    let movable = ids.len().saturating_sub(1);
    let mut partitions = Vec::new();
    // Each bit of a mask says whether one node is in `from`.
    for mask in 1..1u32 << movable {
        let from: Vec<NodeId> =
            (0..movable).filter(|index| mask & (1 << index) != 0).map(|index| ids[index]).collect();
        if (2..movable).contains(&from.len()) {
            partitions.push(Action::Partition { from, to: Vec::new(), one_way: false });
        }
    }
    Some(partitions)
}

/// Returns the message types that some link carries again and again after the cursor.
fn routine_types(session: &Session) -> Vec<&'static str> {
    /// Messages of one type that leave together on one link, such as the parts of a transfer.
    #[derive(PartialEq, Eq)]
    struct Round {
        name: &'static str,
        link: [NodeId; 2],
        at_us: u64,
    }

    let mut run = session.run().fork(session.step());
    let mut rounds: Vec<Round> = Vec::new();
    let mut types = Vec::new();
    run.play_with_observer(u64::MAX, ROUTINE_STEPS, |_, step| {
        for message in &step.sent {
            let name = message.body.name();
            if types.contains(&name) {
                continue;
            }
            let link = [message.from, message.to];
            let round = Round { name, link, at_us: step.at_us };
            if rounds.last() != Some(&round) {
                rounds.push(round);
            }
            if rounds.iter().filter(|it| it.name == name && it.link == link).count() >= ROUTINE_ROUNDS {
                types.push(name);
            }
        }
    });
    types
}

/// Returns whether a menu or a drawn line can produce the action.
fn is_on_diagram(action: &Action) -> bool {
    match action {
        Action::Partition { from, to, one_way } => to.is_empty() && (!one_way || from.len() == 1),
        Action::Zone { .. } | Action::HealPartition(_) => false,
        _ => DIAGRAM_VERBS.contains(&action.verb()),
    }
}
