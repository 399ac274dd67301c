//! The owners and shares that a valid form gives.

use std::rc::Rc;

use faultscope_lab::i18n::excerpt;
use faultscope_practice::setup::{Edit, listed};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};

use super::form::{Form, changed_server};
use super::picture::{KeyChip, Row};
use super::{CHANGE, KEYS, LATER_PARTITIONS, Mistake, PARTITIONS, SERVERS, join};
use crate::setup::clients::{List, Pool, Server, Weights, entries};
use crate::setup::strings;

const MAX_KEYS: usize = 100;
/// The largest total of [`Weights::Absolute`], which bounds the time that an edit takes.
const MAX_TOTAL_WEIGHT: u64 = 1000;
/// The most by which rounding makes the shares add up to less than 1.
const ROUNDING_ERROR: f64 = 1e-6;

/// A valid form with its pools, which are the same if there is no change.
pub(super) struct Solution {
    pub(super) form: Form,
    pub(super) before: Rc<Pool>,
    pub(super) after: Rc<Pool>,
    /// The fraction of all keys that would move, if there is a change.
    pub(super) moved_share: Option<f64>,
    lookups: Vec<Lookup>,
}

/// A key with its server before and after the change. Either is `None` if the key then has no fixed server.
struct Lookup {
    key: String,
    from: Option<Server>,
    to: Option<Server>,
}

impl Solution {
    /// Builds the pools, reusing those of `previous` that have not changed.
    pub(super) fn new(form: &Form, previous: Option<&Self>) -> Result<Self, Mistake> {
        let (list_key, change_key) =
            if form.has_partitions() { (PARTITIONS, LATER_PARTITIONS) } else { (SERVERS, CHANGE) };
        let previous = previous.filter(|it| it.form.source() == form.source());
        let before = match previous {
            Some(previous) => Rc::clone(&previous.before),
            None => Rc::new(form.list().and_then(build_pool).map_err(|reason| (list_key, reason))?),
        };
        let later = form.later_list(&before.list).map_err(|reason| (change_key, reason))?;
        let after = match previous {
            _ if later.servers == before.list.servers => Rc::clone(&before),
            Some(previous) if previous.after.list.servers == later.servers => Rc::clone(&previous.after),
            _ => Rc::new(before.change_to(build_pool(later).map_err(|reason| (change_key, reason))?)),
        };
        if form.keys().count() > MAX_KEYS {
            return Err((KEYS, text!(strings::LIST_TOO_MANY_KEYS, max = MAX_KEYS)));
        }
        // A real key may have a comma, but hardly ever a space after it.
        if let Some(line) = form.keys().find(|key| key.contains(", ") || key.contains(['，', '、'])) {
            return Err((KEYS, text!(strings::LIST_SEVERAL_KEYS, line = excerpt(line))));
        }
        let moved_share = (!Rc::ptr_eq(&before, &after)).then(|| before.moved_share(&after));
        let mut lookups = Vec::new();
        for key in form.keys() {
            let owner =
                |pool: &Pool| pool.owner(key).map(Option::<&Server>::cloned).map_err(|reason| (KEYS, reason));
            let from = owner(&before)?;
            let to = if moved_share.is_some() { owner(&after)? } else { from.clone() };
            lookups.push(Lookup { key: key.to_owned(), from, to });
        }
        Ok(Self { form: form.clone(), before, after, moved_share, lookups })
    }

    fn label(&self, server: Option<&Server>) -> Text {
        match server {
            None => text!(strings::LIST_NO_OWNER),
            Some(Server { name, .. }) if self.form.has_partitions() => text!(strings::LIST_PARTITION, name),
            Some(Server { name, is_down: true, .. }) => text!(strings::LIST_DOWN, name),
            Some(server) => server.name.to_text(),
        }
    }

    /// Describes the first key that moves, or else the first key, and says what is hashed for it.
    pub(super) fn answer(&self) -> Text {
        let notes = self.form.pool.iter().map(|name| text!(strings::LIST_IN_POOL, name = excerpt(name)));
        let moving = self.lookups.iter().find(|it| identity(it.from.as_ref()) != identity(it.to.as_ref()));
        let Some(Lookup { key, from, to }) = moving.or(self.lookups.first()) else {
            return notes.fold(text!(strings::LIST_NO_KEYS), join);
        };
        let hashed = self.before.describe_key(key);
        let key = excerpt(key);
        let from = self.label(from.as_ref());
        let to = self.label(to.as_ref());
        let owner = match (moving, self.moved_share) {
            (Some(_), _) => text!(strings::LIST_KEY_MOVES, key, from, to),
            (None, Some(_)) => text!(strings::LIST_KEY_STAYS, key, to),
            (None, None) => text!(strings::LIST_KEY_OWNER, key, to),
        };
        hashed.into_iter().chain(notes).fold(owner, join)
    }

    /// Says which servers the list has, and with which weights.
    pub(super) fn describe_servers(&self) -> Text {
        let servers = self.before.list.servers.iter().map(|server| self.describe_server(server));
        text!(strings::READ_SERVERS, servers = listed(servers.collect()))
    }

    pub(super) fn describe_keys(&self) -> Text {
        if self.lookups.is_empty() {
            return Text::default();
        }
        let keys = self.lookups.iter().map(|lookup| format!("“{}”", excerpt(&lookup.key)).to_text());
        text!(strings::READ_KEYS, keys = listed(keys.collect()))
    }

    fn describe_server(&self, server: &Server) -> Text {
        let name = self.label(Some(server));
        if server.weight > 1 { text!(strings::READ_WEIGHT, name, weight = server.weight) } else { name }
    }

    /// Says how the servers differ after the change.
    pub(super) fn describe_change(&self) -> Text {
        let before = &self.before.list.servers;
        let after = &self.after.list.servers;
        let added = after
            .iter()
            .filter(|it| !before.contains(it))
            .map(|it| text!(strings::READ_ADDED, name = self.describe_server(it)));
        let removed = before.iter().filter(|it| self.after.index_of(it).is_none());
        listed(
            added
                .chain(removed.map(|it| text!(strings::READ_REMOVED, name = self.label(Some(it)))))
                .collect(),
        )
    }

    /// Returns the label and edit of a tap on `server`: undo its entries among `changes`, or else remove it.
    fn toggle(server: &Server, changes: &[(&str, Server)]) -> (Text, Edit) {
        let removal = format!("-{}", server.name);
        let others = changes.iter().filter(|(_, changed)| changed.identity != server.identity);
        let mut kept: Vec<_> = others.map(|(entry, _)| *entry).collect();
        let label = if kept.len() < changes.len() {
            strings::LIST_UNDO
        } else {
            kept.push(&removal);
            strings::LIST_REMOVE
        };
        (text!(label, name = server.name), Edit { key: CHANGE, text: kept.join(", ") })
    }

    pub(super) fn rows(&self) -> Vec<Row<'_>> {
        let Self { form, before, after, lookups, .. } = self;
        let shares = before.shares();
        let later_shares = after.shares();
        let changes: Vec<_> = entries(&form.change)
            .filter_map(|(_, entry)| Some((entry, changed_server(&before.list, entry).ok()?)))
            .collect();
        let chips = |server: Option<&Server>| {
            let chips = lookups.iter().map(|Lookup { key, from, to }| KeyChip {
                key,
                before: identity(from.as_ref()) == identity(server),
                after: identity(to.as_ref()) == identity(server),
            });
            chips.filter(|chip| chip.before || chip.after).collect::<Vec<_>>()
        };
        let row = |(number, server): (usize, &Server)| Row {
            number,
            name: self.label(Some(after.index_of(server).map_or(server, |index| &after.list.servers[index]))),
            before: shares.get(number).copied(),
            after: after.index_of(server).map(|index| later_shares[index]),
            keys: chips(Some(server)),
            tap: (!form.has_partitions()).then(|| Self::toggle(server, &changes)),
        };
        let joining = after.list.servers.iter().filter(|server| before.index_of(server).is_none());
        let mut rows: Vec<_> = before.list.servers.iter().chain(joining).enumerate().map(row).collect();
        let rest = [&shares, &later_shares].map(|shares| (1.0 - shares.iter().sum::<f64>()).max(0.0));
        let keys = chips(None);
        if !keys.is_empty() || rest.iter().any(|&share| share > ROUNDING_ERROR) {
            let [before, after] = rest.map(Some);
            rows.push(Row { number: rows.len(), name: self.label(None), before, after, keys, tap: None });
        }
        rows
    }
}

/// Builds a pool, unless that would make edits slow.
fn build_pool(list: List) -> Result<Pool, Text> {
    let total_weight: u64 = list.servers.iter().map(|server| u64::from(server.weight)).sum();
    if list.client.weights == Weights::Absolute && total_weight > MAX_TOTAL_WEIGHT {
        return Err(text!(strings::LIST_TOO_HEAVY_FOR_PAGE, max = MAX_TOTAL_WEIGHT));
    }
    Ok(Pool::new(list))
}

fn identity(server: Option<&Server>) -> Option<&String> {
    server.map(|it| &it.identity)
}
