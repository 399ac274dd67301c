//! The file that carries all of a device's work to another: `{"format": "faultscope-progress", "progress": {KEY: VALUE}}`.

use serde_json::Value;

use crate::{Format, Kind, Stored};

/// The start of the key that holds [`Stored::history`].
pub(crate) const HISTORY_PREFIX: &str = "history.";

/// The reason why a file is not imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileError {
    /// It is some other file.
    OtherFormat,
    /// It is incomplete, or was edited.
    Damaged,
}

/// The content of a progress file.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ProgressFile {
    /// Keys and values, as a device stores them.
    entries: Vec<(String, String)>,
}

impl ProgressFile {
    /// The name under which the file is saved.
    pub const NAME: &str = "faultscope-progress.json";
    /// The value of the file's first field, `format`.
    pub const FORMAT: &str = "faultscope-progress";
    /// The size of the largest file that is read, in bytes. It is several times what a browser stores.
    pub const MAX_BYTES: usize = 50_000_000;

    /// Creates a file with one piece of work.
    pub fn with_work<T: Format>(kind: &Kind<T>, work: &T) -> Self {
        let mut file = Self::default();
        file.push(kind.key, work.encode());
        file
    }

    pub(crate) fn push(&mut self, key: &str, stored: Stored) {
        self.entries.extend(stored.text.map(|text| (key.to_owned(), text)));
        self.entries.extend(stored.history.map(|history| ([HISTORY_PREFIX, key].concat(), history)));
    }

    /// Returns the key of each piece of work.
    pub(crate) fn keys(&self) -> impl Iterator<Item = &str> {
        self.entries.iter().map(|(key, _)| key.as_str()).filter(|key| !key.starts_with(HISTORY_PREFIX))
    }

    pub(crate) fn stored(&self, key: &str) -> Stored {
        let get = |key: &str| self.entries.iter().find(|(known, _)| known == key).map(|(_, it)| it.clone());
        Stored { text: get(key), history: get(&[HISTORY_PREFIX, key].concat()) }
    }

    /// Returns the file's text.
    pub fn to_text(&self) -> String {
        // Every page can export, and serialising `Value` instead of strings would add to each one's download.
        let quote = |text: &str| serde_json::to_string(text).unwrap_or_default();
        let fields = self.entries.iter().map(|(key, value)| format!("{}:{}", quote(key), quote(value)));
        format!(
            "{{\"format\":\"{}\",\"progress\":{{\n{}\n}}}}\n",
            Self::FORMAT,
            Vec::from_iter(fields).join(",\n")
        )
    }

    /// Reads a file. A value that is not a string stands for its JSON text.
    ///
    /// # Errors
    /// Returns [`FileError`] if it is no progress file, or only a part of one.
    pub fn parse(bytes: &[u8]) -> Result<Self, FileError> {
        let text = String::from_utf8_lossy(bytes);
        let Ok(file) = serde_json::from_str::<Value>(text.trim_start_matches('\u{feff}')) else {
            let is_ours = text.lines().take(2).any(|line| line.contains(Self::FORMAT));
            return Err(if is_ours { FileError::Damaged } else { FileError::OtherFormat });
        };
        if file["format"] != Self::FORMAT {
            return Err(FileError::OtherFormat);
        }
        let fields = file["progress"].as_object().ok_or(FileError::Damaged)?;
        let text_of = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        Ok(Self { entries: fields.iter().map(|(key, value)| (key.clone(), text_of(value))).collect() })
    }
}
