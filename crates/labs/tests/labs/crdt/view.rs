//! Tests of what the devices show, and of their hotspots.

use faultscope_framework::lab::appearance::RenderOptions;
use faultscope_framework::lab::interaction::Interaction;
use faultscope_framework::render::diagram::{hotspots, render};
use faultscope_framework::run::session::Session;
use faultscope_protocol::crdt::REPLICAS;
use faultscope_scene::{HitTarget, Shape};
use faultscope_sim::Action;

/// A run and the view state that the page would keep.
struct Page {
    session: Session,
    options: RenderOptions,
}

impl Page {
    fn open(variant: &str, automatic: &str) -> Self {
        let spec = format!("crdt:{variant};r1;s1;automatic={automatic}");
        let session = faultscope_labs::open(&spec).expect("the run should open");
        let mut page = Self {
            session,
            options: RenderOptions { width: 870.0, height: 570.0, ..RenderOptions::default() },
        };
        page.play(1_000_000);
        page
    }

    fn play(&mut self, duration_us: u64) {
        self.options.now_us += duration_us;
        self.session.advance(self.options.now_us, 10_000);
    }

    /// Taps the hotspots whose labels start with each of the comma-separated `labels`.
    fn tap(&mut self, labels: &str) {
        for label in labels.split(", ") {
            let mut all = hotspots(&self.session, &self.options).into_iter().map(|placed| placed.hotspot);
            let hotspot = all.find(|hotspot| hotspot.label.starts_with(label)).expect(label);
            if !hotspot.keeps_selection {
                self.options.selection.clear();
            }
            match hotspot.interaction {
                Interaction::Act(actions) => self.session.apply_actions(&actions).expect(label),
                Interaction::Select(selection) => self.options.selection = selection,
                other => panic!("{label}: {other:?}"),
            }
            self.play(20_000);
        }
    }

    /// Returns all texts but those of messages, in drawing order.
    fn texts(&self) -> String {
        let scene = render(&self.session, &self.options);
        let texts = scene.marks().filter_map(|mark| match (&mark.shape, mark.hit_target) {
            (Shape::Text(text), HitTarget::None | HitTarget::Node(_)) => Some(&*text.content),
            _ => None,
        });
        texts.collect::<Vec<&str>>().join("|")
    }

    #[track_caller]
    fn assert_shows(&self, text: &str, count: usize) {
        assert_eq!(self.texts().matches(text).count(), count, "{text} in {}", self.texts());
    }
}

#[test]
fn preview_predicts_the_merged_list_unless_a_question_is_open() {
    for (variant, reason, list, violations) in [
        ("or-set", "stays: Alice never saw C1", "list|remove|milk|+", 0),
        ("union", "stays: Carol added it again", "list|remove|milk|remove|eggs|+", 1),
        ("union", "returns: Carol removed it", "list|remove|milk|remove|eggs|+", 1),
    ] {
        let mut page = Page::open(variant, "off");
        page.tap("Alice: Add, Alice: add milk, Bob: Add, Bob: add eggs, Carol: go offline");
        page.tap("Alice: remove milk, Carol: Add, Carol: add milk, Carol: remove eggs");
        for is_question_open in [true, false] {
            page.options.is_question_open = is_question_open;
            for text in ["Diverged", "2 to send, 1 to receive", "≠", reason] {
                page.assert_shows(text, usize::from(!is_question_open));
            }
        }
        page.tap("Carol: go online");
        page.play(400_000);
        page.assert_shows("Converged", 1);
        page.assert_shows(list, 3);
        page.assert_shows("An edit was lost", violations);
    }
}

#[test]
fn preview_promises_nothing_if_the_order_matters() {
    for (variant, warnings) in [("counter", 0), ("sum-counter", 1)] {
        let mut page = Page::open(variant, "off");
        page.tap("Carol: go offline, Alice: increment, Carol: increment");
        page.assert_shows("depends on the order", warnings);
        page.assert_shows("all three will have", 1 - warnings);
    }
}

#[test]
fn first_edit_stops_the_automatic_ones_even_across_a_restart() {
    let mut page = Page::open("counter", "on");
    page.tap("Bob: increment");
    let (before, node) = (page.texts(), REPLICAS[0]);
    page.session
        .apply_actions(&[Action::Crash { node, keep: 0 }, Action::Restart(node)])
        .expect("Alice should restart");
    page.play(2_000_000);
    assert_eq!(page.texts(), before);
    page.tap("Start the automatic edits");
    page.play(2_000_000);
    assert_ne!(page.texts(), before);
}

#[test]
fn cursor_keeps_its_place_through_local_and_remote_edits() {
    let mut page = Page::open("text", "off");
    page.tap("Bob: insert \"d, Bob: insert \"o, Alice: put the cursor at index 1, Alice: insert \"c");
    page.tap("Carol: put the cursor at index 0, Carol: insert \"h, Bob: insert \"g");
    page.tap("Alice: insert \"t, Alice: delete, Alice: insert \"a");
    page.assert_shows("|h|d|c|a|o|g|", 3);
}

#[test]
fn toggle_reconnects_only_its_own_device() {
    let mut page = Page::open("or-set", "off");
    page.tap("Carol: go offline, Alice: go offline, Carol: go online");
    page.assert_shows("|online|", 2);
    page.tap("Alice: go online");
    page.assert_shows("|online|", 3);
}

#[test]
fn device_names_the_limit_that_stops_its_edits() {
    let mut page = Page::open("text", "off");
    page.tap("Alice: go offline");
    for (edit, limit) in
        [("Alice: insert", "Limit: 16 letters"), ("Alice: delete", "Limit: 32 unsynced edits")]
    {
        for _ in 0..16 {
            page.assert_shows(limit, 0);
            page.tap(edit);
        }
        page.assert_shows(limit, 1);
    }
    page.tap("Alice: go online");
    page.play(500_000);
    page.assert_shows("Limit", 0);
}
