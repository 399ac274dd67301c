//! Layout tests: no text overlaps, nothing is clipped, and every node has a visible hit target.

use faultscope_framework::render::diagram::render;
use faultscope_scene::{HitTarget, Layer, Rect, Scene, Weight, out_of_view};

use crate::prelude::*;

const UNTIL_US: u64 = 4_000_000;

/// Diagram sizes from a desktop down to a 360 × 640 phone, a phone in landscape and a 300-pixel embed.
const VIEWPORTS: [(ScreenClass, f64, f64); 8] = [
    (ScreenClass::Desktop, 1_200.0, 520.0),
    (ScreenClass::Desktop, 760.0, 520.0),
    (ScreenClass::Phone, 656.0, 330.0),
    (ScreenClass::Tablet, 570.0, 443.0),
    (ScreenClass::Phone, 390.0, 500.0),
    (ScreenClass::Phone, 493.0, 293.0),
    (ScreenClass::Phone, 298.0, 282.0),
    (ScreenClass::Tablet, 680.0, 430.0),
];

pub fn diagrams_are_legible(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    for variant in variants(lab) {
        let spec = trial(lab, variant, 3, UNTIL_US).spec();
        let mut session = Session::open(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        session.play_ahead(UNTIL_US, 100_000);
        let last = session.len();
        let intervals = 60;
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

/// Diagram sizes in a 346-pixel embed, a 700-pixel embed without and with a lesson, and a phone in landscape.
const SMALL_SIZES: [(f64, f64); 5] =
    [(346.0, 351.0), (636.0, 424.0), (462.0, 587.0), (367.0, 342.0), (431.0, 342.0)];

/// A box that has data in a large diagram is never left empty in a small one, and no text is scaled down.
pub fn small_diagrams_keep_each_nodes_data(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    for spec in [lab.opening.to_owned(), format!("{};r1;s1", qualified_name(lab, lab.variants[0]))] {
        let mut session = open_link(lab, &spec).unwrap_or_else(|error| panic!("{spec}: {error:?}"));
        for (now_us, lang) in
            [300_000, 700_000, 1_500_000].into_iter().flat_map(|at| Lang::ALL.map(|it| (at, it)))
        {
            session.advance(now_us, 100_000);
            let draw = |(width, height)| {
                render(&session, &RenderOptions { width, height, lang, now_us, ..RenderOptions::default() })
            };
            let large = draw((860.0, 520.0));
            for size in SMALL_SIZES {
                let small = draw(size);
                let is_scaled =
                    |shape: &Shape| matches!(shape, Shape::Text(text) if text.text_style.size < 11.0);
                assert!(!small.marks().any(|mark| is_scaled(&mark.shape)), "{spec} at {size:?}");
                for id in session.world().nodes().map(|node| node.id) {
                    if has_data(&large, id) && !has_data(&small, id) && !is_disc(&small, id) {
                        problems
                            .entry(format!("{id} at {size:?}"))
                            .or_insert(format!("{spec} at {now_us} µs"));
                    }
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Diagram sizes in a narrow embed, a short one, a wide one and a phone.
pub const EMBED_SIZES: [(f64, f64); 4] = [(346.0, 400.0), (420.0, 300.0), (700.0, 400.0), (390.0, 480.0)];

/// A size at which diagrams show all their data.
pub const FULL_SIZE: (f64, f64) = (1_000.0, 600.0);

/// Returns the texts of the diagram at the session's cursor, each with its hit target.
pub fn texts(session: &Session, (width, height): (f64, f64), lang: Lang) -> Vec<(HitTarget, String)> {
    let options = RenderOptions { width, height, lang, now_us: session.now_us(), ..RenderOptions::default() };
    let scene = render(session, &options);
    let texts = scene.marks().filter_map(|mark| match &mark.shape {
        Shape::Text(text) => Some((mark.hit_target, text.content.to_string())),
        _ => None,
    });
    texts.collect()
}

/// Text refers to such a node by its name alone, so its id in the diagram would be a second name.
pub fn uniquely_named_nodes_do_not_show_their_ids(lab: &'static Lab) {
    let mut session = open_link(lab, lab.opening).expect("the opening scenario should open");
    session.advance(700_000, 20_000);
    for size in [(390.0, 300.0), (431.0, 342.0), FULL_SIZE] {
        let texts = texts(&session, size, Lang::En);
        for id in session.world().servers().map(|node| node.id) {
            let name = session.node_name(id, Lang::En);
            let shows_id = texts.contains(&(HitTarget::Node(id.code()), id.to_string()));
            assert!(name.ends_with(&id.to_string()) || !shows_id, "{name} is labelled {id} at {size:?}");
        }
    }
}

/// Truncation never keeps a caption while cutting off its value, as in "φ =…".
pub fn small_diagrams_never_cut_off_a_value(lab: &'static Lab) {
    let has_value = |text: &str| text.contains(|ch: char| ch.is_ascii_digit() || ch == '✓');
    let mut problems = BTreeMap::new();
    for variant in variants(lab) {
        let spec = trial(lab, variant, 3, UNTIL_US).spec();
        let mut session = Session::at_start(lab, &spec).expect("the run should open");
        for (now_us, lang) in
            [300_000, 700_000, 1_500_000].into_iter().flat_map(|at| Lang::ALL.map(|it| (at, it)))
        {
            session.advance(now_us, 20_000);
            let full = texts(&session, FULL_SIZE, lang);
            for size in EMBED_SIZES {
                for (target, text) in texts(&session, size, lang) {
                    // A pending request ends in an ellipsis of its own, after a space.
                    let Some(kept) =
                        text.strip_suffix('…').filter(|kept| !kept.is_empty() && !kept.ends_with(' '))
                    else {
                        continue;
                    };
                    let mut own = full.iter().filter(|(other, _)| *other == target);
                    if !has_value(kept)
                        && own.any(|(_, whole)| whole.strip_prefix(kept).is_some_and(has_value))
                    {
                        problems.entry(text).or_insert(format!("{size:?}, {spec};t{}", session.step()));
                    }
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// Returns whether a node has a widget, or a status in addition to its name and id.
fn has_data(scene: &Scene, id: NodeId) -> bool {
    let marks =
        |layer| scene.layer(layer).iter().filter(move |mark| mark.hit_target == HitTarget::Node(id.code()));
    let is_status = |shape: &Shape| matches!(shape, Shape::Text(text) if text.text_style.weight != Weight::Bold && text.content != id.to_string());
    marks(Layer::Strips).next().is_some() || marks(Layer::Nodes).any(|mark| is_status(&mark.shape))
}

fn is_disc(scene: &Scene, id: NodeId) -> bool {
    let first = scene.layer(Layer::Nodes).iter().find(|mark| mark.hit_target == HitTarget::Node(id.code()));
    first.is_some_and(|mark| matches!(mark.shape, Shape::Circle { .. }))
}

/// Raises each setting that adds nodes to its maximum, alone and then together with the earlier ones.
pub fn diagrams_aggregate_at_the_largest_settings(lab: &'static Lab) {
    let mut problems = BTreeMap::new();
    for variant in variants(lab) {
        let base = format!("{};r1;s1", qualified_name(lab, variant));
        let open = |spec: &str| Session::at_start(lab, &spec.parse().ok()?).ok();
        let node_count = |spec: &str| open(spec).map_or(0, |session| session.run().config().nodes.len());
        let mut specs = vec![base.clone()];
        for setting in variant.settings() {
            let SettingKind::Number { max, .. } = setting.kind else { continue };
            let field = format!(";{}={max}", setting.key);
            let combined = format!("{}{field}", specs[0]);
            if node_count(&format!("{base}{field}")) > node_count(&base) {
                specs.push(format!("{base}{field}"));
            }
            if open(&combined).is_some()
                && (max <= 64 || specs.last().is_some_and(|last| last.ends_with(&field)))
            {
                specs[0] = combined;
            }
        }
        for spec in specs {
            let mut session = open(&spec).expect("the run should open");
            session.advance(1_000_000, 1_500);
            for (class, width, height) in VIEWPORTS {
                let frame = RenderOptions {
                    width,
                    height,
                    class,
                    now_us: session.now_us(),
                    ..RenderOptions::default()
                };
                if let Some(problem) = find_overlap(&session, &render(&session, &frame)) {
                    let kind: String = problem.chars().filter(|ch| !ch.is_ascii_digit()).collect();
                    problems
                        .entry(format!("{width}: {kind}"))
                        .or_insert(format!("{problem}, {spec};t{}", session.step()));
                }
            }
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// A diagram, including its recorded history, depends only on the step and not on how it was reached.
pub fn diagrams_are_the_same_after_seeking_back(lab: &'static Lab) {
    for variant in variants(lab) {
        let spec = trial(lab, variant, 2, UNTIL_US).spec();
        let mut session = Session::at_start(lab, &spec).expect("the run should open");
        let draw = |session: &Session| {
            let now_us = session.world().now_us();
            render(
                session,
                &RenderOptions { width: 760.0, height: 520.0, now_us, ..RenderOptions::default() },
            )
        };
        let mut forward = Vec::new();
        for _ in 0..4 {
            session.play_ahead(UNTIL_US, 700);
            session.seek_step(session.len());
            forward.push((session.step(), draw(&session)));
        }
        for (step, scene) in forward.into_iter().rev() {
            session.seek_step(step);
            assert!(draw(&session) == scene, "{spec};t{step}");
        }
    }
}

/// Renders the current state in every viewport and language, and returns `(viewport, problem)` pairs.
pub fn layout_problems(session: &Session, now_us: u64, is_paused: bool) -> Vec<(String, String)> {
    let mut problems = Vec::new();
    for (class, width, height) in VIEWPORTS {
        for lang in Lang::ALL {
            let frame =
                RenderOptions { width, height, class, lang, now_us, is_paused, ..RenderOptions::default() };
            let scene = render(session, &frame);
            let problem = find_layout_problem(session, &scene);
            problems.extend(problem.map(|problem| (format!("{class:?} {width} {}", lang.code()), problem)));
        }
    }
    problems
}

/// Describes the first pair of nodes whose bodies overlap, if any.
fn find_overlapping_nodes(scene: &Scene, bodies: &[(NodeId, Rect)]) -> Option<String> {
    let mut pairs =
        bodies.iter().enumerate().flat_map(|(at, one)| bodies[..at].iter().map(move |other| (one, other)));
    let overlap = pairs.find(|((one, a), (other, b))| {
        let are_discs_apart = || {
            is_disc(scene, *one)
                && is_disc(scene, *other)
                && a.center().distance(b.center()) >= a.width.midpoint(b.width) - 0.5
        };
        a.inflated(-0.5).intersects(b.inflated(-0.5)) && !are_discs_apart()
    });
    overlap.map(|((one, _), (other, _))| format!("{one} overlaps {other}"))
}

/// Returns the nodes that no lesson hides.
fn shown_nodes(session: &Session) -> impl Iterator<Item = NodeId> {
    session.world().nodes().map(|node| node.id).filter(|id| !session.focus().hidden_nodes.contains(id))
}

/// Describes the first missing node, overlap or clipped mark. These are errors under any settings.
fn find_overlap(session: &Session, scene: &Scene) -> Option<String> {
    let mut bodies = Vec::new();
    for id in shown_nodes(session) {
        match scene.body_of(HitTarget::Node(id.code())).filter(|body| body.width.min(body.height) >= 1.0) {
            Some(body) => bodies.push((id, body)),
            None => return Some(format!("{id} is not drawn")),
        }
    }
    if scene.hidden_texts > 0 {
        return Some(format!("{} texts overlap others", scene.hidden_texts));
    }
    let outside = || out_of_view(scene).first().map(|mark| format!("out of view: {mark}"));
    find_overlapping_nodes(scene, &bodies).or_else(outside)
}

/// Describes the first layout problem of a diagram at ordinary settings, where every node also has a name.
fn find_layout_problem(session: &Session, scene: &Scene) -> Option<String> {
    if scene.label.trim().is_empty() {
        return Some("the diagram has no title".to_owned());
    }
    let is_named = |id: NodeId| {
        let mut marks =
            scene.layer(Layer::Nodes).iter().filter(|mark| mark.hit_target == HitTarget::Node(id.code()));
        marks.any(|mark| matches!(mark.shape, Shape::Text(_)))
    };
    let nameless = shown_nodes(session).find(|&id| !is_named(id));
    find_overlap(session, scene).or_else(|| nameless.map(|id| format!("{id} has no name")))
}
