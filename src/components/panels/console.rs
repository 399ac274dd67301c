//! The on-call console, which shows only the metrics, alerts and log lines that have reached the operator.

use faultscope_core::elapsed_us;
use faultscope_lab::appearance::Severity;
use faultscope_lab::on_call_console::{MetricReading, OnCallLogEntry};
use faultscope_lab::units::format_signed;

use super::PanelProps;
use crate::components::icons::icon;
use crate::prelude::*;

/// The number of most recent lines shown.
const MAX_LINES: usize = 60;

/// The minimum delivery delay at which a line is labelled as late.
const LATE_THRESHOLD_US: u64 = 500_000;

/// The on-call console. Renders nothing if the variant has none.
#[component]
pub(crate) fn ConsolePanel(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let Some(console) = session.variant().console(session.world(), session.wording(lang)) else {
        return html! {};
    };
    let gauge = |gauge: &MetricReading| {
        let ago = fill!(
            strings::CONSOLE_AGO,
            lang,
            time = format_time(elapsed_us(gauge.received_us, console.now_us))
        );
        html! {
            <div key={gauge.name.clone()} class={severity_class(gauge.severity)}>
                <dt>{ &gauge.name }</dt><dd><b>{ &gauge.value }</b><span>{ ago }</span></dd>
            </div>
        }
    };
    let line = |line: &OnCallLogEntry| {
        let delay_us = elapsed_us(line.written_us, line.received_us);
        html! {
            <li class={classes!(severity_class(line.severity), line.is_alert.then_some("alert"))}>
                <time>{ format_signed(line.written_us, format_time) }</time>
                <b>{ session.node_name(line.from, lang) }</b>
                <span>
                    if line.is_alert { { icon(Icon::Pending) }<span class="visually-hidden">{ strings::CONSOLE_ALERT.get(lang) }</span> }
                    { line.text.clone() }
                    if delay_us >= LATE_THRESHOLD_US { <i>{ fill!(strings::CONSOLE_LATE, lang, time = format_time(delay_us)) }</i> }
                </span>
            </li>
        }
    };
    html! {
        <section class="console" aria-label={strings::CONSOLE_TITLE.get(lang)} tabindex="0">
            <h3 class="label">{ strings::CONSOLE_LINES.get(lang) }</h3>
            if console.lines.is_empty() { <p class="note">{ strings::CONSOLE_EMPTY.get(lang) }</p> }
            <ol>{ for console.lines.iter().rev().take(MAX_LINES).map(line) }</ol>
            // For screen readers only, since the dashboard draws the same values.
            <div class="visually-hidden">
                <h3>{ strings::CONSOLE_METRICS.get(lang) }</h3>
                <dl>{ for console.gauges.iter().map(gauge) }</dl>
            </div>
        </section>
    }
}

fn severity_class(severity: Severity) -> Option<&'static str> {
    match severity {
        Severity::Normal => None,
        Severity::Warn => Some("pending"),
        Severity::Danger => Some("bad"),
    }
}
