//! Lessons, exercises and challenges, played as on the lab page.

use faultscope_assignment::{Answer, Assignment, ItemKind, Offer, Scorecard, Status, TaskList, Visit};
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;
use faultscope_lesson::Player;
use faultscope_lesson::exercise::attempt::AttemptState;
use faultscope_lesson::lesson::progress::{LessonProgress, requested_lesson};
use faultscope_lesson::puzzle::{Puzzle, format_moves};
use faultscope_sim::RunSpec;

use crate::{grade, notes, start, tasks, totals};

/// A lab page that shows an assignment's first task.
struct Tab {
    visit: Visit,
    progress: LessonProgress,
    state: Option<AttemptState>,
    session: Session,
}

fn open_lesson(card: &Scorecard, run: &RunSpec) -> (LessonProgress, Session) {
    let mut session = faultscope_catalogue::open_spec(run).unwrap();
    let text = session.lab().lesson(&card.work().assignment.items()[0].id).unwrap().text;
    let step = requested_lesson(&run.panels).map_or(1, |(_, step)| step);
    let mut progress = LessonProgress::resume(text, step, &mut session).unwrap();
    progress.update_goal_status(&session);
    (progress, session)
}

impl Tab {
    fn open(card: &Scorecard) -> Self {
        let mut visit = Visit::new(card, 0);
        let run = std::iter::repeat_with(|| visit.step(card)).flatten().next().unwrap();
        let (progress, session) = open_lesson(card, &run);
        Self { visit, progress, state: None, session }
    }

    /// Makes the solution's moves without showing it.
    fn reach_goal(&mut self) {
        let (mut session, mut player) = Player::new(self.session.lab(), self.progress.lesson()).unwrap();
        while player.next(&mut session).unwrap() {}
        self.session = player.solved_session(&session).unwrap();
        self.progress.update_goal_status(&self.session);
    }

    /// Submits what the page shows, and returns whether there was anything.
    fn report(&mut self, card: &mut Scorecard) -> bool {
        let observed = self.visit.observe(card, &self.progress, self.state, &self.session);
        let is_submitted = observed.is_some_and(|(task, _, answer)| card.submit(task, answer));
        while card.step() {}
        is_submitted
    }
}

#[test]
#[ignore = "slow"]
fn exercises_can_be_solved_and_reviewed_under_a_students_seed() {
    std::thread::scope(|scope| {
        for lab in faultscope_catalogue::all_labs() {
            scope.spawn(|| solve_and_review_exercises(lab));
        }
    });
}

fn solve_and_review_exercises(lab: &'static Lab) {
    let mut failures = Vec::new();
    let offers = Offer::all(lab, &|_, source| Some(source.text.to_owned()));
    for item in offers.iter().flat_map(|offer| &offer.items).filter(|item| item.kind == ItemKind::Exercise) {
        let mut card = start(&tasks(&item.to_string()), "Ada");
        let mut tab = Tab::open(&card);
        assert!(!tab.report(&mut card), "{item}");
        tab.reach_goal();
        tab.report(&mut card);
        let review = card.submitted_run(0).map(|(run, _)| open_lesson(&card, &run).0);
        if card.mark(0).unwrap().status != Status::Right || review.is_none_or(|it| it.has_open_goal()) {
            failures.push(format!("{item}: {:?}", card.mark(0)));
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
#[ignore = "slow"]
fn showing_the_solution_replaces_the_seed() {
    let mut card = start(&tasks("exercise.raft.first-election"), "Ada");
    let mut first = Tab::open(&card);
    first.progress.solve(&mut first.session).unwrap();
    assert!(first.report(&mut card) && !first.report(&mut card) && first.visit.is_replaced(&card));
    first.progress.retry(&mut first.session).unwrap();
    first.reach_goal();
    assert!(!first.report(&mut card), "repeating the solution should not count");
    card.submit(0, faultscope_assignment::exercise::answer(&first.session).unwrap());
    while card.step() {}
    assert_eq!(card.mark(0).unwrap().status, Status::Unverified, "the run has the first attempt's seed");
    let mut second = Tab::open(&card);
    second.reach_goal();
    assert!(second.report(&mut card));
    assert_eq!(totals(&grade(card.list(), &[card.work().to_file()])), ["Ada 0.5"]);
}

#[test]
fn trying_every_move_gives_half_a_point_and_two_solutions_none() {
    for (solutions, total) in ["Ada 0.5", "Ada 0.5", "Ada 0"].into_iter().enumerate() {
        let mut card = start(&tasks("exercise.ring.hash-ring"), "Ada");
        let mut tab = Tab { state: Some(AttemptState::Missed), ..Tab::open(&card) };
        assert!(tab.report(&mut card) && !tab.report(&mut card));
        for _ in 0..solutions {
            tab.progress.solve(&mut tab.session).unwrap();
            assert!(tab.report(&mut card));
            tab = Tab::open(&card);
        }
        tab.reach_goal();
        tab.report(&mut card);
        assert_eq!(totals(&grade(card.list(), &[card.work().to_file()])), [total]);
    }
}

#[test]
fn only_the_first_response_to_a_lessons_question_counts() {
    for (is_right, total) in [(Some(true), "Ada 1"), (Some(false), "Ada 0"), (None, "Ada 0")] {
        let mut card = start(&tasks("lesson.raft.first-election"), "Ada");
        for (is_right, counts) in [(is_right, true), (Some(true), false)] {
            let mut tab = Tab::open(&card);
            while !tab.progress.is_question_open() {
                tab.progress.next(&mut tab.session).unwrap();
            }
            assert!(!tab.report(&mut card));
            match tab
                .progress
                .question()
                .unwrap()
                .options
                .iter()
                .position(|it| Some(it.is_correct) == is_right)
            {
                Some(choice) => tab.progress.choose(choice),
                None => tab.progress.reveal(),
            }
            assert_eq!(tab.report(&mut card), counts);
        }
        assert_eq!(totals(&grade(card.list(), &[card.work().to_file()])), [total]);
    }
}

#[test]
fn programs_are_checked_and_copies_are_reported() {
    let list = tasks("challenge.playground.echo.none");
    let solution = list.tasks[0].lab.variant("echo").unwrap().coding_task().unwrap().solution;
    let programs = [("Ada", &*format!("// Mine\n{solution}")), ("Bob", "throw 1"), ("Eve", "throw  1")];
    let files = programs.map(|(name, source)| {
        let mut card = start(&list, name);
        assert!(["", source].iter().all(|&source| card.submit(0, Answer::Program(source.to_owned()))));
        card.work().to_file()
    });
    let book = grade(&list, &files);
    assert_eq!(totals(&book), ["Ada 1", "Bob 0", "Eve 0"]);
    assert!(
        notes(&book)[0].ends_with("the reference solution.") && notes(&book)[1].ends_with("that of Eve.")
    );
    assert!(book.rows[1].card.submitted_run(0).unwrap().0.cursor.is_some(), "it should open at the failure");
}

#[test]
fn program_for_nodejs_cannot_choose_weaker_rules() {
    let list = tasks("challenge.playground.echo.none");
    let source = "process.stdin.on('data', (line) => {
        const { src, dest, body: { type, msg_id, echo } } = JSON.parse(line);
        console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + '_ok', in_reply_to: msg_id, echo } }));
    });";
    let mut card = start(&list, "Ada");
    assert!(card.submit(0, Answer::Program(source.to_owned())));
    assert_eq!(totals(&grade(&list, &[card.work().to_file()])), ["Ada 0"]);
}

#[test]
fn every_lab_offers_each_lesson_once_and_a_ready_assignment() {
    for lab in faultscope_catalogue::LABS {
        let offers = Offer::all(lab, &|_, source| Some(source.text.to_owned()));
        for offer in &offers {
            assert_eq!(offers.iter().filter(|it| it.fragment == offer.fragment).count(), 1);
            assert!(offer.duration_minutes() > Some(0), "{}", offer.fragment);
        }
        let ready = offers.iter().filter(|it| it.is_core).flat_map(|it| it.items.clone()).collect();
        assert!(TaskList::new(Assignment::new(1, "", ready).unwrap()).items.len() > 3, "{}", lab.id);
        let preview = offers[0].preview();
        assert!(preview.len() >= offers[0].items.len(), "{}: {preview:?}", lab.id);
    }
}

#[test]
fn puzzles_are_graded_by_replay_and_a_hint_halves_the_point() {
    for lab in faultscope_catalogue::LABS {
        for source in lab.puzzles {
            let (list, puzzle) =
                (tasks(&format!("puzzle.{}.{}", lab.id, source.id)), Puzzle::open(lab, source.text).unwrap());
            let moves = puzzle.solution();
            for (count, has_used_hint, total) in [
                (moves.len(), false, "Ada 1"),
                (moves.len(), true, "Ada 0.5"),
                (moves.len() - 1, false, "Ada 0"),
            ] {
                let (mut card, text) = (start(&list, "Ada"), format_moves(&moves[..count]));
                let mut visit = Visit::new(&card, 0);
                assert_eq!(requested_lesson(&visit.step(&card).unwrap().panels), Some((source.id, 1)));
                assert_eq!(visit.observe_puzzle(&card, "another", &text, true, has_used_hint), None);
                while let Some((task, _, answer)) =
                    visit.observe_puzzle(&card, source.id, &text, true, has_used_hint)
                {
                    assert!(card.submit(task, answer));
                }
                assert_eq!(totals(&grade(&list, &[card.work().to_file()])), [total], "{}", source.id);
                assert!(puzzle.restore(&card.submitted_run(0).unwrap().0).is_ok(), "{}", source.id);
            }
        }
    }
}

#[test]
fn puzzle_that_is_started_again_is_resumed_at_its_start() {
    const MOVE: &str = "do.n1.move.n2.0.18";
    let mut card = start(&tasks("puzzle.ring.six-transfers"), "Ada");
    let mut visit = Visit::new(&card, 0);
    assert_eq!(visit.observe_puzzle(&card, "six-transfers", "", false, false), None);
    for moves in [MOVE, ""] {
        let (task, _, answer) = visit.observe_puzzle(&card, "six-transfers", moves, false, false).unwrap();
        assert!(card.submit(task, answer));
        assert_eq!(Visit::new(&card, 0).step(&card).unwrap().to_string().contains(MOVE), moves == MOVE);
    }
}

#[test]
fn unfinished_puzzle_is_resumed_and_equal_solutions_are_not_marked() {
    const FIRST: &str = "do.n1.move.n2.0.18";
    let list = tasks("puzzle.ring.six-transfers");
    let play = |card: &mut Scorecard, moves: &str, is_won, has_used_hint| {
        let mut visit = Visit::new(card, 0);
        while let Some((task, _, answer)) =
            visit.observe_puzzle(card, "six-transfers", moves, is_won, has_used_hint)
        {
            assert!(card.submit(task, answer));
        }
        assert!(visit.step(card).unwrap().to_string().contains(FIRST));
        card.work().clone()
    };
    // The run of so many moves would be too long to hand in.
    let detour = "do.n1.move.n3.0.3;do.n1.move.n3.0.4;".repeat(12);
    let solution = format!("{detour}{FIRST};do.n1.move.n3.0.6;do.n1.move.n4.0.12;do.n1.move.n5.0.24");
    let mut files = Vec::new();
    for (name, has_used_hint) in [("Ada", false), ("Bo", false), ("Cy", true)] {
        let mut card = start(&list, name);
        let early = play(&mut card, FIRST, false, false);
        assert_eq!(card.mark(0).unwrap().status, Status::Wrong);
        let (mut merged, late) = (early.clone(), play(&mut card, &solution, true, has_used_hint));
        merged.merge(&late);
        merged.merge(&early);
        assert_eq!(merged, late);
        files.extend([early.to_file(), late.to_file()]);
    }
    let book = grade(&list, &files);
    assert_eq!(totals(&book), ["Ada 1", "Bo 1", "Cy 0.5"]);
    assert_eq!(notes(&book), ["", "", ""]);
}
