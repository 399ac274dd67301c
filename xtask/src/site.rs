//! Builds the site: compiles the app, runs wasm-bindgen and copies the assets that `index.html` links.
//!
//! `index.html` uses Trunk's link syntax, so `trunk serve` also works, but Trunk is optional. Both builds
//! finish with [`postprocess`].

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use tinyjson::JsonValue;

use crate::console::{self, Result};
use crate::dist::single_file;
use crate::json::{member, string_member};
use crate::postprocess::{self, html};
use crate::{chunks, server, tools, workspace};

/// Name of the app's Cargo binary, and the stem of its output files.
pub(crate) const APP_NAME: &str = "faultscope-page";

/// HTML that preloads the app's script and WebAssembly module, then starts it.
const BOOTSTRAP_HTML: &str = "<link rel=\"modulepreload\" href=\"./PROGRAM.js\" crossorigin>\
    <link rel=\"preload\" href=\"./PROGRAM_bg.wasm\" as=\"fetch\" type=\"application/wasm\" crossorigin>\n\
    <script type=\"module\">import start from './PROGRAM.js';\nawait start({ module_or_path: './PROGRAM_bg.wasm' });</script>";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum BuildMode {
    /// Optimised for size and cached for offline use.
    Release,
    /// Optimised for fast local rebuilds.
    Development,
}

/// Builds the site into a directory. `labs` is the output of `faultscope labs --json`, used to fill in the
/// shell.
pub(crate) fn build(site: &Path, mode: BuildMode, labs: Option<&str>) -> Result<()> {
    let wasm = compile(mode)?;
    fs::create_dir_all(site).map_err(|error| format!("{}: {error}", site.display()))?;
    match mode {
        BuildMode::Development => bindgen_unsplit(&wasm, site)?,
        BuildMode::Release => bindgen_chunked(&wasm, site)?,
    }
    let root = workspace::root();
    let mut page = expand_trunk_links(&root, site, &workspace::read_text(&root.join("index.html"))?)?;
    if mode == BuildMode::Development {
        let reload_script =
            format!("new EventSource('./{}').onmessage = () => location.reload();", server::RELOAD_PATH);
        page = page.replacen("</body>", &format!("<script>{reload_script}</script>\n</body>"), 1);
    }
    postprocess::finish_site(site, &page, mode, labs)?;
    if mode == BuildMode::Release {
        let unsplit = unsplit_dir(site);
        single_file::write(site, &unsplit)?;
        fs::remove_dir_all(&unsplit).map_err(|error| format!("{}: {error}", unsplit.display()))?;
    }
    Ok(())
}

/// Writes the unsplit module and its script.
fn bindgen_unsplit(wasm: &Path, folder: &Path) -> Result<()> {
    run_bindgen(wasm, folder)?;
    chunks::install_stub_loader(folder)
}

/// Writes the chunked app into `site`, and an unsplit copy next to it.
fn bindgen_chunked(wasm: &Path, site: &Path) -> Result<()> {
    bindgen_unsplit(wasm, &unsplit_dir(site))?;
    let fragment_dir = site.with_extension("pieces");
    let chunk_fragments = chunks::split(wasm, &fragment_dir)?;
    run_bindgen(&fragment_dir.join("main.wasm"), site)?;
    chunks::bundle(&chunk_fragments, &fragment_dir, site)?;
    fs::remove_dir_all(&fragment_dir).map_err(|error| format!("{}: {error}", fragment_dir.display()))
}

/// Returns the temporary directory of the unsplit module that the single-file build uses.
fn unsplit_dir(site: &Path) -> PathBuf {
    site.with_extension("whole")
}

fn run_bindgen(wasm: &Path, folder: &Path) -> Result<()> {
    let mut command = Command::new(tools::ensure_wasm_bindgen()?);
    command.arg(wasm).args([
        "--target",
        "web",
        "--no-typescript",
        "--keep-lld-exports",
        "--out-name",
        APP_NAME,
    ]);
    console::run(command.arg("--out-dir").arg(folder))
}

/// Compiles the app and returns the path of its `.wasm` file.
fn compile(mode: BuildMode) -> Result<PathBuf> {
    let mut cargo = workspace::cargo();
    cargo.args(["rustc", "--package", "faultscope", "--bin", APP_NAME, "--target", tools::WASM_TARGET]);
    cargo.args(["--message-format", "json-render-diagnostics"]).stderr(Stdio::inherit());
    if mode == BuildMode::Release {
        // This profile optimises for size. The splitter needs symbol names and relocations.
        cargo.args(["--profile", "page", "--", "-Cstrip=none", "-Clink-arg=--emit-relocs"]);
    }
    let output = cargo.output().map_err(|error| format!("cargo: {error}"))?;
    if !output.status.success() {
        return Err(format!("failed to compile the app ({})", console::format_status(output.status)));
    }
    let messages = String::from_utf8_lossy(&output.stdout);
    messages
        .lines()
        .rev()
        .find_map(wasm_artifact)
        .ok_or_else(|| "cargo produced no .wasm file for the app".to_owned())
}

/// Extracts the path of the app's `.wasm` file from a Cargo JSON message.
fn wasm_artifact(message: &str) -> Option<PathBuf> {
    let message: JsonValue = message.parse().ok()?;
    let is_app = string_member(member(&message, "target")?, "name")? == APP_NAME;
    let files = member(&message, "filenames").filter(|_| is_app)?.get::<Vec<JsonValue>>()?;
    let mut names = files.iter().filter_map(|file| file.get::<String>());
    names.find(|name| name.ends_with(".wasm")).map(PathBuf::from)
}

/// Replaces Trunk links with plain HTML and copies the linked files into the site.
fn expand_trunk_links(root: &Path, site: &Path, page: &str) -> Result<String> {
    let mut out = String::with_capacity(page.len());
    let mut from = 0;
    for link in html::tags(page, "link") {
        let tag = &page[link.clone()];
        if !tag.contains(" data-trunk ") {
            continue;
        }
        out.push_str(&page[from..link.start]);
        let expansion = expand_trunk_link(root, site, tag)?;
        out.push_str(&expansion);
        let line_end = if expansion.is_empty() && page[link.end..].starts_with('\n') { 1 } else { 0 };
        from = link.end + line_end;
    }
    out.push_str(&page[from..]);
    Ok(out)
}

/// Returns the HTML for one Trunk link, copying its file if needed.
fn expand_trunk_link(root: &Path, site: &Path, tag: &str) -> Result<String> {
    let kind = html::attribute(tag, "rel").unwrap_or_default();
    if kind == "rust" {
        return Ok(BOOTSTRAP_HTML.replace("PROGRAM", APP_NAME));
    }
    let source =
        root.join(html::attribute(tag, "href").ok_or_else(|| format!("index.html: `{tag}` has no href"))?);
    if kind == "inline" {
        return Ok(format!("<script>{}</script>", workspace::read_text(&source)?));
    }
    let name = source.file_name().unwrap_or_default().to_string_lossy().into_owned();
    fs::copy(&source, site.join(&name)).map_err(|error| format!("{}: {error}", source.display()))?;
    match kind {
        "css" => Ok(format!("<link rel=\"stylesheet\" href=\"./{name}\">")),
        "icon" => Ok(format!("<link rel=\"icon\" href=\"./{name}\" type=\"image/svg+xml\">")),
        "copy-file" => Ok(String::new()),
        _ => Err(format!("index.html: `{tag}` has an unsupported rel attribute")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_wasm_artifact_in_cargo_messages() {
        let message = |name: &str| {
            format!(
                r#"{{"reason":"compiler-artifact","target":{{"name":"{name}"}},"filenames":["/t/a.d","/t/{name}.wasm"]}}"#
            )
        };
        assert_eq!(wasm_artifact(&message(APP_NAME)), Some(PathBuf::from("/t/faultscope-page.wasm")));
        assert_eq!(wasm_artifact(&message("serde")), None);
        assert_eq!(wasm_artifact("{}"), None);
        assert_eq!(wasm_artifact("Compiling"), None);
    }

    #[test]
    fn expands_trunk_links() {
        let folder = std::env::temp_dir().join(format!("faultscope-site-{}", std::process::id()));
        fs::create_dir_all(folder.join("site")).unwrap();
        for (name, content) in [("a.js", "let a;"), ("b.css", "b{}"), ("c.svg", "<svg/>"), ("d.js", "d")] {
            fs::write(folder.join(name), content).unwrap();
        }
        let site = folder.join("site");
        let page = expand_trunk_links(
            &folder,
            &site,
            "<link data-trunk rel=\"inline\" type=\"js\" href=\"a.js\">\n<link data-trunk rel=\"css\" href=\"b.css\">\n\
             <link data-trunk rel=\"copy-file\" href=\"d.js\">\n<link rel=\"manifest\" href=\"./m\">\n\
             <link data-trunk rel=\"icon\" href=\"c.svg\">\n<p>",
        );
        assert_eq!(
            page.unwrap(),
            "<script>let a;</script>\n<link rel=\"stylesheet\" href=\"./b.css\">\n<link rel=\"manifest\" href=\"./m\">\n\
             <link rel=\"icon\" href=\"./c.svg\" type=\"image/svg+xml\">\n<p>"
        );
        assert_eq!(workspace::list_files(&site).unwrap().len(), 3);
        for invalid in ["<link data-trunk rel=\"css\">", "<link data-trunk rel=\"css\" href=\"no.css\">"] {
            assert!(expand_trunk_links(&folder, &site, invalid).is_err(), "{invalid}");
        }
        assert!(expand_trunk_links(&folder, &site, "<link data-trunk rel=\"sass\" href=\"b.css\">").is_err());
        fs::remove_dir_all(&folder).unwrap();
    }
}
