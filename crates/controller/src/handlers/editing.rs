//! The one path for edits of the displayed run, which is [`edit`], and the run's replacement by another.

mod history;
mod omissions;
mod reopening;

use faultscope_framework::run::move_log::{MoveKind, VARIANT_KEY};
use faultscope_framework::run::playback::MAX_STEPS_PER_FRAME;
use faultscope_framework::run::session::Session;
use faultscope_lesson::narrator::{PlannedMove, reopen};
use faultscope_sim::{Action, ScheduledAction};

use self::history::{step_history, undo, undo_all};
use self::reopening::{adjust_setting, reopen_at_same_time, switch_variant, with_variant};
use crate::activity::{Activity, Event};
use crate::comparison::ComparisonRun;
use crate::intent::BranchIntent;
use crate::notice::Notice;
use crate::state::SharedState;
use crate::state::reports::Report;
use crate::strings;

/// A change of the displayed run.
pub(crate) enum Edit<'a> {
    /// Applies actions at the cursor, without pausing playback. Also holds the move of the button that has them, if any.
    Act(&'a [Action], Option<&'a PlannedMove>),
    /// Applies a later move of the same press, so that one undo takes back both.
    ContinuePress(&'a PlannedMove),
    /// Adds actions at their own times.
    Insert(&'a [(u64, Action)]),
    /// Replaces the run's actions. The old branch is kept if it is the opened one or has a name.
    ReplaceActions(Vec<ScheduledAction>),
    /// Adds faults from the cursor onwards.
    RandomFaults(Vec<ScheduledAction>),
    Branch(BranchIntent),
    Undo,
    Redo,
    /// Changes the setting with this key at the cursor's time. Consecutive values from one slider or text field are one edit.
    Setting(&'static str, &'a str),
    /// Changes to the variant with this id at the cursor's time.
    Variant(&'a str),
    /// Changes to a variant that has been chosen from the list. Only *Play* keeps the time, and only after a move.
    ListedVariant(&'a str),
    /// Repeats the run's actions from its start, with another value of the setting with this key.
    RestartWithSetting(&'static str, &'a str),
    /// Repeats them with another seed.
    RestartWithSeed(u64),
    /// Takes back every edit, and returns to the start.
    UndoAll,
    /// Stops the clock, which is no move. The function does so, and belongs to the chunk of *Step by step*.
    StopClock(fn(&mut Session)),
    /// Lets it run again, which is a move of one action.
    ResumeClock(fn(&mut Session)),
}

/// What has come of an [`Edit`].
enum EditResult {
    /// The run is as it was, or another has taken its place.
    NotEdited,
    /// The run has been edited, by this move if any.
    Edited(Option<MoveKind>),
}

/// Makes an edit, if the activity permits it, and tells the activity before and afterwards.
pub(crate) fn edit(activity: &mut dyn Activity, state: &mut SharedState, edit: Edit<'_>) {
    match edit {
        Edit::Act(actions, _) => {
            if !activity.permits(state, actions) {
                return;
            }
            activity.on_event(state, Event::BeforeMove(actions));
        }
        Edit::Insert(_)
        | Edit::Setting(..)
        | Edit::Variant(_)
        | Edit::ListedVariant(_)
        | Edit::RestartWithSetting(..)
        | Edit::RestartWithSeed(_) => {
            activity.on_event(state, Event::BeforeMove(&[]));
        }
        _ => {}
    }
    let result = match edit {
        Edit::Act(actions, planned) => act(activity, state, actions, planned),
        Edit::ContinuePress(planned) => continue_press(state, planned),
        Edit::Insert(added) => insert_actions(state, added),
        Edit::ReplaceActions(actions) => replace_actions(state, actions),
        Edit::RandomFaults(actions) => inject_random_faults(state, actions),
        Edit::Branch(intent) => edit_branch(state, &intent),
        Edit::Undo => undo(state),
        Edit::Redo if step_history(state, Session::redo, ComparisonRun::redo) => EditResult::Edited(None),
        Edit::Redo => EditResult::NotEdited,
        Edit::Setting(key, value) => adjust_setting(state, key, value),
        Edit::Variant(id) => reopen_at_same_time(state, with_variant(state, id), VARIANT_KEY),
        Edit::ListedVariant(id) => switch_variant(activity, state, id),
        Edit::RestartWithSetting(key, value) => {
            let reopened = reopen::with_setting(&state.run.read(), key, value);
            reopening::reopen(state, reopened, Some(key))
        }
        Edit::RestartWithSeed(seed) => {
            let reopened = reopen::with_seed(&state.run.read(), seed);
            reopening::reopen(state, reopened, None)
        }
        Edit::UndoAll => undo_all(state),
        Edit::StopClock(stop) => {
            state.run.edit(stop);
            state.end_edit_group();
            EditResult::Edited(None)
        }
        Edit::ResumeClock(resume) => {
            state.run.edit(resume);
            EditResult::Edited(Some(MoveKind::latest_actions(1, None, &state.run.read())))
        }
    };
    if let EditResult::Edited(kind) = result {
        finish_edit(activity, state, kind);
    }
}

/// Records the move that has edited the run, if any, drops what playback knew about the run before, and announces the step at
/// the cursor.
pub(super) fn finish_edit(activity: &mut dyn Activity, state: &mut SharedState, kind: Option<MoveKind>) {
    state.record_move(kind.clone());
    activity.on_event(state, Event::Edited(kind.as_ref()));
    if state.player.is_searching() {
        state.player.stop();
    }
    state.player.playback.reset_end_detection();
    if !state.player.playback.is_playing() {
        state.report(Report::Step);
    }
}

/// Applies a direct control's actions and starts playback, unless one was rejected.
pub(crate) fn act_and_play(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    actions: &[Action],
    planned: Option<&PlannedMove>,
) {
    // An exercise starts and stops playback itself.
    let is_exercise = activity.exercise().is_some_and(|exercise| exercise.rules(state).is_some());
    let before = state.run.read().spec_without_cursor();
    edit(activity, state, Edit::Act(actions, planned));
    if !is_exercise && state.run.read().spec_without_cursor() != before {
        state.selection.shows_popover = false;
        state.play();
    }
}

/// Goes to the position of a button's move, makes it, and starts playback.
pub(crate) fn make_planned_move(activity: &mut dyn Activity, state: &mut SharedState, planned: &PlannedMove) {
    state.run.edit(|session| session.go_to(planned.position, u64::MAX));
    act_and_play(activity, state, &planned.actions, Some(planned));
}

fn act(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    actions: &[Action],
    planned: Option<&PlannedMove>,
) -> EditResult {
    if let Some(has_changed) = activity.apply_actions(state, actions) {
        return if has_changed { EditResult::Edited(None) } else { EditResult::NotEdited };
    }
    state.selection.lesson_nodes.clear();
    // Simulating the future again can take several frames, and *Play* shows it only in *Inspect*.
    let is_future_hidden = state.shows_play_panel() && !state.is_inspecting();
    let end_us = if is_future_hidden { state.run.read().now_us() } else { state.run.read().end_us() };
    if let Err(error) = state.run.edit(|session| session.apply_actions_until(actions, end_us)) {
        state.report_rejection(&error);
        return EditResult::Edited(None);
    }
    let kind = match planned {
        _ if actions.is_empty() => None,
        Some(planned) => Some(planned.kind(&state.run.read())),
        None => Some(MoveKind::latest_actions(actions.len(), None, &state.run.read())),
    };
    state.notice = state.mirror_actions(actions).or_else(|| state.take_notifications()).map(Notice::from);
    activity.on_event(state, Event::Acted);
    EditResult::Edited(kind)
}

fn continue_press(state: &mut SharedState, planned: &PlannedMove) -> EditResult {
    state.run.edit(|session| session.go_to(planned.position, u64::MAX));
    match state.run.edit(|session| session.extend_edit(&planned.actions)) {
        Ok(()) => EditResult::Edited(Some(planned.kind(&state.run.read()))),
        Err(error) => {
            state.report_rejection(&error);
            EditResult::NotEdited
        }
    }
}

fn insert_actions(state: &mut SharedState, added: &[(u64, Action)]) -> EditResult {
    let actions = state.run.read().actions_with(added);
    let now_us = state.run.read().now_us();
    let result = replace_actions(state, actions);
    // A rewrite stops at the last step, but the cursor may have been beyond it.
    state.run.edit(|session| session.advance(now_us, MAX_STEPS_PER_FRAME));
    result
}

fn replace_actions(state: &mut SharedState, actions: Vec<ScheduledAction>) -> EditResult {
    let before = state.run.read().run().actions().to_vec();
    match state.run.edit(|session| session.rewrite(actions)) {
        Ok(()) => state.notice = state.take_notifications().map(Notice::from),
        Err(error) => state.report_rejection(&error),
    }
    EditResult::Edited(MoveKind::edit(&before, &state.run.read()))
}

fn inject_random_faults(state: &mut SharedState, actions: Vec<ScheduledAction>) -> EditResult {
    if state.run.edit(|session| session.schedule_actions(actions)) == 0 {
        state.notice = Some(strings::NO_FAULTS_GENERATED.get(state.environment.lang).to_owned().into());
        return EditResult::Edited(None);
    }
    state.notice = None;
    EditResult::Edited(Some(MoveKind::Reschedule))
}

fn edit_branch(state: &mut SharedState, intent: &BranchIntent) -> EditResult {
    state.run.edit(|session| match intent {
        BranchIntent::Switch(id) => session.switch(*id),
        BranchIntent::Rename(id, name) => session.rename(*id, name),
        BranchIntent::Delete(id) => session.delete(*id),
    });
    state.player.stop();
    EditResult::Edited(None)
}

/// Displays another run in a new history entry, and tells the activity.
pub(crate) fn push_run(activity: &mut dyn Activity, state: &mut SharedState, session: Session) {
    state.push_run(session);
    activity.on_event(state, Event::RunReplaced);
}

pub(super) fn omission_notice(state: &SharedState, omitted: &[String]) -> Option<Notice> {
    (!omitted.is_empty())
        .then(|| strings::OMITTED.fill(state.environment.lang, &[("what", &omitted.join(" "))]).into())
}
