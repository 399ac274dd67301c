//! The votes, decisions and money of two-phase commit.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::NodeId;
use faultscope_protocol::commit::{
    Commit, Decision, Message, Note, PARTICIPANT, Params, Participant, ParticipantDisk, ParticipantRecord,
    ParticipantTransaction, Stable, TransactionId,
};
use faultscope_sim::{Node, Status, Step, TypedStep, World};

use super::{Figure, Oracle, Subject, can_answer, count, figure, is_running, servers, status_figure};

const COORDINATOR: NodeId = NodeId::server(1);

/// The transfers that the servers have seen, oldest first. Their logs forget those that have ended.
#[derive(Default)]
pub(super) struct Transfers(Vec<(TransactionId, Transfer)>);

#[derive(Default)]
struct Transfer {
    decisions: BTreeMap<NodeId, Decision>,
    no_votes: BTreeSet<NodeId>,
    /// The banks that were asked, and whose votes had not arrived when the coordinator decided.
    silent: BTreeSet<NodeId>,
}

fn bank(node: &Node) -> Option<&Participant> {
    node.machine::<Commit>()?.as_participant()
}

/// Returns a bank's records. After a wipe they are only in its memory.
fn records(node: &Node) -> Option<&ParticipantDisk> {
    match node.durable::<Stable>() {
        Some(Stable::Participant(disk)) if !node.has_lost_disk() => Some(disk),
        _ => bank(node).map(|it| &it.disk),
    }
}

/// Returns the transfers for which a bank has recorded a YES but no decision, each with its change to the balance.
fn in_doubt(node: &Node) -> Vec<(TransactionId, i64)> {
    let Some(disk) = records(node) else { return Vec::new() };
    let undecided = |(_, record): (u64, &ParticipantRecord)| match record {
        ParticipantRecord::Prepared { transaction, changes, .. }
            if disk.log.decision(*transaction).is_none() =>
        {
            Some((*transaction, changes.iter().map(|it| it.amount).sum()))
        }
        _ => None,
    };
    disk.log.iter().filter_map(undecided).collect()
}

impl Transfers {
    fn entry(&mut self, id: TransactionId) -> &mut Transfer {
        let index = self.0.iter().rposition(|(known, _)| *known == id).unwrap_or_else(|| {
            self.0.push((id, Transfer::default()));
            self.0.len() - 1
        });
        &mut self.0[index].1
    }

    /// Returns the transfers that "the transfer" may mean: the latest, and any that is unfinished or has split the nodes.
    fn current<'a>(&'a self, world: &'a World) -> impl Iterator<Item = &'a Transfer> {
        let is_current = move |(index, (id, transfer)): &(usize, &(TransactionId, Transfer))| {
            let has = |decision| transfer.decisions.values().any(|it| *it == decision);
            let mut messages = world.messages_in_flight().filter_map(|it| it.body.get::<Message>());
            index + 1 == self.0.len()
                || (has(Decision::Commit) && (has(Decision::Abort) || !transfer.silent.is_empty()))
                || world.servers().flat_map(in_doubt).any(|(open, _)| open == *id)
                || messages.any(|message| message.transaction() == *id)
        };
        self.0.iter().enumerate().filter(is_current).map(|(_, (_, transfer))| transfer)
    }

    /// Returns the banks' balances, with the committed changes that they have yet to apply.
    fn total(&self, world: &World) -> i64 {
        let is_committed = |id| {
            self.0
                .iter()
                .any(|(known, it)| *known == id && it.decisions.values().any(|it| *it == Decision::Commit))
        };
        let money = |node: &Node| {
            let opening = node.params::<Params>().map_or(0, |it| it.initial_balance);
            let owed =
                in_doubt(node).into_iter().filter(|&(id, _)| is_committed(id)).map(|(_, amount)| amount);
            records(node).and_then(|disk| disk.balances.get(&1).copied()).unwrap_or(opening)
                + owed.sum::<i64>()
        };
        world.servers().filter(|node| node.role() == PARTICIPANT).map(money).sum()
    }
}

impl Oracle for Transfers {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        let typed = TypedStep::<Commit>::from(step);
        if node.status == Status::Down && node.has_lost_disk() && node.role() == PARTICIPANT {
            self.0.iter_mut().for_each(|(_, transfer)| _ = transfer.decisions.remove(&node.id));
        }
        if let (Some(&(Message::Yes { transaction } | Message::No { transaction, .. })), Some(from)) =
            (typed.delivered(), step.from)
            && node.id == COORDINATOR
            && !self.entry(transaction).decisions.contains_key(&COORDINATOR)
        {
            self.entry(transaction).silent.remove(&from);
        }
        for sent in typed.sent() {
            if let Message::Prepare { transaction, .. } | Message::CanCommit { transaction, .. } = *sent.body
            {
                self.entry(transaction).silent.insert(sent.to);
            }
        }
        for note in typed.notes() {
            match *note {
                Note::Began { transaction } => _ = self.entry(transaction),
                Note::VotedNo { transaction, .. } => _ = self.entry(transaction).no_votes.insert(node.id),
                Note::Decided { transaction, decision, .. } => {
                    self.entry(transaction).decisions.insert(node.id, decision);
                }
                _ => {}
            }
        }
    }

    fn work_out(&self, world: &World, name: &str, _: Subject<'_>) -> Option<Vec<Figure>> {
        let banks = |test: &dyn Fn(&Node) -> bool| servers(world, |it| it.role() == PARTICIPANT && test(it));
        let deciders = |it: &Transfer, decision| banks(&|node| it.decisions.get(&node.id) == Some(&decision));
        let of_transfer = |read: &dyn Fn(&Transfer) -> Figure| Some(self.current(world).map(read).collect());
        let is_blocked = |node: &Node| {
            bank(node).is_some_and(|it| it.transactions.values().any(ParticipantTransaction::is_blocked))
        };
        let only = match name {
            "run.committed" => return of_transfer(&|it| count(deciders(it, Decision::Commit))),
            "run.aborted" => return of_transfer(&|it| count(deciders(it, Decision::Abort))),
            "run.committed_banks" => return of_transfer(&|it| figure(deciders(it, Decision::Commit))),
            "run.no_votes" => return of_transfer(&|it| figure(&it.no_votes)),
            "run.missing_votes" => return of_transfer(&|it| figure(&it.silent)),
            "run.without_coordinator" => {
                let word = |it: &Decision| if *it == Decision::Commit { "commit" } else { "abort" };
                return of_transfer(&|it| figure(it.decisions.values().map(word)));
            }
            "run.missing_acks" => {
                let coordinator =
                    world.node(COORDINATOR).and_then(|it| it.machine::<Commit>()?.as_coordinator());
                let open = coordinator.into_iter().flat_map(|it| it.transactions.values());
                return Some(open.map(|it| figure(it.missing_acks())).collect());
            }
            // A bank that has yet to time out counts as blocked if it is in the same position as one that has.
            "run.blocked_banks" => {
                let is_waiting = |node: &Node| is_running(world, node.id) && !in_doubt(node).is_empty();
                return Some(vec![
                    figure(banks(&is_blocked)),
                    figure(banks(&|it| is_blocked(it) || is_waiting(it))),
                ]);
            }
            "run.waiting" => figure(banks(&|it| it.status != Status::Down && !in_doubt(it).is_empty())),
            "run.down_in_doubt" => figure(banks(&|it| it.status == Status::Down && !in_doubt(it).is_empty())),
            "run.unreachable" => figure(banks(&|it| !can_answer(world, it.id, COORDINATOR))),
            "which refuse_next = true" => figure(banks(&|it| bank(it).is_some_and(|it| it.refuse_next))),
            "run.unsaved" => figure(servers(world, |it| it.status != Status::Down && it.has_lost_disk())),
            "run.total" => figure([self.total(world)]),
            _ => status_figure(world, name)?,
        };
        Some(vec![only])
    }
}
