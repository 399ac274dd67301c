//! Keeps what is slow to render between runs, for each lab separately.
//!
//! xtask derives each lab's stamp from the sources that can affect it, before it compiles the generator.

use std::collections::BTreeMap;
use std::path::PathBuf;

use anyhow::Result;
use fs_err as fs;

/// A directory of texts, each stored with the stamp of the lab that it was computed from.
pub(crate) struct Cache {
    folder: PathBuf,
    stamps: BTreeMap<String, String>,
}

impl Cache {
    /// `stamps` has pairs of a lab's id and its stamp, a single line. Nothing is stored for any other lab.
    pub(crate) fn new(folder: impl Into<PathBuf>, stamps: Vec<(String, String)>) -> Self {
        Self { folder: folder.into(), stamps: stamps.into_iter().collect() }
    }

    /// Returns the file of an entry.
    pub(crate) fn path(&self, kind: &str, name: &str) -> PathBuf {
        self.folder.join(kind).join(name)
    }

    /// Returns an entry's text if it was stored with the current stamp of `lab`, or else computes and stores it.
    pub(crate) fn get(
        &self,
        kind: &str,
        name: &str,
        lab: &str,
        compute: impl FnOnce() -> Result<String>,
    ) -> Result<String> {
        let Some(stamp) = self.stamps.get(lab) else { return compute() };
        let file = self.path(kind, name);
        if file.exists()
            && let Some((stored, text)) = fs::read_to_string(&file)?.split_once('\n')
            && stored == stamp
        {
            return Ok(text.to_owned());
        }
        let text = compute()?;
        // An interrupted build must not leave half a file with a valid stamp.
        let partial = file.with_extension(std::process::id().to_string());
        file.parent().map_or(Ok(()), fs::create_dir_all)?;
        fs::write(&partial, format!("{stamp}\n{text}"))?;
        fs::rename(partial, file)?;
        Ok(text)
    }

    /// Makes the next run compute an entry again.
    #[cfg(feature = "cards")]
    pub(crate) fn remove(&self, kind: &str, name: &str) -> Result<()> {
        let file = self.path(kind, name);
        if file.exists() {
            fs::remove_file(file)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use anyhow::bail;

    use super::*;

    #[test]
    fn cache_is_used_only_for_the_same_stamp() {
        let folder = tempfile::tempdir().unwrap();
        let cache = |stamp: &str| Cache::new(folder.path(), vec![("a".to_owned(), stamp.to_owned())]);
        let get = |stamp, text: &str| cache(stamp).get("kind", "name", "a", || Ok(text.to_owned())).unwrap();
        assert_eq!([get("1", "a\nb"), get("1", "c"), get("2", "d")], ["a\nb", "a\nb", "d"]);
        assert!(cache("3").get("kind", "name", "a", || bail!("failed")).is_err());
        assert_eq!(get("3", "e"), "e");
        assert_eq!(cache("3").get("kind", "name", "unstamped", || Ok("f".to_owned())).unwrap(), "f");
    }
}
