//! Conversions of keys to numbers that several algorithms share.

/// Applies the SplitMix64 mixer (Steele, Lea and Flood, 2014).
pub(super) fn mix(number: u64) -> u64 {
    let mixed = (number ^ number >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ mixed >> 31
}

/// Computes Bernstein's 32-bit times-33 hash.
pub(super) fn djb2(text: &str) -> u32 {
    text.bytes().fold(5381, |hash: u32, byte| hash.wrapping_mul(33).wrapping_add(u32::from(byte)))
}

/// Parses a key that consists only of digits and is below 2⁶⁴.
pub(super) fn parse_decimal(key: &str) -> Option<u64> {
    if key.bytes().all(|byte| byte.is_ascii_digit()) { key.parse().ok() } else { None }
}
