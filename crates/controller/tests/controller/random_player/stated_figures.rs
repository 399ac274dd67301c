//! Compares each count, owner and winner in the large sentence with one that an oracle works out from the nodes.
//!
//! The sentence is read as a user reads it, from its English words. The narrator's file only tells which of them are figures,
//! and [`MEANINGS`] what those claim where a placeholder's name does not.

use std::collections::BTreeSet;
use std::ops::Range;

use faultscope_conformance::oracles::{self, Figure, Oracle, Subject};
use faultscope_sim::World;

use crate::prelude::*;

/// Words of a line, a placeholder in that line, and the figure that it must then equal.
const MEANINGS: &[(&str, &str, &str)] = &[
    ("It is the new leader", "NODE", "run.leader"),
    ("the new leader {NODE}", "NODE", "run.leader"),
    ("{NODE} leads term", "NODE", "run.leader"),
    ("{L} leads term", "L", "run.leader"),
    ("{S} leads term", "S", "run.leader"),
    ("and so replaces", "NODE", "run.leader"),
    ("wins", "body.term", "node.won_term"),
    ("wins", "body.votes", "node.votes"),
    ("wins", "count status != absent", "node.voters"),
    ("won term {NODE.term}", "NODE.term", "node.won_term"),
    ("won term {FROM.term}", "FROM.term", "node.won_term"),
    ("{N} has joined", "N", "joined"),
    ("{N} has left", "N", "left"),
    ("has joined, and took", "run.moved_keys", "node.owned_keys"),
    ("became the owner of", "run.moved_keys", "node.owned_keys"),
    ("{run.mover_position}", "run.mover_position", "node.position"),
    ("from the copy on", "run.read_server", "holder"),
    ("client cannot exchange messages with {run.cut_off}", "run.cut_off", "run.unreachable"),
];

/// The placeholders that say what the other figures of their line are about.
const NODE_SUBJECTS: [&str; 3] = ["N", "NODE", "run.mover"];
const KEY_SUBJECTS: [&str; 3] = ["run.lookup_key", "run.read_key", "setting.look_up"];

/// The endings of the placeholders that stand for words. All others with a value are numbers or nodes.
const WORDS: [&str; 5] = ["_key", "_names", "look_up", "body.key", "without_coordinator"];

/// The figures that no oracle works out.
const UNCHECKED: &[&str] = &[
    // These are causes, or say what a request, a message or an entry was.
    "node.blocked_commit_index",
    "node.pending_write.term",
    "run.abandoned_key",
    "run.call_key",
    "run.deposed",
    "run.disruptor",
    "run.first_copy",
    "run.lost_index",
    "run.message.to",
    // These give the state of a fault, or of a request that it delays.
    "run.asking",
    "run.blocked_on_other",
    "run.erased_banks",
    "run.outdated",
    "which state = aborted-unilaterally",
];

/// The words before a clause that is about an earlier moment.
const PAST_PREFIXES: [&str; 5] = [
    "earlier in the replay: ",
    "earlier request: ",
    "earlier transfer: ",
    "the latest request: ",
    "overlapping transfers: ",
];

/// Words by which a line is in the past tense.
const PAST_TENSES: [&str; 2] = ["No vote came from", "was missing from"];

/// A figure that a sentence states.
#[derive(Debug)]
struct Claim {
    name: String,
    node: Option<NodeId>,
    stated: Figure,
}

/// The claims of one line of the narrator's file, which must hold together.
#[derive(Debug)]
struct Clause {
    line: &'static str,
    /// Its place in the sentence.
    span: Range<usize>,
    key: String,
    claims: Vec<Claim>,
    /// Whether the sentence says that the run has gone on since.
    is_past: bool,
}

impl Clause {
    /// Describes the first claim that the oracle contradicts.
    fn error(&self, oracle: &dyn Oracle, world: &World) -> Option<String> {
        self.claims.iter().find_map(|Claim { name, node, stated }| {
            let right = oracle.work_out(world, name, Subject { node: *node, key: &self.key })?;
            (!right.contains(stated)).then(|| format!("{name} is {right:?}, not {stated:?}"))
        })
    }
}

fn english_lines(lab: &Lab) -> BTreeSet<&'static str> {
    let lines = faultscope_catalogue::narrator_text(lab).lines();
    lines.filter_map(|line| line.trim_start().strip_prefix("en: ")).collect()
}

/// Reads a placeholder's number, nodes or keys. Returns `None` if the text is something else.
fn parse_figure(placeholder: &str, text: &str, session: &Session) -> Option<Figure> {
    let is_allowed = |ch: char| match WORDS.iter().any(|it| placeholder.ends_with(it)) {
        true => ch.is_alphanumeric() || ch == '-',
        false => ch.is_ascii_digit() || ch == ',',
    };
    let item = |words: &str| {
        let words = words.trim_start_matches("the ");
        let mut ids = session.world().nodes().map(|node| node.id);
        match ids.find(|&id| session.node_name(id, Lang::En).eq_ignore_ascii_case(words)) {
            Some(id) => Some(id.to_string()),
            None => (words.chars().all(is_allowed) && !words.ends_with(',')).then(|| words.replace(',', "")),
        }
    };
    let mut figure: Figure =
        text.split(", ").flat_map(|it| it.split(" and ")).map(item).collect::<Option<_>>()?;
    figure.sort();
    Some(figure)
}

/// Matches the start of `text`, which is in lower case, with a line and its full stop. Adds the placeholders that stand for
/// figures to `found`, and returns the rest of the text.
fn match_line<'a>(
    line: &'static str,
    text: &'a str,
    session: &Session,
    found: &mut Vec<(&'static str, Figure)>,
) -> Option<&'a str> {
    let Some((words, rest)) = line.split_once('{') else {
        return text.strip_prefix(&line.to_lowercase())?.strip_prefix('.');
    };
    let text = text.strip_prefix(&words.to_lowercase())?;
    // A choice of words may itself contain a placeholder.
    let mut depth = 1;
    let (placeholder, rest) = rest.split_once(|ch| {
        depth += i32::from(ch == '{') - i32::from(ch == '}');
        depth == 0
    })?;
    let has_value = placeholder.contains(['.', '=']) || placeholder.chars().all(|ch| ch.is_ascii_uppercase());
    let is_figure = has_value && !placeholder.contains('|');
    if placeholder.contains('|') && !placeholder.contains('{') {
        let mut choices = placeholder.split('|').skip(1);
        return choices
            .find_map(|it| match_line(rest, text.strip_prefix(&it.to_lowercase())?, session, found));
    }
    let sentence = text.split(". ").next()?;
    (1..=sentence.len()).filter(|&end| text.is_char_boundary(end)).find_map(|end| {
        let figure = if is_figure { Some(parse_figure(placeholder, &text[..end], session)?) } else { None };
        let after = match_line(rest, &text[end..], session, found)?;
        found.extend(figure.map(|figure| (placeholder, figure)));
        Some(after)
    })
}

/// Returns the name of the figure that a placeholder in a line states, and the placeholder of the node that this is about.
fn meaning(line: &str, placeholder: &'static str) -> (String, Option<&'static str>) {
    let of_node =
        placeholder.split_once('.').filter(|(node, _)| node.chars().all(|ch| ch.is_ascii_uppercase()));
    let name = match MEANINGS.iter().find(|(words, own, _)| *own == placeholder && line.contains(words)) {
        Some((.., name)) => (*name).to_owned(),
        None => of_node.map_or(placeholder.to_owned(), |(_, field)| format!("node.{field}")),
    };
    (name, of_node.map(|(node, _)| node))
}

/// Finds the lines of the narrator's file in a sentence.
fn clauses(sentence: &str, session: &Session) -> Vec<Clause> {
    let text = sentence.to_lowercase();
    let ends = [". ", ": ", ". now "].into_iter().flat_map(|it| text.match_indices(it));
    let starts = Vec::from_iter(ends.map(|(at, end)| at + end.len()).chain([0]));
    let read = |line: &'static str, start: usize| {
        let mut found = Vec::new();
        let after = match_line(line, &text[start..], session, &mut found)?;
        let first_of = |placeholders: &[&str]| {
            found.iter().find(|(it, _)| placeholders.contains(it)).map(|(_, figure)| figure[0].clone())
        };
        let claim = |(placeholder, stated): &(&'static str, Figure)| {
            let (name, own_node) = meaning(line, placeholder);
            let node = own_node.map_or_else(|| first_of(&NODE_SUBJECTS), |it| first_of(&[it]));
            Claim { name, node: node.and_then(|id| id.parse().ok()), stated: stated.clone() }
        };
        Some(Clause {
            line,
            span: start..text.len() - after.len(),
            key: first_of(&KEY_SUBJECTS).unwrap_or_default(),
            claims: found.iter().map(claim).collect(),
            is_past: after.starts_with(" then: ")
                || PAST_TENSES.iter().any(|it| line.contains(it))
                || PAST_PREFIXES.iter().any(|it| text[..start].ends_with(it)),
        })
    };
    let lines = english_lines(session.lab()).into_iter();
    let mut clauses =
        Vec::from_iter(lines.flat_map(|line| starts.iter().filter_map(move |&start| read(line, start))));
    // One line may be the beginning or the end of another.
    let spans = Vec::from_iter(clauses.iter().map(|it| it.span.clone()));
    clauses.retain(|Clause { span, .. }| {
        !spans.iter().any(|it| it != span && it.start <= span.start && span.end <= it.end)
    });
    clauses
}

/// Describes each false figure of an English sentence at the session's cursor. A clause about the past need only have been true.
pub(super) fn problems(sentence: &str, session: &Session) -> Vec<String> {
    let Some(mut oracle) = oracles::of(session.lab().id) else { return Vec::new() };
    let mut clauses = clauses(sentence, session);
    session.run().replay_world(session.step(), |world, step| {
        oracle.observe(world, step);
        if !step.notes.is_empty() || step.op.is_some() {
            clauses.retain(|clause| !clause.is_past || clause.error(&*oracle, world).is_some());
        }
    });
    let problem = |clause: &Clause| {
        let error = clause.error(&*oracle, session.world())?;
        Some(format!("a figure is false in “{}”\n{error}: {sentence}", clause.line))
    };
    clauses.iter().filter_map(problem).collect()
}

/// Without this, a new or reworded line could escape the comparison.
#[test]
fn every_figure_in_a_narrator_has_an_oracle() {
    let (mut all_lines, mut unknown) = (Vec::new(), BTreeSet::new());
    for id in ["commit", "raft", "ring"] {
        let (page, mut oracle) = (crate::narrator::play(id), oracles::of(id).unwrap());
        let session = page.session();
        session.run().replay_world(session.step(), |world, step| oracle.observe(world, step));
        for line in english_lines(session.lab()) {
            all_lines.push(line);
            for placeholder in line.split('{').skip(1).filter_map(|it| Some(it.split_once('}')?.0)) {
                let (name, _) = meaning(line, placeholder);
                let is_figure =
                    name != placeholder || ["run.", "count ", "which "].iter().any(|it| name.starts_with(it));
                let is_known = oracle.work_out(session.world(), &name, Subject::default()).is_some();
                if is_figure
                    && !is_known
                    && !placeholder.contains('|')
                    && !KEY_SUBJECTS.contains(&placeholder)
                {
                    unknown.insert(name);
                }
            }
        }
    }
    assert_eq!(unknown, UNCHECKED.iter().map(|it| (*it).to_owned()).collect());
    for (words, placeholder, _) in MEANINGS {
        let placeholder = format!("{{{placeholder}}}");
        assert!(all_lines.iter().any(|it| it.contains(words) && it.contains(&placeholder)), "{words}");
    }
}

#[test]
fn each_kind_of_false_figure_is_found() {
    for (lab, buttons, falsehoods) in [
        ("raft", &["crash-leader"][..], &[("3 of 5", "4 of 5"), ("of 5", "of 4"), ("term 2", "term 3")][..]),
        ("raft", &["crash-leader"], &[("n2 times out", "n3 times out")]),
        ("ring", &["add-server"; 3], &[("with 5 keys", "with 6 keys"), ("cache-6 has", "cache-5 has")]),
        ("ring", &["remove-server"], &[("to cache-2", "to cache-1"), ("only its ", "only its 1")]),
        ("ring", &[], &[("is on cache-3", "is on cache-1"), ("hashes to ", "hashes to 1")]),
        ("commit", &["crash-coordinator"], &[("Bank A, Bank B and", "Bank B and")]),
    ] {
        let mut page = crate::narrator::play(lab);
        for id in buttons {
            let session = page.session();
            let controls = session.variant().controls(session.world(), session.settings());
            drop(session);
            page.send(Intent::Press(controls.iter().position(|it| it.id == *id).unwrap()));
            page.listen(20);
        }
        let sentence = page.controller.state.narrator_view().sentence.as_ref().unwrap().text();
        assert_eq!(problems(&sentence, &page.session()), [""; 0]);
        for (right, wrong) in falsehoods {
            let spoiled = sentence.replace(right, wrong);
            assert_ne!(problems(&spoiled, &page.session()), [""; 0], "{wrong}: {spoiled}");
        }
    }
    let page = crate::narrator::play("commit");
    for (banks, total, is_true) in [(3, 300, true), (2, 300, false), (3, 320, false)] {
        let sentence = format!(
            "The transfer shown is committed at {banks} banks, because each voted YES, and the total is still ${total}."
        );
        assert_eq!(problems(&sentence, &page.session()).is_empty(), is_true, "{sentence}");
    }
}
