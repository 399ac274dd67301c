//! The home page's hero image: an excerpt of a real run as a space-time diagram, linked to that run.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, sort_by_key};
use faultscope_framework::lab::appearance::Edge;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::lab::units::format_thousands;
use faultscope_framework::run::session::Session;
use faultscope_labs::{LAB_SUMMARIES, catalogue};
use faultscope_sim::{SimState, Status, Step, StepKind};
use gloo::timers::future::TimeoutFuture;
use wasm_bindgen_futures::spawn_local;
use yew::prelude::*;

use crate::platform::{host, route};
use crate::strings;

/// The virtual time shown.
const SPAN_US: u64 = 360_000;
/// The virtual time shown before the first action.
const LEAD_IN_US: u64 = 90_000;
const MAX_LANES: usize = 7;
/// The limit on simulated steps.
const MAX_STEPS: u64 = 2_000;
/// The number of steps simulated between yields to the browser.
const BATCH_STEPS: u64 = 100;
/// The CSS class and width in pixels of the desktop and phone layouts.
const WIDTHS: [(&str, f64); 2] = [("wide", 736.0), ("narrow", 358.0)];
const LEFT_MARGIN: f64 = 32.0;
const LANE_SPACING: f64 = 28.0;

/// Properties of [`HeroDiagram`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct HeroDiagramProps {
    pub lang: Lang,
}

/// An excerpt of the first lab's preview run.
#[component]
pub(super) fn HeroDiagram(props: &HeroDiagramProps) -> Html {
    let excerpt = use_state(|| None);
    {
        let excerpt = excerpt.clone();
        use_effect_with((), move |()| {
            spawn_local(async move { excerpt.set(Excerpt::from_first_lab().await) });
        });
    }
    let Some(excerpt) = &*excerpt else { return html! { <div class="strip waiting" /> } };
    let lang = props.lang;
    let caption = strings::HERO_CAPTION.fill(
        lang,
        &[
            ("lab", excerpt.title.get(lang)),
            ("messages", &format_thousands(excerpt.messages.len() as u64)),
            ("time", &format!("{} ms", SPAN_US / 1_000)),
            ("lost", &format_thousands(excerpt.lost_count() as u64)),
        ],
    );
    html! {
        <a class="strip" href={route::fragment(&excerpt.spec)}>
            { for WIDTHS.iter().map(|(class, width)| render_svg(excerpt, class, *width, lang)) }
            <p>{ caption }</p>
        </a>
    }
}

/// A message between two lanes, and its outcome.
struct Message {
    from: usize,
    to: usize,
    sent_us: u64,
    end_us: Option<u64>,
    is_lost: bool,
    is_reply: bool,
    kind: u8,
}

/// An interval of a lane during which the node's style is constant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Segment {
    from_us: u64,
    style: LaneStyle,
}

/// The appearance of a lane segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LaneStyle {
    epoch: u64,
    is_thick: bool,
    is_tentative: bool,
    is_down: bool,
}

/// The lanes and messages of a time window of a run.
struct Excerpt {
    title: faultscope_framework::lab::i18n::LocalizedText,
    spec: String,
    from_us: u64,
    lanes: Vec<(NodeId, Vec<Segment>)>,
    messages: Vec<Message>,
}

impl Excerpt {
    /// Simulates the first lab's preview run in batches, yielding to the browser between them.
    async fn from_first_lab() -> Option<Self> {
        let lab = LAB_SUMMARIES.first()?;
        host::wait_for_idle().await;
        catalogue::load_lab(lab.id).await.ok()?;
        let mut session = faultscope_labs::open(lab.preview).ok()?;
        while Self::simulate_batch(&mut session) {
            TimeoutFuture::new(0).await;
        }
        Some(Self::from_session(&session))
    }

    /// Simulates one batch and returns whether more remain.
    fn simulate_batch(session: &mut Session) -> bool {
        let until_us = Self::start_us(session) + SPAN_US;
        session.play_ahead(until_us, BATCH_STEPS) == BATCH_STEPS && session.len() < MAX_STEPS
    }

    /// Returns a time shortly before the run's first action, or the cursor time if it has none.
    fn start_us(session: &Session) -> u64 {
        let first_action_us = session.run().actions().first().map(|pinned| pinned.time.at_us);
        first_action_us.map_or(session.now_us(), |at_us| at_us.saturating_sub(LEAD_IN_US))
    }

    /// Builds the excerpt from the steps simulated so far.
    fn from_session(session: &Session) -> Self {
        let from_us = Self::start_us(session);
        let ids = session.world().servers().map(|node| node.id).take(MAX_LANES);
        let mut excerpt = Self {
            title: session.lab().title,
            spec: session.spec_without_cursor().to_string(),
            from_us,
            lanes: ids.map(|id| (id, Vec::new())).collect(),
            messages: Vec::new(),
        };
        excerpt.collect(session);
        excerpt
    }

    fn lost_count(&self) -> usize {
        self.messages.iter().filter(|message| message.is_lost).count()
    }

    /// Replays the run up to the end of the window. Starts at step 1 because earlier messages may arrive
    /// inside it.
    fn collect(&mut self, session: &Session) {
        let mut in_flight: VecMap<u64, Message> = VecMap::new();
        let until_us = self.from_us + SPAN_US;
        session.run().replay(1, session.run().steps_until(until_us), |moment, step| {
            self.collect_messages(session, step, &mut in_flight);
            self.collect_segments(session, moment, step);
        });
        self.messages.extend(in_flight.into_values());
        let from_us = self.from_us;
        self.messages.retain(|message| message.sent_us >= from_us);
        sort_by_key(&mut self.messages, |message| message.sent_us);
    }

    fn lane_index(&self, id: NodeId) -> Option<usize> {
        self.lanes.iter().position(|(lane, _)| *lane == id)
    }

    fn collect_messages(&mut self, session: &Session, step: &Step, in_flight: &mut VecMap<u64, Message>) {
        if let Some(mut message) = step.message.and_then(|number| in_flight.remove(&number)) {
            message.end_us = Some(step.at_us);
            message.is_lost = step.kind == StepKind::Lost;
            self.messages.push(message);
        }
        for sent in &step.sent {
            let (Some(from), Some(to)) = (self.lane_index(sent.from), self.lane_index(sent.to)) else {
                continue;
            };
            let kind = session.lab().message_kind(sent.body.name()).map_or(0, |kind| kind.ink);
            let is_reply = sent.body.is_reply();
            in_flight.insert(
                sent.id,
                Message { from, to, sent_us: step.at_us, end_us: None, is_lost: false, is_reply, kind },
            );
        }
    }

    fn collect_segments(&mut self, session: &Session, moment: &SimState, step: &Step) {
        let Some(lane) = step.node.and_then(|id| self.lane_index(id)) else { return };
        let Some((id, segments)) = self.lanes.get_mut(lane) else { return };
        let Some(node) = moment.world.node(*id) else { return };
        let appearance = session.variant().appearance(&moment.world, node, Lang::En);
        let style = LaneStyle {
            epoch: appearance.epoch,
            is_thick: appearance.edge == Edge::Thick,
            is_tentative: appearance.edge == Edge::Tentative,
            is_down: node.status == Status::Down,
        };
        if segments.last().is_none_or(|segment| segment.style != style) {
            segments.push(Segment { from_us: step.at_us, style });
        }
    }
}

/// Maps times and lanes to coordinates for a given width.
#[derive(Clone, Copy)]
struct Scale {
    from_us: u64,
    width: f64,
}

impl Scale {
    fn x(self, at_us: u64) -> f64 {
        let fraction = (at_us as f64 - self.from_us as f64) / SPAN_US as f64;
        LEFT_MARGIN + fraction.clamp(0.0, 1.0) * (self.width - LEFT_MARGIN - 1.0)
    }

    fn y(lane: usize) -> f64 {
        14.0 + lane as f64 * LANE_SPACING
    }
}

fn render_svg(excerpt: &Excerpt, class: &'static str, width: f64, lang: Lang) -> Html {
    let scale = Scale { from_us: excerpt.from_us, width };
    let bottom = Scale::y(excerpt.lanes.len()) - 16.0;
    let view_box = format!("0 0 {width} {}", bottom + 20.0);
    html! {
        <svg key={class} class={classes!("lanes", class)} viewBox={view_box} role="img" aria-label={strings::HERO_LABEL.get(lang)}>
            { for excerpt.lanes.iter().enumerate().map(|(lane, (id, segments))| render_lane(lane, *id, segments, scale)) }
            { for excerpt.messages.iter().map(|message| render_message(message, scale)) }
            { render_ticks(scale, bottom) }
        </svg>
    }
}

/// Renders a lane: thick while its node leads, hatched while it is down, and tinted by epoch.
fn render_lane(lane: usize, id: NodeId, segments: &[Segment], scale: Scale) -> Html {
    let y = Scale::y(lane);
    let end_us = scale.from_us + SPAN_US;
    let segment = |(index, segment): (usize, &Segment)| {
        let until_us = segments.get(index + 1).map_or(end_us, |next| next.from_us);
        let (left, right) = (scale.x(segment.from_us), scale.x(until_us));
        if until_us <= scale.from_us || right - left < 0.5 {
            return html! {};
        }
        let LaneStyle { epoch, is_thick, is_tentative, is_down } = segment.style;
        let height = if is_thick || is_down { 7.0 } else { 3.0 };
        let tint =
            if epoch == 0 { "epoch-none".to_owned() } else { format!("epoch-{}", (epoch - 1) % 8 + 1) };
        let class = classes!("band", tint, is_down.then_some("down"), is_tentative.then_some("tentative"));
        html! {
            <rect {class} x={px(left)} y={px(y - height / 2.0)} width={px(right - left)} height={px(height)} />
        }
    };
    html! {
        <g>
            <text class="name" x="0" y={px(y + 4.0)}>{ id.to_string() }</text>
            { for segments.iter().enumerate().map(segment) }
        </g>
    }
}

/// Renders a message as a line between lanes, dashed for a reply and ending in a cross if lost.
fn render_message(message: &Message, scale: Scale) -> Html {
    let (x1, y1) = (scale.x(message.sent_us), Scale::y(message.from));
    let until_us = scale.from_us + SPAN_US;
    let end_us = message.end_us.unwrap_or(until_us).min(until_us);
    let (x2, mut y2) = (scale.x(end_us), Scale::y(message.to));
    if message.is_lost {
        // A lost message ends halfway.
        y2 = f64::midpoint(y1, y2);
    }
    let is_cut_short = message.end_us.is_none_or(|end_us| end_us > until_us);
    let class = classes!(
        "msg",
        format!("kind-{}", message.kind),
        message.is_reply.then_some("reply"),
        message.is_lost.then_some("gone"),
    );
    if is_cut_short {
        return html! {};
    }
    html! {
        <g {class}>
            <line x1={px(x1)} y1={px(y1)} x2={px(x2)} y2={px(y2)} />
            if message.is_lost { { render_cross(x2, y2) } } else { { render_arrowhead(x1, y1, x2, y2) } }
        </g>
    }
}

fn render_cross(x: f64, y: f64) -> Html {
    let path = format!("M{x0:.1} {y0:.1}l6 6m0-6l-6 6", x0 = x - 3.0, y0 = y - 3.0);
    html! { <path class="cross" d={path} /> }
}

/// Renders an arrowhead 7 px long and 5.6 px wide.
fn render_arrowhead(x1: f64, y1: f64, x2: f64, y2: f64) -> Html {
    let length = (x2 - x1).hypot(y2 - y1).max(1.0);
    let (dx, dy) = ((x2 - x1) / length, (y2 - y1) / length);
    let (bx, by) = (x2 - dx * 7.0, y2 - dy * 7.0);
    let (wx, wy) = (-dy * 2.8, dx * 2.8);
    let path = format!("M{x2:.1} {y2:.1}L{:.1} {:.1}L{:.1} {:.1}z", bx + wx, by + wy, bx - wx, by - wy);
    html! { <path class="head" d={path} /> }
}

/// Renders a labelled tick every 100 ms.
fn render_ticks(scale: Scale, y: f64) -> Html {
    let first = scale.from_us.div_ceil(100_000);
    let last = (scale.from_us + SPAN_US) / 100_000;
    let tick = |tick_index: u64| {
        let x = scale.x(tick_index * 100_000);
        let unit = if tick_index == first { " ms" } else { "" };
        html! {
            <g class="tick">
                <line x1={px(x)} y1={px(y)} x2={px(x)} y2={px(y + 4.0)} />
                <text x={px(x)} y={px(y + 16.0)}>{ format!("{}{unit}", format_thousands(tick_index * 100)) }</text>
            </g>
        }
    };
    // A label at the very edge would be clipped.
    (first..=last)
        .filter(|&tick_index| (20.0..scale.width - 20.0).contains(&scale.x(tick_index * 100_000)))
        .map(tick)
        .collect()
}

fn px(length: f64) -> String {
    format!("{length:.1}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn excerpt_comes_from_real_run() {
        let mut session = faultscope_labs::open(LAB_SUMMARIES[0].preview).unwrap();
        while Excerpt::simulate_batch(&mut session) {}
        let excerpt = Excerpt::from_session(&session);
        assert!(!excerpt.messages.is_empty() && !excerpt.lanes.is_empty());
        let until_us = excerpt.from_us + SPAN_US;
        assert!(
            excerpt.messages.iter().all(|message| (excerpt.from_us..=until_us).contains(&message.sent_us))
        );
        assert!(faultscope_labs::open(&excerpt.spec).is_ok(), "{}", excerpt.spec);
    }

    #[test]
    fn scale_clamps_to_drawing() {
        let scale = Scale { from_us: 1_000, width: 358.0 };
        assert_eq!(scale.x(0), LEFT_MARGIN);
        assert_eq!(scale.x(1_000), LEFT_MARGIN);
        assert_eq!(scale.x(u64::MAX), 357.0);
    }
}
