//! Keeps an assignment on the version of the site that made it, since another version may ask other questions.
//!
//! A published site has its newest release at the root, and every release in a folder such as `v1.2.0/`. All of them
//! share the device's storage, which records the version of each assignment.

use crate::{Assignment, SavedAssignments};

/// The place of a page in a site that keeps every release. Versions are written as tags, such as `v1.2.0`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VersionedSite {
    /// The URL of the root, with a final `/`.
    root: String,
    version: String,
    is_at_root: bool,
}

impl VersionedSite {
    /// Locates the page of `version` at `page_url`, which has no query or fragment.
    pub fn new(page_url: &str, version: &str) -> Self {
        let folder = page_url.trim_end_matches(|ch| ch != '/');
        let parent = folder.strip_suffix(format!("/{version}/").as_str());
        let root = parent.map_or_else(|| folder.to_owned(), |parent| format!("{parent}/"));
        Self { root, version: version.to_owned(), is_at_root: parent.is_none() }
    }

    /// Returns the URL at which this version stays after later releases.
    pub fn permanent_url(&self) -> String {
        format!("{}{}/", self.root, self.version)
    }

    /// Returns the URL of the version that a link leads to, if it leads to a version's folder of this site.
    pub fn url_in_link(&self, link: &str) -> Option<String> {
        self.url_of(link.split_once(self.root.as_str())?.1.split_once('/')?.0)
    }

    /// Returns the URL of the version that an assignment belongs to, if that is known and is not this one.
    pub fn other_url(&self, saved: &SavedAssignments, assignment: &Assignment) -> Option<String> {
        self.url_of(saved.version(assignment.id()).filter(|version| *version != self.version)?)
    }

    /// Records that an assignment belongs to this version, or returns the URL of the version that must open it instead.
    ///
    /// Only the root defers to the record. A version's own address overrides it, so that a class can change versions.
    pub fn open(&self, saved: &mut SavedAssignments, assignment: &Assignment) -> Option<String> {
        let other_url = self.other_url(saved, assignment).filter(|_| self.is_at_root);
        if other_url.is_none() {
            saved.set_version(assignment.id(), &self.version);
        }
        other_url
    }

    /// Returns `None` unless `version` looks like a tag: it comes from a pasted link or an imported file.
    fn url_of(&self, version: &str) -> Option<String> {
        let is_tag = matches!(version.as_bytes(), [b'v', b'0'..=b'9', ..])
            && version.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".-+".contains(&byte));
        is_tag.then(|| format!("{}{version}/", self.root))
    }
}
