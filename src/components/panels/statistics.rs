//! Run statistics up to the cursor: messages by kind, bytes, latency, availability, writes and timeouts.

use faultscope_controller::panes::Pane;
use faultscope_controller::view::panels::statistics::{bin_latencies, format_percent};
use faultscope_framework::analysis::statistics::{MessageCounts, Statistics};
use faultscope_lab::units::format_duration;
use faultscope_sim::LatencyHistogram;

use super::PanelProps;
use super::inspector::message_icon;
use crate::components::panes;
use crate::prelude::*;

/// The statistics pane.
#[component]
pub(crate) fn StatisticsPanel(props: &PanelProps) -> Html {
    let session = props.handle.read();
    let lang = props.lang;
    let step = fill!(strings::UP_TO_STEP, lang, step = format_thousands(session.step()));
    html! {
        <section class={panes::class(Pane::Statistics)} aria-label={strings::STATISTICS.get(lang)}>
            <header>
                { panes::heading(Pane::Statistics, strings::STATISTICS.get(lang), &props.on_intent) }
                <span class="muted">{ step }</span>
            </header>
            if !panes::is_collapsed(Pane::Statistics) {
                <div class="scroll" tabindex="0" role="group" aria-label={strings::STATISTICS.get(lang)}>
                    { content(&session.statistics(), lang) }
                </div>
            }
        </section>
    }
}

fn content(statistics: &Statistics, lang: Lang) -> Html {
    html! {
        <>
            if statistics.kinds.is_empty() {
                <p class="note">{ strings::NO_MESSAGES.get(lang) }</p>
            } else {
                { message_table(statistics, lang) }
            }
            <dl class="kv figures">
                { for summary_rows(statistics, lang).into_iter().map(|(name, text)| html! {
                    <div class="row"><dt>{ name.get(lang) }</dt><dd>{ text }</dd></div>
                }) }
            </dl>
            { histogram(&statistics.latencies, lang) }
            <details class="more">
                <summary>{ strings::DEFINITIONS.get(lang) }</summary>
                <ul>{ for DEFINITIONS.iter().map(|text| html! { <li>{ text.get(lang) }</li> }) }</ul>
            </details>
        </>
    }
}

const DEFINITIONS: [LocalizedText; 5] = [
    strings::BYTES_HELP,
    strings::LATENCY_HELP,
    strings::AVAILABILITY_HELP,
    strings::OUTAGE_HELP,
    strings::WRITES_HELP,
];

fn message_table(statistics: &Statistics, lang: Lang) -> Html {
    let total =
        |kind: &MessageCounts| kind.stats.sent.max(kind.stats.delivered + kind.stats.lost + kind.in_flight);
    let max_count = statistics.kinds.iter().map(total).max().unwrap_or(0).max(1);
    let row = |kind: &MessageCounts| {
        let stats = kind.stats;
        html! {
            <tr key={stats.name} data-kind={stats.name}>
                <th scope="row">{ message_icon(kind.color, stats.is_reply) }<span>{ stats.name }</span></th>
                <td class="bar">{ bar(kind, max_count, lang) }</td>
                <td>{ format_thousands(stats.sent) }</td>
                <td class={(stats.lost > 0).then_some("bad")}>{ format_thousands(stats.lost) }</td>
                <td>{ format_thousands(kind.in_flight) }</td>
            </tr>
        }
    };
    let sum = |field: fn(&MessageCounts) -> u64| format_thousands(statistics.sum(field));
    html! {
        <table class="kinds">
            <thead><tr>
                <th scope="col">{ strings::KIND_COLUMN.get(lang) }</th><td></td>
                <th scope="col">{ strings::SENT_COLUMN.get(lang) }</th>
                <th scope="col">{ strings::LOST_COLUMN.get(lang) }</th>
                <th scope="col">{ strings::IN_FLIGHT_COLUMN.get(lang) }</th>
            </tr></thead>
            <tbody>{ for statistics.kinds.iter().map(row) }</tbody>
            <tfoot><tr>
                <th scope="row">{ strings::TOTAL.get(lang) }</th><td></td>
                <td>{ sum(|kind| kind.stats.sent) }</td><td>{ sum(|kind| kind.stats.lost) }</td><td>{ sum(|kind| kind.in_flight) }</td>
            </tr></tfoot>
        </table>
    }
}

/// Renders a stacked bar: solid for delivered, red for lost and outlined for in-flight messages.
fn bar(kind: &MessageCounts, max_count: u64, lang: Lang) -> Html {
    let stats = kind.stats;
    let to_width = |count: u64| count as f64 / max_count as f64 * 64.0;
    let arrived = to_width(stats.delivered);
    let lost = to_width(stats.lost);
    let in_flight = to_width(kind.in_flight);
    let label = fill!(
        strings::BAR_LABEL,
        lang,
        sent = format_thousands(stats.sent),
        arrived = format_thousands(stats.delivered),
        lost = format_thousands(stats.lost),
        in_flight = format_thousands(kind.in_flight)
    );
    let segment = |class: &'static str, from: f64, width: f64| {
        (width > 0.0).then(|| html! { <rect {class} x={format_length(from)} y="1" width={format_length(width)} height="6" /> })
    };
    html! {
        <svg class={format!("kind-{}", kind.color)} viewBox="0 0 64 8" width="64" height="8" role="img" aria-label={label.clone()}>
            <title>{ label }</title>
            { segment("arrived", 0.0, arrived) }
            { segment("lost", arrived, lost) }
            { segment("in-flight", arrived + lost, in_flight) }
        </svg>
    }
}

/// Returns the label and value of each statistic other than message counts. Shared with the comparison table.
pub(super) fn summary_rows(statistics: &Statistics, lang: Lang) -> Vec<(LocalizedText, String)> {
    let latencies = &statistics.latencies;
    let latency = |percent| latencies.percentile_us(percent).map_or_else(no_value, format_duration);
    let answered =
        [("part", format_thousands(latencies.count())), ("all", format_thousands(statistics.commands))];
    let answered = answered.each_ref().map(|(name, text)| (*name, text.as_str()));
    let has_commands = statistics.commands > 0;
    vec![
        (strings::BYTES, format_thousands(statistics.sum(|kind| kind.stats.bytes))),
        (strings::COMMANDS_ANSWERED, strings::COUNT_OF_TOTAL.fill(lang, &answered)),
        (strings::MEDIAN, latency(50)),
        (strings::P99, latency(99)),
        (strings::AVAILABILITY, statistics.availability_permille().map_or_else(no_value, format_percent)),
        (
            strings::LONGEST_OUTAGE,
            if has_commands {
                format_duration(statistics.availability.longest_outage_us)
            } else {
                no_value()
            },
        ),
        (strings::WRITES, format_thousands(statistics.writes)),
        (strings::TIMEOUTS, format_thousands(statistics.timeouts)),
    ]
}

fn no_value() -> String {
    "–".to_owned()
}

/// Renders the latency distribution on a log scale.
fn histogram(latencies: &LatencyHistogram, lang: Lang) -> Html {
    let buckets: Vec<(u64, u64, u32)> = latencies.buckets().collect();
    let (Some(&(low, ..)), Some(&(_, high, _))) = (buckets.first(), buckets.last()) else { return html! {} };
    let bins = bin_latencies(&buckets, low, high);
    let max_count = bins.iter().copied().max().unwrap_or(1).max(1);
    let mut path = String::new();
    for (index, count) in bins.into_iter().enumerate().filter(|(_, count)| *count > 0) {
        let height = 2.0 + f64::from(count) / f64::from(max_count) * 22.0;
        path.push_str(&format!("M{} 28v-{}", index * 6 + 3, format_length(height)));
    }
    let label = fill!(strings::LATENCIES, lang, low = format_duration(low), high = format_duration(high));
    html! {
        <figure class="histogram">
            <svg viewBox="0 0 144 29" role="img" aria-label={label.clone()} preserveAspectRatio="none">
                <path class="baseline" d="M0 28.5h144" /><path class="columns" d={path} />
            </svg>
            <figcaption class="muted">{ label }</figcaption>
        </figure>
    }
}
