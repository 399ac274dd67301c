//! The variants with a monitor that pulls metrics, by a machine of their own, [`faultscope_protocol::detector::monitor`].

mod properties;
#[cfg(test)]
mod tests;
mod words;

use std::ops::RangeInclusive;
use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::detector::monitor::{
    Command, Locate, MONITOR, Monitor, NOTIFIER, Notifier, OnCall, Rule, SERVICE, SERVICES, SHOP, Service,
    Setup, Value as Seen, Watching,
};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value, json};

use self::words::{argument, command, setting, variant};
use crate::lab::{About, Assumptions, Blueprint, Variant, fields};
use crate::look::{Cell, Edge, Look, Tone};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::{Lang, Text};

/// A variant of the monitor.
pub(super) struct Watched {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::ONE_FAULT, words::NOTIFIER_RUNS],
};

/// Products wait for minutes where this lab waits for seconds.
const MINUTES_US: RangeInclusive<u64> = 1_000..=600_000_000;

const TOLD: &str = "on-call-knows";
const CAUSE: &str = "root-cause";

const DATABASE_DEAD: &str = "detector:locate-by-count;r1;s1;@1000000crash.n6";

pub(super) static SCRAPE: Watched = Watched { about: &variant::SCRAPE.right(ASSUMES, &[TOLD]), preset: "" };
pub(super) static BY_TRACE: Watched =
    Watched { about: &variant::LOCATE_BY_TRACE.right(ASSUMES, &[TOLD, CAUSE]), preset: "locate=trace" };
pub(super) static BY_SUSPICION: Watched =
    Watched { about: &variant::SUSPICION.right(ASSUMES, &[TOLD, CAUSE]), preset: "locate=suspicion" };
pub(super) static BY_COUNT: Watched = Watched {
    about: &variant::LOCATE_BY_COUNT.naive(DATABASE_DEAD, ASSUMES, &[CAUSE]),
    preset: "locate=trace;without=trace-calls",
};

const TARGET: &[Argument] = &[argument::TARGET.of(ArgumentKind::Role(SERVICE))];
static COMMANDS: &[CommandSchema] = &[
    command::SLOW.taken_by(Taker::Role(SERVICE), &[]),
    command::USUAL.taken_by(Taker::Role(SERVICE), &[]),
    command::REMOVE.taken_by(Taker::Role(MONITOR), TARGET),
    command::DELETE.taken_by(Taker::Role(MONITOR), &[]),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "slow" => Command::Slow,
        "usual" => Command::Usual,
        "remove" => Command::Remove(given.node(0)),
        _ => Command::Delete,
    })
}

impl Variant for Watched {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::LOCATE.choice(),
            setting::SCRAPE_US.micros(defaults.scrape_us),
            setting::SCRAPE_TIMEOUT_US.micros(defaults.scrape_timeout_us),
            setting::HOLD_US.micros(defaults.hold_us),
            setting::RULES_US.micros(defaults.rules_us).within(0..=10_000_000),
            setting::LOOKBACK_US.micros(defaults.lookback_us).within(MINUTES_US),
            setting::STALE_ROUNDS.number(0..=10, defaults.stale_rounds.into()),
            setting::GROUP_WAIT_US.micros(defaults.group_wait_us).within(MINUTES_US),
            setting::GROUP_INTERVAL_US.micros(defaults.group_interval_us).within(MINUTES_US),
            setting::RESOLVE_US.micros(defaults.resolve_us).within(MINUTES_US),
            setting::REQUEST_US.micros(defaults.request_us),
            setting::CALL_US.micros(defaults.call_us),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((1_000, 4_000), (0, 1_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = Setup {
            without: settings.without(),
            locate: match settings.choice("locate") {
                "trace" => Locate::Trace,
                "suspicion" => Locate::Suspicion,
                _ => Locate::None,
            },
            scrape_us: settings.number("scrape_us"),
            scrape_timeout_us: settings.number("scrape_timeout_us"),
            hold_us: settings.number("hold_us"),
            rules_us: settings.number("rules_us"),
            lookback_us: settings.number("lookback_us"),
            stale_rounds: settings.number("stale_rounds") as u32,
            group_wait_us: settings.number("group_wait_us"),
            group_interval_us: settings.number("group_interval_us"),
            resolve_us: settings.number("resolve_us"),
            request_us: settings.number("request_us"),
            call_us: settings.number("call_us"),
            ..Setup::default()
        };
        let machine = TypedFactory::<Watching> { setup: Arc::new(setup), load: None, command: read_command };
        Blueprint::of(&[(1, MONITOR), (1, NOTIFIER), (SERVICES, SERVICE)], 1, machine)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        let value = match node.machine::<Watching>() {
            Some(Watching::Monitor(monitor)) => monitor_state(monitor),
            Some(Watching::Notifier(notifier)) => json!({
                "role": "notifier",
                "firing": notifier.firing.iter().map(|alarm| words::alarms(&[*alarm])).collect::<Vec<_>>(),
                "unwatched": notifier.is_unwatched,
            }),
            Some(Watching::Service(service)) => json!({
                "role": service_name(node.id, Lang::En),
                "life": service.life,
                "slow": service.is_slow,
                "ok": service.ok,
                "failed": service.failed,
                "open": service.open.len() as u64,
            }),
            Some(Watching::OnCall(person)) => json!({
                "role": "on call",
                "pages": person.pages,
                "firing": person.firing.iter().map(|alarm| words::alarms(&[*alarm])).collect::<Vec<_>>(),
                "culprit": person.culprit,
                "unwatched": person.is_unwatched,
            }),
            None => json!({}),
        };
        fields([value])
    }

    crate::lab::say_by_words!();

    fn look(&self, _: &World, node: &Node, lang: Lang) -> Look {
        match node.machine::<Watching>() {
            Some(Watching::Monitor(monitor)) => monitor_look(monitor, lang),
            Some(Watching::Notifier(notifier)) => notifier_look(notifier, lang),
            Some(Watching::Service(service)) => service_look(node.id, service, lang),
            Some(Watching::OnCall(person)) => on_call_look(person, lang),
            None => Look::default(),
        }
    }

    /// The calls of the services; and whom the monitor asks.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let [monitor, notifier] = [1, 2].map(NodeId::server);
        let n = NodeId::server;
        let calls = [(SHOP, n(4)), (SHOP, n(5)), (n(4), n(6)), (n(5), n(6)), (monitor, notifier)];
        let people = world.clients().map(|person| (notifier, person.id));
        calls.into_iter().chain(people).collect()
    }

    /// How many alarms fire.
    fn era(&self, world: &World) -> u64 {
        let notifier = world.node(NodeId::server(2)).and_then(|node| node.machine::<Watching>());
        if let Some(Watching::Notifier(notifier)) = notifier { notifier.firing.len() as u64 } else { 0 }
    }

    fn era_words(&self, era: u64) -> String {
        format!("{era} !")
    }
}

const fn value_word(value: Seen) -> &'static str {
    match value {
        Seen::None => "none",
        Seen::Fresh => "fresh",
        Seen::Silent => "silent",
        Seen::Repeated => "repeated",
    }
}

fn monitor_state(monitor: &Monitor) -> Value {
    let targets: Map<String, Value> =
        monitor.targets.iter().map(|(id, known)| (id.to_string(), json!(value_word(known.value)))).collect();
    let alarms = |fires: bool| -> Vec<String> {
        let alarms = monitor.alarms.iter().filter(|(_, is_firing)| **is_firing == fires);
        alarms.map(|(alarm, _)| words::alarms(&[*alarm])).collect()
    };
    json!({
        "role": "monitor",
        "targets": targets,
        "pending": alarms(false),
        "firing": alarms(true),
        "culprit": monitor.culprit,
    })
}

/// What a service does in the shop.
fn service_name(id: NodeId, lang: Lang) -> &'static str {
    let name = match id.number() {
        3 => words::SHOP,
        4 => words::CART,
        5 => words::SEARCH,
        _ => words::DATABASE,
    };
    name.get(lang)
}

fn say(text: Text, lang: Lang, key: &str, value: &dyn ToString) -> String {
    text.fill(lang, &[(key, &value.to_string())])
}

/// A cell for each target whose numbers it has: dashed where these say that it is silent, tinted where they are old.
fn monitor_look(monitor: &Monitor, lang: Lang) -> Look {
    let targets = monitor.targets.iter().filter(|(_, known)| known.value != Seen::None);
    let cells = targets.map(|(id, known)| Cell {
        words: id.to_string(),
        epoch: u64::from(known.value == Seen::Repeated),
        is_tentative: known.value == Seen::Silent,
    });
    let (remark, tone) = match monitor.culprit {
        Some(culprit) => (say(words::AT_FAULT, lang, "who", &culprit), Tone::Danger),
        None => (String::new(), Tone::Calm),
    };
    Look {
        edge: Edge::Thick,
        role: words::MONITOR.get(lang).to_owned(),
        remark,
        tone,
        cells: cells.collect(),
        arc: Some("next scrape"),
        ..Look::default()
    }
}

fn notifier_look(notifier: &Notifier, lang: Lang) -> Look {
    let (remark, tone) = match notifier.firing.len() {
        _ if notifier.is_unwatched => (words::MONITOR_SILENT.get(lang).to_owned(), Tone::Danger),
        0 => (String::new(), Tone::Calm),
        count => (say(words::ALARMS, lang, "count", &count), Tone::Warn),
    };
    Look { role: words::NOTIFIER.get(lang).to_owned(), remark, tone, arc: Some("group"), ..Look::default() }
}

fn service_look(id: NodeId, service: &Service, lang: Lang) -> Look {
    let (remark, tone) = match service.failed {
        _ if service.is_slow => (words::IS_SLOW.get(lang).to_owned(), Tone::Danger),
        0 => (String::new(), Tone::Calm),
        count => (say(words::FAILED, lang, "count", &count), Tone::Warn),
    };
    Look {
        epoch: u64::from(service.life),
        role: service_name(id, lang).to_owned(),
        remark,
        tone,
        ..Look::default()
    }
}

fn on_call_look(person: &OnCall, lang: Lang) -> Look {
    let (remark, tone) = match (&person.firing[..], person.culprit) {
        _ if person.is_unwatched => (words::NOBODY_WATCHES.get(lang).to_owned(), Tone::Danger),
        ([], _) => (words::ALL_WELL.get(lang).to_owned(), Tone::Calm),
        (_, Some(culprit)) => (say(words::AT_FAULT, lang, "who", &culprit), Tone::Danger),
        ([(cause, target)], None) => (format!("{} {target}", words::cause_word(*cause)), Tone::Danger),
        (firing, None) => (say(words::ALARMS, lang, "count", &firing.len()), Tone::Danger),
    };
    Look { role: words::ON_CALL.get(lang).to_owned(), remark, tone, is_given: true, ..Look::default() }
}
