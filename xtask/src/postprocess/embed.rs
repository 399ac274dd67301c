//! Generates the page that `<fault-scope>` loads into its frame.
//!
//! Unlike the home page, it has a file name of its own, because many documentation servers have no directory
//! indexes or redirect `index.html`. It has no inline scripts, which a host's Content Security Policy may forbid.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use fs_err as fs;

use super::html;
use super::metadata::NO_INDEX_TAG;
use crate::labs::Lab;

pub(super) const FILE_NAME: &str = "embed.html";

/// The line of `static/js/fault-scope.js` that receives the labs' titles.
const TITLES_PLACEHOLDER: &str = "const LAB_TITLES = {};";

const BODY: &str = "<body>\n<div id=\"app\"><div class=\"app shell\"><p id=\"loading\" role=\"status\">\
    …</p></div></div>\n</body>\n</html>\n";

/// Moves the inline scripts of the home page into files, and returns the embed page that loads them.
pub(super) fn write_scripts(site: &Path, home: &str) -> Result<String> {
    let (mut classic, mut module, mut elements) = (String::new(), String::new(), Vec::new());
    for (tag, content) in html::inline_scripts(home) {
        let is_module = html::attribute(&home[tag.clone()], "type") == Some("module");
        let script = if is_module { &mut module } else { &mut classic };
        *script += &format!("{}\n", &home[content.clone()]);
        elements.push(tag.start..content.end + "</script>".len());
    }
    fs::write(site.join("embed.js"), classic)?;
    fs::write(site.join("embed-start.js"), module)?;
    let page = html::remove_ranges(home, &elements).replacen("<html ", "<html data-embed ", 1);
    let (head, body) = page.split_once("</head>").context("index.html has no </head>")?;
    let links: String = html::tags(body, "link").into_iter().map(|tag| &body[tag]).collect();
    let scripts =
        "<script src=\"./embed.js\"></script><script type=\"module\" src=\"./embed-start.js\"></script>";
    Ok(format!("{head}{links}\n{scripts}\n{NO_INDEX_TAG}</head>\n{BODY}"))
}

/// Inserts the titles that `<fault-scope>` shows on its title card. It requests first frames only for these labs.
pub(super) fn add_lab_titles<'a>(site: &Path, labs: impl Iterator<Item = &'a Lab>) -> Result<()> {
    let path = site.join("fault-scope.js");
    let script = fs::read_to_string(&path)?;
    ensure!(script.contains(TITLES_PLACEHOLDER), "fault-scope.js lacks `{TITLES_PLACEHOLDER}`");
    let titles = labs.map(|lab| (lab.id.clone(), serde_json::json!([lab.title.en, lab.title.zh])));
    let titles = serde_json::Value::Object(titles.collect()).to_string();
    let script = script.replace(TITLES_PLACEHOLDER, &format!("const LAB_TITLES = {titles};"));
    // A host page may have another encoding, so the script must be ASCII.
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    Ok(fs::write(path, script.encode_utf16().map(escape).collect::<String>())?)
}
