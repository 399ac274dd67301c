//! Localised strings generated from `incident.i18n`, and their formatting functions.

use faultscope_core::NodeId;
use faultscope_lab::units::format_seconds;
use faultscope_protocol::detector::monitor::{SpanStatus, Trace};
use faultscope_protocol::incident::{
    self as protocol, Command, ConsoleEvent, Message, Note, OperatorAction, Params, Replica, Reply, Service,
    ServiceVersion,
};

include!(concat!(env!("OUT_DIR"), "/incident.rs"));

/// Returns the host of the deepest failed span of a trace, if any.
pub(super) fn failed_host(trace: &Trace) -> Option<NodeId> {
    trace.iter().find(|(_, span)| *span != SpanStatus::Ok).map(|(host, _)| *host)
}

/// Formats the first failed span of a trace, such as `n4 ✗`, or a tick if there is none.
fn format_outcome(trace: &Trace) -> String {
    failed_host(trace).map_or_else(|| "✓".to_owned(), |host| format!("{host} ✗"))
}

/// Returns a job's service name, with the version unless it is 1.
pub(super) fn job_name(job: &ServiceVersion, lang: faultscope_lab::i18n::Lang) -> String {
    let service = service_name(job.service).get(lang);
    if job.version > 1 { format!("{service} v{}", job.version) } else { service.to_owned() }
}

/// Returns the name of a host's replica, or that of a spare host.
pub(super) fn replica_name(replica: Option<Replica>, lang: faultscope_lab::i18n::Lang) -> String {
    replica.map_or_else(|| SPARE.get(lang).to_owned(), |replica| job_name(&replica.job, lang))
}

pub(super) const fn service_name(service: Service) -> faultscope_lab::i18n::LocalizedText {
    match service {
        Service::Shop => SHOP,
        Service::Stock => STOCK,
    }
}

/// Formats an optional job for a message label.
fn format_job(job: Option<&ServiceVersion>) -> String {
    job.map_or_else(|| "–".to_owned(), |job| job_name(job, faultscope_lab::i18n::Lang::En))
}

fn format_replica(replica: Option<&Replica>) -> String {
    format_job(replica.map(|replica| &replica.job))
}

fn format_hosts(hosts: &[NodeId]) -> String {
    if hosts.is_empty() {
        return "–".to_owned();
    }
    hosts.iter().map(NodeId::to_string).collect::<Vec<_>>().join(" ")
}
