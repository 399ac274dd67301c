//! Finds the moves of a figure's button, in slices.

use std::rc::Rc;

use faultscope_framework::run::session::Session;
use faultscope_lab::control::Control;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::World;

use super::offer::OfferKind;
use super::{Figure, ShownControl};
use crate::narrator::control::ControlRule;
use crate::narrator::plan::{plan, plan_sequence};
use crate::narrator::slices::Slices;
use crate::narrator::{Job, PlannedMove};

/// What a press of a figure's button does.
#[derive(Debug)]
pub enum FigurePlan {
    /// It makes these moves in the first run, and in the second. A run has none if the button cannot act there.
    Moves([Vec<PlannedMove>; 2]),
    /// It needs a reset first: the button is the author's own, is the only control, and can act only from the first frame.
    NeedsReset,
}

impl Figure {
    /// Starts to plan a press of a button in the `first` run, and in the `second` beside it, if any.
    pub fn plan_press(
        self: &Rc<Self>,
        shown: &ShownControl,
        first: &Session,
        second: Option<&Session>,
    ) -> Job<FigurePlan> {
        let (figure, shown, first, second) =
            (self.clone(), shown.clone(), first.fork(), second.map(Session::fork));
        Job::new(async move {
            let slices = Slices::of(&first);
            let mut moves = [figure.plan(&shown, &first, &slices).await, Vec::new()];
            let is_only_sequence = !shown.is_repair
                && matches!(&figure.controls[..], [only] if matches!(only.kind, OfferKind::Sequence(_)));
            if moves[0].is_empty()
                && is_only_sequence
                && !figure.plan(&shown, &figure.start, &slices).await.is_empty()
            {
                return FigurePlan::NeedsReset;
            }
            if let Some(second) = &second {
                moves[1] = figure.plan(&shown, second, &slices).await;
            }
            FigurePlan::Moves(moves)
        })
    }

    /// Returns the moves that a press of a button makes in a run, in order. There are none if it cannot act there.
    async fn plan(&self, shown: &ShownControl, session: &Session, slices: &Slices) -> Vec<PlannedMove> {
        let Some(offer) = self.controls.get(shown.index) else { return Vec::new() };
        if !shown.is_repair
            && let OfferKind::Sequence(instructions) = &offer.kind
        {
            return plan_sequence(&self.script, session, instructions, slices).await.unwrap_or_default();
        }
        let repair = shown.is_repair.then(|| Control::heal_with(self.repair(offer, session)));
        let button = |world: &World| repair.clone().or_else(|| self.control(offer, session, world));
        let plain = ControlRule::default();
        let rule =
            self.script.control_rules(session).find(|rule| !shown.is_repair && rule.ids.contains(&offer.id));
        let label = LocalizedString::from_fn(&|_| shown.label.clone());
        plan(&self.script, session, &button, &label, rule.unwrap_or(&plain), slices).await
    }
}
