//! Worker requests that find the causes of a violated or unmet property.
//!
//! - `why open RUN PROPERTY UNTIL_US` starts analysing a property of a run simulated up to that time, and
//!   discards analyses of other runs.
//! - `why run PROPERTY REPLAYS LANG` performs that many more replays. Returns JSON with the replay count and,
//!   once finished, each cause with its step.

use std::cell::RefCell;

use faultscope_framework::analysis::explain::{Cause, CauseSearch};
use faultscope_framework::lab::i18n::Lang;
use serde_json::{Value, json};

thread_local! {
    static ANALYSES: RefCell<Vec<CauseSearch>> = const { RefCell::new(Vec::new()) };
}

/// Handles a causal analysis request, given the arguments after the first word.
pub(super) fn handle_request(args: &[&str]) -> Result<String, String> {
    match *args {
        ["open", run, property, until_us] => open(run, property, super::parse_number("until", until_us)?),
        ["run", property, replays, lang] => {
            let replays = super::parse_number("replays", replays)?.min(u64::from(u32::MAX)) as u32;
            let lang = Lang::ALL.into_iter().find(|known| known.code() == lang);
            let lang = lang.ok_or_else(|| "run: expected a language".to_owned())?;
            ANALYSES.with_borrow_mut(|analyses| {
                let analysis = analyses.iter_mut().find(|analysis| analysis.property() == property);
                let analysis = analysis.ok_or_else(|| format!("no analysis is open for `{property}`"))?;
                Ok(advance(analysis, replays, lang).to_string())
            })
        }
        _ => Err("why: expected open or run".to_owned()),
    }
}

fn open(run: &str, property: &str, until_us: u64) -> Result<String, String> {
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
    Ok(json!({"replays": 0}).to_string())
}

fn advance(analysis: &mut CauseSearch, replays: u32, lang: Lang) -> Value {
    let Some(explanation) = analysis.run(replays).cloned() else {
        return json!({"replays": analysis.replays()});
    };
    let cause = |cause: &Cause| json!({"step": cause.step(), "words": analysis.describe_cause(cause, lang)});
    json!({
        "replays": explanation.replays,
        "causes": explanation.causes.iter().map(cause).collect::<Vec<_>>(),
        "proof": analysis.describe_verification(&explanation, lang),
    })
}

#[cfg(test)]
mod tests {
    use faultscope_framework::analysis::verdict;
    use faultscope_framework::lab::Correctness;
    use faultscope_labs::LABS;

    use super::*;

    #[test]
    fn analysis_runs_incrementally_to_completion() {
        let spec = LABS[0].variants.iter().find_map(|variant| match variant.info().correctness {
            Correctness::Naive { broken_by, .. } => Some(broken_by),
            _ => None,
        });
        let spec = spec.expect("the first lab should have a counterexample");
        let mut session = faultscope_labs::open(spec).unwrap();
        session.play_ahead(10_000_000, 100_000);
        let mut properties = session.properties().iter();
        let violated =
            properties.find(|property| verdict::for_session(&session, property).is_violated()).unwrap();
        handle_request(&["open", spec, violated.id, "10000000"]).unwrap();
        let response = (0..400).find_map(|_| {
            let response: Value =
                serde_json::from_str(&handle_request(&["run", violated.id, "2", "en"]).unwrap()).unwrap();
            response["causes"].as_array().cloned()
        });
        let causes = response.expect("the analysis should finish");
        assert!(!causes.is_empty() && causes.iter().all(|cause| cause["step"].as_u64() > Some(0)));
        assert!(handle_request(&["open", spec, "nonesuch", "0"]).unwrap_err().contains("nonesuch"));
        assert!(handle_request(&["fly"]).is_err());
    }
}
