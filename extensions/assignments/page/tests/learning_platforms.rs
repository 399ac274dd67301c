//! Exported quizzes, and a SCORM package in the run-time library `scorm-again` and in imitations of platforms.

use std::io::Cursor;
use std::path::Path;

use data_encoding::BASE64;
use faultscope_assignment::{Assignment, AssignmentRoute, Item, Name, Scorecard, TaskList, Work};
use faultscope_practice::export::Quiz;
use futures_lite::future::block_on;
use tempfile::TempDir;

use super::exports::{CAPTURE_DOWNLOADS_JS, download};
use super::harness::serve;
use crate::prelude::*;

checks![
    Once(package_reports_and_resumes_each_student),
    Once(only_provable_failures_are_reported),
    Once(values_of_a_failed_commit_are_sent_again),
    Once(saved_is_true_after_any_failures),
    Once(quizzes_equal_the_native_ones)
];

const TITLE: &str = "<环> & \"{link}\"";
const OFFLINE: &str = "You are offline, so the platform did not save your work. Keep this page open until you are back online, or \
    download your hand-in file.";

fn quizzes_equal_the_native_ones() {
    let (lab, lang) = (raft(), Lang::En);
    let quiz = block_on(Quiz::generate(lab, faultscope_catalogue::skills(lab.id), 0..2)).unwrap();
    let mut page = Page::open(&format!("#practice:{}", lab.id), View::DESKTOP);
    page.click(".practice-overview ul a");
    page.eval(CAPTURE_DOWNLOADS_JS);
    page.click(".practice-tools > summary");
    page.click(".quiz-export summary");
    for (format, expected) in [
        ("worksheet", block_on(quiz.worksheet(lang))),
        ("key", block_on(quiz.key(lang))),
        ("moodle", block_on(quiz.moodle_xml(lang)).unwrap()),
    ] {
        assert!(download(&mut page, format).1 == expected, "{format} differs");
    }
    page.finish();
}

/// Downloads the package from the teacher's page, and unpacks it.
pub(super) fn unpack_package(assignment: &Assignment, folder: &Path) {
    let mut page = Page::open(&format!("#{}", AssignmentRoute::teacher(assignment, &[])), View::DESKTOP);
    page.eval(CAPTURE_DOWNLOADS_JS);
    page.click(".download-scorm");
    page.wait_for("blobs.length === 1");
    let encoded = page.eval(
        "new Promise(resolve => Object.assign(new FileReader(), {
            onload() { resolve(this.result.split(',')[1]); }
        }).readAsDataURL(blobs[0]))",
    );
    page.finish();
    let bytes = BASE64.decode(encoded.as_str().unwrap().as_bytes()).unwrap();
    zip::ZipArchive::new(Cursor::new(bytes)).unwrap().extract(folder).unwrap();
}

/// Checks that the manifest has the title and lists every other file. Returns the page that it launches.
fn read_manifest(folder: &Path) -> String {
    let text = fs::read_to_string(folder.join("imsmanifest.xml")).unwrap();
    let manifest = roxmltree::Document::parse(&text).unwrap();
    let elements = |tag: &'static str| manifest.descendants().filter(move |node| node.has_tag_name(tag));
    assert!(elements("title").map(|title| title.text()).eq([Some(TITLE); 2]), "{text}");
    assert!(elements("file").all(|file| folder.join(file.attribute("href").unwrap()).is_file()), "{text}");
    assert_eq!(elements("file").count() + 1, fs::read_dir(folder).unwrap().count());
    elements("resource").next().unwrap().attribute("href").unwrap().to_owned()
}

/// Opens the activity for a student, and checks the score that it shows.
pub(super) fn launch(page: &mut Page, href: &str, id: &str, points: u8) {
    page.eval(&format!("launch('{href}', '{id}'), true"));
    page.wait_for("!inApp('.total').textContent.includes('…')");
    let shown = page.eval(
        "[inApp('.student-name').textContent, Number(inApp('.total').textContent.match(/[0-9.]+/)), inApp('.sign-out')]",
    );
    assert_eq!(shown, json!([format!("Li, <b>Wei ({id})"), points, null]));
}

fn answer_correctly(page: &mut Page, card: &Scorecard, task: usize) {
    let choice =
        card.question(task, 0).unwrap().answer.choices().iter().position(|it| it.is_correct).unwrap();
    for selector in [".item-list a", &format!("[data-choice=\"{choice}\"]"), ".question-check"] {
        page.wait_for(&format!("inApp('{selector}')"));
        page.eval(&format!("inApp('{selector}').click(), true"));
    }
    page.wait_for("inApp('.question-feedback.is-correct')");
}

fn package_reports_and_resumes_each_student() {
    let assignment = Assignment::new(1, TITLE, vec![Item::parse("skill.ring.owner.2").unwrap()]).unwrap();
    let folder = TempDir::new().unwrap();
    unpack_package(&assignment, folder.path());
    let href = read_manifest(folder.path());
    let library = std::env::var_os("FAULTSCOPE_SCORM")
        .expect("FAULTSCOPE_SCORM should name the scorm-again directory; run `cargo xtask test browser`");
    fs::copy(Path::new(&library).join("scorm12.min.js"), folder.path().join("scorm12.min.js")).unwrap();
    fs::write(folder.path().join("platform.html"), include_str!("learning_platform.html")).unwrap();
    let server = serve(folder.path().to_owned());
    let mut page = Page::open_url(&server.origin(), &format!("{}platform.html", server.url()), View::DESKTOP);
    let work = Work::new(assignment.clone(), Name::new("Li, <b>Wei (a)").unwrap());
    let card = Scorecard::new(TaskList::new(assignment), work).unwrap();

    launch(&mut page, &href, "a", 0);
    answer_correctly(&mut page, &card, 0);
    assert_eq!(page.eval("summary(records.a)"), json!(["50", "incomplete", "suspend", false]));

    launch(&mut page, &href, "b", 0);
    assert_eq!(page.eval("summary(records.a)"), json!(["50", "incomplete", "suspend", true]));
    assert_eq!(page.eval("summary(records.b)"), json!(["", "incomplete", "suspend", false]));

    page.eval("localStorage.clear(), true");
    launch(&mut page, &href, "a", 1);
    page.eval("isOffline = true");
    answer_correctly(&mut page, &card, 1);
    assert_eq!(
        page.eval("inBar('#exit').click(), inBar('.warning').textContent.includes('did not save')"),
        true
    );
    assert_eq!(page.eval("isOffline = false, inBar('#retry').click(), !inBar('.warning')"), true);
    assert_eq!(
        page.eval("inBar('#exit').click(), summary(records.a)"),
        json!(["100", "completed", "suspend", true])
    );
    page.finish();
}

/// Calls `test` with a platform's page, beside which is a package.
fn with_platform(platform: &str, test: impl FnOnce(&mut Page)) {
    let assignment = Assignment::new(1, TITLE, vec![Item::parse("skill.ring.owner.2").unwrap()]).unwrap();
    let folder = TempDir::new().unwrap();
    // The test's page makes the reports, so the app is empty.
    let package =
        faultscope_assignment::scorm::package(&assignment, "<!doctype html><link rel=icon href=data:,>")
            .unwrap();
    zip::ZipArchive::new(Cursor::new(package)).unwrap().extract(folder.path()).unwrap();
    fs::write(folder.path().join("platform.html"), platform).unwrap();
    let server = serve(folder.path().to_owned());
    let mut page = Page::open_url(&server.origin(), &format!("{}platform.html", server.url()), View::DESKTOP);
    test(&mut page);
    page.finish();
}

fn saved(score: u8) -> String {
    format!("Saved to your learning platform. Score: {score}%.")
}

fn failed(reason: &str) -> String {
    format!("The platform did not save your work ({reason}). Try again, or download your hand-in file.")
}

/// The launch page believes a platform that saves later or returns nothing, but reports every provable failure.
fn only_provable_failures_are_reported() {
    with_platform(include_str!("queuing_platform.html"), check_queuing_platform);
}

fn check_queuing_platform(page: &mut Page) {
    // Each case gives the message at once, and after the platform has applied its writes.
    for (quirks, expected) in [
        ("{}", [saved(50), saved(50)]),
        ("{ isWriteOnly: true }", [saved(50), saved(50)]),
        ("{ keepsErrorCode: true }", [saved(50), saved(50)]),
        ("{ result: 'false', errorCode: 405 }", [failed("405 Error"), failed("405 Error")]),
        ("{ errorCode: 101 }", [failed("101 Error"), failed("101 Error")]),
        ("{ maxLength: 4 }", [saved(50), failed("cmi.suspend_data: 4/6")]),
        ("{ maxLength: 4, isImmediate: true }", [(); 2].map(|()| failed("cmi.suspend_data: 4/6"))),
    ] {
        page.eval(&format!("stored = {{}}, launch({quirks})"));
        assert_eq!(page.eval("[report(':first', 50, false), applyWrites()]"), json!(expected), "{quirks}");
    }

    // The platform returns neither the score nor the status, and a second browser lacks some of the work.
    page.eval("stored = {}, launch({})");
    page.eval("report(':first', 50, false), applyWrites()");
    assert_eq!(page.eval("report(':second', 100, true)"), saved(100));
    page.eval("applyWrites(), launch({})");
    assert_eq!(page.eval("applyWrites(), stored['cmi.core.lesson_status']"), "completed");
    assert_eq!(page.eval("report('2:third', 50, false), applyWrites()"), saved(100));
    assert_eq!(
        page.eval(
            "['core.score.raw', 'core.lesson_status', 'suspend_data'].map((key) => stored[`cmi.${key}`])"
        ),
        json!(["100", "completed", "2:third"])
    );

    // This platform accepts a commit without a connection.
    page.eval("Object.defineProperty(frames[0].navigator, 'onLine', { value: false }), true");
    assert_eq!(page.eval("report(':fourth', 100, true)"), OFFLINE);
}

fn values_of_a_failed_commit_are_sent_again() {
    let (half, full) = ("50|incomplete|:first|suspend", "100|completed|:second|suspend");
    let (second, unavailable) = ("report(':second', 100, true)", failed("101 Error"));
    let (unreachable, saved_in_full) = (failed("Network error"), saved(100));
    let finished = "Your score is saved. You can close this page.";
    // Each step gives the bar's message and what the server has, after a first answer that was saved.
    let cases: [&[(&str, &str, &str)]; 6] = [
        &[
            (&format!("setOnline(false), {second}"), OFFLINE, half),
            ("press('exit')", OFFLINE, half),
            ("setOnline(true)", &saved_in_full, full),
            ("press('exit')", finished, full),
        ],
        &[
            (&format!("outcomes = ['503', 'unreachable'], {second}"), &unavailable, half),
            ("press('retry')", &unreachable, half),
            ("press('retry')", &saved_in_full, full),
        ],
        &[(&format!("outcomes = ['503'], {second}"), &unavailable, half), ("press('exit')", finished, full)],
        &[
            (&format!("outcomes = ['503'], {second}"), &unavailable, half),
            ("leave()", &unavailable, full),
            ("press('retry')", &saved_in_full, full),
        ],
        // The commit succeeds, and the finish fails.
        &[("outcomes = ['ok', '503'], press('exit')", &unavailable, half), (second, &saved_in_full, full)],
        // Only the stand-ins arrive. They never lower the stored score.
        &[
            ("outcomes = ['503', 'ok', '503'], report(':wrong', 50, false)", &unavailable, half),
            ("press('retry')", &unavailable, "50|incomplete|:wrong |suspend"),
        ],
    ];
    with_platform(include_str!("changes_only_platform.html"), |page| {
        for steps in cases {
            page.eval("document.querySelector('iframe')?.remove(), stored = {}, launch()");
            assert_eq!(page.eval("report(':first', 50, false)"), json!([saved(50), half]));
            for (step, message, stored) in steps {
                assert_eq!(page.eval(step), json!([message, stored]), "{step} of {steps:?}");
            }
        }
        // The next session gets the work that a stand-in holds.
        page.eval("outcomes = ['503', '503'], launch()");
        let work =
            "JSON.parse(frames[0].faultscopeScorm.launch(frames[0].document.body.dataset.link)).suspendData";
        assert_eq!(page.eval(&format!("[stored['cmi.suspend_data'], {work}]")), json!([":wrong ", ":wrong"]));
    });
}

/// Tries every pattern of failures among a session's first four requests, of which the first opens it.
fn saved_is_true_after_any_failures() {
    let steps = [
        ("report(':wrong', 0, false)", 0, "0|incomplete|:wrong|suspend"),
        ("report(':first', 50, false)", 50, "50|incomplete|:first|suspend"),
        ("report(':second', 100, true)", 100, "100|completed|:second|suspend"),
    ];
    with_platform(include_str!("changes_only_platform.html"), |page| {
        for pattern in 0..16 {
            let outcomes =
                Vec::from_iter((0..4).map(|bit| if (pattern >> bit) & 1 == 1 { "503" } else { "ok" }));
            page.eval(&format!(
                "document.querySelector('iframe')?.remove(), stored = {{}}, outcomes = {outcomes:?}, launch()"
            ));
            for (step, score, stored) in steps {
                let mut state = page.eval(step);
                // The student ignores a failure until the last answer, and then tries until the failures are used up.
                for _ in &outcomes {
                    if score == 100 && state[0] == failed("101 Error") {
                        state = page.eval("press('retry')");
                    }
                }
                if score == 100 || state[0] != failed("101 Error") {
                    assert_eq!(state, json!([saved(score), stored]), "{step} with {outcomes:?}");
                }
            }
            assert_eq!(
                page.eval("[stored['cmi.core.score.min'], stored['cmi.core.score.max']]"),
                json!(["0", "100"])
            );
        }
    });
}
