//! Chooses ever shorter forms of names, so that no two can be confused.
//!
//! Host names first lose their domains. Then there is one round for each of [`ABBREVIATION_CHARS`]. A name that is too
//! long for the round takes the first of its [`candidates`] that could not be taken for another name, or stays as it
//! is if there is none. At two characters, "web-1", "web-2" and "proxy" become "1", "2" and "pr". With a "db-1" among
//! them, a bare number would be ambiguous, so the first two become "w1" and "w2".

use super::addresses::{address_ends, bare_address};
use super::candidates::{RULES, SEPARATORS, candidates};

/// The greatest length of each abbreviation of a name, in characters.
const ABBREVIATION_CHARS: [usize; 5] = [10, 6, 3, 2, 1];

/// Returns `names`, and then their abbreviations at each length. Every one `is_allowed`, and stands for only one name.
pub(super) fn abbreviate(names: Vec<String>, is_allowed: &dyn Fn(&str) -> bool) -> Vec<Vec<String>> {
    let mut levels = vec![names.clone()];
    let stems: Vec<String> =
        names.iter().map(|name| without_domain(name, &names, is_allowed).to_owned()).collect();
    let mut forms = stems.clone();
    let address_ends = address_ends(&names);
    for max_chars in ABBREVIATION_CHARS {
        let candidates: Vec<_> = stems.iter().map(|stem| candidates(stem, &stems, max_chars)).collect();
        let round = Round {
            max_chars,
            names: &names,
            stems: &stems,
            address_ends: &address_ends,
            candidates: &candidates,
            earlier_levels: &levels,
            is_allowed,
        };
        for index in 0..names.len() {
            if let Some(form) = round.new_form(index, &forms) {
                form.clone_into(&mut forms[index]);
            }
        }
        levels.push(forms.clone());
    }
    levels
}

/// The inputs of [`abbreviate`] at one length. Each slice but `earlier_levels` has one item for each name.
struct Round<'a> {
    max_chars: usize,
    names: &'a [String],
    /// The names without their domains.
    stems: &'a [String],
    /// The last numbers of the names that are IPv4 addresses.
    address_ends: &'a [Option<&'a str>],
    /// The abbreviations to this length, by rule.
    candidates: &'a [[String; RULES]],
    /// The forms of all names at each greater length.
    earlier_levels: &'a [Vec<String>],
    is_allowed: &'a dyn Fn(&str) -> bool,
}

impl<'a> Round<'a> {
    /// Returns the form that the name at `index` takes in this round, or `None` if it keeps the one that it has.
    /// `forms` has the shortest form of each name so far.
    fn new_form(&self, index: usize, forms: &[String]) -> Option<&'a str> {
        if let Some(end) = self.address_ends[index] {
            let bare = bare_address(end, self.address_ends);
            let is_bare = self.max_chars == 1 && !forms.iter().any(|form| form == bare);
            return Some(if is_bare { bare } else { end });
        }
        if forms[index].chars().count() <= self.max_chars {
            return None;
        }
        for (rule, form) in self.candidates[index].iter().enumerate() {
            if !self.is_ambiguous(index, rule, forms) && !form.is_empty() && (self.is_allowed)(form) {
                return Some(form);
            }
        }
        None
    }

    /// Returns whether the abbreviation by `rule` of the name at `index` could be taken for another name.
    fn is_ambiguous(&self, index: usize, rule: usize, forms: &[String]) -> bool {
        let form = self.candidates[index][rule].as_str();
        let letters = form.trim_end_matches('…');
        let is_excerpt = letters.len() > 1 && self.names[index].contains(letters);
        let resembles = |word: &str| word == form || (is_excerpt && word.starts_with(letters));
        // The words before the form, if that is the last word: "web-" for the form "1" of "web-1".
        let family = self.stems[index].strip_suffix(form).filter(|prefix| prefix.ends_with(SEPARATORS));
        let is_number_in_family =
            family.is_some() && self.max_chars > 1 && form.bytes().all(|byte| byte.is_ascii_digit());

        for other in (0..self.names.len()).filter(|&other| other != index) {
            let is_form_of_other = self.candidates[other][rule] == form
                || forms[other] == form
                || self.earlier_levels.iter().any(|level| level[other] == form);
            if is_form_of_other || self.names[other].split(SEPARATORS).any(resembles) {
                return true;
            }
            // "2" clearly means "web-2" beside "web-1", but not beside "db-1", which is of another family.
            let is_in_family = family.is_some_and(|prefix| self.stems[other].starts_with(prefix));
            let is_numbered = self.stems[other].ends_with(|ch: char| ch.is_ascii_digit());
            if !is_in_family && ((is_number_in_family && is_numbered) || self.names[other].starts_with(form))
            {
                return true;
            }
        }
        false
    }
}

/// Returns the first labels of a host name with which no other name starts: "pg1.prod" for "pg1.prod.internal", if there
/// is also a "pg1.dr.internal". Any other name is returned whole.
fn without_domain<'a>(name: &'a str, names: &[String], is_allowed: &dyn Fn(&str) -> bool) -> &'a str {
    let is_host = !name.contains(' ') && name.starts_with(char::is_alphabetic);
    if !is_host {
        return name;
    }
    for (dot, _) in name.char_indices().filter(|&(_, ch)| ch == '.') {
        let stem = &name[..dot];
        let rests = names.iter().filter_map(|other| other.strip_prefix(stem));
        let names_with_stem = rests.filter(|rest| rest.is_empty() || rest.starts_with('.')).count();
        if names_with_stem == 1 && is_allowed(stem) {
            return stem;
        }
    }
    name
}
