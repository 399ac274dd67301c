//! Generates a chapter for each lab and language: the lab's [`Essay`], followed by its lessons and practice.

use anyhow::Result;
use askama::Template;
use faultscope_lab::i18n::Lang;
use faultscope_site_shared::paths;
use fs_err as fs;
use rayon::prelude::*;

use crate::cache::Cache;
use crate::course;
use crate::essay::Essay;
use crate::header::Header;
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

/// Returns the pages and their stills, each with its path in the site.
pub(crate) fn render(labs: &[&SiteLab], metadata: &Metadata, cache: &Cache) -> Result<Vec<(String, String)>> {
    let topics = &course::chapters(labs)?;
    let files = topics.par_iter().enumerate().flat_map(|(index, lab)| {
        let next = topics.get(index + 1).copied();
        Lang::ALL.into_par_iter().map(move |lang| render_chapter(lab, topics, next, lang, metadata, cache))
    });
    Ok(files.collect::<Result<Vec<_>>>()?.into_iter().flatten().collect())
}

fn render_chapter(
    lab: &SiteLab,
    topics: &[&SiteLab],
    next: Option<&SiteLab>,
    lang: Lang,
    metadata: &Metadata,
    cache: &Cache,
) -> Result<Vec<(String, String)>> {
    let other_lang = if lang == Lang::En { Lang::Zh } else { Lang::En };
    let path = paths::chapter(lab.id, lang.code());
    let write = || {
        let file = format!("labs/{}/chapter.{}.md", lab.id, lang.code());
        Ok(serde_json::to_string(&Essay::parse(&file, &fs::read_to_string(&file)?, lab.id, lang)?)?)
    };
    let json = cache.get("chapters", &format!("{}-{}", lab.id, lang.code()), lab.id, write)?;
    let essay: Essay = serde_json::from_str(&json)?;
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
        next,
        essay: &essay,
        lang,
        header: Header { topics, root: &paths::root_from(&path), chapter: Some((lab, lang)) }.render()?,
        root: paths::root_from(&path),
        head_tags,
        style: fs::read_to_string("static/css/tokens.css")?
            + &fs::read_to_string("static/css/book.css")?
            + &fs::read_to_string("static/css/header.css")?,
        script: fs::read_to_string("static/js/book.js")? + &fs::read_to_string("static/js/header.js")?,
    };
    let mut files = vec![(path.clone(), page.render()?)];
    let (folder, _) = path.rsplit_once('/').unwrap_or_default();
    files.extend(essay.stills.into_iter().map(|(name, svg)| (format!("{folder}/{name}"), svg)));
    Ok(files)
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
