//! The variant `multi`: Multi-Paxos, a replicated log of reads and writes under one leader at a time.
//!
//! It runs a machine of its own, [`faultscope_protocol::paxos::multi`]; slots of its log are the lab's instances.

mod ledger;
mod looks;
mod properties;
mod state;
mod words;

use std::sync::Arc;

use faultscope_protocol::paxos::multi::{Command, Multi, Rule, Setup, key_name};
use faultscope_protocol::paxos::{ACCEPTOR, LEARNER, PROPOSER};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, Node, Property, TypedFactory, World};
use serde_json::{Map, Value};

use self::words::{argument, command, setting, variant};
use super::state::PROPOSERS_MAX;
use super::variants::{ASSUMES, ASSUMES_OF_SETTINGS, backoff_of, unanswered};
use super::words::setting as shared;
use crate::answered::Cause;
use crate::lab::{About, Blueprint, SettingRule, Variant};
use crate::look::Look;
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, without,
};
use crate::words::Lang;

/// Multi-Paxos.
pub(super) struct MultiPaxos;

const CLAIMS: &[&str] = &["agreement", "validity", "learned-is-chosen", "promise-kept", "linearizable"];

static ABOUT: About = variant::MULTI.right(ASSUMES, CLAIMS);

/// The keys of the replicated map.
const KEYS: &[&str] = &["x", "y", "z"];
/// How many commands a client may have.
const COMMANDS_MAX: u64 = 1_000_000;

const KEY: Argument = argument::KEY.of(ArgumentKind::Choice(KEYS));

static COMMANDS: &[CommandSchema] = &[
    command::WRITE.taken_by(
        Taker::Client,
        &[KEY, argument::VALUE.of(ArgumentKind::Number { min: 0, max: 999, default: 7 })],
    ),
    command::READ.taken_by(Taker::Client, &[KEY]),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "write" => Command::Write { key: given.number(0) as u8, value: given.number(1) as u32 },
        _ => Command::Read { key: given.number(0) as u8 },
    })
}

/// Two writes to one read; no two writes have the same value.
fn next_command(_: &Setup, client: NodeId, number: u64, door: &mut dyn Door) -> Command {
    let key = door.choose("key", KEYS.len() as u32) as u8;
    match door.choose("command", 3) {
        0 => Command::Read { key },
        _ => Command::Write { key, value: (number * 10) as u32 + u32::from(client.number()) },
    }
}

impl Variant for MultiPaxos {
    fn about(&self) -> &'static About {
        &ABOUT
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::PROPOSERS.number(1..=PROPOSERS_MAX, 2),
            shared::ACCEPTORS.number(1..=7, 3),
            shared::LEARNERS.number(0..=3, 1),
            setting::CLIENTS.number(0..=3, 2),
            setting::COMMANDS.number(0..=COMMANDS_MAX, COMMANDS_MAX),
            setting::PHASE_TIMEOUT_US.micros(defaults.phase_timeout_us),
            shared::BACKOFF.choice(),
            shared::BACKOFF_US.range(defaults.backoff_us),
            setting::ALIVE_US.micros(defaults.alive_us),
            setting::SUSPECT_US.micros(defaults.suspect_us),
            setting::QUERY_US.micros(defaults.query_us),
            shared::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            setting::THINK_US.range((5_000, 25_000)),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((5_000, 10_000), (1_000, 2_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let roles = [(setup.proposers, PROPOSER), (setup.acceptors, ACCEPTOR), (setup.learners, LEARNER)];
        let machine = TypedFactory::<Multi> {
            setup: Arc::new(setup),
            load: Some(settings.load(5_000..15_000, settings.number("commands"), next_command)),
            command: read_command,
        };
        Blueprint::of(&roles, settings.number("clients") as u16, machine)
    }

    /// What was asked before the world was healed may be overdue, and needs as long again.
    fn settles_us(&self, settings: &Settings) -> u64 {
        properties::patience_us(settings).saturating_mul(2).max(crate::lab::QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        ASSUMES_OF_SETTINGS
    }

    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        unanswered(world)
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

    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        super::variants::links(world)
    }

    fn era(&self, world: &World) -> u64 {
        looks::era(world)
    }

    fn era_words(&self, era: u64) -> String {
        super::state::era_words(era)
    }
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
        alive_us: settings.number("alive_us"),
        suspect_us: settings.number("suspect_us"),
        query_us: settings.number("query_us"),
        client_retry_us: settings.number("client_retry_us"),
    }
}
