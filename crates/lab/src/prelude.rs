//! The names that most labs use: `use faultscope_framework::lab::prelude::*`.

pub use faultscope_core::collections::{
    PersistentMap, PersistentSet, PushBounded, VecMap, VecSet, sort, sort_by_key,
};
pub use faultscope_core::{Environment, NodeId, Outcome};
pub use faultscope_scene::{Anchor, ColorToken, Icon, Point, Rect, Segment, Style, TextStyle};
pub use faultscope_sim::{
    Action, ActiveFault, Evidence, FaultKind, History, InFlight, IntoEvidence, KeyedRandom, Latency,
    Observation, ParseCommandError, Property, PropertyId, PropertyKind, Run, ScheduledAction, Status,
    StepKind, TypedFactory, TypedNode, TypedStep, TypedWorld,
};
pub use serde_json::{Map, Value, json};

pub use crate::lab::appearance::{MAX_VISIBLE_CELLS, NodeAppearance, Outline, Severity};
pub use crate::lab::cli_tool::ToolError;
pub use crate::lab::config_builder::{at, trial_run};
pub use crate::lab::control::Control;
pub use crate::lab::diagram::{
    Chip, ChipState, Diagram, Lanes, MessageStyle, NodeShape, NodeStyle, StripWindow, Tint, Vote, VoteState,
    WidgetPainter, font, layout,
};
pub use crate::lab::experiment::{
    Experiment, ProductPreset, ReferenceValue, ReportedStatistic, SampleUnit, Statistic, TrialSample,
    TrialSeries,
};
pub use crate::lab::i18n::{Lang, LocalizedText, fill};
pub use crate::lab::impact::ImpactMeter;
pub use crate::lab::interaction::{Hotspot, Interaction};
pub use crate::lab::linearizability::{KeyOperation, KeyResult};
pub use crate::lab::model::{LabAssumptions, LabModel, TypedCluster, VariantRow};
pub use crate::lab::request_liveness::{ANSWERED, StallReason};
pub use crate::lab::schema::{CommandSchema, Preset, Setting, Settings, engine};
pub use crate::lab::search_scenario::SearchScenario;
pub use crate::lab::units::{format_duration, format_seconds, format_thousands};
pub use crate::lab::view::{Formatters, LabView, StateFn};
pub use crate::lab::{
    Assumptions, ClusterSpec, CommandConstraint, Correctness, Lab, LabFault, MIN_SETTLE_TIME_US,
    SettingConstraint, Variant, linearizability, merge_fields,
};
pub use crate::without;
