//! The view, which varies the nodes' colours and outlines as a real lab does.

mod fields;

use faultscope_core::Message;
use faultscope_lab::appearance::{NodeAppearance, Outline};
use faultscope_lab::fields::{FieldGroup, FieldOwners, FieldType};
use faultscope_lab::i18n::Wording;
use faultscope_lab::view::{Formatters, LabView, StateFn};

use super::model::LargeClusterModel;
use super::protocol::BenchNode;
use super::{Node, World};

impl LabView for LargeClusterModel {
    type History = ();

    const FORMATTERS: Formatters<BenchNode> = Formatters::<BenchNode>::without_commands(
        |message, _, _| message.name().to_owned(),
        |note, _| match *note {},
    );
    const STATE: StateFn<BenchNode> = fields::state;
    const FIELDS: &'static [FieldGroup] =
        &[FieldGroup { owners: FieldOwners::SERVERS, value_type: FieldType::Number, paths: "received" }];

    fn appearance(&self, _: World<'_>, node: Node<'_>, _: Wording<'_>) -> NodeAppearance {
        let received = node.machine().map_or(0, |state| state.received);
        let outline = match node.id.number() % 50 {
            0 => Outline::Thick,
            1 => Outline::Tentative,
            _ => Outline::Plain,
        };
        let epoch = received / 16;
        NodeAppearance {
            epoch,
            epoch_label: format!("T{epoch}"),
            outline,
            timer_arc: Some("beat"),
            ..NodeAppearance::default()
        }
    }
}
