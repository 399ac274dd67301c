//! View changes (§4.4) and the rules that make them live (§4.5.2).

use std::sync::Arc;

use super::Replica;
use crate::byzantine::pbft::message::{Message, NewView, ViewChange};
use crate::byzantine::pbft::note::Note;
use crate::byzantine::pbft::outbox::Outbox;
use crate::byzantine::pbft::params::{MAX_DOUBLINGS, Params, Rule};
use crate::byzantine::pbft::service::Request;

impl Replica {
    /// Returns what the view timer is running for: a view's oldest request, or else the start of that view.
    ///
    /// Executing other requests does not restart the timer, so a primary cannot starve one client. The primary runs
    /// it too, because it may be the only loyal replica left in its view that has not executed the request.
    pub(in crate::byzantine::pbft) fn awaited(&self, params: &Params) -> Option<(u64, Option<Request>)> {
        if !params.is_enabled(Rule::ViewChange) {
            None
        } else if self.is_changing_view {
            // Waiting for a quorum stops an isolated replica from running through the views alone.
            (self.support(self.view) >= params.quorum()).then_some((self.view, None))
        } else {
            self.pending.first().map(|&request| (self.view, Some(request)))
        }
    }

    /// Returns the view timeout, which doubles after each view change that executes nothing.
    pub fn view_timeout_us(&self, params: &Params) -> u64 {
        params.view_timeout_us << self.views_without_progress.saturating_sub(1).min(MAX_DOUBLINGS)
    }

    /// Counts the replicas that have asked for `view` or a later one.
    fn support(&self, view: u64) -> usize {
        self.view_changes.values().filter(|change| change.view >= view).count()
    }

    pub(in crate::byzantine::pbft) fn start_view_change(&mut self, view: u64, out: &mut Outbox<'_>) {
        self.view = view;
        self.is_changing_view = true;
        self.views_without_progress = self.views_without_progress.saturating_add(1);
        let prepared = self.certificates.values().cloned().collect();
        let change =
            Arc::new(ViewChange { view, replica: out.id, checkpoint: Arc::clone(&self.stable), prepared });
        self.view_changes.insert(out.id, Arc::clone(&change));
        out.record(Note::ViewChangeStarted(view));
        out.multicast(&Message::ViewChange(change));
        self.try_start_view(out);
    }

    pub(super) fn on_view_change(&mut self, change: Arc<ViewChange>, out: &mut Outbox<'_>) {
        if self.view_changes.get(&change.replica).is_some_and(|known| known.view >= change.view) {
            return;
        }
        if !change.is_valid(out.params) {
            return out.notes.push(Note::CertificateRejected(change.replica));
        }
        self.view_changes.insert(change.replica, change);
        // Any f + 1 replicas include a loyal one, so traitors alone cannot force a view change.
        let views = self.view_changes.values().map(|change| change.view);
        match views.filter(|&view| view > self.view && self.support(view) > out.params.tolerated()).max() {
            Some(view) => self.start_view_change(view, out),
            None => self.try_start_view(out),
        }
    }

    fn try_start_view(&mut self, out: &mut Outbox<'_>) {
        let changes = self.view_changes.values().filter(|change| change.view == self.view);
        if self.is_changing_view
            && out.is_primary(self.view)
            && changes.clone().count() >= out.params.quorum()
        {
            let new_view = Arc::new(NewView::new(self.view, changes.cloned().collect()));
            out.multicast(&Message::NewView(Arc::clone(&new_view)));
            self.enter_view(new_view, out);
        }
    }

    pub(super) fn on_new_view(&mut self, new_view: Arc<NewView>, out: &mut Outbox<'_>) {
        if new_view.view < self.view || self.is_active_in(new_view.view) {
            return;
        }
        if new_view.is_valid(out.params) {
            self.enter_view(new_view, out);
        } else {
            out.notes.push(Note::NewViewRejected(new_view.view));
        }
    }

    fn enter_view(&mut self, new_view: Arc<NewView>, out: &mut Outbox<'_>) {
        self.view = new_view.view;
        self.is_changing_view = false;
        self.slots.clear();
        self.votes.retain(|vote| vote.proposal.view >= new_view.view);
        out.record(Note::ViewEntered(new_view.view));
        for change in &new_view.view_changes {
            self.stabilize(&change.checkpoint, out);
        }
        for &proposal in &new_view.proposals {
            self.accept(proposal, out);
        }
        self.new_view = Some(new_view);
        self.propose_and_execute(out);
    }
}
