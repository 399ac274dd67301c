//! The moves that a story tells, as facts of a link's view.
//!
//! A run lists its actions, but not which of them one move made, with which button, or which setting was changed last. With
//! these facts, a fresh page tells the same story. They never enter its own log, and so meet no challenge.

use faultscope_framework::run::move_log::{Move, MoveKind, PressedButton, VARIANT_KEY, applied_actions};
use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;
use faultscope_lab::control::Control;
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_sim::ScheduledAction;

use super::control::{initial_controls, lab_controls};
use super::forecast::step_before;
use super::general::MAX_LISTED_ACTIONS;
use crate::language::linked_actions;

/// The [`Record`] of each move, latest first.
const MOVES: &str = "moves";
/// The [codes](code) of the properties that were violated before a change of a setting or the variant.
const VIOLATED: &str = "violated";
/// See [`Replay::changed_steps`].
const CHANGED: &str = "changed";
/// That a replay has left the situation as it was.
const SAME: &str = "same";
/// The text of the actions that the latest move took back.
const UNDONE: &str = "undone";

const ACTIONS: u64 = 0;
const REQUEST_BEFORE_FAULT: u64 = 1;
const REQUEST_AFTER_FAULT: u64 = 2;
const CHANGE: u64 = 3;
const RESCHEDULE: u64 = 4;
const UNDO: u64 = 5;

/// A move as numbers: its kind, 1 if it is early, the number of the run's actions by its end, its time after the last of those in
/// microseconds, the number of its own actions, the number that follow those because it acted in the past, and the [`code`] of its
/// button's English label or of its setting's key.
type Record = [u64; 7];

/// How a run differs from the one before a change of a setting or the variant, which a link does not have.
#[derive(Clone, Debug)]
pub(super) struct Replay {
    /// The steps that issued the requests which end differently.
    pub(super) changed_steps: Vec<u64>,
    pub(super) is_situation_new: bool,
}

/// The moves on which a story depends.
#[derive(Clone, Debug, Default)]
pub(super) struct ToldMoves {
    /// The latest first.
    moves: Vec<Move>,
    /// What the latest move has changed, if it replayed the run.
    replay: Option<Replay>,
}

impl ToldMoves {
    /// Keeps those of `moves`, latest first, that are told together: a burst, and the moves of one press.
    pub(super) fn new(moves: &[&Move], replay: Replay) -> Self {
        let is_joined = |later: &Move, earlier: &Move| {
            later.is_early
                || matches!(later.kind, MoveKind::Automatic { follows_fault: true, .. })
                || matches!(earlier.kind, MoveKind::Automatic { follows_fault: false, .. })
        };
        let told = moves.chunk_by(|later, earlier| is_joined(later, earlier)).next().unwrap_or_default();
        let is_replayed = told.first().is_some_and(|made| matches!(made.kind, MoveKind::Change(..)));
        Self { moves: told.iter().copied().cloned().collect(), replay: is_replayed.then_some(replay) }
    }

    /// Returns the moves that lead to the session's cursor, latest first. There are none if another action has followed them.
    pub(super) fn leading_to(&self, session: &Session) -> Vec<&Move> {
        let applied = applied_actions(session);
        let is_behind = |made: &&Move| made.at_us <= session.now_us() && applied.starts_with(&made.history);
        let moves: Vec<&Move> = self.moves.iter().filter(is_behind).collect();
        let is_latest =
            |made: &&Move| made.kind == MoveKind::Reschedule || made.history.len() == applied.len();
        if moves.first().is_some_and(is_latest) { moves } else { Vec::new() }
    }

    /// Returns what the latest move has changed, if it replayed the run and the session's cursor is past it.
    pub(super) fn replay(&self, session: &Session) -> Option<&Replay> {
        self.replay.as_ref().filter(|_| self.leading_to(session).len() == self.moves.len())
    }

    /// Adds the facts that [`Self::read`] needs.
    pub(super) fn write(&self, view: &mut View) {
        for made in &self.moves {
            view.add(MOVES, &record(made));
        }
        // Violations are new if they were not known before the first change.
        let violated = self.moves.iter().rev().find_map(|made| match &made.kind {
            MoveKind::Change(_, baseline) => Some(&baseline.violated),
            _ => None,
        });
        for id in violated.into_iter().flatten() {
            view.add(VIOLATED, &[code(id)]);
        }
        if let Some(replay) = &self.replay {
            view.add_if(SAME, !replay.is_situation_new);
            for &step in &replay.changed_steps {
                view.add(CHANGED, &[step]);
            }
        }
        if let Some(MoveKind::Undo(undone, _)) = self.moves.first().map(|made| &made.kind) {
            // One more than a sentence lists shows that there are too many.
            linked_actions::write(view, UNDONE, &undone[..undone.len().min(MAX_LISTED_ACTIONS + 1)]);
        }
    }

    /// Reads the moves of a link that has loaded in `session`, up to the first that does not fit its run.
    pub(super) fn read(view: &View, session: &Session) -> Self {
        let (mut records, _) = view.get(MOVES).unwrap_or_default().as_chunks::<7>();
        let mut moves = Vec::new();
        let mut history = applied_actions(session);
        // Planned moves are skipped, because the link has them as a press.
        while let [[_, _, len, ..], earlier @ ..] = records
            && *len > history.len() as u64
        {
            records = earlier;
        }
        for record in records {
            let Some(made) = read_move(*record, history, view, session) else { break };
            history = &history[..made.history.len()];
            moves.push(made);
        }
        let replay = Replay {
            changed_steps: view.get(CHANGED).unwrap_or_default().to_vec(),
            is_situation_new: !view.has(SAME),
        };
        let mut told = Self::new(&Vec::from_iter(&moves), replay);
        told.name_buttons(records, session);
        told
    }

    /// Adds the next move of the link's press.
    pub(super) fn continue_press(&mut self, made: Move) {
        self.moves.insert(0, made);
    }

    /// Gives the label of a figure's button to the requests whose button is none of the lab's.
    pub(super) fn name_requests(&mut self, label: &LocalizedString) {
        for made in &mut self.moves {
            if let MoveKind::Automatic { button, .. } = &mut made.kind
                && *button == LocalizedString::default()
            {
                button.clone_from(label);
            }
        }
    }

    /// Gives each move its button. That is looked for before every move, because a press may turn it into a repair.
    fn name_buttons(&mut self, records: &[Record], session: &Session) {
        if self.moves.is_empty() {
            return;
        }
        let mut controls: Vec<Control> = lab_controls(session, session.world());
        for made in &self.moves {
            controls
                .extend(lab_controls(session, &session.run().state_after(step_before(made, session)).world));
        }
        controls.extend(initial_controls(session));
        for (made, &[.., subject]) in self.moves.iter_mut().zip(records) {
            if let Some(control) = controls.iter().find(|it| code(it.label.get(Lang::En)) == subject) {
                name_button(&mut made.kind, control);
            }
        }
    }
}

fn name_button(kind: &mut MoveKind, control: &Control) {
    match kind {
        MoveKind::Actions(_, button) => *button = Some(PressedButton::from(control)),
        MoveKind::Automatic { button, .. } => {
            *button = LocalizedString::from_fn(&|lang| control.label.get(lang).to_owned());
        }
        MoveKind::Undo(_, label) => *label = Some(control.label),
        MoveKind::Change(..) | MoveKind::Reschedule => {}
    }
}

/// Returns a move without its button, whose `kind` is [`ACTIONS`] or a request.
fn kind_with_actions(kind: u64, actions: &[ScheduledAction]) -> MoveKind {
    let actions = actions.to_vec();
    if kind == ACTIONS {
        return MoveKind::Actions(actions, None);
    }
    MoveKind::Automatic {
        actions,
        follows_fault: kind == REQUEST_AFTER_FAULT,
        button: LocalizedString::default(),
    }
}

/// Returns a positive number of at most five digits for a name. Unlike an index, it does not depend on the variant or the state.
fn code(name: &str) -> u64 {
    1 + name.bytes().fold(0, |sum, byte| (sum * 257 + u64::from(byte)) % 99_991)
}

fn record(made: &Move) -> Record {
    let (kind, subject) = match &made.kind {
        MoveKind::Actions(_, button) => (ACTIONS, button.map(|it| it.label.get(Lang::En))),
        MoveKind::Automatic { follows_fault, button, .. } => (
            if *follows_fault { REQUEST_AFTER_FAULT } else { REQUEST_BEFORE_FAULT },
            Some(button.get(Lang::En)),
        ),
        MoveKind::Change(key, _) => (CHANGE, Some(*key)),
        MoveKind::Reschedule => (RESCHEDULE, None),
        MoveKind::Undo(_, label) => (UNDO, label.map(|it| it.get(Lang::En))),
    };
    let last = made.actions().last();
    let later = made.history.iter().rev().position(|action| Some(action) == last).unwrap_or(0);
    [
        kind,
        made.is_early.into(),
        made.history.len() as u64,
        made.at_us.saturating_sub(end_us(&made.history)),
        made.actions().len() as u64,
        later as u64,
        subject.map_or(0, code),
    ]
}

/// Returns the time of the last action, or 0 if there is none.
fn end_us(history: &[ScheduledAction]) -> u64 {
    history.last().map_or(0, |it| it.time.at_us)
}

/// Returns a move without its button, if it is within `history` and before the session's cursor.
fn read_move(record: Record, history: &[ScheduledAction], view: &View, session: &Session) -> Option<Move> {
    let [kind, is_early, len, delay_us, count, later, subject] = record;
    let history = history.get(..usize::try_from(len).ok()?)?;
    let end = len.checked_sub(later)?;
    let actions = &history[end.checked_sub(count)? as usize..end as usize];
    let at_us = end_us(history).checked_add(delay_us).filter(|&at_us| at_us <= session.now_us())?;
    let kind = match kind {
        ACTIONS | REQUEST_BEFORE_FAULT | REQUEST_AFTER_FAULT if count > 0 => kind_with_actions(kind, actions),
        CHANGE => read_change(subject, view, session)?,
        RESCHEDULE => MoveKind::Reschedule,
        UNDO => MoveKind::Undo(linked_actions::read(view, UNDONE, session).unwrap_or_default(), None),
        _ => return None,
    };
    Some(Move { kind, at_us, history: history.to_vec(), is_early: is_early == 1 })
}

/// Returns the change of the setting whose key has this code, or of the variant.
fn read_change(key_code: u64, view: &View, session: &Session) -> Option<MoveKind> {
    let mut keys = session.schema().iter().map(|setting| setting.key).chain([VARIANT_KEY]);
    let mut change = MoveKind::change(keys.find(|key| code(key) == key_code)?, session);
    if let MoveKind::Change(_, baseline) = &mut change {
        let codes = view.get(VIOLATED).unwrap_or_default();
        let ids = session.state().properties.iter().map(|property| property.id);
        baseline.violated = ids.filter(|id| codes.contains(&code(id))).collect();
    }
    Some(change)
}
