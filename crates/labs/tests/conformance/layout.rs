//! Layout tests: no text overlaps, nothing is clipped, and every node has a visible hit target.

use std::collections::BTreeMap;

use faultscope_framework::lab::Lab;
use faultscope_framework::lab::appearance::{RenderOptions, ScreenClass};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::session::Session;
use faultscope_scene::{HitTarget, Layer, Point, Scene, Shape, out_of_view, overlaps};
use faultscope_sim::{KeyedRandom, NodePosition};
use faultscope_testing::by_tier;

use super::harness::{Check, per_lab};
use super::{trial, variants};

pub(super) const CHECKS: &[Check] = &[
    per_lab!(diagrams_are_legible),
    per_lab!(diagrams_with_dragged_nodes_are_legible),
    per_lab!(node_positions_survive_links_and_undo),
];

const UNTIL_US: u64 = 4_000_000;

/// Diagram sizes from a desktop down to a 360 × 640 phone, a phone in landscape and a 300-pixel embed.
const VIEWPORTS: [(ScreenClass, f64, f64); 9] = [
    (ScreenClass::Desktop, 760.0, 520.0),
    (ScreenClass::Tablet, 656.0, 440.0),
    (ScreenClass::Tablet, 570.0, 443.0),
    (ScreenClass::Phone, 464.0, 505.0),
    (ScreenClass::Phone, 390.0, 344.0),
    (ScreenClass::Phone, 493.0, 293.0),
    (ScreenClass::Phone, 360.0, 262.0),
    (ScreenClass::Phone, 298.0, 282.0),
    (ScreenClass::Miniature, 304.0, 152.0),
];

fn diagrams_are_legible(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    for variant in variants(lab) {
        let spec = trial(lab, variant, 3, UNTIL_US).spec();
        let mut session =
            faultscope_labs::open_spec(&spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        session.play_ahead(UNTIL_US, 100_000);
        let last = session.len();
        let intervals = by_tier(5, 60, 60);
        for sample in 0..=intervals {
            session.seek_step(last * sample / intervals);
            let next_us = session.run().index().get(session.step() as usize).map(|entry| entry.at_us);
            let now_us = session.now_us();
            // Render both at the step and halfway to the next.
            let between_us = next_us.map_or(now_us, |next_us| now_us + next_us.saturating_sub(now_us) / 2);
            for (now_us, is_paused) in [(now_us, true), (between_us, false)] {
                for (frame, problem) in layout_problems(&session, now_us, is_paused) {
                    // Report each kind of problem once, ignoring coordinates and epochs.
                    let kind: String = problem.chars().filter(|ch| !ch.is_ascii_digit()).collect();
                    let key = format!("{} {frame}: {kind}", lab.id);
                    let location = format!("at {now_us} µs of {spec};t{}", session.step());
                    problems.entry(key).or_insert_with(|| format!("{problem}, {location}"));
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Renders the current state in every viewport and language, and returns `(viewport, problem)` pairs.
pub(crate) fn layout_problems(session: &Session, now_us: u64, is_paused: bool) -> Vec<(String, String)> {
    let mut problems = Vec::new();
    for (class, width, height) in VIEWPORTS {
        for lang in Lang::ALL {
            let frame =
                RenderOptions { width, height, class, lang, now_us, is_paused, ..RenderOptions::default() };
            let scene = render(session.lab(), session.variant(), session.world(), &frame);
            let problem =
                find_layout_problem(session, &frame, &scene).or_else(|| find_crossing_rings(&scene));
            problems.extend(problem.map(|problem| (format!("{class:?} {width} {}", lang.code()), problem)));
        }
    }
    problems
}

/// The number of random manual layouts tried at each point.
const LAYOUTS: u64 = 6;

/// Includes nodes dragged onto each other or out of view.
fn diagrams_with_dragged_nodes_are_legible(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    let mut rendered = 0;
    for variant in variants(lab) {
        let spec = trial(lab, variant, 5, UNTIL_US).spec();
        let mut session =
            faultscope_labs::open_spec(&spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        session.play_ahead(UNTIL_US, 100_000);
        for sample in by_tier(6, 1, 1)..=6 {
            session.seek_step(session.len() * sample / 6);
            for layout in 0..LAYOUTS {
                let dragged = random_positions(&session, sample * LAYOUTS + layout);
                for (class, width, height) in
                    VIEWPORTS.into_iter().filter(|(class, ..)| *class != ScreenClass::Miniature)
                {
                    let frame = RenderOptions {
                        width,
                        height,
                        class,
                        lang: Lang::ALL[(layout % 2) as usize],
                        now_us: session.now_us(),
                        is_paused: true,
                        dragged: dragged.clone(),
                        ..RenderOptions::default()
                    };
                    rendered += 1;
                    let scene = render(session.lab(), session.variant(), session.world(), &frame);
                    if let Some(problem) = find_layout_problem(&session, &frame, &scene)
                        .or_else(|| find_overlapping_discs(&scene))
                    {
                        let key = format!("{} {class:?} {width}", lab.id);
                        problems
                            .entry(key)
                            .or_insert_with(|| format!("{problem}, {spec};t{} {dragged:?}", session.step()));
                    }
                }
            }
        }
    }
    assert!(rendered > by_tier(90, 500, 500), "{rendered}");
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Node positions are stored in the link and take part in undo.
fn node_positions_survive_links_and_undo(lab: &'static Lab) {
    let mut session =
        faultscope_labs::open(lab.miniature).unwrap_or_else(|error| panic!("{}: {error:?}", lab.id));
    let first = session.world().nodes().map(|node| node.id).next().expect("the run should have a node");
    let original = session.spec();
    session.set_node_positions(vec![(first, 100, 200)], false);
    session.set_node_positions(vec![(first, 300, 400)], false);
    session.set_node_positions(vec![(first, 300, 420)], true);
    session.set_node_positions(vec![(first, 300, 420)], false);
    let link = session.link();
    let opened = faultscope_labs::open(&link).unwrap_or_else(|error| panic!("{link}: {error:?}"));
    assert_eq!(opened.node_positions(), [(first, 300, 420)], "{link}");
    assert_eq!(opened.spec(), session.spec(), "{link}");
    assert!(
        session.undo() && session.node_positions() == [(first, 100, 200)],
        "a continued drag should be one undo step"
    );
    assert!(session.undo() && session.node_positions().is_empty() && !session.can_undo());
    assert_eq!(session.spec(), original);
    assert!(session.redo() && session.redo() && session.node_positions() == [(first, 300, 420)]);
}

/// Returns random positions for some or all nodes.
fn random_positions(session: &Session, layout: u64) -> Vec<NodePosition> {
    let nodes = session.world().nodes().map(|node| node.id);
    let random = |purpose: &str, node: u16| {
        KeyedRandom::new(7, purpose, u64::from(node), layout).in_range(&(0..1001)) as u16
    };
    let chosen = nodes.filter(|node| layout.is_multiple_of(3) || random("whether", node.code()) < 400);
    chosen.map(|node| (node, random("x", node.code()), random("y", node.code()))).collect()
}

/// Describes the first pair of nodes whose discs overlap, if any.
fn find_overlapping_discs(scene: &Scene) -> Option<String> {
    let mut discs: BTreeMap<u16, (Point, f64)> = BTreeMap::new();
    for mark in scene.layer(Layer::Nodes) {
        if let (HitTarget::Node(code), Shape::Circle { center, radius }) = (mark.hit_target, &mark.shape) {
            // The disc is the smallest circle; larger ones are rings.
            let disc = discs.entry(code).or_insert((*center, *radius));
            disc.1 = disc.1.min(*radius);
        }
    }
    let pairs = discs.iter().flat_map(|one| discs.iter().map(move |other| (one, other)));
    let mut near = pairs.filter(|((one, (at, radius)), (other, (other_center, other_radius)))| {
        one < other && at.distance(*other_center) < radius + other_radius
    });
    near.next().map(|((one, _), (other, _))| format!("node {one} overlaps node {other}"))
}

/// Describes the first pair of nodes whose rings or arcs intersect, if any.
fn find_crossing_rings(scene: &Scene) -> Option<String> {
    let mut rings: BTreeMap<u16, (Point, f64)> = BTreeMap::new();
    for mark in scene.layer(Layer::Nodes) {
        let (Shape::Circle { center, radius } | Shape::Arc { center, radius, .. }) = &mark.shape else {
            continue;
        };
        if let HitTarget::Node(code) = mark.hit_target {
            let ring = rings.entry(code).or_insert((*center, *radius));
            // An off-centre circle is a badge.
            if ring.0.distance(*center) < 1.0 {
                ring.1 = ring.1.max(*radius);
            }
        }
    }
    let pairs = rings.iter().flat_map(|one| rings.iter().map(move |other| (one, other)));
    let mut crossed = pairs.filter(|((one, (at, radius)), (other, (other_center, other_radius)))| {
        one < other && at.distance(*other_center) < radius + other_radius
    });
    crossed.next().map(|((one, _), (other, _))| format!("the rings of {one} and {other} cross"))
}

/// Returns whether the viewport is so short that labels may be omitted.
fn is_short_viewport(frame: &RenderOptions) -> bool {
    frame.class != ScreenClass::Miniature && frame.height < 400.0
}

/// Describes a diagram's first layout problem, if any.
fn find_layout_problem(session: &Session, frame: &RenderOptions, scene: &Scene) -> Option<String> {
    let world = session.world();
    let nodes: Vec<_> =
        world.nodes().filter(|node| frame.class != ScreenClass::Miniature || !node.id.is_client()).collect();
    let missing = nodes.iter().find(|node| {
        let subject = HitTarget::Node(node.id.code());
        !scene.marks().any(|mark| mark.hit_target == subject && mark.style.is_visible())
    });
    if let Some(node) = missing {
        return Some(format!("{} has no mark", node.id));
    }
    if scene.label.trim().is_empty() {
        return Some("the diagram has no title".to_owned());
    }
    if scene.hidden_texts > 0 && !is_short_viewport(frame) {
        return Some(format!("{} texts had no room", scene.hidden_texts));
    }
    let is_named = |name: &str| {
        scene
            .layer(Layer::Nodes)
            .iter()
            .any(|mark| matches!(&mark.shape, Shape::Text(text) if text.content == name))
    };
    let nameless =
        nodes.iter().find(|node| frame.class != ScreenClass::Miniature && !is_named(&node.id.to_string()));
    if let Some(node) = nameless {
        return Some(format!("{} has no name", node.id));
    }
    if let Some((one, other)) = overlaps(scene).first() {
        return Some(format!("“{one}” overlaps “{other}”"));
    }
    out_of_view(scene).first().map(|mark| format!("out of view: {mark}"))
}
