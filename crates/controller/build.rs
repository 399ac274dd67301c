//! Compiles the string catalogues in `locales/`, and the tables of `src/site_content.rs` from the site's
//! `static/`.

use std::error::Error;
use std::path::PathBuf;
use std::{env, fs};

use faultscope_i18n::{Entry, parse};

type Result<T> = std::result::Result<T, Box<dyn Error>>;

fn main() -> Result<()> {
    faultscope_i18n::locales::build();
    write_table("../../static/content/course.i18n", "unit", |unit| {
        let (id, title, labs) = (unit.rest, localized(unit, "title")?, field(unit, "labs")?.text());
        let labs: Vec<&str> = labs.split_ascii_whitespace().collect();
        Ok(format!("CourseUnit {{ id: {id:?}, title: {title}, labs: &{labs:?} }}"))
    })?;
    write_table("../../static/content/featured.i18n", "featured", |run| {
        let time_us = |keyword| -> Result<u64> { Ok(field(run, keyword)?.rest.parse::<u64>()? * 1_000) };
        Ok(format!(
            "FeaturedRun {{ lab: {:?}, title: {}, lead: {}, spec: {:?}, window_us: {:?} }}",
            run.rest,
            localized(run, "title")?,
            localized(run, "lead")?,
            field(run, "run")?.rest,
            (time_us("from-ms")?, time_us("until-ms")?),
        ))
    })
}

/// Writes `KEYWORD.rs` to `OUT_DIR`: an array with one element for each entry that starts with `keyword`.
fn write_table(path: &str, keyword: &str, element: impl Fn(&Entry<'_>) -> Result<String>) -> Result<()> {
    println!("cargo::rerun-if-changed={path}");
    let source = fs::read_to_string(path)?;
    let mut elements = Vec::new();
    for entry in parse(&source).map_err(|error| format!("{path}: {error}"))? {
        if entry.keyword == keyword {
            elements.push(element(&entry).map_err(|error| format!("{path}:{}: {error}", entry.line))?);
        }
    }
    let target = PathBuf::from(env::var("OUT_DIR")?).join(format!("{keyword}.rs"));
    Ok(fs::write(target, format!("[{}]", elements.join(",\n")))?)
}

fn field<'a>(entry: &'a Entry<'a>, keyword: &str) -> Result<&'a Entry<'a>> {
    Ok(entry.children.iter().find(|child| child.keyword == keyword).ok_or(format!("missing `{keyword}`"))?)
}

/// Generates the `LocalizedText` expression for a child of `entry`.
fn localized(entry: &Entry<'_>, keyword: &str) -> Result<String> {
    let text = field(entry, keyword)?;
    Ok(format!("LocalizedText::new({:?}, {:?})", field(text, "en:")?.text(), field(text, "zh:")?.text()))
}
