//! A lab together with what the pages derive from it: the length of its lessons, its skills and its glossary.

use anyhow::Result;
use faultscope_glossary::{ParsedLesson, Term};
use faultscope_lab::i18n::LocalizedText;
use faultscope_lab::{Lab, VariantInfo};
use faultscope_practice::Skill;

use crate::text::Link;

pub(crate) struct SiteLab {
    pub(crate) id: &'static str,
    pub(crate) title: LocalizedText,
    pub(crate) definition: &'static Lab,
    /// The variants that are not hidden. The first is the default.
    pub(crate) variants: Vec<VariantInfo>,
    pub(crate) lessons: Vec<SiteLesson>,
    pub(crate) skills: &'static [Skill],
    pub(crate) terms: Vec<Term>,
}

#[derive(PartialEq)]
pub(crate) struct SiteLesson {
    pub(crate) id: &'static str,
    pub(crate) title: LocalizedText,
    pub(crate) is_core: bool,
    pub(crate) has_exercise: bool,
    /// The estimated duration.
    pub(crate) minutes: usize,
}

impl SiteLab {
    pub(crate) fn new(lab: &'static Lab) -> Result<Self> {
        let lessons = faultscope_glossary::lessons(lab)?;
        Ok(Self {
            id: lab.id,
            title: lab.title,
            definition: lab,
            variants: lab.menu_variants(None).map(|variant| *variant.info()).collect(),
            lessons: lessons.iter().map(SiteLesson::new).collect(),
            skills: faultscope_catalogue::skills(lab.id),
            terms: faultscope_glossary::terms(lab, &lessons)?,
        })
    }

    /// Returns whether the lab runs the user's code instead of a built-in protocol. The course omits such a lab.
    pub(crate) fn runs_user_code(&self) -> bool {
        self.variants.iter().any(|variant| variant.traits.has_editor)
    }

    /// Looks up a lesson by id.
    pub(crate) fn lesson(&self, id: &str) -> Option<&SiteLesson> {
        self.lessons.iter().find(|lesson| lesson.id == id)
    }

    /// Returns a link to a lesson, relative to the site's directory.
    pub(crate) fn lesson_link(&self, lesson: &SiteLesson) -> Link {
        Link { url: format!("./?lesson={}#{}", lesson.id, self.id), title: lesson.title }
    }

    /// Returns a link that opens a skill in the *Practice* view.
    pub(crate) fn skill_link(&self, skill: &Skill) -> Link {
        Link { url: format!("./#practice:{}/{}", self.id, skill.id), title: skill.title }
    }
}

impl SiteLesson {
    fn new(ParsedLesson { source, lesson, .. }: &ParsedLesson) -> Self {
        let has_exercise = lesson.steps.last().is_some_and(|step| step.goal.is_some());
        let minutes = lesson.duration_minutes();
        Self { id: source.id, title: source.title, is_core: source.is_core, has_exercise, minutes }
    }
}

/// Returns whether this build leaves out the lab with this id, as `cargo xtask serve --labs` does. Whatever refers to
/// such a lab is left out too.
pub(crate) fn is_omitted(id: &str) -> bool {
    faultscope_catalogue::OMITTED_LABS.contains(&id)
}

/// Returns whether a reference such as `raft/first-election` is to a lab that [is omitted](is_omitted).
pub(crate) fn is_in_omitted_lab(reference: &str) -> bool {
    reference.split_once('/').is_some_and(|(lab, _)| is_omitted(lab))
}

/// Returns whether this build has every lab.
pub(crate) fn is_complete() -> bool {
    faultscope_catalogue::OMITTED_LABS.is_empty()
}

/// Looks up a lab by id.
pub(crate) fn find<'a>(labs: &[&'a SiteLab], id: &str) -> Option<&'a SiteLab> {
    labs.iter().copied().find(|lab| lab.id == id)
}

/// Returns a small lab with the id `a`. What the tests do not depend on comes from a lab with several experiments.
#[cfg(test)]
pub(crate) fn test_lab() -> SiteLab {
    use faultscope_lab::{CodeLine, Correctness, LessonSource};

    const TEXT: fn(&'static str, &'static str) -> LocalizedText = LocalizedText::new;
    let base = faultscope_catalogue::all_labs().find(|lab| lab.experiments.len() > 1).unwrap();
    let lesson =
        |id, title, is_core, minutes| SiteLesson { id, title, is_core, has_exercise: is_core, minutes };
    let lessons = vec![lesson("one", TEXT("One", "一"), true, 5), lesson("two", TEXT("T<o", "二"), false, 2)];
    let source = |it: &SiteLesson| LessonSource { id: it.id, title: it.title, is_core: it.is_core, text: "" };
    let definition = Box::leak(Box::new(Lab {
        id: "a",
        title: TEXT("A < B", "甲"),
        lessons: Vec::from_iter(lessons.iter().map(source)).leak(),
        ..*base
    }));
    let correct = VariantInfo { id: "y", code: &[], ..*base.variants[0].info() };
    let flawed = VariantInfo {
        id: "x",
        correctness: Correctness::Naive { flaw: TEXT("Bad.", "坏。"), broken_by: "" },
        code: &[
            CodeLine { depth: 0, text: "if a < b:", is_wrong: false, steps: &[] },
            CodeLine { depth: 1, text: "lead()", is_wrong: true, steps: &[] },
        ],
        ..correct
    };
    let skill =
        Skill { id: "s", title: TEXT("S", "技"), lesson: "two", ..faultscope_catalogue::skills(base.id)[0] };
    let term = Term {
        name: ["Quorum", "多数派"].map(str::to_owned),
        forms: vec!["quorum", "法定人数"],
        definition: ["Enough.", "够了。"].map(str::to_owned),
        lesson: Some("one"),
        is_related: false,
    };
    let (variants, skills, terms) = (vec![flawed, correct], vec![skill].leak(), vec![term]);
    SiteLab { id: definition.id, title: definition.title, definition, variants, lessons, skills, terms }
}
