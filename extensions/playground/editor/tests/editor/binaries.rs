//! A user's compiled program: choosing its run, loading that over several frames, and checking it in a worker.

use std::pin::pin;
use std::task::{Context, Poll, Waker};

use faultscope_catalogue as catalogue;
use faultscope_controller::view::violations;
use faultscope_controller::worker::handlers::{Service, load_and_handle};
use faultscope_editor::binary::{self, is_binary, missing_binary};
use faultscope_editor::bug_search::{BugSearch, LevelStatus};
use faultscope_editor::check_plan;
use faultscope_editor::efficiency::EfficiencyCheck;
use faultscope_editor::program_file::{encode_binary, first_run, format_size, run_for_file};
use faultscope_editor::request::Request;
use faultscope_editor::worker::{ProgramService, handle_request};
use faultscope_lab::code_setting;
use faultscope_program_check::CheckPlan;
use faultscope_testing::modules::{self, Behavior};
use serde_json::{Value, json};

use crate::prelude::*;

fn lab() -> &'static Lab {
    catalogue::lab("playground").unwrap()
}

fn run_of(behavior: Behavior) -> String {
    first_run(lab(), "echo", &encode_binary(&binary::load_blocking(modules::go(behavior), None).unwrap()))
}

fn search_of(run: String) -> BugSearch {
    let session = catalogue::open_at_start(&run).unwrap();
    BugSearch::new(run, CheckPlan::new(session.variant(), session.settings()))
}

fn answer(request: Option<Request>) -> Result<Value, String> {
    handle_request(request.unwrap()).map(|text| serde_json::from_str(&text).unwrap())
}

#[test]
fn executables_are_told_from_other_files() {
    assert!(
        is_binary("main", &modules::go(Behavior::Echo))
            && is_binary("main", b"\x7fELF")
            && is_binary("a.wasm", b"")
    );
    assert!(!is_binary("a.run", b"raft:basic") && !is_binary("history.edn", b"{:type :invoke}"));
    assert_eq!([1, 999_000, 999_001, 3_450_000].map(format_size), ["1 kB", "999 kB", "1.0 MB", "3.5 MB"]);
}

#[test]
fn file_keeps_the_displayed_faults_or_names_its_challenge() {
    let digest = "a".repeat(64);
    let earlier = format!("playground:broadcast;r1;s7;code=wasm+{};@900crash.n2;t50", "b".repeat(64));
    let run = |displayed, name| run_for_file(lab(), displayed, name, &encode_binary(&digest));
    assert_eq!(
        run(Some("playground:broadcast;r1;s7;code=solution;@900crash.n2;t50"), "echo.wasm"),
        Some(format!("playground:broadcast;r1;s7;code=wasm+{digest}"))
    );
    assert_eq!(
        run(Some(&earlier), "echo.wasm"),
        Some(format!("playground:broadcast;r1;s7;code=wasm+{digest};@900crash.n2"))
    );
    assert_eq!(
        run(Some("raft:basic"), "Unique_IDs.wasm"),
        Some(first_run(lab(), "unique-ids", &encode_binary(&digest)))
    );
    assert_eq!((run(None, "solution.wasm"), run(None, "echo-broadcast.wasm")), (None, None));
}

#[test]
fn nodejs_program_brings_its_own_cluster_and_plan() {
    let code = binary::encode_script("\u{feff}process.stdin.resume();\r\n").unwrap();
    let (displayed, own) = ("playground:echo;r1;s1;@900crash.n3", first_run(lab(), "echo", &code));
    assert!(check_plan(&catalogue::open_at_start(displayed).unwrap(), &own.parse().unwrap()).is_finite);
    assert_eq!(run_for_file(lab(), Some(displayed), "a.js", &code).as_ref(), Some(&own));
    let with_fault = format!("{own};@900crash.n1");
    assert_eq!(run_for_file(lab(), Some(&with_fault), "a.js", &code), Some(with_fault));

    let mut page = Page::open(displayed);
    page.send(Intent::RunProgram(code));
    page.wait_until(Page::is_playing);
    assert!(page.session().renumbers_servers() && page.session().run().actions().is_empty());
}

#[test]
fn binary_plays_when_opened_and_survives_a_change_of_challenge() {
    let mut page = Page::open(&run_of(Behavior::Echo));
    page.wait_until(Page::is_playing);
    page.send(Intent::Variant("broadcast"));
    assert!(page.url().contains(":broadcast;") && page.url().contains("code=wasm+"));
    page.send(Intent::Setting("code", "solution".to_owned()));
    page.send(Intent::Variant("echo"));
    assert!(!page.url().contains("code="));
}

#[test]
fn playback_stops_at_a_programs_failure_and_can_continue() {
    let throws = code_setting::encode("export function onMessage(node) { node.missing(); }").unwrap();
    let duplicates = "playground:unique-ids;@300000crash.n1;@400000restart.n1".to_owned();
    for run in [run_of(Behavior::Panic), format!("playground:echo;code={throws}"), duplicates] {
        let mut page = Page::open("playground:echo;t1");
        page.send(Intent::ShowRunAt(run.clone(), None));
        page.wait_until(|page| !violations::lines(&page.session(), None, true, Lang::En).is_empty());
        let step = violations::lines(&page.session(), None, true, Lang::En)[0].step;
        assert_eq!((page.session().step(), page.is_playing()), (step, false), "{run}");
        page.key(" ");
        page.wait_until(|page| page.session().step() > step);
    }
}

#[test]
fn program_that_fails_while_it_starts_does_not_play() {
    let mut page = Page::open("playground:echo;t1");
    let code = code_setting::encode("export function (").unwrap();
    page.send(Intent::ShowRunAt(format!("playground:echo;code={code}"), None));
    page.wait_until(|page| !violations::lines(&page.session(), None, true, Lang::En).is_empty());
    assert!(!page.is_playing());
}

#[test]
fn fault_of_a_server_never_moves_to_a_service() {
    let run = run_of(Behavior::Echo).replace(":echo", ":broadcast");
    let mut page = Page::open(&format!("{run};@900crash.n1;@900crash.n3;@900crash.n4"));
    let faults =
        |page: &Page| Vec::from_iter(page.session().run().actions().iter().map(|it| it.action.to_string()));
    page.send(Intent::Variant("g-counter"));
    assert_eq!(faults(&page), ["crash.n1", "crash.n3"]);
    page.send(Intent::Setting("servers", "2".to_owned()));
    assert_eq!(faults(&page), ["crash.n1"]);
}

#[test]
fn edited_program_keeps_only_the_faults_of_its_services() {
    let using =
        |services| code_setting::encode(&format!("[{services}]; export function onMessage() {{}}")).unwrap();
    let run = format!("playground:g-counter;servers=3;code={};@900crash.n1;@900crash.n4", using("'seq-kv'"));
    for (services, is_kept) in [("'seq-kv', 'lww-kv'", true), ("'lin-kv'", false), ("", false)] {
        let mut page = Page::open(&run);
        page.send(Intent::RunProgram(using(services)));
        page.wait_until(Page::is_playing);
        let spec = page.session().spec().to_string();
        assert!(spec.contains(&using(services)) && spec.contains("crash.n1"), "{spec}");
        assert_eq!(spec.contains("crash.n4"), is_kept, "{spec}");
        let is_reported =
            page.controller.state.notice().is_some_and(|notice| notice.message().contains("crash.n4"));
        assert_eq!(is_reported, !is_kept, "{services}");
    }
}

#[test]
fn fault_in_another_branch_never_moves_to_a_service() {
    let run = run_of(Behavior::Echo).replace(":echo", ":broadcast");
    let mut page = Page::open(&format!("{run};@900crash.n1;@900crash.n4;t3"));
    page.send(Intent::StartOver);
    let faults = |page: &Page| -> Vec<String> {
        let branches = page.session().saved_branches().into_iter();
        branches.flat_map(|branch| branch.run.actions).map(|it| it.action.to_string()).collect()
    };
    assert_eq!(faults(&page), ["crash.n1", "crash.n4"]);
    page.send(Intent::Variant("g-counter"));
    assert_eq!(faults(&page), ["crash.n1"]);
}

#[test]
fn long_run_loads_over_several_frames_and_can_be_interrupted() {
    let run = run_of(Behavior::Ticker);
    let mut page = Page::open(&run);
    page.send(Intent::ShowRunAt(format!("{run};t300"), None));
    assert!(page.session().len() < 100);
    page.settle();
    assert_eq!((page.session().step(), page.is_playing()), (300, false));
    page.send(Intent::ShowRunAt(format!("{run};t400"), None));
    page.send(Intent::SeekStep(20));
    assert_eq!(page.session().spec().cursor, Some(20));
}

#[test]
fn step_chosen_while_a_run_loads_keeps_the_later_steps() {
    let run = format!("{};t900", run_of(Behavior::Ticker));
    let mut page = Page::open("playground:echo;t1");
    page.send(Intent::ShowRunAt(run.clone(), None));
    assert!(page.session().is_loading());
    page.send(Intent::ShowRunAt(run, Some(20)));
    page.settle();
    assert_eq!((page.session().step(), page.session().len(), page.is_playing()), (20, 900, false));
}

#[test]
fn worker_refuses_a_missing_or_different_file() {
    let run = first_run(lab(), "echo", &encode_binary(&"b".repeat(64)));
    assert_eq!(missing_binary(&run), Some("b".repeat(64)), "the page should go on to ask for the file");
    let without_file = ProgramService { read_binary: |_| Box::pin(async { None }) };
    let with_another =
        ProgramService { read_binary: |_| Box::pin(async { Some(modules::go(Behavior::Echo)) }) };
    for (service, expected) in [(without_file, "no binary"), (with_another, "bbbb")] {
        let services: [&dyn Service; 1] = [&service];
        let request = json!({"fingerprint": {"run": run, "steps": 9}}).to_string();
        let response = pin!(load_and_handle(request, &services));
        let Poll::Ready(response) = response.poll(&mut Context::from_waker(Waker::noop())) else {
            panic!("pending")
        };
        let reason = response.unwrap_err();
        assert!(reason.contains(expected), "{reason}");
    }
}

#[test]
fn search_reports_shrinking_and_then_the_failure() {
    let mut search = search_of(run_of(Behavior::Panic));
    search.record(answer(search.next_request(Lang::En)));
    assert!(search.describe(Lang::En).contains("nil map") && search.failure().is_none());
    while search.shrinking_percent().is_some() {
        search.record(answer(search.next_request(Lang::En)));
    }
    assert!(search.describe(Lang::En).contains("nil map"));
    assert!(search.next_request(Lang::En).is_none() && search.describe_pass(Lang::En).is_none());
    assert_eq!(search.levels(Lang::En).next().unwrap().1, LevelStatus::Failed);
}

#[test]
fn challenge_is_passed_before_the_levels_beyond_it() {
    let mut search = search_of(run_of(Behavior::Echo));
    while search.describe_pass(Lang::En).is_none() {
        search.record(answer(search.next_request(Lang::En)));
    }
    for (title, status) in search.levels(Lang::En) {
        assert_eq!(title.contains("beyond"), status != LevelStatus::Passed, "{title}");
    }
    search.stop();
    assert!(search.next_request(Lang::En).is_none() && search.describe(Lang::En).contains("Stopped"));
}

#[test]
fn measurement_ends_with_a_report_or_an_error() {
    let run = run_of(Behavior::Panic);
    for (run, has_goals) in [(run.replace(":echo", ":broadcast"), true), (run, false)] {
        let mut check = EfficiencyCheck::new(run);
        while check.percent().is_some() {
            check.record(answer(check.next_request(Lang::En)));
        }
        assert_eq!(check.describe(Lang::En)[0].contains("no efficiency goals"), !has_goals);
    }
}
