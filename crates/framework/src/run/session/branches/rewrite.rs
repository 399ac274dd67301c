//! Editing a run's action list, and saving and restoring branches when a run is reopened.

use std::sync::Arc;

use faultscope_core::collections::sort_by_key;
use faultscope_lab::config_builder::at;
use faultscope_lab::cursor::CursorPosition;
use faultscope_sim::{Action, RunSpec, ScheduledAction};

use super::super::{
    INITIAL_DURATION_US, MAX_LOOKAHEAD_STEPS, NodeRoles, OpenError, Session, validate_actions,
};
use super::{Branch, BranchId, BranchVersion, Edit, MAX_BRANCHES};

/// The maximum number of steps simulated per restored branch, to keep the page responsive.
const MAX_RESTORED_STEPS: u64 = 10_000;

/// The number of changes of the variant, settings or seed that can be undone. Each keeps a whole run in memory.
const MAX_REOPENINGS: usize = 12;

/// An inactive branch in a form that can be stored.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavedBranch {
    /// The user-assigned name.
    pub name: Option<String>,
    /// The branch's run spec, including its cursor.
    pub run: RunSpec,
}

impl Session {
    /// Returns the run's actions followed by further ones, each at a time in microseconds, for [`Session::rewrite`].
    pub fn actions_with(&self, added: &[(u64, Action)]) -> Vec<ScheduledAction> {
        let added = added.iter().map(|(at_us, action)| at(*at_us, action.clone()));
        self.run().actions().iter().cloned().chain(added).collect()
    }

    /// Replaces the run's actions, given in any order, and simulates up to the previous end. The original run
    /// and named branches are forked instead of overwritten. The change is one undo entry.
    ///
    /// # Errors
    /// Returns [`OpenError`] if an action names a node that does not exist at that time, or an invalid
    /// command.
    pub fn rewrite(&mut self, mut actions: Vec<ScheduledAction>) -> Result<(), OpenError> {
        sort_by_key(&mut actions, |scheduled| scheduled.time);
        validate_actions(self.run().config(), &actions)?;
        if actions == self.run().actions() {
            return Ok(());
        }
        self.loading = None;
        let (position, end_us) = (self.active.position(), self.active.end_us());
        let last_us = actions.last().map_or(0, |last| last.time.at_us);
        let state = self.active.with_actions(actions);
        let edit = if self.is_protected() {
            let from = self.tree.current;
            Edit::Forked { from, position, branch: self.activate_new(state), detached: None }
        } else {
            let other = BranchVersion::capture(&self.active);
            self.active = state;
            Edit::Extended { branch: self.tree.current, other }
        };
        self.play_ahead(end_us.max(last_us.saturating_add(1)), MAX_LOOKAHEAD_STEPS);
        self.active.seek_time(position.now_us);
        self.tree.record_edit(edit);
        self.evict_excess_branches();
        Ok(())
    }

    /// Lets [`Session::undo`] return to `previous`, which this run continues, or repeats under another variant, setting or seed. If
    /// the change `is_continued`, as while a slider is dragged, it is one edit with that which led to `previous`.
    pub fn inherit_undo(&mut self, previous: &Self, is_continued: bool) {
        self.tree.undo = match &previous.tree.undo[..] {
            [edit @ Edit::Reopened(_)] if is_continued => vec![edit.clone()],
            _ => {
                let mut previous = previous.fork();
                previous.tree.redo.clear();
                previous.limit_reopenings(MAX_REOPENINGS - 1);
                vec![Edit::Reopened(Arc::new(previous))]
            }
        };
    }

    /// Returns the session before the latest edit, if that changed the variant, a setting or the seed.
    pub fn before_reopening(&self) -> Option<&Self> {
        match self.tree.undo.last()? {
            Edit::Reopened(previous) => Some(previous),
            _ => None,
        }
    }

    fn limit_reopenings(&mut self, count: usize) {
        match self.tree.undo.first_mut() {
            Some(Edit::Reopened(earlier)) if count > 0 => Arc::make_mut(earlier).limit_reopenings(count - 1),
            Some(Edit::Reopened(_)) => drop(self.tree.undo.remove(0)),
            _ => {}
        }
    }

    /// Becomes `other`, but keeps what the page shows around the run. Returns the inverse edit.
    pub(super) fn swap_session(&mut self, other: Arc<Self>) -> Edit {
        let replaced = std::mem::replace(self, Arc::unwrap_or_clone(other));
        self.names = replaced.names.clone();
        self.focus = replaced.focus.clone();
        self.set_perspective(replaced.perspective);
        self.comparison = replaced.comparison.clone();
        self.hides_verdicts = replaced.hides_verdicts;
        if let Some(loading) = self.loading.take() {
            self.go_to(CursorPosition { step: loading.cursor, now_us: self.now_us() }, u64::MAX);
        }
        Edit::Reopened(Arc::new(replaced))
    }

    /// Returns the number of actions and the cursor to which each undo would return, latest first. It omits the edits that did
    /// anything but append actions.
    pub fn undo_points(&self) -> impl Iterator<Item = (usize, CursorPosition)> {
        self.tree.undo.iter().rev().filter_map(|edit| {
            let (actions, position) = match edit {
                Edit::Extended { other, .. } => (&other.actions[..], other.position),
                Edit::Forked { from, position, .. } => {
                    (self.branch_state(self.tree.get(*from)?).run.actions(), *position)
                }
                Edit::Reopened(_) | Edit::Deleted { .. } => return None,
            };
            self.run().actions().starts_with(actions).then_some((actions.len(), position))
        })
    }

    /// Restores one of [`Session::undo_points`] as the oldest edit.
    pub fn restore_undo_point(&mut self, action_count: usize, position: CursorPosition) {
        let Some(actions) = self.run().actions().get(..action_count).map(<[_]>::to_vec) else { return };
        let other = BranchVersion { actions, position, end_us: position.now_us, len: position.step };
        self.tree.undo.insert(0, Edit::Extended { branch: self.tree.current, other });
    }

    /// Returns this session, and then each [earlier one](Session::inherit_undo) to which undo leads.
    pub fn undo_sessions(&self) -> impl Iterator<Item = &Self> {
        std::iter::successors(Some(self), |session| match session.tree.undo.first()? {
            Edit::Reopened(earlier) => Some(&**earlier),
            _ => None,
        })
    }

    /// Restores the second of [`Session::undo_sessions`] as the oldest edit. `earlier` comes from [`Session::at_start`], and
    /// only an undo simulates it, up to its spec's cursor and the virtual time `now_us`.
    pub fn restore_undo_session(&mut self, mut earlier: Self, now_us: u64) {
        earlier.active.now_us = now_us;
        self.tree.undo.insert(0, Edit::Reopened(Arc::new(earlier)));
    }

    /// Returns all inactive branches, so that they can be restored after reopening the run.
    pub fn saved_branches(&self) -> Vec<SavedBranch> {
        let others = self.tree.branches.iter().filter(|branch| branch.id != self.tree.current);
        let save = |branch: &Branch| {
            let state = self.branch_state(branch);
            let (actions, cursor) = (state.run.actions().to_vec(), Some(state.step()));
            SavedBranch {
                name: branch.name.clone(),
                run: RunSpec { actions, cursor, ..self.spec_without_cursor() },
            }
        };
        others.map(save).collect()
    }

    /// Restores saved branches, possibly under a different variant, settings or seed. Returns the actions
    /// that were dropped, because they are invalid or name a node whose [role has changed](NodeRoles::changed_node).
    pub fn restore_branches(&mut self, saved: Vec<SavedBranch>) -> Vec<String> {
        let (roles, mut dropped) = (NodeRoles::new(self), Vec::new());
        for SavedBranch { name, run } in saved.into_iter().take(MAX_BRANCHES - 1) {
            let mut actions: Vec<ScheduledAction> = Vec::new();
            let saved_roles = NodeRoles::of_run(self.lab, &run);
            for scheduled in run.actions {
                let has_changed = saved_roles.changed_node(&roles, &scheduled.action).is_some();
                actions.push(scheduled);
                if has_changed || validate_actions(self.run().config(), &actions).is_err() {
                    dropped.extend(actions.pop().map(|scheduled| scheduled.action.to_string()));
                }
            }
            let mut state = self.active.with_actions(actions);
            let last_us = state.run.actions().last().map_or(0, |last| last.time.at_us);
            let until_us = INITIAL_DURATION_US.max(last_us.saturating_add(1_000_000));
            state.play_ahead(self.variant, until_us, MAX_RESTORED_STEPS);
            state.seek_step(run.cursor.unwrap_or(0));
            let (id, parent) = (BranchId(self.tree.next_id), Some(self.tree.current));
            self.tree.next_id += 1;
            self.tree.branches.push(Branch { id, parent, name, inactive: Some(Box::new(state)) });
        }
        dropped
    }
}

#[cfg(test)]
mod tests {
    use faultscope_core::NodeId;
    use faultscope_sim::{Action, ActionTime};

    use super::*;
    use crate::examples::open;

    const RUN: &str = "ball:again;r1;s7;@20000crash.n2;@60000restart.n2;@90000cut.n1";

    #[test]
    fn rewriting_actions_preserves_the_original_run() {
        let mut session = open(RUN).unwrap();
        session.seek_time(100_000);
        let opened = session.run().actions().to_vec();
        session.rewrite(opened[..2].to_vec()).unwrap();
        assert_eq!((session.run().actions(), session.branches().len()), (&opened[..2], 2));
        assert_eq!(session.now_us(), 100_000);
        let mut moved = session.run().actions().to_vec();
        moved[1].time = ActionTime { at_us: 30_000, after_steps: 0 };
        moved.push(at(10_000, Action::Pause(NodeId::server(3))));
        session.rewrite(moved).unwrap();
        assert_eq!(session.branches().len(), 2, "the unnamed branch should be overwritten");
        let times: Vec<u64> = session.run().actions().iter().map(|scheduled| scheduled.time.at_us).collect();
        assert_eq!(times, [10_000, 20_000, 30_000]);
        let reopened = open(&session.spec().to_string()).unwrap();
        assert_eq!(
            reopened.world().fingerprint(),
            session.world().fingerprint(),
            "the link should reproduce the run"
        );
        let invalid = at(0, Action::Pause(NodeId::server(77)));
        assert!(session.rewrite(vec![invalid]).is_err());
        assert!(session.undo() && session.undo() && !session.undo());
        assert_eq!((session.run().actions(), session.branches().len()), (&opened[..], 1));
    }

    #[test]
    fn restored_branches_keep_their_valid_actions() {
        let mut before = open("ball:again;r1;s7").unwrap();
        for (at_us, node) in [(50_000, 5), (30_000, 2)] {
            before.seek_time(at_us);
            before.apply_action(Action::Crash { node: NodeId::server(node), keep: 0 }).unwrap();
        }
        before.rename(before.current_branch(), "two");
        before.switch(BranchId(0));
        let mut after = open("ball:once;r1;s7;players=4").unwrap();
        assert_eq!(after.restore_branches(before.saved_branches()), ["crash.n5"], "there is no n5");
        let actions = |id| after.branch_spec(id).map_or(0, |text| text.actions.len());
        let action_counts: Vec<usize> = after.branches().iter().map(|branch| actions(branch.id)).collect();
        assert_eq!(action_counts, [0, 0, 1]);
        assert_eq!(after.branches()[2].name.as_deref(), Some("two"));
        // Reopening the same run loses nothing.
        let mut reopened = open("ball:again;r1;s7").unwrap();
        assert!(reopened.restore_branches(before.saved_branches()).is_empty());
        assert_eq!(reopened.saved_branches(), before.saved_branches());
    }
}
