//! The RabbitMQ-style work queue variants, which run [`faultscope_protocol::queue::work_queue`].

mod assumptions;
mod model;
mod properties;
mod query;
pub(super) mod strings;
mod view;

use faultscope_framework::lab::SettingConstraint;
use faultscope_framework::lab::model::VariantRow;
use faultscope_framework::lab::schema::DISABLED_RULES_KEY;
use faultscope_protocol::queue::work_queue::WorkQueueNode;
use faultscope_sim::{TypedNode, TypedStep, TypedWorld};

use self::assumptions::ASSUMPTIONS;
use self::model::WorkQueueModel;
use self::strings::{setting, variant};
use super::strings::setting as shared;

pub(super) type World<'a> = TypedWorld<'a, WorkQueueNode>;
pub(super) type Node<'a> = TypedNode<'a, WorkQueueNode>;
pub(super) type Step<'a> = TypedStep<'a, WorkQueueNode>;

/// Counterexample: n2 crashes while holding three auto-acknowledged messages.
const LOST_AFTER_AUTO_ACK: &str = "queue:auto-ack;r1;s1;publishes=0;workers=1;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n2;@200000restart.n2";

/// Counterexample: the broker crashes before writing anything.
const LOST_BEFORE_FLUSH: &str = "queue:persistent-only;r1;s1;publishes=0;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n1;@100000restart.n1";

const CONFIRMED_KEPT: &str = "confirmed-kept";
const WORK_DONE: &str = "work-done";

pub(super) static WORK_QUEUE: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::WORK_QUEUE.correct(ASSUMPTIONS, &[CONFIRMED_KEPT, WORK_DONE]),
    preset: &[],
    model: WorkQueueModel {
        setting_constraints: &[SettingConstraint {
            description: strings::NEVER_DROPPED,
            holds: |settings| settings.number(setting::DELIVERY_LIMIT) == 0,
        }],
    },
};
pub(super) static AUTO_ACK: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::AUTO_ACK.naive(LOST_AFTER_AUTO_ACK, ASSUMPTIONS, &[WORK_DONE]),
    preset: &[(DISABLED_RULES_KEY, "acknowledge")],
    model: WorkQueueModel { setting_constraints: &[] },
};
pub(super) static CONFIRMS: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::CONFIRMS.correct(ASSUMPTIONS, &[CONFIRMED_KEPT]),
    preset: &[(setting::WORKERS.key, "1"), (setting::PUBLISHERS.key, "2"), (shared::WORK_US.key, "200000")],
    model: WorkQueueModel {
        // A delivery limit is allowed, since this variant does not claim `work-done`.
        setting_constraints: &[],
    },
};
pub(super) static PERSISTENT_ONLY: VariantRow<WorkQueueModel> = VariantRow {
    info: &variant::PERSISTENT_ONLY.naive(LOST_BEFORE_FLUSH, ASSUMPTIONS, &[CONFIRMED_KEPT]),
    preset: &[
        (setting::WORKERS.key, "1"),
        (setting::PUBLISHERS.key, "2"),
        (shared::WORK_US.key, "200000"),
        (DISABLED_RULES_KEY, "confirm"),
        (shared::FLUSH_US.key, "1000000"),
    ],
    model: WorkQueueModel { setting_constraints: &[] },
};
