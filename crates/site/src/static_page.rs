//! The frame of the printable bilingual pages outside the app.

use anyhow::Result;
use askama::Template;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_site_shared::paths;
use fs_err as fs;

use crate::metadata::{Metadata, Page};
use crate::strings;
use crate::text::Localized;

pub(crate) const TEACHERS: StaticPage = StaticPage {
    path: paths::TEACHERS_PAGE,
    title: strings::TEACHERS_TITLE,
    description: strings::TEACHERS_DESCRIPTION,
};
pub(crate) const GLOSSARY: StaticPage = StaticPage {
    path: "glossary.html",
    title: strings::GLOSSARY_TITLE,
    description: strings::GLOSSARY_DESCRIPTION,
};
pub(crate) const TUTORIALS: StaticPage = StaticPage {
    path: "tutorials.html",
    title: strings::TUTORIALS_TITLE,
    description: strings::TUTORIALS_DESCRIPTION,
};
pub(crate) const AUTHORS: StaticPage = StaticPage {
    path: "authors.html",
    title: strings::AUTHORS_TITLE,
    description: strings::AUTHORS_DESCRIPTION,
};
/// What `static/js/offline.js` shows in place of a page that it can neither download nor find in its cache.
pub(crate) const UNAVAILABLE: StaticPage = StaticPage {
    path: "unavailable.html",
    title: strings::UNAVAILABLE_TITLE,
    description: strings::UNAVAILABLE_ADVICE,
};

/// The body of [`UNAVAILABLE`].
#[derive(Template)]
#[template(path = "unavailable.html")]
pub(crate) struct UnavailableBody;

/// A page that contains both languages.
pub(crate) struct StaticPage {
    /// The path in the site.
    pub(crate) path: &'static str,
    title: LocalizedText,
    description: LocalizedText,
}

#[derive(Template)]
#[template(path = "static-page.html")]
struct Frame<'a> {
    page: &'a StaticPage,
    header: &'a str,
    head_tags: String,
    pre_paint_script: String,
    style: String,
    body: &'a str,
    script: String,
}

impl StaticPage {
    /// Returns the whole page, given the HTML of its header and of its `main` element.
    pub(crate) fn render(&self, header: &str, body: &str, metadata: &Metadata) -> Result<String> {
        let frame = Frame {
            page: self,
            header,
            head_tags: metadata.head_tags(&Page::bilingual(self.path, self.title, self.description))?,
            pre_paint_script: fs::read_to_string("static/js/pre-paint.js")?,
            style: fs::read_to_string("static/css/static-page.css")?,
            body,
            script: fs::read_to_string("static/js/header.js")?
                + &fs::read_to_string("static/js/static-page.js")?
                + &fs::read_to_string("static/js/figure-address.js")?,
        };
        Ok(frame.render()?)
    }
}
