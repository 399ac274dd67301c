//! The view of logical clocks: a space-time diagram above two cards.

mod cards;
mod fields;
mod focus;
mod gestures;
mod history;
mod layout;
mod regions;
mod stamp;
mod timelines;

use faultscope_lab::prelude::*;
use faultscope_lab::schema::DISABLED_RULES_KEY;
use faultscope_protocol::clocks::logical::{ClockKind, Process, Rule};

use self::focus::Focus;
use self::history::EventHistory;
use self::layout::Layout;
use super::model::LogicalModel;
use super::strings::{self, property, setting, variant};
use super::{Node, World};

impl LabView for LogicalModel {
    type History = EventHistory;

    const FORMATTERS: Formatters<Process> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Process> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["timelines", "path", "pair", "rule", "gestures"];
    const ANSWER_PARTS: &'static [&'static str] = &["comparison", "preview", "regions"];

    fn node_name(&self, _: World<'_>, node: Node<'_>, _: Lang) -> String {
        strings::process_name(node.id).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, _: Wording<'_>) -> NodeAppearance {
        let role = node.machine().map(|process| process.clock.to_string()).unwrap_or_default();
        NodeAppearance { role, ..NodeAppearance::default() }
    }

    /// Returns the timestamps of the latest event, and of the recent ones that `selected` and `compared` name.
    fn summary(&self, _: World<'_>, history: &EventHistory, settings: &Settings) -> Map<String, Value> {
        let mut summary = Map::new();
        for setting in [setting::SELECTED, setting::COMPARED] {
            let id = settings.read(setting);
            let entry = history.entries.iter().find(|entry| entry.id == id && entry.rejection.is_none());
            summary
                .insert(setting.key.to_owned(), entry.map(|entry| entry.event.timestamp.to_string()).into());
        }
        // Behind a slow disk, a process's clock may already be ahead of the event that has just appeared.
        let latest = history.entries.last().map(|entry| entry.event.timestamp.to_string());
        summary.insert("latest".to_owned(), latest.into());
        summary
    }

    fn draw(&self, world: World<'_>, history: &EventHistory, diagram: &mut Diagram<'_>) {
        let Some(params) = world.params() else { return };
        let (mut area, is_wide, shows_time) = (diagram.area(), diagram.is_wide(), is_physical(self.clock));
        let (headline, tint) = match diagram.is_violated(property::CLOCK_CONDITION) {
            true => (strings::HEADLINE_DISORDERED, Tint::Danger),
            false => (strings::HEADLINE_ORDERED, Tint::Neutral),
        };
        diagram.optional_headline(&mut area, headline.get(diagram.lang()), tint);
        let card_count = ["pair", "rule"].into_iter().filter(|part| !diagram.is_omitted(part)).count();
        let card_height = if is_wide && area.height > 500.0 { 104.0 } else { 68.0 };
        let footer = area.take_bottom(if card_count > 0 { card_height } else { 0.0 });
        let mut prompt = area.take_bottom(30.0).inset(0.0, 3.0);
        let key = if is_wide { prompt.take_left(prompt.width - 330.0) } else { area.take_bottom(18.0) };
        if is_wide {
            area.take_left(66.0);
        } else {
            area.take_top(if shows_time { 46.0 } else { 30.0 });
        }
        let layout = Layout::new(area, !is_wide, world.servers().len(), &history.entries);
        let focus = Focus::choose(diagram, &layout).filter(|_| !diagram.is_hidden("pair"));
        if let Some(focus) = focus.filter(|_| !diagram.is_masked("regions")) {
            diagram.part("regions", |diagram| regions::draw(diagram, &layout, focus.selected, key));
        }
        if diagram.is_lit("path") {
            diagram.part("path", |diagram| timelines::draw_path(diagram, &layout));
        }
        timelines::draw_processes(diagram, &layout, world, shows_time);
        timelines::draw_messages(diagram, &layout);
        timelines::draw_events(diagram, &layout, focus);
        let preview = diagram.part("gestures", |diagram| {
            let preview = gestures::add_slots(diagram, &layout, world, history);
            gestures::add_events(diagram, &layout, world);
            gestures::draw_prompt(diagram, prompt);
            preview
        });
        if let Some([send, receipt]) = &preview {
            timelines::draw_preview(diagram, &layout, [(&send.0, send.1), (&receipt.0, receipt.1)]);
        }

        let card = |index| if is_wide && card_count == 2 { footer.column(index, 2, 12.0) } else { footer };
        let prefers_comparison = focus.is_some() && preview.is_none() && !diagram.is_lit("rule");
        if !diagram.is_omitted("pair") && (is_wide || prefers_comparison) {
            diagram.part("pair", |diagram| {
                cards::draw_comparison(diagram, card(0), focus, self.infers_causality);
            });
        }
        if !diagram.is_omitted("rule") && (is_wide || !prefers_comparison) {
            let chosen =
                preview.as_ref().map(|[_, receipt]| &receipt.0).or(focus.map(|focus| focus.selected.0));
            let receipt =
                history.entries.iter().chain(chosen).rfind(|entry| entry.event.kind.received().is_some());
            diagram.part("rule", |diagram| {
                cards::draw_receipt(diagram, card(1), params, receipt, preview.is_some());
            });
        }
        if is_wide {
            draw_key(diagram, key, &layout, self.clock);
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let clocks = [
            (strings::LAMPORT, variant::LAMPORT.id, ClockKind::Lamport),
            (strings::VECTOR, variant::VECTOR.id, ClockKind::Vector),
            (strings::HYBRID, variant::HYBRID.id, ClockKind::Hybrid),
            (strings::WALL, variant::WALL_CLOCK.id, ClockKind::Wall),
        ];
        let toggle = |id, label, key, [on, off]: [&str; 2], is_on: bool| {
            let set = |value: &str| Interaction::Set(key, value.to_owned());
            Control::switch(id, label, [(strings::ON, set(on), is_on), (strings::OFF, set(off), !is_on)])
        };
        let (node, rules) = (NodeId::server(1), settings.disabled_rule_mask());
        let fault = if is_physical(self.clock) {
            Control::button(
                "advance-clock",
                strings::CONTROL_STEP,
                [Action::StepClock { node, by_us: 50_000 }],
            )
        } else {
            toggle(
                "take-max",
                strings::CONTROL_MAXIMUM,
                DISABLED_RULES_KEY,
                ["none", "maximum"],
                rules.is_enabled(Rule::Maximum as u8),
            )
        };
        vec![
            Control::switch(
                "clock",
                strings::CONTROL_CLOCK,
                clocks.map(|(label, id, clock)| (label, Interaction::Variant(id), clock == self.clock)),
            ),
            fault,
            toggle(
                "traffic",
                strings::CONTROL_AUTOMATIC,
                setting::AUTOMATIC.key,
                ["on", "off"],
                settings.read(setting::AUTOMATIC),
            ),
            Control::command("send", strings::CONTROL_SEND, &world, Some(node), "send.n2"),
            Control::heal(&world),
        ]
    }
}

fn is_physical(clock: ClockKind) -> bool {
    matches!(clock, ClockKind::Hybrid | ClockKind::Wall)
}

/// Explains the timestamps in the diagram.
fn draw_key(diagram: &mut Diagram<'_>, mut rect: Rect, layout: &Layout<'_>, clock: ClockKind) {
    let text = match clock {
        ClockKind::Lamport | ClockKind::Vector => strings::KEY_LAMPORT,
        ClockKind::Hybrid => strings::KEY_HYBRID,
        ClockKind::Wall => strings::KEY_WALL,
    };
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let mut widgets = diagram.widgets(None);
    widgets.pen().circle(rect.take_left(26.0).center(), 8.0, Style::stroke(ColorToken::Ink, 1.5));
    let width = widgets.text(rect, text.get(lang), font::BODY, ColorToken::InkSoft);
    if clock == ClockKind::Vector {
        rect.take_left(width + 16.0);
        for (index, process) in layout.process_ids().enumerate() {
            stamp::draw_cell(
                &mut widgets,
                rect.take_left(19.0).inset(0.5, 0.0),
                index,
                &wording.value(&strings::process_name(process)),
                false,
            );
        }
        let choices = [strings::KEY_VECTOR.get(lang), strings::VECTOR.get(lang)];
        widgets.first_fitting(rect.inset(6.0, 0.0), &choices, font::BODY, ColorToken::InkSoft);
    }
}
