//! The user's own program for a task, kept in the store. Only the user's edits change it, never a link.

use faultscope_lab::{code_setting, text_setting};
use faultscope_sim::hash_text;
use faultscope_store::{Document, Format, Kind, Stored, Version};

use crate::prelude::*;
use crate::state::work;

/// A task's program. The suffix is `.`, the variant's id, and the owner.
pub(crate) const PROGRAM: Kind<Document> = Kind::new("code");
/// The programs that the user has run. The suffix is the owner.
pub(crate) const OWN_RUNS: Kind<OwnRuns> = Kind::new("code-runs");
const MAX_OWN_RUNS: usize = 200;

thread_local! {
    /// The end of every key, which names the owner.
    static OWNER: Cell<&'static str> = const { Cell::new("") };
}

/// Switches to the programs of `owner`, or back to the playground's. Students who share a device each have their own.
pub(crate) fn set_draft_owner(owner: Option<&str>) {
    OWNER.set(owner.map_or("", |owner| text_setting::intern(format!("@{owner}"))));
}

/// Returns whether the programs belong to an assignment.
pub(super) fn is_in_assignment() -> bool {
    !OWNER.get().is_empty()
}

/// Lets `owner` restore a program for the task with this variant id. It stays behind a program that the editor already has.
pub(crate) fn keep_program(owner: &str, variant: &str, source: &str) {
    let suffix = format!(".{variant}@{owner}");
    if !work::read(&PROGRAM, &suffix).versions().iter().any(|version| version.text == source) {
        work::edit(&PROGRAM, &suffix, |program| {
            program.insert(Version { saved_ms: 0, text: source.to_owned() });
        });
    }
}

/// The stored program of the task with this variant id.
#[derive(Clone, Copy)]
pub(super) struct Draft(pub(super) &'static str);

impl Draft {
    fn suffix(self, part: &str) -> String {
        format!(".{}{part}{}", self.0, OWNER.get())
    }

    pub(super) fn source(self) -> Option<String> {
        work::read(&PROGRAM, &self.suffix("")).text().map(str::to_owned)
    }

    /// Saves `source`, which the user made by editing `base`.
    pub(super) fn save(self, base: &str, source: String) {
        work::edit(&PROGRAM, &self.suffix(""), |program| program.edit(base, source, work::now_ms()));
    }

    /// Replaces the whole program, and keeps the old one unless it is `starter`.
    pub(super) fn replace(self, source: String, starter: &str) {
        self.save(starter, source);
    }

    /// Returns the programs that a replacement, an import or another tab has displaced, newest first.
    pub(super) fn earlier(self) -> Vec<Version> {
        let mut program = work::read(&PROGRAM, &self.suffix(""));
        // Release 0.1.0 kept one, under a key of its own.
        for Version { text, .. } in work::read(&PROGRAM, &self.suffix(".previous")).versions() {
            program.insert(Version { saved_ms: 0, text: text.clone() });
        }
        program.earlier().to_vec()
    }
}

/// The hashes of the programs that the user has run, oldest first.
pub(crate) struct OwnRuns(Vec<String>);

impl Format for OwnRuns {
    fn decode(stored: &Stored) -> Self {
        Self(stored.text().split_whitespace().map(str::to_owned).collect())
    }

    fn encode(&self) -> Stored {
        Stored::new(self.0[self.0.len().saturating_sub(MAX_OWN_RUNS)..].join(" "))
    }

    fn merge(&mut self, other: &Self) {
        let new = Vec::from_iter(other.0.iter().filter(|hash| !self.0.contains(hash)).cloned());
        self.0.splice(..0, new);
    }
}

fn hash(value: &str) -> String {
    format!("{:x}", hash_text(value))
}

/// Records that the user has run the program with this setting value.
pub(super) fn record_run(value: &str) {
    let hash = hash(value);
    work::edit(&OWN_RUNS, OWNER.get(), |OwnRuns(hashes)| {
        hashes.retain(|known| *known != hash);
        hashes.push(hash);
    });
}

/// Returns whether a setting value is the starter, or a program that the user has run on this device.
pub(super) fn is_own(value: &str) -> bool {
    value == code_setting::STARTER || work::read(&OWN_RUNS, OWNER.get()).0.contains(&hash(value))
}
