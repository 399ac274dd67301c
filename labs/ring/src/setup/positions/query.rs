//! A question about a Chord ring: `N8` asks for that server's fingers, and `N8 54` for its lookup of the key 54.
//!
//! The answer has three parts: a sentence, arrows across the ring, and a table.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::is_among;

use super::case::{Case, Key, Position, Token};
use super::chord::{Entry, Hop, Rings, check, numbers, table};
use super::{change, notation, strings};

/// The greatest number of fingers that are listed one by one. Beyond it, those with the same server are merged.
const MAX_LISTED_FINGERS: usize = 16;
/// The greatest number of fingers that a sentence names one by one.
const MAX_NAMED_FINGERS: usize = 10;

/// Returns whether a word of a question belongs to its server or its key, unlike some in `N8 looks up key 54`.
fn is_operand(word: &str) -> bool {
    !["-", "→"].contains(&word) && !is_among(word, strings::LOOKUP_WORDS)
}

/// Returns the key with this name, or else one at the position that the word gives, as `54` and `K54` do.
fn find_key(case: &Case, word: &str) -> Result<Key, Text> {
    let named = case.keys().into_iter().find(|key| key.name == word);
    let position = notation::position(word).or_else(|| notation::position_in(word, 'K'));
    match named.or(position.map(Key::at)) {
        Some(key) if case.wrap(key.position) == key.position => Ok(key),
        _ => Err(text!(strings::NO_SUCH_KEY, word = excerpt(word), first = case.first, last = case.last())),
    }
}

/// Says which failed servers a lookup skips, if any.
fn describe_skips(rings: &Rings<'_>, hops: &[Hop]) -> Option<Text> {
    let mut description: Option<Text> = None;
    for hop in hops.iter().filter(|hop| !hop.skipped.is_empty()) {
        let node = rings.after.case.name(hop.at.server);
        let next = text!(strings::SKIPS_FINGERS, node, servers = rings.names(&hop.skipped));
        description = Some(match description {
            Some(skips) => text!(strings::NEXT_SKIP, skips, next),
            None => next,
        });
    }
    description
}

/// A question about a server's fingers, or about its lookup of a key.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Query {
    pub(super) from: Token,
    pub(super) key: Option<Key>,
}

impl Query {
    /// Parses a server and an optional key, such as `N8 54`, in the ring `case` that follows any change to `before`.
    pub(super) fn parse(text: &str, before: &Case, case: &Case) -> Result<Self, Text> {
        check(before)?;
        check(case)?;
        let words = change::without_nouns(before, notation::bare_words(text).filter(|word| is_operand(word)));
        let (server, key) = match &words[..] {
            [server] => (server, None),
            [server, key] => (server, Some(key.as_str())),
            _ => return Err(text!(strings::NOT_A_QUERY)),
        };
        let found = change::find(case, server).map_err(|unknown| match change::find(before, server) {
            Ok(gone) => text!(strings::IS_GONE, node = before.name(gone.node)),
            Err(_) => unknown,
        })?;
        let from = Token { position: found.position, server: found.node };
        let key = match key {
            Some(word) => Some(find_key(case, word)?),
            None => None,
        };
        Ok(Self { from, key })
    }

    /// Returns a phrase that [`Query::parse`] accepts.
    pub(super) fn phrase(&self, case: &Case) -> String {
        let server = case.name(self.from.server);
        match &self.key {
            Some(key) => format!("{server} {}", key.name),
            None => server,
        }
    }

    /// Says what is asked.
    pub(super) fn describe(&self, case: &Case) -> Text {
        let node = case.name(self.from.server);
        match &self.key {
            Some(key) => text!(strings::READ_LOOKUP, node, key = key.position),
            None => text!(strings::READ_FINGERS, node),
        }
    }

    pub(super) fn answer(&self, rings: &Rings<'_>) -> Text {
        match &self.key {
            Some(key) => self.name_route(rings, key),
            None => self.name_fingers(rings),
        }
    }

    fn name_fingers(&self, rings: &Rings<'_>) -> Text {
        let case = rings.after.case;
        let mut fingers = rings.fingers(self.from.position);
        let node = case.name(self.from.server);
        let all = rings.names(&fingers);
        fingers.dedup();
        let sentence = if all.len() <= MAX_NAMED_FINGERS {
            text!(strings::FINGERS_ARE, node, list = all)
        } else {
            text!(strings::DISTINCT_FINGERS_ARE, node, list = rings.names(&fingers), count = all.len())
        };
        fingers.retain(|&finger| !rings.is_running(finger));
        if fingers.is_empty() {
            sentence
        } else {
            text!(strings::WITH_DEAD_FINGERS, sentence, servers = rings.names(&fingers))
        }
    }

    fn name_route(&self, rings: &Rings<'_>, Key { name: key, position }: &Key) -> Text {
        let case = rings.after.case;
        let hops = rings.route(self.from, *position);
        let route: Vec<Token> = hops.iter().map(|hop| hop.at).collect();
        let node = case.name(self.from.server);
        let owner = case.name(case.owner(*position));
        let template = match route.len() {
            _ if owner == node => strings::ROUTE_IS_LOCAL,
            1 => strings::ROUTE_IS_SUCCESSOR,
            _ => strings::ROUTE_IS,
        };
        let mut sentence = text!(template, node, key, owner, route = rings.names(&route).join(" → "));
        if let Some(skips) = describe_skips(rings, &hops) {
            sentence = text!(strings::WITH_SKIPPED, sentence, skips);
        }
        // A finger exactly at the key is not before it, so Chord does not use it. That surprises people, so it is mentioned.
        let has_finger_at_key = |token: &&Token| {
            rings.fingers(token.position).iter().any(|&it| it.position == *position && rings.is_running(it))
        };
        match route[..route.len() - 1].iter().find(has_finger_at_key) {
            Some(token) => {
                text!(strings::WITH_FINGER_AT_KEY, sentence, owner, node = case.name(token.server))
            }
            None => sentence,
        }
    }

    /// Returns the ends and label of an arrow for each distinct finger, or for each hop. The step to the owner is dashed.
    pub(super) fn arrows(&self, rings: &Rings<'_>) -> Vec<(Token, Token, Item)> {
        let mut arrows = Vec::new();
        if let Some(key) = &self.key {
            let route = rings.route(self.from, key.position);
            let owner = rings.after.successor(key.position);
            for (number, hop) in (1_usize..).zip(&route) {
                let to = route.get(number).map_or(owner, |next| next.at);
                arrows.push((hop.at, to, Item::plain(number).dashed(to == owner)));
            }
        } else {
            for group in rings.entries(self.from).chunk_by(|one, next| one.target == next.target) {
                let is_dashed = group.iter().any(|entry| entry.old.is_some() || entry.is_failed);
                arrows.push((self.from, group[0].target, Item::plain(numbers(group)).dashed(is_dashed)));
            }
        }
        arrows.retain(|(from, to, _)| from != to);
        arrows
    }

    /// Returns the finger table, or each hop with the finger that it uses.
    pub(super) fn table(&self, rings: &Rings<'_>) -> Table {
        if self.key.is_some() { self.route_table(rings) } else { self.finger_table(rings) }
    }

    fn route_table(&self, rings: &Rings<'_>) -> Table {
        let case = rings.after.case;
        let row = |(from, to, label): (Token, Token, Item)| {
            // The last hop, which is dashed, goes to the successor even if a finger names the same server.
            let finger = match rings.fingers(from.position).iter().rposition(|it| *it == to) {
                Some(index) if !label.is_dashed => (index + 1).to_text(),
                _ => text!(strings::SUCCESSOR),
            };
            let hop = format!("{} → {}", case.short_name(from.server), case.short_name(to.server));
            [label.dashed(false), Item::plain(hop), Item::plain(finger)]
        };
        let rows = self.arrows(rings).into_iter().map(row).collect();
        table([strings::STEP_HEADING, strings::ROUTE_HEADING, strings::FINGER_HEADING], rows)
    }

    fn finger_table(&self, rings: &Rings<'_>) -> Table {
        let before = rings.before.case;
        let after = rings.after.case;
        let all = rings.entries(self.from);
        let position = self.from.position;
        let is_merged = all.len() > MAX_LISTED_FINGERS;
        let row = |group: &[Entry]| {
            let offset: Position = 1 << (group[0].number - 1);
            // The sum is written out in a short table, with `≡` if it wraps round the ring.
            let start = match after.wrap(position + offset) {
                start if group.len() > 1 => format!("{start} …"),
                start if is_merged => start.to_string(),
                start if start == position + offset => format!("{position} + {offset} = {start}"),
                start => format!("{position} + {offset} ≡ {start}"),
            };
            [Item::plain(numbers(group)), Item::plain(start), group[0].item(before, after)]
        };
        let rows = all.chunk_by(|one, next| is_merged && one.is_like(next)).map(row).collect();
        table([strings::FINGER_HEADING, strings::START_HEADING, strings::NODE_HEADING], rows)
    }
}
