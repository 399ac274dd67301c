//! Renders the sections of the teachers' page that map a textbook's chapters to lessons and skills.

use anyhow::{Context, Result, ensure};
use askama::Template;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedText;
use faultscope_site_shared::Bilingual;
use faultscope_site_shared::fields::{bilingual, fields};

use crate::labs::{self, SiteLab};
use crate::strings;
use crate::text::{Link, Localized};

/// The books and their chapters, relative to the workspace root.
pub(crate) const SOURCE: &str = "static/content/textbooks.i18n";

#[derive(Template)]
#[template(path = "textbook.html")]
struct Textbook<'a> {
    chapters: Vec<Chapter<'a>>,
}

struct Chapter<'a> {
    title: &'a str,
    /// The title of each lab that covers the chapter, with the lessons that do.
    lessons: Vec<(LocalizedText, Vec<Link>)>,
    skills: Vec<Link>,
    /// The chapter's subjects that no lesson covers.
    omitted: Vec<Bilingual>,
}

/// Renders the chapters of a `book` entry.
///
/// # Errors
/// Returns an error with the line number if a keyword, lab or lesson is unknown.
pub(crate) fn render_book(book: &Entry<'_>, labs: &[&SiteLab]) -> Result<String> {
    check_keywords(std::slice::from_ref(book), &["book"])?;
    check_keywords(&book.children, &["title", "lead", "chapter"])?;
    let chapters = fields(book, "chapter")
        .filter(|chapter| !is_only_in_omitted_labs(chapter))
        .map(|chapter| read_chapter(chapter, labs));
    Ok(Textbook { chapters: chapters.collect::<Result<_>>()? }.render()?)
}

/// Returns whether only omitted labs cover a chapter. The page would wrongly call it not covered.
fn is_only_in_omitted_labs(chapter: &Entry<'_>) -> bool {
    let mut lists = fields(chapter, "lessons").peekable();
    lists.peek().is_some() && lists.all(|list| list.text().split(' ').next().is_some_and(labs::is_omitted))
}

/// Rejects a misspelt keyword, which would otherwise change what the page claims to cover.
fn check_keywords(entries: &[Entry<'_>], known: &[&str]) -> Result<()> {
    for Entry { line, keyword, .. } in entries {
        ensure!(
            known.contains(keyword),
            "line {line}: unknown keyword “{keyword}”; expected {}",
            known.join(", ")
        );
    }
    Ok(())
}

fn read_chapter<'a>(chapter: &Entry<'a>, labs: &[&SiteLab]) -> Result<Chapter<'a>> {
    check_keywords(&chapter.children, &["lessons", "omits"])?;
    let (mut lessons, mut skills) = (Vec::new(), Vec::new());
    for entry in fields(chapter, "lessons") {
        let (text, line) = (entry.text(), entry.line);
        let (lab_id, ids) =
            text.split_once(' ').with_context(|| format!("line {line}: expected `lessons LAB ID…`"))?;
        if labs::is_omitted(lab_id) {
            continue;
        }
        let lab = labs::find(labs, lab_id).with_context(|| format!("line {line}: unknown lab “{lab_id}”"))?;
        let mut links = Vec::new();
        for id in ids.split_ascii_whitespace() {
            let lesson =
                lab.lesson(id).with_context(|| format!("line {line}: unknown lesson “{lab_id}/{id}”"))?;
            links.push(lab.lesson_link(lesson));
            let taught = lab.skills.iter().filter(|skill| lab.lesson(skill.lesson) == Some(lesson));
            skills.extend(taught.map(|skill| lab.skill_link(skill)));
        }
        lessons.push((lab.title, links));
    }
    let omitted = fields(chapter, "omits").map(bilingual).collect::<Result<_>>()?;
    Ok(Chapter { title: chapter.rest, lessons, skills, omitted })
}

#[cfg(test)]
mod tests {
    use faultscope_i18n::parse;

    use super::*;
    use crate::labs::test_lab;

    fn render(lines: &str) -> Result<String> {
        let source = format!("chapter 1 A\n{lines}");
        Ok(Textbook { chapters: vec![read_chapter(&parse(&source)?[0], &[&test_lab()])?] }.render()?)
    }

    #[test]
    fn chapter_links_the_skills_of_its_lessons_and_names_its_gaps() {
        for (lines, expected) in [
            ("", [false, false, true]),
            ("  lessons a one\n", [true, false, false]),
            ("  lessons a two\n  omits\n    en: B\n    zh: 乙\n", [true, true, true]),
        ] {
            let html = render(lines).unwrap();
            assert_eq!(
                ["?lesson=", "#practice:a/s", "Not covered"].map(|part| html.contains(part)),
                expected,
                "{html}"
            );
        }
    }

    #[test]
    fn unknown_names_are_rejected() {
        for (lines, error) in [
            ("  lessons b one\n", "line 2: unknown lab “b”"),
            ("  lessons a three\n", "line 2: unknown lesson “a/three”"),
            ("  skills a s\n", "line 2: unknown keyword “skills”; expected lessons, omits"),
        ] {
            assert_eq!(render(lines).unwrap_err().to_string(), error);
        }
    }
}
