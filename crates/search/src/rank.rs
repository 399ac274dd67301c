//! Scores documents by the concepts that they contain.
//!
//! A lab is scored together with its lessons and terms, because a query's words are often spread over them. If a
//! concept is exactly one of the lab's subjects, the lab needs only most of the query. Otherwise one document must
//! contain all of it, so that common words do not add up to a result.

use std::cmp::Reverse;

use faultscope_core::collections::sort_by_key;
use futures_lite::future::yield_now;

use crate::document::{Entry, Kind, Target};
use crate::query::{Concept, Importance};

const MAX_LABS: usize = 6;
/// The greatest number of results of each kind, in the order in which they are returned.
const LIMITS: [(Kind, usize); 6] = [
    (Kind::Lab, MAX_LABS),
    (Kind::Lesson, 6),
    (Kind::Setup, 3),
    (Kind::Practice, MAX_LABS),
    (Kind::Puzzle, 8),
    (Kind::Term, 4),
];

const NAME_SCORE: usize = 600;
const TOPIC_SCORE: usize = 300;
const KEYWORD_SCORE: usize = 5;
/// The score of each of the first [`MAX_MENTIONS`] matches in the text.
const MENTION_SCORE: usize = 50;
const MAX_MENTIONS: usize = 6;
/// The extra score if the match is a whole name, or a whole topic of a lab.
const EXACT_BONUS: usize = 350;
/// The extra score of a core lesson. It is worth less than one more match in the text.
const CORE_BONUS: usize = 40;

/// A lab is dropped if the best one scores this many times as much.
const MAX_SCORE_RATIO: usize = 8;

/// The number of documents that are matched against a concept without yielding.
const ENTRIES_PER_YIELD: usize = 32;

/// How well one document matches one concept.
#[derive(Clone, Copy, Default)]
struct Match {
    /// Zero if the document lacks the concept.
    score: usize,
    /// Whether the concept is a whole name or topic.
    is_exact: bool,
}

impl Match {
    fn new(entry: &Entry<'_>, pattern: &str) -> Self {
        let score_of = |field: &str, score: usize| usize::from(field.contains(pattern)) * score;
        let heading = score_of(entry.names, NAME_SCORE) + score_of(entry.topics, TOPIC_SCORE);
        let lists =
            |field: &str| heading > 0 && field.split('|').any(|phrase| is_whole_match(phrase, pattern));
        let is_exact = lists(entry.names) || (entry.target.kind == Kind::Lab && lists(entry.topics));
        // `contains` is much faster than `matches`, and most documents have no match.
        let mentions = if entry.text.contains(pattern) {
            entry.text.matches(pattern).take(MAX_MENTIONS).count()
        } else {
            0
        };
        let body = score_of(entry.keywords, KEYWORD_SCORE) + mentions * MENTION_SCORE;
        Self { score: heading + body + usize::from(is_exact) * EXACT_BONUS, is_exact }
    }
}

/// Returns whether `pattern` matches every word of `phrase`.
fn is_whole_match(phrase: &str, pattern: &str) -> bool {
    let completes_word = |rest: &str| !pattern.ends_with(' ') && !rest.trim_end().contains(' ');
    phrase.strip_prefix(pattern).is_some_and(|rest| rest.is_empty() || completes_word(rest))
}

/// How well every document matches one concept.
struct Matches {
    importance: Importance,
    /// One match per entry.
    by_entry: Vec<Match>,
    /// The number of labs in which the concept occurs.
    lab_count: usize,
    /// Whether it is a subject of any lab.
    is_taught: bool,
    is_technical: bool,
}

impl Matches {
    async fn new(concept: &Concept, entries: &[Entry<'_>], labs: &[Vec<usize>]) -> Self {
        let best_match = |entry: &Entry<'_>| {
            let mut best = Match::new(entry, &concept.pattern);
            for other in concept.alternatives.iter().map(|pattern| Match::new(entry, pattern)) {
                best.score = best.score.max(other.score * 3 / 4);
                best.is_exact |= other.is_exact;
            }
            best
        };
        let mut by_entry: Vec<Match> = Vec::with_capacity(entries.len());
        for batch in entries.chunks(ENTRIES_PER_YIELD) {
            by_entry.extend(batch.iter().map(best_match));
            yield_now().await;
        }
        let lab_count = labs.iter().filter(|lab| lab.iter().any(|&at| by_entry[at].score > 0)).count();
        let is_taught = by_entry.iter().any(|found| found.is_exact);
        Self {
            importance: concept.importance,
            by_entry,
            lab_count,
            is_taught,
            is_technical: concept.is_technical,
        }
    }

    fn occurs_in(&self, documents: &[usize]) -> bool {
        documents.iter().any(|&at| self.by_entry[at].score > 0)
    }

    fn is_subject_of(&self, lab: &[usize]) -> bool {
        self.importance == Importance::Required && lab.iter().any(|&at| self.by_entry[at].is_exact)
    }

    /// Returns a document's score. The fewer labs a concept occurs in, the more it counts.
    fn score(&self, document: usize) -> usize {
        let divisor = if self.importance == Importance::Optional { 4 } else { 1 };
        self.by_entry[document].score * 12 / (self.lab_count + 11) / divisor
    }
}

/// Returns the best few labs, lessons and terms for a query with the given subjects.
pub(crate) async fn best_targets<'a>(entries: &[Entry<'a>], subjects: &[Vec<Concept>]) -> Vec<Target<'a>> {
    let labs = group_by_lab(entries);
    let mut hits: Vec<(usize, Target<'a>)> = entries.iter().map(|entry| (0, entry.target)).collect();
    for concepts in subjects {
        let mut query = Vec::new();
        for concept in concepts {
            query.push(Matches::new(concept, entries, &labs).await);
        }
        let mut scored = Vec::new();
        for lab in &labs {
            scored.extend(score_lab(&query, entries, lab, labs.len()));
            yield_now().await;
        }
        let best = scored.iter().map(|lab| lab.score).max().unwrap_or_default();
        for lab in scored.iter().filter(|lab| lab.score * MAX_SCORE_RATIO >= best) {
            for &(document, score) in &lab.documents {
                hits[document].0 += score;
            }
        }
    }
    hits.retain(|(score, _)| *score > 0);
    sort_by_key(&mut hits, |(score, _)| Reverse(*score));
    // No lesson or term is returned without its lab.
    let ranked_labs = hits.iter().filter(|(_, target)| target.kind == Kind::Lab);
    let omitted: Vec<&str> = ranked_labs.skip(MAX_LABS).map(|(_, target)| target.lab).collect();
    hits.retain(|(_, target)| !omitted.contains(&target.lab));
    let mut targets = Vec::new();
    for (kind, limit) in LIMITS {
        targets
            .extend(hits.iter().map(|(_, target)| *target).filter(|target| target.kind == kind).take(limit));
    }
    targets
}

/// Returns the positions of each lab's entries.
fn group_by_lab(entries: &[Entry<'_>]) -> Vec<Vec<usize>> {
    let mut labs: Vec<Vec<usize>> = Vec::new();
    for (position, entry) in entries.iter().enumerate() {
        match labs.iter_mut().find(|lab| entries[lab[0]].target.lab == entry.target.lab) {
            Some(lab) => lab.push(position),
            None => labs.push(vec![position]),
        }
    }
    labs
}

/// A lab that matches a query.
struct ScoredLab {
    score: usize,
    /// The position and score of each matching document, including the lab's own.
    documents: Vec<(usize, usize)>,
}

/// Scores the entries at the positions `lab`, or returns `None` if the lab does not match.
fn score_lab(query: &[Matches], entries: &[Entry<'_>], lab: &[usize], lab_count: usize) -> Option<ScoredLab> {
    let own = lab.iter().copied().find(|&at| entries[at].target.kind == Kind::Lab);
    let has_subject = query.iter().any(|concept| concept.is_subject_of(lab));
    let is_match = |document: usize| {
        if !has_subject {
            return contains_all(query, document);
        }
        // A lesson need not repeat what its lab is about.
        let is_relevant =
            |concept: &Matches| concept.importance == Importance::Required && concept.occurs_in(&[document]);
        query.iter().any(is_relevant)
            && contains_most(query, &[document, own.unwrap_or(document)], lab, lab_count)
    };
    let matching: Vec<usize> = lab.iter().copied().filter(|&at| is_match(at)).collect();
    if matching.is_empty() && !(has_subject && contains_most(query, lab, lab, lab_count)) {
        return None;
    }
    let total = |document: usize| query.iter().map(|concept| concept.score(document)).sum::<usize>();
    let best_of_each = query.iter().filter_map(|concept| lab.iter().map(|&at| concept.score(at)).max());
    let totals = || matching.iter().map(|&at| total(at));
    let score = best_of_each.sum::<usize>()
        + totals().max().unwrap_or_default()
        + totals().sum::<usize>() / 8
        + own.map_or(0, total);
    // Many mentions of one concept must not make up for the lack of another.
    let is_missing =
        |concept: &&Matches| concept.importance == Importance::Required && !concept.occurs_in(lab);
    let score = score / (1 + 2 * query.iter().filter(is_missing).count());
    let others = matching
        .iter()
        .filter(|&&at| Some(at) != own)
        .map(|&at| (at, total(at) + usize::from(entries[at].target.is_core) * CORE_BONUS + score / 8));
    Some(ScoredLab { score, documents: others.chain(own.map(|at| (at, score))).collect() })
}

/// Returns whether a document contains every concept. It may lack generic words if it is named after another concept.
fn contains_all(query: &[Matches], document: usize) -> bool {
    let mut required = query.iter().filter(|concept| concept.importance == Importance::Required).peekable();
    let is_specific = required.peek().is_some();
    let is_named = required.any(|concept| concept.by_entry[document].score > TOPIC_SCORE);
    is_specific
        && query.iter().all(|concept| match concept.importance {
            Importance::Required | Importance::Fragment => concept.occurs_in(&[document]),
            Importance::Optional => is_named || concept.occurs_in(&[document]),
            Importance::Pair => true,
        })
}

/// Returns whether some documents of `lab` together contain more than half of the query.
///
/// A subject of the lab weighs more than other words if it is technical or few labs mention it, because those words then
/// only qualify it. A missing subject of another lab weighs less, because the query is then about both.
fn contains_most(query: &[Matches], documents: &[usize], lab: &[usize], lab_count: usize) -> bool {
    let weight = |concept: &Matches| match concept.importance {
        Importance::Required if concept.is_subject_of(lab) => {
            let is_rare = concept.lab_count * 3 <= lab_count;
            (2 + usize::from(is_rare)) * if concept.is_technical { 3 } else { 1 }
        }
        Importance::Required if concept.is_taught && !concept.occurs_in(lab) => 1,
        Importance::Required => 2,
        Importance::Fragment => 1,
        Importance::Optional | Importance::Pair => 0,
    };
    let is_found =
        |concept: &&Matches| concept.importance == Importance::Required && concept.occurs_in(documents);
    2 * query.iter().filter(is_found).map(weight).sum::<usize>() > query.iter().map(weight).sum()
}
