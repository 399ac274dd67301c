//! Finds typed logs that no cluster of any size can have, and with which no server can start.
//!
//! Examples are a hole (`1 _ 2`), a decreasing term (`2 1`), and two logs that agree at an index but differ before it
//! (`1 3` and `2 3`), which breaks Log Matching. Exams ask about such logs, so they get an answer instead of an error.

use faultscope_practice::{Text, text};
use faultscope_protocol::raft::InitialState;

use super::notation::TypedLogs;
use super::sections::{Row, Section};
use super::strings;
use crate::model::initial_logs::{InitialLogs, common_len};

/// Logs with a hole, a decreasing term or a violation of Log Matching.
#[derive(Clone)]
pub(super) struct Contradictions {
    /// The field's text.
    pub(super) typed: String,
    /// The servers, with an empty log in place of each offending one.
    pub(super) rest: InitialLogs,
    /// The rows that do not offend.
    legal: Vec<usize>,
    /// The reason for each offending row, with the logs that show it.
    sections: Vec<Section>,
}

impl Contradictions {
    /// Checks each row against itself and the legal ones above it. Finds nothing in logs that exceed a limit.
    pub(super) fn find(text: &str, typed: &TypedLogs) -> Option<Self> {
        let initial = &typed.initial;
        if initial.logs.len() > InitialState::MAX_SERVERS
            || initial.logs.iter().any(|log| log.len() > InitialState::MAX_ENTRIES || log.contains(&0))
        {
            return None;
        }
        let mut rest = initial.clone();
        let mut legal = Vec::new();
        let mut sections = Vec::new();
        for (row, log) in rest.logs.iter_mut().enumerate() {
            match offence(typed, row, &legal) {
                Some(reason) => {
                    sections.push(reason);
                    log.clear();
                }
                None => legal.push(row),
            }
        }
        (!sections.is_empty()).then(|| Self { typed: text.to_owned(), rest, legal, sections })
    }

    /// Returns the legal rows under the `verdict` on [`Self::rest`], and then the offending ones.
    pub(super) fn sections(&self, verdict: &Text) -> Vec<Section> {
        let heading = text!(strings::LEGAL_ROWS, servers = self.rest.names(&self.legal), verdict);
        let mut sections = self.sections.clone();
        if !self.legal.is_empty() {
            sections.insert(0, section(&self.rest, heading, &self.legal));
        }
        sections
    }

    pub(super) fn answer(&self) -> Text {
        let mut reasons = self.sections[0].heading.clone();
        for section in &self.sections[1..] {
            reasons = text!(strings::FURTHER_REASON, text = reasons, reason = section.heading);
        }
        text!(strings::CONTRADICTORY, reasons)
    }
}

/// Returns why the log in `row` cannot exist, by itself or beside one of the `legal` rows.
fn offence(typed: &TypedLogs, row: usize, legal: &[usize]) -> Option<Section> {
    let initial = &typed.initial;
    let node = initial.name(row);
    if typed.holes.contains(&row) {
        return Some(section(initial, text!(strings::HOLE, node), &[]));
    }
    if let Some(column) = initial.logs[row].windows(2).position(|pair| pair[1] < pair[0]) {
        return Some(section(initial, text!(strings::DECREASES, node, index = column + 2), &[row]));
    }
    legal.iter().find_map(|&above| Some(section(initial, mismatch(typed, row, above)?, &[above, row])))
}

/// Says how the logs in two rows violate Log Matching, if they do.
fn mismatch(typed: &TypedLogs, row: usize, above: usize) -> Option<Text> {
    let node = typed.initial.name(row);
    let other = typed.initial.name(above);
    let log = &typed.initial.logs[row];
    let theirs = &typed.initial.logs[above];
    let shared_len = common_len(log, theirs);
    let has_other_command = |&column: &usize| match (typed.command(row, column), typed.command(above, column))
    {
        (Some(own), Some(other)) => own != other,
        _ => false,
    };
    if let Some(column) = (0..shared_len).find(has_other_command) {
        return Some(text!(strings::OTHER_COMMAND, node, other, index = column + 1));
    }
    // After their first difference, the logs may never agree again.
    let column = (shared_len..log.len()).find(|&it| theirs.get(it) == log.get(it))?;
    Some(text!(strings::MISMATCH, node, other, index = column + 1))
}

fn section(initial: &InitialLogs, heading: Text, rows: &[usize]) -> Section {
    let row = |&server: &usize| Row { server, notes: Vec::new(), log: initial.logs[server].clone() };
    Section { heading, rows: rows.iter().map(row).collect() }
}
