//! The view: the choice of guarantee, the replicas and the clients.
//!
//! Clients that move between replicas have their reads drawn along the true order of the writes. Causal consistency
//! needs no such order, so there each replica shows its versions of every key instead.

mod axis;
mod fields;
mod history;
mod nodes;

use faultscope_core::Message as _;
use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::{CLIENTS, Guarantee, Key, Message, REPLICAS, Sessions};

use self::history::{Recent, write_count};
use super::model::SessionsModel;
use super::strings::setting::Scenario;
use super::strings::{self, command_name, setting};
use super::{GUARANTEE_IDS, Node, World, query};
use crate::strings::property;

impl LabView for SessionsModel {
    type History = Recent;

    const FORMATTERS: Formatters<Sessions> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Sessions> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["states", "markers", "reads", "latest", "allowed", "buttons"];
    const ANSWER_PARTS: &'static [&'static str] = &["outcome"];

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        match REPLICAS.contains(&node.id) {
            true => fill!(strings::REPLICA, lang, number = node.id.number()),
            false => {
                [strings::ALICE, strings::BOB, strings::CAROL][query::index(node.id)].get(lang).to_owned()
            }
        }
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let remark = match node.machine() {
            Some(Sessions::Replica(replica)) => Some(replica.applied.to_string()),
            Some(Sessions::Client(client)) => {
                client.pending.map(|pending| strings::operation_name(&pending.operation, wording.lang))
            }
            None => None,
        };
        NodeAppearance {
            remark: remark.unwrap_or_default(),
            remark_is_input: true,
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, recent: &Recent, diagram: &mut Diagram<'_>) {
        let (mut area, is_wide, is_short) = (diagram.area(), diagram.is_wide(), diagram.is_short());
        let is_current =
            |&id: &NodeId| query::replica(world, id).is_some_and(|it| it.received.covers(recent.newest));
        let count = REPLICAS.into_iter().filter(is_current).count();
        let headline = fill!(strings::HEADLINE, diagram.lang(), count);
        diagram.optional_headline(&mut area, &headline, Tint::Neutral);
        // An exercise cannot change a setting.
        if !diagram.is_hidden("buttons") && diagram.options.exercise_verbs.is_none() {
            let rect = area.take_top(if is_wide { 28.0 } else { 48.0 });
            diagram.part("buttons", |diagram| draw_guarantees(diagram, rect, recent));
        }
        area.take_top(if is_short { 3.0 } else { 10.0 });
        let hint = match (recent.states.len() > 1 && diagram.selection().is_empty(), self.is_sticky) {
            (false, _) => strings::REQUEST_HINT,
            (true, true) => strings::FETCH_HINT,
            (true, false) => strings::AXIS_HINT,
        };
        draw_footer(diagram, area.take_bottom(if is_short { 16.0 } else { 20.0 }), hint);
        let gap = if is_wide { 0.08 * area.width } else { 4.0 };
        if !self.is_sticky {
            let replicas = area.take_top(if is_short { 58.0 } else { 62.0 });
            let clients = area.take_bottom(if is_short { 60.0 } else { 90.0 });
            for (index, id) in REPLICAS.into_iter().enumerate() {
                nodes::draw_lagging_replica(diagram, replicas.column(index, 3, gap), world, id, recent);
                nodes::draw_session(diagram, clients.column(index, 3, gap), world, CLIENTS[index], 0.0);
            }
            // The default route between the outer replicas would cross the choice of guarantee.
            let (from, to) = (replicas.at(0.25, 1.0), replicas.at(0.75, 1.0));
            let dip = Point::new(0.0, 24.0);
            diagram.route(REPLICAS[0], REPLICAS[2], [from, from + dip, to + dip, to]);
            area.take_bottom(if is_short { 2.0 } else { 8.0 });
            return axis::draw(diagram, area, world, recent);
        }
        let height = area.height;
        let clients = area.take_top((0.36 * height).max(94.0));
        let replicas = area.take_bottom((0.31 * height).max(108.0));
        let targets = area.take_bottom(if is_short { 24.0 } else { 32.0 });
        for (index, id) in REPLICAS.into_iter().enumerate() {
            nodes::draw_client(diagram, clients.column(index, 3, gap), world, CLIENTS[index], recent);
            nodes::draw_replica(diagram, replicas.column(index, 3, gap), world, id, recent.newest);
            nodes::draw_targets(diagram, targets.column(index, 3, gap), id);
        }
    }

    fn summary(&self, world: World<'_>, recent: &Recent, _: &Settings) -> Map<String, Value> {
        let held = REPLICAS.map(|id| query::replica(world, id).map(|it| it.received).unwrap_or_default());
        let fewest = held.into_iter().map(write_count).min().unwrap_or_default();
        let is_lost = |key| held.iter().all(|versions| versions.get(key) < recent.newest.get(key));
        let alone = |ids: [NodeId; 3]| {
            Vec::from_iter(ids.into_iter().filter(|&id| !query::can_ask_a_replica(world, id)))
        };
        let latest = recent.reads.iter().rev().find_map(|read| read.result);
        let figures = json!({
            "behind": write_count(recent.newest).saturating_sub(fewest),
            "has_lost_write": Key::ALL.iter().copied().any(is_lost),
            "stranded_replicas": alone(REPLICAS),
            "stranded_clients": alone(CLIENTS),
            "verdict": latest.map_or("none", |(_, verdict)| verdict.describe().0),
        });
        figures.as_object().cloned().unwrap_or_default()
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        let style = MessageStyle::labeled(strings::message(sent.body, false, wording));
        match sent.body {
            Message::Write { write, .. } | Message::Replicate { write } => {
                style.with_payload(nodes::version_chip(write.key, write.version))
            }
            Message::Fetch { .. } | Message::Pull { .. } => MessageStyle::background(),
            Message::Read { .. } | Message::Value { .. } => MessageStyle::labeled(sent.body.name()),
            _ => style,
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let is_automatic = settings.read(setting::AUTOMATIC);
        let is_album = settings.read(setting::SCENARIO) == Scenario::Album;
        let mode = |value: &str| Interaction::Set(setting::AUTOMATIC.key, value.to_owned());
        let scenario = |value: &str| Interaction::Set(setting::SCENARIO.key, value.to_owned());
        vec![
            Control::switch(
                "traffic",
                strings::MODE,
                [
                    (strings::AUTOMATIC, mode("on"), is_automatic),
                    (strings::MANUAL, mode("off"), !is_automatic),
                ],
            ),
            Control::switch(
                "data",
                strings::DATA,
                [
                    (strings::PHOTOS, scenario("album"), is_album),
                    (strings::BASEBALL, scenario("baseball"), !is_album),
                ],
            ),
            match is_automatic {
                true => Control::button(
                    "lag",
                    strings::CUT,
                    [Action::Partition {
                        from: REPLICAS[..2].to_vec(),
                        to: vec![REPLICAS[2]],
                        one_way: false,
                    }],
                ),
                false => Control::button(
                    "sync",
                    strings::SYNC,
                    REPLICAS.map(|id| Action::command(id, command_name::SYNC)),
                ),
            },
            Control::heal(&world),
        ]
    }
}

/// Draws a button per guarantee, which replays the run's reads with it.
fn draw_guarantees(diagram: &mut Diagram<'_>, rect: Rect, recent: &Recent) {
    let (lang, columns) = (diagram.lang(), if diagram.is_wide() { 8 } else { 4 });
    let cell =
        |index: usize| rect.row(index / columns, 8 / columns, 0.0).column(index % columns, columns, 0.0);
    diagram.widgets(None).text(cell(0), strings::READS.get(lang), font::BODY, ColorToken::InkSoft);
    for (index, guarantee) in Guarantee::ALL.iter().enumerate() {
        let set = match diagram.settings().read(setting::GUARANTEE) == *guarantee {
            true => Interaction::Refuse(strings::SAME_GUARANTEE.get(lang).to_owned()),
            false => Interaction::Set(setting::GUARANTEE.key, GUARANTEE_IDS[index].to_owned()),
        };
        let hotspot = Hotspot::new(strings::guarantee_name(guarantee, lang), set);
        let is_selected =
            recent.reads.last().map_or(diagram.settings().read(setting::GUARANTEE), |read| read.guarantee)
                == *guarantee;
        diagram.button(
            None,
            cell(index + 1),
            &strings::guarantee_label(guarantee, lang),
            is_selected,
            Ok(hotspot),
        );
    }
}

/// Draws the first violation, or else a hint.
fn draw_footer(diagram: &mut Diagram<'_>, rect: Rect, hint: LocalizedText) {
    let lang = diagram.lang();
    let violations = [
        (property::READ_YOUR_WRITES, strings::READ_YOUR_WRITES_VIOLATED),
        (property::MONOTONIC_READS, strings::MONOTONIC_READS_VIOLATED),
        (property::MONOTONIC_WRITES, strings::MONOTONIC_WRITES_VIOLATED),
        (property::WRITES_FOLLOW_READS, strings::WRITES_FOLLOW_READS_VIOLATED),
        (property::FRESH_READS, strings::FRESH_READS_VIOLATED),
    ];
    let violated = violations.iter().filter(|(id, _)| diagram.is_violated(*id));
    if let Some((_, text)) = violated.min_by_key(|(id, _)| diagram.violated_at_us(*id)) {
        diagram.widgets(None).text(rect, text.get(lang), font::BODY.bold().middle(), ColorToken::Danger);
    } else {
        diagram.part("buttons", |diagram| {
            diagram.widgets(None).text(rect, hint.get(lang), font::BODY.middle(), ColorToken::InkSoft);
        });
    }
}
