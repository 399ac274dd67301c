//! Checks a student's program, one run at a time.

use faultscope_framework::run::session::Session;
use faultscope_lab::coding_task::maelstrom_test;
use faultscope_lab::{Lab, Variant, code_setting};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};
use faultscope_program_check::{DEFAULT_DURATION_US, DEFAULT_SEEDS, FaultLevel, LevelTotals, trials};
use faultscope_sim::RunSpec;

use crate::mark::{Job, finished};
use crate::{Mark, Status, strings};

/// Says that a program failed the level with this title for a reason or, without one, passed every level up to it.
pub fn describe_result(level: Text, failure: Option<Text>) -> Text {
    match failure {
        Some(reason) => text!(strings::PROGRAM_FAILED, level, reason),
        None => text!(strings::PROGRAM_PASSED, level),
    }
}

/// Opens a program under the challenge's default settings, unless it is too large.
pub(crate) fn open(lab: &'static Lab, variant: &dyn Variant, source: &str) -> Option<Session> {
    let mut spec = RunSpec::new(lab.id, variant.info().id);
    code_setting::set(&mut spec, code_setting::encode(source)?);
    Session::at_start(lab, &spec).ok()
}

/// Returns the reference solution of a challenge.
pub(crate) fn solution(variant: &dyn Variant) -> Option<&'static str> {
    Some(variant.coding_task()?.solution)
}

/// Returns a program without its white space and line comments, for recognising plain copies.
pub(crate) fn without_layout(source: &str) -> String {
    source.lines().filter_map(|line| line.split("//").next()).flat_map(str::split_whitespace).collect()
}

/// Starts checking a program at every level up to `hardest`.
pub(crate) fn job(lab: &'static Lab, variant: &dyn Variant, hardest: FaultLevel, source: &str) -> Job {
    let Some(session) = open(lab, variant, source) else {
        let reason = text!(strings::PROGRAM_TOO_LARGE, max = code_setting::MAX_SOURCE_BYTES);
        return finished(Mark::zero(Status::Wrong, reason));
    };
    // Maelstrom's conventions demand less than the task does.
    if maelstrom_test(variant, session.settings()).is_some() {
        return finished(Mark::zero(Status::Wrong, text!(strings::PROGRAM_FOR_NODEJS)));
    }
    let trial = trials(&session, DEFAULT_DURATION_US);
    let mut level = FaultLevel::None;
    let mut totals = LevelTotals::default();
    Box::new(move || {
        let failed =
            move |reason| Mark::zero(Status::Wrong, describe_result(level.title().to_text(), Some(reason)));
        let seed = totals.runs;
        let run = level.check(trial(level, totals.runs));
        totals.add(&run);
        if let Some(violation) = run.violation {
            let reason = text!(strings::PROGRAM_VIOLATES, property = violation.property_id(), seed);
            return Some(Mark { failing_run: Some((level, seed)), ..failed(reason) });
        }
        if totals.runs < DEFAULT_SEEDS {
            return None;
        }
        match std::mem::take(&mut totals).inconclusive_reason() {
            Some(reason) => Some(failed(reason)),
            None if level == hardest => Some(Mark::right(0, describe_result(level.title().to_text(), None))),
            None => {
                level = FaultLevel::ALL[level as usize + 1];
                None
            }
        }
    })
}
