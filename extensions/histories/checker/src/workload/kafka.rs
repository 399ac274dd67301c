//! Checks Maelstrom's `kafka` workload: append-only logs, one per key.
//!
//! The anomalies are those of Jepsen's `jepsen.tests.kafka`. Offsets may be sparse, and a poll may stop anywhere, so
//! only an offset that some send or poll has returned counts as skipped.

use faultscope_core::collections::sort_by_key;

use crate::CompletionStatus;

/// A request to append a message to a log.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Send {
    /// The caller's id for the operation.
    pub id: u64,
    /// The producer. Its sends must not overlap, and must be listed in order.
    pub process: u64,
    /// The log.
    pub key: u64,
    /// The message, which no other send to this log has.
    pub message: i64,
    /// The completion status. A pending send is [`CompletionStatus::Unknown`].
    pub outcome: CompletionStatus,
    /// The offset, if the send was acknowledged.
    pub offset: Option<i64>,
}

/// What a successful poll returned from one log.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Poll {
    /// The caller's id for the operation.
    pub id: u64,
    /// The log.
    pub key: u64,
    /// The offset after which the poll had to continue, or `None` if it could start anywhere.
    pub after: Option<i64>,
    /// The offsets and their messages, as returned.
    pub records: Vec<(i64, i64)>,
}

/// One operation's report of a message at an offset.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Record {
    /// The id of the send or poll.
    pub id: u64,
    /// The log.
    pub key: u64,
    /// The offset.
    pub offset: i64,
    /// The message.
    pub message: i64,
}

/// A record that no correct log explains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Anomaly {
    /// The record.
    pub record: Record,
    /// What is wrong with it.
    pub kind: AnomalyKind,
}

/// What is wrong with a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AnomalyKind {
    /// Its message was never sent to this log.
    GarbageRead,
    /// The send of its message, which has this id, definitely failed.
    AbortedRead(u64),
    /// This record has another message at the same offset.
    InconsistentOffsets(Record),
    /// This record has the same message at another offset.
    Duplicate(Record),
    /// The same producer had already sent this record, at a higher offset.
    NonmonotonicSend(Record),
    /// The consumer had already passed this offset, which is not lower.
    NonmonotonicPoll(i64),
    /// The poll skipped this record to reach it.
    PollSkip(Record),
    /// It was acknowledged and never polled, although this later record was.
    LostWrite(Record),
    /// It was acknowledged, and no poll got as far.
    Unseen,
}

impl AnomalyKind {
    /// Returns a short name that needs no translation. It is Jepsen's, if Jepsen has one.
    pub const fn name(self) -> &'static str {
        match self {
            Self::GarbageRead => "garbage-read",
            Self::AbortedRead(_) => "G1a",
            Self::InconsistentOffsets(_) => "inconsistent-offsets",
            Self::Duplicate(_) => "duplicate",
            Self::NonmonotonicSend(_) => "nonmonotonic-send",
            Self::NonmonotonicPoll(_) => "nonmonotonic-poll",
            Self::PollSkip(_) => "poll-skip",
            Self::LostWrite(_) => "lost-write",
            Self::Unseen => "unseen",
        }
    }
}

impl Anomaly {
    /// Returns the ids of the one or two operations that show the anomaly, that of the record last.
    pub fn operations(&self) -> Vec<u64> {
        let other = match self.kind {
            AnomalyKind::AbortedRead(send) => Some(send),
            AnomalyKind::InconsistentOffsets(other)
            | AnomalyKind::Duplicate(other)
            | AnomalyKind::NonmonotonicSend(other)
            | AnomalyKind::PollSkip(other)
            | AnomalyKind::LostWrite(other) => Some(other.id),
            AnomalyKind::GarbageRead | AnomalyKind::NonmonotonicPoll(_) | AnomalyKind::Unseen => None,
        };
        other.filter(|&id| id != self.record.id).into_iter().chain([self.record.id]).collect()
    }
}

impl Send {
    fn record(&self) -> Option<Record> {
        Some(Record { id: self.id, key: self.key, offset: self.offset?, message: self.message })
    }
}

impl Poll {
    fn records(&self) -> impl Iterator<Item = Record> {
        self.records.iter().map(|&(offset, message)| Record { id: self.id, key: self.key, offset, message })
    }
}

/// Returns an anomaly that no later operation can undo, so the history may be incomplete. See also [`missing`].
pub fn check(sends: &[Send], polls: &[Poll]) -> Option<Anomaly> {
    let mut log: Vec<_> =
        sends.iter().filter_map(Send::record).chain(polls.iter().flat_map(Poll::records)).collect();
    sort_by_key(&mut log, |record| (record.key, record.offset));
    log.dedup_by_key(|record| (record.key, record.offset, record.message));
    unsent(sends, &log)
        .or_else(|| collision(&log, |record| record.offset, AnomalyKind::InconsistentOffsets))
        .or_else(|| collision(&log, |record| record.message, AnomalyKind::Duplicate))
        .or_else(|| nonmonotonic_send(sends))
        .or_else(|| polls.iter().find_map(|poll| discontinuity(poll, &log)))
}

/// Returns an acknowledged record that no poll has returned, preferably a lost write. It is an anomaly only once the
/// final polls have ended.
pub fn missing(sends: &[Send], polls: &[Poll]) -> Option<Anomaly> {
    let place = |record: &Record| (record.key, record.offset);
    let mut polled: Vec<_> = polls.iter().flat_map(Poll::records).collect();
    sort_by_key(&mut polled, place);
    let anomalies = sends.iter().filter_map(Send::record).filter_map(|record| {
        let next = polled.get(polled.partition_point(|other| place(other) < place(&record)));
        match next.filter(|next| next.key == record.key) {
            Some(next) if next.offset == record.offset => None,
            Some(&next) => Some(Anomaly { record, kind: AnomalyKind::LostWrite(next) }),
            None => Some(Anomaly { record, kind: AnomalyKind::Unseen }),
        }
    });
    anomalies.min_by_key(|anomaly| anomaly.kind == AnomalyKind::Unseen)
}

/// Finds a record whose message no send can have appended.
fn unsent(sends: &[Send], log: &[Record]) -> Option<Anomaly> {
    let content = |send: &Send| (send.key, send.message);
    let mut sends = sends.to_vec();
    sort_by_key(&mut sends, content);
    log.iter().find_map(|&record| {
        let kind = match sends.binary_search_by_key(&(record.key, record.message), content) {
            Ok(index) if sends[index].outcome == CompletionStatus::Failed => {
                AnomalyKind::AbortedRead(sends[index].id)
            }
            Ok(_) => return None,
            Err(_) => AnomalyKind::GarbageRead,
        };
        Some(Anomaly { record, kind })
    })
}

/// Finds two records of one log that agree in `field`.
fn collision(log: &[Record], field: fn(&Record) -> i64, kind: fn(Record) -> AnomalyKind) -> Option<Anomaly> {
    let place = |record: &Record| (record.key, field(record));
    let mut log = log.to_vec();
    sort_by_key(&mut log, place);
    let pair = log.windows(2).find(|pair| place(&pair[0]) == place(&pair[1]))?;
    Some(Anomaly { record: pair[1], kind: kind(pair[0]) })
}

fn nonmonotonic_send(sends: &[Send]) -> Option<Anomaly> {
    let mut sent: Vec<_> =
        sends.iter().filter_map(|send| Some(((send.process, send.key), send.record()?))).collect();
    sort_by_key(&mut sent, |(producer, _)| *producer);
    let pair = sent.windows(2).find(|pair| pair[0].0 == pair[1].0 && pair[0].1.offset > pair[1].1.offset)?;
    Some(Anomaly { record: pair[1].1, kind: AnomalyKind::NonmonotonicSend(pair[0].1) })
}

/// Finds a record of a poll that does not directly follow the one before it in `log`, which is sorted by offset.
fn discontinuity(poll: &Poll, log: &[Record]) -> Option<Anomaly> {
    let mut previous = poll.after;
    let anomalies = poll.records().filter_map(|record| {
        let after = previous.replace(record.offset)?;
        if record.offset <= after {
            return Some(Anomaly { record, kind: AnomalyKind::NonmonotonicPoll(after) });
        }
        let next = *log.get(log.partition_point(|other| (other.key, other.offset) <= (poll.key, after)))?;
        (next.offset < record.offset).then_some(Anomaly { record, kind: AnomalyKind::PollSkip(next) })
    });
    // A record that is merely out of order also looks skipped.
    anomalies.min_by_key(|anomaly| matches!(anomaly.kind, AnomalyKind::PollSkip(_)))
}
