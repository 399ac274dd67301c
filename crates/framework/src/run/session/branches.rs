//! Branches and undo history.
//!
//! An action forks a new branch if the current one has later actions, or if it has steps after the cursor and
//! is either the original run or named. The old branch is left unchanged. Otherwise the action extends the
//! current branch and later steps are simulated again, so ten consecutive actions create one branch rather
//! than ten.
//!
//! Actions, forks and deletions share one undo stack across branches. The point at which two
//! branches diverge is computed from their actions and never stored.
//!
//! Branches share the snapshots from before their fork. A session keeps at most 32 branches, and evicts the oldest
//! unnamed one first.

mod rewrite;

use std::sync::Arc;

use faultscope_lab::cursor::CursorPosition;
use faultscope_lab::i18n::{self, Lang, Wording};
use faultscope_lab::liveness_timeout_us;
use faultscope_lab::obligation::stalled_since_us;
use faultscope_lab::units::format_scaled;
use faultscope_sim::{
    Action, MonitorStatus, Property, PropertyKind, Run, RunSpec, ScheduledAction, StepKind,
};
pub use rewrite::SavedBranch;

use super::branch_state::BranchState;
use super::random_faults::RandomFaults;
use super::{
    EventRow, MAX_LINK_CURSOR, MAX_LOOKAHEAD_STEPS, OpenError, Session, SessionEvent, validate_action,
};
use crate::strings;

/// The maximum number of branches in a session.
pub const MAX_BRANCHES: usize = 32;
/// The maximum length of a branch name, in characters. Longer names are truncated.
pub const MAX_BRANCH_NAME_CHARS: usize = 60;
const MAX_UNDO_DEPTH: usize = 1_000;

/// A branch's id within its session. The original run is 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct BranchId(pub u32);

/// A summary of a branch, for display in a list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BranchInfo {
    /// The branch's id.
    pub id: BranchId,
    /// The user-assigned name.
    pub name: Option<String>,
    /// The branch from which this one forked. `None` for the root.
    pub parent: Option<BranchId>,
    /// The last step shared with the parent.
    pub fork_step: u64,
    /// The time of divergence from the parent, in microseconds.
    pub fork_us: u64,
    /// The first action that the parent does not have.
    pub cause: Option<ScheduledAction>,
    /// The number of steps simulated.
    pub end_step: u64,
    /// The latest virtual time reached.
    pub end_us: u64,
    /// The step at the branch's cursor.
    pub step: u64,
    /// The virtual time at the branch's cursor.
    pub now_us: u64,
    /// Whether this is the current branch.
    pub is_current: bool,
}

impl BranchInfo {
    /// Returns the branch's name, or else a description of how it diverged from its parent.
    pub fn title(&self, wording: Wording<'_>) -> String {
        let lang = wording.lang;
        if let Some(name) = &self.name {
            return name.clone();
        }
        let time = format!("{} ms", format_scaled(self.fork_us, 3));
        match (&self.cause, self.parent) {
            (Some(cause), _) => {
                let description = i18n::describe_action_with_node(&cause.action, wording);
                strings::BRANCH_ACTION.fill(lang, &[("what", &description), ("time", &time)])
            }
            (None, None) if self.id == BranchId(0) => strings::BRANCH_ORIGINAL.get(lang).to_owned(),
            (None, None) => strings::BRANCH_NUMBERED.fill(lang, &[("number", &self.id.0.to_string())]),
            (None, Some(_)) => strings::BRANCH_UNDISTURBED.fill(lang, &[("time", &time)]),
        }
    }
}

/// A comparison of two branches.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BranchComparison {
    /// The last step that both share.
    pub fork_step: u64,
    /// The time of divergence, in microseconds.
    pub fork_us: u64,
    /// The latest time simulated in both branches. Counts and verdicts are taken at this time.
    pub until_us: u64,
    /// The first branch, then the second.
    pub sides: [ComparedBranch; 2],
}

/// One branch's results in a comparison.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ComparedBranch {
    /// The branch that these results describe.
    pub branch: BranchId,
    /// The first step that the other branch does not share, if any.
    pub first_step: Option<u64>,
    /// The number of messages delivered.
    pub messages: u64,
    /// The number of messages lost.
    pub lost: u64,
    /// The number of replies to commands.
    pub replies: u64,
    /// The id, kind and status of each property.
    pub verdicts: Vec<(&'static str, PropertyKind, MonitorStatus)>,
}

/// A session's branches and undo history.
#[derive(Clone)]
pub(super) struct BranchTree {
    /// The branches, in creation order.
    branches: Vec<Branch>,
    current: BranchId,
    next_id: u32,
    undo: Vec<Edit>,
    redo: Vec<Edit>,
}

#[derive(Clone)]
struct Branch {
    id: BranchId,
    parent: Option<BranchId>,
    name: Option<String>,
    /// The branch's state while it is inactive. The session holds that of the current branch.
    inactive: Option<Box<BranchState>>,
}

/// An entry in the undo or redo stack.
#[derive(Clone)]
enum Edit {
    /// An action that extended a branch, with the version to restore.
    Extended { branch: BranchId, other: BranchVersion },
    /// A change of the variant, a setting or the seed. Holds the session on its other side, with the further history.
    Reopened(Arc<Session>),
    /// An action that forked. Holds the new branch while the action is undone.
    Forked { from: BranchId, position: CursorPosition, branch: BranchId, detached: Option<DetachedBranch> },
    /// A deletion. Holds the deleted branch until undone, and every branch's previous parent.
    Deleted {
        branch: BranchId,
        detached: Option<DetachedBranch>,
        was_current: bool,
        parents: Vec<(BranchId, Option<BranchId>)>,
    },
}

impl Edit {
    fn affects(&self, id: BranchId) -> bool {
        match self {
            Self::Extended { branch, .. } | Self::Deleted { branch, .. } => *branch == id,
            Self::Forked { from, branch, .. } => *from == id || *branch == id,
            Self::Reopened(_) => false,
        }
    }
}

/// A version of a branch without its steps, which can be replayed from the actions.
#[derive(Clone)]
struct BranchVersion {
    actions: Vec<ScheduledAction>,
    position: CursorPosition,
    end_us: u64,
    len: u64,
}

impl BranchVersion {
    fn capture(state: &BranchState) -> Self {
        Self {
            actions: state.run.actions().to_vec(),
            position: state.position(),
            end_us: state.end_us(),
            len: state.run.len(),
        }
    }
}

/// A branch that was removed from the tree and can be restored.
#[derive(Clone)]
struct DetachedBranch {
    index: usize,
    branch: Branch,
    version: BranchVersion,
}

impl BranchTree {
    pub(super) fn new() -> Self {
        let opened = Branch { id: BranchId(0), parent: None, name: None, inactive: None };
        Self { branches: vec![opened], current: BranchId(0), next_id: 1, undo: Vec::new(), redo: Vec::new() }
    }

    fn get(&self, id: BranchId) -> Option<&Branch> {
        self.branches.iter().find(|branch| branch.id == id)
    }

    fn get_mut(&mut self, id: BranchId) -> Option<&mut Branch> {
        self.branches.iter_mut().find(|branch| branch.id == id)
    }

    fn record_edit(&mut self, edit: Edit) {
        self.redo.clear();
        self.undo.push(edit);
        if self.undo.len() > MAX_UNDO_DEPTH {
            self.undo.remove(0);
        }
    }

    fn remove_edits_for(&mut self, id: BranchId) {
        self.undo.retain(|edit| !edit.affects(id));
        self.redo.retain(|edit| !edit.affects(id));
    }

    /// Reassigns the children of a removed branch to its parent, or else to the first branch.
    fn reparent_children(&mut self, removed: BranchId, parent: Option<BranchId>) {
        let first = self.branches.first().map(|branch| branch.id);
        for branch in self.branches.iter_mut().filter(|branch| branch.parent == Some(removed)) {
            branch.parent = parent.or(first).filter(|&parent| parent != branch.id);
        }
    }
}

impl Session {
    /// Applies an action at the cursor, forking if it would overwrite existing history. [`Session::undo`]
    /// reverts it.
    ///
    /// # Errors
    /// Returns [`OpenError`] if the action names an unknown node or an invalid command.
    pub fn apply_action(&mut self, action: Action) -> Result<(), OpenError> {
        self.apply_actions(&[action])
    }

    /// Applies actions at the cursor, in order, as one undo entry. An action may name a node that an earlier one
    /// added.
    ///
    /// # Errors
    /// Returns [`OpenError`] if any action names an unknown node or an invalid command. None is then applied.
    pub fn apply_actions(&mut self, actions: &[Action]) -> Result<(), OpenError> {
        self.apply_actions_until(actions, self.end_us())
    }

    /// Like [`Self::apply_actions`], but simulates the new future only up to `end_us`, and not as far as the old one had been.
    ///
    /// # Errors
    /// See [`Self::apply_actions`].
    pub fn apply_actions_until(&mut self, actions: &[Action], end_us: u64) -> Result<(), OpenError> {
        let mut edit = None;
        let result = actions.iter().try_for_each(|action| {
            validate_action(self.world().config(), action, |id| self.world().node(id).is_some())?;
            let position = self.active.position();
            edit.get_or_insert_with(|| self.begin_edit());
            self.write_action(position, end_us, action.clone());
            Ok(())
        });
        if let Some(edit) = edit {
            self.tree.record_edit(edit);
            if result.is_err() {
                self.undo();
                self.tree.redo.clear();
            }
            self.evict_excess_branches();
        }
        result
    }

    /// Applies actions at the cursor as part of the latest undo entry, which must be that of the branch's latest actions.
    ///
    /// # Errors
    /// Returns [`OpenError`] at the first action that names an unknown node or an invalid command.
    pub fn extend_edit(&mut self, actions: &[Action]) -> Result<(), OpenError> {
        for action in actions {
            validate_action(self.world().config(), action, |id| self.world().node(id).is_some())?;
            self.write_action(self.active.position(), self.active.end_us(), action.clone());
        }
        Ok(())
    }

    /// Generates the actions of random faults from the cursor onwards, in time order.
    pub fn random_fault_actions(&self, faults: &RandomFaults) -> Vec<ScheduledAction> {
        faults.actions(self.variant, &self.settings, self.run().config(), self.now_us())
    }

    /// Schedules actions after the cursor, such as [`Self::random_fault_actions`], and returns their number. They are
    /// ordinary actions in the run spec and form one undo entry.
    pub fn schedule_actions(&mut self, actions: Vec<ScheduledAction>) -> usize {
        let count = actions.len();
        if count > 0 {
            let until_us = actions.last().map_or(0, |last| last.time.at_us);
            let edit = self.begin_edit();
            let (position, end_us) = (self.active.position(), self.active.end_us());
            self.active.truncate(position.step);
            self.active.run.schedule_actions(actions);
            self.play_ahead(end_us.max(until_us.saturating_add(1)), MAX_LOOKAHEAD_STEPS);
            self.active.set_position(position);
            self.tree.record_edit(edit);
            self.evict_excess_branches();
        }
        count
    }

    /// Forks if necessary and returns the undo entry for the action about to be applied.
    fn begin_edit(&mut self) -> Edit {
        self.loading = None;
        let before = BranchVersion::capture(&self.active);
        if self.action_would_fork() {
            let from = self.tree.current;
            Edit::Forked { from, position: before.position, branch: self.fork_here(), detached: None }
        } else {
            Edit::Extended { branch: self.tree.current, other: before }
        }
    }

    /// Switches to the branch with exactly these actions. If none exists, creates one when `keep_current` is set
    /// and otherwise overwrites the current branch. In both of those cases the cursor moves to the start.
    pub fn switch_to_actions(&mut self, actions: &[ScheduledAction], keep_current: bool) {
        self.loading = None;
        let has_actions = |branch: &&Branch| self.branch_state(branch).run.actions() == actions;
        if let Some(id) = self.tree.branches.iter().find(has_actions).map(|branch| branch.id) {
            self.activate(id);
            return;
        }
        let state = self.active.with_actions(actions.to_vec());
        if !keep_current {
            self.active = state;
            return;
        }
        self.activate_new(state);
        self.evict_excess_branches();
    }

    /// Returns whether an action at the cursor would fork a new branch.
    pub fn action_would_fork(&self) -> bool {
        let has_later_actions = self.active.cursor.actions_applied() < self.run().actions().len();
        let has_later_steps = self.step() < self.len();
        has_later_actions || (has_later_steps && self.is_protected())
    }

    /// Returns whether the current branch must not be overwritten: it is the original run or has a name.
    fn is_protected(&self) -> bool {
        self.tree.get(self.tree.current).is_none_or(|it| it.parent.is_none() || it.name.is_some())
    }

    /// Switches to a new branch that shares the current one's history up to the cursor.
    fn fork_here(&mut self) -> BranchId {
        let position = self.active.position();
        let mut forked = self.active.with_run(self.run().fork(position.step));
        forked.set_position(position);
        self.activate_new(forked)
    }

    /// Adds a child of the current branch and switches to it.
    fn activate_new(&mut self, state: BranchState) -> BranchId {
        let (id, parent) = (BranchId(self.tree.next_id), Some(self.tree.current));
        self.tree.next_id += 1;
        self.tree.branches.push(Branch { id, parent, name: None, inactive: Some(Box::new(state)) });
        self.activate(id);
        id
    }

    /// Truncates the run at `position`, applies the action and simulates up to `until_us` again.
    fn write_action(&mut self, position: CursorPosition, until_us: u64, action: Action) {
        self.active.truncate(position.step);
        self.active.run.apply_action(position.now_us, action);
        // One action may take several steps.
        while self.run().has_pending_action() && self.play_ahead(position.now_us, 1) > 0 {}
        let step = self.len();
        self.play_ahead(until_us.max(position.now_us + 1), MAX_LOOKAHEAD_STEPS);
        self.active.seek_step(step);
    }

    /// Evicts the oldest branches above the limit, unnamed ones first, but never the root or the current
    /// branch.
    fn evict_excess_branches(&mut self) {
        while self.tree.branches.len() > MAX_BRANCHES {
            let current = self.tree.current;
            let mut others = self.tree.branches[1..].iter().filter(|branch| branch.id != current);
            let oldest = others.clone().find(|branch| branch.name.is_none()).or_else(|| others.next());
            let Some(id) = oldest.map(|branch| branch.id) else { return };
            if let Some(info) = self.branch(id) {
                let title = i18n::LocalizedString::from_fn(&|lang| info.title(self.wording(lang)));
                self.events.push(SessionEvent::BranchDropped(Box::new(info), title));
            }
            self.detach(id);
            self.tree.remove_edits_for(id);
        }
    }

    /// Undoes the last action, fork or deletion. Returns whether there was one.
    pub fn undo(&mut self) -> bool {
        self.loading = None;
        let Some(edit) = self.tree.undo.pop() else { return false };
        let redo = match edit {
            Edit::Extended { branch, other } => self.swap_version(branch, other),
            Edit::Reopened(other) => self.swap_session(other),
            Edit::Forked { from, position, branch, .. } => {
                self.activate(from);
                self.active.set_position(position);
                Edit::Forked { from, position, branch, detached: self.detach(branch) }
            }
            Edit::Deleted { branch, detached, was_current, parents } => {
                detached.into_iter().for_each(|detached| self.reattach(detached));
                for (id, parent) in &parents {
                    if let Some(branch) = self.tree.get_mut(*id) {
                        branch.parent = *parent;
                    }
                }
                if was_current {
                    self.activate(branch);
                }
                Edit::Deleted { branch, detached: None, was_current, parents }
            }
        };
        self.tree.redo.push(redo);
        true
    }

    /// Redoes the last undone edit. Returns whether there was one.
    pub fn redo(&mut self) -> bool {
        self.loading = None;
        let Some(edit) = self.tree.redo.pop() else { return false };
        let undo = match edit {
            Edit::Extended { branch, other } => self.swap_version(branch, other),
            Edit::Reopened(other) => self.swap_session(other),
            Edit::Forked { from, position, branch, detached } => {
                detached.into_iter().for_each(|detached| self.reattach(detached));
                self.activate(branch);
                Edit::Forked { from, position, branch, detached: None }
            }
            Edit::Deleted { branch, parents, was_current, .. } => {
                Edit::Deleted { branch, detached: self.detach(branch), was_current, parents }
            }
        };
        self.tree.undo.push(undo);
        true
    }

    /// Returns whether there is an edit to undo.
    pub fn can_undo(&self) -> bool {
        !self.tree.undo.is_empty()
    }

    /// Returns whether there is an edit to redo.
    pub fn can_redo(&self) -> bool {
        !self.tree.redo.is_empty()
    }

    /// Restores a version of `branch` and returns the inverse edit.
    fn swap_version(&mut self, branch: BranchId, other: BranchVersion) -> Edit {
        self.activate(branch);
        let present = BranchVersion::capture(&self.active);
        self.active = self.replay_version(&other);
        Edit::Extended { branch, other: present }
    }

    /// Replays `version`, reusing the prefix that it shares with the current branch.
    fn replay_version(&self, version: &BranchVersion) -> BranchState {
        let mut state = self.active.with_actions(version.actions.clone());
        let max_steps = version.len.saturating_sub(state.run.len());
        state.play_ahead(self.variant, version.end_us, max_steps);
        state.set_position(version.position);
        state
    }

    /// Returns all branches in creation order.
    pub fn branches(&self) -> Vec<BranchInfo> {
        self.tree.branches.iter().map(|branch| self.info(branch)).collect()
    }

    /// Returns the summary of branch `id`, if it exists.
    pub fn branch(&self, id: BranchId) -> Option<BranchInfo> {
        self.tree.get(id).map(|branch| self.info(branch))
    }

    /// Returns the id of the current branch.
    pub fn current_branch(&self) -> BranchId {
        self.tree.current
    }

    fn info(&self, branch: &Branch) -> BranchInfo {
        let state = self.branch_state(branch);
        let parent = branch.parent.and_then(|parent| self.tree.get(parent));
        let divergence = parent.map(|parent| Divergence::between(&self.branch_state(parent).run, &state.run));
        let (fork_step, fork_us, cause) = divergence
            .map_or((0, 0, None), |divergence| (divergence.step, divergence.at_us, divergence.second_action));
        BranchInfo {
            id: branch.id,
            name: branch.name.clone(),
            parent: branch.parent,
            fork_step,
            fork_us,
            cause,
            end_step: state.run.len(),
            end_us: state.end_us(),
            step: state.step(),
            now_us: state.now_us,
            is_current: branch.id == self.tree.current,
        }
    }

    fn branch_state<'a>(&'a self, branch: &'a Branch) -> &'a BranchState {
        branch.inactive.as_deref().unwrap_or(&self.active)
    }

    /// Switches to a branch and restores its cursor. Returns whether the branch exists.
    pub fn switch(&mut self, id: BranchId) -> bool {
        self.loading = None;
        self.activate(id)
    }

    fn activate(&mut self, id: BranchId) -> bool {
        if id == self.tree.current {
            return true;
        }
        let Some(state) = self.tree.get_mut(id).and_then(|branch| branch.inactive.take()) else {
            return false;
        };
        let before = std::mem::replace(&mut self.active, *state);
        if let Some(branch) = self.tree.get_mut(self.tree.current) {
            branch.inactive = Some(Box::new(before));
        }
        self.tree.current = id;
        true
    }

    /// Names a branch, or clears its name if `name` is empty. Returns whether the branch exists.
    pub fn rename(&mut self, id: BranchId, name: &str) -> bool {
        let Some(branch) = self.tree.get_mut(id) else { return false };
        let words: Vec<&str> = name.split(|ch: char| ch.is_whitespace() || ch.is_control()).collect();
        let words: Vec<&str> = words.into_iter().filter(|word| !word.is_empty()).collect();
        let name: String = words.join(" ").chars().take(MAX_BRANCH_NAME_CHARS).collect();
        branch.name = Some(name).filter(|name| !name.is_empty());
        true
    }

    /// Deletes a branch unless it is the only one, and returns whether it did. Deleting the current branch
    /// switches to its parent. [`Session::undo`] restores it.
    pub fn delete(&mut self, id: BranchId) -> bool {
        self.loading = None;
        let was_current = id == self.tree.current;
        let parents = self.tree.branches.iter().map(|branch| (branch.id, branch.parent)).collect();
        let Some(detached) = self.detach(id) else { return false };
        self.tree.record_edit(Edit::Deleted { branch: id, detached: Some(detached), was_current, parents });
        true
    }

    /// Removes a branch from the tree unless it is the only one.
    fn detach(&mut self, id: BranchId) -> Option<DetachedBranch> {
        let index = self.tree.branches.iter().position(|branch| branch.id == id)?;
        if id == self.tree.current {
            let other = |branch: &&Branch| branch.id != id;
            let parent = self.tree.branches[index].parent.filter(|&parent| self.tree.get(parent).is_some());
            let next = parent.or_else(|| self.tree.branches.iter().find(other).map(|branch| branch.id))?;
            self.activate(next);
        }
        let branch = self.tree.branches.remove(index);
        self.tree.reparent_children(id, branch.parent);
        let version = BranchVersion::capture(branch.inactive.as_deref()?);
        Some(DetachedBranch { index, branch: Branch { inactive: None, ..branch }, version })
    }

    fn reattach(&mut self, detached: DetachedBranch) {
        let state = self.replay_version(&detached.version);
        let index = detached.index.min(self.tree.branches.len());
        self.tree.branches.insert(index, Branch { inactive: Some(Box::new(state)), ..detached.branch });
    }

    /// Returns a branch's run spec, including its cursor, if the branch exists.
    pub fn branch_spec(&self, id: BranchId) -> Option<RunSpec> {
        let branch = self.tree.get(id)?;
        let Some(state) = branch.inactive.as_deref() else { return Some(self.spec()) };
        let step = state.step().min(MAX_LINK_CURSOR);
        let run = RunSpec {
            actions: state.run.actions().to_vec(),
            cursor: Some(step),
            panels: self.panels.clone(),
            ..self.spec_without_cursor()
        };
        Some(RunSpec { fingerprint: Some(self.end_fingerprint_of(state, step)), ..run })
    }

    /// Compares two branches at the latest time simulated in both. Returns `None` if either does not exist.
    pub fn compare(&self, first: BranchId, second: BranchId) -> Option<BranchComparison> {
        let states = [self.branch_state(self.tree.get(first)?), self.branch_state(self.tree.get(second)?)];
        let divergence = Divergence::between(&states[0].run, &states[1].run);
        let until_us = states[0].end_us().min(states[1].end_us());
        let timeout_us = liveness_timeout_us(self.variant(), self.settings());
        let side = |branch, run: &Run| {
            let last = run.steps_until(until_us);
            let entries = run.index().range(0..last as usize);
            let count = |kind| entries.iter().filter(|entry| entry.kind == kind).count() as u64;
            let has_diverged = divergence.actions_differ && divergence.step < run.len();
            let state = run.state_after(last);
            let status = |property: &Property| match property.status {
                MonitorStatus::Satisfied { .. }
                    if stalled_since_us(property, &state.world, until_us, timeout_us).is_some() =>
                {
                    MonitorStatus::Undecided
                }
                _ => property.status.clone(),
            };
            ComparedBranch {
                branch,
                first_step: has_diverged.then_some(divergence.step + 1),
                messages: count(StepKind::Deliver),
                lost: count(StepKind::Lost),
                replies: count(StepKind::Reply),
                verdicts: state.properties.iter().map(|it| (it.id, it.kind, status(it))).collect(),
            }
        };
        Some(BranchComparison {
            fork_step: divergence.step,
            fork_us: divergence.at_us,
            until_us,
            sides: [side(first, &states[0].run), side(second, &states[1].run)],
        })
    }

    /// Returns the event log row for a step of any branch.
    pub fn branch_row(&self, id: BranchId, step: u64, lang: Lang) -> Option<EventRow> {
        let run = &self.branch_state(self.tree.get(id)?).run;
        let mut row = None;
        run.replay(step, step, |_, step| row = Some(self.row(step, lang)));
        row
    }
}

/// The point at which two runs with the same config diverge.
struct Divergence {
    /// The last step that both share.
    step: u64,
    at_us: u64,
    /// The second run's first differing action.
    second_action: Option<ScheduledAction>,
    /// Whether the runs' actions differ at all.
    actions_differ: bool,
}

impl Divergence {
    fn between(first: &Run, second: &Run) -> Self {
        let pairs = first.actions().iter().zip(second.actions());
        let shared = pairs.take_while(|(left, right)| left == right).count();
        let [left, right] = [first, second].map(|run| run.actions().get(shared));
        let step = first.common_prefix_len(second.actions()).min(second.common_prefix_len(first.actions()));
        let times_us = [left, right].into_iter().flatten().map(|scheduled| scheduled.time.at_us);
        let ends = [first, second].map(|run| run.head().world.now_us());
        Self {
            step,
            at_us: times_us.min().unwrap_or(ends[0].min(ends[1])),
            second_action: right.cloned(),
            actions_differ: left.is_some() || right.is_some(),
        }
    }
}
