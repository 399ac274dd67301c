//! The failure of each challenge's starter leads to the steps that caused it.

use faultscope_editor::bug_search::BugSearch;
use faultscope_editor::failure::Failure;
use faultscope_editor::latest_call;
use faultscope_editor::request::Request;
use faultscope_editor::worker::handle_request;
use faultscope_lab::code_setting;
use faultscope_lab::failure_trace::TracedStep;
use faultscope_program_check::{CheckPlan, DEFAULT_SEEDS};
use faultscope_sim::StepKind::{self, Crash, Deliver, Lost};
use faultscope_sim::{ActionTime, RunSpec, ScheduledAction};
use serde_json::{Value, json};

use crate::prelude::*;

/// Returns the first failure without faults, as the page receives it.
fn find_bug(challenge: &str) -> (Failure, Session) {
    let failure = (0..DEFAULT_SEEDS).find_map(|seed| {
        let request =
            Request::CheckProgram { run: format!("playground:{challenge}"), level: 0, seed, lang: Lang::En };
        let response: Value = serde_json::from_str(&handle_request(request).unwrap()).unwrap();
        Failure::from_json(&response["failure"])
    });
    let failure = failure.unwrap();
    let session = faultscope_catalogue::open(&failure.run.to_string()).unwrap();
    assert!(failure.is_shown(&session));
    (failure, session)
}

/// Traces a property in a run with one fault, which is repaired after a second.
fn trace(
    challenge: &str,
    id: &str,
    start_us: u64,
    [fault, repair]: [Action; 2],
) -> (Vec<TracedStep>, Session) {
    let at = |at_us, action| ScheduledAction { time: ActionTime { at_us, after_steps: 0 }, action };
    let mut spec: RunSpec = format!("playground:{challenge}").parse().unwrap();
    spec.actions = vec![at(start_us, fault), at(start_us + 1_000_000, repair)];
    let mut session = faultscope_catalogue::open_spec(&spec).unwrap();
    session.play_ahead(2_500_000, u64::MAX);
    let property = session.run().head().properties.iter().find(|property| property.id == id).unwrap();
    let violation = property.status.step_and_time().filter(|_| property.is_violated());
    let last = violation.map_or(session.len(), |(step, _)| step);
    let trace = (session.variant().coding_task().unwrap().trace_failure)(
        session.run(),
        property,
        last,
        Lang::En.into(),
    );
    (trace.steps, session)
}

fn partition() -> [Action; 2] {
    let [first, second, third] = [1, 2, 3].map(NodeId::server);
    [Action::Partition { from: vec![first], to: vec![second, third], one_way: false }, Action::Heal]
}

/// Asserts that steps with these phrases are listed, and that the run has a step of that kind at each.
#[track_caller]
fn assert_leads_to(steps: &[TracedStep], session: &Session, expected: &[(&str, StepKind)]) {
    assert!(steps.is_sorted_by_key(|step| step.number));
    let mut remaining: Vec<_> = steps.iter().collect();
    for (phrase, kind) in expected {
        let index = remaining.iter().position(|step| step.text.contains(phrase));
        let step = remaining.remove(index.unwrap_or_else(|| panic!("no “{phrase}” in {steps:?}")));
        let row = &session.rows(step.number, step.number, Lang::En)[0];
        assert_eq!((row.kind, row.at_us), (*kind, step.at_us), "{step:?}");
        assert!(step.text.contains(&row.node.unwrap().to_string()), "{step:?}");
    }
}

#[test]
fn missing_broadcast_leads_to_its_acknowledgement_and_loss() {
    let (steps, session) = trace("broadcast;r1;s1;servers=3;update_window=4", "delivered", 1, partition());
    let lost = format!("{{\"message\":{}}} from", steps[0].text.rsplit(' ').next().unwrap());
    assert_leads_to(
        &steps,
        &session,
        &[("acknowledges", Deliver), (&lost, Lost), ("without message", Deliver)],
    );
}

#[test]
fn diverged_counter_leads_to_the_lost_addition() {
    let (steps, session) = trace("g-counter;r1;s1;update_window=4", "converges", 1, partition());
    assert_leads_to(&steps, &session, &[("“add", Deliver), ("is lost", Lost), ("“read", Deliver)]);
}

#[test]
fn conflicting_replies_lead_to_each_other() {
    let (node, answers) = (NodeId::server(1), ("answers", Deliver));
    let crash = [Action::Crash { node, keep: 0 }, Action::Restart(node)];
    let (steps, session) = trace("unique-ids;r1;s1;think_us=200000-300000", "unique", 500_000, crash);
    assert_leads_to(&steps, &session, &[answers, ("crashes", Crash), answers]);
    let (steps, session) = trace("leader-election;r1;s1", "one-leader", 1, partition());
    assert_leads_to(&steps, &session, &[answers, ("is lost", Lost), answers]);
}

#[test]
fn stale_read_names_its_server_and_the_possible_values() {
    let (failure, session) = find_bug("lin-kv");
    assert!(
        failure.message.contains("; n") && failure.message.contains("possible value"),
        "{}",
        failure.message
    );
    assert_leads_to(&failure.steps, &session, &[("answers", Deliver); 2]);
    assert_eq!(failure.history_property(&session), Some("linearizable"));
}

#[test]
fn step_of_a_run_that_is_no_longer_shown_reopens_it() {
    let (failure, session) = find_bug("echo");
    assert_leads_to(&failure.steps, &session, &[("gets no answer", Deliver), ("ignores", Deliver)]);
    assert_eq!(failure.show_step(7, true), Intent::SeekStep(7));
    let mut fixed = failure.run.clone();
    code_setting::set(&mut fixed, code_setting::SOLUTION.to_owned());
    assert!(!failure.is_shown(&faultscope_catalogue::open(&fixed.to_string()).unwrap()));
    let mut page = Page::open(&fixed.to_string());
    page.send(failure.show_step(failure.steps[0].number, false));
    page.settle();
    assert_eq!(page.session().step(), failure.steps[0].number);
    assert!(failure.is_shown(&page.session()), "the run should reach the failure");
}

#[test]
fn settings_that_a_search_chose_do_not_limit_the_next_ones() {
    let session = faultscope_catalogue::open("playground:lin-kv").unwrap();
    let plan = CheckPlan::new(session.variant(), session.settings());
    let run = |settings: &str| format!("playground:lin-kv;r1;s1;{settings}");
    let follow = |previous: &BugSearch, settings: &str| {
        let mut search = BugSearch::new(run(settings), plan);
        search.continue_from(previous);
        search
    };
    let checks = |search: &BugSearch, settings: &str| matches!(search.next_request(Lang::En), Some(Request::CheckProgram { run: checked, .. }) if checked == run(settings));
    let mut first = BugSearch::new(run("clients=2"), plan);
    let failure =
        json!({"run": run("servers=5;clients=2"), "message": "", "steps": [], "property": "progress"});
    first.record(Ok(json!({ "failure": failure })));
    first.stop();
    let second = follow(&first, "code=solution;servers=5;clients=2");
    assert!(checks(&second, "clients=2;code=solution"));
    assert!(checks(&follow(&second, "servers=5;clients=2"), "clients=2"));
    assert!(checks(&follow(&first, "servers=7;clients=2"), "servers=7;clients=2"));
}

fn search_of(run: &str) -> BugSearch {
    let session = faultscope_catalogue::open_at_start(run).unwrap();
    BugSearch::new(
        run.to_owned(),
        CheckPlan { seeds: 2, ..CheckPlan::new(session.variant(), session.settings()) },
    )
}

/// Answers a search's next request, and returns whether there was one.
fn advance(search: &mut BugSearch) -> bool {
    let Some(request) = search.next_request(Lang::En) else { return false };
    search.record(handle_request(request).map(|text| serde_json::from_str(&text).unwrap()));
    true
}

#[test]
#[ignore = "slow"]
fn failure_is_reported_before_it_is_shrunk_and_survives_stopping() {
    let actions = [true, false].map(|stops| {
        let mut search = search_of("playground:raft;r1;s1;clients=1;think_us=500000-500000");
        while search.shrinking_percent().is_none() {
            assert!(advance(&mut search));
        }
        assert!(search.describe(Lang::En).starts_with("A run has failed: "));
        if stops {
            search.stop();
        }
        let mut percents = vec![0];
        while advance(&mut search) {
            percents.extend(search.shrinking_percent());
        }
        assert!(percents.is_sorted() && stops == (percents.len() == 1), "{percents:?}");
        assert!(search.describe(Lang::En).starts_with("Bug found") && search.longer().is_none());
        let run = &search.failure().unwrap().run;
        let session = faultscope_catalogue::open_spec(run).unwrap();
        assert!(session.properties().iter().any(faultscope_sim::Property::is_violated), "{run}");
        run.actions.len()
    });
    assert!(actions[1] < actions[0], "{actions:?}");
}

#[test]
fn several_workers_give_the_verdict_of_one() {
    for (run, fails) in [
        ("playground:unique-ids;r1;s1;clients=1", true),
        ("playground:echo;r1;s1;code=solution;clients=1", false),
    ] {
        let [one, several] = [1, 3].map(|workers| {
            let mut search = search_of(run);
            let mut pending = Vec::from_iter((0..workers).filter_map(|_| search.assign(Lang::En)));
            // The second run ends after all later ones, and the first after that.
            while let Some((number, request)) = pending.pop() {
                if search.complete(
                    number,
                    handle_request(request).map(|text| serde_json::from_str(&text).unwrap()),
                ) {
                    pending.extend(search.assign(Lang::En));
                }
            }
            assert!(search.next_request(Lang::En).is_none() && !search.complete(7, Err("late".to_owned())));
            let texts = (
                search.describe(Lang::En),
                search.describe_cost(Lang::En),
                search.describe_coverage(Lang::En),
            );
            (search.failure().map(|it| it.run.to_string()), Vec::from_iter(search.levels(Lang::En)), texts)
        });
        assert_eq!((one.0.is_some(), one), (fails, several));
    }
}

#[test]
fn longer_search_uses_new_seeds_and_adds_to_the_coverage() {
    let pass = |search: &mut BugSearch, seen: u64| {
        let mut seeds = Vec::new();
        while let Some(Request::CheckProgram { seed, .. }) = search.next_request(Lang::En) {
            assert!(search.longer().is_none());
            seeds.push(seed);
            search.record(Ok(json!({"cost": [1, 1], "situations": [0b11, seen]})));
        }
        (seeds, search.describe_coverage(Lang::En).unwrap())
    };
    let mut search = search_of("playground:broadcast");
    let (seeds, text) = pass(&mut search, 0b10);
    assert_eq!(seeds, [0, 1].repeat(4));
    assert!(
        text.starts_with("8 runs") && text.contains("never arose: a lost message between servers."),
        "{text}"
    );
    let (seeds, text) = pass(&mut search.longer().unwrap(), 0b01);
    assert_eq!(seeds, [2, 3, 4, 5, 6, 7, 8, 9].repeat(4));
    assert!(text.starts_with("40 runs passed, and included"), "{text}");
}

#[test]
fn latest_call_stays_while_a_client_acts() {
    let mut session = faultscope_catalogue::open("playground:echo;r1;s1;t30").unwrap();
    for _ in 0..20 {
        session.step_forward();
        assert!(latest_call(&session, Lang::En).is_some(), "step {}", session.step());
    }
}
