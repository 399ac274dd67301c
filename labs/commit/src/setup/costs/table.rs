//! Words the costs of a round: the answer, and a table with a column for basic 2PC and one for presumed abort.

use faultscope_lab::units::format_scaled;
use faultscope_practice::prelude::*;

use super::{COLUMNS, CostSetup, Rounds, millis, write_times};
use crate::setup::picture::message_label;
use crate::setup::strings;
use crate::setup::timed_round::TimedRound;

impl CostSetup {
    pub(super) fn answer(&self) -> Text {
        let Rounds { basic, presumed, .. } = &self.rounds;
        let messages = basic.messages.len();
        let writes = basic.forced_writes();
        if basic.count("No") == 0 {
            return text!(strings::COMMIT_COSTS, time = millis(basic.last_decision_us()), messages, writes);
        }
        // The paper saves one forced write for each NO.
        let own = presumed.forced_writes() as usize;
        let fewer = own.saturating_sub(presumed.count("No"));
        let answer =
            text!(strings::ABORT_COSTS, messages, writes, sent = presumed.messages.len(), fewer, own);
        match (basic.extra_messages, presumed.extra_messages) {
            (0, 0) => answer,
            _ => text!(strings::WITH_LATE_VOTES, answer),
        }
    }

    pub(super) fn figure(&self) -> Figure {
        let headings = vec![Text::default(), COLUMNS[0].heading.to_text(), COLUMNS[1].heading.to_text()];
        let mut rows = self.time_rows();
        rows.extend(self.message_rows());
        rows.extend(self.write_rows());
        let mut parts = vec![Part::Table(Table { headings, rows })];
        parts.extend(self.captions().into_iter().map(Part::Caption));
        Figure(parts)
    }

    /// Returns the rows that say when each node decides, and when the round ends.
    fn time_rows(&self) -> Vec<Row> {
        let Rounds { basic, presumed, paper } = &self.rounds;
        let times = |time_us: &dyn Fn(&TimedRound) -> u64| {
            let own_us = time_us(presumed);
            let paper_us = time_us(paper);
            let compared =
                text!(strings::WITH_PAPER, count = millis(own_us), paper = format_scaled(paper_us, 3));
            [millis(time_us(basic)), if own_us == paper_us { millis(own_us) } else { compared }]
        };
        let mut rows = vec![total_row(strings::LAST_DECISION, times(&TimedRound::last_decision_us))];
        let decides = if presumed.count("No") == 0 { strings::COMMITS_AT } else { strings::ABORTS_AT };
        for (index, node) in basic.nodes.iter().enumerate() {
            rows.push(plain_row(text!(decides, node = node.name), times(&|it| it.nodes[index].decided_us)));
        }
        // Nothing waits for the end record, but some courses count its write.
        let write_us = self.entries.timing.writes_us.first().copied().unwrap_or(0);
        for (label, extra_us) in [(strings::LAST_ACK, 0), (strings::END_RECORD, write_us)] {
            let time =
                |it: &TimedRound| it.ended_us.map_or_else(|| "–".to_text(), |us| millis(us + extra_us));
            rows.push(plain_row(label.to_text(), [time(basic), time(presumed)]));
        }
        rows
    }

    /// Returns the rows that count the messages, in all and by type.
    fn message_rows(&self) -> Vec<Row> {
        let Rounds { basic, presumed, .. } = &self.rounds;
        let mut rows =
            vec![total_row(strings::MESSAGES, [basic, presumed].map(|it| it.messages.len().to_text()))];
        for name in ["Prepare", "Yes", "No", "Commit", "Abort", "Ack"] {
            if basic.count(name) + presumed.count(name) > 0 {
                let counts = [basic, presumed].map(|it| it.count(name).to_text());
                rows.push(plain_row(message_label(name).to_text(), counts));
            }
        }
        rows
    }

    /// Returns the rows that count the forced writes, in all and by node.
    fn write_rows(&self) -> Vec<Row> {
        let Rounds { basic, presumed, .. } = &self.rounds;
        let totals = [
            basic.forced_writes().to_text(),
            with_papers_figure(presumed.forced_writes(), presumed.count("No")),
        ];
        let mut rows = vec![total_row(strings::FORCED_WRITES, totals)];
        for ((in_basic, in_presumed), number) in basic.nodes.iter().zip(&presumed.nodes).zip(1..) {
            let has_voted_no = presumed.messages.contains(&("No", NodeId::server(number)));
            let no_votes = if has_voted_no { 1 } else { 0 };
            let counts =
                [in_basic.forced_writes.to_text(), with_papers_figure(in_presumed.forced_writes, no_votes)];
            rows.push(plain_row(text!(strings::WRITES_OF, node = in_basic.name), counts));
        }
        rows
    }

    /// Returns the notes below the table.
    fn captions(&self) -> Vec<Text> {
        let Rounds { basic, presumed, .. } = &self.rounds;
        let timing = &self.entries.timing;
        let mut captions = Vec::new();
        if presumed.count("No") > 0 {
            captions.push(text!(strings::FORCED_NO));
        }
        if basic.extra_messages + presumed.extra_messages > 0 {
            captions.push(text!(
                strings::LATE_VOTES,
                basic = basic.extra_messages,
                presumed = presumed.extra_messages
            ));
        }
        if timing.work_us > 0 {
            captions.push(text!(strings::WITH_WORK, time = millis(timing.work_us)));
        }
        if !timing.returns_us.is_empty() {
            captions.push(text!(strings::WITH_RETURNS, times = write_times(&timing.returns_us)));
        }
        captions
    }
}

/// The cells of a row of the table: a label, and a value for each of [`COLUMNS`].
type Row = Vec<Vec<Item>>;

fn plain_row(label: Text, [left, right]: [Text; 2]) -> Row {
    [label, left, right].into_iter().map(|it| vec![Item::plain(it)]).collect()
}

/// Returns a highlighted row, which sums up those below it.
fn total_row(label: LocalizedText, [left, right]: [Text; 2]) -> Row {
    [label.to_text(), left, right].into_iter().map(|it| vec![Item::chip(it, Tint::owner(0))]).collect()
}

/// Writes a number of forced writes under presumed abort. The paper does not force the records of `no_votes`.
fn with_papers_figure(count: u32, no_votes: usize) -> Text {
    match no_votes {
        0 => count.to_text(),
        _ => text!(strings::WITH_PAPER, count, paper = (count as usize).saturating_sub(no_votes)),
    }
}
