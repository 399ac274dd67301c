//! Builds the site: compiles the app, runs wasm-bindgen and copies the assets that `index.html` links.
//!
//! `index.html` uses Trunk's link syntax, so `trunk serve` also works, but Trunk is optional. Both builds
//! finish with [`postprocess`].

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::thread;

use anyhow::{Context, Result, anyhow};
use faultscope_devserver::RELOAD_PATH;
use fs_err as fs;

use crate::console;
use crate::dist::single_file;
use crate::labs::{Cli, GeneratedContent};
use crate::postprocess::{self, html};
use crate::{chunks, dist, tools, workspace};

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

/// Builds the site that `cargo xtask serve` shows, without serving it.
pub(crate) fn build_development() -> Result<()> {
    let app = CompiledApp::compile(BuildMode::Development, || ())?;
    let generated = GeneratedContent::load(&Cli::build()?)?;
    dist::build_and_replace(&workspace::development_site(), |site| app.write_site(site, Some(&generated)))
}

/// The app's linked WebAssembly module, and the tools that post-process it.
pub(crate) struct CompiledApp {
    mode: BuildMode,
    wasm: PathBuf,
    bindgen: PathBuf,
}

impl CompiledApp {
    /// Compiles the app and `xtask/bindgen` in parallel.
    ///
    /// Calls `on_bindgen_built` once another build can use the `tools` profile without delaying the app.
    pub(crate) fn compile(mode: BuildMode, on_bindgen_built: impl FnOnce() + Send + 'static) -> Result<Self> {
        tools::ensure_target(tools::WASM_TARGET)?;
        let bindgen = thread::spawn(|| tools::build("faultscope-bindgen").inspect(|_| on_bindgen_built()));
        let mut cargo = workspace::cargo();
        cargo.args(["rustc", "--package", workspace::PAGE_PACKAGE, "--bin", APP_NAME]);
        cargo.args(["--target", tools::WASM_TARGET]);
        if mode == BuildMode::Release {
            cargo.args(["--config", &path_remapping()?]);
        }
        let profile_args: &[&str] = match mode {
            // This profile optimises for size. Splitting needs symbol names and relocations.
            BuildMode::Release => &["--profile", "page", "--", "-Cstrip=none", "-Clink-arg=--emit-relocs"],
            BuildMode::Development => &["--profile", "serve"],
        };
        let wasm = workspace::build_executable(&mut cargo, APP_NAME, profile_args);
        let bindgen = bindgen.join().map_err(|_| anyhow!("building xtask/bindgen panicked"))??;
        Ok(Self { mode, wasm: wasm?, bindgen })
    }

    /// Writes the site into a directory. Without generated content it has no static pages, search index, posters or
    /// playground.
    pub(crate) fn write_site(&self, site: &Path, generated: Option<&GeneratedContent>) -> Result<()> {
        fs::create_dir_all(site)?;
        let root = workspace::root();
        let mut page = expand_trunk_links(&root, site, &fs::read_to_string(root.join("index.html"))?)?;
        match self.mode {
            BuildMode::Release => self.write_chunked(&tools::build("faultscope-split")?, site)?,
            BuildMode::Development => {
                self.write_unsplit(site)?;
                let reload =
                    format!("new EventSource('./{RELOAD_PATH}').onmessage = () => location.reload();");
                page = page.replacen("</body>", &format!("<script>{reload}</script>\n</body>"), 1);
            }
        }
        postprocess::finish_site(site, &page, self.mode, generated)?;
        // The remaining files are written last so that the service worker does not cache them.
        if self.mode == BuildMode::Release && generated.is_some() {
            let unsplit_dir = site.with_extension("unsplit");
            self.write_unsplit(&unsplit_dir)?;
            single_file::write(site, &unsplit_dir)?;
            fs::remove_dir_all(unsplit_dir)?;
        }
        generated.map_or(Ok(()), |generated| generated.write_pictures(site))
    }

    /// Writes the unsplit module and its script. They are cached next to the linked module, so that a change to
    /// another file does not wait for wasm-bindgen.
    fn write_unsplit(&self, folder: &Path) -> Result<()> {
        let cache = self.wasm.with_extension("bindings");
        if !is_newer(&cache, &[&self.wasm, &self.bindgen])? {
            dist::build_and_replace(&cache, |bindings| self.run_bindgen(&self.wasm, bindings))?;
        }
        fs::create_dir_all(folder)?;
        for file in workspace::list_files(&cache)? {
            let destination = folder.join(&file);
            fs::create_dir_all(destination.parent().unwrap_or(folder))?;
            fs::copy(cache.join(&file), destination)?;
        }
        chunks::install_stub_loader(folder)
    }

    /// Writes the main module, its script and the chunks.
    fn write_chunked(&self, splitter: &Path, site: &Path) -> Result<()> {
        let fragment_dir = site.with_extension("fragments");
        let fragments = chunks::split(splitter, &self.wasm, &fragment_dir)?;
        self.run_bindgen(&fragment_dir.join("main.wasm"), site)?;
        chunks::bundle(splitter, &fragments, &fragment_dir, site)?;
        Ok(fs::remove_dir_all(fragment_dir)?)
    }

    fn run_bindgen(&self, wasm: &Path, folder: &Path) -> Result<()> {
        console::run(Command::new(&self.bindgen).args([wasm, folder]).arg(APP_NAME))
    }
}

/// Returns the Cargo configuration that makes the paths of dependencies and generated code relative. Panic locations would
/// otherwise publish the builder's directories, and make the site's size depend on them. `RUSTFLAGS` overrides it.
fn path_remapping() -> Result<String> {
    let metadata = workspace::metadata(&["--filter-platform", tools::WASM_TARGET])?;
    let dependencies = metadata.packages.iter().filter(|package| package.source.is_some());
    let registries = dependencies.filter_map(|package| package.manifest_path.ancestors().nth(2));
    let generated = metadata.target_directory.join(tools::WASM_TARGET);
    let prefixes: BTreeSet<&Path> = registries.chain([generated.as_path()]).collect();
    let flags: Vec<String> =
        prefixes.iter().map(|prefix| format!("--remap-path-prefix={}=", prefix.display())).collect();
    // A JSON array of strings is also valid TOML.
    Ok(format!("build.rustflags={}", serde_json::to_string(&flags)?))
}

/// Returns whether `output` exists and was modified after all of `inputs`.
fn is_newer(output: &Path, inputs: &[&Path]) -> Result<bool> {
    if !output.exists() {
        return Ok(false);
    }
    let written = fs::metadata(output)?.modified()?;
    for input in inputs {
        if fs::metadata(input)?.modified()? >= written {
            return Ok(false);
        }
    }
    Ok(true)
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
        root.join(html::attribute(tag, "href").with_context(|| format!("index.html: `{tag}` has no href"))?);
    if kind == "inline" {
        return Ok(format!("<script>{}</script>", fs::read_to_string(&source)?));
    }
    let name = source.file_name().unwrap_or_default().to_string_lossy().into_owned();
    fs::copy(&source, site.join(&name))?;
    match kind {
        "css" => Ok(format!("<link rel=\"stylesheet\" href=\"./{name}\">")),
        "icon" => Ok(format!("<link rel=\"icon\" href=\"./{name}\" type=\"image/svg+xml\">")),
        "copy-file" => Ok(String::new()),
        _ => Err(anyhow!("index.html: `{tag}` has an unsupported rel attribute")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
