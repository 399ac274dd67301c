//! The names and one-line summaries of the monitoring nodes.

use faultscope_core::NodeId;
use faultscope_framework::lab::appearance::{NodeAppearance, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::detector::monitor::MonitoringNode;

use super::{Node, strings};

pub(super) const MONITOR_ID: NodeId = NodeId::server(1);
pub(super) const NOTIFIER_ID: NodeId = NodeId::server(2);
pub(super) const CART_ID: NodeId = NodeId::server(4);
pub(super) const SEARCH_ID: NodeId = NodeId::server(5);
pub(super) const DATABASE_ID: NodeId = NodeId::server(6);

/// Returns a node's name.
pub(super) fn name(id: NodeId) -> LocalizedText {
    match id {
        _ if id.is_client() => strings::ON_CALL,
        MONITOR_ID => strings::MONITOR,
        NOTIFIER_ID => strings::NOTIFIER,
        CART_ID => strings::CART,
        SEARCH_ID => strings::SEARCH,
        DATABASE_ID => strings::DATABASE,
        _ => strings::SHOP,
    }
}

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    let counted = |text: LocalizedText, count: usize| text.fill(lang, &[("count", &count.to_string())]);
    let alerts = |count: usize, is_unwatched: bool| match count {
        _ if is_unwatched => (strings::MONITOR_SILENT.get(lang).to_owned(), Severity::Danger),
        0 => (strings::NO_ALERTS.get(lang).to_owned(), Severity::Normal),
        _ => (counted(strings::ALERTS_FIRING, count), Severity::Danger),
    };
    let (remark, severity) = match node.machine() {
        Some(MonitoringNode::Monitor(monitor)) => match monitor.culprit {
            Some(id) => {
                (strings::ROOT_CAUSE_IS.fill(lang, &[("service", name(id).get(lang))]), Severity::Danger)
            }
            None => alerts(monitor.alarms.values().filter(|is_firing| **is_firing).count(), false),
        },
        Some(MonitoringNode::Notifier(notifier)) => alerts(notifier.firing.len(), notifier.is_unwatched),
        Some(MonitoringNode::OnCall(on_call)) => alerts(on_call.firing.len(), on_call.is_unwatched),
        Some(MonitoringNode::Service(service)) => match service.failed {
            _ if service.is_slow => (strings::IS_SLOW.get(lang).to_owned(), Severity::Danger),
            0 => (counted(strings::SERVED, service.ok as usize), Severity::Normal),
            failed => (counted(strings::FAILED, failed as usize), Severity::Warn),
        },
        None => (String::new(), Severity::Normal),
    };
    NodeAppearance { role: name(node.id).get(lang).to_owned(), remark, severity, ..NodeAppearance::default() }
}
