//! The rules of an exercise: which moves it offers, on the diagram or as buttons, and what they cost.
//!
//! The menus, the buttons and the controller's check of every action all ask the same [`Exercise`]. [`attempt`] judges a
//! learner's moves as they are made, [`grade`] judges them by replay, and [`trials`] tries an exercise for its author.

pub mod attempt;
pub mod grade;
pub mod trials;

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::{Lang, LocalizedString, describe_action, fill};
use faultscope_sim::{Action, InFlightMessage, Node, Run, ScheduledAction, SimState, World};

use crate::language::condition::{MOVED, Span};
use crate::language::moves::{Actor, has_effect};
use crate::language::placeholders::{self, Placeholder};
use crate::language::scope::{Bindings, parse_predicate};
use crate::lesson::goal_parser::targets;
use crate::lesson::miss::Miss;
use crate::lesson::model::{Goal, Offer};
use crate::lesson::player::Player;
use crate::lesson::progress::LessonProgress;
use crate::{LessonErrorKind, is_free_action, strings};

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

/// The maximum number of buttons that are derived from one action of a solution.
const MAX_DERIVED_BUTTONS: usize = 12;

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

/// The stored solution, as it plays in the lesson's run.
#[derive(Default)]
pub(crate) struct Solution {
    pub(crate) moves: Vec<SolutionMove>,
    /// The virtual time from the start to the last move, in microseconds.
    pub(crate) moves_us: u64,
    /// The virtual time from the last move to the goal, in microseconds.
    pub(crate) effects_us: u64,
    /// The indices of the goal's misses that apply before one of the moves. They describe an unfinished attempt
    /// rather than a mistake.
    unfinished_misses: Vec<usize>,
}

/// One action of a solution, with the waits before it.
pub(crate) struct SolutionMove {
    /// The conditions to wait for, in order.
    pub(crate) cues: Vec<Predicate>,
    /// Whether the run advances while the solution waits for them.
    pub(crate) is_delayed: bool,
    pub(crate) action: Action,
}

/// A condition of a goal that a node's field does not meet.
pub(crate) struct UnmetField {
    /// Such as `n1.term`.
    pub(crate) field: String,
    /// Such as `>= 2`.
    pub(crate) requirement: String,
}

/// Buttons that share a label. A single button is named by the label.
pub struct ButtonGroup {
    /// The buttons, in the lesson's order.
    pub buttons: Vec<Button>,
    /// Whether the group stands in for an `offer` that the solution needs and the lesson lacks.
    pub is_derived: bool,
    label: LocalizedString,
}

/// A move that is offered by name.
pub struct Button {
    /// The action that the button applies.
    pub action: Action,
    /// The node that the move concerns, and in whose menu it appears.
    pub node: Option<NodeId>,
    /// The ids of the nodes and zones that distinguish the button within its group.
    targets: String,
}

impl Button {
    /// Creates a button of the group whose actions are written as `group_sources`. It is named by the nodes in which it
    /// differs from the others: beside `cut.n1.n3`, the button of `cut.n1.n2` is "n2".
    fn new(action: Action, group_sources: &[String]) -> Self {
        let source = action.to_string();
        let is_shared = |index: usize, target: &str| {
            group_sources.iter().all(|other| {
                targets(other).count() == targets(&source).count()
                    && targets(other).nth(index) == Some(target)
            })
        };
        let mut own_targets = Vec::new();
        for (index, target) in targets(&source).enumerate() {
            if !is_shared(index, target) {
                own_targets.push(target);
            }
        }
        let node = own_targets.first().and_then(|target| target.parse().ok()).or_else(|| action.node());
        let is_directed = action.node().is_none() && !matches!(action, Action::Partition { .. });
        let separator = if is_directed { " → " } else { ", " };
        Self { action, node, targets: own_targets.join(separator) }
    }

    /// Returns the names of the nodes that distinguish the button within its group. Empty for a single button.
    pub fn name(&self, session: &Session, lang: Lang) -> String {
        session.with_node_names(&self.targets, lang)
    }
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

    /// Fills a clause from the state at the cursor. If a node has lost a field that it reads, the clause says instead
    /// that the node is down. Returns `None` if a field does not exist.
    pub(crate) fn fill_completely(
        &self,
        text: &LocalizedString,
        session: &Session,
        lang: Lang,
    ) -> Option<String> {
        for key in placeholders::keys(text.get(lang)) {
            match Placeholder::evaluate(key, session, self.player.bindings(), lang) {
                Placeholder::Lost(node) => {
                    return Some(fill!(strings::NODE_IS_DOWN, lang, node = session.node_name(node, lang)));
                }
                Placeholder::Unknown => return None,
                Placeholder::Filled(_) | Placeholder::Literal => {}
            }
        }
        Some(self.player.fill(text, lang, session, &[]))
    }

    /// Returns the lesson's names for nodes, and `MOVED` for the node of the last of `moves` that has one.
    fn bindings_after(&self, moves: &[ScheduledAction]) -> Vec<(String, NodeId)> {
        let node_of = |scheduled: &ScheduledAction| {
            let offered = self.button(&scheduled.action).and_then(|(_, button)| button.node);
            offered.or_else(|| scheduled.action.nodes().first().copied())
        };
        let mut bindings = self.player.bindings().to_vec();
        if let Some(node) = moves.iter().rev().find_map(node_of) {
            bindings.push((MOVED.to_owned(), node));
        }
        bindings
    }

    fn span<'a>(&self, session: &'a Session, run: &'a Run, state: &'a SimState) -> Span<'a> {
        let moves = run.actions().get(self.lesson_actions..state.actions_applied()).unwrap_or_default();
        let bindings = self.bindings_after(moves);
        Span { session, run, state, start_step: self.start.step, moves, bindings }
    }

    /// Returns the first `miss` that applies at the cursor.
    ///
    /// While budget is left or the attempt is not over, a dead end takes precedence. Other misses were written for a
    /// complete attempt, so one that also holds halfway through the solution does not count then.
    pub(crate) fn applicable_miss(&self, session: &Session, is_over: bool) -> Option<&Miss> {
        let span = self.span(session, session.run(), session.state());
        let has_moved = span.bindings.iter().any(|(name, _)| name == MOVED);
        let applies =
            |miss: &Miss| (has_moved || !miss.text.get(Lang::En).contains(MOVED)) && miss.holds(&span);
        let misses = &self.goal.misses;
        if is_over && !self.has_budget(span.moves, session.world()) {
            return misses.iter().find(|miss| applies(miss));
        }
        if let Some(dead_end) = misses.iter().find(|miss| miss.is_dead_end && applies(miss)) {
            return Some(dead_end);
        }
        for (index, miss) in misses.iter().enumerate() {
            if !self.solution.unfinished_misses.contains(&index) && applies(miss) {
                return Some(miss);
            }
        }
        None
    }

    /// Returns the text of the first `miss` that applies at the cursor.
    pub(crate) fn explain_miss(&self, session: &Session, is_over: bool) -> Option<LocalizedString> {
        let miss = self.applicable_miss(session, is_over)?;
        let bindings = self.bindings_after(self.moves(session));
        Some(LocalizedString::from_fn(&|lang| self.player.fill(&miss.text, lang, session, &bindings)))
    }

    /// Returns whether the lesson explains a miss at the cursor from the run: by a line that has a predicate or a
    /// placeholder.
    pub fn has_specific_reason(&self, session: &Session) -> bool {
        let is_specific = |miss: &Miss| !miss.is_unconditional() || miss.text.get(Lang::En).contains('{');
        self.applicable_miss(session, true).is_some_and(is_specific)
    }

    /// Returns the indices of the `miss` lines that have a predicate and apply at the cursor.
    pub(crate) fn holding_misses(&self, session: &Session) -> Vec<usize> {
        let span = self.span(session, session.run(), session.state());
        let misses = &self.goal.misses;
        let applies = |index: &usize| !misses[*index].is_unconditional() && misses[*index].holds(&span);
        (0..misses.len()).filter(applies).collect()
    }

    /// Returns whether the lesson states that the goal cannot be reached from `state`, which is a state of `run`.
    pub(crate) fn is_dead_end(&self, session: &Session, run: &Run, state: &SimState) -> bool {
        let span = self.span(session, run, state);
        self.goal.misses.iter().any(|miss| miss.is_dead_end && miss.holds(&span))
    }

    /// Returns the goal's first condition on a field of one node that is false at the cursor.
    pub(crate) fn unmet_field(&self, session: &Session) -> Option<UnmetField> {
        for source in self.goal.condition.as_str().split(" and ") {
            let Some((field, requirement)) = source.split_once(' ') else { continue };
            let Some((node, _)) = field.split_once('.') else { continue };
            let is_of_one_node =
                targets(node).count() == 1 || session.authors_names().strip_name(field, ".").is_some();
            if is_of_one_node && !holds(source, self.player.bindings(), session, session.state()) {
                let field = field.trim_start_matches('$').to_owned();
                return Some(UnmetField { field, requirement: requirement.to_owned() });
            }
        }
        None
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

/// Returns whether the predicate with this source holds in `state`.
fn holds(source: &str, bindings: &[(String, NodeId)], session: &Session, state: &SimState) -> bool {
    parse_predicate(source, bindings, &session.authors_names())
        .is_ok_and(|it| it.holds(session, state, None).is_some())
}

impl Solution {
    /// Plays the goal's solution from the start of the exercise. With a seed other than the lesson's it may fail,
    /// and then only the moves before the failure are known.
    fn play(goal: &Goal, player: &Player, session: &mut Session) -> Self {
        let start = session.cursor_position();
        let mut bindings = player.bindings().to_vec();
        let mut recorder = SolutionRecorder {
            goal,
            start_step: start.step,
            lesson_actions: session.run().actions().len(),
            session,
            bindings: Vec::new(),
            cues: Vec::new(),
            last_move: start,
            solution: Self::default(),
        };
        for instruction in &goal.solution {
            recorder.bindings.clone_from(&bindings);
            // The move after a failed wait is still offered, unless it needs a name that the wait binds.
            if instruction.execute(&mut recorder, &mut bindings).is_err() && instruction.is_move() {
                break;
            }
        }
        let SolutionRecorder { session, last_move, mut solution, .. } = recorder;
        if goal.wait().execute(session, &mut bindings).is_ok() {
            solution.effects_us = session.now_us().saturating_sub(last_move.now_us);
        }
        solution.moves_us = last_move.now_us.saturating_sub(start.now_us);
        solution
    }
}

/// A session that records the moves of a goal's solution.
struct SolutionRecorder<'a> {
    goal: &'a Goal,
    session: &'a mut Session,
    /// The step after which the exercise starts.
    start_step: u64,
    /// The number of actions in the lesson's own run.
    lesson_actions: usize,
    bindings: Bindings,
    /// What the solution has waited for since its last move.
    cues: Vec<Predicate>,
    /// The position after that move, or else the start.
    last_move: CursorPosition,
    solution: Solution,
}

impl Actor for SolutionRecorder<'_> {
    fn session(&self) -> &Session {
        self.session
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        // The learner applies one action at a time.
        for action in actions {
            let session = &*self.session;
            let misses = &self.goal.misses;
            let attempt = Span {
                session,
                run: session.run(),
                state: session.state(),
                start_step: self.start_step,
                moves: session.run().actions().get(self.lesson_actions..).unwrap_or_default(),
                bindings: self.bindings.clone(),
            };
            self.solution
                .unfinished_misses
                .extend((0..misses.len()).filter(|&it| misses[it].holds(&attempt)));
            let cues = std::mem::take(&mut self.cues);
            let is_delayed = session.cursor_position() != self.last_move;
            self.session.apply(std::slice::from_ref(action))?;
            self.solution.moves.push(SolutionMove { cues, is_delayed, action: action.clone() });
            self.last_move = self.session.cursor_position();
        }
        Ok(())
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        self.cues.push(predicate.clone());
        self.session.play_until(predicate)
    }
}

impl ButtonGroup {
    fn offered(offer: &Offer, bindings: &[(String, NodeId)]) -> Self {
        let actions = offer.actions.iter().filter_map(|action| action.resolve(bindings).ok()).collect();
        Self::new(offer.label.clone(), actions, false)
    }

    /// Offers `action` at every node like its own, so that the learner still has to choose.
    fn derived(action: &Action, session: &Session) -> Self {
        let label = LocalizedString::from_fn(&|lang| derived_label(action, session, lang));
        Self::new(label, at_similar_nodes(action, session.world()), true)
    }

    fn new(label: LocalizedString, actions: Vec<Action>, is_derived: bool) -> Self {
        let sources: Vec<String> = actions.iter().map(ToString::to_string).collect();
        let buttons = actions.into_iter().map(|action| Button::new(action, &sources)).collect();
        Self { buttons, label, is_derived }
    }
}

/// Returns `action` at its own node and at others with the same role, in the order of their ids.
fn at_similar_nodes(action: &Action, world: &World) -> Vec<Action> {
    let Some(own) = action.node().and_then(|id| world.node(id)) else { return vec![action.clone()] };
    let is_similar = |node: &&Node| {
        node.id != own.id && node.id.is_client() == own.id.is_client() && node.role() == own.role()
    };
    let mut ids: Vec<NodeId> =
        world.nodes().filter(is_similar).map(|node| node.id).take(MAX_DERIVED_BUTTONS - 1).collect();
    let own_index = ids.partition_point(|id| *id < own.id);
    ids.insert(own_index, own.id);
    let source = action.to_string();
    let at_node = |id: &NodeId| source.replacen(&own.id.to_string(), &id.to_string(), 1);
    ids.iter().filter_map(|id| Action::parse(&at_node(id)).ok()).collect()
}

/// Returns the label of an action for which the lesson has no `offer`.
fn derived_label(action: &Action, session: &Session, lang: Lang) -> String {
    let wording = session.wording(lang);
    let Action::Command { tokens, .. } = action else { return describe_action(action, wording) };
    let name = tokens.first().map_or("", String::as_str);
    let schema = session.variant().commands().iter().find(|schema| schema.name == name);
    let title = schema.map_or(name, |schema| schema.title.get(lang));
    let arguments = tokens.iter().skip(1).map(String::as_str);
    let words: Vec<_> = std::iter::once(title).chain(arguments).map(|word| wording.value(&word)).collect();
    words.join(" ")
}

/// Returns whether a menu or a drawn line can produce the action.
fn is_on_diagram(action: &Action) -> bool {
    match action {
        Action::Partition { from, to, one_way } => to.is_empty() && (!one_way || from.len() == 1),
        Action::Zone { .. } | Action::HealPartition(_) => false,
        _ => DIAGRAM_VERBS.contains(&action.verb()),
    }
}
