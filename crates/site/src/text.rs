//! Texts and links in both languages, as the templates show them.

use anyhow::Result;
use askama::Template;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_site_shared::Bilingual;
use faultscope_site_shared::fields::{bilingual, field};

/// Converts the labs' texts and the site's labels for a template.
pub(crate) trait Localized {
    fn bilingual(&self) -> Bilingual;
}

impl Localized for LocalizedText {
    fn bilingual(&self) -> Bilingual {
        Bilingual { en: self.get(Lang::En).to_owned(), zh: self.get(Lang::Zh).to_owned() }
    }
}

/// The title of a page or section, and the paragraph below it.
pub(crate) struct Heading {
    pub(crate) title: Bilingual,
    pub(crate) lead: Bilingual,
}

impl Heading {
    /// Reads an entry's `title` and `lead`.
    pub(crate) fn read(entry: &Entry<'_>) -> Result<Self> {
        Ok(Self { title: bilingual(field(entry, "title")?)?, lead: bilingual(field(entry, "lead")?)? })
    }
}

/// A link whose text is in both languages.
#[derive(Template)]
#[template(path = "link.html")]
pub(crate) struct Link {
    pub(crate) url: String,
    pub(crate) title: LocalizedText,
}

impl askama::filters::HtmlSafe for Link {}
