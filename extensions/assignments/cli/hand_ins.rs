//! Grades the hand-ins of an assignment, as the teacher's page does.

use std::io;

use faultscope_assignment::{Assignment, Error, Gradebook, MAX_FILE_BYTES, Name, RefusedFile, Row, TaskList};
use faultscope_lab::i18n::fill;
use rayon::iter::{IntoParallelRefMutIterator, ParallelIterator};

use super::arguments::{GradeArgs, GradeFormat};
use super::gradescope::{self, Test};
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
    let list = Assignment::parse(&link).and_then(TaskList::new);
    let mut book = Gradebook::new(list.map_err(|error| CliError::Input(format!("--assignment: {error}")))?);
    for submission in load_submissions(folder, args)? {
        // Gradescope shows the names to the student, who knows nothing of the directory.
        let name = submission.path.strip_prefix(folder).ok().filter(|name| *name != Path::new(""));
        let content = match submission.is_empty {
            true => Err(strings::NO_SUBMISSION.get(args.lang.into()).to_owned()),
            false => read_bytes(&submission.path, MAX_FILE_BYTES as u64).map_err(|error| error.to_string()),
        };
        book.add(&name.unwrap_or(&submission.path).to_string_lossy(), content.map_err(Error::Unreadable));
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
    eprintln!("faultscope: {} graded, {} refused", book.rows.len(), book.refused.len());
    Ok(CliOutcome::Passed)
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
            writeln!(out, "{name}\t{points}/{max}\t{}\t{reason}", row.file)?;
        }
    }
    for RefusedFile { file, error } in &book.refused {
        let reason = error.message(lang);
        if args.json {
            writeln!(out, "{}", json!({"name": "", "file": file, "result": "refused", "reason": reason}))?;
        } else {
            writeln!(out, "-\trefused\t{file}\t{reason}")?;
        }
    }
    Ok(())
}

fn write_gradescope(book: &Gradebook, args: &GradeArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let lang = args.lang.into();
    let row = sole_row(book, args.student.as_deref(), lang);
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

/// Returns the hand-in of one student's submission, or the reason why none counts.
fn sole_row<'a>(book: &'a Gradebook, student: Option<&str>, lang: Lang) -> Result<&'a Row, String> {
    match (&book.rows[..], student) {
        ([], _) => Err(strings::NO_HAND_IN.get(lang).to_owned()),
        ([row], Some(student)) if Name::new(student).as_ref() != Ok(&row.card.work().name) => {
            Err(fill!(strings::OTHER_STUDENT, lang, name = row.card.work().name, student))
        }
        ([row], _) => Ok(row),
        _ => Err(strings::SEVERAL_HAND_INS.get(lang).to_owned()),
    }
}

fn notes(book: &Gradebook, row: &Row, lang: Lang) -> Vec<String> {
    book.notes(row).iter().map(|note| note.get(lang).to_owned()).collect()
}

/// Returns the result of each task. Without a hand-in, each scores zero.
fn tests(list: &TaskList, row: Option<&Row>, lang: Lang) -> Vec<Test> {
    let tasks = list.items.iter().flat_map(|item| item.tasks.clone().map(move |task| (item, task)));
    Vec::from_iter(tasks.map(|(item, task)| {
        let mark = row.and_then(|row| row.card.mark(task));
        Test {
            name: format!("{} {}", list.tasks[task].id, item.title.get(lang)),
            score: mark.map_or(0.0, |mark| mark.points.as_f64()),
            output: mark.map_or("", |mark| mark.reason.get(lang)).to_owned(),
        }
    }))
}
