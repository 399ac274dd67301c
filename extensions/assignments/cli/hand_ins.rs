//! Grades the hand-ins of an assignment, as the teacher's page does.

use std::io;

use faultscope_assignment::{
    Assignment, Error, Gradebook, MAX_FILE_BYTES, RefusedFile, Row, TaskList, tab_separated,
};
use faultscope_lab::i18n::fill;
use rayon::iter::{IntoParallelRefMutIterator, ParallelIterator};

use super::arguments::{GradeArgs, GradeFormat};
use super::gradescope::{self, Test};
use super::links;
use super::submissions::load_submissions;
use crate::input::{read_bytes, read_file};
use crate::prelude::*;
use crate::{progress, strings};

/// Grades the files in `folder`. `link` is the assignment's link, or a file that contains it.
pub(super) fn execute(
    args: &GradeArgs,
    link: &str,
    folder: &str,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let is_link = link.contains(Assignment::PREFIX) || link.contains("://");
    let link = if is_link { link.to_owned() } else { read_file(link)? };
    let invalid = |reason: String| CliError::Input(format!("--assignment: {reason}"));
    let assignment = links::find_assignment(&link).map_err(invalid)?;
    let mut book = Gradebook::new(TaskList::new(assignment));
    for (number, item) in (1..).zip(&book.list.items) {
        if let Some(note) = item.unknown_note() {
            let lang = args.lang.into();
            eprintln!("faultscope: {number}. {}: {}", item.title.get(lang), note.get(lang));
        }
    }
    for submission in load_submissions(folder, args)? {
        let content = match submission.is_empty {
            true => Err(strings::NO_SUBMISSION.get(args.lang.into()).to_owned()),
            false => read_bytes(&submission.path, MAX_FILE_BYTES as u64).map_err(|error| error.to_string()),
        };
        // Gradescope shows the names to the student, who knows nothing of the directory.
        book.add(&submission.inner_path, content.map_err(Error::Unreadable));
    }
    let bar = progress::bar(book.rows.len() as u64, "grading");
    book.rows.par_iter_mut().for_each(|row| {
        while row.card.step() {}
        bar.inc(1);
    });
    bar.finish_and_clear();
    match args.format {
        GradeFormat::Gradescope => return write_gradescope(&book, args, out),
        GradeFormat::Csv => write!(out, "{}", book.to_csv(args.lang.into()))?,
        GradeFormat::Text => write_lines(&book, args, out)?,
    }
    let refused = book.refused.iter().filter(|it| result_of(&it.error) == REFUSED).count();
    eprintln!("faultscope: {} graded, {refused} refused", book.rows.len());
    Ok(CliOutcome::Passed)
}

/// The result of a file of which nothing counts.
const REFUSED: &str = "refused";

/// Returns the result of a file that has no row of its own.
const fn result_of(error: &Error) -> &'static str {
    if matches!(error, Error::Combined(..)) { "combined" } else { REFUSED }
}

fn write_lines(book: &Gradebook, args: &GradeArgs, out: &mut dyn Write) -> io::Result<()> {
    let (lang, max) = (args.lang.into(), book.list.max_points());
    for row in &book.rows {
        let (name, points) = (row.card.work().name.to_string(), row.card.points().unwrap_or_default());
        let reason = notes(book, row, lang).join(" ");
        if args.json {
            let task = |Test { name, score, output }| json!({"name": name, "score": score, "reason": output});
            let line = json!({
                "name": name, "file": row.file, "result": "graded", "reason": reason,
                "score": points.as_f64(), "max_score": max.as_f64(),
                "tasks": Value::from_iter(tests(&book.list, Some(row), lang).into_iter().map(task)),
            });
            writeln!(out, "{line}")?;
        } else {
            writeln!(out, "{}", tab_separated(&[&name, &format!("{points}/{max}"), &row.file, &reason]))?;
        }
    }
    for RefusedFile { file, error } in &book.refused {
        let (result, reason) = (result_of(error), error.message(lang));
        if args.json {
            writeln!(out, "{}", json!({"name": "", "file": file, "result": result, "reason": reason}))?;
        } else {
            writeln!(out, "-\t{result}\t{}", tab_separated(&[file, &reason]))?;
        }
    }
    Ok(())
}

fn write_gradescope(book: &Gradebook, args: &GradeArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let lang = args.lang.into();
    let row = sole_row(book, &args.student, lang);
    let mut remarks = match &row {
        Ok(row) => {
            let owner = fill!(strings::HAND_IN_OF, lang, name = row.card.work().name);
            [vec![owner], notes(book, row, lang)].concat()
        }
        Err(reason) => vec![reason.clone()],
    };
    remarks.extend(
        book.refused.iter().map(|refused| format!("{}: {}", refused.file, refused.error.message(lang))),
    );
    gradescope::write(&tests(&book.list, row.ok(), lang), &remarks, out)
}

/// Returns the hand-in of one submission, or the reason why none counts. It must be by one of the `members`, if any are given.
fn sole_row<'a>(book: &'a Gradebook, members: &[String], lang: Lang) -> Result<&'a Row, String> {
    let row = match &book.rows[..] {
        [] => return Err(strings::NO_HAND_IN.get(lang).to_owned()),
        [row] => row,
        _ => return Err(strings::SEVERAL_HAND_INS.get(lang).to_owned()),
    };
    let name = &row.card.work().name;
    if members.is_empty() || members.iter().any(|member| name.is_called(member)) {
        Ok(row)
    } else {
        Err(fill!(strings::OTHER_STUDENT, lang, name, student = members.join("; ")))
    }
}

fn notes(book: &Gradebook, row: &Row, lang: Lang) -> Vec<String> {
    book.notes(row).iter().map(|note| note.get(lang).to_owned()).collect()
}

/// Returns the result of each task. Without a hand-in, each scores zero.
fn tests(list: &TaskList, row: Option<&Row>, lang: Lang) -> Vec<Test> {
    let mut tests = Vec::new();
    for (number, item) in (1..).zip(&list.items) {
        for part in 0..item.max_points {
            let mark = row.zip(item.tasks.clone().nth(part)).and_then(|(row, task)| row.card.mark(task));
            let reason = item.unknown_note().or_else(|| Some(mark?.reason.clone())).unwrap_or_default();
            tests.push(Test {
                name: format!("{number}.{} {}", part + 1, item.title.get(lang)),
                score: mark.map_or(0.0, |mark| mark.points.as_f64()),
                output: reason.get(lang).to_owned(),
            });
        }
    }
    tests
}
