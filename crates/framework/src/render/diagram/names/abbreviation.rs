//! Chooses ever shorter forms of names, so that no two can be confused.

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
    let ends = address_ends(&names);
    for max_chars in ABBREVIATION_CHARS {
        let all: Vec<_> = stems.iter().map(|stem| candidates(stem, &stems, max_chars)).collect();
        for (index, own) in all.iter().enumerate() {
            if let Some(end) = ends[index] {
                let bare = bare_address(end, &ends);
                let is_bare = max_chars == 1 && !forms.iter().any(|form| form == bare);
                let form = if is_bare { bare } else { end };
                form.clone_into(&mut forms[index]);
            } else if forms[index].chars().count() > max_chars {
                let round = Round {
                    max_chars,
                    names: &names,
                    stems: &stems,
                    candidates: &all,
                    forms: &forms,
                    levels: &levels,
                };
                let is_usable = |&rule: &usize| {
                    !round.is_ambiguous(index, rule) && !own[rule].is_empty() && is_allowed(&own[rule])
                };
                if let Some(rule) = (0..RULES).find(is_usable) {
                    forms[index].clone_from(&own[rule]);
                }
            }
        }
        levels.push(forms.clone());
    }
    levels
}

/// The state of [`abbreviate`] at one length. Each slice but `levels` has one item for each name.
struct Round<'a> {
    max_chars: usize,
    names: &'a [String],
    /// The names without their domains.
    stems: &'a [String],
    /// The abbreviations to this length, by rule.
    candidates: &'a [[String; RULES]],
    /// The shortest forms so far.
    forms: &'a [String],
    /// The forms of all names at each greater length.
    levels: &'a [Vec<String>],
}

impl Round<'_> {
    /// Returns whether the abbreviation by `rule` of the name at `index` could be taken for another name.
    fn is_ambiguous(&self, index: usize, rule: usize) -> bool {
        let Self { max_chars, names, stems, candidates, forms, levels } = *self;
        let form = candidates[index][rule].as_str();
        let start = form.trim_end_matches('…');
        let is_excerpt = start.len() > 1 && names[index].contains(start);
        // The words before the form, if that is the last word: "web-" for the form "1" of "web-1".
        let family = stems[index].strip_suffix(form).filter(|it| it.ends_with(SEPARATORS));
        let is_number = max_chars > 1 && form.bytes().all(|it| it.is_ascii_digit());
        let is_like_word = |word: &str| word == form || (is_excerpt && word.starts_with(start));
        let is_used_by = |other: usize| {
            let is_sibling = family.is_some_and(|it| stems[other].starts_with(it));
            let is_numbered = stems[other].ends_with(|it: char| it.is_ascii_digit());
            candidates[other][rule] == form
                || (is_number && is_numbered && family.is_some() && !is_sibling)
                || forms[other] == form
                || (names[other].starts_with(form) && !is_sibling)
                || names[other].split(SEPARATORS).any(is_like_word)
                || levels.iter().any(|level| level[other] == form)
        };
        (0..names.len()).any(|other| other != index && is_used_by(other))
    }
}

/// Returns the first labels of a host name with which no other name starts. Any other name is returned whole.
fn without_domain<'a>(name: &'a str, names: &[String], is_allowed: &dyn Fn(&str) -> bool) -> &'a str {
    let is_host = !name.contains(' ') && name.starts_with(char::is_alphabetic);
    if !is_host {
        return name;
    }
    let is_own = |stem: &&str| {
        let rests = names.iter().filter_map(|other| other.strip_prefix(*stem));
        rests.filter(|rest| rest.is_empty() || rest.starts_with('.')).count() == 1 && is_allowed(stem)
    };
    name.char_indices().filter(|&(_, ch)| ch == '.').map(|(at, _)| &name[..at]).find(is_own).unwrap_or(name)
}
