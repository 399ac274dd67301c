//! The view: a verdict above two timelines, with sliders for ε and the clocks. A large diagram also shows the
//! same exchange with commit wait toggled.

mod fields;
mod history;
mod replay;
mod timelines;

use faultscope_lab::prelude::*;
use faultscope_lab::schema::SettingKey;
use faultscope_protocol::clocks::commit_wait::{Message, POST_SERVER, Rule, Server};

use self::history::Exchange;
use self::timelines::Panel;
use super::model::CommitWaitModel;
use super::strings::{self, command, millis, setting, variant};
use super::{Node, World};
use crate::strings::evidence::external_consistency::{EARLIER, LATER};

/// The height from which a wide diagram has room for two panels, in pixels.
const COMPARISON_HEIGHT: f64 = 480.0;

impl LabView for CommitWaitModel {
    type History = Exchange;

    const FORMATTERS: Formatters<Server> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<Server> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["post", "comment", "replay"];
    const ANSWER_PARTS: &'static [&'static str] = &["outcome", "wait"];

    fn summary(&self, _: World<'_>, exchange: &Exchange, _: &Settings) -> Map<String, Value> {
        merge_fields([json!({
            "earliest_ms": exchange.post.map(|post| millis(post.interval.earliest_us)),
            "post_ms": exchange.post.map(|post| millis(post.timestamp_us)),
            "comment_ms": exchange.comment.map(|comment| millis(comment.timestamp_us)),
            "wait_ms": exchange.wait_us().map(millis),
        })])
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        timelines::server_name(node.id, lang)
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let remark = match node.machine() {
            Some(Server { is_waiting: true, .. }) => strings::WAITING.get(wording.lang).to_owned(),
            Some(&Server { timestamp_us: Some(us), .. }) => {
                fill!(strings::STAMP, wording.lang, stamp = millis(us))
            }
            _ => String::new(),
        };
        NodeAppearance { remark, ..NodeAppearance::default() }
    }

    fn draw(&self, world: World<'_>, exchange: &Exchange, diagram: &mut Diagram<'_>) {
        let mut area = diagram.area();
        if !diagram.settings().read(setting::AUTOMATIC) {
            let label = diagram.localize(command::POST.title);
            let post = Interaction::command(POST_SERVER, command::POST.name);
            let hotspot = diagram.require_running(POST_SERVER).map(|()| Hotspot::new(label, post));
            diagram.button(
                Some(POST_SERVER),
                area.take_bottom(34.0).centered(140.0, 30.0),
                label,
                true,
                hotspot,
            );
        }
        let live = Panel { exchange, is_replay: false };
        if !diagram.is_wide()
            || area.height < COMPARISON_HEIGHT
            || diagram.is_hidden("replay")
            || diagram.is_masked("replay")
        {
            return draw_panels(diagram, area.centered(area.width, 420.0), world, &[live]);
        }
        let replayed = replay::with_wait_toggled(world, exchange, diagram.now_us());
        let replay = Panel { exchange: &replayed, is_replay: true };
        let panels = if waits(diagram.settings()) { [replay, live] } else { [live, replay] };
        draw_panels(diagram, area.centered(area.width, 680.0), world, &panels);
        diagram.widgets(None).pen().line(
            area.at(0.0, 0.5),
            area.at(1.0, 0.5),
            Style::stroke(ColorToken::Rule, 1.0),
        );
    }

    fn message_style(&self, _: World<'_>, _: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        MessageStyle::labeled(strings::SEEN.get(wording.lang))
    }

    fn controls(&self, world: World<'_>, settings: &Settings) -> Vec<Control> {
        let slider = |id, setting: SettingKey<u64>, min_ms: u64| {
            Control::slider(id, setting.title, setting.key, (min_ms..=10).map(|ms| ms * 1_000))
        };
        vec![
            Control::switch(
                "commit-wait",
                strings::SWITCH,
                [
                    (strings::ON, Interaction::Variant(variant::COMMIT_WAIT.id), waits(settings)),
                    (strings::OFF, Interaction::Variant(variant::NO_COMMIT_WAIT.id), !waits(settings)),
                ],
            ),
            slider("uncertainty", setting::UNCERTAINTY_US, 1),
            slider("a-ahead", setting::A_AHEAD_US, 0),
            slider("b-behind", setting::B_BEHIND_US, 0),
            Control::heal(&world),
        ]
    }
}

fn waits(settings: &Settings) -> bool {
    settings.disabled_rule_mask().is_enabled(Rule::CommitWait as u8)
}

fn draw_panels(diagram: &mut Diagram<'_>, area: Rect, world: World<'_>, panels: &[Panel<'_>]) {
    let window = timelines::window(diagram, panels);
    for (index, &panel) in panels.iter().enumerate() {
        let mut rect = area.row(index, panels.len(), 12.0);
        draw_header(diagram, rect.take_top(if diagram.is_wide() { 44.0 } else { 60.0 }), panel);
        timelines::draw(diagram, rect, world, panel, window);
    }
}

fn draw_header(diagram: &mut Diagram<'_>, mut rect: Rect, panel: Panel<'_>) {
    let title = diagram.localize(if waits(diagram.settings()) != panel.is_replay {
        strings::WITH_WAIT
    } else {
        strings::WITHOUT_WAIT
    });
    let title_rect =
        if diagram.is_wide() { rect.take_left(210.0).take_top(24.0) } else { rect.take_top(22.0) };
    diagram.widgets(None).text(title_rect, title, TextStyle::sans(19.0), ColorToken::Ink);
    if panel.is_replay {
        let (below, text) =
            (Rect { y: title_rect.bottom(), height: 16.0, ..title_rect }, diagram.localize(strings::REPLAY));
        diagram.widgets(None).text(below, text, font::BODY, ColorToken::InkSoft);
    }
    let Some((text, is_ordered)) = verdict(diagram, panel) else { return };
    let (icon, color) =
        if is_ordered { (Icon::Tick, ColorToken::Ok) } else { (Icon::Cross, ColorToken::Danger) };
    let font = if diagram.is_wide() { font::TITLE } else { font::BODY.bold() };
    rect.take_top(4.0);
    diagram.part(if panel.is_replay { "replay" } else { "outcome" }, |diagram| {
        let mut widgets = diagram.widgets(None);
        widgets.badge(rect.take_left(24.0).at(0.0, 0.0) + Point::new(9.0, 9.0), icon, color);
        widgets.paragraph(rect, &text, font, color);
    });
}

/// Returns a sentence on the order of the timestamps, and whether that order is right. A violation by transactions
/// that are not shown takes precedence over a pair that is in order.
fn verdict(diagram: &Diagram<'_>, Panel { exchange, is_replay }: Panel<'_>) -> Option<(String, bool)> {
    let pair = exchange.post.zip(exchange.comment).filter(|_| !diagram.is_masked("outcome"));
    let shown = pair.map(|(post, comment)| {
        let (earlier, later) = (millis(post.timestamp_us), millis(comment.timestamp_us));
        let is_ordered = post.timestamp_us < comment.timestamp_us;
        let text = match (is_ordered, earlier == later) {
            (true, false) => strings::IN_ORDER,
            (true, true) => strings::JUST_IN_ORDER,
            (false, true) => strings::TIED,
            (false, false) => strings::OUT_OF_ORDER,
        };
        (fill!(text, diagram.lang(), earlier, later), is_ordered)
    });
    match (&shown, diagram.evidence(EARLIER).zip(diagram.evidence(LATER))) {
        (None | Some((_, true)), Some((earlier, later))) if !is_replay => {
            Some((fill!(strings::VIOLATED_EARLIER, diagram.lang(), earlier, later), false))
        }
        _ => shown,
    }
}
