//! The summary of each node for the space-time diagram, the inspector and screen readers.

use faultscope_framework::lab::appearance::{NodeAppearance, Outline, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::balance::{BALANCER, Balance, Balancer, REGISTRY, Server};

use super::{Node, World, state, strings};

pub(super) fn node_name(node: Node<'_>, lang: Lang) -> String {
    let name = match node.role() {
        _ if node.id.is_client() => strings::CLIENT,
        BALANCER => strings::BALANCER,
        REGISTRY => strings::REGISTRY,
        _ => strings::SERVER,
    };
    name.get(lang).to_owned()
}

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    let appearance = match node.machine() {
        Some(Balance::Balancer(balancer)) => balancer_appearance(balancer, lang),
        Some(Balance::Server(server)) => server_appearance(world, node, server, lang),
        Some(Balance::Registry(registry)) => {
            counted(strings::LISTED, registry.servers.len() as u64, Severity::Normal, lang)
        }
        Some(Balance::Client(client)) if client.failed > 0 => {
            counted(strings::FAILED, client.failed, Severity::Danger, lang)
        }
        Some(Balance::Client(client)) => counted(strings::SUCCEEDED, client.ok, Severity::Normal, lang),
        None => return NodeAppearance::default(),
    };
    NodeAppearance { role: node_name(node, lang), ..appearance }
}

/// Returns an appearance whose remark may contain a count.
fn counted(remark: LocalizedText, count: u64, severity: Severity, lang: Lang) -> NodeAppearance {
    NodeAppearance {
        remark: remark.fill(lang, &[("count", &count.to_string())]),
        severity,
        ..NodeAppearance::default()
    }
}

fn balancer_appearance(balancer: &Balancer, lang: Lang) -> NodeAppearance {
    if !balancer.is_active {
        return NodeAppearance { remark: strings::STANDBY.get(lang).to_owned(), ..NodeAppearance::default() };
    }
    if balancer.breaker.is_open {
        return NodeAppearance {
            outline: Outline::Thick,
            ..counted(strings::BREAKER_OPEN, 0, Severity::Danger, lang)
        };
    }
    let (up, total) = (state::available_count(balancer), balancer.backends.len() as u64);
    let remark = strings::AVAILABLE.fill(lang, &[("up", &up.to_string()), ("all", &total.to_string())]);
    let severity = match up {
        0 => Severity::Danger,
        _ if up < total => Severity::Warn,
        _ => Severity::Normal,
    };
    NodeAppearance { outline: Outline::Thick, remark, severity, ..NodeAppearance::default() }
}

fn server_appearance(world: World<'_>, node: Node<'_>, server: &Server, lang: Lang) -> NodeAppearance {
    let backend = state::backend(world, node.id).zip(node.params());
    let exclusion = backend.and_then(|(backend, params)| state::exclusion(backend, params));
    let jobs = server.working.iter().chain(&server.queue);
    let abandoned = jobs.filter(|job| state::is_abandoned(world, job)).count();
    let (remark, count, severity) = match exclusion {
        _ if server.hangs => (strings::HUNG, 0, Severity::Danger),
        _ if server.fails => (strings::RETURNS_ERRORS, 0, Severity::Danger),
        Some(reason) => (reason, 0, Severity::Warn),
        None if abandoned > 0 => (strings::ABANDONED, abandoned, Severity::Danger),
        None => (strings::WAITING, server.queue.len(), Severity::Normal),
    };
    let outline = if exclusion.is_some() { Outline::Tentative } else { Outline::Plain };
    NodeAppearance { outline, ..counted(remark, count as u64, severity, lang) }
}

/// Returns the number of available servers, so that the timeline's tint changes when one is marked up or
/// down.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    state::active_balancer(world).map_or(0, |(_, balancer)| state::available_count(balancer))
}
