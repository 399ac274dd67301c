//! Fills the placeholders of a lesson's text, such as `{L}` and `{L.term}`, from a run.
//!
//! | Placeholder | Becomes |
//! |---|---|
//! | `{n1}`, `{L}` | The name of a node, given its id or a name that `as L` has bound |
//! | `{L.term}`, `{count role = leader}` | The value of a query |
//! | `{time}` | The virtual time |
//! | `{n1.votes\|vote\|votes}` | The singular if the value is 1, or else the plural |
//!
//! Any other text in braces, such as the set `{a, b}`, stays as it is.

use faultscope_core::NodeId;
use faultscope_framework::run::names::NameError;
use faultscope_framework::run::predicate::Query;
use faultscope_framework::run::session::{MAX_NODE_NAME_CHARS, Session};
use faultscope_lab::i18n::{LIST_SEPARATOR, Lang, format_list, push_name};
use faultscope_lab::units::{format_duration, format_thousands};
use faultscope_sim::SimState;
use serde_json::Value;

use super::scope::PLACEHOLDER;
use crate::strings;

/// The meaning of the text between a pair of braces.
pub(crate) enum Placeholder {
    /// A node's name or a value, in words.
    Filled(String),
    /// A field of a node that is down and has lost it.
    Lost(NodeId),
    /// A field that does not exist.
    Unknown,
    /// Ordinary text, such as a set.
    Literal,
}

impl Placeholder {
    /// Evaluates `key` at the session's cursor. The last binding of a name applies.
    pub(crate) fn evaluate(key: &str, session: &Session, bindings: &[(String, NodeId)], lang: Lang) -> Self {
        let name = key.split('|').next().unwrap_or(key);
        let value = match named_node(name, bindings).or_else(|| session.authors_names().node(name)) {
            Some(node) => Self::Filled(session.node_name(node, lang)),
            // The cursor's world keeps the time of its last step.
            None if name == "time" => Self::Filled(format_duration(session.now_us())),
            None => {
                let with_names = |text: &str| session.with_node_names(text, lang);
                Self::query(name, session, session.state(), bindings, &with_names, lang)
            }
        };
        match value {
            Self::Filled(text) if name != key => {
                plural_form(key, text == "1").map_or(Self::Literal, |form| Self::Filled(form.to_owned()))
            }
            other => other,
        }
    }

    /// Evaluates a query in a state of the session's run. `with_names` replaces the ids of nodes in a text.
    pub(crate) fn query(
        source: &str,
        session: &Session,
        state: &SimState,
        bindings: &[(String, NodeId)],
        with_names: &dyn Fn(&str) -> String,
        lang: Lang,
    ) -> Self {
        let Some(query) = Query::parse(source, &session.authors_names(), &|name| named_node(name, bindings))
        else {
            return Self::Literal;
        };
        match query.value(session.variant(), session.settings(), state) {
            Some(value) => Self::Filled(describe(&value, query.is_time(), with_names, lang)),
            None => query.stopped_node(state).map_or(Self::Unknown, Self::Lost),
        }
    }

    /// Returns the text that replaces the placeholder, or `None` to keep it as written.
    pub(crate) fn into_text(self, lang: Lang) -> Option<String> {
        match self {
            Self::Filled(text) => Some(text),
            Self::Lost(_) => Some(strings::VALUE_UNKNOWN.get(lang).to_owned()),
            Self::Unknown | Self::Literal => None,
        }
    }
}

/// Rejects text in braces that is no placeholder, but looks like one with a misspelt node.
///
/// `{a, b}` is an ordinary set. `{Anne.status}` is rejected because `status` is a real field. If the lesson names its
/// nodes, `{Anne}` is rejected too, as is any single word or anything close to one of the names.
pub(crate) fn check_literal(text: &str, session: &Session) -> Result<(), NameError> {
    if !text.starts_with(char::is_alphanumeric) || text.contains([',', '，', '、', ':', '=']) {
        return Ok(());
    }
    let names = session.authors_names();
    // A name may contain dots, so any of them could be the one before a field.
    for (at, _) in text.match_indices('.').take(MAX_NODE_NAME_CHARS) {
        let query = Query::parse(&format!("NODE{}", &text[at..]), &names, &|_| Some(PLACEHOLDER));
        if query.is_some_and(|query| session.check_query(&query).is_ok()) {
            return Err(NameError::unknown_node(&text[..at], &names));
        }
    }
    let is_word = !text.contains([' ', '.']) && !names.all().is_empty();
    let candidates = [text, text.split('.').next().unwrap_or(text)];
    match candidates.into_iter().find(|it| it.parse::<u64>().is_err() && (is_word || names.resembles(it))) {
        Some(word) => Err(NameError::unknown_node(word, &names)),
        None => Ok(()),
    }
}

/// Returns the node that has `name` as its id, or to which it was last bound.
pub(crate) fn named_node(name: &str, bindings: &[(String, NodeId)]) -> Option<NodeId> {
    let bound = bindings.iter().rfind(|(bound, _)| bound == name);
    bound.map(|&(_, node)| node).or_else(|| name.parse().ok())
}

/// Returns one of the two forms in a key such as `n1.votes|vote|votes`, or `None` if it has none.
pub(crate) fn plural_form(key: &str, is_one: bool) -> Option<&str> {
    let (singular, plural) = key.split_once('|')?.1.split_once('|')?;
    Some(if is_one { singular } else { plural })
}

/// Evaluates a key such as `NODE|run.steps`: the entries of `nodes` in that map of the run's summary, in parentheses. The
/// text is empty unless each node has one. Returns `None` for any other key.
pub(crate) fn aside(key: &str, nodes: &[NodeId], session: &Session, lang: Lang) -> Option<String> {
    let (_, field) = key.split_once("|run.")?;
    let summary = session.variant().summary(session.state(), session.settings());
    let map = summary.get(field)?;
    let entries: Option<Vec<&str>> = nodes.iter().map(|node| map.get(node.to_string())?.as_str()).collect();
    let text = entries.map(|entries| escape(&entries.join(LIST_SEPARATOR.get(lang))));
    Some(match (text, lang) {
        (None, _) => String::new(),
        (Some(text), Lang::En) => format!(" ({text})"),
        (Some(text), Lang::Zh) => format!("（{text}）"),
    })
}

/// The key of the placeholder that stands for an opening brace.
pub(crate) const BRACE_KEY: &str = "{";

/// Escapes the user's text for a template that still has placeholders to fill.
pub(crate) fn escape(text: &str) -> String {
    text.replace(BRACE_KEY, "{{}")
}

/// Returns a value in words. `with_names` replaces the ids of nodes in a text.
pub(crate) fn describe(
    value: &Value,
    is_time: bool,
    with_names: &dyn Fn(&str) -> String,
    lang: Lang,
) -> String {
    let list = |items: Vec<String>| {
        if items.is_empty() { strings::VALUE_NONE.get(lang).to_owned() } else { format_list(&items, lang) }
    };
    let inner = |value| describe(value, is_time, with_names, lang);
    match value {
        Value::Null => list(Vec::new()),
        Value::Bool(value) => value.to_string(),
        Value::Number(number) => match number.as_u64() {
            Some(us) if is_time => format_duration(us),
            Some(number) => format_thousands(number),
            None => number.to_string(),
        },
        Value::String(text) => with_names(text),
        Value::Array(items) => list(items.iter().map(inner).collect()),
        Value::Object(map) => {
            let entry = |(key, value): (&String, _)| format!("{}={}", with_names(key), inner(value));
            list(map.iter().map(entry).collect())
        }
    }
}

/// Returns the text between each pair of braces.
pub(crate) fn keys(text: &str) -> impl Iterator<Item = &str> {
    text.split('{').skip(1).filter_map(|part| Some(part.split_once('}')?.0))
}

/// Replaces each `{KEY}` for which `value` returns a text, and joins numbers to their units.
pub(crate) fn fill(mut rest: &str, value: &dyn Fn(&str) -> Option<String>) -> String {
    let mut filled = String::new();
    while let Some((before, after)) = rest.split_once('{') {
        filled.push_str(before);
        if let Some((key, following)) = after.split_once('}')
            && let Some(text) = value(key)
        {
            rest = push_name(&mut filled, &text, following);
        } else {
            filled.push('{');
            rest = after;
        }
    }
    join_units(&(filled + rest))
}

/// Joins numbers to their units with non-breaking spaces.
fn join_units(text: &str) -> String {
    let is_unit = |word: &str| {
        let end = word.find(|ch: char| !ch.is_alphabetic() && ch != '%').unwrap_or(word.len());
        matches!(&word[..end], "%" | "µs" | "ms" | "s" | "KB" | "MB")
    };
    let mut joined = String::with_capacity(text.len());
    for (index, word) in text.split(' ').enumerate() {
        let follows_number = joined.ends_with(|ch: char| ch.is_ascii_digit()) && is_unit(word);
        if index > 0 {
            joined.push(if follows_number { '\u{a0}' } else { ' ' });
        }
        joined.push_str(word);
    }
    joined
}

#[cfg(test)]
mod tests {
    use lab_ball::LAB;
    use serde_json::json;

    use super::*;
    use crate::{Lesson, LessonErrorKind, Player};

    fn narrate(step: &str) -> Result<String, LessonErrorKind> {
        let lesson = Lesson::parse(&format!("run ball:again;r1;s1;players=3\nname n2 Ann\nstep\n{step}"));
        let (mut session, mut player) = Player::new(&LAB, &lesson.unwrap()).map_err(|error| error.kind)?;
        player.next(&mut session).map_err(|error| error.kind)?;
        // The text describes the end of the step, wherever the cursor is.
        session.seek_step(0);
        Ok(player.narration(Lang::En))
    }

    #[test]
    fn numbers_stay_joined_to_their_units() {
        assert_eq!(join_units("39 % in 150 ms, or 11.3 s."), "39\u{a0}% in 150\u{a0}ms, or 11.3\u{a0}s.");
        assert_eq!(join_units("3 servers  see n1 spread"), "3 servers  see n1 spread");
    }

    #[test]
    fn placeholders_describe_the_end_of_the_step() {
        let step = "  until time >= 1ms\n  do crash.n2\n  until any.status = down as X\n  until time >= 40ms\n  \
                    text: {X} is {X.status} at {time}; {count status = up} {count status = up|is|are} up, {count status = down|one is|many are} not. {a, b} {x.y} {";
        assert_eq!(narrate(step).unwrap(), "Ann is down at 40\u{a0}ms; 2 are up, one is not. {a, b} {x.y} {");
    }

    #[test]
    fn unknown_fields_and_controls_are_errors() {
        for key in ["n1.colour", "n9.status", "run.total", "n9", "count status = Up", "Ann.colour"] {
            let error = narrate(&format!("  until time >= 1ms\n  text: {{{key}}}")).unwrap_err();
            assert!(matches!(error, LessonErrorKind::Name(_)), "{key}: {error:?}");
        }
        let lost = narrate("  until time >= 1ms\n  do crash.Ann\n  text: {n2.caught}");
        assert_eq!(lost, Err(LessonErrorKind::NoValue("n2.caught".to_owned())));
        assert!(matches!(narrate("  control players\n  text: x"), Err(LessonErrorKind::UnknownControl(..))));
    }

    #[test]
    fn misspelt_names_are_errors() {
        for key in ["Anne", "ANN", "Anne.status", "Anne.colour", "A nn", "Bernard", "x.y.status", "Anne|a|b"]
        {
            let error = narrate(&format!("  text: {{{key}}}")).unwrap_err().message(Lang::En);
            assert!(error.starts_with("this run has no node"), "{key}: {error}");
        }
        assert_eq!(
            narrate("  text: {Ann} has { milk }, {1} and {}").unwrap(),
            "Ann has { milk }, {1} and {}"
        );
    }

    #[test]
    fn values_are_written_for_readers() {
        for (value, is_time, english, chinese) in [
            (json!(1748), false, "1,748", "1,748"),
            (json!(-3), false, "-3", "-3"),
            (json!([1_250, 153_600, 2_004_000]), true, "1.2 ms, 154 ms and 2 s", "1.2 ms、154 ms 和 2 s"),
            (json!(["dog", "fox"]), false, "dog and fox", "dog 和 fox"),
            (json!([]), false, "none", "无"),
            (json!({"x": 1}), false, "x=1", "x=1"),
        ] {
            let texts = [Lang::En, Lang::Zh].map(|lang| describe(&value, is_time, &str::to_owned, lang));
            assert_eq!(texts, [english, chinese]);
        }
    }
}
