//! Worker requests that run a bounded state-space search incrementally.
//!
//! The page [`open`]s a search, and then asks to [`run`] it for some states at a time. Between those requests it can show the
//! progress or [`stop`] the search. Finally it asks for the [`result`]. Only one search is open at a time.

use std::cell::{Cell, RefCell};

use faultscope_framework::analysis::counterexample;
use faultscope_framework::analysis::explore::{ExploredProperty, Explorer, seek_scenario_start};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_sim::{Bounds, DiskModel, PropertyKind, SearchVerdict, StopCondition};
use serde_json::{Value, json};

use crate::strings;
use crate::worker::request::SearchOptions;

thread_local! {
    static SEARCH: RefCell<Option<Explorer>> = const { RefCell::new(None) };
    /// The id of the open search. It keeps a cancelled search's late requests from affecting its successor.
    static SEARCH_ID: Cell<u64> = const { Cell::new(0) };
}

/// The maximum number of states explored per request.
const MAX_STATES: u64 = 10_000_000;

pub(super) fn open(options: &SearchOptions) -> Result<Value, String> {
    let mut bounds = Bounds::default();
    for (key, value) in &options.bounds {
        set_bound(&mut bounds, key, value)?;
    }
    let mut session = super::open(&options.run)?;
    if options.from_preset {
        session = open_preset(&session)?;
    }
    bounds.properties =
        options.property.iter().map(|id| find_property(&session, id)).collect::<Result<_, _>>()?;
    let search = Explorer::new(&session, bounds);
    SEARCH_ID.set(SEARCH_ID.get() + 1);
    let response = progress(&search);
    SEARCH.set(Some(search));
    Ok(response)
}

/// Opens the variant's scenario or, if it has none, its stored counterexample shortly before the violation.
fn open_preset(current: &Session) -> Result<Session, String> {
    let lab = current.lab();
    let variant = current.variant();
    let Some(scenario) = variant.search_scenario() else {
        let start = counterexample::run_before_violation(lab, variant);
        return super::open(&start.ok_or("this variant has no stored counterexample")?.to_string());
    };
    let spec = scenario.spec(lab.id, variant.info().id).map_err(|error| error.to_string())?;
    let mut session = super::open(&spec.to_string())?;
    seek_scenario_start(&mut session);
    Ok(session)
}

pub(super) fn run(id: u64, states: u64) -> Result<Value, String> {
    with_search(id, |search| {
        search.run(states.min(MAX_STATES));
        progress(search)
    })
}

pub(super) fn stop(id: u64) -> Result<Value, String> {
    with_search(id, |search| {
        search.stop();
        progress(search)
    })
}

pub(super) fn result(id: u64, lang: Lang) -> Result<Value, String> {
    with_search(id, |search| report(search, lang))
}

fn with_search(id: u64, run: impl FnOnce(&mut Explorer) -> Value) -> Result<Value, String> {
    SEARCH.with_borrow_mut(|search| match search {
        Some(search) if id == SEARCH_ID.get() => Ok(run(search)),
        _ => Err(format!("search {id} is not open")),
    })
}

fn find_property(session: &Session, id: &str) -> Result<&'static str, String> {
    let mut known = session.properties().iter().map(|property| property.id);
    known.find(|known| *known == id).ok_or_else(|| format!("no property is called `{id}`"))
}

/// Validates and sets one bound.
fn set_bound(bounds: &mut Bounds, key: &str, value: &str) -> Result<(), String> {
    let parse_count = || value.parse::<u64>().map_err(|_| format!("{key}: `{value}` is not a number"));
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
        _ => return Err(format!("unknown search bound `{key}={value}`")),
    }
    Ok(())
}

fn progress(search: &Explorer) -> Value {
    let progress = search.progress();
    json!({
        "id": SEARCH_ID.get(),
        "generated": progress.generated,
        "unique": progress.unique,
        "queued": progress.queued,
        "depth": progress.depth,
        "bytes": progress.bytes,
        "done": progress.is_done,
    })
}

fn describe_bounds(bounds: &Bounds, lang: Lang) -> String {
    let limit = |limit: Option<u32>| limit.map_or_else(|| "∞".to_owned(), |max| max.to_string());
    let disks =
        if bounds.disks == DiskModel::Pending { strings::DISKS_PENDING } else { strings::DISKS_IMMEDIATE };
    fill!(
        strings::SEARCH_BOUNDS,
        lang,
        crashes = limit(bounds.crashes),
        down = bounds.max_down,
        drops = limit(bounds.drops),
        duplicates = limit(bounds.duplicates),
        pauses = limit(bounds.pauses),
        timers = limit(bounds.timers),
        commands = limit(bounds.commands),
        depth = limit(bounds.depth),
        disks = disks.get(lang)
    )
}

fn report(search: &Explorer, lang: Lang) -> Value {
    let title = |id: &'static str| search.lab().property(id).map_or(id, |info| info.title.get(lang));
    let list = |ids: &[&'static str]| {
        ids.iter().copied().map(title).collect::<Vec<_>>().join(strings::LIST_SEPARATOR.get(lang))
    };
    let results = search.results();
    let conclusion = search.conclude(&results);
    let mut notes: Vec<String> = conclusion.gaps().iter().map(|gap| gap.describe(&list, lang)).collect();
    notes.push(describe_bounds(search.bounds(), lang));
    notes.push(search.describe_omissions(lang));
    let property = |explored: &ExploredProperty| {
        json!({
            "id": explored.id,
            "title": title(explored.id),
            "claimed": explored.is_claimed,
            "violated": explored.is_violated(),
            "found": explored.evidence().is_some(),
            "holds": explored.mode == PropertyKind::Always && explored.verdict == SearchVerdict::Exhausted,
            "summary": search.describe_verdict(explored, lang),
            "evidence": search.describe_evidence(explored, lang),
            "run": explored.run.as_ref().map(|run| run.spec.to_string()),
            "reproduced": explored.run.as_ref().is_some_and(|run| run.is_reproduced),
        })
    };
    json!({
        "complete": search.is_exhausted(),
        "summary": conclusion.title().get(lang),
        "notes": notes,
        "symmetry": search.describe_symmetry(lang),
        "properties": results.iter().map(property).collect::<Vec<_>>(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn open_with(run: &str, bounds: &[(&str, &str)]) -> Result<Value, String> {
        let bounds = bounds.iter().map(|&(key, value)| (key.to_owned(), value.to_owned())).collect();
        open(&SearchOptions { run: run.to_owned(), bounds, ..SearchOptions::default() })
    }

    fn open_small_search() -> u64 {
        let lab = faultscope_catalogue::lab("raft").unwrap();
        let run = format!("{}:{}", lab.id, lab.variants[0].info().id);
        let opened = open_with(&run, &[("timers", "2"), ("crashes", "0"), ("states", "500")]).unwrap();
        assert_eq!(opened["done"], false);
        opened["id"].as_u64().unwrap()
    }

    #[test]
    fn search_runs_incrementally_to_completion() {
        assert!(run(0, 10).is_err());
        let id = open_small_search();
        assert!((0..1_000).any(|_| run(id, 100).unwrap()["done"] == true));
        assert!(!result(id, Lang::En).unwrap()["properties"].as_array().unwrap().is_empty());
        stop(id).unwrap();
    }

    #[test]
    fn cancelled_search_cannot_stop_its_successor() {
        let cancelled = open_small_search();
        let successor = open_small_search();
        assert!(stop(cancelled).is_err());
        assert_eq!(run(successor, 1).unwrap()["done"], false);
    }

    #[test]
    fn errors_name_the_invalid_argument() {
        assert!(open_with("nothing:at-all", &[]).unwrap_err().contains("nothing"));
        for (key, value) in [("crashes", "few"), ("colour", "red"), ("disks", "slow")] {
            let error = open_with("x:y", &[(key, value)]).unwrap_err();
            assert!(error.contains(key) && error.contains(value), "{error}");
        }
    }
}
