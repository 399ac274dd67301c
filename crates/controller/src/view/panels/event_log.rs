//! The lines of the event log that match a filter and are in view.
//!
//! The log has one line per step of the run, which may be millions, so the page renders only the [`visible_range`] of lines. A
//! filter makes line numbers differ from step numbers: if only steps 3, 7 and 20 match, line 1 shows step 7. [`FilterCache`]
//! keeps that list, and converts in both directions.
//!
//! Filtering by node or category only reads the run's index, so it covers the whole run. Hiding *background* steps, such as
//! heartbeats, requires replaying them, so the log then covers only the steps near the cursor.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::render::eventlog::{EventCategory, Filter};
use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::text_from_numbers;
use faultscope_sim::{ScheduledAction, SimConfig};

use crate::panel_facts::PanelFact;

/// The number of extra lines rendered above and below the viewport.
const OVERSCAN_LINES: u64 = 8;

/// The number of steps on each side of the cursor that a filter covers if it must replay them.
pub const REPLAY_RADIUS_STEPS: u64 = 2_000;

/// The assumed line height until one has been measured.
pub const DEFAULT_ROW_HEIGHT_PX: f64 = 24.0;

/// What the user has chosen above the log.
pub struct LogChoice {
    /// The filter that results.
    pub filter: Filter,
    /// The option in the menu of kinds, which lists the main events, all events, and then the [`categories`].
    pub kind_index: usize,
    /// Whether the search field is shown.
    pub is_search_open: bool,
}

impl LogChoice {
    /// Reads the session's view. A kind or a node that the run does not have filters nothing.
    pub fn new(session: &Session) -> Self {
        let number = |fact: PanelFact| u16::try_from(*fact.get(session)?.first()?).ok();
        let kind_index = number(PanelFact::LogKind).map_or(0, usize::from);
        let text = PanelFact::LogText.get(session).and_then(text_from_numbers);
        let node = number(PanelFact::LogNode).and_then(NodeId::from_code);
        let is_search_open = text.is_some();
        let filter = Filter {
            node: node.filter(|&node| session.world().node(node).is_some()),
            category: kind_index.checked_sub(2).and_then(|index| categories(session).nth(index)),
            text: text.unwrap_or_default(),
        };
        let kind_index = if filter.category.is_some() { kind_index } else { kind_index.min(1) };
        Self { filter, kind_index, is_search_open }
    }

    /// Returns whether steps such as heartbeats are left out.
    pub const fn hides_background(&self) -> bool {
        self.kind_index == 0
    }
}

/// Returns the categories by which the session's log can be filtered.
pub fn categories(session: &Session) -> impl Iterator<Item = EventCategory> {
    let types = session.lab().kinds.iter().map(|kind| EventCategory::MessageType(kind.name));
    EventCategory::COMMON.into_iter().chain(types)
}

/// The list's scroll position, height and row height, in pixels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Viewport {
    /// The scroll position.
    pub top: f64,
    /// The height of the list.
    pub height: f64,
    /// The height of one line.
    pub row_height: f64,
}

impl Default for Viewport {
    fn default() -> Self {
        Self { top: 0.0, height: 480.0, row_height: DEFAULT_ROW_HEIGHT_PX }
    }
}

/// A cache of the steps that match a filter, extended as the run grows.
#[derive(Default)]
pub struct FilterCache {
    /// The configuration and the actions, which together identify the run.
    config: Option<Arc<SimConfig>>,
    actions: Vec<ScheduledAction>,
    filter: Filter,
    hides_background: bool,
    /// The number of steps before those that have been examined.
    skipped: u64,
    /// The last step that has been examined.
    last_examined: u64,
    /// The line of the cursor's step, if that is a background step and is listed only because the cursor is on it.
    cursor_line: Option<usize>,
    /// The matching steps in ascending order, or `None` if all match.
    steps: Option<Vec<u64>>,
}

impl FilterCache {
    /// Adds the run's new steps, or starts again if the run or the filter changed.
    ///
    /// With `hides_background`, lists only the foreground steps around the cursor, and the cursor's own.
    pub fn update(&mut self, session: &Session, filter: &Filter, hides_background: bool) {
        let radius = if hides_background { REPLAY_RADIUS_STEPS } else { u64::MAX };
        if !self.is_for(session, filter, hides_background) || !self.can_extend_around_cursor(session, radius)
        {
            let skipped = session.step().saturating_sub(radius);
            *self = Self::empty(session, filter, hides_background, skipped);
        }
        let last = session.step().saturating_add(radius).min(session.run().len());
        self.remove_cursor_line();
        self.examine_up_to(session, last);
        if hides_background {
            self.insert_cursor_line(session);
        }
    }

    /// Creates a cache that has examined nothing, and will begin after the first `skipped` steps.
    fn empty(session: &Session, filter: &Filter, hides_background: bool, skipped: u64) -> Self {
        let is_filtered = hides_background || filter.node.is_some() || filter.category.is_some();
        Self {
            config: Some(session.run().config().clone()),
            actions: session.run().actions().to_vec(),
            filter: filter.clone(),
            hides_background,
            skipped,
            last_examined: skipped,
            cursor_line: None,
            steps: is_filtered.then(Vec::new),
        }
    }

    /// Returns whether the cache was built for this run and this filter.
    fn is_for(&self, session: &Session, filter: &Filter, hides_background: bool) -> bool {
        let run = session.run();
        self.config.as_ref().is_some_and(|config| Arc::ptr_eq(config, run.config()))
            && self.filter == *filter
            && self.hides_background == hides_background
            && self.actions == run.actions()
    }

    /// Returns whether appending steps is enough to cover those within `radius` of the cursor.
    fn can_extend_around_cursor(&self, session: &Session, radius: u64) -> bool {
        let cursor = session.step();
        // Half the radius suffices, or else every step back would rebuild the cache.
        let starts_early_enough = self.skipped <= cursor.saturating_sub(radius / 2);
        // After a long jump forwards, it is faster to start again than to fill the gap.
        let ends_late_enough = self.last_examined >= cursor.saturating_sub(radius);
        let is_within_run = self.last_examined <= session.run().len();
        starts_early_enough && ends_late_enough && is_within_run
    }

    /// Appends the matching steps up to `last` that have not been examined yet.
    fn examine_up_to(&mut self, session: &Session, last: u64) {
        let first = self.last_examined + 1;
        if first > last {
            return;
        }
        self.last_examined = last;
        let Some(steps) = &mut self.steps else { return };
        let is_match = |step: &u64| matches_filter(session, &self.filter, *step);
        if self.hides_background {
            steps.extend(session.foreground_steps(first, last).into_iter().filter(is_match));
        } else {
            steps.extend((first..=last).filter(is_match));
        }
    }

    /// Lists the cursor's step even if it is a background step, so that the log always shows where the cursor is.
    fn insert_cursor_line(&mut self, session: &Session) {
        let cursor = session.step();
        if let Some(steps) = &mut self.steps
            && cursor > 0
            && matches_filter(session, &self.filter, cursor)
            && let Err(line) = steps.binary_search(&cursor)
        {
            steps.insert(line, cursor);
            self.cursor_line = Some(line);
        }
    }

    /// Undoes [`Self::insert_cursor_line`].
    fn remove_cursor_line(&mut self) {
        if let Some(steps) = &mut self.steps
            && let Some(line) = self.cursor_line.take()
        {
            steps.remove(line);
        }
    }

    /// Returns the number of matching steps.
    pub fn line_count(&self) -> u64 {
        self.steps.as_ref().map_or(self.last_examined, |steps| steps.len() as u64)
    }

    /// Returns the steps of the zero-based lines `first..last`.
    pub fn steps(&self, first: u64, last: u64) -> Vec<u64> {
        match &self.steps {
            None => (first + 1..=last).collect(),
            Some(steps) => steps.get(first as usize..last as usize).unwrap_or_default().to_vec(),
        }
    }

    /// Returns the zero-based line of `step`, or of the last matching step before it.
    pub fn line_index(&self, step: u64) -> u64 {
        match &self.steps {
            None => step.saturating_sub(1),
            Some(steps) => (steps.partition_point(|&candidate| candidate <= step) as u64).saturating_sub(1),
        }
    }
}

/// Returns whether a step, counted from 1, passes the filter as far as the run's index can tell.
fn matches_filter(session: &Session, filter: &Filter, step: u64) -> bool {
    session.run().index().get(step as usize - 1).is_some_and(|entry| filter.may_match(entry))
}

/// Returns the half-open range of lines to render, including overscan, in a list of `length` lines.
pub fn visible_range(viewport: Viewport, length: u64) -> (u64, u64) {
    let first_in_view = (viewport.top / viewport.row_height).max(0.0) as u64;
    let count_in_view = (viewport.height / viewport.row_height).ceil().max(1.0) as u64;
    let first = first_in_view.saturating_sub(OVERSCAN_LINES).min(length);
    let count = count_in_view + 2 * OVERSCAN_LINES;
    (first, (first + count).min(length))
}

#[cfg(test)]
mod tests {
    use faultscope_core::NodeId;
    use faultscope_framework::render::eventlog::EventCategory;

    use super::*;

    #[test]
    fn heartbeats_are_hidden_except_at_the_cursor() {
        let mut session = faultscope_catalogue::open("raft:basic;r1;s7;clients=0;t9000").unwrap();
        let mut cache = FilterCache::default();
        for cursor in [9_000, 8_999, 500, 501] {
            session.seek_step(cursor);
            cache.update(&session, &Filter::default(), true);
            let (election, later): (Vec<_>, Vec<_>) =
                cache.steps(0, cache.line_count()).into_iter().partition(|step| *step < 100);
            assert_eq!((election.len() > 12, later), (cursor < REPLAY_RADIUS_STEPS, vec![cursor]));
        }
    }

    #[test]
    fn visible_range_is_bounded_by_viewport() {
        let viewport = Viewport { top: 24_000.0, height: 240.0, row_height: 24.0 };
        assert_eq!(visible_range(viewport, 1_000_000), (992, 1_018));
        assert_eq!(visible_range(Viewport { top: 0.0, ..viewport }, 5), (0, 5));
        assert_eq!(visible_range(viewport, 0), (0, 0));
        assert_eq!(visible_range(Viewport { top: 1e12, ..viewport }, 10), (10, 10));
    }

    #[test]
    fn step_maps_to_its_line_or_previous_match() {
        let cache = FilterCache { last_examined: 99, steps: Some(vec![3, 7, 20]), ..FilterCache::default() };
        assert_eq!([1, 3, 8, 20, 99].map(|step| cache.line_index(step)), [0, 0, 1, 2, 2]);
        assert_eq!(cache.steps(1, 3), [7, 20]);
        assert_eq!(cache.steps(1, 9), [] as [u64; 0]);
        assert_eq!(FilterCache { last_examined: 9, ..FilterCache::default() }.steps(2, 4), [3, 4]);
    }

    #[test]
    fn cache_grows_with_run_and_resets_on_change() {
        let mut session = faultscope_catalogue::open("raft:basic;r1;s7").unwrap();
        let filter = Filter { category: Some(EventCategory::Timers), ..Filter::default() };
        let mut cache = FilterCache::default();
        cache.update(&session, &filter, false);
        let initial_len = cache.line_count();
        session.play_ahead(5_000_000, 100_000);
        cache.update(&session, &filter, false);
        assert!(cache.line_count() > initial_len);
        let mut fresh = FilterCache::default();
        fresh.update(&session, &filter, false);
        assert_eq!(cache.steps, fresh.steps);
        session.seek_step(30);
        session.apply_action(faultscope_sim::Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
        cache.update(&session, &filter, false);
        let mut fresh = FilterCache::default();
        fresh.update(&session, &filter, false);
        assert_eq!(cache.steps, fresh.steps, "changing the actions should invalidate the cache");
        cache.update(&session, &Filter::default(), false);
        assert_eq!(cache.line_count(), session.len());
    }
}
