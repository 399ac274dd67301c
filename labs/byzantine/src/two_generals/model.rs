//! The model: settings, cluster and commands.

use faultscope_lab::prelude::*;
use faultscope_lab::schema::engine::LATENCY_US;
use faultscope_protocol::byzantine::two_generals::{General, Params, Rule};

use super::properties;
use super::strings::{command, setting};

/// The default latency, and the shortest time allowed for a message.
const SLOT_US: u64 = 10_000;

/// The model of two loyal generals whose messages can be lost.
pub(crate) struct TwoGeneralsModel;

impl LabModel for TwoGeneralsModel {
    type Machine = General;

    const COMMANDS: &'static [CommandSchema] = command::ALL;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((SLOT_US, SLOT_US), (0, 0))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<General> {
        let params =
            Params { slot_us: settings.read(LATENCY_US).1.max(SLOT_US), ..setting::params(settings) };
        ClusterSpec::new(&[(2, 0)], 0, TypedFactory::new(params, command::parse_listed))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
