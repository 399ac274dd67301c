//! The view in which a link opens, and the *Inspect* drawer.

use faultscope_controller::intent::{Overlay, Tab};
use faultscope_controller::view_mode::ViewMode::{self, Inspect, Learn, Play, Presentation};
use faultscope_framework::render::diagram::legend;
use faultscope_lab::schema::Settings;

use crate::prelude::*;

fn mode(page: &Page) -> ViewMode {
    page.controller.state.visible_mode()
}

#[test]
fn drawer_opens_for_panels_comparisons_and_those_who_left_it_open() {
    for (link, lesson, first_visit, with_preference) in [
        ("raft", None, Learn, Learn),
        ("raft:basic", None, Learn, Inspect),
        ("raft", Some("first-election"), Learn, Learn),
        ("raft:forget-vote", None, Play, Inspect),
        ("raft:basic;r1;s7;@1000crash.n1;t40", None, Play, Inspect),
        ("raft:basic;r1;s7;t40;pevents", None, Inspect, Inspect),
        ("raft:basic;r1;s7&vs=forget-vote", None, Inspect, Inspect),
    ] {
        for (prefers_inspect, expected) in [(false, first_visit), (true, with_preference)] {
            let page = Page::open_in(link, lesson, Environment { prefers_inspect, ..Environment::default() });
            assert_eq!(mode(&page), expected, "{link} {lesson:?}");
            assert_eq!(page.controller.state.shows_timeline(), expected == Inspect, "{link} {lesson:?}");
        }
    }
}

#[test]
fn link_names_an_experiment_by_its_id() {
    for (link, expected) in [
        ("failover:witness;pexperiments", Some("failover-rpo")),
        ("ring:ring;pexperiments_ring-lookup", Some("ring-lookup")),
        ("ring:ring;pexperiments_2", None),
        ("saga:orchestrated;pexperiments_ring-lookup", None),
    ] {
        let page = Page::open(link);
        let shown = match page.controller.state.layout().overlay {
            Some(Overlay::Experiments(index)) => {
                Some(page.session().lab().experiments[usize::from(index)].id)
            }
            _ => None,
        };
        let has_notice = page
            .controller
            .state
            .notice()
            .is_some_and(|notice| notice.message().contains("unknown experiment"));
        assert_eq!((shown, has_notice), (expected, expected.is_none()), "{link}");
    }
}

#[test]
fn drawer_does_not_disturb_a_lesson() {
    let mut page = Page::open_in("raft", Some("first-election"), Environment::default());
    page.send(Intent::SetViewMode(Inspect));
    assert!(page.controller.state.shows_timeline() && page.lesson().is_in_transition());
    assert_eq!(page.controller.state.mode_without_drawer(), Learn);
    page.send(Intent::SetViewMode(Learn));
    assert!(!page.controller.state.shows_timeline() && page.lesson().is_in_transition());
}

#[test]
fn inspecting_a_node_on_a_phone_opens_the_drawer() {
    let mut page = Page::open(&link_at(raft(), 40));
    page.send(Intent::Tab(Tab::Node));
    assert_eq!((mode(&page), page.controller.state.layout().tab), (Inspect, Tab::Node));
    assert_eq!(page.controller.state.mode_without_drawer(), Play);
}

#[test]
fn drawer_keeps_the_narrator() {
    let [closed, open] = [Play, Inspect].map(|view_mode| {
        let mut page = Page::open("play:raft");
        page.send(Intent::Press(0));
        page.send(Intent::SetViewMode(view_mode));
        page.listen(10);
        page.said()
    });
    assert!(!open.is_empty() && open == closed, "{open}");
}

#[test]
fn projector_view_keeps_the_side_panel() {
    for (link, is_play) in [("raft", false), ("raft:forget-vote", true)] {
        let mut page = Page::open(link);
        page.key("w");
        assert_eq!((mode(&page), page.controller.state.shows_play_panel()), (Presentation, is_play));
    }
}

#[test]
fn users_lesson_is_not_hidden_by_play() {
    let mut page = Page::open("raft:forget-vote");
    let lesson = "run raft:basic;r1;s1\nstep\n  text: Five servers.\n";
    page.navigate(&faultscope_lesson::import::link_for_lesson(lesson).unwrap());
    assert!(page.has_lesson() && mode(&page) == Learn);
}

#[test]
fn recorder_has_the_timeline() {
    let mut page = Page::open(&link_at(raft(), 40));
    page.send(Intent::Record(true));
    assert!(mode(&page) == Learn && page.controller.state.shows_timeline());
}

#[test]
fn drawer_opens_for_a_link_that_is_followed_within_the_page() {
    for (link, expected) in [
        ("raft:basic;r1;s7;t40", Play),
        ("raft:basic;r1;s7;t40;pevents", Inspect),
        ("raft:basic;r1;s7&vs=forget-vote", Inspect),
    ] {
        let mut page = Page::open("raft:forget-vote");
        page.navigate(link);
        assert_eq!(mode(&page), expected, "{link}");
    }
}

#[test]
fn legend_has_one_entry_for_partitions() {
    for id in ["raft", "commit"] {
        let lab = faultscope_catalogue::lab(id).unwrap();
        let entries =
            legend(lab, lab.variants[0], &Settings::defaults(&lab.variants[0].settings()), Lang::En);
        let samples = entries.iter().filter(|entry| entry.description.starts_with("A network partition"));
        assert_eq!(samples.count(), 1, "{id}");
    }
}

#[test]
fn play_link_and_recap_lead_to_the_start_of_play() {
    let state = |page: &Page| (mode(page), page.has_lesson(), page.session().spec_without_cursor());
    for lab in LABS {
        let link = format!("play:{}", lab.id);
        let mut page = Page::open(lab.id);
        page.send(Intent::SetViewMode(Play));
        let start = state(&page);
        let environment = Environment { prefers_inspect: true, ..Environment::default() };
        assert_eq!(state(&Page::open_in(&link, None, environment)), start);
        page.send(Intent::SetViewMode(Learn));
        page.navigate(&link);
        page.reload();
        assert_eq!(state(&page), start);
    }
    let lesson = lessons_of(raft()).next().unwrap();
    let mut page = Page::open(&lesson_link(&lesson, lesson.steps.len() - 1));
    page.leave_step();
    assert!(page.lesson().has_ended());
    page.send(Intent::SetViewMode(Play));
    assert_eq!(state(&page), state(&Page::open("play:raft")));
}

#[test]
#[ignore = "slow"]
fn any_rule_can_be_disabled_and_opened_step_by_step() {
    for lab in LABS.iter().filter(|lab| is_swept(lab.id)) {
        let start = Page::open(&format!("play:{}", lab.id)).session().fork();
        for rule in start.schema().iter().flat_map(|setting| setting.kind.rules()) {
            let link = faultscope_controller::view::panels::rules::step_by_step_link(&start, rule);
            let page =
                Page::open_in(&link, None, Environment { prefers_inspect: true, ..Environment::default() });
            assert!(page.controller.state.is_step_by_step() && page.session().world().is_manual(), "{link}");
            assert!(page.session().settings().disabled_rules().any(|id| id == *rule), "{link}");
        }
    }
}

#[test]
fn link_warns_of_actions_without_effect_until_it_is_corrected() {
    let mut page = Page::open("commit:2pc");
    for (actions, expected) in [
        ("@0crash.n2", Some("@0crash.n2 has no effect: the node has not started yet; choose a later time")),
        (
            "@5crash.n2;@9crash.n2;@900000heal",
            Some(
                "@9crash.n2 has no effect: the node is down · @900000heal has no effect: there is no such partition",
            ),
        ),
        ("@5crash.n2;@9restart.n2", None),
    ] {
        page.navigate(&format!("commit:2pc;r1;s1;transfers=0;{actions}"));
        assert_eq!(page.controller.state.notice().map(|it| it.message().to_owned()).as_deref(), expected);
    }
}

#[test]
fn address_follows_an_activity_that_does_not_edit_the_run() {
    let mut page = super::narrator::play("commit");
    page.listen(30);
    for id in [Some("other"), None] {
        page.flush_url();
        page.send(Intent::SwitchActivity(id));
        assert!(page.is_url_update_pending(), "{id:?}");
    }
}
