//! What a link says about the narration: the moves that are told, and the plan of a press that is under way.
//!
//! The link's run has the planned moves as ordinary actions after its cursor, so that whatever reads only the run still makes them.
//! The view says how they form the plan. A narrated page takes them out of the run again, and then differs in nothing from the
//! sender's.

use faultscope_framework::run::move_log::applied_actions;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_framework::run::view::View;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::Action;

use super::press::{Lead, Press};
use super::{NarratedRun, Telling};
use crate::narrator::answer::Presentation;
use crate::narrator::control::control_label;
use crate::narrator::planner::{PlannedMove, button_with};
use crate::narrator::told_moves::ToldMoves;

/// The index of the button that was pressed last. In a figure, there follow the index of its [`LEADS`], and 1 or 0 for
/// [`Press::is_series`] and for [`Press::has_steps`].
const PRESSED: &str = "pressed";
/// Two numbers for each move that it has yet to make: the number of its actions, and one of the following.
const PLAN: &str = "plan";

const CHOSEN: u64 = 0;
const REQUEST_BEFORE_FAULT: u64 = 1;
const REQUEST_AFTER_FAULT: u64 = 2;

const LEADS: [Lead; 3] = [Lead::Move, Lead::Button, Lead::Earlier];

/// The label that a figure's button shows, and the one that its author has given it, if any.
type ButtonLabels = (String, Option<String>);

impl NarratedRun {
    /// Adds the facts with which a fresh page tells the same.
    pub fn write_view(&self, view: &mut View) {
        let press = &self.press;
        if self.presentation == Presentation::Figure {
            let lead = LEADS.iter().position(|lead| *lead == press.lead).unwrap_or_default();
            view.add(
                PRESSED,
                &[press.button as u64, lead as u64, press.is_series.into(), press.has_steps.into()],
            );
        } else if !press.plan.is_empty() {
            view.add(PRESSED, &[press.button as u64]);
        }
        for planned in &press.plan {
            let kind = match planned {
                PlannedMove { is_chosen: true, .. } => CHOSEN,
                PlannedMove { follows_fault: false, .. } => REQUEST_BEFORE_FAULT,
                PlannedMove { follows_fault: true, .. } => REQUEST_AFTER_FAULT,
            };
            view.add(PLAN, &[planned.actions.len() as u64, kind]);
        }
        self.forecaster.told_story().map_or(&self.linked, |story| &story.told_moves).write(view);
    }

    /// Makes the session's link name the moves that have yet to be made.
    pub fn link_plan(&self, session: &mut Session) {
        session.set_planned_actions(self.press.plan.last().map(|last| &last.history[..]));
    }

    /// Reads the moves that a link tells, once its run has loaded in `session`.
    pub fn read_moves(&mut self, view: &View, session: &Session) {
        self.linked = ToldMoves::read(view, session);
    }

    /// Takes over the link's press of one of the lab's buttons in *Play*.
    pub fn resume_linked_press(&mut self, view: &View, session: &mut Session) {
        let Some(index) = pressed_button(view) else { return };
        let Some(label) = control_label(session, index) else { return };
        self.take_over_plan(view, session, index, &label);
    }

    /// Takes over the link's press of a figure's button. `labels` returns those of the button at an index.
    pub fn resume_linked_figure_press(
        &mut self,
        view: &View,
        session: &mut Session,
        labels: &dyn Fn(usize, &Session) -> Option<ButtonLabels>,
    ) {
        let (Some(index), Some(&[_, lead, is_series, has_steps])) = (pressed_button(view), view.get(PRESSED))
        else {
            return;
        };
        let Some((shown, label)) = labels(index, session) else { return };
        let shown = LocalizedString::from_fn(&|_| shown.clone());
        self.linked.name_requests(&shown);
        self.take_over_plan(view, session, index, &shown);
        // What has been said while the run loaded is no earlier sentence of the press.
        self.telling = Telling::default();
        self.press.label = label;
        self.press.lead = LEADS.get(lead as usize).copied().unwrap_or_default();
        self.press.is_series = is_series == 1;
        self.press.has_steps = has_steps == 1;
    }

    /// Turns the actions after the cursor into the plan of the button at `index`, if they fit the view's. Otherwise they stay.
    fn take_over_plan(&mut self, view: &View, session: &mut Session, index: usize, label: &LocalizedString) {
        let plan = read_plan(view, session, label).unwrap_or_default();
        if !plan.is_empty() {
            let (applied, cursor, len) =
                (applied_actions(session).to_vec(), session.cursor_position(), session.len());
            session.switch_to_actions(&applied, false);
            session.go_to(cursor, u64::MAX);
            // The verdicts cover as many steps as the sender's did.
            session.play_ahead(u64::MAX, len.saturating_sub(session.len()));
        }
        self.press = Press::linked(index, plan);
        self.forget_story();
    }
}

fn pressed_button(view: &View) -> Option<usize> {
    usize::try_from(*view.get(PRESSED)?.first()?).ok()
}

/// Returns the view's plan, if it has exactly the actions after the session's cursor.
fn read_plan(view: &View, session: &Session, label: &LocalizedString) -> Option<Vec<PlannedMove>> {
    let (run, mut plan) = (session.run(), Vec::new());
    let mut start = applied_actions(session).len();
    for &[count, kind] in view.get(PLAN)?.as_chunks::<2>().0 {
        let scheduled = run.actions().get(start..start.checked_add(usize::try_from(count).ok()?)?)?;
        let step = run.common_prefix_len(&run.actions()[..start]);
        let actions: Vec<Action> = scheduled.iter().map(|it| it.action.clone()).collect();
        plan.push(PlannedMove {
            position: CursorPosition { step, now_us: scheduled.first()?.time.at_us },
            pressed: button_with(&actions, session, &run.state_after(step).world),
            actions,
            is_chosen: kind == CHOSEN,
            history: run.actions()[..start + scheduled.len()].to_vec(),
            follows_fault: kind == REQUEST_AFTER_FAULT,
            unfinished_button: None,
            button: label.clone(),
        });
        start += scheduled.len();
    }
    (start == run.actions().len()).then_some(plan)
}
