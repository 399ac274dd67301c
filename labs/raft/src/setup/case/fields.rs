//! The text of a case's fields: the logs, the terms with the votes, and the partition.
//!
//! For each field, `*_text` writes what the user could have typed, and `describe_*` says in words what was understood.
//! `read_*` parses the field. The logs have a [grammar](crate::setup::notation) of their own.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::setup::{half_width, numbers, phrases, words};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};

use super::Case;
use crate::model::initial_logs::{InitialLogs, bare_name, server_at};
use crate::setup::notation::{starts_with_indexes, starts_with_numbers, write_name};
use crate::setup::strings;

impl Case {
    /// Writes the partition as it is typed, such as `n1, n2 | n3`.
    pub(in crate::setup) fn partition_text(&self) -> String {
        self.sides().iter().map(|side| self.initial.names(side).join(", ")).collect::<Vec<_>>().join(" | ")
    }

    /// Replaces the partition. The servers that are not named form one more side.
    pub(super) fn read_partition(&mut self, text: &str) -> Result<(), Text> {
        let names: Vec<_> = (0..self.initial.logs.len()).map(|row| self.initial.name(row)).collect();
        let row_of = |word: &str| names.iter().position(|it| it == word || bare_name(it) == word);
        let mut seen = Vec::new();
        self.cut_off.clear();
        for side in half_width(text).split(['|', '/', ';', '{', '}']) {
            let start = seen.len();
            let mut members = phrases(side)?;
            // Without commas, `n1 n2` is one phrase. Unless a server has that name, it lists several.
            if let [only] = &members[..]
                && row_of(only).is_none()
            {
                members = words(only).map(str::to_owned).collect();
            }
            for word in members {
                match row_of(&word) {
                    Some(row) if !seen.contains(&row) => seen.push(row),
                    _ => return Err(text!(strings::BAD_SIDE, word = excerpt(&word), names)),
                }
            }
            self.cut_off.push(seen[start..].to_vec());
        }
        if !seen.is_empty() && self.sides().is_empty() {
            return Err(text!(strings::ONE_SIDE));
        }
        Ok(())
    }

    /// Writes the logs as they are typed.
    pub(in crate::setup) fn logs_text(&self) -> String {
        if let Some(contradictions) = &self.contradictions {
            return contradictions.typed.clone();
        }
        let InitialLogs { labels, logs, .. } = &self.initial;
        // Without names, some logs would be read as a heading, or as numbered lines.
        let needs_names = starts_with_indexes(labels, logs) || starts_with_numbers(labels, logs);
        let mut lines = Vec::new();
        for (row, log) in logs.iter().enumerate() {
            if needs_names || self.initial.label(row).is_some() {
                lines.push(format!("{}: {}", write_name(&self.initial.name(row)), write_log(log)));
            } else {
                lines.push(write_log(log));
            }
        }
        lines.join("\n")
    }

    /// Writes the terms and votes as they are typed, such as `2 3:n2`.
    pub(in crate::setup) fn terms_text(&self) -> String {
        let initial = &self.initial;
        let word = |row| match initial.vote(row) {
            Some(vote) => format!("{}:{}", initial.term(row), bare_name(&initial.name(vote))),
            None => initial.term(row).to_string(),
        };
        (0..initial.logs.len()).map(word).collect::<Vec<_>>().join(" ")
    }

    /// Says which terms each server's entries have.
    pub(in crate::setup) fn describe_logs(&self) -> Text {
        let describe =
            |(row, log)| text!(strings::READ_LOG, node = self.initial.name(row), log = format!("{log:?}"));
        let logs: Vec<Text> = self.initial.logs.iter().enumerate().map(describe).collect();
        text!(strings::READ_LOGS, logs)
    }

    /// Says which term each server is in, and for whom it has voted.
    pub(in crate::setup) fn describe_terms(&self) -> Text {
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
    pub(in crate::setup) fn describe_partition(&self) -> Text {
        let sides: Vec<String> =
            self.sides().iter().map(|side| format!("{{{}}}", self.initial.names(side).join(", "))).collect();
        if sides.is_empty() { Text::default() } else { text!(strings::READ_SIDES, sides) }
    }

    /// Replaces the terms and votes. A single word applies to every server.
    pub(super) fn read_terms(&mut self, text: &str) -> Result<(), Text> {
        let initial = &mut self.initial;
        let mut terms = Vec::new();
        let mut votes = Vec::new();
        let count = initial.logs.len();
        let names: Vec<_> = (0..count).map(|row| bare_name(&initial.name(row))).collect();
        for word in words(&half_width(text).replace(['_', '[', ']'], " ")) {
            // A vote is stored as the candidate's 1-based number, or as 0 if there is none.
            let (term, vote) = match word.split_once(':') {
                Some((term, name)) if !term.is_empty() => {
                    let Some(row) = find_server(&names, name) else {
                        return Err(text!(strings::UNKNOWN_NAME, word = excerpt(word), names));
                    };
                    (term, row + 1)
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
}

/// Writes the terms of a log's entries, such as `1 1 2`.
fn write_log(log: &[u64]) -> String {
    match log {
        [] => "0".to_owned(),
        // Without the comma, each digit would be read as an entry.
        [term] if *term > 9 => format!("{term},"),
        _ => log.iter().map(u64::to_string).collect::<Vec<_>>().join(" "),
    }
}

/// Returns the row of the server that has this name, or else this id, such as `n2`.
fn find_server(bare_names: &[String], name: &str) -> Option<usize> {
    if let Some(row) = bare_names.iter().position(|known| *known == bare_name(name)) {
        return Some(row);
    }
    // If the servers are named S0 and S1, `n1` could mean either, so a numbered server is not found by its id.
    let is_numbered = |row: usize| bare_names[row].ends_with(|ch: char| ch.is_ascii_digit());
    (0..bare_names.len()).find(|&row| server_at(row).to_string() == name && !is_numbered(row))
}
