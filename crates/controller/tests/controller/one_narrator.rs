//! The command and the page give the same answers, however the page divides a forecast into slices.

use faultscope_lab::control::ControlKind;
use faultscope_lesson::narrator::{Remark, Script, check, control_ids};
use faultscope_testing::by_tier;

use crate::addresses::{assert_none, sample_labs, swept_labs};
use crate::driver::narrator_text;
use crate::prelude::*;
use crate::random_player::moves::Move;

const MOVES_PER_GAME: u64 = 6;

fn sentence(page: &Page) -> Option<String> {
    page.controller.state.narrator_view().sentence.as_ref().map(Remark::text)
}

/// Returns a move as the page and as the command take it. Most are presses.
fn draw_move(session: &Session, made: Move) -> Option<(Intent, String)> {
    let kind = made.pick("kind", 0..8)?;
    if kind == 0 && session.can_undo() {
        return Some((Intent::Undo, "undo".to_owned()));
    }
    if kind == 1 {
        let crash = Action::crash(made.pick("node", session.world().servers().map(|it| it.id))?);
        return Some((Intent::ActAndPlay(vec![crash.clone()]), format!("do {crash}")));
    }
    let controls = session.variant().controls(session.world(), session.settings());
    let (index, control) = made.pick("control", controls.into_iter().enumerate())?;
    match control.kind {
        ControlKind::Button(_) if control_ids(session).get(index).is_some_and(|id| id == control.id) => {
            Some((Intent::Press(index), format!("press {}", control.id)))
        }
        ControlKind::Slider { key, stops }
            if session
                .schema()
                .iter()
                .any(|it| it.key == key && it.unit == faultscope_lab::schema::Unit::Count) =>
        {
            let value = made.pick("value", stops.iter())?.to_string();
            Some((Intent::AdjustSetting(key, value.clone()), format!("set {key} {value}")))
        }
        _ => None,
    }
}

fn watch_to_rest(page: &mut Page) {
    page.send(Intent::Play);
    page.wait_until(|page| page.controller.state.narrator_view().is_finished || !page.is_frame_requested());
}

/// Plays a game on a page that runs this many slices after each input. Half of the moves follow at once. Returns each list of
/// instructions after which the run has come to rest, with the sentence then.
fn play(lab: &Lab, seed: u64, slices_per_input: usize) -> Vec<(String, Option<String>)> {
    let mut page = Page::open(&format!("play:{}", lab.id));
    page.frame_ms = 50.0;
    page.slices_per_input = slices_per_input;
    let (mut instructions, mut answers) = (Vec::new(), Vec::new());
    for made in (0..MOVES_PER_GAME).map(|index| Move::draw(seed, index)) {
        let Some((intent, instruction)) = draw_move(&page.session(), made) else { continue };
        let before = page.session().spec_without_cursor();
        page.send(intent);
        while page.controller.pending_press().is_some() && page.slice() {}
        instructions.push(instruction);
        // The command reports a refusal at the moment of the press. It has no words for one that a move has followed.
        let refusal = page.refusal();
        if refusal.is_some() && page.session().spec_without_cursor() == before {
            answers.push((instructions.join("; "), refusal.clone()));
        }
        if page.controller.state.narrator_view().remarks.is_empty()
            || made.pick("waits", [false, true]) == Some(false)
        {
            continue;
        }
        watch_to_rest(&mut page);
        while page.slice() {}
        if refusal.is_none() {
            answers.push((instructions.join("; "), sentence(&page)));
        }
        // Playback may rest between two steps of one instant, which no instruction names.
        let next_us = page.session().now_us() + 1;
        page.send(Intent::SeekTime(next_us));
        page.send(Intent::Pause);
        while page.slice() {}
        page.hesitate(10_000.0);
        instructions.push(format!("until time >= {next_us}us"));
    }
    answers
}

fn differences(lab: &'static Lab, seed: u64) -> Vec<String> {
    let script = Script::parse(&narrator_text(lab.id)).unwrap();
    let variant = Page::open(&format!("play:{}", lab.id)).session().variant().info().id;
    let answers = play(lab, seed, usize::MAX);
    let mut differences = Vec::new();
    for (moves, on_page) in &answers {
        let reports = check::try_moves(lab, &script, variant, moves, Lang::En);
        let of_command = reports.map(|mut reports| reports.pop().unwrap().answer.as_ref().map(Remark::text));
        if of_command.as_ref() != Ok(on_page) {
            differences.push(format!("{} | {moves}\n  page: {on_page:?}\n  command: {of_command:?}", lab.id));
        }
    }
    // With one slice for each input, a quick move comes while the forecast of the last is under way.
    let sliced = play(lab, seed, 1);
    if sliced != answers {
        differences.push(format!("{}, in slices:\n  {sliced:?}\n  at once: {answers:?}", lab.id));
    }
    differences
}

#[test]
fn command_and_page_give_the_same_answers() {
    assert_none(&Vec::from_iter(sample_labs().zip(0..).flat_map(|(lab, seed)| differences(lab, seed))));
}

#[test]
#[ignore = "slow"]
fn command_and_page_give_the_same_answers_in_every_lab() {
    let labs = swept_labs().filter(|lab| LABS.iter().any(|it| it.id == lab.id));
    let games = labs.flat_map(|lab| (0..by_tier(6, 100)).map(move |seed| (lab, seed)));
    assert_none(&Vec::from_iter(games.flat_map(|(lab, seed)| differences(lab, seed))));
}

#[test]
fn press_is_acknowledged_before_anything_is_forecast() {
    let mut page = Page::open("play:raft");
    page.slices_per_input = 0;
    page.press("crash-leader");
    let pressed = page.session().cursor_position();
    assert!(sentence(&page).unwrap().starts_with("You crashed the leader"));
    // Playback waits for the story, which decides its pace.
    for _ in 0..10 {
        assert!(page.frame());
    }
    assert_eq!(page.session().cursor_position(), pressed);
    let slices = std::iter::from_fn(|| page.slice().then_some(())).count();
    assert!(slices > 10, "{slices}");
    page.slices_per_input = usize::MAX;
    watch_to_rest(&mut page);
    assert!(sentence(&page).unwrap().contains("new leader"));
}

#[test]
fn request_after_a_fault_is_planned_once_the_fault_has_been_forecast() {
    let mut page = Page::open("play:replication");
    page.slices_per_input = 0;
    let writes = |page: &mut Page| page.url().matches("do.c1.write").count();
    let before = page.session().run().actions().len();
    page.press("partition");
    assert!(page.url().contains("cut."), "{}", page.url());
    assert_eq!(writes(&mut page), before, "the press should not have waited for the forecast");
    while page.slice() {}
    assert_eq!(writes(&mut page), before + 1, "{}", page.url());
    page.slices_per_input = usize::MAX;
    watch_to_rest(&mut page);
    assert_eq!(page.session().spec_without_cursor().to_string().matches("do.c1.write").count(), before + 1);
}

/// Sends the intents at once, with this many slices after each. Returns whether the first was left to later slices, and the actions
/// and sentence at rest.
fn send_at_once(
    mut page: Page,
    intents: &[Intent],
    slices_per_input: usize,
) -> (bool, String, Option<String>) {
    page.frame_ms = 50.0;
    page.slices_per_input = slices_per_input;
    let before = page.session().spec_at_cursor();
    page.send(intents[0].clone());
    let is_pending = page.controller.pending_press().is_some();
    if is_pending {
        page.frame();
        assert_eq!(page.session().spec_at_cursor(), before, "nothing should change the run meanwhile");
    }
    intents[1..].iter().for_each(|intent| page.send(intent.clone()));
    page.slices_per_input = usize::MAX;
    while page.slice() {}
    watch_to_rest(&mut page);
    (is_pending, page.session().spec_without_cursor().to_string(), sentence(&page))
}

#[test]
fn press_that_looks_ahead_is_planned_in_slices_and_later_inputs_wait_for_it() {
    let mut pending = 0;
    for lab in ["commit", "replication", "lock", "queue"] {
        let open = || Page::open(&format!("play:{lab}"));
        let controls =
            open().session().variant().controls(open().session().world(), open().session().settings());
        for (index, _) in
            controls.iter().enumerate().filter(|(_, it)| matches!(it.kind, ControlKind::Button(_)))
        {
            let intents = [Intent::Press(index), Intent::Press(0)];
            let (is_pending, run, said) = send_at_once(open(), &intents, 0);
            assert_eq!(
                (false, run, said),
                send_at_once(open(), &intents, usize::MAX),
                "{lab}, button {index}"
            );
            pending += usize::from(is_pending);
        }
    }
    assert!(pending > 0);
}

#[test]
fn button_of_a_figure_is_planned_in_slices() {
    let open =
        || Page::open_figure("lab raft\ncontrol press crash-leader; wait; press write as Crash and write");
    let press = [Intent::for_activity(FigurePress(0))];
    let (is_pending, run, said) = send_at_once(open(), &press, 0);
    assert!(is_pending && run.contains("crash.") && run.contains("write"), "{run}");
    assert_eq!((false, run, said), send_at_once(open(), &press, usize::MAX));

    let mut page = open();
    page.slices_per_input = 0;
    page.send(press[0].clone());
    assert!(page.controller.figure_view().unwrap().controls[0].is_waiting);
    while page.controller.pending_press().is_some() && page.slice() {}
    assert!(page.controller.saved_state().unwrap().contains("write"));
    assert!(!page.session().is_link_prepared(), "the fingerprint should be left to later slices");
    while page.slice() {}
    assert!(page.controller.saved_state().unwrap().contains(";f"));
}

#[test]
fn request_follows_a_fault_that_replaces_its_own_button() {
    let mut page = Page::open("play:crdt");
    page.press("disconnect");
    watch_to_rest(&mut page);
    let last = page.session().run().actions().last().unwrap().action.clone();
    assert!(matches!(last, Action::Command { .. }), "{last}");
}

#[test]
fn move_in_play_leaves_the_future_and_the_links_fingerprint_to_later_slices() {
    let mut page = Page::open("raft:basic;r1;s7;t60");
    page.send(Intent::SetViewMode(faultscope_controller::view_mode::ViewMode::Play));
    assert!(page.session().len() > 500);
    page.slices_per_input = 0;
    page.send(Intent::Act(Action::crash(NodeId::server(1))));
    assert!(page.session().len() < 100, "{} steps were simulated", page.session().len());
    assert!(!page.session().is_link_prepared());
    let at_once = page.session().fork().link();
    while page.slice() {}
    assert!(page.session().is_link_prepared());
    assert_eq!(
        page.session().spec().fingerprint,
        faultscope_catalogue::open(&at_once).unwrap().spec().fingerprint
    );
}
