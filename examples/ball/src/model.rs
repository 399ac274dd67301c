//! The model: settings and cluster.

use faultscope_lab::prelude::*;

use super::properties;
use super::protocol::{Params, Player, Rule};
use super::strings::setting;

/// The model of every variant. It needs no fields, because the variants differ only in their rules.
pub(super) struct BallModel;

impl LabModel for BallModel {
    type Machine = Player;

    fn settings(&self) -> Vec<Setting> {
        // The ranges are the default network and disk latencies, in microseconds.
        setting::all().with_rules(Rule::SWITCHABLE).with_engine((1_000, 5_000), (0, 1_000))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Player> {
        let params =
            Params { retry_timeout_us: settings.round_trip_us() + 1_000, ..setting::params(settings) };
        let factory = TypedFactory::without_commands(params);
        ClusterSpec::new(&[(settings.read(setting::PLAYERS), 0)], 0, factory)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
