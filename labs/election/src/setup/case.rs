//! What the user has entered, and how each edit changes it.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{Edit, is_among};
use faultscope_practice::tokens::{Token, quoted_if_unlike};

use super::notation::{id_in, ids_in, read_nodes, read_range};
use super::strings;
use crate::model::check_ids;

/// The keys of edits. A tap's text is its node's name.
pub(super) mod key {
    pub(in crate::setup) const IDS: &str = "ids";
    pub(in crate::setup) const ALGORITHM: &str = "algorithm";
    pub(in crate::setup) const STARTERS: &str = "starters";
    pub(in crate::setup) const DOWN: &str = "down";
    pub(in crate::setup) const NODE: &str = "node";
}

/// A node of the case.
#[derive(Clone)]
pub(super) struct Member {
    pub(super) id: u64,
    pub(super) name: String,
    pub(super) starts: bool,
    pub(super) is_down: bool,
}

impl Member {
    /// Creates a running node. Without a name, it is called as in textbooks, such as `P7`.
    pub(super) fn new(id: u64, name: Option<String>) -> Self {
        Self { id, name: name.unwrap_or_else(|| format!("P{id}")), starts: false, is_down: false }
    }

    /// Applies a tap: a running node becomes a starter, a starter goes down, and a node that is down runs again.
    fn cycle_role(&mut self) {
        if self.starts {
            self.starts = false;
            self.is_down = true;
        } else if self.is_down {
            self.is_down = false;
        } else {
            self.starts = true;
        }
    }
}

/// An election, without its answers.
#[derive(Clone)]
pub(super) struct Case {
    pub(super) is_ring: bool,
    /// The nodes, on a ring in the direction of travel.
    pub(super) members: Vec<Member>,
    /// The lists of starters and of crashed nodes as they were typed, by key. Each edit reads them again.
    pub(super) typed: VecMap<&'static str, String>,
    /// The key of the first typed list that no longer suits the ids, and why.
    pub(super) mistake: Option<(&'static str, Text)>,
}

impl Case {
    /// Returns the id of the lab's variant.
    pub(super) const fn variant(&self) -> &'static str {
        if self.is_ring { "ring" } else { "bully" }
    }

    pub(super) fn names(&self, is_wanted: fn(&Member) -> bool) -> Vec<String> {
        self.members.iter().filter(|it| is_wanted(it)).map(|it| it.name.clone()).collect()
    }

    /// Returns the index of the node that has this name or id.
    fn find(&self, word: &str) -> Result<usize, Text> {
        let is_meant = |it: &Member| it.name.eq_ignore_ascii_case(word) || word.parse() == Ok(it.id);
        let found = self.members.iter().position(is_meant);
        // In `P1=5, P2=1`, the word `1` could mean the node named P1, or the node whose id is 1.
        let numbered =
            self.members.iter().position(|it| it.name.trim_start_matches(char::is_alphabetic) == word);
        if let (Some(found), Some(numbered)) = (found, numbered)
            && found != numbered
        {
            let one = &self.members[found].name;
            let other = &self.members[numbered].name;
            return Err(text!(strings::NAME_OR_ID, word, one, other));
        }
        found.ok_or_else(|| text!(strings::UNKNOWN_NODE, word = excerpt(word), names = self.names(|_| true)))
    }

    /// Returns the indexes of the nodes that a text lists. Among starters, `all` omits those that are down.
    fn find_all(&self, text: &str, are_starters: bool) -> Result<Vec<usize>, Text> {
        if is_among(text.trim(), strings::EVERYONE) {
            let is_included = |index: &usize| !are_starters || !self.members[*index].is_down;
            return Ok((0..self.members.len()).filter(is_included).collect());
        }
        if is_among(text.trim(), strings::NOBODY) {
            return Ok(Vec::new());
        }
        let mut found = Vec::new();
        for word in ids_in(text)?.iter().filter(|word| !Token::Word(word).is_noun()) {
            if let Some(range) = read_range(word) {
                for id in range {
                    found.push(self.find(&id.to_string())?);
                }
            } else {
                found.push(self.find(word)?);
            }
        }
        Ok(found)
    }

    /// Replaces the nodes. Those that keep their ids also keep their roles.
    ///
    /// A node stays down only if at most one id changes. A user who replaces `1 2 3 4 5` with `3 5 8 9` is entering
    /// another exercise, and could overlook that the example had crashed node 5.
    fn read_members(&mut self, text: &str) -> Result<(), Text> {
        let mut members: Vec<Member> =
            read_nodes(text)?.into_iter().map(|node| Member::new(node.id, node.name)).collect();
        let kept_count = members.iter().filter(|new| self.members.iter().any(|old| old.id == new.id)).count();
        let is_small_edit = kept_count + 1 >= members.len().max(self.members.len());
        for member in &mut members {
            if let Some(old) = self.members.iter().find(|old| old.id == member.id) {
                member.starts = old.starts;
                member.is_down = old.is_down && is_small_edit;
            }
        }
        self.members = members;
        self.check()
    }

    /// Checks that the ids and the names tell the nodes apart.
    pub(super) fn check(&self) -> Result<(), Text> {
        let ids: Vec<u64> = self.members.iter().map(|it| it.id).collect();
        check_ids(&ids)?;
        for (index, member) in self.members.iter().enumerate() {
            if self.find(&member.name) != Ok(index) {
                return Err(text!(strings::REPEATED_NAME, name = member.name));
            }
        }
        Ok(())
    }

    /// Applies the typed lists, up to the first that no longer suits the ids. Returns that list's key, and why.
    fn read_lists(&mut self) -> Result<(), (&'static str, Text)> {
        // The crashes come first, because `all` among the starters omits the nodes that are down.
        for list in [key::DOWN, key::STARTERS] {
            self.read_list(list).map_err(|reason| (list, reason))?;
        }
        Ok(())
    }

    /// Gives the nodes the roles that a typed list states.
    fn read_list(&mut self, list: &'static str) -> Result<(), Text> {
        let Some(text) = self.typed.get(&list) else { return Ok(()) };
        let listed = self.find_all(text, list == key::STARTERS)?;
        for (index, member) in self.members.iter_mut().enumerate() {
            if list == key::DOWN {
                member.is_down = listed.contains(&index);
            } else {
                member.starts = listed.contains(&index);
            }
        }
        Ok(())
    }

    /// Returns the case after an edit, if it is valid.
    pub(super) fn edited(mut self, edit: &Edit) -> Result<Self, Text> {
        match edit.key {
            key::IDS => self.read_members(&edit.text)?,
            key::ALGORITHM => match edit.text.as_str() {
                "ring" => self.is_ring = true,
                "bully" => self.is_ring = false,
                _ => return Err(text!(strings::ONLY_CLASSIC)),
            },
            key::NODE => {
                let index = self.find(&edit.text)?;
                self.members[index].cycle_role();
                self.typed = VecMap::new();
            }
            list => {
                self.find_all(&edit.text, false)?;
                self.typed.insert(list, edit.text.clone());
            }
        }
        self.mistake = self.read_lists().err();
        Ok(self)
    }
}

/// Writes nodes in the shortest form that [`read_nodes`] accepts.
pub(super) fn write_nodes(members: &[Member]) -> String {
    let names: Vec<String> = members.iter().map(|it| it.name.clone()).collect();
    let words: Vec<String> = if members.iter().all(|it| it.name == format!("P{}", it.id)) {
        members.iter().map(|it| it.id.to_string()).collect()
    } else if members.iter().all(|it| id_in(&it.name) == Some(it.id)) {
        names
    } else {
        members.iter().map(|it| format!("{}={}", quoted_if_unlike(&it.name, &names), it.id)).collect()
    };
    words.join(" ")
}
