//! Holds back a message that opens another variant until that variant's code has been downloaded.

use faultscope_catalogue as catalogue;
use faultscope_controller::Input;

use super::{LabPage, Msg};
use crate::prelude::*;

impl LabPage {
    /// Returns `msg` if it can be handled now, and otherwise keeps it for [`Self::resume_deferred`].
    pub(super) fn defer_until_loaded(&mut self, ctx: &Context<Self>, msg: Msg) -> Option<Msg> {
        let of_variant = |id: &str| format!("{}:{id}", self.controller.session().read().lab().id);
        let name = match &msg {
            Msg::Input(Input::Intent(Intent::Variant(id))) => Some(of_variant(id)),
            Msg::Input(Input::Intent(Intent::Compare(Some(versus)))) => versus.variant().map(of_variant),
            // Commands must finish in order, so every one may have to wait.
            Msg::Command(command) => command.strip_prefix("restore ").map(str::to_owned),
            _ => return Some(msg),
        };
        if self.deferred.is_empty() {
            let Some(name) = name.filter(|name| catalogue::is_pending(name)) else { return Some(msg) };
            let (link, opened) = (ctx.link().clone(), ctx.props().opened.clone());
            spawn_local(async move {
                // After a failure the run does not open, and the controller says why.
                let _ = catalogue::load_lab(&name).await;
                link.send_message(Msg::VariantLoaded(opened));
            });
        }
        self.deferred.push(msg);
        None
    }

    /// Handles the messages that have waited since `opened` was shown. Returns whether the page should re-render.
    pub(super) fn resume_deferred(&mut self, ctx: &Context<Self>, opened: &SessionHandle) -> bool {
        for (index, msg) in std::mem::take(&mut self.deferred).into_iter().enumerate() {
            if index > 0 {
                Component::update(self, ctx, msg);
            } else if *opened == ctx.props().opened || matches!(msg, Msg::Command(_)) {
                self.handle(ctx, msg);
            }
        }
        true
    }
}
