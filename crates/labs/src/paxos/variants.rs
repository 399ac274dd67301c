//! The variants of Paxos: one machine, with a rule left out in the naive ones; and the load that keeps a run lively.

use std::sync::Arc;

use faultscope_protocol::paxos::{ACCEPTOR, Backoff, Command, LEARNER, PROPOSER, Paxos, Rule, Setup};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, Status, TypedFactory, World};
use serde_json::{Map, Value};

use super::multi::MultiPaxos;
use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Variant};
use crate::look::Look;
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the Paxos machine.
struct PaxosVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Paxos is made for every fault there is: its safety depends on none of them.
pub(super) const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::NO_FALSE_MESSAGES],
};

/// Why nobody is answered: no majority of the acceptors runs.
pub(super) fn unanswered(world: &World) -> Option<Cause> {
    let acceptors = || world.servers().filter(|node| node.role() == ACCEPTOR);
    let up = acceptors().filter(|node| node.status == Status::Up).count();
    let all = acceptors().count();
    (up * 2 <= all).then(|| Cause::new(words::TOO_FEW, &[("up", &up), ("all", &all)]))
}

/// Safety does not rest on it; that anything gets chosen does.
pub(super) const ASSUMES_OF_SETTINGS: &[SettingRule] = &[SettingRule {
    words: words::TIMING,
    holds: |settings| settings.number("phase_timeout_us") > settings.round_us(),
}];

/// 7 is chosen by n3 and n4; n4 forgets it in a crash, and 8 is chosen by n4 and n5.
pub(super) const FORGOTTEN: &str = "paxos:forgetful-acceptor;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;\
    @1000do.n1.propose.1.7;@1500cut.n5;@60000crash.n4;@70000restart.n4;@80000heal;@81000cut.n3;\
    @90000do.n2.propose.1.8;@200000heal";

/// n3 accepts 7 in ballot 1.n1, n5 accepts 8 in 1.n2, and n4 accepts 7 in 2.n1: n1 takes 7 for chosen. Then 8 is chosen.
pub(super) const MISCOUNTED: &str = "paxos:counts-across-ballots;r1;s1;clients=0;latency_us=10000-10000;disk_us=0-0;\
    phase_timeout_us=100000;backoff_us=10000-10000;@1000do.n1.propose.1.7;@25000cut.n4;@25001cut.n5;@35000heal;\
    @41000do.n2.propose.1.8;@41001cut.n3;@65000cut.n4;@75000heal;@135000cut.n5;@153000cut.n3;@172000heal;\
    @172001cut.n4";

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &PaxosVariant {
        about: &variant::SINGLE
            .right(ASSUMES, &["agreement", "validity", "learned-is-chosen", "promise-kept", "value-learned"]),
        preset: "",
    },
    &MultiPaxos,
    &PaxosVariant {
        about: &variant::FORGETFUL_ACCEPTOR.naive(FORGOTTEN, ASSUMES, &["agreement", "promise-kept"]),
        preset: "without=stable-storage",
    },
    &PaxosVariant {
        about: &variant::IGNORES_ACCEPTED.naive("paxos:ignores-accepted;r1;s0", ASSUMES, &["agreement"]),
        preset: "without=phase-2a-bound",
    },
    &PaxosVariant {
        about: &variant::COUNTS_ACROSS_BALLOTS.naive(MISCOUNTED, ASSUMES, &["learned-is-chosen"]),
        preset: "without=chosen",
    },
];

/// Instances that may be named.
const INSTANCE_MAX: u64 = 1_000_000;
/// Values that may be named.
const VALUE_MAX: u64 = 9_999_999;

const ARGUMENTS: &[Argument] = &[
    argument::INSTANCE.of(ArgumentKind::Number { min: 1, max: INSTANCE_MAX, default: 1 }),
    argument::VALUE.of(ArgumentKind::Number { min: 0, max: VALUE_MAX, default: 7 }),
];

const PROPOSE: CommandSchema = command::PROPOSE.taken_by(Taker::Role(PROPOSER), ARGUMENTS);

/// One command with two takers, and a title for each.
static COMMANDS: &[CommandSchema] =
    &[CommandSchema { title: words::PROPOSE_THROUGH_CLIENT, taker: Taker::Client, ..PROPOSE }, PROPOSE];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(Command::Propose { instance: given.number(0), value: given.number(1) as u32 })
}

/// The clients go through the instances one after the other, each with values of its own.
fn next_command(_: &Setup, client: NodeId, number: u64, _: &mut dyn Door) -> Command {
    let value = number % (VALUE_MAX / 10) * 10 + u64::from(client.number());
    Command::Propose { instance: number + 1, value: value as u32 }
}

impl Variant for PaxosVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::PROPOSERS.number(1..=state::PROPOSERS_MAX, 2),
            setting::ACCEPTORS.number(1..=7, 3),
            setting::LEARNERS.number(0..=3, 1),
            setting::CLIENTS.number(0..=3, 2),
            setting::PROPOSALS.number(0..=INSTANCE_MAX, INSTANCE_MAX),
            setting::PHASE_TIMEOUT_US.micros(defaults.phase_timeout_us),
            setting::BACKOFF.choice(),
            setting::BACKOFF_US.range(defaults.backoff_us),
            setting::QUERY_US.micros(defaults.query_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((5_000, 25_000)),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((5_000, 10_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let roles = [(setup.proposers, PROPOSER), (setup.acceptors, ACCEPTOR), (setup.learners, LEARNER)];
        let machine = TypedFactory::<Paxos> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..15_000, settings.number("proposals"), next_command)),
            command: read_command,
        };
        Blueprint::of(&roles, settings.number("clients") as u16, machine)
    }

    /// What was begun before the world was healed may be overdue, and needs as long again.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let waits_us = settings.number("client_retry_us").max(settings.number("query_us")).saturating_mul(4);
        properties::patience_us(settings).saturating_mul(2).max(waits_us).max(crate::lab::QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        ASSUMES_OF_SETTINGS
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        unanswered(world)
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

    /// Proposers and learners talk to acceptors, and not to each other.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        links(world)
    }

    fn era(&self, world: &World) -> u64 {
        looks::era(world)
    }

    fn era_words(&self, era: u64) -> String {
        state::era_words(era)
    }
}

/// Each proposer and learner with each acceptor.
pub(super) fn links(world: &World) -> Vec<(NodeId, NodeId)> {
    let of = |is_acceptor: bool| -> Vec<NodeId> {
        let fits = world.servers().filter(|node| (node.role() == ACCEPTOR) == is_acceptor);
        fits.map(|node| node.id).collect()
    };
    let (others, acceptors) = (of(false), of(true));
    others.iter().flat_map(|&other| acceptors.iter().map(move |&acceptor| (other, acceptor))).collect()
}

fn setup(settings: &Settings) -> Setup {
    Setup {
        without: settings.without(),
        proposers: settings.number("proposers") as u16,
        acceptors: settings.number("acceptors") as u16,
        learners: settings.number("learners") as u16,
        phase_timeout_us: settings.number("phase_timeout_us"),
        backoff: backoff_of(settings),
        backoff_us: settings.range("backoff_us"),
        query_us: settings.number("query_us"),
        client_retry_us: settings.number("client_retry_us"),
    }
}

/// What the setting says.
pub(super) fn backoff_of(settings: &Settings) -> Backoff {
    match settings.choice("backoff") {
        "none" => Backoff::None,
        "symmetric" => Backoff::Symmetric,
        _ => Backoff::Random,
    }
}
