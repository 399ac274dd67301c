//! The record of the results that the command has written to a folder, which tells them from the user's own files.
//!
//! It is a file in that folder, so that it is moved and committed with the results. Each line has a digest, two spaces and
//! a file's name. Other lines, such as the marks of a merge conflict, are ignored.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, ErrorKind, Read, Seek};
use std::path::PathBuf;

use data_encoding::HEXLOWER;
use sha2::{Digest as _, Sha256};

use crate::prelude::*;

const FILE_NAME: &str = ".faultscope-output";
/// The size above which a file is not read into memory to find its format.
const MAX_RECOGNIZED_BYTES: u64 = 64 << 20;
/// What follows the size in our GIFs: a black palette of two colours, endless repetition, and the first frame.
const GIF_SIGNATURE: &[u8] = b"\x80\0\0\0\0\0\0\0\0!\xff\x0bNETSCAPE2.0\x03\x01\0\0\0!\xf9";
/// The length of a GIF's version, width and height.
const GIF_SIZE_END: usize = 10;

/// The SHA-256 of a file without its carriage returns, which Git may add or remove, in hexadecimal.
#[derive(PartialEq, Eq)]
pub(crate) struct Digest(String);

impl Digest {
    pub(crate) fn of(content: impl Read) -> io::Result<Self> {
        let (mut reader, mut hasher) = (BufReader::new(content), Sha256::new());
        loop {
            let bytes = reader.fill_buf()?;
            if bytes.is_empty() {
                return Ok(Self(HEXLOWER.encode(&hasher.finalize())));
            }
            for part in bytes.split(|&byte| byte == b'\r') {
                hasher.update(part);
            }
            let length = bytes.len();
            reader.consume(length);
        }
    }
}

/// Whose work a file holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Origin {
    /// Nobody's: it is missing, empty, or a result of the command.
    Ours,
    /// The command wrote it, and someone has changed it since.
    Changed,
    /// Someone else's, as far as the command can tell.
    Unknown,
}

/// The digests of the results in one folder.
pub(crate) struct Record {
    folder: PathBuf,
    /// The digests by file name. A name has several only after a merge.
    digests: BTreeMap<String, Vec<Digest>>,
}

impl Record {
    /// Reads the record of a folder, which is empty if there is none.
    pub(crate) fn read(folder: &Path) -> io::Result<Self> {
        match File::open(folder.join(FILE_NAME)) {
            Ok(mut file) => {
                file.lock_shared()?;
                Self::parse(folder, &mut file)
            }
            Err(error) if error.kind() == ErrorKind::NotFound => Self::parse(folder, &mut io::empty()),
            Err(error) => Err(io::Error::new(error.kind(), format!("{FILE_NAME}: {error}"))),
        }
    }

    fn parse(folder: &Path, file: &mut impl Read) -> io::Result<Self> {
        let mut digests: BTreeMap<String, Vec<Digest>> = BTreeMap::new();
        for (digest, name) in io::read_to_string(file)?.lines().filter_map(|line| line.split_once("  ")) {
            digests.entry(name.to_owned()).or_default().push(Digest(digest.to_owned()));
        }
        Ok(Self { folder: folder.to_owned(), digests })
    }

    /// Returns the origin of the file `name`. A file that equals the `result` that would replace it is ours.
    pub(crate) fn origin(&self, name: &str, result: Option<&Digest>) -> io::Result<Origin> {
        let path = self.folder.join(name);
        if !path.try_exists()? {
            return Ok(Origin::Ours);
        }
        let (size, digest) = (fs::metadata(&path)?.len(), Digest::of(File::open(&path)?)?);
        if size == 0 || result == Some(&digest) {
            return Ok(Origin::Ours);
        }
        Ok(match self.digests.get(name) {
            Some(written) if written.contains(&digest) => Origin::Ours,
            Some(_) => Origin::Changed,
            None if size <= MAX_RECOGNIZED_BYTES && has_our_format(&fs::read(&path)?) => Origin::Ours,
            None => Origin::Unknown,
        })
    }

    /// Records the results that have been written to a folder, and forgets those that are gone. The results are there
    /// even if this fails, so that is only a warning.
    pub(crate) fn add(folder: &Path, results: impl IntoIterator<Item = (String, Digest)>) {
        if let Err(error) = Self::rewrite(folder, results) {
            eprintln!(
                "faultscope: cannot record the result in {}: {error}",
                folder.join(FILE_NAME).display()
            );
        }
    }

    fn rewrite(folder: &Path, results: impl IntoIterator<Item = (String, Digest)>) -> io::Result<()> {
        let mut file = File::options()
            .read(true)
            .write(true)
            .create(true)
            .truncate(false)
            .open(folder.join(FILE_NAME))?;
        // Several commands may write to one folder at once, as under `make -j`.
        file.lock()?;
        let mut record = Self::parse(folder, &mut file)?;
        record.digests.retain(|name, _| folder.join(name).exists());
        record.digests.extend(results.into_iter().map(|(name, digest)| (name, vec![digest])));
        let mut text = String::new();
        for (name, digests) in &record.digests {
            for Digest(digest) in digests {
                text += &format!("{digest}  {name}\n");
            }
        }
        file.rewind()?;
        file.write_all(text.as_bytes())?;
        file.set_len(text.len() as u64)
    }
}

/// Returns whether a file is one of our SVGs, GIFs or results for Gradescope. These can be refreshed without a record, as
/// when only a poster was committed. The other formats have nothing that tells them from a user's file.
fn has_our_format(file: &[u8]) -> bool {
    let Ok(text) = str::from_utf8(file) else {
        return file.get(GIF_SIZE_END..).is_some_and(|rest| rest.starts_with(GIF_SIGNATURE));
    };
    if text.starts_with("<svg ") && text.trim_end().ends_with("</svg>") {
        let start_tag = text.lines().next().unwrap_or_default();
        return start_tag.contains(" role=\"img\" font-family=")
            && start_tag.ends_with(" font-variant=\"tabular-nums\">");
    }
    let keys = ["output", "output_format", "score", "test_output_format", "tests"];
    serde_json::from_str::<BTreeMap<String, Value>>(text).is_ok_and(|results| results.keys().eq(keys))
}
