//! The RabbitMQ-style work queue variants, which run [`faultscope_protocol::queue::work_queue`].

mod assumptions;
mod model;
mod properties;
mod query;
mod strings;
mod view;

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::work_queue::{Rule, WorkQueueNode};

use self::assumptions::{ASSUMPTIONS, TIMELY_CONFIRMS};
use self::model::WorkQueueModel;
pub(crate) use self::strings::timer_name::WORKER_SESSION;
use self::strings::{setting, variant};
use super::strings::property;

type World<'a> = TypedWorld<'a, WorkQueueNode>;
type Node<'a> = TypedNode<'a, WorkQueueNode>;
type Step<'a> = TypedStep<'a, WorkQueueNode>;

/// The most messages that one command publishes.
const MAX_COUNT: u64 = 50;

/// Counterexample: n2 crashes while holding three auto-acknowledged messages.
const LOST_AFTER_AUTO_ACK: &str = "queue:auto-ack;r1;s1;publishes=0;workers=1;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n2;@200000restart.n2";

/// Counterexample: the broker crashes before writing anything.
const LOST_BEFORE_FLUSH: &str = "queue:persistent-only;r1;s1;publishes=0;latency_us=2000-2000;\
    @50000do.c1.publish.1.3;@60000crash.n1;@100000restart.n1";

pub(super) static WORK_QUEUE: VariantRow<WorkQueueModel> = variant::WORK_QUEUE
    .correct(ASSUMPTIONS, &[property::CONFIRMED_KEPT, property::WORK_DONE])
    .row(WorkQueueModel {
        setting_constraints: &[
            TIMELY_CONFIRMS,
            SettingConstraint {
                description: strings::NEVER_DROPPED,
                needed_for: &[property::WORK_DONE],
                needed_only_if: None,
                holds: |settings| settings.read(setting::DELIVERY_LIMIT) == 0,
            },
        ],
    });
pub(super) static AUTO_ACK: VariantRow<WorkQueueModel> = variant::AUTO_ACK
    .naive(LOST_AFTER_AUTO_ACK, ASSUMPTIONS, &[property::WORK_DONE])
    .row(WorkQueueModel { setting_constraints: &[] })
    .preset(&[without![Rule::Acknowledge]]);
pub(super) static CONFIRMS: VariantRow<WorkQueueModel> = variant::CONFIRMS
    .correct(ASSUMPTIONS, &[property::CONFIRMED_KEPT])
    .row(WorkQueueModel {
        // A delivery limit is allowed, since this variant does not claim `work-done`.
        setting_constraints: &[TIMELY_CONFIRMS],
    })
    .preset(&[setting::WORKERS.preset(1), setting::PUBLISHERS.preset(2), setting::WORK_US.preset(200_000)]);
pub(super) static PERSISTENT_ONLY: VariantRow<WorkQueueModel> = variant::PERSISTENT_ONLY
    .naive(LOST_BEFORE_FLUSH, ASSUMPTIONS, &[property::CONFIRMED_KEPT])
    .row(WorkQueueModel { setting_constraints: &[] })
    .preset(&[
        setting::WORKERS.preset(1),
        setting::PUBLISHERS.preset(2),
        setting::WORK_US.preset(200_000),
        without![Rule::Confirm],
        setting::FLUSH_US.preset(1_000_000),
    ]);
