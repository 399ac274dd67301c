//! An author's names in the diagram. Where a name does not fit, it is abbreviated so that it still differs from all others.

use std::fmt::Display;

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::diagram::{CustomName, MessageStyle, NameFitter, font};
use faultscope_lab::i18n::{Lang, Naming, Wording, fill};
use faultscope_scene::TextStyle;
use faultscope_sim::World;

use crate::run::renaming::{Renamer, fill_mentions, mention};
use crate::run::session::NodeName;

/// The greatest length of each abbreviation of a name, in characters.
const ABBREVIATION_CHARS: [usize; 5] = [10, 6, 3, 2, 1];
/// The number of ways in which a name is abbreviated to each length.
const RULES: usize = 7;
/// The characters between the words of a name.
const SEPARATORS: [char; 4] = [' ', '-', '_', '.'];
/// The characters between the numbers of an IPv4 address with a port.
const ADDRESS_SEPARATORS: [char; 2] = ['.', ':'];
/// The width that names may add to the label of a message, in pixels.
const MAX_LABEL_GROWTH: f64 = 36.0;
/// The first of the private characters that stand for names while the text view is laid out, so that all of them fit.
const FIRST_STAND_IN: char = '\u{E000}';

/// The custom names of one frame.
pub(super) struct Names {
    renamer: Renamer,
    pub(super) custom: Vec<CustomName>,
    /// The names, in the same order, in ever shorter forms.
    forms: Vec<Vec<String>>,
}

impl Names {
    /// Prepares the names, or returns `None` if there are none.
    pub(super) fn new(
        variant: &dyn Variant,
        world: &World,
        names: &[NodeName],
        options: &RenderOptions,
    ) -> Option<Self> {
        if names.is_empty() {
            return None;
        }
        let full: Vec<(NodeId, String)> =
            names.iter().map(|it| (it.node, it.name.get(options.lang).to_owned())).collect();
        let renamer = Renamer::new(variant, world, &full, options.lang);
        let plain: Vec<String> = full.iter().map(|(_, name)| name.clone()).collect();
        let forms = if options.is_text_view {
            let stand_ins = (FIRST_STAND_IN..).take(names.len()).map(String::from).collect();
            vec![plain, stand_ins]
        } else {
            // An abbreviation must not read as a node's id or default name.
            let is_allowed =
                |form: &str| form.parse::<NodeId>().is_err() && renamer.replace(form, &|_| "") == form;
            abbreviate(plain, &is_allowed)
        };
        let mut custom = Vec::new();
        for (id, plain) in full {
            custom.push(CustomName { id, mention: mention(custom.len(), &plain), plain });
        }
        Some(Self { renamer, custom, forms })
    }

    /// Fills the mentions in `text` with the longest forms with which it fits `width` pixels, or else with the shortest.
    pub(super) fn fit(&self, text: &str, font: TextStyle, width: f64) -> String {
        let mut fitted = String::new();
        for forms in &self.forms {
            fitted = fill_mentions(text, forms);
            if font.width_of(&fitted) <= width + 0.01 {
                break;
            }
        }
        fitted
    }
}

impl Naming for Names {
    fn fill(
        &self,
        _: Wording<'_>,
        template: &str,
        values: &[(&str, &dyn Display)],
        verbatim: &[(&str, &dyn Display)],
    ) -> String {
        let mut template = template.to_owned();
        let mut texts = Vec::new();
        for &(key, value) in values {
            let value = value.to_string();
            // An id forms one mention with the role before it, as in "client {client}".
            if value.parse::<NodeId>().is_ok() {
                template = fill(&template, &[(key, &value)]);
            }
            texts.push(self.renamer.with_mentions(&value, false));
        }
        let values: Vec<_> =
            values.iter().zip(&texts).map(|(&(key, _), text)| (key, text as &dyn Display)).collect();
        Wording::default().fill_with_verbatim(&self.renamer.with_mentions(&template, true), &values, verbatim)
    }
}

/// Returns a text of the text view with the name for each stand-in.
pub(super) fn fill_stand_ins(text: &str, names: &[NodeName], lang: Lang) -> String {
    let mut filled = String::new();
    for ch in text.chars() {
        match (ch as usize).checked_sub(FIRST_STAND_IN as usize).and_then(|index| names.get(index)) {
            Some(custom) => filled.push_str(custom.name.get(lang)),
            None => filled.push(ch),
        }
    }
    filled
}

/// Fills the mentions in the label and payload of a message.
pub(super) fn in_message(mut style: MessageStyle, fit: Option<NameFitter<'_>>) -> MessageStyle {
    let Some(fit) = fit else { return style };
    let filled = |text: &str| fit(text, font::BODY, font::BODY.width_of(text) + MAX_LABEL_GROWTH);
    style.label = filled(&style.label);
    if let Some(chip) = &mut style.payload {
        // `Motion` matches a payload with the chip that its recipient stores by digest, so renaming must not change that.
        chip.datum = Some(chip.digest());
        chip.label = filled(&chip.label);
    }
    style
}

/// Returns `names`, and then their abbreviations at each length. Every one `is_allowed`, and stands for only one name.
fn abbreviate(names: Vec<String>, is_allowed: &dyn Fn(&str) -> bool) -> Vec<Vec<String>> {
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

/// Returns the `end` of an address without its first separator, and without a suffix that all `ends` share.
fn bare_address<'a>(end: &'a str, ends: &[Option<&str>]) -> &'a str {
    let bare = end.trim_start_matches(ADDRESS_SEPARATORS);
    // Addresses such as 10.0.1.11 and 10.0.2.11 differ only in their subnets.
    let first = bare.split(ADDRESS_SEPARATORS).next().unwrap_or(bare);
    let rest = &bare[first.len()..];
    if ends.iter().flatten().all(|other| other.ends_with(rest)) { first } else { bare }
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

/// Returns, for each name that is an IPv4 address, the last numbers that tell all addresses apart, such as ".2" or ":7001".
/// Without its separator, "0.2" would read as a quantity.
fn address_ends(names: &[String]) -> Vec<Option<&str>> {
    for (keeps_port, count) in [(false, 1), (false, 2), (false, 3), (true, 1), (true, 2), (true, 3)] {
        let mut ends = Vec::new();
        for name in names {
            let host = name.split(':').next().unwrap_or(name);
            let is_address =
                host.split('.').count() == 4 && host.bytes().all(|it| it == b'.' || it.is_ascii_digit());
            if !is_address {
                ends.push(None);
                continue;
            }
            let text = if keeps_port { name.as_str() } else { host };
            let mut separators = text.char_indices().filter(|(_, ch)| ADDRESS_SEPARATORS.contains(ch));
            ends.push(separators.nth_back(count - 1).map(|(at, _)| &text[at..]));
        }
        if ends.iter().enumerate().all(|(index, end)| end.is_none() || !ends[..index].contains(end)) {
            return ends;
        }
    }
    vec![None; names.len()]
}

/// Returns the abbreviations of `name` to `max_chars` characters, the most readable first.
fn candidates(name: &str, names: &[String], max_chars: usize) -> [String; RULES] {
    let shared_len = |other: &String| -> usize {
        name.chars()
            .zip(other.chars())
            .take_while(|(one, other)| one == other)
            .map(|(ch, _)| ch.len_utf8())
            .sum()
    };
    let last = name.char_indices().next_back().map_or(0, |(at, _)| at);
    let shared_lens: Vec<usize> = names.iter().filter(|other| *other != name).map(shared_len).collect();
    // The first position at which the name differs from all others, or the next if that is a separator.
    let mut difference = shared_lens.iter().copied().max().unwrap_or(0);
    if name[difference..].starts_with(SEPARATORS) {
        difference += 1;
    }
    let difference = difference.min(last);
    // Words that another name shares are dropped from the start until the rest fits.
    let mut word = 0;
    while name[word..].chars().count() > max_chars
        && let Some(len) = name[word..difference].find(SEPARATORS)
    {
        word += len + 1;
    }
    let ellipsis = if max_chars > 3 { "…" } else { "" };
    let kept = max_chars - ellipsis.chars().count();
    let from = |at: usize| match &name[at..] {
        rest if rest.chars().count() <= max_chars => rest.to_owned(),
        rest => first_chars(rest, kept).trim_end_matches(SEPARATORS).to_owned() + ellipsis,
    };
    let ending_with = |at: usize| {
        // "pgp" could be "pg1.prod" or "pg2.prod".
        if name.contains('.') && ellipsis.is_empty() {
            return String::new();
        }
        let start = first_chars(name, kept - 1);
        start.trim_end_matches(SEPARATORS).to_owned() + ellipsis + &first_chars(&name[at..], 1)
    };
    // Names such as "db-eu-west", "db-eu-east" and "db-us-west" differ in two words.
    let is_separator = |ch: char| !ch.is_alphanumeric();
    let earlier_word =
        name[..word].trim_end_matches(is_separator).trim_end_matches(char::is_alphanumeric).len();
    let is_difference = |&(at, _): &(usize, char)| shared_lens.contains(&at);
    let differences = name.char_indices().filter(is_difference).map(|(_, ch)| ch).take(max_chars).collect();
    [
        numbered_last_word(name, max_chars).unwrap_or_default(),
        from(word),
        ending_with(difference),
        ending_with(last),
        from(difference),
        from(earlier_word),
        differences,
    ]
}

/// Abbreviates a last word that ends in a number. "dc1-rack2" becomes "ra2", because "dc2" would name another site.
fn numbered_last_word(name: &str, max_chars: usize) -> Option<String> {
    let (_, word) = name.rsplit_once(SEPARATORS)?;
    let letters = word.trim_end_matches(|ch: char| ch.is_ascii_digit());
    let digits = &word[letters.len()..];
    if !word.starts_with(char::is_alphabetic) || digits.is_empty() {
        return None;
    }
    let letter_count = max_chars.checked_sub(digits.len())?;
    Some(first_chars(letters, letter_count) + digits)
}

fn first_chars(text: &str, count: usize) -> String {
    text.chars().take(count).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn abbreviations_keep_what_tells_names_apart() {
        for (names, expected) in [
            ("eu-central-1a eu-central-1b Oslo", "1a 1b Os"),
            ("eu-west-1a eu-west-1b us-east-1a us-east-1b", "ea eb ua ub"),
            ("db-eu-west db-eu-east db-us-west db-us-east", "ew ee uw ue"),
            ("orders-service offers-service", "or of"),
            ("eu-west-1a eu-west-1b us-east-1a", "ea 1b us"),
            ("AZ1-a AZ1-b AZ2-a AZ2-b AZ3", "1a 1b 2a 2b A3"),
            ("IDC1-RAC1 IDC1-RAC2 IDC2-RAC4 IDC3-RAC6", "R1 R2 R4 R6"),
            ("172.17.0.2 172.17.0.13 proxy", ".2 .13 pr"),
            ("10.0.1.11:2379 10.0.1.12:2379 10.0.2.11:2379", ".1.11 .1.12 .2.11"),
            ("127.0.0.1:7001 127.0.0.1:7002", ":7001 :7002"),
            ("pg1.prod.internal pg2.prod.internal pg1.dr.internal", "1p p2 dr"),
            ("a.example.com b.example.com", "a b"),
            ("web web-canary db", "wb ca db"),
            ("cass-a cass-b cass-c", "a b c"),
            ("web-1 web-2 db-1 bastion", "w1 w2 db ba"),
            ("web-1 web-2 proxy", "1 2 pr"),
            ("replica01 replica02", "r1 r2"),
            ("华东机房甲 华东机房乙", "华甲 华乙"),
        ] {
            let levels = abbreviate(names.split(' ').map(String::from).collect(), &|_| true);
            assert_eq!(levels[4].join(" "), expected);
        }
    }
}
