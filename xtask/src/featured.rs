//! The runs featured on the home page, and `cargo xtask animations`, which renders them for the READMEs.

use anyhow::{Context, Result, ensure};
use faultscope_i18n::{Entry, parse};
use fs_err as fs;

use crate::labs::{Bilingual, Cli};
use crate::postprocess::text::{bilingual, field};
use crate::workspace;

const SOURCE: &str = "static/featured.i18n";
/// The directory of the animations, relative to the workspace root.
const FOLDER: &str = "docs/images";
const ANIMATION_SIZE: &str = "800x500";
const ANIMATION_FRAMES: &str = "96";
const MAX_ANIMATION_BYTES: usize = 250_000;

/// An entry of [`SOURCE`].
pub(crate) struct FeaturedRun {
    pub(crate) lab: String,
    pub(crate) title: Bilingual,
    pub(crate) lead: Bilingual,
    spec: String,
    from_ms: String,
    until_ms: String,
}

/// Reads the featured runs.
pub(crate) fn load() -> Result<Vec<FeaturedRun>> {
    let source = fs::read_to_string(workspace::root().join(SOURCE))?;
    let read = |entry: &Entry<'_>| {
        Ok(FeaturedRun {
            lab: entry.rest.to_owned(),
            title: bilingual(field(entry, "title")?)?,
            lead: bilingual(field(entry, "lead")?)?,
            spec: field(entry, "run")?.text(),
            from_ms: field(entry, "from-ms")?.text(),
            until_ms: field(entry, "until-ms")?.text(),
        })
    };
    parse(&source).context(SOURCE)?.iter().map(read).collect::<Result<_>>().context(SOURCE)
}

/// Renders each featured run as an animated SVG in both languages.
pub(crate) fn write_animations() -> Result<()> {
    let (cli, folder) = (Cli::build()?, workspace::root().join(FOLDER));
    fs::create_dir_all(&folder)?;
    for run in load()? {
        let (from, until) = (format!("--from={}ms", run.from_ms), format!("--until={}ms", run.until_ms));
        for (language, extension) in [("en", "svg"), ("zh", "zh.svg")] {
            let options = ["--size", ANIMATION_SIZE, "--frames", ANIMATION_FRAMES, "--lang", language];
            let svg =
                cli.run(&[&["run", &run.spec, "--format=animation", &from, &until], &options[..]].concat())?;
            let (name, bytes) = (format!("{}.{extension}", run.lab), svg.len());
            ensure!(
                bytes <= MAX_ANIMATION_BYTES,
                "{name} has {bytes} bytes; the limit is {MAX_ANIMATION_BYTES}"
            );
            fs::write(folder.join(&name), svg)?;
            println!("wrote {FOLDER}/{name} ({bytes} bytes)");
        }
    }
    Ok(())
}
