//! The one reader of server lists and configs. Whatever can affect placement is applied, or refused by name.
//!
//! Each program's reader lists the directives that it may skip, so that one it has never seen is refused too.

mod excerpt;
mod haproxy;
mod nginx;
mod nodetool;
mod redis;
mod twemproxy;

use faultscope_practice::text;

pub(crate) use self::excerpt::excerpt;
use super::list::{List, ListError, lines};
use super::plain::{has_header, parse_list};
use super::rules::{Client, Program};
use crate::setup::strings;

/// What the user has chosen besides the text.
#[derive(Clone, Copy, Default)]
pub(crate) struct Options<'a> {
    /// The name of one of several pools, upstream blocks, backends or datacenters.
    pub(crate) pool: Option<&'a str>,
    /// twemproxy's `hash`, for its server lines alone.
    pub(crate) hash: Option<&'a str>,
    /// twemproxy's `hash_tag`, likewise.
    pub(crate) tag: Option<&'a str>,
}

/// Returns the program whose syntax a text has, or `None` for a plain list.
pub(crate) fn detect(text: &str) -> Option<Program> {
    let lines = lines(text);
    let has = |is_own: fn(&[&str]) -> bool| lines.iter().any(|line| is_own(&line.words));
    // A header such as `server weight` would pass for a line of nginx.
    if has_header(text) {
        None
    } else if has(redis::is_own) {
        Some(Program::Redis)
    } else if has(nodetool::is_own) {
        Some(Program::Cassandra)
    } else if has(haproxy::is_own) {
        Some(Program::Haproxy)
    } else if has(nginx::is_own) {
        Some(Program::Nginx)
    } else if has(twemproxy::is_own) {
        Some(Program::Twemproxy)
    } else {
        None
    }
}

/// Reads a list or a config as `client` would. The result has at least one server that is in service.
pub(crate) fn read(client: &'static Client, text: &str, options: Options<'_>) -> Result<List, ListError> {
    let text = text.trim_start_matches('\u{feff}');
    let found = detect(text);
    let mut list = List::new(client);
    if let Some(program) = found
        && found != client.program()
    {
        let other = program.client();
        return Err(text!(strings::LIST_OTHER_CLIENT, client = other.title, id = other.id).into());
    }
    match client.program() {
        Some(Program::Twemproxy) => twemproxy::read(&mut list, text, options)?,
        Some(Program::Haproxy) => haproxy::read(&mut list, &lines(text), options.pool)?,
        Some(Program::Cassandra) => nodetool::read(&mut list, &lines(text), options.pool)?,
        Some(Program::Nginx) if found.is_some() => nginx::read(&mut list, text, options.pool)?,
        _ if options.pool.is_some() => return Err(text!(strings::LIST_HAS_NO_POOLS).into()),
        Some(Program::Redis) if found.is_some() => redis::read(&mut list, &lines(text))?,
        _ => parse_list(&mut list, text)?,
    }
    if list.servers.iter().all(|server| server.is_down) {
        return Err(text!(strings::LIST_EMPTY).into());
    }
    Ok(list)
}
