//! The summary of each node for the space-time diagram, the inspector and screen readers.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{Balancer, Server};

use crate::{Node, World, query, strings};

/// Returns an appearance whose remark may contain a count.
pub(super) fn counted(remark: LocalizedText, count: u64, severity: Severity, lang: Lang) -> NodeAppearance {
    NodeAppearance { remark: fill!(remark, lang, count), severity, ..NodeAppearance::default() }
}

pub(super) fn balancer_appearance(balancer: &Balancer, lang: Lang) -> NodeAppearance {
    if !balancer.is_active {
        return NodeAppearance { remark: strings::STANDBY.get(lang).to_owned(), ..NodeAppearance::default() };
    }
    if balancer.breaker.is_open {
        return NodeAppearance {
            outline: Outline::Thick,
            ..counted(strings::BREAKER_OPEN, 0, Severity::Danger, lang)
        };
    }
    let (up, total) = (query::available_count(balancer), balancer.backends.len() as u64);
    let remark = fill!(strings::AVAILABLE, lang, up, all = total);
    let severity = match up {
        0 => Severity::Danger,
        _ if up < total => Severity::Warn,
        _ => Severity::Normal,
    };
    NodeAppearance { outline: Outline::Thick, remark, severity, ..NodeAppearance::default() }
}

pub(super) fn server_appearance(
    world: World<'_>,
    node: Node<'_>,
    server: &Server,
    lang: Lang,
) -> NodeAppearance {
    let backend = query::backend(world, node.id).zip(node.params());
    let exclusion = backend.and_then(|(backend, params)| query::exclusion(backend, params));
    let (remark, count, severity) = match exclusion {
        _ if server.hangs => (strings::HUNG, 0, Severity::Danger),
        _ if server.fails => (strings::RETURNS_ERRORS, 0, Severity::Danger),
        Some(reason) => (reason, 0, Severity::Warn),
        None => (strings::WAITING, server.queue.len(), Severity::Normal),
    };
    let outline = if exclusion.is_some() { Outline::Tentative } else { Outline::Plain };
    NodeAppearance { outline, ..counted(remark, count as u64, severity, lang) }
}
