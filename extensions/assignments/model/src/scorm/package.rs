//! The ZIP file that a teacher uploads (SCORM 1.2 Content Aggregation Model, section 2.3).

use std::io::{self, Cursor, Write};

use askama::Template;
use faultscope_lab::i18n::Lang;
use serde_json::Value;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::{Assignment, strings};

/// The name of the single-file build, on the site and in a package.
pub const APP_FILE: &str = "faultscope.html";

#[derive(Template)]
#[template(path = "imsmanifest.xml")]
struct Manifest<'a> {
    id: &'a str,
    title: &'a str,
}

#[derive(Template)]
#[template(path = "launch.html")]
struct LaunchPage<'a> {
    title: &'a str,
    link: &'a str,
    /// The JSON form of [`texts`].
    texts: &'a str,
}

/// Returns the package of an assignment. `app` is the content of [`APP_FILE`].
///
/// # Errors
/// Returns the ZIP writer's error.
pub fn package(assignment: &Assignment, app: &str) -> io::Result<Vec<u8>> {
    let title = Some(assignment.title()).filter(|title| !title.is_empty()).unwrap_or("Faultscope");
    // These are the only characters that XML forbids and a title may have.
    let title = &title.replace(['\u{FFFE}', '\u{FFFF}'], "\u{FFFD}");
    let manifest = Manifest { id: &format!("{:08x}", assignment.id()), title };
    let page = LaunchPage { title, link: &assignment.to_string(), texts: &texts().to_string() };
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in [
        ("imsmanifest.xml", manifest.to_string().as_str()),
        ("index.html", &page.to_string()),
        ("launch.css", include_str!("launch.css")),
        ("launch.js", include_str!("launch.js")),
        (APP_FILE, app),
    ] {
        archive.start_file(name, SimpleFileOptions::default())?;
        archive.write_all(content.as_bytes())?;
    }
    Ok(archive.finish()?.into_inner())
}

/// Returns the launch page's texts by language tag and key.
fn texts() -> Value {
    let texts = [
        ("loading", strings::SCORM_LOADING),
        ("grading", strings::SCORM_GRADING),
        ("ready", strings::SCORM_READY),
        ("saved", strings::SCORM_SAVED),
        ("unavailable", strings::SCORM_UNAVAILABLE),
        ("review", strings::SCORM_REVIEW),
        ("failed", strings::SCORM_FAILED),
        ("offline", strings::SCORM_OFFLINE),
        ("unreadable", strings::SCORM_UNREADABLE),
        ("omitted", strings::SCORM_OMITTED),
        ("missing", strings::SCORM_MISSING),
        ("finished", strings::SCORM_FINISHED),
        ("retry", strings::SCORM_RETRY),
        ("back", strings::SCORM_BACK),
        ("exit", strings::SCORM_EXIT),
    ];
    Value::from_iter(
        Lang::ALL.map(|lang| (lang.tag(), Value::from_iter(texts.map(|(key, text)| (key, text.get(lang)))))),
    )
}
