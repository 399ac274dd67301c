//! Key placement exactly as real clients compute it, for the command-line tool and the server list editor.
//!
//! A [`Client`] is a library or proxy, such as pylibmc or nginx. [`read`] turns its config, or a plain list of servers,
//! into a [`List`]. A [`Pool`] builds the client's ring or table from that list, and says which server gets a key.

mod config;
mod key;
mod list;
pub(crate) mod plain;
mod points;
mod pool;
pub(crate) mod rebalance;
mod rules;

pub(crate) use self::config::{Options, detect, excerpt, read};
pub(crate) use self::list::{List, ListError, Server, entries};
pub(crate) use self::pool::Pool;
pub(crate) use self::rules::{CLIENTS, Client, Names, Program, Weights};
