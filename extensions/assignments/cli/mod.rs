//! `faultscope grade`: grades a directory of submissions by replaying them, or prints the starting links.

mod arguments;
mod gradescope;
mod hand_ins;
mod program;
mod submissions;

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use faultscope_assignment::exercise::candidate_seeds;
use faultscope_catalogue::{LABS, lab_of};
use faultscope_framework::run::link;
use faultscope_lesson::exercise::grade::{Assignment, Grade, Rejection};
use faultscope_lesson::import::{ImportError, check_size, link_for_lesson, resolve_link, spec_from_bytes};
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_lesson::puzzle::{Puzzle, is_puzzle};
use faultscope_lesson::{Lesson, LessonError};
use faultscope_sim::hash_text;
use rayon::iter::{IntoParallelRefIterator, ParallelIterator};

pub(super) use self::arguments::GradeArgs;
use self::arguments::GradeFormat;
use self::submissions::{Submission, load_submissions};
use crate::hooks::ExtensionCommand;
use crate::input::{load_lesson, read_file};
use crate::prelude::*;
use crate::strings;
use crate::unused_options::Rule;

/// The number of replacement seeds to try when the lesson's claims fail under a student's seed.
const MAX_REPLACEMENT_SEEDS: usize = 100;

/// The result for one submission, or for a student who submitted nothing.
struct GradeRow {
    name: String,
    file: String,
    result: &'static str,
    reason: String,
}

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
    let mut roster = args.seeds.as_deref().map(read_roster).transpose()?;
    if let Some((roster, student)) = roster.as_mut().zip(args.student.as_ref()) {
        roster.retain(|name, _| name == student);
    }
    let lang = Lang::from(args.lang);
    let mut tasks = TaskCache { lab, lesson, by_seed: BTreeMap::new(), lang };
    let seeds: Option<BTreeMap<String, u64>> = roster.map(|roster| {
        let with_seed = |(name, seed): (String, Option<u64>)| {
            let seed = seed.unwrap_or_else(|| tasks.pick_seed(&name));
            (name, seed)
        };
        roster.into_iter().map(with_seed).collect()
    });
    let Some(folder) = &args.directory else { return print_starting_links(&mut tasks, seeds.as_ref(), out) };
    let submissions = load_submissions(folder, args)?;
    if seeds.is_none() {
        tasks.get_or_create(tasks.lesson.run.seed);
    }
    let mut rows: Vec<GradeRow> =
        submissions.par_iter().map(|submission| tasks.grade(submission, seeds.as_ref())).collect();
    for name in seeds.iter().flat_map(BTreeMap::keys) {
        if !submissions.iter().any(|submission| submission.name == *name) {
            let (result, reason) = missing_result(lang);
            rows.push(GradeRow { name: name.clone(), file: String::new(), result, reason });
        }
    }
    print_rows(&rows, args, out)
}

/// The result and the reason for a file, or why it is unreadable.
type FileGrade = Result<(&'static str, String), String>;

fn grade_puzzle(puzzle: &Puzzle, path: &Path, lang: Lang) -> FileGrade {
    let (run, _) = resolve_link(&read_submission(path, lang)?).map_err(|error| error.message(lang))?;
    let grade = puzzle.grade(&link::decode_link(&run).map_err(|error| error.message(lang))?);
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
    let lang = args.lang.into();
    let grade = |Submission { name, path, is_empty }: &Submission| {
        let (result, reason) = match *is_empty {
            true => missing_result(lang),
            false => grade_file(path).unwrap_or_else(|error| ("unreadable", error)),
        };
        GradeRow { name: name.clone(), file: path.display().to_string(), result, reason }
    };
    print_rows(&load_submissions(folder, args)?.iter().map(grade).collect::<Vec<_>>(), args, out)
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

fn print_rows(rows: &[GradeRow], args: &GradeArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    if args.format == GradeFormat::Gradescope {
        return write_gradescope(rows, args, out);
    }
    for GradeRow { name, file, result, reason } in rows {
        if args.json {
            writeln!(out, "{}", json!({"name": name, "file": file, "result": result, "reason": reason}))?;
        } else {
            writeln!(out, "{}\t{result}\t{}", escape_controls(name), escape_controls(reason))?;
        }
    }
    let students: BTreeSet<&str> = rows.iter().map(|row| row.name.as_str()).collect();
    let has_reached = |name: &&&str| rows.iter().any(|row| row.name == **name && row.result == "reached");
    eprintln!(
        "faultscope: {} of {} reached the goal",
        students.iter().filter(has_reached).count(),
        students.len()
    );
    Ok(CliOutcome::Passed)
}

/// Escapes tabs, line breaks and other control characters, with which a file name could forge a result line.
fn escape_controls(text: &str) -> String {
    let escape = |ch: char| if ch.is_control() { ch.escape_default().to_string() } else { ch.to_string() };
    text.chars().map(escape).collect()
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

/// Reads a file with one name per line, each optionally followed by a tab and a seed.
fn read_roster(file: &str) -> Result<BTreeMap<String, Option<u64>>, CliError> {
    let mut seeds = BTreeMap::new();
    for (number, line) in read_file(file)?.trim_start_matches('\u{feff}').lines().enumerate() {
        let invalid = |reason: &str| CliError::Input(format!("{file}, line {}: {reason}", number + 1));
        if line.trim().is_empty() {
            continue;
        }
        let (name, seed) = line.split_once('\t').unwrap_or((line, ""));
        let seed = Some(seed.trim()).filter(|seed| !seed.is_empty()).map(str::parse).transpose();
        let seed = seed.map_err(|_| invalid("the seed must be a non-negative integer"))?;
        if seeds.insert(name.trim().to_owned(), seed).is_some() {
            return Err(invalid("duplicate name; list each student once"));
        }
    }
    Ok(seeds)
}

/// Returns the result and reason for a missing submission.
fn missing_result(lang: Lang) -> (&'static str, String) {
    ("missing", strings::NO_SUBMISSION.get(lang).to_owned())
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

    fn grade(&self, submission: &Submission, seeds: Option<&BTreeMap<String, u64>>) -> GradeRow {
        let lang = self.lang;
        let (result, reason) = match seeds.map(|seeds| seeds.get(&submission.name)) {
            _ if submission.is_empty => missing_result(lang),
            Some(None) => ("refused", "this name is not in the --seeds file".to_owned()),
            seed => match read_submission(&submission.path, lang) {
                Err(error) => ("unreadable", error),
                Ok(text) => self.grade_link(&text, seed.flatten().copied().unwrap_or(self.lesson.run.seed)),
            },
        };
        let file = submission.path.display().to_string();
        GradeRow { name: submission.name.clone(), file, result, reason }
    }

    /// Returns the result and reason for a submitted link. A task that is not cached is built for this link alone.
    fn grade_link(&self, text: &str, seed: u64) -> (&'static str, String) {
        let mut created = None;
        let task = match self.by_seed.get(&seed) {
            Some(task) => task,
            None => created.insert(self.create(seed)),
        };
        match (task, link::decode_link(text)) {
            (Err(error), _) => ("refused", error.clone()),
            (_, Err(error)) => ("unreadable", error.message(self.lang)),
            (Ok(task), Ok(run)) => {
                let grade = task.grade(&run);
                (grade_name(&grade), grade.message(self.lang))
            }
        }
    }
}

const fn grade_name(grade: &Grade) -> &'static str {
    match grade {
        Grade::Reached(_) => "reached",
        Grade::Missed => "missed",
        Grade::OverBudget(..) | Grade::Rejected(_) => "refused",
    }
}

/// Reads the run spec from a submission file.
fn read_submission(path: &Path, lang: Lang) -> Result<String, String> {
    let describe = |error: ImportError| error.message(lang);
    let size = fs::metadata(path).map_err(|error| error.to_string())?.len();
    check_size(size).map_err(describe)?;
    spec_from_bytes(&fs::read(path).map_err(|error| error.to_string())?).map_err(describe)
}

/// Prints each student's starting link, or one shared link if there are no per-student seeds.
fn print_starting_links(
    tasks: &mut TaskCache,
    seeds: Option<&BTreeMap<String, u64>>,
    out: &mut dyn Write,
) -> Result<CliOutcome, CliError> {
    let default_task = tasks
        .get_or_create(tasks.lesson.run.seed)
        .as_ref()
        .map_err(|error| CliError::Input(error.clone()))?;
    let Some(seeds) = seeds else {
        writeln!(out, "#{}", default_task.link())?;
        return Ok(CliOutcome::Passed);
    };
    // A lesson describes a specific run, so its claims may not hold under every seed.
    let mut unused_seeds = (1..).filter(|seed| seeds.values().all(|taken| taken != seed));
    let (mut failures, mut has_replacement) = (0, true);
    for (name, seed) in seeds {
        match tasks.get_or_create(*seed).as_ref().map(Assignment::link).map_err(String::clone) {
            Ok(link) => writeln!(out, "{name}\t#{link}")?,
            Err(error) => {
                let tries = if has_replacement { MAX_REPLACEMENT_SEEDS } else { 0 };
                let replacement =
                    unused_seeds.by_ref().take(tries).find(|&seed| tasks.get_or_create(seed).is_ok());
                let advice = replacement.map(|seed| format!("; use seed {seed} instead")).unwrap_or_default();
                eprintln!("faultscope: {name}: {error}{advice}");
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
