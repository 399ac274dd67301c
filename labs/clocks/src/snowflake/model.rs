//! The model: settings, cluster and commands.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::snowflake::{Node, Rule};

use super::strings::{command, setting};
use super::{WORKERS, properties};

/// The model of an application and the workers that issue its ids.
pub(crate) struct SnowflakeModel;

impl LabModel for SnowflakeModel {
    type Machine = Node;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((5_000, 5_000), (500, 500))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Node> {
        ClusterSpec::new(
            &[(WORKERS as u16, 0)],
            1,
            TypedFactory::new(setting::params(settings), command::parse_listed),
        )
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
