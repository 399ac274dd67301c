//! What the user has entered, and how each edit changes it.
//!
//! An edit is the new text of a [field](fields), or a tap on the picture. Servers are known by their 0-based rows.

mod fields;

use faultscope_lab::prelude::*;
use faultscope_practice::setup::Edit;
use faultscope_practice::tokens::tokens;
use faultscope_practice::{Text, text};

use super::contradictions::Contradictions;
use super::notation::{TypedLogs, check_names};
use super::strings;
use crate::model::initial_logs::{InitialLogs, last_term};

/// The keys of edits. A tap's text is its 0-based row, followed for an entry by its 0-based column.
pub(super) mod key {
    pub(in crate::setup) const LOGS: &str = "logs";
    pub(in crate::setup) const TERMS: &str = "terms";
    pub(in crate::setup) const PARTITION: &str = "partition";
    pub(in crate::setup) const SHOW: &str = "show";
    pub(in crate::setup) const CANDIDATE: &str = "candidate";
    pub(in crate::setup) const DOWN: &str = "down";
    pub(in crate::setup) const ENTRY: &str = "entry";
    pub(in crate::setup) const ADD_SERVER: &str = "add-server";
}

/// What the picture shows, and the main button plays.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Subject {
    Votes,
    History,
    /// The winner's repair of the other logs, with this option of the setting `repair`.
    Repair(&'static str),
}

impl Subject {
    /// Each subject with its label.
    pub(super) const ALL: [(Self, LocalizedText); 4] = [
        (Self::Votes, strings::SHOW_VOTES),
        (Self::History, strings::SHOW_HISTORY),
        (Self::REPAIR_BY_ENTRY, strings::SHOW_BY_ENTRY),
        (Self::Repair("by-term"), strings::SHOW_BY_TERM),
    ];
    pub(super) const REPAIR_BY_ENTRY: Self = Self::Repair("by-entry");

    pub(super) const fn id(self) -> &'static str {
        match self {
            Self::Votes => "votes",
            Self::History => "history",
            Self::Repair(rule) => rule,
        }
    }
}

/// The servers' state, without any answers.
#[derive(Clone)]
pub(super) struct Case {
    pub(super) variant: &'static dyn Variant,
    pub(super) seed: u64,
    /// The key and value of each of the run's settings that the logs do not determine.
    pub(super) settings: Vec<(String, String)>,
    pub(super) initial: InitialLogs,
    /// The rows of the servers that are down.
    pub(super) down: Vec<usize>,
    /// The rows of each group that is cut off from all other servers.
    pub(super) cut_off: Vec<Vec<usize>>,
    /// The row of the server whose election is explained.
    pub(super) candidate: usize,
    pub(super) subject: Subject,
    /// The typed logs, if no server can start with them. `initial` then has the last that were valid.
    pub(super) contradictions: Option<Contradictions>,
}

impl Case {
    /// Returns the number of votes that a candidate needs.
    pub(super) fn majority(&self) -> usize {
        self.initial.logs.len() / 2 + 1
    }

    /// Returns the rows of the servers that the partition leaves with the one in `row`, including itself.
    pub(super) fn side_of(&self, row: usize) -> Vec<usize> {
        let is_together =
            |other: &usize| self.cut_off.iter().all(|it| it.contains(other) == it.contains(&row));
        (0..self.initial.logs.len()).filter(is_together).collect()
    }

    /// Returns the sides of the partition, or nothing if there is none.
    pub(super) fn sides(&self) -> Vec<Vec<usize>> {
        let count = self.initial.logs.len();
        let mut sides = Vec::new();
        for row in 0..count {
            let side = self.side_of(row);
            // Each side is listed once, at its first row.
            if side[0] == row && side.len() < count {
                sides.push(side);
            }
        }
        sides
    }

    /// Returns the case after an edit, if it is valid.
    pub(super) fn edited(mut self, edit: &Edit) -> Result<Self, Text> {
        match edit.key {
            key::LOGS => {
                let typed = TypedLogs::parse(&edit.text)?;
                self.contradictions = Contradictions::find(&edit.text, &typed);
                if let Some(found) = &self.contradictions {
                    found.rest.check_logs()?;
                    return Ok(self);
                }
                self.replace_logs(typed.initial);
            }
            key::TERMS => self.read_terms(&edit.text)?,
            key::PARTITION => self.read_partition(&edit.text)?,
            key::SHOW => {
                let chosen = Subject::ALL.into_iter().find(|(it, _)| it.id() == edit.text);
                let (subject, _) = chosen.ok_or_else(|| text!(strings::UNKNOWN_SUBJECT))?;
                self.subject = subject;
            }
            key::ADD_SERVER => {
                self.initial.logs.push(Vec::new());
                check_names(&self.initial)?;
            }
            _ => self.tap(edit),
        }
        self.initial.check_logs()?;
        self.fit_to_logs();
        Ok(self)
    }

    fn replace_logs(&mut self, InitialLogs { logs, labels, .. }: InitialLogs) {
        // If every log differs, this is a new case, which must not inherit the faults, the votes and the candidate.
        if logs.iter().zip(&self.initial.logs).all(|(new, old)| new != old) {
            self.down.clear();
            self.cut_off.clear();
            self.initial.voted_for.clear();
            self.candidate = likely_leader(&labels, &logs);
        }
        self.initial.labels = labels;
        self.initial.logs = logs;
    }

    /// Applies a tap on a row, a server or an entry of the picture.
    fn tap(&mut self, edit: &Edit) {
        let place: Vec<usize> = edit.text.split(' ').filter_map(|word| word.parse().ok()).collect();
        match (edit.key, &place[..]) {
            (key::CANDIDATE, &[row]) => self.candidate = row,
            (key::DOWN, [row]) if self.down.contains(row) => self.down.retain(|other| other != row),
            (key::DOWN, &[row]) => self.down.push(row),
            (key::ENTRY, &[row, column]) => self.cycle_entry(row, column),
            _ => {}
        }
    }

    /// Adapts everything else to the logs, so that editing them never causes an error in another field.
    fn fit_to_logs(&mut self) {
        let count = self.initial.logs.len();
        self.down.retain(|&row| row < count);
        self.candidate = self.candidate.min(count - 1);
        self.fit_votes();
        self.fit_terms();
    }

    /// Gives each server a vote, which is 0 for none. Clears those for a server that is gone, and those in term 0.
    fn fit_votes(&mut self) {
        let count = self.initial.logs.len();
        let is_term_zero = self.initial.terms.is_empty() && self.initial.highest_term() == 0;
        self.initial.voted_for.resize(count, 0);
        for vote in &mut self.initial.voted_for {
            if *vote > count as u64 || is_term_zero {
                *vote = 0;
            }
        }
    }

    /// If terms were typed, gives each server one that is at least that of its last entry.
    fn fit_terms(&mut self) {
        let highest_in_logs = self.initial.highest_term();
        let InitialLogs { logs, terms, .. } = &mut self.initial;
        let Some(latest) = terms.iter().copied().max() else { return };
        // Terms that were all equal stay equal.
        if terms.iter().all(|&term| term == latest) {
            terms.clear();
        }
        terms.resize(logs.len(), latest.max(highest_in_logs));
        for (term, log) in terms.iter_mut().zip(logs) {
            *term = last_term(log).max(*term);
        }
    }

    /// Gives an entry the next term that keeps the logs valid, or appends one just past the log's end. It wraps around
    /// after a term that no other log has.
    fn cycle_entry(&mut self, row: usize, column: usize) {
        let Some(log) = self.initial.logs.get(row) else { return };
        if column > log.len() {
            return;
        }
        let mut trial = self.initial.clone();
        trial.logs[row].truncate(column);
        let min = last_term(&log[..column]).max(1);
        let max = trial.highest_term() + 1;
        // A new entry starts its cycle at `min`.
        let old = log.get(column).copied().unwrap_or(min - 1);
        for term in (old + 1..=max).chain(min..old) {
            let mut changed = log[..column].to_vec();
            changed.push(term);
            // Later entries of the same term change too, so that a full cycle restores them.
            for &later in log.iter().skip(column + 1) {
                changed.push(if later == old { term } else { later.max(term) });
            }
            trial.logs[row] = changed;
            if trial.check_logs().is_ok() {
                self.initial = trial;
                return;
            }
        }
    }
}

/// Returns the row that a question is probably about: the one that is called the leader, or else the first with the most up-to-date log.
fn likely_leader(labels: &[String], logs: &[Vec<u64>]) -> usize {
    let named = labels
        .iter()
        .position(|label| tokens(label, &[]).first().is_some_and(|it| it.is(strings::LEADER_WORDS)));
    let newest = (0..logs.len()).rev().max_by_key(|&row| (last_term(&logs[row]), logs[row].len()));
    named.filter(|&row| row < logs.len()).or(newest).unwrap_or(0)
}
