//! Publishes the frames that the static shell shows until the app paints, and the index by which
//! `static/first-frame.js` finds those of a link.

use std::path::Path;

use anyhow::{Context, Result, ensure};
use fs_err as fs;

use super::html;
use super::text::escape_html;
use crate::featured;
use crate::labs::{Cli, Lab};

/// The directory of the frames within the site.
pub(crate) const FOLDER: &str = "frames";

/// Marks the position of the index in `index.html`.
const PLACEHOLDER: &str = "<!-- frames -->";

/// The name of the meta tag that holds the index.
const INDEX_NAME: &str = "faultscope-frames";

/// Removes the index from a page, which then requests no frames.
pub(crate) fn without_index(page: &str) -> String {
    let mut tags = html::tags(page, "meta");
    tags.retain(|tag| html::attribute(&page[tag.clone()], "name") == Some(INDEX_NAME));
    html::remove_ranges(page, &tags)
}

/// The rendered frames and their index.
#[derive(PartialEq)]
pub(crate) struct FirstFrames {
    /// The output of `faultscope first-frames`: a path and its content on each line.
    lines: String,
    /// Lines of words. The first has the version and the featured labs. Each other has a lab's id, default variant
    /// and lessons.
    index: String,
}

impl FirstFrames {
    /// Renders the frames of `labs` and of the featured runs.
    pub(crate) fn render(cli: &Cli, labs: &[Lab]) -> Result<Self> {
        let featured = featured::load()?;
        let runs = featured.iter().map(|run| Ok(format!("{}={}", run.middle_us()?, run.spec)));
        let runs: Vec<String> = runs.collect::<Result<_>>()?;
        let args: Vec<&str> = ["first-frames"].into_iter().chain(runs.iter().map(String::as_str)).collect();
        let lines = cli.run(&args)?;
        let mut index = super::version(lines.as_bytes());
        index.extend(featured.iter().map(|run| format!(" {}", run.lab)));
        for lab in labs {
            let variant =
                lab.variants.first().with_context(|| format!("the lab {} has no variant", lab.id))?;
            index += &format!("\n{} {}", lab.id, variant.id);
            index.extend(lab.lessons.iter().map(|lesson| format!(" {}", lesson.id)));
        }
        Ok(Self { lines, index })
    }

    /// Replaces the placeholder in `page` with the index.
    pub(super) fn with_index(&self, page: &str) -> Result<String> {
        ensure!(page.contains(PLACEHOLDER), "index.html has no `{PLACEHOLDER}`");
        let tag = format!("<meta name=\"{INDEX_NAME}\" content=\"{}\">", escape_html(&self.index));
        Ok(page.replacen(PLACEHOLDER, &tag, 1))
    }

    /// Writes the files into [`FOLDER`].
    pub(crate) fn write(&self, site: &Path) -> Result<()> {
        for line in self.lines.lines() {
            let (name, content) = line.split_once(' ').context("the CLI printed a frame without a name")?;
            let path = site.join(FOLDER).join(name);
            fs::create_dir_all(path.parent().unwrap_or(site))?;
            fs::write(path, content)?;
        }
        Ok(())
    }
}
