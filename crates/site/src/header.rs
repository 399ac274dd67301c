//! Renders the header of the shell, the chapters and the other static pages.

use std::borrow::Borrow;

use askama::Template;
use askama::filters::{Html, escape};
use faultscope_catalogue::places::{self, Place};
use faultscope_lab::i18n::{Lang, LocalizedText};

use crate::labs::SiteLab;
use crate::text::Localized;

#[derive(Template)]
#[template(path = "header.html")]
pub(crate) struct Header<'a> {
    /// The labs, in course order.
    pub(crate) topics: &'a [&'a SiteLab],
    /// The URL of the site's directory, relative to the page. It is empty in the app's own page.
    pub(crate) root: &'a str,
    /// The lab and the language of a chapter. Any other page contains both languages.
    pub(crate) chapter: Option<(&'a SiteLab, Lang)>,
}

struct HeaderLink {
    /// The URL, relative to the site's directory.
    url: String,
    /// The text, as HTML.
    label: String,
    place: Option<Place>,
    is_current: bool,
}

impl Header<'_> {
    /// Returns a text in the page's languages, as HTML.
    fn text(&self, text: impl Borrow<LocalizedText>) -> String {
        let text: &LocalizedText = text.borrow();
        let Some((_, lang)) = self.chapter else { return text.bilingual().to_string() };
        let Ok(escaped) = escape(text.get(lang), Html);
        escaped.0.to_string()
    }

    fn title(&self) -> String {
        self.text(self.chapter.map_or(places::TOPICS, |(lab, _)| lab.title))
    }

    /// Returns the URL and the language tag of a chapter's translation.
    fn translation(&self) -> Option<(String, &'static str)> {
        let (lab, lang) = self.chapter?;
        let other = if lang == Lang::En { Lang::Zh } else { Lang::En };
        Some((Place::Read.url(lab.id, other), other.tag()))
    }

    fn link(&self, url: String, label: LocalizedText) -> HeaderLink {
        let is_current = self.chapter.is_some_and(|(lab, lang)| url == Place::Read.url(lab.id, lang));
        HeaderLink { url, label: self.text(label), place: None, is_current }
    }

    fn topic_links(&self) -> Vec<HeaderLink> {
        let (place, lang) = self.chapter.map_or((Place::Lessons, Lang::En), |(_, lang)| (Place::Read, lang));
        self.topics.iter().map(|lab| self.link(place.url(lab.id, lang), lab.title)).collect()
    }

    fn place_links(&self) -> Vec<HeaderLink> {
        let Some((lab, lang)) = self.chapter else { return Vec::new() };
        let link = |it: Place| HeaderLink { place: Some(it), ..self.link(it.url(lab.id, lang), it.title()) };
        Place::of(lab.id).map(link).collect()
    }

    fn site_links(&self) -> Vec<HeaderLink> {
        places::SITE_LINKS.map(|(url, label)| self.link(url.to_owned(), label)).into()
    }
}
