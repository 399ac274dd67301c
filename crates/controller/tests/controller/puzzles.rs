//! Puzzles and *Step by step*, played through the picture and the panel.

use std::rc::Rc;

use faultscope_controller::puzzle::{PuzzleIntent, PuzzleView};
use faultscope_controller::script_api;
use faultscope_controller::view_mode::ViewMode;
use faultscope_controller::worker::handlers::handle_request;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::puzzle::Puzzle;
use faultscope_scene::HitTarget;
use faultscope_sim::KeyedRandom;

use crate::boards::envelopes;
use crate::prelude::*;

/// The sizes of a puzzle's diagram at 1280 × 720 and at 390 × 664, each with a language.
const SCREENS: [((f64, f64), Lang); 2] = [((900.0, 630.0), Lang::Zh), ((390.0, 380.0), Lang::En)];
const HINT: Intent = Intent::Puzzle(PuzzleIntent::Hint);

#[track_caller]
fn view(page: &Page) -> Rc<PuzzleView> {
    page.controller.puzzle_view().expect("the run should go step by step")
}

/// Presses the first listed move whose label starts with these words.
#[track_caller]
fn press(page: &mut Page, words: &str) {
    let view = view(page);
    page.send(view.moves.iter().find(|it| it.label.starts_with(words)).expect(words).intent.clone());
}

/// Makes up to `count` random listed moves, each of which must add one complete line.
pub(crate) fn play_randomly(page: &mut Page, seed: u64, count: u64) {
    for index in 0..count {
        let before = view(page);
        let choice = KeyedRandom::new(seed, "move", 0, index).below(before.moves.len().max(1) as u32);
        let Some(chosen) = before.moves.get(choice as usize) else { return };
        page.send(chosen.intent.clone());
        let after = view(page);
        assert_eq!(
            after.own_moves,
            before.position + 1,
            "{}: {:?} in {}",
            chosen.label,
            after.note,
            before.link
        );
        assert!(page.controller.state.live_region().text().contains(&after.lines[before.position]));
    }
}

/// Asks for a hint, and taps what it lights.
fn follow_hint(screen: &mut Screen) {
    screen.page.send(HINT);
    if let Some(request) = &view(&screen.page).hint_request {
        screen.page.input(Input::HintFound(handle_request(serde_json::from_str(request).unwrap())));
    }
    screen.paint();
    let (before, board) = (view(&screen.page), screen.page.controller.board().unwrap().clone());
    if let Some(button) = before.offers.iter().chain(&before.buttons).find(|it| it.is_lit) {
        return screen.page.send(button.intent.clone());
    }
    if let Some((_, envelope)) = envelopes(screen).into_iter().find(|it| Some(it.0) == board.lit_message) {
        screen.tap(envelope.center());
    }
    let lit = board.buttons.iter().find(|it| it.is_lit).map(|it| &it.hotspot);
    let bounds = match board.lit_message {
        Some(id) => screen.surface.scene.body_of(HitTarget::Message(id)),
        None => screen.surface.hotspots.iter().find(|it| Some(&it.hotspot) == lit).map(|it| it.bounds),
    };
    screen
        .tap(bounds.unwrap_or_else(|| panic!("{:?} is not drawn in {}", before.note, before.link)).center());
    assert_eq!(view(&screen.page).own_moves, before.position + 1, "{:?} in {}", before.note, before.link);
}

#[test]
fn tapping_what_hints_light_wins_every_puzzle() {
    for (lab, source) in
        faultscope_catalogue::all_labs().flat_map(|lab| lab.puzzles.iter().map(move |it| (lab, it)))
    {
        for (stray_moves, (size, lang)) in (0..).zip(SCREENS) {
            let environment = Environment { lang, is_phone: size.0 < 400.0, ..reduced_motion() };
            let mut screen = Screen::new(Page::open_in(lab.id, Some(source.id), environment), size);
            play_randomly(&mut screen.page, 1, stray_moves);
            screen.page.send(HINT);
            assert!(!screen.page.controller.has_used_puzzle_hint(), "the first hint is the idea");
            for count in 0.. {
                if view(&screen.page).is_won {
                    break;
                }
                assert!(count < 60, "hints do not win {}", screen.page.url());
                follow_hint(&mut screen);
            }
            let (won, page) = (view(&screen.page), &mut screen.page);
            assert!(page.controller.state.environment.completed_lessons.contains(lab, source.id));
            assert_eq!(won.offers.len(), usize::from(won.rule.is_some()));
            for offer in &won.offers {
                page.send(offer.intent.clone());
                assert!(view(page).is_replay && view(page).note.is_some(), "{}", won.link);
                page.reload();
                assert!(view(page).is_replay, "{}", won.link);
                page.send(offer.intent.clone());
            }
            page.reload();
            assert!(view(page).is_won && view(page).lines == won.lines, "{}", won.link);
            page.send(Intent::Undo);
            assert!(page.controller.puzzle_solution().is_none());
            page.send(Intent::Restart);
            assert!(view(page).lines.is_empty());
        }
    }
}

/// Opens a puzzle with motion, and makes the moves of its best solution.
fn won(lab: &str, id: &str) -> Page {
    let lab = faultscope_catalogue::lab(lab).unwrap();
    let mut page = Page::open_in(lab.id, Some(id), Environment::default());
    for actions in Puzzle::open(lab, lab.lesson(id).unwrap().text).unwrap().solution() {
        page.send(Intent::ActAndPlay(actions.clone()));
    }
    page
}

/// Plays until the page makes no further move, and returns the time in milliseconds for which each earlier position was shown.
fn watch(page: &mut Page) -> Vec<f64> {
    let mut shown_ms = Vec::new();
    while view(page).is_playing {
        let (position, start_ms) = (view(page).position, page.now_ms);
        assert_eq!(view(page).lines.len(), position, "later lines should be withheld");
        page.wait_until(|page| view(page).position != position);
        assert_eq!(view(page).position, position + 1);
        shown_ms.push(page.now_ms - start_ms);
    }
    shown_ms
}

#[test]
fn win_plays_its_damage_and_keeps_the_users_moves() {
    let mut page = won("raft", "figure-8");
    let (win, solution) = (view(&page), page.controller.puzzle_solution().cloned());
    assert!(win.is_won && win.is_playing && win.note.is_none());
    assert!(page.diagram().contains("x=1"));
    assert!(watch(&mut page).len() >= 2);
    let end = view(&page);
    assert!(end.result.is_some() && end.note.as_ref().unwrap().starts_with("Voters compare terms"));
    assert_eq!((end.own_moves, &end.lines[..12], &end.link), (12, &win.lines[..], &win.link));
    assert_eq!(page.controller.puzzle_solution().cloned(), solution);
    let logs: Vec<_> = page
        .session()
        .world()
        .nodes()
        .map(|it| page.session().variant().state(it)["log"].to_string())
        .collect();
    assert!(logs.iter().all(|log| log.contains('2') && !log.contains("x=1") && *log == logs[0]), "{logs:?}");
    page.send(Intent::Undo);
    assert_eq!((view(&page).position, view(&page).lines.len(), view(&page).is_won), (11, 12, false));
}

#[test]
fn replay_is_quick_at_first_and_slow_where_the_runs_part() {
    let mut page = won("commit", "abort-on-restart");
    let own_lines = view(&page).lines.clone();
    page.send(Intent::Puzzle(PuzzleIntent::ToggleReplay));
    assert_eq!((view(&page).position, view(&page).parting_line), (0, Some(4)));
    let shown_ms = watch(&mut page);
    assert!(shown_ms[1] < 700.0 && shown_ms[4] > 4_000.0, "{shown_ms:?}");
    assert!(view(&page).note.as_ref().unwrap().ends_with("The $20 arrives."));
    page.send(Intent::Puzzle(PuzzleIntent::ToggleReplay));
    assert_eq!(view(&page).lines, own_lines);
}

#[test]
fn tap_on_a_line_stops_a_replay() {
    let mut page = won("raft", "two-leaders");
    page.send(Intent::Puzzle(PuzzleIntent::ToggleReplay));
    page.wait_until(|page| view(page).position == 4);
    page.send(Intent::Puzzle(PuzzleIntent::GoTo(2)));
    page.settle();
    assert_eq!((view(&page).position, view(&page).is_playing, view(&page).is_replay), (2, false, true));
}

#[test]
fn entry_that_every_log_has_lost_keeps_its_column() {
    let mut page = won("raft", "late-heartbeat");
    watch(&mut page);
    assert!(page.diagram().contains("index"), "{}", page.diagram());
}

#[test]
fn damage_and_replay_can_be_skipped() {
    let mut page = won("raft", "two-leaders");
    for _ in 0..2 {
        assert_eq!(view(&page).offers[0].label, "Skip to the result");
        page.send(view(&page).offers[0].intent.clone());
        let end = view(&page);
        assert!(!end.is_playing && end.note.is_some() && end.position == end.lines.len());
        page.send(end.offers[0].intent.clone());
    }
    assert!(!view(&page).is_replay && view(&page).result.is_some());
}

#[test]
fn puzzle_takes_only_its_own_moves() {
    let mut page = Page::open_in("raft", Some(raft().puzzles[0].id), Environment::default());
    let start = page.session().spec_at_cursor();
    for intent in [
        Intent::Act(Action::Wipe(NodeId::server(1))),
        Intent::Act(Action::Automatic),
        Intent::Interact { interaction: Interaction::Set("servers", "1".to_owned()), keeps_selection: false },
        Intent::TogglePlay,
    ] {
        page.send(intent);
        page.settle();
        assert!(page.session().spec_at_cursor() == start && view(&page).note.is_some());
    }
    page.send(Intent::SetViewMode(ViewMode::Play));
    assert!(page.controller.board().is_none() && !page.session().world().is_manual());
}

#[test]
fn each_move_adds_a_line_to_which_the_user_can_return() {
    let mut page = Page::open("raft:basic;r1;s1;servers=3;clients=0;manual;t3");
    for words in ["n1: election timeout", "Deliver RequestVote", "n2: Restart"] {
        press(&mut page, words);
    }
    let lines = view(&page).lines.clone();
    assert_eq!(lines[0], "n1 times out, and starts an election for term 1");
    assert_eq!(lines[1], "n2 gets RequestVote from n1, and votes for n1 in term 1");
    assert!(lines[2].starts_with("n2 restarts after a crash"), "{lines:?}");
    page.send(Intent::Puzzle(PuzzleIntent::GoTo(1)));
    assert_eq!((view(&page).position, &view(&page).lines), (1, &lines));
    page.send(Intent::Puzzle(PuzzleIntent::ToggleDrop));
    let id = page.session().world().messages_in_flight().next().unwrap().id;
    page.input(Input::Tap(Selection::Message(id)));
    assert!(matches!(&view(&page).lines[..], [_, last] if last.ends_with("is lost")));
    assert!(view(&page).buttons.iter().any(|it| it.is_pressed == Some(true)), "another message waits");
    let id = page.session().world().messages_in_flight().next().unwrap().id;
    page.input(Input::Tap(Selection::Message(id)));
    page.send(Intent::Puzzle(PuzzleIntent::ToggleDrop));
    assert!(view(&page).buttons.iter().any(|it| it.is_pressed == Some(false) && it.is_disabled));
}

#[test]
fn chinese_line_has_spaces_only_around_latin_words() {
    let environment = Environment { lang: Lang::Zh, ..Environment::default() };
    let mut page = Page::open_in("commit", Some("abort-on-restart"), environment);
    press(&mut page, "送达协调者发给银行 A 的 PREPARE");
    assert_eq!(view(&page).lines, ["银行 A 收到协调者的 PREPARE，投赞成票"]);
}

#[test]
fn every_lab_can_go_step_by_step_and_resume() {
    for lab in faultscope_catalogue::all_labs() {
        let mut page = Page::open(lab.id);
        page.send(Intent::SetViewMode(ViewMode::Play));
        assert_ne!(page.controller.state.narrator_view().can_step, page.session().traits().is_untested);
        if page.session().traits().is_untested {
            continue;
        }
        page.send(Intent::SwitchActivity(Some(STEP_BY_STEP)));
        page.send(Intent::Press(0));
        play_randomly(&mut page, 2, 12);
        let lines = view(&page).lines.clone();
        page.reload();
        assert_eq!(view(&page).lines, lines, "{}", lab.id);
        page.send(Intent::SwitchActivity(None));
        assert!(page.is_playing() && !page.session().world().is_manual(), "{}", lab.id);
        page.send(Intent::Undo);
        assert_eq!(page.session().world().is_manual(), page.controller.state.is_step_by_step(), "{}", lab.id);
    }
}

#[test]
fn first_hint_offers_to_go_back_from_a_spent_budget() {
    let mut page = Page::open_in("ring", Some("dedicated-server"), Environment::default());
    page.send(Intent::Act(Action::command(NodeId::server(1), "move.n2.0.23")));
    page.send(HINT);
    let request = serde_json::from_str(view(&page).hint_request.as_ref().unwrap()).unwrap();
    page.input(Input::HintFound(handle_request(request)));
    assert_eq!(view(&page).offers[0].label, "Go back to the start");
    assert!(!page.controller.has_used_puzzle_hint());
}

#[test]
fn line_of_a_token_move_names_the_keys_that_move() {
    let mut page = Page::open_in("ring", Some("dedicated-server"), Environment::default());
    for (command, line) in [
        ("move.n2.0.9", "You move n2 to 9. No key moves"),
        ("move.n2.0.13", "You move n2 to 13. Keys 10 and 13 go from n1 to n2"),
        ("move.n2.0.12", "You move n2 to 12. Key 13 goes from n2 to n1"),
    ] {
        page.send(Intent::Act(Action::command(NodeId::server(1), command)));
        assert_eq!(view(&page).lines.last().unwrap(), line);
    }
}

#[test]
fn text_view_omits_hotspots_that_the_puzzle_refuses() {
    for (id, can_add) in [("dedicated-server", true), ("six-transfers", false)] {
        let mut screen = Screen::new(Page::open_in("ring", Some(id), reduced_motion()), SCREENS[0].0);
        screen.paint();
        let lists = |words: &str| {
            let mut hotspots = screen.surface.listed_hotspots().map(|it| &it.hotspot);
            hotspots.any(|it| {
                it.label.starts_with(words) && screen.page.controller.lists_hotspot(&it.interaction)
            })
        };
        assert_eq!((lists("Add a server"), lists("Move n1")), (can_add, true), "{id}");
    }
}

#[test]
fn inspect_keeps_the_game_and_seeks_by_moves() {
    let mut page = Page::open("raft:basic;r1;s1;servers=3;clients=0;manual;t3");
    page.send(Intent::Tab(faultscope_controller::intent::Tab::Events));
    press(&mut page, "n1: election timeout");
    let step = page.session().step();
    press(&mut page, "Deliver RequestVote");
    page.reload();
    assert!(page.controller.state.is_inspecting());
    page.send(Intent::SeekStep(4));
    assert_eq!(page.session().step(), step);
    page.send(Intent::SetViewMode(ViewMode::Play));
    assert_eq!((view(&page).position, view(&page).lines.len()), (1, 2));
}

#[test]
fn step_by_step_reports_a_violation() {
    let mut page = Page::open("raft:forget-vote;r1;s1;servers=3;clients=0;manual;t3");
    for words in ["n1: election timeout", "n1: Restart", "n2: election timeout"] {
        press(&mut page, words);
    }
    assert_eq!(view(&page).note, None);
    let moves = view(&page).moves.clone();
    page.send(moves.into_iter().find(|it| it.label.ends_with("from n2 to n1")).unwrap().intent);
    assert!(view(&page).note.is_some(), "n1 has voted twice");
}

#[test]
fn failed_search_for_a_hint_shows_the_reason() {
    let mut page = Page::open_in("ring", Some("dedicated-server"), Environment::default());
    page.send(Intent::Act(Action::command(NodeId::server(1), "move.n2.0.23")));
    page.send(HINT);
    page.input(Input::HintFound(Err("the job was stopped".to_owned())));
    assert_eq!(view(&page).note.as_deref(), Some("The search for a hint failed: the job was stopped"));
}

#[test]
fn embed_refuses_options_that_its_puzzle_or_lesson_would_ignore() {
    for (id, options, refusal) in [
        (Some("two-leaders"), "start 1s", Some("do not apply to a puzzle")),
        (Some("two-leaders"), "speed 2", Some("does not apply to a puzzle")),
        (Some("first-election"), "end 1s", Some("do not apply to a lesson")),
        (Some("first-election"), "speed 2", None),
        (None, "start 1s\nspeed 2", None),
    ] {
        let mut page = Page::open_in("raft", id, Environment::default());
        let (result, _) = script_api::execute(&mut page.controller, &format!("check-attributes {options}"));
        assert_eq!(result.is_ok(), refusal.is_none(), "{id:?}: {options}: {result:?}");
        assert!(
            result.err().zip(refusal).is_none_or(|(message, words)| message.contains(words)),
            "{options}"
        );
    }
}

#[test]
fn start_again_can_be_undone_until_the_next_move() {
    let mut page = won("raft", "two-leaders");
    let solution = page.controller.puzzle_solution().cloned();
    page.send(Intent::Restart);
    assert!(view(&page).lines.is_empty() && view(&page).can_undo);
    page.send(Intent::Undo);
    assert!(view(&page).is_won);
    assert_eq!(page.controller.puzzle_solution().cloned(), solution);

    page.send(Intent::Restart);
    page.send(view(&page).moves[0].intent.clone());
    page.send(Intent::Undo);
    assert!(!view(&page).is_won && !view(&page).can_undo);
}
