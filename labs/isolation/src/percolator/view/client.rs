//! A client's box: the stages of its transaction, and buttons that step and crash it.

use faultscope_core::Command as _;
use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::{Client, Command, Ending, Message, Stage, Transaction};

use crate::percolator::model::build_params;
use crate::percolator::{World, query, strings};

/// Returns a client's status, and whether it is a warning.
pub(super) fn status(client: &Client, lang: Lang) -> (String, bool) {
    match client.transaction {
        Transaction { ending: Some(ending), .. } => {
            (strings::ending_name(&ending, lang), !matches!(ending, Ending::Read | Ending::Committed))
        }
        Transaction { blocker: Some(_), .. } => {
            let is_cleaning =
                matches!(client.pending, Some((_, Message::Cleanup { .. } | Message::Commit { .. })));
            let text = if is_cleaning { strings::CLEANING_UP } else { strings::WAITING };
            (text.get(lang).to_owned(), true)
        }
        Transaction { start_ts, .. } => (timestamp(strings::START_TS, start_ts, lang), false),
    }
}

fn timestamp(text: LocalizedText, ts: Option<u64>, lang: Lang) -> String {
    ts.map(|ts| fill!(text, lang, ts)).unwrap_or_default()
}

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    rect: Rect,
    world: World<'_>,
    id: NodeId,
    transaction: &Transaction,
) {
    let (lang, client) = (diagram.lang(), query::client(world, id));
    let mut style = diagram.node_style(id, NodeShape::Box);
    style.icon = diagram.is_wide().then_some(Icon::User);
    let mut inside = diagram.node(id, rect, &style);
    let height =
        if diagram.is_wide() { 0.17 * inside.height } else { (0.5 * inside.height - 13.0).min(36.0) }
            .max(24.0);
    let (lower, upper) = (inside.take_bottom(height), inside.take_bottom(height));
    draw_stages(diagram, inside, id, transaction, client.is_some_and(Client::is_busy));

    let action = |command: Command| {
        diagram.require_running(id)?;
        match client {
            Some(client) if client.accepts(command) => Ok(Action::command(id, command.name())),
            Some(client) if client.is_busy() => Err(diagram.about(strings::STEP_UNFINISHED, id)),
            _ => Err(diagram.about(strings::TRANSFER_UNFINISHED, id)),
        }
    };
    let next = match transaction.stage(&build_params(diagram.settings())) {
        None | Some(Stage::Read) => strings::TRANSFER.get(lang).to_owned(),
        Some(stage) => strings::stage(&stage, lang),
    };
    let (fault_label, fault) = match client {
        Some(_) => (strings::CRASH, Action::crash(id)),
        None => (strings::RESTART, Action::Restart(id)),
    };
    for (rect, text, is_primary, action) in [
        (upper, next.as_str(), true, action(Command::Next)),
        (lower.column(0, 2, 2.0), strings::READ.get(lang), false, action(Command::Read)),
        (lower.column(1, 2, 2.0), fault_label.get(lang), false, Ok(fault)),
    ] {
        let label = fill!(strings::LABELED, lang, name = diagram.name(id), text);
        let hotspot = action.map(|action| Hotspot::new(label, Interaction::Act(vec![action])));
        diagram.button(Some(id), rect, text, is_primary, hotspot);
    }
}

/// Draws the stages as a list or, if that does not fit, as a line of numbers.
fn draw_stages(
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    id: NodeId,
    transaction: &Transaction,
    is_busy: bool,
) {
    let (lang, stages) = (diagram.lang(), build_params(diagram.settings()).stages());
    let done = usize::from(transaction.stages_done);
    rect.take_bottom(0.05 * rect.height);
    let balances: Vec<_> =
        transaction.balances.iter().flatten().map(|balance| format!("${balance}")).collect();
    let count = if transaction.is_read_only { 1 } else { stages.len() };
    for (index, stage) in stages.iter().enumerate().take(count) {
        let (tint, state, color) = match index {
            _ if index < done => (Tint::Ok, ChipState::Stored, ColorToken::Ink),
            _ if index == done && is_busy => (Tint::Warn, ChipState::Emphasized, ColorToken::Ink),
            _ if index == done && transaction.ending.is_some() => {
                (Tint::Danger, ChipState::Lost, ColorToken::Danger)
            }
            _ => (Tint::Neutral, ChipState::Pending, ColorToken::InkSoft),
        };
        let chip = Chip::new((index + 1).to_string(), tint).with_state(state);
        let mut widgets = diagram.widgets(id);
        if rect.height < 90.0 {
            widgets.chip(rect.centered(rect.width, Chip::HEIGHT).column(index, stages.len(), 3.0), &chip);
            continue;
        }
        let mut line = rect.row(index, stages.len(), 3.0);
        widgets.chip(line.take_left(28.0).take_left(22.0), &chip);
        let width = widgets.text(line, &strings::stage(stage, lang), font::BODY, color);
        line.take_left(width + 6.0);
        let detail = match stage {
            Stage::Read => balances.join(", "),
            Stage::CommitPrimary | Stage::CommitSecondary if index < done + usize::from(is_busy) => {
                timestamp(strings::COMMIT_TS, transaction.commit_ts, lang)
            }
            _ => continue,
        };
        widgets.first_fitting(line, &[&detail], font::BODY.bold().end(), ColorToken::Ink);
    }
}
