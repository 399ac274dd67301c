//! Node appearance in the recovery lab. Each branch shows its balance and checkpoints, which makes rollbacks
//! visible.

use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::recovery::{Bank, Branch, BranchStorage, Checkpoint, Client, Order};

use super::state::{format_checkpoint, format_event, phase, storage};
use super::{Node, World, strings};

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Bank::Client(client)) => client_appearance(client, lang),
        Some(Bank::Branch(branch)) => branch_appearance(node, branch, lang),
        None => storage(node).map(storage_appearance).unwrap_or_default(),
    }
}

/// Shows the checkpoints, dashed if tentative, followed by any log entries.
fn storage_appearance(saved: &BranchStorage) -> NodeAppearance {
    let checkpoints = saved
        .checkpoints
        .iter()
        .map(|checkpoint| checkpoint_cell(checkpoint, checkpoint.number > saved.recovery_line));
    let log = saved.log.iter().map(|event| Cell { label: format_event(event), ..Cell::default() });
    NodeAppearance {
        epoch: u64::from(saved.recovery_line),
        epoch_label: epoch_label(u64::from(saved.recovery_line)),
        cells: checkpoints.chain(log).collect(),
        ..NodeAppearance::default()
    }
}

fn checkpoint_cell(checkpoint: &Checkpoint, is_tentative: bool) -> Cell {
    Cell { label: format_checkpoint(checkpoint), epoch: u64::from(checkpoint.number), is_tentative }
}

fn branch_appearance(node: Node<'_>, branch: &Branch, lang: Lang) -> NodeAppearance {
    let (edge, remark) = match phase(node, branch) {
        "recording" => (Edge::Tentative, strings::RECORDS.get(lang)),
        "silent" => (Edge::Tentative, strings::SILENT.get(lang)),
        _ => (Edge::Plain, ""),
    };
    let saved = storage_appearance(&branch.saved);
    let recorded = branch.recording.iter().map(|recording| checkpoint_cell(&recording.checkpoint, true));
    NodeAppearance {
        cells: saved.cells.into_iter().chain(recorded).collect(),
        role: strings::HAS.fill(lang, &[("balance", &branch.account.balance.to_string())]),
        remark: remark.to_owned(),
        remark_is_input: true,
        edge,
        severity: Severity::Normal,
        timer_arc: Some("checkpoint"),
        ..saved
    }
}

/// Shows the client's cash and pending order.
fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let cash = Cell { label: client.cash.to_string(), ..Cell::default() };
    let pending = client.queue.front().map(|(_, order)| match order {
        Order::Transfer { .. } => strings::TRANSFERS.get(lang).to_owned(),
        Order::Withdraw { .. } => strings::WITHDRAWS.get(lang).to_owned(),
    });
    NodeAppearance {
        role: pending.unwrap_or_default(),
        cells: if client.cash == 0 { Vec::new() } else { vec![cash] },
        ..NodeAppearance::default()
    }
}

/// Returns the number of the newest permanent checkpoint.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    world.servers().filter_map(storage).map(|saved| u64::from(saved.recovery_line)).max().unwrap_or(0)
}

/// Formats a checkpoint number, such as `C3`.
pub(super) fn epoch_label(epoch: u64) -> String {
    if epoch == 0 { String::new() } else { format!("C{epoch}") }
}
