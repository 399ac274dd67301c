//! Writes records as CSV text (RFC 4180).

use csv::WriterBuilder;

/// Returns `records` as text in the dialect of `format`.
///
/// # Panics
/// Panics if the records differ in length.
pub fn format_csv(format: &WriterBuilder, records: Vec<Vec<String>>) -> String {
    let mut bytes = Vec::new();
    let mut writer = format.from_writer(&mut bytes);
    for record in records {
        assert!(writer.write_record(record).is_ok(), "the records differ in length");
    }
    // This flushes the writer, which cannot fail for a vector.
    drop(writer);
    String::from_utf8_lossy(&bytes).into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_only_the_fields_that_need_it() {
        let record = ["a,b", "\"c\"", "d\ne", "二", ""].map(str::to_owned).to_vec();
        assert_eq!(format_csv(&WriterBuilder::new(), vec![record]), "\"a,b\",\"\"\"c\"\"\",\"d\ne\",二,\n");
    }
}
