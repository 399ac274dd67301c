//! The model: settings and cluster.

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::{Setting, Settings, disabled_rules_setting, engine_settings};
use faultscope_protocol::clocks::commit_wait::{Params, Rule, Server};
use faultscope_sim::{Property, TypedFactory};

use super::properties;
use super::strings::setting;

/// The model of two servers that take their timestamps from TrueTime.
pub(in crate::clocks) struct CommitWaitModel;

impl LabModel for CommitWaitModel {
    type Machine = Server;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![
            setting::UNCERTAINTY_US.schema(),
            setting::A_AHEAD_US.schema(),
            setting::B_BEHIND_US.schema(),
            setting::POST_INTERVAL_US.schema(),
            disabled_rules_setting(Rule::SWITCHABLE),
        ];
        settings.extend(engine_settings((1_000, 1_000), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<Server> {
        ClusterSpec::new(&[(2, 0)], 0, TypedFactory::without_commands(build_params(settings)))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}

pub(super) fn build_params(settings: &Settings) -> Params {
    Params {
        without: settings.disabled_rule_mask(),
        uncertainty_us: settings.read(setting::UNCERTAINTY_US),
        ahead_us: settings.read(setting::A_AHEAD_US),
        behind_us: settings.read(setting::B_BEHIND_US),
        post_interval_us: settings.read(setting::POST_INTERVAL_US),
    }
}
