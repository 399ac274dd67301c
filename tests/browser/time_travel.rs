//! Fault forms, random faults, branches, running until a predicate holds, and counterexample search in the
//! worker.

use faultscope_core::NodeId;
use faultscope_sim::PropertyKind;

use crate::prelude::*;

checks![
    SampleLabs(fault_forms_inject_and_clear_faults),
    Once(random_faults_are_one_undo_step),
    Once(acting_in_the_past_creates_branch),
    Once(loaded_actions_can_be_edited),
    Once(run_until_stops_at_predicate),
    Once(worker_finds_counterexamples_for_flawed_variants),
    Once(counterexample_opens_from_search_sheet),
    Once(search_can_be_stopped)
];

/// Selects an option by index and fires a change event.
fn select_option(page: &mut Page, selector: &str, index: usize) {
    page.eval(&format!(
        "(() => {{ const list = document.querySelector('{selector}'); list.selectedIndex = {index};
            list.dispatchEvent(new Event('change', {{ bubbles: true }})); }})()"
    ));
}

/// Replaces the contents of an input field.
fn fill(page: &mut Page, selector: &str, text: &str) {
    page.eval(&format!(
        "(() => {{ const field = document.querySelector('{selector}'); field.focus(); field.select(); }})()"
    ));
    page.type_text(text);
}

const NODE_FORM: &str = ".fault-sheet fieldset:nth-of-type(1)";
const LINK_FORM: &str = ".fault-sheet fieldset:nth-of-type(2)";
const PARTITION_FORM: &str = ".fault-sheet fieldset:nth-of-type(3)";
const RANDOM_FAULTS_FORM: &str = ".fault-sheet fieldset:nth-of-type(4)";
const TEXT_ACTION_FORM: &str = ".fault-sheet fieldset:nth-of-type(5)";

fn fault_forms_inject_and_clear_faults(lab: &'static Lab) {
    let mut page = open_at(lab, 60, View::DESKTOP);
    page.key("f");
    page.wait_for("document.querySelector('.sheet.fault-sheet')");
    // Option 6 is the slow-processor fault.
    select_option(&mut page, &format!("{NODE_FORM} select:nth-of-type(2)"), 6);
    page.wait_for(&format!("document.querySelector('{NODE_FORM} code').innerText.startsWith('processor.')"));
    page.click(&format!("{NODE_FORM} .btn-row button"));
    wait_for_url(&mut page, "processor.n1.10000-20000", true);
    // Option 2 is heavy-tailed latency.
    select_option(&mut page, &format!("{LINK_FORM} .control:nth-of-type(2) select"), 2);
    page.wait_for(&format!(
        "document.querySelector('{LINK_FORM} code').innerText.startsWith('latency.heavy')"
    ));
    page.click(&format!("{LINK_FORM} .btn-row button"));
    wait_for_url(&mut page, "latency.heavy.50000-100000", true);
    page.click(&format!("{PARTITION_FORM} .partition-sides button:nth-of-type(1)"));
    page.click(&format!("{PARTITION_FORM} .partition-sides button:nth-of-type(2)"));
    page.click(&format!("{PARTITION_FORM} .partition-sides button:nth-of-type(2)"));
    page.click(&format!("{PARTITION_FORM} .btn-row button"));
    // In a lab with one server, the second node is a client.
    let second = native_session(&mut page).world().nodes().nth(1).unwrap().id;
    wait_for_url(&mut page, &format!("cut.n1.{second}"), true);
    assert_eq!(native_session(&mut page).world().active_faults().len(), 3);
    assert_eq!(page.eval("document.querySelectorAll('.active-faults li').length"), 3);

    fill(&mut page, &format!("{TEXT_ACTION_FORM} input"), "clocks.n1");
    page.wait_for(&format!(
        "document.querySelector('{TEXT_ACTION_FORM} [role=alert]')?.innerText.includes('clock')"
    ));
    fill(&mut page, &format!("{TEXT_ACTION_FORM} input"), "step.n1.-5000");
    page.wait_for(&format!("!document.querySelector('{TEXT_ACTION_FORM} .btn-row button').disabled"));
    page.click(&format!("{TEXT_ACTION_FORM} .btn-row button"));
    wait_for_url(&mut page, "step.n1.-5000", true);

    page.click(".active-faults + .btn");
    wait_for_url(&mut page, "mend", true);
    page.wait_for("document.querySelectorAll('.active-faults li').length === 0");
    assert!(native_session(&mut page).world().active_faults().is_empty());
    page.finish();
}

fn random_faults_are_one_undo_step() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    page.key("f");
    page.wait_for("document.querySelector('.sheet.fault-sheet')");
    page.click(&format!("{RANDOM_FAULTS_FORM} .btn-row button"));
    page.fast_forward_until("(location.hash.match(/@/g) ?? []).length > 3");
    let session = native_session(&mut page);
    assert!(session.run().actions().iter().all(|scheduled| scheduled.time.at_us >= session.now_us()));
    page.key("Escape");
    page.key("u");
    page.fast_forward_until("!location.hash.includes('@')");
    page.finish();
}

fn acting_in_the_past_creates_branch() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    unfold_controls(&mut page);
    page.key("n");
    page.key("c");
    wait_for_url(&mut page, "crash.", true);
    page.wait_for("document.querySelector('.faults [data-branches]')?.dataset.branches === '2'");
    assert_eq!(page.eval("document.querySelectorAll('.timeline .branches path').length"), 1);
    page.key("g");
    page.wait_for("document.querySelectorAll('.branch-list > li').length === 2");
    // The comparison shows the step at which the other branch diverges.
    page.click(".branch-list li:nth-of-type(1) .btn:nth-of-type(2)");
    page.wait_for("document.querySelectorAll('.compare tbody tr').length > 3");
    assert!(!text_content(&mut page, ".compare tbody tr:nth-of-type(1) td:nth-of-type(2)").is_empty());
    let link = page.eval("document.querySelector('.branch-list li:nth-of-type(1) a').getAttribute('href')");
    let other = faultscope_catalogue::open(link.as_str().unwrap().trim_start_matches('#'))
        .expect("the branch link should open");
    assert!(other.run().actions().is_empty());

    page.click(".branch-list li:nth-of-type(1) .btn:nth-of-type(1)");
    wait_for_url(&mut page, "crash.", false);
    assert_eq!(current_step(&mut page), 60);
    fill(&mut page, ".branch-list li:nth-of-type(2) .name", "without n1");
    page.key("Tab");
    page.wait_for("document.querySelector('.branch-list li:nth-of-type(2) .name').value === 'without n1'");
    page.click(".branch-list li:nth-of-type(2) .btn-row button:last-of-type");
    page.wait_for("document.querySelectorAll('.branch-list > li').length === 1");
    page.key("Escape");
    page.key("u");
    page.wait_for("document.querySelector('.faults [data-branches]')?.dataset.branches === '2'");
    page.finish();
}

fn loaded_actions_can_be_edited() {
    let lab = raft();
    let run = format!("#{}:{};r1;s7;@300000crash.n2;@400000restart.n2", lab.id, lab.variants[0].info().id);
    let mut page = Page::open(&run, View::DESKTOP);
    wait_for_lab(&mut page, lab.id);
    page.key("f");
    page.wait_for("document.querySelectorAll('.action-list li').length === 2");
    page.click(".action-list li:nth-of-type(2) .close");
    wait_for_url(&mut page, "restart.", false);
    fill(&mut page, ".action-list li input", "250");
    page.key("Tab");
    wait_for_url(&mut page, "@250000crash.n2", true);
    fill(&mut page, ".add-action .num", "350");
    fill(&mut page, ".add-action .code", "pause.n3");
    page.click(".add-action button");
    wait_for_url(&mut page, "@350000pause.n3", true);
    assert_eq!(native_session(&mut page).run().actions().len(), 2);
    page.finish();
}

fn run_until_stops_at_predicate() {
    let mut page = open_at(raft(), 60, View::DESKTOP);
    page.key("r");
    page.wait_for("document.querySelector('.until-sheet')");
    fill(&mut page, ".until-sheet input", "n99.role = leader");
    page.wait_for("document.querySelector('.until-sheet [role=alert]')?.innerText.includes('n99')");
    fill(&mut page, ".until-sheet input", "time >= 1500ms");
    page.wait_for("!document.querySelector('.until-sheet [type=submit]').disabled");
    page.click(".until-sheet [type=submit]");
    page.fast_forward_until("document.querySelector('.app[data-playing=false]').dataset.nowUs >= 1500000");
    let matched_step = current_step(&mut page);
    // Seek back to the previous message to the node selected in the list.
    page.click(".until-sheet .direction-pair:nth-of-type(6) button:nth-of-type(1)");
    page.wait_for(&format!("Number(document.querySelector('.app').dataset.step) < {matched_step}"));
    let earlier_step = current_step(&mut page);
    wait_for_url(&mut page, &format!(";t{earlier_step};"), true);
    let run = native_session(&mut page);
    assert_eq!(run.run().index()[run.step() as usize - 1].node(), Some(NodeId::server(1)));
    page.finish();
}

/// Runs a search to completion in the worker. Returns its final progress and result.
fn search(page: &mut Page, run: &str, bounds: &str) -> (Value, Value) {
    let mut call_worker = |request: Value| -> Value {
        let response = page.eval(&format!("faultscope_request({request})"));
        let response = response.as_str().expect("the response should be a string").to_owned();
        serde_json::from_str(&response).unwrap_or_else(|_| panic!("{request}: {response}"))
    };
    let (bounds, property) = bounds.split_once(" property=").unwrap();
    let bounds: Vec<_> = bounds.split(' ').map(|bound| bound.split_once('=').unwrap()).collect();
    let mut progress =
        call_worker(json!({"open_search": {"run": run, "bounds": bounds, "property": property}}));
    let id = progress["id"].clone();
    while progress["done"] != true {
        progress = call_worker(json!({"run_search": {"id": id, "states": 20_000}}));
    }
    (progress, call_worker(json!({"search_result": {"id": id, "lang": "en"}})))
}

/// Figure 8 of the Raft paper, up to the point where the first server leads for the second time and the
/// partition heals.
const FIGURE_8: &str = "raft:commit-by-counting;r1;s8;clients=0;election_timeout_us=8000000-9000000;\
    latency_us=10000-12000;disk_us=0-0;\
    @10000fire.n1.0;@60000cut.n1_n2.n3_n4_n5;@70000do.n1.write.x.1;@100000crash.n1;@110000heal;\
    @120000fire.n5.0;@143900cut.n5;@144000do.n5.write.x.2;@150000crash.n5;@200000heal;@210000restart.n1;\
    @212000fire.n1.0;@213000cut.n4_n5;@220000fire.n1.0;@252000heal";

/// Each case gives a run, the search bounds and property, and a limit on unique states.
fn worker_finds_counterexamples_for_flawed_variants() {
    let mut figure_8 = faultscope_catalogue::open(FIGURE_8).expect("the Figure 8 run should open");
    figure_8.seek_time(270_000);
    let figure_8 = format!("{};t{}", figure_8.spec_without_cursor(), figure_8.step());
    let small = "participants=2;clients=1;transfers=1;prepare_work_us=0;disk_us=0-0";
    let cases = [
        (
            "raft:forget-vote;r1;s1;servers=3;clients=0;disk_us=0-0".to_owned(),
            "crashes=1 timers=2 property=election-safety",
            100_000,
        ),
        (figure_8, "timers=2 commands=1 property=leader-completeness", 200_000),
        (format!("commit:impatient;r1;s1;{small}"), "timers=1 property=ac1", 10_000),
        (format!("commit:2pc;r1;s1;{small}"), "timers=1 goal=all property=blocked", 10_000),
    ];
    let mut page = Page::open("", View::DESKTOP);
    for (run, bounds, max_states) in cases {
        let start_ms = now_ms(&mut page);
        let (progress, result) = search(&mut page, &run, bounds);
        let elapsed_ms = now_ms(&mut page) - start_ms;
        let unique = progress["unique"].as_u64().unwrap();
        println!("{run} {bounds}: {unique} unique states in {elapsed_ms:.0} ms");
        assert!(unique < max_states, "{run}: {unique} unique states");
        let found = result["properties"].as_array().unwrap().iter().find(|entry| entry["found"] == true);
        let found = found.unwrap_or_else(|| panic!("{run}: {result}"));
        // The counterexample found in the browser must reproduce natively.
        let session = faultscope_catalogue::open(found["run"].as_str().unwrap())
            .expect("the counterexample should open");
        let id = found["id"].as_str().unwrap();
        let property = session.properties().iter().find(|property| property.id == id).unwrap();
        assert_eq!(property.is_violated(), property.kind == PropertyKind::Always, "{id}");
        assert!(property.status.step_and_time().is_some(), "{id}: {:?}", property.status);
    }
    page.finish();
}

fn now_ms(page: &mut Page) -> f64 {
    page.eval("performance.now()").as_f64().unwrap()
}

fn counterexample_opens_from_search_sheet() {
    let run = "#commit:impatient;r1;s1;participants=2;clients=1;transfers=1;prepare_work_us=0;disk_us=0-0";
    let mut page = Page::open(run, View::DESKTOP);
    page.wait_for("document.querySelector('.app[data-lab]')");
    unfold_controls(&mut page);
    page.click(".search-btn");
    page.wait_for("document.querySelector('.sheet.search')");
    page.click(".sheet.search .btn-row button");
    page.wait_for("document.querySelector('.findings .fail .btn')");
    page.click(".findings .fail .btn");
    page.fast_forward_until("location.hash.includes('manual')");
    let found = native_session(&mut page);
    assert!(found.properties().iter().any(faultscope_sim::Property::is_violated));
    assert_eq!(found.step(), found.len(), "the cursor should be at the violation");
    page.finish();
}

fn search_can_be_stopped() {
    let mut page = Page::open("#raft:basic;r1;s1;t60", View::DESKTOP);
    page.wait_for("document.querySelector('.app[data-lab]')");
    page.key("s");
    page.wait_for("document.querySelector('.sheet.search')");
    fill(&mut page, "#search-states", "100000000");
    page.click(".sheet.search .btn-row button");
    page.wait_for("document.querySelector('.found progress')");
    page.click(".sheet.search .btn-row button");
    page.wait_for("document.querySelector('.findings li')");
    assert_eq!(text_content(&mut page, ".found b"), "inconclusive");
    let report = text_content(&mut page, ".sheet .found");
    assert!(report.contains("stopped") && report.contains("bounds: crashes"), "{report}");
    page.finish();
}
