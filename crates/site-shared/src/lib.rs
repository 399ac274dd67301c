//! What the site generator, `crates/site`, shares with xtask: the names of its files, and the sources that both read.
//!
//! xtask must compile quickly, so nothing here may depend on a lab.

mod base_url;
pub mod featured;
pub mod fields;
pub mod paths;

use askama::Template;
pub use base_url::BaseUrl;
use serde::{Deserialize, Serialize};

/// A plain text in English and in Chinese. In a template it renders both, and the style sheet shows only one.
#[derive(Clone, Debug, PartialEq, Eq, Template)]
#[template(path = "bilingual.html")]
pub struct Bilingual {
    /// The English text.
    pub en: String,
    /// The Chinese text.
    pub zh: String,
}

impl askama::filters::HtmlSafe for Bilingual {}

impl Bilingual {
    /// Replaces the placeholder `{name}` in both languages.
    #[must_use]
    pub fn with(self, name: &str, value: impl ToString) -> Self {
        let (placeholder, value) = (format!("{{{name}}}"), value.to_string());
        Self { en: self.en.replace(&placeholder, &value), zh: self.zh.replace(&placeholder, &value) }
    }
}

/// The generated parts of files that xtask assembles. All but the last are HTML.
#[derive(Debug, Default, PartialEq, Eq, Deserialize, Serialize)]
pub struct Fragments {
    /// The home page's main element.
    pub home: String,
    /// The meta tag by which `static/js/first-frame.js` finds the first frames.
    pub frame_index: String,
    /// The shell's header.
    pub header: String,
    /// The title and metadata of the home page.
    pub home_tags: String,
    /// The title and metadata of the page that embeds load.
    pub embed_tags: String,
    /// The title and metadata of the single-file build.
    pub single_file_tags: String,
    /// A JSON object with the English and the Chinese title of each lab.
    pub lab_titles: String,
}
