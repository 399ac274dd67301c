//! Keeps the space-time diagram's window and cut in the run's link.

use faultscope_controller::panel_facts::PanelFact;
use faultscope_framework::render::spacetime::{CutFrontier, TimeWindow};
use faultscope_sim::MAX_TIME_US;

use super::{ViewState, default_window};
use crate::prelude::*;

impl ViewState {
    /// Shows the link's window and cut, once its run has loaded.
    pub(super) fn read_link(&mut self, session: &Session) {
        if self.has_read_link || session.is_loading() {
            return;
        }
        self.has_read_link = true;
        if let Some(&[from_us, until_us]) = PanelFact::Window.get(session)
            && from_us < until_us
            && until_us <= MAX_TIME_US
        {
            self.choose_window(TimeWindow { from_us, until_us }, session);
        }
        if let Some(times_us) = PanelFact::Cut.get(session) {
            let mut frontier = CutFrontier::at_time(session, session.now_us());
            for (node, &at_us) in session.world().nodes().zip(times_us) {
                frontier.set_time(&[node.id], at_us.min(MAX_TIME_US));
            }
            self.frontier = Some(frontier);
        }
    }

    /// Reports whichever of them differs from the link's.
    pub(super) fn write_link(&self, session: &Session, on_intent: &Callback<Intent>) {
        // The window stays while the cursor moves within it, whereas a fresh page would place it around the cursor.
        let is_needed = |window: &TimeWindow| {
            self.is_window_chosen || !self.is_playing && *window != default_window(self, session)
        };
        let window = self.window.filter(is_needed).map(|it| vec![it.from_us, it.until_us]);
        let cut_times_us = |cut: &CutFrontier| session.world().nodes().map(|it| cut.time_at(it.id)).collect();
        let cut = self.frontier.as_ref().map(cut_times_us);
        for (fact, numbers) in [(PanelFact::Window, window), (PanelFact::Cut, cut)] {
            if self.has_read_link && fact.get(session) != numbers.as_deref() {
                on_intent.emit(Intent::SetPanelFact(fact, numbers));
            }
        }
    }
}
