//! Converts key chords to DevTools key events.

use serde_json::{Value, json};

const ALT: u32 = 1;
const CONTROL: u32 = 2;
const META: u32 = 4;
const SHIFT: u32 = 8;

/// The `keyCode` of each key that types no text. Its `key` and `code` are both its name.
const NAMED_KEYS: [(&str, u32); 12] = [
    ("Backspace", 8),
    ("Tab", 9),
    ("Escape", 27),
    ("PageUp", 33),
    ("PageDown", 34),
    ("End", 35),
    ("Home", 36),
    ("ArrowLeft", 37),
    ("ArrowUp", 38),
    ("ArrowRight", 39),
    ("ArrowDown", 40),
    ("Delete", 46),
];

/// The characters, `code` and `keyCode` of the punctuation keys of a US keyboard.
const PUNCTUATION_KEYS: [(&str, &str, u32); 8] = [
    (" ", "Space", 32),
    ("=+", "Equal", 187),
    (",<", "Comma", 188),
    ("-_", "Minus", 189),
    (".>", "Period", 190),
    ("/?", "Slash", 191),
    ("[{", "BracketLeft", 219),
    ("]}", "BracketRight", 221),
];

/// Returns a key's `code`, its `keyCode` and the text that it types.
fn describe(key: &str) -> Option<(String, u32, &str)> {
    match key.to_ascii_uppercase().as_bytes() {
        b"ENTER" => Some((key.to_owned(), 13, "\r")),
        &[letter @ b'A'..=b'Z'] => Some((format!("Key{}", char::from(letter)), letter.into(), key)),
        &[digit @ b'0'..=b'9'] => Some((format!("Digit{key}"), digit.into(), key)),
        [_] => {
            let &(_, code, key_code) = PUNCTUATION_KEYS.iter().find(|(typed, ..)| typed.contains(key))?;
            Some((code.to_owned(), key_code, key))
        }
        _ => NAMED_KEYS.iter().find(|(name, _)| *name == key).map(|&(_, code)| (key.to_owned(), code, "")),
    }
}

/// Returns the key-down and key-up events of a chord such as `a`, `?`, `Control+z`, `Shift+Tab` or `Space`.
pub(super) fn key_events(chord: &str) -> [Value; 2] {
    let (held, name) = chord.rsplit_once('+').filter(|(_, name)| !name.is_empty()).unwrap_or(("", chord));
    let modifier_bit = |modifier| match modifier {
        "Alt" => ALT,
        "Control" => CONTROL,
        "Meta" => META,
        "Shift" => SHIFT,
        _ => panic!("{chord}: unknown modifier {modifier}"),
    };
    let modifiers: u32 = held.split_terminator('+').map(modifier_bit).sum();
    let key = if name == "Space" { " " } else { name };
    let (code, key_code, text) = describe(key).unwrap_or_else(|| panic!("{chord}: unknown key {name}"));
    let event = |kind: &str, text: &str| {
        json!({
            "type": kind, "text": text, "key": key, "code": code,
            "windowsVirtualKeyCode": key_code, "modifiers": modifiers,
        })
    };
    // Control and Meta suppress text input; Alt and Shift do not.
    let types_text = !text.is_empty() && modifiers & (CONTROL | META) == 0;
    [if types_text { event("keyDown", text) } else { event("rawKeyDown", "") }, event("keyUp", "")]
}
