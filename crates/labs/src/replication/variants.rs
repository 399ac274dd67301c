//! The variants: one machine under other settings, with a rule left out in some of the naive ones.

use std::sync::Arc;

use faultscope_protocol::replication::{
    Command, Confirm, Copying, MANAGER, Replication, Rule, SERVER, Setup, Stable,
};
use faultscope_protocol::{Door, NodeId};
use faultscope_sim::{BadCommand, FaultKind, Node, Property, Status, TypedFactory, World};
use serde_json::{Map, Value};

use super::words::{self, argument, command, setting, variant};
use super::{looks, properties, state};
use crate::answered::Cause;
use crate::lab::{About, Assumptions, Blueprint, SettingRule, Standing, Variant};
use crate::look::{Look, Stage};
use crate::schema::{
    Argument, ArgumentKind, CommandSchema, Given, Setting, Settings, Taker, engine_settings, preset, without,
};
use crate::words::Lang;

/// A variant of the machine.
pub(super) struct ReplicationVariant {
    about: &'static About,
    /// Its settings, where they differ from the others'.
    preset: &'static str,
}

/// Its safety rests on disks alone, whatever the network and the clocks do.
const ASSUMES: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    most_down_percent: 100,
    words: &[words::DISKS_KEEP, words::ONE_MANAGER],
};

const ASSUMES_OF_SETTINGS: &[SettingRule] = &[
    SettingRule {
        words: words::OVERLAP,
        holds: |settings| {
            let standbys = settings.number("standbys");
            let confirmed = settings.number("wait_for").min(settings.number("named")).min(standbys);
            confirmed + settings.number("ask").min(standbys) > standbys
        },
    },
    SettingRule { words: words::ON_DISK, holds: |settings| settings.choice("confirm") != "written" },
    SettingRule {
        words: words::TIMING,
        holds: |settings| settings.number("detect_us") > settings.number("ping_us") + settings.round_us(),
    },
    SettingRule { words: words::STREAMED, holds: |settings| settings.choice("copying") == "stream" },
];

/// n1 acknowledges a1 alone, for nobody hears it, and dies with it.
pub(super) const LOST: &str = "replication:async;r1;s1;clients=1;operations=0;latency_us=5000-5000;disk_us=1000-1000;\
    @300000cut.n1.n2_n3;@301000do.c1.write;@400000crash.n1;@401000heal";

/// The only standby is away for longer than the primary waits; what it acknowledges alone after that dies with it.
pub(super) const DEGRADED: &str = "replication:semi-sync;r1;s1;clients=1;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000crash.n2;@301000do.c1.write;@1500000crash.n1;@1501000restart.n2";

/// The manager hears n1 no more, the clients do: two servers take writes.
pub(super) const TWO_WRITERS: &str = "replication:no-fencing;r1;s1;clients=2;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1_c1.n2_n3_n4_c2;@1200000do.c1.write;@1200000do.c2.write";

/// The standbys are cut off for a while, take the primary for dead, and stop copying. Then it really dies.
pub(super) const BLAMED: &str = "replication:pull-copy;r1;s1;clients=1;operations=30;@1500000cut.n1.n2_n3;\
    @4000000heal;@6000000crash.n1;@7000000restart.n1";

/// One standby confirms, all are asked.
pub(super) static QUORUM_ACK: ReplicationVariant =
    ReplicationVariant { about: &variant::QUORUM_ACK.right(ASSUMES, CLAIMS), preset: "" };

/// Nobody confirms.
pub(super) static ASYNC: ReplicationVariant = ReplicationVariant {
    about: &variant::ASYNC.naive(LOST, ASSUMES, &["acknowledged-survive"]),
    preset: "wait_for=0",
};

/// One standby confirms, if it does so in time.
pub(super) static SEMI_SYNC: ReplicationVariant = ReplicationVariant {
    about: &variant::SEMI_SYNC.naive(DEGRADED, ASSUMES, &["acknowledged-survive"]),
    preset: "standbys=1;ask=1;without=keep-waiting",
};

/// Nobody confirms, and nobody tells the old primary that it is one no more.
pub(super) static NO_FENCING: ReplicationVariant = ReplicationVariant {
    about: &variant::NO_FENCING.naive(
        TWO_WRITERS,
        ASSUMES,
        &["one-writer", "acknowledged-survive", "log-prefix"],
    ),
    preset: "wait_for=0;without=fence",
};

/// The variants; the first is opened first.
pub(super) static ALL: &[&dyn Variant] = &[
    &QUORUM_ACK,
    &ReplicationVariant { about: &variant::SYNC.right(ASSUMES, CLAIMS), preset: "wait_for=4;ask=1" },
    &ASYNC,
    &SEMI_SYNC,
    &NO_FENCING,
    &ReplicationVariant {
        about: &variant::PULL_COPY.naive(BLAMED, ASSUMES, &["caught-up", "acknowledged-survive"]),
        preset: "wait_for=0;copying=pull;without=pull-again",
    },
];

const CLAIMS: &[&str] = &["acknowledged-survive", "log-prefix", "one-writer", "primary-reads", "caught-up"];

const READ_ARGUMENTS: &[Argument] = &[argument::SERVER.of(ArgumentKind::Server)];

static COMMANDS: &[CommandSchema] = &[
    command::WRITE.taken_by(Taker::Client, &[]),
    command::READ.taken_by(Taker::Client, READ_ARGUMENTS),
    command::CANCEL.taken_by(Taker::Client, &[]),
    command::HANDOVER.taken_by(Taker::Role(MANAGER), &[]),
];

fn read_command(words: &[&str]) -> Result<Command, BadCommand> {
    let given = Given::read(COMMANDS, words)?;
    Ok(match given.name {
        "write" => Command::Write,
        "read" => Command::Read { at: given.node(0) },
        "cancel" => Command::Cancel,
        _ => Command::Handover,
    })
}

/// Two writes, then a read at one of the servers, each in turn.
fn next_command(setup: &Setup, client: NodeId, number: u64, _: &mut dyn Door) -> Command {
    let turn = (number / 3 + u64::from(client.number())) % (u64::from(setup.standbys) + 1);
    match setup.servers().nth(turn as usize).filter(|_| number % 3 == 2) {
        Some(at) => Command::Read { at },
        None => Command::Write,
    }
}

impl Variant for ReplicationVariant {
    fn about(&self) -> &'static About {
        self.about
    }

    fn settings(&self) -> Vec<Setting> {
        let defaults = Setup::default();
        let mut settings = vec![
            setting::STANDBYS.number(1..=4, 2),
            setting::WAIT_FOR.number(0..=4, 1),
            setting::NAMED.number(1..=4, 4),
            setting::CONFIRM.choice(),
            setting::ASK.number(1..=4, 2),
            setting::COPYING.choice(),
            setting::CLIENTS.number(0..=3, 2),
            setting::OPERATIONS.number(0..=1_000_000, 1_000_000),
            setting::THINK_US.range((20_000, 60_000)),
            setting::APPLY_US.micros(defaults.apply_us).within(100..=10_000_000),
            setting::BUSY_ONE_IN.number(0..=1_000, 0),
            setting::DETECT_US.micros(defaults.detect_us),
            setting::PING_US.micros(defaults.ping_us),
            setting::DEGRADE_US.micros(defaults.degrade_us),
            setting::DEMOTE_US.micros(defaults.demote_us),
            setting::PULL_US.micros(defaults.pull_us),
            setting::RESEND_US.micros(defaults.resend_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            without(Rule::DEMANDS),
        ];
        settings.extend(engine_settings((2_000, 5_000), (1_000, 2_000)));
        preset(settings, self.preset)
    }

    fn commands(&self) -> &'static [CommandSchema] {
        COMMANDS
    }

    fn blueprint(&self, settings: &Settings) -> Blueprint {
        let setup = setup(settings);
        let servers = setup.standbys + 1;
        let machine = TypedFactory::<Replication> {
            setup: Arc::new(setup),
            load: Some(settings.load(20_000..60_000, settings.number("operations"), next_command)),
            command: read_command,
        };
        Blueprint::of(&[(servers, SERVER), (1, MANAGER)], settings.number("clients") as u16, machine)
    }

    /// A failover, and clients that find the new primary.
    fn settles_us(&self, settings: &Settings) -> u64 {
        let found_us = settings.number("detect_us") + settings.number("client_retry_us") * 5;
        (found_us + settings.number("resend_us") * 5).max(crate::lab::QUIET_US)
    }

    fn assumes_of_settings(&self) -> &'static [SettingRule] {
        match self.about.standing {
            Standing::Right => ASSUMES_OF_SETTINGS,
            Standing::Naive { .. } => &[],
        }
    }

    /// Whoever writes waits for the primary, and it for its standbys.
    fn unanswered(&self, world: &World, _: &Settings) -> Option<Cause> {
        let Some(primary) = state::primary(world) else {
            return Some(Cause::new(words::NO_PRIMARY, &[]));
        };
        let (needed, up) = state::standbys_of(world, primary)?;
        let is_waiting = state::server_of(primary)?.leading.as_ref().is_some_and(|it| !it.waiting.is_empty());
        let facts: &[(&'static str, &dyn ToString)] =
            &[("primary", &primary.id), ("needed", &needed), ("up", &up)];
        (is_waiting && up < needed).then(|| Cause::new(words::TOO_FEW, facts))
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

    fn draw_beside(&self, world: &World, stage: &mut Stage<'_>) {
        looks::positions(world, stage);
    }

    /// The primary and its standbys; whoever watches them needs no line.
    fn links(&self, world: &World) -> Vec<(NodeId, NodeId)> {
        let Some(primary) = state::primary(world) else { return Vec::new() };
        let standbys = world.servers().filter(|node| node.role() == SERVER && node.id != primary.id);
        standbys.map(|standby| (primary.id, standby.id)).collect()
    }

    fn era(&self, world: &World) -> u64 {
        let epoch = |node: &Node| state::epoch_of(node).or_else(|| Some(node.durable::<Stable>()?.epoch));
        let running = world.servers().filter(|node| node.status != Status::Absent);
        running.filter_map(epoch).max().map_or(0, u64::from)
    }

    fn era_words(&self, era: u64) -> String {
        state::epoch_words(era as u32)
    }
}

fn setup(settings: &Settings) -> Setup {
    Setup {
        without: settings.without(),
        standbys: settings.number("standbys") as u16,
        wait_for: settings.number("wait_for") as u16,
        named: settings.number("named") as u16,
        confirm: match settings.choice("confirm") {
            "written" => Confirm::Written,
            "applied" => Confirm::Applied,
            _ => Confirm::Flushed,
        },
        ask: settings.number("ask") as u16,
        copying: if settings.choice("copying") == "pull" { Copying::Pull } else { Copying::Stream },
        apply_us: settings.number("apply_us"),
        busy_one_in: settings.number("busy_one_in") as u32,
        degrade_us: settings.number("degrade_us"),
        resend_us: settings.number("resend_us"),
        pull_us: settings.number("pull_us"),
        ping_us: settings.number("ping_us"),
        detect_us: settings.number("detect_us"),
        demote_us: settings.number("demote_us"),
        client_retry_us: settings.number("client_retry_us"),
    }
}
