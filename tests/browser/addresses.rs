//! The wiring of the address: when the page writes it, and that it needs nothing of the sender's tab. What it holds is tested
//! natively.

use crate::chapters::{load_block, open_chapter};
use crate::lab_page::final_hash;
use crate::prelude::*;

checks![
    Once(typing_writes_the_address_once_and_a_fresh_page_shows_the_case),
    Once(pending_fault_outlasts_a_visit_to_the_lessons),
    Once(address_names_a_puzzle_while_that_loads),
    Once(recap_leads_to_a_skipped_exercise),
    Once(choices_within_a_tab_reach_a_fresh_page),
    Once(moves_in_the_home_figure_reach_a_fresh_page),
    Once(address_of_a_playing_figure_catches_up_when_the_window_loses_the_focus),
    Once(typed_text_reaches_the_address_when_the_window_loses_the_focus),
    Once(moves_in_an_essay_reach_a_fresh_page),
    Once(address_of_an_essay_catches_up_when_a_figure_loses_the_focus),
    Once(essay_reports_moves_in_a_figure_that_it_lacks),
    Once(copied_question_says_that_it_omits_the_answer)
];

const COUNT_WRITES_JS: &str = "window.writes = 0;
    history.replaceState = (...args) => (writes++, History.prototype.replaceState.apply(history, args)), true";

fn typing_writes_the_address_once_and_a_fresh_page_shows_the_case() {
    for (link, field, text, result) in [
        ("#setup:raft", "[name=logs]", "2 1", "#question-prompt"),
        ("#search", "#find", "what is a quorum?", ".search-results"),
    ] {
        let shown = format!(
            "[document.querySelector('{field}').value, document.querySelector('{result}').textContent]"
        );
        let mut page = Page::open(link, View::DESKTOP);
        page.wait_for(&format!("document.querySelector('{field}:focus')"));
        page.eval(&format!("document.querySelector('{field}').select(), {COUNT_WRITES_JS}"));
        for ch in text.chars() {
            page.type_text(&ch.to_string());
        }
        let address = final_hash(&mut page);
        assert_eq!(page.eval("writes"), 1, "{link}");
        let sent = page.eval(&shown);
        page.finish();

        let mut fresh = Page::open_in_new_context(&address, View::DESKTOP);
        fresh.fast_forward_until(&format!(
            "document.querySelector('{field}') && String({shown}) === String({sent})"
        ));
        fresh.finish();
    }
}

fn pending_fault_outlasts_a_visit_to_the_lessons() {
    let mut page = Page::open("#play:commit", View::DESKTOP);
    page.wait_for("document.querySelector('.challenges')");
    page.eval("[...document.querySelectorAll('button')].find(it => it.textContent.includes('Crash the coordinator')).click(), true");
    open_place(&mut page, "lessons");
    open_place(&mut page, "play");
    page.fast_forward_until(
        "document.querySelector('.narrator')?.textContent.includes('You crashed the coordinator')",
    );
    page.finish();
}

fn address_names_a_puzzle_while_that_loads() {
    let record = "window.written = [];
        history.replaceState = (...args) => (written.push(args[2]), History.prototype.replaceState.apply(history, args));";
    let mut page = Page::open_with_script("#raft/two-leaders", View::DESKTOP, record);
    page.fast_forward_until("document.querySelector('#puzzle-title')");
    page.advance(1_000);
    assert_eq!(page.eval("written.filter(it => !it.includes('two-leaders'))"), json!([]));
    assert_eq!(page.eval("location.hash.includes('two-leaders')"), true);
    page.finish();
}

fn recap_leads_to_a_skipped_exercise() {
    let lesson = Lesson::parse(raft().lessons[0].text).unwrap();
    let step = 1 + lesson.steps.iter().position(|step| step.goal.is_some()).unwrap();
    let link = format!("#raft/{}/{}/ended.skipped_{step}", lesson.id, lesson.steps.len());
    let mut page = Page::open(&link, View { reduced_motion: true, ..View::DESKTOP });
    page.wait_for(&format!(
        "document.querySelector('.open-tasks button')?.textContent.endsWith('step {step}')"
    ));
    page.click(".open-tasks button");
    page.fast_forward_until("document.querySelector('#task')");
    page.finish();
}

fn choices_within_a_tab_reach_a_fresh_page() {
    let zoom_and_cut: fn(&mut Page) = |page| {
        for key in ["in", "in", "across"] {
            page.click(&format!(".spacetime-tools [data-key={key}]"));
        }
    };
    let step_back: fn(&mut Page) = |page| {
        for _ in 0..120 {
            page.key("ArrowLeft");
        }
    };
    let filter: fn(&mut Page) = |page| {
        page.eval(
            "document.querySelectorAll('.events select').forEach(menu => {
                menu.selectedIndex = 2;
                menu.dispatchEvent(new Event('change', { bubbles: true }));
            }), true",
        );
        page.click(".events header button");
        page.wait_for("document.querySelector('#log-search:focus')");
        page.type_text("AppendEntries");
    };
    let diagram = "(({ from_us, until_us }) => [from_us, until_us])(JSON.parse(faultscope_spacetime()))
        + document.querySelector('.spacetime-caption').textContent";
    let log = "[...document.querySelectorAll('.events :is(select, input)')].map(it => it.value)
        + document.querySelector('.log').textContent";
    for (tab, choose, shown) in
        [("spacetime", zoom_and_cut, diagram), ("spacetime", step_back, diagram), ("events", filter, log)]
    {
        let read = |page: &mut Page| {
            page.wait_for(&format!("document.querySelector('section.{tab}')"));
            page.settle();
            page.eval(shown)
        };
        let mut page = Page::open(&format!("#raft:basic;r1;s1;t200;p{tab}"), View::TALL);
        let before = read(&mut page);
        choose(&mut page);
        let sent = read(&mut page);
        assert_ne!(sent, before);
        let address = final_hash(&mut page);
        page.finish();

        let mut fresh = Page::open_in_new_context(&address, View::TALL);
        assert_eq!(read(&mut fresh), sent, "{address}");
        fresh.finish();
    }
}

fn moves_in_the_home_figure_reach_a_fresh_page() {
    let sentence = "document.querySelector('.figure-sentence')?.textContent";
    let mut page = Page::open("", View::DESKTOP);
    page.fast_forward_until("document.querySelector('#live-figure [data-painted]')");
    page.click(".hero-actions button");
    page.fast_forward_until(&format!("{sentence}.includes('of 5 votes')"));
    page.advance(12_000);
    let (address, sent) = (final_hash(&mut page), page.eval(sentence));
    assert!(address.starts_with("#home:raft&state=") && address.contains("crash.n"), "{address}");
    page.click(".figure-buttons .restart");
    assert_eq!(final_hash(&mut page), "#home:raft");
    page.finish();

    let mut fresh = Page::open_in_new_context(&address, View::DESKTOP);
    fresh.fast_forward_until(&format!("{sentence} === {sent}"));
    assert_eq!(final_hash(&mut fresh), address);
    fresh.finish();
}

fn address_of_a_playing_figure_catches_up_when_the_window_loses_the_focus() {
    let turn_to_address_bar = |page: &mut Page| {
        page.eval("dispatchEvent(new Event('blur'))");
        page.eval("location.hash").as_str().unwrap().to_owned()
    };
    let mut page = Page::open("", View::DESKTOP);
    page.fast_forward_until("document.querySelector('#live-figure [data-painted]')");
    page.click(".hero-actions button");
    page.fast_forward_until(
        "document.querySelector('.figure-sentence')?.textContent.includes('You crashed')",
    );
    let first = turn_to_address_bar(&mut page);
    assert!(first.contains("crash.n"), "{first}");
    page.advance(200);
    assert_ne!(turn_to_address_bar(&mut page), first);
    page.finish();
}

fn typed_text_reaches_the_address_when_the_window_loses_the_focus() {
    let mut page = Page::open("#setup:raft", View::DESKTOP);
    page.wait_for("document.querySelector('[name=logs]:focus')");
    page.eval("document.querySelector('[name=logs]').select(), true");
    page.type_text("3 4");
    page.eval("dispatchEvent(new Event('blur'))");
    assert_eq!(page.eval("location.hash.includes('logs=3.4')"), true);
    page.finish();
}

fn moves_in_an_essay_reach_a_fresh_page() {
    let inside = "embed.shadowRoot.querySelector('iframe').contentDocument";
    let shown = format!(
        "[embed.currentRun, embed.currentTime, {inside}.querySelector('.figure-sentence, .block-sentence p')?.textContent].join()"
    );
    for (line, use_block) in [
        ("control crash-leader", format!("{inside}.querySelector('.direct-controls .btn').click()")),
        ("setup none", format!("{inside}.querySelectorAll('.setup-target button')[1].click()")),
        ("raft/two-leaders", "void embed.act('fire.n1.0')".to_owned()),
    ] {
        let mut page = open_chapter("raft.html", View::DESKTOP);
        let index = page.eval(&format!(
            "[...document.querySelectorAll('fault-scope')].findIndex(it => it.source.includes({line:?}))"
        ));
        let index = index.as_u64().unwrap();
        load_block(&mut page, index);
        let first = page.eval(&shown);
        page.eval(&use_block);
        page.wait_for(&format!("embed.savedState && {shown} !== {first}"));
        if line != "setup none" {
            page.eval("embed.pause().then(() => true)");
        }
        // An anchor that is followed later keeps the states.
        page.click(".contents > ol a");
        page.advance(1_000);
        let (address, sent) = (page.eval("location.hash"), page.eval(&shown));
        page.finish();

        let mut fresh = open_chapter(&format!("raft.html{}", address.as_str().unwrap()), View::DESKTOP);
        load_block(&mut fresh, index);
        fresh.wait_for(&format!("{shown} === {sent}"));
        fresh.finish();
    }
}

fn address_of_an_essay_catches_up_when_a_figure_loses_the_focus() {
    let frame = "embed.shadowRoot.querySelector('iframe')";
    let mut page = open_chapter("ring.html", View::DESKTOP);
    load_block(&mut page, 0);
    page.eval(&format!("{frame}.contentDocument.querySelector('.direct-controls .btn').click()"));
    page.wait_for("Boolean(embed.savedState)");
    assert_eq!(page.eval("location.hash.includes('join')"), false);
    page.eval(&format!("{frame}.contentWindow.dispatchEvent(new Event('blur'))"));
    page.wait_for("location.hash.includes('join')");
    page.finish();
}

fn essay_reports_moves_in_a_figure_that_it_lacks() {
    let mut page = open_chapter("raft.html#gone.1&gone.1=raft:basic;r1;s1&end", View::DESKTOP);
    page.wait_for("document.querySelector('#missing-figure').checkVisibility()");
    page.eval("location.hash = 'first-election'");
    page.wait_for("location.hash === '#first-election&gone.1=raft:basic;r1;s1&end'");
    page.finish();
}

fn copied_question_says_that_it_omits_the_answer() {
    let says = "document.body.textContent.includes('without your answer')";
    let copy = "[...document.querySelectorAll('.text-btn')].find(it => /^Cop/.test(it.textContent))";
    let mut page = Page::open("#practice:ring/join/1", View::DESKTOP);
    page.wait_for(copy);
    page.eval(&format!("navigator.clipboard.writeText = async () => {{}}, {copy}.click(), true"));
    page.wait_for(&format!("{copy}.textContent === 'Copied'"));
    assert_eq!(page.eval(says), false);
    page.click(".question-option");
    page.click(".question-check");
    page.wait_for(says);
    page.finish();
}
