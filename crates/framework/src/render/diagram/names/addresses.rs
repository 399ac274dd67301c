//! Abbreviates names that are IPv4 addresses to their last numbers: "172.17.0.2" becomes ".2", and at last "2".

/// The characters between the numbers of an IPv4 address with a port.
const ADDRESS_SEPARATORS: [char; 2] = ['.', ':'];
/// Returns, for each name that is an IPv4 address, the last numbers that tell all addresses apart, such as ".2" or ":7001".
/// Without its separator, "0.2" would read as a quantity.
pub(super) fn address_ends(names: &[String]) -> Vec<Option<&str>> {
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

/// Returns the `end` of an address without its first separator, and without a suffix that all `ends` share.
pub(super) fn bare_address<'a>(end: &'a str, ends: &[Option<&str>]) -> &'a str {
    let bare = end.trim_start_matches(ADDRESS_SEPARATORS);
    // Addresses such as 10.0.1.11 and 10.0.2.11 differ only in their subnets.
    let first = bare.split(ADDRESS_SEPARATORS).next().unwrap_or(bare);
    let rest = &bare[first.len()..];
    if ends.iter().flatten().all(|other| other.ends_with(rest)) { first } else { bare }
}
