//! The postmortem of the latest incident: its results and its timeline, above a small map of the nodes.
//!
//! It takes the place of the diagram when the user opens it, or when a lesson lights one of its parts.

use faultscope_lab::i18n::describe_action;
use faultscope_lab::prelude::*;
use faultscope_protocol::incident::{BALANCER_ID, Command, HostFault, MONITOR_ID, Note, hosts, machine_of};

use super::TRAFFIC;
use super::appearance::caller_name;
use super::timeline::{Event, Figures, Incident, Timeline};
use crate::{World, strings};

/// The width of the buttons that open and close the postmortem, in pixels.
pub(super) const BUTTON_WIDTH: f64 = 96.0;
/// The least height of a line of the timeline, in pixels.
const MIN_LINE_HEIGHT: f64 = 15.0;

/// Returns the selection that opens the postmortem, if the user may do so now. It names the incident, so that the
/// diagram returns when the next one begins.
pub(super) fn selection(timeline: &Timeline, diagram: &Diagram<'_>) -> Option<Vec<u32>> {
    let is_guided = diagram.has_focus() || diagram.options.exercise_verbs.is_some();
    timeline.closed().filter(|_| !is_guided).map(|incident| vec![incident.figures.number])
}

/// Returns the incident whose postmortem is open, if any.
pub(super) fn shown<'a>(timeline: &'a Timeline, diagram: &Diagram<'_>) -> Option<&'a Incident> {
    let is_lit = diagram.is_lit("timeline") || diagram.is_lit("results");
    timeline
        .closed()
        .filter(|_| is_lit || selection(timeline, diagram).is_some_and(|it| it == diagram.selection()))
}

pub(super) fn draw(
    world: World<'_>,
    incident: &Incident,
    previous: Option<Figures>,
    diagram: &mut Diagram<'_>,
) {
    let (lang, is_wide, mut area) = (diagram.lang(), diagram.is_wide(), diagram.area());
    let gap = if diagram.is_short() { 4.0 } else { 14.0 };
    let mut header = area.take_top(26.0);
    if !diagram.has_focus() {
        let label = strings::CLOSE_POSTMORTEM.get(lang);
        let hotspot = Hotspot::new(label, Interaction::Select(Vec::new()));
        diagram.button(None, header.take_right(BUTTON_WIDTH), label, false, Ok(hotspot));
    }
    let title = fill!(strings::POSTMORTEM_OF, lang, number = incident.figures.number);
    diagram.widgets(None).text(header, &title, TextStyle::sans(16.0).bold(), ColorToken::Ink);
    draw_nodes(world, diagram, area.take_bottom(54.0).centered(520.0, 54.0));
    area = area.inset(0.0, gap);
    let results = if is_wide { area.take_left(170.0) } else { area.take_top(64.0) };
    if is_wide {
        area.take_left(24.0)
    } else {
        area.take_top(gap)
    };
    let before = previous.map(|figures| describe_results(figures, lang));
    diagram.part("results", |diagram| {
        for (index, (title, value)) in describe_results(incident.figures, lang).into_iter().enumerate() {
            let cell = if is_wide { results.row(index, 3, gap) } else { results.column(index, 3, 3.0) };
            let mut widgets = diagram.widgets(None);
            widgets.zone(cell, "", Tint::Neutral);
            let mut inside = cell.inset(if is_wide { 14.0 } else { 4.0 }, 3.0).centered(cell.width, 72.0);
            widgets.text(inside.take_top(16.0), title.get(lang), font::CAPTION, ColorToken::InkSoft);
            if let Some(before) = &before {
                let text = fill!(strings::PREVIOUS_VALUE, lang, value = before[index].1);
                widgets.text(inside.take_bottom(15.0), &text, font::CAPTION, ColorToken::InkSoft);
            }
            widgets.value(inside, &value, if is_wide { 26.0 } else { 20.0 }, Anchor::Start, ColorToken::Ink);
        }
    });
    diagram.part("timeline", |diagram| draw_timeline(world, incident, diagram, area));
}

fn describe_results(figures: Figures, lang: Lang) -> [(LocalizedText, String); 3] {
    let duration =
        |us: Option<u64>, none: LocalizedText| us.map_or_else(|| none.get(lang).to_owned(), format_duration);
    [
        (strings::TIME_TO_DETECT, duration(figures.detect_us, strings::ALL_HEALTHY)),
        (strings::TIME_TO_RECOVER, duration(figures.recover_us, strings::NO_OUTAGE)),
        (strings::FAILED_PURCHASES, figures.failed.to_string()),
    ]
}

/// Draws the events from top to bottom, along a line that is red while purchases were failing.
fn draw_timeline(world: World<'_>, incident: &Incident, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let wording = diagram.wording();
    let (lang, font) = (diagram.lang(), if diagram.is_wide() { TextStyle::sans(14.0) } else { font::BODY });
    let mut events = incident.events();
    let capacity = (rect.height / MIN_LINE_HEIGHT) as usize;
    let mut widgets = diagram.widgets(None);
    // The beginning and the end say the most, so a long timeline loses the events before its last two.
    let end = events.len().saturating_sub(2);
    let start = if events.len() > capacity || incident.omitted > 0 {
        capacity.saturating_sub(3).min(end)
    } else {
        end
    };
    let omitted = incident.omitted + events.drain(start..end).count();
    if omitted > 0 {
        let text = fill!(strings::EVENTS_OMITTED, lang, count = omitted);
        widgets.text(rect.take_bottom(MIN_LINE_HEIGHT), &text, font::CAPTION.end(), ColorToken::InkSoft);
    }
    let pitch = (rect.height / events.len().max(1) as f64).min(44.0);
    let font = if pitch < 17.0 { font::BODY } else { font };
    let mut line = Style::stroke(ColorToken::Rule, 2.0);
    for (index, (at_us, event)) in events.iter().enumerate() {
        let mut row = rect.take_top(pitch);
        widgets.text(
            row.take_left(3.8 * f64::from(font.size)),
            &format_duration(*at_us),
            font.end(),
            ColorToken::InkSoft,
        );
        let dot = row.take_left(1.8 * f64::from(font.size)).center();
        match event {
            Event::Note(Note::Failed { .. }) => line = Style::stroke(ColorToken::Danger, 4.0),
            Event::Recovered => line = Style::stroke(ColorToken::Rule, 2.0),
            _ => {}
        }
        if index + 1 < events.len() {
            widgets.pen().line(dot, dot + Point::new(0.0, pitch), line);
        }
        let (text, tint) = describe(world, event, wording);
        widgets.pen().circle(dot, 5.0, Style::fill(tint.fill()).with_stroke(tint.stroke(), 2.0));
        widgets.text(row, &text, font, ColorToken::Ink);
    }
}

fn describe(world: World<'_>, event: &Event, wording: Wording<'_>) -> (String, Tint) {
    let lang = wording.lang;
    let name = |id| wording.value(&caller_name(world, id, lang));
    match *event {
        Event::Action(ref action) => {
            let subject = action.node().map(|id| name(id) + " ").unwrap_or_default();
            let is_repair = matches!(
                action,
                Action::Restart(_)
                    | Action::Resume(_)
                    | Action::Heal
                    | Action::HealPartition(_)
                    | Action::Restore
            );
            (subject + &describe_action(action, wording), if is_repair { TRAFFIC } else { Tint::Danger })
        }
        Event::Command(host, Command::Hang) | Event::Command(_, Command::Inject(host, HostFault::Hang)) => {
            (fill!(strings::HOST_HANGS, lang, host = name(host)), Tint::Danger)
        }
        Event::Command(_, Command::Inject(host, HostFault::Halt)) => {
            (fill!(strings::HOST_HALTS, wording, host), Tint::Danger)
        }
        Event::Command(_, Command::Inject(host, HostFault::Block(id))) => (
            format!("{} {}", wording.value(&host), fill!(strings::BLOCKS, lang, node = name(id))),
            Tint::Danger,
        ),
        Event::Command(id, command) => (
            fill!(strings::COMMAND_AT, lang, node = name(id), command = strings::command(&command, wording)),
            TRAFFIC,
        ),
        Event::Note(Note::Failed { .. }) => (strings::FIRST_FAILURE.get(lang).to_owned(), Tint::Danger),
        Event::Note(Note::Alerted { event }) => {
            (fill!(strings::ALERT_ABOUT, lang, event = strings::console_event(&event, wording)), Tint::Warn)
        }
        Event::Note(note) => (
            fill!(strings::MONITOR_DECIDES, wording; decision = strings::note(&note, wording)),
            Tint::Neutral,
        ),
        Event::Recovered => (strings::PURCHASES_RECOVER.get(lang).to_owned(), Tint::Ok),
        Event::Restored => (strings::CAPACITY_RESTORED.get(lang).to_owned(), Tint::Ok),
    }
}

/// Draws the nodes as they are now, with the hosts of each machine in one row.
fn draw_nodes(world: World<'_>, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let clients = rect.take_left(52.0);
    for (index, node) in world.clients().enumerate() {
        let cell = clients.row(index % 2, 2, 6.0).column(index / 2, 2, 2.0);
        diagram.captioned_disc(node.id, cell, &diagram.node_style(node.id, NodeShape::Disc));
    }
    let front = rect.take_left(0.3 * rect.width).inset(4.0, 0.0);
    let others = [(BALANCER_ID, front.row(0, 2, 6.0)), (MONITOR_ID, front.row(1, 2, 6.0))];
    let hosts = hosts()
        .enumerate()
        .map(|(index, id)| (id, rect.row(machine_of(id).into(), 2, 6.0).column(index % 3, 3, 3.0)));
    for (id, cell) in hosts.chain(others) {
        let mut style = NodeStyle { status: String::new(), ..diagram.node_style(id, NodeShape::Box) };
        // The timeline names hosts by id, so the id stays when the service's name does not fit.
        if cell.width < 100.0 && ![BALANCER_ID, MONITOR_ID].contains(&id) {
            style.name.clear();
        }
        diagram.node(id, cell, &style);
    }
}
