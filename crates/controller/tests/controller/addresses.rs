//! The address holds what is on the screen: a fresh page that opens it shows the same run, picture and verdicts.

use faultscope_controller::Controller;
use faultscope_controller::activities::LoadedActivities;
use faultscope_controller::intent::Overlay;
use faultscope_controller::intent::Tab;
use faultscope_controller::puzzle::PuzzleIntent;
use faultscope_controller::session_handle::SessionHandle;
use faultscope_controller::view::panels::share::{ShownProgress, omission_note};
use faultscope_controller::view_mode::ViewMode;
use faultscope_framework::render::diagram::{Frame, render_into};
use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::focus::Focus;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::control::ControlKind;
use faultscope_lesson::Lesson;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::lesson::progress::{LessonProgress, LessonTask};
use faultscope_lesson::narrator::{Remark, RemarkKind};
use faultscope_lesson::puzzle::Puzzle;
use faultscope_scene::Scene;
use faultscope_testing::by_tier;

use crate::prelude::*;
use crate::puzzles::play_randomly;
use crate::random_player::moves::Move;
use crate::screen::DESKTOP;

/// The labs of the fast tests. The slow ones take all.
const SAMPLE_LABS: [&str; 3] = ["commit", "raft", "ring"];

pub(crate) fn sample_labs() -> impl Iterator<Item = &'static Lab> {
    SAMPLE_LABS.into_iter().map(|id| faultscope_catalogue::lab(id).unwrap())
}

pub(crate) fn swept_labs() -> impl Iterator<Item = &'static Lab> {
    faultscope_catalogue::all_labs().filter(|lab| is_swept(lab.id))
}

/// Returns the diagram of a session on the page.
pub(crate) fn picture(page: &Page, session: &Session) -> Scene {
    let state = &page.controller.state;
    let lesson = state.lesson_state().lesson();
    let options = RenderOptions {
        width: DESKTOP.0,
        height: DESKTOP.1,
        now_us: session.now_us(),
        accepts_gestures: true,
        selection: state.selection().in_picture.clone(),
        masked_nodes: lesson.map_or_else(Vec::new, LessonProgress::masked_nodes),
        masked_parts: lesson.map_or_else(Vec::new, LessonProgress::masked_parts),
        is_dashboard: state.is_on_call(),
        figure: state.figure_phase(),
        ..RenderOptions::default()
    };
    // Which messages are routine depends on how long the latest move took to play.
    let focus = &Focus { ignored_types: Vec::new(), ..session.focus().clone() };
    // The cards of a board keep their places from move to move, so only the moves that they offer are compared.
    render_into(Scene::default(), Frame { focus, ..session.into() }, &options)
}

/// Returns what a page shows, as named parts.
fn shown(page: &Page) -> Vec<(&'static str, String)> {
    let (state, session) = (&page.controller.state, page.session());
    let verdicts = Vec::from_iter(session.state().properties.iter().map(|it| (it.id, it.is_violated())));
    let listed = session.properties().iter().map(|it| format!("{} {:?}", it.id, it.status));
    let lesson = state.lesson_state().lesson().map(|lesson| {
        let answers = (lesson.is_revealed(), lesson.choice(), lesson.predictions(), lesson.missing_tasks());
        (lesson.position(), lesson.has_ended(), lesson.beat_position(), lesson.told_beats(), answers)
    });
    let puzzle = page.controller.puzzle_view().map(|view| {
        (
            view.lines[..view.position].to_vec(),
            view.is_won,
            view.is_replay,
            view.result.clone(),
            Vec::from_iter(view.moves.iter().map(|it| it.label.clone())),
        )
    });
    let exercise = page.controller.exercise_view().map(|view| {
        // The account of the lesson's solution is written once, and omits the moves that the reader adds.
        (view.state, view.budget, (view.state != AttemptState::SolutionShown).then_some(view.report))
    });
    let comparison = state.comparison().map(|it| picture(page, &it.handle.read()));
    let divergence = state.comparison().map(|it| it.summary(&session, Lang::En).last_shared_step);
    let is_told = state.shows_play_panel() && puzzle.is_none();
    let told = is_told.then(|| state.narrator_view());
    vec![
        (
            "place",
            format!("{} {:?} {:?}", page.controller.activity_id(), state.visible_mode(), state.layout().tab),
        ),
        ("cursor", format!("{:?}", session.cursor_position())),
        ("run", format!("{:x}", session.world().fingerprint())),
        ("verdicts", format!("{verdicts:?} {}", session.hides_verdicts())),
        ("listed verdicts", format!("{:?}", state.is_inspecting().then(|| Vec::from_iter(listed)))),
        ("lesson", format!("{lesson:?}")),
        ("exercise", format!("{exercise:?}")),
        ("puzzle", format!("{puzzle:?}")),
        ("selection", format!("{:?}", state.is_inspecting().then(|| state.selection().item))),
        ("picked", format!("{:?}", state.selection().in_picture)),
        ("history", format!("{:?}", told.map(|view| Vec::from_iter(view.remarks.iter().map(Remark::text))))),
        ("picture", format!("{:?}", picture(page, &session))),
        ("comparison", format!("{comparison:?}")),
        ("divergence", format!("{divergence:?}")),
    ]
}

/// Returns the large sentence of *Play*, unless it says why a move was refused, which no link holds.
fn sentence(page: &Page) -> Option<String> {
    let view = page.controller.state.narrator_view();
    let is_told = page.controller.state.shows_play_panel() && page.controller.puzzle_view().is_none();
    view.sentence.as_ref().filter(|it| is_told && it.kind != RemarkKind::Refusal).map(Remark::text)
}

/// Opens the address of a page that stands still in a fresh one, and describes the first difference.
fn difference(page: &mut Page) -> Option<String> {
    let address = page.url();
    let mut fresh = Page::open(&address);
    // The start of *Play* is quiet, and its short link promises no moment of it.
    if address.starts_with("play:") {
        return (fresh.session().spec_without_cursor() != page.session().spec_without_cursor())
            .then_some(address);
    }
    fresh.settle();
    let sentences =
        sentence(page).map(|sent| (("sentence", sent), ("sentence", sentence(&fresh).unwrap_or_default())));
    let ((name, sent), (_, received)) =
        shown(page).into_iter().zip(shown(&fresh)).chain(sentences).find(|(a, b)| a != b)?;
    let common = sent.chars().zip(received.chars()).take_while(|(a, b)| a == b).count();
    let [sent, received] = [sent, received]
        .map(|text| String::from_iter(text.chars().skip(common.saturating_sub(80)).take(200)));
    Some(format!("{address}\n  {name}: {sent}\n  became: {received}"))
}

#[track_caller]
pub(crate) fn assert_none(differences: &[String]) {
    assert!(differences.is_empty(), "{} differ:\n{}", differences.len(), differences.join("\n"));
}

pub(crate) fn watch(page: &mut Page, duration_ms: f64) {
    let end_ms = page.now_ms + duration_ms;
    while page.now_ms < end_ms && page.frame() {}
}

/// Makes random moves in *Play*, then in *Inspect*, in a comparison or step by step, and tries the address after each.
fn try_game(lab: &'static Lab, seed: u64) -> Option<String> {
    let variant =
        Move::draw(seed, 0).pick("variant", lab.variants).filter(|_| seed > 0).unwrap_or(&lab.variants[0]);
    let mut screen = Screen::open(&format!("{}:{}", lab.id, variant.info().id), DESKTOP, Lang::En);
    screen.page.frame_ms = 50.0;
    for index in 0..9 {
        let made = Move::draw(seed, index);
        let page = &mut screen.page;
        match (index, seed % 3) {
            (6, 0) => page.send(Intent::SetViewMode(ViewMode::Inspect)),
            (7, 0) => page.send(Intent::SeekTime(made.pick("time", 0..100).unwrap() * 1_777)),
            (8, 0) => page.send(Intent::Tab(Tab::Node)),
            (6, 1) => {
                let other = made.pick("other", lab.variants).unwrap().info().id;
                page.send(Intent::Compare(Some(ComparisonSpec::Variant(other.to_owned()))));
            }
            (6, 2) if page.controller.state.narrator_view().can_step => {
                page.send(Intent::SwitchActivity(Some(STEP_BY_STEP)));
            }
            _ if page.controller.puzzle_view().is_some() => play_randomly(page, seed + index, 2),
            _ => {
                made.make(&mut screen);
                watch(&mut screen.page, made.pace_ms().unwrap_or(4_000.0));
                screen.page.send(Intent::Pause);
            }
        }
        screen.page.settle();
        screen.paint();
        if let Some(difference) = difference(&mut screen.page) {
            return Some(format!("game {seed}, move {index}: {difference}"));
        }
    }
    None
}

#[test]
fn address_holds_random_games() {
    assert_none(&Vec::from_iter(sample_labs().zip(0..).filter_map(|(lab, seed)| try_game(lab, seed))));
}

#[test]
#[ignore = "slow"]
fn address_holds_random_games_in_every_lab() {
    let games = swept_labs().flat_map(|lab| (0..by_tier(6, 100)).map(move |seed| (lab, seed)));
    assert_none(&Vec::from_iter(games.filter_map(|(lab, seed)| try_game(lab, seed))));
}

#[test]
fn address_tells_the_latest_move_and_meets_no_challenge() {
    let press = |lab: &str, label: &str| {
        let page = Page::open(&format!("play:{lab}"));
        let controls = page.session().variant().controls(page.session().world(), page.session().settings());
        Intent::Press(controls.iter().position(|it| it.label.get(Lang::En) == label).unwrap())
    };
    let set = |key, value: &str| Intent::AdjustSetting(key, value.to_owned());
    let (write, read) = (press("quorum", "Write a value"), press("quorum", "Read the value"));
    let crash = Intent::Act(Action::crash(NodeId::server(2)));
    let games = [
        (
            "quorum",
            vec![(set("write_quorum", "2"), 0.0), (write.clone(), 3_500.0), (read.clone(), 5_000.0)],
            "reads 2",
        ),
        (
            "quorum",
            vec![(write.clone(), 300.0), (crash.clone(), 300.0), (read, 9_000.0)],
            "Without Replica n2",
        ),
        ("quorum", vec![(write, 100.0)], "You asked"),
        ("quorum", vec![(crash, 3_000.0), (Intent::Undo, 100.0)], "n2"),
        ("ring", vec![(press("ring", "Add server"), 3_000.0), (set("look_up", "banana"), 4_000.0)], "banana"),
        ("commit", vec![(press("commit", "Crash the coordinator"), 100.0)], "“Crash the coordinator”"),
        ("commit", vec![(press("commit", "Crash the coordinator"), 6_000.0)], "You crashed the coordinator"),
    ];
    let mut differences = Vec::new();
    for (lab, moves, words) in games {
        let mut page = Page::open(&format!("play:{lab}"));
        page.frame_ms = 50.0;
        for (intent, duration_ms) in moves {
            page.send(intent);
            watch(&mut page, duration_ms);
        }
        page.send(Intent::Pause);
        page.settle();
        assert!(sentence(&page).unwrap().contains(words), "{words}: {:?}", sentence(&page));
        differences.extend(difference(&mut page));
        let mut fresh = Page::open(&page.url());
        fresh.settle();
        assert_eq!(fresh.url(), page.url());
        fresh.send(Intent::Play);
        watch(&mut fresh, 10_000.0);
        assert!(!fresh.met().contains(&true), "{}", page.url());
    }
    assert_none(&differences);
}

#[test]
fn address_keeps_the_sheet_and_the_sentence_after_a_change_of_setting() {
    let mut page = Page::open("play:raft");
    page.send(Intent::Act(Action::crash(NodeId::server(1))));
    page.send(Intent::Pause);
    page.send(Intent::Overlay(Some(Overlay::Settings)));
    page.send(Intent::Setting("servers", "3".to_owned()));
    assert!(page.url().contains("psettings"), "{}", page.url());
    assert_eq!(difference(&mut page), None);
}

#[test]
fn comparison_diverges_for_the_receiver_when_it_does_for_the_sender() {
    let mut page = Page::open("play:paxos");
    page.frame_ms = 50.0;
    let controls = page.session().variant().controls(page.session().world(), page.session().settings());
    let propose = controls.iter().position(|it| it.label.get(Lang::En) == "Propose two values");
    page.send(Intent::Press(propose.unwrap()));
    watch(&mut page, 1_500.0);
    page.send(Intent::Pause);
    page.send(Intent::Compare(Some(ComparisonSpec::Variant("ignores-accepted".to_owned()))));
    for _ in 0..60 {
        page.settle();
        assert_eq!(difference(&mut page), None);
        let next = page.session().step() + 1;
        page.send(Intent::SeekStep(next));
    }
}

#[test]
fn first_step_of_a_lesson_is_linked_by_its_end_once_it_has_played() {
    let mut page = Page::open("raft/first-election");
    assert_eq!(page.url(), "raft/first-election");
    page.settle();
    assert_eq!(page.url(), "raft/first-election/1");
}

/// Reads a lesson carelessly to its end, and tries the address at every rest.
fn try_lesson(lab: &Lab, lesson: &Lesson, seed: u64) -> Option<String> {
    let mut page = Page::open(&format!("{}/{}", lab.id, lesson.id));
    page.frame_ms = 50.0;
    for index in 0..60 {
        let made = Move::draw(seed, index);
        if made.pick("pause", 0..3) == Some(0) && page.lesson().is_in_transition() {
            watch(&mut page, f64::from(made.pick("time", 1..80).unwrap()) * 100.0);
            if page.is_playing() {
                page.send(Intent::TogglePlay);
            }
        }
        page.settle();
        if let Some(difference) = difference(&mut page) {
            return Some(format!("reading {seed}, move {index}: {difference}"));
        }
        if page.lesson().has_ended() {
            break;
        }
        let mut intents = vec![Intent::Lesson(LessonIntent::Next); 2];
        if let Some(question) = page.lesson().question().filter(|_| page.lesson().is_awaiting_answer()) {
            let choices = (0..question.options.len()).map(LessonIntent::Choose);
            intents = choices.chain([LessonIntent::RevealAnswers]).map(Intent::Lesson).collect();
        } else if let Some(exercise) = page.controller.exercise_view() {
            let buttons = exercise.groups.into_iter().flat_map(|group| group.buttons);
            let moves = Vec::from_iter(buttons.map(|button| button.intent));
            intents.extend(
                ["first", "second", "third"].map(|it| made.pick(it, moves.clone())).into_iter().flatten(),
            );
            intents.extend(
                [LessonIntent::Solve, LessonIntent::Wait, LessonIntent::RevealDiagram].map(Intent::Lesson),
            );
        } else if page.lesson().position() > 0 && made.pick("back", 0..4) == Some(0) {
            intents = [LessonIntent::Back, LessonIntent::GoTo(1)].map(Intent::Lesson).into();
        }
        page.send(made.pick("intent", intents).unwrap());
    }
    None
}

#[test]
fn address_holds_a_careless_reading_of_a_lesson() {
    let first = |(lab, seed)| try_lesson(lab, &lessons_of(lab).next().unwrap(), seed);
    assert_none(&Vec::from_iter(sample_labs().zip(0..).filter_map(first)));
}

#[test]
fn address_holds_the_readers_moves_on_call_but_not_the_fault() {
    let mut page = Page::open("incident/oncall-monday/2");
    page.frame_ms = 50.0;
    page.settle();
    let scripted = page.session().run().actions().to_vec();
    let exercise = page.controller.exercise_view().unwrap();
    let wrong =
        exercise.groups.into_iter().flat_map(|group| group.buttons).map(|button| button.intent).next();
    for intent in [Intent::Lesson(LessonIntent::Wait), wrong.unwrap()] {
        page.send(intent);
        page.settle();
        assert_eq!(difference(&mut page), None);
        let address = page.url();
        assert!(!page.controller.state.is_on_call() || !address.contains('@'), "{address}");
    }
    assert!(page.session().run().actions().len() > scripted.len() && page.controller.state.is_on_call());
}

#[test]
#[ignore = "slow"]
fn address_holds_a_careless_reading_of_every_lesson() {
    let lessons = swept_labs().flat_map(|lab| lessons_of(lab).map(move |lesson| (lab, lesson)));
    assert_none(&Vec::from_iter(
        lessons.zip(0..).filter_map(|((lab, lesson), seed)| try_lesson(lab, &lesson, seed)),
    ));
}

#[test]
#[ignore = "slow"]
fn address_holds_each_position_of_a_puzzle_and_its_ending() {
    let mut differences = Vec::new();
    for (lab, source) in swept_labs().flat_map(|lab| lab.puzzles.iter().map(move |it| (lab, it))) {
        let mut page = Page::open(&format!("{}/{}", lab.id, source.id));
        page.frame_ms = 50.0;
        play_randomly(&mut page, 1, 2);
        differences.extend(difference(&mut page));
        let puzzle = Puzzle::open(lab, source.text).unwrap();
        let moves = puzzle.solution().iter().map(|actions| Intent::ActAndPlay(actions.clone()));
        let ending = [PuzzleIntent::ToggleReplay, PuzzleIntent::GoTo(2), PuzzleIntent::ToggleReplay];
        let start = Intent::Puzzle(PuzzleIntent::GoTo(0));
        for intent in [start].into_iter().chain(moves).chain(ending.map(Intent::Puzzle)) {
            page.send(intent);
            page.settle();
            differences.extend(difference(&mut page));
        }
    }
    assert_none(&differences);
}

/// Presses each button of a lab's start, and leaves at once in every way. Returns the number of buttons with moves still to come.
fn check_pending_moves(lab: &Lab) -> usize {
    let start = || Page::open(&format!("play:{}", lab.id));
    let page = start();
    let controls = page.session().variant().controls(page.session().world(), page.session().settings());
    let actions = |page: &Page| page.session().run().actions().to_vec();
    let mut count = 0;
    for (index, control) in
        controls.iter().enumerate().filter(|(_, it)| matches!(it.kind, ControlKind::Button(_)))
    {
        let pressed = || {
            let mut page = start();
            page.frame_ms = 50.0;
            page.send(Intent::Press(index));
            page.frame();
            page
        };
        let mut page = pressed();
        let (address, made) = (page.url(), actions(&page));
        page.wait_until(|page| {
            page.controller.state.narrator_view().is_finished || !page.is_frame_requested()
        });
        count += usize::from(actions(&page) != made);
        if actions(&page) != made {
            // Whatever reads only the run finds the moves among its actions.
            assert_eq!(
                faultscope_catalogue::open(&address).unwrap().run().actions(),
                actions(&page),
                "{address}"
            );
        }
        let mut reloaded = pressed();
        reloaded.reload();
        let mut returned = pressed();
        returned.navigate(lab.id);
        returned.go_back();
        for mut other in [Page::open(&address), reloaded, returned] {
            assert_eq!(actions(&other), made, "{} in {address}", control.id);
            assert_eq!(other.controller.state.notice().map(|it| it.message().to_owned()), None, "{address}");
            other.frame_ms = 50.0;
            other.send(Intent::Play);
            other.wait_until(|page| {
                page.controller.state.narrator_view().is_finished || !page.is_frame_requested()
            });
            assert_eq!(actions(&other), actions(&page), "{} in {address}", control.id);
            // A refused press has no sentence in the link.
            assert!(
                sentence(&page).is_none() || sentence(&other) == sentence(&page),
                "{:?} in {address}",
                sentence(&other)
            );
        }
    }
    count
}

#[test]
fn fault_that_is_still_to_strike_is_in_the_address() {
    assert!(check_pending_moves(faultscope_catalogue::lab("commit").unwrap()) > 0);
}

#[test]
#[ignore = "slow"]
fn moves_that_are_still_to_come_are_in_the_address_in_every_lab() {
    swept_labs().for_each(|lab| _ = check_pending_moves(lab));
}

#[test]
fn pending_fault_strikes_and_is_told_after_a_reload_or_in_another_view() {
    let compare = Intent::Compare(Some(ComparisonSpec::Setting("participants".to_owned(), "3".to_owned())));
    for intent in [None, Some(compare), Some(Intent::Seed(9)), Some(Intent::SetViewMode(ViewMode::Learn))] {
        let mut page = Page::open("play:commit");
        page.press("crash-coordinator");
        assert!(!page.session().spec_without_cursor().to_string().contains("crash.n1"));
        if let Some(intent) = intent {
            page.send(intent);
        } else {
            let announced = Page::open(&page.url()).refusal();
            assert_eq!(
                announced.as_deref(),
                Some("“Crash the coordinator” takes effect as the run plays on.")
            );
            page.send(Intent::Pause);
            assert_eq!(page.refusal(), announced, "the sender should read the same");
            page.reload();
            assert_eq!(page.refusal(), announced);
            page.send(Intent::Play);
            page.wait_until(|page| page.said().contains("You crashed the coordinator"));
            assert_eq!(page.refusal(), None);
        }
        assert!(page.session().spec_without_cursor().to_string().contains("crash.n1"), "{}", page.url());
    }
}

#[test]
fn pause_at_the_very_start_of_play_is_in_the_address() {
    let mut page = Page::open("play:raft");
    page.press("crash-leader");
    page.send(Intent::Restart);
    assert_eq!(page.url(), "play:raft");
    page.send(Intent::Pause);
    assert!(page.url().starts_with("raft:basic;"), "{}", page.url());
    assert_eq!(difference(&mut page), None);
}

#[test]
fn address_follows_the_result_of_a_run_that_plays_on() {
    let mut page = Page::open("play:raft");
    page.send(Intent::Press(0));
    page.flush_url();
    while !page.controller.state.narrator_view().is_finished {
        page.frame();
        page.flush_url();
    }
    assert!(page.is_playing());
    assert_eq!(Page::open(&page.url()).diagram(), page.diagram());
}

#[test]
fn recap_knows_a_skipped_exercise_also_after_a_reload() {
    let lesson = lessons_of(raft()).next().unwrap();
    let exercise = lesson.steps.iter().position(|step| step.goal.is_some()).unwrap();
    let mut page = Page::open_in("raft/first-election", None, reduced_motion());
    while !page.lesson().has_ended() {
        page.leave_step();
        page.reload();
    }
    assert_eq!(page.lesson().missing_tasks().first(), Some(&LessonTask::Goal(exercise)));
    page.send_lesson(LessonIntent::GoTo(exercise));
    assert!(page.controller.exercise_view().is_some());
    // Nor does a reload turn the lesson's own solution into the reader's.
    page.send_lesson(LessonIntent::Solve);
    page.settle();
    page.reload();
    assert_eq!(page.lesson().missing_tasks().first(), Some(&LessonTask::Goal(exercise)));
    assert!(!page.controller.state.environment.completed_lessons.contains(raft(), &lesson.id));
}

/// An assignment and an embed open a lesson by such a link.
#[test]
fn no_run_of_a_lesson_has_a_setting_that_its_variant_lacks() {
    for lab in LABS {
        for lesson in lessons_of(lab) {
            for index in 0..lesson.steps.len() {
                let mut session = Session::at_start(lab, lesson.run_at(index)).unwrap();
                assert_eq!(session.drain_events(), [], "{}/{}", lab.id, lesson.id);
            }
        }
    }
}

#[test]
fn copied_link_names_the_branches_that_it_leaves_out() {
    let mut page = Page::open(&link_at(raft(), 60));
    assert_eq!(omission_note(&page.session(), ShownProgress::default(), Lang::En), None);
    page.send(Intent::Act(Action::crash(NodeId::server(1))));
    page.send(Intent::SeekStep(30));
    page.send(Intent::Act(Action::crash(NodeId::server(2))));
    let note =
        omission_note(&page.session(), ShownProgress { has_hints: true, has_met_challenges: true }, Lang::En);
    assert_eq!(
        note.as_deref(),
        Some("The link does not include the other branches, the hints and the challenges that you have met.")
    );
}

#[test]
fn messages_that_the_legend_highlights_are_in_the_address() {
    use faultscope_controller::highlight::Highlight;
    let mut page = Page::open("raft:basic;r1;s1;t60;pspacetime");
    for highlight in [Highlight::MessageKind(2), Highlight::Nothing] {
        page.send(Intent::Highlight(highlight));
        assert_eq!(Page::open(&page.url()).controller.state.selection().highlight, highlight);
    }
}

#[test]
fn further_controls_of_inspect_are_in_the_address() {
    let mut page = Page::open("raft:basic;r1;s1;t60;pevents");
    for is_shown in [true, false] {
        page.send(Intent::ShowMoreControls(is_shown));
        assert_eq!(Page::open(&page.url()).controller.state.layout().shows_more_controls, is_shown);
    }
}

#[test]
fn link_that_is_copied_in_step_by_step_names_the_places_of_the_cards() {
    let page = Page::open("raft:basic;r1;s1;manual;psteps");
    let note = omission_note(&page.session(), ShownProgress::default(), Lang::En);
    assert_eq!(note.as_deref(), Some("The link does not include the places of the cards."));
}

#[test]
#[ignore = "slow"]
fn any_numbers_in_a_view_open() {
    const MAX: u64 = u64::MAX;
    for lab in swept_labs() {
        for numbers in
            ["0", "1_2_3", "2_0", "99_99_99_99", "4294967295_4294967295_4294967295", &MAX.to_string()]
        {
            for variant in lab.variants {
                let view = ["at", "picked", "node", "message", "pressed"]
                    .map(|name| format!("{name}_{numbers}"))
                    .join(".");
                let page =
                    Page::open(&format!("{}:{};r1;s1;t60;pnode.view.{view}", lab.id, variant.info().id));
                assert!(!picture(&page, &page.session()).is_empty());
            }
            for kind in 0..7 {
                let moves = format!("moves_{kind}_1_0_9_0_0_7_{kind}_1_1_0_1_1_7_{numbers}");
                let facts = ["undone", "violated", "changed", "pressed", "plan"]
                    .map(|name| format!("{name}_{numbers}"));
                let run = format!("{}:{};r1;s1;@9crash.n1;t60", lab.id, lab.variants[0].info().id);
                for moves in [moves, format!("moves_{kind}_1_1_0_1_0_7_{kind}_0_0_9_0_0_7")] {
                    let page = Page::open(&format!("{run};pview.play.{moves}.{}", facts.join(".")));
                    assert!(!picture(&page, &page.session()).is_empty());
                }
            }
            let view =
                ["answers", "shown", "skipped", "done", "solved", "paused", "attempt", "reached", "own"]
                    .map(|name| format!("{name}_{numbers}"))
                    .join(".");
            let Some(lesson) = lab.lessons.first() else { continue };
            assert!(Page::open(&format!("{}/{}/2/{view}.solution", lab.id, lesson.id)).has_lesson());
        }
    }
}

#[test]
fn address_holds_the_moment_of_a_playing_step_once_the_window_has_lost_the_focus() {
    let mut page = Page::open("raft/first-election");
    page.wait_until(|page| page.session().step() > 5);
    assert!(page.is_playing());
    assert_eq!(page.flush_url().fragment, "#raft/first-election");
    page.input(Input::Blurred);
    let address = page.flush_url().fragment.clone();
    let fresh = Page::open(&address[1..]);
    assert!(page.is_playing() && !fresh.is_playing(), "{address}");
    assert_eq!(fresh.session().cursor_position(), page.session().cursor_position(), "{address}");
}

#[test]
fn untouched_run_that_plays_is_linked_by_its_moment_once_the_window_loses_the_focus() {
    for link in ["balance", "play:raft"] {
        let mut page = Page::open(link);
        let step = page.session().step();
        page.wait_until(|page| page.session().step() > step + 20);
        assert_eq!(page.url(), link);
        page.input(Input::Blurred);
        let address = page.flush_url().fragment.clone();
        assert!(page.is_playing());
        assert_eq!(Page::open(&address[1..]).session().cursor_position(), page.session().cursor_position());
    }
}

#[test]
fn link_names_a_puzzle_while_its_code_loads() {
    let puzzle = raft().puzzles[0].id;
    let run = SessionHandle::new(faultscope_catalogue::open(raft().opening).unwrap());
    let environment = Environment { is_lab_link: true, ..Environment::default() };
    let (controller, _) = Controller::new(run, Some(puzzle), environment, LoadedActivities::default());
    assert!(controller.state.is_puzzle_loading());
    assert_eq!(controller.state.session().read().displayed_link(), format!("raft/{puzzle}"));
}

#[test]
fn open_sheet_is_in_the_address() {
    for mode in [ViewMode::Play, ViewMode::Inspect] {
        for overlay in [Overlay::About, Overlay::Legend, Overlay::Variants] {
            let mut page = Page::open("play:ring");
            page.send(Intent::SetViewMode(mode));
            page.send(Intent::Pause);
            page.send(Intent::Overlay(Some(overlay)));
            let fresh = Page::open(&page.url());
            let layout = fresh.controller.state.layout();
            assert_eq!((layout.overlay, layout.view_mode), (Some(overlay), mode), "{}", page.url());
        }
    }
}
