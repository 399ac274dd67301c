//! The view: three devices, each with its own replica, above what they store and a preview of their merge.

mod controls;
mod device;
mod fields;
mod frame;
mod history;
mod label;
mod layout;
mod stored;
mod verdict;

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{Data, Message, REPLICAS, Replica};

use self::frame::Frame;
use self::history::Edits;
use self::layout::Layout;
use super::model::CrdtModel;
use super::{Node, World, strings};

impl LabView for CrdtModel {
    type History = Edits;

    const FORMATTERS: Formatters<Replica> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Replica> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["stored", "preview", "buttons"];
    const EXTRAS: &'static [Extra] = &[("preview", &[])];
    const ANSWER_PARTS: &'static [&'static str] = &["key", "winner", "outcome"];

    fn node_name(&self, _: World<'_>, node: Node<'_>, _: Lang) -> String {
        strings::replica_name(node.id).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let value = node.machine().map(|replica| strings::value_text(&replica.state.value(), wording.lang));
        let role = strings::view::REPLICA.get(wording.lang).to_owned();
        NodeAppearance { role, remark: value.unwrap_or_default(), ..NodeAppearance::default() }
    }

    fn draw(&self, world: World<'_>, edits: &Edits, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return };
        let empty = Replica::new(params.data_type);
        let frame = Frame::new(world, params, edits, diagram.wording(), &empty);
        let mut layout = Layout::new(diagram);
        for (index, node) in world.servers().enumerate() {
            device::draw(diagram, &layout, &frame, node);
            if let Some(rect) = layout.stored(index) {
                diagram.part("stored", |diagram| stored::draw_panel(diagram, rect, &frame, node.id));
            }
            for (earlier, peer) in REPLICAS.into_iter().enumerate().take(index) {
                let is_cut = !world.is_connected(peer, node.id);
                diagram.route(peer, node.id, layout.link(earlier, index));
                if is_cut {
                    let line = Style::stroke(ColorToken::Control, 1.25).dashed(2.0, 4.0);
                    diagram.styled_link(peer, node.id, line);
                }
            }
        }
        if layout.is_stacked && diagram.is_lit("key") {
            // Stacked devices leave room for the key only in place of the header.
            return diagram.part("key", |diagram| {
                stored::draw_key(&mut diagram.widgets(None).exact(), layout.header.inflated(3.0), &frame);
            });
        }
        if !layout.is_stacked {
            diagram.part("key", |diagram| {
                stored::draw_key(&mut diagram.widgets(None).exact(), layout.key, &frame);
            });
        }
        // Lessons and stored runs have no automatic edits to take over from.
        if params.is_automatic && diagram.offers_run_controls() {
            let rect = layout.header.take_right(if layout.is_stacked { 72.0 } else { 136.0 });
            diagram.part("buttons", |diagram| controls::draw_automatic_toggle(diagram, rect, &frame));
        }
        diagram.part("outcome", |diagram| draw_verdicts(diagram, &layout, &frame));
    }

    fn summary(&self, world: World<'_>, edits: &Edits, _: &Settings) -> Map<String, Value> {
        let Some(params) = world.params() else { return Map::new() };
        let empty = Replica::new(params.data_type);
        let frame = Frame::new(world, params, edits, Lang::En.into(), &empty);
        let sizes = frame.replicas.map(|replica| match &replica.state.data {
            Data::Register(writes) => writes.len() as u64,
            _ => 0,
        });
        // The values as the devices show them, for the narrator's sentence in each language.
        let values = |lang| {
            let [n1, n2, n3] = frame.replicas.map(|it| strings::value_in_sentence(&it.state.value(), lang));
            json!({ "n1": n1, "n2": n2, "n3": n3 })
        };
        let revived = |lang| frame.revived_item().map(|item| strings::item_name(&item, lang));
        let [n1, n2, n3] = REPLICAS.map(|id| frame.unsynced_remove(id));
        let figures = json!({
            "value_en": values(Lang::En),
            "value_zh": values(Lang::Zh),
            "distinct": frame.distinct_values(),
            "synced": frame.has_same_edits(),
            "lagging": Vec::from_iter(REPLICAS.into_iter().filter(|&id| frame.is_lagging(id))),
            "unheard": Vec::from_iter(REPLICAS.into_iter().filter(|&id| frame.is_offline(id))),
            "beyond_repair": verdict::is_beyond_repair(&frame),
            "conflict": frame.has_concurrent_edits(),
            "automatic": frame.replicas.iter().any(|replica| replica.is_automatic(params)),
            "most_values": sizes.into_iter().max(),
            "revived_en": revived(Lang::En),
            "revived_zh": revived(Lang::Zh),
            "unsynced_removes": { "n1": n1, "n2": n2, "n3": n3 },
            "overrides_remove": verdict::overrides_remove(&frame),
        });
        figures.as_object().cloned().unwrap_or_default()
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        label::message_style(world, sent, wording)
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        controls::controls(world, settings, self.data_type)
    }
}

/// Draws everything that could reveal the answer to a question.
fn draw_verdicts(diagram: &mut Diagram<'_>, layout: &Layout, frame: &Frame<'_>) {
    let violation = verdict::violated_intent(diagram);
    verdict::draw_headline(&mut diagram.widgets(None), layout.header, frame, violation);
    if layout.is_stacked {
        return;
    }
    if layout.preview.height > 0.0 && !frame.has_same_edits() {
        diagram.part("preview", |diagram| {
            verdict::draw_preview(&mut diagram.widgets(None).exact(), layout.preview, frame);
        });
    }
    for left in 0..2 {
        let gap = Rect::from_corners(layout.device(left).at(1.0, 0.52), layout.device(left + 1).at(0.0, 1.0));
        verdict::draw_comparison(&mut diagram.widgets(None), gap, frame, left);
    }
}
