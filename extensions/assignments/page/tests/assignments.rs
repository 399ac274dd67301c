//! The assignment pages, from setting an assignment to its grades. `faultscope_assignment` tests the grading itself.

use faultscope_assignment::{Answer, Assignment, AssignmentRoute, Item, Name, Scorecard, TaskList, Work};

use super::axe::{Audit, assert_no_violations};
use super::binaries::wait_for_text;
use super::exports::CAPTURE_DOWNLOADS_JS;
use super::harness::{dist_dir, serve};
use super::site_fixtures::{copy_dir, site_copy};
use crate::prelude::*;

checks![
    Once(assignment_is_set_completed_and_graded),
    Once(lab_page_reports_to_the_assignment),
    Once(unfinished_puzzle_is_resumed_and_reviewed),
    Once(assignment_stays_on_the_version_that_made_it)
];

const VIEW: View = View { reduced_motion: true, ..View::TALL };

/// An expression that lists each student's name and total.
pub(super) const TOTALS_JS: &str = "[...document.querySelectorAll('.grade-table tbody tr')].map(it => it.cells[0].textContent + ' ' + it.cells[1].textContent)";

pub(super) fn assignment(items: &[&str]) -> Assignment {
    Assignment::new(1, "Week 1", items.iter().map(|item| Item::parse(item).unwrap()).collect()).unwrap()
}

/// Answers every generated question correctly, in native code.
pub(super) fn completed(assignment: &Assignment, name: &str) -> Work {
    let work = Work::new(assignment.clone(), Name::new(name).unwrap());
    let mut card = Scorecard::new(TaskList::new(assignment.clone()), work).unwrap();
    while card.step() {}
    for task in 0..card.list().tasks.len() {
        card.submit(task, card.question(task, 0).unwrap().answer.key().into());
    }
    card.work().clone()
}

/// Returns a script that drops files on the page.
pub(super) fn drop_js(files: &[String]) -> String {
    format!(
        "(dataTransfer => {{
            {}.forEach((text, index) => dataTransfer.items.add(new File([text], index + '.json')));
            return document.querySelector('main').dispatchEvent(new DragEvent('drop', {{ dataTransfer, bubbles: true, cancelable: true }}));
        }})(new DataTransfer())",
        json!(files)
    )
}

fn is_visible(page: &mut Page, selector: &str) -> bool {
    page.wait_for(&format!("document.querySelector('{selector}')"));
    page.eval(&format!("document.querySelector('{selector}').checkVisibility()")) == true
}

pub(super) fn download(page: &mut Page, button: &str) -> String {
    page.eval(CAPTURE_DOWNLOADS_JS);
    page.click(button);
    page.wait_for("blobs.length > 0");
    page.eval("blobs[0].text()").as_str().unwrap().to_owned()
}

pub(super) fn sign_in(page: &mut Page, name: &str) {
    page.click("#student-name");
    page.type_text(name);
    page.click(".assignments form button");
    wait_for_text(page, ".total", "Score: 0");
}

pub(super) fn reload(page: &mut Page) {
    let url = page.eval("location.href");
    page.navigate_to_blank();
    page.navigate(url.as_str().unwrap());
    page.wait_for_app();
}

/// Gives a right and a wrong answer, reloads while the feedback is shown, and returns the hand-in.
fn work_as_ada(mut audit: Audit, set: &Assignment) -> (Audit, String) {
    audit.page.set_hash(&set.to_string());
    sign_in(&mut audit.page, "Ada");
    audit.check("overview");
    let Audit { mut page, violations, .. } = audit;
    assert_no_violations(&violations);
    let keys = Vec::from_iter(completed(set, "Ada").attempts.into_iter().map(|attempt| attempt.answer));
    let [Answer::Choices(first), Answer::Choices(second), _] = &keys[..] else { panic!("{keys:?}") };
    for (open, choice) in [(".item-list a", first[0]), (".question-next", u16::from(second[0] == 0))] {
        page.click(open);
        page.wait_for("document.querySelector('.question-check')");
        page.click(&format!("[data-choice='{choice}']"));
        page.click(".question-check");
    }
    wait_for_text(&mut page, ".question-next", "Second attempt");
    reload(&mut page);
    wait_for_text(&mut page, ".question-header", "Question 2 of 3 · worth 0.5");
    page.click(".assignment-back");
    let file = download(&mut page, ".download-hand-in");
    (Audit::new(page, VIEW), file)
}

fn assignment_is_set_completed_and_graded() {
    let mut audit = Audit::new(Page::open_in_new_context("", VIEW), VIEW);
    audit.page.eval(&drop_js(&[completed(&assignment(&["skill.ring.owner.1"]), "Eve").to_file()]));
    audit.page.click(".error-card a[href='#assignments']");
    audit.page.wait_for("document.querySelector('.builder fieldset')");
    audit.page.eval("Object.assign(document.querySelector('.builder select'), { value: 'ring' }).dispatchEvent(new Event('change'))");
    audit.page.click("[name='skill.ring.owner.3']");
    audit.page.click(".offer button");
    wait_for_text(&mut audit.page, ".offer-preview", "?");
    audit.check("builder");
    audit.page.click(".create-link");
    audit.page.wait_for("document.querySelector('#assignment-link')");
    let link = audit.page.eval("document.querySelector('#assignment-link').value");
    let set = Assignment::parse(link.as_str().unwrap()).unwrap();

    let (mut audit, ada) = work_as_ada(audit, &set);
    let (page, bob) = (&mut audit.page, completed(&set, "<i>Bob</i>").to_file());
    page.eval(&drop_js(std::slice::from_ref(&bob)));
    wait_for_text(page, ".transfer-status", "the work of <i>Bob</i>");
    page.click(".teacher-link");
    page.wait_for("document.querySelector('.hand-in-drop')");
    // Stopping as soon as the button appears precedes the first slice on any machine.
    page.eval("new MutationObserver((_, self) => document.querySelectorAll('.toggle-grading').forEach(it => { self.disconnect(); it.click(); }))
        .observe(document.body, { childList: true, subtree: true }), true");
    page.eval(&drop_js(&[ada, bob.replace("Bob", "Eve"), bob.clone(), bob]));
    wait_for_text(page, ".grading-status[aria-busy=false]", "0 of 2 graded, 2 refused");
    page.click(".toggle-grading");
    wait_for_text(page, ".grading-status", "2 of 2 graded");
    assert_eq!(page.eval(TOTALS_JS), json!(["Ada 1", "<i>Bob</i> 3"]));
    assert_eq!(page.eval("document.querySelector('.assignments h2').textContent"), "Grade hand-ins");
    wait_for_text(page, ".most-missed", "1 of 2 who tried");
    wait_for_text(page, ".grade-table", "1 not attempted");
    let refused = text_content(page, ".refused-files");
    assert!(refused.contains("was edited") && refused.contains("Duplicate"), "{refused}");
    assert!(download(page, ".download-csv").contains("\r\nAda,1,3,33,1,0.json,\r\n"));
    audit.check("grades");
    audit.page.click(".grade-table a");
    audit.page.click(".item-list li:nth-child(2) a");
    wait_for_text(&mut audit.page, ".question-view", "Not quite");
    audit.check("answer");
    assert_no_violations(&audit.finish());
}

fn lab_page_reports_to_the_assignment() {
    let set = assignment(&["exercise.ring.hash-ring"]);
    let mut audit = Audit::new(Page::open_in_new_context(&format!("#{set}"), VIEW), VIEW);
    sign_in(&mut audit.page, "Ada");
    audit.page.click(".item-list a");
    let press = |page: &mut Page, server: u8, verdict: &str| {
        page.wait_for("document.querySelector('.goal-status.ready')");
        page.click(&format!(".move-bar [role=group] .btn:nth-of-type({server})"));
        page.fast_forward_until(&format!("document.querySelector('.goal-status.{verdict}')"));
    };
    press(&mut audit.page, 4, "bad");
    audit.check("exercise");
    let page = &mut audit.page;
    wait_for_text(page, ".assignment-bar", "Worth 0.5");
    page.click(".lesson .show-hint");
    page.click(".lesson .solve");
    assert!(is_visible(page, ".new-run") && !is_visible(page, ".lesson .retry"), "a retry would not count");
    page.click(".new-run");
    wait_for_text(page, ".assignment-bar", "Worth 0.5");
    press(page, 2, "ok");
    wait_for_text(page, ".assignment-bar", "Score: 0.5 / 1");
    page.click(".lesson-nav .primary");
    assert!(!is_visible(page, ".lesson-end"), "another lesson would not have the student's seed");
    page.advance(1_000);
    assert_eq!(page.eval("location.hash.slice(1)"), AssignmentRoute::student(&set, &[0]));
    page.click(".assignment-back");
    let file = download(page, ".download-hand-in");
    page.click(".teacher-link");
    page.wait_for("document.querySelector('.hand-in-drop')");
    page.eval(&drop_js(&[file]));
    page.click(".grade-table a");
    page.click(".item-list a");
    page.fast_forward_until("document.querySelector('.goal-status.ok')");
    assert_no_violations(&audit.finish());
}

fn unfinished_puzzle_is_resumed_and_reviewed() {
    let set = assignment(&["puzzle.ring.two-owners"]);
    let mut page = Page::open_in_new_context(&format!("#{set}"), VIEW);
    sign_in(&mut page, "Ada");
    let rules = page.eval(
        "[...document.querySelectorAll('.bullets:has(+ .limits) li')].map(it => it.textContent.slice(0, 8))",
    );
    assert_eq!(rules, json!(["A puzzle"]), "only the rule for puzzles should be stated");
    for selector in [".item-list a", ".tools .btn:nth-child(3)", ".ask-hint", ".ask-hint"] {
        page.click(selector);
    }
    wait_for_text(&mut page, ".assignment-bar", "Worth 0.5");
    reload(&mut page);
    wait_for_text(&mut page, ".move-lines", "get 20");
    page.click(".assignment-back");
    let file = download(&mut page, ".download-hand-in");
    page.click(".teacher-link");
    page.wait_for("document.querySelector('.hand-in-drop')");
    page.eval(&drop_js(&[file]));
    page.click(".grade-table a");
    page.click(".item-list a");
    wait_for_text(&mut page, ".move-lines", "get 20");
    page.finish();
}

fn assignment_stays_on_the_version_that_made_it() {
    let folder = site_copy();
    copy_dir(&dist_dir(), &folder.path().join("v1.0.0"));
    let index = fs::read_to_string(dist_dir().join("index.html")).unwrap();
    let publish = |path: &str, version: &str| {
        let tag = format!("<meta name=\"faultscope-version\" content=\"{version}\"></head>");
        fs::write(folder.path().join(path), index.replacen("</head>", &tag, 1)).unwrap();
    };
    publish("index.html", "v1.0.0");
    publish("v1.0.0/index.html", "v1.0.0");
    let (site, set) = (serve(folder.path().to_owned()), assignment(&["skill.ring.owner.1"]));
    let (root, teacher) = (site.url(), AssignmentRoute::teacher(&set, &[]));
    let link = json!(format!("{root}v1.0.0/#{set}"));
    let wait_for_link = |page: &mut Page| {
        page.fast_forward_until(&format!("document.querySelector('#assignment-link')?.value === {link}"));
    };
    let mut page = Page::open_url(&site.origin(), &format!("{root}#{teacher}"), VIEW);
    wait_for_link(&mut page);

    publish("index.html", "v1.1.0");
    page.navigate_to_blank();
    page.navigate(&format!("{root}?later#{teacher}"));
    wait_for_link(&mut page);
    assert_eq!(page.eval("location.href"), format!("{root}v1.0.0/#{teacher}"));
    page.finish();
}
