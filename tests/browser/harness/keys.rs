//! Converts key chords to DevTools key events.

use serde_json::{Value, json};

/// A key and its modifiers.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Key {
    name: String,
    code: String,
    virtual_key_code: u32,
    modifiers: u32,
    /// The text that the key types, if any.
    text: Option<String>,
}

impl Key {
    /// Parses a chord such as `ArrowLeft`, `a`, `?`, `Control+z`, `Shift+Tab` or `Space`.
    pub(crate) fn parse(chord: &str) -> Self {
        let (held, name) =
            match chord.rsplit_once('+').filter(|(held, name)| !held.is_empty() && !name.is_empty()) {
                Some((held, name)) => (held.split('+').collect(), name),
                None => (Vec::new(), chord),
            };
        let modifiers = held.into_iter().map(|modifier_name| modifier_bit(modifier_name, chord)).sum();
        let (name, code, virtual_key_code) = resolve_key(name, chord);
        // Control and Meta suppress text input; Alt and Shift do not.
        let types_text = modifiers & (modifier_bit("Control", chord) | modifier_bit("Meta", chord)) == 0;
        let text = match name.as_str() {
            "Enter" => Some("\r".to_owned()),
            _ if name.chars().count() == 1 => Some(name.clone()),
            _ => None,
        };
        Self { code, virtual_key_code, modifiers, text: text.filter(|_| types_text), name }
    }

    pub(crate) fn down_event(&self) -> Value {
        let mut event = self.event(if self.text.is_some() { "keyDown" } else { "rawKeyDown" });
        if let Some(text) = &self.text {
            event["text"] = text.as_str().into();
        }
        event
    }

    pub(crate) fn up_event(&self) -> Value {
        self.event("keyUp")
    }

    fn event(&self, kind: &str) -> Value {
        json!({
            "type": kind,
            "key": self.name,
            "code": self.code,
            "windowsVirtualKeyCode": self.virtual_key_code,
            "modifiers": self.modifiers,
        })
    }
}

fn modifier_bit(modifier_name: &str, chord: &str) -> u32 {
    match modifier_name {
        "Alt" => 1,
        "Control" => 2,
        "Meta" => 4,
        "Shift" => 8,
        _ => panic!("{chord}: unknown modifier {modifier_name}"),
    }
}

/// Returns a key's DOM name, DOM code and virtual key code.
fn resolve_key(name: &str, chord: &str) -> (String, String, u32) {
    let virtual_key_code = match name {
        "Backspace" => 8,
        "Tab" => 9,
        "Enter" => 13,
        "Escape" => 27,
        "Space" => return (" ".to_owned(), "Space".to_owned(), 32),
        "PageUp" => 33,
        "PageDown" => 34,
        "End" => 35,
        "Home" => 36,
        "ArrowLeft" => 37,
        "ArrowUp" => 38,
        "ArrowRight" => 39,
        "ArrowDown" => 40,
        "Delete" => 46,
        _ => return resolve_character_key(name, chord),
    };
    (name.to_owned(), name.to_owned(), virtual_key_code)
}

fn resolve_character_key(name: &str, chord: &str) -> (String, String, u32) {
    let mut chars = name.chars();
    let (Some(ch), None) = (chars.next(), chars.next()) else { panic!("{chord}: unknown key {name}") };
    let upper = ch.to_ascii_uppercase();
    let code = match upper {
        'A'..='Z' => format!("Key{upper}"),
        '0'..='9' => format!("Digit{upper}"),
        _ => String::new(),
    };
    let virtual_key_code = if code.is_empty() { 0 } else { u32::from(upper) };
    (name.to_owned(), code, virtual_key_code)
}
