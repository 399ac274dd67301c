//! Reads the file of `--seeds`: a typed list of names, or a table as a spreadsheet or a learning platform saves it.
//!
//! ```text
//! Lovelace, Ada                       a name per line
//! Ada Lovelace,3                      a name and a seed, separated by a tab, comma or semicolon
//! Last name,First name,Student ID     a header, below which the columns may be in any order
//! ```

use std::collections::BTreeMap;

use csv::ReaderBuilder;
use faultscope_assignment::{Name, NameFinder};
use faultscope_lab::i18n::{LocalizedText, excerpt};

use crate::input::read_file;
use crate::prelude::*;
use crate::strings;

const HEADER_ADVICE: &str = "add a header that names the columns, such as “name,student number,seed”";

/// A line of the roster.
pub(super) struct Student {
    /// The name as written, with any student number in parentheses. A seed is derived from it.
    pub(super) label: String,
    /// The seed that the teacher has chosen.
    pub(super) seed: Option<u64>,
}

/// The students of a class, sorted by their labels.
pub(super) struct Roster {
    pub(super) students: Vec<Student>,
    /// The name of each student.
    pub(super) names: Vec<Name>,
    pub(super) finder: NameFinder,
}

/// A row that has content.
struct Row {
    /// The number of its first line, from 1.
    line: usize,
    /// At least one cell, of which the last is not empty.
    cells: Vec<String>,
}

/// The zero-based indices of a table's columns.
struct Columns {
    /// The name's, or those of the given name and the family name.
    name: Vec<usize>,
    number: Option<usize>,
    seed: Option<usize>,
    /// The number of columns that a row may have.
    count: usize,
}

/// A line number and what is wrong there.
type RowError = (usize, String);

impl Roster {
    /// Reads a file, and reports on stderr the rows and columns that it skips.
    pub(super) fn read(file: &str) -> Result<Self, CliError> {
        let mut notes = Vec::new();
        let roster = Self::parse(&read_file(file)?, &mut notes)
            .map_err(|(line, reason)| CliError::Input(format!("{file}, line {line}: {reason}")))?;
        if roster.students.is_empty() {
            return Err(CliError::Input(format!("{file}: the file lists no students")));
        }
        for (line, note) in notes {
            eprintln!("faultscope: {file}, line {line}: {note}");
        }
        Ok(roster)
    }

    /// Returns the index of the student who has exactly this label.
    pub(super) fn position(&self, label: &str) -> Option<usize> {
        self.students.binary_search_by(|student| student.label.as_str().cmp(label)).ok()
    }

    fn parse(text: &str, notes: &mut Vec<RowError>) -> Result<Self, RowError> {
        let rows = read_table(text.trim_start_matches('\u{feff}'))?;
        let header = rows.iter().enumerate().find_map(|(index, row)| Some((index, Columns::find(row)?)));
        let header_cells = header.as_ref().map(|(index, _)| &rows[*index].cells);
        let (columns, body) = match header {
            Some((index, columns)) => {
                for title in &rows[..index] {
                    notes
                        .push((title.line, format!("skipped {}, which is above the header", title.quoted())));
                }
                notes.extend(columns.note_unused(&rows[index]));
                (columns, &rows[index + 1..])
            }
            None => {
                check_title(&rows)?;
                (Columns { name: vec![0], number: None, seed: Some(1), count: 2 }, &rows[..])
            }
        };
        let mut by_label = BTreeMap::new();
        for row in body {
            if row.is_total() || header_cells == Some(&row.cells) {
                notes.push((row.line, format!("skipped {}, which is not a student", row.quoted())));
                continue;
            }
            let student = columns.student(row).map_err(|reason| (row.line, reason))?;
            let name = Name::new(&student.label).map_err(|error| (row.line, error.to_string()))?;
            if by_label.contains_key(&student.label) {
                let example = format!("{} (2023001)", excerpt(&student.label));
                let advice = format!("list each student once, and number namesakes, as in “{example}”");
                return Err((row.line, format!("duplicate name; {advice}")));
            }
            by_label.insert(student.label.clone(), (student, name));
        }
        let (students, names): (Vec<Student>, Vec<Name>) = by_label.into_values().unzip();
        Ok(Self { students, finder: NameFinder::new(&names), names })
    }
}

/// Splits a text at the separator that gives columns in the most rows. A comma or semicolon counts only if it sets a heading,
/// a value or an empty cell apart, because a name may be written as `Lovelace, Ada`.
fn read_table(text: &str) -> Result<Vec<Row>, RowError> {
    let mut best = read_rows(text, b'\t')?;
    let mut best_count = best.iter().filter(|row| row.cells.len() > 1).count();
    for delimiter in *b";," {
        let rows = read_rows(text, delimiter)?;
        let has_columns = |row: &&Row| {
            row.cells.len() > 1
                && (row.cells.iter().any(|cell| is_value(cell)) || Columns::find(row).is_some())
        };
        let has_empty_cells = text.lines().any(|line| line.trim_end().ends_with(char::from(delimiter)));
        let count = rows.iter().filter(has_columns).count().max(has_empty_cells.into());
        if count > best_count {
            (best, best_count) = (rows, count);
        }
    }
    // A table need not start in the sheet's first column. If only numbers remain, its names are missing instead.
    let first_column = best.iter().filter_map(|row| row.cells.iter().position(|cell| !cell.is_empty())).min();
    if let Some(first) = first_column
        && best.iter().any(|row| !letters(&row.cells[first]).is_empty())
    {
        for row in &mut best {
            row.cells.drain(..first);
        }
    }
    Ok(best)
}

/// Returns the rows of CSV (RFC 4180), other than empty ones, comments, Markdown's code fences and Excel's `sep=` line.
fn read_rows(text: &str, delimiter: u8) -> Result<Vec<Row>, RowError> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let line_ends = Vec::from_iter(text.match_indices('\n').map(|(at, _)| at));
    let mut format = ReaderBuilder::new();
    format.has_headers(false).flexible(true).delimiter(delimiter);
    let mut rows: Vec<Row> = Vec::new();
    for record in format.from_reader(text.as_bytes()).into_records() {
        let record =
            record.map_err(|error| (rows.last().map_or(1, |row| row.line + 1), error.to_string()))?;
        // A record's position is that of the blank lines before it.
        let rest = &text[record.position().map_or(0, |position| position.byte() as usize)..];
        let start = text.len() - rest.trim_start_matches('\n').len();
        let line = line_ends.partition_point(|&end| end < start) + 1;
        let mut cells = Vec::from_iter(record.iter().map(|cell| cell.trim().to_owned()));
        while cells.pop_if(|cell| cell.is_empty()).is_some() {}
        let is_skipped = |first: &String| ["# ", "```", "~~~", "sep="].iter().any(|it| first.starts_with(it));
        if cells.first().is_some_and(|first| !is_skipped(first)) {
            rows.push(Row { line, cells });
        }
    }
    Ok(rows)
}

/// Refuses a first row that looks like a title. Without a header, it could also be a student.
fn check_title(rows: &[Row]) -> Result<(), RowError> {
    let [first, others @ ..] = rows else { return Ok(()) };
    let ([text], Some(second)) = (&first.cells[..], others.first()) else { return Ok(()) };
    let has_year = |row: &Row| {
        let mut numbers = row.cells[0].split(|ch: char| !ch.is_ascii_digit());
        !row.cells[0].ends_with(')') && numbers.any(|number| number.len() == 4 && number.starts_with("20"))
    };
    let is_set_apart = second.line > first.line + 1
        && (others.len() > 1 || second.cells.len() > 1)
        && others.windows(2).all(|pair| pair[1].line == pair[0].line + 1);
    if is_set_apart
        || text.ends_with([':', '：'])
        || words(strings::TITLE_WORDS).any(|word| letters(text).contains(word))
        || has_year(first) && !others.iter().any(has_year)
    {
        let advice = "remove it, or put the header “name” directly above the first student";
        return Err((first.line, format!("{} looks like a title; {advice}", first.quoted())));
    }
    Ok(())
}

impl Row {
    fn cell(&self, column: usize) -> Option<&str> {
        self.cells.get(column).map(String::as_str).filter(|cell| !cell.is_empty())
    }

    fn quoted(&self) -> String {
        format!("“{}”", excerpt(self.cells.join(" ").trim()))
    }

    /// Returns whether the row starts like `Total`, `Total: 25` or `25 students`.
    fn is_total(&self) -> bool {
        let label = self.cells.iter().find(|cell| !cell.is_empty()).map(|cell| letters(cell));
        words(strings::TOTAL_LABELS).any(|total| Some(total) == label.as_deref())
    }
}

impl Columns {
    /// Reads a header. Returns `None` for any other row.
    fn find(row: &Row) -> Option<Self> {
        // `Student 1` is a name.
        let is_heading =
            |cell: &str, heading: &str| letters(cell) == heading && !cell.contains(char::is_numeric);
        let column = |headings: LocalizedText| {
            words(headings).find_map(|heading| row.cells.iter().position(|it| is_heading(it, heading)))
        };
        let name = match (
            column(strings::GIVEN_NAME_HEADINGS),
            column(strings::NAME_HEADINGS),
            column(strings::FAMILY_NAME_HEADINGS),
        ) {
            (Some(given), _, Some(family)) | (None, Some(given), Some(family)) => vec![given, family],
            (_, Some(name), None) => vec![name],
            _ => return None,
        };
        Some(Self {
            name,
            number: column(strings::NUMBER_HEADINGS),
            seed: column(strings::SEED_HEADINGS),
            count: row.cells.len(),
        })
    }

    /// Names the header's other columns, of which one may be a misspelt `seed`.
    fn note_unused(&self, header: &Row) -> Option<RowError> {
        let is_used = |index| self.name.contains(&index) || [self.number, self.seed].contains(&Some(index));
        let unused = (0..self.count).filter(|&index| !is_used(index)).filter_map(|index| header.cell(index));
        let headings = Vec::from_iter(unused.map(|heading| format!("“{}”", excerpt(heading))));
        (!headings.is_empty()).then(|| (header.line, format!("skipped the columns {}", headings.join(", "))))
    }

    fn student(&self, row: &Row) -> Result<Student, String> {
        if row.cells.len() > self.count {
            return Err(format!("too many columns; quote a name that has a comma, or {HEADER_ADVICE}"));
        }
        let name = Vec::from_iter(self.name.iter().filter_map(|&column| row.cell(column))).join(" ");
        if name.is_empty() {
            return Err("the row has no name".to_owned());
        }
        if name.contains('\n') {
            return Err("the name continues on the next line; check its quotation marks".to_owned());
        }
        let mut parts = name.split([',', ';', '，', '；', '|']).skip(1);
        if name.starts_with('|') || parts.any(|part| is_value(part.trim())) {
            let advice = "use one separator throughout: a tab, a comma or a semicolon";
            return Err(format!("“{}” looks like several columns; {advice}", excerpt(&name)));
        }
        let seed = self.seed.and_then(|column| row.cell(column)).map(|seed| {
            let advice = format!("if this column is something else, {HEADER_ADVICE}");
            seed.parse().map_err(|_| {
                format!("the seed must be a non-negative integer, not “{}”; {advice}", excerpt(seed))
            })
        });
        let label = match self.number.and_then(|column| row.cell(column)) {
            Some(number) if number.contains("E+") => {
                let advice = "format its column as text, and enter the numbers again";
                return Err(format!(
                    "the spreadsheet has rounded the student number to “{}”; {advice}",
                    excerpt(number)
                ));
            }
            Some(number) => format!("{name} ({number})"),
            None => name,
        };
        Ok(Student { label, seed: seed.transpose()? })
    }
}

/// Returns whether a cell is a seed, a student number or a mail address, and so not a part of a name.
fn is_value(cell: &str) -> bool {
    cell.contains(|ch: char| ch.is_ascii_digit() || ch == '@') && !cell.contains([' ', '\t', '('])
}

/// Returns the words of a list in both languages. The Chinese ones are more specific, and so come first.
fn words(list: LocalizedText) -> impl Iterator<Item = &'static str> {
    list.get(Lang::Zh).split(' ').chain(list.get(Lang::En).split(' '))
}

fn letters(text: &str) -> String {
    text.to_lowercase().replace(|ch: char| !ch.is_alphabetic(), "")
}
