//! Opening a lab by a link that names no run.

use faultscope_controller::view_mode::ViewMode;

use crate::prelude::*;

#[test]
fn lab_link_plays_the_opening_scenario_and_keeps_its_url() {
    for lab in faultscope_catalogue::all_labs() {
        let mut page = Page::open(lab.id);
        let expected = faultscope_catalogue::open(lab.opening).unwrap().spec_without_cursor();
        assert_eq!(page.session().spec_without_cursor(), expected);
        assert_eq!(page.controller.state.visible_mode(), ViewMode::Learn, "{}", lab.id);
        let start_us = page.session().now_us();
        for _ in 0..100 {
            assert!(page.frame() && !page.is_url_update_pending(), "{}", lab.id);
            assert_eq!(page.controller.state.live_region().text(), "");
        }
        assert!(page.session().now_us() > start_us);
        assert!(page.is_playing() && page.url() == lab.id, "{}", page.url());
        page.send(Intent::SetViewMode(ViewMode::Play));
        assert_ne!(page.url(), lab.id, "*Play* should have a run of its own");
        page.go_back();
        assert_eq!(page.url().split(':').next(), Some(lab.id));
    }
}

#[test]
fn raft_opens_on_an_election_even_under_reduced_motion() {
    for environment in [Environment::default(), reduced_motion()] {
        let should_play = !environment.prefers_reduced_motion;
        let page = Page::open_in("raft", None, environment);
        assert_eq!(page.is_playing(), should_play);
        let session = page.session();
        assert!(session.world().messages_in_flight().any(|message| message.body.name() == "RequestVote"));
    }
}

#[test]
fn pausing_or_acting_puts_the_run_in_the_url() {
    for intent in [Intent::TogglePlay, Intent::Act(Action::Pause(NodeId::server(2)))] {
        let mut page = Page::open("raft");
        page.frame();
        page.send(intent);
        let link = page.session().link();
        assert_eq!(page.url(), link);
        page.reload();
        assert!(!page.is_playing() && page.session().link() == link);
    }
}

#[test]
fn changing_a_setting_keeps_a_run_playing_or_paused() {
    for (link, is_playing) in [("raft", true), ("raft:basic", false)] {
        let mut page = Page::open(link);
        page.send(Intent::Seed(9));
        assert_eq!((page.session().seed(), page.is_playing()), (9, is_playing));
        assert!(page.url().contains(";s9"), "{}", page.url());
    }
}

#[test]
fn going_back_from_a_lesson_returns_to_the_running_lab() {
    let id = faultscope_catalogue::lab("raft").unwrap().lessons[0].id;
    let mut page = Page::open("raft");
    page.frame();
    page.send_lesson(LessonIntent::Open(id));
    page.settle();
    assert!(page.url() == format!("raft/{id}/1") && page.history_len() == 2, "{}", page.url());
    page.go_back();
    assert!(page.is_playing() && !page.has_lesson() && page.url() == "raft");
}

#[test]
fn play_keeps_its_short_address_until_the_first_move() {
    for link in ["play:raft", "play:ring", "play:commit"] {
        let mut page = Page::open(link);
        for _ in 0..50 {
            page.frame();
        }
        assert_eq!(page.url(), link);
        page.send(Intent::Act(Action::Pause(NodeId::server(1))));
        assert!(page.url().contains("pause.n1"), "{}", page.url());
    }
}

#[test]
fn link_to_a_lesson_adds_no_history_entry_of_its_own() {
    let mut page = Page::open_in("raft", Some(raft().lessons[0].id), Environment::default());
    assert!(page.url() == "raft/first-election" && page.history_len() == 1, "{}", page.url());
}

#[test]
fn back_returns_to_each_place_as_it_was_left() {
    type Visit = fn(&mut Page, &Lab);
    let state = |page: &Page| {
        let position = page.has_lesson().then(|| page.lesson().position());
        (page.controller.state.visible_mode(), position, page.session().spec_without_cursor())
    };
    let visits: [(ViewMode, Visit); 5] = [
        (ViewMode::Learn, |page, lab| {
            page.send_lesson(LessonIntent::Open(lab.lessons[0].id));
            page.leave_step();
        }),
        (ViewMode::Play, |page, _| page.send(Intent::SetViewMode(ViewMode::Play))),
        (ViewMode::Learn, |page, lab| page.navigate(lab.id)),
        (ViewMode::Play, |page, lab| {
            page.navigate(&format!("play:{}", lab.id));
            page.send(Intent::Act(Action::Pause(NodeId::server(1))));
        }),
        (ViewMode::Learn, |page, lab| page.navigate(lab.id)),
    ];
    for lab in LABS {
        let (mut page, mut left) = (Page::open_in(lab.id, None, reduced_motion()), Vec::new());
        for (mode, visit) in visits {
            left.push(state(&page));
            visit(&mut page, lab);
            assert_eq!(page.controller.state.visible_mode(), mode, "{}", lab.id);
        }
        while let Some(expected) = left.pop() {
            page.go_back();
            assert_eq!(state(&page), expected, "{}, entry {}", lab.id, left.len());
        }
    }
}

#[test]
fn play_keeps_its_undo_and_playback_in_the_history_but_not_in_the_link() {
    let is_anothers = |page: &Page| {
        page.controller.state.narrator_view().remarks.iter().any(|it| it.text().contains("omeone"))
    };
    for (link, is_playing) in
        [("play:raft", true), ("play:raft", false), ("play:ring", true), ("play:commit", true)]
    {
        let (mut page, mut earlier) = (Page::open(link), Vec::new());
        let crash = |number| Intent::Act(Action::crash(NodeId::server(number)));
        let set_loss = |ppm: &str| Intent::AdjustSetting("loss_ppm", ppm.to_owned());
        for intent in [set_loss("1"), crash(2), crash(3), set_loss("2")] {
            page.frame();
            earlier.push((page.session().spec_at_cursor(), page.session().now_us()));
            page.send(intent);
        }
        if !is_playing {
            page.key(" ");
        }
        let shared = Page::open(&page.url());
        assert!(!is_anothers(&shared) && !shared.session().can_undo() && !shared.is_playing(), "{link}");
        assert!(is_anothers(&Page::open(&page.session().spec_at_cursor().to_string())), "{link}");
        page.navigate("paxos");
        page.go_back();
        assert!(!is_anothers(&page) && page.is_playing() == is_playing, "{link}");
        while let Some(expected) = earlier.pop() {
            page.reload();
            page.send(Intent::Undo);
            assert_eq!((page.session().spec_at_cursor(), page.session().now_us()), expected);
        }
        assert!(!page.session().can_undo(), "{link}");
    }
}

#[test]
fn named_runs_stay_paused_at_their_start() {
    let opening = faultscope_catalogue::lab("raft").unwrap().opening;
    let embedded = Environment { is_embedded: true, ..Environment::default() };
    for page in [Page::open("raft:basic"), Page::open(opening), Page::open_in("raft:basic", None, embedded)] {
        assert!(!page.is_playing() && page.session().now_us() == 0);
    }
}

#[test]
fn embedded_lab_waits_in_the_opening_scenario_and_restarts_there() {
    let mut page = Page::open_in("raft", None, Environment { is_embedded: true, ..Environment::default() });
    let start = Page::open("raft").session().spec_at_cursor();
    assert!(!page.is_playing() && page.session().now_us() > 0);
    assert_eq!(page.session().spec_at_cursor(), start);
    page.send(Intent::Act(Action::Pause(NodeId::server(2))));
    page.send(Intent::Restart);
    assert_eq!(page.session().spec_at_cursor(), start);
}
