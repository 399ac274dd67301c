//! Full-text search over labs, lessons and glossary terms.
//!
//! The CLI builds the [`Index`], the site ships it as a text file, and the search page queries it without
//! loading any lab. A query is answered in three stages, each in its own module: typing errors are corrected, the
//! query is divided into concepts, and documents are scored by the concepts that they contain. Matching ignores case,
//! punctuation and common English word endings.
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

mod document;
mod normalize;
mod query;
mod rank;
mod section;
mod spelling;
mod vocabulary;

use document::Entry;
pub use document::{Document, Kind, Target};
use futures_lite::future::{block_on, yield_now};
pub use normalize::is_han;
use normalize::normalize;
pub use section::Section;
use vocabulary::Vocabulary;

/// The number of characters of a query that are read, which bounds the time of a search.
const MAX_QUERY_CHARS: usize = 120;

/// A search index, stored as one line of tab-separated columns per document, section or group of words.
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
        self.0 += &document.to_line();
    }

    /// Adds the next section of a lab's essay.
    pub fn add_section(&mut self, section: &Section<'_>) {
        self.0 += &section.to_line();
    }

    /// Adds words that help to understand queries.
    ///
    /// Each line of `source` lists phrases, separated by commas. They are synonyms, unless the line starts with
    /// one of these labels. Lines that start with `#` are comments.
    ///
    /// - `filler:` The phrases are ignored, such as "what is".
    /// - `generic:` They affect the ranking, but a result need not contain them, such as "algorithm".
    /// - `conjunction:` They separate subjects that are searched for independently, such as "versus".
    pub fn add_vocabulary(&mut self, source: &str) {
        self.0.extend(vocabulary::to_lines(source));
    }

    /// Returns the best few labs, then lessons, then terms, each best first.
    ///
    /// `query` may be a term or a question, in English, Chinese or both. Each word may be incomplete or have one
    /// typing error. The result is empty if no lab is about most of the query.
    pub fn search(&self, query: &str) -> Vec<Target<'_>> {
        block_on(self.search_async(query))
    }

    /// Like [`Index::search`], but yields after each pass over the index.
    pub async fn search_async(&self, query: &str) -> Vec<Target<'_>> {
        let query: String = query.chars().take(MAX_QUERY_CHARS).map(normalize::to_half_width).collect();
        if normalize(&query).trim().is_empty() {
            return Vec::new();
        }
        let entries: Vec<Entry<'_>> = self.0.lines().filter_map(Entry::parse).collect();
        yield_now().await;
        let vocabulary = Vocabulary::new(&self.0, &entries);
        let text = normalize(&spelling::correct_english(&query, &vocabulary).await);
        let targets = self.find(&text, &entries, &vocabulary).await;
        if !targets.is_empty() {
            return targets;
        }
        for corrected in spelling::chinese_corrections(&text, &vocabulary).await {
            if query::is_understood(&corrected, &vocabulary).await {
                return self.find(&corrected, &entries, &vocabulary).await;
            }
        }
        Vec::new()
    }

    /// Returns the results for a normalised `text`, without correcting it.
    async fn find<'a>(
        &'a self,
        text: &str,
        entries: &[Entry<'a>],
        vocabulary: &Vocabulary<'_>,
    ) -> Vec<Target<'a>> {
        let query = query::parse(text, vocabulary).await;
        let mut targets = rank::best_targets(entries, &query).await;
        let subject = query::only_subject(&query);
        for target in &mut targets {
            let titles = target.title.map(normalize);
            target.is_named = titles.iter().any(|title| title == text || Some(title.as_str()) == subject);
        }
        let lessons: Vec<Target<'_>> = targets.iter().copied().filter(|it| it.kind == Kind::Lesson).collect();
        for target in targets.iter_mut().filter(|it| it.kind == Kind::Lab) {
            yield_now().await;
            let lesson = lessons.iter().find(|it| it.lab == target.lab).map(|it| it.lesson);
            target.lesson = section::best_anchor(&self.0, target.lab, &query, lesson);
        }
        targets
    }
}

/// A text that is prepared once for looking up many phrases.
pub struct SearchableText(String);

impl SearchableText {
    /// Joins texts, so that no match spans two of them.
    pub fn new(texts: &[&str]) -> Self {
        Self(normalize::normalize_fields(texts))
    }

    /// Returns whether any of `phrases` occurs, matching whole words as a search does.
    pub fn mentions(&self, phrases: &[&str]) -> bool {
        let mut phrases = phrases.iter().map(|phrase| normalize(phrase));
        phrases.any(|phrase| !phrase.trim().is_empty() && self.0.contains(&phrase))
    }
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

    /// Indexes labs given as id and topics, and a small vocabulary.
    fn labs(labs: &[(&str, &[&str])]) -> Index {
        let mut index = Index::default();
        for &(lab, topics) in labs {
            let target = Target { lab, ..Target::default() };
            index.add(&Document { target, topics: topics.to_vec(), ..Document::default() });
        }
        index.add_vocabulary(
            "# A comment: a\nfiller: what, is, 什么是, 的, 性, 区别\ngeneric: algorithm, 算法\nconjunction: vs, 和\n\
             consensus, 共识, 一致性算法",
        );
        index
    }

    #[test]
    fn questions_compounds_and_synonyms_are_understood() {
        let index = labs(&[
            ("a", &["consensus"]),
            ("b", &["分区容忍", "CAP"]),
            ("c", &["ZooKeeper", "分布式锁", "isolation"]),
        ]);
        for (query, expected) in [
            ("What is consensus?", &["a"][..]),
            ("consensus algorithms", &["a"]),
            ("一致性算法", &["a"]),
            ("什么是分区容忍性", &["b"]),
            ("ＣＡＰ算法", &["b"]),
            ("分区融忍性", &["b"]),
            ("区分容忍", &["b"]),
            ("ZooKeeper分布式锁", &["c"]),
            ("可重入分布式锁", &["c"]),
            ("is", &["c"]),
            ("whatis zookeper", &["c"]),
            ("共识和CAP的区别", &["b", "a"]),
            ("what is", &[]),
            ("sorting algorithm", &[]),
            ("分布式文件", &[]),
        ] {
            let found: Vec<_> = index.search(query).iter().map(|target| target.lab).collect();
            assert_eq!(found, expected, "{query}");
        }
    }

    #[test]
    fn lab_precedes_the_lesson_through_which_it_matches() {
        let mut index = labs(&[("a", &[]), ("b", &[])]);
        let lesson = Target { kind: Kind::Lesson, lab: "b", lesson: "one", ..Target::default() };
        index.add(&Document { target: lesson, names: vec!["Leases"], ..Document::default() });
        assert_eq!(index.search("lease"), [Target { lab: "b", ..Target::default() }, lesson]);
    }

    #[test]
    fn chinese_matches_inside_sentences() {
        let index = index(&[("a", "A", "使用一致性哈希时"), ("b", "B", "一致的哈希值")]);
        assert_eq!(find(&index, "一致性哈希"), ["a"]);
        assert_eq!(find(&index, "哈希"), ["a", "b"]);
    }
}
