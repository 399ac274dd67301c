//! Gets the lab list and poster images from the CLI, so that xtask need not link any lab.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result};
use fs_err as fs;
use serde::Deserialize;

use crate::{console, workspace};

/// Width and height of a poster in pixels.
const POSTER_SIZE: &str = "640x400";

/// The site content that the CLI generates.
#[derive(PartialEq)]
pub(crate) struct Catalog {
    pub(crate) labs: Vec<Lab>,
    /// The file name and SVG source of each poster.
    posters: Vec<(String, String)>,
}

/// An element of `faultscope labs --json`.
#[derive(Deserialize, PartialEq)]
pub(crate) struct Lab {
    pub(crate) id: String,
    pub(crate) family: Bilingual,
    pub(crate) family_order: u64,
    pub(crate) question: Bilingual,
    pub(crate) title: Bilingual,
    #[serde(rename = "sentence")]
    pub(crate) summary: Bilingual,
    pub(crate) problem: Bilingual,
    pub(crate) broken_by: Bilingual,
    #[serde(rename = "miniature")]
    preview_run: String,
    pub(crate) variants: Vec<Item>,
    pub(crate) properties: Vec<Item>,
    #[serde(rename = "stories")]
    pub(crate) lessons: Vec<Item>,
    pub(crate) experiments: Vec<Item>,
    pub(crate) terms: Vec<Term>,
}

/// A variant, property, lesson or experiment. Only flawed variants have `flaw` and `code`.
#[derive(Deserialize, PartialEq)]
pub(crate) struct Item {
    pub(crate) id: String,
    pub(crate) title: Bilingual,
    #[serde(rename = "sentence")]
    pub(crate) summary: Option<Bilingual>,
    pub(crate) flaw: Option<Bilingual>,
    #[serde(default)]
    pub(crate) code: Vec<CodeLine>,
}

/// A line of pseudocode.
#[derive(Deserialize, PartialEq)]
pub(crate) struct CodeLine {
    pub(crate) depth: u32,
    pub(crate) text: String,
    pub(crate) wrong: bool,
}

/// A glossary entry.
#[derive(Deserialize, PartialEq)]
pub(crate) struct Term {
    pub(crate) name: Bilingual,
    #[serde(rename = "sentence")]
    pub(crate) definition: Bilingual,
}

/// A text in English and in Chinese.
#[derive(Deserialize, PartialEq)]
pub(crate) struct Bilingual {
    pub(crate) en: String,
    pub(crate) zh: String,
}

impl Catalog {
    /// Builds the CLI and queries it.
    pub(crate) fn load() -> Result<Self> {
        // Building the CLI through its test resolves features as all tests do, so the labs are compiled once.
        let cli = workspace::build_executable(
            workspace::cargo_all("test").args(["--no-run", "--test", "command"]),
            "faultscope",
            &[],
        )?;
        let run_cli = |args: &[&str]| console::read_stdout(Command::new(&cli).args(args));
        let labs: Vec<Lab> =
            serde_json::from_str(&run_cli(&["labs", "--json"])?).context("invalid lab list")?;
        let mut posters = Vec::new();
        for Lab { id, preview_run, .. } in &labs {
            for (theme, extension) in [("light", "svg"), ("dark", "dark.svg")] {
                let svg = run_cli(&[
                    "run",
                    preview_run,
                    "--format",
                    "svg",
                    "--size",
                    POSTER_SIZE,
                    "--theme",
                    theme,
                ])?;
                posters.push((format!("{id}.{extension}"), svg));
            }
        }
        Ok(Self { labs, posters })
    }

    /// Writes `posters/LAB.svg` and `posters/LAB.dark.svg`, which show the first frame of each lab's preview.
    pub(crate) fn write_posters(&self, site: &Path) -> Result<()> {
        let folder = site.join("posters");
        fs::create_dir_all(&folder)?;
        for (name, svg) in &self.posters {
            fs::write(folder.join(name), svg)?;
        }
        Ok(())
    }
}

/// Returns a small lab with the id `a`.
#[cfg(test)]
pub(crate) fn test_lab() -> Lab {
    let json = r#"{"id":"a","family":{"en":"Second","zh":"二"},"family_order":2,"question":{"en":"?","zh":"？"},
        "title":{"en":"A < B","zh":"甲"},"sentence":{"en":"s","zh":"句"},"problem":{"en":"p?","zh":"难"},
        "broken_by":{"en":"w","zh":"坏"},"miniature":"a:x","properties":[],
        "variants":[
            {"id":"x","title":{"en":"X","zh":"克"},"flaw":{"en":"Bad.","zh":"坏。"},
             "code":[{"depth":0,"text":"if a < b:","wrong":false},{"depth":1,"text":"lead()","wrong":true}]},
            {"id":"y","title":{"en":"Y","zh":"歪"},"flaw":null,"code":[]}],
        "stories":[{"id":"one","title":{"en":"One","zh":"一"}},{"id":"two","title":{"en":"T<o","zh":"二"}}],
        "experiments":[{"id":"e","title":{"en":"E","zh":"戊"}},{"id":"f","title":{"en":"F","zh":"己"}}],
        "terms":[{"name":{"en":"quorum","zh":"法定人数"},"sentence":{"en":"Enough.","zh":"够了。"}}]}"#;
    serde_json::from_str(json).unwrap()
}
