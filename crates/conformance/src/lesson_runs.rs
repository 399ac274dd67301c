//! Lists and plays the runs of a lesson, whose steps may start other runs.

use crate::prelude::*;

pub fn parse(text: &str) -> Lesson {
    Lesson::parse(text).expect("the lesson should parse")
}

/// Returns the specs of a lesson's runs.
pub(super) fn run_specs(text: &str) -> Vec<RunSpec> {
    let lesson = parse(text);
    [lesson.run].into_iter().chain(lesson.steps.into_iter().filter_map(|step| step.run)).collect()
}

/// Plays a lesson, and returns each of its runs at the end of the run's last step.
pub fn played_runs(lab: &'static Lab, text: &str) -> Vec<Session> {
    let (lesson, mut runs) = (parse(text), Vec::new());
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should start");
    for step in &lesson.steps {
        runs.extend(step.run.is_some().then(|| session.fork()));
        player.next(&mut session).expect("the step should play");
    }
    runs.push(session);
    runs
}
