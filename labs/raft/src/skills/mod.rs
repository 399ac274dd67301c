//! The skills of the Raft lab. Section numbers refer to Ongaro and Ousterhout, "In Search of an Understandable
//! Consensus Algorithm (Extended Version)", 2014.

mod append_entries;
mod cluster;
mod committed;
mod election;
mod next_leader;
mod strings;
mod votes;

use faultscope_practice::prelude::*;
use faultscope_protocol::raft::Server;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] =
    &[election::SKILL, votes::SKILL, append_entries::SKILL, next_leader::SKILL, committed::SKILL];

/// Returns the term of each entry in a server's log.
fn terms(server: &Server) -> Vec<u64> {
    server.log.iter().map(|entry| entry.term).collect()
}

/// Returns the term and the index of a server's last entry, which order logs by how up to date they are (§5.4.1).
fn last_entry(server: &Server) -> (u64, u64) {
    (server.log.last_term(), server.log.last_index())
}

fn entry(term: u64) -> Item {
    Item::chip(term, Tint::Epoch(term))
}

/// Appends a server's entries to the first items of its row.
fn log_row(mut items: Vec<Item>, server: &Server) -> Vec<Item> {
    items.extend(terms(server).into_iter().map(entry));
    items
}

/// Draws logs as the paper does. Each row has a name, one item for each of `headings`, and then its entries.
fn log_table(mut headings: Vec<Text>, rows: Vec<Vec<Item>>) -> Part {
    headings.insert(0, Text::default());
    let last_index = rows.iter().map(|row| row.len() - headings.len()).max().unwrap_or(0);
    headings.extend((1..=last_index).map(|index| index.to_text()));
    let rows = rows.into_iter().map(|row| row.into_iter().map(|item| vec![item]).collect()).collect();
    Part::Table(Table { headings, rows })
}
