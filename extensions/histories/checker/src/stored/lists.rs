//! Recovers the order of each list's appends from the reads of `txn-list-append` (Kingsbury and Alvaro 2020, section 4).

use std::collections::{BTreeMap, BTreeSet};

use super::{Anomaly, AnomalyKind, Interner, Judgment};
use crate::CompletionStatus;
use crate::workload::transactions::{Access, Model, Transaction};

/// A list that a committed transaction read.
pub(super) struct ListRead {
    pub(super) operation: usize,
    /// Its index among the accesses of its transaction.
    pub(super) step: usize,
    pub(super) key: u64,
    /// The appends that it shows, in order.
    pub(super) appends: Vec<Access>,
}

/// Returns the longest version of each list, and records the anomalies that no order of transactions can explain.
pub(super) fn longest(
    mut reads: Vec<ListRead>,
    transactions: &[Transaction],
    model: Model,
    names: &Interner,
    judgment: &mut Judgment,
) -> Vec<Vec<Access>> {
    // The transaction of each append, and its previous append to the same list.
    let mut sources = BTreeMap::new();
    for (index, transaction) in transactions.iter().enumerate() {
        let mut latest = BTreeMap::new();
        for &append in transaction.accesses.iter().filter(|access| access.is_write) {
            sources.insert(append, (index, latest.insert(append.key, append)));
        }
    }
    let outcome = |append: &Access| sources.get(append).map(|source| transactions[source.0].outcome);
    if model == Model::ReadUncommitted {
        for read in &mut reads {
            // The other models find a cycle or an aborted read here.
            let later = &transactions[read.operation].accesses[read.step..];
            if let Some(&early) = later.iter().find(|access| read.appends.contains(access)) {
                let anomaly =
                    names.with_access(Anomaly::new(AnomalyKind::InternalRead, &[read.operation]), early);
                judgment.add_invalid_read(anomaly.with("other_value", names.accessed(early)), model);
            }
            // A dirty read may show an append that is rolled back later.
            read.appends
                .retain(|append| outcome(append).is_none_or(|outcome| outcome == CompletionStatus::Ok));
        }
    }
    let mut longest: BTreeMap<u64, &ListRead> = BTreeMap::new();
    for read in &reads {
        let other = longest.entry(read.key).or_insert(read);
        if let Some((one, another)) =
            read.appends.iter().zip(&other.appends).find(|(one, another)| one != another)
        {
            let anomaly = Anomaly::new(AnomalyKind::IncompatibleOrder, &[other.operation, read.operation]);
            judgment.reject(names.with_access(anomaly, *one).with("other_value", names.accessed(*another)));
        } else if read.appends.len() > other.appends.len() {
            *other = read;
        }
    }
    for read in longest.values() {
        let mut seen = BTreeSet::new();
        for &append in &read.appends {
            let anomaly =
                |kind, operations: &[usize]| names.with_access(Anomaly::new(kind, operations), append);
            match sources.get(&append) {
                _ if !seen.insert(append) => {
                    judgment.reject(anomaly(AnomalyKind::DuplicateElement, &[read.operation]));
                }
                None => {
                    judgment.add_invalid_read(anomaly(AnomalyKind::GarbageRead, &[read.operation]), model);
                }
                Some(&(writer, _)) if outcome(&append) == Some(CompletionStatus::Failed) => {
                    judgment.reject(anomaly(AnomalyKind::AbortedRead, &[writer, read.operation]));
                }
                Some(&(writer, Some(previous))) if !seen.contains(&previous) => {
                    let anomaly = anomaly(AnomalyKind::MisplacedAppend, &[writer, read.operation]);
                    judgment.reject(anomaly.with("other_value", names.accessed(previous)));
                }
                Some(_) => {}
            }
        }
    }
    longest.values().map(|read| read.appends.clone()).collect()
}
