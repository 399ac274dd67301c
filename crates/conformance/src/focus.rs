//! A lesson can light, hide and annotate any node or part of any lab, and nothing else changes place.

use faultscope_framework::render::diagram::render;
use faultscope_framework::run::focus::{Focus, FocusNote};
use faultscope_framework::run::opening::seek_start;
use faultscope_lab::diagram::parts::group_of;
use faultscope_lab::i18n::LocalizedString;
use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, Scene, out_of_view};

use crate::prelude::*;
use crate::testing::{marks_of, texts_of};

/// The sizes of the diagram on a laptop and on a phone.
const SIZES: [(f64, f64); 2] = [(870.0, 670.0), (390.0, 515.0)];

/// Returns the opening run at its first frame, which has messages in flight, and its nodes.
fn opening(lab: &'static Lab) -> (Session, Vec<NodeId>) {
    let mut session = open_link(lab, lab.opening).expect("the opening should be valid");
    seek_start(&mut session);
    let nodes = session.world().nodes().map(|node| node.id).collect();
    (session, nodes)
}

fn options(session: &Session, (width, height): (f64, f64)) -> RenderOptions {
    RenderOptions { width, height, now_us: session.now_us(), ..RenderOptions::default() }
}

fn draw(session: &mut Session, focus: Focus, size: (f64, f64)) -> Scene {
    session.set_focus(focus);
    render(session, &options(session, size))
}

fn target(id: NodeId) -> HitTarget {
    HitTarget::Node(id.code())
}

fn is_text(mark: &Mark) -> bool {
    matches!(mark.shape, Shape::Text(_))
}

pub fn dimmed_nodes_keep_their_places_and_texts(lab: &'static Lab) {
    let (mut session, nodes) = opening(lab);
    for size in SIZES {
        let plain = draw(&mut session, Focus::default(), size);
        let focus = Focus { lit_nodes: vec![nodes[0]], ..Focus::default() };
        let at_rest = draw(&mut session, Focus { is_at_rest: true, ..focus.clone() }, size);
        let scene = draw(&mut session, focus, size);
        for &id in &nodes {
            let marks = || scene.layer(Layer::Nodes).iter().filter(|mark| mark.hit_target == target(id));
            assert_eq!(scene.body_of(target(id)), plain.body_of(target(id)), "{id} at {size:?}");
            assert_eq!(marks().any(|mark| mark.style.is_dimmed()), id != nodes[0], "{id} at {size:?}");
            assert_eq!(texts_of(marks_of(&scene, id)), texts_of(marks_of(&at_rest, id)), "{id} at {size:?}");
            assert!(
                marks().any(|mark| is_text(mark) && !mark.style.is_dimmed()),
                "{id} has no name at {size:?}"
            );
        }
        let mut messages = scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_)));
        assert!(
            messages.all(|mark| mark.style.is_dimmed()),
            "a message that is not lit should be a faint dot"
        );
    }
}

pub fn hidden_node_leaves_no_mark(lab: &'static Lab) {
    let (mut session, nodes) = opening(lab);
    let plain = draw(&mut session, Focus::default(), SIZES[0]);
    let hidden = nodes[0];
    let scene = draw(&mut session, Focus { hidden_nodes: vec![hidden], ..Focus::default() }, SIZES[0]);
    let messages = session.world().messages_in_flight().filter(|it| [it.from, it.to].contains(&hidden));
    for absent in messages.map(|message| HitTarget::Message(message.id)).chain([target(hidden)]) {
        assert!(scene.marks().all(|mark| mark.hit_target != absent), "{absent}");
    }
    for &id in &nodes[1..] {
        assert_eq!(scene.body_of(target(id)), plain.body_of(target(id)), "{id}");
    }
}

pub fn hidden_and_masked_parts_leave_no_mark(lab: &'static Lab) {
    let (mut session, _) = opening(lab);
    let parts = session.variant().parts();
    for &part in &parts {
        let (names, group) = (vec![part.to_owned()], group_of(&parts, part));
        assert_ne!(group, 0, "{part} is beyond the greatest number of parts");
        let hidden = draw(&mut session, Focus { hidden_parts: names.clone(), ..Focus::default() }, SIZES[0]);
        session.set_focus(Focus::default());
        let masked = render(&session, &RenderOptions { masked_parts: names, ..options(&session, SIZES[0]) });
        assert!(hidden.marks().chain(masked.marks()).all(|mark| mark.groups & group == 0), "{part}");
    }
}

pub fn every_node_has_room_for_a_note(lab: &'static Lab) {
    const WORDS: &str = "look here";
    let (mut session, nodes) = opening(lab);
    for (size, &id) in SIZES.into_iter().flat_map(|size| nodes.iter().map(move |id| (size, id))) {
        let text = LocalizedString::from_fn(&|_| WORDS.to_owned());
        let note = Some(FocusNote { node: Some(id), part: None, text, is_label: false });
        let scene = draw(&mut session, Focus { lit_nodes: vec![id], note, ..Focus::default() }, size);
        let is_note = |mark: &&Mark| matches!(&mark.shape, Shape::Text(text) if text.content == WORDS);
        let color = scene.marks().find(is_note).and_then(|mark| mark.style.fill);
        assert_eq!(color, Some(ColorToken::Accent), "{id} at {size:?}");
        assert_eq!((scene.hidden_texts, out_of_view(&scene)), (0, Vec::new()), "{id} at {size:?}");
    }
}

pub fn no_text_is_under_13_px_on_a_laptop(lab: &'static Lab) {
    let (mut session, _) = opening(lab);
    for mark in draw(&mut session, Focus::default(), SIZES[0]).marks() {
        assert!(!matches!(&mark.shape, Shape::Text(text) if text.text_style.size < 13.0), "{mark:?}");
    }
}
