//! The bounds of a counterexample search, as entered in its form.

use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::search_scenario::SearchScenario;

use crate::strings;
use crate::worker::request::{Request, SearchOptions};

/// A bound's request key, label, default value, where "any" means unbounded, and the function that relaxes it.
pub type Bound = (&'static str, LocalizedText, &'static str, fn(u64) -> u64);

/// The bounds, in the order of the form.
pub const BOUNDS: [Bound; BOUND_COUNT] = [
    ("crashes", strings::SEARCH_CRASHES, "1", |number| number + 1),
    ("drops", strings::SEARCH_DROPS, "0", |number| number + 1),
    ("duplicates", strings::SEARCH_DUPLICATES, "0", |number| number + 1),
    ("pauses", strings::SEARCH_PAUSES, "0", |number| number + 1),
    ("timers", strings::SEARCH_TIMERS, "6", |number| number + 1),
    ("commands", strings::SEARCH_COMMANDS, "1", |number| number + 1),
    ("depth", strings::SEARCH_DEPTH, "any", |number| number),
    ("states", strings::SEARCH_STATES, "10000000", |number| number * 2),
    ("memory_mb", strings::SEARCH_MEMORY, "512", |number| number * 2),
];

/// The number of bounds.
pub const BOUND_COUNT: usize = 9;

/// The content of the input field for each bound.
pub type BoundInputs = [String; BOUND_COUNT];

/// Returns the initial content of the fields, with the bounds of `scenario` if the search starts from one.
pub fn default_inputs(scenario: Option<&SearchScenario>) -> BoundInputs {
    BOUNDS.map(|(key, _, default, _)| match (key, scenario) {
        ("crashes", Some(scenario)) => scenario.crashes.to_string(),
        ("timers", Some(scenario)) => scenario.timers.to_string(),
        ("commands", Some(scenario)) => scenario.commands.to_string(),
        _ => default.to_owned(),
    })
}

/// Relaxes the bounds: one more of each event, and twice the states and memory.
pub fn widened(inputs: &BoundInputs) -> BoundInputs {
    std::array::from_fn(|index| {
        let (.., widen) = BOUNDS[index];
        match inputs[index].trim().parse() {
            Ok(number) => widen(number).to_string(),
            Err(_) => inputs[index].clone(),
        }
    })
}

/// Builds the worker request that starts a search. The worker reports invalid bounds by name.
pub fn open_request(run: &str, inputs: &BoundInputs, pending_writes: bool, from_preset: bool) -> Request {
    let disks = if pending_writes { "pending" } else { "immediate" };
    let mut bounds = vec![("disks".to_owned(), disks.to_owned()), ("goal".to_owned(), "first".to_owned())];
    for (&(key, ..), value) in BOUNDS.iter().zip(inputs) {
        let value: String = value.split_whitespace().collect();
        bounds.push((key.to_owned(), if value.is_empty() { "any".to_owned() } else { value }));
    }
    Request::OpenSearch(SearchOptions { run: run.to_owned(), from_preset, bounds, property: None })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_has_one_argument_per_bound() {
        let mut inputs = default_inputs(None);
        inputs[0] = " 1 ".to_owned();
        inputs[6] = String::new();
        let Request::OpenSearch(options) = open_request("a:b;r1;s2", &inputs, true, false) else {
            panic!("the request should open a search")
        };
        assert_eq!(options.run, "a:b;r1;s2");
        let bounds: Vec<_> = options.bounds.iter().map(|(key, value)| format!("{key}={value}")).collect();
        assert_eq!(
            bounds.join(" "),
            "disks=pending goal=first crashes=1 drops=0 duplicates=0 pauses=0 timers=6 commands=1 \
             depth=any states=10000000 memory_mb=512"
        );
        let wider = widened(&inputs);
        assert_eq!(wider, ["2", "1", "1", "1", "7", "2", "", "20000000", "1024"].map(str::to_owned));
    }

    #[test]
    fn search_from_a_scenario_refutes_its_variant() {
        use crate::worker::handlers::handle_request;
        let respond =
            |request| serde_json::from_str::<serde_json::Value>(&handle_request(request).unwrap()).unwrap();
        let lab = faultscope_catalogue::lab("raft").unwrap();
        let mut naive = lab
            .variants
            .iter()
            .filter(|variant| variant.info().correctness != faultscope_lab::Correctness::Correct);
        let variant = naive.find(|variant| variant.search_scenario().is_some()).unwrap();
        let run = format!("{}:{}", lab.id, variant.info().id);
        let inputs = default_inputs(variant.search_scenario());
        let id = respond(open_request(&run, &inputs, false, true))["id"].as_u64().unwrap();
        assert_eq!(respond(Request::RunSearch { id, states: 100_000 })["done"], true);
        let result = respond(Request::SearchResult { id, lang: faultscope_lab::i18n::Lang::En });
        assert!(result["properties"].as_array().unwrap().iter().any(|property| property["violated"] == true));
    }

    #[test]
    fn worker_accepts_default_bounds() {
        let lab = faultscope_catalogue::lab("raft").unwrap();
        let run = format!("{}:{}", lab.id, lab.variants[0].info().id);
        let inputs = default_inputs(None);
        let response =
            crate::worker::handlers::handle_request(open_request(&run, &inputs, false, false)).unwrap();
        assert!(response.starts_with('{'), "{response}");
    }
}
