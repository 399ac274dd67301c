//! Tests of PBFT's diagram.

use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::lab::interaction::Interaction;
use faultscope_framework::render::diagram::{hotspots, render};
use faultscope_framework::run::session::Session;
use faultscope_scene::Shape;

const EQUIVOCATION: &str = "@1000do.n1.tell.n2.c1;@1000do.n1.tell.n3.c1;@1000do.n1.tell.n4.c2;\
    @1000do.c1.buy;@1000do.c2.buy";

fn open(settings: &str, now_us: u64) -> (Session, RenderOptions) {
    let spec = format!("byzantine:pbft;r1;s1;automatic=off;{settings};{EQUIVOCATION}");
    let mut session = faultscope_labs::open(&spec).expect("the run should open");
    session.advance(now_us, 1_000);
    (session, RenderOptions { width: 870.0, height: 570.0, now_us, ..RenderOptions::default() })
}

fn count(session: &Session, options: &RenderOptions, label: &str) -> usize {
    render(session, options)
        .marks()
        .filter(|mark| matches!(&mark.shape, Shape::Text(text) if text.content == label))
        .count()
}

fn tap(session: &mut Session, options: &mut RenderOptions, label: &str) {
    let found = hotspots(session, options).into_iter().find(|it| it.hotspot.label == label);
    match found.expect(label).hotspot.interaction {
        Interaction::Insert(added) => {
            session.rewrite(session.actions_with(&added)).expect("the lie should apply");
        }
        Interaction::Select(selection) => options.selection = selection,
        other => panic!("{other:?}"),
    }
    session.advance(options.now_us, 1_000);
}

#[test]
fn a_switch_replays_the_round_with_another_lie() {
    let (mut session, mut options) = open("traitors=1", 60_000);
    for (winner, loser) in [("Ann", "Ben"), ("Ben", "Ann"), ("Ann", "Ben")] {
        assert_eq!(count(&session, &options, &format!("Ticket 1 is sold once, to {winner}")), 1);
        assert_eq!(count(&session, &options, &format!("3 of 3 for {winner}")), 2);
        assert_eq!(count(&session, &options, &format!("1 of 2 for {loser}")), 1);
        tap(&mut session, &mut options, &format!("Propose {loser}'s request to n3"));
    }
}

#[test]
fn a_second_traitor_or_a_small_quorum_shows_a_violation() {
    for (settings, expected) in [("traitors=1", 0), ("traitors=2", 1), ("quorum=2", 1)] {
        let (session, options) = open(settings, 60_000);
        assert_eq!(count(&session, &options, "Loyal replicas disagree on #1"), expected, "{settings}");
    }
}

#[test]
fn a_finished_view_change_can_be_selected() {
    let (mut session, mut options) = open("view_timeout_us=60000;@1000do.n1.votes.withhold", 180_000);
    assert_eq!(count(&session, &options, "enters the view"), 0);
    tap(&mut session, &mut options, "Change to view 1");
    assert_eq!(count(&session, &options, "prepared certificate"), 2);
    assert_eq!(count(&session, &options, "enters the view"), 3);
}

#[test]
fn a_small_quorum_is_not_said_to_tolerate_a_traitor() {
    for (settings, warnings) in [("quorum=2", 1), ("quorum=3", 0)] {
        let (session, options) = open(settings, 60_000);
        assert_eq!(count(&session, &options, "Quorum too small for f = 1"), warnings, "{settings}");
        assert_eq!(count(&session, &options, "4 replicas tolerate f = 1"), 1 - warnings, "{settings}");
    }
}
