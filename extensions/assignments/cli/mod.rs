//! `faultscope grade`: grades a directory of submissions by replaying them, or prints the starting links.

mod arguments;
mod authors;
mod gradescope;
mod hand_ins;
mod links;
mod program;
mod report;
mod roster;
mod submissions;
mod uploads;

use std::collections::BTreeMap;

use faultscope_assignment::exercise::candidate_seeds;
use faultscope_assignment::{escape_controls, tab_separated};
use faultscope_catalogue::{LABS, lab_of};
use faultscope_lab::i18n::fill;
use faultscope_lesson::exercise::grade::{Assignment, Grade, Rejection};
use faultscope_lesson::import::link_for_lesson;
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_lesson::puzzle::{Puzzle, is_puzzle};
use faultscope_lesson::{Lesson, LessonError};
use faultscope_sim::hash_text;
use rayon::iter::{IndexedParallelIterator, IntoParallelRefIterator, ParallelIterator};

pub(super) use self::arguments::GradeArgs;
use self::authors::{Author, find_authors};
use self::report::{GradeRow, print_rows};
use self::roster::{Roster, Student};
use self::submissions::{Submission, load_submissions};
use crate::hooks::{ExtensionCommand, Rule};
use crate::input::load_lesson;
use crate::prelude::*;
use crate::strings;

/// The number of replacement seeds to try when the lesson's claims fail under a student's seed.
const MAX_REPLACEMENT_SEEDS: usize = 100;

impl ExtensionCommand for GradeArgs {
    fn execute(&self, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
        execute(self, out)
    }

    fn option_rules(&self) -> Vec<Rule> {
        arguments::option_rules(self)
    }
}

/// Prints one result per submission, or the starting links if no directory is given.
fn execute(args: &GradeArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    match (&args.assignment, &args.directory, &args.goal) {
        (Some(link), Some(folder), _) => hand_ins::execute(args, link, folder, out),
        (.., Some(goal)) => grade_goal(args, goal, out),
        _ => Err(CliError::Input("expected --goal GOAL, or a directory and --assignment LINK".to_owned())),
    }
}

fn grade_goal(args: &GradeArgs, goal: &str, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    if let Some(spec) = program::challenge_spec(goal) {
        let grade = |path: &Path| program::grade(&spec, path, args.level, args.lang.into());
        return grade_files(args, &spec.to_string(), &grade, out);
    }
    if args.level.is_some() {
        return Err(CliError::Input(
            "--level has no effect unless the goal is a playground challenge".to_owned(),
        ));
    }
    let (text, invalid) =
        (load_goal(goal)?, |error: LessonError| CliError::Input(format!("{goal}: {error}")));
    if is_puzzle(&text) {
        let puzzle = faultscope_catalogue::open_puzzle(&text).map_err(invalid)?;
        let link = link_for_lesson(&text).map_err(|error| CliError::Input(error.to_string()))?;
        return grade_files(args, &link, &|path| grade_puzzle(&puzzle, path, args.lang.into()), out);
    }
    let lesson = Lesson::parse(&text).map_err(invalid)?;
    let lab = lab_of(&lesson.run)?;
    let roster = args.seeds.as_deref().map(Roster::read).transpose()?;
    let mut tasks = TaskCache { lab, lesson, by_seed: BTreeMap::new(), lang: args.lang.into() };
    let Some(folder) = &args.directory else { return print_starting_links(&mut tasks, roster.as_ref(), out) };
    let submissions = load_submissions(folder, args)?;
    let rows = match &roster {
        Some(roster) => grade_class(&mut tasks, roster, &submissions, &args.student),
        None => {
            let seed = tasks.lesson.run.seed;
            tasks.get_or_create(seed);
            let grade =
                |it: &Submission| grade_row(it, &it.name, tasks.lang, &|path| tasks.grade(path, &[seed]));
            submissions.par_iter().map(grade).collect()
        }
    };
    print_rows(&rows, args, out)
}

/// Grades each submission with its author's seed, and adds a row for each student without one. `members` are the students
/// who submitted to Gradescope, if any.
fn grade_class(
    tasks: &mut TaskCache,
    roster: &Roster,
    submissions: &[Submission],
    members: &[String],
) -> Vec<GradeRow> {
    let lang = tasks.lang;
    let authors = find_authors(roster, submissions, members, lang);
    let mut seeds = BTreeMap::new();
    for &student in authors.iter().flat_map(Author::students) {
        seeds.entry(student).or_insert_with(|| tasks.seed_of(&roster.students[student]));
    }
    let grade = |(submission, author): (&Submission, &Author)| {
        let refuse = |reason: &str| {
            grade_row(submission, &submission.name, lang, &|_| Ok(("refused", reason.to_owned())))
        };
        match author {
            Author::Known(students) => {
                let seeds = Vec::from_iter(students.iter().map(|student| seeds[student]));
                let name = &roster.students[students[0]].label;
                grade_row(submission, name, lang, &|path| tasks.grade(path, &seeds))
            }
            Author::Unclear(_, reason) => refuse(reason),
            Author::Unlisted => refuse(strings::NOT_IN_ROSTER.get(lang)),
        }
    };
    let mut rows: Vec<GradeRow> = submissions.par_iter().zip(&authors).map(grade).collect();
    if !members.is_empty() {
        return rows;
    }
    for (index, student) in roster.students.iter().enumerate().filter(|(index, _)| !seeds.contains_key(index))
    {
        let is_possible =
            |author: &Author| matches!(author, Author::Unclear(them, _) if them.contains(&index));
        let reason = match authors.iter().position(is_possible) {
            Some(file) => fill!(strings::POSSIBLE_SUBMISSION, lang, file = submissions[file].inner_path),
            None => strings::NO_SUBMISSION.get(lang).to_owned(),
        };
        rows.push(GradeRow { name: student.label.clone(), file: String::new(), result: "missing", reason });
    }
    rows
}

fn grade_row(
    submission: &Submission,
    name: &str,
    lang: Lang,
    grade_file: &dyn Fn(&Path) -> FileGrade,
) -> GradeRow {
    let (result, reason) = match submission.is_empty {
        true => ("missing", strings::NO_SUBMISSION.get(lang).to_owned()),
        false => grade_file(&submission.path).unwrap_or_else(|error| ("unreadable", error)),
    };
    GradeRow { name: name.to_owned(), file: submission.path.display().to_string(), result, reason }
}

/// The result and the reason for a file, or why it is unreadable.
type FileGrade = Result<(&'static str, String), String>;

fn grade_puzzle(puzzle: &Puzzle, path: &Path, lang: Lang) -> FileGrade {
    let grade = puzzle.grade(&links::read_run(path, lang)?);
    // An exercise's reasons speak of time, which stands still in a puzzle.
    let reason = match grade {
        Grade::Reached(_) => strings::PUZZLE_SOLVED.get(lang).to_owned(),
        Grade::Missed => strings::PUZZLE_UNSOLVED.get(lang).to_owned(),
        Grade::Rejected(Rejection::AlteredStart) => strings::PUZZLE_OTHER_START.get(lang).to_owned(),
        _ => grade.message(lang),
    };
    Ok((grade_name(&grade), reason))
}

/// Grades each submission for a challenge or a puzzle, which all students start from the same `link`.
fn grade_files(
    args: &GradeArgs,
    link: &str,
    grade_file: &dyn Fn(&Path) -> FileGrade,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    if args.seeds.is_some() {
        return Err(CliError::Input(
            "--seeds has no effect: every submission is checked with the same seeds".to_owned(),
        ));
    }
    let Some(folder) = &args.directory else {
        writeln!(out, "#{link}")?;
        return Ok(CliOutcome::Passed);
    };
    let grade = |it: &Submission| grade_row(it, &it.name, args.lang.into(), grade_file);
    print_rows(&load_submissions(folder, args)?.iter().map(grade).collect::<Vec<_>>(), args, out)
}

/// Returns the text of a lesson or puzzle (`LAB/ID` or a file), or of the goal of breaking a naive variant (`LAB:VARIANT`).
fn load_goal(name: &str) -> Result<String, CliError> {
    let input_error = |reason: &dyn std::fmt::Display| CliError::Input(format!("{name}: {reason}"));
    let naive = name.split_once(':').and_then(|(lab, variant)| {
        let lab = LABS.iter().find(|candidate| candidate.id == lab)?;
        Some((lab, lab.variant(variant)?))
    });
    match naive {
        Some((lab, variant)) => {
            counterexample_lessons::lesson_text(lab, variant, &counterexample_lessons::CHALLENGE_LESSON)
                .ok_or_else(|| {
                    input_error(&"this variant has no goal: it is correct or fails without any action")
                })
        }
        None => load_lesson(name),
    }
}

/// The grading task for each seed, built on demand.
struct TaskCache {
    lab: &'static Lab,
    lesson: Lesson,
    by_seed: BTreeMap<u64, Result<Assignment, String>>,
    lang: Lang,
}

impl TaskCache {
    fn create(&self, seed: u64) -> Result<Assignment, String> {
        Assignment::new(self.lab, &self.lesson, Some(seed)).map_err(|error| {
            format!("the lesson does not hold with seed {seed}: {}", error.message(self.lang))
        })
    }

    fn get_or_create(&mut self, seed: u64) -> &Result<Assignment, String> {
        let task = self.by_seed.remove(&seed).unwrap_or_else(|| self.create(seed));
        self.by_seed.entry(seed).or_insert(task)
    }

    /// Picks a seed for which the lesson's claims hold. It depends only on the name, so that grading finds the
    /// seed of the student's link again even if the list has changed.
    fn pick_seed(&mut self, name: &str) -> u64 {
        let own = self.get_or_create(self.lesson.run.seed).as_ref().ok();
        let fitting = candidate_seeds(hash_text(name), own).find(|&seed| self.get_or_create(seed).is_ok());
        fitting.unwrap_or_else(|| {
            eprintln!(
                "faultscope: {}: found no other seed that fits; using the lesson's own",
                escape_controls(name)
            );
            self.lesson.run.seed
        })
    }

    fn seed_of(&mut self, student: &Student) -> u64 {
        student.seed.unwrap_or_else(|| self.pick_seed(&student.label))
    }

    /// Grades the run in a file, which must have one of the `seeds`. A task that is not cached is built for this file alone.
    fn grade(&self, path: &Path, seeds: &[u64]) -> FileGrade {
        let run = links::read_run(path, self.lang)?;
        let seed = if seeds.contains(&run.seed) { run.seed } else { seeds[0] };
        let mut created = None;
        let task = match self.by_seed.get(&seed) {
            Some(task) => task,
            None => created.insert(self.create(seed)),
        };
        Ok(match task {
            Ok(task) => {
                let grade = task.grade(&run);
                (grade_name(&grade), grade.message(self.lang))
            }
            Err(error) => ("refused", error.clone()),
        })
    }
}

const fn grade_name(grade: &Grade) -> &'static str {
    match grade {
        Grade::Reached(_) => "reached",
        Grade::Missed => "missed",
        Grade::OverBudget(..) | Grade::Rejected(_) => "refused",
    }
}

/// Prints each student's starting link, or one shared link if there are no per-student seeds.
fn print_starting_links(
    tasks: &mut TaskCache,
    roster: Option<&Roster>,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let default_task = tasks
        .get_or_create(tasks.lesson.run.seed)
        .as_ref()
        .map_err(|error| CliError::Input(error.clone()))?;
    let Some(roster) = roster else {
        writeln!(out, "#{}", default_task.link())?;
        return Ok(CliOutcome::Passed);
    };
    let seeds = Vec::from_iter(roster.students.iter().map(|it| (&it.label, tasks.seed_of(it))));
    // A lesson describes a specific run, so its claims may not hold under every seed.
    let mut unused_seeds = (1..).filter(|seed| seeds.iter().all(|(_, taken)| taken != seed));
    let (mut failures, mut has_replacement) = (0, true);
    for (name, seed) in &seeds {
        match tasks.get_or_create(*seed).as_ref().map(Assignment::link).map_err(String::clone) {
            Ok(link) => writeln!(out, "{}", tab_separated(&[name, &format!("#{link}")]))?,
            Err(error) => {
                let tries = if has_replacement { MAX_REPLACEMENT_SEEDS } else { 0 };
                let replacement =
                    unused_seeds.by_ref().take(tries).find(|&seed| tasks.get_or_create(seed).is_ok());
                let advice = replacement.map(|seed| format!("; use seed {seed} instead")).unwrap_or_default();
                eprintln!("faultscope: {}: {error}{advice}", escape_controls(name));
                failures += 1;
                has_replacement = replacement.is_some();
            }
        }
    }
    if failures > 0 {
        let all = seeds.len();
        eprintln!("faultscope: no link for {failures} of {all} students; change or remove their seeds");
        return Ok(CliOutcome::Failed);
    }
    Ok(CliOutcome::Passed)
}
