//! Experiments in the web worker: agreement with native results, progress and cancellation.

use faultscope_catalogue::experiments;
use faultscope_lab::experiment::TrialSample;

use crate::prelude::*;

checks![EveryLab(experiment_results_match_native), Once(stopped_experiment_shows_partial_results)];

/// Trials per series, kept small for speed.
const TRIALS: u64 = 12;

/// Opens the experiments sheet and selects an experiment by index.
fn select_experiment(page: &mut Page, index: usize) {
    page.wait_for("document.querySelector('.app[data-lab]')");
    page.key("e");
    page.wait_for("document.querySelector('.sheet.experiments #experiment')");
    page.eval(&format!(
        "(() => {{ const list = document.querySelector('#experiment'); list.selectedIndex = {index};
            list.dispatchEvent(new Event('change', {{ bubbles: true }})); }})()"
    ));
}

fn set_trials(page: &mut Page, trials: u64) {
    page.eval("(() => { const field = document.querySelector('#experiment-trials'); field.focus(); field.select(); })()");
    page.type_text(&trials.to_string());
}

fn experiment_results_match_native(lab: &'static Lab) {
    let mut page = Page::open(&format!("#{}:{};r1;s1", lab.id, lab.variants[0].info().id), View::DESKTOP);
    for (index, experiment) in lab.experiments.iter().enumerate() {
        if index > 0 {
            page.key("Escape");
            page.wait_for("!document.querySelector('.sheet')");
        }
        select_experiment(&mut page, index);
        set_trials(&mut page, TRIALS);
        page.click(".experiments .btn-row button");
        page.wait_for("document.querySelector('.experiments .chart svg') && document.querySelector('.experiments table')");
        let actual = page.eval(
            "[...document.querySelectorAll('.experiments tr')].map(row => [...row.children].map(cell => cell.textContent))",
        );
        let run = faultscope_catalogue::open_experiment(experiment.id, &[], Some(TRIALS), 1).unwrap();
        let samples: Vec<TrialSample> = (0..run.total_trials()).map(|number| run.trial(number)).collect();
        let native = serde_json::to_value(run.report(&samples).rows(Lang::En)).unwrap();
        assert_eq!(actual, native, "{}", experiment.id);
    }
    page.finish();
}

fn stopped_experiment_shows_partial_results() {
    let (lab, _) = experiments().next().unwrap();
    let mut page = Page::open(&format!("#{}:{};r1;s1", lab.id, lab.variants[0].info().id), View::PHONE);
    select_experiment(&mut page, 0);
    set_trials(&mut page, 900_000);
    page.click(".experiments .btn-row button");
    page.wait_for("document.querySelector('.experiments progress')?.value > 0");
    page.click(".experiments .btn-row button");
    page.wait_for("document.querySelector('.experiments .chart svg')");
    let width = page.eval("document.documentElement.scrollWidth").as_u64().unwrap();
    assert!(width <= u64::from(View::PHONE.width), "{width} pixels wide");
    assert!(text_content(&mut page, ".experiments .found").contains("trials"));
    // An invalid trial count is reported inside the sheet.
    set_trials(&mut page, 1);
    page.click(".experiments .btn-row button");
    page.wait_for("document.querySelector('.experiments .error-text')");
    assert!(text_content(&mut page, ".experiments .error-text").contains("trials"));
    page.finish();
}
