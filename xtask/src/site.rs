//! Builds the site: compiles the app, runs wasm-bindgen and copies the assets that `index.html` links.
//!
//! `index.html` uses Trunk's link syntax, so `trunk serve` also works, but Trunk is optional. Both builds
//! finish with [`postprocess`].

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::mpsc::channel;
use std::thread::{self, JoinHandle};

use anyhow::{Context, Result, anyhow};
use askama::Template;
use fs_err as fs;
use lol_html::html_content::{ContentType, Element};

use crate::content::{GeneratedContent, Options};
use crate::html::{self, Position, Tag};
use crate::labs::LabSelection;
use crate::postprocess::{self, BuildMode};
use crate::workspace::APP_NAME;
use crate::{chunks, tools, workspace};
use crate::{console, single_file, staging};

/// Builds the site that `cargo xtask serve` shows, without serving it.
pub(crate) fn build_development(options: &Options) -> Result<()> {
    let (app, content) = build(BuildMode::Development, options, ContentStart::WithApp, &|_| ());
    let generated = content.wait();
    let (app, generated) = (app?, generated?);
    staging::build_and_replace(&workspace::development_site(), |site| app.write_site(site, Some(&generated)))
}

/// When the site generator is built and run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ContentStart {
    /// At once, because a first build of the app has long single-threaded phases.
    WithApp,
    /// Only once the app is built. After an edit, the generator would delay the page, and repeat its compile errors.
    AfterApp,
}

/// Compiles the app, and returns it with the content that is still being generated.
///
/// `on_built` receives the number of the app's packages that are up to date.
pub(crate) fn build(
    mode: BuildMode,
    options: &Options,
    content_start: ContentStart,
    on_built: &dyn Fn(usize),
) -> (Result<CompiledApp>, PendingContent) {
    let (sender, bindgen) = channel();
    let (report_success, success) = channel();
    let labs = options.labs.clone();
    let options = options.clone();
    let content = thread::spawn(move || {
        // Sending fails only if the app did not compile, and then wasm-bindgen is not needed.
        let _ = sender.send(tools::build("faultscope-bindgen"));
        if mode == BuildMode::Release {
            tools::build("faultscope-split")?;
        }
        if content_start == ContentStart::AfterApp {
            success.recv().context("the page was not built")?;
        }
        GeneratedContent::generate(&options)
    });
    let app = CompiledApp::compile(mode, &labs, on_built).and_then(|wasm| {
        let bindgen = bindgen.recv().context("building xtask/bindgen panicked")??;
        let app = CompiledApp { mode, labs, wasm, bindgen };
        app.generate_bindings()?;
        if mode == BuildMode::Release {
            app.split()?;
        }
        // Sending fails only if the generator did not wait, and has finished.
        let _ = report_success.send(());
        Ok(app)
    });
    (app, PendingContent(content))
}

/// The content that another thread is generating.
pub(crate) struct PendingContent(JoinHandle<Result<GeneratedContent>>);

impl PendingContent {
    pub(crate) fn wait(self) -> Result<GeneratedContent> {
        self.0.join().map_err(|_| anyhow!("generating the content panicked"))?
    }
}

/// Counts the packages that the app is built from.
pub(crate) fn count_packages(labs: &LabSelection) -> Result<usize> {
    let mut cargo = workspace::cargo();
    cargo.args(["tree", "--package", workspace::PAGE_PACKAGE, "--target", tools::WASM_TARGET]);
    cargo.args(labs.cargo_args());
    let tree = console::read_stdout(cargo.args(["--edges=no-dev", "--prefix=none"]))?;
    Ok(tree.lines().map(|line| line.trim_end_matches(" (*)")).collect::<BTreeSet<_>>().len())
}

/// The app's linked WebAssembly module, and the tools that post-process it.
pub(crate) struct CompiledApp {
    mode: BuildMode,
    labs: LabSelection,
    wasm: PathBuf,
    bindgen: PathBuf,
}

impl CompiledApp {
    /// Compiles the app, and returns the path of its module.
    fn compile(mode: BuildMode, labs: &LabSelection, on_built: &dyn Fn(usize)) -> Result<PathBuf> {
        tools::ensure_target(tools::WASM_TARGET)?;
        let mut cargo = workspace::cargo();
        cargo.args(["rustc", "--package", workspace::PAGE_PACKAGE, "--bin", APP_NAME]);
        cargo.args(["--target", tools::WASM_TARGET]).args(labs.cargo_args());
        if mode == BuildMode::Release {
            cargo.args(["--config", &path_remapping()?]);
        }
        let profile_args: &[&str] = match mode {
            // This profile optimises for size. Splitting needs symbol names and relocations.
            BuildMode::Release => &["--profile", "page", "--", "-Cstrip=none", "-Clink-arg=--emit-relocs"],
            // Names are half of the module, and the site omits them anyway.
            BuildMode::Development => &["--profile", "serve", "--", "-Cstrip=symbols"],
        };
        workspace::build_observed(&mut cargo, APP_NAME, profile_args, on_built)
    }

    /// Writes the site into a directory. Without generated content it has no static pages, metadata, search index,
    /// pictures or playground.
    pub(crate) fn write_site(&self, site: &Path, generated: Option<&GeneratedContent>) -> Result<()> {
        fs::create_dir_all(site)?;
        let root = workspace::root();
        let mut page = expand_trunk_links(&root, site, &fs::read_to_string(root.join("index.html"))?)?;
        match self.mode {
            BuildMode::Release => copy_files(&self.wasm.with_extension("chunks"), site)?,
            BuildMode::Development => {
                self.write_unsplit(site)?;
                let reload = fs::read_to_string(root.join("static/js/live-reload.js"))?;
                page = html::insert(&page, Position::End, "body", &Tag::Script { code: &reload }.render()?)?;
            }
        }
        postprocess::finish_site(site, &page, self.mode, &self.labs, generated)?;
        // The remaining files are written last so that the service worker does not cache them.
        if self.mode == BuildMode::Release
            && let Some(generated) = generated
        {
            let unsplit_dir = site.with_extension("unsplit");
            self.write_unsplit(&unsplit_dir)?;
            single_file::write(site, &unsplit_dir, &generated.fragments.single_file_tags)?;
            fs::remove_dir_all(unsplit_dir)?;
        }
        generated.map_or(Ok(()), |generated| generated.write_pictures(site))
    }

    /// Runs wasm-bindgen on the unsplit module, unless the module is unchanged, as it is after an edit of a lesson.
    fn generate_bindings(&self) -> Result<()> {
        let (cache, previous) = (self.wasm.with_extension("bindings"), self.wasm.with_extension("previous"));
        let module = fs::read(&self.wasm)?;
        let is_current =
            is_newer(&cache, &self.bindgen)? && previous.exists() && fs::read(&previous)? == module;
        if !is_current {
            // If this is interrupted, the cache must match no module.
            fs::write(&previous, "")?;
            staging::build_and_replace(&cache, |bindings| self.run_bindgen(&self.wasm, bindings))?;
            fs::write(previous, module)?;
        }
        Ok(())
    }

    /// Writes the unsplit module and its script.
    fn write_unsplit(&self, folder: &Path) -> Result<()> {
        copy_files(&self.wasm.with_extension("bindings"), folder)?;
        chunks::install_stub_loader(folder)
    }

    /// Writes the main module, its script and the chunks beside the linked module. This needs no content, so it
    /// overlaps with generating that.
    fn split(&self) -> Result<()> {
        let splitter = tools::build("faultscope-split")?;
        staging::build_and_replace(&self.wasm.with_extension("chunks"), |folder| {
            let fragment_dir = folder.join("fragments");
            fs::create_dir_all(&fragment_dir)?;
            let fragments = chunks::split(&splitter, &self.wasm, &fragment_dir)?;
            self.run_bindgen(&fragment_dir.join("main.wasm"), folder)?;
            chunks::bundle(&splitter, &fragments, &fragment_dir, folder)?;
            Ok(fs::remove_dir_all(fragment_dir)?)
        })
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
    let prefixes: BTreeSet<_> = registries.chain([generated.as_path()]).collect();
    let flags: Vec<String> = prefixes.iter().map(|prefix| format!("--remap-path-prefix={prefix}=")).collect();
    // A JSON array of strings is also valid TOML.
    Ok(format!("build.rustflags={}", serde_json::to_string(&flags)?))
}

/// Copies every file under `from` to the same relative path under `to`.
fn copy_files(from: &Path, to: &Path) -> Result<()> {
    for file in workspace::list_files(from)? {
        let destination = to.join(&file);
        fs::create_dir_all(destination.parent().unwrap_or(to))?;
        fs::copy(from.join(&file), destination)?;
    }
    Ok(())
}

/// Returns whether `output` exists and was modified after `input`.
fn is_newer(output: &Path, input: &Path) -> Result<bool> {
    Ok(output.exists() && fs::metadata(output)?.modified()? > fs::metadata(input)?.modified()?)
}

/// Replaces Trunk links with plain HTML and copies the linked files into the site.
fn expand_trunk_links(root: &Path, site: &Path, page: &str) -> Result<String> {
    html::edit(page, "link[data-trunk]", |link| {
        let markup = expand_trunk_link(root, site, link).context("index.html")?;
        link.replace(&markup, ContentType::Html);
        Ok(())
    })
}

/// Returns the HTML for one Trunk link, copying its file if needed.
fn expand_trunk_link(root: &Path, site: &Path, link: &Element<'_, '_>) -> Result<String> {
    let kind = link.get_attribute("rel").unwrap_or_default();
    if kind == "rust" {
        return Ok(Tag::Start { name: APP_NAME }.render()?);
    }
    let href =
        link.get_attribute("href").with_context(|| format!("a link with rel=\"{kind}\" has no href"))?;
    let source = root.join(&href);
    if kind == "inline" {
        return Ok(Tag::Script { code: &fs::read_to_string(&source)? }.render()?);
    }
    let file: &str = &source.file_name().unwrap_or_default().to_string_lossy();
    fs::copy(&source, site.join(file))?;
    match kind.as_str() {
        "css" => Ok(Tag::Link { relation: "stylesheet", file }.render()?),
        "icon" => Ok(Tag::Icon { file }.render()?),
        "copy-file" => Ok(String::new()),
        _ => Err(anyhow!("the link to {href} has the unsupported attribute rel=\"{kind}\"")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expands_trunk_links() {
        let temporary = tempfile::tempdir().unwrap();
        let folder = temporary.path();
        fs::create_dir_all(folder.join("site")).unwrap();
        for (name, content) in [("a.js", "let a;"), ("b.css", "b{}"), ("c.svg", "<svg/>"), ("d.js", "d")] {
            fs::write(folder.join(name), content).unwrap();
        }
        let site = folder.join("site");
        let page = expand_trunk_links(
            folder,
            &site,
            "<link data-trunk rel=\"inline\" type=\"js\" href=\"a.js\">\n<link data-trunk rel=\"css\" href=\"b.css\">\n\
             <link data-trunk rel=\"copy-file\" href=\"d.js\">\n<link rel=\"manifest\" href=\"./m\">\n\
             <link data-trunk rel=\"icon\" href=\"c.svg\">\n<p>",
        );
        assert_eq!(
            page.unwrap(),
            "<script>let a;</script>\n<link rel=\"stylesheet\" href=\"./b.css\">\n\n<link rel=\"manifest\" href=\"./m\">\n\
             <link rel=\"icon\" href=\"./c.svg\" type=\"image/svg+xml\">\n<p>"
        );
        assert_eq!(workspace::list_files(&site).unwrap().len(), 3);
        for invalid in ["<link data-trunk rel=\"css\">", "<link data-trunk rel=\"css\" href=\"no.css\">"] {
            assert!(expand_trunk_links(folder, &site, invalid).is_err(), "{invalid}");
        }
        assert!(expand_trunk_links(folder, &site, "<link data-trunk rel=\"sass\" href=\"b.css\">").is_err());
    }
}
