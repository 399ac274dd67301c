//! The `multi` variant: Multi-Paxos, a leader-based replicated log of reads and writes.
//!
//! It runs [`faultscope_protocol::paxos::multi`]. Log slots correspond to instances in the rest of the lab.

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::paxos::multi::MultiPaxosNode;

use self::model::MultiPaxosModel;
use self::strings::variant;
use super::assumptions::ASSUMPTIONS;
use super::strings::property;

type World<'a> = TypedWorld<'a, MultiPaxosNode>;
type Node<'a> = TypedNode<'a, MultiPaxosNode>;
type Step<'a> = TypedStep<'a, MultiPaxosNode>;

/// The keys of the replicated map.
const KEYS: &[&str] = &["x", "y", "z"];

const GUARANTEES: &[PropertyId] = &[
    property::AGREEMENT,
    property::VALIDITY,
    property::LEARNED_IS_CHOSEN,
    property::PROMISE_KEPT,
    property::LINEARIZABLE,
];

pub(super) static MULTI_PAXOS: VariantRow<MultiPaxosModel> =
    variant::MULTI.correct(ASSUMPTIONS, GUARANTEES).row(MultiPaxosModel);
