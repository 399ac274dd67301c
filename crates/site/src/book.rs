//! Generates a chapter for each lab and language: the lab's [`Essay`], followed by its lessons and practice.

use anyhow::Result;
use askama::Template;
use faultscope_lab::i18n::Lang;
use faultscope_site_shared::paths;
use fs_err as fs;
use rayon::prelude::*;

use crate::cache::Cache;
use crate::course;
use crate::essay::{Essay, code_block};
use crate::header::Header;
use crate::illustration::{Illustration, SourceFile, illustrate};
use crate::labs::{SiteLab, SiteLesson};
use crate::metadata::{Metadata, Page};
use crate::strings;
use crate::text::Link;

/// A chapter in one language.
#[derive(Template)]
#[template(path = "book/page.html")]
struct ChapterPage<'a> {
    lab: &'a SiteLab,
    /// The lab of the next chapter.
    next: Option<&'a SiteLab>,
    essay: &'a Essay,
    lang: Lang,
    header: String,
    /// The URL of the site's directory, relative to the page.
    root: String,
    head_tags: String,
    style: String,
    script: String,
}

/// A Rust file to which a chapter links. A host may offer a `.rs` file only as a download, so it becomes a page.
#[derive(Template)]
#[template(path = "book/source.html")]
struct SourcePage<'a> {
    file: &'a str,
    /// The URL of the site's directory, relative to the page.
    root: String,
    code: String,
    style: String,
    script: String,
}

/// Returns the pages, their stills and the sources to which they link, each with its path in the site.
pub(crate) fn render(labs: &[&SiteLab], metadata: &Metadata, cache: &Cache) -> Result<Vec<(String, String)>> {
    let topics = &course::chapters(labs)?;
    let files = topics.par_iter().map(|lab| render_lab(lab, topics, metadata, cache));
    Ok(files.collect::<Result<Vec<_>>>()?.into_iter().flatten().collect())
}

fn render_lab(
    lab: &SiteLab,
    topics: &[&SiteLab],
    metadata: &Metadata,
    cache: &Cache,
) -> Result<Vec<(String, String)>> {
    let read = |name: &str| {
        let path = format!("labs/{}/{name}", lab.id);
        fs::read_to_string(&path).map(|text| SourceFile { path, text })
    };
    let chapters = [read("chapter.en.md")?, read("chapter.zh.md")?];
    // The text is not cached, since it quotes the glossaries of other labs.
    let draw =
        || Ok(serde_json::to_string(&illustrate(lab.id, &chapters, &read(paths::CHAPTER_CHECKS_FILE)?)?)?);
    let illustrations: [Vec<Illustration>; 2] =
        serde_json::from_str(&cache.get("chapters", lab.id, lab.id, draw)?)?;
    let mut files = Vec::new();
    for ((chapter, lang), illustrations) in chapters.iter().zip(Lang::ALL).zip(illustrations) {
        let essay = Essay::parse(chapter, lab.id, lang, &illustrations, topics)?;
        let path = paths::chapter(lab.id, lang.code());
        let (folder, _) = path.rsplit_once('/').unwrap_or_default();
        let stills = illustrations.into_iter().flat_map(|it| it.results).flat_map(|it| it.stills);
        files.extend(stills.map(|still| (format!("{folder}/{}", still.path), still.svg)));
        files.push((path, render_chapter(lab, topics, &essay, lang, metadata)?));
        for file in &essay.sources {
            files.push((paths::source_page(file), render_source(file)?));
        }
    }
    Ok(files)
}

fn read_style() -> Result<String> {
    Ok(fs::read_to_string("static/css/tokens.css")? + &fs::read_to_string("static/css/book.css")?)
}

fn render_source(file: &str) -> Result<String> {
    let page = SourcePage {
        file,
        root: paths::root_from(&paths::source_page(file)),
        code: code_block(&fs::read_to_string(file)?)?,
        style: read_style()?,
        script: fs::read_to_string("static/js/book.js")?,
    };
    Ok(page.render()?)
}

fn render_chapter(
    lab: &SiteLab,
    topics: &[&SiteLab],
    essay: &Essay,
    lang: Lang,
    metadata: &Metadata,
) -> Result<String> {
    let other_lang = if lang == Lang::En { Lang::Zh } else { Lang::En };
    let path = paths::chapter(lab.id, lang.code());
    let head_tags = metadata.head_tags(&Page {
        path: &path,
        lang,
        title: &essay.opening.title,
        description: &essay.description,
        lab: Some(lab.id),
        translation: Some(&paths::chapter(lab.id, other_lang.code())),
    })?;
    let page = ChapterPage {
        lab,
        next: topics.iter().copied().skip_while(|topic| topic.id != lab.id).nth(1),
        essay,
        lang,
        header: Header { topics, root: &paths::root_from(&path), chapter: Some((lab, lang)) }.render()?,
        root: paths::root_from(&path),
        head_tags,
        style: read_style()? + &essay.style + &fs::read_to_string("static/css/header.css")?,
        script: fs::read_to_string("static/js/book.js")?
            + &fs::read_to_string("static/js/header.js")?
            + &fs::read_to_string("static/js/figure-address.js")?,
    };
    Ok(page.render()?)
}

impl ChapterPage<'_> {
    fn core_lessons(&self) -> impl Iterator<Item = &SiteLesson> {
        self.lab.lessons.iter().filter(|lesson| lesson.is_core)
    }

    fn further_lessons(&self) -> Vec<&SiteLesson> {
        self.lab.lessons.iter().filter(|lesson| !lesson.is_core).collect()
    }

    /// Returns whether a heading has this anchor. If not, a lesson's entry in the closing list has it.
    fn has_heading(&self, id: &str) -> bool {
        self.essay.sections.iter().any(|section| section.id == id)
    }

    /// Returns a link's URL, relative to the page.
    fn url(&self, Link { url, .. }: Link) -> String {
        url.replacen("./", &self.root, 1)
    }
}
