//! Generates the script that defines `<fault-scope>`, and the page that the element loads into its frame.
//!
//! Unlike the home page, that page has a file name of its own, because many documentation servers have no directory
//! indexes or redirect `index.html`. It has no inline scripts, which a host's Content Security Policy may forbid.

use std::path::Path;

use anyhow::{Result, ensure};
use askama::Template;
use faultscope_npm::minify;
use fs_err as fs;

use super::css;
use crate::html::{self, InlineCode, Position, Tag};
use crate::workspace;

/// The line of `static/js/fault-scope.js` that receives the labs' titles.
const TITLES_PLACEHOLDER: &str = "const LAB_TITLES = {};";

/// The inline scripts that do nothing in an embed.
const FULL_PAGE_SCRIPTS: [&str; 3] = ["first-frame.js", "header.js", "home.js"];

/// The end of the page's head.
#[derive(Template)]
#[template(path = "embed.html", block = "head")]
struct Head<'a> {
    /// The tags that were in the home page's body.
    links: &'a [&'a str],
}

#[derive(Template)]
#[template(path = "embed.html", block = "body")]
struct Body;

/// Returns the script that adapts an embed to its host page. The home page has no use for it.
pub(crate) fn appearance_script() -> Result<String> {
    minified_script("embed-appearance.js")
}

fn minified_script(name: &str) -> Result<String> {
    minify::script(&fs::read_to_string(workspace::root().join("static/js").join(name))?)
}

/// Writes those scripts and styles of the home page that an embed can use, and returns the embed page that loads them.
pub(super) fn write_assets(site: &Path, home: &str) -> Result<String> {
    let mut code = html::inline_code(home)?;
    for name in FULL_PAGE_SCRIPTS {
        let unused = minified_script(name)?;
        code.retain(|(_, script)| script.trim() != unused.trim());
    }
    code.push((InlineCode::Script, appearance_script()?));
    for (name, wanted) in [("embed.js", InlineCode::Script), ("embed-start.js", InlineCode::Module)] {
        let scripts = code.iter().filter(|(kind, script)| *kind == wanted && !super::is_trunk_script(script));
        fs::write(site.join(name), scripts.flat_map(|(_, script)| [script, "\n"]).collect::<String>())?;
    }
    // `static/js/chunk-loader.js` requests only the modules that no other embed of the host page has.
    let page = html::remove(home, "script:not([src]), link[rel=chunk], link[rel=preload]")?;
    let page = html::remove(&page, "meta[name=faultscope-frames]")?;
    let page = html::insert(&page, Position::Instead, "link[rel=stylesheet]", &write_styles(site)?)?;
    let page = html::edit(&page, "html", |root| Ok(root.set_attribute("data-embed", "")?))?;
    let head = Head { links: &html::start_tags(home, "body link")? }.render()?;
    let page = html::insert(&page, Position::End, "head", &head)?;
    html::insert(&page, Position::Content, "body", &Body.render()?)
}

/// Writes the design tokens, which the page's script reads at once, and two versions of the other rules, of which
/// `static/js/shell.js` loads one. Returns their links.
fn write_styles(site: &Path) -> Result<String> {
    let root = workspace::root();
    let tokens = minify::style_sheet(&fs::read_to_string(root.join("static/css/tokens.css"))?)?;
    let mut links = String::new();
    for (relation, file, content) in [
        ("stylesheet", "tokens.css", tokens),
        ("figure-styles", "figure.css", css::for_embed(&root, "figure")?),
        ("player-styles", "player.css", css::for_embed(&root, "player")?),
    ] {
        fs::write(site.join(file), content)?;
        links += &Tag::Link { relation, file }.render()?;
    }
    Ok(links)
}

/// Writes the script that host pages load, with the modules that it imports.
pub(super) fn write_host_script(site: &Path) -> Result<()> {
    let script = minify::bundle(&workspace::root().join("static/js/fault-scope.js"))?;
    Ok(fs::write(site.join("fault-scope.js"), script)?)
}

/// Inserts the titles that `<fault-scope>` shows on its title card. It requests first frames only for these labs.
pub(super) fn add_lab_titles(site: &Path, titles: &str) -> Result<()> {
    let path = site.join("fault-scope.js");
    let script = fs::read_to_string(&path)?;
    ensure!(script.contains(TITLES_PLACEHOLDER), "fault-scope.js lacks `{TITLES_PLACEHOLDER}`");
    let script = script.replace(TITLES_PLACEHOLDER, &format!("const LAB_TITLES = {titles};"));
    // A host page may have another encoding, so the script must be ASCII.
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte) if byte.is_ascii() => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    Ok(fs::write(path, script.encode_utf16().map(escape).collect::<String>())?)
}
