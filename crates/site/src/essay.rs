//! Turns a chapter's Markdown into HTML, and draws a still of each of its `faultscope` blocks.

use std::collections::BTreeMap;

use anyhow::{Context, Error, Result, bail, ensure};
use askama::Template;
use faultscope_lab::i18n::Lang;
use faultscope_scene::{SvgOptions, Theme, svg};
use faultscope_site_shared::paths;
use pulldown_cmark::{CodeBlockKind, Event, Options, Parser, Tag, TagEnd, html};
use serde::{Deserialize, Serialize};

use crate::pictures::{DarkWhen, shorten, with_variables};
use crate::strings;

/// The size in CSS pixels for each of [`paths::STILL_WIDTHS`]. It is about that of the live figure's picture.
const STILL_SIZES: [(f64, f64); 2] = [(374.0, 416.0), (700.0, 400.0)];

/// The text of a chapter in one language. It is cached as JSON.
#[derive(Deserialize, Serialize)]
pub(crate) struct Essay {
    /// The summary for search engines.
    pub(crate) description: String,
    /// The title, and the text before the next heading.
    pub(crate) opening: Section,
    pub(crate) sections: Vec<Section>,
    /// The SVG of each still, by its path relative to the page.
    pub(crate) stills: BTreeMap<String, String>,
}

/// A heading, and the text up to the next one.
#[derive(Deserialize, Serialize)]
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
    /// The block without its checks, and without its caption, which the stills need too.
    source: String,
    caption: Option<&'a str>,
    stills: Vec<Still>,
}

struct Still {
    class: &'static str,
    path: String,
    size: (f64, f64),
    label: String,
}

#[derive(Template)]
#[template(path = "book/code.html")]
struct Pseudocode<'a> {
    /// The indentation and the text of each line.
    lines: Vec<(&'a str, &'a str)>,
}

impl Essay {
    /// Converts the Markdown of a lab's chapter. Errors name `file` and the line.
    pub(crate) fn parse(file: &str, markdown: &str, lab: &str, lang: Lang) -> Result<Self> {
        let options = Options::ENABLE_TABLES
            | Options::ENABLE_HEADING_ATTRIBUTES
            | Options::ENABLE_SMART_PUNCTUATION
            | Options::ENABLE_YAML_STYLE_METADATA_BLOCKS;
        let mut events = Parser::new_ext(markdown, options).into_offset_iter();
        let mut converter = Converter { lab, lang, ..Converter::default() };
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
    front_matter: String,
    /// Each section, with the events that become its HTML.
    sections: Vec<(Section, Vec<Event<'a>>)>,
    figure_count: usize,
    stills: BTreeMap<String, String>,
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
                event = Event::Html(if is_embed { self.figure(&text)? } else { pseudocode(&text)? }.into());
            }
            Event::Start(Tag::Link { dest_url, .. }) => *dest_url = link_url(dest_url, self.lang)?.into(),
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

    /// Draws a block's stills, and returns its HTML.
    fn figure(&mut self, block: &str) -> Result<String> {
        self.figure_count += 1;
        let (number, lang, mut stills) = (self.figure_count, self.lang, Vec::new());
        let scenes = faultscope_markdown::stills(block, lang, STILL_SIZES).map_err(Error::msg)?;
        for (class, mut scene) in paths::STILL_WIDTHS.into_iter().zip(scenes) {
            scene.marks_mut().for_each(shorten);
            let options =
                SvgOptions { use_css_variables: true, language: lang.tag(), ..SvgOptions::default() };
            let (markup, path) =
                (svg(&scene, Theme::default(), &options), paths::still(self.lab, number, class));
            self.stills.insert(path.clone(), with_variables(&markup, DarkWhen::Preferred, None));
            let label = strings::FIGURE_LABEL.fill(lang, &[("content", &scene.label)]);
            stills.push(Still { class, path, size: (scene.width.round(), scene.height.round()), label });
        }
        let is_for_embed = |line: &&str| !line.starts_with("check ") && !line.starts_with("caption ");
        let figure = Figure {
            number,
            lang,
            name: strings::FIGURE_NAME.fill(lang, &[("number", &number.to_string())]),
            root: paths::root_from(&paths::chapter(self.lab, lang.code())),
            source: block.split_inclusive('\n').filter(is_for_embed).collect(),
            caption: block.lines().find_map(|line| line.strip_prefix("caption ")),
            stills,
        };
        Ok(figure.render()?)
    }

    fn finish(self) -> Result<Essay> {
        let description = self.front_matter.trim().strip_prefix("description: ");
        let description = description.context("a chapter starts with `---`, `description: …` and `---`")?;
        let mut sections = self.sections.into_iter().map(|(section, events)| {
            let mut markup = String::new();
            html::push_html(&mut markup, events.into_iter());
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
            stills: self.stills,
        })
    }
}

/// Consumes the events up to and including `end`, and returns their text.
fn text_until<'a>(end: TagEnd, events: impl Iterator<Item = Event<'a>>) -> String {
    let text = |event: Event<'_>| match event {
        Event::Text(text) | Event::Code(text) => Some(text.into_string()),
        _ => None,
    };
    events.take_while(|event| *event != Event::End(end)).filter_map(text).collect()
}

fn pseudocode(text: &str) -> Result<String> {
    let lines = text.lines().map(|line| line.split_at(line.len() - line.trim_start().len())).collect();
    Ok(Pseudocode { lines }.render()?)
}

/// Returns the URL that a link of the Markdown file has in the site.
fn link_url(link: &str, lang: Lang) -> Result<String> {
    if link.starts_with("https://") || link.starts_with('#') {
        return Ok(link.to_owned());
    }
    let file = format!("/chapter.{}.md", lang.code());
    let (lab, fragment) = (link.strip_prefix("../").and_then(|rest| rest.split_once(&file)))
        .with_context(|| format!("cannot link to “{link}”; expected https://…, #id or ../LAB{file}"))?;
    Ok(format!("{lab}.html{fragment}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Parses a chapter whose `body` starts in line 5.
    fn parse(body: &str) -> Result<Essay> {
        Essay::parse("a.md", &format!("---\ndescription: D\n---\n# T\n{body}"), "a", Lang::En)
    }

    #[test]
    fn block_becomes_an_embed_with_described_stills() {
        let essay =
            parse("```faultscope\nlab raft\ncontrol crash-leader\ncaption C\ncheck shows n1\n```").unwrap();
        assert_eq!(Vec::from_iter(essay.stills.keys()), ["a/1.narrow.svg", "a/1.wide.svg"]);
        for part in ["source=\"lab raft\ncontrol crash-leader\n\"", "<figcaption>C<", "n3, ", "Leader"] {
            assert!(essay.opening.html.contains(part), "{part}: {}", essay.opening.html);
        }
    }

    #[test]
    fn links_and_tables_suit_the_site() {
        let essay = parse("## H {#h}\n[b](../b/chapter.en.md#c)\n\n| A |\n|--:|\n| 1 |").unwrap();
        let Section { id, html, .. } = &essay.sections[0];
        assert!(id == "h" && html.contains("\"b.html#c\"") && html.contains("<td>1"), "{html}");
    }

    #[test]
    fn mistake_is_reported_with_its_line() {
        for body in ["## H", "# T", "a <b>", "[b](../b/chapter.zh.md)", "```faultscope\nlab unknown\n```"] {
            assert_eq!(parse(body).err().unwrap().to_string(), "a.md:5", "{body}");
        }
    }
}
