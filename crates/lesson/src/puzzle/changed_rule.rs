//! Compares a game with the real protocol: where the changed rule acts, and what the same moves do without it.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Action, Node, Payload, StepKind, World, stable_hash};

use super::{Puzzle, extend};

/// A game's moves under the real rule, and those that lead on to its good ending.
pub struct RealReplay {
    /// The run, with its cursor at the end.
    pub session: Session,
    /// The step of its prepared position.
    pub start_step: u64,
    /// The number of its moves that repeat the player's. Those that the real rule makes impossible are left out.
    pub repeated_moves: usize,
    /// Where it first differs from the game, unless only the nodes' states do.
    pub divergence: Option<Divergence>,
    /// The good ending in words, if the puzzle has one and it was reached.
    pub result: Option<LocalizedString>,
}

/// The first of the player's moves that goes otherwise under the real rule. Each has its 0-based index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Divergence {
    /// It causes other messages, notes or replies.
    Differs(usize),
    /// Its message or timer does not exist.
    Impossible(usize),
}

impl Puzzle {
    /// Makes a game's moves under the real rule, and plays on to the good ending. Returns `None` if no rule has changed.
    pub fn replay_with_real_rule(&self, game: &Session) -> Option<RealReplay> {
        let real = self.game.real.as_ref()?;
        let mut session = real.session.fork();
        let mut position = real.bare_start();
        let mut divergence = None;
        for (index, (model, made)) in self.position(game).line.iter().zip(self.made_moves(game)).enumerate() {
            let Some(played) = real.imitate(&mut position, model) else {
                divergence.get_or_insert(Divergence::Impossible(index));
                continue;
            };
            let first_step = session.step() + 1;
            extend(&mut session, &played);
            if output_hash(&session, first_step, session.step())
                != output_hash(game, made.first_step, made.last_step)
            {
                divergence.get_or_insert(Divergence::Differs(index));
            }
        }
        let result = self.good_ending.as_ref().and_then(|epilogue| epilogue.play(&mut session));
        let start_step = real.session.step();
        let repeated_moves = position.line.len();
        Some(RealReplay { session, start_step, repeated_moves, divergence, result })
    }

    /// Returns, for each move of a game, including those after its cursor, whether the changed rule acts in it.
    ///
    /// It acts if the real rule would have made something else of the same move in the same position. If only a disk would
    /// differ, it acts when that node restarts.
    pub fn changed_rule_acts(&self, game: &Session) -> Vec<bool> {
        let moves = crate::puzzle::stepping::made_moves(game, self.start_step());
        let Some(real) = &self.game.real else { return vec![false; moves.len()] };
        let mut with_other_disk = VecSet::<NodeId>::new();
        let mut acts = Vec::new();
        for made in moves {
            let before = game.run().state_after(made.first_step - 1).world;
            let Some(mut counterfactual) = before.with_params_of(real.session.world()) else {
                acts.push(false);
                continue;
            };
            let mut actual = before.clone();
            for world in [&mut actual, &mut counterfactual] {
                self.game.goal.apply(world, &made.actions);
            }
            let reads_other_disk = made
                .actions
                .iter()
                .any(|action| matches!(action, Action::Restart(node) if with_other_disk.contains(node)));
            acts.push(reads_other_disk || visible_state(&actual) != visible_state(&counterfactual));
            for node in actual.nodes() {
                let disk = |world: &World| world.node(node.id).and_then(Node::disk_hash);
                if disk(&actual) != disk(&counterfactual) {
                    with_other_disk.insert(node.id);
                } else if disk(&actual) != disk(&before) {
                    with_other_disk.remove(&node.id);
                }
            }
        }
        acts
    }
}

/// Hashes the nodes' memory and the waiting messages, in any order.
fn visible_state(world: &World) -> u64 {
    let nodes = world.nodes().map(|node| stable_hash(&(node.id, node.memory_hash())));
    let messages =
        world.messages_in_flight().map(|it| stable_hash(&(it.from, it.to, it.body.content_hash())));
    nodes.chain(messages).fold(0, u64::wrapping_add)
}

/// Hashes the messages, notes and replies of the steps `first..=last`. Their order depends on disk writes, and is ignored.
fn output_hash(session: &Session, first: u64, last: u64) -> u64 {
    let mut sum: u64 = 0;
    session.run().replay(first, last, |_, step| {
        let mut add = |to: Option<NodeId>, body: &Payload| {
            sum = sum.wrapping_add(stable_hash(&(step.node, to, body.content_hash())));
        };
        for note in &step.notes {
            add(None, note);
        }
        if step.kind == StepKind::Reply
            && let Some(reply) = &step.body
        {
            add(None, reply);
        }
        for sent in &step.sent {
            add(Some(sent.to), &sent.body);
        }
    });
    sum
}
