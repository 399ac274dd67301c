//! Generates the course page: a printable, ordered list of lessons with a glossary. It is built from
//! [`SOURCE`] and the output of `faultscope labs --json`, and does not load the app.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use faultscope_i18n::{Entry, parse};
use fs_err as fs;

use super::static_page;
use super::text::{Labels, field, render_bilingual, render_heading};
use crate::labs::{Lab, Term};
use crate::workspace;

pub(super) const FILE_NAME: &str = "course.html";
/// The course outline, relative to the workspace root.
const SOURCE: &str = "static/course.i18n";

pub(super) fn write(site: &Path, labs: &[Lab]) -> Result<()> {
    let source = fs::read_to_string(workspace::root().join(SOURCE))?;
    static_page::write(site, FILE_NAME, &render_body(&source, labs).context(SOURCE)?)
}

fn render_body(source: &str, labs: &[Lab]) -> Result<String> {
    let (mut head, mut sections, mut seen) = (String::new(), String::new(), BTreeSet::new());
    for entry in &parse(source)? {
        match entry.keyword {
            "course" => head = render_heading(entry, "h1")?,
            "part" => sections += &render_section(entry, labs, &mut seen)?,
            keyword => bail!("line {}: unknown keyword “{keyword}”; expected course or part", entry.line),
        }
    }
    Ok(format!(
        "{head}<p class=\"bar\"><small class=\"count\"></small></p>\n{sections}\
         <section id=\"terms\">\n<h2>{}</h2>\n<dl>\n{}</dl>\n</section>\n",
        Labels::load()?.get("glossary")?,
        render_glossary(labs)
    ))
}

fn render_section(entry: &Entry<'_>, labs: &[Lab], seen: &mut BTreeSet<String>) -> Result<String> {
    let listed = field(entry, "lessons")?;
    let mut items = String::new();
    for name in listed.text().split_ascii_whitespace() {
        let unknown = || format!("line {}: unknown lesson “{name}”", listed.line);
        let (lab_id, id) = name.split_once('/').with_context(unknown)?;
        let lab = labs.iter().find(|lab| lab.id == lab_id).with_context(unknown)?;
        let lesson = lab.lessons.iter().find(|lesson| lesson.id == id).with_context(unknown)?;
        ensure!(seen.insert(name.to_owned()), "line {}: duplicate lesson “{name}”", listed.line);
        items += &format!(
            "<li data-lesson=\"{name}\"><a href=\"./?lesson={id}#{lab_id}\">{}</a><small>{}</small></li>\n",
            render_bilingual(&lesson.title),
            render_bilingual(&lab.title)
        );
    }
    let heading = render_heading(entry, "h2")?;
    Ok(format!("<section id=\"{}\">\n{heading}<ol>\n{items}</ol>\n</section>\n", entry.rest))
}

/// Renders the terms alphabetically. A term that labs define differently gets one entry per definition.
fn render_glossary(labs: &[Lab]) -> String {
    let mut entries: BTreeMap<_, (&Term, Vec<String>)> = BTreeMap::new();
    for lab in labs {
        for term in &lab.terms {
            let (_, links) = entries
                .entry((term.name.en.to_lowercase(), &term.definition.en))
                .or_insert((term, Vec::new()));
            links.push(format!("<a href=\"./#{}\">{}</a>", lab.id, render_bilingual(&lab.title)));
        }
    }
    let mut html = String::new();
    for (term, links) in entries.values() {
        let (name, definition) = (render_bilingual(&term.name), render_bilingual(&term.definition));
        html += &format!("<dt>{name}</dt><dd>{definition} {}</dd>\n", links.join(" · "));
    }
    html
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::labs::test_lab;

    const HEAD: &str = "course\n  title\n    en: C\n    zh: 课\n  lead\n    en: L\n    zh: 导\n";

    fn render_course(lessons: &str) -> Result<String> {
        let part = format!(
            "part x\n  title\n    en: X\n    zh: 克\n  lead\n    en: Y\n    zh: 歪\n  lessons {lessons}\n"
        );
        render_body(&format!("{HEAD}{part}"), &[test_lab()])
    }

    #[test]
    fn renders_lessons_in_order_with_glossary() {
        let page = render_course("a/two a/one").unwrap();
        let position = |part: &str| page.find(part).unwrap_or_else(|| panic!("{part} is not in {page}"));
        assert!(position("href=\"./?lesson=two#a\"") < position("href=\"./?lesson=one#a\""));
        assert!(position("T&lt;o") < position("法定人数"));
        assert!(position("Enough.") < position("href=\"./#a\""));
    }

    #[test]
    fn unknown_or_duplicate_lesson_reports_line() {
        assert_eq!(render_course("a/three").unwrap_err().to_string(), "line 15: unknown lesson “a/three”");
        assert_eq!(
            render_course("a/one a/one").unwrap_err().to_string(),
            "line 15: duplicate lesson “a/one”"
        );
        assert!(render_body("course\n", &[test_lab()]).unwrap_err().to_string().contains("lacks `title`"));
    }

    /// Checks the real outline: every listed lesson exists, and every lab is covered.
    #[test]
    fn course_covers_every_lab() {
        let root = workspace::root();
        let source = fs::read_to_string(root.join(SOURCE)).unwrap();
        let lessons: Vec<String> = parse(&source)
            .unwrap()
            .iter()
            .flat_map(|entry| entry.children.iter().filter(|child| child.keyword == "lessons"))
            .flat_map(|line| line.text().split_ascii_whitespace().map(str::to_owned).collect::<Vec<_>>())
            .collect();
        let labs = root.join("crates/labs/src");
        for lesson in &lessons {
            let (lab, name) = lesson.split_once('/').unwrap();
            assert!(labs.join(lab).join("lessons").join(format!("{name}.lesson")).exists(), "{lesson}");
        }
        for folder in fs::read_dir(&labs).unwrap().map(|entry| entry.unwrap()) {
            let name = folder.file_name().to_string_lossy().into_owned();
            if folder.path().join("lessons").is_dir() {
                assert!(lessons.iter().any(|lesson| lesson.starts_with(&format!("{name}/"))), "{name}");
            }
        }
    }
}
