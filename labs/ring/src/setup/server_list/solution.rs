//! What a valid form gives: the server of each key and each server's share, before and after the change.
//!
//! Building a pool's ring is slow, and the form is solved after every edit. So a solution shares the pools that have not
//! changed with the one before it.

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

impl Lookup {
    fn moves(&self) -> bool {
        identity(self.from.as_ref()) != identity(self.to.as_ref())
    }
}

impl Solution {
    /// Solves a form, reusing those pools of `previous` that have not changed.
    pub(super) fn new(form: &Form, previous: Option<&Self>) -> Result<Self, Mistake> {
        let list_field = if form.has_partitions() { PARTITIONS } else { SERVERS };
        let change_field = if form.has_partitions() { LATER_PARTITIONS } else { CHANGE };
        let previous = previous.filter(|previous| previous.form.source() == form.source());
        let before = pool_before(form, previous).map_err(|reason| (list_field, reason))?;
        let after = pool_after(form, &before, previous).map_err(|reason| (change_field, reason))?;
        check_keys(form).map_err(|reason| (KEYS, reason))?;
        let moved_share = if Rc::ptr_eq(&before, &after) { None } else { Some(before.moved_share(&after)) };
        let lookups = look_up_keys(form, &before, &after).map_err(|reason| (KEYS, reason))?;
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

    /// Describes the first key that moves, or else the first key, and names the pool if there are several.
    pub(super) fn answer(&self) -> Text {
        let moving = self.lookups.iter().find(|lookup| lookup.moves());
        let answer = match moving.or(self.lookups.first()) {
            Some(lookup) => self.describe_lookup(lookup),
            None => text!(strings::LIST_NO_KEYS),
        };
        match &self.form.pool {
            Some(name) => join(answer, text!(strings::LIST_IN_POOL, name = excerpt(name))),
            None => answer,
        }
    }

    /// Says where a key goes, and what is hashed for it.
    fn describe_lookup(&self, lookup: &Lookup) -> Text {
        let key = excerpt(&lookup.key);
        let from = self.label(lookup.from.as_ref());
        let to = self.label(lookup.to.as_ref());
        let owner = if lookup.moves() {
            text!(strings::LIST_KEY_MOVES, key, from, to)
        } else if self.moved_share.is_some() {
            text!(strings::LIST_KEY_STAYS, key, to)
        } else {
            text!(strings::LIST_KEY_OWNER, key, to)
        };
        match self.before.describe_key(&lookup.key) {
            Some(hashed) => join(owner, hashed),
            None => owner,
        }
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
        let mut differences = Vec::new();
        for server in &self.after.list.servers {
            if !before.contains(server) {
                differences.push(text!(strings::READ_ADDED, name = self.describe_server(server)));
            }
        }
        for server in before {
            if self.after.index_of(server).is_none() {
                differences.push(text!(strings::READ_REMOVED, name = self.label(Some(server))));
            }
        }
        listed(differences)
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

    /// Returns the rows of the chart: the servers of the list, then those that join, then any keys without a server.
    pub(super) fn rows(&self) -> Vec<Row<'_>> {
        let Self { form, before, after, .. } = self;
        let shares = before.shares();
        let later_shares = after.shares();
        let changes = self.change_entries();
        let joining = after.list.servers.iter().filter(|server| before.index_of(server).is_none());
        let mut rows = Vec::new();
        for (number, server) in before.list.servers.iter().chain(joining).enumerate() {
            let later_index = after.index_of(server);
            // The label says whether the server is down after the change.
            let latest = later_index.map_or(server, |index| &after.list.servers[index]);
            rows.push(Row {
                number,
                name: self.label(Some(latest)),
                before: shares.get(number).copied(),
                after: later_index.map(|index| later_shares[index]),
                keys: self.key_chips(Some(server)),
                tap: if form.has_partitions() { None } else { Some(Self::toggle(server, &changes)) },
            });
        }

        // nginx sends a key to the servers in turn if all that it tries for the key are down.
        let unowned = unowned_share(&shares);
        let later_unowned = unowned_share(&later_shares);
        let keys = self.key_chips(None);
        if !keys.is_empty() || unowned > ROUNDING_ERROR || later_unowned > ROUNDING_ERROR {
            rows.push(Row {
                number: rows.len(),
                name: self.label(None),
                before: Some(unowned),
                after: Some(later_unowned),
                keys,
                tap: None,
            });
        }
        rows
    }

    /// Returns each entry of the change, with the server that it names.
    fn change_entries(&self) -> Vec<(&str, Server)> {
        let mut changes = Vec::new();
        for (_, entry) in entries(&self.form.change) {
            if let Ok(server) = changed_server(&self.before.list, entry) {
                changes.push((entry, server));
            }
        }
        changes
    }

    /// Returns the keys that `server` owns before or after the change. For `None`, those without a fixed server.
    fn key_chips(&self, server: Option<&Server>) -> Vec<KeyChip<'_>> {
        let mut chips = Vec::new();
        for Lookup { key, from, to } in &self.lookups {
            let before = identity(from.as_ref()) == identity(server);
            let after = identity(to.as_ref()) == identity(server);
            if before || after {
                chips.push(KeyChip { key, before, after });
            }
        }
        chips
    }
}

/// Returns the pool before the change. `previous` must have the same list.
fn pool_before(form: &Form, previous: Option<&Solution>) -> Result<Rc<Pool>, Text> {
    match previous {
        Some(previous) => Ok(Rc::clone(&previous.before)),
        None => Ok(Rc::new(build_pool(form.list()?)?)),
    }
}

/// Returns the pool after the change, which is `before` itself if the servers stay the same.
fn pool_after(form: &Form, before: &Rc<Pool>, previous: Option<&Solution>) -> Result<Rc<Pool>, Text> {
    let later = form.later_list(&before.list)?;
    if later.servers == before.list.servers {
        return Ok(Rc::clone(before));
    }
    if let Some(previous) = previous
        && previous.after.list.servers == later.servers
    {
        return Ok(Rc::clone(&previous.after));
    }
    Ok(Rc::new(before.change_to(build_pool(later)?)))
}

/// Refuses too many keys, and a line that seems to hold several.
fn check_keys(form: &Form) -> Result<(), Text> {
    if form.keys().count() > MAX_KEYS {
        return Err(text!(strings::LIST_TOO_MANY_KEYS, max = MAX_KEYS));
    }
    // A real key may have a comma, but hardly ever a space after it.
    if let Some(line) = form.keys().find(|key| key.contains(", ") || key.contains(['，', '、'])) {
        return Err(text!(strings::LIST_SEVERAL_KEYS, line = excerpt(line)));
    }
    Ok(())
}

fn look_up_keys(form: &Form, before: &Rc<Pool>, after: &Rc<Pool>) -> Result<Vec<Lookup>, Text> {
    let has_change = !Rc::ptr_eq(before, after);
    let mut lookups = Vec::new();
    for key in form.keys() {
        let from = before.owner(key)?.cloned();
        let to = if has_change { after.owner(key)?.cloned() } else { from.clone() };
        lookups.push(Lookup { key: key.to_owned(), from, to });
    }
    Ok(lookups)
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

/// Returns the fraction of all keys that is in none of the servers' shares.
fn unowned_share(shares: &[f64]) -> f64 {
    (1.0 - shares.iter().sum::<f64>()).max(0.0)
}
