//! The pull-based monitoring variants, which run [`faultscope_protocol::detector::monitor`].

mod assumptions;
mod model;
mod properties;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::monitor::{Localization, MonitoringNode, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::MonitorModel;
use self::strings::{setting, variant};
use super::strings::property;

type World<'a> = TypedWorld<'a, MonitoringNode>;
type Node<'a> = TypedNode<'a, MonitoringNode>;
type Step<'a> = TypedStep<'a, MonitoringNode>;

const DEAD_DATABASE_RUN: &str = "detector:locate-by-count;r1;s1;@1000000crash.n6";

pub(super) static SCRAPE: VariantRow<MonitorModel> =
    variant::SCRAPE.correct(ASSUMPTIONS, &[property::ON_CALL_KNOWS]).row(MonitorModel);
pub(super) static BY_TRACE: VariantRow<MonitorModel> = variant::LOCATE_BY_TRACE
    .correct(ASSUMPTIONS, &[property::ON_CALL_KNOWS, property::ROOT_CAUSE])
    .row(MonitorModel)
    .preset(&[setting::LOCATE.preset(Localization::Trace)]);
pub(super) static BY_SUSPICION: VariantRow<MonitorModel> = variant::SUSPICION
    .correct(ASSUMPTIONS, &[property::ON_CALL_KNOWS, property::ROOT_CAUSE])
    .row(MonitorModel)
    .preset(&[setting::LOCATE.preset(Localization::Suspicion)]);
pub(super) static BY_COUNT: VariantRow<MonitorModel> = variant::LOCATE_BY_COUNT
    .naive(DEAD_DATABASE_RUN, ASSUMPTIONS, &[property::ROOT_CAUSE])
    .row(MonitorModel)
    .preset(&[setting::LOCATE.preset(Localization::Trace), without![Rule::TraceCalls]]);
