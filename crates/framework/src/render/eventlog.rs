//! The event log and its filters.
//!
//! A run may have a million steps. The run's index supplies each step's kind, node and time; descriptions and
//! message names are replayed only for the lines requested.

use std::ops::RangeInclusive;

use faultscope_core::NodeId;
use faultscope_lab::i18n::Lang;
use faultscope_sim::{IndexEntry, Step, StepKind};

use crate::run::session::{EventRow, Session};
use crate::strings;

/// The largest gap, in steps, between two lines that share one replay.
const MAX_GAP_STEPS: u64 = 500;
/// The colour index of a message whose type the lab does not list.
const UNLISTED_COLOR_INDEX: u8 = 7;

/// One line of the event log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogLine {
    /// The step's time, node and description.
    pub row: EventRow,
    /// The epoch of the node after the step; 0 for none.
    pub epoch: u64,
    /// The colour index of the delivered or lost message, and whether it is a response.
    pub message: Option<(u8, bool)>,
}

/// A category by which the log can be filtered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EventCategory {
    /// Messages that arrived.
    Messages,
    /// Messages that were lost.
    Losses,
    /// Timers that fired.
    Timers,
    /// Commands and their replies.
    Commands,
    /// Writes that became durable.
    Writes,
    /// Injected faults, repairs and other interventions.
    Faults,
    /// Steps that emitted a note.
    Notes,
    /// Steps that made a decision.
    Decisions,
    /// Property violations.
    Violations,
    /// Delivered or lost messages of the type with this name.
    MessageType(&'static str),
}

impl EventCategory {
    /// The lab-independent categories, in display order.
    pub const COMMON: [Self; 9] = [
        Self::Messages,
        Self::Losses,
        Self::Timers,
        Self::Commands,
        Self::Writes,
        Self::Faults,
        Self::Notes,
        Self::Decisions,
        Self::Violations,
    ];

    /// Returns the display label.
    pub fn label(self, lang: Lang) -> &'static str {
        let text = match self {
            Self::Messages => strings::CATEGORY_MESSAGES,
            Self::Losses => strings::CATEGORY_LOSSES,
            Self::Timers => strings::CATEGORY_TIMERS,
            Self::Commands => strings::CATEGORY_COMMANDS,
            Self::Writes => strings::CATEGORY_WRITES,
            Self::Faults => strings::CATEGORY_FAULTS,
            Self::Notes => strings::CATEGORY_NOTES,
            Self::Decisions => strings::CATEGORY_DECISIONS,
            Self::Violations => strings::CATEGORY_VIOLATIONS,
            Self::MessageType(name) => return name,
        };
        text.get(lang)
    }

    /// Tests the index entry only. A message type must also be checked by replaying.
    fn may_match(self, entry: &IndexEntry) -> bool {
        match self {
            Self::Messages => entry.kind == StepKind::Deliver,
            Self::Losses => entry.kind == StepKind::Lost,
            Self::Timers => entry.kind == StepKind::Timer,
            Self::Commands => matches!(entry.kind, StepKind::Command | StepKind::Reply),
            Self::Writes => entry.kind == StepKind::Durable,
            Self::Faults => {
                let is_intervention =
                    entry.is_action() && !matches!(entry.kind, StepKind::Command | StepKind::Reply);
                is_intervention
                    || matches!(
                        entry.kind,
                        StepKind::Crash
                            | StepKind::Restart
                            | StepKind::Pause
                            | StepKind::Resume
                            | StepKind::Fault
                    )
            }
            Self::Notes => entry.has_note(),
            Self::Decisions => entry.has_decision(),
            Self::Violations => entry.has_violation(),
            Self::MessageType(_) => matches!(entry.kind, StepKind::Deliver | StepKind::Lost),
        }
    }
}

/// A filter on the event log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// The node to show, or `None` for all.
    pub node: Option<NodeId>,
    /// The category to show, or `None` for all.
    pub category: Option<EventCategory>,
    /// Case-insensitive text to search for.
    pub text: String,
}

impl Filter {
    /// Returns whether the filter accepts every line.
    pub fn is_empty(&self) -> bool {
        self.node.is_none() && self.category.is_none() && !self.needs_replay()
    }

    /// Returns whether the filter needs data that only a replay provides.
    pub fn needs_replay(&self) -> bool {
        !self.text.trim().is_empty() || matches!(self.category, Some(EventCategory::MessageType(_)))
    }

    /// Returns whether a step passes the parts of the filter that the index can decide.
    pub fn may_match(&self, entry: &IndexEntry) -> bool {
        self.node.is_none_or(|node| entry.node() == Some(node))
            && self.category.is_none_or(|category| category.may_match(entry))
    }

    fn matches(&self, step: &Step, description: &str) -> bool {
        let type_matches = match self.category {
            Some(EventCategory::MessageType(name)) => {
                step.body.as_ref().is_some_and(|body| body.name() == name)
            }
            _ => true,
        };
        let text = self.text.trim();
        type_matches && (text.is_empty() || description.to_lowercase().contains(&text.to_lowercase()))
    }
}

/// Returns the lines for `steps`, which must be in ascending order.
pub fn lines(session: &Session, steps: &[u64], lang: Lang) -> Vec<LogLine> {
    let mut lines = Vec::with_capacity(steps.len());
    let mut rest = steps;
    while let Some(&first) = rest.first() {
        // Steps that are close together share one replay, which is cheaper than starting one for each.
        let count = rest.windows(2).take_while(|pair| pair[1] - pair[0] <= MAX_GAP_STEPS).count() + 1;
        let (batch, later) = rest.split_at(count);
        session.run().replay(first, batch[count - 1], |sim_state, step| {
            if batch.binary_search(&step.number).is_ok() {
                lines.push(build_line(session, sim_state, step, lang));
            }
        });
        rest = later;
    }
    lines
}

fn build_line(session: &Session, sim_state: &faultscope_sim::SimState, step: &Step, lang: Lang) -> LogLine {
    let world = &sim_state.world;
    let node = step.node.and_then(|node| world.node(node));
    let has_message = matches!(step.kind, StepKind::Deliver | StepKind::Lost);
    let message = match &step.body {
        Some(body) if has_message => {
            let kind = session.lab().message_kind(body.name());
            Some((kind.map_or(UNLISTED_COLOR_INDEX, |kind| kind.color_index), body.is_reply()))
        }
        _ => None,
    };
    LogLine {
        row: session.row(step, lang),
        epoch: node.map_or(0, |node| session.variant().appearance(world, node, lang.into()).epoch),
        message,
    }
}

/// Returns up to `max` matching lines within `steps`, centred on step `around`.
pub fn search(
    session: &Session,
    filter: &Filter,
    steps: RangeInclusive<u64>,
    around: u64,
    max: usize,
    lang: Lang,
) -> Vec<LogLine> {
    let mut lines = Vec::new();
    let index = session.run().index();
    session.run().replay(*steps.start(), *steps.end(), |sim_state, step| {
        let is_candidate = index.get(step.number as usize - 1).is_some_and(|entry| filter.may_match(entry));
        if is_candidate && filter.matches(step, &session.describe_step(step, lang)) {
            lines.push(build_line(session, sim_state, step, lang));
        }
    });
    // Keep half of the lines on each side of `around`, or more on one side if the other has too few.
    let before = lines.iter().filter(|line| line.row.step <= around).count();
    let start = before.saturating_sub(max / 2).min(lines.len().saturating_sub(max));
    lines.drain(..start);
    lines.truncate(max);
    lines
}

#[cfg(test)]
mod tests {
    use faultscope_sim::Action;

    use super::*;
    use crate::examples::open;

    fn session() -> Session {
        let mut session = open("ball:again;r1;s7;loss_ppm=10000").unwrap();
        session.play_ahead(1_500_000, 100_000);
        session.seek_time(1_500_000);
        session.apply_action(Action::Crash { node: NodeId::server(2), keep: 0 }).unwrap();
        session.play_ahead(3_000_000, 100_000);
        session
    }

    fn all_matches(session: &Session, filter: &Filter) -> Vec<LogLine> {
        search(session, filter, 1..=session.len(), 1, usize::MAX, Lang::En)
    }

    #[test]
    fn sparse_lines_match_the_run() {
        let session = session();
        let steps = [1, 2, 40, 41, session.len()];
        let actual = lines(&session, &steps, Lang::En);
        for (line, step) in actual.iter().zip(steps) {
            assert_eq!(Some(&line.row), session.rows(step, step, Lang::En).first());
        }
        assert_eq!(actual.len(), steps.len());
        assert!(lines(&session, &[], Lang::En).is_empty());
        let later: Vec<u64> = (session.len() - 40..=session.len()).collect();
        assert!(
            lines(&session, &later, Lang::En).iter().any(|line| line.epoch > 0),
            "an epoch should have started by then"
        );
    }

    #[test]
    fn each_category_matches_only_its_steps() {
        let session = session();
        let index = session.run().index();
        let mut seen = 0;
        for category in EventCategory::COMMON {
            let filter = Filter { category: Some(category), ..Filter::default() };
            assert!(!filter.needs_replay() && !filter.is_empty());
            let found = all_matches(&session, &filter);
            let counted = index.iter().filter(|entry| filter.may_match(entry)).count();
            assert_eq!(found.len(), counted, "{category:?}");
            seen += usize::from(counted > 0);
        }
        assert!(seen >= 6, "only {seen} categories occurred");
        let crash =
            all_matches(&session, &Filter { category: Some(EventCategory::Faults), ..Filter::default() });
        assert_eq!(crash.iter().map(|line| line.row.kind).collect::<Vec<_>>(), [StepKind::Crash]);
    }

    #[test]
    fn messages_are_filtered_and_colored_by_type() {
        let session = session();
        let kind = session.lab().kinds[0];
        let filter = Filter { category: Some(EventCategory::MessageType(kind.name)), ..Filter::default() };
        assert!(filter.needs_replay());
        let found = all_matches(&session, &filter);
        assert!(found.len() > 3, "{}", found.len());
        assert!(found.iter().all(|line| line.message.is_some_and(|(color, _)| color == kind.color_index)));
        assert!(found.len() < all_matches(&session, &Filter::default()).len());
    }

    #[test]
    fn text_search_ignores_case_and_keeps_nearest_lines() {
        let session = session();
        let filter = Filter { text: " CRASH ".to_owned(), ..Filter::default() };
        assert_eq!(all_matches(&session, &filter).len(), 1);
        let unmatched = Filter { text: "no such words".to_owned(), ..Filter::default() };
        assert!(all_matches(&session, &unmatched).is_empty());
        let near = search(&session, &Filter::default(), 1..=session.len(), 100, 10, Lang::En);
        assert_eq!(near.len(), 10);
        assert!(near.iter().any(|line| line.row.step == 100), "{:?}", near.first());
        let last = search(&session, &Filter::default(), 1..=50, 50, 10, Lang::En);
        assert_eq!(last.last().map(|line| line.row.step), Some(50));
        assert_eq!(last.len(), 10);
    }
}
