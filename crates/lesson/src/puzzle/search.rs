//! Finds a winning line from any position.
//!
//! A blind search reaches only about six moves ahead in the time that a hint may take. This one follows *guides*: the
//! stored solutions, under each renaming of servers with the same role. Following a guide is free, and so is skipping a
//! move that the player has made. Any other deviation has a cost, and the cheapest lines are tried first. With an empty
//! guide, the search is breadth-first.
//!
//! The positions that have been reached form a graph, whose edges are the legal moves. A [`Task`] is a vertex, a guide
//! and a place in that guide. Expanding it queues three kinds of task: make the guide's next move, skip that move, or
//! insert any other.
//!
//! The simulator's model checker does not fit here: it knows neither a goal's conditions nor its follow-ups and offers.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_sim::{Action, Status, World};

use super::game::{Game, GameStatus, Position};
use super::pattern::NamedMove;
use super::stepping::Move;
use crate::language::moves::needs_target;

/// The work of simulating a move, apart from its actions. The unit of work is queueing one task.
const MOVE_WORK: usize = 40;
/// The work of each action of a move, including its follow-ups.
const ACTION_WORK: usize = MOVE_WORK / 4;
/// The work of resuming the clock, or of a replay under the real rule.
const TEST_WORK: usize = 10 * MOVE_WORK;
/// Once there are this many renamings, the remaining servers keep their ids.
const MAX_RENAMINGS: usize = 24;

/// The cost of repeating a move of the guide that the player has already made.
const REPEAT_COST: usize = 1;
/// The cost of skipping a move of the guide that cannot be made in the position.
const SKIP_IMPOSSIBLE_COST: usize = 1;
/// The cost of skipping a move of the guide that could be made.
const SKIP_POSSIBLE_COST: usize = 2;
/// The cost of following a guide with which the player has fewer moves in common than with another.
const UNLIKELY_GUIDE_COST: usize = 1;

/// A sequence of moves.
pub(super) type Line = Vec<Arc<NamedMove>>;

/// A solution that the search follows.
type Guide = Vec<GuideMove>;

struct GuideMove {
    model: NamedMove,
    /// Whether the player has made a move like it.
    is_made: bool,
}

/// A game with its known solutions.
pub(super) struct Solver<'a> {
    game: &'a Game,
    solutions: &'a [Line],
    /// The solutions' commands and faults, which the game may not list.
    pub(super) known_moves: Vec<Move>,
    /// Whether dropping a message can differ from leaving it.
    needs_drops: bool,
}

/// A search that has found no win.
pub(super) struct Failure {
    /// The work that it has done.
    pub(super) work: usize,
    /// Whether no sequence of the moves that it knows reaches the target.
    pub(super) is_complete: bool,
}

/// A position that the search has reached.
struct Vertex {
    position: Position,
    edges: Vec<Edge>,
    /// The places in the guides with which it has been expanded.
    visits: Vec<Visit>,
}

/// A move from a vertex.
struct Edge {
    named: NamedMove,
    /// The index of the vertex to which it leads, once it has been tried.
    target: Option<usize>,
}

#[derive(PartialEq, Eq)]
struct Visit {
    guide: usize,
    place: usize,
}

/// The state of a search.
struct Search {
    vertices: Vec<Vertex>,
    /// The index of each vertex, by the [key](Position::key) of its position.
    indices: VecMap<u64, usize>,
    queue: Queue,
    /// Whether running out of tasks would prove that there is no win.
    is_complete: bool,
}

/// The result of following an edge.
enum Arrival {
    /// It leads to the vertex with this index.
    At(usize),
    Won(Box<Position>),
    /// Its automatic moves do not end.
    Endless,
}

/// A line to continue: from a vertex, perhaps along an edge, and then from a place in a guide.
#[derive(Clone, Copy)]
struct Task {
    vertex: usize,
    edge: Option<usize>,
    guide: usize,
    place: usize,
}

/// Tasks by cost. Among equals, the latest is first, so that a guide is followed to its end.
#[derive(Default)]
struct Queue {
    by_cost: Vec<Vec<Task>>,
    /// The work that the search has done.
    work: usize,
}

impl Queue {
    fn push(&mut self, cost: usize, task: Task) {
        self.by_cost.resize_with(self.by_cost.len().max(cost + 1), Vec::new);
        self.by_cost[cost].push(task);
        self.work += 1;
    }

    fn pop(&mut self) -> Option<(usize, Task)> {
        self.by_cost.iter_mut().enumerate().find_map(|(cost, tasks)| Some((cost, tasks.pop()?)))
    }

    /// Queues every way to go on from the task's vertex.
    fn expand(&mut self, cost: usize, task: Task, vertex: &Vertex, guide: &Guide) {
        for (index, edge) in vertex.edges.iter().enumerate() {
            self.push(cost + insertion_cost(&edge.named, guide), Task { edge: Some(index), ..task });
        }
        let Some(next) = guide.get(task.place) else { return };
        let onwards = Task { edge: None, place: task.place + 1, ..task };
        self.push(cost + skip_cost(next, vertex), onwards);
        let follow_cost = if next.is_made { REPEAT_COST } else { 0 };
        // Exact matches are queued last, so that they are tried first.
        for is_exact in [false, true] {
            for (index, Edge { named, .. }) in vertex.edges.iter().enumerate() {
                if named.is_like(&next.model) && (named.content == next.model.content) == is_exact {
                    self.push(cost + follow_cost, Task { edge: Some(index), ..onwards });
                }
            }
        }
    }
}

/// Returns the cost of leaving out the guide's next move.
fn skip_cost(next: &GuideMove, vertex: &Vertex) -> usize {
    if next.is_made {
        0
    } else if vertex.edges.iter().any(|edge| edge.named.is_like(&next.model)) {
        SKIP_POSSIBLE_COST
    } else {
        SKIP_IMPOSSIBLE_COST
    }
}

/// Returns the cost of a move that is not the guide's next. Those that tend to undo a stray move are cheapest.
fn insertion_cost(named: &NamedMove, guide: &Guide) -> usize {
    match named.actions[0] {
        _ if guide.is_empty() => 1,
        Action::Restart(_) | Action::Heal => 1,
        Action::Drop(_) if guide.iter().any(|it| named.is_like(&it.model)) => 1,
        Action::Crash { .. } => 3,
        _ => 2,
    }
}

impl<'a> Solver<'a> {
    pub(super) fn new(game: &'a Game, solutions: &'a [Line]) -> Self {
        let moves = || solutions.iter().flatten().map(|named| &named.actions);
        let needs_drops = game.goal.afterwards.is_some()
            || game.session.world().network().fifo
            || moves().any(|actions| matches!(actions[0], Action::Drop(_)));
        Self {
            game,
            solutions,
            known_moves: moves().filter(|it| !needs_target(&it[0])).cloned().collect(),
            needs_drops,
        }
    }

    /// Returns whether a move can bring a win closer.
    pub(super) fn is_useful(&self, actions: &[Action]) -> bool {
        self.needs_drops || !matches!(actions, [Action::Drop(_)])
    }

    /// Returns a won position that follows `start`, if one is found near a solution within `max_work`.
    pub(super) fn solve(&self, start: &Position, max_work: usize) -> Result<Position, Failure> {
        let mut guides: Vec<Guide> = Vec::new();
        for renaming in renamings(self.game.session.world()) {
            for solution in self.solutions {
                let new = guide(solution, &renaming, &start.line);
                if !guides.iter().any(|old| is_same_guide(old, &new)) {
                    guides.push(new);
                }
            }
        }
        let won = self.search(start, &guides, max_work)?;
        Ok(self.shorten(start, won))
    }

    /// Returns the first won position that a breadth-first search from `start` finds within `max_work`.
    pub(super) fn solve_blindly(&self, start: &Position, max_work: usize) -> Result<Position, Failure> {
        self.search(start, &[Guide::new()], max_work)
    }

    fn vertex(&self, position: Position) -> Vertex {
        let world = &position.state.world;
        let mut edges = Vec::new();
        // An `auto` line may deliver a message as soon as its receiver restarts, so only a drop can prevent that.
        let prevents_arrival = |action: &Action| {
            !self.game.goal.automatic.is_empty()
                && matches!(action, Action::Drop(id) if world.node(id.to).is_some_and(|it| it.status != Status::Up))
        };
        if !self.game.is_refuted(&position) {
            for actions in self.game.legal_moves(&position, &self.known_moves) {
                if self.is_useful(&actions) || prevents_arrival(&actions[0]) {
                    edges.push(Edge { named: NamedMove::new(actions, world), target: None });
                }
            }
        }
        Vertex { position, edges, visits: Vec::new() }
    }

    fn search(&self, start: &Position, guides: &[Guide], max_work: usize) -> Result<Position, Failure> {
        let mut search = Search {
            vertices: vec![self.vertex(start.clone())],
            indices: VecMap::from([(start.key(), 0)]),
            queue: Queue::default(),
            is_complete: true,
        };
        let progress = |guide: &Guide| guide.iter().filter(|it| it.is_made).count();
        let furthest = guides.iter().map(progress).max().unwrap_or(0);
        for (index, guide) in guides.iter().enumerate().rev() {
            let cost = if progress(guide) < furthest { UNLIKELY_GUIDE_COST } else { 0 };
            search.queue.push(cost, Task { vertex: 0, edge: None, guide: index, place: 0 });
        }
        while search.queue.work < max_work {
            let Some((cost, mut task)) = search.queue.pop() else {
                return Err(Failure { work: search.queue.work, is_complete: search.is_complete });
            };
            if let Some(edge) = task.edge {
                match self.follow_edge(&mut search, task.vertex, edge) {
                    Arrival::At(index) => {
                        search.vertices[task.vertex].edges[edge].target = Some(index);
                        task.vertex = index;
                    }
                    Arrival::Won(position) => return Ok(*position),
                    // One such move costs about as much as a whole search.
                    Arrival::Endless => break,
                }
            }
            let vertex = &mut search.vertices[task.vertex];
            let visit = Visit { guide: task.guide, place: task.place };
            if !vertex.edges.is_empty() && !vertex.visits.contains(&visit) {
                vertex.visits.push(visit);
                search.queue.expand(cost, task, vertex, &guides[task.guide]);
            }
        }
        Err(Failure { work: max_work, is_complete: false })
    }

    /// Makes the move of an edge, unless it has been tried, and adds a vertex if it reaches a new position.
    fn follow_edge(&self, search: &mut Search, from: usize, edge: usize) -> Arrival {
        let parent = &search.vertices[from];
        let Edge { named, target } = &parent.edges[edge];
        if let Some(index) = *target {
            return Arrival::At(index);
        }
        let mut position = parent.position.clone();
        let played = self.game.play(&mut position, &named.actions);
        if self.game.endless_line(&position, &played).is_some() {
            return Arrival::Endless;
        }
        search.queue.work += MOVE_WORK + ACTION_WORK * played.len();
        if position.is_unchanged {
            return Arrival::At(from);
        }
        let new_index = search.vertices.len();
        let index = *search.indices.entry(position.key()).or_insert(new_index);
        if index != new_index {
            return Arrival::At(index);
        }
        match self.game.outcome(&position) {
            GameStatus::Won => return Arrival::Won(Box::new(position)),
            // These depend on the order of the moves, of which only one is tried.
            GameStatus::Recovers | GameStatus::RealRuleToo => {
                search.queue.work += TEST_WORK;
                search.is_complete = false;
            }
            GameStatus::Open => {}
        }
        search.vertices.push(self.vertex(position));
        Arrival::At(index)
    }

    /// Removes each move after `start` without which the game is still won.
    pub(super) fn shorten(&self, start: &Position, mut won: Position) -> Position {
        for omitted in (start.line.len()..won.line.len()).rev() {
            let mut trial = start.clone();
            for index in (start.line.len()..won.line.len()).filter(|&index| index != omitted) {
                if self.game.imitate(&mut trial, &won.line[index]).is_some() && self.game.is_won(&trial) {
                    won = trial;
                    break;
                }
            }
        }
        won
    }
}

/// Returns permutations of the servers that keep their roles, starting with the identity. Each has the new id of `n1`,
/// of `n2`, and so on.
fn renamings(world: &World) -> Vec<Vec<NodeId>> {
    let servers: Vec<_> = world.servers().collect();
    let identity: Vec<NodeId> = servers.iter().map(|server| server.id).collect();
    let mut renamings = vec![identity];
    for (index, server) in servers.iter().enumerate() {
        if renamings.len() >= MAX_RENAMINGS {
            break;
        }
        let earlier = renamings.clone();
        for other in (0..index).filter(|&other| servers[other].role() == server.role()) {
            for mut renaming in earlier.clone() {
                renaming.swap(index, other);
                renamings.push(renaming);
            }
        }
    }
    renamings
}

fn is_same_guide(one: &Guide, other: &Guide) -> bool {
    one.len() == other.len()
        && one.iter().zip(other).all(|(a, b)| a.model.is_like(&b.model) && a.model.content == b.model.content)
}

/// Renames the servers in a solution, and matches each of the moves `made` with at most one of its moves.
fn guide(solution: &Line, renaming: &[NodeId], made: &Line) -> Guide {
    let mut guide = Guide::new();
    let mut unmatched = made.clone();
    for model in solution {
        let mut model = NamedMove::clone(model);
        for node in model.nodes.iter_mut().filter(|node| !node.is_client()) {
            *node = renaming.get(usize::from(node.number()) - 1).copied().unwrap_or(*node);
        }
        let matched = unmatched.iter().position(|it| it.is_like(&model));
        if let Some(index) = matched {
            unmatched.remove(index);
        }
        guide.push(GuideMove { model, is_made: matched.is_some() });
    }
    guide
}
