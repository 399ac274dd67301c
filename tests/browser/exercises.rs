//! The exercise panel and its moves. The controller's tests cover the feedback of every exercise.

use crate::prelude::*;

checks![Once(wrong_move_gets_a_verdict_and_another_try)];

/// An expression that lists the verdict and the buttons, if they are off screen or covered.
const OBSCURED_JS: &str = "[...document.querySelectorAll('.move-bar .btn, .goal-status .headline, .btn.retry')].filter(it => {
    const { left, top, width, height } = it.getBoundingClientRect();
    return [top + 2, top + height - 2].some(y => !it.contains(document.elementFromPoint(left + width / 2, y)));
}).map(it => it.textContent).join()";

const CANVAS_SIZE_JS: &str =
    "(it => [it.clientWidth, it.clientHeight])(document.querySelector('.diagram-canvas'))";

fn press_move(page: &mut Page, name: &str) {
    page.eval(&format!(
        "[...document.querySelectorAll('.move-bar .btn')].find(it => it.textContent === '{name}').click()"
    ));
}

fn wrong_move_gets_a_verdict_and_another_try() {
    let source = faultscope_catalogue::lab("ring").unwrap().lesson("hash-ring").unwrap();
    let lesson = Lesson::parse(source.text).unwrap();
    let link = format!("{};plesson_{}_{}", lesson.run, lesson.id, lesson.steps.len());
    for view in [View::DESKTOP, View::PHONE, View { width: 844, height: 390, ..View::PHONE }] {
        let mut page = Page::open_run(&link, View { reduced_motion: true, ..view });
        wait_for_lesson_text(&mut page);
        page.wait_for(
            "document.querySelector('.goal-status.ready') && document.querySelector('.move-bar .btn')",
        );
        assert_eq!(page.eval("document.querySelectorAll('.commands, .faults, .direct-controls').length"), 0);
        page.wait_for("(it => it.width >= it.clientWidth)(document.querySelector('.diagram-canvas'))");
        let names =
            "[...document.querySelectorAll('.move-bar [role=group] .btn')].map(it => it.textContent).join()";
        assert_eq!(page.eval(names), "cache-1,cache-2,cache-3,cache-4");
        assert_eq!(
            page.eval("document.querySelectorAll('.budget li').length"),
            0,
            "one move needs no budget"
        );
        let size = page.eval(CANVAS_SIZE_JS);
        let gap = "document.querySelector('.move-bar').getBoundingClientRect().top - task.getBoundingClientRect().bottom";
        assert!(
            (0.0..24.0).contains(&page.eval(gap).as_f64().unwrap()),
            "the moves should stand under the task"
        );
        press_move(&mut page, "cache-4");
        page.fast_forward_until(
            "document.querySelector('.goal-status.bad') && !document.querySelector('.hint-card')",
        );
        assert!(text_content(&mut page, ".goal-status[role=status]").contains("cache-3"));
        page.settle();
        assert_eq!(page.eval(OBSCURED_JS), "", "{view:?}");
        assert_eq!(page.eval(CANVAS_SIZE_JS), size, "the verdict should not resize the diagram");
        page.click(".btn.retry");
        page.wait_for("document.activeElement.matches('.goal-status.ready')");
        if view.height >= View::PHONE.height {
            page.wait_for("document.querySelector('.lesson-pane').scrollTop === 0");
        }
        press_move(&mut page, "cache-4");
        page.fast_forward_until("document.querySelector('.goal-status.bad')");
        press_move(&mut page, "cache-2");
        page.fast_forward_until("document.querySelector('.goal-status.ok')");
        page.finish();
    }
}
