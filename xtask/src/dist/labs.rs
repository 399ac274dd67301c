//! Gets the lab list and poster images from the CLI, so that xtask need not link any lab. The CLI is built
//! with the same profile as the tests.

use std::fs;
use std::path::Path;

use tinyjson::JsonValue;

use crate::console::{self, Result};
use crate::{json, workspace};

/// Width and height of a poster in pixels.
const POSTER_SIZE: &str = "640x400";

/// Returns the output of `faultscope labs --json`.
pub(crate) fn list_json() -> Result<String> {
    run_cli(&["labs", "--json"])
}

/// Writes `posters/LAB.svg` and `posters/LAB.dark.svg` for every lab, showing the first frame of its preview.
pub(crate) fn write_posters(site: &Path, labs_json: &str) -> Result<()> {
    let folder = site.join("posters");
    fs::create_dir_all(&folder).map_err(|error| format!("{}: {error}", folder.display()))?;
    let labs: JsonValue = labs_json.parse().map_err(|error| format!("invalid lab list JSON: {error}"))?;
    for lab in labs.get::<Vec<JsonValue>>().into_iter().flatten() {
        let field = |name: &str| json::string_member(lab, name).ok_or(format!("a lab has no {name}"));
        let (id, run) = (field("id")?, field("miniature")?);
        for (theme, extension) in [("light", "svg"), ("dark", "dark.svg")] {
            let svg = run_cli(&["run", &run, "--format", "svg", "--size", POSTER_SIZE, "--theme", theme])?;
            let path = folder.join(format!("{id}.{extension}"));
            fs::write(&path, svg).map_err(|error| format!("{}: {error}", path.display()))?;
        }
    }
    Ok(())
}

/// Runs the CLI and returns its stdout.
fn run_cli(args: &[&str]) -> Result<String> {
    // Omit `--package` so that features resolve as they do for the tests, which avoids a rebuild.
    console::read_stdout(workspace::cargo().args(["run", "--quiet", "--bin", "faultscope", "--"]).args(args))
}
