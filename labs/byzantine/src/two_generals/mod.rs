//! The two generals variant, which runs [`faultscope_protocol::byzantine::two_generals`]. No correct variant can exist.

mod assumptions;
mod model;
mod properties;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::two_generals::General;

use self::assumptions::ASSUMPTIONS;
use self::model::TwoGeneralsModel;
use self::strings::variant;
use super::strings::property;

type World<'a> = TypedWorld<'a, General>;
type Node<'a> = TypedNode<'a, General>;
type Step<'a> = TypedStep<'a, General>;

/// The last of three acknowledgements is lost.
const LAST_MESSAGE_LOST_RUN: &str = "byzantine:two-generals;r1;s1;@55000drop.n2-n1.2";

pub(super) static TWO_GENERALS: VariantRow<TwoGeneralsModel> = variant::TWO_GENERALS
    .naive(LAST_MESSAGE_LOST_RUN, ASSUMPTIONS, &[property::COORDINATED_ATTACK])
    .row(TwoGeneralsModel);
