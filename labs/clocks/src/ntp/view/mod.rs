//! The view: three clocks, the latest exchange, its estimate beside the truth, and a slider for each latency.

mod dials;
mod estimate;
mod exchange;
mod fields;
mod history;

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::ntp::{LAPTOP, NtpNode, PHONE, SERVER};

use self::history::NtpHistory;
use super::model::NtpModel;
use super::strings::{self, command_name};
use super::{Node, World};

impl LabView for NtpModel {
    type History = NtpHistory;

    const FORMATTERS: Formatters<NtpNode> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<NtpNode> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["exchange", "arithmetic", "estimate", "sliders"];
    const ANSWER_PARTS: &'static [&'static str] = &["error", "duration"];

    fn summary(&self, _: World<'_>, history: &NtpHistory, _: &Settings) -> Map<String, Value> {
        fields::summary(history)
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        dials::name(node.id).get(lang).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let latest = node.machine().and_then(|machine| machine.latest);
        NodeAppearance {
            role: if node.id == SERVER { strings::REFERENCE } else { strings::CLIENT }
                .get(wording.lang)
                .to_owned(),
            remark: latest
                .map(|found| strings::correction(&found.correction, wording.lang))
                .unwrap_or_default(),
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, history: &NtpHistory, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area();
        let (height, gap) = (area.height, if diagram.is_short() { 4.0 } else { 12.0 });
        let clocks = area.take_top((0.27 * height).min(150.0));
        area.take_top(gap);
        let count = if diagram.options.figure.is_some() && diagram.is_node_hidden(PHONE) { 2 } else { 3 };
        let node_box = |index| clocks.column(index, count, 0.02 * clocks.width);
        for (index, id) in [LAPTOP, SERVER, PHONE].into_iter().take(count).enumerate() {
            dials::draw(world, id, node_box(index), diagram);
        }
        if dials::draw_enlarged(world, node_box(0), area, diagram) {
            return;
        }
        let (client, shown) = history.shown();
        let sliders = area.take_bottom(if diagram.is_wide() { 26.0 } else { 38.0 });
        diagram.part("sliders", |diagram| exchange::draw_sliders(world, client, sliders, diagram));
        let result = area.take_bottom(0.21 * height);
        if history.latest_estimate.is_some() {
            diagram.part("estimate", |diagram| estimate::draw(client, shown.estimate, result, diagram));
        }
        area.take_bottom(gap);
        if diagram.is_wide() && !diagram.is_omitted("arithmetic") {
            let rect = area.take_right((0.38 * area.width).min(290.0));
            diagram.part("arithmetic", |diagram| estimate::draw_arithmetic(shown.estimate, rect, diagram));
            area.take_right(16.0);
        } else if diagram.is_lit("arithmetic") {
            return diagram
                .part("arithmetic", |diagram| estimate::draw_arithmetic(shown.estimate, area, diagram));
        }
        diagram.part("exchange", |diagram| exchange::draw(world, client, shown, area, diagram));
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        vec![
            Control::command("sync-laptop", strings::SYNC_LAPTOP, &world, Some(LAPTOP), command_name::SYNC),
            Control::command("sync-phone", strings::SYNC_PHONE, &world, Some(PHONE), command_name::SYNC),
            Control::heal(&world),
        ]
    }
}
