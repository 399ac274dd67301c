//! Converts the tar archive on stdin to a zip archive on stdout, with the same permissions and a fixed timestamp.

use std::io::{self, Cursor, Read, Write};

// `cargo test` builds only this program, and would report the other one's dependency as unused.
use brotli as _;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, DateTime, ZipWriter};

fn main() -> io::Result<()> {
    let mut tar = Vec::new();
    io::stdin().read_to_end(&mut tar)?;
    let mut stdout = io::stdout();
    stdout.write_all(&convert(&tar)?)?;
    stdout.flush()
}

fn convert(tar: &[u8]) -> io::Result<Vec<u8>> {
    // A seekable writer needs no data descriptors, which PyPI rejects.
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    let options = SimpleFileOptions::default()
        .compression_method(CompressionMethod::Deflated)
        .last_modified_time(DateTime::DEFAULT);
    let mut archive = tar::Archive::new(tar);
    for entry in archive.entries()? {
        let mut entry = entry?;
        let path = String::from_utf8(entry.path_bytes().into_owned()).map_err(io::Error::other)?;
        writer.start_file(path, options.unix_permissions(entry.header().mode()?))?;
        io::copy(&mut entry, &mut writer)?;
    }
    Ok(writer.finish()?.into_inner())
}

#[cfg(test)]
mod tests {
    use zip::ZipArchive;

    use super::*;

    fn zipped_script() -> Vec<u8> {
        let mut builder = tar::Builder::new(Vec::new());
        let mut header = tar::Header::new_ustar();
        header.set_size(6);
        header.set_mode(0o755);
        builder.append_data(&mut header, "a/run", "#!node".as_bytes()).unwrap();
        convert(&builder.into_inner().unwrap()).unwrap()
    }

    #[test]
    fn keeps_paths_permissions_and_contents() {
        let mut archive = ZipArchive::new(Cursor::new(zipped_script())).unwrap();
        let file = archive.by_name("a/run").unwrap();
        assert_eq!(file.unix_mode().unwrap() & 0o777, 0o755);
        assert_eq!(io::read_to_string(file).unwrap(), "#!node");
    }

    #[test]
    fn zip_has_no_data_descriptors() {
        const FLAGS_OFFSET: usize = 6;
        const DATA_DESCRIPTOR_FLAG: u8 = 0b1000;
        assert_eq!(zipped_script()[FLAGS_OFFSET] & DATA_DESCRIPTOR_FLAG, 0);
    }
}
