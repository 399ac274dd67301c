//! `cargo xtask animations`, which renders the runs featured on the home page for the READMEs.

use std::path::Path;
use std::process::Command;

use anyhow::{Result, bail};
use faultscope_site_shared::featured::{self, FeaturedRun, SOURCE};
use fs_err as fs;

use crate::{console, programs, workspace};

/// The directory of the animations, relative to the workspace root.
pub(crate) const FOLDER: &str = "docs/images";
const IMAGE_SIZE: &str = "760x475";
/// The failure that the READMEs show: the featured transfer, with a bank that aborts when it is partitioned.
const FAILURE: &str = "commit:impatient;r1;s2;participants=3;clients=1;transfers=0;accounts=1;\
    @20000do.c1.transfer.20.n2.n3.n4;@60000cut.n2";
/// The puzzle whose solution the READMEs show.
const PUZZLE: &str = "raft/two-leaders";
/// The frame counts to try until the file is small enough. More frames play more smoothly.
const FRAME_COUNTS: [&str; 5] = ["144", "108", "84", "60", "48"];
const MAX_ANIMATION_BYTES: usize = 220_000;

/// Renders each featured run and [`PUZZLE`] as an animated SVG, and the end of [`FAILURE`] and the README's block as stills, in both
/// languages.
pub(crate) fn write_animations() -> Result<()> {
    let (cli, folder) = (programs::build_cli()?, workspace::root().join(FOLDER));
    fs::create_dir_all(&folder)?;
    for (language, extension) in [("en", "svg"), ("zh", "zh.svg")] {
        let write = |stem: &str, svg: String| -> Result<()> {
            let name = format!("{stem}.{extension}");
            fs::write(folder.join(&name), &svg)?;
            println!("wrote {FOLDER}/{name} ({} bytes)", svg.len());
            Ok(())
        };
        for run in featured::load(&workspace::root())? {
            write(&run.lab, render_animation(&cli, &run, language)?)?;
        }
        let puzzle = ["lesson", PUZZLE, "--format=animation", "--size", IMAGE_SIZE, "--lang", language];
        write("puzzle", console::read_stdout(Command::new(&cli).args(puzzle))?)?;
        let still = ["run", FAILURE, "--format=svg", "--until=2s", "--size", IMAGE_SIZE, "--lang", language];
        write("failure", console::read_stdout(Command::new(&cli).args(still))?)?;
        let figure = ["lesson", "README.md", "--format=svg", "--size", IMAGE_SIZE, "--lang", language];
        write(
            "figure",
            console::read_stdout(Command::new(&cli).current_dir(workspace::root()).args(figure))?,
        )?;
    }
    Ok(())
}

fn render_animation(cli: &Path, run: &FeaturedRun, language: &str) -> Result<String> {
    let (from, until) = (format!("--from={}ms", run.from_ms), format!("--until={}ms", run.until_ms));
    let command = ["run", &run.spec, "--format=animation", &from, &until];
    for frames in FRAME_COUNTS {
        let options = ["--size", IMAGE_SIZE, "--frames", frames, "--lang", language];
        let svg = console::read_stdout(Command::new(cli).args(command).args(options))?;
        if svg.len() <= MAX_ANIMATION_BYTES {
            return Ok(svg);
        }
    }
    bail!(
        "{SOURCE}: the animation of “{}” exceeds {MAX_ANIMATION_BYTES} bytes; choose a quieter run",
        run.lab
    )
}
