//! Generates the authors' page: a live figure of every lab beside its editable block, which is the lab's `gallery.txt`.

use anyhow::{Context, Error, Result, bail};
use askama::Template;
use faultscope_lesson::block::Embed;
use faultscope_site_shared::paths::lab_folder;
use fs_err as fs;

use crate::labs::SiteLab;
use crate::strings;
use crate::text::Localized;

#[derive(Template)]
#[template(path = "authors.html")]
struct Gallery<'a> {
    blocks: Vec<(&'a SiteLab, String)>,
}

/// Returns the body of the page.
pub(crate) fn render(labs: &[SiteLab]) -> Result<String> {
    let mut blocks = Vec::new();
    for lab in labs {
        let path = format!("{}/lessons/gallery.txt", lab_folder(lab.id));
        let block = fs::read_to_string(&path)?;
        check(&block, lab.id).context(path)?;
        blocks.push((lab, block.trim_end().to_owned()));
    }
    Ok(Gallery { blocks }.render()?)
}

/// Checks that a block opens as a figure of the lab with this id.
fn check(block: &str, lab: &str) -> Result<()> {
    match faultscope_catalogue::open_block(block).map_err(Error::msg)? {
        Embed::Figure(figure) if figure.start.lab().id == lab => Ok(()),
        _ => bail!("the block needs “lab {lab}” and a “control” line"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn block_must_open_as_a_figure_of_its_lab() {
        let id = faultscope_catalogue::LABS[0].id;
        let outcome = |line, lab| check(&format!("lab {id}\n{line}"), lab).map_err(|error| error.to_string());
        assert_eq!(outcome("control variant", id), Ok(()));
        assert!(outcome("control nothing", id).unwrap_err().contains("line 2"));
        assert!(outcome("", id).unwrap_err().contains("“control”"));
        assert!(outcome("control variant", "other").unwrap_err().contains("“lab other”"));
    }
}
