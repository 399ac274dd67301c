//! Property tests over random scenes.

use std::cell::RefCell;

use faultscope_scene::{
    ColorToken, HitTarget, Layer, Point, Rect, Scene, Shape, Style, SvgOptions, TextStyle, Theme, overlaps,
    svg,
};
use faultscope_testing::proptest_config;
use proptest::prelude::{Just, Strategy, any};
use proptest::proptest;
use roxmltree::Document;

use crate::strategies::{points, scenes, strings};

/// Checks `property` on random scenes, each with a value from `inputs`. It is `FnMut` so that it can count the
/// cases covered.
fn for_each_scene<S: Strategy>(inputs: S, property: impl FnMut(&Scene, S::Value)) {
    let property = RefCell::new(property);
    proptest!(proptest_config(1_200), |(scene in scenes(), input in inputs)| property.borrow_mut()(&scene, input));
}

#[test]
fn svg_is_well_formed_and_deterministic() {
    let mut hit_targets = 0;
    for_each_scene((strings(), any::<bool>()), |scene, (id, use_css_variables)| {
        let options = SvgOptions { use_css_variables, id_prefix: &id, ..SvgOptions::default() };
        let text = svg(scene, Theme::Dark, &options);
        let document = Document::parse(&text).unwrap_or_else(|error| panic!("{error}\n{text}"));
        // At most three elements for the root, title and background, three for the hatch pattern, and two per
        // mark.
        let visible = scene.marks().filter(|mark| mark.style.is_visible()).count();
        assert!(document.descendants().filter(roxmltree::Node::is_element).count() <= 3 + 3 + 2 * visible);
        assert_eq!(text, svg(&scene.clone(), Theme::Dark, &options));
        hit_targets += document.descendants().filter(|node| node.has_attribute("data-subject")).count();
    });
    assert!(hit_targets > 1000, "too few marks were drawn to prove anything: {hit_targets}");
}

/// A mark is never closer to a point than its bounding box is.
#[test]
fn distance_and_bounds_agree() {
    for_each_scene(points(), |scene, point| {
        for mark in scene.marks() {
            let bounds = mark.bounds();
            let nearest = Point::new(
                point.x.clamp(bounds.x, bounds.right().max(bounds.x)),
                point.y.clamp(bounds.y, bounds.bottom().max(bounds.y)),
            );
            let to_box = point.distance(nearest);
            let found = mark.distance(point);
            assert!(found >= to_box - 1e-6, "{mark:?} at {point:?}: {found} < {to_box}");
        }
    });
}

#[test]
fn hit_test_respects_tolerance() {
    let (mut hits, mut misses) = (0, 0);
    for_each_scene((points(), 0.0..30.0), |scene, (point, tolerance)| {
        let near = |mark: &&faultscope_scene::Mark| {
            mark.hit_target != HitTarget::None && mark.distance(point) <= tolerance
        };
        match scene.hit_test(point, tolerance) {
            Some(hit_target) => {
                hits += 1;
                let beats_links =
                    |hit_target| !matches!(hit_target, HitTarget::Link(..) | HitTarget::Partition(_));
                assert!(scene.marks().filter(near).any(|mark| mark.hit_target == hit_target));
                if matches!(hit_target, HitTarget::Link(..)) {
                    assert!(!scene.marks().filter(near).any(|mark| beats_links(mark.hit_target)));
                }
            }
            None => {
                misses += 1;
                assert_eq!(scene.marks().find(near), None);
            }
        }
    });
    assert!(hits > 50 && misses > 5, "both must be tried: {hits} hits, {misses} misses");
}

#[test]
fn overlap_sweep_matches_brute_force() {
    let mut pairs = 0;
    for_each_scene(Just(()), |scene, ()| {
        let texts: Vec<_> = scene
            .marks()
            .filter(|mark| mark.style.is_visible())
            .filter_map(|mark| if let Shape::Text(text) = &mark.shape { Some(text) } else { None })
            .filter(|text| !text.content.trim().is_empty())
            .collect();
        let mut expected = Vec::new();
        for (index, one) in texts.iter().enumerate() {
            for other in &texts[index + 1..] {
                if one.bounds().inflated(-0.25).intersects(other.bounds().inflated(-0.25)) {
                    expected.push((one.content.to_string(), other.content.to_string()));
                }
            }
        }
        assert_eq!(overlaps(scene), expected);
        pairs += expected.len();
    });
    assert!(pairs > 20, "too few texts overlapped to prove anything: {pairs}");
}

/// Non-finite, huge and negative values may draw anything, but must not corrupt the document.
#[test]
fn invalid_numbers_produce_valid_svg() {
    for value in [f64::NAN, f64::INFINITY, f64::NEG_INFINITY, 1e300, -1.0] {
        let mut scene = Scene::new(value, value, "senseless");
        let at = Point::new(value, value);
        let style = Style::fill(ColorToken::Ink).with_stroke(ColorToken::Ink, value as f32).hatched();
        scene
            .pen(Layer::Nodes, HitTarget::Node(1))
            .circle(at, value, style)
            .diamond(at, value, style)
            .arc(at, value, value, value, style)
            .arc(Point::default(), 1.0, value, 0.3, style)
            .rect(Rect::new(value, 0.0, value, value), value, style)
            .line(at, Point::default(), style)
            .arrowhead(at, Point::default(), value as f32, 1.0, style)
            .text(at, "x", TextStyle::sans(value as f32), style);
        let text = svg(&scene, Theme::Light, &SvgOptions::default());
        assert!(!text.contains("NaN") && !text.contains("inf"), "{text}");
        Document::parse(&text).unwrap_or_else(|error| panic!("{value}: {error}\n{text}"));
        let found = scene.hit_test(Point::default(), 22.0);
        assert!(found.is_none() || found == Some(HitTarget::Node(1)));
    }
}
