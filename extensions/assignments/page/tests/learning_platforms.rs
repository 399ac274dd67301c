//! Exported quizzes, and a SCORM package in the run-time library `scorm-again` and in a platform that queues writes.

use std::io::Cursor;
use std::path::Path;

use data_encoding::BASE64;
use faultscope_assignment::{Assignment, AssignmentRoute, Item, Name, Scorecard, TaskList, Work};
use faultscope_practice::export::Quiz;
use tempfile::TempDir;

use super::exports::{CAPTURE_DOWNLOADS_JS, download};
use super::harness::serve;
use crate::prelude::*;

checks![
    Once(package_reports_and_resumes_each_student),
    Once(only_provable_failures_are_reported),
    Once(quizzes_equal_the_native_ones)
];

const TITLE: &str = "<环> & \"{link}\"";

fn quizzes_equal_the_native_ones() {
    let (lab, lang) = (raft(), Lang::En);
    let quiz = Quiz::generate(lab, faultscope_catalogue::skills(lab.id), 0..2).unwrap();
    let mut page = Page::open(&format!("#practice:{}", lab.id), View::DESKTOP);
    page.click(".practice-overview ul a");
    page.eval(CAPTURE_DOWNLOADS_JS);
    page.click(".practice-tools > summary");
    page.click(".quiz-export summary");
    for (format, expected) in [
        ("worksheet", quiz.worksheet(lang)),
        ("key", quiz.key(lang)),
        ("moodle", quiz.moodle_xml(lang).unwrap()),
    ] {
        assert!(download(&mut page, format).1 == expected, "{format} differs");
    }
    page.finish();
}

/// Downloads the package from the teacher's page, and unpacks it.
fn unpack_package(assignment: &Assignment, folder: &Path) {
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
fn launch(page: &mut Page, href: &str, id: &str, points: u8) {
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
    let card = Scorecard::new(TaskList::new(assignment).unwrap(), work).unwrap();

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

/// The launch page believes a platform that saves later or returns nothing, but reports every provable failure.
fn only_provable_failures_are_reported() {
    let assignment = Assignment::new(1, TITLE, vec![Item::parse("skill.ring.owner.2").unwrap()]).unwrap();
    let folder = TempDir::new().unwrap();
    // The test's page makes the reports, so the app is empty.
    let package =
        faultscope_assignment::scorm::package(&assignment, "<!doctype html><link rel=icon href=data:,>")
            .unwrap();
    zip::ZipArchive::new(Cursor::new(package)).unwrap().extract(folder.path()).unwrap();
    fs::write(folder.path().join("platform.html"), include_str!("queuing_platform.html")).unwrap();
    let server = serve(folder.path().to_owned());
    let mut page = Page::open_url(&server.origin(), &format!("{}platform.html", server.url()), View::DESKTOP);
    let saved = |score: u8| format!("Saved to your learning platform. Score: {score}%.");
    let failed = |reason: &str| {
        format!("The platform did not save your work ({reason}). Try again, or download your hand-in file.")
    };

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
    page.finish();
}
