//! Malformed links. The page opens the valid part of a run spec and lists what it skipped. If nothing is
//! valid, it shows the same error as native code and keeps the current run open.

use faultscope_catalogue as catalogue;
use faultscope_framework::run::opening;
use faultscope_framework::run::session::SessionEvent;
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::import;
use faultscope_sim::MAX_SPEC_BYTES;

use super::lab_page::load_at;
use crate::prelude::*;

checks![
    Once(malformed_link_is_reported_and_keeps_current_run),
    Once(truncated_spec_matches_native_outcome),
    Once(corrupted_spec_matches_native_outcome),
    Once(malformed_initial_link_offers_home_link),
    Once(oversized_spec_is_rejected)
];

/// The result of opening a run spec.
#[derive(Debug, PartialEq)]
enum OpenResult {
    /// The lab ID and the cursor's step.
    Run(String, u64),
    /// The error message.
    Error(String),
}

/// Opens a run spec natively, with the same error recovery as the page.
fn open_natively(spec: &str) -> Result<Session, OpenError> {
    // A bare lab ID selects its opening scenario.
    if let Some(lab) = LABS.iter().find(|lab| lab.id == spec) {
        let mut session = catalogue::open_lenient(lab.opening)?;
        opening::seek_start(&mut session);
        return Ok(session);
    }
    let mut session = catalogue::open_lenient(spec)?;
    session.continue_loading(u64::MAX);
    Ok(session)
}

fn native_outcome(spec: &str) -> OpenResult {
    match open_natively(spec) {
        Ok(session) => OpenResult::Run(session.lab().id.to_owned(), session.step()),
        Err(error) => OpenResult::Error(error.message(Lang::En)),
    }
}

/// Sets the URL fragment to a run spec and returns what the page shows.
fn browser_outcome(page: &mut Page, spec: &str) -> OpenResult {
    page.set_hash(&format!("#{}", spec.replace('%', "%25")));
    page.settle();
    let shown = page.eval(
        "(({ lab, step }) => [document.querySelector('.error-card p')?.innerText ?? null, lab ?? '', Number(step ?? 0)])
            (document.querySelector('.app').dataset)",
    );
    match shown[0].as_str() {
        Some(problem) => OpenResult::Error(problem.to_owned()),
        None => OpenResult::Run(shown[1].as_str().unwrap().to_owned(), shown[2].as_u64().unwrap()),
    }
}

/// Returns a run spec with a seed, a setting, actions and a cursor.
fn full_spec(lab: &Lab) -> String {
    let variant = lab.variants[0].info().id;
    format!(
        "{}:{variant};r1;s7;loss_ppm=1000;@153200+1crash.n1;@300000cut.n1;@400000heal;@500000restart.n1;t33",
        lab.id
    )
}

/// Returns the notice that lists the skipped parts of a run spec.
fn skipped_parts_notice(spec: &str) -> String {
    let notices = open_natively(spec).map(|mut session| session.drain_events()).unwrap_or_default();
    let message = notices.iter().find(|notices| matches!(notices, SessionEvent::FieldsDropped(_)));
    message.unwrap_or_else(|| panic!("no part of {spec:?} was skipped")).message(Lang::En)
}

/// Returns malformed run specs, each with a keyword that the error must contain if it cannot be recovered.
fn malformed_specs(lab: &Lab) -> Vec<(String, &'static str)> {
    let id = lab.id;
    let variant = lab.variants[0].info().id;
    let with = |field: &str| format!("{id}:{variant};r1;s7;{field}");
    let mut specs = vec![
        ("nowhere:x;r1".to_owned(), "nowhere"),
        (format!("{id}:wrongly;r1"), "wrongly"),
        (format!("{id};r1"), "character"),
        (format!("{id}:"), "character"),
        (format!("{id}:{variant};r2;s7"), "revision 2"),
        (format!("{id}:{variant};r999999999999"), "character"),
        (with("warp=9"), "warp"),
        (with("warp"), "character"),
        (with("s8"), "character"),
        (with("loss_ppm=-1"), "loss_ppm"),
        (with("loss_ppm=lots"), "loss_ppm"),
        (with("latency_us=5-1"), "latency_us"),
        (with("@-5crash.n1"), "character"),
        (with("@100crash.n99"), "n99"),
        (with("@100crash.n65000"), "character"),
        (with("@100crash.q1"), "character"),
        (with("@100crush.n1"), "crush"),
        (with("@100crash"), "character"),
        (with("@99999999999999999999crash.n1"), "character"),
        (with("t-1"), "character"),
        (with("t18446744073709551615"), "step"),
        (with("t99999999999999999999999"), "character"),
        ("任期:一;r1".to_owned(), "character"),
        ("<img src=x onerror=console.error(1)>".to_owned(), "character"),
        ("\u{0}\u{1}\u{202e}".to_owned(), "character"),
        ("%".to_owned(), "character"),
    ];
    let schema = lab.variants[0].settings();
    let bounded_settings = schema.iter().filter(|setting| setting.parse("1000000").is_none());
    specs.extend(bounded_settings.map(|setting| (with(&format!("{}=1000000", setting.key)), setting.key)));
    specs
}

fn malformed_link_is_reported_and_keeps_current_run() {
    // Most of these specs open a run, so test only two labs. The conformance tests cover all labs without a
    // browser.
    for lab in [raft(), LABS[LABS.len() - 1]] {
        let mut page = load_at(lab, 33, View::DESKTOP);
        for (spec, keyword) in malformed_specs(lab) {
            let expected = native_outcome(&spec);
            assert_eq!(browser_outcome(&mut page, &spec), expected, "{spec:?}");
            if let OpenResult::Error(message) = &expected {
                assert!(message.contains(keyword), "{spec:?}: {keyword} is not in {message:?}");
                assert_eq!(current_step(&mut page), 33, "{spec:?}: the previous run should stay open");
            } else {
                let message = text_content(&mut page, ".notice span").to_lowercase();
                assert!(message.contains(&skipped_parts_notice(&spec).to_lowercase()), "{spec:?}: {message}");
                browser_outcome(&mut page, &spec_at_step(lab, 33));
                wait_for_step(&mut page, 33);
            }
        }
        assert_eq!(browser_outcome(&mut page, "nowhere:x"), native_outcome("nowhere:x"));
        page.key("ArrowRight");
        wait_for_step(&mut page, 34);
        page.click(".error-card .btn-group button");
        page.wait_for("!document.querySelector('.error-card')");
        page.finish();
    }
}

fn truncated_spec_matches_native_outcome() {
    let lab = raft();
    let mut page = load_at(lab, 5, View::DESKTOP);
    let spec = full_spec(lab);
    assert!(matches!(native_outcome(&spec), OpenResult::Run(..)), "{spec}: {:?}", native_outcome(&spec));
    for end in 1..=spec.len() {
        let prefix = &spec[..end];
        assert_eq!(browser_outcome(&mut page, prefix), native_outcome(prefix), "{prefix:?}");
    }
    page.finish();
}

fn corrupted_spec_matches_native_outcome() {
    let lab = raft();
    let mut page = load_at(lab, 5, View::DESKTOP);
    let spec = full_spec(lab);
    // Leave digits alone: changing the seed or a time gives a valid, possibly long, run.
    let offsets = (0..spec.len()).filter(|&offset| !spec.as_bytes()[offset].is_ascii_digit());
    for (offset, replacement) in offsets.zip(["~", "9", "."].into_iter().cycle()) {
        let corrupted = format!("{}{replacement}{}", &spec[..offset], &spec[offset + 1..]);
        assert_eq!(browser_outcome(&mut page, &corrupted), native_outcome(&corrupted), "{corrupted:?}");
    }
    page.finish();
}

fn malformed_initial_link_offers_home_link() {
    for spec in ["nowhere:x;r1", "%", "a:b;r1;;;", "raft;", ";;;;"] {
        let mut page = Page::open(&format!("#{spec}"), View::DESKTOP);
        page.wait_for("document.querySelector('.error-card[role=alert] p')");
        let message = page.eval("document.querySelector('.error-card p').innerText");
        assert_eq!(OpenResult::Error(message.as_str().unwrap().to_owned()), native_outcome(spec), "{spec:?}");
        let marked = page.eval("document.querySelector('.error-card code').innerText");
        assert!(marked.as_str().unwrap().contains(spec), "{spec:?}: the card shows {marked}");
        page.click(".error-card .btn-group a");
        page.wait_for("!document.querySelector('.error-card') && document.querySelector('.topic-list')");
        let lab = raft();
        page.click(&format!(".topic-list a[href='#{}']", lab.id));
        wait_for_lab(&mut page, lab.id);
        page.finish();
    }
}

fn oversized_spec_is_rejected() {
    let lab = raft();
    let mut page = load_at(lab, 33, View::DESKTOP);
    let long = format!("{};x={}", spec_at_step(lab, 33), "9".repeat(300_000));
    assert!(long.len() > MAX_SPEC_BYTES);
    let expected = native_outcome(&long);
    assert_eq!(browser_outcome(&mut page, &long), expected);
    let many_actions = format!("{}{}", spec_at_step(lab, 33), ";@1heal".repeat(12_000));
    assert_eq!(browser_outcome(&mut page, &many_actions), native_outcome(&many_actions));
    assert_eq!(current_step(&mut page), 33);
    let char_count = page.eval("document.querySelector('.error-card').innerText.length").as_u64().unwrap();
    assert!(char_count < 1_000, "the error card has {char_count} characters");
    assert!(super::lab_page::horizontal_overflow(&mut page) <= 0);

    page.eval("location.hash = 'programmers'");
    page.wait_for("document.querySelector('#open-run')");
    let spec = Value::from(long.as_str());
    page.eval(&format!(
        "(() => {{ const field = document.querySelector('#open-run');
            field.value = {spec}; field.dispatchEvent(new InputEvent('input', {{ bubbles: true }})); }})()"
    ));
    page.click(".open-run button[type=submit]");
    page.wait_for("document.querySelector('#open-run-error').innerText.trim() !== ''");
    let message = page.eval("document.querySelector('#open-run-error').innerText");
    let error =
        import::spec_from_text(&long).expect_err("an oversized spec should be rejected").message(Lang::En);
    assert_eq!(message.as_str(), Some(error.as_str()));
    page.finish();
}
