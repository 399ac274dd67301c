//! Reads the masters and slots of a Redis Cluster from the output of `CLUSTER NODES`, or from `nodes.conf`.
//!
//! ```text
//! ID    ADDRESS              FLAGS          MASTER  PING  PONG  EPOCH  LINK       SLOTS
//! e7d1  10.0.0.1:6379@16379  myself,master  -       0     0     1      connected  0-5460 5500
//! ```
//!
//! Each slot must have exactly one owner.

use faultscope_practice::text;
use faultscope_protocol::ring::placement::{Algorithm, PlacementScheme, SLOTS};

use crate::setup::clients::key::{KeyRule, Part};
use crate::setup::clients::list::{Line, List, ListError, Server};
use crate::setup::strings;

/// The number of fields before the slots.
const FIXED_FIELDS: usize = 8;

/// Returns whether a line shows that a text is Redis's table of nodes.
pub(super) fn is_own(words: &[&str]) -> bool {
    words.len() >= FIXED_FIELDS && words[FIXED_FIELDS - 1].ends_with("connected") && words[1].contains(':')
}

pub(super) fn read(list: &mut List, lines: &[Line<'_>]) -> Result<(), ListError> {
    let mut is_owned = vec![false; SLOTS as usize];
    for line in lines.iter().filter(|line| line.words[0] != "vars" && !line.is_prompt("nodes")) {
        if !is_own(&line.words) {
            return Err(line.error(text!(strings::LIST_NOT_OUTPUT, command = "CLUSTER NODES")));
        }
        read_node(list, line, &mut is_owned)?;
    }
    if let Some(slot) = is_owned.iter().position(|is_owned| !is_owned) {
        return Err(text!(strings::LIST_SLOT_UNOWNED, slot).into());
    }
    let slot = |part: &str| PlacementScheme::new(Algorithm::Slots).position(part, 0);
    list.key = Some(KeyRule::new(Part::Tag('{', '}'), "CRC16 mod 16384", slot));
    Ok(())
}

/// Adds the node of a line to `list` if it is a master, and marks its slots in `is_owned`.
fn read_node(list: &mut List, line: &Line<'_>, is_owned: &mut [bool]) -> Result<(), ListError> {
    let has_flag = |flag: &str| line.words[2].split(',').any(|own| own == flag);
    let address = line.words[1].split(['@', ',']).next().unwrap_or_default();
    let mut server = Server { is_down: has_flag("fail"), ..Server::named(address) };
    let mut ranges = Vec::new();
    for &field in &line.words[FIXED_FIELDS..] {
        // A slot that is being moved, such as `[93->-ID]`, is also listed for its current owner.
        if let Some(migration) = field.strip_prefix('[') {
            let slot = migration.split('-').next().unwrap_or_default();
            list.notes.push(text!(strings::LIST_MIGRATING, slot));
            continue;
        }
        let last_slot = claim_slots(line, field, is_owned)?;
        server.positions.push(last_slot.into());
        ranges.push(field.replace('-', "–"));
    }
    if server.is_down && !ranges.is_empty() {
        list.notes.insert(0, text!(strings::LIST_NO_MASTER, slots = ranges));
    }
    // A master that has failed over stays in the table, without slots.
    if !ranges.is_empty() || has_flag("master") && !server.is_down {
        list.push(line.number, server)?;
    }
    Ok(())
}

/// Marks the slots of a field such as `0-5460` or `5500` as owned, and returns the last one.
fn claim_slots(line: &Line<'_>, field: &str, is_owned: &mut [bool]) -> Result<u32, ListError> {
    let (first, last) = field.split_once('-').unwrap_or((field, field));
    let first = line.number_within("slot", first, 0, SLOTS as u32 - 1)?;
    let last = line.number_within("slot", last, first, SLOTS as u32 - 1)?;
    let slots = &mut is_owned[first as usize..=last as usize];
    if slots.contains(&true) {
        return Err(line.error(text!(strings::LIST_SLOTS_TAKEN, slots = field)));
    }
    slots.fill(true);
    Ok(last)
}
