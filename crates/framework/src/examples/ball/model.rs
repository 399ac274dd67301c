//! The model: settings and cluster.

use faultscope_lab::ClusterSpec;
use faultscope_lab::model::{LabModel, TypedCluster};
use faultscope_lab::schema::{Setting, Settings};
use faultscope_sim::{Property, TypedFactory};

use super::properties;
use super::protocol::{Params, Player};
use super::strings::setting;

/// A variant with or without retries.
pub(super) struct BallModel {
    pub(super) retries: bool,
}

impl LabModel for BallModel {
    type Machine = Player;

    fn settings(&self) -> Vec<Setting> {
        setting::all().with_engine((1_000, 5_000), (0, 1_000))
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Player> {
        let params = Params {
            retry_timeout_us: self.retries.then(|| settings.round_trip_us() + 1_000),
            ..setting::params(settings)
        };
        let factory = TypedFactory::without_commands(params);
        ClusterSpec::new(&[(settings.read(setting::PLAYERS), 0)], 0, factory)
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
