//! Proptest strategies for random scenes.

use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Point, Rect, Scene, Segment, Style, TextStyle};
use proptest::collection::vec;
use proptest::prelude::{Just, Strategy, any};
use proptest::sample::select;
use proptest::{bool, option, prop_oneof};

/// Generates points in and around a scene.
pub(crate) fn points() -> impl Strategy<Value = Point> {
    (-50.0..450.0, -50.0..350.0).prop_map(|(x, y)| Point::new(x, y))
}

/// Generates up to eleven characters, including some that need escaping.
pub(crate) fn strings() -> impl Strategy<Value = String> {
    const ALPHABET: &[char] =
        &['a', 'T', '3', ' ', '<', '>', '&', '"', '\'', '\0', '\u{1b}', '\n', '追', '\u{ffff}', '😀', ']'];
    vec(select(ALPHABET), 0..12).prop_map(String::from_iter)
}

fn colors(probability: f64) -> impl Strategy<Value = Option<ColorToken>> {
    let tokens = prop_oneof![
        any::<u8>().prop_map(ColorToken::Kind),
        (0..20_u64).prop_map(ColorToken::Epoch),
        (0..20_u64).prop_map(ColorToken::EpochInk),
        Just(ColorToken::Wash),
        Just(ColorToken::Sheet)
    ];
    option::weighted(probability, tokens)
}

fn styles() -> impl Strategy<Value = Style> {
    let paint = (colors(0.5), colors(0.5), colors(0.25), 0.0..1.2_f32, bool::weighted(0.17));
    let line = (0.0..6.0_f32, option::weighted(0.33, Just((7.0, 5.0))), bool::weighted(0.33));
    (paint, line).prop_map(|(paint, line)| {
        let mut style = Style::default();
        (style.fill, style.stroke, style.halo, style.opacity, style.hatch) = paint;
        (style.width, style.dash, style.round) = line;
        style
    })
}

fn hit_targets() -> impl Strategy<Value = HitTarget> {
    prop_oneof![
        Just(HitTarget::None),
        (0..9_u16).prop_map(HitTarget::Node),
        (0..90_u64).prop_map(HitTarget::Message),
        (0..9_u16, 0..9_u16).prop_map(|(from, to)| HitTarget::Link(from, to)),
        (0..3_u32).prop_map(HitTarget::Partition),
        (0..9_u16, 0..9_u16).prop_map(|(node, part)| HitTarget::Part { node, part }),
        (0..99_u32).prop_map(HitTarget::Key)
    ]
}

/// Generates 400×300 scenes with 40 marks on average.
pub(crate) fn scenes() -> impl Strategy<Value = Scene> {
    let geometry = (points(), points(), points(), 0.0..60.0_f64, -2.0..2.0_f64, -0.2..1.2_f64);
    let marks = (select(Layer::ALL.to_vec()), hit_targets(), styles(), strings(), 0..9, geometry);
    (strings(), vec(marks, 0..=80)).prop_map(|(label, marks)| {
        let mut scene = Scene::new(400.0, 300.0, label);
        for (layer, hit_target, style, content, shape, (at, to, other, size, turn, sweep)) in marks {
            let mut pen = scene.pen(layer, hit_target);
            match shape {
                0 => pen.circle(at, size, style),
                1 => pen.diamond(at, size, style),
                2 => pen.arc(at, size, turn, sweep, style),
                3 => pen.rect(Rect::from_corners(at, to), turn, style),
                4 => pen.line(at, to, style),
                5 => pen.arrowhead(at, to, 10.0, 8.0, style),
                6 => pen.path(
                    vec![Segment::Move(at), Segment::Line(to), Segment::Cubic(to, other, at), Segment::Close],
                    style,
                ),
                7 => pen.text(at, content, TextStyle::sans(12.0).middle(), style),
                _ => pen.glyph(Icon::ALL[(size as usize) % Icon::ALL.len()], at, size, style),
            };
        }
        scene
    })
}
