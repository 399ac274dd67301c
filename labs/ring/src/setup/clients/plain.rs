//! The one reader of plain server lists, as people type them and as spreadsheets save them.
//!
//! ```text
//! 10.0.1.1:11211 2            a server per line, with an optional weight
//! a:11211 2, b:11211          all servers on one line
//! 10.0.1.1:11211,2            a table without a header
//! Host;Port;Weight            a table with a header, whose columns may be in any order
//! ```
//!
//! Clients hash a server's name, so one stray character or row gives other owners. Whatever looks like a slip of copying
//! is therefore refused, and not guessed.

use csv::ReaderBuilder;
use faultscope_lab::i18n::{Lang, LocalizedText, excerpt};
use faultscope_practice::{Text, text};

use super::list::{List, ListError, Server, USER_PORTS};
use crate::setup::strings;

/// The number of rows in which a header is looked for. Those above it are a title.
const HEADER_ROWS: usize = 6;

/// One server of a list.
pub(crate) struct Entry {
    /// The line number, from 1.
    pub(crate) line: usize,
    /// The server as it would be typed on a line of its own, such as `10.0.1.1:11211 2`.
    pub(crate) text: String,
}

/// A line that has content.
struct Row<'a> {
    /// The line number, from 1.
    line: usize,
    text: &'a str,
}

/// The header of a table. Each column is a zero-based index.
struct Header {
    delimiter: u8,
    headings: Vec<String>,
    server: usize,
    port: Option<usize>,
    weight: Option<usize>,
}

/// Adds the servers of a plain list.
pub(super) fn parse_list(list: &mut List, text: &str) -> Result<(), ListError> {
    for Entry { line, text } in read_entries(text)? {
        // In `cache#1`, the `#` could belong to the name or start a comment.
        if text.contains('#') {
            return Err(ListError::at(line, text!(strings::LIST_AMBIGUOUS_COMMENT)));
        }
        list.push(line, Server::parse(list.client, &text).map_err(|reason| ListError::at(line, reason))?)?;
    }
    Ok(())
}

/// Returns the servers of a list or a table, without checking their names and weights.
pub(crate) fn read_entries(text: &str) -> Result<Vec<Entry>, ListError> {
    let rows = rows(text);
    let mut entries = Vec::new();
    if let Some((index, header)) = find_header(&rows) {
        if rows[..index].iter().any(|row| cells(row.text, header.delimiter).iter().any(|it| is_address(it))) {
            return Err(heading_error(rows[index].line, rows[index].text));
        }
        for row in &rows[index + 1..] {
            let text = header.entry(row.text).map_err(|reason| ListError::at(row.line, reason))?;
            entries.push(Entry { line: row.line, text });
        }
    } else {
        for row in &rows {
            let texts = split_row(row.text, rows.len() == 1).map_err(|it| ListError::at(row.line, it))?;
            entries.extend(texts.into_iter().map(|text| Entry { line: row.line, text }));
        }
        remove_heading(&mut entries)?;
    }
    match entries.iter().find(|entry| is_one_of(first_word(&entry.text), strings::TABLE_TOTAL_LABELS)) {
        Some(Entry { line, text }) => {
            Err(ListError::at(*line, text!(strings::LIST_TOTAL, entry = excerpt(first_word(text)))))
        }
        None => Ok(entries),
    }
}

/// Returns whether a text has a header that no line of a config could be mistaken for.
pub(super) fn has_header(text: &str) -> bool {
    find_header(&rows(text)).is_some_and(|(_, header)| header.port.is_some() || header.weight.is_some())
}

/// Returns the lines other than empty rows, comments, Markdown's code fences and Excel's `sep=` line.
fn rows(text: &str) -> Vec<Row<'_>> {
    let mut rows = Vec::new();
    for (line, text) in (1..).zip(text.trim_start_matches('\u{feff}').lines()) {
        let content = text.trim_start_matches(|ch: char| ch.is_whitespace() || ",;\"".contains(ch));
        let is_skipped = ["#", "```", "~~~", "sep="].iter().any(|start| content.starts_with(start));
        if !content.is_empty() && !is_skipped {
            rows.push(Row { line, text });
        }
    }
    rows
}

/// Splits one line of CSV (RFC 4180).
fn cells(line: &str, delimiter: u8) -> Vec<String> {
    let mut format = ReaderBuilder::new();
    format.has_headers(false).flexible(true).delimiter(delimiter);
    // Reading cannot fail: the input is UTF-8 in memory, and rows may have any length.
    let records = format.from_reader(line.as_bytes()).into_byte_records().flatten();
    let mut cells = Vec::new();
    for record in records {
        for cell in &record {
            cells.push(String::from_utf8_lossy(cell).trim().trim_matches('"').to_owned());
        }
    }
    cells
}

/// Returns the header, with its index among the rows.
fn find_header(rows: &[Row<'_>]) -> Option<(usize, Header)> {
    for (index, row) in rows.iter().enumerate().take(HEADER_ROWS) {
        // `node,2` is a server.
        if row.text.contains(|ch: char| ch.is_ascii_digit()) {
            continue;
        }
        for delimiter in *b",;\t" {
            let headings = cells(row.text, delimiter);
            let column = |known| headings.iter().position(|heading| is_one_of(heading, known));
            let (port, weight) =
                (column(strings::TABLE_PORT_HEADINGS), column(strings::TABLE_WEIGHT_HEADINGS));
            let has_columns = headings.iter().filter(|heading| !heading.is_empty()).count() > 1;
            if let Some(server) = column(strings::TABLE_SERVER_HEADINGS)
                && has_columns
            {
                return Some((index, Header { delimiter, headings, server, port, weight }));
            }
        }
    }
    None
}

impl Header {
    /// Returns the entry of a row below the header. Other columns are remarks, unless they could affect the owners.
    fn entry(&self, row: &str) -> Result<String, Text> {
        let cells = cells(row, self.delimiter);
        for (index, cell) in cells.iter().enumerate() {
            if cell.is_empty() || [Some(self.server), self.port, self.weight].contains(&Some(index)) {
                continue;
            }
            let Some(heading) = self.headings.get(index) else {
                return Err(text!(strings::LIST_UNCLEAR_ROW, row = excerpt(row)));
            };
            if is_number(cell) || is_one_of(heading, strings::TABLE_SERVER_HEADINGS) {
                return Err(text!(strings::LIST_UNCLEAR_COLUMN, heading = excerpt(heading)));
            }
        }
        let cell = |column: Option<usize>| cells.get(column?).filter(|cell| !cell.is_empty());
        let Some(mut entry) = cell(Some(self.server)).cloned() else {
            return Err(text!(strings::LIST_MALFORMED, entry = excerpt(row)));
        };
        if let Some(port) = cell(self.port) {
            entry += &format!(":{port}");
        }
        if let Some(weight) = cell(self.weight) {
            entry += &format!(" weight={weight}");
        }
        Ok(entry)
    }
}

/// Returns the entries of a row that has no header above it. Commas and semicolons separate a server from its weight,
/// or servers from each other.
fn split_row(row: &str, is_only_row: bool) -> Result<Vec<String>, Text> {
    let row = row.replace([';', '，', '；'], ",");
    let mut cells = cells(without_comment(&row), b',');
    cells.retain(|cell| !cell.is_empty());
    let number_count = cells.iter().filter(|cell| is_number(cell)).count();
    match &cells[..] {
        [] | [_] => Ok(cells),
        // Partitions are named by numbers.
        _ if is_only_row && number_count == cells.len() => Ok(cells),
        [name, weight] if is_number(weight) => {
            if !name.contains(':') && weight.parse().is_ok_and(|number| USER_PORTS.contains(&number)) {
                return Err(text!(strings::LIST_PORT_OR_WEIGHT, name = excerpt(name), number = weight));
            }
            Ok(vec![format!("{name} {weight}")])
        }
        // On several lines, cells without a port could be the other columns of a table.
        _ if number_count == 0 && (is_only_row || cells.iter().all(|cell| is_address(cell))) => Ok(cells),
        _ => Err(text!(strings::LIST_UNCLEAR_ROW, row = excerpt(&row))),
    }
}

/// Cuts a row at a `#` that follows a space, or stands between a comma and a space. A cell such as `#N/A` is no comment.
fn without_comment(row: &str) -> &str {
    let starts_comment = |at: &usize| {
        let (before, rest) = row.split_at(*at);
        before.ends_with(char::is_whitespace) || before.ends_with(',') && rest.starts_with("# ")
    };
    let start = row.match_indices('#').map(|(at, _)| at).find(starts_comment);
    &row[..start.unwrap_or(row.len())]
}

/// Removes a first line such as `Server`. Refuses one that could be either a title or a server.
fn remove_heading(entries: &mut Vec<Entry>) -> Result<(), ListError> {
    let [first, others @ ..] = &entries[..] else { return Ok(()) };
    let Some(second) = others.first().filter(|second| second.line > first.line) else { return Ok(()) };
    let name = first_word(&first.text);
    if !name.chars().all(char::is_alphabetic) {
        return Ok(());
    }
    let all_others_have = |is_mark: fn(char) -> bool| others.iter().all(|entry| entry.text.contains(is_mark));
    let are_others_numbered = all_others_have(|ch| ch.is_ascii_digit());
    let are_others_addresses = all_others_have(|ch| ch == '.' || ch == ':');
    let is_heading = is_one_of(&first.text, strings::TABLE_SERVER_HEADINGS);
    if is_heading && (are_others_numbered || are_others_addresses) {
        entries.remove(0);
        return Ok(());
    }
    let is_set_apart = second.line > first.line + 1 && name == first.text && are_others_numbered;
    let is_host_name = name.starts_with(|ch: char| ch.is_ascii_lowercase());
    if !is_host_name && (is_heading || is_set_apart || are_others_addresses) {
        return Err(heading_error(first.line, &first.text));
    }
    Ok(())
}

fn heading_error(line: usize, text: &str) -> ListError {
    ListError::at(line, text!(strings::LIST_HEADING, entry = excerpt(text)))
}

fn first_word(text: &str) -> &str {
    text.split_whitespace().next().unwrap_or_default()
}

/// Returns whether `text` is among the `known` words of any language, apart from case, spaces and punctuation.
fn is_one_of(text: &str, known: LocalizedText) -> bool {
    let word = text.to_ascii_lowercase().replace(|ch: char| !ch.is_alphanumeric(), "");
    Lang::ALL.into_iter().any(|lang| known.get(lang).split(' ').any(|known| known == word))
}

/// Returns whether a cell is a number such as `2`, `-1` or `0.5`, unlike `10.0.1.1`.
fn is_number(cell: &str) -> bool {
    let digits = cell.trim_start_matches(['+', '-']).replacen('.', "", 1);
    !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether a cell starts with `HOST:PORT`.
fn is_address(cell: &str) -> bool {
    let port = first_word(cell).rsplit_once(':').map(|(_, port)| port.trim_end_matches(['\'', '"']));
    port.is_some_and(is_number)
}
