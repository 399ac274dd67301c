//! Proposes abbreviations of one name to a given length.

/// The number of ways in which a name is abbreviated to each length.
pub(super) const RULES: usize = 7;
/// The characters between the words of a name.
pub(super) const SEPARATORS: [char; 4] = [' ', '-', '_', '.'];

/// Returns the abbreviations of `name` to `max_chars` characters, the most readable first.
pub(super) fn candidates(name: &str, names: &[String], max_chars: usize) -> [String; RULES] {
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
