//! The *Why?* explanation of a violation: each cause links to its step and is numbered in the space-time
//! diagram. Changing the run clears it.

use faultscope_lab::Correctness;

use crate::prelude::*;

checks![
    Once(explanation_links_each_cause_to_its_step),
    Once(explanation_survives_tab_switch_on_phone),
    Once(explanation_of_a_program_links_to_the_lost_message)
];

/// Opens a run that violates a property, with the cursor at its end.
pub(crate) fn open_violating_run(view: View) -> Page {
    let spec = raft().variants.iter().find_map(|variant| match variant.info().correctness {
        Correctness::Naive { broken_by, .. } => Some(broken_by),
        _ => None,
    });
    let mut session =
        faultscope_catalogue::open(spec.expect("the lab should have a flawed variant")).unwrap();
    session.play_ahead(session.run().actions().last().unwrap().time.at_us + 500_000, 100_000);
    session.seek_step(session.len());
    let mut page = Page::open(&format!("#{}", session.spec_at_cursor()), view);
    wait_for_lab(&mut page, "raft");
    page
}

/// An expression for the sorted cause numbers shown in the space-time diagram.
const CAUSE_NUMBERS_JS: &str = "(JSON.parse(faultscope_spacetime()).numbers ?? []).map(Number).sort()";

fn explanation_links_each_cause_to_its_step() {
    let mut page = open_violating_run(View::TALL);
    page.click(".verdict-list .bad .causes .context-action");
    page.wait_for("document.querySelectorAll('.causes ol li').length > 1");
    let count = page.eval("document.querySelectorAll('.causes ol li').length").as_u64().unwrap();
    assert!(count <= 7, "{count}");
    assert!(text_content(&mut page, ".causes [role=status]").contains("verified"));
    page.fast_forward_until("location.hash.includes('why_')");
    let mut receiver = Page::open_in_new_context(page.eval("location.hash").as_str().unwrap(), View::TALL);
    receiver.fast_forward_until(&format!("document.querySelectorAll('.causes ol li').length === {count}"));
    assert_eq!(text_content(&mut receiver, ".causes"), text_content(&mut page, ".causes"));
    receiver.finish();
    for number in 1..=count {
        page.click(&format!(".causes ol li:nth-child({number}) button"));
        open_tab(&mut page, "spacetime");
        page.wait_for(&format!("{CAUSE_NUMBERS_JS}.includes({number})"));
        open_tab(&mut page, "properties");
    }
    let last = text_content(&mut page, ".app .causes ol li:last-child");
    assert!(last.ends_with('.'), "{last}");
    // Use the keyboard to jump to the first cause, then to the start of the run.
    page.eval("document.querySelector('.causes ol button').focus()");
    page.key("Enter");
    page.wait_for("Number(document.querySelector('.app').dataset.step) > 0");
    page.key("Home");
    wait_for_step(&mut page, 0);
    page.wait_for("document.querySelector('.causes ol li')");
    // Changing the run discards the explanation.
    page.key("h");
    page.wait_for("!document.querySelector('.causes ol')");
    open_tab(&mut page, "spacetime");
    page.wait_for(&format!("{CAUSE_NUMBERS_JS}.length === 0"));
    page.finish();
}

fn explanation_survives_tab_switch_on_phone() {
    let mut page = open_violating_run(View::PHONE);
    page.tap("#tab-properties");
    page.tap(".verdict-list .bad .causes .context-action");
    page.wait_for("document.querySelector('.causes ol li')");
    page.tap(".causes ol li button");
    page.tap("#tab-spacetime");
    page.wait_for(&format!("{CAUSE_NUMBERS_JS}.length > 0"));
    page.tap("#tab-properties");
    page.wait_for("document.querySelector('.causes ol li')");
    page.finish();
}

fn explanation_of_a_program_links_to_the_lost_message() {
    let spec = "playground:broadcast;servers=2;conventions=maelstrom;@1000cut.n1.n2;@900000heal";
    let mut session = faultscope_catalogue::open(spec).unwrap();
    session.play_ahead(20_000_000, 100_000);
    session.seek_step(session.len());
    let mut page = Page::open(&format!("#{}", session.spec_at_cursor()), View::TALL);
    wait_for_step(&mut page, session.len());
    page.click(".verdict-list .bad .causes .context-action");
    assert!(text_content(&mut page, ".causes ul li:nth-child(2)").ends_with("is lost"));
    page.click(".causes ul li:nth-child(2) button");
    page.wait_for("faultscope_scene_svg().includes('gossip lost')");
    page.finish();
}
