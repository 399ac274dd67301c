//! The variants on Snowflake ids, which run [`faultscope_protocol::clocks::snowflake`].

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::snowflake::{self, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::SnowflakeModel;
use self::strings::variant;
use super::strings::property;

type World<'a> = TypedWorld<'a, snowflake::Node>;
type Node<'a> = TypedNode<'a, snowflake::Node>;
type Step<'a> = TypedStep<'a, snowflake::Node>;

const WORKERS: usize = 3;
const CLAIMS: &[PropertyId] = &[property::UNIQUE_IDS, property::INCREASING_IDS];

/// Worker 1 reads 85 ms for the second time.
const BACKWARD_STEP_RUN: &str = "clocks:trusted-clock;r1;s1;@135000step.n1.-60000";
/// The same step, and a restart before the clock has caught up.
const RESTART_RUN: &str =
    "clocks:volatile-timestamp;r1;s1;@135000step.n1.-60000;@136000crash.n1;@137000restart.n1";

pub(super) static SNOWFLAKE: VariantRow<SnowflakeModel> =
    variant::SNOWFLAKE.correct(ASSUMPTIONS, CLAIMS).row(SnowflakeModel);

pub(super) static TRUSTED_CLOCK: VariantRow<SnowflakeModel> = variant::TRUSTED_CLOCK
    .naive(BACKWARD_STEP_RUN, ASSUMPTIONS, CLAIMS)
    .row(SnowflakeModel)
    .preset(&[without![Rule::CheckClock, Rule::PersistBound]]);

pub(super) static VOLATILE_TIMESTAMP: VariantRow<SnowflakeModel> = variant::VOLATILE_TIMESTAMP
    .naive(RESTART_RUN, ASSUMPTIONS, CLAIMS)
    .row(SnowflakeModel)
    .preset(&[without![Rule::PersistBound]]);
