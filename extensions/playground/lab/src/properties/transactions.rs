//! The properties of the `txn-rw-register` challenge.

use faultscope_core::Reply as _;
use faultscope_history::CompletionStatus;
use faultscope_history::isolation::Anomaly as Isolation;
use faultscope_history::workload::transactions::{
    Access, Anomaly, AnomalyKind, MAX_DEPENDENCIES, Model, Transaction, check, contradicted_access,
};
use faultscope_lab::prelude::*;

use super::{Goal, eventually, history_outcome, totally_available, translations};
use crate::protocol::transactions::{Accesses, Plan};
use crate::protocol::{Answer, Operation, Reply, Request, message_id};
use crate::strings::{self, evidence, property};
use crate::{Step, World};

pub(super) fn all(model: Model) -> Vec<Property> {
    let mut properties = vec![
        property::ISOLATED.always((Transactions::default(), model, Scope::All), isolated),
        eventually(property::REPLICATED, ReplicationGoal::default()),
    ];
    // No stronger model can be totally available (Bailis et al. 2013).
    if model <= Model::ReadCommitted {
        properties.push(property::TOTAL_AVAILABILITY.always(false, totally_available));
    }
    properties
}

/// Returns the properties that replace `isolated` under Maelstrom's conventions: one for the anomalies that Maelstrom
/// rejects, and one for the others.
pub(super) fn split_isolation(model: Model) -> [Property; 2] {
    [(property::ISOLATED, Scope::Maelstrom), (property::VALID_READS, Scope::BeyondMaelstrom)]
        .map(|(id, scope)| id.always((Transactions::default(), model, scope), isolated))
}

/// The anomalies that a property reports.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Scope {
    All,
    Maelstrom,
    BeyondMaelstrom,
}

/// The transactions of a run, by operation id. Of equal read-only ones, only the first and the latest are kept, so the
/// workload bounds their number.
#[derive(Clone, Default, Hash)]
pub(crate) struct Transactions(pub(crate) Vec<Transaction>);

impl Transactions {
    /// Records a step, and returns whether it completed a transaction.
    pub(crate) fn record(&mut self, step: Step<'_>) -> bool {
        let Some(id) = step.op else { return false };
        if let Some(Request { operation: Operation::Transaction { plan }, .. }) = step.command() {
            let (outcome, accesses) = (CompletionStatus::Unknown, plan.request(message_id(id)));
            self.0.push(Transaction { id, outcome, invoked: step.number, completed: 0, accesses });
        }
        let Some(reply) = step.reply() else { return false };
        let Some(index) = self.0.iter().rposition(|it| it.id == id) else { return false };
        let mut ended = self.0.remove(index);
        ended.outcome = history_outcome(reply.outcome());
        ended.completed = step.number;
        if let Answer::Accesses(accesses) = &reply.answer {
            ended.accesses.clone_from(&accesses.0);
        }
        let mut is_first = true;
        self.0.retain(|it| {
            let is_equal = it.completed > 0 && it.outcome == ended.outcome && it.accesses == ended.accesses;
            !is_equal || std::mem::take(&mut is_first)
        });
        self.0.push(ended);
        true
    }

    /// Formats a transaction, without its reads unless it succeeded.
    fn describe(&self, id: u64) -> Option<String> {
        let Transaction { mut accesses, outcome, .. } = self.0.iter().find(|it| it.id == id)?.clone();
        accesses.retain(|access| access.is_write || outcome == CompletionStatus::Ok);
        Some(format!("[{}]", Accesses(accesses)))
    }

    /// Returns the access that the read of an `internal` anomaly contradicts: the one before it, or a later write.
    fn contradicted(&self, anomaly: &Anomaly) -> Option<Access> {
        let transaction = self.0.iter().find(|it| Some(&it.id) == anomaly.transactions.last())?;
        contradicted_access(&transaction.accesses, anomaly.read?)
    }

    /// Says what is wrong with the transactions of an anomaly.
    fn explain(&self, anomaly: &Anomaly, lang: Lang) -> String {
        let contradicted = self.contradicted(anomaly);
        let is_early = contradicted.map(|it| it.value) == anomaly.read.map(|it| it.value);
        let text = match anomaly.kind {
            AnomalyKind::GarbageRead => strings::TXN_GARBAGE,
            AnomalyKind::InternalRead if is_early => strings::TXN_EARLY,
            AnomalyKind::InternalRead => strings::TXN_INTERNAL,
            AnomalyKind::Isolation(Isolation::AbortedRead) => strings::TXN_ABORTED,
            AnomalyKind::Isolation(Isolation::IntermediateRead) => strings::TXN_INTERMEDIATE,
            AnomalyKind::Isolation(Isolation::LostUpdate) if anomaly.read.is_some() => {
                strings::TXN_LOST_UPDATE
            }
            AnomalyKind::Isolation(_) | AnomalyKind::RealTime => strings::TXN_CYCLE,
        };
        let edges = anomaly.cycle.iter().map(|edge| match edge.key {
            Some(key) => format!("{}({key})", edge.kind.abbreviation()),
            None => strings::TXN_REAL_TIME.get(lang).to_owned(),
        });
        let [read, other] = [anomaly.read, contradicted].map(|it| Accesses(Vec::from_iter(it)));
        fill!(text, lang, read, other, edges = edges.collect::<Vec<_>>().join(", "))
    }
}

fn isolated(
    (history, model, scope): &mut (Transactions, Model, Scope),
    _: World<'_>,
    step: Step<'_>,
) -> Observation {
    if !history.record(step) {
        return Observation::NotApplicable;
    }
    let Ok(found) = check(&history.0, *model) else {
        return Observation::LimitExceeded(MAX_DEPENDENCIES as u32);
    };
    // The checker prefers the anomalies that Maelstrom rejects, so another one cannot hide them.
    let is_reported = |found: &Anomaly| {
        *scope == Scope::All || found.is_checked_by_maelstrom(*model) == (*scope == Scope::Maelstrom)
    };
    let Some(found) = found.filter(is_reported) else { return Observation::Held };
    let involved: Vec<_> = found.transactions.iter().filter_map(|&id| history.describe(id)).collect();
    let (anomaly, model, transactions) = (&found.kind.name(), &model.id(), &involved.join(", "));
    let [detail, detail_zh] = &translations(&|lang| history.explain(&found, lang));
    match scope {
        Scope::BeyondMaelstrom => {
            Observation::violated(evidence::ValidReads { anomaly, model, transactions, detail, detail_zh })
        }
        Scope::All | Scope::Maelstrom => {
            Observation::violated(evidence::Isolated { anomaly, model, transactions, detail, detail_zh })
        }
    }
}

/// The goal that all servers return the same values, none of which an acknowledged transaction has overwritten.
#[derive(Clone, Default, Hash)]
struct ReplicationGoal {
    /// The reads that would return an overwritten value.
    outdated: VecSet<Access>,
    reads: VecMap<NodeId, Accesses>,
}

impl Goal for ReplicationGoal {
    fn forget(&mut self) {
        self.reads.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        let Some(Reply { request, answer: Answer::Accesses(accesses), .. }) = step.reply() else {
            return false;
        };
        if request.operation == (Operation::Transaction { plan: Plan::read_all() }) {
            self.reads.insert(request.server, accesses.clone());
        }
        for (index, write) in accesses.0.iter().enumerate().filter(|(_, access)| access.is_write) {
            let earlier = accesses.0[..index].iter().filter(|it| it.key == write.key).map(|it| it.value);
            self.outdated.extend(earlier.chain([None]).map(|value| Access {
                is_write: false,
                value,
                ..*write
            }));
        }
        accesses.0.iter().any(|access| access.is_write)
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let is_current = |read: &&Accesses| !read.0.iter().any(|access| self.outdated.contains(access));
        let first = self.reads.values().next().filter(is_current);
        if first.is_some() && world.servers().all(|server| self.reads.get(&server.id) == first) {
            // Without a single acknowledged write, nothing has been shown to work.
            return self.outdated.is_empty().then(Evidence::default);
        }
        let describe =
            |id| format!("{id}: {}", self.reads.get(&id).map_or_else(|| "?".to_owned(), Accesses::to_string));
        let reads = world.servers().map(|server| describe(server.id)).collect::<Vec<_>>().join(", ");
        let cause = world.servers().find_map(|server| match self.reads.get(&server.id) {
            Some(read) => {
                let outdated = read.0.iter().find(|access| self.outdated.contains(access))?;
                Some((strings::TXN_OUTDATED, server.id.to_string(), vec![*outdated]))
            }
            None => Some((strings::TXN_UNREAD, server.id.to_string(), Vec::new())),
        });
        let (text, node, read) = cause.unwrap_or((strings::TXN_DIVERGED, String::new(), Vec::new()));
        let read = Accesses(read);
        let [detail, detail_zh] = &translations(&|lang| fill!(text, lang, node, read));
        Some(evidence::Replicated { detail, detail_zh, reads: &reads }.into_evidence())
    }
}
