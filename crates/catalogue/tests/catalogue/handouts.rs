//! The handouts of built-in lessons.

use faultscope_export::{Answers, lesson_handout};
use faultscope_lab::appearance::RenderOptions;
use faultscope_lesson::Lesson;

#[test]
fn frame_states_only_the_violations_that_its_step_is_about() {
    // Two frames of the third step of `weak-quorum` follow its stale read.
    for (id, lesson, expected) in [("recovery", "domino-effect", 0), ("quorum", "weak-quorum", 2)] {
        let lab = faultscope_catalogue::lab(id).unwrap();
        let lesson = Lesson::parse(lab.lesson(lesson).unwrap().text).unwrap();
        let html = lesson_handout(lab, &lesson, &RenderOptions::default(), Answers::Omitted, None).unwrap();
        let first_steps = html.split(" data-step=\"4\"").next().unwrap();
        assert_eq!(first_steps.matches("\"violation\"").count(), expected, "{id}");
    }
}
