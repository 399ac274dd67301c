//! One tab's access to the stored work.

use crate::file::HISTORY_PREFIX;
use crate::kind::{Merge, merge_stored};
use crate::{Document, FileError, Format, Kind, Preference, ProgressFile, Registration, Stored};

/// The storage that a browser's tabs share.
pub trait Device {
    /// Returns the value of a key.
    fn get(&self, key: &str) -> Option<String>;

    /// Stores a value. Returns `false` if the storage is full or blocked.
    fn set(&self, key: &str, value: &str) -> bool;

    /// Returns every key.
    fn keys(&self) -> Vec<String>;
}

/// Work that the device has refused.
struct Unsaved {
    key: String,
    stored: Stored,
    merge: Merge,
}

/// The work on a device, together with that which only this tab holds because it could not be written.
pub struct Store<D> {
    device: D,
    unsaved: Vec<Unsaved>,
}

impl<D: Device> Store<D> {
    /// Opens a device.
    pub const fn new(device: D) -> Self {
        Self { device, unsaved: Vec::new() }
    }

    /// Returns a piece of work, including other tabs' changes. `suffix` follows the kind's key.
    pub fn read<T: Format>(&self, kind: &Kind<T>, suffix: &str) -> T {
        T::decode(&self.load(&[kind.key, suffix].concat()))
    }

    /// Changes a piece of work, and tries again to write whatever is unsaved.
    pub fn edit<T: Format, R>(
        &mut self,
        kind: &Kind<T>,
        suffix: &str,
        change: impl FnOnce(&mut T) -> R,
    ) -> R {
        let key = [kind.key, suffix].concat();
        let mut work = T::decode(&self.load(&key));
        let result = change(&mut work);
        self.write(key, work.encode(), merge_stored::<T>);
        result
    }

    /// Returns the keys of the work that has not reached the device.
    pub fn unsaved_keys(&self) -> impl Iterator<Item = &str> {
        self.unsaved.iter().map(|unsaved| unsaved.key.as_str())
    }

    fn retry(&mut self) {
        for Unsaved { key, stored, merge } in std::mem::take(&mut self.unsaved) {
            let merged = merge(&stored, &self.load_saved(&key));
            self.save(key, merged, merge);
        }
    }

    /// Returns all work, saved or not. That includes kinds which this version does not have.
    pub fn export(&self) -> ProgressFile {
        let mut keys = self.device.keys();
        keys.retain(|key| !key.starts_with(HISTORY_PREFIX) && !Preference::has_key(key));
        keys.retain(|key| !self.unsaved_keys().any(|unsaved| unsaved == key));
        let mut file = ProgressFile::default();
        for key in keys.iter().map(String::as_str).chain(self.unsaved_keys()) {
            file.push(key, self.load(key));
        }
        file
    }

    /// Adds a file's work to the device's. A kind that is not among `kinds` is merged as a [`Document`], which keeps both
    /// copies.
    ///
    /// # Errors
    /// Returns [`FileError::Damaged`], and changes nothing, if any of the work is damaged or edited.
    pub fn import(&mut self, file: &ProgressFile, kinds: &[Registration]) -> Result<(), FileError> {
        let mut pieces = Vec::new();
        for key in file.keys().filter(|key| !Preference::has_key(key)) {
            let known = kinds.iter().find(|kind| kind.has_key(key)).copied();
            let kind = known.unwrap_or(Kind::<Document>::new("").registration());
            let stored = file.stored(key);
            if !(kind.is_intact)(&stored) {
                return Err(FileError::Damaged);
            }
            pieces.push((key, stored, kind.merge));
        }
        for (key, stored, merge) in pieces {
            self.write(key.to_owned(), merge(&self.load(key), &stored), merge);
        }
        Ok(())
    }

    fn load_saved(&self, key: &str) -> Stored {
        Stored { text: self.device.get(key), history: self.device.get(&[HISTORY_PREFIX, key].concat()) }
    }

    fn load(&self, key: &str) -> Stored {
        let saved = self.load_saved(key);
        match self.unsaved.iter().find(|unsaved| unsaved.key == key) {
            Some(unsaved) => (unsaved.merge)(&unsaved.stored, &saved),
            None => saved,
        }
    }

    /// Replaces a piece of work by one that includes it.
    fn write(&mut self, key: String, stored: Stored, merge: Merge) {
        self.unsaved.retain(|unsaved| unsaved.key != key);
        self.retry();
        self.save(key, stored, merge);
    }

    fn save(&mut self, key: String, stored: Stored, merge: Merge) {
        let set =
            |key: &str, value: &Option<String>| value.as_ref().is_none_or(|it| self.device.set(key, it));
        let history_key = [HISTORY_PREFIX, &key].concat();
        let old_history = self.device.get(&history_key);
        // The history comes first, because it may hold the text that is about to be overwritten.
        if !set(&history_key, &stored.history) {
            self.unsaved.push(Unsaved { key, stored, merge });
        } else if !set(&key, &stored.text) {
            // The new history would make the old text look new. The old one fitted a moment ago.
            set(&history_key, &old_history.or(stored.history.as_ref().map(|_| String::new())));
            self.unsaved.push(Unsaved { key, stored, merge });
        }
    }
}
