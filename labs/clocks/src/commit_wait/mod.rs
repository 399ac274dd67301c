//! The variants with and without commit wait, which run [`faultscope_protocol::clocks::commit_wait`].

mod assumptions;
mod model;
mod properties;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::commit_wait::{Rule, Server};

use self::assumptions::ASSUMPTIONS;
use self::model::CommitWaitModel;
use self::strings::variant;
use super::strings::property;

type World<'a> = TypedWorld<'a, Server>;
type Node<'a> = TypedNode<'a, Server>;
type Step<'a> = TypedStep<'a, Server>;

const CLAIMS: &[PropertyId] = &[property::EXTERNAL_CONSISTENCY];

/// A run in which a post gets the timestamp 108 ms, and the comment on it 101 ms.
const REVERSED_ORDER_RUN: &str = "clocks:no-commit-wait;r1;s1;post_interval_us=100000";

pub(super) static COMMIT_WAIT: VariantRow<CommitWaitModel> =
    variant::COMMIT_WAIT.correct(ASSUMPTIONS, CLAIMS).row(CommitWaitModel);

pub(super) static NO_COMMIT_WAIT: VariantRow<CommitWaitModel> = variant::NO_COMMIT_WAIT
    .naive(REVERSED_ORDER_RUN, ASSUMPTIONS, CLAIMS)
    .row(CommitWaitModel)
    .preset(&[without![Rule::CommitWait]]);
