//! What a run that goes step by step shows of the termination protocols, in which the banks ask each other.

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{Commit, State};

use super::coins::TRAY_HEIGHT;
use super::gestures::DrawnBank;
use super::participant;
use crate::strings;

/// The distance between two banks that a waiting message needs, in pixels.
pub(super) const MIN_GAP: f64 = 100.0;

/// Draws what each bank has heard, and routes the banks' messages through the `headroom` above them, in pixels.
pub(super) fn draw(diagram: &mut Diagram<'_>, banks: &[DrawnBank<'_>], headroom: f64) {
    for (index, bank) in banks.iter().enumerate() {
        draw_report(diagram, bank);
        // Two banks have room between them.
        for (skipped, peer) in banks[index + 1..].iter().enumerate().filter(|_| banks.len() > 2) {
            let (start, end) = (bank.bounds.at(0.5, 0.0), peer.bounds.at(0.5, 0.0));
            let rise = Point::new(0.0, headroom * (skipped + 1) as f64 / (banks.len() - 1) as f64);
            diagram.route(bank.node.id, peer.node.id, [start, start - rise, end - rise, end]);
        }
    }
}

/// Draws the report that matters most to an undecided bank: that of a pre-committed node, or else of the lowest id.
fn draw_report(diagram: &mut Diagram<'_>, bank: &DrawnBank<'_>) {
    // The row is kept free even while it is empty, so that a report displaces nothing.
    let row = Rect { y: bank.bounds.bottom(), height: TRAY_HEIGHT, ..bank.bounds };
    diagram.panel(bank.node.id, row);
    diagram.widgets(bank.node.id).reserve(row);
    let Some(machine) = bank.node.machine().and_then(Commit::as_participant) else { return };
    let mut transactions = machine.transactions.values();
    let Some(txn) = transactions.find(|txn| txn.state.is_uncertain() && txn.inquiries > 0) else { return };
    let report = txn.termination.reports.iter().min_by_key(|(_, it)| it.state != State::PreCommitted);
    let lang = diagram.lang();
    let short = report.map_or_else(
        || strings::NO_ANSWER.get(lang).to_owned(),
        |(&id, report)| {
            let name = match id == txn.coordinator {
                true => participant::name(diagram, id),
                false => participant::name_or_letter(diagram, id),
            };
            fill!(strings::DESCRIBED_VOTE, lang, bank = name, vote = reported_state(report.state).get(lang))
        },
    );
    let long = fill!(strings::HEARD, lang, report = &short);
    diagram.widgets(bank.node.id).first_fitting(row, &[&long, &short], font::BODY.middle(), ColorToken::Ink);
}

/// Returns the name of the state in a report.
pub(super) const fn reported_state(state: State) -> LocalizedText {
    match state {
        State::PreCommitted => strings::PRE_COMMITTED,
        State::Prepared => strings::PREPARED,
        _ => strings::UNDECIDED_STATE,
    }
}
