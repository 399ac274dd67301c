//! What the graph shows and what follows from it: dependencies and serializability, or waits and deadlock.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::{AbortReason, Level, Note, Statement, TxnId};

use super::frame::Frame;
use super::history::StatementResult;
use crate::checker::{Dependency, Edge, Scope};
use crate::properties::schedule::Completion;
use crate::query::{self, checker_id, txn_id};
use crate::strings::{self, view as text};

pub(super) struct Arrow {
    pub(super) from: TxnId,
    pub(super) to: TxnId,
    /// The kind of dependency, such as `rw`. It is empty for a wait, and without notation.
    pub(super) kind: &'static str,
    pub(super) meaning: String,
    pub(super) cause: String,
    pub(super) is_in_cycle: bool,
}

pub(super) struct Verdict {
    pub(super) is_wait_for: bool,
    /// At most one per ordered pair of transactions. Those of the cycle come first.
    pub(super) arrows: Vec<Arrow>,
    pub(super) title: String,
    pub(super) detail: String,
    pub(super) tint: Tint,
}

impl Verdict {
    pub(super) fn new(frame: &Frame<'_>) -> Self {
        let mut verdict = Self::of_waits(frame).unwrap_or_else(|| Self::of_dependencies(frame));
        for arrow in std::mem::take(&mut verdict.arrows) {
            if verdict.arrows.iter().all(|other| (other.from, other.to) != (arrow.from, arrow.to)) {
                verdict.arrows.push(arrow);
            }
        }
        verdict
    }

    /// Returns the wait-for graph if there is a deadlock, or a wait under two-phase locking.
    fn of_waits(frame: &Frame<'_>) -> Option<Self> {
        let (locks, round, lang) = (&frame.engine?.locks, frame.round, frame.story.wording.lang);
        let waiters = locks.iter().filter(|lock| !lock.is_granted).map(|lock| lock.txn);
        let cycle =
            waiters.clone().find_map(|txn| locks.cycle(txn)).unwrap_or_else(|| round.deadlock.clone());
        let successors = cycle.iter().cycle().skip(1);
        let mut arrows: Vec<_> =
            cycle.iter().zip(successors).map(|(&from, &to)| wait(frame, from, to, true)).collect();
        for from in waiters.filter(|_| frame.params.level == Level::TwoPhaseLocking) {
            arrows.extend(locks.blockers(from).into_iter().map(|to| wait(frame, from, to, false)));
        }
        let (title, tint) =
            if cycle.is_empty() { (text::NO_DEADLOCK, Tint::Warn) } else { (text::DEADLOCK, Tint::Danger) };
        // The survivors may since have been aborted for other reasons.
        let is_victim =
            |txn| matches!(round.end_of(txn), Some(StatementResult::Aborted(AbortReason::Deadlock)));
        let detail = match cycle.iter().find(|&&txn| is_victim(txn)) {
            Some(victim) => fill!(text::VICTIM, lang, txn = frame.story.name(*victim)),
            None if cycle.is_empty() => arrows.first()?.meaning.clone(),
            None => text::ALL_WAIT.get(lang).to_owned(),
        };
        Some(Self { is_wait_for: true, arrows, title: title.get(lang).to_owned(), detail, tint })
    }

    fn of_dependencies(frame: &Frame<'_>) -> Self {
        let (round, lang) = (frame.round, frame.story.wording.lang);
        let mut operations = round.operations();
        let committed = operations.graph(Scope::Committed).verdict();
        // The statements of a typed schedule count even if they are still blocked when it ends.
        let completion = Completion::new(frame.world);
        if let Some(completion) = &completion {
            completion.extend_history(&mut operations, round.entries.len() as u64);
        }
        let graph = operations.graph(Scope::Tentative);
        let is_final =
            committed.is_err() || round.transactions.iter().all(|&txn| round.end_of(txn).is_some());
        let (cycle, title, detail, tint) = match committed.and_then(|_| graph.verdict()) {
            Ok(order) if order.is_empty() => (Vec::new(), String::new(), String::new(), Tint::Neutral),
            Ok(order) => {
                let order =
                    order.iter().map(|&id| frame.story.name(txn_id(id))).collect::<Vec<_>>().join(", ");
                let (title, tint) = match (round.is_truncated, is_final) {
                    (true, _) => (text::NO_RECENT_CYCLE, Tint::Neutral),
                    (false, true) if round.was_altered() => (text::SERIALIZABLE_AS_RUN, Tint::Ok),
                    (false, true) => (text::SERIALIZABLE, Tint::Ok),
                    (false, false) if completion.is_some() => (text::SERIALIZABLE_IF_FINISHED, Tint::Neutral),
                    (false, false) => (text::NO_CYCLE, Tint::Neutral),
                };
                let failing = completion.as_ref().and_then(|completion| {
                    completion.failures().map(|(txn, _)| txn).chain(completion.blocked.iter().copied()).next()
                });
                let (title, tint) = match failing {
                    Some(txn) => (fill!(text::CANNOT_COMMIT, lang, txn = frame.story.name(txn)), Tint::Warn),
                    None => (title.get(lang).to_owned(), tint),
                };
                (Vec::new(), title, fill!(text::ORDER, lang, order), tint)
            }
            Err(finding) => {
                let title = if finding.edges.len() > 1 { text::CYCLE } else { text::ANOMALY };
                let title = fill!(title, lang, anomaly = strings::anomaly(&finding.anomaly, lang));
                let (detail, tint) = if is_final {
                    (
                        if frame.has_notation { text::NOT_SERIALIZABLE } else { text::NO_ORDER_FITS },
                        Tint::Danger,
                    )
                } else {
                    (text::IF_COMMITTED, Tint::Warn)
                };
                (finding.edges, title, fill!(detail, lang, phenomenon = finding.anomaly.phenomenon()), tint)
            }
        };
        let arrows =
            cycle.iter().chain(&graph.edges).map(|edge| dependency(frame, edge, cycle.contains(edge)));
        Self { is_wait_for: false, arrows: arrows.collect(), title, detail, tint }
    }
}

fn wait(frame: &Frame<'_>, from: TxnId, to: TxnId, is_in_cycle: bool) -> Arrow {
    let meaning = fill!(
        text::WAIT_EDGE,
        frame.story.wording.lang,
        from = frame.story.name(from),
        to = frame.story.name(to)
    );
    Arrow { from, to, kind: "", meaning, cause: String::new(), is_in_cycle }
}

fn dependency(frame: &Frame<'_>, edge: &Edge, is_in_cycle: bool) -> Arrow {
    let story = frame.story;
    let (from, to) = (txn_id(edge.from), txn_id(edge.to));
    let kind = if frame.has_notation { edge.kind.abbreviation() } else { "" };
    let meaning = fill!(text::BEFORE, story.wording.lang, from = story.name(from), to = story.name(to));
    let cause = match edge.kind {
        Dependency::WriteWrite => text::WRITE_WRITE,
        Dependency::WriteRead => text::WRITE_READ,
        Dependency::ReadWrite => text::READ_WRITE,
    };
    let row = story.row_phrase(frame.params.schedule.keys()[usize::from(edge.key)]);
    let cause = fill!(cause, story.wording.lang, from = edge.from_step, to = edge.to_step, row);
    Arrow { from, to, kind, meaning, cause, is_in_cycle }
}

/// Warns of a next statement that is a commit and would fail or complete an anomaly, by running it on a copy.
pub(super) fn commit_warning(frame: &Frame<'_>) -> Option<String> {
    let (engine, lang) = (frame.engine?, frame.story.wording.lang);
    let sessions = frame.world.clients().filter_map(query::session);
    let mut ready = sessions.filter(|session| {
        session.next == Some(Statement::Commit) && engine.active.contains_key(&session.txn)
    });
    ready.find_map(|session| {
        let name = frame.story.actor(session.txn);
        let notes = engine.clone().execute(session.txn, Statement::Commit, frame.params);
        if !notes.iter().any(|note| matches!(note, Note::Committed { .. })) {
            return Some(fill!(text::COMMIT_FAILS, frame.story.wording, name));
        }
        let mut operations = frame.round.operations();
        operations.graph(Scope::Committed).verdict().ok()?;
        operations.commit(checker_id(session.txn));
        let anomaly = strings::anomaly(&operations.graph(Scope::Committed).verdict().err()?.anomaly, lang);
        Some(fill!(text::COMMIT_ALLOWED, lang, name, anomaly))
    })
}
