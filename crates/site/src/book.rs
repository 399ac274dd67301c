//! Generates a chapter for each lab and language, around the lessons that [`chapter`] writes.
//!
//! A chapter holds its style sheet, its script and its first figure, so it is readable after one request.

use anyhow::{Context, Result};
use askama::Template;
use faultscope_i18n::parse;
use faultscope_lab::i18n::Lang;
use faultscope_site_shared::fields::bilingual;
use faultscope_site_shared::paths;
use fs_err as fs;
use rayon::prelude::*;

use crate::cache::Cache;
use crate::chapter::{self, ChapterContent};
use crate::course::{self, Chapter};
use crate::labs::{SiteLab, SiteLesson};
use crate::metadata::{Metadata, Page};
use crate::strings;

/// A chapter in one language.
#[derive(Template)]
#[template(path = "chapter.html")]
struct ChapterPage<'a> {
    lab: &'a SiteLab,
    chapter: &'a Chapter<'a>,
    /// The lab of the next chapter.
    next: Option<&'a SiteLab>,
    content: &'a ChapterContent,
    lang: Lang,
    other_lang: Lang,
    /// The URL of the site's directory, relative to the page.
    root: String,
    head_tags: String,
    style: String,
    script: String,
    /// The paragraph below the title.
    problem: String,
}

/// Returns the pages and their figures, each with its path in the site.
pub(crate) fn render(labs: &[&SiteLab], metadata: &Metadata, cache: &Cache) -> Result<Vec<(String, String)>> {
    let chapters = course::chapters(labs)?;
    let files = chapters.par_iter().enumerate().flat_map(|(index, chapter)| {
        let next = chapters.get(index + 1).map(|next| next.lab);
        Lang::ALL.into_par_iter().map(move |lang| render_chapter(chapter, next, lang, metadata, cache))
    });
    Ok(files.collect::<Result<Vec<_>>>()?.into_iter().flatten().collect())
}

fn render_chapter(
    chapter: &Chapter<'_>,
    next: Option<&SiteLab>,
    lang: Lang,
    metadata: &Metadata,
    cache: &Cache,
) -> Result<Vec<(String, String)>> {
    let (lab, other_lang) = (chapter.lab, if lang == Lang::En { Lang::Zh } else { Lang::En });
    let path = paths::chapter(lab.id, lang.code());
    let write = || Ok(serde_json::to_string(&chapter::write(lab.definition, lang)?)?);
    let json = cache.get("chapters", &format!("{}-{}", lab.id, lang.code()), lab.id, write)?;
    let content: ChapterContent = serde_json::from_str(&json)?;
    let head_tags = metadata.head_tags(&Page {
        path: &path,
        lang,
        title: &strings::CHAPTER_TITLE.fill(lang, &[("title", lab.title.get(lang))]),
        description: &read_opening(lab, "description", lang)?,
        lab: Some(lab.id),
        translation: Some(&paths::chapter(lab.id, other_lang.code())),
    })?;
    let (tokens, own_style) =
        (fs::read_to_string("static/css/tokens.css")?, fs::read_to_string("static/css/chapter.css")?);
    let page = ChapterPage {
        lab,
        chapter,
        next,
        content: &content,
        lang,
        other_lang,
        root: paths::root_from(&path),
        head_tags,
        style: tokens + &content.style + &own_style,
        script: fs::read_to_string("static/js/chapter.js")?,
        problem: read_opening(lab, "problem", lang)?,
    };
    let mut files = vec![(path.clone(), page.render()?)];
    let (folder, _) = path.rsplit_once('/').unwrap_or_default();
    files.extend(content.figures.into_iter().map(|(name, svg)| (format!("{folder}/{name}"), svg)));
    Ok(files)
}

/// Returns a text of the lab's `chapter.i18n`.
fn read_opening(lab: &SiteLab, keyword: &str, lang: Lang) -> Result<String> {
    let name = format!("labs/{}/lessons/chapter.i18n", lab.id);
    let source = fs::read_to_string(&name)?;
    let entries = parse(&source).with_context(|| name.clone())?;
    let entry = entries.iter().find(|entry| entry.keyword == keyword);
    let entry = entry.with_context(|| format!("{name} lacks `{keyword}`"))?;
    let text = bilingual(entry).context(name)?;
    Ok(if lang == Lang::En { text.en } else { text.zh })
}

impl ChapterPage<'_> {
    fn core_lessons(&self) -> impl Iterator<Item = &SiteLesson> {
        self.lab.lessons.iter().filter(|lesson| lesson.is_core)
    }

    fn further_lessons(&self) -> Vec<&SiteLesson> {
        self.lab.lessons.iter().filter(|lesson| !lesson.is_core).collect()
    }

    /// Names a core lesson by the part of its title before a colon if that is unique, and otherwise by the rest.
    fn tab_name(&self, lesson: &SiteLesson) -> &'static str {
        let split = |lesson: &SiteLesson| {
            let title = lesson.title.get(self.lang);
            title.split_once([':', '：']).unwrap_or((title, title))
        };
        let (topic, detail) = split(lesson);
        let is_unique = self.core_lessons().filter(|other| split(other).0 == topic).count() == 1;
        if is_unique { topic } else { detail.trim() }
    }
}
