//! Generates a chapter for each lab and language, around the lessons that `faultscope chapter` writes.
//!
//! A chapter holds its style sheet, its script and its first figure, so it is readable after one request.

use std::path::Path;

use anyhow::{Context, Result};
use faultscope_i18n::parse;
use faultscope_npm::minify;
use fs_err as fs;

use super::course::{self, Chapter};
use super::csp::{Deployment, with_policy};
use super::metadata::{Metadata, Page};
use super::text::{Labels, escape_html};
use super::{BuildMode, offline};
use crate::content::GeneratedContent;
use crate::content::chapters::ChapterContent;
use crate::i18n_fields::bilingual;
use crate::lab_selection::LABS_DIR;
use crate::labs::{Lab, Language, Lesson};
use crate::workspace;

const LOGO: &str = "<svg class=\"logo\" viewBox=\"0 0 24 24\" aria-hidden=\"true\"><circle cx=\"12\" cy=\"12\" r=\"9.5\"/>\
    <path d=\"M12 2.5v7l-3 3 5 2.5-2 2.5v4\"/></svg>";

pub(super) fn write(
    site: &Path,
    generated: &GeneratedContent,
    mode: BuildMode,
    metadata: &Metadata,
) -> Result<()> {
    let (chapters, labels) = (course::chapters(&generated.labs)?, Labels::load()?);
    for (index, chapter) in chapters.iter().enumerate() {
        for language in Language::ALL {
            let path = chapter.lab.chapter_path(language);
            let content = generated.chapters.get(&path).with_context(|| format!("{path} has no content"))?;
            let root = "../".repeat(path.matches('/').count());
            let next = chapters.get(index + 1).map(|next| next.lab);
            let page = ChapterPage { chapter, next, content, language, root, labels: &labels };
            let (page, path) = (page.render(mode, metadata)?, site.join(path));
            fs::create_dir_all(path.with_extension(""))?;
            for (name, svg) in &content.figures {
                fs::write(path.with_file_name(name), svg)?;
            }
            fs::write(path, with_policy(&page, Deployment::Chapter))?;
        }
    }
    Ok(())
}

/// A chapter in one language.
struct ChapterPage<'a> {
    chapter: &'a Chapter<'a>,
    /// The lab of the next chapter.
    next: Option<&'a Lab>,
    content: &'a ChapterContent,
    language: Language,
    /// The URL of the site's directory, relative to the page.
    root: String,
    labels: &'a Labels,
}

impl<'a> ChapterPage<'a> {
    fn render(&self, mode: BuildMode, metadata: &Metadata) -> Result<String> {
        let read_static = |name: &str| fs::read_to_string(workspace::root().join("static").join(name));
        let (lab, language, root) = (self.chapter.lab, self.language, &self.root);
        let head_tags = metadata.head_tags(&Page {
            path: &lab.chapter_path(language),
            language,
            title: &self.labels.text("chapter-title", language)?.replace("{title}", lab.title.get(language)),
            description: &self.opening("description")?,
            lab: Some(&lab.id),
            translation: Some(&lab.chapter_path(language.other())),
        });
        let style =
            [read_static("css/tokens.css")?, self.content.style.clone(), read_static("css/chapter.css")?];
        let worker = match mode {
            BuildMode::Release => format!(" data-service-worker=\"{root}{}\"", offline::FILE_NAME),
            BuildMode::Development => String::new(),
        };
        Ok(format!(
            "<!doctype html>\n<html lang=\"{}\" data-lab=\"{}\" data-root=\"{root}\"{worker}>\n<head>\n\
             <meta charset=\"utf-8\">\n<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n\
             <meta name=\"color-scheme\" content=\"light dark\">\n{head_tags}\
             <link rel=\"icon\" href=\"{root}icon.svg\" type=\"image/svg+xml\">\n\
             <style>{}</style>\n<script>{}</script>\n</head>\n<body>\n{}<main>\n{}{}</main>\n{}</body>\n</html>\n",
            language.tag(),
            lab.id,
            minify::style_sheet(&style.concat())?,
            minify::script(&read_static("js/chapter.js")?)?,
            self.render_header()?,
            self.render_lessons()?,
            self.render_ending()?,
            self.render_controls()?,
        ))
    }

    /// Returns a text of the lab's `chapter.i18n`.
    fn opening(&self, keyword: &str) -> Result<String> {
        let name = format!("{LABS_DIR}/{}/chapter.i18n", self.chapter.lab.id);
        let source = fs::read_to_string(workspace::root().join(&name))?;
        let entries = parse(&source).with_context(|| name.clone())?;
        let entry = entries.iter().find(|entry| entry.keyword == keyword);
        let entry = entry.with_context(|| format!("{name} lacks `{keyword}`"))?;
        Ok(bilingual(entry).context(name)?.get(self.language).to_owned())
    }

    fn label(&self, id: &str) -> Result<String> {
        self.labels.text(id, self.language).map(escape_html)
    }

    /// Returns a list of links to the core lessons in this page, or to the others in the lab.
    fn list_lessons(&self, is_core: bool) -> String {
        let lab = self.chapter.lab;
        let item = |lesson: &Lesson| {
            let in_lab = || lab.lesson_url(&lesson.id).replacen("./", &self.root, 1);
            let url = if is_core { format!("#{}", lesson.id) } else { in_lab() };
            format!("<li><a href=\"{url}\">{}</a></li>\n", escape_html(lesson.title.get(self.language)))
        };
        lab.lessons.iter().filter(|lesson| lesson.is_core == is_core).map(item).collect()
    }

    /// Returns links to the core lessons, each named by the part of its title before a colon if that is unique.
    fn list_tabs(&self) -> String {
        let lessons = self.chapter.lab.lessons.iter().filter(|lesson| lesson.is_core);
        let split = |lesson: &'a Lesson| {
            let title = lesson.title.get(self.language);
            title.split_once([':', '：']).unwrap_or((title, title))
        };
        let item = |lesson: &'a Lesson| {
            let (topic, detail) = split(lesson);
            let is_unique = lessons.clone().filter(|other| split(other).0 == topic).count() == 1;
            let name = escape_html(if is_unique { topic } else { detail.trim() });
            format!("<li><a href=\"#{}\">{name}</a></li>\n", lesson.id)
        };
        lessons.clone().map(item).collect()
    }

    fn render_header(&self) -> Result<String> {
        let (lab, other, root) = (self.chapter.lab, self.language.other(), &self.root);
        Ok(format!(
            "<header class=\"top-bar\"><a class=\"brand\" href=\"{root}\" aria-label=\"Faultscope\">{LOGO}\
             <span>Faultscope</span></a>\n<nav aria-label=\"{}\"><ul>\n{}</ul></nav>\n\
             <a class=\"button language\" href=\"{root}{}\" lang=\"{tag}\" hreflang=\"{tag}\">{}</a>\
             <button type=\"button\" class=\"button print\">{}</button>\
             <a class=\"button primary\" href=\"{root}#{}\">{}</a></header>\n",
            self.label("lessons")?,
            self.list_tabs(),
            lab.chapter_path(other),
            self.label("other-language")?,
            self.label("print")?,
            lab.id,
            self.label("chapter-open-lab")?,
            tag = other.tag(),
        ))
    }

    fn render_lessons(&self) -> Result<String> {
        let Chapter { lab, unit_number, unit_id, .. } = self.chapter;
        let mut html = format!(
            "<p class=\"label\"><a href=\"{}{}#{unit_id}\">{}</a></p>\n<h1>{}</h1>\n<p class=\"problem\">{}</p>\n\
             <ol class=\"contents\">\n{}</ol>\n",
            self.root,
            course::FILE_NAME,
            self.label("chapter-unit")?.replace("{number}", &unit_number.to_string()),
            escape_html(lab.title.get(self.language)),
            escape_html(&self.opening("problem")?),
            self.list_lessons(true),
        );
        for lesson in &self.content.lessons {
            let (id, title, steps) = (&lesson.id, self.lesson_title(&lesson.id)?, &lesson.steps);
            html += &format!("<section class=\"lesson\" id=\"{id}\">\n<h2>{title}</h2>\n{steps}</section>\n");
        }
        Ok(html)
    }

    fn lesson_title(&self, id: &str) -> Result<String> {
        let lesson = self.chapter.lab.lesson(id).with_context(|| format!("unknown lesson “{id}”"))?;
        Ok(escape_html(lesson.title.get(self.language)))
    }

    /// Renders the optional lessons, the sources, the way on and, for print, the answers.
    fn render_ending(&self) -> Result<String> {
        let claims = self.content.claims.iter().map(|claim| (claim.statement.as_str(), &claim.source));
        let source = |(statement, citation): (&str, &String)| {
            format!(
                "<li>{} <cite lang=\"en\">{}</cite></li>\n",
                escape_html(statement),
                escape_html(citation)
            )
        };
        let sources: String =
            self.chapter.reading.iter().map(|work| ("", work)).chain(claims).map(source).collect();
        let mut html = String::from("<div class=\"ending\">\n");
        for (label, items) in [("chapter-further", self.list_lessons(false)), ("chapter-sources", sources)] {
            if !items.is_empty() {
                html += &format!("<h2>{}</h2>\n<ul>\n{items}</ul>\n", self.label(label)?);
            }
        }
        let contents = self.label("contents")?;
        html += &format!("<p class=\"onward\"><a href=\"{}{}\">{contents}</a>", self.root, course::FILE_NAME);
        if let Some(next) = self.next {
            let title = escape_html(next.title.get(self.language));
            let label = self.label("chapter-next")?.replace("{title}", &title);
            html +=
                &format!("<a class=\"button primary\" rel=\"next\" href=\"{}.html\">{label}</a>", next.id);
        }
        html += &format!(
            "</p>\n</div>\n<section class=\"answers\">\n<h2>{}</h2>\n",
            self.label("chapter-answers")?
        );
        for lesson in self.content.lessons.iter().filter(|lesson| !lesson.answers.is_empty()) {
            html += &format!("<h3>{}</h3>\n{}", self.lesson_title(&lesson.id)?, lesson.answers);
        }
        Ok(html + "</section>\n")
    }

    /// Renders what `static/js/chapter.js` adds to each figure that plays.
    fn render_controls(&self) -> Result<String> {
        let mut texts = String::new();
        for id in ["play", "pause", "replay", "loading", "failed"] {
            texts += &format!(" data-{id}=\"{}\"", self.label(&format!("chapter-{id}"))?);
        }
        Ok(format!(
            "<template{texts}><button type=\"button\" class=\"button play\"></button>\
             <input type=\"range\" value=\"100\" aria-label=\"{}\"></template>\n",
            self.label("chapter-position")?
        ))
    }
}
