//! What a teacher sets, and its link.

use std::fmt;

use base64ct::{Base64UrlUnpadded, Encoding};
use faultscope_lesson::import::decode_fragment;
use faultscope_program_check::FaultLevel;
use faultscope_sim::hash_text;

use crate::Error;
use crate::limits::{MAX_ITEMS, MAX_QUESTIONS, printable};

/// A titled list of items. It is displayed as its URL fragment, `assignment:ID;TITLE;ITEM;…;CHECKSUM`, with the title in
/// base64url.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    id: u32,
    title: String,
    items: Vec<Item>,
}

/// One thing that is assigned. It is displayed as in a link, such as `skill.LAB.ID.3`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Item {
    /// The lab's id.
    pub lab: String,
    /// The id of the lesson, puzzle, skill or variant.
    pub id: String,
    /// What the student does.
    pub kind: ItemKind,
}

/// What a student does for an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemKind {
    /// Answers a lesson's questions.
    Lesson,
    /// Solves the exercise that ends a lesson.
    Exercise,
    /// Solves a puzzle.
    Puzzle,
    /// Answers this many questions of a skill.
    Skill(u8),
    /// Writes a program that passes every fault level up to this one.
    Challenge(FaultLevel),
    /// Something that only another version knows. The item's id is its whole text.
    Unknown,
}

impl Assignment {
    /// The start of every assignment's fragment.
    pub const PREFIX: &str = "assignment:";
    /// The length to which a title is cut, in characters.
    pub const MAX_TITLE_CHARS: usize = 80;

    /// Creates an assignment. `id` should be random, so that the same items give other seeds next year.
    ///
    /// # Errors
    /// Returns [`Error::Size`] if there are no items, too many, or two that assign the same thing.
    pub fn new(id: u32, title: &str, items: Vec<Item>) -> Result<Self, Error> {
        let questions = |item: &Item| if let ItemKind::Skill(count) = item.kind { count.into() } else { 0 };
        let is_valid = |(index, item): (usize, &Item)| {
            item.kind != ItemKind::Skill(0) && !items[..index].iter().any(|other| other.has_topic_of(item))
        };
        if !(1..=MAX_ITEMS).contains(&items.len())
            || items.iter().map(questions).sum::<usize>() > MAX_QUESTIONS
            || !items.iter().enumerate().all(is_valid)
        {
            return Err(Error::Size);
        }
        let title: String = printable(title).chars().take(Self::MAX_TITLE_CHARS).collect();
        Ok(Self { id, title: title.trim_end().to_owned(), items })
    }

    /// Parses a fragment or a whole URL. The items are not looked up.
    ///
    /// # Errors
    /// Returns [`Error`] if the link is incomplete or was edited.
    pub fn parse(link: &str) -> Result<Self, Error> {
        let link = decode_fragment(link);
        let (_, fields) = link.rsplit_once(Self::PREFIX).ok_or(Error::Link)?;
        let fields = fields.split_once('/').map_or(fields, |(fields, _)| fields);
        let (body, _) =
            fields.rsplit_once(';').filter(|(body, sum)| checksum(body) == *sum).ok_or(Error::Link)?;
        let [id, title, items @ ..] = &Vec::from_iter(body.split(';'))[..] else { return Err(Error::Link) };
        let id = u32::from_str_radix(id, 16).map_err(|_| Error::Link)?;
        let title = Base64UrlUnpadded::decode_vec(title).map_err(|_| Error::Link)?;
        let unknown = |text: &str| Item { lab: String::new(), id: text.to_owned(), kind: ItemKind::Unknown };
        let items = items.iter().map(|&text| Item::parse(text).unwrap_or_else(|| unknown(text)));
        Self::new(id, &String::from_utf8_lossy(&title), items.collect())
    }

    /// Returns the random id.
    pub const fn id(&self) -> u32 {
        self.id
    }

    /// Returns the title, which has no control characters.
    pub fn title(&self) -> &str {
        &self.title
    }

    /// Returns the items, in order.
    pub fn items(&self) -> &[Item] {
        &self.items
    }

    /// Returns a name that any file system accepts, made of the title and `detail`.
    pub fn file_name(&self, detail: &str, extension: &str) -> String {
        // File systems allow 255 bytes, and a character takes up to four.
        let [title, detail] = [&self.title, detail].map(|text| text.chars().take(28).collect::<String>());
        let text = format!("{title} {detail}");
        let words = text.split(|ch: char| !ch.is_alphanumeric()).filter(|word| !word.is_empty());
        format!("{}.{extension}", Vec::from_iter(words).join("-"))
    }
}

fn checksum(body: &str) -> String {
    format!("{:08x}", hash_text(body) as u32)
}

impl fmt::Display for Assignment {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let items = Vec::from_iter(self.items.iter().map(Item::to_string)).join(";");
        let body =
            format!("{:08x};{};{items}", self.id, Base64UrlUnpadded::encode_string(self.title.as_bytes()));
        write!(f, "{}{body};{}", Self::PREFIX, checksum(&body))
    }
}

impl Item {
    /// Parses an item as it is displayed.
    pub fn parse(text: &str) -> Option<Self> {
        let [kind, lab, id, rest @ ..] = &Vec::from_iter(text.split('.'))[..] else { return None };
        let kind = match (*kind, rest) {
            ("lesson", []) => ItemKind::Lesson,
            ("exercise", []) => ItemKind::Exercise,
            ("puzzle", []) => ItemKind::Puzzle,
            ("skill", [count]) => ItemKind::Skill(count.parse().ok()?),
            ("challenge", [level]) => {
                ItemKind::Challenge(FaultLevel::ALL.into_iter().find(|it| it.id() == *level)?)
            }
            _ => return None,
        };
        Some(Self { lab: (*lab).to_owned(), id: (*id).to_owned(), kind })
    }

    /// Returns whether the items differ at most in their number of questions or fault level.
    pub fn has_topic_of(&self, other: &Self) -> bool {
        let [kind, other_kind] = [&self.kind, &other.kind].map(std::mem::discriminant);
        (&self.lab, &self.id, kind) == (&other.lab, &other.id, other_kind)
    }
}

impl fmt::Display for Item {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { lab, id, kind } = self;
        match kind {
            ItemKind::Lesson => write!(f, "lesson.{lab}.{id}"),
            ItemKind::Exercise => write!(f, "exercise.{lab}.{id}"),
            ItemKind::Puzzle => write!(f, "puzzle.{lab}.{id}"),
            ItemKind::Skill(count) => write!(f, "skill.{lab}.{id}.{count}"),
            ItemKind::Challenge(level) => write!(f, "challenge.{lab}.{id}.{}", level.id()),
            ItemKind::Unknown => f.write_str(id),
        }
    }
}
