//! The text of the editor's fields, and the server lists that it describes before and after the change.
//!
//! A change is a list of entries: `d:11211` adds a server, `-b:11211` removes one, and `a:11211 2` sets a weight.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::{Text, text};

use crate::setup::clients::{
    CLIENTS, Client, List, ListError, Names, Options, Program, Server, detect, entries, read,
};
use crate::setup::strings;

const MAX_SERVERS: usize = 200;

/// What the user has typed. Partitions have their own fields, so that choosing Kafka does not lose a pasted list.
#[derive(Clone)]
pub(super) struct Form {
    pub(super) client: &'static Client,
    /// Whether the user has chosen the client. Until then, a pasted config does.
    pub(super) is_client_chosen: bool,
    pub(super) servers: String,
    /// The names of the config's pools, if it has several, and the chosen one.
    pub(super) pools: Vec<String>,
    pub(super) pool: Option<String>,
    pub(super) change: String,
    pub(super) partitions: String,
    pub(super) later_partitions: String,
    pub(super) keys: String,
}

impl Form {
    pub(super) fn example() -> Self {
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

    pub(super) fn has_partitions(&self) -> bool {
        self.client.names == Names::Partition
    }

    /// Returns one key per line, since a real key may contain spaces and commas.
    pub(super) fn keys(&self) -> impl Iterator<Item = &str> {
        self.keys.lines().map(str::trim).filter(|key| !key.is_empty())
    }

    /// Returns everything on which [`Form::list`] depends.
    pub(super) fn source(&self) -> [&str; 4] {
        [self.client.id, &self.servers, &self.partitions, self.pool.as_deref().unwrap_or_default()]
    }

    pub(super) fn list(&self) -> Result<List, Text> {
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

    /// Updates the menus of clients and pools after the list has changed.
    pub(super) fn follow_list(&mut self) {
        if !self.is_client_chosen {
            self.client = detect(&self.servers).map_or(&CLIENTS[0], Program::client);
        }
        self.pools = pool_choices(self.client, &self.servers);
        let has_valid_pool = self.pool.as_ref().is_some_and(|chosen| self.pools.contains(chosen));
        if !has_valid_pool {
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
    pub(super) fn later_list(&self, list: &List) -> Result<List, Text> {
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

/// Returns the names of a config's pools if one of them must be chosen, and otherwise none.
fn pool_choices(client: &'static Client, config: &str) -> Vec<String> {
    // Unless a pool is named, `read` refuses a config that has several, and its error lists them.
    match read(client, config, Options::default()) {
        Ok(_) => Vec::new(),
        Err(error) => error.pools,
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
pub(super) fn changed_server(list: &List, entry: &str) -> Result<Server, Text> {
    let entry = entry.strip_prefix(['+', '-']).unwrap_or(entry).trim();
    let find = |name: &str| list.servers.iter().find(|server| server.name == name).cloned();
    // twemproxy's config can give a server a name, as in `10.0.1.1:11211:1 alpha`. `Server::parse` expects an address,
    // so a new weight such as `alpha 2` is read here.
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
    let has_weight = entry.contains(char::is_whitespace);
    if !has_weight {
        server.weight = server.weight.max(list.default_weight);
    }
    Ok(server)
}
