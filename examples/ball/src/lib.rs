//! Players pass a ball around a ring. The correct variant retries an unacknowledged throw; the naive variant does not.
//!
//! This is a small but complete lab. `docs/adding-a-lab.md` describes how to start a new one from a copy of it.

mod assumptions;
mod model;
mod properties;
mod protocol;
mod skills;
mod strings;
mod view;

use faultscope_lab::prelude::*;

use self::assumptions::ASSUMPTIONS;
use self::model::BallModel;
use self::protocol::{Player, Rule};
pub use self::skills::SKILLS;
use self::strings::{property, variant};

type World<'a> = TypedWorld<'a, Player>;
type Node<'a> = TypedNode<'a, Player>;
type Step<'a> = TypedStep<'a, Player>;

/// The lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "ball:again;r1;s1;players=3;@12000cut.n3;@30000heal",
    opening: "ball:again;r1;s1;players=3",
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[property::GOES_ON, property::CAUGHT_ONCE];

/// A throw is lost and never repeated.
const LOST_THROW_RUN: &str = "ball:once;r1;s1;loss_ppm=100000";

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::AGAIN.correct(ASSUMPTIONS, CLAIMS).row(BallModel),
    &variant::ONCE.naive(LOST_THROW_RUN, ASSUMPTIONS, CLAIMS).row(BallModel).preset(&[without![Rule::Retry]]),
];
