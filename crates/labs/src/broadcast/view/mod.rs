//! The view of broadcast.

mod fields;

use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::view::{Formatters, LabView, StateFn};
use faultscope_protocol::broadcast::Process;

use super::model::BroadcastModel;
use super::{Node, World, strings};

impl LabView for BroadcastModel {
    type History = ();

    const FORMATTERS: Formatters<Process> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Process> = fields::state;

    fn node_name(&self, _: World<'_>, node: Node<'_>, _: Lang) -> String {
        strings::process_name(node.id).to_owned()
    }

    fn appearance(&self, _: World<'_>, _: Node<'_>, _: Lang) -> NodeAppearance {
        NodeAppearance::default()
    }
}
