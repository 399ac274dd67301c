//! Finds a winning line from any position.
//!
//! A blind search reaches only about six moves ahead in the time that a hint may take. This one follows *guides*: the
//! stored solutions, under each renaming of servers with the same role. Following a guide is free, and so is skipping a
//! move that the player has made. Any other deviation has a cost, and the cheapest lines are tried first. With an empty
//! guide, the search is breadth-first.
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

/// The work of simulating a move, to which each of its actions adds a quarter. Queueing a task is the unit.
const MOVE_WORK: usize = 40;
/// The work of resuming the clock, or of a replay under the real rule.
const TEST_WORK: usize = 10 * MOVE_WORK;
/// The number of renamings from which no further server is renamed.
const MAX_RENAMINGS: usize = 24;

/// A sequence of moves.
pub(super) type Line = Vec<Arc<NamedMove>>;

/// The moves of a solution, each with whether the player has made one like it.
type Guide = Vec<(NamedMove, bool)>;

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
    /// The moves from here, each with the index of its vertex once it has been tried.
    edges: Vec<(NamedMove, Option<usize>)>,
    /// The guides, and the places in them, with which it has been expanded.
    visits: Vec<(usize, usize)>,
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
        for (edge, (named, _)) in vertex.edges.iter().enumerate() {
            self.push(cost + insertion_cost(named, guide), Task { edge: Some(edge), ..task });
        }
        let Some((model, is_made)) = guide.get(task.place) else { return };
        let onwards = Task { edge: None, place: task.place + 1, ..task };
        let is_possible = vertex.edges.iter().any(|(named, _)| named.is_like(model));
        self.push(cost + if *is_made { 0 } else { 1 + usize::from(is_possible) }, onwards);
        for is_exact in [false, true] {
            for (edge, (named, _)) in vertex.edges.iter().enumerate() {
                if named.is_like(model) && (named.content == model.content) == is_exact {
                    self.push(cost + usize::from(*is_made), Task { edge: Some(edge), ..onwards });
                }
            }
        }
    }
}

/// Returns the cost of a move that is not the guide's next. Those that tend to undo a stray move are cheapest.
fn insertion_cost(named: &NamedMove, guide: &Guide) -> usize {
    match named.actions[0] {
        _ if guide.is_empty() => 1,
        Action::Restart(_) | Action::Heal => 1,
        Action::Drop(_) if guide.iter().any(|(model, _)| named.is_like(model)) => 1,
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
                let is_same = |old: &Guide| {
                    old.len() == new.len()
                        && old.iter().zip(&new).all(|((a, _), (b, _))| a.is_like(b) && a.content == b.content)
                };
                if !guides.iter().any(is_same) {
                    guides.push(new);
                }
            }
        }
        Ok(self.shorten(start, self.search(start, &guides, max_work)?))
    }

    /// Returns the first won position that a breadth-first search from `start` finds within `max_work`.
    pub(super) fn solve_blindly(&self, start: &Position, max_work: usize) -> Result<Position, Failure> {
        self.search(start, &[Guide::new()], max_work)
    }

    fn vertex(&self, position: Position) -> Vertex {
        let (world, mut edges) = (&position.state.world, Vec::new());
        // A message that arrives by itself after a restart cannot be left waiting.
        let prevents_arrival = |action: &Action| {
            !self.game.goal.automatic.is_empty()
                && matches!(action, Action::Drop(id) if world.node(id.to).is_some_and(|it| it.status != Status::Up))
        };
        if !self.game.is_refuted(&position) {
            for actions in self.game.legal_moves(&position, &self.known_moves) {
                if self.is_useful(&actions) || prevents_arrival(&actions[0]) {
                    edges.push((NamedMove::new(actions, world), None));
                }
            }
        }
        Vertex { position, edges, visits: Vec::new() }
    }

    fn search(&self, start: &Position, guides: &[Guide], max_work: usize) -> Result<Position, Failure> {
        let (mut vertices, mut indices) =
            (vec![self.vertex(start.clone())], VecMap::from([(start.key(), 0)]));
        let progress = |guide: &Guide| guide.iter().filter(|(_, is_made)| *is_made).count();
        let (mut queue, furthest) = (Queue::default(), guides.iter().map(progress).max().unwrap_or(0));
        for (guide, moves) in guides.iter().enumerate().rev() {
            queue.push(
                usize::from(progress(moves) < furthest),
                Task { vertex: 0, edge: None, guide, place: 0 },
            );
        }
        let mut is_complete = true;
        while queue.work < max_work {
            let (cost, mut task) = queue.pop().ok_or(Failure { work: queue.work, is_complete })?;
            if let Some(edge) = task.edge {
                let parent = &vertices[task.vertex];
                let index = match &parent.edges[edge] {
                    (_, Some(index)) => *index,
                    (named, None) => {
                        let mut position = parent.position.clone();
                        let played = self.game.play(&mut position, &named.actions);
                        // One such move costs about as much as a whole search.
                        if self.game.endless_line(&position, &played).is_some() {
                            break;
                        }
                        queue.work += MOVE_WORK + MOVE_WORK / 4 * played.len();
                        let index = match position.is_unchanged {
                            true => task.vertex,
                            false => *indices.entry(position.key()).or_insert(vertices.len()),
                        };
                        if index == vertices.len() {
                            match self.game.outcome(&position) {
                                GameStatus::Won => return Ok(position),
                                // These depend on the order of the moves, of which only one is tried.
                                GameStatus::Recovers | GameStatus::RealRuleToo => {
                                    queue.work += TEST_WORK;
                                    is_complete = false;
                                }
                                GameStatus::Open => {}
                            }
                            vertices.push(self.vertex(position));
                        }
                        index
                    }
                };
                vertices[task.vertex].edges[edge].1 = Some(index);
                task.vertex = index;
            }
            let vertex = &mut vertices[task.vertex];
            if !vertex.edges.is_empty() && !vertex.visits.contains(&(task.guide, task.place)) {
                vertex.visits.push((task.guide, task.place));
                queue.expand(cost, task, vertex, &guides[task.guide]);
            }
        }
        Err(Failure { work: max_work, is_complete: false })
    }

    /// Removes each move after `start` without which the game is still won.
    pub(super) fn shorten(&self, start: &Position, mut won: Position) -> Position {
        for omitted in (start.line.len()..won.line.len()).rev() {
            let mut trial = start.clone();
            let mut others = (start.line.len()..won.line.len()).filter(|&index| index != omitted);
            if others.any(|index| {
                self.game.imitate(&mut trial, &won.line[index]).is_some() && self.game.is_won(&trial)
            }) {
                won = trial;
            }
        }
        won
    }
}

/// Returns permutations of the servers that keep their roles, starting with the identity. Each has the new id of `n1`,
/// of `n2`, and so on.
fn renamings(world: &World) -> Vec<Vec<NodeId>> {
    let servers = Vec::from_iter(world.servers());
    let mut renamings = vec![Vec::from_iter(servers.iter().map(|server| server.id))];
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

fn guide(solution: &Line, renaming: &[NodeId], made: &Line) -> Guide {
    let (mut guide, mut unmatched) = (Guide::new(), made.clone());
    for model in solution {
        let mut model = NamedMove::clone(model);
        for node in model.nodes.iter_mut().filter(|node| !node.is_client()) {
            *node = renaming.get(usize::from(node.number()) - 1).copied().unwrap_or(*node);
        }
        let matched = unmatched.iter().position(|it| it.is_like(&model)).map(|index| unmatched.remove(index));
        guide.push((model, matched.is_some()));
    }
    guide
}
