//! Tests of PBFT's diagram.

use faultscope_conformance::testing::{LAPTOP_SCREEN, Page, any_contains, texts_of};
use faultscope_scene::HitTarget;
use lab_byzantine::LAB;

const EQUIVOCATION: &str = "@1000do.n1.tell.n2.c1;@1000do.n1.tell.n3.c1;@1000do.n1.tell.n4.c2;\
    @1000do.c1.buy;@1000do.c2.buy";

fn open(settings: &str, now_us: u64) -> Page {
    Page::open(
        &LAB,
        &format!("byzantine:pbft;r1;s1;automatic=off;{settings};{EQUIVOCATION}"),
        now_us,
        LAPTOP_SCREEN,
    )
}

fn count(page: &Page, label: &str) -> usize {
    page.texts().iter().filter(|text| *text == label).count()
}

#[test]
fn a_switch_replays_the_round_with_another_lie() {
    let mut page = open("traitors=1", 60_000);
    for (winner, loser) in [("Ann", "Ben"), ("Ben", "Ann"), ("Ann", "Ben")] {
        assert_eq!(count(&page, &format!("Ticket 1 is sold once, to {winner}")), 1);
        assert_eq!(count(&page, &format!("3 of 3 for {winner}")), 2);
        assert_eq!(count(&page, &format!("1 of 2 for {loser}")), 1);
        page.tap(&format!("Propose {loser}'s request to n3"), 0);
    }
}

#[test]
fn a_second_traitor_or_a_small_quorum_shows_a_violation() {
    for (settings, expected) in [("traitors=1", 0), ("traitors=2", 1), ("quorum=2", 1)] {
        let page = open(settings, 60_000);
        assert_eq!(count(&page, "Loyal replicas disagree on #1"), expected, "{settings}");
    }
}

#[test]
fn a_finished_view_change_can_be_selected() {
    let mut page = open("view_timeout_us=60000;@1000do.n1.votes.withhold", 180_000);
    assert_eq!(count(&page, "enters the view"), 0);
    page.tap("Change to view 1", 0);
    assert_eq!(count(&page, "prepared certificate"), 2);
    assert_eq!(count(&page, "enters the view"), 3);
}

#[test]
fn a_small_quorum_is_not_said_to_tolerate_a_traitor() {
    for (settings, warnings) in [("quorum=2", 1), ("quorum=3", 0)] {
        let page = open(settings, 60_000);
        assert_eq!(count(&page, "Quorum too small for f = 1"), warnings, "{settings}");
        assert_eq!(count(&page, "4 replicas tolerate f = 1"), 1 - warnings, "{settings}");
    }
}

/// n4 has missed Ann's request, so the others repeat their votes for it while they order Ben's.
#[test]
fn votes_for_an_answered_request_have_no_label() {
    let mut page = open("latency_us=8000-8000;@50000do.n1.cooperate", 100_000);
    let mut has_labels = false;
    for _ in 0..20 {
        page.play(3_000);
        let scene = page.scene();
        let labels = texts_of(scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_))));
        assert!(!any_contains(&labels, "Ann"), "{labels:?} at {} µs", page.options.now_us);
        has_labels |= any_contains(&labels, "Ben");
    }
    assert!(has_labels);
}

#[test]
fn replaced_primary_loses_its_title() {
    for fault in ["crash.n1", "cut.n1", "pause.n1"] {
        let spec = format!(
            "byzantine:pbft;r1;s1;automatic=off;traitors=0;@1000do.c1.buy;@200000{fault};@201000do.c2.buy"
        );
        let page = Page::open(&LAB, &spec, 3_000_000, LAPTOP_SCREEN);
        assert_eq!(
            (count(&page, "Primary"), count(&page, "Replaced")),
            (1, 1),
            "{fault}: {:?}",
            page.texts()
        );
    }
}
