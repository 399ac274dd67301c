//! The second run of a comparison. It has the main run's seed and actions, differs in one respect, and
//! follows the main cursor.
//!
//! That respect is its [`ComparisonSpec`], and decides how the user's edits reach it:
//!
//! - With another variant or setting, it is derived from the main run, and is reopened whenever the main run's actions change.
//! - A `Run`, such as another branch, has actions of its own. Each edit, undo and redo is therefore *mirrored* on it.
//!
//! The runs *diverge* at the first step in which they differ. Up to there, both show the same step, and after it the same time.

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::narrator::Script;
use faultscope_lesson::narrator::reopen::{self, ReopenedRun};
use faultscope_sim::{Action, ScheduledAction};

use crate::session_handle::SessionHandle;
use crate::strings;

/// The maximum number of new steps simulated per frame.
const MAX_STEPS_PER_FRAME: u64 = 4_000;

/// A run displayed beside the main one.
pub struct ComparisonRun {
    /// The second run.
    pub handle: SessionHandle,
    versus: ComparisonSpec,
    /// The main run's actions when this run was last opened.
    actions: Vec<ScheduledAction>,
    /// The parts of the main run's spec that do not apply to this run.
    omitted: Vec<String>,
    /// For a `ComparisonSpec::Run`, whether each mirrored edit was accepted. Needed for undo.
    accepted: Vec<bool>,
    /// What each undo removed from `accepted`. Needed for redo.
    undone: Vec<Option<bool>>,
    /// The last step before the runs diverge, once that has been found.
    last_shared_step: Option<u64>,
    /// Whether this run has yet to reach the main cursor.
    pub(crate) is_behind: bool,
    /// Whether it follows the main run by time even before they diverge, because it makes its own moves.
    pub(crate) follows_time: bool,
    /// The lengths of both runs at the last divergence check.
    checked_lengths: (u64, u64),
}

impl ComparisonRun {
    /// Opens the run that `versus` derives from the main run.
    pub(crate) fn open(main: &Session, versus: ComparisonSpec) -> Result<Self, OpenError> {
        let ReopenedRun { session, omitted } = open_counterpart(main, &versus, None)?;
        let mut comparison = Self {
            handle: SessionHandle::new(session),
            versus,
            actions: main.run().actions().to_vec(),
            omitted,
            accepted: Vec::new(),
            undone: Vec::new(),
            last_shared_step: None,
            is_behind: false,
            follows_time: false,
            checked_lengths: (0, 0),
        };
        comparison.update_divergence(main);
        Ok(comparison)
    }

    /// Returns the comparison as recorded in the main run's URL.
    pub(crate) fn versus(&self) -> ComparisonSpec {
        match &self.versus {
            ComparisonSpec::Run(_) => ComparisonSpec::Run(Box::new(self.handle.read().spec_without_cursor())),
            other => other.clone(),
        }
    }

    /// Mirrors actions of the main run, returning an error if they do not apply. Does nothing when comparing
    /// variants or settings, since `catch_up` then copies all actions.
    pub(crate) fn mirror_actions(&mut self, actions: &[Action]) -> Result<(), OpenError> {
        if !matches!(self.versus, ComparisonSpec::Run(_)) {
            return Ok(());
        }
        let result = self.handle.write(|session| session.apply_actions(actions));
        self.accepted.push(result.is_ok());
        self.undone.clear();
        self.clear_divergence();
        result
    }

    /// Mirrors an undo of the main run.
    pub(crate) fn undo(&mut self) {
        let was_accepted = self.accepted.pop();
        self.undone.push(was_accepted);
        if was_accepted == Some(true) {
            self.handle.write(Session::undo);
            self.clear_divergence();
        }
    }

    /// Mirrors a redo of the main run.
    pub(crate) fn redo(&mut self) {
        let was_accepted = self.undone.pop().flatten();
        self.accepted.extend(was_accepted);
        if was_accepted == Some(true) {
            self.handle.write(Session::redo);
            self.clear_divergence();
        }
    }

    /// Follows the main run's cursor. If `finds_divergence`, also brings the divergence up to date.
    pub(crate) fn follow(&mut self, main: &Session, finds_divergence: bool) {
        if self.follows_time {
            self.is_behind = self.handle.write(|comparison| {
                let max_steps = comparison.step_budget(MAX_STEPS_PER_FRAME);
                comparison.play_ahead(main.now_us(), max_steps);
                !comparison.advance(main.now_us(), max_steps)
            });
            return;
        }
        self.catch_up(main);
        if finds_divergence {
            // The matching step depends on where the runs diverge.
            self.update_divergence(main);
            self.catch_up(main);
        }
    }

    /// Simulates up to the main run's cursor, within the per-frame budget.
    fn catch_up(&mut self, main: &Session) {
        self.sync_actions(main);
        let last_shared_step = self.last_shared_step;
        self.is_behind = self.handle.write(|comparison| {
            let target_us = main.end_us().max(main.now_us());
            let max_steps = comparison.step_budget(MAX_STEPS_PER_FRAME);
            let budget = max_steps.saturating_sub(comparison.play_ahead(target_us, max_steps));
            comparison.follow(main, last_shared_step, budget);
            comparison.now_us() != main.now_us()
        });
    }

    /// Reopens a derived run if the main run's actions have changed.
    fn sync_actions(&mut self, main: &Session) {
        if matches!(self.versus, ComparisonSpec::Run(_)) || self.actions == main.run().actions() {
            return;
        }
        self.actions = main.run().actions().to_vec();
        // Reopening should succeed as before: actions that do not apply are omitted and reported.
        if let Ok(ReopenedRun { session, omitted }) = open_counterpart(main, &self.versus, None) {
            self.handle.write(|comparison| {
                *comparison = session;
                comparison.set_perspective(main.perspective());
            });
            self.omitted = omitted;
            self.clear_divergence();
        }
    }

    fn clear_divergence(&mut self) {
        self.last_shared_step = None;
        self.checked_lengths = (0, 0);
    }

    /// Looks for the step at which the runs diverge, if either's length has changed since the last check.
    fn update_divergence(&mut self, main: &Session) {
        let comparison = self.handle.read();
        let lengths = (main.len(), comparison.len());
        // The main run may have discarded the steps in which they differ.
        self.last_shared_step.take_if(|step| *step >= main.len());
        if self.last_shared_step.is_none() && self.checked_lengths != lengths {
            self.last_shared_step = main.divergence_step(&comparison);
            self.checked_lengths = lengths;
        }
    }

    /// Returns the labels, divergence point and omissions to display.
    pub fn summary(&self, main: &Session, lang: Lang) -> ComparisonSummary {
        let comparison = self.handle.read();
        let note = match &self.versus {
            ComparisonSpec::Run(_) if main.seed() != comparison.seed() => None,
            ComparisonSpec::Run(_) => Some(strings::SAME_SEED),
            _ => Some(strings::SAME_FAULTS),
        };
        ComparisonSummary {
            names: self.names(main, &comparison, lang),
            note,
            last_shared_step: self.last_shared_step,
            omitted: self.omitted.clone(),
        }
    }

    /// Names both runs by what distinguishes them: their variant, a setting, or their branch.
    fn names(&self, main: &Session, comparison: &Session, lang: Lang) -> [String; 2] {
        let runs = [main, comparison];
        if let ComparisonSpec::Setting(key, _) = &self.versus {
            return runs.map(|run| setting_label(run, key, lang));
        }
        let [main_title, other_title] = runs.map(|run| run.variant().info().title.get(lang).to_owned());
        if matches!(self.versus, ComparisonSpec::Variant(_)) || main_title != other_title {
            return [main_title, other_title];
        }
        if self.follows_time
            && let Some(key) = first_differing_setting(main, comparison)
        {
            return runs.map(|run| setting_label(run, key, lang));
        }
        // A branch's title would name its fault.
        if self.follows_time {
            return [1, 2].map(|number| fill!(strings::NUMBERED_RUN, lang, number));
        }
        runs.map(|run| branch_label(main, run, lang))
    }
}

/// Checks the second run of the session's comparison, if it has one.
///
/// # Errors
/// Returns what the page would report in its place.
pub fn check_counterpart(main: &Session) -> Result<(), OpenError> {
    if let Some(versus) = main.comparison() {
        open_counterpart(main, versus, None)?;
    }
    Ok(())
}

/// Opens the second run of a comparison. With a `script`, both are runs of *Play*.
pub(crate) fn open_counterpart(
    main: &Session,
    versus: &ComparisonSpec,
    script: Option<&Script>,
) -> Result<ReopenedRun, OpenError> {
    match versus {
        ComparisonSpec::Variant(id) => reopen::with_variant(main, id, script),
        ComparisonSpec::Setting(key, value) => reopen::with_setting(main, key, value),
        ComparisonSpec::Run(spec) => {
            Ok(ReopenedRun { session: faultscope_catalogue::open_spec(spec)?, omitted: Vec::new() })
        }
    }
}

/// Returns the key of the first setting whose value differs between the runs.
fn first_differing_setting(main: &Session, other: &Session) -> Option<&'static str> {
    let mut keys = main.schema().iter().map(|setting| setting.key);
    keys.find(|key| main.settings().get(key) != other.settings().get(key))
}

/// Formats a setting and its value, such as `Servers 5`.
fn setting_label(session: &Session, key: &str, lang: Lang) -> String {
    let found = session.schema().iter().find(|setting| setting.key == key);
    let title = found.map_or(key, |setting| setting.title.get(lang));
    let value = session.settings().get(key).map(|value| value.to_string()).unwrap_or_default();
    format!("{title} {value}")
}

/// Returns the title of the branch with this run's actions, or else of its variant.
fn branch_label(main: &Session, session: &Session, lang: Lang) -> String {
    let actions = session.run().actions();
    let has_same_actions = |id| main.branch_spec(id).is_some_and(|spec| spec.actions == actions);
    let found = main.branches().into_iter().find(|branch| has_same_actions(branch.id));
    found.map_or_else(
        || session.variant().info().title.get(lang).to_owned(),
        |branch| branch.title(session.wording(lang)),
    )
}

/// Display data for two compared runs.
#[derive(Clone, PartialEq)]
pub struct ComparisonSummary {
    /// The labels that distinguish the runs.
    pub names: [String; 2],
    /// A note on what the runs have in common.
    pub note: Option<LocalizedText>,
    /// The last common step, or `None` if the runs have not diverged.
    pub last_shared_step: Option<u64>,
    /// The parts of the first run's spec that do not apply to the second.
    pub omitted: Vec<String>,
}

impl ComparisonSummary {
    /// Formats the comparison's heading.
    pub fn title(&self, lang: Lang) -> String {
        let [first, second] = &self.names;
        let title = strings::COMPARISON_TITLE.fill(lang, &[("first", first), ("second", second)]);
        match self.note {
            None => title,
            Some(note) => title + strings::LIST_SEPARATOR.get(lang) + note.get(lang),
        }
    }
}
