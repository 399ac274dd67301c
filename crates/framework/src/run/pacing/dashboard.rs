//! Finds what an operator sees in a part of a run: the changes of the on-call dashboard, which shows no messages.

use faultscope_lab::i18n::Lang;
use faultscope_sim::{World, stable_hash};

use super::cues::{Cue, Source, letters};
use crate::run::session::CursorPosition;

/// The maximum number of times that the dashboard is read, which bounds the cost of planning.
const MAX_READINGS: u64 = 200;

/// Returns a cue for each change of a metric's status and for each alert, ordered by their start.
pub(super) fn cues(source: Source<'_>, from: CursorPosition, to: CursorPosition) -> Vec<Cue> {
    let period_us = to.now_us.saturating_sub(from.now_us) / MAX_READINGS;
    let mut shown = statuses(source, &source.run.state_after(from.step).world);
    let (mut cues, mut next_us) = (Vec::new(), from.now_us);
    source.run.replay(from.step + 1, to.step, |state, step| {
        if step.at_us < next_us && step.number < to.step {
            return;
        }
        next_us = step.at_us.saturating_add(period_us);
        let at = CursorPosition { step: step.number, now_us: step.at_us };
        let now = statuses(source, &state.world);
        let changed = now.iter().filter(|status| !shown.contains(status));
        cues.extend(changed.map(|&status| source.change("dashboard", status, at)));
        shown = now;
    });
    cues
}

/// Returns a hash of each metric without its numbers, which change with every report, and of each alert.
fn statuses(source: Source<'_>, world: &World) -> Vec<u64> {
    let console = source.variant.console(world, Lang::En.into()).unwrap_or_default();
    let gauges =
        console.gauges.iter().map(|it| stable_hash(&(&it.name, letters(&it.value), it.severity as u8)));
    let alerts =
        console.lines.iter().filter(|line| line.is_alert).map(|line| line.received_us.cast_unsigned());
    gauges.chain(alerts).collect()
}
