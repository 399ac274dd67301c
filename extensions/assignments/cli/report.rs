//! Prints the results of `--goal`.

use std::collections::BTreeMap;

use faultscope_assignment::{escape_controls, tab_separated};

use super::arguments::{GradeArgs, GradeFormat};
use super::gradescope;
use crate::prelude::*;
use crate::strings;

/// The result for one submission, or for a student who submitted nothing.
pub(super) struct GradeRow {
    pub(super) name: String,
    pub(super) file: String,
    pub(super) result: &'static str,
    pub(super) reason: String,
}

pub(super) fn print_rows(
    rows: &[GradeRow],
    args: &GradeArgs,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    if args.format == GradeFormat::Gradescope {
        return write_gradescope(rows, args, out);
    }
    let mut students: BTreeMap<&str, Vec<&GradeRow>> = BTreeMap::new();
    for row @ GradeRow { name, file, result, reason } in rows {
        students.entry(name).or_default().push(row);
        if args.json {
            writeln!(out, "{}", json!({"name": name, "file": file, "result": result, "reason": reason}))?;
        } else {
            writeln!(out, "{}", tab_separated(&[name, result, reason]))?;
        }
    }
    for (name, rows) in &students {
        report_several_files(name, rows);
    }
    let reached = students.values().filter(|rows| rows.iter().any(|row| row.result == "reached"));
    eprintln!("faultscope: {} of {} reached the goal", reached.count(), students.len());
    Ok(CliOutcome::Passed)
}

/// Lists a student's files if several were graded. A run has no date, so the later one cannot be told.
fn report_several_files(name: &str, rows: &[&GradeRow]) {
    let graded = rows.iter().filter(|row| !["unreadable", "missing"].contains(&row.result));
    let files = Vec::from_iter(graded.map(|row| format!("{} ({})", row.file, row.result)));
    if files.len() > 1 {
        let line = format!("{name} has several files, of which the best counts: {}", files.join(", "));
        eprintln!("faultscope: {}", escape_controls(&line));
    }
}

/// Reports one student's files as one test, which passes if any of them reaches the goal.
fn write_gradescope(
    rows: &[GradeRow],
    args: &GradeArgs,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let line = |row: &GradeRow| {
        let file = Path::new(&row.file).file_name().unwrap_or_default().display();
        escape_controls(&format!("{file}: {}: {}", row.result, row.reason))
    };
    let output = match rows {
        [] | [GradeRow { result: "missing", .. }] => strings::NO_SUBMISSION.get(args.lang.into()).to_owned(),
        _ => Vec::from_iter(rows.iter().map(line)).join("\n"),
    };
    let score = f64::from(rows.iter().any(|row| row.result == "reached"));
    gradescope::write(
        &[gradescope::Test { name: args.goal.clone().unwrap_or_default(), score, output }],
        &[],
        out,
    )
}
