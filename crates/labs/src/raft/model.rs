//! The model: settings, cluster, commands and workload.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::request_liveness::StallReason;
use faultscope_framework::lab::schema::{
    Argument, ArgumentKind, CommandSchema, CommandTarget, ParsedCommand, Setting, Settings,
    disabled_rules_setting, engine_settings,
};
use faultscope_protocol::raft::{Command, MembershipMode, Params, Raft, ReadMode, Rule};
use faultscope_sim::{ParseCommandError, Property, TypedFactory};

use super::World;
use super::properties::{self, stall_reason};
use super::strings::{argument, command, command_name, setting};

/// The model of the Raft lab.
pub(super) struct RaftModel {
    /// The base parameters, which select the extensions.
    pub(super) base: Params,
}

/// The maximum number of servers that can join during a run.
const MAX_JOINING_SERVERS: usize = 4;

const KEYS: &[&str] = &["x", "y", "z"];

const COMMANDS: &[CommandSchema] = &[
    command::WRITE.targeting(
        CommandTarget::Client,
        &[KEY, argument::VALUE.argument(ArgumentKind::Number { min: 0, max: 999, default: 7 })],
    ),
    command::READ.targeting(CommandTarget::Client, &[KEY]),
    command::ADD.targeting(CommandTarget::Client, &[argument::SERVER.argument(ArgumentKind::Server)]),
    command::REMOVE.targeting(CommandTarget::Client, &[argument::SERVER.argument(ArgumentKind::Server)]),
    command::ENTER.targeting(CommandTarget::JoiningServer, &[]),
    command::REPLACE.targeting(
        CommandTarget::Client,
        &[argument::OLD.argument(ArgumentKind::Server), argument::NEW.argument(ArgumentKind::Server)],
    ),
];

/// The length of the prefix of `COMMANDS` that is available with fixed membership.
const BASIC_COMMAND_COUNT: usize = 2;
const SINGLE_CHANGE_COMMAND_COUNT: usize = 5;

const KEY: Argument = argument::KEY.argument(ArgumentKind::Choice(KEYS));

/// Parses one of the first `command_count` commands.
fn parse_command(command_count: usize, tokens: &[&str]) -> Result<Command, ParseCommandError> {
    let parsed = ParsedCommand::parse(&COMMANDS[..command_count], tokens)?;
    Ok(match parsed.name {
        command_name::WRITE => Command::Write { key: parsed.number(0) as u8, value: parsed.number(1) as u32 },
        command_name::ADD => Command::Add { server: parsed.node(0) },
        command_name::REMOVE => Command::Remove { server: parsed.node(0) },
        command_name::ENTER => Command::Enter,
        command_name::REPLACE => Command::Replace { old: parsed.node(0), new: parsed.node(1) },
        _ => Command::Read { key: parsed.number(0) as u8 },
    })
}

/// Generates the workload: two writes per read on average, over three keys, each write with a unique value.
/// If configured, the first client also issues periodic membership changes.
fn next_command(
    params: &Params,
    client: NodeId,
    number: u64,
    env: &mut dyn faultscope_core::Environment,
) -> Command {
    if client == NodeId::client(1)
        && params.change_every > 0
        && (number + 1).is_multiple_of(params.change_every)
    {
        return next_change(params, (number + 1) / params.change_every - 1);
    }
    let key = env.choose("key", KEYS.len() as u32) as u8;
    if env.choose("command", 3) == 0 {
        Command::Read { key }
    } else {
        Command::Write { key, value: (number * 3 + u64::from(client.number())) as u32 }
    }
}

/// Returns the workload's membership change with the given 0-based number. Each server is removed and
/// re-added in turn, highest first. With joint consensus, one change re-adds a server and removes the next.
fn next_change(params: &Params, number: u64) -> Command {
    let count = u64::from(params.change_among.max(1));
    let server = |round: u64| NodeId::server((count - round % count) as u16);
    match number {
        0 => Command::Remove { server: server(0) },
        _ if params.changes == MembershipMode::Joint => {
            Command::Replace { old: server(number), new: server(number - 1) }
        }
        _ if number.is_multiple_of(2) => Command::Remove { server: server(number / 2) },
        _ => Command::Add { server: server(number / 2) },
    }
}

impl RaftModel {
    /// Returns the settings of this variant's extensions.
    fn extension_settings(&self) -> Vec<Setting> {
        let mut settings = Vec::new();
        if self.base.reads == ReadMode::Lease {
            settings.push(setting::DRIFT_BOUND_PPM.schema());
        }
        if self.base.check_quorum {
            settings.push(setting::RESTARTS_BY_TERM.schema());
        }
        if self.base.allows_membership_changes() {
            settings.push(setting::CHANGE_EVERY.schema());
        }
        settings
    }
}

impl LabModel for RaftModel {
    type Machine = Raft;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::SERVERS.schema(),
            setting::CLIENTS.schema(),
            setting::COMMANDS.schema(),
            setting::ELECTION_TIMEOUT_US.schema(),
            setting::HEARTBEAT_US.schema(),
            setting::CLIENT_RETRY_US.schema(),
            setting::THINK_US.schema(),
        ];
        settings.push(setting::SNAPSHOT_AFTER.schema());
        settings.extend(self.extension_settings());
        settings.push(setting::UNEQUAL_LOGS.schema());
        if !self.base.needs_leader_noop() {
            settings.push(setting::LEADER_NOOP.schema());
        }
        settings.push(disabled_rules_setting(Rule::SWITCHABLE));
        settings.extend(engine_settings((8_000, 15_000), (1_000, 2_000)));
        settings
    }

    fn commands(&self) -> &'static [CommandSchema] {
        match self.base.changes {
            MembershipMode::Joint => COMMANDS,
            MembershipMode::Single => &COMMANDS[..SINGLE_CHANGE_COMMAND_COUNT],
            MembershipMode::Never => &COMMANDS[..BASIC_COMMAND_COUNT],
        }
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Raft> {
        let servers = settings.read(setting::SERVERS);
        let clients = settings.read(setting::CLIENTS);
        let params = Params {
            without: settings.disabled_rule_mask(),
            election_timeout_us: settings.read(setting::ELECTION_TIMEOUT_US),
            restarts_by_term: settings.read(setting::RESTARTS_BY_TERM),
            heartbeat_us: settings.read(setting::HEARTBEAT_US),
            client_retry_us: settings.read(setting::CLIENT_RETRY_US),
            leader_noop: settings.read(setting::LEADER_NOOP),
            unequal_logs: settings.read(setting::UNEQUAL_LOGS),
            snapshot_after: settings.read(setting::SNAPSHOT_AFTER),
            drift_bound_ppm: settings.read(setting::DRIFT_BOUND_PPM),
            change_every: settings.read_offered(setting::CHANGE_EVERY).unwrap_or(0),
            change_among: servers,
            ..self.base
        };
        let factory = TypedFactory {
            params: Arc::new(params),
            workload: (clients > 0).then(|| {
                settings.workload(
                    300_000..400_000,
                    setting::THINK_US,
                    settings.read(setting::COMMANDS),
                    next_command,
                )
            }),
            parse_command: match self.base.changes {
                MembershipMode::Joint => |tokens| parse_command(COMMANDS.len(), tokens),
                MembershipMode::Single => |tokens| parse_command(SINGLE_CHANGE_COMMAND_COUNT, tokens),
                MembershipMode::Never => |tokens| parse_command(BASIC_COMMAND_COUNT, tokens),
            },
        };
        let joiners = if self.base.allows_membership_changes() { MAX_JOINING_SERVERS } else { 0 };
        let spec = ClusterSpec::new(&[(servers, 0)], clients, factory);
        ClusterSpec { max_servers: spec.max_servers + joiners, ..spec }
    }

    /// Returns the interchangeable servers. There are none with clients, which try servers in order, or with
    /// unequal initial logs.
    fn symmetry(&self, settings: &Settings) -> Vec<Vec<NodeId>> {
        match settings.read(setting::CLIENTS) {
            0 if !settings.read(setting::UNEQUAL_LOGS) => {
                vec![(1..=settings.read(setting::SERVERS)).map(NodeId::server).collect()]
            }
            _ => Vec::new(),
        }
    }

    fn stall_reason(&self, world: World<'_>, _: &Settings) -> Option<StallReason> {
        stall_reason::diagnose(world)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
