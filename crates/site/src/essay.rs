//! Turns a chapter's Markdown into HTML.
//!
//! Each block of a lab's `chapter.en.md` becomes its [stills](crate::illustration) and an ordinary embed. `static/js/book.js`
//! uncovers each embed once it has loaded, and connects the names in the text to its nodes. In CI, the CLI plays the lab's
//! `tests/chapter.checks` in the same way, and tests what they claim.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use askama::Template;
use faultscope_lab::i18n::Lang;
use faultscope_site_shared::paths;
use pulldown_cmark::{CodeBlockKind, CowStr, Event, Options, Parser, Tag, TagEnd, TextMergeStream, html};

use crate::illustration::{Illustration, SourceFile};
use crate::labs::{self, SiteLab};
use crate::node_names::NameStyles;
use crate::{glossary, static_page, strings};

/// The text of a chapter in one language.
pub(crate) struct Essay {
    /// The summary for search engines.
    pub(crate) description: String,
    /// The title, and the text before the next heading.
    pub(crate) opening: Section,
    pub(crate) sections: Vec<Section>,
    /// The CSS rules that colour the names of nodes.
    pub(crate) style: String,
    /// The Rust files to which it links, by their paths in the workspace.
    pub(crate) sources: BTreeSet<String>,
}

/// A heading, and the text up to the next one.
pub(crate) struct Section {
    /// The heading's level, from 1.
    pub(crate) level: usize,
    pub(crate) id: String,
    pub(crate) title: String,
    pub(crate) html: String,
}

#[derive(Template)]
#[template(path = "book/figure.html")]
struct Figure<'a> {
    /// The position in the chapter, from 1.
    number: usize,
    lang: Lang,
    name: String,
    /// The URL of the site's directory, relative to the page.
    root: String,
    /// The block without its caption, which the stills need too.
    source: String,
    caption: Option<&'a str>,
    illustration: &'a Illustration,
}

#[derive(Template)]
#[template(path = "book/code.html")]
struct CodeBlock<'a> {
    /// The indentation and the text of each line.
    lines: Vec<(&'a str, &'a str)>,
}

impl Essay {
    /// Converts the Markdown of a lab's chapter. `labs` have the glossary. Errors name the file and the line.
    pub(crate) fn parse(
        chapter: &SourceFile,
        lab: &str,
        lang: Lang,
        illustrations: &[Illustration],
        labs: &[&SiteLab],
    ) -> Result<Self> {
        let SourceFile { path: file, text: markdown } = chapter;
        let options = Options::ENABLE_TABLES
            | Options::ENABLE_HEADING_ATTRIBUTES
            | Options::ENABLE_SMART_PUNCTUATION
            | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS;
        let mut events = Parser::new_ext(markdown, options).into_offset_iter();
        let root = paths::root_from(&paths::chapter(lab, lang.code()));
        let mut converter = Converter { lab, lang, root, illustrations, labs, ..Converter::default() };
        while let Some((event, range)) = events.next() {
            let place = || format!("{file}:{}", markdown[..range.start].matches('\n').count() + 1);
            converter.convert(event, events.by_ref().map(|(event, _)| event)).with_context(place)?;
        }
        converter.finish().with_context(|| format!("{file}:1"))
    }
}

/// The part of an essay that has been read.
#[derive(Default)]
struct Converter<'a> {
    lab: &'a str,
    lang: Lang,
    /// The URL of the site's directory, relative to the page.
    root: String,
    illustrations: &'a [Illustration],
    labs: &'a [&'a SiteLab],
    front_matter: String,
    /// Each section, with the events that become its HTML.
    sections: Vec<(Section, Vec<Event<'a>>)>,
    /// For each figure, the index of its section, and the number of paragraphs before it there.
    figures: Vec<(usize, usize)>,
    sources: BTreeSet<String>,
    /// Whether the current link leads to an omitted lab, so that only its text is kept.
    is_link_omitted: bool,
}

impl<'a> Converter<'a> {
    /// Adds an event. If it starts an element that is converted as a whole, takes its content from `rest`.
    fn convert(&mut self, mut event: Event<'a>, rest: impl Iterator<Item = Event<'a>>) -> Result<()> {
        match &mut event {
            Event::Start(Tag::MetadataBlock(kind)) => {
                self.front_matter = text_until(TagEnd::MetadataBlock(*kind), rest);
                return Ok(());
            }
            Event::Start(Tag::Heading { level, id, .. }) => {
                let title = text_until(TagEnd::Heading(*level), rest);
                let (level, id) = (*level as usize, id.as_deref().unwrap_or_default().to_owned());
                ensure!((level == 1) == self.sections.is_empty(), "only the first heading is a `# Title`");
                ensure!(level == 1 || !id.is_empty(), "this heading needs an anchor: end it with `{{#id}}`");
                self.sections.push((Section { level, id, title, html: String::new() }, Vec::new()));
                return Ok(());
            }
            Event::Start(Tag::CodeBlock(kind)) => {
                let is_embed = *kind == CodeBlockKind::Fenced("faultscope".into());
                let text = text_until(TagEnd::CodeBlock, rest);
                event = Event::Html(if is_embed { self.figure(&text)? } else { code_block(&text)? }.into());
            }
            Event::Start(Tag::Link { dest_url, title, .. }) => {
                let Some(url) = self.link_url(dest_url, title)? else {
                    self.is_link_omitted = true;
                    return Ok(());
                };
                *dest_url = url.into();
            }
            Event::End(TagEnd::Link) if self.is_link_omitted => {
                self.is_link_omitted = false;
                return Ok(());
            }
            // A name may continue on the next line.
            Event::SoftBreak if self.lang == Lang::En => event = Event::Text(" ".into()),
            // They would become style attributes, which the Content Security Policy forbids.
            Event::Start(Tag::Table(alignments)) => alignments.clear(),
            Event::Html(_) | Event::InlineHtml(_) | Event::Start(Tag::Image { .. }) => {
                bail!("a chapter has no HTML or images: use a block, or put this in backquotes");
            }
            _ => {}
        }
        self.sections.last_mut().context("a `# Title` must come before this text")?.1.push(event);
        Ok(())
    }

    /// Returns the HTML of the next block.
    fn figure(&mut self, block: &str) -> Result<String> {
        if let Some(lab) = faultscope_markdown::omitted_lab(block) {
            let note = strings::FIGURE_OMITTED.fill(self.lang, &[("lab", lab)]);
            return Ok(format!("<blockquote>{note}</blockquote>"));
        }
        let illustration = self.illustrations.get(self.figures.len()).context("this block was not drawn")?;
        let (_, events) = self.sections.last().context("a `# Title` must come before this block")?;
        self.figures.push((self.sections.len() - 1, events.iter().filter(|it| ends_paragraph(it)).count()));
        let (number, lang) = (self.figures.len(), self.lang);
        let figure = Figure {
            number,
            lang,
            name: strings::FIGURE_NAME.fill(lang, &[("number", &number.to_string())]),
            root: self.root.clone(),
            source: block.split_inclusive('\n').filter(|line| !line.starts_with("caption ")).collect(),
            caption: block.lines().find_map(|line| line.strip_prefix("caption ")),
            illustration,
        };
        Ok(figure.render()?)
    }

    /// Returns the URL that a link of the Markdown file has in the site, or `None` if it leads to an omitted lab. A term's
    /// definition becomes its `title`.
    fn link_url(&mut self, link: &str, title: &mut CowStr<'a>) -> Result<Option<String>> {
        if link.starts_with("https://") || link.starts_with('#') {
            return Ok(Some(link.to_owned()));
        }
        if let Some(reference) = link.strip_prefix("term:") {
            let (anchor, term) = match glossary::find(self.labs, self.lab, reference) {
                Ok(found) => found,
                Err(error) if labs::is_complete() => return Err(error),
                // An omitted lab may define it.
                Err(_) => return Ok(None),
            };
            *title = term.definition[usize::from(self.lang == Lang::Zh)].clone().into();
            return Ok(Some(format!("{}{}#{anchor}", self.root, static_page::GLOSSARY.path)));
        }
        if let Some(file) = link.strip_prefix("../../").filter(|it| it.ends_with(".rs") && !it.contains(".."))
        {
            ensure!(Path::new(file).is_file(), "there is no file {file}");
            self.sources.insert(file.to_owned());
            return Ok(Some(format!("{}{}", self.root, paths::source_page(file))));
        }
        let file = format!("/chapter.{}.md", self.lang.code());
        let (lab, fragment) = (link.strip_prefix("../").and_then(|rest| rest.split_once(&file)))
            .with_context(|| {
                format!(
                    "cannot link to “{link}”; expected https://…, #id, term:ID, ../../FILE.rs or ../LAB{file}"
                )
            })?;
        Ok(if labs::is_omitted(lab) { None } else { Some(format!("{lab}.html{fragment}")) })
    }

    /// Returns the index of a section's figure that is nearest to one of its paragraphs. Of two, that is the later.
    /// A section without a figure discusses the last one before it.
    fn nearest_figure(&self, section: usize, paragraph: usize) -> Option<usize> {
        let figures = self.figures.iter().enumerate().rev().filter(|(_, (own, _))| *own == section);
        let paragraphs_between = |before: usize| paragraph.abs_diff(before) - usize::from(paragraph < before);
        let nearest = figures.min_by_key(|(_, (_, before))| paragraphs_between(*before));
        nearest.map(|(index, _)| index).or_else(|| self.figures.iter().rposition(|(own, _)| *own < section))
    }

    /// Marks the names of nodes in the events of a section, except in links, tables and emphasis, which quotes a control.
    fn with_names(&self, section: usize, events: Vec<Event<'a>>, styles: &mut NameStyles) -> Vec<Event<'a>> {
        let (mut marked, mut paragraph, mut depth) = (Vec::new(), 0, 0);
        for event in TextMergeStream::new(events.into_iter()) {
            paragraph += usize::from(ends_paragraph(&event));
            depth +=
                usize::from(matches!(event, Event::Start(Tag::Link { .. } | Tag::Table(_) | Tag::Emphasis)));
            depth -=
                usize::from(matches!(event, Event::End(TagEnd::Link | TagEnd::Table | TagEnd::Emphasis)));
            match (&event, self.nearest_figure(section, paragraph)) {
                (Event::Text(text), Some(index)) if depth == 0 => {
                    marked.append(&mut styles.mark(text, index + 1, &self.illustrations[index].nodes));
                }
                _ => marked.push(event),
            }
        }
        marked
    }

    fn finish(mut self) -> Result<Essay> {
        let (sections, mut styles) = (std::mem::take(&mut self.sections), NameStyles::default());
        let description = self.front_matter.trim().strip_prefix("description: ");
        let description = description.context("a chapter starts with `---`, `description: …` and `---`")?;
        let mut sections = sections.into_iter().enumerate().map(|(index, (section, events))| {
            let mut markup = String::new();
            html::push_html(&mut markup, self.with_names(index, events, &mut styles).into_iter());
            // An empty corner heads nothing. A table that is too wide scrolls, also by keyboard.
            let html = (markup.replace("<th></th>", "<td></td>"))
                .replace("<table>", "<div class=\"table\" tabindex=\"0\"><table>")
                .replace("</table>", "</table></div>");
            Section { html, ..section }
        });
        Ok(Essay {
            description: description.trim_matches('"').to_owned(),
            opening: sections.next().context("a chapter needs a `# Title`")?,
            sections: sections.collect(),
            style: styles.into_css(),
            sources: self.sources,
        })
    }
}

fn ends_paragraph(event: &Event<'_>) -> bool {
    matches!(event, Event::End(TagEnd::Paragraph | TagEnd::List(_) | TagEnd::Table))
}

/// Consumes the events up to and including `end`, and returns their text.
fn text_until<'a>(end: TagEnd, events: impl Iterator<Item = Event<'a>>) -> String {
    let text = |event: Event<'_>| match event {
        Event::Text(text) | Event::Code(text) => Some(text.into_string()),
        _ => None,
    };
    events.take_while(|event| *event != Event::End(end)).filter_map(text).collect()
}

/// Returns the HTML of a block of code.
pub(crate) fn code_block(text: &str) -> Result<String> {
    let lines = text.lines().map(|line| line.split_at(line.len() - line.trim_start().len())).collect();
    Ok(CodeBlock { lines }.render()?)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::illustration::RunResult;
    use crate::labs::test_lab;
    use crate::node_names::NamedNode;

    const BLOCK: &str = "```faultscope\nlab a\ncaption C\n```";

    /// Parses a chapter whose `body` starts in line 5, and has up to two blocks.
    fn parse(body: &str) -> Result<Essay> {
        let node = |(id, name): (&str, &str)| NamedNode {
            id: id.to_owned(),
            name: name.to_owned(),
            first_colors: "--a:1;".to_owned(),
            result_colors: "--a:2;".to_owned(),
        };
        let illustration = || Illustration {
            first_label: String::new(),
            results: vec![RunResult { stills: Vec::new(), sentence: "Done.".to_owned() }],
            nodes: [("n1", "A"), ("n2", "Bank B"), ("n3", "银行 C")].map(node).into(),
        };
        let chapter =
            SourceFile { path: "a.md".to_owned(), text: format!("---\ndescription: D\n---\n# T\n{body}") };
        Essay::parse(&chapter, "a", Lang::En, &[illustration(), illustration()], &[&test_lab()])
    }

    #[test]
    fn block_becomes_an_embed_with_its_result() {
        let html = parse(BLOCK).unwrap().opening.html;
        for part in ["source=\"lab a\n\"", "<figcaption>C<", "<p>Done.<"] {
            assert!(html.contains(part), "{part}: {html}");
        }
    }

    #[test]
    fn names_refer_to_the_nearest_figure() {
        let plain = "A key, n9, n10, `n1`, *Crash n1* and [n1](#h)";
        let body =
            format!("{plain} on A.\n{BLOCK}\nBank\nB\n\n向银行 C 转账\n\nn1's\n{BLOCK}\n## H {{#h}}\nn1");
        let Essay { opening, sections, style, .. } = parse(&body).unwrap();
        let spans = opening.html.split("data-figure=").skip(1).map(|rest| rest.split('<').next().unwrap());
        let names = Vec::from_iter(spans.map(|span| span.replace("data-node=", "").replace('"', "")));
        assert_eq!(names, ["1 n1>A", "1 n2>Bank B", "2 n3>银行 C", "2 n1>n1"]);
        assert!(sections[0].html.contains("data-figure=\"2\""), "{}", sections[0].html);
        assert!(style.contains("=n3]{--a:1;}@media") && style.ends_with("{--a:2!important;}}"), "{style}");
    }

    #[test]
    fn terms_and_sources_lead_to_their_pages() {
        let Essay { opening, sources, .. } = parse("[q](term:quorum) [s](../../src/main.rs)").unwrap();
        for part in
            ["\"../glossary.html#term-quorum\" title=\"Enough.\"", "\"../book/source/src/main.rs.html\""]
        {
            assert!(opening.html.contains(part), "{part}: {}", opening.html);
        }
        assert_eq!(Vec::from_iter(sources), ["src/main.rs"]);
    }

    #[test]
    fn links_and_tables_suit_the_site() {
        let essay = parse("## H {#h}\n[b](../b/chapter.en.md#c)\n\n| A |\n|--:|\n| 1 |").unwrap();
        let Section { id, html, .. } = &essay.sections[0];
        assert!(id == "h" && html.contains("\"b.html#c\"") && html.contains("<td>1"), "{html}");
    }

    #[test]
    fn mistake_is_reported_with_its_line() {
        for body in ["## H", "# T", "a <b>", "[b](../b/chapter.zh.md)", "[b](term:b)", "[b](../../b.rs)"] {
            assert_eq!(parse(body).err().unwrap().to_string(), "a.md:5", "{body}");
        }
    }
}
