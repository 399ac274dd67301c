//! The declaration of a kind of work.

use std::marker::PhantomData;

/// A piece of work in its stored form.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Stored {
    /// The value of its key, or `None` if nothing is stored.
    pub text: Option<String>,
    /// The value of a second key, for what the format of the first has no room for.
    pub history: Option<String>,
}

impl Stored {
    /// Creates a stored form without a history.
    pub const fn new(text: String) -> Self {
        Self { text: Some(text), history: None }
    }

    /// Returns the text, which is empty if nothing is stored.
    pub fn text(&self) -> &str {
        self.text.as_deref().unwrap_or_default()
    }
}

/// How a kind of work is stored and merged.
pub trait Format: Sized {
    /// Reads the stored form, which may be empty.
    fn decode(stored: &Stored) -> Self;

    /// Returns the stored form.
    fn encode(&self) -> Stored;

    /// Adds another copy, which may be older, newer or unrelated. Nothing is lost, and a repetition changes nothing.
    fn merge(&mut self, other: &Self);

    /// Returns whether a copy from a file is neither damaged nor edited.
    fn is_intact(_stored: &Stored) -> bool {
        true
    }
}

/// A kind of work. It is stored under its key or, if there are many pieces, under the key and a suffix that starts with
/// `.` or `@`.
pub struct Kind<T> {
    /// The key, which is also its name in a progress file.
    pub key: &'static str,
    format: PhantomData<fn() -> T>,
}

impl<T: Format> Kind<T> {
    /// Declares a kind.
    pub const fn new(key: &'static str) -> Self {
        Self { key, format: PhantomData }
    }

    /// Returns the entry for the list with which [`Store::import`](crate::Store::import) merges a file.
    pub const fn registration(&self) -> Registration {
        Registration { key: self.key, merge: merge_stored::<T>, is_intact: T::is_intact }
    }
}

/// A [`Kind`] without its type.
#[derive(Clone, Copy)]
pub struct Registration {
    key: &'static str,
    pub(crate) merge: Merge,
    pub(crate) is_intact: fn(&Stored) -> bool,
}

impl Registration {
    pub(crate) fn has_key(&self, key: &str) -> bool {
        key.strip_prefix(self.key).is_some_and(|suffix| suffix.is_empty() || suffix.starts_with(['.', '@']))
    }
}

/// Adds the second copy to the first.
pub(crate) type Merge = fn(&Stored, &Stored) -> Stored;

pub(crate) fn merge_stored<T: Format>(ours: &Stored, theirs: &Stored) -> Stored {
    let mut work = T::decode(ours);
    work.merge(&T::decode(theirs));
    work.encode()
}
