//! The names that most conformance tests use.

pub(crate) use std::collections::{BTreeMap, BTreeSet};

pub(crate) use faultscope_core::NodeId;
pub(crate) use faultscope_framework::analysis::check::{FaultPlan, Trial};
pub(crate) use faultscope_framework::lab::appearance::{RenderOptions, ScreenClass};
pub(crate) use faultscope_framework::lab::i18n::Lang;
pub(crate) use faultscope_framework::lab::schema::{SettingKind, SettingValue, Settings};
pub(crate) use faultscope_framework::lab::{Correctness, Lab, Variant};
pub(crate) use faultscope_framework::run::lesson::{Lesson, Player};
pub(crate) use faultscope_framework::run::session::Session;
pub(crate) use faultscope_scene::Shape;
pub(crate) use faultscope_sim::{Action, RunSpec, StepKind};
pub(crate) use faultscope_testing::by_tier;
pub(crate) use serde_json::Value;

pub(crate) use crate::harness::{Check, once, per_lab};
pub(crate) use crate::{qualified_name, trial, variants};
