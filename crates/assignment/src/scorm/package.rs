//! The ZIP file that a teacher uploads (SCORM 1.2 Content Aggregation Model, section 2.3).

use std::io::{self, Cursor, Write};

use faultscope_lab::i18n::{Lang, fill};
use faultscope_scene::push_escaped;
use serde_json::Value;
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

use crate::{Assignment, strings};

/// The name of the single-file build, on the site and in a package.
pub const APP_FILE: &str = "faultscope.html";

/// Returns the package of an assignment. `app` is the content of [`APP_FILE`].
///
/// # Errors
/// Returns the ZIP writer's error.
pub fn package(assignment: &Assignment, app: &str) -> io::Result<Vec<u8>> {
    let title = Some(assignment.title()).filter(|title| !title.is_empty()).unwrap_or("Faultscope");
    let [title, link, texts] = [title, &assignment.to_string(), &texts().to_string()].map(|text| {
        let mut escaped = String::new();
        push_escaped(&mut escaped, text);
        escaped
    });
    let id = format!("{:08x}", assignment.id());
    let values = [("app", APP_FILE), ("id", &id), ("link", &link), ("texts", &texts), ("title", &title)];
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, content) in [
        ("imsmanifest.xml", fill(include_str!("imsmanifest.xml"), &values).as_str()),
        ("index.html", &fill(include_str!("launch.html"), &values)),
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
