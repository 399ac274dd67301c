//! The main paths of every lab and the playground, which also run on the development site.

use faultscope_framework::run::session::SessionEvent;
use faultscope_lesson::Player;
use faultscope_sim::RunSpec;

use super::lab_page::{assert_step_text, first_server, skip_transition, wait_until_hatched};
use crate::prelude::*;

checks![
    EveryLab(run_plays_crashes_rewinds_and_is_shared, MainPath),
    EveryLab(first_lesson_plays_to_its_end, MainPath),
    Once(playground_has_the_paths_of_a_lab, MainPath)
];

/// An expression that is true if the diagram's canvas is not blank.
const IS_PAINTED_JS: &str =
    "(it => it.getContext('2d').getImageData(0, 0, it.width, it.height).data.some(Boolean))
    (document.querySelector('.diagram-canvas'))";

fn run_plays_crashes_rewinds_and_is_shared(lab: &'static Lab) {
    let mut page = Page::open_run("", View::WITH_PIXELS);
    page.set_hash(lab.id);
    wait_for_lab(&mut page, lab.id);
    set_inspect(&mut page, true);
    assert_eq!(text_content(&mut page, ".top-bar h1"), lab.title.get(Lang::En));
    assert_eq!(page.eval(IS_PAINTED_JS), true);

    let start_us = now_us(&mut page);
    page.fast_forward_until(&format!("document.querySelector('.app').dataset.nowUs > {start_us}"));
    page.click(".playback .play");
    page.wait_for("document.querySelector('.app').dataset.playing === 'false'");

    let (node, (x, y)) = first_server(&mut page);
    page.click_at(x, y);
    page.wait_for(&format!("document.querySelector('[data-item={node}][aria-pressed=true]')"));
    page.key("c");
    wait_until_hatched(&mut page, node, true);
    wait_for_url(&mut page, &format!("crash.{node}"), true);
    page.key("Escape");
    let (step, crashed) = (current_step(&mut page), diagram_svg(&mut page));

    page.key("ArrowLeft");
    wait_for_step(&mut page, step - 1);
    wait_until_hatched(&mut page, node, false);
    page.key("ArrowRight");
    wait_for_step(&mut page, step);
    assert_eq!(diagram_svg(&mut page), crashed, "stepping back and forth should restore the diagram");

    choose_from_menu(&mut page, ".share");
    page.wait_for("document.querySelector('#share-link')");
    let link =
        page.eval("decodeURIComponent(new URL(document.querySelector('#share-link').value).hash.slice(1))");
    let link = link.as_str().unwrap();
    assert!(link.parse::<RunSpec>().unwrap().fingerprint.is_some(), "{link}");
    let mut session = faultscope_catalogue::open(link).unwrap();
    assert!(!session.drain_events().contains(&SessionEvent::BehaviorChanged), "{link} differs natively");
    assert_eq!(session.step(), step, "{link}");

    page.set_hash("");
    page.wait_for("document.querySelector('.app.home-page')");
    page.set_hash(link);
    wait_for_lab(&mut page, lab.id);
    wait_for_step(&mut page, step);
    assert_eq!(diagram_svg(&mut page), crashed, "the link should reproduce the diagram");
    open_tab(&mut page, "events");
    let row = session.rows(step, step, Lang::En).pop().unwrap();
    assert_eq!(text_content(&mut page, ".log li.now .log-text"), row.description);
    page.finish();
}

fn first_lesson_plays_to_its_end(lab: &'static Lab) {
    let mut page = Page::open_run(lab.id, View::DESKTOP);
    page.click(&format!(".lesson-list [data-lesson={:?}]", lab.lessons[0].id));
    follow_first_lesson(page, lab);
}

/// Plays the open lesson in the page and natively, answers its questions, and watches the solution of its exercise.
fn follow_first_lesson(mut page: Page, lab: &'static Lab) {
    let lesson = Lesson::parse(lab.lessons[0].text).unwrap();
    let (mut session, mut player) = Player::new(lab, &lesson).unwrap();
    while player.next(&mut session).unwrap() {
        skip_transition(&mut page);
        assert_step_text(&mut page, &player.narration(Lang::En));
        assert_eq!(current_step(&mut page), session.step());
        if let Some(question) = player.question() {
            page.click(".prompt .option");
            let explanation = player.interpolate(&question.options[0].explanation, Lang::En);
            assert_eq!(text_content(&mut page, ".option.on + .explanation"), explanation);
        }
        if player.goal().is_some() {
            let unsolved = text_content(&mut page, ".goal-status");
            page.click(".prompt .show-hint");
            page.click(".prompt .solve");
            skip_transition(&mut page);
            assert_ne!(text_content(&mut page, ".goal-status:not(.bad)"), unsolved);
        }
        page.click(".lesson-nav .primary");
    }
    page.wait_for("document.querySelector('.lesson-end')");
    page.finish();
}

fn playground_has_the_paths_of_a_lab() {
    let lab = faultscope_catalogue::lab("playground").unwrap();
    run_plays_crashes_rewinds_and_is_shared(lab);
    // The editor takes the place of the list of lessons.
    let lesson = Lesson::parse(lab.lessons[0].text).unwrap();
    follow_first_lesson(
        Page::open_run(&format!("{};plesson_{}_1", lesson.run, lesson.id), View::DESKTOP),
        lab,
    );
}
