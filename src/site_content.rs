//! Detects which pages the site has.

/// Returns whether the site has its chapters, the glossary and its other pages. The single-file build does not.
pub(crate) fn has_static_pages() -> bool {
    gloo::utils::document().query_selector("link[rel=help]").is_ok_and(|link| link.is_some())
}
