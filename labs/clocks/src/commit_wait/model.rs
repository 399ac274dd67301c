//! The model: settings, cluster and commands.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::commit_wait::{Rule, Server};

use super::properties;
use super::strings::{command, setting};

/// The model of two servers that take their timestamps from TrueTime.
pub(crate) struct CommitWaitModel;

impl LabModel for CommitWaitModel {
    type Machine = Server;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((1_000, 1_000), (0, 0))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Server> {
        ClusterSpec::new(&[(2, 0)], 0, TypedFactory::new(setting::params(settings), command::parse_listed))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
