//! The view. While readers and writers race, it shows their steps beside the values in the cache and the databases,
//! above all possible orders. Under an open-loop workload, it shows where requests wait.

mod fields;
mod history;
mod load;
mod orders;
mod race;
mod values;

use faultscope_lab::control::ControlKind;
use faultscope_lab::prelude::*;
use faultscope_lab_shared::faults;
use faultscope_protocol::cache::orders::Orders;
use faultscope_protocol::cache::{CACHE, CacheAside, Command, Message, Params, Role, Strategy, Workload};

use self::history::Trace;
use self::values::{Freshness, price_chip};
use super::model::CacheModel;
use super::strings::{self, command_name, setting, view as text};
use super::{Node, World, query};

impl LabView for CacheModel {
    type History = Trace;

    const FORMATTERS: Formatters<CacheAside> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<CacheAside> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["steps", "latest", "orders", "buttons", "modes"];
    const EXTRAS: &'static [Extra] = &[("orders", &["strategy"])];
    const ANSWER_PARTS: &'static [&'static str] = &["verdict"];

    fn summary(&self, world: World<'_>, trace: &Trace, _: &Settings) -> Map<String, Value> {
        let counts = world.params().and_then(|params| trace.orders(params)).map(Orders::counts);
        merge_fields([
            json!({
                "cache": Freshness::of(world).id(),
                "is_settled": query::is_settled(world),
                "orders": counts.map(|counts| counts.orders),
                "stale_orders": counts.map(|counts| counts.stale),
                "burst": trace.burst,
                "waiting": world.clients().filter_map(query::app).map(|app| app.requests.len() as u64).sum::<u64>(),
                "hit_percent": trace.hit_percent(),
            }),
            fields::progress(world),
            faults::figures(&world),
        ])
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        world.params().map(|params| values::name(params, node.id, lang)).unwrap_or_default()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let Some(params) = world.params() else { return NodeAppearance::default() };
        let role = params.role(node.id);
        let remark = match role {
            _ if params.workload.is_open_loop() => String::new(),
            Role::Cache => values::Cached::of(world).chip(lang).label,
            Role::Primary | Role::Replica => strings::price(query::served_version(world, node.id)),
            _ if node.machine().is_some_and(CacheAside::is_busy) => text::BUSY.get(lang).to_owned(),
            _ => text::IDLE.get(lang).to_owned(),
        };
        NodeAppearance { role: strings::role(&role, lang), remark, ..NodeAppearance::default() }
    }

    fn draw(&self, world: World<'_>, trace: &Trace, diagram: &mut Diagram<'_>) {
        match world.params() {
            Some(params) if params.workload.is_open_loop() => load::draw(diagram, world, params, trace),
            Some(params) => race::draw(diagram, world, params, trace),
            None => diagram.peers(),
        }
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        use Message::{Done, Fill, Hit, Log, LogAck, Row, Set};
        let is_loaded = world.params().is_some_and(|params| params.workload.is_open_loop());
        let payload = match *sent.body {
            _ if is_loaded => return MessageStyle::background(),
            Log { .. } | LogAck { .. } | Done { .. } => return MessageStyle::background(),
            Hit { version, .. } | Row { version, .. } | Fill { version, .. } => version.map(price_chip),
            Set { version, .. } => Some(price_chip(version)),
            _ => None,
        };
        MessageStyle { payload, ..MessageStyle::labeled(strings::message(sent.body, false, wording)) }
    }

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let is_blocked = *command == Command::Next && !node.id.is_client() && !node.machine()?.is_busy();
        is_blocked.then_some(text::NOTHING_TO_DO)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let Some(params) = world.params() else { return Vec::new() };
        let heal = Control::heal(&world);
        let writer = params.nodes().find(|&id| params.role(id) == Role::Writer);
        vec![
            strategy_switch(params),
            workload_switch(params),
            Control::command("evict", text::EVICT, &world, Some(CACHE), command_name::EVICT),
            match writer {
                _ if heal.kind != ControlKind::Button(Vec::new()) => heal,
                Some(_) => Control::crash("crash-writer", text::CRASH_WRITER, &world, writer),
                None => Control::crash("crash-cache", text::CRASH_CACHE, &world, Some(CACHE)),
            },
        ]
    }
}

fn strategy_switch(params: &Params) -> Control {
    let strategies = [
        (text::DELETE_ONCE, Strategy::WriteDelete),
        (text::DELETE_TWICE, Strategy::DoubleDelete),
        (text::LEASES, Strategy::Lease),
        (text::LOG_AND_LEASES, Strategy::LogLease),
    ];
    let option = |(label, it): (_, Strategy)| (label, Interaction::Variant(it.id()), it == params.strategy);
    Control::switch("strategy", text::STRATEGY, strategies.map(option))
}

fn workload_switch(params: &Params) -> Control {
    let workloads = [
        (text::RACE, "rounds", Workload::Rounds),
        (text::HOT_KEY, "hot-key", Workload::HotKey),
        (text::MANY_KEYS, "many-keys", Workload::ManyKeys),
        (text::MISSING_KEYS, "missing-keys", Workload::MissingKeys),
    ];
    let option = |(label, id, it): (_, &str, _)| {
        (label, Interaction::Set(setting::WORKLOAD.key, id.to_owned()), it == params.workload)
    };
    Control::switch("workload", text::TRAFFIC, workloads.map(option))
}
