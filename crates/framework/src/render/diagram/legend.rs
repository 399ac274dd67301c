//! The diagram's legend: a sample of each symbol with its meaning. Labs describe their own symbols in
//! [`crate::lab::Lab::legend`]; the common ones are described here.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Point, Rect, Scene, Style};
use faultscope_sim::Status;

use super::{messages, nodes};
use crate::lab::Lab;
use crate::lab::appearance::{Cell, Edge, LegendSymbol, NodeAppearance, NodePlacement, Side};
use crate::lab::i18n::{Lang, LocalizedText};
use crate::strings;

/// One entry of the legend.
#[derive(Clone, Debug, PartialEq)]
pub struct LegendEntry {
    /// A sample of the symbol as it appears in the diagram.
    pub scene: Scene,
    /// The symbol's meaning.
    pub description: &'static str,
}

/// The width and height of a sample, in pixels.
const SAMPLE_SIZE: (f64, f64) = (64.0, 44.0);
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

/// Builds a lab's legend.
pub fn legend(lab: &Lab, lang: Lang) -> Vec<LegendEntry> {
    let lab_symbols = lab.legend.iter().map(|(symbol, text)| (draw_lab_symbol(*symbol), text));
    let common = COMMON_SYMBOLS.iter().map(|(common, text)| (draw_common_symbol(*common), text));
    lab_symbols
        .chain(common)
        .map(|(scene, text)| LegendEntry { scene, description: text.get(lang) })
        .collect()
}

fn sample() -> (Scene, NodePlacement) {
    let (width, height) = SAMPLE_SIZE;
    let placement = NodePlacement {
        id: NodeId::server(1),
        center: Point::new(width / 2.0, height / 2.0),
        radius: 13.0,
        side: Side::Hidden,
    };
    (Scene::new(width, height, ""), placement)
}

fn draw_lab_symbol(symbol: LegendSymbol) -> Scene {
    let (mut scene, placement) = sample();
    let appearance = |edge: Edge| NodeAppearance { epoch: SAMPLE_EPOCH, edge, ..NodeAppearance::default() };
    let mut pen = scene.pen(Layer::Nodes, HitTarget::None);
    let mut disc =
        |appearance: &NodeAppearance| nodes::paint_disc(&mut pen, placement, Status::Up, appearance, false);
    match symbol {
        LegendSymbol::Epoch => {
            for (shift, epoch) in [(-14.0, SAMPLE_EPOCH), (14.0, SAMPLE_EPOCH + 1)] {
                let center = Point::new(placement.center.x + shift, placement.center.y);
                let placement = NodePlacement { center, radius: 11.0, ..placement };
                nodes::paint_disc(
                    &mut pen,
                    placement,
                    Status::Up,
                    &NodeAppearance { epoch, ..NodeAppearance::default() },
                    false,
                );
            }
        }
        LegendSymbol::Thick => disc(&appearance(Edge::Thick)),
        LegendSymbol::Tentative => disc(&appearance(Edge::Tentative)),
        LegendSymbol::Blocked => disc(&NodeAppearance { is_blocked: true, ..appearance(Edge::Tentative) }),
        LegendSymbol::Arc => {
            disc(&appearance(Edge::Plain));
            nodes::paint_arc(&mut pen, placement, 0.7, false);
        }
        LegendSymbol::Cell | LegendSymbol::TentativeCell | LegendSymbol::Bar => {
            for at in 0..3_u8 {
                let rect = Rect::new(11.0 + 14.0 * f64::from(at), placement.center.y - 8.0, 14.0, 16.0);
                let is_tentative =
                    symbol == LegendSymbol::TentativeCell || (symbol == LegendSymbol::Bar && at == 2);
                let epoch = if at == 0 { SAMPLE_EPOCH - 1 } else { SAMPLE_EPOCH };
                nodes::draw_cell(&mut pen, rect, &Cell { label: String::new(), epoch, is_tentative }, false);
            }
            if symbol == LegendSymbol::Bar {
                nodes::draw_commit_bar(&mut pen, Rect::new(39.0, placement.center.y - 12.0, 0.0, 24.0));
            }
        }
        LegendSymbol::Lock => {
            pen.glyph(
                Icon::Lock,
                placement.center,
                18.0,
                Style::fill(ColorToken::Ink).with_stroke(ColorToken::Ink, 1.2),
            );
        }
    }
    scene
}

fn draw_common_symbol(common: CommonSymbol) -> Scene {
    let (mut scene, placement) = sample();
    let mut pen = scene.pen(Layer::Nodes, HitTarget::None);
    let middle = placement.center;
    let (left, right) = (Point::new(6.0, middle.y), Point::new(58.0, middle.y));
    let color = ColorToken::Kind(1);
    let appearance = NodeAppearance { epoch: SAMPLE_EPOCH, ..NodeAppearance::default() };
    let badge_at = Point::new(middle.x + 12.0, middle.y - 10.0);
    match common {
        CommonSymbol::Message => {
            pen.line(left, right, Style::stroke(color, 1.5).faded(0.75));
            messages::draw_dot(&mut pen, Point::new(22.0, middle.y), 1, false, 1.0);
            messages::draw_dot(&mut pen, Point::new(43.0, middle.y), 1, true, 1.0);
        }
        CommonSymbol::Lost => {
            messages::draw_loss(&mut pen, (left, Point::new(40.0, middle.y)), color, 1.0, 1.0);
        }
        CommonSymbol::Partition => {
            let (top, bottom) = (Point::new(middle.x, 4.0), Point::new(middle.x, 40.0));
            pen.line(left, right, Style::stroke(ColorToken::Link, 1.0));
            pen.line(top, bottom, Style::stroke(ColorToken::Danger, 2.0).dashed(8.0, 6.0));
        }
        CommonSymbol::Down => nodes::paint_disc(&mut pen, placement, Status::Down, &appearance, false),
        CommonSymbol::Paused => {
            nodes::paint_disc(&mut pen, placement, Status::Paused, &appearance, false);
            nodes::paint_badge(&mut pen, badge_at, Icon::Frozen, ColorToken::InkSoft);
        }
        CommonSymbol::Disk => {
            nodes::paint_disc(&mut pen, placement, Status::Up, &appearance, false);
            nodes::paint_badge(&mut pen, badge_at, Icon::Cylinder, ColorToken::InkSoft);
        }
    }
    scene
}
