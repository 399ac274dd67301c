//! Reads `static/content/*.i18n` files and renders bilingual text as HTML.

use std::collections::BTreeMap;

use anyhow::{Context, Result};
use faultscope_i18n::{Entry, parse};

use crate::i18n_fields::{bilingual, field};
use crate::labs::{Bilingual, Language};
use crate::workspace;

const LABELS_SOURCE: &str = "static/content/labels.i18n";

/// The interface labels of the generated pages, by id, as plain text and as HTML.
pub(crate) struct Labels(BTreeMap<String, (Bilingual, String)>);

impl Labels {
    pub(crate) fn load() -> Result<Self> {
        let source = fs_err::read_to_string(workspace::root().join(LABELS_SOURCE))?;
        let entries = parse(&source).context(LABELS_SOURCE)?;
        let labels = entries
            .iter()
            .map(|entry| Ok((entry.rest.to_owned(), (bilingual(entry)?, render_entry(entry)?))));
        labels.collect::<Result<_>>().map(Self).context(LABELS_SOURCE)
    }

    /// Returns a label as HTML with both languages.
    pub(crate) fn get(&self, id: &str) -> Result<&str> {
        Ok(&self.find(id)?.1)
    }

    /// Returns a label as plain text.
    pub(crate) fn text(&self, id: &str, language: Language) -> Result<&str> {
        Ok(self.bilingual(id)?.get(language))
    }

    /// Returns a label as plain text in both languages.
    pub(super) fn bilingual(&self, id: &str) -> Result<&Bilingual> {
        Ok(&self.find(id)?.0)
    }

    fn find(&self, id: &str) -> Result<&(Bilingual, String)> {
        self.0.get(id).with_context(|| format!("{LABELS_SOURCE} lacks `text {id}`"))
    }

    /// Returns a label with its placeholders replaced by numbers.
    pub(super) fn fill(&self, id: &str, values: &[(&str, usize)]) -> Result<String> {
        let replace = |text: String, (name, value): &(&str, usize)| {
            text.replace(&format!("{{{name}}}"), &value.to_string())
        };
        Ok(values.iter().fold(self.get(id)?.to_owned(), replace))
    }
}

/// Renders an entry's `title` in the element `tag`, followed by its `lead` paragraph.
pub(super) fn render_heading(entry: &Entry<'_>, tag: &str) -> Result<String> {
    let (title, lead) = (render_entry(field(entry, "title")?)?, render_entry(field(entry, "lead")?)?);
    Ok(format!("<{tag}>{title}</{tag}>\n<p>{lead}</p>\n"))
}

/// Renders an entry's `en:` and `zh:` children.
pub(super) fn render_entry(entry: &Entry<'_>) -> Result<String> {
    Ok(render_bilingual(&bilingual(entry)?))
}

/// Renders both languages. The style sheet shows only one.
pub(crate) fn render_bilingual(Bilingual { en, zh }: &Bilingual) -> String {
    format!("<i lang=\"en\">{}</i><i lang=\"zh-CN\">{}</i>", escape_html(en), escape_html(zh))
}

pub(super) fn escape_html(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('"', "&quot;")
}
