//! The witness, which gives clients the address of the active site and arbitrates failover.

use faultscope_core::{Input, NodeId};

use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::{Failover, NodeEffects, Rule, SITES, Stable, View};

/// The witness, which issues views and acts as the name server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Witness {
    /// The latest view (persistent).
    pub view: View,
    /// The standby whose claim is pending while the active site is probed.
    pub candidate: Option<NodeId>,
}

impl Witness {
    pub(super) const fn boot(stable: &Stable) -> Self {
        Self { view: stable.view, candidate: None }
    }

    pub(super) fn handle(&mut self, input: Input<Failover>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Decide) => {
                if let Some(site) = self.candidate {
                    self.grant_claim(site, fx);
                }
            }
            Input::Timer(_) => {}
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        let view = self.view;
        match body {
            Message::Lookup if from.is_client() => fx.send(from, Message::Address { site: view.active }),
            Message::Claim { epoch, is_up_to_date, is_planned } if epoch == view.epoch => {
                self.on_claim(from, is_up_to_date, is_planned, fx);
            }
            Message::Rejoin { epoch } if (epoch, from, true) == (view.epoch, view.active, view.is_alone) => {
                self.install_view(view.next(from, false), fx);
            }
            // Without the rule `ask-witness`, sites change views on their own and the witness is only a name
            // server.
            Message::Active { view } if view > self.view => {
                self.view = view;
                fx.persist_forced(Stable { view, ..Stable::default() });
            }
            Message::Active { .. } => {}
            _ => fx.send(from, Message::Active { view }),
        }
    }

    /// Handles a request to continue alone.
    ///
    /// The active site's claim is granted immediately. The standby's is granted if it is up to date and the
    /// active site does not respond in time.
    fn on_claim(&mut self, from: NodeId, is_up_to_date: bool, is_planned: bool, fx: &mut NodeEffects<'_>) {
        let View { epoch, active, is_alone } = self.view;
        let is_eligible =
            if from == active { !is_alone } else { is_up_to_date || !fx.params().is_enabled(Rule::UpToDate) };
        if !is_eligible {
            return fx.send(from, Message::Active { view: self.view });
        }
        if from == active || is_planned {
            return self.grant_claim(from, fx);
        }
        if self.candidate.replace(from).is_none() {
            fx.set_timer(Timer::Decide, fx.params().decide_us);
        }
        fx.note(Note::Asked { site: active });
        fx.send(active, Message::StillThere { epoch });
    }

    fn grant_claim(&mut self, site: NodeId, fx: &mut NodeEffects<'_>) {
        self.install_view(self.view.next(site, true), fx);
        fx.note(Note::Decided { site, epoch: self.view.epoch });
    }

    /// Persists a view before announcing it, so that no epoch is issued twice.
    fn install_view(&mut self, view: View, fx: &mut NodeEffects<'_>) {
        self.view = view;
        self.candidate = None;
        fx.cancel_timer(Timer::Decide);
        fx.persist_forced(Stable { view, ..Stable::default() });
        for site in SITES {
            fx.send(site, Message::Active { view });
        }
    }
}
