//! The names that most conformance tests use.

pub use std::collections::{BTreeMap, BTreeSet};

pub use faultscope_core::NodeId;
pub use faultscope_framework::analysis::check::{FaultPlan, Trial};
pub use faultscope_framework::run::session::Session;
pub use faultscope_lab::appearance::{RenderOptions, ScreenClass};
pub use faultscope_lab::i18n::Lang;
pub use faultscope_lab::schema::{SettingKind, SettingValue, Settings};
pub use faultscope_lab::{Correctness, Lab, Variant};
pub use faultscope_lesson::{Lesson, Player};
pub use faultscope_scene::Shape;
pub use faultscope_sim::{Action, RunSpec, StepKind};
pub use faultscope_testing::by_tier;
pub use serde_json::Value;

pub use crate::{
    data_dir, data_lines, lab_dir, open_at_start, open_incrementally, open_link, qualified_name,
    repository_dir, trial, variants,
};
