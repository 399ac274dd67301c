//! Abbreviates names that are IPv4 addresses to their last numbers: "172.17.0.2" becomes ".2", and at last "2".

/// The characters between the numbers of an IPv4 address with a port.
const ADDRESS_SEPARATORS: [char; 2] = ['.', ':'];

/// Returns, for each name that is an IPv4 address, the last numbers that tell all addresses apart, such as ".2" or ":7001".
/// Without its separator, "0.2" would read as a quantity.
pub(super) fn address_ends(names: &[String]) -> Vec<Option<&str>> {
    for keeps_port in [false, true] {
        for count in 1..=3 {
            let ends: Vec<_> = names.iter().map(|name| last_numbers(name, count, keeps_port)).collect();
            if are_distinct(&ends) {
                return ends;
            }
        }
    }
    vec![None; names.len()]
}

/// Returns the last `count` numbers of an address with the separator before them, or `None` if `name` is no address.
fn last_numbers(name: &str, count: usize, keeps_port: bool) -> Option<&str> {
    let host = name.split(':').next().unwrap_or(name);
    let is_address =
        host.split('.').count() == 4 && host.bytes().all(|byte| byte == b'.' || byte.is_ascii_digit());
    if !is_address {
        return None;
    }
    let text = if keeps_port { name } else { host };
    let mut separators = text.char_indices().filter(|(_, ch)| ADDRESS_SEPARATORS.contains(ch));
    let (start, _) = separators.nth_back(count - 1)?;
    Some(&text[start..])
}

/// Returns whether no two addresses have the same end.
fn are_distinct(ends: &[Option<&str>]) -> bool {
    ends.iter().enumerate().all(|(index, end)| end.is_none() || !ends[..index].contains(end))
}

/// Returns the `end` of an address without its first separator, and without a suffix that all `ends` share.
pub(super) fn bare_address<'a>(end: &'a str, ends: &[Option<&str>]) -> &'a str {
    let bare = end.trim_start_matches(ADDRESS_SEPARATORS);
    // Addresses such as 10.0.1.11 and 10.0.2.11 differ only in their subnets.
    let first = bare.split(ADDRESS_SEPARATORS).next().unwrap_or(bare);
    let rest = &bare[first.len()..];
    if ends.iter().flatten().all(|other| other.ends_with(rest)) { first } else { bare }
}
