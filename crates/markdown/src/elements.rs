//! Reads `<pre class="faultscope">` and `<fault-scope>` as blocks.

use std::ops::Range;

use faultscope_lesson::block::{Block, DISPLAY_ATTRIBUTES, RUN_ATTRIBUTES};
use html5gum::{DefaultEmitter, Token, Tokenizer};

use crate::attributes::split_attribute;

/// Returns the length of a line's indentation in bytes, unless it is blank.
pub(crate) fn indent_of(line: &str) -> Option<usize> {
    line.find(|ch| ch != ' ' && ch != '\t')
}

/// Removes the indentation that all lines share, and ends each with a line break.
pub(crate) fn dedent(text: &str) -> String {
    let indent = text.lines().filter_map(indent_of).min().unwrap_or(0);
    text.lines().flat_map(|line| [line.get(indent..).unwrap_or(""), "\n"]).collect()
}

/// Returns the number of lines before each element's block, and that block. Ignores comments and the `skipped` bytes.
pub(crate) fn elements(text: &str, mut skipped: Vec<Range<usize>>) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    // The text between elements need not be HTML.
    for (at, _) in text.match_indices('<') {
        let rest = &text[at..];
        if skipped.iter().any(|range| range.contains(&at)) {
            continue;
        }
        if rest.starts_with("<!--") {
            skipped.push(at..at + rest.find("-->").unwrap_or(0));
        } else if ["<pre", "<fault-scope"].iter().any(|tag| rest.starts_with(tag))
            && let Some((span, block)) = read(rest)
        {
            found.push((text[..at + span.start].matches('\n').count(), block));
            skipped.push(at..at + span.end);
        }
    }
    found
}

/// Reads the element at the start of `html`. Returns the bytes from its block to its end, and the block, in which
/// attributes have become lines.
fn read(html: &str) -> Option<(Range<usize>, String)> {
    let mut emitter = DefaultEmitter::<usize>::new_with_span();
    emitter.naively_switch_states(true);
    let mut tokens =
        Tokenizer::new_with_emitter(html, emitter).flatten().filter(|it| !matches!(it, Token::Error(_)));
    let Token::StartTag(tag) = tokens.next()? else { return None };
    let attribute = |name: &str| tag.attributes.get(name.as_bytes()).map(|it| String::from_utf8_lossy(it));
    let is_element = tag.name == b"fault-scope";
    if !is_element && !attribute("class")?.split_whitespace().any(|class| class == "faultscope") {
        return None;
    }
    let (mut span, mut source, mut is_source) = (0..tag.span.end, String::new(), !is_element);
    let holds_source = |name: &[u8]| matches!(name, b"pre" | b"script");
    for token in tokens.take_while(|_| !tag.self_closing) {
        match token {
            Token::EndTag(end) if end.name == tag.name => {
                span.end = end.span.end;
                break;
            }
            Token::StartTag(child) if holds_source(&child.name) => {
                span.start = child.span.end;
                is_source = true;
            }
            Token::EndTag(child) if holds_source(&child.name) => is_source = false,
            Token::String(part) if is_source => source.push_str(&String::from_utf8_lossy(&part)),
            _ => {}
        }
    }
    let mut block = dedent(attribute("source").as_deref().unwrap_or(&source));
    // As on the page, the block's own lines take precedence.
    let has_source = Block::has_source(&block);
    for &name in RUN_ATTRIBUTES.iter().chain(DISPLAY_ATTRIBUTES).filter(|_| is_element) {
        let has_line = match name {
            "lab" | "run" => has_source,
            _ => block.lines().any(|line| split_attribute(line).0 == name),
        };
        if let Some(value) = attribute(name).filter(|_| !has_line) {
            block.extend([name, " ", &value, "\n"]);
        }
    }
    Some((span, block))
}
