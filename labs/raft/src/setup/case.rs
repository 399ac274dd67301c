//! What the user has entered, and how each edit changes it.

use faultscope_lab::i18n::excerpt;
use faultscope_lab::prelude::*;
use faultscope_practice::setup::{Edit, half_width, numbers, phrases, words};
use faultscope_practice::text::Localize;
use faultscope_practice::tokens::tokens;
use faultscope_practice::{Text, text};

use super::contradictions::Contradictions;
use super::notation::{TypedLogs, check_names, starts_with_indexes, starts_with_numbers, write_name};
use super::strings;
use crate::model::initial_logs::{InitialLogs, bare_name, last_term, server_at};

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

    /// Writes the partition as it is typed, such as `n1, n2 | n3`.
    pub(super) fn partition_text(&self) -> String {
        self.sides().iter().map(|side| self.initial.names(side).join(", ")).collect::<Vec<_>>().join(" | ")
    }

    /// Replaces the partition. The servers that are not named form one more side.
    fn read_partition(&mut self, text: &str) -> Result<(), Text> {
        let names: Vec<_> = (0..self.initial.logs.len()).map(|row| self.initial.name(row)).collect();
        let row_of = |word: &str| names.iter().position(|it| it == word || bare_name(it) == word);
        let mut seen = Vec::new();
        self.cut_off.clear();
        for side in half_width(text).split(['|', '/', ';', '{', '}']) {
            let start = seen.len();
            let mut members = phrases(side)?;
            if let [only] = &members[..]
                && row_of(only).is_none()
            {
                members = words(only).map(str::to_owned).collect();
            }
            for word in members {
                let row = row_of(&word).filter(|row| !seen.contains(row));
                seen.push(row.ok_or_else(|| text!(strings::BAD_SIDE, word = excerpt(&word), names))?);
            }
            self.cut_off.push(seen[start..].to_vec());
        }
        if !seen.is_empty() && self.sides().is_empty() {
            return Err(text!(strings::ONE_SIDE));
        }
        Ok(())
    }

    /// Writes the logs as they are typed.
    pub(super) fn logs_text(&self) -> String {
        if let Some(contradictions) = &self.contradictions {
            return contradictions.typed.clone();
        }
        let line = |log: &Vec<u64>| match log[..] {
            [] => "0".to_owned(),
            // Without the comma, each digit would be read as an entry.
            [term] if term > 9 => format!("{term},"),
            _ => log.iter().map(u64::to_string).collect::<Vec<_>>().join(" "),
        };
        let InitialLogs { labels, logs, .. } = &self.initial;
        let needs_names = starts_with_indexes(labels, logs) || starts_with_numbers(labels, logs);
        let labelled = |(row, log)| match self.initial.label(row) {
            None if !needs_names => line(log),
            _ => format!("{}: {}", write_name(&self.initial.name(row)), line(log)),
        };
        self.initial.logs.iter().enumerate().map(labelled).collect::<Vec<_>>().join("\n")
    }

    /// Writes the terms and votes as they are typed, such as `2 3:n2`.
    pub(super) fn terms_text(&self) -> String {
        let initial = &self.initial;
        let word = |row| match initial.vote(row) {
            Some(vote) => format!("{}:{}", initial.term(row), bare_name(&initial.name(vote))),
            None => initial.term(row).to_string(),
        };
        (0..initial.logs.len()).map(word).collect::<Vec<_>>().join(" ")
    }

    /// Says which terms each server's entries have.
    pub(super) fn describe_logs(&self) -> Text {
        let describe =
            |(row, log)| text!(strings::READ_LOG, node = self.initial.name(row), log = format!("{log:?}"));
        let logs: Vec<Text> = self.initial.logs.iter().enumerate().map(describe).collect();
        text!(strings::READ_LOGS, logs)
    }

    /// Says which term each server is in, and for whom it has voted.
    pub(super) fn describe_terms(&self) -> Text {
        let initial = &self.initial;
        let describe = |row| {
            let node = initial.name(row);
            let term = initial.term(row);
            match initial.vote(row) {
                Some(vote) => text!(strings::READ_VOTE, node, term, candidate = initial.name(vote)),
                None => text!(strings::READ_TERM, node, term),
            }
        };
        (0..initial.logs.len()).map(describe).collect::<Vec<_>>().to_text()
    }

    /// Says which sides the partition has, if there is one.
    pub(super) fn describe_partition(&self) -> Text {
        let sides: Vec<String> =
            self.sides().iter().map(|side| format!("{{{}}}", self.initial.names(side).join(", "))).collect();
        if sides.is_empty() { Text::default() } else { text!(strings::READ_SIDES, sides) }
    }

    /// Replaces the terms and votes. A single word applies to every server.
    fn read_terms(&mut self, text: &str) -> Result<(), Text> {
        let initial = &mut self.initial;
        let mut terms = Vec::new();
        let mut votes = Vec::new();
        let count = initial.logs.len();
        let names: Vec<_> = (0..count).map(|row| bare_name(&initial.name(row))).collect();
        for word in words(&half_width(text).replace(['_', '[', ']'], " ")) {
            // A vote is stored as the candidate's 1-based number, or as 0 if there is none.
            let (term, vote) = match word.split_once(':') {
                Some((term, name)) if !term.is_empty() => {
                    let row = names.iter().position(|known| *known == bare_name(name));
                    // Beside numbered names such as S0 and S1, the number in an id could be either's.
                    let has_id = |&row: &usize| {
                        server_at(row).to_string() == name
                            && !names[row].ends_with(|ch: char| ch.is_ascii_digit())
                    };
                    let row = row.or_else(|| (0..count).find(has_id));
                    (term, 1 + row.ok_or_else(|| text!(strings::UNKNOWN_NAME, word = excerpt(word), names))?)
                }
                _ => (word, 0),
            };
            terms.extend(numbers(term)?);
            votes.push(vote as u64);
        }
        let copies = if terms.len() == 1 { count } else { 1 };
        initial.terms = terms.repeat(copies);
        initial.voted_for = votes.repeat(copies);
        initial.check_terms()?;
        initial.check_votes()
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
        let highest = self.initial.highest_term();
        let InitialLogs { logs, terms, voted_for, .. } = &mut self.initial;
        voted_for.resize(logs.len(), 0);
        for vote in voted_for {
            if *vote > logs.len() as u64 || (terms.is_empty() && highest == 0) {
                *vote = 0;
            }
        }
        self.down.retain(|&row| row < logs.len());
        self.candidate = self.candidate.min(logs.len() - 1);
        let Some(latest) = terms.iter().copied().max() else { return };
        if terms.iter().all(|&term| term == latest) {
            terms.clear();
        }
        terms.resize(logs.len(), latest.max(highest));
        for (term, log) in terms.iter_mut().zip(logs) {
            *term = last_term(log).max(*term);
        }
    }

    /// Gives an entry the next term that keeps the logs valid, or appends one just past the log's end. It wraps around
    /// after a term that no other log has.
    fn cycle_entry(&mut self, row: usize, column: usize) {
        let Some(log) = self.initial.logs.get(row).filter(|log| column <= log.len()) else { return };
        let mut trial = self.initial.clone();
        trial.logs[row].truncate(column);
        let min = last_term(&log[..column]).max(1);
        let max = trial.highest_term() + 1;
        let old = log.get(column).copied().unwrap_or(min - 1);
        for term in (old + 1..=max).chain(min..old) {
            // Later entries of the same term change too, so that a full cycle restores them.
            let rest =
                log.iter().skip(column + 1).map(|&later| if later == old { term } else { later.max(term) });
            trial.logs[row] = log[..column].iter().copied().chain([term]).chain(rest).collect();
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
