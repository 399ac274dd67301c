//! The effects of hotspots and switches on the run.

use faultscope_lab::interaction::Interaction;

use crate::prelude::*;
use crate::screen::{DESKTOP, PHONE};

/// Opens a run in which A has had one event, at 20 ms.
fn open() -> Page {
    let mut page = Page::open("clocks:vector;r1;s1;automatic=off;@20000do.n1.event");
    page.send(Intent::SeekTime(20_001));
    page.settle();
    page
}

fn interact(page: &mut Page, interaction: Interaction) {
    page.send(Intent::Interact { interaction, keeps_selection: false });
}

fn earlier_event() -> Interaction {
    Interaction::Insert(vec![(
        10_000,
        Action::Command { node: NodeId::server(1), tokens: vec!["event".to_owned()] },
    )])
}

#[test]
fn inserted_action_keeps_later_ones_and_can_be_undone() {
    let mut page = open();
    let (now_us, before) = (page.session().now_us(), page.diagram());
    interact(&mut page, earlier_event());
    assert!(page.url().contains("@10000do.n1.event;@20000do.n1.event"));
    assert_eq!(page.session().now_us(), now_us);
    assert_ne!(page.diagram(), before);
    page.send(Intent::Undo);
    assert_eq!(page.diagram(), before);
}

#[test]
fn switching_the_variant_keeps_the_actions_and_the_time() {
    let mut page = open();
    let now_us = page.session().now_us();
    interact(&mut page, Interaction::Variant("lamport"));
    assert!(page.url().contains("clocks:lamport") && page.url().contains("@20000do.n1.event"));
    assert_eq!(page.session().now_us(), now_us);
}

#[test]
fn exercise_refuses_changes_to_its_past_and_its_settings() {
    let lesson = lessons_of(faultscope_catalogue::lab("clocks").unwrap()).next().unwrap();
    for interaction in
        [earlier_event(), Interaction::Variant("hybrid"), Interaction::Set("processes", "4".to_owned())]
    {
        let mut page = Page::open(&lesson_link(&lesson, lesson.steps.len() - 1));
        let before = page.session().spec();
        interact(&mut page, interaction);
        assert_eq!(page.session().spec(), before);
        assert!(page.controller.state.notice().is_some());
    }
}

#[test]
fn disabled_button_answers_with_its_reason() {
    let database = NodeId::server(1);
    for (size, fault, reason) in [
        (DESKTOP, Action::crash(database), "has crashed. Restart it first."),
        (PHONE, Action::Pause(database), "is frozen. Resume it first."),
    ] {
        let mut screen = Screen::open("isolation", size, Lang::En);
        screen.page.send(Intent::ActAndPlay(vec![fault]));
        screen.paint();
        let is_mode_button =
            |label: &str| label.starts_with("Try another order") || label.starts_with("Choose the order");
        let button = screen.surface.listed_hotspots().find(|it| is_mode_button(&it.hotspot.label));
        screen.tap(button.unwrap().target());
        let name = screen.page.session().node_name(database, Lang::En);
        assert_eq!(screen.page.refusal(), Some(format!("{name} {reason}")));
    }
}
