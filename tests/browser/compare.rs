//! Side-by-side comparison of two runs: selecting it, storing it in the URL and reproducing it from a link.

use faultscope_framework::run::comparison::ComparisonSpec;

use super::lab_page::horizontal_overflow;
use crate::prelude::*;

checks![
    SampleLabs(variant_comparison_matches_native_and_survives_reload),
    Once(compared_runs_share_actions_and_cursor),
    Once(invalid_comparison_setting_shows_inline_error),
    Once(invalid_comparison_falls_back_to_first_run),
    EveryLab(compared_diagrams_stack_on_phone)
];

/// Returns the rows of the cost table as `[label, first run, second run]`.
fn cost_table(page: &mut Page) -> Vec<[String; 3]> {
    page.settle();
    let rows = page.eval(
        "[...document.querySelectorAll('.comparison tbody:first-of-type tr')].map(row => [...row.children].map(it => it.textContent))",
    );
    serde_json::from_value(rows).unwrap()
}

/// Asserts that the cost table matches the statistics of two native sessions.
fn assert_costs_match(page: &mut Page, first: &Session, second: &Session) {
    let table = cost_table(page);
    for (row, statistic) in [
        (0, (|session: &Session| session.statistics().sum(|kind| kind.stats.sent)) as fn(&Session) -> u64),
        (1, |session| session.statistics().sum(|kind| kind.stats.delivered)),
        (2, |session| session.statistics().sum(|kind| kind.stats.lost)),
        (3, |session| session.statistics().sum(|kind| kind.in_flight)),
        (4, |session| session.statistics().sum(|kind| kind.stats.bytes)),
        (10, |session| session.statistics().writes),
        (11, |session| session.statistics().timeouts),
    ] {
        let actual = [1, 2].map(|column| table[row][column].replace(',', "").parse::<u64>().unwrap());
        assert_eq!(actual, [statistic(first), statistic(second)], "{}", table[row][0]);
    }
}

/// Builds the comparison run natively and moves it to the page's cursor.
fn native_comparison_run(page: &mut Page, first: &Session) -> Session {
    let mut spec = first.spec_without_cursor();
    match first.comparison().expect("the URL should contain a comparison") {
        ComparisonSpec::Variant(id) => spec.variant.clone_from(id),
        ComparisonSpec::Setting(key, value) => spec.settings.push((key.clone(), value.clone())),
        ComparisonSpec::Run(run) => spec = (**run).clone(),
    }
    let mut second = faultscope_catalogue::open_spec(&spec).unwrap();
    let at_us = app_data(page, "nowUs").parse().unwrap();
    second.play_ahead(at_us, u64::MAX);
    let divergence = first.divergence_step(&second);
    second.follow(first, divergence, u64::MAX);
    second
}

fn other_variant(lab: &Lab) -> &'static str {
    lab.variants[1].info().id
}

fn variant_comparison_matches_native_and_survives_reload(lab: &'static Lab) {
    let mut page = open_at(lab, 150, View::DESKTOP);
    page.key("=");
    let other = other_variant(lab);
    page.click(&format!("[data-comparison={other:?}]"));
    page.wait_for("document.querySelectorAll('.side-by-side .diagram-canvas').length === 2");
    wait_for_url(&mut page, &format!("&vs={other}"), true);
    let title = text_content(&mut page, ".comparison .title");
    assert!(title.contains(" vs ") && title.ends_with("same seed, same faults"), "{title}");
    let mut first = native_session(&mut page);
    first.seek_step(current_step(&mut page));
    let second = native_comparison_run(&mut page, &first);
    assert_costs_match(&mut page, &first, &second);

    let before = cost_table(&mut page);
    reload(&mut page, lab.id);
    page.wait_for("document.querySelector('.comparison')");
    assert_eq!(cost_table(&mut page), before, "costs should survive a reload");
    assert!(horizontal_overflow(&mut page) <= 0);

    page.click(".comparison .btn");
    page.wait_for("!document.querySelector('.side-by-side')");
    wait_for_url(&mut page, "&vs=", false);
    page.finish();
}

fn compared_runs_share_actions_and_cursor() {
    let lab = raft();
    let mut page = open_at(lab, 60, View::DESKTOP);
    page.key("=");
    page.click(&format!("[data-comparison={:?}]", other_variant(lab)));
    page.wait_for("document.querySelector('.comparison')");
    page.key("n");
    page.key("c");
    wait_for_url(&mut page, "crash.n", true);
    page.key("End");
    page.wait_for("Number(document.querySelector('.app').dataset.step) > 61");
    let cursor = current_step(&mut page);
    wait_for_url(&mut page, &format!(";t{cursor}"), true);
    let mut first = native_session(&mut page);
    first.seek_step(cursor);
    let second = native_comparison_run(&mut page, &first);
    assert_eq!(second.run().actions().len(), 1);
    assert_costs_match(&mut page, &first, &second);
    page.key("Home");
    wait_for_step(&mut page, 0);
    assert!(text_content(&mut page, ".comparison .compare caption").contains("0.0 ms"));
    page.finish();
}

fn invalid_comparison_setting_shows_inline_error() {
    let lab = raft();
    let mut page = open_at(lab, 60, View::DESKTOP);
    page.key("=");
    page.wait_for("document.querySelector('.compare-sheet select')");
    page.eval(
        "(() => { const select = document.querySelector('.compare-sheet select'); select.value = 'loss_ppm';
            select.dispatchEvent(new Event('change', { bubbles: true })); return true; })()",
    );
    page.click(".compare-sheet input");
    page.type_text("lots");
    page.key("Enter");
    page.wait_for("document.querySelector('.compare-sheet .wrong [role=alert]')");
    assert!(text_content(&mut page, ".compare-sheet .wrong [role=alert]").contains("loss_ppm"));
    page.eval("document.querySelector('.compare-sheet input').select()");
    page.type_text("200000");
    page.key("Enter");
    wait_for_url(&mut page, "&vs=loss_ppm=200000", true);
    page.wait_for("document.querySelectorAll('.side-by-side .name').length === 2");
    page.finish();
}

fn invalid_comparison_falls_back_to_first_run() {
    let mut page =
        Page::open(&format!("#raft:{};r1;s7&vs=no-such", raft().variants[0].info().id), View::DESKTOP);
    page.wait_for("document.querySelector('.notice')?.textContent.includes('no-such')");
    assert_eq!(page.eval("!!document.querySelector('.side-by-side')"), false);
    page.finish();
}

fn compared_diagrams_stack_on_phone(lab: &'static Lab) {
    let text = format!("{}&vs={}", spec_at_step(lab, 60), other_variant(lab));
    let mut page = Page::open_run(&text, View::PHONE);
    page.wait_for("document.querySelector('.comparison')");
    page.settle();
    let tops = page.eval(
        "[...document.querySelectorAll('.side-by-side .diagram-canvas')].map(it => it.getBoundingClientRect().top)",
    );
    let tops: Vec<f64> = serde_json::from_value(tops).unwrap();
    assert!(tops[1] > tops[0] + 300.0, "{tops:?}");
    assert!(horizontal_overflow(&mut page) <= 0);
    page.finish();
}
