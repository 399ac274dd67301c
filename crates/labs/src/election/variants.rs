//! The variants of the election lab: which algorithm, which rule it lacks, what it assumes, and its settings.

use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::coordination;
use faultscope_protocol::election::{
    Command, Election, Order, PARENT, PARTICIPANT, Rule, SERVICE_DEMANDS, Setup, Start, Variant as Algorithm,
};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, command, setting, variant};
use super::{looks, properties, state};
use crate::lab::{About, Assumptions, Blueprint, Variant};
use crate::look::Look;
use crate::schema::{CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without};
use crate::words::Lang;

/// A variant of the election machine.
pub(super) struct ElectionVariant {
    about: &'static About,
    algorithm: Algorithm,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// What a tutorial forgets to say.
const ASSUMES_NOTHING: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    most_down_percent: 40,
    words: &[words::NO_ASSUMPTIONS],
};

/// Silence must mean death: a bully that is merely slow makes a second leader.
const BULLY_ASSUMES: Assumptions = Assumptions {
    faults: &[FaultKind::Crash, FaultKind::Clock],
    most_down_percent: 40,
    words: &[words::SYNCHRONY, words::NETWORK_WHOLE, words::SILENT_IS_DEAD],
};

/// Whatever only delays: one lost id or one dead node, and nothing comes around.
const RING_ASSUMES: Assumptions = Assumptions {
    faults: &[
        FaultKind::Pause,
        FaultKind::Latency,
        FaultKind::SlowDisk,
        FaultKind::SlowProcessor,
        FaultKind::Clock,
    ],
    most_down_percent: 0,
    words: &[words::LINKS_KEEP_ORDER, words::NOBODY_CRASHES],
};

/// The service bears every fault.
const SERVICE_ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::WITHOUT_CLIENTS,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::MAJORITY_TALKS, words::EPOCHS_CHECKED],
};

const CLAIMS: &[&str] = &["one-leader-an-epoch", "same-leader", "leader-elected"];
const SAFETY: &[&str] = &["one-leader-an-epoch", "same-leader"];

/// Two of five draw the same greatest number; nothing else happens.
pub(super) const TIE: &str = "election:random-max;r1;s1";

/// Nothing happens at all.
pub(super) const LAST_HEARD: &str = "election:random-pairwise;r1;s2";

/// A cut from the start: each side has a greatest number.
pub(super) const TWO_SIDES: &str = "election:unique-max;r1;s1;@1000cut.n1_n2";

/// Nothing happens at all.
pub(super) const SAME_WORD: &str = "election:znode-same-word;r1;s1";

/// The leader dies, and all the others are woken.
pub(super) const HERD: &str = "election:znode-herd;r1;s1;@1500000crash.n3";

pub(super) static BULLY: ElectionVariant = ElectionVariant {
    about: &variant::BULLY.right(BULLY_ASSUMES, CLAIMS),
    algorithm: Algorithm::Bully,
    preset: "",
};

pub(super) static RING: ElectionVariant = ElectionVariant {
    about: &variant::RING.right(RING_ASSUMES, CLAIMS),
    algorithm: Algorithm::Ring,
    preset: "",
};

pub(super) static ZNODE: ElectionVariant = ElectionVariant {
    about: &variant::ZNODE
        .right(SERVICE_ASSUMES, &["one-leader-an-epoch", "same-leader", "leader-elected", "wakes-one"]),
    algorithm: Algorithm::Znode,
    preset: "",
};

pub(super) static RANDOM_MAX: ElectionVariant = ElectionVariant {
    about: &variant::RANDOM_MAX.naive(TIE, ASSUMES_NOTHING, SAFETY),
    algorithm: Algorithm::Draw,
    preset: "without=ties-by-id",
};

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &BULLY,
    &RING,
    &ZNODE,
    &RANDOM_MAX,
    &ElectionVariant {
        about: &variant::RANDOM_PAIRWISE.naive(LAST_HEARD, ASSUMES_NOTHING, SAFETY),
        algorithm: Algorithm::Draw,
        preset: "without=greatest-leads",
    },
    &ElectionVariant {
        about: &variant::UNIQUE_MAX.naive(TWO_SIDES, ASSUMES_NOTHING, SAFETY),
        algorithm: Algorithm::Draw,
        preset: "",
    },
    &ElectionVariant {
        about: &variant::ZNODE_SAME_WORD.naive(SAME_WORD, ASSUMES_NOTHING, SAFETY),
        algorithm: Algorithm::ZnodeSameWord,
        preset: "",
    },
    &ElectionVariant {
        about: &variant::ZNODE_HERD.naive(HERD, ASSUMES_NOTHING, &["wakes-one"]),
        algorithm: Algorithm::Znode,
        preset: "without=znode-watch",
    },
];

static ELECT: &[CommandSchema] = &[command::ELECT.taken_by(Taker::Role(PARTICIPANT), &[])];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    Given::read(ELECT, words).map(|_| Command::Elect)
}

impl Variant for ElectionVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let mut settings = self.own_settings();
        let mut engine = engine_settings((5_000, 10_000), (1_000, 2_000));
        if self.algorithm == Algorithm::Ring {
            keep_order(&mut engine);
        }
        let service = self.algorithm.uses_service();
        settings.push(without(if service { SERVICE_DEMANDS } else { Rule::DEMANDS }));
        settings.extend(engine);
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        if matches!(self.algorithm, Algorithm::Bully | Algorithm::Ring) { ELECT } else { &[] }
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = self.setup(settings);
        let servers = if self.algorithm.uses_service() { setup.service.count } else { 0 };
        let roles = [(setup.participants, PARTICIPANT), (servers, 0)];
        let machine = TypedFactory::<Election> { setup: Arc::new(setup), load: None, command: read_command };
        Blueprint::of(&roles, 0, machine)
    }

    fn settles_us(&self, settings: &Settings) -> u64 {
        let setup = self.setup(settings);
        let service = &setup.service;
        let own_us =
            [setup.collect_us, setup.detect_us, setup.answer_us, setup.coordinator_us].iter().sum::<u64>();
        let waits_us = if self.algorithm.uses_service() {
            service.session_timeout_us
                + service.election_timeout_us.1
                + service.ping_us
                + service.retry_us * 4
        } else {
            own_us + settings.range("latency_us").1.saturating_mul(2 * u64::from(setup.participants))
        };
        waits_us.saturating_mul(4).max(crate::lab::QUIET_US)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all(self.algorithm.uses_service())
    }

    fn state(&self, node: &Node) -> Map<String, Value> {
        state::state(node)
    }

    crate::lab::say_by_words!();

    fn look(&self, _: &World, node: &Node, lang: Lang) -> Look {
        looks::look(node, lang)
    }

    /// On a ring each has one neighbour before and one behind; candidates talk to the service alone.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let all: Vec<&Node> = world.servers().collect();
        if self.algorithm == Algorithm::Ring {
            let next = all.iter().cycle().skip(1);
            return all.iter().zip(next).map(|(from, to)| (from.id, to.id)).filter(|(a, b)| a != b).collect();
        }
        let talks = |from: &Node, to: &Node| {
            !self.algorithm.uses_service() || from.role() != PARTICIPANT || to.role() != PARTICIPANT
        };
        let mut links = Vec::new();
        for (place, from) in all.iter().enumerate() {
            links.extend(all[place + 1..].iter().filter(|to| talks(from, to)).map(|to| (from.id, to.id)));
        }
        links
    }

    fn era(&self, world: &World) -> u64 {
        state::era(world)
    }

    fn era_words(&self, era: u64) -> String {
        looks::epoch_words(era)
    }
}

/// The longest election timeout that the service may have, in microseconds.
const MINUTE_US: u64 = 60_000_000;

/// Messages on one link do not overtake each other.
fn keep_order(engine: &mut [Setting]) {
    let kept = setting::FIFO.choice();
    for own in engine.iter_mut().filter(|own| own.key == kept.key) {
        *own = kept;
    }
}

impl ElectionVariant {
    fn setup(&self, settings: &Settings) -> Setup {
        let mut setup = Setup {
            variant: self.algorithm,
            without: settings.without(),
            participants: settings.number("participants") as u16,
            ..Setup::default()
        };
        match self.algorithm {
            Algorithm::Draw => {
                setup.numbers = settings.number("numbers") as u32;
                setup.collect_us = settings.number("collect_us");
                read_leader_times(&mut setup, settings);
            }
            Algorithm::Bully => {
                setup.start = read_start(settings);
                setup.answer_us = settings.number("answer_us");
                setup.coordinator_us = settings.number("coordinator_us");
                read_leader_times(&mut setup, settings);
            }
            Algorithm::Ring => {
                setup.start = read_start(settings);
                setup.order = match settings.choice("order") {
                    "ascending" => Order::Ascending,
                    "descending" => Order::Descending,
                    _ => Order::Drawn,
                };
                read_leader_times(&mut setup, settings);
            }
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                setup.service = Arc::new(service_setup(setup.participants, settings));
            }
        }
        setup
    }

    fn own_settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let nodes = if self.algorithm.uses_service() { 4 } else { 5 };
        let mut settings = vec![setting::PARTICIPANTS.number(1..=100, nodes)];
        match self.algorithm {
            Algorithm::Draw => settings.extend([
                setting::NUMBERS.number(1..=1_000_000, u64::from(defaults.numbers)),
                setting::COLLECT_US.micros(defaults.collect_us),
            ]),
            Algorithm::Bully => settings.extend([
                setting::START.choice(),
                setting::ANSWER_US.micros(defaults.answer_us),
                setting::COORDINATOR_US.micros(defaults.coordinator_us),
            ]),
            Algorithm::Ring => settings.extend([setting::RING_START.choice(), setting::ORDER.choice()]),
            Algorithm::Znode | Algorithm::ZnodeSameWord => {
                settings.extend(service_settings(&defaults.service));
                return settings;
            }
        }
        let detect_us = if self.algorithm == Algorithm::Ring { 1_000_000 } else { defaults.detect_us };
        settings.extend([
            setting::HEARTBEAT_US.micros(defaults.heartbeat_us),
            setting::DETECT_US.micros(detect_us),
        ]);
        settings
    }
}

fn read_start(settings: &Settings) -> Start {
    match settings.choice("start") {
        "settled" => Start::Settled,
        "idle" => Start::Idle,
        _ => Start::Elect,
    }
}

fn read_leader_times(setup: &mut Setup, settings: &Settings) {
    setup.heartbeat_us = settings.number("heartbeat_us");
    setup.detect_us = settings.number("detect_us");
}

fn service_setup(participants: u16, settings: &Settings) -> coordination::Setup {
    coordination::Setup {
        without: settings.without().behind(Rule::DEMANDS),
        first: participants + 1,
        count: settings.number("service_servers") as u16,
        roots: &[PARENT],
        election_timeout_us: settings.range("service_election_us"),
        heartbeat_us: settings.number("service_heartbeat_us"),
        session_timeout_us: settings.number("session_timeout_us"),
        ping_us: settings.number("ping_us"),
        retry_us: settings.number("retry_us"),
        ..coordination::Setup::default()
    }
}

fn service_settings(defaults: &coordination::Setup) -> [Setting; 6] {
    [
        setting::SERVICE_SERVERS.number(1..=7, u64::from(defaults.count)),
        setting::SESSION_TIMEOUT_US.micros(defaults.session_timeout_us),
        setting::PING_US.micros(defaults.ping_us),
        setting::RETRY_US.micros(defaults.retry_us),
        setting::SERVICE_HEARTBEAT_US.micros(defaults.heartbeat_us),
        setting::SERVICE_ELECTION_US.range(defaults.election_timeout_us).within(1_000..=MINUTE_US),
    ]
}
