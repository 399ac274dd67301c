//! The variants: one machine under several settings, in the naive ones without a rule.

use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::detector::{Command, Member, Method, Rule, Setup, margin_us};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, command, setting, variant};
use super::{looks, monitor, properties, state};
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant};
use crate::look::Look;
use crate::schema::{CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without};
use crate::words::Lang;

/// A variant of the detector.
pub(super) struct Detector {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Made for every fault but lost disks; there are no clients.
const ASSUMES: Assumptions =
    Assumptions { faults: &FaultKind::WITHOUT_CLIENTS, most_down_percent: 100, words: &[words::IN_TIME] };

const COMPLETE: &str = "completeness";
const ACCURATE: &str = "accuracy";
const RESTARTS: &str = "restart-noticed";
const FLAPPING: &str = "flapping-seen";
const CLAIMS: &[&str] = &[COMPLETE, ACCURATE, RESTARTS];

/// A process hangs, and its kernel answers.
const HUNG: &str = "detector:tcp-check;r1;s1;@1182000do.n3.hang";
const DEAD: &str = "detector:send-only;r1;s1;@1182000crash.n3";
const IMPATIENT: &str = "detector:eager;r1;s1";
/// n3 is up for one check in three.
pub(super) const FLAPS: &str = "detector:n-in-a-row;r1;s1;latency_us=2000-2000;@1000000crash.n3;@1450000restart.n3;\
    @1600000crash.n3;@2050000restart.n3;@2200000crash.n3;@2650000restart.n3;@2800000crash.n3;@3250000restart.n3";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &HEARTBEAT,
    &Detector {
        about: &variant::PING.right(ASSUMES, &[COMPLETE, ACCURATE, RESTARTS, FLAPPING]),
        preset: "method=ping",
    },
    &PHI,
    &SWIM,
    &Detector {
        about: &variant::EAGER.naive(IMPATIENT, ASSUMES, &[ACCURATE]),
        preset: "timeout_us=202000;without=learn-timeout",
    },
    &Detector {
        about: &variant::TCP_CHECK.naive(HUNG, ASSUMES, &[COMPLETE]),
        preset: "method=ping;without=process-answers",
    },
    &Detector {
        about: &variant::N_IN_A_ROW.naive(FLAPS, ASSUMES, &[FLAPPING]),
        preset: "method=ping;without=count-all",
    },
    &Detector {
        about: &variant::SEND_ONLY.naive(DEAD, ASSUMES, &[COMPLETE]),
        preset: "method=ping;without=await-ack",
    },
    &monitor::SCRAPE,
    &monitor::BY_TRACE,
    &monitor::BY_SUSPICION,
    &monitor::BY_COUNT,
];

pub(super) static HEARTBEAT: Detector =
    Detector { about: &variant::HEARTBEAT.right(ASSUMES, CLAIMS), preset: "" };
pub(super) static PHI: Detector =
    Detector { about: &variant::PHI.right(ASSUMES, CLAIMS), preset: "method=phi" };
pub(super) static SWIM: Detector =
    Detector { about: &variant::SWIM.right(ASSUMES, CLAIMS), preset: "method=swim;members=5" };

static COMMANDS: &[CommandSchema] = &[
    command::HANG.taken_by(Taker::Server, &[]),
    command::WAKE.taken_by(Taker::Server, &[]),
    command::UNPLUG.taken_by(Taker::Server, &[]),
    command::PLUG.taken_by(Taker::Server, &[]),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    Ok(match Given::read(COMMANDS, words)?.name {
        "hang" => Command::Hang,
        "wake" => Command::Wake,
        "unplug" => Command::Unplug,
        _ => Command::Plug,
    })
}

impl Variant for Detector {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::METHOD.choice(),
            setting::MEMBERS.number(2..=100, 4),
            setting::INTERVAL_US.micros(defaults.interval_us),
            setting::TIMEOUT_US.micros(defaults.timeout_us),
            setting::ACK_US.micros(defaults.ack_us),
            setting::MISSES.number(1..=10, u64::from(defaults.misses)),
            setting::THRESHOLD.number(5..=200, u64::from(defaults.threshold)),
            setting::PAUSE_US.micros(defaults.pause_us).within(0..=10_000_000),
            setting::DEVIATION_US.micros(defaults.deviation_us),
            setting::LOOK_US.micros(defaults.look_us),
            setting::HELPERS.number(0..=10, u64::from(defaults.helpers)),
            setting::SUSPICION_US.micros(defaults.suspicion_us),
            setting::ALONE_US.micros(defaults.alone_us).within(1_000..=60_000_000),
            setting::GOSSIP_US.micros(defaults.gossip_us).within(0..=10_000_000),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((2_000, 12_000), (0, 1_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let machine =
            TypedFactory::<Member> { setup: Arc::new(setup(settings)), load: None, command: read_command };
        Blueprint::of(&[(settings.number("members") as u16, 0)], 0, machine)
    }

    fn settles_us(&self, settings: &Settings) -> u64 {
        properties::settle_us(settings)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        &[SettingRule {
            words: words::PATIENCE,
            holds: |settings| match settings.choice("method") {
                "heartbeat" => settings.number("timeout_us") > settings.number("interval_us"),
                // What it learns from a burst is that no silence is usual; then only the pause and the margin are left.
                "phi" => {
                    let (soonest_us, latest_us) = settings.range("latency_us");
                    let silence_us = settings.number("interval_us") + latest_us - soonest_us;
                    let setup = setup(settings);
                    silence_us + setup.look_us
                        < setup.pause_us + margin_us(setup.threshold * 100, setup.deviation_us)
                }
                _ => {
                    let ack_us = settings.number("ack_us");
                    ack_us > settings.round_us() && settings.number("interval_us") > 2 * ack_us
                }
            },
        }]
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, world: &World, node: &Node, lang: Lang) -> Look {
        looks::look(world, node, lang)
    }

    /// Everybody talks to everybody.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let ids: Vec<NodeId> = world.servers().map(|node| node.id).collect();
        let pairs =
            ids.iter().enumerate().flat_map(|(place, &one)| ids[..place].iter().map(move |&it| (it, one)));
        pairs.collect()
    }

    fn era(&self, world: &World) -> u64 {
        state::suspected(world)
    }

    fn era_words(&self, era: u64) -> String {
        format!("{era} ?")
    }
}

fn setup(settings: &Settings) -> Setup {
    let count = |key: &str| settings.number(key) as u32;
    Setup {
        method: match settings.choice("method") {
            "ping" => Method::Ping,
            "phi" => Method::Phi,
            "swim" => Method::Swim,
            _ => Method::Heartbeat,
        },
        without: settings.without(),
        interval_us: settings.number("interval_us"),
        timeout_us: settings.number("timeout_us"),
        ack_us: settings.number("ack_us"),
        misses: count("misses"),
        threshold: count("threshold"),
        look_us: settings.number("look_us"),
        deviation_us: settings.number("deviation_us"),
        pause_us: settings.number("pause_us"),
        helpers: count("helpers"),
        suspicion_us: settings.number("suspicion_us"),
        alone_us: settings.number("alone_us"),
        gossip_us: settings.number("gossip_us"),
    }
}
