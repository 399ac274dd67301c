//! Converts key chords to DevTools key events.

use chromiumoxide::keys::get_key_definition;
use serde_json::{Value, json};

const ALT: u32 = 1;
const CONTROL: u32 = 2;
const META: u32 = 4;
const SHIFT: u32 = 8;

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
    let name = if name == "Space" { " " } else { name };
    let key = get_key_definition(name).unwrap_or_else(|| panic!("{chord}: unknown key {name}"));
    let event = |kind: &str, text: &str| {
        json!({
            "type": kind, "text": text, "key": key.key, "code": key.code,
            "windowsVirtualKeyCode": key.key_code, "modifiers": modifiers,
        })
    };
    let down = match key.text.or((name.len() == 1).then_some(name)) {
        // Control and Meta suppress text input; Alt and Shift do not.
        Some(text) if modifiers & (CONTROL | META) == 0 => event("keyDown", text),
        _ => event("rawKeyDown", ""),
    };
    [down, event("keyUp", "")]
}
