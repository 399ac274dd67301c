//! The diagram's legend: a sample of each symbol with its meaning. Labs describe their own symbols in
//! [`faultscope_lab::Lab::legend`]; the common ones are described here.

use faultscope_lab::appearance::{LegendSymbol, Outline};
use faultscope_lab::diagram::{
    Chip, ChipState, HashRingArc, Lanes, NodeStyle, Seats, StripWindow, Tint, Vote, VoteState, WidgetPainter,
    draw_badge, draw_disc, draw_timer_arc, solid,
};
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_lab::schema::Settings;
use faultscope_lab::{Lab, Variant};
use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Pen, Point, Rect, Scene};
use faultscope_sim::Status;

use super::tokens::Look;
use super::{messages, partitions};
use crate::strings;

/// One entry of the legend.
#[derive(Clone, Debug, PartialEq)]
pub struct LegendEntry {
    /// A sample of the symbol as it appears in the diagram.
    pub scene: Scene,
    /// The symbol's meaning.
    pub description: String,
}

/// The width and height of a sample, in pixels.
const SAMPLE_WIDTH: f64 = 64.0;
const SAMPLE_HEIGHT: f64 = 44.0;
/// The epoch that tints the samples.
const SAMPLE_EPOCH: u64 = 2;

/// The symbols that mean the same in every lab.
const COMMON_SYMBOLS: [(CommonSymbol, LocalizedText); 6] = [
    (CommonSymbol::Message, strings::LEGEND_MESSAGE),
    (CommonSymbol::Lost, strings::LEGEND_LOST),
    (CommonSymbol::Partition, strings::LEGEND_PARTITION),
    (CommonSymbol::Down, strings::LEGEND_CRASHED),
    (CommonSymbol::Paused, strings::LEGEND_PAUSED),
    (CommonSymbol::Disk, strings::LEGEND_DISK),
];

#[derive(Clone, Copy)]
enum CommonSymbol {
    Message,
    Lost,
    Partition,
    Down,
    Paused,
    Disk,
}

/// Builds the legend of one of a lab's variants.
pub fn legend(lab: &Lab, variant: &dyn Variant, settings: &Settings, lang: Lang) -> Vec<LegendEntry> {
    let drawn = lab.legend.iter().filter(|(symbol, _)| variant.draws_symbol(*symbol, settings));
    let lab_symbols = drawn.map(|&(symbol, text)| {
        (draw_lab_symbol(symbol), variant.legend_text(symbol, settings).unwrap_or(text))
    });
    let common = COMMON_SYMBOLS.iter().map(|(common, text)| (draw_common_symbol(*common), *text));
    lab_symbols
        .chain(common)
        .map(|(scene, text)| LegendEntry { scene, description: text.get(lang).to_owned() })
        .collect()
}

fn draw_lab_symbol(symbol: LegendSymbol) -> Scene {
    let mut scene = Scene::new(SAMPLE_WIDTH, SAMPLE_HEIGHT, "");
    let mut occupied = Vec::new();
    let area = scene.viewport().inset(4.0, 4.0);
    let tint = Tint::Epoch(SAMPLE_EPOCH);
    let center = area.center();
    let row = area.centered(area.width, 16.0);
    let mut widgets = WidgetPainter::new(&mut scene, &mut occupied, None);
    let mut disc = |center: Point, tint: Tint, outline: Outline| {
        draw_disc(
            &mut widgets.pen(),
            center,
            12.0,
            Status::Up,
            &NodeStyle { tint, outline, ..NodeStyle::default() },
        );
    };
    let window = StripWindow { first: 0, slots: 3 };
    let cell = |state| Some(Chip::new("", Tint::owner(0)).with_state(state));
    match symbol {
        LegendSymbol::Epoch => {
            disc(area.at(0.25, 0.5), tint, Outline::Plain);
            disc(area.at(0.75, 0.5), Tint::Epoch(SAMPLE_EPOCH + 1), Outline::Plain);
        }
        LegendSymbol::Thick => disc(center, Tint::Neutral, Outline::Thick),
        LegendSymbol::Tentative => disc(center, Tint::Neutral, Outline::Tentative),
        LegendSymbol::Blocked => disc(center, Tint::Warn, Outline::Plain),
        LegendSymbol::Arc => {
            disc(center, tint, Outline::Plain);
            draw_timer_arc(&mut widgets.pen(), center, 17.0, 0.7, tint, false);
        }
        LegendSymbol::Owner => {
            widgets.strip(row, window, &|index| Some(Chip::new("", Tint::owner(index as usize))));
        }
        LegendSymbol::Cell => widgets.strip(row, window, &|_| cell(ChipState::Stored)),
        LegendSymbol::TentativeCell => widgets.strip(row, window, &|_| cell(ChipState::Pending)),
        LegendSymbol::LostCell => {
            widgets.chip(row.inset(14.0, 0.0), &Chip::default().with_state(ChipState::Lost));
        }
        LegendSymbol::Bar => {
            widgets.strip(row, window, &|index| {
                cell(if index < 2 { ChipState::Stored } else { ChipState::Pending })
            });
            widgets.marker(row, window.edge_x(row, 2), ColorToken::Ink);
        }
        LegendSymbol::Cursor => {
            widgets.strip(row, window, &|_| cell(ChipState::Stored));
            widgets.cursor(Rect { y: row.bottom(), height: 13.0, ..row }, center.x, "", Tint::Neutral, false);
        }
        LegendSymbol::Tally => {
            let vote = |state| Vote { label: String::new(), state, tint };
            widgets.tally(row, &[VoteState::Yes, VoteState::Missing, VoteState::Missing].map(vote), 2);
        }
        LegendSymbol::Crown => {
            widgets.pen().circle(area.at(0.5, 0.65), 12.0, solid(tint));
            widgets.crown(area.at(0.5, 0.65), 13.0, tint);
        }
        LegendSymbol::Seats => {
            let seats = Seats::in_row(area, 3, 0.5);
            widgets.majority(&seats, 0..2, tint, false);
            for (index, state) in
                [VoteState::Yes, VoteState::Missing, VoteState::Missing].into_iter().enumerate()
            {
                widgets.seat(&seats, index, &Vote { label: String::new(), state, tint }, false);
            }
        }
        LegendSymbol::Gauge => widgets.bar(row.inset(0.0, 3.0), 0.6, 0.0, Tint::owner(0)),
        LegendSymbol::Coins => widgets.coins(area.inflated(3.0).centered(24.0, 42.0), 3, 2, 5),
        LegendSymbol::Pulse => {
            widgets.pulses(&Lanes::rows(row, 1).showing(0, 4), row, 4, &[1, 2], Tint::owner(0));
        }
        LegendSymbol::HashRing => {
            let arc = |index| HashRingArc {
                start: index as f64 / 3.0,
                sweep: 1.0 / 3.0,
                tint: Tint::owner(index),
                is_pending: false,
            };
            widgets.hash_ring(center, 15.0, 5.0, &[0, 1, 2].map(arc));
        }
        LegendSymbol::Zone => {
            widgets.zone(area, "", Tint::owner(1));
        }
        LegendSymbol::Lock => widgets.icon(area.inset(8.0, 8.0), Icon::Lock, ColorToken::Ink),
        LegendSymbol::Key => widgets.icon(area.inset(4.0, 4.0), Icon::Key, ColorToken::Ink),
    }
    scene
}

fn draw_common_symbol(common: CommonSymbol) -> Scene {
    let mut scene = Scene::new(SAMPLE_WIDTH, SAMPLE_HEIGHT, "");
    let area = scene.viewport().inset(6.0, 4.0);
    let pen = &mut scene.pen(Layer::Nodes, HitTarget::None);
    match common {
        CommonSymbol::Message => draw_request_and_reply(pen, area),
        CommonSymbol::Lost => {
            let tail = Look { tint: Tint::Neutral, is_reply: false }.tail();
            pen.polyline(&[area.at(0.0, 0.5), area.at(0.65, 0.38), area.at(0.65, 0.62)], true, tail);
            messages::paint_cross(pen, area.at(0.65, 0.5), 1.0);
        }
        CommonSymbol::Partition => {
            let top = area.at(0.6, 0.0);
            let bottom = area.at(0.4, 1.0);
            pen.polyline(&[area.at(0.0, 0.0), top, bottom, area.at(0.0, 1.0)], true, partitions::wash());
            pen.line(top, bottom, partitions::stroke());
        }
        CommonSymbol::Down => draw_badged_node(pen, area, Status::Down, Icon::Cross, ColorToken::Danger),
        CommonSymbol::Paused => draw_badged_node(pen, area, Status::Paused, Icon::Frozen, ColorToken::Warn),
        CommonSymbol::Disk => draw_badged_node(pen, area, Status::Up, Icon::Cylinder, ColorToken::InkSoft),
    }
    scene
}

/// Draws a request that travels to the right, and below it a reply that travels to the left.
fn draw_request_and_reply(pen: &mut Pen<'_>, area: Rect) {
    for (index, is_reply) in [false, true].into_iter().enumerate() {
        let row = area.row(index, 2, 4.0).inset(6.0, 4.0);
        let look = Look { tint: Tint::Neutral, is_reply };
        let head = if is_reply { 0.0 } else { 1.0 };
        pen.polyline(&[row.at(1.0 - head, 0.5), row.at(head, 0.0), row.at(head, 1.0)], true, look.tail());
        pen.circle(row.at(head, 0.5), 6.0, look.body(look.color()));
    }
}

fn draw_badged_node(pen: &mut Pen<'_>, area: Rect, status: Status, icon: Icon, color: ColorToken) {
    let center = area.center();
    draw_disc(pen, center, 13.0, status, &NodeStyle::default());
    draw_badge(pen, center.polar(15.0, 0.125), icon, color);
}
