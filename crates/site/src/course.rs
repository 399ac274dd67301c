//! Reads the course from [`SOURCE`], and generates the teachers' page: its sections, the textbooks, guides and syllabus.
//!
//! Everything but the sections is in `details` elements of the class `foldout`. They are open in print, and where a link
//! points to them.

use anyhow::{Context, Result, bail, ensure};
use askama::Template;
use faultscope_i18n::{Entry, parse};
use faultscope_lab::i18n::Lang;
use faultscope_site_shared::fields::{bilingual, field, fields};
use faultscope_site_shared::{Bilingual, paths};
use fs_err as fs;

use crate::extensions::HAS_ASSIGNMENTS;
use crate::labs::{self, SiteLab, SiteLesson};
use crate::text::{Heading, Link, Localized};
use crate::{strings, textbooks};

/// The course outline, relative to the workspace root.
const SOURCE: &str = "static/content/course.i18n";

#[derive(Template)]
#[template(path = "teachers.html")]
struct Course<'a> {
    sections: Vec<Section>,
    units: Vec<Unit<'a>>,
    appendices: Vec<Section>,
}

/// A unit of the course, with its labs and lessons resolved.
struct Unit<'a> {
    id: &'a str,
    heading: Heading,
    objectives: Vec<Bilingual>,
    reading: Vec<String>,
    labs: Vec<UnitLab<'a>>,
}

/// A lab within its unit.
struct UnitLab<'a> {
    lab: &'a SiteLab,
    /// The core lessons, and then those that the unit adds for practice.
    assigned: Vec<&'a SiteLesson>,
    skills: Vec<Link>,
}

/// A part of the page other than a unit.
struct Section {
    id: String,
    heading: Heading,
    html: String,
}

/// Numbered instructions.
#[derive(Template)]
#[template(path = "guide.html")]
struct Guide<'a> {
    /// The URL and the text of each link.
    links: Vec<(&'a str, Bilingual)>,
    /// The text and the commands of each step.
    steps: Vec<(Bilingual, Vec<String>)>,
}

/// Returns the body of the page.
pub(crate) fn render(labs: &[&SiteLab]) -> Result<String> {
    let books = read_books(labs).context(textbooks::SOURCE)?;
    render_body(&fs::read_to_string(SOURCE)?, labs, books).context(SOURCE)
}

/// Returns the labs in course order. Fails unless `labs` has every lab of the course that is not omitted.
pub(crate) fn chapters<'a>(labs: &[&'a SiteLab]) -> Result<Vec<&'a SiteLab>> {
    let source = fs::read_to_string(SOURCE)?;
    let entries = parse(&source).context(SOURCE)?;
    let mut chapters = Vec::new();
    for unit in entries.iter().filter(|entry| entry.keyword == "unit") {
        chapters.extend(resolve_labs(unit, labs).context(SOURCE)?);
    }
    Ok(chapters)
}

/// Returns the labs that a unit lists, except omitted ones.
fn resolve_labs<'a>(unit: &Entry<'_>, labs: &[&'a SiteLab]) -> Result<Vec<&'a SiteLab>> {
    let listed = field(unit, "labs")?;
    let text = listed.text();
    let ids = text.split_ascii_whitespace().filter(|id| !labs::is_omitted(id));
    ids.map(|id| resolve_lab(id, listed.line, labs)).collect()
}

fn resolve_lab<'a>(id: &str, line: usize, labs: &[&'a SiteLab]) -> Result<&'a SiteLab> {
    labs::find(labs, id).with_context(|| format!("line {line}: unknown lab “{id}”"))
}

fn read_books(labs: &[&SiteLab]) -> Result<Vec<Section>> {
    let source = fs::read_to_string(textbooks::SOURCE)?;
    parse(&source)?.iter().map(|book| Section::new(book, textbooks::render_book(book, labs)?)).collect()
}

/// Renders the page. `appendices` are those that precede the guides.
fn render_body(source: &str, labs: &[&SiteLab], mut appendices: Vec<Section>) -> Result<String> {
    let entries = parse(source)?;
    let (mut sections, mut units, mut guides) = (Vec::new(), Vec::new(), Vec::new());
    for entry in &entries {
        match entry.keyword {
            _ if !HAS_ASSIGNMENTS && fields(entry, "needs-assignments").next().is_some() => {}
            "section" => sections.push(Section::new(entry, Guide::read(entry, "")?.render()?)?),
            "unit" => units.push(Unit::read(entry, labs)?),
            "guide" => guides.push(entry),
            other => bail!("line {}: unknown keyword “{other}”; expected section, unit or guide", entry.line),
        }
    }
    units.retain(|unit| !unit.labs.is_empty());
    let listed: Vec<&UnitLab<'_>> = units.iter().flat_map(|unit| &unit.labs).collect();
    for lab in labs {
        let count = listed.iter().filter(|it| it.lab.id == lab.id).count();
        ensure!(count == 1, "the lab “{}” must be in one unit, but is in {count}", lab.id);
    }
    let exercise = listed.iter().find_map(|it| {
        let lesson = it.assigned.iter().find(|lesson| lesson.has_exercise)?;
        Some(format!("{}/{}", it.lab.id, lesson.id))
    });
    for guide in guides {
        let Some(exercise) = &exercise else {
            ensure!(!labs::is_complete(), "no assigned lesson has an exercise");
            break;
        };
        appendices.push(Section::new(guide, Guide::read(guide, exercise)?.render()?)?);
    }
    Ok(Course { sections, units, appendices }.render()?)
}

impl<'a> Unit<'a> {
    fn read(entry: &Entry<'a>, all_labs: &[&'a SiteLab]) -> Result<Self> {
        let mut labs =
            resolve_labs(entry, all_labs)?.into_iter().map(UnitLab::new).collect::<Result<Vec<_>>>()?;
        for practice in fields(entry, "practice") {
            for name in practice.text().split_ascii_whitespace() {
                let is_assigned = labs.iter_mut().any(|lab| lab.assign(name));
                ensure!(
                    is_assigned || labs::is_in_omitted_lab(name),
                    "line {}: the unit's labs have no lesson “{name}”",
                    practice.line
                );
            }
        }
        let objectives = fields(entry, "objective").map(bilingual).collect::<Result<Vec<_>>>()?;
        let reading: Vec<String> = fields(entry, "reading").map(Entry::text).collect();
        ensure!(
            !objectives.is_empty() && !reading.is_empty(),
            "line {}: a unit needs an `objective` and `reading`",
            entry.line
        );
        Ok(Self { id: entry.rest, heading: Heading::read(entry)?, objectives, reading, labs })
    }

    /// Describes the number of assigned lessons and their duration, rounded up to five minutes.
    fn length(&self) -> Bilingual {
        let lessons = self.labs.iter().flat_map(|lab| &lab.assigned);
        let minutes: usize = lessons.clone().map(|lesson| lesson.minutes).sum();
        strings::UNIT_LENGTH
            .bilingual()
            .with("count", lessons.count())
            .with("minutes", minutes.next_multiple_of(5))
    }
}

impl<'a> UnitLab<'a> {
    /// Assigns the core lessons. Fails if a skill's lesson is unknown, because no textbook could list that skill.
    fn new(lab: &'a SiteLab) -> Result<Self> {
        if let Some(skill) = lab.skills.iter().find(|skill| lab.lesson(skill.lesson).is_none()) {
            bail!("the skill “{}/{}” names the unknown lesson “{}”", lab.id, skill.id, skill.lesson);
        }
        Ok(Self {
            lab,
            assigned: lab.lessons.iter().filter(|lesson| lesson.is_core).collect(),
            skills: lab.skills.iter().map(|skill| lab.skill_link(skill)).collect(),
        })
    }

    /// Assigns the lesson named `LAB/ID`, and returns whether this lab has it.
    fn assign(&mut self, name: &str) -> bool {
        let id = name.split_once('/').filter(|(lab, _)| *lab == self.lab.id);
        let Some(lesson) = id.and_then(|(_, id)| self.lab.lesson(id)) else { return false };
        if !self.assigned.contains(&lesson) {
            self.assigned.push(lesson);
        }
        true
    }

    /// Returns the lessons that are not assigned.
    fn further(&self) -> Vec<&'a SiteLesson> {
        self.lab.lessons.iter().filter(|lesson| !self.assigned.contains(lesson)).collect()
    }
}

impl Section {
    fn new(entry: &Entry<'_>, html: String) -> Result<Self> {
        Ok(Self { id: entry.rest.to_owned(), heading: Heading::read(entry)?, html })
    }
}

impl<'a> Guide<'a> {
    /// Reads a `guide` entry. `{exercise}` in a command stands for a lesson that can be graded.
    fn read(entry: &'a Entry<'a>, exercise: &str) -> Result<Self> {
        let links = fields(entry, "link")
            .filter(|link| !link.rest.strip_prefix("./#").is_some_and(labs::is_in_omitted_lab))
            .map(|link| Ok((link.rest, bilingual(link)?)));
        let steps = fields(entry, "step").map(|step| {
            let commands =
                fields(step, "command").map(|command| command.text().replace("{exercise}", exercise));
            Ok((bilingual(step)?, commands.collect()))
        });
        Ok(Self { links: links.collect::<Result<_>>()?, steps: steps.collect::<Result<_>>()? })
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use faultscope_practice::Skill;

    use super::*;
    use crate::labs::test_lab;

    const HEADING: &str = "  title\n    en: T\n    zh: 题\n  lead\n    en: L\n    zh: 导\n";

    fn render_course(lines: &str) -> Result<String> {
        let unit = format!("unit x\n{lines}{HEADING}  objective\n    en: O\n    zh: 标\n  reading A & B\n");
        let guide =
            format!("guide g\n{HEADING}  step\n    en: S\n    zh: 步\n    command grade {{exercise}}\n");
        render_body(&format!("{unit}{guide}section s\n{HEADING}"), &[&test_lab()], Vec::new())
    }

    #[test]
    fn unit_assigns_core_path_and_collapses_other_lessons() {
        let page = render_course("  labs a\n").unwrap();
        let position = |part: &str| page.find(part).unwrap_or_else(|| panic!("{part} is not in {page}"));
        let order = [
            "id=\"s\"",
            "id=\"g\"",
            "<code>grade a/one</code>",
            "id=\"x\"",
            "about 5 min",
            "A &#38; B",
            "?lesson=one#a",
            "\"further\"",
            "?lesson=two#a",
        ];
        assert!(order.map(position).is_sorted(), "{page}");
    }

    #[test]
    fn lab_links_to_its_chapters_and_its_assignment() {
        let page = render_course("  labs a\n").unwrap();
        for part in ["./book/a.html", "./book/zh/a.html", "./#assignments/a"] {
            assert!(page.contains(part), "{part} is not in {page}");
        }
    }

    #[test]
    fn practice_skips_core_lessons() {
        let page = render_course("  labs a\n  practice a/one a/two\n").unwrap();
        assert!(page.contains("2 lessons · about 10 min") && !page.contains("\"further\""), "{page}");
        assert_eq!(page.matches("data-lesson").count(), 2);
        assert!(page.contains("\"a/one\">") && page.contains("\"a/two\">"), "{page}");
    }

    #[test]
    fn unit_links_skills_whose_lessons_must_exist() {
        assert!(render_course("  labs a\n").unwrap().contains("\"./#practice:a/s\""));
        let mut lab = test_lab();
        lab.skills = vec![Skill { lesson: "three", ..lab.skills[0] }].leak();
        let error = UnitLab::new(&lab).err().unwrap();
        assert_eq!(error.to_string(), "the skill “a/s” names the unknown lesson “three”");
    }

    #[test]
    fn invalid_outline_is_rejected() {
        for (lines, error) in [
            ("  labs b\n", "line 2: unknown lab “b”"),
            ("  labs a a\n", "the lab “a” must be in one unit, but is in 2"),
            ("  labs\n", "the lab “a” must be in one unit, but is in 0"),
            ("  labs a\n  practice a/three\n", "line 3: the unit's labs have no lesson “a/three”"),
        ] {
            assert_eq!(render_course(lines).unwrap_err().to_string(), error);
        }
    }

    #[test]
    fn course_covers_every_protocol_lab() {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let source = fs::read_to_string(root.join(SOURCE)).unwrap();
        let entries = parse(&source).unwrap();
        let lines: Vec<String> = entries.iter().flat_map(|it| fields(it, "labs")).map(Entry::text).collect();
        let mut listed: Vec<&str> = lines.iter().flat_map(|line| line.split_ascii_whitespace()).collect();
        // The course teaches the built-in protocols, and the playground has none.
        let mut ids: Vec<&str> = faultscope_catalogue::LABS.iter().map(|lab| lab.id).collect();
        ids.sort_unstable();
        listed.sort_unstable();
        assert_eq!(listed, ids);
    }
}
