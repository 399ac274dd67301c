//! The Byzantine faults lab: nodes must agree although some of them lie.
//!
//! The variants defined here run the oral and signed messages of [`faultscope_protocol::byzantine`]. PBFT and the two
//! generals have their own modules.

mod assumptions;
mod model;
mod pbft;
mod properties;
mod skills;
mod strings;
mod two_generals;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::General;

use self::assumptions::{ORAL_ASSUMPTIONS, SIGNED_ASSUMPTIONS};
use self::model::GeneralsModel;
pub use self::skills::SKILLS;
use self::strings::{property, setting, variant};

type World<'a> = TypedWorld<'a, General>;
type Node<'a> = TypedNode<'a, General>;
type Step<'a> = TypedStep<'a, General>;

/// The Byzantine faults lab.
pub static LAB: Lab = Lab {
    variants: VARIANTS,
    main_settings: &[
        "generals",
        "replicas",
        "traitors",
        "commander",
        "depth",
        "quorum",
        "view_timeout_us",
        "acknowledgements",
        "loss_ppm",
    ],
    rule_counterexamples: faultscope_lab::embedded(include_str!("ablations.txt")),
    preview_spec: "byzantine:oral;r1;s1;automatic=off;@1000do.n1.tell.n4.retreat;@2000do.n1.order.attack;\
        @35000do.n1.tell.n3.retreat;@36000do.n1.order.attack",
    // An opening must be correct, so three generals are one tap away. There n3 is the traitor, and the command leaves
    // its first lie to the user.
    opening: "byzantine:oral;r1;s1;commander=loyal;@1000do.n3.tell.n2.truth",
    hidden_variants: &["first-reply", "no-view-change"],
    ..strings::LAB
};

const CLAIMS: &[PropertyId] = &[property::AGREEMENT, property::VALIDITY];

/// The commander orders an attack, and the traitor reports a retreat.
const FALSE_RELAY_RUN: &str =
    "byzantine:three-generals;r1;s1;automatic=off;@1000do.n3.tell.n2.retreat;@10000do.n1.order.attack";

const FOUR: [&str; 2] = [variant::ORAL.id, variant::SIGNED.id];
const THREE: [&str; 2] = [variant::THREE_GENERALS.id, variant::THREE_SIGNED.id];

/// All variants, the default first.
static VARIANTS: &[&dyn Variant] = &[
    &variant::ORAL.correct(ORAL_ASSUMPTIONS, CLAIMS).row(GeneralsModel { is_signed: false, pair: FOUR }),
    &variant::SIGNED.correct(SIGNED_ASSUMPTIONS, CLAIMS).row(GeneralsModel { is_signed: true, pair: FOUR }),
    &pbft::PBFT,
    &variant::THREE_SIGNED
        .correct(SIGNED_ASSUMPTIONS, CLAIMS)
        .row(GeneralsModel { is_signed: true, pair: THREE })
        .preset(&[setting::GENERALS.preset(3), setting::COMMANDER.preset(setting::Commander::Loyal)]),
    &variant::THREE_GENERALS
        .naive(FALSE_RELAY_RUN, ORAL_ASSUMPTIONS, CLAIMS)
        .row(GeneralsModel { is_signed: false, pair: THREE })
        .preset(&[setting::GENERALS.preset(3), setting::COMMANDER.preset(setting::Commander::Loyal)]),
    &pbft::MAJORITY_QUORUM,
    &pbft::NO_COMMIT_PHASE,
    &pbft::FIRST_REPLY,
    &pbft::NO_VIEW_CHANGE,
    &two_generals::TWO_GENERALS,
];
