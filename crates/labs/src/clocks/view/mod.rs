//! The view of logical clocks.

mod fields;

use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::view::{Formatters, LabView, StateFn};
use faultscope_protocol::clocks::logical::Process;

use super::model::LogicalModel;
use super::{Node, World, strings};

impl LabView for LogicalModel {
    type History = ();

    const FORMATTERS: Formatters<Process> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Process> = fields::state;

    fn node_name(&self, _: World<'_>, node: Node<'_>, _: Lang) -> String {
        strings::process_name(node.id).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, _: Lang) -> NodeAppearance {
        let role = node.machine().map(|process| process.clock.to_string()).unwrap_or_default();
        NodeAppearance { role, ..NodeAppearance::default() }
    }
}
