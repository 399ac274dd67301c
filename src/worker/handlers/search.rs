//! Worker requests that run a bounded state-space search incrementally.
//!
//! - `search open RUN [KEY=VALUE]…` starts a search at a run's cursor, replacing any other. With
//!   `begin=break` it starts shortly before the violation in the variant's stored counterexample.
//! - `search run STATES` explores about that many more states and returns the progress as JSON.
//! - `search stop` stops the search and keeps its results.
//! - `search result LANG` returns the results as JSON.

use std::cell::RefCell;

use faultscope_framework::analysis::challenge;
use faultscope_framework::analysis::explore::{ExploredProperty, Explorer};
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::session::Session;
use faultscope_sim::{Bounds, DiskModel, PropertyKind, SearchVerdict, StopCondition};
use serde_json::{Value, json};

thread_local! {
    static SEARCH: RefCell<Option<Explorer>> = const { RefCell::new(None) };
}

/// The prefix of an argument that selects a property to check.
const PROPERTY_PREFIX: &str = "property=";
/// The argument that starts the search just before the variant's known violation.
const START_NEAR_VIOLATION: &str = "begin=break";
/// The maximum number of states explored per request.
const MAX_STATES: u64 = 10_000_000;

/// Handles a search request, given the arguments after the first word.
pub(super) fn handle_request(args: &[&str]) -> Result<String, String> {
    match *args {
        ["open", run, ref bounds @ ..] => open(run, bounds),
        ["run", states] => {
            let states = super::parse_number("states", states)?.min(MAX_STATES);
            with_search(|search| {
                search.run(states);
                progress(search).to_string()
            })
        }
        ["stop"] => with_search(|search| {
            search.stop();
            progress(search).to_string()
        }),
        ["result", lang] => {
            let lang = Lang::ALL.into_iter().find(|known| known.code() == lang);
            let lang = lang.ok_or_else(|| "result: expected a language".to_owned())?;
            with_search(|search| result(search, lang).to_string())
        }
        _ => Err("search: expected open, run, stop or result".to_owned()),
    }
}

fn with_search(run: impl FnOnce(&mut Explorer) -> String) -> Result<String, String> {
    SEARCH.with_borrow_mut(|search| search.as_mut().map(run).ok_or_else(|| "no search is open".to_owned()))
}

fn open(run: &str, args: &[&str]) -> Result<String, String> {
    let mut bounds = Bounds::default();
    let (property_args, args): (Vec<&str>, Vec<&str>) =
        args.iter().partition(|arg| arg.starts_with(PROPERTY_PREFIX));
    for arg in args.iter().filter(|arg| **arg != START_NEAR_VIOLATION) {
        set_bound(&mut bounds, arg)?;
    }
    let mut session: Session = super::open(run)?;
    if args.contains(&START_NEAR_VIOLATION) {
        let start = challenge::run_before_violation(session.lab(), session.variant());
        session = super::open(&start.ok_or("this variant has no stored counterexample")?.to_string())?;
    }
    bounds.properties =
        property_args.into_iter().map(|arg| parse_property(&session, arg)).collect::<Result<_, _>>()?;
    let search = Explorer::new(&session, bounds);
    let response = progress(&search).to_string();
    SEARCH.set(Some(search));
    Ok(response)
}

/// Parses an argument such as `property=agreement`. Without any such argument, all properties are checked.
fn parse_property(session: &Session, arg: &str) -> Result<&'static str, String> {
    let id = arg.strip_prefix(PROPERTY_PREFIX).unwrap_or_default();
    let mut known = session.properties().iter().map(|property| property.id);
    known.find(|known| *known == id).ok_or_else(|| format!("no property is called `{id}`"))
}

/// Sets one bound from an argument such as `crashes=1`, `depth=any` or `disks=pending`.
fn set_bound(bounds: &mut Bounds, arg: &str) -> Result<(), String> {
    let (key, value) = arg.split_once('=').ok_or_else(|| format!("`{arg}` is not KEY=VALUE"))?;
    let parse_count = || super::parse_number(key, value);
    let parse_limit = || -> Result<Option<u32>, String> {
        if value == "any" {
            return Ok(None);
        }
        value.parse().map(Some).map_err(|_| format!("{key}: `{value}` is neither a number nor any"))
    };
    match (key, value) {
        ("crashes", _) => bounds.crashes = parse_limit()?,
        ("down", _) => bounds.max_down = parse_limit()?.unwrap_or(u32::MAX),
        ("drops", _) => bounds.drops = parse_limit()?,
        ("duplicates", _) => bounds.duplicates = parse_limit()?,
        ("pauses", _) => bounds.pauses = parse_limit()?,
        ("timers", _) => bounds.timers = parse_limit()?,
        ("commands", _) => bounds.commands = parse_limit()?,
        ("depth", _) => bounds.depth = parse_limit()?,
        ("states", _) => bounds.states = parse_count()?,
        ("memory_mb", _) => bounds.bytes = parse_count()?.saturating_mul(1 << 20),
        ("disks", "immediate") => bounds.disks = DiskModel::Immediate,
        ("disks", "pending") => bounds.disks = DiskModel::Pending,
        ("symmetry", "on" | "off") => bounds.symmetry = value == "on",
        ("goal", "first") => bounds.stop_condition = StopCondition::FirstViolation,
        ("goal", "all") => bounds.stop_condition = StopCondition::AllTriggered,
        _ => return Err(format!("unknown search bound `{arg}`")),
    }
    Ok(())
}

fn progress(search: &Explorer) -> Value {
    let progress = search.progress();
    json!({
        "generated": progress.generated,
        "unique": progress.unique,
        "waiting": progress.queued,
        "depth": progress.depth,
        "bytes": progress.bytes,
        "done": progress.is_done,
    })
}

fn result(search: &Explorer, lang: Lang) -> Value {
    let property = |explored: &ExploredProperty| {
        let title = search.lab().property(explored.id).map_or(explored.id, |info| info.title.get(lang));
        json!({
            "id": explored.id,
            "title": title,
            "claimed": explored.is_claimed,
            "broken": explored.is_violated(),
            "found": explored.evidence().is_some(),
            "holds": explored.mode == PropertyKind::Always && explored.verdict == SearchVerdict::Exhausted,
            "says": search.describe_verdict(explored, lang),
            "finding": search.describe_evidence(explored, lang),
            "run": explored.run.as_ref().map(|run| run.spec.to_string()),
            "replayed": explored.run.as_ref().is_some_and(|run| run.is_reproduced),
        })
    };
    json!({
        "complete": search.is_exhausted(),
        "says": search.describe_completeness(lang),
        "symmetry": search.describe_symmetry(lang),
        "properties": search.results().iter().map(property).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn send(request: &str) -> Result<Value, String> {
        let args: Vec<&str> = request.split_whitespace().collect();
        handle_request(&args).map(|response| serde_json::from_str(&response).expect("JSON"))
    }

    #[test]
    fn search_runs_incrementally_to_completion() {
        let lab = faultscope_labs::LABS[0];
        let run = format!("{}:{}", lab.id, lab.variants[0].info().id);
        assert!(send("run 10").is_err());
        let opened = send(&format!("open {run} timers=2 crashes=0 states=500")).unwrap();
        assert_eq!(opened["done"], false);
        let mut response = opened;
        for _ in 0..1_000 {
            response = send("run 100").unwrap();
            if response["done"] == true {
                break;
            }
        }
        assert_eq!(response["done"], true);
        let response = send("result en").unwrap();
        assert!(!response["properties"].as_array().unwrap().is_empty());
        send("stop").unwrap();
    }

    #[test]
    fn errors_name_the_invalid_argument() {
        for (request, expected) in [
            ("open nothing:at-all", "nothing"),
            ("open raft:basic crashes", "KEY=VALUE"),
            ("open raft:basic crashes=few", "few"),
            ("open raft:basic colour=red", "colour"),
            ("open raft:basic disks=slow", "disks"),
            ("fly", "expected"),
        ] {
            let request = request.replace("raft:basic", "x:y");
            let error = send(&request).unwrap_err();
            assert!(error.contains(expected), "{request}: {error}");
        }
    }
}
