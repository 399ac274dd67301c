//! The lab's variants, which differ in quorum sizes, versioning and disabled rules.

use std::sync::Arc;

use faultscope_core::{Environment, NodeId};
use faultscope_framework::lab::appearance::NodeAppearance;
use faultscope_framework::lab::control::Control;
use faultscope_framework::lab::diagram::{Diagram, MessageStyle};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::model::{Formatters, LabModel, StateFn, TypedCluster, VariantRow};
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, DISABLED_RULES_KEY, ParsedCommand, Setting,
    Settings, disabled_rules_setting, engine_settings,
};
use faultscope_framework::lab::{Assumptions, ClusterSpec, Correctness, SettingConstraint, Variant};
use faultscope_protocol::quorum::{Command, MAX_KEYS, Message, Params, Quorum, Rule, Versioning};
use faultscope_sim::{FaultKind, ParseCommandError, Property, TypedFactory};

use super::diagram_history::QuorumHistory;
use super::properties::ConsistencyGuarantee;
use super::strings::{self, argument, command, command_name, setting, variant};
use super::{Node, World, diagram, node_appearance, properties, state};

pub(super) struct QuorumModel {
    guarantee: ConsistencyGuarantee,
    commands: &'static [CommandSchema],
}

/// The correct variants tolerate any fault except disk loss.
const ASSUMPTIONS: Assumptions = Assumptions {
    faults: &FaultKind::CRASH_RECOVERY,
    max_down_percent: 100,
    other: &[strings::DISKS_KEEP, strings::REPLICAS_ARE_KNOWN],
};

const SUFFICIENT_TIMEOUT: SettingConstraint = SettingConstraint {
    description: strings::TIMING,
    holds: |settings| settings.number(setting::TIMEOUT_US) > settings.round_trip_us().saturating_mul(2),
};
const OVERLAP: SettingConstraint = SettingConstraint {
    description: strings::QUORUMS_OVERLAP,
    holds: |settings| {
        settings.number(setting::READ_QUORUM) + settings.number(setting::WRITE_QUORUM)
            > settings.number(setting::REPLICAS)
    },
};
const COUNTER_VERSIONS: SettingConstraint = SettingConstraint {
    description: strings::NUMBERED,
    holds: |settings| settings.choice(setting::VERSIONS) == setting::Versions::Number,
};
const VECTOR_VERSIONS: SettingConstraint = SettingConstraint {
    description: strings::CLOCKED,
    holds: |settings| settings.choice(setting::VERSIONS) == setting::Versions::Vector,
};

/// Counterexample: only n1 has the second write, and n2 answers the read first.
pub(super) const DISJOINT_QUORUMS: &str = "quorum:weak;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000latency.c1-n2.80000-80000;@100000latency.c1-n3.80000-80000;@100000latency.n1-c2.30000-30000;\
    @101000do.c1.write.1.2;@140000do.c2.read.1";
/// Counterexample: n1 is down during the second write, then restarts.
pub(super) const MISSED_WRITE: &str = "quorum:no-versions;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000crash.n1;@110000do.c1.write.1.2;@200000restart.n1;@250000do.c2.read.1";
/// Counterexample: fallbacks store the second write while n1 to n3 are partitioned away, and the read then
/// goes to n1 to n3.
pub(super) const SLOPPY_WRITE: &str = "quorum:sloppy;r1;s1;commands=0;@10000do.c1.write.1.1;\
    @100000cut.n1_n2_n3.n4_n5_c1_c2;@110000do.c1.write.1.2;@350000heal;@351000do.c2.read.1";
/// Counterexample: c2's clock is behind, so its later write gets an older timestamp than c1's.
pub(super) const SKEWED_CLOCK: &str = "quorum:lww;r1;s1;commands=0;@5000clock.c2.-1000000.0;\
    @2000000do.c1.write.1.1;@2200000do.c2.write.1.2;@2400000do.c1.read.1";

/// All variants. The first is the default.
pub(super) static ALL: &[&dyn Variant] = &[
    &STRICT,
    &VariantRow {
        info: &variant::WEAK.naive(DISJOINT_QUORUMS, ASSUMPTIONS, &["fresh"]),
        preset: &[
            (DISABLED_RULES_KEY, "write-back"),
            (setting::READ_QUORUM.key, "1"),
            (setting::WRITE_QUORUM.key, "1"),
        ],
        model: STRICT.model,
    },
    &VariantRow {
        info: &variant::NO_VERSIONS.naive(MISSED_WRITE, ASSUMPTIONS, &["fresh"]),
        preset: &[(DISABLED_RULES_KEY, "newest-version")],
        model: STRICT.model,
    },
    &VariantRow {
        info: &variant::ABD.correct(ASSUMPTIONS, &["linearizable", "fresh", "converges"]),
        preset: &[],
        model: QuorumModel { guarantee: ConsistencyGuarantee::Linearizable, ..STRICT.model },
    },
    &VariantRow {
        info: &variant::SLOPPY.naive(SLOPPY_WRITE, ASSUMPTIONS, &["fresh"]),
        preset: &[(setting::SERVERS.key, "5"), (DISABLED_RULES_KEY, "own-replicas+write-back")],
        model: STRICT.model,
    },
    &VariantRow {
        info: &variant::LWW.naive(SKEWED_CLOCK, ASSUMPTIONS, &["fresh", "no-update-lost"]),
        preset: &[(setting::VERSIONS.key, setting::Versions::Clock.id()), (DISABLED_RULES_KEY, "write-back")],
        model: QuorumModel { commands: CART_COMMANDS, ..STRICT.model },
    },
    &VariantRow {
        info: &variant::SIBLINGS.correct(ASSUMPTIONS, &["no-update-lost", "converges"]),
        preset: &[
            (setting::SERVERS.key, "5"),
            (setting::VERSIONS.key, setting::Versions::Vector.id()),
            (DISABLED_RULES_KEY, "own-replicas+write-back"),
        ],
        model: QuorumModel { guarantee: ConsistencyGuarantee::NoLostUpdates, commands: CART_COMMANDS },
    },
];

/// Strict quorums (R + W > N) without write-back.
pub(super) const STRICT: VariantRow<QuorumModel> = VariantRow {
    info: &variant::STRICT.correct(ASSUMPTIONS, &["fresh", "converges"]),
    preset: &[(DISABLED_RULES_KEY, "write-back")],
    model: QuorumModel { guarantee: ConsistencyGuarantee::Fresh, commands: REGISTER_COMMANDS },
};

/// The largest value that a command accepts.
const MAX_VALUE: u64 = 9_999_999;
const MAX_COMMANDS: u64 = 1_000_000;

const KEY: Argument =
    argument::KEY.argument(ArgumentKind::Number { min: 1, max: MAX_KEYS as u64, default: 1 });
const VALUE: Argument = argument::VALUE.argument(ArgumentKind::Number { min: 0, max: MAX_VALUE, default: 7 });

/// All client commands. The last, `add`, is offered only where a value can have several items.
const CART_COMMANDS: &[CommandSchema] = &[
    command::READ.targeting(CommandTarget::Client, &[KEY]),
    command::WRITE.targeting(CommandTarget::Client, &[KEY, VALUE]),
    command::DELETE.targeting(CommandTarget::Client, &[KEY]),
    command::ADD.targeting(CommandTarget::Client, &[KEY, VALUE]),
];
const REGISTER_COMMANDS: &[CommandSchema] = CART_COMMANDS.split_at(3).0;

fn parse_command(commands: &[CommandSchema], args: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(commands, args)?;
    let key = parsed.number(0) as u8;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write { key, value: parsed.number(1) as u32 },
        command_name::ADD => Command::Add { key, value: parsed.number(1) as u32 },
        command_name::DELETE => Command::Delete { key },
        _ => Command::Read { key },
    })
}

/// Generates the workload: each client writes a unique value to a key, reads it, and moves to the next key.
fn next_command(params: &Params, client: NodeId, number: u64, _: &mut dyn Environment) -> Command {
    let round = number / 2;
    let key = (round % u64::from(params.keys.max(1))) as u8 + 1;
    let value = round % (MAX_VALUE / 10) * 10 + u64::from(client.number());
    if number.is_multiple_of(2) { Command::Write { key, value: value as u32 } } else { Command::Read { key } }
}

impl LabModel for QuorumModel {
    type Machine = Quorum;
    type History = QuorumHistory;

    const FORMATTERS: Formatters<Quorum> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Quorum> = state::state;

    fn settings(&self) -> Vec<Setting> {
        let defaults = Params::default();
        let mut settings = vec![
            setting::SERVERS.number(1..=9, 3),
            setting::REPLICAS.number(1..=9, u64::from(defaults.replicas)).at_most(setting::SERVERS),
            setting::READ_QUORUM.number(1..=9, u64::from(defaults.read_quorum)).at_most(setting::REPLICAS),
            setting::WRITE_QUORUM.number(1..=9, u64::from(defaults.write_quorum)).at_most(setting::REPLICAS),
            setting::VERSIONS.choice(),
            setting::CLIENTS.number(0..=5, 2),
            setting::COMMANDS.number(0..=MAX_COMMANDS, MAX_COMMANDS),
            setting::KEYS.number(1..=u64::from(MAX_KEYS), u64::from(defaults.keys)),
            setting::PATIENCE_US.micros(defaults.retry_us),
            setting::TIMEOUT_US.micros(defaults.timeout_us),
            setting::HANDOFF_US.micros(defaults.handoff_us),
            setting::ANTI_ENTROPY_US.micros(defaults.anti_entropy_us),
            setting::THINK_US.range((20_000, 60_000)),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((3_000, 8_000), (1_000, 2_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        self.commands
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Quorum> {
        let machine = TypedFactory {
            params: Arc::new(params(settings)),
            workload: Some(settings.workload(
                5_000..15_000,
                setting::THINK_US,
                settings.number(setting::COMMANDS),
                next_command,
            )),
            parse_command: if self.commands.len() == CART_COMMANDS.len() {
                |args| parse_command(CART_COMMANDS, args)
            } else {
                |args| parse_command(REGISTER_COMMANDS, args)
            },
        };
        ClusterSpec::new(
            &[(settings.number(setting::SERVERS) as u16, 0)],
            settings.number(setting::CLIENTS) as u16,
            machine,
        )
    }

    /// Allows time after healing for replicas to converge and queued commands to finish.
    fn settle_time_us(&self, settings: &Settings) -> u64 {
        properties::convergence_timeout_us(settings)
            .saturating_mul(2)
            .max(settings.number(setting::TIMEOUT_US).saturating_mul(4))
    }

    fn setting_constraints(&self, _: Correctness) -> &'static [SettingConstraint] {
        match self.guarantee {
            ConsistencyGuarantee::NoLostUpdates => &[SUFFICIENT_TIMEOUT, VECTOR_VERSIONS],
            ConsistencyGuarantee::Fresh | ConsistencyGuarantee::Linearizable => {
                &[SUFFICIENT_TIMEOUT, OVERLAP, COUNTER_VERSIONS]
            }
        }
    }

    fn properties(&self, settings: &Settings) -> Vec<Property> {
        properties::for_guarantee(self.guarantee, settings)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> NodeAppearance {
        node_appearance::appearance(world, node, lang)
    }

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        node_appearance::node_name(world, node, lang)
    }

    fn draw(&self, world: World<'_>, history: &QuorumHistory, diagram: &mut Diagram<'_>) {
        diagram::draw(world, history, diagram);
    }

    fn message_style(
        &self,
        world: World<'_>,
        ends: (NodeId, NodeId),
        message: &Message,
        lang: Lang,
    ) -> MessageStyle {
        diagram::message_style(world, ends, message, lang)
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let client = |number| world.node(NodeId::client(number)).map(|node| node.id);
        // A value above every stored one makes the new write distinguishable.
        let stored = world.servers().filter_map(|node| state::storage(node)?.0.get(&1)).flatten();
        let highest = stored.flat_map(|record| &record.items).max().map_or(0, |&item| u64::from(item));
        let sizes = 1..=settings.number(setting::REPLICAS);
        vec![
            Control::command(
                strings::SEND_WRITE,
                &world,
                client(1),
                &format!("write.1.{}", highest % MAX_VALUE + 1),
            ),
            Control::command(strings::SEND_READ, &world, client(2).or(client(1)), "read.1"),
            Control::slider(strings::WRITE_QUORUM_SIZE, setting::WRITE_QUORUM.key, sizes.clone()),
            Control::slider(strings::READ_QUORUM_SIZE, setting::READ_QUORUM.key, sizes),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        node_appearance::timeline_epoch(world)
    }

    fn epoch_label(&self, epoch: u64) -> String {
        state::epoch_label(epoch)
    }
}

fn params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        versions: match settings.choice(setting::VERSIONS) {
            setting::Versions::Clock => Versioning::Clock,
            setting::Versions::Vector => Versioning::Vector,
            _ => Versioning::Number,
        },
        replicas: settings.number(setting::REPLICAS) as u8,
        read_quorum: settings.number(setting::READ_QUORUM) as u8,
        write_quorum: settings.number(setting::WRITE_QUORUM) as u8,
        keys: settings.number(setting::KEYS) as u8,
        retry_us: settings.number(setting::PATIENCE_US),
        timeout_us: settings.number(setting::TIMEOUT_US),
        handoff_us: settings.number(setting::HANDOFF_US),
        anti_entropy_us: settings.number(setting::ANTI_ENTROPY_US),
    }
}
