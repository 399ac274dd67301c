//! Writes zip and tar archives with fixed timestamps and permissions.

use std::io::{Cursor, Write};

use anyhow::Result;
use flate2::Compression;
use flate2::write::GzEncoder;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

use super::Files;

/// The modification time of tar entries, 2000-01-01. Zip cannot represent dates before 1980, and extracted files
/// may be zipped again.
const MODIFIED_UNIX_SECONDS: u64 = 946_684_800;

/// Returns the Unix permissions of a file, which is executable if it starts with a shebang.
fn mode(content: &[u8]) -> u32 {
    if content.starts_with(b"#!") { 0o755 } else { 0o644 }
}

pub(super) fn zip(files: &Files) -> Result<Vec<u8>> {
    // A seekable writer needs no data descriptors, which PyPI rejects.
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Deflated)
        .last_modified_time(DateTime::DEFAULT);
    for (path, content) in files {
        writer.start_file(path, options.unix_permissions(mode(content)))?;
        writer.write_all(content)?;
    }
    Ok(writer.finish()?.into_inner())
}

pub(super) fn tar_gz(files: &Files) -> Result<Vec<u8>> {
    let mut builder = tar::Builder::new(GzEncoder::new(Vec::new(), Compression::default()));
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
    Ok(builder.into_inner()?.finish()?)
}

#[cfg(test)]
pub(super) mod tests {
    use std::io::Read;

    use flate2::read::GzDecoder;
    use zip::ZipArchive;

    use super::*;

    fn read_all(reader: impl Read) -> Vec<u8> {
        let mut content = Vec::new();
        std::io::BufReader::new(reader).read_to_end(&mut content).unwrap();
        content
    }

    pub(in crate::package) fn read_zip(bytes: &[u8]) -> Files {
        let mut archive = ZipArchive::new(Cursor::new(bytes)).unwrap();
        let names: Vec<String> = archive.file_names().map(str::to_owned).collect();
        names.into_iter().map(|name| (name.clone(), read_all(archive.by_name(&name).unwrap()))).collect()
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

    #[test]
    fn zip_has_no_data_descriptors() {
        const FLAGS_OFFSET: usize = 6;
        const DATA_DESCRIPTOR_FLAG: u8 = 0b1000;
        assert_eq!(zip(&script_and_text()).unwrap()[FLAGS_OFFSET] & DATA_DESCRIPTOR_FLAG, 0);
    }
}
