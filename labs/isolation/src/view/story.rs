//! The wording of each scenario: the names of its rows and values, its SQL, and its invariant.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::{AbortReason, Engine, Key, Scenario, Statement, TxnId};

use super::history::{Numbering, Round, StatementResult};
use crate::strings::{self, view as text};

/// Returns the colour of a session and of everything that it writes.
pub(super) fn tint(session: u16) -> Tint {
    Tint::Owner(session as u8)
}

/// Returns the SQL keyword of a statement.
pub(super) fn keyword(statement: &Statement) -> &'static str {
    match statement {
        Statement::Read(_) => "SELECT",
        Statement::Write(..) => "UPDATE",
        Statement::Commit => "COMMIT",
        Statement::Abort => "ROLLBACK",
    }
}

/// The committed state in a few words.
pub(super) struct Headline {
    pub(super) figure: String,
    /// What the figure should be compared with.
    pub(super) caption: String,
    pub(super) is_wrong: bool,
}

#[derive(Clone, Copy)]
pub(super) struct Story<'a> {
    pub(super) scenario: Scenario,
    pub(super) wording: Wording<'a>,
    pub(super) numbering: Numbering,
}

impl Story<'_> {
    /// Returns the name of the person who uses a session, if the story has one.
    pub(super) fn person(self, session: u16) -> Option<String> {
        let name = if session == 1 { text::ALICE } else { text::BOB };
        (self.scenario == Scenario::Doctors).then(|| self.wording.text(name))
    }

    pub(super) fn name(self, txn: TxnId) -> String {
        self.wording.value(&self.numbering.shown(txn))
    }

    pub(super) fn actor(self, txn: TxnId) -> String {
        self.person(txn.session).unwrap_or_else(|| self.name(txn))
    }

    /// Returns what a session's program is meant to do.
    pub(super) fn intent(self, session: u16) -> &'static str {
        match (self.scenario, session) {
            (Scenario::Doctors, _) => text::INTENT_LEAVE,
            (Scenario::Counter, _) => text::INTENT_INCREMENT,
            (Scenario::Transfer, 1) => text::INTENT_TRANSFER,
            (Scenario::Transfer, _) => text::INTENT_SUM,
            (Scenario::Random | Scenario::Schedule, _) => return "",
        }
        .get(self.wording.lang)
    }

    pub(super) fn row(self, key: Key) -> String {
        self.person(u16::from(key.index) + 1).unwrap_or_else(|| key.name().to_owned())
    }

    /// Returns how a sentence refers to a row.
    pub(super) fn row_phrase(self, key: Key) -> String {
        let person = self.person(u16::from(key.index) + 1);
        person.map_or_else(|| key.to_string(), |name| fill!(text::ROW_OF, self.wording.lang, name))
    }

    pub(super) fn value(self, value: i32) -> String {
        match (self.scenario, value) {
            (Scenario::Doctors, 0) => text::OFF_CALL.get(self.wording.lang).to_owned(),
            (Scenario::Doctors, _) => text::ON_CALL.get(self.wording.lang).to_owned(),
            _ => value.to_string(),
        }
    }

    /// Returns a statement as one or two lines of abbreviated SQL.
    pub(super) fn sql(self, statement: &Statement) -> String {
        let keys = statement.keys().iter().map(|&key| self.row(key)).collect::<Vec<_>>().join("','");
        match (statement, self.scenario) {
            (Statement::Read(_), Scenario::Doctors) => "SELECT name …\nWHERE on_call".to_owned(),
            (Statement::Write(_, value), Scenario::Doctors) => {
                format!("UPDATE … on_call={}\nWHERE name = '{keys}'", *value != 0)
            }
            (Statement::Read(rows), _) if rows.len() > 1 => format!("SELECT v …\nWHERE k IN ('{keys}')"),
            (Statement::Read(_), _) => format!("SELECT v …\nWHERE k = '{keys}'"),
            (Statement::Write(_, value), _) => format!("UPDATE … v = {value}\nWHERE k = '{keys}'"),
            _ => keyword(statement).to_owned(),
        }
    }

    /// Describes an outcome in full and in brief.
    pub(super) fn outcome(self, outcome: &StatementResult) -> [String; 2] {
        let (lang, is_doctors) = (self.wording.lang, self.scenario == Scenario::Doctors);
        let (full, brief) = match outcome {
            StatementResult::Read(versions) if is_doctors => {
                let count = versions.iter().filter(|version| version.value != 0).count();
                let brief = fill!(text::COUNT_ON_CALL, lang, count);
                (if count == 2 { text::MAY_LEAVE } else { text::READS }, brief)
            }
            StatementResult::Read(versions) => (text::READS, strings::assignments(versions)),
            StatementResult::Wrote(version) if is_doctors => (text::WRITES, self.value(version.value)),
            StatementResult::Wrote(version) => (text::WRITES, strings::assignments(&[*version])),
            StatementResult::WaitsFor(blocker) => {
                let full = fill!(text::WAITS_FOR, lang, name = self.actor(*blocker));
                return [full, text::WAITING.get(lang).to_owned()];
            }
            StatementResult::Committed => (text::COMMITS, "✓".to_owned()),
            StatementResult::Aborted(AbortReason::Rollback) => (text::ROLLS_BACK, String::new()),
            StatementResult::Aborted(reason) => (text::FAILS, strings::abort_reason(reason, self.wording)),
        };
        [fill!(full, lang, detail = brief), brief]
    }

    pub(super) fn headline(self, engine: &Engine, keys: &[Key], round: &Round) -> Headline {
        let rows: Vec<_> = keys.iter().map(|&key| engine.committed(key)).collect();
        let sum: i64 = rows.iter().map(|row| i64::from(row.value)).sum();
        let (figure, caption, reference, is_wrong) = match self.scenario {
            Scenario::Doctors => {
                (if sum == 1 { text::ONE_DOCTOR } else { text::DOCTORS }, text::AT_LEAST, Some(1), sum < 1)
            }
            Scenario::Counter => {
                let increments =
                    (engine.commit_ts.saturating_sub(round.reset_ts) + round.commits.lost) as i64;
                let expected = i64::from(self.scenario.initial_value(Key::X)) + increments;
                (text::COUNTER, text::EXPECTED, Some(expected), sum != expected)
            }
            Scenario::Transfer => {
                let seen = total_read(round);
                (text::TOTAL, text::TOTAL_READ, seen, seen.is_some_and(|seen| seen != sum))
            }
            Scenario::Random | Scenario::Schedule => {
                return Headline {
                    figure: strings::assignments(&rows),
                    caption: String::new(),
                    is_wrong: false,
                };
            }
        };
        let caption = reference.map(|count| fill!(caption, self.wording, count));
        let figure = fill!(figure, self.wording.lang, count = sum);
        Headline { figure, caption: caption.unwrap_or_default(), is_wrong }
    }
}

/// Returns the sum that the second session's latest transaction saw, once it has read both accounts.
fn total_read(round: &Round) -> Option<i64> {
    let reader = *round.transactions.iter().rfind(|txn| txn.session == 2)?;
    let mut values = round.reads().filter(|read| read.0 == reader).map(|read| i64::from(read.1.value));
    Some(values.next()? + values.next()?)
}
