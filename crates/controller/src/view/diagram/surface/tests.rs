//! Tests of taps and drags on a picture of two nodes, a band around the first, and two hotspots.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, Layer, Rect, Style};
use faultscope_sim::Action;

use super::events::LONG_PRESS_MS;
use super::*;
use crate::intent::Selection;

const NODE: Point = Point::new(60.0, 200.0);
const BAND: Point = Point::new(95.0, 200.0);
const SOURCE: Point = Point::new(20.0, 20.0);
const BUTTON: Point = Point::new(100.0, 20.0);
const EMPTY: Point = Point::new(160.0, 100.0);

fn place(number: u32, at: Point, size: f64, kind: HotspotKind) -> PlacedHotspot {
    let hotspot = Hotspot::new(number.to_string(), Interaction::Select(vec![number]));
    PlacedHotspot { bounds: Rect::from_center(at, size, size), kind, owner: None, hotspot }
}

fn surface() -> Surface {
    let mut scene = Scene::new(400.0, 400.0, "");
    for (number, at) in [(1, NODE), (2, Point::new(300.0, 200.0))] {
        let subject = HitTarget::Node(NodeId::server(number).code());
        scene.pen(Layer::Nodes, subject).circle(at, 30.0, Style::fill(ColorToken::Sheet));
    }
    let mut source = place(1, SOURCE, 24.0, HotspotKind::Control);
    source.hotspot.drag_selection = Some(vec![9]);
    let hotspots = vec![
        source,
        place(2, BUTTON, 24.0, HotspotKind::Control),
        place(3, NODE, 80.0, HotspotKind::Band(0.75)),
    ];
    Surface { scene, hotspots, accepts_drags: true, ..Surface::default() }
}

/// Presses at time 0, moves by each offset from there at `now_ms`, and releases. Returns the inputs.
fn stroke(
    mut surface: Surface,
    from: Point,
    offsets: &[(f64, f64)],
    is_touch: bool,
    now_ms: f64,
) -> Vec<Input> {
    let mut pointer = Pointer { at: from, is_touch, now_ms };
    let mut events = vec![surface.on_press(Pointer { now_ms: 0.0, ..pointer })];
    for &(x, y) in offsets {
        pointer.at = from + Point::new(x, y);
        events.push(surface.on_move(pointer));
    }
    events.extend([Some(surface.on_release(pointer)), Some(surface.on_release(pointer))]);
    let input = |event| if let Some(SurfaceEvent::Input(input)) = event { Some(input) } else { None };
    events.into_iter().filter_map(input).collect()
}

fn drag(from: Point, offsets: &[(f64, f64)]) -> Vec<Input> {
    stroke(surface(), from, offsets, false, 10.0)
}

fn touch(at: Point) -> Vec<Input> {
    stroke(surface(), at, &[], true, 10.0)
}

fn activation(number: u32) -> Input {
    Input::Intent(Intent::Interact { interaction: Interaction::Select(vec![number]), keeps_selection: false })
}

fn menu() -> Input {
    Input::Tap(Selection::Node(NodeId::server(1)))
}

fn cut() -> Input {
    Input::Cut(Some(Action::Partition { from: vec![NodeId::server(1)], to: Vec::new(), one_way: false }))
}

#[test]
fn press_within_threshold_is_tap() {
    assert_eq!(drag(NODE, &[(3.0, 2.0)]), [menu()]);
}

#[test]
fn line_cuts_unless_it_is_short() {
    assert_eq!(drag(EMPTY, &[(0.0, 30.0), (0.0, 80.0)]), [cut()]);
    assert_eq!(drag(EMPTY, &[(20.0, 0.0)]), []);
}

#[test]
fn swipe_cuts_only_if_it_starts_sideways_or_after_a_hold() {
    for (first, now_ms, cuts) in
        [((8.0, 2.0), 10.0, true), ((2.0, 8.0), 350.0, true), ((2.0, 8.0), 10.0, false)]
    {
        let inputs = stroke(surface(), EMPTY, &[first, (0.0, 80.0)], true, now_ms);
        assert_eq!(inputs, [if cuts { cut() } else { Input::VerticalSwipe }], "{first:?}");
    }
}

#[test]
fn node_is_isolated_only_if_it_is_dropped_far_away() {
    for (last, is_far) in [((0.0, 80.0), true), ((0.0, 2.0), false)] {
        assert_eq!(drag(NODE, &[(90.0, 0.0), last]), [Input::DragNode { node: NodeId::server(1), is_far }]);
    }
}

#[test]
fn view_decides_what_a_dropped_node_does() {
    let surface = Surface { hotspots: vec![place(4, EMPTY, 400.0, HotspotKind::Drop)], ..surface() };
    assert_eq!(stroke(surface, NODE, &[(90.0, 0.0)], false, 10.0), [activation(4)]);
}

#[test]
fn drag_that_does_nothing_is_no_tap() {
    let surface = Surface { accepts_drags: false, ..surface() };
    assert_eq!(stroke(surface, NODE, &[(50.0, 0.0), (0.0, 0.0)], false, 10.0), []);
}

#[test]
fn tap_activates_a_hotspot_that_has_moved_since_the_press() {
    let mut surface = surface();
    let pointer = Pointer { at: SOURCE, ..Pointer::default() };
    surface.on_press(pointer);
    surface.hotspots.clear();
    surface.on_move(Pointer { at: SOURCE + Point::new(8.0, 0.0), ..pointer });
    assert_eq!(
        surface.on_release(pointer),
        SurfaceEvent::Input(Input::Intent(Intent::PauseAndSelect(vec![1])))
    );
}

#[test]
fn drag_activates_its_target_or_is_canceled() {
    for (offset, end) in [((80.0, 0.0), activation(2)), ((40.0, 70.0), Input::Intent(Intent::CancelDrag))] {
        assert_eq!(drag(SOURCE, &[offset]), [Input::Intent(Intent::PauseAndSelect(vec![9])), end]);
    }
}

#[test]
fn drag_can_start_within_its_hotspot() {
    assert_eq!(
        drag(SOURCE - Point::new(10.0, 0.0), &[(20.0, 0.0)])[0],
        Input::Intent(Intent::PauseAndSelect(vec![9]))
    );
}

#[test]
fn leaving_a_button_cancels_its_press() {
    assert_eq!(drag(BUTTON, &[(-80.0, 0.0)]), []);
}

#[test]
fn only_a_finger_may_miss() {
    let near = BUTTON + Point::new(0.0, 21.0);
    assert_eq!(touch(near), [activation(2)]);
    assert_eq!(drag(near, &[]), [Input::Tap(Selection::Nothing)]);
}

#[test]
fn band_leaves_its_node_a_menu_and_a_drag() {
    assert_eq!(touch(BAND + Point::new(20.0, 0.0)), [activation(3)]);
    assert_eq!(touch(BAND - Point::new(12.0, 0.0)), [menu()]);
    assert_eq!(stroke(surface(), BAND, &[], true, LONG_PRESS_MS), [menu()]);
    assert_eq!(drag(BAND, &[(80.0, 0.0)]), [Input::DragNode { node: NodeId::server(1), is_far: true }]);
}
