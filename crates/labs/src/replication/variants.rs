//! The lab's variants, which differ in settings and disabled rules.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::impact::{ImpactMeter, LostWrites};
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, MAX_DURATION_US, ParsedCommand,
    Setting, Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::replication::{
    Command, ConfirmLevel, MANAGER, Message, Params, Replication, ReplicationMode, Reply, Rule, SERVER,
};
use faultscope_sim::{FaultKind, ParseCommandError, Property, Status, TypedFactory};

use super::diagram_history::ReplicationHistory;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, Step, World, diagram, node_appearance, properties, state};

pub(super) struct ReplicationModel;

/// Safety depends only on durable disks, not on the network or clocks.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::ONE_MANAGER],
};

const SETTING_CONSTRAINTS: &[SettingConstraint] = &[
    SettingConstraint {
        description: strings::OVERLAP,
        holds: |settings| {
            let standbys = settings.number(setting::STANDBYS);
            let confirmed =
                settings.number(setting::WAIT_FOR).min(settings.number(setting::NAMED)).min(standbys);
            confirmed + settings.number(setting::ASK).min(standbys) > standbys
        },
    },
    SettingConstraint {
        description: strings::ON_DISK,
        holds: |settings| settings.choice(setting::CONFIRM) != setting::Confirm::Written,
    },
    SettingConstraint {
        description: strings::TIMING,
        holds: |settings| {
            settings.number(setting::DETECT_US) > settings.number(setting::PING_US) + settings.round_trip_us()
        },
    },
    SettingConstraint {
        description: strings::STREAMED,
        holds: |settings| settings.choice(setting::COPYING) == setting::Copying::Stream,
    },
];

/// Counterexample: the partitioned n1 acknowledges a1 without replicating it, then crashes.
pub(super) const LOST_WRITE: &str = "replication:async;r1;s1;clients=1;operations=0;latency_us=5000-5000;disk_us=1000-1000;\
    @300000cut.n1.n2_n3;@301000do.c1.write;@400000crash.n1;@401000heal";

/// Counterexample: the only standby is down past the semi-synchronous timeout, and the primary crashes after
/// acknowledging alone.
pub(super) const DEGRADED: &str = "replication:semi-sync;r1;s1;clients=1;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000crash.n2;@301000do.c1.write;@1500000crash.n1;@1501000restart.n2";

/// Counterexample: n1 is partitioned from the manager but not from its client, so two servers accept writes.
pub(super) const TWO_WRITERS: &str = "replication:no-fencing;r1;s1;clients=2;operations=0;latency_us=5000-5000;\
    disk_us=1000-1000;@300000cut.n1_c1.n2_n3_n4_c2;@1200000do.c1.write;@1200000do.c2.write";

/// Counterexample: a temporary partition makes the standbys stop replicating, and the primary later crashes.
pub(super) const FALSE_SUSPICION: &str = "replication:pull-copy;r1;s1;clients=1;operations=30;@1500000cut.n1.n2_n3;\
    @4000000heal;@6000000crash.n1;@7000000restart.n1";

/// One standby confirms each write, and a failover consults all of them.
pub(super) static QUORUM_ACK: VariantRow<ReplicationModel> = VariantRow {
    info: &variant::QUORUM_ACK.correct(ASSUMPTIONS, CLAIMS),
    preset: &[],
    model: ReplicationModel,
};

/// Writes are acknowledged without confirmation.
pub(super) static ASYNC: VariantRow<ReplicationModel> = VariantRow {
    info: &variant::ASYNC.naive(LOST_WRITE, ASSUMPTIONS, &["acknowledged-survive"]),
    preset: &[(setting::WAIT_FOR.key, "0")],
    model: ReplicationModel,
};

/// One standby confirms each write, unless the primary times out.
pub(super) static SEMI_SYNC: VariantRow<ReplicationModel> = VariantRow {
    info: &variant::SEMI_SYNC.naive(DEGRADED, ASSUMPTIONS, &["acknowledged-survive"]),
    preset: &[(setting::STANDBYS.key, "1"), (setting::ASK.key, "1"), (DISABLED_RULES_KEY, "keep-waiting")],
    model: ReplicationModel,
};

/// Asynchronous replication without fencing of the old primary.
pub(super) static NO_FENCING: VariantRow<ReplicationModel> = VariantRow {
    info: &variant::NO_FENCING.naive(
        TWO_WRITERS,
        ASSUMPTIONS,
        &["one-writer", "acknowledged-survive", "log-prefix"],
    ),
    preset: &[(setting::WAIT_FOR.key, "0"), (DISABLED_RULES_KEY, "fence")],
    model: ReplicationModel,
};

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &QUORUM_ACK,
    &VariantRow {
        info: &variant::SYNC.correct(ASSUMPTIONS, CLAIMS),
        preset: &[(setting::WAIT_FOR.key, "4"), (setting::ASK.key, "1")],
        model: ReplicationModel,
    },
    &ASYNC,
    &SEMI_SYNC,
    &NO_FENCING,
    &VariantRow {
        info: &variant::PULL_COPY.naive(FALSE_SUSPICION, ASSUMPTIONS, &["caught-up", "acknowledged-survive"]),
        preset: &[
            (setting::WAIT_FOR.key, "0"),
            (setting::COPYING.key, setting::Copying::Pull.id()),
            (DISABLED_RULES_KEY, "pull-again"),
        ],
        model: ReplicationModel,
    },
];

const CLAIMS: &[&str] = &["acknowledged-survive", "log-prefix", "one-writer", "primary-reads", "caught-up"];

const READ_ARGUMENTS: &[Argument] = &[argument::SERVER.argument(ArgumentKind::Server)];

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(CommandTarget::Client, &[]),
    command::READ.targeting(CommandTarget::Client, READ_ARGUMENTS),
    command::CANCEL.targeting(CommandTarget::Client, &[]),
    command::RETRY.targeting(CommandTarget::Client, &[]),
    command::HANDOVER.targeting(CommandTarget::Role(MANAGER), &[]),
];

fn parse_command(args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(COMMANDS, args)?;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write,
        command_name::READ => Command::Read { at: parsed.node(0) },
        command_name::CANCEL => Command::Cancel,
        command_name::RETRY => Command::Retry,
        _ => Command::Handover,
    })
}

/// Generates the workload: two writes, then a read at a server chosen round-robin.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let index = (number / 3 + u64::from(client.number())) % (u64::from(params.standbys) + 1);
    match params.servers().nth(index as usize).filter(|_| number % 3 == 2) {
        Some(at) => Command::Read { at },
        None => Command::Write,
    }
}

impl LabModel for ReplicationModel {
    type Machine = Replication;
    type History = ReplicationHistory;

    const FORMATTERS: Formatters<Replication> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Replication> = state::state;
    const COMMANDS: &'static [CommandSchema] = COMMANDS;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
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
            setting::APPLY_US.micros(defaults.apply_us).within(100..=MAX_DURATION_US),
            setting::BUSY_ONE_IN.number(0..=1_000, 0),
            setting::DETECT_US.micros(defaults.detect_us),
            setting::PING_US.micros(defaults.ping_us),
            setting::DEGRADE_US.micros(defaults.degrade_us),
            setting::DEMOTE_US.micros(defaults.demote_us),
            setting::PULL_US.micros(defaults.pull_us),
            setting::RESEND_US.micros(defaults.resend_us),
            setting::CLIENT_RETRY_US.micros(defaults.client_retry_us),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((2_000, 5_000), (1_000, 2_000)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Replication> {
        let params = params(settings);
        let servers = params.standbys + 1;
        let machine = TypedFactory {
            params: Arc::new(params),
            workload: Some(settings.workload(
                20_000..60_000,
                setting::THINK_US,
                settings.number(setting::OPERATIONS),
                next_command,
            )),
            parse_command,
        };
        ClusterSpec::new(
            &[(servers, SERVER), (1, MANAGER)],
            settings.number(setting::CLIENTS) as u16,
            machine,
        )
    }

    /// Allows time for a failover and for clients to find the new primary.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        let failover_us = settings.number(setting::DETECT_US) + settings.number(setting::CLIENT_RETRY_US) * 5;
        (failover_us + settings.number(setting::RESEND_US) * 5)
            .max(faultscope_framework::lab::MIN_SETTLE_TIME_US)
    }

    fn setting_constraints(&self, correctness: Correctness) -> &'static [SettingConstraint] {
        match correctness {
            Correctness::Correct => SETTING_CONSTRAINTS,
            Correctness::Naive { .. } => &[],
        }
    }

    /// Explains a stall: there is no primary, or it cannot reach enough standbys.
    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        let Some(primary) = state::primary(world) else {
            return Some(StallReason::new(strings::NO_PRIMARY, &[]));
        };
        let (needed, up) = state::standby_availability(world, primary)?;
        let is_waiting = state::as_server(primary)?.leading.as_ref().is_some_and(|it| !it.waiting.is_empty());
        let facts: &[(&'static str, &dyn ToString)] =
            &[("primary", &primary.id), ("needed", &needed), ("up", &up)];
        (is_waiting && up < needed).then(|| StallReason::new(strings::TOO_FEW, facts))
    }

    fn impact_meter(&self) -> Option<Box<dyn ImpactMeter>> {
        Some(Box::new(LostWrites::new(
            |step| match Step::from(step).reply()? {
                Reply::Written { write } => Some(*write),
                _ => None,
            },
            |world| {
                let log = state::primary(world.into()).and_then(state::stored_log)?;
                Some(log.iter().filter_map(|(_, record)| record.write).collect())
            },
        )))
    }

    fn overriding_setting(&self, key: &str, settings: &Settings) -> Option<&'static str> {
        if key == setting::PULL_US.key && settings.choice(setting::COPYING) != setting::Copying::Pull {
            return Some(setting::COPYING.key);
        }
        let is_capped = key == setting::WAIT_FOR.key
            && settings.number(setting::WAIT_FOR) > settings.number(setting::STANDBYS);
        is_capped.then_some(setting::STANDBYS.key)
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::all(settings)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        // Primary and standby are roles that change, so they cannot be names.
        let name = match node.role() {
            _ if node.id.is_client() => strings::CLIENT,
            MANAGER => strings::MANAGER,
            _ => strings::SERVER,
        };
        name.get(lang).to_owned()
    }

    fn message_style(
        &self,
        world: World<'_>,
        _: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, message, lang)
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let primary = state::primary(world).map(|node| node.id);
        let client = world.clients().next().map(|node| node.id);
        // The first client stays with the primary, so that its writes show the partition's effect.
        let side = primary.map_or_else(Vec::new, |primary| [primary].into_iter().chain(client).collect());
        vec![
            Control::command(strings::WRITE_BUTTON, &world, client, command_name::WRITE),
            Control::crash(strings::CRASH_PRIMARY, &world, primary),
            Control::partition(strings::PARTITION_PRIMARY, &world, side),
            Control::heal(&world),
        ]
    }

    fn draw(&self, world: World<'_>, history: &ReplicationHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let epoch = |node: Node<'_>| state::epoch_of(node).or_else(|| Some(node.durable()?.epoch));
        let running = world.servers().filter(|node| node.status != Status::Absent);
        running.filter_map(epoch).max().map_or(0, u64::from)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        state::format_epoch(epoch as u32)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        standbys: settings.number(setting::STANDBYS) as u16,
        wait_for: settings.number(setting::WAIT_FOR) as u16,
        sync_candidates: settings.number(setting::NAMED) as u16,
        confirm: match settings.choice(setting::CONFIRM) {
            setting::Confirm::Written => ConfirmLevel::Written,
            setting::Confirm::Applied => ConfirmLevel::Applied,
            _ => ConfirmLevel::Flushed,
        },
        ask: settings.number(setting::ASK) as u16,
        mode: if settings.choice(setting::COPYING) == setting::Copying::Pull {
            ReplicationMode::Pull
        } else {
            ReplicationMode::Stream
        },
        apply_us: settings.number(setting::APPLY_US),
        busy_one_in: settings.number(setting::BUSY_ONE_IN) as u32,
        degrade_us: settings.number(setting::DEGRADE_US),
        resend_us: settings.number(setting::RESEND_US),
        pull_us: settings.number(setting::PULL_US),
        ping_us: settings.number(setting::PING_US),
        detect_us: settings.number(setting::DETECT_US),
        demote_us: settings.number(setting::DEMOTE_US),
        client_retry_us: settings.number(setting::CLIENT_RETRY_US),
    }
}
