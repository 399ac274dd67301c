//! An interactive run of any lab, shared by the page and the CLI.
//!
//! A session holds a run and a cursor, which is a step and a virtual time at or after that step. Views show
//! the state at the cursor, whereas verdicts cover everything simulated so far.

mod alignment;
mod branch_state;
mod branches;
mod links;
mod moves;
mod node_names;
mod node_roles;
mod observation;
mod random_faults;
mod run_until;
mod validation;
mod violations;

use std::sync::Arc;

use branch_state::BranchState;
use branches::BranchTree;
pub use branches::{
    BranchComparison, BranchId, BranchInfo, ComparedBranch, MAX_BRANCH_NAME_CHARS, MAX_BRANCHES, SavedBranch,
};
use faultscope_core::NodeId;
use faultscope_lab::config_builder::{
    ResolvedSpec, changed_settings, overridden_settings, resolve, validate_action, validate_actions,
};
pub use faultscope_lab::cursor::CursorPosition;
use faultscope_lab::i18n::{self, Lang, Wording, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::{Setting, Settings};
pub use faultscope_lab::spec_names::{MAX_NODE_NAME_CHARS, set_node_names};
use faultscope_lab::units::format_seconds;
use faultscope_lab::{Lab, SLOW_STEP_COST, Variant, VariantTraits};
use faultscope_sim::{
    MAX_PANELS, Property, Run, RunSpec, RunStats, SimState, Step, StepKind, World, is_panel_id,
};
pub use moves::join_moves;
pub use node_names::{NodeName, authors_names, in_all_languages, with_export_wording};
pub use node_roles::NodeRoles;
pub use observation::MAX_OBSERVED_STEPS;
pub use random_faults::{MAX_FAULT_WINDOW_US, MAX_RANDOM_FAULTS, RandomFaults};
pub use run_until::{Breakpoint, ForwardSearch, StopAt};
use serde_json::Value;
pub use violations::DescribedViolation;

use crate::run::comparison::{self, ComparisonSpec};
use crate::run::focus::Focus;
use crate::run::lesson_link;
use crate::run::names::resolve_arguments;
use crate::run::perspective::Perspective;
use crate::run::view::View;
use crate::strings;

/// The least virtual time that opening a run simulates, in microseconds.
const INITIAL_DURATION_US: u64 = 2_000_000;
/// The furthest step to which a link's cursor may point.
pub const MAX_LINK_CURSOR: u64 = 2_000_000;
/// The maximum number of steps simulated automatically on opening or after an action. A link's cursor may
/// require more.
const MAX_LOOKAHEAD_STEPS: u64 = 200_000;
/// The number of steps that [`Session::open_incremental`] simulates up front. A browser needs well under a
/// second for them.
const FIRST_CHUNK_STEPS: u64 = 20_000;

/// The factor by which a run with slow steps may exceed a budget of time, so that its playback still advances.
const SLOW_STEP_ALLOWANCE: u64 = 4;

/// A run with its cursor, branches and undo history.
///
/// # Examples
///
/// ```
/// use faultscope_framework::run::session::Session;
///
/// let mut session = Session::open(&lab_ball::LAB, &"ball:again;r1;s7".parse()?)?;
/// session.advance(500_000, 10_000);
/// let (step, fingerprint) = (session.step(), session.world().fingerprint());
///
/// // Seeking restores exactly the same state.
/// session.seek_step(0);
/// session.seek_step(step);
/// assert_eq!(session.world().fingerprint(), fingerprint);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct Session {
    lab: &'static Lab,
    variant: &'static dyn Variant,
    settings: Settings,
    schema: Vec<Setting>,
    given_keys: Vec<String>,
    seed: u64,
    manual: bool,
    active: BranchState,
    tree: BranchTree,
    panels: Vec<String>,
    view: View,
    planned: Option<Box<BranchState>>,
    /// The link displayed instead of the run's, which names only a lab or a step of a lesson.
    scenario_link: Option<String>,
    /// One line that the page stores in its history entry, but not in the link.
    pub page_state: String,
    /// The text of the user's lesson that the link carries.
    user_lesson: Option<Arc<str>>,
    names: node_names::Names,
    focus: Focus,
    perspective: Perspective,
    observed: observation::ObservedSteps,
    comparison: Option<ComparisonSpec>,
    loading: Option<PendingLoad>,
    has_changed_behavior: bool,
    hides_verdicts: bool,
    events: Vec<SessionEvent>,
}

/// The work remaining to load an opened run.
#[derive(Clone, Copy)]
struct PendingLoad {
    cursor: u64,
    /// The cursor's virtual time in microseconds, if the link gives one.
    now_us: Option<u64>,
    /// Whether the run spec specified the cursor.
    has_explicit_cursor: bool,
    expected_fingerprint: Option<u64>,
}

/// A one-time notification from a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionEvent {
    /// The link's fingerprint does not match: the same run spec behaved differently when it was created.
    BehaviorChanged,
    /// The branch limit was exceeded and this branch was evicted. The oldest unnamed branch goes first.
    BranchDropped(Box<BranchInfo>, i18n::LocalizedString),
    /// The run spec sets a key that this variant lacks. Holds the key and the variant id.
    InapplicableSetting(String, &'static str),
    /// The first setting has no effect because of the second. Both are written as `key=value`.
    OverriddenSetting([String; 2]),
    /// These parts of the link were invalid and were dropped.
    FieldsDropped(Vec<String>),
    /// The last action lies beyond the steps simulated on opening.
    ActionNotReached {
        /// The action's virtual time, in microseconds.
        at_us: u64,
        /// The number of steps simulated.
        steps: u64,
    },
}

impl SessionEvent {
    /// Returns a localised message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::BehaviorChanged => strings::NOTICE_FINGERPRINT.get(lang).to_owned(),
            Self::BranchDropped(_, title) => {
                fill!(strings::NOTICE_BRANCH_EVICTED, lang, limit = MAX_BRANCHES, name = title.get(lang))
            }
            Self::InapplicableSetting(key, variant) => {
                fill!(strings::NOTICE_UNUSED_SETTING, lang, key, variant)
            }
            Self::OverriddenSetting([setting, other]) => {
                fill!(strings::NOTICE_OVERRIDDEN_SETTING, lang, setting, other)
            }
            Self::FieldsDropped(parts) => {
                fill!(strings::NOTICE_LINK_RECOVERED, lang, what = parts.join(" "))
            }
            Self::ActionNotReached { at_us, steps } => {
                fill!(strings::NOTICE_DISTANT_ACTION, lang, time = format_seconds(*at_us), steps)
            }
        }
    }
}

/// The part of a run that belongs to one term, ballot or view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EpochSpan {
    /// The first step of the epoch.
    pub step: u64,
    /// The start time, in microseconds.
    pub from_us: u64,
    /// The epoch number, which determines the tint, or 0 before the first epoch.
    pub epoch: u64,
}

impl Session {
    /// Opens a run spec at its cursor, or at step 0 if it has none.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the spec is invalid for `lab`.
    pub fn open(lab: &'static Lab, spec: &RunSpec) -> Result<Self, OpenError> {
        let mut session = Self::at_start(lab, spec)?;
        session.continue_loading(u64::MAX);
        Ok(session)
    }

    /// Parses a plain or compressed link, opens its run with `open`, and sets its comparison, if any.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the link is malformed, or if `open` fails.
    pub fn from_link(
        link: &str,
        open: &dyn Fn(&RunSpec) -> Result<Self, OpenError>,
    ) -> Result<Self, OpenError> {
        let (spec, comparison) = comparison::parse_link(link)?;
        let mut session = open(&spec)?;
        session.set_comparison(comparison);
        Ok(session)
    }

    /// Opens a run spec for display, simulating only the first chunk so that the page stays responsive.
    ///
    /// Applies [`Session::prepare_for_display`]. Call [`Session::continue_loading`] to load the rest.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the spec is invalid for `lab`.
    pub fn open_incremental(lab: &'static Lab, spec: &RunSpec) -> Result<Self, OpenError> {
        let mut session = Self::at_start(lab, spec)?;
        session.prepare_for_display();
        session.continue_loading(session.step_budget(FIRST_CHUNK_STEPS));
        Ok(session)
    }

    /// Opens a run spec without simulating any steps. Call [`Session::continue_loading`] to load it.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the spec is invalid for `lab`.
    pub fn at_start(lab: &'static Lab, spec: &RunSpec) -> Result<Self, OpenError> {
        let session = Self::create(lab, spec)?;
        match session.variant.missing_file(&session.settings) {
            Some(digest) => Err(OpenError::MissingBinary(digest.to_owned())),
            None => Ok(session),
        }
    }

    /// Like [`Session::at_start`], but does not need the [run's file](Settings::needs_file). No step may then be simulated.
    fn create(lab: &'static Lab, spec: &RunSpec) -> Result<Self, OpenError> {
        let spec = &resolve_arguments(lab, spec, &[]);
        let ResolvedSpec { variant, schema, settings, given_keys, inapplicable_keys, config } =
            resolve(lab, spec)?;
        let cursor = spec.cursor.unwrap_or(0);
        if cursor > MAX_LINK_CURSOR {
            return Err(OpenError::CursorTooFar(MAX_LINK_CURSOR));
        }
        let (panels, mut view) = View::split(&spec.panels);
        let now_us = view.remove(links::TIME_FACT).and_then(|numbers| numbers.first().copied());
        let joined = spec.actions.iter().filter_map(|scheduled| scheduled.action.node());
        let perspective =
            Perspective::take_from(&mut view, variant, config.nodes.iter().map(|node| node.id).chain(joined));
        Ok(Self {
            lab,
            variant,
            settings,
            schema,
            given_keys,
            seed: spec.seed,
            manual: spec.manual,
            active: BranchState::new(Run::with_recorder(
                Arc::new(config),
                spec.actions.clone(),
                variant.recorder(),
            )),
            tree: BranchTree::new(),
            panels,
            view,
            planned: None,
            scenario_link: None,
            page_state: String::new(),
            user_lesson: None,
            names: node_names::Names::new(spec),
            focus: Focus::default(),
            perspective,
            observed: observation::ObservedSteps::default(),
            comparison: None,
            loading: Some(PendingLoad {
                cursor,
                now_us,
                has_explicit_cursor: spec.cursor.is_some(),
                expected_fingerprint: spec.fingerprint,
            }),
            has_changed_behavior: false,
            hides_verdicts: false,
            events: inapplicable_keys
                .into_iter()
                .map(|key| SessionEvent::InapplicableSetting(key, variant.info().id))
                .collect(),
        })
    }

    /// Returns the number of new steps to simulate in place of `steps`. Slow steps reduce it by their
    /// [cost](Variant::step_cost).
    pub fn step_budget(&self, steps: u64) -> u64 {
        match self.variant.step_cost(&self.settings) {
            cost @ SLOW_STEP_COST.. => (steps * SLOW_STEP_ALLOWANCE).div_ceil(cost.into()),
            _ => steps,
        }
    }

    /// Returns whether more steps must be simulated before the cursor reaches the link's position.
    pub fn is_loading(&self) -> bool {
        self.loading.is_some()
    }

    /// Gives up on reaching the link's cursor, and on checking its fingerprint.
    pub fn cancel_loading(&mut self) {
        self.loading = None;
    }

    /// Simulates up to `max_steps` further steps of loading and returns whether loading is complete.
    ///
    /// Loading covers the variant's initial duration, one second past the last action, and the cursor.
    pub fn continue_loading(&mut self, max_steps: u64) -> bool {
        let Some(PendingLoad { cursor, now_us, expected_fingerprint, .. }) = self.loading else {
            return true;
        };
        let lookahead = MAX_LOOKAHEAD_STEPS.saturating_sub(self.len());
        let mut played = self.play_ahead(self.initial_span_end_us(&self.active), max_steps.min(lookahead));
        if played < max_steps {
            played += self.play_ahead(u64::MAX, cursor.saturating_sub(self.len()).min(max_steps - played));
        }
        if played == max_steps {
            return false;
        }
        self.loading = None;
        let last_us = self.run().actions().last().map_or(0, |scheduled| scheduled.time.at_us);
        if last_us > self.run().head().world.now_us() {
            self.events.push(SessionEvent::ActionNotReached { at_us: last_us, steps: self.len() });
        }
        self.active.seek_step(cursor);
        if let Some(now_us) = now_us {
            self.wait_before_next_step(now_us);
        }
        if expected_fingerprint
            .is_some_and(|expected_fingerprint| expected_fingerprint != self.end_fingerprint())
        {
            self.has_changed_behavior = true;
            self.events.push(SessionEvent::BehaviorChanged);
        }
        true
    }

    /// Queues a notification for each setting that has no effect. If the run spec has no cursor, also makes
    /// loading end after the boot steps instead of at step 0, where analyses start.
    pub fn prepare_for_display(&mut self) {
        for (_, pair) in overridden_settings(self.variant, &self.settings) {
            self.events.push(SessionEvent::OverriddenSetting(pair));
        }
        let boots = self.boot_steps();
        if let Some(loading) = self.loading.as_mut().filter(|loading| !loading.has_explicit_cursor) {
            loading.cursor = boots;
        }
    }

    /// Returns the number of boot steps at the start of the run.
    pub fn boot_steps(&self) -> u64 {
        self.run().config().nodes.len() as u64
    }

    /// Returns the virtual time up to which opening simulates, in microseconds.
    fn initial_span_end_us(&self, state: &BranchState) -> u64 {
        let last_action_us = state.run.actions().last().map_or(0, |scheduled| scheduled.time.at_us);
        INITIAL_DURATION_US.max(last_action_us.saturating_add(1_000_000))
    }

    /// Returns the fingerprint at the last step simulated when this run is opened at this cursor.
    fn end_fingerprint(&self) -> u64 {
        self.end_fingerprint_of(&self.active, self.link_cursor())
    }

    fn end_fingerprint_of(&self, state: &BranchState, cursor: u64) -> u64 {
        let (step, fingerprint) =
            state.initial_span_end(self.initial_span_end_us(state), MAX_LOOKAHEAD_STEPS);
        match cursor {
            cursor if cursor <= step => fingerprint,
            cursor if cursor == state.step() => state.cursor.world.fingerprint(),
            cursor => state.run.state_after(cursor).world.fingerprint(),
        }
    }

    /// Returns the fingerprint of this session's link without loading it. `run` must have the same execution,
    /// but may omit the monitors.
    pub fn link_fingerprint_from(&self, run: &Run) -> u64 {
        let end = run.state_at(self.initial_span_end_us(&self.active), MAX_LOOKAHEAD_STEPS).world;
        match self.link_cursor() {
            cursor if cursor <= end.steps() => end.fingerprint(),
            cursor => run.state_at(u64::MAX, cursor).world.fingerprint(),
        }
    }

    /// Returns whether the run behaves differently from when its link was created.
    pub fn has_changed_behavior(&self) -> bool {
        self.has_changed_behavior
    }

    /// Removes and returns the queued notifications.
    pub fn drain_events(&mut self) -> Vec<SessionEvent> {
        std::mem::take(&mut self.events)
    }

    /// Queues a notification.
    pub fn push_event(&mut self, event: SessionEvent) {
        self.events.push(event);
    }

    /// Returns an independent copy.
    pub fn fork(&self) -> Self {
        self.clone()
    }

    /// Returns the lab being run.
    pub fn lab(&self) -> &'static Lab {
        self.lab
    }

    /// Returns the variant being run.
    pub fn variant(&self) -> &'static dyn Variant {
        self.variant
    }

    /// Returns how the variant differs from an ordinary one.
    pub fn traits(&self) -> VariantTraits {
        self.variant.info().traits
    }

    /// Returns the schema of the variant's settings.
    pub fn schema(&self) -> &[Setting] {
        &self.schema
    }

    /// Returns the variants that menus offer, which include the run's own even if it is hidden.
    pub fn menu_variants(&self) -> impl Iterator<Item = &'static dyn Variant> {
        self.lab().menu_variants(Some(self.variant().info().id))
    }

    /// Returns the settings that menus offer, which include a hidden one if it differs from its default.
    pub fn menu_settings(&self) -> impl Iterator<Item = &Setting> {
        self.schema.iter().filter(|setting| {
            !self.lab().hidden_settings.contains(&setting.key)
                || self.settings().get(setting.key) != Some(setting.default_value())
        })
    }

    /// Returns the values of the run's settings.
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// Returns the random seed.
    pub fn seed(&self) -> u64 {
        self.seed
    }

    /// Returns the current branch's run.
    pub fn run(&self) -> &Run {
        &self.active.run
    }

    /// Returns the link to display in an address bar: the scenario's if one is set, and otherwise the run's.
    pub fn displayed_link(&self) -> String {
        self.scenario_link.clone().map_or_else(|| self.link(), |link| self.with_user_lesson(link))
    }

    fn with_user_lesson(&self, link: String) -> String {
        match &self.user_lesson {
            Some(text) => lesson_link::join(&link, text),
            None => link,
        }
    }

    /// Returns the text of the user's lesson that the link carries, if any.
    pub const fn user_lesson(&self) -> Option<&Arc<str>> {
        self.user_lesson.as_ref()
    }

    /// Sets or clears the lesson that the link carries.
    pub fn set_user_lesson(&mut self, text: Option<Arc<str>>) {
        self.user_lesson = text;
    }

    /// Sets or clears the link that [`Session::displayed_link`] returns in place of the run's.
    pub fn set_scenario_link(&mut self, link: Option<String>) {
        self.scenario_link = link;
    }

    /// Returns the second run of the side-by-side comparison, if any.
    pub fn comparison(&self) -> Option<&ComparisonSpec> {
        self.comparison.as_ref()
    }

    /// Sets or clears the side-by-side comparison.
    pub fn set_comparison(&mut self, comparison: Option<ComparisonSpec>) {
        self.comparison = comparison;
    }

    /// Returns the run spec with its cursor, clamped to the link limit, but without panels or fingerprint.
    pub fn spec_at_cursor(&self) -> RunSpec {
        RunSpec { cursor: Some(self.link_cursor()), ..self.spec_without_cursor() }
    }

    fn link_cursor(&self) -> u64 {
        self.loading.map_or_else(|| self.step().min(MAX_LINK_CURSOR), |loading| loading.cursor)
    }

    /// Returns the ids of the open panels.
    pub fn panels(&self) -> &[String] {
        &self.panels
    }

    /// Records the open panels. Keeps at most 16, and only ids made of lowercase letters, digits, `-` and
    /// `_`.
    pub fn set_panels(&mut self, panels: impl IntoIterator<Item = String>) {
        self.panels = panels.into_iter().filter(|panel| is_panel_id(panel)).take(MAX_PANELS).collect();
    }

    /// Returns whether verdicts are hidden because they would answer an open question.
    pub const fn hides_verdicts(&self) -> bool {
        self.hides_verdicts
    }

    /// Hides or shows verdicts. Properties are checked either way.
    pub const fn hide_verdicts(&mut self, hidden: bool) {
        self.hides_verdicts = hidden;
    }

    /// Returns what the current lesson step draws attention to.
    pub const fn focus(&self) -> &Focus {
        &self.focus
    }

    /// Replaces the focus. It affects pacing and the diagram, but not the run.
    pub fn set_focus(&mut self, focus: Focus) {
        self.focus = focus;
    }

    /// Returns the keys of the settings that the run spec gave, even if it gave their default values.
    pub fn given_keys(&self) -> &[String] {
        &self.given_keys
    }

    /// Returns a run spec that opens at the start of the run.
    pub fn spec_without_cursor(&self) -> RunSpec {
        RunSpec {
            seed: self.seed,
            settings: changed_settings(&self.schema, &self.settings),
            names: self.names.in_spec.clone(),
            manual: self.manual,
            actions: self.run().actions().to_vec(),
            ..RunSpec::new(self.lab.id, self.variant.info().id)
        }
    }

    /// Returns whether `spec`, which has no cursor, differs from the run at most in its actions.
    pub fn has_setup_of(&self, spec: &RunSpec) -> bool {
        RunSpec { actions: spec.actions.clone(), ..self.spec_without_cursor() } == *spec
    }

    /// Returns the world at the cursor.
    pub fn world(&self) -> &World {
        &self.active.cursor.world
    }

    /// Returns the world, properties and recorded history at the cursor.
    pub fn state(&self) -> &SimState {
        &self.active.cursor
    }

    /// Returns the run's statistics up to the cursor.
    pub fn stats(&self) -> &RunStats {
        &self.active.cursor.stats
    }

    /// Returns the number of steps before the cursor.
    pub fn step(&self) -> u64 {
        self.active.cursor.world.steps()
    }

    /// Returns the number of steps simulated so far, including those after the cursor.
    pub fn len(&self) -> u64 {
        self.run().len()
    }

    /// Returns whether no step has been simulated.
    pub fn is_empty(&self) -> bool {
        self.run().is_empty()
    }

    /// Returns the virtual time at the cursor.
    pub fn now_us(&self) -> u64 {
        self.active.now_us
    }

    /// Returns the latest virtual time reached.
    pub fn end_us(&self) -> u64 {
        self.active.end_us()
    }

    /// Returns whether no events remain after the last simulated step.
    pub fn is_over(&self) -> bool {
        !self.run().has_next()
    }

    /// Returns the properties, with their status at the last simulated step.
    pub fn properties(&self) -> &[Property] {
        &self.run().head().properties
    }

    /// Returns the cursor's step and time.
    pub fn cursor_position(&self) -> CursorPosition {
        self.active.position()
    }

    /// Returns the position just after a simulated step.
    pub fn position_after(&self, step: u64) -> CursorPosition {
        let entry = (step as usize).checked_sub(1).and_then(|index| self.run().index().get(index));
        CursorPosition { step, now_us: entry.map_or(0, |entry| entry.at_us) }
    }

    /// Moves the cursor to `position`, simulating at most `max_steps` new steps. Returns `false` if that
    /// limit stopped it.
    pub fn go_to(&mut self, position: CursorPosition, max_steps: u64) -> bool {
        let missing = position.step.saturating_sub(self.len());
        self.play_ahead(u64::MAX, missing.min(max_steps));
        self.seek_step(position.step);
        let has_arrived = self.step() == position.step;
        if has_arrived {
            self.active.set_position(position);
        }
        has_arrived || missing <= max_steps
    }

    /// Discards the steps after the cursor. Later actions are kept, so simulating again reproduces the same
    /// steps.
    pub fn discard_future(&mut self) {
        self.loading = None;
        self.active.rewind(self.step());
    }

    /// Simulates the span that opening a run covers, without moving the cursor.
    pub fn play_initial_span(&mut self) {
        self.play_ahead(
            self.initial_span_end_us(&self.active),
            MAX_LOOKAHEAD_STEPS.saturating_sub(self.len()),
        );
    }

    /// Moves the cursor to just after `step`. Step 0 is the start.
    pub fn seek_step(&mut self, step: u64) {
        self.loading = None;
        self.active.seek_step(step);
    }

    /// Moves the cursor past all steps up to `at_us`, clamped to the simulated range.
    pub fn seek_time(&mut self, at_us: u64) {
        self.loading = None;
        self.active.seek_time(at_us);
    }

    /// Moves the cursor to `at_us`, simulating at most `max_steps` new steps. Returns whether that time was
    /// reached.
    pub fn advance(&mut self, at_us: u64, max_steps: u64) -> bool {
        self.loading = None;
        let played =
            if at_us > self.run().head().world.now_us() { self.play_ahead(at_us, max_steps) } else { 0 };
        let target_us = if played == max_steps { self.run().head().world.now_us() } else { at_us };
        self.active.move_to(target_us);
        target_us == at_us
    }

    /// Moves forward one step. Returns whether there was one.
    pub fn step_forward(&mut self) -> bool {
        let next = self.step() + 1;
        if next > self.len() && self.play_ahead(u64::MAX, 1) == 0 {
            return false;
        }
        self.seek_step(next);
        true
    }

    /// Moves back one step. Returns whether there was one.
    pub fn step_back(&mut self) -> bool {
        match self.step() {
            0 => {
                self.seek_time(0);
                false
            }
            step => {
                self.seek_step(step - 1);
                true
            }
        }
    }

    /// Simulates at most `max_steps` new steps up to `until_us` without moving the cursor. Returns the number
    /// simulated.
    pub fn play_ahead(&mut self, until_us: u64, max_steps: u64) -> u64 {
        self.active.play_ahead(self.variant, until_us, max_steps)
    }

    /// Returns the epochs simulated so far, in time order.
    pub fn epochs(&self) -> &[EpochSpan] {
        &self.active.epochs
    }

    /// Returns the event log rows for steps `first..=last`.
    pub fn rows(&self, first: u64, last: u64, lang: Lang) -> Vec<EventRow> {
        let mut rows = Vec::new();
        self.run().replay(first, last, |_, step| rows.push(self.row(step, lang)));
        rows
    }

    /// Returns the event log row for `step`.
    pub fn row(&self, step: &Step, lang: Lang) -> EventRow {
        EventRow {
            step: step.number,
            at_us: step.at_us,
            node: step.node,
            kind: step.kind,
            description: self.describe_step(step, lang),
        }
    }

    /// Describes a step as a sentence without its subject. Nodes are called by their names.
    pub fn describe_step(&self, step: &Step, lang: Lang) -> String {
        self.describe_step_in(step, self.wording(lang))
    }

    pub(crate) fn describe_step_in(&self, step: &Step, wording: Wording<'_>) -> String {
        if step.notes.is_empty() {
            return self.describe_trigger(step, wording);
        }
        let notes = self.describe_notes(step, wording);
        if matches!(step.kind, StepKind::Deliver | StepKind::Durable) {
            return notes;
        }
        fill!(strings::EVENT_WITH_NOTES, wording.lang, event = self.describe_trigger(step, wording), notes)
    }

    pub(crate) fn describe_notes(&self, step: &Step, wording: Wording<'_>) -> String {
        let notes = step.notes.iter().map(|note| self.variant.describe_note(note, wording));
        Vec::from_iter(notes).join(strings::CLAUSE_SEPARATOR.get(wording.lang))
    }

    fn describe_trigger(&self, step: &Step, wording: Wording<'_>) -> String {
        let (lang, from) = (wording.lang, step.from.map(|id| id.to_string()).unwrap_or_default());
        if let Some(action) = &step.action
            && !matches!(step.kind, StepKind::Timer | StepKind::Deliver)
            && !matches!((step.kind, &step.body), (StepKind::Command, Some(_)))
        {
            return i18n::describe_action(action, wording);
        }
        let message = |body| self.variant.describe_message(body, true, wording);
        let command = |body| self.variant.describe_command(body, wording);
        match (step.kind, &step.body) {
            (StepKind::Deliver, Some(body)) => {
                fill!(strings::EVENT_DELIVER, wording, from; message = message(body))
            }
            (StepKind::Lost, Some(body)) => {
                fill!(strings::EVENT_LOST, wording, from; message = message(body))
            }
            (StepKind::Command, Some(body)) => fill!(strings::EVENT_COMMAND, lang, command = command(body)),
            (StepKind::Reply, Some(body)) => fill!(strings::EVENT_REPLY, lang, reply = command(body)),
            (StepKind::Timer, _) => {
                let timer = self.lab.timer_label(step.timer.unwrap_or_default(), lang);
                fill!(strings::EVENT_TIMER, wording, timer)
            }
            (kind, _) => i18n::step_kind_label(kind).get(lang).to_owned(),
        }
    }

    /// Returns a node's state at the cursor and the changes made by its latest step.
    pub fn inspect(&self, id: NodeId) -> Option<NodeInspection> {
        let world = self.world();
        let node = world.node(id)?;
        let current_state = self.variant.state(node);
        let index = self
            .run()
            .index()
            .range(0..self.step() as usize)
            .iter()
            .rposition(|entry| entry.node() == Some(id));
        let changed_at_step = index.map_or(0, |index| index as u64 + 1);
        let before = self.run().state_after(changed_at_step.saturating_sub(1));
        let previous_state = before.world.node(id).map(|node| self.variant.state(node)).unwrap_or_default();
        let fields = current_state
            .into_iter()
            .map(|(key, value)| {
                let previous = previous_state
                    .get(&key)
                    .filter(|&previous| changed_at_step > 0 && *previous != value)
                    .cloned();
                StateField { label: self.lab.field_label(&key).to_owned(), key, value, previous }
            })
            .collect();
        Some(NodeInspection { node: id, changed_at_step, fields })
    }
}

/// One row of the event log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EventRow {
    /// The step number, from 1.
    pub step: u64,
    /// The step's virtual time, in microseconds.
    pub at_us: u64,
    /// The node at which the step occurred.
    pub node: Option<NodeId>,
    /// The kind of step.
    pub kind: StepKind,
    /// A description of the step, without its subject.
    pub description: String,
}

/// A node's state and its latest changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeInspection {
    /// The inspected node.
    pub node: NodeId,
    /// The node's latest step, or 0 before its first.
    pub changed_at_step: u64,
    /// The state fields, in the order that the lab defines.
    pub fields: Vec<StateField>,
}

/// A field of a node's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateField {
    /// The key used in traces.
    pub key: String,
    /// The display label, spelled as in the paper.
    pub label: String,
    /// The current value.
    pub value: Value,
    /// The value before the node's latest step, if different.
    pub previous: Option<Value>,
}
