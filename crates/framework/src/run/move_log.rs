//! The moves that the user has made on the page, which the narrator describes.
//!
//! A run lists its actions, but not who chose them, which of them one click made, or what else the user has changed.
//! Each move remembers the actions that had been applied when it was complete. It counts only while the run still starts
//! with these and the cursor is past it, so undo, branches and time travel need no bookkeeping.

use faultscope_core::NodeId;
use faultscope_lab::control::Control;
use faultscope_lab::i18n::{LocalizedString, LocalizedText};
use faultscope_sim::{Action, Payload, ScheduledAction, Step, StepKind};

use crate::run::session::Session;

/// The key of a [`MoveKind::Change`] of the variant.
pub const VARIANT_KEY: &str = "variant";

/// The number of moves that are remembered.
pub const MAX_MOVES: usize = 64;
/// The number of latest steps in which requests are compared. A slider replays them many times a second.
const COMPARED_STEPS: u64 = 5_000;
/// The number of steps after the cursor in which a reply that is on its way is looked for.
const MAX_REPLY_STEPS: u64 = 100;

/// A command among a run's actions, and how it ended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Request {
    action: Action,
    at_us: u64,
    /// The number of equal commands before it at the same time.
    ordinal: usize,
    op: u64,
    /// The step that issued it.
    pub step: u64,
    /// The step that answered it, if any.
    pub reply_step: Option<u64>,
    outcome: Option<Ending>,
}

/// What is compared of the reply to a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Ending {
    /// `ok`, `fail`, or `info` if it is unknown whether the request has succeeded.
    status: &'static str,
    /// The hash of a client's reply, because two reads that return different values have ended differently. A server's reply
    /// has none, because its details, such as an epoch, change with any earlier difference.
    reply_hash: Option<u64>,
}

impl Ending {
    fn of(reply: &Payload, is_from_client: bool) -> Self {
        Self { status: reply.name(), reply_hash: is_from_client.then(|| reply.content_hash()) }
    }
}

impl Request {
    /// Returns whether the request is known to have succeeded or failed.
    pub fn is_answered(&self) -> bool {
        self.outcome.is_some_and(|outcome| outcome.status != "info")
    }

    /// Returns the requests among the recent steps up to `last_step`, apart from the run's first `skipped` actions.
    pub fn recent(session: &Session, skipped: usize, last_step: u64) -> Vec<Self> {
        let mut requests = Vec::new();
        if let Some(first_step) = Self::first_recent_step(session, skipped) {
            session.run().replay(first_step, last_step, |_, step| Self::observe(&mut requests, step));
        }
        requests
    }

    /// Returns the first step that [`Self::recent`] replays, or `None` if there is no request to find.
    pub fn first_recent_step(session: &Session, skipped: usize) -> Option<u64> {
        let applied = applied_actions(session);
        let first = (skipped..applied.len()).find(|&index| is_command(&applied[index].action))?;
        if session.traits().restores_by_replay {
            return None;
        }
        let oldest = session.step().saturating_sub(session.step_budget(COMPARED_STEPS));
        Some(session.run().common_prefix_len(&applied[..first]).max(oldest) + 1)
    }

    /// Adds the request that `step` issues to `requests`, or notes its reply to one of them.
    pub fn observe(requests: &mut Vec<Self>, step: &Step) {
        let (Some(op), at_us) = (step.op, step.at_us) else { return };
        if let Some(action) = step.action.clone().filter(is_command) {
            let ordinal = requests.iter().filter(|it| it.at_us == at_us && it.action == action).count();
            requests.push(Self {
                action,
                at_us,
                ordinal,
                op,
                step: step.number,
                reply_step: None,
                outcome: None,
            });
        } else if step.kind == StepKind::Reply
            && let Some(request) = requests.iter_mut().find(|it| it.op == op)
        {
            request.reply_step = Some(step.number);
            let is_from_client = step.node.is_some_and(NodeId::is_client);
            request.outcome = step.body.as_ref().map(|reply| Ending::of(reply, is_from_client));
        }
    }
}

const fn is_command(action: &Action) -> bool {
    matches!(action, Action::Command { .. })
}

/// What the user had seen before a change of a setting or the variant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Baseline {
    /// The ids of the violated properties.
    pub violated: Vec<&'static str>,
    answered: Vec<Request>,
}

impl Baseline {
    /// Returns the outcomes that the same request had.
    fn outcomes(&self, request: &Request) -> impl Iterator<Item = Option<Ending>> {
        let key = (request.at_us, request.ordinal, &request.action);
        self.answered.iter().filter(move |it| (it.at_us, it.ordinal, &it.action) == key).map(|it| it.outcome)
    }

    /// Returns whether a replayed request had another outcome.
    pub fn differs_from(&self, request: &Request) -> bool {
        self.outcomes(request).any(|outcome| outcome != request.outcome)
    }

    /// Adds the outcomes that only `earlier` has.
    fn include(&mut self, earlier: &Self) {
        for request in &earlier.answered {
            if self.outcomes(request).all(|outcome| outcome != request.outcome) {
                self.answered.push(request.clone());
            }
        }
    }
}

/// The lab's button with which the user made a move.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PressedButton {
    /// Its [id](Control::id).
    pub id: &'static str,
    /// Its label when it was pressed.
    pub label: LocalizedText,
}

impl From<&Control> for PressedButton {
    fn from(control: &Control) -> Self {
        Self { id: control.id, label: control.label }
    }
}

/// What the user did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MoveKind {
    /// Applied actions together, with the button that did so, if any.
    Actions(Vec<ScheduledAction>, Option<PressedButton>),
    /// Made a request that goes with a button's fault, and that the user did not choose.
    Automatic {
        /// The actions of the request.
        actions: Vec<ScheduledAction>,
        /// Whether the fault came first.
        follows_fault: bool,
        /// The label of the button that the user pressed.
        button: LocalizedString,
    },
    /// Changed the setting with this key, or the variant.
    Change(&'static str, Baseline),
    /// Removed or rescheduled actions, or added some in the future.
    Reschedule,
    /// Took back an edit, which removed these actions, with the label of the button that applied them, if any.
    Undo(Vec<ScheduledAction>, Option<LocalizedText>),
}

impl MoveKind {
    /// Creates the move that applied the last `count` actions before the session's cursor.
    pub fn latest_actions(count: usize, button: Option<PressedButton>, session: &Session) -> Self {
        let applied = applied_actions(session);
        Self::Actions(applied[applied.len().saturating_sub(count)..].to_vec(), button)
    }

    /// Creates the change of a setting, or of [`VARIANT_KEY`], in the run `before`.
    pub fn change(key: &'static str, before: &Session) -> Self {
        let violated = before.state().properties.iter().filter(|property| property.is_violated());
        // Playback may rest at the step that decides a request, while the news is still on its way to the node that replies.
        let latency_us = before.world().network().latency.range_us.end;
        let mut settled = before.fork();
        settled.advance(before.now_us().saturating_add(latency_us).saturating_add(1), MAX_REPLY_STEPS);
        let mut answered = Request::recent(&settled, 0, settled.step());
        answered.retain(|request| request.outcome.is_some());
        Self::Change(key, Baseline { violated: violated.map(|property| property.id).collect(), answered })
    }

    /// Classifies the edit that turned the actions `before` into the session's. Returns `None` if they are equal.
    pub fn edit(before: &[ScheduledAction], session: &Session) -> Option<Self> {
        let after = session.run().actions();
        let is_new = |action: &&ScheduledAction| !before.contains(action);
        let added: Vec<ScheduledAction> = applied_actions(session).iter().filter(is_new).cloned().collect();
        let is_insertion = !added.is_empty() && before.len() + added.len() == after.len();
        (before != after).then_some(if is_insertion { Self::Actions(added, None) } else { Self::Reschedule })
    }

    /// Creates the undo that turned the actions `before` into the session's.
    pub fn undo(before: &[ScheduledAction], session: &Session, log: &MoveLog) -> Self {
        let after = session.run().actions();
        let removed = before.strip_prefix(after).unwrap_or_default();
        let label = log.moves.iter().rev().find_map(|made| match made.kind {
            Self::Actions(ref actions, Some(button)) if actions == removed => Some(button.label),
            _ => None,
        });
        Self::Undo(removed.to_vec(), label)
    }

    /// Returns whether the move has effects to follow.
    pub const fn has_effects(&self) -> bool {
        self.is_chosen() || matches!(self, Self::Automatic { .. })
    }

    /// Returns whether the move has effects that the user has chosen, and so can meet a challenge.
    pub const fn is_chosen(&self) -> bool {
        matches!(self, Self::Actions(..) | Self::Change(..))
    }
}

/// One move.
#[derive(Clone, Debug)]
pub struct Move {
    /// What the user did.
    pub kind: MoveKind,
    /// The cursor's virtual time when it was made, in microseconds.
    pub at_us: u64,
    /// The actions that had been applied when it was complete.
    pub history: Vec<ScheduledAction>,
    /// Whether the move before it was still playing, or its result had only just appeared.
    pub is_early: bool,
}

impl Move {
    /// Creates a move that has ended at the session's cursor.
    pub fn at_cursor(kind: MoveKind, session: &Session) -> Self {
        Self { kind, at_us: session.now_us(), history: applied_actions(session).to_vec(), is_early: false }
    }

    /// Returns the actions that the move applied.
    pub fn actions(&self) -> &[ScheduledAction] {
        match &self.kind {
            MoveKind::Actions(actions, _) | MoveKind::Automatic { actions, .. } => actions,
            _ => &[],
        }
    }

    /// Returns the label of the lab's button with which the user made the move, if any.
    pub const fn label(&self) -> Option<LocalizedText> {
        match self.kind {
            MoveKind::Actions(_, Some(button)) => Some(button.label),
            _ => None,
        }
    }

    fn is_behind_cursor(&self, session: &Session) -> bool {
        self.at_us <= session.now_us() && applied_actions(session).starts_with(&self.history)
    }
}

/// The user's latest moves, oldest first.
#[derive(Clone, Debug, Default)]
pub struct MoveLog {
    moves: Vec<Move>,
    /// Whether the actions that the run opened with come from the user's own setup, rather than from a link.
    pub is_own_setup: bool,
}

impl MoveLog {
    /// Records the actions that the session can undo as the user's moves, without the buttons that made them.
    pub fn restore(&mut self, session: &Session) {
        let mut history = session.run().actions();
        let oldest = session.undo_sessions().last().unwrap_or(session);
        let (given, since_us) = match oldest.undo_points().last() {
            Some((count, position)) => (&oldest.run().actions()[..count], position.now_us),
            None => (oldest.run().actions(), oldest.now_us()),
        };
        // Another variant may start with other actions.
        let first = history.iter().take_while(|it| given.contains(it) || it.time.at_us < since_us).count();
        for count in session.undo_points().map(|(count, _)| count).chain([first]) {
            // One press may act at several times.
            for actions in
                history.get(count..).unwrap_or_default().chunk_by(|a, b| a.time.at_us == b.time.at_us).rev()
            {
                let kind = MoveKind::Actions(actions.to_vec(), None);
                self.moves.insert(
                    0,
                    Move { kind, at_us: actions[0].time.at_us, history: history.to_vec(), is_early: false },
                );
                history = &history[..history.len() - actions.len()];
            }
        }
    }

    /// Notes that the run was edited by a move of this kind, which ended at the session's cursor, or else in some
    /// other way. Either outdates an earlier move without effects, such as an undo.
    pub fn record(&mut self, mut kind: Option<MoveKind>, session: &Session) {
        // An outcome that changes halfway through the drag of a slider must still be told at its end.
        if let Some(MoveKind::Change(key, baseline)) = &mut kind
            && let Some(MoveKind::Change(earlier_key, earlier)) = self.moves.last().map(|it| &it.kind)
            && *key == *earlier_key
            && *key != VARIANT_KEY
        {
            baseline.include(earlier);
        }
        self.moves.retain(|earlier| match (&earlier.kind, &kind) {
            // A slider changes its setting many times a second.
            (MoveKind::Change(old, _), Some(MoveKind::Change(new, _))) => old != new,
            (earlier, _) => earlier.has_effects(),
        });
        self.moves.extend(kind.map(|kind| Move::at_cursor(kind, session)));
        self.moves.drain(..self.moves.len().saturating_sub(MAX_MOVES));
    }

    /// Returns whether the user has made no move.
    pub const fn is_empty(&self) -> bool {
        self.moves.is_empty()
    }

    /// Notes that the latest move [is early](Move::is_early).
    pub fn mark_early(&mut self) {
        if let Some(latest) = self.moves.last_mut() {
            latest.is_early = true;
        }
    }

    /// Forgets the changes of settings and of the variant, because the run may no longer have them.
    pub fn forget_changes(&mut self) {
        self.moves.retain(|made| !matches!(made.kind, MoveKind::Change(..)));
    }

    /// Returns the log for the same actions in a run that starts again, with another variant, setting or seed.
    /// `change` becomes its first move, made at the cursor of `next`.
    #[must_use]
    pub fn restarted(&self, change: Option<MoveKind>, next: &Session) -> Self {
        let mut log = Self::default();
        log.record(change, next);
        log.moves.extend(self.moves.iter().filter(|it| !it.actions().is_empty()).cloned());
        log
    }

    /// Returns the moves that lead to the cursor, latest first. There are none if an action that is not the user's, such
    /// as one from a link, has followed the latest.
    pub fn leading_to(&self, session: &Session) -> Vec<&Move> {
        let mut moves: Vec<&Move> =
            self.moves.iter().rev().filter(|it| it.is_behind_cursor(session)).collect();
        let is_latest = |it: &&Move| {
            it.kind == MoveKind::Reschedule || it.history.len() == session.state().actions_applied()
        };
        if !moves.first().is_some_and(is_latest) {
            moves.clear();
        }
        moves
    }
}

/// Returns the actions before the cursor.
pub fn applied_actions(session: &Session) -> &[ScheduledAction] {
    let actions = session.run().actions();
    actions.get(..session.state().actions_applied()).unwrap_or(actions)
}
