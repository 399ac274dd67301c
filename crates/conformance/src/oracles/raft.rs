//! Raft's leaders and majorities. Votes are counted as they arrive, not read from the winner.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::NodeId;
use faultscope_protocol::raft::{Message, Raft, Role, Server, key_name};
use faultscope_sim::{Node, Step, TypedStep, World};

use super::{Figure, Oracle, Subject, can_answer, figure, is_running, servers, status_figure};

#[derive(Default)]
pub(super) struct Elections {
    /// The servers whose votes have reached each candidate in each term.
    votes: BTreeMap<(NodeId, u64), BTreeSet<NodeId>>,
    /// The latest election that each server has won.
    wins: BTreeMap<NodeId, Win>,
}

struct Win {
    term: u64,
    votes: usize,
    voters: u32,
}

fn state(node: &Node) -> Option<&Server> {
    node.machine::<Raft>()?.as_server()
}

impl Oracle for Elections {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(id) = step.node else { return };
        let Some(server) = world.node(id).and_then(state) else { return };
        if let Some(&Message::RequestVoteReply { term, vote_granted: true }) =
            TypedStep::<Raft>::from(step).delivered()
        {
            self.votes.entry((id, term)).or_default().extend(step.from);
        }
        let term = server.current_term;
        if server.role == Role::Leader && self.wins.get(&id).is_none_or(|win| win.term != term) {
            let votes = 1 + self.votes.remove(&(id, term)).map_or(0, |voters| voters.len());
            self.wins.insert(id, Win { term, votes, voters: server.config.voters().len() });
        }
    }

    fn work_out(&self, world: &World, name: &str, subject: Subject<'_>) -> Option<Vec<Figure>> {
        let server = |id: NodeId| world.node(id).and_then(state);
        let term = |id: NodeId| server(id).map(|it| it.current_term);
        let with_role = |role| servers(world, |node| state(node).is_some_and(|it| it.role == role));
        let running = |mut ids: Vec<NodeId>| {
            ids.retain(|&id| is_running(world, id));
            ids
        };
        let leader = running(with_role(Role::Leader)).into_iter().max_by_key(|&id| term(id));
        let silent = || {
            let voters = leader.and_then(server).into_iter().flat_map(|it| it.config.voters().iter());
            Vec::from_iter(voters.filter(|&id| leader.is_some_and(|leader| !can_answer(world, id, leader))))
        };
        let (own, win) = (subject.node.and_then(server), subject.node.and_then(|id| self.wins.get(&id)));
        let only = match name {
            "run.leader" => figure(leader),
            "run.term" => figure(leader.and_then(term)),
            "run.old_leader" => {
                let old = with_role(Role::Leader).into_iter().filter(|&id| term(id) < leader.and_then(term));
                return Some(old.map(|id| figure([id])).collect());
            }
            "which role = leader" => figure(with_role(Role::Leader)),
            "run.unreachable" => figure(silent()),
            "run.cut_off" => figure(running(silent())),
            "run.best_reach" => {
                let reach = |id| servers(world, |other| can_answer(world, other.id, id)).len();
                figure(running(servers(world, |_| true)).into_iter().map(reach).max())
            }
            "run.rivals" => {
                let candidates = running(with_role(Role::Candidate));
                let in_term_of =
                    |&one: &NodeId| figure(candidates.iter().filter(|&&it| term(it) == term(one)));
                return Some(candidates.iter().map(in_term_of).collect());
            }
            "node.won_term" => figure(win.map(|it| it.term)),
            "node.votes" => figure(win.map(|it| it.votes)),
            "node.voters" => figure(win.map(|it| it.voters)),
            "node.term" => figure(own.map(|it| it.current_term)),
            "node.leader" => figure(own.and_then(|it| it.leader_id)),
            "node.commit" => figure(own.map(|it| it.commit_index)),
            "node.values.x" => {
                let values = own.into_iter().flat_map(|it| it.values.iter());
                figure(values.filter(|(key, _)| key_name(**key) == "x").map(|(_, value)| value))
            }
            _ => status_figure(world, name)?,
        };
        Some(vec![only])
    }
}
