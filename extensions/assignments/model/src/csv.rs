//! Writes a gradebook as CSV (RFC 4180), and tab-separated lines. Users' text stays text in a spreadsheet.

use csv::{Terminator, WriterBuilder};
use faultscope_framework::analysis::csv::format_csv;
use faultscope_lab::i18n::Lang;

use crate::{Gradebook, Points, Row, strings};

impl Gradebook {
    /// Returns a heading, one line per row, and one line without a name or score per refused file. It starts with a
    /// byte order mark, without which Excel does not assume UTF-8. An item that was not attempted has an empty field.
    pub fn to_csv(&self, lang: Lang) -> String {
        let first = ["name", "points", "max_points", "percent"].map(str::to_owned);
        let items =
            (1..).zip(&self.list.items).map(|(number, item)| format!("{number}. {}", item.title.get(lang)));
        let heading = Vec::from_iter(first.into_iter().chain(items).chain(["file".into(), "notes".into()]));
        let blanks = vec![String::new(); heading.len() - 2];
        let refused =
            self.refused.iter().map(|it| [&blanks[..], &[it.file.clone(), it.error.message(lang)]].concat());
        let rows = self.rows.iter().map(|row| self.fields(row, lang));
        let records = [heading].into_iter().chain(rows).chain(refused);
        let records = records.map(|fields| fields.iter().map(|field| guard_formulas(field)).collect());
        let mut format = WriterBuilder::new();
        // A field that contains the comment character is quoted. A semicolon separates cells in many locales.
        format.terminator(Terminator::CRLF).comment(Some(b';'));
        "\u{feff}".to_owned() + &format_csv(&format, records.collect())
    }

    fn fields(&self, row: &Row, lang: Lang) -> Vec<String> {
        let total = row.card.points();
        let max = self.list.max_points();
        let number = |points: Option<Points>| points.map(|points| points.to_string()).unwrap_or_default();
        let percent = total.map(|total| total.percent_of(max).to_string()).unwrap_or_default();
        let mut fields = vec![row.card.work().name.to_string(), number(total), max.to_string(), percent];
        fields.extend(self.list.items.iter().map(|item| {
            let is_attempted = row.card.unattempted_count(item) < item.tasks.len();
            number(row.card.item_points(item).filter(|_| is_attempted))
        }));
        let notes = self.notes(row);
        let pending = total.is_none().then(|| strings::NOTE_PENDING.get(lang));
        let notes = Vec::from_iter(pending.into_iter().chain(notes.iter().map(|note| note.get(lang))));
        fields.extend([row.file.clone(), notes.join(" ")]);
        fields
    }
}

/// Puts an apostrophe before anything that could start a formula (OWASP, "CSV Injection"). That includes the text after
/// a semicolon.
fn guard_formulas(field: &str) -> String {
    let parts = field.split(';').map(|part| format!("{}{part}", if is_formula(part) { "'" } else { "" }));
    Vec::from_iter(parts).join(";")
}

fn is_formula(text: &str) -> bool {
    text.trim_start_matches([' ', '"']).starts_with(|ch| "=+-@＝＋－＠".contains(ch))
}

/// Joins fields with tabs. One that a spreadsheet would read as a formula, or as a quotation that takes in the next
/// fields, starts with an apostrophe.
pub fn tab_separated(fields: &[&str]) -> String {
    let cells = fields.iter().map(|field| {
        let guard = if is_formula(field) || field.starts_with('"') { "'" } else { "" };
        format!("{guard}{}", escape_controls(field))
    });
    Vec::from_iter(cells).join("\t")
}

/// Escapes tabs, line breaks and other control characters, with which a file name could forge a result line.
pub fn escape_controls(text: &str) -> String {
    let escape = |ch: char| if ch.is_control() { ch.escape_default().to_string() } else { ch.to_string() };
    text.chars().map(escape).collect()
}
