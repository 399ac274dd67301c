//! Experiments that reproduce measurements of real queues: redelivery after a worker crash, durability across
//! a broker restart, and reordering after a rejected record.

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::work_queue::{Message, Note, Stable};
use faultscope_protocol::queue::{RecordId, TopicPartition};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::work_queue::strings::setting as work_queue_setting;
use super::work_queue::{Node, Step, World};
use super::{VARIANTS, query};

mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// A classic queue whose worker crashes after three acknowledgements.
const RABBITMQ: ProductPreset = ProductPreset {
    name: "RabbitMQ 3.10.8",
    run: "queue:work-queue;r1;s1;publishes=0;workers=1;prefetch=10;idle_us=200000;work_us=50000;\
          @50000do.c1.publish.1.20;@231000crash.n2;@1000000restart.n2",
    experiment_id: experiment::REDELIVERIES.id,
};
/// A quorum queue with a delivery limit, where the first of ten messages is poison.
const QUORUM_QUEUE: ProductPreset = ProductPreset {
    name: "RabbitMQ 3.10.8, quorum, delivery-limit=3",
    run: "queue:work-queue;r1;s1;publishes=0;workers=1;prefetch=10;delivery_limit=3;poison=1;work_us=50000;\
          @50000do.c1.publish.1.10",
    experiment_id: experiment::REDELIVERIES.id,
};
/// A classic queue without confirms, which writes only after 200 ms of idleness or 32,768 changes. At a
/// steady 200 messages per second, the first never happens and the second takes minutes.
const PERSISTENT: ProductPreset = ProductPreset {
    name: "RabbitMQ 3.10.8, persistent",
    run: "queue:persistent-only;r1;s1;publishers=1;workers=0;idle_us=200000;think_us=10000-10000;\
          @3000000crash.n1;@3500000restart.n1",
    experiment_id: experiment::BROKER_RESTART.id,
};
/// Like `PERSISTENT`, but with publisher confirms.
const CONFIRMED: ProductPreset = ProductPreset {
    name: "RabbitMQ 3.10.8, persistent, confirm.select",
    run: "queue:confirms;r1;s1;publishers=1;workers=0;idle_us=200000;think_us=10000-10000;\
          @3000000crash.n1;@3500000restart.n1",
    experiment_id: experiment::BROKER_RESTART.id,
};
/// A lost confirm triggers republishing. The broker recognises the duplicate before its restart, but not
/// after.
const NATS: ProductPreset = ProductPreset {
    name: "NATS 2.9.10, WorkQueuePolicy",
    run: "queue:work-queue;r1;s1;publishes=0;workers=1;duplicates_us=120000000;flush_us=1000;\
          @50000do.c1.publish.1.1;@51000oneway.n1.c1;@200000crash.n1;@210000restart.n1;@300000heal",
    experiment_id: experiment::BROKER_RESTART.id,
};
/// librdkafka, which prepares one request ahead regardless of the in-flight limit.
const LIBRDKAFKA: ProductPreset = ProductPreset {
    name: "librdkafka 2.16.0, max.in.flight=1",
    run: "queue:no-idempotence;r1;s1;consumers=0;in_flight=1;ahead=1;refused=21",
    experiment_id: experiment::PARTITION_ORDER.id,
};
/// Like `LIBRDKAFKA`, but idempotent.
const LIBRDKAFKA_IDEMPOTENT: ProductPreset = ProductPreset {
    name: "librdkafka 2.16.0, enable.idempotence",
    run: "queue:eligible-leader-replicas;r1;s1;consumers=0;ahead=1;refused=21",
    experiment_id: experiment::PARTITION_ORDER.id,
};
/// The presets that model real products.
pub(super) const PRODUCTS: &[ProductPreset] =
    &[RABBITMQ, QUORUM_QUEUE, PERSISTENT, CONFIRMED, NATS, LIBRDKAFKA, LIBRDKAFKA_IDEMPOTENT];

/// Builds a run from a product's variant and settings, with overrides.
fn run_with(
    product: &ProductPreset,
    overrides: &[Preset],
    seed: u64,
    actions: Vec<ScheduledAction>,
) -> Option<Run> {
    let id = product.run.split([':', ';']).nth(1)?;
    let variant = VARIANTS.iter().find(|variant| variant.info().id == id)?;
    Some(trial_run(*variant, &[&product.overrides(), overrides].concat(), seed, actions))
}

fn publish(count: u64) -> Action {
    Action::command(NodeId::client(1), &format!("publish.1.{count}"))
}

const BROKER: NodeId = NodeId::server(1);

// Redelivery after a worker crash

/// The time span of a trial. The crashed worker restarts halfway through.
const SPAN_US: u64 = 2_000_000;
const WORK_US: u64 = 50_000;

/// The number of messages requeued, redelivered or dropped after a worker crash.
pub(super) static REDELIVERIES: Experiment =
    experiment::REDELIVERIES.build(20, redelivery_settings, redelivery_series);

fn redelivery_settings() -> Vec<Setting> {
    vec![setting::PREFETCH.schema()]
}

fn redelivery_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let prefetch = settings.read(setting::PREFETCH);
    // Reference measurements exist only for a prefetch of 10.
    let statistic = |value: f64| match prefetch {
        10 => vec![ReportedStatistic::mean(value, strings::RABBITMQ)],
        _ => vec![ReportedStatistic::new(Statistic::Mean)],
    };
    let series = |name: &str, value, product: &'static ProductPreset, crashes, count: fn(Step<'_>) -> u64| {
        TrialSeries::new(name, SampleUnit::Count, statistic(value), move |seed| {
            count_events(prefetch, product, crashes, count, seed)
        })
    };
    Ok(vec![
        series("RabbitMQ, worker dies: taken back", 10.0, &RABBITMQ, true, requeued),
        series("RabbitMQ, worker dies: redelivered", 10.0, &RABBITMQ, true, redelivered),
        series("RabbitMQ, poison: neighbours dropped", 9.0, &QUORUM_QUEUE, false, dropped),
    ])
}

/// Sums `count` over a run with one worker, which optionally crashes halfway through its fourth message and
/// later restarts.
fn count_events(
    prefetch: u64,
    product: &ProductPreset,
    crashes: bool,
    count: fn(Step<'_>) -> u64,
    seed: u64,
) -> TrialSample {
    let worker = NodeId::server(2);
    let mut actions = vec![at(WORK_US, publish(if crashes { prefetch * 2 } else { prefetch }))];
    if crashes {
        actions.push(at(WORK_US * 9 / 2 + 6_000, Action::crash(worker)));
        actions.push(at(SPAN_US / 2, Action::Restart(worker)));
    }
    let Some(mut run) =
        run_with(product, &[work_queue_setting::PREFETCH.preset(prefetch as u16)], seed, actions)
    else {
        return TrialSample::Discarded;
    };
    let mut sum = 0;
    run.play_with_observer(SPAN_US / 2 + WORK_US, u64::MAX, |_, step| sum += count(step.into()));
    TrialSample::Value(sum as f64)
}

fn requeued(step: Step<'_>) -> u64 {
    step.notes().map(|note| if let Note::Requeued { count, .. } = note { *count } else { 0 }).sum()
}

fn redelivered(step: Step<'_>) -> u64 {
    let sent = step.sent().map(|sent| sent.body);
    // Timer-driven retransmissions are not separate deliveries.
    let is_first = step.timer.is_none();
    sent.filter(|it| is_first && matches!(it, Message::Deliver { times, .. } if *times > 1)).count() as u64
}

/// Counts dropped messages, excluding the poison message.
fn dropped(step: Step<'_>) -> u64 {
    step.notes().filter(|note| matches!(note, Note::Dropped { value, .. } if *value != 1)).count() as u64
}

// Durability across a broker restart

/// The fraction of messages and message IDs that survive a broker restart.
pub(super) static RESTARTS: Experiment =
    experiment::BROKER_RESTART.build(10, || vec![setting::SECONDS.schema()], restart_series);

fn restart_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let seconds = settings.read(setting::SECONDS);
    let series = |name: &str, statistic, trial: Box<dyn Fn(u64) -> TrialSample + Send + Sync>| TrialSeries {
        name: name.to_owned(),
        measure: SampleUnit::Fraction,
        statistics: vec![statistic],
        trial,
    };
    let measured = ReportedStatistic::mean;
    Ok(vec![
        series(
            "RabbitMQ, persistent: messages",
            measured(0.0, strings::RABBITMQ),
            Box::new(move |seed| surviving_messages(&PERSISTENT, seconds, 0, seed)),
        ),
        series(
            "RabbitMQ, persistent, then idle: messages",
            measured(1.0, strings::RABBITMQ),
            Box::new(move |seed| surviving_messages(&PERSISTENT, seconds, 1_500_000, seed)),
        ),
        series(
            "RabbitMQ, confirmed: messages",
            measured(1.0, strings::RABBITMQ),
            Box::new(move |seed| surviving_messages(&CONFIRMED, seconds, 0, seed)),
        ),
        series("NATS, worked on: ids", measured(0.0, strings::NATS), Box::new(|seed| surviving_ids(1, seed))),
        series(
            "NATS, still waiting: ids",
            measured(1.0, strings::NATS),
            Box::new(|seed| surviving_ids(0, seed)),
        ),
    ])
}

/// Returns the fraction of supposedly stored messages that are on disk when the broker crashes `idle_us`
/// after a steady load.
fn surviving_messages(product: &ProductPreset, seconds: u64, idle_us: u64, seed: u64) -> TrialSample {
    let killed_us =
        seconds * 1_000_000 + idle_us - KeyedRandom::new(seed, "crash", 0, 0).in_range(&(0..100_000));
    let crash = at(killed_us, Action::crash(BROKER));
    // Each command publishes two messages, and the next one comes after 10 ms.
    let commands = seconds * 100;
    let Some(mut run) =
        run_with(product, &[work_queue_setting::PUBLISHES.preset(commands)], seed, vec![crash])
    else {
        return TrialSample::Discarded;
    };
    let (mut published, mut confirmed) = (VecSet::new(), VecSet::new());
    run.play_with_observer(killed_us, u64::MAX, |_, step| {
        for sent in Step::from(step).sent() {
            match sent.body {
                Message::Publish { stamp, .. } => published.insert(*stamp),
                Message::Confirm { stamp } => confirmed.insert(*stamp),
                _ => false,
            };
        }
    });
    let stored: &VecSet<RecordId> = if confirmed.is_empty() { &published } else { &confirmed };
    let surviving = match World::from(&run.head().world).node(BROKER).and_then(Node::durable) {
        Some(Stable::Broker(items, _)) => items.values().filter(|item| stored.contains(&item.stamp)).count(),
        _ => 0,
    };
    if stored.is_empty() {
        TrialSample::Discarded
    } else {
        TrialSample::Value(surviving as f64 / stored.len() as f64)
    }
}

/// Returns the fraction of messages recognised as duplicates after a restart, when lost confirms cause all to
/// be republished.
fn surviving_ids(workers: u16, seed: u64) -> TrialSample {
    const COUNT: u64 = 10;
    const RESTART_US: u64 = 90_000;
    let actions = vec![
        at(10_000, publish(COUNT)),
        at(10_001, Action::Partition { from: vec![BROKER], to: vec![NodeId::client(1)], one_way: true }),
        at(RESTART_US, Action::crash(BROKER)),
        at(RESTART_US + 1_000, Action::Restart(BROKER)),
    ];
    let overrides = [
        work_queue_setting::WORKERS.preset(workers),
        lab_setting::WORK_US.preset(1_000),
        work_queue_setting::PREFETCH.preset(10),
    ];
    let Some(mut run) = run_with(&NATS, &overrides, seed, actions) else { return TrialSample::Discarded };
    let mut duplicates = 0;
    run.play_with_observer(2 * RESTART_US, u64::MAX, |_, step| {
        duplicates += Step::from(step).notes().filter(|note| matches!(note, Note::Duplicate { .. })).count();
    });
    TrialSample::Value(duplicates as f64 / COUNT as f64)
}

// Reordering after a rejected record

/// The probability that one transient error reorders a partition.
pub(super) static ORDER: Experiment = experiment::PARTITION_ORDER.build(20, Vec::new, |_| {
    let series = |name: &str, product: &'static ProductPreset, set: &'static [Preset], value, source| {
        let statistics = [ReportedStatistic::mean(value, source)];
        TrialSeries::new(name, SampleUnit::Fraction, statistics, move |seed| {
            is_out_of_order(product, set, seed)
        })
    };
    Ok(vec![
        series(
            "librdkafka, 5 in flight",
            &LIBRDKAFKA,
            const { &[lab_setting::IN_FLIGHT.preset(5)] },
            1.0,
            strings::LIBRDKAFKA,
        ),
        series("librdkafka, 1 in flight", &LIBRDKAFKA, &[], 1.0, strings::LIBRDKAFKA),
        series(
            "Java, 1 in flight",
            &LIBRDKAFKA,
            const { &[lab_setting::AHEAD.preset(0)] },
            0.0,
            strings::DOCUMENTED,
        ),
        series("librdkafka, idempotent", &LIBRDKAFKA_IDEMPOTENT, &[], 0.0, strings::LIBRDKAFKA),
    ])
});

/// Samples whether the log is out of order after the leader rejects one record once.
fn is_out_of_order(product: &ProductPreset, set: &[Preset], seed: u64) -> TrialSample {
    // Records are sent in pairs. Reject the first of a pair so that the second can overtake it.
    let rejected = 2 * KeyedRandom::new(seed, "refused", 0, 0).below(10) + 1;
    let set: Vec<_> = set.iter().copied().chain([lab_setting::REFUSED.preset(rejected)]).collect();
    let Some(mut run) = run_with(product, &set, seed, Vec::new()) else { return TrialSample::Discarded };
    run.play_until(1_000_000, u64::MAX);
    let Some(replica) = query::leader_replica((&run.head().world).into(), TopicPartition::new(0, 1)) else {
        return TrialSample::Discarded;
    };
    let values: Vec<u32> = replica.log.iter_from(0).map(|(_, record)| record.value).collect();
    TrialSample::Value(f64::from(u8::from(!values.is_sorted())))
}
