//! Decides which source files can affect a lab's pictures. Like Cargo, it detects changes by modification time.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};

use anyhow::Result;
use fs_err as fs;

use crate::lab_selection::{self, LABS_DIR};
use crate::workspace;

/// The folders that have a subfolder for each lab.
const PER_LAB_FOLDERS: [&str; 3] = [LABS_DIR, "crates/protocol/src", "crates/skills/src"];
/// The inputs outside `crates`.
const OTHER_INPUTS: [&str; 7] = [
    "Cargo.lock",
    "Cargo.toml",
    "static/content/featured.i18n",
    "xtask/src/content.rs",
    "xtask/src/content/cards.rs",
    "xtask/src/featured.rs",
    "xtask/src/labs.rs",
];

/// The state of the sources at one moment.
#[derive(Default)]
pub(super) struct SourceStamps {
    /// The files that belong to no lab.
    shared: Sources,
    labs: BTreeMap<String, Sources>,
}

#[derive(Default)]
struct Sources {
    /// Hashes the files' paths and modification times.
    hasher: DefaultHasher,
    /// Every name that the code writes before `::`, which includes each other lab whose protocol it uses.
    qualifiers: BTreeSet<String>,
}

impl SourceStamps {
    /// Reads the sources of the workspace in `root`.
    pub(super) fn read(root: &Path) -> Result<Self> {
        let files = workspace::list_files(&root.join("crates"))?;
        let files = files.into_iter().filter(|file| file.iter().nth(1).is_none_or(|name| name != "tests"));
        // Editors keep locks and swap files in hidden files, some of which are dangling links.
        let files =
            files.filter(|file| !file.file_name().unwrap_or_default().to_string_lossy().starts_with('.'));
        let ids = lab_selection::all_ids(root)?;
        let mut stamps = Self::default();
        for file in files.map(|file| Path::new("crates").join(file)).chain(OTHER_INPUTS.map(PathBuf::from)) {
            let path = root.join(&file);
            let module = PER_LAB_FOLDERS.iter().find_map(|it| file.strip_prefix(it).ok()?.iter().next());
            let lab = module.and_then(|name| ids.iter().find(|id| name == id.as_str()));
            let sources = lab.map_or(&mut stamps.shared, |id| stamps.labs.entry(id.to_owned()).or_default());
            (&file, fs::metadata(&path)?.modified()?).hash(&mut sources.hasher);
            if lab.is_some() && file.extension().is_some_and(|extension| extension == "rs") {
                let code = fs::read_to_string(&path)?;
                let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
                let names = code.split("::").filter_map(|before| before.rsplit(is_separator).next());
                sources.qualifiers.extend(names.map(str::to_owned));
            }
        }
        Ok(stamps)
    }

    /// Returns a line that changes with the shared sources, those of the lab, and those of the labs that it uses.
    pub(super) fn of_lab(&self, id: &str) -> String {
        let (mut used, mut pending) = (BTreeMap::new(), vec![id]);
        while let Some(name) = pending.pop() {
            if let Some(sources) = self.labs.get(name)
                && used.insert(name, sources.hasher.finish()).is_none()
            {
                pending.extend(sources.qualifiers.iter().map(String::as_str));
            }
        }
        format!("{} {used:?}", self.shared.hasher.finish())
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, UNIX_EPOCH};

    use super::*;

    #[test]
    fn a_change_affects_only_the_labs_that_use_the_file() {
        let root = std::env::temp_dir().join(format!("faultscope-stamps-{}", std::process::id()));
        let write = |file: &str, text: &str, time_s| {
            let path = root.join(file);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(&path, text).unwrap();
            let file = fs::OpenOptions::new().write(true).open(path).unwrap().into_file();
            file.set_modified(UNIX_EPOCH + Duration::from_secs(time_s)).unwrap();
        };
        let labs = ["a", "b", "c"];
        OTHER_INPUTS.iter().for_each(|file| write(file, "", 0));
        labs.iter().for_each(|id| write(&format!("crates/labs/src/{id}/lessons/x.lesson"), "", 0));
        write("crates/labs/src/coordination.rs", "", 0);
        write("crates/labs/src/a/mod.rs", "use faultscope_protocol::{a, b}; b::f(); abc::f();", 0);
        let read = || labs.map(|id| SourceStamps::read(&root).unwrap().of_lab(id));
        for (file, expected) in [
            ("crates/labs/src/c/lessons/x.lesson", [false, false, true]),
            ("crates/labs/src/a/view.rs", [true, false, false]),
            ("crates/protocol/src/b/mod.rs", [true, true, false]),
            ("crates/labs/src/coordination/view.rs", [true; 3]),
            ("crates/scene/src/lib.rs", [true; 3]),
            ("static/content/featured.i18n", [true; 3]),
            ("crates/labs/tests/a.rs", [false; 3]),
        ] {
            let before = read();
            write(file, "", 1);
            let after = read();
            assert_eq!([0, 1, 2].map(|lab| before[lab] != after[lab]), expected, "{file}");
        }
        fs::remove_dir_all(root).unwrap();
    }
}
