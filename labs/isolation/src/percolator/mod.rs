//! Percolator and its flawed variants, which run [`faultscope_protocol::isolation::percolator`].

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::{Percolator, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::PercolatorModel;
use self::strings::variant;
use super::strings::property;

type World<'a> = TypedWorld<'a, Percolator>;
type Node<'a> = TypedNode<'a, Percolator>;
type Step<'a> = TypedStep<'a, Percolator>;

const ROW_ROLE: u8 = 0;
const ORACLE_ROLE: u8 = 1;
const CLIENT_ROLE: u8 = 2;

const CLAIMS: &[PropertyId] = &[
    property::CONSISTENT_SNAPSHOTS,
    property::ATOMIC_COMMIT,
    property::FIRST_COMMITTER_WINS,
    property::TRANSACTIONS_FINISH,
];

/// The client crashes between its commits, and a reader rolls back only Bob: $10 and $9.
const PARTIAL_ROLLBACK_RUN: &str = "isolation:secondary-first;r1;s1;automatic=off;@10000do.n4.next;@100000do.n4.next;\
    @150000do.n4.next;@200000do.n4.next;@250000crash.n4;@300000do.n5.read";

pub(super) static PERCOLATOR: VariantRow<PercolatorModel> =
    variant::PERCOLATOR.correct(ASSUMPTIONS, CLAIMS).row(PercolatorModel);

pub(super) static SECONDARY_FIRST: VariantRow<PercolatorModel> = variant::SECONDARY_FIRST
    .naive(PARTIAL_ROLLBACK_RUN, ASSUMPTIONS, CLAIMS)
    .row(PercolatorModel)
    .preset(&[without![Rule::PrimaryFirst]]);
