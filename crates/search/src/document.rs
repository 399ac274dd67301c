//! What is searched and found, and its line in the index file.

use crate::normalize::normalize_fields;

/// The type of a search result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// A lab.
    #[default]
    Lab,
    /// A lesson.
    Lesson,
    /// An editor or an example of *Your case*.
    Setup,
    /// A lab's practice questions.
    Practice,
    /// A puzzle.
    Puzzle,
    /// A glossary term.
    Term,
}

impl Kind {
    /// Returns the name used in the index file.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Lab => "lab",
            Self::Lesson => "lesson",
            Self::Setup => "setup",
            Self::Practice => "practice",
            Self::Puzzle => "puzzle",
            Self::Term => "term",
        }
    }
}

/// A search result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Target<'a> {
    /// The type of result.
    pub kind: Kind,
    /// The lab's id.
    pub lab: &'a str,
    /// The id of the lesson or puzzle, or of the lesson that explains the term. Empty if there is none. For a setup, its run spec
    /// or `LAB/EDITOR`, for practice, the id of the first skill, and for a lab, the anchor of a section of its essay.
    pub lesson: &'a str,
    /// Whether the lesson is on its lab's core path.
    pub is_core: bool,
    /// Whether the query asks for exactly the title, apart from spelling and words such as "what is". Only a search sets this.
    pub is_named: bool,
    /// The title in English and Chinese.
    pub title: [&'a str; 2],
    /// A term's definition, or the title of a lab's essay, in English and Chinese.
    pub definition: [&'a str; 2],
}

/// A target and the phrases by which it is found.
#[derive(Clone, Debug, Default)]
pub struct Document<'a> {
    /// The result to return.
    pub target: Target<'a>,
    /// Titles, ids and their synonyms, which rank highest.
    pub names: Vec<&'a str>,
    /// Subjects that the document introduces, each a phrase that a user might search for.
    pub topics: Vec<&'a str>,
    /// Related words, which rank below any match in the text.
    pub keywords: Vec<&'a str>,
    /// Running text, in which repeated matches rank higher.
    pub text: Vec<&'a str>,
}

impl Document<'_> {
    /// Returns the document's line in the index file.
    pub(crate) fn to_line(&self) -> String {
        let Target { kind, lab, lesson, is_core, is_named: _, title, definition } = self.target;
        let core = if is_core { "core" } else { "" };
        let mut line = String::new();
        for column in [kind.name(), lab, lesson, core].into_iter().chain(title).chain(definition) {
            line.extend(column.chars().map(|ch| if ch.is_ascii_whitespace() { ' ' } else { ch }));
            line.push('\t');
        }
        let fields = [&self.names, &self.topics, &self.keywords, &self.text];
        line + &fields.map(|phrases| normalize_fields(phrases)).join("\t") + "\n"
    }
}

/// A [`Document`] as read from the index file. Each field holds normalised phrases, separated by `|`.
pub(crate) struct Entry<'a> {
    pub(crate) target: Target<'a>,
    pub(crate) names: &'a str,
    pub(crate) topics: &'a str,
    pub(crate) keywords: &'a str,
    pub(crate) text: &'a str,
}

impl<'a> Entry<'a> {
    /// Parses a line of the index file, or returns `None` if it is not a document.
    pub(crate) fn parse(line: &'a str) -> Option<Self> {
        let mut columns = line.split('\t');
        let mut next = || columns.next();
        let name = next()?;
        let target = Target {
            kind: [Kind::Lab, Kind::Lesson, Kind::Setup, Kind::Practice, Kind::Puzzle, Kind::Term]
                .into_iter()
                .find(|kind| kind.name() == name)?,
            lab: next()?,
            lesson: next()?,
            is_core: !next()?.is_empty(),
            is_named: false,
            title: [next()?, next()?],
            definition: [next()?, next()?],
        };
        Some(Self { target, names: next()?, topics: next()?, keywords: next()?, text: next()? })
    }
}
