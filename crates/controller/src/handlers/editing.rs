//! The one path for edits of the displayed run, which is [`edit`], and the run's replacement by another.

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::{MoveKind, VARIANT_KEY};
use faultscope_framework::run::playback::{CursorTransition, MAX_STEPS_PER_FRAME, Pace, PlaybackTarget};
use faultscope_framework::run::session::Session;
use faultscope_lab::code_setting;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::narrator::PlannedMove;
use faultscope_sim::{Action, RunSpec, ScheduledAction};

use super::playback;
use crate::activity::{Activity, Event};
use crate::comparison::ComparisonRun;
use crate::effect::Effect;
use crate::intent::BranchIntent;
use crate::notice::Notice;
use crate::puzzle::STEPS_PARAM;
use crate::reopen::{self, ReopenedRun};
use crate::session_handle::SessionHandle;
use crate::state::lesson::CurrentLesson;
use crate::state::player::AfterLoading;
use crate::state::reports::Report;
use crate::state::{SelectionState, SharedState};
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
        Edit::Insert(_) | Edit::Setting(..) | Edit::Variant(_) | Edit::ListedVariant(_) => {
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
            reopen(state, reopened, Some(key))
        }
        Edit::RestartWithSeed(seed) => {
            let reopened = reopen::with_seed(&state.run.read(), seed);
            reopen(state, reopened, None)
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
fn finish_edit(activity: &mut dyn Activity, state: &mut SharedState, kind: Option<MoveKind>) {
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
    if let Err(error) = state.run.edit(|session| session.apply_actions(actions)) {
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

fn undo(state: &mut SharedState) -> EditResult {
    let before = state.run.read().run().actions().to_vec();
    if !step_history(state, Session::undo, ComparisonRun::undo) {
        return EditResult::NotEdited;
    }
    EditResult::Edited(Some(MoveKind::undo(&before, &state.run.read(), &state.moves.log)))
}

fn undo_all(state: &mut SharedState) -> EditResult {
    state.run.edit(|session| {
        while session.undo() {}
        session.seek_step(session.boot_steps());
    });
    state.reset_for_run();
    EditResult::NotEdited
}

fn adjust_setting(state: &mut SharedState, key: &'static str, value: &str) -> EditResult {
    let session = state.run.read();
    let is_slider_or_field = |control: &Control| {
        control.setting_key() == Some(key) && !matches!(control.kind, ControlKind::Switch(_))
    };
    let is_gradual =
        session.variant().controls(session.world(), session.settings()).iter().any(is_slider_or_field);
    let reopened = reopen::with_setting(&session, key, value);
    drop(session);
    if state.moves.adjusted != Some(key) {
        state.moves.adjusted = None;
    }
    let result = reopen_at_same_time(state, reopened, key);
    state.moves.adjusted = is_gradual.then_some(key);
    result
}

/// Reopens the run with another variant. In *Play*, the settings of its start become those of the other's.
fn with_variant(state: &SharedState, id: &str) -> Result<ReopenedRun, OpenError> {
    reopen::with_variant(&state.run.read(), id, state.script())
}

fn switch_variant(activity: &mut dyn Activity, state: &mut SharedState, id: &str) -> EditResult {
    let reopened = with_variant(state, id);
    let Some(script) = state.script() else {
        return reopen(state, reopened, Some(VARIANT_KEY));
    };
    let has_moved = script.start_actions(&state.run.read()) != state.run.read().run().actions().len();
    if has_moved {
        state.layout.overlay = None;
        state.selection = SelectionState::default();
        return reopen_at_same_time(state, reopened, VARIANT_KEY);
    }
    if let Some(mut session) = adopt_reopened(state, reopened) {
        if let Some(script) = state.script() {
            // Under the user's own settings the warm-up may never end, and the run then plays from its beginning.
            let _ = script.warm_up(&mut session);
        }
        state.layout.overlay = None;
        push_run(activity, state, session);
        state.play_if_motion_is_welcome();
    }
    EditResult::NotEdited
}

/// Replaces the displayed run by a reopened one and returns to the same time. A slider does this many times a
/// second, so it adds no history entry. `key` names what has changed.
fn reopen_at_same_time(
    state: &mut SharedState,
    reopened: Result<ReopenedRun, OpenError>,
    key: &'static str,
) -> EditResult {
    let now_us = match state.player.playback.target() {
        PlaybackTarget::Time(at_us) => *at_us,
        _ => state.run.read().now_us(),
    };
    let Some(mut session) = adopt_reopened(state, reopened) else { return EditResult::NotEdited };
    // Another variant's start may take longer, and must not go on behind the user's back.
    let start_len = state.script().map_or(0, |script| script.start_actions(&session));
    let now_us =
        session.run().actions()[..start_len].last().map_or(now_us, |last| last.time.at_us.max(now_us));
    if !session.advance(now_us, session.step_budget(MAX_STEPS_PER_FRAME)) {
        state.player.playback.set_target(PlaybackTarget::Time(now_us));
    }
    session.set_custom_names(state.run.read().custom_names().to_vec());
    let change = MoveKind::change(key, &state.run.read());
    state.run.edit(|current| *current = session);
    state.hide_future();
    state.live_region.reset();
    state.open_comparison();
    EditResult::Edited(Some(change))
}

/// Displays another run in a new history entry, and tells the activity.
pub(crate) fn push_run(activity: &mut dyn Activity, state: &mut SharedState, session: Session) {
    state.push_run(session);
    activity.on_event(state, Event::RunReplaced);
}

/// Opens a run and animates it to its cursor, starting where it diverges from the displayed run.
pub(crate) fn open_and_play(activity: &mut dyn Activity, state: &mut SharedState, text: &str) {
    let session = match faultscope_catalogue::open(text) {
        Ok(session) => session,
        Err(error) => return state.report_rejection(&error),
    };
    let shared_steps = state.run.read().divergence_step(&session).unwrap_or_default();
    let step = shared_steps.max(session.boot_steps()).min(session.step());
    state.layout.overlay = None;
    state.lesson = CurrentLesson::default();
    push_run(activity, state, session);
    let animation = state.run.edit(|session| {
        let end = session.cursor_position();
        session.seek_step(step);
        CursorTransition::new(session, session.cursor_position(), &[end], Pace::Normal)
    });
    playback::play_animation(activity, state, animation);
}

/// Opens a run and loads it up to its cursor. It then moves back to `step`, or else plays if it is at the start.
pub(crate) fn show_spec(activity: &mut dyn Activity, state: &mut SharedState, text: &str, step: Option<u64>) {
    state.notice = None;
    let mut session = match faultscope_catalogue::open_at_start(text) {
        Ok(session) => session,
        Err(error) => return state.report_rejection(&error),
    };
    // Most runs load at once, and then their history entry has a fingerprint.
    session.continue_loading(session.step_budget(MAX_STEPS_PER_FRAME));
    state.lesson = CurrentLesson::default();
    push_run(activity, state, session);
    playback::start_loading(activity, state, step.map_or(AfterLoading::Play, AfterLoading::Seek));
    finish_edit(activity, state, None);
}

/// Plays the displayed run with another program, and reports the actions that no longer apply.
pub(crate) fn run_program(activity: &mut dyn Activity, state: &mut SharedState, code: String) {
    let (spec, omitted) = spec_with_program(&state.run.read(), code);
    show_spec(activity, state, &spec.to_string(), None);
    state.notice = state.notice.take().or(omission_notice(state, &omitted));
}

/// Returns the run spec with another value of the code setting, and the actions that it omits. A JavaScript program has
/// only the services that it names, so an edit can renumber or remove them.
fn spec_with_program(session: &Session, code: String) -> (RunSpec, Vec<String>) {
    let mut spec = session.spec_without_cursor();
    code_setting::set(&mut spec, code);
    let uses_stdio = |session: &Session| session.variant().uses_stdio(session.settings());
    let without_actions = RunSpec { actions: Vec::new(), ..spec.clone() };
    let omitted = match Session::at_start(session.lab(), &without_actions) {
        // A program for Node.js has a different cluster and workload from one with handlers.
        Ok(new) if uses_stdio(&new) != uses_stdio(session) => {
            std::mem::take(&mut spec.actions).iter().map(|it| it.action.to_string()).collect()
        }
        _ => reopen::remove_stale_actions(session, &mut spec),
    };
    (spec, omitted)
}

fn omission_notice(state: &SharedState, omitted: &[String]) -> Option<Notice> {
    (!omitted.is_empty())
        .then(|| strings::OMITTED.fill(state.environment.lang, &[("what", &omitted.join(" "))]).into())
}

/// Undoes or redoes an edit in both runs, and returns whether there was one.
fn step_history(
    state: &mut SharedState,
    step: fn(&mut Session) -> bool,
    mirror: fn(&mut ComparisonRun),
) -> bool {
    let setup = |session: &Session| RunSpec { actions: Vec::new(), ..session.spec_without_cursor() };
    let before = setup(&state.run.read());
    if !state.run.edit(step) {
        return false;
    }
    state.notice = None;
    // With its switch off, *Play* cannot go on from a stopped clock. All that was done step by step is one edit.
    while state.shows_play_panel() && !state.is_inspecting() && state.run.read().world().is_manual() {
        if !state.run.edit(step) {
            state.switch_activity(Some(STEPS_PARAM));
            break;
        }
    }
    if setup(&state.run.read()) == before {
        if let Some(comparison) = &mut state.comparison {
            mirror(comparison);
        }
    } else {
        state.moves.log.forget_changes();
        state.live_region.reset();
        state.open_comparison();
    }
    true
}

/// Displays a reopened run, which plays if the displayed one did, or a notice if reopening failed. `key` names the
/// setting that has changed, if any, or the variant.
fn reopen(
    state: &mut SharedState,
    reopened: Result<ReopenedRun, OpenError>,
    key: Option<&'static str>,
) -> EditResult {
    if let Some(session) = adopt_reopened(state, reopened) {
        state.moves.carry_over(key.map(|key| MoveKind::change(key, &state.run.read())), &session);
        let replays_moves = state.shows_play_panel() && state.player.is_idle;
        state.resumes_playback =
            (state.player.is_continuous() || replays_moves) && state.lesson.state.active().is_none();
        state.is_reopening = true;
        state.effects.push(Effect::ShowRun(SessionHandle::new(session)));
    }
    EditResult::NotEdited
}

/// Gives a reopened run the displayed run's branches, undo history and comparison, and reports errors and omissions.
fn adopt_reopened(state: &mut SharedState, reopened: Result<ReopenedRun, OpenError>) -> Option<Session> {
    let reopened = match state.script() {
        Some(_) => reopened.and_then(|it| it.retargeted(&state.run.read())),
        None => reopened,
    };
    let ReopenedRun { mut session, mut omitted } =
        reopened.inspect_err(|error| state.report_rejection(error)).ok()?;
    omitted.extend(session.restore_branches(state.run.read().saved_branches()));
    // A reopened comparison has no undo history, and would fall out of step.
    if state.comparison.is_none() {
        session.inherit_undo(&state.run.read(), state.moves.adjusted.is_some());
    }
    // Keep the comparison unless the run would be compared with itself.
    let versus = state.run.read().comparison().cloned();
    let own = ComparisonSpec::Variant(session.variant().info().id.to_owned());
    session.set_comparison(versus.filter(|versus| *versus != own));
    state.notice = match state.script() {
        // A student has chosen moves, but knows neither their syntax nor the settings of the start.
        Some(script) => reopen::describe_omissions(
            script,
            &state.run.read(),
            &session,
            state.is_figure,
            state.environment.lang,
        )
        .map(Notice::from),
        None => omission_notice(state, &omitted),
    };
    Some(session)
}
