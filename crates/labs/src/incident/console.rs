//! The on-call console, which shows only the delayed and incomplete telemetry that has reached it.

use faultscope_framework::lab::appearance::Severity;
use faultscope_framework::lab::console::{Console, ConsoleLine, Gauge};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::incident::{self, IncidentNode, Phase, Replica};

use super::{World, strings};

/// Returns the console's contents, or `None` if remediation is automatic.
pub(super) fn console(world: World<'_>, lang: Lang) -> Option<Console> {
    let console = world.clients().find_map(|node| match node.machine()? {
        IncidentNode::Console(console) => Some(console),
        _ => None,
    })?;
    let line = |line: &incident::ConsoleEntry| ConsoleLine {
        written_us: line.written_us,
        received_us: line.received_us,
        is_alert: line.news.is_alert(),
        from: line.from,
        text: strings::console_event(&line.news, lang),
        severity: if line.news.is_alert() { Severity::Danger } else { Severity::Normal },
    };
    Some(Console { gauges: gauges(console, lang), lines: console.lines.iter().map(line).collect() })
}

fn gauges(console: &incident::Console, lang: Lang) -> Vec<Gauge> {
    let Some((heard_us, report)) = &console.report else { return Vec::new() };
    let gauge =
        |name: String, value: String, severity| Gauge { name, value, received_us: *heard_us, severity };
    let failed = strings::OF_REQUESTS.fill(
        lang,
        &[("failed", &report.failed.to_string()), ("all", &(report.ok + report.failed).to_string())],
    );
    let tone = if report.failed > 0 { Severity::Danger } else { Severity::Normal };
    let mut gauges = vec![gauge(strings::REQUESTS.get(lang).to_owned(), failed, tone)];
    for (host, responded, replica) in &report.hosts {
        let (value, tone) = match replica {
            _ if !responded => (strings::SILENT.get(lang).to_owned(), Severity::Danger),
            None => ("–".to_owned(), Severity::Normal),
            Some(Replica { phase: Phase::Ready, .. }) => {
                (strings::ANSWERS.get(lang).to_owned(), Severity::Normal)
            }
            Some(Replica { phase: Phase::Starting, .. }) => {
                (strings::STARTS.get(lang).to_owned(), Severity::Warn)
            }
            Some(Replica { crashes, .. }) => {
                (strings::CRASHED.fill(lang, &[("count", &crashes.to_string())]), Severity::Danger)
            }
        };
        let job = replica.map_or_else(String::new, |replica| strings::job_name(&replica.job, lang));
        gauges.push(gauge(format!("{host} {job}").trim_end().to_owned(), value, tone));
    }
    gauges
}
