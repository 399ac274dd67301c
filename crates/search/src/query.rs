//! Divides a query into concepts.
//!
//! Chinese has no spaces, and an English term can have several words. So both are segmented in the same way, into the
//! fewest and best-known phrases: "什么是分区容忍性" becomes a filler, a term and a suffix.

use futures_lite::future::yield_now;

use crate::normalize::is_han;
use crate::vocabulary::{Role, Vocabulary};

/// The greatest number of words in a phrase. Each Chinese character is a word.
const MAX_PHRASE_WORDS: usize = 16;

/// Endings that derive one English word from another, as they appear in stems.
const DERIVED_ENDINGS: [&str; 12] =
    ["ation", "ion", "anc", "ant", "enci", "enc", "ent", "iti", "ator", "at", "er", "li"];
/// The length of the shortest root that identifies a family of words.
const MIN_ROOT_LETTERS: usize = 5;

/// The length of a normalised phrase of three Chinese characters or eleven letters.
const LONG_PHRASE_BYTES: usize = 13;

/// How much a concept matters to a result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Importance {
    /// A result must contain most such concepts.
    Required,
    /// A single Chinese character that belongs to no known word. It counts as half of a required concept.
    Fragment,
    /// A generic word, which a result need not contain.
    Optional,
    /// Two neighbouring concepts as one phrase, which only improves the rank.
    Pair,
}

/// One thing that a query asks for.
pub(crate) struct Concept {
    /// The normalised phrase as typed. Without a final space, its last word also matches longer words.
    pub(crate) pattern: String,
    /// Other patterns with the same meaning.
    pub(crate) alternatives: Vec<String>,
    pub(crate) importance: Importance,
    /// Whether the phrase is unlikely to have an everyday meaning: it is long, or English in a Chinese sentence.
    pub(crate) is_technical: bool,
}

/// Consecutive words of a query.
#[derive(Clone)]
struct Segment {
    phrase: String,
    /// `None` for a word that the index lacks.
    role: Option<Role>,
}

/// Returns the concepts of each subject that the normalised `text` asks about.
pub(crate) async fn parse(text: &str, vocabulary: &Vocabulary<'_>) -> Vec<Vec<Concept>> {
    let mut segments = segment(text, vocabulary).await;
    // On its own, a word as short as "is" is the start of another, such as "isolation".
    if let [only @ Segment { role: Some(Role::Filler | Role::Conjunction), .. }] = segments.as_mut_slice() {
        only.role = only.role.filter(|_| only.phrase.trim().len() > 3);
    }
    let is_specific = |segment: &Segment| matches!(segment.role, None | Some(Role::Subject));
    // A query of only generic words, such as a product's name, is about those.
    let generic = if segments.iter().any(is_specific) { Importance::Optional } else { Importance::Required };
    let parts = segments.split(|segment| segment.role == Some(Role::Conjunction));
    parts.map(|part| concepts(part, generic, vocabulary)).collect()
}

/// Returns the pattern of a [parsed](parse) query's concept, if it has only one.
pub(crate) fn only_subject(subjects: &[Vec<Concept>]) -> Option<&str> {
    let [concepts] = subjects else { return None };
    let [only] = &concepts[..] else { return None };
    Some(&only.pattern)
}

/// Returns whether the index knows every word of the normalised `text`.
pub(crate) async fn is_understood(text: &str, vocabulary: &Vocabulary<'_>) -> bool {
    segment(text, vocabulary).await.iter().all(|segment| segment.role.is_some())
}

fn concepts(segments: &[Segment], generic: Importance, vocabulary: &Vocabulary<'_>) -> Vec<Concept> {
    let mut concepts = Vec::new();
    let is_chinese = segments.iter().any(|segment| segment.phrase.contains(is_han));
    let mut previous: Option<&str> = None;
    for Segment { phrase, role } in segments {
        let importance = match role {
            Some(Role::Filler | Role::Conjunction) => continue,
            Some(Role::Generic) => generic,
            None if segments.len() > 1 && phrase.contains(is_han) => Importance::Fragment,
            None | Some(Role::Subject) => Importance::Required,
        };
        let pattern = if role.is_some() { phrase.clone() } else { as_prefix(phrase) };
        if let Some(first) = previous.replace(phrase) {
            let pattern = format!("{}{pattern}", first.trim_end());
            concepts.push(Concept {
                pattern,
                alternatives: Vec::new(),
                importance: Importance::Pair,
                is_technical: false,
            });
        }
        let synonyms = vocabulary.synonyms(phrase).into_iter().map(str::to_owned);
        let alternatives = synonyms.chain(root(phrase)).collect();
        let is_technical = phrase.len() >= LONG_PHRASE_BYTES || (is_chinese && phrase.is_ascii());
        concepts.push(Concept { pattern, alternatives, importance, is_technical });
    }
    concepts
}

/// Finds the cheapest segmentation by dynamic programming.
async fn segment(text: &str, vocabulary: &Vocabulary<'_>) -> Vec<Segment> {
    let words: Vec<&str> = text.split_whitespace().collect();
    // The cost and the segments of each prefix of the words.
    let mut best: Vec<(usize, Vec<Segment>)> = vec![(0, Vec::new())];
    for end in 1..=words.len() {
        yield_now().await;
        let candidates = (end.saturating_sub(MAX_PHRASE_WORDS)..end).filter_map(|start| {
            let (cost, segment) = classify(&words[start..end], vocabulary)?;
            Some((best[start].0 + cost, start, segment))
        });
        // A single word is always a candidate.
        let Some((cost, start, last)) = candidates.min_by_key(|(cost, ..)| *cost) else { break };
        best.push((cost, [best[start].1.as_slice(), &[last]].concat()));
    }
    best.pop().unwrap_or_default().1
}

/// Returns the cost of treating `words` as one segment, or `None` if they cannot be one.
fn classify(words: &[&str], vocabulary: &Vocabulary<'_>) -> Option<(usize, Segment)> {
    let phrase = format!(" {} ", words.join(" "));
    let han_count = words.iter().filter(|word| word.contains(is_han)).count();
    // Most Chinese words have two characters, and one character occurs in too many of them to mean anything.
    let is_one_word = matches!((words.len(), han_count), (1, 0) | (2, 2));
    let (cost, role) = match vocabulary.role(&phrase) {
        Some(Role::Subject) => (10, Some(Role::Subject)),
        Some(role) => (9, Some(role)),
        None if is_one_word && vocabulary.occurs(&phrase) => (14, Some(Role::Subject)),
        None if words.len() == 1 => (20, None),
        None => return None,
    };
    Some((cost, Segment { phrase, role }))
}

/// Lets a word match longer words. A partly typed "-ing" ending is removed, because the index holds only stems.
fn as_prefix(word: &str) -> String {
    let word = word.trim_end();
    let stem = word.strip_suffix("in").or_else(|| word.strip_suffix('i'));
    stem.filter(|stem| stem.trim().len() >= 4).unwrap_or(word).to_owned()
}

/// Returns a pattern for the words that share a root with a phrase's last word, such as "tolerant" and "tolerance".
fn root(phrase: &str) -> Option<String> {
    let is_long = |root: &&str| root.rsplit(' ').next().is_some_and(|word| word.len() >= MIN_ROOT_LETTERS);
    let mut roots = DERIVED_ENDINGS.iter().filter_map(|ending| phrase.trim_end().strip_suffix(ending));
    roots.find(is_long).map(str::to_owned)
}
