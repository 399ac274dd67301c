//! The user's moves in the displayed run, and the lab's narrator, which tells them in *Play* and in exercises.
//!
//! A *move* is one edit by the user, such as a crash or a new setting. The narrator's *story* is its account of what follows from
//! the latest move.

use std::rc::Rc;

use faultscope_framework::run::move_log::{MoveKind, MoveLog};
use faultscope_framework::run::session::Session;
use faultscope_lab::schema::SettingValue;
use faultscope_lesson::narrator::{NarratedRun, Presentation, Script};
use faultscope_sim::RunSpec;

use super::SharedState;
use crate::effect::Effect;
use crate::narrator::{Narrator, NarratorView};

/// What the user has done to the displayed run.
#[derive(Default)]
pub(crate) struct UserMoves {
    pub(crate) narrated: NarratedRun,
    /// The log of the next run to open, if that repeats the displayed run's actions.
    next_log: Option<MoveLog>,
    /// The key of the setting whose slider or text field the user has used, with no other request since.
    pub(crate) adjusted: Option<&'static str>,
    /// How the displayed run gives way to the start of *Play*, once the narrator's file has arrived.
    pub(crate) pending_start: Option<PendingStart>,
    /// The run before a group of edits which one undo must take back, while that group is open.
    before_group: Option<Box<Session>>,
}

/// What becomes of the history entry of a run that is not the user's own.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum PendingStart {
    /// *Back* returns to it.
    Push,
    /// It is replaced, because its link would lead to the start again.
    Replace,
}

/// The narrator, and the id of the lab for which its file was requested.
#[derive(Default)]
pub(crate) struct LabNarrator {
    lab: Option<&'static str>,
    pub(crate) narrator: Option<Narrator>,
}

impl UserMoves {
    /// Keeps the moves for `next`, which is about to be displayed and repeats their actions from the start.
    pub(crate) fn carry_over(&mut self, change: Option<MoveKind>, next: &Session) {
        self.next_log = Some(self.narrated.log.restarted(change, next));
    }
}

/// Returns whether a run is a variant's default or the lab's opening scenario, apart from the user's program.
pub(crate) fn is_stock_run(session: &Session) -> bool {
    let mut spec = session.spec_without_cursor();
    spec.settings.retain(|(key, _)| !matches!(session.settings().get(key), Some(SettingValue::Code(_))));
    let is_within = |stock: RunSpec| {
        spec.seed == stock.seed
            && spec.settings.iter().all(|setting| stock.settings.contains(setting))
            && spec.actions.iter().all(|action| stock.actions.contains(action))
    };
    is_within(RunSpec::new(&spec.lab, &spec.variant)) || session.lab().opening.parse().is_ok_and(is_within)
}

impl SharedState {
    /// Lets one undo take back all edits from now until [`Self::end_edit_group`].
    pub(crate) fn begin_edit_group(&mut self) {
        self.moves.before_group.get_or_insert_with(|| Box::new(self.run.read().fork()));
    }

    pub(crate) fn end_edit_group(&mut self) {
        let Some(before) = self.moves.before_group.take() else { return };
        // A comparison has its own undo history, which would fall out of step.
        if self.comparison.is_none() {
            self.run.edit(|session| session.inherit_undo(&before, false));
        }
    }

    /// Returns the content of the panel in *Play*, which is empty until the lab's narrator has loaded.
    pub fn narrator_view(&self) -> Rc<NarratorView> {
        self.narrator().map(|narrator| narrator.view.clone()).unwrap_or_default()
    }

    pub(crate) fn narrator(&self) -> Option<&Narrator> {
        let narrator = self.narrator.narrator.as_ref()?;
        let is_for_this_lab = self.narrator.lab == Some(self.run.read().lab().id);
        is_for_this_lab.then_some(narrator)
    }

    /// Returns the lab's script while *Play* shows its sentences.
    pub(crate) fn script(&self) -> Option<&Script> {
        let narrator = self.narrator()?;
        self.shows_play_panel().then_some(&*narrator.script)
    }

    pub(crate) fn set_narrator(&mut self, narrator: Narrator) {
        self.narrator = LabNarrator { lab: Some(self.run.read().lab().id), narrator: Some(narrator) };
    }

    pub(crate) fn on_narrator_loaded(&mut self, lab: &'static str, text: Option<&str>) {
        if self.narrator.lab == Some(lab) {
            self.narrator.narrator = Some(Narrator::new(text, self.environment.met_challenges.clone()));
            self.moves.narrated.forget_story();
        }
    }

    /// Requests the lab's narrator, unless that has been done.
    pub(crate) fn request_narrator(&mut self) {
        let lab = self.run.read().lab().id;
        if self.narrator.lab != Some(lab) {
            self.narrator = LabNarrator { lab: Some(lab), narrator: None };
            self.effects.push(Effect::FetchNarrator(lab));
        }
    }

    /// Forgets the moves when another run is displayed.
    pub(crate) fn reset_moves(&mut self) {
        let mut narrated =
            NarratedRun::new(if self.is_figure { Presentation::Figure } else { Presentation::Play });
        narrated.log = self.moves.next_log.take().unwrap_or_default();
        self.moves = UserMoves { narrated, ..UserMoves::default() };
    }

    /// Notes an edit of the run, with the move that made it, if any.
    pub(crate) fn record_move(&mut self, kind: Option<MoveKind>) {
        if std::mem::take(&mut self.selection.is_carried) {
            self.selection.in_picture.clear();
        }
        self.moves.narrated.record(&self.run.read(), kind);
        self.moves.pending_start = None;
    }

    /// Returns the time of the input being handled, in microseconds from an arbitrary start.
    pub(crate) fn input_time_us(&self) -> u64 {
        (self.environment.input_time_ms * 1_000.0) as u64
    }
}
