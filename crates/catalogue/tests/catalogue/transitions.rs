//! Tests that the check of transitions rejects false frames.

use faultscope_conformance::transitions::{false_texts, overprinted_texts};
use faultscope_framework::render::diagram::{MOVEMENT_US, Motion};
use faultscope_framework::run::session::CursorPosition;
use faultscope_scene::{ColorToken, HitTarget, Identity, Layer, Mark, Point, Rect, Scene, Style, TextStyle};

/// Draws events in a row. Each has its number in a box and a 5 in a box below, except that event 1 has only the first.
/// `label_name` gives the name under which an event's texts are drawn.
fn timeline(events: &[u32], label_name: fn(u32) -> Identity) -> Scene {
    let mut scene = Scene::new(400.0, 100.0, "");
    let mut pen = scene.pen(Layer::Strips, HitTarget::None);
    for (&id, index) in events.iter().zip(0_u8..) {
        for (y, content) in
            [(20.0, id.to_string()), (60.0, "5".to_owned())].into_iter().take(id.min(2) as usize)
        {
            let center = Point::new(40.0 + 80.0 * f64::from(index), y);
            let (at, font) = (center + Point::new(0.0, 4.0), TextStyle::sans(12.0).middle());
            pen.identify(Identity::named(id)).rect(
                Rect::from_center(center, 20.0, 20.0),
                3.0,
                Style::fill(ColorToken::Sheet),
            );
            pen.identify(label_name(id)).text(at, content, font, Style::fill(ColorToken::Ink));
        }
    }
    scene
}

/// Returns the picture that [`Motion`] paints in the middle of the transition from `before` to `after`.
fn halfway(before: &Scene, after: &Scene) -> Scene {
    let (mut motion, at) = (Motion::default(), |step| CursorPosition { step, now_us: 0 });
    motion.advance(before, at(0), None);
    motion.advance(after, at(1), Some(0));
    motion.advance(after, at(1), Some(MOVEMENT_US / 2)).into_owned()
}

/// Pairing marks by their positions in the list makes the numbers and the fives change places.
#[test]
fn text_of_another_object_is_rejected() {
    let [before, after] = [[1, 2, 3], [2, 3, 4]].map(|events| timeline(&events, Identity::named));
    assert_eq!(false_texts(&halfway(&before, &after), &[&before, &after]), [""; 0]);
    let mut scrambled = after.clone();
    for (mark, predecessor) in scrambled.marks_mut().zip(before.marks()) {
        mark.shape.move_towards(&predecessor.shape, 0.8);
    }
    let faults = false_texts(&scrambled, &[&before, &after]);
    assert!(faults.iter().any(|fault| fault.starts_with("“5”")), "{faults:?}");
}

/// A view that names a box but not its label leaves the label behind.
#[test]
fn label_that_stays_behind_is_rejected() {
    let [before, after] = [[2, 3], [3, 4]].map(|events| timeline(&events, |_| Identity::default()));
    let faults = false_texts(&halfway(&before, &after), &[&before, &after]);
    assert!(faults.iter().any(|fault| fault.starts_with("“3”")), "{faults:?}");
}

#[test]
fn cross_fade_is_rejected() {
    let [before, after] = [[2], [3]].map(|events| timeline(&events, Identity::named));
    assert_eq!(overprinted_texts(&halfway(&before, &after), &after), [""; 0]);
    let mut blended = Scene::new(after.width, after.height, "");
    for mark in before.marks().chain(after.marks()) {
        blended.push(Mark { style: mark.style.faded(0.5), ..mark.clone() });
    }
    assert!(overprinted_texts(&blended, &after).contains(&"“3” is printed over “2”".to_owned()));
}
