//! Compiles the string catalogues in `locales/`, and the table of `src/site_content.rs` from the site's
//! `static/`.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

use faultscope_i18n::{Entry, parse};

const COURSE: &str = "../../static/content/course.i18n";

fn main() -> Result<(), Box<dyn Error>> {
    faultscope_i18n::locales::build();
    println!("cargo::rerun-if-changed={COURSE}");
    let source = fs::read_to_string(COURSE)?;
    let entries = parse(&source).map_err(|error| format!("{COURSE}: {error}"))?;
    let fields = entries.iter().flat_map(|entry| &entry.children);
    let lines = Vec::from_iter(fields.filter(|field| field.keyword == "labs").map(Entry::text));
    let labs = Vec::from_iter(lines.iter().flat_map(|line| line.split_ascii_whitespace()));
    Ok(fs::write(PathBuf::from(env::var("OUT_DIR")?).join("course_labs.rs"), format!("{labs:?}"))?)
}
