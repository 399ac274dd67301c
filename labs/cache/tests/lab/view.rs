//! Tests of stepping within the diagram.

use faultscope_conformance::testing::{LAPTOP_SCREEN, Page, render_options};
use faultscope_framework::render::diagram::TextView;
use faultscope_lab::appearance::RenderOptions;
use lab_cache::LAB;

use super::{is_stale, stepped, summary};

const PHONE: (f64, f64) = (360.0, 480.0);

#[test]
fn buttons_step_through_the_stale_order() {
    for size in [LAPTOP_SCREEN, PHONE] {
        let mut page = Page::open(&LAB, "cache:write-delete;r1;s1", 1_003_000, size);
        page.tap("Choose the order yourself", 20_000);
        assert!(summary(&page.session, "cache") == "empty" && !page.shows("evicted"));
        for actor in ["Reader", "Reader", "Writer", "Writer", "Reader"] {
            page.tap(actor, 10_000);
        }
        assert_eq!(summary(&page.session, "cache"), "stale");
        for text in
            ["misses", "reads", "commits", "deletes", "stores", "stale", "1 of the 10 possible orders"]
        {
            assert!(page.shows(text), "{text} at {size:?}: {:?}", page.texts());
        }
    }
}

/// A tile replays its order from any state, including one in which the replica is behind.
#[test]
fn each_tile_replays_its_order() {
    let mut page = Page::open(&LAB, "cache:log;r1;s1;replica=on", 1_003_000, LAPTOP_SCREEN);
    let labels = Vec::from_iter(
        page.hotspots().into_iter().map(|it| it.hotspot.label).filter(|it| it.starts_with("Replay")),
    );
    assert_eq!(labels.len(), 20);
    for label in labels {
        page.tap(&label, 200_000);
        assert_eq!(is_stale(&page.session), label.ends_with("stale"), "{label}");
    }
}

#[test]
fn stepping_outlasts_a_restart_but_does_not_stop_other_traffic() {
    let actions = "@100000do.n1.manual;@100000do.n2.manual;@100000do.c1.manual;@100000do.c2.manual";
    let restarted = format!("cache:lease;r1;s1;{actions};@200000crash.c2;@300000restart.c2");
    assert_eq!(summary(&Page::open(&LAB, &restarted, 900_000, PHONE).session, "is_automatic"), false);
    let loaded = Page::open(&LAB, &format!("cache:lease;r1;s1;workload=hot-key;{actions}"), 900_000, PHONE);
    assert!(loaded.session.step() > 500 && loaded.shows("100%"));
}

#[test]
fn step_waits_for_the_reply_to_the_previous_one() {
    let spec = "cache:write-delete;r1;s1;automatic=off;@1000do.c1.next;@1001do.c1.next;@1002do.c1.next";
    assert_eq!(summary(&Page::open(&LAB, spec, 50_000, PHONE).session, "cache"), "current");
}

#[test]
fn exercise_hides_the_outcomes_until_it_is_solved() {
    for (actions, is_solved) in [("c1 c1", false), ("c1 c1 c1 c2 c2", false), ("c1 c1 c2 c2 c1", true)] {
        let mut page = Page::open(&LAB, &stepped("write-delete", actions), 100_000, LAPTOP_SCREEN);
        page.options = RenderOptions { exercise_verbs: Some(vec!["do".to_owned()]), ..page.options };
        assert_eq!((page.shows("1 of the 10"), page.shows("?")), (is_solved, !is_solved), "{actions}");
        assert!(page.find("Replay").is_none());
    }
}

#[test]
fn text_view_lists_the_steps_of_each_order() {
    let session = Page::open(&LAB, "cache:write-delete;r1;s1;automatic=off", 1_000, LAPTOP_SCREEN).session;
    let lines = TextView::new(&session, render_options(&session, LAPTOP_SCREEN)).shared;
    let stale = lines.iter().find(|line| line.contains("(stale)")).expect("one order should end stale");
    let actors = Vec::from_iter(stale.split(' ').filter(|word| word.ends_with("der") || *word == "Writer"));
    assert_eq!(actors, ["Order", "Reader", "Reader", "Writer", "Writer", "Reader"]);
}

#[test]
fn reader_holds_only_a_price_that_it_received() {
    for (resume_us, is_held) in [(100_000, true), (1_500_000, false)] {
        let spec = format!(
            "cache:lease;r1;s1;automatic=off;@10000do.c1.next;@20000pause.n2;@30000do.c1.next;\
             @{resume_us}resume.n2;@1600000do.c2.next"
        );
        assert_eq!(Page::open(&LAB, &spec, 1_700_000, (880.0, 560.0)).shows("still holding it"), is_held);
    }
}

#[test]
fn crash_of_the_database_is_named_in_a_narrow_lane() {
    let page = Page::open(&LAB, "cache:lease;r1;s1;automatic=off;@10000crash.n2", 20_000, PHONE);
    assert!(page.shows("Database ✗"), "{:?}", page.texts());
}

#[test]
fn writer_and_follower_are_named_on_their_steps_in_a_narrow_lane() {
    let spec = "cache:log-lease;r1;s1;automatic=off;@10000do.c2.next;@30000crash.c2;@40000do.n3.next";
    let texts = Page::open(&LAB, spec, 60_000, (360.0, 700.0)).texts();
    // Each name is in a header, and on each of that node's steps.
    let counts = ["Writer", "Follower"].map(|name| texts.iter().filter(|it| it.starts_with(name)).count());
    assert_eq!(counts, [3, 2], "{texts:?}");
}
