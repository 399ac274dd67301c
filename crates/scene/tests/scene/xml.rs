//! A well-formedness checker for the XML that scenes use: elements, attributes, text and references.

/// Counts collected from a well-formed document.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Counts {
    pub(crate) elements: usize,
    pub(crate) hit_targets: usize,
}

/// Checks a document, returning a description of the first error.
pub(crate) fn check(document: &str) -> Result<Counts, String> {
    let mut counts = Counts::default();
    let mut open: Vec<&str> = Vec::new();
    let mut rest = document.trim_end();
    while !rest.is_empty() {
        if let Some(after) = rest.strip_prefix("</") {
            let (name, after) = after.split_once('>').ok_or("unterminated end tag")?;
            if open.pop() != Some(name) {
                return Err(format!("mismatched end tag </{name}>"));
            }
            rest = after;
        } else if let Some(after) = rest.strip_prefix('<') {
            rest = parse_start_tag(after, &mut open, &mut counts)?;
        } else {
            let (content, after) = rest.split_at(rest.find('<').unwrap_or(rest.len()));
            if open.is_empty() {
                return Err(format!("text outside of the root: {content:?}"));
            }
            check_characters(content)?;
            rest = after;
        }
    }
    if open.is_empty() { Ok(counts) } else { Err(format!("{open:?} left open")) }
}

/// Parses a start tag after its `<` and returns the remaining input.
fn parse_start_tag<'a>(
    tag: &'a str,
    open: &mut Vec<&'a str>,
    counts: &mut Counts,
) -> Result<&'a str, String> {
    let (name, mut rest) = tag.split_at(tag.find([' ', '/', '>']).ok_or("unterminated start tag")?);
    if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphabetic()) {
        return Err(format!("invalid element name <{name}>"));
    }
    if open.is_empty() && counts.elements > 0 {
        return Err("a second root".to_owned());
    }
    counts.elements += 1;
    let mut names = Vec::new();
    while let Some(after) = rest.strip_prefix(' ') {
        let (attribute, after) = after.split_once("=\"").ok_or("an attribute without a value")?;
        let (value, after) = after.split_once('"').ok_or("unterminated attribute value")?;
        if names.contains(&attribute) || !attribute.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-') {
            return Err(format!("attribute {attribute:?} in <{name}>"));
        }
        check_characters(value)?;
        counts.hit_targets += usize::from(attribute == "data-subject");
        names.push(attribute);
        rest = after;
    }
    if let Some(after) = rest.strip_prefix("/>") {
        return Ok(after);
    }
    open.push(name);
    rest.strip_prefix('>').ok_or_else(|| format!("unterminated tag <{name}"))
}

/// Rejects markup, characters that XML 1.0 forbids and unknown references in content or an attribute value.
fn check_characters(content: &str) -> Result<(), String> {
    let forbidden = |c: char| {
        matches!(c, '<' | '\u{fffe}' | '\u{ffff}') || (c.is_control() && !matches!(c, '\n' | '\t' | '\r'))
    };
    if content.contains(forbidden) {
        return Err(format!("forbidden characters in {content:?}"));
    }
    for after in content.split('&').skip(1) {
        let (name, _) = after.split_once(';').ok_or_else(|| format!("a bare & before {after:?}"))?;
        if !["amp", "lt", "gt", "quot", "#39", "#9", "#10", "#13"].contains(&name) {
            return Err(format!("unknown reference &{name};"));
        }
    }
    Ok(())
}

#[test]
fn rejects_malformed_documents() {
    let malformed = [
        "<a>",
        "<a></b>",
        "<a x=\"1\" x=\"2\"/>",
        "<a>&</a>",
        "<a x=\"<\"/>",
        "<a/><b/>",
        "a",
        "<a>\u{1}</a>",
    ];
    for document in malformed {
        assert!(check(document).is_err(), "{document:?} passed");
    }
    let valid = check("<a x=\"1\"><b data-subject=\"n\"/>&amp;</a>\n");
    assert_eq!(valid, Ok(Counts { elements: 2, hit_targets: 1 }));
}
