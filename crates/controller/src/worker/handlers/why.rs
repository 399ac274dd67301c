//! Worker requests that find the causes of a violated or unmet property.

use std::cell::RefCell;

use faultscope_framework::analysis::explain::{Cause, CauseSearch};
use faultscope_lab::failure_trace::TracedStep;
use faultscope_lab::i18n::Lang;
use serde_json::{Value, json};

thread_local! {
    static ANALYSES: RefCell<Vec<CauseSearch>> = const { RefCell::new(Vec::new()) };
}

pub(super) fn run(property: &str, replays: u32, lang: Lang) -> Result<Value, String> {
    ANALYSES.with_borrow_mut(|analyses| {
        let analysis = analyses.iter_mut().find(|analysis| analysis.property() == property);
        let analysis = analysis.ok_or_else(|| format!("no analysis is open for `{property}`"))?;
        Ok(advance(analysis, replays, lang))
    })
}

pub(super) fn open(run: &str, property: &str, until_us: u64) -> Result<Value, String> {
    let mut session = super::open(run)?;
    session.play_ahead(until_us, super::MAX_STEPS);
    let analysis = CauseSearch::new(&session, property);
    let analysis = analysis.ok_or_else(|| format!("`{property}` is neither violated nor unmet"))?;
    let spec = session.spec_without_cursor();
    ANALYSES.with_borrow_mut(|analyses| {
        analyses
            .retain(|known| known.property() != property && known.session().spec_without_cursor() == spec);
        analyses.push(analysis);
    });
    Ok(json!({"replays": 0}))
}

fn advance(analysis: &mut CauseSearch, replays: u32, lang: Lang) -> Value {
    let Some(explanation) = analysis.run(replays).cloned() else {
        return json!({"replays": analysis.replays()});
    };
    let wording = analysis.session().wording(lang);
    let cause =
        |cause: &Cause| json!({"step": cause.step(), "description": analysis.describe_cause(cause, wording)});
    json!({
        "replays": explanation.replays,
        "causes": explanation.causes.iter().map(cause).collect::<Vec<_>>(),
        "steps": analysis.traced_steps(lang).iter().flatten().map(TracedStep::to_json).collect::<Vec<_>>(),
        "verification": analysis.describe_verification(&explanation, lang),
    })
}

#[cfg(test)]
mod tests {

    use faultscope_framework::analysis::verdict;
    use faultscope_lab::Correctness;

    use super::*;

    #[test]
    fn analysis_runs_incrementally_to_completion() {
        let spec =
            faultscope_catalogue::lab("raft").unwrap().variants.iter().find_map(|variant| {
                match variant.info().correctness {
                    Correctness::Naive { broken_by, .. } => Some(broken_by),
                    _ => None,
                }
            });
        let spec = spec.expect("the first lab should have a counterexample");
        let mut session = faultscope_catalogue::open(spec).unwrap();
        session.play_ahead(10_000_000, 100_000);
        let mut properties = session.properties().iter();
        let violated =
            properties.find(|property| verdict::for_session(&session, property).is_violated()).unwrap();
        open(spec, violated.id, 10_000_000).unwrap();
        let response =
            (0..400).find_map(|_| run(violated.id, 2, Lang::En).unwrap()["causes"].as_array().cloned());
        let causes = response.expect("the analysis should finish");
        assert!(!causes.is_empty() && causes.iter().all(|cause| cause["step"].as_u64() > Some(0)));
        assert!(open(spec, "nonesuch", 0).unwrap_err().contains("nonesuch"));
        assert!(run("nonesuch", 1, Lang::En).is_err());
    }

    #[test]
    #[ignore = "slow"]
    fn analysis_of_a_program_lists_the_lost_message() {
        // `delivered` is an invariant under Maelstrom's conventions, and otherwise a liveness property.
        for conventions in [";conventions=maelstrom", ""] {
            let spec = format!("playground:broadcast;servers=2{conventions};@1000cut.n1.n2;@900000heal");
            open(&spec, "delivered", 20_000_000).unwrap();
            let response = run("delivered", u32::MAX, Lang::En).unwrap();
            assert!(response["steps"].to_string().contains("is lost"), "{spec}: {response}");
        }
    }
}
