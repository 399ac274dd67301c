//! Writes the index by which `static/js/first-frame.js` finds the frames that the static shell shows until the app paints.

use anyhow::{Context, Result, ensure};

use super::html;
use super::text::escape_html;
use crate::content::GeneratedContent;
use crate::featured::FeaturedRun;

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

/// Replaces the placeholder in `page` with the index.
///
/// The index has lines of words. The first has the version and the featured labs. Each other has a lab's id, default
/// variant and lessons.
pub(super) fn with_index(page: &str, content: &GeneratedContent, featured: &[FeaturedRun]) -> Result<String> {
    ensure!(page.contains(PLACEHOLDER), "index.html has no `{PLACEHOLDER}`");
    let mut index = super::version(content.pictures.as_bytes());
    index.extend(featured.iter().map(|run| format!(" {}", run.lab)));
    for lab in content.labs.iter().chain(&content.coding_labs) {
        let variant = lab.variants.first().with_context(|| format!("the lab {} has no variant", lab.id))?;
        index += &format!("\n{} {}", lab.id, variant.id);
        index.extend(lab.lessons.iter().map(|lesson| format!(" {}", lesson.id)));
    }
    let tag = format!("<meta name=\"{INDEX_NAME}\" content=\"{}\">", escape_html(&index));
    Ok(page.replacen(PLACEHOLDER, &tag, 1))
}
