//! Renders what search engines and link previews read: the tags in each page's head.
//!
//! Canonical links and `hreflang` links must hold absolute URLs, so only a site with a [`BaseUrl`] has them.

use anyhow::Result;
use askama::Template;
use faultscope_lab::i18n::{Lang, LocalizedText};
use faultscope_scene::Rect;
use faultscope_site_shared::{BaseUrl, paths};

/// A social card in pixels, at the size that Open Graph's consumers recommend.
pub(crate) const CARD: Rect = Rect::new(0.0, 0.0, 1200.0, 630.0);

/// Returns the path in the site of a lab's social card, or of the site's.
pub(crate) fn card_path(lab: Option<&str>, lang: Lang) -> String {
    format!("{}/{}.{}.png", paths::CARDS_FOLDER, lab.unwrap_or("faultscope"), lang.code())
}

/// What distinguishes one page of the site. Texts are plain, not HTML.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Page<'a> {
    /// The path in the site, such as `book/zh/ring.html`.
    pub(crate) path: &'a str,
    pub(crate) lang: Lang,
    /// The site's name is appended to it, unless it starts with that name.
    pub(crate) title: &'a str,
    pub(crate) description: &'a str,
    /// The id of the lab whose card the page shows, or `None` for the site's card.
    pub(crate) lab: Option<&'a str>,
    /// The path in the site of the same page in the other language.
    pub(crate) translation: Option<&'a str>,
}

impl<'a> Page<'a> {
    /// Describes a page that holds both languages. Crawlers see English.
    pub(crate) const fn bilingual(path: &'a str, title: LocalizedText, description: LocalizedText) -> Self {
        let lang = Lang::En;
        Self {
            path,
            lang,
            title: title.get(lang),
            description: description.get(lang),
            lab: None,
            translation: None,
        }
    }
}

/// What the head tags of all pages depend on. The default suits a development site.
#[derive(Clone, Debug, Default)]
pub(crate) struct Metadata {
    pub(crate) base_url: Option<BaseUrl>,
    /// Whether the site has social cards.
    pub(crate) has_cards: bool,
}

#[derive(Template)]
#[template(path = "head-tags.html")]
struct HeadTags<'a> {
    page: &'a Page<'a>,
    card_url: Option<String>,
    canonical_url: Option<String>,
    /// The URLs of the English and the Chinese version, if the page has a translation.
    alternate_urls: Option<(String, String)>,
}

impl Metadata {
    /// Returns a page's `<title>`, description, Open Graph and Twitter tags and, if the site has a base URL, its
    /// canonical and `hreflang` links.
    pub(crate) fn head_tags(&self, page: &Page<'_>) -> Result<String> {
        let url = |path: &str| self.url(path, page);
        let alternates = |translation| match page.lang {
            Lang::En => (url(page.path), url(translation)),
            Lang::Zh => (url(translation), url(page.path)),
        };
        let tags = HeadTags {
            page,
            card_url: self.has_cards.then(|| url(&card_path(page.lab, page.lang))),
            canonical_url: self.base_url.is_some().then(|| url(page.path)),
            alternate_urls: self.base_url.as_ref().and(page.translation).map(alternates),
        };
        Ok(tags.render()?)
    }

    /// Returns the URL of a file: absolute if possible, and otherwise relative to `from`.
    fn url(&self, path: &str, from: &Page<'_>) -> String {
        let root =
            self.base_url.as_ref().map_or_else(|| paths::root_from(from.path), |url| url.as_str().to_owned());
        if path == paths::HOME_PAGE { root } else { root + path }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CHAPTER: Page<'_> = Page {
        path: "book/zh/a.html",
        lang: Lang::Zh,
        title: "甲 <b>",
        description: "\"乙\"",
        lab: Some("a"),
        translation: Some("book/a.html"),
    };
    const HOME: Page<'_> =
        Page { path: "index.html", title: "Faultscope: home", lab: None, translation: None, ..CHAPTER };

    fn published() -> Metadata {
        Metadata { base_url: Some("https://a.org/b&c/".parse().unwrap()), has_cards: true }
    }

    #[test]
    fn paths_are_relative_without_base_url() {
        let tags = Metadata { base_url: None, has_cards: true }.head_tags(&CHAPTER).unwrap();
        for part in ["<title>甲 &#60;b&#62; · Faultscope<", "\"&#34;乙&#34;\"", "\"../../cards/a.zh.png\""]
        {
            assert!(tags.contains(part), "{part} is not in {tags}");
        }
        assert!(!tags.contains("<link") && !tags.contains("og:url"), "{tags}");
        assert!(!Metadata::default().head_tags(&CHAPTER).unwrap().contains("image"));
    }

    #[test]
    fn translations_name_each_other_and_default_to_english() {
        let english =
            Page { path: "book/a.html", lang: Lang::En, translation: Some(CHAPTER.path), ..CHAPTER };
        for page in [CHAPTER, english] {
            let tags = published().head_tags(&page).unwrap();
            for part in [
                &format!("\"canonical\" href=\"https://a.org/b&#38;c/{}\"", page.path),
                "\"en\" href=\"https://a.org/b&#38;c/book/a.html\"",
                "\"zh-CN\" href=\"https://a.org/b&#38;c/book/zh/a.html\"",
                "\"x-default\" href=\"https://a.org/b&#38;c/book/a.html\"",
                "\"og:image\" content=\"https://a.org/b&#38;c/cards/a.",
            ] {
                assert!(tags.contains(part), "{part} is not in {tags}");
            }
        }
    }

    #[test]
    fn home_page_is_the_base_url_and_does_not_repeat_the_site_name() {
        let tags = published().head_tags(&HOME).unwrap();
        assert!(tags.starts_with("<title>Faultscope: home</title>"), "{tags}");
        assert!(tags.contains("<link rel=\"canonical\" href=\"https://a.org/b&#38;c/\">"), "{tags}");
    }
}
