//! Full-text search over labs, lessons and glossary terms.
//!
//! The CLI builds the [`Index`], the site ships it as a text file, and the home page queries it without
//! loading any lab. Matching ignores case, punctuation and common English word endings, and tolerates a
//! typing error.
//!
//! # Examples
//!
//! ```
//! use faultscope_search::{Document, Index, Kind, Target};
//!
//! let target = Target { kind: Kind::Lesson, lab: "ring", lesson: "join", ..Target::default() };
//! let mut index = Index::default();
//! index.add(&Document { target, text: vec!["The ring rebalances."], ..Document::default() });
//! assert_eq!(index.search("Rebalancing"), [target]);
//! ```

mod normalize;
mod spelling;

use std::cmp::Reverse;

use faultscope_core::collections::sort_by_key;

pub use normalize::is_han;
use normalize::{normalize, normalize_fields};

/// The score per match and the maximum number of matches counted, for a document's names, topics, keywords and
/// text in that order.
const FIELD_WEIGHTS: [(usize, usize); 4] = [(600, 1), (300, 1), (5, 1), (50, 6)];
/// The extra score of a document with a name that equals the query.
const EXACT_NAME_BONUS: usize = 350;
/// The extra score of a core lesson. It is worth less than one more match in the text.
const CORE_BONUS: usize = 40;

/// The type of a search result.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// A lab.
    #[default]
    Lab,
    /// A lesson.
    Lesson,
    /// A glossary term.
    Term,
}

impl Kind {
    /// Returns the name used in the index file.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Lab => "lab",
            Self::Lesson => "lesson",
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
    /// The id of the lesson, or of the lesson that explains the term. Empty if there is none.
    pub lesson: &'a str,
    /// Whether the lesson is on its lab's core path.
    pub is_core: bool,
    /// The title in English and Chinese.
    pub title: [&'a str; 2],
    /// A term's definition in English and Chinese.
    pub definition: [&'a str; 2],
}

/// A target and the phrases by which it is found.
#[derive(Clone, Debug, Default)]
pub struct Document<'a> {
    /// The result to return.
    pub target: Target<'a>,
    /// Titles, ids and their synonyms, which rank highest.
    pub names: Vec<&'a str>,
    /// Subjects that the document introduces.
    pub topics: Vec<&'a str>,
    /// Related words, which rank below any match in the text.
    pub keywords: Vec<&'a str>,
    /// Running text, in which repeated matches rank higher.
    pub text: Vec<&'a str>,
}

/// A search index, stored as one line of tab-separated columns per document.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Index(String);

impl From<String> for Index {
    /// Wraps the output of [`Index::as_str`]. Searches skip malformed lines.
    fn from(text: String) -> Self {
        Self(text)
    }
}

impl Index {
    /// Returns the contents of the index file.
    pub fn as_str(&self) -> &str {
        &self.0
    }

    /// Adds a document. Documents with equal scores are returned in the order in which they were added.
    pub fn add(&mut self, document: &Document<'_>) {
        let Target { kind, lab, lesson, is_core, title, definition } = document.target;
        let core = if is_core { "core" } else { "" };
        for column in [kind.name(), lab, lesson, core].into_iter().chain(title).chain(definition) {
            self.0.extend(column.chars().map(|ch| if ch.is_ascii_whitespace() { ' ' } else { ch }));
            self.0.push('\t');
        }
        let fields = [&document.names, &document.topics, &document.keywords, &document.text];
        self.0 += &fields.map(|phrases| normalize_fields(phrases)).join("\t");
        self.0.push('\n');
    }

    /// Returns the matching targets, best first.
    ///
    /// The query is matched as a phrase of whole words. If that finds nothing, its last word may be
    /// incomplete, and failing that its words may occur anywhere in a document. As a last resort, each unknown word
    /// may have one typing error.
    pub fn search(&self, query: &str) -> Vec<Target<'_>> {
        let hits = self.search_as_typed(query);
        if !hits.is_empty() {
            return hits;
        }
        let corrected = spelling::correct(query, &self.0);
        if corrected == query { hits } else { self.search_as_typed(&corrected) }
    }

    fn search_as_typed(&self, query: &str) -> Vec<Target<'_>> {
        let phrase = normalize(query);
        if phrase.trim().is_empty() {
            return Vec::new();
        }
        let words = query.split_whitespace().map(normalize).filter(|word| !word.trim().is_empty());
        let words = words.map(|word| as_prefix(&word)).collect();
        let attempts = [vec![phrase.clone()], vec![as_prefix(&phrase)], words];
        attempts.iter().map(|patterns| self.rank(patterns)).find(|hits| !hits.is_empty()).unwrap_or_default()
    }

    /// Ranks the documents that contain every pattern.
    fn rank(&self, patterns: &[String]) -> Vec<Target<'_>> {
        let mut hits = Vec::new();
        for (target, fields) in self.0.lines().filter_map(parse_line) {
            let total: Option<usize> = patterns.iter().map(|pattern| score(&fields, pattern)).sum();
            hits.extend(total.map(|total| (total + usize::from(target.is_core) * CORE_BONUS, target)));
        }
        sort_by_key(&mut hits, |(score, _)| Reverse(*score));
        hits.into_iter().map(|(_, target)| target).collect()
    }
}

/// Counts the occurrences of `phrase` in `text`, matching whole words as a search does.
pub fn count_mentions(text: &str, phrase: &str) -> usize {
    let phrase = normalize(phrase);
    if phrase.trim().is_empty() { 0 } else { normalize(text).matches(&phrase).count() }
}

/// Lets a pattern's last word match longer words. A partly typed "-ing" ending is removed, because the index holds
/// only stems.
fn as_prefix(pattern: &str) -> String {
    let pattern = pattern.trim_end();
    let stem = pattern.strip_suffix("in").or_else(|| pattern.strip_suffix('i'));
    let is_long = |stem: &&str| stem.rsplit(' ').next().is_some_and(|word| word.len() >= 4);
    stem.filter(is_long).unwrap_or(pattern).to_owned()
}

/// Scores a document's fields, or returns `None` if the pattern does not occur.
fn score(fields: &[&str; 4], pattern: &str) -> Option<usize> {
    let weighted = fields.iter().zip(FIELD_WEIGHTS);
    let score: usize =
        weighted.map(|(field, (weight, limit))| weight * field.matches(pattern).take(limit).count()).sum();
    let is_exact = || fields[0].split('|').any(|name| name == pattern);
    (score > 0).then(|| score + usize::from(is_exact()) * EXACT_NAME_BONUS)
}

fn parse_line(line: &str) -> Option<(Target<'_>, [&str; 4])> {
    let mut columns = line.split('\t');
    let mut next = || columns.next();
    let name = next()?;
    let target = Target {
        kind: [Kind::Lab, Kind::Lesson, Kind::Term].into_iter().find(|kind| kind.name() == name)?,
        lab: next()?,
        lesson: next()?,
        is_core: !next()?.is_empty(),
        title: [next()?, next()?],
        definition: [next()?, next()?],
    };
    Some((target, [next()?, next()?, next()?, next()?]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Indexes lessons given as id, name and text.
    fn index(lessons: &[(&str, &str, &str)]) -> Index {
        let mut index = Index::default();
        for &(lesson, name, text) in lessons {
            let target = Target { kind: Kind::Lesson, lesson, title: [name, "a\tb"], ..Target::default() };
            index.add(&Document { target, names: vec![name], text: vec![text], ..Document::default() });
        }
        Index::from(format!("<!doctype html>\nlab\tshort\n{}", index.as_str()))
    }

    fn find<'a>(index: &'a Index, query: &str) -> Vec<&'a str> {
        index.search(query).iter().map(|target| target.lesson).collect()
    }

    #[test]
    fn names_rank_above_frequent_and_single_mentions() {
        let index = index(&[
            ("once", "A", "A lease."),
            ("twice", "B", "One lease, two leases."),
            ("title", "Expired leases", ""),
            ("exact", "Leases", ""),
            ("other", "C", "Release it."),
        ]);
        assert_eq!(find(&index, "lease"), ["exact", "title", "twice", "once"]);
    }

    #[test]
    fn whole_words_take_precedence_over_prefixes_and_scattered_words() {
        let index = index(&[("cap", "A", "The CAP theorem"), ("load", "B", "Hashing keys by capacity")]);
        assert_eq!(find(&index, "cap"), ["cap"]);
        for query in ["capa", "hashin", "capacity hash"] {
            assert_eq!(find(&index, query), ["load"], "{query}");
        }
        for query in ["", " - ", "|", "capacity theorem"] {
            assert_eq!(find(&index, query), [""; 0], "{query}");
        }
    }

    #[test]
    fn one_typing_error_is_tolerated() {
        let index = index(&[("ring", "Consistent hashing", "Hash a key."), ("cash", "Cash", "A bank.")]);
        for query in
            ["consitent hashing", "Consistant-Hashing", "consistent hashign", "connsistent 。", "hahs"]
        {
            assert_eq!(find(&index, query), ["ring"], "{query}");
        }
        assert_eq!(find(&index, "cash"), ["cash"], "a known word is not corrected");
        assert_eq!(find(&index, "dash"), ["ring"], "the more frequent word wins");
        for query in ["cnsitent", "kex"] {
            assert_eq!(find(&index, query), [""; 0], "{query}");
        }
    }

    #[test]
    fn chinese_matches_inside_sentences() {
        let index = index(&[("a", "A", "使用一致性哈希时"), ("b", "B", "一致的哈希值")]);
        assert_eq!(find(&index, "一致性哈希"), ["a"]);
        assert_eq!(find(&index, "哈希"), ["a", "b"]);
    }
}
