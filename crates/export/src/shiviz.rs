//! Exports a run as a ShiViz log.

use std::io::{self, Write};

use faultscope_framework::run::session::Session;
use faultscope_framework::run::step_range::StepRange;
use faultscope_framework::run::vector_clock::{VectorClock, VectorClocks};
use faultscope_lab::i18n::Lang;
use faultscope_sim::StepKind;
use futures_lite::future::block_on;

use super::try_for_each_step;

/// ShiViz's default log pattern (`defaultParser` in its `js/shiviz.js`): a description line, then the host
/// and its vector clock as JSON.
pub const SHIVIZ_EXPRESSION: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";

/// Writes the span as a ShiViz log that matches [`SHIVIZ_EXPRESSION`], with two lines per step.
///
/// ShiViz reads a file's first line as the pattern and its second as the execution delimiter, so the log
/// starts with the pattern and a blank line. Neither matches as an event if the text is pasted. Lost messages
/// and network faults belong to no node and are omitted. Clocks are rebased to the span, because ShiViz
/// requires each host to count up from 1.
///
/// # Errors
/// If the output cannot be written.
pub fn shiviz(
    session: &Session,
    span: impl Into<StepRange>,
    lang: Lang,
    out: &mut dyn Write,
) -> io::Result<()> {
    block_on(shiviz_async(session, span, lang, out))
}

/// Like [`shiviz()`], but yields between steps.
///
/// # Errors
/// See [`shiviz()`].
pub async fn shiviz_async(
    session: &Session,
    span: impl Into<StepRange>,
    lang: Lang,
    out: &mut dyn Write,
) -> io::Result<()> {
    let span = span.into().clamp_to(session);
    writeln!(out, "{SHIVIZ_EXPRESSION}\n")?;
    let mut clocks = VectorClocks::default();
    let mut before = VectorClock::new();
    try_for_each_step(session, 1, span.last, |sim_state, step| {
        let clock = clocks.observe(sim_state, step);
        let Some(node) = step.node.filter(|_| step.kind != StepKind::Lost) else { return Ok(()) };
        if step.number < span.first {
            *before.entry(node).or_default() += 1;
            return Ok(());
        }
        let rebase = |(node, count): (&_, &u64)| {
            let count = count.saturating_sub(before.get(node).copied().unwrap_or(0));
            (count > 0).then(|| format!("\"{}\":{count}", session.display_id(*node)))
        };
        let counts: Vec<String> = clock.iter().filter_map(rebase).collect();
        writeln!(
            out,
            "{}\n{} {{{}}}",
            sanitize_description(&session.describe_step(step, lang)),
            session.display_id(node),
            counts.join(",")
        )
    })
    .await
}

/// Replaces newlines and braces so that a description cannot be parsed as a host and clock.
fn sanitize_description(description: &str) -> String {
    description.replace(['\n', '\r'], " ").replace('{', "(").replace('}', ")")
}
