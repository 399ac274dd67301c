//! The runs featured on the home page, and `cargo xtask animations`, which renders them for the READMEs.

use anyhow::{Context, Result, bail};
use faultscope_i18n::{Entry, parse};
use fs_err as fs;

use crate::i18n_fields::{bilingual, field};
use crate::lab_selection::LabSelection;
use crate::labs::{Bilingual, Cli, CliProfile};
use crate::workspace;

const SOURCE: &str = "static/content/featured.i18n";
/// The directory of the animations, relative to the workspace root.
pub(crate) const FOLDER: &str = "docs/images";
const IMAGE_SIZE: &str = "760x475";
/// The failure that the READMEs show: the featured transfer, with a bank that aborts when it is partitioned.
const FAILURE: &str = "commit:impatient;r1;s2;participants=3;clients=1;transfers=0;accounts=1;\
    @20000do.c1.transfer.20.n2.n3.n4;@60000cut.n2";
/// The frame counts to try until the file is small enough. More frames play more smoothly.
const FRAME_COUNTS: [&str; 5] = ["144", "108", "84", "60", "48"];
const MAX_ANIMATION_BYTES: usize = 220_000;

/// An entry of [`SOURCE`].
pub(crate) struct FeaturedRun {
    pub(crate) lab: String,
    pub(crate) title: Bilingual,
    pub(crate) lead: Bilingual,
    pub(crate) spec: String,
    from_ms: String,
    until_ms: String,
}

impl FeaturedRun {
    /// Returns the virtual time that the home page shows first.
    pub(crate) fn middle_us(&self) -> Result<u64> {
        let parse_us = |ms: &str| ms.parse::<u64>().map(|ms| ms * 1_000).context(SOURCE);
        Ok(u64::midpoint(parse_us(&self.from_ms)?, parse_us(&self.until_ms)?))
    }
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

/// Renders each featured run as an animated SVG, and the end of [`FAILURE`] as a still, in both languages.
pub(crate) fn write_animations() -> Result<()> {
    let (cli, folder) =
        (Cli::build(CliProfile::Test, &LabSelection::default())?, workspace::root().join(FOLDER));
    fs::create_dir_all(&folder)?;
    for (language, extension) in [("en", "svg"), ("zh", "zh.svg")] {
        let write = |stem: &str, svg: String| -> Result<()> {
            let name = format!("{stem}.{extension}");
            fs::write(folder.join(&name), &svg)?;
            println!("wrote {FOLDER}/{name} ({} bytes)", svg.len());
            Ok(())
        };
        for run in load()? {
            write(&run.lab, render_animation(&cli, &run, language)?)?;
        }
        let still = ["run", FAILURE, "--format=svg", "--until=2s", "--size", IMAGE_SIZE, "--lang", language];
        write("failure", cli.run(&still)?)?;
    }
    Ok(())
}

fn render_animation(cli: &Cli, run: &FeaturedRun, language: &str) -> Result<String> {
    let (from, until) = (format!("--from={}ms", run.from_ms), format!("--until={}ms", run.until_ms));
    let command = ["run", &run.spec, "--format=animation", &from, &until];
    for frames in FRAME_COUNTS {
        let options = ["--size", IMAGE_SIZE, "--frames", frames, "--lang", language];
        let svg = cli.run(&[&command[..], &options].concat())?;
        if svg.len() <= MAX_ANIMATION_BYTES {
            return Ok(svg);
        }
    }
    bail!(
        "{SOURCE}: the animation of “{}” exceeds {MAX_ANIMATION_BYTES} bytes; choose a quieter run",
        run.lab
    )
}
