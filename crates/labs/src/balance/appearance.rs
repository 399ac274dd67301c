//! Node appearance in the load balancing lab.
//!
//! The active balancer has a thick ring, and an unavailable server a dashed edge. Cells are requests, dashed
//! while queued.

use faultscope_framework::lab::appearance::{Cell, Edge, MAX_VISIBLE_CELLS, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_protocol::balance::{Algorithm, Balance, Balancer, Checks, Client, Job, Params, Server};

use super::{Node, World, state, strings};

pub(super) fn appearance(world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(Balance::Balancer(balancer)) => balancer_appearance(node, balancer, lang),
        Some(Balance::Server(server)) => server_appearance(world, node, server, lang),
        Some(Balance::Registry(registry)) => NodeAppearance {
            role: strings::REGISTRY.get(lang).to_owned(),
            remark: strings::LISTED.fill(lang, &[("count", &registry.servers.len().to_string())]),
            ..NodeAppearance::default()
        },
        Some(Balance::Client(client)) => client_appearance(client, lang),
        None => NodeAppearance::default(),
    }
}

fn balancer_appearance(node: Node<'_>, balancer: &Balancer, lang: Lang) -> NodeAppearance {
    if !balancer.is_active {
        return NodeAppearance { role: strings::STANDBY.get(lang).to_owned(), ..NodeAppearance::default() };
    }
    let algorithm = node.params().map_or(Algorithm::Random, |params| params.algorithm);
    let (up, total) = (state::available_count(balancer), balancer.backends.len() as u64);
    let remark = strings::AVAILABLE.fill(lang, &[("up", &up.to_string()), ("all", &total.to_string())]);
    let severity = if up == 0 {
        Severity::Danger
    } else if up < total {
        Severity::Warn
    } else {
        Severity::Normal
    };
    NodeAppearance {
        edge: Edge::Thick,
        role: strings::algorithm(&algorithm, lang),
        remark,
        severity,
        ..NodeAppearance::default()
    }
}

fn server_appearance(world: World<'_>, node: Node<'_>, server: &Server, lang: Lang) -> NodeAppearance {
    let balancer_view = state::active_balancer(world).and_then(|(_, balancer)| {
        let backend = balancer.backends.iter().find(|backend| backend.id == node.id)?;
        Some((backend, state::share_percent(balancer, backend)))
    });
    let params = node.params();
    let is_load_based =
        |params: &Params| matches!(params.algorithm, Algorithm::LeastConnections | Algorithm::TwoChoices);
    let share =
        balancer_view.map_or(String::new(), |(backend, share)| match params.is_some_and(is_load_based) {
            // Show the number that the algorithm compares.
            true => strings::OPEN.fill(lang, &[("count", &backend.open.to_string())]),
            false => format!("{share} %"),
        });
    let uses_registry = params.is_some_and(|params| params.checks == Checks::Registry);
    // Servers still process requests that the balancer has timed out.
    let is_abandoned = |job: &&Job| {
        let balancer = world.node(job.from).and_then(Node::machine);
        matches!(balancer, Some(Balance::Balancer(balancer)) if !balancer.calls.contains_key(&job.number))
    };
    let abandoned = server.working.iter().chain(&server.queue).filter(is_abandoned).count();
    let (remark, severity): (Option<LocalizedText>, Severity) = match balancer_view {
        _ if server.hangs => (Some(strings::HANGS), Severity::Danger),
        _ if server.fails => (Some(strings::ANSWERS_ERRORS), Severity::Danger),
        Some((backend, _)) if backend.is_ejected => (Some(strings::TAKEN_OUT), Severity::Warn),
        Some((backend, _)) if !backend.is_up && uses_registry => (Some(strings::NOT_LISTED), Severity::Warn),
        Some((backend, _)) if !backend.is_up => (Some(strings::MARKED_DOWN), Severity::Warn),
        _ if abandoned > 0 => (Some(strings::IN_VAIN), Severity::Danger),
        _ => (None, Severity::Normal),
    };
    let is_unavailable = balancer_view.is_some_and(|(backend, _)| !backend.is_available());
    let jobs = server.working.iter().map(|job| (job, false));
    let jobs = jobs.chain(server.queue.iter().map(|job| (job, true)));
    let cell = |(job, is_queued): (&Job, bool)| Cell {
        label: (job.number % 1_000).to_string(),
        epoch: 0,
        is_tentative: is_queued,
    };
    let total = server.working.len() + server.queue.len();
    NodeAppearance {
        edge: if is_unavailable { Edge::Tentative } else { Edge::Plain },
        role: share,
        remark: remark.map_or(String::new(), |text| text.fill(lang, &[("count", &abandoned.to_string())])),
        severity,
        cells: jobs.skip(total.saturating_sub(MAX_VISIBLE_CELLS)).map(cell).collect(),
        earlier_cells: total.saturating_sub(MAX_VISIBLE_CELLS),
        ..NodeAppearance::default()
    }
}

fn client_appearance(client: &Client, lang: Lang) -> NodeAppearance {
    let load = match client {
        Client { rate: 1.., .. } => strings::RATE.fill(lang, &[("count", &client.rate.to_string())]),
        Client { users: 1.., .. } => strings::USERS.fill(lang, &[("count", &client.users.to_string())]),
        _ => strings::CLIENT.get(lang).to_owned(),
    };
    let remark = strings::FAILED.fill(lang, &[("count", &client.failed.to_string())]);
    let (remark, severity) =
        if client.failed > 0 { (remark, Severity::Danger) } else { (String::new(), Severity::Normal) };
    // No lesson question asks about past failures, so they need not be hidden.
    NodeAppearance { role: load, remark, severity, remark_is_input: true, ..NodeAppearance::default() }
}

/// Returns the number of available servers, so that the timeline's tint changes when one is marked up or
/// down.
pub(super) fn timeline_epoch(world: World<'_>) -> u64 {
    state::active_balancer(world).map_or(0, |(_, balancer)| state::available_count(balancer))
}
