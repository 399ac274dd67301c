//! The template for printable bilingual pages that do not load the app.

use std::fs;
use std::path::Path;

use faultscope_i18n::Entry;
use tinyjson::JsonValue;

use super::csp::{Deployment, with_policy};
use super::shell::{Bilingual, bilingual_html};
use super::{script, version_asset_urls};
use crate::console::Result;
use crate::json::{member, string_member};
use crate::workspace;

/// Wraps `body` in the template and writes it into the site.
pub(super) fn write(site: &Path, name: &str, body: &str) -> Result<()> {
    let read_static = |name: &str| workspace::read_text(&workspace::root().join("static").join(name));
    let page = format!(
        "<!doctype html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
         <meta name=\"color-scheme\" content=\"light dark\">\n<title>Faultscope</title>\n\
         <script>{}</script>\n<link rel=\"icon\" href=\"./icon.svg\" type=\"image/svg+xml\">\n\
         <link rel=\"stylesheet\" href=\"./faultscope.css\">\n<style>{}</style>\n</head>\n<body class=\"static-page\">\n\
         <header class=\"top-bar home-page\"><a class=\"brand\" href=\"./\"><span>Faultscope</span></a>\
         <nav><a href=\"./course.html\">{}</a> <a href=\"./tutorials.html\">{}</a></nav><div class=\"toolbar\"><button type=\"button\" class=\"btn language\">{}</button>\
         <button type=\"button\" class=\"btn print\">{}</button></div></header>\n<main>\n{body}</main>\n\
         <script>{}</script>\n</body>\n</html>\n",
        script::minify(&read_static("pre-paint.js")?),
        read_static("static-page.css")?,
        bilingual_html("The course", "课程"),
        bilingual_html("As tutorials print it", "教程里这样写"),
        bilingual_html("中文", "English"),
        bilingual_html("Print", "打印"),
        script::minify(&read_static("static-page.js")?),
    );
    let page = with_policy(&version_asset_urls(site, page)?, Deployment::StaticHost);
    let path = site.join(name);
    fs::write(&path, page).map_err(|error| format!("{}: {error}", path.display()))
}

/// Reads a JSON member with English and Chinese text.
pub(super) fn bilingual_member(value: &JsonValue, name: &str) -> Option<Bilingual> {
    let translations = member(value, name)?;
    Some((string_member(translations, "en")?, string_member(translations, "zh")?))
}

/// Renders the bilingual child `keyword` of an entry. Errors include the line number.
pub(super) fn render_field(entry: &Entry<'_>, keyword: &str) -> std::result::Result<String, String> {
    let line = entry.children.iter().find(|child| child.keyword == keyword);
    line.and_then(render_entry)
        .ok_or_else(|| format!("line {}: `{}` lacks `{keyword}` with en: and zh:", entry.line, entry.keyword))
}

/// Renders an entry's `en:` and `zh:` children, if it has both.
pub(super) fn render_entry(line: &Entry<'_>) -> Option<String> {
    let translation = |lang: &str| line.children.iter().find(|child| child.keyword == lang).map(Entry::text);
    translation("en:").zip(translation("zh:")).map(|(english, chinese)| bilingual_html(&english, &chinese))
}
