//! A minimal complete lab in the standard layout. Copy this folder to start a new lab, as
//! `docs/adding-a-lab.md` describes.
//!
//! Players pass a ball around a ring. The correct variant retries an unacknowledged throw; the naive variant
//! does not.

mod assumptions;
mod model;
mod properties;
mod protocol;
mod strings;
mod view;

use faultscope_lab::{Lab, Variant};
use faultscope_sim::{PropertyId, TypedNode, TypedStep, TypedWorld};

use self::assumptions::ASSUMPTIONS;
use self::model::BallModel;
use self::protocol::Player;
use self::strings::{property, variant};

type World<'a> = TypedWorld<'a, Player>;
type Node<'a> = TypedNode<'a, Player>;
type Step<'a> = TypedStep<'a, Player>;

/// The ball lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    preview_spec: "ball:again;r1;s1",
    opening: "ball:again;r1;s1;players=3",
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[property::GOES_ON];

/// A throw is lost and never repeated.
const LOST_THROW_RUN: &str = "ball:once;r1;s1;loss_ppm=100000";

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::AGAIN.correct(ASSUMPTIONS, CLAIMS).row(BallModel { retries: true }),
    &variant::ONCE.naive(LOST_THROW_RUN, ASSUMPTIONS, CLAIMS).row(BallModel { retries: false }),
];
