//! A minimal HTML scanner. It handles only the markup that `index.html` and Trunk use.

use std::ops::Range;

/// Returns the byte ranges of the start tags that have this name and at least one attribute.
pub(crate) fn tags(page: &str, name: &str) -> Vec<Range<usize>> {
    let opening = format!("<{name} ");
    let mut found = Vec::new();
    let mut from = 0;
    while let Some(start) = page[from..].find(&opening).map(|offset| from + offset) {
        let end = page[start..].find('>').map_or(page.len(), |offset| start + offset + 1);
        found.push(start..end);
        from = end;
    }
    found
}

/// Returns the value of a double-quoted attribute.
pub(crate) fn attribute<'page>(tag: &'page str, name: &str) -> Option<&'page str> {
    let opening = format!(" {name}=\"");
    let start = tag.find(&opening)? + opening.len();
    let end = tag[start..].find('"')?;
    Some(&tag[start..start + end])
}

/// Returns the start tag and content ranges of each script without a `src` attribute.
pub(crate) fn inline_scripts(page: &str) -> Vec<(Range<usize>, Range<usize>)> {
    elements(page, "script")
        .into_iter()
        .filter(|(tag, _)| attribute(&page[tag.clone()], "src").is_none())
        .collect()
}

/// Returns the start tag and content ranges of each element with this name.
pub(crate) fn elements(page: &str, name: &str) -> Vec<(Range<usize>, Range<usize>)> {
    let (opening, closing) = (format!("<{name}"), format!("</{name}>"));
    let mut found = Vec::new();
    let mut from = 0;
    while let Some(start) = page[from..].find(&opening).map(|offset| from + offset) {
        let Some(content_start) = page[start..].find('>').map(|offset| start + offset + 1) else { break };
        let Some(end) = page[content_start..].find(&closing).map(|offset| content_start + offset) else {
            break;
        };
        found.push((start..content_start, content_start..end));
        from = end + closing.len();
    }
    found
}

/// Removes non-overlapping ranges, each with its trailing newline if it has one.
pub(crate) fn remove_ranges(page: &str, ranges: &[Range<usize>]) -> String {
    let mut ranges = ranges.to_vec();
    ranges.sort_by_key(|range| range.start);
    let mut out = String::with_capacity(page.len());
    let mut from = 0;
    for range in ranges {
        out.push_str(&page[from..range.start]);
        from = range.end;
        if page[from..].starts_with('\n') {
            from += 1;
        }
    }
    out.push_str(&page[from..]);
    out
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = "<link rel=\"a\" href=\"./x\">\n<link href=\"./y\"/><script>let a;</script>\
        <script src=\"./z\"></script><script type=\"module\">b</script>";

    #[test]
    fn tags_and_their_attributes_are_found() {
        let hrefs: Vec<_> =
            tags(PAGE, "link").into_iter().map(|range| attribute(&PAGE[range], "href").unwrap()).collect();
        assert_eq!(hrefs, ["./x", "./y"]);
        assert_eq!(attribute("<link rel=\"a\">", "href"), None);
        assert_eq!(tags("<linker a=\"\">", "link"), []);
    }

    #[test]
    fn finds_only_inline_scripts() {
        let content: Vec<_> = inline_scripts(PAGE).into_iter().map(|(_, content)| &PAGE[content]).collect();
        assert_eq!(content, ["let a;", "b"]);
    }

    #[test]
    fn removal_includes_trailing_newline() {
        let links = tags(PAGE, "link");
        assert!(remove_ranges(PAGE, &links).starts_with("<script>let a;"));
        assert_eq!(remove_ranges(PAGE, &[]), PAGE);
    }
}
