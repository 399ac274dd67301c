//! Node names, and the summaries shown outside the diagram. The tint identifies the last permanent checkpoint.

use faultscope_framework::lab::appearance::{NodeAppearance, Outline};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::recovery::RecoveryNode;

use super::state::{phase, storage};
use super::strings::{self, branch_letter, dollars};
use super::{Node, World};

/// Returns a node's name. Clients are numbered if there are several.
pub(super) fn node_name(world: World<'_>, node: Node<'_>, lang: Lang) -> String {
    match node.id.is_client() {
        true if world.clients().len() == 1 => strings::CLIENT.get(lang).to_owned(),
        true => strings::NUMBERED_CLIENT.fill(lang, &[("number", &node.id.number().to_string())]),
        false => strings::BRANCH.fill(lang, &[("letter", &branch_letter(node.id))]),
    }
}

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let epoch = storage(node).map_or(0, |saved| u64::from(saved.recovery_line));
    let mut appearance = NodeAppearance {
        epoch,
        epoch_label: epoch_label(epoch),
        remark_is_input: true,
        ..NodeAppearance::default()
    };
    match node.machine() {
        Some(RecoveryNode::Client(client)) if client.cash > 0 => {
            appearance.remark = strings::AMOUNT_CASH.fill(lang, &[("amount", &dollars(client.cash))]);
        }
        Some(RecoveryNode::Client(client)) if !client.queue.is_empty() => {
            appearance.remark = strings::WAITING.get(lang).to_owned();
        }
        Some(RecoveryNode::Branch(branch)) => {
            appearance.role = dollars(branch.account.balance);
            let (outline, remark) = match phase(node, branch) {
                "recording" => (Outline::Tentative, strings::RECORDING.get(lang)),
                "silent" => (Outline::Tentative, strings::NOT_SENDING.get(lang)),
                _ => (Outline::Plain, ""),
            };
            (appearance.outline, appearance.remark) = (outline, remark.to_owned());
        }
        _ => {}
    }
    appearance
}

/// Returns the number of the newest permanent checkpoint.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    world.servers().filter_map(storage).map(|saved| u64::from(saved.recovery_line)).max().unwrap_or(0)
}

/// Formats a checkpoint number, such as `C3`.
pub(super) fn epoch_label(epoch: u64) -> String {
    if epoch == 0 { String::new() } else { format!("C{epoch}") }
}
