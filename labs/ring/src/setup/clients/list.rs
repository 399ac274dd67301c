//! Server lists: what every reader produces, the parts that the readers share, and the notation of one server.
//!
//! A server is written as `NAME [WEIGHT]`, such as `10.0.1.1:11211 2`. Clients hash its name, so one stray character gives
//! other owners. Whatever looks like a slip of copying is therefore refused, and not guessed.

use faultscope_lab::i18n::{excerpt, unknown_name_message};
use faultscope_practice::tokens::without_heading;
use faultscope_practice::{Text, text};

use super::key::KeyRule;
use super::rules::{Client, Names, Program, Weights};
use crate::setup::strings;

const MEMCACHED_PORT: u16 = 11211;
/// The ports that need no privileges.
pub(super) const USER_PORTS: std::ops::RangeInclusive<u32> = 1024..=65_535;
/// The largest total of [`Weights::Absolute`], which bounds the ring's memory.
const MAX_TOTAL_WEIGHT: u64 = 100_000;
pub(super) const MAX_HAPROXY_WEIGHT: u32 = 256;

/// An entry of a server list.
#[derive(Clone, PartialEq)]
pub(crate) struct Server {
    /// The name as written.
    pub(crate) name: String,
    /// The name by which the client identifies and hashes the server.
    pub(crate) identity: String,
    /// At least 1, unless the server is down.
    pub(crate) weight: u32,
    /// Whether it is out of service. A proxy passes it over, whereas slots and tokens stay with it.
    pub(crate) is_down: bool,
    /// HAProxy's `id`, if the config gives one.
    pub(super) id: Option<u32>,
    /// The ends of its ranges of slots or tokens, if the text gives them.
    pub(crate) positions: Vec<u64>,
}

/// The servers of one client, with what their config says about keys.
#[derive(Clone)]
pub(crate) struct List {
    pub(crate) client: &'static Client,
    pub(crate) servers: Vec<Server>,
    /// The rule that replaces the client's own hash of the whole key, if any.
    pub(super) key: Option<KeyRule>,
    /// Whether that rule's hash has only 15 bits.
    pub(super) has_short_hash: bool,
    /// The weight of a server that is added without one.
    pub(crate) default_weight: u32,
    /// Sentences that must go with every answer.
    pub(crate) notes: Vec<Text>,
}

impl List {
    pub(crate) const fn new(client: &'static Client) -> Self {
        Self {
            client,
            servers: Vec::new(),
            key: None,
            has_short_hash: false,
            default_weight: 1,
            notes: Vec::new(),
        }
    }

    /// Adds the server of a numbered line, unless the client cannot have it beside the others.
    pub(crate) fn push(&mut self, line: usize, server: Server) -> Result<(), ListError> {
        let client = self.client;
        let servers = &self.servers;
        let total_weight: u64 = servers.iter().chain([&server]).map(|it| u64::from(it.weight)).sum();
        let reason = if client.names == Names::Partition && server.name != servers.len().to_string() {
            text!(strings::LIST_NOT_A_PARTITION, number = servers.len())
        } else if let Some(mark) = stray_mark(&server.name) {
            text!(strings::LIST_STRAY_MARK, mark, name = excerpt(&server.name))
        } else if servers.iter().any(|known| known.identity == server.identity) {
            text!(strings::LIST_DUPLICATE, name = excerpt(&server.name))
        } else if let Some(id) = server.id
            && servers.iter().any(|known| known.id == server.id)
        {
            text!(strings::LIST_DUPLICATE, name = format!("id {id}"))
        } else if client.weights == Weights::Absolute && total_weight > MAX_TOTAL_WEIGHT {
            text!(strings::LIST_TOO_HEAVY, max = MAX_TOTAL_WEIGHT)
        } else if client.program() == Some(Program::Cassandra) && server.positions.is_empty() {
            text!(strings::LIST_NO_TOKENS, name = excerpt(&server.name))
        } else {
            self.servers.push(server);
            return Ok(());
        };
        Err(ListError::at(line, reason))
    }
}

/// Returns a quote, bracket or full-width character that was probably pasted with a name, and would change its hash.
fn stray_mark(name: &str) -> Option<char> {
    let is_ipv6 =
        name.split_once(']').is_some_and(|(host, _)| host.starts_with('[') && host.matches(':').count() > 1);
    name.chars().find(|&ch| match ch {
        '[' | ']' => !is_ipv6,
        '"' | '\'' | '`' | '(' | ')' | '\u{ff01}'..='\u{ff5e}' => true,
        _ => !ch.is_ascii() && !ch.is_alphanumeric(),
    })
}

/// Why a list is refused.
pub(crate) struct ListError {
    /// The line number, from 1, unless the text is refused as a whole.
    pub(crate) line: Option<usize>,
    pub(crate) reason: Text,
    /// The names of the config's pools, if one of them must be chosen.
    pub(crate) pools: Vec<String>,
}

impl ListError {
    pub(crate) fn at(line: usize, reason: Text) -> Self {
        Self { line: Some(line), ..reason.into() }
    }
}

impl From<Text> for ListError {
    fn from(reason: Text) -> Self {
        Self { line: None, reason, pools: Vec::new() }
    }
}

impl From<ListError> for Text {
    fn from(ListError { line, reason, .. }: ListError) -> Self {
        match line {
            Some(line) => text!(strings::LIST_AT_LINE, line, reason),
            None => reason,
        }
    }
}

/// A line or directive of a config.
pub(super) struct Line<'a> {
    /// The line number, from 1.
    pub(super) number: usize,
    /// At least one word.
    pub(super) words: Vec<&'a str>,
}

impl Line<'_> {
    pub(super) fn error(&self, reason: Text) -> ListError {
        ListError::at(self.number, reason)
    }

    pub(super) fn unsupported(&self, what: &str) -> ListError {
        let what = what.split(' ').take(4).map(excerpt).collect::<Vec<_>>().join(" ");
        self.error(text!(strings::LIST_UNSUPPORTED, what))
    }

    /// Refuses a method of balancing, and names the supported `method`.
    pub(super) fn other_method(&self, method: &str) -> ListError {
        self.error(text!(strings::LIST_OTHER_METHOD, what = self.words.join(" "), method))
    }

    /// Parses the `value` of `what`, which must be from `min` to `max`.
    pub(super) fn number_within(
        &self,
        what: &str,
        value: &str,
        min: u32,
        max: u32,
    ) -> Result<u32, ListError> {
        let number = value.parse().ok().filter(|number| (min..=max).contains(number));
        number.ok_or_else(|| self.error(text!(strings::LIST_BAD_NUMBER, what, min, max)))
    }

    /// Returns whether this is a prompt that was copied with the output of a command, which has the given word.
    pub(super) fn is_prompt(&self, command: &str) -> bool {
        self.words[0].contains(['>', '$', '@'])
            || self.words.iter().any(|word| word.eq_ignore_ascii_case(command))
    }
}

/// Returns the lines that have words before any `#`.
pub(super) fn lines(text: &str) -> Vec<Line<'_>> {
    let mut lines = Vec::new();
    for (number, line) in (1..).zip(text.trim_start_matches('\u{feff}').lines()) {
        let before_comment = line.split('#').next().unwrap_or_default();
        let words: Vec<&str> = before_comment.split_whitespace().collect();
        if !words.is_empty() {
            lines.push(Line { number, words });
        }
    }
    lines
}

/// Returns the pool with the chosen name, or else the only one.
pub(super) fn select_pool<T>(mut pools: Vec<(&str, T)>, name: Option<&str>) -> Result<T, ListError> {
    let names: Vec<_> = pools.iter().map(|(name, _)| *name).collect();
    let chosen = match name {
        Some(name) => names.iter().position(|&known| known == name),
        None if names.len() == 1 => Some(0),
        None => None,
    };
    if let Some(index) = chosen {
        if names[index + 1..].contains(&names[index]) {
            return Err(text!(strings::LIST_DUPLICATE, name = excerpt(names[index])).into());
        }
        let (_, pool) = pools.swap_remove(index);
        return Ok(pool);
    }
    let reason = match (name, &names[..]) {
        (_, []) => text!(strings::LIST_EMPTY),
        (_, [""]) => text!(strings::LIST_HAS_NO_POOLS),
        (Some(name), _) => {
            Text::from_fn(&|lang| unknown_name_message(strings::LIST_UNKNOWN_POOL, name, &names, lang))
        }
        (None, _) => text!(strings::LIST_SEVERAL_POOLS, names = names.join(", ")),
    };
    Err(ListError { pools: names.into_iter().map(str::to_owned).collect(), ..reason.into() })
}

/// Splits text at line ends, commas and semicolons, without `#` comments. Each entry has its line number, from 1.
pub(crate) fn entries(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..).zip(text.trim_start_matches('\u{feff}').lines()).flat_map(|(number, line)| {
        let parts = line.split('#').next().unwrap_or_default().split([',', ';', '，', '；']);
        parts.map(str::trim).filter(|entry| !entry.is_empty()).map(move |entry| (number, entry))
    })
}

impl Server {
    /// Creates a running server of weight 1.
    pub(crate) fn named(name: &str) -> Self {
        Self {
            name: name.to_owned(),
            identity: name.to_owned(),
            weight: 1,
            is_down: false,
            id: None,
            positions: Vec::new(),
        }
    }

    /// Parses twemproxy's `HOST:PORT:WEIGHT [NAME]`. The name is hashed in place of the address.
    pub(super) fn parse_twemproxy(entry: &str) -> Option<Self> {
        let mut words = entry.trim().trim_matches(['"', '\'']).split_whitespace();
        let (address, weight) = words.next()?.rsplit_once(':')?;
        let name = words.next();
        let weight = weight.parse::<u32>().ok()?;
        if weight == 0 || words.next().is_some() {
            return None;
        }
        let identity = match (name, split_port(address)) {
            (Some(name), _) if address.contains([':', '/']) => name,
            (None, Some((host, Some(MEMCACHED_PORT)))) => host,
            (None, Some((_, Some(_)))) => address,
            _ => return None,
        };
        Some(Self { identity: identity.to_owned(), weight, ..Self::named(name.unwrap_or(address)) })
    }

    /// Parses `NAME [WEIGHT]` or, for twemproxy, its own notation.
    pub(crate) fn parse(client: &Client, entry: &str) -> Result<Self, Text> {
        let entry = entry.strip_prefix("- ").unwrap_or(entry);
        let is_twemproxy = client.program() == Some(Program::Twemproxy);
        if is_twemproxy && let Some(server) = Self::parse_twemproxy(entry) {
            return Ok(server);
        }
        let malformed = || text!(strings::LIST_MALFORMED, entry = excerpt(entry));
        let (name, weight) = split_weight(entry).ok_or_else(malformed)?;
        // `host:11211:2` has a second number, which only twemproxy reads as a weight.
        if name.rsplit_once(':').is_some_and(|(address, _)| matches!(split_port(address), Some((_, Some(_)))))
        {
            return Err(if is_twemproxy {
                malformed()
            } else {
                text!(strings::LIST_AMBIGUOUS, name = excerpt(name))
            });
        }
        let weight = weight.parse::<u32>().ok().filter(|&weight| weight > 0);
        let weight = weight.ok_or_else(|| text!(strings::LIST_BAD_WEIGHT, name = excerpt(name)))?;
        // In `host 11211`, the number is more likely a port than a weight.
        if USER_PORTS.contains(&weight) && !entry.contains([':', '=']) {
            return Err(text!(strings::LIST_PORT_OR_WEIGHT, name = excerpt(name), number = weight));
        }
        // A word such as `servers` is the heading of the list.
        if name.is_ascii() && without_heading(&format!("{name}:")).is_empty() {
            return Err(text!(strings::LIST_HEADING, entry = excerpt(entry)));
        }
        if weight != 1 && client.weights == Weights::Refused {
            return Err(text!(strings::LIST_NO_WEIGHTS, client = client.title));
        }
        if weight > MAX_HAPROXY_WEIGHT && client.program() == Some(Program::Haproxy) {
            return Err(text!(strings::LIST_BAD_NUMBER, what = "weight", min = 1, max = MAX_HAPROXY_WEIGHT));
        }
        let identity = identity(client, name, entry)?;
        Ok(Self { identity, weight, ..Self::named(name) })
    }
}

/// Returns the text by which `client` identifies and hashes a server. `entry` is quoted if the name is malformed.
fn identity(client: &Client, name: &str, entry: &str) -> Result<String, Text> {
    match (client.names, split_port(name)) {
        (Names::Verbatim | Names::Partition, _) => Ok(name.to_owned()),
        (_, None) if name.starts_with(['[', '/']) || name.contains("::") || name.starts_with("unix:") => {
            Err(text!(strings::LIST_UNMEASURED, name = excerpt(name), client = client.title))
        }
        (_, None) => Err(text!(strings::LIST_MALFORMED, entry = excerpt(entry))),
        (Names::WithPort, Some((host, None))) => {
            Err(text!(strings::LIST_NEEDS_PORT, client = client.title, host = excerpt(host)))
        }
        (Names::Short | Names::WithPort, Some((host, None | Some(MEMCACHED_PORT)))) => Ok(host.to_owned()),
        (_, Some((host, port))) => Ok(format!("{host}:{}", port.unwrap_or(MEMCACHED_PORT))),
    }
}

/// Splits `NAME`, `NAME WEIGHT` or `NAME weight=WEIGHT`. The default weight is 1.
fn split_weight(entry: &str) -> Option<(&str, &str)> {
    let mut words = entry.split_whitespace().map(|word| word.trim_matches(['"', '\'']));
    let name = words.next()?;
    let weight = words.next().map_or("1", |word| word.trim_start_matches("weight="));
    let is_syntax = |ch: char| ch.is_control() || "\"'{}<>=".contains(ch);
    let is_name = name.contains(char::is_alphanumeric) && !name.contains(is_syntax) && !name.ends_with(':');
    (is_name && words.next().is_none()).then_some((name, weight))
}

/// Splits `HOST[:PORT]`. Socket paths and IPv6 addresses are refused, since their owners have not been measured.
fn split_port(address: &str) -> Option<(&str, Option<u16>)> {
    let (host, port) = match address.split_once(':') {
        // A client may hash either the port's text or its number.
        Some((_, port)) if port.starts_with(['0', '+']) => return None,
        Some((host, port)) => (host, Some(port.parse().ok()?)),
        None => (address, None),
    };
    (!host.is_empty() && !host.contains(['/', '[', ']'])).then_some((host, port))
}
