//! Reads and edits pages that no template of ours writes whole, such as `index.html` and Trunk's output.
//!
//! Elements are chosen by CSS selectors. New markup comes from templates, such as those of [`Tag`].

#![expect(unused_qualifications, reason = "in the code that askama derives for an enum")]

use std::borrow::Cow;
use std::cell::RefCell;

use anyhow::{Error, Result, ensure};
use askama::Template;
use lol_html::errors::RewritingError;
use lol_html::html_content::{Comment, ContentType, Element, TextChunk};
use lol_html::{DocumentContentHandlers, ElementContentHandlers, RewriteStrSettings, rewrite_str};

/// Markup that xtask adds to a page.
#[derive(Template)]
#[template(path = "tags.html")]
pub(crate) enum Tag<'a> {
    Meta {
        name: &'a str,
        content: &'a str,
    },
    SecurityPolicy {
        policy: &'a str,
    },
    /// A link to a file in the site's directory.
    Link {
        relation: &'a str,
        file: &'a str,
    },
    Icon {
        file: &'a str,
    },
    /// Requests a style sheet before the parser reaches its link.
    StylePreload {
        file: &'a str,
    },
    /// A file that `static/js/shell.js` preloads if the URL needs one of the `chunks`.
    Chunk {
        url: &'a str,
        digest: &'a str,
        chunks: &'a [String],
    },
    Script {
        code: &'a str,
    },
    /// Preloads the script and the WebAssembly module of the program `name`, then starts it.
    Start {
        name: &'a str,
    },
}

/// Where markup is inserted, relative to an element.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Position {
    Before,
    After,
    /// After the element's content.
    End,
    /// In place of the element's content.
    Content,
    /// In place of the element.
    Instead,
}

/// The kinds of element whose content a browser runs or applies.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InlineCode {
    Script,
    Module,
    Style,
}

impl InlineCode {
    const fn selector(self) -> &'static str {
        match self {
            Self::Script => "script:not([src]):not([type])",
            Self::Module => "script:not([src])[type=module]",
            Self::Style => "style",
        }
    }
}

/// Calls `handler` with each element that matches `selector`, and returns the page with its changes.
pub(crate) fn edit(
    page: &str,
    selector: &str,
    mut handler: impl FnMut(&mut Element<'_, '_>) -> Result<()>,
) -> Result<String> {
    let handlers =
        ElementContentHandlers::default().element(|element: &mut Element<'_, '_>| Ok(handler(element)?));
    rewrite(
        page,
        RewriteStrSettings::new().append_element_content_handler((Cow::Owned(selector.parse()?), handlers)),
    )
}

/// Removes the elements that match `selector`.
pub(crate) fn remove(page: &str, selector: &str) -> Result<String> {
    edit(page, selector, |element| {
        element.remove();
        Ok(())
    })
}

/// Inserts `markup` at the first element that matches `selector`. Fails if there is none.
pub(crate) fn insert(page: &str, position: Position, selector: &str, markup: &str) -> Result<String> {
    let mut pending = Some(markup);
    let page = edit(page, selector, |element| {
        let Some(markup) = pending.take() else { return Ok(()) };
        match position {
            Position::Before => element.before(markup, ContentType::Html),
            Position::After => element.after(markup, ContentType::Html),
            Position::End => element.append(markup, ContentType::Html),
            Position::Content => element.set_inner_content(markup, ContentType::Html),
            Position::Instead => element.replace(markup, ContentType::Html),
        }
        Ok(())
    })?;
    ensure!(pending.is_none(), "the page has no `{selector}`");
    Ok(page)
}

/// Replaces the comment that consists of the word `name` with `markup`. Fails if there is none.
pub(crate) fn fill_placeholder(page: &str, name: &str, markup: &str) -> Result<String> {
    let mut is_filled = false;
    let handlers = DocumentContentHandlers::default().comments(|comment: &mut Comment<'_>| {
        if comment.text().trim() == name {
            comment.replace(markup, ContentType::Html);
            is_filled = true;
        }
        Ok(())
    });
    let page = rewrite(page, RewriteStrSettings::new().append_document_content_handler(handlers))?;
    ensure!(is_filled, "the page has no `<!-- {name} -->`");
    Ok(page)
}

/// Returns the values of the attribute `name` of the elements that match `selector`, still escaped.
pub(crate) fn attribute_values(page: &str, selector: &str, name: &str) -> Result<Vec<String>> {
    let mut values = Vec::new();
    edit(page, selector, |element| {
        values.extend(element.get_attribute(name));
        Ok(())
    })?;
    Ok(values)
}

/// Returns the start tags of the elements that match `selector`.
pub(crate) fn start_tags<'page>(page: &'page str, selector: &str) -> Result<Vec<&'page str>> {
    let mut tags = Vec::new();
    edit(page, selector, |element| {
        tags.push(&page[element.source_location().bytes()]);
        Ok(())
    })?;
    Ok(tags)
}

/// Replaces each inline script and style sheet with what `transform` returns for it.
pub(crate) fn edit_inline_code(
    page: &str,
    transform: impl FnMut(InlineCode, String) -> Result<String>,
) -> Result<String> {
    let (transform, mut settings) = (&RefCell::new(transform), RewriteStrSettings::new());
    for kind in [InlineCode::Script, InlineCode::Module, InlineCode::Style] {
        // The parser delivers a text in pieces.
        let mut code = String::new();
        let handlers = ElementContentHandlers::default().text(move |piece: &mut TextChunk<'_>| {
            code += piece.as_str();
            if piece.last_in_text_node() {
                piece.replace(&transform.borrow_mut()(kind, std::mem::take(&mut code))?, ContentType::Html);
            } else {
                piece.remove();
            }
            Ok(())
        });
        settings = settings.append_element_content_handler((Cow::Owned(kind.selector().parse()?), handlers));
    }
    rewrite(page, settings)
}

/// Returns the inline scripts and style sheets in order.
pub(crate) fn inline_code(page: &str) -> Result<Vec<(InlineCode, String)>> {
    let mut found = Vec::new();
    edit_inline_code(page, |kind, code| {
        found.push((kind, code));
        Ok(String::new())
    })?;
    Ok(found)
}

fn rewrite(page: &str, settings: RewriteStrSettings<'_, '_>) -> Result<String> {
    rewrite_str(page, settings).map_err(|error| match error {
        // This keeps the causes of a handler's error.
        RewritingError::ContentHandlerError(error) => Error::from_boxed(error),
        other => other.into(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = "<link rel=\"a\" href=\"./x\">\n<link href='./y'/><!-- <link href=\"./no\"> -->\
        <script>let a = '<link href=\"./no\">';</script><script src=\"./z\"></script>\
        <script type=\"module\">b</script><script type=\"text/plain\">c</script>";

    #[test]
    fn tags_and_their_attributes_are_found() {
        assert_eq!(attribute_values(PAGE, "link", "href").unwrap(), ["./x", "./y"]);
        assert_eq!(attribute_values(PAGE, "link", "rel").unwrap(), ["a"]);
        assert_eq!(start_tags(PAGE, "link:not([rel])").unwrap(), ["<link href='./y'/>"]);
    }

    #[test]
    fn finds_only_inline_scripts() {
        let expected = [(InlineCode::Script, "let a = '<link href=\"./no\">';"), (InlineCode::Module, "b")];
        assert_eq!(inline_code(PAGE).unwrap(), expected.map(|(kind, code)| (kind, code.to_owned())));
    }

    #[test]
    fn long_code_is_edited_as_one_text() {
        let page = format!("<style>{}</style>", "字 < b;".repeat(1_000));
        let edited = edit_inline_code(&page, |_, code| Ok(format!("{} > 0", code.len())));
        assert_eq!(edited.unwrap(), "<style>8000 > 0</style>");
    }

    #[test]
    fn removal_keeps_the_other_markup() {
        assert_eq!(remove(PAGE, "link").unwrap(), format!("\n{}", &PAGE[PAGE.find("<!--").unwrap()..]));
        assert_eq!(remove(PAGE, "meta").unwrap(), PAGE);
    }

    #[test]
    fn rejects_missing_placeholder_or_element() {
        assert_eq!(fill_placeholder("<p><!-- labs --></p>", "labs", "<hr>").unwrap(), "<p><hr></p>");
        assert_eq!(
            fill_placeholder("<p>", "labs", "").unwrap_err().to_string(),
            "the page has no `<!-- labs -->`"
        );
        assert_eq!(insert("<p></p><p></p>", Position::End, "p", "<br>").unwrap(), "<p><br></p><p></p>");
        assert_eq!(
            insert("<p>", Position::End, "head", "").unwrap_err().to_string(),
            "the page has no `head`"
        );
    }
}
