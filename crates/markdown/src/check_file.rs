//! Reads a file that holds the `check` lines of a Markdown file's blocks, under lines such as `block elections 2`.

use faultscope_lesson::block::CHECK_KEYWORD;
use faultscope_lesson::puzzle::is_puzzle;
use pulldown_cmark::{Event, Options, Parser, Tag};

use crate::{BlockContent, Check, FencedBlock, fences, omitted_lab, split_attribute};

/// What stands for a heading's id above the first heading that has one.
const OPENING_KEY: &str = "opening";

/// Gives `blocks`, which [`read_blocks`](crate::read_blocks) found in `markdown`, the checks in `text`, which is the content of
/// `file`. The checks of a block of an [`omitted_lab`] are left out with it.
///
/// # Errors
/// Returns the first mistake, with its file and line: a malformed line, a key that is repeated or names no block, a block
/// with a `check` line of its own, or a figure, setup or experiment without a check.
pub fn attach_checks(
    blocks: &mut [FencedBlock],
    markdown: &str,
    file: &str,
    text: &str,
) -> Result<(), String> {
    if let Some(check) = blocks.iter().find_map(|block| block.checks.first()) {
        return Err(format!("{}: move this check to {file}", check.place));
    }
    let entries = block_entries(markdown);
    let mut named = Vec::new();
    for (line, number) in text.lines().zip(1..) {
        let place = format!("{file}: line {number}");
        match split_attribute(line.trim()) {
            ("" | "#", _) => {}
            ("block", key) => {
                let Some(entry) = entries.iter().find(|entry| entry.key == key) else {
                    let keys: Vec<&str> = entries.iter().map(|entry| entry.key.as_str()).collect();
                    return Err(format!(
                        "{place}: there is no block “{key}”; choose from: {}",
                        keys.join(", ")
                    ));
                };
                if named.contains(&entry) {
                    return Err(format!("{place}: “block {key}” is repeated"));
                }
                named.push(entry);
            }
            (CHECK_KEYWORD, instructions) => {
                let Some(entry) = named.last() else {
                    return Err(format!("{place}: a “block” line must come first"));
                };
                let Some(block) = entry.index.and_then(|index| blocks.get_mut(index)) else { continue };
                if matches!(&block.content, BlockContent::Lesson { source, .. } if is_puzzle(source)) {
                    return Err(format!("{place}: “check” does not apply to a puzzle"));
                }
                block.checks.push(Check { place, instructions: instructions.to_owned() });
            }
            _ => return Err(format!("{place}: expected “block”, “check” or a comment")),
        }
    }
    let read_entries = entries.iter().filter(|entry| entry.index.is_some());
    for (block, BlockEntry { key, line, .. }) in blocks.iter().zip(read_entries) {
        // A lesson has its own assertions, and a clip can have none.
        if block.checks.is_empty()
            && !matches!(block.content, BlockContent::Lesson { .. } | BlockContent::Run(_))
        {
            return Err(format!("{}: line {line}: add a check under “block {key}” in {file}", block.file));
        }
    }
    Ok(())
}

/// A block that a `block` line can name.
#[derive(PartialEq)]
struct BlockEntry {
    /// The id of the heading above it and, from the second block there, its number.
    key: String,
    /// The line of its opening fence.
    line: usize,
    /// Its position among the blocks that are read, or `None` if its lab is omitted.
    index: Option<usize>,
}

fn block_entries(markdown: &str) -> Vec<BlockEntry> {
    let mut headings = Vec::new();
    for (event, range) in Parser::new_ext(markdown, Options::ENABLE_HEADING_ATTRIBUTES).into_offset_iter() {
        if let Event::Start(Tag::Heading { id: Some(id), .. }) = event {
            headings.push((markdown[..range.start].matches('\n').count(), id.into_string()));
        }
    }
    let mut ids = Vec::new();
    let mut entries = Vec::new();
    let mut indices = 0..;
    for (line, text) in fences::blocks("", markdown) {
        let id = headings.iter().rfind(|(start, _)| *start < line).map_or(OPENING_KEY, |(_, id)| id.as_str());
        ids.push(id);
        let number = ids.iter().filter(|other| **other == id).count();
        let key = if number == 1 { id.to_owned() } else { format!("{id} {number}") };
        let index = if omitted_lab(&text).is_some() { None } else { indices.next() };
        entries.push(BlockEntry { key, line, index });
    }
    entries
}
