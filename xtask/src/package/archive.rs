//! Writes zip and tar archives with fixed timestamps and permissions.

use std::io::Write;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use flate2::Compression;
use flate2::write::GzEncoder;

use super::Files;
use crate::tools;

/// The modification time of tar entries, 2000-01-01. Zip cannot represent dates before 1980, and extracted files
/// may be zipped again.
const MODIFIED_UNIX_SECONDS: u64 = 946_684_800;

/// Returns the Unix permissions of a file, which is executable if it starts with a shebang.
fn mode(content: &[u8]) -> u32 {
    if content.starts_with(b"#!") { 0o755 } else { 0o644 }
}

/// Packs the files with a program in `xtask/compress`, which is built on first use.
pub(super) fn zip(files: &Files) -> Result<Vec<u8>> {
    let mut command = Command::new(tools::build("faultscope-zip")?);
    let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
    // The program writes nothing until its input is closed.
    drop(write_tar(files, child.stdin.take().context("faultscope-zip has no input")?)?);
    let output = child.wait_with_output()?;
    ensure!(output.status.success(), "cannot write a zip archive; see the message above");
    Ok(output.stdout)
}

pub(super) fn tar_gz(files: &Files) -> Result<Vec<u8>> {
    Ok(write_tar(files, GzEncoder::new(Vec::new(), Compression::default()))?.finish()?)
}

fn write_tar<W: Write>(files: &Files, writer: W) -> Result<W> {
    let mut builder = tar::Builder::new(writer);
    for (path, content) in files {
        let mut header = tar::Header::new_ustar();
        header.set_entry_type(tar::EntryType::Regular);
        header.set_size(content.len() as u64);
        header.set_mode(mode(content));
        header.set_uid(0);
        header.set_gid(0);
        header.set_mtime(MODIFIED_UNIX_SECONDS);
        builder.append_data(&mut header, path, content.as_slice())?;
    }
    Ok(builder.into_inner()?)
}

#[cfg(test)]
pub(super) mod tests {
    use std::io::Read;

    use flate2::read::GzDecoder;

    use super::*;

    fn read_all(reader: impl Read) -> Vec<u8> {
        let mut content = Vec::new();
        std::io::BufReader::new(reader).read_to_end(&mut content).unwrap();
        content
    }

    pub(in crate::package) fn read_tar_gz(bytes: &[u8]) -> Files {
        let mut archive = tar::Archive::new(GzDecoder::new(bytes));
        let entries = archive.entries().unwrap().map(Result::unwrap);
        entries
            .map(|entry| (String::from_utf8(entry.path_bytes().into()).unwrap(), read_all(entry)))
            .collect()
    }

    fn script_and_text() -> Files {
        Files::from([("a/run".to_owned(), "#!node".into()), ("a/text".to_owned(), "text".into())])
    }

    #[test]
    fn only_scripts_are_executable() {
        let bytes = tar_gz(&script_and_text()).unwrap();
        let mut archive = tar::Archive::new(GzDecoder::new(bytes.as_slice()));
        let modes = archive.entries().unwrap().map(|entry| entry.unwrap().header().mode().unwrap());
        assert_eq!(modes.collect::<Vec<_>>(), [0o755, 0o644]);
    }
}
