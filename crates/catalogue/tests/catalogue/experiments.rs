//! Tests of the catalogue's experiments and their errors.

use faultscope_catalogue::{experiment, experiments, open_experiment};
use faultscope_conformance::prelude::*;

#[test]
fn experiments_have_unique_ids_and_translations() {
    let mut ids: Vec<&str> = experiments().map(|(_, experiment)| experiment.id).collect();
    ids.sort_unstable();
    let total = ids.len();
    ids.dedup();
    assert!(total > 0 && ids.len() == total, "{ids:?}");
    for (_, experiment) in experiments() {
        for lang in Lang::ALL {
            let texts = [experiment.title, experiment.question, experiment.method, experiment.source];
            assert!(texts.iter().all(|text| !text.get(lang).is_empty()), "{}", experiment.id);
        }
    }
}

#[test]
fn invalid_input_is_named_in_error() {
    let id = experiments().next().expect("there should be an experiment").1.id;
    let error_for = |id: &str, overrides: &[(&str, &str)], trials| {
        let overrides: Vec<(String, String)> =
            overrides.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
        open_experiment(id, &overrides, trials, 1)
            .err()
            .map(|error| error.message(Lang::En))
            .unwrap_or_default()
    };
    assert!(error_for("nowhere", &[], None).contains("unknown experiment “nowhere”"));
    assert!(error_for(id, &[("nothing", "1")], None).contains("unknown setting “nothing”"));
    assert!(error_for(id, &[], Some(0)).contains("trials"));
    let setting = &(experiment(id).expect("the experiment should exist").settings)()[0];
    assert!(error_for(id, &[(setting.key, "?")], None).contains("=?: expected"));
    // A common mistake is to give milliseconds without a unit.
    let milliseconds = [("election_timeout_us", "150-300")];
    for id in ["raft-downtime", "raft-wan"] {
        let message = error_for(id, &milliseconds, None);
        assert!(message.contains("did you mean “election_timeout_us=150ms-300ms”?"), "{message}");
    }
}
