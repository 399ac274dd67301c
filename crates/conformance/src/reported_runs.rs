//! Regression tests of verdicts: runs that were once judged wrongly, and a sample of swarm trials.

use faultscope_framework::analysis::{assumptions, verdict};
use faultscope_framework::run::session::SessionEvent;

use crate::prelude::*;

/// `reported_runs.txt` lists runs that once got a wrong verdict. Each line holds the expectation after 15 s and the run spec:
///
/// - `holds`: no claimed property is violated.
/// - `outside`: the run names a violated assumption.
/// - `keeps:ID`: the property is checked and not violated, even outside the assumptions.
/// - `violates:ID`: the property is violated.
pub fn reported_runs_get_the_right_verdict(lab: &'static Lab) {
    let lines = data_lines(lab, "reported_runs.txt");
    let mut problems = Vec::new();
    for (expected, spec) in lines.iter().map(|line| line.split_once(' ').expect(line)) {
        let mut session = open_link(lab, spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
        let outside = assumptions::summarize(&assumptions::violations(&session, u64::MAX), Lang::En);
        if expected != "outside" {
            session.advance(15_000_000, 1_000_000);
        }
        let results =
            session.properties().iter().map(|property| verdict::evaluate_property(&session, property));
        let violated: Vec<&str> = results
            .filter(|result| result.is_claimed && result.is_violated())
            .map(|result| result.id)
            .collect();
        let is_right = match expected {
            "holds" => violated.is_empty() && outside.is_none(),
            "outside" => outside.is_some(),
            _ if expected.starts_with("keeps:") => session.properties().iter().any(|property| {
                expected.strip_prefix("keeps:") == Some(property.id)
                    && property.premise_count > 0
                    && !verdict::for_session(&session, property).is_violated()
            }),
            _ => expected.strip_prefix("violates:").is_some_and(|id| violated.contains(&id)),
        };
        if !is_right {
            problems.push(format!("expected {expected}, but {violated:?} violated and {outside:?}: {spec}"));
        }
    }
    assert!(problems.is_empty(), "{problems:#?}");
}

/// With random settings, faults and commands, a correct variant keeps each claim that needs no violated assumption.
/// Seeds are added until every claim has been judged often enough, so excuses cannot make the test pass.
pub fn swarm_violations_name_an_assumption(lab: &'static Lab) {
    const MAX_SEEDS: u64 = 200;
    let correct = lab.variants.iter().filter(|variant| variant.info().correctness == Correctness::Correct);
    for &variant in correct {
        let mut judged: BTreeMap<&str, u64> = BTreeMap::new();
        let is_enough = (0..MAX_SEEDS).any(|seed| {
            let swarm = trial(lab, variant, seed, 2_000_000).swarm(&[]).evaluate_swarm();
            let swarm = swarm.expect("a swarm trial should be valid");
            let is_complete = !swarm.result.hit_step_limit;
            let failure = swarm
                .required()
                .find(|result| result.is_violated() || is_complete && result.verdict.is_undecided());
            assert_eq!(failure, None, "{}", swarm.result.run);
            for result in swarm.result.properties.iter().filter(|result| result.is_claimed) {
                let is_judged = is_complete && !assumptions::is_excused(&swarm.violated, result.id);
                *judged.entry(result.id).or_default() += u64::from(is_judged);
            }
            judged.values().all(|count| *count >= by_tier(5, 20))
        });
        assert!(is_enough, "{}: too few runs judged a claim: {judged:?}", variant.info().id);
    }
}

/// Opening a run with an overridden setting would show a notice.
pub fn bundled_runs_have_no_overridden_setting(lab: &'static Lab) {
    let runs = lab.lessons.iter().flat_map(|source| crate::lesson_runs::run_specs(source.text));
    for link in runs.map(|run| run.to_string()).chain([lab.opening.to_owned()]) {
        let mut session = open_at_start(lab, &link).expect("the link should open");
        session.prepare_for_display();
        let events = session.drain_events();
        assert!(
            !events.iter().any(|event| matches!(event, SessionEvent::OverriddenSetting(_))),
            "{link}: {events:?}"
        );
    }
}
