//! The PBFT variants, which run [`faultscope_protocol::byzantine::pbft`].

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::pbft::{PbftNode, Rule};

use self::assumptions::ASSUMPTIONS;
use self::model::PbftModel;
use self::strings::{setting, variant};
use super::strings::property;

type World<'a> = TypedWorld<'a, PbftNode>;
type Node<'a> = TypedNode<'a, PbftNode>;
type Step<'a> = TypedStep<'a, PbftNode>;

const CLAIMS: &[PropertyId] = &[property::SAME_ORDER, property::VALID_RESULT, ANSWERED];

/// The primary forms one majority with n2 and n3, and another with n4 and n5.
const TWO_MAJORITIES_RUN: &str = "byzantine:majority-quorum;r1;s1;automatic=off;@1000do.n1.tell.n2.c1;\
    @1000do.n1.tell.n3.c1;@1000do.n1.tell.n4.c2;@1000do.n1.tell.n5.c2;@10000do.c1.buy;@10000do.c2.buy";
/// Only n4 prepares and executes, and the others change view without it.
const LONE_EXECUTION_RUN: &str = "byzantine:no-commit-phase;r1;s1;automatic=off;@1000do.n1.tell.n2.c2;\
    @1000do.n1.tell.n3.c1;@1000do.n1.tell.n4.c1;@2000oneway.n4.n1_n2_n3;@10000do.c1.buy;@10000do.c2.buy";
/// The traitor promises c2 the ticket that c1 has bought.
const FALSE_REPLY_RUN: &str =
    "byzantine:first-reply;r1;s1;automatic=off;@10000do.c1.buy;@70000do.n1.replies.lie;@80000do.c2.buy";
/// The primary ignores a request.
const SILENT_PRIMARY_RUN: &str =
    "byzantine:no-view-change;r1;s1;automatic=off;@1000do.n1.silence;@10000do.c1.buy";

pub(super) static PBFT: VariantRow<PbftModel> = variant::PBFT.correct(ASSUMPTIONS, CLAIMS).row(PbftModel);

/// Has five replicas, because a majority of four is also a Byzantine quorum.
pub(super) static MAJORITY_QUORUM: VariantRow<PbftModel> = variant::MAJORITY_QUORUM
    .naive(TWO_MAJORITIES_RUN, ASSUMPTIONS, CLAIMS)
    .row(PbftModel)
    .preset(&[setting::REPLICAS.preset(5), without![Rule::ByzantineQuorum]]);

pub(super) static NO_COMMIT_PHASE: VariantRow<PbftModel> = variant::NO_COMMIT_PHASE
    .naive(LONE_EXECUTION_RUN, ASSUMPTIONS, CLAIMS)
    .row(PbftModel)
    .preset(&[without![Rule::CommitPhase]]);

pub(super) static FIRST_REPLY: VariantRow<PbftModel> = variant::FIRST_REPLY
    .naive(FALSE_REPLY_RUN, ASSUMPTIONS, CLAIMS)
    .row(PbftModel)
    .preset(&[without![Rule::MatchingReplies]]);

pub(super) static NO_VIEW_CHANGE: VariantRow<PbftModel> = variant::NO_VIEW_CHANGE
    .naive(SILENT_PRIMARY_RUN, ASSUMPTIONS, CLAIMS)
    .row(PbftModel)
    .preset(&[without![Rule::ViewChange]]);
