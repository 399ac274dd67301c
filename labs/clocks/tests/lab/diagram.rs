//! Tests of the space-time diagram's gestures and verdicts.

use faultscope_conformance::testing::Page;
use faultscope_lab::interaction::Interaction;
use lab_clocks::LAB;

/// A has three events, of which the second sends to B. B then sends to C, which has had one event.
const FIGURE: &str = "r1;s1;automatic=off;@10000do.n1.event;@20000do.n1.send.n2;@35000do.n3.event;\
                      @40000do.n1.event;@50000do.n2.send.n3";
const SIZES: [(f64, f64); 2] = [(870.0, 570.0), (390.0, 480.0)];

fn figure(variant: &str, actions: &str, size: (f64, f64)) -> Page {
    Page::open(&LAB, &format!("clocks:{variant};{FIGURE}{actions}"), 100_000, size)
}

/// Taps each hotspot in turn. Only those whose labels say so may act in the present.
fn tap(page: &mut Page, labels: &[&str]) {
    for label in labels {
        let interaction = page.find(label).expect(label).hotspot.interaction;
        assert_eq!(matches!(interaction, Interaction::Act(_)), label.ends_with("(now)"), "{label}");
        page.tap(label, if matches!(interaction, Interaction::Select(_)) { 0 } else { 100_000 });
    }
}

#[test]
fn two_taps_compare_events_unless_a_question_is_open() {
    for size in SIZES {
        for (other, verdict) in [("A3", "No: concurrent"), ("A1", "Yes: A1 → B2"), ("C2", "No: B2 → C2")]
        {
            let mut page = figure("vector", "", size);
            tap(&mut page, &["Select B2", &format!("Compare {other}")]);
            let expected = [verdict, "Past: 3", "Concurrent: 2", "Future: 1"];
            assert_eq!(expected.map(|text| page.shows(text)), [true; 4]);
            page.options.masked_parts = page.session.variant().answer_parts();
            assert_eq!(expected.map(|text| page.shows(text)), [false; 4]);
        }
    }
}

#[test]
fn an_event_in_the_past_renumbers_later_ones() {
    for size in SIZES {
        let mut page = figure("vector", "", size);
        tap(&mut page, &["Add an event to A (now)"]);
        assert!(page.find("Select A4").is_some() && page.find("Select C2, stamped (2, 2, 2)").is_some());
        tap(&mut page, &["Add an event to A"]);
        assert!(page.find("Select C2, stamped (3, 2, 2)").is_some());
    }
}

#[test]
fn a_drag_previews_the_receipt_and_only_goes_forwards() {
    for size in SIZES {
        let mut page = figure("vector", "", size);
        let start = page.find("Add an event to C (now)").and_then(|it| it.hotspot.drag_selection);
        page.options.selection = start.expect("a drag should start here");
        let target = page.find("Send to A").expect("A should be a target");
        assert_eq!(target.hotspot.label, "Send to A (now)");
        assert!(page.find("Send to C").is_none() && !page.shows("max(3, 6) + 1"));
        page.options.hovered = Some(target.bounds.center());
        assert!(page.shows("max(3, 6) + 1"));
        tap(&mut page, &["Send to A (now)"]);
        assert!(page.find("Select A4, stamped (4, 2, 3)").is_some());
    }
}

#[test]
fn a_drag_from_an_event_sends_after_it() {
    for (event, target, receipt) in
        [("Select C2", "Send to A (now)", "(4, 2, 3)"), ("Select C1", "Send to A (5", "(4, 0, 2)")]
    {
        let mut page = figure("vector", "", SIZES[0]);
        page.options.selection = page.find(event).and_then(|it| it.hotspot.drag_selection).expect(event);
        tap(&mut page, &[target]);
        assert!(page.find(&format!("Select A4, stamped {receipt}")).is_some(), "{event}");
    }
}

#[test]
fn the_count_of_past_events_says_when_some_are_out_of_view() {
    let mut page = figure("vector", "", SIZES[0]);
    tap(&mut page, &["Select A3"]);
    assert!(page.shows("Past: 2") && !page.shows("shown"));
    tap(&mut page, &["Add an event to A (now)"; 20]);
    tap(&mut page, &["Select A23"]);
    assert!(page.shows("shown"));
}

#[test]
fn a_message_in_the_past_arrives_where_it_was_drawn() {
    let mut page = figure("vector", "", SIZES[0]);
    tap(&mut page, &["Send…", "Send from C", "Send to A (5"]);
    assert!(page.find("Select A4, stamped (4, 0, 1)").is_some(), "{}", page.session.spec());
    assert!(page.session.world().active_faults().is_empty());

    let mut page = figure("wall-clock", ";@1step.n3.500000", SIZES[0]);
    tap(&mut page, &["Send…", "Send from C", "Send to A (5"]);
    assert!(page.find("Select C3, stamped 560 ms").is_some(), "the clock fault should remain");
}

#[test]
fn only_flawed_clocks_show_a_violation() {
    for (variant, is_flawed) in [("lamport", false), ("no-maximum", true), ("lamport-causality", true)] {
        assert_eq!(figure(variant, "", SIZES[0]).shows("mislead"), is_flawed, "{variant}");
    }
}
