//! The model: settings and cluster.

use faultscope_framework::lab::ClusterSpec;
use faultscope_framework::lab::model::{LabModel, TypedCluster};
use faultscope_framework::lab::schema::engine::LATENCY_US;
use faultscope_framework::lab::schema::{Setting, Settings, disabled_rules_setting, engine_settings};
use faultscope_protocol::byzantine::two_generals::{General, Params, Rule};
use faultscope_sim::{Property, TypedFactory};

use super::properties;
use super::strings::setting;

/// The default latency, and the shortest time allowed for a message.
const SLOT_US: u64 = 10_000;

/// The model of two loyal generals whose messages can be lost.
pub(in crate::byzantine) struct TwoGeneralsModel;

impl LabModel for TwoGeneralsModel {
    type Machine = General;

    fn settings(&self) -> Vec<Setting> {
        let mut settings = vec![setting::ACKNOWLEDGEMENTS.schema(), disabled_rules_setting(Rule::SWITCHABLE)];
        settings.extend(engine_settings((SLOT_US, SLOT_US), (0, 0)));
        settings
    }

    fn cluster_spec(&self, settings: &Settings) -> TypedCluster<General> {
        let params = Params {
            without: settings.disabled_rule_mask(),
            acknowledgements: settings.read(setting::ACKNOWLEDGEMENTS),
            slot_us: settings.read(LATENCY_US).1.max(SLOT_US),
        };
        ClusterSpec::new(&[(2, 0)], 0, TypedFactory::without_commands(params))
    }

    fn properties(&self, _: &Settings) -> Vec<Property> {
        properties::all()
    }
}
