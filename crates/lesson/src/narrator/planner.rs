//! Makes moves in a copy of the run, to find their positions and actions. It simulates in [slices](super::slices).

use faultscope_core::NodeId;
use faultscope_framework::run::buttons;
use faultscope_framework::run::move_log::{MoveKind, MoveLog, PressedButton};
use faultscope_framework::run::predicate::{Predicate, PredicateMatcher};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Action, ScheduledAction, World};

use super::control::{ControlRule, find_button, lab_controls};
use super::moment::{first_position, go_past};
use super::slices::Slices;
use super::told_moves::ToldMoves;
use super::{Script, Story};
use crate::language::moves::{Bindings, Instruction, InstructionKind, Move, Wait};
use crate::{LessonErrorKind, MAX_UNTIL_STEPS, MAX_UNTIL_US};

/// Actions that playback applies when it reaches their position. Any other edit of the run invalidates them.
#[derive(Clone, Debug)]
pub struct PlannedMove {
    /// The position, in the run that has the plan's earlier moves.
    pub position: CursorPosition,
    /// The actions, of which there is at least one.
    pub actions: Vec<Action>,
    /// The lab's button that has these actions, if any.
    pub pressed: Option<PressedButton>,
    /// Whether this is what the reader asked for, rather than a request that goes with it.
    pub is_chosen: bool,
    /// All actions of the run once the move has been made, which a link names meanwhile. A move that never waits has none.
    pub(super) history: Vec<ScheduledAction>,
    /// Whether such a request comes after what the reader asked for.
    pub(super) follows_fault: bool,
    /// The id of this fault's button, if the requests after it have [yet to be planned](Script::plan_later_requests). The fault may
    /// put another button in its place.
    pub(super) unfinished_button: Option<&'static str>,
    /// The label of the button that such a request goes with.
    pub(super) button: LocalizedString,
}

impl PlannedMove {
    /// Returns the move for the log of `session`, which has just applied the actions.
    pub fn kind(&self, session: &Session) -> MoveKind {
        match MoveKind::latest_actions(self.actions.len(), self.pressed, session) {
            MoveKind::Actions(actions, _) if !self.is_chosen => MoveKind::Automatic {
                actions,
                follows_fault: self.follows_fault,
                button: self.button.clone(),
            },
            kind => kind,
        }
    }
}

/// A button, as a function of the run's state.
pub(crate) type Button<'a> = &'a dyn Fn(&World) -> Option<Control>;

/// Returns the actions of a control, if it is a button.
pub(crate) fn actions_of(control: Option<Control>) -> Vec<Action> {
    match control {
        Some(Control { kind: ControlKind::Button(actions), .. }) => actions,
        _ => Vec::new(),
    }
}

/// Returns the lab's button that has exactly these actions in `world`, if any.
pub(super) fn button_with(actions: &[Action], session: &Session, world: &World) -> Option<PressedButton> {
    let kind = ControlKind::Button(actions.to_vec());
    lab_controls(session, world).iter().find(|it| it.kind == kind).map(PressedButton::from)
}

/// Returns whether a request waits until the move before it has been told, unless a line before it says when.
pub(super) const fn waits_for_rest(request: &Instruction) -> bool {
    matches!(request.kind, InstructionKind::Do(_) | InstructionKind::Press(_))
}

/// A copy of the run, and the moves that have been made in it.
pub(super) struct Planner<'a> {
    script: &'a Script,
    slices: &'a Slices,
    session: Session,
    /// The label of the button that was pressed, if it has requests.
    button: LocalizedString,
    pub(super) moves: Vec<PlannedMove>,
}

impl<'a> Planner<'a> {
    pub(super) fn new(
        script: &'a Script,
        session: &Session,
        button: LocalizedString,
        slices: &'a Slices,
    ) -> Self {
        Self { script, slices, session: session.fork(), button, moves: Vec::new() }
    }

    /// Adds the requests that follow the rule's fault.
    pub(super) async fn add_later_requests(&mut self, rule: &ControlRule) {
        let first_request = self.moves.len();
        // The fault stands even if it leaves nobody to make the request.
        _ = self.make_requests(&rule.after).await;
        for request in &mut self.moves[first_request..] {
            request.follows_fault = true;
        }
    }

    /// Follows a control's `before` or `after` lines. Unless they say when, each move waits until the one before it has been
    /// told. Returns `None` if one is impossible.
    pub(super) async fn make_requests(&mut self, requests: &[Instruction]) -> Option<()> {
        let mut bindings = Vec::new();
        let mut has_waited = false;
        for request in requests {
            if waits_for_rest(request) && !has_waited {
                self.rest().await;
            }
            self.follow(&request.kind, &mut bindings).await.ok()?;
            has_waited = !request.is_move();
        }
        Some(())
    }

    /// Like [`Instruction::execute`], for the instructions that a button can have.
    pub(super) async fn follow(
        &mut self,
        instruction: &InstructionKind,
        bindings: &mut Bindings,
    ) -> Result<(), LessonErrorKind> {
        let from_step = self.session.step();
        match instruction.wait(&self.session, bindings)? {
            Wait::None => {}
            Wait::ToShowState => go_past(&mut self.session),
            Wait::ForRest => self.rest().await,
            Wait::Until(moment) => {
                let reached = self.play_until(&moment.predicate).await;
                moment.conclude(reached, &self.session, bindings)?;
            }
        }
        match instruction.resolve(&self.session, from_step, bindings)? {
            Some(Move::Apply(actions)) => self.apply(actions),
            Some(Move::Press(id)) => self.press(id).await,
            Some(Move::Set(..) | Move::Undo) | None => Ok(()),
        }
    }

    /// Presses a button as soon as it can act and `until` holds. Returns `None` if that is not soon.
    pub(super) async fn press_when(&mut self, button: Button<'_>, until: Option<&Predicate>) -> Option<()> {
        let mut matcher = until.map(|until| PredicateMatcher::new(until, &self.session));
        let position = first_position(
            &self.session,
            &mut |state, step| {
                matcher.as_mut().is_none_or(|it| it.holds(state, step).is_some())
                    && !actions_of(button(&state.world)).is_empty()
            },
            self.slices,
        )
        .await?;
        if position != self.session.cursor_position() || !self.moves.is_empty() {
            self.slices.go_to(&mut self.session, position).await;
            go_past(&mut self.session);
        }
        self.apply(actions_of(button(self.session.world()))).ok()
    }

    /// Moves on to the last sentence about the plan's latest move, if it has one.
    pub(super) async fn rest(&mut self) {
        if !self.moves.is_empty() {
            let (log, link) = (MoveLog::default(), ToldMoves::default());
            let story = Story::forecast(self.script, &log, &link, &self.session, None, self.slices).await;
            self.go_to_rest(&story).await;
        }
    }

    /// Moves on to the last sentence of `story`.
    pub(super) async fn go_to_rest(&mut self, story: &Story) {
        while let Some(stop) = story.next_stop(&self.session) {
            self.slices.go_to(&mut self.session, stop).await;
        }
        go_past(&mut self.session);
    }

    fn apply(&mut self, actions: Vec<Action>) -> Result<(), LessonErrorKind> {
        let position = self.session.cursor_position();
        let pressed = button_with(&actions, &self.session, self.session.world());
        self.session.apply_actions_until(&actions, position.now_us).map_err(LessonErrorKind::Run)?;
        self.moves.push(PlannedMove {
            position,
            actions,
            pressed,
            is_chosen: false,
            history: self.session.run().actions().to_vec(),
            follows_fault: false,
            unfinished_button: None,
            button: self.button.clone(),
        });
        Ok(())
    }

    /// Plays until a predicate holds, and returns the node that satisfies it. The reader is waiting, so this looks no further ahead
    /// than a press does, except for a given time.
    async fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        if let Some(at_us) = predicate.time_us() {
            return self.play_until_time(at_us).await.then_some(None);
        }
        let mut matcher = PredicateMatcher::new(predicate, &self.session);
        let mut found = None;
        let position = first_position(
            &self.session,
            &mut |state, step| {
                found = matcher.holds(state, step);
                found.is_some()
            },
            self.slices,
        )
        .await?;
        if position != self.session.cursor_position() {
            self.slices.go_to(&mut self.session, position).await;
            go_past(&mut self.session);
        }
        found
    }

    /// Plays until a virtual time in microseconds, and returns whether that is within the limits of a wait.
    async fn play_until_time(&mut self, at_us: u64) -> bool {
        match at_us.saturating_sub(self.session.now_us()) {
            0 => true,
            1..=MAX_UNTIL_US => {
                self.slices.play(MAX_UNTIL_STEPS, &mut |steps| self.session.play_ahead(at_us, steps)).await;
                self.session.advance(at_us, 1)
            }
            _ => false,
        }
    }

    async fn press(&mut self, id: &str) -> Result<(), LessonErrorKind> {
        let index = find_button(&self.session, id)?;
        let Some(position) = self.script.press_position(&self.session, index, self.slices).await else {
            return Err(LessonErrorKind::Refused(format!("“{id}” cannot act now")));
        };
        self.slices.go_to(&mut self.session, position).await;
        self.apply(buttons::actions(&self.session, self.session.state(), index))
    }
}
