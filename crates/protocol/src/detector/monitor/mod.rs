//! Pull-based monitoring: scraping, alerting and fault localisation.
//!
//! Modelled on Prometheus 2.42 and Alertmanager 0.25. The monitor scrapes its targets, and an alert fires
//! once its condition has held for some time. The notifier groups alerts on its own timer and pages the
//! on-call engineer. An alert that is not refreshed is resolved.
//!
//! Error counts cannot locate a fault, because errors are counted by callers and a dead service reports none.
//! The shop therefore records a trace of each request, showing which services took part and which call timed
//! out.
//!
//! The on-call engineer is guaranteed to learn either that a service is dead or that monitoring has stopped.

mod message;
mod note;
mod notifier;
mod scraper;
mod service;

use faultscope_core::{Effects, Input, NodeId, Protocol, params, rules};
pub use message::{Alert, AlertKind, Command, Message, Reply, SpanStatus, Timer, Trace};
pub use note::Note;
pub use notifier::{Notifier, OnCall};
pub use scraper::{Monitor, SampleStatus, Target, locate_root_cause};
use serde::Serialize;
pub use service::{PendingRequest, ROUTES, Service};

/// The role of the monitor in [`faultscope_core::NodeConfig::role`].
pub const MONITOR: u8 = 1;
/// The role of the notifier.
pub const NOTIFIER: u8 = 2;
/// The role of a service.
pub const SERVICE: u8 = 3;

const NOTIFIER_ID: NodeId = NodeId::server(2);
/// The front-end service, which receives user requests and calls the others.
pub const SHOP: NodeId = NodeId::server(3);
/// The number of services.
pub const SERVICE_COUNT: u16 = 4;

rules! {
    /// The rules of monitoring.
    switchable {
        DeadMansSwitch = "dead-mans-switch",
        TraceCalls = "trace-calls",
    }
    descriptive {
        Scrape = "scrape",
        Hold = "hold",
        Event = "event",
        Stale = "stale",
        Lookback = "lookback",
        Group = "group",
        Resolve = "resolve",
        Blame = "blame",
    }
}

/// The strategy for locating the faulty service.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Localization {
    /// Performs no localisation.
    #[default]
    None,
    /// Blames the deepest failed call of the failed traces.
    Trace,
    /// Blames the service that appears often in failed traces and rarely in successful ones.
    Suspicion,
}

params! {
    /// Parameters shared by all nodes of a run. Durations are in microseconds of the node's local clock.
    pub struct Params for Rule {
        /// The fault localisation strategy.
        locate: Localization = Localization::None,
        /// The interval between scrapes.
        scrape_us: u64 = 200_000,
        /// The timeout of a scrape.
        scrape_timeout_us: u64 = 60_000,
        /// The time for which an alert's condition must hold before it fires.
        hold_us: u64 = 500_000,
        /// The rule evaluation interval, or 0 to evaluate after every scrape.
        rules_us: u64 = 0,
        /// The time for which the last sample of a target remains valid once it is no longer scraped.
        lookback_us: u64 = 3_000_000,
        /// The number of scrape rounds until a removed target goes stale, or 0 for immediately.
        stale_rounds: u32 = 0,
        /// The notifier's delay before the first page, during which it collects further alerts.
        group_wait_us: u64 = 300_000,
        /// The interval between subsequent pages.
        group_interval_us: u64 = 1_500_000,
        /// The time after which an alert that is not refreshed is resolved.
        resolve_us: u64 = 1_200_000,
        /// The interval between user requests.
        request_us: u64 = 60_000,
        /// Whether users send requests.
        is_automatic: bool = true,
        /// The processing time of a request at each service.
        service_us: u64 = 3_000,
        /// The timeout of a call between services.
        call_us: u64 = 60_000,
    }
}

/// Durable state: a boot counter.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Stable {
    /// The number of times the node has booted.
    pub boot_count: u32,
}

/// The size of the range of request numbers reserved for each boot, so that none is reused.
const REQUEST_NUMBERS_PER_BOOT: u64 = 1_000_000;

/// The state machine of a node, by role.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MonitoringNode {
    /// Scrapes metrics and evaluates alert rules.
    Monitor(Monitor),
    /// Groups alerts and sends pages.
    Notifier(Notifier),
    /// Serves requests and exposes metrics.
    Service(Service),
    /// Receives pages.
    OnCall(OnCall),
}

type NodeEffects<'a> = Effects<'a, MonitoringNode>;

impl Protocol for MonitoringNode {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Stable;

    fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let boot_count = stable.boot_count.saturating_add(1);
        fx.persist_forced(Stable { boot_count });
        match fx.node_config().role {
            _ if fx.id().is_client() => Self::OnCall(OnCall::default()),
            MONITOR => Self::Monitor(Monitor::boot(boot_count, fx)),
            NOTIFIER => Self::Notifier(Notifier::boot(fx)),
            _ => Self::Service(Service::boot(boot_count, fx)),
        }
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut NodeEffects<'_>) {
        match self {
            Self::Monitor(monitor) => monitor.handle(input, fx),
            Self::Notifier(notifier) => notifier.handle(input, fx),
            Self::Service(service) => service.handle(input, fx),
            Self::OnCall(on_call) => on_call.handle(input, fx),
        }
    }
}
