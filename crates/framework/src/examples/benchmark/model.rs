//! The model: 1,000 nodes, without settings or properties.

use faultscope_lab::ClusterSpec;
use faultscope_lab::model::{LabModel, TypedCluster};
use faultscope_lab::schema::{Setting, Settings};
use faultscope_sim::{Property, TypedFactory};

use super::protocol::{BenchNode, SendPattern};

pub(super) struct LargeClusterModel;

impl LabModel for LargeClusterModel {
    type Machine = BenchNode;

    fn settings(&self) -> Vec<Setting> {
        Vec::new()
    }

    fn cluster_spec(&self, _: &Settings) -> TypedCluster<BenchNode> {
        let factory = TypedFactory::without_commands((SendPattern::ToOne, 10_000));
        ClusterSpec { writeback_delay_us: 0, ..ClusterSpec::new(&[(1_000, 0)], 0, factory) }
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        Vec::new()
    }
}
