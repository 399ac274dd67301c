//! Decides which source files can affect a lab's pictures. Like Cargo, it detects changes by modification time.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::Result;
use faultscope_site_shared::paths::{CHAPTER_CHECKS_FILE, PLAYGROUND};
use fs_err as fs;

use crate::{labs, workspace};

/// The folders of the sources.
const INPUT_FOLDERS: [&str; 4] = ["crates", "extensions", labs::FOLDER, "static/templates"];
/// The folder in which each lab's protocol has a subfolder of the same name.
const PROTOCOLS_FOLDER: &str = "crates/protocol/src";
/// The inputs outside [`INPUT_FOLDERS`].
const OTHER_INPUTS: [&str; 2] = ["Cargo.lock", "Cargo.toml"];

/// The state of the sources at one moment.
#[derive(Default)]
pub(super) struct SourceStamps {
    /// The files that belong to no lab.
    shared: Sources,
    labs: BTreeMap<String, Sources>,
    protocols: BTreeMap<String, Sources>,
}

#[derive(Default)]
struct Sources {
    /// Hashes the files' paths and modification times.
    hasher: DefaultHasher,
    /// Every name that the code writes before `::`, which includes each protocol that it uses.
    qualifiers: BTreeSet<String>,
}

impl SourceStamps {
    /// Reads the sources of the workspace in `root`.
    pub(super) fn read(root: &Path) -> Result<Self> {
        let mut files = Vec::from(OTHER_INPUTS.map(PathBuf::from));
        for folder in INPUT_FOLDERS {
            let sources =
                workspace::list_files(&root.join(folder))?.into_iter().filter(|file| is_source(file));
            files.extend(sources.map(|file| Path::new(folder).join(file)));
        }
        let ids: BTreeSet<&str> = files.iter().filter_map(|file| lab_of(file)).collect();
        let mut stamps = Self::default();
        for file in &files {
            let path = root.join(file);
            let lab = lab_of(file);
            let protocol = subfolder(file, PROTOCOLS_FOLDER).filter(|name| ids.contains(name));
            let sources = match (lab, protocol) {
                (Some(id), _) => stamps.labs.entry(id.to_owned()).or_default(),
                (_, Some(id)) => stamps.protocols.entry(id.to_owned()).or_default(),
                (None, None) => &mut stamps.shared,
            };
            (file, fs::metadata(&path)?.modified()?).hash(&mut sources.hasher);
            if lab.or(protocol).is_some() && file.extension().is_some_and(|extension| extension == "rs") {
                let code = fs::read_to_string(&path)?;
                let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
                let names = code.split("::").filter_map(|before| before.rsplit(is_separator).next());
                sources.qualifiers.extend(names.map(str::to_owned));
            }
        }
        Ok(stamps)
    }

    /// Returns the ids of the labs.
    pub(super) fn lab_ids(&self) -> impl Iterator<Item = &str> {
        self.labs.keys().map(String::as_str)
    }

    /// Returns a line that changes with the shared sources, those of the lab, and those of the protocols that it uses.
    pub(super) fn of_lab(&self, id: &str) -> String {
        let (mut used, mut pending) = (BTreeMap::new(), vec![id]);
        let lab = self.labs.get(id);
        pending.extend(lab.iter().flat_map(|lab| &lab.qualifiers).map(String::as_str));
        while let Some(name) = pending.pop() {
            if let Some(sources) = self.protocols.get(name)
                && used.insert(name, sources.hasher.finish()).is_none()
            {
                pending.extend(sources.qualifiers.iter().map(String::as_str));
            }
        }
        let mut hasher = self.shared.hasher.clone();
        (lab.map(|lab| lab.hasher.finish()), used).hash(&mut hasher);
        hasher.finish().to_string()
    }
}

/// Returns whether a file can affect the pictures, given its path within one of [`INPUT_FOLDERS`].
fn is_source(file: &Path) -> bool {
    // Editors keep locks and swap files in hidden files, some of which are dangling links.
    let is_hidden = file.file_name().unwrap_or_default().to_string_lossy().starts_with('.');
    // Like `src`, an extension's part of the page is not compiled into the generator.
    let is_page = file.iter().nth(1).is_some_and(|name| name == "page");
    !is_hidden
        && !is_page
        && (file.ends_with(CHAPTER_CHECKS_FILE) || file.iter().skip(1).take(2).all(|name| name != "tests"))
}

/// Returns the id of the lab to which a file belongs, if any.
fn lab_of(file: &Path) -> Option<&str> {
    if file.starts_with("extensions/playground") { Some(PLAYGROUND) } else { subfolder(file, labs::FOLDER) }
}

/// Returns the name of the subfolder of `folder` that contains `file`.
fn subfolder<'a>(file: &'a Path, folder: &str) -> Option<&'a str> {
    file.parent()?.strip_prefix(folder).ok()?.iter().next()?.to_str()
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, UNIX_EPOCH};

    use super::*;

    #[test]
    fn a_change_affects_only_the_labs_that_use_the_file() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path();
        let write = |file: &str, text: &str, time_s| {
            let path = root.join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, text).unwrap();
            let file = fs::OpenOptions::new().write(true).open(path).unwrap().into_file();
            file.set_modified(UNIX_EPOCH + Duration::from_secs(time_s)).unwrap();
        };
        let labs = ["a", "b", "c"];
        OTHER_INPUTS.iter().for_each(|file| write(file, "", 0));
        labs.iter().for_each(|id| write(&format!("labs/{id}/lessons/x.lesson"), "", 0));
        write("crates/lab/src/lib.rs", "", 0);
        write("extensions/playground/lab/src/lib.rs", "", 0);
        write("static/templates/book/figure.html", "", 0);
        write("labs/a/src/lib.rs", "use faultscope_protocol::{a, b}; b::f(); abc::f();", 0);
        let read = || labs.map(|id| SourceStamps::read(root).unwrap().of_lab(id));
        for (file, expected) in [
            ("labs/c/lessons/x.lesson", [false, false, true]),
            ("labs/c/chapter.en.md", [false, false, true]),
            ("labs/c/tests/chapter.checks", [false, false, true]),
            ("labs/b/src/view.rs", [false, true, false]),
            ("labs/a/src/view.rs", [true, false, false]),
            ("crates/protocol/src/b/mod.rs", [true, true, false]),
            ("crates/lab-shared/src/coordination/view.rs", [true; 3]),
            ("crates/scene/src/lib.rs", [true; 3]),
            ("static/templates/book/figure.html", [true; 3]),
            ("labs/a/tests/lab/main.rs", [false; 3]),
            ("crates/catalogue/tests/a.rs", [false; 3]),
            ("extensions/playground/lab/src/lib.rs", [false; 3]),
            ("extensions/histories/page/dialog.rs", [false; 3]),
        ] {
            let before = read();
            write(file, "", 1);
            let after = read();
            assert_eq!([0, 1, 2].map(|lab| before[lab] != after[lab]), expected, "{file}");
        }
    }
}
