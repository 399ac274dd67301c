//! Turns one press of a button into moves: the requests that its fault needs, and the fault at its moment.
//!
//! A [`Planner`] finds the moves in slices. Each of two runs side by side has a plan of its own, because they may have
//! different leaders, or reach the moment at different times.
//!
//! For example, *Crash the coordinator* shows nothing in an idle system. The script's `control` entry says to start a
//! transfer `before`, and to wait `until` the votes are in. The plan is then the transfer now, and the crash at that
//! later position.
//!
//! A request `after` a fault waits until the fault's effects have been told. In *Play*, a fault that is made at once leaves it to be
//! planned when those have been forecast, so that the press need not simulate them.

use std::sync::Arc;

use faultscope_framework::run::buttons;
use faultscope_framework::run::move_log::PressedButton;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::World;

use super::control::{ControlRule, control_label, lab_controls};
use super::planner::{Button, PlannedMove, Planner, actions_of, waits_for_rest};
use super::slices::{Job, Slices, run_to_end};
use super::{Script, Story, Traffic};
use crate::LessonError;
use crate::language::moves::Instruction;

impl ControlRule {
    const fn has_requests(&self) -> bool {
        !self.before.is_empty() || !self.after.is_empty()
    }
}

impl Script {
    fn button_rule<'a>(&'a self, session: &'a Session, index: usize) -> Option<&'a ControlRule> {
        self.rule_of(session, lab_controls(session, session.world()).get(index)?.id)
    }

    fn rule_of<'a>(&'a self, session: &'a Session, id: &str) -> Option<&'a ControlRule> {
        self.control_rules(session).find(|rule| rule.ids.iter().any(|it| it == id))
    }

    /// Returns whether the lab's button at `index` makes requests around its fault.
    pub(super) fn has_requests(&self, session: &Session, index: usize) -> bool {
        self.button_rule(session, index).is_some_and(ControlRule::has_requests)
    }

    /// Returns the switch that a press of the lab's button at `index` must first turn on, if any.
    pub fn missing_traffic(&self, session: &Session, index: usize) -> Option<Traffic> {
        if !self.button_rule(session, index)?.needs_traffic {
            return None;
        }
        self.traffic(session).filter(|it| !it.is_on && self.plain_press(session, index).is_some())
    }

    /// Returns the one move of a press of the lab's button at `index`, without any request, or `None` if it is refused.
    pub fn plain_press(&self, session: &Session, index: usize) -> Option<PlannedMove> {
        run_to_end(self.plan_plain_press(session, index, &Slices::unbounded()))
    }

    async fn plan_plain_press(
        &self,
        session: &Session,
        index: usize,
        slices: &Slices,
    ) -> Option<PlannedMove> {
        let position = self.press_position(session, index, slices).await?;
        let pressed = lab_controls(session, session.world()).get(index).map(PressedButton::from);
        let mut ready = session.fork();
        slices.go_to(&mut ready, position).await;
        Some(PlannedMove {
            position,
            actions: buttons::actions(&ready, ready.state(), index),
            pressed,
            is_chosen: true,
            history: Vec::new(),
            follows_fault: false,
            unfinished_button: None,
            button: LocalizedString::default(),
        })
    }

    /// Starts to find the moves of a press of the lab's button at `index` in *Play*. There are none if it is refused. A user who
    /// presses before the run `is_at_rest` has chosen the moment, so the button adds its requests only if it cannot act.
    pub fn plan_press(
        self: &Arc<Self>,
        session: &Session,
        index: usize,
        is_at_rest: bool,
    ) -> Job<Vec<PlannedMove>> {
        let (script, session) = (self.clone(), session.fork());
        Job::new(async move {
            let slices = Slices::of(&session);
            let rule = script.button_rule(&session, index).filter(|it| it.has_requests());
            if (rule.is_none() || !is_at_rest)
                && let Some(plain) = script.plan_plain_press(&session, index, &slices).await
            {
                return vec![plain];
            }
            match rule {
                Some(rule) => script.plan_with_requests(&session, index, rule, &slices).await,
                None => Vec::new(),
            }
        })
    }

    async fn plan_with_requests(
        &self,
        session: &Session,
        index: usize,
        rule: &ControlRule,
        slices: &Slices,
    ) -> Vec<PlannedMove> {
        let button = |world: &World| lab_controls(session, world).into_iter().nth(index);
        let label = control_label(session, index).unwrap_or_default();
        let Some(mut planner) = plan_fault(self, session, &button, &label, rule, slices).await else {
            return Vec::new();
        };
        if let [fault] = &mut planner.moves[..] {
            fault.unfinished_button =
                button(session.world()).map(|it| it.id).filter(|_| !rule.after.is_empty());
        } else {
            planner.add_later_requests(rule).await;
        }
        planner.moves
    }

    /// Returns the requests that follow `fault`, which is the session's latest move and has this `story`.
    pub(super) async fn plan_later_requests(
        &self,
        session: &Session,
        fault: &PlannedMove,
        story: &Story,
        slices: &Slices,
    ) -> Vec<PlannedMove> {
        let Some(rule) = fault.unfinished_button.and_then(|id| self.rule_of(session, id)) else {
            return Vec::new();
        };
        let mut planner = Planner::new(self, session, fault.button.clone(), slices);
        if rule.after.first().is_some_and(waits_for_rest) {
            planner.go_to_rest(story).await;
        }
        planner.add_later_requests(rule).await;
        planner.moves
    }
}

/// Returns the moves of one press of the button with this label. There are none if the button cannot act.
pub(crate) async fn plan(
    script: &Script,
    session: &Session,
    button: Button<'_>,
    label: &LocalizedString,
    rule: &ControlRule,
    slices: &Slices,
) -> Vec<PlannedMove> {
    let Some(mut planner) = plan_fault(script, session, button, label, rule, slices).await else {
        return Vec::new();
    };
    planner.add_later_requests(rule).await;
    planner.moves
}

/// Plans a press up to its fault, unless the button cannot act.
async fn plan_fault<'a>(
    script: &'a Script,
    session: &Session,
    button: Button<'_>,
    label: &LocalizedString,
    rule: &ControlRule,
    slices: &'a Slices,
) -> Option<Planner<'a>> {
    let waits = rule.until.is_some() || actions_of(button(session.world())).is_empty();
    let until = rule.until.as_ref().and_then(|until| until.resolve(&[]).ok());
    // Each attempt makes some requests, and presses the button once a condition holds.
    let attempts: [(&[Instruction], _); 3] = [
        // A request may already be under way, so that the moment comes without another.
        (&[], until.as_ref()),
        (&rule.before, until.as_ref()),
        // Another fault may keep the moment from coming at all. The button then acts as soon as it can.
        (&[], None),
    ];
    for (requests, until) in attempts.into_iter().skip(usize::from(!waits)) {
        let mut planner = Planner::new(script, session, label.clone(), slices);
        if planner.make_requests(requests).await.is_none() {
            continue;
        }
        if !waits {
            planner.rest().await;
        }
        if planner.press_when(button, until).await.is_some() {
            planner.moves.last_mut()?.is_chosen = true;
            return Some(planner);
        }
    }
    None
}

/// Returns the moves of an author's own button, or why one of its instructions cannot be followed.
pub(crate) async fn plan_sequence(
    script: &Script,
    session: &Session,
    instructions: &[Instruction],
    slices: &Slices,
) -> Result<Vec<PlannedMove>, LessonError> {
    let mut planner = Planner::new(script, session, LocalizedString::default(), slices);
    let mut bindings = Vec::new();
    for Instruction { line, kind } in instructions {
        planner.follow(kind, &mut bindings).await.map_err(|kind| LessonError::new(*line, kind))?;
    }
    for planned in &mut planner.moves {
        planned.is_chosen = true;
    }
    Ok(planner.moves)
}
