//! Tests of each lab's direct controls, hotspots and core lessons.

use std::mem::discriminant;

use faultscope_framework::render::diagram::hotspots;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::interaction::{Interaction, PlacedHotspot};
use faultscope_scene::Rect;

use crate::prelude::*;

fn controls(session: &Session) -> Vec<Control> {
    session.variant().controls(session.world(), session.settings())
}

pub fn controls_apply_and_go_into_the_link(lab: &'static Lab) {
    let opening = open_link(lab, lab.opening).expect("the opening scenario should open");
    assert_eq!(opening.lab().id, lab.id);
    let open =
        |variant| Session::open(lab, &trial(lab, variant, 1, 3_000_000).spec()).expect("the run should open");
    for mut session in variants(lab).map(open).chain([opening]) {
        let spec = session.spec_without_cursor();
        let kinds = |session: &Session| {
            controls(session).iter().map(|control| discriminant(&control.kind)).collect::<Vec<_>>()
        };
        let initial = kinds(&session);
        let may_be_fifth = |control: &Control| control.is_heal() || control.id == "replicas";
        let max = 4 + usize::from(controls(&session).get(4).is_some_and(may_be_fifth));
        assert!((2..=max).contains(&initial.len()), "{spec} has {} controls", initial.len());
        let mut enabled = 0;
        for at_us in [400_000, 1_500_000] {
            session.advance(at_us, 20_000);
            assert_eq!(kinds(&session), initial, "the controls of {spec} changed");
            enabled +=
                controls(&session).iter().filter(|control| check_control(lab, &session, control)).count();
        }
        assert!(enabled > 0, "no control of {spec} is ever enabled");
    }
}

/// Uses a control on a copy of the session, and returns whether it is enabled.
fn check_control(lab: &'static Lab, session: &Session, control: &Control) -> bool {
    let mut copy = session.fork();
    match &control.kind {
        ControlKind::Button(actions) => {
            copy.apply_actions(actions).unwrap_or_else(|error| panic!("{control:?}: {error}"));
            let reopened = open_link(lab, &copy.link()).expect("the link should open");
            assert_eq!(reopened.world().fingerprint(), copy.world().fingerprint(), "{control:?}");
            copy.undo();
            assert!(!copy.can_undo() && copy.run().actions() == session.run().actions(), "{control:?}");
            // A batch is atomic: an invalid action also rolls back those before it.
            let invalid = [&actions[..], &[Action::Restart(NodeId::server(999))]].concat();
            assert!(copy.apply_actions(&invalid).is_err() && !copy.can_undo(), "{control:?}");
            assert_eq!(copy.run().actions(), session.run().actions(), "{control:?}");
            return !actions.is_empty();
        }
        ControlKind::Slider { key, stops } => {
            assert!(stops.len() > 1 && stops.is_sorted(), "{control:?}");
            for stop in stops {
                check_interaction(lab, session, &Interaction::Set(key, stop.to_string()));
            }
        }
        ControlKind::TextField(key) => assert!(session.settings().get(key).is_some(), "{control:?}"),
        ControlKind::Switch(options) => {
            assert!(options.iter().filter(|option| option.is_selected).count() <= 1, "{control:?}");
            options.iter().for_each(|option| check_interaction(lab, session, &option.interaction));
        }
    }
    true
}

fn check_interaction(lab: &'static Lab, session: &Session, interaction: &Interaction) {
    let result = match interaction {
        Interaction::Act(actions) => session.fork().apply_actions(actions),
        Interaction::Insert(actions) => session.fork().rewrite(session.actions_with(actions)),
        Interaction::Set(key, value) => {
            let mut spec = session.spec_without_cursor();
            spec.actions.clear();
            spec.settings.retain(|(other, _)| other != key);
            spec.settings.push(((*key).to_owned(), value.clone()));
            Session::at_start(session.lab(), &spec)
                .map(|opened| assert!(opened.settings().get(key).is_some()))
        }
        Interaction::Variant(id) => open_link(lab, &format!("{}:{id}", session.lab().id)).map(drop),
        Interaction::Select(_) | Interaction::SelectMessage(_) | Interaction::Refuse(_) => Ok(()),
    };
    result.unwrap_or_else(|error| panic!("{}: {interaction:?}: {error}", session.spec()));
}

pub fn hotspots_are_in_view_and_apply(lab: &'static Lab) {
    let specs = variants(lab).map(|variant| format!("{}:{}", lab.id, variant.info().id));
    for spec in specs.chain([lab.opening.to_owned()]) {
        let mut session = open_link(lab, &spec).expect("the run should open");
        session.advance(1_000_000, 1_000);
        let mut interactions = Vec::new();
        for (width, height) in [(870.0, 570.0), (390.0, 480.0)] {
            let (class, now_us) = (ScreenClass::from_size(width, height), session.now_us());
            let options = RenderOptions {
                width,
                height,
                class,
                now_us,
                accepts_gestures: true,
                ..RenderOptions::default()
            };
            let found = check_hotspots(&session, &options, &mut interactions);
            // Drop targets exist only during a drag, and a selection may outlive what it refers to.
            let dragged = found.into_iter().find_map(|placed| placed.hotspot.drag_selection);
            for selection in dragged.into_iter().chain([vec![u32::MAX; 3]]) {
                check_hotspots(&session, &RenderOptions { selection, ..options.clone() }, &mut interactions);
            }
        }
        interactions.iter().for_each(|interaction| check_interaction(lab, &session, interaction));
    }
}

/// Checks the places and labels of the hotspots, and adds their interactions to those that are to be tried.
fn check_hotspots(
    session: &Session,
    options: &RenderOptions,
    interactions: &mut Vec<Interaction>,
) -> Vec<PlacedHotspot> {
    let (found, spec) = (hotspots(session, options), session.spec());
    let view = Rect::new(0.0, 0.0, options.width, options.height).inflated(0.5);
    for (index, PlacedHotspot { bounds, hotspot, .. }) in found.iter().enumerate() {
        assert!(bounds.area() > 0.0 && view.contains_rect(*bounds), "{spec}: {hotspot:?} is out of view");
        let is_unique = found[..index].iter().all(|other| other.hotspot.label != hotspot.label);
        assert!(is_unique && !hotspot.label.is_empty(), "{spec}: {hotspot:?} needs a unique label");
        if !interactions.contains(&hotspot.interaction) {
            interactions.push(hotspot.interaction.clone());
        }
    }
    found
}

pub fn core_path_is_short(lab: &'static Lab) {
    let core = lab.lessons.iter().filter(|lesson| lesson.is_core).count();
    assert!((3..=5).contains(&core), "{} has {core} core lessons", lab.id);
}
