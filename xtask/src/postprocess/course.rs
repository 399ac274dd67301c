//! Generates the course page: a printable, ordered list of lessons with a glossary. It is built from
//! [`SOURCE`] and the output of `faultscope labs --json`, and does not load the app.

use std::collections::BTreeMap;
use std::path::Path;

use faultscope_i18n::{Entry, parse};
use tinyjson::JsonValue;

use super::shell::{Bilingual, bilingual_html, render_bilingual};
use super::static_page::{self, bilingual_member, render_field};
use crate::console::Result;
use crate::json::{member, string_member};
use crate::workspace;

pub(super) const FILE_NAME: &str = "course.html";
/// The course outline, relative to the workspace root.
const SOURCE: &str = "static/course.i18n";

/// The lesson titles and glossary terms of all labs.
struct LabIndex {
    /// Lab title and lesson title, keyed by "lab/lesson".
    lessons: BTreeMap<String, (Bilingual, Bilingual)>,
    /// Glossary terms, keyed by lowercase English name.
    terms: BTreeMap<String, Term>,
}

/// A glossary entry, with the ID and title of each lab that uses it.
struct Term {
    name: Bilingual,
    definition: Bilingual,
    labs: Vec<(String, Bilingual)>,
}

/// Writes the page. `labs` is the output of `faultscope labs --json`.
pub(super) fn write(site: &Path, labs: &str) -> Result<()> {
    let source = workspace::read_text(&workspace::root().join(SOURCE))?;
    let body = render_body(&source, &LabIndex::parse(labs)?).map_err(|error| format!("{SOURCE}, {error}"))?;
    static_page::write(site, FILE_NAME, &body)
}

impl LabIndex {
    fn parse(labs: &str) -> Result<Self> {
        let labs: JsonValue = labs.parse().map_err(|error| format!("invalid lab list JSON: {error}"))?;
        let mut lab_index = Self { lessons: BTreeMap::new(), terms: BTreeMap::new() };
        for lab in labs.get::<Vec<JsonValue>>().into_iter().flatten() {
            lab_index.add(lab).ok_or("a lab is missing a field that the course page needs")?;
        }
        Ok(lab_index)
    }

    fn add(&mut self, lab: &JsonValue) -> Option<()> {
        let (id, title) = (string_member(lab, "id")?, bilingual_member(lab, "title")?);
        for lesson in member(lab, "stories")?.get::<Vec<JsonValue>>()? {
            let name = format!("{id}/{}", string_member(lesson, "id")?);
            self.lessons.insert(name, (title.clone(), bilingual_member(lesson, "title")?));
        }
        for term in member(lab, "terms")?.get::<Vec<JsonValue>>()? {
            let (name, definition) = (bilingual_member(term, "name")?, bilingual_member(term, "sentence")?);
            let existing = self.terms.entry(name.0.to_lowercase()).or_insert(Term {
                name,
                definition,
                labs: Vec::new(),
            });
            existing.labs.push((id.clone(), title.clone()));
        }
        Some(())
    }
}

/// Renders the page body. Errors include the outline's line number.
fn render_body(source: &str, labs: &LabIndex) -> std::result::Result<String, String> {
    let entries = parse(source).map_err(|error| error.to_string())?;
    let (mut head, mut sections, mut seen) = (String::new(), String::new(), Vec::new());
    for entry in &entries {
        match entry.keyword {
            "course" => {
                head = format!(
                    "<h1>{}</h1>\n<p>{}</p>\n",
                    render_field(entry, "title")?,
                    render_field(entry, "lead")?
                );
            }
            "part" => sections += &render_section(entry, labs, &mut seen)?,
            keyword => {
                return Err(format!(
                    "line {}: unknown keyword “{keyword}”; expected course or part",
                    entry.line
                ));
            }
        }
    }
    let terms: String = labs.terms.values().map(render_term).collect();
    Ok(format!(
        "{head}<p class=\"bar\"><small class=\"count\"></small></p>\n{sections}<section id=\"terms\">\n<h2>{}</h2>\n<dl>\n{terms}</dl>\n\
         </section>\n",
        bilingual_html("Terms", "术语"),
    ))
}

fn render_section(
    entry: &Entry<'_>,
    labs: &LabIndex,
    seen: &mut Vec<String>,
) -> std::result::Result<String, String> {
    let listed = entry.children.iter().find(|child| child.keyword == "stories");
    let listed = listed.ok_or_else(|| format!("line {}: this part lacks `stories`", entry.line))?;
    let mut items = String::new();
    for name in listed.text().split_ascii_whitespace() {
        let error_at_line = |problem: &str| format!("line {}: {problem} “{name}”", listed.line);
        let (lab_title, title) = labs.lessons.get(name).ok_or_else(|| error_at_line("unknown lesson"))?;
        if seen.iter().any(|existing| existing == name) {
            return Err(error_at_line("duplicate lesson"));
        }
        seen.push(name.to_owned());
        let (lab, lesson) = name.split_once('/').unwrap_or((name, ""));
        items += &format!(
            "<li data-lesson=\"{name}\"><a href=\"./?lesson={lesson}#{lab}\">{}</a><small>{}</small></li>\n",
            render_bilingual(title),
            render_bilingual(lab_title),
        );
    }
    let (title, lead) = (render_field(entry, "title")?, render_field(entry, "lead")?);
    Ok(format!(
        "<section id=\"{}\">\n<h2>{title}</h2>\n<p>{lead}</p>\n<ol>\n{items}</ol>\n</section>\n",
        entry.rest
    ))
}

fn render_term(Term { name, definition, labs }: &Term) -> String {
    let links: Vec<String> = labs
        .iter()
        .map(|(id, title)| format!("<a href=\"./#{id}\">{}</a>", render_bilingual(title)))
        .collect();
    format!(
        "<dt>{}</dt><dd>{} {}</dd>\n",
        render_bilingual(name),
        render_bilingual(definition),
        links.join(" · ")
    )
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    const LABS: &str = r#"[{"id":"a","title":{"en":"A","zh":"甲"},
        "stories":[{"id":"one","title":{"en":"One","zh":"一"}},{"id":"two","title":{"en":"T<o","zh":"二"}}],
        "terms":[{"name":{"en":"quorum","zh":"法定人数"},"sentence":{"en":"Enough.","zh":"够了。"}}]}]"#;
    const HEAD: &str = "course\n  title\n    en: C\n    zh: 课\n  lead\n    en: L\n    zh: 导\n";

    fn render_course(lessons: &str) -> std::result::Result<String, String> {
        let part = format!(
            "part x\n  title\n    en: X\n    zh: 克\n  lead\n    en: Y\n    zh: 歪\n  stories {lessons}\n"
        );
        render_body(&format!("{HEAD}{part}"), &LabIndex::parse(LABS).unwrap())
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
        assert_eq!(render_course("a/three").unwrap_err(), "line 15: unknown lesson “a/three”");
        assert_eq!(render_course("a/one a/one").unwrap_err(), "line 15: duplicate lesson “a/one”");
        assert!(
            render_body("course\n", &LabIndex::parse(LABS).unwrap()).unwrap_err().contains("lacks `title`")
        );
    }

    /// Checks the real outline: every listed lesson exists, and every lab is covered.
    #[test]
    fn course_covers_every_lab() {
        let root = workspace::root();
        let source = workspace::read_text(&root.join(SOURCE)).unwrap();
        let lessons: Vec<String> = parse(&source)
            .unwrap()
            .iter()
            .flat_map(|entry| entry.children.iter().filter(|child| child.keyword == "stories"))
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
