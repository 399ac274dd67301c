//! The editor for a real server list: where a client puts keys, and what a change would move.

mod picture;

use std::rc::Rc;

use faultscope_lab::i18n::{Lang, LocalizedText, excerpt};
use faultscope_practice::setup::{Drawing, Edit, Editor, Field, Panel, Setup, SetupResult, listed};
use faultscope_practice::text::Localize;
use faultscope_practice::{Text, text};
use faultscope_sim::RunSpec;

use self::picture::{Chart, KeyChip, Row, percent};
use super::clients::{
    CLIENTS, Client, List, ListError, Names, Options, Pool, Program, Server, Weights, detect, entries, read,
};
use super::strings;

pub(super) const EDITOR: Editor = Editor {
    id: "servers",
    title: strings::LIST_TITLE,
    examples: &[],
    open: |_, _| {
        let form = Form::example();
        let solution = Rc::new(form.solve(None).map_err(|(_, reason)| reason)?);
        Ok(Box::new(ServerList { form, solution, mistake: None }))
    },
};

const MAX_SERVERS: usize = 200;
const MAX_KEYS: usize = 100;
/// The largest total of [`Weights::Absolute`], which bounds the time that an edit takes.
const MAX_TOTAL_WEIGHT: u64 = 1000;
/// The most by which rounding makes the shares add up to less than 1.
const ROUNDING_ERROR: f64 = 1e-6;

const CLIENT: &str = "client";
const SERVERS: &str = "servers";
const POOL: &str = "pool";
const CHANGE: &str = "change";
const PARTITIONS: &str = "partitions";
const LATER_PARTITIONS: &str = "later-partitions";
const KEYS: &str = "keys";

/// The key of a field, and what is wrong with it.
type Mistake = (&'static str, Text);

/// What the user has typed. Partitions have their own fields, so that choosing Kafka does not lose a pasted list.
#[derive(Clone)]
struct Form {
    client: &'static Client,
    /// Whether the user has chosen the client. Until then, a pasted config does.
    is_client_chosen: bool,
    servers: String,
    /// The names of the config's pools, if it has several, and the chosen one.
    pools: Vec<String>,
    pool: Option<String>,
    change: String,
    partitions: String,
    later_partitions: String,
    keys: String,
}

impl Form {
    fn example() -> Self {
        Self {
            client: &CLIENTS[0],
            is_client_chosen: false,
            pools: Vec::new(),
            pool: None,
            servers: (1..=5).map(|host| format!("10.0.1.{host}:11211")).collect::<Vec<_>>().join("\n"),
            change: String::new(),
            partitions: "8".to_owned(),
            later_partitions: String::new(),
            keys: "user:1\nuser:2\nuser:3".to_owned(),
        }
    }

    fn has_partitions(&self) -> bool {
        self.client.names == Names::Partition
    }

    /// Returns one key per line, since a real key may contain spaces and commas.
    fn keys(&self) -> impl Iterator<Item = &str> {
        self.keys.lines().map(str::trim).filter(|key| !key.is_empty())
    }

    /// Builds the pools, reusing those of `previous` that have not changed.
    fn solve(&self, previous: Option<&Solution>) -> Result<Solution, Mistake> {
        let (list_key, change_key) =
            if self.has_partitions() { (PARTITIONS, LATER_PARTITIONS) } else { (SERVERS, CHANGE) };
        let previous = previous.filter(|it| it.form.source() == self.source());
        let before = match previous {
            Some(previous) => Rc::clone(&previous.before),
            None => Rc::new(self.list().and_then(build_pool).map_err(|reason| (list_key, reason))?),
        };
        let later = self.later_list(&before.list).map_err(|reason| (change_key, reason))?;
        let after = match previous {
            _ if later.servers == before.list.servers => Rc::clone(&before),
            Some(previous) if previous.after.list.servers == later.servers => Rc::clone(&previous.after),
            _ => Rc::new(before.change_to(build_pool(later).map_err(|reason| (change_key, reason))?)),
        };
        if self.keys().count() > MAX_KEYS {
            return Err((KEYS, text!(strings::LIST_TOO_MANY_KEYS, max = MAX_KEYS)));
        }
        // A real key may have a comma, but hardly ever a space after it.
        if let Some(line) = self.keys().find(|key| key.contains(", ") || key.contains(['，', '、'])) {
            return Err((KEYS, text!(strings::LIST_SEVERAL_KEYS, line = excerpt(line))));
        }
        let moved_share = (!Rc::ptr_eq(&before, &after)).then(|| before.moved_share(&after));
        let mut lookups = Vec::new();
        for key in self.keys() {
            let owner =
                |pool: &Pool| pool.owner(key).map(Option::<&Server>::cloned).map_err(|reason| (KEYS, reason));
            let from = owner(&before)?;
            let to = if moved_share.is_some() { owner(&after)? } else { from.clone() };
            lookups.push(Lookup { key: key.to_owned(), from, to });
        }
        Ok(Solution { form: self.clone(), before, after, moved_share, lookups })
    }

    /// Returns everything on which [`Form::list`] depends.
    fn source(&self) -> [&str; 4] {
        [self.client.id, &self.servers, &self.partitions, self.pool.as_deref().unwrap_or_default()]
    }

    fn list(&self) -> Result<List, Text> {
        if self.has_partitions() {
            return self.numbered(&self.partitions);
        }
        let list =
            read(self.client, &self.servers, Options { pool: self.pool.as_deref(), ..Options::default() })?;
        if list.servers.len() > MAX_SERVERS {
            Err(text!(strings::LIST_TOO_MANY, max = MAX_SERVERS))
        } else {
            Ok(list)
        }
    }

    /// Brings the client and the pools into line with a new list.
    fn follow_list(&mut self) {
        if !self.is_client_chosen {
            self.client = detect(&self.servers).map_or(&CLIENTS[0], Program::client);
        }
        self.pools =
            read(self.client, &self.servers, Options::default()).err().map(|it| it.pools).unwrap_or_default();
        if self.pool.as_ref().is_none_or(|chosen| !self.pools.contains(chosen)) {
            self.pool = self.pools.first().cloned();
        }
    }

    /// Returns as many partitions as the typed `count`.
    fn numbered(&self, count: &str) -> Result<List, Text> {
        let count = count.trim().parse::<usize>().ok().filter(|count| (1..=MAX_SERVERS).contains(count));
        let count = count.ok_or_else(|| text!(strings::LIST_BAD_COUNT, max = MAX_SERVERS))?;
        let mut list = List::new(self.client);
        list.servers.extend((0..count).map(|number| Server::named(&number.to_string())));
        Ok(list)
    }

    /// Applies the change. A new server goes to the end of the list. A known one is put in service, with any new weight.
    fn later_list(&self, list: &List) -> Result<List, Text> {
        let mut later = list.clone();
        if self.has_partitions() {
            let count = self.later_partitions.trim();
            return if count.is_empty() { Ok(later) } else { self.numbered(count) };
        }
        let mut added = Vec::new();
        for (index, (line, entry)) in entries(&self.change).enumerate() {
            if index == MAX_SERVERS {
                return Err(text!(strings::LIST_TOO_MANY, max = MAX_SERVERS));
            }
            let server = changed_server(list, entry).map_err(|reason| ListError::at(line, reason))?;
            // A second entry would silently replace the first.
            if added.contains(&server.identity) {
                return Err(text!(strings::LIST_DUPLICATE, name = excerpt(&server.name)));
            }
            if entry.starts_with('-') {
                remove_server(&mut later, &server, entry)?;
                continue;
            }
            added.push(server.identity.clone());
            match later.servers.iter_mut().find(|it| it.identity == server.identity) {
                Some(known) => {
                    known.weight = server.weight.max(1);
                    known.is_down = false;
                }
                None => later.push(line, server)?,
            }
        }
        if later.servers.iter().all(|it| it.is_down) {
            Err(text!(strings::LIST_NONE_LEFT))
        } else {
            Ok(later)
        }
    }
}

/// Removes the server that an `entry` such as `-a:11211` names. If the entry gives a weight, that must match too.
fn remove_server(list: &mut List, server: &Server, entry: &str) -> Result<(), Text> {
    let Some(index) = list.servers.iter().position(|it| it.identity == server.identity) else {
        return Err(text!(strings::LIST_UNKNOWN, name = excerpt(&server.name)));
    };
    let typed = entry.trim_start_matches(['-', ' ']);
    let has_weight = typed.contains(' ');
    if has_weight && list.servers[index].weight != server.weight {
        return Err(text!(strings::LIST_UNKNOWN, name = excerpt(typed)));
    }
    list.servers.remove(index);
    Ok(())
}

/// Returns the server that an entry of the change names.
fn changed_server(list: &List, entry: &str) -> Result<Server, Text> {
    let entry = entry.strip_prefix(['+', '-']).unwrap_or(entry).trim();
    let find = |name: &str| list.servers.iter().find(|server| server.name == name).cloned();
    // A name from twemproxy's config is no address.
    if list.client.program() == Some(Program::Twemproxy)
        && let Some((name, weight)) = entry.split_once(' ')
        && let (Some(mut server), Ok(weight @ 1..)) = (find(name), weight.parse::<u32>())
    {
        server.weight = weight;
        return Ok(server);
    }
    if let Some(known) = find(entry) {
        return Ok(known);
    }
    let mut server = Server::parse(list.client, entry)?;
    if !entry.contains(char::is_whitespace) {
        server.weight = server.weight.max(list.default_weight);
    }
    Ok(server)
}

/// Builds a pool, unless that would make edits slow.
fn build_pool(list: List) -> Result<Pool, Text> {
    let total_weight: u64 = list.servers.iter().map(|server| u64::from(server.weight)).sum();
    if list.client.weights == Weights::Absolute && total_weight > MAX_TOTAL_WEIGHT {
        return Err(text!(strings::LIST_TOO_HEAVY_FOR_PAGE, max = MAX_TOTAL_WEIGHT));
    }
    Ok(Pool::new(list))
}

fn join(first: Text, second: Text) -> Text {
    Text { en: first.en + " " + &second.en, zh: first.zh + &second.zh }
}

fn identity(server: Option<&Server>) -> Option<&String> {
    server.map(|it| &it.identity)
}

/// What the user has typed, with the last valid form.
struct ServerList {
    form: Form,
    solution: Rc<Solution>,
    mistake: Option<Mistake>,
}

/// A valid form with its pools, which are the same if there is no change.
struct Solution {
    form: Form,
    before: Rc<Pool>,
    after: Rc<Pool>,
    /// The fraction of all keys that would move, if there is a change.
    moved_share: Option<f64>,
    lookups: Vec<Lookup>,
}

/// A key with its server before and after the change. Either is `None` if the key then has no fixed server.
struct Lookup {
    key: String,
    from: Option<Server>,
    to: Option<Server>,
}

impl Solution {
    fn label(&self, server: Option<&Server>) -> Text {
        match server {
            None => text!(strings::LIST_NO_OWNER),
            Some(Server { name, .. }) if self.form.has_partitions() => text!(strings::LIST_PARTITION, name),
            Some(Server { name, is_down: true, .. }) => text!(strings::LIST_DOWN, name),
            Some(server) => server.name.to_text(),
        }
    }

    /// Describes the first key that moves, or else the first key, and says what is hashed for it.
    fn answer(&self) -> Text {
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
    fn describe_servers(&self) -> Text {
        let servers = self.before.list.servers.iter().map(|server| self.describe_server(server));
        text!(strings::READ_SERVERS, servers = listed(servers.collect()))
    }

    fn describe_keys(&self) -> Text {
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
    fn describe_change(&self) -> Text {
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

    fn rows(&self) -> Vec<Row<'_>> {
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

impl ServerList {
    /// Returns the fields for the number of partitions before and after the change.
    fn partition_fields(&self) -> [Field; 2] {
        let field = |key, label: LocalizedText, value: &String, template: LocalizedText, pool: &Pool| {
            let reading = text!(template, count = pool.list.servers.len());
            Field::line(key, label.to_text(), value.clone(), strings::LIST_COUNT_HELP, reading)
        };
        [
            field(
                PARTITIONS,
                strings::LIST_PARTITIONS,
                &self.form.partitions,
                strings::READ_PARTITIONS,
                &self.solution.before,
            ),
            field(
                LATER_PARTITIONS,
                strings::LIST_LATER_PARTITIONS,
                &self.form.later_partitions,
                strings::READ_LATER_PARTITIONS,
                &self.solution.after,
            ),
        ]
    }

    /// Returns the fields for the list of servers and for the change to it.
    fn server_fields(&self) -> [Field; 2] {
        [
            Field::lines(
                SERVERS,
                text!(strings::LIST_SERVERS),
                self.form.servers.clone(),
                strings::LIST_SERVERS_HELP,
                self.solution.describe_servers(),
            ),
            Field::line(
                CHANGE,
                text!(strings::LIST_CHANGE),
                self.form.change.clone(),
                strings::LIST_CHANGE_HELP,
                self.solution.describe_change(),
            ),
        ]
    }
}

impl Setup for ServerList {
    fn spec(&self) -> Option<RunSpec> {
        None
    }

    fn panel(&self) -> Panel {
        let form = &self.form;
        let clients = CLIENTS.iter().map(|client| (client.id.to_owned(), client.title.to_text())).collect();
        let client = Field::menu(CLIENT, text!(strings::LIST_CLIENT), form.client.id.to_owned(), clients);
        let keys = Field::lines(
            KEYS,
            text!(strings::LIST_KEYS),
            form.keys.clone(),
            strings::LIST_KEYS_HELP,
            self.solution.describe_keys(),
        );
        let [list, change] =
            if form.has_partitions() { self.partition_fields() } else { self.server_fields() };
        let hint = if form.has_partitions() { strings::LIST_PARTITIONS_HINT } else { strings::LIST_HINT };
        let mut fields = vec![client, list, keys, change];
        if let Some(pool) = &form.pool {
            let pools = form.pools.iter().map(|name| (name.clone(), name.to_text())).collect();
            fields.insert(2, Field::menu(POOL, text!(strings::LIST_POOL), pool.clone(), pools));
        }
        Panel { answer: self.solution.answer(), play: None, fields, hint: hint.to_text() }
    }

    fn remarks(&self) -> Vec<Text> {
        let Solution { form, before, after, .. } = &*self.solution;
        let mut remarks = before.list.notes.clone();
        // Real keys can have any of these characters, so they are kept.
        let is_mark = |ch: char| "\"'`[(<,".contains(ch) || !ch.is_ascii() && !ch.is_alphanumeric();
        if form.keys.contains(is_mark) {
            remarks.push(text!(strings::LIST_LITERAL_KEYS));
        }
        if before.ignores_weights() || after.ignores_weights() {
            remarks.push(text!(strings::LIST_IGNORES_WEIGHTS));
        }
        remarks
    }

    fn assumptions(&self) -> Option<Text> {
        Some(self.solution.before.describe_servers().into_iter().fold(text!(strings::LIST_ASSUMPTIONS), join))
    }

    fn mistake(&self) -> Option<Mistake> {
        self.mistake.clone()
    }

    fn draw(&self, lang: Lang, width: f64) -> Drawing {
        let rows = self.solution.rows();
        let largest = rows.iter().filter_map(|row| row.before).fold(0.0, f64::max);
        let (headline, caption) = match self.solution.moved_share {
            Some(share) if share >= 0.1 => (format!("≈ {:.0}%", 100.0 * share), strings::LIST_WOULD_MOVE),
            Some(share) => (format!("≈ {}", percent(share)), strings::LIST_WOULD_MOVE),
            None => (percent(largest), strings::LIST_LARGEST),
        };
        Chart { headline, caption, rows }.draw(lang, width)
    }

    fn edit(&self, edit: &Edit) -> SetupResult {
        let mut form = self.form.clone();
        let text = edit.text.clone();
        let unknown = || text!(strings::LIST_UNKNOWN_OPTION);
        match edit.key {
            CLIENT => form.client = CLIENTS.iter().find(|client| client.id == text).ok_or_else(unknown)?,
            POOL if !form.pools.is_empty() && !form.pools.contains(&text) => return Err(unknown()),
            SERVERS => form.servers = text,
            POOL => form.pool = Some(text),
            CHANGE => form.change = text,
            PARTITIONS => form.partitions = text,
            LATER_PARTITIONS => form.later_partitions = text,
            KEYS => form.keys = text,
            _ => {}
        }
        form.is_client_chosen |= edit.key == CLIENT;
        if [CLIENT, SERVERS, POOL].contains(&edit.key) {
            form.follow_list();
        }
        // A change to the old list must not keep a new one from being pasted.
        if [SERVERS, POOL].contains(&edit.key)
            && form.list().is_ok_and(|list| form.later_list(&list).is_err())
        {
            form.change.clear();
        }
        let (solution, mistake) = match form.solve(Some(&self.solution)) {
            Ok(solution) => (Rc::new(solution), None),
            Err((CHANGE, reason)) if edit.key == CHANGE => return Err(reason),
            Err(mistake) => (Rc::clone(&self.solution), Some(mistake)),
        };
        Ok(Box::new(Self { form, solution, mistake }))
    }
}
