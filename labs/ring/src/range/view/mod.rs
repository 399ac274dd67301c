//! The view, whose diagram shows the sorted keys with their ranges above the same keys placed by hash.

mod history;
mod picture;
mod table;

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::Algorithm;
use faultscope_protocol::ring::{MAX_ORDER, Message, OrderKey, RangeTable, Ring};

use self::history::{RECENT_WRITES, RangeHistory};
use self::picture::Picture;
use self::table::{order_number, short_name, stored_keys};
use super::model::RangeModel;
use super::strings::{self, command_name, setting};
use crate::model::RingModel;
use crate::query::newest_view;
use crate::view::{change_or_heal, tint};
use crate::{Node, World};

/// The view of the other variants, which describes the same nodes.
const RING: RingModel = RingModel { algorithm: Algorithm::Ring };

impl LabView for RangeModel {
    type History = RangeHistory;

    const FORMATTERS: Formatters<Ring> = RingModel::FORMATTERS;
    const STATE: StateFn<Ring> = RingModel::STATE;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const EPOCH_LABEL: fn(u64) -> String = RingModel::EPOCH_LABEL;
    // `ranges` has the bars and the split points, and `moving` the second copies of a range that moves.
    const PARTS: &'static [&'static str] =
        &["keys", "ranges", "servers", "scan", "writes", "moving", "hashing"];
    const EXTRAS: &'static [Extra] = &[("hashing", &[])];

    fn node_name(&self, world: World<'_>, node: Node<'_>, lang: Lang) -> String {
        RING.node_name(world, node, lang)
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        RING.appearance(world, node, wording)
    }

    fn draw(&self, world: World<'_>, history: &RangeHistory, diagram: &mut Diagram<'_>) {
        diagram.encloses_partitions = true;
        match Picture::new(world, history) {
            Some(picture) => picture.draw(diagram),
            None => diagram.peers(),
        }
    }

    fn summary(&self, world: World<'_>, history: &RangeHistory, _: &Settings) -> Map<String, Value> {
        Picture::new(world, history).map(|picture| picture.figures()).unwrap_or_default()
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let carrying = |label: &str, key: u32| {
            MessageStyle::labeled(label).with_payload(Chip::new(short_name(key), tint(sent.to)))
        };
        match sent.body {
            Message::Get { key, .. } => carrying("Get", *key),
            Message::Put { key, .. } => carrying("Put", *key),
            Message::Transfer { items, .. } => match items[..] {
                [(key, _)] => carrying("Transfer", key),
                _ => RING.message_style(world, sent, wording),
            },
            Message::Scan { .. } => MessageStyle::labeled("Scan").with_tint(tint(sent.to)),
            Message::Keys { keys, .. } => {
                MessageStyle::labeled(format!("Keys ×{}", keys.len())).with_tint(tint(sent.from))
            }
            Message::WrongOwner { .. } => RING.message_style(world, sent, wording),
            _ => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let keys = stored_keys(world);
        let newest = keys.iter().copied().max_by_key(|&key| order_number(key));
        let next = newest.map_or(0, order_number) + 1;
        let request = |id, label, verb: &str, first: Option<u32>, is_salted: bool| match first {
            Some(first) if newest.is_some() && first <= MAX_ORDER => {
                let command =
                    format!("{verb}.{first}.{RECENT_WRITES}.{}", if is_salted { "mod3" } else { "none" });
                Control::request(id, label, &world, Some(NodeId::client(1)), &command)
            }
            _ => Control::button(id, label, None),
        };
        let has_prefix = newest.and_then(OrderKey::from_id).is_some_and(|order| order.prefix.is_some());
        let is_salted = settings.read(setting::SALTED);
        let option = |label, id: &str, value: bool| {
            (label, Interaction::Set(setting::SALTED.key, id.to_owned()), value == is_salted)
        };
        vec![
            request("add-orders", strings::ADD_ORDERS, command_name::INSERT, Some(next), is_salted),
            request(
                "scan",
                strings::SCAN_NEWEST,
                command_name::SCAN,
                next.checked_sub(RECENT_WRITES as u32),
                has_prefix,
            ),
            change_or_heal(
                world,
                "split-range",
                strings::SPLIT_HOT_RANGE,
                newest.and_then(|newest| split_range_of(world, &keys, newest)),
            ),
            Control::switch(
                "new-keys",
                strings::NEW_KEYS,
                [option(strings::SEQUENTIAL, "off", false), option(strings::SALTED, "on", true)],
            ),
        ]
    }

    fn timeline_epoch(&self, world: World<'_>) -> u64 {
        RING.timeline_epoch(world)
    }
}

/// Splits the range of `key` at the median of its `keys`, for the other server with the fewest ranges.
fn split_range_of(world: World<'_>, keys: &[u32], key: u32) -> Option<Action> {
    let coordinator = world.servers().next().filter(|node| node.status == Status::Up)?.id;
    let is_busy = world.live_commands().any(|pending| pending.node == coordinator);
    let table = newest_view(world).filter(|view| view.change().is_none() && !is_busy)?.ranges_next();
    let own: Vec<u32> =
        keys.iter().copied().filter(|&other| table.index_of(other) == table.index_of(key)).collect();
    let can_split = own.len() > 1 && table.ranges().len() < RangeTable::MAX_RANGES;
    let median = OrderKey::from_id(*own.get(own.len() / 2).filter(|_| can_split)?)?;
    let others = world.servers().map(|node| node.id).filter(|&server| Some(server) != table.owner(key));
    let node =
        others.min_by_key(|&server| table.ranges().iter().filter(|&&(_, owner)| owner == server).count())?;
    let digit = median.prefix.map_or_else(|| "none".to_owned(), |digit| digit.to_string());
    Some(Action::command(coordinator, &format!("{}.{}.{digit}.{node}", command_name::SPLIT, median.number)))
}
