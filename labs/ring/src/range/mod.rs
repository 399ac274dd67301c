//! The `range` variant: sorted keys that are partitioned by range, with scans and splits.
//!
//! It runs the same protocol as the rest of the lab, with [`by_range`](faultscope_protocol::ring::Params::by_range).

mod assumptions;
mod model;
mod properties;
mod strings;
mod view;

use faultscope_lab::prelude::*;

use self::assumptions::ASSUMPTIONS;
use self::model::RangeModel;
use self::strings::variant;
use super::strings::property;

const CLAIMS: &[PropertyId] =
    &[property::SCAN_ONCE, property::ONE_OWNER, property::NO_MISS, property::PLACED];

pub(super) static RANGE: VariantRow<RangeModel> = variant::RANGE.correct(ASSUMPTIONS, CLAIMS).row(RangeModel);
