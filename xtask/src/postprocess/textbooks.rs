//! Renders the sections of the course page that map a textbook's chapters to lessons and skills.

use anyhow::{Context, Result, ensure};
use faultscope_i18n::Entry;

use super::text::{Labels, escape_html, render_bilingual, render_entry};
use crate::i18n_fields::fields;
use crate::labs::{Bilingual, Lab, Skill};

/// The books and their chapters, relative to the workspace root.
pub(super) const SOURCE: &str = "static/content/textbooks.i18n";

/// Renders the chapters of a `book` entry.
///
/// # Errors
/// Returns an error with the line number if a keyword, lab or lesson is unknown.
pub(super) fn render_book(book: &Entry<'_>, labs: &[Lab], labels: &Labels) -> Result<String> {
    check_keywords(std::slice::from_ref(book), &["book"])?;
    check_keywords(&book.children, &["title", "lead", "chapter"])?;
    let chapters = fields(book, "chapter").map(|chapter| render_chapter(chapter, labs, labels));
    Ok(format!("<dl class=\"textbook\">\n{}</dl>\n", chapters.collect::<Result<String>>()?))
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

fn render_chapter(chapter: &Entry<'_>, labs: &[Lab], labels: &Labels) -> Result<String> {
    check_keywords(&chapter.children, &["lessons", "omits"])?;
    let (mut rows, mut skills) = (String::new(), Vec::new());
    for entry in fields(chapter, "lessons") {
        let (text, line) = (entry.text(), entry.line);
        let (lab_id, ids) =
            text.split_once(' ').with_context(|| format!("line {line}: expected `lessons LAB ID…`"))?;
        let lab = labs.iter().find(|lab| lab.id == lab_id);
        let lab = lab.with_context(|| format!("line {line}: unknown lab “{lab_id}”"))?;
        let mut links = Vec::new();
        for id in ids.split_ascii_whitespace() {
            let lesson =
                lab.lesson(id).with_context(|| format!("line {line}: unknown lesson “{lab_id}/{id}”"))?;
            links.push(render_link(&lab.lesson_url(&lesson.id), &lesson.title));
            let taught = lab.skills.iter().filter(|skill| lab.lesson(&skill.lesson) == Some(lesson));
            skills.extend(taught.map(|skill| render_skill_link(lab, skill)));
        }
        rows += &render_row(&render_bilingual(&lab.title), &links.join(" · "));
    }
    if !skills.is_empty() {
        rows += &render_row(labels.get("practice")?, &skills.join(" · "));
    }
    let omitted = fields(chapter, "omits").map(render_entry).collect::<Result<String>>()?;
    if rows.is_empty() || !omitted.is_empty() {
        rows += &render_row(labels.get("not-covered")?, &omitted);
    }
    Ok(format!("<div><dt lang=\"en\">{}</dt>\n<dd>{rows}</dd></div>\n", escape_html(chapter.rest)))
}

fn render_row(label: &str, html: &str) -> String {
    format!("<div><b>{label}</b> {html}</div>\n")
}

/// Renders a link that opens a skill in the *Practice* view.
pub(super) fn render_skill_link(lab: &Lab, skill: &Skill) -> String {
    render_link(&format!("./#practice:{}/{}", lab.id, skill.id), &skill.title)
}

fn render_link(url: &str, title: &Bilingual) -> String {
    format!("<a href=\"{url}\">{}</a>", render_bilingual(title))
}

#[cfg(test)]
mod tests {
    use faultscope_i18n::parse;

    use super::*;
    use crate::labs::test_lab;

    fn render(lines: &str) -> Result<String> {
        render_chapter(&parse(&format!("chapter 1 A\n{lines}"))?[0], &[test_lab()], &Labels::load()?)
    }

    #[test]
    fn chapter_links_the_skills_of_its_lessons_and_names_its_gaps() {
        for (lines, expected) in [
            ("", [false, false, true]),
            ("  lessons a one\n", [true, false, false]),
            ("  lessons a old\n  omits\n    en: B\n    zh: 乙\n", [true, true, true]),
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
