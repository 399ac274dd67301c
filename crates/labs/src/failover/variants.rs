//! The variants: one machine, in which a person decides, or in which a rule is left out.

use std::sync::Arc;

use faultscope_protocol::failover::{Command, Decider, Failover, Rule, SITE, SITES, Setup, THIRD, WITNESS};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, command, setting, variant};
use super::{looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Standing, Variant};
use crate::look::{Look, Stage};
use crate::schema::{CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without};
use crate::words::Lang;

/// A variant of the machine.
pub(super) struct FailoverVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Its safety rests on disks alone, whatever the network and the clocks do.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::ONE_WITNESS],
};

const ASSUMES_OF_SETTINGS: &[SettingRule] = &[SettingRule {
    words: words::TIMING,
    holds: |settings| settings.number("detect_us") > settings.number("beat_us") + settings.round_us(),
}];

/// The copy of a1 is on its way when site 1 and its line are gone.
pub(super) const LOST: &str = "failover:active-passive-async;r1;s1;clients=1;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1.n2;@301000do.c1.write;@400000crash.z1;@401000heal";

/// Only the line between the sites is down, and each takes the other for dark.
pub(super) const BOTH: &str = "failover:two-sites;r1;s1;clients=2;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1.n2";

/// With a third vote.
pub(super) static WITH_WITNESS: FailoverVariant =
    FailoverVariant { about: &variant::WITNESS.right(ASSUMES, CLAIMS), preset: "" };

/// The first site answers before the second has anything.
pub(super) static ASYNC: FailoverVariant = FailoverVariant {
    about: &variant::ACTIVE_PASSIVE_ASYNC.naive(LOST, ASSUMES, &["acknowledged-survive"]),
    preset: "without=both-sites",
};

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &WITH_WITNESS,
    &FailoverVariant { about: &variant::SYNC.right(ASSUMES, CLAIMS), preset: "decider=person" },
    &ASYNC,
    &FailoverVariant {
        about: &variant::TWO_SITES.naive(BOTH, ASSUMES, &["one-active", "acknowledged-survive"]),
        preset: "without=ask-witness",
    },
];

const CLAIMS: &[&str] = &["acknowledged-survive", "one-active", "in-sync"];

static COMMANDS: &[CommandSchema] =
    &[command::WRITE.taken_by(Taker::Client, &[]), command::ACTIVATE.taken_by(Taker::Role(SITE), &[])];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    Ok(match Given::read(COMMANDS, words)?.name {
        "write" => Command::Write,
        _ => Command::Activate,
    })
}

fn next_command(_: &Setup, _: NodeId, _: u64, _: &mut dyn Door) -> Command {
    Command::Write
}

impl Variant for FailoverVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::DECIDER.choice(),
            setting::CLIENTS.number(0..=3, 2),
            setting::OPERATIONS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((20_000, 60_000)),
            setting::BEAT_US.micros(defaults.beat_us),
            setting::DETECT_US.micros(defaults.detect_us),
            setting::DECIDE_US.micros(defaults.decide_us),
            setting::START_US.micros(defaults.start_us),
            setting::TTL_US.micros(defaults.ttl_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    /// Each site is a zone, and all that is in neither is the third.
    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let machine = TypedFactory::<Failover> {
            setup: Arc::new(setup(settings)),
            load: Some(settings.load(20_000..60_000, settings.number("operations"), next_command)),
            command: read_command,
        };
        let clients = settings.number("clients") as u16;
        let mut blueprint = Blueprint::of(&[(SITES.len() as u16, SITE), (1, WITNESS)], clients, machine);
        for seat in &mut blueprint.seats {
            seat.zone = SITES.iter().position(|site| *site == seat.id).unwrap_or(SITES.len()) as u16;
        }
        blueprint
    }

    /// The other site takes over, and clients find it.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let parts = ["detect_us", "detect_us", "decide_us", "start_us", "ttl_us"];
        let found_us: u64 = parts.into_iter().map(|part| settings.number(part)).sum();
        (found_us + settings.number("client_retry_us") * 5).max(crate::lab::QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        match self.about.standing {
            Standing::Right => ASSUMES_OF_SETTINGS,
            Standing::Naive { .. } => &[],
        }
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        let Some((id, _)) = state::active(world) else {
            return Some(Cause::new(words::NONE_ACTIVE, &[]));
        };
        let awaited = state::awaited(world, world.node(id)?)?;
        Some(Cause::new(words::WAITS_IN_VAIN, &[("active", &id), ("other", &awaited)]))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        looks::outage(world, stage);
    }

    fn links(&self, _: &World) -> Vec<(NodeId, NodeId)> {
        vec![(SITES[0], SITES[1]), (SITES[0], THIRD), (SITES[1], THIRD)]
    }

    fn era(&self, world: &World) -> u64 {
        state::view(world).map_or(0, |view| view.epoch.into())
    }

    fn era_words(&self, era: u64) -> String {
        state::epoch_words(era as u32)
    }
}

fn setup(settings: &Settings) -> Setup {
    Setup {
        without: settings.without(),
        decider: if settings.choice("decider") == "person" { Decider::Person } else { Decider::Machine },
        beat_us: settings.number("beat_us"),
        detect_us: settings.number("detect_us"),
        decide_us: settings.number("decide_us"),
        start_us: settings.number("start_us"),
        ttl_us: settings.number("ttl_us"),
        client_retry_us: settings.number("client_retry_us"),
    }
}
