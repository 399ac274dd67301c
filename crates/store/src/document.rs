//! Work that cannot be merged piece by piece, such as a program. The newest version is current, and the others are kept.

use serde::{Deserialize, Serialize};

use crate::{Format, Stored};

/// One version of a [`Document`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Version {
    /// When it was saved, in milliseconds since 1970, or 0 if that was not recorded.
    pub saved_ms: u64,
    /// Its text.
    pub text: String,
}

/// A text, and the versions that a merge or a replacement has displaced.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Document {
    /// Different texts, newest first.
    versions: Vec<Version>,
}

/// What is stored beside the current text.
#[derive(Default, Serialize, Deserialize)]
struct History {
    saved_ms: u64,
    earlier: Vec<Version>,
}

impl Document {
    /// Returns the current text, if there is one.
    pub fn text(&self) -> Option<&str> {
        self.versions.first().map(|version| version.text.as_str())
    }

    /// Returns every version, starting with the current one.
    pub fn versions(&self) -> &[Version] {
        &self.versions
    }

    /// Returns the versions other than the current one, newest first.
    pub fn earlier(&self) -> &[Version] {
        self.versions.get(1..).unwrap_or_default()
    }

    /// Saves `text`, which the user made by editing `base`. If the current text is not `base`, another tab has changed it,
    /// and it is kept.
    pub fn edit(&mut self, base: &str, text: String, now_ms: u64) {
        // Another device's clock may be ahead of this one.
        let saved_ms = self.versions.first().map_or(now_ms, |it| now_ms.max(it.saved_ms.saturating_add(1)));
        if self.text() == Some(base) {
            self.versions.remove(0);
        }
        self.insert(Version { saved_ms, text });
    }

    /// Saves `text`, and keeps the current text unless it is empty.
    pub fn replace(&mut self, text: String, now_ms: u64) {
        self.edit("", text, now_ms);
    }

    /// Adds a version. It becomes the current one only if it is newer than that.
    pub fn insert(&mut self, version: Version) {
        if self.versions.iter().any(|it| it.text == version.text && it.saved_ms >= version.saved_ms) {
            return;
        }
        self.versions.retain(|known| known.text != version.text);
        let index = self.versions.partition_point(|known| known.saved_ms >= version.saved_ms);
        self.versions.insert(index, version);
    }
}

impl Format for Document {
    fn decode(stored: &Stored) -> Self {
        let history = stored.history.as_deref().and_then(|json| serde_json::from_str(json).ok());
        let History { saved_ms, earlier } = history.unwrap_or_default();
        let current = stored.text.clone().map(|text| Version { saved_ms, text });
        let mut document = Self { versions: Vec::from_iter(current) };
        for version in earlier {
            document.insert(version);
        }
        document
    }

    fn encode(&self) -> Stored {
        let Some(current) = self.versions.first() else { return Stored::default() };
        let history = History { saved_ms: current.saved_ms, earlier: self.earlier().to_vec() };
        // Strings and integers always serialise.
        Stored { text: Some(current.text.clone()), history: serde_json::to_string(&history).ok() }
    }

    fn merge(&mut self, other: &Self) {
        for version in &other.versions {
            self.insert(version.clone());
        }
    }

    fn is_intact(stored: &Stored) -> bool {
        stored
            .history
            .as_deref()
            .is_none_or(|json| json.is_empty() || serde_json::from_str::<History>(json).is_ok())
    }
}
