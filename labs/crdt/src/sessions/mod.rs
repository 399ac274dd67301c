//! Session guarantees and causal consistency, which run [`faultscope_protocol::crdt::sessions`].

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::{Guarantee, Rule, Sessions};

use self::assumptions::ASSUMPTIONS;
use self::model::SessionsModel;
use self::strings::{setting, variant};
use super::strings::property;

type World<'a> = TypedWorld<'a, Sessions>;
type Node<'a> = TypedNode<'a, Sessions>;
type Step<'a> = TypedStep<'a, Sessions>;

const REPLICA_ROLE: u8 = 0;
const CLIENT_ROLE: u8 = 1;
/// The names of `Guarantee::ALL` in run specs.
const GUARANTEE_IDS: [&str; 7] = ["session", "eventual", "prefix", "monotonic", "own", "bounded", "strong"];
/// The names of `Key::ALL` in each scenario, and in traces. Commands accept all, so that scenarios can be switched.
const KEY_IDS: [&str; 9] = ["photo", "album", "reply", "visitors", "home", "report", "x", "y", "z"];

const CLAIMS: &[PropertyId] = &[
    property::READ_YOUR_WRITES,
    property::MONOTONIC_READS,
    property::MONOTONIC_WRITES,
    property::WRITES_FOLLOW_READS,
    property::REQUESTS_FINISH,
];

const BOUNDED_CLAIMS: &[PropertyId] = &[
    property::FRESH_READS,
    property::MONOTONIC_WRITES,
    property::WRITES_FOLLOW_READS,
    property::REQUESTS_FINISH,
];

/// A partition keeps Alice's photo from the replica that she reads next.
const MISSING_WRITE_RUN: &str = "crdt:eventual;r1;s1;automatic=off;@10000do.n4.write.n1.photo;@40000cut.n1;\
    @50000do.n2.sync;@100000do.n4.read.n2";

pub(super) static SESSIONS: VariantRow<SessionsModel> =
    variant::SESSIONS.correct(ASSUMPTIONS, CLAIMS).row(SessionsModel { is_sticky: false, claims: CLAIMS });

pub(super) static CAUSAL: VariantRow<SessionsModel> =
    variant::CAUSAL.correct(ASSUMPTIONS, CLAIMS).row(SessionsModel { is_sticky: true, claims: CLAIMS });

pub(super) static BOUNDED_STALENESS: VariantRow<SessionsModel> = variant::BOUNDED_STALENESS
    .correct(ASSUMPTIONS, BOUNDED_CLAIMS)
    .row(SessionsModel { is_sticky: false, claims: BOUNDED_CLAIMS })
    .preset(&[setting::GUARANTEE.preset(Guarantee::Bounded)]);

pub(super) static EVENTUAL: VariantRow<SessionsModel> = variant::EVENTUAL
    .naive(MISSING_WRITE_RUN, ASSUMPTIONS, CLAIMS)
    .row(SessionsModel { is_sticky: false, claims: CLAIMS })
    .preset(&[without![
        Rule::ReadYourWrites,
        Rule::MonotonicReads,
        Rule::MonotonicWrites,
        Rule::WritesFollowReads
    ]]);
