//! The view, whose diagram shows the brokers between the producers and the consumers. Each partition is a column of replicas.
//!
//! Colour identifies the partition. Records flow from left to right, or from top to bottom on a narrow screen.

mod appearance;
mod brokers;
mod clients;
mod fields;
pub(super) mod history;
mod partition;

use faultscope_lab::prelude::*;
use faultscope_protocol::queue::{
    BROKER, CONSUMER, CONTROLLER, Command, Log, Message, PRODUCER, Params, Phase, ProduceResult, Queue,
    Record, RecordKind, Stable, TopicPartition,
};
use faultscope_sim::ArmedTimer;

use self::appearance::{broker_appearance, controller_appearance, log_appearance};
use self::history::QueueHistory;
use self::partition::{FOOTER_HEIGHT, HEADER_HEIGHT, PartitionView};
use super::model::QueueModel;
use super::strings::{self, command, command_name, setting};
use super::{Node, World, next_value, query};

/// The width from which clients are drawn beside the brokers, in pixels.
pub(super) const MIN_FLOW_WIDTH: f64 = 490.0;

/// The rectangles of the nodes, with clients and brokers in id order.
struct NodeRegions {
    controller: Rect,
    producers: Vec<Rect>,
    brokers: Vec<Rect>,
    consumers: Vec<Rect>,
}

impl LabView for QueueModel {
    type History = QueueHistory;

    const FORMATTERS: Formatters<Queue> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Queue> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] =
        &["watermark", "position", "assignments", "offsets", "total", "acks"];
    const EXTRAS: &'static [Extra] = &[("total", &[])];
    const EPOCH_LABEL: fn(u64) -> String = |epoch| format!("E{epoch}");

    fn command_obstacle(&self, _: World<'_>, node: Node<'_>, command: &Command) -> Option<LocalizedText> {
        let Queue::Consumer(consumer) = node.machine()? else { return None };
        (matches!(command, Command::Poll) && consumer.phase != Phase::Idle).then_some(strings::STILL_POLLING)
    }

    /// Returns the number of `leaderless` partitions and the size of the smallest set of replicas `in_sync`, both according to the
    /// controller, and the consumer group's `lag` in all partitions that have a leader. Also lists the brokers whose
    /// registration the controller has `forgotten`, and counts the records processed `twice`.
    fn summary(&self, world: World<'_>, history: &QueueHistory, _: &Settings) -> Map<String, Value> {
        let partitions =
            || query::controller(world).into_iter().flat_map(|controller| &controller.partitions);
        let lag = |partition| {
            let (_, offset) = query::group_position(world, partition)?;
            Some(query::leader_replica(world, partition)?.high_watermark.saturating_sub(offset))
        };
        let registrations = query::controller(world).into_iter().flat_map(|controller| &controller.brokers);
        let forgotten = registrations.filter_map(|(&id, registration)| {
            (registration.incarnation == 0 && query::broker(world, id)?.version > 0).then_some(id)
        });
        merge_fields([json!({
            "twice": history.processed_twice.len() as u64,
            "forgotten": forgotten.collect::<Vec<_>>(),
            "leaderless": partitions().filter(|partition| partition.leader.is_none()).count() as u64,
            "in_sync": partitions().map(|partition| partition.isr.len() as u64).min(),
            "lag": world.params().into_iter().flat_map(Params::all_partitions).filter_map(lag).sum::<u64>(),
        })])
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let name = match node.role() {
            CONTROLLER => strings::CONTROLLER,
            BROKER => strings::BROKER,
            PRODUCER => strings::PRODUCER,
            _ => strings::CONSUMER,
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let lang = wording.lang;
        let summary = |role: LocalizedText, remark| NodeAppearance {
            role: role.get(lang).to_owned(),
            remark,
            ..NodeAppearance::default()
        };
        match (node.machine(), node.durable()) {
            (Some(Queue::Controller(controller)), _) => controller_appearance(controller, lang),
            (Some(Queue::Broker(broker)), _) => broker_appearance(world, node, broker, lang),
            (Some(Queue::Producer(producer)), _) => summary(
                strings::PRODUCER,
                fill!(strings::UNACKNOWLEDGED, lang, count = producer.unacked.len()),
            ),
            (Some(Queue::Consumer(consumer)), _) => {
                summary(strings::CONSUMER, fill!(strings::TOTAL, lang, sum = consumer.app_state.sum))
            }
            (None, Some(Stable::Broker { logs, .. })) => match &logs[..] {
                [(log, high_watermark)] => log_appearance(world, log, *high_watermark),
                _ => NodeAppearance::default(),
            },
            _ => NodeAppearance::default(),
        }
    }

    fn draw(&self, world: World<'_>, history: &QueueHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return diagram.peers() };
        let (producers, consumers): (Vec<NodeId>, Vec<NodeId>) =
            world.clients().map(|node| node.id).partition(|&id| params.is_producer(id));
        let is_wide = diagram.area().width >= MIN_FLOW_WIDTH;
        let counts =
            [&history.sent, &history.processed_once, &history.processed_twice].map(PersistentSet::len);
        let area = draw_headline(diagram, counts, history.lost_count, !consumers.is_empty());
        let regions = if is_wide {
            wide_regions(diagram, area, params, producers.len(), consumers.len())
        } else {
            narrow_regions(area, params, producers.len(), consumers.len())
        };
        draw_controller(world, params, diagram, regions.controller);
        let views: Vec<_> =
            params.all_partitions().map(|it| PartitionView::new(world, history, diagram, it)).collect();
        for (id, &rect) in params.brokers().zip(&regions.brokers) {
            brokers::draw(world, &views, diagram, id, rect);
        }
        draw_partitions(world, params, diagram, &views, &regions.brokers);
        // The links show which way records flow.
        let leaders = views.iter().filter_map(|view| query::leader_replica(world, view.partition)?.leader);
        for leader in leaders.filter(|_| is_wide && views.len() == 1) {
            for &client in producers.iter().chain(&consumers) {
                diagram.link(client, leader);
            }
        }
        for (&id, &rect) in producers.iter().zip(&regions.producers) {
            clients::draw_producer(world, params, history, diagram, id, rect);
        }
        for (&id, &rect) in consumers.iter().zip(&regions.consumers) {
            clients::draw_consumer(world, params, history, diagram, id, rect);
        }
        route_messages(world, diagram, &regions.brokers, is_wide);
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        let lang = wording.lang;
        let labeled = MessageStyle::labeled;
        match sent.body {
            Message::Produce { partition, record, .. } => {
                labeled("Produce").with_symbol("").with_payload(record_chip(*partition, record))
            }
            Message::ProduceResponse { result: ProduceResult::Stored(_), .. } => {
                labeled(strings::ACK.get(lang))
            }
            Message::ProduceResponse { .. } | Message::OffsetCommitResponse { is_ok: false, .. } => {
                labeled(strings::REJECTED.get(lang))
            }
            Message::FetchResponse { partition, records, .. } if !records.is_empty() => labeled("Records")
                .with_symbol("")
                .with_payload(Chip::new(strings::format_batch(records), partition_tint(*partition))),
            Message::OffsetCommit { partition, offset, .. } => {
                let label = fill!(strings::OFFSET_NUMBER, lang, offset);
                labeled("OffsetCommit").with_payload(Chip::new(label, partition_tint(*partition)))
            }
            Message::WriteTxnMarkers { partition, marker } => {
                labeled("WriteTxnMarkers").with_payload(record_chip(*partition, marker))
            }
            Message::EndTxn { is_commit: true, .. } => labeled(strings::COMMIT.get(lang)),
            Message::EndTxn { .. } => labeled(strings::ABORT.get(lang)),
            Message::AlterPartition { .. } => labeled("AlterPartition"),
            Message::ConsumerGroupHeartbeat { is_leaving: true, .. } => {
                labeled(strings::LEAVE_GROUP.get(lang))
            }
            _ => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let running = |role| world.clients().find(|node| node.role() == role && node.status == Status::Up);
        let (producer, consumer) =
            (running(PRODUCER).map(|node| node.id), running(CONSUMER).map(|node| node.id));
        let partitions = || world.params().into_iter().flat_map(Params::all_partitions);
        let leaders: Vec<_> =
            partitions().filter_map(|partition| query::leader_replica(world, partition)).collect();
        // Every broker counts, because a partition may have no leader.
        let logs = partitions().flat_map(|partition| {
            world.servers().filter_map(move |node| query::stored_log(world, node.id, partition))
        });
        let newest = logs.filter_map(|(log, _)| log.iter_from(0).rfind(|(_, record)| record.is_data()));
        let stored = newest.map(|(_, record)| (record.value, 1));
        // The records of an earlier press may not have reached a leader yet.
        let pending = world.pending_commands().filter_map(|(_, command)| match *command.body {
            Command::Send { value, count } => Some((value, count)),
            _ => None,
        });
        let value = next_value(stored.chain(pending));
        vec![
            Control::command("send", strings::SEND_RECORD, &world, producer, &format!("send.{value}.1")),
            // Without a workload, consumers poll only on command.
            match settings.read(setting::SENDS) {
                0 => Control::command("poll", strings::POLL, &world, consumer, command_name::POLL),
                _ => Control::crash("crash-consumer", strings::CRASH_CONSUMER, &world, consumer),
            },
            Control::crash(
                "crash-leader",
                strings::CRASH_LEADER,
                &world,
                leaders.first().and_then(|replica| replica.leader),
            ),
            Control::heal(&world),
        ]
    }

    /// Returns the highest leader epoch.
    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        let partitions = query::controller(world).map(|controller| &controller.partitions);
        partitions.into_iter().flatten().map(|partition| u64::from(partition.epoch)).max().unwrap_or(0)
    }
}

/// States at the top how many distinct records were sent, processed, processed again and lost, and returns the remaining area.
pub(super) fn draw_headline(
    diagram: &mut Diagram<'_>,
    [sent, processed, twice]: [usize; 3],
    lost: u64,
    has_consumers: bool,
) -> Rect {
    let (lang, mut area) = (diagram.lang(), diagram.area());
    let (counts, tint) = match twice {
        _ if !has_consumers => (fill!(strings::HEADLINE_SENT, lang, sent), Tint::Neutral),
        0 => (fill!(strings::HEADLINE_ONCE, lang, sent, processed), Tint::Neutral),
        _ => (fill!(strings::HEADLINE_TWICE, lang, sent, processed, twice), Tint::Warn),
    };
    let (text, tint) = if lost > 0 {
        (fill!(strings::HEADLINE_LOST, lang, counts, lost), Tint::Danger)
    } else {
        (counts, tint)
    };
    diagram.widgets(None).exact().headline(area.take_top((0.08 * area.height).min(44.0)), &text, "", tint);
    area
}

/// Draws what the replicas of each partition share, above the first of the `brokers` and below the last.
fn draw_partitions(
    world: World<'_>,
    params: &Params,
    diagram: &mut Diagram<'_>,
    views: &[PartitionView<'_>],
    brokers: &[Rect],
) {
    let Some((&first, &last)) = brokers.first().zip(brokers.last()) else { return };
    let header = Rect { y: first.y - HEADER_HEIGHT, height: HEADER_HEIGHT, ..first };
    let footer = Rect { y: last.bottom() + 2.0, height: FOOTER_HEIGHT - 2.0, ..last };
    for (index, view) in views.iter().enumerate() {
        let strips: Vec<Rect> =
            brokers.iter().map(|&rect| brokers::strip(diagram, rect, index, views.len())).collect();
        view.draw_header(world, params, diagram, header.column(index, views.len(), 4.0), &strips);
        view.draw_position(world, params, diagram, footer.column(index, views.len(), 4.0), strips[0]);
    }
}

/// Gives messages room to travel, which the gap between two rows of nodes lacks. On a wide screen they run along the
/// gap between brokers, and on a narrow one through the gutter to the right of the brokers.
fn route_messages(world: World<'_>, diagram: &mut Diagram<'_>, brokers: &[Rect], is_wide: bool) {
    let Some(broker) = brokers.first() else { return };
    let x = broker.right().midpoint(diagram.area().right()) + 6.0;
    let mut placed: Vec<(NodeId, Rect)> = Vec::new();
    for node in world.servers().chain(world.clients()) {
        let Some(rect) = diagram.placement(node.id).map(|placement| placement.bounds) else { continue };
        for &(id, other) in &placed {
            let (start, end) = (other.at(0.15, 1.0), rect.at(0.6, 0.0));
            if !is_wide {
                let [start, end] = [other, rect].map(|rect| match rect.right() > x {
                    true => Point::new(x, broker.y.max(rect.y).min(rect.bottom())),
                    false => rect.at(1.0, 0.5),
                });
                diagram.route(id, node.id, [start, Point::new(x, start.y), Point::new(x, end.y), end]);
            } else if node.role() == BROKER && other.x <= rect.x && end.y - start.y < rect.height {
                diagram.route(
                    id,
                    node.id,
                    [start, Point::new(start.x, end.y), Point::new(end.x, start.y), end],
                );
            } else if node.role() == CONSUMER && !id.is_client() && other.x < broker.x {
                // The controller's path runs below the brokers.
                let corner = Point::new(rect.x, other.bottom());
                diagram.route(id, node.id, [other.at(1.0, 0.95), corner, corner, rect.at(0.0, 0.95)]);
            } else if node.id.is_client() && brokers.contains(&other) {
                let side = if rect.x < other.x { 0.0 } else { 1.0 };
                let (start, end) = (other.at(side, 0.5), rect.at(1.0 - side, 0.5));
                let x = start.x.midpoint(end.x);
                diagram.route(id, node.id, [start, Point::new(x, start.y), Point::new(x, end.y), end]);
            }
        }
        placed.push((node.id, rect));
    }
}

fn wide_regions(
    diagram: &mut Diagram<'_>,
    mut area: Rect,
    params: &Params,
    producers: usize,
    consumers: usize,
) -> NodeRegions {
    area.take_top(0.03 * area.height);
    let (side, gap) = ((0.16 * area.width).clamp(109.0, 140.0), (0.1 * area.width - 36.0).clamp(16.0, 50.0));
    let mut left = area.take_left(side);
    area.take_left(gap);
    let mut group = area.take_right(if consumers > 0 { side + 8.0 } else { 0.0 });
    area.take_right(gap);
    let mut group = group.take_top(156.0 * consumers as f64);
    if consumers > 1 {
        let title = diagram.localize(strings::CONSUMER_GROUP);
        let mut widgets = diagram.widgets(None);
        widgets.zone(group, "", Tint::Neutral);
        widgets.text(group.take_top(18.0), title, font::CAPTION.middle(), ColorToken::InkSoft);
    }
    let partitions = f64::from(params.partitions);
    let rows = partitions + if params.transactions { 1.0 } else { 0.0 };
    let controller = left.take_bottom((54.0 + 22.0 * rows).min(0.42 * left.height));
    left.take_bottom(14.0);
    area.take_top(HEADER_HEIGHT);
    area.take_bottom(FOOTER_HEIGHT + 8.0);
    let spacing = (area.height / f64::from(params.brokers) - 60.0).clamp(6.0, 48.0);
    NodeRegions {
        controller,
        producers: layout::lanes(left.take_top(156.0 * producers as f64), producers, 136.0, 12.0),
        brokers: layout::lanes(area.inset(gap / 2.0, 0.0), usize::from(params.brokers), 76.0, spacing),
        consumers: layout::lanes(group.inset(4.0, 4.0), consumers, 136.0, 14.0),
    }
}

fn narrow_regions(mut area: Rect, params: &Params, producers: usize, consumers: usize) -> NodeRegions {
    let (height, gap) = if area.height < 420.0 { (26.0, 7.0) } else { (69.0, 12.0) };
    let top = area.take_top(height);
    area.take_top(gap);
    let bottom = area.take_bottom(if consumers > 0 { height.min(58.0) } else { 0.0 });
    area.take_bottom(if consumers > 0 { gap } else { 0.0 });
    area.take_right(0.3 * area.width - 68.0);
    area.take_top(HEADER_HEIGHT - 3.0);
    area.take_bottom(if consumers > 0 { FOOTER_HEIGHT - 3.0 } else { 0.0 });
    NodeRegions {
        controller: top.column(0, producers + 1, 12.0),
        producers: (1..=producers).map(|index| top.column(index, producers + 1, 12.0)).collect(),
        brokers: layout::lanes(area, usize::from(params.brokers), 90.0, gap - 2.0),
        consumers: (0..consumers).map(|index| bottom.column(index, consumers, 12.0)).collect(),
    }
}

/// Draws the controller with each partition's in-sync replicas and the state of an unfinished transaction.
fn draw_controller(world: World<'_>, params: &Params, diagram: &mut Diagram<'_>, rect: Rect) {
    let wording = diagram.wording();
    let (id, lang) = (params.controller(), diagram.lang());
    let style = diagram.node_style(id, NodeShape::Box);
    let mut inside = diagram.data_box(id, rect, NodeStyle { icon: Some(Icon::Eye), ..style });
    let Some(controller) = query::controller(world) else { return };
    let mut widgets = diagram.widgets(id);
    let count = controller.partitions.len();
    let is_leaderless = controller.partitions.iter().all(|partition| partition.leader.is_none());
    let leaderless = strings::LEADERLESS.get(lang);
    if rect.height < 50.0 {
        if is_leaderless {
            widgets.text(inside, leaderless, font::CAPTION, ColorToken::Danger);
            return;
        }
        let in_sync = controller.partitions.iter().map(|partition| partition.isr.len()).min().unwrap_or(0);
        let tint = if in_sync < usize::from(params.brokers) { Tint::Warn } else { Tint::Neutral };
        let count = in_sync.to_string();
        let choices = [strings::IN_SYNC_COUNT, strings::IN_SYNC_COUNT_SHORT].map(|it| fill!(it, lang, count));
        widgets.first_fitting(inside, &[&choices[0], &choices[1]], font::CAPTION, tint.text());
        return;
    }
    if params.transactions && inside.height >= 16.0 * (count + 1) as f64 {
        let transaction = appearance::describe_transaction(controller, params.producers, wording);
        widgets.text(inside.take_bottom(18.0), &transaction, font::CAPTION, ColorToken::Ink);
    }
    if is_leaderless {
        widgets.text(inside.take_top(15.0), leaderless, font::CAPTION, ColorToken::Danger);
    } else if inside.height >= 14.0 + 15.0 * count as f64 {
        let choices = [strings::IN_SYNC_REPLICAS.get(lang), strings::IN_SYNC_SHORT.get(lang)];
        widgets.first_fitting(inside.take_top(15.0), &choices, font::CAPTION, ColorToken::InkSoft);
    } else {
        let label = strings::IN_SYNC_SHORT.get(lang);
        let rect = inside.take_left(font::CAPTION.width_of(label) + 4.0);
        widgets.text(rect, label, font::CAPTION, ColorToken::InkSoft);
    }
    for (index, (name, partition)) in params.all_partitions().zip(&controller.partitions).enumerate() {
        let row = inside.row(index, count, 3.0);
        let mut row = row.centered(row.width, 20.0);
        // Use the name that the brokers' logs have.
        let (label, label_width) =
            if params.topics > 1 { (name.to_string(), 58.0) } else { (format!("P{index}"), 22.0) };
        if count > 1 && row.width >= label_width + 26.0 * f64::from(params.brokers) {
            widgets.text(row.take_left(label_width), &label, font::CAPTION, ColorToken::InkSoft);
        }
        for (column, broker) in params.brokers().enumerate() {
            let state = match () {
                () if partition.leader == Some(broker) => ChipState::Emphasized,
                () if partition.isr.contains(&broker) => ChipState::Stored,
                () if partition.elr.contains(&broker) => ChipState::Pending,
                () => continue,
            };
            let cell = row.column(column, usize::from(params.brokers).max(3), 4.0);
            widgets.chip(cell, &Chip::new(wording.value(&broker), partition_tint(name)).with_state(state));
        }
    }
}

/// Returns the elapsed fraction of the timer for processing a record, or 0 if it is not running.
pub(super) fn work_progress(timer: Option<&ArmedTimer>, now_us: u64) -> f64 {
    timer.map_or(0.0, |timer| {
        now_us.saturating_sub(timer.set_us) as f64 / timer.fires_us.saturating_sub(timer.set_us).max(1) as f64
    })
}

fn partition_tint(partition: TopicPartition) -> Tint {
    Tint::owner(usize::from(partition))
}

/// Returns the log and high watermark of each replica of a partition.
fn replica_logs(world: World<'_>, partition: TopicPartition) -> Vec<(&Log, u64)> {
    world.servers().filter_map(|node| query::stored_log(world, node.id, partition)).collect()
}

/// Returns how the record at `offset` of a replica's log is drawn.
///
/// A record is solid once it is committed, together with its transaction if it has one. A follower learns the
/// high watermark a round trip late, so every replica's is consulted, given as in [`replica_logs`].
fn record_state(replicas: &[(&Log, u64)], log: &Log, offset: u64, record: &Record) -> ChipState {
    let is_committed = replicas
        .iter()
        .any(|&(log, high_watermark)| offset < high_watermark && log.get(offset) == Some(record));
    let is_transactional = record.kind == RecordKind::Transactional;
    match is_transactional.then(|| log.transaction_marker(offset, record).map(|marker| marker.kind)) {
        Some(Some(RecordKind::Abort)) => ChipState::Absent,
        Some(None) => ChipState::Pending,
        _ if is_committed => ChipState::Stored,
        _ => ChipState::Pending,
    }
}

/// Returns a record's chip. Transaction markers are not data, so they have no colour.
fn record_chip(partition: TopicPartition, record: &Record) -> Chip {
    let tint = if record.is_data() { partition_tint(partition) } else { Tint::Neutral };
    Chip::new(strings::record_label(record), tint)
}
