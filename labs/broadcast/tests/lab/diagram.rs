//! Tests of what the group chat shows.

use faultscope_conformance::testing::{
    LAPTOP_SCREEN, Page, marks_of, open, render_options, texts_at, texts_of,
};
use faultscope_core::NodeId;
use faultscope_framework::render::diagram::render;
use faultscope_framework::run::opening::seek_start;
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::ControlKind;
use lab_broadcast::LAB;

/// Taps the hotspot whose label contains all of `words`, and plays for `duration_us`.
fn tap(page: &mut Page, words: &[&str], duration_us: u64) {
    page.tap_where(|label| words.iter().all(|word| label.contains(word)), duration_us);
}

/// Carol greets, and Alice asks a question that does not reach Carol. Bob answers while Alice adds a detail.
fn conversation(variant: &str) -> Page {
    let spec = format!("broadcast:{variant};r1;s1;automatic=off;relay=off");
    let mut page = Page::open(&LAB, &spec, 1_000, LAPTOP_SCREEN);
    tap(&mut page, &["Send", "Carol"], 40_000);
    tap(&mut page, &["Send", "Alice"], 1_000);
    tap(&mut page, &["Hold", "to Carol"], 30_000);
    tap(&mut page, &["Send", "Bob"], 1_000);
    tap(&mut page, &["Send", "Alice"], 40_000);
    page
}

/// Returns the texts of a server, or else the shared ones, in drawing order.
fn texts(session: &Session, server: Option<u16>, is_question_open: bool) -> String {
    let masked_parts = if is_question_open { session.variant().answer_parts() } else { Vec::new() };
    let scene = render(session, &RenderOptions { masked_parts, ..render_options(session, LAPTOP_SCREEN) });
    texts_of(marks_of(&scene, server.map(NodeId::server))).join("|")
}

#[test]
fn each_order_holds_back_different_messages() {
    for (variant, waiting, verdict) in
        [("best-effort", 0, Some("Out of order")), ("fifo", 1, Some("Yes to what?")), ("causal", 2, None)]
    {
        let session = conversation(variant).session;
        let (carol, asked) = (texts(&session, Some(3), false), texts(&session, Some(3), true));
        assert_eq!(carol.matches("waits for|Alice #1").count(), waiting, "{carol}");
        let verdict_in =
            |texts: &str| ["Out of order", "Yes to what?"].into_iter().find(|it| texts.contains(it));
        assert_eq!(verdict_in(&carol), verdict, "{carol}");
        assert!(verdict_in(&asked).is_none() && !asked.contains("waits for"), "{asked}");
    }
}

#[test]
fn releasing_the_question_empties_the_queue() {
    let mut page = conversation("causal");
    tap(&mut page, &["Release"], 30_000);
    let carol = texts(&page.session, Some(3), false);
    assert!(carol.contains("Hi all!|Alice #1|Lunch at noon?|") && !carol.contains("waits for"), "{carol}");
}

#[test]
fn only_a_process_that_delivered_the_question_answers_it() {
    let mut page = conversation("causal");
    tap(&mut page, &["Send", "Carol"], 30_000);
    let alice = texts(&page.session, Some(1), false);
    assert!(alice.contains("Bob #1|Yes, I'm in!|Carol #2|Pizza, anyone?"), "{alice}");
}

#[test]
fn only_total_order_prevents_a_swap() {
    let is_swapped = |variant| texts(&conversation(variant).session, None, false).contains("swapped");
    assert_eq!(["fifo", "causal", "total"].map(is_swapped), [true, true, false]);
}

#[test]
fn delivered_messages_show_the_numbers_of_the_sequencer() {
    let mut session =
        open(&LAB, "broadcast:total;r1;s1;automatic=off;@1000do.n2.broadcast;@3000do.n3.broadcast;t0");
    session.advance(50_000, 1_000);
    for server in 1..=3 {
        let screen = texts(&session, Some(server), false);
        assert!(screen.contains("seq=1 · Bob #1|Hello!|seq=2 · Carol #1|Hi all!"), "{screen}");
    }
}

#[test]
fn only_an_algorithm_that_holds_messages_back_has_queues() {
    let has_queue = |variant| texts(&conversation(variant).session, Some(1), false).contains("B:");
    assert_eq!(["best-effort", "fifo", "causal"].map(has_queue), [false, true, true]);
}

#[test]
fn opening_soon_holds_back_an_answer_that_fifo_order_delivers() {
    for (variant, text) in [("causal", "!|waits for"), ("fifo", "Yes to what?")] {
        let spec = LAB.opening.replace("causal", variant);
        let mut session = open(&LAB, &spec);
        seek_start(&mut session);
        let is_shown =
            |session: &Session| (1..=3).any(|server| texts(session, Some(server), false).contains(text));
        assert!((0..20).any(|_| session.step_forward() && is_shown(&session)), "{spec}");
    }
}

#[test]
fn missed_message_is_marked_until_it_is_delivered() {
    let spec = "broadcast:best-effort;r1;s1;automatic=off;@5000cut.n3;@10000do.n1.broadcast;@40000crash.n1;\
                @60000heal;@70000restart.n1;t0";
    let mut session = open(&LAB, spec);
    for (at_us, is_missed) in [(30_000, false), (50_000, true), (100_000, false)] {
        session.advance(at_us, 1_000);
        let is_marked = |server| texts(&session, Some(server), false).contains("Alice #1|never arrived");
        assert_eq!([2, 3].map(is_marked), [false, is_missed], "at {at_us} µs");
    }
}

#[test]
fn button_reverses_the_arrivals() {
    let mut page = conversation("best-effort");
    tap(&mut page, &["Send", "Bob"], 2_000);
    tap(&mut page, &["Send", "Bob"], 2_000);
    let session = &mut page.session;
    let control = session.variant().controls(session.world(), session.settings()).remove(1);
    let ControlKind::Button(actions) = control.kind else { panic!("{control:?}") };
    session.apply_actions(&actions).expect("the actions should apply");
    session.advance(session.now_us() + 30_000, 1_000);
    assert!(texts(session, Some(1), false).contains("Bob #3 before Bob #2"));
}

#[test]
fn reversed_messages_arrive_in_the_reverse_order_of_sending() {
    for seed in 1..=10 {
        let sends = "@1000do.n1.broadcast;".repeat(3);
        let spec = format!("broadcast:best-effort;r1;s{seed};automatic=off;relay=off;{sends}");
        let mut session = Page::open(&LAB, spec.trim_end_matches(';'), 1_900, LAPTOP_SCREEN).session;
        let control = session.variant().controls(session.world(), session.settings()).remove(1);
        let ControlKind::Button(actions) = control.kind else { panic!("{control:?}") };
        session.apply_actions(&actions).expect("the actions should apply");
        let mut arrivals: Vec<_> =
            session.world().messages_in_flight().map(|it| (it.id, it.arrives_us)).collect();
        arrivals.sort_unstable();
        assert!(arrivals.len() >= 4 && arrivals.is_sorted_by(|a, b| a.1 > b.1), "seed {seed}: {arrivals:?}");
    }
}

#[test]
fn hint_suggests_only_moves_of_the_exercise() {
    let mut page = conversation("causal");
    let mut mark_count = |verb: &str| {
        page.options.exercise_verbs = Some(vec![verb.to_owned()]);
        page.scene().len()
    };
    assert_eq!(mark_count("release"), mark_count("crash") + 1);
}

#[test]
fn narrow_queue_shows_the_vector() {
    assert!(texts_at(&conversation("causal").session, (344.0, 320.0)).contains(&"B1 [1,0,1]".to_owned()));
}

#[test]
fn messages_have_no_hotspot_in_an_exercise_without_holding() {
    let mut page = conversation("causal");
    let mut hotspot_count = |verb: &str| {
        page.options.exercise_verbs = Some(vec![verb.to_owned()]);
        page.hotspots().len()
    };
    assert_eq!(hotspot_count("release"), hotspot_count("drop") + 1);
}

#[test]
fn swap_is_a_sign_where_its_curves_have_no_room() {
    let session = conversation("causal").session;
    let has_sign =
        |size| texts_of(render(&session, &render_options(&session, size)).marks()).contains(&"≠".to_owned());
    assert_eq!([(390.0, 520.0), LAPTOP_SCREEN].map(has_sign), [true, false]);
}
