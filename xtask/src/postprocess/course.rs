//! Generates the course page, which is the book's contents: the units with their chapters, then textbooks and how to
//! hand in and grade work. It is built from [`SOURCE`] and the output of `faultscope labs --json`, and does not load
//! the app.
//!
//! Everything but the chapters is in `details` elements of the class `foldout`. They are open in print, and in the section
//! that a link points to.

use std::path::Path;

use anyhow::{Context, Result, bail, ensure};
use faultscope_i18n::{Entry, parse};
use fs_err as fs;

use super::metadata::Metadata;
use super::text::{Labels, escape_html, render_bilingual, render_entry, render_heading};
use super::{static_page, textbooks};
use crate::i18n_fields::{field, fields};
use crate::labs::{Bilingual, Lab, Language, Lesson, POSTER_VARIANTS, Skill};
use crate::workspace;

pub(super) const FILE_NAME: &str = "course.html";
/// The course outline, relative to the workspace root.
const SOURCE: &str = "static/content/course.i18n";

/// A unit of the course, with its labs and lessons resolved.
struct Unit<'a> {
    entry: &'a Entry<'a>,
    labs: Vec<&'a Lab>,
    /// The assigned lessons, in order.
    lessons: Vec<(&'a Lab, &'a Lesson)>,
}

pub(super) fn write(site: &Path, labs: &[Lab], metadata: &Metadata) -> Result<()> {
    let source = fs::read_to_string(workspace::root().join(SOURCE))?;
    let books = render_books(labs).context(textbooks::SOURCE)?;
    static_page::write(site, FILE_NAME, &render_body(&source, labs, books).context(SOURCE)?, metadata)
}

/// A lab's place in the course.
pub(super) struct Chapter<'a> {
    pub(super) lab: &'a Lab,
    /// The number of the lab's unit, from 1.
    pub(super) unit_number: usize,
    /// The anchor of that unit in the course page, without `#`.
    pub(super) unit_id: String,
    /// The citations in that unit's reading that concern the lab.
    pub(super) reading: Vec<String>,
}

/// Returns the labs in course order. Fails unless `labs` has every lab of the course.
pub(super) fn chapters(labs: &[Lab]) -> Result<Vec<Chapter<'_>>> {
    let source = fs::read_to_string(workspace::root().join(SOURCE))?;
    let entries = parse(&source).context(SOURCE)?;
    let mut chapters = Vec::new();
    for (unit_number, unit) in (1..).zip(entries.iter().filter(|entry| entry.keyword == "unit")) {
        for lab in resolve_labs(unit, labs).context(SOURCE)? {
            let own = read_citations(unit).filter(|(owner, _)| owner.as_ref().is_none_or(|id| *id == lab.id));
            let reading = own.map(|(_, citation)| citation).collect();
            chapters.push(Chapter { lab, unit_number, unit_id: unit.rest.to_owned(), reading });
        }
    }
    Ok(chapters)
}

/// Returns a unit's citations, each with the id of the lab to which it is limited, if any.
fn read_citations<'a>(unit: &'a Entry<'a>) -> impl Iterator<Item = (Option<String>, String)> {
    fields(unit, "reading").map(Entry::text).map(|text| {
        match text.strip_prefix('[').and_then(|it| it.split_once("] ")) {
            Some((lab, citation)) => (Some(lab.to_owned()), citation.to_owned()),
            None => (None, text.clone()),
        }
    })
}

/// Returns the labs that a unit lists.
fn resolve_labs<'a>(unit: &Entry<'_>, labs: &'a [Lab]) -> Result<Vec<&'a Lab>> {
    let listed = field(unit, "labs")?;
    let find = |id: &str| {
        let lab = labs.iter().find(|lab| lab.id == id);
        lab.with_context(|| format!("line {}: unknown lab “{id}”", listed.line))
    };
    listed.text().split_ascii_whitespace().map(find).collect()
}

fn render_books(labs: &[Lab]) -> Result<String> {
    let source = fs::read_to_string(workspace::root().join(textbooks::SOURCE))?;
    let (books, labels) = (parse(&source)?, Labels::load()?);
    books.iter().map(|book| render_appendix(book, &textbooks::render_book(book, labs, &labels)?)).collect()
}

/// Renders the page. `appendices` is the HTML of those that precede the guides.
fn render_body(source: &str, labs: &[Lab], mut appendices: String) -> Result<String> {
    let (entries, labels) = (parse(source)?, Labels::load()?);
    let (mut course, mut units, mut guides) = (None, Vec::new(), Vec::new());
    for entry in &entries {
        match entry.keyword {
            "course" => course = Some(entry),
            "unit" => units.push(Unit::resolve(entry, labs)?),
            "guide" => guides.push(entry),
            other => bail!("line {}: unknown keyword “{other}”; expected course, unit or guide", entry.line),
        }
    }
    let ordered_labs: Vec<&Lab> = units.iter().flat_map(|unit| &unit.labs).copied().collect();
    for lab in labs {
        let count = ordered_labs.iter().filter(|listed| listed.id == lab.id).count();
        ensure!(count == 1, "the lab “{}” must be in one unit, but is in {count}", lab.id);
    }
    let cover = render_cover(course.context("there is no `course` entry")?, &ordered_labs, &labels)?;
    let sections = (1..).zip(&units).map(|(number, unit)| unit.render(number, &labels));
    let sections: String = sections.collect::<Result<_>>()?;
    let exercise = units.iter().flat_map(|unit| &unit.lessons).find(|(_, lesson)| lesson.has_exercise);
    let exercise = exercise.map(|(lab, lesson)| format!("{}/{}", lab.id, lesson.id));
    for guide in guides {
        let exercise = exercise.as_deref().context("no assigned lesson has an exercise")?;
        appendices += &render_appendix(guide, &render_guide(guide, exercise)?)?;
    }
    Ok(format!("{cover}{sections}{appendices}"))
}

/// Renders the title, a picture and the button that opens the first of `labs`.
fn render_cover(course: &Entry<'_>, labs: &[&Lab], labels: &Labels) -> Result<String> {
    let picture = field(course, "picture")?;
    let pictured = labs.iter().find(|lab| lab.id == picture.rest);
    let pictured =
        pictured.with_context(|| format!("line {}: unknown lab “{}”", picture.line, picture.rest))?;
    let first = labs.first().context("the course has no lab")?;
    Ok(format!(
        "<div class=\"cover\">\n<div>{}<p class=\"bar\">{}<small>{} <span class=\"count\"></span></small></p></div>\n\
         {}</div>\n",
        render_heading(course, "h1")?,
        render_chapter_link(first, "btn primary", labels.bilingual("start-reading")?),
        labels.get("completed")?,
        render_poster(pictured),
    ))
}

/// Renders a link to a lab's chapter in each language. The style sheet shows only one.
fn render_chapter_link(lab: &Lab, class: &str, text: &Bilingual) -> String {
    let links = Language::ALL.map(|language| {
        let (tag, path, text) = (language.tag(), lab.chapter_path(language), escape_html(text.get(language)));
        format!("<i lang=\"{tag}\"><a class=\"{class}\" href=\"./{path}\">{text}</a></i>")
    });
    links.concat()
}

/// Renders a lab's poster in each language and theme. The style sheet shows one, and lazy loading fetches only that.
fn render_poster(lab: &Lab) -> String {
    let images = POSTER_VARIANTS.map(|(language, theme, extension)| {
        let source = format!("./posters/{}.{extension}", lab.id);
        format!("<img class=\"{language} {theme}\" src=\"{source}\" alt=\"\" loading=\"lazy\">")
    });
    format!("<div class=\"poster\">{}</div>\n", images.concat())
}

/// Renders an unnumbered section after the units, of which only the title is shown at first.
fn render_appendix(entry: &Entry<'_>, content: &str) -> Result<String> {
    Ok(format!(
        "<section class=\"appendix\" id=\"{}\"><details class=\"foldout\">\n<summary><h2>{}</h2></summary>\n\
         <p>{}</p>\n{content}</details></section>\n",
        entry.rest,
        render_entry(field(entry, "title")?)?,
        render_entry(field(entry, "lead")?)?,
    ))
}

impl<'a> Unit<'a> {
    fn resolve(entry: &'a Entry<'a>, all_labs: &'a [Lab]) -> Result<Self> {
        let (labs, mut lessons) = (resolve_labs(entry, all_labs)?, Vec::new());
        for &lab in &labs {
            lessons.extend(lab.lessons.iter().filter(|lesson| lesson.is_core).map(|lesson| (lab, lesson)));
        }
        let mut unit = Self { entry, labs, lessons };
        for practice in fields(entry, "practice") {
            for name in practice.text().split_ascii_whitespace() {
                let find = |lab: &&'a Lab| {
                    let id = name.strip_prefix(lab.id.as_str())?.strip_prefix('/')?;
                    Some((*lab, lab.lesson(id)?))
                };
                let (lab, lesson) = unit.labs.iter().find_map(find).with_context(|| {
                    format!("line {}: the unit's labs have no lesson “{name}”", practice.line)
                })?;
                if !unit.assigns(lesson) {
                    unit.lessons.push((lab, lesson));
                }
            }
        }
        Ok(unit)
    }

    fn assigns(&self, lesson: &Lesson) -> bool {
        self.lessons.iter().any(|(_, assigned)| std::ptr::eq(*assigned, lesson))
    }

    /// Renders the number of lessons and their duration, rounded up to five minutes.
    fn render_length(&self, labels: &Labels) -> Result<String> {
        let minutes: usize = self.lessons.iter().map(|(_, lesson)| estimate_minutes(lesson)).sum();
        labels.fill("unit-length", &[("count", self.lessons.len()), ("minutes", minutes.next_multiple_of(5))])
    }

    fn render(&self, number: usize, labels: &Labels) -> Result<String> {
        let entry = self.entry;
        let list_item = |html: String| format!("<li>{html}</li>\n");
        let objectives = fields(entry, "objective").map(|objective| render_entry(objective).map(list_item));
        let objectives: String = objectives.collect::<Result<_>>()?;
        let reading: String = read_citations(entry).map(|(_, it)| list_item(escape_html(&it))).collect();
        ensure!(
            !objectives.is_empty() && !reading.is_empty(),
            "line {}: a unit needs an `objective` and `reading`",
            entry.line
        );
        let labs: String = self.labs.iter().map(|lab| self.render_lab(lab, labels)).collect::<Result<_>>()?;
        Ok(format!(
            "<section class=\"course-unit\" id=\"{}\">\n<h2><b>{number}</b> {}</h2>\n\
             <details class=\"foldout syllabus\"><summary>{}</summary>\n<p>{} <small>{}</small></p>\n\
             <h3 class=\"label\">{}</h3>\n<ul>\n{objectives}</ul>\n\
             <h3 class=\"label\">{}</h3>\n<ul lang=\"en\">\n{reading}</ul></details>\n<div>\n{labs}</div>\n</section>\n",
            entry.rest,
            render_entry(field(entry, "title")?)?,
            labels.get("about-unit")?,
            render_entry(field(entry, "lead")?)?,
            self.render_length(labels)?,
            labels.get("objectives")?,
            labels.get("reading")?,
        ))
    }

    /// Renders a lab's picture, its chapter and, folded, its assigned lessons, other lessons and skills.
    fn render_lab(&self, lab: &Lab, labels: &Labels) -> Result<String> {
        let assigned = self.lessons.iter().filter(|(owner, _)| owner.id == lab.id).map(|(_, lesson)| *lesson);
        let mut lists = render_lessons(lab, assigned, labels)?;
        let further: Vec<&Lesson> = lab.lessons.iter().filter(|lesson| !self.assigns(lesson)).collect();
        if !further.is_empty() {
            let summary = labels.fill("further-lessons", &[("count", further.len())])?;
            let list = render_lessons(lab, further.into_iter(), labels)?;
            lists += &format!("<details class=\"further\"><summary>{summary}</summary>\n{list}</details>\n");
        }
        lists += &render_skills(lab, labels)?;
        Ok(format!(
            "<div class=\"course-lab\">\n{}<div><h3>{}</h3>\n<p>{}</p></div>\n\
             <details class=\"foldout\"><summary>{} <span class=\"count\"></span></summary>\n{lists}</details>\n</div>\n",
            render_poster(lab),
            render_chapter_link(lab, "chapter-title", &lab.title),
            render_bilingual(&lab.problem),
            labels.get("lab-lessons")?,
        ))
    }
}

fn render_lessons<'a>(
    lab: &Lab,
    lessons: impl Iterator<Item = &'a Lesson>,
    labels: &Labels,
) -> Result<String> {
    let mut items = String::new();
    for lesson in lessons {
        let exercise = format!("<em>{}</em> · ", labels.get("exercise")?);
        // Progress may have been saved under a former id.
        let former: Vec<String> =
            lab.former_lesson_ids(&lesson.id).map(|id| format!("{}/{id}", lab.id)).collect();
        let former = if former.is_empty() {
            String::new()
        } else {
            format!(" data-former-ids=\"{}\"", former.join(" "))
        };
        items += &format!(
            "<li data-lesson=\"{}/{}\"{former}><a href=\"{}\">{}</a><small>{}{}</small></li>\n",
            lab.id,
            lesson.id,
            lab.lesson_url(&lesson.id),
            render_bilingual(&lesson.title),
            if lesson.has_exercise { exercise.as_str() } else { "" },
            labels.fill("minutes", &[("minutes", estimate_minutes(lesson))])?,
        );
    }
    Ok(format!("<ol>\n{items}</ol>\n"))
}

/// Renders links to a lab's skills. Fails if a skill's lesson is unknown, because no textbook could list that skill.
fn render_skills(lab: &Lab, labels: &Labels) -> Result<String> {
    let mut links = Vec::new();
    for skill @ Skill { id, lesson, .. } in &lab.skills {
        ensure!(
            lab.lesson(lesson).is_some(),
            "the skill “{}/{id}” names the unknown lesson “{lesson}”",
            lab.id
        );
        links.push(textbooks::render_skill_link(lab, skill));
    }
    if links.is_empty() {
        return Ok(String::new());
    }
    let label = labels.get("practice")?;
    Ok(format!("<div class=\"skills\"><h4 class=\"label\">{label}</h4>{}</div>\n", links.join(" · ")))
}

/// Estimates a lesson's duration: 30 s per step, 30 s more per question and two minutes for an exercise.
fn estimate_minutes(lesson: &Lesson) -> usize {
    (lesson.steps + lesson.questions).div_ceil(2) + 2 * usize::from(lesson.has_exercise)
}

/// Renders numbered instructions. `{exercise}` in a command stands for a lesson that can be graded.
fn render_guide(entry: &Entry<'_>, exercise: &str) -> Result<String> {
    let mut steps = String::new();
    for step in fields(entry, "step") {
        let commands = fields(step, "command").map(|command| command.text().replace("{exercise}", exercise));
        let commands: String = commands.map(|line| format!("<code>{}</code>", escape_html(&line))).collect();
        steps += &format!("<li>{}{commands}</li>\n", render_entry(step)?);
    }
    let mut links = String::new();
    for link in fields(entry, "link") {
        links += &format!("<p><a href=\"{}\">{}</a></p>\n", escape_html(link.rest), render_entry(link)?);
    }
    Ok(format!("{links}<ol class=\"steps\">\n{steps}</ol>\n"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::labs::test_lab;

    const HEADING: &str = "  title\n    en: T\n    zh: 题\n  lead\n    en: L\n    zh: 导\n";

    fn render_course(lines: &str) -> Result<String> {
        let unit = format!("unit x\n{lines}{HEADING}  objective\n    en: O\n    zh: 标\n  reading A & B\n");
        let guide =
            format!("guide g\n{HEADING}  step\n    en: S\n    zh: 步\n    command grade {{exercise}}\n");
        render_body(&format!("{unit}{guide}course\n{HEADING}  picture a\n"), &[test_lab()], String::new())
    }

    #[test]
    fn unit_assigns_core_path_and_collapses_other_lessons() {
        let page = render_course("  labs a\n").unwrap();
        let position = |part: &str| page.find(part).unwrap_or_else(|| panic!("{part} is not in {page}"));
        let order = [
            "id=\"x\"",
            "about 5 min",
            "A &amp; B",
            "?lesson=one#a",
            "\"further\"",
            "?lesson=two#a",
            "id=\"g\"",
        ];
        assert!(order.map(position).is_sorted(), "{page}");
        assert!(position("./posters/a.zh.dark.svg") < position("<code>grade a/one</code>"));
    }

    #[test]
    fn cover_and_lab_link_to_the_chapter_in_each_language() {
        let page = render_course("  labs a\n").unwrap();
        let (cover, unit) = page.split_once("<section").unwrap();
        let before_lessons = unit.split_once("?lesson=").unwrap().0;
        for part in ["\"./book/a.html\"", "\"./book/zh/a.html\"", "./posters/a.svg"] {
            assert!(cover.contains(part) && before_lessons.contains(part), "{part} is not in {page}");
        }
    }

    #[test]
    fn practice_follows_redirects_and_skips_core_lessons() {
        let page = render_course("  labs a\n  practice a/one a/old\n").unwrap();
        assert!(page.contains("2 lessons · about 10 min") && !page.contains("\"further\""), "{page}");
        assert_eq!(page.matches("data-lesson").count(), 2);
        assert!(
            page.contains("\"a/one\" data-former-ids=\"a/first\">") && page.contains("\"a/two\">"),
            "{page}"
        );
    }

    #[test]
    fn unit_links_skills_whose_lessons_must_exist() {
        assert!(render_course("  labs a\n").unwrap().contains("\"./#practice:a/s\""));
        let mut lab = test_lab();
        lab.skills[0].lesson = "three".to_owned();
        let error = render_skills(&lab, &Labels::load().unwrap()).unwrap_err();
        assert_eq!(error.to_string(), "the skill “a/s” names the unknown lesson “three”");
    }

    #[test]
    fn citation_may_be_limited_to_one_lab() {
        let entries = parse("unit x\n  reading [a] One\n  reading Two [2]\n").unwrap();
        let expected = [(Some("a".to_owned()), "One".to_owned()), (None, "Two [2]".to_owned())];
        assert_eq!(Vec::from_iter(read_citations(&entries[0])), expected);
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
        let root = workspace::root();
        let source = fs::read_to_string(root.join(SOURCE)).unwrap();
        let entries = parse(&source).unwrap();
        let lines: Vec<String> = entries.iter().flat_map(|it| fields(it, "labs")).map(Entry::text).collect();
        let mut listed: Vec<&str> = lines.iter().flat_map(|line| line.split_ascii_whitespace()).collect();
        let mut folders = crate::lab_selection::all_ids(&root).unwrap();
        // The course teaches the built-in protocols, and the playground has none.
        folders.retain(|lab| lab != "playground");
        listed.sort_unstable();
        assert_eq!(listed, folders);
    }
}
