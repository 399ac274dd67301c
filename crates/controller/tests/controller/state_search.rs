//! Tests that the search panel claims only what its search checked.

use faultscope_controller::view::panels::search_form::open_request;
use faultscope_controller::worker::handlers::handle_request;
use faultscope_controller::worker::request::Request;
use faultscope_lab::i18n::Lang;
use serde_json::Value;

#[test]
fn report_states_its_bounds_and_what_was_not_checked() {
    let respond = |request| serde_json::from_str::<Value>(&handle_request(request).unwrap()).unwrap();
    let inputs = ["1", "0", "0", "0", "2", "0", "any", "100000", "512"].map(str::to_owned);
    let run = "detector:send-only;members=2;misses=1;@10000crash.n2";
    let id = respond(open_request(run, &inputs, false, false))["id"].as_u64().unwrap();
    assert_eq!(respond(Request::RunSearch { id, states: 100_000 })["done"], true);
    let report = respond(Request::SearchResult { id, lang: Lang::En });
    assert_eq!(report["summary"], "inconclusive");
    for part in ["is flawed", "time advances", "crashes 1", "timeouts 2", "later actions (1)"] {
        assert!(report["notes"].to_string().contains(part), "{part}: {report}");
    }
    let completeness = &report["properties"][0];
    assert_eq!(completeness["holds"], false);
    assert!(completeness["summary"].as_str().unwrap().starts_with("not checked"), "{report}");
}
