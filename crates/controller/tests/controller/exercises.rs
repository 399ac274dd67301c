//! Exercises: the reader's actions, their budget, the stored solution and the on-call console.

use faultscope_controller::intent::{Intent, LessonIntent, Overlay, Selection};
use faultscope_controller::view_mode::ViewMode;
use faultscope_controller::{Environment, Input};
use faultscope_core::NodeId;
use faultscope_framework::run::lesson::GoalStatus;
use faultscope_labs::LABS;
use faultscope_sim::Action;
use faultscope_testing::by_tier;

use super::driver::{Page, lesson_link, lessons_of};

/// An exercise that is solved by pausing the leader, `n1`, until another server is elected, and resuming it.
const ELECTION_EXERCISE: &str = "raft:basic;r1;s1;clients=1;commands=0;pstory_first-election_5";
const LEADER: NodeId = NodeId::server(1);

fn goal_status(page: &Page) -> &GoalStatus {
    page.lesson().goal().expect("the step should have a goal").1
}

#[test]
fn acting_starts_playback_and_reaching_the_goal_stops_it() {
    let mut page =
        Page::open_in(ELECTION_EXERCISE, None, Environment { is_phone: true, ..Environment::default() });
    let act = |page: &mut Page, action| {
        page.input(Input::Tap(Selection::Node(LEADER)));
        assert_eq!(page.controller.layout().overlay, Some(Overlay::Actions));
        page.send(Intent::Act(action));
        assert_eq!(page.controller.layout().overlay, None, "the sheet would cover the effect");
    };
    act(&mut page, Action::Pause(LEADER));
    assert!(page.is_playing());
    assert!(goal_status(&page).usage.iter().any(|(verb, used, _)| verb == "pause" && *used == 1));
    page.wait_until(|page| page.session().now_us() > 620_000);
    page.send(Intent::TogglePlay);
    act(&mut page, Action::Resume(LEADER));
    page.settle();
    assert!(goal_status(&page).is_achieved() && !page.is_playing());
    assert!(page.url().contains(&format!(";t{};", page.session().step())), "{}", page.url());

    page.send_lesson(LessonIntent::Next);
    assert!(page.lesson().has_ended());
    assert!(page.controller.environment.completed_lessons.contains(page.session().lab(), "first-election"));
}

#[test]
fn playback_stops_at_the_time_limit_and_the_step_can_be_tried_again() {
    let mut page = Page::open(ELECTION_EXERCISE);
    let start = page.session().cursor_position();
    page.send(Intent::Act(Action::Pause(LEADER)));
    page.settle();
    assert!(goal_status(&page).is_expired && !goal_status(&page).is_achieved());
    page.send_lesson(LessonIntent::Replay);
    page.settle();
    assert_eq!(page.session().cursor_position(), start);
    assert!(page.lesson().has_open_goal() && !goal_status(&page).is_expired);
    assert!(goal_status(&page).usage.iter().all(|(_, used, _)| *used == 0));
}

#[test]
fn shown_solution_reaches_the_goal_but_does_not_solve_it() {
    for lab in LABS {
        let exercises = lessons_of(lab)
            .filter_map(|lesson| Some((lesson.steps.iter().position(|step| step.goal.is_some())?, lesson)));
        for (index, lesson) in exercises.take(by_tier(1, 2, usize::MAX)) {
            let mut page = Page::open(&lesson_link(&lesson, index));
            assert!(page.lesson().has_open_goal() && !goal_status(&page).is_expired, "{}", lesson.id);
            page.send_lesson(LessonIntent::Solve);
            page.settle();
            assert!(goal_status(&page).is_achieved() && page.lesson().is_solution_shown(), "{}", lesson.id);
            assert!(!page.lesson().is_solved(), "{}", lesson.id);
        }
    }
}

#[test]
fn on_call_step_hides_the_fault_until_the_diagram_is_revealed() {
    let steps: Vec<_> = LABS
        .iter()
        .flat_map(|lab| lessons_of(lab))
        .filter_map(|lesson| Some((lesson.steps.iter().position(|step| step.hides_diagram)?, lesson)))
        .take(by_tier(1, usize::MAX, usize::MAX))
        .collect();
    assert!(!steps.is_empty(), "some lesson should have an on-call step");
    for (index, lesson) in steps {
        let environment = Environment { prefers_inspect: true, ..Environment::default() };
        let mut page = Page::open_in(&lesson_link(&lesson, index), None, environment);
        let url = page.url();
        assert!(url.contains(&format!("story_{}_{}", lesson.id, index + 1)) && !url.contains('@'), "{url}");
        assert!(page.controller.is_on_call() && page.controller.visible_mode() == ViewMode::Learn);
        page.key("f");
        assert_eq!(page.controller.layout().overlay, None, "the fault sheet would reveal the fault");
        page.send_lesson(LessonIntent::RevealDiagram);
        assert!(!page.controller.is_on_call() && page.controller.visible_mode() == ViewMode::Inspect);
    }
}
