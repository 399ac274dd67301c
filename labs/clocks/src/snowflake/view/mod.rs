//! The view: the fields of the application's latest id, above a column for each worker with the ids that it issued.

mod fields;
mod history;

use faultscope_lab::prelude::*;
use faultscope_lab::units::format_signed;
use faultscope_protocol::clocks::snowflake::{self, APPLICATION, FIELD_BITS, Id, Message, Rule};

use self::history::{Entry, IdHistory, WorkerHistory};
use super::model::SnowflakeModel;
use super::query::worker_index;
use super::strings::{self, command, setting, variant};
use super::{Node, WORKERS, World};
use crate::strings::property;

/// The worker on which the buttons act.
const FIRST_WORKER: NodeId = NodeId::server(1);

impl LabView for SnowflakeModel {
    type History = IdHistory;

    const FORMATTERS: Formatters<snowflake::Node> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<snowflake::Node> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;

    fn summary(&self, world: World<'_>, history: &IdHistory, _: &Settings) -> Map<String, Value> {
        merge_fields([json!({
            "clock_ms": world.node(FIRST_WORKER).map(|node| clock_ms(node, world.now_us())),
            "duplicates": history.workers.each_ref().map(|worker| worker.duplicates),
            "refusals": history.workers.each_ref().map(|worker| worker.refusals),
        })])
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        if node.id == APPLICATION {
            strings::APPLICATION.get(lang).to_owned()
        } else {
            fill!(strings::WORKER, lang, number = node.id.number())
        }
    }

    fn appearance(&self, _: World<'_>, _: Node<'_>, _: Wording<'_>) -> NodeAppearance {
        NodeAppearance::default()
    }

    fn draw(&self, world: World<'_>, history: &IdHistory, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area().centered(720.0, 600.0);
        let (headline, tint) = match diagram.is_violated(property::UNIQUE_IDS) {
            true => (strings::HEADLINE_REPEATED, Tint::Danger),
            false => (strings::HEADLINE_UNIQUE, Tint::Neutral),
        };
        diagram.optional_headline(&mut area, headline.get(diagram.lang()), tint);
        let (height, gap) = if diagram.is_short() { (84.0, 30.0) } else { (104.0, 0.14 * area.height) };
        let latest = world.node(APPLICATION).and_then(latest_id);
        draw_application(diagram, area.take_top(height).centered(440.0, height), latest, history);
        area.take_top(gap);
        for (index, (node, worker)) in world.servers().zip(&history.workers).enumerate() {
            let mut column = area.column(index, WORKERS, 8.0).centered(170.0, area.height);
            draw_worker(diagram, column.take_top(84.0), node);
            column.take_top(5.0);
            draw_entries(diagram, column, node.id, worker);
        }
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        match *sent.body {
            Message::GetId => MessageStyle::background(),
            Message::NewId { id } => MessageStyle::default().with_payload(id_chip(id)),
            Message::NoId => MessageStyle::labeled(strings::REFUSED.get(wording.lang)).with_tint(Tint::Warn),
        }
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let rules = settings.disabled_rule_mask();
        let [checks, persists] =
            [Rule::CheckClock, Rule::PersistBound].map(|rule| rules.is_enabled(rule as u8));
        let step = [Action::StepClock { node: FIRST_WORKER, by_us: -60_000 }];
        let restart = [Action::crash(FIRST_WORKER), Action::Restart(FIRST_WORKER)];
        // A step of the clock shows only in the ids that follow it.
        let is_automatic = settings.read(setting::AUTOMATIC);
        let idle = world.node(APPLICATION).filter(|node| node.status == Status::Up && !is_automatic);
        let request = idle.map(|node| Action::command(node.id, command::REQUEST.name));
        let option = |label, id, is_selected| (label, Interaction::Variant(id), is_selected);
        let mut options = vec![option(strings::CHECK_NONE, variant::TRUSTED_CLOCK.id, !checks)];
        // This variant is hidden, so only a run that behaves like it has the option.
        if checks && !persists {
            options.push(option(strings::CHECK_MEMORY, variant::VOLATILE_TIMESTAMP.id, true));
        }
        options.push(option(strings::CHECK_DISK, variant::SNOWFLAKE.id, checks && persists));
        vec![
            Control::switch("clock-check", strings::CONTROL_CHECK, options),
            Control::button("set-clock-back", strings::CONTROL_STEP, request.iter().chain(&step).cloned()),
            match is_automatic {
                true => Control::button("restart-worker", strings::CONTROL_RESTART, restart.clone()),
                false => Control::button("request-ids", command::REQUEST.title, request.clone()),
            },
            Control::button(
                "set-back-and-restart",
                strings::CONTROL_BOTH,
                request.into_iter().chain(step).chain(restart),
            ),
            Control::heal(&world),
        ]
    }
}

fn clock_ms(node: Node<'_>, now_us: u64) -> i64 {
    node.clock.wall_us(now_us).div_euclid(1_000)
}

fn latest_id(node: Node<'_>) -> Option<Id> {
    if let snowflake::Node::Application { latest, .. } = node.machine()? { *latest } else { None }
}

fn id_chip(id: Id) -> Chip {
    Chip::new(id.to_string(), Tint::owner(worker_index(id.worker)))
}

/// Draws the application with its latest id, as one number and as three fields.
fn draw_application(diagram: &mut Diagram<'_>, rect: Rect, id: Option<Id>, history: &IdHistory) {
    let lang = diagram.lang();
    let is_repeated = id.is_some_and(|id| history.workers[worker_index(id.worker)].repeats(id));
    let text = if is_repeated { strings::DUPLICATE_ID } else { strings::LATEST_ID };
    let style = NodeStyle {
        status: id.map(|id| fill!(text, lang, number = id.number())).unwrap_or_default(),
        status_tint: if is_repeated { Tint::Danger } else { Tint::Neutral },
        ..diagram.node_style(APPLICATION, NodeShape::Box)
    };
    let mut inside = diagram.node(APPLICATION, rect, &style);
    let tint = id.map_or(Tint::Neutral, |id| if is_repeated { Tint::Danger } else { id_chip(id).tint });
    let values = id.map(|id| [id.timestamp_ms, id.worker.into(), id.sequence.into()]);
    let names = [strings::FIELD_TIMESTAMP, strings::FIELD_WORKER, strings::FIELD_SEQUENCE];
    let (width, mut widgets) = (inside.width, diagram.widgets(APPLICATION));
    for (index, share) in [0.36, 0.3, 0.34].into_iter().enumerate() {
        let mut field = inside.take_left(share * width).inset(1.5, 0.0);
        let (name, bits) = (names[index].get(lang), FIELD_BITS[index]);
        let choices = [&*fill!(strings::FIELD, lang, name, bits), name];
        widgets.first_fitting(field.take_bottom(18.0), &choices, font::CAPTION.middle(), ColorToken::InkSoft);
        let label = values.map(|values| values[index].to_string()).unwrap_or_default();
        widgets.nested(index).large_chip(field, &Chip::new(label, tint));
    }
}

/// Draws a worker with its clock, and with whichever of its last timestamp and its bound it relies on.
fn draw_worker(diagram: &mut Diagram<'_>, rect: Rect, node: Node<'_>) {
    let (lang, now_ms) = (diagram.lang(), clock_ms(node, diagram.now_us()));
    let applies = |rule| node.params().is_some_and(|params| params.applies(rule, node.id));
    let last_ms = match node.machine() {
        Some(snowflake::Node::Worker(worker)) if applies(Rule::CheckClock) => worker.timestamp_ms,
        _ => None,
    };
    let is_behind = last_ms.is_some_and(|last_ms| now_ms < last_ms);
    let tint = if is_behind { Tint::Warn } else { Tint::Neutral };
    let style = NodeStyle { tint, ..diagram.node_style(node.id, NodeShape::Box) };
    let inside = diagram.node(node.id, rect, &style).inset(2.0, 0.0);
    let color = if is_behind { ColorToken::Warn } else { ColorToken::Ink };
    let lines = [
        (strings::CLOCK, Some(now_ms), color),
        (strings::LAST, last_ms, color),
        (strings::DISK, node.durable().copied().flatten(), ColorToken::Ink),
    ];
    let mut widgets = diagram.widgets(node.id).exact();
    for (index, (label, time_ms, color)) in lines.into_iter().enumerate() {
        let Some(time_ms) = time_ms else { continue };
        let mut line = inside.row(index, lines.len(), 0.0);
        let used = widgets.text(line, label.get(lang), font::BODY, ColorToken::InkSoft);
        line.take_left(used + 2.0);
        widgets.first_fitting(
            line,
            &[&format!("{time_ms} ms"), &time_ms.to_string()],
            font::BODY.end(),
            color,
        );
    }
}

/// Draws as many of a worker's latest entries as fit, the oldest at the top.
fn draw_entries(diagram: &mut Diagram<'_>, mut rect: Rect, id: NodeId, worker: &WorkerHistory) {
    let (lang, pitch) = (diagram.lang(), if diagram.is_short() { 21.0 } else { 26.0 });
    diagram.panel(id, rect);
    let skipped = worker.entries.len().saturating_sub((rect.height / pitch) as usize);
    for &(position, entry) in &worker.entries[skipped..] {
        let (row, mut widgets) = (rect.take_top(pitch).inset(4.0, 1.5), diagram.widgets(id).named(position));
        let mut remark = |text: &str| _ = widgets.text(row, text, font::BODY.middle(), ColorToken::InkSoft);
        match entry {
            Entry::Issued(id) if worker.repeats(id) => {
                widgets.chip(row, &id_chip(id).with_state(ChipState::Emphasized));
            }
            Entry::Issued(id) => widgets.chip(row, &id_chip(id)),
            Entry::Duplicate(id) => widgets.chip(row, &id_chip(id).with_state(ChipState::Lost)),
            Entry::Refused => {
                widgets.chip(row, &Chip::new(strings::REFUSED.get(lang), Tint::Warn).pending_if(true));
            }
            Entry::ClockStepped { by_us } => {
                remark(&fill!(strings::STEPPED, lang, offset = format_signed(by_us, format_duration)));
            }
            Entry::Restarted => remark(strings::RESTARTED.get(lang)),
        }
    }
}
